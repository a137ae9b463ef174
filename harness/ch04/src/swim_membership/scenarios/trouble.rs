//! Scenarios with faults of all kinds, which then end. [`SETTLE_MS`] later, all lists of members must be right.
//!
//! A [`Group`] builds the schedule, and a [`Churn`] describes a random series of stops.
//!
//! The terms *stop* and *contact* are defined in `swim_membership/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::at;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, When};

use super::super::contract::*;
use super::super::world::FORMED_MS;
use super::churn::Churn;
use super::group::{EARLY_MS, Group, SOME_LATECOMERS, Schedule, latest_ms};

/// When the faults of a run are over, in milliseconds. There may be time for a window of messages after the lists
/// settle.
fn end_of_faults_ms(draw: &mut Draw) -> u64 {
    draw.random.pick(&[latest_ms(SETTLE_MS + WINDOW_MS), latest_ms(SETTLE_MS)]) - 1
}

/// A group is partitioned for long, and loses nodes meanwhile. This finds two sides that never merge again, because
/// they retry only their contacts or only some removed nodes.
pub fn long_partition(draw: &mut Draw) -> Schedule {
    let until_ms = end_of_faults_ms(draw);
    let mut group = Group::of_any_size(draw);
    let churn = Churn { is_steady: false, ..group.any_churn(until_ms) };
    partition_without_contacts(&mut group, churn);
    group.heal_and_end_after(SETTLE_MS + WINDOW_MS)
}

/// Any churn, outages and some `more` faults that are over at the given time, and then none.
fn trouble(draw: &mut Draw, more: fn(&mut Group<'_>, u64)) -> Schedule {
    let until_ms = end_of_faults_ms(draw);
    let mut group = Group::with_latecomers(draw, SOME_LATECOMERS);
    let churn = Churn { is_steady: false, ..group.any_churn(until_ms) };
    group.churn(churn);
    for _ in 0..group.random.random_range(0..3) {
        outage(&mut group, until_ms);
    }
    more(&mut group, until_ms);
    group.heal_and_end_after(SETTLE_MS + WINDOW_MS)
}

/// Faults of all kinds, with late messages. This finds old rumours that win over newer ones.
pub fn with_delays(draw: &mut Draw) -> Schedule {
    trouble(draw, late_messages)
}

/// Faults of all kinds, with crashes in the middle of handlers. This finds a boot that can't cope with a torn record.
pub fn with_crashes_in_handlers(draw: &mut Draw) -> Schedule {
    trouble(draw, crashes_in_handlers)
}

/// Some nodes are silent for long, once or several times, and return each time. Then one of them may stop permanently.
/// This finds nodes that ban an unreliable member, or raise its timeout without a limit.
pub fn relapses(draw: &mut Draw) -> Schedule {
    let times = draw.case(&[1, 3, 2, 4, 1, 3]);
    let mut group = Group::of_any_size(draw);
    let until_ms = latest_ms(SETTLE_MS) - 1;
    let side = some_nodes(&mut group);
    let are_pauses = group.random.random_bool(0.5);
    for span in group.long_periods(times, until_ms) {
        if are_pauses {
            side.iter().for_each(|&node| group.fault(Fault::Pause { node, span }, span.until_ms));
        } else {
            group.fault(Fault::Partition { side: side.clone(), span }, span.until_ms);
        }
    }
    // A stop tests that the node is still removed in time. After many absences it mostly stays, to test that it is
    // listed again.
    if times <= 2 || group.random.random_bool(0.2) {
        let node = group.random.pick(&side);
        let churn = group.any_churn(until_ms);
        group.stop(node, until_ms, Churn { leave_probability: 0.1, restart_probability: 0.0, ..churn });
    }
    group.heal_and_end_after(SETTLE_MS + WINDOW_MS)
}

/// A partition outlasts every timeout, and the first nodes stop permanently, so often no contact leads across it.
fn partition_without_contacts(group: &mut Group<'_>, churn: Churn) {
    let nodes = group.nodes.clone();
    let from_ms = group.random.pick(&[EARLY_MS, FORMED_MS]);
    // Each side keeps at least one node.
    let max_stops = nodes.len() - 2;
    // One node stops, if the group can spare one. Twice as often, all stop that may.
    let stops = group.random.weighted(&[(1, max_stops.min(1)), (2, max_stops)]);
    let (gone, rest) = nodes.split_at(stops);
    let mut side = rest[..group.random.random_range(1..rest.len())].to_vec();
    side.sort_unstable();
    group.fault(at(from_ms).partition_for(&side, churn.until_ms - from_ms), churn.until_ms);
    for node in gone {
        let at_ms = group.random_time_ms(from_ms, churn.until_ms - CRASH_MS);
        group.stop(*node, at_ms, Churn { restart_probability: 0.0, has_long_absence: false, ..churn });
    }
}

/// Some nodes, in their order: at least one, and not all.
fn some_nodes(group: &mut Group<'_>) -> Vec<NodeId> {
    let mut nodes = group.nodes.clone();
    nodes.shuffle(group.random);
    nodes.truncate(group.random.pick(&[1, nodes.len() / 2, nodes.len() - 1]));
    nodes.sort_unstable();
    nodes
}

#[derive(Clone, Copy)]
enum Outage {
    Partition,
    OneWayPartition,
    Loss,
    Duplication,
    FlappingLinks,
    Pauses,
}

/// Messages are lost or duplicated, or nodes are paused, for a period that ends by this time.
pub(super) fn outage(group: &mut Group<'_>, until_ms: u64) {
    use Outage::*;
    let span = group.any_span(0, until_ms);
    let side = some_nodes(group);
    let others: Vec<NodeId> = group.nodes.iter().copied().filter(|node| !side.contains(node)).collect();
    let faults = match group.random.pick(&[Partition, OneWayPartition, Loss, Duplication, FlappingLinks, Pauses]) {
        Partition => vec![Fault::Partition { side, span }],
        OneWayPartition => vec![Fault::OneWay { from: side, to: others, span }],
        Loss => vec![Fault::Lossy { percent: group.random.pick(&[40, 80, 100]), span }],
        Duplication => vec![Fault::Duplicating { percent: 50, span }],
        // Nodes are suspected or removed again and again.
        FlappingLinks => {
            let a = side[0];
            let period_ms = group.random.pick(&[600, 2_000, 6_000]);
            let rest = group.nodes.iter().filter(|b| **b != a);
            rest.map(|b| Fault::Flapping { a, b: *b, period_ms, span }).collect()
        }
        Pauses => side.into_iter().map(|node| Fault::Pause { node, span }).collect(),
    };
    faults.into_iter().for_each(|fault| group.fault(fault, span.until_ms));
}

/// Messages are delayed, all of them or those of some nodes. They have all arrived by this time.
fn late_messages(group: &mut Group<'_>, until_ms: u64) {
    /// A message has its usual latency too, and its duplicate may take twice that on top.
    const LATENCIES_MS: u64 = 3 * MESSAGE_MS;
    let by_ms = group.random.weighted(&[(1, 300), (1, JOIN_MS), (2, LATE_MS - LATENCIES_MS)]);
    let max_ms = by_ms + LATENCIES_MS;
    let span = group.any_span(0, until_ms - max_ms);
    let over_ms = span.until_ms + max_ms;
    let is_on_all_links = group.random.random_bool(0.3);
    if is_on_all_links {
        return group.fault(Fault::Jittery { up_to_ms: by_ms, span }, over_ms);
    }
    let receivers = if group.random.random_bool(0.5) { group.nodes.clone() } else { some_nodes(group) };
    for from in some_nodes(group) {
        for &to in receivers.iter().filter(|to| **to != from) {
            group.fault(Fault::SlowLink { from, to, by_ms, span }, over_ms);
        }
    }
}

/// Each node that has a restart to spare may crash in the middle of a handler, before this time.
fn crashes_in_handlers(group: &mut Group<'_>, until_ms: u64) {
    for node in group.nodes.clone() {
        let when = point_in_a_handler(group, until_ms);
        // The part of the unsynced writes that survives. Mostly that is one torn record.
        let keep = group.random.weighted(&[
            (3, Keep::FirstThenTorn(0)),
            (1, Keep::FirstThenTorn(1)),
            (1, Keep::First(1)),
            (1, Keep::Nothing),
        ]);
        if group.restarts[node.index()] < MAX_RESTARTS {
            let back_after_ms = Some(group.random_gap_ms().clamp(1, AWAY_MS));
            group.fault(at(0).keeping(keep).crash_when(node, when, back_after_ms), FORMED_MS);
        }
    }
}

/// A point between two effects of a handler, most often at one of the node's first syncs.
fn point_in_a_handler(group: &mut Group<'_>, until_ms: u64) -> When {
    const BEFORE_LEFT_PROBABILITY: f64 = 0.2;
    let nth = group.random.weighted(&[(2, 1), (2, 2), (1, 3)]);
    let nth_message = group.random.random_range(1..200);
    let from_ms = group.random_time_ms(0, until_ms);
    let when = group.random.weighted(&[
        (3, When::BeforeSync(nth)),
        (1, When::AfterSync(nth)),
        (1, When::Unsynced(nth)),
        (1, When::Halfway(from_ms)),
        (1, When::BeforeSend(nth_message)),
    ]);
    if group.random.random_bool(BEFORE_LEFT_PROBABILITY) { When::BeforeOutput(1) } else { when }
}
