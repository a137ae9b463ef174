//! Histories that test the promises.
//!
//! A random history is built from the inside out. Operations take effect one after another on a register, at instants
//! ten units apart. Each gets a call and a return around its instant. So the history is linearizable, until one answer
//! is changed.

use std::fmt;

use proptest::arbitrary::any;
use proptest::collection::vec;
use proptest::prop_oneof;
use proptest::sample::{Index, select};
use proptest::strategy::{BoxedStrategy, Just, Strategy};
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use sim::Random;

use super::contract::{Action, Operation, Outcome, Return};
use super::drawing;

/// The most operations that may be in progress at once, according to the contract.
const MOST_AT_ONCE: usize = 7;

/// A history, in the order of its calls.
#[derive(Clone, Debug, PartialEq)]
pub struct History(pub Vec<Operation>);

impl fmt::Display for History {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&drawing::drawn(&self.0))
    }
}

impl History {
    /// Sorts the operations and assigns them to as few clients as possible. Operations that touch belong to different
    /// clients.
    pub fn of(mut operations: Vec<Operation>) -> Self {
        operations.sort_by_key(|operation| operation.called);
        // When each client is free again; a client whose operation is pending never is.
        let mut free: Vec<Option<u64>> = Vec::new();
        for operation in &mut operations {
            let until = operation.returned.map(|returned| returned.at);
            let client = free.iter().position(|free| free.is_some_and(|at| at < operation.called));
            let client = client.unwrap_or_else(|| {
                free.push(None);
                free.len() - 1
            });
            free[client] = until;
            operation.client = client as u16 + 1;
        }
        History(operations)
    }

    /// Changes one answer. A read gets the value `by` positions further on, among `values` values and nil. A
    /// compare-and-set gets the opposite result.
    fn with_another_answer(mut self, index: Index, by: u32, values: u32) -> Self {
        let returns = self.0.iter_mut().filter_map(|operation| operation.returned.as_mut());
        let mut answers: Vec<&mut Outcome> = returns.map(|returned| &mut returned.outcome).collect();
        answers.retain(|outcome| **outcome != Outcome::Written);
        if !answers.is_empty() {
            match index.get_mut(&mut answers) {
                Outcome::Value(seen) => {
                    let next = (seen.unwrap_or(0) + by) % (values + 1);
                    *seen = (next > 0).then_some(next);
                }
                Outcome::Swapped(swapped) => *swapped = !*swapped,
                Outcome::Written => {}
            }
        }
        self
    }

    /// The greatest number of operations that are in progress at once.
    pub fn width(&self) -> usize {
        let under_way = |at: u64| {
            let open = |operation: &&Operation| {
                operation.called <= at && operation.returned.is_none_or(|returned| at <= returned.at)
            };
            self.0.iter().take_while(|operation| operation.called <= at).filter(open).count()
        };
        self.0.iter().map(|operation| under_way(operation.called)).max().unwrap_or(0)
    }
}

fn operation(action: Action, called: u64, returned: Option<Return>) -> Operation {
    Operation { client: 0, action, called, returned }
}

/// The times of a call and its return.
pub type When = (u64, u64);

pub fn read(value: impl Into<Option<u32>>, (called, at): When) -> Operation {
    operation(Action::Read, called, Some(Return { at, outcome: Outcome::Value(value.into()) }))
}

pub fn write(value: u32, (called, at): When) -> Operation {
    operation(Action::Write(value), called, Some(Return { at, outcome: Outcome::Written }))
}

pub fn cas(from: u32, to: u32, swapped: bool, (called, at): When) -> Operation {
    operation(Action::Cas { from, to }, called, Some(Return { at, outcome: Outcome::Swapped(swapped) }))
}

/// An operation that never returns.
pub fn pending(action: Action, called: u64) -> Operation {
    operation(action, called, None)
}

/// What kind of random histories to generate.
#[derive(Clone, Copy, Debug)]
pub struct Kind {
    /// The least and the greatest number of operations, not counting the reads that follow them.
    pub operations: (usize, usize),
    /// The longest time between an operation's instant and its call or return. Instants lie ten units apart.
    pub spread: u64,
    /// Of ten operations, how many are so short that no other can take effect meanwhile.
    pub short: u32,
    /// Of ten operations that change something, how many are compare-and-sets.
    pub cas: u32,
    /// Of a hundred operations, how many never return.
    pub pending: u32,
    /// How many values there are. With few values, many operations are equal.
    pub values: u32,
    /// Whether calls and returns may happen at the same time.
    pub touch: bool,
}

impl Kind {
    /// Up to five overlapping writes, with reads in between.
    pub const PLAIN: Kind =
        Kind { operations: (2, 5), spread: 60, short: 5, cas: 0, pending: 0, values: 3, touch: false };
}

/// Stands for the previous value of the register.
const REPLACED: u32 = u32::MAX;

/// An operation before it gets its times and its result.
#[derive(Clone, Debug)]
struct Planned {
    /// The action. In a compare-and-set, a `from` of 0 stands for the current value of the register, and [`REPLACED`]
    /// for the previous value.
    action: Action,
    /// How long before its instant the operation is called, and how long after it returns.
    reach: (u64, u64),
    /// For an operation that never returns: whether it takes effect.
    pending: Option<bool>,
    /// For the read that follows the operation: how long before its instant it is called, and how long after it returns.
    read: Option<(u64, u64)>,
}

fn action(kind: Kind) -> BoxedStrategy<Action> {
    let write = (1..=kind.values).prop_map(Action::Write);
    let cas = (prop_oneof![Just(0), Just(REPLACED), 1..=kind.values], 1..=kind.values)
        .prop_map(|(from, to)| Action::Cas { from, to });
    prop_oneof![1 => Just(Action::Read), 10 - kind.cas => write, kind.cas => cas].boxed()
}

/// A random plan for an operation. The instant of a long operation among short ones is hard to find. Short reads
/// follow, and show when it took effect.
fn planned(kind: Kind) -> BoxedStrategy<Planned> {
    let short = || 1..=kind.spread.min(4);
    let long = || kind.spread.div_ceil(2)..=kind.spread;
    // If two neighbours each reach five units, one returns just when the other is called.
    let touching = u32::from(kind.touch) * 5;
    let reach = || prop_oneof![kind.short => short(), 10 - kind.short => long(), touching => 5..=5u64];
    let read = || prop_oneof![10 => 1..=kind.spread.min(7), touching => 5..=5u64];
    let pending = (0u32..100, 0u32..4).prop_map(move |(roll, idle)| (roll < kind.pending).then_some(idle > 0));
    (action(kind), reach(), reach(), long(), pending, proptest::option::weighted(0.9, (read(), read())))
        .prop_map(|(action, before, after, long, pending, read)| {
            // An operation that never returns may have been called long before it takes effect.
            let before = if pending.is_some() { long } else { before };
            Planned { action, reach: (before, after), pending, read }
        })
        .boxed()
}

/// Random histories of this kind, about half of them with one answer changed. They stay within the contract's limits.
pub fn drawn(kind: Kind) -> BoxedStrategy<History> {
    let plans = vec(planned(kind), kind.operations.0..=kind.operations.1);
    let change = proptest::option::of((any::<Index>(), 1..=kind.values));
    (plans, change)
        .prop_map(move |(plans, change)| {
            let history = History::of(played(&plans, kind.touch));
            match change {
                Some((index, by)) => history.with_another_answer(index, by, kind.values),
                None => history,
            }
        })
        .prop_filter("too many operations at once", |history| history.width() <= MOST_AT_ONCE)
        .boxed()
}

/// The maximum number of operations is in progress at once, called in any order. The operation that all others need may
/// be called last. Half of these histories have one answer changed.
pub fn at_once() -> BoxedStrategy<History> {
    let kind = Kind { cas: 7, ..Kind::PLAIN };
    let other = prop_oneof![9 => Just(Action::Read), 1 => action(kind)];
    let actions = ((1..=kind.values).prop_map(Action::Write), vec(other, MOST_AT_ONCE - 1));
    let order = || Just((0..MOST_AT_ONCE as u64).collect::<Vec<u64>>()).prop_shuffle();
    let change = proptest::option::of((any::<Index>(), 1..=kind.values));
    (actions, any::<bool>(), order(), order(), change)
        .prop_map(move |((first, others), backwards, called, returned, change)| {
            let planned = |action| Planned { action, reach: (1, 1), pending: None, read: None };
            let plans: Vec<Planned> = std::iter::once(first).chain(others).map(planned).collect();
            let mut operations = played(&plans, false);
            for (place, operation) in operations.iter_mut().enumerate() {
                operation.called = if backwards { (MOST_AT_ONCE - place) as u64 } else { called[place] };
                let at = 100 + returned[place];
                operation.returned = operation.returned.map(|returned| Return { at, ..returned });
            }
            let history = History::of(operations);
            match change {
                Some((index, by)) => history.with_another_answer(index, by, kind.values),
                None => history,
            }
        })
        .boxed()
}

/// Five or six operations are called at the beginning and never return. Some of them take effect, in any order, among
/// operations that don't overlap. Half of these histories have one answer changed.
pub fn unheard() -> BoxedStrategy<History> {
    const MOST: usize = 9;
    let kind = Kind { spread: 4, short: 10, cas: 2, pending: 100, values: 6, ..Kind::PLAIN };
    let places = Just((0..MOST).collect::<Vec<usize>>()).prop_shuffle();
    let change = proptest::option::of((any::<Index>(), 1..=kind.values));
    (vec(planned(kind), MOST), places, 5..MOST_AT_ONCE, change)
        .prop_map(move |(mut plans, places, unheard, change)| {
            for place in &places[unheard..] {
                plans[*place].pending = None;
            }
            let mut operations = played(&plans, false);
            for operation in operations.iter_mut().filter(|operation| operation.returned.is_none()) {
                operation.called = 0;
            }
            let history = History::of(operations);
            match change {
                Some((index, by)) => history.with_another_answer(index, by, kind.values),
                None => history,
            }
        })
        .boxed()
}

/// Applies the plans to a register, one after another, and returns the operations.
fn played(plans: &[Planned], touch: bool) -> Vec<Operation> {
    let mut value = None;
    let mut operations = Vec::new();
    let mut instant = 200;
    let mut seen = |action, (before, after), pending: Option<bool>| {
        let outcome = outcome(action, value);
        if pending != Some(false) {
            value = after_effect(action, value);
        }
        // Calls at even times and returns at odd ones never touch.
        let (called, at) = (2 * (instant - before), 2 * (instant + after) + u64::from(!touch));
        instant += 10;
        operations.push(operation(action, called, pending.is_none().then_some(Return { at, outcome })));
        value
    };
    let (mut held, mut replaced) = (None, None);
    for Planned { action, reach, pending, read } in plans {
        let action = match *action {
            Action::Cas { from: 0, to } => Action::Cas { from: held.unwrap_or(1), to },
            Action::Cas { from: REPLACED, to } => Action::Cas { from: replaced.unwrap_or(1), to },
            action => action,
        };
        let next = seen(action, *reach, *pending);
        if next != held {
            replaced = std::mem::replace(&mut held, next);
        }
        if let Some(reach) = read {
            seen(Action::Read, *reach, None);
        }
    }
    let begins = operations.iter().map(|operation| operation.called).min().unwrap_or(0);
    for operation in &mut operations {
        operation.called -= begins;
        operation.returned = operation.returned.map(|returned| Return { at: returned.at - begins, ..returned });
    }
    operations
}

fn outcome(action: Action, value: Option<u32>) -> Outcome {
    match action {
        Action::Read => Outcome::Value(value),
        Action::Write(_) => Outcome::Written,
        Action::Cas { from, .. } => Outcome::Swapped(value == Some(from)),
    }
}

fn after_effect(action: Action, value: Option<u32>) -> Option<u32> {
    match action {
        Action::Write(written) => Some(written),
        Action::Cas { from, to } if value == Some(from) => Some(to),
        Action::Cas { .. } | Action::Read => value,
    }
}

/// Changes to a history's numbers that don't affect its verdict: values, times, and client ids.
#[derive(Clone, Copy, Debug)]
struct Numbers {
    /// Whether the values are the smallest, the greatest, and one whose low half is 0.
    values: bool,
    /// The time at which one of the operations is called. It is lowered if the last operation would otherwise end after
    /// the greatest possible time.
    time: Option<(u64, Index)>,
    /// Whether client ids are far apart, counting down from the greatest.
    clients: bool,
    /// Whether each operation has its own client.
    strangers: bool,
}

impl Numbers {
    fn drawn() -> impl Strategy<Value = Numbers> {
        let bounds = select(vec![1 << 32, 1 << 63, u64::MAX, u64::MAX]);
        (any::<bool>(), proptest::option::of((bounds, any::<Index>())), any::<bool>(), any::<bool>())
            .prop_map(|(values, time, clients, strangers)| Numbers { values, time, clients, strangers })
    }

    fn given_to(self, History(mut operations): History) -> History {
        const ODD: [u32; 3] = [0, u32::MAX, 1 << 16];
        let value = |value: &mut u32| *value = if self.values { ODD[*value as usize - 1] } else { *value };
        let ends =
            operations.iter().map(|operation| operation.returned.map_or(operation.called, |returned| returned.at));
        let latest = u64::MAX - ends.max().unwrap_or(0);
        let later = self.time.map_or(0, |(bound, index)| latest.min(bound - index.get(&operations).called));
        for (place, operation) in (1..).zip(&mut operations) {
            match &mut operation.action {
                Action::Read => {}
                Action::Write(written) => value(written),
                Action::Cas { from, to } => [from, to].into_iter().for_each(value),
            }
            if let Some(returned) = &mut operation.returned {
                returned.at += later;
                if let Outcome::Value(Some(seen)) = &mut returned.outcome {
                    value(seen);
                }
            }
            operation.called += later;
            operation.client = if self.strangers { place } else { operation.client };
            operation.client = if self.clients { u16::MAX - 4096 * (operation.client - 1) } else { operation.client };
        }
        History(operations)
    }
}

/// A history, and perhaps another one that the same checker is asked about first.
#[derive(Clone, Debug)]
pub struct Again {
    pub history: History,
    pub before: Option<History>,
}

impl fmt::Display for Again {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.history.fmt(out)?;
        let Some(before) = &self.before else { return Ok(()) };
        write!(out, "\nand before that, the same checker was asked about {before}")
    }
}

/// Small histories with unusual numbers. Sometimes the checker has just judged a history with the same calls at the
/// same times, but a different result.
pub fn again(histories: BoxedStrategy<History>, values: u32) -> BoxedStrategy<Again> {
    let change = proptest::option::weighted(0.2, (any::<Index>(), 1..=values));
    (histories, change, Numbers::drawn())
        .prop_map(move |(history, change, numbers)| {
            let before = change.map(|(index, by)| history.clone().with_another_answer(index, by, values));
            Again { history: numbers.given_to(history), before: before.map(|before| numbers.given_to(before)) }
        })
        .boxed()
}

/// Histories of a few dozen operations of all kinds. They are not shrunk: if one fails, a small one fails too, and
/// checking a thousand of them again takes a minute.
pub fn busy(touch: bool) -> BoxedStrategy<History> {
    drawn(Kind { operations: (20, 40), spread: 18, cas: 3, pending: 2, touch, ..Kind::PLAIN }).no_shrink().boxed()
}

/// A single client with hundreds of operations, in which values repeat.
pub fn alone() -> BoxedStrategy<History> {
    drawn(Kind { operations: (280, 300), spread: 4, cas: 3, values: 2, ..Kind::PLAIN }).no_shrink().boxed()
}

/// One client writes this many different values, one after another, and then reads the value that is 256 before the
/// last.
pub fn counted(writes: u32) -> Long {
    let times = |number: u32| (10 * u64::from(number), 10 * u64::from(number) + 5);
    let operations = (0..writes).map(|value| write(value, times(value))).chain([read(writes - 257, times(writes))]);
    Long { history: History::of(operations.collect()), known: Known::Wrong(writes as usize) }
}

/// This many writes, with `width` of them always in progress: whenever one returns, another is called. Most situations
/// can be reached in as many ways as there are orders.
pub fn relay(writes: u64, width: u64) -> Long {
    let times = (0..writes).map(|number| (2 * number, 2 * (number + width) - 1));
    let operations = (0..).zip(times).map(|(value, times)| write(value, times));
    Long { history: History::of(operations.collect()), known: Known::Right }
}

/// A long history.
#[derive(Clone, Debug)]
pub struct Long {
    pub history: History,
    pub known: Known,
}

/// What is known about a long history from the way it was built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Known {
    /// The history is linearizable.
    Right,
    /// The read at this index returns a value that was overwritten long before.
    Wrong(usize),
    /// Nothing is known.
    Nothing,
}

impl fmt::Display for Long {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.history.fmt(out)
    }
}

/// `groups` times, `width` clients write at the same time. One of them gets its answer soon. Until the others get
/// theirs, up to three reads see different values. `unknown` writes at the beginning never return, and each is read
/// once, after one of the groups. With `wrong`, a read in the second to last group returns a value from two groups
/// earlier. With an odd seed, each operation has its own client.
pub fn long(seed: u64, groups: u32, width: u32, unknown: u32, wrong: bool) -> Long {
    const UNKNOWN: u32 = 1_000_000;
    const LENGTH: u64 = 60;
    let mut random = Random::seed_from_u64(seed);
    let begins = |group: u32| 100 + LENGTH * u64::from(group);
    let mut operations = Vec::new();
    for number in 0..unknown {
        operations.push(pending(Action::Write(UNKNOWN + number), u64::from(number)));
        let after = random.random_range(0..if number == 0 { groups } else { 3 });
        let seen = begins(after) + 47 + 4 * u64::from(number);
        operations.push(read(UNKNOWN + number, (seen, seen + 2)));
    }
    let mut stale = None;
    for group in 0..groups {
        let begins = begins(group);
        let mut values: Vec<u32> = (0..width).map(|number| group * width + number).collect();
        values.shuffle(&mut random);
        for (number, value) in values.iter().enumerate() {
            let (called, late) = (random.random_range(0..5), if number == 0 { 10 } else { 40 });
            operations.push(write(*value, (begins + called, begins + late + random.random_range(0..5))));
        }
        let from = random.random_range(0..2);
        for (number, value) in values.iter().skip(from).take(3).enumerate() {
            let called = begins + 16 + 8 * number as u64;
            let is_wrong = wrong && group + 2 == groups && number == 0;
            stale = stale.or(is_wrong.then_some(called));
            operations.push(read(if is_wrong { value - 2 * width } else { *value }, (called, called + 5)));
        }
    }
    let mut history = History::of(operations);
    if seed % 2 == 1 {
        (1..).zip(&mut history.0).for_each(|(client, operation)| operation.client = client);
    }
    let place = stale.and_then(|called| history.0.iter().position(|operation| operation.called == called));
    Long { history, known: place.map_or(Known::Right, Known::Wrong) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_go_to_as_few_clients_as_can_have_made_them() {
        let history =
            History::of(vec![read(1, (12, 20)), write(1, (0, 10)), pending(Action::Read, 5), read(1, (15, 30))]);
        let clients: Vec<u16> = history.0.iter().map(|operation| operation.client).collect();
        assert_eq!(clients, [1, 2, 1, 3]);
    }

    #[test]
    fn operations_that_touch_are_not_of_one_client() {
        let history = History::of(vec![write(1, (0, 10)), read(1, (10, 20)), read(1, (11, 20))]);
        let clients: Vec<u16> = history.0.iter().map(|operation| operation.client).collect();
        assert_eq!(clients, [1, 2, 1]);
    }

    #[test]
    fn the_width_counts_what_touches_and_what_never_returned() {
        let width = |operations| History::of(operations).width();
        assert_eq!(width(vec![]), 0);
        assert_eq!(width(vec![write(1, (0, 10)), read(1, (11, 20))]), 1);
        assert_eq!(width(vec![write(1, (0, 10)), read(1, (10, 20))]), 2);
        assert_eq!(width(vec![pending(Action::Write(1), 0), write(2, (5, 10)), read(1, (15, 20))]), 2);
    }
}
