//! A learner's progress: verdicts, hints, and the stages that were reached or taken.

use std::path::Path;

use serde_json::Value;
use testkit::{Ran, recorded};

use crate::checkout::Checkout;

const PROGRESS: &str = ".faultlines/progress.json";

/// A copy of the course with this recorded progress, and with the work that it belongs to.
fn with_progress(file: &Path) -> Checkout {
    let checkout = Checkout::with_work(file);
    recorded::copy(file, &checkout.root.join(PROGRESS));
    checkout
}

/// Whether `today` has all values of `released`.
fn includes(today: &Value, released: &Value) -> bool {
    match released.as_object() {
        Some(fields) => fields.iter().all(|(name, value)| includes(&today[name], value)),
        None => today == released,
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn progress_is_shown_and_loses_nothing_when_it_is_written_again() {
    for file in recorded::all("progress", "progress.json") {
        let checkout = with_progress(&file);
        for (state, id) in [("passed", "lamport_clock"), ("failed", "flaky_rpc")] {
            let Ran { stdout, stderr, .. } = checkout.run(&["list", "--state", state]).exits(0);
            assert!(stdout.contains(id) && !stdout.contains("changed"), "{}\n{stdout}{stderr}", file.display());
        }
        checkout.run(&["hint", "flaky_rpc"]).exits(0);
        let mut expected = recorded::json(&file);
        expected["exercises"]["flaky_rpc"]["hints"] = 2.into();
        // Its one hint was for the stage at hand.
        if let Some(stages) = expected["exercises"]["flaky_rpc"].get_mut("stage_hints").and_then(Value::as_object_mut) {
            stages.values_mut().for_each(|shown| *shown = 2.into());
        }
        let written = checkout.read(PROGRESS);
        assert!(includes(&recorded::parse(&written), &expected), "{} became {written}", file.display());
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn progress_knows_the_stage_at_hand_and_the_hints_that_each_stage_has_shown() {
    let checkout = with_progress(&recorded::path("progress/4fc2b0c8/progress.json"));
    for (target, stage, hint) in [
        ("flaky_rpc", "stage 3 of", "hint 2 of"),
        ("flaky_rpc/1", "stage 1 of", "hint 1 of"),
        ("lamport_clock/crash", "stage 4 of", "hint 2 of"),
    ] {
        let said = checkout.run(&["hint", target]).exits(0).stdout;
        let heading = said.lines().next().unwrap_or_default();
        assert!(heading.contains(stage) && heading.contains(hint), "{target}: {said}");
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn stages_that_were_reached_are_shown_and_stay_after_a_check() {
    let file = recorded::path("progress/ac5188de/progress.json");
    let checkout = with_progress(&file);
    // The code fails in stage 2, so only the stored stage can put the learner at stage 3.
    checkout.run(&["list", "--state", "failed"]).exits(0).says("stage 3 of");
    checkout.run(&["check", "flaky_rpc"]).exits(1).says("flaky_rpc, stage 3 of").says("Failed check from stage 2");
    // This stage has just opened, so its failing checks are a task and not a mistake.
    checkout.run(&["check", "hybrid_clock"]).exits(1).says("Your task in stage 2");
    checkout.run(&["check", "lamport_clock"]).exits(0);
    let written = recorded::parse(&checkout.read(PROGRESS));
    for (id, released) in recorded::json(&file)["exercises"].as_object().expect("it has exercises") {
        let today = &written["exercises"][id];
        assert_ne!(today["last"], released["last"], "the check of `{id}` was not saved");
        assert!(includes(&today["reached"], &released["reached"]), "`{id}` became {today}");
    }
}

#[test]
#[ignore = "push tier: copies the course"]
fn stages_that_were_taken_are_listed_and_stay_when_another_is_taken() {
    let checkout = with_progress(&recorded::path("progress/b262d063/progress.json"));
    let taken = || {
        let said = checkout.run(&["list"]).exits(0).stdout;
        let (_, rest) = said.split_once("taken from our solution:").unwrap_or_else(|| panic!("none is taken: {said}"));
        Vec::from_iter(rest.split([' ', ',', '\n']).filter(|word| word.starts_with("flaky_rpc/")).map(str::to_owned))
    };
    assert_eq!(taken(), ["flaky_rpc/ask_once", "flaky_rpc/ask_again"]);
    checkout.run(&["solution", "flaky_rpc/stop", "--anyway", "--take"]).exits(0);
    assert_eq!(taken(), ["flaky_rpc/ask_once", "flaky_rpc/ask_again", "flaky_rpc/stop"]);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_progress_of_an_exercise_with_layers_belongs_to_the_same_two_files() {
    let checkout = Checkout::fresh();
    for layer in ["wrong/raft_snapshot.log_takes_commands_for_text.rs", "right/replicated_kv.rs"] {
        checkout.hand_in(&recorded::path("programs").join(layer));
    }
    recorded::copy(&recorded::path("progress/6746643e/progress-of-layers.json"), &checkout.root.join(PROGRESS));
    let said = checkout.run(&["list", "--state", "failed"]).exits(0).stdout;
    assert!(said.contains("own_kv") && !said.contains("changed"), "{said}");
}
