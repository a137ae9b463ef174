//! Did it look like one register?
//!
//! Contract: `harness/ch05/src/linearizability/contract.rs`. Lesson: `cargo xtask lesson linearizability`.

use ch05::linearizability::{Checker, Operation, OutOfSteps, Steps, Verdict};

// You will probably need these too.
#[allow(unused_imports)]
use ch05::linearizability::{Action, Outcome};

/// Judges histories of one register.
pub struct Judge;

impl Checker for Judge {
    fn new() -> Self {
        Judge
    }

    fn check(&self, history: Vec<Operation>, steps: &mut Steps) -> Result<Verdict, OutOfSteps> {
        let _ = (history, &steps);
        todo!("stage 1: run the operations one by one; stage 2: try other orders too")
    }
}
