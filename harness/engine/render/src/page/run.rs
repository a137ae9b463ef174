//! Chooses the steps of a run that a page has, and marks them.

use std::collections::BTreeSet;
use std::ops::Range;

use report::play::TornLinks;
use report::trail::{Outcome, RecordedStep, Recording};
use serde::Serialize;
use sim::inspect::{Anchor, Changed};
use sim::{EventId, Kind, Lane, Tone, Trace};

use super::held::{NodeTracks, StateForm, Window};
use super::steps::{self, DeedKind, PageStep};
use super::{Report, Story};
use crate::diagram::changes::changes;
use crate::diagram::excerpt::Excerpt;
use crate::diagram::lane_names::short_name;
use crate::diagram::selection::{Selection, down_at_first};
use crate::run::numbered;
use crate::steps::SteppedRun;

/// A page begins with this many events, and is tried with fewer while it is too large.
pub(super) const MAX_EVENTS: usize = 6_000;

/// A page has at most this many faults from before its events.
const MAX_EARLIER_FAULTS: usize = 100;

/// The steps that a page may have.
pub(super) struct Run<'a> {
    story: &'a Story<'a>,
    /// The steps of handlers, if the run was inspected.
    handlers: Option<SteppedRun<'a>>,
    steps: Vec<PageStep>,
    /// The number of the step at which the promise breaks.
    focus: Option<usize>,
    /// The number of the run's last step.
    last: usize,
}

#[derive(Serialize)]
struct Json<'a> {
    lanes: &'a [String],
    nodes: Vec<NodeTracks>,
    last: usize,
    focus: Option<usize>,
    opening: usize,
    /// The nodes' tracks know nothing before this event.
    first_state_at: i64,
    steps: Vec<&'a PageStep>,
}

impl<'a> Run<'a> {
    pub fn of(story: &'a Story<'a>, report: &Report) -> Self {
        let trace = story.trace;
        // A promise can be broken before anything has happened.
        let focus = story.focus.filter(|focus| (focus.0 as usize) < trace.events.len());
        let reported = report.events.iter().chain(report.rows.iter().flatten()).chain(story.because).chain(&focus);
        let reported = BTreeSet::from_iter(reported.copied().filter(|id| (id.0 as usize) < trace.events.len()));
        let remark = if report.has_a_remark { focus } else { None };
        let handlers = trace.is_inspected().then(|| SteppedRun::of(trace, remark));
        let (mut steps, last) = if let Some(handlers) = &handlers {
            let steps = steps::of_handlers(handlers);
            let last = steps.len();
            (steps, last)
        } else {
            let faults = numbered(trace).filter(|(_, event)| is_a_fault(&event.kind)).map(|(id, _)| id);
            let mut events = BTreeSet::from_iter(faults.take(MAX_EARLIER_FAULTS));
            events.extend(window(story, MAX_EVENTS).map(EventId).chain(reported.iter().copied()));
            (steps::of_events(trace, events.into_iter()), trace.events.len())
        };
        let past = focus.map(|focus| causal_past(story, focus)).unwrap_or_default();
        let has_a_past = |lane| past.iter().any(|id| Some(trace.events[id.0 as usize].lane.0) == lane);
        for step in &mut steps {
            let has_one_of = |events: &BTreeSet<EventId>| step.events.iter().any(|id| events.contains(id));
            step.is_reported = has_one_of(&reported);
            step.has_led_there =
                step.is_reported || has_one_of(&past) || step.events.is_empty() && has_a_past(step.lane);
            step.row =
                report.rows.iter().position(|row| step.events.iter().any(|id| row.contains(id))).map(|it| it + 1);
        }
        for cut in &trace.inspection.cuts {
            let step = steps.iter_mut().rfind(|step| step.events.contains(&EventId(cut.event)));
            step.into_iter().for_each(|step| step.links = Some(torn_links(trace, &cut.links)));
        }
        let focus = focus.and_then(|focus| steps.iter().find(|step| step.events.contains(&focus))).map(|it| it.number);
        Run { story, handlers, steps, focus, last }
    }

    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// The steps among `events`, and before those the faults and the steps of the report.
    fn steps_of(&self, events: &Range<u32>) -> Vec<&PageStep> {
        let mut faults = 0;
        let mut is_kept = |step: &PageStep| {
            if steps::is_within(step, events) || step.is_reported {
                return true;
            }
            let is_a_fault = step.cause.kind == DeedKind::Life || step.lane.is_none();
            faults += usize::from(is_a_fault);
            is_a_fault && faults <= MAX_EARLIER_FAULTS && step.state_at < events.start.into()
        };
        self.steps.iter().filter(|step| is_kept(step)).collect()
    }

    /// The last step up to the violation in which the learner's code ran. One of the report is preferred, and among
    /// those one of the node that the verdict is about.
    fn opening(&self, steps: &[&PageStep]) -> usize {
        let focus = self.focus.unwrap_or(self.last);
        let until_focus = || steps.iter().filter(|step| step.number <= focus);
        let lane = until_focus().next_back().and_then(|step| step.lane);
        let rank = |step: &&&PageStep| {
            let is_own = lane.is_none_or(|lane| step.lane == Some(lane));
            // No handler is known in async code, but the code under test has made the sends of the marked lane.
            let may_run_code =
                step.runs_code || !self.story.trace.is_inspected() && is_own && step.cause.kind == DeedKind::Send;
            (may_run_code, step.is_reported, is_own)
        };
        until_focus().max_by_key(rank).or(steps.first()).map_or(0, |step| step.number)
    }

    /// The JSON of a page with at most this many events. It has no `<`, so it can be embedded in a `<script>`.
    pub fn json(&self, max_events: usize) -> String {
        let trace = self.story.trace;
        let events = window(self.story, max_events);
        let steps = self.steps_of(&events);
        let window = Window { first: events.start.into(), until: events.end.into() };
        let down = down_at_first(trace);
        let tracks = |lane| NodeTracks::of(trace, lane, down.contains(&lane), window, StateForm::Fields);
        let json = Json {
            lanes: &trace.lanes,
            nodes: (0..trace.inspection.nodes).map(|node| tracks(Lane(node as u16))).collect(),
            last: self.last,
            focus: self.focus,
            opening: self.opening(&steps),
            first_state_at: window.first - 1,
            steps,
        };
        serde_json::to_string(&json).expect("it has only string keys").replace('<', "\\u003c")
    }

    /// The steps with what the probes have recorded in each.
    pub fn recording(&self, is_short: bool) -> Recording {
        let trace = self.story.trace;
        let mut recording = Recording::default();
        recording.digest = digest(trace);
        recording.is_of_calls = self.is_empty();
        let steps = self.steps_of(&window(self.story, MAX_EVENTS));
        recording.opening = self.opening(&steps);
        recording.focus = self.focus;
        for step in &steps {
            let mut recorded = RecordedStep::default();
            recorded.number = step.number;
            recorded.label = if is_short { step.row.map(|row| row as u64) } else { Some(step.at_us / 1_000) };
            recorded.title = step.title(trace);
            recorded.at_ms = Some(step.at_us / 1_000);
            recorded.sender = step.cause.other.map(|(number, _)| number);
            let states = self.handlers.as_ref().and_then(|run| run.steps[step.number - 1].states);
            let changed = states.into_iter().flat_map(|(before, after)| changes("", before, after));
            recorded.outcomes = changed.map(Outcome::Change).chain(step.outcomes(trace)).collect();
            let sends = step.effects.iter().filter(|effect| effect.kind == DeedKind::Send);
            let to = |peer: Option<u16>| peer.map_or("", |lane| short_name(&trace.lanes[usize::from(lane)]));
            recorded.sends =
                sends.map(|it| format!("{} to {}", it.name.as_deref().unwrap_or(""), to(it.peer))).collect();
            recording.steps.push(recorded);
        }
        let owners = steps.iter().enumerate().flat_map(|(index, step)| {
            let before = step.events.iter().map(|event| Anchor::Before(*event));
            step.handlers.iter().map(|change| Anchor::Handler(*change)).chain(before).map(move |anchor| (anchor, index))
        });
        let owners = std::collections::BTreeMap::from_iter(owners);
        for (anchor, stretch) in &trace.inspection.stretches {
            let is_at_the_end = *anchor == Anchor::Before(EventId(trace.len()));
            if recording.is_of_calls {
                let Some((number, call)) = &stretch.call else { continue };
                let mut recorded = RecordedStep::default();
                (recorded.number, recorded.label, recorded.title) = (*number, Some(*number as u64), call.clone());
                recorded.stretches.push(stretch.clone());
                recording.steps.push(recorded);
            } else if let Some(index) = owners.get(anchor).copied().or(is_at_the_end.then(|| steps.len() - 1)) {
                recording.steps[index].stretches.push(stretch.clone());
            }
        }
        recording
    }
}

fn is_a_fault(kind: &Kind) -> bool {
    matches!(kind, Kind::Life { .. } | Kind::World { .. })
}

/// At most `max_events` events, up to a little after the focus, and only those that were recorded in the same detail.
fn window(story: &Story, max_events: usize) -> Range<u32> {
    let all = story.trace.events.len() as u32;
    let max_events = max_events as u32;
    let recorded = story.trace.inspection.events.clone().unwrap_or(0..all);
    let until = story.focus.map_or(all, |focus| focus.0 + 1 + max_events / 4).min(all).min(recorded.end);
    until.saturating_sub(max_events).max(recorded.start).min(until.saturating_sub(1))..until
}

/// The events that led to the focus. In a huge run, they are looked for in its excerpt.
fn causal_past(story: &Story, focus: EventId) -> BTreeSet<EventId> {
    let past_in = |trace: &Trace, focus, because: &[EventId]| {
        Vec::from_iter(Selection::of(trace, focus, because).events.iter().map(|(id, _)| *id))
    };
    let Some(excerpt) = Excerpt::of(story.trace, Some(focus), story.because.iter().rev().copied()) else {
        return BTreeSet::from_iter(past_in(story.trace, Some(focus), story.because));
    };
    let because: Vec<EventId> = story.because.iter().filter_map(|event| excerpt.moved(*event)).collect();
    past_in(&excerpt.trace, excerpt.moved(focus), &because).into_iter().filter_map(|it| excerpt.original(it)).collect()
}

fn torn_links(trace: &Trace, links: &[(u16, u16)]) -> TornLinks {
    let names = trace.lanes.iter().take(trace.inspection.nodes).map(|name| short_name(name));
    let pairs = links.iter().map(|(from, to)| (usize::from(*from.min(to)), usize::from(*from.max(to))));
    TornLinks::of(&Vec::from_iter(names.enumerate()), &Vec::from_iter(BTreeSet::from_iter(pairs)))
}

/// A hash of the events and the states. It leaves out prints and the notes on a panic, which may name a file.
fn digest(trace: &Trace) -> u64 {
    let events = trace.events.iter().filter(|event| !matches!(event.kind, Kind::World { tone: Tone::Bad, .. }));
    let changes = trace.inspection.changes.iter().filter(|change| !matches!(change.what, Changed::Printed { .. }));
    let mut hash = std::hash::DefaultHasher::new();
    for text in events.map(|event| format!("{event:?}")).chain(changes.map(|change| format!("{change:?}"))) {
        std::hash::Hasher::write(&mut hash, text.as_bytes());
    }
    std::hash::Hasher::finish(&hash)
}
