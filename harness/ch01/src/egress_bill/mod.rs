//! **Transport cost is zero.** Answer queries over a table whose partitions are stored in three regions: correctly, in
//! time, and cheaply.
//!
//! A *detour* is the failover to another replica when a region fails. The *main query* is the one that a schedule ends
//! with, its `Entry::Ask`. Other queries may run before it or at the same time.
//!
//! - [`contract`]: what you implement ([`QueryPlanner`]) and what you are given ([`Regions`], [`Catalog`]).
//! - `world`: the table and the regions, and how a schedule is played.
//! - `scenarios`: the schedules.
//! - `rules`: what is checked.
//!
//! The table in this file gives each check its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::Exercise;
use harness::exercise::table::Check;
use harness::exercise::table::{check, promise, runs, with_released_runs};
use harness::serve::Service;

pub use contract::{
    Aggregate, Catalog, Column, Comparison, Condition, FACTOR, FACTOR_AFTER_FAILURE, PartitionId, Price, Query,
    QueryError, QueryPlanner, Region, RegionError, Regions, Row, Select, Subquery, Value,
};
use rules::{
    ANSWERED, DETOUR, HURRIED, READ_AT_HOME, REFUSED, answers::*, bills::*, times::*, titles,
    together::every_promise_holds,
};
use scenarios::general::{anything, close_prices, shopping, single_query};
use scenarios::{Home, answers::*, corners, costs::*, failures::*, fault_free, other_queries, with_ample_time};
use world::history::evidence::*;
use world::{Cloud, proxy};

/// The exercise, with `P` as the planner.
pub fn exercise<P: QueryPlanner>() -> Exercise {
    let make: world::Constructor = |regions, catalog| Arc::new(P::new(regions, catalog));
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_table("ch01", "egress_bill", Cloud { make }, table)
}

/// The exercise, with the planner in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// The service that such a process runs, with `P` as the planner.
pub fn serve<P: QueryPlanner>() -> Box<dyn Service> {
    proxy::serve::<P>()
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
///
/// The evidence `CROSSED` is a reply from another region, and `HURRIED` is an answer under a tight deadline.
#[rustfmt::skip]
fn table() -> Vec<Check<Cloud>> {
    let promise = promise::<Cloud>;
    vec![
        promise(titles::AT_HOME, at_home, &[READ_AT_HOME])
            .random("calm", runs(10), fault_free(replicas_at_home_of_any_size)),

        promise(titles::FILTERS, results_only, &[CROSSED])
            .random("rows_from_afar", runs(6), rows_from_afar),

        promise(titles::AGGREGATES, results_only, &[CROSSED])
            .random("groups_from_afar", runs(6), groups_from_afar),

        promise(titles::BILL, bill, &[CROSSED])
            .random("calm", runs(7), fault_free(cheap_and_expensive_of_any_size))
            .scripted("lopsided", runs(6), |draw| lopsided(draw, Home::Up))
            .scripted("close_prices", runs(4), |draw| close_prices(draw, FACTOR, Home::Up))
            .random("shopping", runs(20), shopping),

        promise(titles::ANSWER, answer_unless_a_region_failed, &[REPLIED])
            .random("calm", runs(26), fault_free(scattered))
            .testing(titles::EACH_ROW_ONCE)
                .random("replicated", runs(10), |draw| replicated(draw, Home::Up)),

        promise(titles::AVERAGE, values_are_right, &[REPLIED, ANSWERED])
            .random("calm", runs(12), fault_free(averages)),

        promise(titles::GAPS, answer, &[REPLIED])
            .scripted("no_rows", runs(12), no_rows)
            .random("gaps", runs(20), gaps),

        promise(titles::LARGE_SUM, values_are_right, &[REPLIED, ANSWERED])
            .random("large_sums", runs(20), large_sums),

        promise(titles::EACH_ROW_ONCE, rows_count_once, &[REPLIED, ANSWERED])
            .random("replicated_rows", runs(8), replicated_rows),

        promise(titles::SAME_TIME, at_once, &[CROSSED])
            .random("everywhere", runs(14), everywhere),

        promise(titles::TOO_SLOW, in_time, &[HURRIED, REPLIED])
            .random("in_a_hurry", runs(16), in_a_hurry),

        promise(titles::ROUTED_AROUND, every_promise_holds, &[DOWN, SILENT, REPLIED])
            .random("one_down", runs(16), one_down),

        promise(titles::DETOUR_AT_ONCE, detours, &[DETOUR])
            .random("early_failure", runs(18), early_failure),

        promise(titles::DETOUR_BILL, detour_bill, &[DETOUR])
            .random("patient", runs(12), with_ample_time(single_query))
            .scripted("close_prices", runs(4), |draw| close_prices(draw, FACTOR_AFTER_FAILURE, Home::Down))
            .scripted("lopsided", runs(6), |draw| lopsided(draw, Home::Down)),

        promise(titles::DEADLINE, deadline, &[SILENT])
            .random("short_of_time", runs(16), short_of_time),

        promise(titles::NO_PARTIAL_ANSWER, refused, &[REFUSED, REPLIED])
            .random("last_replica_down", runs(8), last_replica_down)
            .random("patient", runs(12), with_ample_time(single_query)),

        promise(titles::NOT_ENOUGH_TIME, refused_in_time, &[REFUSED])
            .random("too_slow", runs(8), too_slow),

        check("deadlines_and_failures_break_no_earlier_promise", &[DOWN, SILENT, REPLIED])
            .testing(titles::AT_HOME)
                .random("after_outages", runs(11), |draw| replicas_at_home(draw, Callers::One))
            .testing(titles::BILL)
                .random("tight_deadlines", runs(12), |draw| cheap_and_expensive(draw, Size::Usual))
            .testing(titles::ANSWER)
                .random("scattered", runs(26), scattered)
            .testing(titles::AVERAGE)
                .random("averages", runs(16), averages)
            .testing(titles::EACH_ROW_ONCE)
                .random("home_is_down", runs(10), |draw| replicated(draw, Home::Down)),

        check("every_promise_holds_in_mixed_and_extreme_runs", &[DOWN, SILENT, REPLIED])
            .testing(titles::AT_HOME)
                .scripted("crowd", runs(1), |draw| replicas_at_home(draw, Callers::Crowd))
            .testing(titles::BILL)
                .scripted("many_partitions", runs(1), |draw| cheap_and_expensive(draw, Size::ManyPartitions))
                .scripted("crowd", runs(1), |draw| cheap_and_expensive(draw, Size::Crowd))
            .testing(titles::ROUTED_AROUND)
                .scripted("other_luck", runs(8), other_queries::other_luck)
                .scripted("sieve", runs(2), corners::sieve)
                .scripted("other_deadline", runs(8), other_queries::other_deadline)
                .random("blip", runs(9), other_queries::blip)
                .random("last_resort", runs(18), corners::last_resort)
                .scripted("twins", runs(5), other_queries::twins)
                .scripted("stranded", runs(9), corners::stranded)
                .scripted("costly_detour", runs(3), corners::costly_detour)
                .scripted("outage", runs(3), other_queries::outage)
                .random("two_failures", runs(8), corners::two_failures)
                .scripted("old_news", runs(4), corners::late_second_failure)
                .scripted("burst", runs(1), corners::burst)
                .random("anything", runs(102), anything)
                .extreme("any_lengths", 4, |draw, _| other_queries::any_lengths(draw))
            .testing(titles::DETOUR_BILL)
                .random("any_faults", runs(10), single_query)
            .testing(titles::NO_PARTIAL_ANSWER)
                .random("any_faults", runs(36), single_query),
    ]
}
