//! **Who is in the group?** Nodes join, leave, crash and come back, and each keeps a list of the members.
//!
//! A node's *contact* is the node through which it joins, and the only one that it knows at its boot. A group is
//! *formed* once its nodes have had time to list each other. A member *stops* when it crashes or is asked to leave.
//!
//! - [`contract`]: what you implement ([`Membership`]), the request ([`Leave`]) and your answer ([`Left`]).
//! - this file: the table of checks, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names, and the small cluster of the search.
//! - `world`: how the nodes start and run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, DUPLICATED, HELD_UP, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use search::exhaustive;

pub use contract::{
    AWAY_MS, BETWEEN_MS, CRASH_MS, Contact, FAREWELL_MS, JOIN_MS, LATE_MS, LEAVE_MS, Leave, Left,
    MAX_MESSAGES_A_SECOND, MAX_NODES, MAX_RESTARTS, MAX_STOPS, MESSAGE_MS, MESSAGES_A_WINDOW, Membership, RUN_MS,
    SETTLE_MS, WINDOW_MS,
};
use rules::played;
use rules::{ALL_LISTED, CRASH_NOTICED, LEAVE_NOTICED, LEFT, LISTED_AGAIN, OTHER_LISTED};
use scenarios::{crashing, duplicates, joining, leaving, mixed, returning, slow, small, trouble};
use world::Listing;

// The promises that are named in more than one place.
const NEWCOMER_IS_LISTED: &str = "a_newcomer_is_listed_by_all";
const CRASH_IS_REMOVED: &str = "a_crashed_node_is_removed";
const SLOW_IS_NOT_REMOVED: &str = "a_slow_member_is_not_removed";
const COMES_BACK: &str = "a_node_that_comes_back_is_listed_again";
const LISTS_SETTLE: &str = "in_the_end_all_lists_are_right";
const NOTHING_MADE_UP: &str = "nothing_is_made_up";
const FEW_MESSAGES: &str = "few_messages_are_enough";
const OLD_MESSAGES: &str = "old_messages_change_nothing";
const NO_STRANGER: &str = "a_node_lists_itself_and_no_stranger";

harness::node_exercise! {
    workload: Listing,
    node: N,
    view: N::members,
    exercise: assemble,
    for<N> where N: Membership
}

/// The types of a schedule's requests and settings, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Leave;
    pub use super::world::{NEVER, Starts};
}

fn assemble(nodes: Nodes<Listing>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch04", "swim_membership", nodes, table, world::playground())
}

/// Every check, with its rule, the evidence that it needs, its scenarios and its searches.
///
/// [`harness::exercise::table`] explains the notation.
#[rustfmt::skip]
fn table(nodes: Nodes<Listing>) -> Table<Listing> {
    vec![
        promise(NEWCOMER_IS_LISTED, rules::members_are_listed, &[ALL_LISTED])
            .random("joins", runs(20), joining::joins)
            .scripted("largest_group", runs(1), joining::largest_group),

        promise(CRASH_IS_REMOVED, rules::the_absent_are_removed, &[CRASH_NOTICED])
            .eventually(played::AFTER_CRASHES, played::the_crashed_are_removed)
            .scripted("one_crash", runs(3), crashing::one_crash)
            .random("crashes_for_good", runs(8), crashing::permanent_crashes)
            .scripted("one_by_one", runs(5), crashing::one_by_one)
            .last_survivor(scenarios::ordinary::CRASHES, 12),

        promise("leaving_is_faster_than_crashing", rules::leaving_is_fast, &[LEAVE_NOTICED, LEFT])
            .scripted("farewell_after_restarts", runs(6), leaving::farewell_after_restarts)
            .scripted("busy_farewell", runs(8), leaving::busy_farewell)
            .scripted("farewell_after_pause", runs(3), leaving::farewell_after_pause)
            .random("farewell_after_crashes", runs(11), leaving::farewell_after_crashes)
            .random("leaves", runs(22), leaving::leaves),

        promise(SLOW_IS_NOT_REMOVED, rules::members_stay_listed, &[CRASH_NOTICED, LOST, HELD_UP])
            .random("one_bad_link", runs(15), slow::one_bad_link)
            .random("quick_restarts", runs(10), slow::quick_restarts)
            .random("loss_and_pauses", runs(15), slow::loss_and_pauses)
            // Code that removes nobody has not shown that it can tell slow from dead.
            .scripted("one_crash", runs(1), crashing::one_crash),

        promise(COMES_BACK, rules::members_are_listed, &[LISTED_AGAIN, RESTARTED])
            .eventually(played::AFTER_A_RETURN, played::members_are_listed)
            .random("restarts", runs(6), returning::restarts)
            .scripted("restart_in_the_past", runs(1), returning::restart_in_the_past)
            .scripted("several_pauses", runs(3), returning::several_pauses)
            .random("one_pause", runs(9), returning::one_pause),

        promise(OLD_MESSAGES, rules::copies_change_nothing, &[CRASH_NOTICED, DUPLICATED])
            .random("echoes", runs(18), duplicates::echoes),

        promise(LISTS_SETTLE, rules::lists_settle, &[LISTED_AGAIN, CUT_OFF])
            .eventually(played::AFTER_ANY_FAULTS, played::lists_are_right)
            .scripted("relapses", runs(12), trouble::relapses)
            .random("long_partition", runs(16), trouble::long_partition)
            .random("trouble_with_delays", runs(16), trouble::with_delays)
            .random("trouble_with_traps", runs(16), trouble::with_crashes_in_handlers)
            .search("three", exhaustive(nodes, small::three, rules::CompleteLists::default)),

        promise(NOTHING_MADE_UP, rules::nothing_is_made_up, &[LEFT, LISTED_AGAIN])
            .invariant()
            .random("leaves", runs(6), mixed::leaves)
            .random("returns", runs(3), mixed::returns)
            .scripted("interrupted_farewell", runs(1), leaving::interrupted_farewell)
            .scripted("restarts", runs(1), returning::restarts),

        promise(FEW_MESSAGES, rules::messages_are_few, &[ALL_LISTED, CRASH_NOTICED])
            .random("joins", runs(3), joining::joins)
            .random("crashes_in_a_crowd", runs(2), crashing::crashes_in_a_crowd),

        promise(NO_STRANGER, rules::nothing_is_made_up, &[OTHER_LISTED])
            .random("joins", runs(6), joining::joins)
            .scripted("largest_group", runs(1), joining::largest_group),

        // These runs mix in the requests or faults of a later stage, or go to the limits.
        check("every_promise_holds_in_hard_runs", &[LISTED_AGAIN])
            .testing(NEWCOMER_IS_LISTED)
                .random("joins_with_churn", runs(8), joining::joins_with_churn)
            .testing(CRASH_IS_REMOVED)
                .scripted("long_gone", runs(8), crashing::long_gone)
                .random("crashes", runs(31), crashing::crashes)
            .testing(SLOW_IS_NOT_REMOVED)
                .random("crashes", runs(3), mixed::crashes)
            .testing(COMES_BACK)
                .random("returns", runs(16), returning::returns)
                .extreme("repeated", 12, |draw, _| returning::repeated_pauses(draw))
            .testing(LISTS_SETTLE)
                .extremes(&world::allowed(), Counts::USUAL)
                .triggered(&world::allowed(), 36, Schedules::Own)
                .outages_until_timers(&world::allowed(), 6, Schedules::Own)
                .clock_resets(&world::one_restart(), 4, Schedules::Own)
                .restarts(&world::allowed(), 3, Schedules::Own)
                .in_turn(&world::allowed(), 2, scenarios::ordinary::one_farewell)
            .testing(NOTHING_MADE_UP)
                .random("trouble", runs(6), mixed::trouble)
                .random("others", runs(3), mixed::others)
                .random("after_a_farewell", runs(12), leaving::after_a_farewell)
            .testing(FEW_MESSAGES)
                .random("crashes", runs(3), mixed::crashes)
                .random("trouble", runs(3), mixed::trouble)
                .random("stops_in_a_full_window", runs(9), leaving::stops_in_a_full_window),
    ]
}
