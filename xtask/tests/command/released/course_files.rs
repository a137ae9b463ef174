//! The entries of exercises and the examples that an instructor has written.

use author::prove::released;
use course::lesson_plays::LessonPlays;
use course::timeline::Timeline;
use course::{Course, version};
use testkit::Scratch;

use super::handouts::commits;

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
