//! Scenarios of the failure detector in which live nodes are heard late: on a slow network, in a large cluster, or
//! because a node stutters.
//!
//! Each is a [`Recipe`]: a range of cluster sizes, and the parts of the run in order. An `episode` is one fault, given
//! by its possible kinds, its node and its length. `MainNode` is the same random node throughout a run.
//!
//! `main_stutters_after` appends a stutter and two crashes to the given faults. The contract allows 12 of those faults.
//!
//! The term *stutter* is defined in `failure_detector/mod.rs`.

use harness::exercise::Draw;

use super::super::contract::SLOW_MS;
use super::super::world::{MAX_NODES, MAX_SMALL_CLUSTER};
use super::parts::TIME_TO_LEARN;
use super::parts::{
    LONGEST_OUTAGE, NEAR_FIRST_TIMEOUT, PAST_FIRST_TIMEOUT, STUTTER, TIME_TO_SETTLE, main_stutters_after,
};
use super::recipe::Episode::*;
use super::recipe::Lengths::*;
use super::recipe::Pace::*;
use super::recipe::Target::*;
use super::recipe::{Part, Recipe, Schedule, crash_then_wait, episode, no_fault_for};

/// The delayed messages arrive before the crash, so the crash is the last fault.
fn then_a_crash(slow: Part) -> [Part; 3] {
    [slow, no_fault_for(ExactlyMs(SLOW_MS + 100)), crash_then_wait(AnyNode, TIME_TO_SETTLE)]
}

/// Each message has its own long delay. This finds a timeout that stays too short for the gaps between heartbeats.
pub fn jitter(draw: &mut Draw) -> Schedule {
    // Well past the 30 s that nodes get to adapt, and within the minute that the contract allows for this run.
    let parts = [episode(&[Jitter], AnyNode, BetweenMs(40_000, 57_000))];
    Recipe { nodes: 4..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Three nodes have a slow network for as long as the contract allows. Then one crashes. This finds a timeout that only
/// rare gaps exceed, or that keeps growing.
pub fn jitter_for_minutes(draw: &mut Draw) -> Schedule {
    // The warm-up and the wait after the crash take up to 22 s of the three minutes allowed.
    let parts = then_a_crash(episode(&[Jitter], AnyNode, ExactlyMs(158_000)));
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Most links have a long, fixed delay. Then a node crashes. This finds a timeout that stays below the round-trip time.
pub fn links(draw: &mut Draw) -> Schedule {
    // The warm-up and the wait after the crash take up to 22 s of the minute allowed.
    let parts = then_a_crash(episode(&[SlowLinks], AnyNode, ExactlyMs(38_000)));
    Recipe { nodes: 4..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// The largest cluster, without a fault. This finds gossip that takes longer than the timeout to reach all nodes.
pub fn quiet_30(draw: &mut Draw) -> Schedule {
    // With the warm-up of about 2 s, this covers two windows of the limit on messages.
    let parts = [no_fault_for(ExactlyMs(18_000))];
    Recipe { nodes: MAX_NODES..=MAX_NODES, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Any large cluster, without a fault. This finds a pattern of gossip that works only for some sizes.
pub fn quiet_many(draw: &mut Draw) -> Schedule {
    let parts = [no_fault_for(ExactlyMs(10_000))];
    Recipe { nodes: MAX_SMALL_CLUSTER + 1..=MAX_NODES, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A node stutters, and nothing else goes wrong. This finds a timeout that does not grow after a false suspicion, or
/// not far enough.
pub fn one_stutter(draw: &mut Draw) -> Schedule {
    let parts = [STUTTER];
    Recipe { nodes: 3..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Each of seven nodes is paused once. Then one of them stutters. This finds a detector that can raise the timeouts of
/// only a few nodes.
pub fn stutter_after_all_paused(draw: &mut Draw) -> Schedule {
    let parts = [episode(&[Pause], NextNode, BetweenMs(4_000, 4_500)).times(MAX_SMALL_CLUSTER), STUTTER];
    Recipe { nodes: MAX_SMALL_CLUSTER..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A node restarts 11 times, and then stutters. This finds a timeout that adapts only during a node's first boots.
pub fn stutter_after_restarts(draw: &mut Draw) -> Schedule {
    main_stutters_after(
        draw,
        &[
            episode(&[Pause], OtherNode, PAST_FIRST_TIMEOUT),
            episode(&[Restart], MainNode, NEAR_FIRST_TIMEOUT).times(11),
        ],
    )
}

/// After the longest absence, one node stutters twice, the second time with longer pauses. Then the others stutter.
/// This finds a timeout that adapts only once, or for only one node.
pub fn all_stutter(draw: &mut Draw) -> Schedule {
    let away = episode(&[Restart], MainNode, LONGEST_OUTAGE);
    // Five pauses of 4,000 ms, each followed by 500 ms of running.
    let mild = episode(&[MildStutter], MainNode, ExactlyMs(22_500));
    let parts = [
        away,
        mild,
        STUTTER,
        episode(&[Stutter], NextNode, TIME_TO_LEARN).times(2),
        crash_then_wait(MainNode, TIME_TO_SETTLE),
    ];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// A node has 12 short pauses, and then stutters. This finds a timeout that stops adapting after several false
/// suspicions.
pub fn stutter_after_pauses(draw: &mut Draw) -> Schedule {
    main_stutters_after(draw, &[episode(&[Pause], MainNode, NEAR_FIRST_TIMEOUT).times(12)])
}

/// A node stutters for six minutes. Then two nodes crash. This finds a raised timeout that decays or is reset while it
/// is still needed.
pub fn stutter_for_minutes(draw: &mut Draw) -> Schedule {
    let stutter = episode(&[Stutter], MainNode, ExactlyMs(360_000));
    let other = crash_then_wait(OtherNode, TIME_TO_SETTLE);
    let main = crash_then_wait(MainNode, TIME_TO_SETTLE);
    let parts = [stutter, other, main];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}
