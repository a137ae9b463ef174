//! Checks the deadlines of deliveries and the budget of packets, on a recorded run that is indexed by message.
//!
//! A *survivor* is a node that never crashes.
//!
//! The terms *message* and *cause* are defined in `causal_broadcast/mod.rs`.

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History, TimedFact};
use render::explain::{ms, ms_of_us, plural};
use sim::{Fault, Lane, Span};

use super::faults;
use super::message_log::{Meaning, MessageId, MessageLog};
use crate::causal_broadcast::contract::{REPAIR_MS, WAIT_MS, budget};
use crate::causal_broadcast::world::Broadcasting;
use crate::causal_broadcast::{ALL_OR_NONE, AT_ONCE, BUDGET, NO_OTHER_WAITING, REPAIR};
use crate::{a_few, loses_messages};

// The titles of the sentences of the contract that have no check of their own.
const REACHES_ALL: &str = "Every node delivers every message in time";
const REACHES_SURVIVORS: &str = "Every survivor delivers every message of a survivor in time";

/// A request or a delivery, with its node and its time.
type Moment<'a> = &'a TimedFact<Broadcasting>;

/// When a message was requested, and when each node delivered it.
pub struct MessageRecord<'a> {
    /// Which message it is.
    pub id: MessageId,
    /// Its request.
    pub request: Moment<'a>,
    /// For each node, its first delivery of the message.
    pub delivered: Vec<Option<Moment<'a>>>,
}

/// A recorded run, sorted by message.
pub struct Timeline<'a> {
    history: &'a History<Broadcasting>,
    /// The values and causes of the messages.
    pub log: MessageLog,
    /// The messages, in the order of their requests.
    pub records: Vec<MessageRecord<'a>>,
    /// For each node, when it crashed, in microseconds.
    crashed_us: Vec<Option<u64>>,
    /// Each network fault, and how long it lasted.
    spans: Vec<(&'a Fault, Span)>,
    /// When the last fault was over, in microseconds; `None` in a run without faults.
    last_fault_us: Option<u64>,
}

impl<'a> Timeline<'a> {
    /// Sorts the facts of a run.
    pub fn of(history: &'a History<Broadcasting>) -> Self {
        let mut log = MessageLog::default();
        let mut records = Vec::new();
        let mut positions = vec![Vec::new(); history.run.nodes];
        let mut crashed_us = vec![None; history.run.nodes];
        for observed in &history.facts {
            match log.see(observed.node, &observed.fact) {
                Meaning::Request(id) => {
                    positions[id.origin.index()].push(records.len());
                    records.push(MessageRecord { id, request: observed, delivered: vec![None; history.run.nodes] });
                }
                Meaning::Delivery(id) => {
                    records[positions[id.origin.index()][id.index]].delivered[observed.node.index()] = Some(observed);
                }
                _ if matches!(observed.fact, Fact::Crashed) => crashed_us[observed.node.index()] = Some(observed.at_us),
                _ => {}
            }
        }
        let spans = faults::spans(&history.faults, history.run.heal_ms);
        let ends_us = spans.iter().map(|(fault, span)| faults::end_us(fault, *span, &history.sends));
        let last_fault_us = ends_us.chain(crashed_us.iter().flatten().copied()).max();
        Timeline { history, log, records, crashed_us, spans, last_fault_us }
    }

    /// Whether a node never crashes.
    pub fn survives(&self, node: NodeId) -> bool {
        self.crashed_us[node.index()].is_none()
    }

    fn is_down(&self, node: NodeId, at_us: u64) -> bool {
        self.crashed_us[node.index()].is_some_and(|crashed_us| crashed_us <= at_us)
    }

    /// Checks that a node delivers a message by `due_us`. `describe` returns the circumstances, and what is expected.
    fn in_time(
        &self,
        title: &'static str,
        record: &MessageRecord,
        node: NodeId,
        due_us: u64,
        describe: impl Fn() -> (String, String),
    ) -> Verdict {
        let delivery = record.delivered[node.index()];
        // A deadline after the end of the run can't have been missed.
        if delivery.is_some_and(|delivery| delivery.at_us <= due_us) || due_us > self.history.run.end_ms * 1_000 {
            return Ok(());
        }
        let message = self.log.noun(record.id);
        let (although, expected) = describe();
        let happened = format!("{node} had not delivered {message} by {}, although {although}", format_time(due_us));
        let late = delivery.map(|late| format!("a delivery at {}", format_time(late.at_us)));
        let actual = late.unwrap_or_else(|| "no delivery in the whole run".to_owned());
        let actual = format!("{actual}; {}", self.describe_progress(record, node, due_us));
        let violation = Violation::of(title, happened, expected, actual).about([node, record.id.origin]);
        let lane = Lane::from(node);
        Err(violation
            .with_remark_at_us(due_us, lane, format!("has not delivered {}", self.log.name(record.id)))
            .because(record.request.event))
    }

    /// Says which cause of a message the node lacked at this time, or else who had the message.
    fn describe_progress(&self, record: &MessageRecord, node: NodeId, at_us: u64) -> String {
        let has =
            |record: &MessageRecord, node: NodeId| record.delivered[node.index()].is_some_and(|it| it.at_us <= at_us);
        let latest: Vec<MessageId> = self.log.latest_causes(record.id).collect();
        let is_cause = |id: MessageId| latest.iter().any(|last| last.origin == id.origin && id.index <= last.index);
        match self.records.iter().find(|other| is_cause(other.id) && !has(other, node)) {
            Some(cause) => format!("{node} was also missing one of its causes, {}", self.log.noun(cause.id)),
            None => {
                format!("{} had delivered it in time", a_few(self.history.nodes().filter(|node| has(record, *node))))
            }
        }
    }

    /// Every origin delivers its message at the instant of the request, unless it crashes then.
    pub fn at_once(&self) -> Verdict {
        let mut due = self.records.iter().filter(|record| !self.is_down(record.id.origin, record.request.at_us));
        due.try_for_each(|record| {
            self.in_time(AT_ONCE, record, record.id.origin, record.request.at_us, || {
                (
                    "it was asked to broadcast it then".to_owned(),
                    "a delivery before the request's handler ends".to_owned(),
                )
            })
        })
    }

    /// Every node delivers a message soon after its causes, unless it has an excuse.
    pub fn no_other_waiting(&self) -> Verdict {
        for node in self.history.nodes() {
            // Since when the node has had a message and all earlier messages of its origin.
            let mut complete_us: BTreeMap<MessageId, u64> = BTreeMap::new();
            for record in &self.records {
                let MessageRecord { id, request, .. } = *record;
                let mut causes = self.log.latest_causes(id);
                let ready_us = causes.try_fold(request.at_us, |us, cause| Some(us.max(*complete_us.get(&cause)?)));
                // The time of a message starts only when the node has all its causes. A lost cause is left to the rules
                // about repairs.
                let Some(ready_us) = ready_us else { continue };
                complete_us.extend(record.delivered[node.index()].map(|observed| (id, observed.at_us.max(ready_us))));
                let due_us = ready_us + WAIT_MS * 1_000;
                // The origin has a stricter deadline, which `at_once` checks.
                if node != id.origin && !self.has_excuse(record, node, due_us) {
                    let in_time = self.in_time(NO_OTHER_WAITING, record, node, due_us, || {
                        describe_needless_wait(record, node, ready_us)
                    });
                    // Without faults, no node could have an excuse.
                    let has_faults = self.last_fault_us.is_some();
                    in_time
                        .map_err(|violation| if has_faults { violation.by_fine_print("Excuses") } else { violation })?;
                }
            }
        }
        Ok(())
    }

    /// Whether the contract waives the deadline: the node or the origin is down, or their link has had a fault
    /// recently.
    fn has_excuse(&self, record: &MessageRecord, node: NodeId, due_us: u64) -> bool {
        let origin = record.id.origin;
        // The fine print "Excuses" looks back this far, because the repair of an earlier loss may still be under way.
        let since_ms = record.request.at_ms().saturating_sub(REPAIR_MS);
        let is_recent = |span: &Span| span.from_ms * 1_000 <= due_us && span.until_ms >= since_ms;
        let is_between = |fault| faults::affects(fault, origin, node) || faults::affects(fault, node, origin);
        self.is_down(origin, due_us)
            || self.is_down(node, due_us)
            || self.spans.iter().any(|(fault, span)| is_recent(span) && is_between(fault))
    }

    /// The timeline of a run that a person has steered, whose history lists no faults.
    pub fn with_last_fault_us(self, last_fault_us: u64) -> Self {
        Timeline { last_fault_us: Some(last_fault_us), ..self }
    }

    /// Every survivor delivers every message of a survivor in time.
    pub fn repaired(&self) -> Verdict {
        let title = if loses_messages(&self.history.faults) {
            REPAIR
        } else if self.history.nodes().all(|node| self.survives(node)) {
            REACHES_ALL
        } else {
            REACHES_SURVIVORS
        };
        let mut due = self.records.iter().filter(|record| self.survives(record.id.origin));
        due.try_for_each(|record| {
            self.reaches_survivors(title, record, record.request, "the request", || "it was requested".to_owned())
        })
    }

    /// Every survivor delivers in time what one survivor has delivered from an origin that crashed.
    pub fn all_or_none(&self) -> Verdict {
        for record in self.records.iter().filter(|record| !self.survives(record.id.origin)) {
            let by_survivors = record.delivered.iter().flatten().filter(|observed| self.survives(observed.node));
            let Some(first) = by_survivors.min_by_key(|observed| observed.at_us) else { continue };
            let describe_start = || format!("the survivor {} delivered it", first.node);
            let reached =
                self.reaches_survivors(ALL_OR_NONE, record, first, "the first delivery by a survivor", describe_start);
            reached.map_err(|violation| violation.about([first.node]).because(first.event))?;
        }
        Ok(())
    }

    /// Checks that all survivors deliver a message in time, counted from `start` or from the last fault. `name` is a
    /// noun for the start, and `describe_start` returns a clause.
    fn reaches_survivors(
        &self,
        title: &'static str,
        record: &MessageRecord,
        start: Moment,
        name: &str,
        describe_start: impl Fn() -> String,
    ) -> Verdict {
        let due_us = start.at_us.max(self.last_fault_us.unwrap_or(0)) + REPAIR_MS * 1_000;
        let limit = ms(REPAIR_MS);
        let describe = || {
            let since = match self.last_fault_us.filter(|last_us| *last_us > start.at_us) {
                Some(last_us) => format!("the last fault, which ended at {}", format_time(last_us)),
                None => name.to_owned(),
            };
            let expected = format!("a delivery at every survivor within {limit} of {since}");
            (format!("{} at {}", describe_start(), format_time(start.at_us)), expected)
        };
        let mut survivors = self.history.nodes().filter(|node| self.survives(*node));
        let reached = survivors.try_for_each(|node| self.in_time(title, record, node, due_us, describe));
        // The fine print matters only if the deadline counts from a fault of the network.
        let counts_from_a_fault = !self.spans.is_empty() && self.last_fault_us.is_some_and(|us| us > start.at_us);
        reached.map_err(|it| if counts_from_a_fault { it.by_fine_print("The end of a fault") } else { it })
    }

    /// At no moment have the nodes sent more packets than the budget allows.
    pub fn within_budget(&self) -> Verdict {
        let nodes = self.history.run.nodes;
        let has_faults = self.last_fault_us.is_some();
        let mut sent = 0;
        for (index, sends) in self.history.sends.iter().enumerate() {
            sent += sends.count;
            let requests = self.records.partition_point(|record| record.request.at_us <= sends.at_us) as u64;
            // The contract allows packets for each second that has begun, but only in a run with faults.
            let seconds = if has_faults { sends.at_us / 1_000_000 + 1 } else { 0 };
            let max_packets = budget(nodes, requests, seconds);
            if sent <= max_packets {
                continue;
            }
            let at = format_time(sends.at_us);
            let sent = plural(sent, "packet");
            let requests = plural(requests, "request");
            let (run, more) = match seconds {
                0 => ("without faults", String::new()),
                _ => ("with faults", format!(" + {} × {} begun", budget(nodes, 0, 1), plural(seconds, "second"))),
            };
            let happened = format!("by {at}, {nodes} nodes had sent {sent} for {requests}, in a run {run}");
            let expected = format!("at most {max_packets} packets: {} × {requests}{more}", budget(nodes, 1, 0));
            let recent = self.history.sends[..=index].iter().filter(|it| sends.at_us - it.at_us < 1_000_000);
            let actual = format!("{sent}, {} of them in the last second", recent.map(|it| it.count).sum::<u64>());
            let violation = Violation::of(BUDGET, happened, expected, actual);
            // The fine print says that lost packets count.
            let has_losses = loses_messages(&self.history.faults);
            let violation = if has_losses { violation.by_fine_print("Counting packets") } else { violation };
            return Err(violation.with_remark_at_us(sends.at_us, Lane::from(sends.from), "has gone beyond the budget"));
        }
        Ok(())
    }
}

/// Why a node had no reason to wait after `ready_us`, and what is expected.
fn describe_needless_wait(record: &MessageRecord, node: NodeId, ready_us: u64) -> (String, String) {
    let origin = record.id.origin;
    let ready = format_time(ready_us);
    let since = if ready_us == record.request.at_us {
        format!("{node} already had all its causes when it was requested at {ready}")
    } else {
        format!("{node} had delivered all its causes by {ready}")
    };
    let why = format!("no fault affected the packets between {origin} and {node}");
    (since, format!("a delivery within {WAIT_MS} ms of that moment, because {why}"))
}

/// A moment in words, with its unit.
fn format_time(at_us: u64) -> String {
    format!("{} ms", ms_of_us(at_us))
}
