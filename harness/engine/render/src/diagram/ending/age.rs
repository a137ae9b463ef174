//! Finds out for how long each field of a node's state has had its value.

use sim::EventId;
use sim::inspect::{Change, Changed, Memory};

use crate::diagram::changes::{is_cut, leaves};

/// Only so many bytes of a node's last states are compared field by field, because that is slow.
const MAX_COMPARED_BYTES: usize = 80_000;

/// For how long a field has had its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Age {
    /// The handler of this event has given it that value.
    Since(EventId),
    /// It has the value of the first boot, but some states in between were not recorded, or not compared.
    AsAtFirstBoot,
    NeverChanged,
    /// The field is too large to be compared.
    Unknown,
}

/// A field of a state: its path, and the `Debug` text of its value.
pub(super) type Field<'a> = (String, &'a str);

/// The fields of the last state among the changes of a node, each with its age.
pub(super) fn of_fields<'a>(changes: &[&'a Change]) -> Vec<(Field<'a>, Age)> {
    let state = |change: &&'a Change| match &change.what {
        Changed::Memory(Memory::Whole(text) | Memory::Cut(text)) => Some((change.after, Some(text.as_str()))),
        Changed::Memory(_) => Some((change.after, None)),
        _ => None,
    };
    let states = Vec::from_iter(changes.iter().filter_map(state));
    let Some(&(mut since, Some(now))) = states.last() else { return Vec::new() };
    let fields = leaves("", now);
    let mut ages = Vec::from_iter(fields.iter().map(|(_, value)| is_cut(value).then_some(Age::Unknown)));
    let mut compared_bytes = 0;
    let mut has_seen_all = true;
    for (after, text) in states.iter().rev().skip(1) {
        compared_bytes += text.map_or(0, str::len);
        let Some(text) = text.filter(|_| compared_bytes <= MAX_COMPARED_BYTES) else {
            has_seen_all = false;
            break;
        };
        let earlier = leaves("", text);
        for (field, age) in fields.iter().zip(&mut ages).filter(|(_, age)| age.is_none()) {
            *age = since.filter(|_| !earlier.contains(field)).map(Age::Since);
        }
        since = *after;
    }
    let first = states[0].1.map(|text| leaves("", text)).unwrap_or_default();
    let rest = |field: &Field| match (has_seen_all, first.contains(field)) {
        (true, _) => Age::NeverChanged,
        (false, true) => Age::AsAtFirstBoot,
        (false, false) => Age::Unknown,
    };
    fields.iter().zip(ages).map(|(field, age)| (field.clone(), age.unwrap_or_else(|| rest(field)))).collect()
}
