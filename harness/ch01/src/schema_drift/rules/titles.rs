//! Chooses the title of a failure report. It is the name of the broken promise, or else a sentence of the contract.
//!
//! One rule serves several checks, and shrinking may take away what was special about a document. So a title is found
//! from the document and from what went wrong.

use crate::schema_drift::contract::{Change, MAX_EXACT, Order, SchemaError, State, Value, Version};
use crate::schema_drift::world::paths::{Difference, Knowledge, Path, has_unknown_field, knowledge};
use crate::schema_drift::world::peer::{BUYER, PRODUCT};
use crate::schema_drift::world::values::{Read, Rewrite};

pub const OLD_READERS: &str = "old_readers_take_new_data";
pub const WRONG_TYPE: &str = "a_value_of_another_type_is_located";
pub const AGREEMENT: &str = "two_ranges_agree_on_the_newest_they_share";
pub const BOTH_RANGES: &str = "a_version_nobody_shares_is_refused_with_both_ranges";
pub const EVERY_FIELD: &str = "every_field_of_the_version_is_written";
pub const TAKES_EFFECT: &str = "a_change_takes_effect";
pub const NOT_REWRITTEN: &str = "what_cannot_be_read_is_not_rewritten";
pub const NEW_READERS: &str = "new_readers_take_old_data";
pub const ABSENT_CURRENCY: &str = "an_absent_currency_means_what_it_always_meant";
pub const OLD_NAME_IS_READ: &str = "a_rename_keeps_reading_the_old_name";
pub const OLD_NAME_WINS: &str = "a_change_under_the_old_name_counts";
pub const BOTH_NAMES: &str = "a_renamed_field_is_written_under_both_names";
pub const STATE_DOES_NOT_FAIL: &str = "an_unknown_state_does_not_fail_the_message";
pub const STATE_SURVIVES: &str = "an_unknown_state_survives_rewriting";
pub const NOTHING_ELSE: &str = "a_change_touches_nothing_else";
pub const UNKNOWN_SURVIVES: &str = "unknown_fields_survive_a_change";
pub const UNKNOWN_SURVIVES_INSIDE: &str = "unknown_fields_survive_deep_inside";
pub const MISSING_FIELD: &str = "a_missing_required_field_is_named";
pub const PRESENCE: &str = "absent_null_and_empty_stay_distinct";
pub const LARGE_NUMBERS: &str = "numbers_above_2_to_the_53_survive";
pub const ROUNDED_NUMBER: &str = "a_number_that_was_rounded_is_not_taken";

pub const WRITTEN_EXACTLY: &str = "A written document has exactly the fields and values of its order";
pub const SAME_ERROR: &str = "A change is refused with the same error as a read";
const READ_EXACTLY: &str = "A valid document is read as the order that it holds";
const NEW_NAME_IS_READ: &str = "A renamed field is read under its new name";
const STATE_IS_READ: &str = "A state that the version does not know is read as unknown, with its name";
const OTHER_ITEMS_STAY: &str = "Removing an item leaves the other items as they are";

/// The title that a rule gives to any wrong result for a document, if its own promise applies to that document.
pub type OwnTitle = fn(&Read) -> Option<&'static str>;

/// The title for a document that an older version than its reader's could have written.
pub fn of_old_data(given: &Read) -> Option<&'static str> {
    let mut older = Version::ALL.into_iter().filter(|version| *version < given.version);
    older.any(|version| !has_unknown_field(version, &given.document)).then_some(NEW_READERS)
}

/// The title for a valid document with a field that its reader does not know.
pub fn of_new_data(given: &Read) -> Option<&'static str> {
    (given.then.is_ok() && has_unknown_field(given.version, &given.document)).then_some(OLD_READERS)
}

/// The title for a document that is invalid because of a float.
pub fn of_inexact_float(given: &Read) -> Option<&'static str> {
    let Err(SchemaError::WrongType { path }) = &given.then else { return None };
    matches!(Path::of(path).get(&given.document), Some(Value::Float(_))).then_some(ROUNDED_NUMBER)
}

/// The title for not returning this error.
pub fn of_missed_error(expected: &SchemaError) -> &'static str {
    match expected {
        SchemaError::Missing { .. } => MISSING_FIELD,
        SchemaError::WrongType { .. } => WRONG_TYPE,
    }
}

/// The title for refusing a valid document, which holds this order.
pub fn of_refusal(version: Version, document: &Value, order: &Order, error: &SchemaError) -> &'static str {
    match error {
        SchemaError::WrongType { path } if path == "state" && has_unknown_state(order) => STATE_DOES_NOT_FAIL,
        SchemaError::Missing { path } => of_field(version, document, path).unwrap_or(READ_EXACTLY),
        SchemaError::WrongType { .. } => READ_EXACTLY,
    }
}

/// The title for a difference from the order that a document holds.
pub fn of_misread(version: Version, document: &Value, order: &Order, difference: &Difference) -> &'static str {
    let path = difference.path.to_string();
    if path == "state" && has_unknown_state(order) {
        return STATE_IS_READ;
    }
    of_field(version, document, &path).or_else(|| of_value(difference)).unwrap_or(READ_EXACTLY)
}

/// The promise about reading this field of the document, if it has one. The code under test may have made up the path.
fn of_field(version: Version, document: &Value, path: &str) -> Option<&'static str> {
    let has = |path: &str| Path::of(path).get(document).is_some();
    if path == "currency" {
        return (!has(path)).then_some(ABSENT_CURRENCY);
    }
    let (rename, record, name) = match path.strip_prefix("items[").and_then(|rest| rest.split_once("].")) {
        Some((item, name)) => (PRODUCT, format!("items[{}].", item.parse::<usize>().ok()?), name),
        None => (BUYER, String::new(), path),
    };
    if version < rename.since || ![rename.old, rename.new].contains(&name) {
        return None;
    }
    match [rename.old, rename.new].map(|name| has(&format!("{record}{name}"))) {
        [true, true] => Some(OLD_NAME_WINS),
        [true, false] => Some(OLD_NAME_IS_READ),
        [false, true] => Some(NEW_NAME_IS_READ),
        [false, false] => None,
    }
}

/// The promise about this kind of value, if it has one. It holds for reading, writing and changing.
fn of_value(difference: &Difference) -> Option<&'static str> {
    let is_nothing = |value: &Option<Value>| match value {
        None | Some(Value::Null | Value::Integer(0)) => true,
        Some(Value::Text(text)) => text.is_empty(),
        Some(Value::List(values)) => values.is_empty(),
        Some(_) => false,
    };
    match difference.expected {
        Some(Value::Integer(number)) if !(-MAX_EXACT..=MAX_EXACT).contains(&number) => Some(LARGE_NUMBERS),
        _ => (is_nothing(&difference.expected) && is_nothing(&difference.actual)).then_some(PRESENCE),
    }
}

/// The promise about what differs in a document that was written or changed, if it has one. `is_set` says whether the
/// program had to write the field.
pub fn of_special_case(version: Version, order: &Order, difference: &Difference, is_set: bool) -> Option<&'static str> {
    let path = difference.path.to_string();
    let rename = if path.starts_with("items") { PRODUCT } else { BUYER };
    if is_set && difference.path.is_renamed() && difference.expected.is_some() && version >= rename.since {
        return Some(BOTH_NAMES);
    }
    if path == "state" && has_unknown_state(order) {
        return Some(STATE_SURVIVES);
    }
    of_value(difference)
}

/// The title for a difference in a changed document. `is_named` says whether the change names the field.
pub fn of_change(given: &Rewrite, difference: &Difference, is_named: bool) -> &'static str {
    let removes = matches!(given.then, Change::RemoveItem { .. });
    match knowledge(given.version, &difference.path) {
        Knowledge::Known if is_named && removes && difference.path.to_string() != "items" => OTHER_ITEMS_STAY,
        Knowledge::Known if is_named => TAKES_EFFECT,
        Knowledge::Unknown if difference.expected.is_some() => UNKNOWN_SURVIVES,
        Knowledge::UnknownInside if difference.expected.is_some() => UNKNOWN_SURVIVES_INSIDE,
        _ => NOTHING_ELSE,
    }
}

fn has_unknown_state(order: &Order) -> bool {
    matches!(order.state, State::Unknown(_))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn document(names: &[&str]) -> Value {
        Value::Record(names.iter().map(|name| ((*name).to_owned(), Value::Null)).collect())
    }

    #[test]
    fn the_title_for_a_renamed_field_depends_on_the_names_in_the_document() {
        let title = |version, names: &[&str]| of_field(version, &document(names), "buyer");
        assert_eq!(title(Version::V2, &["customer", "buyer"]), Some(OLD_NAME_WINS));
        assert_eq!(title(Version::V2, &["customer"]), Some(OLD_NAME_IS_READ));
        assert_eq!(title(Version::V2, &["buyer"]), Some(NEW_NAME_IS_READ));
        assert_eq!(title(Version::V1, &["customer", "buyer"]), None);
    }

    #[test]
    fn a_path_that_is_made_up_has_no_promise() {
        for path in ["items[x].sku", "items[7].sku", "a[", ""] {
            assert_eq!(of_field(Version::V3, &document(&["items"]), path), None);
        }
    }
}
