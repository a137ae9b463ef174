//! **Did it look like one register?** Write the checker: given what clients saw, say whether a single register could
//! have given those answers.
//!
//! - [`contract`]: what you implement ([`Checker`]), what a history is ([`Operation`]) and what it costs ([`Steps`]).
//! - `histories`: histories that test the promises.
//! - `general`: random histories that reach the contract's limits.
//! - `oracle`: the correct verdict on a history, and whether an order explains it.
//! - `drawing`: draws a history for people.
//! - `schedules`: which histories test each promise.
//! - `promises`: what is checked.
//! - `remote`: runs the learner's code in separate processes.

pub mod contract;
mod drawing;
mod general;
mod histories;
mod oracle;
mod promises;
mod remote;
mod schedules;

use harness::exercise::Exercise;
use harness::serve::Service;

pub use contract::{Action, Checker, Operation, OutOfSteps, Outcome, Return, Steps, Verdict};

/// The exercise, with `C` as the checker.
pub fn exercise<C: Checker>() -> Exercise {
    asked_by(remote::answer::<C>)
}

/// The exercise with every checker in its own process, for the grader.
pub fn remote() -> Exercise {
    asked_by(remote::ask)
}

/// What each remote process serves.
pub fn serve<C: Checker>() -> Box<dyn Service> {
    Box::new(remote::Served(remote::answer::<C>))
}

fn asked_by(ask: remote::Ask) -> Exercise {
    Exercise::new("ch05", "linearizability", promises::all(ask))
}
