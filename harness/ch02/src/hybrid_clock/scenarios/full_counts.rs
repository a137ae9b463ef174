//! Scenarios in which the 8-bit count of a hybrid timestamp gets full, because a wall clock stands still.
//!
//! The next timestamp must carry: it has the next millisecond, and a count of zero. All times are in milliseconds.

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use harness::simulation::{at, n};
use rand::RngExt;
use sim::{Fault, Pick, Span};

use super::setup::{ARRIVED_MS, Entry, ROUND_MS, START_MS, Schedule, TOLERATED_SKEW_MS, short_run};
use crate::traffic::entries::{ask_at, first_nodes};
use crate::traffic::{self, BUSY_MS, SIMPLE_RUNS};

/// This many events in one millisecond fill the count.
const STAMPS_PER_MS: u64 = 256;

/// The same scenario. In its later runs, the first node's clock stops in the last millisecond before a round time, so
/// the carry changes many bits of the time at once.
pub fn also_at_round_times(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| before_a_round_time(scenario(draw), draw)
}

/// Offsets all clocks so that the first stopped clock shows the last millisecond before a round time. The first runs
/// stay as they are.
fn before_a_round_time(mut schedule: Schedule, draw: &Draw) -> Schedule {
    if draw.index < SIMPLE_RUNS {
        return schedule;
    }
    let stop_ms = schedule.entries.iter().find_map(|entry| match entry {
        Entry::Fault(Fault::Freeze { span, .. }) => Some(span.from_ms.cast_signed()),
        _ => None,
    });
    if let Some(stop_ms) = stop_ms {
        let by_ms = draw.case(&[ROUND_MS, 1 << 47]) - 1 - START_MS - stop_ms;
        schedule.entries.extend(first_nodes(schedule.setup.nodes).map(|node| at(0).offset_clock(node, by_ms)));
    }
    schedule
}

/// More events within one millisecond than fit into a count, while the clock stands still. Finds counts that wrap
/// around or saturate.
pub fn one_burst(draw: &mut Draw) -> Schedule {
    burst_on_a_stopped_clock(draw, STAMPS_PER_MS + 1..=300)
}

/// As [`one_burst`], with nearly all events that a node may have. Finds nodes that carry only once.
pub fn longest_burst(draw: &mut Draw) -> Schedule {
    // This leaves room for the random events within the contract's limit of 1,600.
    burst_on_a_stopped_clock(draw, 1_570..=1_585)
}

fn burst_on_a_stopped_clock(draw: &mut Draw, events: RangeInclusive<u64>) -> Schedule {
    const RANDOM_EVENTS: u32 = 6;
    let count = draw.random.random_range(2..=3);
    let mut entries = traffic::steps(draw, count, RANDOM_EVENTS);
    let at_ms = draw.random.random_range(50..BUSY_MS);
    entries.push(ask_at(at_ms).events(n(1), draw.random.random_range(events)));
    entries.push(Fault::Freeze { node: n(1), span: Span::new(at_ms / 2, ARRIVED_MS) }.into());
    short_run(count, entries)
}

/// A count gets full just when its node sends messages to a node whose clock is equal or behind. The message with the
/// full count is the only one, or one of many. Finds receivers whose count overflows when they add one to that of the
/// message.
pub fn full_sender(draw: &mut Draw) -> Schedule {
    const NODES: usize = 2;
    const RANDOM_EVENTS: u32 = 4;
    const MANY_MESSAGES: u64 = 8;
    let (messages, receiver_offset_ms) =
        draw.case(&[(MANY_MESSAGES, 0), (1, -TOLERATED_SKEW_MS), (2, 0), (MANY_MESSAGES, -1), (1, 0), (2, -1)]);
    // `released_runs.txt` gives this scenario the indices 1 to 3 and 16 to 18, so this holds in half of its runs.
    let receiver_has_events = draw.index >= SIMPLE_RUNS;

    let mut entries = Vec::new();
    let mut local_events = STAMPS_PER_MS - messages;
    if messages == MANY_MESSAGES {
        // Each of these steps adds at most one event at n1. One of the many messages then has the full count.
        entries = traffic::steps(draw, NODES, RANDOM_EVENTS);
        local_events += draw.random.random_range(0..=3);
    }
    let at_ms = draw.random.random_range(50..BUSY_MS);
    entries.push(ask_at(at_ms).events(n(1), local_events));
    entries.extend((0..messages).map(|_| ask_at(at_ms).tell(n(1), n(2))));
    entries.extend([n(1), n(2)].map(|node| Fault::Freeze { node, span: Span::new(at_ms / 2, ARRIVED_MS) }.into()));
    entries.push(at(0).offset_clock(n(2), receiver_offset_ms));
    if receiver_has_events {
        // The full count then meets a small one, of the same millisecond or the one before.
        entries.push(ask_at(at_ms).events(n(2), 3));
    }
    short_run(NODES, entries)
}

/// Messages arrive when the receiver's own count is full or nearly full. In later runs, it also has to refuse one.
/// Finds nodes that carry only at local events.
pub fn full_receiver(draw: &mut Draw) -> Schedule {
    if draw.index < SIMPLE_RUNS { receipts_at_a_full_count(draw, None) } else { full_receiver_refuses(draw) }
}

/// As [`full_receiver`], and a message from the far future comes first. Finds nodes that carry a full count over before
/// they check the message.
pub fn full_receiver_refuses(draw: &mut Draw) -> Schedule {
    receipts_at_a_full_count(draw, Some(ask_at(10).tell(n(3), n(1))))
}

/// The messages are of an earlier millisecond than the receiver's full count, of the same one, or of the next. The
/// receiver's clock may have gone back. The clock of the third node is far ahead, and only `request` makes it send.
fn receipts_at_a_full_count(draw: &mut Draw, request: Option<Entry>) -> Schedule {
    const NODES: usize = 3;
    // Offsets of the sender's clock from the receiver's.
    const PREVIOUS_MS: i64 = -1;
    const SAME_MS: i64 = 0;
    const NEXT_MS: i64 = 1;
    let sender_offset_ms = draw.case(&[SAME_MS, PREVIOUS_MS, SAME_MS, NEXT_MS, -TOLERATED_SKEW_MS, SAME_MS]);
    // A period of five meets each of the six offsets in turn. In a normal check, the runs with the indices 0 and 35
    // have it.
    let sender_is_full = draw.index.is_multiple_of(5);
    let clock_goes_back = draw.case(&[false, true]);

    // After 255 events, the sender's first message has the full count.
    let sender_events = if sender_is_full { STAMPS_PER_MS - 1 } else { draw.random.random_range(1..5) };
    let receiver_events = draw.random.weighted(&[(1, STAMPS_PER_MS - 1), (2, STAMPS_PER_MS)]);
    let mut entries = vec![ask_at(10).events(n(1), receiver_events), ask_at(10).events(n(2), sender_events)];
    entries.extend([20, 40, 60].map(|at_ms| ask_at(at_ms).tell(n(2), n(1))));
    entries.extend([n(1), n(2)].map(|node| Fault::Freeze { node, span: Span::new(5, ARRIVED_MS) }.into()));
    entries.push(at(0).offset_clock(n(2), sender_offset_ms));
    entries.push(at(0).offset_clock(n(3), 60_000));
    entries.extend(request);
    if clock_goes_back {
        entries.push(at(15).jump_clock(n(1), -TOLERATED_SKEW_MS));
    }
    short_run(NODES, entries)
}
