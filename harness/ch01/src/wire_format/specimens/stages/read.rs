//! Reads valid bytes, and trusts that all bytes are valid.

use ch01::wire_format::{DecodeError, FrameError, Reading, WireFormat};

pub struct Codec {}

impl WireFormat for Codec {
    fn new() -> Self {
        Codec {}
    }

    fn encode(&self, reading: &Reading) -> Vec<u8> {
        let mut out = Writer(Vec::new());
        out.reading(reading);
        out.0
    }

    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError> {
        let mut reading = Reading::default();
        Reader { bytes, at: 0 }.merge(&mut reading);
        Ok(reading)
    }

    fn frame(&self, _: &Reading) -> Vec<u8> {
        todo!()
    }

    fn push(&mut self, _: &[u8]) {
        todo!()
    }

    fn next(&mut self) -> Result<Option<Reading>, FrameError> {
        todo!()
    }

    fn finish(&self) -> Result<(), FrameError> {
        todo!()
    }
}

const VARINT: u8 = 0;
const I64: u8 = 1;
const LEN: u8 = 2;
const I32: u8 = 5;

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

struct Reader<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> Reader<'a> {
    fn merge(&mut self, reading: &mut Reading) {
        while self.at < self.bytes.len() {
            let tag = self.varint();
            match (tag >> 3, (tag & 7) as u8) {
                (1, VARINT) => reading.sequence = self.varint(),
                (2, VARINT) => reading.altitude_m = un_zig_zag(self.varint()),
                (3, VARINT) => reading.taken_at_ms = self.varint() as i64,
                (4, VARINT) => reading.indoors = self.varint() != 0,
                (5, I32) => reading.station = u32::from_le_bytes(self.fixed()),
                (6, I64) => reading.key = u64::from_le_bytes(self.fixed()),
                (7, I32) => reading.humidity = f32::from_le_bytes(self.fixed()),
                (8, I64) => reading.temperature_c = f64::from_le_bytes(self.fixed()),
                (9, LEN) => reading.place = self.text(),
                (10, LEN) => reading.signature = self.delimited().rest().to_vec(),
                (11, VARINT) => reading.gusts.push(un_zig_zag(self.varint())),
                (11, LEN) => {
                    let mut packed = self.delimited();
                    while packed.at < packed.bytes.len() {
                        reading.gusts.push(un_zig_zag(packed.varint()));
                    }
                }
                (12, LEN) => reading.tags.push(self.text()),
                (13, VARINT) => reading.battery_percent = Some(self.varint() as u32),
                (16, LEN) => self.delimited().merge(reading.corrects.get_or_insert_default()),
                (_, VARINT) => _ = self.varint(),
                (_, I64) => self.at += 8,
                (_, LEN) => _ = self.delimited(),
                (_, I32) => self.at += 4,
                _ => todo!(),
            }
        }
    }

    fn rest(&self) -> &'a [u8] {
        &self.bytes[self.at..]
    }

    fn varint(&mut self) -> u64 {
        let mut value = 0;
        for shift in (0..64).step_by(7) {
            let [byte] = self.fixed();
            value |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                break;
            }
        }
        value
    }

    fn fixed<const N: usize>(&mut self) -> [u8; N] {
        let value = *self.rest().first_chunk().unwrap();
        self.at += N;
        value
    }

    fn delimited(&mut self) -> Reader<'a> {
        let length = self.varint() as usize;
        self.at += length;
        Reader { bytes: &self.bytes[..self.at], at: self.at - length }
    }

    fn text(&mut self) -> String {
        String::from_utf8_lossy(self.delimited().rest()).into_owned()
    }
}
