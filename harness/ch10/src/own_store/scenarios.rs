//! Scenarios for a sharded store that runs on real Raft logs: two groups of three nodes, each group with its own log.
//!
//! Clients run transactions that read lists and append to them. A controller moves shards between the groups by
//! publishing an assignment. Each public function draws one schedule.
//!
//! The term *assignment* is defined in `ch10/src/lib.rs`.

use std::ops::Range;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::extremes::Allowed;
use harness::processes::ordinary::{Load, Requests, Turn};
use harness::processes::{self, Who};
use harness::simulation::{ClusterBuilder, RandomFault, n};
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Pick, Swarm};
use store::RequestId;

use super::contract::{LAG_MS, PATIENCE_MS, RECOVERY_MS};
use crate::coherent_store::contract::{Assignment, Group, Operation, Request, Task};
use crate::coherent_store::world::{Action, KEYS, Layout, Serving};

type Schedule = processes::Schedule<Serving>;

/// Two groups of three replicas. The logs are not simulated (`is_played`): the replicas run them.
const LAYOUT: Layout = Layout { is_played: false, ..Layout::new(2, 3) };

/// By this time most logs have elected a leader.
const ELECTED_MS: u64 = 600;

/// The time in which a log gets enough entries for a snapshot, even if it commits only with its heartbeats.
const FILL_MS: u64 = 5_000;

/// A request begins this long before it should be at the leader, so that its client can follow a redirect.
const HEAD_START_MS: u64 = 10;

/// The clients that ask all the time. Those with higher numbers have one job each.
const BUSY_CLIENTS: u16 = 6;
/// The clients that make long series of appends.
const SERIES_WRITERS: Range<u16> = 7..11;
const LAST_READER: u16 = 11;

/// How many operations a transaction may have.
const MAX_OPERATIONS: usize = 12;

/// Keys that the busy clients compete for. At first the first group has `ann` and `hal`, and the second `joe`.
const HOT_KEYS: [&str; 3] = ["ann", "joe", "hal"];

/// Adds the store's clients and its controller to the shared [`ClusterBuilder`].
struct StoreBuilder<'a> {
    cluster: ClusterBuilder<'a, Serving>,
    /// The number of each client's last request.
    numbers: [u32; LAST_READER as usize + 1],
    /// The last number that was appended. No number is appended twice.
    appended: u32,
    /// The latest assignment of shards to groups.
    assignment: Assignment,
}

/// A number of transactions that are evenly spread over a period.
struct Traffic {
    transactions: u64,
    period_ms: Range<u64>,
}

impl<'a> StoreBuilder<'a> {
    fn new(draw: &'a mut Draw) -> Self {
        let cluster = ClusterBuilder::new(&mut draw.random, LAYOUT.nodes(), LAYOUT);
        StoreBuilder { cluster, numbers: Default::default(), appended: 0, assignment: LAYOUT.first() }
    }

    fn append(&mut self, key: &str) -> Operation {
        self.appended += 1;
        Operation::Append { key: key.to_owned(), number: self.appended }
    }

    /// The client runs this transaction when its earlier ones are answered.
    fn run(&mut self, at_ms: u64, client: u16, operations: Vec<Operation>) -> Request {
        let node = self.cluster.any_node();
        self.run_at(node, at_ms, client, operations)
    }

    /// As [`run`](Self::run), but the client asks this node first.
    fn run_at(&mut self, node: NodeId, at_ms: u64, client: u16, operations: Vec<Operation>) -> Request {
        self.numbers[usize::from(client)] += 1;
        let id = RequestId { client, number: self.numbers[usize::from(client)] };
        let request = Request { id, task: Task::Run(operations) };
        self.cluster.timeline.at_ms(at_ms).ask(node, Action::Ask(request.clone()));
        request
    }

    /// Clients read and append, often in both groups. Some requests arrive once more, long after their answer.
    fn keep_busy(&mut self, Traffic { transactions, period_ms }: Traffic) {
        const LATE_COPY_PROBABILITY: f64 = 0.15;
        for index in 0..transactions {
            let at_ms = period_ms.start + (period_ms.end - period_ms.start) * index / transactions;
            let mut operations = Vec::new();
            for _ in 0..self.cluster.random.random_range(1..=3) {
                let key = self.cluster.random.pick(&HOT_KEYS);
                let is_read = self.cluster.random.random_bool(0.5);
                operations.push(if is_read { Operation::Read { key: key.to_owned() } } else { self.append(key) });
            }
            let client = self.cluster.random.random_range(1..=BUSY_CLIENTS);
            let request = self.run(at_ms, client, operations);
            if self.cluster.random.random_bool(LATE_COPY_PROBABILITY) {
                let late_ms = self.cluster.random.random_range(at_ms..=period_ms.end);
                let node = self.cluster.any_node();
                self.cluster.timeline.at_ms(late_ms).ask(node, Action::Late(request));
            }
        }
    }

    /// The first group gets so many transactions that every store hands over a snapshot.
    fn fill_the_first_log(&mut self, from_ms: u64) {
        /// With four writers, these are more transactions than the 128 entries that may follow a snapshot.
        const ROUNDS: u64 = 36;
        /// This leaves four intervals for the last rounds to finish.
        const INTERVAL_MS: u64 = FILL_MS / 40;
        for round in 0..ROUNDS {
            for client in SERIES_WRITERS {
                let append = self.append("dan");
                self.run(from_ms + round * INTERVAL_MS, client, vec![append]);
            }
        }
    }

    /// The two groups swap their shards.
    fn swap_shards(&mut self, at_ms: u64) {
        let Assignment { number, owners } = self.assignment;
        self.assignment = Assignment { number: number + 1, owners: owners.map(|Group(group)| Group(1 - group)) };
        let late_ms = std::array::from_fn(|_| self.cluster.random.random_range(0..100));
        self.cluster.timeline.at_ms(at_ms).ask(n(1), Action::Publish(self.assignment.clone(), late_ms));
    }

    /// One group loses whichever node leads it: each of its nodes in turn is cut off. Returns when that is over.
    fn fail_each_node(&mut self, from_ms: u64) -> u64 {
        let mut now_ms = from_ms;
        for node in LAYOUT.members(self.cluster.random.random_range(0..LAYOUT.groups)) {
            // Long enough for most logs to elect another leader.
            let for_ms = self.cluster.random.random_range(450..700);
            let target = node.into();
            let faults = [
                (1, RandomFault::Isolation(target)),
                (1, RandomFault::OutgoingLoss(target)),
                (1, RandomFault::Pause(target)),
            ];
            self.cluster.random_fault(now_ms, for_ms, &faults);
            now_ms += for_ms;
        }
        now_ms
    }

    /// Ends a run that has no faults. A client reads every key at this time.
    fn end_without_faults(self, final_read_ms: u64) -> Schedule {
        let mut schedule = self.end_faults_at_ms(final_read_ms);
        schedule.setup.heal_ms = 0;
        schedule
    }

    /// The faults are over at this time. Then a client reads every key. The run ends when all clients are answered, but
    /// not before the logs have to have recovered.
    fn end_faults_at_ms(mut self, over_ms: u64) -> Schedule {
        self.cluster.timeline.at_ms(over_ms).end_faults();
        self.run(over_ms, LAST_READER, KEYS.map(|key| Operation::Read { key: key.to_owned() }).into());
        let mut schedule = self.cluster.timeline.end_at_ms(over_ms + PATIENCE_MS);
        // Before this time, the run does not end even if every client has its answer.
        schedule.setup.extra.read_ms = over_ms + RECOVERY_MS + LAG_MS;
        schedule
    }
}

/// Clients run transactions while the groups swap their shards. Finds a log that damages commands that are not text.
pub fn no_faults(draw: &mut Draw) -> Schedule {
    let mut store = StoreBuilder::new(draw);
    store.keep_busy(Traffic { transactions: 20, period_ms: 0..1_500 });
    store.swap_shards(1_000);
    store.end_without_faults(1_500)
}

/// There are no faults. A list grows long and its shard moves, so that a store's commands may have thousands of bytes.
/// Finds a log that can't send a large command.
pub fn a_large_shard_moves(draw: &mut Draw) -> Schedule {
    // From this time on the logs have a deadline for each entry. So a log that is stuck on a large one is blamed for
    // that, and not only for the messages that it keeps sending.
    const MOVE_MS: u64 = RECOVERY_MS;
    const ROUNDS: u64 = 10;
    let mut store = StoreBuilder::new(draw);
    // Such numbers take at least four bytes in any usual encoding.
    store.appended = 1_000_000_000;
    for round in 0..ROUNDS {
        for client in SERIES_WRITERS {
            let appends = (0..MAX_OPERATIONS).map(|_| store.append("dan")).collect();
            store.run(ELECTED_MS + round * 150, client, appends);
        }
    }
    store.swap_shards(MOVE_MS);
    store.end_without_faults(MOVE_MS + 500)
}

/// Each node of one group fails in turn while clients run transactions. Finds a log that commits a deposed leader's
/// entries.
pub fn lost_leaders(draw: &mut Draw) -> Schedule {
    let mut store = StoreBuilder::new(draw);
    let from_ms = ELECTED_MS + store.cluster.random.random_range(0..300);
    let over_ms = store.fail_each_node(from_ms);
    store.keep_busy(Traffic { transactions: 30, period_ms: ELECTED_MS..over_ms });
    store.end_faults_at_ms(over_ms)
}

/// The first group loses its leader a moment after an assignment, and then the shards move back. Finds a store that
/// does not send a shard again to a group that had no leader.
pub fn move_during_an_election(draw: &mut Draw) -> Schedule {
    let mut store = StoreBuilder::new(draw);
    let mut now_ms = ELECTED_MS + 300;
    for _ in 0..2 {
        store.swap_shards(now_ms);
        now_ms += store.cluster.random.random_range(0..200);
        // The isolation is long enough for most logs to elect another leader, and ends before the next swap.
        store.cluster.timeline.at_ms(now_ms).isolate_for(Who::Leader, 700);
        now_ms += 900;
    }
    store.keep_busy(Traffic { transactions: 24, period_ms: ELECTED_MS..now_ms });
    store.end_faults_at_ms(now_ms)
}

/// A node of the first group misses so many entries that it needs a snapshot. Then that group loses its leader. Finds a
/// log that damages a snapshot when it sends it, and a store that takes no snapshots.
pub fn far_behind(draw: &mut Draw) -> Schedule {
    let mut store = StoreBuilder::new(draw);
    let back_ms = ELECTED_MS + FILL_MS;
    store.cluster.timeline.at_ms(ELECTED_MS).isolate_for(Who::Leader, back_ms - ELECTED_MS);
    store.fill_the_first_log(ELECTED_MS);
    store.cluster.timeline.at_ms(back_ms + store.cluster.random.random_range(100..600)).isolate_for(Who::Leader, 600);
    // Clients are busy from just before the node returns until the second isolation has surely ended.
    store.keep_busy(Traffic { transactions: 16, period_ms: back_ms - 300..back_ms + 1_200 });
    store.end_faults_at_ms(back_ms + 1_200)
}

/// All nodes crash at once, after the first snapshot and while shards move. Finds a log that damages a snapshot on its
/// disk.
pub fn all_restart(draw: &mut Draw) -> Schedule {
    let mut store = StoreBuilder::new(draw);
    let move_ms = ELECTED_MS + FILL_MS;
    store.fill_the_first_log(ELECTED_MS);
    store.swap_shards(move_ms);
    let crash_ms = move_ms + store.cluster.random.random_range(0..300);
    for node in (0..LAYOUT.nodes()).map(NodeId::new) {
        store.cluster.timeline.at_ms(crash_ms).crash_for(node, store.cluster.random.random_range(1..200));
    }
    store.keep_busy(Traffic { transactions: 20, period_ms: ELECTED_MS..move_ms + 1_000 });
    store.end_faults_at_ms(move_ms + 1_000)
}

/// Three crashes, six faults of any kind, and a move. Finds, among other mistakes, followers that don't persist their
/// entries.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    const OVER_MS: u64 = 2_000;
    let mut store = StoreBuilder::new(draw);
    let swarm = Swarm::of(LAYOUT.nodes(), &Kind::ANY, OVER_MS);
    let kinds: Vec<Kind> = (0..6).map(|_| store.cluster.random.pick(&Kind::ANY)).chain([Kind::Crash; 3]).collect();
    let faults: Vec<_> = kinds.into_iter().map(|kind| swarm.one(kind, store.cluster.random)).collect();
    let move_ms = store.cluster.random.random_range(0..OVER_MS);
    store.swap_shards(move_ms);
    store.keep_busy(Traffic { transactions: 24, period_ms: 0..OVER_MS });
    let mut schedule = store.end_faults_at_ms(OVER_MS);
    schedule.entries.extend(faults.into_iter().map(Into::into));
    schedule
}

/// The faults of the shared scenarios with restarts. Delays have the limit of `raft_snapshot`.
pub fn allowed() -> Allowed<Serving> {
    Allowed {
        delay_ms: 3_000,
        // A rolling restart needs one for each node. More would use up the messages that both layers may send.
        crashes: LAYOUT.nodes() as u64,
        postpone: |layout, by_ms| layout.read_ms += by_ms,
        ..Allowed::within(13_000)
    }
}

/// The requests of the shared scenario `old_request`, at a node of the first group. The deadline only spaces them: if
/// the layers are slower, the client waits, and the copy is left out.
pub const OLD_REQUESTS: Requests<Serving> = Requests {
    load: Load { nodes: &[LAYOUT.replicas], from_ms: ELECTED_MS, until_ms: 3_000, max_requests: 13, deadline_ms: 300 },
    schedule: with_old_requests,
};

/// One client runs transactions, and their copies go to the first group's leader. A transaction with the second key has
/// the first too, so it involves both groups.
fn with_old_requests(draw: &mut Draw, _: usize, turns: &[Turn]) -> Schedule {
    let mut store = StoreBuilder::new(draw);
    let mut requests: Vec<Request> = Vec::new();
    for turn in turns {
        if turn.is_copy {
            store
                .cluster
                .timeline
                .at_ms(turn.at_ms)
                .ask(Who::Leader, Action::Late(requests[turn.nth as usize].clone()));
            continue;
        }
        let appends = HOT_KEYS[..=turn.key].iter().map(|key| store.append(key));
        let operations = appends.chain([Operation::Read { key: HOT_KEYS[0].to_owned() }]).collect();
        requests.push(store.run_at(turn.node, turn.at_ms - HEAD_START_MS, SERIES_WRITERS.start, operations));
    }
    // The limit on messages grows with the number of clients. These leave the logs as much room as in the other runs.
    let over_ms = OLD_REQUESTS.load.until_ms;
    for client in 1..=BUSY_CLIENTS {
        store.run(over_ms, client, vec![Operation::Read { key: HOT_KEYS[0].to_owned() }]);
    }
    store.end_without_faults(over_ms)
}
