//! The test case for the frame decoder: a stream of bytes, the pieces in which it arrives, and the expected results.
//!
//! A frame is a varint length, a payload and a CRC-32C. The decoder gets each piece through `push`, and returns one
//! decoded reading or error from each call of `next`.
//!
//! The term *reading* is defined in `wire_format/mod.rs`.

use std::fmt;

use runtime::hex;

use super::craft::{frame, frame_with, padded};
use super::schema::SEQUENCE_TAG;
use super::values::Expected;
use crate::wire_format::contract::{FrameError, MAX_BYTES, MAX_FRAMES};

/// As many calls of `next` as it takes to get every result: one for each frame, with room for a final error or `None`.
pub const ALL: usize = MAX_FRAMES + 2;

/// A frame with a correct length and checksum.
#[derive(Clone, Debug)]
pub struct Frame {
    /// The payload.
    pub payload: Vec<u8>,
    /// The fault of a payload that is not a valid reading.
    pub fault: Option<Expected>,
    /// The minimum size of the length's varint, in bytes. A shorter varint is padded.
    pub least: usize,
}

impl Frame {
    /// The frame of a valid payload, with its length in the fewest bytes.
    pub fn of(payload: Vec<u8>) -> Self {
        Frame { payload, fault: None, least: 1 }
    }

    /// The length, the payload and the checksum.
    pub fn bytes(&self) -> Vec<u8> {
        frame_with(&padded(self.payload.len() as u64, self.least), &self.payload)
    }
}

/// The bytes that arrive on a connection, and the results that they must produce.
#[derive(Clone, Default)]
pub struct Stream {
    /// A description that completes a sentence which begins with "a stream ".
    pub what: String,
    /// The frames that have a result, each with the position in `bytes` where it ends.
    pub whole: Vec<(Frame, usize)>,
    /// The final error after those frames, and the number of bytes after which it is due.
    pub error: Option<(FrameError, usize)>,
    /// All bytes of the stream.
    pub bytes: Vec<u8>,
    /// The offset at which the stream goes wrong.
    pub mark: Option<usize>,
    /// The sizes of the pieces in which the stream arrives. The list is repeated as often as needed.
    pub pieces: Vec<usize>,
    /// How often `next` is called after each piece but the last. The list is repeated as often as needed.
    pub calls: Vec<usize>,
}

// Replay tokens contain a hash of this output. It omits the description, so that rewording keeps them valid.
impl fmt::Debug for Stream {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Stream { what: _, whole, error, bytes, mark, pieces, calls } = self;
        (whole, error, bytes, mark, pieces, calls).fmt(out)
    }
}

impl fmt::Display for Stream {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let dump = hex::dump(&self.bytes, self.mark);
        write!(out, "a stream of {} bytes {}, in pieces of {:?} bytes", self.bytes.len(), self.what, self.pieces)?;
        if self.calls != [ALL] {
            write!(out, ", with at most {:?} calls of `next` between pieces", self.calls)?;
        }
        write!(out, "\n{dump}")
    }
}

impl Stream {
    /// As many of these frames as fit into `max_bytes` bytes, all in one piece.
    pub fn of(what: &str, frames: impl IntoIterator<Item = Frame>, max_bytes: usize) -> Self {
        let mut stream = Stream { what: what.into(), pieces: vec![MAX_BYTES], calls: vec![ALL], ..Stream::default() };
        for frame in frames {
            let bytes = frame.bytes();
            if stream.bytes.len() + bytes.len() > max_bytes {
                break;
            }
            stream.bytes.extend(bytes);
            stream.whole.push((frame, stream.bytes.len()));
        }
        stream
    }

    /// Appends a frame that causes a final error, marked at its byte `mark`. If `good_frame_follows` is true, a good
    /// frame follows.
    pub fn broken_by(mut self, error: FrameError, bad: &[u8], mark: usize, good_frame_follows: bool) -> Self {
        self.mark = Some(self.bytes.len() + mark);
        self.bytes.extend(bad);
        self.error = Some((error, self.bytes.len()));
        self.bytes.extend(frame(&[SEQUENCE_TAG, 1]).repeat(usize::from(good_frame_follows)));
        self
    }

    /// How often `next` may be called after each piece. After the last piece, every result is requested.
    pub fn calls_after_pieces(&self) -> Vec<usize> {
        let between = self.calls.iter().copied().cycle().take(self.arrivals().count().saturating_sub(1));
        between.chain([ALL]).collect()
    }

    /// The pieces in which the stream arrives.
    pub fn arrivals(&self) -> impl Iterator<Item = &[u8]> {
        let mut rest = &self.bytes[..];
        self.pieces.iter().cycle().map_while(move |size| {
            let (piece, after) = rest.split_at(rest.len().min(*size));
            (!std::mem::replace(&mut rest, after).is_empty()).then_some(piece)
        })
    }
}
