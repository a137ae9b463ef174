//! Turns a [`Shape`], which says how many writes and faults of each kind a run has, into a random schedule.
//!
//! All faults are over at `heal_ms`.
//!
//! The terms *backup* and *twin* are defined in `merkle_sync/mod.rs`.

use harness::NodeId;
use harness::processes::{self, Act, Aimed, Run, Schedule, Who, variety};
use harness::simulation::at;
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::shape::{Network, Shape};
use super::twins;
use crate::merkle_sync::contract::{AGREED_MS, Entry, LATE_MS, MAX_RUN_MS};
use crate::merkle_sync::world::{Ask, Syncing};
use crate::replicas::builder::Repeat;

impl Shape {
    /// A random schedule of this shape.
    pub fn schedule(self, random: &mut Random) -> Schedule<Syncing> {
        let quiet_ms = self.heal_ms.max(self.last_write_ms);
        let end_ms = if self.has_max_duration { MAX_RUN_MS - 1 } else { quiet_ms + AGREED_MS + 1 };
        let victim = self.victim.unwrap_or_else(|| NodeId::new(random.random_range(0..self.nodes)));
        let mut builder = SyncRun { shape: self, random, victim, second_twin: None, entries: Vec::new() };
        builder.differences();
        let writes = builder.writes();
        if builder.shape.heal_ms > 0 {
            builder.crashes_at(&writes);
            builder.other_crashes();
            builder.final_restarts();
            builder.recurring_faults();
            builder.network();
        }
        builder.clocks(&writes);
        builder.reads(&writes, quiet_ms, end_ms);
        let SyncRun { shape, entries, .. } = builder;
        let run = Run::with(shape.nodes, shape.heal_ms, end_ms, shape.backups);
        Schedule::<Syncing> { setup: variety::any_network(run, random), entries }
    }
}

/// A run with more writes than this gives its first writes keys of their own, and keeps its final restarts short, so
/// that a replica is not down for most of its writes.
const FEW_WRITES: u64 = 5;

/// The downtime of a replica that restarts at once.
const MIN_DOWN_MS: u64 = 1;

/// A client's write at one replica.
#[derive(Clone, Copy)]
struct Write {
    node: NodeId,
    key: u64,
    entry: Entry,
}

/// An unfinished schedule.
struct SyncRun<'a> {
    shape: Shape,
    random: &'a mut Random,
    /// The replica that gets more than its share of writes and faults.
    victim: NodeId,
    /// The next write, if the last one was the first of two twins.
    second_twin: Option<Write>,
    entries: Vec<processes::Entry<Ask>>,
}

impl SyncRun<'_> {
    fn nodes(&self) -> Vec<NodeId> {
        (0..self.shape.nodes).map(NodeId::new).collect()
    }

    fn any_node(&mut self) -> NodeId {
        NodeId::new(self.random.random_range(0..self.shape.nodes))
    }

    fn request(&mut self, node: NodeId, ask: Ask, at_ms: u64) {
        self.entries.push(processes::Entry::Ask { node, ask, at_ms });
    }

    fn put_in_backup(&mut self, node: NodeId, key: u64, entry: Entry) {
        self.entries.push(processes::Entry::Ask { node, ask: Ask::Backup(key, entry), at_ms: 0 });
    }

    fn fault(&mut self, fault: Fault) {
        self.entries.push(fault.into());
    }

    fn read_all(&mut self, at_ms: u64, Repeat { times, every_ms }: Repeat) {
        let act = Act::Ask { ask: Ask::Read, times, every_ms };
        self.entries.push(processes::Entry::Aimed(Aimed { at_ms, who: Who::Everybody, act }));
    }

    /// The key with this index, and an entry that is `by` versions newer than the common part has.
    fn update(&mut self, index: u64, by: u64) -> (u64, Entry) {
        let version = self.shape.backups.entry(index).version + by;
        let value = (!self.random.random_bool(self.shape.removal_share)).then(|| self.random.random_range(0..1_000));
        (self.shape.backups.key(index), Entry { version, value })
    }

    /// Adds the entries in which the backups differ.
    fn differences(&mut self) {
        let count = self.shape.backups.count;
        for _ in 0..self.shape.differing_keys {
            let index = self.random.random_range(0..=count);
            let near_ends = self.random.weighted(&[(1, 0), (1, count), (4, index)]);
            // With few differences, the first key and the one after the last are preferred. With more than eight,
            // several would hit those two, and fewer keys would differ.
            let index = if self.shape.differing_keys > 8 { index } else { near_ends };
            let node = self.any_node();
            let (key, entry) = self.update(index, 1);
            // A key that one replica lacks shifts the positions of all later keys.
            let key = if self.shape.differing_keys == 1 { key ^ self.random.pick(&[0, 1]) } else { key };
            self.put_in_backup(node, key, entry);
        }
        let odd_one_out = self.any_node();
        for (key, twins) in self.shape.twins.clone() {
            for node in self.nodes() {
                if let Some(entry) = twins[usize::from(node != odd_one_out)] {
                    self.put_in_backup(node, key, entry);
                }
            }
        }
    }

    /// The times of the writes, in order.
    fn times(&mut self) -> Vec<u64> {
        let Shape { writes, last_write_ms, has_steady_writes, .. } = self.shape;
        if has_steady_writes {
            return (1..=writes).map(|nth| last_write_ms * nth / writes).collect();
        }
        // Goes backwards from the last write. A pause is at most three times the average of those that are left.
        let mut at_ms = last_write_ms;
        let mut times = Vec::new();
        for left in (1..=writes).rev() {
            times.push(at_ms);
            let pause_ms = self.random.random_range(0..=(3 * at_ms / left).min(at_ms));
            at_ms = at_ms.saturating_sub(self.random.weighted(&[(1, 0), (1, 5), (2, pause_ms)]));
        }
        times.reverse();
        times
    }

    /// Adds the writes, and returns where and when they come. Some repeat an earlier write, at any replica.
    fn writes(&mut self) -> Vec<(NodeId, u64)> {
        let mut earlier = Vec::new();
        let mut places = Vec::new();
        for at_ms in self.times() {
            let write = self.next_write(&earlier);
            self.request(write.node, Ask::Write(write.key, write.entry), at_ms);
            earlier.push(write);
            places.push((write.node, at_ms));
        }
        places
    }

    /// The second of two twins, a repetition of an earlier write, the first of two twins, or a newer version of a key.
    fn next_write(&mut self, earlier: &[Write]) -> Write {
        /// The first writes get keys of their own, so a later write cannot hide their loss.
        const UNIQUE_KEYS: u64 = 3;
        let Shape { keys, writes, .. } = self.shape;
        let nth = earlier.len() as u64;
        let node = if self.random.random_bool(self.shape.victim_write_share) { self.victim } else { self.any_node() };
        let key_index = if nth < UNIQUE_KEYS && writes > FEW_WRITES { keys + nth } else { nth % keys };
        if let Some(twin) = self.second_twin.take() {
            Write { node: self.random.weighted(&[(2, twin.node), (1, node)]), ..twin }
        } else if nth > 0 && self.random.random_bool(self.shape.repeated_write_share) {
            let original = self.random.pick(earlier);
            let neighbour = NodeId::new((original.node.index() + 1) % self.shape.nodes);
            Write { node: self.random.weighted(&[(2, neighbour), (1, node)]), ..original }
        } else if self.random.random_bool(self.shape.twin_write_share) {
            self.write_of_a_twin(node, self.shape.backups.key(key_index))
        } else {
            let (key, entry) = self.update(key_index, nth + 1);
            Write { node, key, entry }
        }
    }

    /// The write of one twin. The other goes into the replica's backup, or is the next write.
    fn write_of_a_twin(&mut self, node: NodeId, key: u64) -> Write {
        let entry = match twins::any(self.random) {
            [Some(first), Some(second)] if self.shape.has_twins_in_backup => {
                self.put_in_backup(node, key, first);
                second
            }
            [Some(first), Some(second)] => {
                self.second_twin = Some(Write { node, key, entry: second });
                first
            }
            [first, second] => first.or(second).expect("one twin is an entry"),
        };
        Write { node, key, entry }
    }

    /// A replica crashes at about `near_ms`. If it is back at once, it is read before it can have heard from any other.
    fn restart_and_read(&mut self, node: NodeId, (when, keep): (When, Keep), near_ms: u64, down_ms: u64) {
        self.fault(at(0).keeping(keep).crash_when(node, when, Some(down_ms)));
        self.request(node, Ask::Read, near_ms + 2);
    }

    /// One of these ways to crash: the one that the shape selects, or any.
    fn choose_crash<T: Copy>(&mut self, ways: &[T]) -> T {
        self.shape
            .crash_point
            .map_or_else(|| self.random.pick(ways), |crash_point| ways[crash_point as usize % ways.len()])
    }

    /// Crashes in and right after writes. After one of the last writes, a replica may be down until the faults end.
    fn crashes_at(&mut self, writes: &[(NodeId, u64)]) {
        let Shape { heal_ms, crashed_write_share, .. } = self.shape;
        let mut writes_per_node = vec![0; self.shape.nodes];
        for (index, &(node, at_ms)) in writes.iter().enumerate().filter(|(_, (_, at_ms))| *at_ms < heal_ms) {
            writes_per_node[node.index()] += 1;
            if self.random.random_bool(crashed_write_share) {
                // A replica that syncs and answers once for each write does so for the nth time in this one.
                let nth = writes_per_node[node.index()];
                let after = (When::At((at_ms + 1).min(heal_ms - 1)), Keep::Nothing);
                let torn = (When::BeforeSync(nth), Keep::FirstThenTorn(0));
                let [lost, kept] = [Keep::Nothing, Keep::Everything].map(|keep| (When::BeforeSync(nth), keep));
                let synced = (When::AfterSync(nth), Keep::Nothing);
                let output = (When::BeforeOutput(nth), Keep::Nothing);
                // `crash_point` is an index into this list, so its order matters. A way that is listed twice is twice
                // as frequent.
                let way = self.choose_crash(&[after, torn, lost, after, synced, torn, output, kept]);
                // Only after the last three writes, because a replica that is down would miss the later ones. It
                // restarts when the faults end.
                let stays_down = index + 3 >= writes.len() && self.random.random_bool(0.7);
                self.restart_and_read(node, way, at_ms + 1, if stays_down { heal_ms } else { MIN_DOWN_MS });
            }
        }
    }

    /// Crashes at random points, and crashes of the victim in compactions.
    fn other_crashes(&mut self) {
        let heal_ms = self.shape.heal_ms;
        for _ in 0..self.shape.random_crashes {
            let at_ms = self.random.random_range(0..heal_ms);
            let nth = self.random.random_range(1..9);
            let node = self.any_node();
            let when = self.random.pick(&[When::At(at_ms), When::BeforeSend(nth), When::Unsynced(nth)]);
            let keep = self.any_disk_damage();
            self.restart_and_read(node, (when, keep), at_ms, MIN_DOWN_MS);
        }
        for nth in 0..self.shape.compaction_crashes {
            let keep = self.choose_crash(&[Keep::First(1), Keep::First(2), Keep::FirstThenTorn(1), Keep::First(3)]);
            let when = When::Halfway(heal_ms * nth / self.shape.compaction_crashes);
            self.fault(at(0).keeping(keep).crash_when(self.victim, when, Some(MIN_DOWN_MS)));
        }
    }

    fn any_disk_damage(&mut self) -> Keep {
        self.random.weighted(&[
            (2, Keep::Nothing),
            (1, Keep::Everything),
            (1, Keep::First(1)),
            (1, Keep::FirstThenTorn(0)),
        ])
    }

    /// Replicas restart shortly before the faults end, when another crash may still hit their recovery. They also restart
    /// exactly at that end, when the rules begin to count bytes.
    fn final_restarts(&mut self) {
        let heal_ms = self.shape.heal_ms;
        let nodes = if self.shape.only_victim_restarts { vec![self.victim] } else { self.nodes() };
        for node in nodes {
            let down_ms = self.random.weighted(&[(3, MIN_DOWN_MS), (1, heal_ms / 2), (1, heal_ms - 1)]);
            let down_ms = if self.shape.writes > FEW_WRITES { MIN_DOWN_MS } else { down_ms };
            for (at_ms, down_ms) in [(heal_ms - 10, MIN_DOWN_MS), (heal_ms - down_ms, down_ms)] {
                if self.random.random_bool(self.shape.final_restart_share) {
                    let keep = self.any_disk_damage();
                    self.restart_and_read(node, (When::At(at_ms), keep), at_ms + down_ms - 1, down_ms);
                }
            }
        }
    }

    /// One kind of fault hits one replica again and again. The last one ends just when bytes begin to count.
    fn recurring_faults(&mut self) {
        let Shape { heal_ms, periodic_restarts, periodic_partitions, .. } = self.shape;
        for nth in 1..=periodic_restarts {
            let at_ms = heal_ms * nth / periodic_restarts - 1;
            self.fault(at(at_ms).crash_for(self.victim, MIN_DOWN_MS));
        }
        for nth in 1..=periodic_partitions {
            let until_ms = heal_ms * nth / periodic_partitions;
            let span = Span::new(until_ms - heal_ms / periodic_partitions / 2, until_ms);
            self.fault(Fault::Partition { side: vec![self.victim], span });
        }
    }

    /// The faults of the network, and the crashes of replicas that stay down.
    fn network(&mut self) {
        let Shape { nodes, heal_ms, network, .. } = self.shape;
        if self.shape.isolates_victim {
            let any_ms = self.random.weighted(&[(3, 0), (1, heal_ms / 10), (1, heal_ms / 2)]);
            let span = Span::new(self.shape.isolated_from_ms.unwrap_or(any_ms), heal_ms);
            self.fault(Fault::Partition { side: vec![self.victim], span });
        }
        let span = Span::new(0, heal_ms);
        // The longest leaves room for a message's own latency within `LATE_MS`.
        let up_to_ms = self.random.pick(&[30, 300, LATE_MS - 20]);
        let swarm = |kinds| Swarm { most: 3, ..Swarm::of(nodes, kinds, heal_ms) };
        let faults = match network {
            Network::Reliable => Vec::new(),
            Network::Partitioned => swarm(&[Kind::Partition]).draw(self.random),
            Network::Lossy if self.random.random_bool(0.4) => vec![Fault::Lossy { percent: 40, span }],
            Network::Lossy => swarm(&[Kind::Loss, Kind::OneWay]).draw(self.random),
            Network::Late => {
                let loss = swarm(&[]).one(Kind::Loss, self.random);
                vec![Fault::Jittery { up_to_ms, span }, Fault::Duplicating { percent: 20, span }, loss]
            }
        };
        self.entries.extend(faults.into_iter().map(Into::into));
        // The crash of a replica that stays down is a fault until its last message has arrived (fine print 1). So it
        // comes early enough for that message's latency, jitter and duplicate.
        let last_ms = heal_ms.saturating_sub(if network == Network::Late { up_to_ms + 40 } else { 20 });
        for node in self.shape.permanently_down.clone() {
            let crash_ms = self.random.weighted(&[(1, 0), (1, last_ms / 2), (3, last_ms)]);
            self.fault(at(crash_ms).crash(node));
        }
    }

    /// In half of the runs, wall clocks are wrong.
    fn clocks(&mut self, writes: &[(NodeId, u64)]) {
        let heal_ms = self.shape.heal_ms;
        let mut moments_ms = vec![heal_ms / 2, heal_ms.saturating_sub(1)];
        moments_ms.extend(writes.first().map(|(_, at_ms)| at_ms + 1));
        moments_ms.retain(|at_ms| *at_ms < heal_ms);
        if self.random.random_bool(0.5) {
            let faults = variety::wrong_clocks(&self.nodes(), &moments_ms, self.random);
            self.entries.extend(faults.into_iter().map(Into::into));
        }
    }

    /// Reads at each deadline, and while old messages arrive.
    fn reads(&mut self, writes: &[(NodeId, u64)], quiet_ms: u64, end_ms: u64) {
        let heal_ms = self.shape.heal_ms;
        /// Reading all tables is expensive, so at most this many writes after the faults get a read at their own
        /// deadline.
        const MAX_WRITE_DEADLINES: usize = 6;
        let later: Vec<u64> = writes.iter().map(|(_, at_ms)| *at_ms).filter(|at_ms| *at_ms > heal_ms).collect();
        let starts = later.iter().copied().step_by(1 + later.len() / MAX_WRITE_DEADLINES).chain([heal_ms, quiet_ms]);
        let mut deadlines: Vec<u64> = starts.map(|at_ms| at_ms + AGREED_MS + 1).chain([end_ms]).collect();
        deadlines.sort_unstable();
        deadlines.dedup();
        deadlines.into_iter().for_each(|at_ms| self.read_all(at_ms, Repeat { times: 1, every_ms: 0 }));
        // Large tables are expensive to read.
        let times = if self.shape.backups.count > 100 { 4 } else { 40 };
        if self.shape.network == Network::Late && heal_ms > 0 {
            self.read_all(0, Repeat { times, every_ms: (heal_ms + LATE_MS) / times });
        }
        if self.shape.is_read_often {
            let from_ms =
                if self.shape.has_max_duration { end_ms - AGREED_MS } else { self.random.pick(&[0, quiet_ms]) };
            self.read_all(from_ms, Repeat { times, every_ms: AGREED_MS / (times - 1) });
        }
    }
}
