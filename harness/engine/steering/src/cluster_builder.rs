//! Builds the schedule of a random scenario: a timeline, the nodes of the cluster, and faults that are chosen by
//! weight.
//!
//! # Writing a scenario
//!
//! A builder of your own keeps only what knows your protocol, such as the rounds of a write, and is named after that.
//! Don't give it a `crash` or a `partition` of its own. Use the shared verbs, so that a fault has one name and one
//! meaning in all exercises.
//!
//! If a bug needs several faults in the right order, random runs seldom find it. Name the nodes with `cluster.roles()`
//! and `cluster.majority_with(node)`, and write the order out. `lost_disk` does that without knowing a design's timers:
//! it delays all answers to a node, so that each of its rounds takes one step.
//!
//! A reader should understand a scenario without running it:
//!
//! - Its doc comment says what happens in the run, and which kind of mistake it finds.
//! - A number that has a reason has a name, with its unit last. Derive it from the contract's constants where you can.
//! - A random choice states its weights, as in `random.weighted(&[(3, Short), (1, Long)])`. It does not repeat elements
//!   or overlap ranges.
//! - Cases that take turns are chosen at the top, by `draw.case(&[…])`. `draw.cases()` goes through the combinations of
//!   several lists.
//! - If two scenarios share a function, they pass the case as an enum.
//! - One `let` binds one thing.

use std::ops::RangeInclusive;

use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{NodeId, Pick, Random};
use worlds::processes::{Schedule, Workload, variety};

use super::timeline::{Target, Timeline};

/// How long a message or its duplicate may still be in flight after its fault has ended, apart from any added delay.
const MAX_IN_FLIGHT_MS: u64 = 30;

/// A schedule that is being written.
///
/// ```text
/// let mut cluster = ClusterBuilder::<Electing>::of_any_size(&mut draw.random, 3..=5, ());
/// let side = cluster.some_nodes();
/// let faults = [(3, RandomFault::Partition(&side)), (1, RandomFault::Loss { percents: &[30, 70] })];
/// let over_ms = cluster.random_fault(500, 2_000, &faults);
/// cluster.timeline.at_ms(over_ms).end_faults();
/// cluster.end_on_any_network(over_ms + 3_000)
/// ```
pub struct ClusterBuilder<'a, X: Workload> {
    /// The requests and faults so far.
    pub timeline: Timeline<X>,
    /// The nodes among which the builder chooses. At first these are all nodes.
    pub nodes: Vec<NodeId>,
    /// The source of every random choice in the scenario.
    pub random: &'a mut Random,
}

/// A fault that [`ClusterBuilder::random_fault`] may choose. Where it has a list of values, one of them is drawn.
#[derive(Clone, Copy, Debug)]
pub enum RandomFault<'a> {
    /// These nodes are partitioned from the others.
    Partition(&'a [NodeId]),
    /// Messages from these nodes to the others are lost. The other direction works.
    OneWayPartition(&'a [NodeId]),
    /// The target is partitioned from the others.
    Isolation(Target),
    /// All messages from the target are lost.
    OutgoingLoss(Target),
    /// All messages to the target take longer.
    IncomingDelay {
        /// The receiver.
        to: Target,
        /// The added delay.
        by_ms: u64,
    },
    /// The messages on one link take longer.
    SlowLink {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The added delay.
        by_ms: u64,
    },
    /// All links lose messages.
    Loss {
        /// The share of messages that is lost.
        percents: &'a [u8],
    },
    /// All links deliver messages twice.
    Duplication {
        /// The share of messages that is duplicated.
        percents: &'a [u8],
    },
    /// Each message gets a random delay, so that messages overtake each other.
    Reordering {
        /// The longest added delay.
        max_delays_ms: &'a [u64],
    },
    /// The target is paused.
    Pause(Target),
    /// The target crashes, and restarts when the fault ends.
    Crash(Target),
    /// The target crashes, and restarts with an empty disk when the fault ends.
    DiskLoss(Target),
}

impl<'a, X: Workload> ClusterBuilder<'a, X> {
    /// A cluster of this size, with its nodes in order. `settings` is what else the exercise fixes for a run.
    pub fn new(random: &'a mut Random, size: usize, settings: X::Extra) -> Self {
        ClusterBuilder { timeline: Timeline::new(size, settings), nodes: (0..size).map(NodeId::new).collect(), random }
    }

    /// A cluster of one of these sizes, with its nodes in a random order. So `nodes[0]` may be any node.
    pub fn of_any_size(random: &'a mut Random, sizes: RangeInclusive<usize>, settings: X::Extra) -> Self {
        let size = random.random_range(sizes);
        let mut cluster = ClusterBuilder::new(random, size, settings);
        cluster.nodes.shuffle(cluster.random);
        cluster
    }

    /// One of the nodes.
    pub fn any_node(&mut self) -> NodeId {
        self.random.pick(&self.nodes)
    }

    /// At least one of the nodes, but not all. This shuffles [`nodes`](Self::nodes).
    pub fn some_nodes(&mut self) -> Vec<NodeId> {
        self.nodes.shuffle(self.random);
        let mut some = self.nodes[..self.random.random_range(1..self.nodes.len())].to_vec();
        some.sort();
        some
    }

    /// The first nodes, to give them names: `let [writer, victim] = cluster.roles()`.
    ///
    /// # Panics
    ///
    /// If there are fewer nodes than names.
    pub fn roles<const N: usize>(&self) -> [NodeId; N] {
        *self.nodes.first_chunk().expect("the cluster has a node for each role")
    }

    /// A smallest majority that begins with this node, and the other nodes.
    pub fn majority_with(&mut self, first: NodeId) -> (Vec<NodeId>, Vec<NodeId>) {
        let mut majority = self.nodes.clone();
        majority.shuffle(self.random);
        majority.sort_by_key(|node| *node != first);
        let minority = majority.split_off(majority.len() / 2 + 1);
        (majority, minority)
    }

    /// Adds one of these faults, each of which comes after its weight. Returns the time by which the fault has ended
    /// and the last message that it affects has arrived.
    pub fn random_fault(&mut self, from_ms: u64, for_ms: u64, weighted_faults: &[(u32, RandomFault)]) -> u64 {
        let mut added_delay_ms = 0;
        let at = self.timeline.at_ms(from_ms);
        match self.random.weighted(weighted_faults) {
            RandomFault::Partition(side) => at.partition_for(side, for_ms),
            RandomFault::OneWayPartition(senders) => {
                let others: Vec<NodeId> = self.nodes.iter().copied().filter(|node| !senders.contains(node)).collect();
                at.block_for(senders, &others, for_ms);
            }
            RandomFault::Isolation(target) => at.isolate_for(target, for_ms),
            RandomFault::OutgoingLoss(target) => at.block_outgoing_for(target, for_ms),
            RandomFault::IncomingDelay { to, by_ms } => {
                added_delay_ms = by_ms;
                at.delay_incoming_for(to, by_ms, for_ms);
            }
            RandomFault::SlowLink { from, to, by_ms } => {
                added_delay_ms = by_ms;
                at.delay_link_for(from, to, by_ms, for_ms);
            }
            RandomFault::Loss { percents } => at.lose_messages_for(one_of(percents, self.random), for_ms),
            RandomFault::Duplication { percents } => at.duplicate_messages_for(one_of(percents, self.random), for_ms),
            RandomFault::Reordering { max_delays_ms } => {
                added_delay_ms = one_of(max_delays_ms, self.random);
                at.reorder_messages_for(added_delay_ms, for_ms);
            }
            RandomFault::Pause(target) => at.pause_for(target, for_ms),
            RandomFault::Crash(target) => at.crash_for(target, for_ms),
            RandomFault::DiskLoss(target) => at.lose_disk_for(target, for_ms),
        }
        from_ms + for_ms + added_delay_ms + MAX_IN_FLIGHT_MS
    }

    /// The schedule of a run that ends at this time, on [one of several networks](variety::any_network).
    pub fn end_on_any_network(self, end_ms: u64) -> Schedule<X> {
        let mut schedule = self.timeline.end_at_ms(end_ms);
        schedule.setup = variety::any_network(schedule.setup, self.random);
        schedule
    }
}

/// One of the values. A single value uses up no random number.
fn one_of<T: Copy>(values: &[T], random: &mut Random) -> T {
    if let [only] = values { *only } else { random.pick(values) }
}

#[cfg(test)]
mod idle_workload;
#[cfg(test)]
mod tests;
