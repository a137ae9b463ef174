//! Shows each message that is being sent to the [`Trigger`]s of the run.
//!
//! Triggers that deliver old messages again are in [`stale`](super::stale).
//!
//! The terms *armed* and *fire* are defined in `engine/mod.rs`.

use super::Engine;
use super::old_messages::{MessageHead, OldMessage, Outgoing};
use super::trigger_state::{Reservation, StaleState, Triggers};
use crate::fault::Fault;
use crate::host::{Handle, RawHost};
use crate::node_id::NodeId;
use crate::trace::MessageId;
use crate::trigger::{Fired, Trigger};

impl Engine {
    /// Adds a trigger to those that wait for their message.
    pub fn arm(&mut self, trigger: Trigger) {
        let triggers = self.triggers.get_or_insert_default();
        if trigger.stale.is_some() {
            triggers.stale.get_or_insert_with(|| StaleState::new(self.nodes.len()));
        }
        triggers.armed.push(trigger);
    }

    /// The faults that triggers have become since the last call.
    pub fn take_triggered(&mut self) -> Vec<Fault> {
        self.triggers.as_mut().map(|triggers| std::mem::take(&mut triggers.faults)).unwrap_or_default()
    }

    /// Fires the trigger that waits for this message, and delivers the copies that it calls for. The network sees the
    /// message afterwards. Returns `None` if no trigger can be interested in it.
    pub(super) fn before_send(
        &mut self,
        host: &dyn RawHost,
        from: NodeId,
        to: NodeId,
        message: Handle,
    ) -> Option<Outgoing> {
        // The triggers are taken out for a moment, so that they and the engine can both be changed.
        let mut triggers = self.triggers.take_if(|triggers| !self.healed && from != to && triggers.needs_messages())?;
        let boots = self.nodes[from.index()].boots + self.nodes[to.index()].boots;
        let new =
            Outgoing { from, to, head: MessageHead::of(&host.message_bytes(message)), boots, sent_us: self.now_us };
        triggers.stale.iter_mut().for_each(|state| state.old.record_head(message, new.head));
        self.fire_first_ready(&mut triggers, &new);
        self.deliver_stale(&mut triggers, &new);
        self.triggers = Some(triggers);
        Some(new)
    }

    /// Keeps a message that arrives once, for a trigger that may deliver it again.
    pub(super) fn keep_old_message(
        &mut self,
        host: &mut dyn RawHost,
        sent: Outgoing,
        nth: u32,
        message: Handle,
        id: MessageId,
        arrival_us: u64,
    ) {
        if let Some(StaleState { old, .. }) = self.triggers.as_mut().and_then(|triggers| triggers.stale.as_mut()) {
            old.keep(host, OldMessage { sent, request: old.request_of(&sent), arrival_us, nth, message, id });
        }
    }

    /// Fires the first trigger without stale messages that waits for this message and has time for its fault.
    fn fire_first_ready(&mut self, triggers: &mut Triggers, new: &Outgoing) {
        let now_ms = self.now_us / 1_000;
        if now_ms < triggers.busy_until_ms {
            return;
        }
        let ready = |(index, trigger): (usize, &Trigger)| {
            if trigger.stale.is_some() || !self.is_awaited(trigger, new) {
                return None;
            }
            let span = triggers.span_of(trigger, new.to, now_ms)?;
            let hits_nobody = trigger.action.is_in_turn() && self.faults_in_turn(trigger, span).is_empty();
            (!hits_nobody).then_some((index, span))
        };
        let Some((index, span)) = triggers.armed.iter().enumerate().find_map(ready) else { return };
        let trigger = triggers.armed.remove(index);
        let faults = self.faults_of(&trigger, new, span);
        faults.iter().for_each(|fault| self.begin_fault_now(fault.clone()));
        triggers.faults.extend(faults.clone());
        if let Some(reservation) = Reservation::of(trigger.action, span) {
            triggers.reserved.extend(reservation.spans().map(|span| (new.to, span)));
        } else {
            let until_ms = if trigger.action.is_in_turn() { trigger.span.until_ms } else { span.until_ms };
            // A millisecond lies between two faults, so that two pauses are not one.
            triggers.busy_until_ms = until_ms + 1;
        }
        self.trace.fired.push(Fired { trigger, at_ms: now_ms, faults, copies: Vec::new(), is_ignored: false });
    }
}
