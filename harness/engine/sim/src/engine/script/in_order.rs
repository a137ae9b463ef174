//! Keeps a list of calls to [ordered links](crate::World::order_links). A message arrives only if all earlier ones of its
//! link have arrived or may be lost, and those never arrive afterwards.

use super::{Action, MIN_WAIT_US, ScriptedCalls};
use crate::calls;
use crate::engine::{Engine, lane};
use crate::node_id::NodeId;
use crate::trace::Tone;

impl ScriptedCalls {
    /// The indices of the messages of a link that come after the last one that has arrived.
    fn ahead(&self, from: NodeId, to: NodeId) -> &[usize] {
        let all = self.links.get(&(from, to)).map_or(&[][..], Vec::as_slice);
        &all[all.iter().rposition(|index| self.messages[*index].has_arrived).map_or(0, |last| last + 1)..]
    }

    /// Of the messages that may arrive next on the link, the first that is most like the one that is wanted.
    pub(super) fn next_message_like(&self, to: NodeId, wanted: &calls::Arrival) -> Option<usize> {
        let ahead = self.ahead(wanted.from, to);
        let may_be_lost = |index: &&usize| self.delays[to.index()].may_lose || self.messages[**index].may_have_missed;
        let possible = &ahead[..ahead.len().min(ahead.iter().take_while(may_be_lost).count() + 1)];
        let likeness = |index: &usize| self.messages[*index].likeness(wanted);
        let fits = |index: &usize| matches!(likeness(index), (true, ..) | (.., true));
        possible.iter().copied().rev().filter(fits).max_by_key(likeness)
    }
}

impl Engine {
    /// Notes what an action at this node means for the other messages to it.
    pub(super) fn keep_order(&mut self, node: NodeId, action: &Action) {
        let now_us = self.now_us;
        match *action {
            Action::Boot(_) => {
                for sent in self.script_mut().messages.iter_mut().filter(|sent| sent.arrival.to == node) {
                    sent.may_have_missed = sent.at_us + MIN_WAIT_US <= now_us;
                }
            }
            Action::Deliver(index) => self.lose_messages_before(index),
            Action::Crash(_) | Action::Fire(_) | Action::Request => {}
        }
    }

    /// A story has no step for a message that is left out, so a note explains the gap.
    fn lose_messages_before(&mut self, arriving: usize) {
        let script = self.script_mut();
        let from = script.messages[arriving].arrival.from;
        let to = script.messages[arriving].arrival.to;
        let (lost, later): (Vec<usize>, _) = script.ahead(from, to).iter().partition(|index| **index < arriving);
        later.into_iter().for_each(|index| script.messages[index].may_have_missed = false);
        let why = if script.delays[to.index()].may_lose { "" } else { " while it was down" };
        let text = match lost.len() {
            0 => return,
            1 => format!("has missed a message from {from}, which was lost{why}"),
            count => format!("has missed {count} messages from {from}, which were lost{why}"),
        };
        self.trace.note(self.now_us, lane(to), Tone::Fault, text);
    }
}
