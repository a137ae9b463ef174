//! The flags and addresses of a released book go on working. See `xtask/tests/released/README.md`.

use std::process::Command;

use course::lesson_plays::LessonPlays;
use testkit::recorded;

use crate::checkout::{Served, SmallCourse};

#[test]
fn the_stored_help_is_what_book_prints() {
    testkit::help::assert_is_stored("book", env!("CARGO_BIN_EXE_book"));
}

#[test]
fn every_released_page_is_served_with_its_anchors() {
    let book = Served::start(Command::new(env!("CARGO_BIN_EXE_book")));
    for file in ["pages.txt", "boxes.txt"].into_iter().flat_map(|name| recorded::all("pages", name)) {
        for line in recorded::text(&file).lines().chain(["/"]) {
            let mut words = line.split(" #");
            let page = words.next().expect("a line begins with its page");
            let response = book.get(page);
            assert_eq!(response.0, 200, "{page}");
            for anchor in words {
                assert!(response.1.contains(&format!(" id=\"{anchor}\"")), "{page}#{anchor} is gone");
            }
        }
    }
}

fn plays(id: &str) -> LessonPlays {
    let root = course::checkout::root().expect("tests run in a checkout");
    LessonPlays::load(&root, id).expect("our own plays are well-formed")
}

#[test]
fn puzzles_keep_the_names_by_which_a_browser_knows_them_as_solved() {
    for file in recorded::all("puzzles", "storage.json") {
        for (id, name) in recorded::solved_puzzles(&recorded::json(&file)) {
            assert!(plays(id).puzzles.iter().any(|puzzle| puzzle.name == name), "the puzzle `{id}/{name}` is gone");
        }
    }
}

#[test]
fn a_released_file_of_solved_puzzles_is_read_and_loses_none_when_another_is_solved() {
    const FILE: &str = ".faultlines/puzzles.json";
    for file in recorded::all("puzzles", "puzzles.json") {
        let checkout = SmallCourse::new();
        checkout.write(FILE, recorded::text(&file));
        let book = checkout.serve();
        let script = book.get("/solved.js");
        assert_eq!(book.post_json("/solved", r#"["vote/twice"]"#).0, 204);
        let written = checkout.read(FILE);
        let released = recorded::json(&file);
        for puzzle in released["solved"].as_array().expect("it is a list") {
            let quoted = puzzle.to_string();
            assert!(script.1.contains(&quoted) && written.contains(&quoted), "{puzzle} is lost");
            let (id, name) = puzzle.as_str().and_then(|it| it.split_once('/')).expect("it is `ID/NAME`");
            assert!(plays(id).puzzles.iter().any(|puzzle| puzzle.name == name), "the puzzle {puzzle} is gone");
        }
        assert!(written.contains("vote/twice"), "{written}");
    }
}

#[test]
fn the_site_keeps_every_mutant_that_a_released_link_names() {
    for link in recorded::links() {
        let Some((id, mutant)) = link.mutant() else { continue };
        assert!(plays(id).mutants().contains(mutant), "no play of `{id}` has `{mutant}`, which {} needs", link.address);
    }
}

#[test]
fn every_released_route_answers() {
    let checkout = SmallCourse::new();
    checkout.write(".faultlines/stories/vote/all_agree.html", "the story");
    let book = checkout.serve();
    book.get("/stories/vote/all_agree.html").says("the story");
    book.post("/figures/ring").says("\"svg\":").says("\"captionHtml\":");
    // Neither starts anything. An unknown route would answer 405, and that there is no such page.
    assert_eq!(book.post("/play/ring/keys_stay@1.0.all.00").0, 400);
    book.get("/plays/0").says("no such play");
}
