//! Tests of the failing runs that a check makes again.

use report::found::{FoundRun, Rerun};
use report::ungraded::{self, RegisterHistory, Response};

use super::*;
use crate::examine::FoundRuns;

/// The result of `told_once`, whose own runs hold, with a found run that counts for it.
fn checked(exercise: &Exercise, rerun: Rerun) -> report::CheckResult {
    let found = FoundRun { check: "told_once".to_owned(), rerun, failed_sources: [].into(), is_fixed: false };
    let mut run = |task: &CheckTask| exercise.checks[0].run_and_report(exercise, task, Default::default(), &mut |_| {});
    let reported = run(&CheckTask::Examine(Options::default()));
    FoundRuns::of(&found.to_line(), "any source").after(reported, exercise, &mut run).result
}

#[test]
fn a_found_run_fails_its_check_with_its_token_and_its_story() {
    let free = free();
    let result = checked(&free, Rerun::Token(failure(&free)));
    assert_eq!((result.status, result.replay), (CheckStatus::Violated, Some(failure(&free))));
    assert!(result.name == "told_once" && result.counterexample.is_some());
}

#[test]
fn a_shrunk_run_that_holds_by_luck_fails_in_its_whole_schedule() {
    let free = free();
    let mut token: Token = failure(&free).parse().unwrap();
    let explore::RunId::Drawn { kept, lowered, .. } = &mut token.schedule else { panic!("it is generated") };
    *kept = Some(Vec::new());
    lowered.clear();
    assert!(free.checks[1].run(&free, &CheckTask::Replay(token.clone()), &mut |_| {}).holds());
    assert_eq!(checked(&free, Rerun::Token(token.to_string())).replay, Some(failure(&free)));
}

#[test]
fn a_token_of_another_version_blames_no_code() {
    let free = free();
    for token in ["relay/silence@1.0.all.00000000", "relay/gone@1.0.all.00000000", "relay/silence@=zz", "what?"] {
        assert!(checked(&free, Rerun::Token(token.to_owned())).holds(), "{token}");
    }
}

#[test]
fn a_history_that_is_not_linearizable_fails_its_check() {
    for is_linearizable in [true, false] {
        let history = RegisterHistory { operations: Vec::new(), is_linearizable };
        let exercise = free().with_ungraded(move |_| Some(Response::Histories(vec![history.clone()])));
        assert_eq!(checked(&exercise, Rerun::Ungraded(ungraded::Request::Histories)).holds(), is_linearizable);
    }
}
