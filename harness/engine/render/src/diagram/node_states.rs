//! Lists the state of each node at a missed deadline, in a few lines: the fields of its `Debug` text.
//!
//! Here the focus is the event at which the deadline was missed. A run that is *inspected* records every change of a
//! node's memory and disk.
//!
//! A field that is the same as at the first boot is most often the configuration, so it is left out. Of a state without
//! `Debug`, only the values on the disk are known.

use std::collections::BTreeSet;

use report::debug_text::{DebugStruct, name_and_value};
use report::{Style, Text};
use sim::inspect::{Change, Changed, Memory};
use sim::{EventId, Trace};

use super::lane_names::short_name;
use super::layout::text_width;
use super::values::{compact, without_inner_names};
use crate::canvas::{truncate, wrap};
use crate::disks::{self, DiskTracker};
use crate::explain::{list_in_words, type_name};

/// How many lines the node of the focus has, and each other one.
const LINES_OF_THE_FIRST: usize = 3;
const LINES: usize = 2;

/// No field is cut to fewer characters than this.
const MIN_FIELD_COLUMNS: usize = 24;

/// The lines of a node have no room for more fields than this.
const MAX_FIELDS: usize = 200;

/// The state of each node at `focus`, in `width` columns. The node of the focus comes first, and nodes that hold the
/// same share their lines. The text is empty unless the run was [inspected](sim::inspect).
pub fn node_states(trace: &Trace, focus: EventId, width: usize) -> Text {
    let lane = trace.events.get(focus.0 as usize).map(|event| usize::from(event.lane.0));
    let mut nodes: Vec<usize> = (0..trace.inspection.nodes).collect();
    nodes.sort_by_key(|node| Some(*node) != lane);
    let mut groups: Vec<(Vec<&str>, Vec<String>)> = Vec::new();
    let mut without_debug = BTreeSet::new();
    for node in nodes {
        let own = |it: &&Change| it.node.index() == node && it.after <= Some(focus);
        let changes: Vec<&Changed> = trace.inspection.changes.iter().filter(own).map(|it| &it.what).collect();
        let fields = match first_and_last_state(&changes) {
            Some((first, Memory::Whole(now) | Memory::Cut(now))) => changed_fields(first, now),
            Some((_, Memory::NoDebug(path))) => {
                without_debug.insert(type_name(path));
                disk_values(&changes)
            }
            _ => Vec::new(),
        };
        if fields.is_empty() {
            continue;
        }
        let name = short_name(&trace.lanes[node]);
        match groups.iter_mut().find(|(_, same)| *same == fields) {
            Some((names, _)) => names.push(name),
            None => groups.push((vec![name], fields)),
        }
    }
    let mut text = Text::default();
    for (nth, (names, fields)) in groups.into_iter().enumerate() {
        let names = format!("{}: ", names.join(", "));
        let lines = if nth == 0 { LINES_OF_THE_FIRST } else { LINES };
        let room = width.saturating_sub(2);
        // Breaking at spaces wastes a part of each line.
        let words = names.clone() + &join_within(&fields, (lines * room * 9 / 10).saturating_sub(text_width(&names)));
        for (index, line) in wrap(&words, room, lines).into_iter().enumerate() {
            text.line().push(Style::Plain, if index == 0 { line } else { format!("  {line}") });
        }
    }
    if !without_debug.is_empty() {
        let types = list_in_words(&Vec::from_iter(without_debug));
        text.line().push(Style::Dim, truncate(&format!("(#[derive(Debug)] shows the memory of {types})"), width));
    }
    text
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

fn changed_fields(first: &Memory, now: &str) -> Vec<String> {
    let Some(state) = DebugStruct::parse(now) else { return vec![compact(now)] };
    let before = if let Memory::Whole(text) = first { DebugStruct::parse(text) } else { None };
    if before.as_ref().is_some_and(|before| before.name != state.name) {
        return vec![without_inner_names(now)];
    }
    let changed = differing_fields(&state, before);
    if changed.is_empty() { vec!["the same as at its first boot".to_owned()] } else { changed }
}

/// The fields that differ from those `before`. A field with a long struct gives way to the fields of that.
fn differing_fields(state: &DebugStruct, before: Option<DebugStruct>) -> Vec<String> {
    let describe =
        |field: &&str| match name_and_value(field).and_then(|(name, value)| Some((name, DebugStruct::parse(value)?))) {
            Some((name, inner)) if text_width(&compact(field)) > 2 * MIN_FIELD_COLUMNS => {
                let mut earlier_fields = before.iter().flat_map(|it| &it.fields).filter_map(|it| name_and_value(it));
                let earlier = earlier_fields.find(|(earlier_name, _)| *earlier_name == name).map(|(_, value)| value);
                let is_the_same_kind = |earlier: &DebugStruct| earlier.name == inner.name;
                let earlier = earlier.and_then(DebugStruct::parse).filter(is_the_same_kind);
                let kind =
                    earlier.is_none().then(|| format!("{name}: {}", inner.name.rsplit('(').next().unwrap_or_default()));
                kind.into_iter().chain(differing_fields(&inner, earlier)).collect()
            }
            _ => vec![compact(field)],
        };
    state.fields.iter().filter(|field| before.as_ref().is_none_or(|it| it.lacks(field))).flat_map(describe).collect()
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
