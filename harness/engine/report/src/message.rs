//! The messages and notes of a result that a program has to recognise.
//!
//! [`CheckResult`] and [`ExerciseResult`](crate::ExerciseResult) are released, and hold them only as text. So each kind
//! is written and read back here, and nowhere else. Stored results keep the words of their release.

use std::fmt;

use crate::{CheckResult, CheckStatus, OLD_TOKEN};

const TOKEN_REFUSED: &str = "token: ";
const NOT_DETERMINISTIC: &str =
    "Your code behaved differently when the same schedule was run a second time, so no verdict could be trusted.";
const USUAL_CAUSES: &str = "Usual causes:";
const CAUSES: &str = "std::time::Instant or SystemTime (use tokio::time::Instant, or in a process the clocks of its \
    context), rand::rng() or another unseeded source (use the generator that was handed to you), threads and \
    spawn_blocking, the hash tables of another crate, a static that changes (only `cargo xtask` gives each node its own).";
const SUSPECTS: &str = "Look first at ";
const PANIC_PLACE: &str = "` at ";

/// Why a check is undecided, where a command acts on the reason. Its `Display` is the message of the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Undecided<'a> {
    /// The token to replay was refused, for this reason. That says nothing about anybody's code.
    TokenRefused(&'a str),
    /// Two runs of one schedule differed. It holds the lines that are the likely cause, if any are known.
    NotDeterministic(Option<&'a str>),
}

impl<'a> Undecided<'a> {
    /// The reason of this check; `None` if it has a verdict, or another reason.
    pub fn of(check: &'a CheckResult) -> Option<Self> {
        if check.status != CheckStatus::Undecided {
            return None;
        }
        if let Some(reason) = check.message.strip_prefix(TOKEN_REFUSED) {
            return Some(Undecided::TokenRefused(reason.trim()));
        }
        let (between, _) = check.message.strip_prefix(NOT_DETERMINISTIC)?.split_once(USUAL_CAUSES)?;
        let suspects = between.trim().strip_prefix(SUSPECTS).and_then(|lines| lines.strip_suffix('.'));
        Some(Undecided::NotDeterministic(suspects))
    }
}

impl fmt::Display for Undecided<'_> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Undecided::TokenRefused(reason) => write!(out, "{TOKEN_REFUSED}{reason}"),
            Undecided::NotDeterministic(None) => write!(out, "{NOT_DETERMINISTIC} {USUAL_CAUSES} {CAUSES}"),
            Undecided::NotDeterministic(Some(lines)) => {
                write!(out, "{NOT_DETERMINISTIC} {SUSPECTS}{lines}. {USUAL_CAUSES} {CAUSES}")
            }
        }
    }
}

/// What a note on an exercise is about, where a command acts on that. Its `Display` begins the note.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum NoteKind {
    /// The `todo!()` that are left.
    Unwritten,
    /// The warnings of rustc.
    Warnings,
    /// The replayed token was made by another version of the course.
    OldToken,
    /// A check that fails has a [found run](crate::found).
    FoundRun,
}

impl NoteKind {
    /// The kind of this note; `None` for any other note.
    pub fn of(note: &str) -> Option<Self> {
        let kinds = [NoteKind::Unwritten, NoteKind::Warnings, NoteKind::OldToken, NoteKind::FoundRun];
        kinds.into_iter().find(|kind| note.starts_with(kind.opening()))
    }

    fn opening(self) -> &'static str {
        match self {
            NoteKind::Unwritten => "there is still a `todo!()`",
            NoteKind::Warnings => "rustc has",
            NoteKind::OldToken => OLD_TOKEN,
            NoteKind::FoundRun => "A run beyond the usual ones has failed",
        }
    }
}

impl fmt::Display for NoteKind {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(self.opening())
    }
}

/// Describes a panic by its message and its `file:line:column`.
pub fn describe_panic(message: &str, place: &str) -> String {
    format!("`{message}{PANIC_PLACE}{place}")
}

/// The message and the place in a text that ends with a [description of a panic](describe_panic). If other words come
/// before the description, the message includes them.
pub fn split_panic(text: &str) -> Option<(&str, &str)> {
    // The learner chooses the message, so only the last separator is ours.
    let (message, place) = text.rsplit_once(PANIC_PLACE)?;
    Some((message.strip_prefix('`').unwrap_or(message), place))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_is_read_back_only_from_an_undecided_check() {
        let suspects = Undecided::NotDeterministic(Some("line 3 (`rand::rng`)"));
        for reason in [Undecided::TokenRefused("no such entry"), Undecided::NotDeterministic(None), suspects] {
            let check = |status| CheckResult::new("a", status, reason.to_string());
            assert_eq!(Undecided::of(&check(CheckStatus::Undecided)), Some(reason));
            assert_eq!(Undecided::of(&check(CheckStatus::Violated)), None);
        }
        assert_eq!(Undecided::of(&CheckResult::new("a", CheckStatus::Undecided, "nothing was lost")), None);
    }

    #[test]
    fn a_note_has_the_kind_that_begins_it() {
        for kind in [NoteKind::Unwritten, NoteKind::Warnings, NoteKind::OldToken, NoteKind::FoundRun] {
            assert_eq!(NoteKind::of(&format!("{kind} and more")), Some(kind));
            assert_eq!(NoteKind::of(&format!("line 1: {kind}")), None);
        }
    }

    #[test]
    fn the_message_of_a_panic_cannot_forge_its_place() {
        assert_eq!(split_panic(&describe_panic("x` at a.rs:1:1", "b.rs:2:3")), Some(("x` at a.rs:1:1", "b.rs:2:3")));
        assert_eq!(split_panic("no panic"), None);
    }
}
