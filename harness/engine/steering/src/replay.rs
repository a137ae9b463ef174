//! A test that replays a token.
//!
//! Some exercises measure memory, and the allocator counts that for the whole process. Other tests allocate and free
//! meanwhile, so such a run is made in another process, which runs this test alone.

use std::cell::Cell;
use std::process::{Command, Stdio};

use exercise::{CheckTask, Exercise};
use explore::Token;
use report::CheckResult;
use report::frame::{Decoder, Frame, Line};
use runtime::{memory, panics};

/// It is set for a test that runs alone, to the number of the replay whose result is wanted.
const WANTED_ENV: &str = "FAULTLINES_WANTED_REPLAY";

/// The nonce of the frame with that result.
const NONCE: &str = "replay";

thread_local! {
    /// How many replays the test on this thread has begun.
    static REPLAYS: Cell<u64> = const { Cell::new(0) };
}

/// Runs what a token stands for, with the code that `exercise` was made with. If that run measures memory, the test is
/// started once more in a process of its own, and runs there up to this call.
///
/// # Panics
///
/// With the story, if the promise is broken in that run. Also if this is no token of the exercise.
#[track_caller]
pub fn assert_replay(exercise: &Exercise, token: &str) {
    let token: Token = token.parse().unwrap_or_else(|error| panic!("`{token}` is no token: {error}"));
    let Some(check) = exercise.check(&token.check).filter(|_| token.exercise == exercise.id) else {
        panic!("`{token}` is no token of `{}`", exercise.id)
    };
    REPLAYS.set(REPLAYS.get() + 1);
    let number = REPLAYS.get().to_string();
    let replay = || panics::with_strict_rules(|| check.run(exercise, &CheckTask::Replay(token), &mut |_| {}));
    let (is_measured, result) = memory::is_measured_in(replay);
    let result = match std::env::var(WANTED_ENV) {
        Ok(wanted) if wanted == number => report_and_exit(result),
        Err(_) if is_measured => result_alone(&number).unwrap_or(result),
        _ => result,
    };
    if !result.holds() {
        let short = sim::inspect::redirected(
            |_| {},
            || exercise.with_short_story(&result, tell::Medium::default(), &mut |_| {}),
        );
        panic!("{}", tell::as_plain_text(&short.unwrap_or(result), ""));
    }
}

fn report_and_exit(result: CheckResult) -> ! {
    print!("{}", Frame::Finished(Box::new(result)).encode(NONCE));
    std::process::exit(0)
}

/// The result of the replay with this number, when the current test runs alone. `None` if it can't be started again, or
/// does not get that far.
fn result_alone(number: &str) -> Option<CheckResult> {
    let thread = std::thread::current();
    // The test runner names a thread after its test. On the main thread, no other test runs at the same time.
    let test = thread.name().filter(|name| *name != "main")?;
    let mut command = Command::new(std::env::current_exe().ok()?);
    command.args([test, "--exact", "--include-ignored", "--nocapture", "--test-threads=1"]);
    let output = command.env(WANTED_ENV, number).stdin(Stdio::null()).output().ok()?;
    let mut decoder = Decoder::new(NONCE);
    String::from_utf8_lossy(&output.stdout).lines().flat_map(|line| decoder.line(line)).find_map(|line| match line {
        Line::Frame(Frame::Finished(result)) => Some(*result),
        _ => None,
    })
}
