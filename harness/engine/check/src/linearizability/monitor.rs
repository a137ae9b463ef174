//! An incremental linearizability checker, for a history that is still growing.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hash;

use crate::model::Deterministic;

/// Judges a history call by call and return by return, and remembers only what can still matter. So two histories that
/// allow the same futures give equal monitors, which a state-space search needs.
///
/// A monitor keeps the outcome of every possible order, not just one order. That set doubles with each operation that
/// never returns, so use [`check`](super::check) for long histories. All operations are about one key.
///
/// ```
/// use check::linearizability::Monitor;
/// use check::objects::{Register, RegisterInput, RegisterOutput};
///
/// let mut monitor = Monitor::new(Register::default());
/// monitor.invoke("write", RegisterInput::Write(1));
/// monitor.invoke("read", RegisterInput::Read);
/// assert!(monitor.complete(&"read", &RegisterOutput::Value(Some(1))), "the write may have taken effect");
/// monitor.invoke("later read", RegisterInput::Read);
/// assert!(!monitor.complete(&"later read", &RegisterOutput::Value(None)), "and then it has");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Monitor<M: Deterministic, K: Ord> {
    model: M,
    /// The operations that were called and have not returned.
    open: BTreeMap<K, M::Input>,
    /// All states that the object may have reached.
    possible: BTreeSet<Possible<M::State, K, M::Output>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Possible<S, K: Ord, O> {
    state: S,
    /// The open operations that have taken effect, and what they will return.
    returns: BTreeMap<K, O>,
}

impl<M: Deterministic, K: Ord + Clone> Monitor<M, K>
where
    M::State: Ord,
    M::Output: Ord + Clone,
{
    /// A monitor with an empty history.
    pub fn new(model: M) -> Self {
        let untouched = Possible { state: model.init(), returns: BTreeMap::new() };
        Monitor { model, open: BTreeMap::new(), possible: BTreeSet::from([untouched]) }
    }

    /// The specification.
    pub fn model(&self) -> &M {
        &self.model
    }

    /// Records a call. Until the operation returns, no other open operation may have the same name.
    pub fn invoke(&mut self, operation: K, input: M::Input) {
        self.open.insert(operation, input);
        let mut worklist: Vec<_> = self.possible.iter().cloned().collect();
        while let Some(now) = worklist.pop() {
            for (operation, input) in &self.open {
                if now.returns.contains_key(operation) {
                    continue;
                }
                let output = self.model.answer(&now.state, input);
                let state = self.model.step(&now.state, input, Some(&output)).expect("a model's own answer is right");
                let mut next = Possible { state, returns: now.returns.clone() };
                next.returns.insert(operation.clone(), output);
                if self.possible.insert(next.clone()) {
                    worklist.push(next);
                }
            }
        }
    }

    /// Records the return of an open operation. Returns false if no order of the operations explains it.
    pub fn complete(&mut self, operation: &K, output: &M::Output) -> bool {
        self.open.remove(operation);
        let explains = |mut one: Possible<_, K, _>| (one.returns.remove(operation)? == *output).then_some(one);
        self.possible = std::mem::take(&mut self.possible).into_iter().filter_map(explains).collect();
        !self.possible.is_empty()
    }

    /// Records that an open operation had no effect. Returns false if every order of the operations needs it.
    pub fn fail(&mut self, operation: &K) -> bool {
        self.open.remove(operation);
        self.possible.retain(|one| !one.returns.contains_key(operation));
        !self.possible.is_empty()
    }
}
