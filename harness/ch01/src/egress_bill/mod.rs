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

use harness::exercise::table::{promise, when};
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

/// Every promise of the contract.
#[rustfmt::skip]
fn table() -> Vec<Spec<Cloud>> {
    let promise = promise::<Cloud>;
    vec![
        promise("a_replica_at_home_is_read_at_home", at_home, &[READ_AT_HOME]).numbered(12)
            .scripted("crowd", [11], replicas_at_home)
            .random("after_outages", 0.., replicas_at_home),
        promise("filters_run_where_the_data_is", results_only, &[CROSSED]).numbered(6)
            .random("rows_from_afar", 0.., rows_from_afar),
        promise("aggregates_run_where_the_data_is", results_only, &[CROSSED]).numbered(6)
            .random("groups_from_afar", 0.., groups_from_afar),
        promise("the_bill_is_at_most_twice_the_optimum", bill, &[CROSSED]).numbered(44)
            .scripted("many_partitions", [7], cheap_and_dear)
            .scripted("crowd", [13], cheap_and_dear)
            .random("tight_deadlines", 0..14, cheap_and_dear)
            .scripted("lopsided", 34..40, |draw| lopsided(draw, draw.index as usize - 34, false))
            .scripted("close_prices", 40..44, |draw| close_prices(draw, FACTOR, false))
            .random("shopping", 0.., shopping),
        promise("the_answer_is_that_of_a_single_machine", merged, &[CAME]).numbered(26)
            .random("scattered", 0.., scattered),
        promise("an_average_is_that_of_all_rows", values, &[CAME, ANSWERED]).numbered(16)
            .random("averages", 0.., averages),
        promise("what_is_missing_somewhere_spoils_no_answer", answer, &[CAME]).numbered(32)
            .scripted("no_rows", 20..32, no_rows)
            .random("gaps", 0.., gaps),
        promise("a_sum_may_outgrow_64_bits", values, &[CAME, ANSWERED]).numbered(20)
            .random("large_sums", 0.., large_sums),
        promise("every_row_counts_once", once, &[CAME, ANSWERED]).numbered(20)
            .random("replicated", when(|i| i % 2 == 0), replicated)
            .random("home_is_down", 0.., replicated),
        promise("regions_are_asked_at_the_same_time", at_once, &[CROSSED]).numbered(14)
            .random("everywhere", 0.., everywhere),
        promise("a_region_too_slow_for_the_deadline_is_avoided", in_time, &[HURRIED, CAME]).numbered(16)
            .random("in_a_hurry", 0.., in_a_hurry),
        promise("a_dead_region_is_routed_around", routed, &[DOWN, SILENT, CAME]).numbered(180)
            .scripted("other_luck", when(|i| i % 180 >= 172), corners::other_luck)
            .scripted("sieve", when(|i| i % 180 >= 170), corners::sieve)
            .scripted("other_deadline", when(|i| i % 180 >= 162), corners::other_deadline)
            .random("blip", when(|i| i % 18 == 4), corners::blip)
            .random("last_resort", when(|i| matches!(i % 18, 8 | 10)), corners::last_resort)
            .scripted("twins", when(|i| i % 36 == 14), corners::twins)
            .scripted("stranded", when(|i| i % 18 == 17), corners::stranded)
            .scripted("costly_detour", when(|i| i % 54 == 33), corners::costly_detour)
            .scripted("outage", when(|i| i % 43 == 20 && i % 180 != 63), corners::outage)
            .random("two_failures", when(|i| i % 18 == 16), corners::two_failures)
            .scripted("old_news", when(|i| i % 36 == 31), corners::old_news)
            .scripted("burst", when(|i| i % 180 == 93), corners::burst)
            .random("anything", 0.., anything)
            .extreme("any_lengths", 4, |draw, _| corners::any_lengths(draw)),
        promise("the_detour_begins_at_once", detours, &[DETOUR]).numbered(18)
            .random("early_failure", 0.., early_failure),
        promise("the_detour_is_cheap_too", detour_bill, &[DETOUR]).numbered(20)
            .scripted("close_prices", 16..20, |draw| close_prices(draw, FACTOR_AFTER_FAILURE, true))
            .scripted("lopsided", when(|i| i % 3 == 2 || i == 15), |draw| lopsided(draw, draw.index as usize / 3, true))
            .random("any_faults", 0.., alone),
        promise("the_deadline_holds_to_the_millisecond", deadline, &[SILENT]).numbered(16)
            .random("short_of_time", 0.., short_of_time),
        promise("no_answer_is_better_than_part_of_one", refused, &[REFUSED, CAME]).numbered(36)
            .random("any_faults", 0.., alone),
    ]
}
