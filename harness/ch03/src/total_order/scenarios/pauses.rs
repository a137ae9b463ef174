//! Scenarios in which a node is paused, often for longer than any timeout.
//!
//! The terms *wave*, *head start* and *ahead* are defined in `total_order/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::at;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Fault, Pick, Span};

use super::super::contract::{APART_MS, MAX_NODES};
use super::builder::{
    FAULT_DELAY_MS, Faults, HOUR_MS, LONG_MS, MEDIUM_PAUSE_MS, MulticastBuilder, NearWave, Schedule, Stream, Wave,
    YEAR_MS,
};

/// A node is paused in the middle of a wave, for longer than any timeout. The others go on multicasting. Finds senders
/// that stop waiting for an addressee.
pub fn long_pause(draw: &mut Draw, faults: Faults) -> Schedule {
    let for_ms = draw.case(&[LONG_MS, 2_500, 11_000]);
    let mut builder = MulticastBuilder {
        max_addressees: 3,
        ..MulticastBuilder::with_nodes(draw, 3, Faults { pause_ms: 0, ..faults })
    };
    builder.head_start();
    builder.wave(Wave { count: 8, from_ms: 20, for_ms: 30 });
    let node = builder.any_node();
    let span = builder.span(NearWave { from_ms: 30, within_ms: 10, for_ms });
    builder.entries.push(Fault::Pause { node, span }.into());
    // This wave ends just after the node has resumed.
    builder.wave(Wave { count: 4, from_ms: span.until_ms - 300, for_ms: 320 });
    builder.finish()
}

/// Three multicasts form a ring around a pause, and their addressees have different head starts.
///
/// The first waits for the paused node. The second waits behind it at one addressee, while `quick` delivers it. The
/// third comes much later, and must still be ordered after what `quick` has delivered. Finds nodes that reset their
/// logical clock when they are idle.
pub fn slow_ring(draw: &mut Draw) -> Schedule {
    let for_ms = draw.case(&[LONG_MS, MEDIUM_PAUSE_MS]);
    let mut builder = MulticastBuilder::with_nodes(draw, 5, Faults::default());
    let [quick, waiting, paused, early, late] = builder.distinct_nodes();
    // The counts only have to put `quick` well ahead of `waiting`, and that ahead of the others.
    builder.stream(quick, [quick].into(), Stream { at_ms: 1, times: 12, every_ms: 0 });
    builder.stream(waiting, [waiting].into(), Stream { at_ms: 1, times: 5, every_ms: 0 });
    let pause_from_ms = 30;
    let until_ms = builder.pause_and_extend_run(paused, pause_from_ms, for_ms);
    builder.multicast_at_ms(waiting, [waiting, paused].into(), 40);
    let sender = builder.random.pick(&[quick, early]);
    builder.multicast_at_ms(sender, [quick, waiting].into(), 60);
    builder.multicast_at_ms(late, [quick, paused].into(), until_ms - 50);
    builder.finish()
}

/// Hundreds of multicasts pile up behind one whose sender is paused, and nothing follows when it resumes. In a long
/// pause, dozens of multicasts also wait for the paused node itself. Finds queues that are drained only in part, and
/// retries without a backoff.
pub fn backlog(draw: &mut Draw, for_ms: u64) -> Schedule {
    let mut builder =
        MulticastBuilder { ends_quietly: true, ..MulticastBuilder::with_nodes(draw, 4, Faults::default()) };
    let [paused, waiting, busy, other] = builder.distinct_nodes();
    let first_ms = 20;
    builder.multicast_at_ms(paused, [waiting].into(), first_ms);
    builder.pause_and_extend_run(paused, first_ms + 1, for_ms);
    let for_paused = if for_ms == LONG_MS { 40 } else { 0 };
    // With the first multicast and the three that `finish` adds, 310 stay within the contract's limit of 320.
    builder.stream(busy, [waiting].into(), Stream { at_ms: 40, times: 310 - for_paused, every_ms: 0 });
    for at_ms in 50..50 + for_paused {
        builder.multicast_at_ms(other, [paused].into(), at_ms);
    }
    builder.finish()
}

/// A wave is delivered, and its duplicates are late. Before they are handled, much time seems to pass: one node is
/// paused, and the wall clocks of the others jump. A second wave gives the nodes a reason to clean up. Finds nodes that
/// forget a multicast after some time, and take its duplicate for a new one.
pub fn late_duplicates(draw: &mut Draw) -> Schedule {
    let mut builder = MulticastBuilder::with_nodes(draw, 3, Faults::default());
    let nodes @ [paused, forward, either] = builder.distinct_nodes();
    builder.wave(Wave { count: 8, from_ms: 20, for_ms: 10 });
    builder.faults.duplicate_ms = FAULT_DELAY_MS;
    for from in nodes {
        nodes.into_iter().filter(|to| *to != from).for_each(|to| builder.delay_and_duplicate_nth(from, to, 1));
    }
    builder.faults.duplicate_ms = 0;
    // The wave ends at 30 ms, and takes at most 100 ms to deliver. Most duplicates are still on their way then.
    let after_wave_ms = 140;
    builder.pause_and_extend_run(paused, after_wave_ms, LONG_MS);
    for (node, by_ms) in [(forward, YEAR_MS), (either, builder.random.pick(&[YEAR_MS, -HOUR_MS]))] {
        builder.entries.push(at(after_wave_ms).jump_clock(node, by_ms));
    }
    builder.multicast_at_ms(forward, [forward, either].into(), 150);
    builder.wave(Wave { count: 4, from_ms: 200, for_ms: 200 });
    builder.finish()
}

/// All nodes multicast together. Then they form two groups, and nodes of one group are paused. Finds designs in which
/// the other group waits too, such as a central sequencer.
pub fn separate_groups(draw: &mut Draw) -> Schedule {
    let is_largest = draw.index % 10 == 9;
    // The other runs have three to six nodes, and the size changes after every three runs.
    let nodes = if is_largest { MAX_NODES } else { 3 + draw.index as usize / 3 % 4 };
    let always_paused = draw.index as usize % nodes;
    let mut builder = MulticastBuilder::with_nodes(draw, nodes, Faults::default());
    builder.wave(Wave { count: 6, from_ms: 20, for_ms: 0 });
    let mut paused_group: Vec<NodeId> =
        (always_paused..always_paused + nodes).map(|node| NodeId::new(node % nodes)).collect();
    paused_group[1..].shuffle(builder.random);
    let running_group = paused_group.split_off(builder.random.random_range(1..=nodes - 2));
    // The earliest pause for which the common wave at 20 ms is no excuse, by the fine print "Other groups".
    let span = Span::new(20 + APART_MS, builder.random.pick(&[1_000, 3_000]));
    for (index, node) in paused_group.iter().enumerate() {
        if index == 0 || builder.random.random_bool(0.7) {
            builder.entries.push(Fault::Pause { node: *node, span }.into());
        }
    }
    for (group, count) in [(paused_group, 3), (running_group, 6)] {
        builder.active = group;
        builder.wave(Wave { count, from_ms: span.from_ms - 10, for_ms: 40 });
        builder.wave(Wave { count, from_ms: span.until_ms - 400, for_ms: 200 });
    }
    builder.busy_ms = span.until_ms;
    builder.finish()
}
