//! What a failure looks like, for the first mutant of every exercise: the report is what teaches, so a change in it is
//! looked at before it is accepted (`cargo insta review`, or
//! `cargo --config "env.INSTA_UPDATE='always'" test -p xtask --test failures`).
//!
//! The mutants are graded as a submission is, in a folder of their own.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use author::prove::specimen::{self, Mutant};
use course::source::Source;
use course::{Context, Course, checkout};
use report::Summary;
use report::play::Request;
use supervise::play::Program;
use system::Paint;
use system::lock::Lock;
use system::meter::Meter;

/// How the list of what is given begins for a short run.
const SHORT_RUN: &str = " steps are needed";

fn context() -> Context {
    let root = checkout::root().expect("tests run in a checkout");
    let course = Course::load(&root).expect("our own course.toml is well-formed");
    Context { root, course, paint: Paint::plain() }
}

/// A folder shaped like `exercises/`, with the first mutant of every exercise; and these mutants with their exercises.
fn folder(context: &Context, name: &str) -> (PathBuf, Vec<(String, Mutant)>) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let mut mutants = Vec::new();
    for chapter in &context.course.chapters {
        let src = folder.join(&chapter.dir).join("src");
        fs::create_dir_all(&src).expect("the target folder is writable");
        for exercise in &chapter.exercises {
            let specimens = specimen::folder(&context.root, &chapter.id, &exercise.id);
            let mutants_there = specimen::mutants(&specimens).expect("our own mutants are well-formed");
            let mutant = mutants_there.into_iter().next().expect("every exercise has mutants");
            let text = specimen::code(context, &exercise.id, Some(&mutant.name)).expect("a mutant fits its solution");
            fs::write(src.join(format!("{}.rs", exercise.id)), text).expect("the target folder is writable");
            mutants.push((exercise.id.clone(), mutant));
        }
    }
    (folder, mutants)
}

#[test]
fn the_first_mutant_of_every_exercise_fails_in_words_that_were_agreed_upon() {
    let context = context();
    // Another `cargo test` may run at the same time.
    let _alone = Lock::take(&Path::new(env!("CARGO_TARGET_TMPDIR")).join("first_mutants.lock"), || {});
    let (folder, mutants) = folder(&context, "first_mutants");
    let output = Command::new(env!("CARGO_BIN_EXE_xtask"))
        .args(["check", "--json", "--root"])
        .arg(&folder)
        .args(mutants.iter().map(|(id, mutant)| format!("{id}/{}", mutant.caught_by)))
        .output()
        .expect("xtask starts");
    let summary: Summary = serde_json::from_slice(&output.stdout).expect("check --json prints one JSON object");
    for (id, mutant) in mutants {
        let exercise = summary.exercises().find(|exercise| exercise.id == id).expect("every exercise is graded");
        let check = exercise.checks.iter().find(|check| check.name == mutant.caught_by);
        let check = check.unwrap_or_else(|| panic!("{id} does not compile: {}", exercise.compiler));
        insta::assert_snapshot!(format!("{id}__{}", mutant.name), show::story(&context, exercise, check));
    }
    // The README shows one of these stories, and readers try its token.
    let flaky_rpc = summary.exercises().find(|exercise| exercise.id == "flaky_rpc").expect("it is graded");
    let story = show::story(&context, flaky_rpc, &flaky_rpc.checks[0]);
    let readme = fs::read_to_string(context.root.join("README.md")).expect("there is a README");
    let (shown, _) = story.split_once("\nlesson:").expect("a story names its lesson");
    assert!(readme.contains(shown), "the failure in the README should be:\n{story}");
}

/// The bugs of the model-written programs in `hard_stories` show long after their causes, or not as an event at all.
#[test]
fn a_cause_that_lies_far_back_is_shown_on_one_screen_or_step_by_step() {
    const PROGRAMS: [&str; 9] = [
        "coherent_store",
        "failure_detector",
        "fenced_lock",
        "flaky_rpc",
        "lost_disk",
        "overload",
        "paxos",
        "raft",
        "raft_snapshot",
    ];
    let context = context();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("hard_stories");
    let _alone = Lock::take(&folder.with_extension("lock"), || {});
    for id in PROGRAMS {
        let (chapter, _) = context.course.exercise(id).expect("there is such an exercise");
        let src = folder.join(&chapter.dir).join("src");
        fs::create_dir_all(&src).expect("the target folder is writable");
        let program = context.root.join(format!("xtask/tests/hard_stories/{id}.rs"));
        fs::copy(program, src.join(format!("{id}.rs"))).expect("it is there");
    }
    let mut check = Command::new(env!("CARGO_BIN_EXE_xtask"));
    let said = check.args(["check", "--root"]).arg(&folder).args(PROGRAMS).output();
    let said = String::from_utf8(said.expect("xtask starts").stdout).expect("a story is text");
    for id in PROGRAMS {
        let from = said.find(&format!("\n{id}: ")).unwrap_or_else(|| panic!("{id} fails a stage:\n{said}")) + 1;
        let story = &said[from..from + said[from..].find("\nlesson: ").expect("a story names its lesson")];
        let is_narrow = |line: &str| line.chars().count() <= 80 || line.contains(" cargo xtask ");
        // The steps would fit a screen without the lines of their effects, and the last shares one with the verdict.
        let trace = story.lines().skip_while(|line| !line.starts_with("given:")).take_while(|it| !it.ends_with('◀'));
        let trace = trace.filter(|line| !line.contains("│    "));
        let to_the_headline = story.lines().skip_while(|line| !line.ends_with('◀')).position(|it| it.starts_with('✗'));
        let fits = story.contains(SHORT_RUN) || trace.count() < show::MAX_LINES;
        assert!(fits && to_the_headline.is_some_and(|lines| lines < 18) && story.lines().all(is_narrow), "{story}");
        insta::assert_snapshot!(format!("hard_{id}"), story);
    }
}

#[test]
fn a_replay_tells_the_short_run_of_its_check_and_has_the_whole_run_too() {
    let context = context();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("old_votes");
    let _alone = Lock::take(&folder.with_extension("lock"), || {});
    let src = folder.join("ch07-consensus/src");
    fs::create_dir_all(&src).expect("the target folder is writable");
    fs::copy(context.root.join("xtask/tests/hard_stories/raft_old_votes.rs"), src.join("raft.rs"))
        .expect("it is there");
    let root = ["--root", folder.to_str().expect("the path is text")];
    let said = |args: &[&str], source: &[&str]| {
        let output = Command::new(env!("CARGO_BIN_EXE_xtask")).args(args).args(source).output();
        String::from_utf8(output.expect("xtask starts").stdout).expect("a story is text")
    };
    let steps =
        |story: &str| story[story.find(SHORT_RUN).expect(story)..story.find("\nlesson: ").expect(story)].to_owned();

    let pages = folder.join("pages").display().to_string();
    let checked = said(&["check", "raft/a_leader_has_the_votes_of_a_majority", "--stories", &pages], &root);
    insta::assert_snapshot!("short_raft", steps(&checked));
    let after = |label: &str| checked.split_once(label).and_then(|(_, rest)| rest.lines().next()).expect(label).trim();
    let token = after("cargo xtask replay ");
    let page = fs::read_to_string(context.root.join(after("page: "))).expect("the page is written");
    assert!(page.contains(SHORT_RUN) && page.contains("Step by step"));
    // A replay has longer lines.
    let words = |story: &str| steps(story).replace(['│', ';'], " ").split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(words(&said(&["replay", token], &root)), words(&checked));
    assert!(said(&["replay", token, "--as-test"], &root).contains("sim.release("));
    let source = Source::Folder(folder.clone());
    let program = Program::build(&context, &source, "raft", &Meter::new()).unwrap().unwrap();
    let request = Request { token: Some(token.to_owned()), ..Request::default() };
    let short = program.play_short_run(&request).unwrap();
    assert!(!short.moves.is_empty() && short.promises.iter().any(|promise| promise.broken.is_some()));
    assert!(program.play(&request).unwrap().moves.is_empty());

    let whole = said(&["replay", token, "--whole"], &root);
    assert!(whole.contains("given:") && !whole.contains(SHORT_RUN), "{whole}");
    let json = said(&["check", "raft/a_leader_has_the_votes_of_a_majority", "--json"], &root);
    assert!(json.contains(token) && !json.contains(SHORT_RUN), "{json}");
    let passing = said(&["replay", token], &["--solutions"]);
    assert!(passing.contains("leads in term") && passing.ends_with("keeps the promise now.\n"), "{passing}");
}

#[test]
fn the_story_of_a_late_handover_ends_at_the_deadline() {
    let context = context();
    let file = "ch04-failure/src/fenced_lock.rs";
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("late_handover");
    let _alone = Lock::take(&folder.with_extension("lock"), || {});
    let specimens = specimen::folder(&context.root, "ch04", "fenced_lock");
    let mutants = specimen::mutants(&specimens).expect("our own mutants are well-formed");
    let mutant = mutants.iter().find(|mutant| mutant.name == "asks_twice_a_second").expect("there is such a mutant");
    let solution = fs::read_to_string(context.root.join("solutions").join(file)).expect("there is a solution");
    let text = mutant.text(&specimens, &solution).expect("a mutant fits its solution");
    fs::create_dir_all(folder.join("ch04-failure/src")).expect("the target folder is writable");
    fs::write(folder.join(file), text).expect("the target folder is writable");
    let mut check = Command::new(env!("CARGO_BIN_EXE_xtask"));
    check.args(["check", &format!("fenced_lock/{}", mutant.caught_by), "--root"]).arg(&folder);
    let story = String::from_utf8(check.output().expect("xtask starts").stdout).expect("a story is text");
    let last = story.lines().find(|line| line.contains("still waits for the lock")).expect("the story has an end");
    let at_ms = last.split_whitespace().next().expect("a row begins with its time").replace(',', "");
    assert!(story.contains(&format!("has the lock by {at_ms} ms")), "{story}");
}

/// A normal check has none of these runs, so `prove` does not meet them.
#[test]
fn correct_code_is_not_blamed_for_two_things_that_happen_at_one_instant() {
    let context = context();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("one_instant");
    let _alone = Lock::take(&folder.with_extension("lock"), || {});
    for (id, variant, run) in [
        ("fenced_lock", "grace", "two_clients_never_hold_the_lock_at_once@1.33000022.9_14-16-20-26.c18630ac"),
        ("egress_bill", "actors", "a_dead_region_is_routed_around@5.11.3_6.3584e370"),
    ] {
        let (chapter, _) = context.course.exercise(id).expect("there is such an exercise");
        let specimens = specimen::folder(&context.root, &chapter.id, id);
        let src = folder.join(&chapter.dir).join("src");
        fs::create_dir_all(&src).expect("the target folder is writable");
        fs::copy(specimens.join(format!("variants/{variant}.rs")), src.join(format!("{id}.rs"))).expect("it is there");
        let mut replay = Command::new(env!("CARGO_BIN_EXE_xtask"));
        replay.args(["replay", &format!("{id}/{run}"), "--root"]).arg(&folder);
        let said = String::from_utf8(replay.output().expect("xtask starts").stdout).expect("a story is text");
        assert!(said.contains("This schedule keeps the promise"), "{id}: {said}");
    }
}

/// Runs the command on the solution of an exercise in which `old` is replaced by `new`, and returns what it prints.
/// All runs of spaces and line breaks become one space.
fn with_a_bug(id: &str, (old, new): (&str, &str), args: &[&str]) -> String {
    let context = context();
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("bug_in_{id}"));
    let _alone = Lock::take(&folder.with_extension("lock"), || {});
    let solution = specimen::code(&context, id, None).expect("there is a solution");
    assert_eq!(solution.matches(old).count(), 1, "the solution still has the place for the bug");
    fs::create_dir_all(&folder).expect("the target folder is writable");
    fs::write(folder.join(format!("{id}.rs")), solution.replace(old, new)).expect("the target folder is writable");
    let output = Command::new(env!("CARGO_BIN_EXE_xtask")).args(args).arg("--root").arg(&folder).output();
    String::from_utf8_lossy(&output.expect("xtask starts").stdout).split_whitespace().collect::<Vec<_>>().join(" ")
}

fn token_in(report: &str) -> &str {
    report.split_once("cargo xtask replay ").and_then(|(_, rest)| rest.split(' ').next()).expect(report)
}

#[test]
fn a_handler_that_hangs_is_named_with_its_message_and_its_token_hangs_again() {
    let bug = ("self.tick(message.time, ", "while std::hint::black_box(true) {}\nself.tick(message.time, ");
    let report = with_a_bug("lamport_clock", bug, &["check", "lamport_clock/a_cause_comes_before_its_effect"]);
    for report in [&report, &with_a_bug("lamport_clock", bug, &["replay", token_in(&report)])] {
        assert!(
            report.contains("'s on_message, which was called at ") && report.contains(" with Message { "),
            "{report}"
        );
        assert!(report.contains("set a timer and return") && !report.contains("async"), "{report}");
    }
}

#[test]
fn a_function_that_hangs_is_named_with_its_arguments() {
    let walk = "self.walk(key).take(count).collect()";
    let bug = (walk, &format!("while std::hint::black_box(count) == 2 {{}}\n{walk}")[..]);
    let report =
        with_a_bug("consistent_hashing", bug, &["check", "consistent_hashing/replicas_live_on_different_members"]);
    assert!(report.contains("`replicas(\"") && report.contains("\", 2)` did not return"), "{report}");
    assert!(token_in(&report).starts_with("consistent_hashing/") && !report.contains("Simulated time"), "{report}");
}

#[test]
fn a_late_symptom_has_one_name_and_a_note_on_the_rule_of_a_later_stage() {
    let bug =
        ("follower.matched = follower.matched.max(matched);", "follower.matched = matched.max(follower.next - 1);");
    let report = with_a_bug("raft", bug, &["check", "raft/a_command_is_applied_by_every_node"]);
    assert!(report.contains("! The step with this mark breaks a promise of stage 3"), "{report}");
    let headline = report.rsplit_once('✗').expect("there is a verdict").1;
    assert!(headline.contains(": A command is applied by every node "), "{report}");
}
