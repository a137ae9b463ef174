//! What is shown of results that are made up here.

use super::*;
use crate::course::progress::Progress;
use report::{Counterexample, Points, Text};

fn context() -> Context {
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the course").to_owned();
    let course = crate::Course::load(&root).expect("our own course.toml is well-formed");
    Context { root, course, paint: Paint::plain() }
}

fn broken() -> ExerciseResult {
    let mut check = CheckResult::new("a_reply_comes", CheckStatus::Violated, "no reply came");
    check.replay = Some("flaky_rpc/a_reply_comes@1.0.all.00".to_owned());
    check.printed = "my own print".to_owned();
    check.page = Some(".faultlines/stories/flaky_rpc/a_reply_comes.html".to_owned());
    check.counterexample = Some(Counterexample {
        happened: "no reply came".to_owned(),
        expected: "a reply".to_owned(),
        actual: "first line\nsecond line".to_owned(),
        schedule: vec!["the first request is lost".to_owned()],
        entries_before: 4,
        diagram: Text::plain("client ──▶ server"),
        intervals: Some(Text::plain("read → 1 ├──┤")),
        lesson: "ch01#flaky_rpc".to_owned(),
        ..Counterexample::default()
    });
    ExerciseResult {
        id: "flaky_rpc".to_owned(),
        title: "The network is reliable".to_owned(),
        status: ExerciseStatus::Failed,
        points: Points { earned: 0, possible: 1 },
        checks: vec![check],
        stages: Vec::new(),
        compiler: String::new(),
        notes: Vec::new(),
    }
}

#[test]
fn a_story_answers_in_the_order_in_which_one_asks() {
    let exercise = broken();
    let told = story(&context(), &exercise, &exercise.checks[0]);
    let expected = "\
flaky_rpc: A reply comes  broken

  no reply came

  expected  a reply
  actual    first line
            second line

  what it takes
    the first request is lost

  read → 1 ├──┤

  client ──▶ server

  your code printed
    my own print

  again:  cargo xtask replay flaky_rpc/a_reply_comes@1.0.all.00
  page:   .faultlines/stories/flaky_rpc/a_reply_comes.html
  lesson: cargo xtask lesson ch01#flaky_rpc
";
    assert_eq!(told, expected);
}

/// What follows `cargo xtask lesson` in the story of a check that has ended like this on a run of this promise.
fn lesson_named(id: &str, check: &str, status: CheckStatus, promise: &str) -> String {
    let mut exercise = ExerciseResult { id: id.to_owned(), ..broken() };
    let failed = &mut exercise.checks[0];
    (failed.name, failed.status) = (check.to_owned(), status);
    failed.replay = Some(format!("{id}/{promise}@1.0.all.00"));
    let told = story(&context(), &exercise, &exercise.checks[0]);
    told.split_once("  lesson: cargo xtask lesson ").expect("a story names its lesson").1.to_owned()
}

#[test]
fn a_story_names_the_stage_of_its_promise_and_says_if_that_is_an_earlier_one() {
    let named = |check, promise| lesson_named("flaky_rpc", check, CheckStatus::Violated, promise);
    let (general, own) = ("the_budget_breaks_no_earlier_promise", "calls_succeed_again_after_an_outage");
    assert_eq!([named(own, own), named(general, own)], ["flaky_rpc/budget\n"; 2]);
    assert_eq!(
        named(general, "a_call_tries_until_its_deadline"),
        "flaky_rpc/stop\n          The promise is from stage 3, but newer code may have broken it.\n"
    );
}

#[test]
fn a_story_names_no_stage_for_a_promise_that_sums_up_the_exercise() {
    for (id, check, stage) in [
        ("replicated_kv", "it_works_on_a_real_log", 5),
        ("replicated_kv", "every_history_is_linearizable", 5),
        ("raft", "the_earlier_promises_hold_through_crashes", 4),
        ("raft", "commands_are_applied_again_after_the_last_fault", 5),
    ] {
        let expected = format!("ch07#{id}\n          The cause may be in any stage up to stage {stage}.\n");
        assert_eq!(lesson_named(id, check, CheckStatus::Violated, check), expected);
    }
}

#[test]
fn a_story_names_no_stage_for_a_panic_after_the_first_stage() {
    let named = |check, status| lesson_named("raft", check, status, check);
    for status in [CheckStatus::Panicked, CheckStatus::TimedOut, CheckStatus::Aborted] {
        assert!(named("commands_survive_a_crash_of_every_node", status).starts_with("ch07#raft\n"));
        assert_eq!(named("a_term_has_one_leader", status), "raft/elect\n");
    }
    assert_eq!(named("the_earlier_promises_hold_through_crashes", CheckStatus::Undecided), "raft/crashes\n");
}

#[test]
fn what_several_promises_have_to_say_is_said_once() {
    let mut exercise = broken();
    for name in ["another_one", "a_third"] {
        exercise.checks.push(CheckResult { name: name.to_owned(), ..exercise.checks[0].clone() });
    }
    let told = details(&context(), &exercise);
    assert!(told.contains("Also:\n\n  Another one  broken\n  A third  broken\n    no reply came\n"), "{told}");
}

#[test]
fn an_entry_of_several_lines_stays_below_its_heading() {
    let mut exercise = broken();
    let example = exercise.checks[0].counterexample.as_mut().expect("a broken promise has a story");
    example.schedule = vec!["the value\n{\n  7\n}".to_owned()];
    let told = details(&context(), &exercise);
    assert!(told.contains("  what it takes\n    the value\n    {\n      7\n    }\n"), "{told}");
}

#[test]
fn of_many_entries_those_that_differ_in_numbers_are_counted() {
    let mut exercise = broken();
    let example = exercise.checks[0].counterexample.as_mut().expect("a broken promise has a story");
    example.schedule = (1..=20).map(|client| format!("client {client} asks")).collect();
    example.schedule.insert(1, "n1 crashes".to_owned());
    let told = details(&context(), &exercise);
    let expected = "  what it takes\n    client 1 asks, and 19 more like it\n    n1 crashes\n\n";
    assert!(told.contains(expected), "{told}");
}

#[test]
fn only_the_first_story_is_told_whole_and_the_others_in_a_sentence() {
    let mut exercise = broken();
    exercise.checks.push(CheckResult { name: "another_one".to_owned(), ..exercise.checks[0].clone() });
    let told = details(&context(), &exercise);
    assert_eq!(told.matches("client ──▶ server").count(), 1);
    assert_eq!(told.matches("what it takes").count(), 1);
    assert!(told.contains("Also:\n\n  Another one  broken\n    no reply came\n"), "{told}");
    assert!(told.contains("cargo xtask check flaky_rpc/another_one"));
    assert!(told.contains("a page for each story:  .faultlines/stories/flaky_rpc\n"), "{told}");
}

#[test]
fn what_was_seen_to_break_is_told_before_what_has_no_verdict() {
    let mut exercise = broken();
    let unclear = CheckResult::new("an_earlier_one", CheckStatus::Undecided, "No verdict");
    exercise.checks.insert(0, unclear);
    let told = details(&context(), &exercise);
    assert!(told.contains("what it takes"), "{told}");
    assert!(told.contains("Also:\n\n  An earlier one  undecided\n"), "{told}");
}

#[test]
fn the_word_undecided_is_explained_wherever_it_is_printed() {
    let explains = |text: &str| {
        let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains(&format!("{} Nothing was lost.", report::UNDECIDED)), "{text}");
    };
    let context = context();
    let mut exercise = broken();
    exercise.checks.push(CheckResult::new("it_is_retried", CheckStatus::Undecided, "Nothing was lost. Try more."));
    explains(&story_and_verdicts(&context, &exercise));
    explains(details(&context, &exercise).split_once("Also:").unwrap().1);
    exercise.checks.remove(0);
    explains(&first_story(&context, &exercise));
    assert_eq!(details(&context, &exercise).matches("Undecided means").count(), 1);
    assert!(!details(&context, &broken()).contains("Undecided"));
}

#[test]
fn who_has_solved_the_last_exercise_is_told_what_that_is() {
    let summary = |id: &str| {
        let exercise = ExerciseResult { id: id.to_owned(), status: ExerciseStatus::Passed, ..broken() };
        let chapter = report::ChapterResult {
            id: "ch10".to_owned(),
            title: String::new(),
            passed: false,
            exercises: vec![exercise],
        };
        Summary::new(vec![chapter], 10)
    };
    let solved = |id| next::solved(&context(), &Default::default(), &summary(id), |_| true);
    assert!(solved("coherent_store").starts_with("You have built a store"));
    assert!(!solved("byzantine_broadcast").contains("You have built"));
}

#[test]
fn between_two_saves_the_story_comes_before_the_list() {
    let told = story_and_verdicts(&context(), &broken());
    assert!(
        told.starts_with("flaky_rpc: A reply comes  broken\n") && told.ends_with("✗ A reply comes  broken\n"),
        "{told}"
    );
}

#[test]
fn no_tick_stands_beside_a_promise_that_another_check_has_seen_break() {
    let mut exercise = broken();
    exercise.checks[0].name = "replies_come_in_long_runs".to_owned();
    exercise.checks.extend(["a_reply_comes", "it_ends"].map(|name| CheckResult::new(name, CheckStatus::Holds, "")));
    let told = details(&context(), &exercise);
    assert!(told.contains("  ! A reply comes  broken in another check\n  ✓ It ends\n"), "{told}");
}

#[test]
fn a_todo_needs_no_story() {
    let mut exercise = broken();
    exercise.checks[0] = CheckResult::new("a_reply_comes", CheckStatus::NotImplemented, "not yet implemented");
    assert_eq!(details(&context(), &exercise), "flaky_rpc\n  · A reply comes  not implemented\n");
}

mod stages {
    use testkit::Scratch;

    use super::*;
    use crate::course::progress::tests::{empty_sources, staged_course, stopped_at_the_second_stage};
    use crate::course::progress::{Score, Sources};
    use crate::course::source::Source;
    use crate::course::target;
    use crate::supervise::{Outcome, grade};

    /// What `check` prints for the staged course, if these checks fail, each with a diagram of 80 rows and a shorter one.
    fn printed(target: &str, failed: &[&str], earlier: Progress, notes: &[&str]) -> String {
        let scratch = Scratch::new(&format!("show-{}-{}-{}", target.replace('/', "-"), failed.len(), notes.len()));
        scratch.write("harness/ch01/src/first/contract.rs", crate::course::contract::tests::SOURCE);
        let context = Context { root: scratch.0.clone(), course: staged_course(), paint: Paint::plain() };
        let selection = target::select(&context.course, &[target.to_owned()]).unwrap();
        let wanted = selection.chapters[0].exercises[0].clone();
        let result = |name: &&str| {
            let mut check = CheckResult { name: name.to_string(), ..broken().checks.remove(0) };
            check.replay = Some("first/it_is_sent@1.0.all.00".to_owned());
            let story = check.counterexample.as_mut().unwrap();
            story.diagram = Text::plain(&format!("ms  client\n{}the end ◀", "a row\n".repeat(80)));
            let shorter = format!("ms  client\n⋮ 70 rows\n{}the end ◀", "a row\n".repeat(10));
            story.screen.shorter_diagrams = vec![Text::plain(&shorter)];
            story.actual = "a long list, ".repeat(300);
            story.expected = report::fine_print::with_reference("a reply", "Keys");
            if failed.contains(name) { check } else { CheckResult::new(*name, CheckStatus::Holds, "") }
        };
        let outcome = Outcome { checks: wanted.checks.iter().map(result).collect(), ..Outcome::default() };
        let mut exercise = grade::result_with_checks(&wanted, "", true, outcome);
        exercise.notes.extend(notes.iter().map(ToString::to_string));
        let chapter =
            ChapterResult { id: "ch01".into(), title: "One".into(), passed: false, exercises: vec![exercise] };
        let summary = Summary::new(vec![chapter], 2);
        let mut now = earlier.clone();
        now.take(&context.course, &Sources::default(), &Sources::default(), &summary, 1);
        let source = Source::Exercises;
        let seed = None;
        let replay = None;
        let stories = None;
        let width = None;
        let request = Request {
            selection,
            source,
            deep: false,
            stops: true,
            seed,
            own_log: false,
            replay,
            stories,
            width,
            whole: false,
        };
        let score = Score::of(&context.course, &now, &empty_sources());
        super::summary(&context, &request, &summary, Some(&Standing { earlier, now, score }))
    }

    #[track_caller]
    fn has_in_order(text: &str, parts: &[&str]) {
        parts
            .iter()
            .fold(text, |rest, part| rest.split_once(part).unwrap_or_else(|| panic!("no `{part}` in:\n{text}")).1);
        let story =
            text.lines().skip_while(|line| !line.starts_with("first: It ")).take_while(|it| !it.contains("lesson:"));
        assert!(story.count() < MAX_LINES && text.lines().all(|line| wrap::columns(line) <= 80), "{text}");
    }

    #[test]
    fn a_stage_that_is_reached_says_what_has_passed_and_what_it_asks() {
        let text = printed("first", &["it_is_retried", "it_ends"], Progress::default(), &[]);
        let parts = [
            "first: stage 2 of 3: Ask again  (2 of 7 points)",
            "✓ Stage 1 passes: Ask once (1 point).",
            "Send it again, in each of 1,200 calls",
            "✗ It is retried",
            "✓ It is paid once",
            "no reply came",
            "the end ◀",
            "`cargo xtask lesson first/again`",
            "ch01: 0 of 2 required exercises passed; to do: first, second\n0 of 2 chapters passed\n",
        ];
        has_in_order(&text, &parts);
        assert!(!text.contains("It ends"), "{text}");
    }

    #[test]
    fn in_watch_the_title_and_the_sentence_of_a_failure_come_before_everything_else() {
        let scratch = Scratch::new("show-in-watch");
        scratch.write("harness/ch01/src/first/contract.rs", crate::course::contract::tests::SOURCE);
        let context = Context { root: scratch.0.clone(), course: staged_course(), paint: Paint::plain() };
        let selection = target::select(&context.course, &["first".to_owned()]).unwrap();
        let wanted = &selection.chapters[0].exercises[0];
        let result = |name: &&str| match *name {
            "it_is_retried" => CheckResult { name: name.to_string(), replay: None, ..broken().checks.remove(0) },
            "it_is_paid_once" => CheckResult::new(*name, CheckStatus::Undecided, "Nothing was paid."),
            _ => CheckResult::new(*name, CheckStatus::Holds, ""),
        };
        let outcome = Outcome { checks: wanted.checks.iter().map(result).collect(), ..Outcome::default() };
        let mut exercise = grade::result_with_checks(wanted, "", true, outcome);
        exercise.notes.push("line 3: a sleep".to_owned());
        let score = Score::of(&context.course, &Progress::default(), &empty_sources());
        let standing = Standing { earlier: Progress::default(), now: Progress::default(), score };
        let view = StageView::of(&context, &exercise, Some(&standing)).unwrap();
        let new = view.body_in_watch(40);
        assert!(new.starts_with("  ✓ Stage 1 passes: Ask once (1 point).\n\n  Stage 2 asks:"), "{new}");
        has_in_order(
            &new,
            &["To read its lesson, press e.", "It is retried  broken", "lesson: press e", "? It is paid once"],
        );
        assert!(view.status_in_watch("1 s").ends_with("(1 s)"));
        assert_eq!(view.next_in_short(), "Next: press e, read, edit, and save.");
        let standing = Standing { earlier: stopped_at_the_second_stage(Progress::default()), ..standing };
        let body = StageView::of(&context, &exercise, Some(&standing)).unwrap().body_in_watch(40);
        let top = "first: It is retried  broken\n\n  no reply came\n\n  note: line 3: a sleep\n\n  expected";
        assert!(body.starts_with(top), "{body}");
        has_in_order(&body, &["lesson:", "Stage 2 asks:", "? It is paid once", "Undecided means", "Nothing was paid."]);
    }

    /// The body that `watch` shows for the staged course, if only this check fails.
    fn watched(course: crate::course::Course, failed: &str, earlier: Progress) -> String {
        let context = Context { root: "nowhere".into(), course, paint: Paint::plain() };
        let selection = target::select(&context.course, &["first".to_owned()]).unwrap();
        let wanted = &selection.chapters[0].exercises[0];
        let result = |name: &&str| {
            let story = CheckResult { name: name.to_string(), replay: None, ..broken().checks.remove(0) };
            if *name == failed { story } else { CheckResult::new(*name, CheckStatus::Holds, "") }
        };
        let outcome = Outcome { checks: wanted.checks.iter().map(result).collect(), ..Outcome::default() };
        let exercise = grade::result_with_checks(wanted, "", true, outcome);
        let score = Score::of(&context.course, &earlier, &empty_sources());
        let standing = Standing { earlier, now: Progress::default(), score };
        StageView::of(&context, &exercise, Some(&standing)).unwrap().body_in_watch(40)
    }

    #[test]
    fn in_watch_a_first_stage_says_above_the_story_what_holds() {
        let with_two_stages = || {
            let mut course = staged_course();
            let exercise = &mut course.chapters[0].exercises[0];
            exercise.stages.remove(0);
            exercise.checks.retain(|check| check.name != "it_is_sent");
            course
        };
        let body = watched(with_two_stages(), "it_is_retried", Progress::default());
        assert!(body.starts_with("  ✓ It is paid once\n\nfirst: It is retried  broken\n"), "{body}");
        let body = watched(staged_course(), "it_is_sent", Progress::default());
        assert!(body.starts_with("first: It is sent  broken\n"), "{body}");
    }

    #[test]
    fn in_watch_who_falls_back_to_an_earlier_stage_is_told_so() {
        let body = watched(staged_course(), "it_is_sent", stopped_at_the_second_stage(Progress::default()));
        let said = "  You had reached stage 2, so your latest change has probably broken stage 1.\n\nfirst: It is sent";
        assert!(body.starts_with(said), "{body}");
    }

    #[test]
    fn a_long_story_keeps_its_cause_first_its_fine_print_and_its_end() {
        let text = printed(
            "first",
            &["it_is_retried"],
            stopped_at_the_second_stage(Progress::default()),
            &["line 3: a sleep"],
        );
        let parts = [
            "note: line 3",
            "first: It is sent  broken\n  found by the check: It is retried",
            "Fine print 1, Keys. Any length will do.",
            "ms  client",
            "⋮ 70 rows",
            "the end ◀",
        ];
        has_in_order(&text, &parts);
        assert!(!text.contains("passes"), "{text}");
    }

    #[test]
    fn an_exercise_that_passes_lists_its_stages_and_leads_to_the_next_exercise() {
        let text = printed("first", &[], Progress::default(), &[]);
        has_in_order(
            &text,
            &["7/7  passed", "first: 3 stages pass\n  ✓ Ask once\n  ✓ Ask again\n  ✓ Stop\n", "second.rs"],
        );
    }

    #[test]
    fn only_a_pass_of_the_whole_exercise_names_the_deep_check() {
        let line = "\nlook for rarer bugs: cargo xtask check first --deep\n";
        has_in_order(&printed("first", &[], Progress::default(), &["a note"]), &[line, "\n0 of 2 chapters passed\n"]);
        for (target, failed) in [("first/1", &[][..]), ("first", &["it_is_sent", "it_is_retried", "it_ends"])] {
            assert!(!printed(target, failed, Progress::default(), &[]).contains("--deep"), "{target}");
        }
    }

    #[test]
    fn a_stage_that_is_named_and_passes_leads_to_the_next() {
        let text = printed("first/again", &[], stopped_at_the_second_stage(Progress::default()), &[]);
        has_in_order(&text, &["✓ Stages 1 and 2 pass (4 points).", "Stage 3 asks:", "Stop.", "lesson first/stop"]);
    }

    #[test]
    fn a_stage_that_is_named_does_not_hide_an_earlier_one_that_fails() {
        let text = printed("first/2", &["it_is_sent"], Progress::default(), &[]);
        has_in_order(&text, &["first: stage 1 of 3", "✗ It is sent"]);
        assert!(!text.contains("Stage 3"), "{text}");
    }
}
