//! Rules about changing a document, and about the values that have to survive reading, writing and changing.
//!
//! They compare the result with that of the reference model, `peer`. Each looks only at some of the differences, so
//! that one mistake does not fail every check. A change *names* the fields that it is meant to set.

use explore::{Evidence, Verdict, Violation};

use super::errors::{is_allowed, is_same};
use super::evidence::{CHANGED, READ, REFUSED, SURVIVED, WRITTEN};
use super::reading::{IsRelevant, describe, is_same_order, violation_of_difference};
use super::titles;
use crate::schema_drift::contract::{Change, OrderSchema, Value};
use crate::schema_drift::world::paths::{Difference, Knowledge, Path, differences, is_named, knowledge};
use crate::schema_drift::world::peer;
use crate::schema_drift::world::values::{Both, Given, Rewrite, Unreadable};

/// The expected result of a change, and where the actual one differs. There is no outcome if the change was refused.
/// Most rules skip that case, because [`takes_effect`] reports it.
struct Outcome {
    expected: Value,
    differences: Vec<Difference>,
    /// The expected number of items.
    items: usize,
}

impl Outcome {
    fn of(schema: &dyn OrderSchema, given: &Rewrite) -> Option<Self> {
        let actual = schema.modify(given.version, &given.document, &given.then).ok()?;
        let mut expected = peer::modify(given.version, &given.document, &given.then);
        let items = peer::items_of(peer::fields_of(&mut expected)).len();
        let named = |difference: &Difference| is_named(&given.then, items, difference);
        // The contract lets a program skip a change that sets the value that it already reads.
        if is_needless(given) && !differences(&given.document, &actual).iter().any(named) {
            expected = given.document.clone();
        }
        Some(Outcome { differences: differences(&expected, &actual), expected, items })
    }

    fn is_named(&self, given: &Rewrite, difference: &Difference) -> bool {
        is_named(&given.then, self.items, difference)
    }

    /// Whether the change was made, whatever else was changed. Rules count evidence only then, so that code which
    /// returns the document unchanged does not pass.
    fn is_made(&self, given: &Rewrite) -> bool {
        let named = |difference: &Difference| self.is_named(given, difference);
        !differences(&self.expected, &given.document).is_empty() && !self.differences.iter().any(named)
    }

    fn title(&self, given: &Rewrite, difference: &Difference) -> &'static str {
        titles::of_change(given, difference, self.is_named(given, difference))
    }

    fn violation(&self, given: &Rewrite, description: &str, difference: &Difference) -> Violation {
        violation_of_difference(self.title(given, difference), description, difference, &self.differences)
    }
}

/// Whether the program already reads the value that the change gives, although writing it may change the document. That
/// happens only with a buyer, whose second name may be added or overwritten, and with a quantity that is a float.
fn is_needless(given: &Rewrite) -> bool {
    let get = |path: &str| Path::of(path).get(&given.document);
    match &given.then {
        Change::Buyer(buyer) => get(peer::BUYER.old).or(get(peer::BUYER.new)) == Some(&Value::Text(buyer.clone())),
        Change::Quantity { item, quantity } => {
            matches!(get(&format!("items[{item}].quantity")), Some(Value::Float(old)) if *old as i64 == *quantity)
        }
        _ => false,
    }
}

/// The violation for a valid change that was refused.
fn refused(schema: &dyn OrderSchema, given: &Rewrite) -> Violation {
    let error = schema.modify(given.version, &given.document, &given.then);
    let expected = peer::modify(given.version, &given.document, &given.then).to_string();
    Violation::of(titles::TAKES_EFFECT, "`modify` refused a valid change", expected, format!("{error:?}"))
}

/// The fields that the change names have the new values.
pub fn takes_effect(schema: &dyn OrderSchema, given: &Rewrite, evidence: &mut Evidence) -> Verdict {
    let Some(outcome) = Outcome::of(schema, given) else {
        // Refusing to read a valid document is reported by other rules.
        if schema.read(given.version, &given.document).is_err() {
            return Ok(());
        }
        return Err(refused(schema, given));
    };
    let named = |difference: &&Difference| {
        outcome.is_named(given, difference) && knowledge(given.version, &difference.path) == Knowledge::Known
    };
    if let Some(difference) = outcome.differences.iter().find(named) {
        return Err(outcome.violation(given, "`modify` did not make the change correctly", difference));
    }
    evidence.count(CHANGED);
    Ok(())
}

/// Nothing else that the version knows is touched.
pub fn touches_nothing_else(schema: &dyn OrderSchema, given: &Rewrite, evidence: &mut Evidence) -> Verdict {
    let Some(outcome) = Outcome::of(schema, given) else { return Ok(()) };
    let is_side_effect = |difference: &&Difference| {
        !outcome.is_named(given, difference) && knowledge(given.version, &difference.path) == Knowledge::Known
    };
    if let Some(difference) = outcome.differences.iter().find(is_side_effect) {
        return Err(outcome.violation(given, "`modify` changed something that it was not asked to change", difference));
    }
    if outcome.is_made(given) {
        evidence.count(CHANGED);
    }
    Ok(())
}

/// Unknown top-level fields are not touched.
pub fn keeps_unknown(schema: &dyn OrderSchema, given: &Rewrite, evidence: &mut Evidence) -> Verdict {
    survives(schema, given, Knowledge::Unknown, evidence)
}

/// Unknown fields inside known fields are not touched.
pub fn keeps_nested_unknown(schema: &dyn OrderSchema, given: &Rewrite, evidence: &mut Evidence) -> Verdict {
    survives(schema, given, Knowledge::UnknownInside, evidence)
}

/// A change leaves the unknown fields of this kind as they are: those at the top level, or the nested ones.
fn survives(schema: &dyn OrderSchema, given: &Rewrite, kind: Knowledge, evidence: &mut Evidence) -> Verdict {
    let Some(outcome) = Outcome::of(schema, given) else { return Ok(()) };
    let lost = |difference: &&Difference| knowledge(given.version, &difference.path) == kind;
    if let Some(difference) = outcome.differences.iter().find(lost) {
        let description = format!("`modify` did not preserve a field that {} does not know", given.version);
        return Err(outcome.violation(given, &description, difference));
    }
    if outcome.is_made(given) {
        evidence.count(SURVIVED);
    }
    Ok(())
}

/// The change is refused with the same error as reading, and is made if nothing is wrong.
pub fn is_refused(schema: &dyn OrderSchema, Unreadable { bad, good }: &Unreadable, evidence: &mut Evidence) -> Verdict {
    // Another rule checks whether the document is refused at all, and with which path.
    let Err(error) = schema.read(bad.version, &bad.document) else { return Ok(()) };
    match schema.modify(bad.version, &bad.document, &bad.then) {
        Err(other) if is_same(&error, &other) || is_allowed(bad.version, &bad.document, &other) => {
            evidence.count(REFUSED);
        }
        actual => {
            let (title, happened) = match actual {
                Ok(_) => (titles::NOT_REWRITTEN, "`modify` accepted a document that `read` refuses"),
                Err(_) => (titles::SAME_ERROR, "`modify` and `read` refused the same document with different errors"),
            };
            let actual = actual.map_or_else(|error| format!("the error {error:?}"), |changed| changed.to_string());
            return Err(Violation::of(title, happened, format!("the error {error:?}"), actual));
        }
    }
    // Code that refuses every change must not pass. One successful change of a valid document is enough to show that.
    if evidence.of(CHANGED) == 0 {
        let good = Given { document: good.clone(), ..bad.clone() };
        if Outcome::of(schema, &good).is_some_and(|outcome| outcome.is_made(&good)) {
            evidence.count(CHANGED);
        }
    }
    Ok(())
}

/// Both names of a renamed field are written.
pub fn writes_both_names(schema: &dyn OrderSchema, both: &Both, evidence: &mut Evidence) -> Verdict {
    let is_relevant: IsRelevant = |difference| difference.path.is_renamed() && difference.expected.is_some();
    is_written_right(schema, both, is_relevant, evidence)?;
    // Refusing to read a valid document is reported by the rules about reading.
    if schema.read(both.given.version, &both.given.document).is_err() {
        return Ok(());
    }
    is_changed_right(schema, both, is_relevant, evidence)
}

/// The state survives.
pub fn keeps_state(schema: &dyn OrderSchema, both: &Both, evidence: &mut Evidence) -> Verdict {
    check_read_write_and_change(schema, both, |difference| difference.path.to_string() == "state", evidence)
}

/// Fields that are absent, null or empty stay that way.
pub fn keeps_presence(schema: &dyn OrderSchema, both: &Both, evidence: &mut Evidence) -> Verdict {
    const OPTIONAL: [&str; 4] = ["note", "tags", "instructions", "unit_price_cents"];
    let is_relevant: IsRelevant = |difference| {
        let path = difference.path.to_string();
        // An empty text, 0 and an empty list of items are values that careless code takes for an absent field.
        let nothing = |value: &Value| *value == Value::Text(String::new()) || *value == Value::Integer(0);
        matches!(path.as_str(), "delivery" | "items")
            || difference.expected.as_ref().is_some_and(nothing)
            || OPTIONAL.iter().any(|name| path.ends_with(name))
    };
    check_read_write_and_change(schema, both, is_relevant, evidence)
}

/// Large numbers are the same afterwards.
pub fn keeps_numbers(schema: &dyn OrderSchema, both: &Both, evidence: &mut Evidence) -> Verdict {
    check_read_write_and_change(
        schema,
        both,
        |difference| matches!(difference.expected, Some(Value::Integer(_))),
        evidence,
    )
}

fn check_read_write_and_change(
    schema: &dyn OrderSchema,
    both: &Both,
    is_relevant: IsRelevant,
    evidence: &mut Evidence,
) -> Verdict {
    is_read_right(schema, both, is_relevant, evidence)?;
    is_written_right(schema, both, is_relevant, evidence)?;
    is_changed_right(schema, both, is_relevant, evidence)
}

fn is_read_right(schema: &dyn OrderSchema, both: &Both, is_relevant: IsRelevant, evidence: &mut Evidence) -> Verdict {
    let version = both.given.version;
    let document = &both.given.document;
    let actual = schema.read(version, document);
    let order = actual.as_ref().map_err(|error| {
        Violation::of(
            titles::of_refusal(version, document, &both.order, error),
            format!("`read` refused a valid document: {error}"),
            describe(&Ok(both.order.clone())),
            describe(&actual),
        )
    })?;
    let title = |difference: &Difference| titles::of_misread(version, document, &both.order, difference);
    is_same_order(version, &both.order, order, is_relevant, title)?;
    evidence.count(READ);
    Ok(())
}

fn is_written_right(
    schema: &dyn OrderSchema,
    both: &Both,
    is_relevant: IsRelevant,
    evidence: &mut Evidence,
) -> Verdict {
    let actual = schema.write(both.given.version, &both.order);
    let expected = peer::write(both.given.version, &both.order);
    let all = differences(&expected, &actual);
    if let Some(difference) = all.iter().find(|it| it.path.is_whole() || is_relevant(it)) {
        // In a new document, the program has to set every field.
        let is_set = true;
        let title = titles::of_special_case(both.given.version, &both.order, difference, is_set)
            .unwrap_or(titles::WRITTEN_EXACTLY);
        return Err(violation_of_difference(title, "`write` returned the wrong document", difference, &all));
    }
    evidence.count(WRITTEN);
    Ok(())
}

fn is_changed_right(
    schema: &dyn OrderSchema,
    both: &Both,
    is_relevant: IsRelevant,
    evidence: &mut Evidence,
) -> Verdict {
    // Losing a field that the version does not know is reported by another rule.
    let lost = |difference: &Difference| {
        difference.actual.is_none() && knowledge(both.given.version, &difference.path) != Knowledge::Known
    };
    let outcome = Outcome::of(schema, &both.given).ok_or_else(|| refused(schema, &both.given))?;
    if let Some(difference) = outcome.differences.iter().find(|it| it.path.is_whole() || is_relevant(it) && !lost(it)) {
        let Both { order, given } = both;
        let title = titles::of_special_case(given.version, order, difference, outcome.is_named(given, difference))
            .unwrap_or_else(|| outcome.title(given, difference));
        return Err(violation_of_difference(
            title,
            "`modify` returned the wrong document",
            difference,
            &outcome.differences,
        ));
    }
    evidence.count(CHANGED);
    Ok(())
}
