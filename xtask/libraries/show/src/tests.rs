//! What is shown of results that are made up here.

use course::Context;
use course::progress::Progress;
use report::{
    ChapterResult, CheckResult, CheckStatus, Counterexample, ExerciseResult, ExerciseStatus, Points, Summary, Text,
};
use supervise::grade::Request;
use system::{Paint, wrap};

use super::*;

fn context() -> Context {
    let root = testkit::root().to_owned();
    let course = course::Course::load(&root).expect("our own course.toml is well-formed");
    Context { root, course, paint: Paint::plain() }
}

pub(super) fn broken() -> ExerciseResult {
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
        is_unreadable: false,
        notes: Vec::new(),
    }
}

#[test]
fn a_story_ends_with_its_verdict_and_its_lesson() {
    let exercise = broken();
    let told = story(&context(), &exercise, &exercise.checks[0]);
    let expected = "\
flaky_rpc: the check “A reply comes” does not pass

your code printed:
  my own print

How to read this report: cargo xtask lesson failures
replay: cargo xtask replay flaky_rpc/a_reply_comes@1.0.all.00
page:   .faultlines/stories/flaky_rpc/a_reply_comes.html

given:  the first request is lost

client ──▶ server

✗ Failed check: A reply comes
  No reply came.
  expected  a reply
  actual    first line
            second line

  read → 1 ├──┤

lesson: cargo xtask lesson ch01#flaky_rpc
";
    assert_eq!(told, expected);
}

/// The body for `watch` of the made-up failure, after this change to it.
fn changed(change: impl FnOnce(&mut CheckStatus, &mut Counterexample)) -> Body {
    let mut exercise = broken();
    let CheckResult { status, counterexample, .. } = &mut exercise.checks[0];
    change(status, counterexample.as_mut().expect("a broken promise has a story"));
    at_a_glance(&context(), &exercise)
}

#[test]
fn a_panic_has_its_source_line_below_its_message_and_no_expected_value() {
    let body = changed(|status, example| {
        *status = CheckStatus::Panicked;
        example.happened = "Panic in n2's on_timer: oops".to_owned();
        example.intervals = Some(Text::plain(" --> a.rs:1:1\n1 │ panic!(\"oops\")\n  │ ^^^^^^"));
    });
    assert_eq!(body.verdict, "✗ Panic in n2's on_timer: oops\n   --> a.rs:1:1\n  1 │ panic!(\"oops\")\n    │ ^^^^^^\n");
}

#[test]
fn the_value_of_a_verdict_is_never_cut() {
    let body = changed(|_, example| example.actual = format!("{}the end", "a long list, ".repeat(300)));
    assert!(body.verdict.ends_with(" end\n") && body.verdict.matches("list,").count() == 300, "{body}");
}

#[test]
fn the_states_of_the_named_nodes_stay_below_the_trace_however_long_they_are() {
    let states = format!("state of n1:\n{}state of n2: accused", "  a field\n".repeat(12));
    let body = changed(|_, example| {
        example.diagram = Text::plain("0  gives up ◀");
        example.screen.held = Text::plain(&states);
    });
    assert_eq!(body.states, format!("{states}\n\n"));
    assert!(!body.above.contains("state of"), "{body}");
}

#[test]
fn the_tallest_diagram_that_is_not_too_long_is_shown_and_none_is_cut() {
    let rows = |heights: &[usize]| {
        let mut sizes = heights.iter().map(|height| Text::plain(&"a row\n".repeat(*height)));
        let body = changed(|_, example| {
            example.diagram = sizes.next().unwrap();
            example.screen.shorter_diagrams = sizes.collect();
        });
        body.events.lines().count()
    };
    assert_eq!([rows(&[40, 20, 9]), rows(&[40, 35]), rows(&[40])], [20, 35, 40]);
}

/// What follows `cargo xtask lesson` in the story of a check that has ended like this on a run of this promise.
fn lesson_named(id: &str, check: &str, status: CheckStatus, promise: &str) -> String {
    let mut exercise = ExerciseResult { id: id.to_owned(), ..broken() };
    let failed = &mut exercise.checks[0];
    (failed.name, failed.status) = (check.to_owned(), status);
    failed.replay = Some(format!("{id}/{promise}@1.0.all.00"));
    let told = story(&context(), &exercise, &exercise.checks[0]);
    let (verdict, lesson) = told.split_once("lesson: cargo xtask lesson ").expect("a story names its lesson");
    let remarks = verdict.lines().filter(|line| line.contains("stage ")).map(|line| format!("{}\n", line.trim()));
    lesson.to_owned() + &remarks.collect::<String>()
}

#[test]
fn a_story_names_the_stage_of_its_promise_and_says_if_that_is_an_earlier_one() {
    let named = |check, promise| lesson_named("flaky_rpc", check, CheckStatus::Violated, promise);
    let (general, own) = ("the_budget_breaks_no_earlier_promise", "calls_succeed_again_after_an_outage");
    assert_eq!([named(own, own), named(general, own)], ["flaky_rpc/budget\n"; 2]);
    assert_eq!(
        named(general, "a_call_tries_until_its_deadline"),
        "flaky_rpc/stop\npromise   A call tries until its deadline (stage 3)\n"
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
        let expected = format!("ch07#{id}\nnote      The cause may be in any stage up to stage {stage}.\n");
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
    assert!(told.contains("shown below:\n\n  Another one  broken\n  A third  broken\n    no reply came\n"), "{told}");
}

#[test]
fn an_entry_of_several_lines_stays_below_its_heading() {
    let mut exercise = broken();
    let example = exercise.checks[0].counterexample.as_mut().expect("a broken promise has a story");
    example.schedule = vec!["the value\n{\n  7\n}".to_owned()];
    let told = details(&context(), &exercise);
    assert!(told.contains("given:  the value\n        {\n          7\n        }\n"), "{told}");
}

#[test]
fn of_many_entries_those_that_differ_in_numbers_are_counted() {
    let mut exercise = broken();
    let example = exercise.checks[0].counterexample.as_mut().expect("a broken promise has a story");
    example.schedule = (1..=20).map(|client| format!("client {client} asks")).collect();
    example.schedule.insert(1, "n1 crashes".to_owned());
    let told = details(&context(), &exercise);
    let expected = "given:  client 1 asks, and 19 more like it\n        n1 crashes\n\n";
    assert!(told.contains(expected), "{told}");
}

#[test]
fn only_the_first_story_is_told_whole_and_the_others_in_a_sentence() {
    let mut exercise = broken();
    exercise.checks.push(CheckResult { name: "another_one".to_owned(), ..exercise.checks[0].clone() });
    let told = details(&context(), &exercise);
    assert_eq!(told.matches("client ──▶ server").count(), 1);
    assert_eq!(told.matches("given:").count(), 1);
    assert!(told.contains("shown below:\n\n  Another one  broken\n    no reply came\n"), "{told}");
    assert!(told.contains("cargo xtask check flaky_rpc/another_one"));
    assert!(told.contains("a page for each story:  .faultlines/stories/flaky_rpc\n"), "{told}");
}

#[test]
fn what_was_seen_to_break_is_told_before_what_has_no_verdict() {
    let mut exercise = broken();
    let unclear = CheckResult::new("an_earlier_one", CheckStatus::Undecided, "No verdict");
    exercise.checks.insert(0, unclear);
    let told = details(&context(), &exercise);
    assert!(told.contains("given:"), "{told}");
    assert!(told.contains("shown below:\n\n  An earlier one  undecided\n"), "{told}");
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
    explains(&at_a_glance(&context, &exercise).to_string());
    explains(details(&context, &exercise).split_once("shown below:").unwrap().1);
    exercise.checks.remove(0);
    explains(&exercise::in_brief(&context, &exercise));
    assert_eq!(details(&context, &exercise).matches("Undecided means").count(), 1);
    assert!(!details(&context, &broken()).contains("Undecided"));
}

#[test]
fn who_has_solved_the_last_exercise_is_told_what_that_is() {
    let context = context();
    let solved = |id| guide::after_exercise(&context, &Default::default(), context.course.exercise(id).unwrap().1);
    assert!(solved("coherent_store").starts_with("You have built a store"));
    assert!(!solved("byzantine_broadcast").contains("You have built"));
}

#[test]
fn between_two_saves_the_list_comes_before_the_story() {
    let told = at_a_glance(&context(), &broken());
    assert!(told.above.starts_with("flaky_rpc\n  ✗ A reply comes  broken\n"), "{told}");
    assert!(told.verdict.starts_with("✗ Failed check: A reply comes\n"), "{told}");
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
    use course::progress::{Score, Sources};
    use course::samples::{empty_sources, staged_course, stopped_at_the_second_stage};
    use course::source::Source;
    use course::target;
    use supervise::{Outcome, grade};
    use testkit::Scratch;

    use super::*;

    /// What `check` prints for the staged course, if these checks fail, each with a diagram of 80 rows and a shorter one.
    fn printed(target: &str, failed: &[&str], earlier: Progress, notes: &[&str]) -> String {
        let scratch = Scratch::new(&format!("show-{:?}", std::thread::current().id()));
        scratch.write("harness/ch01/src/first/contract.rs", course::samples::SOURCE);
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
            story.expected = "a reply (fine print: Keys)".to_owned();
            story.fine_print = Some("Keys".to_owned());
            if failed.contains(name) { check } else { CheckResult::new(*name, CheckStatus::Holds, "") }
        };
        let outcome = Outcome { checks: wanted.checks.iter().map(result).collect(), ..Outcome::default() };
        let mut exercise = grade::result_with_checks(&wanted, "", true, outcome);
        exercise.notes.extend(notes.iter().map(|note| report::Note::from(*note)));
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
        let sources = empty_sources();
        let score = Score::of(&context.course, &now, &sources);
        super::summary(
            &context,
            &request,
            &summary,
            Some(&Standing { earlier, now, score, sources, ungraded: Vec::new() }),
        )
    }

    #[track_caller]
    fn has_in_order(text: &str, parts: &[&str]) {
        parts
            .iter()
            .fold(text, |rest, part| rest.split_once(part).unwrap_or_else(|| panic!("no `{part}` in:\n{text}")).1);
        assert!(text.lines().count() < MAX_LINES && text.lines().all(|line| wrap::columns(line) <= 80), "{text}");
    }

    /// The progress of a learner who has reached the second stage, and has edited the file since.
    fn at_the_second_stage() -> Progress {
        let mut json = serde_json::to_value(stopped_at_the_second_stage(Progress::default())).unwrap();
        json["exercises"]["first"]["reached"]["opened_by"] = "an earlier source".into();
        serde_json::from_value(json).unwrap()
    }

    #[test]
    fn a_stage_that_has_just_opened_has_its_failure_and_then_its_task() {
        let parts = [
            "first: 1 of 2 checks fails in stage 2\n  ✗ It is retried\n",
            "replay: ",
            "the end ◀\n\n✗ Failed check: It is retried\n  No reply came.\n",
            "\n\n✓ Stage 1 passed: Ask once\n\n→ Your task in stage 2: Ask again\n",
            "Send it again, in each of 1,200 calls",
            "lesson: cargo xtask lesson first/again\nhelp:   ",
            "first, stage 2 of 3: Ask again (2 of 7 points)\n0 of 2 chapters passed\n",
        ];
        for earlier in [Progress::default(), stopped_at_the_second_stage(Progress::default())] {
            let text = printed("first", &["it_is_retried", "it_ends"], earlier, &[]);
            has_in_order(&text, &parts);
            assert!(!text.contains("It ends"), "{text}");
        }
    }

    #[test]
    fn a_failure_has_its_parts_in_one_order_and_each_pointer_once() {
        let text = printed("first", &["it_is_retried"], at_the_second_stage(), &["line 3: a sleep"]);
        let parts = [
            "first: 1 of 2 checks fails in stage 2\n  ✗ It is retried\n",
            "Fine print 1, Keys. Any length will do.",
            "replay: ",
            "given:  ",
            "ms  client\n⋮ 70 rows",
            "the end ◀\n\n✗ Failed check: It is retried\n  No reply came.\n  promise   It is sent (stage 1)\n",
            "  note      line 3: a sleep\n",
            "next:   edit ",
            "lesson: cargo xtask lesson first/once\nhelp:   `cargo xtask debug first` or `cargo xtask hint first`\n",
            "first, stage 2 of 3: Ask again (5 of 7 points)\n0 of 2 chapters passed\n",
        ];
        has_in_order(&text, &parts);
        let pointers = text.lines().filter(|line| ["cargo xtask", ".rs", ".html"].iter().any(|it| line.contains(it)));
        assert!(pointers.count() == 4 && !text.contains("Send it again"), "{text}");
    }

    #[test]
    fn a_slip_that_breaks_an_earlier_stage_leaves_the_learner_at_the_stage_reached() {
        let text = printed("first", &["it_is_sent"], at_the_second_stage(), &["a", "note"]);
        let parts = [
            "first: the check of stage 1 fails\n",
            "✗ Failed check from stage 1: It is sent\n",
            "Stage 1 passed when you reached stage 2",
            "lesson: cargo xtask lesson first/once\n",
            "first, stage 2 of 3: Ask again (",
        ];
        has_in_order(&text, &parts);
        let mut after_a_reset = at_the_second_stage();
        after_a_reset.start_over(&staged_course().chapters[0].exercises[0]);
        let text = printed("first", &["it_is_sent"], after_a_reset, &["a", "note"]);
        has_in_order(&text, &["✗ Failed check: It is sent\n", "first, stage 1 of 3"]);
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
        has_in_order(&text, &["✓ Stages 1 and 2 passed", "→ Your task in stage 3", "Stop.", "lesson first/stop"]);
    }

    #[test]
    fn a_stage_that_is_named_does_not_hide_an_earlier_one_that_fails() {
        let text = printed("first/2", &["it_is_sent"], Progress::default(), &[]);
        has_in_order(&text, &["✗ It is sent", "first, stage 1 of 3"]);
        assert!(!text.contains("Stage 3"), "{text}");
    }
}
