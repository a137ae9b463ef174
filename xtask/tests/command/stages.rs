//! An exercise, solved step by step. The programs in `steps/` are model-written, as a beginner might write them.

use report::Summary;

use crate::checkout::{Checkout, FLAKY_RPC, SOLUTION};

const WARM_UP: &str = "ch01-what-is-a-distributed-system/src/warm_up.rs";

/// What `check flaky_rpc` prints for this program. It has these parts in their order, and its story fits a screen.
#[track_caller]
fn told(checkout: &Checkout, program: &str, parts: &[&str]) -> String {
    checkout.write(FLAKY_RPC, program);
    let said = checkout.run(&["check", "flaky_rpc"]).exits(1).stdout;
    parts
        .iter()
        .fold(said.as_str(), |rest, part| rest.split_once(part).unwrap_or_else(|| panic!("no `{part}` in:\n{said}")).1);
    let story =
        said.lines().skip_while(|line| !line.starts_with("replay:")).take_while(|line| !line.starts_with("next:"));
    assert!(story.count() < 50, "{said}");
    said
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn each_right_step_is_paid_and_leads_to_the_next() {
    let checkout = Checkout::of_a_learner();
    let first = [
        "✓ Stage 1 passed",
        "→ Your task in stage 2: Ask again",
        "lesson flaky_rpc/ask_again",
        "stage 2 of 6: Ask again (2 of 21 points)",
    ];
    let said = told(&checkout, include_str!("steps/random-key-only.txt"), &first);
    assert!(!said.contains("The deadline holds"), "{said}");
    assert!(checkout.run(&["hint"]).exits(0).stdout.starts_with("flaky_rpc, stage 2 of 6"));
    checkout.run(&["check", "flaky_rpc/ask_once"]).exits(0);
    checkout.run(&["check", "flaky_rpc/2"]).exits(1);
    told(&checkout, include_str!("steps/no-await.txt"), &["`.await` is missing", "error[E0599]", "stage 2 of 6"]);
    told(&checkout, include_str!("steps/loop-and-timeout.txt"), &["✓ Stage 2 passed", "stage 3 of 6", "(8 of 21"]);
    told(
        &checkout,
        include_str!("steps/deadline-without-backoff.txt"),
        &["✓ Stage 3 passed", "stage 4 of 6", "(12 of 21"],
    );
    told(&checkout, include_str!("steps/retry-after-overflows.txt"), &["overflow", "stage 6 of 6", "(20 of 21"]);

    let slip = ["✗ Failed check from stage 2", "Stage 2 passed when you reached stage 6", "flaky_rpc, stage 6 of 6"];
    told(&checkout, include_str!("steps/random-key-only.txt"), &slip);
    assert!(checkout.run(&["hint"]).exits(0).stdout.starts_with("flaky_rpc, stage 6 of 6"));
    checkout.run(&["reset", "flaky_rpc"]).exits(0);
    told(&checkout, include_str!("steps/random-key-only.txt"), &["flaky_rpc, stage 2 of 6"]);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_stage_is_checked_with_those_before_it_as_an_assignment_grades_it() {
    let checkout = Checkout::with(include_str!("steps/deadline-without-backoff.txt"));
    let summary = checkout.run(&["check", "flaky_rpc/5", "--json"]).exits(1).json::<Summary>();
    let stages = &summary.chapters[0].exercises[0].stages;
    assert_eq!(stages.iter().map(|stage| stage.passed).collect::<Vec<_>>(), [true, true, true, false, false]);
    assert!(checkout.run(&["check", "flaky_rpc/5"]).exits(1).stdout.contains("stage 4 of 6"));
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn json_and_all_judge_every_stage() {
    let checkout = Checkout::with(include_str!("steps/deadline-without-backoff.txt"));
    let result = checkout.grade();
    assert_eq!(
        result.stages.iter().map(|stage| stage.passed).collect::<Vec<_>>(),
        [true, true, true, false, false, false]
    );
    assert_eq!(result.stages.iter().map(|stage| stage.checks.len()).sum::<usize>(), result.checks.len());
    assert_eq!(result.stages.iter().map(|stage| stage.points.earned).sum::<u32>(), result.points.earned);
    let said = checkout.run(&["check", "flaky_rpc", "--all"]).exits(1).stdout;
    assert!(said.contains("✗ Waits grow exponentially up to a cap") && !said.contains("collection"), "{said}");
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_sleep_in_real_time_is_named_once_and_is_not_waited_for() {
    let checkout = Checkout::fresh();
    told(&checkout, include_str!("steps/thread-sleep.txt"), &["waits in real time", "`std::thread::sleep`"]);
    let ran = checkout.run(&["check", "flaky_rpc"]);
    assert_eq!([ran.stdout, ran.stderr].concat().matches("`std::thread::sleep`").count(), 1);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_future_that_is_only_warned_of_gets_its_note_in_the_verdict() {
    let checkout = Checkout::fresh();
    let program = include_str!("steps/thread-sleep.txt").replace("std::thread::sleep", "tokio::time::sleep");
    told(&checkout, &program, &["◀", "`.await` is missing, so this call does nothing"]);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_warm_up_comes_first_and_holds_nobody_back() {
    let checkout = Checkout::fresh();
    checkout.write(&format!("exercises/{WARM_UP}"), checkout.read("harness/ch01/src/warm_up/specimens/stages/call.rs"));
    assert!(checkout.run(&["check"]).exits(1).stdout.contains("warm_up, stage 2 of 3"));
    checkout.write(FLAKY_RPC, checkout.read(SOLUTION));
    let said = checkout.run(&["check"]).exits(1).stdout;
    assert!(said.contains("src/fallacies.rs") && said.contains("ch01: 1 of 2 required exercises passed"), "{said}");
    checkout.run(&["check", "warm_up", "flaky_rpc"]).exits(1);
    let course = checkout.read("course.toml");
    let from = course.find("  { id = \"chatty_reads\"").unwrap();
    let to = course.find("\n]").unwrap();
    checkout.write("course.toml", [&course[..from], &course[to..]].concat());
    checkout.run(&["check", "ch01"]).exits(0);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn prove_says_what_a_scenario_catches_and_refuses_a_specimen_that_misses_its_stage() {
    let checkout = Checkout::fresh();
    let kills = checkout.run(&["prove", "--kills", "warm_up"]).exits(0).stdout;
    assert!(kills.contains("(stage timeout)") && kills.contains("alone catches: no_timeout"), "{kills}");
    let stages = "harness/ch01/src/warm_up/specimens/stages";
    checkout.write(&format!("{stages}/timeout.rs"), checkout.read(&format!("{stages}/call.rs")));
    let said = checkout.run(&["prove", "warm_up", "--seeds", "1"]).exits(1).stdout;
    assert!(said.contains("the specimen of stage `timeout`: `no_wait_lasts_forever` should hold"), "{said}");
}
