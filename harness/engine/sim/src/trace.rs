//! The trace of a run: the list of its events.
//!
//! A trace has two purposes. It is drawn, so events carry text that a learner understands. And its fingerprint tells
//! two runs of the same schedule apart, so a world must not record addresses, wall-clock time or anything else that is
//! nondeterministic.

mod record;

use std::collections::BTreeSet;

use crate::choice::Fnv;
use crate::crash_point::CrashCandidate;
use crate::fault_log::FaultLog;
use crate::inspect::Inspection;
use crate::trigger::Fired;
use crate::upkeep::{LogMarks, LogMessage};

pub use crate::event::{Event, EventId, Kind, Lane, Life, MessageId, Tone};

/// The events of one run, in the order in which they happened.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Trace {
    /// Names of the lanes, from left to right.
    pub lanes: Vec<String>,
    /// The events in time order. Events of the same instant are in the order in which they were recorded.
    pub events: Vec<Event>,
    /// Which of the events are notes that a [timer has fired](Trace::timer_fired). It is not part of the fingerprint.
    pub timer_events: BTreeSet<EventId>,
    /// The states and disks of the nodes. It is not part of the fingerprint.
    pub inspection: Inspection,
    /// Where one more crash is worth trying. It is not part of the fingerprint.
    pub crash_points: Vec<CrashCandidate>,
    /// The triggers that have fired. It is not part of the fingerprint.
    pub fired: Vec<Fired>,
    /// The faults that the world was given. It is not part of the fingerprint.
    pub faults: FaultLog,
    /// The messages and timers of the course's own log. It is not part of the fingerprint.
    pub log_marks: LogMarks,
    /// When each request and fault of a failure's "given" list begins, in milliseconds, and on which lane, as far
    /// as that is known. It is not part of the fingerprint.
    pub given: Vec<(u64, Option<Lane>)>,
    messages: u32,
    /// How many events there were. A quiet trace counts more events than it keeps.
    count: u32,
    quiet: bool,
    hash: Fnv,
}

impl Trace {
    /// An empty trace with these lanes.
    pub fn new<S: Into<String>>(lanes: impl IntoIterator<Item = S>) -> Self {
        Trace { lanes: lanes.into_iter().map(Into::into).collect(), ..Trace::default() }
    }

    /// Makes the trace quiet: it keeps no events, but only counts them and adds them to the fingerprint. That is enough
    /// for a run that will not be reported.
    ///
    /// A quiet trace has different fingerprints than a full one, because it never sees the texts.
    pub fn quietly(self) -> Self {
        Trace { quiet: true, ..self }
    }

    /// Whether events are only counted. Then there is no need to describe them.
    #[inline]
    pub fn is_quiet(&self) -> bool {
        self.quiet
    }

    /// How many events there were so far.
    pub fn len(&self) -> u32 {
        self.count
    }

    /// How many messages were sent so far. The next one gets this id.
    pub(crate) fn messages_sent(&self) -> u32 {
        self.messages
    }

    /// Whether nothing has happened yet.
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    /// The lane with that name. It is added on the right if it does not exist.
    pub fn lane(&mut self, name: &str) -> Lane {
        let index = self.lanes.iter().position(|lane| lane == name).unwrap_or_else(|| {
            self.lanes.push(name.to_owned());
            self.lanes.len() - 1
        });
        Lane(u16::try_from(index).expect("a run has few lanes"))
    }

    /// A message leaves `from` for `to`.
    pub fn send(&mut self, at_us: u64, from: Lane, to: Lane, label: impl Into<String>) -> MessageId {
        let message = MessageId(self.messages);
        self.messages += 1;
        self.push(at_us, from, Kind::Send { message, to, label: label.into() });
        message
    }

    /// Notes what a message is for, if it belongs to the course's own log. A quiet trace does not ask.
    #[inline]
    pub fn mark_message(&mut self, message: MessageId, purpose: impl FnOnce() -> Option<LogMessage>) {
        if !self.quiet {
            self.log_marks.messages.extend(purpose().map(|purpose| (message, purpose)));
        }
    }

    /// Notes whether the timer of this event is upkeep of the course's own log. A quiet trace does not ask.
    #[inline]
    pub fn mark_timer(&mut self, event: EventId, is_upkeep: impl FnOnce() -> bool) {
        if !self.quiet && is_upkeep() {
            self.log_marks.timers.insert(event);
        }
    }

    /// A message arrives at `lane`.
    #[inline]
    pub fn receive(&mut self, at_us: u64, lane: Lane, message: MessageId) -> EventId {
        self.push(at_us, lane, Kind::Receive { message })
    }

    /// A message sent by `from` gets lost.
    pub fn lost(&mut self, at_us: u64, from: Lane, message: MessageId, why: impl Into<String>) -> EventId {
        self.push(at_us, from, Kind::Lost { message, why: why.into() })
    }

    /// Something else happens. On [`Lane::WORLD`] it is about all lanes.
    pub fn note(&mut self, at_us: u64, lane: Lane, tone: Tone, text: impl Into<String>) -> EventId {
        if lane == Lane::WORLD {
            return self.world(at_us, tone, text);
        }
        self.push(at_us, lane, Kind::Note { text: text.into(), tone })
    }

    /// A timer fires. `timer` describes it; a quiet trace does not read that.
    pub fn timer_fired(&mut self, at_us: u64, lane: Lane, timer: &str) -> EventId {
        if self.quiet {
            return self.note(at_us, lane, Tone::Plain, String::new());
        }
        let id = self.note(at_us, lane, Tone::Plain, format!("timer {timer}"));
        self.timer_events.insert(id);
        id
    }

    /// Adds a note that something should have happened by this time, and did not. Later events move up by one index, so
    /// use this only for a run that has ended. On [`Lane::WORLD`] the note is about the run as a whole.
    pub fn insert_missed_deadline(&mut self, by_us: u64, lane: Lane, text: impl Into<String>) -> EventId {
        // A run ends with a whole millisecond: events within that millisecond come before the note.
        let is_the_end = self.events.last().is_none_or(|last| last.at_us / 1_000 <= by_us / 1_000);
        let index = self.events.partition_point(|event| is_the_end || event.at_us <= by_us);
        let id = if lane == Lane::WORLD {
            self.world(by_us, Tone::Bad, text)
        } else {
            self.note(by_us, lane, Tone::Bad, text)
        };
        self.events[index..].rotate_right(usize::from(!self.quiet));
        self.inspection.shift_events_from(EventId(index as u32));
        self.faults.shift_events_from(EventId(index as u32));
        for timers in [&mut self.timer_events, &mut self.log_marks.timers] {
            let later = timers.split_off(&EventId(index as u32));
            timers.extend(later.into_iter().map(|timer| EventId(timer.0 + 1)));
        }
        if self.quiet { id } else { EventId(index as u32) }
    }

    /// From here on the lane is up, down or paused.
    pub fn life(&mut self, at_us: u64, lane: Lane, state: Life, text: impl Into<String>) -> EventId {
        self.push(at_us, lane, Kind::Life { state, text: text.into() })
    }

    /// Something happens to the world as a whole.
    pub fn world(&mut self, at_us: u64, tone: Tone, text: impl Into<String>) -> EventId {
        self.push(at_us, Lane::WORLD, Kind::World { text: text.into(), tone })
    }

    /// Adds a number that tells runs apart, such as a hash of a node's state, to the fingerprint.
    pub fn add_to_fingerprint(&mut self, number: u64) {
        self.hash.word(number);
    }

    /// Two runs with the same fingerprint went the same way.
    pub fn fingerprint(&self) -> u64 {
        self.hash.finish()
    }

    // Where the kind is known, a quiet trace never builds the event.
    #[inline(always)]
    fn push(&mut self, at_us: u64, lane: Lane, kind: Kind) -> EventId {
        let id = EventId(self.count);
        self.count = self.count.checked_add(1).expect("a run has fewer than four billion events");
        self.hash.word(at_us ^ (u64::from(lane.0) << 48));
        if self.quiet {
            self.hash.word(kind.number());
        } else {
            self.keep(Event { at_us, lane, kind });
        }
        id
    }

    #[cold]
    fn keep(&mut self, event: Event) {
        event.kind.hash(&mut self.hash);
        self.take_stretches();
        self.events.push(event);
    }
}

impl Kind {
    /// A number for the event's kind and message, without the text. The tags only have to differ, and the shifts keep
    /// the fields apart: 8 bits for the tag, 32 for the message, and then the receiver.
    #[inline(always)]
    fn number(&self) -> u64 {
        match self {
            Kind::Send { message, to, .. } => 1 | u64::from(message.0) << 8 | u64::from(to.0) << 40,
            Kind::Receive { message } => 2 | u64::from(message.0) << 8,
            Kind::Lost { message, .. } => 3 | u64::from(message.0) << 8,
            Kind::Note { .. } => 4,
            Kind::Life { state, .. } => 5 | (*state as u64) << 8,
            Kind::World { .. } => 6,
        }
    }

    fn hash(&self, hash: &mut Fnv) {
        hash.word(self.number());
        match self {
            Kind::Send { label: text, .. }
            | Kind::Lost { why: text, .. }
            | Kind::Note { text, .. }
            | Kind::Life { text, .. }
            | Kind::World { text, .. } => hash.bytes(text.as_bytes()),
            Kind::Receive { .. } => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_note_about_all_lanes_is_an_event_of_the_world() {
        let mut trace = Trace::new(["n1"]);
        trace.note(0, Lane::WORLD, Tone::Fault, "it rains");
        assert!(matches!(trace.events[0].kind, Kind::World { .. }));
    }

    #[test]
    fn a_missed_deadline_is_inserted_in_time_order() {
        let at = |by_us: u64| {
            let mut trace = Trace::new(["n1"]);
            for at_us in [1_000, 2_000, 3_500] {
                trace.note(at_us, Lane(0), Tone::Plain, "tick");
            }
            let missing = trace.insert_missed_deadline(by_us, Lane(0), "nothing");
            assert_eq!(trace.events[missing.0 as usize].at_us, by_us);
            missing.0
        };
        assert_eq!([500, 2_000, 2_500, 3_000, 4_000].map(at), [0, 2, 2, 3, 3]);
    }

    #[test]
    fn a_timer_has_the_event_and_the_fingerprint_of_a_plain_note() {
        for empty in [Trace::new(["n1"]), Trace::new(["n1"]).quietly()] {
            let mut with_timer = empty.clone();
            let mut with_note = empty;
            with_timer.timer_fired(5, Lane(0), "Retry");
            with_note.note(5, Lane(0), Tone::Plain, "timer Retry");
            assert_eq!(with_timer.events, with_note.events);
            assert_eq!(with_timer.fingerprint(), with_note.fingerprint());
            assert!(with_note.timer_events.is_empty());
        }
    }

    #[test]
    fn timers_move_with_their_events_when_a_note_is_inserted() {
        let mut trace = Trace::new(["n1"]);
        for at_us in [1_000, 3_000, 4_000] {
            trace.timer_fired(at_us, Lane(0), "Retry");
        }
        trace.insert_missed_deadline(2_000, Lane(0), "nothing");
        assert_eq!(trace.timer_events, BTreeSet::from([0, 2, 3].map(EventId)));
    }

    fn trace(label: &str, at_us: u64) -> Trace {
        let mut trace = Trace::new(["client", "server"]);
        let message = trace.send(0, Lane(0), Lane(1), label);
        trace.receive(at_us, Lane(1), message);
        trace
    }

    #[test]
    fn runs_that_went_the_same_way_have_the_same_fingerprint() {
        assert_eq!(trace("get", 5).fingerprint(), trace("get", 5).fingerprint());
    }

    #[test]
    fn another_word_or_another_time_is_another_fingerprint() {
        assert_ne!(trace("get", 5).fingerprint(), trace("put", 5).fingerprint());
        assert_ne!(trace("get", 5).fingerprint(), trace("get", 6).fingerprint());
    }
}
