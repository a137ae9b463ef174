//! **One coherent store.** Groups of replicas, each with a log and some of the shards, look to their clients like one
//! machine.
//!
//! - [`contract`]: what you implement ([`CoherentStore`]), are asked ([`Request`]) and answer ([`Answer`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the requests and the faults, and the small clusters that are searched.
//! - `world`: what clients and the controller do, the playground, and how `cargo xtask run` translates Redis commands.
//!
//! The logs come from [`shared_log`]. Besides its replicas, each group has a node that keeps its log. In one promise
//! the replicas keep the log themselves.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::RESTARTED;
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::look;
use shared_log::{Config, Log, Node};
use sim::Local;
use sim::swarm::Kind::{self, Crash, Delay, Duplication, Loss, OneWay, Partition, Pause, SlowNode};
use store::patient::Answered;

use rules::{MOVED, Once, READ, REPEATED, SHARED, Serializable, Whole};
use scenarios::links::long_silence;
use scenarios::moves::to_the_end;
use scenarios::years::for_years;
use scenarios::{
    AT_ONCE, CROWDED, MINUTE_MS, Mix, NARROW, WIDE, once_more, run, unreplicated, with_wrong_clocks, without_copies,
};
use scenarios::{crowds, leaders, links, moves, small, years};
use world::{Given, Serving, View};

pub use contract::{Answer, Assignment, Cluster, CoherentStore, Group, Operation, Outcome, Request, Task};
pub use harness::NodeId;
pub use shared_log::{Context, Index, LEASE_MS, Replica, Standing};
pub use store::{RequestId, SHARDS, Shard, shard_of};

/// The exercise, with `R` as the replicas.
pub fn exercise<R: CoherentStore>() -> Exercise {
    on_log::<Given<R>, R>()
}

/// The exercise, with `L` as the underlying log. If that log can't be played, only one promise can be kept.
pub fn on_log<L: Log<R>, R: CoherentStore>() -> Exercise {
    with(|configs| Box::new(nodes::<L, R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that runs in each process of the remote exercise, with `R` as every replica.
pub fn serve<R: CoherentStore>() -> Box<dyn Service> {
    processes::serve(nodes::<Given<R>, R>)
}

fn nodes<L: Log<R>, R: CoherentStore>(configs: Vec<Config<Cluster>>) -> Local<Serving, Node<L, R>> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<Serving>) -> Exercise {
    Exercise::from_node_table("ch10", "coherent_store", nodes, table(nodes), world::playground())
        .with_store(world::redis::STORE)
}

// The checks under which scenarios of other promises count.
const ONE_MACHINE: &str = "one_group_looks_like_one_machine";
const FAULTS: &str = "transactions_stay_whole_through_faults";
const MOVES: &str = "the_earlier_promises_hold_while_shards_move";
const HARD: &str = "every_promise_holds_in_hard_runs";

// The promises that a breach may name, whichever check has found it.
const READS: &str = "a_transaction_reads_what_was_appended";
const ONCE: &str = "a_transaction_takes_effect_once";
const NOBODY_WAITS: &str = "nobody_waits_for_ever";
const PLACED: &str = "shards_are_where_they_belong";
const ANSWERED: &str = "everybody_is_answered_after_the_last_fault";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Serving>) -> Vec<Spec<Clients<Serving>>> {
    let promise = promise::<Clients<Serving>>;
    vec![
        promise(READS, rules::whole, &[READ])
            .random("each_request_once", runs(4), |draw| without_copies(run(draw, true, &NARROW, 0, &[])))
            .numbered(4)
            .random("copies_of_requests", 0.., |draw| run(draw, true, &NARROW, 0, &[])).under(ONE_MACHINE),

        promise(ONE_MACHINE, rules::one_machine, &[READ, REPEATED, RESTARTED])
            .numbered(18)
            .random("lost_leaders", when(|index| index % 3 == 0), |draw| leaders::lost_leaders(draw, &CROWDED))
            .random("late_entries", when(|index| index % 3 == 2), |draw| leaders::late_entries(draw, &CROWDED))
            .random("any_faults", 0.., |draw| run(draw, true, &NARROW, 0, &Kind::ANY)),

        promise(ONCE, rules::once, &[READ, REPEATED])
            .numbered(11)
            .scripted("most_clients", when(|index| index % 4 == 3), |draw| for_years(draw, 97, 2, 3, 0)).under(HARD)
            .random("clients_go_on", when(|index| index % 4 == 2), |draw| links::going_on(draw, &unreplicated(4)))
            .random("lost_answers", 0.., |draw| {
                once_more(run(draw, true, &Mix { reads: 30, ..WIDE }, 0, &[Loss, OneWay, Pause, Crash, SlowNode]))
            })
            .search("retry", look(nodes, small::retry, Once::default)).under(HARD)
            .played_by(|seen, _| seen.keeps(Once::default())),

        promise("one_group_needs_no_other", rules::alone, &[READ])
            .numbered(6)
            .random("no_faults", when(|index| index % 3 == 0), |draw| run(draw, true, &NARROW, 0, &[]))
            .random("lost_leaders", when(|index| index % 3 == 1), |draw| leaders::lost_leaders(draw, &NARROW))
            .random("another_shard_moves", 0.., |draw| moves::narrow_news(draw, &NARROW)).under(MOVES),

        promise("nobody_sees_a_part_of_a_transaction", rules::one_machine, &[READ, SHARED])
            .random("no_faults", runs(6), |draw| run(draw, true, &Mix { narrow: 1.0, ..unreplicated(24) }, 0, &[]))
            .numbered(20)
            .scripted("silent_minute", when(|index| index % 20 == 5), |draw| {
                long_silence(draw, &unreplicated(0), 0, MINUTE_MS)
            }).under(HARD)
            .scripted("silence", when(|index| index % 5 == 0), |draw| long_silence(draw, &unreplicated(12), 0, 3_500))
                .under(FAULTS)
            .scripted("far_apart", when(|index| matches!(index % 20, 3 | 8)), |draw| {
                links::far_apart(draw, draw.index as usize % 2)
            }).under(FAULTS)
            .random("any_faults", 0.., |draw| run(draw, true, &Mix { replicas: &[1, 1, 3], ..WIDE }, 0, &Kind::ANY))
                .under(FAULTS)
            .search("two_writers", look(nodes, small::two_writers, Serializable::default)).under(HARD)
            .played_by(|seen, _| rules::serializable(seen)),

        promise(NOBODY_WAITS, rules::soon, &[READ])
            .random("crossing_circles", runs(4), crowds::crossing_circles)
            .numbered(6)
            .random("circles", [0], crowds::calm_circles)
            .random("circles_and_late_news", [1, 4], crowds::circles_of_news).under(MOVES)
            .scripted("crowd", [3], crowds::crowd)
            .scripted("all_clients_at_once", [5], crowds::rush)
            .random("few_transactions", 0.., |draw| run(draw, true, &Mix { count: 8, ..WIDE }, 0, &[])),

        promise("shards_take_along_what_is_in_them", rules::taken_along, &[READ, REPEATED, MOVED])
            .numbered(26)
            .random("moves", 0.., |draw| {
                run(draw, true, &WIDE, 4, &[Loss, Delay, Duplication, Crash, Partition, Pause])
            })
            .search("second_shard_moves", look(nodes, small::second_shard_moves, Whole::default)).under(HARD)
            .search("first_shard_moves", look(nodes, small::first_shard_moves, Whole::default)).under(HARD),

        promise(PLACED, rules::placed, &[MOVED])
            .numbered(26)
            .scripted("unheard_news", when(|index| index % 20 == 16), |draw| to_the_end(moves::unheard_news(draw)))
            .random("back_again", when(|index| index % 5 < 2), |draw| to_the_end(moves::back_again(draw)))
            .scripted("silence", when(|index| index % 15 == 3), |draw| {
                to_the_end(long_silence(draw, &unreplicated(3), 4, 7_000))
            })
            .scripted("leader_without_its_log", when(|index| matches!(index % 20, 4 | 9)), |draw| {
                to_the_end(leaders::unheard(draw, draw.index as usize % 2, 5))
            })
            .scripted("successors", when(|index| index % 5 == 4), |draw| {
                to_the_end(leaders::successors(draw, draw.index as usize % 2, 5))
            })
            .random("any_faults", 0.., |draw| to_the_end(run(draw, true, &Mix { count: 10, ..WIDE }, 4, &Kind::ANY)))
            .played_by(|seen, _| rules::exclusive(seen))
            .triggered(&scenarios::allowed(), 10, Schedules::Own).under(HARD),

        promise("it_lives_for_years", rules::kept, &[READ])
            .numbered(11)
            .scripted("many_requests", when(|index| index % 11 == 3), |draw| for_years(draw, 14, 48, 1, 0))
            .scripted("many_assignments", when(|index| index % 11 == 5), |_| years::many_assignments())
            .scripted("long_queue", when(|index| index % 11 == 6), |_| years::long_queue(false))
            .scripted("long_queue_in_a_state", when(|index| index % 11 == 9), |_| years::long_queue(true))
            .scripted("many_transactions", when(|index| index % 11 == 7), |_| years::many_transactions())
            .scripted("entries_without_news", when(|index| index % 11 == 10), years::no_news)
            .random("few_transactions", 0.., |draw| run(draw, true, &Mix { count: 4, ..NARROW }, 0, &[])),

        promise("all_replicas_of_a_group_are_alike", rules::alike, &[READ])
            .numbered(8)
            .random("restart_from_a_state", when(|index| index % 4 == 3), |draw| {
                let schedule = for_years(draw, 19, 12, 3, 60);
                with_wrong_clocks(draw, schedule)
            })
            .random("all_at_once", 0.., |draw| {
                let schedule = run(draw, true, &AT_ONCE, 2, &[Crash, Delay, Pause]);
                with_wrong_clocks(draw, schedule)
            })
            .played_by(|seen, _| rules::same_states(seen)),

        promise(ANSWERED, rules::whole, &[READ, REPEATED])
            .numbered(12)
            .scripted("leader_without_its_log", when(|index| index % 12 == 1), |draw| leaders::unheard(draw, 1, 0))
            .random("clients_go_on", when(|index| matches!(index % 12, 3 | 7)), |draw| {
                links::going_on(draw, &unreplicated(4))
            })
            .random("echoes", when(|index| index % 12 == 4), |draw| {
                links::echoes(draw, &Mix { clients: 3, count: 12, several: 100, narrow: 1.0, ..WIDE })
            })
            .scripted("silence", when(|index| index % 12 == 5), |draw| long_silence(draw, &unreplicated(12), 0, 7_000))
            .scripted("moves_without_a_log", when(|index| index % 12 == 6), |draw| leaders::unheard(draw, 0, 5))
                .under(MOVES)
            .scripted("successors", when(|index| index % 12 >= 9), |draw| {
                leaders::successors(draw, draw.index as usize % 2, 0)
            })
            .random("replicas_stay_down", 0.., |draw| leaders::with_losses(draw, &WIDE, 2, &Kind::ANY)).under(MOVES)
            .search("recovery", look(nodes, small::calm, Answered::default)).under(HARD)
            .extremes(&scenarios::allowed(), Counts::USUAL).under(HARD)
            .triggered(&scenarios::allowed(), 28, Schedules::Own).under(HARD),

        promise("it_works_on_real_logs", rules::whole, &[READ, REPEATED])
            .numbered(4)
            .random("any_faults", 0.., |draw| run(draw, false, &Mix { replicas: &[3], ..WIDE }, 2, &Kind::ANY)),

        gathered(FAULTS, &[READ, REPEATED, RESTARTED, SHARED]),
        gathered(MOVES, &[READ, MOVED]),
        gathered(HARD, &[READ]),
    ]
}
