//! Judges a run by the user's conditions and specification, and keeps track of how far each was tested.

use std::cell::Cell;
use std::collections::BTreeSet;

use check::linearizability::Limits;
use explore::{Evidence, Verdict, Violation};
use harness::processes::linearizable::Linearizable;
use harness::processes::{Fact, History, Monitor, Seen, no_verdict};
use render::explain::thousands;
use runtime::panics;
use sim::{Lane, NodeId};

use crate::answers::FirstAnswers;
use crate::object::Object;
use crate::rejections::{self, Attempts, Turn};
use crate::state::{Observed, Part, Parts};
use crate::system::{Condition, Expectation, Handle, Mode, Own, System, Tested};
use crate::value::{Snapshot, Value};
use crate::watchdog::Running;

// Evidence.
pub(crate) const REQUESTED: &str = "a request reaches a node";
pub(crate) const OUTPUT: &str = "a node sends an output";
pub(crate) const HISTORY_TOO_HARD: &str = "a history is too hard for the checker";

/// The most steps that the checker of linearizability spends on each request of a history. Many unanswered requests make
/// its time grow exponentially, and other runs are a better use of it.
const MAX_STEPS_PER_REQUEST: u64 = 200;
const MIN_STEPS: u64 = 5_000;
const STEPS_OF_A_SINGLE_RUN: u64 = 200_000;

/// Follows the state of a run, and evaluates some of the conditions after each handler.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Conditions {
    system: Handle,
    observed: Observed,
    /// The position of each condition, and the parts that it has read last time. Only those can change its result.
    watched: Vec<(usize, Parts)>,
    /// The parts that have changed since the last evaluation.
    changed: Parts,
    /// The parts to which anything has happened in this run, apart from boots and crashes.
    used: Parts,
    /// Conditions wait until every node has started.
    not_started: BTreeSet<NodeId>,
}

impl Conditions {
    fn watching(system: &Handle, positions: impl IntoIterator<Item = usize>) -> Self {
        let unanswered = system.answers.as_ref().map(|_| Vec::new());
        let answers = system.promises_one_answer.then(FirstAnswers::default);
        Conditions {
            system: system.clone(),
            observed: Observed { nodes: vec![None; system.size()], unanswered, answers, ..Observed::default() },
            watched: positions.into_iter().map(|position| (position, Parts::ALL)).collect(),
            changed: Parts::ALL,
            used: Parts::default(),
            not_started: system.nodes().collect(),
        }
    }

    /// Watches all conditions but those that hold eventually.
    fn of_safety(system: &Handle) -> Self {
        let is_watched = |position: &usize| system.conditions[*position].expectation != Expectation::Eventually;
        Conditions::watching(system, (0..system.conditions.len()).filter(is_watched))
    }

    fn update(&mut self, node: NodeId, fact: &Fact<Own>) {
        let system = &self.system;
        let Observed { nodes, requests, outputs, unanswered, answers } = &mut self.observed;
        let mut nobody = Vec::new();
        let unanswered = unanswered.as_mut().unwrap_or(&mut nobody);
        match fact {
            Fact::Request(request) if !requests.contains(request) => {
                requests.push(request.clone());
                answers.iter_mut().for_each(|answers| answers.see_request(request));
                unanswered.push((node, request.clone()));
                self.changed = self.changed.with(Part::Requests).with(Part::Unanswered);
                self.used = self.used.with(Part::Requests).with(Part::Unanswered);
            }
            Fact::Output(output) => {
                outputs.push((node, output.value.clone()));
                if let Some(position) = unanswered.iter().position(|(_, request)| system.is_answer(request, output)) {
                    unanswered.remove(position);
                    self.used = if answers.is_some() { self.used.with(Part::Answers) } else { self.used };
                }
                answers.iter_mut().for_each(|answers| answers.see_output(output, |it| system.is_answer(it, output)));
                self.changed = self.changed.with(Part::Outputs).with(Part::Unanswered).with(Part::Answers);
                self.used = self.used.with(Part::Outputs);
            }
            // Equal snapshots only have the same hash, so every one counts as a change.
            Fact::Shows(Snapshot(Some(state))) => {
                let before = nodes[node.index()].replace(state.clone());
                let differs = |before: Value| before != *state || format!("{before:?}") != format!("{state:?}");
                if !self.used.contains(Part::Nodes) && before.is_some_and(differs) {
                    self.used = self.used.with(Part::Nodes);
                }
                self.changed = self.changed.with(Part::Nodes);
                self.not_started.remove(&node);
            }
            Fact::Crashed => {
                nodes[node.index()] = None;
                unanswered.retain(|(asked, _)| *asked != node || system.retry_ms.is_some());
                self.changed = self.changed.with(Part::Nodes).with(Part::Unanswered);
                self.not_started.remove(&node);
            }
            _ => {}
        }
    }

    /// Evaluates a condition, and returns the parts that it has read.
    fn evaluate(&self, condition: &Condition) -> Result<Parts, Violation> {
        let system = &self.system;
        let Condition { name, expectation, .. } = *condition;
        let read = Cell::default();
        let (holds, panics) = panics::watch(|| {
            let _running = Running::begin(format_args!("the condition \"{name}\""));
            (condition.holds)(&self.observed, &read)
        });
        let read = read.get();
        let is_blind = system.mode == Mode::RealProcesses && read.contains(Part::Nodes);
        let before = condition.tested.get();
        condition.tested.set(Tested {
            read: before.read.union(read),
            read_after_a_change: before.read_after_a_change.union(read.intersection(self.used)),
            was_true: before.was_true || holds == Some(true) && !is_blind,
        });
        let happened = match (panics.first(), holds) {
            _ if is_blind => return Ok(read),
            (Some(panic), _) => format!("the condition \"{name}\" has panicked: {panic}"),
            (None, Some(false)) if expectation != Expectation::Sometimes => format!("\"{name}\" is false"),
            _ => return Ok(read),
        };
        let expected = match expectation {
            Expectation::Always => "it is true after every handler".to_owned(),
            Expectation::Sometimes => "it is true or false".to_owned(),
            Expectation::Eventually => {
                format!(
                    "it is true {} ms after the last fault and the last request",
                    thousands(system.effort.recovery_ms)
                )
            }
        };
        let state: String = self.observed.describe(read).iter().map(|line| format!("\n  {line}")).collect();
        Err(Violation::of(
            name,
            happened,
            expected,
            format!("it is not{}{state}", if read.is_empty() { "" } else { ", with" }),
        ))
    }
}

impl Monitor<Own> for Conditions {
    fn see(&mut self, node: NodeId, fact: &Fact<Own>) -> Verdict {
        if self.watched.is_empty() {
            return Ok(());
        }
        self.update(node, fact);
        // In the middle of a handler, its outputs would not fit the state of its node.
        let is_consistent = matches!(fact, Fact::Shows(_) | Fact::Crashed) && self.not_started.is_empty();
        if !is_consistent && self.system.mode != Mode::RealProcesses {
            return Ok(());
        }
        let changed = std::mem::take(&mut self.changed);
        for index in 0..self.watched.len() {
            let (position, read) = self.watched[index];
            if !read.intersection(changed).is_empty() {
                let condition = &self.system.conditions[position];
                self.watched[index].1 = self.evaluate(condition).map_err(|violation| violation.about([node]))?;
            }
        }
        Ok(())
    }
}

/// All that has to hold at every moment, in the form that a search needs.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Safety {
    conditions: Conditions,
    linearizable: Option<Linearizable<Own>>,
    /// `None` unless the system has rejections.
    attempts: Option<Attempts>,
}

impl Safety {
    pub fn new(system: &Handle) -> Self {
        let linearizable = system.specification.as_ref().map(|_| Linearizable::of(Object(system.clone())));
        let attempts = system.rejections.as_ref().map(|_| Attempts::default());
        Safety { conditions: Conditions::of_safety(system), linearizable, attempts }
    }
}

impl Monitor<Own> for Safety {
    fn see(&mut self, node: NodeId, fact: &Fact<Own>) -> Verdict {
        self.conditions.see(node, fact)?;
        let Some(linearizable) = &mut self.linearizable else { return Ok(()) };
        match self.attempts.as_mut().and_then(|attempts| attempts.see(&self.conditions.system, node, fact)) {
            None => linearizable.see(node, fact),
            Some(Turn::Rejected(request)) if linearizable.withdraw(&request) => Ok(()),
            // The text is left to `explained`.
            Some(Turn::Rejected(_) | Turn::AnsweredAnyway(_)) => Err(Violation::default()),
        }
    }

    fn explained(&self, violation: Violation, facts: &[Seen<'_, Own>]) -> Violation {
        let Some(linearizable) = self.linearizable.as_ref().filter(|_| violation.promise.is_none()) else {
            return violation;
        };
        if self.attempts.is_none() {
            return linearizable.explained(violation, facts);
        }
        let verdict = rejections::judge(&Object(self.conditions.system.clone()), facts, Limits::default());
        let why = verdict.and_then(Result::err).expect("the checker finds what the monitor has found in a short run");
        Violation { focus: violation.focus, ..why }
    }
}

fn count_evidence(system: &System, history: &History<Own>, evidence: &Evidence) {
    system.warnings.see_run(history);
    if system.specification.is_some() && !system.promises_one_answer {
        system.warnings.see_answers(|| contradiction_in(system, history));
    }
    if system.rejections.is_some() {
        system.warnings.see_rejections(|| stray_rejection_in(system, history));
    }
    let mut all = system.evidence.borrow_mut();
    all.add(evidence);
    all.count_many(REQUESTED, history.requests().count() as u64);
    all.count_many(OUTPUT, history.answers().count() as u64);
}

fn contradiction_in(system: &System, history: &History<Own>) -> Option<String> {
    let mut answers = FirstAnswers::default();
    for observed in &history.facts {
        match &observed.fact {
            Fact::Request(request) => answers.see_request(request),
            Fact::Output(output) => answers.see_output(output, |it| system.is_answer(it, output)),
            _ => {}
        }
    }
    answers.contradiction.map(|contradiction| contradiction.to_string())
}

/// A rejection that `answers` matches with no request.
fn stray_rejection_in(system: &System, history: &History<Own>) -> Option<String> {
    let mut rejections = history.answers().map(|(_, output)| output).filter(|output| system.is_rejection(output));
    let stray = rejections.find(|output| !history.requests().any(|(_, _, it)| system.replies_to(it, output)))?;
    Some(stray.value.shortened())
}

/// The rule of the check of safety.
pub(crate) fn safety(history: &History<Own>, evidence: &mut Evidence) -> Verdict {
    let system = &history.run.extra;
    count_evidence(system, history, evidence);
    history.keeps(Conditions::of_safety(system))?;
    if system.specification.is_none() {
        return Ok(());
    }
    find_order(system, history).unwrap_or_else(|| {
        system.evidence.borrow_mut().count(HISTORY_TOO_HARD);
        Ok(())
    })
}

/// The rule of the check of liveness.
pub(crate) fn liveness(history: &History<Own>, evidence: &mut Evidence) -> Verdict {
    let system = &history.run.extra;
    count_evidence(system, history, evidence);
    at_the_end(system, history, system.conditions.iter().filter(|it| it.expectation == Expectation::Eventually))
}

fn at_the_end<'a>(
    system: &Handle,
    history: &History<Own>,
    conditions: impl IntoIterator<Item = &'a Condition>,
) -> Verdict {
    let mut end = Conditions::watching(system, []);
    for observed in &history.facts {
        end.update(observed.node, &observed.fact);
    }
    let verdict = conditions.into_iter().try_for_each(|condition| end.evaluate(condition).map(drop));
    verdict.map_err(|violation| violation.with_remark_at_ms(history.run.end_ms, Lane::WORLD, "time is up"))
}

/// Whether the history is linearizable; `None` if that is too hard to find out.
fn find_order(system: &System, history: &History<Own>) -> Option<Verdict> {
    let steps = MIN_STEPS + MAX_STEPS_PER_REQUEST * history.requests().count() as u64;
    let steps = if system.mode == Mode::Check { steps } else { STEPS_OF_A_SINGLE_RUN };
    let verdict = system.specification.as_ref()?.judge(history, steps)?;
    for (_, _, request) in history.requests() {
        if let Some(kind) = request.kind.map(|kind| &system.requests[kind]).filter(|kind| !kind.was_answered.get()) {
            kind.was_answered.set(history.answers().any(|(_, output)| system.is_result(request, output)));
        }
    }
    Some(verdict)
}

/// Judges any run by the specification alone.
pub(crate) fn only_linearizability(history: &History<Own>, evidence: &mut Evidence) -> Verdict {
    let system = &history.run.extra;
    let Some(verdict) = find_order(system, history) else { return no_verdict(evidence) };
    verdict?;
    if system.mode == Mode::RealProcesses && untested_specification(system).is_some() {
        no_verdict(evidence)
    } else {
        Ok(())
    }
}

/// Judges any run by the condition at this position alone.
pub(crate) fn only_condition(position: usize, history: &History<Own>, evidence: &mut Evidence) -> Verdict {
    let system = &history.run.extra;
    let condition = &system.conditions[position];
    if condition.expectation != Expectation::Eventually {
        history.keeps(Conditions::watching(system, [position]))?;
    } else if system.mode != Mode::Check && history.run.end_ms >= history.run.heal_ms + system.effort.recovery_ms {
        at_the_end(system, history, [condition])?;
    } else if system.mode != Mode::Play {
        return no_verdict(evidence);
    }
    // A play has only begun, so a promise holds there until it is broken.
    let holds_so_far = system.mode == Mode::Play && condition.expectation != Expectation::Sometimes;
    if !holds_so_far && untested(condition).is_some() { no_verdict(evidence) } else { Ok(()) }
}

/// Why the runs so far have not tested a condition, if they have not.
pub(crate) fn untested(condition: &Condition) -> Option<&'static str> {
    let Tested { read, read_after_a_change, was_true } = condition.tested.get();
    if condition.expectation == Expectation::Sometimes {
        return (!was_true).then_some("it was never true");
    }
    if read.is_empty() {
        return Some("it reads nothing of the state");
    }
    let reasons = [
        (Part::Nodes, "it reads the nodes, but no handler has changed one"),
        (Part::Requests, "it reads the requests, but there was none, or no node has reacted to one"),
        (Part::Outputs, "it reads the outputs, but there was none"),
        (Part::Answers, "no request was answered"),
        (Part::Unanswered, "it reads the unanswered requests, but there was no request, or no node has reacted to one"),
    ];
    let unused = reasons.into_iter().find(|(part, _)| read.contains(*part) && !read_after_a_change.contains(*part));
    let reads_silent_nodes = read.contains(Part::OutputsOfOne) && !read.contains(Part::SomeOutputOfOne);
    unused.map(|(_, reason)| reason).or(reads_silent_nodes.then_some("it reads the outputs of a node that had none"))
}

/// Why the runs so far have not tested linearizability, if the system has to be linearizable and they have not.
pub(crate) fn untested_specification(system: &System) -> Option<String> {
    system.specification.as_ref()?;
    if system.requests.is_empty() {
        return Some("there are no requests".to_owned());
    }
    let unanswered = system.requests.iter().find(|kind| !kind.was_answered.get())?;
    let except = if system.rejections.is_some() { ", except with a rejection" } else { "" };
    Some(format!("no request of the kind \"{}\" was answered{except}", unanswered.name))
}
