//! How long a node of the log waits for the others, and for how long a leader refrains from repeating a large message.
//!
//! In the simulator a handler takes no time, so fixed timeouts are enough. A real node needs time to write and send its
//! log, and if that exceeds a fixed timeout, every view change fails. So the timeouts of real nodes grow with the size
//! of the log, and double after each view that fails (exponential backoff, as in Castro and Liskov, *Practical
//! Byzantine Fault Tolerance*, 1999). Only liveness depends on any of this.

use serde::Serialize;

use super::{LEADER_TIMEOUT_MS, VIEW_CHANGE_TIMEOUT_MS};
use crate::node::{Group, size_bytes};
use crate::replica::Index;

/// The time that a node is allowed for writing and sending each full megabyte of the log, in milliseconds.
const ALLOWANCE_PER_MEGABYTE_MS: u64 = 100;

/// A view change writes the log this many times in a row: at a member that joins, at the leader, and at that member again.
const WRITES_PER_VIEW_CHANGE: u64 = 3;

/// The backoff makes no wait longer than this, in milliseconds.
const MAX_BACKOFF_MS: u64 = 60_000;

/// The state from which a node derives its timeouts.
#[derive(Clone, Hash)]
pub struct Pacing {
    /// See [`Group::slack_ms`].
    slack_ms: u64,
    /// The extra time for writing or sending a log of the current size.
    allowance_ms: u64,
    /// How many view changes this node has started since it last saw a view commit an entry.
    view_changes: u32,
    /// For each member, the entries that this node last sent to it as the leader.
    in_flight: Vec<InFlight>,
}

/// Entries that may still be on their way to a member.
#[derive(Clone, Copy, Default, Hash)]
struct InFlight {
    last: Index,
    /// When they count as lost, on the leader's monotonic clock.
    lost_at_ms: u64,
}

impl Pacing {
    pub fn new(group: &Group) -> Self {
        let in_flight = vec![InFlight::default(); group.members.len()];
        Pacing { slack_ms: group.slack_ms, allowance_ms: 0, view_changes: 0, in_flight }
    }

    /// Whether the timeouts adapt at all. They don't in the simulator, where tokens and plays depend on them.
    pub fn is_adaptive(&self) -> bool {
        self.slack_ms > 0
    }

    /// How long to wait to hear from a leader.
    pub fn leader_timeout_ms(&self) -> u64 {
        self.with_backoff(LEADER_TIMEOUT_MS + self.slack_ms + self.allowance_ms)
    }

    /// How long to wait for a view to begin.
    pub fn view_change_timeout_ms(&self) -> u64 {
        self.with_backoff(VIEW_CHANGE_TIMEOUT_MS + self.slack_ms + WRITES_PER_VIEW_CHANGE * self.allowance_ms)
    }

    fn with_backoff(&self, wait_ms: u64) -> u64 {
        let factor = 2_u64.saturating_pow(self.view_changes.saturating_sub(1));
        wait_ms.saturating_mul(factor).min(MAX_BACKOFF_MS).max(wait_ms)
    }

    pub fn note_log(&mut self, log: &impl Serialize) {
        if self.is_adaptive() {
            self.allowance_ms = (size_bytes(log) / 1_000_000) as u64 * ALLOWANCE_PER_MEGABYTE_MS;
        }
    }

    pub fn note_view_change(&mut self) {
        if self.is_adaptive() {
            self.view_changes = self.view_changes.saturating_add(1);
            self.in_flight.fill(InFlight::default());
        }
    }

    /// Ends the backoff, because the current view has committed an entry.
    pub fn note_commit(&mut self) {
        self.view_changes = 0;
    }

    /// Takes note that the entries up to `last` have been sent to a member.
    pub fn note_sent(&mut self, member: usize, last: Index, now_ms: u64) {
        if self.allowance_ms > 0 {
            self.in_flight[member] = InFlight { last, lost_at_ms: now_ms + self.with_backoff(self.allowance_ms) };
        }
    }

    /// Whether entries may still be on their way to a member that has acknowledged the log up to `acknowledged`.
    /// Repeating a large log with every heartbeat would keep both nodes too busy to make progress.
    pub fn is_in_flight(&self, member: usize, acknowledged: Index, now_ms: u64) -> bool {
        let InFlight { last, lost_at_ms } = self.in_flight[member];
        acknowledged < last && now_ms < lost_at_ms
    }
}
