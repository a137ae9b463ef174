//! Tests the crate as its users call it, on small protocols with planted bugs.

mod accidents;
mod bounds;
mod chain;
mod counter;
mod ordered;
mod rejections;
mod runner;
mod tickets;
mod timeouts;
mod witness;
mod words;

use std::panic::{AssertUnwindSafe, catch_unwind};

use simulation::{Simulated, Simulation};

/// A tenth of the default is enough for most of these bugs.
const RUNS: u64 = 100;

#[track_caller]
fn failure(test: impl FnOnce()) -> String {
    let panic = catch_unwind(AssertUnwindSafe(test)).expect_err("the test fails");
    panic.downcast_ref::<&str>().map(ToString::to_string).unwrap_or_else(|| *panic.downcast().unwrap())
}

/// Asserts that the check fails with a text that has these parts, and returns the text.
#[track_caller]
fn assert_fails<N: Simulated>(simulation: Simulation<N>, parts: &[&str]) -> String {
    let text = failure(|| simulation.check());
    for part in parts {
        assert!(text.contains(part), "`{part}` is not in:\n{text}");
    }
    text
}
