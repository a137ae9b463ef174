//! The inside of a service: the calls that it has carried out, its stock, and its outages.

use serde::{Deserialize, Serialize};
use sim::NodeId;
use sim::codec::{self, Blob};

use super::contract::Leg;

/// An item that no service has in stock.
pub const SOLD_OUT: u32 = 13;

/// An item that each service has only once.
pub const LAST_SEAT: u32 = 1;

/// An item that is never sold out, like all other items.
pub const IN_STOCK: u32 = 7;

/// What a service can be told to do with a leg.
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
    /// The guard of the service.
    pub guard: NodeId,
    /// The kind of call that fails.
    pub action: Action,
    /// When the outage begins. The service reads the wall clock, so that clock must be correct in this run.
    pub from_ms: u64,
    /// The first moment after the outage.
    pub until_ms: u64,
}

/// The calls that a service has carried out, in order. They are encoded here and not in generic code, because a guard
/// writes them at every call, and a learner's crate is not optimised.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(into = "Blob", try_from = "Blob")]
pub struct Journal(pub Vec<(Action, Leg)>);

impl Journal {
    /// Whether the service refuses this item now.
    pub fn is_sold_out(&self, item: u32) -> bool {
        let count = |wanted| self.0.iter().filter(|(action, leg)| (*action, leg.item) == (wanted, item)).count();
        item == SOLD_OUT || item == LAST_SEAT && count(Action::Book) > count(Action::Cancel)
    }

    /// Whether the service may have refused a leg since it had the journal `before`.
    pub fn may_have_refused(&self, leg: &Leg, before: &Journal) -> bool {
        let is_rival = |(_, other): &(Action, Leg)| other.item == LAST_SEAT && other != leg;
        before.is_sold_out(leg.item) || leg.item == LAST_SEAT && self.0.iter().skip(before.0.len()).any(is_rival)
    }
}

impl From<Journal> for Blob {
    fn from(journal: Journal) -> Blob {
        Blob(codec::save(&journal.0))
    }
}

impl TryFrom<Blob> for Journal {
    type Error = &'static str;

    fn try_from(bytes: Blob) -> Result<Journal, Self::Error> {
        codec::load(&bytes.0).map(Journal).ok_or("these bytes are not a service")
    }
}
