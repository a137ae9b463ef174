//! Where a person's check of an exercise ends: at the first stage that does not pass.
//!
//! The processes of an exercise don't wait for each other, so one may be a stage ahead when another finds a failure.
//! What it has found there is dropped. So the result is the same however fast each of them is.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use course::Exercise;
use report::CheckResult;

use crate::{Outcome, Waiter};

/// How long a person waits for async code that sleeps in real time. The simulated clock stands still meanwhile, so the
/// sleep achieves nothing, and thousands of runs would take minutes.
const MAX_SLEEP: Duration = Duration::from_secs(1);

/// How long a person waits for the rest of one run. A task that polls through days of simulated time would take hours.
const MAX_RUN_TIME: Duration = Duration::from_secs(600);

const SLEEPS: &str = "Stopped without a verdict: your code waits in real time. Mend the line that the note names \
                      first. `cargo xtask check --all` waits for it.";

/// Follows the verdicts of one exercise.
pub(super) struct Stop {
    /// The number of each check's stage; empty if all verdicts are wanted.
    stages: BTreeMap<String, usize>,
    /// The number of the first stage that is known not to pass.
    failed: AtomicUsize,
    stops: bool,
    sleeps: bool,
}

impl Stop {
    /// For an exercise with this source. Unless it `stops`, all verdicts are wanted.
    pub fn new(exercise: &Exercise, source: &str, stops: bool) -> Self {
        let staged = exercise.staged().filter(|_| stops);
        let stages = staged.flat_map(|stage| stage.checks().map(move |check| (check.name.clone(), stage.number)));
        let is_async = || scan::tokens(source).iter().any(|token| token.text == "async");
        let sleeps = stops && scan::blocks(source) && is_async();
        Stop { stages: stages.collect(), failed: AtomicUsize::new(usize::MAX), stops, sleeps }
    }

    /// The outcome of all processes, up to the first stage that does not pass.
    pub fn trimmed(&self, mut outcome: Outcome) -> Outcome {
        outcome.checks.retain(|check| self.wants(&check.name));
        outcome
    }
}

impl Waiter for Stop {
    fn sees(&self, result: &CheckResult) {
        if let Some(stage) = self.stages.get(&result.name).filter(|_| !result.holds()) {
            self.failed.fetch_min(*stage, Ordering::Relaxed);
        }
    }

    fn wants(&self, check: &str) -> bool {
        self.stages.get(check).is_none_or(|stage| *stage <= self.failed.load(Ordering::Relaxed))
    }

    fn most_sleep(&self) -> Option<Duration> {
        self.sleeps.then_some(MAX_SLEEP)
    }

    fn max_run_time(&self) -> Option<Duration> {
        self.stops.then_some(MAX_RUN_TIME)
    }

    /// A run that would take too long has a message of its own, so this is the one for sleeping.
    fn out_of_time_message(&self) -> &'static str {
        SLEEPS
    }
}

#[cfg(test)]
mod tests {
    use course::samples::staged;
    use report::CheckStatus::{Holds, Violated};

    use super::*;

    #[test]
    fn what_lies_beyond_the_first_stage_that_fails_is_dropped_whichever_came_first() {
        let results =
            [("it_ends", Violated), ("it_is_retried", Violated), ("it_is_paid_once", Holds), ("it_is_sent", Holds)];
        let checks = results.map(|(name, status)| CheckResult::new(name, status, "")).to_vec();
        for (stops, left) in [(true, &checks[1..]), (false, &checks[..])] {
            let stop = Stop::new(&staged(), "", stops);
            checks.iter().for_each(|check| stop.sees(check));
            assert_eq!(stop.trimmed(Outcome { checks: checks.clone(), ..Outcome::default() }).checks, left);
        }
    }

    #[test]
    fn only_a_person_gives_up_on_a_run_that_would_take_hours() {
        let max_run_time = |stops| Stop::new(&staged(), "", stops).max_run_time();
        assert_eq!([true, false].map(max_run_time), [Some(MAX_RUN_TIME), None]);
    }

    #[test]
    fn only_a_person_gives_up_on_async_code_that_sleeps() {
        let waits = |source, stops| Stop::new(&staged(), source, stops).most_sleep().is_none();
        let sleeper = "async fn f() { std::thread::sleep(x) }";
        assert!(!waits(sleeper, true) && waits(sleeper, false));
        assert!(waits("async fn f() { tokio::time::sleep(x).await }", true) && waits(&sleeper[6..], true));
    }
}
