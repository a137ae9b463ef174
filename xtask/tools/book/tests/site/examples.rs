//! The pictures of the examples, in the pages of the book.

use std::fs;

use serde_json::json;
use testkit::browser::{Browser, key};

use crate::served::Served;
use crate::site::{Site, text_visited};

const FAULTS: &str = include_str!("example_faults.js");

const COORDINATOR: &str = "[data-example=a_dead_coordinator]";

/// A browser at a page of the book without nodes, so nothing can have been compiled for it.
fn at_page(page: &str) -> Browser {
    let (site, browser) = text_visited();
    browser.reduce_motion();
    browser.resize(1280, 800);
    browser.open(&format!("{site}{page}"));
    browser.finds("figure.example svg");
    browser
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn an_example_opens_complete_and_its_answer_is_folded_until_the_last_step() {
    let browser = at_page("ch09/snapshot_isolation.html");
    let picture = format!("all('{COORDINATOR} .slice').map((it) => it.innerHTML).join()");
    let (first, steps) = (browser.value(&picture), browser.count(&format!("{COORDINATOR} tbody tr")));
    browser.sees(&format!("{COORDINATOR} .question"), "?");
    assert_eq!(browser.count(".example :is(.later, [aria-current], .reply[open])"), 0);
    assert_eq!(browser.text(&format!("{COORDINATOR} button.main")), "Step through");
    browser.click(&format!("{COORDINATOR} button.main"));
    for step in 1..steps {
        assert_eq!(browser.count(&format!("{COORDINATOR} tr.later")), steps - step);
        assert_eq!(browser.count(&format!("{COORDINATOR} .reply[open]")), 0, "step {step}");
        browser.click(&format!("{COORDINATOR} button.main"));
    }
    assert_eq!(browser.count(&format!("{COORDINATOR} tr.later")), 0);
    assert_eq!(browser.count(&format!("{COORDINATOR} .reply[open]")), 1);
    assert_eq!(browser.value(&picture), first);

    browser.value(&format!("all('{COORDINATOR}')[0].example.goTo(-1)"));
    assert_eq!(browser.count(&format!("{COORDINATOR} tr.later")), steps, "the picture is empty");
    browser.click(&format!("{COORDINATOR} .show-all"));
    assert_eq!(browser.count(".example :is(.later, [aria-current], .reply[open])"), 0);
}

/// Scrolls until the top of the example is at this height in the window.
fn scroll_to(browser: &Browser, top: i32) {
    browser.value(&format!("scrollBy(0, all('{COORDINATOR}')[0].getBoundingClientRect().top - {top})"));
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn an_arrow_key_does_not_turn_the_page_while_an_example_is_in_sight() {
    let browser = at_page("ch09/snapshot_isolation.html");
    browser.value(&format!("all('figure.nodes:not({COORDINATOR})').forEach((it) => it.remove())"));
    // mdBook prevents the default of a key with which it turns the page.
    let right = "new KeyboardEvent('keydown', { key: 'ArrowRight', bubbles: true, cancelable: true })";
    scroll_to(&browser, 780);
    assert_eq!(browser.value(&format!("document.body.dispatchEvent({right})")), true);
    scroll_to(&browser, 450);
    browser.press(&key::RIGHT.repeat(2));
    browser.sees(&format!("{COORDINATOR} .place"), "Step 2 of");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn on_a_phone_all_captions_are_listed_and_the_controls_cover_neither_the_top_nor_the_present_step() {
    let browser = at_page("ch09/snapshot_isolation.html");
    browser.resize(390, 600);
    browser.finds(&format!("{COORDINATOR}.narrow"));
    let steps = browser.count(&format!("{COORDINATOR} tbody tr"));
    let listed = format!("all('{COORDINATOR} .captions li').filter((it) => it.checkVisibility()).length");
    assert_eq!(browser.value(&listed), steps);
    let edge = |css: &str, side: &str| format!("all('{COORDINATOR} {css}')[0].getBoundingClientRect().{side}");
    let is_clear =
        |css: &str| browser.value(&format!("{} <= {} + 1", edge(css, "bottom"), edge(".controls", "top"))) == true;
    scroll_to(&browser, 300);
    assert!(is_clear("tbody"));
    for step in 1..=steps {
        browser.value(&format!("all('{COORDINATOR}')[0].example.walk(1)"));
        assert!(is_clear("tr[aria-current]") && browser.is_in_sight(&format!("{COORDINATOR} .main")), "step {step}");
        scroll_to(&browser, 500);
        assert!(is_clear("tbody tr"), "step {step}");
    }
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn insets_stand_on_the_lines_in_their_colours_and_arrows_show_what_became_of_a_message() {
    let browser = Browser::start();
    // Without a compiler, so that no puzzle is built.
    let book = Served::start(&[], &[("CARGO", "no-cargo")]);
    let open = |page: &str| {
        browser.open(&format!("{}{page}.html", book.address));
        assert_eq!(browser.value("Paper.drawn"), json!([]));
    };
    let colours = |elements: &str| browser.value(&format!("{elements}.map((it) => getComputedStyle(it).borderColor)"));
    let in_inset = |example: &str, css: &str| {
        let parts = format!("(it) => [...it.shadowRoot.querySelectorAll('{css}')]");
        colours(&format!("all('[data-example={example}] .inset').flatMap({parts})"))
    };
    browser.resize(1280, 800);
    open("ch05");
    let writer_and_reader = colours("all('[data-example=two_majorities_meet] thead .actor:not(.ink)')");
    assert_eq!(writer_and_reader.as_array().unwrap().len(), 2);
    assert_eq!(in_inset("two_majorities_meet", ".band"), writer_and_reader);
    for (page, mark) in
        [("ch05", ".inset"), ("ch07", ".inset"), ("ch03/causal_broadcast", ".in-flight"), ("ch02", ".pill")]
    {
        open(page);
        assert!(browser.count(mark) > 0, "{page}");
        assert_eq!(browser.value(FAULTS), json!([]), "{page}");
    }
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_formula_stays_on_one_line_and_each_frame_has_landmarks_of_its_own() {
    let browser = at_page("ch07.html");
    let text = "<p id=text>2f + 1 nodes, or <code>n - f + 1</code></p><iframe title=Puzzle></iframe>";
    browser.value(&format!("all('main')[0].innerHTML = '{text}'"));
    browser.value(&format!("(() => {{ {} }})()", include_str!("../../../../../lessons/web/frame.js")));
    assert_eq!(browser.value("all('#text')[0].textContent"), "2f\u{a0}+\u{a0}1 nodes, or n - f + 1");
    browser.value("all('iframe')[0].srcdoc = '<main></main>'");
    browser.waits_for("all('iframe')[0].contentDocument.querySelector('main')?.ariaLabel?.startsWith('Puzzle')");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn two_actors_of_one_node_have_a_line_each_and_their_colours_in_the_captions() {
    let browser = at_page("ch09/snapshot_isolation.html");
    let of_all =
        |css: &str, property: &str| browser.value(&format!("all('{COORDINATOR} {css}').map((it) => {property})"));
    assert_eq!(of_all("thead .actor", "it.textContent"), json!(["transfer", "node of x", "audit", "node of y"]));
    let in_text = of_all(".caption b", "[it.textContent, getComputedStyle(it).color]");
    let in_picture = of_all("thead .actor:not(.ink)", "[it.textContent, getComputedStyle(it).color]");
    for actor in in_picture.as_array().unwrap() {
        assert!(in_text.as_array().unwrap().contains(actor), "{actor} is not in {in_text}");
    }
    for mark in [".cross", ".down", ".held"] {
        assert!(browser.count(&format!("{COORDINATOR} {mark}")) > 0, "the crash and the locks are drawn: {mark}");
    }
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_partition_is_a_band() {
    assert!(at_page("ch05.html").count("[data-example=reads_at_another_node] .band") > 0);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn no_example_cuts_off_or_covers_a_label_on_a_laptop_or_a_phone() {
    let (site, browser) = Site::visited();
    let source = site.context.root.join("lessons/src");
    let summary = fs::read_to_string(source.join("SUMMARY.md")).unwrap();
    let pages = summary.lines().filter_map(|line| line.rsplit_once("](")?.1.strip_suffix(".md)"));
    let has_example =
        |page: &&str| fs::read_to_string(source.join(format!("{page}.md"))).unwrap().contains("{{#example");
    let pages: Vec<&str> = pages.filter(has_example).collect();
    assert!(pages.len() > 40, "{pages:?}");
    for width in [1280, 390] {
        browser.resize(width, 800);
        for page in &pages {
            browser.open(&site.address(&format!("{page}.html")));
            assert_eq!(browser.value("Paper.drawn"), json!([]), "{page}");
            assert_eq!(browser.value(FAULTS), json!([]), "{page} at {width} px");
        }
    }
    browser.has_no_errors();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn insets_show_logs_as_cells_and_the_drawings_of_algorithms() {
    let (site, browser) = Site::visited();
    for (page, example, part) in [
        ("ch07/raft.html", "figure_8", ".picture-entry"),
        ("ch02/clock_sync.html", "the_interval_widens", ".interval"),
        ("ch06/merkle_sync.html", "down_the_tree", ".branch.differs"),
        ("ch10/byzantine_broadcast.html", "the_double_payment", ".tally"),
    ] {
        browser.open(&site.address(page));
        assert_eq!(browser.value("Paper.drawn"), json!([]));
        let is_drawn =
            format!("all('[data-example={example}] .inset').some((it) => it.shadowRoot.querySelector('{part}'))");
        assert_eq!(browser.value(&is_drawn), true, "{example}");
    }
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_choice_of_the_closing_question_says_why_only_when_it_is_picked() {
    let browser = at_page("ch03/exactly_once.html");
    assert!(!browser.text(".choices").contains("Right."));
    browser.click(".choices > ol > li:nth-child(2) button");
    browser.sees(".choices .is-wrong", "Wrong. TCP resends only while");
    assert!(!browser.text(".choices").contains("Right."));
    browser.click(".choices > ol > li:nth-child(4) button");
    browser.finds(".choices .is-right a[href$='#example-a_retry_is_new_data']");
}
