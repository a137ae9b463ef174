//! The result of a class, `faultlines/grade/v1`. The table, the JSON and every file for another tool are made from it, so
//! they can't disagree about a score.

use report::{ChapterResult, CheckResult, ExerciseResult, ExerciseStatus};
use serde::{Deserialize, Serialize};

use crate::formats::plain;

/// The name and version of the format.
pub const SCHEMA: &str = "faultlines/grade/v1";

/// What a learner is told where hidden seeds count.
pub const HIDDEN_SEEDS_COUNT: &str = "These are the results with the usual schedules. For the grade, each check has to hold with \
     other schedules as well, which are not shown here.";

/// Stands before the reason in the note of an exercise whose file was refused.
pub const NOT_GRADED: &str = "not graded: ";

/// A class, graded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ClassReport {
    /// [`SCHEMA`].
    pub schema: String,
    /// What was set, if the assignment has a title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<String>,
    /// In the order of their names.
    pub submissions: Vec<Graded>,
    /// Those that have no score, because something of them could not be graded; in the order of their names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_graded: Vec<NotGraded>,
}

/// A submission without a score. The machine had trouble, or no file of it could be read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotGraded {
    /// The name of its folder or archive, without the extension.
    pub name: String,
    /// What could not be graded and why, a sentence each. Empty if the run ended before.
    pub reasons: Vec<String>,
}

impl NotGraded {
    /// The reasons, or that nobody came so far.
    pub fn told(&self) -> String {
        if self.reasons.is_empty() { "the run ended before".to_owned() } else { self.reasons.join("; ") }
    }
}

/// How well the learner's code was kept from what judges it. Worse is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Trust {
    /// In jailed processes of its own.
    Isolated,
    /// Jailed, but some exercise ran in one process with what judged it.
    InProcess,
    /// In processes of its own that could do whatever the user may do.
    Unsandboxed,
}

impl Trust {
    /// Its name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Trust::Isolated => "isolated",
            Trust::InProcess => "in_process",
            Trust::Unsandboxed => "unsandboxed",
        }
    }
}

/// Where a class handed in its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Platform {
    /// Instructure's Canvas.
    Canvas,
    /// Moodle.
    Moodle,
    /// Gradescope.
    Gradescope,
    /// GitHub Classroom.
    GithubClassroom,
    /// Classroom 50.
    Classroom50,
}

impl Platform {
    /// What people call it.
    pub fn name(self) -> &'static str {
        match self {
            Platform::Canvas => "Canvas",
            Platform::Moodle => "Moodle",
            Platform::Gradescope => "Gradescope",
            Platform::GithubClassroom => "GitHub Classroom",
            Platform::Classroom50 => "Classroom 50",
        }
    }
}

/// What a platform's export says about a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// Whose export it is.
    pub platform: Platform,
    /// Who handed it in: one student, or all members of a group. Never empty.
    pub students: Vec<Student>,
    /// Whether the platform calls it late. None if the export does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<bool>,
    /// When it was handed in, as RFC 3339 writes it: `2026-11-22T10:11:12-08:00`. None if the export does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handed_in: Option<String>,
}

impl Origin {
    /// The ids of its students, with spaces between them.
    pub fn ids(&self) -> String {
        self.students.iter().filter_map(|student| student.id.as_deref()).collect::<Vec<_>>().join(" ")
    }
}

/// A student, as a platform knows them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Student {
    /// As the export writes it, in Unicode's form NFC. Two students may have the same.
    pub name: String,
    /// What the platform's grade book knows them by: a number, or a user name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// Their address, if the export has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
}

/// A submission, graded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Graded {
    /// The name of its folder or archive, without the extension.
    pub name: String,
    /// What the platform says about it, if it comes from the export of one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<Origin>,
    /// Its final mark: the sum of its [`Mark`]s, so with overrides and late penalty.
    pub score: f64,
    /// What it could have earned.
    pub max_score: f64,
    /// How far the score can be trusted.
    pub trust: Trust,
    /// The results with the usual seed, shaped as in `faultlines/check/v1`; of the exercises that count.
    pub chapters: Vec<ChapterResult>,
    /// What each exercise was worth here and what it earned, hidden seeds included.
    pub marks: Vec<Mark>,
    /// The results with the hidden seeds, in their order in the assignment. Not for the learner's eyes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hidden: Vec<Hidden>,
    /// What was noticed about the submission as a whole: files that were ignored, links that were refused.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
}

/// What an exercise earned.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mark {
    /// Its id.
    pub exercise: String,
    /// In the assignment's points, rounded to hundredths: those of the override or else of the checks, less the late penalty.
    pub score: f64,
    /// What it was worth.
    pub max_score: f64,
    /// What each of its checks earned, in the order of the course, also where nothing compiled. Their points add up to
    /// those of the exercise, to the hundredth, unless it [is adjusted](Mark::is_adjusted).
    pub checks: Vec<CheckMark>,
    /// What the instructor gives in place of the points of the checks.
    #[serde(default, rename = "override", skip_serializing_if = "Option::is_none")]
    pub overridden: Option<Override>,
    /// What it lost by being late.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<Penalty>,
}

/// Points that an instructor gives for an exercise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Override {
    /// From 0 to what the exercise is worth, rounded to hundredths.
    pub points: f64,
    /// Why, for the student to read.
    pub reason: String,
}

impl Override {
    /// In words, for an exercise that is worth `max_score`.
    pub fn told(&self, max_score: f64) -> String {
        let (points, most) = (plain::points(self.points), plain::points(max_score));
        format!("The instructor gives {points} of {most} points. Reason: {}", self.reason)
    }
}

/// The late penalty of an exercise.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Penalty {
    /// How late the submission is; a day that has begun counts.
    pub days: u32,
    /// The part of the earned points that is taken, from 0 to 100.
    pub percent: f64,
    /// That part in points, rounded down to hundredths.
    pub points: f64,
}

impl Penalty {
    /// In words, which are the same for every exercise of a submission.
    pub fn told(&self) -> String {
        let days = if self.days == 1 { "day" } else { "days" };
        format!(
            "Counted as {} {days} late, which costs {} % of the points earned.",
            self.days,
            plain::points(self.percent)
        )
    }
}

/// What a check earned: all its points or none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckMark {
    /// Its name.
    pub name: String,
    /// In the assignment's points, rounded to hundredths.
    pub score: f64,
    /// What it was worth.
    pub max_score: f64,
}

/// A check as the course and the results know it, on the way to its [`CheckMark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Weighed<'a> {
    /// Its name.
    pub name: &'a str,
    /// Its points in the course.
    pub points: u32,
    /// Whether it holds, with every seed that counts.
    pub holds: bool,
}

/// The results with a hidden seed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Hidden {
    /// Its place in the assignment, from 1. The seed itself stays there.
    pub number: usize,
    /// As in [`Graded::chapters`].
    pub chapters: Vec<ChapterResult>,
}

impl ClassReport {
    /// A report of these submissions, which it puts in order.
    pub fn new(assignment: Option<String>, mut submissions: Vec<Graded>) -> Self {
        submissions.sort_by(|one, other| one.name.cmp(&other.name));
        ClassReport { schema: SCHEMA.to_owned(), assignment, submissions, not_graded: Vec::new() }
    }

    /// Takes the score from a submission, and lists it as not graded for these reasons.
    pub(crate) fn set_aside(&mut self, name: &str, reasons: Vec<String>) {
        let Some(place) = self.submissions.iter().position(|graded| graded.name == name) else { return };
        self.not_graded.push(NotGraded { name: self.submissions.remove(place).name, reasons });
        self.not_graded.sort_by(|one, other| one.name.cmp(&other.name));
    }
}

impl Mark {
    /// Shares what the exercise is worth among its checks, in proportion to their points in the course.
    ///
    /// A share is what the rounded running total grows by, so all of them together are exactly `worth`, and whoever keeps
    /// every promise gets all of it.
    pub fn new(exercise: impl Into<String>, worth: f64, checks: &[Weighed<'_>]) -> Self {
        // An exercise whose checks have no points at all is shared out evenly.
        let all: u64 = checks.iter().map(|check| u64::from(check.points)).sum();
        let weight = |check: &Weighed<'_>| if all == 0 { 1 } else { u64::from(check.points) };
        let whole = checks.iter().map(weight).sum::<u64>().max(1);
        let (worth, mut weighed, mut shared) = (hundredths(worth), 0, 0);
        let checks = checks.iter().map(|check| {
            weighed += weight(check);
            let share = (2 * worth * weighed + whole) / (2 * whole) - shared;
            shared += share;
            let score = if check.holds { points(share) } else { 0.0 };
            CheckMark { name: check.name.to_owned(), score, max_score: points(share) }
        });
        let checks: Vec<CheckMark> = checks.collect();
        let score = sum(checks.iter().map(|check| check.score));
        Mark { exercise: exercise.into(), score, max_score: points(worth), checks, overridden: None, late: None }
    }

    /// What the checks earned together, before any override or penalty.
    pub fn of_checks(&self) -> f64 {
        sum(self.checks.iter().map(|check| check.score))
    }

    /// Whether more than the checks decides about its score.
    pub fn is_adjusted(&self) -> bool {
        self.overridden.is_some() || self.late.is_some()
    }

    fn add_up(&mut self) {
        let mut score = hundredths(self.overridden.as_ref().map_or_else(|| self.of_checks(), |given| given.points));
        if let Some(late) = &mut self.late {
            let taken = score * hundredths(late.percent.min(100.0)) / hundredths(100.0);
            late.points = points(taken);
            score -= taken;
        }
        self.score = points(score);
    }
}

/// Whether that is the result of an exercise whose file was refused.
pub fn is_refused(result: &ExerciseResult) -> bool {
    result.status == ExerciseStatus::NotStarted && result.notes.iter().any(|note| note.starts_with(NOT_GRADED))
}

/// Points as a whole number of hundredths, in which they are added up.
pub fn hundredths(points: f64) -> u64 {
    (points * 100.0).round() as u64
}

fn points(hundredths: u64) -> f64 {
    hundredths as f64 / 100.0
}

/// The sum of points, without the dust that adding fractions leaves.
pub fn sum(of: impl Iterator<Item = f64>) -> f64 {
    points(of.map(hundredths).sum())
}

impl Graded {
    /// Works out the scores again, after a change to checks, overrides or penalties.
    pub(crate) fn add_up(&mut self) {
        self.marks.iter_mut().for_each(Mark::add_up);
        self.score = sum(self.marks.iter().map(|mark| mark.score));
    }

    /// What its own author may see once marks are final: the real points, and the stories of hidden seeds too. No path of
    /// the machine that graded is in it, and no replay token of a hidden seed, because a token names its seed. Nor is what
    /// the code printed with one, which may be every random number that it was given.
    pub fn for_handout(&self) -> Graded {
        fn checks(chapters: &mut [ChapterResult]) -> impl Iterator<Item = &mut CheckResult> {
            chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises).flat_map(|exercise| &mut exercise.checks)
        }
        let mut view = self.clone();
        checks(&mut view.chapters).for_each(|check| check.page = None);
        for check in view.hidden.iter_mut().flat_map(|hidden| checks(&mut hidden.chapters)) {
            (check.page, check.replay, check.printed) = (None, None, String::new());
            let spans = check.counterexample.iter_mut().flat_map(|story| story.diagram.lines.iter_mut().flatten());
            // Without a token there is no replay to point to.
            spans.for_each(|span| span.text = span.text.replace("; the replay shows them all", ""));
        }
        view
    }

    /// What its own author may see while they can still hand in again: the results with the usual seed and the points they
    /// would give, nothing of the hidden seeds, and no path of the machine that graded.
    ///
    /// A check that fails with a hidden seed alone looks here like one that holds, down to the total: a total that is
    /// smaller than the sum of what is shown would give it away.
    pub fn for_learner(&self) -> Graded {
        let mut view = self.for_handout();
        if view.hidden.is_empty() {
            return view;
        }
        view.hidden.clear();
        for mark in &mut view.marks {
            let shown = self.exercises().find(|exercise| exercise.id == mark.exercise);
            let holds =
                |name: &str| shown.is_some_and(|shown| shown.checks.iter().any(|c| c.name == name && c.holds()));
            for check in &mut mark.checks {
                check.score = if holds(&check.name) { check.max_score } else { 0.0 };
            }
        }
        view.add_up();
        view.notes.push(HIDDEN_SEEDS_COUNT.to_owned());
        view
    }

    /// The exercises, in the order of the course.
    pub fn exercises(&self) -> impl Iterator<Item = &ExerciseResult> {
        self.chapters.iter().flat_map(|chapter| &chapter.exercises)
    }

    /// Whether the file of an exercise was refused, so that its code was never looked at.
    pub fn is_refused(&self, exercise: &str) -> bool {
        self.exercises().any(|result| result.id == exercise && is_refused(result))
    }

    /// The mark of an exercise.
    pub fn mark(&self, exercise: &str) -> Option<&Mark> {
        self.marks.iter().find(|mark| mark.exercise == exercise)
    }

    /// The results of a check with the hidden seeds, each with the number of its seed.
    pub fn hidden_results(&self, exercise: &str, check: &str) -> impl Iterator<Item = (usize, &CheckResult)> {
        self.hidden.iter().filter_map(move |hidden| {
            let mut exercises = hidden.chapters.iter().flat_map(|chapter| &chapter.exercises);
            let exercise = exercises.find(|result| result.id == exercise)?;
            Some((hidden.number, exercise.checks.iter().find(|result| result.name == check)?))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formats::fixture;

    fn weighed(points: &[u32]) -> Vec<Weighed<'static>> {
        points.iter().map(|points| Weighed { name: "a_promise", points: *points, holds: true }).collect()
    }

    #[test]
    fn the_points_of_the_checks_are_exactly_those_of_the_exercise() {
        for worth in [0.0, 0.01, 1.0, 7.0, 40.0, 33.33, 100.0] {
            for points in [&[1][..], &[1, 1, 1], &[3, 2, 2, 1, 1, 1, 7], &[0, 0], &[0, 5]] {
                let mark = Mark::new("raft", worth, &weighed(points));
                assert_eq!(hundredths(mark.score), hundredths(worth), "{worth} shared as {points:?}");
                assert_eq!(sum(mark.checks.iter().map(|check| check.max_score)), worth);
            }
        }
    }

    #[test]
    fn a_check_gets_its_share_and_no_points_of_the_course_are_lost_in_rounding() {
        let shares = |mark: Mark| mark.checks.iter().map(|check| check.max_score).collect::<Vec<_>>();
        assert_eq!(shares(Mark::new("raft", 10.0, &weighed(&[1, 1, 1]))), [3.33, 3.34, 3.33]);
        assert_eq!(shares(Mark::new("raft", 6.0, &weighed(&[1, 2, 3]))), [1.0, 2.0, 3.0]);
    }

    #[test]
    fn what_a_learner_sees_does_not_depend_on_hidden_seeds() {
        let unlucky = fixture::submission(fixture::UNLUCKY);
        let view = unlucky.for_learner();
        let mut lucky = Graded { score: view.score, marks: view.marks.clone(), ..unlucky.clone() };
        lucky.hidden.pop();
        assert!(unlucky.score < lucky.score, "the hidden seed costs points");
        assert_eq!(view, lucky.for_learner());
        assert!(view.hidden.is_empty() && view.notes.iter().any(|note| note == HIDDEN_SEEDS_COUNT));
    }

    #[test]
    fn without_hidden_seeds_a_learner_sees_everything_but_our_paths() {
        for graded in fixture::class().submissions.into_iter().filter(|graded| graded.hidden.is_empty()) {
            let (mut view, mut whole) = (graded.for_learner(), graded);
            let pages = |graded: &mut Graded| {
                let exercises = graded.chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises);
                exercises.flat_map(|exercise| &mut exercise.checks).filter_map(|check| check.page.take()).count()
            };
            assert_eq!(pages(&mut view), 0);
            pages(&mut whole);
            assert_eq!(view, whole);
        }
    }

    #[test]
    fn a_check_that_does_not_hold_earns_nothing() {
        let mut checks = weighed(&[2, 3]);
        checks[1].holds = false;
        assert_eq!(Mark::new("raft", 5.0, &checks).score, 2.0);
        assert_eq!(Mark::new("raft", 5.0, &[]).score, 0.0);
    }
}
