//! The calls that a booking service gets for a leg (one step of a trip), and the times at which they fail.

use serde::{Deserialize, Serialize};
use sim::NodeId;

/// A kind of call to a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Action {
    /// The leg is booked.
    Book,
    /// The leg is cancelled.
    Cancel,
}

impl Action {
    /// The action as a participle: "booked".
    pub fn done(self) -> &'static str {
        if self == Action::Book { "booked" } else { "cancelled" }
    }
}

/// A time during which one kind of call fails at a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Outage {
    /// The node in front of the service.
    pub guard: NodeId,
    /// The kind of call that fails.
    pub action: Action,
    /// When the outage begins. The service reads its guard's wall clock, so the outage is left out of a run in which
    /// that clock is wrong.
    pub from_ms: u64,
    /// The first moment after the outage.
    pub until_ms: u64,
}
