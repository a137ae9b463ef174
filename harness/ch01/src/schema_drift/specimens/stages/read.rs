//! Reads valid documents, and has no errors yet.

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

    fn read(&self, version: Version, document: &Value) -> Result<Order, SchemaError> {
        let order = Place { version, value: document };
        Ok(Order {
            id: order.required("id").integer(),
            buyer: order.renamed("customer", "buyer", Version::V2).text(),
            state: order.required("state").state(),
            items: order.required("items").list(Place::item),
            note: order.optional("note", Version::V1, Place::text),
            currency: order.field("currency", Version::V2).map_or("EUR".to_owned(), Place::text),
            delivery: order.optional("delivery", Version::V3, Place::delivery),
            tags: order.optional("tags", Version::V3, |tags| tags.list(Place::text)),
        })
    }

    fn modify(&self, _: Version, _: &Value, _: &Change) -> Result<Value, SchemaError> {
        todo!()
    }
}

#[derive(Clone, Copy)]
struct Place<'a> {
    version: Version,
    value: &'a Value,
}

impl Place<'_> {
    fn field(self, name: &str, since: Version) -> Option<Self> {
        let Value::Record(record) = self.value else { todo!() };
        record.get(name).filter(|_| self.version >= since).map(|value| Place { value, ..self })
    }

    fn required(self, name: &str) -> Self {
        self.field(name, Version::V1).unwrap_or_else(|| todo!())
    }

    fn renamed(self, old: &str, new: &str, since: Version) -> Self {
        self.field(old, Version::V1).or(self.field(new, since)).unwrap_or_else(|| todo!())
    }

    fn optional<T>(self, name: &str, since: Version, read: impl Fn(Self) -> T) -> Presence<T> {
        match self.field(name, since) {
            None => Presence::Absent,
            Some(Place { value: Value::Null, .. }) => Presence::Null,
            Some(place) => Presence::Value(read(place)),
        }
    }

    fn text(self) -> String {
        let Value::Text(text) = self.value else { todo!() };
        text.clone()
    }

    fn integer(self) -> i64 {
        match *self.value {
            Value::Integer(number) => number,
            Value::Float(number) => number as i64,
            _ => todo!(),
        }
    }

    fn list<T>(self, read: impl Fn(Self) -> T) -> Vec<T> {
        let Value::List(values) = self.value else { todo!() };
        values.iter().map(|value| read(Place { value, ..self })).collect()
    }

    fn state(self) -> State {
        let name = self.text();
        match name.as_str() {
            "new" => State::New,
            "paid" => State::Paid,
            "shipped" => State::Shipped,
            "cancelled" if self.version >= Version::V2 => State::Cancelled,
            "returned" if self.version >= Version::V3 => State::Returned,
            _ => State::Unknown(name),
        }
    }

    fn item(self) -> Item {
        Item {
            product: self.renamed("sku", "product", Version::V3).text(),
            quantity: self.required("quantity").integer(),
            unit_price_cents: self.optional("unit_price_cents", Version::V2, Place::integer),
        }
    }

    fn delivery(self) -> Delivery {
        let instructions = self.optional("instructions", Version::V3, Place::text);
        Delivery { city: self.required("city").text(), instructions }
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
