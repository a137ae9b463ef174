//! Scenarios in which nodes crash and restart. `When::Halfway` crashes a node between the writes of one step, and
//! `Keep` says which unsynced writes survive.
//!
//! `Ask::Next` and `Ask::Plus` hand in a new value. Every node must have every value `REPAIR_MS` after the last fault,
//! which a final read checks.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::processes::variety::FORWARD_MS;
use harness::simulation::{at, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::super::contract::{Aim, LATE_MS, MAX_CRASHES, MAX_NODES, MAX_VALUES, REPAIR_MS};
use super::super::world::Ask;
use super::parts::{ALL_AT_ONCE, RESTART_MS, Schedule, Timeline, aim, end_with_reads};

/// So many values that a node is likely to compact its log.
pub const MANY_VALUES: u64 = 80;

/// The number of values that the node of [`alone`] is handed before the partition.
const EARLY_VALUES: u64 = 3;

/// The most values that it can be handed during the partition.
pub const MAX_NEW_VALUES: u64 = MAX_VALUES - EARLY_VALUES;

/// One of two nodes has run for a long time and is partitioned. It was handed a few values earlier, and is handed
/// `values` more now. Then it crashes, and is back for `quiet_period_ms`.
///
/// With many values it also crashes at many syncs, and some of the writes before the sync survive. A node that compacts
/// its disk does so occasionally, in several writes, and a crash may come between any two. With hundreds of values it
/// crashes only there, so that its log gets long. Finds values that are delivered before they are durable, or lost in a
/// compaction.
pub fn alone(draw: &mut Draw, values: u64, quiet_period_ms: u64) -> Schedule {
    let node = draw.case(&[n(1), n(2)]);
    let every_ms = 20;
    // Far enough below `MAX_CRASHES` that the random number of crashes stays within it.
    let expected_crashes = 40;
    // Long after the early values are due, so the nodes have become idle.
    let from_ms = draw.random.random_range(11_000..13_000);
    let crash_ms = from_ms + every_ms * values + draw.random.random_range(0..every_ms);
    let back_after_ms = draw.random.random_range(1..500);
    let faults_end_ms = crash_ms + back_after_ms;
    let mut timeline = Timeline::new(2, aim(draw));
    timeline.at_ms(1_000).ask_repeatedly(node, Ask::Next, EARLY_VALUES, every_ms);
    timeline.at_ms(from_ms).ask_repeatedly(node, Ask::Next, values, every_ms);
    timeline.at_ms(from_ms).isolate_for(node, faults_end_ms - from_ms);
    timeline.at_ms(crash_ms).crash_for(node, back_after_ms);
    for nth in 2..values {
        let intact_writes = draw.random.random_range(0..=2);
        let (when, keep) = if values > MANY_VALUES {
            (When::Halfway(from_ms + every_ms * nth), Keep::First(1))
        } else {
            let keep = draw.random.pick(&[Keep::First(intact_writes), Keep::FirstThenTorn(intact_writes)]);
            (When::BeforeSync(nth as u32), keep)
        };
        if draw.random.random_ratio(expected_crashes, values.max(MANY_VALUES) as u32) {
            timeline.at_ms(0).keeping(keep).crash_when(node, when, Some(RESTART_MS));
        }
    }
    end_with_reads(timeline, faults_end_ms, quiet_period_ms)
}

/// The crashes of [`alone`] without the partition: the other node hears what is sent before a sync. Finds sequence
/// numbers that are used again after a crash.
pub fn overheard(draw: &mut Draw) -> Schedule {
    let mut schedule = alone(draw, MANY_VALUES, REPAIR_MS);
    schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Partition { .. })));
    schedule
}

/// The crashes of [`overheard`], and many read requests meanwhile. The restarted node has the same values as before,
/// and the others have heard of them. Finds values that are delivered twice, or left out of a read.
pub fn read_while_crashing(draw: &mut Draw) -> Schedule {
    let mut schedule = overheard(draw);
    // The reads cover 11,000 to 14,600 ms, the time in which `alone` may hand in its new values.
    schedule.entries.push(at(11_000).ask_repeatedly(n(1), Ask::Read, 180, 20));
    schedule
}

/// The cluster of a [`comeback`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Cluster {
    /// Two to five nodes, with a random combination of faults.
    Small,
    /// Two nodes, so no third one can help. The combinations of faults take turns.
    Pair,
}

/// A node crashes up to three times, each time after the nodes had time to agree on who has what. Its wall clock jumps.
///
/// Around the last crash, its links to some nodes fail. Messages in one direction that were sent before the crash may
/// arrive long after it. Messages in the other direction are lost after it, or the other nodes are paused or down.
/// Finds nodes that trust an acknowledgement from before a crash.
pub fn comeback(draw: &mut Draw, cluster: Cluster) -> Schedule {
    let case = ComebackCase::of(draw, cluster);
    let is_pair = cluster == Cluster::Pair;
    let random = &mut draw.random;
    let nodes = if is_pair { 2 } else { random.weighted(&[(1, 2), (2, 3), (1, 5)]) };
    let mut all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    all.shuffle(random);
    let node = all[0];
    let affected_peers = &all[1..=random.weighted(&[(2, 1), (1, nodes - 1)])];
    let crashes = if is_pair { case.crashes_in_a_pair } else { random.weighted(&[(1, 1), (2, 2), (1, 3)]) };
    let lifetime_ms = REPAIR_MS + random.random_range(0..1_000);

    let origins = if case.has_own_values { &all[..] } else { &all[1..] };
    let mut timeline = Timeline::new(nodes, Aim::Fast);
    values_after_each_boot(&mut timeline, random, origins, crashes, lifetime_ms);
    for at_ms in (1..=crashes).map(|nth| nth * lifetime_ms) {
        timeline.at_ms(at_ms).jump_clock(node, random.weighted(&[(2, -60_000), (1, FORWARD_MS)]));
        timeline.at_ms(at_ms).crash_for(node, random.pick(&[1, 100]));
    }

    let last_crash_ms = crashes * lifetime_ms;
    let outage_ms = lifetime_ms + LATE_MS;
    let slow = case.delayed.within(Span::new(last_crash_ms - lifetime_ms, last_crash_ms));
    // Longer than an incarnation, so each delayed message arrives after the last crash, and before the outage ends.
    let by_ms = lifetime_ms + LATE_MS / 2;
    for &peer in affected_peers {
        let (from, to) = if case.delays_outgoing { (node, peer) } else { (peer, node) };
        if is_pair || random.random_bool(0.8) {
            timeline.at_ms(slow.from_ms).delay_link_for(from, to, by_ms, slow.until_ms - slow.from_ms);
        }
        let any_outage = random.weighted(&[(1, Outage::PeerPaused), (1, Outage::PeerDown), (6, Outage::RepliesLost)]);
        let outage = if is_pair { Outage::RepliesLost } else { any_outage };
        match outage {
            Outage::PeerPaused => timeline.at_ms(last_crash_ms).pause_for(peer, outage_ms),
            Outage::PeerDown => timeline.at_ms(last_crash_ms).crash_for(peer, by_ms),
            Outage::RepliesLost => timeline.at_ms(last_crash_ms).block_for(&[to], &[from], outage_ms),
        }
    }
    let mut schedule = end_with_reads(timeline, last_crash_ms + outage_ms, REPAIR_MS);
    // A random aim replaces the one above. One that alternated would meet only half of the cases.
    schedule.setup.extra = random.pick(&[Aim::Fast, Aim::Frugal]);
    schedule
}

/// What fails between the node of a [`comeback`] and a peer after the last crash.
#[derive(Clone, Copy)]
enum Outage {
    PeerPaused,
    PeerDown,
    RepliesLost,
}

/// Each origin is handed a value at the start, and rarely one after a later boot: a new value can hide that an older
/// one is not sent again.
fn values_after_each_boot(
    timeline: &mut Timeline,
    random: &mut Random,
    origins: &[NodeId],
    crashes: u64,
    lifetime_ms: u64,
) {
    let mut value = 0;
    for incarnation in 0..=crashes {
        for &node in origins {
            if incarnation == 0 || random.random_bool(0.1) {
                timeline.at_ms(incarnation * lifetime_ms + 200).ask(node, Ask::Broadcast(value));
                value += 1;
            }
        }
    }
}

/// The parameters of a [`comeback`] that follow from the index of the run.
struct ComebackCase {
    /// Whether the delayed messages are from the crashing node, or to it.
    delays_outgoing: bool,
    crashes_in_a_pair: u64,
    /// A node without values of its own has nothing to send that would tell the others of its restart.
    has_own_values: bool,
    delayed: Delayed,
}

impl ComebackCase {
    fn of(draw: &Draw, cluster: Cluster) -> Self {
        use Delayed::*;
        let mut cases = draw.cases();
        let delays_outgoing = cases.next(&[true, false]);
        let (crashes_in_a_pair, delayed_in_a_small_cluster) = cases.next(&[(1, AfterFirstSecond), (2, FirstSecond)]);
        let has_own_values = cases.next(&[true, false]);
        let delayed = match cluster {
            Cluster::Pair => cases.next(&[AfterFirstSecond, FirstSecond, BeforeAnyValue]),
            Cluster::Small => delayed_in_a_small_cluster,
        };
        ComebackCase { delays_outgoing, crashes_in_a_pair, has_own_values, delayed }
    }
}

/// The part of an incarnation whose messages arrive late.
#[derive(Clone, Copy)]
enum Delayed {
    AfterFirstSecond,
    FirstSecond,
    BeforeAnyValue,
}

impl Delayed {
    fn within(self, incarnation: Span) -> Span {
        let boot_ms = incarnation.from_ms;
        match self {
            Delayed::AfterFirstSecond => Span::new(boot_ms + 1_000, incarnation.until_ms),
            Delayed::FirstSecond => Span::new(boot_ms, boot_ms + 1_000),
            // Values are handed in 200 ms after the start of an incarnation.
            Delayed::BeforeAnyValue => Span::new(boot_ms, boot_ms + 150),
        }
    }
}

/// In a large cluster, a node is handed a value while all messages are lost. Then it crashes, along with the last node
/// or with all nodes. The others have long had an earlier value. In every second run, one node stays down. Finds
/// origins that do not resend their values after a restart.
pub fn stranded(draw: &mut Draw, quiet_period_ms: u64) -> Schedule {
    let mut cases = draw.cases();
    let one_stays_down = cases.next(&[false, true]);
    let is_largest = cases.next(&[true, false]);
    let nodes = if is_largest { MAX_NODES } else { draw.random.pick(&[9, 13, 18]) };
    let origin = draw.random.pick(&[1, nodes / 2, nodes - 2]);
    let dead = one_stays_down.then(|| draw.random.pick(&[0, 2]));
    let loss_ms = 500;
    let crash_ms = REPAIR_MS + 100;
    let mut timeline = Timeline::new(nodes, aim(draw));
    timeline.at_ms(1).ask(NodeId::new(nodes - 3), Ask::Broadcast(0));
    timeline.at_ms(REPAIR_MS + 1).ask(NodeId::new(origin), Ask::Broadcast(1));
    timeline.at_ms(REPAIR_MS).lose_messages_for(100, loss_ms);
    // Only the runs that count idle messages have a quiet period longer than `REPAIR_MS`.
    let all_crash = (!is_largest && !one_stays_down) || quiet_period_ms > REPAIR_MS;
    for index in 0..nodes {
        if Some(index) == dead {
            timeline.at_ms(crash_ms).crash(NodeId::new(index));
        } else if all_crash || index == origin || index == nodes - 1 {
            timeline.at_ms(crash_ms).crash_for(NodeId::new(index), RESTART_MS);
        }
    }
    end_with_reads(timeline, REPAIR_MS + loss_ms, quiet_period_ms)
}

/// A node crashes while it stores the values of another node, and again when that node has long stopped sending them.
///
/// Its first writes are torn. Or its log is filled almost to a round size, and then grows by single values. Their few
/// writes let a crash fall between any two steps of a compaction. Finds nodes that lose acknowledged values behind a
/// torn record, or in an interrupted compaction.
pub fn listener(draw: &mut Draw) -> Schedule {
    /// A log that is too short to be compacted. Runs with this size tear the first writes instead.
    const SHORT_LOG: u64 = 4;
    const SINGLE_VALUES_MS: [u64; 2] = [REPAIR_MS, 8_000];
    let mut cases = draw.cases();
    let intact_writes = cases.next(&[0, 1]);
    let log_size = cases.next(&[64, 100, SHORT_LOG, 128, 200, 256, SHORT_LOG]);

    let [origin, node] = draw.random.pick(&[[n(1), n(2)], [n(2), n(1)]]);
    let [first_ms, second_ms] = SINGLE_VALUES_MS;
    let last_crash_ms = second_ms + REPAIR_MS;
    let mut timeline = Timeline::new(2, aim(draw));
    timeline.at_ms(1).ask_repeatedly(origin, Ask::Next, log_size - 1, ALL_AT_ONCE);
    timeline.at_ms(first_ms).ask_repeatedly(origin, Ask::Next, 2, second_ms - first_ms);
    timeline.at_ms(last_crash_ms).crash_for(node, RESTART_MS);
    for (nth, at_ms) in (1..).zip(SINGLE_VALUES_MS) {
        if log_size == SHORT_LOG {
            let torn = Keep::FirstThenTorn(intact_writes);
            timeline.at_ms(0).keeping(torn).crash_when(node, When::Unsynced(nth), Some(RESTART_MS));
            timeline.at_ms(0).keeping(torn).crash_when(node, When::BeforeSync(nth + 1), Some(RESTART_MS));
        } else {
            let keep = Keep::First(1 + intact_writes);
            timeline.at_ms(0).keeping(keep).crash_when(node, When::Halfway(at_ms), Some(RESTART_MS));
        }
    }
    end_with_reads(timeline, last_crash_ms + RESTART_MS, REPAIR_MS)
}

/// A node's value reaches only one helper, which has time to acknowledge it. Then both crash, and the helper mostly
/// stays down. Each pair of three nodes takes its turn. Finds origins that rely on one peer to keep a value.
pub fn handover(draw: &mut Draw) -> Schedule {
    let roles = [[1, 2, 3], [2, 3, 1], [3, 1, 2], [1, 3, 2], [2, 1, 3], [3, 2, 1]];
    // After all assignments of the roles, the first two come again with a helper that restarts.
    let mut cases = roles.map(|numbers| (numbers, false)).to_vec();
    cases.extend([(roles[0], true), (roles[1], true)]);
    let (numbers, helper_restarts) = draw.case(&cases);
    let [origin, helper, third] = numbers.map(n);
    let faults_end_ms = REPAIR_MS + 10;
    let mut timeline = Timeline::new(3, aim(draw));
    timeline.at_ms(1).ask(origin, Ask::Broadcast(1));
    timeline.at_ms(0).isolate_for(third, faults_end_ms);
    timeline.at_ms(REPAIR_MS).crash_for(origin, RESTART_MS);
    if helper_restarts {
        timeline.at_ms(REPAIR_MS).crash_for(helper, RESTART_MS);
    } else {
        timeline.at_ms(REPAIR_MS).crash(helper);
    }
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// One node of a large cluster is handed many values, and then crashes again and again. Finds nodes that exceed the
/// limit on messages because each boot sends one for each value, or for each pair of nodes.
pub fn crash_loop(draw: &mut Draw) -> Schedule {
    let nodes = draw.case(&[MAX_NODES, 6]);
    let values = draw.case(&[20, 150]);
    let crashes = draw.case(&[MAX_CRASHES, 30]);
    let node = NodeId::new(draw.random.random_range(0..nodes));
    let every_ms = 40;
    let span = Span::new(100, 100 + crashes * every_ms);
    let mut timeline = Timeline::new(nodes, aim(draw));
    timeline.at_ms(1).ask_repeatedly(node, Ask::Next, values, ALL_AT_ONCE);
    timeline.at_ms(0).crash_when(node, When::Every(every_ms, span), Some(RESTART_MS));
    end_with_reads(timeline, span.until_ms, REPAIR_MS)
}

/// One of two nodes restarts twice. Messages in one direction from soon after its first restart arrive after its
/// second, while the other direction fails. The delayed messages are outdated: the nodes have since agreed on a newer
/// value. Finds nodes that take an answer to an earlier boot for a current one.
pub fn overtaken(draw: &mut Draw) -> Schedule {
    let delays_outgoing = draw.case(&[false, false, false, true]);
    let [node, other] = draw.random.pick(&[[n(1), n(2)], [n(2), n(1)]]);
    let (from, to) = if delays_outgoing { (node, other) } else { (other, node) };
    let first_crash_ms = REPAIR_MS;
    let second_crash_ms = 3 * REPAIR_MS + 100;
    let faults_end_ms = 4 * REPAIR_MS + LATE_MS;
    let mut timeline = Timeline::new(2, aim(draw));
    timeline.at_ms(first_crash_ms + 10).ask_repeatedly(other, Ask::Next, 2, REPAIR_MS);
    // Each delayed message arrives between the second restart and the end of the faults.
    let by_ms = 2 * REPAIR_MS + LATE_MS / 2;
    timeline.at_ms(first_crash_ms).delay_link_for(from, to, by_ms, REPAIR_MS);
    timeline.at_ms(second_crash_ms).block_for(&[to], &[from], faults_end_ms - second_crash_ms);
    timeline.at_ms(first_crash_ms).crash_for(node, RESTART_MS);
    timeline.at_ms(second_crash_ms).crash_for(node, RESTART_MS);
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// The parameters of [`rolling_restarts`] that follow from the index of the run.
struct RollingCase {
    /// All nodes, in the order in which they crash. The first one goes down permanently.
    order: Vec<NodeId>,
    values_per_node: u64,
    /// Whether the first node goes down at the start, without a restart.
    dies_early: bool,
    /// Otherwise, the time between its two crashes.
    last_lifetime_ms: u64,
}

impl RollingCase {
    /// The parameters change at different rates, so that a few runs cover different combinations.
    fn of(draw: &Draw) -> Self {
        let nodes = draw.case(&[3, 3, 4, 4]);
        let mut order: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
        let first = draw.case(&order);
        order.rotate_left(first.index());
        RollingCase {
            order,
            values_per_node: draw.case(&[MAX_VALUES / nodes as u64, 1, 1, 1, 1, 1]),
            dies_early: draw.case(&[false, false, true]),
            // 8 ms is just after the node's boot, when its first messages are in flight.
            last_lifetime_ms: draw.case(&[8, 8, 8, 600, 600, 600]),
        }
    }
}

/// All nodes have values. One goes down permanently: early, or just after it and the next node have restarted. The
/// others restart one after another, each when the previous one has had time to catch up. Finds recoveries that wait
/// for an answer from the dead node.
pub fn rolling_restarts(draw: &mut Draw, quiet_period_ms: u64) -> Schedule {
    let RollingCase { order, values_per_node, dies_early, last_lifetime_ms } = RollingCase::of(draw);
    let nodes = order.len();

    let gap_ms = REPAIR_MS + 100;
    let dead = order[0];
    let mut timeline = Timeline::new(nodes, aim(draw));
    for &node in &order {
        timeline.at_ms(1).ask_repeatedly(node, Ask::Next, values_per_node, ALL_AT_ONCE);
    }
    if dies_early {
        timeline.at_ms(10).crash(dead);
    } else {
        timeline.at_ms(gap_ms).crash_for(dead, RESTART_MS);
        timeline.at_ms(gap_ms + last_lifetime_ms).crash(dead);
    }
    for (nth, &node) in (1..).zip(&order[1..]) {
        timeline.at_ms(nth * gap_ms).crash_for(node, RESTART_MS);
    }
    end_with_reads(timeline, (nodes as u64 - 1) * gap_ms + RESTART_MS, quiet_period_ms)
}
