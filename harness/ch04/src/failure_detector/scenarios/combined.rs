//! Scenarios of the failure detector that combine pauses, restarts, partitions and permanent crashes. In the end, every
//! live node must suspect exactly the nodes that are down.
//!
//! Each is a [`Recipe`]: a range of cluster sizes, and the parts of the run in order. An `episode` is one fault, given
//! by its possible kinds, its node and its length. `MainNode` is the same random node throughout a run.
//!
//! `pace` sets the gaps between episodes. `main_stutters_after` and `other_stutters_after` append a stutter and two
//! crashes, which test that timeouts still adapt and are still bounded. The contract allows 12 episodes before that.
//!
//! The term *stutter* is defined in `failure_detector/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;

use super::super::contract::DETECT_MS;
use super::super::world::MAX_SMALL_CLUSTER;
use super::parts::{
    ANY_LENGTH, BRIEF, HALF_A_MINUTE, LONGEST_OUTAGE, NEAR_FIRST_TIMEOUT, PAST_ANY_TIMEOUT, PAST_FIRST_TIMEOUT,
    TIME_TO_SETTLE, TRANSIENT_FAULTS, main_stutters_after, other_stutters_after,
};
use super::recipe::Episode::*;
use super::recipe::Lengths::*;
use super::recipe::Pace::*;
use super::recipe::Target::*;
use super::recipe::{Episode, Part, Recipe, Schedule, crash_episode, crash_then_wait, episode, no_fault_for};

/// Some quiet seconds.
const UPTIME: Part = no_fault_for(PAST_FIRST_TIMEOUT);
/// A restart that may go unnoticed.
const BRIEF_RESTART: Part = episode(&[Restart], MainNode, BetweenMs(1, DETECT_MS));
/// Nearly 300 restarts within seconds.
const CRASH_LOOP: Part = episode(&[CrashLoop], MainNode, BetweenMs(9_000, 13_000));

/// The size of a cluster, and how many of its nodes crash permanently.
struct Sizes {
    nodes: usize,
    crashes: usize,
}

fn draw_sizes(draw: &mut Draw) -> Sizes {
    let nodes = draw.random.random_range(3..=MAX_SMALL_CLUSTER);
    Sizes { nodes, crashes: draw.random.random_range(1..nodes) }
}

/// Draws sizes and discards them. Without this draw, a replay token would lead to a different run.
fn skip_sizes(draw: &mut Draw) {
    draw_sizes(draw);
}

/// A node is cut off for as long as the contract allows. This finds nodes that give up on it, and a timeout that grows
/// with the longest silence.
pub fn longest_partition(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    main_stutters_after(draw, &[episode(&[Partition], MainNode, LONGEST_OUTAGE)])
}

/// A node restarts nearly 300 times, and then has to learn that another one stutters. This finds timeouts that depend
/// on a node's own boot number.
pub fn watcher_in_a_crash_loop(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    other_stutters_after(draw, &[episode(&[Pause], MainNode, BetweenMs(6_500, 8_000)).times(2), CRASH_LOOP])
}

/// A node is cut off 12 times. This finds a timeout that grows with each partition, without a limit.
pub fn many_partitions(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    main_stutters_after(draw, &[episode(&[Partition], MainNode, PAST_FIRST_TIMEOUT).times(12)])
}

/// A node has long pauses, and then has to learn that another one stutters. This finds a node whose own pauses spoil
/// its timeouts for the others.
pub fn watcher_often_paused(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let pauses = |times, lengths| episode(&[Pause], MainNode, lengths).times(times);
    other_stutters_after(
        draw,
        &[pauses(1, HALF_A_MINUTE), episode(&[Restart], OtherNode, BRIEF).times(4), pauses(4, PAST_ANY_TIMEOUT)],
    )
}

/// A stutter, and 11 episodes of any kind. This finds errors that add up over many faults.
pub fn many_episodes(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    main_stutters_after(
        draw,
        &[episode(&[Stutter], MainNode, PAST_ANY_TIMEOUT), episode(TRANSIENT_FAULTS, AnyNode, ANY_LENGTH).times(11)],
    )
}

/// A node is down five times, for long, and then for ever. This finds a timeout that grows with each restart, without a
/// limit.
pub fn often_down(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let parts = [episode(&[Restart], MainNode, PAST_ANY_TIMEOUT).times(5), crash_episode(MainNode)];
    let pace = Close { min_gap_ms: 200, max_gap_ms: 2_000 };
    Recipe { nodes: 3..=3, pace, parts: &parts }.generate(draw)
}

/// A node is back from the longest absence for a moment, and crashes. This finds a timeout that is derived from the
/// last silence, without a limit.
pub fn back_only_to_die(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let parts = [episode(&[Restart, Partition], MainNode, LONGEST_OUTAGE), crash_episode(MainNode)];
    let pace = Close { min_gap_ms: 1_000, max_gap_ms: 2_000 };
    Recipe { nodes: 3..=3, pace, parts: &parts }.generate(draw)
}

/// One of seven nodes outlives the others by nearly two minutes. This finds a node that drops its suspicions when it
/// hears nobody.
pub fn alone_for_minutes(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    // With the warm-up of up to 2.5 s, this just fits into the two minutes that the contract allows for seven nodes.
    let parts = [crash_episode(OtherNode).times(MAX_SMALL_CLUSTER - 2), crash_then_wait(OtherNode, ExactlyMs(117_000))];
    Recipe { nodes: MAX_SMALL_CLUSTER..=MAX_SMALL_CLUSTER, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Two of seven nodes are left, and both restart. This finds nodes that send only to a fixed few, which may all be
/// down.
pub fn survivors_restart(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let parts = [
        crash_episode(AnyNode).times(MAX_SMALL_CLUSTER - 2),
        episode(&[Restart], NextNode, NEAR_FIRST_TIMEOUT).times(2),
    ];
    Recipe { nodes: MAX_SMALL_CLUSTER..=MAX_SMALL_CLUSTER, pace: Overlapping, parts: &parts }.generate(draw)
}

/// One node is left, and it restarts. This finds a node that never suspects those that it has not heard since its boot.
pub fn last_one_restarts(draw: &mut Draw) -> Schedule {
    let count = draw_sizes(draw).nodes;
    let parts = [crash_episode(OtherNode).times(count - 1), episode(&[Restart], MainNode, ANY_LENGTH)];
    Recipe { nodes: count..=count, pace: Overlapping, parts: &parts }.generate(draw)
}

/// A node stutters from its boot on, and then crashes. This finds a timeout that grows too far if all measured gaps are
/// long.
pub fn stutterer_dies(draw: &mut Draw) -> Schedule {
    let count = draw_sizes(draw).nodes;
    // The longest stutter that the contract allows outside its longest runs.
    let parts =
        [episode(&[Stutter], MainNode, ExactlyMs(45_000)), crash_episode(MainNode), no_fault_for(TIME_TO_SETTLE)];
    Recipe { nodes: count..=count, pace: FromBoot, parts: &parts }.generate(draw)
}

/// Six faults of any kind follow each other closely. Then some nodes crash. This finds a recovery that fails if another
/// fault interrupts it.
pub fn in_quick_succession(draw: &mut Draw) -> Schedule {
    let Sizes { nodes: count, crashes } = draw_sizes(draw);
    let parts = [episode(TRANSIENT_FAULTS, AnyNode, ANY_LENGTH).times(6), crash_episode(AnyNode).times(crashes)];
    let pace = Close { min_gap_ms: 10, max_gap_ms: 2_000 };
    Recipe { nodes: count.max(4)..=MAX_SMALL_CLUSTER, pace, parts: &parts }.generate(draw)
}

/// All nodes but one are paused together, and then that one crashes. This finds nodes that stop suspecting for too long
/// after their own pause.
pub fn all_others_paused(draw: &mut Draw) -> Schedule {
    let count = draw_sizes(draw).nodes;
    let parts = [episode(&[Pause], NextNode, BetweenMs(28_000, 32_000)).times(count - 1), crash_episode(MainNode)];
    Recipe { nodes: count..=count, pace: Overlapping, parts: &parts }.generate(draw)
}

/// Each node has a fault, mostly at the same time. Then some nodes crash. This finds a recovery that needs one
/// undisturbed node.
pub fn all_at_once(draw: &mut Draw) -> Schedule {
    let Sizes { nodes: count, crashes } = draw_sizes(draw);
    let parts = [episode(TRANSIENT_FAULTS, NextNode, ANY_LENGTH).times(count), crash_episode(AnyNode).times(crashes)];
    Recipe { nodes: count..=count, pace: Overlapping, parts: &parts }.generate(draw)
}

/// A node crashes permanently, and the others must still suspect it after their own later faults. This finds a
/// suspicion that is raised only once, and can be lost.
pub fn after_a_death(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let fault = episode(&[Restart, Partition], MainNode, ANY_LENGTH);
    // With the gap of more than 5 s after an episode, the last 13 s take the run past `SETTLE_MS`.
    let parts = [fault, crash_then_wait(OtherNode, PAST_FIRST_TIMEOUT), fault, no_fault_for(ExactlyMs(13_000))];
    Recipe { nodes: 3..=5, pace: FromBoot, parts: &parts }.generate(draw)
}

/// A node has been down for three minutes when another one is paused. That one must still suspect it afterwards. This
/// finds a pause that clears old suspicions permanently.
pub fn after_an_old_death(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    // Together these nearly fill the six minutes that the contract allows for three nodes.
    let parts = [
        crash_then_wait(OtherNode, BetweenMs(175_000, 178_000)),
        episode(&[Pause], MainNode, HALF_A_MINUTE),
        no_fault_for(BetweenMs(138_000, 142_000)),
    ];
    Recipe { nodes: 3..=3, pace: OneAtATime, parts: &parts }.generate(draw)
}

/// Some nodes crash permanently, and then each of the others has a fault. This finds crashes that are missed when all
/// witnesses are disturbed.
pub fn survivors_in_trouble(draw: &mut Draw) -> Schedule {
    let Sizes { nodes: count, crashes } = draw_sizes(draw);
    let parts =
        [crash_episode(AnyNode).times(crashes), episode(TRANSIENT_FAULTS, NextNode, ANY_LENGTH).times(count - crashes)];
    Recipe { nodes: count..=count, pace: Overlapping, parts: &parts }.generate(draw)
}

/// A node restarts, and crashes again when it has hardly sent anything. This finds nodes that watch a new incarnation
/// only from its second heartbeat on.
pub fn back_for_a_moment(draw: &mut Draw) -> Schedule {
    let count = draw_sizes(draw).nodes;
    let parts = [UPTIME, BRIEF_RESTART, crash_episode(MainNode)];
    // The gap is the time from the restart to the crash: about one typical interval between heartbeats.
    let pace = Close { min_gap_ms: 170, max_gap_ms: 290 };
    Recipe { nodes: count..=count, pace, parts: &parts }.generate(draw)
}

/// One of seven nodes restarts, and crashes again while heartbeats of both incarnations are gossiped. This finds a
/// comparison by which each of the two looks newer than the other.
pub fn back_for_a_second(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let parts = [UPTIME, BRIEF_RESTART, crash_episode(MainNode)];
    let pace = Close { min_gap_ms: 300, max_gap_ms: 1_000 };
    Recipe { nodes: MAX_SMALL_CLUSTER..=MAX_SMALL_CLUSTER, pace, parts: &parts }.generate(draw)
}

/// Four faults of the kinds in `past` raise the timeouts for the main node, and then it crashes permanently. Before
/// that is noticed, a `fault` hits another node. This finds a running timeout that such a fault cancels or extends too
/// far.
pub fn during_the_wait(draw: &mut Draw, past: &'static [Episode], fault: &'static [Episode]) -> Schedule {
    skip_sizes(draw);
    let parts = [
        episode(past, MainNode, PAST_ANY_TIMEOUT).times(4),
        crash_then_wait(MainNode, NEAR_FIRST_TIMEOUT),
        episode(fault, OtherNode, PAST_FIRST_TIMEOUT),
    ];
    let pace = Close { min_gap_ms: 1_000, max_gap_ms: 2_000 };
    Recipe { nodes: 3..=3, pace, parts: &parts }.generate(draw)
}

/// A node is paused 60 times, and then has to notice a crash. This finds allowances for its own pauses that add up.
pub fn many_short_pauses(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let parts = [episode(&[Pause], MainNode, BetweenMs(300, 1_000)).times(60), crash_episode(OtherNode)];
    let pace = Close { min_gap_ms: 50, max_gap_ms: 300 };
    Recipe { nodes: 3..=3, pace, parts: &parts }.generate(draw)
}

/// Messages from two earlier boots of a node arrive after those of its third. This finds nodes that take any different
/// boot number for a newer one.
pub fn old_boots_arrive_late(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let parts = [UPTIME, episode(&[StaleBoots], MainNode, NEAR_FIRST_TIMEOUT), crash_episode(OtherNode)];
    Recipe { nodes: 4..=5, pace: Overlapping, parts: &parts }.generate(draw)
}

/// A node restarts nearly 300 times while it is cut off. This finds nodes that reject a boot number far ahead of the
/// one that they know.
pub fn hidden_crash_loop(draw: &mut Draw) -> Schedule {
    skip_sizes(draw);
    let parts = [crash_episode(OtherNode), episode(&[Partition], MainNode, PAST_ANY_TIMEOUT), CRASH_LOOP];
    Recipe { nodes: 3..=3, pace: Overlapping, parts: &parts }.generate(draw)
}

/// After a minute, the main node restarts while it can reach nobody. So it hears late what the others know of its
/// earlier incarnation.
fn isolated_restart(draw: &mut Draw, isolation: Part) -> Schedule {
    skip_sizes(draw);
    let parts = [no_fault_for(BetweenMs(60_000, 65_000)), isolation, episode(&[Restart], MainNode, NEAR_FIRST_TIMEOUT)];
    Recipe { nodes: 3..=3, pace: Overlapping, parts: &parts }.generate(draw)
}

/// A node restarts while it is cut off. This finds a restart that is announced only once.
pub fn restart_in_a_partition(draw: &mut Draw) -> Schedule {
    isolated_restart(draw, episode(&[Partition], MainNode, HALF_A_MINUTE))
}

/// A node restarts while the others are paused. This finds a restart that relies on prompt answers.
pub fn restart_among_sleepers(draw: &mut Draw) -> Schedule {
    isolated_restart(draw, episode(&[Pause], NextNode, HALF_A_MINUTE).times(2))
}

/// Random faults of all kinds at once. Then some nodes crash. This looks for combinations that no other scenario has.
pub fn storm(draw: &mut Draw) -> Schedule {
    let Sizes { nodes: count, crashes } = draw_sizes(draw);
    let parts = [episode(&[Storm], AnyNode, BetweenMs(10_000, 28_000)), crash_episode(AnyNode).times(crashes)];
    Recipe { nodes: count..=count, pace: Overlapping, parts: &parts }.generate(draw)
}
