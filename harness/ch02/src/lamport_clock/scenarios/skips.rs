//! Scenarios for nodes that seldom save their time, and make up for that by skipping ahead at a restart. Each takes a
//! time as far from the last save as the contract allows, and finds skips that are too small for that.

use harness::exercise::Draw;
use harness::processes::Run;
use harness::simulation::{at, n};

use super::super::contract::{MAX_EVENTS, MAX_NODES};
use super::crashes::{FIXED_LATENCY_US, clocks_set_back};
use super::setup::{Schedule, short_run};
use crate::traffic::Ask;
use crate::traffic::entries::ask_at;

/// The wall clocks have been set back by then.
const START_MS: u64 = 50;

/// After this many milliseconds a message has arrived, even if its sender holds it back for a second.
const HOP_MS: u64 = 1_020;

/// A node has all events that the contract allows, and restarts just before the last one.
pub fn restart_before_the_last_event() -> Schedule {
    const NODES: usize = 1;
    let entries = vec![
        ask_at(START_MS).events(n(1), MAX_EVENTS - 1),
        at(START_MS + 5).crash_for(n(1), 1),
        ask_at(START_MS + 10).event(n(1)),
    ];
    clocks_set_back(short_run(NODES, entries))
}

/// The sizes of a run of [`small_steps`].
#[derive(Clone, Copy)]
struct Steps {
    /// The local events with which n1 begins.
    own_events: u64,
    /// How many messages each of the three senders sends to n1.
    messages: u64,
    /// The local events of a sender between two of its messages.
    events_between: u64,
}

/// Smaller steps stay below more thresholds, and larger ones add up to more. If each event adds one, n1 gets about
/// 2,200, 3,600 and 4,000 ahead. The first case is close to the limit on messages, the others to that on events.
const STEPS: [Steps; 3] = [
    Steps { own_events: 850, messages: 115, events_between: 3 },
    Steps { own_events: 680, messages: 98, events_between: 9 },
    Steps { own_events: 520, messages: 30, events_between: 39 },
];

/// n1 has many local events. Then n2, n3 and n4 in turn carry its time further, and tell it after every few events. The
/// last message is from n5, which has restarted once, and so is one skip ahead of where n1 began. Then n1 restarts.
/// Finds nodes that save a receipt only if it is a large step, although small steps add up.
pub fn small_steps(draw: &mut Draw) -> Schedule {
    let Steps { own_events, messages, events_between } = draw.case(&STEPS);
    let mut entries = vec![at(START_MS).crash_for(n(5), 1), ask_at(START_MS).events(n(1), own_events)];
    let mut now_ms = START_MS + 1;
    for (previous, sender) in [(n(1), n(2)), (n(2), n(3)), (n(3), n(4))] {
        entries.push(ask_at(now_ms).tell(previous, sender));
        now_ms += HOP_MS;
        // The first message leaves before any local event, so that a change of the sender is no larger step.
        entries.extend([
            at(now_ms + 1).ask_repeatedly(sender, Ask::Happen, (messages - 1) * events_between, 1),
            at(now_ms).ask_repeatedly(sender, Ask::Tell(n(1)), messages, events_between),
        ]);
        now_ms += messages * events_between;
    }
    let restart_ms = now_ms + 2 * HOP_MS;
    entries.extend([
        ask_at(now_ms + HOP_MS).tell(n(5), n(1)),
        at(restart_ms).crash_for(n(1), 1),
        ask_at(restart_ms + 5).event(n(1)),
    ]);
    let setup = Run { latency_us: FIXED_LATENCY_US, ..Run::of(MAX_NODES, restart_ms + 10, restart_ms + 20) };
    clocks_set_back(Schedule { setup, entries })
}
