//! The diagnostics that a grading program gives to `cargo xtask prove`, which tests the course's checks on mutants.
//!
//! A [`Probe`] says whether one scenario finds a mutant's bug by itself. A [`Flaw`] is a defect in a story.

use serde::{Deserialize, Serialize};

/// The name under which a grading program compares the run of a mutant with its origin's, as if that were a check.
pub const FIRST_DIFFERENCE: &str = "first_difference";

/// One of the rules that every story has to keep.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StoryRule {
    /// The violation names the sentence that is broken, and a title about a kind of fault has that fault in the run.
    Title,
    /// The node that the text blames has a lane and the mark, and the events that the text mentions are drawn.
    Blame,
    /// The listed faults are those that happened, as they happened, and each is drawn.
    Faults,
    /// A run of few rows is shown whole. In a longer one, rows without an effect are folded first, and a row that
    /// stands for many events is true of them.
    Rows,
    /// Neither the story nor its printed test has a placeholder or raw bytes.
    Values,
}

impl StoryRule {
    /// All rules, in the order of their numbers.
    pub const ALL: [StoryRule; 5] =
        [StoryRule::Title, StoryRule::Blame, StoryRule::Faults, StoryRule::Rows, StoryRule::Values];

    /// The rule's name, as in the JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            StoryRule::Title => "title",
            StoryRule::Blame => "blame",
            StoryRule::Faults => "faults",
            StoryRule::Rows => "rows",
            StoryRule::Values => "values",
        }
    }
}

/// How the story of a check breaks a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flaw {
    /// The check whose story it is.
    pub check: String,
    /// The rule that is broken.
    pub rule: StoryRule,
    /// A description of the flaw, as a clause.
    pub detail: String,
}

/// One scenario or search, run alone against one program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Probe {
    /// The check that it counts for.
    pub check: String,
    /// Its name. If it stands in the row of another promise, that comes first: `a_term_has_one_leader/strays`.
    pub scenario: String,
    /// How many runs it has; none if it is a search.
    pub runs: Option<u64>,
    /// Whether the program fails in it.
    pub fails: bool,
    /// The situations that occurred in it, out of those that the check needs for a verdict, such as a lost message.
    pub evidence: Vec<String>,
}
