//! Whether a history looks as if every operation had taken effect at one instant between its call and its return
//! (Herlihy and Wing 1990).
//!
//! The question is NP-complete, so a checker that always answers may take forever. This one has three possible
//! answers, and it counts steps and bytes instead of seconds. So the same history gets the same answer on every
//! machine.
//!
//! Each key is judged separately (Herlihy and Wing's locality; Horn and Kroening 2015 use it for checking), and the
//! keys take turns with growing budgets. Checking one key after another would not work: one hard key can use up all
//! memory while the next key has a violation that is easy to find.
//!
//! A *moment* is a call or a return, and its number (`place`) is its position among all calls and returns of the
//! history. The *culprit* is the first operation whose return leaves no valid order. That return ends the shortest
//! prefix of the history that has no linearization.
//!
//! ```
//! use check::linearizability::{self, Limits, Verdict};
//! use check::objects::{Register, RegisterInput, RegisterOutput};
//! use check::{Client, History};
//!
//! let mut history = History::new();
//! let write = history.invoke(0, Client(1), RegisterInput::Write(1));
//! history.complete(10, write, RegisterOutput::Written);
//! let read = history.invoke(20, Client(2), RegisterInput::Read);
//! history.complete(30, read, RegisterOutput::Value(None));
//!
//! match linearizability::check(&Register::default(), &history, Limits::default()) {
//!     Verdict::NotLinearizable(why) => {
//!         assert_eq!(why.culprit().label, "read → nil");
//!         assert_eq!(why.describe(), "c2's `read → nil` fits nowhere after `write 1`");
//!     }
//!     verdict => panic!("{verdict:?}"),
//! }
//! ```
//!
//! A history that is still going on is judged by a [`Monitor`].

mod counterexample;
pub(crate) mod intern;
mod monitor;
mod race;
mod search;
#[cfg(test)]
pub(crate) mod tests;
mod visited;

use std::collections::BTreeMap;

pub use self::counterexample::{Counterexample, Interval, shortened};
pub(crate) use self::intern::Hashing;
pub use self::monitor::Monitor;
pub use self::race::Limits;
use self::race::{Race, race};
use crate::history::{History, OperationId, Outcome};
use crate::model::Model;

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// There is an order that respects real time and in which every answer is right.
    Linearizable(Linearization),
    /// There is no order that respects real time and makes every answer right.
    NotLinearizable(Box<Counterexample>),
    /// The search reached its limits before it had an answer.
    Undecided {
        /// The steps that the search took.
        steps: u64,
    },
}

impl Verdict {
    /// Whether an order was found. Undecided is not a yes.
    pub fn is_linearizable(&self) -> bool {
        matches!(self, Verdict::Linearizable(_))
    }
}

/// An order of the operations that explains the history. It has all operations that returned, and as many with an
/// unknown outcome as are needed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Linearization {
    /// One order for each key, in the order of the keys.
    pub keys: Vec<Vec<OperationId>>,
}

/// Judges a history.
pub fn check<M: Model>(model: &M, history: &History<M::Input, M::Output>, limits: Limits) -> Verdict {
    let keys = split(model, history);
    match race(model, history, &keys, history.moments(), limits) {
        Race::Linearizable(keys) => Verdict::Linearizable(Linearization { keys }),
        Race::Undecided { steps } => Verdict::Undecided { steps },
        Race::Violated { key, reached } => {
            let found = counterexample::shortest(model, history, &keys, (key, reached), limits);
            Verdict::NotLinearizable(Box::new(found))
        }
    }
}

/// The operations of each key, in the order of their calls.
fn split<M: Model>(model: &M, history: &History<M::Input, M::Output>) -> Vec<Vec<OperationId>> {
    let mut keys: BTreeMap<M::Key, Vec<OperationId>> = BTreeMap::new();
    for (index, operation) in history.operations().iter().enumerate() {
        if !matches!(operation.outcome, Outcome::Failed) {
            keys.entry(model.key(&operation.input)).or_default().push(OperationId(index));
        }
    }
    keys.into_values().collect()
}
