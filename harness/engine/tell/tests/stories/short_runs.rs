//! Tests of short runs, with a toy election. A node that is asked to stand wins with the votes of a majority, and each
//! node has one vote. All nodes also send heartbeats, which nothing needs.

use std::collections::BTreeSet;
use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use exercise::node_table::{promise, runs};
use exercise::{CheckTask, Exercise, play};
use explore::{Detail, Violation};
use explore::{Evidence, Options, Token, Verdict};
use report::CheckResult;
use serde::{Deserialize, Serialize};
use sim::calls::{Call, Cause};
use sim::{Context, Local, NodeId, Process, Protocol};
use steering::{Sim, Source, Timeline, export, n};
use tell::short_run::*;
use worlds::processes::{Allow, Fact, History, Playground, Run, Schedule, Shrinking, Step, Workload};

/// Unless it `IS_CORRECT`, a node forgets its vote in a crash.
#[derive(Clone, Debug, Hash)]
struct Voter<const IS_CORRECT: bool> {
    vote: Option<NodeId>,
    votes: BTreeSet<NodeId>,
}

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
enum Message {
    Heartbeat,
    Ask,
    Vote,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Beat;

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Stand(u32);

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Won;

sim::codec!(Stand, Won);

impl fmt::Display for Stand {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "stands with number {}", self.0)
    }
}

impl fmt::Display for Won {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("wins")
    }
}

impl<const IS_CORRECT: bool> Voter<IS_CORRECT> {
    fn votes_for(&mut self, node: NodeId, context: &mut Context<'_, Self>) -> bool {
        if self.vote.is_none() {
            self.vote = Some(node);
            context.disk().write("vote", &node);
            if IS_CORRECT {
                context.disk().sync();
            }
        }
        self.vote == Some(node)
    }
}

impl<const IS_CORRECT: bool> Process for Voter<IS_CORRECT> {
    type Message = Message;
    type Timer = Beat;
    type Config = ();
    type Input = Stand;
    type Output = Won;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Beat, 50);
        Voter { vote: context.disk().read("vote"), votes: BTreeSet::new() }
    }

    fn on_input(&mut self, _: Stand, context: &mut Context<'_, Self>) {
        if self.votes_for(context.me(), context) {
            self.votes.insert(context.me());
            context.broadcast(Message::Ask);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Ask if self.votes_for(from, context) => context.send(from, Message::Vote),
            Message::Vote if self.votes.insert(from) && self.votes.len() == context.node_count() / 2 + 1 => {
                context.output(Won);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Beat, context: &mut Context<'_, Self>) {
        context.broadcast(Message::Heartbeat);
        context.set_timer(Beat, 50);
    }
}

/// With `MIN_REQUESTS`, its contract rules out runs with fewer requests.
struct Electing<const MIN_REQUESTS: usize>;

impl<const MIN_REQUESTS: usize> Protocol for Electing<MIN_REQUESTS> {
    type Config = ();
    type Input = Stand;
    type Output = Won;
    type View = ();
    type Wire = ();
}

impl<const MIN_REQUESTS: usize> Workload for Electing<MIN_REQUESTS> {
    type Ask = Stand;
    type Extra = ();

    const SOURCE: Option<Source<Stand, ()>> = Source::BY_SERDE;
    const SHORT_RUNS: Option<Stages> = Some(Stages::new(&[]));
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_nodes(&[3]);

    fn configs(schedule: &Schedule<Self>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(stand: &Stand, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*stand)
    }

    fn allows_short_run(history: &History<Self>, _: usize) -> bool {
        history.requests().count() >= MIN_REQUESTS
    }

    fn renumber(requests: &mut [Stand]) {
        lower(requests.iter_mut().map(|Stand(number)| number));
    }
}

const PROMISE: &str = "one_node_wins";

fn one_node_wins<X: Workload>(history: &History<X>, _: &mut Evidence) -> Verdict {
    let mut winners = history.facts.iter().filter(|it| matches!(it.fact, Fact::Output(_)));
    let first = winners.next().map(|it| it.node);
    let second = winners.find(|it| Some(it.node) != first);
    second.map_or(Ok(()), |it| Err(Violation::of(PROMISE, format!("{} wins too", it.node), "", "").at(it.event)))
}

/// Five nodes. n1 wins, three others crash, and n5 wins.
fn two_elections<const MIN_REQUESTS: usize>() -> Schedule<Electing<MIN_REQUESTS>> {
    let mut timeline = Timeline::<Electing<MIN_REQUESTS>>::new(5, ());
    timeline.at_ms(300).ask(n(1), Stand(700));
    for node in 3..=5 {
        timeline.at_ms(600).crash_for(n(node), 20);
    }
    timeline.at_ms(900).ask(n(5), Stand(9_000));
    timeline.at_ms(1_000).end_faults();
    timeline.end_at_ms(1_500)
}

type Allows<const MIN_REQUESTS: usize> = fn(&Schedule<Electing<MIN_REQUESTS>>, NodeId) -> &'static [Allow];

fn exercise_with<const IS_CORRECT: bool, const MIN_REQUESTS: usize>(allows: Allows<MIN_REQUESTS>) -> Exercise {
    sim::show_memory_of!(Voter<false>);
    let nodes = |configs| Box::new(Local::<Electing<MIN_REQUESTS>, Voter<IS_CORRECT>>::new(configs, |_| ())) as _;
    let check = promise::<Electing<MIN_REQUESTS>>(PROMISE, one_node_wins, &[]).partial_invariant(one_node_wins);
    let table = vec![check.scripted("two_elections", runs(1), |_| two_elections::<MIN_REQUESTS>())];
    let start = || Schedule::<Electing<MIN_REQUESTS>> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    let playground = Playground { menu: |_| vec![("stand", Stand(1))], allows, ..Playground::new(start) };
    Exercise::from_node_table("ch07", "election", nodes, table, playground)
}

fn exercise<const IS_CORRECT: bool>() -> Exercise {
    exercise_with::<IS_CORRECT, 0>(|_, _| Allow::ALL)
}

fn failure(exercise: &Exercise) -> (CheckResult, Token) {
    let result = exercise.checks[0].run(exercise, &CheckTask::Examine(Options::default()), &mut |_| {});
    let token = result.replay.as_ref().expect("the check fails").parse().unwrap();
    (result, token)
}

fn short_run(exercise: &Exercise) -> Option<ShortRun> {
    exercise.short_run(&failure(exercise).1, &mut |_| {})
}

fn timers(short: &ShortRun) -> usize {
    short.breach.calls.iter().filter(|call| matches!(call.cause, Cause::Timer(_))).count()
}

#[test]
fn the_story_has_only_the_steps_that_are_needed_with_fewer_nodes_and_smaller_numbers() {
    let expected = "\
step  n1 n2 n3
   1  ●  │  │  n1: stands with number 1
      │  │  │    vote: None → Some(n1); votes: {} → {n1};
      │  │  │    sends Ask to n2 and n3
   2  ├─▶│  │  n2 gets Ask
      │  │  │    vote: None → Some(n1); disk: vote = n1 (not synced);
      │  │  │    replies Vote
   3  │◀─┤  │  n1 gets Vote; votes: {n1} → {n1, n2}; wins
   4  │  ╳  │  n2: crashes, 1 unsynced write is lost: vote
   5  │  ▲  │  n2: restarts
      │  │  │    vote: Some(n1) → None; sends nothing;
      │  │  │    sets timer Beat to 50 ms
   6  │  │  ●  n3: stands with number 2
      │  │  │    vote: None → Some(n3); votes: {} → {n3};
      │  │  │    sends Ask to n1 and n2
   7  │  │◀─┤  n2 gets Ask; vote: None → Some(n3); replies Vote
   8  │  ├─▶│  n3 gets Vote; votes: {n3} → {n2, n3}
      │  │  ●    wins, at 5 ms ◀";
    let diagram = short_run(&exercise::<false>()).unwrap().diagram(78);
    assert_eq!(diagram.text.to_plain().trim_end(), expected);
    assert!(diagram.state.to_plain().starts_with("state of n3: vote: Some(n3); votes: {n2, n3};"));
}

#[test]
fn no_step_can_be_left_out() {
    let wrong = exercise::<false>();
    let script = short_run(&wrong).unwrap().script;
    let start = play::start_of(&wrong, &failure(&wrong).1).unwrap();
    let fails = |calls: Vec<Call>| start.run_script(&script.with_calls(calls), Detail::Verdict).is_some();
    assert!(fails(script.calls.clone()) && script.calls.len() > script.first_boots());
    for index in script.first_boots()..script.calls.len() {
        assert!(!fails([&script.calls[..index], &script.calls[index + 1..]].concat()), "{index}");
    }
}

#[test]
fn correct_code_survives_the_same_steps() {
    let wrong = exercise::<false>();
    let (_, token) = failure(&wrong);
    let short = short_run(&wrong).unwrap();
    assert!(wrong.breach_in(&token, &short).is_some());
    assert!(exercise::<true>().breach_in(&token, &short).is_none());
}

#[test]
fn the_verdict_and_the_token_stay() {
    let wrong = exercise::<false>();
    let (whole, _) = failure(&wrong);
    let short = wrong.with_short_story(&whole, tell::Medium::default(), &mut |_| {}).unwrap();
    assert_ne!(short.counterexample, whole.counterexample);
    assert_eq!(CheckResult { counterexample: whole.counterexample.clone(), ..short }, whole);
}

#[test]
fn a_run_that_the_contract_rules_out_is_not_told() {
    assert!(short_run(&exercise_with::<false, 2>(|_, _| Allow::ALL)).is_some());
    assert!(short_run(&exercise_with::<false, 3>(|_, _| Allow::ALL)).is_none());
}

#[test]
fn where_nothing_may_be_lost_a_message_that_is_left_out_is_not_overdue() {
    const ALLOWED: &[Allow] = &[Allow::DelayUpTo { max_ms: 20 }, Allow::Crash, Allow::EarlyTimer];
    let wrong = exercise_with::<false, 0>(|_, _| ALLOWED);
    let (_, token) = failure(&wrong);
    let mut script = short_run(&exercise::<false>()).unwrap().script;
    let start = play::start_of(&wrong, &token).unwrap();
    assert!(start.run_script(&script, Detail::Verdict).is_some());
    let restart = script.calls.iter_mut().rfind(|call| matches!(call.cause, Cause::Boot(_))).unwrap();
    restart.at_us = 30_000;
    assert!(start.run_script(&script, Detail::Verdict).is_none());
    assert!(play::start_of(&exercise::<false>(), &token).unwrap().run_script(&script, Detail::Verdict).is_some());
}

#[test]
fn a_timer_is_no_later_than_the_contract_allows() {
    let mut short = short_run(&exercise::<false>()).unwrap();
    short.script.calls.last_mut().unwrap().at_us = 60_000;
    let mut timers_with = |allows| {
        let exercise = exercise_with::<false, 0>(allows);
        let start = play::start_of(&exercise, &failure(&exercise).1).unwrap();
        short.breach = start.run_script(&short.script, Detail::Verdict).unwrap();
        timers(&short)
    };
    assert_eq!(timers_with(|_, _| Allow::ALL), 0);
    // A node that was paused fires its timer when it goes on. Without pauses, each fires it on time.
    assert_eq!(timers_with(|_, _| Allow::ALL_BUT_TIMERS), 1);
    assert_eq!(timers_with(|_, _| &[Allow::Loss, Allow::Delay, Allow::Crash]), 3);
}

#[test]
fn a_play_and_a_printed_test_make_the_short_run() {
    let wrong = exercise::<false>();
    let (_, token) = failure(&wrong);
    let short = wrong.shortest_play(&token, &mut |_| {});
    assert!(play::is_play(&short));
    let holds =
        |exercise: &Exercise| exercise.checks[0].run(exercise, &CheckTask::Replay(short.clone()), &mut |_| {}).holds();
    assert!(!holds(&wrong) && holds(&exercise::<true>()));
    let test = export::as_test(&wrong, &token, Some(&short), "Node");
    assert!(test.contains("sim::<Node>(3)") && test.contains("sim.release("), "{test}");
}

#[test]
fn a_test_with_faults_tells_the_short_run_unless_it_asks_for_the_whole() {
    let story = |mut sim: Sim<Electing<0>, Voter<false>>| {
        sim.request(n(1), Stand(1));
        sim.run_for_ms(500);
        sim.crash(n(3));
        sim.restart(n(3));
        sim.crash(n(2));
        sim.restart(n(2));
        sim.request(n(3), Stand(2));
        sim.run_for_ms(500);
        let panic = catch_unwind(AssertUnwindSafe(|| sim.assert_promises())).expect_err("two nodes win");
        *panic.downcast::<String>().unwrap()
    };
    let short = story(Sim::new(exercise::<false>(), 3));
    assert!(short.contains("all 8 steps are needed") && !short.contains("Heartbeat"), "{short}");
    assert!(short.contains("its values, times and faults may differ"), "{short}");
    let whole = story(Sim::new(exercise::<false>(), 3).with_whole_story());
    assert!(whole.contains("Heartbeat") && !whole.contains("may differ"), "{whole}");
}

#[test]
fn numbers_are_lowered_in_their_order() {
    let mut numbers: [u64; 4] = [900, 7, 900, 31];
    lower(&mut numbers);
    assert_eq!(numbers, [3, 1, 3, 2]);
}
