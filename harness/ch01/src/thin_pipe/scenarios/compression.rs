//! Scenarios that test whether the sender deflates a frame exactly when that helps.
//!
//! The sender packs records into frames of up to `frame_bytes`, and may hold `window_bytes` of unwritten records.
//! [`Make`] is the content of a record: `Noise` is random, `Telemetry` is JSON, and `Letters` repeats one letter.

use harness::exercise::Draw;
use rand::RngExt;

use super::super::contract::{LENGTH_BYTES, Policy};
use super::super::world::schedule::{Entry, Make, Setup};
use super::{Burst, KIB, POLICY, SENDER, Schedule};

/// A schedule with these records, on a link that is slow enough to be the bottleneck.
fn bulk(draw: &mut Draw, policy: Policy, entries: Vec<Entry>) -> Schedule {
    let bytes_per_ms = draw.random.random_range(16..=32);
    explore::Schedule { setup: Setup { policy, bytes_per_ms, ..SENDER }, entries }
}

/// A policy with a window that has room for several long frames.
fn large_window_policy(frame_bytes: usize) -> Policy {
    Policy { frame_bytes, window_bytes: 128 * KIB, ..POLICY }
}

/// Two long frames of telemetry. Finds a sender that does not compress.
pub fn telemetry(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(33..=36) * KIB;
    let bytes = draw.random.random_range(40..=200);
    bulk(
        draw,
        large_window_policy(frame_bytes),
        vec![Burst { count: 2 * frame_bytes / bytes, bytes, make: Make::Telemetry }.at_ms(0)],
    )
}

/// Many frames of incompressible noise are followed by compressible letters. Finds a sender that stops trying to
/// compress. The window is the smallest, so time that is lost in each wait for room adds up.
pub fn after_much_noise(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(256..=300);
    // Each record needs a frame of its own, so a sender that gives up after 256 frames does so before the letters.
    // Storing the letters then takes more than twice the ideal time.
    let noise = Burst { count: 260, bytes: frame_bytes / 2, make: Make::Noise }.at_ms(0);
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, ..POLICY };
    bulk(
        draw,
        policy,
        vec![noise, Burst { count: 220, bytes: frame_bytes - LENGTH_BYTES, make: Make::Letters }.at_ms(0)],
    )
}

/// One record fills a frame, so the frame begins and ends with random bytes. Finds a sender that judges from a sample
/// whether a frame compresses.
pub fn keyed(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(33..=40) * KIB;
    bulk(
        draw,
        large_window_policy(frame_bytes),
        vec![Burst { count: 1, bytes: frame_bytes - LENGTH_BYTES, make: Make::Keyed }.at_ms(0)],
    )
}

/// The link needs less time for all records than one record may wait. At first, frames are full to the last byte before
/// a record comes that does not fit. Later, no frame is full to the last byte. Finds a sender that lets a full frame
/// wait for the linger time.
pub fn long_linger(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(1..=2) * 2_048;
    let linger_ms = draw.random.random_range(500..=900);
    let sizes = [frame_bytes / draw.random.random_range(1..=4) - LENGTH_BYTES, frame_bytes * 3 / 10];
    let burst = |(from_ms, bytes)| Burst { count: 16 * KIB / bytes, bytes, make: Make::Telemetry }.at_ms(from_ms);
    let policy = Policy { frame_bytes, window_bytes: 2 * frame_bytes, linger_ms };
    bulk(draw, policy, (0..).zip(sizes).map(burst).collect())
}

/// Short frames that deflate to almost nothing. Finds a sender that compresses only above some size.
pub fn short_frames(draw: &mut Draw) -> Schedule {
    let frame_bytes = draw.random.random_range(64..=128);
    bulk(
        draw,
        large_window_policy(frame_bytes),
        vec![Burst { count: 80, bytes: frame_bytes - LENGTH_BYTES, make: Make::Letters }.at_ms(0)],
    )
}

/// A long frame that deflates to almost nothing. Finds a compression level that is too low.
pub fn long_frame(_: &mut Draw) -> Schedule {
    let policy = Policy { frame_bytes: 256 * KIB, window_bytes: 512 * KIB, ..POLICY };
    let entries = vec![Burst { count: 1, bytes: policy.frame_bytes - LENGTH_BYTES, make: Make::Letters }.at_ms(0)];
    explore::Schedule { setup: Setup { policy, bytes_per_ms: 1, ..SENDER }, entries }
}

/// One frame of noise, and then compressible frames. Finds a sender that stops compressing after one failure.
pub fn after_noise(draw: &mut Draw) -> Schedule {
    let policy = large_window_policy(KIB);
    let bytes = policy.frame_bytes - LENGTH_BYTES;
    bulk(
        draw,
        policy,
        vec![
            Burst { count: 1, bytes, make: Make::Noise }.at_ms(0),
            Burst { count: 8, bytes, make: Make::Letters }.at_ms(0),
        ],
    )
}

/// All byte values are equally frequent, and still the content compresses. Finds a sender that judges from byte
/// frequencies whether a frame compresses.
pub fn echoes(draw: &mut Draw) -> Schedule {
    bulk(draw, large_window_policy(8_192), vec![Burst { count: 2, bytes: 8_000, make: Make::Echoes }.at_ms(0)])
}

/// A lot of data that can't be compressed. Finds a sender that deflates a frame even if that makes it longer.
pub fn noise(draw: &mut Draw) -> Schedule {
    let bytes = draw.random.random_range(100..=4_000);
    explore::Schedule {
        setup: SENDER,
        entries: vec![Burst { count: 16 * KIB / bytes, bytes, make: Make::Noise }.at_ms(0)],
    }
}

/// More noise in one frame than a plain block of DEFLATE holds (65,535 bytes). Finds a sender that underestimates the
/// overhead of DEFLATE.
pub fn long_noise(_: &mut Draw) -> Schedule {
    let policy = Policy { frame_bytes: 70_000, window_bytes: 256 * KIB, ..POLICY };
    explore::Schedule {
        setup: Setup { policy, ..SENDER },
        entries: vec![Burst { count: 1, bytes: 66_000, make: Make::Noise }.at_ms(0)],
    }
}

/// Contents so short that deflating makes them a little longer, or shorter, or neither. Finds an inexact comparison of
/// the two lengths.
pub fn tiny_contents(_: &mut Draw) -> Schedule {
    let one = |bytes: usize| Entry::Records {
        // Further apart than the linger time, so that each record has a frame of its own.
        from_ms: bytes as u64 * 100,
        count: 1,
        every_ms: 0,
        bytes,
        make: Make::Letters,
    };
    explore::Schedule { setup: SENDER, entries: (0..=8).map(one).collect() }
}
