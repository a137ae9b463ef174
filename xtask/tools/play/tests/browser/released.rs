//! The flags and routes of a released `play` go on working. No browser is needed. See `xtask/tests/released/README.md`.

use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};
use std::time::Duration;

use serde_json::{Value, json};
use system::interrupt::Guarded;
use testkit::recorded;

use crate::work::{EXERCISE, Work};

fn body(request: minreq::Request) -> String {
    let response = request.with_header("Content-Type", "application/json").send().expect("the server answers");
    let text = response.as_str().expect("it is text");
    assert_eq!(response.status_code, 200, "{}: {text}", response.url);
    text.to_owned()
}

/// The moves of an answer, each with whether it had an effect.
fn moves(answer: &Value) -> Vec<(&Value, bool)> {
    answer["moves"].as_array().expect("a list").iter().map(|made| (&made["move"], made["event"].is_number())).collect()
}

fn status_once_built(address: &str) -> Value {
    loop {
        let status = recorded::parse(&body(minreq::get(format!("{address}status"))));
        // A field that is gone ends the wait too.
        if ["program", "errors"].iter().any(|field| status.get(field) != Some(&Value::Null)) {
            return status;
        }
        std::thread::sleep(Duration::from_millis(100));
    }
}

#[test]
fn the_stored_help_is_what_play_prints() {
    testkit::help::assert_is_stored("play", env!("CARGO_BIN_EXE_play"));
}

#[test]
fn a_released_request_is_played_and_kept_and_answers_keep_their_fields() {
    for file in recorded::all("play-server", "request.json") {
        let work = Work::new("released");
        let clock = recorded::program(&file, "wrong/lamport_clock.forgetful.rs");
        recorded::copy(&clock, &work.folder.join("lamport_clock.rs"));
        let server = work.play(&[EXERCISE]);
        let get = |route: &str| body(minreq::get(format!("{}{route}", server.address)));
        let request = recorded::text(&file);
        let post = |route: &str| body(minreq::post(format!("{}{route}", server.address)).with_body(request.as_str()));
        assert!(get("").contains("<html"));
        let status = status_once_built(&server.address);
        recorded::assert_fields_stay(&recorded::json(&file.with_file_name("status.json")), &status);
        let released = recorded::json(&file.with_file_name("answer.json"));
        let today = recorded::parse(&post("play"));
        recorded::assert_fields_stay(&released, &today);
        assert_eq!(moves(&today), moves(&released));
        assert!(post("keep").ends_with("plays/lamport_clock.txt\""));
        let kept = recorded::text(&work.folder.join("plays/lamport_clock.txt"));
        assert_eq!(report::play::kept_tokens(&kept).next(), today["token"].as_str());
    }
}

#[test]
fn the_command_beside_a_released_link_plays_its_moves_with_its_mutant() {
    for file in recorded::all("links", "command.json") {
        let released = recorded::json(&file);
        let line = released["command"].as_str().and_then(|line| line.strip_prefix("cargo xtask play "));
        let mut command = Command::new(env!("CARGO_BIN_EXE_play"));
        command.args(line.expect("it is recorded").split(' ')).arg("--no-open");
        let server = Guarded::spawn(command.stdin(Stdio::null()).stdout(Stdio::piped())).expect("the server starts");
        let address = BufReader::new(server.stdout().expect("it is a pipe")).lines().next();
        let address = address.expect("its first line is its address").expect("it is text");
        let request = json!({ "token": status_once_built(&address)["token"] });
        let today = recorded::parse(&body(minreq::post(format!("{address}play")).with_body(request.to_string())));
        assert_eq!(moves(&today), moves(&released));
        let promises = today["promises"].as_array().expect("a list");
        let is_broken = |promise: &Value| promise["name"] == released["broken"] && promise["broken"].is_object();
        assert!(promises.iter().any(is_broken), "{} holds: {promises:?}", released["broken"]);
    }
}
