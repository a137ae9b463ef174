//! The scenarios of leader election. Each is a function that draws one schedule: a cluster, its faults, and the time at
//! which the run ends. A `Draw` has the random generator and the index of the run.

use std::ops::RangeInclusive;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::ordinary::{Crashes, Survival, Waves};
use harness::processes::{self, variety};
use harness::simulation::{ClusterBuilder, RandomFault, Timeline, n};
use rand::RngExt;
use sim::disk::Keep;
use sim::wait::Wait;
use sim::{Pick, Random, When};

use super::contract::{ELECTION_MS, MAX_CRASHES, MAX_FEW_NODES, MAX_NODES, MAX_RUN_MS, UNSTABLE_CRASHES, WINDOW_MS};
use super::world::Electing;

type Schedule = processes::Schedule<Electing>;

/// Long enough for an election, and for a stable period after it.
const STABLE_MS: u64 = ELECTION_MS + 1_000;

/// The time from a crash to a quick restart.
const BRIEF_DOWNTIME_MS: u64 = 100;

/// A cluster of one of these sizes. Its nodes are in a random order, because any of them may become the leader.
fn cluster_of_size(draw: &mut Draw, sizes: RangeInclusive<usize>) -> ClusterBuilder<'_, Electing> {
    ClusterBuilder::of_any_size(&mut draw.random, sizes, ())
}

fn small_cluster(draw: &mut Draw) -> ClusterBuilder<'_, Electing> {
    cluster_of_size(draw, 2..=MAX_FEW_NODES)
}

/// A time from one change to the next, which then comes during an election or after it.
fn gap_ms(random: &mut Random) -> u64 {
    const ROUND_TRIP_MS: u64 = 20;
    const USUAL_TIMEOUT_MS: u64 = 500;
    let max_ms = random.weighted(&[(1, ROUND_TRIP_MS), (1, USUAL_TIMEOUT_MS), (1, ELECTION_MS), (2, 2 * STABLE_MS)]);
    random.random_range(1..=max_ms)
}

/// The nodes boot, and nothing goes wrong. This finds nodes that disagree on the leader, or that elect one too slowly.
pub fn no_faults(draw: &mut Draw) -> Schedule {
    small_cluster(draw).end_on_any_network(STABLE_MS)
}

/// All nodes but one crash, each in a stable cluster. This finds a follower that never notices that its leader is
/// silent, or notices it too late.
pub fn one_after_another(draw: &mut Draw) -> Schedule {
    let mut cluster = small_cluster(draw);
    let mut now_ms = 0;
    for &node in &cluster.nodes[1..] {
        now_ms += STABLE_MS + cluster.random.random_range(0..1_000);
        cluster.timeline.at_ms(now_ms).crash(node);
    }
    cluster.end_on_any_network(now_ms + STABLE_MS)
}

/// Nodes crash at the start, together, during elections, and between two messages of a broadcast. This finds an
/// election that waits for a successor which has crashed too.
pub fn crashes_at_any_time(draw: &mut Draw) -> Schedule {
    let mut cluster = small_cluster(draw);
    let mut now_ms = 0;
    for node in cluster.some_nodes() {
        // The shortest gap becomes 0, so that two nodes may crash together.
        now_ms += gap_ms(cluster.random) - 1;
        // The bound is arbitrary. It only has to reach beyond a node's first few broadcasts.
        let before_nth_message = When::BeforeSend(cluster.random.random_range(1..30));
        let when = cluster.random.pick(&[When::At(now_ms), before_nth_message]);
        cluster.timeline.at_ms(0).crash_when(node, when, None);
    }
    cluster.end_on_any_network(now_ms + 2 * STABLE_MS)
}

/// Wall clocks are wrong or jump, before and after a crash. This finds a timeout that is measured with the wall clock.
pub fn wrong_clocks(draw: &mut Draw) -> Schedule {
    const CRASH_MS: u64 = 2 * STABLE_MS;
    /// The cluster is stable at each of these times, so no node may change its answer.
    const JUMPS_MS: [u64; 4] = [STABLE_MS, CRASH_MS - 100, CRASH_MS + STABLE_MS, CRASH_MS + 2 * STABLE_MS];
    const END_MS: u64 = 16_000;
    let mut cluster = small_cluster(draw);
    cluster.timeline.at_ms(CRASH_MS).crash(cluster.nodes[0]);
    let faults = variety::wrong_clocks(&cluster.nodes, &JUMPS_MS, cluster.random);
    let mut schedule = cluster.end_on_any_network(END_MS);
    schedule.entries.extend(faults.into_iter().map(Into::into));
    schedule
}

/// One to three partitions follow each other, or overlap. This finds an election that needs a majority, and leaders
/// that don't yield when the partition heals.
pub fn partitions(draw: &mut Draw) -> Schedule {
    let mut cluster = small_cluster(draw);
    let mut now_ms = 0;
    for _ in 0..cluster.random.random_range(1..=3) {
        now_ms += gap_ms(cluster.random);
        let side = cluster.some_nodes();
        cluster.timeline.at_ms(now_ms).partition_for(&side, STABLE_MS);
        now_ms += cluster.random.weighted(&[(1, 0), (2, STABLE_MS)]);
    }
    cluster.end_on_any_network(now_ms + 2 * STABLE_MS)
}

/// One pause or one fault of the network. This finds nodes that never trust a node again once they have suspected it.
pub fn one_fault(draw: &mut Draw) -> Schedule {
    transient_faults(draw, 1)
}

/// Six pauses and faults of the network, which may overlap. This finds states from which the nodes never agree again.
pub fn many_faults(draw: &mut Draw) -> Schedule {
    transient_faults(draw, 6)
}

/// This many faults of the network, and pauses. The run goes on after they have ended.
fn transient_faults(draw: &mut Draw, count: usize) -> Schedule {
    let mut cluster = small_cluster(draw);
    let mut over_ms = 0;
    for _ in 0..count {
        let from_ms = gap_ms(cluster.random);
        let for_ms = gap_ms(cluster.random);
        let some = cluster.some_nodes();
        let faults = [
            (1, RandomFault::Partition(&some)),
            (1, RandomFault::OneWayPartition(&some)),
            (1, RandomFault::Pause(some[0].into())),
            (1, RandomFault::Loss { percents: &[30, 70, 100] }),
            (1, RandomFault::Duplication { percents: &[50] }),
            (1, RandomFault::Reordering { max_delays_ms: &[100, 1_000, 3_000] }),
        ];
        over_ms = over_ms.max(cluster.random_fault(from_ms, for_ms, &faults));
    }
    cluster.timeline.at_ms(over_ms).end_faults();
    cluster.end_on_any_network(over_ms + 2 * STABLE_MS)
}

/// Some nodes restart, or all: after a moment or after an election. One may crash at its first sync. This finds a
/// restarted node that takes no part in elections, or that can't boot from an incomplete disk.
pub fn restarts(draw: &mut Draw) -> Schedule {
    const CRASH_AT_SYNC_PROBABILITY: f64 = 0.25;
    const ALL_CRASH_PROBABILITY: f64 = 0.3;
    let mut cluster = small_cluster(draw);
    if cluster.random.random_bool(CRASH_AT_SYNC_PROBABILITY) {
        let keep = cluster.random.pick(&[Keep::Nothing, Keep::First(1)]);
        cluster.timeline.at_ms(0).keeping(keep).crash_when(
            cluster.nodes[0],
            When::BeforeSync(1),
            Some(BRIEF_DOWNTIME_MS),
        );
    }
    let mut now_ms = 0;
    for _ in 0..cluster.random.random_range(1..=3) {
        let crash_ms = now_ms + gap_ms(cluster.random);
        let all_crash = cluster.random.random_bool(ALL_CRASH_PROBABILITY);
        let victims = if all_crash { cluster.nodes.clone() } else { cluster.some_nodes() };
        for node in victims {
            let down_ms = gap_ms(cluster.random);
            cluster.timeline.at_ms(crash_ms).crash_for(node, down_ms);
            now_ms = now_ms.max(crash_ms + down_ms);
        }
    }
    cluster.end_on_any_network(now_ms + 2 * STABLE_MS)
}

/// One node crashes and restarts again and again. It is up for a moment, or for many seconds. This finds nodes that
/// don't count their boots, or don't sync the count, so that the unstable node leads whenever it is back.
pub fn keeps_restarting(draw: &mut Draw) -> Schedule {
    let mut cluster = cluster_of_size(draw, 2..=3);
    let max_up_ms = cluster.random.pick(&[300, 1_500, 6_000]);
    let max_down_ms = cluster.random.pick(&[20, 500, 2_500]);
    let mut now_ms = STABLE_MS;
    // The promise begins after `UNSTABLE_CRASHES` crashes. The further ones test that the others keep their leader.
    for _ in 0..2 * UNSTABLE_CRASHES {
        let down_ms = cluster.random.random_range(1..=max_down_ms);
        cluster.timeline.at_ms(now_ms).crash_for(cluster.nodes[0], down_ms);
        now_ms += down_ms + cluster.random.random_range(max_up_ms / 2..=max_up_ms);
    }
    cluster.end_on_any_network((now_ms + 2 * STABLE_MS).min(MAX_RUN_MS))
}

/// One of three nodes keeps restarting, each time just after it has sent a heartbeat or set a timer. So it begins to
/// wait before its followers do. This finds a node that stays the leader if it is back before the others time out.
pub fn restarts_after_heartbeats(draw: &mut Draw, waits_in: &dyn Fn(&Schedule) -> Vec<Wait>) -> Schedule {
    let mut cases = draw.cases();
    let node = cases.next(&[n(1), n(2), n(3)]);
    // The longest wait usually begins with a heartbeat, even if the node counts short ticks. But it may be some other
    // timer, so half of the runs take the latest wait.
    let prefers_longest = cases.next(&[true, false]);
    let mut crashes_ms = Vec::new();
    let mut last_ms = 0;
    for _ in 0..UNSTABLE_CRASHES {
        let stable_ms = last_ms + ELECTION_MS..last_ms + 2 * ELECTION_MS;
        let waits = waits_in(&instant_restarts(3, node, &crashes_ms, stable_ms.end));
        let own = waits.iter().filter(|wait| wait.node == node && stable_ms.contains(&wait.from_ms));
        let chosen = own.max_by_key(|wait| (prefers_longest.then_some(wait.for_ms), wait.from_ms));
        last_ms = chosen.map_or(stable_ms.end, |wait| wait.from_ms + 1);
        crashes_ms.push(last_ms);
    }
    instant_restarts(3, node, &crashes_ms, last_ms + STABLE_MS)
}

/// One of two nodes keeps restarting before any message has arrived, so it enters the first election together with the
/// other. This finds a node that listens for a while after a boot, and otherwise takes part as if it had never crashed.
/// If its timeouts are random, it wins every other run, and so there are many runs.
pub fn restarts_at_the_start(draw: &mut Draw) -> Schedule {
    let node = draw.case(&[n(1), n(2)]);
    let crashes_ms = Vec::from_iter((0..UNSTABLE_CRASHES).map(|earlier| 1 + 2 * earlier));
    instant_restarts(2, node, &crashes_ms, STABLE_MS)
}

/// `node` crashes at these times, and is back a millisecond later. Every message is as slow as it may be, so the others
/// learn as late as possible who is up.
fn instant_restarts(nodes: usize, node: NodeId, crashes_ms: &[u64], end_ms: u64) -> Schedule {
    let mut timeline = Timeline::<Electing>::new(nodes, ());
    for &crash_ms in crashes_ms {
        timeline.at_ms(crash_ms).crash_for(node, 1);
    }
    let mut schedule = timeline.end_at_ms(end_ms);
    let (_, max_latency_us) = schedule.setup.latency_us;
    schedule.setup.latency_us = (max_latency_us, max_latency_us);
    schedule
}

/// A large cluster is stable, before and after some of its nodes have crashed. This finds heartbeats that are too
/// frequent, or that every node sends to every other.
pub fn many_nodes(draw: &mut Draw) -> Schedule {
    let min_nodes = draw.case(&[MAX_NODES, MAX_FEW_NODES + 1]);
    let mut cluster = cluster_of_size(draw, min_nodes..=MAX_NODES);
    for node in cluster.some_nodes() {
        cluster.timeline.at_ms(STABLE_MS + WINDOW_MS).crash(node);
    }
    cluster.end_on_any_network(2 * (STABLE_MS + WINDOW_MS))
}

/// Nothing goes wrong, for as long as a run may last. This finds a leader that is lost only after many heartbeats.
pub fn longest_run(draw: &mut Draw) -> Schedule {
    small_cluster(draw).end_on_any_network(MAX_RUN_MS)
}

/// One node restarts after a long time, and later another crashes. The runs go through all pairs of three nodes. This
/// finds sequence numbers that start over at a restart, so that the successor's heartbeats are dropped as old.
pub fn succession(draw: &mut Draw) -> Schedule {
    const UPTIME_MS: u64 = 10_000;
    const BACK_MS: u64 = UPTIME_MS + BRIEF_DOWNTIME_MS;
    let (restarting, crashing) = draw.case(&[(1, 2), (2, 3), (3, 1), (1, 3), (2, 1), (3, 2)]);
    let mut cluster = cluster_of_size(draw, 3..=3);
    cluster.timeline.at_ms(UPTIME_MS).crash_for(n(restarting), BRIEF_DOWNTIME_MS);
    cluster.timeline.at_ms(BACK_MS + STABLE_MS).crash(n(crashing));
    cluster.end_on_any_network(BACK_MS + 3 * STABLE_MS)
}

/// One of two nodes is cut off again and again, and then it crashes. This finds a timeout that grows with each false
/// suspicion, without a limit.
pub fn many_partitions(draw: &mut Draw) -> Schedule {
    const CONNECTED_MS: u64 = 500;
    let node = draw.case(&[n(1), n(2)]);
    let mut cluster = cluster_of_size(draw, 2..=2);
    let crash_ms = MAX_RUN_MS - 2 * STABLE_MS;
    for from_ms in (STABLE_MS..crash_ms - STABLE_MS).step_by(STABLE_MS as usize) {
        cluster.timeline.at_ms(from_ms).isolate_for(node, STABLE_MS - CONNECTED_MS);
    }
    cluster.timeline.at_ms(crash_ms).crash(node);
    cluster.end_on_any_network(MAX_RUN_MS)
}

/// One of two nodes crashes as often as a node may, or as often as a byte can count. This finds a count of boots
/// that overflows.
pub fn most_crashes(draw: &mut Draw) -> Schedule {
    const FIRST_CRASH_MS: u64 = 100;
    const DOWNTIME_MS: u64 = 5;
    let mut cases = draw.cases();
    let node = cases.next(&[n(1), n(2)]);
    let crashes = cases.next(&[MAX_CRASHES, u64::from(u8::MAX), u64::from(u8::MAX) + 1]);
    let mut cluster = cluster_of_size(draw, 2..=2);
    let period_ms = (MAX_RUN_MS - STABLE_MS) / MAX_CRASHES;
    for crash in 0..crashes {
        cluster.timeline.at_ms(FIRST_CRASH_MS + crash * period_ms).crash_for(node, DOWNTIME_MS);
    }
    cluster.end_on_any_network(MAX_RUN_MS)
}

/// Four partitions or restarts, which may overlap, in a cluster of any size. This finds mistakes that need both, such
/// as a restarted node that waits for a leader which it can't reach.
pub fn all_changes(draw: &mut Draw) -> Schedule {
    partitions_and_restarts(cluster_of_size(draw, 3..=MAX_NODES))
}

/// As [`all_changes`], in the clusters of the first stages.
pub fn all_changes_among_few(draw: &mut Draw) -> Schedule {
    partitions_and_restarts(cluster_of_size(draw, 3..=MAX_FEW_NODES))
}

fn partitions_and_restarts(mut cluster: ClusterBuilder<'_, Electing>) -> Schedule {
    let mut now_ms = 0;
    for _ in 0..4 {
        now_ms += gap_ms(cluster.random);
        let some = cluster.some_nodes();
        let for_ms = gap_ms(cluster.random);
        if cluster.random.random_bool(0.5) {
            cluster.timeline.at_ms(now_ms).partition_for(&some, for_ms);
        } else {
            for node in some {
                cluster.timeline.at_ms(now_ms).crash_for(node, for_ms);
            }
        }
    }
    // The last fault may last `2 * STABLE_MS`, and an election has to follow it.
    cluster.end_on_any_network(now_ms + 3 * STABLE_MS)
}

/// In the largest cluster, all nodes but one crash: at once, or a few at a time during elections. This finds an
/// election that spends one timeout on each crashed node.
pub const CRASHES: Crashes<Electing> = Crashes {
    waves: Waves { nodes: MAX_NODES, from_ms: STABLE_MS, sizes: &[MAX_NODES, 5], apart_ms: ELECTION_MS / 2 },
    schedule: until_one_is_left,
};

fn until_one_is_left(draw: &mut Draw, survival: &Survival) -> Schedule {
    let mut cluster = cluster_of_size(draw, survival.nodes()..=survival.nodes());
    for &(node, at_ms) in &survival.crashes {
        cluster.timeline.at_ms(at_ms).crash(node);
    }
    cluster.end_on_any_network(survival.alone_ms() + STABLE_MS)
}

/// The largest cluster, without a fault. The table's `in_turn` adds a rolling restart, during which all messages are
/// lost. This finds nodes that agree too slowly when each begins as its own leader.
pub fn largest_cluster(draw: &mut Draw) -> Schedule {
    const END_OF_FAULTS_MS: u64 = 100;
    let mut cluster = cluster_of_size(draw, MAX_NODES..=MAX_NODES);
    cluster.timeline.at_ms(END_OF_FAULTS_MS).end_faults();
    cluster.end_on_any_network(END_OF_FAULTS_MS + STABLE_MS)
}
