//! Random histories of a register that reach the contract's limits, in several styles.
//!
//! Each is built to be linearizable (see `cells`), and some styles then spoil it.
//!
//! The term *width* is defined in `linearizability/mod.rs`.

use std::ops::RangeInclusive;

use proptest::arbitrary::any;
use proptest::strategy::{BoxedStrategy, Strategy};
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use sim::Random;

use super::cells::{self, ActionMix, Overlap, PendingEffect};
use super::long_operations::{late, repeated};
use super::operations::change_an_answer;
use crate::linearizability::contract::Operation;
use crate::linearizability::world::history::History;

/// A kind of random history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Any linearizable history.
    Any,
    /// Long writes of different values among short reads. Many orders are possible at first, and few in the end.
    Tight,
    /// Any history, with one answer changed.
    Changed,
    /// A linearizable history whose long operations are called first and take effect last. It needs a width of two or
    /// more, and it exceeds a size that is too small for those operations.
    Late,
    /// Like [`Style::Late`], but with few values, so that many operations are equal. Sometimes one of the pending
    /// operations is missing, and the history may then not be linearizable.
    Repeated,
}

/// Histories of this size, with at most `width` operations at once.
pub fn general(size: RangeInclusive<usize>, width: usize, style: Style) -> BoxedStrategy<History> {
    let history = move |(size, seed)| random_history(&mut Random::seed_from_u64(seed), size, width, style);
    (size, any::<u64>().no_shrink()).prop_map(history).boxed()
}

fn random_history(random: &mut Random, size: usize, width: usize, style: Style) -> History {
    const MISSING_OPERATION_PROBABILITY: f64 = 0.3;
    let mut operations = match style {
        Style::Late => late(random, size, width - 1),
        Style::Repeated => repeated(random, size, width - 1),
        Style::Any | Style::Changed => cells::any_operations(random, size, width),
        Style::Tight => tight(random, size, width),
    };
    if style == Style::Changed {
        change_an_answer(random, &mut operations);
    } else if style == Style::Repeated
        && random.random_bool(MISSING_OPERATION_PROBABILITY)
        && let Some(index) = operations.iter().rposition(|operation| operation.returned.is_none())
    {
        operations.remove(index);
    }
    // The position among equal calls must not give the order away.
    operations.shuffle(random);
    History::of(operations)
}

/// The operations of [`Style::Tight`].
fn tight(random: &mut Random, size: usize, width: usize) -> Vec<Operation> {
    // Tokens depend on this draw, although its result is not used.
    ActionMix::draw(random);
    let mix = ActionMix { values: 1000, read_probability: 0.5, swap_probability: 0.1 };
    let actions = mix.actions(random, size);
    let overlap = Overlap { slow: width / 2, reach: 20, short_reads: true, ..Overlap::draw(random, width) };
    let spans = overlap.spans(random, &actions);
    cells::with_times(random, &actions, &spans, PendingEffect::Usually)
}
