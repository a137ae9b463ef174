//! A page that is open as a file, while the learner goes on working.

use std::fs;

use testkit::browser::Browser;
use testkit::js_tools::{ALL_RULES, assert_accessible, axe_source};

use crate::{DEAF, Planted, lock_pages};

const ID: &str = "lamport_clock";

/// Waits until the page has looked for its stamp.
fn assert_has_no_warning(browser: &Browser) {
    browser.sees("#written", "written ");
    browser.waits_for("document.querySelector('script[src]') === null");
    assert_eq!(browser.text("#outdated"), "");
}

#[test]
#[ignore = "full tier: needs Chromium and axe-core"]
fn an_open_page_says_that_it_was_replaced_or_removed_and_a_mailed_one_does_not() {
    let planted = Planted::new("page-outdated", ID, &[DEAF]);
    let browser = Browser::start();
    let _alone = lock_pages();
    let page = testkit::root().join(planted.debug(ID, &[]).exits(0).stdout.trim());
    let files = || ["html", "stamp.js", "steps.json"].map(|ending| fs::read(page.with_extension(ending)).ok());
    let written = files();
    assert!(written.iter().all(Option::is_some));
    let mailed = planted.folder.path("mail").join(page.file_name().unwrap());
    planted.folder.write(&mailed, fs::read(&page).unwrap());
    browser.open(&format!("file://{}", page.display()));
    assert_has_no_warning(&browser);

    planted.debug(ID, &["--steps-json", "80"]).exits(0);
    assert!(files() == written, "a command that only prints leaves the files alone");

    planted.debug(ID, &[]).exits(0);
    browser.sees("#outdated", "This page is out of date. A later run has replaced it.");
    assert_accessible(&browser, &axe_source(), ALL_RULES);
    browser.click("#outdated button");
    browser.waits_for("document.querySelector('#outdated:empty') !== null");
    assert_has_no_warning(&browser);

    planted.folder.write(format!("{ID}.rs"), "fn half_written(");
    planted.debug(ID, &[]).exits(2).warns("does not compile");
    assert!(files().iter().all(Option::is_none));
    browser.sees("#outdated", "This page is out of date. It was removed");

    browser.open(&format!("file://{}", mailed.display()));
    assert_has_no_warning(&browser);
    browser.has_no_errors();
}
