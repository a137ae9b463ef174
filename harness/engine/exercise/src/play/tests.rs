//! Tests of plays, with toy nodes that forward the numbers in their requests.
//!
//! A test writes a move as `(at_ms, act)`. Acts count nodes from 0, so node 0 is n1. `Run::of` takes the number of
//! nodes, the time at which all faults end, and the end of the run.
//!
//! The term *playground* is defined in `harness/src/lib.rs`.

mod bounds;
mod deadlines;
mod found_runs;
mod tokens;

use std::fmt;

use explore::{Evidence, Options, Token, Verdict, Violation};
use report::CheckStatus;
use report::play::{Act, Answer, EndKind, MAX_MS, Move, Request};
use serde::{Deserialize, Serialize};
use sim::{Context, Fault, Kind, Local, NodeId, Process, Protocol, Span};
use worlds::processes::{Allow, Entry, History, Playground, Run, Schedule, Step as Next, Workload};

use super::prepared::{Play, PreparedPlay};
use super::*;
use crate::examine::KeptPlays;
use crate::table::{promise, runs};
use crate::{CheckTask, Draw, Exercise};

/// A node that broadcasts the number in each request, and outputs each number that it receives, duplicates included.
/// Its two timers, at 5 and 7 seconds, output the time since its boot.
#[derive(Clone, Debug, Hash)]
struct Relay;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Number(u64);

impl fmt::Display for Number {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "says {}", self.0)
    }
}

sim::codec!(Number);

/// A request for this number reaches a `todo!()`.
const UNWRITTEN: u64 = 0;

impl Process for Relay {
    type Message = u64;
    type Timer = u64;
    type Config = ();
    type Input = Number;
    type Output = Number;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        for after_ms in [5_000, 7_000] {
            context.set_timer(after_ms, after_ms);
        }
        Relay
    }

    fn on_input(&mut self, Number(number): Number, context: &mut Context<'_, Self>) {
        if number == UNWRITTEN {
            todo!("nothing");
        }
        context.broadcast(number);
    }

    fn on_message(&mut self, _: NodeId, number: u64, context: &mut Context<'_, Self>) {
        context.output(Number(number));
    }

    fn on_timer(&mut self, _: u64, context: &mut Context<'_, Self>) {
        let elapsed_ms = context.elapsed_ms();
        context.output(Number(elapsed_ms));
    }
}

struct Relaying;

impl Protocol for Relaying {
    type Config = ();
    type Input = Number;
    type Output = Number;
    type View = ();
    type Wire = ();
}

const MAX_PAUSE_MS: u64 = 4_500;

impl Workload for Relaying {
    type Ask = Number;
    type Extra = ();

    const PLAY_BOUNDS: PlayBounds = PlayBounds::NONE.with_max_pause_ms(MAX_PAUSE_MS);

    fn configs(schedule: &Schedule<Relaying>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(ask: &Number, _: NodeId, _: &History<Relaying>) -> Next<Relaying> {
        Next::Ask(*ask)
    }

    /// This ends the run of a check at its first output. A play has to go on regardless.
    fn is_over(_: &History<Relaying>) -> bool {
        true
    }
}

/// The rule that no node outputs a number twice. Numbers from 1,000 on come from the timers, and are ignored.
fn once(seen: &History<Relaying>, _: &mut Evidence) -> Verdict {
    let reported: Vec<_> = seen.answers().filter(|(_, Number(number))| *number < 1_000).collect();
    let again = (1..reported.len()).find(|index| {
        reported[..*index].iter().any(|one| (one.0.node, one.1) == (reported[*index].0.node, reported[*index].1))
    });
    again.map_or(Ok(()), |index| Err(Violation::new("twice", "once", "twice").at(reported[index].0.event)))
}

/// An exercise with two nodes, in which a player may cause these faults. In its only schedule, n2 is partitioned until
/// all faults end at 100 ms, and n1 gets a request at 200 ms.
///
/// Check 0, `told_once`, passes and also judges plays. Check 1, `silence`, forbids any output, so it always fails.
fn exercise(allows: fn(&Schedule<Relaying>, NodeId) -> &'static [Allow]) -> Exercise {
    let draw = |_: &mut Draw| {
        let cut = Fault::Partition { side: vec![NodeId::new(1)], span: Span::new(0, 900) }.into();
        let ask = Entry::Ask { node: NodeId::new(0), ask: Number(77), at_ms: 200 };
        Schedule::<Relaying> { setup: Run::of(2, 100, 300), entries: vec![cut, ask] }
    };
    let silence = |seen: &History<Relaying>, _: &mut Evidence| {
        seen.answers().next().map_or(Ok(()), |(timed, _)| Err(Violation::new("noise", "", "").at(timed.event)))
    };
    let promises = vec![
        promise("told_once", once, &[]).scripted("one_request", runs(1), draw),
        promise("silence", silence, &[]).scripted("one_request", runs(1), draw),
    ];
    let playground = Playground {
        start: || Schedule::<Relaying> { setup: Run::of(2, 0, 0), entries: Vec::new() },
        menu: |menu| {
            let number = ("a number", Number(menu.earlier.len() as u64 + 100));
            if menu.node.index() == 0 { vec![number] } else { Vec::new() }
        },
        allows,
        limits: "That is so.",
        promises: vec![("told_once", once)],
    };
    Exercise::from_node_table(
        "ch00",
        "relay",
        |configs| Box::new(Local::<Relaying, Relay>::new(configs, |_| ())),
        promises,
        playground,
    )
}

/// The exercise with every kind of fault allowed.
fn free() -> Exercise {
    exercise(|_, _| Allow::ALL)
}

/// n1 gets a request. The three acts below hit the first message that it sends to n2.
const ASK: Act = Act::Ask { node: 0, item: 0 };
const HOLD: Act = Act::Hold { from: 0, to: 1, nth: 1 };
const RELEASE: Act = Act::Release { from: 0, to: 1, nth: 1 };
const COPY: Act = Act::Duplicate { from: 0, to: 1, nth: 1 };

/// Acts at these milliseconds.
fn moves(acts: &[(u64, Act)]) -> Vec<Move> {
    acts.iter().map(|(at_ms, act)| Move { at_us: at_ms * 1_000, act: act.clone() }).collect()
}

/// The result of a play of four seconds, as a page gets it. It begins with the run of the token, if there is one.
fn played(exercise: &Exercise, token: Option<&str>, acts: &[(u64, Act)]) -> Result<Answer, String> {
    let request = Request { token: token.map(str::to_owned), moves: moves(acts), until_ms: 4_000 };
    answer(exercise, &request, &mut || {})
}

/// The outputs of a play, each as its node, its number and its time in milliseconds.
fn said(exercise: &Exercise, start: Option<Token>, acts: &[(u64, Act)]) -> Vec<(u16, String, u64)> {
    let prepared =
        PreparedPlay::new(exercise, Play { start, moves: moves(acts), until_ms: 4_000 }).expect("it is allowed");
    let events = prepared.run(&mut || {}).trace.events.into_iter();
    let said = events.filter_map(|event| match event.kind {
        Kind::Note { text, .. } => Some((event.lane.0, text.strip_prefix("says ")?.to_owned(), event.at_us / 1_000)),
        _ => None,
    });
    // A request to n1 is displayed like an output. So of n1, only the four-digit outputs of its timers are kept.
    said.filter(|(lane, number, _)| *lane == 1 || number.len() > 3).collect()
}

/// When n2 gets a number, in milliseconds.
fn arrivals(exercise: &Exercise, acts: &[(u64, Act)]) -> Vec<u64> {
    said(exercise, None, acts).into_iter().map(|(.., at_ms)| at_ms).collect()
}

/// The token of the run in which `silence` fails. Shrinking has left only its request.
fn failure(exercise: &Exercise) -> String {
    let result = exercise.checks[1].run(exercise, &CheckTask::Examine(Options::default()), &mut |_| {});
    result.replay.expect("something is told")
}

#[test]
fn a_message_that_is_under_way_is_held_released_doubled_or_lost() {
    let free = free();
    let [usual] = arrivals(&free, &[(10, ASK)])[..] else { panic!("it arrives once") };
    assert!(arrivals(&free, &[(10, ASK), (10, HOLD)]).is_empty());
    assert_eq!(arrivals(&free, &[(10, ASK), (10, HOLD), (300, RELEASE)]), [300]);
    assert_eq!(arrivals(&free, &[(10, ASK), (10, COPY), (10, HOLD), (300, RELEASE)]), [usual, 300]);
    assert!(arrivals(&free, &[(10, ASK), (10, Act::Lose { from: 0, to: 1, nth: 1 })]).is_empty());
    let too_late = played(&free, None, &[(10, ASK), (50, HOLD)]).unwrap();
    assert_eq!(too_late.moves[1].no_effect.as_deref(), Some("that message is not in flight"));
}

#[test]
fn no_message_comes_later_than_the_contract_says() {
    let bounded = exercise(|_, _| &[Allow::DelayUpTo { max_ms: 500 }, Allow::Duplication]);
    assert_eq!(arrivals(&bounded, &[(10, ASK), (10, HOLD), (500, RELEASE)]), [500]);
    assert!(arrivals(&bounded, &[(10, ASK), (10, HOLD), (511, COPY), (511, RELEASE)]).is_empty());
}

#[test]
fn a_node_that_is_down_misses_a_message_and_one_that_stands_still_gets_it_later() {
    let free = free();
    let node = 1;
    assert!(arrivals(&free, &[(5, Act::Crash { node }), (10, ASK), (300, Act::Restart { node })]).is_empty());
    assert_eq!(arrivals(&free, &[(5, Act::Crash { node }), (6, Act::Restart { node }), (10, ASK)]).len(), 1);
    assert_eq!(arrivals(&free, &[(5, Act::Pause { node }), (10, ASK), (300, Act::Resume { node })]), [300]);
}

#[test]
fn a_timer_runs_out_early_by_a_leap_of_its_clock_and_after_those_before_it() {
    // Timer 1 is due at 7,000 ms. The clock jumps there, so the timer for 5,000 ms fires too, and reads the same time.
    let said = said(&free(), None, &[(100, Act::Timer { node: 0, id: 1 })]);
    assert_eq!(said, [(0, "7000".to_owned(), 100), (0, "7000".to_owned(), 100)]);
}

#[test]
fn what_a_player_does_outlasts_the_healing_of_the_schedule() {
    let free = free();
    let token = failure(&free);
    // `all` in place of the kept entry brings the partition back. The closure counts the numbers that reach n2.
    let drawn = |acts: &[_]| said(&free, Some(token.replace(".1.", ".all.").parse().unwrap()), acts).len();
    assert_eq!(drawn(&[(250, ASK)]), 2, "the run goes on when its check would be over");
    for act in [Act::Cut { a: 0, b: 1 }, Act::Crash { node: 1 }, Act::Pause { node: 1 }] {
        assert_eq!((drawn(&[(50, act.clone())]), drawn(&[(150, act)])), (0, 0));
    }
    assert_eq!(drawn(&[(20, ASK)]), 1);
    assert_eq!(drawn(&[(10, Act::Heal), (20, ASK)]), 2, "a player can end a fault of the schedule");
    let cuts = played(&free, None, &[(10, Act::Partition { side: vec![0] }), (20, Act::Heal)]).unwrap().cuts;
    assert_eq!(cuts.iter().map(|cuts| cuts.links.len()).collect::<Vec<_>>(), [2, 0]);
}

#[test]
fn a_broken_promise_has_a_token_that_replays_it_and_brings_its_moves_back() {
    let free = free();
    let acts = [(10, ASK), (10, COPY), (2_000, Act::Crash { node: 0 })];
    let answer = played(&free, None, &acts).unwrap();
    let broken = answer.promises[0].broken.as_ref().expect("it is told twice");
    assert_eq!((answer.open_at + 1, &answer.unjudged[..]), (broken.event, &["Silence".to_owned()][..]));
    let result = free.checks[0].run(&free, &CheckTask::Replay(broken.token.parse().unwrap()), &mut |_| {});
    assert_eq!(result.status, CheckStatus::Violated);
    let words = ["n1 says 100 at 10 ms", "the 1st message from n1 to n2 is duplicated at 10 ms"];
    assert_eq!(result.counterexample.unwrap().schedule, words, "what came after it is left out");
    assert_eq!(played(&free, Some(&answer.token), &[]), Ok(answer));
}

#[test]
fn a_failure_is_judged_by_its_own_check_until_there_is_a_move() {
    let free = free();
    let token = failure(&free);
    let names = |answer: &Answer| answer.promises.iter().map(|promise| promise.name.clone()).collect::<Vec<_>>();
    let opened = played(&free, Some(&token), &[]).unwrap();
    assert_eq!((names(&opened), &opened.token), (vec!["silence".to_owned()], &token));
    assert_eq!(opened.promises[0].broken.as_ref().map(|broken| broken.event), Some(opened.open_at + 1));
    let moved = played(&free, Some(&token), &[(200, COPY)]).unwrap();
    assert_eq!(names(&moved), ["told_once"]);
    assert!(moved.promises[0].broken.is_some());
    assert_eq!(played(&free, Some(&moved.token), &[]).unwrap().start, Some(token));
}

#[test]
fn every_act_survives_being_written_in_a_token() {
    let free = free();
    let from = 1;
    let to = 40;
    let nth = 70_000;
    let node = 2;
    let acts = [
        Act::Crash { node },
        Act::Restart { node },
        Act::Pause { node },
        Act::Resume { node },
        Act::Cut { a: from, b: to },
        Act::Mend { a: from, b: to },
        Act::Partition { side: vec![0, 2] },
        Act::Heal,
        Act::Hold { from, to, nth },
        Act::Release { from, to, nth },
        Act::Duplicate { from, to, nth },
        Act::Lose { from, to, nth },
        Act::Timer { node, id: 0 },
        Act::Ask { node, item: 3 },
        Act::LoseDisk { node },
    ];
    assert_eq!(acts.each_ref().map(Act::name), report::play::ACTS);
    let moves = (0..).zip(acts).map(|(index, act)| Move { at_us: index / 2 * 1_234, act }).collect();
    // The suffix adds two numbers that shrinking has lowered, so that their encoding is tested too.
    let play = Play { start: Some(format!("{}.c1_20-n0_3", failure(&free)).parse().unwrap()), moves, until_ms: 99 };
    let token = token::write(&free, &play, "told_once").to_string().parse().unwrap();
    assert_eq!(token::read(&free, &token), Ok(play));
}

#[test]
fn what_is_not_allowed_or_makes_no_sense_is_refused_in_words() {
    let strict = exercise(|_, node| if node.index() == 0 { Allow::ALL } else { &[] });
    let refused = |token, acts: &[_]| played(&strict, token, acts).unwrap_err();
    assert_eq!(
        refused(None, &[(1, HOLD)]),
        "Move 1 (hold) is refused: the contract does not allow that at n2. That is so."
    );
    assert!(refused(None, &[(1, Act::Crash { node: 2 })]).contains("n3 is not one of the 2 nodes"));
    assert!(refused(None, &[(1, Act::Cut { a: 0, b: 0 })]).contains("names n1 twice"));
    assert!(refused(None, &[(1, Act::Ask { node: 1, item: 0 })]).contains("has no item 0"));
    assert!(refused(None, &[(2, ASK), (1, ASK)]).contains("time order"));
    assert!(refused(None, &[(MAX_MS, ASK)]).contains("too late"));
    // `P1` is a digest that does not match this exercise.
    assert!(refused(Some("relay/told_once@=P1U0"), &[]).contains("another version"));
    assert!(refused(Some("other/told_once@=P1U0"), &[]).contains("a token of `other`"));
    let token = played(&strict, None, &[]).unwrap().token;
    // `C1` is a crash that lacks its node.
    assert!(refused(Some(&format!("{token}C1")), &[]).contains("is not a replay token"));
}

#[test]
fn a_todo_gives_the_run_up_to_there_with_its_line_and_what_was_broken_before() {
    let free = free();
    let playground = Playground {
        start: || Schedule::<Relaying> { setup: Run::of(2, 0, 0), entries: Vec::new() },
        menu: |_| vec![("a number", Number(1)), ("nothing", Number(UNWRITTEN))],
        allows: |_, _| Allow::ALL,
        limits: "",
        promises: vec![("told_once", once)],
    };
    let check = promise("told_once", once, &[]).scripted("unused", runs(1), |_| unreachable!());
    let nodes = |configs| -> Box<dyn sim::host::Host<_>> { Box::new(Local::<Relaying, Relay>::new(configs, |_| ())) };
    let half = Exercise::from_node_table(free.chapter, free.id, nodes, vec![check], playground);
    let answer = played(&half, None, &[(10, ASK), (10, COPY), (90, Act::Ask { node: 0, item: 1 }), (99, ASK)]).unwrap();
    let end = answer.end.expect("it can't go on");
    assert_eq!((end.kind, answer.until_ms), (EndKind::Todo, 90));
    assert!(end.words.contains("play/tests.rs:") || end.words.contains("play\\tests.rs:"), "{}", end.words);
    assert!(answer.promises[0].broken.is_some());
    assert_eq!(answer.moves[3].no_effect.as_deref(), Some("the run ends before that"));
}

/// The playground declares that `told_once` holds under all faults, but a duplicate breaks it.
#[test]
fn random_moves_find_a_declaration_that_is_not_true() {
    let plays = |exercise: &Exercise| random_plays(exercise, 1, 20, &mut |_| {});
    let result = plays(&free());
    assert_eq!(result.status, CheckStatus::Violated, "these nodes don't bear copies");
    let shrunk = played(&free(), result.replay.as_deref(), &[]).unwrap();
    let faults: Vec<_> = shrunk.moves.iter().map(|made| made.made.act.name()).filter(|act| *act != "ask").collect();
    assert_eq!(faults, ["duplicate"]);
    let honest = plays(&exercise(|_, _| &[Allow::Loss, Allow::Delay, Allow::Crash, Allow::Pause, Allow::EarlyTimer]));
    assert_eq!(honest.status, CheckStatus::Holds, "{}", honest.message);
}

#[test]
fn a_kept_play_fails_the_promise_that_it_breaks_and_a_stale_one_only_gets_a_note() {
    let free = free();
    // The status of `told_once`, and the number of notes, if the learner's file of saved plays has this text.
    let checked = |text: String| {
        let kept = KeptPlays::of("plays/relay.txt", text);
        let mut notes = Vec::new();
        let mut run = |ask: &CheckTask| free.checks[0].run_and_report(&free, ask, tell::Medium::default(), &mut |_| {});
        let reported = run(&CheckTask::Examine(Options::default()));
        (kept.after(reported, &free, &mut run, &mut |note| notes.push(note)).result.status, notes.len())
    };
    let token = |acts: &[_]| played(&free, None, acts).unwrap().token;
    let good = token(&[(10, ASK)]);
    let bad = token(&[(10, ASK), (10, COPY)]);
    assert_eq!(checked(format!("{good}\n# {bad}\n{}", failure(&free))), (CheckStatus::Holds, 0));
    assert_eq!(checked(format!("{good}\n\n{bad}\r\n")), (CheckStatus::Violated, 1));
    assert_eq!(checked("relay/told_once@=P1U0\nwhat?".to_owned()), (CheckStatus::Holds, 2));
}
