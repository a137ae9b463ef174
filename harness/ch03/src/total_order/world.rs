//! Connects the contract to the simulator: the types that nodes exchange with their clients, how a scheduled request is
//! made, how a failing run may be shrunk, and what a person may do in the interactive playground.

use std::collections::BTreeSet;
use std::fmt;

use harness::NodeId;
use harness::processes::{Allow, History, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use serde::Serialize;
use sim::Protocol;
use tell::short_run;

use super::contract::{Delivered, LATE_MS, MAX_MESSAGES, Multicast, names};

/// The marker type that stands for this exercise in generic code.
pub struct Multicasting;

impl Protocol for Multicasting {
    type Config = ();
    type Input = Multicast;
    type Output = Delivered;
    type View = ();
    type Wire = ();
}

sim::codec!(Multicast, Delivered);

/// A request as a schedule stores it.
#[derive(Clone, Debug, Serialize)]
pub enum Ask {
    /// Ask for this multicast.
    This(Multicast),
    /// Ask for a multicast to these nodes, with a value from 1,000 to 1,999 that the run has not had yet.
    Next(BTreeSet<NodeId>),
}

// The values of `Ask::Next`. The stride is coprime to their number, so none repeats.
const FIRST_VALUE: u64 = 1_000;
const VALUES: u64 = 1_000;
const STRIDE: u64 = 637;

impl Workload for Multicasting {
    type Ask = Ask;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE, configs);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();

    /// Shrinking may replace these values by smaller ones.
    fn values(request: &mut Ask) -> Vec<&mut u64> {
        if let Ask::This(multicast) = request { vec![&mut multicast.value] } else { Vec::new() }
    }

    fn max_messages(_: &Run) -> u64 {
        MAX_MESSAGES
    }

    fn step(request: &Ask, _: NodeId, history: &History<Multicasting>) -> Step<Multicasting> {
        Step::Ask(match request {
            Ask::This(multicast) => multicast.clone(),
            Ask::Next(to) => {
                let last =
                    history.last_request(|earlier| earlier.value.checked_sub(FIRST_VALUE).filter(|it| *it < VALUES));
                // The values go up and down, so their order says nothing about the order of the requests.
                let value = FIRST_VALUE + last.map_or(0, |last| (last + STRIDE) % VALUES);
                Multicast { value, to: to.clone() }
            }
        })
    }

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::total_order());

    fn renumber(requests: &mut [Multicast]) {
        short_run::lower(requests.iter_mut().map(|multicast| &mut multicast.value));
    }
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::This(multicast) => write!(out, "is asked to {multicast}"),
            Ask::Next(to) => write!(out, "is asked to multicast a new value to {}", names(to)),
        }
    }
}

/// A playground with three nodes.
pub fn playground() -> Playground<Multicasting> {
    let empty_schedule = || Schedule::<Multicasting> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground {
        menu: |menu| {
            let nodes = menu.start.setup.nodes;
            let multicast = |offsets: std::ops::Range<usize>| {
                let to = offsets.map(|offset| NodeId::new((menu.node.index() + offset) % nodes)).collect();
                Ask::This(Multicast { value: menu.fresh().into(), to })
            };
            vec![
                ("multicast to all nodes", multicast(0..nodes)),
                ("multicast to itself and the next node", multicast(0..2)),
                ("multicast to the next two nodes", multicast(1..3)),
            ]
        },
        allows: |_, _| &[Allow::DelayUpTo { max_ms: LATE_MS }, Allow::Duplication, Allow::Pause],
        limits: "The contract says that no node crashes and no message is lost. If you hold a message for more than \
                 500 ms, it never arrives, and the nodes may wait forever.",
        ..Playground::new(empty_schedule)
    }
}
