//! A toy exercise for the tests of histories and monitors. Each node adds up the numbers that clients send to it, and
//! exposes the sum as its view. A few special numbers make the clients wait, skip or repeat a request.

use runtime::async_run::Played;
use serde::{Deserialize, Serialize};
use sim::host::Host;
use sim::{Context, Fault, Local, NodeId, Process, Protocol, Seed};
use steering::n;
use worlds::processes::{Clients, Entry, Fact, History, Run, Schedule, Step, Tally, TimedFact, Workload};
use worlds::promise::world::World as _;

/// A node that adds up the numbers in its requests, and outputs the sum whenever it is odd.
#[derive(Clone, Hash)]
struct Adder(u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Sum(pub u32);

impl std::fmt::Display for Sum {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "adds {}", self.0)
    }
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Adding;

sim::codec!(Sum);

impl Protocol for Adding {
    type Config = ();
    type Input = Sum;
    type Output = Sum;
    type View = Sum;
    type Wire = ();
}

impl Process for Adder {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Sum;
    type Output = Sum;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Adder(0)
    }

    fn on_input(&mut self, Sum(more): Sum, context: &mut Context<'_, Self>) {
        self.0 += more;
        // The disk grows with the sum, and each request causes a message, so that tests can measure both.
        context.disk().write("sum", &vec![0_u8; self.0 as usize]);
        context.disk().sync();
        context.broadcast(());
        if self.0 % 2 == 1 {
            context.output(Sum(self.0));
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {}

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {}
}

impl Workload for Adding {
    type Ask = Sum;
    type Extra = ();

    const WEIGHS_DISKS: bool = true;

    fn max_messages(_: &Run) -> u64 {
        10
    }

    fn configs(schedule: &Schedule<Adding>) -> Vec<()> {
        vec![(); schedule.setup.nodes]
    }

    fn step(ask: &Sum, node: NodeId, history: &History<Adding>) -> Step<Adding> {
        match ask.0 {
            THRICE if history.tally(|Requests(count)| *count) < 2 => Step::Repeat { at_ms: 0, node, request: *ask },
            LIE => Step::Lie(vec![(node, n(1), ())]),
            AFTER_AN_OUTPUT if history.answers().next().is_none() => Step::Wait,
            BEFORE_ANY_OUTPUT if history.answers().next().is_some() => Step::Skip,
            POSTPONED => Step::At(10 + history.requests().count() as u64, *ask),
            _ => Step::Ask(*ask),
        }
    }

    /// The first node whose sum is odd.
    fn leader(history: &History<Adding>) -> Option<NodeId> {
        let is_odd = |node: &NodeId| history.view(*node, history.facts.len()).is_some_and(|Sum(sum)| sum % 2 == 1);
        history.nodes().find(is_odd)
    }

    fn is_liar(schedule: &Schedule<Adding>, node: NodeId) -> bool {
        let lies = |entry: &Entry<Sum>| matches!(entry, Entry::Ask { node: liar, ask: Sum(LIE), .. } if *liar == node);
        schedule.entries.iter().any(lies)
    }
}

/// The number of requests so far.
#[derive(Default)]
#[allow(dead_code, reason = "Rust 1.88 does not see that a tally is made through `Default`")]
struct Requests(usize);

impl Tally<Adding> for Requests {
    fn see(&mut self, observed: &TimedFact<Adding>) {
        self.0 += usize::from(matches!(observed.fact, Fact::Request(_)));
    }
}

/// A request for this number waits until there is an output.
pub(super) const AFTER_AN_OUTPUT: u32 = 10;

/// A request for this number is skipped once there is an output.
pub(super) const BEFORE_ANY_OUTPUT: u32 = 12;

/// A request for this number waits until 10 ms, and one more millisecond for each request before it.
pub(super) const POSTPONED: u32 = 14;

/// A request for this number is repeated until there are three requests.
pub(super) const THRICE: u32 = 6;

/// A node that is asked to add this is Byzantine: it runs no code, and sends a forged message to the first node.
pub(super) const LIE: u32 = 99;

/// The first of two nodes is asked for these sums at these times.
pub(super) fn run_requests(asked: &[(u32, u64)], faults: Vec<Fault>) -> Played<History<Adding>> {
    let ask = |(sum, at_ms): &(u32, u64)| Entry::Ask { node: n(1), ask: Sum(*sum), at_ms: *at_ms };
    play(asked.iter().map(ask).chain(faults.into_iter().map(Entry::Fault)).collect())
}

/// Runs these requests and faults on two adders for 1,000 ms. All faults end at 100 ms.
pub(super) fn play(entries: Vec<Entry<Sum>>) -> Played<History<Adding>> {
    let nodes = |configs| -> Box<dyn Host<Adding>> {
        Box::new(Local::<Adding, Adder>::new(configs, |adder| Sum(adder.0)).with_wire(|()| (), |()| ()))
    };
    let world = Clients { nodes };
    world.play(Seed::new(1), &Schedule::<Adding> { setup: Run::of(2, 100, 1_000), entries })
}
