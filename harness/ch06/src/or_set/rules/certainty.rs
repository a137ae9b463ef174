//! Works out which elements a node's observed-remove set must and must not contain, from the history of a run. A
//! removal covers the additions that its node knew of.
//!
//! The checker can't see which node has heard of what, so there is often more than one right answer. Two things are
//! certain: a node knows what it has done itself, and after two seconds without changes or faults all nodes know
//! everything that was done. Two things are impossible: to know of a change that has not been requested yet, and to
//! know of a change that no chain of messages can have brought.
//!
//! The term *done* is defined in `ch06/src/lib.rs`.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use harness::NodeId;
use sim::{Fault, When};

use crate::or_set::world::{self, Elements};
use crate::replicas::{self, AGREED_MS, Change as Changed};

pub type Past<'a> = replicas::Past<'a, world::Change, Elements>;
type Change = Changed<world::Change, Elements>;

// The two kinds of changes, by whether they add.
const ADDITIONS: bool = true;
const REMOVALS: bool = false;

/// The longest time that a message takes without faults.
const MAX_LATENCY_MS: u64 = 10;

/// The facts that are certain at the moment when a node is read.
pub struct Certainty<'a> {
    past: &'a Past<'a>,
    /// The node that shows its set, and when. `None` at the end, when all nodes know everything that was done.
    moment: Option<(NodeId, u64)>,
    /// The start of each period of two seconds without changes or faults.
    quiet_starts_ms: Vec<u64>,
    /// The additions (`true`) and the removals of each element.
    by_element: BTreeMap<(&'a str, bool), Vec<&'a Change>>,
}

impl<'a> Certainty<'a> {
    /// The certain facts for a read of this node at this time.
    pub fn at(past: &'a Past<'a>, node: NodeId, at_ms: u64) -> Self {
        Certainty { moment: Some((node, at_ms)), ..Self::in_the_end(past) }
    }

    /// The certain facts for any read after the nodes have had time to agree.
    pub fn in_the_end(past: &'a Past<'a>) -> Self {
        let mut by_element: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for change in past.changes.values() {
            by_element.entry((change.what.element(), change.what.adds())).or_default().push(change);
        }
        Certainty { past, moment: None, quiet_starts_ms: quiet_starts_ms(past), by_element }
    }

    /// All additions (or removals) of this element that may have happened by now. The latest come first: a late
    /// removal is the most likely to cover an addition, so a search for one ends early.
    fn changes(&self, element: &'a str, adds: bool) -> impl Iterator<Item = &'a Change> {
        let until_ms = self.moment.map_or(u64::MAX, |(_, at_ms)| at_ms);
        let all = self.by_element.get(&(element, adds)).into_iter().flatten().rev().copied();
        all.filter(move |change| change.at_ms <= until_ms)
    }

    /// Whether the node certainly knows of the change.
    fn is_known(&self, change: &Change) -> bool {
        let knows = |(node, at_ms)| change.node == node && change.at_ms < at_ms || self.has_heard(node, change, at_ms);
        change.done && self.moment.is_none_or(knows)
    }

    /// An addition that is known here and that no removal can have known of: the element must be there.
    pub fn must_be_there(&self, element: &'a str) -> Option<&'a Change> {
        self.changes(element, ADDITIONS).find(|addition| self.is_known(addition) && !self.may_be_removed(addition))
    }

    /// The last removal, if every possible addition was certainly removed: then the element must be gone.
    pub fn must_be_gone(&self, element: &'a str) -> Option<&'a Change> {
        let removals = || self.changes(element, REMOVALS).filter(|removal| self.is_known(removal));
        let removed = |addition: &'a Change| removals().any(|removal| self.surely_knew(removal, addition));
        let last = removals().max_by_key(|removal| removal.at_ms)?;
        self.changes(element, ADDITIONS).all(removed).then_some(last)
    }

    /// Whether any client has asked to add the element so far.
    pub fn was_ever_added(&self, element: &'a str) -> bool {
        self.changes(element, ADDITIONS).next().is_some()
    }

    /// Whether the node of the `later` change certainly knew of the `earlier` addition. It did if it had answered that
    /// addition itself, if it had shown the element and no other addition could explain that, or if it must have heard
    /// of it.
    fn surely_knew(&self, later: &Change, earlier: &'a Change) -> bool {
        let element = earlier.what.element();
        let mut others =
            self.changes(element, ADDITIONS).filter(|it| it.at_ms <= later.at_ms && !std::ptr::eq(*it, earlier));
        let is_own = earlier.done && later.node == earlier.node;
        let is_seen = later.saw.as_ref().is_some_and(|saw| saw.0.contains(element)) && others.next().is_none();
        earlier.at_ms < later.at_ms
            && (is_own || is_seen || earlier.done && self.has_heard(later.node, earlier, later.at_ms))
    }

    /// Whether there were two seconds without changes or faults between the change and this time, and the node has not
    /// crashed since. It may forget in a crash what it has only heard.
    fn has_heard(&self, node: NodeId, change: &Change, at_ms: u64) -> bool {
        let Some(&since_ms) = self.quiet_starts_ms.iter().rfind(|since_ms| *since_ms + AGREED_MS < at_ms) else {
            return false;
        };
        let forgets = |fault: &Fault| match *fault {
            Fault::Crash { node: victim, when: When::At(ms), .. } => victim == node && (since_ms..=at_ms).contains(&ms),
            Fault::Crash { node: victim, when: When::Every(_, span), .. } => {
                victim == node && span.from_ms <= at_ms && since_ms <= span.until_ms
            }
            Fault::Crash { node: victim, when: When::Halfway(ms), .. } => victim == node && ms <= at_ms,
            // Other crashes have no known time, so `quiet_starts_ms` finds no quiet period in their runs.
            _ => false,
        };
        change.at_ms <= since_ms && !self.past.faults.unwrap_or_default().iter().any(forgets)
    }

    /// Whether the addition can have reached any removal of its element.
    fn may_be_removed(&self, addition: &'a Change) -> bool {
        let heard_ms = LazyCell::new(|| earliest_arrivals_ms(self.past, addition));
        let mut later = self.changes(addition.what.element(), REMOVALS).filter(|it| addition.at_ms <= it.at_ms);
        // If the faults are not known, there are no times of arrival, and any later removal may have known of it.
        later.any(|it| it.node == addition.node || heard_ms.get(it.node.index()).is_none_or(|ms| *ms <= it.at_ms))
    }
}

/// For each node, the earliest time at which it can know of a change, through any chain of messages. Empty if the
/// faults are not known.
fn earliest_arrivals_ms(past: &Past<'_>, change: &Change) -> Vec<u64> {
    let nodes = past.nodes;
    let Some(faults) = past.faults else { return Vec::new() };
    let mut heard_ms = vec![u64::MAX; nodes];
    let mut senders = vec![change.node];
    heard_ms[change.node.index()] = change.at_ms;
    while let Some(from) = senders.pop() {
        for to in (0..nodes).map(NodeId::new) {
            let at_ms = arrival_ms(faults, (from, to), heard_ms[from.index()]);
            if at_ms < heard_ms[to.index()] {
                heard_ms[to.index()] = at_ms;
                senders.push(to);
            }
        }
    }
    heard_ms
}

/// The earliest arrival of a message that is sent on a link at this time or later. No schedule slows a link down twice
/// at once.
fn arrival_ms(faults: &[Fault], link: (NodeId, NodeId), sent_ms: u64) -> u64 {
    const NEVER: u64 = u64::MAX;
    let (sender, receiver) = link;
    let delays = faults.iter().filter_map(|fault| match fault {
        Fault::Partition { side, span } if side.contains(&sender) != side.contains(&receiver) => Some((NEVER, span)),
        Fault::OneWay { from, to, span } if from.contains(&sender) && to.contains(&receiver) => Some((NEVER, span)),
        Fault::SlowLink { from, to, by_ms, span } if (*from, *to) == link => Some((*by_ms, span)),
        _ => None,
    });
    let worst = delays
        .filter(|(_, span)| (span.from_ms..span.until_ms).contains(&sent_ms))
        .max_by_key(|(delay_ms, _)| *delay_ms);
    // The sender can accept the delay, or send again when the fault is over.
    worst.map_or(sent_ms, |(by_ms, span)| sent_ms.saturating_add(by_ms).min(arrival_ms(faults, link, span.until_ms)))
}

/// The start of each period of two seconds without changes or faults, as far as the faults are known.
fn quiet_starts_ms(past: &Past<'_>) -> Vec<u64> {
    let Some(faults) = past.faults else { return Vec::new() };
    let fault_spans = faults.iter().map(|fault| match fault {
        Fault::Partition { span, .. }
        | Fault::Lossy { span, .. }
        | Fault::OneWay { span, .. }
        | Fault::Flapping { span, .. } => (span.from_ms, span.until_ms),
        Fault::Jump { at_ms, .. } => (*at_ms, *at_ms),
        // A clock that is wrong all the time is no fault; only a jump is (fine print 7).
        Fault::Offset { .. } => (0, 0),
        Fault::SlowLink { by_ms, span, .. } => (span.from_ms, span.until_ms + by_ms + MAX_LATENCY_MS),
        Fault::Crash { when: When::At(at_ms), back_after_ms: Some(down_ms), .. } => {
            (*at_ms, at_ms.saturating_add(*down_ms))
        }
        Fault::Crash { when: When::Every(_, span), back_after_ms: Some(down_ms), .. } => {
            (span.from_ms, span.until_ms.saturating_add(*down_ms))
        }
        Fault::Crash { when: When::Halfway(from_ms), .. } => (*from_ms, u64::MAX),
        // Any other fault may do harm at any time.
        _ => (0, u64::MAX),
    });
    let mut busy_spans: Vec<_> =
        past.changes.values().map(|change| (change.at_ms, change.at_ms)).chain(fault_spans).collect();
    busy_spans.sort_unstable();
    let mut quiet_starts_ms = Vec::new();
    let mut since_ms = 0;
    for (from_ms, until_ms) in busy_spans {
        if from_ms.saturating_sub(since_ms) > AGREED_MS {
            quiet_starts_ms.push(since_ms);
        }
        since_ms = since_ms.max(until_ms);
    }
    quiet_starts_ms
}
