//! The methods with which a rule reads and judges the [`History`] of a run.
//!
//! A rule either queries the facts, or feeds them to a [`Monitor`].

use std::cell::RefCell;

use explore::{Verdict, Violation};
use runtime::BOUNDED_WORK;
use sim::{Lane, NodeId, Protocol};

use super::contradiction::contradicted_event;
use super::fact::{Fact, Monitor, Seen, TimedFact};
use super::schedule::Run;
use super::workload::{History, Workload};

/// A running summary of the facts. Clients need it at each step, and reading all facts each time would take
/// as long as the rest of the run.
pub trait Tally<X: Protocol>: Default + 'static {
    /// Takes note of the next fact.
    fn see(&mut self, observed: &TimedFact<X>);
}

impl<X: Workload> History<X> {
    /// The history of a run that has not begun, and that will not be reported.
    pub(crate) fn new(run: Run<X::Extra>) -> Self {
        History {
            up: vec![false; run.nodes],
            disks: Vec::new(),
            written: Vec::new(),
            names: Vec::new(),
            fullest: None,
            rests: Vec::new(),
            faults: Vec::new(),
            now_ms: 0,
            facts: Vec::new(),
            sends: Vec::new(),
            lies: Vec::new(),
            is_told: false,
            is_steered: false,
            disk_losses: Vec::new(),
            tally: RefCell::default(),
            run,
        }
    }

    /// Reads a tally of all facts. As long as the tally has the same type each time, it sees each fact once.
    pub fn tally<T: Tally<X>, R>(&self, read: impl FnOnce(&T) -> R) -> R {
        self.tally_from(T::default, read)
    }

    /// As [`tally`](History::tally), with the state in which the tally begins.
    pub fn tally_from<T: Tally<X>, R>(&self, first: impl FnOnce() -> T, read: impl FnOnce(&T) -> R) -> R {
        let known = self.tally.take().and_then(|(tally, seen)| Some((tally.downcast::<T>().ok()?, seen)));
        let (mut tally, seen) = known.unwrap_or_else(|| (Box::new(first()), 0));
        self.facts[seen..].iter().for_each(|observed| tally.see(observed));
        let found = read(&tally);
        self.tally.replace(Some((tally, self.facts.len())));
        found
    }

    /// All nodes.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> + use<X> {
        (0..self.run.nodes).map(NodeId::new)
    }

    /// The requests, each with its index among the facts.
    pub fn requests(&self) -> impl Iterator<Item = (usize, &TimedFact<X>, &X::Input)> {
        let facts = self.facts.iter().enumerate();
        facts.filter_map(|(index, observed)| match &observed.fact {
            Fact::Request(request) => Some((index, observed, request)),
            _ => None,
        })
    }

    /// The facts from a given time on, in milliseconds.
    pub fn since(&self, from_ms: u64) -> &[TimedFact<X>] {
        &self.facts[self.facts.partition_point(|observed| observed.at_ms() < from_ms)..]
    }

    /// The result of `select` for the last request for which it returns something.
    pub fn last_request<T>(&self, select: impl Fn(&X::Input) -> Option<T>) -> Option<T> {
        self.facts
            .iter()
            .rev()
            .find_map(|observed| if let Fact::Request(request) = &observed.fact { select(request) } else { None })
    }

    /// The outputs of nodes to their clients.
    pub fn answers(&self) -> impl Iterator<Item = (&TimedFact<X>, &X::Output)> {
        self.facts.iter().filter_map(|observed| match &observed.fact {
            Fact::Output(answer) => Some((observed, answer)),
            _ => None,
        })
    }

    /// The [crashes](Fact::Crashed) in which a node has lost its whole disk, whether by a fault or by a move.
    pub fn disk_losses(&self) -> impl Iterator<Item = &TimedFact<X>> {
        let crashes = self.facts.iter().filter(|observed| matches!(observed.fact, Fact::Crashed));
        crashes.filter(|crash| self.disk_losses.contains(&crash.event))
    }

    /// The view of a node after this many facts; `None` if the node was down or had not been seen yet.
    pub fn view(&self, node: NodeId, facts: usize) -> Option<&X::View> {
        let mut earlier = self.facts[..facts].iter().rev().filter(|observed| observed.node == node);
        earlier.find_map(|observed| match &observed.fact {
            Fact::Shows(view) => Some(Some(view)),
            Fact::Crashed => Some(None),
            _ => None,
        })?
    }

    /// Judges the run by a monitor, up to its end. What has not happened by then is
    /// [checked separately](History::settles).
    ///
    /// # Errors
    ///
    /// If a fact breaks the rule. The violation is shown at that fact.
    pub fn keeps<R: Monitor<X>>(&self, monitor: R) -> Verdict {
        self.run_monitor(monitor).map(drop)
    }

    /// Judges the run by a monitor. Time is up, so it also checks that everything required has happened.
    ///
    /// # Errors
    ///
    /// If a fact breaks the rule, or if the rule is not settled at the end. The second case is shown at the end, with
    /// the fact since which the rule was unsettled.
    pub fn settles<R: Monitor<X>>(&self, monitor: R) -> Verdict {
        let mut replayed = monitor.clone();
        let unsettled = |monitor: &R| monitor.settled().or_else(|_| monitor.overdue());
        let last = self.run_monitor(monitor)?;
        let Err(violation) = unsettled(&last) else { return Ok(()) };
        // Find the fact from which on the monitor has been waiting without a break, so that the report can show it.
        let mut since = None;
        for observed in &self.facts {
            replayed.see(observed.node, &observed.fact)?;
            since = unsettled(&replayed).err().and(since.or(Some(observed)));
        }
        let violation = last.explained(violation, &self.seen(self.facts.len()));
        Err(match since {
            Some(observed) => {
                let blamed = last.blamed().or(violation.blamed(self.run.nodes)).unwrap_or(observed.node);
                self.missing(violation, blamed, "time is up").because(observed.event)
            }
            None => violation,
        })
    }

    fn run_monitor<R: Monitor<X>>(&self, monitor: R) -> Result<R, Violation> {
        let mut state = monitor.clone();
        for (index, observed) in self.facts.iter().enumerate() {
            let verdict = state.see(observed.node, &observed.fact);
            verdict.map_err(|violation| {
                let seen = self.seen(index + 1);
                // This search runs the monitor many times, so it is made only for a run that will be reported.
                let contradicted = if self.is_told { contradicted_event(&violation, &monitor, &seen) } else { None };
                contradicted
                    .into_iter()
                    .fold(monitor.explained(violation, &seen).at(observed.event), Violation::because)
            })?;
        }
        Ok(state)
    }

    /// The first facts, in the form in which a rule gets them.
    pub(super) fn seen(&self, count: usize) -> Vec<Seen<'_, X>> {
        let facts = self.facts[..count].iter();
        facts
            .map(|observed| Seen {
                at_us: observed.at_us,
                node: observed.node,
                event: observed.event,
                fact: &observed.fact,
            })
            .collect()
    }

    /// Checks that each answer is of the [kind](Workload::ANSWER_KINDS) that its request asks for.
    ///
    /// # Errors
    ///
    /// If one is of another kind. The first such answer is shown, with its request.
    pub fn check_answer_kinds(&self) -> Verdict {
        X::ANSWER_KINDS.map_or(Ok(()), |kinds| kinds.judge(&self.seen(self.facts.len())))
    }

    /// How many messages nodes sent each other.
    pub fn sent(&self) -> u64 {
        self.sends.iter().map(|sends| sends.count).sum()
    }

    /// A deadline: `within_ms` after the given moment, or after the last fault if that was later.
    pub fn due_ms(&self, after_ms: u64, within_ms: u64) -> u64 {
        after_ms.max(self.run.heal_ms) + within_ms
    }

    /// Since when there has been no fault, as a clause: "no fault has happened since 300 ms", or "no fault has
    /// happened". `since_ms` is the time from which the rule counts.
    pub fn calm_in_words(&self, since_ms: u64) -> String {
        match self.faults.is_empty() && !self.is_steered {
            true => "no fault has happened".to_owned(),
            false => format!("no fault has happened since {since_ms} ms"),
        }
    }

    /// How a request ended: the first answer to it from its node, or the crash that made the node forget it.
    pub fn end_of(&self, request: usize, is_answer: impl Fn(&X::Output) -> bool) -> Option<&TimedFact<X>> {
        let node = self.facts[request].node;
        let mut later = self.facts[request..].iter().filter(|observed| observed.node == node);
        later.find(|observed| match &observed.fact {
            Fact::Output(answer) => is_answer(answer),
            Fact::Crashed => true,
            _ => false,
        })
    }

    /// Checks that the run was not ended for too many messages.
    ///
    /// # Errors
    ///
    /// If the run was ended for too many messages. Then no node can be blamed for a missing answer.
    pub fn check_message_limit(&self) -> Verdict {
        let sent = self.sent();
        let max_messages = X::max_messages(&self.run);
        if sent <= max_messages {
            return Ok(());
        }
        let sent = render::explain::plural(sent, "message");
        let end_ms = self.run.end_ms;
        let violation = Violation::of(
            BOUNDED_WORK,
            format!("{sent} had been sent by {end_ms} ms, which is over the limit"),
            format!("at most {} in this run", render::explain::plural(max_messages, "message")),
            sent,
        );
        Err(violation.with_remark_at_ms(end_ms, Lane::WORLD, "the run is stopped: it has too many messages"))
    }

    /// The violation, shown as something that a node has not done by the end of the run.
    pub fn missing(&self, violation: Violation, node: NodeId, words: impl Into<String>) -> Violation {
        violation.with_remark_at_us(self.run.end_ms * 1_000, Lane::from(node), words)
    }
}
