//! What a learner has stored: progress, reached and taken stages, the choice of a syllabus, kept plays, and the files of
//! real nodes.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::process::Stdio;

use serde::Deserialize;
use serde_json::Value;
use testkit::{Ran, recorded};

use crate::checkout::Checkout;

const PROGRESS: &str = ".faultlines/progress.json";
const PLAYS: &str = "exercises/ch02-time-and-clocks/plays/lamport_clock.txt";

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
    for file in recorded::all("progress.json") {
        let checkout = Checkout::with_work(&file.with_file_name("work"));
        recorded::copy(&file, &checkout.root.join(PROGRESS));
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
    let file = recorded::path("4fc2b0c8/progress.json");
    let checkout = Checkout::with_work(&file.with_file_name("work"));
    recorded::copy(&file, &checkout.root.join(PROGRESS));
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
    let file = recorded::path("ac5188de/progress.json");
    let checkout = Checkout::with_work(&file.with_file_name("work"));
    recorded::copy(&file, &checkout.root.join(PROGRESS));
    // The code fails in stage 2, so only the stored stage can put the learner at stage 3.
    checkout.run(&["list", "--state", "failed"]).exits(0).says("stage 3 of");
    checkout.run(&["check", "flaky_rpc"]).exits(1).says("flaky_rpc, stage 3 of").says("promise from stage 2");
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
    let file = recorded::path("b262d063/progress.json");
    let checkout = Checkout::with_work(&file.with_file_name("work"));
    recorded::copy(&file, &checkout.root.join(PROGRESS));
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
        checkout.hand_in(&recorded::path("6746643e").join(layer));
    }
    recorded::copy(&recorded::path("6746643e/progress-of-layers.json"), &checkout.root.join(PROGRESS));
    let said = checkout.run(&["list", "--state", "failed"]).exits(0).stdout;
    assert!(said.contains("own_kv") && !said.contains("changed"), "{said}");
}

#[derive(Deserialize)]
struct Choices {
    choice: Vec<Choice>,
}

/// The files that choose a syllabus, and where they have led a learner who had not begun.
#[derive(Deserialize)]
struct Choice {
    /// The text of each file, by its path.
    files: BTreeMap<String, String>,
    /// The name of the syllabus; none for the whole course.
    follows: Option<String>,
    /// The exercise that came first.
    leads_to: String,
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_chosen_or_preset_syllabus_leads_to_the_same_exercise() {
    for file in recorded::all("syllabus.toml") {
        let choices: Choices = toml::from_str(&recorded::text(&file)).expect("it is well-formed");
        for Choice { files, follows, leads_to } in choices.choice {
            let checkout = Checkout::fresh();
            fs::create_dir(checkout.root.join(".faultlines")).expect("the copy is writable");
            files.iter().for_each(|(path, text)| checkout.write(path, text));
            let Ran { stdout, stderr, .. } = checkout.run(&["syllabus"]).exits(0);
            assert_eq!(stderr, "", "{files:?}");
            let marked = stdout.lines().find_map(|line| line.strip_prefix("* ")?.split(' ').next());
            assert_eq!(marked, follows.as_deref(), "{files:?}\n{stdout}");
            let hint = checkout.run(&["hint"]).exits(0).stdout;
            assert!(hint.lines().next().is_some_and(|heading| heading.contains(&leads_to)), "{files:?}\n{hint}");
            files.iter().for_each(|(path, text)| assert_eq!(checkout.read(path), *text, "{path}"));
        }
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn kept_plays_with_and_without_a_generated_start_are_played_by_check() {
    let check = ["check", "lamport_clock/time_goes_on_at_every_node"];
    for folder in recorded::all("plays") {
        let checkout = Checkout::fresh();
        // It panics at a time at which only these plays ask it.
        checkout.hand_in(&recorded::beside(&folder, "wrong/lamport_clock.unlucky.rs"));
        checkout.run(&check).exits(0);
        for file in fs::read_dir(folder).expect("it is recorded").flatten() {
            recorded::copy(&file.path(), &checkout.root.join(PLAYS));
            let said = checkout.run(&check).exits(1).stdout;
            assert!(said.contains("unlucky"), "{}\n{said}", file.path().display());
        }
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_real_clock_goes_on_from_its_files() {
    for folder in recorded::all("run") {
        let checkout = Checkout::with_work(&recorded::beside(&folder, "work"));
        recorded::copy(&folder, &checkout.root.join(".faultlines/run"));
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
