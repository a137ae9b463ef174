//! Turns the history of a run into periods: when one node suspected another, when a node was down, and when each fault
//! lasted. The rules of the failure detector query these periods.
//!
//! Throughout, `by` is the node that suspects, and `of` is the node that is suspected.

use std::collections::BTreeMap;
use std::ops::Range;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact, TimedFact};
use sim::{EventId, Fault, Lane};

use super::super::contract::TRUST_MS;
use super::super::world::Detection;
use crate::traffic::{around, silence, with_crash_or_boot};

pub type History = processes::History<Detection>;

/// The contract counts a pause that begins this soon after a restart as a part of that restart.
pub const PAUSE_AFTER_RESTART_MS: u64 = 100;

/// A period in which one node suspected another.
#[derive(Clone, Copy)]
pub struct Suspicion<'a> {
    pub by: NodeId,
    pub of: NodeId,
    pub from_ms: u64,
    /// The first moment after the suspicion, or the end of the run.
    pub until_ms: u64,
    began: &'a TimedFact<Detection>,
    /// The fact that ended the suspicion. `None` if it lasted to the end of the run.
    pub ended: Option<&'a TimedFact<Detection>>,
}

/// A period in which a node was down.
#[derive(Clone, Copy)]
pub struct Absence {
    pub node: NodeId,
    pub from_ms: u64,
    /// When the node was back. `None` if it never came back.
    pub until_ms: Option<u64>,
    crashed: EventId,
}

/// The kinds of faults that the promises tell apart.
#[derive(Clone, Copy, PartialEq)]
pub enum FaultKind {
    Crash(NodeId),
    Pause(NodeId),
    /// The node is paused again and again. The number is the length of each pause, in milliseconds.
    Stutter(NodeId, u64),
    Partition,
    /// Faults of any kind, until the network heals.
    Storm,
}

/// A fault, and from when to when it lasted. A permanent crash lasts to the end of the run.
#[derive(Clone, Copy)]
pub struct FaultPeriod {
    pub kind: FaultKind,
    pub from_ms: u64,
    pub until_ms: u64,
}

impl FaultPeriod {
    /// Whether this is a crash, and `next` is another crash of the same node, or its pause right after the restart.
    fn is_continued_by(&self, next: &FaultPeriod) -> bool {
        let FaultKind::Crash(node) = self.kind else { return false };
        let is_right_after = (self.until_ms..=self.until_ms + PAUSE_AFTER_RESTART_MS).contains(&next.from_ms);
        next.kind == FaultKind::Crash(node) || (next.kind == FaultKind::Pause(node) && is_right_after)
    }
}

/// All suspicions and absences of a run.
pub struct Timeline<'a> {
    pub history: &'a History,
    pub suspicions: Vec<Suspicion<'a>>,
    pub absences: Vec<Absence>,
    /// All faults but those of wall clocks and of a network that is slow from the start, in the order of their starts.
    pub fault_periods: Vec<FaultPeriod>,
}

impl<'a> Timeline<'a> {
    /// Reads a history. `Fact::Shows` has a node's suspects after a handler, so the first one after a crash marks the
    /// restart.
    pub fn of(history: &'a History) -> Self {
        let mut timeline =
            Timeline { history, suspicions: Vec::new(), absences: Vec::new(), fault_periods: Vec::new() };
        // For each node, its current suspects, each with the index of that suspicion in `suspicions`.
        let mut open = vec![BTreeMap::new(); history.run.nodes];
        for observed in &history.facts {
            let by = observed.node;
            let at_ms = observed.at_ms();
            let absence =
                timeline.absences.iter_mut().rfind(|absence| absence.node == by && absence.until_ms.is_none());
            let suspects = match (&observed.fact, absence) {
                (Fact::Shows(suspects), absence) => {
                    absence.into_iter().for_each(|absence| absence.until_ms = Some(at_ms));
                    suspects.clone()
                }
                (Fact::Crashed, None) => {
                    timeline.absences.push(Absence {
                        node: by,
                        from_ms: at_ms,
                        until_ms: None,
                        crashed: observed.event,
                    });
                    Default::default()
                }
                _ => continue,
            };
            let open = &mut open[by.index()];
            let suspicions = &mut timeline.suspicions;
            open.retain(|of, index: &mut usize| {
                let lasts = suspects.contains(of);
                if !lasts {
                    suspicions[*index] = Suspicion { until_ms: at_ms, ended: Some(observed), ..suspicions[*index] };
                }
                lasts
            });
            for of in suspects {
                open.entry(of).or_insert_with(|| {
                    let until_ms = history.run.end_ms;
                    let began = observed;
                    suspicions.push(Suspicion { by, of, from_ms: at_ms, until_ms, began, ended: None });
                    suspicions.len() - 1
                });
            }
        }
        timeline.fault_periods = timeline.read_fault_periods();
        timeline
    }

    /// The suspicions of other nodes. A separate promise says that no node suspects itself.
    pub fn of_others(&self) -> impl Iterator<Item = &Suspicion<'a>> {
        self.suspicions.iter().filter(|suspicion| suspicion.by != suspicion.of)
    }

    fn read_fault_periods(&self) -> Vec<FaultPeriod> {
        let run = &self.history.run;
        let planned = self.history.faults.iter().filter_map(|fault| match *fault {
            Fault::Pause { node, span } => Some((FaultKind::Pause(node), span.from_ms, span.until_ms)),
            Fault::Stutter { node, still_ms, span, .. } => {
                Some((FaultKind::Stutter(node, still_ms), span.from_ms, span.until_ms))
            }
            Fault::Partition { span, .. } => Some((FaultKind::Partition, span.from_ms, span.until_ms)),
            _ => None,
        });
        // Only a run with arbitrary faults has a common end for them, `heal_ms`. All the time until then is one storm.
        let storm = run.has_end_of_faults().then_some((FaultKind::Storm, 0, run.heal_ms));
        let crashes =
            self.absences.iter().map(|it| (FaultKind::Crash(it.node), it.from_ms, it.until_ms.unwrap_or(run.end_ms)));
        let all = storm.into_iter().chain(planned).chain(crashes);
        let mut all: Vec<_> = all.map(|(kind, from_ms, until_ms)| FaultPeriod { kind, from_ms, until_ms }).collect();
        all.sort_by_key(|period| period.from_ms);
        all
    }

    /// Groups the faults into episodes, and returns the last fault of each.
    ///
    /// An *episode* is a single fault, or a series of restarts of one node. The contract promises a quick recovery only
    /// while episodes are at least [`TRUST_MS`] apart. So the list stops at the first one that comes sooner, and at a
    /// storm.
    pub fn episodes(&self) -> Vec<FaultPeriod> {
        let mut episodes: Vec<FaultPeriod> = Vec::new();
        for &fault in &self.fault_periods {
            let recent = episodes.last_mut().filter(|last| fault.from_ms < last.until_ms + TRUST_MS);
            match recent {
                Some(recent) if recent.is_continued_by(&fault) => *recent = fault,
                None if fault.kind != FaultKind::Storm => episodes.push(fault),
                _ => break,
            }
        }
        episodes
    }

    /// The start of the first other fault that `counts` and begins no earlier than this one, or the end of the run.
    pub fn next_fault_ms(&self, fault: &FaultPeriod, counts: impl Fn(FaultKind) -> bool) -> u64 {
        let others = self.fault_periods.iter().filter(|it| (it.kind, it.from_ms) != (fault.kind, fault.from_ms));
        let later = others.filter(|it| it.from_ms >= fault.from_ms && counts(it.kind));
        later.map(|it| it.from_ms).fold(self.history.run.end_ms, u64::min)
    }

    /// From when to when each fault lasted. Here a crash and a restart are moments without a length.
    pub fn faults(&self) -> impl Iterator<Item = Range<u64>> {
        let moments = self.absences.iter().flat_map(|absence| [Some(absence.from_ms), absence.until_ms]).flatten();
        let others = self.fault_periods.iter().filter(|period| !matches!(period.kind, FaultKind::Crash(_)));
        others.map(|period| period.from_ms..period.until_ms).chain(moments.map(|at_ms| at_ms..at_ms))
    }

    /// Until when nothing has gone wrong, except that at most `max_crashes` nodes have crashed and are still down.
    pub fn only_crashes_until_ms(&self, max_crashes: usize) -> u64 {
        let others = self.fault_periods.iter().filter(|period| !matches!(period.kind, FaultKind::Crash(_)));
        let more = self.absences.iter().skip(max_crashes).map(|absence| absence.from_ms);
        let restarts = self.absences.iter().filter_map(|absence| absence.until_ms);
        others.map(|period| period.from_ms).chain(more).chain(restarts).fold(self.history.run.end_ms, u64::min)
    }

    /// The start of the first fault that is not over at `after_ms`, or the end of the run.
    pub fn fault_free_until_ms(&self, after_ms: u64) -> u64 {
        let later = self.faults().filter(|fault_ms| fault_ms.end > after_ms);
        later.map(|fault_ms| fault_ms.start).fold(self.history.run.end_ms, u64::min)
    }

    /// The first suspicion of another node that `is_wrong` selects, and that holds at some time in a period.
    pub fn suspicion_during(
        &self,
        period_ms: Range<u64>,
        is_wrong: impl Fn(&Suspicion<'_>) -> bool,
    ) -> Option<&Suspicion<'a>> {
        let holds = |it: &Suspicion<'_>| {
            period_ms.contains(&it.from_ms) || (it.from_ms..it.until_ms).contains(&period_ms.start)
        };
        self.of_others().find(|it| !period_ms.is_empty() && holds(it) && is_wrong(it))
    }

    pub fn is_down(&self, node: NodeId, at_ms: u64) -> bool {
        let covers =
            |absence: &Absence| absence.from_ms <= at_ms && absence.until_ms.is_none_or(|until_ms| at_ms < until_ms);
        self.absences.iter().any(|absence| absence.node == node && covers(absence))
    }

    /// Checks that in a period, every node that is up suspects a node for as long as that node is down. `title` names
    /// the promise in the report, and `why` explains the start of the period.
    pub fn check_suspected_by_all(
        &self,
        title: &'static str,
        dead: &Absence,
        period_ms: Range<u64>,
        why: &str,
    ) -> Verdict {
        let of = dead.node;
        let from_ms = period_ms.start;
        if period_ms.is_empty() || dead.until_ms.is_some_and(|back_ms| back_ms <= from_ms) {
            return Ok(());
        }
        for by in self.history.nodes().filter(|by| !self.is_down(*by, from_ms)) {
            // One unbroken suspicion must last until the period ends, `by` crashes, or `of` restarts.
            let crashes = self.absences.iter().filter(|absence| absence.node == by && absence.from_ms > from_ms);
            let until_ms = crashes.map(|absence| absence.from_ms).chain(dead.until_ms).fold(period_ms.end, u64::min);
            let last = self.suspicions.iter().find(|it| (it.by, it.of) == (by, of) && it.until_ms >= until_ms);
            if until_ms <= from_ms || last.is_some_and(|last| last.from_ms <= from_ms) {
                continue;
            }
            // The report points to the moment at which the suspicion ended too early, or else to the missed deadline.
            let at_deadline = self.suspicion_during(from_ms..from_ms + 1, |it| (it.by, it.of) == (by, of));
            let early_end = at_deadline.and_then(|it| it.ended);
            let mistake = match early_end {
                Some(_) => format!("stopped suspecting {of}"),
                None => format!("did not suspect {of} at the deadline"),
            };
            let violation = Violation::of(
                title,
                format!("{by} {mistake}, although {of} had been down since {} ms", dead.from_ms),
                format!("every node that is up suspects {of} from {from_ms} ms on, {why}"),
                self.describe(by, of, from_ms),
            )
            .about([by, of])
            .because(dead.crashed);
            return Err(match early_end {
                Some(ended) => violation.at(ended.event),
                None => {
                    let is_before = |it: &&Suspicion| (it.by, it.of) == (by, of) && it.until_ms <= from_ms;
                    let trusted_again = self.suspicions.iter().rfind(is_before).and_then(|it| it.ended);
                    let violation = trusted_again.iter().map(|it| it.event).fold(violation, Violation::because);
                    violation.with_remark_at_ms(from_ms, Lane::from(by), format!("does not suspect {of}"))
                }
            });
        }
        Ok(())
    }

    /// The violation for a wrong suspicion, which was not allowed from `due_ms` on.
    pub fn false_suspicion_violation(
        &self,
        title: &'static str,
        wrong: &Suspicion<'_>,
        due_ms: u64,
        expected: String,
    ) -> Violation {
        let Suspicion { by, of, from_ms, until_ms, began, ended } = *wrong;
        let until = if ended.is_some() { format!("{until_ms} ms") } else { "the end of the run".to_owned() };
        let suspect = if by == of { "itself".to_owned() } else { of.to_string() };
        let happened = format!("{by} suspected {suspect} from {from_ms} ms to {until}");
        let restarts_ms = self.absences.iter().filter(|absence| absence.node == of).filter_map(|it| it.until_ms);
        let restart_ms = restarts_ms.filter(|at_ms| *at_ms <= due_ms).max();
        let mut actual = if by == of {
            format!("`suspects` returned a set that contains {by}")
        } else if from_ms < due_ms {
            // The suspicion may have been right at first. The mistake is that nothing has ended it.
            let up = restart_ms.map_or(String::new(), |at_ms| format!(", and had been up again since {at_ms} ms"));
            format!("{by} still suspected {of} at {due_ms} ms; {}{up}", silence(self.history, of, by, due_ms * 1_000))
        } else {
            format!("when the suspicion began, {}", silence(self.history, of, by, began.at_us))
        };
        let is_earlier = |it: &&Suspicion| (it.by, it.of) == (by, of) && it.from_ms < from_ms;
        if let Some(earlier) = self.suspicions.iter().rfind(is_earlier) {
            actual += &format!("; the previous suspicion ended at {} ms", earlier.until_ms);
        }
        let mut violation = Violation::of(title, happened, expected, actual).about([by, of]);
        if let Some(restart_ms) = restart_ms {
            violation = with_crash_or_boot(violation, self.history, of, restart_ms);
        }
        if from_ms >= due_ms {
            return violation.at(began.event);
        }
        violation.because(began.event).with_remark_at_ms(due_ms, Lane::from(by), format!("still suspects {of}"))
    }

    /// Describes the periods around this time in which one node suspected another.
    fn describe(&self, by: NodeId, of: NodeId, at_ms: u64) -> String {
        let times = self.suspicions.iter().filter(|suspicion| (suspicion.by, suspicion.of) == (by, of));
        match &times.map(|it| (it.from_ms, it.ended.map(|_| it.until_ms))).collect::<Vec<_>>()[..] {
            [] => format!("{by} never suspected {of}"),
            times => format!("{by} suspected {of} {}", around(times, at_ms)),
        }
    }
}
