//! Which faults a run was given, and what each of them did.
//!
//! A schedule says what should go wrong. What did go wrong depends on the code under test: a message may never be sent,
//! a crash may find nothing unsynced, and the end of all faults cuts a long one short. The report of a failure tells
//! what did go wrong, and takes it from this log.

use crate::event::EventId;
use crate::fault::Fault;
use crate::node_id::NodeId;

/// If the planned end of all faults is this near to the end of the last one, they count as the same time. Schedules
/// have only whole milliseconds.
pub const END_SLACK_US: u64 = 2_000;

/// The faults of a run. It lists none if the trace is quiet, which means that the run will not be reported.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FaultLog {
    /// The faults, in the order in which the world was given them.
    pub(crate) injected: Vec<Injected>,
    /// The time at which the world has ended all faults, in microseconds.
    pub(crate) healed_us: Option<u64>,
    /// The event that says so, unless a person who steers the run by hand has added faults.
    pub heal_event: Option<EventId>,
    /// The requests that have found their node down: the time in milliseconds, and the node.
    pub missed_requests: Vec<(u64, NodeId)>,
    /// The arrivals of the [late copies](crate::Trace::record_late_copies) that the exercise's own nodes have sent, in
    /// order.
    pub late_copies: Vec<EventId>,
    /// The requests whose node or time was chosen during the run, in order.
    pub aimed_requests: Vec<AimedRequest>,
    /// The effect of each fault, once the run has ended.
    pub(crate) effects: Vec<FaultEffect>,
}

/// A request whose node was chosen during the run, such as one to the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct AimedRequest {
    /// The entry of the schedule that it comes from.
    pub source: Source,
    /// When it was made, in microseconds.
    pub at_us: u64,
    /// The node that was asked.
    pub node: NodeId,
}

/// Where a fault comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// An entry of the schedule that names this very fault.
    Entry,
    /// An entry whose target was chosen during the run. The number tells such entries apart.
    Aimed(u32),
    /// A [trigger](crate::trigger).
    Trigger,
    /// A world that describes its faults in its own words.
    Other,
}

/// A fault, and the events that the engine has recorded for it during the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Injected {
    pub fault: Fault,
    pub source: Source,
    /// The events at which it begins, each time that it does.
    pub beginnings: Vec<EventId>,
    /// The last event at which it ends.
    pub end: Option<EventId>,
    /// The most unsynced writes that one of its crashes has kept, and whether one has torn a record.
    pub kept_writes: usize,
    pub has_torn: bool,
    /// If a crash of the node that this fault had taken down has put the restart off: its time in microseconds, or
    /// `u64::MAX` for never.
    pub later_restart_us: Option<u64>,
}

/// The effect that a fault has had in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultEffect {
    /// The fault as the world was given it.
    pub planned: Fault,
    /// The fault as it has happened: it ends when it did end, and a crash keeps only the writes that there were.
    pub happened: Fault,
    /// Where the fault comes from.
    pub source: Source,
    /// The events at which it begins: a crash, a pause, the start of a partition. A fault of one message has none.
    pub beginnings: Vec<EventId>,
    /// The last event at which it ends, such as a restart.
    pub end: Option<EventId>,
    /// The first message that it has hit.
    pub first_hit: Option<Hit>,
    /// When it was over and its last message had arrived, in microseconds; `None` if it lasts beyond the run. A node
    /// that never restarts and a clock that stays wrong count as over when they begin.
    pub over_us: Option<u64>,
}

/// A message that a fault has lost, delayed or duplicated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hit {
    /// The event at which it is sent.
    pub sent: EventId,
    /// The event that shows the fault: the loss, the late arrival, or the second arrival.
    pub shown: Option<EventId>,
}

impl FaultEffect {
    /// The first event that shows the fault; `None` if it has done nothing.
    pub fn first_event(&self) -> Option<EventId> {
        self.beginnings.first().copied().or(self.first_hit.map(|hit| hit.sent))
    }

    /// Whether it is a fault of the network that has hit no message.
    pub fn is_idle(&self) -> bool {
        self.planned.victim().is_none() && self.first_hit.is_none()
    }
}

impl FaultLog {
    pub(crate) fn record_injection(&mut self, fault: &Fault, source: Source) {
        let fault = fault.clone();
        let beginnings = Vec::new();
        self.injected.push(Injected {
            fault,
            source,
            beginnings,
            end: None,
            kept_writes: 0,
            has_torn: false,
            later_restart_us: None,
        });
    }

    /// Records the event at which the fault with this index begins or ends.
    pub(crate) fn record_transition(&mut self, fault: u32, begins: bool, event: EventId) {
        let Some(injected) = self.injected.get_mut(fault as usize) else { return };
        if begins { injected.beginnings.push(event) } else { injected.end = Some(event) }
    }

    pub(crate) fn record_damage(&mut self, fault: u32, kept_writes: usize, has_torn: bool) {
        let Some(injected) = self.injected.get_mut(fault as usize) else { return };
        injected.kept_writes = injected.kept_writes.max(kept_writes);
        injected.has_torn |= has_torn;
    }

    /// Records that the node of this crash restarts only at that time, or never.
    pub(crate) fn record_later_restart(&mut self, fault: u32, at_us: Option<u64>) {
        let Some(injected) = self.injected.get_mut(fault as usize) else { return };
        injected.later_restart_us = Some(at_us.unwrap_or(u64::MAX));
    }

    pub(crate) fn record_heal(&mut self, at_us: u64) {
        self.healed_us = Some(at_us);
    }

    /// Makes room for an event at this index: the events from there on move up by one.
    pub(crate) fn shift_events_from(&mut self, first: EventId) {
        let of_faults = self.effects.iter_mut().flat_map(|effect| {
            let hit = effect.first_hit.iter_mut().flat_map(|hit| [&mut hit.sent].into_iter().chain(&mut hit.shown));
            effect.beginnings.iter_mut().chain(&mut effect.end).chain(hit)
        });
        let events = of_faults.chain(&mut self.heal_event).chain(&mut self.late_copies);
        events.filter(|event| **event >= first).for_each(|event| event.0 += 1);
    }
}
