//! Connects the failure detector's contract to the simulator: its types, the settings of a run, its limit on messages,
//! and the interactive playground.

use std::collections::BTreeSet;
use std::convert::Infallible;

use harness::NodeId;
use harness::play::PlayBounds;
use harness::processes::{Allow, History, Playground, Run, Schedule, Shrinking, Step, Workload};
use harness::simulation::Source;
use serde::Serialize;
use sim::picture::Part;
use sim::{Protocol, Tone};

use super::contract::{MESSAGES_A_WINDOW, WINDOW_MS};

/// The most nodes of a small cluster. Only small clusters have other faults than permanent crashes.
pub const MAX_SMALL_CLUSTER: usize = 7;

/// The most nodes of a large cluster. They are too many for heartbeats from all to all.
pub const MAX_NODES: usize = 30;

/// A time that no run reaches. A run has it as its `heal_ms`, the common end of all faults, if each fault ends by
/// itself.
pub const NEVER: u64 = u64::MAX / 1_000_000;

/// The types of this contract. The view of a node, which the rules can observe, is the set of nodes that it suspects.
pub struct Detection;

impl Protocol for Detection {
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;
    type View = BTreeSet<NodeId>;
    type Wire = ();

    fn news(before: Option<&BTreeSet<NodeId>>, now: &BTreeSet<NodeId>) -> Vec<(Tone, String)> {
        let nobody = BTreeSet::new();
        let before = before.unwrap_or(&nobody);
        let suspected = now.difference(before).map(|of| (Tone::Plain, format!("suspects {of}")));
        suspected.chain(before.difference(now).map(|of| (Tone::Plain, format!("trusts {of} again")))).collect()
    }

    fn picture(suspects: &BTreeSet<NodeId>) -> Vec<Part> {
        vec![Part::set("suspects", suspects)]
    }
}

/// Further settings of a run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Extra {
    /// How long after each node the next one boots, in milliseconds. The times wrap around after [`ALL_BOOTED_MS`], so
    /// a large number scatters them.
    pub apart_ms: u64,
    /// Whether the [message limit](MESSAGES_A_WINDOW) applies in full, because the only fault is one permanent crash.
    pub is_calm: bool,
}

/// The latest time at which a node boots.
pub const ALL_BOOTED_MS: u64 = 500;

/// The longest pause that the contract allows.
pub const MAX_PAUSE_MS: u64 = 32_000;

/// The longest time that the contract lets a message take.
pub const MAX_MESSAGE_MS: u64 = 11_000;

impl Workload for Detection {
    /// Nodes get no requests.
    type Ask = Infallible;
    type Extra = Extra;

    harness::workload_defaults!(ASK_DATA, configs);

    const PLAY_BOUNDS: PlayBounds =
        PlayBounds::NONE.with_released_early_timers().with_max_pause_ms(MAX_PAUSE_MS).with_max_delay_ms(MAX_MESSAGE_MS);

    const SOURCE: Option<Source<Self::Ask, Self::Extra>> = Source::WITHOUT_REQUESTS;
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().fewer_nodes(&[3, 4, 5, 8, 10, 12, 15, 20]);

    fn max_messages(run: &Run<Extra>) -> u64 {
        let promised = run.nodes as u64 * MESSAGES_A_WINDOW * (run.end_ms / WINDOW_MS + 1);
        // The fine print "Messages" allows ten times as many in runs with other faults than a single crash.
        if run.extra.is_calm { promised } else { 10 * promised }
    }

    fn joins_ms(schedule: &Schedule<Detection>, node: NodeId) -> u64 {
        schedule.setup.extra.apart_ms * node.index() as u64 % (ALL_BOOTED_MS + 1)
    }

    fn step(request: &Infallible, _: NodeId, _: &History<Detection>) -> Step<Detection> {
        match *request {}
    }
}

/// A playground with four nodes, in which a person injects the faults.
pub fn playground() -> Playground<Detection> {
    Playground {
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: the contract says that timers are exact.",
        ..Playground::new(|| Schedule::<Detection> { setup: Run::of(4, 0, 0), entries: Vec::new() })
    }
}
