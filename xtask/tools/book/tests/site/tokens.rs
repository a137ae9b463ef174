//! A module and the server of the book give the same run, and so does its token in a terminal. A `usize` has 32 bits in a
//! module, and 64 here.

use std::collections::BTreeSet;

use course::lessons::Lesson;
use course::{Context, lesson_plays};
use report::play::Request;
use testkit::browser::Browser;

use crate::players::{InBrowser, InNodeJs, OverHttp, Player};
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
    // Many plays of a lesson begin alike.
    let mut seen = BTreeSet::new();
    requests.retain(|(mutant, request)| seen.insert((*mutant, request.to_json())));
    requests
}

fn assert_same_runs(context: &Context, lesson: &Lesson, mut module: impl Player, mut server: impl Player) {
    let mut same = 0;
    for (mutant, request) in requests(context, lesson) {
        let what = format!("{} {mutant:?} {}", lesson.id, request.to_json());
        let answer = module.play(mutant, &request);
        // Not `assert_eq!`: a run has megabytes.
        assert!(server.play(mutant, &request) == answer, "the runs differ: {what}");
        // A promise about values has no nodes.
        let Ok(answer) = answer else { continue };
        let token = request.token.filter(|_| request.moves.is_empty()).unwrap_or(answer.token.clone());
        // The server has the program that `cargo xtask play` runs.
        let of_token = server.play(mutant, &Request { token: Some(token), ..Request::default() });
        assert!(of_token == Ok(answer), "its token gives another run: {what}");
        same += 1;
    }
    assert!(same > 0, "nothing of {} was played", lesson.id);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_server_and_the_module_give_the_same_runs_of_the_first_puzzles() {
    let (site, browser) = Site::visited();
    let lesson = site.lessons.iter().find(|lesson| lesson.id == FIRST).expect("the tour's lesson has nodes");
    let book = Served::start(&[], &[]);
    let module = InBrowser::load(browser, &site.address(""), FIRST);
    let server = InBrowser::load(Browser::start(), &book.address, FIRST);
    assert_same_runs(&site.context, lesson, module, server);
}

/// All lessons reach their nodes through the same scripts, so one lesson in a browser is enough.
#[test]
#[ignore = "full tier: builds the site, and needs Node.js"]
fn the_server_and_the_module_give_the_same_runs_of_every_other_lesson() {
    InNodeJs::skip_unless_installed();
    let site = Site::built();
    let book = Served::start(&[], &[]);
    for lesson in site.lessons.iter().filter(|lesson| lesson.id != FIRST) {
        let module = InNodeJs::load(&site.folder, &lesson.id);
        let server = OverHttp::load(&book.address, &lesson.id);
        assert_same_runs(&site.context, lesson, module, server);
    }
}
