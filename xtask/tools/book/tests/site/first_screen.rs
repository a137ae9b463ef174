//! The first screen of a puzzle: its few moves, its two buttons for time, "Solved", and the way through the tour.

use serde_json::{Value, json};

use crate::puzzles::press_button;
use crate::site::Site;
use testkit::browser::Browser;

/// How often a solution may have to press a button that lets time pass. A deadline of 15 seconds alone takes 15.
const MAX_TIME_CLICKS: u32 = 40;

/// The value of a call of an `async` function that `script` defines. The driver would give up on it after 30 seconds.
fn awaited(browser: &Browser, script: &str, call: &str) -> Value {
    let keep = "(it) => (window.outcome = { it }), (error) => (window.outcome = { error: error.stack })";
    browser.value(&format!("(() => {{ {script}\n window.outcome = null; {call}.then({keep}); }})()"));
    browser.waits_for("window.outcome !== null");
    assert_eq!(browser.value("window.outcome.error"), Value::Null, "{call}");
    browser.value("window.outcome.it")
}

/// The buttons of the first screen that solve a puzzle, in their order. A page of the nodes must be open.
fn way(browser: &Browser, id: &str, name: &str, is_of_tour: bool) -> Option<Vec<String>> {
    let call = format!("wayOnFirstScreen('{id}', '{name}', {is_of_tour}, {MAX_TIME_CLICKS})");
    serde_json::from_value(awaited(browser, include_str!("first_screen.js"), &call)).unwrap()
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_solution_of_every_puzzle_can_be_played_at_the_moments_at_which_the_first_screen_stops() {
    let (site, browser) = Site::visited();
    let mut unplayable = Vec::new();
    for lesson in &site.lessons {
        // A page keeps the nodes that it has loaded.
        browser.open(&site.address("nodes/index.html"));
        let lacking = lesson.plays.puzzles.iter().filter(|it| way(&browser, &lesson.id, &it.name, false).is_none());
        unplayable.extend(lacking.map(|it| format!("{}/{}", lesson.id, it.name)));
    }
    assert!(unplayable.is_empty(), "these need a move between two events, or too many clicks: {unplayable:?}");
}

#[track_caller]
fn assert_solved_stands_out(browser: &Browser, name: &str) {
    browser.sees("#moments", "✓ Solved");
    let size = "(it) => parseFloat(getComputedStyle(it).fontSize)";
    let others = "all('body *').filter((it) => it.checkVisibility() && !it.matches('.solved'))";
    let is_largest = format!("({size})(all('.solved')[0]) > 1.5 * Math.max(...{others}.map({size}))");
    assert_eq!(browser.value(&is_largest), true, "{name}");
    assert_eq!(browser.value("all('#violation, .checker .bad').some((it) => it.checkVisibility())"), false, "{name}");
    assert!(browser.is_in_sight("#moments .status"), "{name}");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_tour_is_solved_on_one_screen_each_and_ticks_its_puzzles_off() {
    let (site, browser) = Site::visited();
    browser.resize(1366, 768);
    browser.open(&site.address("tour.html"));
    let puzzles = browser.value("all('figure[data-puzzle]').map(({ dataset }) => [dataset.nodes, dataset.puzzle])");
    let puzzles: Vec<(String, String)> = serde_json::from_value(puzzles).unwrap();
    let sections = browser.value("all('main h2').map(({ id }) => `#${id}`)");
    let in_tour = |css: &str| format!("parent.document.querySelectorAll('{css}').length");
    for (place, (id, name)) in puzzles.iter().enumerate() {
        browser.open(&site.address("tour.html"));
        browser.enter(&format!("figure[data-puzzle={name}] iframe"));
        browser.value("frameElement.parentElement.scrollIntoView()");
        assert!(browser.is_in_sight("body"), "{name} is higher than the window");
        assert_eq!(browser.value(&in_tour(".tick")), place, "the ticks outlast a reload");
        assert_eq!(browser.value(&in_tour(".moral[open]")), place, "the moral of {name} gives it away");
        for button in way(&browser, id, name, true).unwrap_or_else(|| panic!("{name} can't be solved")) {
            browser.click_in_sight(&format!("[data-key=\"{button}\"]"));
        }
        assert_solved_stands_out(&browser, name);
        assert_eq!(browser.value(&in_tour(".tick")), place + 1);
        assert_eq!(browser.value(&in_tour(".moral[open]")), place + 1);
        let moral = "frameElement.parentElement.nextElementSibling.lastElementChild.innerText";
        assert_eq!(browser.value(&format!("document.body.innerText.includes({moral})")), false, "it is told twice");
        press_button(&browser, "next");
        assert_eq!(browser.value("parent.location.hash"), sections[place + 1]);
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_puzzle_offers_the_kinds_of_moves_that_it_needs_on_every_node_and_the_rest_after_one_click() {
    let (site, browser) = Site::visited();
    let is_shown = |css: &str| browser.value(&format!("all('{css}').some((it) => it.checkVisibility())")) == true;
    let workbench = || ["[data-key=pause]", "#slider", "#diagram", "#moves"].map(is_shown);
    browser.open(&site.address("nodes/index.html?exercise=exactly_once&puzzle=a_ledger_without_its_table"));
    browser.sees("#moments", "Begin with a move");
    for node in 0..3 {
        press_button(&browser, &format!("disc-{node}"));
        assert!(is_shown("[data-key=crash]"), "node {node}");
        assert_eq!(workbench(), [false; 4]);
    }
    browser.press("p");
    browser.sees("#node", "Resume");
    press_button(&browser, "more");
    assert_eq!(workbench(), [true; 4]);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_puzzle_opens_at_its_moment_and_undo_and_start_over_return_there() {
    let (site, browser) = Site::visited();
    let puzzles = site.lessons.iter().flat_map(|lesson| lesson.plays.puzzles.iter().map(move |it| (&lesson.id, it)));
    let (id, puzzle) = puzzles.max_by_key(|(_, puzzle)| puzzle.opens_at_us).unwrap();
    assert!(puzzle.opens_at_us > 0);
    browser.open(&site.address(&format!("nodes/index.html?exercise={id}&puzzle={}", puzzle.name)));
    browser.sees("#guide .goal", "GOAL");
    browser.settle();
    let is_at_opening = || browser.value("slider.valueAsNumber") == puzzle.opens_at_us;
    assert!(is_at_opening());
    press_button(&browser, "hint");
    for back in ["undo", "again"] {
        press_button(&browser, "onward");
        assert!(!is_at_opening());
        press_button(&browser, back);
        assert!(is_at_opening(), "{back}");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_solved_puzzle_of_a_lesson_leads_to_the_next_tab() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=unique_ids"));
    browser.sees("#guide .goal", "GOAL");
    browser.press("1a2a");
    assert_solved_stands_out(&browser, "unique_ids");
    press_button(&browser, "next");
    browser.sees("nav [aria-pressed=true]", "2.");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_controls_stand_below_the_nodes_and_fit_into_a_small_window_with_them() {
    let (site, browser) = Site::visited();
    let edge = |css: &str, side: &str| format!("all('{css}')[0].getBoundingClientRect().{side}");
    for width in [1366, 640] {
        browser.resize(width, 768);
        browser.open(&site.address("nodes/index.html?exercise=raft&puzzle=two_votes"));
        browser.sees("#guide .goal", "GOAL");
        assert_eq!(browser.value(&format!("{} <= {}", edge("#ring", "bottom"), edge("#moments", "top"))), true);
        assert_eq!(browser.count("#guide button"), 0);
        assert!(browser.count("#moments button:not([data-key=all-keys])") <= 6);
    }
    assert_eq!(browser.value(&format!("{} - {} <= 400", edge("#moments", "bottom"), edge("#ring", "top"))), true);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_paxos_puzzle_has_few_buttons_tells_a_crash_in_a_sentence_and_shows_both_values_at_their_nodes() {
    let (site, browser) = Site::visited();
    browser.resize(1366, 768);
    browser.open(&site.address("nodes/index.html?exercise=paxos&puzzle=a_forgotten_value"));
    browser.sees("#moments", "Click a link to cut or restore it.");
    let press_all = |buttons: &[&str]| {
        for button in buttons {
            assert!(browser.count(".controls button:not(.for-link, .lesser *)") <= 5, "before {button}");
            press_button(&browser, button);
        }
    };
    press_all(&["disc-2", "isolate", "disc-0", "ask-0", "onward", "onward", "onward", "disc-1", "crash"]);
    browser.sees(".narration", "n2 crashes and loses 1 write that it had not synced.");
    press_all(&["crash", "line-1-2", "disc-2", "ask-0", "onward", "onward"]);
    browser.sees("#moments", "✓ Solved");
    for (node, value) in [(0, "value 1"), (2, "value 2")] {
        assert_eq!(browser.text(&format!("[data-key=node-{node}] .aim .picture-text")), value);
        let boxes =
            format!("all('[data-key=node-{node}], [data-key=disc-{node}]').map((it) => it.getBoundingClientRect())");
        let gap = "([one, other]) => Math.max(...[['left', 'right'], ['top', 'bottom']].flatMap(([low, high]) => \
                   [one[low] - other[high], other[low] - one[high]]))";
        assert_eq!(browser.value(&format!("({gap})({boxes}) < 20")), true, "the state of node {node} is at that node");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn on_a_phone_the_bubble_of_a_message_covers_no_control() {
    let (site, browser) = Site::visited();
    browser.resize(390, 844);
    let mut bubbles = 0;
    for lesson in site.lessons.iter().filter(|lesson| !lesson.plays.puzzles.is_empty()) {
        browser.open(&site.address(&format!("nodes/index.html?exercise={}", lesson.id)));
        browser.sees("#guide .goal", "GOAL");
        let seen = awaited(&browser, include_str!("bubbles.js"), "controlsUnderBubbles()");
        assert_eq!(seen["covered"], json!([]), "{}", lesson.id);
        bubbles += seen["bubbles"].as_u64().expect("it is a number");
    }
    assert!(bubbles > 100, "only {bubbles} messages were selected");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_single_puzzle_in_a_chapter_has_a_title_keeps_its_tick_and_counts_on_the_map() {
    let (site, browser) = Site::visited();
    let visit = || {
        browser.open(&site.address("ch03.html"));
        // The test brings its own figure, so that the chapters are free to choose their puzzles.
        let figure = "<figure class=nodes id=own data-nodes=exactly_once data-puzzle=paid_twice></figure>";
        browser.value(&format!("all('main')[0].innerHTML = '{figure}'"));
        browser.value(&format!("(() => {{ {} }})()", include_str!("../../../../../lessons/web/nodes.js")));
        browser.enter("#own iframe");
    };
    visit();
    browser.sees("#guide h2", "Paid twice");
    browser.sees("#guide .bug", "BUG");
    assert_eq!(browser.count("#guide .tick"), 0);
    for button in ["disc-1", "ask-1", "onward", "pill-0-1-1", "pill-lose", "onward"] {
        press_button(&browser, button);
    }
    browser.sees("#moments", "✓ Solved");
    assert_eq!(browser.count("[data-key=next], .moral"), 0, "these belong to the tour");
    press_button(&browser, "again");
    visit();
    browser.sees("#guide .tick", "✓ SOLVED");
    browser.open(&site.address("index.html"));
    browser.sees(".map li:has([href='ch03.html'])", "exercises · 1 of ");
}
