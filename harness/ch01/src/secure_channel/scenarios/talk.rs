//! TLS sessions that test message sizes, delays, closing and the length limit. Nobody changes the bytes on the wire.
//!
//! A `Cast` says which ends are under test. `Entry::Says` sends messages. The client's *proof of identity* is its last
//! flight of the handshake.
//!
//! The terms *end* and *goodbye* are defined in `secure_channel/mod.rs`.

use harness::processes::extremes::any_length;
use sim::Pick;

use super::*;

/// Values for `Entry::TrustsTwo`: which of two trusted authorities has certified the peer.
const FIRST_AUTHORITY: usize = 1;
const SECOND_AUTHORITY: usize = 2;

/// Longer than what rustls hands over in one call (1 MiB). It is also the contract's limit for one direction.
const HUGE_MESSAGE_BYTES: usize = 1_200_000;

/// As many bytes as allowed, most of them in one message. The end under test receives `after` messages, and the others
/// a day later.
pub(super) fn backlog(draw: &mut Draw, who: Side, after: usize) -> Schedule {
    let from = who.other();
    let entries = vec![
        // An empty message, one of 1,064,950 bytes and 32 of 4,092 bytes stay just below `HUGE_MESSAGE_BYTES`.
        Entry::Gathers { who: from, at_ms: BEGIN_MS, count: 34, long: true },
        Entry::Pieces { from, bytes: TLS_RECORD_BYTES, every_ms: 0 },
        Entry::Busy { who, after, until_ms: SILENCE_MS },
    ];
    let mut setup = closed_by(from, setup(draw, Cast::Only(who)));
    setup.limits.max_message_bytes = HUGE_MESSAGE_BYTES;
    explore::Schedule { setup, entries }
}

/// The client has a backlog: it receives one message, and the others a day later. Finds a receiver that loses buffered
/// bytes after a huge message.
pub fn client_backlog(draw: &mut Draw) -> Schedule {
    let received_early = 1;
    backlog(draw, Side::Client, received_early)
}

/// The end under test sends as many tiny messages as the contract allows. Finds a queue or a counter with a fixed
/// limit.
pub fn most_messages(draw: &mut Draw) -> Schedule {
    let who = any_side(draw);
    let entries = vec![Entry::Chatters { who, at_ms: BEGIN_MS, count: 1_100 }];
    explore::Schedule { setup: closed_by(who, setup(draw, Cast::Only(who))), entries }
}

/// A spread of message lengths, from empty to the limit.
const SIZES_BYTES: [usize; 7] = [0, 1, 40, 4_000, 20_000, 70_000, MAX_MESSAGE_BYTES];

/// The special feature of a run of [`sizes`].
#[derive(Clone, Copy, PartialEq)]
enum SizesCase {
    /// Both ends trust two authorities.
    TwoAuthorities,
    /// As `TwoAuthorities`, and the client's length prefixes arrive in pieces.
    SplitPrefix,
    /// The last message is tiny or empty, and for a while nothing follows that could flush it.
    TinyLastMessage,
    Plain,
    /// Messages reach the server together with the end of the handshake. It must find them without further input.
    WithHandshake,
    /// As `TinyLastMessage`, with the highest length limit. Then a second end is created with another certificate,
    /// which must not reuse the configuration of the first.
    SecondEnd,
}

/// Messages of all sizes, on a wire that splits and joins them in all ways. Finds code that takes one read or one TLS
/// record for one message, or leaves bytes in a buffer.
pub fn sizes(draw: &mut Draw) -> Schedule {
    use SizesCase::*;
    let mut cases = draw.cases();
    let case = cases.next(&[TwoAuthorities, SplitPrefix, TinyLastMessage, Plain, WithHandshake, SecondEnd]);
    let second_end = cases.next(&Side::ALL);
    // `released_runs.txt` gives this scenario the runs 0, 1, 4 to 7 and 11. Run 0 tests the client and run 1 the server
    // with the longest message. Only run 1 delivers it byte by byte.
    let starts_with_longest = draw.index < 2;
    let is_byte_by_byte = draw.index == 1;
    let cast = any_cast(draw);

    let mut setup = setup(draw, cast);
    if matches!(case, WithHandshake | SplitPrefix) {
        setup.closer = Side::Client;
    }
    let who = setup.closer;
    let mut entries = Vec::new();
    if case == WithHandshake {
        let to_ms = BEGIN_MS + draw.random.random_range(20..=50);
        entries.push(Entry::Held { from: who, from_ms: AFTER_HELLO_MS, to_ms });
    } else if draw.random.random_bool(0.3) && !is_byte_by_byte {
        entries.push(held_briefly(draw, who));
    }
    if !setup.is_tested(who) && (case == SplitPrefix || draw.random.random_bool(0.3)) {
        entries.push(split_records(draw, who));
    }
    if matches!(case, TwoAuthorities | SplitPrefix) {
        entries.extend(two_authorities(SECOND_AUTHORITY));
    }
    if case == SecondEnd {
        setup.limits.max_message_bytes = u32::MAX as usize;
        entries.push(Entry::Another { who: second_end });
    }
    for nth in 0..draw.random.random_range(1..=4u64) {
        entries.push(if case == WithHandshake {
            Entry::Says { who, at_ms: BEGIN_MS + nth, count: 1, bytes: draw.random.pick(&[0, 1, 40]) }
        } else if starts_with_longest && nth == 0 {
            Entry::Says { who, at_ms: BEGIN_MS, count: 1, bytes: MAX_MESSAGE_BYTES }
        } else {
            of_any_size(draw, who, BEGIN_MS + nth * 10)
        });
    }
    match case {
        TinyLastMessage => entries.push(Entry::Says { who, at_ms: BEGIN_MS + 80, count: 1, bytes: 0 }),
        SecondEnd => entries.push(Entry::Says { who, at_ms: BEGIN_MS + 80, count: 1, bytes: 1 }),
        _ => {}
    }
    if case == SplitPrefix {
        let piece_bytes = |from| if is_byte_by_byte && from == who { 1 } else { 7 };
        entries.extend(Side::ALL.map(|from| Entry::Pieces { from, bytes: piece_bytes(from), every_ms: 0 }));
    } else {
        entries.extend(any_pieces(draw));
    }
    explore::Schedule { setup, entries }
}

/// One huge message on a slow network. Nothing follows it, so no later message can flush it. Finds a sender that calls
/// `write_tls` only once.
pub fn huge_message(draw: &mut Draw) -> Schedule {
    let mut setup = setup(draw, Cast::Both);
    setup.limits.max_message_bytes = HUGE_MESSAGE_BYTES;
    let who = setup.closer;
    let mut entries = Vec::from_iter(draw.random.random_bool(0.3).then(|| held_briefly(draw, who)));
    entries.extend(two_authorities(FIRST_AUTHORITY));
    entries
        .extend([Entry::Slow { from: who }, Entry::Says { who, at_ms: BEGIN_MS, count: 1, bytes: HUGE_MESSAGE_BYTES }]);
    entries.extend(any_pieces(draw));
    explore::Schedule { setup, entries }
}

/// The second half of the first message comes after hours. The last message is empty, and comes after a day of silence.
/// Finds a timeout on an open session, which the contract does not allow.
pub fn day_of_silence(draw: &mut Draw) -> Schedule {
    let setup = setup(draw, Cast::Both);
    let who = setup.closer;
    let mut entries = Vec::from_iter(draw.random.random_bool(0.3).then(|| held_briefly(draw, who)));
    entries.extend(two_authorities(FIRST_AUTHORITY));
    // Half of this message is more than one TLS record.
    entries.push(Entry::Says { who, at_ms: BEGIN_MS, count: 1, bytes: 40_000 });
    for nth in 1..draw.random.random_range(1..=4u64) {
        entries.push(of_any_size(draw, who, BEGIN_MS + nth * 10));
    }
    let tamper = Tamper::Halt { for_ms: SILENCE_MS / 10 };
    entries.push(Entry::Tampers { from: who, place: Place::Message(1), tamper });
    entries.push(Entry::Says { who, at_ms: BEGIN_MS + 80 + SILENCE_MS, count: 1, bytes: 0 });
    entries.extend(any_pieces(draw));
    explore::Schedule { setup, entries }
}

/// The client's proof of identity reaches the server minutes late, together with all its messages and its goodbye.
/// Finds a handshake that times out early, or drops the data that arrives with it.
pub fn late_proof(draw: &mut Draw) -> Schedule {
    let who = Side::Client;
    let mut setup = closed_by(who, setup(draw, Cast::Only(Side::Server)));
    let to_ms = BEGIN_MS + 200_000 + draw.random.random_range(5..=50);
    // Hardly any time is left: just enough for one more round trip, since a server may ask for another hello. The 20 ms
    // are the 10 ms that `open` may take to return, and the 10 ms by which it may time out early.
    setup.limits.handshake_timeout_ms = to_ms + 20 + 3 * setup.latency_ms;
    let mut entries = vec![Entry::Held { from: who, from_ms: AFTER_HELLO_MS, to_ms }];
    entries.extend(draw.random.random_bool(0.3).then(|| split_records(draw, who)));
    for nth in 0..draw.random.random_range(1..=4u64) {
        entries.push(of_any_size(draw, who, BEGIN_MS + nth * 10));
    }
    entries.extend(any_pieces(draw));
    explore::Schedule { setup, entries }
}

/// One long message, or a few shorter ones.
fn of_any_size(draw: &mut Draw, who: Side, at_ms: u64) -> Entry {
    let bytes = draw.random.pick(&SIZES_BYTES);
    let count = if bytes > 20_000 { 1 } else { draw.random.random_range(1..=4) };
    Entry::Says { who, at_ms, count, bytes }
}

/// The wire holds back the first messages of an end, so that they arrive in one piece.
fn held_briefly(draw: &mut Draw, from: Side) -> Entry {
    Entry::Held { from, from_ms: BEGIN_MS, to_ms: BEGIN_MS + draw.random.random_range(5..=50) }
}

/// A harness end starts a new TLS record after the first few bytes of each length and message.
fn split_records(draw: &mut Draw, from: Side) -> Entry {
    Entry::SealsApart { from, bytes: draw.random.random_range(1..=3) }
}

/// Both ends trust two authorities. The one that matters is not always the first or always the last.
fn two_authorities(vouches: usize) -> [Entry; 2] {
    Side::ALL.map(|who| Entry::TrustsTwo { who, vouches })
}

/// The wire may split the bytes of either end into pieces.
fn any_pieces(draw: &mut Draw) -> Vec<Entry> {
    let mut entries = Vec::new();
    for from in Side::ALL {
        if draw.random.random_bool(0.6) {
            let bytes = draw.random.pick(&[30, 100, 1_400, 5_000]);
            entries.push(Entry::Pieces { from, bytes, every_ms: 0 });
        }
    }
    entries
}

/// Sessions that end cleanly. The end that closes second has more to send after the first close. Finds a `close` that
/// ends both directions, sends no goodbye, or overtakes queued messages.
pub fn closes(draw: &mut Draw) -> Schedule {
    let silence_ms = 0;
    closes_with_silence(draw, silence_ms)
}

/// As [`closes`], but the late message comes after a day of silence. Finds a timeout on a half-closed session.
pub fn closes_a_day_apart(draw: &mut Draw) -> Schedule {
    closes_with_silence(draw, SILENCE_MS)
}

fn closes_with_silence(draw: &mut Draw, silence_ms: u64) -> Schedule {
    let cast = any_cast(draw);
    let closes_after_last_send = draw.case(&[false, true]);
    // A normal check has the runs 0 to 4. The client (0) and the server (1) close second, and then the client (3) and
    // the server (4) close first. Run 2 tests both ends.
    let peer_closes_first = draw.index < 3;
    let closes_mid_message = draw.index == 3;

    let mut entries = few_messages(draw);
    let mut setup = Setup { in_a_hurry: closes_after_last_send, ..setup(draw, cast) };
    if let Cast::Only(who) = cast {
        // The end under test waits in a `receive` when it closes the channel. Or it has received the other end's
        // goodbye, and keeps sending.
        setup.at_once = true;
        setup.closer = if peer_closes_first { who.other() } else { who };
    }
    // Any time after the first goodbye has arrived. The closer's last send is by `BEGIN_MS + 50`, it closes at most 60
    // ms and four latencies later, and the goodbye takes one more latency.
    let late_ms = BEGIN_MS + 200 + 5 * setup.latency_ms + silence_ms;
    entries.push(Entry::Says {
        who: setup.closer.other(),
        at_ms: late_ms,
        count: 1,
        bytes: draw.random.random_range(SHORT_BYTES),
    });
    if closes_after_last_send {
        // An end that queues messages for later still has some queued when it closes.
        entries.push(Entry::Says {
            who: setup.closer,
            at_ms: BEGIN_MS + 50,
            count: 3,
            bytes: draw.random.random_range(SHORT_BYTES),
        });
    }
    if closes_mid_message {
        // Half of a long message has arrived when the channel is closed.
        let from = setup.closer.other();
        entries.extend([
            Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes: 60_000 },
            Entry::Pieces { from, bytes: 4_000, every_ms: 5 },
        ]);
    }
    for from in Side::ALL {
        entries.push(if !closes_after_last_send {
            // The goodbye arrives in one piece with the earlier messages.
            let to_ms = late_ms + draw.random.random_range(5..=50);
            Entry::Held { from, from_ms: BEGIN_MS, to_ms: if from == setup.closer { late_ms - 10 } else { to_ms } }
        } else {
            Entry::Slow { from }
        });
    }
    explore::Schedule { setup, entries }
}

/// The end under test closes the channel between two receives. The other end's goodbye has already arrived. Finds an
/// end that discards unread messages once both directions are closed.
pub fn both_close(draw: &mut Draw) -> Schedule {
    let who = any_side(draw);
    let from = who.other();
    let entries = vec![
        Entry::Says { who: from, at_ms: BEGIN_MS, count: 3, bytes: draw.random.random_range(SHORT_BYTES) },
        Entry::Hurries { who: from },
        Entry::Held { from, from_ms: BEGIN_MS, to_ms: BEGIN_MS + 20 },
        Entry::Busy { who, after: 1, until_ms: BEGIN_MS + 300 },
    ];
    explore::Schedule { setup: Setup { at_once: true, closer: who, ..setup(draw, Cast::Only(who)) }, entries }
}

/// The other end announces a message that is too long. Finds a receiver that checks the length wrongly, or only after
/// waiting for the message.
pub fn boasts(draw: &mut Draw) -> Schedule {
    // Runs 0 to 2 take the three `lengths` below. Run 0 is the simplest case, and only the length of run 2 exceeds the
    // highest limit.
    let has_valid_message = draw.index > 0;
    let has_highest_limit = draw.index == 2;
    let from = draw.case(&Side::ALL);
    let mut setup = closed_by(from, setup(draw, Cast::Only(from.other())));
    setup.limits.max_message_bytes = draw.random.random_range(100..=2_000);
    let short = draw.random.random_range(40..=100);
    // A length that is just too long; that is right without its top bit; that overflows if the prefix is added to it.
    let lengths = [setup.limits.max_message_bytes as u32 + 1, short as u32 + (1 << 31), u32::MAX];
    let what = Pose::Boasts { bytes: draw.case(&lengths) };
    if has_highest_limit {
        // Even the highest limits are limits.
        setup.limits.max_message_bytes = u32::MAX as usize - 1;
    }
    let mut entries =
        vec![Entry::Poses { who: from, what }, Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes: short }];
    if has_valid_message {
        // A good message arrives in one piece with the bad one.
        entries.push(Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes: short });
        entries.push(Entry::Held { from, from_ms: hold_from_ms(from), to_ms: BEGIN_MS + 20 });
    }
    explore::Schedule { setup, entries }
}

/// A message for the end under test stops halfway. More messages follow, each after a silence. The durations range from
/// milliseconds to hours, to find a timeout of any length.
pub fn any_lengths(draw: &mut Draw) -> Schedule {
    let from = draw.case(&Side::ALL);
    let for_ms = any_length(&mut draw.random, 16, SILENCE_MS / 10);
    let bytes = any_length(&mut draw.random, 64, 40_000);
    let halt = Entry::Tampers { from, place: Place::Message(1), tamper: Tamper::Halt { for_ms } };
    let mut entries = vec![Entry::Says { who: from, at_ms: BEGIN_MS, count: 1, bytes: bytes as usize }, halt];
    let mut at_ms = BEGIN_MS + for_ms;
    for _ in 0..3 {
        // Three such silences and the halt together stay below `SILENCE_MS`.
        at_ms += any_length(&mut draw.random, 16, SILENCE_MS / 4);
        entries.push(Entry::Says { who: from, at_ms, count: 1, bytes: 50 });
    }
    Schedule { setup: Setup { closer: from, ..setup(draw, Cast::Only(from.other())) }, entries }
}
