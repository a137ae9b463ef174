//! The pages around the nodes: their width, their colours, their figures, the search, and what they must not have.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use course::specimen;
use testkit::browser::{Browser, key};

use crate::site::{Site, text_visited};

const BACKGROUND: &str = "getComputedStyle(document.body).backgroundColor";
/// mdBook clips what is wider than the window, so only its `.content` shows that a page of the book is too wide.
const IS_TOO_WIDE: &str = "all('html, .content').some((it) => it.scrollWidth > it.clientWidth)";

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn every_chapter_and_its_nodes_fit_a_phone_and_follow_the_theme() {
    let (site, browser) = Site::visited();
    browser.be_narrow_and_dark(360);
    for chapter in &site.context.course.chapters {
        browser.open(&site.address(&format!("{}.html", chapter.id)));
        assert_eq!(browser.value(IS_TOO_WIDE), false, "{}", chapter.id);
        let Some(lesson) = site.lessons.iter().find(|lesson| lesson.chapter == chapter.id) else { continue };
        browser.open(&site.address(&format!("{}/{}.html", chapter.id, lesson.id)));
        assert_eq!(browser.value(IS_TOO_WIDE), false, "{}", lesson.id);
        browser.enter("figure.nodes:not([data-example]) iframe");
        assert_eq!(browser.value(IS_TOO_WIDE), false, "{}", lesson.id);
        browser.waits_for(&format!("{BACKGROUND} === 'rgb(26, 30, 37)'"));
        browser.waits_for("innerHeight === Math.ceil(document.body.getBoundingClientRect().height)");
    }
    browser.value("parent.document.querySelector('.switch-theme').click()");
    browser.waits_for(&format!("{BACKGROUND} === 'rgb(255, 254, 251)'"));
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn a_frame_is_wider_than_the_text_and_a_phone_shows_the_whole_table_of_fallacies() {
    let (site, browser) = text_visited();
    browser.resize(1280, 800);
    browser.open(&format!("{site}ch01.html"));
    assert_eq!(browser.value("all('main')[0].clientWidth"), 660);
    assert_eq!(browser.value("all('main > figure.nodes')[0].offsetWidth"), 940);
    browser.resize(390, 844);
    let fallacies = "all('.table-wrapper').find((it) => it.textContent.includes('remedy'))";
    assert_eq!(browser.value(&format!("{fallacies}.scrollWidth > {fallacies}.clientWidth")), false);
    assert_eq!(browser.value(IS_TOO_WIDE), false);
}

fn turn(browser: &Browser, name: &str, to: &str) {
    browser.tab_to(&format!("[data-turn] [name={name}]"));
    browser.press(to);
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_figures_of_chapter_1_turn() {
    let (site, browser) = text_visited();
    browser.open(&format!("{site}ch01.html#ideal-and-measured"));
    browser.sees("[data-turn=scaling] output", "The peak is at 31 workers, with a speed-up of 9.0.");
    turn(&browser, "coordination", key::HOME);
    browser.sees("[data-turn=scaling] output", "a limit of 20.0. With 32 workers the speed-up is 12.5");

    let storm = "[data-turn=retry_storm] output";
    browser.sees(storm, "has not recovered");
    browser.click("[name=jitter]");
    browser.sees(storm, "The system recovers");
    // The slider comes before the checkboxes. From there, Tab would have to go round the whole page.
    browser.click("[data-turn=retry_storm] .legend");
    turn(&browser, "outage", key::END);
    browser.sees(storm, "has not recovered");
    browser.click("[name=budget]");
    browser.sees(storm, "The system recovers");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_search_finds_a_lesson() {
    let (site, browser) = Site::visited();
    browser.open(&site.address("ch02/snapshot.html?search=PreVote"));
    browser.finds("#mdbook-searchresults a[href*='ch07/raft.html']");
}

/// All files below a folder, as text.
fn texts(path: &Path) -> String {
    match fs::read_dir(path) {
        Ok(entries) => entries.map(|entry| texts(&entry.unwrap().path())).collect(),
        Err(_) => String::from_utf8_lossy(&fs::read(path).unwrap()).into_owned(),
    }
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_site_has_no_source_of_a_solution() {
    let Site { context, folder, lessons, .. } = Site::built();
    let lines = |text: &str| -> BTreeSet<String> {
        let is_telling = |line: &&str| {
            line.len() > 50 && !line.starts_with("#[derive(") && !line.contains(['<', '>', '&', '"', '\''])
        };
        text.lines().map(str::trim).filter(is_telling).map(str::to_owned).collect()
    };
    let pages = lines(&texts(folder).replace(['>', '<'], "\n"));
    for lesson in lessons {
        let module = texts(&folder.join(format!("nodes/{}.wasm", lesson.id)));
        assert!(!module.contains(&*context.root.join("harness").to_string_lossy()), "it has the author's paths");
        let files = context.course.written_as(&lesson.id).into_iter();
        let stubs = files.map(|(chapter, it)| course::stub::path(&context.root, &chapter.id, &it.id));
        let stub: String = stubs.map(|path| fs::read_to_string(path).unwrap()).collect();
        let secret = &lines(&specimen::code(context, &lesson.id, None).unwrap()) - &lines(&stub);
        let leaked: Vec<_> = secret.iter().filter(|line| pages.contains(*line) || module.contains(*line)).collect();
        // A lesson may have one line of an example that a solution has too.
        assert!(!secret.is_empty() && leaked.len() <= 1, "{}: {leaked:#?}", lesson.id);
    }
}
