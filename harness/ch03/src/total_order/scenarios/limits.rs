//! Scenarios with the most nodes or hundreds of multicasts. These runs are too expensive to rely on random faults,
//! which often miss, so there are variants with fixed ones.
//!
//! The term *wave* is defined in `total_order/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Fault, Pick};

use super::super::contract::MAX_NODES;
use super::builder::{FAULT_DELAY_MS, Faults, MEDIUM_PAUSE_MS, MulticastBuilder, NearWave, Schedule, Stream, Wave};
use super::general::on_the_slowest_network;

/// Many active nodes, and two multicasts to all of them. Finds sets of addressees that have room for too few nodes.
pub fn crowd(draw: &mut Draw, faults: Faults) -> Schedule {
    // 9 and 17 nodes are one too many for a set of 8 or 16 bits.
    let nodes = draw.random.weighted(&[(1, 9), (1, 17), (2, MAX_NODES)]);
    let mut builder = MulticastBuilder { max_addressees: nodes, ..MulticastBuilder::with_nodes(draw, nodes, faults) };
    let sender = builder.any_node();
    let all = builder.active.iter().copied().collect();
    builder.multicast_at_ms(sender, all, 25);
    let sender = builder.any_node();
    let all = builder.active.iter().copied().collect();
    builder.multicast_at_ms(sender, all, 25);
    builder.wave(Wave { count: 3, from_ms: 20, for_ms: 15 });
    builder.max_addressees = 3;
    builder.finish()
}

/// Every node of a large cluster multicasts to the same two addressees, a few times and at almost the same moment.
/// Finds tables that remember too few senders.
pub fn many_senders(draw: &mut Draw, faults: Faults) -> Schedule {
    let mut builder = MulticastBuilder { max_addressees: 2, ..MulticastBuilder::with_nodes(draw, MAX_NODES, faults) };
    let addressees = builder.distinct_nodes::<2>();
    for sender in builder.active.clone() {
        for at_ms in [20, 20, 35] {
            builder.multicast_at_ms(sender, addressees.into(), at_ms);
        }
        builder.delay_and_duplicate_nth(sender, addressees[0], 1);
    }
    let from_ms = 20;
    let for_ms = 15;
    builder.add_faults(from_ms, for_ms);
    builder.finish()
}

/// [`many_senders`], with duplicates that are as late as they may be. Finds nodes that recognise the duplicates of only
/// some senders.
pub fn many_senders_twice(draw: &mut Draw) -> Schedule {
    many_senders(draw, Faults { duplicate_ms: FAULT_DELAY_MS, ..Faults::default() })
}

/// One sender has hundreds of multicasts, at once or in a stream, and waves meet the beginning and the end. Faults hit
/// early messages on all its links, so hundreds of others overtake them or queue up behind them. Finds sequence numbers
/// that wrap around, and senders that wait for each multicast before the next.
pub fn hundreds(draw: &mut Draw, faults: Faults) -> Schedule {
    let every_ms = if faults == Faults::default() { draw.case(&[1, 0]) } else { draw.random.pick(&[0, 1]) };
    let mut builder = MulticastBuilder { max_addressees: 2, ..MulticastBuilder::with_nodes(draw, 3, faults) };
    let sender = builder.any_node();
    let addressees = builder.distinct_nodes::<2>();
    // More than a byte can count. With the 20 multicasts of the waves, this reaches the contract's limit of 320.
    builder.stream(sender, addressees.into(), Stream { at_ms: 30, times: 300, every_ms });
    let others = addressees.into_iter().filter(|node| *node != sender);
    for (from, to) in others.flat_map(|node| [(sender, node), (node, sender)]) {
        let first = builder.random.random_range(1..=12);
        builder.delay_and_duplicate_nth(from, to, first);
    }
    if faults.pause_ms > 0 {
        let node = if addressees[0] == sender { addressees[1] } else { addressees[0] };
        let span = builder.span(NearWave { from_ms: 25, within_ms: 0, for_ms: faults.pause_ms });
        builder.entries.push(Fault::Pause { node, span }.into());
        // The waves below must not add pauses of their own.
        builder.faults.pause_ms = 0;
    }
    builder.wave(Wave { count: 5, from_ms: 20, for_ms: 30 });
    // This wave is under way when the stream passes its 256th multicast.
    builder.wave(Wave { count: 12, from_ms: 30 + 235 * every_ms, for_ms: 65 * every_ms + 20 });
    builder.finish()
}

/// [`hundreds`], with duplicates that are as late as they may be. Finds nodes that recognise only duplicates of recent
/// multicasts.
pub fn hundreds_twice(draw: &mut Draw) -> Schedule {
    hundreds(draw, Faults { duplicate_ms: FAULT_DELAY_MS, ..Faults::default() })
}

/// [`hundreds`], with messages that are as late as they may be. Finds nodes that mishandle a message that hundreds of
/// others have overtaken.
pub fn hundreds_late(draw: &mut Draw) -> Schedule {
    hundreds(draw, Faults { delay_ms: FAULT_DELAY_MS, ..Faults::default() })
}

/// [`hundreds`], with a paused addressee. Finds queues that are drained only in part when it resumes.
pub fn hundreds_paused(draw: &mut Draw) -> Schedule {
    hundreds(draw, Faults { pause_ms: MEDIUM_PAUSE_MS, ..Faults::default() })
}

/// [`hundreds`] without faults. The network is the slowest. Finds senders that wait for each multicast before the next.
pub fn fault_free_hundreds(draw: &mut Draw) -> Schedule {
    on_the_slowest_network(hundreds(draw, Faults::default()))
}
