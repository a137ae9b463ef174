//! Writes the three fields whose values are plain varints.

use ch01::wire_format::{DecodeError, FrameError, Reading, WireFormat};

pub struct Codec {}

impl WireFormat for Codec {
    fn new() -> Self {
        Codec {}
    }

    fn encode(&self, reading: &Reading) -> Vec<u8> {
        let mut out = Vec::new();
        for (number, value) in [(1, reading.sequence), (3, reading.taken_at_ms as u64), (4, u64::from(reading.indoors))]
        {
            if value != 0 {
                varint(&mut out, number << 3);
                varint(&mut out, value);
            }
        }
        out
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

fn varint(out: &mut Vec<u8>, mut value: u64) {
    while value > 0x7f {
        out.push(value as u8 | 0x80);
        value >>= 7;
    }
    out.push(value as u8);
}
