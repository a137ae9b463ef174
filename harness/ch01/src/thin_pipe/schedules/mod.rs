//! Which schedules put each promise to the test: here whole streams, beside it those for one half.

mod receiver;
mod sender;

use std::ops::RangeInclusive;

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;
use rand::seq::IndexedRandom;

use super::contract::{LENGTH_BYTES, Policy};
use super::plan::{Entry, Make, Setup, Under};

pub use receiver::{bombs, cuts, flips, hostile_lengths, misplaced, slow_reader};
pub use sender::{broken, bulk, jams, lone, noise, oversize, own_then_others, room, short, trickle};

type Schedule = Plan<Setup, Entry>;

const POLICY: Policy = Policy { frame_bytes: 4_096, window_bytes: 16_384, linger_ms: 40 };

const SETUP: Setup = Setup {
    under: Under::Both,
    policy: POLICY,
    bytes_per_ms: 32,
    latency_ms: 8,
    buffer_bytes: 2_048,
    most_records: usize::MAX,
};

fn records(count: usize, bytes: usize, make: Make) -> Entry {
    Entry::Records { from_ms: 0, count, every_ms: 0, bytes, make }
}

/// A round number, or one beside it.
fn frame_bytes(draw: &mut Draw) -> usize {
    draw.random.random_range(1..=4) * 1_024 + draw.random.random_range(0..=2) - 1
}

/// The length of a record: a usual one, and every other time one at an edge of the format.
fn length(draw: &mut Draw, usual: RangeInclusive<usize>, frame_bytes: usize) -> usize {
    let longest = frame_bytes - LENGTH_BYTES;
    // The last two fill a frame to its last byte: together with an empty one, and by twos.
    let edges = [0, 0, 1, longest, longest - LENGTH_BYTES, frame_bytes / 2 - LENGTH_BYTES];
    let edge = *edges.choose(&mut draw.random).expect("there are edges");
    if draw.random.random_bool(0.5) { edge } else { draw.random.random_range(usual) }
}

fn some_make(draw: &mut Draw) -> Make {
    if draw.random.random_bool(0.3) { Make::Noise } else { Make::Telemetry }
}

/// More frames than one byte of their number can count. To deflate as many as two can would take seconds.
fn many_frames() -> Schedule {
    let frame_bytes = 64;
    let policy = Policy { frame_bytes, window_bytes: 1 << 20, ..POLICY };
    let setup = Setup { policy, bytes_per_ms: 1 << 12, buffer_bytes: 1 << 20, ..SETUP };
    Plan { setup, entries: vec![records((1 << 8) + 1, frame_bytes - LENGTH_BYTES, Make::Telemetry)] }
}

/// Nobody reads for an hour, so that a write lasts as long. Behind it gather records of all sizes, for several frames.
fn long_stall(draw: &mut Draw) -> Schedule {
    let to_ms = 3_600_000;
    let mut entries = vec![records(4, 1_000, Make::Noise), Entry::Stall { from_ms: 0, to_ms }];
    for from_ms in 1..=draw.random.random_range(6..=12) {
        let most = *[20, 500, 3_000].choose(&mut draw.random).expect("three sizes");
        let bytes = draw.random.random_range(0..=most);
        entries.push(Entry::Records { from_ms, count: 1, every_ms: 0, bytes, make: Make::Noise });
    }
    Plan { setup: Setup { under: Under::Sender, ..SETUP }, entries }
}

/// For more than an hour there is nothing to send. That is no end, and no reason to say so.
fn long_silence(draw: &mut Draw) -> Schedule {
    let mut some = |from_ms| Entry::Records {
        from_ms,
        count: draw.random.random_range(1..=5),
        every_ms: 0,
        bytes: draw.random.random_range(0..=300),
        make: Make::Telemetry,
    };
    let entries = vec![some(0), some(61_000), some(4_000_000)];
    Plan { setup: SETUP, entries }
}

/// Records that are longer than two bytes can tell. Of the last one hardly anything is left on the wire.
fn long_records(draw: &mut Draw) -> Schedule {
    // No policy has longer frames.
    let policy = Policy { frame_bytes: 1 << 19, window_bytes: 1 << 20, ..POLICY };
    let setup = Setup { policy, bytes_per_ms: 1 << 12, buffer_bytes: 1 << 14, ..SETUP };
    let some = |from_ms, bytes, make| Entry::Records { from_ms, count: 1, every_ms: 0, bytes, make };
    let telemetry = some(0, draw.random.random_range(65..=130) << 10, Make::Telemetry);
    Plan { setup, entries: vec![telemetry, some(1, policy.frame_bytes - LENGTH_BYTES, Make::Letters)] }
}

/// A caller who does not wait long for room, while each frame takes its time on the wire. Records are of several sizes, so there is often some room
/// and not enough. When all is written he has time, and needs as much room as anybody may.
fn impatient(draw: &mut Draw) -> Schedule {
    let until_ms = 5_000;
    let mut some = || Entry::Records {
        from_ms: 0,
        count: 40,
        every_ms: draw.random.random_range(60..=120),
        bytes: draw.random.random_range(300..=3_500),
        make: Make::Noise,
    };
    let mut entries = vec![some(), some(), some()];
    let bytes = POLICY.frame_bytes - LENGTH_BYTES;
    entries.push(Entry::Records { from_ms: until_ms, count: 3, every_ms: 0, bytes, make: Make::Noise });
    entries.push(Entry::Impatient { after_ms: draw.random.random_range(5..=60), until_ms });
    let policy = Policy { window_bytes: 2 * POLICY.frame_bytes, ..POLICY };
    Plan { setup: Setup { under: Under::Sender, policy, ..SETUP }, entries }
}

/// The link is slow, and hundreds of times a caller gives up, on smaller and smaller records. Whoever loses a few bytes of room each time has too
/// little for a full frame in the end.
fn given_up_often(draw: &mut Draw) -> Schedule {
    let (frame_bytes, until_ms) = (512, 3_000);
    let some = |from_ms, count, bytes| Entry::Records { from_ms, count, every_ms: 0, bytes, make: Make::Noise };
    let entries = vec![
        some(0, 120, 500),
        some(1, 120, 300),
        some(2, 120, 200),
        some(until_ms + 500, 3, frame_bytes - LENGTH_BYTES),
        Entry::Impatient { after_ms: draw.random.random_range(5..=8), until_ms },
    ];
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    Plan { setup: Setup { under: Under::Sender, policy, bytes_per_ms: 2, ..SETUP }, entries }
}

/// The last caller gives up, while nobody reads: a frame that he has opened has no record and never will.
fn given_up_at_last(draw: &mut Draw) -> Schedule {
    let (frame_bytes, jam_ms) = (512, 500);
    let entries = vec![
        records(3, frame_bytes - LENGTH_BYTES, Make::Noise),
        Entry::Stall { from_ms: 0, to_ms: jam_ms },
        Entry::Impatient { after_ms: draw.random.random_range(5..=40), until_ms: jam_ms },
    ];
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    Plan { setup: Setup { under: Under::Sender, policy, buffer_bytes: 16, ..SETUP }, entries }
}

/// Records of all sizes, with pauses or all at once, in all pairings of the learner's ends and the harness's. A few streams
/// have none.
pub fn mixed(draw: &mut Draw) -> Schedule {
    match draw.index % 30 {
        9 | 19 => return long_stall(draw),
        12 => return impatient(draw),
        22 => return given_up_often(draw),
        14 => return long_silence(draw),
        17 => return given_up_at_last(draw),
        24 => return long_records(draw),
        29 => return many_frames(),
        _ => {}
    }
    let under = [Under::Sender, Under::Receiver, Under::Both][draw.index as usize % 3];
    let frame_bytes = frame_bytes(draw);
    let policy = Policy { frame_bytes, window_bytes: frame_bytes * draw.random.random_range(2..=5), ..POLICY };
    let mut entries = Vec::new();
    let pause_ms = if draw.random.random_bool(0.5) { 150 } else { 1 };
    let groups = if draw.index % 10 == 4 { 0 } else { draw.random.random_range(2..=5) };
    for nth in 0..groups {
        let bytes = length(draw, 1..=300, frame_bytes);
        let count = draw.random.random_range(1..=12);
        let every_ms = draw.random.random_range(0..=2) * 15;
        // Noise is the harness's business here: whether the sender stores it is another promise.
        let make = match under {
            Under::Receiver => some_make(draw),
            // Two records may be the same.
            _ if draw.random.random_bool(0.3) => Make::Letters,
            _ => Make::Telemetry,
        };
        entries.push(Entry::Records { from_ms: nth * pause_ms, count, every_ms, bytes, make });
    }
    if draw.random.random_bool(0.6) {
        entries.push(Entry::ShortReads { bytes: draw.random.random_range(1..=40) });
    }
    if draw.random.random_bool(0.5) {
        entries.push(Entry::StaysOpen);
    }
    let most_records = draw.random.random_range(1..=8);
    Plan { setup: Setup { under, policy, most_records, ..SETUP }, entries }
}
