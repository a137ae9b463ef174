//! **Who is in the group?** Nodes join, leave, crash and come back, and each keeps a list of the members.
//!
//! - [`contract`]: what you implement ([`Membership`]), the request ([`Leave`]) and your answer ([`Left`]).
//! - this file: the table of promises, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names, and the small cluster of the search.
//! - `world`: how the nodes start and run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::processes::evidence::{CUT_OFF, DUPLICATED, HELD_UP, LOST, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

pub use contract::{Contact, Leave, Left, Membership};
use rules::{ALL_LISTED, CRASH_NOTICED, LEAVE_NOTICED, LEFT, LISTED_AGAIN, OTHER_LISTED};
use scenarios::{mixed, small, trouble};
use world::Listing;

type World = Clients<Listing>;

// The promises that rules name, whichever check finds the breach.
const CRASH_IS_REMOVED: &str = "a_crashed_node_is_removed";
const FEW_MESSAGES: &str = "few_messages_are_enough";

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
const HARD: &str = "every_promise_holds_in_hard_runs";

/// The exercise, with `N` as the nodes.
pub fn exercise<N: Membership>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: Membership>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: Membership>(configs: Vec<Contact>) -> Local<Listing, N> {
    Local::new(configs, N::members)
}

fn with(nodes: Nodes<Listing>) -> Exercise {
    let table = vec![
        joins(),
        crashes(),
        leaves(),
        slowness(),
        returns(),
        copies(),
        settling(nodes),
        truth(),
        budget(),
        strangers(),
        gathered(HARD, &[LISTED_AGAIN]),
    ];
    Exercise::from_node_table("ch04", "swim_membership", nodes, table, world::playground())
}

#[rustfmt::skip]
fn joins() -> Spec<World> {
    promise::<World>("a_newcomer_is_listed_by_all", rules::members_are_listed, &[ALL_LISTED])
        .numbered(30)
        .random("joins_with_churn", when(|index| index % 3 == 2), scenarios::joins_with_churn).under(HARD)
        .random("joins", 0.., scenarios::joins)
        .scripted("largest_group", runs(1), scenarios::largest_group)
}

#[rustfmt::skip]
fn crashes() -> Spec<World> {
    promise::<World>(CRASH_IS_REMOVED, rules::the_absent_are_removed, &[CRASH_NOTICED])
        .scripted("one_crash", runs(3), scenarios::one_crash)
        .random("crashes_for_good", runs(8), scenarios::crashes_for_good)
        .numbered(44)
        .scripted("long_gone", when(|index| index % 44 >= 36), scenarios::long_gone).under(HARD)
        .scripted("one_by_one", when(|index| index % 44 >= 31), scenarios::one_by_one)
        .random("crashes", 0.., scenarios::crashes).under(HARD)
}

#[rustfmt::skip]
fn leaves() -> Spec<World> {
    promise::<World>("leaving_is_faster_than_crashing", rules::leaving_is_fast, &[LEAVE_NOTICED, LEFT])
        .numbered(50)
        .scripted("farewell_after_restarts", when(|index| index % 50 >= 44), scenarios::farewell_after_restarts)
        .scripted("busy_farewell", when(|index| index % 50 >= 36), scenarios::busy_farewell)
        .scripted("farewell_after_pause", when(|index| index % 50 >= 33), scenarios::farewell_after_pause)
        .random("farewell_after_crashes", when(|index| index % 3 == 2), scenarios::farewell_after_crashes)
        .random("leaves", 0.., scenarios::leaves)
}

#[rustfmt::skip]
fn slowness() -> Spec<World> {
    promise::<World>("a_slow_member_is_not_removed", rules::members_stay_listed, &[CRASH_NOTICED, LOST, HELD_UP])
        .numbered(45)
        .random("crashes", when(|index| index % 9 == 8), mixed::crashes).under(HARD)
        .random("one_bad_link", when(|index| index % 3 == 1), scenarios::one_bad_link)
        .random("quick_restarts", when(|index| index % 3 == 2), scenarios::quick_restarts)
        .random("loss_and_pauses", 0.., scenarios::loss_and_pauses)
        // Code that removes nobody has not shown that it can tell slow from dead.
        .scripted("one_crash", runs(1), scenarios::one_crash)
}

#[rustfmt::skip]
fn returns() -> Spec<World> {
    promise::<World>("a_node_that_comes_back_is_listed_again", rules::members_are_listed, &[LISTED_AGAIN, RESTARTED])
        .random("restarts", runs(6), scenarios::restarts)
        .scripted("restart_in_the_past", runs(1), scenarios::restart_in_the_past)
        .numbered(36)
        .scripted("several_pauses", when(|index| index % 12 == 11), scenarios::several_pauses)
        .random("one_pause", when(|index| index % 3 == 2), scenarios::one_pause)
        .random("returns", 0.., scenarios::returns).under(HARD)
        .extreme("repeated", 12, |it, _| scenarios::repeated_pauses(it)).under(HARD)
}

#[rustfmt::skip]
fn copies() -> Spec<World> {
    promise::<World>("old_messages_change_nothing", rules::copies_change_nothing, &[CRASH_NOTICED, DUPLICATED])
        .numbered(18)
        .random("echoes", 0.., scenarios::echoes)
}

#[rustfmt::skip]
fn settling(nodes: Nodes<Listing>) -> Spec<World> {
    promise::<World>("in_the_end_all_lists_are_right", rules::lists_settle, &[LISTED_AGAIN, CUT_OFF])
        .numbered(60)
        .scripted("relapses", when(|index| index % 60 >= 48), trouble::relapses)
        .random("long_partition", when(|index| index % 3 == 0), trouble::long_partition)
        .random("trouble_with_delays", when(|index| index % 3 == 1), trouble::with_delays)
        .random("trouble_with_traps", 0.., trouble::with_traps)
        .search("three", look(nodes, small::three, rules::Complete::default))
        .extremes(&world::allowed(), Counts::USUAL).under(HARD)
        .triggered(&world::allowed(), 48, Schedules::Own).under(HARD)
}

#[rustfmt::skip]
fn truth() -> Spec<World> {
    promise::<World>("nothing_is_made_up", rules::nothing_is_made_up, &[LEFT, LISTED_AGAIN])
        .numbered(30)
        .random("leaves", when(|index| index % 5 == 0), mixed::leaves)
        .random("trouble", when(|index| index % 5 == 2), mixed::trouble).under(HARD)
        .random("returns", when(|index| index % 10 == 3), mixed::returns)
        .random("others", when(|index| index % 10 == 8), mixed::others).under(HARD)
        .random("after_a_farewell", 0.., scenarios::after_a_farewell).under(HARD)
        .scripted("interrupted_farewell", runs(1), scenarios::interrupted_farewell)
        .scripted("restarts", runs(1), scenarios::restarts)
        .played()
}

#[rustfmt::skip]
fn budget() -> Spec<World> {
    promise::<World>(FEW_MESSAGES, rules::messages_are_few, &[ALL_LISTED, CRASH_NOTICED])
        .numbered(18)
        .random("joins", when(|index| index % 6 == 0), scenarios::joins)
        .random("crashes", when(|index| index % 6 == 2), mixed::crashes).under(HARD)
        .random("trouble", when(|index| index % 6 == 4), mixed::trouble).under(HARD)
        .random("stops_in_a_full_window", 0.., scenarios::stops_in_a_full_window).under(HARD)
        .random("crashes_in_a_crowd", runs(2), scenarios::crashes_in_a_crowd)
}

#[rustfmt::skip]
fn strangers() -> Spec<World> {
    promise::<World>("a_node_lists_itself_and_no_stranger", rules::nothing_is_made_up, &[OTHER_LISTED])
        .random("joins", runs(6), scenarios::joins)
        .scripted("largest_group", runs(1), scenarios::largest_group)
}
