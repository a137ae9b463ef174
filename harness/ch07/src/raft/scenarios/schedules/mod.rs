//! The pieces from which Raft's schedules are built. Most commands and faults pick their node by its role at the time.
//!
//! `elections`, `replication` and `restarts` have the scenarios that the exercises which build on Raft use too.
//! Their faults are written with [`harness::simulation::at`], and their commands with [`clients_at`].

pub mod elections;
pub mod replication;
pub mod restarts;
mod verbs;

use harness::exercise::Draw;
use harness::processes::{self, Run};
pub use harness::simulation::n;
use harness::{NodeId, simulation};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::Swarm;
use sim::swarm::Kind;

pub use self::verbs::{clients_at, cluster_of, fault_at};
pub use crate::raft::contract::{ELECTION_MS, MEND_MS};
pub use crate::raft::world::NARROW_FROM_MS;
use crate::raft::world::{Consensus, Next};

type Schedule = processes::Schedule<Consensus>;
type Entry = processes::Entry<Next>;

/// A duration longer than any run.
pub const PERMANENT_MS: u64 = 100_000;

/// The drift of a clock that runs twice as fast, in parts per million.
pub const DOUBLE_SPEED_PPM: i32 = 1_000_000;

/// A run whose faults never heal. That is expressed by a `heal_ms` just after the end.
pub fn schedule(nodes: usize, end_ms: u64, entries: Vec<Entry>) -> Schedule {
    Schedule { setup: Run::of(nodes, end_ms + 1, end_ms), entries }
}

/// A run whose faults heal at `heal_ms`. Then clients ask for commands until every node has applied one.
pub fn healed(nodes: usize, heal_ms: u64, mut entries: Vec<Entry>) -> Schedule {
    let every_ms = 50;
    entries.push(clients_at(heal_ms).every_ms(every_ms).submit(ELECTION_MS / every_ms));
    Schedule { setup: Run::of(nodes, heal_ms, heal_ms + ELECTION_MS + 500), entries }
}

const CLUSTER_SIZES: [usize; 2] = [3, 5];

/// Three nodes in even schedules, five in odd ones.
pub fn three_or_five(draw: &Draw) -> usize {
    draw.case(&CLUSTER_SIZES)
}

/// Selects each case for two runs in a row, so that it meets both sizes of [`three_or_five`].
pub fn case_per_pair<T: Clone>(draw: &Draw, cases: &[T]) -> T {
    let mut choices = draw.cases();
    choices.next(&CLUSTER_SIZES);
    choices.next(cases)
}

/// Whether this is one of the first two runs of a scenario, which has one for each size of [`three_or_five`].
pub fn is_first_pair(draw: &Draw) -> bool {
    draw.index < 2
}

/// Faults of these kinds before `until_ms`.
pub fn swarm(draw: &mut Draw, nodes: usize, kinds: &[Kind], until_ms: u64) -> Vec<Entry> {
    let swarm = Swarm::of(nodes, kinds, until_ms);
    swarm.draw(&mut draw.random).into_iter().map(Entry::Fault).collect()
}

/// A random time or count that is at least `min`, and below `end`.
pub fn between(draw: &mut Draw, min: u64, end: u64) -> u64 {
    draw.random.random_range(min..end)
}

/// Makes the first of these nodes the likely leader: it is up while the others still boot, so it starts the first
/// election.
pub fn first_leads(order: &[NodeId]) -> impl Iterator<Item = Entry> {
    // Just below the shortest advised election timeout (150 ms), so the others are up when they are asked to vote.
    const BOOT_DELAY_MS: u64 = 140;
    order[1..].iter().map(|node| simulation::at(0).crash_for(*node, BOOT_DELAY_MS))
}

/// The first `nodes` nodes, in random order.
pub fn shuffled(draw: &mut Draw, nodes: usize) -> Vec<NodeId> {
    let mut order: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    order.shuffle(&mut draw.random);
    order
}

/// Faults of all kinds in a short run. Only the exercises that build on Raft have it.
///
/// It looks for mistakes that show only when several kinds of faults come together.
#[cfg(any(feature = "raft_snapshot", feature = "membership_change"))]
pub fn mixed_faults(draw: &mut Draw) -> Schedule {
    let nodes = three_or_five(draw);
    let mut entries = vec![clients_at(500).every_ms(50).submit(20)];
    entries.extend(swarm(draw, nodes, &Kind::ANY, 1_900));
    entries.push(simulation::at(between(draw, 700, 1_200)).isolate_for(processes::Who::Leader, 500));
    entries.push(simulation::at(between(draw, 700, 1_800)).crash_for(processes::Who::Follower, 300));
    cluster_of(nodes).heal_at(2_000, entries)
}
