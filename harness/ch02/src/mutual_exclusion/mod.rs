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

use harness::exercise::table::{Runs, promise, when};
use harness::exercise::{Exercise, Spec};
use harness::processes::evidence::{DUPLICATED, HELD_UP, OVERTAKEN};
use harness::processes::extremes::Counts;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use sim::Local;

pub use contract::{Answer, MutualExclusion, Request};
use rules::{GREETED, HANDED_ON, HEARD, QUEUED};
use scenarios::{SMALL, any_faults, is_scene, no_faults, small};
use world::Locking;

type World = Clients<Locking>;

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
        .random("no_faults", 0.., no_faults)
        .played()
}

#[rustfmt::skip]
fn progress() -> Spec<World> {
    promise::<World>("a_free_lock_is_taken", rules::a_free_lock_is_taken, &[HANDED_ON])
        .numbered(60)
        .random("no_faults", 0.., no_faults)
}

#[rustfmt::skip]
fn delays() -> Spec<World> {
    promise::<World>("delays_and_pauses_let_nobody_in", rules::one_at_a_time, &[HANDED_ON, OVERTAKEN, HELD_UP])
        .numbered(100)
        .random("delays", 0.., scenarios::delays)
}

#[rustfmt::skip]
fn duplicates(nodes: Nodes<Locking>) -> Spec<World> {
    promise::<World>("duplicates_let_nobody_in", rules::one_at_a_time, &[HANDED_ON, DUPLICATED])
        .numbered(120)
        .scripted("overtaken_copies", scenes(|index| index % 20 == 7), scenarios::overtaken_copies)
        .scripted("wraparound", scenes(|index| matches!(index % 20, 1 | 17)), scenarios::wraparound)
        .random("stale_copies", when(is_scene), scenarios::stale_copies)
        .random("duplicates", 0.., scenarios::duplicates)
        .search("duplicates", look(nodes, small::duplicates, rules::Exclusion::default))
}

#[rustfmt::skip]
fn recovery(nodes: Nodes<Locking>) -> Spec<World> {
    let needs = &[HANDED_ON, OVERTAKEN, DUPLICATED, HELD_UP];
    promise::<World>("no_fault_blocks_the_lock", rules::a_free_lock_is_taken, needs)
        .numbered(120)
        .scripted("backlog", scenes(|index| index % 8 == 3), |it| scenarios::backlog(it, 5))
        .scripted("overtaken_copies", scenes(|index| index % 8 == 7), scenarios::overtaken_copies)
        .random("stale_copies", when(is_scene), scenarios::stale_copies)
        .random("any_faults", 0.., any_faults)
        .search("calm_at_last", look(nodes, small::recovery, rules::Progress::default))
        .extremes(&world::allowed(), Counts::USUAL)
}

#[rustfmt::skip]
fn queues() -> Spec<World> {
    promise::<World>("first_come_first_served", rules::first_come_first_served, &[QUEUED])
        .numbered(120)
        .random("backlog", when(is_scene), |it| scenarios::backlog(it, 7))
        .scripted("slow_queue", when(|index| index >= SMALL && matches!(index % 20, 4 | 12)), scenarios::slow_queue)
        .random("any_faults", when(|index| index % 3 == 2), any_faults)
        .random("no_faults", 0.., no_faults)
}

#[rustfmt::skip]
fn greetings() -> Spec<World> {
    promise::<World>("greetings_arrive", rules::greetings_arrive, &[GREETED])
        .numbered(40)
        .scripted("rush_of_greetings", scenes(|index| index % 20 == 17), scenarios::rush_of_greetings)
        .random("greetings", 0.., scenarios::greetings)
        .played_by(|seen, _| rules::no_greeting_is_invented(seen))
}

#[rustfmt::skip]
fn rumours() -> Spec<World> {
    promise::<World>("a_request_that_was_heard_of_goes_first", rules::known_requests_go_first, &[HEARD])
        .numbered(240)
        .scripted("relays", scenes(|index| index % 20 == 17), scenarios::relays)
        .random("old_news", scenes(|index| matches!(index % 20, 3 | 7 | 9)), scenarios::old_news)
        .random("rumours", 0.., scenarios::rumours)
        .played()
}

#[rustfmt::skip]
fn budget() -> Spec<World> {
    promise::<World>("messages_are_few", rules::messages_are_few, &[HANDED_ON])
        .numbered(80)
        .scripted("tight_budget", scenes(|index| index % 3 != 2), scenarios::tight_budget)
        .scripted("backlog", scenes(|index| index % 8 == 3), |it| scenarios::backlog(it, 5))
        .scripted("overtaken_copies", scenes(|index| index % 8 == 7), scenarios::overtaken_copies)
        .scripted("stale_copies", when(is_scene), scenarios::stale_copies)
        .random("any_faults", when(|index| index % 3 == 2), any_faults)
        .random("no_faults", 0.., no_faults)
}
