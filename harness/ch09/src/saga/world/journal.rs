//! The inside of a simulated booking service. Its whole state is a journal of the calls that it has carried out, each
//! of which booked or cancelled a leg (one step of a trip). The stock of an item is computed from that journal.

use sim::codec::{self, Blob};

use crate::saga::calls::Action;
use crate::saga::contract::{GuardConfig, Journal, Leg};

/// An item that no service has in stock.
pub const SOLD_OUT: u32 = 13;

/// An item that each service has only once.
pub const LAST_SEAT: u32 = 1;

/// An item that is never sold out, like all other items.
pub const IN_STOCK: u32 = 7;

impl Journal {
    /// The calls that the service has carried out, oldest first.
    pub fn calls(&self) -> &[(Action, Leg)] {
        &self.0
    }

    /// Whether the service refuses this item now.
    pub fn is_sold_out(&self, item: u32) -> bool {
        let count = |wanted| self.calls().iter().filter(|(action, leg)| (*action, leg.item) == (wanted, item)).count();
        item == SOLD_OUT || item == LAST_SEAT && count(Action::Book) > count(Action::Cancel)
    }

    /// Whether the service may have refused a leg since it had the journal `before`. For the last seat, any call for
    /// another leg counts: that leg held the seat just after or just before the call.
    pub fn may_have_refused(&self, leg: &Leg, before: &Journal) -> bool {
        let is_rival = |(_, other): &(Action, Leg)| other.item == LAST_SEAT && other != leg;
        before.is_sold_out(leg.item)
            || leg.item == LAST_SEAT && self.calls().iter().skip(before.calls().len()).any(is_rival)
    }
}

impl GuardConfig {
    /// Whether such a call fails when the guard's wall clock shows this time.
    pub(crate) fn fails(&self, action: Action, clock_ms: u64) -> bool {
        let now_ms = clock_ms.saturating_sub(sim::WALL_START_US / 1_000);
        self.outages.iter().any(|it| it.action == action && (it.from_ms..it.until_ms).contains(&now_ms))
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
