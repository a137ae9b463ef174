//! Exports with names that are drawn at random. Canvas's two readings are tested beside its parser.

use std::collections::BTreeSet;

use rand::{RngExt, SeedableRng};
use rand_pcg::Pcg64;
use testkit::Scratch;

use crate::assignment::Assignment;
use crate::model::Platform;
use crate::submissions::archive::tests::plain_zip;
use crate::submissions::tests::outcome_of;
use crate::submissions::{Limits, Listing, entries};
use crate::tests::course;

/// What the parsers look for, and what trips them.
const PIECES: &str = "_|_|_|_|-|.|..| |/|\\|0|7|07|123|99999999999999999999999|LATE|late|anon|_assignsubmission_|file|\
                      text.html|first|.rs|.zip|.tar|ë|王|🦀|İ|\u{202e}|\n|-1|0b9e6c1a-52f3-4d7e-9a41-6f0c2d8e7b35|ann_1_2_";

fn drawn(random: &mut Pcg64, pieces: &str, most: usize) -> String {
    let pieces: Vec<&str> = pieces.split('|').collect();
    (0..random.random_range(1..=most)).map(|_| pieces[random.random_range(..pieces.len())]).collect()
}

/// The listing of a zip of that name, in which each file has its own path as its text.
fn listing(scratch: &Scratch, name: &str, paths: &BTreeSet<String>) -> Listing {
    scratch.write(name, plain_zip(&paths.iter().map(|path| (path.as_str(), path.as_bytes())).collect::<Vec<_>>()));
    entries(&scratch.0.join(name), &course()).expect("a zip is a class or one submission")
}

#[test]
fn any_names_are_listed_and_read_under_names_that_are_distinct_and_safe_to_show() {
    let scratch = Scratch::new("any-names");
    let course = course();
    let assignment = Assignment::whole_course(&course);
    let mut platforms = BTreeSet::new();
    for seed in 0..600 {
        let random = &mut Pcg64::seed_from_u64(seed);
        let path = |random: &mut Pcg64| drawn(random, "||a_1_2_|a_LATE_1_2_|hw-", 1) + &drawn(random, PIECES, 9);
        let paths = (0..random.random_range(1..5)).map(|_| path(random)).collect();
        let name = drawn(random, "all.zip|hw-submissions.zip|hw_submissions_1.zip", 1);
        let mut names = BTreeSet::new();
        for entry in listing(&scratch, &name, &paths).entries {
            let name = entry.read(&course, &assignment, &Limits::default()).name;
            assert!(!name.is_empty() && !name.contains(['\n', '\u{202e}']), "seed {seed}: {name:?}");
            assert!(names.insert(name.to_lowercase()), "seed {seed}: {name:?} twice");
            platforms.extend(entry.origin.map(|origin| origin.platform.name()));
        }
    }
    assert!(platforms.len() >= 3, "the names reach only {platforms:?}");
}

/// Builds exports in which `path` is the file of a name and an id, and checks that each file gets to its owner.
fn read_back(platform: Platform, letters: &str, path: impl Fn(&mut Pcg64, &str, &str) -> String) {
    let scratch = Scratch::new(platform.name());
    let course = course();
    let assignment = Assignment::whole_course(&course);
    for seed in 0..150 {
        let random = &mut Pcg64::seed_from_u64(seed);
        let student = |index: u32| {
            let name = drawn(random, letters, 4);
            let id = (index * 1000 + random.random_range(0..1000)).to_string();
            (path(random, &name, &id), name)
        };
        let built: BTreeSet<(String, String)> = (1..5).map(student).collect();
        let paths = built.iter().map(|(path, _)| path.clone()).collect();
        let mut read = BTreeSet::new();
        for entry in listing(&scratch, "hw-submissions.zip", &paths).entries {
            let file = outcome_of(&entry.read(&course, &assignment, &Limits::default()), "first");
            let path = file.split_once("first.rs: ").map_or(file.as_str(), |(_, text)| text).to_owned();
            let origin = entry.origin.filter(|origin| origin.platform == platform).expect("it is recognised");
            let id = origin.ids();
            assert!(path.contains(&format!("_{id}_")), "seed {seed}: {path} has not the id {id}");
            read.insert((path, origin.students[0].name.clone()));
        }
        assert_eq!(read, built, "seed {seed}");
    }
}

#[test]
fn a_name_that_moodle_builds_is_read_back() {
    read_back(
        Platform::Moodle,
        "Ann Lee|07|1|.NET|-|Zoë|王|🦀|anon|LATE|assignsubmission|.zip",
        |random, name, id| format!("{name}_{id}_assignsubmission_file{}first.rs", drawn(random, "/|_/|_|/1_2_a/", 1)),
    );
}

#[test]
fn a_name_that_canvas_builds_is_read_back_whatever_is_added_to_its_file() {
    read_back(Platform::Canvas, "lee|ann|zoë|王|de_la|x7", |random, name, id| {
        let mark = drawn(random, "|LATE_", 1);
        let added = drawn(random, "|-7|-0b9e6c1a-52f3-4d7e-9a41-6f0c2d8e7b35", 2);
        format!("{name}_{mark}{id}_9{id}_first{added}.rs")
    });
}
