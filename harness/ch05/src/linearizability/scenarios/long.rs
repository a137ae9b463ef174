//! Histories of up to the greatest length, which test that a checker stays within its budget of search steps. They are
//! not shrunk, because checking a thousand of them takes a minute.
//!
//! `index` is the number of a run, and selects its case.
//!
//! The term *width* is defined in `linearizability/mod.rs`.

use std::ops::RangeInclusive;

use proptest::strategy::{BoxedStrategy, Just, Strategy};

use super::bursts::bursts;
use super::general::{Style, general};
use super::one_trace::{Cause, Shape, Timing, Witness, one_trace};
use super::operations::case;
use super::patterns::{self, Relay, relay};
use super::variations::varied;
use crate::linearizability::contract::{MAX_AT_ONCE_IF_LONG, MAX_OPERATIONS, MAX_OPERATIONS_IF_WIDE};
use crate::linearizability::world::history::{Case, History};

/// A number of operations that is small enough to try many limits of steps.
pub const SHORT: RangeInclusive<usize> = 4..=6;

/// More operations than fit into a set of 64 bits.
pub const MEDIUM: RangeInclusive<usize> = 65..=140;

fn unshrunk(histories: BoxedStrategy<History>) -> BoxedStrategy<Case> {
    varied(histories).no_shrink().boxed()
}

/// The style of a run. Two in five have a changed answer, because a checker has to explore everything to reject one.
/// Tokens depend on the order within the cycle.
pub fn style(index: u64) -> Style {
    const CYCLE: [Style; 5] = [Style::Any, Style::Tight, Style::Any, Style::Changed, Style::Changed];
    case(index, &CYCLE)
}

/// A number of operations at once that a long history may have.
pub fn narrow_width(index: u64) -> usize {
    MAX_AT_ONCE_IF_LONG - index as usize % MAX_AT_ONCE_IF_LONG
}

/// Random histories of this size and style. Finds searches that repeat work, or guess when their steps run out.
pub fn any(operations: RangeInclusive<usize>, width: usize, style: Style) -> BoxedStrategy<Case> {
    unshrunk(general(operations, width, style))
}

/// The shortest histories with a pending operation. Finds checkers that skip it when their steps run out.
pub fn shortest(index: u64) -> BoxedStrategy<Case> {
    let width = case(index, &[2, 3]);
    any(1..=1, width, Style::Late)
}

/// As many operations as a history may have. Finds indexes and windows of operations that are too small.
pub fn longest(width: usize, style: Style) -> BoxedStrategy<Case> {
    any(MAX_OPERATIONS..=MAX_OPERATIONS, width, style)
}

/// A chain of overlapping writes, and then a read. Finds checkers that search a state again for each way to it, or
/// that confuse two of many values.
pub fn relayed(settings: Relay) -> BoxedStrategy<Case> {
    unshrunk(Just(relay(settings)).boxed())
}

/// Bursts of this width, as many as a history of that width may have.
/// Finds searches whose work multiplies with each burst.
pub fn most_bursts(width: usize) -> BoxedStrategy<Case> {
    let max_operations = if width > MAX_AT_ONCE_IF_LONG { MAX_OPERATIONS_IF_WIDE } else { MAX_OPERATIONS };
    // The last burst may go beyond the size that is asked for.
    unshrunk(bursts(max_operations - width, width))
}

/// A compare-and-set fails only because of a pending operation that is called much later. Finds checkers that look
/// only a fixed number of operations ahead.
pub fn far_cause(index: u64) -> BoxedStrategy<Case> {
    // The 300 reads put more operations between the two than a byte can count.
    let by_write = Shape { cause: Cause::Write, witness: Witness::FailedSwap, timing: Timing::During, reads: 300 };
    let by_swap = Shape { cause: Cause::Swap, timing: Timing::AtReturn, ..by_write };
    unshrunk(one_trace(case(index, &[by_write, by_swap])))
}

/// A history with nearly the most search states that the limits allow. Finds tables that are too small for them.
/// There is only one such history, because it takes a slow checker a quarter of a second.
pub fn most_situations(_: u64) -> BoxedStrategy<Case> {
    unshrunk(Just(patterns::most_situations()).boxed())
}

/// Many pairs of overlapping writes. Finds checkers that remember only a weak hash of each search state.
pub fn pairs(index: u64) -> Just<Case> {
    let first_wins = case(index, &[true, false]);
    plain(patterns::pairs(first_wins))
}

/// The history as it is, for a checker that has seen no other.
pub fn plain(history: History) -> Just<Case> {
    Just(Case { history, before: Vec::new() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_narrowest_late_history_of_a_deep_check_can_be_drawn() {
        // This index gives the width 1, which is too narrow for a late history.
        let case = explore::property::value(&longest(narrow_width(947).max(2), Style::Late), sim::Seed::new(1));
        assert!(case.history.0.len() > MAX_OPERATIONS_IF_WIDE);
    }
}
