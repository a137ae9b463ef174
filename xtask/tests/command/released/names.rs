//! What scripts and assignments name: exercises, stages, checks, points and the last line of `check`.

use std::collections::BTreeSet;

use course::Course;
use testkit::recorded;

use crate::checkout::Checkout;

#[test]
fn exercises_keep_their_places_checks_and_points_and_none_becomes_required() {
    let course = Course::without_choice(testkit::root()).expect("our own course is well-formed");
    for file in recorded::all("names", "exercises.txt") {
        let text = recorded::text(&file);
        let mut required = BTreeSet::new();
        for line in text.lines() {
            let words: Vec<&str> = line.split(' ').collect();
            let [id, chapter_id, dir, need, points, ref checks @ ..] = words[..] else { panic!("too short: {line}") };
            let (chapter, exercise) = course.exercise(id).unwrap_or_else(|| panic!("the exercise `{id}` is gone"));
            assert_eq!([&chapter.id, &chapter.dir], [chapter_id, dir], "the chapter of `{id}`");
            let worth: u32 = exercise.checks.iter().map(|check| check.points).sum();
            assert_eq!(worth.to_string(), points, "the points of `{id}`");
            let names = exercise.checks.iter().map(|check| check.name.as_str());
            assert_eq!(names.filter(|name| checks.contains(name)).collect::<Vec<_>>(), checks, "the checks of `{id}`");
            required.extend((need == "required").then_some(id));
        }
        for chapter in &course.chapters {
            let passes = chapter.passes(|id| required.contains(id));
            assert!(passes, "{} requires more than it did; a new exercise needs `further = true`", chapter.id);
        }
    }
}

#[test]
fn stages_keep_their_names_and_numbers_and_no_check_moves_to_an_earlier_one() {
    let course = Course::without_choice(testkit::root()).expect("our own course is well-formed");
    for file in recorded::all("names", "stages.txt") {
        for line in recorded::text(&file).lines() {
            let words: Vec<&str> = line.split(' ').collect();
            let [id, number, name, ref checks @ ..] = words[..] else { panic!("too short: {line}") };
            let (_, exercise) = course.exercise(id).unwrap_or_else(|| panic!("the exercise `{id}` is gone"));
            let stage = exercise.stage(name).unwrap_or_else(|| panic!("the stage `{id}/{name}` is gone"));
            assert_eq!(stage.number.to_string(), number, "the number of `{id}/{name}`");
            for check in checks {
                let today = exercise.stage_of(check).unwrap_or_else(|| panic!("`{id}/{check}` has no stage"));
                assert!(today.number >= stage.number, "`up_to = {}` asks for more: `{id}/{check}`", today.number);
            }
        }
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_last_line_of_a_check_counts_ten_chapters() {
    let said = Checkout::fresh().run(&["check"]).exits(1).stdout;
    assert!(said.lines().last().is_some_and(|line| line.starts_with("0 of 10 chapters passed")), "{said}");
}
