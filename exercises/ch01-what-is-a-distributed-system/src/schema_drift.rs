//! Fallacy 6: "There is one administrator." That is false: different teams run different versions.
//!
//! Contract: `harness/ch01/src/schema_drift/contract.rs`. Lesson: `cargo xtask lesson schema_drift`.

use ch01::schema_drift::{Change, NoSharedVersion, Order, OrderSchema, SchemaError, Value, Version, Versions};

// You will probably need these too.
#[allow(unused_imports)]
use ch01::schema_drift::{Delivery, Item, MAX_EXACT, Presence, Record, State};

/// The programs of every team.
pub struct Programs;

impl OrderSchema for Programs {
    fn new() -> Self {
        Programs
    }

    fn negotiate(&self, ours: Versions, theirs: Versions) -> Result<u32, NoSharedVersion> {
        let _ = (ours, theirs);
        todo!("stage 1: the newest version that is in both ranges, if there is one")
    }

    fn write(&self, version: Version, order: &Order) -> Value {
        let _ = (version, order);
        todo!("stage 2: write every field that this version knows, under every name that it knows")
    }

    fn read(&self, version: Version, document: &Value) -> Result<Order, SchemaError> {
        // Stage 4: an error with a path for a document that is not an order.
        let _ = (version, document);
        todo!("stage 3: take what this version knows, and ignore the rest")
    }

    fn modify(&self, version: Version, document: &Value, change: &Change) -> Result<Value, SchemaError> {
        let _ = (version, document, change);
        todo!("stage 5: make the change, and keep everything else")
    }
}
