//! The ring of `consistent_hashing`, and the histories of `linearizability`.

use std::fs;

use crate::site::Site;
use testkit::browser::{Browser, key};

const RING: &str = "ch08/consistent_hashing.html";
const HISTORIES: &str = "ch05/linearizability.html";
const SENTENCE: &str = "[data-turn] output";

/// The figure fits below the menu bar of a screen that is 667 px high, and no text sticks out of its picture or its box.
const FITS_A_PHONE: &str = "all('[data-turn]')[0].offsetHeight <= 667 - 50
    && all('[data-turn] :is(div, li, button, output)').every((it) => it.scrollWidth <= it.clientWidth + 1)
    && all('[data-turn] text').every((it) => {
        const text = it.getBoundingClientRect();
        const picture = it.ownerSVGElement.getBoundingClientRect();
        return text.left >= picture.left - 1 && text.right <= picture.right + 1;
    })";

fn press_on(browser: &Browser, css: &str, keys: &str) {
    browser.value(&format!("all('[data-turn] {css}')[0].focus()"));
    browser.press(keys);
}

/// The keys of n1 to n6, as they are drawn on the ring.
fn loads(browser: &Browser) -> [u64; 6] {
    [0, 1, 2, 3, 4, 5].map(|node| browser.count(&format!(".ring .key.tone-{node}")))
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_node_that_joins_the_ring_takes_keys_from_one_neighbour_and_gives_them_back() {
    let (site, browser) = Site::visited();
    browser.open(&site.address(RING));
    assert_eq!(browser.count("[data-turn] pre"), 0, "the ring replaces the terminal's picture");
    assert_eq!(loads(&browser), [22, 63, 35, 0, 0, 0]);

    browser.click("[name=n4]");
    browser.sees(SENTENCE, "n4 took 27 keys from n3. Hash mod n would move 91.");
    assert_eq!(loads(&browser), [22, 63, 8, 27, 0, 0]);
    assert_eq!(browser.text(".ring .bar"), "22\n63\n8\n27");
    assert_eq!(browser.text(".ring .moves b"), "27\n91");
    assert_eq!(browser.count(".ring .moved"), 27);
    assert_eq!(browser.count(".ring .moved.tone-3"), 27);

    press_on(&browser, "[name=n4]", key::ENTER);
    browser.sees(SENTENCE, "n4 left, and its 27 keys went to n3.");
    assert_eq!(loads(&browser), [22, 63, 35, 0, 0, 0]);

    browser.click("[name=n1]");
    browser.click("[name=n2]");
    assert_eq!(loads(&browser), [0, 0, 120, 0, 0, 0]);
    assert_eq!(browser.count("[name=n3]:disabled"), 1, "the last node stays");
    browser.has_no_errors();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn virtual_nodes_even_out_the_load_of_the_ring() {
    let (site, browser) = Site::visited();
    browser.open(&site.address(RING));
    browser.click("[name=n4]");
    browser.sees(SENTENCE, "2.1 times its fair share");
    press_on(&browser, "[name=points]", key::END);
    browser.sees(SENTENCE, "1.2 times its fair share");
    browser.sees(SENTENCE, "from n1, n2 and n3.");
    assert_eq!(browser.count(".ring .pin"), 4 * 32);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_history_is_solved_by_moving_its_points() {
    let (site, browser) = Site::visited();
    browser.open(&site.address(HISTORIES));
    browser.sees(SENTENCE, "read returned 1, but at its point the register holds nil.");
    assert_eq!(browser.count(".order .wrong"), 2);

    press_on(&browser, "input:nth-child(2)", key::END);
    browser.sees(SENTENCE, "read returned nil, but at its point the register holds 1.");
    press_on(&browser, "input:nth-child(3)", key::HOME);
    browser.sees(SENTENCE, "Solved: every read returns what the register holds.");
    assert_eq!(browser.text(".order li :first-child"), "a. Alan\nb. Ada\nc. Grace");
    assert_eq!(browser.text(".order li :last-child"), "holds nil\nholds 1\nholds 1");
    browser.sees("[name=history-1]", "✓");

    // A click in the middle of Alan's interval takes his point back there.
    browser.click(".lanes input:nth-child(3)");
    browser.sees(SENTENCE, "read returned nil, but at its point the register holds 1.");

    // Elsewhere on the page, this key leads to the next lesson.
    press_on(&browser, "[name=next]", key::RIGHT);
    browser.press(key::ENTER);
    browser.sees(".histories .top", "Two readers");
    browser.has_no_errors();
}

/// The tests of the crate `check` hold the same claims against the real checker.
#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn no_order_works_is_the_right_answer_exactly_where_the_lesson_says_so() {
    let (site, browser) = Site::visited();
    let lesson = fs::read_to_string(site.context.root.join("lessons/src/ch05/linearizability.md")).unwrap();
    let claims: Vec<&str> = lesson.split("**").filter(|bold| bold.ends_with("linearizable")).collect();
    assert!(claims.contains(&"linearizable") && claims.contains(&"not linearizable"), "{claims:?}");
    browser.open(&site.address(HISTORIES));
    assert_eq!(browser.count(".histories .tabs button"), claims.len() as u64);
    for claim in claims {
        assert!(!browser.text(SENTENCE).contains("Solved"), "a history is solved before any move");
        browser.click("[name=none]");
        let reply = browser.text(SENTENCE);
        let is_impossible = claim == "not linearizable";
        assert!(reply.starts_with(if is_impossible { "Solved" } else { "Keep trying" }), "{claim}: {reply}");
        assert_eq!(reply.contains(claim), is_impossible, "only a right answer is explained: {reply}");
        browser.click("[name=next]");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_ring_and_the_histories_fit_a_phone() {
    let (site, browser) = Site::visited();
    browser.be_narrow_and_dark(375);
    browser.open(&site.address(RING));
    press_on(&browser, "[name=points]", key::END);
    for node in ["n4", "n5", "n6", "n2"] {
        browser.click(&format!("[name={node}]"));
        assert_eq!(browser.value(FITS_A_PHONE), true, "{node}");
    }
    browser.open(&site.address(HISTORIES));
    for number in 1..=browser.count(".histories .tabs button") {
        browser.click(&format!("[name=history-{number}]"));
        browser.click("[name=none]");
        assert_eq!(browser.value(FITS_A_PHONE), true, "history {number}");
    }
}
