//! Scenarios in which a long fault separates a group of nodes from the others, and the group may restart meanwhile.
//! They find nodes that give up on a peer, or that stop announcing their restart too early.
//!
//! `Ask::Next` and `Ask::Plus` hand in a new value. Every node must have every value `REPAIR_MS` after the last fault,
//! which a final read checks.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Who;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::Pick;

use super::super::contract::REPAIR_MS;
use super::super::world::Ask;
use super::parts::{ALL_AT_ONCE, LATEST_HEAL_MS, RESTART_MS, Schedule, Timeline, aim, end_with_reads};

/// When the group of [`separated`] restarts, and how large it is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum GroupRestart {
    /// All nodes but one restart as the fault begins, so they can only tell each other too little.
    AllButOne,
    /// One node restarts as the fault begins.
    OneNode,
    /// A group of any size restarts as the fault ends. The last messages are lost, perhaps with a new value.
    AtTheEnd,
    /// A group of any size does not restart. The last messages are lost, with a new value.
    Never,
}

/// The ways in which the group loses contact with the others.
#[derive(Clone, Copy)]
enum Separation {
    Partition,
    IncomingLost,
    OutgoingLost,
    OthersPaused,
    OthersDown,
    IncomingDelayed,
    OneOtherIsolated,
}

const SEPARATIONS: [Separation; 7] = {
    use Separation::*;
    [Partition, IncomingLost, OutgoingLost, OthersPaused, OthersDown, IncomingDelayed, OneOtherIsolated]
};

/// The length of the final period in which all messages may be lost.
const FINAL_LOSS_MS: u64 = 200;

impl Separation {
    fn add_to(self, timeline: &mut Timeline, group: &[NodeId], others: &[NodeId], from_ms: u64, for_ms: u64) {
        // Delays and downtimes are over when the final loss begins.
        let half_ms = (for_ms - FINAL_LOSS_MS) / 2;
        match self {
            Self::Partition => timeline.at_ms(from_ms).partition_for(group, for_ms),
            Self::IncomingLost => timeline.at_ms(from_ms).block_for(others, group, for_ms),
            Self::OutgoingLost => timeline.at_ms(from_ms).block_for(group, others, for_ms),
            Self::OthersPaused => others.iter().for_each(|&node| timeline.at_ms(from_ms).pause_for(node, for_ms)),
            Self::OthersDown => others.iter().for_each(|&node| timeline.at_ms(from_ms).crash_for(node, 2 * half_ms)),
            Self::IncomingDelayed => {
                for &from in others {
                    for &to in group {
                        timeline.at_ms(from_ms).delay_link_for(from, to, half_ms, half_ms);
                    }
                }
            }
            Self::OneOtherIsolated => timeline.at_ms(from_ms).isolate_for(others[0], for_ms),
        }
    }
}

/// [`separated`], with each kind of restart for each kind of separation. Finds restarted nodes that stop announcing
/// their restart before every peer knows of it.
pub fn separated_with_any_restart(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    // `separated` picks this case itself. Skipping it here changes the restart only after all separations.
    let _separation = cases.next(&SEPARATIONS);
    let restarts = cases.next(&[GroupRestart::AllButOne, GroupRestart::OneNode, GroupRestart::AtTheEnd]);
    separated(draw, restarts, LATEST_HEAL_MS)
}

/// When all nodes have the first values, a group is separated from the others, one of which may crash permanently.
/// Finds nodes that stop repairing after a long silence, or that take the answer of one peer for that of all.
pub fn separated(draw: &mut Draw, restarts: GroupRestart, faults_end_ms: u64) -> Schedule {
    let separation = draw.case(&SEPARATIONS);
    let random = &mut draw.random;
    let nodes =
        if restarts == GroupRestart::AllButOne { random.weighted(&[(2, 3), (1, 4)]) } else { random.pick(&[2, 3, 4]) };
    let mut all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    all.shuffle(random);
    let any_size = random.random_range(1..nodes);
    let (group, mut others) = all.split_at(match restarts {
        GroupRestart::AllButOne => nodes - 1,
        GroupRestart::OneNode => 1,
        GroupRestart::AtTheEnd | GroupRestart::Never => any_size,
    });
    let origins = random.pick(&[&all[..], others]);
    // Four origins with 70 values each stay just within the contract's 300.
    let values = random.weighted(&[(4, 1), (1, 70)]);
    let one_stays_down = others.len() > 1 && random.random_bool(0.4);
    let from_ms = REPAIR_MS + 100;
    let final_loss_from_ms = faults_end_ms - FINAL_LOSS_MS;
    let (restart_ms, has_final_value) = match restarts {
        GroupRestart::AllButOne | GroupRestart::OneNode => (Some(from_ms), false),
        GroupRestart::AtTheEnd => (Some(final_loss_from_ms), random.random_bool(0.5)),
        GroupRestart::Never => (None, true),
    };

    let mut timeline = Timeline::new(nodes, aim(draw));
    for &origin in origins {
        timeline.at_ms(1).ask_repeatedly(origin, Ask::Next, values, ALL_AT_ONCE);
    }
    if has_final_value {
        timeline.at_ms(final_loss_from_ms + 10).ask(Who::Node(group[0]), Ask::Next);
    }
    if one_stays_down {
        timeline.at_ms(from_ms).crash(others[0]);
        others = &others[1..];
    }
    separation.add_to(&mut timeline, group, others, from_ms, faults_end_ms - from_ms);
    if let Some(restart_ms) = restart_ms {
        for &node in group {
            timeline.at_ms(restart_ms).crash_for(node, RESTART_MS);
        }
    }
    if matches!(restarts, GroupRestart::AtTheEnd | GroupRestart::Never) {
        timeline.at_ms(final_loss_from_ms).lose_messages_for(100, FINAL_LOSS_MS);
    }
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}
