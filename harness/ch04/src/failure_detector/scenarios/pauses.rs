//! Scenarios of the failure detector in which nodes are paused or partitioned, and come back with their memory intact.
//!
//! Most are a [`Recipe`]: a range of cluster sizes, and the parts of the run in order. An `episode` is one fault, given
//! by its possible kinds, its node and its length. `MainNode` is the same random node throughout a run.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Run;
use harness::processes::triggered::rising_lengths;
use harness::simulation::at;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::Fault;

use super::super::contract::{DETECT_MS, TRUST_MS};
use super::super::world::{Extra, MAX_PAUSE_MS, MAX_SMALL_CLUSTER, NEVER};
use super::parts::{
    ANY_LENGTH, HALF_A_MINUTE, NEAR_FIRST_TIMEOUT, PAST_ANY_TIMEOUT, PAST_FIRST_TIMEOUT, TIME_TO_SETTLE,
    TRANSIENT_FAULTS,
};
use super::recipe::Episode::*;
use super::recipe::Lengths::*;
use super::recipe::Pace::*;
use super::recipe::Target::*;
use super::recipe::WARM_UP_MS;
use super::recipe::{AFTERWARDS_MS, Lengths, Recipe, Schedule, crash_then_wait, episode};

/// One pause, which every node notices. This finds a suspicion that never ends, and a node that takes its own pause for
/// the silence of the others.
pub fn one(draw: &mut Draw) -> Schedule {
    let parts = [episode(&[Pause], AnyNode, PAST_FIRST_TIMEOUT)];
    Recipe { nodes: 3..=4, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Two or three nodes have one long pause each, while their wall clocks jump. This finds a node that measures its own
/// pause with the wall clock, or allows for only a part of it.
pub fn long(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let mut all: Vec<NodeId> = (0..random.random_range(3..=MAX_SMALL_CLUSTER)).map(NodeId::new).collect();
    all.shuffle(random);
    let mut setup = Run::<Extra>::of(all.len(), NEVER, WARM_UP_MS);
    let mut faults: Vec<Fault> = Vec::new();
    // The nodes boot this far apart, so even seven are up within the contract's 500 ms.
    setup.extra.apart_ms = random.random_range(1..=60);
    for (nth, &node) in all[..random.random_range(2..=3)].iter().enumerate() {
        let from_ms = setup.end_ms + random.random_range(0..1_000);
        let for_ms = if nth == 0 { MAX_PAUSE_MS } else { random.random_range(DETECT_MS + 500..25_000) };
        // The clock mostly jumps back, far enough that no time seems to have passed.
        let by_ms = random.random_range(-30_000..=10_000) - for_ms as i64;
        faults.push(at(from_ms).pause_for(node, for_ms));
        faults.push(at(from_ms + for_ms / 2).jump_clock(node, by_ms));
        setup.end_ms = from_ms + for_ms + TRUST_MS + AFTERWARDS_MS;
    }
    Schedule { setup, entries: faults.into_iter().map(Into::into).collect() }
}

/// A node is paused, and later another one crashes. This finds a node that suspects nobody once it has been paused.
pub fn then_another_crashes(draw: &mut Draw) -> Schedule {
    let parts = [episode(&[Pause], MainNode, PAST_FIRST_TIMEOUT), crash_then_wait(OtherNode, TIME_TO_SETTLE)];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A long pause after pauses, restarts and partitions. This finds state from earlier faults that delays the end of a
/// suspicion.
pub fn among_faults(draw: &mut Draw) -> Schedule {
    let parts =
        [episode(TRANSIENT_FAULTS, AnyNode, ANY_LENGTH).times(4), episode(&[Pause], MainNode, PAST_ANY_TIMEOUT)];
    Recipe { nodes: 4..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A pause right after the boot, before the node has done any periodic work. Shorter pauses follow. This finds a node
/// that can recognise its own pause only after its first tick.
pub fn at_boot(draw: &mut Draw, first: Lengths) -> Schedule {
    let parts = [episode(&[Pause], MainNode, first), episode(&[Pause], NextNode, NEAR_FIRST_TIMEOUT).times(4)];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: FromBoot, parts: &parts }.generate(draw)
}

/// The node runs only for moments, so it may do no periodic work between two pauses. This finds a node that allows for
/// one late tick, but not for two in a row.
pub fn in_a_row(draw: &mut Draw) -> Schedule {
    let parts =
        [episode(&[Pause], MainNode, PAST_FIRST_TIMEOUT).times(4), episode(&[Pause], MainNode, ANY_LENGTH).times(4)];
    let pace = Close { min_gap_ms: 1, max_gap_ms: 150 };
    Recipe { nodes: 3..=4, pace, parts: &parts }.generate(draw)
}

/// One node is paused again and again, each time a little longer, so that some pause ends just before its timeout. This
/// finds a node that allows only for long pauses of its own.
pub fn ever_longer(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let mut setup = Run::<Extra>::of(3, NEVER, random.random_range(WARM_UP_MS..WARM_UP_MS + 1_000));
    let node = NodeId::new(random.random_range(0..3));
    let mut faults: Vec<Fault> = Vec::new();
    for for_ms in rising_lengths(random, 300, DETECT_MS) {
        faults.push(at(setup.end_ms).pause_for(node, for_ms));
        setup.end_ms += for_ms + random.random_range(200..700);
    }
    Schedule { setup, entries: faults.into_iter().map(Into::into).collect() }
}

/// The longest pause, right after a restart. This finds a restarted node that suspects those that it has not heard yet.
pub fn after_a_restart(draw: &mut Draw) -> Schedule {
    let parts = [episode(&[Restart], MainNode, NEAR_FIRST_TIMEOUT), episode(&[Pause], MainNode, HALF_A_MINUTE)];
    // Within 100 ms, the contract counts the pause as a part of the restart, so the promise about pauses still applies.
    let pace = Close { min_gap_ms: 1, max_gap_ms: 100 };
    Recipe { nodes: 3..=3, pace, parts: &parts }.generate(draw)
}

/// A node runs only for moments, so the first thing that it hears may be that it is dead. This finds a node that adopts
/// the others' suspicion of itself.
pub fn barely_running(draw: &mut Draw) -> Schedule {
    let parts = [episode(&[Pause], MainNode, BetweenMs(6_500, 7_000)).times(10)];
    let pace = Close { min_gap_ms: 10, max_gap_ms: 100 };
    Recipe { nodes: 4..=5, pace, parts: &parts }.generate(draw)
}

/// One partition, in which live nodes are suspected. This finds nodes that stop sending to suspects, so that both sides
/// wait for each other after it heals.
pub fn partition(draw: &mut Draw) -> Schedule {
    let parts = [episode(&[Partition], AnyNode, PAST_FIRST_TIMEOUT)];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Three partitions of any lengths, one at a time. This finds a recovery that works only once, or only after a short
/// partition.
pub fn partitions(draw: &mut Draw) -> Schedule {
    let parts = [episode(&[Partition], AnyNode, ANY_LENGTH).times(3)];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A node is suspected by mistake four times, for long. Then it crashes. This finds a timeout that grows without a
/// limit.
pub fn then_a_crash(draw: &mut Draw) -> Schedule {
    let away = |lengths| episode(&[Pause, Partition], MainNode, lengths).times(2);
    let parts = [away(PAST_ANY_TIMEOUT), away(HALF_A_MINUTE), crash_then_wait(MainNode, TIME_TO_SETTLE)];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}
