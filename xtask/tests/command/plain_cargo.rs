//! Cargo without `xtask`, as a learner or an editor runs it.

use std::fs;

use course::Course;
use serde_json::Value;
use testkit::Ran;

use crate::checkout::{Checkout, FLAKY_RPC};

const LAMPORT_CLOCK: &str = "exercises/ch02-time-and-clocks/src/lamport_clock.rs";

/// A released program, with statements at the beginning of a function.
fn released(path: &str, function: &str, statements: &str) -> String {
    let text =
        fs::read_to_string(testkit::root().join("xtask/tests/released/programs").join(path)).expect("it is recorded");
    let (before, rest) = text.split_at(text.find(function).expect("the contract demands this function"));
    before.to_owned() + &rest.replacen('{', &format!("{{ {statements}"), 1)
}

/// A clock that fails, prints, and has a variable whose name nothing else has.
fn talking_clock() -> String {
    let statements = "let a_variable_of_mine = context.me(); eprintln!(\"asked {a_variable_of_mine}\");";
    released("wrong/lamport_clock.no_tick.rs", "fn on_input(", statements)
}

fn cargo(checkout: &Checkout, args: &[&str]) -> Ran {
    Ran::from(checkout.program(env!("CARGO"), args).output().expect("cargo is there"))
}

/// `cargo test` for one exercise.
fn test(checkout: &Checkout, chapter: &str, id: &str, more: &[&str]) -> Ran {
    let package = format!("{chapter}-exercises");
    cargo(checkout, &[&["test", "-p", &package, "--no-default-features", "--features", id], more].concat())
}

/// The lines of each block of prints in the output of `cargo test`.
fn prints(output: &str) -> Vec<Vec<&str>> {
    let blocks = output.split("your code printed, in this run:\n").skip(1);
    blocks.map(|block| block.lines().map_while(|line| line.strip_prefix("  ")).collect()).collect()
}

#[test]
fn at_the_root_cargo_run_has_one_program_to_choose() {
    let ran = cargo(&Checkout::fresh(), &["metadata", "--no-deps", "--format-version", "1"]).exits(0);
    let workspace: Value = serde_json::from_str(&ran.stdout).expect("cargo writes JSON");
    let packages = workspace["packages"].as_array().expect("it is a list");
    assert_eq!(Vec::from_iter(packages.iter().filter_map(|package| package["default_run"].as_str())), ["xtask"]);
}

#[test]
fn at_the_root_it_covers_every_chapter_of_exercises_and_none_of_solutions() {
    let checkout = Checkout::fresh();
    checkout.write("exercises/ch01-notes.txt", "A learner's own file is no package.");
    let ran = cargo(&checkout, &["metadata", "--no-deps", "--format-version", "1"]).exits(0);
    let workspace: Value = serde_json::from_str(&ran.stdout).expect("cargo writes JSON");
    let covered = workspace["workspace_default_members"].to_string();
    for chapter in &Course::load(&checkout.root).expect("our own course is well-formed").chapters {
        assert!(covered.contains(&format!("{}-exercises", chapter.id)), "{covered}");
    }
    assert!(!covered.contains("-solutions"), "{covered}");
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_stub_fails_no_test() {
    let ran = test(&Checkout::fresh(), "ch02", "lamport_clock", &[]).exits(0);
    assert!(ran.stdout.contains("ignored (not written yet)") && !ran.stderr.contains("panicked"), "{}", ran.stdout);
}

/// It asks as nextest does: for the list of tests, for those of them that are ignored, and then for each one alone.
#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_runner_with_a_process_for_each_test_passes_no_unwritten_check() {
    let checkout = Checkout::fresh();
    let ask = |args: &[&str]| test(&checkout, "ch02", "lamport_clock", &[&["--test", "grade", "--"], args].concat());
    let listed = |more: &[&str]| ask(&[&["--list", "--format", "terse"], more].concat()).exits(0).stdout;
    let all = listed(&[]);
    assert_eq!(listed(&["--ignored"]), all, "a stub is skipped");
    let (first, _) = all.split_once(": test").expect("it has a check");
    for run_ignored in ["--ignored", "--include-ignored"] {
        ask(&["--exact", first, "--nocapture", run_ignored]).exits(101).says("not written yet");
    }
    checkout.write(LAMPORT_CLOCK, checkout.read(LAMPORT_CLOCK) + "// begun\n");
    assert_eq!(listed(&["--ignored"]), "");
    ask(&["--exact", first, "--nocapture"]).exits(101).says("not written yet");
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_node_shows_only_the_prints_of_the_reported_run_unless_all_are_asked_for() {
    let checkout = Checkout::fresh();
    checkout.write(LAMPORT_CLOCK, talking_clock());
    let ran = test(&checkout, "ch02", "lamport_clock", &[]).exits(101);
    let shown = prints(&ran.stdout).concat();
    // The node, the time, and the text.
    let is_whole =
        |line: &&str| line.split_once(" at ").is_some_and(|(node, rest)| rest.ends_with(&format!(": asked {node}")));
    assert!(!shown.is_empty() && shown.iter().all(is_whole), "{}", ran.stdout);
    assert_eq!((ran.stdout.matches("asked n").count(), ran.stderr.matches("asked n").count()), (shown.len(), 0));
    let all = test(&checkout, "ch02", "lamport_clock", &["--", "--nocapture"]).exits(101);
    assert!(all.stderr.matches("asked n").count() > 10 * shown.len());
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn of_many_prints_of_async_code_the_first_and_the_last_are_shown() {
    let statements = "for n in 0..1000 { println!(\"mine {n}\"); } print!(\"{}\", \"ä\".repeat(9999)); assert!(false);";
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, released("work/flaky_rpc.rs", "async fn call(", statements));
    let ran = test(&checkout, "ch01", "flaky_rpc", &[]).exits(101);
    let blocks = prints(&ran.stdout);
    assert_eq!(blocks.len(), ran.stdout.matches("... FAILED").count(), "{}", ran.stdout);
    for lines in &blocks {
        assert_eq!((lines.len(), lines[0], lines[39]), (41, "mine 0", "mine 999"), "{lines:?}");
        assert!(lines[20].contains("more; `-- --nocapture`") && lines[40] == "ä".repeat(100) + "…", "{lines:?}");
    }
    assert_eq!(ran.stdout.matches("mine ").count(), 39 * blocks.len(), "nothing is printed anywhere else");
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_learners_own_test_keeps_its_prints() {
    let checkout = Checkout::fresh();
    let own = "#[test]\nfn own() { (0..100).for_each(|n| println!(\"mine {n}\")); panic!() }\n";
    checkout.write(LAMPORT_CLOCK, checkout.read(LAMPORT_CLOCK) + own);
    let ran = test(&checkout, "ch02", "lamport_clock", &["--lib"]).exits(101);
    assert_eq!(ran.stdout.lines().filter(|line| line.starts_with("mine ")).count(), 100, "{}", ran.stdout);
}

/// Other systems keep debug info beside the program.
#[cfg(target_os = "linux")]
#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_debugger_finds_a_learners_variables_and_a_check_does_not_wait_for_them() {
    use std::path::Path;

    let checkout = Checkout::fresh();
    // Only debug info has the name: no text of the program does.
    let source = talking_clock().replace("{a_variable_of_mine}\"", "{}\", a_variable_of_mine");
    checkout.write(
        LAMPORT_CLOCK,
        source + "#[test]\nfn own() { let a_variable_of_mine = 1; assert!(a_variable_of_mine > 0) }",
    );
    let has = |program: &Path, name: &str| {
        String::from_utf8_lossy(&fs::read(program).expect("it was just built")).contains(name)
    };
    let built = test(&checkout, "ch02", "lamport_clock", &["--no-run", "--message-format=json"]).exits(0);
    let programs = |messages: &str| -> Vec<String> {
        let messages = messages.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        messages.filter_map(|message| Some(message["executable"].as_str()?.to_owned())).collect()
    };
    let [unit_tests, grade] = &programs(&built.stdout)[..] else { panic!("two programs: {}", built.stdout) };
    assert!([unit_tests, grade].iter().all(|program| has(Path::new(program), "a_variable_of_mine")));
    assert!([unit_tests, grade].iter().any(|program| has(Path::new(program), "reported_run_begins")));

    let heard = crate::checkout::temporary("heard-of-cargo");
    let tee = format!("'{}' \"$@\" | tee '{}'", env!("CARGO"), heard.display());
    let mut check = checkout.command(&["check", "lamport_clock"]);
    Ran::from(check.env("CARGO", crate::stand_ins::script("heard-cargo.sh", &tee)).output().expect("it is there"))
        .exits(1);
    let [checked] = &programs(&fs::read_to_string(heard).expect("cargo was run"))[..] else { panic!("one program") };
    assert!(!has(Path::new(checked), "a_variable_of_mine"));
}
