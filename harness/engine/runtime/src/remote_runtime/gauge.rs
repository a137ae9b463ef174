//! How much memory the learner's objects hold, in whichever process they are.

use std::sync::Arc;

use super::bridge::{self, Bridge};
use super::wire::{Command, MemoryQuery};
use crate::memory;

/// Measures the peak number of allocated bytes, like [`memory::Watch`]. While a schedule is played with the learner's
/// code in another process, it measures that process. Only one works at a time.
pub struct MemoryWatch {
    before_bytes: usize,
    place: Place,
}

enum Place {
    ThisProcess(memory::Watch),
    Worker(Arc<Bridge>),
}

impl MemoryWatch {
    /// Begins to measure now.
    pub fn begin() -> Self {
        match bridge::current() {
            None => {
                MemoryWatch { before_bytes: memory::in_use_bytes(), place: Place::ThisProcess(memory::Watch::begin()) }
            }
            Some(bridge) => {
                let before_bytes = bytes(bridge.gauge(MemoryQuery::Begin));
                MemoryWatch { before_bytes, place: Place::Worker(bridge) }
            }
        }
    }

    /// The bytes that were allocated when the watch began.
    pub fn before_bytes(&self) -> usize {
        self.before_bytes
    }

    /// The peak so far, beyond what was allocated when the watch began.
    pub fn peak_bytes(&self) -> usize {
        match &self.place {
            Place::ThisProcess(watch) => watch.peak_bytes(),
            Place::Worker(bridge) => bytes(bridge.gauge(MemoryQuery::Peak)),
        }
    }
}

/// If the worker is gone, nobody looks at the number.
fn bytes(answer: Option<u64>) -> usize {
    answer.map_or(0, |bytes| usize::try_from(bytes).unwrap_or(usize::MAX))
}

impl Bridge {
    fn gauge(&self, query: MemoryQuery) -> Option<u64> {
        self.send(&Command::MemoryQuery { run_info: self.run_info(), dropped: self.dropped(), query })
    }
}
