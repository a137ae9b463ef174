//! **Whose turn is it?** Nodes share a lock without a server, and take turns in an order that respects causality.
//!
//! A *stay* is the time that a node holds the lock. A *greeting* is an application message from one node to another,
//! which can make one request a cause of another. Its receiver has then heard of every request that its sender knew of,
//! and must not overtake those requests.
//!
//! - [`contract`]: what you implement ([`MutualExclusion`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of checks, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names, and the small clusters of the searches.
//! - `world`: what a run can contain, how clients behave, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{check, promise, runs, with_released_runs};
use harness::exercise::table::Check;
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};
use search::exhaustive;

pub use contract::{
    ALONE_MS, Answer, LATEST_MS, MAX_NODES, MESSAGE_MS, MutualExclusion, RIVALS_MS, Request, SILENCE_MS,
};
use rules::{GREETED, HANDED_ON, HEARD, QUEUED};
use scenarios::{MinNodes, Sizes, any_faults, delays, duplicates, no_faults, rumours, small};
use world::Locking;

type World = Clients<Locking>;

// The promises that are named in more than one place.
const ONE_AT_A_TIME: &str = "one_node_is_inside_at_a_time";
const FREE_LOCK: &str = "a_free_lock_is_taken";
const DELAYS: &str = "delays_and_pauses_let_nobody_in";
const DUPLICATES: &str = "duplicates_let_nobody_in";
const RECOVERY: &str = "no_fault_blocks_the_lock";
const FIRST_COME: &str = "first_come_first_served";
const GREETINGS: &str = "greetings_arrive";
const HEARD_FIRST: &str = "a_request_that_was_heard_of_goes_first";
const FEW_MESSAGES: &str = "messages_are_few";

harness::node_exercise! {
    workload: Locking,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: MutualExclusion
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::Request;
    pub use super::world::{Ask, Times};
}

fn assemble(nodes: Nodes<Locking>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch02", "mutual_exclusion", nodes, table, world::playground())
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table(nodes: Nodes<Locking>) -> Vec<Check<World>> {
    vec![
        promise(ONE_AT_A_TIME, rules::one_at_a_time, &[HANDED_ON])
            .invariant()
            .random("no_faults", runs(44), |draw| no_faults(draw, Sizes::UpToUsual)),

        promise(FREE_LOCK, rules::a_free_lock_is_taken, &[HANDED_ON])
            .random("no_faults", runs(44), |draw| no_faults(draw, Sizes::UpToUsual)),

        promise(DELAYS, rules::one_at_a_time, &[HANDED_ON, OVERTAKEN, HELD_UP])
            .random("delays", runs(87), |draw| delays(draw, Sizes::AllButLarge)),

        promise(DUPLICATES, rules::one_at_a_time, &[HANDED_ON, DUPLICATED])
            .random("duplicates", runs(69), |draw| duplicates(draw, Sizes::AllButLarge))
            .random("stale_copies", runs(20), scenarios::stale_copies)
            .search("duplicates", exhaustive(nodes, small::duplicates, rules::Exclusion::default)),

        promise(RECOVERY, rules::a_free_lock_is_taken, &[HANDED_ON, OVERTAKEN, DUPLICATED, HELD_UP])
            .random("any_faults", runs(69), |draw| any_faults(draw, Sizes::AllButLarge))
            .random("stale_copies", runs(21), scenarios::stale_copies)
            .scripted("backlog", runs(7), |draw| scenarios::backlog(draw, MinNodes(5)))
            .search("calm_at_last", exhaustive(nodes, small::recovery, rules::Progress::default)),

        promise(FIRST_COME, rules::first_come_first_served, &[QUEUED])
            .random("no_faults", runs(39), |draw| no_faults(draw, Sizes::AllButLarge))
            .random("any_faults", runs(19), |draw| any_faults(draw, Sizes::AllButLarge))
            .random("backlog", runs(36), |draw| scenarios::backlog(draw, MinNodes(7)))
            .scripted("slow_queue", runs(11), scenarios::slow_queue),

        promise(GREETINGS, rules::greetings_arrive, &[GREETED])
            .partial_invariant(|history, _| rules::no_greeting_is_invented(history))
            .random("only_greetings", runs(16), scenarios::only_greetings),

        promise(HEARD_FIRST, rules::known_requests_go_first, &[HEARD])
            .invariant()
            .random("rumours", runs(165), |draw| rumours(draw, Sizes::AllButLarge))
            .random("old_news", runs(33), scenarios::old_news),

        promise(FEW_MESSAGES, rules::messages_are_few, &[HANDED_ON])
            .random("no_faults", runs(33), |draw| no_faults(draw, Sizes::AllButLarge))
            .scripted("tight_budget", runs(16), scenarios::tight_budget),

        // The last check has the runs that mix in the requests or faults of a later stage, and those at the limits.
        check("every_promise_holds_in_hard_runs", &[HANDED_ON])
            .testing(ONE_AT_A_TIME)
                .random("large", runs(8), |draw| no_faults(draw, Sizes::Large))
                .random("slow", runs(8), |draw| no_faults(draw, Sizes::Slow))
            .testing(FREE_LOCK)
                .random("large", runs(8), |draw| no_faults(draw, Sizes::Large))
                .random("slow", runs(8), |draw| no_faults(draw, Sizes::Slow))
            .testing(DELAYS)
                .random("large", runs(13), |draw| delays(draw, Sizes::Large))
            .testing(DUPLICATES)
                .scripted("overtaken_copies", runs(5), scenarios::overtaken_copies)
                .scripted("wraparound", runs(11), scenarios::wraparound)
                .random("large", runs(15), |draw| duplicates(draw, Sizes::Large))
            .testing(RECOVERY)
                .scripted("overtaken_copies", runs(8), scenarios::overtaken_copies)
                .random("large", runs(15), |draw| any_faults(draw, Sizes::Large))
                .extremes(&world::allowed(), Counts::USUAL)
                // Each run goes on for 1,000 ms after its last fault: 500 ms to become stable, and the rest for the
                // deadlines.
                .triggered(&world::allowed(), 50, Schedules::Any(|_| 1_000))
                .steady_stream(scenarios::ordinary::REQUESTS, 2)
            .testing(FIRST_COME)
                .random("large_with_faults", runs(5), |draw| any_faults(draw, Sizes::Large))
                .random("large", runs(10), |draw| no_faults(draw, Sizes::Large))
                .steady_stream(scenarios::ordinary::REQUESTS, 1)
            .testing(GREETINGS)
                .scripted("rush_of_greetings", runs(2), scenarios::rush_of_greetings)
                .random("greetings", runs(38), scenarios::greetings)
                .steady_stream(scenarios::ordinary::REQUESTS, 2)
            .testing(HEARD_FIRST)
                .scripted("relays", runs(12), scenarios::relays)
                .random("large", runs(30), |draw| rumours(draw, Sizes::Large))
            .testing(FEW_MESSAGES)
                .scripted("backlog", runs(0), |draw| scenarios::backlog(draw, MinNodes(5)))
                .scripted("overtaken_copies", runs(2), scenarios::overtaken_copies)
                .scripted("stale_copies", runs(4), scenarios::stale_copies)
                .random("any_faults", runs(20), |draw| any_faults(draw, Sizes::All))
                .random("large", runs(5), |draw| no_faults(draw, Sizes::Large)),
    ]
}
