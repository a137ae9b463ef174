//! The file of solved puzzles. `tests/site/served.rs` has the browser's side.

use std::fs::File;
use std::thread;

use crate::checkout::{Served, SmallCourse};

const FILE: &str = ".faultlines/puzzles.json";

#[test]
fn a_solved_puzzle_outlives_its_book_beside_those_that_were_stored_before() {
    let checkout = SmallCourse::new();
    checkout.write(FILE, r#"{"schema":"faultlines/puzzles/v1","solved":["removed/long_ago"]}"#);
    assert_eq!(checkout.serve().post_json("/solved", r#"["vote/twice"]"#).0, 204);
    let book = checkout.serve();
    book.get("/").says(r#"<script src="/solved.js">"#);
    book.get("/solved.js")
        .says(r#"({"solved":["removed/long_ago","vote/twice"]})"#)
        .says("cache-control: no-store")
        .says("cross-origin-resource-policy: same-origin");
}

#[test]
fn two_books_at_once_lose_no_puzzle() {
    let checkout = SmallCourse::new();
    let books = [checkout.serve(), checkout.serve()];
    thread::scope(|scope| {
        for (id, book) in books.iter().enumerate() {
            let solve = move |name| assert_eq!(book.post_json("/solved", &format!(r#"["lesson_{id}/{name}"]"#)).0, 204);
            scope.spawn(move || (0..100).for_each(solve));
        }
    });
    assert_eq!(checkout.read(FILE).matches("lesson_").count(), 200);
}

#[test]
fn a_file_that_cannot_be_used_is_explained_once_and_left_as_it_is() {
    let checkout = SmallCourse::new();
    let mut command = checkout.command();
    command.stderr(File::create(checkout.path("log")).expect("a file"));
    let book = Served::start(command);
    for (text, problem) in [
        (r#"{"schema":"faultlines/puzzles/v1","solved":["a/b""#, "puzzles.json is damaged: EOF"),
        (r#"{"schema":"faultlines/puzzles/v1","solved":7}"#, "puzzles.json is damaged: invalid type"),
        (r#"{"schema":"faultlines/puzzles/v2"}"#, "puzzles.json was written by another version"),
    ] {
        checkout.write(FILE, text);
        book.get("/solved.js").says(problem);
        assert_eq!(book.post_json("/solved", r#"["vote/twice"]"#).says(problem).0, 409);
        assert_eq!(checkout.read(FILE), text);
        assert_eq!(checkout.read("log").matches(problem).count(), 1);
    }
    std::fs::remove_file(checkout.path(FILE)).expect("it is there");
    assert_eq!(book.post_json("/solved", r#"["vote/twice"]"#).0, 204);
}

#[test]
fn a_list_that_would_make_the_file_unreadable_is_refused() {
    let checkout = SmallCourse::new();
    let book = checkout.serve();
    assert_eq!(book.post_json("/solved", &format!("[{:?}]", "a".repeat(1 << 20))).says("too large").0, 409);
    assert!(!checkout.path(FILE).exists());
}
