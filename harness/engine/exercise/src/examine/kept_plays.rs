//! The plays that a learner has kept, as extra tests next to those of the course.

use std::path::Path;

use explore::Token;
use report::{CheckResult, CheckStatus};
use tell::CheckReport;

use super::CheckTask;
use crate::Exercise;
use crate::play::{is_judged, is_play};

/// A file of kept plays; by default there is none.
#[derive(Default)]
pub struct KeptPlays {
    /// The file's name, as the learner knows it.
    name: String,
    /// The file's text, or why it can't be read.
    text: Option<Result<String, String>>,
}

impl KeptPlays {
    /// Reads the file with this path.
    pub fn read(path: String) -> Self {
        let text = intake::read(Path::new(&path), intake::PLAYS).map_err(|refused| refused.to_string());
        let name = path.rfind("exercises").map_or(&path[..], |index| &path[index..]).to_owned();
        KeptPlays { name, text: Some(text) }
    }

    /// A file with this text.
    #[cfg(test)]
    pub fn of(name: &str, text: String) -> Self {
        KeptPlays { name: name.to_owned(), text: Some(Ok(text)) }
    }

    /// The final result of a check, given the result of its own schedules. If these keep the promise, the first kept
    /// play that breaks it becomes the result. A play that can't be played is not a verdict on the code, and gets a
    /// note.
    pub fn after(
        &self,
        reported: CheckReport,
        exercise: &Exercise,
        run: &mut dyn FnMut(&CheckTask) -> CheckReport,
        note: &mut dyn FnMut(String),
    ) -> CheckReport {
        let name = &self.name;
        let check = &reported.result.name;
        let text = match self.text.as_ref().filter(|_| reported.result.holds()) {
            None => return reported,
            Some(Ok(text)) => text,
            Some(Err(why)) => {
                note(format!("Your kept plays are skipped, because {name} {why}."));
                return reported;
            }
        };
        let is_known = |token: &Token| exercise.check(&token.check).is_some();
        for line in report::play::kept_tokens(text) {
            let stale = || {
                let line = intake::excerpt(line);
                format!(
                    "`{line}` in {name} is skipped: it is not a play for this version of the exercise. Delete that \
                     line."
                )
            };
            let Some(token) =
                line.parse().ok().filter(|token: &Token| token.exercise == exercise.id && is_known(token))
            else {
                note(stale());
                continue;
            };
            // A failure without moves, and a missed deadline, are judged only by the check that the token names.
            if !(token.check == *check || is_play(&token) && is_judged(exercise, check)) {
                continue;
            }
            let again = run(&CheckTask::Witness(Token { check: check.clone(), ..token }));
            if again.result.status == CheckStatus::Undecided && again.result.replay.is_none() {
                note(stale());
            } else if !again.result.holds() {
                note(format!("A play that you have kept fails here. It is in {name}; to drop it, delete its line."));
                return CheckReport {
                    result: CheckResult { schedules: reported.result.schedules, ..again.result },
                    ..again
                };
            }
        }
        reported
    }
}
