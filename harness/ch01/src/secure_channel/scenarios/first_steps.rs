//! Short TLS sessions that each test one thing, so that a learner's first failures are easy to read.
//!
//! `who` is the end (client or server) under test, and `from` is its peer. `Entry::Says` sends messages, and
//! `Entry::Held` makes the wire deliver them in one piece.

use super::*;

/// The end under test opens a channel to an honest end, and gets no other call. Finds a handshake that fails, or that
/// expects each read to return whole TLS records.
pub fn only_open(draw: &mut Draw) -> Schedule {
    let who = draw.case(&Side::ALL);
    // Runs 0 and 1 test the client and the server on a plain wire first.
    let is_fragmented = draw.index >= 2;
    let mut entries = vec![Entry::Leaves { who }, Entry::Drops { who }];
    entries.extend(is_fragmented.then_some(Entry::Pieces { from: who.other(), bytes: 100, every_ms: 0 }));
    explore::Schedule { setup: closed_by(who.other(), setup(draw, Cast::Only(who))), entries }
}

/// A few short messages in each direction. Finds basic mistakes in framing, sending and receiving.
pub fn short_messages(draw: &mut Draw) -> Schedule {
    let cast = any_cast(draw);
    explore::Schedule { setup: setup(draw, cast), entries: few_messages(draw) }
}

/// Empty messages arrive in one piece with another message, before it and after it. Finds a receiver that skips an
/// empty message or takes it for the end of the stream.
pub fn empty_messages(draw: &mut Draw) -> Schedule {
    let from = draw.case(&Side::ALL);
    let mut entries = Vec::from([0, 50, 0].map(|bytes| Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes }));
    entries.push(Entry::Held { from, from_ms: BEGIN_MS, to_ms: BEGIN_MS + 20 });
    explore::Schedule { setup: closed_by(from, setup(draw, Cast::Only(from.other()))), entries }
}

/// Messages arrive in one piece. So a receive that is given up at once has a whole message at hand. Finds a `receive`
/// that is not cancel safe, because it awaits after taking the message from its buffer.
pub fn impatient_with_a_message(draw: &mut Draw) -> Schedule {
    let from = draw.case(&Side::ALL);
    let entries = vec![
        Entry::Says { who: from, at_ms: BEGIN_MS, count: 3, bytes: 50 },
        Entry::Held { from, from_ms: BEGIN_MS, to_ms: BEGIN_MS + 20 },
        Entry::Impatient { who: from.other(), every_ms: 7, rests_ms: 0 },
    ];
    explore::Schedule { setup: closed_by(from, setup(draw, Cast::Only(from.other()))), entries }
}

/// The end under test is given a message that is one byte too long, and then one that just fits. Finds a limit that is
/// missing or off by one, and a refusal that ends the session.
pub fn too_long_to_send(draw: &mut Draw) -> Schedule {
    let who = draw.case(&Side::ALL);
    let mut setup = closed_by(who, setup(draw, Cast::Only(who)));
    let max_bytes = draw.random.random_range(100..=2_000);
    setup.limits.max_message_bytes = max_bytes;
    explore::Schedule {
        setup,
        entries: vec![
            Entry::Says { who, at_ms: BEGIN_MS, count: 1, bytes: max_bytes + 1 },
            Entry::Says { who, at_ms: BEGIN_MS + 10, count: 1, bytes: max_bytes },
        ],
    }
}
