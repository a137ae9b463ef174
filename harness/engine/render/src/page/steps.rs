//! The steps of a run, as the script of a page gets them. `story.js` documents the JSON.
//!
//! In an [inspected](sim::inspect) run these are the [steps](crate::steps) of the terminal's report. In any other, such
//! as one of async code, each event is a step, except that a loss belongs to the step that has sent the message. Plain
//! functions have no events, and each of their calls is a step.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use report::trail::{Outcome, Stop};
use serde::Serialize;
use sim::inspect::Changed;
use sim::{EventId, Kind, Lane, Life, Tone, Trace};

use crate::canvas::clipped;
use crate::diagram::lane_names::short_name;
use crate::diagram::summary::message_kind;
use crate::disks;
use crate::explain::{ms_of_us, plural};
use crate::run::{IndexedTrace, MAX_TEXT_BYTES, numbered};
use crate::steps::{Cause, Effect, Step, SteppedRun};

/// A step has at most this many effects on a page.
const MAX_EFFECTS: usize = 200;

#[derive(Default, Serialize)]
pub(super) struct PageStep {
    /// From 1, in the whole run.
    pub number: usize,
    /// Its row in the diagram of a short run, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub row: Option<usize>,
    /// `None` for the world.
    pub lane: Option<u16>,
    pub at_us: u64,
    /// The event after which the nodes' tracks have its results; -1 for a first boot.
    pub state_at: i64,
    pub runs_code: bool,
    pub is_reported: bool,
    pub has_led_there: bool,
    pub cause: Deed,
    pub effects: Vec<Deed>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub prints: Vec<String>,
    /// What it would have printed after its crash.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub prevented_prints: Vec<String>,
    /// Whether the learner's code panics in it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub panics: bool,
    /// The links that are down from this step on, if they change in it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub links: Option<report::play::TornLinks>,
    #[serde(skip)]
    pub events: Vec<EventId>,
    /// The indices of the changes that say that its handlers have run.
    #[serde(skip)]
    pub handlers: Vec<usize>,
    /// The indices of its stretches among those of the trace.
    #[serde(skip)]
    pub stretches: Vec<usize>,
}

/// The cause of a step, or one of its effects.
#[derive(Default, Serialize)]
pub(super) struct Deed {
    pub kind: DeedKind,
    /// The message, the timer or the note.
    pub words: String,
    /// What an arrow is labelled with.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The lane at the other end of a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub peer: Option<u16>,
    /// The step at the other end of a message, and its time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub other: Option<(usize, u64)>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why_lost: Option<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_duplicate: bool,
    /// Tells a message from the others of its step, at both of its ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sending: Option<EventId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tone: Option<Tone>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub life: Option<Life>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum DeedKind {
    // Only causes.
    Boot,
    Message,
    Request,
    Timer,
    Life,
    Call,
    #[default]
    Note,
    /// An effect, and the cause of a step that is nothing else.
    Send,
    // Only effects.
    OwnMessage,
    Output,
    Write,
    Sync,
    SetTimer,
    CancelTimer,
    Crash,
    Return,
}

impl Deed {
    fn new(kind: DeedKind, words: &str) -> Self {
        Deed { kind, words: clipped(words, MAX_TEXT_BYTES).into_owned(), ..Deed::default() }
    }

    fn message(kind: DeedKind, label: &str, peer: Option<Lane>) -> Self {
        Deed { name: Some(message_kind(label)), peer: peer.map(|lane| lane.0), ..Deed::new(kind, label) }
    }

    /// This effect of a step with that cause. A step that is only a send has the message in its title.
    fn outcome(&self, trace: &Trace, cause: DeedKind) -> Option<Outcome> {
        let words = &self.words;
        let peer = self.peer.map(|lane| short_name(&trace.lanes[usize::from(lane)]));
        let lost = self
            .why_lost
            .as_ref()
            .map(|why| if why.starts_with("lost") { why.clone() } else { format!("lost: {why}") });
        Some(match (self.kind, peer, lost) {
            (DeedKind::Send, _, lost) if cause == DeedKind::Send => Outcome::Fault(lost?),
            (DeedKind::Send, Some(peer), Some(lost)) => Outcome::Fault(format!("sends {words} to {peer} ({lost})")),
            (DeedKind::Send, Some(peer), None) => Outcome::Effect(format!("sends {words} to {peer}")),
            (DeedKind::Output, Some(peer), _) => Outcome::Effect(format!("tells {peer}: {words}")),
            (DeedKind::OwnMessage, ..) => Outcome::Effect(format!("gets its own {words}")),
            (DeedKind::Write, ..) => Outcome::Effect(format!("disk: {words}")),
            (DeedKind::Sync, ..) => Outcome::Effect("syncs its disk".to_owned()),
            (DeedKind::SetTimer, ..) => Outcome::Effect(format!("sets timer {words}")),
            (DeedKind::CancelTimer, ..) => Outcome::Effect(format!("cancels timer {words}")),
            (DeedKind::Crash, ..) => Outcome::Fault(format!("in the middle of this handler, it {words}")),
            (DeedKind::Return, ..) => Outcome::Effect(format!("returns {words}")),
            _ => Outcome::Effect(words.clone()),
        })
    }

    fn note(kind: DeedKind, words: &str, tone: Tone) -> Self {
        Deed { tone: (tone != Tone::Plain).then_some(tone), ..Deed::new(kind, words) }
    }
}

impl PageStep {
    /// What happens, in words: "n1 gets Vote from n2".
    pub fn title(&self, trace: &Trace) -> String {
        let name = |lane: Option<u16>| lane.map_or("", |lane| &trace.lanes[usize::from(lane)]);
        let Deed { kind, words, peer, .. } = &self.cause;
        let own = name(self.lane);
        match kind {
            _ if self.lane.is_none() => words.clone(),
            DeedKind::Message => format!("{own} gets {words} from {}", name(*peer)),
            DeedKind::Send => format!("{own} sends {words} to {}", name(*peer)),
            _ => format!("{own}: {words}"),
        }
    }

    /// Its effects and prints, in words.
    pub fn outcomes(&self, trace: &Trace) -> impl Iterator<Item = Outcome> {
        let effects = self.effects.iter().filter_map(|effect| effect.outcome(trace, self.cause.kind));
        // The remark that marks a panic may be among the effects already.
        let has_a_remark = self.effects.last().is_some_and(|effect| effect.tone == Some(Tone::Bad));
        let panic = (self.panics && !has_a_remark).then(|| Outcome::Fault("your code panics".to_owned()));
        effects.chain(self.prints.iter().cloned().map(Outcome::Print)).chain(panic)
    }

    /// Adds the stretch with this index in the trace.
    pub fn add_stretch(&mut self, trace: &Trace, index: usize) {
        let (_, stretch) = &trace.inspection.stretches[index];
        self.stretches.push(index);
        self.prints.extend_from_slice(&stretch.prints);
        self.panics |= matches!(stretch.stop, Some(Stop::Panic { .. }));
    }
}

/// All steps of an inspected run.
pub(super) fn of_handlers(run: &SteppedRun) -> Vec<PageStep> {
    let trace = run.trace;
    let other = |index: usize| (index + 1, run.steps[index].at_us);
    let last_handler = trace.inspection.changes.iter().rposition(|change| change.what == Changed::Stepped);
    let mut steps = Vec::from_iter(run.steps.iter().enumerate().map(|(index, step)| {
        let interrupted = trace.inspection.interrupted.iter().filter(|it| step.handlers.contains(&it.change));
        let mut effects = Vec::from_iter(step.effects.iter().take(MAX_EFFECTS).map(|it| effect(it, other)));
        if step.effects.len() > MAX_EFFECTS {
            let more = plural((step.effects.len() - MAX_EFFECTS) as u64, "more effect");
            effects.push(Deed::new(DeedKind::Output, &format!("… and {more}")));
        }
        let is_own = |id: &&EventId| {
            let event = &trace.events[id.0 as usize];
            event.lane == step.lane && !matches!(event.kind, Kind::Lost { .. })
        };
        PageStep {
            number: index + 1,
            lane: (step.lane != Lane::WORLD).then_some(step.lane.0),
            at_us: step.at_us,
            state_at: step.events.iter().filter(is_own).max().map_or(-1, |id| id.0.into()),
            runs_code: step.runs_code && !step.is_given,
            cause: cause(step, other),
            effects,
            prints: step.prints.iter().map(|line| (*line).to_owned()).collect(),
            prevented_prints: interrupted.flat_map(|it| it.prevented_prints.clone()).collect(),
            panics: trace.inspection.panicked.is_some() && last_handler.is_some_and(|it| step.handlers.contains(&it)),
            events: step.events.clone(),
            handlers: step.handlers.clone(),
            ..PageStep::default()
        }
    }));
    // A first boot has no event, and its changes follow whatever was said before it.
    let mut latest = -1;
    for step in &mut steps {
        if step.events.is_empty() {
            step.state_at = latest;
        }
        latest = step.state_at;
    }
    steps
}

fn cause(step: &Step, other: impl Fn(usize) -> (usize, u64)) -> Deed {
    match step.cause {
        Cause::FirstBoot => Deed::new(DeedKind::Boot, "boots"),
        Cause::Message(arrival) => Deed {
            other: arrival.sender.map(other),
            is_duplicate: arrival.is_duplicate,
            sending: Some(arrival.sending),
            ..Deed::message(DeedKind::Message, arrival.label, Some(arrival.from))
        },
        Cause::Request { client, label } => Deed::message(DeedKind::Request, label, client),
        Cause::Timer { label, .. } => Deed::new(DeedKind::Timer, label),
        Cause::Life(life, text) => Deed { life: Some(life), ..Deed::new(DeedKind::Life, text) },
        Cause::Note(tone, text) => Deed::note(DeedKind::Note, text, tone),
    }
}

fn effect(effect: &Effect, other: impl Fn(usize) -> (usize, u64)) -> Deed {
    match *effect {
        Effect::Send(sent) => Deed {
            other: sent.receiver.map(other),
            why_lost: sent.why_lost.map(str::to_owned),
            sending: Some(sent.event),
            ..Deed::message(DeedKind::Send, sent.label, Some(sent.to))
        },
        Effect::OwnMessage(label) => Deed::new(DeedKind::OwnMessage, label),
        Effect::Output { client, tone, label, .. } => {
            Deed { peer: client.map(|lane| lane.0), ..Deed::note(DeedKind::Output, label, tone) }
        }
        Effect::Write(write, _) => Deed::new(DeedKind::Write, &disks::describe_write(write)),
        Effect::Sync => Deed::new(DeedKind::Sync, ""),
        Effect::SetTimer { label, after_us, .. } => {
            Deed::new(DeedKind::SetTimer, &format!("{label} to {} ms", ms_of_us(after_us)))
        }
        Effect::CancelTimer(label) => Deed::new(DeedKind::CancelTimer, label),
        Effect::Crash(text) => Deed::new(DeedKind::Crash, text),
    }
}

/// A step for each call of a plain function that was recorded.
pub(super) fn of_calls(trace: &Trace) -> Vec<PageStep> {
    let mut steps = Vec::new();
    for (index, (_, stretch)) in trace.inspection.stretches.iter().enumerate() {
        let Some(call) = &stretch.call else { continue };
        let mut step = PageStep {
            number: call.number,
            cause: Deed::new(DeedKind::Call, &call.text),
            effects: call.returned.iter().map(|result| Deed::new(DeedKind::Return, result)).collect(),
            is_reported: call.is_named,
            ..PageStep::default()
        };
        step.add_stretch(trace, index);
        steps.push(step);
    }
    steps
}

/// The steps of these events, and the number of the run's last step.
pub(super) fn of_events(trace: &Trace, mut events: BTreeSet<EventId>) -> (Vec<PageStep>, usize) {
    let run = IndexedTrace::of(trace);
    let losses = BTreeMap::from_iter(numbered(trace).filter_map(|(id, event)| match event.kind {
        Kind::Lost { message, .. } => Some((id, run.sending(message)?.id)),
        _ => None,
    }));
    // A loss is no step of its own, so it needs its sending and takes no number.
    let sendings = Vec::from_iter(events.iter().filter_map(|id| losses.get(id).copied()));
    events.extend(sendings);
    let losses = Vec::from_iter(losses.into_keys());
    let number_of = |id: EventId| id.0 as usize + 1 - losses.partition_point(|loss| *loss < id);
    (numbered_steps(trace, &run, events, number_of), trace.events.len() - losses.len())
}

fn numbered_steps(
    trace: &Trace,
    run: &IndexedTrace,
    events: BTreeSet<EventId>,
    number_of: impl Fn(EventId) -> usize,
) -> Vec<PageStep> {
    let mut steps: Vec<PageStep> = Vec::new();
    // For the event of each sending, the index of its step.
    let mut senders = BTreeMap::new();
    for id in events {
        let event = &trace.events[id.0 as usize];
        let number = number_of(id);
        let mut effects = Vec::new();
        let cause = match &event.kind {
            Kind::Send { to, label, .. } => {
                senders.insert(id, steps.len());
                effects.push(Deed { sending: Some(id), ..Deed::message(DeedKind::Send, label, Some(*to)) });
                Deed::message(DeedKind::Send, label, Some(*to))
            }
            Kind::Receive { message } | Kind::Lost { message, .. } => {
                let sending = run.sending(*message);
                let sender = sending.and_then(|it| senders.get(&it.id)).map(|index: &usize| &mut steps[*index]);
                match (&event.kind, sending, sender) {
                    (Kind::Lost { why, .. }, _, Some(sender)) => {
                        sender.events.push(id);
                        if sender.effects[0].other.is_none() {
                            sender.effects[0].why_lost = Some(clipped(why, MAX_TEXT_BYTES).into_owned());
                        }
                        continue;
                    }
                    (Kind::Receive { .. }, Some(sending), sender) => {
                        let sent = sender.map(|sender| &mut sender.effects[0]);
                        let is_duplicate = sent.as_ref().is_some_and(|sent| sent.other.is_some());
                        if let Some(sent) = sent {
                            sent.why_lost = None;
                            sent.other.get_or_insert((number, event.at_us));
                        }
                        Deed {
                            other: Some((number_of(sending.id), trace.events[sending.id.0 as usize].at_us)),
                            is_duplicate,
                            sending: Some(sending.id),
                            ..Deed::message(DeedKind::Message, sending.label, Some(sending.from))
                        }
                    }
                    _ => Deed::note(DeedKind::Note, &run.describe(event), Tone::Fault),
                }
            }
            Kind::Life { state, text } => Deed { life: Some(*state), ..Deed::new(DeedKind::Life, text) },
            Kind::Note { text, tone } | Kind::World { text, tone } => Deed::note(DeedKind::Note, text, *tone),
        };
        steps.push(PageStep {
            number,
            lane: (event.lane != Lane::WORLD).then_some(event.lane.0),
            at_us: event.at_us,
            state_at: id.0.into(),
            cause,
            effects,
            events: vec![id],
            ..PageStep::default()
        });
    }
    steps
}

/// Whether a step is among these events. A first boot is before all events.
pub(super) fn is_within(step: &PageStep, events: &Range<u32>) -> bool {
    events.contains(&(step.state_at.max(0) as u32))
}
