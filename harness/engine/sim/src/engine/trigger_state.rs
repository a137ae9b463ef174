//! The state of the [`Trigger`]s of a run.
//!
//! Triggers adapt to the code under test. So this state includes the lengths of the timers that nodes have set, from
//! which a fault may take its length, and the old messages that a trigger may deliver again (*stale* messages).
//!
//! The engine fires triggers in `triggers.rs` and `stale.rs`; this file only keeps their books. There are three cases.
//! Most triggers take turns, one fault at a time (`busy_until_ms`). Those that duplicate a message and then crash its
//! receiver may overlap, and keep out of each other's way with a [`Reservation`]. Those with stale messages stay active
//! after they fire ([`ActiveTrigger`]), because they deliver more copies as the run goes on.
//!
//! The terms *armed* and *fire* are defined in `engine/mod.rs`.

use std::collections::BTreeMap;
use std::ops::Range;

use super::old_messages::{OldMessages, Outgoing};
use crate::fault::{Fault, Span};
use crate::host::Handle;
use crate::node_id::NodeId;
use crate::trace::MessageId;
use crate::trigger::{Action, Length, Stale, Trigger};

/// The triggers of a run, and what they need to know of it.
#[derive(Default)]
pub(super) struct Triggers {
    /// The triggers that have not fired yet.
    pub armed: Vec<Trigger>,
    /// Triggers without stale messages don't fire before this time, because the fault of an earlier one still lasts.
    /// Overlapping pauses or delays could add up to more than a contract allows.
    pub busy_until_ms: u64,
    /// The spans of all [`Reservation`]s, each with its node.
    pub reserved: Vec<(NodeId, Span)>,
    /// The length of the last timer in each of the [buckets](bucket_of) that has had one, in milliseconds.
    timers_ms: BTreeMap<u32, u64>,
    /// `None` unless some trigger delivers stale messages, so that other runs don't pay for keeping old ones.
    pub stale: Option<StaleState>,
    /// The faults that triggers have become, until the code that runs the world takes them for the run's history.
    pub faults: Vec<Fault>,
}

/// Groups timers of about the same length, in two buckets for each power of two. Otherwise the many lengths of one
/// random timeout would crowd out the other timers.
fn bucket_of(length_ms: u64) -> u32 {
    // The logarithm of the square is twice that of the length. So 128 to 181 ms share a bucket, as do 182 to 255 ms.
    u128::from(length_ms).pow(2).ilog2()
}

/// The times in which an [`Action::DuplicateThenCrash`] needs the receiver of its message for itself. Several such
/// triggers may be under way at once, and the crash of one must not swallow the message of another.
#[derive(Clone, Copy)]
pub(super) struct Reservation {
    /// The original message is in flight.
    original: Span,
    /// The copy is in flight, and then the receiver is down.
    copy_and_crash: Span,
}

impl Reservation {
    /// The reservation for a message that is sent at the start of `span` and again at its end. Other actions need none.
    pub fn of(action: Action, span: Span) -> Option<Self> {
        let Action::DuplicateThenCrash { latency_ms, down_ms } = action else { return None };
        // The current millisecond has partly passed, so a message may arrive in the one after its latency.
        let flight_ms = latency_ms + 1;
        Some(Reservation {
            original: Span::new(span.from_ms, span.from_ms + flight_ms),
            copy_and_crash: Span::new(span.until_ms, span.until_ms + flight_ms + down_ms),
        })
    }

    pub fn spans(self) -> [Span; 2] {
        [self.original, self.copy_and_crash]
    }
}

impl Triggers {
    /// Whether another trigger needs this node at some time of the span, its end included.
    fn is_reserved(&self, node: NodeId, span: Span) -> bool {
        let overlaps = |other: &Span| other.from_ms <= span.until_ms && span.from_ms <= other.until_ms;
        self.reserved.iter().any(|(other, its_span)| *other == node && overlaps(its_span))
    }

    /// The span of the fault if the trigger fires now, at a message to `to`. It is cut short to end within the
    /// trigger's own span. `None` if the trigger can't fire: no time is left, its length needs a timer that no node has
    /// set, or another trigger has reserved the receiver.
    pub fn span_of(&self, trigger: &Trigger, to: NodeId, now_ms: u64) -> Option<Span> {
        // After a `DuplicateThenCrash`'s span, the copy still has to arrive and the receiver has to restart. The
        // reservation for an empty span measures that time, which has to fit too.
        let shortest = Reservation::of(trigger.action, Span::new(now_ms, now_ms));
        let earliest_end_ms = shortest.map_or(now_ms, |reservation| reservation.copy_and_crash.until_ms);
        let left_ms = trigger.span.until_ms.checked_sub(earliest_end_ms)?;
        let span = Span::new(now_ms, now_ms + self.length_ms(trigger.length)?.min(left_ms));
        let mut needed = Reservation::of(trigger.action, span).into_iter().flat_map(Reservation::spans);
        (left_ms > 0 && !needed.any(|needed| self.is_reserved(to, needed))).then_some(span)
    }

    /// Whether a trigger may still react to a message. Triggers recognise a message by its bytes, so otherwise the
    /// engine saves the time to encode it.
    pub fn needs_messages(&self) -> bool {
        !self.armed.is_empty() || self.stale.as_ref().is_some_and(StaleState::has_active_triggers)
    }

    /// Notes that some node has set a timer of this length.
    pub fn record_timer(&mut self, after_us: u64) {
        // Faults last whole milliseconds, and a length of 0 has no logarithm, and so no bucket.
        if after_us >= 1_000 {
            self.timers_ms.insert(bucket_of(after_us / 1_000), after_us / 1_000);
        }
    }

    /// Notes the last message delivered on a link. What the receiver sends back next is taken for the reply to it.
    pub fn record_delivery(&mut self, from: NodeId, to: NodeId, message: Handle) {
        self.stale.iter_mut().for_each(|state| state.old.record_delivery(from, to, message));
    }

    /// The length of a trigger's fault. It is `None` if it depends on a timer, and no suitable one has been set yet.
    pub fn length_ms(&self, length: Length) -> Option<u64> {
        let (nth, percent, offset_ms, max_ms) = match length {
            Length::Ms(ms) => return Some(ms),
            Length::NearTimer { nth, percent, offset_ms, max_ms } => (nth, percent, offset_ms, max_ms),
        };
        let scaled =
            |timer_ms: &u64| (timer_ms.saturating_mul(percent.into()) / 100).checked_add_signed(offset_ms.into());
        let lengths_ms = self.timers_ms.values().filter_map(scaled).filter(|ms| (1..=max_ms).contains(ms));
        // `nth` was drawn before the run, when the number of timers was unknown, so it wraps around.
        let index = usize::from(nth).checked_rem(lengths_ms.clone().count())?;
        lengths_ms.into_iter().nth(index)
    }
}

/// The state of the triggers that deliver copies of old messages.
pub(super) struct StaleState {
    /// The earlier messages of the run that may be delivered again.
    pub old: OldMessages,
    /// The triggers that have fired and are not over.
    pub active_triggers: Vec<ActiveTrigger>,
    /// Messages to drop when they arrive: their sender, and a range of ids. A trigger's fault begins only when a node
    /// has reacted to a copy, but counts from when the trigger fired. The network has accepted these in between.
    pub lost: Vec<(NodeId, Range<u32>)>,
}

impl StaleState {
    pub fn new(nodes: usize) -> Self {
        StaleState { old: OldMessages::new(nodes), active_triggers: Vec::new(), lost: Vec::new() }
    }

    fn has_active_triggers(&self) -> bool {
        !self.active_triggers.is_empty()
    }
}

/// A trigger with stale messages that has fired.
pub(super) struct ActiveTrigger {
    /// Its index in [`Trace::fired`](crate::Trace::fired).
    pub fired_index: usize,
    /// The kind of old message that it delivers.
    pub stale: Stale,
    /// The message that fired it.
    pub cause: Outgoing,
    /// The id of that message, which is the first that the trigger's fault loses.
    pub cause_id: MessageId,
    pub phase: Phase,
}

/// The two phases of an [`ActiveTrigger`]. Correct code ignores nearly all old messages, and a fault for each would
/// leave a run no time for anything else. So the fault begins only if a first copy, a *probe*, makes its receiver
/// change its state, write or output something.
pub(super) enum Phase {
    /// It tests whether the nodes react to an old message at all. `probes` are the copies that it has sent for that.
    Probing { probes: Vec<MessageId> },
    /// A node has reacted, so the trigger's fault has begun. It lasts up to and including this microsecond.
    Faulting { last_us: u64 },
}

impl ActiveTrigger {
    pub fn is_probing(&self) -> bool {
        matches!(self.phase, Phase::Probing { .. })
    }

    pub fn has_probe(&self, id: MessageId) -> bool {
        matches!(&self.phase, Phase::Probing { probes } if probes.contains(&id))
    }

    /// Whether the trigger still sends copies. Probes are sent only at the instant at which it has fired.
    pub fn sends_copies_at(&self, now_us: u64) -> bool {
        match self.phase {
            Phase::Probing { .. } => now_us <= self.cause.sent_us,
            Phase::Faulting { last_us } => now_us <= last_us,
        }
    }

    /// Whether it sends no more copies, and its probes have arrived.
    pub fn is_over(&self, now_us: u64, probe_latency_us: u64) -> bool {
        !self.sends_copies_at(now_us) && now_us > self.cause.sent_us + probe_latency_us
    }
}
