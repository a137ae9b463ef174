//! The short way, followed by taking each stage, up to a store on a Raft whose nodes are killed.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::Stdio;

use testkit::Ran;

use crate::checkout::Checkout;

const WAY: [(&str, &[&str]); 6] = [
    ("unique_ids", &["count", "divide", "crash"]),
    ("gossip_broadcast", &["tell", "repair", "crash", "silence"]),
    ("leader_election", &["elect", "partitions", "restarts"]),
    ("quorum_register", &["majority", "write_back", "timestamps", "try_again"]),
    ("raft", &["elect", "copy", "change_leaders", "crashes"]),
    ("replicated_kv", &["apply", "once", "leaders"]),
];

/// The lessons that an output sends the learner to. Pages that belong to no exercise are left out, and so is the link to an
/// earlier stage that states the broken promise.
fn lessons(output: &str) -> Vec<&str> {
    let lines = output.lines().filter(|line| !line.starts_with("        stage "));
    let commands = lines.flat_map(|line| line.split("cargo xtask lesson ").skip(1));
    commands.filter_map(|rest| rest.split('`').next()).filter(|page| page.contains('/')).collect()
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn each_stage_leads_to_the_next_and_the_last_to_a_store_that_survives_its_leader() {
    let checkout = Checkout::of_a_learner();
    let stages: Vec<_> = WAY.iter().flat_map(|(id, stages)| stages.iter().map(move |stage| (*id, *stage))).collect();
    checkout.run(&["check"]).exits(1).says("cargo xtask syllabus short");
    let mut said = checkout.run(&["syllabus", "short"]).exits(0).stdout;
    checkout.run(&["lesson", "unique_ids/count"]).exits(0).says("Your syllabus covers this exercise up to stage 3.");
    checkout.run(&["lesson", "unique_ids/crash"]).exits(0).says("When it passes:       cargo xtask check unique_ids");
    for (passed, (id, stage)) in stages.iter().enumerate() {
        if said.contains(&format!("{} of 21 stages passed", passed + 1)) {
            // The specimen of the stage before passes this one too.
            continue;
        }
        assert_eq!(lessons(&said).last(), Some(&format!("{id}/{stage}").as_str()), "{said}");
        assert!(said.contains(&format!("; {passed} of 21 stages passed")), "{said}");
        checkout.run(&["hint"]).exits(0).says(&format!("{id}, stage"));
        checkout.run(&["solution", &format!("{id}/{stage}"), "--anyway", "--take"]).exits(0);
        // A check without a target runs the earlier exercises again, which takes long.
        said = checkout.run(&["check", id][..if passed < 7 { 1 } else { 2 }]).stdout;
        assert!(said.ends_with("\n0 of 10 chapters passed\n") && said.contains("The short way: "), "{said}");
    }
    assert!(said.contains("cargo xtask run replicated_kv --log raft") && said.contains("syllabus --drop"), "{said}");
    assert!(said.split_whitespace().collect::<Vec<_>>().join(" ").contains("compile for a minute"), "{said}");
    checkout.run(&["check"]).exits(0).says("The short way: 21 of 21 stages passed");
    assert!(!checkout.run(&["check", "unique_ids"]).exits(0).stdout.contains("redis-cli"));
    checkout.run(&["list"]).exits(0).says("Stages taken from our solution: ");
    the_store_survives_its_leader_and_all_nodes(&checkout);
    a_load_finds_the_writes_that_a_wrong_raft_loses(&checkout);

    checkout.run(&["syllabus", "--drop"]).exits(0);
    checkout.run(&["list"]).exits(0).says("stage 5 of 5").says("31/39");
    // The exercise of the last checked edit comes first, even though it is optional.
    checkout.run(&["hint"]).exits(0).says("replicated_kv, stage 4");
}

const RUN: [&str; 6] = ["run", "replicated_kv", "--log", "raft", "--port", "27431"];

/// The last of `count` lines of a node's reply.
fn ask(node: u16, request: &str, count: usize) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", 27430 + node)).unwrap();
    write!(stream, "{request}\r\n").unwrap();
    BufReader::new(stream).lines().nth(count - 1).unwrap().unwrap()
}

fn next_leader(lines: &mut impl Iterator<Item = String>) -> u16 {
    let announcement = lines.find(|line| line.contains(" leads in term ")).expect("a node says that it leads");
    (1..=3).find(|number| announcement.contains(&format!("n{number} "))).unwrap()
}

fn the_store_survives_its_leader_and_all_nodes(checkout: &Checkout) {
    for is_first_run in [true, false] {
        let mut child = checkout.command(&RUN).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
        let mut leader = next_leader(&mut lines);
        if is_first_run {
            assert_eq!(ask(1, "set greeting hello", 1), "+OK");
            // A node repeats its last request after a restart, and that must not be what brings the value back.
            assert_eq!(ask(1, "get greeting", 2), "hello");
            writeln!(child.stdin.as_ref().unwrap(), "stop n{leader}").unwrap();
            lines.find(|line| line.contains("stays down")).expect("it is killed");
            leader = next_leader(&mut lines);
        }
        assert_eq!(ask(leader, "get greeting", 2), "hello");
        writeln!(child.stdin.as_ref().unwrap(), "quit").unwrap();
        lines.for_each(drop);
        Ran::from(child.wait_with_output().unwrap()).exits(0);
    }
}

fn a_load_finds_the_writes_that_a_wrong_raft_loses(checkout: &Checkout) {
    const RAFT: &str = "exercises/ch07-consensus/src/raft.rs";
    let load = [&RUN[..], &["--load"]].concat();
    checkout.run(&load).exits(0).says("the history is linearizable");
    let correct = checkout.read(RAFT);
    let forgetful = correct.replacen(".map_while(Result::ok)", ".map_while(Result::ok).take(0)", 1);
    assert_ne!(forgetful, correct);
    checkout.write(RAFT, forgetful);
    checkout.run(&load).exits(1).says("broken");
    checkout.write(RAFT, correct);
}
