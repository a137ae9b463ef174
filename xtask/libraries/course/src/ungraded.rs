//! What a learner is shown after a pass, for no points: what their design costs, and what their linearizability checker
//! says of their register.

use std::path::{Path, PathBuf};

use report::ungraded::{Access, Amount, Costs, RegisterHistory, RegisterOperation};
use serde::Deserialize;
use system::settings;

use super::{Course, LIMIT, exercise_dir};

/// The exercise whose histories the learner's own checker judges.
pub const REGISTER: &str = "quorum_register";

/// The exercise with that checker.
pub const CHECKER: &str = "linearizability";

/// The id of the section of a lesson that explains the costs.
pub const COSTS_SECTION: &str = "costs";

/// A [recorded history](recorded_histories), cut down to the write and two reads that are not linearizable together.
pub const STALE_READ: [RegisterOperation; 3] = [
    RegisterOperation { client: 1, access: Access::Write(1), called_us: 1_000, returned_us: 178_097 },
    RegisterOperation { client: 2, access: Access::Read(Some(1)), called_us: 97_000, returned_us: 106_086 },
    RegisterOperation { client: 4, access: Access::Read(None), called_us: 132_000, returned_us: 143_690 },
];

/// One result that earns no points.
#[derive(Clone, Debug)]
pub enum Ungraded {
    /// What the learner's design costs.
    Costs {
        /// The exercise's id.
        exercise: String,
        /// The designs to compare it with.
        table: CostTable,
        /// The learner's figures.
        own: Costs,
    },
    /// The learner's checker is right about the histories of two registers.
    Verdicts {
        /// How many the learner's own register has made. All are linearizable.
        own: usize,
        /// Those of the recorded one, which has no write-back.
        recorded: Tally,
    },
    /// These histories have shown a bug in an exercise that was not being checked.
    Failed {
        /// The exercise's id.
        exercise: &'static str,
    },
}

/// The right verdicts on some histories.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tally {
    /// How many histories there are.
    pub histories: usize,
    /// How many of them are not linearizable.
    pub rejected: usize,
}

impl Tally {
    /// Counts the histories.
    pub fn of(histories: &[RegisterHistory]) -> Tally {
        Tally { histories: histories.len(), rejected: histories.iter().filter(|it| !it.is_linearizable).count() }
    }
}

/// An exercise's `costs.toml`. A handout has it too, although it lacks the code of the designs.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CostTable {
    /// The cluster in which the costs are measured.
    pub setting: String,
    /// What a reader has to know about the figures.
    #[serde(default)]
    pub remark: String,
    /// What is measured.
    pub rows: Vec<Row>,
    /// The columns beside the learner's.
    #[serde(rename = "design")]
    pub designs: Vec<Design>,
    /// The first one that applies is asked.
    #[serde(rename = "question")]
    pub questions: Vec<Question>,
}

/// One thing that is measured.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Row {
    /// The name under which the grading program reports it.
    pub id: String,
    /// The workload, such as "a read".
    pub group: String,
    /// What is counted, such as "messages".
    pub label: String,
    /// What follows each figure, such as "ms".
    #[serde(default)]
    pub unit: String,
}

impl Row {
    /// Whether the workload is outside the contract, which an id that begins with `beyond_` says. A correct program
    /// may fail there, so no grading program runs it, and a test of the exercise verifies our designs' figures.
    pub fn is_beyond_the_contract(&self) -> bool {
        self.id.starts_with("beyond_")
    }
}

/// One real program that passes the checks.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Design {
    /// The heading of its column.
    pub name: String,
    /// The variant that it is; none for our solution.
    pub variant: Option<String>,
    /// What it costs.
    pub figures: Costs,
}

/// A question about the learner's design.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Question {
    /// When it is asked; always, if there is no condition.
    pub if_above: Option<Threshold>,
    /// The question, which must be true of any design that meets the condition.
    pub text: String,
}

/// A figure that the learner's has to exceed.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Threshold {
    /// The id of the row.
    pub row: String,
    /// The figure.
    pub figure: Amount,
}

impl CostTable {
    /// The file of an exercise, seen from the root.
    pub fn path(chapter: &str, exercise: &str) -> PathBuf {
        exercise_dir(chapter, exercise).join("costs.toml")
    }

    /// The table of an exercise, if it has one.
    ///
    /// # Errors
    /// Why its file can't be used.
    pub fn load(root: &Path, chapter: &str, exercise: &str) -> Result<Option<CostTable>, String> {
        match settings::read(&root.join(CostTable::path(chapter, exercise)), LIMIT) {
            Ok(file) => Ok(Some(file.value)),
            Err(error) if error.is_missing() => Ok(None),
            Err(error) => Err(error.reason()),
        }
    }

    /// The question for a design with these figures.
    pub fn question(&self, own: &Costs) -> Option<&str> {
        let is_exceeded = |limit: &Threshold| own.get(&limit.row).is_some_and(|figure| *figure > limit.figure);
        self.questions.iter().find(|it| it.if_above.as_ref().is_none_or(is_exceeded)).map(|it| it.text.as_str())
    }
}

/// The file with the histories of a register without write-back, seen from the root.
pub fn recorded_histories_path(course: &Course) -> Option<PathBuf> {
    course.exercise(CHECKER).map(|(chapter, _)| exercise_dir(&chapter.id, CHECKER).join("no_write_back.json"))
}

/// The histories in that file, if it can be read.
pub fn recorded_histories(root: &Path, course: &Course) -> Option<Vec<RegisterHistory>> {
    serde_json::from_str(&intake::read(&root.join(recorded_histories_path(course)?), LIMIT).ok()?).ok()
}
