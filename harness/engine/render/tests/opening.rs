//! Tests in a real browser that the page of a failure opens at its verdict, and its diagram at the violation.
//!
//! In the page's diagram, `.band` highlights the row of the violation, and `.earlier` the row of an event that explains
//! it.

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
    page(&Story {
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
    })
}

fn open(browser: &Browser, scratch: &Scratch, page: &str, (width, height): (u32, u32)) {
    scratch.write("page.html", page);
    browser.resize(width, height);
    browser.open("about:blank");
    browser.open(&format!("file://{}", scratch.0.join("page.html").display()));
}

/// An expression about the box of the diagram (`box`), its lanes' names (`names`) and its first such element (`row`).
fn measure(browser: &Browser, css: &str, expression: &str) -> f64 {
    let run = "all('.run').find((run) => run.clientHeight > 0)";
    let parts = format!("[{run}, {run}.querySelector('.names'), {run}.querySelector('{css}')]");
    let value = format!("((box, names, row) => {expression})(...{parts}.map((one) => one.getBoundingClientRect()))");
    browser.value(&value).as_f64().expect("it is a number")
}

fn is_in_sight(browser: &Browser, css: &str) -> bool {
    let margins = "Math.min(row.top - names.bottom, box.bottom - row.bottom, row.top, innerHeight - row.bottom)";
    measure(browser, css, margins) >= 0.0
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_page_opens_at_its_verdict_above_a_diagram_that_fills_the_window_with_the_events_before_the_violation() {
    let browser = Browser::start();
    let scratch = Scratch::new("page-opening");
    for happened in ["n1 decides twice".to_owned(), "many words ".repeat(300)] {
        for window in WINDOWS {
            open(&browser, &scratch, &failure(400, 394, &happened), window);
            assert!(browser.value("scrollY") == 0 && browser.is_in_sight("h1"), "{window:?}");
            if !browser.is_in_sight("#slider") {
                browser.value("document.getElementById('views').scrollIntoView()");
            }
            assert!(is_in_sight(&browser, ".band") && is_in_sight(&browser, ".earlier"), "{window:?}");
            assert!(measure(&browser, ".band", "box.bottom - row.bottom") < 70.0, "{window:?}");
            assert!(measure(&browser, ".band", "box.height / innerHeight") > 0.4, "{window:?}");
            assert!(measure(&browser, ".band", "innerHeight - box.bottom") < 180.0, "{window:?}");
            assert!(browser.is_in_sight("#slider"), "{window:?}");
            assert_eq!(browser.value("document.documentElement.scrollWidth <= innerWidth"), true, "{window:?}");
        }
    }
    browser.has_no_errors();
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_short_run_is_whole_below_its_title_and_an_early_cause_is_one_click_away() {
    let browser = Browser::start();
    let scratch = Scratch::new("page-cause");
    open(&browser, &scratch, &failure(12, 0, "n1 decides twice"), WINDOWS[0]);
    assert!(browser.is_in_sight("h1") && is_in_sight(&browser, ".earlier") && is_in_sight(&browser, ".band"));

    open(&browser, &scratch, &failure(400, 0, "n1 decides twice"), WINDOWS[0]);
    assert!(is_in_sight(&browser, ".band") && !is_in_sight(&browser, ".earlier"));
    browser.click_in_sight("#to-earlier");
    assert!(is_in_sight(&browser, ".earlier") && browser.text("#said").ends_with("n2: decides"));
    browser.has_no_errors();
}
