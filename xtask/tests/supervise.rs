//! The watcher against programs that misbehave.
//!
//! The programs are a small shell script that speaks the frames of a grading program, so these tests are for systems
//! with a shell; what they test is the same code everywhere.
#![cfg(unix)]

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use course::Budget;
use report::CheckStatus::{self, Aborted, Holds, TimedOut, Undecided, Violated};
use supervise::{Job, Outcome};

/// Runs the checks named after `--check`; what a check does is in its name.
const SCRIPT: &str = r#"#!/bin/sh
frame() { printf '\n\036%s %s\n' "$FAULTLINES_FRAMES" "$1"; }
holds() { frame "{\"finished\":{\"name\":\"$1\",\"status\":\"holds\",\"schedules\":1,\"millis\":0,\"message\":\"$2\"}}"; }
undrawn() {
    story='{"happened":"wrong","expected":"this","actual":"that","schedule":[],"entries_before":0,"diagram":{"lines":[]},"lesson":""}'
    echo 'in the run'
    frame '"drawing"'
    frame "{\"undrawn\":{\"name\":\"$1\",\"status\":\"violated\",\"schedules\":1,\"millis\":0,\"message\":\"wrong\",\"replay\":\"token\",\"counterexample\":$story}}"
}
run() {
    [ "$1" = unknown ] && return
    frame "{\"started\":{\"exercise\":\"e\",\"check\":\"$1\"}}"
    case "$1" in
        hangs*) while :; do :; done ;;
        sleeps) sleep 100 ;;
        draws) frame '"drawing"'; sleep 1; holds "$1" ;;
        stops) (sleep 1; kill -CONT $$) & kill -STOP $$; holds "$1" ;;
        crawls) while :; do sleep 0.02; frame '{"progress":{"schedules":1,"situations":0}}'; done ;;
        is_slow) for _ in $(seq 30); do sleep 0.05; frame '"heartbeat"'; done; holds "$1" ;;
        advances) for at in $(seq 40); do sleep 0.1; frame '"heartbeat"'; frame "{\"advanced\":{\"now_ms\":$at,\"wake_ups\":50000}}"; done; holds "$1" ;;
        computes) for at in $(seq 150); do n=0; while [ $n -lt 10000 ]; do n=$((n + 1)); done; frame '"heartbeat"'; frame "{\"advanced\":{\"now_ms\":$at,\"wake_ups\":50000}}"; done; holds "$1" ;;
        polls) at=0; while :; do at=$((at + 1000)); sleep 0.1; frame '"heartbeat"'; frame "{\"advanced\":{\"now_ms\":$at,\"wake_ups\":$at,\"goal_ms\":8553600000}}"; done ;;
        is_endless) while :; do sleep 0.05; frame '"heartbeat"'; done ;;
        is_killed) kill -KILL $$ ;;
        is_killed_once) mkdir "$0.$PPID" 2>/dev/null && kill -KILL $$; rmdir "$0.$PPID"; holds "$1" ;;
        has_no_worker) frame '{"fault":"no process could be started"}'; exit 1 ;;
        floods_slowly) while :; do echo 'again and again and again and again and again and again'; sleep 0.005; done ;;
        chatters) while :; do echo again; sleep 0.05; done ;;
        floods) while :; do echo 'again and again and again and again and again and again'; done ;;
        floods_a_line) while :; do printf 'again and again and again and again and again and again'; done ;;
        exits) exit 3 ;;
        leaves) exit 0 ;;
        aborts) kill -ABRT $$ ;;
        overflows) echo "thread 'checks' (77) has overflowed its stack" >&2; kill -ABRT $$ ;;
        grows) echo 'memory allocation of 5 bytes failed' >&2; kill -ABRT $$ ;;
        prints) printf 'to stdout'; echo ' and to stderr' >&2; holds "$1" ;;
        twice) holds "$1" first; holds "$1" second; holds somebody_else '' ;;
        dies_late) holds "$1"; echo 'last words'; exit 4 ;;
        fails_and_hangs) frame "{\"failed\":{\"name\":\"$1\",\"status\":\"violated\",\"schedules\":1,\"millis\":0,\"message\":\"wrong\"}}"; sleep 100 ;;
        drawing_hangs*) undrawn "$1"; frame '"story"'; sleep 100 ;;
        drawing_panics) undrawn "$1"; echo 'thread panicked' >&2; exit 1 ;;
        drawing_grows) undrawn "$1"; echo 'memory allocation of 5 bytes failed' >&2; kill -ABRT $$ ;;
        drawing_is_killed) undrawn "$1"; kill -KILL $$ ;;
        drawing_floods) undrawn "$1"; while :; do echo 'again and again and again and again and again and again'; done ;;
        drawing_ends) undrawn "$1"; sleep 2; frame "{\"finished\":{\"name\":\"$1\",\"status\":\"violated\",\"schedules\":1,\"millis\":0,\"message\":\"drawn\"}}" ;;
        mute) exec >/dev/null 2>&1; while :; do :; done ;;
        *) holds "$1" ;;
    esac
}
frame '{"hello":{"misbuilt":"in haste"}}'
while [ $# -gt 0 ]; do
    if [ "$1" = --check ]; then run "$2"; fi
    shift
done
frame '"done"'
"#;

const BUDGET: Budget = Budget { schedule_ms: 300, exercise_ms: 1000, memory_mib: 300, output_kib: 64, grade_s: 1 };

fn job(program: PathBuf, checks: &[&str]) -> Job {
    let checks = checks.iter().map(|name| (*name).to_owned()).collect();
    let exercise = "e".to_owned();
    Job { program, exercise, checks, unlisted: false, options: Vec::new(), budget: BUDGET, time: None, apart: false }
}

fn run(checks: &[&str]) -> Outcome {
    supervise::run(&job(program(), checks), &|_, _, _| {})
}

fn program() -> PathBuf {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join("misbehaving.sh");
    // Written once: a running script must not be overwritten by the next test.
    static WRITTEN: std::sync::Once = std::sync::Once::new();
    WRITTEN.call_once(|| {
        fs::write(&path, SCRIPT).expect("the folder for tests is writable");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("our own file");
    });
    path
}

fn not_judged(outcome: &Outcome) -> Vec<&str> {
    outcome.checks.iter().filter(|check| !check.is_judged()).map(|check| check.name.as_str()).collect()
}

fn statuses(outcome: &Outcome) -> Vec<CheckStatus> {
    outcome.checks.iter().map(|check| check.status).collect()
}

fn message(check: &str) -> String {
    let outcome = run(&["before", check, "after"]);
    let [Holds, Aborted, Holds] = statuses(&outcome)[..] else { panic!("{outcome:#?}") };
    assert_eq!(outcome.checks[1].name, check);
    outcome.checks[1].message.clone()
}

#[test]
fn a_check_that_hangs_is_timed_out_and_the_others_get_their_verdicts() {
    let outcome = run(&["before", "hangs", "after"]);
    assert_eq!(statuses(&outcome), [Holds, TimedOut, Holds]);
    assert!(outcome.checks[1].message.contains("std::thread::sleep"));
}

#[test]
fn a_hang_while_a_short_run_is_looked_for_changes_no_verdict() {
    assert_eq!(statuses(&run(&["fails_and_hangs", "after"])), [Violated, Holds]);
}

#[test]
fn the_time_that_a_story_takes_to_draw_is_no_hang() {
    assert_eq!(statuses(&run(&["draws", "sleeps"])), [Holds, TimedOut]);
}

/// The frame `story` ends the allowance for drawing, so that `drawing_hangs` does not have to be waited for.
#[test]
fn a_violation_stands_however_its_drawing_ends() {
    for check in ["drawing_hangs", "drawing_panics", "drawing_grows", "drawing_is_killed", "drawing_floods"] {
        for apart in [false, true] {
            let outcome = supervise::run(&Job { apart, ..job(program(), &["before", check, "after"]) }, &|_, _, _| {});
            assert_eq!((statuses(&outcome), &outcome.fault), (vec![Holds, Violated, Holds], &None), "{check}");
            let result = &outcome.checks[1];
            let story = result.counterexample.as_ref().expect("it was reported");
            assert_eq!([&result.message, &story.expected, &story.actual], ["wrong", "this", "that"]);
            assert_eq!((result.replay.as_deref(), result.printed.as_str()), (Some("token"), "in the run"));
            assert_eq!(story.diagram.to_plain().trim(), supervise::cause::NOT_DRAWN);
        }
    }
}

#[test]
fn drawings_that_hang_do_not_keep_later_checks_from_running() {
    let outcome = run(&["drawing_hangs_1", "drawing_hangs_2", "drawing_hangs_3", "drawing_hangs_4", "after"]);
    assert_eq!(statuses(&outcome), [Violated, Violated, Violated, Violated, Holds]);
}

#[test]
fn the_time_for_drawing_is_not_taken_from_that_of_the_job() {
    let job = Job { time: Some(Duration::from_secs(1)), ..job(program(), &["drawing_ends", "after"]) };
    let outcome = supervise::run(&job, &|_, _, _| {});
    assert_eq!(statuses(&outcome), [Violated, Holds]);
    assert_eq!((outcome.checks[0].message.as_str(), outcome.flaws.len()), ("drawn", 0));
}

#[test]
fn who_sleeps_for_ever_hangs_too() {
    assert_eq!(statuses(&run(&["sleeps", "after"])), [TimedOut, Holds]);
}

/// The program is stopped for three times as long as a schedule may take, as on a machine that has no processor for it.
#[test]
fn who_is_kept_from_going_on_does_not_hang_also_after_something_that_does() {
    assert_eq!(statuses(&run(&["hangs", "stops", "after"])), [TimedOut, Holds, Holds]);
}

#[test]
fn a_job_that_crawls_with_many_signs_of_life_runs_out_of_time_and_blames_nobody() {
    let job = Job { time: Some(Duration::from_secs(1)), ..job(program(), &["before", "crawls", "after"]) };
    let outcome = supervise::run(&job, &|_, _, _| {});
    assert_eq!(statuses(&outcome), [Holds, Undecided, Undecided]);
    assert_eq!(outcome.time_left, Some(Duration::ZERO));
}

#[test]
fn the_time_of_a_job_is_not_given_anew_to_each_program_that_it_starts() {
    let budget = Budget { schedule_ms: 2000, exercise_ms: 100_000, ..BUDGET };
    let time = Some(Duration::from_secs(3));
    let job = Job { time, budget, ..job(program(), &["hangs", "hangs_too", "hangs_again", "after"]) };
    let outcome = supervise::run(&job, &|_, _, _| {});
    assert_eq!((outcome.checks[0].status, outcome.checks[3].status), (TimedOut, Undecided));
}

#[test]
fn a_long_run_with_heartbeats_is_no_hang_and_is_given_up_without_a_verdict() {
    let budget = Budget { schedule_ms: 600, exercise_ms: 6000, ..BUDGET };
    let outcome = supervise::run(&Job { budget, ..job(program(), &["is_slow", "is_endless", "after"]) }, &|_, _, _| {});
    assert_eq!(statuses(&outcome), [Holds, Undecided, Holds]);
    assert!(outcome.checks[1].message.contains("did not advance"), "{outcome:#?}");
    assert_eq!(not_judged(&outcome), ["is_endless"]);
    assert_eq!(outcome.slow_run, None);
}

#[test]
fn a_run_that_advances_never_times_out_and_is_called_slow_only_for_its_cpu_time() {
    let budget = Budget { schedule_ms: 1000, exercise_ms: 6000, ..BUDGET };
    let outcome = supervise::run(&Job { budget, ..job(program(), &["advances", "after"]) }, &|_, _, _| {});
    assert_eq!((statuses(&outcome), outcome.slow_run), (vec![Holds, Holds], None));
    let outcome = run(&["computes", "after"]);
    assert_eq!(statuses(&outcome), [Holds, Holds]);
    assert!(outcome.slow_run.is_some_and(|run| run.note().contains("wakes up very often")), "{outcome:#?}");
}

#[test]
fn what_somebody_else_has_ended_is_tried_again() {
    assert_eq!(run(&["before", "is_killed_once", "after"]).fault, None);
    assert_eq!(statuses(&run(&["is_killed_once", "after"])), [Holds, Holds]);
}

#[test]
fn what_the_machine_keeps_from_a_verdict_has_none() {
    for (check, why) in [("is_killed", "signal 9"), ("has_no_worker", "no process could be started")] {
        let outcome = run(&["before", check, "after"]);
        assert_eq!(statuses(&outcome), [Holds, Undecided, Holds]);
        assert!(outcome.checks[1].message.contains("your code is not the cause"), "{outcome:?}");
        assert_eq!(not_judged(&outcome), [check]);
        assert!(outcome.fault.is_some_and(|fault| fault.contains(why)));
    }
}

/// Where the learner's code is elsewhere, it can fill the memory of who judges it, and that is all.
#[test]
fn how_a_judge_ends_is_no_verdict_on_the_learner() {
    let judge = |check| supervise::run(&Job { apart: true, ..job(program(), &[check, "after"]) }, &|_, _, _| {});
    for check in ["exits", "aborts", "leaves"] {
        assert!(judge(check).fault.is_some_and(|fault| fault.contains("grading program has ended")), "{check}");
    }
    assert_eq!((statuses(&judge("grows")), judge("grows").fault), (vec![Aborted, Holds], None));
}

#[test]
fn printing_is_no_sign_of_life() {
    assert_eq!(statuses(&run(&["chatters", "after"])), [TimedOut, Holds]);
}

#[test]
fn nobody_waits_longer_than_the_budget_of_the_exercise() {
    let began = Instant::now();
    let outcome = run(&["hangs_1", "hangs_2", "hangs_3", "hangs_4", "hangs_5", "hangs_6", "after"]);
    assert!(began.elapsed() < Duration::from_secs(10), "{:?}", began.elapsed());
    assert_eq!(statuses(&outcome), [&[TimedOut; 3][..], &[Undecided; 4]].concat(), "three hangs fit into a second");
    assert_eq!(not_judged(&outcome), ["hangs_4", "hangs_5", "hangs_6", "after"]);
    assert!(outcome.checks[3].message.starts_with("Not run:"), "{outcome:#?}");
}

#[test]
fn a_judge_runs_every_check_however_many_hang() {
    let checks = ["hangs_1", "hangs_2", "hangs_3", "hangs_4", "hangs_5", "hangs_6", "hangs_7", "hangs_8", "after"];
    let job = Job { apart: true, time: Some(Duration::from_millis(2_300)), ..job(program(), &checks) };
    assert_eq!(statuses(&supervise::run(&job, &|_, _, _| {})), [&[TimedOut; 8][..], &[Holds]].concat());
}

#[test]
fn a_judge_waits_for_a_run_that_does_not_advance_until_its_time_is_over() {
    let job = Job { apart: true, time: Some(Duration::from_secs(4)), ..job(program(), &["is_endless", "after"]) };
    let outcome = supervise::run(&job, &|_, _, _| {});
    assert_eq!((statuses(&outcome), outcome.time_left), (vec![Undecided; 2], Some(Duration::ZERO)));
}

#[test]
fn every_way_to_die_is_named_by_its_likely_cause() {
    assert!(message("exits").contains("exit status 3"));
    assert!(message("leaves").contains("exit status 0"));
    assert!(message("aborts").contains("SIGABRT"));
    assert!(message("overflows").contains("calls itself"));
    assert!(message("grows").contains("300 MiB"));
    assert!(message("mute").contains("closed its output"));
}

#[test]
fn a_flood_is_stopped_whether_it_has_lines_or_not_and_however_slow() {
    for check in ["floods", "floods_a_line", "floods_slowly"] {
        assert!(message(check).contains("kept printing"), "{check}");
    }
}

#[test]
fn what_is_printed_belongs_to_the_check_that_printed_it() {
    let outcome = run(&["before", "prints", "after"]);
    assert_eq!(outcome.checks[1].printed, "to stdout and to stderr");
    assert!(outcome.checks[0].printed.is_empty() && outcome.checks[2].printed.is_empty());
}

#[test]
fn a_flood_is_kept_only_in_part() {
    let printed = &run(&["floods"]).checks[0].printed;
    assert!(printed.len() < 5000 && printed.ends_with("(the rest is left out)"));
}

#[test]
fn the_first_result_of_a_check_counts_and_strangers_are_ignored() {
    let outcome = run(&["twice", "after"]);
    assert_eq!(statuses(&outcome), [Holds, Holds]);
    assert_eq!(outcome.checks[0].message, "first");
    assert_eq!(outcome.unlisted.iter().collect::<Vec<_>>(), ["somebody_else"]);
}

#[test]
fn a_check_that_the_program_does_not_know_is_undecided() {
    let outcome = run(&["before", "unknown"]);
    assert_eq!(statuses(&outcome), [Holds, Undecided]);
    assert!(outcome.checks[1].message.contains("exercise.toml"));
}

#[test]
fn a_death_between_two_checks_costs_the_next_one() {
    let outcome = run(&["dies_late", "next", "after"]);
    assert_eq!(statuses(&outcome), [Holds, Aborted, Holds]);
    assert_eq!(outcome.checks[0].printed, "last words");
    assert!(outcome.checks[1].message.contains("no check was running"));
}

#[test]
fn a_program_that_was_not_built_as_it_must_be_is_told() {
    assert_eq!(run(&["before"]).misbuilt.as_deref(), Some("in haste"));
}

#[test]
fn a_program_that_can_not_be_started_is_no_verdict() {
    let job = job("/nowhere/at/all".into(), &["a", "b"]);
    let outcome = supervise::run(&job, &|_, _, _| {});
    assert_eq!(statuses(&outcome), [Undecided, Undecided]);
    assert!(outcome.fault.is_some_and(|fault| fault.contains("could not be started")));
}

/// Wants nothing after a check that fails, and no long sleep.
struct Impatient(std::cell::Cell<bool>);

impl supervise::Waiter for Impatient {
    fn sees(&self, result: &report::CheckResult) {
        self.0.set(self.0.get() || !result.holds());
    }

    fn wants(&self, check: &str) -> bool {
        !self.0.get() || check == "same_stage"
    }

    fn most_sleep(&self) -> Option<Duration> {
        Some(Duration::from_millis(300))
    }
}

#[test]
fn checks_that_nobody_wants_any_more_are_not_waited_for() {
    let job = job(program(), &["before", "exits", "same_stage", "crawls", "after"]);
    let outcome = supervise::run_for(&Impatient(false.into()), &job, &|_, _, _| {});
    assert_eq!(statuses(&outcome), [Holds, Aborted, Holds]);
}

#[test]
fn many_short_sleeps_add_up_for_who_does_not_wait_for_them() {
    let outcome = supervise::run_for(&Impatient(false.into()), &job(program(), &["before", "crawls"]), &|_, _, _| {});
    assert_eq!(statuses(&outcome), [Holds, Undecided]);
}

/// Waits ten minutes for a run.
struct Person;

impl supervise::Waiter for Person {
    fn max_run_time(&self) -> Option<Duration> {
        Some(Duration::from_secs(600))
    }
}

#[test]
fn a_run_that_would_take_hours_is_given_up_without_a_verdict() {
    let outcome = supervise::run_for(&Person, &job(program(), &["advances", "polls", "after"]), &|_, _, _| {});
    assert_eq!(statuses(&outcome), [Holds, Undecided, Undecided]);
    let message = &outcome.checks[1].message;
    assert!(message.starts_with("Stopped without a verdict") && message.contains("of 99 days"), "{message}");
}
