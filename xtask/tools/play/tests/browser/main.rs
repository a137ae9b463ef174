//! The page of `play` and the page of a failure, as their users meet them.
//!
//! The code that runs is `forgetful_clock.txt`, in a folder of each test's own: nothing in `exercises/` is read or written.

use std::fs;

use testkit::browser::{Browser, key};
use work::{EXERCISE, Server, Work};

mod released;
mod work;

const PROMISE: &str = "a_crash_does_not_turn_time_back";
const IN_WORDS: &str = "A node's timestamps keep growing after a crash";

/// The lines of the list of moves.
const MOVES: &str = "#moves [data-key=move]";

/// Plays the page's moves in a second session, with a frame that ends less than a microsecond before the violation and
/// one more. Its value is whether that session still plays.
const A_FRAME_ENDS_JUST_BEFORE_THE_VIOLATION: &str = r#"import("./session.js").then(async ({ Session, SPEEDS }) => {
    const post = (request) => ({ method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(request) });
    const session = new Session({}, (request) => fetch("play", post(request)).then((answer) => answer.json()));
    session.resume("play lamport_clock", null);
    await session.replay();
    session.goToTime(0);
    Object.assign(session, { isPlaying: true, speed: SPEEDS.findIndex(({ rate }) => rate === 1000) });
    session.advance((session.run.event(session.violations[0].broken.event).at_us - 0.5) / 1e6, false);
    if (session.isPlaying) session.advance(0.001, false);
    return session.isPlaying;
})"#;

fn enter(browser: &Browser, server: &Server) {
    browser.open(&server.address);
    browser.sees_once_built("#promises", IN_WORDS);
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_wrong_solution_is_caught_by_hand_kept_as_a_test_and_mended() {
    let browser = Browser::start();
    let work = Work::new("caught");
    let server = work.play(&[EXERCISE]);
    enter(&browser, &server);

    // Not at 0 ms, where a page that has lost its time would be too.
    browser.press(key::END);
    for button in ["select-1", "ask-0", "crash"] {
        browser.click(&format!("[data-key={button}]"));
    }
    browser.sees("[data-key=node-1]", "down");
    browser.sees("#held", "lost in the crash");
    browser.sees("#promises h2", "kept so far");
    browser.press("ca");
    browser.sees("#violation", IN_WORDS);
    browser.sees("#violation", "cargo xtask replay lamport_clock/");
    browser.click("[data-key^=as-test] summary");
    browser.sees("#violation", "--as-test");
    assert_eq!((browser.count(MOVES), browser.count(".mark.fault")), (4, 4));
    assert_eq!(browser.count(".mark.bad"), browser.count("#promises .broken"));
    let time = browser.text("#clock");
    let moves = browser.text(MOVES);

    // Before it the promise is kept, and playing stops where it breaks.
    browser.press(key::HOME);
    assert_eq!(browser.text("#violation"), "");
    browser.press("+++ ");
    browser.sees("#violation", IN_WORDS);
    browser.sees("[data-key=play]", "Play");
    assert_eq!(browser.text("#clock"), time);
    assert_eq!(browser.value(A_FRAME_ENDS_JUST_BEFORE_THE_VIOLATION), false, "it plays on");

    let elsewhere = minreq::post(format!("{}keep", server.address)).with_header("Origin", "https://example.com");
    assert_eq!(elsewhere.send().expect("the server answers").status_code, 403);
    browser.click("[data-key=keep-violation]");
    browser.sees("#notice", "Kept in");
    let kept = fs::read_to_string(work.folder.join("plays/lamport_clock.txt")).expect("it is kept with the code");
    let token = report::play::kept_tokens(&kept).next().expect("a play is kept as its token").to_owned();

    browser.reload();
    browser.sees("#violation", IN_WORDS);
    assert_eq!((browser.text("#clock"), browser.text(MOVES)), (time.clone(), moves.clone()));

    work.save("context.disk().sink();");
    browser.sees_once_built("#troubles", "no method named `sink`");
    browser.sees("#violation", IN_WORDS);
    work.save("context.disk().sync();");
    browser.sees_once_built("#promises h2", "kept so far");
    assert_eq!(browser.text("#troubles, #violation").trim(), "");
    assert_eq!((browser.text("#clock"), browser.text(MOVES)), (time, moves.clone()));
    browser.has_no_errors();

    drop(server);
    browser.sees("#troubles", "has ended");
    let server = work.play(&[&token]);
    enter(&browser, &server);
    assert_eq!(browser.text(MOVES), moves);
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn all_that_the_contract_allows_can_be_done_by_key_or_click_in_a_narrow_and_dark_window() {
    let browser = Browser::start();
    let work = Work::new("acts");
    let server = work.play(&[EXERCISE]);
    browser.be_narrow_and_dark(400);
    enter(&browser, &server);
    messages_are_held_doubled_and_lost(&browser);
    links_are_cut_and_timers_run_out(&browser);
    moves_are_made_in_the_past_and_taken_back(&browser);

    // This contract has no pauses.
    let moves = browser.count(MOVES);
    browser.press("p");
    assert_eq!((browser.count("[data-key=pause]"), browser.count(MOVES)), (0, moves));
    browser.sees("#limits", "is paused");

    browser.press("?");
    browser.sees("dialog[open]", "crash or restart");
    browser.press(key::ESCAPE);
    assert_eq!(browser.value("document.documentElement.scrollWidth <= innerWidth && innerWidth === 400"), true);
    let brightness = |of| browser.value(&format!("getComputedStyle(document.body).{of}.match(/\\d+/)[0] > 128"));
    assert_eq!([brightness("backgroundColor"), brightness("color")], [false, true]);
    browser.has_no_errors();
}

fn messages_are_held_doubled_and_lost(browser: &Browser) {
    // n1 tells n2.
    browser.click("[data-key=ask-2]");
    browser.sees("#messages", "n1 → n2");
    browser.click(".pill");
    for place in [".pill", "#messages", "#held"] {
        browser.sees(place, "<img src=x>");
    }
    browser.sees("#held", "asked <img src=x>");
    assert_eq!(browser.count("img"), 0);

    browser.click("[data-key=pill-hold]");
    browser.press(key::END);
    browser.sees(".pill", "held");
    browser.sees("[data-key=node-1]", "time\n0");
    // The message arrives at once, and its copy in the next step.
    browser.press("db");
    browser.sees("[data-key=node-1]", "time\n2");
    browser.press(key::RIGHT);
    browser.sees("[data-key=node-1]", "time\n3");
    browser.press(key::LEFT);
    browser.sees("[data-key=node-1]", "time\n2");
    browser.press("ml");
    browser.press(key::END);
    browser.sees("[data-key=node-1]", "time\n2");
    assert_eq!((browser.count(".pill"), browser.count(MOVES)), (0, 5));
    browser.click("[data-key=start-over]");
}

fn links_are_cut_and_timers_run_out(browser: &Browser) {
    let cut = || browser.count(".link.cut");
    browser.press("3i");
    assert_eq!(cut(), 2);
    browser.tab_to("[data-key=link-0-2]");
    browser.press(key::ENTER);
    assert_eq!(cut(), 1);
    // The button is now that of the opposite, and still has the focus.
    browser.press(key::ENTER);
    assert_eq!(cut(), 2);
    browser.press("h");
    assert_eq!(cut(), 0);
    browser.click("[data-key=line-0-1] .grip");
    assert_eq!(cut(), 1);
    browser.click("[data-key=side-2]");
    browser.click("[data-key=partition]");
    assert_eq!(cut(), 3);

    browser.sees("[data-key=node-2]", "Alarm in 700 ms");
    browser.press("t");
    browser.sees("[data-key=node-2]", "has_rung\ntrue");
    assert_eq!(browser.text("#clock"), "0 ms");

    // When the other alarms have rung, nothing is left that could happen.
    browser.press(" ");
    browser.sees("#notice", "No timer is set");
    browser.sees("[data-key=play]", "Play");
    browser.click("[data-key=start-over]");
}

fn moves_are_made_in_the_past_and_taken_back(browser: &Browser) {
    browser.press(&format!("1{}c{}c", key::END, key::HOME));
    browser.sees("#notice", "1 later move");
    browser.sees("#moves .later", "No effect: n1 is down");
    browser.click("[data-key=drop]");
    assert_eq!(browser.text(MOVES), "n1 crashes at 0 ms");
    browser.press("u");
    assert_eq!(browser.count(MOVES), 2);
    browser.click("[data-key=remove]");
    assert_eq!(browser.text(MOVES), "n1 crashes at 1000 ms");
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn a_failure_of_check_opens_where_it_broke_on_its_page_and_just_before_that_in_play() {
    let browser = Browser::start();
    let work = Work::new("failure");
    let failure = work.check(PROMISE);
    let happened = failure.counterexample.expect("the clock forgets").happened;

    let page = work.folder.join(format!("stories/{EXERCISE}/{PROMISE}.html"));
    browser.open(&format!("file://{}", page.display()));
    browser.finds(".row[aria-selected=true]");
    let opening = browser.text("#place");
    browser.click("#to-violation a");
    browser.finds(".row.violation[aria-selected=true]");
    let broke_at = browser.text("#place");
    let held = browser.text("#state .held");
    assert!(held.contains("has_rung") && !opening.is_empty(), "{held}");
    browser.press(key::LEFT);
    assert_eq!(browser.count(".row.violation[aria-selected=true]"), 0);
    browser.press(key::RIGHT);
    assert_eq!((browser.text("#place"), browser.count("img")), (broke_at, 0));
    browser.tab_to("#timeline");
    browser.press(key::HOME);
    assert_eq!(browser.count("#back:disabled"), 1);
    browser.has_no_errors();

    // The short run has numbers of its own, so only the whole run is told in the words of the result.
    let token = failure.replay.expect("a failure has a token");
    for (args, told) in
        [(&[&token, "--whole"][..], happened), (&[&token], "timestamps keep growing after a crash".to_owned())]
    {
        let server = work.play(args);
        enter(&browser, &server);
        browser.sees("#notice", "A promise breaks in the next step");
        assert_eq!(browser.text("#violation"), "");
        browser.press(key::RIGHT);
        browser.sees("#violation", &told);
        browser.has_no_errors();
    }
    // The moves of the short run are microseconds apart, and still spread over the slider.
    let left = |mark| format!("parseFloat(document.querySelector('.mark.{mark}').style.left)");
    assert_eq!(browser.value(&format!("{} - {} > 50", left("bad"), left("fault"))), true);
}
