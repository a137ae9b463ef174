//! Scenarios that test how the sender batches records and applies backpressure.
//!
//! The sender packs records into frames of up to `frame_bytes`. A record may wait `linger_ms` for others. `send` must
//! wait while the unwritten records fill the window of `window_bytes`. An *impatient* caller *gives up* such a `send`
//! by dropping its future. `Make` is the content of a record: `Noise` does not compress, and the others do.

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{LENGTH_BYTES, MAX_RECORDS, Policy};
use super::super::world::schedule::{Entry, Make, Setup};
use super::{Burst, FAST_BYTES_PER_MS, KIB, MIB, POLICY, SENDER, SETUP, Schedule, any_content, frame_bytes, length};

/// A policy, records, a stall and an impatient caller, each drawn independently of the others. Finds mistakes that need
/// several of them at once.
pub fn anything(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.pick(&[64, 100, 700]) + draw.random.random_range(0..=3);
    let window_bytes = 2 * frame_bytes + draw.random.pick(&[0, 1, frame_bytes * 3 / 2]);
    let linger_ms = draw.random.pick(&[1, 40, 3_000]);
    // The sender may be idle until just before its age in microseconds outgrows 32 bits.
    let start_ms = draw.random.pick(&[0, (1 << 32) / 1_000]);
    let to_ms = start_ms + linger_ms * draw.random.weighted(&[(1, 0), (1, 3), (2, 1_000)]);
    let mut entries = vec![Entry::Stall { from_ms: start_ms, to_ms }];
    let is_impatient = draw.random.random_bool(0.3);
    if is_impatient {
        entries.push(Entry::Impatient {
            after_ms: draw.random.random_range(5..=40),
            until_ms: start_ms + 2 * linger_ms + 100,
        });
    }
    for nth in 0..4 {
        // A record that was given up is recognized by its bytes, so it must differ from all others.
        let bytes = length(draw, 1..=frame_bytes + 20, frame_bytes).max(if is_impatient { 8 } else { 0 });
        let count = draw.random.random_range(1..=4);
        let every_ms = draw.random.weighted(&[(2, 0), (1, linger_ms)]);
        let from_ms = start_ms + nth * linger_ms / 2 + nth;
        entries.push(Entry::Records { from_ms, count, every_ms, bytes, make: Make::Noise });
    }
    let policy = Policy { frame_bytes, window_bytes, linger_ms };
    explore::Schedule { setup: Setup { policy, buffer_bytes: frame_bytes, ..SENDER }, entries }
}

/// Tiny records for a hundred times the linger time, in frames that never fill. Finds a sender that writes a little too
/// early, and so sends too many frames.
pub fn long_trickle(draw: &mut Draw) -> Schedule {
    let linger_ms = draw.random.random_range(20..=30);
    let policy = Policy { frame_bytes: 64 * KIB, window_bytes: 128 * KIB, linger_ms };
    let setup = Setup { policy, ..SENDER };
    // The contract allows one frame for each linger time, plus two. Over 100 linger times, writing a tenth too early
    // exceeds that.
    let count = 100 * linger_ms as usize;
    let bytes = draw.random.random_range(0..=4);
    explore::Schedule {
        setup,
        entries: vec![Entry::Records { from_ms: 0, count, every_ms: 1, bytes, make: Make::Telemetry }],
    }
}

/// Small records, one after the other, over a link that is mostly idle. They fill frame after frame before any linger
/// time is over. Then records become rare. Finds a sender that does not go back to waiting for the linger time.
pub fn steady_trickle(draw: &mut Draw) -> Schedule {
    let linger_ms = draw.random.random_range(3_000..=5_000);
    let policy = Policy { frame_bytes: 1_024, window_bytes: 4_096, linger_ms };
    let setup = Setup { policy, ..SENDER };
    let bytes = draw.random.random_range(40..=60);
    let make = Make::Telemetry;
    let frequent = Entry::Records { from_ms: 0, count: 400, every_ms: 5, bytes, make };
    let rare = Entry::Records { from_ms: 2_000, count: 200, every_ms: linger_ms / 60, bytes: 0, make };
    explore::Schedule { setup, entries: vec![frequent, rare] }
}

/// Nobody reads for a while, and records that have to wait are given up. Small records follow. Finds a sender that
/// stops batching after a cancelled send.
pub fn trickle_after_a_jam(draw: &mut Draw) -> Schedule {
    let frame_bytes = 1_024;
    let stall_ms = 1_000;
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, linger_ms: draw.random.random_range(60..=200) };
    let entries = vec![
        Burst { count: 20, bytes: draw.random.random_range(300..=900), make: Make::Noise }.at_ms(0),
        Entry::Stall { from_ms: 0, to_ms: stall_ms },
        Entry::Impatient { after_ms: draw.random.random_range(5..=40), until_ms: stall_ms },
        Entry::Records { from_ms: 2 * stall_ms, count: 200, every_ms: 5, bytes: 20, make: Make::Telemetry },
    ];
    explore::Schedule { setup: Setup { policy, ..SENDER }, entries }
}

/// Records have a quarter of an hour to wait for each other, and a frame has room for all that come in that time. Finds
/// a sender that caps the linger time.
pub fn patient_trickle(draw: &mut Draw) -> Schedule {
    let frame_bytes = 256 * KIB;
    // 2^20 is the contract's limit for every number of a policy.
    let linger_ms = draw.random.random_range(1_000_000..=1 << 20);
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, linger_ms };
    let setup = Setup { policy, ..SENDER };
    let every_ms = linger_ms / 40;
    explore::Schedule {
        setup,
        entries: vec![Entry::Records { from_ms: 0, count: 120, every_ms, bytes: 2_500, make: Make::Letters }],
    }
}

/// Many records at once, of which three or four fill a frame, or two. Finds a sender that writes frames which still
/// have room.
pub fn crowd(draw: &mut Draw) -> Schedule {
    let is_two_per_frame = draw.case(&[false, true]);
    let frame_bytes = POLICY.frame_bytes;
    let make = Make::Telemetry;
    let burst = if is_two_per_frame {
        // A sender that writes these one by one needs a few more frames than are allowed.
        Burst { count: 100, bytes: draw.random.random_range(frame_bytes * 2 / 5..=frame_bytes * 9 / 20), make }
    } else {
        Burst { count: 60, bytes: draw.random.random_range(frame_bytes / 5..=frame_bytes / 3), make }
    };
    all_at_once(frame_bytes, burst)
}

/// As many records at once as are allowed, in half of the longest frame. Finds a fixed limit on the records in a frame.
pub fn most_records(draw: &mut Draw) -> Schedule {
    let frame_bytes = 512 * KIB;
    all_at_once(
        frame_bytes,
        Burst { count: MAX_RECORDS, bytes: draw.random.random_range(20..=22), make: Make::Letters },
    )
}

/// Records of one length, for a fast link.
fn all_at_once(frame_bytes: usize, burst: Burst) -> Schedule {
    let policy = Policy { frame_bytes, window_bytes: (4 * frame_bytes).min(MIB), ..POLICY };
    let setup = Setup { policy, bytes_per_ms: FAST_BYTES_PER_MS, buffer_bytes: 64 * KIB, ..SENDER };
    explore::Schedule { setup, entries: vec![burst.at_ms(0)] }
}

/// Small records, over a link that is mostly idle: one every few milliseconds, and between them others that fit into no
/// frame. Finds a sender that writes each record at once, or flushes when it refuses a record.
pub fn trickle(draw: &mut Draw) -> Schedule {
    let linger_ms = draw.random.random_range(20..=60);
    let setup = Setup { policy: Policy { linger_ms, ..POLICY }, ..SENDER };
    let count = draw.random.random_range(100..=200);
    let every_ms = draw.random.random_range(1..=4);
    // The sender is created long before the first record.
    let series_of = |bytes| Entry::Records { from_ms: 10_000, count, every_ms, bytes, make: Make::Telemetry };
    explore::Schedule {
        setup,
        entries: vec![series_of(draw.random.random_range(20..=80)), series_of(POLICY.frame_bytes)],
    }
}

/// Lone records, and small groups of records that are closer together than the linger time. Or records whose linger
/// time runs out behind a long write: one that comes during the write, or several that fill a frame each. Finds a
/// linger timer that is missing, starts late, or restarts with each record.
pub fn lone(draw: &mut Draw) -> Schedule {
    const SHORT_MS: RangeInclusive<u64> = 1..=9;
    const USUAL_MS: RangeInclusive<u64> = 20..=60;
    const LONG_MS: RangeInclusive<u64> = 500..=3_000;
    // The periods 8, 3 and 4 mix the variants over the runs. Only replay tokens depend on which run has which.
    let linger_range_ms = match draw.index % 8 {
        1 => SHORT_MS,
        4 | 6 => LONG_MS,
        _ => USUAL_MS,
    };
    let has_long_writes = draw.index % 3 == 2;
    let has_oversize_record = draw.index % 4 == 3;

    let linger_ms = draw.random.random_range(linger_range_ms);
    let setup = Setup { policy: Policy { linger_ms, ..POLICY }, ..SENDER };
    // The stream ends late, so that its end flushes none of the records.
    let mut entries = vec![Entry::Finish { at_ms: 8_000 }];
    for nth in 0..draw.random.random_range(1..=4u64) {
        let from_ms = nth * 1_000;
        if has_long_writes {
            entries.extend(behind_a_long_write(draw, from_ms, linger_ms));
        } else {
            entries.push(small_group(draw, from_ms, linger_ms));
        }
    }
    if has_oversize_record {
        // A record that fits into no frame comes while the first record waits. It must change nothing.
        entries.push(Burst { count: 1, bytes: POLICY.frame_bytes, make: Make::Telemetry }.at_ms(linger_ms * 3 / 4));
    }
    explore::Schedule { setup, entries }
}

/// One record, or a few that are closer together than the linger time.
fn small_group(draw: &mut Draw, from_ms: u64, linger_ms: u64) -> Entry {
    let count = if draw.random.random_bool(0.4) { 1 } else { draw.random.random_range(3..=12) };
    let every_ms = draw.random.random_range(linger_ms / 4..linger_ms);
    let bytes = length(draw, 20..=80, POLICY.frame_bytes);
    Entry::Records { from_ms, count, every_ms, bytes, make: Make::Telemetry }
}

/// A large incompressible record. Either one record follows during its write, or several large ones follow at once.
fn behind_a_long_write(draw: &mut Draw, from_ms: u64, linger_ms: u64) -> [Entry; 2] {
    let bytes = draw.random.random_range(POLICY.frame_bytes / 2..=POLICY.frame_bytes - LENGTH_BYTES);
    let count = draw.random.random_range(2..=3);
    let every_ms = draw.random.random_range(1..=5);
    let following = if draw.random.random_bool(0.5) {
        let during_write_ms = from_ms + linger_ms + draw.random.random_range(1..=60);
        let bytes = length(draw, 20..=80, POLICY.frame_bytes);
        Burst { count: 1, bytes, make: Make::Telemetry }.at_ms(during_write_ms)
    } else {
        Entry::Records { from_ms: from_ms + 1, count, every_ms, bytes, make: Make::Telemetry }
    };
    [Burst { count: 1, bytes, make: Make::Noise }.at_ms(from_ms), following]
}

/// More than the window holds, while nobody reads; sometimes most of it in tiny records. Finds mistakes in counting the
/// bytes in the window.
pub fn stalls(draw: &mut Draw) -> Schedule {
    let with_tiny_ones = draw.index % 4 < 2;
    let frame_bytes = if with_tiny_ones { 512 } else { draw.random.random_range(2..=4) * 512 };
    let window_bytes = frame_bytes * draw.random.random_range(2..=if with_tiny_ones { 3 } else { 6 });
    let policy = Policy { frame_bytes, window_bytes, ..POLICY };
    let bytes = draw.random.random_range(frame_bytes / 5..=frame_bytes / 2);
    let from_ms = draw.random.random_range(0..=50);
    // Enough to fill the link's buffer of 2,048 bytes and the window more than twice.
    let count = (3 * window_bytes + 4_096) / bytes;
    let stall = Entry::Stall { from_ms, to_ms: from_ms + draw.random.random_range(500..=2_000) };
    let make = if draw.random.random_bool(0.7) { Make::Noise } else { Make::Telemetry };
    let mut entries = vec![Burst { count, bytes, make }.at_ms(0), stall];
    if with_tiny_ones {
        // Tiny records deflate to almost nothing. So link and window have to be nearly full before they come.
        let count = (SETUP.buffer_bytes + window_bytes).div_ceil(bytes);
        let tiny = draw.random.random_range(0..=4);
        let make = Make::Telemetry;
        entries[0] = Burst { count, bytes, make: Make::Noise }.at_ms(0);
        entries.push(Entry::Records { from_ms: 1, count: 150, every_ms: 0, bytes: tiny, make });
    }
    explore::Schedule { setup: Setup { policy, ..SENDER }, entries }
}

/// Some lone records, then many records. The reader stops when most of a large frame is on the wire, which frees no
/// room in the window yet.
fn half_written(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(8..=16) * KIB;
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    let from_ms = 2_000;
    let bytes = frame_bytes / draw.random.random_range(6..=10);
    let entries = vec![
        Entry::Records { from_ms: 0, count: 20, every_ms: 80, bytes: 20, make: Make::Telemetry },
        Entry::Records { from_ms, count: 30, every_ms: 0, bytes, make: Make::Noise },
        Entry::Stall { from_ms, to_ms: from_ms + 1_000 },
    ];
    explore::Schedule { setup: Setup { policy, buffer_bytes: frame_bytes * 3 / 4, ..SENDER }, entries }
}

/// More than the window holds, while nobody reads. Sometimes a waiting caller gives up again and again before it
/// becomes patient. Finds a sender that has no window, or frees it before the write has returned.
pub fn jams(draw: &mut Draw) -> Schedule {
    let stalls_mid_frame = draw.index % 4 == 2;
    let is_impatient = draw.index % 4 == 3;
    if stalls_mid_frame {
        return half_written(draw);
    }
    let mut schedule = stalls(draw);
    if is_impatient {
        // The caller becomes patient before the stall ends, which is at 500 ms at the earliest.
        schedule.entries.push(Entry::Impatient { after_ms: draw.random.random_range(5..=40), until_ms: 400 });
    }
    schedule
}

/// Hundreds of tiny records wait behind a stuck frame, or one or a few large ones. Finds a `send` that waits although
/// there is room.
pub fn behind_a_stuck_frame(draw: &mut Draw) -> Schedule {
    let tiny = Sizes { frame_kib: 1..=4, record_bytes: 0..=4 };
    let large = Sizes { frame_kib: 1..=1, record_bytes: 200..=900 };
    let sizes = draw.case(&[tiny, large]);
    stuck_frame(draw, sizes)
}

/// Nearly 10,000 empty records wait behind a stuck frame. Finds a queue that is bounded by records instead of bytes.
pub fn most_behind_a_stuck_frame(draw: &mut Draw) -> Schedule {
    // At four bytes for each record, 39 KiB is the largest frame that stays within `MAX_RECORDS`.
    stuck_frame(draw, Sizes { frame_kib: 38..=39, record_bytes: 0..=0 })
}

/// The ranges from which the size of a frame and that of a record are drawn.
#[derive(Clone)]
struct Sizes {
    frame_kib: RangeInclusive<usize>,
    record_bytes: RangeInclusive<usize>,
}

/// A frame is stuck. Then come records that, together with it, fill one frame to the last byte.
fn stuck_frame(draw: &mut Draw, Sizes { frame_kib, record_bytes }: Sizes) -> Schedule {
    let frame_bytes = draw.random.random_range(frame_kib) * KIB;
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    let min_stuck = draw.random.random_range(20..=60);
    let bytes = draw.random.random_range(record_bytes);
    let count = (frame_bytes - LENGTH_BYTES - min_stuck) / (LENGTH_BYTES + bytes);
    let stuck = frame_bytes - LENGTH_BYTES - count * (LENGTH_BYTES + bytes);
    let entries = vec![
        Burst { count: 1, bytes: stuck, make: Make::Noise }.at_ms(0),
        Entry::Records { from_ms: 200, count, every_ms: 0, bytes, make: Make::Telemetry },
        Entry::Stall { from_ms: 0, to_ms: 1_000 },
    ];
    // The link's buffer is smaller than the first frame, so that write can't return during the stall.
    explore::Schedule { setup: Setup { policy, buffer_bytes: 16, ..SENDER }, entries }
}

/// A long trickle through a small window. Finds a sender that leaks a little of its window with each record.
pub fn long_life(draw: &mut Draw) -> Schedule {
    let mut schedule = long_trickle(draw);
    let policy = &mut schedule.setup.policy;
    policy.frame_bytes = KIB;
    policy.window_bytes = 2 * KIB;
    schedule
}

/// Large records that fit into one frame together, in a window of the largest size. Finds a sender that caps its
/// window.
pub fn largest_window(_: &mut Draw) -> Schedule {
    let policy = Policy { frame_bytes: 512 * KIB, window_bytes: MIB, ..POLICY };
    explore::Schedule {
        setup: Setup { policy, ..SENDER },
        entries: vec![Burst { count: 4, bytes: 128 * KIB - LENGTH_BYTES, make: Make::Letters }.at_ms(0)],
    }
}

/// A few records or none, and the end right after them. Finds a `finish` that returns before everything is written, or
/// omits the end frame.
pub fn short(draw: &mut Draw) -> Schedule {
    let is_empty = draw.index % 5 == 4;
    let setup = Setup { bytes_per_ms: draw.random.random_range(2..=16), ..SENDER };
    if is_empty {
        return explore::Schedule { setup, entries: Vec::new() };
    }
    let bytes = length(draw, 40..=200, POLICY.frame_bytes);
    let count = draw.random.random_range(1..=if bytes > 200 { 3 } else { 30 });
    explore::Schedule { setup, entries: vec![Burst { count, bytes, make: any_content(draw) }.at_ms(0)] }
}

/// How much too long an oversize record is.
enum Excess {
    OneByte,
    BeyondFrame,
    BeyondWindow,
    /// The length would fit into a frame if it were truncated to 16 bits.
    Beyond16Bits,
}

impl Excess {
    fn of(draw: &Draw) -> Self {
        match draw.index % 4 {
            // The last of the ten runs of a normal check. Runs 1 and 5 already cover `BeyondFrame`.
            _ if draw.index == 9 => Excess::Beyond16Bits,
            1 => Excess::BeyondFrame,
            3 => Excess::BeyondWindow,
            _ => Excess::OneByte,
        }
    }
}

/// Records that fit into no frame, between others that do; some would not even fit into the window. Finds a size check
/// that forgets the length prefix, or comes only after waiting for room.
pub fn oversize(draw: &mut Draw) -> Schedule {
    let excess = Excess::of(draw);
    let has_small_frames = draw.index % 3 == 2;

    // 84 bytes hold the longest usual record below, with its length.
    let frame_bytes = if has_small_frames { draw.random.random_range(84..=127) } else { frame_bytes(draw) };
    let window_bytes = draw.random.random_range(2..=4) * frame_bytes;
    let excess_bytes = match excess {
        Excess::OneByte => 1,
        Excess::BeyondFrame => draw.random.random_range(1..=5_000),
        Excess::BeyondWindow => window_bytes - frame_bytes + draw.random.random_range(1..=5_000),
        Excess::Beyond16Bits => (1 << 16) - frame_bytes / 2,
    };
    let policy = Policy { frame_bytes, window_bytes, ..POLICY };
    let max_bytes = frame_bytes - LENGTH_BYTES;
    let make = Make::Telemetry;
    let entries = vec![
        Burst { count: 1, bytes: length(draw, 20..=80, frame_bytes), make }.at_ms(0),
        Burst { count: draw.random.random_range(1..=5), bytes: max_bytes + excess_bytes, make }.at_ms(10),
        Burst { count: 1, bytes: max_bytes, make }.at_ms(20),
    ];
    explore::Schedule { setup: Setup { policy, ..SENDER }, entries }
}
