//! Scenarios in which the sender's link breaks. From the first failed write on, `send` and `finish` must return
//! `Broken` without waiting. Most of them take their slow link from the scenario [`short`].

use harness::exercise::Draw;
use rand::RngExt;

use super::super::contract::{HEADER_BYTES, LENGTH_BYTES, Policy};
use super::super::world::schedule::{Entry, Make};
use super::sender::{anything, short};
use super::streams::many_frames;
use super::{Burst, POLICY, Schedule, length};

/// The link breaks somewhere in a schedule of any kind. Finds a write error that is ignored or reported as another
/// error.
pub fn break_anywhere(draw: &mut Draw) -> Schedule {
    let mut schedule = anything(draw);
    schedule.entries.push(Entry::Break { offset: draw.random.random_range(0..=3 * schedule.setup.policy.frame_bytes) });
    schedule
}

/// The break hits the end frame, which follows no frame or a stored frame. Finds a `finish` that ignores the result of
/// its last write.
pub fn break_in_the_end_frame(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the runs 9, 12 and 13, so the last one has a data frame. Its one empty
    // record gives that frame a predictable size.
    let has_data_frame = draw.index > 12;
    let setup = short(draw).setup;
    let end_frame_offset = if has_data_frame { HEADER_BYTES + LENGTH_BYTES } else { 0 };
    let mut entries = Vec::from_iter(has_data_frame.then(|| Burst { count: 1, bytes: 0, make: Make::Noise }.at_ms(0)));
    entries.push(Entry::Break { offset: end_frame_offset + draw.random.random_range(0..HEADER_BYTES) });
    explore::Schedule { setup, entries }
}

/// The link breaks after all records are on the wire, and perhaps more records follow. Finds a sender that forgets an
/// error which no caller was waiting for.
pub fn break_while_idle(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the runs 3, 7, 11 and 15, so this is every second one.
    let sends_after_break = draw.index % 8 == 7;
    let setup = short(draw).setup;
    let mut entries = vec![
        Burst {
            count: draw.random.random_range(1..=5),
            bytes: draw.random.random_range(20..=80),
            make: Make::Telemetry,
        }
        .at_ms(0),
        Entry::BreakAt { at_ms: 500 },
        Entry::Finish { at_ms: 1_000 },
    ];
    if sends_after_break {
        // Only the first of these records meets the broken link; the window has room for all of them.
        let count = 3;
        let bytes = length(draw, 20..=80, POLICY.frame_bytes);
        entries.push(Entry::Records { from_ms: 600, count, every_ms: 100, bytes, make: Make::Telemetry });
    }
    explore::Schedule { setup, entries }
}

/// The link breaks while the caller waits to finish after a few records. Finds a `finish` that hangs or reports
/// success.
pub fn break_while_finishing(draw: &mut Draw) -> Schedule {
    let setup = short(draw).setup;
    let entries = vec![
        Burst { count: draw.random.random_range(1..=8), bytes: draw.random.random_range(300..=900), make: Make::Noise }
            .at_ms(0),
        // Within the first record, which has at least 300 bytes that do not compress.
        Entry::Break { offset: draw.random.random_range(0..=300) },
    ];
    explore::Schedule { setup, entries }
}

/// The link breaks under records that fill the window several times, and the caller tries to send each of them. Finds a
/// `send` that keeps waiting for room.
pub fn break_with_a_full_window(draw: &mut Draw) -> Schedule {
    let mut setup = short(draw).setup;
    let frame_bytes = 1_024;
    setup.policy = Policy { frame_bytes, window_bytes: draw.random.random_range(2..=4) * frame_bytes, ..POLICY };
    let count = draw.random.random_range(40..=60);
    let bytes = draw.random.random_range(300..=900);
    let every_ms = draw.random.random_range(0..=1) * 10;
    let entries = vec![
        Entry::Records { from_ms: 0, count, every_ms, bytes, make: Make::Noise },
        // The records have at least 12,000 bytes, so more than a window of them is left after the break.
        Entry::Break { offset: draw.random.random_range(0..=5_000) },
    ];
    explore::Schedule { setup, entries }
}

/// The link breaks after more than a thousand frames, and the next write is a data frame or the end frame. Finds a
/// sender that handles errors only early in a stream.
pub fn break_late(draw: &mut Draw) -> Schedule {
    let sends_after_break = draw.case(&[false, true]);
    let setup = many_frames(draw).setup;
    let full_frames = |count| Burst { count, bytes: setup.policy.frame_bytes - LENGTH_BYTES, make: Make::Noise };
    // The link is so fast that these frames are on the wire long before the break.
    let mut entries =
        vec![full_frames(1_100).at_ms(0), Entry::BreakAt { at_ms: 10_000 }, Entry::Finish { at_ms: 12_000 }];
    entries.extend(sends_after_break.then(|| full_frames(3).at_ms(11_000)));
    explore::Schedule { setup, entries }
}
