//! Builds random histories of a register that are linearizable by construction.
//!
//! Time is divided into *cells*, and one operation takes effect in each cell. Operations then grow into the
//! neighbouring cells, as far as the limit on concurrent operations allows.
//!
//! The term *pending* is defined in `linearizability/mod.rs`.

use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Pick, Random};

use super::operations::operation;
use crate::linearizability::contract::{Action, Operation, Return};
use crate::linearizability::world::history::{after_effect, outcome};

/// The cells in which an operation is called and returns.
#[derive(Clone, Copy)]
pub struct Span {
    pub first: usize,
    /// `None` for a pending operation.
    pub last: Option<usize>,
}

impl Span {
    /// The span of an operation that stays within its own cell.
    pub fn within(cell: usize) -> Self {
        Span { first: cell, last: Some(cell) }
    }
}

/// This many operations of any kind, at most `width` of them at once, in the order of their effects.
pub fn any_operations(random: &mut Random, size: usize, width: usize) -> Vec<Operation> {
    let actions = ActionMix::draw(random).actions(random, size);
    let spans = Overlap::draw(random, width).spans(random, &actions);
    with_times(random, &actions, &spans, PendingEffect::Usually)
}

/// The distribution of the actions in a history.
pub struct ActionMix {
    /// The values go from 1 to this number.
    pub values: u32,
    pub read_probability: f64,
    /// The probability that an action which is not a read is a compare-and-set.
    pub swap_probability: f64,
}

impl ActionMix {
    pub fn draw(random: &mut Random) -> Self {
        ActionMix {
            values: random.weighted(&[(1, 1), (2, 2), (2, 3), (1, 5), (1, 20), (2, 1000)]),
            read_probability: random.weighted(&[(1, 0.0), (1, 0.3), (2, 0.5), (1, 0.7)]),
            swap_probability: random.weighted(&[(1, 0.0), (2, 0.3), (1, 0.6), (1, 0.9)]),
        }
    }

    /// This many actions, in the order of their effects. A compare-and-set expects the current value, the previous
    /// one, or any. It is rarer while the register is empty, because it must fail then.
    pub fn actions(self, random: &mut Random, size: usize) -> Vec<Action> {
        let ActionMix { values, read_probability, swap_probability } = self;
        let mut current = None;
        let mut previous = None;
        let action = |_| {
            let to = random.random_range(1..=values);
            let other = random.random_range(1..=values);
            let action = if random.random_bool(read_probability) {
                Action::Read
            } else if random.random_bool(if current.is_some() { swap_probability } else { swap_probability / 3.0 }) {
                Action::Cas { from: random.weighted(&[(3, current), (1, previous), (1, None)]).unwrap_or(other), to }
            } else {
                Action::Write(to)
            };
            let next = after_effect(action, current);
            if next != current {
                previous = std::mem::replace(&mut current, next);
            }
            action
        };
        (0..size).map(action).collect()
    }
}

/// The amount of concurrency in a history.
pub struct Overlap {
    /// The most operations at once.
    pub width: usize,
    /// This many operations are pending, if there is room for them until the end.
    pub pending: usize,
    /// This many operations, beginning with the pending ones, may grow over the whole history.
    pub slow: usize,
    /// The others grow by at most this many cells in each direction.
    pub reach: usize,
    /// Whether reads stay in their cells. They then show when the others took effect, so that few orders fit.
    pub short_reads: bool,
}

impl Overlap {
    pub fn draw(random: &mut Random, width: usize) -> Self {
        let pending = random.weighted(&[(2, 0), (1, 1), (1, 2), (1, width / 2), (1, width - 1)]);
        let slow = pending + random.weighted(&[(2, 0), (1, 1), (1, 2)]);
        let reach = random.weighted(&[(1, 2), (1, 5), (2, 12)]);
        let short_reads = random.random_bool(0.6);
        Overlap { width, pending, slow, reach, short_reads }
    }

    /// The span of each action. The operations grow one after another, in a random order.
    pub fn spans(self, random: &mut Random, actions: &[Action]) -> Vec<Span> {
        let Overlap { width, pending, slow, reach, short_reads } = self;
        let size = actions.len();
        let mut spans: Vec<_> = (0..size).map(Span::within).collect();
        // The number of operations that are in progress in each cell.
        let mut load = vec![1; size];
        let mut cells: Vec<usize> = (0..size).collect();
        cells.shuffle(random);
        if short_reads {
            cells.retain(|cell| actions[*cell] != Action::Read);
        }
        for (rank, cell) in cells.into_iter().enumerate() {
            let reach = if rank < slow { size } else { reach };
            let mut distance = || random.weighted(&[(1, 0), (2, reach)]).min(random.random_range(0..=2 * reach));
            let before = distance();
            let after = if rank < pending { size } else { distance() };
            let first = cell - (0..cell).rev().take(before).take_while(|cell| load[*cell] < width).count();
            let last = cell + (cell + 1..size).take(after).take_while(|cell| load[*cell] < width).count();
            (first..=last).filter(|other| *other != cell).for_each(|other| load[other] += 1);
            let is_pending = rank < pending && last + 1 == size;
            spans[cell] = Span { first, last: (!is_pending).then_some(last) };
        }
        spans
    }
}

/// Whether pending operations take effect.
#[derive(Clone, Copy, PartialEq)]
pub enum PendingEffect {
    Always,
    Usually,
}

/// The operations with their times and results, in the order of their effects.
pub fn with_times(random: &mut Random, actions: &[Action], spans: &[Span], effect: PendingEffect) -> Vec<Operation> {
    const USUAL_EFFECT_PROBABILITY: f64 = 0.8;
    // Effects are in the middle of their cells. In narrow cells, many calls and returns are at the same time.
    let middle = random.weighted(&[(2, 1), (1, 10)]);
    let end = 2 * middle;
    let start_of = |cell: usize| cell as u64 * (end + 1);
    let mut value = None;
    let mut operations = Vec::new();
    for (cell, (&action, &Span { first, last })) in actions.iter().zip(spans).enumerate() {
        let latest_call = if first < cell { end } else { middle };
        let called = start_of(first) + random.random_range(0..=latest_call);
        let returned = last.map(|last| {
            let earliest_return = if last > cell { 0 } else { middle };
            let at = start_of(last) + random.random_range(earliest_return..=end);
            Return { at: at.max(called + 1), outcome: outcome(action, value) }
        });
        if returned.is_some() || effect == PendingEffect::Always || random.random_bool(USUAL_EFFECT_PROBABILITY) {
            value = after_effect(action, value);
        }
        operations.push(operation(action, called, returned));
    }
    operations
}
