//! Fallacy 8: "The network is homogeneous." That is false: machines represent data in different ways.
//!
//! Contract: `harness/ch01/src/wire_format/contract.rs`. Lesson: `cargo xtask lesson wire_format`.

use ch01::wire_format::{DecodeError, FrameError, Reading, WireFormat};

// You will probably need these too.
#[allow(unused_imports)]
use ch01::wire_format::{DecodeFault, MAX_DEPTH, MAX_PAYLOAD_BYTES, crc32c};

/// One end of a connection.
pub struct Codec {
    // Stage 5: what must be kept of the bytes that have arrived so far?
}

impl WireFormat for Codec {
    fn new() -> Self {
        Codec {}
    }

    fn encode(&self, reading: &Reading) -> Vec<u8> {
        // Stage 2: all other fields.
        let _ = reading;
        todo!("stage 1: write fields 1, 3 and 4 unless they are zero: the tag, then the value")
    }

    fn decode(&self, bytes: &[u8]) -> Result<Reading, DecodeError> {
        // Stage 4: an error for bad bytes. Stage 6: believe no length.
        let _ = bytes;
        todo!("stage 3: read a tag, then what it announces, until nothing is left")
    }

    fn frame(&self, reading: &Reading) -> Vec<u8> {
        let _ = reading;
        todo!("stage 5: write length, payload, checksum")
    }

    fn push(&mut self, bytes: &[u8]) {
        let _ = bytes;
        todo!("stage 5: keep the bytes until a frame is complete")
    }

    fn next(&mut self) -> Result<Option<Reading>, FrameError> {
        // Stage 6: give memory back before you return `None`.
        todo!("stage 5: decode the next frame, if all of it has arrived")
    }

    fn finish(&self) -> Result<(), FrameError> {
        todo!("stage 5: say whether the last frame has ended")
    }
}
