//! Short sessions, in which only one thing happens.

use super::*;

/// The end under test opens a channel to an honest end, and gets no other call.
pub fn only_open(draw: &mut Draw) -> Schedule {
    let who = Side::ALL[draw.index as usize % 2];
    let mut entries = vec![Entry::Leaves { who }, Entry::Drops { who }];
    entries.extend((draw.index >= 2).then_some(Entry::Pieces { from: who.other(), bytes: 100, every_ms: 0 }));
    Plan { setup: closed_by(who.other(), setup(draw, Cast::Only(who))), entries }
}

/// A few short messages in each direction.
pub fn short_messages(draw: &mut Draw) -> Schedule {
    let cast = any_cast(draw);
    Plan { setup: setup(draw, cast), entries: some_talk(draw) }
}

/// Empty messages arrive in one piece with another message, before it and after it.
pub fn empty_messages(draw: &mut Draw) -> Schedule {
    let from = Side::ALL[draw.index as usize % 2];
    let mut entries = Vec::from([0, 50, 0].map(|bytes| says(from, BEGIN_MS, 1, bytes)));
    entries.push(Entry::Held { from, from_ms: BEGIN_MS, to_ms: BEGIN_MS + 20 });
    Plan { setup: closed_by(from, setup(draw, Cast::Only(from.other()))), entries }
}

/// Messages arrive in one piece. So a receive that is given up at once has a whole message at hand.
pub fn impatient_with_a_message(draw: &mut Draw) -> Schedule {
    let from = Side::ALL[draw.index as usize % 2];
    let entries = vec![
        says(from, BEGIN_MS, 3, 50),
        Entry::Held { from, from_ms: BEGIN_MS, to_ms: BEGIN_MS + 20 },
        Entry::Impatient { who: from.other(), every_ms: 7, rests_ms: 0 },
    ];
    Plan { setup: closed_by(from, setup(draw, Cast::Only(from.other()))), entries }
}

/// The end under test is given a message that is one byte too long, and then one that just fits.
pub fn too_long_to_send(draw: &mut Draw) -> Schedule {
    let who = Side::ALL[draw.index as usize % 2];
    let mut setup = closed_by(who, setup(draw, Cast::Only(who)));
    let max_bytes = draw.random.random_range(100..=2_000);
    setup.limits.max_message_bytes = max_bytes;
    Plan { setup, entries: vec![says(who, BEGIN_MS, 1, max_bytes + 1), says(who, BEGIN_MS + 10, 1, max_bytes)] }
}
