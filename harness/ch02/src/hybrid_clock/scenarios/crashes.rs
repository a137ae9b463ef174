//! Scenarios that crash a node with a hybrid logical clock when its disk is most likely to have a wrong time.
//!
//! They find timestamps that go back after a restart. A node may log each timestamp and compact the log, or reserve a
//! block of time with one write. All times are in milliseconds.
//!
//! `Keep` says which unsynced writes survive a crash. `When::Halfway(ms)` is the first sync of several writes from that
//! time on, and `When::BeforeSync(k)` is just before the kth sync.
//!
//! The term *life* is defined in `ch02/src/lib.rs`.

use harness::exercise::Draw;
use harness::processes::Run;
use harness::simulation::{at, n};
use harness::{NodeId, Random};
use rand::RngExt;
use sim::disk::Keep;
use sim::{Pick, When};

use super::super::contract::{Config, HEADROOM_MS, LAST_MS, MAX_CRASHES};
use super::setup::{
    CONFIG, Entry, LATEST_CLOCK_MS, LIMITS_MS, ROUND_MS, START_MS, Schedule, TOLERATED_SKEW_MS, short_run,
};
use crate::traffic::entries::{ask_at, first_nodes};
use crate::traffic::{self, Ask, BUSY_MS, Crashes};

/// Likely lengths of a reserved block of time. In each list, a length is more than twice the next one. A node has an
/// event at each of these distances before a round time. Whichever length it uses, its previous block is over at the
/// event with that distance, so it reserves a block that ends at the round time.
const BLOCKS_MS: [[[i64; 7]; 2]; 3] = [
    [[20_000, 5_000, 2_000, 500, 200, 50, 20], [30_000, 10_000, 3_000, 1_000, 300, 100, 10]],
    [[32_768, 8_192, 2_048, 512, 128, 32, 8], [16_384, 4_096, 1_024, 256, 64, 16, 4]],
    [[15_000, 4_000, 1_500, 400, 150, 40, 5], [60_000, 6_000, 2_500, 750, 250, 25, 1]],
];

/// The effect of a run's crashes on a node's writes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Writes {
    /// Each write is kept or lost as a whole.
    Whole,
    /// Crashes leave parts of writes on the disk.
    Torn,
}

/// A node has over a thousand events, and crashes when it compacts its disk: at an event, or at a boot. If writes are
/// torn, it begins with two torn ones, which a compaction must take into account.
pub fn long_lives(writes: Writes) -> Schedule {
    const NODES: usize = 2;
    let tears = writes == Writes::Torn;

    // A life of 1,025 events outlasts a log of 1,024 records. With the five single events, a total of 1,595 reaches the
    // contract's limit of 1,600.
    let mut entries =
        if tears { traffic::lives(0, [1_025, 1_595]) } else { traffic::round_lives(0, traffic::AT_EACH_ROUND_COUNT) };
    if tears {
        entries.extend([2, 6, 10, 14].map(|at_ms| ask_at(at_ms).events(n(1), 1)));
        entries.extend(
            [2, 3].map(|sync| at(0).keeping(Keep::FirstThenTorn(0)).crash_when(n(1), When::BeforeSync(sync), Some(1))),
        );
        entries.extend([
            at(0).keeping(Keep::First(1)).crash_when(n(1), When::Halfway(29), Some(1)),
            at(0).keeping(Keep::Everything).crash_when(n(1), When::Unsynced(1), Some(1)),
        ]);
        entries.push(at(0).keeping(Keep::First(1)).crash_when(n(1), When::Halfway(32), Some(1)));
    }
    // A clock that goes on would hide what the node has lost.
    entries.push(at(0).freeze_clock_for(n(1), BUSY_MS));
    short_run(NODES, entries)
}

/// Clocks climb to the greatest time in many jumps, and stand still in between. Nodes rest for this long, and have an
/// event when their clocks have hardly moved. Then they restart, and the clocks go back. Finds nodes that do not save a
/// small step, or that reserve time beyond the 48 bits.
pub fn climbing(rest_ms: u64, crashes: Crashes, random: &mut Random) -> Schedule {
    const NODES: usize = 3;
    const JUMPS: u64 = 40;
    struct Climb {
        node: NodeId,
        jump_ms: i64,
        jump_after_rest_ms: i64,
    }
    let climbs = [
        Climb { node: n(1), jump_ms: 100_000, jump_after_rest_ms: 0 },
        Climb { node: n(2), jump_ms: 1 << 32, jump_after_rest_ms: 3 },
        Climb { node: n(3), jump_ms: 2_000, jump_after_rest_ms: 40 },
    ];
    let woken_ms = BUSY_MS + rest_ms;
    let heal_ms = woken_ms + traffic::QUIET_MS;
    let mut entries = Vec::new();
    for Climb { node, jump_ms, jump_after_rest_ms } in climbs {
        let first_reading_ms = LATEST_CLOCK_MS - JUMPS.cast_signed() * jump_ms - jump_after_rest_ms;
        entries.extend([at(0).offset_clock(node, first_reading_ms - START_MS), at(0).freeze_clock_for(node, heal_ms)]);
        let jumps = (1..=JUMPS).map(|nth| (4 * nth, jump_ms));
        for (at_ms, by_ms) in jumps.chain([(woken_ms, jump_after_rest_ms), (woken_ms + 10, -60_000)]) {
            if by_ms != 0 {
                entries.push(at(at_ms).jump_clock(node, by_ms));
            }
            let request = if random.random_bool(0.1) { Ask::Tell(node) } else { Ask::Happen };
            entries.push(at(at_ms + 1).ask(node, request));
        }
        if crashes != Crashes::Never {
            entries.push(at(woken_ms + 5).crash_for(node, 1));
        }
    }
    Schedule { setup: Run::with(NODES, heal_ms, heal_ms + 20, CONFIG), entries }
}

/// A full count takes nodes to a round time, and then they crash. Each node's earlier events are round distances before
/// that time, or one more. So a block of time that the node has reserved on its disk is likely to end there. Nodes have
/// `more` events at that time before they crash. The last node gets there by a receipt. Finds nodes that do not renew
/// their block when the count carries.
pub fn full_before_a_crash(more: u64) -> Schedule {
    const NODES: usize = 5;
    const PHASE_MS: u64 = 1_200;
    const END_MS: u64 = BLOCKS_MS.len() as u64 * PHASE_MS;
    // With one more event and its four messages, n1 then has a count of 255.
    const FILLING_EVENTS: u64 = 251;
    let mut entries: Vec<Entry> = first_nodes(5).map(|node| at(0).freeze_clock_for(node, END_MS)).collect();
    let mut clocks_ms = [START_MS; 5];
    for (phase, mut lists) in (0_u64..).zip(BLOCKS_MS) {
        if more > 0 {
            lists.reverse();
        }
        let [one, other] = lists;
        let from_ms = 10 + phase * PHASE_MS;
        let round_time_ms = (phase + 1).cast_signed() * ROUND_MS;
        // The first node fills one count for all the others, which saves events.
        entries.push(ask_at(from_ms + 1).events(n(1), FILLING_EVENTS));
        for (node, distances_ms) in [(n(1), &[1][..]), (n(2), &one), (n(3), &one), (n(4), &other), (n(5), &other)] {
            let extra_distance_ms = i64::from(node == n(2) || node == n(4));
            for (distance_ms, at_ms) in distances_ms.iter().zip((from_ms..).step_by(2)) {
                let clock_ms = round_time_ms - distance_ms - extra_distance_ms;
                entries.push(at(at_ms).jump_clock(node, clock_ms - clocks_ms[node.index()]));
                entries.push(ask_at(at_ms + 1).events(node, 1));
                clocks_ms[node.index()] = clock_ms;
            }
            if node != n(1) {
                entries.extend(carry_and_restart(node, from_ms, more));
            }
        }
    }
    // The limit is so generous that no message of n1 is refused.
    Schedule { setup: Run::with(NODES, END_MS, END_MS + 20, Config { max_ahead_ms: 120_000 }), entries }
}

/// The node receives a nearly full count from n1, has events until the count carries and then `more`, and restarts.
fn carry_and_restart(node: NodeId, from_ms: u64, more: u64) -> Vec<Entry> {
    // The message has arrived by then, even if the sender waits for as long as it may.
    let arrived_ms = from_ms + 1_100;
    let restart_ms = arrived_ms + 45;
    // n1 sends the counts 252 to 255 to n2 to n5, and each receipt adds one. So n2 needs three more events to carry,
    // and n5 none.
    let position = node.index() as u64;
    let events_until_carry = 4 - position;
    let mut entries = vec![ask_at(from_ms + 14 + position).tell(n(1), node), ask_at(restart_ms + 5).event(node)];
    entries.extend((0..events_until_carry + more).map(|nth| ask_at(arrived_ms + nth).event(node)));
    entries.push(at(restart_ms).crash_for(node, 1));
    entries
}

/// A node whose clock stands still at the limit for clocks crashes 50 times. If each crash tears a write, its last good
/// record is far from the end of a log. Finds jumps at boot that add up beyond 48 bits, and recovery that skips too few
/// records.
pub fn many_lives(writes: Writes, random: &mut Random) -> Schedule {
    const NODES: usize = 2;
    let node = n(1);
    let request = |nth: u64| at(4 * nth).ask(node, random.pick(&[Ask::Happen, Ask::Tell(n(2))]));
    // Three requests come before the first torn write, one goes with each of the 50 crashes, and three come after.
    let mut entries: Vec<Entry> = (1..=56).map(request).collect();
    for node in [node, n(2)] {
        entries.push(at(0).offset_clock(node, (LAST_MS - HEADROOM_MS).cast_signed() - START_MS));
        entries.push(at(0).freeze_clock_for(node, BUSY_MS + 2 * traffic::QUIET_MS));
    }
    let torn = |nth: u32| at(0).keeping(Keep::FirstThenTorn(0)).crash_when(node, When::BeforeSync(nth + 3), Some(1));
    entries.extend((1..=MAX_CRASHES as u32).map(|nth| match writes {
        Writes::Whole => at(u64::from(4 * nth + 2)).crash_for(node, 1),
        Writes::Torn => torn(nth),
    }));
    short_run(NODES, entries)
}

/// A node rests for nearly two minutes, and crashes in anything that it then does with its disk. Its clock goes back
/// before the rest, or after the next event. Finds unsafe work on the disk that a timer starts.
pub fn after_a_rest(draw: &mut Draw) -> Schedule {
    const NODES: usize = 2;
    const WOKEN_MS: u64 = 115_000;
    let mut cases = draw.cases();
    let set_back_at_ms = cases.next(&[5, WOKEN_MS + 5]);
    let crash_points = cases.next(&[[When::Halfway(5), When::Unsynced(1)], [When::AfterSync(5), When::AfterSync(6)]]);

    let mut entries = vec![ask_at(1).events(n(1), 4)];
    entries.extend([0, 10, 20].map(|after_ms| ask_at(WOKEN_MS + after_ms).events(n(1), 1)));
    // The clock goes back by more than the run lasts, so it never catches up.
    entries.push(at(set_back_at_ms).jump_clock(n(1), -480_000));
    entries.extend(crash_points.map(|when| at(0).keeping(Keep::First(1)).crash_when(n(1), when, Some(1))));
    Schedule { setup: Run::with(NODES, WOKEN_MS + 1_000, WOKEN_MS + 1_020, CONFIG), entries }
}

/// Whether a run of [`crashes`] has a node whose clock is far ahead, and which soon crashes permanently. The period of
/// three makes this meet each way of setting a clock back, whose period is four.
fn has_a_peer_ahead(draw: &Draw) -> bool {
    draw.index % 3 == 1
}

/// Nodes crash at random, and clocks go back. So the stamps that a node gave before its crash are ahead of its clock
/// afterwards. Finds nodes that restart from their wall clock, or answer before they sync.
pub fn crashes(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy, PartialEq)]
    enum SetBack {
        FirstNode,
        AnyNode,
        FirstNodeRepeatedly,
    }
    let set_back = match draw.index % 4 {
        1 => SetBack::AnyNode,
        3 => SetBack::FirstNodeRepeatedly,
        _ => SetBack::FirstNode,
    };
    let has_a_peer_ahead = has_a_peer_ahead(draw);

    let (nodes, entries) = traffic::crashing_steps(draw);
    let mut schedule = short_run(nodes, entries);
    let random = &mut draw.random;
    if set_back == SetBack::FirstNodeRepeatedly {
        // A node may then crash at the first event of a new millisecond, and restart in an old one.
        schedule.entries.extend((3..BUSY_MS).step_by(6).map(|at_ms| at(at_ms).jump_clock(n(1), -5)));
    } else {
        let node = if set_back == SetBack::AnyNode { NodeId::new(random.random_range(0..nodes)) } else { n(1) };
        schedule.entries.push(at(random.random_range(25..60)).jump_clock(node, -TOLERATED_SKEW_MS));
    }
    if has_a_peer_ahead {
        // n1 may get its time from the peer, which can't repeat it after n1 has restarted.
        let peer = n(nodes);
        let when = When::At(random.random_range(BUSY_MS / 4..BUSY_MS / 2));
        schedule.entries.extend([
            at(0).offset_clock(peer, 60_000),
            at(0).crash_when(peer, when, None),
            at(random.random_range(BUSY_MS / 2..BUSY_MS * 3 / 4)).crash_for(n(1), 1),
        ]);
        // The limit is above the peer's lead, so its messages are accepted.
        schedule.setup.extra.max_ahead_ms = 120_000;
    }
    schedule
}

/// Nodes crash, and clocks go back by more than the limit for messages. That limit does not apply to a node's own
/// stamps. Finds nodes that refuse the stamp on their own disk at boot.
pub fn crashes_with_any_limit(draw: &mut Draw) -> Schedule {
    let mut schedule = crashes(draw);
    if !has_a_peer_ahead(draw) {
        schedule.setup.extra.max_ahead_ms = draw.random.pick(&LIMITS_MS).unsigned_abs();
    }
    schedule
}
