//! axe-core finds nothing serious or critical in the pages.

use crate::site::{Site, text_visited};
use testkit::browser::{Browser, key};
use testkit::js_tools::{ALL_RULES, CONTRAST, assert_accessible, axe_source};

/// Audits the open page with its table of contents open.
#[track_caller]
fn assert_contents_accessible(browser: &Browser, axe: &str) {
    browser.click(".open-contents");
    browser.finds("#mdbook-sidebar:popover-open");
    assert_accessible(browser, axe, ALL_RULES);
    browser.click(".open-contents");
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_book_has_no_serious_finding_in_either_theme_or_on_a_dark_phone() {
    let axe = axe_source();
    let (site, browser) = text_visited();
    // The exercise has the three kinds of boxes, code, and stages.
    let visit = || {
        for page in ["no/such/page.html", "index.html", "ch08.html", "ch03/unique_ids.html"] {
            browser.open(&format!("{site}{page}"));
            browser.value("document.getElementById('mdbook-search-wrapper')?.classList.remove('hidden')");
            assert_accessible(&browser, &axe, ALL_RULES);
        }
        assert_contents_accessible(&browser, &axe);
    };
    visit();
    browser.click(".switch-theme");
    browser.finds("html.navy");
    assert_accessible(&browser, &axe, CONTRAST);
    assert_contents_accessible(&browser, &axe);
    browser.click(".switch-theme");
    browser.be_narrow_and_dark(375);
    visit();
}

#[test]
#[ignore = "full tier: builds the site, and needs Chromium"]
fn the_page_of_the_nodes_has_no_serious_finding_in_light_or_dark() {
    let axe = axe_source();
    let (site, browser) = Site::visited();
    browser.open(&site.address("nodes/index.html?exercise=raft"));
    browser.finds("#stage .node");
    browser.settle();
    // The first screen, all moves and panels, and "Solved".
    let visit = || {
        assert_accessible(&browser, &axe, ALL_RULES);
        browser.click("[data-key=more]");
        assert_accessible(&browser, &axe, ALL_RULES);
        browser.click("[data-key=more]");
        browser.press("1t2t");
        browser.press(&key::RIGHT.repeat(12));
        browser.click(".checker > summary");
        assert_accessible(&browser, &axe, ALL_RULES);
        browser.click("[data-key=again]");
    };
    visit();
    browser.be_narrow_and_dark(1280);
    visit();
}
