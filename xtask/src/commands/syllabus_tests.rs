//! A learner follows a syllabus, with results as `check` makes them.

use course::progress::{Progress, Sources};
use course::samples::staged_course;
use course::syllabus::choice::{ChosenSyllabus, OWN, PRESET};
use course::syllabus::*;
use course::{Context, Course};
use course::{Staged, target};
use report::{ChapterResult, CheckResult, CheckStatus, ExerciseStatus, Summary};
use supervise::Outcome;
use supervise::grade::result_with_checks;
use system::Paint;
use testkit::Scratch;

/// A course whose syllabus `term` has stage 1 of `first`, then `second`, and then stage 2 of `first`.
fn term() -> (Scratch, Context) {
    let scratch = Scratch::new("syllabus");
    for (week, exercise) in [(1, "'first', up_to = 1"), (2, "'second'"), (3, "'first', up_to = 'again '")] {
        let text = format!("title = 'Week {week}: Work'\nexercise = [{{ id = {exercise} }}]");
        scratch.write(format!("docs/syllabuses/term/week-0{week}.toml"), text);
    }
    scratch.write("docs/syllabuses/term.md", "# A term\n");
    let context = Context { root: scratch.0.clone(), course: staged_course(), paint: Paint::plain() };
    (scratch, context)
}

fn choice(name: Option<&str>, week: Option<u32>) -> ChosenSyllabus {
    ChosenSyllabus { name: name.map(str::to_owned), week }
}

fn follow(context: &Context, week: Option<u32>) -> Followed<'_> {
    Followed::of(context, &choice(Some("term"), week)).unwrap().unwrap()
}

/// Checks a target as `check` does, with code for which every promise holds. Returns the number of checks that ran.
fn pass<'c>(context: &'c Context, followed: &Followed<'c>, progress: &mut Progress, asked: &str) -> usize {
    let targets = [asked.to_owned()];
    let mut selection = target::select(&context.course, &targets).unwrap();
    followed.limit(&mut selection, &targets, progress);
    let wanted = &selection.chapters[0].exercises[0];
    let checks = wanted.checks.iter().map(|name| CheckResult::new(*name, CheckStatus::Holds, "")).collect();
    let exercises = vec![result_with_checks(wanted, "", true, Outcome { checks, ..Outcome::default() })];
    let chapter = ChapterResult { id: "ch01".to_owned(), title: String::new(), passed: false, exercises };
    let summary = followed.for_record(&selection, &Summary::new(vec![chapter], 2), progress);
    progress.take(&context.course, &Sources::default(), &Sources::default(), &summary, 1);
    wanted.checks.len()
}

fn next<'c>(followed: &Followed<'c>, progress: &Progress) -> Option<String> {
    let exercise = followed.next(progress)?.task.exercise;
    Some(followed.current_stage(exercise, progress).map_or(exercise.id.clone(), Staged::target))
}

#[test]
fn an_exercise_over_two_weeks_is_checked_only_as_far_as_the_week_that_is_reached() {
    let (_scratch, context) = term();
    let followed = follow(&context, None);
    let mut progress = Progress::default();
    assert_eq!(next(&followed, &progress).unwrap(), "first/once");
    for _ in 0..2 {
        assert_eq!(pass(&context, &followed, &mut progress, "first"), 1);
        assert_eq!(next(&followed, &progress).unwrap(), "second");
    }
    pass(&context, &followed, &mut progress, "second");
    assert_eq!(next(&followed, &progress).unwrap(), "first/again");
    assert_eq!(followed.stage_counts(&progress), (2, 3));
    assert_eq!(pass(&context, &followed, &mut progress, "first"), 3);
    assert_eq!(next(&followed, &progress), None);
}

#[test]
fn a_part_earns_its_points_but_is_no_pass_of_the_exercise() {
    let (_scratch, context) = term();
    let mut progress = Progress::default();
    pass(&context, &follow(&context, None), &mut progress, "first");
    let last = progress.entry("first").last.unwrap();
    assert_eq!((last.status, last.points.earned, last.points.possible), (ExerciseStatus::Failed, 1, 7));
}

#[test]
fn a_later_stage_is_checked_if_it_is_named_and_then_keeps_its_points() {
    let (_scratch, context) = term();
    let followed = follow(&context, None);
    let mut progress = Progress::default();
    assert_eq!(pass(&context, &followed, &mut progress, "first/stop"), 4);
    assert_eq!(pass(&context, &followed, &mut progress, "first"), 4);
    assert!(progress.passed("first"));
}

#[test]
fn the_week_that_is_named_comes_first_and_the_earlier_ones_last() {
    let (_scratch, context) = term();
    let followed = follow(&context, Some(2));
    let weeks: Vec<u32> = followed.positions().iter().map(|position| position.week.number).collect();
    assert_eq!(weeks, [2, 3, 1]);
    let mut progress = Progress::default();
    pass(&context, &followed, &mut progress, "second");
    assert_eq!(next(&followed, &progress).unwrap(), "first/once", "week 3 builds on the stage of week 1");
}

#[test]
fn the_learners_choice_counts_before_the_preset_and_choosing_the_preset_brings_its_week_back() {
    let (scratch, context) = term();
    let state = || Followed::load(&context).unwrap().map(|it| (it.first_week, it.is_preset));
    assert_eq!(state(), None);
    scratch.write(PRESET, choice(Some("term"), Some(3)).to_text());
    assert_eq!(state(), Some((Some(3), true)));
    for (own, expected) in [
        (choice(None, None), None),
        (choice(Some("term"), Some(2)), Some((Some(2), false))),
        (choice(Some("term"), None), Some((Some(3), true))),
    ] {
        own.keep(&context.root).unwrap();
        assert_eq!(state(), expected, "{own:?}");
    }
}

#[test]
fn a_choice_that_cannot_be_followed_is_a_note_with_the_reason() {
    for (file, text, reason) in [
        (OWN, "name = 'gone'", "There is no syllabus `gone`.\n\nThere are: term."),
        (OWN, "name = '../syllabuses/term'", "There is no syllabus"),
        (OWN, "name = 'term'\nweek = 4", "`term` has no week 4.\n\nIt has: 1, 2, 3."),
        (OWN, "nam = 'term'", ".faultlines/syllabus.toml can't be used: line 1"),
        ("docs/syllabuses/term/week-02.toml", "exercise = [{ id = 'secnod' }]", "Did you mean second?"),
        ("docs/syllabuses/term/guide.toml", "after.frist = 'Why.'", "term/guide.toml can't be used"),
        ("docs/syllabuses/term/guide.toml", "reading.first = ['gone']", "lessons/src has no page `gone`"),
    ] {
        let (scratch, context) = term();
        scratch.write("lessons/src/processes.md", "");
        scratch.write(OWN, "name = 'term'");
        scratch.write(file, text);
        let (followed, note) = Followed::or_note(&context);
        let note = note.unwrap();
        assert!(followed.is_none() && note.contains(reason) && note.contains("syllabus --drop"), "{note}");
    }
}

#[test]
fn a_learner_who_has_passed_a_chapter_the_other_way_is_not_led_back_to_its_route() {
    let (scratch, mut context) = term();
    scratch.write("docs/syllabuses/way/week-01.toml", "exercise = [{ id = 'first' }]");
    context.course.chapters[0].exercises[0].further = true;
    let is_led_to_it = |context: &Context| {
        let followed = Followed::of(context, &choice(Some("way"), None)).unwrap().unwrap();
        let mut progress = Progress::default();
        assert!(followed.next(&progress).is_some());
        pass(context, &followed, &mut progress, "second");
        let (passed, all) = followed.stage_counts(&progress);
        [followed.next(&progress).is_some(), !followed.syllabus.weeks[0].is_done(&progress), passed < all]
    };
    assert_eq!(is_led_to_it(&context), [true; 3], "a class does what its syllabus sets");
    context.course.chapters[0].route = vec!["first".to_owned()];
    assert_eq!(is_led_to_it(&context), [false; 3]);
}

#[test]
fn a_syllabus_that_stops_before_the_last_stage_gets_no_warning_and_passes_no_chapter() {
    let (_scratch, context) = term();
    let syllabus = Syllabus::load(&context, "term").unwrap();
    let mut course = context.course.clone();
    assert_eq!((syllabus.warning(&course, "FILE"), syllabus.chapters_passed(&course)), (None, 0));
    course.chapters[0].exercises[0].further = true;
    assert_eq!(syllabus.chapters_passed(&course), 1);
}

#[test]
fn the_syllabus_alone_follows_the_route_of_the_course() {
    let mut context = Context::load().unwrap();
    context.course = Course::without_choice(&context.root).unwrap();
    let alone = Syllabus::load(&context, "alone").unwrap();
    assert!(alone.tasks().all(|task| task.chapter.requires(task.exercise) || task.exercise.warm_up));
    assert!(context.course.chapters.iter().flat_map(|chapter| &chapter.route).all(|id| alone.completes(id)));
}
