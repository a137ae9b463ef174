//! The history of one simulated run: every call of the sender and the receiver, and every write to the link between
//! them. The rules decide from it whether the run was correct.

use explore::Violation;
use runtime::hex;
use sim::{EventId, Lane};

use super::super::contract::*;
use super::peer::Stream;
use super::schedule::{Entry, Forgery, Setup};

/// How long a call may take before it counts as one that never returns. Scheduled stalls and pauses are added to it, so
/// it only has to be well above the time that a slow link needs for what the sender holds.
pub const CALL_TIMEOUT_MS: u64 = 20_000;

/// The lane of the sender.
pub const SENDER: Lane = Lane(0);

/// The lane of the receiver.
pub const RECEIVER: Lane = Lane(1);

/// Everything that was observed in a run.
pub struct History {
    pub setup: Setup,
    /// The records that the sender was given. If the receiver is tested alone, the records that the stream was made of.
    pub sent: Vec<Sent>,
    pub finish: Option<Finish>,
    /// The bytes on the wire, parsed into frames.
    pub wire: Stream,
    pub wire_bytes: usize,
    pub writes: Vec<LinkWrite>,
    /// Every call of `next`.
    pub next_calls: Vec<NextCall>,
    /// When the silence after a forged frame ended, if it ended before the run did.
    pub silent_until_ms: Option<u64>,
    /// The most memory that was allocated while a receiver worked, beyond what was allocated before.
    pub peak_bytes: usize,
    /// The memory that was freed when the receiver was dropped at the end.
    pub left_bytes: usize,
    /// The number of the first write that failed, and when it failed.
    pub broke: Option<(usize, Moment)>,
    /// The times at which writes were dropped before they had returned.
    pub dropped_ms: Vec<u64>,
    /// The first damage to the stream, and the event that shows it.
    pub damage: Option<(Damage, EventId)>,
    /// Whether the receiver's caller rests between its calls.
    pub has_slow_reader: bool,
}

/// A kind of damage to the stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Damage {
    /// A byte has arrived changed.
    ChangedByte,
    /// The link has ended before the end frame.
    Cut,
    /// A frame is missing, duplicated or out of order.
    MisplacedFrame,
    /// A frame is one that no sender writes.
    Forged(Forgery),
    /// A write has failed.
    BrokenLink,
}

impl History {
    /// The history of a run that has not begun.
    pub fn new(setup: &Setup, entries: &[Entry]) -> Self {
        History {
            setup: setup.clone(),
            sent: Vec::new(),
            finish: None,
            wire: Stream::default(),
            wire_bytes: 0,
            writes: Vec::new(),
            next_calls: Vec::new(),
            silent_until_ms: None,
            peak_bytes: 0,
            left_bytes: 0,
            broke: None,
            dropped_ms: Vec::new(),
            damage: None,
            has_slow_reader: entries.iter().any(|entry| matches!(entry, Entry::SlowReader { .. })),
        }
    }

    /// Whether a write was dropped together with a `send` that its caller gave up.
    pub fn caller_cancelled_a_write(&self) -> bool {
        self.sent.iter().any(|sent| sent.given_up && self.dropped_ms.contains(&sent.ended.at_ms))
    }
}

/// A record that was given to the sender.
#[derive(Clone, Debug)]
pub struct Sent {
    pub record: Vec<u8>,
    /// When `send` was called.
    pub began: Moment,
    /// When `send` returned, or was given up.
    pub ended: Moment,
    /// The result of `send`; `None` if it did not return.
    pub outcome: Option<Result<(), SendError>>,
    /// Whether the caller cancelled the `send` by dropping its future.
    pub given_up: bool,
    /// The trace event for the return of `send`.
    pub event: Option<EventId>,
}

impl Sent {
    /// How long the call took.
    pub fn lasted_ms(&self) -> u64 {
        self.ended.at_ms - self.began.at_ms
    }

    /// Makes the end of this `send` the last event in the report of the violation.
    pub fn ending_the_report_of(&self, violation: Violation) -> Violation {
        match self.event {
            Some(event) => violation.at(event),
            None => violation.with_remark_at_ms(
                self.ended.at_ms,
                SENDER,
                format!("send: {}", outcome(self.outcome.as_ref(), self.lasted_ms())),
            ),
        }
    }

    /// A record that the harness puts on the wire itself, when only the receiver is under test.
    pub fn by_harness(record: Vec<u8>) -> Self {
        let began = Moment::default();
        let ended = Moment::default();
        Sent { record, began, ended, outcome: Some(Ok(())), given_up: false, event: None }
    }
}

/// The end of a stream, as the sender's caller saw it.
#[derive(Clone, Debug)]
pub struct Finish {
    pub began_ms: u64,
    pub ended: Moment,
    /// How many bytes were on the wire when `finish` began.
    pub wire_before: usize,
    pub outcome: Option<Result<(), SendError>>,
}

impl Finish {
    /// How long the call took.
    pub fn lasted_ms(&self) -> u64 {
        self.ended.at_ms - self.began_ms
    }
}

/// A call of `next`.
#[derive(Clone, Debug)]
pub struct NextCall {
    /// How many bytes had been taken off the link when `next` was called.
    pub taken_before: usize,
    pub at_ms: u64,
    /// The result of `next`; `None` if it did not return.
    pub outcome: Option<Result<Option<Vec<u8>>, ReceiveError>>,
    /// The trace event for the return of `next`.
    pub event: EventId,
}

/// A point in a run. Two events of the same millisecond still have an order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    /// Virtual time.
    pub at_ms: u64,
    /// How many events came before.
    pub nth: u64,
}

/// A write, as the link saw it.
#[derive(Clone, Copy, Debug)]
pub struct LinkWrite {
    /// The offset of the write's first byte in the stream.
    pub from: usize,
    /// The offset after the write's last byte, once that is written.
    pub to: usize,
    /// When it was the writer's turn.
    pub began_ms: u64,
    /// When the write returned; `None` if it never returned, or returned an error.
    pub ended: Option<Moment>,
}

/// The records that `send` took, with their numbers. A record that was given up counts as taken if it is on the wire,
/// so a scenario must make it differ from all others.
pub fn taken(history: &History) -> impl Iterator<Item = (usize, &Sent)> {
    let on_the_wire = |sent: &Sent| history.wire.records().any(|(_, record)| *record == sent.record);
    let is_taken = move |sent: &Sent| sent.outcome == Some(Ok(())) || sent.given_up && on_the_wire(sent);
    history.sent.iter().enumerate().filter(move |(_, sent)| is_taken(sent))
}

/// When the write that carries this byte was over; the last write, if the stream is shorter.
pub fn written_ms(history: &History, byte: usize) -> u64 {
    match history.writes.iter().rfind(|write| write.from <= byte) {
        Some(write) => write.ended.map_or(write.began_ms, |ended| ended.at_ms),
        None => history.finish.as_ref().map_or(0, |finish| finish.ended.at_ms),
    }
}

/// The length of a record and its beginning: as text if it is text, and otherwise in hex.
pub fn describe_record(record: &[u8]) -> String {
    const TEXT_BYTES: usize = 24;
    const HEX_BYTES: usize = 12;
    let start = |bytes: usize| (&record[..record.len().min(bytes)], if record.len() > bytes { "…" } else { "" });
    let (text, more) = start(TEXT_BYTES);
    if text.iter().all(|byte| byte.is_ascii_graphic() || byte.is_ascii_whitespace()) {
        return format!("{} bytes, \"{}{more}\"", record.len(), text.escape_ascii());
    }
    let (bytes, more) = start(HEX_BYTES);
    format!("{} bytes, hex {}{more}", record.len(), hex::inline(bytes))
}

/// Describes record `nth`, or returns `end` if there is no such record.
pub fn describe_nth_record(records: &[Vec<u8>], nth: usize, end: &str) -> String {
    records.get(nth).map_or(end.to_owned(), |record| describe_record(record))
}

/// The records that the receiver returned.
pub fn received(history: &History) -> Vec<Vec<u8>> {
    let records = history.next_calls.iter().filter_map(|call| match &call.outcome {
        Some(Ok(Some(record))) => Some(record.clone()),
        _ => None,
    });
    records.collect()
}

/// The result and the duration of a call, in words.
pub fn outcome<T: std::fmt::Debug>(outcome: Option<&T>, after_ms: u64) -> String {
    match outcome {
        Some(outcome) => format!("{outcome:?} after {after_ms} ms"),
        None => format!("nothing after {after_ms} ms"),
    }
}

/// The result of a call of `next`, in words.
pub fn describe_call(call: &NextCall) -> String {
    match &call.outcome {
        Some(Ok(Some(record))) => format!("a record of {}", describe_record(record)),
        Some(Ok(None)) => "None".to_owned(),
        Some(Err(error)) => format!("{error:?}"),
        None => format!("nothing after {CALL_TIMEOUT_MS} ms"),
    }
}
