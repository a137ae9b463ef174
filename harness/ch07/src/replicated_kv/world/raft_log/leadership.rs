//! What a node keeps while it leads: its batches, one at a time, and the confirmations of its heartbeats.

use std::collections::{BTreeMap, BTreeSet};

use harness::NodeId;
use shared_log::Index;

use crate::raft::contract::{APPLY_MS, Command, Term};

/// The entries of the store that one command of Raft stands for. A leader's first batch has only its blank entry.
pub type Batch = Vec<Option<Vec<u8>>>;

/// How many bytes of entries a node sends to another at a time. With more, its Raft would miss its timeouts meanwhile.
const MAX_BYTES_AT_ONCE: usize = 1 << 20;

/// The size of an entry's contents.
pub fn size_bytes(entry: &Option<Vec<u8>>) -> usize {
    entry.as_ref().map_or(0, Vec::len)
}

/// How many of the first items with these sizes may be sent at a time. The first item may have any size.
pub fn count_at_once(sizes_bytes: impl Iterator<Item = usize>) -> usize {
    let totals = sizes_bytes.scan(0, |total, size| {
        *total += size;
        Some(*total)
    });
    totals.enumerate().take_while(|(position, total)| *position == 0 || *total <= MAX_BYTES_AT_ONCE).count()
}

/// The state of a leader, from its election until it steps down or crashes.
#[derive(Clone, Hash)]
pub struct Leadership {
    pub term: Term,
    /// The number of the last batch; before the first one, the highest number that the node knows of.
    last: Command,
    /// The number of the batch with the blank entry, once that is begun.
    blank: Option<Command>,
    /// The index of the blank entry, once the store has it. Only from then on does the store count as the leader.
    since: Option<Index>,
    /// How many entries the store has proposed.
    proposed: u64,
    /// The entries that are in no batch yet.
    waiting: Batch,
    phase: Phase,
    /// Whether the pause before the next batch is over.
    may_begin: bool,
    /// When the last batch was begun, on the monotonic clock.
    begun_ms: u64,
    /// Whether a batch is needed even if it is empty.
    is_batch_due: bool,
    /// For each other node, when the latest heartbeat was sent that it has confirmed.
    confirmed_ms: BTreeMap<NodeId, u64>,
}

/// How far the last batch has come.
#[derive(Clone, PartialEq, Hash)]
enum Phase {
    /// These other nodes have stored it, and that is no majority yet.
    Storing(BTreeSet<NodeId>),
    /// Raft has been asked for its number.
    Ordering,
    /// Raft has applied its number, or there has been no batch.
    Done,
}

impl Leadership {
    /// A leadership whose batches have numbers above `highest`.
    pub fn new(term: Term, highest: Command) -> Self {
        Leadership {
            term,
            last: highest,
            blank: None,
            since: None,
            proposed: 0,
            waiting: vec![None],
            phase: Phase::Done,
            may_begin: false,
            begun_ms: 0,
            is_batch_due: false,
            confirmed_ms: BTreeMap::new(),
        }
    }

    pub fn since(&self) -> Option<Index> {
        self.since
    }

    /// Takes an entry for the next batch, and returns its index. No batch of another leader can come between those of
    /// this one, so the index is known.
    pub fn propose(&mut self, entry: Vec<u8>) -> Option<Index> {
        let since = self.since?;
        self.waiting.push(Some(entry));
        self.proposed += 1;
        Some(since + self.proposed)
    }

    pub fn allow_batch(&mut self) {
        self.may_begin = true;
    }

    /// Takes note that another node's Raft had not applied everything when it got the heartbeat of this time. The contract
    /// promises only that a node applies new commands, so one that has restarted may wait for the next. An empty batch gives
    /// it one.
    pub fn note_lag(&mut self, sent_ms: u64) {
        self.is_batch_due |= sent_ms > self.begun_ms + APPLY_MS;
    }

    /// The next batch with its number, if it is time for one. Divided by the number of nodes, each node's numbers leave
    /// another remainder, so no two nodes take the same.
    pub fn begin_batch(&mut self, me: NodeId, nodes: usize, now_ms: u64) -> Option<(Command, Batch)> {
        if !self.may_begin || self.phase != Phase::Done || self.waiting.is_empty() && !self.is_batch_due {
            return None;
        }
        let nodes = nodes as u32;
        self.last = Command((self.last.0 / nodes + 1) * nodes + me.index() as u32);
        self.blank.get_or_insert(self.last);
        self.phase = Phase::Storing(BTreeSet::new());
        self.may_begin = false;
        self.begun_ms = now_ms;
        self.is_batch_due = false;
        let count = count_at_once(self.waiting.iter().map(size_bytes));
        Some((self.last, self.waiting.drain(..count).collect()))
    }

    /// The number of the batch that no majority has yet, and the other nodes that have it.
    pub fn storing(&self) -> Option<(Command, &BTreeSet<NodeId>)> {
        if let Phase::Storing(holders) = &self.phase { Some((self.last, holders)) } else { None }
    }

    /// Takes note that another node has stored a batch. Returns whether that has completed a majority.
    pub fn add_holder(&mut self, command: Command, holder: NodeId, nodes: usize) -> bool {
        let Phase::Storing(holders) = &mut self.phase else { return false };
        holders.extend((command == self.last).then_some(holder));
        let is_majority = holders.len() >= nodes / 2;
        if is_majority {
            self.phase = Phase::Ordering;
        }
        is_majority
    }

    /// Takes note that Raft has applied a command. Returns whether that is the number of this leader's last batch.
    pub fn finish(&mut self, command: Command) -> bool {
        let is_awaited = self.phase == Phase::Ordering && command == self.last;
        if is_awaited {
            self.phase = Phase::Done;
        }
        is_awaited
    }

    /// Takes note that the store gets a batch that ends at `index`. Returns whether that has this leader's blank entry.
    pub fn establish(&mut self, command: Command, index: Index) -> bool {
        let is_blank = self.blank == Some(command);
        if is_blank {
            self.since = Some(index);
        }
        is_blank
    }

    pub fn confirm(&mut self, node: NodeId, sent_ms: u64) {
        let known_ms = self.confirmed_ms.entry(node).or_default();
        *known_ms = sent_ms.max(*known_ms);
    }

    /// When the latest heartbeat was sent that a majority has confirmed. The leader itself is one of that majority.
    pub fn confirmed_ms(&self, nodes: usize) -> Option<u64> {
        let mut times_ms = Vec::from_iter(self.confirmed_ms.values().copied());
        times_ms.sort_unstable();
        times_ms.into_iter().nth_back((nodes / 2).checked_sub(1)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODES: usize = 5;

    fn first_batch(node: usize, highest: u32) -> (Leadership, Command) {
        let mut leadership = Leadership::new(1, Command(highest));
        assert_eq!(leadership.begin_batch(NodeId::new(node), NODES, 0), None, "an earlier lease may still last");
        leadership.allow_batch();
        let (command, batch) = leadership.begin_batch(NodeId::new(node), NODES, 0).unwrap();
        assert_eq!(batch, [None]);
        (leadership, command)
    }

    #[test]
    fn two_nodes_never_take_the_same_number() {
        let numbers = [(0, 0), (4, 0), (0, 9), (4, 9), (1, 10)].map(|(node, highest)| first_batch(node, highest).1.0);
        assert_eq!(numbers, [5, 9, 10, 14, 16]);
    }

    #[test]
    fn raft_is_asked_once_and_only_when_a_majority_has_the_batch() {
        let (mut leadership, command) = first_batch(0, 0);
        let answers = [(command, 1), (command, 1), (Command(99), 2), (command, 3), (command, 4)];
        let asked = answers.map(|(command, node)| leadership.add_holder(command, NodeId::new(node), NODES));
        assert_eq!(asked, [false, false, false, true, false]);
    }

    #[test]
    fn proposals_are_taken_after_the_blank_entry_and_follow_it() {
        let (mut leadership, command) = first_batch(0, 0);
        assert_eq!(leadership.propose(vec![1]), None);
        assert!(!leadership.establish(Command(99), 6) && leadership.establish(command, 7));
        assert_eq!([leadership.propose(vec![2]), leadership.propose(vec![3])], [Some(8), Some(9)]);
    }

    #[test]
    fn a_node_that_stays_behind_gets_an_empty_batch() {
        let (mut leadership, command) = first_batch(0, 0);
        assert!(
            (1..=2).any(|node| leadership.add_holder(command, NodeId::new(node), NODES)) && leadership.finish(command)
        );
        leadership.allow_batch();
        let batches = [APPLY_MS, APPLY_MS + 1].map(|sent_ms| {
            leadership.note_lag(sent_ms);
            leadership.begin_batch(NodeId::new(0), NODES, sent_ms)
        });
        assert_eq!(batches, [None, Some((Command(10), Vec::new()))]);
    }

    #[test]
    fn large_entries_are_spread_over_several_batches_in_their_order() {
        let (mut leadership, mut command) = first_batch(0, 0);
        leadership.establish(command, 1);
        let half = MAX_BYTES_AT_ONCE / 2;
        for size in [3 * half, half, half, 1, 2] {
            leadership.propose(vec![0; size]);
        }
        for expected in [&[3 * half][..], &[half, half], &[1, 2]] {
            assert!((1..=2).any(|node| leadership.add_holder(command, NodeId::new(node), NODES)));
            assert!(leadership.finish(command));
            leadership.allow_batch();
            let (next, batch) = leadership.begin_batch(NodeId::new(0), NODES, 0).unwrap();
            assert_eq!(Vec::from_iter(batch.iter().map(size_bytes)), expected);
            command = next;
        }
    }

    #[test]
    fn a_confirmation_needs_a_majority() {
        let (mut leadership, _) = first_batch(0, 0);
        let confirmed = [(1, 100), (1, 50), (2, 60), (3, 150)].map(|(node, sent_ms)| {
            leadership.confirm(NodeId::new(node), sent_ms);
            leadership.confirmed_ms(NODES)
        });
        assert_eq!(confirmed, [None, None, Some(60), Some(100)]);
    }
}
