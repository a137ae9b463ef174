//! The methods that add faults to a schedule of the travel agency. The first ones add a given fault, and the others
//! draw random faults of one kind.
//!
//! `random.weighted` takes pairs of a weight and a value. Lists of times and counts are spreads from small to large.
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use std::ops::RangeInclusive;

use harness::NodeId;
use harness::processes::Entry;
use harness::simulation::{at, message, n};
use rand::RngExt;
use sim::When::{self, AfterSync, At, BeforeOutput, BeforeSend, BeforeSync, Halfway, Unsynced};
use sim::disk::Keep::{self, Everything, First, FirstThenTorn, Nothing};
use sim::{Fault, Pick, Span};

use super::builder::{AgencyBuilder, START_MS};
use crate::saga::calls::{Action, Outage};
use crate::saga::contract::{ANSWER_MS, CRASHES, END_MS, FAULTS_END_MS};
use crate::saga::world::journal::{IN_STOCK, SOLD_OUT};
use crate::saga::world::route::{Route, leg};
use crate::saga::world::{Ask, coordinator};

/// The ways in which a node can be unreachable.
#[derive(Clone, Copy)]
enum Unreachable {
    Down,
    Partitioned,
    IncomingLost,
    OutgoingLost,
}

impl AgencyBuilder {
    /// A node crashes, and restarts after `down_ms`, if the contract allows it one more crash.
    pub fn restart_if_allowed(&mut self, node: NodeId, when: When, down_ms: u64, keep: Keep) {
        if self.faults().filter(|fault| fault.victim() == Some(node)).count() < CRASHES {
            self.fault(at(0).keeping(keep).crash_when(node, when, Some(down_ms)));
        }
    }

    /// A node crashes, and is back a millisecond later.
    pub fn quick_restart_if_allowed(&mut self, node: NodeId, when: When, keep: Keep) {
        self.restart_if_allowed(node, when, 1, keep);
    }

    /// A node is down or partitioned, or can't send, or can't receive.
    pub fn make_unreachable(&mut self, node: NodeId, span: Span) {
        use Unreachable::{Down, IncomingLost, OutgoingLost, Partitioned};
        let others = (0..self.run.nodes).map(NodeId::new).filter(|other| *other != node).collect();
        match self.random.weighted(&[(1, Down), (1, Partitioned), (1, IncomingLost), (2, OutgoingLost)]) {
            Down => self.restart_if_allowed(node, At(span.from_ms), span.until_ms - span.from_ms, Nothing),
            Partitioned => self.fault(Fault::Partition { side: vec![node], span }),
            IncomingLost => self.fault(Fault::OneWay { from: others, to: vec![node], span }),
            OutgoingLost => self.fault(Fault::OneWay { from: vec![node], to: others, span }),
        }
    }

    /// All messages to a node are lost. It can still send.
    pub fn drop_messages_to(&mut self, node: NodeId, span: Span) {
        let from = (0..self.run.nodes).map(NodeId::new).filter(|other| *other != node).collect();
        self.fault(Fault::OneWay { from, to: vec![node], span });
        self.extend_faults_until(span.until_ms);
    }

    /// One kind of call fails at a service.
    pub fn fail_calls(&mut self, guard: NodeId, action: Action, Span { from_ms, until_ms }: Span) {
        let outage = Outage { guard, action, from_ms, until_ms };
        self.run.extra.push(outage);
        self.entries.push(Entry::Ask { node: guard, ask: Ask::Outage(outage), at_ms: from_ms });
    }

    /// A guard does not carry out this call from the start until this time: it is unreachable, or its service fails.
    pub fn block_calls(&mut self, guard: NodeId, call: Action, until_ms: u64) {
        let span = Span::new(1, until_ms);
        // An unreachable guard would book nothing either, and then there would be nothing to cancel.
        let is_unreachable = call == Action::Book && self.random.random_bool(0.6);
        if is_unreachable {
            self.make_unreachable(guard, span);
        } else {
            self.fail_calls(guard, call, span);
        }
        self.extend_faults_until(until_ms);
    }

    /// Requests the first trips of a run, which are to be stuck at the last guard: before the pivot, at it, after it,
    /// or while they are cancelled. Returns the call that they will wait for, to be passed to
    /// [`Self::keep_trips_stuck`].
    pub fn request_stuck_trips(&mut self, count: usize) -> Action {
        let first = n(2);
        let last = n(self.run.nodes);
        // A single guard must go on booking for the other trips, so only its cancellations can be blocked.
        let call = if last == first {
            Action::Cancel
        } else {
            self.random.weighted(&[(2, Action::Book), (1, Action::Cancel)])
        };
        let legs_ending_with = |item| vec![leg(first, IN_STOCK), leg(last, IN_STOCK), leg(first, item)];
        let route = match call {
            Action::Cancel => Route { legs: legs_ending_with(SOLD_OUT), pivot: 2 },
            Action::Book => {
                // Later trips avoid the guard that does not book.
                self.usable_guards = last.index() - 1;
                self.focus_guard = self.focus_guard.min(NodeId::new(self.usable_guards));
                Route { legs: legs_ending_with(IN_STOCK), pivot: self.random.pick(&[0, 1, 2]) }
            }
        };
        (0..count).for_each(|_| self.request_trip(START_MS, &route));
        call
    }

    /// The last guard does not carry out this call, from the start until after all other faults and requests so far.
    pub fn keep_trips_stuck(&mut self, call: Action) {
        let extra_ms = self.random.weighted(&[(2, 200), (1, ANSWER_MS), (1, END_MS), (1, FAULTS_END_MS)]);
        let jitter_ms = self.random.random_range(0..500);
        self.block_calls(n(self.run.nodes), call, (self.last_activity_ms() + extra_ms + jitter_ms).min(FAULTS_END_MS));
    }

    /// A node is out of reach for a while.
    pub fn unreachable_node(&mut self) {
        const COORDINATOR_PROBABILITY: f64 = 0.2;
        let span = self.random_span();
        let node = self.random_node(COORDINATOR_PROBABILITY);
        self.make_unreachable(node, span);
    }

    /// A service fails to book, or to cancel, or both.
    pub fn outage(&mut self) {
        const COORDINATOR_PROBABILITY: f64 = 0.0;
        let span = self.random_span();
        let guard = self.random_node(COORDINATOR_PROBABILITY);
        let actions = self.random.pick(&[&[Action::Book][..], &[Action::Cancel], &[Action::Book, Action::Cancel]]);
        actions.iter().for_each(|action| self.fail_calls(guard, *action, span));
    }

    /// For a while, messages to or from a node are slow. Later messages overtake them.
    pub fn delay_links_of_a_node(&mut self) {
        const COORDINATOR_PROBABILITY: f64 = 0.3;
        let span = self.random_span();
        let node = self.random_node(COORDINATOR_PROBABILITY);
        let hits_requests = self.random.random_bool(0.7);
        // Requests leave the coordinator, and replies leave a guard.
        let is_outgoing = hits_requests == (node == coordinator());
        let any_ms = self.random.random_range(0..=self.max_delay_ms);
        let by_ms = self.random.weighted(&[(1, any_ms), (2, self.max_delay_ms)]);
        if self.random.random_bool(0.5) {
            self.request_random_trip(span.from_ms);
        }
        for other in (0..self.run.nodes).map(NodeId::new).filter(|other| *other != node) {
            let (from, to) = if is_outgoing { (node, other) } else { (other, node) };
            self.fault(Fault::SlowLink { from, to, by_ms, span });
        }
    }

    /// The coordinator's messages are a little slow while a long trip runs, so that many short waits add up.
    pub fn slow_coordinator(&mut self) {
        let from_ms = self.busy_time_ms();
        let route = self.longest_route(IN_STOCK);
        let span = Span::new(from_ms, (from_ms + ANSWER_MS).min(FAULTS_END_MS));
        // No single delay takes half of the time for an answer, but those of the four legs together exceed all of it.
        let by_ms = self.random.random_range(300..ANSWER_MS / 2).min(self.max_delay_ms);
        for to in (1..self.run.nodes).map(NodeId::new) {
            self.fault(Fault::SlowLink { from: coordinator(), to, by_ms, span });
        }
        self.request_trip(from_ms, &route);
        self.extend_faults_until(span.until_ms);
    }

    /// Messages are lost, duplicated and reordered on all links. Delays add up, so this lowers `max_delay_ms`, and must
    /// be called before other delays are added.
    pub fn bad_links(&mut self) {
        /// How long after its original a duplicate can come, in milliseconds.
        const DUPLICATE_MS: u64 = 20;
        let percent = self.random.random_range(10..=70);
        let span = self.random_span();
        let up_to_ms = self.random.pick(&[30, 300, self.max_delay_ms - DUPLICATE_MS]);
        self.max_delay_ms -= up_to_ms + DUPLICATE_MS;
        self.fault(Fault::Lossy { percent, span });
        self.fault(Fault::Duplicating { percent, span });
        self.fault(Fault::Jittery { up_to_ms, span });
    }

    /// A node restarts, once or many times in a row. Sometimes all nodes restart together.
    pub fn restarts(&mut self) {
        const COORDINATOR_PROBABILITY: f64 = 0.4;
        let node = self.random_node(COORDINATOR_PROBABILITY);
        let from_ms = self.busy_time_ms();
        let hits_all_nodes = self.random.random_bool(0.2);
        let down_ms = self.random.weighted(&[(2, 1), (1, 5), (1, 200)]);
        let up_ms = self.random.pick(&[4, 25, 150, 900]);
        let times = self.random.weighted(&[(3, 1), (1, 2), (1, 4), (1, CRASHES as u64)]);
        let at_ms = |nth| from_ms + nth * (down_ms + up_ms);
        for node in (0..self.run.nodes).map(NodeId::new).filter(|other| hits_all_nodes || *other == node) {
            (0..times).for_each(|nth| self.restart_if_allowed(node, At(at_ms(nth)), down_ms, Nothing));
        }
        self.extend_faults_until(at_ms(times - 1) + down_ms);
    }

    /// A node crashes in the middle of a handler (at a sync, a send or an answer), several times. Each restart reads
    /// what the crash before has left.
    pub fn crashes_in_handlers(&mut self) {
        const COORDINATOR_PROBABILITY: f64 = 0.5;
        let node = self.random_node(COORDINATOR_PROBABILITY);
        // A rough guess at a node's syncs or sends for one trip. A crash at a step that never comes does not happen.
        let steps_per_trip = if node == coordinator() { 8 } else { 3 };
        let steps = self.trips as u32 * steps_per_trip;
        let any_step = self.random.random_range(0..steps);
        let stride = self.random.pick(&[1, 2, 3, 6]);
        let mut nth = self.random.pick(&[0, any_step / 2, any_step]);
        let mut nth_answer = 0;
        let tears_records = self.random.random_bool(0.4);
        let crashes = self.random.pick(&[1, 2, 4, 8, CRASHES]);
        for _ in 0..crashes {
            nth += self.random.random_range(1..=stride);
            nth_answer += self.random.random_range(1..=2);
            // Only the coordinator answers clients.
            let at_answer = if node == coordinator() { BeforeOutput(nth_answer) } else { BeforeSync(nth) };
            let when = self.random.weighted(&[
                (2, BeforeSync(nth)),
                (1, AfterSync(nth)),
                (1, BeforeSend(nth)),
                (1, at_answer),
            ]);
            let keep = self.random.weighted(&[(2, Nothing), (1, Everything), (1, First(1)), (1, FirstThenTorn(1))]);
            let down_ms = self.random.weighted(&[(3, 1), (1, 20), (1, 300)]);
            self.restart_if_allowed(node, when, down_ms, if tears_records { FirstThenTorn(0) } else { keep });
        }
        self.prolong_faults();
    }

    /// An early write of a node is torn. Later the node restarts in the middle of a new trip, whose records it needs.
    pub fn torn_writes(&mut self) {
        const COORDINATOR_PROBABILITY: f64 = 0.6;
        let node = self.random_node(COORDINATOR_PROBABILITY);
        let nth = self.random.random_range(2..=4);
        self.quick_restart_if_allowed(node, BeforeSync(nth), FirstThenTorn(0));
        let at_ms = self.busy_time_ms();
        let route = self.longest_route(IN_STOCK);
        self.request_trip(at_ms, &route);
        let restart_ms = at_ms + self.random.random_range(1..30);
        self.quick_restart_if_allowed(node, At(restart_ms), Nothing);
        self.extend_faults_until(restart_ms + 1);
    }

    /// Guards crash before every second or third sync. So they lose whatever they meant to store with a later write.
    pub fn crashes_before_syncs(&mut self) {
        for guard in (1..=self.usable_guards).map(NodeId::new) {
            let first = self.random.random_range(1..=3);
            let stride = self.random.weighted(&[(2, 2), (1, 3)]);
            (0..4).for_each(|nth| self.quick_restart_if_allowed(guard, BeforeSync(first + nth * stride), Nothing));
        }
        self.prolong_faults();
    }

    /// Nodes crash when they leave a write unsynced, or are in the middle of several writes. So a rare operation, such
    /// as the compaction of a log, is hit whenever it comes.
    pub fn crashes_during_syncs(&mut self) {
        for node in (0..self.run.nodes).map(NodeId::new) {
            for nth in 1..=self.random.pick(&[1, 2, 4]) {
                let keep = self.random.pick(&[First(1), FirstThenTorn(1), First(2), First(3)]);
                let is_from_the_start = self.random.pick(&[true, false]);
                let busy_time_ms = self.busy_time_ms();
                let from_ms = if is_from_the_start { 0 } else { busy_time_ms };
                self.quick_restart_if_allowed(node, Halfway(from_ms), keep);
                let skipped_writes = self.random.weighted(&[(2, 0), (1, 3)]);
                self.quick_restart_if_allowed(node, Unsynced(nth + skipped_writes), Nothing);
            }
        }
        self.prolong_faults();
    }

    /// Many messages are duplicated, and some are delayed or lost instead. If all duplicates are as late as they can
    /// be, the past repeats in its order. This uses all the delay that each link still allows, so it must be called
    /// last.
    pub fn late_duplicates(&mut self) {
        let count = self.random.pick(&[6, 16, 40]);
        let delay_or_loss_probability = self.random.weighted(&[(2, 0.0), (1, 0.15), (1, 0.4)]);
        // The range of the delays, as percentages of the longest possible one.
        let percent: RangeInclusive<u64> =
            self.random.weighted(&[(2, 100..=100), (1, 50..=100), (1, 0..=100), (1, 0..=10)]);
        let nodes = (1..=self.run.nodes).map(n);
        for (from, to) in nodes.clone().flat_map(|from| nodes.clone().map(move |to| (from, to))) {
            // This hits all links from the coordinator, and half of the others.
            if from == to || (from != coordinator() && self.random.random_bool(0.5)) {
                continue;
            }
            let delay = |fault: &Fault| match *fault {
                Fault::SlowLink { from: a, to: b, by_ms, .. } if (a, b) == (from, to) => by_ms,
                _ => 0,
            };
            let max_delay_ms = self.max_delay_ms - self.faults().map(delay).max().unwrap_or_default();
            for nth in 1..=count {
                let after_ms =
                    self.random.random_range(max_delay_ms * percent.start() / 100..=max_delay_ms * percent.end() / 100);
                let delay_or_loss = self
                    .random
                    .pick(&[at(0).delay(message(from, to, nth), after_ms), at(0).lose(message(from, to, nth))]);
                let is_replaced = self.random.random_bool(delay_or_loss_probability);
                self.fault(if is_replaced { delay_or_loss } else { at(0).duplicate(message(from, to, nth), after_ms) });
            }
        }
        self.prolong_faults();
    }

    /// Some faults wait for an action and not for a time. This gives them a while after the last trip.
    fn prolong_faults(&mut self) {
        let until_ms =
            self.busy_time_ms().max(self.last_request_ms) + self.random.weighted(&[(2, 200), (1, 1_200), (1, 2_500)]);
        self.extend_faults_until(until_ms);
    }
}
