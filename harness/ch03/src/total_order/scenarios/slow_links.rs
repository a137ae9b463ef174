//! Scenarios in which a link becomes slow in the middle of a multicast. They find nodes that give a later multicast a
//! lower timestamp than an earlier one, which is still undecided at one of its addressees.
//!
//! The terms *head start* and *ahead* are defined in `total_order/mod.rs`.

use std::collections::BTreeSet;

use harness::NodeId;
use harness::exercise::Draw;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Fault, Pick, Span};

use super::super::contract::MAX_NODES;
use super::builder::{FAULT_DELAY_MS, Faults, LONG_MS, MulticastBuilder, Schedule, Stream};

/// The time of the multicast that gets stuck.
const FIRST_MS: u64 = 50;

// The link is slow just after the sender's first messages, so that only the later rounds of the protocol are delayed.
const SLOW_FROM_MS: u64 = FIRST_MS + 1;
/// Late enough to delay what the sender sends after one round trip, which takes at most 20 ms.
const SLOW_UNTIL_MS: u64 = FIRST_MS + 35;

#[derive(PartialEq)]
enum Allowed {
    OnlyDelays,
    AllFaults,
}

/// A link becomes slow in the middle of a multicast. So one addressee, `quick`, delivers it, while another, `slow`,
/// still waits. Then both get a second multicast, which must not overtake the first.
///
/// One addressee of the first is far ahead. Duplicates from an earlier multicast may arrive between the two, and
/// `quick` may be the last to answer for the second, even after a long pause. Finds nodes that propose a timestamp
/// below one that they have delivered.
pub fn straggler(draw: &mut Draw) -> Schedule {
    slow_in_the_middle(draw, Allowed::AllFaults)
}

/// As [`straggler`], with delays as the only faults. Finds the same mistake in nodes that do not handle duplicates yet.
pub fn slow_link(draw: &mut Draw) -> Schedule {
    slow_in_the_middle(draw, Allowed::OnlyDelays)
}

fn slow_in_the_middle(draw: &mut Draw, allowed: Allowed) -> Schedule {
    let has_all_faults = allowed == Allowed::AllFaults;
    // The two expensive cases are rare. `released_runs.txt` gives `straggler` the indices 3, 10 and 15 of every 20, so
    // they are one run in nine and one in six.
    let fills_a_byte = draw.index % 60 == 43;
    let is_largest = draw.index % 40 == 10;
    let nodes = if is_largest { MAX_NODES } else { draw.random.random_range(3..=4) };
    // With the multicast before them and the one after them, 253 fill a counter of 8 bits.
    let head_start = if fills_a_byte { 253 } else { draw.random.pick(&[3, 12, 40]) };
    let duplicate_ms = if has_all_faults { draw.random.pick(&[0, 120]) } else { 0 };
    let mut builder = MulticastBuilder {
        max_addressees: 2,
        ..MulticastBuilder::with_nodes(draw, nodes, Faults { duplicate_ms, ..Faults::default() })
    };
    let all: BTreeSet<NodeId> = builder.active.iter().copied().collect();
    builder.active.shuffle(builder.random);
    if is_largest {
        // The node with the highest number becomes `quick`.
        builder.active.sort_by_key(|node| node.index() != nodes - 1);
    }
    let quick = builder.active[0];
    let slow = builder.active[1];
    let third = builder.active[2];
    let ahead = if is_largest { quick } else { builder.random.weighted(&[(1, quick), (2, third)]) };

    if duplicate_ms > 0 {
        builder.multicast_at_ms(third, [quick, slow, third].into(), 1);
        builder.delay_and_duplicate_nth(third, quick, 1);
    }
    builder.stream(ahead, [ahead].into(), Stream { at_ms: 35, times: head_start, every_ms: 0 });

    // The first multicast gets stuck on its way to `slow`.
    let from = builder.random.weighted(&[(1, quick), (2, third)]);
    builder.multicast_at_ms(from, [quick, slow, ahead].into(), FIRST_MS);
    let span = Span::new(SLOW_FROM_MS + builder.random.weighted(&[(2, 0), (1, 5)]), SLOW_UNTIL_MS);
    // A duplicate on this link has both delays, and must still arrive within the contract's limit.
    builder.entries.push(Fault::SlowLink { from, to: slow, by_ms: FAULT_DELAY_MS - duplicate_ms, span }.into());

    // The second multicast, for which `quick` may answer late.
    let sender = builder.any_node();
    let at_ms = builder.random.pick(&[90, 160, 400]);
    builder.multicast_at_ms(sender, if is_largest { all } else { [quick, slow].into() }, at_ms);
    if has_all_faults && sender != quick && !is_largest && builder.random.random_bool(0.4) {
        builder.pause_and_extend_run(quick, at_ms, LONG_MS);
    } else if sender != quick && (is_largest || builder.random.random_bool(0.5)) {
        let span = Span::new(at_ms, at_ms + 20);
        builder.entries.push(Fault::SlowLink { from: quick, to: sender, by_ms: 40, span }.into());
    }
    let series_length = 4;
    builder.series(slow, series_length, at_ms + 25);
    builder.finish()
}

/// A link becomes slow in the middle of a multicast that has an addressee far ahead. The sender's next multicast comes
/// up to half a second later and leaves that addressee out. Finds senders that let it overtake the first.
pub fn follow_up(draw: &mut Draw) -> Schedule {
    // Just after the link has recovered, or shortly before its delayed messages arrive at about 550 ms.
    let at_ms = draw.case(&[90, 490]);
    let mut builder = MulticastBuilder::with_nodes(draw, 4, Faults::default());
    let [sender, slow, ahead, other] = builder.distinct_nodes();
    builder.stream(ahead, [ahead].into(), Stream { at_ms: 1, times: 12, every_ms: 0 });
    builder.multicast_at_ms(sender, [slow, ahead].into(), FIRST_MS);
    builder.entries.push(
        Fault::SlowLink { from: sender, to: slow, by_ms: FAULT_DELAY_MS, span: Span::new(SLOW_FROM_MS, SLOW_UNTIL_MS) }
            .into(),
    );
    if builder.random.random_bool(0.5) {
        builder.multicast_at_ms(sender, [other].into(), at_ms - 5);
    }
    let second = builder.random.pick(&[slow, other]);
    builder.multicast_at_ms(sender, [slow, second].into(), at_ms);
    builder.finish()
}

/// Links become slow in the middle of two multicasts. So `quick` finishes the one with an addressee far ahead before
/// the other, while `slow` still waits for it. Then both get a third multicast. Finds logical clocks that a low
/// timestamp sets back.
pub fn two_slow_links(draw: &mut Draw) -> Schedule {
    let mut builder = MulticastBuilder::with_nodes(draw, 4, Faults::default());
    let [quick, slow, ahead, other] = builder.distinct_nodes();
    builder.stream(ahead, [ahead].into(), Stream { at_ms: 1, times: 12, every_ms: 0 });
    builder.multicast_at_ms(other, [quick].into(), FIRST_MS);
    builder.multicast_at_ms(ahead, [quick, slow, ahead].into(), FIRST_MS);
    // The short delay is over before the third multicast at 200 ms, and the long one is not.
    for (from, to, by_ms) in [(other, quick, 60), (ahead, slow, FAULT_DELAY_MS)] {
        builder.entries.push(Fault::SlowLink { from, to, by_ms, span: Span::new(SLOW_FROM_MS, SLOW_UNTIL_MS) }.into());
    }
    builder.multicast_at_ms(slow, [quick, slow].into(), 200);
    builder.finish()
}
