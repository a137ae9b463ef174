//! The moments of a run at which a crash is worth trying.
//!
//! A schedule can't know when a node compacts its log: after 256 records, after a minute, at a boot that finds a torn
//! record. So the world looks at every sync of a run, and notes the first one of each *kind*. The run can then be
//! repeated with a crash right there. Testers of file systems choose their crashes like this (Mohan et al., "Finding
//! Crash-Consistency Bugs with Bounded Black-Box Crash Testing", OSDI 2018).
//!
//! Only syncs that append to a log or remove something are noted. A value that is replaced as a whole is safe in every
//! crash, and random schedules reach the frequent syncs anyway.

use crate::choice::Fnv;
use crate::disk::{Disk, Keep, Write};
use crate::fault::{Fault, When};
use crate::node_id::NodeId;

/// A crash of a node just before one of its syncs. The node restarts at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CrashPoint {
    /// The node that crashes.
    pub node: NodeId,
    /// The number of the sync, from 1, across all restarts.
    pub sync: u32,
    /// How many of the unsynced writes survive.
    pub whole: usize,
    /// Whether the write after them is torn.
    pub tears: bool,
}

impl From<CrashPoint> for Fault {
    fn from(CrashPoint { node, sync, whole, tears }: CrashPoint) -> Fault {
        let keep = match (whole, tears) {
            (0, false) => Keep::Nothing,
            (_, false) => Keep::First(whole),
            (_, true) => Keep::FirstThenTorn(whole),
        };
        Fault::Crash { node, when: When::BeforeSync(sync), back_after_ms: Some(1), keep }
    }
}

/// A point of a run at which a crash could be tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CrashCandidate {
    /// Where it is.
    pub point: CrashPoint,
    /// Equal for points that probably show the same, in this run or in another.
    pub kind: u64,
    /// In how many runs this kind is worth trying. What a node loses may not matter in the first.
    pub runs: usize,
    /// Whether the node gives an answer later in the run. Then a loss is more likely to be seen.
    pub is_followed: bool,
}

/// The kind of a sync tells apart no, one and several earlier torn records. Without a cap, each further crash would
/// make new kinds, and there would always be another one to try.
const MAX_TORN: u64 = 2;

/// In how many runs a point is worth trying: between the writes of a removal, next to one, and at any append. The
/// numbers are heuristics that give most tries to a removal that is half done.
const RUNS_WITHIN: usize = 12;
const RUNS_BESIDE: usize = 4;
const RUNS_ELSEWHERE: usize = 2;

// The position of a point relative to a removal is a part of its kind.
const AFTER_REMOVAL: u64 = 0;
const BEFORE_REMOVAL: u64 = 1;
const FIRST_WITHIN_REMOVAL: u64 = 2;

/// The earlier events at a node's disk on which the kind of a sync depends.
#[derive(Clone, Copy, Default)]
struct DiskHistory {
    /// How many records crashes have torn, which means left half written.
    torn: u64,
    has_just_restarted: bool,
    /// The last append that could have been torn, if nothing was removed since.
    append: Option<CrashPoint>,
    /// The kind of the last sync, if it removed something.
    removal: Option<u64>,
}

/// Collects the crash points of a run.
pub(crate) struct CrashPoints {
    histories: Vec<DiskHistory>,
    pub candidates: Vec<CrashCandidate>,
}

impl CrashPoints {
    pub fn new(nodes: usize) -> Self {
        CrashPoints { histories: vec![DiskHistory::default(); nodes], candidates: Vec::new() }
    }

    pub fn record_crash(&mut self, node: NodeId, has_torn: bool) {
        let history = &mut self.histories[node.index()];
        let torn = (history.torn + u64::from(has_torn)).min(MAX_TORN);
        *history = DiskHistory { torn, has_just_restarted: true, ..DiskHistory::default() };
    }

    pub fn record_output(&mut self, node: NodeId) {
        self.candidates
            .iter_mut()
            .filter(|candidate| candidate.point.node == node)
            .for_each(|candidate| candidate.is_followed = true);
    }

    /// The node is about to sync this disk.
    pub fn before_sync(&mut self, node: NodeId, sync: u32, disk: &Disk) {
        let writes = disk.unsynced_writes();
        if writes.is_empty() {
            return;
        }
        let history = self.histories[node.index()];
        let before_writes = CrashPoint { node, sync, whole: 0, tears: false };
        let first_append = writes.iter().position(|write| matches!(write, Write::Append { .. }));
        let torn_append = first_append.map(|whole| CrashPoint { whole, tears: true, ..before_writes });
        let mut next = DiskHistory { has_just_restarted: false, removal: None, ..history };
        if let Some(removal) = history.removal {
            // After a crash here, the node has to recover from only the data that the removal has left.
            self.add_candidate(before_writes, &[removal, AFTER_REMOVAL], RUNS_BESIDE);
        }
        if writes.iter().any(|write| matches!(write, Write::Keep { .. } | Write::Remove { .. })) {
            next.removal = Some(self.add_removal_candidates(before_writes, writes, history));
            next.append = None;
        } else if let Some(point) = torn_append {
            // A boot may treat a long log in another way than a short one. The classes begin at 16, 64, 256 and so on.
            let length_class = if history.torn == 0 { disk.durable().record_count().max(4).ilog(4).into() } else { 0 };
            let kind =
                [write_kind(&writes[point.whole]), length_class, history.torn, history.has_just_restarted.into()];
            self.add_candidate(point, &kind, RUNS_ELSEWHERE);
            next.append = Some(point);
        }
        self.histories[node.index()] = next;
    }

    /// Adds the points before and within a sync that removes something, such as a compaction. Returns the kind of the
    /// sync.
    fn add_removal_candidates(&mut self, before_writes: CrashPoint, writes: &[Write], history: DiskHistory) -> u64 {
        let distinct_writes = distinct_writes(writes);
        let write_kinds = distinct_writes.iter().map(|(_, write_kind)| *write_kind);
        let kind = hash(write_kinds.chain([history.torn, history.has_just_restarted.into()]));
        if let Some(point) = history.append {
            // Tear the last append before the removal. A node that does not count the torn record then compacts its log
            // with indices that are off by one.
            self.add_candidate(point, &[kind, BEFORE_REMOVAL], RUNS_BESIDE);
        }
        // There is a point on each side of each distinct write, except before the very first.
        let mut surviving_counts: Vec<usize> =
            distinct_writes.iter().flat_map(|(index, _)| [*index, index + 1]).skip(1).collect();
        surviving_counts.dedup();
        for (whole, position) in surviving_counts.into_iter().zip(FIRST_WITHIN_REMOVAL..) {
            self.add_candidate(CrashPoint { whole, ..before_writes }, &[kind, position], RUNS_WITHIN);
        }
        kind
    }

    /// Adds a point, unless the run already has one of this kind.
    fn add_candidate(&mut self, point: CrashPoint, kind: &[u64], runs: usize) {
        let kind = hash(kind.iter().copied());
        if self.candidates.iter().all(|candidate| candidate.kind != kind) {
            self.candidates.push(CrashCandidate { point, kind, runs, is_followed: false });
        }
    }
}

/// The different things that these writes do, each with the index at which it is first done.
fn distinct_writes(writes: &[Write]) -> Vec<(usize, u64)> {
    let mut distinct_writes: Vec<(usize, u64)> = Vec::new();
    for (index, write_kind) in writes.iter().map(write_kind).enumerate() {
        if distinct_writes.iter().all(|(_, known)| *known != write_kind) {
            distinct_writes.push((index, write_kind));
        }
    }
    distinct_writes
}

/// A hash of a write's type and log. Only the first letters of a log's name count, and the name of a value does not
/// count at all, because names may hold numbers and keys.
fn write_kind(write: &Write) -> u64 {
    let (what, log) = match write {
        Write::Put { .. } => (0, ""),
        Write::Remove { .. } => (1, ""),
        Write::Append { log, .. } => (2, log.as_str()),
        Write::Keep { log, .. } => (3, log.as_str()),
    };
    hash(log.bytes().take_while(u8::is_ascii_alphabetic).map(u64::from).chain([what]))
}

fn hash(words: impl Iterator<Item = u64>) -> u64 {
    let mut hash = Fnv::new();
    words.for_each(|word| hash.word(word));
    hash.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn append() -> Write {
        Write::Append { log: "log".to_owned(), bytes: Vec::new() }
    }

    fn compaction() -> Vec<Write> {
        vec![Write::Remove { name: "log".to_owned() }, Write::Put { name: "snapshot".to_owned(), bytes: Vec::new() }]
    }

    /// The crash points, as `(sync, whole, tears)`, of a node that syncs these batches of writes. An empty batch stands
    /// for a crash that tears a record.
    fn points(syncs: impl IntoIterator<Item = Vec<Write>>) -> Vec<(u32, usize, bool)> {
        let mut points = CrashPoints::new(1);
        let mut disk = Disk::default();
        let node = NodeId::new(0);
        for (writes, sync) in syncs.into_iter().zip(1..) {
            if writes.is_empty() {
                points.record_crash(node, true);
            }
            writes.into_iter().for_each(|write| disk.write(write));
            points.before_sync(node, sync, &disk);
            disk.sync();
        }
        points.candidates.iter().map(|CrashCandidate { point, .. }| (point.sync, point.whole, point.tears)).collect()
    }

    #[test]
    fn values_that_are_replaced_have_no_crash_points() {
        assert_eq!(points(vec![compaction()[1..].to_vec(); 100]), []);
    }

    #[test]
    fn a_log_is_torn_once_for_each_order_of_length() {
        assert_eq!(points(vec![vec![append()]; 300]), [1, 17, 65, 257].map(|sync| (sync, 0, true)));
    }

    #[test]
    fn the_first_compaction_has_points_before_it_within_it_and_after_it() {
        let round = [vec![append()], vec![append()], compaction()];
        let expected = [(1, 0, true), (2, 0, true), (3, 1, false), (3, 2, false), (4, 0, false)];
        assert_eq!(points(round.iter().cycle().take(12).cloned()), expected);
    }

    #[test]
    fn a_removal_between_two_appends_has_a_point_on_each_side() {
        assert_eq!(points([vec![append(), compaction().remove(0), append()]]), [(1, 1, false), (1, 2, false)]);
    }

    #[test]
    fn after_a_torn_record_the_same_writes_are_of_new_kinds_but_not_for_ever() {
        let incarnation = [vec![append()], vec![append()], Vec::new()];
        assert_eq!(points(incarnation.iter().cycle().take(18).cloned()), [1, 4, 5, 7, 8].map(|sync| (sync, 0, true)));
    }
}
