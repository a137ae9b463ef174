//! Tests in a real browser that the page of a failure opens at its verdict, and its timeline near the violation.

use render::page::{Story, page};
use sim::{EventId, Lane, Tone, Trace};
use testkit::Scratch;
use testkit::browser::Browser;

/// A tall window, a laptop and a phone.
const WINDOWS: [(u32, u32); 3] = [(1400, 1000), (1280, 720), (390, 800)];

/// The page of a run in which every event leads to the violation. The note after message `cause` explains it.
fn failure(messages: u64, cause: u64, happened: &str) -> String {
    let mut trace = Trace::new(["n1", "n2"]);
    let mut because: Vec<EventId> = Vec::new();
    for nth in 0..messages {
        let (from, to) = if nth % 2 == 0 { (Lane(0), Lane(1)) } else { (Lane(1), Lane(0)) };
        let message = trace.send(nth * 1_000, from, to, format!("Ping({nth})"));
        trace.receive(nth * 1_000 + 900, to, message);
        if nth == cause {
            because.push(trace.note(nth * 1_000 + 900, to, Tone::Plain, "decides"));
        }
    }
    let focus = trace.note(messages * 1_000, Lane(0), Tone::Bad, "decides again");
    page(
        &Story {
            exercise: "toy",
            promise: "There is one decision",
            verdict: "broken",
            happened,
            expected: "one decision",
            actual: "two",
            schedule: &[],
            entries_before: 0,
            replay: "cargo xtask replay toy",
            lesson: "cargo xtask lesson toy",
            intervals: None,
            exports: &[("JSON lines", "a_long_name_".repeat(6))],
            trace: &trace,
            focus: Some(focus),
            because: &because,
        },
        &Default::default(),
    )
}

fn open(browser: &Browser, scratch: &Scratch, page: &str, (width, height): (u32, u32)) {
    scratch.write("page.html", page);
    browser.resize(width, height);
    browser.open("about:blank");
    browser.open(&format!("file://{}", scratch.0.join("page.html").display()));
}

/// Whether the first such row is within the visible part of the timeline.
fn is_in_the_timeline(browser: &Browser, css: &str) -> bool {
    let boxes = format!("[all('#timeline')[0], all('{css}')[0]].map((it) => it.getBoundingClientRect())");
    browser.value(&format!("((pane, row) => row.top >= pane.top && row.bottom <= pane.bottom + 1)(...{boxes})")) == true
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_page_opens_at_its_verdict_above_a_timeline_that_shows_the_steps_before_the_violation() {
    let browser = Browser::start();
    let scratch = Scratch::new("page-opening");
    for happened in ["n1 decides twice".to_owned(), "many words ".repeat(300)] {
        for window @ (width, _) in WINDOWS {
            open(&browser, &scratch, &failure(400, 394, &happened), window);
            assert!(browser.value("scrollY") == 0 && browser.is_in_sight("h1"), "{window:?}");
            assert!(is_in_the_timeline(&browser, ".row[aria-selected=true]"), "{window:?}");
            assert!(is_in_the_timeline(&browser, ".row.violation"), "{window:?}");
            assert_eq!(browser.value("all('#timeline')[0].clientHeight > 0.3 * innerHeight"), true, "{window:?}");
            // A phone has the panes below each other.
            assert!(width < 800 || browser.is_in_sight("#next"), "{window:?}");
            assert_eq!(browser.value("document.documentElement.scrollWidth <= innerWidth"), true, "{window:?}");
        }
    }
    browser.has_no_errors();
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn an_early_cause_is_beside_the_violation_among_the_steps_of_the_report() {
    let browser = Browser::start();
    let scratch = Scratch::new("page-cause");
    open(&browser, &scratch, &failure(400, 0, "n1 decides twice"), WINDOWS[0]);
    assert!(is_in_the_timeline(&browser, ".row.violation") && !is_in_the_timeline(&browser, ".row.reported"));
    browser.click("#view option[value=reported]");
    assert!(is_in_the_timeline(&browser, ".row.violation") && is_in_the_timeline(&browser, ".row.reported"));
    browser.click(".row.reported");
    browser.sees("#details", "decides");
    browser.has_no_errors();
}
