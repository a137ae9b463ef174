//! Building blocks for the schedules of the Lamport, vector and hybrid clocks.
//!
//! A *step* is an entry of a schedule: a request or a fault.
//!
//! The terms *question* and *life* are defined in `ch02/src/lib.rs`.

use std::ops::Range;

use harness::exercise::Draw;
use harness::processes::{Run, variety};
use harness::simulation::{at, n};
use harness::{NodeId, Random};
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Pick, Swarm, When};

use super::entries::{Entry, ask_at};
use super::{Ask, LARGE_NUMBERS};

/// The workload and the faults are over by this time.
pub(crate) const BUSY_MS: u64 = 200;

/// How long after `BUSY_MS` all messages in flight have arrived, in milliseconds. A sender may hold a message back for
/// one second, and the other second is for the network.
pub(crate) const QUIET_MS: u64 = 2_000;

/// If the runs of a scenario get harder, those below this number are simple, so a common mistake has a short failure
/// report.
pub(crate) const SIMPLE_RUNS: u64 = 10;

/// A run ends at this many messages, and what happened until then is checked. A node may send periodic messages to all
/// others, but that makes a long run slow.
pub(crate) const MAX_MESSAGES: u64 = 50_000;

/// Numbers of events at which a node is likely to do something rare, like compacting a log.
const ROUND_COUNTS: [u64; 16] = [8, 10, 16, 20, 32, 50, 64, 100, 128, 200, 250, 256, 500, 512, 1_000, 1_024];

/// A run with this many nodes. It leaves time for questions after all messages have arrived.
pub(crate) fn run<E>(nodes: usize, extra: E) -> Run<E> {
    let heal_ms = BUSY_MS + QUIET_MS;
    Run::with(nodes, heal_ms, heal_ms + 20, extra)
}

/// A run counts as endless after this many events. Even in a long run, every node may have a timer each millisecond.
pub(crate) fn max_events<E>(run: &Run<E>) -> u64 {
    // 120,000 ms is the longest run that the three contracts allow.
    sim::Limits::default().events + run.end_ms.min(120_000) * run.nodes as u64
}

/// Asks nodes these questions, one after another, after all messages have arrived.
pub(crate) fn questions<R>(asked: impl IntoIterator<Item = (usize, Ask<R>)>) -> impl Iterator<Item = Entry<R>> {
    asked.into_iter().zip(BUSY_MS + QUIET_MS + 1..).map(|((node, ask), at_ms)| at(at_ms).ask(NodeId::new(node), ask))
}

/// This many local events of the node with this zero-based index, all within one millisecond.
pub(crate) fn burst<R>(node: usize, times: u64, at_ms: u64) -> Entry<R> {
    ask_at(at_ms).events(NodeId::new(node), times)
}

/// Random events and messages among the first `count` nodes, sorted by time.
pub(crate) fn steps<R>(draw: &mut Draw, count: usize, events: u32) -> Vec<Entry<R>> {
    steps_among(draw, &(0..count).map(NodeId::new).collect::<Vec<_>>(), events)
}

/// The kind of a random request.
#[derive(Clone, Copy)]
enum StepKind {
    LocalEvent,
    MessageWithLargeNumber,
    Message,
}

const STEP_WEIGHTS: [(u32, StepKind); 3] =
    [(3, StepKind::LocalEvent), (1, StepKind::MessageWithLargeNumber), (6, StepKind::Message)];

/// Random events and messages among these nodes, sorted by time.
pub(crate) fn steps_among<R>(draw: &mut Draw, nodes: &[NodeId], events: u32) -> Vec<Entry<R>> {
    let mut times: Vec<u64> = (0..events).map(|_| draw.random.random_range(1..BUSY_MS)).collect();
    times.sort_unstable();
    let mut large_numbers = LARGE_NUMBERS.into_iter();
    let step = |at_ms| {
        let from = draw.random.random_range(0..nodes.len());
        // Some messages go to the sender itself.
        let further = if draw.random.random_bool(0.1) { 0 } else { draw.random.random_range(1..nodes.len()) };
        let to = nodes[(from + further) % nodes.len()];
        let ask = match draw.random.weighted(&STEP_WEIGHTS) {
            StepKind::LocalEvent => Ask::Happen,
            StepKind::MessageWithLargeNumber => {
                large_numbers.next().map_or(Ask::Tell(to), |number| Ask::TellAs(number, to))
            }
            StepKind::Message => Ask::Tell(to),
        };
        at(at_ms).ask(nodes[from], ask)
    };
    times.into_iter().map(step).collect()
}

/// Steps of `count` nodes without faults, except that in every other run each message arrives twice.
pub(crate) fn calm_steps<R>(draw: &mut Draw, count: usize, events: u32) -> Vec<Entry<R>> {
    let has_duplicates = draw.case(&[false, true]);
    let mut steps = steps(draw, count, events);
    if has_duplicates {
        steps.push(duplicate_all_messages());
    }
    steps
}

/// Every message is duplicated, and the duplicate has its own delay.
pub(crate) fn duplicate_all_messages<R>() -> Entry<R> {
    at(0).duplicate_messages_for(100, BUSY_MS + QUIET_MS)
}

/// Steps of `count` nodes while messages are lost, delayed, duplicated and reordered.
pub(crate) fn steps_on_a_bad_network<R>(draw: &mut Draw, count: usize, events: u32) -> Vec<Entry<R>> {
    let mut steps = steps(draw, count, events);
    let question = |_| Entry::Ask {
        node: NodeId::new(draw.random.random_range(0..count)),
        ask: Ask::AboutNews(draw.random.random()),
        at_ms: draw.random.random_range(1..BUSY_MS),
    };
    steps.extend((0..events / 4).map(question));
    let swarm = Swarm::of(count, &[Kind::Loss, Kind::Duplication, Kind::Delay, Kind::OneWay], BUSY_MS);
    steps.extend(swarm.draw(&mut draw.random).into_iter().map(Entry::Fault));
    steps
}

/// One of `count` nodes has more events at once than fit into a signed byte. It is then far ahead of nodes that have
/// not heard from it for a while.
pub(crate) fn large_burst<R>(draw: &mut Draw, count: usize) -> Entry<R> {
    let times = draw.random.random_range(130..=300);
    burst(draw.random.random_range(0..count), times, draw.random.random_range(1..BUSY_MS / 2))
}

/// The crashes of one run of [`crashing_steps`].
#[derive(Clone, Copy)]
enum CrashCase {
    Few,
    FewAndOneAfterABurst,
    ManyAtRandom,
    ManyNearTheByteLimit,
}

/// Two or three nodes that crash between events, and between an answer and the sync that should have come before it.
/// Also returns the number of nodes. The first schedules are short, so that a failure in them has a short report.
pub(crate) fn crashing_steps<R>(draw: &mut Draw) -> (usize, Vec<Entry<R>>) {
    // Every second run is of the simplest kind. Only replay tokens depend on the positions of the others.
    let case = match draw.index % 8 {
        1 | 5 => CrashCase::FewAndOneAfterABurst,
        3 => CrashCase::ManyAtRandom,
        7 => CrashCase::ManyNearTheByteLimit,
        _ => CrashCase::Few,
    };
    // Every fourth run has a burst, and these runs take the sizes in turn. The smallest puts a node just ahead of the
    // others. The largest uses up a reserved block of 1,000 or 1,024 times.
    let burst_size = [12, 130, 1_500][draw.index as usize / 4 % 3];
    let events = (4 + draw.index as u32 / 2).min(16);

    let count = draw.random.random_range(2..=3);
    let mut steps = steps(draw, count, events);
    let random = &mut draw.random;
    match case {
        CrashCase::Few => steps.extend(few_crashes(count, events, random)),
        CrashCase::FewAndOneAfterABurst => {
            steps.extend(crash_after_a_burst(count, burst_size, random));
            steps.extend(few_crashes(count, events, random));
        }
        CrashCase::ManyAtRandom => steps.extend(many_random_crashes(random)),
        CrashCase::ManyNearTheByteLimit => steps.extend(crashes_near_the_byte_limit(random)),
    }
    if random.random_bool(0.3) {
        steps.push(duplicate_all_messages());
    }
    (count, steps)
}

/// One to three crashes in a run of `count` nodes with this many events.
fn few_crashes<R>(count: usize, events: u32, random: &mut Random) -> Vec<Entry<R>> {
    #[derive(Clone, Copy)]
    enum Point {
        BetweenHandlers,
        BeforeSync,
        AfterSync,
    }
    let mut crashes = Vec::new();
    for _ in 0..random.random_range(1..=3) {
        let when = match random.pick(&[Point::BetweenHandlers, Point::BeforeSync, Point::AfterSync]) {
            Point::BetweenHandlers => When::At(random.random_range(50..BUSY_MS)),
            Point::BeforeSync => When::BeforeSync(random.random_range(1..=events / 2)),
            Point::AfterSync => When::AfterSync(random.random_range(1..=events / 2)),
        };
        let keep = random.weighted(&[(2, Keep::Nothing), (1, Keep::First(1)), (1, Keep::FirstThenTorn(0))]);
        let node = NodeId::new(random.random_range(0..count));
        let back_after_ms = Some(random.random_range(1..=20));
        crashes.push(at(0).keeping(keep).crash_when(node, when, back_after_ms));
    }
    crashes
}

/// One of `count` nodes has a burst of events, restarts, and has another event. The crash comes at a random time, not
/// next to a sync, to catch a node that seldom writes.
fn crash_after_a_burst<R>(count: usize, burst_size: u64, random: &mut Random) -> [Entry<R>; 3] {
    let node = NodeId::new(random.random_range(0..count));
    let burst_ms = random.random_range(1..BUSY_MS / 2);
    let crash_ms = burst_ms + random.random_range(1..=20);
    [ask_at(burst_ms).events(node, burst_size), at(crash_ms).crash_for(node, 1), ask_at(BUSY_MS + 25).events(node, 1)]
}

/// n1 is busy, and crashes 45 times: at random times, and in the middle of writes.
fn many_random_crashes<R>(random: &mut Random) -> Vec<Entry<R>> {
    let mut steps = Vec::new();
    for _ in 0..15 {
        let when = When::At(random.random_range(2..BUSY_MS));
        steps.push(short_crash(when, Keep::Nothing, random));
        for _ in 0..2 {
            let when = When::BeforeSync(random.random_range(1..=BUSY_MS as u32));
            let keep = random.weighted(&[(2, Keep::First(1)), (1, Keep::First(2)), (1, Keep::FirstThenTorn(0))]);
            steps.push(short_crash(when, keep, random));
        }
    }
    steps.push(event_every_millisecond());
    steps
}

/// n1 is busy, and crashes at each sync near the event at which a count needs a second byte.
fn crashes_near_the_byte_limit<R>(random: &mut Random) -> Vec<Entry<R>> {
    // A node that syncs once for each event passes 255 in this range, even with a few more syncs at boots.
    const SYNCS: Range<u32> = 240..270;
    let crashes = SYNCS.map(|sync| short_crash(When::BeforeSync(sync), Keep::First(1), random));
    crashes.chain([ask_at(1).events(n(1), SYNCS.start.into()), event_every_millisecond()]).collect()
}

/// n1 crashes, and is down for up to 3 ms.
fn short_crash<R>(when: When, keep: Keep, random: &mut Random) -> Entry<R> {
    at(0).keeping(keep).crash_when(n(1), when, Some(random.random_range(1..=3)))
}

/// n1 has so many events that it is likely to compact its disk.
fn event_every_millisecond<R>() -> Entry<R> {
    at(2).ask_repeatedly(n(1), Ask::Happen, BUSY_MS - 2, 1)
}

/// Asks `count` nodes to sort made-up stamps, all different. Most lists have two stamps, because a mistake with two is
/// easier to read. The last list has `last_size`. The times are those in `high`, or a little more.
pub(crate) fn sort_requests<R, S: PartialEq>(
    draw: &mut Draw,
    count: usize,
    last_size: usize,
    high: &[u64],
    stamp: fn(u64, &mut Random) -> S,
    sort: fn(Vec<S>) -> R,
) -> impl Iterator<Item = Entry<R>> {
    let question = |size| {
        let mut stamps: Vec<S> = Vec::new();
        while stamps.len() < size {
            let time = draw.random.pick(high) + draw.random.random_range(0..=2);
            let new = stamp(time, &mut draw.random);
            if !stamps.contains(&new) {
                stamps.push(new);
            }
        }
        (draw.random.random_range(0..count), Ask::Question(sort(stamps)))
    };
    let list_sizes = [2, 2, 2, 2, 2, 2, 2, 2, 0, 1, 3, last_size];
    questions(list_sizes.map(question))
}

/// Sets back the wall clock of the first node, or of a random node, by a minute. That is far longer than the run, so
/// the clock never catches up.
pub(crate) fn set_one_clock_back<R>(draw: &mut Draw, count: usize) -> Entry<R> {
    let node = NodeId::new(if draw.index.is_multiple_of(2) { 0 } else { draw.random.random_range(0..count) });
    at(draw.random.random_range(25..60)).jump_clock(node, -60_000)
}

/// The wall clocks of `count` nodes are wrong or jump, by up to years.
pub(crate) fn wrong_clocks<R>(draw: &mut Draw, count: usize) -> impl Iterator<Item = Entry<R>> + use<R> {
    let all: Vec<NodeId> = (0..count).map(NodeId::new).collect();
    variety::wrong_clocks(&all, &[BUSY_MS / 4, BUSY_MS / 2], &mut draw.random).into_iter().map(Entry::Fault)
}

/// The first node restarts each time that it has had one of these total numbers of events. Then it has one more event.
/// This begins at 30 ms, and `had` is the number of events that the node has had by then.
pub(crate) fn lives<R>(had: u64, totals: impl IntoIterator<Item = u64>) -> Vec<Entry<R>> {
    let mut steps = Vec::new();
    let mut before = had;
    let mut at_ms = 30;
    for total in totals {
        steps.extend([ask_at(at_ms).events(n(1), total - before), at(at_ms + 1).crash_for(n(1), 1)]);
        before = total;
        at_ms += 4;
    }
    steps.push(ask_at(at_ms).events(n(1), 1));
    steps
}

// The kinds of `round_lives` that scenarios ask for.
pub(crate) const AT_EACH_ROUND_COUNT: u64 = 0;
pub(crate) const AFTER_1024_EVENTS: u64 = 1;

/// [`lives`] that end just when a node is likely to do something rare with its disk. `kind` 0 restarts at each of the
/// [`ROUND_COUNTS`], 1 after 1,024 events, and 2 after 1,025 events and also between the writes of one sync.
pub(crate) fn round_lives<R>(had: u64, kind: u64) -> Vec<Entry<R>> {
    match kind % 3 {
        // A node may count its events over all its lives, for example as the length of a log.
        AT_EACH_ROUND_COUNT => lives(had, ROUND_COUNTS.into_iter().flat_map(|events| [events, events + 1])),
        // Or it counts from its last boot. Many round numbers divide 1,024.
        AFTER_1024_EVENTS => lives(had, [1_024]),
        // The crash waits for a sync of several writes from 29 ms on, just before the events of `lives` begin.
        _ => lives(had, [1_025])
            .into_iter()
            .chain([at(0).keeping(Keep::First(1)).crash_when(n(1), When::Halfway(29), Some(1))])
            .collect(),
    }
}

/// Short [`lives`] that each end just when a block of reserved counts is likely to be used up, or one event later.
pub(crate) fn block_lives<R>() -> Vec<Entry<R>> {
    let lengths = [10, 16, 32, 64, 100, 128, 256].into_iter().flat_map(|events| [events, events + 1]);
    let totals = lengths.scan(0, |total, events| {
        *total += events;
        Some(*total)
    });
    lives(0, totals)
}
