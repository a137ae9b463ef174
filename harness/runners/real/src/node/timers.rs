//! A node's monotonic clock, and the timers that wait for it.

use std::time::Duration;

use sim::host::TimerId;
use tokio::time::Instant;

/// Deadlines are readings of the clock that handlers see, so no timer fires before its handler can see the deadline.
pub struct Timers {
    booted: Instant,
    at_boot_us: u64,
    /// Each timer with its deadline, in the order in which they were set.
    pending: Vec<(u64, TimerId)>,
}

impl Timers {
    /// The clock has this reading now.
    pub fn new(at_boot_us: u64) -> Timers {
        Timers { booted: Instant::now(), at_boot_us, pending: Vec::new() }
    }

    /// The reading of the clock.
    pub fn elapsed_us(&self) -> u64 {
        self.at_boot_us + self.booted.elapsed().as_micros() as u64
    }

    pub fn set(&mut self, timer: TimerId, deadline_us: u64) {
        self.pending.push((deadline_us, timer));
    }

    pub fn cancel(&mut self, timer: TimerId) {
        self.pending.retain(|(_, other)| *other != timer);
    }

    /// When the next timer is due.
    pub fn next(&self) -> Option<Instant> {
        let deadline_us = self.pending.iter().map(|(deadline_us, _)| *deadline_us).min()?;
        self.booted.checked_add(Duration::from_micros(deadline_us.saturating_sub(self.at_boot_us)))
    }

    /// Of the timers that are due at this reading, the one with the first deadline.
    pub fn first_due(&self, now_us: u64) -> Option<TimerId> {
        let due = self.pending.iter().filter(|(deadline_us, _)| *deadline_us <= now_us);
        due.min_by_key(|(deadline_us, _)| *deadline_us).map(|(_, timer)| *timer)
    }
}
