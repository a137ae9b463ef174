//! The contract of `thin_pipe`: two halves, and the format in which they talk.
//!
//! Each half is checked alone against the harness's own other half. So two halves that share a mistake don't pass.
//! Stages 1, 5 and 6 are about the [sender](TelemetrySender), and stages 2 to 4 about the
//! [receiver](TelemetryReceiver).
//!
//! # The format
//!
// ANCHOR: format
//! A stream is a sequence of frames. Numbers are unsigned and big-endian.
//!
//! | bytes | field | |
//! |---|---|---|
//! | 0 | kind | 0 stored, 1 deflated, 2 end: see [`FrameKind`] |
//! | 1 to 4 | number | 0 for the first frame of the stream, and one more for every frame |
//! | 5 to 8 | length | of the body, in bytes |
//! | 9 to 12 | checksum | CRC-32 (as in zip and Ethernet) of bytes 0 to 8 followed by the body |
//! | from 13 | body | |
//!
//! The body of a stored frame is its *content*: one or more whole records. Each record is its length (4 bytes) followed
//! by its bytes. A record may be empty. The content is at most [`Policy::frame_bytes`] long.
//!
//! The last frame is of the kind `end`. It is numbered like the others and has no body.
// ANCHOR_END: format
//!
// ANCHOR: deflated
//! The body of a deflated frame is its content, compressed. It is one raw DEFLATE stream (RFC 1951, no zlib or gzip
//! header), and every frame starts a new such stream. No body is longer than its content.
// ANCHOR_END: deflated

use std::sync::Arc;

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

/// The size of a frame's header, in bytes.
pub const HEADER_BYTES: usize = 13;

/// The size of a record's length prefix, in bytes.
pub const LENGTH_BYTES: usize = 4;

/// The most records in a stream, and the most frames before its end frame.
pub const MAX_RECORDS: usize = 10_000;

// ANCHOR: kind
/// The first byte of a frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[repr(u8)]
pub enum FrameKind {
    /// The body is the content.
    Stored = 0,
    /// The body is the content, deflated.
    Deflated = 1,
    /// Nothing follows. There is no body.
    End = 2,
}
// ANCHOR_END: kind

// ANCHOR: sender
/// Sends records over a thin link. One caller at a time uses it, and calls [`finish`](Self::finish) last.
///
/// # Stage 1: Write frames
///
/// - The bytes on the wire follow the format. They contain the records that `send` took, in that order.
/// - If a record and its length don't fit into one frame, `send` returns [`SendError::TooLarge`]. This changes nothing
///   else.
/// - `finish` returns when all records and the end frame are on the wire.
///
/// # Stage 5: Batch small records
///
/// - Small records share frames.
/// - But no record is held back. The write of its frame begins no later than [`Policy::linger_ms`] after `send` took
///   it. If earlier writes are not done by then, it begins as soon as they are.
/// - While there is enough to send, frames are full and deflated. Records that are sent as fast as they are taken need
///   at most twice the ideal time, plus `linger_ms`, plus 10 ms.
/// - If deflating makes a content longer, store it.
///
/// # Stage 6: Backpressure
///
/// - The sender holds at most [`Policy::window_bytes`] bytes of records. Until there is room, `send` waits.
/// - If a record fits into one frame together with all records that are held, `send` takes it at once.
/// - A caller may give up a waiting `send`. Then the record is either taken, or leaves nothing behind.
/// - Once a write has failed, no call waits any more. `send` and `finish` return [`SendError::Broken`].
/// - The promises about both halves also hold in long streams, with large frames, and when the link stands still for
///   hours.
#[async_trait]
pub trait TelemetrySender: Send + Sync + 'static {
    /// Creates a sender on this link. Called inside a tokio runtime, so it may spawn tasks.
    fn new(link: Arc<dyn LinkWriter>, policy: Policy) -> Self
    where
        Self: Sized;

    /// Takes a record, to put it on the wire.
    ///
    /// # Errors
    ///
    /// See [`SendError`].
    async fn send(&self, record: Vec<u8>) -> Result<(), SendError>;

    /// Ends the stream.
    ///
    /// # Errors
    ///
    /// [`SendError::Broken`] if the link broke, now or before.
    async fn finish(&self) -> Result<(), SendError>;
}
// ANCHOR_END: sender

// ANCHOR: receiver
/// Reads records from a link. The caller waits for every call to return.
///
/// # Stage 2: Read frames
///
/// - `next` returns the records of the stream, in order and exactly as sent. Frames may be stored or deflated.
/// - After the end frame it returns `None`, also when it is called again. Bytes after the end frame do not count.
///
/// # Stage 3: Notice damage
///
/// - A damaged stream ends in an error. *Damage* is any changed byte, any frame that is missing, duplicated or out of
///   order, and a link that ends before the end frame has come.
/// - Before that error, the receiver returns only the stream's first records. Every later call is an error too.
/// - A frame of a kind that does not exist is an error as soon as it has arrived, even if its checksum is right.
///
/// # Stage 4: Hostile streams
///
/// A *hostile* stream has the right checksums, and still ends in an error.
///
/// - The error comes as soon as a header says that its body is longer than `frame_bytes`.
/// - It also comes as soon as a frame has arrived whose content is longer than `frame_bytes`, or not made of whole
///   records.
/// - Whatever arrives, a receiver holds at most `8 * frame_bytes` plus 256 KiB of memory.
/// - It reads at most `4 * (13 + frame_bytes)` bytes beyond the frame whose records it is returning. The rest waits in
///   the link.
///
/// # Fine print
///
/// 1. **Finishing.** When `finish` is called, the last records may be written at once, or wait until their linger time
///    is over.
/// 2. **Other frames.** A frame may be one that no sender writes, and that stages 3 and 4 don't name. How you treat it
///    is up to you. So is the choice of the error that a stream ends in.
/// 3. **Memory.** The receiver's limit includes flate2's inflater, which needs 80 KiB.
/// 4. **Sharing.** If `c` bytes of content are sent within `t` ms from the first `send` to `finish`, they take at most
///    `2 + t / linger_ms + 2 * c / frame_bytes` frames. The end frame is not counted.
/// 5. **The ideal time.** That is what the link needs for the same records in the fullest possible frames, at flate2's
///    default level. For some records, a faster level takes more than twice as long. Your time ends when the records
///    are on the wire.
/// 6. **Holding.** A record is held from when `send` takes it until the write with the last byte of its frame has
///    returned. You may count each record's length, too. A record that fits into one frame together with all held
///    records is taken at once, whatever the link does. No other record has to be taken at once.
/// 7. **Giving up.** A caller gives up a `send` by dropping its future. If that drops a write that the `send` itself
///    was making, nothing more is promised of the stream.
/// 8. **A broken link.** `send` returns `Broken` if the link is known to be broken, even if that became known while the
///    record waited.
/// 9. **Limits.** The caller sends at most [`MAX_RECORDS`] records, and at most [`MAX_RECORDS`] frames come before an
///    end frame. Every number of a [`Policy`] is at least 1 and at most 2^20. `frame_bytes` is at least 64, and
///    `window_bytes` at least twice `frame_bytes`.
#[async_trait]
pub trait TelemetryReceiver: Send + 'static {
    /// Creates a receiver on this link. `frame_bytes` is the sender's [`Policy::frame_bytes`]. Called inside a tokio
    /// runtime.
    fn new(link: Arc<dyn LinkReader>, frame_bytes: usize) -> Self
    where
        Self: Sized;

    /// The next record, or `None` after the last.
    ///
    /// # Errors
    ///
    /// See [`ReceiveError`]. Which of these errors a damaged stream ends in is up to you.
    async fn next(&mut self) -> Result<Option<Vec<u8>>, ReceiveError>;
}
// ANCHOR_END: receiver

// ANCHOR: writer
/// The writing end of the link.
#[async_trait]
pub trait LinkWriter: Send + Sync {
    /// Puts bytes on the wire, and returns once all of them have been sent.
    ///
    /// That takes as long as the bandwidth requires, and longer while the buffer at the far end is full. Concurrent
    /// writes take turns. A write that is dropped half-way leaves a part of its bytes on the wire.
    ///
    /// # Errors
    ///
    /// [`LinkBroken`]. Once the link is broken, it stays broken.
    async fn write(&self, bytes: Vec<u8>) -> Result<(), LinkBroken>;
}
// ANCHOR_END: writer

// ANCHOR: reader
/// The reading end of the link.
#[async_trait]
pub trait LinkReader: Send + Sync {
    /// Returns bytes that have arrived, at least one and at most `max_bytes`. Waits while nothing has arrived. As few
    /// as one byte may come at a time, regardless of where frames begin and end. An empty result means that the link
    /// has ended.
    ///
    /// It answers only when all your tasks wait, even if bytes are there. So wait for it: polling or yielding is not
    /// enough.
    async fn read(&self, max_bytes: usize) -> Vec<u8>;
}
// ANCHOR_END: reader

// ANCHOR: policy
/// How a sender uses the link and its memory. Every number is at least 1 and at most 2^20.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// The longest content of a frame, in bytes. At least 64.
    pub frame_bytes: usize,
    /// The most a sender may hold, in bytes of records. At least twice `frame_bytes`.
    pub window_bytes: usize,
    /// How long a record may wait for other records to share its frame, in milliseconds.
    pub linger_ms: u64,
}
// ANCHOR_END: policy

/// The link is broken: nothing that is written arrives any more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkBroken;

/// Why a record was not taken, or why a stream could not be ended.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SendError {
    /// The record and its length don't fit into one frame.
    TooLarge,
    /// The link broke; data in flight may be lost.
    Broken,
}

// ANCHOR: receive_error
/// Why no more records come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReceiveError {
    /// The link ended before the end frame.
    Truncated,
    /// A frame, or its content, is longer than allowed.
    TooLarge,
    /// The stream differs in some other way from what a sender writes.
    Corrupt {
        /// What is wrong, for a person to read.
        reason: String,
    },
}
// ANCHOR_END: receive_error
