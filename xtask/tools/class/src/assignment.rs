//! The assignment: the exercises that count, what each is worth, and the seeds that only the instructor knows.
//!
//! The file decides grades, so no mistake in it is tolerated. An unknown field, an exercise that does not exist or
//! invalid points end the command before anything is graded, with the line to fix. Anything that the file leaves open
//! comes from the course, in the order of the course.

use std::collections::BTreeSet;
use std::path::Path;

use course::{Check, Course, Exercise, Staged, lookup};
use intake::{Limit, excerpt, plain_spaces};
use report::DEFAULT_SEED;
use serde::{Deserialize, Serialize};
use system::Failure;
use system::settings::{self, Settings, Unusable};
use toml::{Spanned, Value};

use self::file::TomlFile;
use self::late::{LateRule, WrittenLate};
use self::number::Number;
pub use self::up_to::UpTo;
use crate::digest::Digest;

mod deadline;
pub(crate) mod file;
pub mod late;
pub(crate) mod number;
mod plan;
mod spelling;
mod up_to;
pub mod zone;

pub use plan::{Plan, PlannedExercise};

const LIMIT: Limit = Limit { what: "an assignment", size_mib: 1 };

/// What an exercise may be worth. Scores are reported in hundredths, and in this range they are exact.
pub const POINTS: std::ops::RangeInclusive<f64> = 0.01..=1_000_000.0;

/// The exercises that count, and what each is worth.
#[derive(Clone, Debug)]
pub struct Assignment {
    /// The instructor's title for the assignment.
    pub title: Option<String>,
    /// The assigned exercises, in the order of the course; at least one.
    pub exercises: Vec<AssignedExercise>,
    /// See [`Hidden`].
    pub hidden: Hidden,
    /// What it costs to hand in late, if anything.
    pub late: Option<LateRule>,
}

/// An assigned exercise.
#[derive(Clone, Debug)]
pub struct AssignedExercise {
    /// Its id in the course.
    pub id: String,
    /// What it is worth here, within [`POINTS`].
    pub points: f64,
    /// The last stage that counts, if only a part of the exercise does.
    pub up_to: Option<UpTo>,
    /// The checks that count and their points, in the order of the course.
    pub checks: Vec<AssignedCheck>,
}

/// A check that counts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AssignedCheck {
    /// The name of the check.
    pub name: String,
    /// Its points in the course.
    pub points: u32,
}

impl AssignedCheck {
    fn of(check: &Check) -> AssignedCheck {
        AssignedCheck { name: check.name.clone(), points: check.points }
    }
}

/// Extra seeds to grade with, so that no answer can be made to fit the seed that everybody knows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hidden {
    /// The seeds. They are all different, and none is the [`DEFAULT_SEED`].
    pub seeds: Vec<u64>,
    /// See [`Visibility`].
    pub visibility: Visibility,
}

/// When a learner may see the results of the hidden seeds, for tools that support this. The names are Gradescope's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Visibility {
    /// Never.
    #[default]
    Hidden,
    /// After the due date.
    AfterDueDate,
    /// After the grades are published.
    AfterPublished,
    /// At once.
    Visible,
}

impl Visibility {
    /// Its name in the file and in Gradescope's results.
    pub fn as_str(self) -> &'static str {
        match self {
            Visibility::Hidden => "hidden",
            Visibility::AfterDueDate => "after_due_date",
            Visibility::AfterPublished => "after_published",
            Visibility::Visible => "visible",
        }
    }
}

impl Assignment {
    /// Reads an assignment file.
    ///
    /// # Errors
    ///
    /// When the file can't be read or is invalid. The error has the line and what to write instead.
    pub fn load(path: &Path, course: &Course) -> Result<Assignment, Failure> {
        Assignment::load_with_text(path, course).map(|(assignment, _)| assignment)
    }

    /// Like [`Assignment::load`], and also returns the text of the file.
    pub(crate) fn load_with_text(path: &Path, course: &Course) -> Result<(Assignment, String), Failure> {
        let name = path.display().to_string();
        let Settings { value, text } = file::read(path, LIMIT).map_err(|error| unusable(&name, &error))?;
        let assignment = Reader { file: TomlFile { name: &name, text: &text }, course }.assignment(value)?;
        Ok((assignment, text))
    }

    /// Reads an assignment from a text. Messages use `file` as its name.
    ///
    /// # Errors
    ///
    /// In the same cases as [`Assignment::load`].
    pub fn parse(file: &str, text: &str, course: &Course) -> Result<Assignment, Failure> {
        let Settings { value, text } = settings::of_text(text).map_err(|error| unusable(file, &error))?;
        Reader { file: TomlFile { name: file, text: &text }, course }.assignment(value)
    }

    /// Every exercise of the course for its own points, and no hidden seeds. The warm-up and the exercises that were
    /// added later are left out, unless the instructor has made them required.
    pub fn whole_course(course: &Course) -> Assignment {
        let all = course.chapters.iter().flat_map(|chapter| &chapter.exercises);
        let worth = all.filter(|exercise| exercise.points() > 0 && !exercise.counts_only_if_named());
        let exercises = worth.map(AssignedExercise::whole).collect();
        Assignment { title: None, exercises, hidden: Hidden::default(), late: None }
    }

    /// The assigned exercise with that id.
    pub fn set(&self, id: &str) -> Option<&AssignedExercise> {
        self.exercises.iter().find(|set| set.id == id)
    }

    /// A fingerprint of what verdicts depend on: the hidden seeds, and the stages of parts. It does not change with
    /// points or penalties, which are computed for each report. It is the same on every machine.
    ///
    /// Trying all seeds against it reveals them, so it belongs beside the results, not in a report.
    pub fn fingerprint(&self) -> String {
        let mut digest = Digest::new("faultlines hidden seeds 1");
        self.hidden.seeds.iter().for_each(|seed| digest.add(&seed.to_le_bytes()));
        for set in &self.exercises {
            set.up_to.iter().for_each(|stage| digest.add(format!("{} up to {}", set.id, stage.name).as_bytes()));
        }
        digest.finish()
    }
}

impl AssignedExercise {
    /// The points of its checks in the course.
    pub fn possible(&self) -> u32 {
        self.checks.iter().map(|check| check.points).sum()
    }

    /// All of an exercise, for its points in the course.
    fn whole(exercise: &Exercise) -> AssignedExercise {
        let checks = exercise.checks.iter().map(AssignedCheck::of).collect();
        AssignedExercise { id: exercise.id.clone(), points: f64::from(exercise.points()), up_to: None, checks }
    }

    /// An exercise up to that stage, for the points of those checks. Up to the last stage it is whole.
    fn up_to(last: Staged<'_>) -> AssignedExercise {
        let Staged { exercise, stage, number } = last;
        let up_to = last.next().map(|_| UpTo { name: stage.name.clone(), number, title: stage.title.clone() });
        let points = last.checks_up_to().map(|check| f64::from(check.points)).sum();
        AssignedExercise {
            id: exercise.id.clone(),
            points,
            up_to,
            checks: last.checks_up_to().map(AssignedCheck::of).collect(),
        }
    }
}

/// The example that is shown when no single line is to blame.
const EXAMPLE: &str = "An assignment looks like this:\n\n\
    \x20 title = \"Homework 3\"\n\n\
    \x20 [[exercise]]\n\
    \x20 id = \"flaky_rpc\"\n\
    \x20 points = 40\n\n\
    \x20 [hidden]\n\
    \x20 seeds = [71, 1234]\n\n\
    \x20 [late]\n\
    \x20 due = \"20 November 2026 23:59:59\"\n\
    \x20 time_zone = \"Europe/Berlin\"\n\
    \x20 percent_per_day = 10";

fn unusable(file: &str, error: &Unusable) -> Failure {
    let advice = match error {
        Unusable::Refused(_) => {
            "Name a TOML file after --assignment, or leave the option out: then the course's default exercises count."
        }
        Unusable::Invalid(_) => EXAMPLE,
    };
    Failure::new(format!("The assignment {file} {error}\n\n{advice}"))
}

/// The file as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    title: Option<String>,
    #[serde(default, rename = "exercise")]
    exercises: Vec<WrittenExercise>,
    #[serde(default)]
    hidden: WrittenHidden,
    late: Option<WrittenLate>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenExercise {
    id: Spanned<String>,
    up_to: Option<Spanned<Value>>,
    points: Option<Spanned<Number<f64>>>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenHidden {
    #[serde(default)]
    seeds: Vec<Spanned<Number<u64>>>,
    #[serde(default)]
    visibility: Visibility,
}

/// Validates the written file and turns it into an assignment.
struct Reader<'a> {
    file: TomlFile<'a>,
    course: &'a Course,
}

impl Reader<'_> {
    fn assignment(&self, written: Written) -> Result<Assignment, Failure> {
        let mut exercises: Vec<AssignedExercise> = Vec::new();
        for entry in &written.exercises {
            let set = self.set(entry)?;
            if exercises.iter().any(|other| other.id == set.id) {
                let what = format!("{} is set a second time.\n\nLeave one of the two out.", set.id);
                return Err(self.file.error_at(entry.id.span(), &what));
            }
            exercises.push(set);
        }
        if exercises.is_empty() {
            let file = self.file.name;
            return Err(Failure::new(format!("The assignment {file} sets no exercise.\n\n{EXAMPLE}")));
        }
        let order = self.course.chapters.iter().flat_map(|chapter| &chapter.exercises);
        let order: Vec<&str> = order.map(|exercise| exercise.id.as_str()).collect();
        exercises.sort_by_key(|set| order.iter().position(|id| *id == set.id));
        let title = written.title.map(|title| title.trim().to_owned()).filter(|title| !title.is_empty());
        let hidden = Hidden { seeds: self.seeds(&written.hidden.seeds)?, visibility: written.hidden.visibility };
        let late = written.late.map(|late| late.rule(self.file)).transpose()?;
        Ok(Assignment { title, exercises, hidden, late })
    }

    fn set(&self, entry: &WrittenExercise) -> Result<AssignedExercise, Failure> {
        let id = entry.id.as_ref();
        let exercise = self.exercise(&entry.id)?;
        let set = match &entry.up_to {
            Some(stage) => AssignedExercise::up_to(self.stage(exercise, stage)?),
            None => AssignedExercise::whole(exercise),
        };
        if set.possible() == 0 {
            let what = format!("the checks of {id} are worth nothing in its exercise.toml.\n\nLeave the exercise out.");
            return Err(self.file.error_at(entry.id.span(), &what));
        }
        let Some(written) = &entry.points else { return Ok(set) };
        let Number(points) = *written.as_ref();
        if !POINTS.contains(&points) {
            let what = format!(
                "{id} can't be worth {points} points.\n\n\
                 Write a number from {} to {}, or leave the line out: then it is worth {}, as in the course.",
                POINTS.start(),
                POINTS.end(),
                set.possible()
            );
            return Err(self.file.error_at(written.span(), &what));
        }
        Ok(AssignedExercise { points, ..set })
    }

    fn exercise(&self, written: &Spanned<String>) -> Result<&Exercise, Failure> {
        let id = plain_spaces(written.as_ref());
        // `check` takes a stage as `raft/elect`, so an instructor may try that here.
        let target = id.trim().split_once('/').and_then(|(id, stage)| self.course.exercise(id)?.1.stage(stage));
        let what = match (lookup::exercise(self.course, &excerpt(id.trim())), target) {
            (Ok((_, exercise)), _) => return Ok(exercise),
            (Err(_), Some(Staged { exercise, stage, .. })) => format!(
                "a stage needs a line of its own.\n\nWrite:\n\n  id = \"{}\"\n  up_to = \"{}\"",
                exercise.id, stage.name
            ),
            (Err(error), None) => error.to_string(),
        };
        Err(self.file.error_at(written.span(), &what))
    }

    /// The stage with this name or number.
    fn stage<'c>(&self, exercise: &'c Exercise, written: &Spanned<Value>) -> Result<Staged<'c>, Failure> {
        let as_typed = &self.file.text[written.span()];
        let name = plain_spaces(written.as_ref().as_str().unwrap_or(as_typed));
        let id = &exercise.id;
        let name = name.trim();
        exercise.stage(name).ok_or_else(|| {
            let line = |it: Staged<'_>| format!("\n  up_to = \"{}\"  # {}", it.stage.name, it.heading());
            let stages: String = exercise.staged().map(line).collect();
            let what = if stages.is_empty() {
                format!("{id} has no stages, so it can only be set as a whole.\n\nLeave the line `up_to` out.")
            } else {
                format!("{id} has no stage `{}`.\n\nWrite one of these:\n{stages}", excerpt(name))
            };
            self.file.error_at(written.span(), &what)
        })
    }

    fn seeds(&self, written: &[Spanned<Number<u64>>]) -> Result<Vec<u64>, Failure> {
        let mut known = BTreeSet::new();
        for spanned in written {
            let seed = spanned.as_ref().0;
            // Everybody knows the schedules of this seed.
            if seed == DEFAULT_SEED {
                let what = format!(
                    "{seed} is the seed that `cargo xtask check` uses, so it hides nothing.\n\nUse any other number."
                );
                return Err(self.file.error_at(spanned.span(), &what));
            }
            if !known.insert(seed) {
                let what = format!(
                    "the hidden seed {seed} is there twice, and the second time shows nothing new.\n\nLeave one out."
                );
                return Err(self.file.error_at(spanned.span(), &what));
            }
        }
        Ok(written.iter().map(|seed| seed.as_ref().0).collect())
    }
}

#[cfg(test)]
mod tests;
