//! Writes every field, and reads nothing.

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

    fn decode(&self, _: &[u8]) -> Result<Reading, DecodeError> {
        todo!()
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
