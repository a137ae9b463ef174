//! The contract of `wire_format`.
//!
//! The schema is in Protocol Buffers, version 3; <https://protobuf.dev/programming-guides/encoding/> describes the wire
//! format. This contract is exact where that page leaves a choice.

use std::fmt;

use serde::{Deserialize, Serialize};

// ANCHOR: schema
/// What a weather station measured.
///
/// ```proto
/// syntax = "proto3";
///
/// message Reading {
///   uint64          sequence        = 1;   // wire type 0: varint
///   sint32          altitude_m      = 2;   // wire type 0: zig-zag, then varint
///   int64           taken_at_ms     = 3;   // wire type 0: varint of the 64 bits; below zero it takes ten bytes
///   bool            indoors         = 4;   // wire type 0
///   fixed32         station         = 5;   // wire type 5: four bytes, lowest first
///   fixed64         key             = 6;   // wire type 1: eight bytes, lowest first
///   float           humidity        = 7;   // wire type 5
///   double          temperature_c   = 8;   // wire type 1
///   string          place           = 9;   // wire type 2: length, then UTF-8
///   bytes           signature       = 10;  // wire type 2
///   repeated sint32 gusts           = 11;  // wire type 2, packed; read as single varints, too
///   repeated string tags            = 12;  // wire type 2, one after the other
///   optional uint32 battery_percent = 13;  // wire type 0; absent is not the same as 0
///   Reading         corrects        = 16;  // wire type 2: length, then a reading
/// }
/// ```
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Reading {
    /// Field 1: counts the readings of a station.
    pub sequence: u64,
    /// Field 2: the height above sea level, in metres; often negative.
    pub altitude_m: i32,
    /// Field 3: milliseconds since 1970; negative for older records.
    pub taken_at_ms: i64,
    /// Field 4: whether there is a roof above the station.
    pub indoors: bool,
    /// Field 5: the number of the station.
    pub station: u32,
    /// Field 6: a key that says whom to trust with the reading.
    pub key: u64,
    /// Field 7: the humidity, from 0 to 1, or NaN when the sensor is broken.
    pub humidity: f32,
    /// Field 8: the temperature, in degrees Celsius.
    pub temperature_c: f64,
    /// Field 9: the location of the station.
    pub place: String,
    /// Field 10: a signature, which may be any bytes.
    pub signature: Vec<u8>,
    /// Field 11: changes of the wind speed, in centimetres per second.
    pub gusts: Vec<i32>,
    /// Field 12: tags, which may be any text.
    pub tags: Vec<String>,
    /// Field 13: the battery level; absent for a station on mains power.
    pub battery_percent: Option<u32>,
    /// Field 16: the earlier reading that this one replaces.
    pub corrects: Option<Box<Reading>>,
}
// ANCHOR_END: schema

/// How deeply readings may be nested, not counting the outermost. The official Protocol Buffers readers stop at the
/// same depth.
pub const MAX_DEPTH: usize = 100;

/// The longest payload of a frame, in bytes.
pub const MAX_PAYLOAD_BYTES: usize = 4_096;

/// Memory that a decoder or a receiver may always use, in bytes.
pub const SLACK_BYTES: usize = 16 * 1024;

/// Memory that a decoder may use for each byte of its input, in bytes.
pub const BYTES_PER_INPUT_BYTE: usize = 128;

/// The greatest size of an encoded reading, of an input of `decode`, and of a whole stream, in bytes.
pub const MAX_BYTES: usize = 100_000;

/// How many frames a stream has at most.
pub const MAX_FRAMES: usize = 1_000;

// ANCHOR: codec
/// One end of a connection between machines that have nothing in common but this contract.
///
/// # Stage 1: Varints
///
/// - [`encode`](Self::encode) writes the fields in the order of their numbers: for each its tag, then its value.
/// - It writes each number in the fewest bytes. A negative `taken_at_ms` is the varint of its 64 bits.
/// - It leaves out a value that is zero or false.
///
/// In this stage, a reading has only `sequence` (field 1), `taken_at_ms` (field 3) and `indoors` (field 4). All three
/// have wire type 0.
///
/// # Stage 2: Write every field
///
/// - [`encode`](Self::encode) writes all fields of a [`Reading`], as its schema says. It packs `gusts` into one field.
/// - It leaves out values that are zero, false or empty, with three exceptions. An element of a list is always written.
///   An `Option` that is `Some` is always written, whatever is in it. And -0.0 is not zero: a number is left out only
///   if all its bits are 0.
/// - Every bit of a number arrives, even if the number is NaN.
///
/// Every value of a field's type may occur. A valid reading is nested at most [`MAX_DEPTH`] deep, not counting the
/// outermost. `encode` gets only valid readings.
///
/// # Stage 3: Read what others write
///
/// - [`decode`](Self::decode) accepts fields in any order. It skips unknown fields of the wire types 0, 1, 2 and 5.
/// - If a field comes more than once, the last one wins. But elements of lists are appended. A `corrects` that comes
///   again is merged into the first, field by field, by the same rules.
/// - `gusts` may be packed, single varints, or a mix of both.
/// - A varint in a tag, length or value may be padded to up to ten bytes.
/// - If a value has more bits than its field, the lower bits count. But any `bool` other than 0 is true.
///
/// # Stage 4: Refuse bad bytes
///
/// - Bad input is an error, never a panic. [`DecodeFault`] says which error.
/// - A varint is invalid if it doesn't end after ten bytes, or has a bit beyond the 64th.
/// - The error's offset counts from the first byte of the whole input. It lies between the tag of the faulty field and
///   the place where reading stopped.
///
/// If several things are wrong, any of them may be reported.
///
/// # Stage 5: Frames
///
/// A frame has three parts: the payload's length as a varint, the payload, and the [`crc32c`] of both in four bytes,
/// lowest first. The payload is a reading of at most [`MAX_PAYLOAD_BYTES`]. Other writers may pad the length.
///
/// - Bytes arrive in pieces of any size. [`next`](Self::next) returns the readings in order, each as soon as its frame
///   is complete.
/// - A wrong checksum is a final error: nothing is received after it.
/// - So is a length that is too large or no valid varint. That error comes at once.
/// - If the checksum is right but the payload is no valid reading, only that frame is lost.
/// - [`finish`](Self::finish) reports an unfinished frame.
///
/// # Stage 6: Little memory
///
/// - Decoding any `n` bytes takes at most `n` × [`BYTES_PER_INPUT_BYTE`] + [`SLACK_BYTES`] of memory, including the
///   result.
/// - Whenever [`next`](Self::next) has returned `None`, the receiving half holds at most [`MAX_PAYLOAD_BYTES`] +
///   [`SLACK_BYTES`]. This is true however much of the stream has passed, and however much of it came at once.
/// - Every promise holds for the largest readings and the longest streams, too: up to [`MAX_BYTES`], and up to
///   [`MAX_FRAMES`] frames.
///
/// # Fine print
///
/// 1. **Limits.** An encoded reading, an input of `decode` and a whole stream each have at most [`MAX_BYTES`]. A single
///    text or list may fill all of them. A stream has at most [`MAX_FRAMES`] frames.
/// 2. **Pieces.** A piece may hold a part of a frame, several frames, or no frame. It may be empty. It may come before
///    `next` has returned all earlier readings.
/// 3. **At once.** After a bad length, the receiver does not wait for the bytes that the length claims.
pub trait WireFormat: Send + 'static {
    /// Creates a new connection that has received nothing yet.
    fn new() -> Self
    where
        Self: Sized;

    /// Encodes a reading.
    fn encode(&self, reading: &Reading) -> Vec<u8>;

    /// Decodes all of these bytes as one reading. From stage 3 on.
    ///
    /// # Errors
    ///
    /// See [`DecodeFault`].
    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError>;

    /// Encodes a reading as a frame. The reading's bytes fit into a payload. From stage 5 on, like all below.
    fn frame(&self, reading: &Reading) -> Vec<u8>;

    /// Takes more bytes that have arrived.
    fn push(&mut self, bytes: &[u8]);

    /// Returns the next reading that has arrived completely, or `None` until more bytes arrive.
    ///
    /// # Errors
    ///
    /// Every error except [`FrameError::Payload`] is final: later calls return it again.
    fn next(&mut self) -> Result<Option<Reading>, FrameError>;

    /// Signals that no more bytes will come. Called after [`next`](Self::next) has returned `None`.
    ///
    /// # Errors
    ///
    /// [`FrameError::Unfinished`] if a frame has begun but has not ended.
    fn finish(&self) -> Result<(), FrameError>;
}
// ANCHOR_END: codec

// ANCHOR: errors
/// Why bytes are not a valid reading, and where the fault is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DecodeError {
    /// What is wrong.
    pub fault: DecodeFault,
    /// The position of the fault, counted from the first byte of the input. It may be anywhere from the tag of the
    /// faulty field to where reading stopped. For a field inside `corrects`, it is also the position in the whole
    /// input.
    pub offset: usize,
}

/// What may be wrong with bytes that should be a reading.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DecodeFault {
    /// The input, or the `corrects` or packed list that holds the field, ends before the field does.
    Truncated,
    /// A varint that does not end after ten bytes, or that has a bit beyond the 64th.
    VarintTooLong,
    /// A field number below 1 or above 2^29 - 1.
    InvalidTag,
    /// Wire type 3 or 4 (groups, which version 3 no longer writes), or 6 or 7 (which mean nothing). For a field of the
    /// schema, [`WrongWireType`](Self::WrongWireType) is also accepted.
    UnsupportedWireType,
    /// A field of the schema that has the wrong wire type.
    WrongWireType,
    /// Readings are nested more than [`MAX_DEPTH`] deep. The faulty field is a `corrects` beyond that depth.
    TooDeep,
    /// Text that is not UTF-8.
    InvalidUtf8,
}
// ANCHOR_END: errors

// ANCHOR: frame_error
/// Why a connection returns no more readings, or why one reading is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FrameError {
    /// The length is not a varint, or is above [`MAX_PAYLOAD_BYTES`].
    BadLength,
    /// The checksum does not match the bytes before it.
    BadChecksum,
    /// The checksum is right, but the payload is not a valid reading. Offsets count from the first byte of the payload.
    Payload(DecodeError),
    /// The connection ended in the middle of a frame.
    Unfinished,
}
// ANCHOR_END: frame_error

impl fmt::Display for DecodeError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:?} at offset {}", self.fault, self.offset)
    }
}

impl std::error::Error for DecodeError {}

impl fmt::Display for FrameError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            FrameError::Payload(error) => write!(out, "Payload: {error}"),
            other => write!(out, "{other:?}"),
        }
    }
}

impl std::error::Error for FrameError {}

/// The checksum of the frames, CRC-32C. The checksum of `123456789` is `0xe306_9283`.
///
/// The polynomial is Castagnoli's (Castagnoli, Bräuer and Herrmann 1993), as in iSCSI (RFC 3720, appendix B.4), with bits
/// reflected. It finds every error of up to three bits in a frame, and every burst of up to 32.
pub fn crc32c(bytes: &[u8]) -> u32 {
    const REFLECTED: u32 = 0x82f6_3b78;
    let step = |crc: u32, _| if crc & 1 == 1 { (crc >> 1) ^ REFLECTED } else { crc >> 1 };
    !bytes.iter().fold(!0, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), step))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_checksum_is_the_one_that_others_compute() {
        assert_eq!(crc32c(b"123456789"), 0xe306_9283);
        // RFC 3720, appendix B.4.
        assert_eq!(crc32c(&[0; 32]), 0x8a91_36aa);
        assert_eq!(crc32c(&[0xff; 32]), 0x62a8_ab43);
    }
}
