//! Situations that are ordinary in a real system, and that random schedules almost never produce.
//!
//! - `steady_stream`: requests come at a fixed rate for longer than a deadline. That starves code that waits for a gap,
//!   or that lets new requests go first.
//! - `second_key`: another key is used between the many requests for one. That exposes state that keys wrongly share.
//! - `alternating_keys`: the two keys alternate at every node. That exposes the same mistake in state that is kept for
//!   each node, such as a version vector, whose bound is too generous for one node to break it.
//! - `old_request`: a copy of a client's old request arrives while its next one is open.
//! - `last_survivor`: all nodes of a cluster crash for good, except one. No other node can do its work for it.
//!
//! This module decides what happens when. An exercise says how that becomes a schedule: with [`Requests`] for the first
//! four, and with [`Crashes`] for the last. Its table asks for each scenario with the
//! method of the same name of `exercise::table::Check`.
//!
//! # For an author
//!
//! Add each of these that the contract allows to the promise that it could break:
//!
//! ```text
//! .restarts(&allowed, 4, Schedules::Own)  // a rolling restart, and a crash after a late duplicate
//! .late_duplicates(&allowed, 8, Schedules::Own) // that crash after each kind of message in turn
//! .clock_resets(&allowed, 8, Schedules::Own) // the same wall clock at every boot
//! .in_turn(&allowed, 6, largest_cluster)  // a rolling restart of many nodes
//! .steady_stream(ordinary::REQUESTS, 4)   // also `second_key`, `alternating_keys` and `old_request`
//! .last_survivor(ordinary::CRASHES, 3)
//! ```
//!
//! `REQUESTS` and `CRASHES` give the contract's limits, and a function that makes the schedule. `scenarios/ordinary.rs`
//! of `total_order` and of `swim_membership` are short examples. Their numbers decide what is drawn, so they stay once
//! they are released.
//!
//! A run is judged only by its promise's rule and by the invariants. So a bound on disks or messages needs these
//! scenarios under its own promise. It may take many late duplicates to break such a bound; `.late_duplicates_in` takes
//! a schedule that has enough messages for that.
//!
//! # Mutants that pass without these scenarios
//!
//! - `restarts_in_turn`, `many_in_turn`: `pushes_in_turn` of `gossip_broadcast`.
//! - `steady_stream`: `clock_raised_on_delivery` of `total_order`.
//! - `second_key`: `one_count_for_all_keys` of `dynamo_quorum`.
//! - `last_survivor`: `long_suspicion` of `swim_membership`.
//! - `old_request`: `late_copy_overwrites_waiter` of `replicated_kv`.
//! - `late_duplicates`: `a_late_cancellation_reopens_a_note` of `saga`.
//! - `alternating_keys`: `gaps_in_a_context` of `dynamo_quorum`.
//!
//! # Values in any order, and luck
//!
//! If clients count their values up, code that takes the greatest value for the newest passes. Add
//! `.values_in_any_order(written_value, 8)` to the promise, where `written_value` returns the value in a request. It
//! makes the promise's usual runs with their values reversed or shuffled.
//!
//! A design that gossips with one random peer may miss a deadline in only one of 300 runs. `.repeated_if(CLOSE_CALL,
//! "luck", 1_200, race)` repeats a brief scenario that often, but only for code that gives the evidence `CLOSE_CALL` in
//! the first 16. Let the rule count it when the code needs more than half of its time. `harness/ch06/src/luck.rs` is an
//! example.

mod shapes;
#[cfg(test)]
mod tests;
mod timing;

use super::workload::{Schedule, Workload};
use crate::promise::scenario::Draw;

pub use shapes::{alternating_keys, old_request, second_key, steady_stream};
pub use timing::{Load, Survival, Turn, Waves};

/// How an exercise makes requests.
pub struct Requests<X: Workload> {
    /// The limits of its contract.
    pub load: Load,
    /// Makes the schedule of this many nodes with these requests, which are in the order of their times. There is at
    /// least one. The run has to go on for as long as its rule needs.
    pub schedule: fn(&mut Draw, usize, &[Turn]) -> Schedule<X>,
}

/// Decides the requests for this many nodes.
pub type Shape = fn(&Load, usize, &mut Draw) -> Vec<Turn>;

impl<X: Workload> Requests<X> {
    /// Draws a schedule whose requests have this shape.
    pub fn draw(&self, draw: &mut Draw, shape: Shape) -> Schedule<X> {
        let (nodes, turns) = turns(&self.load, draw, shape);
        (self.schedule)(draw, nodes, &turns)
    }
}

/// The number of nodes of a run, and its requests in this shape.
pub fn turns(load: &Load, draw: &mut Draw, shape: Shape) -> (usize, Vec<Turn>) {
    // A shape alternates between its cases from run to run. Each size has two runs in a row, so that it meets both an even
    // and an odd case.
    let nodes = load.nodes[(draw.index / 2) as usize % load.nodes.len()];
    (nodes, shape(load, nodes, draw))
}

/// How the nodes of an exercise crash for good.
pub struct Crashes<X: Workload> {
    /// The limits of its contract.
    pub waves: Waves,
    /// Makes the schedule with these crashes. The run has to go on for as long as its rule needs.
    pub schedule: fn(&mut Draw, &Survival) -> Schedule<X>,
}

impl<X: Workload> Crashes<X> {
    /// Draws a schedule in which all nodes but one crash.
    pub fn draw(&self, draw: &mut Draw) -> Schedule<X> {
        let survival = shapes::last_survivor(&self.waves, draw);
        (self.schedule)(draw, &survival)
    }
}
