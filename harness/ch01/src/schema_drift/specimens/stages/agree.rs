//! Agrees on a version, and knows no documents.

use ch01::schema_drift::{Change, NoSharedVersion, Order, OrderSchema, SchemaError, Value, Version, Versions};

pub struct Programs;

impl OrderSchema for Programs {
    fn new() -> Self {
        Programs
    }

    fn negotiate(&self, ours: Versions, theirs: Versions) -> Result<u32, NoSharedVersion> {
        let newest = ours.newest.min(theirs.newest);
        let oldest = ours.oldest.max(theirs.oldest);
        if newest >= oldest { Ok(newest) } else { Err(NoSharedVersion { ours, theirs }) }
    }

    fn write(&self, _: Version, _: &Order) -> Value {
        todo!()
    }

    fn read(&self, _: Version, _: &Value) -> Result<Order, SchemaError> {
        todo!()
    }

    fn modify(&self, _: Version, _: &Value, _: &Change) -> Result<Value, SchemaError> {
        todo!()
    }
}
