//! The table of an exercise: its checks, each with its evidence, its scenarios and its searches.
//!
//! ```text
//! promise(CAUSE_FIRST, causes_come_first, &[REMOTE, LOST])
//!     .invariant()
//!     .scripted("always_ahead", runs(1), always_ahead)
//!     .random("bad_network", runs(20), bad_network)
//!     .search("late", exhaustive(nodes, small::late, Stamps::default)),
//!
//! check("the_earlier_promises_hold_through_crashes", &[RESTARTED])
//!     .testing(CAUSE_FIRST)
//!         .random("restarts", runs(10), restarts),
//! ```
//!
//! # Checks
//!
//! - [`promise(name, rule, evidence)`](promise) declares a property of the contract, and begins the check of the same
//!   name. The check holds if the rule accepts all its runs, and each item of the evidence has occurred in one of them.
//!   If an item is missing, the check is undecided.
//!   [`dyn_promise`] takes a closure as its rule.
//! - [`check(name, evidence)`](check()) begins a check without a rule of its own. A later stage uses it to test the
//!   earlier promises under new faults. `exercise.toml` gives each check its stage.
//! - [`testing(promise)`](Check::testing) says that the rule of that other promise judges the lines below it. Their
//!   evidence and their failures count for the check in which they stand.
//!
//! # Scenarios and searches
//!
//! A scenario has a name, a number of runs and a generator. [`runs(n)`](runs) is that number in a normal check. A
//! scenario with `runs(0)` is there only so that its released tokens still replay. [`with_released_runs`] gives the
//! released runs the indices that their tokens name, from `released_runs.txt`.
//!
//! | line | what it adds |
//! |---|---|
//! | [`random`](Check::random) | A scenario whose runs differ much. A deep check prefers these for its further runs. |
//! | [`scripted`](Check::scripted) | A scenario that is written out, or varies little. |
//! | [`extreme`](Check::extreme) | A scenario at the limits of the contract. It gives no evidence. |
//! | [`repeated_if`](Check::repeated_if) | Many runs of a short schedule, if the code comes close to a deadline. |
//! | [`timed`](Check::timed) | With nodes: a scenario that makes a trial run, and takes its times from the nodes' timers. |
//! | [`search`](Check::search) | The runs of a small cluster, up to the bounds in `docs/search.md`. |
//!
//! # Shared scenarios
//!
//! Exercises with nodes share these lines. A bare number in them is a number of runs, and an
//! [`Allowed`](worlds::processes::extremes::Allowed) says which faults the contract allows.
//!
//! | line | what happens in its runs |
//! |---|---|
//! | [`extremes`](Check::extremes) | The usual requests meet faults at the limits of the contract. |
//! | [`triggered`](Check::triggered) | Faults begin when a certain kind of message is sent. |
//! | [`outages_until_timers`](Check::outages_until_timers) | An outage ends just after a node has set a timer. |
//! | [`requests_before_timers`](Check::requests_before_timers) | After a loss, requests come just before a timer would fire. |
//! | [`restarts`](Check::restarts) | Nodes restart one after another, or just after a late duplicate. |
//! | [`late_duplicates`](Check::late_duplicates) | Messages arrive again much later, and their receivers crash. |
//! | [`late_duplicates_in`](Check::late_duplicates_in) | The same, in a schedule that the exercise draws. |
//! | [`in_turn`](Check::in_turn) | A large cluster has a rolling restart, while all messages are lost. |
//! | [`steady_stream`](Check::steady_stream) | Requests keep coming, without faults. |
//! | [`second_key`](Check::second_key) | A second key is used between the requests for the first. |
//! | [`alternating_keys`](Check::alternating_keys) | Two keys alternate at each node. |
//! | [`old_request`](Check::old_request) | A copy of a client's old request arrives just after its next one. |
//! | [`last_survivor`](Check::last_survivor) | All nodes but one crash for good. |
//! | [`values_in_any_order`](Check::values_in_any_order) | The usual runs write their values in another order. |
//!
//! # Where a rule holds
//!
//! These lines add no runs.
//!
//! - [`invariant`](Check::invariant): the rule holds under any faults. So it also judges plays and all runs with
//!   triggered faults, and a run that breaks it is shrunk to fewer nodes and shorter times.
//! - [`partial_invariant`](Check::partial_invariant) gives the part of the rule that holds under any faults. That part
//!   judges plays.
//! - [`eventually`](Check::eventually) gives the rule that judges a play when a deadline has passed without a move.
//! - [`holds_with_shorter_times`](Check::holds_with_shorter_times) and
//!   [`holds_with_fewer_nodes`](Check::holds_with_fewer_nodes) each allow one of the two ways of shrinking.
//! - [`needs_exact_times`](Check::needs_exact_times): the rule judges only simulated runs, and no real processes.
//!
//! # Order
//!
//! A check makes the runs of its own promise first, and then those of other promises, in the order in which the table
//! has these. Then come its searches, and last its extreme scenarios. The first failure ends it.
//!
//! Promises about plain functions have a [table of values](super::value_table).
//!
//! The methods of a [`Check`] are in `check.rs`, and those for exercises with nodes are in `node_check.rs`.

pub use super::assemble::schedules;
pub use super::check::{Check, check, dyn_promise, promise, with_released_runs};
pub use worlds::promise::numbering::{Runs, runs};
pub use worlds::promise::world::{DynRule, Rule};
