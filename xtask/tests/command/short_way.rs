//! The short way, followed with the specimens of its stages, up to a store whose leader is killed.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::Stdio;

use testkit::Ran;
use xtask::Course;

use crate::checkout::Checkout;

const WAY: [(&str, &[&str]); 6] = [
    ("unique_ids", &["count", "divide", "crash"]),
    ("gossip_broadcast", &["tell", "repair", "crash", "silence"]),
    ("leader_election", &["elect", "partitions", "restarts"]),
    ("quorum_register", &["majority", "write_back", "timestamps", "try_again"]),
    ("raft", &["elect", "copy", "change_leaders", "crashes"]),
    ("replicated_kv", &["apply", "once", "leaders"]),
];

/// The lessons that an output sends the learner to, without the pages that belong to no exercise.
fn lessons(output: &str) -> Vec<&str> {
    let commands = output.split("cargo xtask lesson ").skip(1);
    commands.filter_map(|rest| rest.split(['`', '\n']).next()).filter(|page| page.contains('/')).collect()
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn each_stage_leads_to_the_next_and_the_last_to_a_store_that_survives_its_leader() {
    let checkout = Checkout::fresh();
    let course = Course::load(&checkout.root).unwrap();
    let stages: Vec<_> = WAY.iter().flat_map(|(id, stages)| stages.iter().map(move |stage| (*id, *stage))).collect();
    checkout.run(&["check"]).exits(1).says("cargo xtask syllabus short");
    let mut said = checkout.run(&["syllabus", "short"]).exits(0).stdout;
    checkout.run(&["lesson", "unique_ids/count"]).exits(0).says("Your syllabus has this exercise up to stage 3.");
    checkout.run(&["lesson", "unique_ids/crash"]).exits(0).says("When it passes:       cargo xtask check unique_ids");
    for (passed, (id, stage)) in stages.iter().enumerate() {
        if said.contains(&format!("{} of 21 stages passed", passed + 1)) {
            // The specimen of the stage before passes this one too.
            continue;
        }
        assert_eq!(lessons(&said).last(), Some(&format!("{id}/{stage}").as_str()), "{said}");
        assert!(said.contains(&format!("; {passed} of 21 stages passed")), "{said}");
        checkout.run(&["hint"]).exits(0).says(&format!("{id}, stage"));
        let (chapter, _) = course.exercise(id).unwrap();
        let specimen = checkout.read(&format!("harness/{}/src/{id}/specimens/stages/{stage}.rs", chapter.id));
        checkout.write(&format!("exercises/{}/src/{id}.rs", chapter.dir), specimen);
        // A check without a target runs the earlier exercises again, which takes long without optimisation.
        said = checkout.run(&["check", id][..if passed < 7 { 1 } else { 2 }]).stdout;
        assert!(said.ends_with("\n0 of 10 chapters passed\n") && said.contains("The short way: "), "{said}");
    }
    assert!(said.contains("cargo xtask run replicated_kv") && said.contains("syllabus --drop"), "{said}");
    checkout.run(&["check"]).exits(0).says("The short way: 21 of 21 stages passed");
    the_store_survives_its_leader(&checkout);

    checkout.run(&["syllabus", "--drop"]).exits(0);
    checkout.run(&["list"]).exits(0).says("stage 5 of 5").says("31/39");
    checkout.run(&["hint"]).exits(0).says("flaky_rpc");
}

fn the_store_survives_its_leader(checkout: &Checkout) {
    let mut command = checkout.command(&["run", "replicated_kv", "--port", "27431"]);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines().map_while(Result::ok);
    let announcement = lines.find(|line| line.contains(" leads")).expect("a node says that it leads");
    let leader = (1..=3).find(|number| announcement.contains(&format!("n{number} "))).unwrap();
    let ask = |node: u16, request: &str, count: usize| {
        let mut stream = TcpStream::connect(("127.0.0.1", 27430 + node)).unwrap();
        write!(stream, "{request}\r\n").unwrap();
        BufReader::new(stream).lines().nth(count - 1).unwrap().unwrap()
    };
    assert_eq!(ask(1, "set greeting hello", 1), "+OK");
    writeln!(child.stdin.as_ref().unwrap(), "stop n{leader}").unwrap();
    lines.find(|line| line.contains("stays down")).expect("it is killed");
    assert_eq!(ask(leader % 3 + 1, "get greeting", 2), "hello");
    writeln!(child.stdin.as_ref().unwrap(), "quit").unwrap();
    lines.for_each(drop);
    Ran::from(child.wait_with_output().unwrap()).exits(0);
}
