//! The invariant that a replica of the store takes snapshots often, and keeps them small. The contract calls a snapshot
//! a *kept state*.
//!
//! The rule can't look into a snapshot. From the requests and answers so far, it computes an upper bound on what a
//! correct snapshot has to contain, and compares the sizes.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor};
use render::explain::thousands;
use shared_log::Index;
use store::{RequestId, Shard, shard_of};

use crate::coherent_store::SMALL_STATES;
use crate::coherent_store::contract::{Answer, MAX_ENTRIES, Operation, Outcome, Request, SPARE_BYTES, Task};
use crate::coherent_store::world::{Serving, View};

/// The most bytes that a number takes on the wire.
const NUMBER_BYTES: usize = 5;

/// The bytes that the contract allows for the name of a request.
const HEAD_BYTES: usize = 8;

/// The room for an answer with these lists.
fn size_bytes(lists: &[Vec<u32>]) -> usize {
    answer_bytes(lists.iter().map(Vec::len))
}

/// The room for an answer whose lists have these lengths. Each list gets two bytes for its length.
fn answer_bytes(lengths: impl Iterator<Item = usize>) -> usize {
    HEAD_BYTES + lengths.map(|length| NUMBER_BYTES * length + 2).sum::<usize>()
}

/// Checks the snapshots of all replicas, while it reads the facts of a run one by one.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct SmallStates {
    sessions: BTreeMap<u16, Session>,
    transactions: BTreeMap<RequestId, Footprint>,
    /// For each key, how many numbers clients have asked to append. No list is longer.
    appends: BTreeMap<String, usize>,
    progress: BTreeMap<NodeId, Progress>,
    /// For each replica, the size of each of its lists.
    list_bytes: BTreeMap<NodeId, Vec<usize>>,
    /// The lists that have left with their shard, by replica and index of the key.
    departed: BTreeMap<(NodeId, usize), DepartedList>,
}

/// A client, whose last answer may be stored in each shard that it has used.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Session {
    max_answer_bytes: usize,
    shards: BTreeSet<Shard>,
}

/// The room that a transaction may take while it is in progress.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Footprint {
    copies: usize,
    /// The room for its operations and, once it is answered, for the lists that it has read.
    bytes_per_copy: usize,
    /// The key of each of its reads.
    reads: Vec<String>,
    /// The log index of the replica that first answered it, at that moment.
    answered_at: Option<Index>,
}

/// The log indices of a replica's last applied entry and of its last snapshot.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Progress {
    applied: Index,
    snapshot: Index,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct DepartedList {
    bytes: usize,
    left_at: Index,
}

impl Monitor<Serving> for SmallStates {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        match fact {
            Fact::Request(Request { id, task: Task::Run(operations) }) => self.record_request(*id, operations),
            Fact::Output(Answer { id, outcome: Outcome::Done(lists) }) => self.record_answer(node, *id, lists),
            Fact::Shows(view) => {
                self.record_departures(node, view);
                check_log_length(node, view)?;
                self.check_new_snapshot(node, view)?;
            }
            _ => {}
        }
        Ok(())
    }
}

impl SmallStates {
    fn record_request(&mut self, id: RequestId, operations: &[Operation]) {
        if self.transactions.contains_key(&id) {
            return;
        }
        let mut reads = Vec::new();
        for operation in operations {
            match operation {
                Operation::Read { key } => reads.push(key.clone()),
                Operation::Append { key, .. } => *self.appends.entry(key.clone()).or_default() += 1,
            }
        }
        let shards: BTreeSet<Shard> = operations.iter().map(|operation| shard_of(operation.key())).collect();
        // Besides its key, an operation gets room for its number, and as much again for its kind and the key's length.
        let bytes_per_copy = operations.iter().map(|operation| operation.key().len() + 2 * NUMBER_BYTES).sum();
        // The fine print *Weights*: once for each of its shards, and once more.
        let copies = shards.len() + 1;
        self.transactions.insert(id, Footprint { copies, bytes_per_copy, reads, answered_at: None });
        self.sessions.entry(id.client).or_default().shards.extend(shards);
    }

    fn record_answer(&mut self, node: NodeId, id: RequestId, lists: &[Vec<u32>]) {
        let session = self.sessions.entry(id.client).or_default();
        session.max_answer_bytes = session.max_answer_bytes.max(size_bytes(lists));
        if let Some(footprint) = self.transactions.get_mut(&id)
            && footprint.answered_at.is_none()
        {
            footprint.bytes_per_copy += size_bytes(lists);
            footprint.answered_at = Some(self.progress.get(&node).map_or(0, |progress| progress.applied));
        }
    }

    fn record_departures(&mut self, node: NodeId, view: &View) {
        let new_sizes: Vec<usize> = view.lists.iter().map(|list| NUMBER_BYTES * list.len()).collect();
        let old_sizes = self.list_bytes.insert(node, new_sizes.clone()).unwrap_or_default();
        for (key, (old_bytes, new_bytes)) in old_sizes.into_iter().zip(new_sizes).enumerate() {
            if old_bytes > 0 && new_bytes == 0 {
                self.departed.insert((node, key), DepartedList { bytes: old_bytes, left_at: view.handed });
            }
        }
    }

    /// The room for a transaction in progress. Until it is answered, nobody knows what its reads have found, so each
    /// gets room for the longest list that its key can have.
    fn in_progress_bytes(&self, footprint: &Footprint) -> usize {
        let max_lengths = footprint.reads.iter().map(|key| self.appends.get(key).copied().unwrap_or(0));
        let unknown_bytes = if footprint.answered_at.is_none() { answer_bytes(max_lengths) } else { 0 };
        footprint.copies * (footprint.bytes_per_copy + unknown_bytes)
    }

    /// The room in a snapshot at this index for last answers, transactions in progress, and lists in transit.
    fn bookkeeping_bytes(&self, node: NodeId, snapshot: Index) -> usize {
        // The rule can't see when a transaction or a move has been cleaned up. It allows as many entries for that as
        // may lie between two snapshots.
        let is_recent = |index: Index| snapshot <= index + MAX_ENTRIES;
        // Each client has at most one transaction in progress, so its largest counts.
        let mut in_progress = BTreeMap::<u16, usize>::new();
        for (id, footprint) in &self.transactions {
            if footprint.answered_at.is_none_or(is_recent) {
                let max_bytes = in_progress.entry(id.client).or_default();
                *max_bytes = (*max_bytes).max(self.in_progress_bytes(footprint));
            }
        }
        let answers = self.sessions.values().map(|session| session.shards.len() * session.max_answer_bytes);
        let in_transit = self.departed.iter().filter(|((sender, _), list)| *sender == node && is_recent(list.left_at));
        answers.chain(in_progress.into_values()).chain(in_transit.map(|(_, list)| list.bytes)).sum()
    }

    fn check_new_snapshot(&mut self, node: NodeId, view: &View) -> Verdict {
        let (snapshot, bytes) = view.kept;
        let before = self.progress.insert(node, Progress { applied: view.handed, snapshot });
        if before.is_some_and(|before| before.snapshot == snapshot) {
            return Ok(());
        }
        let data_bytes = size_bytes(&view.lists);
        let bookkeeping_bytes = self.bookkeeping_bytes(node, snapshot);
        let max_bytes = data_bytes + bookkeeping_bytes + SPARE_BYTES;
        if bytes <= max_bytes {
            return Ok(());
        }
        let actual = format!("{} bytes", thousands(bytes as u64));
        let happened = format!("the snapshot that {node} saved at index {snapshot} is too large");
        let expected = format!(
            "at most {} bytes: {} for lists, {} for last responses and work in progress, {} spare",
            thousands(max_bytes as u64),
            thousands(data_bytes as u64),
            thousands(bookkeeping_bytes as u64),
            thousands(SPARE_BYTES as u64)
        );
        Err(Violation::of(SMALL_STATES, happened, expected, actual).about([node]).by_fine_print("States"))
    }
}

/// The replica has applied at most [`MAX_ENTRIES`] entries since its last snapshot.
fn check_log_length(node: NodeId, view: &View) -> Verdict {
    let View { handed: applied, kept: (snapshot, _), .. } = *view;
    let entries = applied.saturating_sub(snapshot);
    if entries <= MAX_ENTRIES {
        return Ok(());
    }
    Err(Violation::of(
        SMALL_STATES,
        format!("{node} has received entry {applied}, but its last snapshot is only at index {snapshot}"),
        format!("at most {MAX_ENTRIES} entries after the last snapshot, so that the earlier entries can be dropped"),
        format!("{entries} entries"),
    )
    .about([node]))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LENGTH: u32 = 200;

    /// Whether a snapshot may have this many bytes besides its list and the spare ones, after these further facts.
    /// Before them, client 1 has appended [`LENGTH`] numbers.
    fn has_room(bytes: usize, later: Vec<Fact<Serving>>) -> bool {
        let appends = (1..=LENGTH).flat_map(|number| {
            let id = RequestId { client: 1, number };
            let task = Task::Run(vec![Operation::Append { key: "a".to_owned(), number }]);
            [Fact::Request(Request { id, task }), Fact::Output(Answer { id, outcome: Outcome::Done(Vec::new()) })]
        });
        let lists = vec![Vec::from_iter(1..=LENGTH)];
        let kept = (1_000, size_bytes(&lists) + SPARE_BYTES + bytes);
        let shows = Fact::Shows(View { handed: 1_000, lists, kept, ..View::default() });
        let mut rule = SmallStates::default();
        appends.chain(later).chain([shows]).all(|fact| rule.see(NodeId::new(0), &fact).is_ok())
    }

    #[test]
    fn a_transaction_without_an_answer_has_room_for_its_reads_and_no_more() {
        let read = |key: &str| {
            let task = Task::Run(vec![Operation::Read { key: key.to_owned() }]);
            Fact::Request(Request { id: RequestId { client: 2, number: 1 }, task })
        };
        // Once for its shard, and once more.
        let read_bytes = 2 * NUMBER_BYTES * LENGTH as usize;
        assert!(has_room(read_bytes, vec![read("a")]));
        assert!(!has_room(read_bytes + 100, vec![read("a"), read("a")]), "a retry needs no room");
        assert!(!has_room(100, vec![read("b")]), "that list is empty");
        assert!(!has_room(100, Vec::new()));
    }
}
