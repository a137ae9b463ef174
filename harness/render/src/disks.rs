//! The disk of a node in words, followed through a run.

use sim::disk::{Disk, Keep, Write};
use sim::inspect::Changed;

/// A disk whose values are the words for them, and what the last crash took of it.
#[derive(Default)]
pub(crate) struct Followed {
    pub disk: Disk,
    /// Until the first step after the next boot: most often it is the boot that shows what is missing.
    pub lost: Vec<Write>,
    has_booted: bool,
}

impl Followed {
    /// Takes a change; says whether it concerns the disk.
    pub fn follow(&mut self, change: &Changed) -> bool {
        match change {
            Changed::Wrote(write) => self.disk.write(write.clone()),
            Changed::Synced => self.disk.sync(),
            Changed::Crashed { lost, torn } => {
                let kept = self.disk.unsynced().saturating_sub(*lost);
                self.lost = self.disk.crash(if *torn { Keep::FirstThenTorn(kept) } else { Keep::First(kept) }).lost;
                self.has_booted = false;
            }
            Changed::Stepped if !self.has_booted => self.has_booted = true,
            Changed::Stepped if !self.lost.is_empty() => self.lost.clear(),
            _ => return false,
        }
        true
    }
}

/// The words that stand in place of a value's bytes.
pub(crate) fn words(bytes: &[u8]) -> &str {
    std::str::from_utf8(bytes).expect("a trace has words for the values on a disk")
}

/// What a write does: "writes term = 3".
pub(crate) fn said(write: &Write) -> String {
    match write {
        Write::Put { name, bytes } => format!("writes {name} = {}", words(bytes)),
        Write::Append { log, bytes } => format!("appends to {log}: {}", words(bytes)),
        Write::Keep { log, from, to } => format!("keeps records {from}..{to} of {log}"),
        Write::Remove { name } => format!("removes {name}"),
    }
}
