//! The scenarios of `egress_bill`, and the limits and modifiers that they share.
//!
//! A scenario generates the schedule of one run: the prices and latencies of three regions, a partitioned table,
//! faults, and a query. Its `Draw` holds the index of the run and its random numbers.

pub mod answers;
pub mod corners;
pub mod costs;
pub mod failures;
pub mod general;
pub mod other_queries;
mod regions;

use harness::exercise::Draw;

use super::world::schedule::{Entry, MAX_QUERY_MS, Setup};

/// The input of one run.
pub type Schedule = explore::Schedule<Setup, Entry>;

// The limits that the contract states. Of its 80 queries, one is the query that a schedule is about.
const MAX_OTHER_QUERIES: u32 = 79;
const MAX_PARTITIONS: u32 = 300;
const MAX_PARTITION_ROWS: i64 = 300;
const MAX_PRICE: u64 = 10_000_000_000;
const MIN_LATENCY_MS: u64 = 5;
const MAX_LATENCY_MS: u64 = 60_000;

/// The longest pause, which is one day less than a planner's lifetime.
const MAX_IDLE_MS: u64 = 99 * 86_400_000;

/// Enough time for every region to time out, one after the other. With the usual latencies, that takes at most 360 ms.
const GENEROUS_DEADLINE_MS: u64 = 1_000;

/// A scenario with so much time that every region is fast enough, even after all others have failed.
pub fn with_ample_time(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let mut schedule = scenario(draw);
        for entry in &mut schedule.entries {
            if let Entry::Ask { query, .. } = entry {
                query.deadline_ms = MAX_QUERY_MS;
            }
        }
        schedule
    }
}

/// Only the table and the query of a scenario: no fault, no other query, and no hurry.
pub fn fault_free(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let mut schedule = with_ample_time(scenario)(draw);
        schedule
            .entries
            .retain(|entry| matches!(entry, Entry::Partition { .. } | Entry::Alike { .. } | Entry::Ask { .. }));
        schedule
    }
}

/// Whether the planner's own region fails during the query that a schedule is about.
#[derive(Clone, Copy, PartialEq)]
pub enum Home {
    /// It answers.
    Up,
    /// It fails, so its partitions need a detour.
    Down,
}
