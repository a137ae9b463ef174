//! Giving a lecture: its notes, its puzzles, text that is too long for a slide, and a touch screen.

use serde_json::json;
use testkit::browser::{Browser, key};

use crate::lectures::{PRESENTATION, present};
use crate::served::Served;
use crate::site::text_visited;

#[test]
#[ignore = "push tier: needs Chromium"]
fn the_notes_have_the_answer_and_follow_the_slides_after_a_reload_of_either_window() {
    let (site, browser) = text_visited();
    present(&browser, site, "lectures/14-raft.html#slide-5");
    browser.value("window.name = 'slides'");
    browser.press("n");
    let notes = browser.value("sessionStorage.notesChannel");
    let notes = notes.as_str().unwrap();
    browser.switch_to_window(notes);
    browser.sees(".notes .answer", "split brain");

    browser.switch_to_window("slides");
    browser.press(key::PAGE_DOWN);
    browser.reload();
    browser.sees(".current", "split brain");
    browser.press(key::PAGE_DOWN);
    browser.switch_to_window(notes);
    browser.sees(".notes .answer", "votes are spent");

    browser.reload();
    browser.sees(".notes .answer", "votes are spent");
    browser.press(key::PAGE_DOWN);
    browser.sees(".notes", "step 1 of 1");
    browser.switch_to_window("slides");
    browser.sees(".current", "votes are spent");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn on_a_phone_an_example_fills_the_screen_and_is_stepped_and_left_by_touch() {
    let (site, browser) = text_visited();
    browser.be_a_phone(390, 844);
    browser.open(&format!("{site}ch07/raft.html?slide=example-figure_8"));
    browser.sees(".side", "QUESTION");
    let too_small = "all('.deck nav > *').filter((it) => it.offsetHeight < 44 || it.offsetWidth < 44
        || !it.checkVisibility({ opacityProperty: true })).map((it) => it.textContent)";
    assert_eq!(browser.value(too_small), json!([]));
    assert_eq!(browser.value("all('.current .slice')[0].getBoundingClientRect().width > 360"), true);
    browser.tap(".deck nav button:nth-child(2)");
    browser.sees(".side", "STEP 1 OF");
    browser.tap(".current .steps");
    browser.sees(".side", "STEP 2 OF");
    browser.tap(".deck nav a");
    browser.waits_for("location.hash === '#example-figure_8' && all('.deck').length === 0");

    // The swipes come last, because the browser may take a tap after one as stopping its momentum.
    browser.open(&format!("{site}ch07/raft.html?slide=example-figure_8#slide-1-step-2"));
    browser.sees(".side", "STEP 2 OF");
    browser.swipe(".current .steps", -100);
    browser.sees(".side", "STEP 3 OF");
    browser.swipe(".current .steps", 100);
    browser.sees(".side", "STEP 2 OF");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn what_is_too_long_for_a_slide_goes_on_to_further_ones_and_pictures_cover_nothing() {
    let (site, browser) = text_visited();
    present(&browser, site, "lectures/14-raft.html");
    let faults = format!("({})", include_str!("long_slides.js").trim_end().trim_end_matches(';'));
    assert_eq!(browser.value(&faults), json!([]));
}

#[test]
#[ignore = "full tier: compiles the nodes of a lesson, and needs Chromium"]
fn a_clicker_steps_through_the_solution_of_a_puzzle_and_works_while_it_has_the_focus() {
    let browser = Browser::start();
    let book = Served::start(&[], &[]);
    browser.reduce_motion();
    present(&browser, &book.address, "lectures/05-exactly-once.html");
    browser.value(&format!("{PRESENTATION}.goTo(all('.slide').findIndex((it) => it.matches('.is-puzzle')), 0)"));
    let steps = browser.count(".current .solution li");
    let frame = "all('.is-puzzle iframe')[0]?.contentDocument";
    let shows = |step| format!("Boolean({frame}?.querySelector('[aria-busy=false] .says > .now:nth-child({step})'))");
    browser.press(key::PAGE_DOWN);
    browser.waits_for_a_build(&shows(1));

    browser.enter(".is-puzzle iframe");
    // The driver's clicks miss in a frame that is magnified.
    browser.value("all('[data-key=walkthrough-next]')[0].focus()");
    browser.press(key::ENTER);
    browser.waits_for("top.location.hash.endsWith('-step-2')");
    browser.press(key::RIGHT);
    browser.waits_for("top.location.hash.endsWith('-step-3')");
    (3..steps).for_each(|_| browser.press(key::PAGE_DOWN));
    browser.finds(".verdict");
    browser.press(key::PAGE_DOWN);
    let place = || browser.value("top.location.hash");
    let after_the_puzzle = place();
    assert_eq!(
        browser.value("frameElement.closest('.current') === null && top.document.activeElement.tagName"),
        "BODY"
    );
    browser.press(key::RIGHT);
    assert_ne!(place(), after_the_puzzle);
}
