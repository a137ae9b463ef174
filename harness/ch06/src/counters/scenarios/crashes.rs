//! Scenarios in which the counter's nodes crash and restart. No change that was answered as done may be lost.
//!
//! Most scripted runs make no change after their last fault, because a later change would spread the whole state again
//! and hide a loss. Waits of about two seconds give even a node that gossips rarely the time to send.

use harness::exercise::Draw;
use harness::processes::{Who, variety};
use harness::simulation::{at, message, n};
use rand::RngExt;
use sim::{Fault, Pick, Random, Span, When};

use super::Schedule;
use super::amounts::{BEYOND_32_BITS, CHANGES, MAX_AMOUNT, any_change, any_sign};
use crate::counters::contract::MAX_CHANGES;
use crate::counters::world::By;
use crate::replicas::Ask;
use crate::replicas::builder::{BRIEF_DOWNTIME_MS, Repeat, ReplicaRun, TORN};
use crate::replicas::mixed::{self, Size};
use crate::replicas::schedules::Faults;

/// Random requests, network faults, wrong clocks and crashes. Finds the common mistakes, such as a missing sync.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    mixed::with_crashes(draw, &CHANGES)
}

/// As [`any_faults`], in the longest run.
///
/// Finds retries that give up or back off for too long.
pub fn any_faults_for_a_minute(draw: &mut Draw) -> Schedule {
    mixed::sized_with_crashes(&mut draw.random, &CHANGES, Size::longest())
}

/// As [`any_faults`], with longer runs and larger bursts of changes.
///
/// Finds mistakes that show only after many changes or long faults.
pub fn any_size(draw: &mut Draw) -> Schedule {
    mixed::sized_with_crashes(&mut draw.random, &CHANGES, Size::nth_larger(draw.index))
}

/// n1 spreads a change, restarts with its wall clock set back, and makes another change. Finds version numbers that are
/// derived from the wall clock.
pub fn clock_set_back(_: &mut Draw) -> Schedule {
    const RESTART_MS: u64 = 2_100;
    let mut schedule = ReplicaRun::with_nodes(2);
    schedule.fault(at(0).offset_clock(n(1), variety::FORWARD_MS));
    schedule.fault(at(RESTART_MS).jump_clock(n(1), -variety::FORWARD_MS));
    schedule.fault(at(RESTART_MS).crash_for(n(1), BRIEF_DOWNTIME_MS));
    schedule.at_ms(3).change(n(1), By(5));
    schedule.at_ms(RESTART_MS + 5).change(n(1), By(100));
    schedule.heal_at_ms(RESTART_MS + 10)
}

/// n1 makes some changes by 0, and has time to spread them. Then it restarts, and makes a real change before it hears
/// from n2. Finds nodes that give a change by 0 a version without saving it, so the real change has an old version.
pub fn zeros_before_a_restart(draw: &mut Draw) -> Schedule {
    const ZEROS_MS: u64 = 10;
    const RESTART_MS: u64 = 2_100;
    const HEAL_MS: u64 = RESTART_MS + 10;
    let mut cases = draw.cases();
    // A request's number decides whether it counts up or down by 0. The last two of three count up, and the last two of
    // seven count down.
    let zeros = cases.next(&[3, 7]);
    // One design spreads a change only when its peer asks, and another saves everything whenever a message arrives.
    let unheard_from_ms = cases.next(&[RESTART_MS - 20, 0]);

    let mut schedule = ReplicaRun::with_nodes(2);
    schedule.fault(at(unheard_from_ms).block_for(&[n(2)], &[n(1)], HEAL_MS - unheard_from_ms));
    schedule.fault(at(RESTART_MS).crash_for(n(1), BRIEF_DOWNTIME_MS));
    schedule.at_ms(3).change(n(1), By(5));
    schedule.at_ms(ZEROS_MS).repeat(n(1), Ask::Change(By(0)), Repeat::burst(zeros));
    schedule.at_ms(RESTART_MS + 5).change(n(1), By(-2));
    schedule.heal_at_ms(HEAL_MS)
}

/// Crashes tear n1's second and third sync, and n1 restarts once more before its last change. Finds recovery that copes
/// with only one torn record in its log.
pub fn torn_twice(_: &mut Draw) -> Schedule {
    const LAST_RESTART_MS: u64 = 4_000;
    let mut schedule = ReplicaRun::with_nodes(2);
    schedule.fault(at(0).keeping(TORN).crash_when(n(1), When::BeforeSync(2), Some(BRIEF_DOWNTIME_MS)));
    schedule.fault(at(0).keeping(TORN).crash_when(n(1), When::BeforeSync(3), Some(BRIEF_DOWNTIME_MS)));
    schedule.fault(at(LAST_RESTART_MS).crash_for(n(1), BRIEF_DOWNTIME_MS));
    schedule.at_ms(3).change(n(1), By(5));
    schedule.at_ms(20).change(n(1), By(-2));
    schedule.at_ms(2_000).change(n(1), By(30));
    schedule.at_ms(LAST_RESTART_MS + 5).change(n(1), By(100));
    schedule.heal_at_ms(LAST_RESTART_MS + 10)
}

/// A writer and a peer make a change each. The peer's replies to the writer's second change are delayed until one of the
/// two, or both, have restarted. From the restart on, the writer's messages to the peer are lost. Finds nodes that trust
/// an acknowledgement from before a restart.
pub fn late_replies(draw: &mut Draw) -> Schedule {
    LateReplies::nth(draw.index).schedule(&mut draw.random)
}

/// A case of [`late_replies`].
pub(super) struct LateReplies {
    nodes: usize,
    /// The time from the first changes to the writer's second change, and from that to the restart.
    step_ms: u64,
    restarting: Restarting,
}

#[derive(Clone, Copy)]
enum Restarting {
    Peer,
    Writer,
    Both,
}

impl LateReplies {
    /// The peer and the writer restart in turn, with each size of run. In every seventh run both restart. The scenario
    /// has the indices 0 to 6, so that is its last run, and the only one with the shortest steps.
    pub(super) fn nth(index: u64) -> Self {
        let index = index as usize;
        let restarting =
            if index % 7 == 6 { Restarting::Both } else { [Restarting::Peer, Restarting::Writer][index % 2] };
        match index / 2 % 4 {
            0 => LateReplies { nodes: 2, step_ms: 300, restarting },
            1 => LateReplies { nodes: 2, step_ms: 1_900, restarting },
            2 => LateReplies { nodes: 5, step_ms: 300, restarting },
            _ => LateReplies { nodes: 2, step_ms: 100, restarting },
        }
    }

    pub(super) fn schedule(self, random: &mut Random) -> Schedule {
        const RESTART_EVERY_MS: u64 = 3;
        let second_change_ms = self.step_ms;
        let restart_ms = 2 * self.step_ms;
        let delay_ms = 2 * self.step_ms;
        // The last delayed reply has arrived by then, with its latency of up to 10 ms.
        let heal_ms = restart_ms + delay_ms + 20;

        let mut schedule = ReplicaRun::with_nodes(self.nodes);
        let writer = random.pick(&schedule.nodes());
        let peer = schedule.node_after(writer, random.random_range(1..self.nodes));
        schedule.fault(at(second_change_ms).delay_link_for(peer, writer, delay_ms, restart_ms - second_change_ms));
        schedule.fault(at(restart_ms).block_for(&[writer], &[peer], heal_ms - restart_ms));

        let victims = match self.restarting {
            Restarting::Peer => vec![peer],
            Restarting::Writer => vec![writer],
            Restarting::Both => vec![peer, writer],
        };
        let restarts = random.pick(&[1, 2]);
        let last_restart_ms = restart_ms + (restarts - 1) * RESTART_EVERY_MS;
        for &node in &victims {
            let when = When::Every(RESTART_EVERY_MS, Span::new(restart_ms, last_restart_ms + 1));
            schedule.fault(at(0).crash_when(node, when, Some(BRIEF_DOWNTIME_MS)));
        }
        schedule.faults(variety::wrong_clocks(&victims, &[restart_ms], random));

        schedule.at_ms(3).change(writer, any_change(random));
        schedule.at_ms(4).change(peer, By(1_000));
        schedule.at_ms(second_change_ms).change(writer, By(-100));
        schedule.heal_at_ms(heal_ms)
    }
}

/// A sum of a node's own changes that looks as if the node had nothing to send.
#[derive(Clone, Copy, PartialEq)]
enum FinalSum {
    Zero,
    OppositeOfPeer,
    SameAsEarlier,
    SameAsPeer,
}

/// A node makes its last change in a partition, and restarts before the partition ends. Its peer may restart too. Finds
/// nodes that decide from the sums on their disk whether they have anything to send.
pub fn unheard_at_a_restart(draw: &mut Draw) -> Schedule {
    let case = draw.case(&[FinalSum::Zero, FinalSum::OppositeOfPeer, FinalSum::SameAsEarlier, FinalSum::SameAsPeer]);
    let random = &mut draw.random;
    let (writer, peer) = random.pick(&[(n(1), n(2)), (n(2), n(1))]);
    let sign = any_sign(random);
    let first = 5 * sign;
    let second = 20 * sign;
    let peer_sum = 100 * any_sign(random);
    let final_sum = match case {
        FinalSum::Zero => 0,
        FinalSum::OppositeOfPeer => -peer_sum,
        FinalSum::SameAsEarlier => first,
        FinalSum::SameAsPeer => peer_sum,
    };
    // One case waits long enough for even a node that gossips rarely to have spread the earlier changes.
    let last_change_ms = if case == FinalSum::Zero { 1_900 } else { 600 };
    let heal_ms = last_change_ms + random.pick(&[20, 300]);
    let restart_ms = heal_ms - 15;

    let mut schedule = ReplicaRun::with_nodes(2);
    schedule.at_ms(3).change(writer, By(first));
    schedule.at_ms(300).change(writer, By(second));
    schedule.at_ms(last_change_ms).change(writer, By(final_sum - first - second));
    schedule.at_ms(4).change(peer, By(peer_sum));
    schedule.fault(at(restart_ms).crash_for(writer, BRIEF_DOWNTIME_MS));
    if random.random_bool(0.3) {
        schedule.fault(at(restart_ms).crash_for(peer, BRIEF_DOWNTIME_MS));
    }
    schedule.fault(at(last_change_ms).isolate_for(writer, heal_ms - last_change_ms));
    schedule.heal_without_early_read_at_ms(heal_ms)
}

/// The settings of [`concurrent_changes`].
pub struct ConcurrentChanges {
    pub nodes: usize,
    pub restart_at_ms: u64,
}

/// All nodes count at the same instant, so their messages cross. Later one of them, the victim, restarts in a partition.
/// Finds nodes that acknowledge a peer's change without storing it, so that it is never sent again.
pub fn concurrent_changes(draw: &mut Draw, ConcurrentChanges { nodes, restart_at_ms }: ConcurrentChanges) -> Schedule {
    let mut schedule = ReplicaRun::with_nodes(nodes);
    let all = schedule.nodes();
    // The victim changes with each run, and the node that restarts early with every second run.
    let victim = draw.case(&all);
    let restarts_early = all[draw.index as usize / 2 % nodes];
    let random = &mut draw.random;

    // The early restart puts the nodes' timers out of phase.
    schedule.fault(at(20).crash_for(restarts_early, BRIEF_DOWNTIME_MS));
    schedule.fault(at(restart_at_ms).crash_for(victim, BRIEF_DOWNTIME_MS));
    let partition_ms = random.weighted(&[(2, 5), (1, 1_300)]);
    let heal_ms = restart_at_ms + partition_ms;
    schedule.fault(at(restart_at_ms).isolate_for(victim, partition_ms));

    // With these losses, the victim first learns of its neighbour's changes from a reply, or from a third node.
    let neighbour = schedule.node_after(victim, 1);
    let link_down = Span::new(0, random.pick(&[restart_at_ms / 2, restart_at_ms]));
    if restarts_early == victim {
        schedule.fault(at(0).lose(message(neighbour, victim, 1)));
    }
    if nodes > 2 {
        schedule.fault(Fault::OneWay { from: vec![neighbour], to: vec![victim], span: link_down });
    }

    // Each node makes two changes at once. The second may leave the sum unchanged in a float, or in 32 bits.
    for amount in [random.pick(&[5, MAX_AMOUNT]), random.pick(&[1, -1, BEYOND_32_BITS])] {
        for &node in &all {
            schedule.at_ms(25).change(node, By(amount * any_sign(random)));
        }
    }
    schedule.heal_at_ms(heal_ms)
}

/// A run in which the writers count in every millisecond while the network is unreliable. Then every node counts once
/// more, on a good network.
pub(super) struct Stream {
    nodes: usize,
    writers: Who,
    request: Ask<By>,
    changes_per_writer: u64,
    /// With crashes, every node crashes in an early and in a late compaction of its log, if it compacts. When the
    /// changes have had time to spread, the last node or all nodes restart.
    faults: Faults,
}

impl Stream {
    /// A stream at n1 that brings a run of two nodes to the most changes that the contract allows.
    pub(super) fn longest(request: Ask<By>, faults: Faults) -> Self {
        let nodes = 2;
        Stream { nodes, writers: Who::Node(n(1)), request, changes_per_writer: MAX_CHANGES - nodes as u64, faults }
    }

    pub(super) fn schedule(self, random: &mut Random) -> Schedule {
        const START_MS: u64 = 3;
        let length_ms = self.changes_per_writer;
        let restart_ms = length_ms + 700;
        let mut schedule = ReplicaRun::with_nodes(self.nodes);
        let all = schedule.nodes();
        let last_node = n(self.nodes);

        let span = Span::new(0, START_MS + length_ms);
        schedule.fault(Fault::Duplicating { percent: 50, span });
        schedule.fault(Fault::Jittery { up_to_ms: random.pick(&[10, 100]), span });
        schedule.fault(Fault::Flapping { a: n(1), b: last_node, period_ms: random.pick(&[30, 110]), span });
        schedule.faults(variety::wrong_clocks(&all, &[length_ms / 2, restart_ms], random));
        if self.faults == Faults::Crashes {
            for &node in &all {
                for percent_of_stream in [10, 55] {
                    schedule.at_ms(length_ms * percent_of_stream / 100).restart_during_next_compaction(node);
                }
            }
            let victims = if random.random_bool(0.5) { all.clone() } else { vec![last_node] };
            for node in victims {
                schedule.fault(at(restart_ms).crash_for(node, BRIEF_DOWNTIME_MS));
            }
        }

        schedule.at_ms(START_MS).repeat_at(self.writers, self.request, Repeat::burst(self.changes_per_writer));
        for node in all {
            schedule.at_ms(START_MS + length_ms).change(node, By(7));
        }
        schedule.heal_at_ms(match self.faults {
            Faults::Crashes => restart_ms + 5,
            // This is just longer than the greatest jitter.
            Faults::Network => length_ms + 110,
        })
    }
}

/// A short [`Stream`] at each of five nodes, with crashes. Finds nodes that skip a sync when updates come quickly.
pub fn five_streams(draw: &mut Draw) -> Schedule {
    let request = Ask::Change(By(draw.random.pick(&[0, 1, -1])));
    let stream = Stream { nodes: 5, writers: Who::Everybody, request, changes_per_writer: 12, faults: Faults::Crashes };
    stream.schedule(&mut draw.random)
}
