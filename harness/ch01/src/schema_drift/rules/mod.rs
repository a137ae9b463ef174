//! The rules for schema evolution. Each calls the code under test with a generated input, and returns a violation if
//! the result differs from that of the reference model.

mod errors;
pub mod evidence;
pub mod meeting;
pub mod reading;
pub mod rewriting;
pub mod titles;

use explore::{Evidence, Verdict};

use super::contract::OrderSchema;
use super::world::Make;
use super::world::values::Batch;

/// Tests the code with one input, and counts in [`Evidence`] which situations it has covered.
pub type Rule<V> = fn(&dyn OrderSchema, &V, &mut Evidence) -> Verdict;

/// Creates the code under test once, and applies the rule to each value of the batch.
pub fn for_each<V>((make, rule): &(Make, Rule<V>), batch: &Batch<V>, evidence: &mut Evidence) -> Verdict {
    let schema = make();
    batch.0.iter().try_for_each(|value| rule(&*schema, value, evidence)).map_err(explore::Violation::at_last_call)
}
