//! The sentence under "Solved" is true of the moves that the reader has made.

use report::play::{Act, Move};
use serde_json::json;

use crate::site::Site;
use testkit::browser::Browser;

/// For how long time passes after the last move, in milliseconds. The longest deadline is five seconds.
const AFTER_MS: u64 = 6_000;

/// Makes these moves, each at its time in milliseconds, as the reader's own play. The page must then say `verdict`.
fn says(site: &Site, browser: &Browser, puzzle: &str, moves: &[(u64, Act)], verdict: &str) {
    let (id, name) = puzzle.split_once('/').expect("a puzzle is named with its exercise");
    let until_ms = moves.last().expect("a puzzle needs a move").0 + AFTER_MS;
    let moves: Vec<_> = moves.iter().map(|(at_ms, act)| Move { at_us: at_ms * 1_000, act: act.clone() }).collect();
    let play = json!({ "moves": moves, "until_ms": until_ms, "wanted_us": until_ms * 1_000 });
    // A page of the nodes stores its own play when it is left, so another page of the site puts this one there.
    browser.open(&site.address("glossary.html"));
    let key = format!("new URL('nodes/index.html', location).pathname + ' {id} puzzle {name}'");
    browser.value(&format!("sessionStorage.setItem({key}, JSON.stringify({play}))"));
    browser.open(&site.address(&format!("nodes/index.html?exercise={id}&puzzle={name}")));
    browser.sees("body", verdict);
}

fn ask(node: u16, item: u32) -> Act {
    Act::Ask { node, item }
}

fn isolate(node: u16) -> Act {
    Act::Partition { side: vec![node] }
}

fn crash(node: u16) -> Act {
    Act::Crash { node }
}

fn restart(node: u16) -> Act {
    Act::Restart { node }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn every_puzzle_of_the_tour_has_a_verdict_of_its_own() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("tour.html"));
    let puzzles = browser.value("all('figure[data-puzzle]').map(({ dataset }) => [dataset.nodes, dataset.puzzle])");
    let puzzles: Vec<(String, String)> = serde_json::from_value(puzzles).unwrap();
    assert_eq!(puzzles.len(), 10);
    for (id, name) in puzzles {
        let puzzles = &site.lessons.iter().find(|lesson| lesson.id == id).unwrap().plays.puzzles;
        assert!(puzzles.iter().any(|puzzle| puzzle.name == name && puzzle.verdict.is_some()), "{id}/{name}");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_verdict_names_the_deposit_and_the_value_that_went_wrong() {
    let (site, browser) = Site::visited();
    let told = |puzzle, moves: &[_], verdict| says(site, &browser, puzzle, moves, verdict);
    // Ada's deposit is made once. Grace's arrives, and the reply does not.
    let reply_is_lost = [(0, ask(1, 1)), (100, ask(2, 0)), (100, isolate(2))];
    let twice = "The bank made one deposit of 1 twice, although Grace wanted it only once.";
    told("exactly_once/paid_twice", &[&reply_is_lost[..], &[(500, Act::Heal)]].concat(), twice);
    let forgets = [(500, crash(0)), (600, restart(0)), (700, Act::Heal)];
    told("exactly_once/a_ledger_without_its_table", &[&reply_is_lost[..], &forgets].concat(), twice);
    told(
        "gossip_broadcast/without_the_hub",
        &[(0, ask(3, 0)), (1_000, isolate(2)), (1_000, ask(2, 0)), (2_000, crash(0)), (2_000, Act::Heal)],
        "n2, n4 and n5 still lack the value 2, although n3 has it and all links work.",
    );
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_verdict_names_the_write_or_the_read_that_a_read_has_missed() {
    let (site, browser) = Site::visited();
    let told = |puzzle, moves: &[_], verdict| says(site, &browser, puzzle, moves, verdict);
    told(
        "quorum_register/its_own_copy",
        &[(0, isolate(0)), (0, ask(1, 1)), (1_000, ask(0, 0))],
        "n1 answered that the value is empty, although n2 had confirmed the write of 1.",
    );
    told(
        "quorum_register/its_own_copy",
        &[(0, ask(0, 1)), (1_000, isolate(1)), (1_000, ask(2, 1)), (2_000, ask(1, 0))],
        "n2 answered that the value is 1, although n3 had confirmed the later write of 2.",
    );
    let begins = [(0, ask(2, 1)), (0, Act::Pause { node: 2 }), (1_000, isolate(2)), (1_000, Act::Resume { node: 2 })];
    let gives_up = [(2_000, crash(2)), (3_000, restart(2)), (3_000, Act::Heal)];
    let reads = [(4_000, ask(2, 0)), (5_000, crash(2)), (5_000, ask(0, 0))];
    told(
        "quorum_register/back_in_time",
        &[&begins[..], &gives_up, &reads].concat(),
        "n1 answered that the value is empty, although n3 had already answered an earlier read with 1.",
    );
    // n1 sends the second client on to n3, which is no answer.
    told(
        "replicated_kv/a_stale_read",
        &[(100, ask(1, 1)), (1_000, isolate(1)), (2_000, ask(0, 2)), (3_000, ask(1, 0))],
        "n2 answered that x is “1”, although n3 had confirmed the later write of “2”.",
    );
    told(
        "replicated_kv/twice_in_the_log",
        &[(100, ask(1, 1)), (500, crash(0)), (500, crash(2)), (500, ask(1, 2)), (750, restart(2))],
        "n2 wrote “2” into x 3 times, although the client wanted it only once.",
    );
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_verdict_names_the_leaders_and_the_voter() {
    let (site, browser) = Site::visited();
    let told = |puzzle, moves: &[_], verdict| says(site, &browser, puzzle, moves, verdict);
    told(
        "leader_election/a_lasting_split_brain",
        &[(300, isolate(2)), (2_000, Act::Heal)],
        "n1 and n3 both still lead, although they can hear each other.",
    );
    told(
        "raft/two_votes",
        &[(0, Act::Timer { node: 1, id: 0 }), (0, Act::Timer { node: 2, id: 0 })],
        "n1 voted twice in term 1: first for n2, and then for n3.",
    );
    let grows = [(300, ask(0, 0)), (1_000, isolate(0)), (1_000, ask(0, 0)), (1_000, ask(0, 0))];
    let commits = [(2_000, ask(1, 0)), (2_000, ask(2, 0)), (3_000, crash(2)), (3_000, Act::Heal)];
    told(
        "raft/a_long_stale_log",
        &[&grows[..], &commits].concat(),
        "n1 became the leader without command 4 in its log, although n3 had already applied that command.",
    );
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_puzzle_without_a_verdict_of_its_own_has_the_sentence_of_the_checker() {
    let (site, browser) = Site::visited();
    let moves = [(5, isolate(0)), (10, ask(2, 1)), (100, Act::Heal), (110, ask(0, 1)), (200, ask(1, 0))];
    says(site, &browser, "quorum_register/a_writer_that_was_away", &moves, "At 215.7 ms, n2 responded");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_verdict_has_none_of_the_tags_by_which_the_checker_tells_requests_apart() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=exactly_once"));
    let session = json!({ "run": { "named": [] }, "status": {} });
    let violation = json!({ "broken": { "event": 0, "happened": "a deposit (tag 0, +1) was made twice" } });
    let call = format!("verdictOf({session}, {{}}, {violation})");
    let told = browser.value(&format!("import(new URL('verdict.js', location)).then(({{ verdictOf }}) => {call})"));
    assert_eq!(told, "A deposit (+1) was made twice.");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_run_without_the_pattern_of_its_puzzle_gets_a_plain_sentence() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=quorum_register"));
    let told = |name: &str| {
        let session = json!({ "run": { "events": [], "named": [] }, "status": {} });
        let violation = json!({ "name": name, "words": "A request is answered once", "broken": { "event": 0 } });
        let call = format!("verdictOf({session}, {{ verdict: 'stale_read' }}, {violation})");
        browser.value(&format!("import(new URL('verdict.js', location)).then(({{ verdictOf }}) => {call})"))
    };
    assert_eq!(told("a_request_is_answered_once"), "The nodes broke their promise “A request is answered once”.");
    let misfit = "A client got an answer that does not fit the other requests and answers.";
    assert_eq!(told("every_history_is_linearizable"), misfit);
}
