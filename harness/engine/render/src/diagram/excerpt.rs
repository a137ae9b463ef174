//! Cuts a *huge* run down to an excerpt, so that the work and the memory of drawing it are bounded.
//!
//! Code that floods the network can make a million events, and all but a few of them tell a reader nothing. An excerpt
//! has the beginning of the run, the events around the violation, and those that the story needs. It says where events
//! are left out, and how many. All bounds are counts, so an excerpt is the same on every machine.
//!
//! A run is *huge* if it has more than 30,000 events, or very long texts. Its diagrams and its replay show an excerpt:
//! the first 1,000 events, the 5,000 up to the violation, and those that the story needs. A row says how many are left
//! out. A page has at most 6,000 events, and fewer if their states are large. It also bounds its labels and its lists
//! of messages in flight, timers and writes.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use sim::inspect::{Change, Changed};
use sim::trace::Event;
use sim::{EventId, Kind, Lane, Tone, Trace};

use super::selection::{MergedFaults, message_of};
use crate::canvas::clipped;
use crate::explain::plural;
use crate::run::{ByMessage, MAX_TEXT_BYTES, text_of};

/// A run is huge if it has more events than this, more bytes in all its texts, or an [overlong text](MAX_TEXT_BYTES).
const MAX_EVENTS: usize = 30_000;
const MAX_BYTES: usize = 4_000_000;

/// An excerpt has this many events from the beginning of the run, up to the violation, and after it.
const MAX_FIRST_EVENTS: usize = 1_000;
const MAX_EVENTS_BEFORE: usize = 5_000;
const MAX_EVENTS_AFTER: usize = 300;

/// It has this many of the events that the story needs. Each comes with some before it, which show what caused it.
const MAX_NEEDED_EVENTS: usize = 200;
const MAX_EVENTS_BEFORE_NEEDED: usize = 10;

/// It has this many of the last crashes, restarts and faults of the network.
const MAX_FAULT_EVENTS: usize = 500;

/// Its texts are cut to this many bytes. A row has no room for more.
const MAX_EXCERPT_TEXT_BYTES: usize = 400;

/// Whether a run is too large to be drawn whole.
pub(crate) fn is_huge(trace: &Trace) -> bool {
    let lengths = || trace.events.iter().map(|event| text_of(&event.kind).len());
    trace.events.len() > MAX_EVENTS
        || lengths().any(|bytes| bytes > MAX_TEXT_BYTES)
        || lengths().sum::<usize>() > MAX_BYTES
}

/// The part of a huge run that is drawn.
pub(crate) struct Excerpt {
    /// Its events, among them up to two notices of what is left out.
    pub trace: Trace,
    /// The [faults that share a row](Trace::merged_fault_events), because its trace has no log of faults.
    pub merged_faults: MergedFaults,
    /// The notice of the earlier events that are left out, if any are. From there to the violation, none is.
    pub notice: Option<EventId>,
    /// How many events of the run it lacks.
    pub left_out: usize,
    /// The id of each kept event in the run and in the excerpt, in ascending order.
    ids: Vec<(EventId, EventId)>,
}

impl Excerpt {
    /// The excerpt around `focus`, or else around the end; `None` unless the run is huge. Of the `needed` events, the
    /// most important come first.
    pub fn of(run: &Trace, focus: Option<EventId>, needed: impl Iterator<Item = EventId>) -> Option<Self> {
        if !is_huge(run) {
            return None;
        }
        let end = focus.map_or(run.events.len(), |focus| focus.0 as usize + 1);
        let near = end.saturating_sub(MAX_EVENTS_BEFORE)..run.events.len().min(end + MAX_EVENTS_AFTER);
        let kept = kept_events(run, near.clone(), needed);
        let (earlier, rest) = kept.split_at(kept.partition_point(|index| *index < near.start));
        let (nearest, later) = rest.split_at(near.len());
        let left_out = run.events.len() - kept.len();
        let trace = Trace::new(&run.lanes);
        let mut excerpt = Excerpt { trace, merged_faults: Vec::new(), notice: None, left_out, ids: Vec::new() };
        excerpt.copy_events(run, earlier);
        excerpt.notice = excerpt.add_notice(&run.events[near.start], near.start - earlier.len(), "earlier event");
        excerpt.copy_events(run, nearest);
        excerpt.add_notice(&run.events[near.end - 1], run.events.len() - near.end - later.len(), "later event");
        excerpt.copy_events(run, later);
        excerpt.copy_changes(run);
        excerpt.trace.log_marks.messages.clone_from(&run.log_marks.messages);
        excerpt.copy_merged_faults(run);
        Some(excerpt)
    }

    /// Where an event of the run is in the excerpt, if it is kept.
    pub fn moved(&self, id: EventId) -> Option<EventId> {
        self.ids.binary_search_by_key(&id, |(original, _)| *original).ok().map(|index| self.ids[index].1)
    }

    /// Which event of the run an event of the excerpt is; `None` for a notice.
    pub fn original(&self, id: EventId) -> Option<EventId> {
        self.ids.binary_search_by_key(&id, |(_, moved)| *moved).ok().map(|index| self.ids[index].0)
    }

    /// How many notices follow the violation.
    pub fn later_notices(&self) -> usize {
        self.trace.events.len() - self.ids.len() - usize::from(self.notice.is_some())
    }

    fn push(&mut self, event: Event) -> EventId {
        self.trace.events.push(event);
        EventId(self.trace.events.len() as u32 - 1)
    }

    fn copy_events(&mut self, run: &Trace, indices: &[usize]) {
        for &index in indices {
            let original = EventId(index as u32);
            let moved = self.push(with_short_text(&run.events[index]));
            self.ids.push((original, moved));
            if run.timer_events.contains(&original) {
                self.trace.timer_events.insert(moved);
                self.trace.mark_timer(moved, || run.log_marks.timers.contains(&original));
            }
        }
    }

    fn add_notice(&mut self, beside: &Event, left_out: usize, what: &str) -> Option<EventId> {
        let text = format!("too long to draw: {} left out", plural(left_out as u64, what));
        let kind = Kind::World { text, tone: Tone::Plain };
        (left_out > 0).then(|| self.push(Event { at_us: beside.at_us, lane: Lane::WORLD, kind }))
    }

    fn copy_merged_faults(&mut self, run: &Trace) {
        let moved = |events: Vec<EventId>| events.into_iter().map(|event| self.moved(event)).collect::<Option<_>>();
        let kept = run.merged_fault_events().into_iter().filter_map(|(events, text)| Some((moved(events)?, text)));
        self.merged_faults = kept.collect();
    }

    /// A disk is known only from all its changes. Those after an event that is left out follow no event, like those of
    /// a first boot, and so get no row.
    fn copy_changes(&mut self, run: &Trace) {
        let copy = |change: &Change| {
            let after = change.after.and_then(|after| self.moved(after));
            let what = match change.what {
                Changed::Wrote(_) | Changed::Synced | Changed::Crashed { .. } | Changed::DiskLost => &change.what,
                Changed::Memory(_) if after.is_some() => &change.what,
                _ => return None,
            };
            Some(Change { after, node: change.node, what: what.clone() })
        };
        self.trace.inspection.changes = run.inspection.changes.iter().filter_map(copy).collect();
        self.trace.inspection.nodes = run.inspection.nodes;
    }
}

/// The indices of the events that an excerpt keeps, in ascending order.
fn kept_events(run: &Trace, near: Range<usize>, needed: impl Iterator<Item = EventId>) -> Vec<usize> {
    let mut is_kept = vec![false; run.events.len()];
    is_kept[..MAX_FIRST_EVENTS.min(near.end)].fill(true);
    for event in needed.take(MAX_NEEDED_EVENTS) {
        is_kept[(event.0 as usize).saturating_sub(MAX_EVENTS_BEFORE_NEEDED)..=event.0 as usize].fill(true);
    }
    let is_a_fault = |index: &usize| matches!(run.events[*index].kind, Kind::Life { .. } | Kind::World { .. });
    (0..near.start).rev().filter(is_a_fault).take(MAX_FAULT_EVENTS).for_each(|index| is_kept[index] = true);
    is_kept[near].fill(true);
    complete_messages(run, &mut is_kept);
    with_lane_states(run, &is_kept)
}

/// Keeps the sending and all ends of each message that has a kept event. Otherwise a row could say that a message is
/// lost, although a copy of it arrives.
fn complete_messages(run: &Trace, is_kept: &mut [bool]) {
    let mut kept_messages = ByMessage::default();
    for (event, _) in run.events.iter().zip(&*is_kept).filter(|(_, is_kept)| **is_kept) {
        if let Some(message) = message_of(&event.kind) {
            kept_messages.insert(message, ());
        }
    }
    for (event, is_kept) in run.events.iter().zip(is_kept) {
        if let Some(message) = message_of(&event.kind) {
            *is_kept = kept_messages.contains(message);
        }
    }
}

/// The indices of the kept events, and of those that say whether each lane is up at first and at a kept event.
fn with_lane_states(run: &Trace, is_kept: &[bool]) -> Vec<usize> {
    let mut kept = Vec::new();
    let mut known_lanes = BTreeSet::new();
    let mut unseen_changes = BTreeMap::new();
    for (index, event) in run.events.iter().enumerate() {
        if matches!(event.kind, Kind::Life { .. }) {
            if known_lanes.insert(event.lane) && !is_kept[index] {
                kept.push(index);
            } else {
                unseen_changes.insert(event.lane, index);
            }
        }
        if is_kept[index] {
            kept.push(index);
            kept.extend(std::iter::from_fn(|| Some(unseen_changes.pop_first()?.1)));
        }
    }
    kept.sort_unstable();
    kept.dedup();
    kept
}

fn with_short_text(event: &Event) -> Event {
    let text = clipped(text_of(&event.kind), MAX_EXCERPT_TEXT_BYTES).into_owned();
    let kind = match event.kind {
        Kind::Send { message, to, .. } => Kind::Send { message, to, label: text },
        Kind::Receive { message } => Kind::Receive { message },
        Kind::Lost { message, .. } => Kind::Lost { message, why: text },
        Kind::Note { tone, .. } => Kind::Note { text, tone },
        Kind::Life { state, .. } => Kind::Life { state, text },
        Kind::World { tone, .. } => Kind::World { text, tone },
    };
    Event { at_us: event.at_us, lane: event.lane, kind }
}
