//! Examples and puzzles, with the mouse and with the keyboard.

use course::lesson_plays::Step;
use report::play::Act;
use testkit::browser::{Browser, key};

use crate::site::Site;

pub fn press_button(browser: &Browser, name: &str) {
    browser.click(&format!("[data-key=\"{name}\"]"));
}

/// Drags the slider there. A run gets longer when one steps beyond its end.
fn go_to(browser: &Browser, at_us: u64) {
    let drag = format!("slider.dispatchEvent(new Event('input', {{ data: slider.value = {at_us} }}))");
    while browser.value(&format!("({drag}, slider.max < {at_us})")) == true {
        browser.settle();
        press_button(browser, "forward");
    }
    browser.settle();
}

/// The buttons that make a move, in their order.
fn buttons(act: &Act) -> Vec<String> {
    let at = |node: &u16, button: &str| vec![format!("select-{node}"), button.to_owned()];
    let on = |from, to, nth, button: &str| vec![format!("message-{from}-{to}-{nth}"), button.to_owned()];
    match act {
        Act::Crash { node } | Act::Restart { node } => at(node, "crash"),
        Act::LoseDisk { node } => at(node, "disk"),
        Act::Pause { node } | Act::Resume { node } => at(node, "pause"),
        Act::Ask { node, item } => at(node, &format!("ask-{item}")),
        Act::Timer { node, id } => at(node, &format!("timer-{id}")),
        Act::Cut { a, b } | Act::Mend { a, b } => at(a, &format!("link-{}-{}", a.min(b), a.max(b))),
        Act::Partition { side } => side.iter().map(|node| format!("side-{node}")).chain(["partition".into()]).collect(),
        Act::Heal => vec!["heal".to_owned()],
        Act::Hold { from, to, nth } | Act::Release { from, to, nth } => on(from, to, nth, "hold"),
        Act::Duplicate { from, to, nth } => on(from, to, nth, "duplicate"),
        Act::Lose { from, to, nth } => on(from, to, nth, "lose"),
    }
}

/// With all moves and panels, at the very moments of the steps.
fn click_through(browser: &Browser, steps: &[Step]) {
    // A click would scroll a lesson, whose other frames then load and move the button.
    browser.value("all('[data-key=more]')[0].focus()");
    browser.press(key::ENTER);
    browser.finds("[data-key=more][aria-expanded=true]");
    for Step { at_us, moves, .. } in steps {
        go_to(browser, *at_us);
        moves.iter().flat_map(buttons).for_each(|name| press_button(browser, &name));
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_copy_that_is_held_back_can_be_released_after_the_original_has_arrived() {
    let (site, browser) = Site::visited();
    for (id, name) in [("exactly_once", "forgotten_and_new_again"), ("mutual_exclusion", "an_old_permission")] {
        let puzzles = &site.lessons.iter().find(|lesson| lesson.id == id).unwrap().plays.puzzles;
        browser.open(&site.address(&format!("nodes/index.html?exercise={id}")));
        browser.sees("#guide .goal", "GOAL");
        press_button(&browser, &format!("puzzle-{name}"));
        click_through(&browser, &puzzles.iter().find(|puzzle| puzzle.name == name).unwrap().steps);
        browser.sees("#moments", "✓ Solved");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_puzzles_about_lost_disks_and_feeds_are_solved_by_clicks() {
    let (site, browser) = Site::visited();
    for id in ["lost_disk", "change_feed"] {
        for puzzle in &site.lessons.iter().find(|lesson| lesson.id == id).unwrap().plays.puzzles {
            browser.open(&site.address(&format!("nodes/index.html?exercise={id}")));
            browser.sees("#guide .goal", "GOAL");
            press_button(&browser, &format!("puzzle-{}", puzzle.name));
            click_through(&browser, &puzzle.steps);
            browser.sees("#moments", "✓ Solved");
        }
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn each_puzzle_of_the_tour_opens_in_its_frame_and_is_solved_by_clicks() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("tour.html"));
    let puzzles = browser.value("all('figure[data-puzzle]').map(({ dataset }) => [dataset.nodes, dataset.puzzle])");
    let puzzles: Vec<(String, String)> = serde_json::from_value(puzzles).unwrap();
    assert_eq!(puzzles.len(), 10);
    for (id, name) in puzzles {
        let puzzles = &site.lessons.iter().find(|lesson| lesson.id == id).unwrap().plays.puzzles;
        let puzzle = puzzles.iter().find(|puzzle| puzzle.name == name).unwrap();
        browser.open(&site.address("tour.html"));
        browser.enter(&format!("figure[data-puzzle={name}] iframe"));
        browser.sees("#guide", puzzle.goal.as_ref().unwrap());
        assert_eq!(browser.count("#header nav"), 0, "the tour has its own order");
        click_through(&browser, &puzzle.steps);
        browser.sees("#moments", "✓ Solved");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_first_puzzle_of_every_lesson_is_solved_by_clicks_and_the_right_code_survives_them() {
    let (site, browser) = Site::visited();
    let firsts: Vec<_> = site.lessons.iter().filter_map(|it| Some((&it.id, it.plays.puzzles.first()?))).collect();
    assert!(firsts.len() >= 32, "a lesson has lost its puzzles");
    for (id, puzzle) in firsts {
        browser.open(&site.address(&format!("nodes/index.html?exercise={id}")));
        browser.sees("#guide .goal", "GOAL");
        click_through(&browser, &puzzle.steps);
        browser.sees("#moments", "✓ Solved");
        browser.click(".checker > summary");
        browser.sees(".checker", &site.context.course.exercise(id).unwrap().1.title_of(&puzzle.breaks));
        press_button(&browser, "compare");
        browser.sees("#moments", "It keeps its promises.");
        assert_eq!(browser.count("#violation .bad"), 0, "{id}");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_puzzle_in_a_lesson_is_loaded_late_solved_by_keys_remembered_and_shared() {
    let (site, browser) = Site::visited();
    let puzzles = "figure.nodes:not([data-example]) iframe";
    browser.open(&site.address("ch07/raft.html"));
    browser.finds(puzzles);
    assert_eq!(browser.count(&format!("{puzzles}[src]")), 0, "nobody has come near them");
    browser.enter(puzzles);
    browser.tab_to("[data-key=hint]");
    assert!(!browser.text("#moments").contains("Hint:"));
    browser.press(key::ENTER);
    browser.sees("#moments", "Hint:");

    // The arrows are the player's, and don't turn the book's page.
    browser.press(key::RIGHT);
    browser.sees("[data-key=node-0]", "Candidate");
    browser.press(&format!("2t{}", key::RIGHT.repeat(12)));
    browser.sees("#moments", "✓ Solved");
    press_button(&browser, "more");
    let link = browser.value("link.href");
    let moves = browser.text("#moves ol");
    let link = link.as_str().expect("it is text");

    browser.reload();
    browser.enter(puzzles);
    browser.sees("nav button:first-child", "✓ solved");
    browser.sees("nav [aria-pressed=true]", "2.");

    let other = Browser::start();
    other.open(link);
    other.sees("#moves ol", &moves);
    let (token, mutant) = link.split_once("?play=").and_then(|(_, query)| query.split_once("&mutant=")).unwrap();
    assert_eq!(other.value("all('.command')[0].textContent"), format!("cargo xtask play {token} --mutant {mutant}"));
    other.press(key::END);
    other.sees("#violation", "Broken at");
    other.press("a");
    assert!(!other.text("body").to_lowercase().contains("solved"), "the moves are somebody else's");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_shown_solution_says_something_at_each_step_and_solves_nothing() {
    let (site, browser) = Site::visited();
    let plays = &site.lessons.iter().find(|lesson| lesson.id == "fenced_lock").unwrap().plays;
    let follow = |steps: &[Step]| {
        for step in steps {
            browser.sees(".says .now", &step.says.replace('`', ""));
            press_button(&browser, "walkthrough-next");
        }
    };
    browser.open(&site.address("nodes/index.html?exercise=fenced_lock"));
    browser.sees("#guide .goal", "GOAL");
    press_button(&browser, "hint");
    press_button(&browser, "way");
    follow(&plays.puzzles[0].steps);
    browser.click(".checker > summary");
    browser.sees(".checker", "Broken at");
    assert!(!browser.text(".checker").contains("Tokens only grow"), "the tokens are 1 and 2");
    press_button(&browser, "compare");
    browser.sees("#moments", &plays.puzzles[0].right.replace('`', ""));
    browser.reload();
    browser.sees("#moments", "Hint");
    assert!(!browser.text("nav").contains("solved") && browser.count("#moves li") == 0);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn an_example_opens_at_its_step_and_loads_its_nodes_at_the_first_move() {
    let (site, browser) = Site::visited();
    let examples = &site.lessons.iter().find(|lesson| lesson.id == "fenced_lock").unwrap().plays.examples;
    let steps = &examples.iter().find(|example| example.name == "a_stale_lease").unwrap().steps[..3];
    let moves = steps.iter().map(|step| step.moves.len() as u64).sum::<u64>();
    let has_nodes = || browser.value("performance.getEntries().some(({ name }) => name.endsWith('.wasm'))") == true;
    browser.open(&site.address("nodes/index.html?exercise=fenced_lock&example=a_stale_lease&step=3"));
    browser.sees("[data-key=node-2]", "paused");
    browser.sees(".pill.held", "held");
    assert_eq!(browser.value("slider.valueAsNumber"), steps[2].at_us);
    assert_eq!((browser.count("#moves [data-key=move]"), has_nodes()), (moves, false));
    browser.press("3p");
    assert_eq!((browser.count("#moves [data-key=move]"), has_nodes()), (moves + 1, true));
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_page_goes_on_after_hundreds_of_runs() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=lamport_clock"));
    browser.sees("#guide .goal", "GOAL");
    browser.press(&format!("{}a", "au".repeat(200)));
    assert_eq!((browser.text("#troubles"), browser.count("#moves li")), (String::new(), 1));
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_damaged_link_is_told_what_is_wrong() {
    let (site, browser) = Site::visited();
    for (query, told) in [
        ("", "names no exercise"),
        ("?play=rafft/a@=P1", "an exercise called “rafft”"),
        ("?play=raft/a_term_has_one_leader@=P1U0", "version"),
        ("?play=raft/a_term_has_one_leader@=P1U0&mutant=gone", "not in this version of the book"),
    ] {
        browser.open(&site.address(&format!("nodes/index.html{query}")));
        browser.sees("#troubles", told);
        assert_eq!(browser.count("header a[href='../get-the-course.html']"), 1);
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_missed_deadline_solves_a_puzzle_once_the_reader_has_let_the_time_pass() {
    let (site, browser) = Site::visited();
    let puzzles = &site.lessons.iter().find(|lesson| lesson.id == "counters").unwrap().plays.puzzles;
    let puzzle = puzzles.last().unwrap();
    browser.open(&site.address("nodes/index.html?exercise=counters"));
    browser.sees("#guide .goal", "GOAL");
    press_button(&browser, &format!("puzzle-{}", puzzle.name));
    let last_move = puzzle.steps.iter().rposition(|step| !step.moves.is_empty()).unwrap();
    click_through(&browser, &puzzle.steps[..=last_move]);
    assert_eq!(browser.text("#violation"), "");
    while browser.text("#violation").is_empty() {
        assert!(browser.value("slider.valueAsNumber < 3e6") == true, "the deadline is two seconds");
        press_button(&browser, "wait");
    }
    browser.sees("#moments", "✓ Solved");
    browser.sees("#diagram", "the deadline has passed");
}
