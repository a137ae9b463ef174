//! Scenarios in which the messages between the counter's nodes are lost, duplicated, delayed or reordered.

use std::cmp::Reverse;

use harness::exercise::Draw;
use harness::processes::{Run, variety};
use harness::simulation::{at, message, n};
use sim::wait::Wait;
use sim::{Fault, Pick, Random, Span};

use super::Schedule;
use super::amounts::{CHANGES, MAX_AMOUNT, any_change};
use crate::counters::world::By;
use crate::replicas::builder::{BRIEF_DOWNTIME_MS, ReplicaRun};
use crate::replicas::mixed::{self, Size};
use crate::replicas::schedules::{self, Faults};

/// Two nodes are partitioned for the whole run. Each makes five changes, and is read after each of them. Finds nodes
/// that wait for a peer before they answer, or that miscount their own changes.
pub fn cut_off(draw: &mut Draw) -> Schedule {
    const NODES: usize = 2;
    const CHANGE_EVERY_MS: usize = 10;
    const HEAL_MS: u64 = 100;
    let mut schedule = ReplicaRun::with_nodes(NODES);
    schedule.fault(at(0).isolate_for(n(1), HEAL_MS));
    for (node, first_ms) in [(n(1), 10), (n(2), 15)] {
        let changes = [By(5), By(-7), any_change(&mut draw.random), By(0), any_change(&mut draw.random)];
        for (at_ms, change) in (first_ms..).step_by(CHANGE_EVERY_MS).zip(changes) {
            schedule.at_ms(at_ms).change(node, change);
            schedule.at_ms(at_ms + 1).read(node);
        }
    }
    Schedule { setup: Run::of(NODES, HEAL_MS, HEAL_MS + 1), entries: schedule.into_entries() }
}

/// Random requests, network faults and wrong clocks. Finds the common mistakes, such as sending a change only once.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    mixed::without_crashes(draw, &CHANGES)
}

/// As [`any_faults`], with longer runs and larger bursts of changes.
///
/// Finds mistakes that show only after many changes or long faults.
pub fn any_size(draw: &mut Draw) -> Schedule {
    mixed::sized_without_crashes(&mut draw.random, &CHANGES, Size::nth_larger(draw.index))
}

/// Each node counts by a power of ten of its own, so a value shows whose change is missing. Finds nodes that converge
/// in time only with luck.
pub fn race() -> Schedule {
    schedules::race(|node| By(10_i64.pow(node.index() as u32)))
}

/// n1 makes a change, and all messages are lost until just after one of the two nodes has begun its longest wait. Then
/// every message takes as long as it may. Finds a period or a backoff that leaves no time for the messages to arrive.
pub fn loss_until_a_timer(draw: &mut Draw, waits_in: &dyn Fn(&Schedule) -> Vec<Wait>) -> Schedule {
    const CHANGE_MS: u64 = 3;
    /// A backoff that doubles has reached its cap by then.
    const MAX_LOSS_MS: u64 = 10_000;
    const SLOWEST_LATENCY_US: (u64, u64) = (10_000, 10_000);
    // In one design the node with the change sends it, and in another its peer asks for it.
    let watched = draw.case(&[n(1), n(2)]);
    let loss_until = |heal_ms: u64| {
        let mut schedule = ReplicaRun::with_nodes(2);
        schedule.fault(at(CHANGE_MS).lose_messages_for(100, heal_ms - CHANGE_MS));
        schedule.at_ms(CHANGE_MS).change(n(1), By(5));
        let mut schedule = schedule.heal_without_early_read_at_ms(heal_ms);
        schedule.setup.latency_us = SLOWEST_LATENCY_US;
        schedule
    };
    let mut waits = waits_in(&loss_until(MAX_LOSS_MS));
    waits.retain(|wait| wait.node == watched && (CHANGE_MS..MAX_LOSS_MS).contains(&wait.from_ms));
    let longest = waits.iter().min_by_key(|wait| (Reverse(wait.for_ms), wait.from_ms));
    loss_until(longest.map_or(MAX_LOSS_MS, |wait| wait.from_ms + 1))
}

/// A node makes three changes, and the messages about the last one overtake those about the second. Finds nodes that
/// let an old message overwrite a newer state, or that order messages by the wall clock.
pub fn overtaken(draw: &mut Draw, faults: Faults) -> Schedule {
    let case = draw.case(&[
        Overtaking { last_undoes_second: true, ..USUAL },
        Overtaking { nodes: 3, ..USUAL },
        // This case leaves time for nodes that gossip rarely.
        Overtaking { last_undoes_second: true, step_ms: 1_900, ..USUAL },
        USUAL,
    ]);
    case.schedule(faults, &mut draw.random)
}

/// As [`overtaken`], after a minute without changes, in which the very first message arrives again. Finds nodes that
/// take a very old message for a new one, or that gossip less and less while they are idle.
pub fn overtaken_after_a_minute(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the index 6, so that run has two nodes.
    let has_third_node = draw.index % 4 == 1;
    let nodes = if has_third_node { 3 } else { 2 };
    // The faults end 320 ms after the second change, which is exactly the contract's limit of 66,000 ms.
    Overtaking { nodes, step_ms: 100, idle_until_ms: Some(65_680), ..USUAL }.schedule(Faults::Network, &mut draw.random)
}

/// A run in which the last of three changes overtakes the second.
#[derive(Clone, Copy)]
struct Overtaking {
    nodes: usize,
    /// The time between two changes.
    step_ms: u64,
    last_undoes_second: bool,
    /// The time of the second change, if a long idle period comes before it.
    idle_until_ms: Option<u64>,
}

const USUAL: Overtaking = Overtaking { nodes: 2, step_ms: 300, last_undoes_second: false, idle_until_ms: None };

impl Overtaking {
    fn schedule(self, faults: Faults, random: &mut Random) -> Schedule {
        let second_ms = self.idle_until_ms.unwrap_or(self.step_ms);
        let last_ms = second_ms + self.step_ms;
        let delay_ms = 2 * self.step_ms;
        // The last delayed message has arrived by then, with its latency of up to 10 ms.
        let heal_ms = last_ms + delay_ms + 20;

        let mut schedule = ReplicaRun::with_nodes(self.nodes);
        let nodes = schedule.nodes();
        let writer = random.pick(&nodes);
        let peer = schedule.node_after(writer, 1);
        let second_amount = random.pick(&[5, -5, MAX_AMOUNT, -MAX_AMOUNT]);
        let last = if self.last_undoes_second { By(-second_amount) } else { any_change(random) };
        let first = any_change(random);

        let span = Span::new(second_ms, last_ms);
        schedule.fault(Fault::SlowLink { from: writer, to: peer, by_ms: delay_ms, span });
        if self.idle_until_ms.is_some() {
            schedule.fault(at(0).duplicate(message(writer, peer, 1), 60_000));
        }
        schedule.faults(variety::wrong_clocks(&nodes, &[last_ms - 2], random));
        if faults == Faults::Crashes {
            // A node restarts just before the last change, before the delayed messages arrive, and before the end.
            for event_ms in [last_ms, second_ms + delay_ms, heal_ms] {
                schedule.fault(at(event_ms - 2).crash_for(random.pick(&nodes), BRIEF_DOWNTIME_MS));
            }
        }
        schedule.at_ms(3).change(writer, first);
        schedule.at_ms(second_ms).change(writer, By(second_amount));
        schedule.at_ms(last_ms).change(writer, last);
        schedule.heal_at_ms(heal_ms)
    }
}
