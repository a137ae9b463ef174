//! Scenarios for every exercise with nodes: a fault that is repeated many times, a fault that is as long as the
//! contract allows, a few faults of any lengths, and a network that is bad from the start.
//!
//! An author draws a few faults, with the lengths that come to mind. Bugs hide beyond and between those. Each run here
//! takes the nodes and the requests of one of the promise's own schedules, and replaces its faults. So an exercise only
//! says what its contract allows ([`Allowed`]).
//!
//! `heal_ms` is the time at which all faults of a run are over.

mod faults;
#[cfg(test)]
mod tests;

use sim::{NodeId, Random};

use super::aimed::{Act, Aimed};
use super::schedule::{Entry, Run};
use super::workload::{Scenarios, Schedule, Workload};
use crate::promise::scenario::{Draw, Scenario, Usual};
pub(super) use faults::{Bounds, Faults};

pub use faults::any_length;

/// A schedule with more nodes or requests would cost much time when it is made long.
const MAX_NODES: usize = 7;
const MAX_REQUESTS: u64 = 150;

/// A schedule with less time for faults is one that is meant to have none.
const MIN_BUSY_MS: u64 = 50;

/// How many of a promise's schedules are drawn to find one that fits.
pub const TRIES: usize = 2_000;

type Generator = fn(&Bounds, &mut Draw) -> Faults;

/// The faults under which a promise holds, in any combination. All are over at the run's `heal_ms`, and by then every
/// delayed message has arrived. Times are in milliseconds, and a limit of zero forbids its fault.
pub struct Allowed<X: Workload> {
    /// The longest run.
    pub run_ms: u64,
    /// No fault begins before this time.
    pub from_ms: u64,
    /// All faults are over by this time.
    pub until_ms: u64,
    /// Whether messages may be lost, also in partitions.
    pub loss: bool,
    /// Whether a message may arrive twice.
    pub duplication: bool,
    /// The longest time from the sending of a message to the arrival of its last copy.
    pub delay_ms: u64,
    /// The longest pause of a node.
    pub pause_ms: u64,
    /// The most crashes in a run. [`Workload::most_crashes`] applies as well.
    pub crashes: u64,
    /// How many nodes, counted from the first, a fault may aim at. The others belong to the course.
    pub victims: fn(&Run<X::Extra>) -> usize,
    /// Whether a schedule stays within the contract if it gets other faults, and more time for them.
    pub fits: fn(&Schedule<X>) -> bool,
    /// Puts off the times in a run's extra settings, when its faults last longer by this much.
    pub postpone: fn(&mut X::Extra, u64),
}

/// How many runs each scenario has in a normal check.
#[derive(Clone, Copy, Debug)]
pub struct Counts {
    /// Runs with one fault that is repeated many times.
    pub repeated: u64,
    /// Runs with one fault that is as long as it may be.
    pub longest: u64,
    /// Runs with a few faults of any lengths.
    pub any_lengths: u64,
    /// Runs in which all messages are late, and many are lost, from the start.
    pub bad_network: u64,
}

impl Counts {
    /// Few enough not to slow down a normal check noticeably. `--deep` has every kind of fault in each scenario.
    pub const USUAL: Counts = Counts { repeated: 4, longest: 4, any_lengths: 8, bad_network: 2 };

    /// No runs.
    pub const NONE: Counts = Counts { repeated: 0, longest: 0, any_lengths: 0, bad_network: 0 };
}

impl<X: Workload> Allowed<X> {
    /// Every kind of fault at every node, in runs of up to this length.
    pub fn within(run_ms: u64) -> Self {
        Allowed {
            run_ms,
            from_ms: 0,
            until_ms: run_ms,
            loss: true,
            duplication: true,
            delay_ms: u64::MAX,
            pause_ms: u64::MAX,
            crashes: u64::MAX,
            victims: |run| run.nodes,
            fits: |_| true,
            postpone: |_, _| {},
        }
    }

    /// The scenarios for this promise. A limit that is changed changes what they draw.
    pub fn scenarios(&self, promise: &'static str, counts: Counts) -> Scenarios<X> {
        let scenario = |(name, runs, faults): (_, _, Generator)| {
            let allowed = Allowed { ..*self };
            Scenario::new(promise, name, runs, move |draw, usual| {
                let schedule = allowed.draw_without_faults(usual, &mut draw.random);
                let schedule =
                    schedule.unwrap_or_else(|| panic!("no schedule of `{promise}` is small, and has time for faults"));
                let faults = faults(&allowed.bounds(&schedule.setup), draw);
                allowed.with_faults(schedule, faults)
            })
        };
        let all: [(_, _, Generator); 4] = [
            ("any_lengths", counts.any_lengths, faults::any_lengths),
            ("bad_network", counts.bad_network, faults::bad_network),
            ("longest", counts.longest, faults::longest),
            ("repeated", counts.repeated, faults::repeated),
        ];
        all.into_iter().filter(|(_, runs, _)| *runs > 0).map(scenario).collect()
    }

    /// One of the promise's own schedules, without its faults.
    fn draw_without_faults(
        &self,
        usual: Usual<'_, Run<X::Extra>, Entry<X::Ask>>,
        random: &mut Random,
    ) -> Option<Schedule<X>> {
        let mut schedule = (0..TRIES).map(|_| usual(random)).find(|schedule| self.admits(schedule))?;
        schedule.entries.retain(|entry| requests(entry) > 0);
        Some(schedule)
    }

    /// Whether a schedule is small, and has time for faults.
    pub(super) fn admits(&self, schedule: &Schedule<X>) -> bool {
        let Run { nodes, heal_ms, end_ms, .. } = schedule.setup;
        (2..=MAX_NODES).contains(&nodes)
            && (self.from_ms + MIN_BUSY_MS..=self.until_ms).contains(&heal_ms)
            && (heal_ms..=self.run_ms).contains(&end_ms)
            && schedule.entries.iter().map(requests).sum::<u64>() <= MAX_REQUESTS
            && (self.fits)(schedule)
    }

    /// The limits for the faults of a run with this set-up.
    pub fn bounds(&self, run: &Run<X::Extra>) -> Bounds {
        // A message takes one latency, and its duplicate comes up to two more after it, which makes three. For the
        // duplicate, the network takes a latency to be at least 1 ms. `longer_us` is the extra time of the slowest
        // link.
        let longer_us = run.longer_us.iter().map(|(.., by_us)| *by_us).max().unwrap_or(0);
        let transit_ms = (3 * run.latency_us.1.max(1_000) + longer_us).div_ceil(1_000);
        let crashes = |node| self.crashes.min(X::most_crashes(run, NodeId::new(node)));
        Bounds {
            nodes: run.nodes,
            from_ms: self.from_ms,
            busy_until_ms: run.heal_ms,
            // The schedule's time for recovery after its faults still has to fit into the longest run.
            until_ms: self.until_ms.min(self.run_ms - (run.end_ms - run.heal_ms)),
            transit_ms,
            loss: self.loss,
            duplication: self.duplication,
            delay_ms: self.delay_ms.saturating_sub(transit_ms),
            pause_ms: self.pause_ms,
            crashes: (0..(self.victims)(run)).map(crashes).collect(),
        }
    }

    /// The schedule with these faults. If they need more time than it has, all that follows the faults is put off.
    pub(super) fn with_faults(&self, mut schedule: Schedule<X>, faults: Faults) -> Schedule<X> {
        let run = &mut schedule.setup;
        let more_ms = faults.over_ms.saturating_sub(run.heal_ms);
        for entry in &mut schedule.entries {
            if let Entry::Ask { at_ms, .. } | Entry::Aimed(Aimed { at_ms, .. }) = entry
                && *at_ms >= run.heal_ms
            {
                *at_ms += more_ms;
            }
        }
        run.heal_ms += more_ms;
        run.end_ms += more_ms;
        (self.postpone)(&mut run.extra, more_ms);
        schedule.entries.extend(faults.all.into_iter().map(Entry::Fault));
        schedule
    }
}

/// Whether every request of a schedule comes within this time after its faults. That suits [`Allowed::fits`] if a
/// contract says when requests end.
pub fn asks_within<X: Workload>(schedule: &Schedule<X>, within_ms: u64) -> bool {
    let is_late =
        |entry: &Entry<_>| matches!(entry, Entry::Ask { at_ms, .. } if *at_ms > schedule.setup.heal_ms + within_ms);
    !schedule.entries.iter().any(is_late)
}

/// The number of requests that an entry makes. It is zero for a fault.
pub(super) fn requests<A>(entry: &Entry<A>) -> u64 {
    match entry {
        Entry::Ask { .. } => 1,
        Entry::Aimed(Aimed { act: Act::Ask { times, .. }, .. }) => *times,
        Entry::Aimed(_) | Entry::Fault(_) => 0,
    }
}
