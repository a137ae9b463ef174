//! Scenarios with a frame that an attacker has crafted: its checksum is right, but its kind, length or content is
//! hostile. The receiver must refuse an invalid frame at once, and must not allocate much memory for any frame.
//!
//! `draw.index` is the number of the run. The numbers of a normal check are fixed in `released_runs.txt`, so that
//! replay tokens keep naming the same runs. Each scenario spreads its cases over the numbers that it has there.

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{FrameKind, HEADER_BYTES, LENGTH_BYTES};
use super::super::world::schedule::{Entry, Forgery, Make};
use super::receiver::{LAGGING, SMALL_FRAME_BYTES, full_frames, one_record_per_frame};
use super::{Burst, KIB, Schedule};

/// A frame size, small or large, that is seldom a round number.
fn odd_limit(draw: &mut Draw) -> usize {
    draw.random.pick(&[64, 200, 9_000]) + draw.random.random_range(0..=30)
}

/// A short stream with this forged frame, and a random limit on the frame size.
fn forged(draw: &mut Draw, forgery: Forgery) -> Schedule {
    // A bomb's body must be within the limit, or the header alone gives it away.
    let frame_bytes = if matches!(forgery, Forgery::Bomb { .. }) {
        draw.random.random_range(4_096..=16_384)
    } else {
        odd_limit(draw)
    };
    forged_in(frame_bytes, draw, forgery)
}

/// A few valid frames of at most `frame_bytes`, with the forged frame somewhere among them.
fn forged_in(frame_bytes: usize, draw: &mut Draw, forgery: Forgery) -> Schedule {
    // Sometimes more frames come before the forged one than a receiver's queue of frames has room for. The contract
    // lets it read four frames ahead, hence five. `LAGGING` makes the caller slow, so that the queue fills.
    let has_backlog = draw.index % 5 == 4;
    let backlog = if has_backlog { 5 } else { 0 };
    let count = backlog + draw.random.random_range(0..=3);
    let mut schedule = explore::Schedule { setup: one_record_per_frame(frame_bytes), entries: Vec::new() };
    if count > 0 {
        // With its length, such a record just fits into the smallest frame.
        schedule.entries.push(Burst { count, bytes: 60, make: Make::Telemetry }.at_ms(0));
    }
    schedule.entries.push(Entry::Forged { number: draw.random.random_range(backlog..=count), forgery });
    schedule.entries.extend(has_backlog.then_some(LAGGING));
    if frame_bytes < 1_000 && draw.random.random_bool(0.4) {
        schedule.entries.push(Entry::ShortReads { bytes: draw.random.random_range(1..HEADER_BYTES) });
    }
    schedule
}

/// The kind that a forged header names. Some scenarios discard the result: drawing it keeps the later random numbers,
/// on which existing replay tokens depend.
fn header_kind(draw: &mut Draw) -> FrameKind {
    // Runs 4 and 16 of `huge_length`.
    let is_end_frame = draw.index % 12 == 4;
    if is_end_frame {
        FrameKind::End
    } else if draw.random.random_bool(0.5) {
        FrameKind::Deflated
    } else {
        FrameKind::Stored
    }
}

/// The kind of a frame with a forged content. Both scenarios that use it have runs below and above 12.
fn content_kind(draw: &Draw) -> FrameKind {
    if draw.index < 12 { FrameKind::Stored } else { FrameKind::Deflated }
}

/// A kind byte that the format does not define.
enum InvalidKind {
    Lowest,
    Highest,
    ExtraBit(FrameKind),
}

impl InvalidKind {
    fn of(draw: &Draw) -> Self {
        match draw.index {
            // A normal check has the runs 3, 7, ... 27. Run 15 builds on `Deflated`, and runs 11 and 23 on `End`.
            3 => Self::Lowest,
            27 => Self::Highest,
            index if index % 12 == 3 => Self::ExtraBit(FrameKind::Deflated),
            index if index % 12 == 11 => Self::ExtraBit(FrameKind::End),
            _ => Self::ExtraBit(FrameKind::Stored),
        }
    }
}

/// A frame of a kind that does not exist: a known kind plus one extra bit, with a body of the known kind. Finds a
/// receiver that checks only some bits of the kind.
pub fn unknown_kind(draw: &mut Draw) -> Schedule {
    let kind = match InvalidKind::of(draw) {
        InvalidKind::Lowest => FrameKind::End as u8 + 1,
        InvalidKind::Highest => u8::MAX,
        InvalidKind::ExtraBit(known) => {
            // A lower bit could give a valid kind.
            let min_bit = if known == FrameKind::Deflated { 1 } else { 2 };
            known as u8 | 1 << draw.random.random_range(min_bit..=7)
        }
    };
    forged_in(SMALL_FRAME_BYTES, draw, Forgery::Kind { kind })
}

/// A body that is only just too long. Finds an inexact check of the limit.
pub fn just_too_long(draw: &mut Draw) -> Schedule {
    // A normal check has the runs 2, 6, 10, 14 and 18, so only the first frame is a stored one.
    let is_deflated = draw.index > 2;
    header_kind(draw);
    let frame_bytes = odd_limit(draw);
    let length = frame_bytes as u32 + draw.random.random_range(1..=4);
    let kind = if is_deflated { FrameKind::Deflated } else { FrameKind::Stored };
    forged_in(frame_bytes, draw, Forgery::Frame { length, kind })
}

/// A record that is cut off in the middle, perhaps in the middle of its length. Finds a receiver that ignores leftover
/// bytes, or panics on them.
pub fn torn_record(draw: &mut Draw) -> Schedule {
    // A normal check has the runs 3, 11 and 19. The whole record would have 16 bytes, including its length.
    let has_whole_prefix = draw.index == 11;
    let is_first = draw.index == 19;
    header_kind(draw);
    let bytes = draw.random.random_range(if has_whole_prefix { LENGTH_BYTES..=15 } else { 1..=LENGTH_BYTES - 1 });
    forged(draw, Forgery::Torn { bytes, is_first, kind: content_kind(draw) })
}

/// A length that a forged frame or record announces.
enum FalseLength {
    /// From 16 to 128 MiB. These runs come first, so that a receiver that reserves the memory gets a report before it
    /// meets a length that it can't allocate.
    Allocatable,
    /// Valid for a receiver that ignores the top byte.
    TopByteSet,
    /// Valid for a receiver that ignores the top bit.
    TopBitSet,
    /// Overflows 32 bits when the size of the length prefix is added.
    NearOverflow,
}

impl FalseLength {
    fn of(draw: &Draw) -> Self {
        match draw.index {
            // A normal check has the runs 0, 1, 4, 5, 7 to 9, 12, 13, 15 to 17 and 20. Even runs forge a header and odd
            // runs a record, so each case has both.
            0..8 | 13 => Self::Allocatable,
            12 | 17 => Self::TopByteSet,
            15 | 20 => Self::TopBitSet,
            _ => Self::NearOverflow,
        }
    }
}

/// Lengths that no frame and no record may have: far too large, or near the maximum of their type. Finds a receiver
/// that allocates or waits before it checks a length.
pub fn huge_length(draw: &mut Draw) -> Schedule {
    /// The true length of the forged record, which is also a valid length for a body.
    const TRUE_LENGTH: u32 = 16;
    let case = FalseLength::of(draw);
    let is_in_header = draw.case(&[true, false]);

    let kind = header_kind(draw);
    let length = match case {
        FalseLength::Allocatable => draw.random.random_range(16 << 20..=128 << 20),
        FalseLength::TopByteSet => 1 << 24 | TRUE_LENGTH,
        FalseLength::TopBitSet => 1 << 31 | TRUE_LENGTH,
        FalseLength::NearOverflow => u32::MAX - draw.random.random_range(0..LENGTH_BYTES as u32),
    };
    let forgery = if is_in_header {
        Forgery::Frame { length, kind }
    } else {
        Forgery::Record { length, kind: content_kind(draw) }
    };
    forged(draw, forgery)
}

/// A header of any kind, valid or not, whose length is far too large or only just. Finds a receiver that checks the
/// length only for some kinds.
pub fn any_header(draw: &mut Draw) -> Schedule {
    let frame_bytes = odd_limit(draw);
    let invalid_kind = draw.random.random_range(FrameKind::End as u8 + 1..=u8::MAX);
    let allocatable = draw.random.random_range(16 << 20..=128 << 20);
    let mut cases = draw.cases();
    let kind = cases.next(&[invalid_kind, FrameKind::Stored as u8, FrameKind::Deflated as u8, FrameKind::End as u8]);
    let length = cases.next(&[allocatable, frame_bytes as u32 + 1]);
    forged_in(frame_bytes, draw, Forgery::Header { length, kind })
}

/// A frame full of empty records, but a valid one. Reading the first records is enough. Finds a receiver that needs too
/// much memory because it unpacks all records at once.
pub fn empty_records(draw: &mut Draw) -> Schedule {
    // A `Vec` for each record takes 24 bytes for 4 bytes of content. Just above 32,768 records, a growing list of them
    // has doubled to 1.5 MiB, which is more than the contract's 8 frames plus 256 KiB.
    let frame_bytes = draw.random.random_range(135..=145) * KIB;
    let entries = vec![
        Burst { count: frame_bytes / LENGTH_BYTES, bytes: 0, make: Make::Telemetry }.at_ms(0),
        Entry::Leaves { after: 10 },
    ];
    explore::Schedule { setup: full_frames(frame_bytes), entries }
}

/// A frame full of empty records, of which the last is cut off. It is so large that a receiver's fixed memory allowance
/// does not hide the cost of each record. Finds a receiver that allocates for every record before it has validated the
/// frame.
pub fn crumbs(draw: &mut Draw) -> Schedule {
    forged_in(draw.random.random_range(270..=300) * KIB, draw, Forgery::Crumbs)
}

/// A body that inflates to far more than a frame's content, or to a little more. Finds a receiver that inflates without
/// a limit, or silently stops at the limit.
pub fn bomb(draw: &mut Draw) -> Schedule {
    // A normal check has the runs 0 to 10, except 3 and 7. The even ones are bombs, and 1, 5 and 9 are just too long.
    let is_bomb = draw.case(&[true, false]);
    let is_one_record = draw.index.is_multiple_of(4);
    let has_frames_beyond_64_kib = draw.index == 9;
    // The smallest excesses are one byte and one empty record.
    let chosen_excess_bytes = match draw.index % 12 {
        1 => Some(1),
        5 => Some(LENGTH_BYTES),
        _ => None,
    };

    let excess_bytes = chosen_excess_bytes.unwrap_or_else(|| draw.random.random_range(1..=4_096));
    if has_frames_beyond_64_kib {
        let frame_bytes = draw.random.random_range(66_000..=70_000);
        return forged_in(frame_bytes, draw, Forgery::Overlong { by: LENGTH_BYTES });
    }
    forged(draw, if is_bomb { Forgery::Bomb { is_one_record } } else { Forgery::Overlong { by: excess_bytes } })
}
