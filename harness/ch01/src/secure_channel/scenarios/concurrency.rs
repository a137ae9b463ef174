//! TLS sessions with concurrent calls: sending while receiving, sending from several tasks, and cancelled receives.
//!
//! `who` is the end under test. `Entry::Says` sends messages from one task, and `Entry::SayTogether` from one task
//! each. With `Setup::at_once`, an end receives while it sends. To *give up* a receive is to drop its future.
//!
//! The terms *end* and *goodbye* are defined in `secure_channel/mod.rs`.

use std::ops::Range;

use super::talk::backlog;
use super::*;

/// The most messages that the contract lets an end receive. They overflow a queue of 4,096.
const MANY_MESSAGES: u32 = 4_100;

/// Messages in both directions, while each end waits for the other's messages. Finds a lock that is held while waiting,
/// so that one direction blocks the other.
pub fn both_ways(draw: &mut Draw) -> Schedule {
    let cast = any_cast(draw);
    // The three choices of the ends under test come first with short messages, and then with long ones.
    let has_long_messages = draw.index % 6 >= 3;
    let entries = short_exchange(draw);
    let setup = Setup { at_once: true, ..setup(draw, cast) };
    match cast {
        Cast::Both => explore::Schedule { setup, entries },
        Cast::Only(who) if has_long_messages => long_and_short(draw, who, setup),
        Cast::Only(who) => while_tasks_send(draw, who, setup),
    }
}

/// One or two short messages of each end.
fn short_exchange(draw: &mut Draw) -> Vec<Entry> {
    let mut entries = Vec::new();
    for who in Side::ALL {
        for nth in 0..draw.random.random_range(1..=2u64) {
            let at_ms = BEGIN_MS + nth * 60 + draw.random.random_range(0..=40);
            entries.push(Entry::Says { who, at_ms, count: 1, bytes: draw.random.random_range(SHORT_BYTES) });
        }
    }
    entries
}

/// The other end's messages arrive while the network is still accepting the messages of many tasks.
fn while_tasks_send(draw: &mut Draw, who: Side, setup: Setup) -> Schedule {
    let count = draw.random.random_range(10..=20);
    let at_ms = BEGIN_MS + setup.latency_ms;
    let mut entries = vec![
        Entry::SayTogether { who, at_ms, count, bytes: draw.random.random_range(SHORT_BYTES) },
        Entry::Slow { from: who },
    ];
    // One message every millisecond, so that a `receive` is called at every moment of that time.
    let bytes = draw.random.random_range(SHORT_BYTES);
    entries.extend((0..6).map(|nth| Entry::Says { who: who.other(), at_ms: BEGIN_MS + nth, count: 1, bytes }));
    entries.extend(overlapping(who, at_ms + 1..at_ms + 21));
    // The goodbye, too, arrives while the tasks are still sending.
    entries.push(Entry::Hurries { who: who.other() });
    explore::Schedule { setup, entries }
}

/// Thousands of messages arrive while many tasks of the client send. They wait for a while before the first `receive`.
/// Finds a bounded queue that loses messages or blocks the senders.
pub fn most_messages_both_ways(draw: &mut Draw) -> Schedule {
    // The result is unused. Drawing it keeps the later random numbers, on which existing replay tokens depend.
    short_exchange(draw);
    let who = Side::Client;
    let setup = Setup { at_once: true, ..setup(draw, Cast::Only(who)) };
    let count = draw.random.random_range(10..=20);
    let at_ms = BEGIN_MS + setup.latency_ms;
    let entries = vec![
        Entry::SayTogether { who, at_ms, count, bytes: draw.random.random_range(SHORT_BYTES) },
        Entry::Slow { from: who },
        Entry::Gathers { who: who.other(), at_ms: BEGIN_MS, count: MANY_MESSAGES, long: false },
        Entry::Says { who, at_ms: at_ms + 100, count: 1, bytes: 50 },
        Entry::SayTogether { who, at_ms: at_ms + 200, count, bytes: 50 },
        // The first `receive` comes while the network is busy with the second group of tasks.
        Entry::Busy { who, after: 0, until_ms: at_ms + 201 },
        Entry::Impatient { who, every_ms: 50, rests_ms: 0 },
    ];
    explore::Schedule { setup, entries }
}

/// An end sends a long message into a slow network, and short messages come the other way. Later a long message
/// trickles in, and the end sends short ones.
fn long_and_short(draw: &mut Draw, who: Side, setup: Setup) -> Schedule {
    let from = who.other();
    let mut short = |who, at_ms| Entry::Says { who, at_ms, count: 1, bytes: draw.random.random_range(SHORT_BYTES) };
    let mut entries =
        vec![Entry::Says { who, at_ms: BEGIN_MS, count: 1, bytes: MAX_MESSAGE_BYTES }, Entry::Slow { from: who }];
    entries.extend([5, 15].map(|later_ms| short(from, BEGIN_MS + later_ms)));
    let later_ms = BEGIN_MS + 100;
    entries.extend([20, 30].map(|meanwhile_ms| short(who, later_ms + meanwhile_ms)));
    entries.push(Entry::Says {
        who: from,
        at_ms: later_ms,
        count: 1,
        bytes: draw.random.random_range(40_000..=60_000),
    });
    entries.push(Entry::Pieces { from, bytes: 4_000, every_ms: 5 });
    explore::Schedule { setup, entries }
}

/// One more task sends every millisecond. That is faster than a slow network, so even an end that joins messages always
/// has some waiting.
fn overlapping(who: Side, period_ms: Range<u64>) -> impl Iterator<Item = Entry> {
    period_ms.map(move |at_ms| Entry::SayTogether { who, at_ms, count: 1, bytes: 50 })
}

/// Several tasks send through one end, into a slow network. Finds messages that are interleaved, and TLS records that
/// reach the wire out of order.
pub fn crowds(draw: &mut Draw) -> Schedule {
    /// Each task adds less than 100 bytes to its message, which must stay within the limit.
    const LONGEST_BYTES: usize = MAX_MESSAGE_BYTES - 100;
    let mut cases = draw.cases();
    let who = cases.next(&Side::ALL);
    // The longer messages don't fit into one TLS record.
    let max_bytes = cases.next(&[2_000, 60_000, LONGEST_BYTES]);
    // `released_runs.txt` gives this scenario the runs 0 and 2 to 5. These three cover each length, and both sides.
    let drops_channel = matches!(draw.index, 0 | 3 | 4);

    // Only a few long messages, because they may be thousands of tiny records, received all at once.
    let max_tasks = if max_bytes == LONGEST_BYTES { 3 } else { 5 };
    let count = draw.random.random_range(2..=max_tasks);
    let bytes = draw.random.random_range(max_bytes / 2..=max_bytes);
    let together = Entry::SayTogether { who, at_ms: BEGIN_MS, count, bytes };
    let mut schedule =
        explore::Schedule { setup: setup(draw, Cast::Only(who)), entries: vec![together, Entry::Slow { from: who }] };
    if who == Side::Server {
        // The network is already busy, so all tasks queue up behind one message.
        schedule.entries[0] = Entry::SayTogether { who, at_ms: BEGIN_MS + 1, count, bytes };
        schedule.entries.push(Entry::SayTogether { who, at_ms: BEGIN_MS, count: 1, bytes: 50 });
    }
    if drops_channel {
        // An end that queues messages for later still has some queued when it is dropped.
        schedule.setup.closer = who.other();
        schedule.entries.push(Entry::Leaves { who });
    }
    schedule
}

/// Hundreds of the server's tasks send while the network is busy with one message. Then the channel is dropped. Finds a
/// send queue that loses messages when it is full or dropped.
pub fn most_tasks(draw: &mut Draw) -> Schedule {
    let who = Side::Server;
    // 399 tasks and the first one are the contract's 400. Their messages add up to more than 1 MiB, but stay within its
    // 1,200,000 bytes.
    let bytes = draw.random.random_range(2_800..=2_900);
    let mut entries =
        vec![Entry::SayTogether { who, at_ms: BEGIN_MS + 1, count: 399, bytes }, Entry::Slow { from: who }];
    entries.push(Entry::SayTogether { who, at_ms: BEGIN_MS, count: 1, bytes: 50 });
    entries.push(Entry::Leaves { who });
    explore::Schedule { setup: closed_by(who.other(), setup(draw, Cast::Only(who))), entries }
}

/// Receives that are given up while a long message trickles in; half of the time the same end sends meanwhile. Finds a
/// `receive` that keeps a partial message in its future, and so is not cancel safe.
pub fn impatience(draw: &mut Draw) -> Schedule {
    let who = draw.case(&Side::ALL);
    let from = who.other();
    // The side alternates with each run, so pairs of runs give both sides each variant.
    let sends_meanwhile = draw.index % 4 < 2;
    let retries_immediately = draw.index.is_multiple_of(3);

    let bytes = draw.random.random_range(1_000..=5_000);
    let mut entries = vec![
        Entry::Says {
            who: from,
            at_ms: BEGIN_MS,
            count: draw.random.random_range(1..=2),
            bytes: draw.random.random_range(20_000..=60_000),
        },
        Entry::Pieces { from, bytes, every_ms: draw.random.random_range(1..=3) },
        // Data that arrives between receives is there for the next receive.
        Entry::Impatient {
            who,
            every_ms: draw.random.random_range(1..=4),
            rests_ms: if retries_immediately { 0 } else { draw.random.random_range(10..=40) },
        },
    ];

    if sends_meanwhile {
        entries.push(Entry::Says {
            who,
            at_ms: BEGIN_MS,
            count: draw.random.random_range(10..=30),
            bytes: draw.random.random_range(SHORT_BYTES),
        });
        entries.push(Entry::Slow { from: who });
    }
    let setup = closed_by(from, setup(draw, Cast::Only(who)));
    explore::Schedule { setup: Setup { at_once: sends_meanwhile, ..setup }, entries }
}

/// The server has a backlog, and gives up a receive every millisecond. Finds a `receive` that yields while it holds a
/// long message.
pub fn impatient_backlog(draw: &mut Draw) -> Schedule {
    let received_early = 0;
    let mut schedule = backlog(draw, Side::Server, received_early);
    schedule.setup.in_a_hurry = true;
    schedule.entries.push(Entry::Impatient { who: Side::Server, every_ms: 1, rests_ms: 0 });
    schedule
}

/// Hundreds of messages, each arriving at the very moment when a receive is given up. Finds a `receive` that awaits
/// something after it has taken a message from its buffer.
pub fn close_calls(draw: &mut Draw) -> Schedule {
    let who = draw.case(&Side::ALL);
    let from = who.other();
    let count = draw.random.random_range(130..=150);
    let mut entries = vec![
        Entry::Chatters { who: from, at_ms: BEGIN_MS, count },
        Entry::UpdatesKeys { who: from },
        Entry::Slow { from },
        Entry::Impatient { who, every_ms: 1, rests_ms: 0 },
    ];
    // Some of them arrive while the end's own messages wait for the network. Both take 3 ms each, so there
    // is a burst for each of the three offsets between them.
    entries.push(Entry::Slow { from: who });
    for from_ms in [BEGIN_MS + 20, BEGIN_MS + 120, BEGIN_MS + 220] {
        entries.extend(overlapping(who, from_ms..from_ms + 12));
    }
    // An end may answer every key update, and rustls accepts only 32 of them without a message in between.
    entries.extend((1..=8).map(|nth| Entry::Says { who, at_ms: BEGIN_MS + nth * 100, count: 1, bytes: 50 }));
    explore::Schedule { setup: Setup { at_once: true, ..closed_by(from, setup(draw, Cast::Only(who))) }, entries }
}
