//! Names that earlier releases offered. Instructors' exercises may use them, so they keep compiling, without a warning.
//! Each is hidden from the documentation, and exported at the path that it had.

use report::play::Act;

use crate::disk::{Disk, Image};
use crate::host::Protocol;
use crate::trace::{EventId, Lane, Tone, Trace};
use crate::world::World;

pub use crate::choice::Seed as Choice;
pub use crate::crash_point::CrashCandidate as Passed;
pub use crate::digest::FastHasher as Quick;
pub use crate::engine::describe_act as in_words;
pub use crate::host::ClockReading as Moment;
pub use crate::inspect::is_describing as is_looking;
pub use crate::remote::Connection as Line;
pub use crate::world::NodeSetup as Place;

#[doc(hidden)]
impl Disk {
    pub fn safe(&self) -> &Image {
        self.durable()
    }
}

#[doc(hidden)]
impl Trace {
    pub fn mark(&mut self, number: u64) {
        self.add_to_fingerprint(number);
    }

    pub fn missing(&mut self, by_us: u64, lane: Lane, text: impl Into<String>) -> EventId {
        self.insert_missed_deadline(by_us, lane, text)
    }
}

#[doc(hidden)]
impl<X: Protocol> World<X> {
    pub fn possible(&self) -> Vec<Act> {
        self.possible_acts()
    }

    pub fn is_calm(&self) -> bool {
        self.is_healthy()
    }

    pub fn weigh_messages(&mut self) {
        self.measure_message_sizes();
    }

    pub fn take_unsealed_trace(&mut self) -> Trace {
        self.take_trace_without_states()
    }

    /// Writes a remark on a client's lane.
    pub fn note_at_client(&mut self, client: usize, tone: Tone, text: impl Into<String>) -> EventId {
        self.engine.trace.note(self.engine.now_us, Lane((self.nodes + client) as u16), tone, text)
    }
}

pub use crate::merged_faults::MergedFault;
