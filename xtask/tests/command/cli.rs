//! Exit statuses, pure output, and what it says to those who asked wrongly.

use std::fs;

use report::ExerciseStatus::{DoesNotCompile, Failed, NotStarted, Passed};
use report::Summary;
use testkit::Ran;

use crate::checkout::{Checkout, FLAKY_RPC, SOLUTION, temporary};

fn last_line(text: &str) -> &str {
    text.lines().last().unwrap_or_default()
}

/// The solution with a bug that breaks promises without breaking off anything.
fn impatient(checkout: &Checkout) -> String {
    let solution = checkout.read(SOLUTION);
    let bug = solution.replacen("if next >= deadline {", "if next >= deadline || retry == 1 {", 1);
    assert_ne!(bug, solution, "the solution still has the place for the bug of this test");
    bug
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_newcomer_is_told_where_to_begin() {
    let ran = Checkout::fresh().run(&["check"]).exits(1);
    assert_eq!(last_line(&ran.stdout), "0 of 10 chapters passed");
    let lessons = ["cargo xtask lesson ch01/in_brief", "cargo xtask lesson warm_up/call"];
    for told in lessons.into_iter().chain(["src/warm_up.rs", "cargo xtask watch", "cargo xtask list"]) {
        assert!(ran.stdout.contains(told), "{told} is missing:\n{}", ran.stdout);
    }
    assert!(ran.stdout.split_whitespace().count() <= 80, "{}", ran.stdout);
}

#[cfg(unix)]
#[test]
#[ignore = "push tier: copies the course"]
fn what_passes_has_exit_status_zero() {
    let ran = Checkout::fresh().run_with_correct_code(&["check", "ch02", "--solutions"]).exits(0);
    assert_eq!(last_line(&ran.stdout), "1 of 10 chapters passed");
}

#[cfg(unix)]
#[test]
#[ignore = "push tier: copies the course"]
fn the_last_line_is_the_score_of_the_whole_course_whatever_was_named() {
    let checkout = Checkout::fresh();
    let file = |id: &str| format!("ch02-time-and-clocks/src/{id}.rs");
    for id in ["lamport_clock", "vector_clock", "hybrid_clock"] {
        checkout.write(&format!("exercises/{}", file(id)), checkout.read(&format!("solutions/{}", file(id))));
    }
    let check =
        |args: &[&str], status| checkout.run_with_correct_code(&[&["check"], args].concat()).exits(status).stdout;
    assert_eq!(last_line(&check(&["lamport_clock", "vector_clock"], 0)), "0 of 10 chapters passed");
    assert_eq!(last_line(&check(&["hybrid_clock"], 0)), "1 of 10 chapters passed");
    assert_eq!(last_line(&check(&["raft"], 1)), "1 of 10 chapters passed");
    let json = testkit::recorded::parse(&check(&["raft", "--json"], 1));
    assert_eq!([&json["chapters_passed"], &json["score"]["chapters_passed"]], [0, 1]);

    checkout.comment(&format!("exercises/{}", file("vector_clock")));
    let said = check(&["raft"], 1);
    assert!(said.ends_with("until rechecked: vector_clock\n0 of 10 chapters passed\n"), "{said}");
    assert!(checkout.run(&["list"]).stdout.ends_with("0 of 10 chapters\n"));
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_chapter_that_is_not_written_can_not_pass() {
    let checkout = Checkout::fresh();
    let course = checkout.read("course.toml");
    let last = course.rfind("exercise = [").expect("the course has exercises");
    checkout.write("course.toml", &course[..last]);
    let ran = checkout.run(&["check", "ch10", "--solutions"]).exits(1);
    assert!(ran.stdout.contains("not written yet"), "{}", ran.stdout);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_learner_can_work_without_the_solutions() {
    let checkout = Checkout::fresh();
    fs::remove_dir_all(checkout.root.join("solutions")).expect("the copy may be changed");
    checkout.write("exercises/ch02-time-and-clocks/src/lamport_clock.rs", "mine");
    checkout.run(&["reset", "lamport_clock"]).exits(0);
    checkout.comment("exercises/ch02-time-and-clocks/src/lamport_clock.rs");
    let summary = checkout.run(&["check", "ch02", "--json"]).exits(1).json::<Summary>();
    assert!(summary.exercises().all(|exercise| exercise.status == NotStarted), "{summary:#?}");
}

#[test]
fn the_first_check_of_a_fresh_clone_needs_no_compiler() {
    let checkout = Checkout::fresh();
    for args in [&["check", "--json"][..], &["check", "flaky_rpc", "--json"]] {
        let output = checkout.command(args).env("CARGO", "no-such-cargo").output().expect("the command is there");
        let summary = Ran::from(output).exits(1).json::<Summary>();
        assert!(summary.exercises().all(|exercise| exercise.status == NotStarted), "{summary:#?}");
    }
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn an_exercise_that_lacks_one_function_is_begun_and_the_function_is_named() {
    let checkout = Checkout::fresh();
    let solution = checkout.read(SOLUTION);
    let lacking = solution.replacen("IdempotencyKey(format!(\"{bits:032x}\"))", "todo!(\"a key of {bits}\")", 1);
    assert_ne!(lacking, solution, "the solution still has the place for the gap of this test");
    checkout.write(FLAKY_RPC, lacking);
    let ran = checkout.run(&["check", "flaky_rpc"]).exits(1);
    assert!(ran.stdout.contains("to write  `a key of"), "{}", ran.stdout);
    let ran = checkout.run(&["check", "flaky_rpc", "--all"]).exits(1);
    assert!(ran.stdout.contains("a `todo!()` in `new_key` (line"), "{}", ran.stdout);
    assert!(!ran.stdout.contains("not started"), "{}", ran.stdout);
    assert_eq!(checkout.grade().status, Failed);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn json_is_one_object_and_nothing_else() {
    let checkout = Checkout::fresh();
    let ran = checkout.run(&["check", "--json"]).exits(1);
    let summary = ran.json::<Summary>();
    assert_eq!((summary.schema.as_str(), summary.chapters_total), ("faultlines/check/v1", 10));
    assert_eq!(ran.stdout.lines().count(), 1);
    assert!(summary.exercises().all(|exercise| exercise.status == NotStarted), "{}", ran.stdout);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_same_code_gets_the_same_json_every_time() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, impatient(&checkout));
    let runs: Vec<_> = (0..4)
        .map(|_| {
            let mut result = checkout.grade();
            result.checks.iter_mut().for_each(|check| check.millis = 0);
            result
        })
        .collect();
    assert!(runs[0].checks.iter().any(|check| check.counterexample.is_some()), "{:#?}", runs[0]);
    assert!(runs.iter().all(|run| *run == runs[0]), "{runs:#?}");
}

fn has_colour(ran: &Ran) -> bool {
    ran.stdout.contains('\u{1b}')
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_pipe_gets_no_colour_and_no_color_wins() {
    let checkout = Checkout::fresh();
    assert!(!has_colour(&checkout.run(&["check"])));
    let run = |vars: &[(&str, &str)]| {
        let mut command = checkout.command(&["check"]);
        Ran::from(command.envs(vars.iter().copied()).output().expect("the command is there"))
    };
    assert!(has_colour(&run(&[("CLICOLOR_FORCE", "1")])), "otherwise this test can't fail");
    assert!(!has_colour(&run(&[("NO_COLOR", "1")])));
    let mut command = checkout.command(&["check", "--json"]);
    let json = Ran::from(command.env("CLICOLOR_FORCE", "1").output().expect("the command is there"));
    assert!(!has_colour(&json));
}

#[test]
fn an_unknown_target_is_a_wrong_question() {
    let checkout = Checkout::fresh();
    for args in [&["check", "flaky-rcp"][..], &["check", "flaky-rcp", "--json"]] {
        let ran = checkout.run(args).exits(2);
        assert!(ran.stderr.contains("Did you mean `flaky_rpc`?"), "{}", ran.stderr);
        assert!(ran.stdout.is_empty());
    }
}

#[test]
fn a_wrong_option_is_a_wrong_question() {
    let ran = Checkout::fresh().run(&["check", "--sollutions"]).exits(2);
    assert!(ran.stderr.contains("--solutions"), "{}", ran.stderr);
}

#[test]
fn help_is_no_mistake() {
    let ran = Checkout::fresh().run(&["--help"]).exits(0);
    assert!(ran.stdout.contains("cargo xtask check"), "{}", ran.stdout);
}

#[test]
fn a_broken_course_file_is_named_with_its_line() {
    let checkout = Checkout::fresh();
    checkout.write("course.toml", checkout.read("course.toml").replacen("[budget]", "[budget", 1));
    let ran = checkout.run(&["check", "--json"]).exits(2);
    assert!(ran.stderr.contains("course.toml") && ran.stderr.contains("line "), "{}", ran.stderr);
    assert!(ran.stdout.is_empty());
}

#[test]
fn a_missing_file_is_told_with_the_way_back() {
    let checkout = Checkout::fresh();
    fs::remove_file(checkout.root.join(FLAKY_RPC)).expect("it was there");
    let result = checkout.grade();
    assert_eq!(result.status, DoesNotCompile);
    assert!(result.compiler.contains(&format!("{FLAKY_RPC} is missing. `cargo xtask reset flaky_rpc`")));
}

#[test]
fn a_source_that_is_not_utf_8_is_told_with_its_line() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, b"//! fine\n// caf\xe9\n");
    let result = checkout.grade();
    assert_eq!(result.status, DoesNotCompile);
    assert!(result.compiler.contains("is not UTF-8") && result.compiler.contains("line 2"), "{}", result.compiler);
}

#[test]
fn a_source_in_utf_16_or_beyond_the_limit_is_told_as_that() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, b"\xff\xfe/\0/\0\n\0");
    assert!(checkout.grade().compiler.contains("Save it as UTF-8. Is it beyond repair? `cargo"));
    checkout.write(FLAKY_RPC, vec![b' '; (8 << 20) + 1]);
    assert!(checkout.grade().compiler.contains("is too large: the source of an exercise has at most 8 MiB"));
}

#[test]
fn a_folder_in_place_of_the_file_is_told() {
    let checkout = Checkout::fresh();
    fs::remove_file(checkout.root.join(FLAKY_RPC)).expect("it was there");
    fs::create_dir(checkout.root.join(FLAKY_RPC)).expect("the place is free");
    let result = checkout.grade();
    assert_eq!(result.status, DoesNotCompile);
    assert!(result.compiler.contains("can't be read"), "{}", result.compiler);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_compiler_error_is_shown_in_rustcs_words_with_the_learners_path() {
    let checkout = Checkout::fresh();
    let broken = checkout.read(SOLUTION).replacen("let deadline =", "let deadline: String =", 1);
    checkout.write(FLAKY_RPC, broken);
    let result = checkout.grade();
    assert_eq!((result.status, result.checks.len()), (DoesNotCompile, 0));
    assert!(result.compiler.contains("error[E0308]") && result.compiler.contains(&format!("--> {FLAKY_RPC}:")));
    let ran = checkout.run(&["check"]).exits(1);
    assert!(ran.stdout.contains("error[E0308]") && ran.stdout.contains("does not compile"), "{}", ran.stdout);
    let mut command = checkout.command(&["check"]);
    let coloured = Ran::from(command.env("CLICOLOR_FORCE", "1").output().expect("the command is there"));
    assert!(coloured.stdout.contains("\u{1b}[1m\u{1b}[91merror[E0308]") || coloured.stdout.contains("\u{1b}[38;5;9m"));
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_type_that_is_missing_altogether_is_the_exercises_fault() {
    let checkout = Checkout::with("//! Nothing here.\n");
    let result = checkout.grade();
    assert_eq!(result.status, DoesNotCompile);
    assert!(result.compiler.contains("Client"), "{}", result.compiler);
}

#[cfg(unix)]
#[test]
#[ignore = "push tier: copies the course"]
fn progress_that_can_not_be_kept_costs_no_verdict() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, checkout.read(SOLUTION));
    checkout.write(".faultlines", "a file where the folder should be");
    let ran = checkout.run_with_correct_code(&["check", "flaky_rpc"]).exits(0);
    assert!(ran.stderr.contains(".faultlines"), "{}", ran.stderr);
}

#[cfg(unix)]
#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_read_only_checkout_can_be_graded() {
    use std::os::unix::fs::PermissionsExt;
    let checkout = Checkout::fresh();
    checkout.comment(FLAKY_RPC);
    let allow = |mode| fs::set_permissions(&checkout.root, fs::Permissions::from_mode(mode)).expect("our own folder");
    allow(0o555);
    let ran = checkout.run(&["check", "--json"]);
    allow(0o755);
    assert_eq!(ran.exits(1).json::<Summary>().chapters_total, 10);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn another_folder_is_graded_without_its_manifests() {
    let checkout = Checkout::fresh();
    let folder = temporary("submission");
    let solution = checkout.read(SOLUTION);
    for (source, status) in
        [(solution.clone(), Passed), (solution.replace("pub struct Client", "pub struct X"), DoesNotCompile)]
    {
        fs::create_dir_all(&folder).expect("the folder for tests is writable");
        fs::write(folder.join("flaky_rpc.rs"), source).expect("the folder for tests is writable");
        let folder = folder.to_str().expect("a path in UTF-8");
        let summary = checkout.run(&["check", "flaky_rpc", "--json", "--root", folder]).json::<Summary>();
        let exercise = &summary.chapters[0].exercises[0];
        assert_eq!(exercise.status, status, "{exercise:#?}");
        assert!(!exercise.compiler.contains(folder), "paths are told from the folder: {}", exercise.compiler);
    }
    checkout.run(&["check", "--root", "no/such/folder"]).exits(2);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_call_that_leaves_the_simulated_world_is_noted_with_its_line_only_beside_a_failure() {
    let checkout = Checkout::fresh();
    let source = checkout.read(SOLUTION) + "\npub fn now() -> std::time::Instant {\n    std::time::Instant::now()\n}\n";
    let line = source.lines().position(|line| line.contains("-> std::time::Instant")).expect("it was just added") + 1;
    checkout.write(FLAKY_RPC, &source);
    let result = checkout.grade();
    assert_eq!((result.status, &result.notes[..]), (Passed, &[][..]));

    checkout.write(FLAKY_RPC, source.replace("if reply.answers == attempt.key", "if true"));
    let result = checkout.grade();
    let expected = format!("line {}: `std::time::Instant::now`", line + 1);
    assert!(result.notes[0].text.starts_with(&expected), "{:?}", result.notes);
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn what_stands_on_a_log_can_be_put_on_ones_own() {
    let checkout = Checkout::fresh();
    let on_mine = ["check", "replicated_kv", "--log", "mine"];
    let ran = checkout.run(&on_mine).exits(1);
    assert!(ran.stdout.contains("`raft_snapshot` does not pass yet"), "{}", ran.stdout);

    let solve = |id: &str| {
        let solution = checkout.read(&format!("solutions/ch07-consensus/src/{id}.rs"));
        checkout.write(&format!("exercises/ch07-consensus/src/{id}.rs"), &solution);
        solution
    };
    let log = solve("raft_snapshot");
    let ran = checkout.run(&on_mine).exits(1);
    assert!(ran.stdout.contains("does not pass on the course's own log either"), "{}", ran.stdout);

    solve("replicated_kv");
    let ran = checkout.run(&on_mine).exits(0);
    assert!(ran.stdout.contains("on the log that you have written yourself"), "{}", ran.stdout);

    // In its own exercise no command is so long.
    let push = "self.push(Entry { term: self.term, command: Some(command) }, context);";
    let picky = log.replacen(push, &format!("assert!(command.0.len() < 30, \"too long\");\n{push}"), 1);
    assert_ne!(picky, log, "the solution still has the place for the bug of this test");
    checkout.write("exercises/ch07-consensus/src/raft_snapshot.rs", picky);
    let ran = checkout.run(&on_mine).exits(1);
    assert!(ran.stdout.contains("too long"), "{}", ran.stdout);
    let again = ran.stdout.lines().find_map(|line| line.trim().strip_prefix("replay: cargo xtask "));
    let again: Vec<&str> = again.expect("a failure can be played again").split(' ').collect();
    let ran = checkout.run(&again).exits(1);
    assert!(ran.stdout.contains("too long"), "{}", ran.stdout);
    checkout.run(&["check", "paxos", "--log", "mine"]).exits(2);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn an_exercise_with_layers_runs_the_files_of_two_others() {
    const LOG: &str = "exercises/ch07-consensus/src/raft_snapshot.rs";
    const STORE: &str = "exercises/ch07-consensus/src/replicated_kv.rs";
    let checkout = Checkout::fresh();
    let solution = |path: &str| checkout.read(&path.replace("exercises", "solutions"));
    let check = |code| checkout.run(&["check", "own_kv"]).exits(code).stdout;
    checkout.write(STORE, solution(STORE));
    assert!(check(1).contains("you have written `raft_snapshot`,"));
    assert!(checkout.run(&["reset", "own_kv"]).exits(2).stderr.contains("has no file of its own"));

    checkout.write(LOG, solution(LOG) + "fn wrong() -> u8 { true }");
    let shown = check(1);
    assert!(shown.contains("does not compile") && shown.contains(&format!("--> {LOG}:")), "{shown}");

    checkout.write(LOG, solution(LOG));
    assert!(check(0).contains("6/6"));
    checkout.write(LOG, solution(LOG) + "\n// A change.");
    let list = checkout.run(&["list"]).exits(0).stdout;
    assert!(list.lines().any(|line| line.contains("own_kv") && line.contains("changed since")), "{list}");
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_failing_schedule_can_be_replayed_and_a_mended_one_passes() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, impatient(&checkout));
    let result = checkout.grade();
    let failing = result.checks.iter().find_map(|check| check.replay.clone()).expect("a promise is broken");
    let ran = checkout.run(&["replay", &failing]).exits(1);
    assert!(ran.stdout.contains("given:"), "{}", ran.stdout);
    // Only the test is on the standard output, so that it can be appended to the file. `prove` compiles such tests.
    let ran = checkout.run(&["replay", &failing, "--as-test"]).exits(0);
    assert!(ran.stdout.starts_with("\n#[test]\n") && ran.stdout.ends_with("\n}\n"), "{}", ran.stdout);
    assert!(ran.stdout.contains(&format!("assert_replay(&exercise, \"{failing}\");")), "{}", ran.stdout);
    assert!(
        ran.stderr.contains("cargo test -p ch01-exercises --no-default-features --features flaky_rpc --lib"),
        "{}",
        ran.stderr
    );
    checkout.write(FLAKY_RPC, checkout.read(SOLUTION));
    let ran = checkout.run(&["replay", &failing]).exits(0);
    assert!(ran.stdout.contains("keeps the promise now"), "{}", ran.stdout);
    checkout.run(&["replay", "flaky_rpc"]).exits(2);
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_failing_check_leaves_a_page_and_a_pass_takes_it_away() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, impatient(&checkout));
    let result = checkout.grade();
    let told: Vec<_> = result.checks.iter().filter(|check| check.counterexample.is_some()).collect();
    assert!(!told.is_empty(), "{result:#?}");
    let course = course::Context::load().unwrap().course;
    let (_, exercise) = course.exercise("flaky_rpc").unwrap();
    for check in &told {
        let stem = format!(".faultlines/stories/flaky_rpc/{}", check.name);
        assert_eq!(check.page.as_ref(), Some(&format!("{stem}.html")));
        let page = checkout.read(&format!("{stem}.html"));
        assert!(page.contains(&format!("<title>{}</title>", exercise.title_of(&check.name))), "{page}");
        assert!(page.contains(check.replay.as_ref().expect("a story can be replayed")), "{page}");
        let lines = checkout.read(&format!("{stem}.jsonl"));
        let is_event = |line: &str| {
            let event: Result<serde_json::Value, _> = serde_json::from_str(line);
            event.is_ok_and(|event| event["at_us"].is_u64() && event["kind"].is_string())
        };
        assert!(!lines.is_empty() && lines.lines().all(is_event), "{lines}");
        let events = checkout.read(&format!("{stem}.shiviz.log")).lines().skip(2).count() / 2;
        assert_eq!(events, lines.lines().count());
        let trace: serde_json::Value =
            serde_json::from_str(&checkout.read(&format!("{stem}.trace.json"))).expect("a trace for Perfetto is JSON");
        assert!(trace["traceEvents"].as_array().is_some_and(|all| all.len() > events), "{trace}");
    }
    let shown = checkout.run(&["check", "flaky_rpc"]).exits(1).stdout;
    assert!(shown.contains("\nhelp:   `cargo xtask debug flaky_rpc` or ") && !shown.contains("\npage:"), "{shown}");
    checkout.write(FLAKY_RPC, checkout.read(SOLUTION));
    let passed = checkout.run(&["check", "flaky_rpc"]).exits(0).stdout;
    assert!(!checkout.root.join(".faultlines/stories/flaky_rpc").exists());
    assert!(passed.contains("next:   edit exercises/ch01-what-is-a-distributed-system/src/fallacies.rs"), "{passed}");
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_page_stays_until_the_code_changes_even_if_that_no_longer_compiles() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, impatient(&checkout));
    let result = checkout.grade();
    let page = result.checks.iter().find_map(|check| check.page.as_ref()).expect("a check fails");
    let page = checkout.root.join(page);
    let holding = result.checks.iter().find(|check| check.holds()).expect("a check holds");
    checkout.run(&["check", &format!("flaky_rpc/{}", holding.name)]).exits(0);
    assert!(page.exists());
    checkout.write(FLAKY_RPC, "fn half_written(");
    checkout.run(&["check", "flaky_rpc"]).exits(1);
    assert!(!page.exists());
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn only_a_learners_own_work_leaves_pages_unless_they_are_asked_for() {
    let checkout = Checkout::fresh();
    let folder = temporary("impatient");
    let stories = temporary("stories");
    fs::remove_dir_all(&stories).ok();
    fs::create_dir_all(&folder).expect("the folder for tests is writable");
    fs::write(folder.join("flaky_rpc.rs"), impatient(&checkout)).expect("the folder for tests is writable");
    let folder = folder.to_str().expect("a path in UTF-8");
    let asked = stories.to_str().expect("a path in UTF-8");
    let plain = checkout.run(&["check", "flaky_rpc", "--root", folder]).exits(1);
    assert!(!plain.stdout.contains("page:"), "{}", plain.stdout);
    let ran = checkout.run(&["check", "flaky_rpc", "--root", folder, "--stories", asked]).exits(1);
    assert!(ran.stdout.contains("page:"), "{}", ran.stdout);
    assert!(fs::read_dir(stories.join("flaky_rpc")).is_ok_and(|mut files| files.next().is_some()));
    assert!(!checkout.root.join(".faultlines/stories").exists());
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_page_that_can_not_be_kept_costs_no_verdict() {
    let checkout = Checkout::fresh();
    checkout.write(FLAKY_RPC, impatient(&checkout));
    checkout.write(".faultlines", "a file where the folder should be");
    let result = checkout.grade();
    assert!(result.checks.iter().any(|check| check.counterexample.is_some() && check.page.is_none()), "{result:#?}");
    assert!(
        result.notes.iter().any(|note| note.text.contains("The page of this story could not be kept")),
        "{result:#?}"
    );
}

#[cfg(unix)]
#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn ci_stops_at_the_first_step_that_fails_and_names_it() {
    let checkout = Checkout::fresh();
    // The real cargo builds the authors' commands, and tells `stubs` the packages that the editor should load.
    let script = "case $1 in build | metadata) exec cargo \"$@\";; esac\necho \"ran $1\"\n[ \"$1\" != clippy ]";
    let cargo = crate::stand_ins::script("failing-cargo.sh", script);
    let mut command = checkout.command(&["ci"]);
    let ran = Ran::from(command.env("CARGO", &cargo).output().expect("the command is there")).exits(1);
    assert!(ran.stdout.contains("ran fmt") && ran.stdout.contains("ran clippy") && !ran.stdout.contains("ran test"));
    assert!(last_line(&ran.stdout).contains("1 failed, 0 skipped. It fails in: cargo clippy"), "{}", ran.stdout);
}
