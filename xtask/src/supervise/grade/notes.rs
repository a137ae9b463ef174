//! What the notes and messages of a result mean.
//!
//! [`report`] carries them as text, so their kind has to be read from their first words. Only this module does that.

use report::{CheckResult, CheckStatus};

use super::build::WARNINGS;
use crate::course::unwritten;

/// What a note of an exercise's result is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NoteKind {
    /// The `todo!()` that are left.
    Unwritten,
    /// The warnings of rustc.
    Warnings,
    /// The replayed token was made by another version of the course.
    OldToken,
    /// Anything else.
    Other,
}

impl NoteKind {
    /// The kind of this note.
    pub(crate) fn of(note: &str) -> NoteKind {
        let kinds = [
            (unwritten::NOTE, NoteKind::Unwritten),
            (WARNINGS, NoteKind::Warnings),
            (report::OLD_TOKEN, NoteKind::OldToken),
        ];
        kinds.into_iter().find(|(prefix, _)| note.starts_with(prefix)).map_or(NoteKind::Other, |(_, kind)| kind)
    }
}

/// Why the grading program refused the token. That is not a verdict on anybody's code.
pub(crate) fn token_refusal(check: &CheckResult) -> Option<&str> {
    check.message.strip_prefix("token:").filter(|_| check.status == CheckStatus::Undecided).map(str::trim)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_of_another_course_is_a_wrong_question_and_no_verdict() {
        let result = |status, message| CheckResult::new("a", status, message);
        assert_eq!(token_refusal(&result(CheckStatus::Undecided, "token: no such entry")), Some("no such entry"));
        assert_eq!(token_refusal(&result(CheckStatus::Undecided, "nothing was lost")), None);
        assert_eq!(token_refusal(&result(CheckStatus::Violated, "token: twice")), None);
    }
}
