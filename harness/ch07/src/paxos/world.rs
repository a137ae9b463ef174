//! Connects the learner's Paxos nodes to the simulator: their types, the limits of a run, and the playground.

use harness::NodeId;
use harness::processes::{Allow, History, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use sim::Protocol;
use tell::short_run;

use super::contract::{Decided, MAX_CRASHES, MAX_MESSAGES, MORE_MESSAGES_A_SECOND, Propose, Value};

/// The marker type that stands for this exercise in the simulator.
pub struct Deciding;

impl Protocol for Deciding {
    type Config = ();
    type Input = Propose;
    type Output = Decided;
    type View = ();
    type Wire = ();
}

sim::codec!(Propose, Decided);

impl Workload for Deciding {
    type Ask = Propose;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults().fewer_nodes(&[3, 4]);
    const DURABLE: &[&str] = &[super::DURABLE];

    // By the fine print "Always", agreement and validity hold on any network, in every stage.
    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::paxos());

    fn renumber(requests: &mut [Propose]) {
        short_run::lower(requests.iter_mut().map(|Propose(Value(number))| number));
    }

    fn replace_odd_values(requests: Vec<&mut Propose>) {
        tell::plain_values::replace(requests.into_iter().map(|Propose(Value(number))| number));
    }

    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn max_messages(run: &Run) -> u64 {
        const SHORT_RUN_MS: u64 = 7_000;
        MAX_MESSAGES + MORE_MESSAGES_A_SECOND * run.end_ms.saturating_sub(SHORT_RUN_MS).div_ceil(1_000)
    }

    /// A long run needs room for all the messages that are allowed, and for their timers.
    fn max_events(run: &Run) -> u64 {
        Self::max_messages(run).saturating_mul(10).max(sim::Limits::default().events)
    }

    fn step(request: &Propose, _: NodeId, _: &History<Deciding>) -> Step<Deciding> {
        Step::Ask(*request)
    }
}

/// A playground with three nodes. The table says which promises judge a play.
pub fn playground() -> Playground<Deciding> {
    let start = || Schedule::<Deciding> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground {
        menu: |menu| vec![("propose a value", Propose(Value(menu.fresh())))],
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: the contract says that clocks are correct.",
        ..Playground::new(start)
    }
}
