//! **Which came first?** Give every event of every node a time, so that an effect always has a later time than its
//! cause.
//!
//! - [`contract`]: what you implement ([`LamportClock`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of checks, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names. The small clusters of the searches are in `crate::small`.
//! - `world`: how the nodes run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
#[cfg(test)]
mod tests;
mod world;

use harness::exercise::node_table::{check, promise, runs, with_released_runs};
use harness::exercise::table::Check;
use harness::exercise::{Draw, Exercise};
use harness::processes::evidence::{DELIVERED, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};
use search::exhaustive;
use sim::disk::Keep;

use crate::small::{self, AllStamped, Stamps};
use crate::traffic::{self, Crashes, STAMPED, Traffic};
pub use contract::{
    Answer, Event, LamportClock, MAX_CRASHES, MAX_EVENTS, MAX_EVENTS_IN_ALL, MAX_LISTS, MAX_NODES, MAX_RUN_MS,
    MAX_STAMPS, MAX_TELLS, Request, Stamp,
};
use rules::{AFTER_CRASH, LOCAL, REMOTE, TIED};
use scenarios::crashes::{self, Overtaking, clocks_set_back};
use scenarios::sorting::{self, Lists};
use scenarios::{InFlight, RequestKind, mixed, similar_requests, skips, sparse};
use world::Lamport;

type World = Clients<Lamport>;

// The promises that are named in more than one place.
const TIMES_INCREASE: &str = "time_goes_on_at_every_node";
const CAUSES: &str = "a_cause_comes_before_its_effect";
const SURVIVES_CRASHES: &str = "a_crash_does_not_turn_time_back";
const ONE_ORDER: &str = "all_nodes_sort_events_into_one_order";

harness::node_exercise! {
    workload: Lamport,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: LamportClock
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Request, Stamp};
    pub use crate::traffic::Ask;
}

fn assemble(nodes: Nodes<Lamport>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch02", "lamport_clock", nodes, table, world::playground())
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table(nodes: Nodes<Lamport>) -> Vec<Check<World>> {
    // The duplicate in `interrupted_receipts` arrives before or after the receiver's next local event, which comes
    // 1,068 ms after the request for the message.
    const EARLY_COPY_MS: u64 = 20;
    const LATE_COPY_MS: u64 = 1_100;
    let similar = |asked| move |draw: &mut Draw| similar_requests(asked, &mut draw.random);
    let torn = |keep| move |draw: &mut Draw| clocks_set_back(crashes::crashes_in_a_row(draw, keep));
    let interrupted =
        |after_ms| move |draw: &mut Draw| clocks_set_back(crashes::interrupted_receipts(after_ms, &mut draw.random));
    let on_a_bad_network = &[REMOTE, LOST, OVERTAKEN, DUPLICATED];
    vec![
        promise(STAMPED, rules::every_event_is_stamped, &[DUPLICATED])
            .partial_invariant(|history, _| traffic::requests_are_stamped(history))
            .scripted("one_clock_ahead", runs(4), scenarios::one_clock_ahead)
            .scripted("similar_messages_to_itself", runs(1), similar(RequestKind::MessagesToItself))
            .scripted("similar_messages", runs(1), similar(RequestKind::Messages))
            .scripted("similar_events", runs(1), similar(RequestKind::LocalEvents))
            .random("calm", runs(9), scenarios::calm)
            .random("troubled_events", runs(6), scenarios::troubled_events),

        promise(TIMES_INCREASE, |history, evidence| rules::times_increase(&Traffic::of(history), evidence), &[LOCAL, DELIVERED])
            .invariant()
            .scripted("copies_far_apart", runs(1), |_| scenarios::copies_far_apart())
            .scripted("similar_messages_to_itself", runs(1), similar(RequestKind::MessagesToItself))
            .scripted("similar_messages", runs(1), similar(RequestKind::Messages))
            .scripted("similar_events", runs(1), similar(RequestKind::LocalEvents))
            .random("calm", runs(22), scenarios::calm)
            .search("late", exhaustive(nodes, small::late, || Stamps::judged_by(rules::times_increase))),

        promise(CAUSES, |history, evidence| rules::causes_come_first(&Traffic::of(history), evidence), on_a_bad_network)
            .invariant()
            .random("troubled_events", runs(20), scenarios::troubled_events)
            .scripted("overtaken_and_lost", runs(1), |_| scenarios::overtaken_and_lost())
            .scripted("far_ahead", runs(1), |_| scenarios::far_ahead())
            .scripted("one_clock_ahead", runs(4), scenarios::one_clock_ahead)
            .scripted("always_ahead", runs(1), |draw| scenarios::always_ahead(&mut draw.random))
            .scripted("long_exchange", runs(1), |_| scenarios::long_exchange())
            .search("late", exhaustive(nodes, small::late, || Stamps::judged_by(rules::causes_come_first))),

        promise(SURVIVES_CRASHES, rules::survives_crashes, &[AFTER_CRASH, RESTARTED])
            .partial_invariant(rules::times_increase_after_crashes)
            .random("short_lives", runs(2), |draw| clocks_set_back(crashes::short_lives(&mut draw.random)))
            .scripted("first_writes_torn", runs(1), torn(Keep::FirstThenTorn(0)))
            .scripted("second_writes_torn", runs(1), torn(Keep::FirstThenTorn(1)))
            .scripted("alone", runs(1), |_| clocks_set_back(crashes::alone()))
            .scripted("interrupted_receipts", runs(1), interrupted(EARLY_COPY_MS))
            .scripted("interrupted_late_copies", runs(1), interrupted(LATE_COPY_MS))
            .random("overtaken_at_once", runs(1), |draw| crashes::overtaken(Overtaking { nodes: 5, gap_ms: 0 }, &mut draw.random))
            .random("overtaken_quickly", runs(1), |draw| crashes::overtaken(Overtaking { nodes: 3, gap_ms: 1 }, &mut draw.random))
            .random("overtaken_with_copies", runs(1), |draw| crashes::overtaken(Overtaking { nodes: 4, gap_ms: 20 }, &mut draw.random))
            .random("random_crashes", runs(8), crashes::random_crashes)
            .search("crashes", exhaustive(nodes, small::crashes, || Stamps::judged_by(rules::times_increase_across_lives))),

        promise(ONE_ORDER, rules::one_order, &[TIED])
            .random("lists_in_one_life", runs(30), sorting::in_one_life)
            .random("short_lists", runs(10), |draw| sorting::sort_lists(draw, Lists::Short))
            .scripted("sparse", runs(1), |draw| sparse(&mut draw.random)),

        hard_runs(nodes),
    ]
}

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
#[rustfmt::skip]
fn hard_runs(nodes: Nodes<Lamport>) -> Check<World> {
    check("every_promise_holds_in_hard_runs", &[AFTER_CRASH])
        .testing(STAMPED)
            .scripted("never_idle", runs(1), |_| scenarios::never_idle())
            .steady_stream(scenarios::ordinary::REQUESTS, 2)
            .scripted("restarts_on_the_way", runs(1), |_| scenarios::restarts_on_the_way(InFlight { delay_ms: 5_000, restarts: 1 }))
            .scripted("copies_lives_apart", runs(1), |_| scenarios::copies_lives_apart())
            .scripted("senders_stay_down", runs(1), |_| scenarios::senders_stay_down())
            .scripted("long_outages", runs(1), |draw| scenarios::long_outages(&mut draw.random))
            .scripted("sparse", runs(1), |draw| sparse(&mut draw.random))
            .random("mixed", runs(2), |draw| mixed(draw, Crashes::Never))
            .random("mixed_with_crashes", runs(7), |draw| mixed(draw, Crashes::Anywhere))
            .random("random_crashes", runs(3), crashes::random_crashes)
            .search("calm_at_last", exhaustive(nodes, small::calm, AllStamped::default))
        .testing(TIMES_INCREASE)
            .scripted("sparse", runs(1), |draw| sparse(&mut draw.random))
            .random("mixed", runs(3), |draw| mixed(draw, Crashes::Never))
        .testing(CAUSES)
            .scripted("sparse", runs(1), |draw| sparse(&mut draw.random))
            .random("mixed", runs(2), |draw| mixed(draw, Crashes::Never))
            .random("mixed_with_crashes", runs(6), |draw| mixed(draw, Crashes::Anywhere))
            .random("troubled", runs(20), scenarios::troubled)
        .testing(SURVIVES_CRASHES)
            .scripted("longest_life", runs(1), |_| clocks_set_back(crashes::longest_life()))
            // The delay fills nearly the longest run. n3 restarts once more than n1, which makes the 50 crashes that
            // are allowed.
            .scripted("restarts_on_the_way", runs(1), |_| clocks_set_back(scenarios::restarts_on_the_way(InFlight { delay_ms: 110_000, restarts: 49 })))
            .scripted("long_mixed_life", runs(1), |_| clocks_set_back(crashes::long_mixed_life()))
            .scripted("chain", runs(1), |_| clocks_set_back(crashes::chain()))
            .scripted("relay", runs(1), |_| clocks_set_back(crashes::relay()))
            // A reserved block of 10, 50, 100, 250 or 500 times also ends at 1,000.
            .scripted("every_kind_passes_1000", runs(1), |_| clocks_set_back(crashes::every_kind_passes(1_000)))
            .scripted("every_kind_passes_100", runs(1), |_| clocks_set_back(crashes::every_kind_passes(100)))
            .scripted("long_outages", runs(1), |draw| scenarios::long_outages(&mut draw.random))
            .scripted("block_lives", runs(1), |_| clocks_set_back(crashes::block_lives()))
            .scripted("conversation", runs(1), |_| clocks_set_back(crashes::conversation()))
            .scripted("flood_to_all", runs(1), |_| clocks_set_back(crashes::flood_to_all()))
            .scripted("busy_sender_restarts", runs(1), |_| clocks_set_back(crashes::busy_sender_restarts()))
            .scripted("busy_link_is_down", runs(1), |_| clocks_set_back(crashes::busy_link_is_down()))
            .scripted("empty_lives", runs(1), |_| clocks_set_back(crashes::empty_lives()))
            .scripted("slow_lives", runs(1), |_| crashes::slow_lives())
            .scripted("receipts_land_on_1000", runs(1), |_| clocks_set_back(crashes::receipts_land_on(1_000)))
            .scripted("receipts_land_on_1024", runs(1), |_| clocks_set_back(crashes::receipts_land_on(1_024)))
            .random("mixed_with_crashes", runs(2), |draw| mixed(draw, Crashes::Anywhere))
            .extreme("restart_before_the_last_event", 1, |_, _| skips::restart_before_the_last_event())
            .extreme("small_steps", 3, |draw, _| skips::small_steps(draw))
            .extremes(&world::allowed(), Counts::USUAL)
            .triggered(&world::allowed(), 20, Schedules::Own)
            .clock_resets(&world::allowed(), 8, Schedules::Own)
            .restarts(&world::allowed(), 2, Schedules::Own)
        .testing(ONE_ORDER)
            .random("long_lists_and_a_restart", runs(19), |draw| sorting::sort_lists(draw, Lists::Long))
}
