//! The rules that check the history of a run of nodes that keep an observed-remove set.
//!
//! - `certainty` works out which elements a node must and must not show, given the clients' requests.
//! - `growth` compares the sizes of messages after few and after many removals.
//! - `ledger` does the same for a random walk, in which every delivery is known.
//! - `laws` has the rules for the data type alone.
//!
//! The term *done* is defined in `ch06/src/lib.rs`.

mod certainty;
mod growth;
pub mod laws;
pub mod ledger;

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::play::Deadline;
use harness::processes::{self, Fact, Workload};
use render::explain::plural;
use sim::Fault;

use super::contract::{DISK_PER_ELEMENT_BYTES, DISK_PER_NODE_BYTES};
use super::world::{Elements, Listing, WHO_IS_THERE};
use crate::replicas::AGREED_MS;
use crate::replicas::promises::{
    AGREE, ValueRule, after_time_to_agree, all_show_the_same, check_values, check_values_and_answers, falls_silent,
    lost_in_a_crash,
};
use certainty::{Certainty, Past};
use growth::idle_messages_do_not_grow;

type History = processes::History<Listing>;
/// The changes and reads of a history.
type Operations<'a> = crate::replicas::Seen<'a, Listing>;
type Read = crate::replicas::Read<Elements>;

// The evidence that the rules count.
pub const AGREED: &str = "two nodes answer changes as done, the set is not empty at the end, and all nodes are read";
pub const GONE: &str = "a node is read when an element must be gone";
pub const SURVIVED: &str = "a change is answered as done, and an added element is there at the end";
pub const MANY: &str = "a hundred elements are added and removed, and one that was added stays";

// The titles of sentences of the contract that have no check of their own.
const SHOWS_ADDITIONS: &str = "A node's set has every element that it must know was added and not removed";
const SHOWS_NO_REMOVED: &str = "A node's set has no element that it must know was removed";
const SHOWS_ONLY_ADDED: &str = "A node's set has only elements whose addition has reached it";

/// A message lists the elements of a set up to this size.
const MAX_LISTED: usize = 6;

/// The `happened` and the `expected` of a set that is wrong about this element. A name may be long, so it is given
/// once.
fn describe_wrong_set(node: NodeId, element: &str, is_shown: bool, why: &str) -> (String, String) {
    if is_shown {
        (
            format!("{node} returned a set with {element:?}, which should not be there"),
            format!("a set without it: {why}"),
        )
    } else {
        (format!("{node} returned a set that is missing {element:?}"), format!("a set that contains it: {why}"))
    }
}

/// The violation of a disk that is too large. How bytes are counted matters only if it is close to its limit.
fn cite_bytes_if_close(violation: Violation, bytes: usize, allowed: usize) -> Violation {
    if bytes <= 2 * allowed { violation.by_fine_print("Bytes") } else { violation }
}

/// The set that a node has shown, and what it had to show.
struct ShownSet<'a> {
    read: &'a Read,
    past: &'a Past<'a>,
    certainty: Certainty<'a>,
    when: String,
    /// Whether the nodes have had time to agree.
    is_last: bool,
}

impl<'a> ShownSet<'a> {
    fn now(past: &'a Past<'a>, read: &'a Read) -> Self {
        let when = format!("at {} ms", read.at_ms);
        ShownSet { read, past, certainty: Certainty::at(past, read.node, read.at_ms), when, is_last: false }
    }

    fn last(past: &'a Past<'a>, read: &'a Read) -> Self {
        let when = format!("{},", after_time_to_agree());
        ShownSet { read, past, certainty: Certainty::in_the_end(past), when, is_last: true }
    }

    /// The set is wrong about this element. Nobody could find it in a long list, so a large set is only described.
    fn violation(&self, title: &'static str, element: &str, why: String) -> Violation {
        // After the time to agree, a missed addition or removal is a failure to converge. An invented element is not.
        let title = if self.is_last && title != SHOWS_ONLY_ADDED { AGREE } else { title };
        let Read { node, value, at, .. } = self.read;
        let set = match value.0.len() {
            0..=MAX_LISTED => value.to_string(),
            count => format!("a set of {count} elements"),
        };
        let (happened, expected) = describe_wrong_set(*node, element, value.0.contains(element), &why);
        Violation::of(title, format!("{} {happened}", self.when), expected, set).about([*node]).at(*at)
    }

    /// The set has all the elements that it must have, and none that it must not have.
    fn is_right(&self) -> Verdict {
        for element in elements(self.past).filter(|element| !self.read.value.0.contains(*element)) {
            if let Some(addition) = self.certainty.must_be_there(element) {
                return Err(self
                    .violation(
                        SHOWS_ADDITIONS,
                        element,
                        format!(
                            "{} added it at {} ms, and no removal knew of that addition",
                            addition.node, addition.at_ms
                        ),
                    )
                    .because(addition.at));
            }
        }
        self.has_no_extra_element()
    }

    /// The set has no element that must be gone or that was never added.
    fn has_no_extra_element(&self) -> Verdict {
        for element in &self.read.value.0 {
            if !self.certainty.was_ever_added(element) {
                return Err(self.violation(SHOWS_ONLY_ADDED, element, "nobody has ever added it".to_owned()));
            }
            if let Some(removal) = self.certainty.must_be_gone(element) {
                return Err(self
                    .violation(
                        SHOWS_NO_REMOVED,
                        element,
                        format!(
                            "every addition of it was removed; the last removal was by {} at {} ms",
                            removal.node, removal.at_ms
                        ),
                    )
                    .because(removal.at));
            }
        }
        Ok(())
    }
}

/// All elements that any client has asked to add or remove.
fn elements<'a>(past: &Past<'a>) -> impl Iterator<Item = &'a str> + use<'a> {
    let all: BTreeSet<&str> = past.changes.values().map(|change| change.what.element()).collect();
    all.into_iter()
}

/// Nodes show what they must, and at the end all show the same.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct CorrectSets;

impl ValueRule<Listing> for CorrectSets {
    fn now(past: &Past<'_>, read: &Read) -> Verdict {
        ShownSet::now(past, read).is_right()
    }

    fn in_the_end(past: &Past<'_>, reads: &[Read]) -> Verdict {
        reads.iter().try_for_each(|read| ShownSet::last(past, read).is_right())?;
        all_show_the_same(reads)
    }
}

/// This promise is only about elements that are there and must not be. A node that has not heard of a removal may show
/// the removed element.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct NoRemovedElement;

impl ValueRule<Listing> for NoRemovedElement {
    fn now(past: &Past<'_>, read: &Read) -> Verdict {
        ShownSet::now(past, read).has_no_extra_element()
    }
}

/// Whether an addition was answered as done, and all nodes were read at the end and showed a non-empty set.
fn something_is_there(operations: &Operations<'_>) -> bool {
    let added = operations.known.changes.values().any(|change| change.done && change.what.adds());
    let shown = |read: &Read| !read.value.0.is_empty();
    added && operations.last_reads.len() == operations.run.run.nodes && operations.last_reads.iter().all(shown)
}

/// Every request is answered, every set is right, and the nodes converge.
pub fn all_agree(history: &History, evidence: &mut Evidence) -> Verdict {
    let operations = Operations::of(history);
    operations.count_close_call(evidence);
    let writers = operations.known.changes.values().filter(|change| change.done).map(|change| change.node);
    let writers: BTreeSet<_> = writers.collect();
    if writers.len() > 1 && something_is_there(&operations) {
        evidence.count(AGREED);
    }
    check_values_and_answers::<_, CorrectSets>(&operations)
}

/// No node shows an element that it must know to be removed. If messages were late, the violation blames those.
pub fn nothing_comes_back(history: &History, evidence: &mut Evidence) -> Verdict {
    let operations = Operations::of(history);
    let past = operations.past();
    let gone = |certainty: &Certainty<'_>| elements(&past).any(|element| certainty.must_be_gone(element).is_some());
    let now = operations.reads.iter().map(|read| Certainty::at(&past, read.node, read.at_ms));
    for _ in now.chain(operations.last_reads.iter().map(|_| Certainty::in_the_end(&past))).filter(gone) {
        evidence.count(GONE);
    }
    check_values::<_, NoRemovedElement>(&operations).map_err(|violation| {
        let is_by_old_message =
            violation.promise == Some(SHOWS_NO_REMOVED) && history.faults.iter().any(makes_old_messages);
        if is_by_old_message { Violation { promise: Some(ledger::STALE_MESSAGE), ..violation } } else { violation }
    })
}

/// Whether a fault delays messages or repeats them.
fn makes_old_messages(fault: &Fault) -> bool {
    matches!(
        fault,
        Fault::Delay { .. }
            | Fault::SlowLink { .. }
            | Fault::Jittery { .. }
            | Fault::Duplicate { .. }
            | Fault::Duplicating { .. }
    )
}

/// Every set is right in a run with crashes. If the node with a wrong set has crashed, the violation blames the crash.
pub fn nothing_is_lost(history: &History, evidence: &mut Evidence) -> Verdict {
    let operations = Operations::of(history);
    // The simulator counts restarts as evidence by itself. This only checks that there was something to lose.
    if something_is_there(&operations) {
        evidence.count(SURVIVED);
    }
    check_values_and_answers::<_, CorrectSets>(&operations).map_err(|violation| match violation.promise {
        Some(SHOWS_ADDITIONS | SHOWS_NO_REMOVED) => lost_in_a_crash(history, violation),
        _ => violation,
    })
}

/// At the end of the run, the size of each disk is bounded by the number of nodes and of elements in the set.
pub fn leaves_nothing_behind(history: &History, evidence: &mut Evidence) -> Verdict {
    let operations = Operations::of(history);
    let removed = operations.known.changes.values().filter(|change| change.done && !change.what.adds()).count();
    // A few tombstones fit into the allowed space, so only a run with many removals is evidence.
    if removed >= 100 && something_is_there(&operations) {
        evidence.count(MANY);
    }
    let run = &history.run;
    let past = operations.past();
    // The contract bounds the disk only from two seconds after the last fault.
    let Some(idle_ms) = run.end_ms.checked_sub(run.heal_ms).filter(|idle_ms| *idle_ms > AGREED_MS) else {
        return Ok(());
    };
    let certainty = Certainty::in_the_end(&past);
    // A node that was not read may hold every element that is not certainly gone.
    let possible = || elements(&past).filter(|element| certainty.must_be_gone(element).is_none()).count();
    for (node, &bytes) in (0..).map(NodeId::new).zip(&history.written) {
        let read = operations.last_reads.iter().rfind(|read| read.node == node);
        let elements = read.map_or_else(possible, |read| read.value.0.len());
        let allowed = run.nodes * DISK_PER_NODE_BYTES + elements * DISK_PER_ELEMENT_BYTES;
        if bytes > allowed {
            let violation = Violation::of(
                ledger::DISK,
                format!(
                    "{node}'s disk held {bytes} bytes for a set of at most {}, after {} and {} s of idle time{}",
                    plural(elements as u64, "element"),
                    plural(operations.known.changes.len() as u64, "change"),
                    idle_ms / 1000,
                    if removed == 0 { "; nothing had been removed" } else { "" }
                ),
                format!(
                    "at most {allowed} bytes: {DISK_PER_NODE_BYTES} for each of {} nodes and {DISK_PER_ELEMENT_BYTES} \
                     for each element",
                    run.nodes
                ),
                disk_use(bytes, elements, removed),
            );
            let violation = cite_bytes_if_close(violation.about([node]), bytes, allowed);
            return Err(history.missing(violation, node, "its disk holds too much"));
        }
    }
    if Listing::weighs_messages(run) {
        idle_messages_do_not_grow(history, run.nodes * DISK_PER_NODE_BYTES + possible() * DISK_PER_ELEMENT_BYTES)?;
    }
    // The allowed space depends on the set that a node shows, and losing elements is no way to save space.
    CorrectSets::in_the_end(&past, &operations.last_reads)
}

/// What a disk holds. If no removal was done, tombstones can't be why that is too much.
fn disk_use(bytes: usize, elements: usize, removals: usize) -> String {
    match bytes.checked_div(elements) {
        Some(each) if removals == 0 => format!(
            "{bytes} bytes, or {each} per element. Is something stored more than once, such as the element's name \
             with each tag?"
        ),
        _ => format!("{bytes} bytes"),
    }
}

/// Idle nodes send little.
pub fn is_silent(history: &History, evidence: &mut Evidence) -> Verdict {
    falls_silent(history, evidence)
}

/// In a play, no node shows an element that must be gone.
pub fn nothing_comes_back_in_a_play(history: &History, _: &mut Evidence) -> Verdict {
    check_reads_from::<NoRemovedElement>(history, 0)
}

/// In a play, every set that is shown after the first crash is right.
pub fn nothing_is_lost_in_a_play(history: &History, _: &mut Evidence) -> Verdict {
    let crash = history.facts.iter().find(|observed| matches!(observed.fact, Fact::Crashed));
    crash.map_or(Ok(()), |crash| check_reads_from::<CorrectSets>(history, crash.at_ms()))
}

/// A play keeps within all limits of the contract, because it has few moves and lasts a minute at most.
pub const DEADLINE: Deadline = Deadline { read: Some(WHO_IS_THERE), ..Deadline::within_ms(AGREED_MS) };

/// At the [`DEADLINE`] of a play, all nodes show the same set, and it is right, unless a node is down.
pub fn all_agree_in_a_play(history: &History, _: &mut Evidence) -> Verdict {
    if history.up.contains(&false) {
        return Ok(());
    }
    let Operations { known, last_reads, .. } = operations_of_a_play(history);
    CorrectSets::in_the_end(&Past { changes: &known.changes, faults: None, nodes: 0 }, &last_reads)
}

/// Judges the sets that were shown from `from_ms` on, without knowing the faults.
fn check_reads_from<Rule: ValueRule<Listing>>(history: &History, from_ms: u64) -> Verdict {
    let Operations { known, reads, last_reads, .. } = operations_of_a_play(history);
    let past = Past { changes: &known.changes, faults: None, nodes: 0 };
    reads.iter().chain(&last_reads).filter(|read| read.at_ms >= from_ms).try_for_each(|read| Rule::now(&past, read))
}

/// The changes and reads of a play.
fn operations_of_a_play(history: &History) -> Operations<'_> {
    let mut operations = Operations::of(history);
    let known = &mut operations.known;
    // Changes are identified by their millisecond. After two changes in the same one, what a node has shown may be due
    // to either.
    let times: Vec<u64> = known.changes.values().map(|change| change.at_ms).collect();
    let tie_ms = times.windows(2).find(|pair| pair[0] == pair[1]).map_or(u64::MAX, |pair| pair[0]);
    known.changes.values_mut().filter(|change| change.at_ms >= tie_ms).for_each(|change| change.saw = None);
    operations
}
