//! An [inspected](sim::inspect) run as a list of *steps*, each with its cause and its effects.
//!
//! Most steps are a call of a handler, together with the messages that the node sends to itself and handles next. A
//! crash, a fault of the network and a remark are steps too, in which no code runs.

use std::collections::{BTreeMap, BTreeSet};

use sim::disk::Write;
use sim::inspect::{Change, Changed, Memory};
use sim::trace::Event;
use sim::{EventId, Kind, Lane, Life, MessageId, Tone, Trace};

use crate::disks;

/// Something that happens at one instant, to one node or to the whole world.
#[derive(Debug)]
pub(crate) struct Step<'a> {
    pub lane: Lane,
    pub at_us: u64,
    pub cause: Cause<'a>,
    /// Its events, with the losses of its messages. A first boot may have none.
    pub events: Vec<EventId>,
    /// Whether a handler has run.
    pub runs_code: bool,
    /// Whether a crash in it loses writes.
    pub loses_writes: bool,
    /// The `Debug` texts of the node's state before and after, if both are recorded. Of a handler that a crash
    /// interrupts, it is not known what it has changed until then.
    pub states: Option<(&'a str, &'a str)>,
    pub effects: Vec<Effect<'a>>,
    pub prints: Vec<&'a str>,
    /// For each of its handlers, the index of the change that says that it has run.
    pub handlers: Vec<usize>,
    /// Whether its node runs only the course's code.
    pub is_given: bool,
}

/// What begins a step.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Cause<'a> {
    FirstBoot,
    Message(Arrival<'a>),
    Request {
        client: Option<Lane>,
        label: &'a str,
    },
    Timer {
        label: &'a str,
        /// How long after it was due it fires.
        late_us: u64,
    },
    /// The node crashes, boots, pauses or resumes.
    Life(Life, &'a str),
    Note(Tone, &'a str),
}

/// A message that reaches a node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Arrival<'a> {
    pub from: Lane,
    pub label: &'a str,
    pub sending: EventId,
    pub sent_us: u64,
    /// The index of the step that has sent it. A liar has no steps.
    pub sender: Option<usize>,
    pub is_duplicate: bool,
    /// Whether a message that was sent later on the same link has arrived before it.
    pub is_overtaken: bool,
}

/// Something that a handler does.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Effect<'a> {
    Send(Sent<'a>),
    /// The node handles a message from itself.
    OwnMessage(&'a str),
    /// An output, or a remark on the node's new view.
    Output {
        event: EventId,
        client: Option<Lane>,
        tone: Tone,
        label: &'a str,
    },
    /// A write, and the text of the value that it replaces, if that is known.
    Write(&'a Write, Option<&'a str>),
    Sync,
    SetTimer {
        label: &'a str,
        after_us: u64,
        /// How often in a row it has been set while it was still running.
        postponements: u32,
    },
    CancelTimer(&'a str),
    /// A crash interrupts the handler.
    Crash(&'a str),
}

/// A message to another node.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sent<'a> {
    pub event: EventId,
    pub message: MessageId,
    pub to: Lane,
    pub label: &'a str,
    /// Why it is lost, unless a copy of it arrives.
    pub why_lost: Option<&'a str>,
    /// The index of the step in which it first arrives.
    pub receiver: Option<usize>,
}

impl<'a> Step<'a> {
    pub fn sends(&self) -> impl Iterator<Item = &Sent<'a>> {
        self.effects.iter().filter_map(|effect| if let Effect::Send(sent) = effect { Some(sent) } else { None })
    }

    pub fn arrival(&self) -> Option<&Arrival<'a>> {
        if let Cause::Message(arrival) = &self.cause { Some(arrival) } else { None }
    }

    /// Whether it is known to change the node's memory or its disk.
    pub fn has_changes(&self) -> bool {
        self.states.is_some_and(|(before, after)| before != after)
            || self.effects.iter().any(|effect| matches!(effect, Effect::Write(..)))
    }

    pub fn has_outputs(&self) -> bool {
        self.effects.iter().any(|effect| matches!(effect, Effect::Output { .. }))
    }

    /// Whether the node is up, down or paused after it, if the step decides that.
    pub fn life(&self) -> Option<Life> {
        match (self.cause, self.effects.last()) {
            (_, Some(Effect::Crash(_))) => Some(Life::Down),
            (Cause::Life(life, _), _) => Some(life),
            _ => None,
        }
    }
}

/// The steps of a run, in their order.
pub(crate) struct SteppedRun<'a> {
    pub trace: &'a Trace,
    pub steps: Vec<Step<'a>>,
    /// For each event, the index of its step. What a liar gets is in none.
    owners: Vec<Option<usize>>,
}

impl<'a> SteppedRun<'a> {
    /// Reads a run. `remark` is an event that belongs to no handler, such as a missed deadline.
    pub fn of(trace: &'a Trace, remark: Option<EventId>) -> Self {
        let merged_faults = trace.merged_fault_events();
        let mut reader = Reader::new(trace, remark);
        reader.read_changes(None);
        for (id, event) in crate::run::numbered(trace) {
            let first_alike = merged_faults.iter().find(|(ids, _)| ids[1..].contains(&id)).map(|(ids, _)| ids[0]);
            match first_alike.and_then(|first| reader.run.index_of(first)) {
                Some(step) => reader.attach(id, step),
                None => reader.read(id, event),
            }
            reader.read_changes(Some(id));
        }
        reader.run
    }

    /// The index of the step that has this event.
    pub fn index_of(&self, event: EventId) -> Option<usize> {
        *self.owners.get(event.0 as usize)?
    }

    /// The nodes at which these events happen, and then the `others`, each once. A panic is that of its handler's node.
    pub fn nodes_of(&self, events: impl Iterator<Item = EventId>, others: &[Lane]) -> Vec<Lane> {
        let panicked = self.trace.inspection.panicked.map(|handler| Lane::from(handler.node));
        let lanes = events.filter_map(|event| Some(self.steps[self.index_of(event)?].lane));
        let mut seen = BTreeSet::new();
        let all = panicked.into_iter().chain(lanes).chain(others.iter().copied());
        all.filter(|lane| self.is_node(*lane) && seen.insert(*lane)).collect()
    }

    pub fn is_node(&self, lane: Lane) -> bool {
        usize::from(lane.0) < self.trace.inspection.nodes
    }
}

/// What is known of a node after the steps so far.
#[derive(Default)]
struct Node<'a> {
    /// The index of its last step.
    step: Option<usize>,
    has_booted: bool,
    is_given: bool,
    state: Option<&'a str>,
    /// The values on its disk, by their names.
    values: BTreeMap<&'a str, &'a str>,
    has_unsynced_writes: bool,
    timers: BTreeMap<u32, Timer<'a>>,
    /// The timer that the last change has stopped. Setting a running timer stops it first.
    stopped: Option<Timer<'a>>,
    /// Whether the timer that has caused the last step is still among `timers`.
    is_firing: bool,
}

#[derive(Clone, Copy)]
struct Timer<'a> {
    label: &'a str,
    due_us: u64,
    postponements: u32,
}

struct Reader<'a> {
    run: SteppedRun<'a>,
    remark: Option<EventId>,
    changes: BTreeMap<Option<EventId>, Vec<(usize, &'a Change)>>,
    /// The nodes and the instants at which a crash interrupts a handler.
    interruptions: BTreeSet<(Lane, u64)>,
    nodes: BTreeMap<Lane, Node<'a>>,
    messages: BTreeMap<MessageId, Arrival<'a>>,
    /// For each link, the latest message that has arrived.
    latest: BTreeMap<(Lane, Lane), MessageId>,
}

impl<'a> Reader<'a> {
    fn new(trace: &'a Trace, remark: Option<EventId>) -> Self {
        let mut changes: BTreeMap<_, Vec<_>> = BTreeMap::new();
        let numbered = trace.inspection.changes.iter().enumerate();
        for (index, change) in numbered.filter(|(_, change)| !matches!(change.what, Changed::Due { .. })) {
            changes.entry(change.after).or_default().push((index, change));
        }
        let calls = trace.inspection.calls.all().unwrap_or_default().iter();
        let interrupted = calls.filter(|call| call.interruption.is_some());
        Reader {
            run: SteppedRun { trace, steps: Vec::new(), owners: vec![None; trace.events.len()] },
            remark,
            changes,
            interruptions: interrupted.map(|call| (Lane::from(call.node), call.at_us)).collect(),
            nodes: BTreeMap::new(),
            messages: BTreeMap::new(),
            latest: BTreeMap::new(),
        }
    }

    fn begin(&mut self, lane: Lane, at_us: u64, cause: Cause<'a>) -> usize {
        let index = self.run.steps.len();
        let (events, effects, prints, handlers, is_given) = Default::default();
        self.run.steps.push(Step {
            lane,
            at_us,
            cause,
            events,
            runs_code: false,
            loses_writes: false,
            states: None,
            effects,
            prints,
            handlers,
            is_given,
        });
        let node = self.nodes.entry(lane).or_default();
        node.step = Some(index);
        node.is_firing = matches!(cause, Cause::Timer { .. });
        node.stopped = None;
        index
    }

    fn begin_with(&mut self, id: EventId, event: &Event, cause: Cause<'a>) -> usize {
        let index = self.begin(event.lane, event.at_us, cause);
        self.attach(id, index);
        index
    }

    fn attach(&mut self, event: EventId, step: usize) {
        self.run.owners[event.0 as usize] = Some(step);
        self.run.steps[step].events.push(event);
    }

    fn add(&mut self, event: EventId, step: usize, effect: Effect<'a>) {
        self.attach(event, step);
        self.run.steps[step].effects.push(effect);
    }

    /// The step whose handler may have caused this event.
    fn running(&self, event: &Event) -> Option<usize> {
        let index = self.nodes.get(&event.lane)?.step?;
        let step = &self.run.steps[index];
        (step.runs_code && step.at_us == event.at_us && step.life() != Some(Life::Down)).then_some(index)
    }

    fn has_booted(&self, lane: Lane) -> bool {
        self.nodes.get(&lane).is_some_and(|node| node.has_booted)
    }

    fn calls_a_handler(&self, event: EventId) -> bool {
        self.changes.get(&Some(event)).is_some_and(|all| all.iter().any(|(_, change)| change.what == Changed::Stepped))
    }

    fn read(&mut self, id: EventId, event: &'a Event) {
        let running = self.running(event).filter(|_| self.remark != Some(id));
        if let (Kind::Life { state: Life::Down, .. }, Some(step)) = (&event.kind, running) {
            self.take_back_state(step);
        }
        match (&event.kind, running) {
            (Kind::Send { message, to, label }, _) => self.read_send(id, event, (*message, *to, label), running),
            (Kind::Receive { message }, _) => self.read_arrival(id, event, *message, running),
            (Kind::Lost { message, why }, _) => self.read_loss(id, event, *message, why),
            (Kind::Note { text, .. }, _) if self.run.trace.timer_events.contains(&id) => {
                self.begin_with(id, event, Cause::Timer { label: text, late_us: 0 });
            }
            (Kind::Note { text, .. }, _) if self.calls_a_handler(id) && self.has_booted(event.lane) => {
                self.begin_with(id, event, Cause::Request { client: None, label: text });
            }
            (Kind::Note { text, tone }, Some(step)) => {
                self.add(id, step, Effect::Output { event: id, client: None, tone: *tone, label: text });
            }
            (Kind::Life { state: Life::Down, text }, Some(step))
                if self.interruptions.contains(&(event.lane, event.at_us)) =>
            {
                self.add(id, step, Effect::Crash(text));
            }
            (Kind::Life { state, text }, _) => _ = self.begin_with(id, event, Cause::Life(*state, text)),
            (Kind::Note { text, tone } | Kind::World { text, tone }, _) => {
                self.begin_with(id, event, Cause::Note(*tone, text));
            }
        }
    }

    /// The state that is recorded is that after the whole handler. If a crash interrupts this step, its node never has
    /// that state, so a restart is compared with the state before the step.
    fn take_back_state(&mut self, index: usize) {
        let step = &mut self.run.steps[index];
        let interrupted = &self.run.trace.inspection.interrupted;
        if self.interruptions.contains(&(step.lane, step.at_us))
            || interrupted.iter().any(|it| step.handlers.contains(&it.change))
        {
            self.nodes.entry(step.lane).or_default().state = step.states.take().map(|(before, _)| before);
        }
    }

    fn read_send(&mut self, id: EventId, event: &Event, sent: (MessageId, Lane, &'a str), sender: Option<usize>) {
        let (message, to, label) = sent;
        let from = event.lane;
        let sent_us = event.at_us;
        let arrival = Arrival { from, label, sending: id, sent_us, sender, is_duplicate: false, is_overtaken: false };
        self.messages.insert(message, arrival);
        let Some(step) = sender else { return };
        if to == from {
            self.attach(id, step);
        } else if self.run.is_node(to) {
            self.add(id, step, Effect::Send(Sent { event: id, message, to, label, why_lost: None, receiver: None }));
        } else {
            self.add(id, step, Effect::Output { event: id, client: Some(to), tone: Tone::Plain, label });
        }
    }

    fn read_arrival(&mut self, id: EventId, event: &Event, message: MessageId, running: Option<usize>) {
        let Some(known) = self.messages.get_mut(&message) else { return };
        let mut arrival = *known;
        known.is_duplicate = true;
        let Arrival { from, label, sender, .. } = arrival;
        let latest = self.latest.entry((from, event.lane)).or_insert(message);
        arrival.is_overtaken = *latest > message && !arrival.is_duplicate;
        *latest = message.max(*latest);
        let step = match running.filter(|step| from == event.lane && sender == Some(*step)) {
            _ if !self.calls_a_handler(id) => return sender.into_iter().for_each(|step| self.attach(id, step)),
            Some(step) => return self.add(id, step, Effect::OwnMessage(label)),
            None if self.run.is_node(from) => self.begin_with(id, event, Cause::Message(arrival)),
            None => self.begin_with(id, event, Cause::Request { client: Some(from), label }),
        };
        if sender.is_none() {
            self.attach(arrival.sending, step);
        }
        if let Some(sent) = self.sent(message) {
            sent.why_lost = None;
            sent.receiver.get_or_insert(step);
        }
    }

    fn read_loss(&mut self, id: EventId, event: &Event, message: MessageId, why: &'a str) {
        let Some(Arrival { label, sending, sender, .. }) = self.messages.get(&message).copied() else { return };
        let step = sender.unwrap_or_else(|| {
            let step = self.begin_with(sending, event, Cause::Note(Tone::Fault, label));
            self.add(id, step, Effect::Output { event: id, client: None, tone: Tone::Fault, label: why });
            step
        });
        self.attach(id, step);
        if let Some(sent) = self.sent(message).filter(|sent| sent.receiver.is_none()) {
            sent.why_lost = Some(why);
        }
    }

    fn sent(&mut self, message: MessageId) -> Option<&mut Sent<'a>> {
        let effects = &mut self.run.steps[self.messages[&message].sender?].effects;
        effects.iter_mut().rev().find_map(|effect| match effect {
            Effect::Send(sent) if sent.message == message => Some(sent),
            _ => None,
        })
    }

    fn read_changes(&mut self, after: Option<EventId>) {
        for (change, Change { node, what, .. }) in self.changes.get(&after).cloned().unwrap_or_default() {
            let lane = Lane::from(*node);
            let last = self.nodes.get(&lane).and_then(|node| node.step);
            // A first boot is no event, so its changes follow whatever was last said of the node.
            let is_its_step =
                |step: &usize| self.has_booted(lane) || !matches!(self.run.steps[*step].cause, Cause::Note(..));
            let index = last.filter(is_its_step).unwrap_or_else(|| self.begin(lane, 0, Cause::FirstBoot));
            let step = &mut self.run.steps[index];
            step.handlers.extend((*what == Changed::Stepped).then_some(change));
            self.nodes.entry(lane).or_default().apply(what, step);
        }
    }
}

impl<'a> Node<'a> {
    fn apply(&mut self, change: &'a Changed, step: &mut Step<'a>) {
        let stopped = self.stopped.take();
        match change {
            Changed::Stepped if !step.runs_code => {
                self.has_booted = true;
                step.runs_code = true;
                step.is_given = self.is_given;
                step.states = self.state.zip(self.state);
            }
            Changed::Printed { text, .. } => step.prints.push(text),
            Changed::Memory(memory) => {
                self.is_given |= *memory == Memory::Given;
                step.is_given = self.is_given;
                self.state = if let Memory::Whole(text) | Memory::Cut(text) = memory { Some(text) } else { None };
                step.states = step.states.map(|(before, _)| before).zip(self.state);
            }
            Changed::Wrote(write) => {
                let replaced = match write {
                    Write::Put { name, bytes } => self.values.insert(name, disks::value_text(bytes)),
                    Write::Remove { name } => self.values.remove(name.as_str()),
                    Write::Append { .. } | Write::Keep { .. } => None,
                };
                self.has_unsynced_writes = true;
                step.effects.push(Effect::Write(write, replaced));
            }
            Changed::Synced if std::mem::take(&mut self.has_unsynced_writes) => step.effects.push(Effect::Sync),
            Changed::Crashed { lost, .. } => {
                step.loses_writes = *lost > 0;
                self.timers.clear();
                self.has_unsynced_writes = false;
                self.values.retain(|_, _| *lost == 0);
            }
            Changed::DiskLost => self.values.clear(),
            Changed::TimerSet { timer, words, due_us } => {
                let replaced = stopped.filter(|stopped| stopped.label == words);
                let postponements = replaced.map_or(0, |replaced| replaced.postponements + 1);
                self.timers.insert(timer.0, Timer { label: words, due_us: *due_us, postponements });
                step.effects.retain(|effect| !matches!(effect, Effect::CancelTimer(label) if label == words));
                let after_us = due_us.saturating_sub(step.at_us);
                step.effects.push(Effect::SetTimer { label: words, after_us, postponements });
            }
            Changed::TimerEnded(timer) => match (self.timers.remove(&timer.0), &mut step.cause) {
                (Some(timer), Cause::Timer { late_us, .. }) if std::mem::take(&mut self.is_firing) => {
                    *late_us = step.at_us.saturating_sub(timer.due_us);
                }
                (Some(timer), _) => {
                    self.stopped = Some(timer);
                    step.effects.push(Effect::CancelTimer(timer.label));
                }
                // A handler has set this timer twice, so the first has no text.
                (None, _) => self.stopped = stopped,
            },
            _ => {}
        }
    }
}
