//! Scenarios with random multicasts. Most get their faults from the caller, so that several checks can share them.
//!
//! The terms *wave* and *head start* are defined in `total_order/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{MAX_NODES, MESSAGE_MS};
use super::builder::{Faults, LONG_MS, MulticastBuilder, Schedule, Wave};

/// One or two waves in a small cluster. Finds the basic mistakes, such as delivering on arrival or breaking ties
/// differently at each node.
pub fn waves(draw: &mut Draw, faults: Faults) -> Schedule {
    const CLUSTER_SIZES: [usize; 20] = [3, 3, 4, 3, 4, 5, 3, 3, 4, 3, 4, 2, 3, 3, 4, 3, 4, 5, 3, 3];
    // `released_runs.txt` gives this index to the promises about delivering in time and once. A single node can't
    // disagree on an order, so the promises about order need no such run.
    const RUN_WITH_ONE_NODE: u64 = 18;
    let nodes = if draw.index == RUN_WITH_ONE_NODE { 1 } else { draw.case(&CLUSTER_SIZES) };
    MulticastBuilder::with_nodes(draw, nodes, faults).waves()
}

/// One sender has most multicasts, and those of other senders get in the way. Finds multicasts of one sender that
/// overtake each other when their addressees differ.
pub fn one_sender(draw: &mut Draw, faults: Faults) -> Schedule {
    let nodes = draw.random.random_range(3..=4);
    let mut builder = MulticastBuilder::with_nodes(draw, nodes, faults);
    builder.head_start();
    let sender = builder.any_node();
    let series_length = 8;
    let from_ms = 20;
    builder.series(sender, series_length, from_ms);
    builder.wave(Wave { count: 4, from_ms, for_ms: 60 });
    builder.finish()
}

/// Each two of three nodes share one multicast, so only all three together can disagree. That happens several times.
/// Finds orders on which only pairs of nodes agree.
pub fn rings(draw: &mut Draw, faults: Faults) -> Schedule {
    let mut builder = MulticastBuilder::with_nodes(draw, 3, faults);
    for at_ms in [20, 60, 100, 140] {
        let [a, b, c] = builder.distinct_nodes();
        for pair in [[a, b], [b, c], [c, a]] {
            let sender = builder.random.pick(&pair);
            builder.multicast_at_ms(sender, pair.into(), at_ms);
        }
    }
    let from_ms = 20;
    let for_ms = 120;
    builder.add_faults(from_ms, for_ms);
    builder.finish()
}

/// A few active nodes in a large cluster. Their numbers are equal in the last bits, or in the last digit.
///
/// Often two of them begin with multicasts that differ in nothing but the sender, so only its name can break the tie.
/// Finds nodes that confuse two such numbers, in a tie or in a set of addressees.
pub fn few_of_many(draw: &mut Draw, faults: Faults) -> Schedule {
    let mut builder = MulticastBuilder::with_nodes(draw, MAX_NODES, faults);
    let first = builder.random.random_range(0..4);
    // 16 and 8 leave the low four or three bits equal, and 10 the last digit. `first + 16` is below `MAX_NODES`.
    builder.active = [first, first + 16, first + builder.random.pick(&[8, 10]), first + 1].map(NodeId::new).to_vec();
    if builder.random.random_bool(0.3) {
        return builder.waves();
    }
    let twins = [builder.active[0], builder.active[builder.random.weighted(&[(2, 1), (1, 2)])]];
    builder.shares_values = true;
    for sender in twins {
        builder.multicast_at_ms(sender, twins.into(), 1);
    }
    builder.any_wave_from_ms(40);
    builder.finish()
}

/// [`few_of_many`] without faults. Some runs of a deep check have the slowest network. Finds multicasts that are late
/// or stuck in a large cluster.
pub fn fault_free_few_of_many(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the indices 6, 16, 26, …, and also 69, 89, …, which this selects.
    let is_slowest = draw.index % 20 == 9;
    let schedule = few_of_many(draw, Faults::default());
    if is_slowest { on_the_slowest_network(schedule) } else { schedule }
}

/// The same run, in which every message takes as long as it may without a fault.
pub fn on_the_slowest_network(mut schedule: Schedule) -> Schedule {
    schedule.setup.latency_us = (MESSAGE_MS * 1_000, MESSAGE_MS * 1_000);
    schedule.setup.longer_us.clear();
    schedule
}

/// Nothing happens for a long time between two waves. Finds logical clocks that are reset when a node is idle.
pub fn silence(draw: &mut Draw, faults: Faults) -> Schedule {
    let from_ms = draw.case(&[LONG_MS, 6_000]);
    let mut builder = MulticastBuilder::with_nodes(draw, 3, faults);
    builder.head_start();
    builder.any_wave_from_ms(20);
    builder.any_wave_from_ms(from_ms);
    builder.finish()
}

/// A few small multicasts among many nodes, so most pairs of nodes have nothing to say to each other. They may be far
/// apart in time. The cluster grows by one node from run to run. Finds messages to nodes that take no part in a
/// multicast.
pub fn sparse(draw: &mut Draw, faults: Faults) -> Schedule {
    // `released_runs.txt` gives this scenario every fourth index: 0, 4, 8, … without faults, and 2, 6, 10, … with them.
    let nodes = 4 + draw.index as usize / 4;
    let mut builder = MulticastBuilder { max_addressees: 2, ..MulticastBuilder::with_nodes(draw, nodes, faults) };
    builder.wave(Wave { count: 4, from_ms: 20, for_ms: 30 });
    // Without faults, the first wave's `TALK_MS` is over by then.
    builder.wave(Wave { count: 4, from_ms: 1_500, for_ms: 300 });
    builder.finish()
}

/// [`sparse`] with faults of any kind. Some runs have a long pause. Finds retries that go to nodes that take no part,
/// or never end.
pub fn sparse_with_faults(draw: &mut Draw) -> Schedule {
    // Every second run, because the indices are 2, 6, 10, 14 and so on.
    let has_long_pause = draw.index % 8 == 6;
    let faults = Faults::any(&mut draw.random);
    let pause_ms = if has_long_pause { 6_000 } else { faults.pause_ms };
    sparse(draw, Faults { pause_ms, ..faults })
}
