//! Chooses the steps of a long run that a story shows, beside those that its text speaks of.
//!
//! Wrong code most often acts in every round, or was the last to change the node that fails. So the candidates are the
//! last steps of the nodes that the verdict names. None of them need be the cause, and a story must not say so.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use sim::{Lane, Life};

use super::loops::Loop;
use super::subject::{MIN_POSTPONEMENTS, Subject, kind_of};
use crate::diagram::summary::message_kind;
use crate::steps::{Cause, Effect, Step};

/// Only this many of the last steps are compared by their kinds.
const MAX_COMPARED_STEPS: usize = 4_000;

/// A reaction is rare if its kind of cause occurs at least this many times as often.
const RARE_FACTOR: usize = 3;

/// No more candidates than this are tried.
const MAX_CANDIDATES: usize = 24;

/// The steps that are worth a row, the best first. Those of one item are shown together or not at all.
pub(super) fn candidates(subject: &Subject, is_missed_deadline: bool, repeated: Option<&Loop>) -> Vec<Vec<usize>> {
    let marked = subject.nodes.first().copied();
    let others = || subject.nodes.iter().skip(1).copied().map(Some);
    let of_named = |find: fn(&Subject, Lane) -> Option<usize>| {
        Vec::from_iter(subject.nodes.iter().filter_map(|node| find(subject, *node)))
    };
    let restarts = of_named(|subject, node| subject.last_restart(node));
    let postponements = Vec::from_iter(others().filter_map(|node| subject.postponement(node?)));
    let last_changes_of_others = Vec::from_iter(others().flat_map(|node| subject.changes(node).take(1)));
    let last_change = Vec::from_iter(subject.changes(marked).take(1));
    let unusual = subject.unusual();
    let each = |lists: &[Vec<usize>]| Vec::from_iter(lists.concat().into_iter().map(|step| vec![step]));
    let mut all = if is_missed_deadline {
        let mut kinds = [subject.last_of_each_kind(marked), subject.heard_from(marked)].concat();
        kinds.sort_unstable_by(|one, other| other.cmp(one));
        let round = repeated.map(|repeated| repeated.round.clone()).unwrap_or_default();
        kinds.retain(|step| subject.run.steps[*step].has_changes() || !subject.is_like_one_of(*step, &round));
        let ignored = subject.last_ignored(marked);
        let (first_kinds, other_kinds) = kinds.split_at(kinds.len().min(2));
        [
            each(&[last_change]),
            vec![round],
            subject.lost_writes(),
            each(&[first_kinds.to_vec(), restarts, postponements, other_kinds.to_vec(), ignored]),
        ]
        .concat()
    } else {
        let sender = subject.senders(subject.focus, 1);
        let delayed = Vec::from_iter(sender.iter().filter_map(|step| subject.delayed_change_before(*step)));
        let senders_of_others = subject.mentioned.iter().flat_map(|step| subject.senders(*step, 1)).collect();
        [
            subject.lost_writes(),
            each(&[sender, delayed, postponements, last_changes_of_others, restarts, last_change]),
            each(&[unusual.iter().copied().take(1).collect(), senders_of_others, subject.senders(subject.focus, 3)]),
        ]
        .concat()
    };
    let round = repeated.map_or(&[][..], |repeated| &repeated.round);
    for step in subject.changes(marked).take(3).filter(|step| !subject.is_like_one_of(*step, round)) {
        all.extend(each(&[vec![step], subject.senders(step, 1)]));
    }
    all.extend(each(&[unusual]));
    for node in subject.nodes.iter().copied().map(Some) {
        all.extend(each(&[subject.last_of_each_kind(node)]));
    }
    for step in subject.mentioned.iter().filter(|_| is_missed_deadline) {
        all.extend(each(&[subject.receivers(*step)]));
    }
    let mut seen = BTreeSet::new();
    all.retain(|steps| !steps.is_empty() && seen.insert(steps.clone()));
    // The same step at another node adds nothing to a round.
    let is_of_the_last_round = |step: &usize| {
        let is_alike = |other: &usize| kind_of(&subject.run.steps[*other]) == kind_of(&subject.run.steps[*step]);
        round.first() < Some(step)
            && round.iter().any(is_alike)
            && !subject.nodes[1.min(subject.nodes.len())..].contains(&subject.run.steps[*step].lane)
    };
    let first = all.first().cloned();
    all.retain(|steps| steps == round || Some(steps) == first.as_ref() || !steps.iter().all(is_of_the_last_round));
    all.truncate(MAX_CANDIDATES);
    all
}

impl Subject<'_> {
    /// These steps, and the restart after each of their crashes if a later one is of the same node.
    pub fn with_restarts(&self, mut shown: BTreeSet<usize>) -> BTreeSet<usize> {
        let steps = &self.run.steps;
        let restart = |crash: &usize| {
            let is_its_own = |index: &usize| steps[*index].lane == steps[*crash].lane;
            let next = shown.range(crash + 1..).copied().find(is_its_own)?;
            (crash + 1..next).filter(is_its_own).find(|index| steps[*index].life() == Some(Life::Up))
        };
        let restarts =
            Vec::from_iter(shown.iter().filter(|it| steps[**it].life() == Some(Life::Down)).filter_map(restart));
        shown.extend(restarts);
        shown
    }

    /// For each of the last crashes that lose a write, the step that has written it, and the crash.
    fn lost_writes(&self) -> Vec<Vec<usize>> {
        let crashes = self.earlier.iter().rev().copied().filter(|index| self.run.steps[*index].loses_writes);
        let writer = |crash: usize| {
            let writes = |step: &Step| step.effects.iter().any(|effect| matches!(effect, Effect::Write(..)));
            let mut own = self.steps_of(Some(self.run.steps[crash].lane));
            Some(vec![own.find(|(index, step)| *index <= crash && writes(step))?.0, crash])
        };
        crashes.take(2).filter_map(writer).collect()
    }

    /// The steps in which a node reacts to a kind of cause in a rare way, the rarest first. Of alike ones, it is the last.
    fn unusual(&self) -> Vec<usize> {
        let mut reactions: BTreeMap<_, (usize, usize)> = BTreeMap::new();
        let mut causes: BTreeMap<String, usize> = BTreeMap::new();
        for (index, step) in
            self.steps_of(None).filter(|(_, step)| !matches!(step.cause, Cause::FirstBoot)).take(MAX_COMPARED_STEPS)
        {
            let sent = BTreeSet::from_iter(step.sends().map(|sent| message_kind(sent.label)));
            let sets_a_timer = step.effects.iter().any(|effect| matches!(effect, Effect::SetTimer { .. }));
            let reaction = (kind_of(step), sent, step.has_changes(), step.has_outputs(), sets_a_timer);
            *causes.entry(reaction.0.clone()).or_default() += 1;
            reactions.entry(reaction).or_insert((0, index)).0 += 1;
        }
        let mut rare = Vec::from_iter(
            reactions.into_iter().filter(|(reaction, (count, _))| count * RARE_FACTOR <= causes[&reaction.0]),
        );
        rare.sort_by_key(|(_, (count, index))| {
            (!self.nodes.contains(&self.run.steps[*index].lane), *count, Reverse(*index))
        });
        rare.into_iter().map(|(_, (_, index))| index).collect()
    }

    /// The steps in which a node has run code, or else any node, the last first.
    fn steps_of(&self, node: Option<Lane>) -> impl Iterator<Item = (usize, &Step<'_>)> {
        let steps = self.earlier.iter().rev().map(|index| (*index, &self.run.steps[*index]));
        steps.filter(move |(_, step)| step.runs_code && node.is_none_or(|node| node == step.lane))
    }

    fn changes(&self, node: Option<Lane>) -> impl Iterator<Item = usize> {
        self.steps_of(node).filter(|(_, step)| step.has_changes()).map(|(index, _)| index)
    }

    /// The last change of a node before this step of it, if a delayed message has made that change.
    fn delayed_change_before(&self, step: usize) -> Option<usize> {
        let index = self.changes(Some(self.run.steps[step].lane)).find(|index| *index < step)?;
        let change = &self.run.steps[index];
        (change.at_us - change.arrival()?.sent_us > self.max_latency_us).then_some(index)
    }

    fn last_of_each_kind(&self, node: Option<Lane>) -> Vec<usize> {
        // What a node's first boot has left out matters if no timer of it has fired since.
        let has_timers = self.steps_of(node).any(|(_, step)| matches!(step.cause, Cause::Timer { .. }));
        first_of_each_kind(
            self.steps_of(node).filter(|(_, step)| !has_timers || !matches!(step.cause, Cause::FirstBoot)),
        )
    }

    /// For each kind of message from a node, the last one that has changed another.
    fn heard_from(&self, node: Option<Lane>) -> Vec<usize> {
        let is_heard = |step: &Step| step.arrival().is_some_and(|it| Some(it.from) == node) && step.has_changes();
        first_of_each_kind(self.steps_of(None).filter(|(_, step)| is_heard(step)))
    }

    /// The step in which the last message from a node arrives, and the receiver's last change, if that step is none.
    fn last_ignored(&self, node: Option<Lane>) -> Vec<usize> {
        let last = self.steps_of(None).find(|(_, step)| step.arrival().is_some_and(|it| Some(it.from) == node));
        last.map_or_else(Vec::new, |(index, step)| {
            [index].into_iter().chain(self.changes(Some(step.lane)).take(1)).collect()
        })
    }

    /// Whether one of these steps has the same node and the same kind of cause.
    fn is_like_one_of(&self, step: usize, others: &[usize]) -> bool {
        let kind = |index: usize| (self.run.steps[index].lane, kind_of(&self.run.steps[index]));
        others.iter().any(|other| kind(*other) == kind(step))
    }

    /// The first steps that the messages of this one cause, one of each kind.
    fn receivers(&self, step: usize) -> Vec<usize> {
        let receivers =
            self.run.steps[step].sends().filter_map(|sent| sent.receiver).filter(|index| *index < self.focus);
        first_of_each_kind(receivers.map(|index| (index, &self.run.steps[index])))
    }

    fn last_restart(&self, node: Lane) -> Option<usize> {
        let is_a_restart = |step: &Step| matches!(step.cause, Cause::Life(Life::Up, _)) && step.states.is_some();
        self.steps_of(Some(node)).find(|(_, step)| is_a_restart(step)).map(|(index, _)| index)
    }

    /// The last step in which a node has set a timer yet again, before it could fire.
    fn postponement(&self, node: Lane) -> Option<usize> {
        let postpones = |effect: &Effect| matches!(effect, Effect::SetTimer { postponements: MIN_POSTPONEMENTS.., .. });
        self.steps_of(Some(node)).find(|(_, step)| step.effects.iter().any(postpones)).map(|(index, _)| index)
    }

    /// The step that has sent the message of this one, the step that has sent that step's message, and so on.
    fn senders(&self, step: usize, count: usize) -> Vec<usize> {
        let sender = |step: &usize| self.run.steps[*step].arrival()?.sender;
        std::iter::successors(sender(&step), sender).take(count).collect()
    }
}

fn first_of_each_kind<'a>(steps: impl Iterator<Item = (usize, &'a Step<'a>)>) -> Vec<usize> {
    let mut kinds = BTreeSet::new();
    steps.take(MAX_COMPARED_STEPS).filter(|(_, step)| kinds.insert(kind_of(step))).map(|(index, _)| index).collect()
}
