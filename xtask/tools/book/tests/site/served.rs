//! Plain `cargo xtask book`, on a machine without the WebAssembly target.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use build::modules::RUSTC_ENV;
use course::solved_puzzles;
use system::interrupt::Guarded;
use testkit::Scratch;
use testkit::browser::Browser;

/// The server of the book, which ends with this value.
pub struct Served {
    /// What it has printed.
    pub address: String,
    _server: Guarded,
    /// For the solved puzzles, which must not end up among those of the checkout's owner.
    _scratch: Scratch,
}

impl Served {
    pub fn start(args: &[&str], env: &[(&str, &str)]) -> Served {
        let mut command = Command::new(env!("CARGO_BIN_EXE_book"));
        let scratch = Scratch::new("served-puzzles");
        let any_port = if args.contains(&"--port") { &[][..] } else { &["--port", "0"] };
        command.arg("--no-open").args(any_port).args(args).env(RUSTC_ENV, "no-such-rustc");
        command.env(solved_puzzles::FILE_ENV, scratch.path("puzzles.json")).envs(env.iter().copied());
        let server = Guarded::spawn(command.stdin(Stdio::null()).stdout(Stdio::piped())).unwrap();
        let address = BufReader::new(server.stdout().expect("it is a pipe")).lines().next().unwrap().unwrap();
        Served { address, _server: server, _scratch: scratch }
    }
}

/// Scrolls to a frame, and waits until it shows this.
fn await_in_frame(browser: &Browser, frame: &str, css: &str) {
    browser.finds(frame);
    browser.value(&format!("all({frame:?})[0].scrollIntoView()"));
    browser.waits_for_a_build(&format!("Boolean(all({frame:?})[0].contentDocument?.querySelector({css:?}))"));
}

/// Asks to play the puzzle in a frame, unless its nodes are compiled, and waits until it shows this.
fn play_in_frame(browser: &Browser, frame: &str, css: &str) {
    await_in_frame(browser, frame, &format!("[data-key=begin], {css}"));
    browser.value(&format!("all({frame:?})[0].contentDocument.querySelector('[data-key=begin]')?.click()"));
    await_in_frame(browser, frame, css);
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn scrolling_past_puzzles_compiles_nothing_until_the_reader_asks_to_play() {
    let browser = Browser::start();
    let scratch = Scratch::new("only-scrolled");
    let [cargo, target] = ["no-cargo", "target"].map(|name| scratch.path(name).display().to_string());
    let book = Served::start(&[], &[("CARGO", &cargo), ("CARGO_TARGET_DIR", &target)]);
    browser.open(&book.address);
    browser.click(".welcome li a");
    let [first, second, third] =
        ["paid_twice", "a_ledger_without_its_table", "without_the_hub"].map(|name| format!("#puzzle-{name} iframe"));
    for frame in [&third, &second, &first] {
        await_in_frame(&browser, frame, ".goal ~ .bug ~ .invitation");
    }
    let states = || {
        let state = "(it) => fetch(`nodes/${it.dataset.nodes}/status`).then((it) => it.json()).then((it) => it.state)";
        browser.value(&format!("Promise.all(all('figure.nodes').map({state})).then((all) => all.join(' '))"))
    };
    assert_eq!(states(), ["idle"; 10].join(" "));
    play_in_frame(&browser, &first, ".box.bad");
    // It has the same nodes.
    await_in_frame(&browser, &second, ".box.bad");
    assert_eq!(states(), format!("failed failed {}", ["idle"; 8].join(" ")));
}

#[test]
#[ignore = "push tier: compiles the nodes of a lesson, and needs Chromium"]
fn the_plain_book_runs_its_nodes_without_webassembly_and_a_puzzle_is_solved() {
    let browser = Browser::start();
    let book = Served::start(&[], &[]);
    browser.open(&format!("{}tour.html", book.address));
    let frame = "figure[data-puzzle=paid_twice] iframe";
    play_in_frame(&browser, frame, "#stage .node, .box.bad");
    let is_progress_shown = browser.value("all('.standing').map((it) => it.checkVisibility())[0]");
    assert_eq!(is_progress_shown, false, "the ten chapters look like the ten puzzles");
    browser.enter(frame);
    for button in ["disc-1", "ask-1", "onward", "pill-0-1-1", "pill-lose", "onward"] {
        browser.click(&format!("[data-key={button}]"));
    }
    browser.sees("#moments", "✓ Solved");
    assert_eq!(browser.value("performance.getEntries().some(({ name }) => name.endsWith('.wasm'))"), false);

    browser.open(&format!("{}ch03/exactly_once.html", book.address));
    assert_eq!(browser.value("typeof Figures"), "object");
    browser.sees("figure.example .main", "Step through");
    browser.click("figure.example .whole-run");
    browser.enter("figure.example iframe");
    // The first move has the server run the nodes.
    browser.press("1c");
    browser.sees("[data-key=node-0]", "down");
}

#[test]
#[ignore = "full tier: needs Chromium"]
fn an_example_is_drawn_and_shows_every_message_without_a_compiler() {
    let browser = Browser::start();
    let scratch = Scratch::new("no-compiler");
    let [cargo, target] = ["no-cargo", "target"].map(|name| scratch.path(name).display().to_string());
    let book = Served::start(&[], &[("CARGO", &cargo), ("CARGO_TARGET_DIR", &target)]);
    let names = "performance.getEntriesByType('resource').map(({ name }) => name)";
    let to_compile = format!("{names}.filter((name) => name.endsWith('/prepare') || name.endsWith('/build')).length");
    // The puzzles of this page are far below its first example.
    browser.open(&format!("{}ch04/fenced_lock.html", book.address));
    browser.finds("#example-a_stale_lease .timeline svg");
    browser.click("#example-a_stale_lease .main");
    browser.click("#example-a_stale_lease .whole-run");
    await_in_frame(&browser, "#example-a_stale_lease iframe", "#diagram .flight");
    assert_eq!(browser.value(&to_compile), 0, "the page has asked for nodes");
    browser.enter("#example-a_stale_lease iframe");
    assert_eq!(browser.text("#troubles"), "");
    assert_eq!(browser.value(&to_compile), 0, "the frame has asked for nodes");

    browser.press("1c");
    browser.sees("#troubles", "could not be compiled");
}

#[test]
#[ignore = "full tier: compiles the nodes of a lesson, and needs Chromium"]
fn a_box_shows_its_text_while_the_server_is_down_and_goes_on_when_it_is_back() {
    let browser = Browser::start();
    let book = Served::start(&[], &[]);
    let port = book.address.trim_end_matches('/').rsplit(':').next().unwrap().to_owned();
    let [loaded, unreached] = ["figure[data-puzzle=paid_twice]", "figure[data-puzzle=a_ledger_without_its_table]"];
    let in_loaded = |css: &str| format!("all('{loaded} iframe')[0].contentDocument.querySelector('{css}')");
    // The second puzzle has to be so far away that its frame is not loaded.
    browser.resize(1366, 300);
    browser.open(&format!("{}tour.html", book.address));
    browser.value(&format!("all('{unreached}')[0].style.marginTop = '3000px'"));
    play_in_frame(&browser, &format!("{loaded} iframe"), "[data-key=ask-1]");
    drop(book);

    browser.value(&format!("{}.click()", in_loaded("[data-key=ask-1]")));
    browser.waits_for(&format!("{}.innerText.includes('does not answer')", in_loaded("#troubles")));
    browser.sees(loaded, "Puzzle: ");
    browser.value(&format!("all('{unreached}')[0].scrollIntoView()"));
    browser.sees(unreached, "The book's server does not answer.");
    browser.sees(unreached, "Puzzle: ");

    let _book = Served::start(&["--port", &port], &[]);
    play_in_frame(&browser, &format!("{unreached} iframe"), "#stage .node");
    // The move that had no answer has sent its message.
    await_in_frame(&browser, &format!("{loaded} iframe"), ".pill");
    browser.waits_for(&format!("all('.no-answer, {loaded}.with-text, {unreached}.with-text').length === 0"));
}

#[test]
#[ignore = "push tier: needs Chromium"]
fn solved_puzzles_follow_the_reader_from_port_to_port() {
    let browser = Browser::start();
    let scratch = Scratch::new("two-ports");
    let [file, cargo, target] =
        ["puzzles.json", "no-cargo", "target"].map(|name| scratch.path(name).display().to_string());
    let env = [(solved_puzzles::FILE_ENV, file.as_str()), ("CARGO", &cargo), ("CARGO_TARGET_DIR", &target)];
    let [first, second] = [(); 2].map(|()| Served::start(&[], &env));
    let solve = |window: &str, puzzle: &str| {
        browser.value(&format!("{window}.localStorage.setItem('faultlines solved {puzzle}', '')"));
    };
    let await_saved = |puzzle: &str| {
        let request = "((request) => (request.open('GET', '/solved.js', false), request.send(), request.responseText))";
        browser.waits_for(&format!("{request}(new XMLHttpRequest()).includes('{puzzle}')"));
    };

    // An older version has left this in the browser. A style sheet has the book's origin, and none of its scripts.
    browser.open(&format!("{}served.css", first.address));
    solve("window", "raft/two_votes");
    browser.open(&format!("{}tour.html", first.address));
    await_saved("raft/two_votes");
    let frame = "figure[data-puzzle=paid_twice] iframe";
    play_in_frame(&browser, frame, ".box.bad");
    solve(&format!("all({frame:?})[0].contentWindow"), "exactly_once/paid_twice");
    await_saved("exactly_once/paid_twice");

    browser.open(&format!("{}nodes/index.html?exercise=paxos&puzzle=one_attempt", second.address));
    assert_eq!(browser.value("localStorage.getItem('faultlines solved raft/two_votes')"), "");
    solve("window", "paxos/one_attempt");
    await_saved("paxos/one_attempt");
    browser.open(&format!("{}tour.html", second.address));
    browser.finds(".header-in-summary .tick");

    scratch.write("puzzles.json", "{");
    browser.reload();
    browser.sees("#solved-problem", "puzzles.json is damaged");
}

#[cfg(unix)]
#[test]
#[ignore = "full tier: needs Chromium"]
fn a_box_shows_that_it_is_being_compiled_and_then_why_that_has_failed() {
    use std::os::unix::fs::PermissionsExt;

    let browser = Browser::start();
    let scratch = Scratch::new("failed-nodes");
    let [cargo, failed, target] = ["cargo", "failed", "target"].map(|name| scratch.path(name).display().to_string());
    let wait = format!("until [ -e '{failed}' ] || [ ! -e '{cargo}' ]; do sleep 0.1; done");
    scratch.write("cargo", format!("#!/bin/sh\n{wait}\necho 'error: <no> linker' >&2; exit 101\n"));
    std::fs::set_permissions(&cargo, std::fs::Permissions::from_mode(0o755)).unwrap();
    let book = Served::start(&["--tour"], &[("CARGO", &cargo), ("CARGO_TARGET_DIR", &target)]);
    browser.open(&book.address);
    let frame = "figure[data-puzzle=paid_twice] iframe";
    let text = || browser.value(&format!("all({frame:?})[0].contentDocument.body.innerText")).to_string();
    await_in_frame(&browser, frame, ".compiling");
    assert!(text().contains("being compiled") && text().contains("Paid twice"), "{}", text());
    let requests = "performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('/build')).length";
    // A box in sight keeps asking to come first.
    browser.waits_for(&format!("all({frame:?})[0].contentWindow.{requests} > 1"));
    scratch.write("failed", "");
    await_in_frame(&browser, frame, ".box.bad");
    assert!(text().contains("error: <no> linker") && text().contains("reload"), "{}", text());
}
