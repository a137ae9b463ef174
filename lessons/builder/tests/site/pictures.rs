//! What the examples draw, and whether a puzzle fits a screen.

use std::collections::BTreeSet;

use serde_json::Value;
use xtask::course::lesson_picture::{Look, Shape};
use xtask::course::lessons::{self, Lesson};

use crate::site::Site;
use testkit::browser::{Browser, key};

/// Goes through the open example. Returns the labels in its pictures, and its faults: a text that is cut off or is Rust
/// syntax, a message that changes its colour, and a label that is not needed or covers an arrow.
const STEP_THROUGH: &str = include_str!("step_through.js");

const PUZZLES: &str = "figure.nodes:not([data-example]) iframe";

/// The width of a lesson's column on a laptop, and on a phone.
const COLUMNS: [u32; 2] = [748, 343];

fn texts(list: &Value) -> impl Iterator<Item = String> {
    list.as_array().expect("it is a list").iter().map(|text| text.as_str().expect("it is text").to_owned())
}

/// The label of a look that some step of an example must show.
fn required_label(look: &Look) -> Option<&str> {
    let may_be_missing = look.optional || matches!(look.shape, Shape::Role { .. } | Shape::Table { with: Some(_), .. });
    let field = look.of.rsplit('.').find(|key| key.parse::<usize>().is_err());
    look.label.as_deref().or(field).filter(|_| !may_be_missing)
}

fn open_example(site: &Site, browser: &Browser, id: &str, name: &str) {
    browser.open(&site.address(&format!("nodes/index.html?exercise={id}&example={name}")));
    browser.finds("#diagram svg");
    browser.settle();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn no_step_of_any_example_cuts_a_text_off_and_each_field_of_a_picture_exists() {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    let recorded = lessons::recorded(&site.context).unwrap();
    let mut faults = Vec::new();
    for Lesson { id, plays, .. } in site.lessons.iter().chain(&recorded) {
        let mut labels = BTreeSet::new();
        for (index, example) in plays.examples.iter().enumerate() {
            // The first example of each lesson is also read on a phone.
            for width in &COLUMNS[..if index == 0 { 2 } else { 1 }] {
                browser.resize(*width, 800);
                open_example(site, &browser, id, &example.name);
                let seen = browser.value(STEP_THROUGH);
                assert_eq!(seen["steps"], example.steps.len(), "{id}/{}", example.name);
                labels.extend(texts(&seen["labels"]));
                faults.extend(
                    texts(&seen["faults"]).map(|fault| format!("{id}/{} at {width} px: {fault}", example.name)),
                );
            }
        }
        let required = plays.picture.iter().flat_map(|picture| &picture.nodes).filter_map(required_label);
        faults.extend(
            required.filter(|label| !labels.contains(*label)).map(|label| format!("{id} never shows `{label}`")),
        );
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
    browser.has_no_errors();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_step_shows_the_log_as_cells_and_marks_what_its_sentence_speaks_of() {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    open_example(site, &browser, "raft", "figure_8");
    let arrows = browser.count("#diagram .flight");
    browser.press(&key::RIGHT.repeat(6));
    browser.sees("#guide", "Step 7 of 11");
    assert_eq!(browser.text("[data-key=node-0] .picture-gold"), "Leader");
    assert_eq!(browser.text("[data-key=node-0] .picture-open"), "term 1\nc0", "it is not committed");
    assert_eq!(browser.text(".node.down .picture-entry"), "term 2\nc1", "it is on the disk");
    assert_eq!(browser.text(".picture-spoken"), "commit\n0");
    assert!(browser.text("#diagram .label").starts_with("Appended"));
    assert!(browser.count("#diagram .flight") > arrows);
    browser.reload();
    browser.sees("#guide", "Step 7 of 11");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_rings_of_the_groups_show_that_nobody_serves_a_shard_while_it_moves() {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    open_example(site, &browser, "shard_migration", "a_shard_moves");
    let serves_4 = |lane| browser.text(&format!("[data-key=node-{lane}] .picture-own")).contains('4');
    assert_eq!((browser.count("#cards .picture-own"), [1, 2].map(serves_4)), (8, [true, false]));
    browser.press(&key::RIGHT.repeat(2));
    browser.sees("#guide", "nobody serves shard 4");
    assert_eq!([1, 2].map(serves_4), [false, false]);
    assert_eq!(browser.text("#cards .picture-slice.picture-new"), "4");
    browser.press(key::RIGHT);
    browser.sees("#guide", "The shard arrives");
    assert_eq!([1, 2].map(serves_4), [false, true]);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_puzzle_is_solved_without_scrolling_on_a_laptop_and_on_a_phone() {
    let site = Site::built();
    for (width, height) in [(1280, 800), (375, 667)] {
        let browser = Browser::start();
        browser.resize(width, height);
        browser.open(&site.address("ch07/raft.html"));
        browser.enter(PUZZLES);
        browser.value("frameElement.parentElement.scrollIntoView()");
        assert!(browser.is_in_sight("#guide"), "{width} px");
        for button in ["forward", "disc-1", "timer-0"] {
            browser.click_in_sight(&format!("[data-key={button}]"));
        }
        browser.click_in_sight(".pill");
        assert!(browser.is_in_sight("[data-key=pill-lose]"), "{width} px");
        browser.click_in_sight("[data-key=pill-close]");
        let is_solved = (0..12).any(|_| {
            browser.click_in_sight("[data-key=forward]");
            browser.count("#guide .solved") == 1
        });
        assert!(is_solved, "{width} px");
        for part in ["#guide .solved", "#violation", "#ring", ".disc.blamed", ".node.blamed"] {
            assert!(browser.is_in_sight(part), "{part} at {width} px");
        }
        assert_eq!(browser.value("all('.solved')[0].offsetHeight < 30"), true, "it has one line at {width} px");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_cluster_of_the_first_page_runs_by_itself_and_survives_a_crash_of_its_leader() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=raft&demo"));
    browser.finds(".node.picture-gold");
    browser.click(".node.picture-gold [data-key=crash]");
    browser.finds(".node.down");
    browser.sees(".node.picture-gold", "Leader");
}

/// A browser in which an example is open at this step, counted from 1.
fn at_step(id: &str, name: &str, step: usize) -> Browser {
    let (site, browser) = Site::visited();
    browser.reduce_motion();
    browser.resize(COLUMNS[0], 800);
    open_example(site, &browser, id, name);
    browser.press(&key::RIGHT.repeat(step - 1));
    browser.sees("#guide", &format!("Step {step} of"));
    browser
}

/// Where the left or right edge of each of these elements is, in pixels.
fn edges(browser: &Browser, selector: &str, side: &str) -> Vec<f64> {
    let edges = browser.value(&format!("all('{selector}').map((it) => it.getBoundingClientRect().{side})"));
    serde_json::from_value(edges).expect("they are numbers")
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn an_interval_is_drawn_around_the_true_time_and_widens_without_the_server() {
    let browser = at_step("clock_sync", "the_interval_widens", 3);
    browser.sees(".answer:last-child", "true time 1005100");
    let [lefts, rights] = ["left", "right"].map(|side| edges(&browser, ".interval", side));
    let true_time = edges(&browser, ".true-time", "left")[1];
    assert!(lefts[1] < true_time && true_time < rights[1]);
    let growth = (rights[1] - lefts[1]) / (rights[0] - lefts[0]);
    assert!((growth - 117.0 / 16.0).abs() < 0.1, "{growth}");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn two_trees_differ_on_one_path_until_the_missing_entry_has_arrived() {
    let browser = at_step("merkle_sync", "down_the_tree", 6);
    let counts = [".level", ".branch", ".branch.differs", ".branch.sent.differs"].map(|part| browser.count(part));
    assert_eq!(counts, [4, 25, 4, 1]);
    browser.press(key::RIGHT);
    browser.sees("#guide", "n1 takes it");
    assert_eq!([".branch", ".branch.differs"].map(|part| browser.count(part)), [25, 0]);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_tallies_show_two_of_three_echoes_for_each_value_and_which_is_the_liars() {
    let browser = at_step("byzantine_broadcast", "the_double_payment", 3);
    let count = |part| browser.count(&format!("[data-key=node-0] .echoes {part}"));
    assert_eq!([".tally", ".round", ".vote", ".missing", ".of-liar"].map(count), [2, 1, 6, 2, 1]);
    browser.sees("[data-key=node-0] .echoes .round", "for 7");
    browser.sees(".disc.picture-black", "Liar");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_reader_is_seen_to_wait_for_a_lock_and_the_example_fits_a_laptop() {
    let browser = at_step("coherent_store", "somebody_waits", 4);
    browser.sees("[data-key=node-1] .lock", "ann is locked by c1#1");
    browser.sees("[data-key=node-1] .waiter", "c2#1 waits");
    assert!(browser.is_in_sight("#guide") && browser.is_in_sight("#diagram"));
    browser.press(key::RIGHT);
    browser.sees("[data-key=node-1] .lock", "ann is locked by c2#1");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_picture_has_the_words_of_its_sentence() {
    for (id, name, step, part, words) in [
        ("fenced_lock", "a_stale_lease", 4, ".node.paused", "Held"),
        ("saga", "sold_out", 3, "#diagram", "car"),
        ("two_phase_commit", "in_doubt", 8, "[data-key=node-1]", "balances"),
        ("chatty_reads", "a_cached_answer", 4, "#diagram", "x160"),
        ("raft", "a_first_election", 4, "#diagram", "heartbeat"),
    ] {
        at_step(id, name, step).sees(part, words);
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_logs_line_up_across_the_cards_and_only_the_named_message_has_a_label() {
    let browser = at_step("raft", "figure_8", 7);
    let lefts = edges(&browser, "#cards .picture-entry", "left");
    assert_eq!(lefts, [lefts[0]; 3]);
    assert_eq!(browser.count("#diagram .label"), 1);
}
