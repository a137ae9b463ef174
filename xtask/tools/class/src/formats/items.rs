//! A submission as a list of items that earn points or don't, for tools that know only "tests".
//!
//! An item is a check, or a whole exercise for which no check was run because it does not compile or was not started.
//! So the points of the items always add up to the score, and a list is never empty because a file is missing.
//!
//! An override or a late penalty belongs to no check, and not every tool takes negative points. So in [`scored`] such an
//! exercise has one more item, which carries all its points.

use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus};

use crate::model::{CheckMark, ExtraCredit, Graded, Mark};
use crate::plain;
use crate::stages::{self, Stage};

/// The name of the item that carries the points of an exercise with an override or a late penalty.
pub const MARK: &str = "mark";

/// One item: what such a tool calls a test.
#[derive(Clone, Debug)]
pub struct Item<'a> {
    /// The exercise it belongs to.
    pub exercise: &'a ExerciseResult,
    /// The position of the exercise in the assignment and of the check in the exercise, both from 1.
    pub number: (usize, usize),
    /// The name of the check; `compiles`, `started` or `checked` where an exercise has no verdicts; or [`MARK`].
    pub name: String,
    /// The name in words.
    pub sentence: String,
    /// The check's status; none if the item stands for a whole exercise.
    pub check_status: Option<CheckStatus>,
    /// The name of the check's status, or of the exercise's.
    pub verdict: &'static str,
    /// Whether it holds, with the hidden seeds as well.
    pub holds: bool,
    /// What it earned.
    pub score: f64,
    /// What it is worth.
    pub max_score: f64,
    /// The story as plain lines; empty if all is well.
    pub story: String,
    /// Real time, in milliseconds.
    pub millis: u64,
}

impl Item<'_> {
    /// The title of the item, such as `flaky_rpc: A lost request is retried`.
    pub fn title(&self) -> String {
        format!("{}: {}", plain::line(&self.exercise.id), self.sentence)
    }

    /// The stage of the check, if its exercise has stages.
    pub fn stage(&self) -> Option<Stage<'_>> {
        stages::of_check(self.exercise, &self.name)
    }

    /// The heading of its [stage](Item::stage), as one plain line.
    pub fn heading(&self) -> Option<String> {
        self.stage().map(|stage| plain::line(&stage.heading()))
    }

    /// A text about the item, below the heading of its stage.
    pub fn with_heading(&self, text: &str) -> String {
        self.heading().map_or_else(|| text.to_owned(), |heading| format!("{heading}\n\n{text}").trim_end().to_owned())
    }
}

/// The [`items`] of a submission, those of each exercise in the order of its stages.
pub fn by_stage(graded: &Graded) -> Vec<Item<'_>> {
    let mut items = items(graded);
    items.sort_by_key(|item| (item.number.0, stages::order(item.exercise, &item.name)));
    items
}

/// The items of a submission, in the order of the course, for tools that don't add up their points.
pub fn items(graded: &Graded) -> Vec<Item<'_>> {
    let of = |(at, exercise)| of_exercise(graded, at + 1, exercise);
    graded.exercises().enumerate().flat_map(of).collect()
}

/// The items of a submission, with points that add up to its final mark.
pub fn scored(graded: &Graded) -> Vec<Item<'_>> {
    let of = |(at, exercise): (usize, _)| {
        let mut items = of_exercise(graded, at + 1, exercise);
        if let Some(mark) = graded.mark(&exercise.id).filter(|mark| mark.is_adjusted()) {
            items.iter_mut().for_each(|item| (item.score, item.max_score) = (0.0, 0.0));
            items.push(of_mark(exercise, (at + 1, items.len() + 1), mark));
        }
        items
    };
    graded.exercises().enumerate().flat_map(of).collect()
}

fn of_mark<'a>(exercise: &'a ExerciseResult, number: (usize, usize), mark: &Mark) -> Item<'a> {
    let earned = match &mark.overridden {
        Some(given) => given.describe(mark.max_score),
        None => format!("The checks give {} points.", plain::points(mark.points_of_checks())),
    };
    let changes =
        [Some(earned), mark.extra_credit.as_ref().map(ExtraCredit::describe), mark.late.map(|late| late.describe())];
    let story: Vec<String> = changes.into_iter().flatten().collect();
    Item {
        exercise,
        number,
        name: MARK.to_owned(),
        sentence: "The points of this exercise".to_owned(),
        check_status: None,
        verdict: "adjusted",
        holds: mark.score >= mark.max_score,
        score: mark.score,
        max_score: mark.max_score,
        story: plain::lines(&story.join("\n")),
        millis: 0,
    }
}

fn of_exercise<'a>(graded: &Graded, index: usize, exercise: &'a ExerciseResult) -> Vec<Item<'a>> {
    let mark = graded.mark(&exercise.id);
    if exercise.checks.is_empty() {
        return vec![unchecked(exercise, index, mark)];
    }
    let worth = |name: &str| mark.and_then(|mark| mark.checks.iter().find(|check| check.name == name));
    let item = |(at, check): (usize, &'a CheckResult)| {
        let holds = check.holds() && graded.hidden_results(&exercise.id, &check.name).all(|(_, hidden)| hidden.holds());
        of_check(exercise, (index, at + 1), check, worth(&check.name), holds)
    };
    exercise.checks.iter().enumerate().map(item).collect()
}

fn of_check<'a>(
    exercise: &'a ExerciseResult,
    number: (usize, usize),
    check: &CheckResult,
    mark: Option<&CheckMark>,
    holds: bool,
) -> Item<'a> {
    Item {
        exercise,
        number,
        name: plain::line(&check.name),
        sentence: plain::line(&check.title()),
        check_status: Some(check.status),
        verdict: check.status.as_str(),
        holds,
        score: mark.map_or(0.0, |mark| mark.score),
        max_score: mark.map_or(0.0, |mark| mark.max_score),
        story: if check.holds() { String::new() } else { plain::story(check) },
        millis: check.millis,
    }
}

/// The one item of an exercise that no check was run for.
fn unchecked<'a>(exercise: &'a ExerciseResult, index: usize, mark: Option<&Mark>) -> Item<'a> {
    let (name, sentence, story) = match exercise.status {
        ExerciseStatus::DoesNotCompile => ("compiles", "It compiles", "It does not compile."),
        ExerciseStatus::NotStarted => ("started", "It was started", "It was not started."),
        ExerciseStatus::Passed | ExerciseStatus::Failed => ("checked", "Its checks were run", "No check was run."),
    };
    let notes = plain::lines(&Vec::from_iter(exercise.notes.iter().map(|note| note.text.as_str())).join("\n"));
    let compiler = plain::lines(&exercise.compiler);
    let parts = [story, &notes, &compiler].map(str::trim_end);
    let story = parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n");
    Item {
        exercise,
        number: (index, 1),
        name: name.to_owned(),
        sentence: sentence.to_owned(),
        check_status: None,
        verdict: exercise.status.as_str(),
        holds: false,
        score: mark.map_or(0.0, |mark| mark.score),
        max_score: mark.map_or(0.0, |mark| mark.max_score),
        story: plain::cut(&story, plain::STORY_BYTES),
        millis: 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formats::fixture;
    use crate::model::sum;

    #[test]
    fn the_points_of_the_items_are_the_score() {
        for graded in fixture::class().submissions.iter().flat_map(|graded| [graded.clone(), graded.for_learner()]) {
            let items = scored(&graded);
            assert_eq!(sum(items.iter().map(|item| item.score)), graded.score, "{}", graded.name);
            assert_eq!(sum(items.iter().map(|item| item.max_score)), graded.max_score, "{}", graded.name);
        }
    }

    #[test]
    fn an_item_holds_only_if_it_holds_with_every_seed() {
        let graded = fixture::submission(fixture::UNLUCKY);
        let view = graded.for_learner();
        let broken =
            |items: Vec<Item<'_>>| items.iter().filter(|item| !item.holds).map(Item::title).collect::<Vec<_>>();
        assert_eq!(broken(items(&view)), ["raft: Committed entries stay"]);
        let all = ["flaky_rpc: A charge is applied exactly once", "raft: Committed entries stay"];
        assert_eq!(broken(items(&graded)), all);
    }
}
