//! **A store on a log.** Replicas that apply the same log hold the same strings, and look to their clients like one machine.
//!
//! - [`contract`]: what you implement ([`ReplicatedKv`]), the requests ([`Request`]) and your answers ([`Answer`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: what clients do, what can be seen of a replica, the playground, the Redis commands, and a log that is
//!   made of a learner's `raft`.
//!
//! The log comes from [`shared_log`]. With `Played`, the last node of a run simulates it. With `Real`, the replicas
//! keep it themselves.
//!
//! [`harness::exercise::table`] explains how to read the table. `InTurn<_, N>` makes a search wait for each of the
//! first N answers before the next request.

pub mod contract;
pub(crate) mod rules;
mod scenarios;
pub(crate) mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::evidence::RESTARTED;
use harness::processes::extremes::Counts;
use harness::processes::linearizable::Linearizable;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Nodes};
use harness::serve::Service;
use harness::simulation::Sim;
use search::{About, exhaustive};
use shared_log::layers::Below;
use shared_log::{Config, Log, Node};
use sim::Local;
use sim::swarm::Kind;
use store::retrying::Answered;

use crate::raft::Raft;
use rules::{Alike, NEW_LEADER, NON_LEADER_ASKED, Once, READ, REPEATED, RESTORED, SnapshotsKept};
use rules::{
    alike, answered, answered_and_linearizable, answers_in_time, kept, linearizable, once, proposes_only_writes,
    refuses_unless_leading, restored,
};
use scenarios::leaders::{self, lost_leaders};
use scenarios::small::{self, InTurn};
use scenarios::snapshots::{self, many_writes};
use scenarios::traffic::{HIGH_READ_PERCENT, Traffic, USUAL_READ_PERCENT};
use scenarios::{no_faults, random_faults, without_copies};
use world::Log::{Played, Real};
use world::raft_log::RaftLog;
use world::{DefaultLog, Serving, View, playground, redis};

pub use contract::{
    Answer, BYTES_EACH, MAX_ENTRIES, Outcome, PATIENCE_MS, READ_MS, ReplicatedKv, SPARE_ENTRIES, WRITE_MS,
};
pub use shared_log::{Context, Index, LEASE_MS, Replica, Standing};
pub use store::{Operation, Request, RequestId};

/// The exercise, with `R` as the replicas.
pub fn exercise<R: ReplicatedKv>() -> Exercise {
    on_log::<DefaultLog<R>, R>()
}

/// This many nodes in a simulated world, for a [test with faults](harness::simulation).
pub fn sim<R: ReplicatedKv>(nodes: usize) -> Sim<Serving, R> {
    Sim::new(exercise::<R>(), nodes)
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::{ClientAction, Log};
    pub use store::{Operation, Request, RequestId};
}

/// The exercise, with `L` as the underlying log. If `L` has no simulated mode, only `it_works_on_a_real_log` can pass.
pub fn on_log<L: Log<R>, R: ReplicatedKv>() -> Exercise {
    assemble(|configs| Box::new(nodes::<L, R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    assemble(processes::remote)
}

/// The service that each process of the remote exercise runs, with `R` as every replica.
pub fn serve<R: ReplicatedKv>() -> Box<dyn Service> {
    processes::serve(nodes::<DefaultLog<R>, R>)
}

/// Like [`serve`], with a log that is made of the Raft `L`. It is for `cargo xtask run replicated_kv --log raft`.
pub fn serve_on_raft<L: Raft, R: ReplicatedKv>() -> Box<dyn Service> {
    processes::serve(|configs| {
        let view = |node: &OnRaft<L, R>| View { election: Some(node.log().log().election()), ..View::of(node) };
        Local::<Serving, OnRaft<L, R>>::new(configs, view)
    })
}

/// A node that runs the store `R` on the Raft `L`.
type OnRaft<L, R> = Node<Below<RaftLog<L>, <R as Replica>::Entry, <R as Replica>::State>, R>;

fn nodes<L: Log<R>, R: ReplicatedKv>(configs: Vec<Config<()>>) -> Local<Serving, Node<L, R>> {
    Local::new(configs, View::of)
}

fn assemble(nodes: Nodes<Serving>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch07", "replicated_kv", nodes, table, playground::playground()).with_store(redis::STORE)
}

// The promises that are named in more than one place: in the table, or by a rule as the title of a failure.
const READS: &str = "a_read_returns_what_was_written";
const REDIRECTS: &str = "who_does_not_lead_says_so";
const FRESH_READS: &str = "no_read_is_out_of_date";
const ANY_FAULTS: &str = "every_history_is_linearizable";
const ALIKE: &str = "all_replicas_are_alike";
const ANSWERED: &str = "everybody_is_answered_after_the_last_fault";
const ONCE: &str = "a_request_takes_effect_once";
const SOON: &str = "a_leader_answers_soon";
const FREE_READS: &str = "reads_add_nothing_to_the_log";
const SHORT_LOG: &str = "the_log_does_not_grow_for_ever";

// The numbers of runs of the extreme scenarios, which run last.
const SECOND_KEY_RUNS: u64 = 2;
const DELAYED_LEADER_RUNS: u64 = 30;
// The simulated log keeps a replaced leader unaware in only half of all runs.
const OLD_LEADER_RUNS: u64 = 30;
const TRIGGERED_RUNS: u64 = 50;
const RESTART_RUNS: u64 = 3;
const OLD_REQUEST_RUNS: u64 = 3;
const STREAM_RUNS: u64 = 2;
const LOST_WRITE_RUNS: u64 = 12;

/// Every check, with its rule, the evidence that it needs, its scenarios and its searches.
#[rustfmt::skip]
fn table(nodes: Nodes<Serving>) -> Table<Serving> {
    use Kind::{Clock, Crash, Delay, Drift, Duplication, Loss, OneWay, Partition, Pause, SlowNode};
    const OUTAGES: &[Kind] = &[Crash, Pause, Partition, OneWay, Loss, Duplication];
    let in_order = |small| exhaustive(nodes, small, Linearizable::default);
    vec![
        promise(READS, linearizable, &[READ])
            .random("no_faults", runs(8), |draw| without_copies(no_faults(draw, Traffic::LIGHT))),

        promise(REDIRECTS, refuses_unless_leading, &[NON_LEADER_ASKED])
            .random("no_faults", runs(4), |draw| without_copies(scenarios::early_requests(draw))),

        promise(ALIKE, alike, &[READ])
            .partial_invariant(|history, _| history.keeps(Alike::default()))
            .random("crashes_and_clocks", runs(16), |draw| random_faults(draw, Played, &[Clock, Crash, Delay, Drift]))
            .search("crashes", exhaustive(nodes, small::crashes, Alike::default)),

        promise(ONCE, once, &[READ, REPEATED])
            .partial_invariant(|history, _| history.keeps(Once::default()))
            .random("retries", runs(30), |draw| random_faults(draw, Played, &[Loss, OneWay, Pause, Crash, SlowNode]))
            .search("retried", exhaustive(nodes, small::retried, Once::default))
            .search("late_copy", exhaustive(nodes, small::late, InTurn::<Once, 2>::default))
            .search("repeated_put", exhaustive(nodes, small::repeated_put, InTurn::<Once, 2>::default)),

        promise("nothing_is_answered_before_it_is_committed", linearizable, &[READ, NEW_LEADER])
            .random("partitions", runs(20), |draw| random_faults(draw, Played, &[Partition, OneWay, Loss]))
            .search("index_reused", exhaustive(nodes, small::index_reused, InTurn::<Linearizable<Serving>, 1>::default)),

        promise(FRESH_READS, linearizable, &[READ, NEW_LEADER])
            .random("late_entries", runs(20), leaders::late_entries)
            .random("unaware_leader", runs(30), leaders::unaware_leader)
            .search("late_commit", in_order(small::read_at_the_writer))
            .search("late_leader", in_order(|| small::read_at_the_old_leader(About::Late)))
            .search("leader_cut_off", in_order(|| small::read_at_the_old_leader(About::Partitions)))
            .extreme("late_news", DELAYED_LEADER_RUNS, |draw, _| leaders::delayed_leader(draw))
            .extreme("old_leader_answers", OLD_LEADER_RUNS, |draw, _| leaders::acknowledged_by_the_old_leader(draw)),

        promise(ANY_FAULTS, linearizable, &[READ, REPEATED, NEW_LEADER, RESTARTED])
            .partial_invariant(|history, _| history.is_linearizable())
            .random("any_faults", runs(47), |draw| random_faults(draw, Played, &Kind::ANY))
            .search("overwritten", exhaustive(nodes, small::overwritten, InTurn::<Linearizable<Serving>, 2>::default))
            .second_key(scenarios::ordinary::REQUESTS, SECOND_KEY_RUNS)
            .alternating_keys(scenarios::ordinary::REQUESTS, 2)
            .testing(FRESH_READS)
                .extremes(&scenarios::any_faults(), Counts::USUAL)
            .testing(ANSWERED)
                .triggered(&scenarios::few_requests(), TRIGGERED_RUNS, Schedules::Any(scenarios::recovery_ms))
                .outages_until_timers(&scenarios::few_requests(), 6, Schedules::Any(scenarios::recovery_ms))
                .restarts(&scenarios::few_requests(), RESTART_RUNS, Schedules::Any(scenarios::recovery_ms))
                .late_duplicates(&scenarios::few_requests(), 8, Schedules::Any(scenarios::recovery_ms)),

        promise("it_works_on_a_real_log", answered_and_linearizable, &[READ, REPEATED, NEW_LEADER, RESTARTED])
            .random("lost_leaders", runs(12), |draw| lost_leaders(draw, Real, USUAL_READ_PERCENT))
            .random("any_faults", runs(12), |draw| random_faults(draw, Real, &Kind::ANY))
            .testing(REDIRECTS)
                .random("real_log", runs(6), |draw| random_faults(draw, Real, &[Partition, OneWay, Loss]))
            .testing(FRESH_READS)
                .extreme("unannounced_commit", 2, |draw, _| leaders::unannounced_commit(draw))
                .extreme("early_lease", 1, |draw, _| leaders::lease_before_the_first_commit(draw)),

        promise(SOON, answers_in_time, &[READ])
            .random("no_faults", runs(4), |draw| no_faults(draw, Traffic::MODERATE))
            .random("mostly_reads", runs(2), |draw| no_faults(draw, Traffic::MOSTLY_READS))
            .random("crowds", runs(2), scenarios::crowds)
            .old_request(scenarios::ordinary::REQUESTS, OLD_REQUEST_RUNS)
            .steady_stream(scenarios::ordinary::REQUESTS, STREAM_RUNS),

        promise(FREE_READS, proposes_only_writes, &[READ])
            .random("no_faults", runs(2), |draw| no_faults(draw, Traffic::ALMOST_ONLY_READS))
            .random("lost_leaders", runs(2), |draw| lost_leaders(draw, Played, HIGH_READ_PERCENT))
            .random("short_reigns", runs(2), leaders::short_terms),

        promise(SHORT_LOG, kept, &[READ])
            .partial_invariant(|history, _| history.keeps(SnapshotsKept::default()))
            .scripted("long_life", runs(1), snapshots::long_life)
            .scripted("many_keys_and_clients", runs(1), snapshots::many_keys_and_clients)
            .scripted("short_reigns", runs(1), leaders::many_short_terms)
            .random("many_writes", runs(5), many_writes)
            .extreme("one_client_and_one_key", 1, |draw, _| snapshots::one_client_and_one_key(draw)),

        promise("a_replica_lives_on_from_a_state", restored, &[READ, RESTARTED, RESTORED])
            .random("long_life", runs(2), snapshots::long_life_with_many_clients)
            .random("many_writes", runs(8), many_writes)
            .scripted("restart_of_all_replicas", runs(1), snapshots::restart_of_all_replicas)
            .extreme("lost_write", LOST_WRITE_RUNS, |draw, _| snapshots::snapshot_over_a_lost_write(draw)),

        promise(ANSWERED, answered, &[READ, NEW_LEADER])
            .random("lost_leaders", runs(15), |draw| lost_leaders(draw, Played, USUAL_READ_PERCENT))
            .random("faults", runs(15), |draw| random_faults(draw, Played, OUTAGES))
            .search("partitions", exhaustive(nodes, small::recovery, Answered::default))
            // Triggered faults would be judged by the invariant about snapshots too, so they wait for the last stage.
            .extremes(&scenarios::any_faults(), Counts::USUAL),

        check("the_earlier_promises_hold_with_late_copies", &[READ, REPEATED])
            .testing(READS)
                .random("late_copies", runs(8), |draw| no_faults(draw, Traffic::LIGHT))
            .testing(REDIRECTS)
                .random("late_copies", runs(6), scenarios::early_requests),
    ]
}
