//! What a player may do, and which promises are then checked.

use explore::Verdict;
use harness::processes::{Allow, Fact, History, NO_PAUSES, Playground, Run, Schedule};

use super::contract::{Change, Listing};
use super::promises::{NobodyComesBack, Right};
use crate::replicas::promises::{Judged, is_answered};
use crate::replicas::{Ask, Past, Seen};

/// A playground with three nodes.
pub fn playground() -> Playground<Listing> {
    Playground {
        start: || Schedule::<Listing> { setup: Run::of(3, 0, 0), entries: Vec::new() },
        menu: |_| {
            let (add, remove) = (|name| Ask::Change(Change::add(name)), |name| Ask::Change(Change::remove(name)));
            let ann = [("add ann", add("ann")), ("remove ann", remove("ann")), ("who is there?", Ask::Read)];
            ann.into_iter().chain([("add bob", add("bob")), ("remove bob", remove("bob"))]).collect()
        },
        allows: |_, _| Allow::ALL_BUT_PAUSES,
        limits: NO_PAUSES,
        promises: vec![
            ("a_node_answers_alone", |seen, _| is_answered(seen)),
            ("an_old_message_brings_nothing_back", |seen, _| shown::<NobodyComesBack>(seen, 0)),
            ("a_crash_loses_nothing", |seen, _| {
                let crash = seen.facts.iter().find(|noted| matches!(noted.fact, Fact::Crashed));
                crash.map_or(Ok(()), |crash| shown::<Right>(seen, crash.at_ms()))
            }),
        ],
    }
}

/// Judges the sets that were shown from `from_ms` on, without knowing the faults.
fn shown<J: Judged<Listing>>(seen: &History<Listing>, from_ms: u64) -> Verdict {
    let Seen { mut known, reads, last_reads, .. } = Seen::of(seen);
    // Changes are identified by their millisecond. After two changes in the same one, what a node has shown may be due
    // to either.
    let times: Vec<u64> = known.changes.values().map(|change| change.at_ms).collect();
    let tie_ms = times.windows(2).find(|pair| pair[0] == pair[1]).map_or(u64::MAX, |pair| pair[0]);
    known.changes.values_mut().filter(|change| change.at_ms >= tie_ms).for_each(|change| change.saw = None);
    let past = Past { changes: &known.changes, faults: None, nodes: 0 };
    reads.iter().chain(&last_reads).filter(|read| read.at_ms >= from_ms).try_for_each(|read| J::now(&past, read))
}
