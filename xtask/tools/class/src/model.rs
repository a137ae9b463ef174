//! The result of a class, `faultlines/grade/v1`. The table, the JSON and every file for another tool are made from it, so
//! they can't disagree about a score.

use report::{ChapterResult, CheckResult, ExerciseResult};
use serde::{Deserialize, Serialize};

pub use crate::assignment::UpTo;
use crate::assignment::Visibility;
use crate::doubt::Doubt;
use crate::plain;

pub use crate::adjustments::{ExtraCredit, Override, Penalty};

pub use gradebook::Platform;

pub use gradebook::plain::hundredths;

/// The name and version of the format.
pub const SCHEMA: &str = "faultlines/grade/v1";

/// What a learner is told where hidden seeds count.
pub const HIDDEN_SEEDS_COUNT: &str = "These are the results with the usual schedules. For the grade, each check has to hold with \
     other schedules as well, which are not shown here.";

/// What stands in place of the story of a hidden seed.
const STORY_IS_HIDDEN: &str = "Your instructor can show you the run in which this happened.";

/// The prefix of the reason, in the note of an exercise that was not graded.
pub const NOT_GRADED: &str = "not graded: ";

/// A class, graded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ClassReport {
    /// [`SCHEMA`].
    pub schema: String,
    /// The title of the assignment, if it has one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<String>,
    /// The graded submissions, in the order of their names.
    pub submissions: Vec<Graded>,
    /// The submissions that have no score because some part could not be graded, in the order of their names.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub not_graded: Vec<NotGraded>,
}

/// A submission without a score. The machine had trouble, no file of it could be read, or its score is in [doubt](crate::doubt).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotGraded {
    /// The name of its folder or archive, without the extension.
    pub name: String,
    /// What could not be graded and why, one sentence each. Empty if the run ended before it got there.
    pub reasons: Vec<String>,
}

impl NotGraded {
    /// The reasons as one text, or that the run did not get that far.
    pub fn describe(&self) -> String {
        if self.reasons.is_empty() { "the run ended before it was graded".to_owned() } else { self.reasons.join("; ") }
    }
}

/// How well the learner's code was isolated from the judge. A greater value is worse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Trust {
    /// The code ran in jailed processes of its own.
    Isolated,
    /// The code was jailed, but some exercise ran in the same process as the judge.
    InProcess,
    /// The code ran in processes of its own that could do whatever the user may do.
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

/// What a platform's export says about a submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The platform that made the export.
    pub platform: Platform,
    /// Who handed it in: one student, or all members of a group. Never empty.
    pub students: Vec<Student>,
    /// Whether the platform calls it late. None if the export does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<bool>,
    /// When it was handed in, as RFC 3339 writes it: `2026-11-22T10:11:12-08:00`. None if the export does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handed_in: Option<String>,
    /// The time in the latest tag of Classroom 50, written like `handed_in`, which there is the date of a commit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tagged: Option<String>,
    /// The platform's deadline for it without any extension, written in the same way. None if the platform does not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due: Option<String>,
    /// The end of an extension that was given on the platform, written in the same way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extended_to: Option<String>,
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
    /// The name as the export writes it, in Unicode's form NFC. Two students may have the same name.
    pub name: String,
    /// The student's id in the platform's grade book: a number, or a user name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The student's email address, if the export has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
}

/// A submission, graded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Graded {
    /// The name of its folder or archive, without the extension.
    pub name: String,
    /// What the platform says about the submission, if it comes from a platform's export.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<Origin>,
    /// Its final mark: the sum of its [`Mark`]s, so with overrides and late penalty.
    pub score: f64,
    /// What it could have earned.
    pub max_score: f64,
    /// How far the score can be trusted.
    pub trust: Trust,
    /// The results of the assigned exercises with the usual seed, shaped as in `faultlines/check/v1`.
    pub chapters: Vec<ChapterResult>,
    /// What each exercise was worth here and what it earned, hidden seeds included.
    pub marks: Vec<Mark>,
    /// The results with the hidden seeds, in their order in the assignment. The learner must not see them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hidden: Vec<Hidden>,
    /// What was noticed about the submission as a whole: files that were ignored, links that were refused.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The exercises whose file was refused, or whose code has used up its time. The JSON says so only in their notes.
    #[serde(skip)]
    pub ungraded_exercises: Vec<String>,
    /// What its evidence leaves open. The JSON has their causes among the notes.
    #[serde(skip)]
    pub doubts: Vec<Doubt>,
}

/// What an exercise earned.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Mark {
    /// The id of the exercise.
    pub exercise: String,
    /// The last stage that counts, if only a part of the exercise was set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub up_to: Option<UpTo>,
    /// The score in the assignment's points, rounded to hundredths. It is the points of the override, or else of the
    /// checks, plus extra credit, minus the late penalty.
    pub score: f64,
    /// What it was worth.
    pub max_score: f64,
    /// What each of its checks earned, in the order of the course, even if nothing compiled. Their points add up to
    /// those of the exercise, to the hundredth, unless it [is adjusted](Mark::is_adjusted).
    pub checks: Vec<CheckMark>,
    /// What the instructor gives in place of the points of the checks.
    #[serde(default, rename = "override", skip_serializing_if = "Option::is_none")]
    pub overridden: Option<Override>,
    /// What the instructor adds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub extra_credit: Option<ExtraCredit>,
    /// What it lost by being late.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<Penalty>,
}

/// What was set of an exercise: `raft`, or `raft, up to stage 1: Elect`.
pub fn label(exercise: &str, up_to: Option<&UpTo>) -> String {
    up_to.map_or_else(|| exercise.to_owned(), |stage| format!("{exercise}, {}", stage.describe()))
}

/// What a check earned: all its points or none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckMark {
    /// The name of the check.
    pub name: String,
    /// The score in the assignment's points, rounded to hundredths.
    pub score: f64,
    /// What it was worth.
    pub max_score: f64,
}

/// A check's points in the course and its result, from which its [`CheckMark`] is computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WeightedCheck<'a> {
    /// The name of the check.
    pub name: &'a str,
    /// Its points in the course.
    pub points: u32,
    /// Whether it holds, with every seed that counts.
    pub holds: bool,
}

/// The results with a hidden seed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Hidden {
    /// The position of the seed in the assignment, from 1. The seed itself is only in the assignment.
    pub number: usize,
    /// The results, as in [`Graded::chapters`].
    pub chapters: Vec<ChapterResult>,
}

impl ClassReport {
    /// A report of these submissions, sorted by name.
    pub fn new(assignment: Option<String>, mut submissions: Vec<Graded>) -> Self {
        submissions.sort_by(|one, other| one.name.cmp(&other.name));
        ClassReport { schema: SCHEMA.to_owned(), assignment, submissions, not_graded: Vec::new() }
    }

    /// See [`Graded::describe_parts`]. All submissions have the same parts.
    pub fn describe_parts(&self) -> Option<String> {
        self.submissions.first()?.describe_parts()
    }

    /// Removes the score of a submission, and lists it as not graded for these reasons.
    pub(crate) fn mark_not_graded(&mut self, name: &str, reasons: Vec<String>) {
        let Some(index) = self.index_of(name) else { return };
        let before = self.not_graded.partition_point(|one| one.name.as_str() < name);
        self.not_graded.insert(before, NotGraded { name: self.submissions.remove(index).name, reasons });
    }

    /// The index of a graded submission.
    pub(crate) fn index_of(&self, name: &str) -> Option<usize> {
        self.submissions.binary_search_by(|graded| graded.name.as_str().cmp(name)).ok()
    }
}

impl Mark {
    /// Shares what the exercise is worth among its checks, in proportion to their points in the course.
    ///
    /// A share is the amount by which the rounded running total grows. So the shares add up to exactly `worth`, and a
    /// student who keeps every promise gets all of it.
    pub fn new(exercise: impl Into<String>, worth: f64, checks: &[WeightedCheck<'_>]) -> Self {
        // An exercise whose checks have no points at all is shared out evenly.
        let all: u64 = checks.iter().map(|check| u64::from(check.points)).sum();
        let weight = |check: &WeightedCheck<'_>| if all == 0 { 1 } else { u64::from(check.points) };
        let whole = checks.iter().map(weight).sum::<u64>().max(1);
        let worth = hundredths(worth);
        let mut weighted = 0;
        let mut shared = 0;
        let checks = checks.iter().map(|check| {
            weighted += weight(check);
            let share = (2 * worth * weighted + whole) / (2 * whole) - shared;
            shared += share;
            let score = if check.holds { points(share) } else { 0.0 };
            CheckMark { name: check.name.to_owned(), score, max_score: points(share) }
        });
        let checks: Vec<CheckMark> = checks.collect();
        let score = sum(checks.iter().map(|check| check.score));
        let exercise = exercise.into();
        let max_score = points(worth);
        Mark { exercise, up_to: None, score, max_score, checks, overridden: None, extra_credit: None, late: None }
    }

    /// See [`label`].
    pub fn label(&self) -> String {
        label(&self.exercise, self.up_to.as_ref())
    }

    /// What the checks earned together, before any override or penalty.
    pub fn points_of_checks(&self) -> f64 {
        sum(self.checks.iter().map(|check| check.score))
    }

    /// Whether an override, extra credit or a late penalty applies to its score.
    pub fn is_adjusted(&self) -> bool {
        self.overridden.is_some() || self.extra_credit.is_some() || self.late.is_some()
    }

    fn recompute_score(&mut self) {
        let mut score =
            hundredths(self.overridden.as_ref().map_or_else(|| self.points_of_checks(), |given| given.points));
        score += self.extra_credit.as_ref().map_or(0, |extra| hundredths(extra.points));
        if let Some(late) = &mut self.late {
            let taken = score * hundredths(late.percent.min(100.0)) / hundredths(100.0);
            late.points = points(taken);
            score -= taken;
        }
        self.score = points(score);
    }
}

fn points(hundredths: u64) -> f64 {
    hundredths as f64 / 100.0
}

/// The sum of points, without floating-point rounding errors.
pub fn sum(of: impl Iterator<Item = f64>) -> f64 {
    points(of.map(hundredths).sum())
}

impl Graded {
    /// Computes the scores again, after a change to checks, overrides or penalties.
    pub(crate) fn recompute_score(&mut self) {
        self.marks.iter_mut().for_each(Mark::recompute_score);
        self.score = sum(self.marks.iter().map(|mark| mark.score));
    }

    /// The score if the late penalty were this.
    pub(crate) fn score_with_penalty(&self, percent: f64) -> f64 {
        sum(self.marks.iter().map(|mark| {
            let mut mark = Mark { late: Some(Penalty { percent, ..Penalty::default() }), ..mark.clone() };
            mark.recompute_score();
            mark.score
        }))
    }

    /// What the student may see once marks are final: the real points, and no path of the grading machine.
    ///
    /// A story shows the schedule of its seed, and the code can put its random numbers into any message. So the stories of
    /// hidden seeds are left out, unless `hidden` lets students see them. Even then they have no replay token, which
    /// contains the seed, and nothing that the code printed.
    pub fn for_handout(&self, hidden: Visibility) -> Graded {
        fn checks(chapters: &mut [ChapterResult]) -> impl Iterator<Item = &mut CheckResult> {
            chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises).flat_map(|exercise| &mut exercise.checks)
        }
        let mut view = self.clone();
        checks(&mut view.chapters).for_each(|check| check.page = None);
        for check in view.hidden.iter_mut().flat_map(|hidden| checks(&mut hidden.chapters)) {
            if hidden == Visibility::Hidden {
                let message = if check.holds() { "" } else { STORY_IS_HIDDEN };
                *check =
                    CheckResult { title: check.title.take(), ..CheckResult::new(&check.name, check.status, message) };
                continue;
            }
            (check.page, check.replay, check.printed) = (None, None, String::new());
            let spans = check.counterexample.iter_mut().flat_map(|story| story.diagram.lines.iter_mut().flatten());
            // Without a token there is no replay to point to.
            spans.for_each(|span| span.text = span.text.replace("; the replay shows them all", ""));
        }
        view
    }

    /// What the student may see while they can still hand in again: the results with the usual seed and the points they
    /// would give. It has nothing about the hidden seeds, and no path of the grading machine.
    ///
    /// A check that fails only with a hidden seed looks here like one that holds, even in the total. A total below the
    /// sum of the visible points would reveal the failure.
    pub fn for_learner(&self) -> Graded {
        let mut view = self.for_handout(Visibility::Hidden);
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
        view.recompute_score();
        view.notes.push(HIDDEN_SEEDS_COUNT.to_owned());
        view
    }

    /// The exercises, in the order of the course.
    pub fn exercises(&self) -> impl Iterator<Item = &ExerciseResult> {
        self.chapters.iter().flat_map(|chapter| &chapter.exercises)
    }

    /// Whether an exercise is one of the [`Graded::ungraded_exercises`].
    pub fn is_ungraded(&self, exercise: &str) -> bool {
        self.ungraded_exercises.iter().any(|id| id == exercise)
    }

    /// The mark of an exercise.
    pub fn mark(&self, exercise: &str) -> Option<&Mark> {
        self.marks.iter().find(|mark| mark.exercise == exercise)
    }

    /// The last stage that counts of an exercise, if only a part of it was set.
    pub fn up_to(&self, exercise: &str) -> Option<&UpTo> {
        self.mark(exercise)?.up_to.as_ref()
    }

    /// The exercises of which only a part was set, each as its [`label`]; none if all were set as a whole.
    pub fn parts(&self) -> Option<String> {
        let parts: Vec<String> = self.marks.iter().filter(|mark| mark.up_to.is_some()).map(Mark::label).collect();
        (!parts.is_empty()).then(|| plain::line(&parts.join("; ")))
    }

    /// The [parts](Graded::parts) in a sentence.
    pub fn describe_parts(&self) -> Option<String> {
        self.parts().map(|parts| format!("Only a part counts: {parts}."))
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

    fn weighted(points: &[u32]) -> Vec<WeightedCheck<'static>> {
        points.iter().map(|points| WeightedCheck { name: "a_promise", points: *points, holds: true }).collect()
    }

    #[test]
    fn the_points_of_the_checks_are_exactly_those_of_the_exercise() {
        for worth in [0.0, 0.01, 1.0, 7.0, 40.0, 33.33, 100.0] {
            for points in [&[1][..], &[1, 1, 1], &[3, 2, 2, 1, 1, 1, 7], &[0, 0], &[0, 5]] {
                let mark = Mark::new("raft", worth, &weighted(points));
                assert_eq!(hundredths(mark.score), hundredths(worth), "{worth} shared as {points:?}");
                assert_eq!(sum(mark.checks.iter().map(|check| check.max_score)), worth);
            }
        }
    }

    #[test]
    fn a_check_gets_its_share_and_no_points_of_the_course_are_lost_in_rounding() {
        let shares = |mark: Mark| mark.checks.iter().map(|check| check.max_score).collect::<Vec<_>>();
        assert_eq!(shares(Mark::new("raft", 10.0, &weighted(&[1, 1, 1]))), [3.33, 3.34, 3.33]);
        assert_eq!(shares(Mark::new("raft", 6.0, &weighted(&[1, 2, 3]))), [1.0, 2.0, 3.0]);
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
            let mut view = graded.for_learner();
            let mut whole = graded;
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
        let mut checks = weighted(&[2, 3]);
        checks[1].holds = false;
        assert_eq!(Mark::new("raft", 5.0, &checks).score, 2.0);
        assert_eq!(Mark::new("raft", 5.0, &[]).score, 0.0);
    }
}
