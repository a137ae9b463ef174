//! **Whose turn is it?** Nodes share a lock without a server, and take turns in an order that respects causality.
//!
//! - [`contract`]: what you implement ([`MutualExclusion`]), what you are asked ([`Request`]) and what you answer
//!   ([`Answer`]).
//! - this file: the table of promises, each with its rule, its evidence, its scenarios and its searches.
//! - `rules`: what must hold for the history of a run.
//! - `scenarios`: the runs that the table names, and the small clusters of the searches.
//! - `world`: what a run can contain, how clients behave, and what a player may do.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::table::{Runs, gathered, promise, runs, when};
use harness::exercise::{Exercise, Spec};
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

pub use contract::{Answer, MutualExclusion, Request};
use rules::{GREETED, HANDED_ON, HEARD, QUEUED};
use scenarios::{SMALL, any_faults, is_large, is_scene, is_slow, no_faults, small};
use world::Locking;

type World = Clients<Locking>;

/// The last check. It has the runs that mix in the requests or faults of a later stage, and those at the limits.
const HARD: &str = "every_promise_holds_in_hard_runs";

/// The exercise, with `N` as the nodes.
pub fn exercise<N: MutualExclusion>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `N` as every node.
pub fn serve<N: MutualExclusion>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: MutualExclusion>(configs: Vec<()>) -> Local<Locking, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Locking>) -> Exercise {
    let table = vec![
        exclusion(),
        progress(),
        delays(),
        duplicates(nodes),
        recovery(nodes),
        queues(),
        greetings(),
        rumours(),
        budget(),
        gathered(HARD, &[HANDED_ON]),
    ];
    Exercise::from_node_table("ch02", "mutual_exclusion", nodes, table, world::playground())
}

/// The runs that may be scenes, and whose index is like this.
fn scenes(is_meant: fn(u64) -> bool) -> Runs {
    when(move |index| is_scene(index) && is_meant(index))
}

#[rustfmt::skip]
fn exclusion() -> Spec<World> {
    promise::<World>("one_node_is_inside_at_a_time", rules::one_at_a_time, &[HANDED_ON])
        .numbered(60)
        .random("large", when(is_large), no_faults).under(HARD)
        .random("slow", when(is_slow), no_faults).under(HARD)
        .random("no_faults", 0.., no_faults)
        .played()
}

#[rustfmt::skip]
fn progress() -> Spec<World> {
    promise::<World>("a_free_lock_is_taken", rules::a_free_lock_is_taken, &[HANDED_ON])
        .numbered(60)
        .random("large", when(is_large), no_faults).under(HARD)
        .random("slow", when(is_slow), no_faults).under(HARD)
        .random("no_faults", 0.., no_faults)
}

#[rustfmt::skip]
fn delays() -> Spec<World> {
    promise::<World>("delays_and_pauses_let_nobody_in", rules::one_at_a_time, &[HANDED_ON, OVERTAKEN, HELD_UP])
        .numbered(100)
        .random("large", when(is_large), scenarios::delays).under(HARD)
        .random("delays", 0.., scenarios::delays)
}

#[rustfmt::skip]
fn duplicates(nodes: Nodes<Locking>) -> Spec<World> {
    promise::<World>("duplicates_let_nobody_in", rules::one_at_a_time, &[HANDED_ON, DUPLICATED])
        .numbered(120)
        .scripted("overtaken_copies", scenes(|index| index % 20 == 7), scenarios::overtaken_copies).under(HARD)
        .scripted("wraparound", scenes(|index| matches!(index % 20, 1 | 17)), scenarios::wraparound).under(HARD)
        .random("stale_copies", when(is_scene), scenarios::stale_copies)
        .random("large", when(is_large), scenarios::duplicates).under(HARD)
        .random("duplicates", 0.., scenarios::duplicates)
        .search("duplicates", look(nodes, small::duplicates, rules::Exclusion::default))
}

#[rustfmt::skip]
fn recovery(nodes: Nodes<Locking>) -> Spec<World> {
    let needs = &[HANDED_ON, OVERTAKEN, DUPLICATED, HELD_UP];
    promise::<World>("no_fault_blocks_the_lock", rules::a_free_lock_is_taken, needs)
        .numbered(120)
        .scripted("backlog", scenes(|index| index % 8 == 3), |it| scenarios::backlog(it, 5))
        .scripted("overtaken_copies", scenes(|index| index % 8 == 7), scenarios::overtaken_copies).under(HARD)
        .random("stale_copies", when(is_scene), scenarios::stale_copies)
        .random("large", when(is_large), any_faults).under(HARD)
        .random("any_faults", 0.., any_faults)
        .search("calm_at_last", look(nodes, small::recovery, rules::Progress::default))
        .extremes(&world::allowed(), Counts::USUAL).under(HARD)
        .triggered(&world::allowed(), 50, Schedules::Any(|_| 1_000)).under(HARD)
}

#[rustfmt::skip]
fn queues() -> Spec<World> {
    promise::<World>("first_come_first_served", rules::first_come_first_served, &[QUEUED])
        .numbered(120)
        .random("backlog", when(is_scene), |it| scenarios::backlog(it, 7))
        .scripted("slow_queue", when(|index| index >= SMALL && matches!(index % 20, 4 | 12)), scenarios::slow_queue)
        .random("large_with_faults", when(|index| is_large(index) && index % 3 == 2), any_faults).under(HARD)
        .random("large", when(is_large), no_faults).under(HARD)
        .random("any_faults", when(|index| index % 3 == 2), any_faults)
        .random("no_faults", 0.., no_faults)
}

#[rustfmt::skip]
fn greetings() -> Spec<World> {
    promise::<World>("greetings_arrive", rules::greetings_arrive, &[GREETED])
        .random("only_greetings", runs(16), scenarios::only_greetings)
        .numbered(40)
        .scripted("rush_of_greetings", scenes(|index| index % 20 == 17), scenarios::rush_of_greetings).under(HARD)
        .random("greetings", 0.., scenarios::greetings).under(HARD)
        .played_by(|seen, _| rules::no_greeting_is_invented(seen))
}

#[rustfmt::skip]
fn rumours() -> Spec<World> {
    promise::<World>("a_request_that_was_heard_of_goes_first", rules::known_requests_go_first, &[HEARD])
        .numbered(240)
        .scripted("relays", scenes(|index| index % 20 == 17), scenarios::relays).under(HARD)
        .random("old_news", scenes(|index| matches!(index % 20, 3 | 7 | 9)), scenarios::old_news)
        .random("large", when(is_large), scenarios::rumours).under(HARD)
        .random("rumours", 0.., scenarios::rumours)
        .played()
}

#[rustfmt::skip]
fn budget() -> Spec<World> {
    promise::<World>("messages_are_few", rules::messages_are_few, &[HANDED_ON])
        .numbered(80)
        .scripted("tight_budget", scenes(|index| index % 3 != 2), scenarios::tight_budget)
        .scripted("backlog", scenes(|index| index % 8 == 3), |it| scenarios::backlog(it, 5)).under(HARD)
        .scripted("overtaken_copies", scenes(|index| index % 8 == 7), scenarios::overtaken_copies).under(HARD)
        .scripted("stale_copies", when(is_scene), scenarios::stale_copies).under(HARD)
        .random("any_faults", when(|index| index % 3 == 2), any_faults).under(HARD)
        .random("large", when(is_large), no_faults).under(HARD)
        .random("no_faults", 0.., no_faults)
}
