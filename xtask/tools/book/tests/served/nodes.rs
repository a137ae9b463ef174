//! The nodes of a served book. Cargo and the program of a lesson are shell scripts here, so nothing is compiled.

use build::programs::BuildLock;
use course::{Context, Course};
use report::frame::Frame;
use report::play::{Answer, PLAY};
use report::{CheckResult, CheckStatus};
use system::Paint;
use system::meter::Meter;

use crate::checkout::{Response, Served, SmallCourse};
use crate::started::{eventually, script, send};

use toolchain::rebuilding;

const PLAYS: &str = r#"
    example = [{ name = "a_run", title = "A run", step = [{ at_us = 0, says = "It begins." }] }]
    [[puzzle]]
    name = "twice"
    title = "Twice"
    mutant = "votes_twice"
    bug = "They vote twice."
    breaks = "one_wins"
    hint = ""
    right = ""
    step = [{ at_us = 0, says = "" }]
"#;

const MUTANTS: &str =
    r#"mutant = [{ name = "votes_twice", bug = "", caught_by = "one_wins", replace = "once", with = "twice" }]"#;

const MADE: &str =
    r#"{"reason":"compiler-artifact","package_id":"p","target":{"name":"guest"},"filenames":[],"executable":"guest"}"#;

/// A course without solutions, in which `vote` has an example and a puzzle.
fn handout() -> SmallCourse {
    let checkout = SmallCourse::new();
    checkout.write("lessons/plays/vote.toml", PLAYS);
    checkout.write("lessons/src/ch02/vote.md", "# Vote {#vote}\n\n{{#example vote/a_run}}\n");
    checkout.write("lessons/src/tour.md", "# Tour\n\n{{#puzzle vote/twice}}\n");
    checkout.replace("lessons/src/SUMMARY.md", "(introduction.md)\n", "(introduction.md)\n[Tour](tour.md)\n");
    checkout
}

/// The same with solutions. Its cargo notes its niceness in `log`, and goes on until there is a file `compiled`.
fn clone() -> SmallCourse {
    let checkout = handout();
    checkout.write("solutions/two/src/vote.rs", "fn once() {}");
    checkout.write("harness/ch02/src/vote/specimens/mutants.toml", MUTANTS);
    let compile =
        "sleep 0.2; nice >> log; echo '   Compiling harness v1' >&2; until [ -e compiled ]; do sleep 0.05; done";
    script(&checkout, "cargo", &format!("{compile}; echo '{MADE}'"));
    let frames = [
        Frame::Started { exercise: "vote".into(), check: PLAY.into() },
        Frame::Played(Ok(Box::new(Answer { token: "played".into(), ..Answer::default() }))),
        Frame::Finished(Box::new(CheckResult::new(PLAY, CheckStatus::Holds, ""))),
        Frame::Done,
    ];
    script(&checkout, "guest", &format!("echo \"$2\" > player\n{}", frames.iter().map(send).collect::<String>()));
    checkout
}

fn status_with(book: &Served, text: &str) -> Response {
    eventually(|| Some(book.get("/nodes/vote/status")).filter(|status| status.1.contains(text)))
}

fn builds(checkout: &SmallCourse) -> Vec<String> {
    checkout.read("log").lines().map(str::to_owned).collect()
}

fn await_builds(checkout: &SmallCourse, count: usize) -> Vec<String> {
    eventually(|| Some(builds(checkout)).filter(|builds| builds.len() == count))
}

#[test]
fn the_text_comes_first_and_nodes_are_compiled_on_request_and_once_for_each_text() {
    let checkout = clone();
    let book = checkout.serve();
    book.get("/nodes/vote.json").says(r#""runner":"server""#);
    book.get("/nodes/vote/status").says("idle");
    assert_eq!(book.post("/nodes/vote/build").0, 204);
    status_with(&book, "compiling harness").says(r#""state":"building""#);
    book.get("/ch02/vote.html").says("It begins.");
    checkout.write("compiled", "");
    status_with(&book, "ready");
    for (mutant, player) in [("null", "solution\n"), (r#""votes_twice""#, "mutant_votes_twice\n")] {
        book.post_json("/nodes/vote/play", &format!("[{mutant}, {{}}]")).says(r#""token":"played""#);
        assert_eq!(checkout.read("player"), player);
    }
    assert_eq!(book.post_json("/nodes/vote/play", r#"["gone", {}]"#).says("not in this version").0, 422);
    assert_eq!(book.post("/nodes/ring/build").0, 404);
    checkout.serve().post_json("/nodes/vote/play", "[null, {}]").says(r#""token":"played""#);
    for (changed, count) in [("notes.txt", 1), ("solutions/two/src/vote.rs", 2), ("harness/src/lib.rs", 3)] {
        checkout.write(changed, "fn once() { changed() }");
        let book = checkout.serve();
        book.get("/nodes/vote/status").says(if count == 1 { "ready" } else { "idle" });
        book.post("/nodes/vote/build");
        status_with(&book, "ready");
        assert_eq!(builds(&checkout).len(), count, "after a change of {changed}");
    }
}

#[test]
fn a_build_in_advance_has_a_low_priority_until_a_reader_waits_for_it() {
    let checkout = clone();
    let book = checkout.serve();
    assert_eq!(book.post_json("/nodes/prepare", r#"["ring", "vote"]"#).0, 204);
    assert_eq!(await_builds(&checkout, 1), ["19"]);
    book.post("/nodes/vote/build");
    let own = std::process::Command::new("nice").output().expect("it starts").stdout;
    assert_eq!(await_builds(&checkout, 2)[1], String::from_utf8_lossy(&own).trim());
    checkout.write("compiled", "");
    status_with(&book, "ready");
}

#[test]
fn a_build_gives_way_to_a_check_and_goes_on_after_it() {
    let checkout = clone();
    let book = checkout.serve();
    book.post("/nodes/vote/build");
    await_builds(&checkout, 1);
    let root = checkout.path("");
    let context = Context { course: Course::load(&root).unwrap(), root, paint: Paint::plain() };
    // The build of the book would never end by itself.
    let check = std::thread::spawn(move || BuildLock::take(&context, &Meter::silent()));
    eventually(|| check.is_finished().then_some(()));
    status_with(&book, "waiting for another");
    assert_eq!(builds(&checkout).len(), 1);
    checkout.write("compiled", "");
    drop(check.join());
    status_with(&book, "ready");
}

#[test]
fn a_build_gives_way_while_the_command_is_rebuilt_and_goes_on_after_it() {
    let checkout = clone();
    let book = checkout.serve();
    book.post("/nodes/vote/build");
    await_builds(&checkout, 1);
    rebuilding::announce(&checkout.path("target/faultlines"), || status_with(&book, "waiting for another"));
    checkout.write("compiled", "");
    status_with(&book, "ready");
}

#[test]
fn a_failed_build_says_why_and_is_tried_again_after_a_reload() {
    let checkout = clone();
    script(&checkout, "cargo", "echo 'error: the disk is full' >&2; exit 101");
    let book = checkout.serve();
    book.post("/nodes/vote/build");
    status_with(&book, "failed").says("the disk is full");
    script(&checkout, "cargo", &format!("echo '{MADE}'"));
    book.post("/nodes/vote/build");
    status_with(&book, "ready");
}

#[test]
fn the_tour_is_opened_and_its_first_puzzle_compiled_by_one_command() {
    let checkout = clone();
    checkout.write("compiled", "");
    let mut command = checkout.command();
    command.arg("--tour");
    let book = Served::start(command);
    assert_eq!(book.page, "tour.html");
    book.get("/tour.html").says(r#"data-puzzle="twice""#);
    status_with(&book, "ready");
}

#[test]
fn a_handout_runs_the_modules_that_it_carries_or_links_to_its_site_or_says_why_not() {
    let checkout = handout();
    checkout.write("lessons/src/ch02/vote.md", "# Vote {#vote}\n\n{{#example vote/a_run}}\n\n{{#puzzles vote}}\n");
    let book = checkout.serve();
    book.get("/ch02/vote.html").says("your copy of the course has none");
    assert_eq!((book.get("/nodes/vote.json").0, book.post("/nodes/vote/build").0), (404, 404));

    checkout.write("course.toml", format!("site = 'https://example.org/ds'\n{}", checkout.read("course.toml")));
    checkout.serve().get("/tour.html").says(r#"href="https://example.org/ds/tour.html#puzzle-twice""#);

    checkout.write("lessons/nodes/vote.wasm", "the module");
    let book = checkout.serve();
    book.get("/nodes/vote.json").says(r#""runner":"module""#);
    book.get("/nodes/vote.wasm").says("the module");
    assert!(checkout.command().arg("--build").output().expect("it starts").status.success());
    assert_eq!(checkout.read("lessons/book/nodes/vote.wasm"), "the module");
}
