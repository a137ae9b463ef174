//! Tests how a play is judged for liveness, with the promise that n2 gets every number within a second.
//!
//! A move is written as `(at_ms, act)`. `ASK` makes n1 send a number to n2, and `HOLD`, `RELEASE` and `LOSE` hit that
//! message. A deadline of a second is judged 1,013 ms after the last move: 12 ms are added for messages in flight, and
//! one more so that it has passed. So after a move at 10 ms, it is missed at 1,023 ms.

use worlds::processes::Clients;

use super::*;
use crate::table::{promise, runs};

/// The rule that every requested number has arrived. Numbers from 200 on stand for the reads that are made at a
/// deadline. The run ends with those, so they need not arrive.
fn all_arrive(seen: &History<Relaying>, _: &mut Evidence) -> Verdict {
    let asked = seen.requests().filter(|(.., Number(number))| *number < 200).count();
    let reads = seen.requests().count() - asked;
    let arrived = seen.answers().filter(|(_, Number(number))| *number < 200).count();
    if arrived >= asked { Ok(()) } else { Err(Violation::new(format!("lost, after {reads} reads"), "", "")) }
}

/// An exercise whose check 1, `all_arrive`, has this deadline. Check 0 always passes.
fn with(deadline: Deadline) -> Exercise {
    let draw = |_: &mut _| Schedule::<Relaying> { setup: Run::of(2, 0, 100), entries: Vec::new() };
    let promise = promise::<Clients<Relaying>>;
    let table = vec![
        promise("anything_goes", |_, _| Ok(()), &[]).invariant().scripted("idle", runs(1), draw),
        promise("all_arrive", all_arrive, &[]).eventually(deadline, all_arrive).scripted("idle", runs(1), draw),
    ];
    let playground = Playground {
        start: || Schedule::<Relaying> { setup: Run::of(2, 0, 0), entries: Vec::new() },
        menu: |menu| vec![("a number", Number(menu.earlier.len() as u64 + 100)), ("read", Number(200))],
        allows: |_, _| Allow::ALL,
        limits: "",
        promises: Vec::new(),
    };
    let nodes = |configs| -> Box<dyn sim::host::Host<_>> { Box::new(Local::<Relaying, Relay>::new(configs, |_| ())) };
    Exercise::from_node_table("ch00", "relay", nodes, table, playground)
}

const SECOND: Deadline = Deadline::within_ms(1_000);
const LOSE: Act = Act::Lose { from: 0, to: 1, nth: 1 };
const CUT: Act = Act::Cut { a: 0, b: 1 };

/// `None` if the promise is not judged. Otherwise the millisecond of the event at which it is broken, if it is.
fn missed_ms(deadline: Deadline, acts: &[(u64, Act)]) -> Option<Option<u64>> {
    let answer = played(&with(deadline), None, acts).unwrap();
    let promise = answer.promises.iter().find(|promise| promise.name == "all_arrive")?;
    Some(promise.broken.as_ref().map(|broken| event_us(&answer, broken.event) / 1_000))
}

/// The time of an event in the JSON of the run.
fn event_us(answer: &Answer, index: u32) -> u64 {
    let (_, events) = answer.run.split_once("\"events\":").unwrap();
    let rest = events.split("\"at_us\":").nth(index as usize + 1).unwrap();
    rest[..rest.find([',', '}']).unwrap()].parse().unwrap()
}

#[test]
fn a_deadline_counts_from_the_last_move_once_no_link_is_down_and_no_node_is_paused() {
    assert_eq!(missed_ms(SECOND, &[(10, ASK)]), Some(None));
    assert_eq!(missed_ms(SECOND, &[(10, ASK), (10, LOSE)]), Some(Some(1_023)));
    assert_eq!(missed_ms(SECOND, &[(10, ASK), (10, HOLD)]), Some(Some(1_023)));
    assert_eq!(missed_ms(SECOND, &[(10, ASK), (10, HOLD), (1_000, RELEASE)]), Some(None));
    assert_eq!(missed_ms(SECOND, &[(5, CUT), (10, ASK)]), Some(None));
    assert_eq!(missed_ms(SECOND, &[(5, CUT), (10, ASK), (2_000, Act::Heal)]), Some(Some(3_013)));
    assert_eq!(missed_ms(SECOND, &[(5, CUT), (10, ASK), (3_000, Act::Heal)]), Some(None), "the run ends before it");
    assert_eq!(missed_ms(SECOND, &[(5, Act::Pause { node: 1 }), (10, ASK)]), Some(None));
}

#[test]
fn a_missed_deadline_has_its_own_event_and_stays_missed_whatever_comes_later() {
    let late = [(10, ASK), (10, HOLD), (2_000, RELEASE), (2_500, CUT), (2_600, Act::Timer { node: 0, id: 0 })];
    assert_eq!(missed_ms(SECOND, &late), Some(Some(1_023)));
    let answer = played(&with(SECOND), None, &late).unwrap();
    assert_eq!(answer.run.matches("the deadline has passed").count(), 1);
    assert_eq!(event_us(&answer, answer.moves[2].event.unwrap()), 2_000_000);
    assert_eq!(event_us(&answer, answer.cuts[0].event), 2_500_000);
}

#[test]
fn the_reads_at_a_deadline_are_not_part_of_the_play() {
    let answer = played(&with(Deadline { read: Some("read"), ..SECOND }), None, &[(10, ASK), (10, LOSE)]).unwrap();
    assert_eq!(answer.promises[1].broken.as_ref().unwrap().happened, "lost, after 2 reads");
    assert!(!answer.run.contains("says 200"));
}

#[test]
fn there_is_no_verdict_beyond_the_limits_of_the_contract() {
    let lost_after = |first: Act| [(5, first), (10, ASK), (10, LOSE)];
    assert_eq!(missed_ms(SECOND, &lost_after(Act::Timer { node: 0, id: 0 })), None);
    assert_eq!(missed_ms(Deadline { max_crashes: 0, ..SECOND }, &lost_after(Act::Crash { node: 1 })), None);
    assert_eq!(missed_ms(Deadline { max_requests: 1, ..SECOND }, &lost_after(ASK)), None);
    assert_eq!(missed_ms(Deadline { max_run_ms: 1_000, ..SECOND }, &lost_after(ASK)), None);
    assert_eq!(missed_ms(Deadline { covers: |acts| acts.len() < 3, ..SECOND }, &lost_after(ASK)), None);
    let released_at = |at_ms| [(10, ASK), (10, HOLD), (at_ms, RELEASE)];
    assert_eq!(missed_ms(Deadline { max_delay_ms: 500, ..SECOND }, &released_at(400)), Some(None));
    assert_eq!(missed_ms(Deadline { max_delay_ms: 500, ..SECOND }, &released_at(600)), None);
}

#[test]
fn the_token_of_a_missed_deadline_replays_it_and_only_that_token_fails_a_check() {
    let exercise = with(SECOND);
    let answer = played(&exercise, None, &[(10, ASK), (10, LOSE), (2_000, CUT)]).unwrap();
    let token = &answer.promises[1].broken.as_ref().unwrap().token;
    let mut run =
        |task: &CheckTask| exercise.checks[1].run_and_report(&exercise, task, tell::Medium::default(), &mut |_| {});
    let story = run(&CheckTask::Replay(token.parse().unwrap())).result.counterexample.expect("it is broken");
    assert_eq!(story.schedule.len(), 2, "what came after it is left out");
    assert!(printable(&exercise, &token.parse().unwrap()).is_none(), "`assert_promises` would not fail");
    let mut with_kept = |token: String| {
        let reported = run(&CheckTask::Examine(Options::default()));
        KeptPlays::of("plays/relay.txt", token).after(reported, &exercise, &mut run, &mut drop).result.status
    };
    assert_eq!(with_kept(token.clone()), CheckStatus::Violated);
    assert_eq!(with_kept(token.replace("all_arrive", "anything_goes")), CheckStatus::Holds);
}

#[test]
fn random_moves_find_a_deadline_that_correct_code_does_not_meet() {
    let result = random_plays(&with(Deadline::within_ms(8_000)), 1, 20, &mut |_| {});
    assert_eq!(result.status, CheckStatus::Violated);
    assert!(result.message.contains("`all_arrive` is broken"), "{}", result.message);
}
