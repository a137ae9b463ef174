//! How much memory the learner's objects hold, in whichever process they are.

use super::bridge::{self, Bridge};
use super::wire::{Gauge, Order};
use crate::memory;
use std::sync::Arc;

/// Measures the peak number of allocated bytes, like [`memory::Watch`]. While a schedule is played with the learner's
/// code in another process, it measures that process. Only one works at a time.
pub struct MemoryWatch {
    before_bytes: usize,
    place: Place,
}

enum Place {
    Here(memory::Watch),
    There(Arc<Bridge>),
}

impl MemoryWatch {
    /// Begins to measure now.
    pub fn begin() -> Self {
        match bridge::current() {
            None => MemoryWatch { before_bytes: memory::in_use_bytes(), place: Place::Here(memory::Watch::begin()) },
            Some(bridge) => {
                let before_bytes = bytes(bridge.gauge(Gauge::Begin));
                MemoryWatch { before_bytes, place: Place::There(bridge) }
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
            Place::Here(watch) => watch.peak_bytes(),
            Place::There(bridge) => bytes(bridge.gauge(Gauge::Peak)),
        }
    }
}

/// If the worker is gone, nobody looks at the number.
fn bytes(answer: Option<u64>) -> usize {
    answer.map_or(0, |bytes| usize::try_from(bytes).unwrap_or(usize::MAX))
}

impl Bridge {
    fn gauge(&self, gauge: Gauge) -> Option<u64> {
        self.ask(&Order::Gauge { hello: self.hello(), dropped: self.dropped(), gauge })
    }
}
