//! Adds remarks to a diagram that say what nodes wrote to their disks, synced, and found there after a restart.
//!
//! Writes are not events of the trace. Checks refer to events by number, so the numbers must be the same whether or not
//! a run is recorded in detail. The remarks are therefore inserted into a copy of the trace, and only if a node
//! crashes. A diagram of limited height gets only the last writes before the last crashes, and those just before the
//! focus.

use std::collections::{BTreeMap, BTreeSet};

use sim::disk::{Image, REPLACED, Write};
use sim::inspect::{Change, Changed};
use sim::trace::Event;
use sim::{EventId, Kind, Lane, Life, NodeId, Tone, Trace};

use super::lost_disks;
use super::selection::message_of;
use super::values::abbreviate;
use super::view::View;
use crate::canvas::truncate;
use crate::disks::{self, DiskTracker};
use crate::explain::plural;

/// How many of the last crashes are explained, and by how many remarks each, besides the last write that it lost.
const MAX_CRASHES: usize = 3;
const BEFORE_A_CRASH: usize = 2;
/// Writes within this many events before the focus are shown.
const BEFORE_THE_FOCUS: u32 = 6;
/// How many things a remark names, and in how many characters each; a single thing may have more.
const MAX_NAMED: usize = 3;
const MAX_CHARS_EACH: usize = 60;
const MAX_CHARS_ALONE: usize = 100;

/// A description of a node's writes and syncs between two events.
struct Remark {
    after: EventId,
    node: NodeId,
    text: String,
    /// Whether a crash loses any of these writes.
    is_lost: bool,
}

struct Crash {
    event: EventId,
    /// The indices of the remarks that explain the crash.
    remarks: Vec<usize>,
    /// The contents of the disk after the crash.
    disk_contents: String,
}

/// A disk, and the indices of the remarks on it.
#[derive(Default)]
struct Node {
    disk: DiskTracker,
    /// The remarks since the last crash.
    remarks: Vec<usize>,
    /// For each write that is not synced, the index of its remark, if it has one.
    unsynced: Vec<Option<usize>>,
}

/// A copy of a trace with remarks on disks.
pub(super) struct Annotated {
    pub trace: Trace,
    pub view: View,
    /// The events of the copy that [explain a lost disk](lost_disks), and the remarks after them.
    pub of_lost_disks: Vec<EventId>,
    /// For each remark, the index of the original event that it precedes, in ascending order.
    insertion_points: Vec<usize>,
}

impl Annotated {
    /// Where an event of the original trace is in the copy.
    pub fn moved(&self, id: EventId) -> EventId {
        moved(&self.insertion_points, id)
    }

    /// Which event of the original trace an event of the copy is; `None` for a remark.
    pub fn original(&self, id: EventId) -> Option<EventId> {
        let positions = self.insertion_points.iter().enumerate().map(|(earlier, position)| (position + earlier) as u32);
        let remarks: Vec<u32> = positions.take_while(|position| *position <= id.0).collect();
        (remarks.last() != Some(&id.0)).then(|| EventId(id.0 - remarks.len() as u32))
    }
}

fn moved(insertion_points: &[usize], id: EventId) -> EventId {
    EventId(id.0 + insertion_points.partition_point(|before| *before <= id.0 as usize) as u32)
}

/// The trace with remarks on disks, and the view of it; `None` where disks don't matter.
pub(super) fn with_disk_remarks(trace: &Trace, view: &View) -> Option<Annotated> {
    let changes =
        || trace.inspection.changes.iter().filter(|change| view.focus.is_none() || change.after <= view.focus);
    let crashes = changes().any(|change| matches!(change.what, Changed::Crashed { .. }));
    if !crashes || !trace.inspection.changes.iter().any(|change| matches!(change.what, Changed::Wrote(_))) {
        return None;
    }
    // Putting a write into words takes long, and most remarks are not shown. So they are chosen first.
    let (remarks, mut crashes) = collect_remarks(changes(), &BTreeSet::new());
    let explaining = view.focus.map(|focus| lost_disks::explaining_events(trace, focus)).unwrap_or_default();
    let mut chosen: BTreeSet<usize> = (0..remarks.len()).collect();
    if view.max_rows != usize::MAX {
        let end = view.focus.map_or(trace.events.len() as u32, |focus| focus.0);
        crashes.drain(..crashes.len().saturating_sub(MAX_CRASHES));
        chosen.retain(|index| {
            remarks[*index].after.0 + BEFORE_THE_FOCUS >= end || explaining.contains(&remarks[*index].after)
        });
        chosen.extend(crashes.iter().flat_map(|crash| &crash.remarks));
    }
    let (remarks, _) = collect_remarks(changes(), &chosen);
    Some(insert_remarks(trace, view, chosen.into_iter().map(|index| &remarks[index]), &crashes, &explaining))
}

/// All remarks and crashes. Only the remarks with the `chosen` indices have their text.
fn collect_remarks<'a>(
    changes: impl Iterator<Item = &'a Change>,
    chosen: &BTreeSet<usize>,
) -> (Vec<Remark>, Vec<Crash>) {
    let is_of_a_disk = |change: &&Change| {
        matches!(change.what, Changed::Wrote(_) | Changed::Synced | Changed::Crashed { .. } | Changed::DiskLost)
    };
    let changes: Vec<&Change> = changes.filter(is_of_a_disk).collect();
    let mut remarks = Vec::<Remark>::new();
    let mut crashes = Vec::<Crash>::new();
    let mut nodes: BTreeMap<NodeId, Node> = BTreeMap::new();
    for batch in changes.chunk_by(|one, other| (one.node, one.after) == (other.node, other.after)) {
        let node = nodes.entry(batch[0].node).or_default();
        let position = remarks.len();
        let is_chosen = batch[0].after.is_some() && chosen.contains(&position);
        let mut operations = Vec::new();
        for change in batch {
            let words = match &change.what {
                Changed::Wrote(write) if is_chosen && (operations.len() < MAX_NAMED || write.name() == REPLACED) => {
                    describe_change(write, &node.disk)
                }
                _ => String::new(),
            };
            node.disk.apply(&change.what);
            match (&change.what, change.after) {
                // A first boot is not shown in a diagram, nor is what an excerpt leaves out.
                (Changed::Wrote(_), None) => node.unsynced.push(None),
                (_, None) => node.unsynced.clear(),
                (Changed::Crashed { lost, .. }, Some(event)) => crashes.push(node.crash(event, *lost, &mut remarks)),
                (Changed::DiskLost, _) => {
                    let crash = crashes.last_mut().expect("a disk is lost in a crash");
                    crash.disk_contents = describe_contents(node.disk.disk.durable());
                    crash.remarks.iter().for_each(|index| remarks[*index].is_lost = true);
                }
                (Changed::Wrote(write), _) => {
                    node.unsynced.push(Some(position));
                    operations.push(Some((write.name(), words)));
                }
                _ => operations.extend(std::mem::take(&mut node.unsynced).iter().any(Option::is_some).then_some(None)),
            }
        }
        if let (Some(after), false) = (batch[0].after, operations.is_empty()) {
            node.remarks.push(position);
            let text = if is_chosen { describe_writes(&operations) } else { String::new() };
            remarks.push(Remark { after, node: batch[0].node, text, is_lost: false });
        }
    }
    (remarks, crashes)
}

impl Node {
    fn crash(&mut self, event: EventId, lost: usize, remarks: &mut [Remark]) -> Crash {
        let lost = Vec::from_iter(self.unsynced.drain(self.unsynced.len().saturating_sub(lost)..).flatten());
        lost.iter().for_each(|index| remarks[*index].is_lost = true);
        let remarks = self.remarks.iter().rev().take(BEFORE_A_CRASH).chain(lost.last()).copied().collect();
        self.remarks.clear();
        self.unsynced.clear();
        Crash { event, remarks, disk_contents: describe_contents(self.disk.disk.durable()) }
    }
}

/// Describes the change that a write makes on this disk.
fn describe_change(write: &Write, disk: &DiskTracker) -> String {
    match write {
        Write::Put { name, bytes } => {
            format!("writes {name} = {}", abbreviate(disks::value_text(bytes), disk.value(name)))
        }
        Write::Append { log, bytes } => format!("appends to {log}: {}", abbreviate(disks::value_text(bytes), None)),
        Write::Keep { log, from: 0, to } if disk.record_count(log) <= *to => {
            format!("truncates {log}, which drops nothing")
        }
        _ => disks::describe_write(write),
    }
}

/// Describes writes (each with the name of its target and its text) and syncs (each a `None`): "writes term = 3;
/// syncs".
fn describe_writes(operations: &[Option<(&str, String)>]) -> String {
    let unsynced = operations.iter().rev().take_while(|write| write.is_some()).count();
    let writes = operations.iter().flatten().count();
    if operations.len() <= MAX_NAMED {
        let one = |write: &Option<(&str, String)>| {
            write.as_ref().map_or_else(|| "syncs".to_owned(), |(_, words)| truncate(words, width_for_each(writes)))
        };
        return operations.iter().map(one).collect::<Vec<_>>().join("; ")
            + if unsynced > 0 { "; no sync yet" } else { "" };
    }
    let (marks, data): (Vec<_>, Vec<_>) = operations.iter().flatten().partition(|(name, _)| *name == REPLACED);
    let names: BTreeSet<&str> = data.iter().map(|(name, _)| *name).collect();
    let names = join_first(names.into_iter().map(str::to_owned));
    let mark = marks.first().map(|(_, words)| format!(", and {words}")).unwrap_or_default();
    let end = match unsynced {
        0 => "syncs".to_owned(),
        _ if unsynced == writes => "no sync yet".to_owned(),
        _ => format!("no sync yet for the last {unsynced}"),
    };
    format!("makes {} to {names}{mark}; {end}", plural(data.len() as u64, "write"))
}

/// "on its disk: term = 3, 2 records in log".
fn describe_contents(image: &Image) -> String {
    let values = image.named_values().filter(|(name, _)| *name != REPLACED);
    let values = values.map(|(name, bytes)| format!("{name} = {}", abbreviate(disks::value_text(bytes), None)));
    let logs = image.log_names().map(|log| {
        let torn = image.records(log).iter().filter(|record| record.is_none()).count();
        let torn = if torn > 0 { format!(" ({torn} torn)") } else { String::new() };
        format!("{}{torn} in {log}", plural(image.records(log).len() as u64, "record"))
    });
    let contents = join_first(values.chain(logs));
    let disk = if image.is_replaced() { "replaced disk" } else { "disk" };
    format!("on its {disk}: {}", if contents.is_empty() { "nothing" } else { &contents })
}

fn join_first(things: impl Iterator<Item = String>) -> String {
    let things: Vec<String> = things.take(MAX_NAMED + 1).collect();
    let named = things.iter().take(MAX_NAMED).map(|thing| truncate(thing, width_for_each(things.len())));
    named.chain((things.len() > MAX_NAMED).then(|| "…".to_owned())).collect::<Vec<_>>().join(", ")
}

/// How many characters each of this many things may take.
fn width_for_each(things: usize) -> usize {
    if things == 1 { MAX_CHARS_ALONE } else { MAX_CHARS_EACH }
}

fn insert_remarks<'a>(
    trace: &Trace,
    view: &View,
    remarks: impl Iterator<Item = &'a Remark>,
    crashes: &[Crash],
    explaining: &[EventId],
) -> Annotated {
    let mut events = trace.events.clone();
    for Crash { event, disk_contents, .. } in crashes {
        let lane = events[event.0 as usize].lane;
        let boot =
            events[event.0 as usize..].iter_mut().filter(|event| event.lane == lane).find_map(|event| match &mut event
                .kind
            {
                Kind::Life { state: Life::Up, text } => Some(text),
                _ => None,
            });
        boot.into_iter().for_each(|text| *text += &format!(", finds {disk_contents}"));
    }
    let mut notes: Vec<(usize, Event)> = remarks.map(|remark| remark_event(trace, remark)).collect();
    notes.sort_by_key(|(before, _)| *before);
    let insertion_points: Vec<usize> = notes.iter().map(|(before, _)| *before).collect();
    let moved = |id: &EventId| moved(&insertion_points, *id);
    let view = View {
        focus: view.focus.as_ref().map(moved),
        because: view.because.iter().map(moved).collect(),
        ..view.clone()
    };
    let mut copy = Trace::new(&trace.lanes);
    copy.timer_events = trace.timer_events.iter().map(moved).collect();
    let mut notes = notes.into_iter().peekable();
    for (index, event) in events.into_iter().enumerate() {
        copy.events.push(event);
        while let Some((_, note)) = notes.next_if(|(before, _)| *before == index + 1) {
            copy.events.push(note);
        }
    }
    let with_remark = explaining.iter().filter(|event| insertion_points.contains(&(event.0 as usize + 1)));
    let their_remarks = with_remark.map(|event| EventId(moved(event).0 + 1)).filter(|it| Some(*it) < view.focus);
    let of_lost_disks = explaining.iter().map(moved).chain(their_remarks).collect();
    Annotated { trace: copy, view, of_lost_disks, insertion_points }
}

/// A remark as an event, and the index of the event that it precedes. A message that ends at once keeps its one row.
fn remark_event(trace: &Trace, remark: &Remark) -> (usize, Event) {
    let after = remark.after.0 as usize;
    let Event { at_us, kind, .. } = &trace.events[after];
    let ends_it = |next: &Event| {
        matches!(kind, Kind::Send { .. }) && next.at_us == *at_us && message_of(&next.kind) == message_of(kind)
    };
    let tone = if remark.is_lost { Tone::Fault } else { Tone::Plain };
    let note =
        Event { at_us: *at_us, lane: Lane::from(remark.node), kind: Kind::Note { text: remark.text.clone(), tone } };
    (after + 1 + usize::from(trace.events.get(after + 1).is_some_and(ends_it)), note)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagram::diagram;
    use crate::specimens::voting;

    #[test]
    fn after_a_crash_a_diagram_says_what_was_written_synced_and_found() {
        let trace = voting();
        let drawn = diagram(&trace, &View { width: 200, ..View::of(EventId(trace.len() - 1)) }).to_plain();
        let words = drawn.replace('│', " ").split_whitespace().collect::<Vec<_>>().join(" ");
        let mut rest = words.as_str();
        for said in [
            "writes vote = 1; no sync yet",
            "in flight: 1",
            "syncs",
            "writes vote = 2; no sync yet",
            "in flight: 2",
            "crashes",
            "finds on its disk: vote = 1, 2 records (1 torn) in votes ◀",
        ] {
            rest = rest.split_once(said).unwrap_or_else(|| panic!("`{said}` comes next in\n{drawn}")).1;
        }
    }

    #[test]
    fn timers_move_with_their_events_when_remarks_are_inserted() {
        let mut trace = voting();
        let timer = trace.timer_fired(1_000_000, Lane(0), "Retry");
        let Annotated { trace: copy, view, .. } =
            with_disk_remarks(&trace, &View::of(timer)).expect("a node has crashed");
        assert!(view.focus > Some(timer));
        assert_eq!(copy.timer_events.last().copied(), view.focus);
    }

    /// The remarks on these writes, each made after an event of its own.
    fn remarks(writes: impl IntoIterator<Item = Write>) -> Vec<String> {
        let change =
            |(event, write)| Change { after: Some(EventId(event)), node: NodeId::new(0), what: Changed::Wrote(write) };
        let changes: Vec<Change> = (0..).zip(writes).map(change).collect();
        let (remarks, _) = collect_remarks(changes.iter(), &(0..changes.len()).collect());
        remarks.into_iter().map(|remark| remark.text.replace("; no sync yet", "")).collect()
    }

    #[test]
    fn a_write_of_a_long_value_says_what_it_changes() {
        let ballot = "Ballot { round: 1, node: n2 }";
        let put = |accepted: &str| Write::Put {
            name: "acceptor".to_owned(),
            bytes: format!("Acceptor {{ promised: Some({ballot}), accepted: {accepted} }}").into_bytes(),
        };
        assert_eq!(
            remarks([put("None"), put("None"), put(&format!("Some(({ballot}, 8))"))]),
            [
                "writes acceptor = Acceptor { promised: Some(Ballot(1, n2)), accepted: None }",
                "writes acceptor = the same again",
                "writes acceptor = { accepted: Some((Ballot(1, n2), 8)), .. }",
            ]
        );
    }

    #[test]
    fn a_log_that_is_truncated_says_whether_anything_goes() {
        let keep = |to| Write::Keep { log: "log".to_owned(), from: 0, to };
        let append = || Write::Append { log: "log".to_owned(), bytes: b"7".to_vec() };
        let said = remarks([keep(0), append(), append(), keep(1), keep(0)]);
        assert_eq!(said[0], "truncates log, which drops nothing");
        assert_eq!(said[3..], ["truncates log to 1 record", "empties log"]);
    }

    #[test]
    fn the_end_of_a_recovery_is_named_also_among_many_writes() {
        let mark = Write::Remove { name: REPLACED.to_owned() };
        let mark = Some((REPLACED, disks::describe_write(&mark)));
        let put = |name| Some((name, String::new()));
        assert_eq!(describe_writes(&[mark.clone(), None]), "marks its disk as recovered; syncs");
        assert_eq!(
            describe_writes(&[put("copy"), put("life"), mark, None]),
            "makes 2 writes to copy, life, and marks its disk as recovered; syncs"
        );
    }

    #[test]
    fn before_any_crash_a_diagram_says_nothing_of_disks() {
        assert!(with_disk_remarks(&voting(), &View::of(EventId(4))).is_none());
    }
}
