//! Shortens the labels of messages in a terminal diagram. A label is the `Debug` text of the message.

use std::collections::BTreeMap;

use report::debug_text::DebugStruct;

use super::layout::text_width;
use super::rows::{Row, RowKind, Symbol};
use super::summary::message_kind;
use super::values::without_inner_names;
use crate::explain::thousands;

/// A field of at most this many characters, with its name, is short.
const MAX_SHORT_FIELD_CHARS: usize = 20;
/// The characters that may follow a label, as in " from n1".
const ADDRESS_CHARS: usize = 8;

/// The label of a row, if the row shows a message.
fn label(kind: &mut RowKind) -> Option<&mut String> {
    match kind {
        RowKind::Message { label, .. }
        | RowKind::Many { label, .. }
        | RowKind::Mark { text: label, mark: Symbol::MessageToItself, .. } => Some(label),
        _ => None,
    }
}

/// In a message of more than `max_chars` characters, the fields of inner structs lose their names.
pub(super) fn drop_inner_field_names(rows: &mut [Row], max_chars: usize) {
    for label in rows.iter_mut().filter_map(|row| label(&mut row.kind)).filter(|label| text_width(label) > max_chars) {
        *label = without_inner_names(label);
    }
}

/// A label of more than `max_chars` characters loses fields that the previous message of its kind has too, with `..` in
/// their place. The row of the violation (the focus), the rows that explain it and those that the text speaks of keep
/// all fields.
pub(super) fn keep_changed_fields(rows: &mut [Row], max_chars: usize) {
    let mut last_of_its_kind: BTreeMap<String, String> = BTreeMap::new();
    for row in rows {
        let is_needed = row.is_needed();
        let Some(label) = label(&mut row.kind) else { continue };
        let whole = without_inner_names(label);
        let Some(current) = DebugStruct::parse(&whole) else { continue };
        let previous = last_of_its_kind.insert(current.name.to_owned(), whole.clone());
        if let Some(previous) = previous.as_deref().and_then(DebugStruct::parse)
            && text_width(label) > max_chars
            && !is_needed
        {
            *label = shortened(&current, &previous, max_chars);
        }
    }
}

/// A message with the fields that have changed, and with its first short one, which most often says what it is about.
/// Other fields stay if they take no further line: a field that has not changed may be the bug.
fn shortened(current: &DebugStruct, previous: &DebugStruct, line_chars: usize) -> String {
    let first_short = current.fields.iter().copied().find(|field| text_width(field) <= MAX_SHORT_FIELD_CHARS);
    let is_kept = |field: &&str| previous.lacks(field) || Some(*field) == first_short;
    let (mut kept, others): (Vec<&str>, Vec<&str>) = current.fields.iter().copied().partition(is_kept);
    let text = |kept: &[&str]| current.only(|field| kept.contains(&field));
    let lines = |kept: &[&str]| (text_width(&text(kept)) + ADDRESS_CHARS).div_ceil(line_chars);
    let max_lines = lines(&kept);
    for field in others {
        kept.push(field);
        if kept.len() > 1 && lines(&kept) > max_lines {
            kept.pop();
        }
    }
    text(&kept)
}

/// A long message that was drawn before, between the same lanes, only says so.
pub(super) fn refer_to_equal_messages(rows: &mut [Row], max_chars: usize) {
    let mut first_sent_us: BTreeMap<(Vec<usize>, String), u64> = BTreeMap::new();
    for row in rows.iter_mut().filter(|row| !row.is_summary) {
        let lanes = row.columns();
        let Some(time_us) = row.time_us else { continue };
        let is_marked = row.focus;
        let is_copy = row.is_copy;
        let Some(label) = label(&mut row.kind).filter(|label| text_width(label) > max_chars) else { continue };
        let earlier_us = *first_sent_us.entry((lanes, label.clone())).or_insert(time_us.start);
        // The time is cut to a whole millisecond, as the time column may have it.
        if earlier_us / 1_000 != time_us.start / 1_000 && !is_marked && !is_copy && DebugStruct::parse(label).is_some()
        {
            *label = format!("the same {} as at {} ms", message_kind(label), thousands(earlier_us / 1_000));
        }
    }
}

/// Says in its label that a message is a second copy, which the network has made, or that its sender has crashed.
pub(super) fn add_remarks(rows: &mut [Row]) {
    for row in rows {
        let before = if row.is_copy { "copy of " } else { "" };
        let after = if row.has_outlived_its_sender { ", sent before the crash" } else { "" };
        if let Some(label) = label(&mut row.kind) {
            *label = format!("{before}{label}{after}");
        }
    }
}
