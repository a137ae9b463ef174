//! The first page, the way to the course, and what is around each page. None of it needs the nodes.

use course::Context;
use course::lesson_plays::LessonPlays;
use serde_json::json;
use testkit::browser::key;

use crate::site::text_visited;

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_first_page_maps_the_chapters_with_the_puzzles_that_are_solved_and_leads_to_the_course() {
    let (site, browser) = text_visited();
    let Context { root, course, .. } = Context::load().unwrap();
    browser.open(&format!("{site}index.html"));
    let titles: Vec<&str> = course.chapters.iter().map(|chapter| chapter.title.as_str()).collect();
    assert_eq!(browser.text(".map a"), titles.join("\n"), "the map in lessons/src/index.md lists the chapters");
    let consensus = ".map li:has([href='ch07.html'])";
    browser.sees(consensus, "exercises · 0 of ");
    let puzzle = &LessonPlays::load(&root, "raft").unwrap().puzzles[0].name;
    browser.value(&format!("localStorage.setItem('faultlines solved raft/{puzzle}', '')"));
    browser.reload();
    browser.sees(consensus, "exercises · 1 of ");
    assert_eq!(browser.count(".map .solved"), 1);

    // What the server of `cargo xtask book` adds once the chapter passes.
    let standing = "<nav class=standing><ol class=chapters><li><a class=kept href=ch07.html>7</a></ol></nav>";
    browser.value(&format!("all('main')[0].insertAdjacentHTML('afterbegin', '{standing}')"));
    browser.value(&format!("(() => {{ {} }})()", include_str!("../../src/serve/served.js")));
    browser.sees(consensus, "✓ passed");
    assert_eq!(browser.count(".map .passed"), 1);

    assert_eq!(browser.text(".welcome li a"), "Look\nThe short way\nThe whole course");
    browser.click(".welcome [href='short-way.html']");
    browser.click("main [href='get-the-course.html']");
    browser.sees("main", "git clone");
    for word in ["install", "download"] {
        browser.open(&format!("{site}index.html?search={word}"));
        browser.finds("#mdbook-searchresults li:first-child a[href*='get-the-course.html']");
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_page_says_where_it_is_and_works_with_the_keyboard() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch07/raft.html"));
    browser.sees(".open-contents", "7. Consensus");
    browser.sees(".position:has([href='../ch07.html'])", "CHAPTER 7 · EXERCISE 2 OF 7");
    browser.sees(".next-step [href='../get-the-course.html']", "Get the course");
    browser.sees(".pager [rel=prev][href='../ch07/paxos.html']", "Single-decree Paxos");
    browser.sees(".pager [rel=next][href='../ch07/replicated_kv.html']", "A replicated key-value store");
    assert_eq!(
        browser.value("all('[property=\"og:title\"]').map((it) => it.content)"),
        json!(["Raft's replicated log: raft"])
    );

    browser.press(&[key::TAB, key::ENTER, key::TAB].concat());
    assert_eq!(browser.value("document.activeElement.href"), format!("{site}ch07.html"));
    let are_contents_shown = || browser.value("all('#mdbook-sidebar')[0].checkVisibility()") == true;
    assert!(!are_contents_shown());
    browser.value("all('.open-contents')[0].focus()");
    browser.press(&[key::ENTER, key::TAB].concat());
    assert!(are_contents_shown());
    browser.sees("#mdbook-sidebar .active", "Raft's replicated log");
    assert_eq!(browser.value("document.activeElement.href"), format!("{site}index.html"));
    browser.click(".header-in-summary");
    assert!(!are_contents_shown(), "the contents would cover the section that the reader chose");

    // A frame stands in for the nodes. mdBook prevents the default of a key with which it turns the page.
    browser.value("all('figure.nodes')[0].replaceChildren(document.createElement('iframe'))");
    browser.value("all('figure.nodes')[0].scrollIntoView()");
    let right = "new KeyboardEvent('keydown', { key: 'ArrowRight', bubbles: true, cancelable: true })";
    assert_eq!(browser.value(&format!("document.body.dispatchEvent({right})")), true);
    browser.value("all('.pager')[0].scrollIntoView()");
    browser.press(key::RIGHT);
    browser.sees("#mdbook-content h1", "replicated_kv");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_wrong_address_and_an_old_one_lead_into_the_site() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch07/no/such.html"));
    browser.finds(&format!("#home[href='{site}index.html']"));
    for (old, new, id) in [
        ("index", "introduction", "definition-to-pass"),
        ("index", "failures", "how-to-read-a-failure"),
        ("introduction", "failures", "short-runs"),
    ] {
        browser.open(&format!("{site}{old}.html#{id}"));
        browser.waits_for(&format!("location.href === '{site}{new}.html#{id}'"));
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_menu_bar_stays_at_the_top_after_a_jump_up_the_page() {
    let (address, browser) = text_visited();
    browser.resize(375, 667);
    browser.open(&format!("{address}ch07.html"));
    for y in [3_000, 2_700] {
        let scrolled = "document.addEventListener('scroll', () => setTimeout(done), { once: true })";
        browser.value(&format!("new Promise((done) => ({scrolled}, scrollTo(0, {y})))"));
    }
    assert_eq!(browser.value("all('header.bar')[0].getBoundingClientRect().top"), 0);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_bar_opens_the_search_and_switches_between_light_and_dark() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch07.html"));
    browser.click(".switch-theme");
    browser.reload();
    browser.finds("html.navy .switch-theme[aria-pressed=true]");
    browser.click(".switch-theme");
    browser.finds("html.light .switch-theme[aria-pressed=false]");
    assert_eq!(browser.value("localStorage.getItem('mdbook-theme')"), json!(null), "it follows the system again");
    browser.click(".open-search");
    browser.waits_for("document.activeElement.id === 'mdbook-searchbar'");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn the_search_finds_a_phrase_of_common_words_and_first_the_place_that_defines_it() {
    let (site, browser) = text_visited();
    let deliveries = "ch03.html#definition-at-most-once-at-least-once-exactly-once";
    for (words, place) in [
        ("at most once", deliveries),
        ("At-least-once", deliveries),
        ("exactly once", deliveries),
        ("happened before", "ch02.html#definition-happened-before"),
        ("read your writes", "ch05.html#definition-session-guarantees"),
        ("linearizable", "ch05.html#definition-linearizability"),
        ("ballot", "ch07.html#paxos-one-decision"),
    ] {
        browser.open(&format!("{site}ch07/raft.html?search={}", words.replace(' ', "+")));
        browser.finds("#mdbook-searchresults li:nth-child(3)");
        let best = browser.value("all('#mdbook-searchresults a')[0].href.replace(/\\?[^#]*/, '')");
        assert_eq!(best, format!("{site}{place}"), "{words}");
        assert_eq!(browser.value("all('#mdbook-searchresults .teaser').every((it) => it.innerText)"), true, "{words}");
    }
    browser.open(&format!("{site}index.html?search=at+most+once"));
    browser.finds("#mdbook-searchresults a");
    browser.click("#mdbook-searchresults a");
    browser.finds("mark");
    assert_eq!(browser.value(r"all('mark').every((it) => /^at\smost\sonce$/i.test(it.textContent))"), true);
}
