//! Reads results in the forms that they were stored in.
//!
//! Versions up to 0.9.0 stored only sentences where results now have fields. This is the one place that reads those
//! sentences, so its words are those of the old versions, whatever today's messages say.

use std::collections::BTreeMap;

use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Panic, Place, Reason};
use serde::{Deserialize, Serialize};

use super::{Code, Note, Verdict};
use crate::doubt::Doubt;
use crate::model::Trust;

#[derive(Serialize, Deserialize)]
#[serde(untagged)]
pub(super) enum StoredNote {
    Text(String),
    Doubt(Doubt),
    Refused { exercises: String, why: String },
}

impl From<Note> for StoredNote {
    fn from(note: Note) -> StoredNote {
        match note {
            Note::Other(text) => StoredNote::Text(text),
            Note::Doubt(doubt) => StoredNote::Doubt(doubt),
            Note::Refused { exercises, why } => StoredNote::Refused { exercises, why },
        }
    }
}

impl From<StoredNote> for Note {
    fn from(stored: StoredNote) -> Note {
        match stored {
            StoredNote::Doubt(doubt) => Note::Doubt(doubt),
            StoredNote::Refused { exercises, why } => Note::Refused { exercises, why },
            StoredNote::Text(text) => match text.strip_prefix("Not graded (").and_then(|rest| rest.split_once("): ")) {
                Some((exercises, why)) => Note::Refused { exercises: exercises.to_owned(), why: why.to_owned() },
                None => Note::Other(text),
            },
        }
    }
}

/// The oldest results have only a text.
#[derive(Deserialize)]
#[serde(untagged)]
pub(super) enum StoredCode {
    Text(String),
    Files {
        text: String,
        #[serde(default)]
        modules: BTreeMap<String, String>,
    },
}

impl From<StoredCode> for Code {
    fn from(stored: StoredCode) -> Code {
        match stored {
            StoredCode::Text(text) => Code::new(text),
            StoredCode::Files { text, modules } => Code { text, modules },
        }
    }
}

#[derive(Deserialize)]
pub(super) struct StoredVerdict {
    trust: Trust,
    results: Vec<ExerciseResult>,
    #[serde(default)]
    out_of_time: bool,
    why_not_graded: Option<String>,
}

impl From<StoredVerdict> for Verdict {
    fn from(StoredVerdict { trust, mut results, out_of_time, why_not_graded }: StoredVerdict) -> Verdict {
        for check in results.iter_mut().flat_map(|result| &mut result.checks).filter(|check| check.reason.is_none()) {
            check.reason = panic_in_message(check).map(Reason::Panic);
        }
        let not_started = results.first().filter(|result| result.status == ExerciseStatus::NotStarted);
        let mut notes = not_started.into_iter().flat_map(|result| &result.notes);
        let in_a_note = notes.find_map(|note| note.text.strip_prefix("not graded: ")).map(str::to_owned);
        Verdict { trust, results, out_of_time, why_not_graded: why_not_graded.or(in_a_note) }
    }
}

/// Reads ``… `MESSAGE` at FILE:LINE:COLUMN``. The student chooses the message, so only the last separator is ours.
fn panic_in_message(check: &CheckResult) -> Option<Panic> {
    if !matches!(check.status, CheckStatus::Panicked | CheckStatus::NotImplemented) {
        return None;
    }
    let (before, place) = check.message.rsplit_once("` at ")?;
    let (rest, column) = place.trim().rsplit_once(':')?;
    let (file, line) = rest.rsplit_once(':')?;
    let place = Place { file: file.to_owned(), line: line.parse().ok()?, column: column.parse().ok()? };
    Some(Panic { message: before.split_once('`')?.1.to_owned(), place: Some(place) })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::fakes;
    use crate::work::Source;

    #[test]
    fn a_refusal_is_loaded_from_its_fields_or_from_its_old_sentence() {
        let refused = Note::Refused { exercises: "raft, paxos".to_owned(), why: "It is a link (a): b.".to_owned() };
        let notes = vec![refused, Note::Other("Not graded, because it is empty.".to_owned())];
        let old = json!(["Not graded (raft, paxos): It is a link (a): b.", "Not graded, because it is empty."]);
        for stored in [json!(notes), old] {
            assert_eq!(serde_json::from_value::<Vec<Note>>(stored).expect("they are notes"), notes);
        }
    }

    fn loaded(change: impl FnOnce(&mut ExerciseResult)) -> Verdict {
        let mut verdict = fakes::verdict("raft", &Source::Missing);
        change(&mut verdict.results[0]);
        serde_json::from_value(json!(verdict)).expect("it is a verdict")
    }

    #[test]
    fn an_old_result_says_in_a_note_why_it_is_not_graded() {
        let why = |status, note: &str| loaded(|it| (it.status, it.notes) = (status, vec![note.into()])).why_not_graded;
        assert_eq!(why(ExerciseStatus::NotStarted, "not graded: it is a link").as_deref(), Some("it is a link"));
        assert_eq!(why(ExerciseStatus::NotStarted, "there is no raft.rs in this submission"), None);
        assert_eq!(why(ExerciseStatus::Failed, "not graded: it is a link"), None);
    }

    #[test]
    fn the_message_of_an_old_panic_cannot_forge_its_place() {
        let check = CheckResult::new("a", CheckStatus::Panicked, "your code panicked: `x` at a.rs:1:1` at b.rs:2:3");
        let verdict = loaded(|result| result.checks = vec![check]);
        let panic = verdict.results[0].checks[0].panic().expect("it has one");
        assert_eq!((panic.message.as_str(), panic.location().as_str()), ("x` at a.rs:1:1", "b.rs:2:3"));
    }
}
