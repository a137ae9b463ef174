//! Generates the bytes that a schedule only describes: records of more or less compressible content, and forged frames.

use std::sync::OnceLock;

use rand::RngExt;
use sim::{Random, Seed};

use super::super::contract::{FrameKind, LENGTH_BYTES};
use super::peer;
use super::schedule::{BOMB_BYTES, Entry, Forgery, Make};

/// The number of byte values in `Make::Grains`. It is below 256, so that such records compress a little.
const GRAIN_VALUES: u8 = 230;

/// The length of the random block that `Make::Echoes` repeats.
const ECHO_BYTES: usize = 600;

/// When each record is sent, and what it is.
pub fn records(seed: Seed, entries: &[Entry]) -> Vec<(u64, Vec<u8>)> {
    let mut records = Vec::new();
    for entry in entries {
        let Entry::Records { from_ms, count, every_ms, bytes, make } = *entry else { continue };
        // The bytes depend only on the entry's time and length, so they stay the same when shrinking removes others.
        let mut random = seed.part("records", from_ms << 20 | bytes as u64).stream("bytes");
        records.extend((0..count as u64).map(|nth| (from_ms + nth * every_ms, record(&mut random, make, bytes))));
    }
    records.sort_by_key(|(at_ms, _)| *at_ms);
    records
}

/// One record of this length and kind of content.
fn record(random: &mut Random, make: Make, bytes: usize) -> Vec<u8> {
    let mut record = Vec::with_capacity(bytes + 64);
    while record.len() < bytes {
        match make {
            Make::Letters => record.resize(bytes, b'a'),
            Make::Grains => record.push(random.random_range(0..GRAIN_VALUES)),
            // The first sixth is a random key, and the last eighth a random signature.
            Make::Keyed if !(bytes / 6..bytes * 7 / 8).contains(&record.len()) => record.push(random.random()),
            Make::Echoes if record.len() >= ECHO_BYTES => record.extend_from_within(..),
            Make::Noise | Make::Echoes => record.extend(random.random::<u64>().to_le_bytes()),
            Make::Telemetry | Make::Keyed => {
                let pump = random.random_range(1..=12);
                let celsius = random.random_range(180..240);
                let bar = random.random_range(300..340);
                record
                    .extend(format!("{{\"pump\":{pump},\"decicelsius\":{celsius},\"centibar\":{bar}}}\n").into_bytes());
            }
        }
    }
    record.truncate(bytes);
    record
}

/// A hostile frame with this number and a valid checksum, for a receiver whose limit is `frame_bytes`.
pub fn forge(number: usize, forgery: Forgery, frame_bytes: usize) -> Vec<u8> {
    static BOMBS: [OnceLock<Vec<u8>>; 2] = [const { OnceLock::new() }; 2];
    let number = u32::try_from(number).expect("few frames");
    let framed = |kind, content: Vec<u8>| {
        peer::frame(kind, number, &if kind == FrameKind::Deflated { peer::deflate(&content) } else { content })
    };
    match forgery {
        Forgery::Frame { length, kind } => peer::huge_frame(kind as u8, number, length),
        Forgery::Header { length, kind } => peer::huge_frame(kind, number, length),
        Forgery::Record { length, kind } => framed(kind, peer::huge_record(length)),
        Forgery::Torn { bytes, is_first, kind } => framed(kind, peer::torn_record(bytes, is_first)),
        Forgery::Bomb { is_one_record } => {
            // Zeros are empty records.
            let zeros = |bytes| vec![0; bytes];
            let content =
                || if is_one_record { peer::content([&zeros(BOMB_BYTES - LENGTH_BYTES)]) } else { zeros(BOMB_BYTES) };
            let body = BOMBS[usize::from(is_one_record)].get_or_init(|| peer::deflate(&content()));
            peer::frame(FrameKind::Deflated, number, body)
        }
        Forgery::Overlong { by } => {
            let half = frame_bytes / 2;
            let mut records = vec![vec![b'o'; half - LENGTH_BYTES], vec![b'o'; frame_bytes - half - LENGTH_BYTES]];
            // If the excess is large enough for a record of its own, all records before it fit into the frame.
            match by.checked_sub(LENGTH_BYTES) {
                Some(bytes) => records.push(vec![b'o'; bytes]),
                None => records[1].extend(vec![b'o'; by]),
            }
            framed(FrameKind::Deflated, peer::content(&records))
        }
        Forgery::Crumbs => {
            let mut content = vec![0; frame_bytes / LENGTH_BYTES * LENGTH_BYTES];
            *content.last_mut().expect("a frame has room for a record") = 1;
            framed(FrameKind::Deflated, content)
        }
        // A receiver that looks only at the two lowest bits sees a valid end frame, which has no body.
        Forgery::Kind { kind } if kind % 4 == FrameKind::End as u8 => peer::frame_of_kind(kind, number, &[]),
        Forgery::Kind { kind } => {
            // The body holds a record, in case the receiver treats the frame as stored or as deflated.
            let content = peer::content([&b"never sent".to_vec()]);
            peer::frame_of_kind(kind, number, &if kind % 2 == 1 { peer::deflate(&content) } else { content })
        }
    }
}
