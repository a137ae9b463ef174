//! The contract of `schema_drift`.
//!
//! Documents have a tree type of our own, because JSON libraries differ in how they treat large numbers, and the exercise
//! is about that, too. Here a whole number is exact, whatever its size.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

// ANCHOR: value
/// A document, or a part of one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Value {
    /// The field is there and says "nothing". Not the same as a field that is not there.
    Null,
    /// True or false.
    Bool(bool),
    /// A whole number, exact.
    Integer(i64),
    /// A number from a writer that uses 64-bit floating point for all numbers, as JavaScript does.
    Float(f64),
    /// Text.
    Text(String),
    /// Values in an order that matters.
    List(Vec<Value>),
    /// Fields by name. Their order has no meaning.
    Record(Record),
}

/// The fields of a record.
pub type Record = BTreeMap<String, Value>;
// ANCHOR_END: value

// ANCHOR: order
/// A version of the schema, as a program knows it. Later versions know everything that earlier versions know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Version {
    /// The first version.
    V1,
    /// Adds currencies and prices. `customer` is renamed to `buyer`.
    V2,
    /// Adds deliveries and tags. An item's `sku` is renamed to `product`.
    V3,
}

/// An order, as programs hold it in memory. A field that a program's version does not know is treated as absent.
///
/// | field of the document | since | type                  | if absent         |
/// |-----------------------|-------|-----------------------|-------------------|
/// | `id`                  | 1     | whole number          | error             |
/// | `customer`            | 1     | text                  | error             |
/// | `buyer`               | 2     | new name of `customer`| error             |
/// | `state`               | 1     | text, see [`State`]   | error             |
/// | `items`               | 1     | list of [`Item`]s     | error             |
/// | `note`                | 1     | text                  | [`Presence`]      |
/// | `currency`            | 2     | text                  | `"EUR"`           |
/// | `delivery`            | 3     | [`Delivery`]          | [`Presence`]      |
/// | `tags`                | 3     | list of texts         | [`Presence`]      |
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Order {
    /// The order's id. It is made from the time and a counter, so it is well above 2^53.
    pub id: i64,
    /// Who pays. Stored in the field `customer`, and from version 2 on also in `buyer`.
    pub buyer: String,
    /// How far the order has progressed.
    pub state: State,
    /// The items that are bought.
    pub items: Vec<Item>,
    /// A note from the customer.
    pub note: Presence<String>,
    /// Version 2: the currency of the prices. Before that, every price was in euros.
    pub currency: String,
    /// Version 3: where the order is delivered.
    pub delivery: Presence<Delivery>,
    /// Version 3: free-form tags.
    pub tags: Presence<Vec<String>>,
}

/// One line of an order.
///
/// | field of the document | since | type                  | if absent         |
/// |-----------------------|-------|-----------------------|-------------------|
/// | `sku`                 | 1     | text                  | error             |
/// | `product`             | 3     | new name of `sku`     | error             |
/// | `quantity`            | 1     | whole number          | error             |
/// | `unit_price_cents`    | 2     | whole number          | [`Presence`]      |
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Item {
    /// The product. Stored in the field `sku`, and from version 3 on also in `product`.
    pub product: String,
    /// The number of units. Negative if they are returned.
    pub quantity: i64,
    /// Version 2: the price of one unit, in hundredths of the currency.
    pub unit_price_cents: Presence<i64>,
}

/// Where an order is delivered. Since version 3.
///
/// | field of the document | since | type                  | if absent         |
/// |-----------------------|-------|-----------------------|-------------------|
/// | `city`                | 3     | text                  | error             |
/// | `instructions`        | 3     | text                  | [`Presence`]      |
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Delivery {
    /// The city to deliver to.
    pub city: String,
    /// What the driver has to know.
    pub instructions: Presence<String>,
}

/// How far an order has progressed. The document holds the name in lower case. Any other spelling is an unknown name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum State {
    /// Known since version 1.
    New,
    /// Known since version 1.
    Paid,
    /// Known since version 1.
    Shipped,
    /// Known since version 2.
    Cancelled,
    /// Known since version 3.
    Returned,
    /// A name that the reader's version does not know, exactly as it was written.
    Unknown(String),
}

/// An optional field. The three cases are all different. An empty text, an empty list and 0 are also distinct values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Presence<T> {
    /// The field is not there: nobody has said anything.
    Absent,
    /// The field is there and null: somebody has said "none".
    Null,
    /// The field is there and has a value.
    Value(T),
}
// ANCHOR_END: order

/// How many values a list has at most, and how many unknown fields a record has at most.
pub const MAX_ENTRIES: usize = 150;

/// How many characters a text or a name has at most.
pub const MAX_TEXT_LENGTH: usize = 300;

/// How many levels of lists and records an unknown field has at most.
pub const MAX_LEVELS: usize = 20;

/// How many values a whole document has at most.
pub const MAX_VALUES: usize = 10_000;

/// How many characters a whole document has at most.
pub const MAX_CHARACTERS: usize = 200_000;

// ANCHOR: schema
/// The programs of every team, whichever version they run: how they read, write and agree on a version.
///
/// # Stage 1: Agree on a version
///
/// - Two programs that meet use the newest version that both know. [`negotiate`](Self::negotiate) returns it.
/// - If their ranges have no version in common, that is an error. It holds both ranges, so that its reader knows which
///   side to update.
///
/// A range can hold billions of versions: too many to try one by one.
///
/// # Stage 2: Write an order
///
/// - [`write`](Self::write) writes all fields that the version knows, and no others. Whole numbers are written as
///   [`Value::Integer`].
/// - Versions that know both names of a renamed field write it under both, so that older readers find it.
/// - An [`Absent`](Presence::Absent) field is not written. A [`Null`](Presence::Null) field is written as null.
///
/// The order contains nothing that the version does not know, except perhaps a [`State::Unknown`]. That state is written
/// as the name that it holds.
///
/// # Stage 3: Read any version
///
/// - [`read`](Self::read) ignores fields that the reader's version does not know, whatever is in them, at every depth. A
///   name is known only in its own record, and only with its exact spelling.
/// - A state name that the version does not know is read as [`State::Unknown`].
/// - Versions that know both names of a renamed field read it under either name. If both are there, the **old** name
///   counts.
/// - A whole number may be a [`Value::Integer`] of any size. It may also be a [`Value::Float`] that has no fraction and
///   whose absolute value is at most [`MAX_EXACT`].
///
/// In this stage, every document is valid.
///
/// # Stage 4: Say what is wrong
///
/// - A missing required field is an error. So is a value of the wrong type. The [`SchemaError`] has the whole path.
/// - Null is valid only for fields of type [`Presence`]. Elsewhere it is of the wrong type.
/// - A float is of the wrong type if it has a fraction, is beyond ±[`MAX_EXACT`], or is NaN.
/// - A value of the wrong type under the old name of a renamed field is an error, even if it is null.
///
/// If several things are wrong, any of them may be reported.
///
/// # Stage 5: Change a document
///
/// - After [`modify`](Self::modify), the fields that the [`Change`] names have the values that it gives, written as in
///   stage 2.
/// - Everything else is unchanged, at every depth, whether the version knows it or not. A field that was absent is still
///   absent. A field that was there under one name is not added under the other name. A float stays the same float: -0.0
///   does not become 0.0.
/// - A program does not rewrite a document that it cannot read. The errors are those of [`read`](Self::read).
///
/// The document may be older or newer than the program. It may have up to [`MAX_VALUES`] values, also for `read`.
///
/// # Fine print
///
/// 1. **A wrong value under the new name.** If both names of a renamed field are there, and only the value under the new
///    name is of the wrong type, that may be an error or be ignored.
/// 2. **A needless change.** If the program already reads the values that a change gives, the fields may stay as they
///    are.
/// 3. **Limits.** In the arguments of a call, a list has at most [`MAX_ENTRIES`] values. A text or a name has at most
///    [`MAX_TEXT_LENGTH`] characters of any kind. A record has at most [`MAX_ENTRIES`] fields that the program does not
///    know. Such a field has at most [`MAX_LEVELS`] levels of lists and records. A whole document has at most
///    [`MAX_VALUES`] values and [`MAX_CHARACTERS`] characters. Numbers have any value of their type.
pub trait OrderSchema: Send + Sync + 'static {
    /// Creates the programs. They keep no state.
    fn new() -> Self
    where
        Self: Sized;

    /// Returns the newest version that is in both ranges.
    ///
    /// # Errors
    ///
    /// The ranges share no version.
    fn negotiate(&self, ours: Versions, theirs: Versions) -> Result<u32, NoSharedVersion>;

    /// Writes a new document, as a program of this version. From stage 2 on.
    fn write(&self, version: Version, order: &Order) -> Value;

    /// Returns the order that this version sees in a document of any version. From stage 3 on.
    ///
    /// # Errors
    ///
    /// See [`SchemaError`].
    fn read(&self, version: Version, document: &Value) -> Result<Order, SchemaError>;

    /// Changes a document, as a program of this version. From stage 5 on.
    ///
    /// # Errors
    ///
    /// Those of [`read`](Self::read).
    fn modify(&self, version: Version, document: &Value, change: &Change) -> Result<Value, SchemaError>;
}

/// The range of versions that a program knows. It may include versions that don't exist yet. `oldest` is at most
/// `newest`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Versions {
    /// The oldest version that the program knows.
    pub oldest: u32,
    /// The newest version that the program knows.
    pub newest: u32,
}

/// Two programs have no version in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NoSharedVersion {
    /// The versions that we know.
    pub ours: Versions,
    /// The versions that they know.
    pub theirs: Versions,
}
// ANCHOR_END: schema

// ANCHOR: exact
/// The largest whole number that a 64-bit float holds unambiguously, so that it cannot be another number after
/// rounding: 2^53 - 1.
pub const MAX_EXACT: i64 = (1 << 53) - 1;
// ANCHOR_END: exact

// ANCHOR: change
/// What a program wants to change. A change mentions only what the program's version knows.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Change {
    /// Sets a new buyer.
    Buyer(String),
    /// Sets a new state. It is never [`State::Unknown`].
    State(State),
    /// Sets the note, sets it to null, or removes it.
    Note(Presence<String>),
    /// Sets the quantity of an item. The document has an item at this index.
    Quantity {
        /// The index of the item, from 0.
        item: usize,
        /// The new quantity.
        quantity: i64,
    },
    /// Adds an item after the others.
    AddItem(Item),
    /// Removes an item; the items after it move up. The document has an item at this index.
    RemoveItem {
        /// The index of the item, from 0.
        item: usize,
    },
}
// ANCHOR_END: change

// ANCHOR: error
/// Why a document is not an order.
///
/// A path leads from the whole document to a field: `buyer`, `delivery.city`, `items[0].sku`, `tags[2]`. The path of
/// the whole document is empty. The first item is `items[0]`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SchemaError {
    /// A required field is missing from a record that is present. A value that should be a record and is not a record
    /// is of the wrong type instead.
    Missing {
        /// The path of the missing field. For a renamed field, it uses the newest name that the reader's version knows.
        path: String,
    },
    /// A field holds a value of a different type than the schema says.
    WrongType {
        /// The path of the value. For a renamed field, either name is accepted.
        path: String,
    },
}
// ANCHOR_END: error

impl Version {
    /// All versions, in order.
    pub const ALL: [Version; 3] = [Version::V1, Version::V2, Version::V3];
}

impl fmt::Display for Version {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "version {}", *self as u8 + 1)
    }
}

impl fmt::Display for Versions {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} to {}", self.oldest, self.newest)
    }
}

impl fmt::Display for SchemaError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (what, path) = match self {
            SchemaError::Missing { path } => ("is missing", path),
            SchemaError::WrongType { path } => ("is of the wrong type", path),
        };
        let place = if path.is_empty() { "the document itself" } else { path };
        write!(out, "{place} {what}")
    }
}

impl std::error::Error for SchemaError {}

impl fmt::Display for NoSharedVersion {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "no version in common: we know {}, they know {}", self.ours, self.theirs)
    }
}

impl std::error::Error for NoSharedVersion {}
