//! What the book starts. Cargo, the grading program and `play` are shell scripts here, so nothing is compiled.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use report::frame::Frame;
use report::{CheckResult, CheckStatus};

use crate::checkout::{Response, Served, SmallCourse};

pub fn script(checkout: &SmallCourse, name: &str, text: &str) {
    checkout.write(name, format!("#!/bin/sh\n{text}\n"));
    fs::set_permissions(checkout.path(name), fs::Permissions::from_mode(0o755)).expect("it can be made a program");
}

/// A line of shell that sends a frame.
pub fn send(frame: &Frame) -> String {
    format!("printf '%s' '{}'\n", frame.encode("NONCE").replace("NONCE", "'\"$FAULTLINES_FRAMES\"'"))
}

/// Changes the learner's file, so that drawing its figure does this.
fn drawing_does(checkout: &SmallCourse, what: &str) {
    checkout.write("exercises/one/src/ring.rs", format!("fn f() {{ f{} }}", what.len()));
    let made = r#"{"reason":"compiler-artifact","package_id":"p","target":{"name":"grade"},"filenames":[],"executable":"grade"}"#;
    script(checkout, "cargo", &format!("echo built >> log; echo '{made}'"));
    let started = send(&Frame::Started { exercise: "ring".into(), check: "figure".into() });
    script(checkout, "grade", &format!("{started}{what}"));
}

fn finished(status: CheckStatus, message: &str) -> String {
    send(&Frame::Finished(Box::new(CheckResult::new("figure", status, message)))) + &send(&Frame::Done)
}

#[test]
fn a_figure_is_drawn_once_for_each_text_and_said_to_be_the_learners() {
    let checkout = SmallCourse::new();
    let book = checkout.serve();
    book.get("/ch01/ring.html").says("data-figure=\"ring\"").says("/served.js");
    for (svg, builds) in [("<svg>one</svg>", 1), ("<svg>one</svg>", 1), ("<svg>another</svg>", 2)] {
        drawing_does(&checkout, &finished(CheckStatus::Holds, svg));
        book.post("/figures/ring").says(svg).says("Yours");
        assert_eq!(checkout.read("log").lines().count(), builds);
    }
}

#[test]
fn a_stub_a_compile_error_a_panic_and_a_hang_each_give_a_sentence() {
    let checkout = SmallCourse::new();
    let book = checkout.serve();
    let figure = |sentence: &str| assert_eq!(book.post("/figures/ring").says("\"svg\":null").says(sentence).0, 200);
    figure("Once you have written");
    drawing_does(&checkout, &finished(CheckStatus::Undecided, "your code panicked: <oops>"));
    figure("your code panicked: &lt;oops&gt;");
    drawing_does(&checkout, "touch hangs; sleep 600");
    std::thread::scope(|scope| {
        scope.spawn(|| figure("did not end within"));
        eventually(|| checkout.path("hangs").exists().then_some(()));
        book.get("/ch01/ring.html").says("Your promises");
    });
    drawing_does(&checkout, "");
    let span = r#"{"file_name":"exercises/one/src/ring.rs","is_primary":true}"#;
    let error =
        format!(r#"{{"level":"error","message":"no f","rendered":"error: no f","spans":[{span}],"children":[]}}"#);
    script(&checkout, "cargo", &format!(r#"echo '{{"reason":"compiler-message","message":{error}}}'; exit 101"#));
    figure("it does not compile");
}

pub fn eventually<T>(mut look: impl FnMut() -> Option<T>) -> T {
    let until = Instant::now() + Duration::from_secs(60);
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(Instant::now() < until, "it did not come about");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// What the page of a play comes to, if one waits as a browser does.
fn started(book: &Served, number: usize) -> Response {
    eventually(|| Some(book.get(&format!("/plays/{number}"))).filter(|page| !page.1.contains("http-equiv=\"refresh\"")))
}

#[test]
fn a_play_is_started_once_is_led_to_when_it_listens_and_ends_with_the_book() {
    let checkout = SmallCourse::new();
    let play = "trap 'touch ended; exit' TERM; echo \"$@\" >> log; echo compiling >&2\n\
                until [ -e compiled ]; do sleep 0.05; done; echo http://127.0.0.1:9/; echo more; sleep 60 & wait";
    script(&checkout, "cargo", play);
    let mut book = checkout.serve();
    let start = format!("/play/{}", crate::TOKEN);
    book.post(&start).says("location: /plays/0");
    eventually(|| book.get("/plays/0").1.contains("compiling").then_some(()));
    checkout.write("compiled", "");
    started(&book, 0).says("location: http://127.0.0.1:9/");
    book.post(&start).says("location: /plays/0");
    assert_eq!(checkout.read("log"), format!("xtask play {} --no-open\n", crate::TOKEN));
    kill(Pid::from_raw(i32::try_from(book.child.id()).expect("a process id")), Signal::SIGINT).expect("it runs");
    book.child.wait().expect("it ends");
    assert!(checkout.path("ended").exists());
}

#[test]
fn a_play_that_fails_shows_its_last_words_and_can_be_started_again() {
    let checkout = SmallCourse::new();
    script(&checkout, "cargo", "echo 'the disk is full' >&2; exit 2");
    let book = checkout.serve();
    book.post("/play/vote");
    started(&book, 0).says("the disk is full");
    book.post("/play/vote").says("location: /plays/1");
}
