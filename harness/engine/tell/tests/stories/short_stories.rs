//! Tests of what the story of a short run says: about a panic, a pause, and steps that only look alike.

use exercise::node_table::{promise, runs};
use exercise::{CheckTask, Exercise};
use explore::{Evidence, Options, Verdict, Violation};
use report::{CheckStatus, Counterexample};
use serde::{Deserialize, Serialize};
use sim::{Context, Local, NodeId, Process, Protocol};
use steering::{Source, Timeline, n};
use tell::Medium;
use tell::short_run::Stages;
use worlds::processes::{Allow, Fact, History, Playground, Run, Schedule, Step, Workload};

/// A node that is asked to work holds a lease for 100 ms, and tells the others. One that is asked to rest gives it up.
#[derive(Clone, Debug, Hash)]
struct Worker {
    lease: Option<u64>,
    heard: u32,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Noise;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Finish;

const WORK: u64 = 1;
const REST: u64 = 2;

/// The output of a node that finishes after its lease has ended.
const TOO_LATE: u64 = 9;

impl Process for Worker {
    type Message = Noise;
    type Timer = Finish;
    type Config = ();
    type Input = u64;
    type Output = u64;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Worker { lease: None, heard: 0 }
    }

    fn on_input(&mut self, request: u64, context: &mut Context<'_, Self>) {
        self.lease = (request == WORK).then(|| context.elapsed_ms() + 100);
        if request == WORK {
            context.set_timer(Finish, 50);
            context.broadcast(Noise);
        }
    }

    fn on_message(&mut self, _: NodeId, _: Noise, _: &mut Context<'_, Self>) {
        self.heard += 1;
    }

    fn on_timer(&mut self, _: Finish, context: &mut Context<'_, Self>) {
        if context.elapsed_ms() > self.lease.unwrap() {
            context.output(TOO_LATE);
        }
    }
}

struct Working;

impl Protocol for Working {
    type Config = ();
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Workload for Working {
    type Ask = u64;
    type Extra = ();

    const SOURCE: Option<Source<u64, ()>> = Source::BY_SERDE;
    const SHORT_RUNS: Option<Stages> = Some(Stages::new(&[]));

    fn configs(schedule: &Schedule<Self>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(request: &u64, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*request)
    }
}

const PROMISE: &str = "work_ends_in_time";

fn work_ends_in_time(history: &History<Working>, _: &mut Evidence) -> Verdict {
    let late = history.facts.iter().find(|it| matches!(it.fact, Fact::Output(TOO_LATE)));
    late.map_or(Ok(()), |it| Err(Violation::of(PROMISE, "it is too late", "", "").at(it.event)))
}

fn schedule<const IS_PAUSED: bool>() -> Schedule<Working> {
    let mut timeline = Timeline::<Working>::new(3, ());
    timeline.at_ms(10).ask(n(2), WORK);
    timeline.at_ms(300).ask(n(1), WORK);
    match IS_PAUSED {
        true => timeline.at_ms(320).pause_for(n(1), 200),
        false => timeline.at_ms(320).ask(n(1), REST),
    }
    timeline.at_ms(600).end_faults();
    timeline.end_at_ms(900)
}

/// The status of the check, and the story of its short run.
fn story<const IS_PAUSED: bool>() -> (CheckStatus, Counterexample) {
    sim::show_memory_of!(Worker);
    let nodes = |configs| Box::new(Local::<Working, Worker>::new(configs, |_| ())) as _;
    let check = promise::<Working>(PROMISE, work_ends_in_time, &[]).partial_invariant(work_ends_in_time);
    let table = vec![check.scripted("two_workers", runs(1), |_| schedule::<IS_PAUSED>())];
    let start = || Schedule::<Working> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    let playground = Playground { allows: |_, _| Allow::ALL_BUT_TIMERS, ..Playground::new(start) };
    let exercise = Exercise::from_node_table("ch04", "work", nodes, table, playground);
    let whole = exercise.checks[0].run(&exercise, &CheckTask::Examine(Options::default()), &mut |_| {});
    let token = whole.replay.as_ref().unwrap().parse().unwrap();
    let mut short = exercise.short_run(&token, &mut |_| {}).unwrap();
    assert!(exercise.names_its_pauses(&token, &short));
    short.pauses.clear();
    assert_eq!(exercise.names_its_pauses(&token, &short), !IS_PAUSED);
    let told = exercise.with_short_story(&whole, Medium::default(), &mut |_| {}).unwrap();
    assert_eq!((told.status, &told.replay), (whole.status, &whole.replay));
    (told.status, told.counterexample.unwrap())
}

#[test]
fn a_panic_has_a_short_run_that_ends_with_the_state_before_its_handler() {
    let (status, story) = story::<false>();
    let expected = "\
step  n1
   1  ●  n1: 1; lease: None → Some(100); sends Noise to n2 and n3; sets timer Finish to 50 ms
   2  ●  n1: 2; lease: Some(100) → None; sends nothing
   3  ●  n1: timer Finish, at 50 ms
      ●    your code panics ◀

state of n1 before this handler: lease: None; heard: 0; no timer is set";
    assert_eq!((status, story.diagram.to_plain().trim_end()), (CheckStatus::Panicked, expected));
    assert_eq!(story.schedule, ["all 3 steps are needed, and no other message arrives"]);
    assert!(story.happened.starts_with("Panic in n1's on_timer: called `Option::unwrap()`") && story.actual.is_empty());
}

#[test]
fn a_pause_is_named_if_the_run_needs_it() {
    let (status, story) = story::<true>();
    assert_eq!(status, CheckStatus::Violated);
    assert_eq!(story.schedule[1..], ["n1 is paused from 350 ms to 520 ms, so its timer Finish is late"]);
}
