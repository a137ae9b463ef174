//! Small courses and results, for the unit tests of this crate and of those that use it. A feature for them would make
//! cargo compile all of those crates a second time.

use report::{ChapterResult, CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Points, Summary};

use crate::progress::{Progress, Sources};
use crate::{Course, Exercise};

pub fn course() -> Course {
    let text = r#"
        title = "T"
        budget = { schedule_ms = 1, exercise_ms = 1, memory_mib = 1, output_kib = 1, grade_s = 1 }
        [[chapter]]
        id = "ch01"
        title = "One"
        dir = "ch01-one"
        [[chapter.exercise]]
        id = "first"
        title = "First"
        hints = ["a", "b", "c"]
        checks = [{ name = "p", points = 2 }, { name = "q", points = 1 }]
        [[chapter.exercise]]
        id = "second"
        title = "Second"
        hints = ["a", "b", "c"]
        checks = [{ name = "r", points = 1 }]
        [[chapter]]
        id = "ch02"
        title = "Two"
        dir = "ch02-two"
    "#;
    toml::from_str(text).expect("the course of the tests is well formed")
}

pub fn summary(exercise: &str, checks: &[(&str, CheckStatus)]) -> Summary {
    let checks: Vec<CheckResult> = checks.iter().map(|(name, status)| CheckResult::new(*name, *status, "")).collect();
    let result = ExerciseResult {
        id: exercise.to_owned(),
        title: String::new(),
        status: ExerciseStatus::of(&checks),
        points: Points { earned: 1, possible: 3 },
        checks,
        stages: Vec::new(),
        compiler: String::new(),
        is_unreadable: false,
        notes: Vec::new(),
    };
    let chapter = ChapterResult { id: "ch01".to_owned(), title: String::new(), passed: false, exercises: vec![result] };
    Summary::new(vec![chapter], 2)
}

/// The course, with three stages in its first exercise.
pub fn staged_course() -> Course {
    let mut course = course();
    course.chapters[0].exercises[0] = staged();
    course
}

pub(crate) fn after(mut progress: Progress, mut summary: Summary) -> Progress {
    summary.chapters[0].exercises[0].points = Points { earned: 2, possible: 7 };
    progress.take(&staged_course(), &Sources::default(), &Sources::default(), &summary, 1);
    progress
}

/// The progress after a check of [`staged_course`] that has not reached the third stage.
pub fn stopped_at_the_second_stage(progress: Progress) -> Progress {
    use CheckStatus::{Holds, Violated};
    after(progress, summary("first", &[("it_is_retried", Violated), ("it_is_sent", Holds), ("it_is_paid_once", Holds)]))
}

pub const BOTH: [(&str, CheckStatus); 2] = [("p", CheckStatus::Holds), ("q", CheckStatus::Holds)];

/// What [`Sources::default`] is recorded as.
pub fn empty_sources() -> Sources {
    Sources(["first", "second"].map(|id| (id.to_owned(), String::new())).into())
}

pub(crate) const STAGED: &str = r#"
        id = "first"
        title = "First"
        checks = [
          { name = "it_is_retried", points = 2, stage = "again" },
          { name = "it_is_sent", points = 1, stage = "once" },
          { name = "it_ends", points = 3, stage = "stop" },
          { name = "it_is_paid_once", points = 1, stage = "again" },
        ]
        stage = [
          { name = "once", title = "Ask once", hints = ["send it"] },
          { name = "again", title = "Ask again", hints = ["a loop", "a timeout"] },
          { name = "stop", title = "Stop", hints = ["a deadline"] },
        ]
    "#;

/// An exercise with three stages, whose checks are listed in another order.
pub fn staged() -> Exercise {
    toml::from_str(STAGED).unwrap()
}

pub const SOURCE: &str = "\
/// The most calls.
pub const MAX_CALLS: u64 = 1_200;

/// A client.
///
/// # Stage 1: Ask once
///
/// - Send it.
///
/// # Stage 2: Ask again
///
/// - Send it again, in each of [`MAX_CALLS`] calls,
///   under its [`Policy`].
///
/// # Stage 3: Stop
///
/// Stop.
///
/// # Fine print
///
/// 1. **Keys.** Any length
///    will do.
/// 2. **The deadline.** It is exact.
pub trait Client {
    /// # Errors
    fn call();
}

/// Not a part of the fine print.
pub struct Policy;
";

/// A course of one chapter, which needs `first` and not `second`.
pub const COURSE: &str = r#"
        title = "A small course"
        budget = { schedule_ms = 1, exercise_ms = 1, memory_mib = 1, output_kib = 1, grade_s = 1 }
        [[chapter]]
        id = "ch01"
        title = "One"
        dir = "ch01-one"
        exercise = [
          { id = "first", title = "1", hints = ["a", "b", "c"], checks = [{ name = "a", points = 1 }] },
          { id = "second", title = "2", hints = ["a", "b", "c"], checks = [{ name = "a", points = 1 }], further = true },
        ]
    "#;

/// The choice that turns [`COURSE`] round.
pub const SWAPPED: &str = "required = [\"second\"]\noptional = [\"first\"]\n";

/// Whether the chapter passes with `first` alone, and with `second` alone.
pub fn passes(course: &Course) -> [bool; 2] {
    ["first", "second"].map(|solved| course.chapters[0].passes(|id| id == solved))
}

/// A question with two choices.
pub const QUESTION: &str = "text = 'Did `a` cause b?'\nchoice = [\n  { text = 'It did.', why = 'A count proves nothing.' },\n  \
                                { text = 'It may have.', why = 'Both runs exist.', right = true },\n]\n";
