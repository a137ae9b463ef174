//! Sorts the history of a run by request: its calls, the gate's decisions, the computed values and the answers.
//!
//! The terms *call*, *gate*, *machine* and *served* are defined in `overload/mod.rs`.

use std::collections::BTreeMap;

use harness::NodeId;
use harness::processes::{Fact, TimedFact};
use sim::{EventId, Span};

use crate::overload::contract::{Job, Message, PATIENCE_MS, Request, Value};
use crate::overload::world::{Heard, History, Input, Output, Service, gate, machine};

/// An observation, with its time and its event in the trace.
#[derive(Clone, Copy)]
pub struct Timed<T> {
    /// The time, in microseconds.
    pub at_us: u64,
    /// The event that shows it.
    pub event: EventId,
    /// The request, message or value that was observed.
    pub item: T,
}

impl<T> Timed<T> {
    fn new(observed: &TimedFact<Service>, item: T) -> Self {
        Timed { at_us: observed.at_us, event: observed.event, item }
    }

    /// The time, in milliseconds.
    pub fn ms(&self) -> u64 {
        self.at_us / 1_000
    }

    /// Whether the time is in this span.
    pub fn is_in(&self, span: Span) -> bool {
        (span.from_ms..span.until_ms).contains(&self.ms())
    }
}

/// Whether this time is within the limit. Nodes read whole milliseconds, so less than one more is tolerated.
pub fn is_within(duration_us: u64, limit_ms: u64) -> bool {
    duration_us / 1_000 <= limit_ms
}

/// All observations for one id of one client. Wrong code may use an id that no request has.
#[derive(Default)]
pub struct Record {
    /// The request.
    pub request: Option<Timed<Request>>,
    /// The client's answers.
    pub answers: Vec<Timed<Option<Value>>>,
    /// The calls, when they reached the gate.
    pub calls: Vec<Timed<Request>>,
    /// The gate's `Start`, `Refused` and `Done` that have arrived, when they were sent.
    pub decisions: Vec<Timed<Message>>,
    /// The values that were computed.
    pub values: Vec<Timed<Value>>,
    /// The calls that the unreliable gate has failed.
    pub failures: Vec<Timed<()>>,
}

impl Record {
    /// Whether this value was computed for the request.
    pub fn was_computed(&self, value: Value) -> bool {
        self.values.iter().any(|computed| computed.item == value)
    }

    /// The gate's `Start`s.
    pub fn starts(&self) -> impl Iterator<Item = &Timed<Message>> {
        self.decisions.iter().filter(|it| matches!(it.item, Message::Start(_)))
    }

    /// Whether the answer has a true value and came within this time.
    pub fn is_served_within(&self, limit_ms: u64) -> bool {
        let (Some(request), Some(answer)) = (self.request, self.answers.first()) else { return false };
        answer.item.is_some_and(|value| self.was_computed(value))
            && is_within(answer.at_us.saturating_sub(request.at_us), limit_ms)
    }

    /// Whether the request was served.
    pub fn is_served(&self) -> bool {
        self.is_served_within(PATIENCE_MS)
    }
}

/// The records of a run.
pub struct Ledger<'a> {
    /// The run.
    pub history: &'a History,
    /// The record of each id of each client.
    pub records: BTreeMap<Job, Record>,
}

/// A request and its record.
#[derive(Clone, Copy)]
pub struct RequestEntry<'a> {
    /// The client and the id of the request.
    pub job: Job,
    pub request: Timed<Request>,
    pub record: &'a Record,
}

impl<'a> Ledger<'a> {
    /// Sorts the facts of a run by request.
    pub fn of(history: &'a History) -> Self {
        let mut ledger = Ledger { history, records: BTreeMap::new() };
        let mut heard = vec![0; history.run.nodes];
        for observed in &history.facts {
            let own = |id| Job { client: observed.node, id };
            match observed.fact {
                Fact::Request(Input::Request(it)) => ledger.record(own(it.id)).request = Some(Timed::new(observed, it)),
                Fact::Output(Output::Answer(it)) => {
                    ledger.record(own(it.id)).answers.push(Timed::new(observed, it.value))
                }
                Fact::Output(Output::Computed(job, value)) => {
                    ledger.record(job).values.push(Timed::new(observed, value))
                }
                Fact::Output(Output::Failed(job, _)) => ledger.record(job).failures.push(Timed::new(observed, ())),
                // A node's view is noted again after each output, also if no message has arrived since.
                Fact::Shows(Heard { count, last: Some((from, message)) }) if count > heard[observed.node.index()] => {
                    heard[observed.node.index()] = count;
                    ledger.record_message(observed, from, message);
                }
                _ => {}
            }
        }
        ledger
    }

    fn record(&mut self, job: Job) -> &mut Record {
        self.records.entry(job).or_default()
    }

    fn record_message(&mut self, observed: &TimedFact<Service>, from: NodeId, message: Message) {
        let to = observed.node;
        let job = match message {
            _ if from == to => return,
            Message::Call(call) if to == gate() => {
                return self.record(Job { client: from, id: call.id }).calls.push(Timed::new(observed, call));
            }
            Message::Start(job) if (from, to) == (gate(), machine()) => job,
            Message::Refused(id) | Message::Done(id, _) if from == gate() => Job { client: to, id },
            _ => return,
        };
        let at_us = observed.at_us.saturating_sub(self.latency_us(to));
        self.record(job).decisions.push(Timed { at_us, event: observed.event, item: message });
    }

    /// How long a message takes between the gate and this node. That is fixed for a run, and the same in both
    /// directions. So the arrival of a message tells when it was sent.
    pub fn latency_us(&self, node: NodeId) -> u64 {
        let longer = self.history.run.longer_us.iter().find(|(from, ..)| *from == node);
        self.history.run.latency_us.0 + longer.map_or(0, |(.., by_us)| *by_us)
    }

    /// All requests, in the order in which they were made.
    pub fn requests(&self) -> Vec<RequestEntry<'_>> {
        let mut entries: Vec<_> = self
            .records
            .iter()
            .filter_map(|(job, record)| Some(RequestEntry { job: *job, request: record.request?, record }))
            .collect();
        entries.sort_by_key(|RequestEntry { request, .. }| (request.at_us, request.event));
        entries
    }

    /// How many jobs had been started and not finished before this time, in microseconds.
    pub fn running_at(&self, at_us: u64) -> u64 {
        let started = self.records.values().flat_map(Record::starts).filter(|it| it.at_us < at_us).count();
        let finished = self.records.values().flat_map(|record| &record.values).filter(|it| it.at_us < at_us).count();
        started.saturating_sub(finished) as u64
    }

    /// How many requests got their value in this span, in time.
    pub fn served_in(&self, span: Span) -> u64 {
        self.records.values().filter(|record| record.is_served() && record.answers[0].is_in(span)).count() as u64
    }
}
