//! Calls a learner's linearizability checker. When a class is graded, the checker runs in a worker process, one for
//! each question.
//!
//! Its budget of search steps is an object of the harness in that process. The checker can only take steps from it, and
//! the number that it took comes back with its answer.

mod drawing;
pub mod history;

use harness::serve::{self, Service};
use runtime::remote::{refuse, spawn};
use serde::{Deserialize, Serialize};

use super::contract::{Checker, Operation, Steps, Verdict};

/// How long an answer may be, in bytes. An order of the longest history takes a fiftieth of that.
const MAX_BYTES: usize = 1 << 16;

/// Asks a new checker.
pub type CallChecker = fn(Question) -> Response;

/// A question to a checker.
#[derive(Debug, Serialize, Deserialize)]
pub struct Question {
    /// Histories that the checker judges first, each with its number of steps. Those verdicts are ignored.
    pub before: Vec<(Vec<Operation>, u64)>,
    /// The history to judge.
    pub history: Vec<Operation>,
    /// How many steps the checker gets for `history`.
    pub max_steps: u64,
}

/// The answer of a checker.
#[derive(Debug, Serialize, Deserialize)]
pub struct Response {
    /// The verdict. `None` if the steps ran out.
    pub verdict: Option<Verdict>,
    /// How many steps were taken.
    pub taken: u64,
}

/// Asks a checker: the grader's side of the connection.
pub fn ask(question: Question) -> Response {
    let response: Response = spawn().ask_for(&question, MAX_BYTES);
    if response.taken > question.max_steps {
        refuse("more steps than were allowed");
    }
    response
}

/// Answers a question: the worker's side. The same code is used when the checker runs in the grader's process.
pub fn answer<C: Checker>(Question { before, history, max_steps }: Question) -> Response {
    let checker = C::new();
    for (before, max_steps) in before {
        let describe = || "check(an earlier history, steps)".to_owned();
        let _ = sim::narration::call(describe, || checker.check(before, &mut Steps::up_to(max_steps)));
    }
    let mut steps = Steps::up_to(max_steps);
    let verdict = sim::narration::call(|| "check(history, steps)".to_owned(), || checker.check(history, &mut steps));
    Response { verdict: verdict.ok(), taken: steps.taken() }
}

/// Serves one type of checker.
pub struct Served(pub CallChecker);

impl Service for Served {
    fn serve(&mut self, order: &[u8]) -> Vec<u8> {
        serve::answer(&(self.0)(serve::order(order)))
    }
}
