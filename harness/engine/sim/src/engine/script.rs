//! Makes [calls](crate::calls) one by one. No message arrives and no timer fires unless a call says so.
//!
//! All nodes share one clock, which a call moves forward. A call that names a message or a timer gets the one that fits
//! best, because the list may have been shortened since it was recorded, or may be that of other code.

mod in_order;

use std::collections::BTreeMap;

use report::debug_text::is_name_char;

use super::steps::Interruption;
use super::{Arrival, Engine, Event};
use crate::calls::{self, Call, CallId, Cause, Delays};
use crate::fault::{Fault, When};
use crate::fault_log::Source;
use crate::host::RawHost;
use crate::node_id::NodeId;
use crate::trace::Life;

/// The least time that a message is in flight, and that a node is down, in microseconds.
const MIN_WAIT_US: u64 = 1_000;

/// The state of a run that is a list of calls.
#[derive(Default)]
pub(super) struct ScriptedCalls {
    /// By node.
    delays: Vec<Delays>,
    messages: Vec<Sent>,
    /// The indices of the messages on each link.
    links: BTreeMap<(NodeId, NodeId), Vec<usize>>,
    /// The timers that were set, each with its deadline, the earliest first. Some may be stopped.
    timers: Vec<(u64, Event)>,
    current: CallId,
    /// The seed for the node that boots in the current call.
    pub boot_seed: u64,
    /// How many more visible effects the current call has before it is interrupted, and the fault for that.
    interruption: Option<(usize, u32)>,
}

struct Sent {
    by: CallId,
    at_us: u64,
    arrival: Arrival,
    bytes: Vec<u8>,
    has_arrived: bool,
    /// Whether it could have found its receiver down, after the arrival of all that has arrived on its link.
    may_have_missed: bool,
}

impl Sent {
    /// Whether it is of the wanted call, has the wanted bytes, and is of their kind. The first byte is most often the
    /// variant.
    fn likeness(&self, wanted: &calls::Arrival) -> (bool, bool, bool) {
        (self.by == wanted.sent_by, self.bytes == wanted.bytes, self.bytes.first() == wanted.bytes.first())
    }
}

/// What a call would do now.
enum Action {
    Boot(u64),
    Crash(crate::disk::Keep),
    /// The index is that among the script's messages.
    Deliver(usize),
    /// The index is that among the script's timers.
    Fire(usize),
    /// The driver makes the request.
    Request,
}

impl ScriptedCalls {
    pub(super) fn keep_message(&mut self, at_us: u64, arrival: Arrival, bytes: Vec<u8>) {
        self.links.entry((arrival.from, arrival.to)).or_default().push(self.messages.len());
        self.messages.push(Sent {
            by: self.current,
            at_us,
            arrival,
            bytes,
            has_arrived: false,
            may_have_missed: false,
        });
    }

    pub(super) fn keep_timer(&mut self, due_us: u64, event: Event) {
        self.timers.insert(self.timers.partition_point(|(other_us, _)| *other_us <= due_us), (due_us, event));
    }

    /// Counts a visible effect, and returns the crash that comes before or after it.
    pub(super) fn count_effect(&mut self) -> Option<Interruption> {
        let (left, fault) = self.interruption.take()?;
        match left {
            0 => return Some(Interruption::BeforeEffect { fault }),
            1 => return Some(Interruption::AfterEffect { fault }),
            _ => self.interruption = Some((left - 1, fault)),
        }
        None
    }

    /// The message on the link that is most like the one that is wanted.
    fn message_like(&self, to: NodeId, wanted: &calls::Arrival) -> Option<usize> {
        let likeness = |sent: &Sent| sent.likeness(wanted);
        let fits = |(_, sent): &(usize, &Sent)| {
            let (is_of_the_call, _, is_of_the_kind) = likeness(sent);
            let is_free = !sent.has_arrived || wanted.is_duplicate && is_of_the_call;
            is_free && (is_of_the_call || is_of_the_kind)
        };
        let on_link = self.links.get(&(wanted.from, to))?.iter().map(|index| (*index, &self.messages[*index]));
        // It is most often one of the last.
        let same = on_link.clone().rev().filter(fits).find(|(_, sent)| likeness(sent) == (true, true, true));
        Some(same.or_else(|| on_link.filter(fits).max_by_key(|(_, sent)| likeness(sent)))?.0)
    }
}

fn node_of(timer: &Event) -> NodeId {
    let Event::Timer { node, .. } = timer else { unreachable!("it is a timer") };
    *node
}

fn label_of(host: &dyn RawHost, timer: &Event) -> String {
    let Event::Timer { node, timer, .. } = timer else { unreachable!("it is a timer") };
    host.describe_timer(*node, *timer)
}

fn name_in(label: &str) -> &str {
    label.split(|letter| !is_name_char(letter)).next().unwrap_or_default()
}

impl Engine {
    /// Makes this a run of calls. `delays` has an item for each node.
    pub fn follow_calls(&mut self, delays: Vec<Delays>) {
        self.script = Some(Box::new(ScriptedCalls { delays, ..ScriptedCalls::default() }));
    }

    fn script(&self) -> &ScriptedCalls {
        self.script.as_ref().expect("only a scripted world makes calls")
    }

    fn script_mut(&mut self) -> &mut ScriptedCalls {
        self.script.as_mut().expect("only a scripted world makes calls")
    }

    /// The timers that run, each with its index and its deadline, the earliest first.
    fn running_timers(&self) -> impl Iterator<Item = (usize, u64, &Event)> {
        let all = self.script().timers.iter().enumerate().map(|(index, (due_us, timer))| (index, *due_us, timer));
        all.filter(|(_, _, timer)| !self.nodes[node_of(timer).index()].is_stopped_timer(timer))
    }

    /// The timer of a node with this label, or else with its name. An empty label stands for its next timer.
    fn timer_like(&self, host: &dyn RawHost, node: NodeId, wanted: &str) -> Option<usize> {
        let own = || self.running_timers().filter(move |(_, _, timer)| node_of(timer) == node);
        let same = own().find(|(_, _, timer)| wanted.is_empty() || label_of(host, timer) == wanted);
        Some(same.or_else(|| own().find(|(_, _, timer)| name_in(&label_of(host, timer)) == name_in(wanted)))?.0)
    }

    /// What a call would do, and when; `None` if it is impossible now.
    fn plan(&self, host: &dyn RawHost, call: &Call) -> Option<(Action, u64)> {
        let slot = &self.nodes[call.node.index()];
        let script = self.script();
        let at_us = self.now_us.max(call.at_us);
        match (&call.cause, slot.state) {
            (Cause::Boot(seed), Life::Down) if slot.boots == 0 => Some((Action::Boot(*seed), at_us)),
            (Cause::Boot(seed), Life::Down) => Some((Action::Boot(*seed), at_us.max(self.now_us + MIN_WAIT_US))),
            (Cause::Boot(_), _) | (_, Life::Down) => None,
            (Cause::Crash(keep), _) => Some((Action::Crash(*keep), at_us)),
            (Cause::Request(_), _) => Some((Action::Request, at_us)),
            (Cause::Timer(label), _) => {
                let index = self.timer_like(host, call.node, label)?;
                let (due_us, _) = script.timers[index];
                // The call may have been recorded for a later timer of the same name.
                let latest_us =
                    due_us.saturating_add(script.delays[call.node.index()].max_pause_us.unwrap_or(u64::MAX));
                Some((Action::Fire(index), at_us.clamp(due_us, latest_us).max(self.now_us)))
            }
            (Cause::Message(wanted), _) => {
                let find =
                    if self.order.is_some() { ScriptedCalls::next_message_like } else { ScriptedCalls::message_like };
                let index = find(script, call.node, wanted)?;
                let sent_us = script.messages[index].at_us;
                let at_us = at_us.max(sent_us + MIN_WAIT_US);
                let is_in_time = at_us - sent_us <= script.delays[call.node.index()].max_message_us;
                is_in_time.then_some((Action::Deliver(index), at_us))
            }
        }
    }

    /// The call of a timer that has to fire before this call: one that the call's node would handle first, or one that
    /// would be later than its contract allows. It gets the id `id`.
    pub fn timer_before(&self, host: &dyn RawHost, call: &Call, id: CallId) -> Option<Call> {
        let (action, at_us) = self.plan(host, call)?;
        let script = self.script();
        let latest_us = |(index, due_us, timer): (usize, u64, &Event)| {
            let node = node_of(timer);
            let max_pause_us = script.delays[node.index()].max_pause_us;
            let is_handled_first = node == call.node
                && match action {
                    Action::Fire(wanted) if wanted == index => return None,
                    Action::Fire(wanted) => index < wanted,
                    Action::Deliver(_) | Action::Request => max_pause_us.is_some() && due_us < at_us,
                    Action::Boot(_) | Action::Crash(_) => false,
                };
            let limit_us = due_us.saturating_add(max_pause_us.unwrap_or(u64::MAX));
            (is_handled_first || limit_us < at_us).then_some((if is_handled_first { due_us } else { limit_us }, index))
        };
        let (_, index) = self.running_timers().filter_map(latest_us).min()?;
        let (_, timer) = &self.script().timers[index];
        Some(Call {
            id,
            node: node_of(timer),
            at_us: 0,
            cause: Cause::Timer(label_of(host, timer)),
            interruption: None,
        })
    }

    /// Makes a call, and returns it as it was made. For a request, this only moves the clock.
    pub fn call(&mut self, host: &mut dyn RawHost, call: &Call) -> Option<Call> {
        let Engine { script, nodes, .. } = self;
        script.as_mut()?.timers.retain(|(_, timer)| !nodes[node_of(timer).index()].is_stopped_timer(timer));
        let (action, at_us) = self.plan(host, call)?;
        if at_us > self.now_us {
            self.events_this_instant = 0;
            self.now_us = at_us;
        }
        let node = call.node;
        let interruption = call.interruption.map(|calls::Interruption { effects, keep }| {
            let crash = Fault::Crash { node, when: When::At(at_us / 1_000), back_after_ms: None, keep };
            (effects, self.add_fault(&crash, Source::Other))
        });
        if self.order.is_some() {
            self.keep_order(node, &action);
        }
        let script = self.script_mut();
        script.current = call.id;
        script.interruption = interruption;
        let mut made = call.clone();
        match action {
            Action::Request => {}
            Action::Crash(keep) => _ = self.crash_now(host, node, keep),
            Action::Boot(seed) => {
                script.boot_seed = seed;
                self.boot(host, node, self.nodes[node.index()].boots);
            }
            Action::Fire(index) => {
                let (_, timer) = script.timers.remove(index);
                made.cause = Cause::Timer(label_of(host, &timer));
                self.push(at_us, timer);
            }
            Action::Deliver(index) => {
                let sent = &mut script.messages[index];
                let is_duplicate = std::mem::replace(&mut sent.has_arrived, true);
                let arrival = Arrival { is_duplicate, ..sent.arrival };
                let bytes = sent.bytes.clone();
                made.cause =
                    Cause::Message(calls::Arrival { from: arrival.from, sent_by: sent.by, bytes, is_duplicate });
                // It may arrive again.
                host.retain(arrival.message);
                self.put_in_flight(at_us, arrival);
            }
        }
        Some(made)
    }

    /// Whether a message has been in flight for longer than its contract allows, so that it must have been lost.
    pub fn has_lost_a_message(&self) -> bool {
        let ScriptedCalls { messages, delays, .. } = self.script();
        let is_overdue = |sent: &Sent| self.now_us - sent.at_us > delays[sent.arrival.to.index()].max_message_us;
        messages.iter().any(|sent| !sent.has_arrived && is_overdue(sent))
    }
}
