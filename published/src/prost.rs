//! `prost` as `ch01::wire_format`.
//!
//! The crate encodes and decodes readings; the framing is ours. Its errors are texts without a position. So the kind of
//! error is parsed from the text, and the position is where the crate stopped reading.
//!
//! The crate differs from the contract in three ways. It leaves out -0.0, which is not zero, so its sign is lost. It skips
//! groups in unknown fields, which the contract refuses. And it counts an unknown field as a level of nesting, so it refuses
//! one in the deepest reading that is allowed.

use ch01::wire_format::{DecodeError, DecodeFault, FrameError, MAX_PAYLOAD_BYTES, Reading, WireFormat, crc32c};
use prost::Message;
use prost::encoding::decode_varint;

#[derive(Clone, PartialEq, Message)]
struct Wire {
    #[prost(uint64, tag = "1")]
    sequence: u64,
    #[prost(sint32, tag = "2")]
    altitude_m: i32,
    #[prost(int64, tag = "3")]
    taken_at_ms: i64,
    #[prost(bool, tag = "4")]
    indoors: bool,
    #[prost(fixed32, tag = "5")]
    station: u32,
    #[prost(fixed64, tag = "6")]
    key: u64,
    #[prost(float, tag = "7")]
    humidity: f32,
    #[prost(double, tag = "8")]
    temperature_c: f64,
    #[prost(string, tag = "9")]
    place: String,
    #[prost(bytes = "vec", tag = "10")]
    signature: Vec<u8>,
    #[prost(sint32, repeated, tag = "11")]
    gusts: Vec<i32>,
    #[prost(string, repeated, tag = "12")]
    tags: Vec<String>,
    #[prost(uint32, optional, tag = "13")]
    battery_percent: Option<u32>,
    #[prost(message, optional, boxed, tag = "16")]
    corrects: Option<Box<Wire>>,
}

/// Both types have the same fields.
macro_rules! convert {
    ($from:ident to $to:ident) => {
        impl From<$from> for $to {
            fn from(it: $from) -> $to {
                $to {
                    sequence: it.sequence,
                    altitude_m: it.altitude_m,
                    taken_at_ms: it.taken_at_ms,
                    indoors: it.indoors,
                    station: it.station,
                    key: it.key,
                    humidity: it.humidity,
                    temperature_c: it.temperature_c,
                    place: it.place,
                    signature: it.signature,
                    gusts: it.gusts,
                    tags: it.tags,
                    battery_percent: it.battery_percent,
                    corrects: it.corrects.map(|it| Box::new((*it).into())),
                }
            }
        }
    };
}

convert!(Reading to Wire);
convert!(Wire to Reading);

pub struct Codec {
    buffer: Vec<u8>,
    broken: Option<FrameError>,
}

impl WireFormat for Codec {
    fn new() -> Self {
        Codec { buffer: Vec::new(), broken: None }
    }

    fn encode(&self, reading: &Reading) -> Vec<u8> {
        Wire::from(reading.clone()).encode_to_vec()
    }

    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError> {
        let mut rest = bytes;
        let wire = Wire::decode(&mut rest);
        wire.map(Reading::from)
            .map_err(|error| DecodeError { fault: fault(&error, rest), offset: bytes.len() - rest.len() })
    }

    fn frame(&self, reading: &Reading) -> Vec<u8> {
        let mut frame = Wire::from(reading.clone()).encode_length_delimited_to_vec();
        frame.extend(crc32c(&frame).to_le_bytes());
        frame
    }

    fn push(&mut self, bytes: &[u8]) {
        if self.broken.is_none() {
            self.buffer.extend(bytes);
        }
    }

    fn next(&mut self) -> Result<Option<Reading>, FrameError> {
        if let Some(error) = self.broken {
            return Err(error);
        }
        match self.next_frame() {
            Ok(None) => {
                // A large piece must not leave a large buffer behind.
                self.buffer.shrink_to_fit();
                Ok(None)
            }
            Ok(Some((begin, end))) => {
                let reading = self.decode(&self.buffer[begin..end]).map_err(FrameError::Payload);
                self.buffer.drain(..end + 4);
                reading.map(Some)
            }
            Err(error) => {
                (self.broken, self.buffer) = (Some(error), Vec::new());
                Err(error)
            }
        }
    }

    fn finish(&self) -> Result<(), FrameError> {
        let unfinished = (!self.buffer.is_empty()).then_some(FrameError::Unfinished);
        self.broken.or(unfinished).map_or(Ok(()), Err)
    }
}

impl Codec {
    /// Where the payload of the first frame begins and ends, if the frame is complete.
    fn next_frame(&self) -> Result<Option<(usize, usize)>, FrameError> {
        if is_cut(&self.buffer) {
            return Ok(None);
        }
        let mut rest = &self.buffer[..];
        let length = decode_varint(&mut rest).map_err(|_| FrameError::BadLength)?;
        if length > MAX_PAYLOAD_BYTES as u64 {
            return Err(FrameError::BadLength);
        }
        let begin = self.buffer.len() - rest.len();
        let end = begin + length as usize;
        let Some(checksum) = self.buffer.get(end..end + 4) else { return Ok(None) };
        if checksum != crc32c(&self.buffer[..end]).to_le_bytes() {
            return Err(FrameError::BadChecksum);
        }
        Ok(Some((begin, end)))
    }
}

/// Converts an error of the crate. `rest` is the unread input. The crate also calls a truncated varint invalid.
fn fault(error: &prost::DecodeError, rest: &[u8]) -> DecodeFault {
    let text = error.to_string();
    let known = [
        ("invalid varint", DecodeFault::VarintTooLong),
        ("invalid tag value", DecodeFault::InvalidTag),
        ("invalid key value", DecodeFault::InvalidTag),
        ("invalid wire type:", DecodeFault::WrongWireType),
        ("invalid wire type value", DecodeFault::UnsupportedWireType),
        ("unexpected end group", DecodeFault::UnsupportedWireType),
        ("recursion limit", DecodeFault::TooDeep),
        ("UTF-8", DecodeFault::InvalidUtf8),
    ];
    match known.into_iter().find(|(words, _)| text.contains(words)) {
        Some((_, DecodeFault::VarintTooLong)) if is_cut(rest) => DecodeFault::Truncated,
        Some((_, fault)) => fault,
        None => DecodeFault::Truncated,
    }
}

/// Whether these bytes are a truncated varint.
fn is_cut(bytes: &[u8]) -> bool {
    bytes.len() < 10 && bytes.iter().all(|byte| *byte >= 0x80)
}
