//! Tests that can't run on this machine.

use std::fs::File;
use std::io::Write;
use std::{env, thread};

use serde_json::json;

/// `cargo xtask test` and `ci` set this variable to a file, and read the skipped tests from it.
const SKIPS_ENV: &str = "FAULTLINES_SKIPS";

/// Ends a test because the machine lacks what it `needs`. The `remedy` is an instruction, such as "run `.ci/wine`".
///
/// The test fails, because Rust's test runner would count an early return as a pass. `cargo xtask test` and `ci` count it
/// as skipped. Mark such a test with `#[ignore = "needs …"]`, so that a plain `cargo test` passes on any machine.
#[track_caller]
pub fn skip(needs: &str, remedy: &str) -> ! {
    if let Some(path) = env::var_os(SKIPS_ENV) {
        let line = json!({ "test": thread::current().name().unwrap_or_default(), "needs": needs, "remedy": remedy });
        // One write, because other tests append to the file at the same time.
        let file = File::options().create(true).append(true).open(path);
        file.and_then(|mut file| file.write_all(format!("{line}\n").as_bytes())).expect("the build folder is writable");
    }
    panic!("This test needs {needs}. To get that, {remedy}.")
}

/// [Skips](skip) a test because git does not have the released commits.
#[track_caller]
pub fn skip_for_lack_of_history() -> ! {
    skip("the git history of the course", "run `git fetch --unshallow` in a clone")
}
