//! Fully random runs of the sharded store: random transactions, moves of shards and faults.
//!
//! The other scenarios each aim at one mistake. These look for the combinations that none of them has.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use rand::RngExt;
use rand::seq::IndexedRandom;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm};

use super::assignments::random_moves;
use super::building_blocks::{
    ELECTED_MS, Entries, FinalReads, HEAL_MS, MAX_CLOCK_ERROR_MS, NO_FAULTS_MS, START_MS, Schedule, THREE_REPLICAS,
    random_layout, with_final_reads, with_late_copies, with_wrong_clocks,
};
use super::traffic::{CROSS_GROUP, SINGLE_GROUP, Traffic, UNREPLICATED};
use crate::coherent_store::world::{Action, Layout};

/// The parameters of a random run.
pub struct RandomRun {
    traffic: Traffic,
    max_moves: u32,
    fault_kinds: &'static [Kind],
}

impl RandomRun {
    /// A run with this traffic, in which no shard moves and nothing fails.
    pub fn of(traffic: Traffic) -> Self {
        RandomRun { traffic, max_moves: 0, fault_kinds: &[] }
    }

    /// The shards are reassigned at least once, and at most this often.
    pub fn with_max_moves(self, max_moves: u32) -> Self {
        RandomRun { max_moves, ..self }
    }

    /// There are faults of some of these kinds.
    pub fn with_faults(self, fault_kinds: &'static [Kind]) -> Self {
        RandomRun { fault_kinds, ..self }
    }

    /// Draws a store of two or three groups, and a schedule for it.
    pub fn schedule(self, draw: &mut Draw) -> Schedule {
        self.schedule_for(random_layout(&mut draw.random, self.traffic.group_sizes), draw)
    }

    fn schedule_for(&self, layout: Layout, draw: &mut Draw) -> Schedule {
        let mut entries = self.traffic.requests(draw, layout);
        let random = &mut draw.random;
        if self.max_moves > 0 {
            entries.extend(random_moves(layout, random.random_range(1..=self.max_moves), random));
        }
        entries.extend(random_faults(layout, self.fault_kinds, random));
        let heal_ms = if self.fault_kinds.is_empty() { NO_FAULTS_MS } else { HEAL_MS };
        let reads = if self.traffic.cross_group_percent > 0 { FinalReads::AllAtOnce } else { FinalReads::GroupByGroup };
        with_final_reads(layout, entries, heal_ms, reads)
    }
}

/// Either a few faults of some of these kinds, or a network that is bad all the time.
fn random_faults(layout: Layout, kinds: &[Kind], random: &mut Random) -> Entries {
    const BAD_NETWORK_PROBABILITY: f64 = 0.2;
    const KINDS_PER_RUN: usize = 3;
    const FAULTS_PER_KIND: usize = 3;
    if !kinds.is_empty() && random.random_bool(BAD_NETWORK_PROBABILITY) {
        return bad_network(random).map(Entry::Fault).into();
    }
    let spares_the_logs = random.random_bool(0.5);
    let nodes = if spares_the_logs { layout.servers() } else { layout.nodes() };
    let generator = Swarm { clock_error_ms: MAX_CLOCK_ERROR_MS, ..Swarm::of(nodes, kinds, HEAL_MS) };
    let kinds: Vec<Kind> = kinds.sample(random, KINDS_PER_RUN).copied().collect();
    let faults = kinds.repeat(FAULTS_PER_KIND).into_iter().map(|kind| generator.one(kind, random));
    // The node that simulates a log is not a machine. It has no faults itself, but messages to it do.
    let is_allowed = |fault: &Fault| fault.victim().is_none_or(|node| node.index() < layout.servers());
    faults.filter(is_allowed).map(Entry::Fault).collect()
}

/// Some messages are lost, some are duplicated, and all are reordered.
fn bad_network(random: &mut Random) -> [Fault; 3] {
    let span = Span::new(0, HEAL_MS);
    [
        Fault::Lossy { percent: random.random_range(5..=30), span },
        Fault::Duplicating { percent: random.random_range(20..=60), span },
        Fault::Jittery { up_to_ms: random.random_range(50..=250), span },
    ]
}

/// Single-group transactions, without faults or late copies. Finds operations that are applied out of order.
pub fn each_request_once(draw: &mut Draw) -> Schedule {
    let mut schedule = single_group(draw);
    schedule.entries.retain(|entry| !matches!(entry, Entry::Ask { ask: Action::Late(_), .. }));
    schedule
}

/// Single-group transactions and late copies of them, without faults. Finds requests that are applied twice, and
/// needless messages between groups.
pub fn single_group(draw: &mut Draw) -> Schedule {
    RandomRun::of(SINGLE_GROUP).schedule(draw)
}

/// Single-group transactions under any faults. Finds stale reads and lost writes.
pub fn single_group_with_faults(draw: &mut Draw) -> Schedule {
    RandomRun::of(SINGLE_GROUP).with_faults(&Kind::ANY).schedule(draw)
}

/// Four single-group transactions. Finds a log that grows without a snapshot although clients ask for little.
pub fn few_single_group(draw: &mut Draw) -> Schedule {
    RandomRun::of(Traffic { transactions: 4, ..SINGLE_GROUP }).schedule(draw)
}

/// Eight transactions, so that few of them conflict. Finds a commit protocol that is slow even then.
pub fn few_cross_group(draw: &mut Draw) -> Schedule {
    RandomRun::of(Traffic { transactions: 8, ..CROSS_GROUP }).schedule(draw)
}

/// Cross-group transactions compete for three keys, without faults. Finds missing locks.
pub fn contended_keys(draw: &mut Draw) -> Schedule {
    RandomRun::of(Traffic { contention_probability: 1.0, ..UNREPLICATED }).schedule(draw)
}

/// Cross-group transactions under any faults. Finds transactions that take effect in only some of their groups.
pub fn cross_group_with_faults(draw: &mut Draw) -> Schedule {
    let replicas = draw.random.weighted(&[(2, 1), (1, 3)]);
    let layout = Layout::new(draw.random.random_range(2..=3), replicas);
    RandomRun::of(CROSS_GROUP).with_faults(&Kind::ANY).schedule_for(layout, draw)
}

/// Faults make clients retry, mostly with writes. Finds retries that are applied again or get another answer.
pub fn lost_answers(draw: &mut Draw) -> Schedule {
    let kinds = &[Kind::Loss, Kind::OneWay, Kind::Pause, Kind::Crash, Kind::SlowNode];
    with_late_copies(RandomRun::of(Traffic { read_percent: 30, ..CROSS_GROUP }).with_faults(kinds).schedule(draw))
}

/// Shards move during transactions and faults. Finds shards that leave their locks or their clients' answers behind.
pub fn moves_with_faults(draw: &mut Draw) -> Schedule {
    let kinds = &[Kind::Loss, Kind::Delay, Kind::Duplication, Kind::Crash, Kind::Partition, Kind::Pause];
    RandomRun::of(CROSS_GROUP).with_max_moves(4).with_faults(kinds).schedule(draw)
}

/// Shards move during transactions, while the other groups hear nothing from one group for a time. Finds a transaction
/// that is not recognised when a shard overtakes the news of it.
pub fn moves_while_unheard(draw: &mut Draw) -> Schedule {
    let mut schedule = RandomRun::of(CROSS_GROUP).with_max_moves(4).with_faults(&[Kind::Delay]).schedule(draw);
    let layout = schedule.setup.extra;
    let group = draw.random.random_range(0..layout.groups);
    let (from, to) = (0..layout.servers()).map(NodeId::new).partition(|node| layout.group_of(*node) == group);
    let until_ms = draw.random.random_range(HEAL_MS / 2..=HEAL_MS);
    schedule.entries.push(Entry::Fault(Fault::OneWay { from, to, span: Span::new(ELECTED_MS, until_ms) }));
    schedule
}

/// Shards move under any faults, with few transactions. Finds shards that never arrive, or that two groups serve.
pub fn moves_with_little_traffic(draw: &mut Draw) -> Schedule {
    RandomRun::of(Traffic { transactions: 10, ..CROSS_GROUP }).with_max_moves(4).with_faults(&Kind::ANY).schedule(draw)
}

/// Many clients want the same keys before the groups have heard from each other, and wall clocks are wrong. Finds
/// replicas whose state depends on more than their log.
pub fn all_at_once(draw: &mut Draw) -> Schedule {
    let traffic = Traffic {
        clients: 12,
        transactions: 14,
        period_ms: ELECTED_MS..START_MS,
        cross_group_percent: 100,
        contention_probability: 1.0,
        group_sizes: THREE_REPLICAS,
        ..CROSS_GROUP
    };
    let schedule =
        RandomRun::of(traffic).with_max_moves(2).with_faults(&[Kind::Crash, Kind::Delay, Kind::Pause]).schedule(draw);
    with_wrong_clocks(draw, schedule)
}

/// Moves and any faults, while each group replicates its log itself. Finds code that works only on the simulated log.
pub fn on_real_logs(draw: &mut Draw) -> Schedule {
    let layout = Layout { is_played: false, ..random_layout(&mut draw.random, THREE_REPLICAS) };
    RandomRun::of(CROSS_GROUP).with_max_moves(2).with_faults(&Kind::ANY).schedule_for(layout, draw)
}
