//! The scenarios of `secure_channel`, and the helpers that they share. A scenario generates a schedule: the settings,
//! messages and faults of one TLS session.
//!
//! `draw.index` is the number of the run, and selects among the cases of a scenario. The numbers that a scenario gets
//! in a normal check are in `released_runs.txt`. They have gaps, because replay tokens must keep naming the same runs.
//! `draw.case` picks from a list by that number, modulo the length of the list.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

pub mod attacks;
pub mod concurrency;
pub mod first_steps;
pub mod handshakes;
pub mod mixed;
pub mod mixed_attacks;
pub mod talk;

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use rand::RngExt;

use super::contract::Limits;
use super::world::schedule::{
    BEGIN_MS, Cast, Entry, LENGTH_BYTES, Lack, MAX_ACCEPT_MS, Place, Pose, Setup, Side, Tamper,
};

pub type Schedule = explore::Schedule<Setup, Entry>;

/// Longer than what fits into one TLS record (16 KiB) or into the buffer that rustls keeps by itself (64 KiB).
const MAX_MESSAGE_BYTES: usize = 160_000;

/// More than a day of silence. This is the contract's limit (fine print, "Times"), and a message may stop halfway for a
/// tenth of it.
const SILENCE_MS: u64 = 100_000_000;

/// The lengths of messages whose size does not matter. Each fits into one TLS record.
const SHORT_BYTES: RangeInclusive<usize> = 50..=300;

/// The maximum plaintext of one TLS record.
const TLS_RECORD_BYTES: usize = 16_384;

/// A time after the client has sent its hello, and before it sends its certificate.
const AFTER_HELLO_MS: u64 = 1;

fn any_side(draw: &mut Draw) -> Side {
    Side::ALL[usize::from(draw.random.random_bool(0.5))]
}

/// Settings with a random closing side, handshake timeout and latency. `cast` says which ends are under test.
fn setup(draw: &mut Draw, cast: Cast) -> Setup {
    Setup {
        cast,
        closer: any_side(draw),
        in_a_hurry: false,
        at_once: false,
        limits: Limits {
            // Well above `BEGIN_MS`, by which an undisturbed handshake is over.
            handshake_timeout_ms: draw.random.random_range(300..=1_200),
            max_message_bytes: MAX_MESSAGE_BYTES,
        },
        latency_ms: draw.random.random_range(2..=15),
    }
}

/// The same settings, with `closer` as the end that closes the channel first.
fn closed_by(closer: Side, setup: Setup) -> Setup {
    Setup { closer, ..setup }
}

/// The ends under test, in turn: only the client, only the server, both.
fn any_cast(draw: &Draw) -> Cast {
    draw.case(&[Cast::Only(Side::Client), Cast::Only(Side::Server), Cast::Both])
}

/// A few short messages of either side.
fn few_messages(draw: &mut Draw) -> Vec<Entry> {
    Side::ALL
        .map(|who| {
            let count = draw.random.random_range(1..=3);
            let bytes = draw.random.random_range(SHORT_BYTES);
            Entry::Says { who, at_ms: BEGIN_MS + draw.random.random_range(0..=40), count, bytes }
        })
        .to_vec()
}

/// Alternates between the sides, and swaps their order every four runs. So each of four cases meets both sides.
fn side_in_turn(draw: &Draw) -> Side {
    Side::ALL[(draw.index / 4 + draw.index) as usize % 2]
}

/// The time from which the wire must hold back an end's bytes to deliver its first messages in one piece. For a client,
/// that piece also contains the end of its handshake.
fn hold_from_ms(from: Side) -> u64 {
    if from == Side::Client { AFTER_HELLO_MS } else { BEGIN_MS }
}
