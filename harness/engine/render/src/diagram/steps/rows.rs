//! The steps that a diagram shows, in rows. Steps that say the same share a row.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use sim::{EventId, Kind, Lane, Life};

use super::loops::Loop;
use crate::diagram::changes::changes;
use crate::diagram::log_upkeep;
use crate::steps::{Cause, Effect, Step, SteppedRun};

/// What stands at the left of a row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Numbering {
    Steps,
    Times,
}

/// The indices of the steps that share a row: one message at several nodes, or alike causes at one node.
pub(super) type Row = Vec<usize>;

/// The rows of a diagram, and what its words depend on.
pub(super) struct Sheet<'a> {
    pub run: &'a SteppedRun<'a>,
    pub numbering: Numbering,
    /// A message that is in flight for longer than this is said to be delayed.
    pub max_latency_us: u64,
    /// The event that is marked with `◀`, and the one that is marked with `!`.
    pub focus: Option<EventId>,
    pub breach: Option<EventId>,
    /// The steps that the verdict speaks of.
    pub mentioned: BTreeSet<usize>,
    /// The outputs and messages that are never merely counted.
    pub needed: BTreeSet<EventId>,
    /// The lanes that are drawn, even if nothing is shown in them.
    pub named_lanes: BTreeSet<Lane>,
    pub shows_all_writes: bool,
    /// The loop whose last round is among the rows.
    pub repeated: Option<Loop>,
    pub rows: Vec<Row>,
    /// For each step that is shown, the index of its row.
    row_indices: BTreeMap<usize, usize>,
    /// The events with which the course's own log keeps itself going, and the texts of its timers.
    upkeep: BTreeSet<EventId>,
    upkeep_timers: Vec<&'a str>,
    /// For each node, the index of the last step in which it crashes.
    last_crashes: BTreeMap<Lane, usize>,
    /// The changes between the state before one step and that after another. Finding them is slow.
    changes: RefCell<BTreeMap<(usize, usize), Vec<String>>>,
}

impl<'a> Sheet<'a> {
    pub fn new(run: &'a SteppedRun<'a>, focus: Option<EventId>, numbering: Numbering, max_latency_us: u64) -> Self {
        let trace = run.trace;
        let mut upkeep = focus.map_or_else(BTreeSet::new, |focus| log_upkeep::left_out(trace, focus, &[focus].into()));
        upkeep.extend(trace.log_marks.timers.iter().filter(|_| focus.is_some()));
        let text_of = |timer: &EventId| match &trace.events[timer.0 as usize].kind {
            Kind::Note { text, .. } => Some(text.as_str()),
            _ => None,
        };
        let upkeep_timers = BTreeSet::from_iter(trace.log_marks.timers.iter().filter_map(text_of));
        let is_a_crash = |(_, step): &(usize, &Step)| step.life() == Some(Life::Down) && step.at_us > 0;
        Sheet {
            run,
            numbering,
            max_latency_us,
            needed: BTreeSet::new(),
            focus,
            breach: None,
            mentioned: BTreeSet::new(),
            named_lanes: BTreeSet::new(),
            shows_all_writes: false,
            repeated: None,
            rows: Vec::new(),
            row_indices: BTreeMap::new(),
            upkeep,
            upkeep_timers: upkeep_timers.into_iter().collect(),
            last_crashes: run.steps.iter().enumerate().filter(is_a_crash).map(|(index, it)| (it.lane, index)).collect(),
            changes: RefCell::default(),
        }
    }

    /// Makes the rows of these steps, which are in their order.
    pub fn show(&mut self, steps: impl IntoIterator<Item = usize>) {
        self.rows.clear();
        self.row_indices = steps.into_iter().map(|step| (step, 0)).collect();
        for step in Vec::from_iter(self.row_indices.keys().copied()) {
            match self.rows.last() {
                Some(row) if self.may_join(row, step) => self.rows.last_mut().expect("it was just seen").push(step),
                _ => self.rows.push(vec![step]),
            }
            self.row_indices.insert(step, self.rows.len() - 1);
        }
    }

    /// The index of the row that shows a step.
    pub fn row_of(&self, step: usize) -> Option<usize> {
        self.row_indices.get(&step).copied()
    }

    /// Whether a step does nothing but keep the course's own log going.
    pub fn is_upkeep(&self, index: usize) -> bool {
        let step = &self.run.steps[index];
        let is_plain = step.arrival().is_none_or(|arrival| !arrival.is_duplicate);
        let has_other_effects = step.has_changes() || step.has_outputs() || step.life().is_some();
        step.events.first().is_some_and(|first| self.upkeep.contains(first)) && is_plain && !has_other_effects
    }

    /// Whether an effect belongs to the upkeep of the course's own log.
    pub fn is_effect_of_upkeep(&self, effect: &Effect) -> bool {
        match effect {
            Effect::Send(sent) => self.upkeep.contains(&sent.event),
            Effect::SetTimer { label, .. } | Effect::CancelTimer(label) => {
                self.upkeep_timers.iter().any(|fired| fired.ends_with(label))
            }
            _ => false,
        }
    }

    /// Whether the writes of a step say more than the changes of its memory.
    pub fn shows_writes(&self, index: usize) -> bool {
        let step = &self.run.steps[index];
        let crashes_later = self.last_crashes.get(&step.lane).is_some_and(|crash| *crash >= index);
        self.shows_all_writes || crashes_later || step.states.is_none_or(|(before, after)| before == after)
    }

    /// What the steps from `first` to `last` have changed in their node's state.
    pub fn changes(&self, first: usize, last: usize) -> Vec<String> {
        let states = self.run.steps[first].states.zip(self.run.steps[last].states);
        let find = || match states {
            Some(((before, _), (_, after))) => changes("", before, after),
            None => Vec::new(),
        };
        self.changes.borrow_mut().entry((first, last)).or_insert_with(find).clone()
    }

    /// Whether a step has one of the marked events.
    pub fn has(&self, step: usize, event: Option<EventId>) -> bool {
        event.is_some_and(|event| self.run.index_of(event) == Some(step))
    }

    pub fn is_repeated(&self, step: usize) -> bool {
        self.repeated.as_ref().is_some_and(|repeated| repeated.round.contains(&step))
    }

    fn may_join(&self, row: &Row, next: usize) -> bool {
        let last = row[row.len() - 1];
        let [first_step, last_step, next_step] = [row[0], last, next].map(|index| &self.run.steps[index]);
        let is_special =
            |step| self.has(step, self.focus) || self.has(step, self.breach) || self.mentioned.contains(&step);
        let are_simultaneous = self.numbering != Numbering::Times || last_step.at_us / 1_000 == next_step.at_us / 1_000;
        if is_special(last) || !are_simultaneous || self.is_repeated(last) != self.is_repeated(next) {
            return false;
        }
        let has_one_node = first_step.lane == last_step.lane;
        if row.iter().all(|step| self.run.steps[*step].lane != next_step.lane) {
            (row.len() == 1 || !has_one_node) && !is_special(next) && self.does_the_same(last, next)
        } else {
            has_one_node && self.only_leads_up_to(row, next)
        }
    }

    /// Whether two nodes get the same message, and do the same with it. The times of their timers may differ.
    fn does_the_same(&self, one: usize, other: usize) -> bool {
        let content = |index: usize| {
            let arrival = self.run.steps[index].arrival()?;
            Some((arrival.from, arrival.sender, arrival.label, arrival.is_duplicate))
        };
        let effects = |index: usize| {
            let step = &self.run.steps[index];
            let text = |effect: &Effect<'a>| match *effect {
                Effect::Send(sent) => (sent.label.to_owned(), sent.why_lost),
                Effect::Output { label, .. } | Effect::SetTimer { label, .. } => (label.to_owned(), None),
                effect => (format!("{effect:?}"), None),
            };
            (Vec::from_iter(step.effects.iter().map(text)), self.shows_writes(index), self.changes(index, index))
        };
        content(one).is_some() && content(one) == content(other) && effects(one) == effects(other)
    }

    /// Whether the next step of a row's node is another timer, or the same message from another node, and the row has
    /// only changed the node's state so far.
    fn only_leads_up_to(&self, row: &Row, next: usize) -> bool {
        let index = row[row.len() - 1];
        let last = &self.run.steps[index];
        let is_shown = |effect: &Effect| match effect {
            Effect::Send(sent) => self.numbering == Numbering::Times || sent.receiver.is_some(),
            Effect::Write(..) | Effect::Sync => self.shows_writes(index),
            Effect::SetTimer { .. } | Effect::CancelTimer(_) => false,
            Effect::OwnMessage(_) | Effect::Output { .. } | Effect::Crash(_) => true,
        };
        // The changes of a row end with the state after its last step, which a crash leaves unknown.
        if self.run.steps[next].life() == Some(Life::Down) {
            return false;
        }
        let is_next_at_its_node = self.run.steps[index + 1..next].iter().all(|step| step.lane != last.lane);
        let is_alike = match (last.cause, self.run.steps[next].cause) {
            // Different timers share a row only if the first have changed nothing.
            (Cause::Timer { label, .. }, Cause::Timer { label: other, .. }) => {
                label == other || row.iter().all(|step| !self.run.steps[*step].has_changes())
            }
            (Cause::Message(one), Cause::Message(other)) => {
                let is_from_another =
                    |step: &usize| self.run.steps[*step].arrival().is_some_and(|it| it.from != other.from);
                let are_plain =
                    self.mishap(&one, last.at_us).or(self.mishap(&other, self.run.steps[next].at_us)).is_none();
                one.label == other.label && are_plain && row.iter().all(is_from_another)
            }
            _ => false,
        };
        is_alike && is_next_at_its_node && !last.effects.iter().any(is_shown)
    }
}
