//! Scenarios with undamaged streams, in which every record must arrive exactly as it was sent.
//!
//! The sender packs records into frames, and may hold `window_bytes` of unwritten records. `Under` says which ends are
//! under test, and `Make` is the content of a record. A caller *gives up* by dropping the future of `send`.

use std::collections::BTreeSet;

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{LENGTH_BYTES, Policy};
use super::super::world::schedule::{Entry, Make, Setup, Under};
use super::{Burst, FAST_BYTES_PER_MS, KIB, MIB, POLICY, SETUP, Schedule, any_content, frame_bytes, length};

/// More frames than one byte of the frame number can count. Deflating as many frames as two bytes can count would take
/// seconds. Finds a frame counter of one byte.
pub fn many_frames(_: &mut Draw) -> Schedule {
    let frame_bytes = 64;
    let policy = Policy { frame_bytes, window_bytes: MIB, ..POLICY };
    let setup = Setup { under: Under::Sender, policy, bytes_per_ms: FAST_BYTES_PER_MS, buffer_bytes: MIB, ..SETUP };
    explore::Schedule {
        setup,
        entries: vec![Burst { count: (1 << 8) + 1, bytes: frame_bytes - LENGTH_BYTES, make: Make::Telemetry }.at_ms(0)],
    }
}

/// Nobody reads for an hour, so a write lasts that long. Records of all sizes queue up behind it, enough for several
/// frames. Finds a timeout on writes, and records that overtake each other in the queue.
pub fn long_stall(draw: &mut Draw) -> Schedule {
    let to_ms = 3_600_000;
    let mut entries =
        vec![Burst { count: 4, bytes: 1_000, make: Make::Noise }.at_ms(0), Entry::Stall { from_ms: 0, to_ms }];
    for from_ms in 1..=draw.random.random_range(6..=12) {
        let max_bytes = draw.random.pick(&[20, 500, 3_000]);
        let bytes = draw.random.random_range(0..=max_bytes);
        entries.push(Entry::Records { from_ms, count: 1, every_ms: 0, bytes, make: Make::Noise });
    }
    explore::Schedule { setup: Setup { under: Under::Sender, ..SETUP }, entries }
}

/// For more than an hour there is nothing to send. Finds a sender or receiver that takes the silence for the end of the
/// stream.
pub fn long_silence(draw: &mut Draw) -> Schedule {
    let mut burst_at_ms = |from_ms| Entry::Records {
        from_ms,
        count: draw.random.random_range(1..=5),
        every_ms: 0,
        bytes: draw.random.random_range(0..=300),
        make: Make::Telemetry,
    };
    // The silences are just over a minute, and over an hour: two likely values for a timeout.
    let entries = vec![burst_at_ms(0), burst_at_ms(61_000), burst_at_ms(4_000_000)];
    explore::Schedule { setup: SETUP, entries }
}

/// Records whose length does not fit into two bytes. The first hardly compresses, the last to almost nothing. Finds
/// lengths that are truncated, and limits on the compression ratio.
pub fn long_records(draw: &mut Draw) -> Schedule {
    // No policy has longer frames: the window is at most 1 MiB, and holds at least two.
    let policy = Policy { frame_bytes: 512 * KIB, window_bytes: MIB, ..POLICY };
    let setup = Setup { policy, bytes_per_ms: FAST_BYTES_PER_MS, buffer_bytes: 16 * KIB, ..SETUP };
    let bytes = draw.random.random_range(68..=80) * KIB;
    let hardly_compressible = Burst { count: 1, bytes, make: Make::Grains };
    let longest = Burst { count: 1, bytes: policy.frame_bytes - LENGTH_BYTES, make: Make::Letters };
    explore::Schedule { setup, entries: vec![hardly_compressible.at_ms(0), longest.at_ms(1)] }
}

/// A caller that does not wait long for room, while each frame is slow on the wire. Records have several sizes, so
/// there is often some room but not enough. When everything is written, the caller becomes patient and sends records of
/// the largest size. Finds a `send` that is not cancel safe.
pub fn impatient(draw: &mut Draw) -> Schedule {
    let until_ms = 5_000;
    let mut lengths = BTreeSet::new();
    let mut series = || {
        let every_ms = draw.random.random_range(60..=120);
        let mut bytes = draw.random.random_range(300..=3_500);
        // Series of the same length would have the same records, and one that was given up is recognized by its bytes.
        while !lengths.insert(bytes) {
            bytes += 1;
        }
        Entry::Records { from_ms: 0, count: 40, every_ms, bytes, make: Make::Noise }
    };
    let mut entries = vec![series(), series(), series()];
    let bytes = POLICY.frame_bytes - LENGTH_BYTES;
    entries.push(Entry::Records { from_ms: until_ms, count: 3, every_ms: 0, bytes, make: Make::Noise });
    entries.push(Entry::Impatient { after_ms: draw.random.random_range(5..=60), until_ms });
    let policy = Policy { window_bytes: 2 * POLICY.frame_bytes, ..POLICY };
    explore::Schedule { setup: Setup { under: Under::Sender, policy, ..SETUP }, entries }
}

/// The link is slow, and a caller gives up hundreds of times, on smaller and smaller records. Finds a sender that leaks
/// a few bytes of its window each time, until a full frame does not fit.
pub fn given_up_often(draw: &mut Draw) -> Schedule {
    let frame_bytes = 512;
    let until_ms = 3_000;
    let make = Make::Noise;
    let entries = vec![
        Burst { count: 120, bytes: 500, make }.at_ms(0),
        Burst { count: 120, bytes: 300, make }.at_ms(1),
        Burst { count: 120, bytes: 200, make }.at_ms(2),
        Burst { count: 3, bytes: frame_bytes - LENGTH_BYTES, make }.at_ms(until_ms + 500),
        Entry::Impatient { after_ms: draw.random.random_range(5..=8), until_ms },
    ];
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    explore::Schedule { setup: Setup { under: Under::Sender, policy, bytes_per_ms: 2, ..SETUP }, entries }
}

/// The last caller gives up while nobody reads. A frame that was opened for its record stays empty forever. Finds a
/// sender that writes that empty frame.
pub fn given_up_at_last(draw: &mut Draw) -> Schedule {
    let frame_bytes = 512;
    let stall_ms = 500;
    let entries = vec![
        // Two records fill the window, since no frame fits into the link's 16 bytes. So the third has to wait.
        Burst { count: 3, bytes: frame_bytes - LENGTH_BYTES, make: Make::Noise }.at_ms(0),
        Entry::Stall { from_ms: 0, to_ms: stall_ms },
        Entry::Impatient { after_ms: draw.random.random_range(5..=40), until_ms: stall_ms },
    ];
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    explore::Schedule { setup: Setup { under: Under::Sender, policy, buffer_bytes: 16, ..SETUP }, entries }
}

/// Records of all sizes, with pauses or all at once. A few streams have no records. Finds mistakes in the format, lost
/// records, and a receiver that expects a whole frame from each read.
pub fn intact(draw: &mut Draw, under: Under) -> Schedule {
    // `released_runs.txt` gives run 26 to both ends, 27 to the sender and 28 to the receiver, so each meets one empty
    // stream. Run 1 is one of the receiver's.
    let is_empty = matches!(draw.index, 26..=28);
    let is_byte_by_byte = draw.index == 1;
    let has_frame_after_end = under == Under::Receiver && draw.index % 2 == 1;
    let frame_bytes = frame_bytes(draw);
    let policy = Policy { frame_bytes, window_bytes: frame_bytes * draw.random.random_range(2..=5), ..POLICY };
    let mut entries = Vec::new();
    let pause_ms = if draw.random.random_bool(0.5) { 150 } else { 1 };
    let groups = if is_empty { 0 } else { draw.random.random_range(2..=5) };
    for nth in 0..groups {
        let bytes = length(draw, 1..=300, frame_bytes);
        let count = draw.random.random_range(1..=12);
        let every_ms = draw.random.random_range(0..=2) * 15;
        // Only the harness's sender gets noise here. Whether the learner's sender stores noise is another promise.
        let make = match under {
            Under::Receiver => any_content(draw),
            // Two records may be the same.
            _ if draw.random.random_bool(0.3) => Make::Letters,
            _ => Make::Telemetry,
        };
        entries.push(Entry::Records { from_ms: nth * pause_ms, count, every_ms, bytes, make });
    }
    if draw.random.random_bool(0.6) || is_byte_by_byte {
        let bytes = draw.random.random_range(1..=40);
        entries.push(Entry::ShortReads { bytes: if is_byte_by_byte { 1 } else { bytes } });
    }
    if draw.random.random_bool(0.5) {
        entries.push(Entry::StaysOpen);
    }
    if has_frame_after_end {
        entries.push(Entry::AfterTheEnd);
    }
    let max_records = draw.random.random_range(1..=8);
    explore::Schedule { setup: Setup { under, policy, max_records, ..SETUP }, entries }
}
