//! Checks that this program was built with the right settings.
//!
//! Flags come from many places (the environment, cargo configurations above the checkout). A flag that gets lost
//! silently changes verdicts. Only the grading program itself knows which flags took effect.

use std::hint::black_box;
use std::panic::{catch_unwind, set_hook, take_hook};

/// The problem with the build, as the end of a sentence.
pub fn problem() -> Option<&'static str> {
    // The order matters: without unwinding, the last test would end the process.
    if !cfg!(tokio_unstable) {
        Some("`--cfg tokio_unstable` did not reach the compiler, and without it the order of select! is random")
    } else if !cfg!(panic = "unwind") {
        Some("a panic ends the process (panic=abort) and can't be reported")
    } else if !cfg!(debug_assertions) {
        Some("`debug_assert!` is left out (debug-assertions=off, or a release build)")
    } else if !overflow_panics() {
        Some("an overflow goes unnoticed (overflow-checks=off)")
    } else {
        None
    }
}

/// There is no `cfg` for overflow checks yet.
fn overflow_panics() -> bool {
    let hook = take_hook();
    set_hook(Box::new(|_| {}));
    let panics = catch_unwind(|| black_box(u8::MAX) + black_box(1)).is_err();
    set_hook(hook);
    panics
}
