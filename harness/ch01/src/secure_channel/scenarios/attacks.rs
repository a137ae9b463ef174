//! TLS sessions in which an attacker changes, repeats or truncates the bytes on the wire.
//!
//! `from` is the harness's end, and the other one is under test. `Entry::Says` sends messages. The client's *proof of
//! identity* is its last flight of the handshake. `per_mille` is a position in the attacked bytes, from 0 (their start)
//! to 1000 (their end).
//!
//! `draw.index` is the number of the run. The numbers of a normal check are fixed in `released_runs.txt`, so that
//! replay tokens keep naming the same runs.
//!
//! The terms *end* and *goodbye* are defined in `secure_channel/mod.rs`.

use super::*;

/// The stream is truncated in the middle of a long secret message. Finds an end that puts plaintext on the wire when it
/// reports a failure.
pub fn half_a_secret(draw: &mut Draw) -> Schedule {
    let from = any_side(draw);
    // The cut comes after at least one whole TLS record, so the end has decrypted a part of the message.
    let mut schedule = tampering(draw, Place::Message(1), from, Tamper::Cut { per_mille: 800 });
    schedule.entries[0] = Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes: 40_000 };
    schedule
}

/// Both ends send secret messages. Finds messages that bypass the encryption.
pub fn secrets(draw: &mut Draw) -> Schedule {
    explore::Schedule { setup: setup(draw, Cast::Both), entries: few_messages(draw) }
}

/// The position to attack, in turn: the first message, the second, the hello, and a client's proof or a server's
/// goodbye.
fn some_place(draw: &Draw, from: Side) -> Place {
    let proof_or_goodbye = if from == Side::Client { Place::Handshake(2) } else { Place::Goodbye };
    draw.case(&[Place::Message(1), Place::Message(2), Place::Handshake(1), proof_or_goodbye])
}

/// The attacker tampers with what one end sends; the other end is under test. The harness's ends hand each message over
/// whole, so tampering with one hand-over affects exactly one message.
fn tampering(draw: &mut Draw, place: Place, from: Side, tamper: Tamper) -> Schedule {
    // The good bytes may arrive in one piece with the bad bytes, and are longer than what rustls reads at once.
    let in_one_piece = place == Place::Message(2);
    let bytes = if in_one_piece { 5_000..=9_000 } else { SHORT_BYTES };
    let mut entries =
        vec![Entry::Says { who: from, at_ms: BEGIN_MS, count: 3, bytes: draw.random.random_range(bytes) }];
    if draw.random.random_bool(0.5) {
        entries.push(Entry::Says {
            who: from.other(),
            at_ms: BEGIN_MS,
            count: 1,
            bytes: draw.random.random_range(SHORT_BYTES),
        });
    }
    entries.push(Entry::Tampers { from, place, tamper });
    if in_one_piece {
        let to_ms = BEGIN_MS + draw.random.random_range(5..=50);
        entries.push(Entry::Held { from, from_ms: hold_from_ms(from), to_ms });
    }
    explore::Schedule { setup: closed_by(from, setup(draw, Cast::Only(from.other()))), entries }
}

/// The end under test has said its own goodbye before `from` sends anything.
fn after_a_goodbye(mut schedule: Schedule, from: Side) -> Schedule {
    schedule.setup.closer = from.other();
    // The closer closes 60 ms and four latencies after its last send, and its goodbye takes one more latency. Any later
    // time would do.
    let late_ms = 200 + 5 * schedule.setup.latency_ms;
    for entry in &mut schedule.entries {
        match entry {
            Entry::Says { who, at_ms, .. } if *who == from => *at_ms += late_ms,
            // The messages still arrive in one piece. A proof of identity can't be held back for that long.
            Entry::Held { from_ms: BEGIN_MS, to_ms, .. } => *to_ms += late_ms,
            _ => {}
        }
    }
    schedule
}

/// A bit is flipped. Finds an end that ignores a TLS error, or reports it as a clean end.
pub fn flips(draw: &mut Draw) -> Schedule {
    let from = side_in_turn(draw);
    // After its own goodbye, an end still has good messages at hand when it finds the bad one. One of the runs 0 to 7
    // tests that.
    let is_late = draw.index == 4;
    let place = if is_late { Place::Message(2) } else { some_place(draw, from) };
    let per_mille = match place {
        Place::Message(_) | Place::Goodbye => draw.random.random_range(0..=1000),
        // Most of a hello changes its order from run to run. So the flip hits its random bytes (0), or the encrypted
        // end of a flight (1000), which a client's first flight does not have.
        Place::Handshake(1) if draw.random.random_bool(0.5) || from == Side::Client => 0,
        Place::Handshake(_) => 1000,
    };
    let schedule = tampering(draw, place, from, Tamper::Flip { per_mille });
    if is_late { after_a_goodbye(schedule, from) } else { schedule }
}

/// The attacker adds bytes after the goodbye. Finds a `receive` that hangs on them.
pub fn junk(draw: &mut Draw) -> Schedule {
    let from = side_in_turn(draw);
    tampering(draw, Place::Goodbye, from, Tamper::Junk)
}

/// A message is duplicated, replaced by a goodbye, or lost. Finds an end that carries on, or reports a clean end.
pub fn repeats(draw: &mut Draw) -> Schedule {
    let from = side_in_turn(draw);
    // A normal check has the runs 1, 3 and 5, so halving the index gives one run to each kind of tampering.
    let tamper = [Tamper::Repeat, Tamper::Forge, Tamper::Lose][draw.index as usize / 2 % 3];
    let place = Place::Message(draw.random.random_range(1..=2));
    tampering(draw, place, from, tamper)
}

/// A whole recording is replayed to a new end. Finds an `open` that succeeds without a fresh handshake.
pub fn recording(draw: &mut Draw) -> Schedule {
    let from = side_in_turn(draw);
    let cast = Cast::Only(from.other());
    let mut entries = few_messages(draw);
    entries.push(Entry::Replay { of: from });
    explore::Schedule { setup: setup(draw, cast), entries }
}

/// The stream ends with an alert instead of a goodbye, after good messages. Finds an end that takes any alert for a
/// clean end.
pub fn late_alert(draw: &mut Draw) -> Schedule {
    let from = any_side(draw);
    let who = from.other();
    let flip = Entry::Tampers { from: who, place: Place::Message(1), tamper: Tamper::Flip { per_mille: 1000 } };
    let entries = vec![
        Entry::Says { who: from, at_ms: BEGIN_MS, count: 2, bytes: 50 },
        Entry::Says { who, at_ms: BEGIN_MS + 30, count: 2, bytes: 300 },
        flip,
    ];
    explore::Schedule { setup: Setup { at_once: true, ..closed_by(from, setup(draw, Cast::Only(who))) }, entries }
}

/// The stream ends without a goodbye while hundreds of good messages wait to be received. Finds an error that is lost
/// behind a full queue.
pub fn cut_behind_a_backlog(draw: &mut Draw) -> Schedule {
    let from = any_side(draw);
    let who = from.other();
    let entries = vec![
        // Just more than a queue of 256 messages holds.
        Entry::Gathers { who: from, at_ms: BEGIN_MS, count: 260, long: false },
        Entry::Hurries { who: from },
        Entry::Tampers { from, place: Place::Goodbye, tamper: Tamper::Cut { per_mille: 0 } },
        Entry::Busy { who, after: 1, until_ms: BEGIN_MS + 50 },
    ];
    explore::Schedule { setup: Setup { at_once: true, ..closed_by(from, setup(draw, Cast::Only(who))) }, entries }
}

/// The stream ends too early. Finds an end that reports a clean end without having received a goodbye.
pub fn cuts(draw: &mut Draw) -> Schedule {
    let from = side_in_turn(draw);
    // A normal check has the runs 0 to 3 and 5 to 8. Run 6 cuts before the server's hello, and run 7 before the
    // client's proof. The channel is dropped once after a cut hello (2), and once after a cut message (5).
    let cuts_before_place = matches!(draw.index, 6 | 7);
    let drops_failed_channel = matches!(draw.index, 2 | 5);

    let place = some_place(draw, from);
    let per_mille = match place {
        Place::Message(_) if draw.random.random_bool(0.5) => 1000,
        _ => draw.random.random_range(100..=900),
    };
    // A stream may end between two parts of the handshake, or before its first byte.
    let per_mille = if cuts_before_place { 0 } else { per_mille };
    let mut schedule = tampering(draw, place, from, Tamper::Cut { per_mille });
    schedule.entries.extend(drops_failed_channel.then_some(Entry::Drops { who: from.other() }));
    let is_half_closed = draw.random.random_bool(0.5) || place == Place::Message(1);
    if is_half_closed { after_a_goodbye(schedule, from) } else { schedule }
}

/// Not truncated, but no clean end either: a client has opened the channel before the server refuses it. Finds a client
/// whose `receive` does not report the refusal as an error.
pub fn refused_late(draw: &mut Draw) -> Schedule {
    let mut entries = few_messages(draw);
    entries.push(Entry::Poses { who: Side::Server, what: Pose::Refuses });
    explore::Schedule { setup: closed_by(Side::Server, setup(draw, Cast::Only(Side::Client))), entries }
}

/// The point in a length-prefixed message at which the peer closes the channel.
#[derive(Clone, Copy, PartialEq)]
enum Stop {
    InsidePrefix,
    AfterPrefix,
    InsideHugeMessage,
}

impl Stop {
    /// A normal check has the runs 4, 9 and 10, one for each case.
    fn of(draw: &Draw) -> Self {
        match draw.index % 12 {
            9 => Stop::InsidePrefix,
            10 => Stop::AfterPrefix,
            _ => Stop::InsideHugeMessage,
        }
    }
}

/// The goodbye comes in the middle of a message. Finds an end that discards the partial message and reports a clean
/// end.
pub fn early_goodbye(draw: &mut Draw) -> Schedule {
    let from = side_in_turn(draw);
    let stop = Stop::of(draw);
    // In the run that stops inside the prefix, the end under test has already closed its own direction.
    let is_half_closed = draw.index == 9;

    let message_bytes = draw.random.random_range(50..=40_000);
    let what = match stop {
        Stop::InsidePrefix => Pose::StopsAfter { bytes: draw.random.random_range(1..LENGTH_BYTES) },
        Stop::AfterPrefix => Pose::StopsAfter { bytes: LENGTH_BYTES },
        // The longest announced length in the contract. It also finds an end with a fixed limit of its own.
        Stop::InsideHugeMessage => Pose::Boasts { bytes: 20_000_000 },
    };
    // A good message may come first.
    let count = if stop == Stop::InsidePrefix { 1 } else { 2 };
    let mut entries =
        vec![Entry::Says { who: from, at_ms: BEGIN_MS, count, bytes: message_bytes }, Entry::Poses { who: from, what }];
    if from == Side::Client {
        // All of it arrives together with the client's proof of identity.
        entries.push(Entry::Held { from, from_ms: AFTER_HELLO_MS, to_ms: BEGIN_MS + 150 });
    }
    let mut setup = closed_by(from, setup(draw, Cast::Only(from.other())));
    setup.limits.max_message_bytes = u32::MAX as usize;
    let schedule = explore::Schedule { setup, entries };
    if is_half_closed { after_a_goodbye(schedule, from) } else { schedule }
}

/// A handshake fails while the network is still busy with the answer to its good first part. Finds an alert that is
/// lost because the wire is in use.
pub fn fails_while_answering(draw: &mut Draw) -> Schedule {
    let from = draw.case(&Side::ALL);
    let who = from.other();
    let tamper = if from == Side::Client { Tamper::Repeat } else { Tamper::Flip { per_mille: 1000 } };
    let mut entries = vec![
        Entry::Tampers { from, place: Place::Handshake(1), tamper },
        // In pieces, so that the end can answer the good bytes before it reads the bad ones.
        Entry::Pieces { from, bytes: 150, every_ms: 0 },
        Entry::Slow { from: who },
    ];
    entries.extend(draw.random.random_bool(0.5).then_some(Entry::Drops { who }));
    explore::Schedule { setup: closed_by(from, setup(draw, Cast::Only(who))), entries }
}

/// A session fails while the end under test is busy with other things. Finds an alert that is lost with a cancelled
/// `receive`, or behind waiting sends.
pub fn fails_while_busy(draw: &mut Draw) -> Schedule {
    // A normal check has four runs: 2 with a long queue of sends, 8 with cancelled receives, 11 with both sends and
    // cancelled receives, and 5 with neither.
    let flips_a_bit = draw.case(&[true, false]);
    let does_both = draw.index % 12 == 11;
    let cancels_receives = does_both || draw.index.is_multiple_of(4);
    let has_concurrent_sends = does_both || draw.index % 4 == 2;
    let has_long_send_queue = draw.index == 2;
    let from = any_side(draw);
    let per_mille = draw.random.random_range(0..=1000);
    let tamper = if flips_a_bit { Tamper::Flip { per_mille } } else { Tamper::Cut { per_mille } };
    let mut setup = closed_by(from, setup(draw, Cast::Only(from.other())));
    let mut entries = vec![
        Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes: draw.random.random_range(SHORT_BYTES) },
        Entry::Tampers { from, place: Place::Message(1), tamper },
    ];
    if cancels_receives || has_concurrent_sends {
        entries.push(Entry::Slow { from: from.other() });
    }
    if cancels_receives {
        // The receive that detects the failure is cancelled before the network has accepted the alert.
        entries.push(Entry::Impatient { who: from.other(), every_ms: MAX_ACCEPT_MS - 1, rests_ms: 0 });
    }
    if has_concurrent_sends {
        setup.at_once = true;
        // Some sends are in progress, and others wait for them.
        for before_ms in [2, 1] {
            let at_ms = BEGIN_MS + setup.latency_ms - before_ms;
            let count = draw.random.random_range(3..=8);
            // The alert may be behind hundreds of messages. With the up to 8 earlier tasks, 390 stay within the
            // contract's 400.
            let count = if has_long_send_queue && before_ms == 1 { 390 } else { count };
            entries.push(Entry::SayTogether { who: from.other(), at_ms, count, bytes: 50 });
        }
    }
    explore::Schedule { setup, entries }
}
