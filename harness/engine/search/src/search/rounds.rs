//! Enumerates the ways in which an epoch of the exhaustive search can go on after its first handler.
//!
//! In an *epoch*, something happens at one node, and then a group of nodes exchanges messages in rounds. The search
//! branches on the group, on the round after which all messages are lost, on a crash in each handler, and on the one
//! message that arrives late. Each [`Branch`] ends in a *situation*, the global state from which the next epoch begins.
//! Sets of nodes are bit masks.

use explore::Gap;

use super::{Branch, Search};
use crate::coverage::{MAX_DELIVERIES, MAX_ROUNDS};
use crate::epoch::{CrashPoint, Epoch};
use crate::frontier::{NO_MESSAGE, PackedMessage};
use crate::node_set::contains;
use crate::small::About;

impl Search<'_> {
    /// After the first handler, tries each group of nodes in which the epoch can continue.
    pub(super) fn branch_on_groups(&mut self, branch: Branch) {
        let all = self.honest;
        let in_group = |group| Branch { epoch: Epoch { group, ..branch.epoch }, ..branch };
        if self.delivers_everything(&branch) {
            return self.run_rounds(in_group(all));
        }
        self.end_epoch(&branch);
        let sent = self.sent.len();
        let receivers = self.sent.iter().fold(0, |receivers, (_, PackedMessage { to, .. })| receivers | 1u8 << to);
        // A group has only nodes that run code, and includes the first node and one of its receivers. Without a
        // receiver nothing is delivered, which the call of `end_epoch` above has covered.
        let is_group = |group: &u8| group & !all == 0 && contains(*group, branch.epoch.node) && group & receivers != 0;
        for group in (1..=all).filter(is_group) {
            if !self.is_symmetric(branch.before, branch.epoch.node, group) {
                self.run_rounds(in_group(group));
                self.sent.truncate(sent);
            }
        }
    }

    /// Whether this epoch can be skipped, because another differs from it only in the names of nodes. In a
    /// [long](crate::Bounds::long) search, nodes that are still in their state from the first boot are interchangeable.
    /// So `first` and the members of the group have to be the lowest-numbered of those.
    pub(super) fn is_symmetric(&self, before: u32, first: u8, group: u8) -> bool {
        let state_id = |number: u32, node: u8| self.frontier.at(number).situation.state_ids[usize::from(node)];
        let is_fresh = |node: &u8| state_id(before, *node) == state_id(0, *node);
        let is_alone = group == 1 << first;
        let mut others = (0..self.nodes).filter(|node| *node != first && is_fresh(node));
        self.bounds.long
            && if is_alone {
                is_fresh(&first) && others.any(|node| node < first)
            } else {
                others.skip_while(|node| contains(group, *node)).any(|node| contains(group, node))
            }
    }

    /// Runs round after round until no message is in flight. The epoch may end after each round.
    fn run_rounds(&mut self, mut branch: Branch) {
        let is_lossless = self.delivers_everything(&branch);
        while let Some((round, packed @ PackedMessage { to, .. })) = self.sent.get(branch.next).copied() {
            branch.next += 1;
            if !branch.epoch.connects(packed.from, to) {
                continue;
            }
            if round > branch.epoch.rounds {
                if branch.epoch.rounds > 0 && !is_lossless {
                    self.end_early(&branch);
                }
                branch.epoch.rounds = round;
                // `ragged` allows a broadcast to reach only some of its receivers.
                if self.bounds.ragged && !is_lossless && branch.epoch.crash_point.is_none() {
                    self.branch_on_partial_round(&branch);
                }
            }
            if round > MAX_ROUNDS || branch.step == MAX_DELIVERIES {
                return self.record_gap(if round > MAX_ROUNDS { Gap::Rounds } else { Gap::Deliveries });
            }
            branch.step += 1;
            let state_id = branch.situation.state_ids[usize::from(to)];
            let input = branch.input_for(packed, self.bounds);
            if self.may_crash(&branch, to) {
                let sent = self.sent.len();
                for outcome in self.cache.crash_outcomes(to, state_id, input) {
                    let mut branch = branch;
                    self.count_fault(&mut branch);
                    branch.epoch.crash_point =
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
        if self.bounds.reliable {
            // The reported run may need more rounds, because other epochs are left out of it.
            branch.epoch.rounds = MAX_ROUNDS;
        }
        self.end_epoch(&branch);
    }

    /// Lets the round that has just begun reach some nodes and not others, and then ends the epoch. The round's first
    /// message has already been taken.
    fn branch_on_partial_round(&mut self, branch: &Branch) {
        let round = branch.epoch.rounds;
        let sent = self.sent.len();
        let round_messages: Vec<PackedMessage> = self.sent[branch.next - 1..]
            .iter()
            .take_while(|(other, _)| *other == round)
            .map(|(_, packed)| *packed)
            .filter(|packed| branch.epoch.connects(packed.from, packed.to))
            .collect();
        let all = round_messages.iter().fold(0, |all, PackedMessage { to, .. }| all | 1u8 << to);
        for reached in (1..all).filter(|some| some & !all == 0) {
            let mut branch = *branch;
            branch.epoch.reached = reached;
            let receivers = round_messages.iter().filter(|PackedMessage { to, .. }| contains(reached, *to));
            let is_kept = receivers.copied().all(|packed @ PackedMessage { to, .. }| {
                let state_id = branch.situation.state_ids[usize::from(to)];
                let outcome = self.cache.step(to, state_id, branch.input_for(packed, self.bounds));
                self.apply_outcome(&mut branch, to, outcome)
            });
            if is_kept {
                self.end_epoch(&branch);
            }
            self.sent.truncate(sent);
        }
    }

    /// Ends the exchange although messages are still in flight. In a long search that counts as a disruption, of which
    /// a run has at most `troubles`.
    fn end_early(&mut self, branch: &Branch) {
        let disruptions = branch.disruptions + u8::from(self.bounds.long);
        if disruptions <= self.bounds.troubles {
            self.end_epoch(&Branch { disruptions, ..*branch });
        }
    }

    /// Ends the epoch. One of its messages, lost or not, may arrive later.
    fn end_epoch(&mut self, branch: &Branch) {
        self.add_situation(branch, branch.epoch);
        let allows_late_messages = self.bounds.about == About::Late || self.bounds.about.is_anything();
        if !allows_late_messages
            || self.is_warm_up(branch)
            || branch.situation.late != NO_MESSAGE
            || branch.disruptions == self.bounds.troubles
        {
            return;
        }
        for index in 0..self.sent.len() {
            let (_, late) = self.sent[index];
            if self.sent[..index].iter().all(|(_, other)| *other != late) {
                let Ok(index) = u8::try_from(index) else { return self.record_gap(Gap::Choices) };
                let mut branch = Branch { late_us: 0, ..*branch };
                self.count_fault(&mut branch);
                branch.situation.late = late;
                self.add_situation(&branch, Epoch { late_message: Some(index), ..branch.epoch });
            }
        }
    }
}
