//! **About when was it?** Stamps that respect causes and still say, roughly, what time it was.
//!
//! - [`contract`]: what you implement ([`HybridClock`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of promises, each with its rule, its evidence and its scenarios.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names.
//! - `world`: how the nodes run in the simulated world, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{gathered, promise, runs, when};
use harness::exercise::{Exercise, Judge, Spec};
use harness::processes::evidence::{CLOCK, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, History, Nodes};
use harness::serve::Service;
use sim::Local;

use crate::traffic::{self, Crashes, MIXED, SIMPLE, Traffic};
pub use contract::{Answer, Config, Event, HybridClock, Request, Stamp};
use rules::{AFTER_CRASH, BEHIND, BESIDE, CAUSE, COUNTED, FULL, FUTURE, NEAR, TIED, WENT_BACK};
use scenarios::lives::{self, climbing, many_lives, wandering};
use scenarios::{at_any_time, mixed, through_the_ages};
use world::Hybrid;

type World = Clients<Hybrid>;
type Rule = Judge<History<Hybrid>>;

/// The exercise, with `N` as the nodes.
pub fn exercise<N: HybridClock>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What each remote process serves, with `N` as every node.
pub fn serve<N: HybridClock>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: HybridClock>(configs: Vec<Config>) -> Local<Hybrid, N> {
    Local::new(configs, |_| ())
}

// The promises that rules name, whichever check finds the breach.
const CAUSES: &str = "a_cause_comes_before_its_effect";
const ABOUT_RIGHT: &str = "the_time_is_about_right";
const SMALL_COUNT: &str = "the_count_stays_small";
const NO_WRAP: &str = "a_full_count_does_not_wrap_round";
const REFUSED: &str = "the_far_future_is_refused";

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
const HARD: &str = "every_promise_holds_in_hard_runs";

fn with(nodes: Nodes<Hybrid>) -> Exercise {
    let table = vec![
        stamps(),
        causes(),
        order(),
        bad_clocks(),
        about_right(),
        small_counts(),
        full_counts(),
        refusals(),
        restarts(),
        gathered(HARD, &[AFTER_CRASH]),
    ];
    Exercise::from_node_table("ch02", "hybrid_clock", nodes, table, world::playground())
}

/// The later runs of most promises. All kinds of faults meet in them, and most have these crashes.
#[rustfmt::skip]
fn with_hard_runs(promise: Spec<World>, crashes: Crashes) -> Spec<World> {
    let promise = match crashes {
        Crashes::Anywhere => promise.scripted("many_lives", [12], |it| many_lives(false, &mut it.random)).under(HARD),
        Crashes::Never | Crashes::BetweenHandlers => promise,
    };
    promise
        .numbered(30)
        .random("restless", 15..=17, scenarios::restless).under(HARD)
        .random("through_the_ages", [18, 19], move |it| through_the_ages(it, crashes)).under(HARD)
        .random("wandering", [23, 25, 26, 27], move |it| wandering(it, crashes)).under(HARD)
        .scripted("climbing", [28], move |it| climbing(0, crashes, &mut it.random)).under(HARD)
        .random("mixed_in_one_life", when(|at| at >= MIXED && at % 4 == 0), |it| mixed(it, Crashes::Never)).under(HARD)
        .random("mixed", MIXED.., move |it| mixed(it, crashes)).under(HARD)
}

/// The runs of the three promises that follow a stamp from node to node.
#[rustfmt::skip]
fn on_a_bad_network(promise: Spec<World>) -> Spec<World> {
    with_hard_runs(promise, Crashes::Anywhere)
        // The jump may take a clock so far ahead that its messages are refused.
        .random("troubled_with_a_jump", SIMPLE.., scenarios::troubled_with_a_jump).under(HARD)
        .random("troubled", 0.., scenarios::troubled)
        .random("troubled_again", runs(10), scenarios::troubled)
}

#[rustfmt::skip]
fn stamps() -> Spec<World> {
    let needs = &[DUPLICATED];
    with_hard_runs(promise(traffic::STAMPED, rules::every_event_is_stamped, needs), Crashes::Anywhere)
        .random("burst", [3], scenarios::one_burst).under(HARD)
        .scripted("never_idle", [9], |_| scenarios::never_idle())
        .random("random_crashes", when(|index| index % 3 == 2), scenarios::crashes).under(HARD)
        .random("calm", 0.., scenarios::calm)
        .played_by(|seen, _| traffic::requests_are_stamped(seen))
}

#[rustfmt::skip]
fn causes() -> Spec<World> {
    let needs = &[CAUSE, LOST, OVERTAKEN, DUPLICATED];
    on_a_bad_network(promise(CAUSES, rules::causes_come_first, needs))
        .scripted("overtaken_and_lost", runs(1), |_| scenarios::overtaken_and_lost())
        .played()
}

#[rustfmt::skip]
fn order() -> Spec<World> {
    promise::<World>("stamps_are_sorted_by_time_and_count", rules::are_sorted, &[TIED])
        .numbered(18)
        .random("short_lists", 0..SIMPLE, scenarios::short_lists)
        .random("long_lists", SIMPLE..15, scenarios::long_lists)
        .random("through_the_ages", 15.., |it| through_the_ages(it, Crashes::BetweenHandlers)).under(HARD)
}

#[rustfmt::skip]
fn bad_clocks() -> Spec<World> {
    let needs = &[WENT_BACK, CLOCK];
    with_hard_runs(promise("a_clock_that_misbehaves_does_not_turn_time_back", rules::goes_on, needs), Crashes::Never)
        .random("bad_clocks", 0.., scenarios::bad_clocks)
        .scripted("far_and_back", runs(1), |_| scenarios::far_and_back())
        .played()
}

#[rustfmt::skip]
fn about_right() -> Spec<World> {
    on_a_bad_network(promise(ABOUT_RIGHT, rules::is_about_right_and_fits, &[BEHIND, CLOCK]))
        .scripted("far_and_back", runs(1), |_| scenarios::far_and_back())
        .played_by(|seen, found| rules::is_about_right(&Traffic::of(seen), found))
        .timed()
}

#[rustfmt::skip]
fn small_counts() -> Spec<World> {
    let rule: Rule = |seen, found| rules::count_is_small(&rules::within_limits(seen), found);
    on_a_bad_network(promise(SMALL_COUNT, rule, &[COUNTED]))
        .scripted("far_and_back", runs(1), |_| scenarios::far_and_back())
        .played_by(|seen, found| rules::count_is_small(&Traffic::of(seen), found))
        .timed()
}

/// Each of these runs has hundreds of events, so there are fewer of them.
#[rustfmt::skip]
fn full_counts() -> Spec<World> {
    promise::<World>(NO_WRAP, rules::does_not_wrap, &[FULL])
        .numbered(18)
        .scripted("longest_burst", [15], at_any_time(scenarios::one_burst)).under(HARD)
        .random("full_receiver_refuses", [11, 14, 17], at_any_time(scenarios::full_receiver)).under(HARD)
        .random("full_sender", when(|index| index % 3 == 1), at_any_time(scenarios::full_sender))
        .random("full_receiver", when(|index| index % 3 == 2), at_any_time(scenarios::full_receiver))
        .random("burst", 0.., at_any_time(scenarios::one_burst))
}

#[rustfmt::skip]
fn refusals() -> Spec<World> {
    let needs = &[FUTURE, NEAR, BESIDE];
    with_hard_runs(promise(REFUSED, rules::future_is_refused, needs), Crashes::Anywhere)
        .scripted("streaks", [10], |_| scenarios::streaks())
        .random("at_the_limit", when(|index| index % 5 == 3), scenarios::at_the_limit)
        .random("side_by_side", when(|index| index % 5 == 4), scenarios::side_by_side)
        .random("one_clock_ahead", 0.., scenarios::from_the_future)
        .played_by(rules::believes_rightly)
        .timed()
}

#[rustfmt::skip]
fn restarts() -> Spec<World> {
    promise::<World>("a_crash_does_not_turn_time_back", rules::outlasts_crashes, &[AFTER_CRASH, RESTARTED])
        .numbered(36)
        .scripted("many_torn_lives", [10], |it| many_lives(true, &mut it.random)).under(HARD)
        .scripted("round_lives", [12], |_| lives::long_lives(false)).under(HARD)
        .scripted("full_soon_before_a_crash", [13], |_| lives::full_before_a_crash(2)).under(HARD)
        .scripted("long_torn_lives", [14], |_| lives::long_lives(true)).under(HARD)
        .scripted("full_just_before_a_crash", [15], |_| lives::full_before_a_crash(0)).under(HARD)
        .random("through_the_ages", 16..MIXED, |it| through_the_ages(it, Crashes::Anywhere))
        .random("wandering", [21, 22, 23, 25, 26, 27], |it| wandering(it, Crashes::Anywhere)).under(HARD)
        .scripted("many_lives", [30], |it| many_lives(false, &mut it.random)).under(HARD)
        .scripted("after_a_rest", 31..=34, |it| lives::after_a_rest(it.index)).under(HARD)
        .scripted("climbing", [35], |it| climbing(115_000, Crashes::BetweenHandlers, &mut it.random)).under(HARD)
        // At 9, `random_crashes` would draw 1,500 events, which the long lives already have.
        .random("mixed", when(|at| at == 9 || at >= MIXED), |it| mixed(it, Crashes::Anywhere)).under(HARD)
        .random("random_crashes", 0.., scenarios::crashes_with_any_limit)
        .extremes(&world::allowed(), Counts::USUAL).under(HARD)
        .triggered(&world::allowed(), 20, Schedules::Own).under(HARD)
        .played_by(rules::not_back)
}
