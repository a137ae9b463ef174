//! Replays the recorded writes, syncs and crashes of a node, so that a report can show its disk at any point of a run.

use sim::disk::{Disk, Keep, REPLACED, Write};
use sim::inspect::Changed;

use crate::explain::plural;

/// A value is looked for among this many of the last writes that are not synced. Code that never syncs has very many.
const MAX_SEARCHED_WRITES: usize = 200;

/// A disk that holds the text of each value in place of its bytes, and the writes that the last crash lost.
#[derive(Default)]
pub(crate) struct DiskTracker {
    pub disk: Disk,
    /// The lost writes. They are kept until the first step after the next boot: most often it is the boot that shows
    /// what is missing.
    pub lost: Vec<Write>,
    has_booted: bool,
}

impl DiskTracker {
    /// Applies a change. Returns whether it concerns the disk.
    pub fn apply(&mut self, change: &Changed) -> bool {
        match change {
            Changed::Wrote(write) => self.disk.write(write.clone()),
            Changed::Synced => self.disk.sync(),
            Changed::Crashed { lost, torn } => {
                let kept = self.disk.unsynced().saturating_sub(*lost);
                self.lost = self.disk.crash(if *torn { Keep::FirstThenTorn(kept) } else { Keep::First(kept) }).lost;
                self.has_booted = false;
            }
            Changed::DiskLost => _ = self.disk.crash(Keep::DiskLost),
            Changed::Stepped if !self.has_booted => self.has_booted = true,
            Changed::Stepped if !self.lost.is_empty() => self.lost.clear(),
            _ => return false,
        }
        true
    }

    /// The text of a value as the node would read it now, if it has one and that is [found](MAX_SEARCHED_WRITES).
    pub fn value(&self, name: &str) -> Option<&str> {
        let is_of_it =
            |write: &&Write| write.name() == name && matches!(write, Write::Put { .. } | Write::Remove { .. });
        match self.disk.unsynced_writes().iter().rev().take(MAX_SEARCHED_WRITES).find(is_of_it) {
            Some(Write::Put { bytes, .. }) => Some(value_text(bytes)),
            Some(_) => None,
            None if self.disk.unsynced() > MAX_SEARCHED_WRITES => None,
            None => self.disk.durable().value(name).map(value_text),
        }
    }

    /// How many records the node would find in a log now.
    pub fn record_count(&self, log: &str) -> usize {
        let writes = self.disk.unsynced_writes().iter().filter(|write| write.name() == log);
        writes.fold(self.disk.durable().records(log).len(), |count, write| match write {
            Write::Put { .. } => count,
            Write::Append { .. } => count + 1,
            Write::Keep { from, to, .. } => count.min(*to).saturating_sub(*from),
            Write::Remove { .. } => 0,
        })
    }
}

/// The text that is stored in place of a value's bytes.
pub(crate) fn value_text(bytes: &[u8]) -> &str {
    std::str::from_utf8(bytes).expect("a trace has words for the values on a disk")
}

/// Describes a write: "writes term = 3".
pub(crate) fn describe_write(write: &Write) -> String {
    match write {
        Write::Put { name, bytes } => format!("writes {name} = {}", value_text(bytes)),
        Write::Append { log, bytes } => format!("appends to {log}: {}", value_text(bytes)),
        Write::Keep { log, from, to } if from >= to => format!("empties {log}"),
        Write::Keep { log, from: 0, to } => format!("truncates {log} to {}", plural(*to as u64, "record")),
        Write::Keep { log, from, to: usize::MAX } => {
            format!("drops {} at the start of {log}", plural(*from as u64, "record"))
        }
        Write::Keep { log, from, to } => format!("drops all of {log} but records {from}..{to}"),
        Write::Remove { name } if name == REPLACED => "marks its disk as recovered".to_owned(),
        Write::Remove { name } => format!("removes {name}"),
    }
}
