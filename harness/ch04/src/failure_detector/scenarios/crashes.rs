//! Scenarios of the failure detector in which one or two nodes crash permanently, and nothing else goes wrong.
//!
//! Most are a [`Recipe`]: a range of cluster sizes, and the parts of the run in order. `MainNode` is one random node,
//! and `NextNode` is a different node each time.

use std::ops::RangeInclusive;

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{ClusterBuilder, Timeline};
use rand::RngExt;
use sim::Pick;
use sim::wait::Wait;

use super::super::contract::{DETECT_MS, SETTLE_MS, START_MS};
use super::super::world::{ALL_BOOTED_MS, Detection, Extra, MAX_NODES, MAX_SMALL_CLUSTER};
use super::parts::{ANY_LENGTH, NEAR_FIRST_TIMEOUT, PAST_FIRST_TIMEOUT, TIME_TO_DETECT};
use super::recipe::Lengths::*;
use super::recipe::Pace::*;
use super::recipe::Target::*;
use super::recipe::WARM_UP_MS;
use super::recipe::{Lengths, Part, Recipe, Schedule, crash_episode, crash_then_wait, no_fault_for};

/// The last crash of a run, and the time to notice it.
const LAST_CRASH: Part = crash_then_wait(AnyNode, TIME_TO_DETECT);

/// The largest cluster of the scenarios that need only a few more nodes than a small cluster has.
const MAX_MEDIUM_CLUSTER: usize = 12;

/// The rule looks at the suspicions from the deadline on, so a run has to last a little longer.
const AFTER_DEADLINE_MS: u64 = 500;

// The crash comes after about two seconds. With these waits after it, a run covers whole windows of the message limit.
const REST_OF_ONE_WINDOW: Lengths = ExactlyMs(8_000);
const REST_OF_TWO_WINDOWS: Lengths = ExactlyMs(18_000);

/// One node of a small cluster crashes. This finds a timeout that is missing or too long.
pub fn one(draw: &mut Draw) -> Schedule {
    let parts = [LAST_CRASH];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Two nodes of a small cluster crash at the same moment. This finds a detector that handles only one suspect at a
/// time.
pub fn two_together(draw: &mut Draw) -> Schedule {
    let parts = [crash_episode(NextNode), crash_then_wait(NextNode, TIME_TO_DETECT)];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A node crashes right after its boot, so the others may never hear of it. This finds a timeout that starts only with
/// the first heartbeat.
pub fn at_boot(draw: &mut Draw) -> Schedule {
    let parts = [crash_then_wait(MainNode, TIME_TO_DETECT)];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: FromBoot, parts: &parts }.generate(draw)
}

/// A node crashes after about ten seconds without a fault. This finds lasting false suspicions, and too many messages.
pub fn after_a_while(draw: &mut Draw) -> Schedule {
    let count = draw.case(&[3, MAX_SMALL_CLUSTER, 5]);
    let parts = [no_fault_for(BetweenMs(8_000, 10_000)), LAST_CRASH];
    Recipe { nodes: count..=count, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A second node of a small cluster crashes when all have noticed the first crash. This finds a detector that gets
/// slower once it has a suspect.
pub fn one_after_another(draw: &mut Draw) -> Schedule {
    let parts = [crash_then_wait(NextNode, PAST_FIRST_TIMEOUT), LAST_CRASH];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Two nodes of the largest cluster crash, one soon after the other. This finds gossip that spreads too slowly, or that
/// keeps a crashed node's last heartbeat fresh.
pub fn two_of_30(draw: &mut Draw) -> Schedule {
    let parts = [crash_then_wait(NextNode, BetweenMs(0, 2_000)), LAST_CRASH];
    Recipe { nodes: MAX_NODES..=MAX_NODES, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Two of three nodes crash after nearly three quiet minutes. This finds heartbeat counters that wrap around.
pub fn after_minutes(draw: &mut Draw) -> Schedule {
    let parts = [no_fault_for(BetweenMs(160_000, 170_000)), crash_then_wait(NextNode, PAST_FIRST_TIMEOUT), LAST_CRASH];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Two nodes crash after 30 to 100 quiet seconds. This finds a timeout that grows with the uptime.
pub fn after_a_long_life(draw: &mut Draw) -> Schedule {
    let parts = [no_fault_for(BetweenMs(30_000, 100_000)), crash_then_wait(NextNode, PAST_FIRST_TIMEOUT), LAST_CRASH];
    Recipe { nodes: 4..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A node of a large cluster crashes at its boot, and another one much later. This finds a detector that gets slower
/// when a node has been down for long.
pub fn far_apart_among_many(draw: &mut Draw) -> Schedule {
    let parts = [crash_then_wait(MainNode, BetweenMs(SETTLE_MS, 22_000)), LAST_CRASH];
    Recipe { nodes: MAX_SMALL_CLUSTER + 1..=MAX_NODES, pace: FromBoot, parts: &parts }.generate(draw)
}

/// Two of three nodes crash, from a moment to half a minute apart. This finds a first crash that delays the detection
/// of the second.
pub fn any_time_apart(draw: &mut Draw) -> Schedule {
    let parts = [crash_then_wait(NextNode, ANY_LENGTH), LAST_CRASH];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Two nodes of a large cluster crash at the same moment. This finds a node that is watched by only one other node.
pub fn together_among_many(draw: &mut Draw) -> Schedule {
    let parts = [crash_episode(NextNode), crash_then_wait(NextNode, TIME_TO_DETECT)];
    Recipe { nodes: MAX_SMALL_CLUSTER + 1..=MAX_NODES, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// One of 8 to 12 nodes crashes at its boot, and another one about when that is noticed. This finds a start-up phase
/// that waits for all nodes.
pub fn at_boot_among_many(draw: &mut Draw) -> Schedule {
    let parts = [crash_then_wait(MainNode, NEAR_FIRST_TIMEOUT), crash_then_wait(NextNode, PAST_FIRST_TIMEOUT)];
    Recipe { nodes: MAX_SMALL_CLUSTER + 1..=MAX_MEDIUM_CLUSTER, pace: FromBoot, parts: &parts }.generate(draw)
}

/// Two of 8 to 12 nodes crash together, at the ends or in the middle of the list of nodes. This finds designs that give
/// those nodes a special role, and can't do without them.
pub fn special_pair(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(MAX_SMALL_CLUSTER + 1..=MAX_MEDIUM_CLUSTER);
    let pairs = [(count - 2, count - 1), (count - 1, 0), (0, 1), (0, 2), (0, count / 2)];
    let (first, second) = draw.case(&pairs);
    // The wait only has to exceed `DETECT_MS`.
    let parts = [crash_episode(NodeAt(first)), crash_then_wait(NodeAt(second), ExactlyMs(4_000))];
    Recipe { nodes: count..=count, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// The nodes of the largest cluster boot as far apart as they may. The last one crashes together with a neighbour, and
/// the runs move that moment through the start-up phase. This finds gossip that is too slow in only a few of its
/// rounds, and a node that takes the late last heartbeat of a crashed node for a sign that its timeout is too short.
pub fn staggered_boots(draw: &mut Draw) -> Schedule {
    const SLOT_MS: u64 = 400;
    let slots_ms: Vec<u64> = (WARM_UP_MS..START_MS).step_by(SLOT_MS as usize).collect();
    let crash_ms = draw.case(&slots_ms) + draw.random.random_range(0..SLOT_MS);
    let neighbour = draw.random.pick(&[MAX_NODES - 2, 0]);
    let settings = Extra { apart_ms: ALL_BOOTED_MS / MAX_NODES as u64, is_calm: false };
    let mut cluster = ClusterBuilder::<Detection>::new(&mut draw.random, MAX_NODES, settings);
    cluster.timeline.at_ms(crash_ms).crash(NodeId::new(MAX_NODES - 1));
    cluster.timeline.at_ms(crash_ms).crash(NodeId::new(neighbour));
    cluster.end_on_any_network(crash_ms + DETECT_MS + AFTER_DEADLINE_MS)
}

/// The first node crashes right after its boot, and others boot as late as they may. This finds a timeout that would be
/// short enough if it began with the crash, but begins with the watcher's boot.
pub fn before_the_last_boot(draw: &mut Draw, sizes: &[usize]) -> Schedule {
    let settings = Extra { apart_ms: ALL_BOOTED_MS, is_calm: false };
    let mut timeline = Timeline::<Detection>::new(draw.case(sizes), settings);
    timeline.at_ms(1).crash(NodeId::new(0));
    timeline.end_at_ms(DETECT_MS + AFTER_DEADLINE_MS)
}

/// The nodes boot at scattered times, so their timers are out of step. One crashes just after it has sent a message or
/// set a timer. This finds a timeout and an interval between two looks at it that are too long together.
pub fn after_a_heartbeat(draw: &mut Draw, waits_in: &dyn Fn(&Schedule) -> Vec<Wait>, sizes: &[usize]) -> Schedule {
    let count = draw.case(sizes);
    let apart_ms = draw.random.random_range(ALL_BOOTED_MS / count as u64..=ALL_BOOTED_MS);
    let victim = NodeId::new(draw.random.random_range(0..count));
    let by_ms = draw.random.random_range(WARM_UP_MS..START_MS);
    let booted = || Timeline::<Detection>::new(count, Extra { apart_ms, is_calm: false });
    let waits = waits_in(&booted().end_at_ms(by_ms));
    let last_ms = waits.iter().filter(|wait| wait.node == victim).map(|wait| wait.from_ms).max();
    let crash_ms = last_ms.map_or(by_ms, |at_ms| at_ms + 1);
    let mut timeline = booted();
    timeline.at_ms(crash_ms).crash(victim);
    timeline.end_at_ms(crash_ms + DETECT_MS + AFTER_DEADLINE_MS)
}

/// The nodes of the largest cluster boot at scattered times, and nothing goes wrong. This finds gossip that is in time
/// only if the nodes boot in their order.
pub fn scattered_boots(draw: &mut Draw) -> Schedule {
    let apart_ms = draw.random.random_range(ALL_BOOTED_MS / 10..=ALL_BOOTED_MS);
    Timeline::<Detection>::new(MAX_NODES, Extra { apart_ms, is_calm: false }).end_at_ms(2 * START_MS)
}

/// One node crashes in a cluster of such a size, and the run goes on for this long.
fn one_of(draw: &mut Draw, nodes: RangeInclusive<usize>, lengths: Lengths) -> Schedule {
    let parts = [crash_then_wait(AnyNode, lengths)];
    Recipe { nodes, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// One node of the largest cluster crashes, in the longest run of that size. This finds heartbeats from all to all,
/// which exceed the message limit.
pub fn one_of_30(draw: &mut Draw) -> Schedule {
    // The crash comes within 2.5 s, and the contract allows 30 s.
    one_of(draw, MAX_NODES..=MAX_NODES, ExactlyMs(27_500))
}

/// One node crashes. This finds too many messages at the sizes between [`one_of_each_size`] and [`one_of_30`].
pub fn one_of_many(draw: &mut Draw) -> Schedule {
    one_of(draw, 14..=MAX_NODES - 1, REST_OF_ONE_WINDOW)
}

/// One of seven nodes is down for two minutes. This finds nodes that forget it, or send ever more messages about it.
pub fn long_dead(draw: &mut Draw) -> Schedule {
    // The crash comes within 2.5 s, and the contract allows 120 s.
    one_of(draw, MAX_SMALL_CLUSTER..=MAX_SMALL_CLUSTER, ExactlyMs(117_500))
}

/// One node crashes, and the cluster grows with each run. This finds a design that switches from broadcast to gossip
/// at too large a size, and exceeds the message limit just below it.
pub fn one_of_each_size(draw: &mut Draw) -> Schedule {
    // Seven nodes are left to `long_dead`.
    let count = draw.case(&[3, 4, 5, 6, 8, 9, 10, 11, 12, 13]);
    // Larger clusters cost more to simulate, so most get one window. Replay tokens depend on the exact choice.
    let wait = if count <= 8 || count == 10 { REST_OF_TWO_WINDOWS } else { REST_OF_ONE_WINDOW };
    one_of(draw, count..=count, wait)
}
