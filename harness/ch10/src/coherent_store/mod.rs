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
pub(crate) mod rules;
mod scenarios;
pub(crate) mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::evidence::RESTARTED;
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Nodes};
use harness::serve::Service;
use harness::simulation::Sim;
use search::exhaustive;
use shared_log::{Config, Log, Node};
use sim::Local;
use store::retrying::Answered;

use rules::{MOVED, Once, READ, REPEATED, SHARED, Serializable, SerializableAndOnce};
use scenarios::leaders::{FailingGroup, Shards};
use scenarios::links::{Silence, long_silence};
use scenarios::long_runs::OtherClients;
use scenarios::moves::until_settled;
use scenarios::traffic::{FIRST_GROUP, SINGLE_GROUP};
use scenarios::{contention, leaders, links, long_runs, mixed, moves, searches};
use world::{Given, Serving, View};

pub use contract::{
    Answer, Assignment, CLIENT_MESSAGES, CROWD_MS, Cluster, CoherentStore, Group, MAX_ENTRIES, MOVED_MS, ONE_GROUP_MS,
    Operation, Outcome, PATIENCE_MS, Request, SEVERAL_GROUPS_MS, SPARE_BYTES, SPARE_MESSAGES, Task,
};
pub use harness::NodeId;
pub use shared_log::{Context, Index, LEASE_MS, Replica, Standing};
pub use store::{RequestId, SHARDS, Shard, shard_of};

/// The exercise, with `R` as the replicas.
pub fn exercise<R: CoherentStore>() -> Exercise {
    on_log::<Given<R>, R>()
}

/// This many nodes in a simulated world, for a [test with faults](harness::simulation).
pub fn sim<R: CoherentStore>(nodes: usize) -> Sim<Serving, R> {
    Sim::new(exercise::<R>(), nodes)
}

/// The types of a schedule's requests and settings, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Assignment, Group, Operation, Request, Task};
    pub use super::world::{Action, Layout};
    pub use store::RequestId;
}

/// The exercise, with `L` as the underlying log. If that log can't be simulated by an extra node, only
/// `it_works_on_real_logs` can pass.
pub fn on_log<L: Log<R>, R: CoherentStore>() -> Exercise {
    assemble(|configs| Box::new(nodes::<L, R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    assemble(processes::remote)
}

/// The service that runs in each process of the remote exercise, with `R` as every replica.
pub fn serve<R: CoherentStore>() -> Box<dyn Service> {
    processes::serve(nodes::<Given<R>, R>)
}

fn nodes<L: Log<R>, R: CoherentStore>(configs: Vec<Config<Cluster>>) -> Local<Serving, Node<L, R>> {
    Local::new(configs, View::of)
}

fn assemble(nodes: Nodes<Serving>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch10", "coherent_store", nodes, table, world::playground())
        .with_store(world::redis::STORE)
}

// The promises that are named in more than one place.
const READS: &str = "a_transaction_reads_what_was_appended";
const ONCE: &str = "a_transaction_takes_effect_once";
const GROUP_ALONE: &str = "one_group_needs_no_other";
const ATOMIC: &str = "nobody_sees_a_part_of_a_transaction";
const NOBODY_WAITS: &str = "nobody_waits_for_ever";
const DATA_MOVES: &str = "shards_take_along_what_is_in_them";
const PLACED: &str = "shards_are_where_they_belong";
const SMALL_STATES: &str = "it_lives_for_years";
const ALIKE: &str = "all_replicas_of_a_group_are_alike";
const ANSWERED: &str = "everybody_is_answered_after_the_last_fault";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains how to read the table. Replay tokens depend on the names of scenarios, so some
/// names differ from those of their functions.
#[rustfmt::skip]
fn table(nodes: Nodes<Serving>) -> Table<Serving> {
    let serializable_and_once = |cluster| exhaustive(nodes, cluster, SerializableAndOnce::default);
    vec![
        promise(READS, rules::serializable_and_answered, &[READ])
            .random("each_request_once", runs(4), mixed::each_request_once),

        promise("one_group_looks_like_one_machine", rules::one_machine, &[READ, REPEATED, RESTARTED])
            .random("lost_leaders", runs(6), |draw| leaders::lost_leaders(draw, FIRST_GROUP))
            .random("late_entries", runs(6), leaders::late_entries)
            .random("any_faults", runs(6), mixed::single_group_with_faults)
            .testing(READS)
                .random("copies_of_requests", runs(4), mixed::single_group),

        promise(ONCE, rules::once, &[READ, REPEATED])
            .partial_invariant(|history, _| history.keeps(Once::default()))
            .random("clients_go_on", runs(3), links::clients_go_on)
            .random("lost_answers", runs(6), mixed::lost_answers),

        promise(GROUP_ALONE, rules::groups_are_independent, &[READ])
            .random("no_faults", runs(2), mixed::single_group)
            .random("lost_leaders", runs(2), |draw| leaders::lost_leaders(draw, SINGLE_GROUP)),

        promise(ATOMIC, rules::one_machine, &[READ, SHARED])
            .partial_invariant(|history, _| rules::serializable(history))
            .random("no_faults", runs(6), mixed::contended_keys),

        promise(NOBODY_WAITS, rules::answered_soon, &[READ])
            .random("crossing_circles", runs(4), contention::cycles_across_groups)
            .random("circles", runs(1), contention::cycles_over_all_shards)
            .scripted("crowd", runs(1), contention::sustained_conflicts)
            .scripted("all_clients_at_once", runs(1), contention::all_clients_at_once)
            .random("few_transactions", runs(1), mixed::few_cross_group),

        promise(DATA_MOVES, rules::serializable_and_once, &[READ, REPEATED, MOVED])
            .random("moves", runs(26), mixed::moves_with_faults)
            .extreme("moves_while_unheard", 24, |draw, _| mixed::moves_while_unheard(draw)),

        promise(PLACED, rules::placed, &[MOVED])
            .partial_invariant(|history, _| rules::exclusive(history))
            .scripted("unheard_news", runs(1), |draw| until_settled(moves::unlogged_assignment(draw)))
            .random("back_again", runs(10), |draw| until_settled(moves::back_again(draw)))
            .scripted("silence", runs(2), |draw| {
                until_settled(long_silence(draw, Silence { length_ms: 7_000, transactions: 3, moves: 4 }))
            })
            .scripted("leader_without_its_log", runs(3), |draw| until_settled(leaders::either_leader_without_log(draw)))
            .scripted("successors", runs(2), |draw| until_settled(leaders::lagging_successor(draw, Shards::Move)))
            .random("any_faults", runs(8), |draw| until_settled(mixed::moves_with_little_traffic(draw))),

        promise(SMALL_STATES, rules::small_states, &[READ])
            .scripted("many_requests", runs(1), long_runs::many_requests)
            .scripted("many_assignments", runs(1), |_| long_runs::many_assignments())
            .scripted("long_queue", runs(1), |_| long_runs::long_queue(OtherClients::Idle))
            .scripted("long_queue_in_a_state", runs(1), |_| long_runs::long_queue(OtherClients::Busy))
            .scripted("many_transactions", runs(1), |_| long_runs::many_transactions())
            .scripted("entries_without_news", runs(1), long_runs::entries_without_effect)
            .random("few_transactions", runs(5), mixed::few_single_group),

        promise(ALIKE, rules::alike, &[READ])
            .partial_invariant(|history, _| rules::same_states(history))
            .random("restart_from_a_state", runs(2), long_runs::restart_from_a_snapshot)
            .random("all_at_once", runs(6), mixed::all_at_once),

        promise(ANSWERED, rules::serializable_and_answered, &[READ, REPEATED])
            .scripted("leader_without_its_log", runs(1), |draw| {
                leaders::leader_without_log(draw, FailingGroup::Second, Shards::Stay)
            })
            .random("clients_go_on", runs(2), links::clients_go_on)
            .random("echoes", runs(1), links::late_duplicates)
            .scripted("silence", runs(1), |draw| {
                long_silence(draw, Silence { length_ms: 7_000, transactions: 12, moves: 0 })
            })
            .scripted("successors", runs(3), |draw| leaders::lagging_successor(draw, Shards::Stay)),

        promise("it_works_on_real_logs", rules::serializable_and_answered, &[READ, REPEATED])
            .random("any_faults", runs(4), mixed::on_real_logs),

        check("transactions_stay_whole_through_faults", &[READ, REPEATED, RESTARTED, SHARED])
            .testing(ATOMIC)
                .scripted("silence", runs(3), |draw| {
                    long_silence(draw, Silence { length_ms: 3_500, transactions: 12, moves: 0 })
                })
                .scripted("far_apart", runs(2), links::far_apart)
                .random("any_faults", runs(14), mixed::cross_group_with_faults),

        check("the_earlier_promises_hold_while_shards_move", &[READ, MOVED])
            .testing(GROUP_ALONE)
                .random("another_shard_moves", runs(2), moves::another_shard_moves)
            .testing(NOBODY_WAITS)
                .random("circles_and_late_news", runs(2), contention::cycles_with_late_assignment)
            .testing(ANSWERED)
                .scripted("moves_without_a_log", runs(1), |draw| {
                    leaders::leader_without_log(draw, FailingGroup::First, Shards::Move)
                })
                .random("replicas_stay_down", runs(3), leaders::replicas_stay_down),

        check("every_promise_holds_in_hard_runs", &[READ])
            .testing(ONCE)
                .scripted("most_clients", runs(2), long_runs::most_clients)
                .search("retry", exhaustive(nodes, searches::retry, Once::default))
            .testing(ATOMIC)
                .scripted("silent_minute", runs(1), links::silent_minute)
                .search("two_writers", exhaustive(nodes, searches::two_writers, Serializable::default))
            .testing(DATA_MOVES)
                .search("second_shard_moves", serializable_and_once(searches::second_shard_moves))
                .search("first_shard_moves", serializable_and_once(searches::first_shard_moves))
            .testing(PLACED)
                .triggered(&scenarios::allowed(), 10, Schedules::Own)
            .testing(ANSWERED)
                .search("recovery", exhaustive(nodes, searches::recovery, Answered::default))
                .extremes(&scenarios::allowed(), Counts::USUAL)
                .triggered(&scenarios::allowed(), 28, Schedules::Own)
                .outages_until_timers(&scenarios::allowed(), 3, Schedules::Own)
                .restarts(&scenarios::allowed(), 1, Schedules::Own)
                .in_turn(&scenarios::allowed(), 1, scenarios::ordinary::one_transaction)
                .second_key(scenarios::ordinary::REQUESTS, 1)
            .testing(NOBODY_WAITS)
                .steady_stream(scenarios::ordinary::REQUESTS, 1)
                .old_request(scenarios::ordinary::REQUESTS, 1),
    ]
}
