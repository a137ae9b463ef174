//! The type of a schedule (the requests and faults of one simulated run), and scripted scenarios for any replicated data
//! type. They cover situations that [random schedules](super::mixed) rarely reach. `C` is a change of the data.
//!
//! The functions of this file take nodes by their zero-based index.

use std::ops::RangeInclusive;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Act, Aimed, Run, Who};
use harness::simulation::at;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Random, Span, When};

use super::{AGREED_MS, Ask};
use crate::luck::Race;

/// A schedule.
pub type Schedule<C> = explore::Schedule<Run, Entry<C>>;

/// A request of a client, or a fault.
pub type Entry<C> = processes::Entry<Ask<C>>;

/// The time by which the workload and the faults are over.
pub const BUSY_MS: u64 = 600;

/// The time by which the workload and the faults are over in slow runs.
const SLOW_MS: u64 = 8_000;

// The indices of the first two nodes.
const FIRST: usize = 0;
const SECOND: usize = 1;

/// The kinds of faults that a run has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Faults {
    /// Messages are lost or late, but no node crashes.
    Network,
    /// Nodes crash, too.
    Crashes,
}

/// Draws a change.
pub type ChangeGenerator<C> = fn(&mut Random) -> C;

/// A schedule whose faults end when the workload ends.
pub fn nodes<C>(nodes: usize, entries: Vec<Entry<C>>) -> Schedule<C> {
    until(BUSY_MS, nodes, entries)
}

/// A schedule whose faults end at `heal_ms`. After that, all nodes are read twice: a mistake in a single node shows
/// immediately, long before the nodes would have agreed on it.
pub fn until<C>(heal_ms: u64, nodes: usize, entries: Vec<Entry<C>>) -> Schedule<C> {
    read_until(heal_ms, nodes, entries, 2)
}

/// A schedule whose faults end at `heal_ms`. After that, all nodes are read `times` times until they have had time to
/// agree.
pub fn read_until<C>(heal_ms: u64, nodes: usize, mut entries: Vec<Entry<C>>, times: u64) -> Schedule<C> {
    let every_ms = AGREED_MS / (times - 1).max(1);
    // The last read comes 1 ms after the deadline for agreement, and the run ends 1 ms after that.
    let at_ms = heal_ms + 1 + AGREED_MS - every_ms * (times - 1);
    let read = Act::Ask { ask: Ask::Read, times, every_ms };
    entries.push(Entry::Aimed(Aimed { at_ms, who: Who::Everybody, act: read }));
    Schedule { setup: Run::of(nodes, heal_ms, heal_ms + AGREED_MS + 2), entries }
}

/// An entry that asks a node to make a change.
pub fn change<C>(node: usize, change: C, at_ms: u64) -> Entry<C> {
    Entry::Ask { node: n(node), ask: Ask::Change(change), at_ms }
}

/// The node with this zero-based index.
pub fn n(index: usize) -> NodeId {
    NodeId::new(index)
}

/// Changes and a few reads, at different times for every node. Sometimes all nodes make the same change at once, and
/// perhaps again in the next milliseconds.
pub fn work<C>(draw: &mut Draw, node_count: usize, requests: usize, change: ChangeGenerator<C>) -> Vec<Entry<C>> {
    work_until(BUSY_MS, draw, node_count, requests, change)
}

fn work_until<C>(
    busy_ms: u64,
    draw: &mut Draw,
    node_count: usize,
    requests: usize,
    change: ChangeGenerator<C>,
) -> Vec<Entry<C>> {
    let step = |index| {
        let node = n(draw.random.random_range(0..node_count));
        let at_ms = 1 + index as u64 * (busy_ms - 100) / requests as u64;
        let is_read = draw.random.weighted(&[(2, true), (8, false)]);
        let ask = if is_read { Ask::Read } else { Ask::Change(change(&mut draw.random)) };
        if draw.random.random_bool(0.1) {
            let act = Act::Ask { ask, times: draw.random.random_range(1..=3), every_ms: 1 };
            return Entry::Aimed(Aimed { at_ms, who: Who::Everybody, act });
        }
        Entry::Ask { node, ask, at_ms }
    };
    (0..requests).map(step).collect()
}

/// The last changes come at the beginning of a partition. This catches a node that spreads its changes only for a
/// while, only when a client asks, or only when no client asks.
pub fn long_partition<C>(draw: &mut Draw, change: ChangeGenerator<C>) -> Schedule<C> {
    #[derive(Clone)]
    struct Case {
        partition_s: RangeInclusive<u64>,
        /// How often each node is read after the partition.
        reads: u64,
        has_burst: bool,
    }
    // With 51 reads there is one every 40 ms, which starves a timer that each request resets. A single read comes only
    // at the deadline, so no request prompts a node to send.
    let Case { partition_s, reads, has_burst } = draw.case(&[
        Case { partition_s: 1..=8, reads: 51, has_burst: false },
        Case { partition_s: 11..=15, reads: 1, has_burst: false },
        Case { partition_s: 5..=10, reads: 51, has_burst: true },
    ]);
    let node_count = draw.random.random_range(2..=5);
    let requests = if has_burst { 2 } else { draw.random.random_range(2..=8) };
    let mut entries = work(draw, node_count, requests, change);
    let side = (0..draw.random.random_range(1..node_count)).map(n).collect();
    // Just after a full second: a node that gossips only once a second has just done so.
    let heal_ms = 1 + 1_000 * draw.random.random_range(partition_s);
    let span = Span::new(draw.random.random_range(0..250), heal_ms);
    if has_burst {
        // However many changes there are to spread, the limit is two seconds.
        let ask = Ask::Change(change(&mut draw.random));
        let act = Act::Ask { ask, times: 120, every_ms: 1 };
        entries.push(Entry::Aimed(Aimed { at_ms: 300, who: Who::Node(n(FIRST)), act }));
    }
    entries.push(Entry::Fault(Fault::Partition { side, span }));
    read_until(heal_ms, node_count, entries, reads)
}

/// Five nodes each make a change at once. Finds nodes that converge in time only if their random choices are lucky.
pub fn race<C>(mut change: impl FnMut(NodeId) -> C) -> Schedule<C> {
    Race { nodes: 5, agreed_ms: AGREED_MS, read: Some(Ask::Read) }.schedule((), |node| Ask::Change(change(node)))
}

/// Faults of all kinds that last long enough to affect nodes that gossip only every second or two.
pub fn slow_trouble<C>(draw: &mut Draw, change: ChangeGenerator<C>) -> Schedule<C> {
    let node_count = draw.random.random_range(2..=3);
    let requests = 14;
    let mut entries = work_until(SLOW_MS, draw, node_count, requests, change);
    let faults = [
        at(SLOW_MS / 2).isolate_for(n(FIRST), SLOW_MS / 4),
        at(0).lose_messages_for(30, SLOW_MS),
        at(0).duplicate_messages_for(50, SLOW_MS),
        at(0).reorder_messages_for(SLOW_MS / 2, SLOW_MS),
    ];
    entries.extend(faults.map(Entry::Fault));
    until(SLOW_MS, node_count, entries)
}

/// A node makes one change, and then hundreds of times another change that does not undo the first. During most of
/// these it crashes in the middle of its writes. So it also crashes while it compacts its disk, however rarely it does
/// that. No other node has heard of the first change and could remind it.
pub fn one_crash_after_another<C>(draw: &mut Draw, first: C, then: C) -> Schedule<C> {
    /// The contracts allow 500 crashes of a node.
    const TIMES: u32 = 500;
    let act = Act::Ask { ask: Ask::Change(then), times: TIMES.into(), every_ms: 1 };
    let partition = at(0).isolate_for(n(FIRST), BUSY_MS);
    let mut entries = vec![
        change(FIRST, first, 10),
        Entry::Aimed(Aimed { at_ms: 15, who: Who::Node(n(FIRST)), act }),
        Entry::Fault(partition),
    ];
    // The first syncs are spared, so that the boot and the first change are safely on the disk.
    for nth in 5..=TIMES {
        if draw.random.random_bool(0.7) {
            let when = When::BeforeSync(nth);
            let keep = Keep::First(draw.random.random_range(1..=2));
            entries.push(at(0).keeping(keep).crash_when(n(FIRST), when, Some(1)));
        }
    }
    nodes(2, entries)
}

/// A node has sent many messages before it crashes, and has a new change as soon as it restarts. The first change
/// is its own, or another node's, or is left out. Without it, nothing makes a node sync what it wrote at boot.
/// Finds sequence or incarnation numbers that start over after a restart.
pub fn late_crash<C>(draw: &mut Draw, first: C, then: C) -> Schedule<C> {
    let first_writer = draw.case(&[Some(FIRST), Some(SECOND), None]);
    let at_ms = draw.random.random_range(4_000..=8_000);
    let node_count = draw.random.random_range(2..=3);
    let crash = at(at_ms).crash_for(n(FIRST), 1);
    let first = first_writer.map(|node| change(node, first, 10));
    until(
        at_ms + 50,
        node_count,
        first.into_iter().chain([Entry::Fault(crash), change(FIRST, then, at_ms + 10)]).collect(),
    )
}
