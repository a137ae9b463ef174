//! What the writes of one handler come to.

use sim::disk::Write;

use crate::diagram::changes::{changes, listed, shown};
use crate::disks::{self, DiskTracker};

/// A value of at most this many characters is shown whole when it is written, and a longer one by what differs.
const MAX_WHOLE_CHARS: usize = 30;

/// Writes that follow each other, with the syncs among them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Writes {
    /// Each write, and the value that it replaces.
    writes: Vec<(Write, Option<String>)>,
    /// How many of them are synced.
    synced: usize,
}

impl Writes {
    /// Adds a write to a disk on which it has not taken place yet.
    pub fn push(&mut self, write: &Write, disk: &DiskTracker) {
        self.writes.push((write.clone(), disk.value(write.name()).map(str::to_owned)));
    }

    pub fn sync(&mut self) {
        self.synced = self.writes.len();
    }

    /// What is synced, and then what is not.
    pub fn clauses(&self) -> Vec<String> {
        let (synced, unsynced) = self.writes.split_at(self.synced);
        let parts = [(synced, " (synced)"), (unsynced, " (not synced)")].into_iter().filter_map(|(writes, state)| {
            let mut clauses = clauses(writes);
            clauses.last_mut()?.push_str(state);
            Some(clauses)
        });
        let all: Vec<String> = parts.flatten().collect();
        if all.is_empty() { vec!["syncs".to_owned()] } else { all }
    }
}

/// Successive writes of one value are told as one, and so are appends to one log.
fn clauses(writes: &[(Write, Option<String>)]) -> Vec<String> {
    let is_alike = |(one, _): &(Write, _), (next, _): &(Write, _)| match (one, next) {
        (Write::Put { .. }, Write::Put { .. }) | (Write::Append { .. }, Write::Append { .. }) => {
            one.name() == next.name()
        }
        _ => false,
    };
    let value = |(write, _): &(Write, _)| match write {
        Write::Put { bytes, .. } | Write::Append { bytes, .. } => disks::value_text(bytes).to_owned(),
        Write::Keep { .. } | Write::Remove { .. } => String::new(),
    };
    let describe = |alike: &[(Write, Option<String>)]| {
        let last = value(&alike[alike.len() - 1]);
        match &alike[0] {
            (Write::Put { name, .. }, Some(before)) if *before == last => format!("{name} stays as it is"),
            (Write::Put { name, .. }, Some(before)) if shown(&last).chars().count() > MAX_WHOLE_CHARS => {
                changes(name, before, &last).join(", ")
            }
            (Write::Put { name, .. }, _) => format!("{name} = {}", shown(&last)),
            (Write::Append { log, .. }, _) => {
                format!("{log} gains {}", listed(alike.iter().map(|it| shown(&value(it)))))
            }
            (write, _) => disks::describe_write(write),
        }
    };
    writes.chunk_by(is_alike).map(describe).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_value_is_shown_with_whether_it_is_synced() {
        let put = |text: &str| Write::Put { name: "term".to_owned(), bytes: text.as_bytes().to_vec() };
        let mut writes = Writes::default();
        assert_eq!(writes.clauses(), ["syncs"]);
        ["1", "2"].into_iter().for_each(|value| writes.push(&put(value), &DiskTracker::default()));
        writes.sync();
        writes.push(&put("3"), &DiskTracker::default());
        assert_eq!(writes.clauses(), ["term = 2 (synced)", "term = 3 (not synced)"]);
    }
}
