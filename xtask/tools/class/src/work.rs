//! The units of grading, and their results.
//!
//! The unit is one exercise of one submission. It is small enough that a slow submission keeps one core busy without
//! holding up the class. Stopping a run loses only the few units in progress. And it is large enough to contain
//! everything that decides its result: a source, and the run's [`Identity`](crate::store::Identity).

use std::collections::BTreeMap;
use std::fmt;

use report::ExerciseResult;
use serde::{Deserialize, Serialize};

use self::stored::{StoredCode, StoredNote, StoredVerdict};
use crate::doubt::Doubt;
use crate::model::{Origin, Trust};

mod stored;

/// What somebody handed in, reduced to what is graded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Submission {
    /// The name of the submission, unique in the class.
    pub name: String,
    /// What the platform says about the submission, if it comes from a platform's export.
    pub origin: Option<Origin>,
    /// One answer for every exercise that counts, in the order of the course.
    pub answers: Vec<Answer>,
    /// What was noticed about the submission as a whole.
    pub notes: Vec<Note>,
}

/// Something that was noticed about a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredNote", into = "StoredNote")]
pub enum Note {
    /// The files of some exercises were refused.
    Refused {
        /// A short list of those exercises, for display.
        exercises: String,
        /// Why they were refused.
        why: String,
    },
    /// Something is open that may change its score.
    Doubt(Doubt),
    /// Anything else.
    Other(String),
}

impl Note {
    /// The doubts among these notes.
    pub fn doubts(notes: &[Note]) -> Vec<Doubt> {
        notes.iter().filter_map(|note| if let Note::Doubt(doubt) = note { Some(doubt.clone()) } else { None }).collect()
    }
}

impl fmt::Display for Note {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Note::Refused { exercises, why } => write!(out, "Not graded ({exercises}): {why}"),
            Note::Doubt(Doubt { why: text, .. }) | Note::Other(text) => out.write_str(text),
        }
    }
}

/// What a submission has for an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    /// The id of the exercise.
    pub exercise: String,
    /// Where in the submission its code was found, safe to show.
    pub path: Option<String>,
    /// What was found for it.
    pub source: Source,
}

/// What was found under the name of an exercise's file.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Source {
    /// No such file.
    Missing,
    /// Something that is not graded (a link, too large, not text), and why.
    Refused(String),
    /// Its code.
    Text(Code),
}

impl Source {
    /// A file that has no modules in other files.
    pub fn text(text: impl Into<String>) -> Source {
        Source::Text(Code::new(text))
    }

    /// Path and text of every file, as in [`Code::files`]. Empty if nothing is graded.
    pub fn files(&self, exercise: &str) -> Vec<(String, &str)> {
        match self {
            Source::Text(code) => code.files(exercise),
            Source::Missing | Source::Refused(_) => Vec::new(),
        }
    }
}

/// The files that are compiled for an exercise.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "StoredCode")]
pub struct Code {
    /// The text of the exercise's own file.
    pub text: String,
    /// The texts of its modules, by their paths from the folder of the exercise's file: `raft/log.rs`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub modules: BTreeMap<String, String>,
}

impl Code {
    /// A file that has no modules in other files.
    pub fn new(text: impl Into<String>) -> Code {
        Code { text: text.into(), modules: BTreeMap::new() }
    }

    /// Path and text of every file, the exercise's own first. The paths are those in the compiler's messages and in panics:
    /// `raft.rs`, `raft/log.rs`.
    pub fn files(&self, exercise: &str) -> Vec<(String, &str)> {
        let modules = self.modules.iter().map(|(path, text)| (path.clone(), text.as_str()));
        std::iter::once((format!("{exercise}.rs"), self.text.as_str())).chain(modules).collect()
    }

    /// All files as one text, each module after a comment with its path. So moving code to a module does not hide it
    /// from the comparison.
    pub fn joined(&self) -> String {
        let modules = self.modules.iter().map(|(path, text)| format!("\n// ---- {path} ----\n{text}"));
        std::iter::once(self.text.clone()).chain(modules).collect()
    }
}

/// The result of grading one exercise of one submission.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(from = "StoredVerdict")]
pub struct Verdict {
    /// How well the learner's code was isolated from the judge.
    pub trust: Trust,
    /// The results with the usual seed, then with every hidden seed, in their order in the assignment.
    pub results: Vec<ExerciseResult>,
    /// Whether the code or its compiler has used up its time. The results then say only that, because the code may be correct.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub out_of_time: bool,
    /// Why the checks gave no verdicts on the code: its file was refused, or it has used up its time. The results
    /// repeat it in a note.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why_not_graded: Option<String>,
}

impl Verdict {
    /// A verdict on code that finished in time.
    pub fn new(trust: Trust, results: Vec<ExerciseResult>) -> Self {
        Verdict { trust, results, out_of_time: false, why_not_graded: None }
    }
}

/// Why there is no verdict: the machine or another job may be the cause. A failure that is certainly the learner's has
/// a verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GradingError {
    /// This exercise of this submission could not be graded; others may do better.
    Local(String),
    /// Nothing can be graded any more (a full disk, a judge that is gone), so there is no point in continuing.
    Fatal(String),
}

/// An exercise of a submission that has no verdict.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ungraded {
    /// The name of the submission.
    pub submission: String,
    /// The id of the exercise.
    pub exercise: String,
    /// Why there is no verdict, in words.
    pub why: String,
}

/// Grades one exercise of one submission.
pub trait Grader: Sync {
    /// Grades an exercise. It is called from many threads at a time. The result depends only on `exercise` and
    /// `source`, apart from times.
    ///
    /// # Errors
    /// If there is no verdict. The error says why.
    fn grade(&self, submission: &str, exercise: &str, source: &Source) -> Result<Verdict, GradingError>;

    /// Retries a unit that had a [local error](GradingError::Local), while nothing else is graded.
    ///
    /// # Errors
    /// If there is no verdict. The error says why.
    fn grade_alone(&self, submission: &str, exercise: &str, source: &Source) -> Result<Verdict, GradingError> {
        self.grade(submission, exercise, source)
    }
}

/// A verdict, and what it is about.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct VerdictRecord {
    /// The name of the submission.
    pub submission: String,
    /// The id of the exercise.
    pub exercise: String,
    /// The source that was graded. It is kept with the verdict, so that it is clear later which of a student's attempts
    /// was graded. It also lets submissions that were graded on different machines be compared.
    pub source: Source,
    /// The verdict on the source.
    #[serde(flatten)]
    pub verdict: Verdict,
}

/// A submission all of whose exercises have a verdict.
#[derive(Clone, Debug, PartialEq)]
pub struct CompleteSubmission {
    /// The name of the submission, unique in the class.
    pub name: String,
    /// What the platform says about the submission, if it comes from a platform's export.
    pub origin: Option<Origin>,
    /// What was noticed about it as a whole.
    pub notes: Vec<Note>,
    /// One part for every exercise that counts, in the order of the course.
    pub parts: Vec<VerdictRecord>,
}
