//! Paths into a JSON-like document, such as `items[0].sku`. They say where two documents differ, and which versions of
//! the order schema know that field.

use std::collections::BTreeSet;
use std::fmt;

use super::peer::{BUYER, PRODUCT, Rename};
use crate::schema_drift::contract::{Change, Value, Version};

/// The paths of the required fields, under their old names. `#` stands for an index.
pub const REQUIRED: [&str; 7] =
    ["id", "customer", "state", "items", "items[#].sku", "items[#].quantity", "delivery.city"];
/// The other paths at which null is of the wrong type.
pub const NEVER_NULL: [&str; 4] = ["", "items[#]", "currency", "tags[#]"];
/// The paths of the fields of type `Presence`.
pub const OPTIONAL: [&str; 5] = ["note", "items[#].unit_price_cents", "delivery", "delivery.instructions", "tags"];

/// One step into a document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Field(String),
    Index(usize),
}

/// The path to a value.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Path(Vec<Step>);

impl Path {
    fn then(&self, step: Step) -> Path {
        Path(self.0.iter().cloned().chain([step]).collect())
    }

    /// Parses a path; the inverse of `Display`.
    pub fn of(text: &str) -> Path {
        let field = |name: &str| Step::Field(name.to_owned());
        let index = |digits: &str| Step::Index(digits.parse().expect("an index is a number"));
        let steps = text.split(['.', '[']).filter(|part| !part.is_empty());
        Path(steps.map(|part| part.strip_suffix(']').map_or_else(|| field(part), index)).collect())
    }

    /// Puts a value at this path, or removes the value there. All earlier steps of the path must exist.
    pub fn put(&self, document: &mut Value, value: Option<Value>) {
        let Some((last, parents)) = self.0.split_last() else {
            *document = value.expect("a document is not taken away");
            return;
        };
        let mut at = document;
        for step in parents {
            at = match (step, at) {
                (Step::Field(name), Value::Record(fields)) => fields.get_mut(name).expect("the way exists"),
                (Step::Index(index), Value::List(values)) => &mut values[*index],
                (step, at) => unreachable!("{step:?} does not lead into {at}"),
            };
        }
        match (last, at, value) {
            (Step::Field(name), Value::Record(fields), Some(value)) => drop(fields.insert(name.clone(), value)),
            (Step::Field(name), Value::Record(fields), None) => drop(fields.remove(name)),
            (Step::Index(index), Value::List(values), Some(value)) => values[*index] = value,
            (step, at, _) => unreachable!("{step:?} of {at} is not put or taken away"),
        }
    }

    /// The value at this path.
    pub fn get<'a>(&self, document: &'a Value) -> Option<&'a Value> {
        self.0.iter().try_fold(document, |at, step| match (step, at) {
            (Step::Field(name), Value::Record(fields)) => fields.get(name),
            (Step::Index(index), Value::List(values)) => values.get(*index),
            _ => None,
        })
    }

    /// Whether the path is empty, and so names the whole document.
    pub fn is_whole(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the path leads to a field that has two names.
    pub fn is_renamed(&self) -> bool {
        let either = |rename: Rename, name: &str| name == rename.old || name == rename.new;
        match self.names()[..] {
            [name] => either(BUYER, name),
            ["items", name] => either(PRODUCT, name),
            _ => false,
        }
    }

    /// The field names along the path.
    fn names(&self) -> Vec<&str> {
        let steps = self.0.iter();
        steps.filter_map(|step| if let Step::Field(name) = step { Some(name.as_str()) } else { None }).collect()
    }

    /// The index of the item that the path leads into.
    fn item(&self) -> Option<usize> {
        match self.0[..] {
            [Step::Field(ref name), Step::Index(item), ..] if name == "items" => Some(item),
            _ => None,
        }
    }
}

impl fmt::Display for Path {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, step) in self.0.iter().enumerate() {
            match step {
                Step::Field(name) if position == 0 => write!(out, "{name}")?,
                Step::Field(name) => write!(out, ".{name}")?,
                Step::Index(index) => write!(out, "[{index}]")?,
            }
        }
        Ok(())
    }
}

/// A path at which two documents differ. `None` means that the document has no value there.
#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    pub path: Path,
    pub expected: Option<Value>,
    pub actual: Option<Value>,
}

impl fmt::Display for Difference {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shown = |value: &Option<Value>| value.as_ref().map_or("absent".to_owned(), Value::to_string);
        let location = if self.path.0.is_empty() { "the document".to_owned() } else { format!("`{}`", self.path) };
        write!(out, "{location} is {}, but should be {}", shown(&self.actual), shown(&self.expected))
    }
}

/// All differences, each at the greatest depth that both documents have. Lists of different lengths differ as a whole.
pub fn differences(expected: &Value, actual: &Value) -> Vec<Difference> {
    let mut found = Vec::new();
    compare(&Path::default(), Some(expected), Some(actual), &mut found);
    found
}

/// Whether two values are the same. Unlike with `==`, NaN is the same as NaN, and -0.0 is not the same as 0.0.
fn is_identical(one: &Value, other: &Value) -> bool {
    match (one, other) {
        (Value::Float(a), Value::Float(b)) => a.to_bits() == b.to_bits() || a.is_nan() && b.is_nan(),
        (Value::List(a), Value::List(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_identical(a, b)),
        (Value::Record(a), Value::Record(b)) => {
            a.keys().eq(b.keys()) && a.values().zip(b.values()).all(|(a, b)| is_identical(a, b))
        }
        _ => one == other,
    }
}

fn compare(path: &Path, expected: Option<&Value>, actual: Option<&Value>, found: &mut Vec<Difference>) {
    match (expected, actual) {
        (Some(expected), Some(actual)) if is_identical(expected, actual) => {}
        (Some(Value::Record(expected)), Some(Value::Record(actual))) => {
            let names: BTreeSet<&String> = expected.keys().chain(actual.keys()).collect();
            for name in names {
                compare(&path.then(Step::Field(name.clone())), expected.get(name), actual.get(name), found);
            }
        }
        (Some(Value::List(expected)), Some(Value::List(actual))) if expected.len() == actual.len() => {
            for (index, (expected, actual)) in expected.iter().zip(actual).enumerate() {
                compare(&path.then(Step::Index(index)), Some(expected), Some(actual), found);
            }
        }
        (expected, actual) => {
            found.push(Difference { path: path.clone(), expected: expected.cloned(), actual: actual.cloned() })
        }
    }
}

/// How much of a path a version knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Knowledge {
    /// The version knows all names along the path.
    Known,
    /// The version does not know the first name.
    Unknown,
    /// The version knows the first name, but not a later one.
    UnknownInside,
}

/// How much of a path this version knows.
pub fn knowledge(version: Version, path: &Path) -> Knowledge {
    let since = |known: Version| version >= known;
    let names = path.names();
    let first = match names.first() {
        None | Some(&("id" | "customer" | "state" | "items" | "note")) => true,
        Some(&("buyer" | "currency")) => since(Version::V2),
        Some(&("delivery" | "tags")) => since(Version::V3),
        Some(_) => false,
    };
    let rest = match names[..] {
        [] | [_] | ["items", "sku" | "quantity"] => true,
        ["items", "unit_price_cents"] => since(Version::V2),
        ["items", "product"] | ["delivery", "city" | "instructions"] => since(Version::V3),
        _ => false,
    };
    match (first, rest) {
        (false, _) => Knowledge::Unknown,
        (true, false) => Knowledge::UnknownInside,
        (true, true) => Knowledge::Known,
    }
}

/// Whether a document has a field that this version does not know, at any depth.
pub fn has_unknown_field(version: Version, document: &Value) -> bool {
    fn has_one(version: Version, path: &Path, value: &Value) -> bool {
        let inside = |step: Step, value: &Value| has_one(version, &path.then(step), value);
        knowledge(version, path) != Knowledge::Known
            || match value {
                Value::Record(fields) => fields.iter().any(|(name, value)| inside(Step::Field(name.clone()), value)),
                Value::List(values) => {
                    values.iter().enumerate().any(|(index, value)| inside(Step::Index(index), value))
                }
                _ => false,
            }
    }
    has_one(version, &Path::default(), document)
}

/// The path under the newest name that this version knows.
pub fn newest(version: Version, path: &str) -> String {
    let known = [BUYER, PRODUCT].into_iter().filter(|rename| version >= rename.since);
    known.fold(path.to_owned(), |path, rename| path.replace(rename.old, rename.new))
}

/// Whether the change names the field that differs. `items` is the number of items after the change.
pub fn is_named(change: &Change, items: usize, difference: &Difference) -> bool {
    let path = &difference.path;
    let names = path.names();
    match change {
        Change::Buyer(_) => names == [BUYER.old] || names == [BUYER.new],
        Change::State(_) => names == ["state"],
        Change::Note(_) => names == ["note"],
        Change::Quantity { item, .. } => names == ["items", "quantity"] && path.item() == Some(*item),
        // Either the list has the wrong length, or the difference is in the last item, which is the new one.
        Change::AddItem(_) => names == ["items"] || path.item() == items.checked_sub(1) && path.item().is_some(),
        // Removing the wrong item changes all items. But a field that was added to an item is not part of the removal.
        Change::RemoveItem { .. } => names.first() == Some(&"items") && difference.expected.is_some(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record<const N: usize>(fields: [(&str, Value); N]) -> Value {
        Value::Record(fields.map(|(name, value)| (name.to_owned(), value)).into())
    }

    #[test]
    fn a_difference_is_found_where_it_is() {
        let item = |quantity| record([("quantity", Value::Integer(quantity))]);
        let expected = record([("items", Value::List(vec![item(1), item(2)])), ("note", Value::Null)]);
        let actual = record([("items", Value::List(vec![item(1), item(3)])), ("zone", Value::Bool(true))]);
        let messages: Vec<String> = differences(&expected, &actual).iter().map(ToString::to_string).collect();
        assert_eq!(
            messages,
            [
                "`items[1].quantity` is 3, but should be 2",
                "`note` is absent, but should be null",
                "`zone` is true, but should be absent"
            ]
        );
        assert_eq!(differences(&expected, &expected), []);
    }

    #[test]
    fn a_path_reads_as_it_is_written() {
        for text in ["", "buyer", "items[0]", "items[12].sku", "delivery.city", "tags[2]"] {
            assert_eq!(Path::of(text).to_string(), text);
        }
        let mut document = record([("items", Value::List(vec![record([("sku", Value::Null)])]))]);
        Path::of("items[0].sku").put(&mut document, Some(Value::Bool(true)));
        assert_eq!(document.to_string(), r#"{"items": [{"sku": true}]}"#);
        Path::of("items[0].sku").put(&mut document, None);
        assert_eq!(document.to_string(), r#"{"items": [{}]}"#);
    }

    #[test]
    fn a_version_knows_its_own_fields_and_those_before_it() {
        let knowledge = |version, path| knowledge(version, &Path::of(path));
        assert_eq!(knowledge(Version::V1, "customer"), Knowledge::Known);
        assert_eq!(knowledge(Version::V1, "buyer"), Knowledge::Unknown);
        assert_eq!(knowledge(Version::V2, "buyer"), Knowledge::Known);
        assert_eq!(knowledge(Version::V2, "items[0].product"), Knowledge::UnknownInside);
        assert_eq!(knowledge(Version::V3, "delivery.floor"), Knowledge::UnknownInside);
        assert_eq!(knowledge(Version::V2, "delivery.city"), Knowledge::Unknown);
    }
}
