//! The book keeps the reader's place, and what they were doing there.

use testkit::browser::{Browser, key};

use crate::site::text_visited;

/// Far down in a chapter, below several examples.
const LINE: &str = "all('#total-order-broadcast ~ p')[0]";

#[track_caller]
fn assert_is_at_the_line(browser: &Browser) {
    browser.value("Paper.drawn.then(() => new Promise((done) => requestAnimationFrame(() => setTimeout(done))))");
    let top = browser.value(&format!("{LINE}.getBoundingClientRect().top"));
    assert!(top.as_f64().is_some_and(|top| (top - 200.0).abs() < 2.0), "the line is at {top}, and was at 200");
}

fn go_back_to(browser: &Browser, address_end: &str) {
    browser.value("history.back()");
    browser.waits_for(&format!("location.href.endsWith('{address_end}') && document.readyState === 'complete'"));
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn back_a_reload_and_closing_the_search_return_to_the_line_that_was_being_read() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch03.html#fault-models"));
    browser.value("Paper.drawn");
    assert!(browser.is_in_sight("#fault-models"));
    browser.value("all('#in_brief')[0].open = true");
    browser.value(&format!("scrollBy(0, {LINE}.getBoundingClientRect().top - 200)"));
    browser.reload();
    assert_is_at_the_line(&browser);
    assert_eq!(browser.count("#in_brief[open]"), 1);

    browser.click_in_sight(".wordmark");
    go_back_to(&browser, "#fault-models");
    assert_is_at_the_line(&browser);

    browser.click_in_sight(".open-search");
    assert!(browser.is_in_sight("#mdbook-searchbar"));
    browser.press(key::ESCAPE);
    assert_is_at_the_line(&browser);

    browser.press("/vector clock");
    browser.finds("#mdbook-searchresults a[href^='ch02']");
    browser.click("#mdbook-searchresults a[href^='ch02']");
    go_back_to(&browser, "clock");
    assert!(browser.is_in_sight("#mdbook-searchbar"));
    go_back_to(&browser, "#fault-models");
    assert_is_at_the_line(&browser);
    browser.has_no_errors();
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_practice_problem_keeps_its_kind_its_number_and_its_answer() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch01.html#practice"));
    browser.value("all('.practice select')[0].focus()");
    browser.press(key::END);
    browser.click(".practice [name=another]");
    browser.click(".practice [type=text]");
    browser.press("4.7");
    let title = browser.text(".practice .title strong");
    browser.reload();
    assert!(title.contains("problem 2 of") && browser.value("all('.practice select')[0].selectedIndex") != 0);
    assert_eq!(browser.text(".practice .title strong"), title);
    assert_eq!(browser.value("all('.practice [type=text]')[0].value"), "4.7");
    browser.click(".practice [name=another]");
    assert_eq!(browser.value("all('.practice [type=text]')[0].value"), "");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn each_click_on_the_same_spot_makes_a_step() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch07/raft.html"));
    browser.value("Paper.drawn");
    for (width, class) in [(1280, ":not(.narrow)"), (390, ".narrow")] {
        browser.resize(width, 700);
        browser.finds(&format!("figure.example{class}"));
        let steps = browser.value(
            "all('figure.example').flatMap(({ example }) => ['center', 'end'].map((block) => {
                example.showAll();
                example.next.scrollIntoView({ block });
                const { right, top, height } = example.next.getBoundingClientRect();
                const click = () => document.elementFromPoint(right - 5, top + height / 2)
                    .dispatchEvent(new MouseEvent('click', { bubbles: true }));
                [1, 2, 3].forEach(click);
                return example.index + 1;
            }))",
        );
        assert!(steps.as_array().is_some_and(|all| all.len() > 2 && all.iter().all(|it| it == 3)), "{width}: {steps}");
    }
}
