//! The page in a real browser.

use testkit::browser::{Browser, key};
use testkit::js_tools::{ALL_RULES, assert_accessible, axe_source};

use crate::{DEAF, HASTY, Planted};

fn opened(planted: &Planted) -> Browser {
    let page = planted.page_of(&planted.id);
    let browser = Browser::start();
    browser.resize(1280, 800);
    browser.open(&format!("file://{}", page.display()));
    browser.finds(".row[aria-selected=true]");
    browser
}

fn audit(browser: &Browser) {
    let axe = axe_source();
    assert_eq!(browser.value("document.documentElement.scrollHeight <= innerHeight"), true, "it fits the window");
    assert_accessible(browser, &axe, ALL_RULES);
    browser.be_narrow_and_dark(390);
    browser.waits_for("document.documentElement.matches('.navy')");
    assert_accessible(browser, &axe, ALL_RULES);
    browser.has_no_errors();
}

/// Clicks the first of these elements whose text begins like this.
fn click(browser: &Browser, css: &str, words: &str) {
    let find = format!("[...document.querySelectorAll({css:?})].find((it) => it.textContent.startsWith({words:?}))");
    browser.waits_for(&format!("{find} !== undefined"));
    browser.value(&format!("{find}.click()"));
}

#[test]
#[ignore = "push tier: needs Chromium and axe-core"]
fn a_field_leads_to_its_line_a_message_to_its_sender_and_a_line_to_its_steps() {
    let bug =
        ("follower.matched = follower.matched.max(matched);", "follower.matched = matched.max(follower.next - 1);");
    let browser = opened(&Planted::new("page-raft", "raft", &[bug]));
    browser.finds(".line.ran");
    browser.finds(".row.reported[aria-selected=true] svg");
    let place = browser.text("#place");
    browser.press(key::LEFT);
    assert_ne!(browser.text("#place"), place);
    browser.press(key::RIGHT);
    assert_eq!(browser.text("#place"), place);

    click(&browser, "#state .tabs button", "n1");
    browser.value("document.querySelector(`#state a[href*='followers%5B1%5D.matched']`).click()");
    browser.sees(".line.meant", bug.1);
    browser.sees("#step", "n1 gets Appended");
    click(&browser, "#step a", "sent it in line ");
    browser.sees(".line.meant", "sends Appended to n1");
    browser.click(".line.meant button.number");
    browser.sees("#view option:checked", "Steps that ran line ");
    browser.press(key::LEFT);
    browser.sees("#did", "Appended");
    audit(&browser);
}

#[test]
#[ignore = "push tier: needs Chromium and axe-core"]
fn source_values_and_prints_stay_text() {
    let markup = format!("let tag = \"</script><img src=x id=injected>\";\nprintln!(\"{{tag}}\");\n{}", DEAF.1);
    let browser = opened(&Planted::new("page-markup", "lamport_clock", &[(DEAF.0, &markup)]));
    browser.sees("#listing .note.value", "tag = \"</script><img");
    browser.sees("#did samp", "</script><img");
    assert_eq!(browser.count("#injected"), 0);
    audit(&browser);
}

#[test]
#[ignore = "push tier: needs Chromium and axe-core"]
fn a_crash_is_marked_in_the_code_and_what_follows_it_has_not_happened() {
    let planted = Planted::new("page-crash", "lamport_clock", &HASTY);
    let browser = opened(&planted);
    click(&browser, ".row:has(.cross) .spoken", "n");
    browser.sees(".line.stopped", "context.output(");
    browser.sees(".line.stopped", "╳ the node crashes here, right after it gives an output");
    browser.sees(".line.ran", "writes to the disk");
    browser.sees(".line.prevented", "the sync never happens");
    browser.sees(".line.prevented", "let late = 7;");
    browser.sees("#did del", "synced 7");
    browser.sees(".legend", "prevented by the crash");
    assert!(!browser.text(".line.ran").contains("sync") && !browser.text(".note").contains("late"));
    assert!(browser.is_in_sight(".stop"));
    audit(&browser);

    let step = browser.text("#place").replace("Step ", "");
    let text = planted.debug("lamport_clock", &["--at", &step]).exits(0).stdout;
    let (before, after) = text.split_once('╳').unwrap_or_else(|| panic!("{text}"));
    assert!(before.contains("← writes to the disk") && after.contains("the sync never happens"), "{text}");
}

#[test]
#[ignore = "push tier: needs Chromium and axe-core"]
fn a_page_opens_at_the_line_of_a_panic_and_has_the_state_from_before_it() {
    let far_down = "std::hint::black_box(0);\n".repeat(60);
    let bug = format!(
        "context.set_timer((), 5);\n{far_down}let _ = message.time > 0\n&& vec![0][self.time as usize + 1]\n== 1;\n{}",
        DEAF.0
    );
    let browser = opened(&Planted::new("page-panic", "lamport_clock", &[(DEAF.0, &bug)]));
    browser.sees(".line.stopped", "&& vec![0]");
    browser.sees(".line.stopped", "╳ your code panics here");
    assert!(browser.is_in_sight(".stop"));
    browser.sees(".note.prevented", "the timer is never set");
    assert_eq!(browser.value("all('#state h3')[0].textContent"), "Before this handler");
    audit(&browser);
}

#[test]
#[ignore = "full tier: needs Chromium and axe-core"]
fn a_page_opens_at_the_call_that_the_verdict_names_even_among_thousands() {
    let browser = opened(&Planted::new("page-ring", "consistent_hashing", &[(".chain(&self.points[..start])", "")]));
    let verdict = browser.text(".happened");
    let key = verdict.split([' ', ',']).find(|word| word.starts_with("user:")).unwrap_or_else(|| panic!("{verdict}"));
    browser.sees(".row.violation[aria-selected=true]", &format!("replicas({key:?}, 1) → []"));
    browser.sees("#did", "returns []");
    browser.sees(".left-out", "calls are left out");
    audit(&browser);
}

#[test]
#[ignore = "full tier: needs Chromium and axe-core"]
fn async_code_has_its_stretches_and_plain_functions_their_calls() {
    let context = course::Context::load().unwrap();
    for (id, mutant, css) in [("flaky_rpc", "no_retry", ".when"), ("consistent_hashing", "modulo_the_count", ".call")] {
        let code = course::specimen::code(&context, id, Some(mutant)).unwrap();
        let browser = opened(&Planted::with("page-kinds", id, &code));
        browser.finds(css);
        browser.finds(".line.ran");
        audit(&browser);
    }
}
