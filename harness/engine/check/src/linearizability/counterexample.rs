//! The shortest prefix of a history that has no linearization.
//!
//! Every prefix of a linearizable history is linearizable. So one return makes the difference: the history up to it has
//! no valid order, but without it there still is one. That is where a reader should look. Later events and other keys
//! are left out.
//!
//! The terms *culprit* and *moment* are defined in `linearizability/mod.rs`.

use super::race::{Limits, Race, race};
use super::search::{Progress, Search};
use crate::history::{Client, History, Moment, OperationId};
use crate::model::Model;

/// Why a history is not linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    /// The operations of one key that were called before the culprit returned, in the order of their calls.
    pub operations: Vec<Interval>,
    /// The operation whose return leaves no valid order, as an index into `operations`.
    pub culprit: usize,
    /// An order that explains everything before the culprit's return, as indices into `operations`. It includes an
    /// operation with an unknown outcome only if that is needed. It includes the culprit only if that could have
    /// returned something else.
    pub order: Vec<usize>,
    /// Whether every shorter prefix of the whole history has a valid order. This is false only if the search reached
    /// its limits; then a shorter counterexample may exist.
    pub shortest: bool,
}

/// An operation as an interval of time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Interval {
    /// The operation's id in the history.
    pub id: OperationId,
    /// The client that called.
    pub client: Client,
    /// The request and its result, in a few words.
    pub label: String,
    /// When the operation was called.
    pub invoked: Moment,
    /// When the operation returned. None if it had not returned before the culprit did: then it may take effect later
    /// or never.
    pub returned: Option<Moment>,
}

impl Counterexample {
    /// The operation that fits nowhere.
    pub fn culprit(&self) -> &Interval {
        &self.operations[self.culprit]
    }

    /// Describes the violation in half a sentence.
    pub fn describe(&self) -> String {
        const MAX_LISTED: usize = 5;
        let Interval { client, label, .. } = self.culprit();
        let preceding: Vec<_> = self.order.iter().filter(|index| **index != self.culprit).collect();
        let left_out = preceding.len().saturating_sub(MAX_LISTED);
        let label = shortened(label);
        let preceding: Vec<String> = preceding[left_out..]
            .iter()
            .map(|index| format!("`{}`", shortened(&self.operations[**index].label)))
            .collect();
        let listed = match (preceding.as_slice(), left_out) {
            ([], _) => return format!("{client}'s `{label}` fits nowhere: nothing that was called before explains it"),
            (preceding, 0) => preceding.join(", "),
            (preceding, _) => format!("…, {}", preceding.join(", ")),
        };
        format!("{client}'s `{label}` fits nowhere after {listed}")
    }
}

/// A label, shortened for a sentence if it is long.
pub fn shortened(label: &str) -> String {
    const MAX_CHARS: usize = 48;
    let length = label.chars().count();
    if length <= MAX_CHARS {
        return label.to_owned();
    }
    // Two long strings most often differ at the end.
    let head: String = label.chars().take(MAX_CHARS / 2).collect();
    let tail: String = label.chars().skip(length - MAX_CHARS / 2 + 1).collect();
    format!("{head}…{tail}")
}

/// A violation that was found: the key, and the moment up to which that key still had an order.
type Found = (usize, usize);

/// The counterexample with the earliest culprit.
pub(super) fn shortest<M: Model>(
    model: &M,
    history: &History<M::Input, M::Output>,
    keys: &[Vec<OperationId>],
    (mut key, mut reached): Found,
    limits: Limits,
) -> Counterexample {
    let mut end = history.moments();
    let mut shortest = true;
    loop {
        let narrowed = Narrowing { model, history, operations: &keys[key], limits, steps: limits.steps, exact: true }
            .narrow(end, reached);
        shortest &= narrowed.exact;
        // Another key may be broken earlier.
        end = narrowed.end;
        match race(model, history, keys, end, limits) {
            Race::Violated { key: other, .. } if other == key && narrowed.exact => {
                unreachable!("the key was just found to have an order up to there")
            }
            Race::Violated { key: earlier, reached: up_to } => {
                shortest = true;
                key = earlier;
                reached = up_to;
            }
            race => {
                shortest &= matches!(race, Race::Linearizable(_));
                return counterexample(model, history, &keys[key], &narrowed, shortest);
            }
        }
    }
}

/// The search, in one key, for the first return that leaves no valid order.
struct Narrowing<'a, M: Model> {
    model: &'a M,
    history: &'a History<M::Input, M::Output>,
    operations: &'a [OperationId],
    limits: Limits,
    steps: u64,
    exact: bool,
}

/// The first return that leaves no valid order.
struct Narrowed {
    culprit: OperationId,
    /// The moment of the return. Right before it, the history has this order.
    end: usize,
    order: Vec<OperationId>,
    /// Whether the result is exact. Otherwise the search reached its limits, and the order may be missing.
    exact: bool,
}

impl<M: Model> Narrowing<'_, M> {
    /// Finds the culprit, given that the events before `end` have no order and the events before `reached` have one.
    fn narrow(mut self, end: usize, reached: usize) -> Narrowed {
        let mut returns: Vec<(usize, OperationId)> = self
            .operations
            .iter()
            .filter_map(|&id| self.history.operation(id).returned().map(|at| (at.place, id)))
            .filter(|(index, _)| *index < end)
            .collect();
        returns.sort_unstable_by_key(|(index, _)| *index);
        let nth = |index: usize| returns.partition_point(|(other, _)| *other < index);
        // The culprit is one of `low..=high`. It is most often near where the search got stuck, so take growing steps
        // from there.
        let mut low = nth(reached);
        let mut high = returns.len() - 1;
        let mut stride = 1;
        while low < high {
            let probe = (low + stride - 1).min((low + high) / 2);
            match self.search(returns[probe].0 + 1) {
                (Progress::None, search) => {
                    high = probe;
                    low = low.max(nth(search.reached()));
                }
                (progress, _) => {
                    self.exact &= progress == Progress::Found;
                    low = probe + 1;
                }
            }
            stride *= 2;
        }
        let (end, culprit) = returns[high];
        let (progress, search) = self.search(end);
        let order = if progress == Progress::Found { search.order() } else { Vec::new() };
        let order = self.without_unneeded(order, end);
        Narrowed { culprit, end, order, exact: self.exact && progress == Progress::Found }
    }

    /// The order without the operations of unknown outcome that it does not need, so that the explanation stays short.
    fn without_unneeded(&self, mut order: Vec<OperationId>, end: usize) -> Vec<OperationId> {
        for index in (0..order.len()).rev() {
            if self.output(order[index], end).is_none() {
                let id = order.remove(index);
                if !self.is_valid_order(&order, end) {
                    order.insert(index, id);
                }
            }
        }
        order
    }

    /// Whether every answer before `end` is right if operations take effect in this order.
    fn is_valid_order(&self, order: &[OperationId], end: usize) -> bool {
        let mut state = self.model.init();
        order.iter().all(|&id| {
            let next = self.model.step(&state, &self.history.operation(id).input, self.output(id, end));
            next.map(|next| state = next).is_some()
        })
    }

    /// The result of an operation, if it returned before the moment `end`.
    fn output(&self, id: OperationId, end: usize) -> Option<&M::Output> {
        let operation = self.history.operation(id);
        operation.output().filter(|_| operation.returned().is_some_and(|at| at.place < end))
    }

    fn search(&mut self, end: usize) -> (Progress, Search<'_, M>) {
        let mut search = Search::new(self.model, self.history, self.operations, end);
        let progress = search.run(self.steps, self.limits.memory_bytes);
        self.steps = self.steps.saturating_sub(search.steps());
        (progress, search)
    }
}

/// The narrowed history, in words.
fn counterexample<M: Model>(
    model: &M,
    history: &History<M::Input, M::Output>,
    operations: &[OperationId],
    Narrowed { culprit, end, order, .. }: &Narrowed,
    shortest: bool,
) -> Counterexample {
    let called: Vec<OperationId> =
        operations.iter().copied().filter(|id| history.operation(*id).invoked.place <= *end).collect();
    let index = |id: &OperationId| called.binary_search(id).expect("it was called before the end");
    let interval = |&id: &OperationId| {
        let operation = history.operation(id);
        let returned = operation.returned().filter(|at| at.place <= *end);
        let output = operation.output().filter(|_| returned.is_some());
        let label = model.label(&operation.input, output);
        Interval { id, client: operation.client, label, invoked: operation.invoked, returned }
    };
    Counterexample {
        operations: called.iter().map(interval).collect(),
        culprit: index(culprit),
        order: order.iter().map(index).collect(),
        shortest,
    }
}
