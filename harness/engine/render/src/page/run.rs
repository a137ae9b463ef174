//! Chooses the steps of a run that a page has, and marks them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use report::CheckStatus;
use report::play::TornLinks;
use report::trail::{Outcome, RecordedStep, Recording, Stop, Stretch};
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
use crate::run::{has_large_states, numbered};
use crate::steps::SteppedRun;

/// A page has at most this many events.
const MAX_EVENTS: usize = 6_000;

/// Comparing two large states takes a millisecond. So a check records the changes of only this many steps on each side
/// of the opening one, and of those in its report. The others get theirs from the debugger.
const COMPARED_STEPS: usize = 50;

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
        if trace.events.is_empty() && !trace.is_inspected() {
            return Run::of_calls(story);
        }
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
            steps::of_events(trace, events)
        };
        add_stretches(trace, &mut steps);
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

    fn of_calls(story: &'a Story<'a>) -> Self {
        let steps = steps::of_calls(story.trace);
        let focus = steps.iter().find(|step| step.is_reported || step.panics).map(|step| step.number);
        let last = steps.last().map_or(0, |step| step.number);
        Run { story, handlers: None, steps, focus, last }
    }

    /// Whether the run has no timeline. Its steps, if it has any, are calls of plain functions.
    pub fn is_of_calls(&self) -> bool {
        self.steps.iter().all(|step| step.cause.kind == DeedKind::Call)
    }

    /// How many events a page begins with. It is tried with fewer while it is too large.
    pub fn max_events(&self) -> usize {
        let mut max_events = MAX_EVENTS;
        while max_events > 1 && has_large_states(self.story.trace, window(self.story, max_events)) {
            max_events /= 2;
        }
        max_events
    }

    /// The steps of a page with at most this many events or calls.
    fn steps_up_to(&self, max_events: usize) -> Vec<&PageStep> {
        if !self.is_of_calls() {
            return self.steps_of(&window(self.story, max_events));
        }
        let mut steps = Vec::from_iter(&self.steps);
        steps.sort_by_key(|step| step.number.abs_diff(self.focus.unwrap_or(self.last)));
        steps.truncate(max_events);
        steps.sort_by_key(|step| step.number);
        steps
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
    /// those one of the node that the verdict is about. If the verdict names no call of a plain function, the last one is
    /// taken, because a rule stops at the first wrong result that it sees.
    fn opening(&self, steps: &[&PageStep]) -> usize {
        let focus = self.focus.unwrap_or(self.last);
        if self.is_of_calls() {
            return focus;
        }
        if let Some(step) = steps.iter().find(|step| step.panics)
            && self.story.verdict == CheckStatus::Panicked.as_str()
        {
            return step.number;
        }
        let until_focus = || steps.iter().filter(|step| step.number <= focus);
        let lane = until_focus().next_back().and_then(|step| step.lane);
        let focus_us = until_focus().next_back().map(|step| step.at_us);
        let rank = |step: &&&PageStep| {
            let is_own = lane.is_none_or(|lane| step.lane == Some(lane));
            // No handler is known in async code, but the code under test has made the sends of the marked lane.
            let may_run_code =
                step.runs_code || !self.story.trace.is_inspected() && is_own && step.cause.kind == DeedKind::Send;
            // Many tasks may share that lane, and what is sent at the instant of the violation is its likely cause.
            let is_simultaneous = !self.story.trace.is_inspected() && Some(step.at_us) == focus_us;
            (may_run_code, step.is_reported || is_simultaneous, is_own)
        };
        until_focus().max_by_key(rank).or(steps.first()).map_or(0, |step| step.number)
    }

    /// The JSON of a page with at most this many events. It has no `<`, so it can be embedded in a `<script>`.
    pub fn json(&self, max_events: usize) -> String {
        let trace = self.story.trace;
        let events = window(self.story, max_events);
        let steps = self.steps_up_to(max_events);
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
        let steps = self.steps_up_to(self.max_events());
        let mut recording = Recording::default();
        // Only the debugger compares two runs.
        recording.digest = if sim::trail::is_enabled() { digest(self.story.trace) } else { 0 };
        recording.is_of_calls = self.is_of_calls();
        recording.opening = self.opening(&steps);
        recording.focus = self.focus;
        let compared_steps = if sim::trail::is_enabled() { usize::MAX } else { COMPARED_STEPS };
        let has_changes =
            |step: &PageStep| step.is_reported || step.number.abs_diff(recording.opening) <= compared_steps;
        recording.steps = steps.iter().map(|step| self.recorded(step, is_short, has_changes(step))).collect();
        recording
    }

    fn recorded(&self, step: &PageStep, is_short: bool, has_changes: bool) -> RecordedStep {
        let trace = self.story.trace;
        let mut recorded = RecordedStep::default();
        recorded.number = step.number;
        recorded.at_ms = (step.cause.kind != DeedKind::Call).then_some(step.at_us / 1_000);
        recorded.label =
            if is_short { step.row.map(|row| row as u64) } else { recorded.at_ms.or(Some(step.number as u64)) };
        recorded.title = step.title(trace);
        recorded.sender = step.cause.other.map(|(number, _)| number);
        if has_changes
            && let Some((before, after)) = self.handlers.as_ref().and_then(|run| run.steps[step.number - 1].states)
        {
            recorded.outcomes.extend(changes("", before, after).into_iter().map(Outcome::Change));
        }
        recorded.outcomes.extend(step.outcomes(trace));
        let sends = step.effects.iter().filter(|effect| effect.kind == DeedKind::Send);
        let to = |peer: Option<u16>| peer.map_or("", |lane| short_name(&trace.lanes[usize::from(lane)]));
        recorded.sends = sends.map(|it| format!("{} to {}", it.name.as_deref().unwrap_or(""), to(it.peer))).collect();
        recorded.stretches = step.stretches.iter().map(|index| trace.inspection.stretches[*index].1.clone()).collect();
        recorded
    }
}

/// Gives each stretch to the step of its handler, or to that of the event which follows it.
fn add_stretches(trace: &Trace, steps: &mut [PageStep]) {
    let mut owners = BTreeMap::new();
    for (index, step) in steps.iter().enumerate() {
        owners.extend(step.handlers.iter().map(|change| (Anchor::Handler(*change), index)));
        owners.extend(step.events.iter().map(|event| (Anchor::Before(*event), index)));
    }
    if let Some(last) = trace.len().checked_sub(1)
        && owners.contains_key(&Anchor::Before(EventId(last)))
    {
        owners.insert(Anchor::Before(EventId(trace.len())), steps.len() - 1);
    }
    // Other tasks go on after a panic, so the next event may be much later than the remark that tells of it.
    let remark = steps.iter().position(|step| step.lane.is_none() && step.cause.tone == Some(Tone::Bad));
    let is_a_panic = |stretch: &Stretch| stretch.at_ms.is_some() && matches!(stretch.stop, Some(Stop::Panic { .. }));
    let panic = trace.inspection.stretches.iter().position(|(_, stretch)| is_a_panic(stretch));
    for (index, (anchor, _)) in trace.inspection.stretches.iter().enumerate() {
        let Some(owner) = owners.get(anchor).copied() else { continue };
        let latest = if Some(index) <= panic { remark.unwrap_or(owner) } else { owner };
        steps[owner.min(latest)].add_stretch(trace, index);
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
    let names = Vec::from_iter(names.enumerate());
    let down = Vec::from_iter(BTreeSet::from_iter(pairs));
    let mut links = TornLinks::of(&names, &down);
    let all = (0..names.len()).flat_map(|right| (0..right).map(move |left| (left, right)));
    let up = Vec::from_iter(all.filter(|link| !down.contains(link)));
    // A band that messages still cross would be false, so words take its place.
    let bands = links.torn.len();
    links.torn.retain(|gap| !up.iter().any(|(left, right)| (left..right).contains(&gap)));
    if links.torn.len() < bands {
        let (what, listed) = if up.len() < down.len() { ("all links down except", up) } else { ("link down", down) };
        let listed =
            Vec::from_iter(listed.iter().map(|(left, right)| format!("{}–{}", names[*left].1, names[*right].1)));
        links.says = format!("{what}: {}", listed.join(", "));
    }
    links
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
