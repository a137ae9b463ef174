//! Streams of frames for the learner's frame decoder. A frame is a varint length, a payload and a CRC-32C, and a valid
//! payload is an encoded reading.
//!
//! A [`Stream`] also says in which `pieces` its bytes arrive, and how many `calls` of `next` follow each piece.
//! `Frame::least` is the size to which a length is padded. `index` is the number of the run.
//!
//! The term *reading* is defined in `wire_format/mod.rs`.

use proptest::collection::vec;
use proptest::prelude::Just;
use proptest::sample::{Index, select};
use proptest::strategy::{BoxedStrategy, Strategy};
use proptest::{arbitrary::any, prop_oneof};

use super::readings::bits;
use super::{case, faults, mixed};
use crate::wire_format::contract::{FrameError, MAX_BYTES, MAX_FRAMES, MAX_PAYLOAD_BYTES, crc32c};
use crate::wire_format::world::craft::{field, frame, padded, tag, varint, wire};
use crate::wire_format::world::samples;
use crate::wire_format::world::schema::{SEQUENCE_TAG, SIGNATURE, TAGS};
use crate::wire_format::world::stream::{ALL, Frame, Stream};

const CHECKSUM_BYTES: usize = 4;

/// A reading that takes `len` bytes, where `len` is from 3 to 16,386.
fn payload_of(len: usize) -> Vec<u8> {
    // The tag takes one byte, and the length two.
    let signature = vec![len as u8; len - 3];
    [tag(SIGNATURE, wire::LEN), padded(signature.len() as u64, 2), signature].concat()
}

/// Any frame. Its payload is valid, or has the kind of fault that the index chooses.
fn any_frame(fault: Option<u64>) -> BoxedStrategy<Frame> {
    let len = prop_oneof![select(&[127, 128, 256, MAX_PAYLOAD_BYTES][..]), 3..MAX_PAYLOAD_BYTES];
    let small =
        select(vec![vec![], vec![SEQUENCE_TAG, 1], vec![SEQUENCE_TAG, 2], field(SIGNATURE, wire::LEN, &frame(&[]))]);
    let valid = prop_oneof![3 => small, 2 => len.prop_map(payload_of), 1 => mixed::valid()].prop_map(Frame::of).boxed();
    let faulty = |index| {
        let input = if index == 0 { Just(samples::nested_fault()).boxed() } else { faults::any_fault(index) };
        input.prop_map(|input| Frame { fault: Some(input.expected), ..Frame::of(input.bytes) })
    };
    let frame = fault.map_or(valid.clone(), |index| prop_oneof![valid, faulty(index)].boxed());
    let fits = frame.prop_filter("it fits a frame", |frame| frame.payload.len() <= MAX_PAYLOAD_BYTES);
    (fits, mixed::padding()).prop_map(|(frame, least)| Frame { least, ..frame }).boxed()
}

/// How many correct frames a stream has.
#[derive(Clone, Copy, PartialEq)]
pub enum Length {
    /// Up to four.
    Short,
    /// The frames are repeated up to a limit: in turn that of the frames and that of the bytes.
    Long,
}

/// The payloads of a stream's frames.
#[derive(Clone, Copy, PartialEq)]
enum Payloads {
    Valid,
    SomeInvalid,
}

/// The limits of a random stream. They leave room for a faulty frame and for a few small ones after it. The 60 bytes
/// cover the faulty frame's length and checksum (up to 14 bytes) and those small frames.
const MAX_LEADING_FRAMES: usize = MAX_FRAMES - 5;
const MAX_LEADING_BYTES: usize = MAX_BYTES - MAX_PAYLOAD_BYTES - 60;

/// Correct frames, with any pieces and any calls of `next`. There is room for a few more frames.
fn any_stream(index: u64, length: Length, what: &'static str, payloads: Payloads) -> BoxedStrategy<Stream> {
    // `released_runs.txt` gives the long streams the numbers 5, 11, 17 and 23, so they alternate between the limits.
    let reaches_frame_limit = index % 12 < 6;
    // The rare first alternative lets proptest shrink a long stream to a short one.
    let long = prop_oneof![1 => Just(false), 99 => Just(length == Length::Long)];
    let size = prop_oneof![3 => Just(1), 3 => 1usize..60, 1 => 60usize..40_000, 2 => Just(MAX_BYTES)];
    let calls = prop_oneof![Just(vec![ALL]), vec(select(&[0, 1, 2, ALL][..]), 1..4)];
    let build =
        move |(long, mut frames, mut pieces, has_empty_piece, calls): (bool, Vec<Frame>, Vec<usize>, bool, _)| {
            if long && reaches_frame_limit {
                // Such frames have at most 93 bytes, so the most frames still fit into `MAX_LEADING_BYTES`.
                frames.retain(|frame| frame.payload.len() < 80);
                frames.push(Frame::of(vec![SEQUENCE_TAG, 3]));
            } else if long {
                frames.push(Frame::of(payload_of(MAX_PAYLOAD_BYTES)));
            }
            let count = if long { MAX_LEADING_FRAMES } else { frames.len() };
            let stream = Stream::of(what, frames.into_iter().cycle().take(count), MAX_LEADING_BYTES);
            // Small pieces alone would make a long stream slow.
            pieces.extend((stream.bytes.len() > 1_000).then_some(stream.bytes.len() / 40));
            pieces.extend(has_empty_piece.then_some(0));
            Stream { pieces, calls, ..stream }
        };
    let frames = vec(any_frame((payloads == Payloads::SomeInvalid).then_some(index)), 0..5);
    (long, frames, vec(size, 1..3), any::<bool>(), calls).prop_map(build).boxed()
}

/// Correct frames that come before a fault. In some cases, payloads are not valid readings.
fn before_a_fault(index: u64, length: Length, what: &'static str) -> BoxedStrategy<Stream> {
    let payloads = if index % 5 == 4 { Payloads::SomeInvalid } else { Payloads::Valid };
    any_stream(index, length, what, payloads)
}

/// Two small frames: at once, and byte by byte. Finds a decoder that takes one piece for one frame.
pub fn two_frames() -> Vec<Stream> {
    let stream = Stream::of("of two frames", [vec![SEQUENCE_TAG, 1], vec![SEQUENCE_TAG, 2]].map(Frame::of), MAX_BYTES);
    vec![Stream { pieces: vec![stream.bytes.len()], ..stream.clone() }, Stream { pieces: vec![1], ..stream }]
}

/// Three small frames, each of which arrives before `next` has returned `None`. Finds a decoder that tidies its buffer
/// only when `next` returns `None`.
pub fn never_idle(_: u64) -> Just<Stream> {
    let stream =
        Stream::of("of three frames", [1, 2, 3].map(|sequence| Frame::of(vec![SEQUENCE_TAG, sequence])), MAX_BYTES);
    Just(Stream { pieces: vec![stream.bytes.len() / 3], calls: vec![1], ..stream })
}

/// The longest frame there is, byte by byte. Finds a buffer limit that forgets the length or the checksum.
pub fn longest_frame(_: u64) -> Just<Stream> {
    let longest = Frame { least: 10, ..Frame::of(payload_of(MAX_PAYLOAD_BYTES)) };
    Just(Stream { pieces: vec![1], ..Stream::of("with the longest frame", [longest], MAX_BYTES) })
}

/// Fault-free streams with the most bytes and with the most frames. Finds limits that the contract does not have.
pub fn fullest() -> Vec<Stream> {
    vec![
        // With length and checksum each frame has 4,000 bytes, so 25 are exactly `MAX_BYTES`.
        Stream::of("of long frames", vec![Frame::of(payload_of(3_994)); 25], MAX_BYTES),
        Stream::of("of 1,000 frames", (0..MAX_FRAMES).map(|nth| Frame::of(payload_of(3 + nth % 9))), MAX_BYTES),
    ]
}

/// A fault-free stream. Finds a decoder that depends on where the pieces end.
pub fn fault_free(index: u64, length: Length) -> BoxedStrategy<Stream> {
    any_stream(index, length, "with nothing wrong", Payloads::Valid)
}

const WRONG_CHECKSUMS: usize = 9;

/// Checksums that a lenient decoder might accept instead of `crc`, and `crc` with this bit flipped in each byte.
fn wrong_checksums(crc: u32, payload: &[u8], bit: u8) -> [u32; WRONG_CHECKSUMS] {
    let flipped = |byte: u8| crc ^ (1 << (8 * byte + bit));
    [0, u32::MAX, !crc, crc.swap_bytes(), crc32c(payload), flipped(0), flipped(1), flipped(2), flipped(3)]
}

/// A stream with a frame that has one flipped bit, or a checksum that was computed in another way. Finds a decoder that
/// compares the checksum only in part, or not at all.
pub fn damaged(index: u64, length: Length) -> BoxedStrategy<Stream> {
    // Half of the runs use one of the wrong checksums. The others flip a random bit after the length.
    let checksum_case = index as usize % (2 * WRONG_CHECKSUMS);
    let build = move |(stream, frame, at, bit, good_frame_follows): (Stream, Frame, Index, u8, bool)| {
        let right = frame.bytes();
        let mut bad = right.clone();
        let checksum = right.len() - CHECKSUM_BYTES;
        let candidates = wrong_checksums(crc32c(&right[..checksum]), &frame.payload, bit);
        if let Some(forged) = candidates.get(checksum_case) {
            bad[checksum..].copy_from_slice(&forged.to_le_bytes());
        }
        let mut mark = checksum;
        if bad == right {
            mark = right.len() - 1 - at.index(frame.payload.len() + CHECKSUM_BYTES);
            bad[mark] ^= 1 << bit;
        }
        stream.broken_by(FrameError::BadChecksum, &bad, mark, good_frame_follows)
    };
    // In every fourth run the payload may be invalid too. The error must still be the one for the checksum.
    let payload_fault = index.is_multiple_of(4).then_some(index / 4);
    let frame = any_frame(payload_fault);
    let stream = before_a_fault(index, length, "with a wrong checksum");
    (stream, frame, any::<Index>(), 0u8..8, any::<bool>()).prop_map(build).boxed()
}

/// A stream that ends in the middle of a frame without a payload. Run 0 pads its length. Finds a `finish` that looks
/// only for missing payload.
pub fn cut_empty(index: u64) -> BoxedStrategy<Stream> {
    cut_inside(index, Length::Short, Just(Frame { least: 2 - index as usize, ..Frame::of(vec![]) }).boxed())
}

/// A stream that ends in the middle of any frame. Finds a `finish` that reports a clean end there.
pub fn cut(index: u64, length: Length) -> BoxedStrategy<Stream> {
    cut_inside(index, length, any_frame(None))
}

/// A stream that ends in the middle of this frame, often where a part of the frame begins or ends.
fn cut_inside(index: u64, length: Length, frame: BoxedStrategy<Frame>) -> BoxedStrategy<Stream> {
    let build = move |(mut stream, frame, at): (Stream, Frame, Index)| {
        let bytes = frame.bytes();
        let checksum = bytes.len() - CHECKSUM_BYTES;
        let ends = [1, checksum - frame.payload.len(), checksum, bytes.len() - 1, 1 + at.index(bytes.len() - 1)];
        stream.bytes.extend(&bytes[..case(index, &ends)]);
        Stream { mark: Some(stream.bytes.len()), ..stream }
    };
    (before_a_fault(index, length, "that is cut off"), frame, any::<Index>()).prop_map(build).boxed()
}

/// A stream with a length that no frame may have, and without the bytes that the length claims. Some chosen lengths
/// come in turn before the random ones. Finds a decoder that truncates the length, or waits for the payload before it
/// checks.
pub fn too_long(index: u64, length: Length) -> BoxedStrategy<Stream> {
    // Nothing follows the ten chosen lengths, so their error has to come without further bytes. In every second later
    // run, a good frame follows that must not come out.
    let good_frame_follows = index > 10 && index.is_multiple_of(2);
    let limit = MAX_PAYLOAD_BYTES as u64;
    // Without the excess bytes or bits, most of these lengths are small.
    let mut lengths = [limit + 1, 1 << 16, 1 << 21, 1 << 32, 1 << 63, u64::MAX].map(varint).to_vec();
    lengths.extend([0x80, 0x02, 0x40].map(|last| [&[0x80; 9][..], &[last]].concat()));
    lengths.push(padded(limit + 1, 10));
    let drawn = || (bits(), mixed::padding()).prop_map(move |(claim, len)| padded(claim.max(limit + 1), len)).boxed();
    let build = move |(stream, claim): (Stream, Vec<u8>)| {
        stream.broken_by(FrameError::BadLength, &claim, 0, good_frame_follows)
    };
    let stream = before_a_fault(index, length, "with a length that is too large or is not a valid varint");
    let claim = lengths.get(index as usize).map_or_else(drawn, |claim| Just(claim.clone()).boxed());
    (stream, claim).prop_map(build).boxed()
}

const UNREADABLE: &str = "in which some payloads are not valid readings";

/// A stream of correct frames in which some payloads are not valid readings. Finds a decoder that does not carry on
/// after such a payload.
pub fn unreadable(index: u64, length: Length) -> BoxedStrategy<Stream> {
    any_stream(index, length, UNREADABLE, Payloads::SomeInvalid)
}

/// The most frames there may be, of which only the last has a valid reading. Finds a decoder that gives up after many
/// errors.
pub fn nearly_all_unreadable(_: u64) -> Just<Stream> {
    const INVALID_TAG: u8 = 0;
    let frames =
        (1..=MAX_FRAMES).map(|nth| Frame::of(vec![if nth < MAX_FRAMES { INVALID_TAG } else { SEQUENCE_TAG }, 1]));
    Just(Stream::of(UNREADABLE, frames, MAX_BYTES))
}

/// The longest frames, in four pieces that are each more than a receiver may hold. A receiver may have a separate path
/// for each part of a frame that it waits for, and each path must free memory. So the pieces end in different parts.
pub fn bursts(index: u64) -> Just<Stream> {
    const LENGTH_BYTES: usize = 3;
    const FRAMES_PER_PIECE: usize = 6;
    const PIECES: usize = 4;
    let first_cut = index as usize * PIECES;
    let checksum = LENGTH_BYTES + MAX_PAYLOAD_BYTES;
    let cuts = [0, 1, LENGTH_BYTES, checksum - 1, checksum, checksum + CHECKSUM_BYTES - 1];
    let frames = (0..PIECES * FRAMES_PER_PIECE).map(|nth| {
        // Each cut comes once after a reading, and once after a payload that is not valid.
        let valid = (first_cut + nth / FRAMES_PER_PIECE) < cuts.len();
        let payload = if valid { payload_of(MAX_PAYLOAD_BYTES) } else { vec![0; MAX_PAYLOAD_BYTES] };
        Frame { least: LENGTH_BYTES, ..Frame::of(payload) }
    });
    let stream = Stream::of("of the longest frames", frames, MAX_BYTES);
    let mut pieces = Vec::new();
    let mut arrived = 0;
    for (frames, cut) in stream.whole.chunks(FRAMES_PER_PIECE).zip(cuts.iter().cycle().skip(first_cut)) {
        // The last frame of a piece starts where the one before it ends.
        let (_, last_frame_start) = frames[FRAMES_PER_PIECE - 2];
        let end = last_frame_start + cut;
        pieces.push(end - arrived);
        arrived = end;
    }
    Just(Stream { pieces, ..stream })
}

/// Frames of every size, in small and then ever larger pieces. Finds a buffer that never shrinks.
pub fn growing_pieces(nth: u64) -> Just<Stream> {
    let payload = |nth: usize| payload_of(if nth.is_multiple_of(4) { MAX_PAYLOAD_BYTES } else { 131 + nth % 50 });
    let sizes = [
        (25_000, vec![1]),
        (MAX_BYTES, vec![700, 1, 3_000, MAX_PAYLOAD_BYTES]),
        // 20,481 is one byte more than a receiver may hold.
        (MAX_BYTES, vec![11_000, 16_000, 20_481, 50_000]),
    ];
    let (max_bytes, pieces) = sizes[nth as usize].clone();
    Just(Stream { pieces, ..Stream::of("of small and large frames", (0..).map(payload).map(Frame::of), max_bytes) })
}

/// Readings that take much more memory than their bytes, many pieces before the first `next`, and invalid payloads.
/// Finds memory that is kept after the results were returned.
pub fn costly(nth: u64) -> Just<Stream> {
    let of = |what, payload| Stream::of(what, vec![Frame::of(payload); MAX_FRAMES], MAX_BYTES);
    // 2,048 empty tags fill a payload. A payload of 95 bytes makes a frame of 100, so 1,000 of them fill a stream.
    let streams = [
        Stream::of("with 2,048 empty tags", [Frame::of(field(TAGS, wire::LEN, b"").repeat(2_048))], MAX_BYTES),
        Stream { pieces: vec![5], calls: vec![0], ..of("of 1,000 frames", vec![SEQUENCE_TAG, 1]) },
        Stream { pieces: vec![100], ..of("of 1,000 frames", payload_of(95)) },
        of("of 1,000 frames whose payloads are not valid readings", vec![0; 95]),
    ];
    Just(streams[nth as usize].clone())
}
