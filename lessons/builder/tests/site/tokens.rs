//! A module and the server of the book give the same run, and so does its token in a terminal. A `usize` has 32 bits in a
//! module, and 64 here.

use report::play::{Answer, Request};
use serde_json::json;
use testkit::browser::Browser;
use xtask::Context;
use xtask::course::lesson_plays;
use xtask::course::lessons::Lesson;

use crate::served::Served;
use crate::site::Site;

/// The lesson with which the tour begins.
const FIRST: &str = "exactly_once";

/// Its generated schedules ask for positions such as `usize::MAX`, which is another number in the browser.
const HAS_EXTREME_USIZES: &str = "sequence_crdt";

/// Each play after each of its moves, with its own code; each whole play with the solution; and a generated schedule of each check.
fn requests<'a>(context: &Context, lesson: &'a Lesson) -> Vec<(Option<&'a str>, Request)> {
    let examples = lesson.plays.examples.iter().map(|it| (it.mutant.as_deref(), &it.start, &it.steps));
    let puzzles = lesson.plays.puzzles.iter().map(|it| (Some(it.mutant.as_str()), &it.start, &it.steps));
    let mut requests = Vec::new();
    for (mutant, start, steps) in examples.chain(puzzles) {
        let request = lesson_plays::request(start.as_deref(), steps);
        requests.extend(mutant.map(|_| (None, request.clone())));
        let up_to = |moves: usize| (mutant, Request { moves: request.moves[..moves].to_vec(), ..request.clone() });
        requests.extend((0..=request.moves.len()).map(up_to));
    }
    let (_, exercise) = context.course.exercise(&lesson.id).unwrap();
    // A play goes by the numbers of such a token, whatever its digest is.
    let tokens = exercise.checks.iter().map(|check| format!("{}/{}@1.0.all.00000000", lesson.id, check.name));
    let tokens = tokens.filter(|_| lesson.id != HAS_EXTREME_USIZES);
    requests.extend(tokens.map(|token| (None, Request { token: Some(token), ..Request::default() })));
    requests
}

/// Has the page of the nodes below `root` load a lesson, in the way that its `ID.json` says.
fn load(browser: &Browser, root: &str, id: &str) {
    browser.open(&format!("{root}nodes/index.html"));
    let loading = format!("Promise.all([import('./module.js'), fetch('{id}.json').then((it) => it.json())])");
    let loaded = "(play) => (window.play = play), (error) => (window.play = () => Promise.reject(error))";
    browser.value(&format!("void {loading}.then(([{{ load }}, lesson]) => load(lesson, () => {{}})).then({loaded})"));
    browser.waits_for_a_build("typeof window.play === 'function'");
}

fn play(browser: &Browser, mutant: Option<&str>, request: &Request) -> Result<Answer, String> {
    let call = format!("play({}, {})", json!(mutant), request.to_json());
    let json = browser
        .value(&format!("{call}.then((Ok) => ({{ Ok }}), (it) => ({{ Err: it.message }})).then(JSON.stringify)"));
    serde_json::from_str(json.as_str().expect("it is text")).expect("it is an answer")
}

fn assert_same_runs(is_wanted: impl Fn(&Lesson) -> bool) {
    let (site @ Site { context, lessons, .. }, of_module) = Site::visited();
    let of_server = Browser::start();
    let book = Served::start(&[], &[]);
    for lesson in lessons.iter().filter(|lesson| is_wanted(lesson)) {
        load(&of_module, &site.address(""), &lesson.id);
        load(&of_server, &book.address, &lesson.id);
        let mut same = 0;
        for (mutant, request) in requests(context, lesson) {
            let what = format!("{} {mutant:?} {}", lesson.id, request.to_json());
            let answer = play(&of_module, mutant, &request);
            // Not `assert_eq!`: a run has megabytes.
            assert!(play(&of_server, mutant, &request) == answer, "the runs differ: {what}");
            // A promise about values has no nodes.
            let Ok(answer) = answer else { continue };
            let token = request.token.filter(|_| request.moves.is_empty()).unwrap_or(answer.token.clone());
            // The server has the program that `cargo xtask play` runs.
            let of_token = play(&of_server, mutant, &Request { token: Some(token), ..Request::default() });
            assert!(of_token == Ok(answer), "its token gives another run: {what}");
            same += 1;
        }
        assert!(same > 0, "nothing of {} was played", lesson.id);
    }
}

#[test]
#[ignore = "push tier: builds the site, and needs Chromium"]
fn the_server_and_the_module_give_the_same_runs_of_the_first_puzzles() {
    assert_same_runs(|lesson| lesson.id == FIRST);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_server_and_the_module_give_the_same_runs_of_every_other_lesson() {
    assert_same_runs(|lesson| lesson.id != FIRST);
}
