//! Tests that a failure is true, for `prove`. A *witness* is correct code, and must keep the promise in the same run.
//!
//! If it does not, shrinking has left a run to which the rule does not apply.

use std::str::FromStr;

use exercise::{CheckTask, Named};
use explore::Token;
use report::{CheckResult, CheckStatus};
use tell::short_run::ShortRun;

use super::request::Request;

/// The message to report if a witness fails in the run of `result`, or in its short run. `on_witness` is called before
/// each witness runs.
pub(super) fn false_story_note(
    exercises: &[Named],
    request: &Request,
    (result, short): (&CheckResult, Option<&ShortRun>),
    on_witness: &dyn Fn(),
) -> Option<String> {
    let replay = result.replay.as_ref().filter(|_| result.status != CheckStatus::Undecided)?;
    let token = Token::from_str(replay).expect("the token was made here");
    exercises.iter().find_map(|(name, make)| {
        let is_complete = request.is_witness(name);
        if !is_complete && !request.is_stage_witness(&result.name, name) {
            return None;
        }
        let witness = make();
        let token = witness.resolve(token.clone());
        on_witness();
        if let Some(breach) = short.and_then(|short| witness.breach_in(&token, short)) {
            let why = breach.violation.happened;
            return Some(format!(
                "reported a false story, because {name} fails in the short run of {replay} too: {why}"
            ));
        }
        let check = witness.check(&token.check).expect("a witness solves the same exercise");
        let again = is_complete.then(|| check.run(&witness, &CheckTask::Witness(token.clone()), &mut |_| {}))?;
        (!again.holds())
            .then(|| format!("reported a false story, because {name} fails in {replay} too: {}", again.message))
    })
}
