//! Random faults that a scenario aims at a node of its choice.

use harness::NodeId;
use harness::simulation::at;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span};

use crate::quorum_register::contract::MAX_PAUSE_MS;

/// Messages between two groups are lost in one direction, or the first group is partitioned from all other nodes.
pub fn partition_or_block(random: &mut Random, side: &[NodeId], others: &[NodeId], span: Span) -> Fault {
    random.weighted(&[
        (1, Fault::OneWay { from: side.to_vec(), to: others.to_vec(), span }),
        (1, Fault::OneWay { from: others.to_vec(), to: side.to_vec(), span }),
        (2, Fault::Partition { side: side.to_vec(), span }),
    ])
}

#[derive(Clone, Copy)]
enum Kind {
    Crash,
    CrashOfAll,
    Pause,
    OutgoingDelay,
    IncomingDelay,
    Partition,
}

const WEIGHTS: [(u32, Kind); 6] = [
    (1, Kind::Crash),
    (1, Kind::CrashOfAll),
    (1, Kind::Pause),
    (1, Kind::OutgoingDelay),
    (1, Kind::IncomingDelay),
    (2, Kind::Partition),
];

/// A fault that hits `node` or all `nodes`. It begins with the span `within`, and is over by its end.
pub fn random_fault(random: &mut Random, nodes: &[NodeId], node: NodeId, within: Span) -> Vec<Fault> {
    /// A delay hits only the messages that are sent in this time from its beginning.
    const DELAY_WINDOW_MS: u64 = 10;
    /// An instant, about one operation, several operations, or all of the span.
    const LENGTHS_MS: [u64; 4] = [1, 30, 200, u64::MAX];
    let Span { from_ms, until_ms } = within;
    let for_ms = random.pick(&LENGTHS_MS).min(until_ms - from_ms - 1);
    let span = Span::new(from_ms, from_ms + for_ms);
    let keep = random.pick(&[Keep::Nothing, Keep::FirstThenTorn(1)]);
    let crash = |node| at(from_ms).keeping(keep).crash_for(node, for_ms);
    let others: Vec<NodeId> = nodes.iter().copied().filter(|other| *other != node).collect();
    let delay =
        |from, to| at(from_ms).delay_link_for(from, to, for_ms.saturating_sub(DELAY_WINDOW_MS), DELAY_WINDOW_MS);
    match random.weighted(&WEIGHTS) {
        Kind::Crash => vec![crash(node)],
        Kind::CrashOfAll => nodes.iter().copied().map(crash).collect(),
        Kind::Pause => vec![at(from_ms).pause_for(node, for_ms.min(MAX_PAUSE_MS))],
        Kind::OutgoingDelay => others.iter().map(|other| delay(node, *other)).collect(),
        Kind::IncomingDelay => others.iter().map(|other| delay(*other, node)).collect(),
        Kind::Partition => vec![partition_or_block(random, &[node], &others, span)],
    }
}
