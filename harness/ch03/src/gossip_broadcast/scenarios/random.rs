//! Random scenarios, whose sizes, times and faults are drawn independently of each other. They find mistakes that need
//! a combination of faults. Lists of numbers are spreads from small to large. `weighted` draws from pairs of a weight
//! and a value. A [`Load`] is the values of a run, and its *busy* node is handed most of them.
//!
//! `Ask::Next` and `Ask::Plus` hand in a new value. Every node must have every value `REPAIR_MS` after the last fault,
//! which a final read checks.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use std::collections::BTreeSet;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{any_network, wrong_clocks};
use harness::processes::{Entry, Run, Who};
use harness::simulation::{at, message};
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Random, Span, Swarm, When};

use super::super::contract::{Aim, LATE_MS, MAX_NODES, MAX_RUN_MS, REPAIR_MS};
use super::super::world::Ask;
use super::load::Load;
use super::parts::{BUSY_MS, QUIET_MS, RESTART_MS, Schedule, max_values};

/// The network fails in any way, and nobody crashes. Finds repairs that give up, or are too slow for many values.
pub fn bad_network(draw: &mut Draw) -> Schedule {
    FaultMix::NETWORK.draw(draw)
}

/// Nodes hear of values repeatedly, also much later, and after they have forgotten them in a crash. Finds values that
/// are delivered twice.
pub fn repetition(draw: &mut Draw) -> Schedule {
    let restarts = draw.random.random_bool(0.5);
    let has_permanent_crash = draw.random.random_bool(0.1);
    FaultMix { restarts, has_permanent_crash, late_ms: MAX_RUN_MS, ..FaultMix::NETWORK }.draw(draw)
}

/// Like [`bad_network`], with few values and short faults. Finds lost values that are never sent again.
pub fn short_troubles(draw: &mut Draw) -> Schedule {
    FaultMix { is_small: true, ..FaultMix::NETWORK }.draw(draw)
}

/// Like [`short_troubles`], and nodes crash and restart. Finds values that are not synced, or not read back at boot.
pub fn short_crashes(draw: &mut Draw) -> Schedule {
    FaultMix { is_small: true, restarts: true, ..FaultMix::NETWORK }.draw(draw)
}

/// Nodes hear of a few values repeatedly, also much later. Nobody crashes. Finds nodes that take a late duplicate for a
/// new value.
pub fn late_copies(draw: &mut Draw) -> Schedule {
    FaultMix { is_small: true, late_ms: MAX_RUN_MS, ..FaultMix::NETWORK }.draw(draw)
}

/// One node goes down permanently, among faults of the network. Finds repairs that need that node.
pub fn one_stays_down(draw: &mut Draw) -> Schedule {
    FaultMix { has_permanent_crash: true, ..FaultMix::NETWORK }.draw(draw)
}

/// Nodes crash, along with any other fault. Finds recoveries that work only on a reliable network.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    FaultMix { restarts: true, has_permanent_crash: draw.random.random_bool(0.2), ..FaultMix::NETWORK }.draw(draw)
}

/// All nodes are idle for long after any faults. Finds nodes that keep sending, for example to ask for a value that is
/// lost forever.
pub fn idle_after_any_faults(draw: &mut Draw) -> Schedule {
    let restarts = draw.random.random_bool(0.5);
    let has_permanent_crash = draw.random.random_bool(0.5);
    let quiet_period_ms = draw.random.weighted(&[(2, QUIET_MS), (1, QUIET_MS + 8_000)]);
    FaultMix { restarts, has_permanent_crash, quiet_period_ms, ..FaultMix::NETWORK }.draw(draw)
}

/// The settings of a random scenario. Network faults, pauses and wrong clocks are always possible.
#[derive(Clone, Copy)]
struct FaultMix {
    /// Whether nodes crash and restart.
    restarts: bool,
    /// Whether one node goes down permanently.
    has_permanent_crash: bool,
    /// How long the run goes on after the last value and the last fault.
    quiet_period_ms: u64,
    /// How late a delayed or duplicated message may be.
    late_ms: u64,
    /// Whether the run stays away from the limits: it has few values, and its faults are short.
    is_small: bool,
}

impl FaultMix {
    /// A run in which no node crashes.
    const NETWORK: FaultMix = FaultMix {
        restarts: false,
        has_permanent_crash: false,
        quiet_period_ms: REPAIR_MS,
        late_ms: LATE_MS,
        is_small: false,
    };

    /// A run whose sizes, times and faults are drawn independently of each other, often at their limits.
    fn draw(self, draw: &mut Draw) -> Schedule {
        // Large clusters are expensive, so one run in eight has one. Which run matters only to replay tokens.
        let is_large_cluster = draw.case(&[false, false, false, true, false, false, false, false]);
        let large_size = draw.random.random_range(5..MAX_NODES);
        let nodes = if is_large_cluster {
            draw.random.pick(&[large_size, MAX_NODES])
        } else {
            draw.random.weighted(&[(2, 2), (2, 3), (1, 4), (1, 6)])
        };
        let count = if self.is_small { 8 } else { draw.case(&[8, max_values(nodes), 4, max_values(nodes), 40]) };
        let random = &mut draw.random;
        // New values after the last fault must not postpone the repair of older ones.
        let every_ms = 200;
        // It takes 26 values to outlast `REPAIR_MS`, and only the counts from 40 on have that many to spare.
        let trailing_values = if count >= 40 && random.random_bool(0.4) { REPAIR_MS / every_ms + 1 } else { 0 };
        let max_ms =
            if self.is_small { 7_000 } else { MAX_RUN_MS - self.quiet_period_ms - trailing_values * every_ms - 1 };
        let faults_end_ms = random.weighted(&[(2, BUSY_MS), (1, 7_000), (1, max_ms)]).min(max_ms);
        let until_ms = random.pick(&[BUSY_MS, faults_end_ms]);
        let load = Load::draw(random, nodes, count - trailing_values, until_ms);

        let all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
        let any_node = random.pick(&all);
        let faults = self.all_faults(random, &all, any_node, &load, faults_end_ms);
        let reads = reads(&load, &faults, faults_end_ms);
        let mut entries: Vec<_> = load.entries.into_iter().chain(reads).collect();
        if trailing_values > 0 {
            entries.push(at(faults_end_ms + every_ms).ask_repeatedly(
                random.pick(&all),
                load.next,
                trailing_values,
                every_ms,
            ));
        }
        let end_ms = faults_end_ms + trailing_values * every_ms + self.quiet_period_ms + 1;
        let final_reads_ms = BTreeSet::from([faults_end_ms + REPAIR_MS + 1, end_ms]);
        entries.extend(final_reads_ms.into_iter().map(|at_ms| at(at_ms).ask(Who::Everybody, Ask::Read)));
        entries.extend(faults.into_iter().map(Entry::Fault));
        let run = Run::with(nodes, faults_end_ms, end_ms, random.pick(&[Aim::Fast, Aim::Frugal]));
        let setup = any_network(run, random);
        let readers = if nodes <= 4 { Who::Everybody } else { Who::Node(any_node) };
        if random.random_bool(0.4) {
            // Reads keep coming for nearly all of `REPAIR_MS`, and must not hold up the repair.
            entries.push(at(faults_end_ms + 10).ask_repeatedly(readers, Ask::Read, 20, 240));
        }
        Schedule { setup, entries }
    }

    /// Network faults, crashes and wrong clocks. `any_node` is one of the candidates for the permanent crash.
    fn all_faults(
        self,
        random: &mut Random,
        all: &[NodeId],
        any_node: NodeId,
        load: &Load,
        faults_end_ms: u64,
    ) -> Vec<Fault> {
        let dead = self.has_permanent_crash.then(|| random.pick(&[all[0], all[all.len() - 1], load.busy, any_node]));
        let mut faults = self.network_faults(random, all, load, faults_end_ms);
        if self.restarts {
            let crashing: Vec<NodeId> = all.iter().copied().filter(|node| Some(*node) != dead).collect();
            faults.extend(random_restarts(random, &crashing, load, faults_end_ms));
        }
        let crash_ms = load.moment_ms(random, faults_end_ms);
        let crash_ms = random.weighted(&[(1, 1), (2, crash_ms), (1, faults_end_ms - 1)]);
        faults.extend(dead.map(|node| at(crash_ms).crash(node)));
        if random.random_bool(0.5) {
            faults.extend(wrong_clocks(all, &[load.moment_ms(random, faults_end_ms), faults_end_ms - 1], random));
        }
        faults
    }

    /// Small faults anywhere, duplicates of the first messages from and to the busy node, and one long fault.
    fn network_faults(self, random: &mut Random, all: &[NodeId], load: &Load, faults_end_ms: u64) -> Vec<Fault> {
        let kinds = [&Kind::NETWORK[..], &[Kind::Pause]].concat();
        let mut faults = Swarm::of(all.len(), &kinds, faults_end_ms).draw(random);
        let others: Vec<NodeId> = all.iter().copied().filter(|node| *node != load.busy).collect();
        // Only the scenarios about repeated values allow such late messages, and they always need duplicates.
        let duplicates = if self.late_ms > LATE_MS { 8 } else { random.pick(&[0, 8]) };
        for nth in 1..=duplicates {
            let to = random.pick(&others);
            let after_ms = random.random_range(1..=self.late_ms.min(faults_end_ms));
            faults.extend(
                [(load.busy, to), (to, load.busy)].map(|(from, to)| at(0).duplicate(message(from, to, nth), after_ms)),
            );
        }
        for fault in &mut faults {
            if let Fault::Delay { by_ms: late_ms, .. } | Fault::Duplicate { after_ms: late_ms, .. } = fault {
                *late_ms = self.late_ms.min(*late_ms);
            }
        }
        let from_ms = load.moment_ms(random, faults_end_ms);
        let span = Span::new(random.pick(&[0, from_ms]), faults_end_ms);
        faults.push(long_network_fault(random, all, load.busy, span));
        faults
    }
}

/// A network fault that lasts for the whole span. `busy` is the node that is handed most values.
fn long_network_fault(random: &mut Random, all: &[NodeId], busy: NodeId, span: Span) -> Fault {
    #[derive(Clone, Copy)]
    enum LongFault {
        IsolateBusy,
        IsolateOther,
        SplitInHalves,
        BlockFromBusy,
        BlockToBusy,
        Loss,
        Reordering,
    }
    use LongFault::*;
    let others: Vec<NodeId> = all.iter().copied().filter(|node| *node != busy).collect();
    let weights = [
        (2, IsolateBusy),
        (1, IsolateOther),
        (1, SplitInHalves),
        (1, BlockFromBusy),
        (1, BlockToBusy),
        (2, Loss),
        (1, Reordering),
    ];
    let start = at(span.from_ms);
    let for_ms = span.until_ms - span.from_ms;
    match random.weighted(&weights) {
        IsolateBusy => start.isolate_for(busy, for_ms),
        IsolateOther => start.isolate_for(random.pick(&others), for_ms),
        SplitInHalves => start.partition_for(&all[..all.len() / 2], for_ms),
        BlockFromBusy => start.block_for(&[busy], &others, for_ms),
        BlockToBusy => start.block_for(&others, &[busy], for_ms),
        Loss => start.lose_messages_for(random.pick(&[30, 70, 100]), for_ms),
        Reordering => start.reorder_messages_for(LATE_MS, for_ms),
    }
}

/// Crashes of the `crashing` nodes: in the middle of handlers, of one node repeatedly or for long, and of all at once.
fn random_restarts(random: &mut Random, crashing: &[NodeId], load: &Load, faults_end_ms: u64) -> Vec<Fault> {
    let swarm = Swarm { nodes: crashing.to_vec(), most: 3, ..Swarm::of(0, &[Kind::Crash], BUSY_MS) };
    let mut faults = swarm.draw(random);
    let busy = if crashing.contains(&load.busy) { load.busy } else { crashing[0] };
    for intact_writes in 0..random.pick(&[0, 4]) {
        let keep = random.pick(&[Keep::First(intact_writes + 1), Keep::FirstThenTorn(intact_writes)]);
        faults.push(at(0).keeping(keep).crash_when(
            busy,
            When::Halfway(load.moment_ms(random, faults_end_ms)),
            Some(RESTART_MS),
        ));
    }
    for _ in 0..random.random_range(1..=3) {
        let any = random.pick(crashing);
        let soon_ms = load.moment_ms(random, faults_end_ms);
        let node = random.pick(&[busy, any]);
        let at_ms = random.weighted(&[(2, soon_ms), (1, faults_end_ms - 1)]);
        let down_ms = random.pick(&[1, 100, faults_end_ms]).min(faults_end_ms - at_ms);
        let nodes = if random.random_bool(0.3) { crashing } else { &[node] };
        faults.extend(nodes.iter().map(|node| at(at_ms).crash_for(*node, down_ms)));
    }
    if crashing.len() <= 4 && random.random_bool(0.2) {
        // With the crashes above, this stays within the contract's limit.
        const LOOP_CRASHES: u64 = 89;
        let every_ms = random.pick(&[20, faults_end_ms / (LOOP_CRASHES + 1)]);
        let span = Span::new(faults_end_ms - LOOP_CRASHES * every_ms, faults_end_ms);
        faults.push(at(0).crash_when(random.pick(crashing), When::Every(every_ms, span), Some(RESTART_MS)));
    }
    faults
}

/// Asks all nodes what they have, right after values and right after restarts. Nobody is asked in a run with a pause,
/// because a paused node can't answer at once.
fn reads(load: &Load, faults: &[Fault], faults_end_ms: u64) -> Vec<Entry<Ask>> {
    let mut times_ms: BTreeSet<u64> = load.moments_ms.iter().copied().take(2).collect();
    for fault in faults {
        match fault {
            Fault::Pause { .. } => return Vec::new(),
            Fault::Crash { when: When::At(at_ms), back_after_ms: Some(after_ms), .. } => {
                times_ms.insert(faults_end_ms.min(at_ms + after_ms) + 1);
            }
            _ => {}
        }
    }
    times_ms.into_iter().map(|at_ms| at(at_ms).ask(Who::Everybody, Ask::Read)).collect()
}
