//! What a learner is told about the deep check of an exercise that passes.

use report::{CheckResult, Summary};
use supervise::grade::deep::{Coverage, MAX_MINUTES};
use system::Paint;

use super::layout::wrapped;

fn command(id: &str) -> String {
    format!("cargo xtask check {id} --deep")
}

/// The line with which `check` names the command.
pub(super) fn suggestion(id: &str) -> String {
    format!("look for rarer bugs: {}\n", command(id))
}

/// What `check --deep` says about itself, and an empty line; nothing if it has made no run.
pub(super) fn extent(summary: &Summary) -> String {
    let checks = || summary.exercises().flat_map(|exercise| &exercise.checks);
    match checks().map(|check| check.schedules).sum::<u64>() {
        0 => String::new(),
        schedules if checks().all(CheckResult::holds) => format!("{}\n\n", no_bug_in(schedules)),
        schedules => format!("This was a deep check, which has tried {schedules} schedules.\n\n"),
    }
}

fn no_bug_in(schedules: u64) -> String {
    format!("A deep check found no bug in {schedules} schedules.")
}

/// While it runs in the background.
pub fn progress(paint: Paint, coverage: Coverage) -> String {
    let Coverage { begun, checks, schedules, is_paused, .. } = coverage;
    let state = match schedules {
        _ if is_paused => "paused while another command compiles".to_owned(),
        0 if begun <= 1 => "starting".to_owned(),
        _ => format!("check {begun} of {checks}, {schedules} schedules"),
    };
    let bound = format!("No need to wait. It stops when you save or move on, or after {MAX_MINUTES} minutes.");
    format!("Looking for rarer bugs: {state}…\n{}\n", paint.dim(&bound))
}

/// After it has found nothing.
pub fn nothing_found(paint: Paint, id: &str, coverage: Coverage) -> String {
    let Coverage { finished, checks, schedules, .. } = coverage;
    let found = no_bug_in(schedules);
    if finished == checks {
        return format!("{found}\n");
    }
    let rest = paint.dim("Without a time limit:");
    format!("{found} It finished {finished} of {checks} checks.\n{rest} {}\n", command(id))
}

/// After the machine has prevented it.
pub fn fault(paint: Paint, why: &str) -> String {
    wrapped(paint, &format!("The deep check has stopped, and your code is not the cause: {why}."), "")
}

/// The status line of `watch` after it has found a bug.
pub fn bug_status(paint: Paint, id: &str) -> String {
    paint.bad(&format!("✗ {id} passed the usual runs, but a deep check found a bug."))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deep_check_says_that_it_was_deep_whatever_its_verdict() {
        let told = |status, schedules| {
            let mut exercise = crate::tests::broken();
            exercise.checks = vec![CheckResult { schedules, ..CheckResult::new("it_works", status, "") }; 2];
            let (id, title) = Default::default();
            extent(&Summary::new(
                vec![report::ChapterResult { id, title, passed: false, exercises: vec![exercise] }],
                1,
            ))
        };
        assert_eq!(told(report::CheckStatus::Holds, 35), "A deep check found no bug in 70 schedules.\n\n");
        assert!(told(report::CheckStatus::Violated, 35).starts_with("This was a deep check"));
        assert_eq!(told(report::CheckStatus::NotImplemented, 0), "");
    }

    #[test]
    fn a_deep_check_that_was_cut_short_says_so_and_names_the_whole_one() {
        let told = |finished| {
            let coverage = Coverage { begun: 3, finished, checks: 3, schedules: 70, is_paused: false };
            nothing_found(Paint::plain(), "raft", coverage)
        };
        assert_eq!(told(3), "A deep check found no bug in 70 schedules.\n");
        assert!(told(2).contains("2 of 3 checks") && told(2).ends_with("cargo xtask check raft --deep\n"));
    }
}
