//! Tests that the generators of schedules with triggers find the bugs that they are meant for, pass correct code, and
//! stay within the limits of a contract ([`Allowed`]). The toy protocol resends a number until it is acknowledged.
//!
//! All faults of a run are over at its `heal_ms`. The 30 ms in the assertions are the longest time that a message and
//! its duplicate take without a delay. `Schedules::Own` builds on the schedules of the liveness promise only, and
//! `Schedules::Any` also on that of the safety promise.

use std::collections::BTreeSet;
use std::sync::Arc;

use exercise::table::{promise, runs};
use exercise::{CheckTask, Exercise};
use explore::{Detail, Evidence, Options, Verdict, Violation};
use report::{CheckResult, CheckStatus};
use serde::{Deserialize, Serialize};
use sim::{Context, Fault, Local, NodeId, Process, Protocol, Random, Seed, Span, When};
use worlds::processes::extremes::Allowed;
use worlds::processes::triggered::generator::{Generator, is_over_in_time};
use worlds::processes::triggered::*;
use worlds::processes::{Allow, Clients, Entry, Fact, History, Nodes, Playground, Run, Schedule, Step, Workload, play};
use worlds::promise::scenario::{Draw, Sources};
use worlds::promise::trigger_world::split_triggers;

const RETRY_MS: u64 = 50;
const TIMEOUT_MS: u64 = 370;
/// The time that the nodes get to recover after the last fault.
const DEADLINE_MS: u64 = 500;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Design {
    Correct,
    /// Takes any acknowledgement for that of its current number.
    AnyAck,
    /// Stops sending if an acknowledgement comes just after its timeout.
    StuckByALateAck,
    /// Stops sending after a timeout at the number 9, which only the promise about safety asks for.
    StuckAtNine,
}

sim::codec!(Design);

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Message {
    Store(u8),
    Ack(u8),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Retry,
    Timeout,
}

/// `n1` sends each number to `n2`, and outputs it when it is acknowledged. `n2` outputs each number that it gets.
#[derive(Clone, Default, Hash)]
struct Node {
    waiting: BTreeSet<u8>,
    timeout_ms: Option<u64>,
    is_stuck: bool,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Design;
    type Input = u8;
    type Output = u8;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, number: u8, context: &mut Context<'_, Self>) {
        self.waiting.insert(number);
        context.set_timer(Timer::Timeout, TIMEOUT_MS);
        self.on_timer(Timer::Retry, context);
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Some(number) = self.waiting.first().filter(|_| !self.is_stuck) else { return };
        if timer == Timer::Timeout {
            self.timeout_ms = Some(context.elapsed_ms());
            self.is_stuck = *context.config() == Design::StuckAtNine && *number == 9;
        }
        context.send(NodeId::new(1), Message::Store(*number));
        context.set_timer(Timer::Retry, RETRY_MS);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let design = *context.config();
        let is_just_late = self.timeout_ms.is_some_and(|at_ms| context.elapsed_ms() < at_ms + 20);
        match message {
            Message::Store(number) => {
                context.output(number);
                context.send(from, Message::Ack(number));
            }
            Message::Ack(_) if self.is_stuck || design == Design::StuckByALateAck && is_just_late => {
                self.is_stuck = true
            }
            Message::Ack(number) if design == Design::AnyAck || self.waiting.first() == Some(&number) => {
                self.waiting.pop_first().into_iter().for_each(|number| context.output(number));
            }
            Message::Ack(_) => {}
        }
    }
}

impl Protocol for Node {
    type Config = Design;
    type Input = u8;
    type Output = u8;
    type View = ();
    type Wire = ();
}

impl Workload for Node {
    type Ask = u8;
    type Extra = ();

    fn configs(_: &Schedule<Self>) -> Vec<Design> {
        Vec::new()
    }

    fn step(number: &u8, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*number)
    }
}

/// A schedule in which n1 gets one of these numbers every 100 ms. Faults may last until 1,000 ms.
fn asks(numbers: &[u8], end_ms: u64) -> Schedule<Node> {
    let ask = |(nth, number): (u64, &u8)| Entry::Ask { node: NodeId::new(0), ask: *number, at_ms: 100 * nth };
    Schedule::<Node> { setup: Run::of(2, 1_000, end_ms), entries: (1..).zip(numbers).map(ask).collect() }
}

/// n1 gets the number 9 while it is partitioned. The run ends with the partition, so by itself it can't show that the
/// node is stuck.
fn cut_off_at_nine(_: &mut Draw) -> Schedule<Node> {
    let mut schedule = asks(&[9], 1_000);
    schedule.entries.push(Fault::Partition { side: vec![NodeId::new(0)], span: Span::new(50, 1_000) }.into());
    schedule
}

fn has_output(seen: &History<Node>, node: usize, number: u8) -> bool {
    seen.answers().any(|(observed, told)| (observed.node.index(), *told) == (node, number))
}

fn acknowledged_is_stored(seen: &History<Node>, _: &mut Evidence) -> Verdict {
    let is_stored = seen.answers().all(|(_, number)| has_output(seen, 1, *number));
    if is_stored { Ok(()) } else { Err(Violation::new("a number was acknowledged and not stored", "", "")) }
}

fn all_are_answered(seen: &History<Node>, _: &mut Evidence) -> Verdict {
    let is_answered = seen.requests().all(|(.., number)| has_output(seen, 0, *number));
    if is_answered { Ok(()) } else { Err(Violation::new("a number was not answered", "", "")) }
}

fn allowed() -> Allowed<Node> {
    Allowed { crashes: 0, ..Allowed::within(10_000) }
}

fn exercise(nodes: Nodes<Node>, schedules: Schedules<Node>) -> Exercise {
    let table = vec![
        promise("safety", acknowledged_is_stored, &[]).scripted("cut_off", runs(1), cut_off_at_nine).invariant(),
        promise("liveness", all_are_answered, &[])
            .scripted("calm", runs(1), |_| asks(&[1, 2, 3], 1_000 + DEADLINE_MS))
            .triggered(&allowed(), 200, schedules),
    ];
    let start = || asks(&[], 0);
    let menu = |_: &worlds::processes::Menu<'_, Node>| Vec::new();
    let playground = Playground { start, menu, allows: |_, _| Allow::NETWORK, limits: "", promises: Vec::new() };
    Exercise::from_node_table("ch02", "numbers", nodes, table, playground)
}

/// The exercise with nodes of this design.
macro_rules! of {
    ($design:expr, $schedules:expr) => {
        exercise(|_| Box::new(Local::<Node, Node>::new(vec![$design; 2], |_| ())), $schedules)
    };
}

fn any() -> Schedules<Node> {
    Schedules::Any(|_| DEADLINE_MS)
}

fn liveness(exercise: &Exercise, ask: &CheckTask) -> CheckResult {
    exercise.checks[1].run(exercise, ask, &mut |_| {})
}

fn examined(exercise: &Exercise) -> CheckResult {
    liveness(exercise, &CheckTask::Examine(Options::default()))
}

/// The scenarios that catch the code by themselves.
fn caught_by(exercise: &Exercise) -> Vec<String> {
    let probes = exercise.checks[1].probe(exercise, 1, &mut |_| {});
    probes.into_iter().filter(|probe| probe.fails).map(|probe| probe.scenario).collect()
}

#[test]
fn correct_code_passes() {
    let result = examined(&of!(Design::Correct, any()));
    // One scripted run, and 200 generated ones.
    assert_eq!((result.status, result.schedules), (CheckStatus::Holds, 201));
}

#[test]
fn a_stale_acknowledgement_breaks_the_rule_of_another_promise_and_the_story_says_what_happened() {
    let wrong = of!(Design::AnyAck, Schedules::Own);
    assert!(caught_by(&wrong).contains(&"stale_messages".to_owned()));
    let found = examined(&wrong);
    let story = found.counterexample.unwrap();
    assert_eq!(story.happened, "a number was acknowledged and not stored");
    assert!(story.schedule.iter().all(|step| !step.contains("a certain message")), "{:?}", story.schedule);
    let replay = CheckTask::Replay(found.replay.unwrap().parse().unwrap());
    assert_eq!(liveness(&wrong, &replay).status, CheckStatus::Violated);
    assert_eq!(liveness(&of!(Design::Correct, Schedules::Own), &replay).status, CheckStatus::Holds);
}

#[test]
fn a_play_that_begins_with_such_a_run_has_its_triggers_and_its_verdict() {
    let wrong = of!(Design::AnyAck, Schedules::Own);
    let token = examined(&wrong).replay.unwrap().parse().unwrap();
    let (trial, _) = wrong.playable.as_ref().unwrap().start(Some(&token)).unwrap().check();
    assert!(!trial.trace.fired.is_empty() && matches!(trial.outcome, explore::Outcome::Broken(_)));
}

#[test]
fn a_fault_that_ends_at_a_timeout_is_found() {
    assert!(caught_by(&of!(Design::StuckByALateAck, Schedules::Own)).contains(&"near_timeouts".to_owned()));
}

#[test]
fn a_node_that_is_stuck_after_the_schedule_of_another_promise_is_found() {
    assert!(caught_by(&of!(Design::StuckAtNine, any())).contains(&"recovery".to_owned()));
    assert_eq!(caught_by(&of!(Design::StuckAtNine, Schedules::Own)), [""; 0]);
}

/// The histories of runs with triggers, each with the faults that these have become.
fn histories(allowed: Allowed<Node>) -> Vec<History<Node>> {
    histories_of(allowed, |generator, draw| {
        let is_stale = draw.index.is_multiple_of(5) && generator.allowed.duplication;
        if is_stale { generator.stale_messages(draw) } else { generator.near_timeouts(draw) }
    })
}

fn histories_of(allowed: Allowed<Node>, generate: Generator<Node>) -> Vec<History<Node>> {
    let own = Arc::new(|_: &mut Random| asks(&[1, 2, 3, 4, 5, 6], 1_000 + DEADLINE_MS));
    let sources = Sources { own: own.clone(), any: own };
    let generator = ScheduleGenerator { promise: "", allowed, schedules: Schedules::Own, sources };
    let clients = Clients::<Node> { nodes: |_| Box::new(Local::<Node, Node>::new(vec![Design::AnyAck; 2], |_| ())) };
    let history = |index: u64| {
        let seed = Seed::new(index);
        let schedule = generate(&generator, &mut Draw { index, random: seed.stream("triggered") });
        let (schedule, triggers) = split_triggers(&schedule);
        play(&clients, seed, &schedule, triggers, Detail::Verdict).into_seen().unwrap()
    };
    (0..500).map(history).collect()
}

#[test]
fn no_run_goes_beyond_what_is_allowed() {
    let limited = Allowed { from_ms: 150, delay_ms: 300, pause_ms: 200, crashes: 2, ..Allowed::within(4_000) };
    let mut kinds = Vec::new();
    for seen in histories(Allowed { victims: |_| 1, ..limited }) {
        assert!(seen.run.end_ms <= 4_000);
        assert!(seen.facts.iter().filter(|observed| matches!(observed.fact, Fact::Crashed)).count() <= 2);
        for fault in &seen.faults {
            let (span, delay_ms) = match *fault {
                Fault::Partition { span, .. } | Fault::OneWay { span, .. } | Fault::Pause { span, .. } => (span, 0),
                Fault::SlowLink { span, by_ms, .. } => (Span::new(span.from_ms, span.from_ms + by_ms), by_ms),
                Fault::Crash { when: When::At(ms), back_after_ms: Some(down), .. } => (Span::new(ms, ms + down), 0),
                Fault::Duplicate { after_ms, .. } => (Span::new(150, 150), after_ms),
                _ => panic!("no trigger becomes this: {fault}"),
            };
            assert!(span.from_ms >= 150 && span.until_ms + 30 <= seen.run.heal_ms && delay_ms + 30 <= 300, "{fault}");
            assert!(!matches!(fault, Fault::Pause { .. }) || span.until_ms - span.from_ms <= 200, "{fault}");
            assert_ne!(fault.victim(), Some(NodeId::new(1)));
            kinds.extend(Some(std::mem::discriminant(fault)).filter(|kind| !kinds.contains(kind)));
        }
    }
    // Each kind of fault in the `match` above has occurred.
    assert_eq!(kinds.len(), 6);
}

#[test]
fn a_kind_that_is_forbidden_never_happens() {
    let faults = |allowed| histories(allowed).into_iter().flat_map(|seen| seen.faults).collect::<Vec<_>>();
    let pauses = faults(Allowed { loss: false, duplication: false, delay_ms: 0, ..allowed() });
    assert!(!pauses.is_empty() && pauses.iter().all(|fault| matches!(fault, Fault::Pause { .. })));
    let late = faults(Allowed { loss: false, pause_ms: 0, ..allowed() });
    assert!(late.iter().all(|fault| matches!(fault, Fault::Duplicate { .. } | Fault::SlowLink { .. })));
}

#[test]
fn a_schedule_of_another_promise_loses_what_would_outlast_its_faults() {
    let node = NodeId::new(0);
    let bounds = allowed().bounds(&Run::of(2, 1_000, 1_000));
    let is_kept = |fault: Fault| is_over_in_time(&Entry::<u8>::Fault(fault), &bounds);
    let crash = |back_after_ms| Fault::Crash { node, when: When::At(1), back_after_ms, keep: sim::disk::Keep::Nothing };
    let late = |up_to_ms| Fault::Jittery { up_to_ms, span: Span::new(0, 900) };
    // A message that is sent at 900 ms and takes 30 ms can be delayed by 70 ms, and still arrive by 1,000 ms.
    let faults = [crash(Some(5)), crash(None), late(70), late(71), Fault::Drift { node, ppm: 1 }];
    assert_eq!(faults.map(is_kept), [true, false, true, false, false]);
}

#[test]
fn rising_lengths_leave_no_gap_of_more_than_a_tenth() {
    let lengths_ms = rising_lengths(&mut Seed::new(1).stream("lengths"), 300, 3_500);
    assert!(lengths_ms[0] == 300 && (3_180..=3_500).contains(lengths_ms.last().unwrap()));
    assert!(lengths_ms.is_sorted_by(|one, next| one < next && *next <= one + one.div_ceil(10)));
}

/// The generator of rolling restarts, applied to a schedule with two requests.
const MANY_IN_TURN: Generator<Node> =
    |generator, draw| generator.many_in_turn(asks(&[1, 2], 1_000 + DEADLINE_MS), draw);

fn crashes_ms(seen: &History<Node>) -> Vec<u64> {
    seen.facts
        .iter()
        .filter(|observed| matches!(observed.fact, Fact::Crashed))
        .map(|observed| observed.at_ms())
        .collect()
}

#[test]
fn a_clock_that_is_reset_shows_the_same_time_at_every_boot_and_old_messages_reach_the_next() {
    let limited = Allowed { from_ms: 150, delay_ms: 300, crashes: 2, ..Allowed::within(4_000) };
    let mut late_runs = 0;
    for seen in histories_of(limited, ScheduleGenerator::clock_resets) {
        let crashes_ms = crashes_ms(&seen);
        assert!((1..=2).contains(&crashes_ms.len()) && crashes_ms[0] >= 150, "{crashes_ms:?}");
        for crash_ms in crashes_ms {
            let jump_ms = |fault: &Fault| match *fault {
                Fault::Jump { at_ms, by_ms, .. } if at_ms <= crash_ms => by_ms,
                _ => 0,
            };
            assert_eq!(crash_ms as i64 + 1 + seen.faults.iter().map(jump_ms).sum::<i64>(), 0);
        }
        for fault in &seen.faults {
            if let Fault::SlowLink { span, by_ms, .. } = *fault {
                assert!(span.from_ms >= 150 && by_ms + 30 <= 300 && span.until_ms + by_ms + 30 <= seen.run.heal_ms);
                late_runs += 1;
            }
        }
    }
    assert!(late_runs > 100, "{late_runs}");
}

#[test]
fn no_restart_goes_beyond_what_is_allowed_and_each_that_is_listed_happens() {
    let limited = Allowed { from_ms: 150, delay_ms: 300, crashes: 3, loss: false, ..Allowed::within(4_000) };
    for generate in [
        ScheduleGenerator::restarts_in_turn,
        ScheduleGenerator::duplicate_then_crash,
        ScheduleGenerator::late_duplicates,
        MANY_IN_TURN,
    ] {
        let all = histories_of(Allowed { victims: |_| 1, ..limited }, generate);
        assert!(all.iter().any(|seen| !seen.faults.is_empty()));
        for seen in all {
            let listed = seen.losses();
            assert!(seen.run.end_ms <= 4_000 && listed.len() <= 3 && listed.len() == crashes_ms(&seen).len());
            let is_allowed = |span: Span| span.from_ms >= 150 && span.until_ms + 30 <= seen.run.heal_ms;
            assert!(listed.iter().all(|(node, span)| node.index() == 0 && is_allowed(*span)), "{listed:?}");
            let mut others = seen.faults.iter().filter(|fault| !matches!(fault, Fault::Crash { .. }));
            assert!(others.all(|fault| matches!(fault, Fault::Duplicate { after_ms: ..=270, .. })));
        }
    }
}

#[test]
fn each_kind_of_message_has_a_run_of_late_duplicates_in_every_eight() {
    let senders = |seen: &History<Node>| -> BTreeSet<usize> {
        let sender = |fault: &Fault| if let Fault::Duplicate { from, .. } = fault { Some(from.index()) } else { None };
        seen.faults.iter().filter_map(sender).collect()
    };
    for eight in histories_of(Allowed::within(10_000), ScheduleGenerator::late_duplicates).chunks_exact(8) {
        // Only n1 sends the first variant, and only n2 the second.
        assert_eq!([senders(&eight[0]), senders(&eight[1])], [[0].into(), [1].into()]);
    }
}

#[test]
fn a_rolling_restart_has_the_period_of_each_timer_and_no_more_crashes_than_allowed() {
    let all = histories_of(Allowed::within(10_000), MANY_IN_TURN);
    let periods_ms: BTreeSet<u64> = all[..6].iter().map(crashes_ms).map(|at_ms| at_ms[1] - at_ms[0]).collect();
    assert_eq!(periods_ms, [RETRY_MS, TIMEOUT_MS].into());
    let all = histories_of(Allowed { crashes: 1, ..Allowed::within(10_000) }, MANY_IN_TURN);
    assert!(all.iter().all(|seen| crashes_ms(seen).len() == 1));
}

#[test]
fn nodes_that_may_not_crash_are_paused_in_turn_for_no_longer_than_allowed() {
    for seen in histories_of(Allowed { pause_ms: 300, ..allowed() }, MANY_IN_TURN) {
        let lengths_ms: Vec<u64> = seen.losses().iter().map(|(_, span)| span.until_ms - span.from_ms).collect();
        assert_eq!((lengths_ms, crashes_ms(&seen)), (vec![RETRY_MS, 2 * RETRY_MS], vec![]));
    }
}
