//! The history of one simulated TLS session: the calls of the two ends, their results, and the bytes on the wire. The
//! rules decide from it whether the run was correct.
//!
//! An `EventId` refers to the trace, from which a failure report draws its sequence diagram.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use sim::EventId;

use super::super::contract::ChannelError;
use super::schedule::{Entry, Pose, Setup, Side, Tamper};

/// Everything that was observed in a run.
pub struct History {
    pub setup: Setup,
    pub entries: Vec<Entry>,
    /// The client's end and the server's.
    pub sides: [SideHistory; 2],
    /// The end to which a recording was replayed: its side, and what it saw.
    pub replayed: Option<(Side, SideHistory)>,
    /// The side of a second end in the same program, and what it saw in its own session.
    pub another: Option<(Side, SideHistory)>,
    /// The side and history of an end when the other end connected again without a trusted certificate.
    pub returned: Option<(Side, SideHistory)>,
}

impl History {
    /// The history of that end.
    pub fn at(&self, side: Side) -> &SideHistory {
        &self.sides[side as usize]
    }

    /// The way in which that end misbehaves, if it does.
    pub fn pose(&self, side: Side) -> Option<Pose> {
        self.entries.iter().find_map(|entry| match entry {
            Entry::Poses { who, what } if *who == side => Some(*what),
            _ => None,
        })
    }

    /// Whether several tasks of that end send at the same time, so that its messages come in any order.
    pub fn sends_concurrently(&self, side: Side) -> bool {
        self.entries.iter().any(|entry| matches!(entry, Entry::SayTogether { who, .. } if *who == side))
    }

    /// Whether that end drops the channel as soon as its sends have returned.
    pub fn leaves(&self, side: Side) -> bool {
        self.entries.contains(&Entry::Leaves { who: side })
    }

    /// The ends under test.
    pub fn tested_sides(&self) -> impl Iterator<Item = Side> + '_ {
        Side::ALL.into_iter().filter(|side| self.setup.is_tested(*side))
    }
}

/// The history of one end.
#[derive(Clone, Debug, Default)]
pub struct SideHistory {
    /// The result of `open`; `None` if it was still waiting a long time after its timeout.
    pub opened: Option<Result<(), ChannelError>>,
    pub open_took_ms: u64,
    /// When `open` returned.
    pub open_ms: u64,
    /// The trace event for the result of `open`.
    pub open_event: Option<EventId>,
    /// Every message that this end was given to send.
    pub sent: Vec<SentMessage>,
    /// Every message that this end received.
    pub received: Vec<Vec<u8>>,
    /// When this end first called `receive`, or called it again after it was busy.
    pub receiving_from_ms: u64,
    /// When this end received each message, and the trace event for it.
    pub received_at: Vec<(u64, EventId)>,
    /// How this end's receiving ended; `None` if it was still waiting at the end of the run.
    pub end: Option<Result<(), ChannelError>>,
    pub end_ms: u64,
    /// The trace event for the end of receiving.
    pub end_event: Option<EventId>,
    /// The later calls, if receiving had ended in an error.
    pub later: Vec<LaterCall>,
    /// When this end was told to close the channel (0 if never), and what `close` returned.
    pub close_ms: u64,
    pub closed: Option<Result<(), ChannelError>>,
    /// The trace event for the call of `close`.
    pub close_event: Option<EventId>,
    /// The sends after a successful `close`.
    pub after_close: Vec<SentMessage>,
    /// Everything this end handed to the wire, piece by piece.
    pub wire: Vec<Vec<u8>>,
    /// The times at which this end handed bytes to the wire.
    pub handed_ms: Vec<u64>,
    /// When this end's direction of the stream ended.
    pub ended_ms: Option<u64>,
    /// Every instant at which this end's bytes, or the end of its stream, arrived at the other end.
    pub arrivals_ms: Vec<u64>,
    /// How this end's bytes were tampered with on the way.
    pub tampered: Vec<Tamper>,
    /// The trace event for the first tampering that did more than delay them.
    pub tamper_event: Option<EventId>,
    /// If this end failed: whether its direction of the stream ended soon after.
    pub ended_after_failure: Option<bool>,
}

impl SideHistory {
    /// Whether `open` has failed.
    pub fn refused(&self) -> bool {
        matches!(self.opened, Some(Err(_)))
    }

    /// The result that ended this end's session: the error of `open`, or else the result of the last `receive`.
    pub fn final_result(&self) -> &Option<Result<(), ChannelError>> {
        if self.refused() { &self.opened } else { &self.end }
    }

    /// The trace event for what [`final_result`](Self::final_result) returns. An end that never got that far has its
    /// last event.
    pub fn final_event(&self) -> Option<EventId> {
        if self.refused() { self.open_event } else { self.last_event() }
    }

    /// The trace event for the last result of `receive`, or else for that of `open`.
    pub fn last_event(&self) -> Option<EventId> {
        self.end_event.or(self.received_at.last().map(|(_, event)| *event)).or(self.open_event)
    }

    /// Whether this end was told to close the channel before its receiving ended.
    pub fn had_closed(&self) -> bool {
        !self.refused() && (1..=self.end_ms).contains(&self.close_ms)
    }

    /// Whether this end has a session.
    pub fn is_open(&self) -> bool {
        matches!(self.opened, Some(Ok(())))
    }
}

/// A message that an end was given to send.
#[derive(Clone, Debug)]
pub struct SentMessage {
    pub message: Vec<u8>,
    /// The result of `send`; `None` if it was still waiting a long time later.
    pub result: Option<Result<(), ChannelError>>,
    pub at_ms: u64,
    pub took_ms: u64,
    /// The trace event for the call of `send`, unless the session was already over.
    pub event: Option<EventId>,
}

impl SentMessage {
    /// When `send` returned, or when its caller stopped waiting.
    pub fn ended_ms(&self) -> u64 {
        self.at_ms + self.took_ms
    }
}

/// A call that was made after the session had failed.
#[derive(Clone, Debug)]
pub struct LaterCall {
    pub name: &'static str,
    /// Its result; `None` if it was still waiting a long time later.
    pub result: Option<Result<(), ChannelError>>,
    pub at_ms: u64,
}

impl LaterCall {
    /// The call that has sent this message.
    pub fn of_send(sent: &SentMessage) -> Self {
        LaterCall { name: "send", result: sent.result.clone(), at_ms: sent.ended_ms() }
    }
}
