//! The types of a schedule, which describes one simulated run: a [`Setup`] of the link, and a list of [`Entry`] values
//! for the records to send and the faults to inject.
//!
//! The sender packs records into frames, and writes them to the link. The receiver reads them at the far end. Replay
//! tokens contain a hash of the schedule, so the names of these types and fields must not change.

use std::fmt;

use super::super::contract::{FrameKind, Policy};

/// The ends of the link that are under test. The harness provides the others.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Under {
    /// The sender is the learner's. The far end reads and discards everything.
    Sender,
    /// The receiver is the learner's. The near end writes frames that the harness has made.
    Receiver,
    Both,
}

/// The fixed settings of a schedule.
#[derive(Clone, Debug)]
pub struct Setup {
    pub under: Under,
    pub policy: Policy,
    pub bytes_per_ms: u64,
    pub latency_ms: u64,
    /// How many bytes may be in flight or unread.
    pub buffer_bytes: usize,
    /// The most records in a frame of the harness's own sender.
    pub max_records: usize,
}

/// The kind of content of a record, which decides how well it compresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Make {
    /// Lines of measurements.
    Telemetry,
    /// Random bytes.
    Noise,
    /// Telemetry between a random key and a random signature.
    Keyed,
    /// A few hundred random bytes, over and over.
    Echoes,
    /// Random bytes that avoid a few values, so that they compress a little.
    Grains,
    /// One letter, over and over.
    Letters,
}

/// A step of the workload or a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// Records, sent one after the other.
    Records { from_ms: u64, count: usize, every_ms: u64, bytes: usize, make: Make },
    /// The stream is finished only at this time, even if all records are sent earlier.
    Finish { at_ms: u64 },
    /// Until `until_ms`, the caller gives up a record that has waited for `after_ms`.
    Impatient { after_ms: u64, until_ms: u64 },
    /// Nobody reads.
    Stall { from_ms: u64, to_ms: u64 },
    /// The receiver's caller is slow to ask for records.
    SlowReader { every_ms: u64 },
    /// The receiver's caller stops after this many records.
    Leaves { after: usize },
    /// The link stays open for a while after the stream's last byte.
    StaysOpen,
    /// One more frame comes after the end frame.
    AfterTheEnd,
    /// Each read from the link returns only a few bytes.
    ShortReads { bytes: usize },
    /// Only the first `offset` bytes of the stream arrive before `until_ms`.
    Pause { offset: usize, until_ms: u64 },
    /// Empty DEFLATE blocks make deflated bodies as long as their contents.
    Padded,
    /// A byte of the stream changes on its way.
    Flip { offset: usize, mask: u8 },
    /// A run of `bytes` bytes of the stream arrives as zeros.
    Zeros { offset: usize, bytes: usize },
    /// Only the first `offset` bytes of the stream arrive, and then the link ends.
    Cut { offset: usize },
    /// The link breaks after `offset` bytes.
    Break { offset: usize },
    /// The link breaks at that time.
    BreakAt { at_ms: u64 },
    /// A frame is left out of the stream.
    FrameLost { number: usize },
    /// `lost` frames are missing before this frame.
    ManyLost { number: usize, lost: u32 },
    /// A frame is duplicated. The copy comes after `later` other frames.
    FrameTwice { number: usize, later: usize },
    /// Two neighbouring frames are swapped.
    FramesSwapped { number: usize },
    /// A hostile frame comes before this frame, followed by silence for a while.
    Forged { number: usize, forgery: Forgery },
}

/// A frame that no sender writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Forgery {
    /// The frame's header announces a length, and no body comes.
    Frame { length: u32, kind: FrameKind },
    /// The frame's first record announces a false length.
    Record { length: u32, kind: FrameKind },
    /// The frame's last record is cut off after `bytes` bytes, counting its length prefix. It may be the first, too.
    Torn { bytes: usize, is_first: bool, kind: FrameKind },
    /// Small on the wire, [`BOMB_BYTES`] when inflated: one record, or many that would each fit into a frame.
    Bomb { is_one_record: bool },
    /// Whole records, but more content than a frame may have.
    Overlong { by: usize },
    /// As many empty records as a frame holds, and a last one that is cut off.
    Crumbs,
    /// A frame of a kind that does not exist.
    Kind { kind: u8 },
    /// A header with any kind byte announces a length, and no body comes.
    Header { length: u32, kind: u8 },
}

/// The size of a bomb's content, in bytes.
pub const BOMB_BYTES: usize = 2 << 20;

impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Entry::Records { from_ms, count, every_ms, bytes, make } => {
                let what = match make {
                    Make::Telemetry => "of telemetry",
                    Make::Noise => "that look random",
                    Make::Grains => "that hardly compress",
                    Make::Keyed => "of telemetry between a random key and a random signature",
                    Make::Echoes => "that repeat a block of random bytes",
                    Make::Letters => "that are one letter over and over",
                };
                match (count, every_ms) {
                    (1, _) => write!(out, "a record of {bytes} bytes {what}, at {from_ms} ms"),
                    (_, 0) => {
                        write!(out, "{count} records of {bytes} bytes {what}, one after the other from {from_ms} ms on")
                    }
                    _ => write!(
                        out,
                        "{count} records of {bytes} bytes {what}, one every {every_ms} ms from {from_ms} ms on"
                    ),
                }
            }
            Entry::Finish { at_ms } => write!(out, "the stream is finished at {at_ms} ms"),
            Entry::Impatient { after_ms, until_ms } => {
                write!(out, "until {until_ms} ms, the caller gives up a record after waiting {after_ms} ms")
            }
            Entry::Stall { from_ms, to_ms } => write!(out, "nobody reads from {from_ms} ms to {to_ms} ms"),
            Entry::SlowReader { every_ms } => write!(out, "a record is asked for only every {every_ms} ms"),
            Entry::Leaves { after } => write!(out, "nobody asks for more than {after} records"),
            Entry::StaysOpen => write!(out, "the link does not end with the stream"),
            Entry::AfterTheEnd => write!(out, "one more frame comes after the end frame"),
            Entry::ShortReads { bytes } => write!(out, "reads return at most {bytes} bytes"),
            Entry::Pause { offset, until_ms } => write!(out, "only {offset} bytes arrive before {until_ms} ms"),
            Entry::Padded => write!(out, "empty DEFLATE blocks make deflated bodies as long as their contents"),
            Entry::Flip { offset, mask } => {
                write!(out, "byte {offset} of the stream is changed, by XOR with {mask:#04x}")
            }
            Entry::Zeros { offset, bytes } => {
                write!(out, "{bytes} bytes of the stream, from byte {offset} on, arrive as zeros")
            }
            Entry::Cut { offset } => write!(out, "the link ends after {offset} bytes"),
            Entry::Break { offset } => write!(out, "the link breaks after {offset} bytes"),
            Entry::BreakAt { at_ms } => write!(out, "the link breaks at {at_ms} ms"),
            Entry::FrameLost { number } => write!(out, "frame {number} is missing from the stream"),
            Entry::ManyLost { number, lost } => {
                write!(out, "{lost} frames are missing from the stream, from frame {number} on")
            }
            Entry::FrameTwice { number, later } => {
                write!(out, "frame {number} comes again after frame {}", number + later)
            }
            Entry::FramesSwapped { number } => write!(out, "frames {number} and {} are swapped", number + 1),
            Entry::Forged { number, forgery } => {
                let what = match forgery {
                    Forgery::Frame { length, kind } => {
                        let what = match kind {
                            FrameKind::Stored => "",
                            FrameKind::Deflated => "is deflated and ",
                            FrameKind::End => "is the end frame and ",
                        };
                        format!("{what}says that its body has {length} bytes")
                    }
                    Forgery::Record { length, .. } => format!("says that its first record has {length} bytes"),
                    Forgery::Torn { bytes, .. } => {
                        format!("ends {bytes} bytes after the beginning of a record of 16 bytes")
                    }
                    Forgery::Bomb { .. } => format!("inflates to {BOMB_BYTES} bytes"),
                    Forgery::Overlong { by } => format!("has {by} more bytes of content than allowed"),
                    Forgery::Crumbs => "is full of empty records, of which the last is cut off".to_owned(),
                    Forgery::Kind { kind } => format!("is of kind {kind}, which does not exist"),
                    Forgery::Header { length, kind } => {
                        format!("is of kind {kind} and says that its body has {length} bytes")
                    }
                };
                write!(out, "frame {number} {what}, and nothing comes after it for a while")
            }
        }
    }
}

/// Events that the simulation counts. A check passes only if the events that it names occurred in some run.
pub mod evidence {
    pub const WRITER_WAITS: &str = "a write waits for room in the far buffer";
    pub const FLIPPED: &str = "a changed byte arrives";
    pub const CUT: &str = "the link ends before the stream does";
    pub const BROKEN: &str = "a write fails on the broken link";
    pub const MISPLACED: &str = "a frame is missing, duplicated or out of order";
    pub const FORGED: &str = "a forged frame is sent";
    pub const RECEIVED: &str = "a record is received";
}
