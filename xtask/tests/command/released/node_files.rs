//! The files that the real nodes of `run` have stored.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::Stdio;
use std::time::Duration;

use testkit::{Ran, recorded};

use crate::checkout::Checkout;

/// The Redis port of n1. The other nodes have the next ones.
const FIRST_PORT: u16 = 27441;

/// How long a store may take to answer on a busy machine.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(120);

/// The value in a node's reply, or else the reply's only line.
fn ask(port: u16, request: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).expect("the node listens");
    stream.set_read_timeout(Some(ANSWER_TIMEOUT)).expect("it is not zero");
    write!(stream, "{request}\r\n").expect("the node reads");
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
    let is_length = |line: &String| line.starts_with('$') && line != "$-1";
    lines.find(|line| !is_length(line)).unwrap_or_else(|| panic!("`{request}` has no answer"))
}

#[test]
#[ignore = "full tier: compiles a cluster"]
fn a_store_on_raft_goes_on_from_its_files() {
    for folder in recorded::all("node-files", "replicated_kv-on-raft") {
        let checkout = Checkout::fresh();
        for id in ["raft", "replicated_kv"] {
            checkout.hand_in(&recorded::path(&format!("programs/right/{id}.rs")));
        }
        recorded::copy(&folder, &checkout.root.join(".faultlines/run/replicated_kv-on-raft"));
        let mut command =
            checkout.command(&["run", "replicated_kv", "--log", "raft", "--port", &FIRST_PORT.to_string()]);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the command is there");
        let mut lines = BufReader::new(child.stdout.take().expect("it is a pipe")).lines().map_while(Result::ok);
        let mut said = String::new();
        let news =
            lines.by_ref().inspect(|line| said += &format!("{line}\n")).find(|it| it.contains(" leads in term "));
        let news = news.unwrap_or_else(|| panic!("no node leads:\n{said}"));
        let leader = (0..3).find(|index| news.contains(&format!("n{} ", index + 1))).expect("it names a node");
        let requests = ["GET key0", "GET key1", "GET key2", "GET gone", "SET key0 new", "GET key0"];
        let answers = requests.map(|request| ask(FIRST_PORT + leader, request));
        writeln!(child.stdin.as_ref().expect("it is a pipe"), "quit").expect("it reads");
        lines.for_each(drop);
        Ran::from(child.wait_with_output().expect("it was started")).exits(0);
        assert_eq!(answers, ["old", "old", "old", "$-1", "+OK", "new"], "{}", folder.display());
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_real_clock_goes_on_from_its_files() {
    for folder in recorded::all("node-files", "lamport_clock") {
        let checkout = Checkout::with_work(&folder);
        recorded::copy(folder.parent().expect("it is in a folder"), &checkout.root.join(".faultlines/run"));
        let mut command = checkout.command(&["run", "lamport_clock"]);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the command is there");
        let mut input = child.stdin.take().expect("it is a pipe");
        let mut lines = BufReader::new(child.stdout.take().expect("it is a pipe")).lines().map_while(Result::ok);
        lines.find(|line| line.contains("Type a node and a number"));
        writeln!(input, "n1 1").expect("it reads");
        let answer = lines.find(|line| line.contains(": time ") || line.contains("down")).unwrap_or_default();
        writeln!(input, "quit").expect("it reads");
        lines.for_each(drop);
        Ran::from(child.wait_with_output().expect("it was started")).exits(0);
        assert!(answer.ends_with(": time 4"), "n1 had three events in the recorded run: {answer}");
    }
}
