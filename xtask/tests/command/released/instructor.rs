//! What an instructor has written: the choice of what is required, the entries of exercises, and examples.

use std::collections::BTreeMap;
use std::fs;

use serde::Deserialize;
use testkit::{Scratch, recorded};
use xtask::Course;
use xtask::author::prove::released;
use xtask::course::lesson_plays::LessonPlays;
use xtask::course::timeline::Timeline;
use xtask::course::version;

use super::history::commits;
use crate::checkout::Checkout;

#[derive(Deserialize)]
struct Rules {
    rule: Vec<Rule>,
}

/// What a release has required for chapter 1 in a copy with these files.
#[derive(Deserialize)]
struct Rule {
    /// The text of each file that makes it the copy of a class, by its path.
    #[serde(default)]
    files: BTreeMap<String, String>,
    /// The ids of the exercises.
    needs: Vec<String>,
}

#[test]
#[ignore = "push tier: copies the course"]
fn chapter_1_passes_with_the_same_exercises_and_in_a_class_with_no_others() {
    let checkout = Checkout::fresh();
    for file in recorded::all("required.toml") {
        let rules: Rules = toml::from_str(&recorded::text(&file)).expect("it is well-formed");
        for Rule { files, needs } in rules.rule {
            files.iter().for_each(|(path, text)| checkout.write(path, text));
            let course = Course::load(&checkout.root).unwrap_or_else(|error| panic!("{error}"));
            let chapter = course.chapter("ch01").expect("it is released");
            assert!(chapter.passes(|id| needs.iter().any(|it| it == id)), "{files:?}: {needs:?} is not enough");
            // Somebody who learns alone may be offered other routes.
            if !files.is_empty() {
                for needed in &needs {
                    assert!(!chapter.passes(|id| id != needed), "{files:?}: the chapter passes without `{needed}`");
                }
            }
            files.keys().for_each(|path| fs::remove_file(checkout.root.join(path)).expect("the copy is ours"));
        }
    }
}

/// An instructor's files are modelled on ours, so those of a release stand for them.
#[test]
#[ignore = "needs the git history"]
fn the_entries_of_a_releases_exercises_are_read_and_its_recorded_examples_are_drawn() {
    for commit in commits() {
        let name = released::name(commit);
        let git = released::find(testkit::root(), commit).expect("git has every release");
        let files = version::of_commit(git, commit).expect("git can read it");
        let scratch = Scratch::new("released-entries");
        for (path, file) in &files {
            if path == "course.toml" || path.ends_with("/exercise.toml") || path.starts_with("lessons/plays/") {
                scratch.write(path, &file.bytes);
            }
        }
        let course = Course::load(&scratch.0).unwrap_or_else(|error| panic!("{name}: {error}"));
        for id in course.chapters.iter().flat_map(|chapter| &chapter.exercises).map(|exercise| &exercise.id) {
            let plays = LessonPlays::load(&scratch.0, id).unwrap_or_else(|why| panic!("{name}: {why}"));
            for example in &plays.examples {
                let place = format!("{name}: {id}/{}", example.name);
                let picture = Timeline::load(&scratch.0, id, example).unwrap_or_else(|why| panic!("{place}: {why}"));
                // Early releases had no recordings, and no actors either.
                assert!(picture.is_some() || example.actors.is_empty(), "{place} has lost its recording");
            }
        }
    }
}

#[test]
#[ignore = "needs the git history"]
fn the_site_keeps_the_mutants_that_a_link_from_the_last_release_can_name() {
    let commit = commits().last().expect("there is a release");
    let git = released::find(testkit::root(), commit).expect("git has every release");
    let files = version::of_commit(git, commit).expect("git can read it");
    let scratch = Scratch::new("released-mutants");
    for (path, file) in files.iter().filter(|(path, _)| path.starts_with("lessons/plays/")) {
        scratch.write(path, &file.bytes);
    }
    for id in version::exercises(&files).keys() {
        let [released, today] =
            [&scratch.0, testkit::root()].map(|root| LessonPlays::load(root, id).unwrap_or_else(|why| panic!("{why}")));
        let gone = &released.mutants() - &today.mutants();
        assert!(gone.is_empty(), "no play of `{id}` has {gone:?}");
    }
}
