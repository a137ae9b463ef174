//! Scenarios in which nodes with vector clocks crash. They find nodes that forget or reuse a count after a restart.
//!
//! A node may log each vector and compact the log, or reserve a block of counts with one write. The crashes aim at the
//! rare steps of both designs. `Ask::Happen` requests a local event, and `Ask::Tell` a message, which has arrived after
//! `HOP_MS`. All times are in milliseconds.
//!
//! `Keep` says which unsynced writes survive a crash. `When::Halfway(ms)` is the first sync of several writes from that
//! time on, and `When::BeforeSync(k)` is just before the kth sync.
//!
//! The term *life* is defined in `ch02/src/lib.rs`.

use std::ops::Range;

use harness::exercise::Draw;
use harness::processes::Run;
use harness::processes::variety::FORWARD_MS;
use harness::simulation::{at, n};
use harness::{NodeId, Random};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Pick, When};

use super::super::contract::{MAX_CRASHES, MAX_NODES, Request};
use super::setup::{DISTANT_IDS, HOP_MS, Schedule, only_distant_ids, run_until, short_run};
use crate::traffic::entries::{ask_at, first_nodes, restarts_in_a_row};
use crate::traffic::{self, Ask, BUSY_MS, Entry};

/// When the messages of [`crowd`] have arrived, and also the messages that pass on their vectors.
const PASSED_MS: u64 = BUSY_MS + 2 * HOP_MS;

/// The size of a [`flood`].
pub struct Flood {
    pub nodes: usize,
    pub messages: u64,
}

/// The first node sends many messages to the last one, and the network duplicates them. Then all restart. Finds queues
/// that overflow, and sends or receipts that are not saved.
pub fn flood(Flood { nodes, messages }: Flood) -> Schedule {
    const RESTART_MS: u64 = HOP_MS + BUSY_MS;
    let mut entries =
        vec![traffic::duplicate_all_messages(), at(10).ask_repeatedly(n(1), Ask::Tell(n(nodes)), messages, 0)];
    for node in first_nodes(nodes) {
        entries.extend([at(RESTART_MS).crash_for(node, 1), ask_at(RESTART_MS + 5).events(node, 1)]);
    }
    short_run(nodes, entries)
}

/// The first node crashes this many times. Messages of its first three lives arrive after a message of its last life.
/// Finds receivers that drop messages from an earlier incarnation.
pub fn outlived(crashes: u64) -> Schedule {
    const NODES: usize = 2;
    const SLOW_UNTIL_MS: u64 = 3 * HOP_MS;
    let slow = at(0).delay_link_for(n(1), n(2), 5 * HOP_MS, SLOW_UNTIL_MS);
    let mut entries = vec![slow, ask_at(1).tell(n(2), n(1)), ask_at(2).tell(n(1), n(2))];
    for nth in 1..=crashes {
        // The first three lives are long enough for their messages to leave.
        let crash_ms = if nth <= 3 { nth * HOP_MS } else { SLOW_UNTIL_MS + 4 * nth };
        entries.extend([at(crash_ms).crash_for(n(1), 1), ask_at(crash_ms + 2).tell(n(1), n(2))]);
    }
    run_until(7 * HOP_MS + 20, NODES, entries)
}

/// The first node sends messages, and crashes at all points of its handlers. The network has no faults, so a message
/// that arrives twice was sent twice.
pub fn crashing_sender(random: &mut Random) -> Schedule {
    const NODES: usize = 2;
    const EVERY_MS: u64 = 6;
    let from = n(1);
    let to = |nth: u64| if nth.is_multiple_of(7) { from } else { n(2) };
    let mut entries: Vec<_> = (1..=32).map(|nth| ask_at(EVERY_MS * nth).tell(from, to(nth))).collect();
    // A handler may sync several times, so the lives have from one to five syncs.
    entries.extend(
        [1, 3, 6, 10, 15, 16, 18, 21, 25, 30].map(|nth| at(0).crash_when(from, When::BeforeSync(nth), Some(1))),
    );
    for nth in (16..32).step_by(2) {
        let idle = When::At(EVERY_MS * u64::from(nth) + 3);
        let when = random.weighted(&[(1, When::AfterSync(2 * nth)), (1, When::BeforeOutput(nth)), (2, idle)]);
        entries.push(at(0).keeping(random.weighted(&[(2, Keep::Nothing), (1, Keep::Everything)])).crash_when(
            from,
            when,
            Some(1),
        ));
    }
    short_run(NODES, entries)
}

/// All other nodes of the largest cluster send a message to the first node. Later, another message raises one entry of
/// its full vector. The given steps follow.
fn crowd(draw: &mut Draw, then: impl IntoIterator<Item = Entry<Request>>) -> Schedule {
    let mut times: Vec<u64> = (1..MAX_NODES).map(|_| draw.random.random_range(1..BUSY_MS)).collect();
    times.sort_unstable();
    let entries = (1..).zip(times).map(|(node, at_ms)| ask_at(at_ms).tell(NodeId::new(node), n(1)));
    // The entry lies beyond the first 128, so a node that saves only the start of a long vector loses it.
    let again = ask_at(BUSY_MS + HOP_MS).tell(NodeId::new(draw.random.random_range(131..MAX_NODES - 1)), n(1));
    run_until(PASSED_MS + 10, MAX_NODES, entries.chain([again]).chain(then).collect())
}

/// The first node sends to many nodes at once. Later it passes on the longest vector, before and after a restart. Finds
/// limits on the number of receivers or entries.
pub fn restarting_crowd(draw: &mut Draw) -> Schedule {
    let passed = [ask_at(BUSY_MS + HOP_MS).tell(n(1), n(2)), ask_at(PASSED_MS - 2).tell(n(1), n(2))];
    // These are more than 128 receivers. With the 259 messages of the crowd, the run stays within the limit of 400.
    let many = (MAX_NODES - 130..MAX_NODES).map(|to| ask_at(1).tell(n(1), NodeId::new(to)));
    crowd(draw, many.chain(passed).chain([at(PASSED_MS).crash_for(n(1), 1), ask_at(PASSED_MS + 10).tell(n(1), n(3))]))
}

/// The first node passes on the longest vector to nodes that crash while they write it. Then it crashes itself, after
/// enough events to compact its disk. Finds long vectors that are saved in part.
pub fn crashing_crowd(draw: &mut Draw) -> Schedule {
    // n1 has had a receipt from each other node, one more receipt, and the three sends below.
    let earlier_events = MAX_NODES as u32 + 3;
    let keeps = [Keep::Nothing, Keep::First(1), Keep::FirstThenTorn(1)];
    let mut entries = Vec::new();
    for (node, keep) in [n(2), n(131), n(MAX_NODES)].into_iter().zip(keeps) {
        entries.extend([
            ask_at(BUSY_MS + HOP_MS).tell(n(1), node),
            at(0).keeping(keep).crash_when(node, When::Halfway(BUSY_MS + HOP_MS), Some(1)),
            at(PASSED_MS).crash_for(node, 1),
            ask_at(PASSED_MS + 10).event(node),
        ]);
    }
    // 130 events are enough for a log that is compacted every 128 records.
    entries.extend(torn_end(earlier_events..earlier_events + 130, PASSED_MS + 20));
    crowd(draw, entries)
}

/// n1 has a burst of events, which takes its total from the start of `events` to their end. A crash tears one of the
/// last writes. An event shows what the node has recovered, and another shows whether that survives the next restart.
fn torn_end(events: Range<u32>, at_ms: u64) -> [Entry<Request>; 5] {
    [
        ask_at(at_ms).events(n(1), events.len() as u64),
        at(0).keeping(Keep::FirstThenTorn(0)).crash_when(n(1), When::BeforeSync(events.end), Some(1)),
        ask_at(at_ms + 4).events(n(1), 1),
        at(at_ms + 6).crash_for(n(1), 1),
        ask_at(at_ms + 10).events(n(1), 1),
    ]
}

/// The first node hears of the second, so it has something to lose besides its own count. Then these `lives` follow.
fn after_a_receipt(lives: impl IntoIterator<Item = Entry<Request>>) -> Schedule {
    const NODES: usize = 2;
    short_run(NODES, [ask_at(1).tell(n(2), n(1))].into_iter().chain(lives).collect())
}

/// A node restarts after each round number of events, and one event later. Finds compactions that lose entries.
pub fn round_lives() -> Schedule {
    after_a_receipt(traffic::round_lives(1, traffic::AT_EACH_ROUND_COUNT))
}

/// A node restarts after 1,024 events. A crash tears a write of its next life. Finds unsafe repairs of a long log.
pub fn long_life_with_a_torn_end() -> Schedule {
    after_a_receipt(
        traffic::round_lives(1, traffic::AFTER_1024_EVENTS).into_iter().chain(torn_end(1_025..1_055, BUSY_MS)),
    )
}

/// A node restarts whenever a block of reserved counts is likely to be used up. Finds nodes that renew a block one
/// event too late.
pub fn block_lives() -> Schedule {
    const NODES: usize = 2;
    short_run(NODES, traffic::block_lives())
}

/// The first node hears of the third, and lives long enough to compact its disk. That must not add the second node.
pub fn compaction_with_a_gap() -> Schedule {
    const NODES: usize = 4;
    // 1,030 events are enough for a log that is compacted at 1,000 or 1,024 records.
    short_run(NODES, [vec![ask_at(1).tell(n(3), n(1))], traffic::lives(1, [1_030])].concat())
}

/// Nodes crash just before some of their first syncs. A node that reserves counts in blocks syncs when it renews a
/// block, so it crashes at the end of a block of any size. The first node has only local events. The next two send
/// messages to themselves, and are one event apart: a block ends at a send event of one and at a receipt of the other.
pub fn renewals() -> Schedule {
    const NODES: usize = 3;
    let mut entries = vec![
        // Each node has about 1,040 events, which uses up a block of 1,024. For n2 and n3, these are 640 local events
        // and 200 messages of two events each.
        at(10).ask_repeatedly(n(1), Ask::Happen, 1_040, 2),
        ask_at(1).events(n(3), 1),
        ask_at(380).events(n(2), 640),
        ask_at(380).events(n(3), 640),
    ];
    for node in first_nodes(3) {
        entries.extend([2, 4, 7, 11].map(|sync| at(0).crash_when(node, When::BeforeSync(sync), Some(1))));
    }
    for node in [n(2), n(3)] {
        let times_ms = (20..360).chain(400..460).step_by(2);
        entries.extend(times_ms.map(|at_ms| ask_at(at_ms).tell(node, node)));
    }
    short_run(NODES, entries)
}

/// The first node has nearly all events that a node may have. Its count reaches the second node in one leap, and the
/// third node through the second, before a very old message does. Both restart after each of these steps. Finds large
/// counts that are saved wrongly, or overwritten by old ones.
pub fn far_ahead() -> Schedule {
    const NODES: usize = 3;
    let slow = at(0).delay_link_for(n(1), n(3), 2 * HOP_MS + 200, 5);
    let mut entries = vec![slow, ask_at(1).tell(n(1), n(2)), ask_at(2).tell(n(1), n(3)), ask_at(50).tell(n(1), n(2))];
    // n1 restarts just after a block of 1,000 counts, and again just below the limit of 1,600 events.
    entries.extend(traffic::lives(2, [1_001, 1_590]));
    entries.push(ask_at(HOP_MS + 80).tell(n(2), n(3)));
    for at_ms in [HOP_MS + 60, 2 * HOP_MS + 100, 2 * HOP_MS + 300] {
        entries.extend([
            at(at_ms).crash_for(n(2), 1),
            at(at_ms).crash_for(n(3), 1),
            ask_at(at_ms + 5).events(n(2), 1),
            ask_at(at_ms + 5).events(n(3), 1),
        ]);
    }
    run_until(2 * HOP_MS, NODES, entries)
}

/// The first node restarts as often as it may, with an event in each life, so its skips add up. Then its count travels
/// to the second node, on to the third, and back. The other two restart before they pass it on. Finds counts that have
/// too few bits in a message, or on the disk of another node.
pub fn after_most_restarts() -> Schedule {
    const NODES: usize = 3;
    // A node that sends only what has changed on a link has a small count to begin with.
    let mut entries = vec![ask_at(1).tell(n(1), n(2))];
    entries.extend(restarts_in_a_row(n(1), HOP_MS, MAX_CRASHES));
    entries.push(at(HOP_MS + 2).ask_repeatedly(n(1), Ask::Happen, MAX_CRASHES, 4));
    let mut now_ms = HOP_MS + 4 * MAX_CRASHES;
    entries.push(ask_at(now_ms).tell(n(1), n(2)));
    for (node, next) in [(n(2), n(3)), (n(3), n(1))] {
        now_ms += HOP_MS + 5;
        entries.extend([at(now_ms - 5).crash_for(node, 1), ask_at(now_ms).tell(node, next)]);
    }
    run_until(now_ms, NODES, entries)
}

/// Two nodes are busy for nearly two minutes. They crash when they sync several writes at once, so a rare compaction
/// is cut at each of its first writes, whether events, messages or time have started it.
pub fn long_life() -> Schedule {
    const NODES: usize = 2;
    let mut entries = vec![
        ask_at(1).tell(n(2), n(1)),
        // Both series end just before 115,000 ms, and together they stay below the limit of 1,600 events.
        at(10).ask_repeatedly(n(1), Ask::Happen, 1_300, 88),
        at(10).ask_repeatedly(n(1), Ask::Tell(n(2)), 270, 420),
    ];
    // A node that seldom syncs has one more sync here than in `renewals` before its first block ends.
    entries.push(at(0).crash_when(n(1), When::BeforeSync(3), Some(1)));
    for (node, writes) in [(n(1), [2, 1, 3, 4]), (n(2), [1, 2, 3, 4])] {
        entries
            .extend(writes.map(|kept| at(0).keeping(Keep::First(kept)).crash_when(node, When::Halfway(30), Some(1))));
        entries.extend(
            writes.map(|kept| at(0).keeping(Keep::FirstThenTorn(kept)).crash_when(node, When::Halfway(30), Some(1))),
        );
        entries.extend(
            writes.map(|kept| at(0).keeping(Keep::First(kept)).crash_when(node, When::Halfway(55_000), Some(1))),
        );
        entries.extend([at(115_000).crash_for(node, 1), ask_at(115_010).events(node, 1)]);
    }
    Schedule { setup: Run::with(NODES, 115_020, 115_040, None), entries }
}

/// In each round the first node receives a message. A crash tears one of its writes, and more crashes hit the recovery.
/// Then its wall clock jumps, one event before a restart or while it is down. The last node does nothing. Finds
/// recovery that is not crash-safe itself, or that orders records by the wall clock.
pub fn many_lives(hop_ms: u64, random: &mut Random) -> Schedule {
    const NODES: usize = 4;
    let node = n(1);
    // With up to four crashes in a round, this stays within the contract's limit.
    const ROUNDS: u32 = 12;
    let round_ms = hop_ms + 40;
    let mut entries = Vec::new();

    for round in 0..ROUNDS {
        let peer = NodeId::new(random.random_range(1..=2));
        // A round has a receipt and seven local events, each of which probably syncs once.
        let sync = 8 * round + random.random_range(2..=4);
        let at_ms = u64::from(round) * round_ms + 1 + hop_ms;
        entries.extend([
            ask_at(at_ms - hop_ms).tell(peer, node),
            at(0).keeping(Keep::FirstThenTorn(0)).crash_when(node, When::BeforeSync(sync), Some(1)),
        ]);
        for next in 1..=random.weighted(&[(2, 1), (1, 2)]) {
            let keep = random.weighted(&[
                (1, Keep::Nothing),
                (2, Keep::First(1)),
                (1, Keep::First(2)),
                (1, Keep::FirstThenTorn(0)),
                (1, Keep::FirstThenTorn(1)),
            ]);
            entries.push(at(0).keeping(keep).crash_when(node, When::BeforeSync(sync + next), Some(1)));
        }
        entries.extend([0, 4, 8, 12, 16, 24, 32].map(|after_ms| ask_at(at_ms + after_ms).events(n(1), 1)));
        // The clock is far in the future for the middle third of the rounds.
        let by_ms = match round {
            4 => FORWARD_MS,
            8 => -FORWARD_MS,
            _ => random.pick(&[-700, -60_000]),
        };
        let jump = at(at_ms + random.weighted(&[(2, 22), (1, 28)])).jump_clock(node, by_ms);
        let down = at(at_ms + 27).crash_for(node, 2);
        entries.extend([jump, down]);
    }
    run_until(u64::from(ROUNDS) * round_ms, NODES, entries)
}

/// Nodes crash at random. The wall clock is also set back, so that it can't replace the disk. Finds nodes that save
/// nothing, or answer before they sync.
pub fn random_crashes(draw: &mut Draw) -> Schedule {
    let (nodes, mut entries) = traffic::crashing_steps(draw);
    entries.push(traffic::set_one_clock_back(draw, nodes));
    short_run(nodes, entries)
}

/// In each round, a vector travels over two messages among these nodes. The last receiver crashes, between its writes
/// or soon after its answer. Its next event shows what it has kept. Any of the messages may go to its own sender. Each
/// message has `hop_ms` to arrive. Finds nodes that save only their own count, or only a part of a received vector.
fn relays(among: &[NodeId], hop_ms: u64, random: &mut Random) -> Schedule {
    // Each round has one crash, so any number up to the contract's 50 crashes would do.
    const ROUNDS: u64 = 24;
    let round_ms = 2 * hop_ms + 8;
    let nodes = among[among.len() - 1].index() + 1;
    let round = |round: u64| {
        let at_ms = 1 + round_ms * round;
        let [source, relay, last] = [(); 3].map(|()| random.pick(among));
        let crash = if random.random_bool(0.3) {
            at(0).keeping(Keep::First(random.weighted(&[(2, 1), (1, 2)]))).crash_when(
                last,
                When::Halfway(at_ms + hop_ms),
                Some(1),
            )
        } else {
            at(at_ms + 2 * hop_ms + 1).crash_for(last, 1)
        };
        let event = ask_at(at_ms + 2 * hop_ms + 5).event(last);
        [ask_at(at_ms).tell(source, relay), ask_at(at_ms + hop_ms).tell(relay, last), crash, event]
    };
    run_until(ROUNDS * round_ms, nodes, (0..ROUNDS).flat_map(round).collect())
}

/// [`relays`] among four nodes.
pub fn near_relays(hop_ms: u64, random: &mut Random) -> Schedule {
    relays(&[n(1), n(2), n(3), n(4)], hop_ms, random)
}

/// [`relays`] among the [`DISTANT_IDS`]. Those are the first and the last three nodes of the largest cluster.
pub fn far_relays(hop_ms: u64, random: &mut Random) -> Schedule {
    only_distant_ids(relays(&DISTANT_IDS.map(NodeId::new), hop_ms, random))
}
