//! Linearizable histories of a register in which a few *long* operations are called early, and take effect only near
//! the end. A checker has to keep all their combinations open until then.
//!
//! A history is a random beginning and a designed ending. It is written as a list of effects, one for each *cell* of
//! time. A short operation stays in its cell. A *swap* is a compare-and-set.
//!
//! The term *pending* is defined in `linearizability/mod.rs`.

use rand::RngExt;
use sim::{Pick, Random};

use super::cells::{ActionMix, PendingEffect, Span, with_times};
use crate::linearizability::contract::{Action, Operation};
use crate::linearizability::world::history::after_effect;

/// The operation that takes effect in a cell.
#[derive(Clone, Copy)]
struct Effect {
    action: Action,
    is_long: bool,
}

fn long(action: Action) -> Effect {
    Effect { action, is_long: true }
}

fn short(action: Action) -> Effect {
    Effect { action, is_long: false }
}

/// Puts random short operations before an ending, until there are `size` in all.
fn with_beginning(random: &mut Random, size: usize, ending: &[Effect]) -> Vec<Effect> {
    let beginning = ActionMix::draw(random).actions(random, size.saturating_sub(ending.len()));
    beginning.into_iter().map(short).chain(ending.iter().copied()).collect()
}

/// Gives the effects their times. `long_span` chooses the span of the long operation that takes effect in a cell.
fn operations(
    random: &mut Random,
    effects: &[Effect],
    long_span: impl Fn(&mut Random, usize) -> Span,
) -> Vec<Operation> {
    let mut spans = Vec::new();
    for (cell, effect) in effects.iter().enumerate() {
        // This is drawn for short operations too, because tokens depend on the order of the draws.
        let span = long_span(random, cell);
        spans.push(if effect.is_long { span } else { Span::within(cell) });
    }
    let actions: Vec<_> = effects.iter().map(|effect| effect.action).collect();
    with_times(random, &actions, &spans, PendingEffect::Always)
}

/// Almost any subset of the long operations may have taken effect, until the short operations at the end show which
/// subset it was. Each long one is called at the start, and is pending or returns at the first read after its effect.
pub fn late(random: &mut Random, size: usize, long_count: usize) -> Vec<Operation> {
    let overwritten = random.weighted(&[(2, 0), (1, long_count / 2), (1, long_count - 1)]);
    let ending = late_ending(random, overwritten, long_count - overwritten);
    let effects = with_beginning(random, size, &ending);
    let first_of_ending = effects.len() - ending.len();
    let pending_probability = random.weighted(&[(1, 0.0), (1, 0.5), (2, 1.0)]);
    let last_long = effects.iter().rposition(|effect| effect.is_long);
    operations(random, &effects, |random, cell| {
        let is_overwritten = cell < first_of_ending + overwritten;
        let returns = is_overwritten || (Some(cell) != last_long && !random.random_bool(pending_probability));
        let next_read = (cell..effects.len()).find(|later| effects[*later].action == Action::Read);
        Span { first: 0, last: next_read.filter(|_| returns) }
    })
}

/// First, some long writes are `overwritten` before any read. Then the `visible` long operations count the register up.
fn late_ending(random: &mut Random, overwritten: usize, visible: usize) -> Vec<Effect> {
    // These ranges of values are apart from each other, and from those of the beginning.
    const FIRST_OVERWRITTEN: u32 = 2000;
    const FIRST_VISIBLE: u32 = 3000;
    const UNREAD_OFFSET: u32 = 1000;
    const NEVER_WRITTEN: u32 = 0;
    const UNREAD_PROBABILITY: f64 = 0.3;
    let swap_probability = random.weighted(&[(2, 0.0), (1, 0.5), (1, 1.0)]);
    let mut ending: Vec<_> = (FIRST_OVERWRITTEN..).take(overwritten).map(Action::Write).map(long).collect();
    ending.push(short(Action::Write(FIRST_VISIBLE)));
    // A search has the most states at a swap that fails. It fails anyway, or because a long swap came first.
    let loses_race = random.random_bool(0.5);
    if loses_race {
        ending.push(long(Action::Cas { from: FIRST_VISIBLE, to: FIRST_VISIBLE + 1 }));
    }
    ending.push(short(Action::Cas { from: if loses_race { FIRST_VISIBLE } else { NEVER_WRITTEN }, to: 1 }));
    // The overwritten writes return during the first read. The second read shows that they did not take effect later.
    ending.extend([short(Action::Read); 2]);
    for from in (FIRST_VISIBLE..).take(visible).skip(usize::from(loses_race)) {
        let to = from + 1;
        if random.random_bool(swap_probability) {
            ending.push(long(Action::Cas { from, to }));
        } else if random.random_bool(UNREAD_PROBABILITY) {
            // Any long write explains why this swap fails, but the other writes are needed later.
            ending.extend([
                long(Action::Write(from + UNREAD_OFFSET)),
                short(Action::Cas { from, to }),
                short(Action::Write(to)),
            ]);
        } else {
            ending.extend([long(Action::Write(to)), short(Action::Read)]);
        }
    }
    ending.push(short(Action::Read));
    ending
}

/// Many of the long operations are equal. Each changes the value, and a short operation then depends on that change.
/// So every one of them is needed.
pub fn repeated(random: &mut Random, size: usize, long_count: usize) -> Vec<Operation> {
    let ending = repeated_ending(random, long_count);
    let effects = with_beginning(random, size, &ending);
    let pending_probability = random.weighted(&[(1, 0.5), (2, 1.0)]);
    operations(random, &effects, |random, cell| {
        let earlier = random.random_range(0..=cell);
        let later = random.random_range(cell..effects.len());
        let first = random.weighted(&[(2, 0), (1, earlier)]);
        let returns = !random.random_bool(pending_probability);
        Span { first, last: returns.then_some(later) }
    })
}

fn repeated_ending(random: &mut Random, long_count: usize) -> Vec<Effect> {
    /// The old and the new value of each change that a long operation can make.
    const CHANGES: [(u32, u32); 4] = [(1, 2), (2, 1), (1, 3), (3, 2)];
    /// A long write replaces this value. No long swap expects it, so no swap can do the work of the write.
    const UNEXPECTED: u32 = 4;
    let same_probability = random.pick(&[0.0, 0.6, 1.0]);
    let swap_probability = random.weighted(&[(1, 0.0), (2, 0.6), (1, 1.0)]);
    let mut ending = Vec::new();
    let mut current = None;
    for _ in 0..long_count {
        let (from, to) = if random.random_bool(same_probability) { CHANGES[0] } else { random.pick(&CHANGES) };
        let is_swap = random.random_bool(swap_probability);
        let from = if is_swap { from } else { UNEXPECTED };
        let action = if is_swap { Action::Cas { from, to } } else { Action::Write(to) };
        // The same swap fails, as a client's retry would. The opposite swap succeeds.
        let witness = random.pick(&[Action::Read, Action::Cas { from, to }, Action::Cas { from: to, to: from }]);
        if current != Some(from) {
            ending.push(short(Action::Write(from)));
        }
        ending.extend([long(action), short(witness)]);
        current = after_effect(witness, Some(to));
    }
    ending
}
