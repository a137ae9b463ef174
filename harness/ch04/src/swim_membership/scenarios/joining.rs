//! Scenarios in which nodes join a group, each through its contact. The network is reliable, and all connected members
//! must list each other within [`JOIN_MS`].
//!
//! The term *contact* is defined in `swim_membership/mod.rs`.

use harness::exercise::Draw;

use super::super::contract::*;
use super::group::{Group, MANY_LATECOMERS, Schedule, latest_ms};

/// The largest group boots together, and nothing else happens. This finds messages that have no room for all members.
pub fn largest_group(draw: &mut Draw) -> Schedule {
    Group::of_exactly(draw, MAX_NODES).end_after(JOIN_MS)
}

/// Nodes boot at any time, also before their contacts, and none stops. This finds a node that gives up on its contact,
/// lists it before it has booted, or never merges two groups.
pub fn joins(draw: &mut Draw) -> Schedule {
    Group::with_latecomers(draw, MANY_LATECOMERS).end_after(JOIN_MS)
}

/// Nodes boot at any time, while others crash, leave and restart. This finds a join that fails if the contact stops in
/// the middle of it.
pub fn joins_with_churn(draw: &mut Draw) -> Schedule {
    let mut group = Group::with_latecomers(draw, MANY_LATECOMERS);
    let churn = group.any_churn(latest_ms(JOIN_MS));
    group.churn(churn);
    group.end_after(JOIN_MS)
}
