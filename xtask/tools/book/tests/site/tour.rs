//! What the first screen tells a reader who is new to all this: of cut links, clients, deadlines and logs.

use serde_json::{Value, json};

use crate::puzzles::press_button;
use crate::site::Site;
use testkit::browser::{Browser, key};

/// A browser on a laptop, in the frame of this puzzle of the tour.
fn in_tour(puzzle: &str) -> Browser {
    let (site, browser) = Site::visited();
    browser.resize(1366, 768);
    browser.open(&site.address("tour.html"));
    browser.enter(&format!("figure[data-puzzle={puzzle}] iframe"));
    browser
}

fn press_all(browser: &Browser, buttons: &[&str]) {
    buttons.iter().for_each(|button| press_button(browser, button));
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_message_on_a_cut_link_is_said_to_arrive_and_can_be_lost_as_in_the_first_puzzle() {
    let browser = in_tour("back_in_time");
    press_all(&browser, &["ask-1", "isolate"]);
    browser.sees(".narration", "2 messages were sent before the cut, and will still arrive.");
    press_button(&browser, "pill-0-1-1");
    browser.sees(".bubble", "It was sent before the cut");
    press_button(&browser, "pill-lose");
    browser.sees(".narration", "1 message was sent before the cut");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn outside_the_tour_a_message_says_where_its_moves_are() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=quorum_register&puzzle=back_in_time"));
    browser.sees("#guide .goal", "GOAL");
    press_all(&browser, &["ask-1", "pill-0-1-1"]);
    browser.sees(".bubble", "“More controls” has them.");
    assert_eq!(browser.count("[data-key=pill-lose]"), 0);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_moves_stay_in_sight_and_a_crash_commits_no_entry() {
    let browser = in_tour("a_long_stale_log");
    press_all(&browser, &["isolate", "ask-0", "disc-2"]);
    browser.click("[data-key^=timer-]");
    assert!(browser.text(".narration").starts_with("n3’s “Election” timer fires."), "no clock is spoken of");
    browser.value("parent.document.getElementById('log').scrollIntoView()");
    assert!(browser.is_in_sight("#node"));
    press_all(&browser, &["disc-0", "crash"]);
    assert_eq!(browser.text(".node.down .picture-open"), "term 1\ncmd 0");
    assert_eq!(browser.count("[data-key=ask-0]"), 0, "a node that is down takes no request");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_client_is_seen_to_be_sent_on_to_wait_and_to_ask_again() {
    let browser = in_tour("a_stale_read");
    assert_eq!(browser.text("#node .whose"), "n2", "the leader is selected");
    press_all(&browser, &["isolate", "disc-2", "ask-1"]);
    browser.sees(".client", "Client c1 (put x \"1\") was told “ask n2” by n3, and will ask n2 in 10 ms.");
    press_button(&browser, "onward");
    browser.sees(".narration", "n2 is asked again by c1 to put x \"1\".");
    browser.sees(".client", "has no answer from n2, and will ask n1 in 100 ms.");
    assert_eq!(browser.text("[data-key=node-1] .picture-open"), "c1#1", "it is not committed");
    press_all(&browser, &["onward"; 4]);
    assert_eq!(browser.text(".narration").trim(), "n3 leads from index 2 and is now leader.");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_repeated_request_that_changes_nothing_is_told_as_such() {
    let browser = in_tour("twice_in_the_log");
    press_all(&browser, &["ask-2", "crash"]);
    press_all(&browser, &["onward"; 6]);
    browser.sees(".narration", "has already applied that request, so it only answers c1 with “done”.");
    browser.sees(".client", "has its answer from n3, after asking 4 times: done.");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_deadline_is_counted_down_from_the_last_move_while_all_links_work() {
    let browser = in_tour("without_the_hub");
    press_all(&browser, &["isolate", "ask-0", "onward"]);
    browser.sees(".countdown", "The 5 s begin when all links work.");
    assert!(browser.text(".narration").starts_with("n1’s “Compare” timer fires. "), "n1 also sends to itself");
    press_all(&browser, &["hint", "again", "disc-0", "crash", "onward"]);
    browser.sees(".countdown", "4 s to go.");
    browser.sees(".narration", "At each of n2, n3, n4 and n5, the “Compare” timer fires.");
    press_all(&browser, &["onward"; 5]);
    browser.sees(".countdown", "The 5 s are over, and the goal is not reached.");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn exactly_the_puzzles_whose_goals_name_seconds_have_a_countdown() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html"));
    for puzzle in site.lessons.iter().flat_map(|lesson| &lesson.plays.puzzles) {
        let call = format!("deadlineOf({}) ?? null", json!(puzzle));
        let deadline =
            browser.value(&format!("import(new URL('countdown.js', location)).then(({{ deadlineOf }}) => {call})"));
        let names_seconds = puzzle.goal.iter().any(|goal| goal.contains(" seconds") || goal.contains("one second"));
        assert_eq!(deadline != Value::Null, names_seconds, "{}", puzzle.name);
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_follower_shows_its_timeout_and_a_leader_its_heartbeat() {
    let browser = in_tour("a_lasting_split_brain");
    browser.sees("[data-key=node-0] .timer", "Heartbeat in");
    browser.sees("[data-key=node-1] .timer", "Timeout in");
}

/// Goes to each button with Tab, and presses Enter. Nothing may lose the focus.
fn enter_all(browser: &Browser, buttons: &[&str]) {
    for button in buttons {
        let css = format!("[data-key={button}]");
        if browser.count(&format!("{css}:focus")) == 0 {
            browser.tab_to(&css);
        }
        browser.press(key::ENTER);
        assert_eq!(browser.count("body :focus"), 1, "after {button}");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_first_two_puzzles_name_their_keys_and_are_solved_with_tab_and_enter() {
    let (site, browser) = Site::visited();
    let crash = ["select-0", "crash", "crash"];
    for (puzzle, more) in [("paid_twice", &[][..]), ("a_ledger_without_its_table", &crash)] {
        // Without the tour around it, Tab comes back to the first button after the last.
        browser.open(&site.address(&format!("nodes/index.html?exercise=exactly_once&puzzle={puzzle}")));
        browser.sees("#moments", "Keys: m message, l lose, ? all");
        enter_all(&browser, &["select-1", "ask-1", "onward", "pill-0-1-1"]);
        browser.finds(".bubble :focus");
        enter_all(&browser, &["pill-lose"]);
        browser.finds("[data-key=forward]:focus");
        enter_all(&browser, more);
        enter_all(&browser, &["onward"]);
        browser.finds("#moments .solved:focus");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_click_that_reaches_a_deadline_also_brings_the_verdict() {
    let browser = in_tour("without_the_hub");
    press_all(&browser, &["disc-4", "isolate", "disc-1", "ask-0", "onward", "onward", "onward", "onward"]);
    press_all(&browser, &["disc-0", "crash", "heal"]);
    press_all(&browser, &["onward"; 4]);
    browser.sees(".countdown", "1 s to go.");
    press_button(&browser, "onward");
    browser.sees("#moments", "✓ Solved");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_puzzle_in_which_messages_can_be_lost_says_so_also_while_a_client_waits() {
    let browser = in_tour("back_in_time");
    let instruction = "Click a message (an arrow) to lose it.";
    browser.sees("#moments", instruction);
    press_button(&browser, "ask-1");
    browser.sees("#moments", instruction);
}
