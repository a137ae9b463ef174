//! **Which came first?** Give every event of every node a time, so that an effect always has a later time than its
//! cause.
//!
//! - [`contract`]: what you implement ([`LamportClock`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of promises, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names. The small clusters of the searches are in `crate::small`.
//! - `world`: how the nodes run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::processes::evidence::{DELIVERED, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;
use sim::disk::Keep;

use crate::small::{self, AllStamped, Stamps};
use crate::traffic::{self, Crashes, MIXED, SIMPLE, Traffic};
pub use contract::{Answer, Event, LamportClock, Request, Stamp};
use rules::{AFTER_CRASH, LOCAL, REMOTE, TIED};
use scenarios::crashes::{self, set_back};
use scenarios::{Asked, mixed, similar_requests, sorting, sparse};
use world::Lamport;

type World = Clients<Lamport>;

// The promises that rules name, whichever check finds the breach.
const GOES_ON: &str = "time_goes_on_at_every_node";
const CAUSES: &str = "a_cause_comes_before_its_effect";

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
const HARD: &str = "every_promise_holds_in_hard_runs";

/// The exercise, with `N` as the nodes.
pub fn exercise<N: LamportClock>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: LamportClock>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: LamportClock>(configs: Vec<()>) -> Local<Lamport, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Lamport>) -> Exercise {
    let table =
        vec![stamps(nodes), own_times(nodes), causes(nodes), restarts(nodes), order(), gathered(HARD, &[AFTER_CRASH])];
    Exercise::from_node_table("ch02", "lamport_clock", nodes, table, world::playground())
}

#[rustfmt::skip]
fn stamps(nodes: Nodes<Lamport>) -> Spec<World> {
    promise::<World>(traffic::STAMPED, rules::every_event_is_stamped, &[DUPLICATED])
        .scripted("one_clock_ahead", runs(4), scenarios::one_clock_ahead)
        .numbered(30)
        .scripted("never_idle", [10], |_| scenarios::never_idle()).under(HARD)
        .scripted("restarts_on_the_way", [11], |_| scenarios::restarts_on_the_way(5_000, 1)).under(HARD)
        .scripted("copies_lives_apart", [13], |_| scenarios::copies_lives_apart()).under(HARD)
        .scripted("senders_stay_down", [14], |_| scenarios::senders_stay_down()).under(HARD)
        .scripted("similar_messages_to_itself", [15], |it| similar_requests(Asked::MessagesToItself, &mut it.random))
        .scripted("similar_messages", [16], |it| similar_requests(Asked::Messages, &mut it.random))
        .scripted("long_outages", [17], |it| scenarios::long_outages(&mut it.random)).under(HARD)
        .scripted("similar_events", [19], |it| similar_requests(Asked::LocalEvents, &mut it.random))
        // The mixed run with this index would have an expensive flood of local events. Long lives have such floods.
        .scripted("sparse", [28], |it| sparse(&mut it.random)).under(HARD)
        .random("mixed", when(|index| index >= MIXED && index % 4 == 0), |it| mixed(it, Crashes::Never)).under(HARD)
        .random("mixed_with_crashes", MIXED.., |it| mixed(it, Crashes::Anywhere)).under(HARD)
        .random("random_crashes", when(|index| index % 3 == 2), crashes::random_crashes).under(HARD)
        .random("calm", 0.., scenarios::calm)
        .search("calm_at_last", look(nodes, small::calm, AllStamped::default)).under(HARD)
        .played_by(|seen, _| traffic::requests_are_stamped(seen))
}

#[rustfmt::skip]
fn own_times(nodes: Nodes<Lamport>) -> Spec<World> {
    promise::<World>(
        GOES_ON,
        |seen, found| rules::time_goes_on(&Traffic::of(seen), found),
        &[LOCAL, DELIVERED],
    )
    .numbered(30)
    .scripted("copies_far_apart", [13], |_| scenarios::copies_far_apart(8, Vec::new()))
    .scripted("similar_messages_to_itself", [21], |it| similar_requests(Asked::MessagesToItself, &mut it.random))
    .scripted("similar_messages", [22], |it| similar_requests(Asked::Messages, &mut it.random))
    .scripted("similar_events", [23], |it| similar_requests(Asked::LocalEvents, &mut it.random))
    .scripted("sparse", [29], |it| sparse(&mut it.random)).under(HARD)
    // The indices that are left out would have expensive floods, which the other promises have.
    .random("mixed", when(|index| index >= MIXED && index % 4 != 0), |it| mixed(it, Crashes::Never)).under(HARD)
    .random("calm", 0.., scenarios::calm)
    .search("late", look(nodes, small::late, || Stamps::judged_by(rules::time_goes_on)))
    .played()
}

#[rustfmt::skip]
fn causes(nodes: Nodes<Lamport>) -> Spec<World> {
    let needs = &[REMOTE, LOST, OVERTAKEN, DUPLICATED];
    promise::<World>(
        CAUSES,
        |seen, found| rules::causes_come_first(&Traffic::of(seen), found),
        needs,
    )
    .random("troubled_events", runs(20), scenarios::troubled_events)
    .scripted("overtaken_and_lost", runs(1), |_| scenarios::overtaken_and_lost())
    .scripted("far_ahead", runs(1), |_| scenarios::far_ahead())
    .scripted("one_clock_ahead", runs(4), scenarios::one_clock_ahead)
    .numbered(30)
    // The mixed runs with these two indices would have expensive floods. `chain` and the busy links have such floods.
    .scripted("always_ahead", [24], |it| scenarios::always_ahead(&mut it.random))
    .scripted("sparse", [28], |it| sparse(&mut it.random)).under(HARD)
    .random("mixed", when(|index| index >= MIXED && index % 3 == 0), |it| mixed(it, Crashes::Never)).under(HARD)
    .random("mixed_with_crashes", MIXED.., |it| mixed(it, Crashes::Anywhere)).under(HARD)
    .random("troubled", 0.., scenarios::troubled).under(HARD)
    .search("late", look(nodes, small::late, || Stamps::judged_by(rules::causes_come_first)))
    .played()
}

#[rustfmt::skip]
fn restarts(nodes: Nodes<Lamport>) -> Spec<World> {
    promise::<World>("a_crash_does_not_turn_time_back", rules::outlasts_crashes, &[AFTER_CRASH, RESTARTED])
        .numbered(37)
        .random("short_lives", [8, 25], |it| set_back(crashes::short_lives(&mut it.random)))
        .scripted("longest_life", [9], |_| set_back(crashes::longest_life())).under(HARD)
        .scripted("first_writes_torn", [10], |it| set_back(crashes::crashes_in_a_row(it, Keep::FirstThenTorn(0))))
        .scripted("restarts_on_the_way", [11], |_| set_back(scenarios::restarts_on_the_way(110_000, 49))).under(HARD)
        .scripted("long_mixed_life", [12], |_| set_back(crashes::long_mixed_life())).under(HARD)
        .scripted("alone", [13], |_| set_back(crashes::alone()))
        .scripted("chain", [14], |_| set_back(crashes::chain())).under(HARD)
        .scripted("relay", [15], |_| set_back(crashes::relay())).under(HARD)
        .scripted("second_writes_torn", [16], |it| set_back(crashes::crashes_in_a_row(it, Keep::FirstThenTorn(1))))
        // The round numbers that don't divide 1,024 divide 1,000.
        .scripted("every_kind_passes_1000", [17], |_| set_back(crashes::every_kind_passes(1_000))).under(HARD)
        .scripted("long_outages", [18], |it| scenarios::long_outages(&mut it.random)).under(HARD)
        .scripted("block_lives", [19], |_| set_back(crashes::block_lives())).under(HARD)
        .scripted("interrupted_receipts", [21], |it| set_back(crashes::interrupted_receipts(20, &mut it.random)))
        .random("overtaken_at_once", [22], |it| crashes::overtaken(5, 0, &mut it.random))
        .scripted("conversation", [23], |_| set_back(crashes::conversation())).under(HARD)
        .scripted("every_kind_passes_100", [24], |_| set_back(crashes::every_kind_passes(100))).under(HARD)
        .random("overtaken_quickly", [26], |it| crashes::overtaken(3, 1, &mut it.random))
        .scripted("interrupted_late_copies", [27], |it| set_back(crashes::interrupted_receipts(1_100, &mut it.random)))
        .scripted("flood_to_all", [28], |_| set_back(crashes::flood_to_all())).under(HARD)
        .scripted("busy_sender_restarts", [30], |_| set_back(crashes::busy_sender_restarts())).under(HARD)
        .scripted("busy_link_is_down", [31], |_| set_back(crashes::busy_link_is_down())).under(HARD)
        .scripted("empty_lives", [32], |_| set_back(crashes::empty_lives())).under(HARD)
        .scripted("slow_lives", [33], |_| crashes::slow_lives()).under(HARD)
        .random("overtaken_with_copies", [34], |it| crashes::overtaken(4, 20, &mut it.random))
        .scripted("receipts_land_on_1000", [35], |_| set_back(crashes::receipts_land_on(1_000))).under(HARD)
        .scripted("receipts_land_on_1024", [36], |_| set_back(crashes::receipts_land_on(1_024))).under(HARD)
        .random("mixed_with_crashes", MIXED.., |it| mixed(it, Crashes::Anywhere)).under(HARD)
        .random("random_crashes", 0.., crashes::random_crashes)
        .search("crashes", look(nodes, small::crashes, || Stamps::judged_by(rules::goes_on_in_later_lives)))
        .extremes(&world::allowed(), Counts::USUAL).under(HARD)
        .triggered(&world::allowed(), 20, Schedules::Own).under(HARD)
        .played_by(rules::goes_on_after_crashes)
}

#[rustfmt::skip]
fn order() -> Spec<World> {
    promise::<World>("all_nodes_sort_events_into_one_order", rules::one_order, &[TIED])
        .random("lists_in_one_life", runs(30), sorting::in_one_life)
        .numbered(30)
        .random("short_lists", 0..SIMPLE, sorting::to_be_sorted)
        .scripted("sparse", [29], |it| sparse(&mut it.random))
        .random("long_lists_and_a_restart", SIMPLE.., sorting::to_be_sorted).under(HARD)
}
