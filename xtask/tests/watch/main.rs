//! `watch` as a learner meets it: the built binary on a terminal, a pseudo one.
//!
//! The course here is a small one without a Cargo.toml, so that no run takes long: its cargo fails at once, which is also
//! one of the things that `watch` has to live with. Only for a source that asks for it, cargo names a grading program.
#![cfg(unix)]

mod failures;
mod found_runs;
mod session;

use std::fs;
use std::io::Read;
use std::process::Command;

use rustix::process::{Pid, Signal, getpriority_process, kill_process, test_kill_process};
use system::lock::Lock;

use session::{COURSE, STUB, Session, pseudo_terminal, wait_for_the_end_of};

#[test]
fn it_opens_on_the_first_exercise_and_q_leaves_the_terminal_as_it_was() {
    let mut session = Session::start("opens");
    session.sees("The first");
    session.sees("quit");
    assert!(session.takes_keys_one_by_one());
    session.press('q');
    assert!(session.ends().success());
    assert!(!session.takes_keys_one_by_one());
}

#[test]
fn it_says_that_it_waits_for_another_cargo() {
    Session::of("locked", &["watch"], "// locked\n").sees("waiting for another cargo");
}

#[test]
fn a_pass_says_where_the_prints_went() {
    let mut session = Session::of("prints", &["check", "first"], "// passes\nfn f() { dbg!(1); }\n");
    session.sees("first prints something");
}

#[test]
fn keys_show_a_hint_the_list_and_the_next_exercise() {
    let mut session = Session::start("keys");
    session.sees("could not be run");
    session.press('h');
    session.sees("hint 1 of 3");
    session.press('h');
    session.sees("hint 2 of 3");
    session.press('l');
    session.sees("Last check");
    session.press('n');
    session.sees("The second");
}

#[test]
fn an_exercise_is_chosen_from_the_list() {
    let mut session = Session::start("choose");
    session.sees("could not be run");
    for (key, text) in [('l', "> first"), ('j', "> second"), ('j', "> second"), ('\r', "second: The second")] {
        session.press(key);
        session.sees(text);
    }
}

#[test]
fn a_pass_names_the_next_exercise_and_has_its_checks_one_key_away() {
    let mut session = Session::of("calm", &["watch", "first", "--no-deep"], "// passes\n");
    session.sees("first passes");
    session.sees("details");
    assert!(
        session.drawn.contains("   second: The second") && !session.drawn.contains("It works"),
        "{}",
        session.drawn
    );
    session.press('\r');
    session.sees("It works");
}

/// The small course, with two stages in its first exercise.
fn course_with_stages() -> String {
    let stages = r#"checks = [{ name = "it_works", points = 3, stage = "a" }, { name = "it_lasts", points = 1, stage = "b" }]
stage = [{ name = "a", title = "A", hints = ["a"] }, { name = "b", title = "B", hints = ["b"] }]
"#;
    let (opening, rest) = COURSE.split_once("hints = [\"a nudge").unwrap();
    format!("{opening}{stages}{}", &rest[rest.find("[[chapter.exercise]]").unwrap()..])
}

#[test]
fn after_a_stage_the_screen_begins_with_the_pass_and_the_next_task() {
    let course = course_with_stages();
    let files = [("course.toml", course.as_str()), ("docs/syllabuses/guide.toml", "after.'first/a' = 'Try it out.'")];
    let mut session = Session::with_files("stage", &["watch", "--no-deep"], "// passes half\n", &files);
    session.sees("the check of stage 2 fails");
    let screen = &session.drawn[session.drawn.rfind("stage 2 of 2").unwrap()..];
    let places =
        ["✓ Stage 1 passed", "Try it out.", "✗ Failed check", "Your task in stage 2"].map(|text| screen.find(text));
    assert!(places[0].is_some() && places.is_sorted(), "{screen}");
}

#[test]
fn q_closes_a_lesson_before_it_quits() {
    let files = [("lessons/src/ch01/first.md", "# The first\n\nRead this.\n")];
    let mut session = Session::with_files("closes", &["watch"], STUB, &files);
    session.sees("not started yet");
    for (key, text) in [('e', "back to the check"), ('q', "quit"), ('l', "Last check"), ('q', "quit")] {
        session.press(key);
        session.sees(text);
    }
}

const QUESTION: &str =
    "text = 'Is it so?'\nchoice = [{ text = 'No.', why = 'It is.' }, { text = 'Yes.', why = 'Quite.', right = true }]";

#[test]
fn one_key_answers_the_question_in_watch_and_in_its_command_and_check_does_not_wait_for_one() {
    let start = |name, args: &[&str]| {
        Session::with_files(name, args, "// passes\n", &[("lessons/questions/first.toml", QUESTION)])
    };
    let mut watch = start("question-watch", &["watch", "first", "--no-deep"]);
    watch.sees("Is it so?");
    watch.press('1');
    watch.sees("1 is wrong.");
    watch.sees("Quite.");

    let mut command = start("question-command", &["question", "first"]);
    command.sees("To answer, press");
    // The cursor is hidden once keys arrive one by one.
    command.sees("\x1b[?25l");
    command.press('2');
    command.sees("2 is right.");
    assert!(command.ends().success());

    let mut check = start("question-check", &["check", "first"]);
    check.sees("cargo xtask question first NUMBER");
    assert!(check.ends().success());
}

#[test]
fn a_signal_that_ends_a_question_leaves_the_terminal_as_it_was() {
    let files = [("lessons/questions/first.toml", QUESTION)];
    let mut session = Session::with_files("question-signal", &["question", "first"], "// passes\n", &files);
    session.sees("\x1b[?25l");
    assert!(session.takes_keys_one_by_one());
    kill_process(Pid::from_child(&session.child), Signal::TERM).expect("it runs");
    assert_eq!(session.ends().code(), Some(130));
    assert!(!session.takes_keys_one_by_one());
}

#[test]
fn a_digit_gives_no_answer_away_while_later_stages_are_open() {
    let course = course_with_stages();
    let files = [
        ("course.toml", course.as_str()),
        ("docs/syllabuses/way/step-1.toml", "exercise = [{ id = 'first', up_to = 'a' }]"),
        ("harness/syllabus.toml", "name = 'way'"),
        ("lessons/questions/first.toml", QUESTION),
    ];
    let mut session = Session::with_files("early-digit", &["watch", "--no-deep"], "// passes\n", &files);
    session.sees("first passes up to stage 1");
    session.press('2');
    session.press('q');
    // With an answer on the screen, that key would only close it.
    assert!(session.ends().success());
}

#[test]
fn the_keys_that_are_named_after_a_chapter_open_its_practice_and_its_text() {
    let page =
        format!("# One\n\nThe whole text.\n\n{}## Practice {{#practice}}\n\nSolve these.\n", "More.\n\n".repeat(90));
    let files = [("lessons/src/ch01.md", page.as_str()), ("docs/syllabuses/guide.toml", "after.ch01 = 'You can.'")];
    let mut session = Session::with_files("practice", &["watch", "first", "--no-deep"], "// passes\n", &files);
    session.sees("first passes");
    for (key, text) in [('n', " twice"), ('e', "Solve these."), ('e', "The whole text.")] {
        session.press(key);
        session.sees(text);
    }
}

#[test]
fn a_path_names_its_exercise_in_every_command() {
    let path = "./exercises/ch01-one/src/second.rs";
    let files =
        [("lessons/src/ch01/second.md", "# The second\n\nRead this.\n"), ("solutions/ch01-one/src/second.rs", "")];
    let answers =
        [("hint", "second"), ("lesson", "Read this."), ("solution", "solution second"), ("watch", "The second")];
    for (command, text) in answers {
        let mut session = Session::with_files(command, &[command, path], STUB, &files);
        session.sees(text);
        assert!(!session.drawn.contains("There is no"), "{}", session.drawn);
    }
}

#[test]
fn it_follows_a_syllabus_up_to_its_stages_and_to_its_end() {
    let course = course_with_stages();
    let files = [
        ("course.toml", course.as_str()),
        ("docs/syllabuses/way/step-1.toml", "exercise = [{ id = 'second' }]"),
        ("docs/syllabuses/way/step-2.toml", "exercise = [{ id = 'first', up_to = 'a' }]"),
        ("docs/syllabuses/way/guide.toml", "after.second = 'That is why.'"),
        ("harness/syllabus.toml", "name = 'way'"),
    ];
    let mut session = Session::with_files("syllabus", &["watch", "--no-deep"], "// passes\n", &files);
    session.sees("second passes.");
    session.sees("That is why.");
    session.sees("[-] step 2 of 2");
    session.press('n');
    session.sees("first passes up to stage 1");
    session.sees("You have finished the syllabus");
    session.sees("[#] all steps done");
    assert!(!fs::read_to_string(session.root.join(".faultlines/progress.json")).unwrap().contains("it_lasts"));
}

#[test]
fn the_last_exercise_of_a_syllabus_has_its_ending_although_an_earlier_one_was_left_for_later() {
    let files = [
        ("docs/syllabuses/way/step-1.toml", "exercise = [{ id = 'first' }]"),
        ("docs/syllabuses/way/step-2.toml", "exercise = [{ id = 'second' }]"),
        ("docs/syllabuses/way/guide.toml", "early_end = 'Run it.'"),
        ("harness/syllabus.toml", "name = 'way'\nweek = 2"),
    ];
    let mut session = Session::with_files("early-end", &["watch", "--no-deep"], "// passes\n", &files);
    session.sees("second passes.");
    session.sees("Run it.");
    session.sees("   step 1: first");
}

#[test]
fn one_key_shows_the_opening_of_a_chapter_and_then_the_lesson() {
    let long = format!("# The first\n\n{}The end.\n", "A paragraph.\n\n".repeat(25));
    let files = [
        ("lessons/src/ch01.md", "# One\n\n## In brief {#in_brief}\n\nShort.\n"),
        ("lessons/src/ch01/first.md", long.as_str()),
    ];
    let mut session = Session::with_files("reads", &["watch"], STUB, &files);
    session.sees("To read its opening first");
    session.press('e');
    session.sees("Short.");
    session.sees("back to the check");
    for (key, text) in [('e', "more lines"), (' ', "The end."), ('e', "not started yet")] {
        session.press(key);
        session.sees(text);
    }
    session.sees("quit");
    assert!(!session.drawn.contains("its opening") && !session.drawn.contains("xtask lesson"), "{}", session.drawn);
}

#[test]
fn it_leads_through_two_warm_ups_and_tells_what_a_chapter_has_taught() {
    let entry = |id: &str| {
        format!(
            "[[chapter.exercise]]\nid = '{id}'\ntitle = 'T'\nhints = ['a', 'b', 'c']\nchecks = [{{ name = 'p', points = 1 }}]\n"
        )
    };
    let course = COURSE.replace("title = \"The first\"", "title = 'T'\nwarm_up = true\nfurther = true").replace(
        "title = \"The second\"",
        "title = 'T'\nwarm_up = true\nfurther = true\nsolved = 'Two may come first.'",
    );
    let course = format!(
        "{course}{}[[chapter]]\nid = 'ch02'\ntitle = 'Two'\ndir = 'ch02-two'\n{}",
        entry("third"),
        entry("fourth")
    );
    let files = [
        ("course.toml", course.as_str()),
        ("exercises/ch01-one/src/third.rs", "// passes\n"),
        ("exercises/ch02-two/src/fourth.rs", STUB),
        ("harness/ch02/src/fourth/stub.rs", STUB),
        ("lessons/src/ch01.md", "# One\n\nThe whole text.\n"),
        ("lessons/src/ch02.md", "# Two\n"),
        ("docs/syllabuses/guide.toml", "after.ch01 = 'You can retry.'"),
    ];
    let mut session = Session::with_files("route", &["watch", "first", "--no-deep"], "// passes\n", &files);
    session.sees("first passes");
    for (key, text) in
        [('n', "Two may come first."), ('n', "You can retry."), ('e', "The whole text."), ('n', "A new chapter begins")]
    {
        session.press(key);
        session.sees(text);
    }
}

#[test]
fn a_save_starts_another_run() {
    let mut session = Session::start("save");
    session.sees("could not be run");
    session.drawn.clear();
    fs::write(session.file(), "// mine, and more\n").expect("the folder can be written");
    session.sees("checking");
    session.sees("could not be run");
}

#[test]
fn a_save_of_another_exercise_takes_the_screen_there() {
    let mut session = Session::start("follows");
    session.sees("could not be run");
    fs::write(session.file().with_file_name("second.rs"), "// more\n").expect("the folder can be written");
    session.sees("The second");
}

#[test]
fn reset_asks_before_it_keeps_and_writes() {
    let mut session = Session::start("reset");
    session.sees("could not be run");
    session.press('r');
    session.sees("[y/N]");
    session.press('x');
    session.sees("could not be run");
    assert_eq!(fs::read_to_string(session.file()).expect("it is there"), "// mine\n");
    session.press('r');
    session.sees("[y/N]");
    session.press('y');
    session.sees("has been reset to the stub");
    assert_eq!(fs::read_to_string(session.file()).expect("it is there"), STUB);
}

#[test]
fn only_a_dumb_terminal_gets_no_colours() {
    for (name, has_escapes) in [("xterm", true), ("dumb", false)] {
        let (mut screen, terminal) = pseudo_terminal();
        let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
        command.args(["list"]).env("TERM", name).env_remove("NO_COLOR").env_remove("CLICOLOR_FORCE");
        let mut child = command.stdout(terminal).spawn().expect("the binary was built");
        drop(command);
        let mut drawn = Vec::new();
        // A terminal that nobody has open any more ends with an error.
        let _ = screen.read_to_end(&mut drawn);
        assert!(child.wait().expect("it is our child").success() && !drawn.is_empty());
        assert_eq!(drawn.contains(&0x1b), has_escapes, "{name}");
    }
}

#[test]
fn ctrl_c_leaves_the_terminal_as_it_was() {
    let mut session = Session::start("ctrl-c");
    session.sees("quit");
    session.press('\u{3}');
    assert!(session.ends().success());
    assert!(!session.takes_keys_one_by_one());
}

#[test]
fn a_signal_from_outside_leaves_the_terminal_as_it_was() {
    let mut session = Session::start("signal");
    session.sees("quit");
    let process = Pid::from_child(&session.child);
    kill_process(process, Signal::TERM).expect("it runs");
    assert_eq!(session.ends().code(), Some(130));
    assert!(!session.takes_keys_one_by_one());
}

#[test]
fn a_stub_has_its_verdict_at_once_and_is_compiled_while_the_learner_reads() {
    let mut session = Session::of("prepares", &["watch", "second"], STUB);
    session.sees("not started yet");
    assert!(session.asks_cargo().contains("--features ch01/second,second "));
}

#[test]
fn a_lesson_compiles_its_first_open_exercise_while_the_pager_is_open() {
    let mut session = Session::of("lesson", &["lesson", "ch01"], STUB);
    session.sees("One");
    assert!(session.asks_cargo().contains("--features ch01/first,first "));
    assert!(session.ends().success());
}

#[test]
fn a_check_without_a_verdict_is_no_failure_and_takes_no_pass_away() {
    let mut session = Session::of("no-verdict", &["watch", "first", "--no-deep"], "// passes\n");
    session.sees("first passes");
    fs::write(session.file(), "// passes, but its program is killed\n").expect("the file is ours");
    for text in ["not judged", "your code is not the cause", "you keep the progress"] {
        session.sees(text);
    }
    assert!(course::progress::Progress::load(&session.root).0.passed("first"));
}

#[test]
fn a_deep_check_that_finds_nothing_says_so_and_is_not_repeated_for_the_same_code() {
    let mut session = Session::of("nothing", &["watch", "first"], "// passes\n");
    session.sees("found no bug in 5 schedules");
    session.press('c');
    session.sees("checking");
    session.sees("found no bug in 5 schedules");
    assert!(!session.drawn.contains("Looking for"), "{}", session.drawn);
}

#[test]
fn a_deep_check_has_low_priority_and_does_not_outlive_the_command() {
    let mut session = Session::of("deep-quit", &["watch", "first"], "// passes, endless\n");
    let process = session.goes_deep();
    assert_eq!(getpriority_process(Some(process)), Ok(19));
    session.press('q');
    assert!(session.ends().success());
    assert!(test_kill_process(process).is_err());
    assert_eq!(fs::read_dir(session.root.join("target/faultlines/runs")).expect("a program was kept").count(), 0);
}

#[test]
fn a_save_ends_the_deep_check() {
    let mut session = Session::of("deep-save", &["watch", "first"], "// passes, endless\n");
    let process = session.goes_deep();
    fs::write(session.file(), "// passes, with a rare bug\n").expect("the folder can be written");
    wait_for_the_end_of(process);
    session.sees("a deep check found a bug");
}

#[test]
fn going_on_to_the_next_exercise_ends_the_deep_check() {
    let mut session = Session::of("deep-next", &["watch", "first"], "// passes, endless\n");
    let process = session.goes_deep();
    fs::write(session.root.join("test"), "exit 1").expect("the folder can be written");
    session.press('n');
    session.sees("could not be run");
    wait_for_the_end_of(process);
}

#[test]
fn a_deep_check_pauses_while_another_command_compiles() {
    let mut session = Session::of("deep-yields", &["watch", "first"], "// passes, endless\n");
    let process = session.goes_deep();
    let turn = Lock::take(&session.root.join("target/faultlines/compiling.lock"), || {});
    wait_for_the_end_of(process);
    session.sees("paused while another command compiles");
    fs::remove_file(session.root.join("deep-process")).expect("it was written");
    drop(turn);
    assert_ne!(session.goes_deep(), process);
}

#[test]
fn the_deep_check_can_be_switched_off() {
    let mut session = Session::of("no-deep", &["watch", "first", "--no-deep"], "// passes, with a rare bug\n");
    // Its progress would stand above this, from the first time that the pass is drawn.
    session.sees("   second: The second");
    assert!(!session.drawn.contains("Looking for"), "{}", session.drawn);
}
