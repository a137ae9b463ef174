//! Rules about reading a document as an order, and about writing one. They compare the result with the expected one,
//! field by field. Most look only at some fields, so that one mistake does not fail every check.

use explore::{Evidence, Verdict, Violation};

use super::errors::{is_allowed, is_same};
use super::evidence::{READ, REFUSED, WRITTEN};
use super::titles::{self, OwnTitle};
use crate::schema_drift::contract::{Order, OrderSchema, SchemaError, Value, Version};
use crate::schema_drift::world::paths::{Difference, differences};
use crate::schema_drift::world::peer::{self, Rename, fields_of, items_of};
use crate::schema_drift::world::values::{Read, Written};

/// The result of reading a document, in words.
pub fn describe(outcome: &Result<Order, SchemaError>) -> String {
    match outcome {
        Ok(order) => format!("{order:?}"),
        Err(error) => format!("the error {error:?}"),
    }
}

/// The violation for one of `all` the differences. Whole documents are long, and would hide it.
pub fn violation_of_difference(
    title: &'static str,
    description: &str,
    difference: &Difference,
    all: &[Difference],
) -> Violation {
    const SHOWN: usize = 3;
    let shown = |value: &Option<Value>| value.as_ref().map_or("absent".to_owned(), Value::to_string);
    let others = all.iter().filter(|it| it.path != difference.path).map(|it| format!("`{}`", it.path));
    let rest = match &Vec::from_iter(others)[..] {
        [] => "everything else is right".to_owned(),
        paths if paths.len() <= SHOWN => format!("also wrong: {}", paths.join(", ")),
        paths => format!("also wrong: {}, and {} more", paths[..SHOWN].join(", "), paths.len() - SHOWN),
    };
    let actual = format!("{}; {rest}", shown(&difference.actual));
    Violation::of(title, format!("{description}: {difference}"), shown(&difference.expected), actual)
}

/// The order that was read is the expected one, as far as `is_relevant` asks. `title` chooses the report's heading.
pub fn is_same_order(
    version: Version,
    expected: &Order,
    actual: &Order,
    is_relevant: IsRelevant,
    title: impl Fn(&Difference) -> &'static str,
) -> Verdict {
    let all = order_differences(version, expected, actual);
    all.iter()
        .find(|it| is_relevant(it))
        .map_or(Ok(()), |it| Err(violation_of_difference(title(it), "`read` misread the order", it, &all)))
}

/// Whether a rule is about this difference.
pub type IsRelevant = fn(&Difference) -> bool;

/// Reading gives the expected result.
pub fn is_read_correctly(schema: &dyn OrderSchema, given: &Read, evidence: &mut Evidence) -> Verdict {
    check_read(schema, given, |_| true, titles::of_new_data, evidence)
}

/// A reader reads old data correctly, except for the currency, which has its own rule.
pub fn reads_old_data(schema: &dyn OrderSchema, given: &Read, evidence: &mut Evidence) -> Verdict {
    check_read(schema, given, |difference| difference.path.to_string() != "currency", titles::of_old_data, evidence)
}

/// The currency is read correctly.
pub fn reads_currency(schema: &dyn OrderSchema, given: &Read, evidence: &mut Evidence) -> Verdict {
    check_read(schema, given, |difference| difference.path.to_string() == "currency", |_| None, evidence)
}

/// The buyer and the products are read correctly.
pub fn reads_renamed_fields(schema: &dyn OrderSchema, given: &Read, evidence: &mut Evidence) -> Verdict {
    check_read(schema, given, |difference| difference.path.is_renamed(), |_| None, evidence)
}

/// The state is read correctly.
pub fn reads_state(schema: &dyn OrderSchema, given: &Read, evidence: &mut Evidence) -> Verdict {
    check_read(schema, given, |difference| difference.path.to_string() == "state", |_| None, evidence)
}

/// Numbers are read correctly or refused. Another rule checks the path in the error.
pub fn reads_numbers(schema: &dyn OrderSchema, given: &Read, evidence: &mut Evidence) -> Verdict {
    let refused = |outcome: &Result<_, _>| matches!(outcome, Err(SchemaError::WrongType { .. }));
    let actual = schema.read(given.version, &given.document);
    if refused(&given.then) && refused(&actual) {
        evidence.count(REFUSED);
        return Ok(());
    }
    let is_relevant: IsRelevant = |difference| matches!(difference.expected, Some(Value::Integer(_)));
    check_read_result(&actual, given, is_relevant, titles::of_inexact_float, evidence)
}

fn wrong_error(expected: &SchemaError, actual: &SchemaError) -> String {
    use SchemaError::{Missing, WrongType};
    match (expected, actual) {
        (Missing { path: expected }, Missing { path }) | (WrongType { path: expected }, WrongType { path }) => {
            format!("the error names the field {path:?} instead of {expected:?}")
        }
        _ => format!("`read` refused a document for the wrong reason: {actual}"),
    }
}

fn check_read(
    schema: &dyn OrderSchema,
    given: &Read,
    is_relevant: IsRelevant,
    own_title: OwnTitle,
    evidence: &mut Evidence,
) -> Verdict {
    check_read_result(&schema.read(given.version, &given.document), given, is_relevant, own_title, evidence)
}

/// Compares the result of a read with the expected one. `own_title` may override the heading of the violation.
fn check_read_result(
    actual: &Result<Order, SchemaError>,
    given: &Read,
    is_relevant: IsRelevant,
    own_title: OwnTitle,
    evidence: &mut Evidence,
) -> Verdict {
    let version = given.version;
    let document = &given.document;
    let own_or = |title| own_title(given).unwrap_or(title);
    let flaw = match (&given.then, actual) {
        (Ok(expected), Ok(actual)) => {
            let title = |difference: &Difference| own_or(titles::of_misread(version, document, expected, difference));
            is_same_order(version, expected, actual, is_relevant, title).map(|()| None)?
        }
        (Err(expected), Err(error)) if is_same(expected, error) => None,
        // The contract accepts any of several faults, and an error for a wrong value under a field's new name.
        (_, Err(error)) if is_allowed(version, document, error) => None,
        (Ok(expected), Err(error)) => {
            let title = own_or(titles::of_refusal(version, document, expected, error));
            Some((title, format!("`read` refused a valid document: {error}")))
        }
        (Err(expected), Ok(_)) => {
            let title = own_or(titles::of_missed_error(expected));
            Some((title, format!("`read` accepted a document, although {expected}")))
        }
        (Err(expected), Err(error)) => Some((titles::of_missed_error(expected), wrong_error(expected, error))),
    };
    if let Some((title, happened)) = flaw {
        return Err(Violation::of(title, happened, describe(&given.then), describe(actual)));
    }
    evidence.count(if actual.is_ok() { READ } else { REFUSED });
    Ok(())
}

/// Where two orders differ, as the newest version would write them. Renamed fields are reported under the newest name
/// that this version knows.
fn order_differences(version: Version, expected: &Order, actual: &Order) -> Vec<Difference> {
    if expected == actual {
        return Vec::new();
    }
    let document = |order: &Order| {
        let mut document = peer::write(Version::V3, order);
        let other = |rename: Rename| if version >= rename.since { rename.old } else { rename.new };
        let fields = fields_of(&mut document);
        fields.remove(other(peer::BUYER));
        items_of(fields).iter_mut().for_each(|item| drop(fields_of(item).remove(other(peer::PRODUCT))));
        if peer::name(&expected.state) == peer::name(&actual.state) {
            // A known and an unknown state can have the same name.
            fields.insert("state".to_owned(), Value::Text(format!("{:?}", order.state).replace('"', "")));
        }
        document
    };
    differences(&document(expected), &document(actual))
}

/// Writing an order gives the expected document.
pub fn is_written(schema: &dyn OrderSchema, written: &Written, evidence: &mut Evidence) -> Verdict {
    let expected = written.document();
    let actual = schema.write(written.by, &written.order);
    let all = differences(&expected, &actual);
    if let Some(difference) = all.first() {
        let title = if difference.actual.is_none() { titles::EVERY_FIELD } else { titles::WRITTEN_EXACTLY };
        return Err(violation_of_difference(title, "`write` returned the wrong document", difference, &all));
    }
    evidence.count(WRITTEN);
    Ok(())
}
