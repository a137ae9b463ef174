//! The liveness rule: the offset of each watch reaches each revision in time. It assumes that all events are true.

use explore::{Verdict, Violation};
use harness::processes::{Fact, History, TimedFact};
use sim::Lane;

use super::super::contract::{Command, DEADLINE_MS, Event, Request, Revision};
use super::super::world::Watching;
use super::super::world::feed::{Notices, wanted};
use super::super::world::protocol::{Input, Output};
use super::super::{IN_TIME, NOTICE_IN_TIME};

/// What the faults of a run do to its deadlines.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Faults {
    /// Deadlines count from the end of the last fault.
    Excuse,
    /// The run has only faults that must hold nobody up. Nothing is due at the nodes that they hit.
    AreTolerated,
}

impl Faults {
    /// The deadline for something that is possible from this time on.
    pub fn due_ms(self, history: &History<Watching>, from_ms: u64) -> u64 {
        match self {
            Faults::Excuse => history.due_ms(from_ms, DEADLINE_MS),
            Faults::AreTolerated => from_ms + DEADLINE_MS,
        }
    }
}

/// The entries of the log, each with the fact of its commit and its revision.
pub fn commits(
    history: &History<Watching>,
) -> impl Iterator<Item = (&TimedFact<Watching>, Revision, &Option<Command>)> {
    history.answers().filter_map(|(observed, output)| match output {
        Output::Committed(revision, entry) => Some((observed, *revision, entry)),
        _ => None,
    })
}

/// How the credit and the offset of a watch have grown, and when it ended.
struct Course<'a> {
    /// The request that began the watch, and each grant, with the sum of the credit so far.
    credits: Vec<(&'a TimedFact<Watching>, u64)>,
    /// The time of each event, in milliseconds, with its revision.
    offsets: Vec<(u64, Revision)>,
    end_ms: u64,
}

impl<'a> Course<'a> {
    /// The course of the watch that begins at the fact with this index.
    fn of(history: &'a History<Watching>, index: usize, notices: Notices) -> Self {
        let mut course = Course { credits: Vec::new(), offsets: Vec::new(), end_ms: history.run.end_ms };
        let mut sum = 0;
        for observed in history.facts[index..].iter().filter(|observed| observed.node == history.facts[index].node) {
            match observed.fact {
                Fact::Request(Input::Request(Request::Watch { credit, .. } | Request::Grant(credit))) => {
                    sum += credit;
                    course.credits.push((observed, sum));
                }
                Fact::Output(Output::Event(Event::Progress(_))) if notices == Notices::Ignored => {}
                Fact::Output(Output::Event(Event::Changed(revision, _) | Event::Progress(revision))) => {
                    course.offsets.push((observed.at_ms(), revision));
                }
                Fact::Output(Output::Event(Event::Compacted(_))) | Fact::Crashed => {
                    return Course { end_ms: observed.at_ms(), ..course };
                }
                _ => {}
            }
        }
        course
    }

    /// Until when the application waited for this revision.
    fn awaited_until_ms(&self, revision: Revision) -> u64 {
        let reached = self.offsets.partition_point(|(_, offset)| *offset < revision);
        self.offsets.get(reached).map_or(self.end_ms, |(at_ms, _)| *at_ms)
    }
}

pub fn nothing_is_late(history: &History<Watching>, notices: Notices, faults: Faults) -> Verdict {
    let log: Vec<_> = commits(history).collect();
    let exempt = if faults == Faults::AreTolerated { history.losses() } else { Vec::new() };
    for (index, began, request) in history.requests() {
        let Input::Request(Request::Watch { prefix, after, .. }) = request else { continue };
        let node = began.node;
        if exempt.iter().any(|(victim, _)| *victim == node) {
            continue;
        }
        let course = Course::of(history, index, notices);
        let mut used_credit = 0;
        for &(committed, revision, entry) in log.iter().skip(*after as usize) {
            let Some((asked, _)) = course.credits.iter().find(|(_, credit)| *credit > used_credit) else { break };
            let change = wanted(entry, prefix);
            used_credit += u64::from(change.is_some());
            let due_ms = faults.due_ms(history, committed.at_ms().max(asked.at_ms()));
            let (title, missing) = match change {
                _ if course.awaited_until_ms(revision) <= due_ms => continue,
                None if notices == Notices::Ignored => continue,
                None => (NOTICE_IN_TIME, format!("reported progress through revision {revision}")),
                Some(change) => (IN_TIME, format!("delivered revision {revision} ({change})")),
            };
            let is_gone = log.iter().any(|(compacted, _, entry)| {
                compacted.at_ms() < due_ms
                    && matches!(entry, Some(Command::Compact { through }) if *through >= revision)
            });
            let or_gap = if is_gone { ", or reported that it is compacted," } else { "" };
            let violation = Violation::of(
                title,
                format!("{node} had not {missing}{or_gap} by {due_ms} ms"),
                format!("an event for it within {DEADLINE_MS} ms, counted from {} ms", due_ms - DEADLINE_MS),
                "none in that time",
            );
            let violation = violation.because(committed.event).because(asked.event);
            return Err(violation.with_remark_at_ms(
                due_ms,
                Lane::from(node),
                format!("revision {revision} is overdue"),
            ));
        }
    }
    Ok(())
}
