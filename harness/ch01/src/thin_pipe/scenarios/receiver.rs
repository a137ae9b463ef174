//! Scenarios in which the harness writes a long or damaged stream, and the receiver under test reads it.
//!
//! A stream is a sequence of frames that hold records, followed by an end frame. A frame's header has its kind, number,
//! length and checksum. Its body is *stored* as it is, or deflated. Records of `Make::Noise` do not compress, so their
//! frames have a known size.
//!
//! `draw.index` is the number of the run. The numbers of a normal check are fixed in `released_runs.txt`, so that
//! replay tokens keep naming the same runs.

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{FrameKind, HEADER_BYTES, LENGTH_BYTES, MAX_RECORDS, Policy};
use super::super::world::peer::{CHECKSUM_FIELD, KIND_OFFSET, LENGTH_FIELD, NUMBER_FIELD};
use super::super::world::schedule::{Entry, Make, Setup, Under};
use super::{Burst, FAST_BYTES_PER_MS, KIB, MIB, POLICY, SETUP, Schedule, any_content, frame_bytes};

/// The frame size of the short streams that are damaged.
pub(super) const SMALL_FRAME_BYTES: usize = 255;

/// The default link, with only the receiver under test. Each frame holds as many records as fit.
pub(super) fn full_frames(frame_bytes: usize) -> Setup {
    Setup { under: Under::Receiver, policy: Policy { frame_bytes, ..POLICY }, ..SETUP }
}

/// As [`full_frames`], but each record has a frame of its own.
pub(super) fn one_record_per_frame(frame_bytes: usize) -> Setup {
    Setup { max_records: 1, ..full_frames(frame_bytes) }
}

/// Frames so large that the memory reserved for their contents shows. They hardly compress, so a multiple of a body's
/// size is a lot of memory. Finds a receiver that reserves such a multiple before it inflates.
pub fn large_frames(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(160..=200) * KIB;
    let setup = Setup { bytes_per_ms: FAST_BYTES_PER_MS, buffer_bytes: 16 * KIB, ..full_frames(frame_bytes) };
    explore::Schedule {
        setup,
        entries: vec![Burst { count: 2, bytes: frame_bytes - LENGTH_BYTES, make: Make::Grains }.at_ms(0)],
    }
}

/// A large frame arrives byte by byte. Finds a receiver whose memory grows with each read.
pub fn countless_reads(draw: &mut Draw) -> Schedule {
    // Reads are costly to play. Just above a power of two, a growing list has the most capacity for the fewest reads.
    let frame_bytes = (1 << 13) + draw.random.random_range(1..=64);
    let entries = vec![
        Burst { count: 1, bytes: frame_bytes - LENGTH_BYTES, make: Make::Noise }.at_ms(0),
        Entry::ShortReads { bytes: 1 },
    ];
    explore::Schedule { setup: full_frames(frame_bytes), entries }
}

/// A long stream, none of which needs to be kept. The link always has more of it, so a read may end anywhere in a
/// frame. Finds a buffer that is never compacted.
pub fn long_stream(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(1..=4) * KIB;
    let bytes = draw.random.random_range(frame_bytes / 2..=frame_bytes - LENGTH_BYTES);
    // The 480 KiB below are well above what a receiver may hold: 8 frames plus 256 KiB.
    let setup = Setup { bytes_per_ms: FAST_BYTES_PER_MS, buffer_bytes: MIB, ..full_frames(frame_bytes) };
    let entries =
        vec![Burst { count: 480 * KIB / bytes, bytes, make: Make::Noise }.at_ms(0), Entry::SlowReader { every_ms: 5 }];
    explore::Schedule { setup, entries }
}

/// The whole stream fits into the link, but only a little of it fits into memory: its frames are a thousandth of their
/// contents. The caller slowly takes a few records. Finds a receiver that limits its read-ahead only by compressed
/// size.
pub fn dense_stream(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(48..=64) * KIB;
    let entries = vec![
        // Inflated, 24 such frames are well above the allowed 8 frames plus 256 KiB.
        Burst { count: 24, bytes: frame_bytes - LENGTH_BYTES, make: Make::Letters }.at_ms(0),
        Entry::SlowReader { every_ms: 100 },
        Entry::Leaves { after: 3 },
    ];
    explore::Schedule { setup: full_frames(frame_bytes), entries }
}

/// The most records arrive, each in its own frame. Finds a receiver whose memory grows with each frame.
pub fn countless_frames(_: &mut Draw) -> Schedule {
    // The link is no faster, to limit the reads that a receiver which reads byte by byte makes in one millisecond.
    let setup = Setup { bytes_per_ms: 2_048, ..one_record_per_frame(64) };
    explore::Schedule { setup, entries: vec![Burst { count: MAX_RECORDS, bytes: 0, make: Make::Noise }.at_ms(0)] }
}

/// The caller asks for a record only now and then. The link has room for a little of the stream, or for all of it.
/// Finds a receiver that reads too far ahead.
pub fn slow_reader(draw: &mut Draw) -> Schedule {
    let fits_into_link = draw.case(&[false, true]);
    let frame_bytes = frame_bytes(draw);
    // Frames are full to the last byte, so a receiver that counts frames and forgets their headers takes too much.
    let bytes = frame_bytes / draw.random.random_range(2..=8) - LENGTH_BYTES;
    let every_ms = draw.random.random_range(100..=400);
    let entries = vec![
        // Twelve frames, of which a receiver may read four ahead.
        Burst { count: 12 * frame_bytes / bytes, bytes, make: Make::Noise }.at_ms(0),
        Entry::SlowReader { every_ms },
    ];
    let mut setup = full_frames(frame_bytes);
    if fits_into_link {
        setup.bytes_per_ms = 1_024;
        setup.buffer_bytes = 64 * KIB;
    }
    explore::Schedule { setup, entries }
}

/// An intact stream with the longest bodies that its contents allow. It pauses for more than an hour: before its first
/// byte, in a header, in a body, or anywhere. Finds a read timeout, and a receiver that expects a deflated body to be
/// shorter than its content.
pub fn unusual(draw: &mut Draw) -> Schedule {
    let frame_bytes = frame_bytes(draw);
    let offsets = draw.case(&[0..1, 1..HEADER_BYTES, HEADER_BYTES + 1..100, 100..3 * frame_bytes]);
    let offset = draw.random.random_range(offsets);
    let bytes = frame_bytes / draw.random.random_range(1..=2) - LENGTH_BYTES;
    let entries = vec![
        Burst { count: 8, bytes, make: Make::Telemetry }.at_ms(0),
        Entry::Padded,
        Entry::Pause { offset, until_ms: 4_000_000 },
    ];
    explore::Schedule { setup: full_frames(frame_bytes), entries }
}

/// The caller falls behind the link. So a receiver that reads ahead meets damage while its queue is full.
pub(super) const LAGGING: Entry = Entry::SlowReader { every_ms: 50 };

/// A stream of stored frames of equal size.
struct UniformStream {
    schedule: Schedule,
    frames: usize,
    record_bytes: usize,
}

impl UniformStream {
    /// In turn: more frames than one byte can count, and frames whose length does not fit into two bytes.
    fn long_or_large(draw: &Draw) -> Self {
        let (frames, record_bytes) = draw.case(&[(300, 0), (2, 70_000)]);
        let setup = Setup { bytes_per_ms: 2_048, buffer_bytes: 16 * KIB, ..one_record_per_frame(record_bytes + 64) };
        let entries = vec![Burst { count: frames, bytes: record_bytes, make: Make::Noise }.at_ms(0), LAGGING];
        UniformStream { schedule: explore::Schedule { setup, entries }, frames, record_bytes }
    }

    fn bytes_per_frame(&self) -> usize {
        HEADER_BYTES + LENGTH_BYTES + self.record_bytes
    }

    fn end_frame_offset(&self) -> usize {
        self.frames * self.bytes_per_frame()
    }
}

/// How a stream is read.
#[derive(Clone)]
enum Reads {
    Short,
    Late,
    Ordinary,
}

/// Some records in small frames, for a stream that will be damaged. It may arrive in tiny pieces, or be read after all
/// of it has arrived.
fn small_stream(draw: &mut Draw) -> Schedule {
    let count = draw.random.random_range(6..=12);
    let bytes = draw.random.random_range(20..=60);
    let mut entries = vec![Burst { count, bytes, make: any_content(draw) }.at_ms(0)];
    match draw.random.weighted(&[(1, Reads::Short), (1, Reads::Late), (2, Reads::Ordinary)]) {
        Reads::Short => entries.push(Entry::ShortReads { bytes: draw.random.random_range(1..=HEADER_BYTES + 1) }),
        Reads::Late => entries.push(Entry::SlowReader { every_ms: 100 }),
        Reads::Ordinary => {}
    }
    explore::Schedule { setup: Setup { max_records: 3, ..full_frames(SMALL_FRAME_BYTES) }, entries }
}

/// A byte changes: each byte of the first frame's header in turn, then any byte near the start of the stream. Finds a
/// checksum that is not compared, or does not cover the header.
pub fn flip(draw: &mut Draw) -> Schedule {
    let header_offset = (0..HEADER_BYTES).nth(draw.index as usize);
    let mut schedule = small_stream(draw);
    let offset = header_offset.unwrap_or_else(|| draw.random.random_range(0..=95));
    schedule.entries.push(Entry::Flip { offset, mask: 1 << draw.random.random_range(0..4) });
    schedule
}

/// The bytes of the end frame change in turn. Finds a receiver that trusts the end frame without checking it.
pub fn flip_in_the_end_frame(draw: &mut Draw) -> Schedule {
    // A normal check has the numbers 52 to 64, which are bytes 0 to 12. It leaves 57 to `flip_in_the_last_length`.
    flip_end_frame_byte(draw, draw.index as usize % HEADER_BYTES)
}

/// The first byte of the end frame's length changes. Finds a receiver that ignores that length.
pub fn flip_in_the_last_length(draw: &mut Draw) -> Schedule {
    flip_end_frame_byte(draw, LENGTH_FIELD.start)
}

fn flip_end_frame_byte(draw: &mut Draw, byte: usize) -> Schedule {
    let frames = 1;
    let mut schedule = tiny_frames(draw, frames);
    schedule.entries.push(Entry::Flip { offset: TINY_FRAME_BYTES + byte, mask: 1 << draw.random.random_range(0..8) });
    schedule
}

/// The last byte of the last record changes, or that of the checksum before an empty record. Finds a receiver that
/// checks only the beginning of a stream or of a frame.
pub fn late_flip(draw: &mut Draw) -> Schedule {
    let mut stream = UniformStream::long_or_large(draw);
    let last_byte = stream.end_frame_offset() - 1;
    let offset = if stream.record_bytes == 0 { last_byte - LENGTH_BYTES } else { last_byte };
    stream.schedule.entries.push(Entry::Flip { offset, mask: 1 << draw.random.random_range(0..8) });
    stream.schedule
}

/// Records that are not worth deflating, each in a frame of [`TINY_FRAME_BYTES`].
fn tiny_frames(draw: &Draw, count: usize) -> Schedule {
    // Two runs in five. The period is independent of those by which the callers choose their cases.
    let is_lagging = draw.index % 5 >= 3;
    let mut entries = vec![Burst { count, bytes: TINY_RECORD_BYTES, make: Make::Noise }.at_ms(0)];
    entries.extend(is_lagging.then_some(LAGGING));
    explore::Schedule { setup: one_record_per_frame(SMALL_FRAME_BYTES), entries }
}

const TINY_RECORD_BYTES: usize = 3;

/// The size on the wire of a frame with one tiny record.
const TINY_FRAME_BYTES: usize = HEADER_BYTES + LENGTH_BYTES + TINY_RECORD_BYTES;

/// A byte changes in the header of any frame, including the end frame, but not in its length. Half of the time that
/// byte is the kind, which turns a data frame into an end frame or the other way round. Finds a receiver that acts on a
/// header before it has compared the checksum.
pub fn flip_in_a_header(draw: &mut Draw) -> Schedule {
    // A normal check has the odd runs from 13 to 35. Run 19 zeroes a data frame's checksum, and run 35 the end frame's.
    let zeroes_checksum = draw.index % 16 == 3;
    let zeroes_in_end_frame = draw.index >= 32;

    let count = 4;
    let mut schedule = tiny_frames(draw, count);
    if zeroes_checksum {
        // A checksum of zero does not mean that there is no checksum.
        let frame = if zeroes_in_end_frame { count } else { draw.random.random_range(0..count) };
        let offset = frame * TINY_FRAME_BYTES + CHECKSUM_FIELD.start;
        schedule.entries.push(Entry::Zeros { offset, bytes: CHECKSUM_FIELD.len() });
        return schedule;
    }
    let (byte, mask) = if draw.random.random_bool(0.5) {
        (KIND_OFFSET, FrameKind::End as u8)
    } else {
        let offsets = Vec::from_iter(NUMBER_FIELD.chain(CHECKSUM_FIELD));
        (draw.random.pick(&offsets), 1 << draw.random.random_range(0..8))
    };
    let offset = draw.random.random_range(0..=count) * TINY_FRAME_BYTES + byte;
    schedule.entries.push(Entry::Flip { offset, mask });
    schedule
}

/// The link ends too early, in a stream of small frames: at once, after the first header, or anywhere. Finds a receiver
/// that takes the end of the link for the end of the stream.
pub fn cut(draw: &mut Draw) -> Schedule {
    let chosen_offset = [0, HEADER_BYTES].get(draw.index as usize).copied();
    let mut schedule = small_stream(draw);
    let offset = chosen_offset.unwrap_or_else(|| draw.random.random_range(0..=100));
    schedule.entries.push(Entry::Cut { offset });
    schedule
}

/// The link ends between two frames. Finds a receiver that does not insist on the end frame.
pub fn cut_between_frames(draw: &mut Draw) -> Schedule {
    let frames = 4;
    let mut schedule = tiny_frames(draw, frames);
    schedule.entries.push(Entry::Cut { offset: 2 * TINY_FRAME_BYTES });
    schedule
}

/// The link ends in the end frame: after its kind, its number or its length, or before its last byte. Finds a receiver
/// that accepts a partial end frame.
pub fn cut_in_the_end_frame(draw: &mut Draw) -> Schedule {
    let frames = 4;
    let mut schedule = tiny_frames(draw, frames);
    let byte = draw.case(&[NUMBER_FIELD.start, LENGTH_FIELD.start, CHECKSUM_FIELD.start, HEADER_BYTES - 1]);
    schedule.entries.push(Entry::Cut { offset: frames * TINY_FRAME_BYTES + byte });
    schedule
}

/// The link ends in the last of many frames, or of large ones. Finds an error that is lost while the caller lags
/// behind.
pub fn late_cut(draw: &mut Draw) -> Schedule {
    // The result is unused. Drawing it keeps the later random numbers, on which existing replay tokens depend.
    small_stream(draw);
    let mut stream = UniformStream::long_or_large(draw);
    let offset = stream.end_frame_offset() - draw.random.random_range(0..stream.bytes_per_frame());
    stream.schedule.entries.push(Entry::Cut { offset });
    stream.schedule
}

/// Frames that are intact, but lost, duplicated or swapped. Finds a receiver that compares frame numbers only in part,
/// or not at all.
pub fn misplaced(draw: &mut Draw) -> Schedule {
    enum Fault {
        Lost,
        Duplicated,
        Swapped,
    }
    // A normal check has the runs 0 to 29, except every fourth one (3, 7, ...), which is an `unknown_kind`.
    let fault = match draw.index % 4 {
        0 => Fault::Lost,
        1 => Fault::Duplicated,
        _ => Fault::Swapped,
    };
    // The last of them with a loss. Its even number selects the stream of 300 frames.
    let is_long = draw.index == 28;
    let is_compressible = draw.index % 3 == 1;

    let mut frames = draw.random.random_range(3..=6);
    let mut schedule = tiny_frames(draw, frames);
    if is_long {
        let stream = UniformStream::long_or_large(draw);
        frames = stream.frames;
        schedule = stream.schedule;
    } else if is_compressible {
        // Most of these frames are deflated.
        schedule.entries[0] = Burst { count: frames, bytes: 200, make: Make::Telemetry }.at_ms(0);
    }
    // If the last data frame is missing, only the number of the end frame shows that.
    let number = if draw.random.random_bool(0.5) || is_long { frames - 1 } else { draw.random.random_range(0..frames) };
    schedule.entries.push(match fault {
        // Lose as many frames as the low bytes of the number can count, so that those bytes alone show no gap.
        Fault::Lost if draw.random.random_bool(0.5) => {
            Entry::ManyLost { number, lost: 1 << (8 * draw.random.random_range(1..=3)) }
        }
        Fault::Lost => Entry::FrameLost { number },
        Fault::Duplicated => Entry::FrameTwice { number, later: draw.random.random_range(0..frames - number) },
        Fault::Swapped => Entry::FramesSwapped { number },
    });
    schedule
}
