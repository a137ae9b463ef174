//! **Did it know?** Stamps that tell whether one event could have influenced another, and also when neither could.
//!
//! - [`contract`]: what you implement ([`VectorClock`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of checks, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names. The small clusters of the searches are in `crate::small`.
//! - `world`: how the nodes run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::node_table::{check, promise, runs, with_released_runs};
use harness::exercise::table::{Check, Rule};
use harness::exercise::{Draw, Exercise};
use harness::processes::evidence::{DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, History, Nodes};
use harness::simulation::n;
use search::{SharedSearch, exhaustive};

use crate::small::{self, AllStamped, Stamps};
use crate::traffic::entries::Repeat;
use crate::traffic::{self, Ask, Crashes, STAMPED, Traffic};
pub use contract::{
    Answer, Event, MAX_CRASHES, MAX_ENTRIES, MAX_EVENTS, MAX_NODES, MAX_QUESTIONS, MAX_RUN_MS, MAX_TELLS, Order,
    Request, Vector, VectorClock,
};
use rules::{AFTER_CRASH, CAUSE, CONCURRENT, EACH_ORDER, MERGED, NEWCOMER};
use scenarios::questions::{Pairs, Question, after_events, ask_about, with_a_past};
use scenarios::{
    ExtraFault, Flood, HOP_MS, QUICK_HOP_MS, Ring, far_relays, many_lives, mixed, near_relays, overtaken, troubled,
};
use world::Vectors;

type World = Clients<Vectors>;
type VectorRule = Rule<History<Vectors>>;

/// All runs of a small cluster, searched once for several promises.
type Search = SharedSearch<Vectors, Stamps<Vector>>;

harness::node_exercise! {
    workload: Vectors,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: VectorClock
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Request, Vector};
    pub use crate::traffic::Ask;
}

// The promises that are named in more than one place.
const SMALLER: &str = "what_happened_before_is_smaller";
const ONLY_CAUSES: &str = "what_is_smaller_happened_before";
const KNOWN_NAMES: &str = "a_vector_names_only_those_it_knows";
const COMPARING: &str = "comparing_is_right_for_all_vectors";
const MERGING: &str = "merging_gives_the_least_upper_bound";
const SURVIVES_CRASHES: &str = "a_crash_forgets_nothing";

fn assemble(nodes: Nodes<Vectors>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch02", "vector_clock", nodes, table, world::playground())
}

// The sizes of some scripted runs. The crowds give vectors of more than 32 and more than 128 entries. Sizes such as 70,
// 130 and 270 in the table are likewise just above a power of two, where a fixed capacity is likely to end.
const CROWD_NODES: usize = 40;
const HUGE_CROWD_NODES: usize = 140;
const FEW_CRASHES: u64 = 4;

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table(nodes: Nodes<Vectors>) -> Vec<Check<World>> {
    let late: Search = SharedSearch::new(nodes, small::late, || Stamps::judged_by(rules::causality));
    let crashes: Search = SharedSearch::new(nodes, small::crashes, || Stamps::judged_by(rules::after_crashes));
    let causes_are_smaller: VectorRule = |history, evidence| rules::causes_are_smaller(&Traffic::of(history), evidence);
    let smaller_are_causes: VectorRule = |history, evidence| rules::smaller_are_causes(&Traffic::of(history), evidence);
    let vectors_grow_after_crashes: VectorRule = |history, evidence| rules::vectors_grow_after_crashes(&Traffic::of(history), evidence);
    vec![
        promise(STAMPED, |history, _| traffic::all_are_stamped(history), &[DUPLICATED])
            .partial_invariant(|history, _| traffic::requests_are_stamped(history))
            .scripted("jumping_senders", runs(1), |_| scenarios::jumping_senders())
            .scripted("similar_numbers", runs(1), |draw| scenarios::similar_numbers(&mut draw.random))
            .random("calm", runs(6), scenarios::calm)
            .scripted("overtaken_by_dozens", runs(1), |_| overtaken(Ask::Happen, Repeat::burst(80))),

        promise(SMALLER, causes_are_smaller, &[CAUSE, LOST, OVERTAKEN, DUPLICATED])
            .invariant()
            .scripted("wide_ring", runs(1), |_| scenarios::ring(Ring { nodes: 70, hops: 72 }))
            .scripted("overtaken_by_a_flood", runs(1), |_| overtaken(Ask::Tell(n(2)), Repeat::burst(130)))
            .scripted("similar_numbers", runs(1), |draw| scenarios::similar_numbers(&mut draw.random))
            .scripted("jumping_senders", runs(1), |_| scenarios::jumping_senders())
            .random("troubled", runs(9), |draw| troubled(draw, ExtraFault::Nothing))
            .scripted("overtaken_and_lost", runs(1), |_| scenarios::overtaken_and_lost())
            .random("troubled_in_one_life", runs(12), |draw| troubled(draw, ExtraFault::WrongClocks))
            .search("late", late.about(|| Stamps::judged_by(rules::causes_are_smaller))),

        promise(ONLY_CAUSES, smaller_are_causes, &[CONCURRENT, LOST, OVERTAKEN, DUPLICATED])
            .partial_invariant(|history, evidence| rules::smaller_are_causes(&Traffic::complete(history), evidence))
            .random("wrong_clocks", runs(2), |draw| troubled(draw, ExtraFault::WrongClocks))
            .scripted("similar_numbers", runs(1), |draw| scenarios::similar_numbers(&mut draw.random))
            .scripted("jumping_senders", runs(1), |_| scenarios::jumping_senders())
            .random("troubled", runs(9), |draw| troubled(draw, ExtraFault::Nothing))
            .scripted("overtaken_and_lost", runs(1), |_| scenarios::overtaken_and_lost())
            .random("troubled_in_one_life", runs(12), |draw| troubled(draw, ExtraFault::WrongClocks))
            .search("late", late.about(|| Stamps::judged_by(rules::smaller_are_causes))),

        promise(KNOWN_NAMES, rules::names_in_a_run, &[NEWCOMER])
            .partial_invariant(|history, evidence| rules::names_only_known(&Traffic::of(history), None, evidence))
            .random("newcomers", runs(18), scenarios::newcomers)
            .search("late", late.about(only_known_names)),

        with_made_up_vectors(promise(COMPARING, rules::compares, &EACH_ORDER), Request::Compare),

        with_made_up_vectors(promise(MERGING, rules::merges, &[MERGED]), Request::Merge),

        promise(SURVIVES_CRASHES, vectors_grow_after_crashes, &[AFTER_CRASH, RESTARTED])
            .partial_invariant(|history, evidence| rules::not_forgotten(&Traffic::of(history), evidence))
            .random("many_lives", runs(2), |draw| many_lives(QUICK_HOP_MS, &mut draw.random))
            .scripted("many_slow_lives", runs(1), |draw| many_lives(HOP_MS, &mut draw.random))
            .random("relays", runs(3), |draw| near_relays(QUICK_HOP_MS, &mut draw.random))
            .scripted("slow_relays", runs(1), |draw| near_relays(HOP_MS, &mut draw.random))
            .scripted("alone", runs(1), |_| scenarios::flood(Flood { nodes: 1, messages: 3 }))
            .random("random_crashes", runs(7), scenarios::random_crashes)
            .search("crashes", crashes.about(|| Stamps::judged_by(rules::vectors_grow_after_crashes))),

        hard_runs(nodes, &crashes),
    ]
}

/// The rule of [`KNOWN_NAMES`] for a search.
fn only_known_names() -> Stamps<Vector> {
    Stamps::judged_by(|traffic, evidence| rules::names_only_known(traffic, None, evidence))
}

/// Adds the scenarios of comparing, or of merging.
#[rustfmt::skip]
fn with_made_up_vectors(promise: Check<World>, question: Question) -> Check<World> {
    let long = |entries| move |draw: &mut Draw| ask_about(draw, question, Pairs::Long(entries));
    promise
        .random("short_vectors", runs(12), move |draw| ask_about(draw, question, Pairs::Few))
        .random("3_entries", runs(1), long(3))
        .scripted("16_entries", runs(1), long(16))
        .scripted("32_entries", runs(1), long(32))
        .scripted("64_entries", runs(1), long(64))
        .scripted("70_entries", runs(1), long(70))
        .scripted("128_entries", runs(1), long(128))
        .scripted("256_entries", runs(1), long(256))
        .scripted("300_entries", runs(1), long(300))
        .scripted("most_entries", runs(1), long(MAX_ENTRIES))
        .random("after_events", runs(4), move |draw| after_events(draw, question))
}

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
#[rustfmt::skip]
fn hard_runs(nodes: Nodes<Vectors>, crashes: &Search) -> Check<World> {
    check("every_promise_holds_in_hard_runs", &[AFTER_CRASH])
        .testing(STAMPED)
            .scripted("outlived", runs(1), |_| scenarios::outlived(FEW_CRASHES))
            .scripted("outlived_often", runs(1), |_| scenarios::outlived(MAX_CRASHES))
            .scripted("long_conversation", runs(1), |_| scenarios::ring(Ring { nodes: 2, hops: 200 }))
            // With the two messages of `overtaken`, these come close to the limit of 1,600 events, and reach that of
            // 400 messages.
            .scripted("overtaken_after_events", runs(1), |_| overtaken(Ask::Happen, Repeat::burst(1_590)))
            .scripted("overtaken_by_a_flood", runs(1), |_| overtaken(Ask::Tell(n(2)), Repeat::burst(398)))
            .scripted("flood_to_itself", runs(1), |_| scenarios::flood(Flood { nodes: 1, messages: 70 }))
            .random("unhurried", runs(2), scenarios::unhurried)
            .scripted("crashing_sender", runs(1), |draw| scenarios::crashing_sender(&mut draw.random))
            .scripted("far_copies", runs(1), |_| scenarios::far_copies())
            // A sender that waits for a pause between requests is late.
            .scripted("never_idle", runs(1), |_| overtaken(Ask::Tell(n(2)), Repeat { times: 300, every_ms: 4 }))
            .steady_stream(scenarios::ordinary::REQUESTS, 2)
            .scripted("restarting_crowd", runs(1), scenarios::restarting_crowd)
            .random("mixed", runs(1), |draw| mixed(draw, Crashes::Never))
            .random("mixed_with_crashes", runs(6), |draw| mixed(draw, Crashes::Anywhere))
            .random("random_crashes", runs(3), scenarios::random_crashes)
            .search("calm_at_last", exhaustive(nodes, small::calm, AllStamped::default))
        .testing(SMALLER)
            .scripted("long_conversation", runs(1), |_| scenarios::ring(Ring { nodes: 2, hops: 200 }))
            .scripted("restarting_crowd", runs(1), scenarios::restarting_crowd)
            .scripted("two_crowds", runs(1), |_| scenarios::two_crowds(HUGE_CROWD_NODES))
            .scripted("far_names", runs(1), scenarios::among_far_names)
            .scripted("unheard", runs(1), |_| scenarios::unheard())
            .random("unhurried", runs(2), scenarios::unhurried)
            .random("mixed", runs(2), |draw| mixed(draw, Crashes::Never))
            .random("mixed_with_restarts", runs(7), |draw| mixed(draw, Crashes::BetweenHandlers))
            .random("troubled_with_restarts", runs(1), |draw| troubled(draw, ExtraFault::Restarts))
        .testing(ONLY_CAUSES)
            .scripted("two_crowds", runs(1), |_| scenarios::two_crowds(CROWD_NODES))
            .scripted("flood", runs(1), |_| scenarios::flood(Flood { nodes: 2, messages: 70 }))
            .scripted("far_names", runs(1), scenarios::among_far_names)
            .scripted("unheard", runs(1), |_| scenarios::unheard())
            .random("unhurried", runs(2), scenarios::unhurried)
            .random("mixed", runs(1), |draw| mixed(draw, Crashes::Never))
            .random("mixed_with_restarts", runs(7), |draw| mixed(draw, Crashes::BetweenHandlers))
            .random("troubled_with_restarts", runs(3), |draw| troubled(draw, ExtraFault::Restarts))
        .testing(KNOWN_NAMES)
            .scripted("two_crowds", runs(1), |_| scenarios::two_crowds(CROWD_NODES))
            .scripted("compaction_with_a_gap", runs(1), |_| scenarios::compaction_with_a_gap())
            .scripted("many_lives", runs(1), |draw| many_lives(QUICK_HOP_MS, &mut draw.random))
            .scripted("far_relays", runs(1), |draw| far_relays(QUICK_HOP_MS, &mut draw.random))
            .random("unhurried", runs(1), scenarios::unhurried)
            .random("mixed", runs(7), |draw| mixed(draw, Crashes::BetweenHandlers))
            .search("crashes", crashes.about(only_known_names))
        .testing(COMPARING)
            .scripted("most_questions", runs(1), |draw| ask_about(draw, Request::Compare, Pairs::Many))
            .random("with_a_past", runs(8), |draw| with_a_past(draw, Request::Compare))
        .testing(MERGING)
            .scripted("most_questions", runs(1), |draw| ask_about(draw, Request::Merge, Pairs::Many))
            .random("with_a_past", runs(8), |draw| with_a_past(draw, Request::Merge))
        .testing(SURVIVES_CRASHES)
            .scripted("long_life", runs(1), |_| scenarios::long_life())
            .scripted("long_life_with_a_torn_end", runs(1), |_| scenarios::long_life_with_a_torn_end())
            .scripted("round_lives", runs(1), |_| scenarios::round_lives())
            .scripted("block_lives", runs(1), |_| scenarios::block_lives())
            .scripted("renewals", runs(1), |_| scenarios::renewals())
            .scripted("far_ahead", runs(1), |_| scenarios::far_ahead())
            .scripted("far_relays", runs(1), |draw| far_relays(QUICK_HOP_MS, &mut draw.random))
            .scripted("slow_far_relays", runs(1), |draw| far_relays(HOP_MS, &mut draw.random))
            .scripted("flood", runs(1), |_| scenarios::flood(Flood { nodes: 2, messages: 270 }))
            .scripted("crashing_crowd", runs(1), scenarios::crashing_crowd)
            .random("mixed_with_crashes", runs(5), |draw| mixed(draw, Crashes::Anywhere))
            .extreme("after_most_restarts", 1, |_, _| scenarios::after_most_restarts())
            .extremes(&world::allowed(), Counts::USUAL)
            .triggered(&world::allowed(), 20, Schedules::Own)
            .clock_resets(&world::allowed(), 8, Schedules::Own)
            .restarts(&world::allowed(), 2, Schedules::Own)
}
