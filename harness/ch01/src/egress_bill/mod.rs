//! **Transport cost is zero.** Answer queries over a table whose partitions are stored in three regions: correctly, in
//! time, and cheaply.
//!
//! - [`contract`]: what you implement ([`QueryPlanner`]) and what you are given ([`Regions`], [`Catalog`]).
//! - `world`: the table and the regions, and how a schedule is played.
//! - `scenarios`: the schedules.
//! - `rules`: what is checked.
//!
//! The table in this file gives each promise its rule, its evidence and its scenarios.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::sync::Arc;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::serve::Service;

pub use contract::{
    Aggregate, Catalog, Column, Comparison, Condition, PartitionId, Price, Query, QueryError, QueryPlanner, Region,
    RegionError, Regions, Row, Select, Subquery, Value,
};
use contract::{FACTOR, FACTOR_AFTER_FAILURE};
use rules::{ANSWERED, DETOUR, HURRIED, READ_AT_HOME, REFUSED, answers::*, bills::*, times::*, together::routed};
use scenarios::general::{alone, anything, close_prices, shopping};
use scenarios::*;
use world::plan::evidence::*;
use world::{Cloud, proxy};

/// The exercise, with `P` as the planner.
pub fn exercise<P: QueryPlanner>() -> Exercise {
    let make: world::Make = |regions, catalog| Arc::new(P::new(regions, catalog));
    Exercise::from_table("ch01", "egress_bill", Cloud { make }, table())
}

/// The exercise, with the planner in a process of its own.
pub fn remote() -> Exercise {
    exercise::<proxy::Proxy>()
}

/// What the planner's process serves, with `P` as the planner.
pub fn serve<P: QueryPlanner>() -> Box<dyn Service> {
    proxy::serve::<P>()
}

// The promises whose rules also judge the runs of other promises.
const AT_HOME: &str = "a_replica_at_home_is_read_at_home";
const BILL: &str = "the_bill_is_at_most_twice_the_optimum";
const DETOUR_AT_ONCE: &str = "the_detour_begins_at_once";
const DETOUR_BILL: &str = "the_detour_is_cheap_too";
const DEADLINE: &str = "the_deadline_holds_to_the_millisecond";

// The checks that runs of other promises count for. Each belongs to the stage that deals with what those runs contain.
const ANSWER: &str = "the_answer_is_that_of_a_single_machine";
const TROUBLE: &str = "deadlines_and_failures_break_no_earlier_promise";
const EXTREMES: &str = "every_promise_holds_in_mixed_and_extreme_runs";

/// Every promise of the contract.
#[rustfmt::skip]
fn table() -> Vec<Spec<Cloud>> {
    let promise = promise::<Cloud>;
    vec![
        promise(AT_HOME, at_home, &[READ_AT_HOME]).numbered(12)
            .random("calm", runs(10), calm(replicas_at_home))
            .scripted("crowd", [11], replicas_at_home).under(EXTREMES)
            .random("after_outages", 0.., replicas_at_home).under(TROUBLE),
        promise("filters_run_where_the_data_is", results_only, &[CROSSED]).numbered(6)
            .random("rows_from_afar", 0.., rows_from_afar),
        promise("aggregates_run_where_the_data_is", results_only, &[CROSSED]).numbered(6)
            .random("groups_from_afar", 0.., groups_from_afar),
        promise(BILL, bill, &[CROSSED]).numbered(44)
            .random("calm", runs(7), calm(cheap_and_dear))
            .scripted("many_partitions", [7], cheap_and_dear).under(EXTREMES)
            .scripted("crowd", [13], cheap_and_dear).under(EXTREMES)
            .random("tight_deadlines", 0..14, cheap_and_dear).under(TROUBLE)
            .scripted("lopsided", 34..40, |draw| lopsided(draw, draw.index as usize - 34, false))
            .scripted("close_prices", 40..44, |draw| close_prices(draw, FACTOR, false))
            .random("shopping", 0.., shopping),
        promise(ANSWER, merged, &[CAME]).numbered(26)
            .random("calm", runs(26), calm(scattered))
            .random("scattered", 0.., scattered).under(TROUBLE),
        promise("an_average_is_that_of_all_rows", values, &[CAME, ANSWERED]).numbered(16)
            .random("calm", runs(12), calm(averages))
            .random("averages", 0.., averages).under(TROUBLE),
        promise("what_is_missing_somewhere_spoils_no_answer", answer, &[CAME]).numbered(32)
            .scripted("no_rows", 20..32, no_rows)
            .random("gaps", 0.., gaps),
        promise("a_sum_may_outgrow_64_bits", values, &[CAME, ANSWERED]).numbered(20)
            .random("large_sums", 0.., large_sums),
        promise("every_row_counts_once", once, &[CAME, ANSWERED]).numbered(20)
            .random("replicated_rows", runs(8), replicated_rows)
            .random("replicated", when(|i| i % 2 == 0), replicated).under(ANSWER)
            .random("home_is_down", 0.., replicated).under(TROUBLE),
        promise("regions_are_asked_at_the_same_time", at_once, &[CROSSED]).numbered(14)
            .random("everywhere", 0.., everywhere),
        promise("a_region_too_slow_for_the_deadline_is_avoided", in_time, &[HURRIED, CAME]).numbered(16)
            .random("in_a_hurry", 0.., in_a_hurry),
        promise("a_dead_region_is_routed_around", routed, &[DOWN, SILENT, CAME]).numbered(180)
            .random("one_down", runs(16), one_down)
            .scripted("other_luck", when(|i| i % 180 >= 172), corners::other_luck).under(EXTREMES)
            .scripted("sieve", when(|i| i % 180 >= 170), corners::sieve).under(EXTREMES)
            .scripted("other_deadline", when(|i| i % 180 >= 162), corners::other_deadline).under(EXTREMES)
            .random("blip", when(|i| i % 18 == 4), corners::blip).under(EXTREMES)
            .random("last_resort", when(|i| matches!(i % 18, 8 | 10)), corners::last_resort).under(EXTREMES)
            .scripted("twins", when(|i| i % 36 == 14), corners::twins).under(EXTREMES)
            .scripted("stranded", when(|i| i % 18 == 17), corners::stranded).under(EXTREMES)
            .scripted("costly_detour", when(|i| i % 54 == 33), corners::costly_detour).under(EXTREMES)
            .scripted("outage", when(|i| i % 43 == 20 && i % 180 != 63), corners::outage).under(EXTREMES)
            .random("two_failures", when(|i| i % 18 == 16), corners::two_failures).under(EXTREMES)
            .scripted("old_news", when(|i| i % 36 == 31), corners::old_news).under(EXTREMES)
            .scripted("burst", when(|i| i % 180 == 93), corners::burst).under(EXTREMES)
            .random("anything", 0.., anything).under(EXTREMES)
            .extreme("any_lengths", 4, |draw, _| corners::any_lengths(draw)).under(EXTREMES),
        promise(DETOUR_AT_ONCE, detours, &[DETOUR]).numbered(18)
            .random("early_failure", 0.., early_failure),
        promise(DETOUR_BILL, detour_bill, &[DETOUR]).numbered(20)
            .random("patient", runs(12), patient(alone))
            .scripted("close_prices", 16..20, |draw| close_prices(draw, FACTOR_AFTER_FAILURE, true))
            .scripted("lopsided", when(|i| i % 3 == 2 || i == 15), |draw| lopsided(draw, draw.index as usize / 3, true))
            .random("any_faults", 0.., alone).under(EXTREMES),
        promise(DEADLINE, deadline, &[SILENT]).numbered(16)
            .random("short_of_time", 0.., short_of_time),
        promise("no_answer_is_better_than_part_of_one", refused, &[REFUSED, CAME]).numbered(36)
            .random("last_replica_down", runs(8), last_replica_down)
            .random("patient", runs(12), patient(alone))
            .random("any_faults", 0.., alone).under(EXTREMES),
        promise("a_query_without_enough_time_is_refused", refused_in_time, &[REFUSED])
            .random("too_slow", runs(8), too_slow),
        gathered(TROUBLE, &[DOWN, SILENT, CAME]),
        gathered(EXTREMES, &[DOWN, SILENT, CAME]),
    ]
}
