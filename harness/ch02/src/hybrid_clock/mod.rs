//! **About when was it?** Stamps that respect causes and still say, roughly, what time it was.
//!
//! - [`contract`]: what you implement ([`HybridClock`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of checks, each with its rule, its evidence and its scenarios.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names.
//! - `world`: how the nodes run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{check, promise, runs, with_released_runs};
use harness::exercise::table::Check;
use harness::processes::evidence::{CLOCK, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{Clients, Nodes};

use crate::traffic::{self, Crashes, STAMPED, Traffic};
pub use contract::{
    Answer, Config, Event, HEADROOM_MS, HybridClock, LAST_MS, MAX_CRASHES, MAX_EVENTS, MAX_NODES, MAX_RUN_MS,
    MAX_STAMPS, MAX_TELLS, Request, Stamp,
};
use rules::{AFTER_CRASH, BEHIND, BESIDE, CAUSE, COUNTED, FULL, FUTURE, NEAR, TIED, WENT_BACK};
use scenarios::crashes::{self, Writes, climbing, many_lives};
use scenarios::wandering::wandering;
use scenarios::{also_at_round_times, mixed, through_the_ages};
use world::Hybrid;

type World = Clients<Hybrid>;

harness::node_exercise! {
    workload: Hybrid,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: HybridClock
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Config, Request, Stamp};
    pub use crate::traffic::Ask;
}

// The promises that are named in more than one place.
const CAUSES: &str = "a_cause_comes_before_its_effect";
const SORTED: &str = "stamps_are_sorted_by_time_and_count";
const BAD_CLOCKS: &str = "a_clock_that_misbehaves_does_not_turn_time_back";
const ABOUT_RIGHT: &str = "the_time_is_about_right";
const SMALL_COUNT: &str = "the_count_stays_small";
const NO_WRAP: &str = "a_full_count_does_not_wrap_round";
const REFUSED: &str = "the_far_future_is_refused";
const SURVIVES_CRASHES: &str = "a_crash_does_not_turn_time_back";

// How long the nodes of `climbing` get no request. The longest rest fills nearly all of the longest run.
const NO_REST_MS: u64 = 0;
const LONGEST_REST_MS: u64 = 115_000;

fn assemble(nodes: Nodes<Hybrid>) -> Exercise {
    // The file fixes the indices of the runs, because replay tokens depend on them.
    let table = with_released_runs(table(), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch02", "hybrid_clock", nodes, table, world::playground())
}

/// The checks of this exercise. [`harness::exercise::table`] explains how to read them.
#[rustfmt::skip]
fn table() -> Vec<Check<World>> {
    vec![
        promise(STAMPED, rules::every_event_is_stamped, &[DUPLICATED])
            .partial_invariant(|history, _| traffic::requests_are_stamped(history))
            .scripted("never_idle", runs(1), |_| scenarios::never_idle())
            .random("calm", runs(7), scenarios::calm),

        promise(CAUSES, rules::causes_come_first, &[CAUSE, LOST, OVERTAKEN, DUPLICATED])
            .invariant()
            .random("troubled", runs(10), scenarios::troubled)
            .random("troubled_again", runs(10), scenarios::troubled)
            .scripted("overtaken_and_lost", runs(1), |_| scenarios::overtaken_and_lost()),

        promise(SORTED, rules::are_sorted, &[TIED])
            .random("short_lists", runs(10), scenarios::short_lists)
            .random("long_lists", runs(5), scenarios::long_lists),

        promise(BAD_CLOCKS, rules::stamps_grow, &[WENT_BACK, CLOCK])
            .invariant()
            .random("bad_clocks", runs(15), scenarios::bad_clocks)
            .scripted("far_and_back", runs(1), |_| scenarios::far_and_back()),

        promise(ABOUT_RIGHT, rules::is_about_right_and_fits, &[BEHIND, CLOCK])
            .partial_invariant(|history, evidence| rules::is_about_right(&Traffic::of(history), evidence))
            .needs_exact_times()
            .random("troubled", runs(10), scenarios::troubled)
            .random("troubled_again", runs(10), scenarios::troubled)
            .scripted("far_and_back", runs(1), |_| scenarios::far_and_back())
            .scripted("restless_within_the_limit", runs(2), scenarios::restless_within_the_limit),

        promise(SMALL_COUNT, |history, evidence| rules::count_is_small(&rules::within_limits(history), evidence), &[COUNTED])
            .partial_invariant(|history, evidence| rules::count_is_small(&Traffic::of(history), evidence))
            .needs_exact_times()
            .random("troubled", runs(10), scenarios::troubled)
            .random("troubled_again", runs(10), scenarios::troubled)
            .scripted("far_and_back", runs(1), |_| scenarios::far_and_back()),

        // Each of these runs has hundreds of events, so there are fewer of them.
        promise(NO_WRAP, rules::does_not_wrap, &[FULL])
            .random("burst", runs(5), also_at_round_times(scenarios::one_burst))
            .random("full_sender", runs(6), also_at_round_times(scenarios::full_sender))
            .random("full_receiver", runs(3), also_at_round_times(scenarios::full_receiver)),

        promise(REFUSED, rules::future_is_refused, &[FUTURE, NEAR, BESIDE])
            .partial_invariant(rules::refuses_exactly_the_future)
            .needs_exact_times()
            .random("one_clock_ahead", runs(7), scenarios::one_clock_ahead)
            .random("at_the_limit", runs(3), scenarios::at_the_limit)
            .random("side_by_side", runs(3), scenarios::side_by_side)
            .scripted("streaks", runs(1), |_| scenarios::streaks())
            .random("restless_clocks", runs(6), scenarios::restless)
            .testing(NO_WRAP)
                .random("full_receiver_refuses", runs(9), also_at_round_times(scenarios::full_receiver_refuses)),

        promise(SURVIVES_CRASHES, rules::survives_crashes, &[AFTER_CRASH, RESTARTED])
            .partial_invariant(rules::stamps_grow_after_crashes)
            .random("random_crashes", runs(10), crashes::crashes_with_any_limit)
            .random("through_the_ages", runs(4), |draw| through_the_ages(draw, Crashes::Anywhere)),

        hard_runs(),
    ]
}

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
#[rustfmt::skip]
fn hard_runs() -> Check<World> {
    let mut hard = check("every_promise_holds_in_hard_runs", &[AFTER_CRASH]);
    for promise in [STAMPED, CAUSES, ABOUT_RIGHT, SMALL_COUNT, REFUSED] {
        hard = with_mixed_faults(hard.testing(promise), Crashes::Anywhere)
            .scripted("many_lives", runs(1), |draw| many_lives(Writes::Whole, &mut draw.random));
    }
    // These promises follow a stamp from node to node. The jump may take a clock so far ahead that its messages are
    // refused.
    for promise in [CAUSES, ABOUT_RIGHT, SMALL_COUNT] {
        hard = hard.testing(promise).random("troubled_with_a_jump", runs(4), scenarios::troubled_with_a_jump);
    }
    with_mixed_faults(hard.testing(BAD_CLOCKS), Crashes::Never)
        .testing(STAMPED)
            .random("burst", runs(1), scenarios::one_burst)
            .random("random_crashes", runs(5), crashes::crashes)
        .testing(SORTED)
            .random("through_the_ages", runs(3), |draw| through_the_ages(draw, Crashes::BetweenHandlers))
        .testing(NO_WRAP)
            .scripted("longest_burst", runs(1), also_at_round_times(scenarios::longest_burst))
        .testing(SURVIVES_CRASHES)
            .scripted("many_lives", runs(1), |draw| many_lives(Writes::Whole, &mut draw.random))
            .scripted("many_torn_lives", runs(1), |draw| many_lives(Writes::Torn, &mut draw.random))
            .scripted("round_lives", runs(1), |_| crashes::long_lives(Writes::Whole))
            .scripted("long_torn_lives", runs(1), |_| crashes::long_lives(Writes::Torn))
            // The argument is the number of events between the carry of a full count and the crash.
            .scripted("full_soon_before_a_crash", runs(1), |_| crashes::full_before_a_crash(2))
            .scripted("full_just_before_a_crash", runs(1), |_| crashes::full_before_a_crash(0))
            .random("wandering", runs(6), |draw| wandering(draw, Crashes::Anywhere))
            .scripted("after_a_rest", runs(4), crashes::after_a_rest)
            .scripted("climbing", runs(1), |draw| climbing(LONGEST_REST_MS, Crashes::BetweenHandlers, &mut draw.random))
            .random("mixed", runs(5), |draw| mixed(draw, Crashes::Anywhere))
            .extremes(&world::allowed(), Counts::USUAL)
            .triggered(&world::allowed(), 20, Schedules::Own)
            .clock_resets(&world::allowed(), 8, Schedules::Own)
            .restarts(&world::allowed(), 2, Schedules::Own)
}

/// Adds the hard scenarios that most promises have. All kinds of faults meet in them, and most have these crashes.
#[rustfmt::skip]
fn with_mixed_faults(check: Check<World>, crashes: Crashes) -> Check<World> {
    check
        .random("restless", runs(3), scenarios::restless)
        .random("through_the_ages", runs(2), move |draw| through_the_ages(draw, crashes))
        .random("wandering", runs(4), move |draw| wandering(draw, crashes))
        .scripted("climbing", runs(1), move |draw| climbing(NO_REST_MS, crashes, &mut draw.random))
        .random("mixed_in_one_life", runs(2), |draw| mixed(draw, Crashes::Never))
        .random("mixed", runs(3), move |draw| mixed(draw, crashes))
}
