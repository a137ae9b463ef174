//! Which step of a run is worth a question.

use std::collections::{BTreeMap, BTreeSet};

use super::changes::{Baseline, Changes};
use super::rng::HashRng;
use super::run::{Kind, Run};

/// The question is about one of so many first steps that are as informative as any. Later ones have less to do
/// with the fault.
const CANDIDATE_STEPS: usize = 4;

/// The [weight](Step::weight) from which more is not better. A heartbeat that only notes its time has less.
const SUFFICIENT_WEIGHT: u32 = 4;

/// How the note of a timer begins.
const TIMER_PREFIX: &str = "timer ";

/// One call of a handler.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Step {
    pub node: u16,
    pub cause: Cause,
    /// The event that calls the handler.
    pub first: usize,
    /// The node's further events in this step.
    pub effects: Vec<usize>,
}

/// What calls a handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    Message,
    Timer,
    Request,
}

impl Step {
    pub fn last(&self) -> usize {
        self.effects.last().copied().unwrap_or(self.first)
    }

    /// The node, and the message or the timer that its handler is given.
    fn input<'r>(&self, run: &'r Run) -> (u16, &'r str) {
        let event = &run.events[self.first];
        (self.node, run.message_of(event).map_or(&event.text, |message| &message.label))
    }

    fn is_from_itself(&self, run: &Run) -> bool {
        run.message_of(&run.events[self.first]).is_some_and(|message| message.from == self.node)
    }

    /// How much there is to say about the step. A heartbeat sends much and decides nothing, so messages count least.
    fn weight(&self, run: &Run) -> u32 {
        let held = &run.nodes[usize::from(self.node)];
        let has = |kind| self.effects.iter().any(|event| run.events[*event].kind == kind);
        let parts = [
            (has(Kind::Note), 2),
            (held.disk.changes_in(self.first..=self.last()), 2),
            (held.memory.changes_in(self.first..=self.last()), 2),
            (has(Kind::Send), 1),
        ];
        parts.into_iter().filter(|(is_so, _)| *is_so).map(|(_, weight)| weight).sum()
    }
}

/// How well the cause of a step suits a question, from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Suitability {
    /// A client's request.
    Request,
    /// A message from the node itself, which tells it nothing new.
    FromItself,
    /// A message or a timer that changes the state only as requests do. The answer is then the same as for any other
    /// event, and needs no rule of the exercise.
    Generic,
    /// A message or a timer that the node also gets without the fault, or has got before.
    Routine,
    /// A message or a timer that the node gets only because of the fault.
    Consequence,
}

/// How informative a step is. Its cause counts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Rating {
    pub suitability: Suitability,
    weight: u32,
}

impl Rating {
    pub const BEST: Rating = Rating { suitability: Suitability::Consequence, weight: SUFFICIENT_WEIGHT };
}

/// Chooses an informative step of the student's code, from the event `from` on; none if no handler does anything.
/// `fault_free` is the same run without the fault.
pub(super) fn choose(run: &Run, fault_free: &Run, from: usize, rng: &mut HashRng) -> Option<(Rating, Step)> {
    // Both runs have the same events up to the fault.
    let mut routine: BTreeSet<_> =
        steps(fault_free).filter(|step| step.first >= from).map(|step| step.input(fault_free)).collect();
    let changes: Vec<Changes> = run.nodes.iter().map(Changes::of).collect();
    let changes_of = |step: &Step| changes[usize::from(step.node)].during(step.first..=step.last());
    let caused_by = |cause| steps(run).filter(|step| step.cause == cause).map(|step| changes_of(&step)).collect();
    let baseline = Baseline::new(caused_by(Cause::Request), caused_by(Cause::Message));
    let mut suitability = |step: &Step| {
        // Only the first time: after that, the sheet would show among its last events how the node reacts.
        let is_new = routine.insert(step.input(run));
        match step.cause {
            Cause::Request => Suitability::Request,
            _ if step.is_from_itself(run) => Suitability::FromItself,
            _ if baseline.explains(&changes_of(step), step.input(run).1) => Suitability::Generic,
            _ if is_new => Suitability::Consequence,
            _ => Suitability::Routine,
        }
    };
    let is_fit = |step: &Step| step.first >= from && !run.nodes[usize::from(step.node)].is_given();
    let rate = |step: Step| {
        (Rating { suitability: suitability(&step), weight: step.weight(run).min(SUFFICIENT_WEIGHT) }, step)
    };
    let mut rated: Vec<_> = steps(run).filter(is_fit).map(rate).filter(|(rating, _)| rating.weight > 0).collect();
    let best = rated.iter().map(|(rating, _)| *rating).max()?;
    rated.retain(|(rating, _)| *rating == best);
    Some(rated.swap_remove(rng.within(0..rated.len().min(CANDIDATE_STEPS) as u64) as usize))
}

/// The steps of all nodes in their order, without boots.
fn steps(run: &Run) -> impl Iterator<Item = Step> {
    let mut steps: BTreeMap<usize, Step> = BTreeMap::new();
    let is_node = |lane: u16| usize::from(lane) < run.nodes.len();
    for (id, event) in run.events.iter().enumerate() {
        let (Some(first), Some(node)) = (event.step, event.lane.filter(|lane| is_node(*lane))) else { continue };
        if first != id {
            steps.entry(first).and_modify(|step| step.effects.extend((step.node == node).then_some(id)));
            continue;
        }
        let cause = match event.kind {
            Kind::Receive if run.message_of(event).is_some_and(|message| is_node(message.from)) => Cause::Message,
            Kind::Note if event.text.starts_with(TIMER_PREFIX) => Cause::Timer,
            Kind::Receive | Kind::Note => Cause::Request,
            Kind::Send | Kind::Lost | Kind::Life | Kind::World => continue,
        };
        steps.insert(id, Step { node, cause, first, effects: Vec::new() });
    }
    steps.into_values()
}
