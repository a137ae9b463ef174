//! Scenarios in which nodes with Lamport clocks crash. They find nodes whose time goes back after a restart.
//!
//! A node may log each time and compact the log, or reserve a block of times with one write. The crashes aim at the
//! rare steps of both designs. Many steps are just over a second apart, because a sender may hold a message back for a
//! second. All times are in milliseconds.
//!
//! `Keep` says which unsynced writes survive a crash. `When::Halfway(ms)` is the first sync of several writes from that
//! time on, and `When::BeforeSync(k)` is just before the kth sync.
//!
//! The term *life* is defined in `ch02/src/lib.rs`.

use harness::exercise::Draw;
use harness::processes::Run;
use harness::processes::variety::FORWARD_MS;
use harness::simulation::{at, message, n};
use harness::{NodeId, Random};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Pick, Span, When};

use super::super::contract::{MAX_CRASHES, MAX_EVENTS, MAX_TELLS, Request};
use super::setup::{Schedule, short_run};
use crate::traffic::entries::{Repeat, ask_at, first_nodes, restarts_in_a_row};
use crate::traffic::{self, Ask, Entry, run};

/// The schedule with wall clocks that begin far in the future and are set back. A wall clock that moves on would hide
/// what a disk has lost.
pub fn clocks_set_back(mut schedule: Schedule) -> Schedule {
    // Each jump takes back a fifth of `FORWARD_MS`, about 20 years. So the clocks end up right, and are never further
    // behind than the contract allows.
    const JUMPS_AT_MS: [u64; 5] = [3, 6, 14, 32, 40];
    for node in first_nodes(schedule.setup.nodes) {
        schedule.entries.extend(JUMPS_AT_MS.map(|at_ms| at(at_ms).jump_clock(node, -FORWARD_MS / 5)));
        schedule.entries.push(at(0).offset_clock(node, FORWARD_MS));
    }
    schedule
}

/// Every message takes exactly a millisecond, so that a scenario decides the order of arrivals.
pub(super) const FIXED_LATENCY_US: (u64, u64) = (1_000, 1_000);

/// The node crashes just before its nth sync, and only a part of the first unsynced write reaches the disk.
fn torn_write(node: NodeId, nth_sync: u32) -> Entry<Request> {
    at(0).keeping(Keep::FirstThenTorn(0)).crash_when(node, When::BeforeSync(nth_sync), Some(1))
}

/// A node crashes when it leaves a write unsynced, and the first times that it syncs several writes at once. `keeps`
/// says which of those writes survive the first three such crashes. All survive the fourth.
fn crashes_during_writes(node: NodeId, keeps: [Keep; 3]) -> impl Iterator<Item = Entry<Request>> {
    let halfway = keeps
        .into_iter()
        .chain([Keep::Everything])
        .map(move |keep| at(0).keeping(keep).crash_when(node, When::Halfway(10), Some(1)));
    halfway.chain([at(0).crash_when(node, When::Unsynced(1), Some(1))])
}

/// A node must send a message while it has local events without a pause. Then it has as many receipts in a row as the
/// contract allows, all behind its time. The oldest message arrives last. Then the node and the sender restart. Finds
/// nodes that do not save the ticks of receipts.
pub fn long_mixed_life() -> Schedule {
    const NODES: usize = 2;
    const RESTART_MS: u64 = 5_200;
    let mut entries = vec![
        at(0).duplicate_messages_for(100, RESTART_MS),
        at(0).delay_link_for(n(1), n(2), 4_000, 1_100),
        ask_at(2).once(n(1), Ask::Tell(n(2))),
        ask_at(4).once(n(2), Ask::Tell(n(1))),
        // With two receipts for each of n1's 349 messages, n2 stays just below the limit of 1,200 events.
        at(5).ask_repeatedly(n(2), Ask::Happen, 490, 3),
        at(1_500).ask_repeatedly(n(1), Ask::Tell(n(2)), MAX_TELLS - 2, 4),
    ];
    for node in [n(1), n(2)] {
        entries.extend([at(RESTART_MS).crash_for(node, 1), ask_at(RESTART_MS + 5).events(node, 1)]);
    }
    Schedule { setup: Run::of(NODES, RESTART_MS + 10, RESTART_MS + 20), entries }
}

/// The parameters of an [`overtaken`] run.
#[derive(Clone, Copy)]
pub struct Overtaking {
    pub nodes: usize,
    /// The time between the messages to n1. If it is above 1 ms, all messages also arrive twice.
    pub gap_ms: u64,
}

/// The point in a round of [`overtaken`] at which nothing happens for most of the run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Idle {
    Never,
    BeforeTheMessages,
    BeforeTheRestart,
}

/// Three times, all other nodes get ahead of the first node, each further than the one before: by restarts, events and
/// wall clocks. Their messages arrive at one instant, or close together. Then the first node restarts. Finds nodes that
/// save only some of the times that they receive.
pub fn overtaken(Overtaking { nodes, gap_ms }: Overtaking, random: &mut Random) -> Schedule {
    const IDLE_MS: u64 = 100_000;
    let mut entries = Vec::new();
    let mut now_ms = 10;
    let mut ahead_ms = 0;
    let mut rounds = [Idle::Never, Idle::Never, random.pick(&[Idle::BeforeTheMessages, Idle::BeforeTheRestart])];
    rounds.shuffle(random);
    for idle in rounds {
        let mut others: Vec<NodeId> = first_nodes(nodes).skip(1).collect();
        others.rotate_left(random.random_range(0..nodes - 1));
        entries.extend(others.iter().map(|&other| ask_at(now_ms).once(n(1), Ask::Tell(other))));

        now_ms += 1_020 + if idle == Idle::BeforeTheMessages { IDLE_MS } else { 0 };
        for (rank, &node) in (0..).zip(&others) {
            // Three rounds of up to four nodes stay within the largest jump.
            ahead_ms += FORWARD_MS / 12;
            entries.extend([at(now_ms).jump_clock(node, ahead_ms), at(now_ms + 90).jump_clock(node, -ahead_ms)]);
            entries.extend(restarts_in_a_row(node, now_ms, rank + 1));
            entries.push(at(now_ms + 2).ask_repeatedly(node, Ask::Happen, rank + 1, 4));
            entries.push(ask_at(now_ms + 20 + rank * gap_ms).once(node, Ask::Tell(n(1))));
        }

        // What a node does just before and just after a restart decides which of its writes matter. The request comes
        // with the first arrival, or when even messages that were held back have arrived.
        let request_ms = now_ms + 21 + random.pick(&[0, 1_070]);
        let request = random.pick(&[Ask::Happen, Ask::Tell(n(1)), Ask::Tell(n(2)), Ask::AboutNews(now_ms)]);
        if random.random_bool(0.4) {
            entries.push(ask_at(request_ms).once(n(1), request));
        }
        now_ms += 1_100 + if idle == Idle::BeforeTheRestart { IDLE_MS } else { 0 };
        entries.extend(restarts_in_a_row(n(1), now_ms, random.weighted(&[(2, 1), (1, 2)])));
        entries.push(ask_at(now_ms + 10).once(random.pick(&[n(1), others[0]]), Ask::Tell(n(1))));
        now_ms += 1_030;
    }
    if gap_ms > 1 {
        entries.push(at(0).duplicate_messages_for(100, now_ms));
    }
    Schedule { setup: Run { latency_us: FIXED_LATENCY_US, ..Run::of(nodes, now_ms, now_ms + 20) }, entries }
}

/// Again and again, the second node gets ahead and tells the first, which crashes if it needs several writes for that
/// receipt. A copy arrives this much later: as the first event of the next life, or after a local event. Finds receipts
/// that are not saved atomically.
pub fn interrupted_receipts(after_ms: u64, random: &mut Random) -> Schedule {
    const NODES: usize = 2;
    // A round has room for a message that is held back for a second, and for a copy that comes 1,100 ms later.
    const ROUND_MS: u64 = 2_200;
    let mut keeps = [Keep::Nothing, Keep::First(1), Keep::First(2), Keep::FirstThenTorn(0), Keep::FirstThenTorn(1)];
    keeps.shuffle(random);
    let mut entries = vec![ask_at(1).events(n(1), 20), ask_at(1).events(n(2), 21)];
    for (nth, keep) in (1_u32..).zip(keeps) {
        let at_ms = 50 + ROUND_MS * u64::from(nth - 1);
        entries.extend(restarts_in_a_row(n(2), at_ms, 3));
        entries.push(at(at_ms + 2).ask_repeatedly(n(2), Ask::Happen, 3, 4));
        entries.extend([
            ask_at(at_ms + 12).once(n(2), Ask::Tell(n(1))),
            at(0).keeping(keep).crash_when(n(1), When::Halfway(at_ms), Some(1)),
        ]);
        entries.push(at(0).duplicate(message(n(2), n(1), nth), after_ms));
        entries.push(ask_at(at_ms + 1_080).events(n(1), 1));
        entries.extend(random.random_bool(0.5).then(|| at(at_ms + 1_090).crash_for(n(1), 1)));
    }
    Schedule { setup: Run::of(NODES, 5 * ROUND_MS + 50, 5 * ROUND_MS + 70), entries }
}

/// The only node has a few short lives. The last one ends with a chain of messages to itself. Finds nodes that do
/// not save the times of such messages.
pub fn alone() -> Schedule {
    const NODES: usize = 1;
    let last = [
        // These are a few more than 64, a likely size of a block or a log.
        at(50).ask_repeatedly(n(1), Ask::Tell(n(1)), 66, 1),
        at(1_150).crash_for(n(1), 1),
        ask_at(1_160).events(n(1), 1),
    ];
    short_run(NODES, traffic::lives(0, [1, 2, 12]).into_iter().chain(last).collect())
}

/// A node that has restarted must send as many messages as the contract allows, all at once. Most go to itself. Then
/// all nodes restart. Finds queues that overflow, and sends that are not saved.
pub fn flood_to_all() -> Schedule {
    const NODES: usize = 5;
    const TO_EACH_PEER: u64 = 20;
    let mut entries = Vec::new();
    for to in first_nodes(5) {
        let messages = if to == n(1) { MAX_TELLS - 4 * TO_EACH_PEER } else { TO_EACH_PEER };
        entries.push(at(10).ask_repeatedly(n(1), Ask::Tell(to), messages, 0));
    }
    for node in first_nodes(5) {
        entries.extend([at(1_101).crash_for(node, 1), ask_at(1_110).events(node, 1)]);
    }
    entries.extend([ask_at(1).events(n(1), 1), at(2).crash_for(n(1), 1)]);
    short_run(NODES, entries)
}

/// A node has as many events as the contract allows, with [`crashes_during_writes`]. Near the end, a crash tears its
/// long log. Two lives without an event follow, so the last event shows what a restart has left on the disk. Finds
/// unsafe compactions and repairs of a log.
pub fn longest_life() -> Schedule {
    const NODES: usize = 2;
    let mut entries = vec![at(4).ask_repeatedly(n(1), Ask::Happen, MAX_EVENTS - 50, 2), ask_at(2_390).events(n(1), 48)];
    // For a node that syncs once for each event, this is in the middle of the burst of 48.
    entries.push(torn_write(n(1), 1_175));
    entries.extend(restarts_in_a_row(n(1), 2_402, 2));
    entries.push(ask_at(2_408).events(n(1), 1));
    entries.extend(crashes_during_writes(n(1), [Keep::First(2), Keep::Nothing, Keep::First(3)]));
    // After an early restart, one of these syncs is the one that reserves the next block of times.
    entries.extend([ask_at(1).events(n(1), 1), at(2).crash_for(n(1), 1)]);
    entries.extend([3, 6].map(|nth| torn_write(n(1), nth)));
    Schedule { setup: Run::of(NODES, 2_416, 2_426), entries }
}

/// Four nodes take turns: each has a long life and then tells the next, so their times add up. The last of them
/// exchanges messages with a fifth node, which has had no event. Then the four restart. An early message arrives last.
/// Finds times and jumps that are stored in too few bits.
pub fn chain() -> Schedule {
    const NODES: usize = 5;
    // With their messages, the nodes have 1,001, 1,048, 1,025 and 1,034 events. If each event adds one, their last
    // times are 1,001, 2,048, 3,073 and 4,107. The first three lives end where a block of times is likely to end.
    let mut entries =
        vec![ask_at(30).events(n(1), 1_000), ask_at(31).tell(n(1), n(2)), ask_at(1_100).events(n(2), 1_005)];
    // The second node tears its long log, and again just after a restart that may have compacted the log.
    entries.extend([1_012, 1_014].map(|nth| torn_write(n(2), nth)));
    entries.push(at(1_101).ask_repeatedly(n(2), Ask::Happen, 40, 1));
    entries.extend([
        ask_at(1_145).tell(n(2), n(3)),
        at(2_200).ask_repeatedly(n(3), Ask::Happen, 1_023, 2),
        ask_at(4_250).tell(n(3), n(4)),
    ]);
    entries.extend(crashes_during_writes(n(3), [Keep::First(1), Keep::Nothing, Keep::First(2)]));
    entries.extend([ask_at(5_300).events(n(4), 1_031), ask_at(5_310).tell(n(4), n(5)), ask_at(5_310).tell(n(5), n(4))]);
    entries.extend(first_nodes(4).flat_map(|node| [at(6_380).crash_for(node, 1), ask_at(6_385).events(node, 4)]));
    let slow = at(0).delay_link_for(n(2), n(5), 7_500, 1_050);
    entries.extend([slow, ask_at(2).tell(n(2), n(5)), ask_at(6_390).tell(n(4), n(2)), ask_at(7_450).tell(n(2), n(5))]);
    Schedule { setup: Run::of(NODES, 8_600, 8_620), entries }
}

/// A node crashes before several syncs in a row, with the same damage. So it meets damage that it has not repaired.
/// Finds recovery that skips only one torn record.
pub fn crashes_in_a_row(draw: &mut Draw, keep: Keep) -> Schedule {
    const NODES: usize = 2;
    let crashes = (3..draw.random.random_range(6..=10))
        .map(|nth| at(0).keeping(keep).crash_when(n(1), When::BeforeSync(nth), Some(1)));
    short_run(NODES, crashes.chain([at(4).ask_repeatedly(n(1), Ask::Happen, 12, 4)]).collect())
}

/// The first node has this many events and restarts. Its messages bring the others close to the same time. They pass
/// that time by sending, by receiving, or by messages to themselves, and crash when they would reserve more times.
/// Finds nodes that renew their block for only some kinds of events.
pub fn every_kind_passes(events: u64) -> Schedule {
    const NODES: usize = 5;
    // The last ten of n1's events are four messages, one to each other node, and six local events.
    let mut entries = vec![ask_at(2).events(n(1), events - 10), ask_at(6).events(n(1), 6), at(8).crash_for(n(1), 1)];
    for node in [n(2), n(3), n(4), n(5)] {
        entries.extend([ask_at(1).events(node, 1), ask_at(4).once(n(1), Ask::Tell(node)), at(100).crash_for(node, 1)]);
        // A node that seldom syncs has this crash only at the end, where it hides one event.
        entries.extend([
            at(0).crash_when(node, When::BeforeSync(2), Some(1)),
            at(110).ask_repeatedly(node, Ask::Happen, 2, 4),
        ]);
    }
    entries.extend([
        at(20).ask_repeatedly(n(2), Ask::Tell(n(3)), 40, 1),
        at(20).ask_repeatedly(n(4), Ask::Tell(n(4)), 36, 0),
    ]);
    // The last node passes the time, and then the next power of two, with several receipts from itself in a row.
    entries.extend([(20, 4), (21, 16)].map(|(at_ms, times)| at(at_ms).ask_repeatedly(n(5), Ask::Tell(n(5)), times, 0)));
    short_run(NODES, entries.into_iter().chain([ask_at(110).events(n(1), 1)]).collect())
}

/// If each event adds one, receipts make four nodes jump to the times around `edge`, where a block of times is likely
/// to end. That is their last event before a restart. An earlier message has brought each into the block that ends.
/// Finds an off-by-one error at the end of a block.
pub fn receipts_land_on(edge: u64) -> Schedule {
    const NODES: usize = 5;
    // After four messages and two more events, n1 is at `edge - 3`. So its next four messages are received at the times
    // from `edge - 1` to `edge + 2`.
    let mut entries = vec![ask_at(2).events(n(1), edge - 9), ask_at(20).events(n(1), 2)];
    for node in [n(2), n(3), n(4), n(5)] {
        entries.push(at(4 + node.index() as u64).ask_repeatedly(n(1), Ask::Tell(node), 2, 1_050));
        entries.extend([at(1).ask_repeatedly(node, Ask::Happen, 2, 2_110), at(2_100).crash_for(node, 1)]);
    }
    Schedule { setup: Run::of(NODES, 2_120, 2_130), entries }
}

/// Five nodes take turns: each restarts 49 times and then tells the next, so the jumps of all restarts add up. The last
/// node tells all nodes. Then they restart, when the greatest jump is the last thing that they have seen. The first
/// node also tells the last, from about 200 lives behind. Finds jumps at boot so large that the time overflows.
pub fn relay() -> Schedule {
    const NODES: usize = 5;
    const RESTARTS: u64 = MAX_CRASHES - 1;
    // A turn has 200 ms for the restarts, and then over a second for the message to the next node.
    const TURN_MS: u64 = 1_300;
    const LAST_RESTART_MS: u64 = 6_600;
    let mut entries = Vec::new();
    for node in first_nodes(5) {
        let from_ms = 10 + TURN_MS * node.index() as u64;
        entries.extend([
            at(0).crash_when(node, When::Every(4, Span::new(from_ms, from_ms + 4 * RESTARTS - 1)), Some(1)),
            at(LAST_RESTART_MS).crash_for(node, 1),
            at(from_ms + 2).ask_repeatedly(node, Ask::Happen, RESTARTS, 4),
            ask_at(LAST_RESTART_MS + 5).events(node, 1),
        ]);
        let receivers = if node == n(5) { first_nodes(5).collect() } else { vec![node, NodeId::new(node.index() + 1)] };
        entries.extend(receivers.into_iter().map(|to| ask_at(from_ms + 200).tell(node, to)));
    }
    // The last of n5's 49 restarts is at 5,402 ms, and n5 tells all nodes at 5,410 ms.
    entries.push(ask_at(5_407).once(n(1), Ask::Tell(n(5))));
    Schedule { setup: Run::of(NODES, LAST_RESTART_MS + 10, LAST_RESTART_MS + 20), entries }
}

/// Two nodes answer each other many times, and then restart. A time that grows by a factor overflows.
pub fn conversation() -> Schedule {
    // A time that doubles in each turn needs more than 64 bits.
    const TURNS: Repeat = Repeat { times: 66, every_ms: 4 };
    let mut entries = vec![
        at(10).ask_repeatedly(n(1), Ask::Tell(n(2)), TURNS.times, TURNS.every_ms),
        at(12).ask_repeatedly(n(2), Ask::Tell(n(1)), TURNS.times, TURNS.every_ms),
    ];
    for node in [n(1), n(2)] {
        entries.extend([at(1_300).crash_for(node, 1), ask_at(1_310).events(node, 1)]);
    }
    entries.extend([at(2).crash_for(n(1), 1), at(2).crash_for(n(2), 1)]);
    Schedule { setup: Run { latency_us: FIXED_LATENCY_US, ..run(2, ()) }, entries }
}

/// The first node has many lives with up to two steps each, so every kind of step is the first, the last and the only
/// one of a life. The second node stays many lives behind. The third hears from the first and restarts, to get ahead.
/// Finds a kind of event whose time is not saved.
pub fn short_lives(random: &mut Random) -> Schedule {
    let mut entries = vec![torn_write(n(1), 1)];
    let weighted_requests = [
        (1, (n(1), Ask::Happen)),
        (1, (n(1), Ask::AboutNews(0))),
        (1, (n(1), Ask::Tell(n(1)))),
        (1, (n(1), Ask::Tell(n(3)))),
        (2, (n(2), Ask::Tell(n(1)))),
        (1, (n(3), Ask::Tell(n(1)))),
    ];
    // With the torn write and the two crashes before an answer, n1 stays within the limit of 50 crashes.
    for crash_ms in (10..).step_by(20).take(46) {
        for nth in 0..random.weighted(&[(1, 0), (3, 1), (2, 2)]) {
            let (node, request) = random.weighted(&weighted_requests);
            entries.push(ask_at(crash_ms + 4 + 4 * nth).once(node, request));
        }
        entries
            .push(at(crash_ms).keeping(random.weighted(&[(2, Keep::Nothing), (1, Keep::First(1))])).crash_for(n(1), 1));
        entries.extend(random.random_bool(0.3).then(|| at(crash_ms).crash_for(n(3), 1)));
    }
    entries
        .extend([10, 25].map(|nth| at(0).keeping(Keep::Everything).crash_when(n(1), When::BeforeOutput(nth), Some(1))));
    // The duplicate of a message arrives in the next life.
    entries.extend([n(2), n(3)].map(|from| at(0).duplicate(message(from, n(1), 3), 20)));
    Schedule { setup: Run { latency_us: FIXED_LATENCY_US, ..run(3, ()) }, entries }
}

/// A link carries the messages of `entries`, and meets this trouble. Then its sender gets ahead and sends again: at
/// once, after a restart of the receiver, and after a message from the receiver. A node that numbers the messages of a
/// link then disagrees with its peer. The callers send 260 messages, which is more than a byte can count.
fn busy_link(mut entries: Vec<Entry<Request>>, trouble: Entry<Request>) -> Schedule {
    const NODES: usize = 2;
    entries.extend([trouble, at(5_500).crash_for(n(2), 1)]);
    entries.extend([at(4_300).ask_repeatedly(n(1), Ask::Happen, 30, 0), ask_at(5_510).once(n(2), Ask::Tell(n(1)))]);
    entries.extend([at(4_310).ask_repeatedly(n(1), Ask::Tell(n(2)), 3, 1_200), ask_at(6_700).events(n(1), 5)]);
    Schedule { setup: Run::of(NODES, 7_800, 7_820), entries }
}

/// The sender on a [`busy_link`] stays ahead, so the receiver needs the time of every message. Then the sender
/// restarts. Finds receivers that take its new messages for old ones.
pub fn busy_sender_restarts() -> Schedule {
    let rounds =
        vec![at(10).ask_repeatedly(n(1), Ask::Happen, 260, 12), at(11).ask_repeatedly(n(1), Ask::Tell(n(2)), 260, 12)];
    busy_link(rounds, at(4_200).crash_for(n(1), 1))
}

/// A [`busy_link`] loses all its early messages. Finds receivers that depend on the earlier messages of a link.
pub fn busy_link_is_down() -> Schedule {
    let loss = at(0).block_for(&[n(1)], &[n(2)], 4_200);
    busy_link(vec![at(10).ask_repeatedly(n(1), Ask::Tell(n(2)), 260, 0)], loss)
}

/// Each life of a node ends just when a block of reserved times is likely to be used up. Finds nodes that renew a block
/// one event too late.
pub fn block_lives() -> Schedule {
    const NODES: usize = 2;
    // Without the first two lives, the node stays within the limit of events. A life has two entries.
    short_run(NODES, traffic::block_lives().split_off(4))
}

/// Two nodes have as many crashes as the contract allows, in lives without a stamp. The first node tears a record in
/// each of these lives, and the second gets no request. Finds recovery that looks only at the latest records or the
/// latest life.
pub fn empty_lives() -> Schedule {
    const NODES: usize = 2;
    let mut entries = vec![
        // Each of the 50 crashes may cost one event, so a few events are left to show the recovered time.
        at(2).ask_repeatedly(n(1), Ask::Happen, 54, 4),
        at(3).crash_for(n(1), 1),
        at(7).crash_for(n(1), 1),
    ];
    entries.extend((3..=MAX_CRASHES as u32).map(|nth| torn_write(n(1), nth)));
    entries.extend([
        at(2).ask_repeatedly(n(2), Ask::Happen, 2, 210),
        at(0).crash_when(n(2), When::Every(4, Span::new(4, 203)), Some(1)),
    ]);
    short_run(NODES, entries)
}

/// Nodes have an event every few seconds for a whole run. Each crashes with other damage when it first syncs several
/// writes, perhaps in a compaction after a time. At the end, wall clocks come back from the future, and all restart.
/// Finds unsafe compactions that a timer starts.
pub fn slow_lives() -> Schedule {
    const NODES: usize = 4;
    let keeps = [Keep::First(1), Keep::First(2), Keep::FirstThenTorn(1), Keep::Nothing];
    let mut entries = Vec::new();
    for (node, keep) in first_nodes(4).zip(keeps) {
        entries.extend([
            at(10).ask_repeatedly(node, Ask::Happen, 25, 4_900),
            at(0).keeping(keep).crash_when(node, When::Halfway(20), Some(1)),
            at(105_000).jump_clock(node, FORWARD_MS),
            at(110_000).jump_clock(node, -FORWARD_MS),
            at(115_000).crash_for(node, 1),
        ]);
    }
    Schedule { setup: Run::of(NODES, 118_000, 118_020), entries }
}

/// Nodes crash at random. The wall clock is also set back, so that it can't replace the disk. Finds nodes that save
/// nothing, or answer before they sync.
pub fn random_crashes(draw: &mut Draw) -> Schedule {
    let (nodes, mut entries) = traffic::crashing_steps(draw);
    entries.push(traffic::set_one_clock_back(draw, nodes));
    short_run(nodes, entries)
}
