//! Writes orders, and reads nothing.

use ch01::schema_drift::{Change, NoSharedVersion, Order, OrderSchema, SchemaError, Value, Version, Versions};
use ch01::schema_drift::{Delivery, Item, Presence, Record, State};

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

    fn write(&self, version: Version, order: &Order) -> Value {
        let mut fields = Record::new();
        put(&mut fields, "id", Value::Integer(order.id));
        put_buyer(&mut fields, version, &order.buyer);
        put(&mut fields, "state", Value::Text(name_of(&order.state).to_owned()));
        put(&mut fields, "items", Value::List(order.items.iter().map(|item| item_value(version, item)).collect()));
        put_optional(&mut fields, "note", &order.note, |note| Value::Text(note.clone()));
        if version >= Version::V2 {
            put(&mut fields, "currency", Value::Text(order.currency.clone()));
        }
        if version >= Version::V3 {
            let texts = |texts: &Vec<String>| Value::List(texts.iter().cloned().map(Value::Text).collect());
            put_optional(&mut fields, "delivery", &order.delivery, delivery_value);
            put_optional(&mut fields, "tags", &order.tags, texts);
        }
        Value::Record(fields)
    }

    fn read(&self, _: Version, _: &Value) -> Result<Order, SchemaError> {
        todo!()
    }

    fn modify(&self, _: Version, _: &Value, _: &Change) -> Result<Value, SchemaError> {
        todo!()
    }
}

fn name_of(state: &State) -> &str {
    match state {
        State::New => "new",
        State::Paid => "paid",
        State::Shipped => "shipped",
        State::Cancelled => "cancelled",
        State::Returned => "returned",
        State::Unknown(name) => name,
    }
}

fn put(fields: &mut Record, name: &str, value: Value) {
    fields.insert(name.to_owned(), value);
}

fn put_optional<T>(fields: &mut Record, name: &str, value: &Presence<T>, write: impl Fn(&T) -> Value) {
    match value {
        Presence::Absent => drop(fields.remove(name)),
        Presence::Null => put(fields, name, Value::Null),
        Presence::Value(value) => put(fields, name, write(value)),
    }
}

fn put_buyer(fields: &mut Record, version: Version, buyer: &str) {
    put(fields, "customer", Value::Text(buyer.to_owned()));
    if version >= Version::V2 {
        put(fields, "buyer", Value::Text(buyer.to_owned()));
    }
}

fn item_value(version: Version, item: &Item) -> Value {
    let mut fields = Record::new();
    put(&mut fields, "sku", Value::Text(item.product.clone()));
    if version >= Version::V3 {
        put(&mut fields, "product", Value::Text(item.product.clone()));
    }
    put(&mut fields, "quantity", Value::Integer(item.quantity));
    if version >= Version::V2 {
        put_optional(&mut fields, "unit_price_cents", &item.unit_price_cents, |cents| Value::Integer(*cents));
    }
    Value::Record(fields)
}

fn delivery_value(delivery: &Delivery) -> Value {
    let mut fields = Record::new();
    put(&mut fields, "city", Value::Text(delivery.city.clone()));
    put_optional(&mut fields, "instructions", &delivery.instructions, |text| Value::Text(text.clone()));
    Value::Record(fields)
}
