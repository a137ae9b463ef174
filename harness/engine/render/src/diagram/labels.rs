//! Long messages in few columns.

use std::collections::BTreeMap;

use report::debug_text::DebugStruct;

use super::layout::text_width;
use super::rows::{Row, RowKind, Symbol};
use super::values::without_inner_names;

fn label(what: &mut RowKind) -> Option<&mut String> {
    match what {
        RowKind::Message { label, .. }
        | RowKind::Many { label, .. }
        | RowKind::Mark { text: label, mark: Symbol::MessageToItself, .. } => Some(label),
        _ => None,
    }
}

/// In a message of more than `room` characters, the fields of inner structs lose their names.
pub(super) fn drop_inner_field_names(rows: &mut [Row], room: usize) {
    for label in rows.iter_mut().filter_map(|row| label(&mut row.what)).filter(|label| text_width(label) > room) {
        *label = without_inner_names(label);
    }
}

/// A message of more than `room` characters shows only the fields in which it differs from the last one of its kind
/// above it, and `..` for the others. The rows that the story is about keep all their fields.
pub(super) fn keep_changed_fields(rows: &mut [Row], room: usize) {
    let mut last_of_its_kind: BTreeMap<String, String> = BTreeMap::new();
    for row in rows {
        let Some(label) = label(&mut row.what) else { continue };
        let whole = without_inner_names(label);
        let Some(now) = DebugStruct::parse(&whole) else { continue };
        let before = last_of_its_kind.insert(now.name.to_owned(), whole.clone());
        if let Some(before) = before.as_deref().and_then(DebugStruct::parse)
            && text_width(label) > room
            && !(row.focus || row.because)
        {
            *label = now.only(|field| before.lacks(field));
        }
    }
}
