//! Did it look like one register?
//!
//! Contract: `harness/ch05/src/linearizability/contract.rs`. Lesson: `cargo xtask lesson linearizability`.
//!
//! Up to stage 1: the checker runs the operations in the order of their calls, and tries no other order.

use ch05::linearizability::{Action, Checker, Operation, OutOfSteps, Outcome, Steps, Verdict};

/// Judges histories of one register.
pub struct Judge;

impl Checker for Judge {
    fn new() -> Self {
        Judge
    }

    fn check(&self, history: Vec<Operation>, _steps: &mut Steps) -> Result<Verdict, OutOfSteps> {
        // Stage 2: try other orders too.
        let order = (0..history.len()).collect();
        // The register is empty at first. `try_fold` stops at the first result that is impossible.
        let fits = history.iter().try_fold(None, apply).is_some();
        Ok(if fits { Verdict::Linearizable(order) } else { Verdict::NotLinearizable })
    }
}

/// The value of the register after the operation, or `None` if the operation's result is impossible while the register
/// holds `value`. An empty register is `Some(None)`.
fn apply(value: Option<u32>, operation: &Operation) -> Option<Option<u32>> {
    let (next, outcome) = match operation.action {
        Action::Read => (value, Outcome::Value(value)),
        Action::Write(written) => (Some(written), Outcome::Written),
        Action::Cas { from, to } if value == Some(from) => (Some(to), Outcome::Swapped(true)),
        Action::Cas { .. } => (value, Outcome::Swapped(false)),
    };
    let Some(returned) = operation.returned else { todo!("stage 3: pending operations") };
    (returned.outcome == outcome).then_some(next)
}
