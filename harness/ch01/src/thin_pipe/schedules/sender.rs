//! Schedules for the sender alone.

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;

use super::super::contract::{LENGTH_BYTES, Policy};
use super::super::plan::{Entry, Make, Setup, Under};
use super::{POLICY, SETUP, Schedule, frame_bytes, given_up_at_last, impatient, length, records, some_make};

/// Much telemetry at once, sometimes with noise before it or in it.
pub fn bulk(draw: &mut Draw) -> Schedule {
    let policy = |frame_bytes| Policy { frame_bytes, window_bytes: 1 << 17, ..POLICY };
    let (policy, entries) = match draw.index % 5 {
        0 => {
            let (frame_bytes, bytes) = (draw.random.random_range(33..=36) << 10, draw.random.random_range(40..=200));
            (policy(frame_bytes), vec![records(2 * frame_bytes / bytes, bytes, Make::Telemetry)])
        }
        1 => {
            let frame_bytes = draw.random.random_range(1..=2) * 1_024;
            // Enough to lose all hope, and three times as much after it, so that it shows who has.
            let noise = records(24, frame_bytes - LENGTH_BYTES, Make::Noise);
            let bytes = draw.random.random_range(40..=100);
            (policy(frame_bytes), vec![noise, records(72 * frame_bytes / bytes, bytes, Make::Telemetry)])
        }
        2 => {
            // One fills a frame, so each frame begins with the key.
            let frame_bytes = draw.random.random_range(3..=6) * 1_024;
            let bytes = draw.random.random_range(frame_bytes * 2 / 3..=frame_bytes - LENGTH_BYTES);
            (policy(frame_bytes), vec![records((32 << 10) / bytes, bytes, Make::Keyed)])
        }
        3 => {
            // The link needs less time for all of it than a record may wait. Frames are full to the last byte, and no record has come
            // yet that does not fit; then none is full to the last byte.
            let frame_bytes = draw.random.random_range(1..=2) * 2_048;
            let linger_ms = draw.random.random_range(500..=900);
            let sizes = [frame_bytes / draw.random.random_range(1..=4) - LENGTH_BYTES, frame_bytes * 3 / 10];
            let some = |(from_ms, bytes)| Entry::Records {
                from_ms,
                count: (16 << 10) / bytes,
                every_ms: 0,
                bytes,
                make: Make::Telemetry,
            };
            let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, linger_ms };
            (policy, (0..).zip(sizes).map(some).collect())
        }
        _ => {
            // Short frames, and next to nothing when they are deflated.
            let frame_bytes = draw.random.random_range(64..=128);
            (policy(frame_bytes), vec![records(80, frame_bytes - LENGTH_BYTES, Make::Letters)])
        }
    };
    let bytes_per_ms = draw.random.random_range(16..=32);
    Plan { setup: Setup { under: Under::Sender, policy, bytes_per_ms, ..SETUP }, entries }
}

/// Much that can't be compressed, or contents so short that deflating makes them a little longer, or shorter, or neither.
pub fn noise(draw: &mut Draw) -> Schedule {
    let setup = Setup { under: Under::Sender, ..SETUP };
    if draw.index % 3 == 2 {
        let one = |bytes: usize| Entry::Records {
            from_ms: bytes as u64 * 100,
            count: 1,
            every_ms: 0,
            bytes,
            make: Make::Letters,
        };
        return Plan { setup, entries: (0..=8).map(one).collect() };
    }
    let bytes = draw.random.random_range(100..=4_000);
    Plan { setup, entries: vec![records((16 << 10) / bytes, bytes, Make::Noise)] }
}

/// Tiny records for a hundred times as long as one may wait, in frames that never fill. Whoever sends a little too early has too many in the end.
fn long_trickle(draw: &mut Draw) -> Schedule {
    let linger_ms = draw.random.random_range(20..=30);
    let policy = Policy { frame_bytes: 1 << 16, window_bytes: 1 << 17, linger_ms };
    let setup = Setup { under: Under::Sender, policy, ..SETUP };
    let (count, bytes) = (100 * linger_ms as usize, draw.random.random_range(0..=4));
    Plan { setup, entries: vec![Entry::Records { from_ms: 0, count, every_ms: 1, bytes, make: Make::Telemetry }] }
}

/// Small records, one after the other, over a link that is mostly idle. They fill frame after frame before any of them has waited for long enough.
/// After that come few, and nothing is left of the haste.
fn steady_trickle(draw: &mut Draw) -> Schedule {
    let linger_ms = draw.random.random_range(3_000..=5_000);
    let policy = Policy { frame_bytes: 1_024, window_bytes: 4_096, linger_ms };
    let setup = Setup { under: Under::Sender, policy, ..SETUP };
    let bytes = draw.random.random_range(40..=60);
    let some =
        |from_ms, count, every_ms, bytes| Entry::Records { from_ms, count, every_ms, bytes, make: Make::Telemetry };
    Plan { setup, entries: vec![some(0, 400, 5, bytes), some(2_000, 200, linger_ms / 60, 0)] }
}

/// Nobody reads for a while, and records that have to wait are given up. After that all is as if nothing had been.
fn trickle_after_a_jam(draw: &mut Draw) -> Schedule {
    let (frame_bytes, jam_ms) = (1_024, 1_000);
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, linger_ms: draw.random.random_range(60..=200) };
    let entries = vec![
        records(20, draw.random.random_range(300..=900), Make::Noise),
        Entry::Stall { from_ms: 0, to_ms: jam_ms },
        Entry::Impatient { after_ms: draw.random.random_range(5..=40), until_ms: jam_ms },
        Entry::Records { from_ms: 2 * jam_ms, count: 200, every_ms: 5, bytes: 20, make: Make::Telemetry },
    ];
    Plan { setup: Setup { under: Under::Sender, policy, ..SETUP }, entries }
}

/// Records have a quarter of an hour to wait for each other, and a frame has room for all that come in that time.
fn patient_trickle(draw: &mut Draw) -> Schedule {
    let (frame_bytes, linger_ms) = (256 << 10, draw.random.random_range(1_000_000..=1 << 20));
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, linger_ms };
    let setup = Setup { under: Under::Sender, policy, ..SETUP };
    let every_ms = linger_ms / 40;
    Plan {
        setup,
        entries: vec![Entry::Records { from_ms: 0, count: 120, every_ms, bytes: 2_500, make: Make::Letters }],
    }
}

/// Many records at once: empty ones, or such as fill a frame by threes or fours, or by twos.
fn crowd(draw: &mut Draw) -> Schedule {
    let usual = POLICY.frame_bytes;
    let (frame_bytes, count, bytes) = match draw.index % 8 {
        2 => (20_000, 5_000, 0..=0),
        4 => (usual, 60, usual / 5..=usual / 3),
        // Whoever sends these one by one needs a few frames more than are allowed.
        _ => (usual, 100, usual * 2 / 5..=usual * 9 / 20),
    };
    let policy = Policy { frame_bytes, window_bytes: 4 * frame_bytes, ..POLICY };
    let setup = Setup { under: Under::Sender, policy, bytes_per_ms: 1 << 12, buffer_bytes: 1 << 16, ..SETUP };
    Plan { setup, entries: vec![records(count, draw.random.random_range(bytes), Make::Telemetry)] }
}

/// Small records, over a link that is mostly idle: one every few milliseconds, and between them others that fit into no frame.
pub fn trickle(draw: &mut Draw) -> Schedule {
    match draw.index % 8 {
        0 => return long_trickle(draw),
        2 | 4 | 5 => return crowd(draw),
        3 => return patient_trickle(draw),
        6 => return steady_trickle(draw),
        7 => return trickle_after_a_jam(draw),
        _ => {}
    }
    let linger_ms = draw.random.random_range(20..=60);
    let setup = Setup { under: Under::Sender, policy: Policy { linger_ms, ..POLICY }, ..SETUP };
    let (count, every_ms) = (draw.random.random_range(100..=200), draw.random.random_range(1..=4));
    // The sender is there long before the first of them.
    let some = |bytes| Entry::Records { from_ms: 10_000, count, every_ms, bytes, make: Make::Telemetry };
    Plan { setup, entries: vec![some(draw.random.random_range(20..=80)), some(POLICY.frame_bytes)] }
}

/// Lone records, and small groups of them closer together than the time they may wait; or some that have waited long enough
/// behind a long write when their turn comes: one that comes while it is under way, or several that fill a frame each.
pub fn lone(draw: &mut Draw) -> Schedule {
    let linger_ms = draw.random.random_range(match draw.index % 8 {
        1 => 1..=9,
        4 | 6 => 500..=3_000,
        _ => 20..=60,
    });
    let setup = Setup { under: Under::Sender, policy: Policy { linger_ms, ..POLICY }, ..SETUP };
    // The end of the stream drives out none of them.
    let mut entries = vec![Entry::Finish { at_ms: 8_000 }];
    for nth in 0..draw.random.random_range(1..=4u64) {
        let from_ms = nth * 1_000;
        if draw.index % 3 == 2 {
            let bytes = draw.random.random_range(POLICY.frame_bytes / 2..=POLICY.frame_bytes - LENGTH_BYTES);
            let (count, every_ms) = (draw.random.random_range(2..=3), draw.random.random_range(1..=5));
            entries.push(Entry::Records { from_ms, count: 1, every_ms: 0, bytes, make: Make::Noise });
            if draw.random.random_bool(0.5) {
                let from_ms = from_ms + linger_ms + draw.random.random_range(1..=60);
                let bytes = length(draw, 20..=80, POLICY.frame_bytes);
                entries.push(Entry::Records { from_ms, count: 1, every_ms: 0, bytes, make: Make::Telemetry });
                continue;
            }
            entries.push(Entry::Records { from_ms: from_ms + 1, count, every_ms, bytes, make: Make::Telemetry });
            continue;
        }
        let count = if draw.random.random_bool(0.4) { 1 } else { draw.random.random_range(3..=12) };
        let every_ms = draw.random.random_range(linger_ms / 4..linger_ms);
        let bytes = length(draw, 20..=80, POLICY.frame_bytes);
        entries.push(Entry::Records { from_ms, count, every_ms, bytes, make: Make::Telemetry });
    }
    if draw.index % 4 == 3 {
        // One that fits into no frame comes while the first of them waits, and changes nothing.
        let (from_ms, bytes) = (linger_ms * 3 / 4, POLICY.frame_bytes);
        entries.push(Entry::Records { from_ms, count: 1, every_ms: 0, bytes, make: Make::Telemetry });
    }
    Plan { setup, entries }
}

/// More than the window holds, while nobody reads; sometimes most of it in tiny records.
fn stalls(draw: &mut Draw) -> Schedule {
    let with_tiny_ones = draw.index % 4 < 2;
    let frame_bytes = if with_tiny_ones { 512 } else { draw.random.random_range(2..=4) * 512 };
    let window_bytes = frame_bytes * draw.random.random_range(2..=if with_tiny_ones { 3 } else { 6 });
    let policy = Policy { frame_bytes, window_bytes, ..POLICY };
    let bytes = draw.random.random_range(frame_bytes / 5..=frame_bytes / 2);
    let from_ms = draw.random.random_range(0..=50);
    let count = (3 * window_bytes + 4_096) / bytes;
    let stall = Entry::Stall { from_ms, to_ms: from_ms + draw.random.random_range(500..=2_000) };
    let make = if draw.random.random_bool(0.7) { Make::Noise } else { Make::Telemetry };
    let mut entries = vec![records(count, bytes, make), stall];
    if with_tiny_ones {
        // Deflated, tiny records are next to nothing. So link and window have to be all but full before they come.
        let count = (SETUP.buffer_bytes + window_bytes).div_ceil(bytes);
        let tiny = draw.random.random_range(0..=4);
        let make = Make::Telemetry;
        entries[0] = records(count, bytes, Make::Noise);
        entries.push(Entry::Records { from_ms: 1, count: 150, every_ms: 0, bytes: tiny, make });
    }
    Plan { setup: Setup { under: Under::Sender, policy, ..SETUP }, entries }
}

/// After some lone records come many, and nobody reads any more when most of a large frame is on the wire. That makes no room yet.
fn half_written(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(8..=16) * 1_024;
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    let (from_ms, bytes) = (2_000, frame_bytes / draw.random.random_range(6..=10));
    let entries = vec![
        Entry::Records { from_ms: 0, count: 20, every_ms: 80, bytes: 20, make: Make::Telemetry },
        Entry::Records { from_ms, count: 30, every_ms: 0, bytes, make: Make::Noise },
        Entry::Stall { from_ms, to_ms: from_ms + 1_000 },
    ];
    Plan { setup: Setup { under: Under::Sender, policy, buffer_bytes: frame_bytes * 3 / 4, ..SETUP }, entries }
}

/// More than the window holds, while nobody reads; sometimes whoever has to wait gives up, again and again, before he has more patience.
pub fn jams(draw: &mut Draw) -> Schedule {
    if draw.index % 4 == 2 {
        return half_written(draw);
    }
    let mut plan = stalls(draw);
    if draw.index % 4 == 3 {
        plan.entries.push(Entry::Impatient { after_ms: draw.random.random_range(5..=40), until_ms: 400 });
    }
    plan
}

/// A frame is stuck, and as many tiny records come as fit into one with it, or nearly: hundreds, or thousands.
fn crumbs(draw: &mut Draw) -> Schedule {
    let (frames, most_bytes) = if draw.index < 6 { (1..=4, 4) } else { (18..=24, 0) };
    let frame_bytes = draw.random.random_range(frames) * 1_024;
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    let (stuck, bytes) = (draw.random.random_range(20..=60), draw.random.random_range(0..=most_bytes));
    let most = (frame_bytes - LENGTH_BYTES - stuck) / (LENGTH_BYTES + bytes);
    let entries = vec![
        records(1, stuck, Make::Noise),
        Entry::Records { from_ms: 200, count: most, every_ms: 0, bytes, make: Make::Telemetry },
        Entry::Stall { from_ms: 0, to_ms: 1_000 },
    ];
    Plan { setup: Setup { under: Under::Sender, policy, buffer_bytes: 16, ..SETUP }, entries }
}

/// A long trickle through a small window. Whoever keeps a little room of each record has none in the end.
fn long_life(draw: &mut Draw) -> Schedule {
    let mut plan = long_trickle(draw);
    let policy = &mut plan.setup.policy;
    (policy.frame_bytes, policy.window_bytes) = (1_024, 2_048);
    plan
}

/// Records that find room: because they are few, or because they are the first, or tiny.
pub fn room(draw: &mut Draw) -> Schedule {
    match draw.index % 6 {
        2 if draw.index > 2 => long_life(draw),
        0 | 2 | 4 => lone(draw),
        5 => crumbs(draw),
        _ => stalls(draw),
    }
}

/// A few records or none, and the end right after them.
pub fn short(draw: &mut Draw) -> Schedule {
    let setup = Setup { under: Under::Sender, bytes_per_ms: draw.random.random_range(2..=16), ..SETUP };
    if draw.index % 5 == 4 {
        return Plan { setup, entries: Vec::new() };
    }
    let bytes = length(draw, 40..=200, POLICY.frame_bytes);
    let count = draw.random.random_range(1..=if bytes > 200 { 3 } else { 30 });
    Plan { setup, entries: vec![records(count, bytes, some_make(draw))] }
}

/// The link breaks under records that fill the window several times, and their caller tries each of them; or while he waits for the end
/// of a few; or after all records are on the wire, and perhaps there are more after that.
pub fn broken(draw: &mut Draw) -> Schedule {
    let mut plan = short(draw);
    if draw.index % 4 == 3 {
        plan.entries = vec![
            records(draw.random.random_range(1..=5), draw.random.random_range(20..=80), Make::Telemetry),
            Entry::BreakAt { at_ms: 500 },
            Entry::Finish { at_ms: 1_000 },
        ];
        if draw.index % 8 == 7 {
            // Only the first one meets the broken link; there would be room for all.
            let (count, bytes) = (3, length(draw, 20..=80, POLICY.frame_bytes));
            plan.entries.push(Entry::Records { from_ms: 600, count, every_ms: 100, bytes, make: Make::Telemetry });
        }
        return plan;
    }
    if draw.index % 8 == 2 {
        plan.entries = vec![
            records(draw.random.random_range(1..=8), draw.random.random_range(300..=900), Make::Noise),
            Entry::Break { offset: draw.random.random_range(0..=300) },
        ];
        return plan;
    }
    let frame_bytes = 1_024;
    plan.setup.policy = Policy { frame_bytes, window_bytes: draw.random.random_range(2..=4) * frame_bytes, ..POLICY };
    let (count, bytes) = (draw.random.random_range(40..=60), draw.random.random_range(300..=900));
    let every_ms = draw.random.random_range(0..=1) * 10;
    let make = Make::Noise;
    plan.entries = vec![Entry::Records { from_ms: 0, count, every_ms, bytes, make }];
    plan.entries.push(Entry::Break { offset: draw.random.random_range(0..=5_000) });
    plan
}

/// Records that fit into no frame, between others that do; some would not even fit into the window.
pub fn oversize(draw: &mut Draw) -> Schedule {
    let frame_bytes = frame_bytes(draw);
    let window_bytes = draw.random.random_range(2..=4) * frame_bytes;
    let by = match draw.index % 4 {
        0 | 2 => 1,
        1 => draw.random.random_range(1..=5_000),
        _ => window_bytes - frame_bytes + draw.random.random_range(1..=5_000),
    };
    let policy = Policy { frame_bytes, window_bytes, ..POLICY };
    let some = |from_ms, count, bytes| Entry::Records { from_ms, count, every_ms: 0, bytes, make: Make::Telemetry };
    let largest = frame_bytes - LENGTH_BYTES;
    let entries = vec![
        some(0, 1, length(draw, 20..=80, frame_bytes)),
        some(10, draw.random.random_range(1..=5), largest + by),
        some(20, 1, largest),
    ];
    Plan { setup: Setup { under: Under::Sender, policy, ..SETUP }, entries }
}

/// The first `own` schedules are those that were made for a promise, the next ones were made for others. Most promises of a sender hold
/// whatever else happens, and a timer that goes wrong when a caller has given up shows in no run that is only about timers.
pub fn own_then_others(draw: &mut Draw, own: u64, schedules: fn(&mut Draw) -> Schedule) -> Schedule {
    let Some(nth) = draw.index.checked_sub(own) else { return schedules(draw) };
    let others = [given_up_at_last, oversize, lone, trickle_after_a_jam, jams, short, impatient, stalls];
    draw.index = draw.random.random_range(0..24);
    others[nth as usize % others.len()](draw)
}
