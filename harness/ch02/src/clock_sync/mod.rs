//! **What time is it really?** Clients that know the true time within a bound, and use that to order transactions.
//!
//! - [`contract`]: what you implement ([`ClockSync`]), its requests and its answers.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs.
//! - `world`: how the nodes are run, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;

pub use contract::{
    ALLOWED_WIDTH_MS, Answer, BOOTED_MS, ClockSync, Interval, MAX_CRASHES, MAX_DRIFT_PERCENT, MAX_MESSAGES_PER_SECOND,
    MAX_NODES, MAX_RUN_MS, NARROW_MS, Request, SYNC_MS, WIDENING_PERCENT, server,
};
use rules::{ANSWERED, COMMITTED, IN_ORDER, NARROW};
use scenarios::Clocks::{Drifting, Exact};
use world::Timekeeping;

harness::node_exercise! {
    workload: Timekeeping,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: ClockSync
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::Ask;
}

fn assemble(nodes: Nodes<Timekeeping>) -> Exercise {
    Exercise::from_node_table("ch02", "clock_sync", nodes, table(), world::playground())
}

// The promises that are named in more than one place.
const AT_ONCE: &str = "every_request_for_the_time_is_answered_at_once";
const CONTAINS: &str = "the_interval_contains_the_true_time";
const GETS_NARROW: &str = "the_interval_gets_narrow";
const WIDENS: &str = "the_interval_widens_slowly";
const FORWARDS: &str = "the_clock_never_runs_backwards";
const ORDER: &str = "timestamps_respect_real_time_order";
const IN_TIME: &str = "a_transaction_is_committed_in_time";

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table() -> Table<Timekeeping> {
    let any_faults = Allowed { from_ms: BOOTED_MS, pause_ms: 0, crashes: MAX_CRASHES, ..Allowed::within(MAX_RUN_MS) };
    vec![
        promise(AT_ONCE, rules::answered_at_once, &[ANSWERED])
            .invariant()
            .needs_exact_times()
            .random("no_faults", runs(4), |draw| scenarios::no_faults(draw, Exact)),

        promise(CONTAINS, rules::contains_the_true_time, &[NARROW])
            .invariant()
            .needs_exact_times()
            .random("no_faults", runs(30), |draw| scenarios::no_faults(draw, Exact)),

        promise(GETS_NARROW, rules::is_true_and_narrow, &[NARROW])
            // Only this part of the rule judges interactive plays.
            .partial_invariant(rules::gets_narrow)
            .needs_exact_times()
            .random("no_faults", runs(20), |draw| scenarios::no_faults(draw, Exact)),

        check("the_interval_allows_for_drift", &[NARROW, CUT_OFF])
            .testing(CONTAINS)
                .random("long_partition", runs(12), scenarios::long_partition)
            .testing(GETS_NARROW)
                .random("drift", runs(20), |draw| scenarios::no_faults(draw, Drifting)),

        check("the_earlier_promises_hold_on_a_bad_network", &[NARROW, LOST, DUPLICATED, OVERTAKEN])
            .testing(GETS_NARROW)
                .random("bad_network", runs(60), scenarios::bad_network),

        promise(WIDENS, rules::widens_slowly, &[NARROW, CUT_OFF])
            .invariant()
            .needs_exact_times()
            .random("long_partition", runs(6), scenarios::long_partition)
            .random("bad_network", runs(30), scenarios::bad_network),

        promise(FORWARDS, rules::never_backwards, &[NARROW, RESTARTED])
            .invariant()
            .needs_exact_times()
            .random("frequent_requests", runs(16), scenarios::frequent_requests)
            .random("restarts", runs(16), scenarios::restarts)
            .random("slow_replies_after_a_restart", runs(4), scenarios::slow_replies_after_a_restart),

        check("the_earlier_promises_hold_through_crashes", &[NARROW, RESTARTED])
            .testing(GETS_NARROW)
                .random("restarts", runs(40), scenarios::restarts)
                .random("reply_to_an_earlier_boot", runs(30), scenarios::reply_to_an_earlier_boot)
                .extreme("clock_reset", 12, |draw, _| scenarios::clock_reset(draw)),

        promise(ORDER, rules::timestamps_are_in_order, &[IN_ORDER])
            .invariant()
            .needs_exact_times()
            .random("commits", runs(20), scenarios::commits)
            .random("commits_in_a_partition", runs(12), scenarios::commits_in_a_partition),

        promise(IN_TIME, rules::commits_in_time, &[COMMITTED, CUT_OFF])
            // The whole rule holds in every run, so all of it judges interactive plays. `.invariant()` would say that
            // too, but would also let shrinking lower the times and the number of nodes of a failing run. With
            // `.partial_invariant`, the report of a missed deadline keeps the times that the scenario drew.
            .partial_invariant(rules::commits_in_time)
            .needs_exact_times()
            .random("commits", runs(8), scenarios::commits)
            .random("commits_in_a_partition", runs(8), scenarios::commits_in_a_partition),

        promise("every_promise_holds_at_the_limits", rules::all_promises, &[NARROW, IN_ORDER])
            .scripted("longest_partition", runs(4), scenarios::longest_partition)
            .random("everything", runs(30), scenarios::everything)
            .extremes(&any_faults, Counts::USUAL)
            .triggered(&any_faults, 22, Schedules::Own)
            .outages_until_timers(&any_faults, 6, Schedules::Own)
            .restarts(&any_faults, 3, Schedules::Own),
    ]
}
