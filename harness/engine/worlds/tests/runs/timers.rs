//! Tests that the timed scenarios find a missed deadline with every seed, and pass code that only just meets it. In the toy
//! protocol, n1 resends its numbers until n2 acknowledges them.

use std::collections::BTreeSet;

use exercise::table::{promise, runs};
use exercise::{CheckTask, Exercise};
use explore::{Evidence, Options, Verdict, Violation};
use report::{CheckResult, CheckStatus};
use serde::{Deserialize, Serialize};
use sim::NodeId;
use sim::{Context, Local, Process, Protocol};
use worlds::processes::extremes::Allowed;
use worlds::processes::ordinary::{Load, Requests};
use worlds::processes::triggered::Schedules;
use worlds::processes::{Clients, History, Nodes, Step};
use worlds::processes::{Entry, Run, Schedule, Workload};

const DEADLINE_MS: u64 = 1_000;
const ROUND_TRIP_MS: u64 = 20;
const TICK_MS: u64 = 10;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Retry {
    Every(u64),
    /// After this many ticks of a short timer.
    AfterTicks(u64),
    /// After a tenth of the time since the boot.
    EverLater,
    /// After this time, which each request starts again.
    PostponedBy(u64),
    /// After 100 ms, and then every 900 ms. The first request that comes in such a pause sets the timer to 300 ms.
    AfterABatch,
}

sim::codec!(Retry);

#[derive(Clone, Default, Hash)]
struct Node {
    waiting: BTreeSet<u64>,
    ticks: u64,
    is_pausing: bool,
}

impl Node {
    fn set_timer(context: &mut Context<'_, Self>) {
        let after_ms = match *context.config() {
            Retry::Every(ms) | Retry::PostponedBy(ms) => ms,
            Retry::AfterTicks(_) => TICK_MS,
            Retry::AfterABatch => 100,
            Retry::EverLater => 50 + context.elapsed_ms() / 10,
        };
        context.set_timer((), after_ms);
    }
}

impl Process for Node {
    type Message = u64;
    type Timer = ();
    type Config = Retry;
    type Input = u64;
    type Output = u64;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, number: u64, context: &mut Context<'_, Self>) {
        if self.waiting.is_empty() || matches!(context.config(), Retry::PostponedBy(_)) {
            Node::set_timer(context);
        } else if std::mem::take(&mut self.is_pausing) {
            context.set_timer((), 300);
        }
        self.waiting.insert(number);
        context.send(NodeId::new(1), number);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.ticks += 1;
        if !matches!(*context.config(), Retry::AfterTicks(ticks) if !self.ticks.is_multiple_of(ticks)) {
            self.waiting.iter().for_each(|number| context.send(NodeId::new(1), *number));
        }
        if *context.config() == Retry::AfterABatch {
            self.is_pausing = true;
            context.set_timer((), 900);
        } else if !self.waiting.is_empty() {
            Node::set_timer(context);
        }
    }

    fn on_message(&mut self, from: NodeId, number: u64, context: &mut Context<'_, Self>) {
        if from.index() == 0 {
            context.send(from, number);
        } else if self.waiting.remove(&number) {
            context.output(number);
        }
    }
}

impl Protocol for Node {
    type Config = Retry;
    type Input = u64;
    type Output = u64;
    type View = ();
    type Wire = ();
}

impl Workload for Node {
    type Ask = u64;
    type Extra = ();

    fn configs(_: &Schedule<Self>) -> Vec<Retry> {
        Vec::new()
    }

    fn step(number: &u64, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Ask(*number)
    }
}

fn asks(times_ms: &[u64]) -> Schedule<Node> {
    let heal_ms = times_ms[times_ms.len() - 1] + 100;
    let setup = Run { latency_us: (10_000, 10_000), ..Run::of(2, heal_ms, heal_ms + DEADLINE_MS + 1) };
    let entries = (0..).zip(times_ms).map(|(ask, at_ms)| Entry::Ask { node: NodeId::new(0), ask, at_ms: *at_ms });
    Schedule::<Node> { setup, entries: entries.collect() }
}

/// So few requests outlast the deadline only if each comes at the last moment.
const FOUR_REQUESTS: Requests<Node> = Requests {
    load: Load { nodes: &[1], from_ms: 1, until_ms: 5_000, max_requests: 4, deadline_ms: DEADLINE_MS },
    schedule: |_, _, turns| asks(&Vec::from_iter(turns.iter().map(|turn| turn.at_ms))),
};

fn answered_in_time(history: &History<Node>, _: &mut Evidence) -> Verdict {
    let is_in_time = history.requests().all(|(_, asked, number)| {
        let due_ms = history.due_ms(asked.at_ms(), DEADLINE_MS);
        history.answers().any(|(told, answer)| answer == number && told.at_ms() <= due_ms)
    });
    if is_in_time { Ok(()) } else { Err(Violation::new("a number was not answered in time", "", "")) }
}

fn run(nodes: Nodes<Node>, task: &CheckTask) -> CheckResult {
    let allowed = Allowed { crashes: 0, ..Allowed::within(30_000) };
    let check = promise("in_time", answered_in_time, &[])
        .scripted("one", runs(1), |_| asks(&[10]))
        .outages_until_timers(&allowed, 12, Schedules::Own)
        .requests_before_timers(FOUR_REQUESTS, 12);
    let exercise = Exercise::from_table("ch02", "numbers", Clients { nodes }, vec![check]);
    exercise.checks[0].run(&exercise, task, &mut |_| {})
}

macro_rules! nodes {
    ($retry:expr) => {
        |_| Box::new(Local::<Node, Node>::new(vec![$retry; 2], |_| ()))
    };
}

/// With how many of ten seeds the code fails.
fn failures(nodes: Nodes<Node>) -> usize {
    let status = |seed| run(nodes, &CheckTask::Examine(Options { seed, ..Options::default() })).status;
    (1..=10).filter(|seed| status(*seed) != CheckStatus::Holds).count()
}

#[test]
fn a_retry_that_just_leaves_time_for_its_round_trip_passes_and_a_later_one_fails() {
    assert_eq!(failures(nodes!(Retry::Every(DEADLINE_MS - ROUND_TRIP_MS))), 0);
    assert_eq!(failures(nodes!(Retry::Every(DEADLINE_MS - ROUND_TRIP_MS + 2))), 10);
}

#[test]
fn so_does_one_that_counts_the_ticks_of_a_short_timer() {
    assert_eq!(failures(nodes!(Retry::AfterTicks(98))), 0);
    assert_eq!(failures(nodes!(Retry::AfterTicks(99))), 10);
}

#[test]
fn a_backoff_without_a_cap_fails_after_a_long_outage() {
    assert_eq!(failures(nodes!(Retry::EverLater)), 10);
}

#[test]
fn a_timer_that_each_request_sets_again_fails_if_that_can_miss_the_deadline() {
    assert_eq!(failures(nodes!(Retry::PostponedBy(240))), 0);
    assert_eq!(failures(nodes!(Retry::PostponedBy(250))), 10);
}

#[test]
fn a_retry_that_a_single_late_request_puts_off_too_far_fails() {
    assert_eq!(failures(nodes!(Retry::AfterABatch)), 10);
}

#[test]
fn a_token_follows_the_timers_when_the_code_changes() {
    let found = run(nodes!(Retry::Every(990)), &CheckTask::Examine(Options::default()));
    let replay = CheckTask::Replay(found.replay.unwrap().parse().unwrap());
    assert_eq!(run(nodes!(Retry::Every(985)), &replay).status, CheckStatus::Violated);
    assert_eq!(run(nodes!(Retry::Every(100)), &replay).status, CheckStatus::Holds);
}
