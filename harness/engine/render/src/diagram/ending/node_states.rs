//! Lists the state of each node at a missed deadline, in a few lines: the fields of its `Debug` text, its
//! timers, and the last step that has changed it.
//!
//! Here the focus is the event at which the deadline was missed. A run that is *inspected* records every change of a
//! node's memory and disk.
//!
//! A field that has not changed since the first boot is most often the configuration, so it is left out. Of a state without
//! `Debug`, only the values on the disk are known.

use std::collections::BTreeSet;

use report::debug_text::{DebugStruct, name_and_value};
use report::{Style, Text};
use sim::inspect::{Change, Changed, Memory};
use sim::{EventId, Lane, Trace};

use super::handled;
use super::last_change::{self, LastChange, MAX_CHANGES};
use crate::canvas::{truncate, wrap};
use crate::diagram::layout::text_width;
use crate::diagram::values::{compact, without_inner_names};
use crate::disks::{self, DiskTracker};
use crate::explain::{list_in_words, thousands, type_name};
use crate::timers::{Timers, apply_to_timers};

/// How many lines the node of the focus has, and each other one.
const LINES_OF_THE_FIRST: usize = 3;
const LINES: usize = 2;

/// How many lines the timers and the last change of a node have.
const LINES_OF_DETAILS: usize = 3;

/// More timers than this are only counted.
const MAX_TIMERS: usize = 3;

/// No field is cut to fewer characters than this.
const MIN_FIELD_COLUMNS: usize = 24;

/// The lines of a node have no room for more fields than this.
const MAX_FIELDS: usize = 200;

/// What is known of some nodes, which differ in times only.
struct Group<'a> {
    names: Vec<&'a str>,
    fields: Vec<String>,
    /// The name of each timer that runs, and for each node in how many microseconds it fires. `None` if they are down.
    timers: Option<Vec<(String, Vec<u64>)>>,
    /// The last change, and its time at each node.
    last_change: Option<(LastChange, Vec<u64>)>,
}

impl<'a> Group<'a> {
    fn is_like(&self, other: &Self) -> bool {
        let timers = |it: &'_ Self| it.timers.as_ref().map(|all| Vec::from_iter(all.iter().map(|it| it.0.clone())));
        let change = |it: &'_ Self| it.last_change.as_ref().map(|(change, _)| change.clone());
        self.fields == other.fields && timers(self) == timers(other) && change(self) == change(other)
    }

    fn add(&mut self, other: Group<'a>) {
        self.names.extend(other.names);
        let timers = self.timers.iter_mut().flatten().zip(other.timers.into_iter().flatten());
        timers.for_each(|((_, times_us), (_, more))| times_us.extend(more));
        self.last_change.iter_mut().zip(other.last_change).for_each(|((_, times_us), (_, more))| times_us.extend(more));
    }

    /// The clause about the timers, and that about the last change.
    fn details(&self) -> Option<String> {
        let all = self.timers.as_ref()?;
        let timer = |(name, times_us): &(String, Vec<u64>)| format!("{name} in {} ms", range_ms(times_us));
        let timers = match all.len() {
            0 => "no timer runs".to_owned(),
            1 => format!("timer {}", timer(&all[0])),
            2..=MAX_TIMERS => format!("timers {}", list_in_words(&Vec::from_iter(all.iter().map(timer)))),
            count => format!("{count} timers, the next {}", timer(&all[0])),
        };
        let Some((LastChange { apart_from, step }, times_us)) = &self.last_change else { return Some(timers) };
        Some(format!("{timers}; {apart_from}last changed at {} ms {step}", range_ms(times_us)))
    }
}

/// The state of each node at `focus`, with its timers and the last step that has changed it, in `width` columns. The
/// node of the focus comes first, and nodes that hold the same share their lines. The text is empty unless the run was
/// [inspected](sim::inspect).
pub fn node_states(trace: &Trace, focus: EventId, width: usize) -> Text {
    let mut text = Text::default();
    let Some(end) = trace.events.get(focus.0 as usize).filter(|_| trace.is_inspected()) else { return text };
    let handlers = handled::before(trace, EventId(focus.0 + 1));
    let mut nodes: Vec<Lane> = (0..trace.inspection.nodes as u16).map(Lane).collect();
    nodes.sort_by_key(|node| *node != end.lane);
    let mut groups: Vec<Group> = Vec::new();
    let mut without_debug = BTreeSet::new();
    for node in nodes {
        let own = |it: &&Change| Lane::from(it.node) == node && it.after <= Some(focus);
        let changes: Vec<&Changed> = trace.inspection.changes.iter().filter(own).map(|it| &it.what).collect();
        // The course's own nodes have no state to show.
        let is_the_learners = |it: &&Changed| matches!(it, Changed::Memory(memory) if !matches!(memory, Memory::Given | Memory::Unrecorded));
        if !changes.iter().any(is_the_learners) {
            continue;
        }
        let states = first_and_last_state(&changes);
        let fields = match states {
            Some((first, Memory::Whole(now) | Memory::Cut(now))) => {
                changed_fields(first, &recent_states(&changes), now)
            }
            Some((_, Memory::NoDebug(path))) => {
                without_debug.insert(type_name(path));
                disk_values(&changes)
            }
            Some(_) => Vec::new(),
            None => vec!["down".to_owned()],
        };
        let last_change = states.and_then(|_| last_change::of(trace, &handlers, node, end.at_us));
        let group = Group {
            names: vec![handled::name(trace, node)],
            fields,
            timers: states.map(|_| running_timers(&changes, end.at_us)),
            last_change: last_change.map(|(change, at_us)| (change, vec![at_us])),
        };
        match groups.iter_mut().find(|other| other.is_like(&group)) {
            Some(alike) => alike.add(group),
            None => groups.push(group),
        }
    }
    for (nth, group) in groups.into_iter().enumerate() {
        let names = format!("{}: ", group.names.join(", "));
        let lines = if nth == 0 { LINES_OF_THE_FIRST } else { LINES };
        let room = width.saturating_sub(2);
        // Breaking at spaces wastes a part of each line.
        let fields = join_within(&group.fields, (lines * room * 9 / 10).saturating_sub(text_width(&names)));
        let details = group.details().unwrap_or_default().replace(char::is_control, " ");
        let paragraphs = if fields.is_empty() { [names + &details, fields] } else { [names + &fields, details] };
        let wrapped =
            paragraphs.iter().zip([lines, LINES_OF_DETAILS]).flat_map(|(words, most)| wrap(words, room, most));
        for (index, line) in wrapped.enumerate() {
            text.line().push(Style::Plain, if index == 0 { line } else { format!("  {line}") });
        }
    }
    if !without_debug.is_empty() {
        let types = list_in_words(&Vec::from_iter(without_debug));
        text.line().push(Style::Dim, truncate(&format!("(#[derive(Debug)] shows the memory of {types})"), width));
    }
    text
}

/// The timers that run after these changes, the next one first, each with the time that it has left.
fn running_timers(changes: &[&Changed], now_us: u64) -> Vec<(String, Vec<u64>)> {
    let mut running = Timers::new();
    for change in changes {
        apply_to_timers(&mut running, change);
    }
    let by_time: BTreeSet<_> = running.into_values().collect();
    by_time.into_iter().map(|(due_us, words)| (handled::label(words), vec![due_us.saturating_sub(now_us)])).collect()
}

/// `12`, or `12 to 40`.
fn range_ms(times_us: &[u64]) -> String {
    let [least, most] = [times_us.iter().min(), times_us.iter().max()].map(|it| thousands(it.unwrap_or(&0) / 1_000));
    if least == most { least } else { format!("{least} to {most}") }
}

/// The first and the last state of a node; `None` if it is down.
fn first_and_last_state<'a>(changes: &[&'a Changed]) -> Option<(&'a Memory, &'a Memory)> {
    let mut states = changes.iter().filter_map(|change| match change {
        Changed::Memory(memory) => Some(Some(memory)),
        Changed::Crashed { .. } => Some(None),
        _ => None,
    });
    let first = states.next()?;
    first.zip(states.next_back().unwrap_or(first))
}

/// The last states of a node. A field such as its role may have changed in them, and be back at its first value.
fn recent_states<'a>(changes: &[&'a Changed]) -> Vec<&'a str> {
    let state =
        |change: &&'a Changed| if let Changed::Memory(Memory::Whole(text)) = change { Some(&**text) } else { None };
    changes.iter().rev().filter_map(state).take(MAX_CHANGES).collect()
}

fn changed_fields(first: &Memory, recent: &[&str], now: &str) -> Vec<String> {
    let Some(state) = DebugStruct::parse(now) else { return vec![compact(now)] };
    let before = if let Memory::Whole(text) = first { DebugStruct::parse(text) } else { None };
    if before.as_ref().is_some_and(|before| before.name != state.name) {
        return vec![without_inner_names(now)];
    }
    let changed = differing_fields(&state, before, recent);
    if changed.is_empty() { vec!["the same as at its first boot".to_owned()] } else { changed }
}

/// The fields that differ from those `before`, or from those of a `recent` state. A field with a long struct gives way
/// to the fields of that.
fn differing_fields(state: &DebugStruct, before: Option<DebugStruct>, recent: &[&str]) -> Vec<String> {
    let recent: Vec<DebugStruct> = recent.iter().filter_map(|text| DebugStruct::parse(text)).collect();
    let describe =
        |field: &&str| match name_and_value(field).and_then(|(name, value)| Some((name, DebugStruct::parse(value)?))) {
            Some((name, inner)) if text_width(&compact(field)) > 2 * MIN_FIELD_COLUMNS => {
                let mut earlier_fields = before.iter().flat_map(|it| &it.fields).filter_map(|it| name_and_value(it));
                let earlier = earlier_fields.find(|(earlier_name, _)| *earlier_name == name).map(|(_, value)| value);
                let is_the_same_kind = |earlier: &DebugStruct| earlier.name == inner.name;
                let earlier = earlier.and_then(DebugStruct::parse).filter(is_the_same_kind);
                let kind =
                    earlier.is_none().then(|| format!("{name}: {}", inner.name.rsplit('(').next().unwrap_or_default()));
                let fields = recent.iter().flat_map(|it| &it.fields).filter_map(|it| name_and_value(it));
                let values: Vec<&str> = fields.filter(|(other, _)| *other == name).map(|(_, value)| value).collect();
                kind.into_iter().chain(differing_fields(&inner, earlier, &values)).collect()
            }
            _ => vec![compact(field)],
        };
    let has_changed = |field: &&&str| before.is_none() || before.iter().chain(&recent).any(|it| it.lacks(field));
    state.fields.iter().filter(has_changed).flat_map(describe).collect()
}

fn disk_values(changes: &[&Changed]) -> Vec<String> {
    let mut tracker = DiskTracker::default();
    changes.iter().for_each(|change| _ = tracker.apply(change));
    let value = |(name, bytes)| format!("on its disk, {name} = {}", without_inner_names(disks::value_text(bytes)));
    tracker.disk.durable().named_values().take(MAX_FIELDS).map(value).collect()
}

/// The fields in about `room` characters. The longest ones are cut first.
fn join_within(fields: &[String], room: usize) -> String {
    let fields = &fields[..fields.len().min(MAX_FIELDS)];
    let length =
        |max_field_chars: usize| fields.iter().map(|field| text_width(field).min(max_field_chars) + 2).sum::<usize>();
    let max_field_chars = (MIN_FIELD_COLUMNS..=room)
        .rev()
        .find(|max_field_chars| length(*max_field_chars) <= room)
        .unwrap_or(MIN_FIELD_COLUMNS);
    fields
        .iter()
        .map(|field| truncate(field, max_field_chars))
        .collect::<Vec<_>>()
        .join(", ")
        .replace(char::is_control, " ")
}
