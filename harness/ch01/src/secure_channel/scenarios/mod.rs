//! The scenarios that the table names, and the pieces from which their schedules are built.
//!
//! Every third schedule of an attack leaves the attack out: an end that refuses everybody keeps no promise.

pub mod attacks;
pub mod first_steps;
pub mod mixed;
pub mod talk;

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;

use super::contract::Limits;
use super::world::plan::{BEGIN_MS, Cast, Entry, LENGTH_BYTES, Lack, MAX_ACCEPT_MS, Place, Pose, Setup, Side, Tamper};

pub type Schedule = Plan<Setup, Entry>;

/// Longer than what fits into one TLS record (16 KiB) or into the buffer that rustls keeps by itself (64 KiB).
const MAX_MESSAGE_BYTES: usize = 160_000;

/// More than a day of silence.
const SILENCE_MS: u64 = 100_000_000;

fn any_side(draw: &mut Draw) -> Side {
    Side::ALL[usize::from(draw.random.random_bool(0.5))]
}

fn setup(draw: &mut Draw, cast: Cast) -> Setup {
    Setup {
        cast,
        closer: any_side(draw),
        in_a_hurry: false,
        at_once: false,
        limits: Limits {
            handshake_timeout_ms: draw.random.random_range(300..=1_200),
            max_message_bytes: MAX_MESSAGE_BYTES,
        },
        latency_ms: draw.random.random_range(2..=15),
    }
}

fn closed_by(closer: Side, setup: Setup) -> Setup {
    Setup { closer, ..setup }
}

/// Picks in turn: both ends are under test, only the client, only the server.
fn any_cast(draw: &Draw) -> Cast {
    [Cast::Only(Side::Client), Cast::Only(Side::Server), Cast::Both][draw.index as usize % 3]
}

fn says(who: Side, at_ms: u64, count: u32, bytes: usize) -> Entry {
    Entry::Says { who, at_ms, count, bytes }
}

/// A few short messages of either side.
fn some_talk(draw: &mut Draw) -> Vec<Entry> {
    Side::ALL
        .map(|who| {
            let count = draw.random.random_range(1..=3);
            let bytes = draw.random.random_range(50..=300);
            says(who, BEGIN_MS + draw.random.random_range(0..=40), count, bytes)
        })
        .to_vec()
}

/// Whether this schedule contains the attack. Two of three schedules do.
fn is_attacked(draw: &Draw) -> bool {
    draw.index % 3 != 2
}

/// When the wire starts to hold back an end's messages. For a client, its proof of identity is held back with them.
fn from_the_proof_on(from: Side) -> u64 {
    if from == Side::Client { 1 } else { BEGIN_MS }
}
