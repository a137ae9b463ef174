mod subject;

use ch01::wire_format::{Reading, WireFormat};

use crate::{end_step, step};

/// Encodes a reading, and decodes it whole, cut short and damaged.
pub fn drive() {
    let mut codec = subject::Codec::new();
    let reading = Reading {
        sequence: 300,
        altitude_m: -2,
        humidity: 0.5,
        place: "Oslo".to_owned(),
        gusts: vec![1, -1],
        tags: vec!["a".to_owned()],
        corrects: Some(Box::default()),
        ..Reading::default()
    };
    let bytes = codec.encode(&reading);
    end_step();
    for length in [0, 1, 2, 9, bytes.len() - 1, bytes.len()] {
        step(|| codec.decode(&bytes[..length]));
    }
    for damaged in [&[0][..], &[0x0b], &[0x0a, 0], &[0xff; 12], &[0xf8, 1, 1]] {
        step(|| codec.decode(damaged));
    }
    let mut frames = codec.frame(&reading).repeat(2);
    *frames.last_mut().unwrap() ^= 1;
    end_step();
    for part in frames.chunks(frames.len() / 3 + 1) {
        step(|| codec.push(part));
        step(|| codec.next());
        step(|| codec.finish());
    }
}
