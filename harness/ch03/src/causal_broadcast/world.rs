//! Connects the contract to the simulator: the types that nodes exchange with their clients, how a scheduled request is
//! made, how a failing run may be shrunk, and what a person may do in the interactive playground.

use std::fmt;

use harness::NodeId;
use harness::processes::{Allow, History, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use serde::Serialize;
use sim::Protocol;
use tell::short_run;

use super::contract::{Broadcast, Delivered, MAX_DELAY_MS, MAX_REQUESTS, budget};

/// The marker type that stands for this exercise in generic code.
pub struct Broadcasting;

impl Protocol for Broadcasting {
    type Config = ();
    type Input = Broadcast;
    type Output = Delivered;
    type View = ();
    type Wire = ();
}

sim::codec!(Broadcast, Delivered);

/// A request as a schedule stores it.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum Ask {
    /// Broadcast this value.
    Value(u64),
    /// Broadcast the value of the run's latest request, plus one.
    Next,
}

impl Workload for Broadcasting {
    type Ask = Ask;
    /// The number of requests that the schedule had before it was shrunk.
    type Extra = u64;

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const SHRINKING: Shrinking =
        Shrinking::BASIC.fewer_repetitions().shorter_faults().fewer_nodes(&[1, 2, 3, 4, 5, 6, 7]);

    /// Shrinking may replace these values by smaller ones.
    fn values(request: &mut Ask) -> Vec<&mut u64> {
        if let Ask::Value(value) = request { vec![value] } else { Vec::new() }
    }

    /// Far beyond the budget, so that a program that is only a little wasteful can keep the other promises.
    fn max_messages(run: &Run<u64>) -> u64 {
        2_000 + 2 * budget(run.nodes, run.extra, run.end_ms / 1_000 + 1)
    }

    fn step(request: &Ask, _: NodeId, history: &History<Broadcasting>) -> Step<Broadcasting> {
        Step::Ask(Broadcast(match request {
            Ask::Value(value) => *value,
            Ask::Next => history.last_request(|Broadcast(value)| Some(value.wrapping_add(1))).unwrap_or(1),
        }))
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::causal_broadcast());

    fn renumber(requests: &mut [Broadcast]) {
        short_run::lower(requests.iter_mut().map(|Broadcast(value)| value));
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Value(value) => Broadcast(*value).fmt(out),
            Ask::Next => out.write_str("is asked to broadcast the next number"),
        }
    }
}

/// A playground with three nodes.
pub fn playground() -> Playground<Broadcasting> {
    let empty_schedule = || Schedule::<Broadcasting> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground {
        menu: |menu| {
            // A person may start from a check's schedule. If that has many requests, more could exceed the limit.
            let has_room = menu.start.setup.extra < MAX_REQUESTS / 2;
            has_room.then(|| ("broadcast a value", Ask::Value(menu.fresh().into()))).into_iter().collect()
        },
        allows: |_, _| &[Allow::Loss, Allow::DelayUpTo { max_ms: MAX_DELAY_MS }, Allow::Duplication],
        limits: "No node restarts or is paused, and timers are exact. In place of a crash, partition a node for good: \
                 the others can't tell the difference.",
        ..Playground::new(empty_schedule)
    }
}
