//! Collects the state of one node at every event of a run, for the page of a failure and for `play`.
//!
//! Each aspect of the state (memory, disk, timers and so on) is a [`Track`]: a text whose value depends on the event
//! number, stored as a list of edits. A node's *lane* is its index in the trace. Its memory is recorded only if the run
//! was *inspected*.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::Serialize;
use sim::inspect::{Change, Changed, MAX_TEXT_BYTES, Memory, Picture};
use sim::running::HandlerKind;
use sim::{EventId, Kind, Lane, Life, Trace};

use super::fields::Fields;
use super::track::{Track, line};
use crate::disks::{self, DiskTracker};
use crate::explain::{plural, thousands, type_name};
use crate::run::numbered;
use crate::timers::{Timers, apply_to_timers};

/// How many bytes the lists of a node's disk may have at all its changes together, and those of its timers. Each is
/// written anew at every change. A list that takes more than its share is left out, and a line says so.
const MAX_LISTED_BYTES: usize = 12_000_000;

/// No share is larger than this, so that a page has room for all nodes.
const MAX_BYTES_PER_LIST: usize = 150_000;

/// A line counts as at least this many bytes, because short ones take time too.
const MIN_LINE_BYTES: usize = 30;

/// The tracks of a node. A list has a line for each item, and tabs between the fields of one.
#[derive(Default, Serialize)]
pub(super) struct NodeTracks {
    /// `up`, `down` or `paused`.
    life: Track,
    /// The node's state, in its [form](StateForm).
    memory: Track,
    /// The drawing of the node, such as its role and its log, as the JSON of a list of `report::picture::Part`s.
    picture: Track,
    /// Why the state is missing or incomplete.
    remark: Track,
    /// For each item on the disk: its kind (`value`, `record` or `torn` where it is synced; `unsynced` or `lost` for a
    /// write), its name, and its text.
    disk: Track,
    /// For each timer: its id, when it is due in microseconds, and its text.
    timers: Track,
}

/// How a track has the state of a node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StateForm {
    /// As its `Debug` text.
    Text,
    /// As a list of [`Fields`].
    Fields,
}

/// The range of event numbers that a page includes. All earlier changes are attributed to event `first - 1`.
#[derive(Clone, Copy)]
pub(super) struct Window {
    pub first: i64,
    pub until: i64,
}

impl Window {
    /// The event at which a page learns of a change.
    pub fn event_of(self, change: &Change) -> i64 {
        self.event_after(change.after)
    }

    fn event_after(self, after: Option<EventId>) -> i64 {
        after.map_or(-1, |after| i64::from(after.0)).max(self.first - 1)
    }
}

impl NodeTracks {
    pub fn of(trace: &Trace, lane: Lane, is_down_at_first: bool, window: Window, form: StateForm) -> Self {
        let mut fields = Fields::new(trace.inspection.nodes);
        let mut tracks = NodeTracks::default();
        tracks.record_statuses(trace, lane, is_down_at_first, window);
        tracks.pictures(trace, lane, window);
        if !trace.is_inspected() {
            tracks.remark.set(window.first - 1, "Not recorded in this run.");
        }
        let is_own =
            |change: &&Change| change.node.index() == usize::from(lane.0) && window.event_of(change) < window.until;
        let changes: Vec<&Change> = trace.inspection.changes.iter().filter(is_own).collect();
        let failed_boot = failed_boot(trace, lane);
        let mut disk = DiskTracker::default();
        let mut timers = BTreeMap::new();
        let by_event: Vec<_> = changes.chunk_by(|one, other| window.event_of(one) == window.event_of(other)).collect();
        let max_disk_bytes = share_of_bytes(&by_event, |it| matches!(it, Changed::Wrote(_) | Changed::Synced));
        let max_timer_bytes =
            share_of_bytes(&by_event, |it| matches!(it, Changed::TimerSet { .. } | Changed::TimerEnded(_)));
        for changes_at_event in by_event {
            let event = window.event_of(changes_at_event[0]);
            let mut memory = None;
            let mut disk_changed = false;
            let mut timers_changed = false;
            for change in changes_at_event {
                disk_changed |= disk.apply(&change.what);
                timers_changed |= apply_to_timers(&mut timers, &change.what);
                match &change.what {
                    Changed::Memory(now) => memory = Some(memory_and_remark(now)),
                    Changed::Crashed { .. } if trace.is_inspected() => memory = Some(("", String::new())),
                    Changed::Stepped if failed_boot.is_some_and(|last| std::ptr::eq(last, *change)) => {
                        memory = Some(("", "None: boot has panicked.".to_owned()));
                    }
                    _ => {}
                }
            }
            if let Some((memory, remark)) = memory {
                match form {
                    StateForm::Text => tracks.memory.set(event, memory),
                    StateForm::Fields => tracks.memory.set(event, &fields.lines(memory)),
                }
                tracks.remark.set(event, &remark);
            }
            if disk_changed {
                tracks.disk.set(event, &disk_lines(&disk, max_disk_bytes));
            }
            if timers_changed {
                tracks.timers.set(event, &timer_lines(&timers, max_timer_bytes));
            }
        }
        tracks
    }

    fn pictures(&mut self, trace: &Trace, lane: Lane, window: Window) {
        let own = trace.inspection.pictures.iter().filter(|picture| picture.node.index() == usize::from(lane.0));
        let by_event: BTreeMap<i64, &Picture> =
            own.map(|picture| (window.event_after(picture.after), picture)).collect();
        for (event, picture) in by_event.range(..window.until) {
            self.picture.set(*event, &serde_json::to_string(&picture.parts).expect("it has only string keys"));
        }
        // The picture from before the crash would otherwise come back with the restart.
        let failed_at = failed_boot(trace, lane).map(|change| window.event_of(change));
        failed_at.filter(|event| *event < window.until).into_iter().for_each(|event| self.picture.set(event, ""));
    }

    fn record_statuses(&mut self, trace: &Trace, lane: Lane, is_down_at_first: bool, window: Window) {
        let mut statuses = BTreeMap::from([(window.first - 1, if is_down_at_first { Life::Down } else { Life::Up })]);
        for (id, event) in numbered(trace).take(window.until as usize).filter(|(_, event)| event.lane == lane) {
            if let Kind::Life { state, .. } = event.kind {
                statuses.insert(i64::from(id.0).max(window.first - 1), state);
            }
        }
        for (event, status) in statuses {
            let word = match status {
                Life::Up => "up",
                Life::Down => "down",
                Life::Paused => "paused",
            };
            self.life.set(event, word);
        }
    }
}

/// How long a list may be that is written at each event with such a change.
fn share_of_bytes(by_event: &[&[&Change]], is_of_the_list: fn(&Changed) -> bool) -> usize {
    let events = by_event.iter().filter(|changes| changes.iter().any(|change| is_of_the_list(&change.what))).count();
    (MAX_LISTED_BYTES / events.max(1)).min(MAX_BYTES_PER_LIST)
}

/// The step in which the `boot` of this node has panicked, if it has.
fn failed_boot(trace: &Trace, lane: Lane) -> Option<&Change> {
    trace.inspection.panicked.filter(|it| Lane::from(it.node) == lane && it.kind == HandlerKind::Boot)?;
    trace.inspection.changes.iter().rfind(|change| change.what == Changed::Stepped)
}

fn memory_and_remark(memory: &Memory) -> (&str, String) {
    match memory {
        Memory::Whole(text) => (text, String::new()),
        Memory::Cut(text) => (text, format!("Only the first {} bytes are shown.", thousands(MAX_TEXT_BYTES as u64))),
        Memory::NoDebug(path) => ("", format!("To see it here, add Debug to the #[derive(…)] of {}.", type_name(path))),
        Memory::Failed => ("", "Its Debug panics or fails here.".to_owned()),
        Memory::Given => ("", "This node runs the course's code, not yours.".to_owned()),
        Memory::Unrecorded => ("", "Not recorded at its last step: the run is too long for all of them.".to_owned()),
    }
}

fn timer_lines(timers: &Timers, max_bytes: usize) -> String {
    let all =
        timers.iter().map(|(id, (due_us, words))| [id.to_string().into(), due_us.to_string().into(), (*words).into()]);
    lines_within(all, timers.len(), max_bytes).unwrap_or_else(|| {
        let (id, (due_us, words)) = timers.last_key_value().expect("no timers take no room");
        let words = format!("{}, too many to list; the newest is {words}", plural(timers.len() as u64, "timer"));
        let mut out = String::new();
        line(&mut out, [&id.to_string(), &due_us.to_string(), &words]);
        out
    })
}

fn disk_lines(DiskTracker { disk, lost, .. }: &DiskTracker, max_bytes: usize) -> String {
    let durable = disk.durable();
    let values = durable.named_values().map(|(name, bytes)| ["value", name, disks::value_text(bytes)]);
    let records = durable.log_names().flat_map(|log| {
        let fields = move |bytes| ["record", log, disks::value_text(bytes)];
        durable.records(log).iter().map(move |record| record.as_deref().map_or(["torn", log, ""], fields))
    });
    let writes = [("unsynced", disk.unsynced_writes()), ("lost", lost)].into_iter().flat_map(|(what, writes)| {
        writes.iter().map(move |write| [what.into(), write.name().into(), disks::describe_write(write).into()])
    });
    let all = values.chain(records).map(|[what, name, text]| [what.into(), name.into(), text.into()]).chain(writes);
    let logs = durable.log_names().take(max_bytes / MIN_LINE_BYTES);
    let min_lines = logs.map(|log| durable.records(log).len()).sum::<usize>() + disk.unsynced() + lost.len();
    lines_within(all, min_lines, max_bytes).unwrap_or_else(|| "value\t…\ttoo much to list, synced or not\n".to_owned())
}

/// A line for each of at least `min_lines` items; `None` if they take more than `max_bytes`.
fn lines_within<'a>(
    items: impl Iterator<Item = [Cow<'a, str>; 3]>,
    min_lines: usize,
    max_bytes: usize,
) -> Option<String> {
    if min_lines > max_bytes / MIN_LINE_BYTES {
        return None;
    }
    let mut out = String::new();
    for (earlier, [first, second, third]) in items.enumerate() {
        line(&mut out, [&first, &second, &third]);
        if out.len().max(earlier * MIN_LINE_BYTES) > max_bytes {
            return None;
        }
    }
    Some(out)
}
