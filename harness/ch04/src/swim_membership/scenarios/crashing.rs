//! Scenarios in which members crash, and the others must remove them from their lists within [`CRASH_MS`].
//!
//! The network is reliable. A [`Group`] builds the schedule, and a [`Churn`] describes a random series of stops.
//!
//! `latest_ms(deadline)` is the last time at which an event leaves room for that deadline before the run ends.
//!
//! The terms *stop* and *formed* are defined in `swim_membership/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::Pick;

use super::super::contract::*;
use super::super::world::FORMED_MS;
use super::churn::Churn;
use super::group::{EARLY_MS, Group, SOME_LATECOMERS, Schedule, latest_ms};

/// One member of a formed group crashes permanently. This finds a suspect that is never removed, or too late.
pub fn one_crash(draw: &mut Draw) -> Schedule {
    let mut group = Group::of_any_size(draw);
    let node = group.random.pick(&group.nodes);
    let at_ms = group.soon_after_forming_ms();
    group.crash_with_random_damage(node, at_ms, None);
    group.end_after(CRASH_MS)
}

/// Nodes boot at any time, and members crash permanently. This finds rumours that restart a timeout, or put a removed
/// node back.
pub fn permanent_crashes(draw: &mut Draw) -> Schedule {
    let mut group = Group::with_latecomers(draw, SOME_LATECOMERS);
    let churn = group.any_churn(latest_ms(CRASH_MS));
    group.churn(Churn { leave_probability: 0.0, ..churn.without_restarts() });
    group.end_after(CRASH_MS)
}

/// Members stop, mostly by a crash, and may restart. The last stop is permanent. This finds a timeout that grows with
/// each return.
pub fn crashes(draw: &mut Draw) -> Schedule {
    let mut group = Group::with_latecomers(draw, SOME_LATECOMERS);
    let churn = group.any_churn(latest_ms(CRASH_MS));
    group.churn(Churn { leave_probability: churn.leave_probability / 4.0, ends_down: true, ..churn });
    group.end_after(CRASH_MS)
}

/// Members crash at even intervals, each while the previous one may still be a suspect. This finds a new suspicion that
/// restarts the timeouts of earlier ones.
pub fn one_by_one(draw: &mut Draw) -> Schedule {
    // A spread of intervals, because the suspicion timeout of the design is unknown.
    let gap_ms = draw.case(&[2_700, 3_200, 3_600, 4_200, 4_900]);
    let mut group = Group::of_at_least(draw, MAX_STOPS + 1);
    let mut nodes = group.nodes.clone();
    nodes.shuffle(group.random);
    let from_ms = group.soon_after_forming_ms();
    for (turn, node) in (0..).zip(&nodes[..MAX_STOPS]) {
        group.crash_with_random_damage(*node, from_ms + turn * gap_ms, None);
    }
    group.end_after(CRASH_MS)
}

/// A member stops early and permanently. Other nodes boot up to the end of the run, and hear ever older gossip about
/// it. This finds the age of a heartbeat that wraps around, so that a newcomer lists the stopped node.
pub fn long_gone(draw: &mut Draw) -> Schedule {
    // Two or three nodes start the group, and at least two come later.
    let mut group = Group::of_at_least(draw, 5);
    let newcomers = group.nodes.split_off(group.random.random_range(2..=3));
    let stop_ms = group.random.pick(&[EARLY_MS, FORMED_MS]);
    let churn = Churn {
        leave_probability: 0.25,
        restart_probability: 0.0,
        has_long_absence: false,
        ..group.any_churn(latest_ms(CRASH_MS))
    };
    group.stop(group.nodes[1], stop_ms, churn);
    let mut at_ms = latest_ms(AWAY_MS);
    for node in newcomers {
        group.arrive(node, group.nodes[0], at_ms);
        at_ms -= group.random.random_range(2_000..=6_000);
    }
    group.end_after(JOIN_MS)
}

/// The largest group runs for a whole window of messages, and then members crash permanently. In every second run, one
/// node is the contact of all others. This finds too many messages, such as endless announcements of a crash, or pings
/// to a contact that is already listed.
pub fn crashes_in_a_crowd(draw: &mut Draw) -> Schedule {
    let is_star = draw.case(&[true, false]);
    let mut group = Group::of_exactly(draw, MAX_NODES);
    let nodes = group.nodes.clone();
    if is_star {
        nodes[1..].iter().for_each(|node| group.starts.contacts[node.index()] = nodes[0]);
    }
    for node in nodes.iter().rev().take(group.random.random_range(1..=MAX_STOPS)) {
        group.crash_with_random_damage(*node, FORMED_MS + WINDOW_MS, None);
    }
    group.end_after(CRASH_MS + JOIN_MS)
}
