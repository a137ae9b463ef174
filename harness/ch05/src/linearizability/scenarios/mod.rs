//! Generators of the histories that a learner's linearizability checker has to judge. Each scenario takes the index of
//! a run, which selects its case.
//!
//! - [`by_hand`] and [`patterns`]: fixed histories.
//! - [`histories`]: small random ones; [`general`]: random ones of any size; [`long`]: the largest.
//! - [`bursts`](mod@bursts) and [`one_trace`]: random ones of two special shapes.
//! - [`variations`]: the same histories with unusual numbers.
//! - here: scenarios in which several of those take turns.
//!
//! The term *width* is defined in `linearizability/mod.rs`.

pub mod bursts;
pub mod by_hand;
mod cells;
pub mod general;
pub mod histories;
pub mod long;
mod long_operations;
pub mod one_trace;
mod operations;
pub mod patterns;
pub mod variations;

use proptest::strategy::{BoxedStrategy, Just};

use super::contract::MAX_AT_ONCE;
use super::world::history::{Case, History, MAX_SHORT};
use bursts::bursts;
use general::{Style, general};
use histories::{Kind, at_once, random_histories};
use operations::case;
use patterns::{Relay, relay};
use variations::varied;

/// Many operations overlap, and some are equal. Finds checkers that take the first one that fits, and never backtrack.
pub fn traps(index: u64) -> BoxedStrategy<History> {
    // Every fourth run also has compare-and-sets. A spread of 120 reaches over all operations, which take effect 10
    // units apart.
    let has_swaps = index % 4 == 3;
    let values = case(index, &[2, 3]);
    random_histories(Kind {
        operations: (5, 6),
        spread: 120,
        short_in_ten: 3,
        values,
        cas_in_ten: if has_swaps { 5 } else { 0 },
        ..Kind::PLAIN
    })
}

/// Each of many writes at once may have been the last: the read shows the one that is this far `back`.
/// Finds checkers that follow only some of the possible values.
pub fn last_of_many(back: u64) -> Just<History> {
    Just(relay(Relay { writes: MAX_AT_ONCE, width: MAX_AT_ONCE, back: back as usize }))
}

/// Small histories of all kinds: equal writes, pending swaps, and a mix of everything.
/// Finds shortcuts that are wrong in rare cases, and numbers that are stored in too few bits.
pub fn small(index: u64) -> BoxedStrategy<Case> {
    // The periods 8, 5 and 3 (the kinds) share no factor, so the runs have all combinations. With `touch`, a call and a
    // return may have the same time.
    let is_all_at_once = index % 8 == 7;
    let touch = index.is_multiple_of(5);
    let kinds = [
        Kind { operations: (3, 6), spread: 90, values: 2, touch, ..Kind::PLAIN },
        Kind { cas_in_ten: 7, pending_percent: 50, values: 2, touch, ..Kind::PLAIN },
        Kind { operations: (2, 6), cas_in_ten: 3, pending_percent: 10, touch, ..Kind::PLAIN },
    ];
    varied(if is_all_at_once { at_once() } else { random_histories(case(index, &kinds)) })
}

/// The width of a run. Eleven runs have each smaller width once, and the greatest in between.
fn width(index: u64) -> usize {
    const CYCLE: [usize; 11] = [MAX_AT_ONCE, 3, MAX_AT_ONCE, 4, 6, MAX_AT_ONCE, 2, 5, MAX_AT_ONCE, MAX_AT_ONCE, 1];
    case(index, &CYCLE)
}

/// Operations come in bursts, in which calls and returns have equal times. Finds comparisons that are off by one.
pub fn in_bursts(index: u64) -> BoxedStrategy<Case> {
    const MIN_OPERATIONS: usize = 10;
    // A burst has at least two operations.
    varied(bursts(MIN_OPERATIONS, width(index).max(2)))
}

/// Wide histories whose long operations take effect last. Finds checkers that keep only a fixed number of states.
pub fn late(index: u64) -> BoxedStrategy<Case> {
    let is_narrower = index % 3 == 2;
    let width = if is_narrower { MAX_AT_ONCE - 3 } else { MAX_AT_ONCE };
    varied(general(1..=MAX_SHORT, width, Style::Late))
}

/// Short histories of any kind. Finds wrong verdicts on combinations that no other scenario aims at.
pub fn any_short(index: u64) -> BoxedStrategy<Case> {
    let style = if index.is_multiple_of(4) { Style::Changed } else { Style::Any };
    varied(general(1..=MAX_SHORT, width(index), style))
}

/// Histories in which many operations are equal. Finds checkers that take equal pending operations for one.
pub fn repeated(index: u64) -> BoxedStrategy<Case> {
    // One place is for the short operations, so two equal long ones need a width of three.
    varied(general(1..=12, width(index).max(3), Style::Repeated))
}

/// Linearizable histories with at most this many operations.
/// Finds checkers whose verdict is right, but whose order is reversed, incomplete or made up.
pub fn linearizable(index: u64, max_operations: usize) -> BoxedStrategy<Case> {
    let style = if index % 4 == 2 { Style::Tight } else { Style::Any };
    varied(general(max_operations.min(3)..=max_operations, width(index), style))
}

/// Two linearizable histories of each size, beginning with the empty one. Finds wrong orders in these corner cases.
pub fn shortest(index: u64) -> BoxedStrategy<Case> {
    let operations = index as usize / 2;
    linearizable(index, operations)
}
