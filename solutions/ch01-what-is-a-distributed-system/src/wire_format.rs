//! Fallacy 8: "The network is homogeneous." That is false: machines represent data in different ways.
//!
//! Contract: `harness/ch01/src/wire_format/contract.rs`. Lesson: `cargo xtask lesson wire_format`.

use ch01::wire_format::{DecodeError, FrameError, Reading, WireFormat};
// learner: begin
use ch01::wire_format::{DecodeFault, MAX_DEPTH, MAX_PAYLOAD_BYTES, crc32c};
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch01::wire_format::{DecodeFault, MAX_DEPTH, MAX_PAYLOAD_BYTES, crc32c};

const VARINT: u8 = 0;
const I64: u8 = 1;
const LEN: u8 = 2;
const I32: u8 = 5;
// learner: end

/// One end of a connection.
pub struct Codec {
    // learner: begin
    // learner: | // Stage 5: what must be kept of the bytes that have arrived so far?
    /// The bytes that have arrived.
    buffer: Vec<u8>,
    /// Where the next frame begins in the buffer.
    begin: usize,
    /// The error after which nothing can be received any more.
    broken: Option<FrameError>,
    // learner: end
}

impl WireFormat for Codec {
    fn new() -> Self {
        // learner: begin
        // learner: | Codec {}
        Codec { buffer: Vec::new(), begin: 0, broken: None }
        // learner: end
    }

    fn encode(&self, reading: &Reading) -> Vec<u8> {
        // learner: begin
        // learner: | // Stage 2: all other fields.
        // learner: | let _ = reading;
        // learner: | todo!("stage 1: write fields 1, 3 and 4 unless they are zero: the tag, then the value")
        let mut out = Writer(Vec::new());
        out.reading(reading);
        out.0
        // learner: end
    }

    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError> {
        // learner: begin
        // learner: | // Stage 4: an error for bad bytes. Stage 6: believe no length.
        // learner: | let _ = bytes;
        // learner: | todo!("stage 3: read a tag, then what it announces, until nothing is left")
        let mut reading = Reading::default();
        Reader { bytes, at: 0, depth: 0 }.merge(&mut reading)?;
        Ok(reading)
        // learner: end
    }

    fn frame(&self, reading: &Reading) -> Vec<u8> {
        // learner: begin
        // learner: | let _ = reading;
        // learner: | todo!("stage 5: write length, payload, checksum")
        let mut out = Writer(Vec::new());
        out.bytes(&self.encode(reading));
        let checksum = crc32c(&out.0);
        out.0.extend(checksum.to_le_bytes());
        out.0
        // learner: end
    }

    fn push(&mut self, bytes: &[u8]) {
        // learner: begin
        // learner: | let _ = bytes;
        // learner: | todo!("stage 5: keep the bytes until a frame is complete")
        if self.broken.is_none() {
            self.buffer.extend(bytes);
        }
        // learner: end
    }

    fn next(&mut self) -> Result<Option<Reading>, FrameError> {
        // learner: begin
        // learner: | // Stage 6: give memory back before you return `None`.
        // learner: | todo!("stage 5: decode the next frame, if all of it has arrived")
        if let Some(error) = self.broken {
            return Err(error);
        }
        let (payload, end) = match self.next_frame() {
            Ok(None) => {
                // Drain all at once: if every frame moved the bytes after it, a large piece with many small frames
                // would take forever.
                self.buffer.drain(..self.begin);
                self.begin = 0;
                self.buffer.shrink_to(MAX_PAYLOAD_BYTES);
                return Ok(None);
            }
            Ok(Some(frame)) => frame,
            Err(error) => {
                self.broken = Some(error);
                self.buffer = Vec::new();
                return Err(error);
            }
        };
        let reading = self.decode(&self.buffer[payload]).map_err(FrameError::Payload);
        self.begin = end;
        reading.map(Some)
        // learner: end
    }

    fn finish(&self) -> Result<(), FrameError> {
        // learner: begin
        // learner: | todo!("stage 5: say whether the last frame has ended")
        match self.broken {
            Some(error) => Err(error),
            None if self.buffer.is_empty() => Ok(()),
            None => Err(FrameError::Unfinished),
        }
        // learner: end
    }
}

// learner: begin
impl Codec {
    /// Where the next frame's payload is in the buffer, and where the frame ends. `None` if the frame is not complete.
    fn next_frame(&self) -> Result<Option<(std::ops::Range<usize>, usize)>, FrameError> {
        let mut reader = Reader { bytes: &self.buffer, at: self.begin, depth: 0 };
        let length = match reader.varint() {
            Ok(length) => length,
            Err(DecodeError { fault: DecodeFault::Truncated, .. }) => return Ok(None),
            Err(_) => return Err(FrameError::BadLength),
        };
        if length > MAX_PAYLOAD_BYTES as u64 {
            return Err(FrameError::BadLength);
        }
        let payload = reader.at..reader.at + length as usize;
        let Some(checksum) = self.buffer[payload.start..].get(length as usize..length as usize + 4) else {
            return Ok(None);
        };
        if checksum != crc32c(&self.buffer[self.begin..payload.end]).to_le_bytes() {
            return Err(FrameError::BadChecksum);
        }
        let end = payload.end + checksum.len();
        Ok(Some((payload, end)))
    }
}

/// Maps numbers close to zero to small numbers: 0, -1, 1, -2, … become 0, 1, 2, 3, …
fn zig_zag(value: i32) -> u64 {
    u64::from(((value << 1) ^ (value >> 31)) as u32)
}

fn un_zig_zag(value: u64) -> i32 {
    let value = value as u32;
    (value >> 1) as i32 ^ -((value & 1) as i32)
}

/// Writes fields one after the other.
struct Writer(Vec<u8>);

impl Writer {
    fn reading(&mut self, reading: &Reading) {
        self.number(1, reading.sequence);
        self.number(2, zig_zag(reading.altitude_m));
        self.number(3, reading.taken_at_ms as u64);
        self.number(4, u64::from(reading.indoors));
        self.fixed(5, I32, &reading.station.to_le_bytes());
        self.fixed(6, I64, &reading.key.to_le_bytes());
        self.fixed(7, I32, &reading.humidity.to_le_bytes());
        self.fixed(8, I64, &reading.temperature_c.to_le_bytes());
        self.text(9, reading.place.as_bytes());
        self.text(10, &reading.signature);
        let mut gusts = Writer(Vec::new());
        for gust in &reading.gusts {
            gusts.varint(zig_zag(*gust));
        }
        self.text(11, &gusts.0);
        for tag in &reading.tags {
            self.tag(12, LEN);
            self.bytes(tag.as_bytes());
        }
        if let Some(percent) = reading.battery_percent {
            self.tag(13, VARINT);
            self.varint(u64::from(percent));
        }
        if let Some(corrects) = &reading.corrects {
            let mut inner = Writer(Vec::new());
            inner.reading(corrects);
            self.tag(16, LEN);
            self.bytes(&inner.0);
        }
    }

    fn varint(&mut self, mut value: u64) {
        while value > 0x7f {
            self.0.push(value as u8 | 0x80);
            value >>= 7;
        }
        self.0.push(value as u8);
    }

    fn tag(&mut self, number: u64, wire_type: u8) {
        self.varint(number << 3 | u64::from(wire_type));
    }

    fn bytes(&mut self, bytes: &[u8]) {
        self.varint(bytes.len() as u64);
        self.0.extend(bytes);
    }

    /// Writes a varint field, unless the value is zero.
    fn number(&mut self, number: u64, value: u64) {
        if value != 0 {
            self.tag(number, VARINT);
            self.varint(value);
        }
    }

    /// Writes a fixed-size field, unless all bits are zero.
    fn fixed(&mut self, number: u64, wire_type: u8, value: &[u8]) {
        if value.iter().any(|byte| *byte != 0) {
            self.tag(number, wire_type);
            self.0.extend(value);
        }
    }

    /// Writes a text or bytes field, unless it is empty.
    fn text(&mut self, number: u64, value: &[u8]) {
        if !value.is_empty() {
            self.tag(number, LEN);
            self.bytes(value);
        }
    }
}

/// Reads fields one after the other. `bytes` ends where the current message ends. It always begins where the whole
/// input begins, so that `at` is the right offset for an error at any depth.
struct Reader<'a> {
    bytes: &'a [u8],
    at: usize,
    depth: usize,
}

impl<'a> Reader<'a> {
    fn merge(&mut self, reading: &mut Reading) -> Result<(), DecodeError> {
        while self.at < self.bytes.len() {
            let begin = self.at;
            let (number, wire_type) = self.tag()?;
            match (number, wire_type) {
                (1, VARINT) => reading.sequence = self.varint()?,
                (2, VARINT) => reading.altitude_m = un_zig_zag(self.varint()?),
                (3, VARINT) => reading.taken_at_ms = self.varint()? as i64,
                (4, VARINT) => reading.indoors = self.varint()? != 0,
                (5, I32) => reading.station = u32::from_le_bytes(self.fixed()?),
                (6, I64) => reading.key = u64::from_le_bytes(self.fixed()?),
                (7, I32) => reading.humidity = f32::from_le_bytes(self.fixed()?),
                (8, I64) => reading.temperature_c = f64::from_le_bytes(self.fixed()?),
                (9, LEN) => reading.place = self.text()?,
                (10, LEN) => reading.signature = self.delimited()?.rest().to_vec(),
                (11, VARINT) => reading.gusts.push(un_zig_zag(self.varint()?)),
                (11, LEN) => {
                    let mut packed = self.delimited()?;
                    while packed.at < packed.bytes.len() {
                        reading.gusts.push(un_zig_zag(packed.varint()?));
                    }
                }
                (12, LEN) => reading.tags.push(self.text()?),
                (13, VARINT) => reading.battery_percent = Some(self.varint()? as u32),
                (16, LEN) => {
                    if self.depth == MAX_DEPTH {
                        return Err(DecodeError { fault: DecodeFault::TooDeep, offset: begin });
                    }
                    self.delimited()?.merge(reading.corrects.get_or_insert_default())?;
                }
                (1..=13 | 16, VARINT | I64 | LEN | I32) => {
                    return Err(DecodeError { fault: DecodeFault::WrongWireType, offset: begin });
                }
                _ => self.skip(wire_type, begin)?,
            }
        }
        Ok(())
    }

    fn error<T>(&self, fault: DecodeFault) -> Result<T, DecodeError> {
        Err(DecodeError { fault, offset: self.at })
    }

    fn rest(&self) -> &'a [u8] {
        &self.bytes[self.at..]
    }

    fn varint(&mut self) -> Result<u64, DecodeError> {
        let mut value = 0;
        for shift in (0..64).step_by(7) {
            let Some(byte) = self.rest().first() else { return self.error(DecodeFault::Truncated) };
            self.at += 1;
            let group = u64::from(byte & 0x7f);
            // The tenth byte has room for one bit.
            if shift == 63 && group > 1 {
                return self.error(DecodeFault::VarintTooLong);
            }
            value |= group << shift;
            if byte & 0x80 == 0 {
                return Ok(value);
            }
        }
        self.error(DecodeFault::VarintTooLong)
    }

    /// Reads the number and the wire type of the next field.
    fn tag(&mut self) -> Result<(u64, u8), DecodeError> {
        let tag = self.varint()?;
        match tag >> 3 {
            number @ 1..0x2000_0000 => Ok((number, (tag & 7) as u8)),
            _ => self.error(DecodeFault::InvalidTag),
        }
    }

    fn fixed<const N: usize>(&mut self) -> Result<[u8; N], DecodeError> {
        let Some(value) = self.rest().first_chunk() else { return self.error(DecodeFault::Truncated) };
        self.at += N;
        Ok(*value)
    }

    /// Reads a length, returns a reader for that many bytes, and continues after them. No memory is reserved for a
    /// forged length.
    fn delimited(&mut self) -> Result<Reader<'a>, DecodeError> {
        let length = self.varint()?;
        if length > self.rest().len() as u64 {
            return self.error(DecodeFault::Truncated);
        }
        let begin = self.at;
        self.at += length as usize;
        Ok(Reader { bytes: &self.bytes[..self.at], at: begin, depth: self.depth + 1 })
    }

    fn text(&mut self) -> Result<String, DecodeError> {
        let text = self.delimited()?;
        match str::from_utf8(text.rest()) {
            Ok(valid) => Ok(valid.to_owned()),
            Err(_) => text.error(DecodeFault::InvalidUtf8),
        }
    }

    /// Skips a field that the schema doesn't know.
    fn skip(&mut self, wire_type: u8, begin: usize) -> Result<(), DecodeError> {
        match wire_type {
            VARINT => self.varint().map(drop),
            I64 => self.fixed::<8>().map(drop),
            LEN => self.delimited().map(drop),
            I32 => self.fixed::<4>().map(drop),
            _ => Err(DecodeError { fault: DecodeFault::UnsupportedWireType, offset: begin }),
        }
    }
}
// learner: end
