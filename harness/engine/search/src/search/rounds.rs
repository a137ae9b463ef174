//! Enumerates the ways in which an exchange of the exhaustive search can go on after its first handler.
//!
//! The search branches on the group of nodes that exchange messages, on the round after which all messages are lost, on
//! a crash in each handler, and on the one message that arrives late. Each [`Branch`] ends in a global state, from
//! which the next exchange begins. Sets of nodes are bit masks.

use explore::Gap;

use super::{Branch, Search};
use crate::exchange::{CrashPoint, Exchange};
use crate::frontier::{NO_MESSAGE, PackedMessage};
use crate::node_set::contains;
use crate::settings::{MAX_DELIVERIES, MAX_ROUNDS};

impl Search<'_> {
    /// After the first handler, tries each group of nodes in which the exchange can continue.
    pub(super) fn branch_on_groups(&mut self, branch: Branch) {
        let all = self.honest;
        let in_group = |group| Branch { exchange: Exchange { group, ..branch.exchange }, ..branch };
        if self.delivers_everything(&branch) {
            return self.run_rounds(in_group(all));
        }
        self.end_exchange(&branch);
        let sent = self.sent.len();
        let receivers = self.sent.iter().fold(0, |receivers, (_, PackedMessage { to, .. })| receivers | 1u8 << to);
        // A group has only nodes that run code, and includes the first node and one of its receivers. Without a
        // receiver nothing is delivered, which the call of `end_exchange` above has covered.
        let is_group =
            |group: &u8| group & !all == 0 && contains(*group, branch.exchange.node) && group & receivers != 0;
        for group in (1..=all).filter(is_group) {
            if !self.is_symmetric(branch.before, branch.exchange.node, group) {
                self.run_rounds(in_group(group));
                self.sent.truncate(sent);
            }
        }
    }

    /// Whether this exchange can be skipped, because another differs from it only in the names of nodes. In a
    /// [long](crate::Bounds::long_run_reductions) search, nodes that are still in their state from the first boot are
    /// interchangeable. So `first` and the members of the group have to be the lowest-numbered of those.
    pub(super) fn is_symmetric(&self, before: u32, first: u8, group: u8) -> bool {
        let state_id = |number: u32, node: u8| self.frontier.at(number).state.state_ids[usize::from(node)];
        let is_fresh = |node: &u8| state_id(before, *node) == state_id(0, *node);
        let is_alone = group == 1 << first;
        let mut others = (0..self.nodes).filter(|node| *node != first && is_fresh(node));
        self.bounds.long_run_reductions()
            && if is_alone {
                is_fresh(&first) && others.any(|node| node < first)
            } else {
                others.skip_while(|node| contains(group, *node)).any(|node| contains(group, node))
            }
    }

    /// Runs round after round until no message is in flight. The exchange may end after each round.
    fn run_rounds(&mut self, mut branch: Branch) {
        let is_lossless = self.delivers_everything(&branch);
        while let Some((round, packed @ PackedMessage { to, .. })) = self.sent.get(branch.next).copied() {
            branch.next += 1;
            if !branch.exchange.connects(packed.from, to) {
                continue;
            }
            if round > branch.exchange.rounds {
                if branch.exchange.rounds > 0 && !is_lossless {
                    self.end_early(&branch);
                }
                branch.exchange.rounds = round;
                // `partial_broadcasts` allows a broadcast to reach only some of its receivers.
                if self.bounds.partial_broadcasts() && !is_lossless && branch.exchange.crash_point.is_none() {
                    self.branch_on_partial_round(&branch);
                }
            }
            if round > MAX_ROUNDS || branch.step == MAX_DELIVERIES {
                return self.record_gap(if round > MAX_ROUNDS { Gap::Rounds } else { Gap::Deliveries });
            }
            branch.step += 1;
            let state_id = branch.state.state_ids[usize::from(to)];
            let input = branch.input_for(packed, self.bounds);
            self.lose_if_overtaken(&mut branch, packed);
            if self.may_crash(&branch, to) {
                let sent = self.sent.len();
                for outcome in self.cache.crash_outcomes(to, state_id, input) {
                    let mut branch = branch;
                    self.count_fault(&mut branch);
                    branch.exchange.crash_point =
                        Some(CrashPoint { step: branch.step, ..self.cache.crash_point(outcome) });
                    if self.apply_outcome(&mut branch, to, outcome) {
                        self.run_rounds(branch);
                    }
                    self.sent.truncate(sent);
                }
            }
            let outcome = self.cache.step(to, state_id, input);
            if !self.apply_outcome(&mut branch, to, outcome) {
                return;
            }
        }
        if self.bounds.reliable_links() {
            // The reported run may need more rounds, because other exchanges are left out of it.
            branch.exchange.rounds = MAX_ROUNDS;
        }
        self.end_exchange(&branch);
    }

    /// Delivers the messages of the first boots, and all that follow from them, without a fault. Returns whether that leads
    /// to a global state.
    pub(super) fn deliver_boot_messages(&mut self, branch: &mut Branch) -> bool {
        while let Some((_, packed @ PackedMessage { to, .. })) = self.sent.get(branch.next).copied() {
            if branch.next == usize::from(MAX_DELIVERIES) {
                self.record_gap(Gap::Deliveries);
                return false;
            }
            branch.next += 1;
            let state_id = branch.state.state_ids[usize::from(to)];
            let outcome = self.cache.step(to, state_id, branch.input_for(packed, self.bounds));
            if !self.apply_outcome(branch, to, outcome) {
                return false;
            }
        }
        true
    }

    /// On an ordered link, the late message can't arrive after this later one.
    fn lose_if_overtaken(&self, branch: &mut Branch, arriving: PackedMessage) {
        let late = branch.state.late;
        if self.settings.has_ordered_links && (late.from, late.to) == (arriving.from, arriving.to) {
            branch.state.late = NO_MESSAGE;
        }
    }

    /// Lets the round that has just begun reach some nodes and not others, and then ends the exchange. The round's
    /// first message has already been taken.
    fn branch_on_partial_round(&mut self, branch: &Branch) {
        let round = branch.exchange.rounds;
        let sent = self.sent.len();
        let round_messages: Vec<PackedMessage> = self.sent[branch.next - 1..]
            .iter()
            .take_while(|(other, _)| *other == round)
            .map(|(_, packed)| *packed)
            .filter(|packed| branch.exchange.connects(packed.from, packed.to))
            .collect();
        let all = round_messages.iter().fold(0, |all, PackedMessage { to, .. }| all | 1u8 << to);
        for reached in (1..all).filter(|some| some & !all == 0) {
            let mut branch = *branch;
            branch.exchange.reached = reached;
            let receivers = round_messages.iter().filter(|PackedMessage { to, .. }| contains(reached, *to));
            let is_kept = receivers.copied().all(|packed @ PackedMessage { to, .. }| {
                let state_id = branch.state.state_ids[usize::from(to)];
                let outcome = self.cache.step(to, state_id, branch.input_for(packed, self.bounds));
                self.lose_if_overtaken(&mut branch, packed);
                self.apply_outcome(&mut branch, to, outcome)
            });
            if is_kept {
                self.end_exchange(&branch);
            }
            self.sent.truncate(sent);
        }
    }

    /// Ends the exchange although messages are still in flight. In a long search that counts as a disruption, of which
    /// a run has at most `max_disruptions`.
    fn end_early(&mut self, branch: &Branch) {
        let disruptions = branch.disruptions + u8::from(self.bounds.long_run_reductions());
        if disruptions <= self.bounds.max_disruptions() {
            self.end_exchange(&Branch { disruptions, ..*branch });
        }
    }

    /// Ends the exchange. One of its messages, lost or not, may arrive later.
    fn end_exchange(&mut self, branch: &Branch) {
        self.add_state(branch, branch.exchange);
        if !self.settings.allows_late_messages(self.bounds)
            || self.is_warm_up(branch)
            || branch.state.late != NO_MESSAGE
            || branch.disruptions == self.bounds.max_disruptions()
        {
            return;
        }
        // The messages of a link that do not arrive in an exchange are its last ones.
        let has_ordered_links = self.settings.has_ordered_links;
        let may_be_late =
            |(round, it): &(u8, PackedMessage)| !has_ordered_links || !branch.exchange.delivers(*round, it.from, it.to);
        for index in 0..self.sent.len() {
            let (_, late) = self.sent[index];
            if may_be_late(&self.sent[index]) && self.sent[..index].iter().all(|it| it.1 != late || !may_be_late(it)) {
                let Ok(index) = u8::try_from(index) else { return self.record_gap(Gap::Choices) };
                let mut branch = Branch { late_us: 0, ..*branch };
                self.count_fault(&mut branch);
                branch.state.late = late;
                self.add_state(&branch, Exchange { late_message: Some(index), ..branch.exchange });
            }
        }
    }
}
