//! Triggers that deliver [stale](Stale) messages: copies of old messages, such as a vote of an earlier term, that
//! arrive in place of new ones.
//!
//! Correct code ignores nearly all copies, and a fault for each would leave a run no time for anything else. So a
//! trigger first delivers one copy as a *probe*, ahead of the new message. Only if the probe changes the state of its
//! receiver, or makes it answer a client, is the new message lost and the fault begun. More copies follow while it
//! lasts.
//!
//! The term *fire* is defined in `engine/mod.rs`.

use super::old_messages::{OldMessage, Outgoing, Resemblance};
use super::trigger_state::{ActiveTrigger, Phase, StaleState, Triggers};
use super::{Arrival, Engine, lane};
use crate::fault::{Fault, Span};
use crate::host::{Effect, Handle, RawHost};
use crate::node_id::NodeId;
use crate::trace::MessageId;
use crate::trigger::{Fired, Stale, StaleCopy, Trigger};

/// How many copies of old messages one trigger delivers.
const MAX_COPIES: usize = 12;

/// A probe whose receiver is about to handle it.
pub(super) struct Probe {
    /// The index of its trigger in [`Trace::fired`](crate::Trace::fired).
    fired_index: usize,
    receiver: NodeId,
    /// The hash of the receiver's state before the handler runs.
    fingerprint_before: u64,
}

impl Engine {
    /// Fires the triggers that wait for this new message, and lets each active trigger of its sender send one copy.
    pub(super) fn deliver_stale(&mut self, triggers: &mut Triggers, new: &Outgoing) {
        let Triggers { armed, stale: Some(state), faults, .. } = triggers else { return };
        let now_us = self.now_us;
        state.active_triggers.retain(|active| !active.is_over(now_us, self.network.min_latency_us()));

        let sender_has_fault =
            state.active_triggers.iter().any(|active| active.cause.from == new.from && !active.is_probing());
        if !sender_has_fault {
            self.fire_stale(armed, state, new);
        }

        for active in &mut state.active_triggers {
            let has_copies_left = self.trace.fired[active.fired_index].copies.len() < MAX_COPIES;
            if active.cause.from != new.from || !active.sends_copies_at(now_us) || !has_copies_left {
                continue;
            }
            // A probe has to differ from the new message in the way that the trigger asks for. Once a node has reacted,
            // any stale message of the same enum variant is worth delivering.
            let required = if active.is_probing() { Resemblance::WantedDifference } else { Resemblance::SameVariant };
            if let Some(old) = state.old.take(new, active.stale, self.copy_arrival_us(), required) {
                faults.push(self.send_copy(active, old));
            }
        }
    }

    /// When a copy arrives that is sent now. It has the minimum latency, so the new message can't overtake it.
    fn copy_arrival_us(&self) -> u64 {
        self.now_us + self.network.min_latency_us()
    }

    /// Puts an old message in flight again. Returns the duplication that this amounts to.
    fn send_copy(&mut self, active: &mut ActiveTrigger, old: OldMessage) -> Fault {
        let OldMessage { nth, message, id, .. } = old;
        let Outgoing { from, to, sent_us, .. } = old.sent;
        self.trace.fired[active.fired_index].copies.push(StaleCopy { from, to, nth, sent_ms: sent_us / 1_000 });
        if let Phase::Probing { probes } = &mut active.phase {
            probes.push(id);
        }
        let arrival_us = self.copy_arrival_us();
        self.put_in_flight(arrival_us, Arrival { from, to, nth, message, id, is_duplicate: true });
        Fault::Duplicate { from, to, nth, after_ms: (arrival_us - old.arrival_us) / 1_000 }
    }

    /// Fires the triggers for which an old message resembles the new one. Of those that want the same kind of old
    /// message, only one fires for a sender at one instant.
    fn fire_stale(&mut self, armed: &mut Vec<Trigger>, state: &mut StaleState, new: &Outgoing) {
        let has_just_fired =
            |active: &&ActiveTrigger| active.cause.from == new.from && active.cause.sent_us == new.sent_us;
        let mut tried: Vec<Stale> =
            state.active_triggers.iter().filter(has_just_fired).map(|active| active.stale).collect();
        let is_ready = |trigger: &mut Trigger| {
            let Some(stale) = trigger.stale else { return false };
            if !self.is_awaited(trigger, new) || tried.contains(&stale) {
                return false;
            }
            tried.push(stale);
            state.old.has_match(new, stale, self.copy_arrival_us())
        };
        let ready: Vec<Trigger> = armed.extract_if(.., is_ready).collect();
        for trigger in ready {
            state.active_triggers.push(ActiveTrigger {
                fired_index: self.trace.fired.len(),
                stale: trigger.stale.expect("only a trigger with stale messages is ready"),
                cause: *new,
                cause_id: MessageId(self.trace.messages_sent()),
                phase: Phase::Probing { probes: Vec::new() },
            });
            let at_ms = self.now_us / 1_000;
            self.trace.fired.push(Fired { trigger, at_ms, faults: Vec::new(), copies: Vec::new(), is_ignored: true });
        }
    }

    /// Loses an arriving message if a trigger's fault has cut its sender off while it was in flight. Returns whether it
    /// is lost.
    pub(super) fn lose_if_partitioned(
        &mut self,
        host: &mut dyn RawHost,
        from: NodeId,
        id: MessageId,
        message: Handle,
    ) -> bool {
        let Some(state) = self.stale_state() else { return false };
        let is_lost = state.lost.iter().any(|(sender, ids)| *sender == from && ids.contains(&id.0));
        if is_lost {
            self.counts.cut_off += 1;
            let why = self.text_unless_quiet(|| "partitioned".to_owned());
            self.trace.lost(self.now_us, lane(from), id, why);
            host.release(message);
        }
        is_lost
    }

    fn stale_state(&self) -> Option<&StaleState> {
        self.triggers.as_ref()?.stale.as_ref()
    }

    /// Notes the state of the receiver, if this arriving copy is a probe.
    pub(super) fn before_probe(&self, host: &dyn RawHost, receiver: NodeId, id: MessageId) -> Option<Probe> {
        let active = self.stale_state()?.active_triggers.iter().find(|active| active.has_probe(id))?;
        Some(Probe { fired_index: active.fired_index, receiver, fingerprint_before: host.fingerprint(receiver) })
    }

    /// Begins the fault of a probe's trigger, if the receiver has reacted. `effects` are those of its handler.
    pub(super) fn after_probe(&mut self, host: &dyn RawHost, probe: Probe, effects: &[Effect]) {
        let has_reacted = effects.iter().any(|effect| matches!(effect, Effect::Output { .. } | Effect::Write(_)))
            || host.fingerprint(probe.receiver) != probe.fingerprint_before;
        if !has_reacted {
            return;
        }
        self.trace.fired[probe.fired_index].is_ignored = false;
        if !self.healed
            && let Some(mut triggers) = self.triggers.take()
        {
            self.begin_faulting(&mut triggers, probe.fired_index);
            self.triggers = Some(triggers);
        }
    }

    /// Begins a trigger's fault as of the time at which the trigger fired, unless the fault would be over by now.
    fn begin_faulting(&mut self, triggers: &mut Triggers, fired_index: usize) {
        let Fired { trigger, at_ms, .. } = &self.trace.fired[fired_index];
        let Some(length_ms) = triggers.length_ms(trigger.length) else { return };
        let span = Span::new(*at_ms, trigger.span.until_ms.min(at_ms + length_ms));
        if self.now_us >= span.until_ms * 1_000 {
            return;
        }
        let Some(StaleState { active_triggers, lost, .. }) = &mut triggers.stale else { return };
        let Some(active) = active_triggers.iter_mut().find(|active| active.fired_index == fired_index) else { return };

        let last_us = span.until_ms * 1_000 - 1;
        // On a network without latency, the fault may end at the very instant of the probes, and leave no second phase.
        active.phase = if last_us > active.cause.sent_us {
            Phase::Faulting { last_us }
        } else {
            Phase::Probing { probes: Vec::new() }
        };

        let faults = self.faults_of(trigger, &active.cause, span);
        if !faults.is_empty() {
            // The network has already accepted the messages that were sent while the probe was in flight.
            lost.push((active.cause.from, active.cause_id.0..self.trace.messages_sent()));
        }
        for fault in &faults {
            self.begin_fault_now(fault.clone());
        }
        triggers.faults.extend_from_slice(&faults);
        self.trace.fired[fired_index].faults = faults;
    }
}
