//! Tests liveness in a search: from a given state on there are no more faults, and the cluster has to recover in time.
//!
//! Messages take a few milliseconds, and timers fire on time. A rule is *settled* when it waits for nothing more, for
//! example because every request has been answered. If time runs out first, the rule decides whether that is a
//! violation.

use std::collections::BTreeMap;

use explore::{Gap, Violation};
use runtime::BOUNDED_WORK;
use sim::choice::mix;
use sim::trace::EventId;
use sim::{Lane, Limits, NodeId, Trace};

use crate::model::{Model, RecoveryPhase, ScheduledRequest};
use crate::node::{Event, Node};
use crate::replay::{Message, Replayer, RunEnded, RunRecord, lane};
use crate::states::{StateTable, catch_panic};

/// A message takes at least this long, plus a pseudo-random delay below `JITTER_US`. That stays within the 1 to 10 ms
/// of the simulator's usual network.
const MIN_LATENCY_US: u64 = 1_000;
const JITTER_US: u64 = 8_000;

/// After this many handlers and messages, the phase ends early if the rule would accept that, which saves time.
/// Otherwise it goes on to its deadline, within the simulator's [`Limits`], so that no node fails for being busy.
pub(crate) const MAX_STEPS: u64 = 5_000;

/// Whether a fault-free phase from this rule state ends at once: the rule is settled, and no request is made.
pub(crate) fn has_nothing_to_do(model: &mut dyn Model, rule_state: u32) -> bool {
    let nobody_asks =
        matches!(model.recovery(), Some(RecoveryPhase { request_node: None, .. })) && model.polls().is_empty();
    nobody_asks && model.is_settled(rule_state)
}

/// Whether the rule becomes settled, starting from these node states and this rule state.
pub(crate) fn recovers(states: &mut StateTable<'_>, state_ids: &[u32], rule_state: u32) -> bool {
    if has_nothing_to_do(states.model, rule_state) {
        return true;
    }
    let count = states.nodes.len();
    let mut nodes: Vec<Node> = Vec::with_capacity(count);
    for (node, state_id) in state_ids[..count].iter().enumerate() {
        // A Byzantine node has no state.
        let stored = states.nodes[node].get(*state_id as usize).cloned();
        if stored.is_some() {
            states.model.host().recall(NodeId::new(node), *state_id);
        }
        nodes.push(stored.unwrap_or_default());
    }
    let mut record = RunRecord { trace: Trace::default().quietly(), ..RunRecord::new(count, &[]) };
    let mut replayer = Replayer::new(states.model, &mut record, nodes, rule_state);
    let settled = catch_panic(|| replayer.settle().is_ok());
    states.extra_messages += replayer.extra_messages;
    states.recovery_events += replayer.recovery_events;
    states.gaps.extend(replayer.has_cut_recovery_short.then_some(Gap::RecoveryEvents));
    settled == Some(true)
}

fn endless(events: u64, in_flight: usize) -> Violation {
    Violation::of(
        BOUNDED_WORK,
        format!("{events} events had happened on a reliable network, and the nodes were still busy"),
        "a number of messages and timers that fits the task",
        format!("{events} events, and {in_flight} messages in flight"),
    )
}

/// A fault-free phase in progress.
#[derive(Default)]
struct Progress {
    since_us: u64,
    /// The messages in flight, by their time of arrival and then by the step in which they were sent.
    in_flight: BTreeMap<(u64, u64), Message>,
    /// The number of events plus the number of messages sent.
    steps: u64,
    events: u64,
    /// How many *polls* were made: the requests that the exercise has scheduled for fixed times of the phase.
    polls_made: usize,
}

impl Progress {
    fn exceeds_limits(&self) -> bool {
        let limits = Limits::default();
        self.events >= limits.events || self.in_flight.len() > limits.in_flight
    }
}

/// The next event of the phase. Events of the same instant happen in this order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum NextEvent {
    Timer { node: u8 },
    Arrival,
    Poll,
}

impl Replayer<'_> {
    /// Lets time pass until the rule is settled.
    pub fn settle(&mut self) -> Result<(), RunEnded> {
        let Some(RecoveryPhase { within_us, request_node }) = self.model.recovery() else { return Ok(()) };
        let mut progress = Progress { since_us: self.now_us, ..Progress::default() };
        let until_us = self.now_us + within_us;
        self.begin_recovery(request_node)?;
        let mut is_prolonged = false;
        let verdict = loop {
            self.make_due_polls(&mut progress)?;
            self.put_in_flight(&mut progress);
            if self.model.is_settled(self.rule_state) {
                break Ok(());
            }
            let Some((due_us, event)) = self.next_event(&progress).filter(|(due_us, _)| *due_us <= until_us) else {
                break self.model.overdue(self.rule_state);
            };
            if progress.steps >= MAX_STEPS && !is_prolonged {
                if self.model.overdue(self.rule_state).is_ok() {
                    self.has_cut_recovery_short = true;
                    break Ok(());
                }
                is_prolonged = true;
            }
            if progress.exceeds_limits() {
                break Err(endless(progress.events, progress.in_flight.len()));
            }
            progress.events += 1;
            progress.steps += 1;
            self.now_us = due_us;
            self.handle_event(event, &mut progress)?;
        };
        self.recovery_events = progress.events;
        let end_us = if progress.exceeds_limits() { self.now_us } else { until_us };
        progress.in_flight.into_values().for_each(|message| self.model.host().release(message.handle));
        verdict.map_err(|violation| self.end_with_missed_deadline(violation, end_us))
    }

    fn handle_event(&mut self, event: NextEvent, progress: &mut Progress) -> Result<(), RunEnded> {
        let extra_before = self.extra_messages;
        match event {
            NextEvent::Timer { node } => self.fire_timer(node)?,
            NextEvent::Arrival => {
                let (_, message) = progress.in_flight.pop_first().expect("it is the next to come");
                self.arrive(message)?;
            }
            // The next iteration of `settle` makes the request.
            NextEvent::Poll => {}
        }
        // Long chains of messages from a node to itself count towards the limits, as they do in the simulator.
        progress.events += self.extra_messages - extra_before;
        progress.steps += self.extra_messages - extra_before;
        Ok(())
    }

    /// Records the start of the phase, and makes its first request if it has one.
    fn begin_recovery(&mut self, request_node: Option<u8>) -> Result<(), RunEnded> {
        let index = self.record.entries.len();
        self.record.entries.push("there are no more faults".to_owned());
        let Some(node) = request_node else { return Ok(()) };
        // The phase's own request has the number after those of the search.
        let request = self.model.requests().len() as u8;
        let result = self.send_request(node, request, None, Some(index));
        self.record.entries[index] += ", and there are no more faults";
        result
    }

    fn make_due_polls(&mut self, progress: &mut Progress) -> Result<(), RunEnded> {
        while let Some(&ScheduledRequest { after_us, node, request }) = self.model.polls().get(progress.polls_made)
            && progress.since_us + after_us <= self.now_us
        {
            progress.polls_made += 1;
            self.send_request(node, request, None, None)?;
        }
        Ok(())
    }

    /// Gives each new message its time of arrival. Messages to nodes that run no code are dropped.
    fn put_in_flight(&mut self, progress: &mut Progress) {
        for message in std::mem::take(&mut self.sent) {
            progress.steps += 1;
            if self.is_running(message.to) {
                let due_us = self.now_us + MIN_LATENCY_US + mix(progress.steps) % JITTER_US;
                progress.in_flight.insert((due_us, progress.steps), message);
            } else {
                self.model.host().release(message.handle);
            }
        }
    }

    /// The earliest event, with its time in microseconds.
    fn next_event(&self, progress: &Progress) -> Option<(u64, NextEvent)> {
        let timers = self.nodes.iter().zip(0..).filter_map(|(state, node)| {
            let (due_us, _) = state.timers.first()?;
            Some((self.now_us.max(*due_us), NextEvent::Timer { node }))
        });
        let arrival = progress.in_flight.first_key_value().map(|((due_us, _), _)| (*due_us, NextEvent::Arrival));
        let poll = self.model.polls().get(progress.polls_made);
        let poll = poll.map(|poll| (progress.since_us + poll.after_us, NextEvent::Poll));
        timers.chain(arrival).chain(poll).min()
    }

    /// Ends the run with a line of its own, on the lane of the node that the violation blames.
    fn end_with_missed_deadline(&mut self, violation: Violation, by_us: u64) -> RunEnded {
        let latest = EventId(self.record.trace.len().saturating_sub(1));
        let ended = self.end_with_violation(violation.at(latest));
        if let Some(violation) = self.record.violation.take() {
            // An endless run is no node's missed deadline, whatever the rule is waiting for.
            let is_overdue = violation.promise != Some(BOUNDED_WORK);
            let blamed = if is_overdue { self.model.blamed(self.rule_state) } else { None };
            let blamed = blamed.or(violation.blamed(self.nodes.len())).map_or(Lane::WORLD, Lane::from);
            let remark = self.record.trace.insert_missed_deadline(by_us, blamed, "time is up");
            self.record.violation = Some(violation.at(remark).with_remark_at_us(by_us, blamed, "time is up"));
        }
        ended
    }

    fn arrive(&mut self, message: Message) -> Result<(), RunEnded> {
        let from = NodeId::new(message.from.into());
        let me = NodeId::new(message.to.into());
        self.record.trace.receive(self.now_us, lane(message.to), message.id);
        let event = Event::Message { from, message: message.handle };
        self.step(message.to, None, |local, host, _| local.step(host, me, event))
    }

    /// Fires the first timer of a node.
    fn fire_timer(&mut self, node: u8) -> Result<(), RunEnded> {
        let me = NodeId::new(node.into());
        let (_, timer) = self.nodes[usize::from(node)].timers[0];
        let text = self.describe(|host| host.describe_timer(me, timer));
        let event = self.record.trace.timer_fired(self.now_us, lane(node), &text);
        self.record.trace.mark_timer(event, || self.model.host().is_log_upkeep(me, timer));
        self.step(node, None, |local, host, _| local.step(host, me, Event::Timer))
    }
}
