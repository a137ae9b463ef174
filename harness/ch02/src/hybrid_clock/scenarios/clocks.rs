//! Scenarios in which nodes with hybrid logical clocks exchange messages while their wall clocks are wrong.
//!
//! They find timestamps that go back, or that stray from the wall clocks. `Ask::Happen` requests a local event,
//! `Ask::Tell` a message, and `Ask::AboutNews` a sort of the latest timestamps. The *limit* is `max_ahead_ms`, beyond
//! which a message is refused. Clocks that are off by at most `TOLERATED_SKEW_MS` stay within the usual limit of
//! 500 ms. All times are in milliseconds.

use harness::exercise::Draw;
use harness::processes::Run;
use harness::simulation::{at, n};
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span, Swarm, When};

use super::super::contract::{Config, LAST_MS, MAX_NODES, Request, Stamp};
use super::setup::{
    ARRIVED_MS, CONFIG, Entry, LATEST_CLOCK_MS, START_MS, Schedule, THOUSAND_YEARS_MS, TOLERATED_SKEW_MS, short_run,
};
use super::sorting::{List, any_stamps};
use crate::traffic::entries::{ask_at, first_nodes};
use crate::traffic::{self, Ask, BUSY_MS, Crashes};

/// All kinds of faults meet, with any limit for messages. A node sorts the greatest stamp that there is. Finds mistakes
/// that need several faults at once.
pub fn mixed(draw: &mut Draw, crashes: Crashes) -> Schedule {
    let max_ahead_ms = draw.random.weighted(&[(1, 0), (1, 30), (2, 500), (1, 120_000), (1, 1 << 32), (2, LAST_MS)]);
    let (setup, mut entries) = traffic::mixed(draw, MAX_NODES, crashes, Config { max_ahead_ms });
    let random = &mut draw.random;
    // In some runs all clocks need all 48 bits.
    let base_ms = random.weighted(&[(2, 0), (1, 1 << 41), (1, 3 << 46)]);
    for node in first_nodes(setup.nodes) {
        // A message takes up to 10 ms, so those of this node arrive on either side of the limit.
        let near_the_limit_ms =
            max_ahead_ms.min(THOUSAND_YEARS_MS.unsigned_abs()).cast_signed() + random.random_range(-5..=10);
        let by_ms = base_ms
            + random.weighted(&[
                (2, 0),
                (1, 1),
                (1, -TOLERATED_SKEW_MS),
                (1, TOLERATED_SKEW_MS),
                (1, -60_000),
                (1, near_the_limit_ms),
            ]);
        entries.push(at(0).offset_clock(node, by_ms));
        let at_ms = random.random_range(1..BUSY_MS);
        if random.random_bool(0.4) {
            let span = Span::new(at_ms / 8, random.pick(&[at_ms + 1, setup.heal_ms]));
            entries.push(Fault::Freeze { node, span }.into());
        }
        if random.random_bool(0.5) {
            let by_ms = random.pick(&[-1, -TOLERATED_SKEW_MS, -2_000, -480_000, 700, THOUSAND_YEARS_MS / 2]);
            entries.push(at(at_ms).jump_clock(node, by_ms));
        }
    }
    let stamps = vec![Stamp { wall_ms: LAST_MS, count: u8::MAX }, Stamp { wall_ms: 0, count: 0 }];
    let request = Ask::Question(Request::Sort(stamps));
    entries.push(at(random.random_range(1..BUSY_MS)).ask(n(1), request));
    Schedule { setup, entries }
}

/// Clocks jump ahead and back all the time: between the two arrivals of a message, and after a refusal or a sort. They
/// begin at the usual time, at the smallest time, or near the greatest time. Finds nodes that cache a clock reading or
/// their decision about a message.
pub fn restless(draw: &mut Draw) -> Schedule {
    const NODES: usize = 2;
    const RANDOM_EVENTS: u32 = 16;
    // In every third run everything takes longer, so that clocks still jump when a slow sender's messages arrive.
    let (first_ms, slowdown) = draw.case(&[(START_MS, 1), (1, 8), (LATEST_CLOCK_MS, 1)]);
    let mut entries = traffic::steps(draw, NODES, RANDOM_EVENTS);
    let jitter = at(0).reorder_messages_for(40 * slowdown, slowdown * BUSY_MS);
    entries.extend([traffic::duplicate_all_messages(), jitter]);
    for node in [n(1), n(2)] {
        entries.push(at(0).offset_clock(node, first_ms - START_MS));
        for from_ms in (1..BUSY_MS).step_by(40) {
            let [up_ms, down_ms] = [0..10, 20..40].map(|after_ms| from_ms + draw.random.random_range(after_ms));
            // The jump is greater than the limit, so it decides whether a message is refused.
            let by_ms = draw.random.random_range(600..700);
            entries.push(at(up_ms).jump_clock(node, by_ms));
            entries.push(at(down_ms - 1).ask(node, Ask::AboutNews(from_ms)));
            entries.push(at(down_ms).jump_clock(node, -by_ms));
        }
    }
    for step in &mut entries {
        if let Entry::Ask { at_ms, .. } | Entry::Fault(Fault::Jump { at_ms, .. }) = step {
            *at_ms *= slowdown;
        }
    }
    short_run(NODES, entries)
}

/// The readings that the clock of n1 goes through in [`through_the_ages`]. Two are just below a power of two. A running
/// clock passes that power within the round.
const AGES_MS: [i64; 6] = [1, START_MS, (1 << 32) - 3, 1 << 41, (1 << 47) - 3, LATEST_CLOCK_MS];

/// The parameters of one run of [`through_the_ages`].
#[derive(Clone, Copy)]
struct AgesCase {
    round_ms: u64,
    torn_writes: usize,
    accepts_all_messages: bool,
}

const AGES_CASES: [AgesCase; 4] = [
    AgesCase { round_ms: 1_200, torn_writes: 3, accepts_all_messages: false },
    AgesCase { round_ms: 20, torn_writes: 20, accepts_all_messages: false },
    AgesCase { round_ms: 20, torn_writes: 2, accepts_all_messages: true },
    AgesCase { round_ms: 9_000, torn_writes: 5, accepts_all_messages: false },
];

/// Clocks jump to ever greater times, and far back in between. Nodes restart, and one tears many writes in a row. Finds
/// times that are truncated in a message or on the disk.
pub fn through_the_ages(draw: &mut Draw, crashes: Crashes) -> Schedule {
    const NODES: usize = 2;
    const ROUNDS: usize = 2 * AGES_MS.len();
    let case = draw.case(&AGES_CASES);
    let random = &mut draw.random;
    let mut entries = Vec::new();
    let mut offsets_ms = [0; 2];
    for round in 0..ROUNDS {
        let at_ms = 1 + round as u64 * case.round_ms;
        let age = round / 2;
        for (node, peer) in [(n(1), n(2)), (n(2), n(1))] {
            let begins_an_age = node == n(1) && round.is_multiple_of(2);
            let clock_ms = if begins_an_age { AGES_MS[age] } else { random.pick(&AGES_MS[..=age]) };
            let offset_ms = clock_ms - START_MS - at_ms.cast_signed();
            entries.push(at(at_ms).jump_clock(node, offset_ms - offsets_ms[node.index()]));
            offsets_ms[node.index()] = offset_ms;

            let mut requests = vec![Ask::Happen, Ask::Tell(peer), Ask::Happen];
            requests.rotate_left(random.random_range(0..3));
            if node == n(2) {
                requests.truncate(1);
            }
            for (request, after_ms) in requests.into_iter().zip([1, 4, 7]) {
                entries.push(at(at_ms + after_ms).ask(node, request));
            }
            if crashes != Crashes::Never {
                let restarts = random.random_range(0..=1) + u64::from(begins_an_age);
                entries.extend((0..restarts).map(|nth| at(at_ms + 12 + 3 * nth).crash_for(node, 1)));
            }
        }
        let stamps = any_stamps(List { size: random.random_range(2..40), bits: 3 }, random);
        entries.push(at(at_ms).ask(n(1), Ask::Question(Request::Sort(stamps))));
    }
    if crashes == Crashes::Anywhere {
        let syncs = (random.random_range(4..12)..).take(case.torn_writes);
        entries.extend(
            syncs.map(|sync| at(0).keeping(Keep::FirstThenTorn(0)).crash_when(n(1), When::BeforeSync(sync), Some(1))),
        );
    }
    let heal_ms = ROUNDS as u64 * case.round_ms + traffic::QUIET_MS;
    let max_ahead_ms = if case.accepts_all_messages { LAST_MS } else { random.pick(&[0, 500, 1 << 32, 1 << 47]) };
    Schedule { setup: Run::with(NODES, heal_ms, heal_ms + 20, Config { max_ahead_ms }), entries }
}

/// Clocks that each have a different offset, and run evenly.
fn offsets(draw: &mut Draw, count: usize) -> Vec<Entry> {
    let offset = |node| at(0).offset_clock(node, draw.random.random_range(-TOLERATED_SKEW_MS..=TOLERATED_SKEW_MS));
    first_nodes(count).map(offset).map(Entry::Fault).collect()
}

/// Only the clocks are off, and messages may arrive twice. Finds events and duplicates that get no stamp.
pub fn calm(draw: &mut Draw) -> Schedule {
    const RANDOM_EVENTS: u32 = 14;
    let count = draw.random.random_range(2..=4);
    let mut entries = traffic::calm_steps(draw, count, RANDOM_EVENTS);
    entries.extend(offsets(draw, count));
    short_run(count, entries)
}

/// A node keeps sending for longer than a message may wait at its sender. Finds senders that wait for a pause.
pub fn never_idle() -> Schedule {
    const NODES: usize = 2;
    let tell = |at_ms: u64| ask_at(at_ms).tell(n(1), n(2));
    // The requests last for 1,125 ms, and a message may wait for 1,000 ms.
    short_run(NODES, (1..=225).map(|nth| tell(5 * nth)).collect())
}

/// Clocks that show the same or nearly the same time, and stand still from some moment on. Many messages then carry
/// exactly the millisecond that their receiver's clock shows.
fn stopped_clocks(draw: &mut Draw, count: usize) -> Vec<Entry> {
    let span = Span::new(draw.random.random_range(1..BUSY_MS / 2), ARRIVED_MS);
    let clock = |node| {
        let offset = at(0).offset_clock(node, draw.random.random_range(0..=2));
        [offset, Fault::Freeze { node, span }]
    };
    first_nodes(count).flat_map(clock).map(Entry::Fault).collect()
}

/// Clocks are off or stand still, and messages are lost, delayed, duplicated and reordered. Finds wrong rules for the
/// time and the count of a receipt.
pub fn troubled(draw: &mut Draw) -> Schedule {
    const RANDOM_EVENTS: u32 = 20;
    // Clocks stop in one run of four. Only replay tokens depend on which one it is.
    let clocks_stop = draw.index % 4 == 2;
    let count = draw.random.random_range(2..=MAX_NODES);
    let mut entries = traffic::steps_on_a_bad_network(draw, count, RANDOM_EVENTS);
    entries.extend(if clocks_stop { stopped_clocks(draw, count) } else { offsets(draw, count) });
    short_run(count, entries)
}

/// A [`troubled`] run in which a slow monotonic clock shows the same millisecond at 100 ms and at 101 ms. The wall
/// clock jumps in between. Finds nodes that read the wall clock only once per monotonic millisecond.
pub fn troubled_with_a_jump(draw: &mut Draw) -> Schedule {
    let mut schedule = troubled(draw);
    // Two clocks differ by at most twice the skew, so the jump takes n1 ahead of every time that it has heard of.
    let jump = at(101).jump_clock(n(1), 2 * TOLERATED_SKEW_MS + 1);
    let drift = at(0).drift_clock(n(1), -10_000);
    schedule.entries.extend([drift, jump, ask_at(100).events(n(1), 1), ask_at(101).events(n(1), 1)]);
    schedule
}

/// The first of three messages is overtaken by the second, and the third is lost. The others arrive twice. They are so
/// far apart that this happens however long a sender waits. So every design meets each of these faults at least once.
pub fn overtaken_and_lost() -> Schedule {
    const NODES: usize = 2;
    let faults = [
        // The first message leaves between 10 and 1,010 ms, and the third between 2,210 and 3,210 ms.
        at(0).delay_link_for(n(1), n(2), 3_000, 1_050),
        at(2_150).lose_messages_for(100, 1_100),
        at(0).duplicate_messages_for(100, 4_100),
        at(0).offset_clock(n(1), TOLERATED_SKEW_MS),
    ];
    let requests = [10, 1_110, 2_210].map(|at_ms| ask_at(at_ms).tell(n(1), n(2)));
    let entries = requests.into_iter().chain(faults.map(Entry::Fault)).collect();
    Schedule { setup: Run::with(NODES, 4_100, 4_120, CONFIG), entries }
}

/// A clock jumps a thousand years ahead, and then back. Its node has only local events, so nothing is refused. Finds
/// nodes that ignore a large jump ahead, or follow one back.
pub fn far_and_back() -> Schedule {
    const NODES: usize = 2;
    let jumps =
        [(15, THOUSAND_YEARS_MS), (25, -THOUSAND_YEARS_MS)].map(|(at_ms, by_ms)| at(at_ms).jump_clock(n(1), by_ms));
    short_run(NODES, [10, 20, 30, 40].map(|at_ms| ask_at(at_ms).events(n(1), 2)).into_iter().chain(jumps).collect())
}

/// Clocks stand still and jump. Finds stamps that follow the wall clock back.
pub fn bad_clocks(draw: &mut Draw) -> Schedule {
    const RANDOM_EVENTS: u32 = 20;
    let count = draw.random.random_range(2..=4);
    let mut entries = traffic::steps(draw, count, RANDOM_EVENTS);
    let swarm = Swarm { clock_error_ms: TOLERATED_SKEW_MS, ..Swarm::of(count, &[Kind::Clock], BUSY_MS) };
    entries.extend(swarm.draw(&mut draw.random).into_iter().map(Entry::Fault));
    // At least one clock goes back in the middle of the run.
    let at_ms = draw.random.random_range(50..BUSY_MS - 50);
    let by_ms = draw.random.random_range(20..TOLERATED_SKEW_MS);
    entries.push(at(at_ms).jump_clock(n(1), -by_ms));
    short_run(count, entries)
}

/// Like [`restless`], with a limit that is far above the jumps, so that no message has to be refused.
pub fn restless_within_the_limit(draw: &mut Draw) -> Schedule {
    let mut schedule = restless(draw);
    schedule.setup.extra = Config { max_ahead_ms: 60_000 };
    schedule
}
