//! **Never the same id twice.** Nodes hand out ids without asking each other, whatever their clocks show and however
//! often they crash.
//!
//! - [`contract`]: what you implement ([`UniqueIds`]), the request ([`Generate`]) and your answer ([`Ids`]).
//! - this file: the table of promises, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold in every run.
//! - `scenarios`: the runs and the small clusters that the table names.
//! - `world`: how the nodes run in the simulated world, within which limits, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
#[cfg(test)]
mod tests;
mod world;

use harness::exercise::table::{promise, runs, when};
use harness::exercise::{Draw, Exercise, Spec};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Limited, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

pub use contract::{Generate, Ids, UniqueIds};
use rules::{
    AGAIN, BURST, CLOCK_BACK, OLD, RESTART, RESTART_EARLIER, TWO_NODES, answered, disjoint, everything, rising,
};
use scenarios::long_lives::{self, at};
use scenarios::{EACH_LANDMARK, EACH_SIZE, SMALL_SIZES, Twist, edges, landmarks, many_nodes, mixed, small, some_nodes};
use world::{Generating, within_limits};

type World = Clients<Generating>;

// The promises that rules name, whichever check finds the breach.
const AT_ONCE: &str = "every_request_is_answered_at_once";
const DISJOINT: &str = "no_two_nodes_hand_out_the_same_id";
const RISING: &str = "the_ids_of_a_node_go_up";

// The checks that also get the runs of an earlier stage's promise, if those have their kind of stress.
const BURSTS: &str = "a_burst_breaks_no_promise";
const CRASHES: &str = "a_crash_breaks_no_promise";
const CRASHES_AND_CLOCKS: &str = "a_crash_and_a_wrong_clock_break_no_promise";
const LONG_LIVES: &str = "a_long_life_breaks_no_promise";

/// The exercise, with `N` as the nodes.
pub fn exercise<N: UniqueIds>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `N` as every node.
pub fn serve<N: UniqueIds>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: UniqueIds>(configs: Vec<()>) -> Local<Generating, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Generating>) -> Exercise {
    let table = sentences(nodes).into_iter().chain(stresses(nodes)).collect();
    Exercise::from_node_table("ch03", "unique_ids", nodes, table, world::playground())
}

/// The three promises of the contract, each by itself.
#[rustfmt::skip]
fn sentences(nodes: Nodes<Generating>) -> [Spec<World>; 3] {
    let promise = promise::<World>;
    [
        promise(AT_ONCE, answered, &[AGAIN])
            .random("plain", runs(12), |it| mixed(it, some_nodes, scenarios::PLAIN))
            .scripted("small_blocks", runs(SMALL_SIZES), scenarios::small_blocks)
            .numbered(22)
            .random("reasons_to_wait", 0.., |it| mixed(it, some_nodes, scenarios::HARD)).under(CRASHES_AND_CLOCKS)
            .played_by(|seen, found| within_limits(answered(seen, found), seen, found))
            .timed(),
        promise(DISJOINT, disjoint, &[TWO_NODES])
            .random("side_by_side", runs(24), |it| mixed(it, many_nodes, scenarios::TOGETHER))
            .numbered(48)
            .random("nodes_drift_apart", 0.., |it| mixed(it, many_nodes, scenarios::APART)).under(CRASHES_AND_CLOCKS)
            .search("five_nodes", look(nodes, small::five_nodes, rules::Disjoint::default)).under(CRASHES)
            .played_by(|seen, found| within_limits(disjoint(seen, found), seen, found)),
        promise(RISING, rising, &[AGAIN])
            .numbered(22)
            .random("plain", 0.., |it| mixed(it, some_nodes, scenarios::PLAIN))
            .played_by(|seen, found| within_limits(rising(seen, found), seen, found)),
    ]
}

/// All three promises together, under one kind of stress each.
#[rustfmt::skip]
fn stresses(nodes: Nodes<Generating>) -> [Spec<World>; 5] {
    let promise = |name, needs| promise::<World>(name, everything, needs);
    let restarts = |draw: &mut Draw| edges(draw, Twist::Restart);
    [
        promise(BURSTS, &[BURST])
            .numbered(EACH_SIZE + 3)
            .random("full_blocks", 0..EACH_SIZE, |it| edges(it, Twist::Tick))
            .scripted("most_requests", when(|index| index % 3 == 0), scenarios::most_requests)
            .scripted("most_ids", when(|index| index % 3 == 1), scenarios::most_ids)
            .scripted("most_nodes", 0.., scenarios::most_nodes),
        promise("a_wrong_clock_breaks_no_promise", &[CLOCK_BACK])
            .numbered(100 + EACH_LANDMARK)
            .scripted("full_blocks", 0..EACH_SIZE, |it| edges(it, Twist::Back))
            .scripted("landmarks", 0..EACH_SIZE + EACH_LANDMARK, |it| landmarks(it, Twist::Tick))
            .scripted("falls", [EACH_SIZE + EACH_LANDMARK], scenarios::falls)
            .random("wrong_clocks", 0.., |it| mixed(it, some_nodes, scenarios::CLOCKS)),
        promise(CRASHES, &[RESTART])
            .numbered(200)
            .scripted("small_blocks", when(|index| index < 2 * EACH_SIZE && index % EACH_SIZE < SMALL_SIZES), restarts)
            .scripted("large_blocks", 0..2 * EACH_SIZE, restarts).under(BURSTS)
            .random("crashes", 0.., |it| mixed(it, some_nodes, scenarios::CRASHES))
            .search("three_crashes", look(nodes, small::three_crashes, rules::Rising::default))
            .extremes(&Generating::LIMITS.allowed(), Counts::USUAL).under(LONG_LIVES)
            .triggered(&Generating::LIMITS.allowed(), 8, Schedules::Own).under(LONG_LIVES),
        promise(CRASHES_AND_CLOCKS, &[RESTART_EARLIER])
            .numbered(250 + EACH_LANDMARK)
            .scripted("full_blocks", 0..EACH_SIZE, |it| edges(it, Twist::Rewind))
            .scripted("horizons", 0..2 * EACH_SIZE, scenarios::horizons)
            .scripted("landmarks", 0..2 * EACH_SIZE + EACH_LANDMARK, |it| landmarks(it, Twist::Restart))
            .random("crashes_and_wrong_clocks", 0.., |it| mixed(it, some_nodes, scenarios::BOTH)),
        promise(LONG_LIVES, &[OLD])
            .numbered(long_lives::SCHEDULES)
            .scripted("many_boots", at(0..3), long_lives::many_boots)
            .scripted("steady_requests", at(3..4), long_lives::steady_requests)
            .scripted("all_ids_at_once", at(4..5), long_lives::all_ids_at_once)
            .scripted("clock_stands", at(5..6), long_lives::clock_stands)
            .scripted("rare_boot", at(6..7), long_lives::rare_boot)
            .scripted("rare_request", at(7..12), long_lives::rare_request)
            .scripted("carries", at(12..15), long_lives::carries)
            .scripted("full_counters", at(15..20), long_lives::full_counters)
            .random("unlucky", 0.., long_lives::unlucky),
    ]
}
