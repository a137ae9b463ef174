//! The harness's own implementation of the frame format. It parses the output of a sender, and builds the input of a
//! receiver. A frame's *content* is its length-prefixed records, and its *body* is that content, stored or deflated.
//!
//! The parser is lenient. It notes the first violation of the format and goes on as long as it can tell frames apart.
//! So a wrong checksum, say, fails the check of the format and no other.

use flate2::read::{DeflateDecoder, DeflateEncoder};
use flate2::{Compression, Crc};
use std::io::Read;
use std::ops::Range;

use super::super::contract::{FrameKind, HEADER_BYTES, LENGTH_BYTES};

// The layout of a frame's header.
pub const KIND_OFFSET: usize = 0;
pub const NUMBER_FIELD: Range<usize> = 1..5;
pub const LENGTH_FIELD: Range<usize> = 5..9;
pub const CHECKSUM_FIELD: Range<usize> = 9..HEADER_BYTES;

/// A frame of a stream.
#[derive(Clone, Debug)]
pub struct Frame {
    /// The offset in the stream where the frame begins.
    pub from: usize,
    /// The offset in the stream where the frame ends.
    pub to: usize,
    /// The frame's kind byte, which may be invalid.
    pub kind: u8,
    /// The length of the frame's content, in bytes.
    pub content_bytes: usize,
    /// The records in the frame.
    pub records: Vec<Vec<u8>>,
}

impl Frame {
    /// The length of the frame's body, in bytes.
    pub fn body_bytes(&self) -> usize {
        self.to - self.from - HEADER_BYTES
    }
}

/// A parsed stream.
#[derive(Clone, Debug, Default)]
pub struct Stream {
    /// The stream's frames, without the end frame.
    pub frames: Vec<Frame>,
    /// Where the end frame ends.
    pub ended_at: Option<usize>,
    /// The first violation of the format: what was expected, and what was there.
    pub fault: Option<(String, String)>,
}

impl Stream {
    /// Every record, with its frame.
    pub fn records(&self) -> impl Iterator<Item = (&Frame, &Vec<u8>)> {
        self.frames.iter().flat_map(|frame| frame.records.iter().map(move |record| (frame, record)))
    }

    fn fault(&mut self, expected: impl Into<String>, actual: impl Into<String>) {
        self.fault.get_or_insert_with(|| (expected.into(), actual.into()));
    }
}

fn big_endian(bytes: &[u8]) -> usize {
    bytes.iter().fold(0, |value, byte| value << 8 | usize::from(*byte))
}

/// Parses a stream.
pub fn read(bytes: &[u8], frame_bytes: usize) -> Stream {
    let mut stream = Stream::default();
    let mut at = 0;
    while at < bytes.len() {
        let whole = bytes[at..].len() >= HEADER_BYTES
            && big_endian(&bytes[at..][LENGTH_FIELD]) <= bytes[at + HEADER_BYTES..].len();
        let number = stream.frames.len();
        if stream.ended_at.is_some() {
            stream.fault("nothing after the end frame", format!("{} more bytes, from byte {at} on", bytes.len() - at));
            return stream;
        }
        if !whole {
            stream.fault(
                "whole frames",
                format!("frame {number}, from byte {at} on, is truncated or has a wrong length"),
            );
            return stream;
        }
        let to = at + HEADER_BYTES + big_endian(&bytes[at..][LENGTH_FIELD]);
        read_frame(&mut stream, &bytes[at..to], at, frame_bytes);
        at = to;
    }
    if stream.ended_at.is_none() {
        stream.fault("an end frame at the end", "a stream without one");
    }
    stream
}

/// Adds the frame that begins at offset `from` to the stream.
fn read_frame(stream: &mut Stream, bytes: &[u8], from: usize, frame_bytes: usize) {
    let expected = stream.frames.len();
    let kind = bytes[KIND_OFFSET];
    let number = big_endian(&bytes[NUMBER_FIELD]);
    let checksum = big_endian(&bytes[CHECKSUM_FIELD]);
    let body = &bytes[HEADER_BYTES..];
    if number != expected {
        stream.fault(format!("frame {expected} is numbered {expected}"), format!("its number is {number}"));
    }
    let sum = checksum_of(&bytes[..CHECKSUM_FIELD.start], body) as usize;
    if checksum != sum {
        let actual = format!("{checksum:#010x}");
        stream.fault(format!("the checksum of frame {expected} is {sum:#010x}"), actual);
    }
    let to = from + bytes.len();
    let content = match kind {
        kind if kind == FrameKind::Stored as u8 => body.to_vec(),
        kind if kind == FrameKind::Deflated as u8 => inflate(stream, body, frame_bytes),
        kind if kind == FrameKind::End as u8 => {
            if !body.is_empty() {
                stream.fault("an end frame without a body", format!("a body of {} bytes", body.len()));
            }
            stream.ended_at = Some(to);
            return;
        }
        kind => {
            stream.fault(format!("frame {expected} is of kind 0, 1 or 2"), format!("kind {kind}"));
            Vec::new()
        }
    };
    if content.len() > frame_bytes {
        stream.fault(format!("contents of at most {frame_bytes} bytes"), format!("{} bytes or more", content.len()));
    }
    if content.is_empty() {
        stream.fault("frames of one record or more", format!("frame {expected} has none"));
    }
    let records = split(stream, &content);
    stream.frames.push(Frame { from, to, kind, content_bytes: content.len(), records });
}

fn inflate(stream: &mut Stream, body: &[u8], frame_bytes: usize) -> Vec<u8> {
    let mut content = Vec::new();
    // A DEFLATE stream that was never ended reads on into the extra byte, which begins no valid block.
    let mut decoder = DeflateDecoder::new(body.chain(&[0xff][..]));
    // Any limit above `frame_bytes` shows that a content is too long. Such a body may not be read to its end, so only
    // the others are checked for leftover bytes.
    let inflated = decoder.by_ref().take(4 * frame_bytes as u64).read_to_end(&mut content);
    if inflated.is_err() || content.len() <= frame_bytes && decoder.total_in() != body.len() as u64 {
        let number = stream.frames.len();
        stream.fault(
            format!("the body of frame {number} is one DEFLATE stream"),
            "it is invalid, unfinished, or followed by more bytes",
        );
    }
    content
}

/// Splits the content of a frame into its records.
fn split(stream: &mut Stream, content: &[u8]) -> Vec<Vec<u8>> {
    let mut records = Vec::new();
    let mut rest = content;
    while !rest.is_empty() {
        let record =
            rest.split_at_checked(LENGTH_BYTES).and_then(|(length, rest)| rest.split_at_checked(big_endian(length)));
        let Some((record, after)) = record else {
            let number = stream.frames.len();
            let index = content.len() - rest.len();
            stream.fault(
                format!("the content of frame {number} is made of whole records"),
                format!("from byte {index} of its {} bytes on, there is no whole record", content.len()),
            );
            break;
        };
        records.push(record.to_vec());
        rest = after;
    }
    records
}

fn checksum_of(header: &[u8], body: &[u8]) -> u32 {
    let mut crc = Crc::new();
    crc.update(header);
    crc.update(body);
    crc.sum()
}

/// Deflates at flate2's default level.
pub fn deflate(content: &[u8]) -> Vec<u8> {
    let mut body = Vec::new();
    DeflateEncoder::new(content, Compression::default()).read_to_end(&mut body).expect("a slice can be read");
    body
}

/// Puts empty blocks before a DEFLATE stream, to make it `bytes` long. Does nothing if less than 20 bytes are missing.
pub fn pad(body: &mut Vec<u8>, bytes: usize) {
    if let Some(missing @ 20..) = bytes.checked_sub(body.len()) {
        // An empty stored block takes five bytes, or six together with an empty block of fixed codes. Every number from
        // 20 on is a sum of fives and sixes.
        let sixes = [2, 0, 0, 0, 0xff, 0xff].repeat(missing % 5);
        *body = [&[0, 0, 0, 0xff, 0xff].repeat((missing - sixes.len()) / 5)[..], &sixes, body].concat();
    }
}

/// The header of a frame with these fields, with the right checksum for `body`.
fn header(kind: u8, number: u32, length: u32, body: &[u8]) -> Vec<u8> {
    let mut header = vec![kind];
    header.extend(number.to_be_bytes());
    header.extend(length.to_be_bytes());
    header.extend(checksum_of(&header, body).to_be_bytes());
    header
}

/// A frame with that body.
pub fn frame(kind: FrameKind, number: u32, body: &[u8]) -> Vec<u8> {
    frame_of_kind(kind as u8, number, body)
}

/// A frame with that kind byte, which need not be a valid kind.
pub fn frame_of_kind(kind: u8, number: u32, body: &[u8]) -> Vec<u8> {
    let length = u32::try_from(body.len()).expect("bodies are small");
    let mut frame = header(kind, number, length, body);
    frame.extend_from_slice(body);
    frame
}

/// A frame header that announces a body of that length. The body never comes.
pub fn huge_frame(kind: u8, number: u32, length: u32) -> Vec<u8> {
    header(kind, number, length, &[])
}

/// A content that announces this length for its first record. Apart from that length it is valid, so no other mistake
/// gives it away.
pub fn huge_record(length: u32) -> Vec<u8> {
    [length.to_be_bytes().to_vec(), content([&b"that was all".to_vec()])].concat()
}

/// The first `bytes` bytes of a record. A whole record comes before it, unless it is the first.
pub fn torn_record(bytes: usize, is_first: bool) -> Vec<u8> {
    let whole = b"all of it".to_vec();
    let torn_from = LENGTH_BYTES + whole.len();
    let mut content = content([&whole, &b"a part of it".to_vec()]);
    content.truncate(torn_from + bytes);
    content.split_off(if is_first { torn_from } else { 0 })
}

/// The content of a frame with these records.
pub fn content<'a>(records: impl IntoIterator<Item = &'a Vec<u8>>) -> Vec<u8> {
    let mut content = Vec::new();
    for record in records {
        content.extend(u32::try_from(record.len()).expect("records are small").to_be_bytes());
        content.extend_from_slice(record);
    }
    content
}

/// Packs records into the fullest possible frames.
pub fn pack(records: &[Vec<u8>], frame_bytes: usize, max_records: usize) -> Vec<&[Vec<u8>]> {
    let mut frames = Vec::new();
    let mut rest = records;
    while !rest.is_empty() {
        let mut bytes = 0;
        let fits = |record: &&Vec<u8>| {
            bytes += LENGTH_BYTES + record.len();
            bytes <= frame_bytes
        };
        let count = rest.iter().take(max_records).take_while(fits).count().max(1);
        let (frame, more) = rest.split_at(count);
        frames.push(frame);
        rest = more;
    }
    frames
}

/// The frame, renumbered as if `more` additional frames had come before it.
pub fn renumbered(frame: &[u8], more: u32) -> Vec<u8> {
    let number = u32::try_from(big_endian(&frame[NUMBER_FIELD])).expect("four bytes");
    frame_of_kind(frame[KIND_OFFSET], number + more, &frame[HEADER_BYTES..])
}

/// How many bytes the same records take in the fullest frames, deflated where that helps.
pub fn ideal_bytes(records: &[Vec<u8>], frame_bytes: usize) -> usize {
    let bodies = pack(records, frame_bytes, usize::MAX).into_iter().map(|records| {
        let content = content(records);
        HEADER_BYTES + deflate(&content).len().min(content.len())
    });
    bodies.sum::<usize>() + HEADER_BYTES
}

/// A label for diagrams: the frame that begins with these bytes, if they look like a frame.
pub fn frame_label(bytes: &[u8]) -> String {
    if bytes.len() < HEADER_BYTES {
        return String::new();
    }
    let number = big_endian(&bytes[NUMBER_FIELD]);
    match bytes[KIND_OFFSET] {
        0 => format!(": frame {number}, stored"),
        1 => format!(": frame {number}, deflated"),
        2 => format!(": end frame {number}"),
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn records(count: usize) -> Vec<Vec<u8>> {
        (0..count).map(|nth| vec![b'a' + nth as u8; nth * 3]).collect()
    }

    fn stream(records: &[Vec<u8>]) -> Vec<u8> {
        let mut bytes = Vec::new();
        let frames = pack(records, 40, 3);
        for (number, records) in frames.iter().enumerate() {
            let content = content(*records);
            bytes.extend(match number % 2 {
                0 => frame(FrameKind::Stored, number as u32, &content),
                _ => frame(FrameKind::Deflated, number as u32, &deflate(&content)),
            });
        }
        bytes.extend(frame(FrameKind::End, frames.len() as u32, &[]));
        bytes
    }

    #[test]
    fn what_is_written_is_read() {
        let sent = records(8);
        let read = read(&stream(&sent), 40);
        assert_eq!(read.fault, None);
        assert_eq!(read.records().map(|(_, record)| record.clone()).collect::<Vec<_>>(), sent);
        assert_eq!(read.ended_at, Some(stream(&sent).len()));
    }

    #[test]
    fn every_changed_byte_is_noticed() {
        let bytes = stream(&records(8));
        for index in 0..bytes.len() {
            let mut bytes = bytes.clone();
            bytes[index] ^= 0x10;
            assert!(read(&bytes, 40).fault.is_some(), "byte {index}");
        }
    }

    #[test]
    fn every_cut_is_noticed() {
        let bytes = stream(&records(8));
        for length in 0..bytes.len() {
            assert!(read(&bytes[..length], 40).fault.is_some(), "{length} bytes");
        }
    }
}
