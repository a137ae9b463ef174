//! **A system that is all your own.** A learner's `coherent_store` runs on their `raft_snapshot`. There is no file of
//! its own.
//!
//! - [`contract`]: what both layers must promise together.
//! - `table`, below: what is checked. The rules are those of `coherent_store` and of [`shared_log::layers`].
//! - `scenarios`: the runs.

pub mod contract;
mod scenarios;

use explore::{Evidence, Verdict, Violation};
use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, promise, runs};
use harness::processes::evidence::{CUT_OFF, RESTARTED};
use harness::processes::triggered::Schedules;
use harness::processes::{self, History, Nodes, Run};
use harness::serve::Service;
use render::explain::thousands;
use shared_log::layers::{self, Below, ByteLog, LayeredWorkload, LogView, NEW_LEADER};
use shared_log::{Config, Node, Replica};
use sim::Local;
use store::retrying::Answered;

use crate::coherent_store::rules::{self, MOVED, Once, READ, REPEATED, SHARED};
use crate::coherent_store::world::{self, Layout, Serving, View};
use crate::coherent_store::{Cluster, CoherentStore};
use contract::{LAG_MS, PATIENCE_MS, RECOVERY_MS};

// The contract has plain numbers, so that the lesson can show them.
const _: () = assert!(RECOVERY_MS == layers::RECOVERY_MS && LAG_MS == layers::LAG_MS);
const _: () = assert!(PATIENCE_MS == RECOVERY_MS + crate::coherent_store::contract::PATIENCE_MS);

/// The exercise, with `L` as the log and `R` as the store.
pub fn exercise<L: ByteLog, R: CoherentStore>() -> Exercise {
    assemble(|configs| Box::new(nodes::<L, R>(configs)))
}

/// The exercise, with every node in its own process.
pub fn remote() -> Exercise {
    assemble(processes::remote)
}

/// The service that runs in each remote process, with `L` as the log and `R` as the store.
pub fn serve<L: ByteLog, R: CoherentStore>() -> Box<dyn Service> {
    processes::serve(nodes::<L, R>)
}

/// A node that runs the store `R` on top of the log `L`.
type Layers<L, R> = Node<Below<L, <R as Replica>::Entry, <R as Replica>::State>, R>;

fn nodes<L: ByteLog, R: CoherentStore>(configs: Vec<Config<Cluster>>) -> Local<Serving, Layers<L, R>> {
    Local::new(configs, |node: &Layers<L, R>| View { log: Some(node.log().view().clone()), ..View::of(node) })
}

fn assemble(nodes: Nodes<Serving>) -> Exercise {
    Exercise::from_node_table("ch10", "own_store", nodes, table(), world::playground()).with_store(world::redis::STORE)
}

const WITHOUT_FAULTS: &str = "the_layers_work_without_faults";

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains how to read the table. No snapshot is needed as evidence: a correct store may
/// put many requests into one entry, and a correct log may keep entries that it could drop.
#[rustfmt::skip]
fn table() -> Table<Serving> {
    vec![
        promise(WITHOUT_FAULTS, both_layers, &[READ, SHARED, MOVED])
            .random("no_faults", runs(3), scenarios::no_faults)
            .scripted("a_large_shard_moves", runs(1), scenarios::a_large_shard_moves),

        promise("the_layers_survive_the_loss_of_a_leader", both_layers, &[READ, SHARED, REPEATED, NEW_LEADER])
            .random("lost_leaders", runs(6), scenarios::lost_leaders),

        promise("a_shard_moves_while_its_group_elects", both_layers, &[READ, MOVED, NEW_LEADER])
            .random("move_during_an_election", runs(6), scenarios::move_during_an_election),

        promise("the_layers_survive_a_snapshot_during_reads", with_snapshots, &[READ, CUT_OFF])
            .random("far_behind", runs(2), scenarios::far_behind),

        promise("the_layers_survive_a_restart_of_all_nodes", with_snapshots, &[READ, MOVED, RESTARTED])
            .random("all_restart", runs(2), scenarios::all_restart),

        promise("the_layers_survive_any_faults", both_layers, &[READ, REPEATED, MOVED])
            .partial_invariant(safety_of_both_layers)
            .random("any_faults", runs(5), scenarios::any_faults)
            .restarts(&scenarios::allowed(), 1, Schedules::Own)
            .testing(WITHOUT_FAULTS)
                .old_request(scenarios::OLD_REQUESTS, 1),
    ]
}

/// As [`both_layers`], and the store hands its log a snapshot often enough.
fn with_snapshots(history: &History<Serving>, evidence: &mut Evidence) -> Verdict {
    both_layers(history, evidence).and_then(|()| layers::keeps_snapshots(history))
}

/// The logs and the store are safe, and every client is answered. A violation names the layer that failed first.
fn both_layers(history: &History<Serving>, evidence: &mut Evidence) -> Verdict {
    let expected = format!("a result within {} ms, as long as there are no faults", thousands(PATIENCE_MS));
    let is_safe = |evidence: &mut Evidence| rules::one_machine(history, evidence).and_then(|()| is_consistent(history));
    let answered = || history.settles(Answered::default()).map_err(|violation| Violation { expected, ..violation });
    layers::judge(history, evidence, is_safe, answered)
}

/// The part of [`both_layers`] that has no deadline, and so also holds in a run that a person steers.
fn safety_of_both_layers(history: &History<Serving>, _: &mut Evidence) -> Verdict {
    layers::judge_play(history, rules::serializable(history).and_then(|()| is_consistent(history)))
}

/// Each transaction takes effect once, and replicas that have applied the same entries have the same state.
fn is_consistent(history: &History<Serving>) -> Verdict {
    history.keeps(Once::default()).and_then(|()| rules::same_states(history))
}

impl LayeredWorkload for Serving {
    const STORE_FILE: &str = world::STORE_FILE;
    const MAX_ENTRIES: u64 = crate::coherent_store::contract::MAX_ENTRIES;

    fn log(view: &View) -> Option<&LogView> {
        view.log.as_ref()
    }

    fn group_size(run: &Run<Layout>) -> usize {
        run.extra.replicas
    }
}
