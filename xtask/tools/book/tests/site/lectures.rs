//! The lectures, and an example that fills the screen. They use the served book, which has the insets.

use std::fs;

use serde_json::json;
use testkit::browser::{Browser, key};

use crate::served::Served;

pub const PRESENTATION: &str = "all('.deck')[0]?.presentation";

/// The words of each state that the present slide shows, in a card of its beginning or in its rows.
const FIRST_STATES: &str = "[...all('.current .beginning')[0]?.shadowRoot.querySelectorAll('.card') ?? [],
    ...all('.current tbody text')].filter((it) => getComputedStyle(it).visibility === 'visible')
    .map((it) => (it.innerText ?? it.textContent).split(/\\s+/).join(' '))";

pub fn present(browser: &Browser, book: &str, page: &str) {
    browser.resize(1280, 720);
    browser.open(&format!("{book}{page}"));
    browser.waits_for(&format!("Boolean({PRESENTATION})"));
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn every_plan_is_a_lecture_whose_slides_fit_and_can_be_read() {
    let browser = Browser::start();
    let book = Served::start(&[], &[]);
    browser.open(&format!("{}lectures/index.html", book.address));
    let listed = browser.value("all('#lecture-list > li > a').map((it) => it.getAttribute('href'))");
    let listed = Vec::from_iter(listed.as_array().unwrap().iter().map(|it| it.as_str().unwrap()));
    let files = fs::read_dir(testkit::root().join("lessons/src/lectures")).unwrap().flatten();
    assert_eq!(listed.len(), files.filter(|it| it.path().extension().is_some_and(|it| it == "md")).count() - 1);
    assert!(listed.len() >= 20, "{listed:?}");
    for page in listed {
        present(&browser, &book.address, &format!("lectures/{page}"));
        let plan = fs::read_to_string(testkit::root().join("lessons/src/lectures").join(page.replace(".html", ".md")));
        let slides = browser.count(".slide");
        assert!(slides > plan.unwrap().matches("\n## [").count() as u64, "a slide of {page} is missing");
        let faults = browser.value(&format!("({})", include_str!("slide_faults.js").trim_end().trim_end_matches(';')));
        assert_eq!(faults, json!([]), "{page}");
        // An instructor's own lectures may have any shape.
        if page.starts_with(|first: char| first.is_ascii_digit()) {
            let lively = browser.count(".slide:has(img, figure, [data-turn], .body > blockquote, details)");
            assert!((20..=30).contains(&slides) && 2 * lively >= slides, "{page}: {lively} of {slides}");
        }
    }
    browser.has_no_errors();
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_clicker_reveals_an_answer_before_it_turns_the_slide_and_paper_has_all_answers() {
    let browser = Browser::start();
    let book = Served::start(&[], &[]);
    present(&browser, &book.address, "lectures/14-raft.html#slide-5");
    assert!(browser.text(".current").contains("What goes wrong") && !browser.text(".current").contains("split brain"));
    assert_eq!(browser.value("all('.current template')[0].content.textContent.includes('Design 1')"), true);
    browser.press(key::PAGE_DOWN);
    browser.sees(".current", "split brain");
    for key in [" ", key::RIGHT, key::PAGE_DOWN, key::PAGE_UP] {
        browser.press(key);
    }
    browser.sees(".current", "votes are spent");
    assert_eq!(browser.value("location.hash"), "#slide-6-step-1");
    browser.value(&format!("{PRESENTATION}.goTo(all('.slide').findIndex((it) => it.querySelector('.choices')), 0)"));
    assert_eq!(browser.value("all('.current .choices > ol > li > div').some((it) => it.offsetHeight > 0)"), false);
    let looks = "all('.current .choices button').map((it) => it.offsetWidth + getComputedStyle(it).borderColor)";
    assert_eq!(browser.value(&format!("new Set({looks}).size")), 1, "the right choice looks like the others");
    browser.press(key::PAGE_DOWN);
    browser.sees(".current .is-right", "Right.");
    browser.value("dispatchEvent(new Event('beforeprint'))");
    assert_eq!(browser.count(".slide :is(.withheld, details:not([open]), .example:not(.for-paper))"), 0);
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn an_example_fills_the_screen_from_its_question_to_its_answer_and_never_shrinks() {
    let browser = Browser::start();
    let book = Served::start(&[], &[]);
    browser.open(&format!("{}ch07.html", book.address));
    browser.finds(".full-screen");
    let figures = "figure.nodes, .strip, p:has(> .checkbox-label):not(.strip *, .on-paper *)";
    assert_eq!(browser.count("a.full-screen"), browser.count(&format!("main :is({figures})")));
    browser.click("a[href='?slide=figure-old_term']");
    browser.finds(".slide.current img[src$='old_term.svg']");

    present(&browser, &book.address, "ch07/raft.html?slide=example-figure_8");
    let steps = browser.count(".current tbody tr");
    assert_eq!(browser.count(".current tr.later"), steps);
    browser.sees(".side", "?");
    let in_sight = |css| format!("all('{css}').filter((it) => getComputedStyle(it).visibility === 'visible')");
    assert_eq!(browser.value(&format!("{}.length", in_sight(".current .ahead"))), 3 * steps);
    let follower = "Follower term 1 log empty";
    assert_eq!(browser.value(FIRST_STATES), json!(["Leader term 1 log empty", follower, follower]));
    let width = "all('.current .slice').at(-1).getBoundingClientRect().width";
    let at_first = browser.value(width);
    (0..=steps).for_each(|_| browser.press(key::PAGE_DOWN));
    browser.sees(".side", "ANSWER");
    assert_eq!((browser.count(".current tr.later"), browser.value(width)), (0, at_first));
    browser.press(key::ESCAPE);
    browser.waits_for("location.hash === '#example-figure_8' && all('.deck').length === 0");
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn an_example_begins_with_the_recorded_states_of_its_nodes_before_its_first_event() {
    let browser = Browser::start();
    let book = Served::start(&[], &[]);
    let cases = [
        // The run has an election before the example begins.
        (
            "08-leases-and-fencing",
            "two_leaders",
            json!(["Leader leader n1", "Follower leader n1", "Follower leader n1"]),
        ),
        // The picture of these nodes is empty at first, so they show a field.
        ("19-byzantine-faults", "the_origin_is_trusted", json!(["broadcasts empty", "broadcasts empty"])),
        // The recordings of chapter 1 have no states, but this example's first row names one.
        ("02-rpc-and-the-fallacies", "a_cached_answer", json!(["key 7 = v0"])),
        // The first event is a payment, which has not been made yet.
        ("04-logical-clocks", "money_in_transit", json!(["balance 100", "balance 100", "balance 100"])),
    ];
    for (lecture, example, states) in cases {
        present(&browser, &book.address, &format!("lectures/{lecture}.html"));
        let slide = format!("all('.slide').findIndex((it) => it.querySelector('[data-example={example}]'))");
        browser.value(&format!("{PRESENTATION}.goTo({slide}, 0)"));
        assert_eq!(browser.value(FIRST_STATES), states, "{example}");
    }
    let is_shown = "all('.current .beginning')[0].checkVisibility({ visibilityProperty: true })";
    browser.press(key::PAGE_DOWN);
    assert_eq!(browser.value(is_shown), false);
    browser.press(key::PAGE_UP);
    assert_eq!(browser.value(is_shown), true);
    browser.value("dispatchEvent(new Event('beforeprint'))");
    assert_eq!(browser.value(is_shown), false);
    browser.has_no_errors();
}
