//! Situations for the distributed lock that independent random faults would hardly ever produce.
//!
//! Lists of times are spreads from short to long. After 11 ms, a message without a fault has arrived. After 40 ms, a
//! node that was asked has taken a free lock.
//!
//! The terms *stay* and *greeting* are defined in `mutual_exclusion/mod.rs`.

use harness::NodeId;
use harness::processes::Entry;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::{Fault, Pick, Span};

use super::super::contract::{LATEST_MS, MESSAGE_MS};
use super::builder::{ALL_FAULTS, ContentionBuilder, FaultKind, MAX_DURATION_MS, MAX_EXTRA_DELAY_MS, Shape};

impl ContentionBuilder<'_> {
    /// A node is asked to enter, and most of what it sends then is late. A chain of greetings is faster, and nodes on
    /// the chain are asked to enter when they have got theirs. No message is delayed by more than `max_ms`.
    pub(super) fn greetings_overtake_a_request(&mut self, max_ms: u64) {
        let from_ms = self.now_ms;
        let chain = self.random_nodes(2..=4);
        let first = chain[0];
        let last = chain[chain.len() - 1];
        let by_ms = self.random.weighted(&[(1, 60), (1, 150), (2, max_ms)]);
        let mut busy_ms = self.earlier_requests(first, last, by_ms) + self.enter(first, 1);
        let span = Span::new(self.now_ms, self.now_ms + 1);
        // The request may reach the second node of the chain without delay, unless the chain ends there.
        let is_direct = self.random.random_bool(0.3);
        for to in self.nodes.clone() {
            if to != first && !(is_direct && to == chain[1] && to != last) {
                self.entries.push(Fault::SlowLink { from: first, to, by_ms, span }.into());
            }
        }
        self.now_ms += if is_direct && chain.len() > 2 { 0 } else { self.random.weighted(&[(2, 1), (1, 12)]) };
        for (&sender, &receiver) in chain.iter().zip(&chain[1..]) {
            if self.shape != Shape::Small && self.random.random_bool(0.25) {
                self.overtaken_greeting(sender, receiver, by_ms);
            }
            self.greet(sender, receiver, self.now_ms);
            // A greeting from a node that knows less must not make the receiver forget the request.
            if let Some(other) = self.random_nodes(0..=1).into_iter().find(|other| *other != receiver) {
                let at_ms = self.now_ms + self.random.pick(&[0, 1, 5]);
                self.greet(other, receiver, at_ms);
            }
            self.now_ms += self.random.weighted(&[(1, 2), (3, 11), (1, 16), (1, 30)]);
            if self.shape != Shape::Small {
                self.delay_after_greeting(receiver, by_ms);
            }
            if receiver == last || self.random.random_bool(0.2) {
                busy_ms += self.enter(receiver, 1);
            }
        }
        self.now_ms += by_ms + busy_ms + self.random.pick(&[0, 50]);
        self.end_burst_and_faults(from_ms);
    }

    /// Adds the requests that precede a chain of greetings from `first` to `last`. The chain may pass through nodes
    /// that wait or are inside, and `last` may have missed several requests. Returns how long the stays take, in
    /// milliseconds.
    fn earlier_requests(&mut self, first: NodeId, last: NodeId, by_ms: u64) -> u64 {
        let mut busy_ms = 0;
        let is_missed = self.random.random_bool(0.5);
        for from in self.random_nodes(if is_missed { 2..=5 } else { 0..=2 }) {
            if is_missed && (from == first || from == last) {
                continue;
            }
            busy_ms += self.enter(from, 1);
            if is_missed {
                let span = Span::new(self.now_ms, self.now_ms + 1);
                self.entries.push(Fault::SlowLink { from, to: last, by_ms, span }.into());
            }
            self.now_ms += if is_missed { 11 } else { self.random.pick(&[0, 3, 12, 25]) };
        }
        busy_ms
    }

    /// Records that a burst has lasted from `from_ms` until the current time, and that its faults are over.
    fn end_burst_and_faults(&mut self, from_ms: u64) {
        self.heal_ms = self.now_ms;
        self.bursts.push(Span::new(from_ms, self.now_ms));
    }

    /// A greeting that is delayed, so that the next greeting on its link arrives first and can't rely on it.
    fn overtaken_greeting(&mut self, from: NodeId, to: NodeId, by_ms: u64) {
        let span = Span::new(self.now_ms + 1, self.now_ms + 2);
        self.entries.push(Fault::SlowLink { from, to, by_ms, span }.into());
        self.greet(from, to, span.from_ms);
        self.now_ms = span.until_ms + 1;
    }

    /// Before a node acts on a greeting, its wall clock may jump, or most of the delay of `by_ms` may pass.
    fn delay_after_greeting(&mut self, node: NodeId, by_ms: u64) {
        if self.random.random_bool(0.25) {
            self.random_clock_jump(node, self.now_ms);
            self.now_ms += 1;
        }
        if self.random.random_bool(0.1) {
            // The shortest delay is 60 ms. The 55 ms leave time to act before the delayed request arrives.
            self.now_ms += by_ms - 55;
        }
    }

    /// Greetings overtake a request, and older messages arrive, late or again. One node gets them after its greeting
    /// and before it acts, so they must not make it forget the request. This must be the first traffic of the run.
    pub(super) fn old_news(&mut self) {
        const OLD_MS: u64 = 100;
        let from_ms = self.now_ms;
        let chain = self.random_nodes(2..=3);
        let slow = self.random.weighted(&[(1, chain[0]), (2, chain[1]), (1, chain[chain.len() - 1])]);
        self.old_messages(slow, OLD_MS);
        let from = chain[0];
        let span = Span::new(self.now_ms, self.now_ms + 1);
        for to in self.nodes.iter().copied().filter(|to| *to != from) {
            // A message may also get a copy that is `OLD_MS` later, and that copy must still arrive in time.
            self.entries.push(Fault::SlowLink { from, to, by_ms: MAX_EXTRA_DELAY_MS - OLD_MS, span }.into());
        }
        self.enter(from, 1);
        self.now_ms = span.until_ms + 1;
        for (index, &node) in chain.iter().enumerate() {
            if node == slow {
                // The old messages have arrived by then, but no copy of the new ones has.
                self.now_ms = span.from_ms + OLD_MS;
            }
            if let Some(&next) = chain.get(index + 1) {
                self.greet(node, next, self.now_ms);
                self.now_ms += MESSAGE_MS + 1;
            } else {
                self.enter(node, 1);
            }
        }
        self.times.stays_ms.fill(0);
        self.now_ms += LATEST_MS;
        self.end_burst_and_faults(from_ms);
    }

    /// Up to two requests, and greetings to the node `to`. Either those greetings are late by `by_ms`, or the first
    /// messages on their links arrive again after that time.
    fn old_messages(&mut self, to: NodeId, by_ms: u64) {
        for node in self.random_nodes(0..=2) {
            self.enter(node, 1);
        }
        let at_ms = self.now_ms + self.random.pick(&[0, 55]);
        let are_copied = self.random.random_bool(0.6);
        for from in self.random_nodes(2..=5).into_iter().filter(|from| *from != to) {
            self.greet(from, to, at_ms);
            if are_copied {
                let copies = (1..=4).map(|nth| at(0).duplicate(message(from, to, nth), by_ms));
                self.entries.extend(copies.filter(|_| self.random.random_bool(0.7)));
            } else {
                self.entries.push(at(at_ms).delay_link_for(from, to, by_ms, 1));
            }
        }
        // This is after the greetings at 55 ms, and before the first old message arrives, 100 ms late.
        self.now_ms += 70;
    }

    /// Two chains of greetings through all nodes. The first carries one request, and the second a request of every
    /// node. So there must be no limit on how far knowledge travels, or on how much of it.
    pub(super) fn relays(&mut self) {
        let all = self.nodes.len();
        for askers in [1, all - 1] {
            let chain = if self.random.random_bool(0.5) { self.nodes.clone() } else { self.random_nodes(all..=all) };
            self.relay(&chain, askers);
        }
        // Long stays would keep the last node of a chain out until the delayed request has arrived.
        self.times.stays_ms.fill(0);
    }

    /// The first `askers` nodes of the chain are asked to enter, and one of these requests is delayed. Then greetings
    /// pass along the chain, and its last node is asked to enter.
    fn relay(&mut self, chain: &[NodeId], askers: usize) {
        let from_ms = self.now_ms;
        let any = self.random.random_range(0..askers);
        let from = chain[self.random.pick(&[0, any, askers - 1])];
        let span = Span::new(from_ms, from_ms + 1);
        for &to in chain.iter().filter(|to| **to != from) {
            self.entries.push(Fault::SlowLink { from, to, by_ms: MAX_EXTRA_DELAY_MS, span }.into());
        }
        for &node in &chain[..askers] {
            self.enter(node, 1);
        }
        self.now_ms = span.until_ms + 1;
        for (&sender, &receiver) in chain.iter().zip(&chain[1..]) {
            self.greet(sender, receiver, self.now_ms);
            self.now_ms += MESSAGE_MS + 1;
        }
        self.enter(chain[chain.len() - 1], 1);
        self.now_ms += 2 * LATEST_MS;
        self.end_burst_and_faults(from_ms);
    }

    /// One node stays inside while the others are asked, seconds or minutes apart. So the ages of the requests in one
    /// queue differ widely. This must be the first traffic of the run.
    pub(super) fn slow_queue(&mut self) {
        self.now_ms += self.random.pick(&[0, MAX_DURATION_MS]);
        let from_ms = self.now_ms;
        let all = self.nodes.len();
        for node in self.random_nodes(all..=all) {
            self.enter(node, 1);
            let max_ms = self.random.pick(&[1_000, 100_000, MAX_DURATION_MS / 2]);
            self.now_ms += self.random.random_range(40..=max_ms);
        }
        self.times.stays_ms[0] = self.now_ms - from_ms;
        self.bursts.push(Span::new(from_ms, self.now_ms));
    }

    /// One node stays inside from before the faults until after them. So requests that the faults have mixed up still
    /// wait when the run is stable, and new requests join them. This must be the first traffic of the run.
    pub(super) fn backlog(&mut self) {
        let from_ms = self.now_ms;
        let holder = self.random_nodes(1..=1)[0];
        self.enter(holder, 1);
        self.now_ms += 40;
        if self.random.random_bool(0.7) {
            self.greetings_overtake_a_request(MAX_EXTRA_DELAY_MS);
        } else {
            self.burst(1);
            let kinds = self.random_fault_kinds(&ALL_FAULTS, 3);
            self.faults(&kinds, MAX_EXTRA_DELAY_MS);
        }
        self.burst_after_healing();
        self.times.stays_ms[0] = self.now_ms - from_ms;
    }

    /// Removes nodes until there are at most `max_nodes`. This must come before any traffic.
    fn shrink_to(&mut self, max_nodes: usize) {
        self.nodes.truncate(max_nodes);
        self.asked.truncate(max_nodes);
        self.times.starts_ms.truncate(max_nodes);
    }

    /// Hundreds of messages overtake a delayed message or a duplicate. So it is not enough to remember the latest few.
    pub(super) fn rush(&mut self, kind: FaultKind, greetings: usize) {
        self.shape = Shape::Rush;
        self.shrink_to(3);
        self.traffic();
        self.random_greetings(greetings);
        self.faults(&[kind], MAX_EXTRA_DELAY_MS);
        self.burst_after_healing();
    }

    /// Duplicates of the first messages arrive more than 256 requests later, while one node is inside and the other
    /// waits. If the numbers in messages wrap around, one of the duplicates looks like a current message.
    pub(super) fn wraparound(&mut self) {
        self.shape = Shape::Rush;
        self.shrink_to(2);
        let from_ms = self.now_ms;
        let both = self.random_nodes(2..=2);
        let askers = self.random.weighted(&[(2, 1), (1, 2)]);
        for &node in &self.random_nodes(askers..=askers) {
            // A number of one byte then has a small value again, like those in the 60 messages that are duplicated.
            let times = self.random.random_range(260..=270) / askers;
            self.enter(node, times);
        }
        let long_stay = self.times.stays_ms.len();
        // Each of the two requests below gets a round trip. So one node is inside and the other waits just when the
        // first duplicates arrive.
        self.now_ms += MAX_EXTRA_DELAY_MS - 4 * MESSAGE_MS;
        for (from, to) in [(both[0], both[1]), (both[1], both[0])] {
            self.entries.extend((1..=60).map(|nth| at(0).duplicate(message(from, to, nth), MAX_EXTRA_DELAY_MS)));
            self.enter(from, 1);
            self.now_ms += 2 * MESSAGE_MS;
        }
        self.times.stays_ms[long_stay] = LATEST_MS;
        self.now_ms += LATEST_MS;
        self.end_burst_and_faults(from_ms);
    }

    /// Greetings before the first request to enter, and then a very long stay. In a busy run, the messages that earlier
    /// requests have saved would hide a few needless ones.
    pub(super) fn tight_budget(&mut self) {
        let max_nodes = self.random.weighted(&[(2, 2), (1, 3)]);
        self.shrink_to(max_nodes);
        if self.random.random_bool(0.5) {
            self.bursts.push(Span::new(self.now_ms, self.now_ms + 30));
            self.random_greetings(6);
            self.now_ms += self.random.pick(&[30, MAX_DURATION_MS]);
        }
        self.long_stay();
    }

    /// Most messages of a burst arrive again. Between a message and its copy, pauses or jumps of wall clocks make much
    /// time pass for the receiver.
    pub(super) fn stale_copies(&mut self) {
        self.burst(4);
        let copies = self.single_messages(FaultKind::Duplicate, MAX_EXTRA_DELAY_MS, 200);
        self.entries.extend(copies.into_iter().map(Entry::Fault));
        self.heal_ms = self.now_ms + LATEST_MS;
        let are_paused = self.random.random_bool(0.5);
        for node in self.nodes.clone() {
            if are_paused {
                let from_ms = self.time_in_a_burst_ms();
                let span = Span::new(from_ms, from_ms + self.random.pick(&[1_100, 61_000, MAX_DURATION_MS]));
                self.entries.push(Fault::Pause { node, span }.into());
                self.heal_ms = self.heal_ms.max(span.until_ms + 1);
            } else {
                for _ in 0..8 {
                    let at_ms = self.time_in_a_burst_ms();
                    self.random_clock_jump(node, at_ms);
                }
            }
        }
        self.burst_after_healing();
    }
}
