//! Tests with a toy exercise: which runs a table of checks makes, and that a token still finds its run after the
//! exercise has changed.
//!
//! Each run of a promise has an *index*.
//!
//! Every toy schedule loses ten consecutive messages, and different runs start at different numbers. So a test makes a
//! chosen run fail by picking a message: code that needs message 9,013 fails in the run that starts at 9,010. A *deep*
//! check makes 50 times as many runs. A token reads `exercise/promise@seed.index.kept_entries.digest`.

use std::fmt;

use explore::{Evidence, Options, RunId, Schedule, Token, Violation};
use proptest::strategy::Just;
use report::{CheckStatus, NoteKind};
use runtime::async_run::Played;
use sim::{Seed, Trace};
use tell::{CheckReport, Medium};

use super::table::Rule;
use super::*;

/// The loss of the message with this number. `REWORDED` stands for a later version, which describes it in other words.
#[derive(Clone, Debug)]
struct Loss<const REWORDED: bool>(u64);

impl<const REWORDED: bool> fmt::Display for Loss<REWORDED> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "message {} is {}", self.0, if REWORDED { "dropped" } else { "lost" })
    }
}

/// A world whose code under test is a function: given the lost messages, it says whether it survives.
struct Toy<const REWORDED: bool>(fn(&[u64]) -> bool);

fn ten_losses<const REWORDED: bool>(first: u64) -> Schedule<(), Loss<REWORDED>> {
    Schedule { setup: (), entries: (first..first + 10).map(Loss).collect() }
}

impl<const REWORDED: bool> World for Toy<REWORDED> {
    type Setup = ();
    type Entry = Loss<REWORDED>;
    type History = bool;

    fn play(&self, _: Seed, plan: &Schedule<(), Self::Entry>) -> Played<bool> {
        let lost: Vec<u64> = plan.entries.iter().map(|loss| loss.0).collect();
        Played::ended(Some(self.0(&lost)), None, None, Trace::default(), Evidence::default())
    }

    /// Two more runs for `survives`, which come last. They are the `+ 2` in the counts below, or `+ 100` in a deep
    /// check.
    fn scenarios(&self) -> Vec<Scenario<(), Self::Entry>> {
        vec![Scenario::new("survives", "late_losses", 2, |draw, _| ten_losses(9_000 + 10 * draw.index))]
    }
}

/// An exercise with one promise and five schedules, which lose the messages 0 to 9, 10 to 19, and so on.
fn toy<const REWORDED: bool>(code: fn(&[u64]) -> bool) -> Exercise {
    let rule: Rule<bool> = |survives, _| if *survives { Ok(()) } else { Err(Violation::new("it fails", "", "")) };
    let promise = table::promise("survives", rule, &[]);
    let table = vec![promise.random("losses", table::runs(5), |draw| ten_losses(10 * draw.index))];
    Exercise::from_table("ch01", "toy", Toy::<REWORDED>(code), table)
}

fn run<const REWORDED: bool>(code: fn(&[u64]) -> bool, task: CheckTask) -> CheckReport {
    let exercise = toy::<REWORDED>(code);
    exercise.checks[0].run_and_report(&exercise, &task, Medium::default(), &mut |_| {})
}

/// The index of the [`toy`]'s run with this number.
fn index_of(number: u64) -> u64 {
    toy::<false>(|_| true).checks[0].generated()[0].indices.start + number
}

/// Code that fails in the runs with the numbers 1 and 3.
fn needs_12_and_34(lost: &[u64]) -> bool {
    !lost.contains(&12) && !lost.contains(&34)
}

/// A token with seed 7 for the run with this number, shrunk to the entry at this position.
fn token(number: u64, position: usize, digest: u32) -> Token {
    let index = index_of(number);
    let schedule =
        RunId::Drawn { seed: 7, index, crashes: Vec::new(), kept: Some(vec![position]), digest, lowered: Vec::new() };
    Token { exercise: "toy".into(), check: "survives".into(), schedule }
}

/// The token for the loss of message 34, with a digest that fits no schedule.
fn old_token() -> Token {
    token(3, 4, 0)
}

fn steps(reported: &CheckReport) -> &[String] {
    &reported.result.counterexample.as_ref().expect("it fails").schedule
}

#[test]
fn a_token_outlives_a_reworded_fault() {
    let found = run::<false>(needs_12_and_34, CheckTask::Examine(Options::default())).result.replay.unwrap();
    let again = run::<true>(needs_12_and_34, CheckTask::Replay(found.parse().unwrap()));
    assert_eq!(steps(&again), ["message 12 is dropped"]);
    assert_eq!((again.result.replay, again.note), (Some(found), None));
}

#[test]
fn a_token_with_another_digest_shows_its_run_with_a_note() {
    let reported = run::<true>(needs_12_and_34, CheckTask::Replay(old_token()));
    assert_eq!(steps(&reported), ["message 34 is dropped"]);
    assert!(reported.note.unwrap().kind == Some(NoteKind::OldToken));
}

#[test]
fn a_kept_token_outlives_a_reworded_fault() {
    assert_eq!(steps(&run::<true>(needs_12_and_34, CheckTask::Witness(old_token()))), ["message 34 is dropped"]);
    assert!(run::<true>(|_| true, CheckTask::Witness(old_token())).result.holds());
}

#[test]
fn a_token_whose_run_is_gone_runs_its_check_with_its_seed_and_says_so() {
    // Neither digest fits. The first token names a run that passes, and the second an entry that does not exist.
    for gone in [token(2, 4, 0), token(3, 99, 0)] {
        let reported = run::<false>(needs_12_and_34, CheckTask::Replay(gone));
        assert_eq!(steps(&reported), ["message 12 is lost"]);
        assert!(reported.result.replay.unwrap().starts_with(&format!("toy/survives@7.{}.2.", index_of(1))));
        assert!(reported.note.unwrap().text.ends_with("with seed 7."));
    }
    let searched = run::<false>(needs_12_and_34, CheckTask::Replay("toy/survives@=0q1".parse().unwrap()));
    assert!(searched.note.unwrap().text.ends_with("with seed 1."));
}

/// The code passes every whole schedule, and would fail only on the single entry that the token selects.
#[test]
fn a_foreign_token_blames_no_code_that_passes() {
    assert!(run::<false>(|lost| lost.len() == 10, CheckTask::Replay(token(3, 4, 0))).result.holds());
}

#[test]
fn a_scenario_comes_after_the_usual_runs_and_its_token_replays() {
    let code = |lost: &[u64]| !lost.contains(&9_013);
    let found = run::<false>(code, CheckTask::Examine(Options::default())).result;
    assert_eq!((found.status, found.schedules), (CheckStatus::Violated, 5 + 2));
    let again = run::<false>(code, CheckTask::Replay(found.replay.unwrap().parse().unwrap()));
    assert_eq!(steps(&again), ["message 9013 is lost"]);
    assert_eq!(again.note, None);
}

#[test]
fn a_deep_check_has_more_runs_of_each_generator() {
    let deep = || CheckTask::Examine(Options { deep: true, ..Options::default() });
    assert_eq!(run::<false>(|lost| !lost.contains(&2_499), deep()).result.schedules, 250);
    assert_eq!(run::<false>(|lost| !lost.contains(&9_999), deep()).result.schedules, 250 + 100);
}

fn examined(exercise: &Exercise, check: usize, deep: bool) -> report::CheckResult {
    exercise.checks[check].run(exercise, &CheckTask::Examine(Options { deep, ..Options::default() }), &mut |_| {})
}

#[test]
fn a_scenario_of_another_check_fails_that_one_and_keeps_its_token() {
    // The first index of the scenario `longest`, 33,000,000, follows from the hash of its name.
    for (code, index) in
        [((|lost| !lost.contains(&50_003)) as fn(&[u64]) -> bool, 5), (|lost| !lost.contains(&777), 33_000_000)]
    {
        let exercise = tabled(code);
        assert!(examined(&exercise, 0, false).holds());
        let found = examined(&exercise, 1, false);
        assert_eq!((found.name.as_str(), found.status), ("survives_more", CheckStatus::Violated));
        let token = found.replay.unwrap();
        assert!(token.starts_with(&format!("toy/survives@1.{index}.")), "{token}");
        let again = exercise.checks[0].run(&exercise, &CheckTask::Replay(token.parse().unwrap()), &mut |_| {});
        assert_eq!(again.counterexample, found.counterexample);
    }
}

#[test]
fn released_indices_go_to_the_scenarios_that_the_file_names() {
    let exercise = tabled(|_| true);
    let digests = [0, 1, 2, 3, 4, 299].map(|index| exercise.checks[0].digest(1, index));
    assert_eq!(digests, [0, 1_000, 200, 3_000, 40_000, 2_990_000].map(|first| ten_losses::<false>(first).digest()));
    assert_eq!([0, 1].map(|check| examined(&exercise, check, false).schedules), [4 + 1 + 2, 2 + 1]);
}

#[test]
fn a_deep_check_shares_its_further_runs_among_the_random_scenarios() {
    static FIRSTS: std::sync::Mutex<Vec<u64>> = std::sync::Mutex::new(Vec::new());
    let exercise = tabled(|lost| {
        FIRSTS.lock().unwrap().push(lost[0]);
        true
    });
    assert!(examined(&exercise, 0, true).holds());
    let runs = |firsts: &[u64]| FIRSTS.lock().unwrap().iter().filter(|first| firsts.contains(first)).count();
    // `even` and `odd` share the 245 further runs. The counts are not exact, because a few runs are repeated to check
    // determinism.
    assert!([runs(&[200]), runs(&[1_000, 3_000])].iter().all(|runs| (123..=127).contains(runs)));
    assert_eq!((runs(&[0]), runs(&[40_000, 50_000])), (2, 0));
}

#[test]
fn a_deep_check_repeats_scripted_scenarios_if_no_random_one_has_runs() {
    let promise = table::promise("survives", |_, _| Ok(()), &[])
        .scripted("first", table::runs(2), |_| ten_losses(0))
        .random("beyond", table::runs(0), |_| ten_losses(10));
    let exercise = Exercise::from_table("ch01", "toy", Toy::<false>(|_| true), vec![promise]);
    assert_eq!(examined(&exercise, 0, true).schedules, 100 + 100);
}

#[test]
fn a_check_that_lacks_evidence_makes_further_random_runs_up_to_a_limit() {
    let examined_with = |is_random: bool, code| {
        let rule: Rule<bool> = |is_rare, evidence| {
            evidence.count_many("a rare fault", (*is_rare).into());
            Ok(())
        };
        let promise = table::promise("survives", rule, &["a rare fault"]);
        let draw = |draw: &mut Draw| ten_losses(10 * draw.index);
        let add = if is_random { table::Check::random } else { table::Check::scripted };
        let table = vec![add(promise, "some", table::runs(5), draw)];
        let result = examined(&Exercise::from_table("ch01", "toy", Toy::<false>(code), table), 0, false);
        (result.status, result.schedules)
    };
    // Here the code's result says whether the evidence occurs. There are up to four rounds of five runs: run 4 is in
    // the first round, run 12 in the third, and run 20 in none.
    assert_eq!(examined_with(true, |lost| lost[0] == 40), (CheckStatus::Holds, 5 + 2));
    assert_eq!(examined_with(true, |lost| lost[0] == 120), (CheckStatus::Holds, 15 + 2));
    assert_eq!(examined_with(true, |lost| lost[0] == 200), (CheckStatus::Undecided, 20));
    assert_eq!(examined_with(false, |lost| lost[0] == 50), (CheckStatus::Undecided, 5));
}

/// An exercise whose `released_runs.txt` gives `survives` (check 0) six runs. The last two, and the extreme scenario,
/// count for `survives_more` (check 1).
fn tabled(code: fn(&[u64]) -> bool) -> Exercise {
    with_later_runs(code, 2)
}

/// The same, with this many runs of the scenario `later`.
fn with_later_runs(code: fn(&[u64]) -> bool, later_runs: u64) -> Exercise {
    const RELEASED: &str = "promise survives runs 6 cycle 4..5
  scenario first step 0 indices 0
  scenario even step 0 indices 2
  scenario odd step 0 indices 1 3
  scenario later step 1 indices 4";
    let rule: Rule<bool> = |survives, evidence| {
        evidence.count("a loss");
        if *survives { Ok(()) } else { Err(Violation::new("it fails", "", "")) }
    };
    let table = vec![
        table::promise("survives", rule, &["a loss"])
            .scripted("first", table::runs(1), |_| ten_losses(0))
            .random("even", table::runs(1), |draw| ten_losses(100 * draw.index))
            .random("odd", table::runs(2), |draw| ten_losses(1_000 * draw.index))
            .scripted("new", table::runs(1), |_| ten_losses(50)),
        table::check("survives_more", &["a loss"])
            .testing("survives")
            .random("later", table::runs(later_runs), |draw| ten_losses(10_000 * draw.index))
            .extreme("longest", 1, |_, _| ten_losses(777)),
    ];
    Exercise::from_table("ch01", "toy", Toy::<false>(code), table::with_released_runs(table, RELEASED))
}

#[test]
fn a_released_scenario_may_get_more_or_fewer_runs_and_keeps_its_tokens() {
    for runs in [0, 1, 5] {
        let exercise = with_later_runs(|lost| lost[0] % 10 == 0 || lost[0] == 777, runs);
        assert_eq!(exercise.checks[1].probe(&exercise, 1, &mut |_| {})[0].runs, Some(runs));
        assert_eq!(exercise.checks[0].digest(1, 5), ten_losses::<false>(50_000).digest());
    }
}

#[test]
fn a_check_that_tests_an_unknown_promise_is_refused() {
    runtime::panics::assert_panics("a check is testing `survive`, which is no promise", || {
        let check = table::check("more", &[]).testing("survive").scripted("one", table::runs(1), |_| ten_losses(0));
        Exercise::from_table("ch01", "toy", Toy::<false>(|_| true), vec![check]);
    });
}

#[test]
fn a_check_of_values_tests_promises_of_different_types() {
    use value_table::{check, checks, promise, runs};
    let is_small =
        |(): &(), value: &u64, _: &mut Evidence| if *value < 9 { Ok(()) } else { Err(Violation::new("big", "", "")) };
    let table = vec![
        promise("is_small", (), is_small, &[]).scripted("one", runs(1), |_| Just(1_u64)),
        promise("is_a_letter", (), |(), _: &char, _| Ok(()), &[]).scripted("a", runs(1), |_| Just('a')),
        (check("limits", &[]).testing("is_small").scripted("nine", runs(1), |_| Just(9_u64)))
            .testing("is_a_letter")
            .scripted("z", runs(1), |_| Just('z')),
    ];
    let exercise = Exercise::new("ch01", "toy", checks(table));
    assert!(examined(&exercise, 0, false).holds());
    assert!(examined(&exercise, 2, false).replay.unwrap().starts_with("toy/is_small@"));
}

#[test]
fn each_scenario_is_probed_by_itself() {
    let exercise = tabled(|lost| !lost.contains(&40_000) && !lost.contains(&777));
    let probes = exercise.checks[1].probe(&exercise, 1, &mut |_| {});
    let found: Vec<_> = probes.iter().map(|it| (it.scenario.as_str(), it.runs, it.fails)).collect();
    assert_eq!(found, [("survives/later", Some(2), true), ("survives/longest", Some(1), true)]);
    let probes = exercise.checks[0].probe(&exercise, 1, &mut |_| {});
    assert!(probes.iter().all(|it| !it.fails) && probes[0].evidence == ["a loss"]);
}

#[test]
fn a_token_of_a_check_without_runs_of_its_own_runs_that_check() {
    let exercise = tabled(|_| true);
    let reported = exercise.checks[1].run_and_report(
        &exercise,
        &CheckTask::Replay(token(3, 4, 0)),
        Medium::default(),
        &mut |_| {},
    );
    assert!(reported.result.holds() && reported.note.unwrap().kind == Some(NoteKind::OldToken));
}

/// An exercise that tests a plain function with generated numbers. The large ones count for `large_ones_are_kept`.
fn of_values(code: fn(u64) -> bool) -> Exercise {
    let rule = |code: &fn(u64) -> bool, value: &u64, evidence: &mut Evidence| {
        evidence.count(if *value < 1_000 { "a small value" } else { "a large value" });
        if code(*value) { Ok(()) } else { Err(Violation::new("it fails", "", "")) }
    };
    let table =
        vec![
            value_table::promise("is_kept", code, rule, &["a small value"])
                .scripted("first", table::runs(3), Just)
                .random("small", table::runs(2), |_| 100..1_000u64),
            value_table::check("large_ones_are_kept", &["a large value"])
                .testing("is_kept")
                .scripted("greatest", table::runs(1), |_| Just(u64::MAX))
                .random("large", table::runs(3), |_| 1_000..9_000u64),
        ];
    Exercise::new("ch01", "toy", value_table::checks(table))
}

#[test]
fn values_of_another_check_fail_that_one_and_are_shrunk_and_replayed() {
    let exercise = of_values(|value| !(1_000..u64::MAX).contains(&value));
    let early = examined(&exercise, 0, true);
    assert_eq!((early.status, early.schedules), (CheckStatus::Holds, 250));
    let found = examined(&exercise, 1, false);
    assert_eq!((found.status, found.schedules), (CheckStatus::Violated, 2));
    assert_eq!(found.counterexample.as_ref().unwrap().schedule, ["1000"]);
    let token = found.replay.unwrap();
    assert!(token.starts_with("toy/is_kept@1."), "{token}");
    let again = exercise.checks[0].run(&exercise, &CheckTask::Replay(token.parse().unwrap()), &mut |_| {});
    assert_eq!(again.counterexample, found.counterexample);
}

#[test]
fn each_scenario_of_values_is_probed_by_itself() {
    let exercise = of_values(|value| value != u64::MAX);
    let probes = exercise.checks[1].probe(&exercise, 1, &mut |_| {});
    let found: Vec<_> = probes.iter().map(|it| (it.scenario.as_str(), it.runs, it.fails)).collect();
    assert_eq!(found, [("is_kept/greatest", Some(1), true), ("is_kept/large", Some(3), false)]);
    assert_eq!(probes[1].evidence, ["a large value"]);
}

#[test]
fn evidence_of_values_goes_to_the_check_that_they_count_for() {
    let rule = |(): &(), _: &u64, evidence: &mut Evidence| {
        evidence.count("a value");
        Ok(())
    };
    let moved = value_table::promise("moved", (), rule, &["a value"]);
    let silent = value_table::promise("other", (), |(), _: &u64, _| Ok(()), &["a value"]);
    let table = vec![
        moved.testing("other").scripted("two", table::runs(1), Just),
        silent.testing("moved").scripted("one", table::runs(1), Just),
    ];
    let exercise = Exercise::new("ch01", "toy", value_table::checks(table));
    assert_eq!(
        [0, 1].map(|check| examined(&exercise, check, false).status),
        [CheckStatus::Undecided, CheckStatus::Holds]
    );
}
