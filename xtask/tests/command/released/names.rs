//! What scripts and assignments name: exercises, stages, checks, points and the fields of the JSON.

use std::collections::BTreeSet;

use report::Summary;
use serde_json::Value;
use testkit::recorded;
use xtask::Course;
use xtask::author::prove::released;
use xtask::course::lineage::{Lineage, VersionId};
use xtask::course::version::Listing;

use crate::checkout::Checkout;

#[test]
fn exercises_keep_their_places_checks_and_points_and_none_becomes_required() {
    let course = Course::without_choice(testkit::root()).expect("our own course is well-formed");
    for file in recorded::all("exercises.txt") {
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
    for file in recorded::all("stages.txt") {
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

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_json_of_check_keeps_its_fields_and_the_verdicts_of_its_stages() {
    let checkout = Checkout::fresh();
    checkout.hand_in(&recorded::path("6fc8994c/wrong/lamport_clock.forgetful.rs"));
    let today = recorded::parse(&checkout.run(&["check", "lamport_clock", "--json"]).exits(1).stdout);
    for file in recorded::all("check.json") {
        let released = recorded::json(&file);
        recorded::assert_fields_stay(&released, &today);
        assert!(stages(&today).starts_with(&stages(&released)), "{}: {:?}", file.display(), stages(&today));
    }
}

/// The name of each stage in the JSON of `check`, and whether it passed.
fn stages(summary: &Value) -> Vec<[&Value; 2]> {
    let chapters = summary["chapters"].as_array().expect("a list").iter();
    let exercises = chapters.flat_map(|chapter| chapter["exercises"].as_array().expect("a list"));
    let stages = exercises.filter_map(|exercise| exercise["stages"].as_array()).flatten();
    stages.map(|stage| [&stage["name"], &stage["passed"]]).collect()
}

#[test]
fn the_json_of_check_keeps_the_fields_that_few_failures_have() {
    for file in recorded::all("check-rare.json") {
        let summary: Summary = serde_json::from_str(&recorded::text(&file)).expect("it can be read");
        let written = serde_json::to_value(summary).expect("it has only string keys");
        recorded::assert_fields_stay(&recorded::json(&file), &written);
    }
}

#[test]
#[ignore = "needs the git history"]
fn a_listing_keeps_its_lineage_and_todays_course_comes_after_it() {
    for file in ["handout.json", "version.json"].into_iter().flat_map(recorded::all) {
        let listing = Listing::load(&file).unwrap_or_else(|| panic!("{} can't be read", file.display()));
        assert_eq!(recorded::parse(&listing.to_file().text()), recorded::json(&file), "{}", file.display());
        let lineage = listing.lineage.expect("it is recorded");
        assert!(lineage.follows(&Lineage::new(VersionId::new(released::COMMITS[0]))), "{}", file.display());
        let first = super::history::commits().next().expect("there are releases");
        let git = released::find(testkit::root(), first).expect("git has every release");
        assert!(Lineage::of_commit(git, "HEAD").is_some_and(|today| today.follows(&lineage)), "{}", file.display());
    }
}
