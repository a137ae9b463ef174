//! The liveness rule of primary-backup replication.
//!
//! A view is *stable* while its primary and its backup have heard of it, both are up, and no fault is active. After
//! [`READY_MS`] of that, the primary must be *ready*: its backup has all the data. From then on it must answer each
//! request within [`ANSWER_MS`]. In the history, `Fact::Request` is an input to a server, and `Fact::Output` an answer.

use std::collections::BTreeSet;
use std::ops::{Range, RangeInclusive};

use explore::{Verdict, Violation};
use harness::processes::{Fact, History, TimedFact};
use render::explain::{plural, thousands};
use sim::{EventId, Fault, Lane};
use store::{Request, RequestId};

use crate::primary_backup::contract::{ANSWER_MS, Input, READY_MS, View};
use crate::primary_backup::world::{Replicating, ViewService};
use crate::primary_backup::{NEW_VIEW, RECOVERY, SERVES_ALONE, SERVES_WITH_A_BACKUP};

// The titles of sentences of the contract that have no check of their own.
const GETS_READY: &str = "The primary of a stable view becomes ready in time";
const SERVES_OVER_NARROW_LINKS: &str = "Small requests get a response in time over low-bandwidth links";

/// From when until when this fault keeps every view from being stable, in microseconds. Crashes are left to
/// `ViewService`, because only those of the primary and the backup matter. The contract keeps its deadlines with wrong
/// wall clocks, narrow links and single old messages.
fn unstable_us(fault: &Fault) -> Option<Range<u64>> {
    match fault {
        Fault::Lossy { span, .. }
        | Fault::OneWay { span, .. }
        | Fault::Partition { span, .. }
        | Fault::SlowLink { span, .. }
        | Fault::Jittery { span, .. }
        | Fault::Duplicating { span, .. }
        | Fault::Pause { span, .. } => Some(span.from_ms * 1_000..span.until_ms * 1_000),
        // Slow clocks are a fault for the whole run (fine print 5). The end is halved so that adding a deadline to it
        // can't overflow.
        Fault::Drift { .. } => Some(0..u64::MAX / 2),
        _ => None,
    }
}

/// A view that is stable unless there is a fault.
#[derive(Clone, Copy)]
struct StableView {
    view: View,
    /// The time at which the last of its servers heard of it.
    heard_us: u64,
    /// The event in which that happened.
    heard: EventId,
}

/// A request that has a deadline.
struct Waiting<'a> {
    asked: &'a TimedFact<Replicating>,
    request: &'a Request,
    /// The time since which the view is stable.
    since_us: u64,
}

/// The open deadlines at some point of a history.
#[derive(Default)]
struct Deadlines<'a> {
    service: ViewService,
    /// When each fault begins and ends, in microseconds, ordered by beginning.
    faults_us: Vec<Range<u64>>,
    stable: Option<StableView>,
    /// The oldest comes first.
    waiting: Vec<Waiting<'a>>,
    answered: BTreeSet<RequestId>,
    /// The view of each deadline that a request has met.
    met: Vec<View>,
}

impl<'a> Deadlines<'a> {
    /// Records the next fact of the history.
    fn see(&mut self, observed: &'a TimedFact<Replicating>) {
        self.service.see(observed.node, &observed.fact);
        if self.service.stable() != self.stable.map(|stable| stable.view) {
            self.stable =
                self.service.stable().map(|view| StableView { view, heard_us: observed.at_us, heard: observed.event });
            // A deadline holds only for as long as its view stays stable.
            self.waiting.clear();
        }
        match (&observed.fact, self.stable) {
            // Only the primary must answer, and a copy of an answered request needs no answer (fine print 2).
            (Fact::Request(Input::Request(request)), Some(StableView { view, heard_us, .. }))
                if observed.node == view.primary && !self.answered.contains(&request.id) =>
            {
                // A fault that begins before the answer is due excuses the primary, too.
                let begun = self.faults_us.iter().filter(|fault| fault.start <= observed.at_us + ANSWER_MS * 1_000);
                let since_us = begun.map(|fault| fault.end).fold(heard_us, u64::max);
                if observed.at_us > since_us + READY_MS * 1_000 {
                    self.waiting.push(Waiting { asked: observed, request, since_us });
                }
            }
            (Fact::Output(answer), _) => {
                self.answered.insert(answer.id);
                let before = self.waiting.len();
                self.waiting.retain(|waiting| waiting.request.id != answer.id);
                if self.waiting.len() < before {
                    self.met.extend(self.stable.map(|stable| stable.view));
                }
            }
            _ => {}
        }
    }

    /// Checks that no deadline lies before this time.
    fn check_at(&self, history: &History<Replicating>, now_us: u64) -> Verdict {
        let Some(stable) = self.stable else { return Ok(()) };
        self.check_readiness(history, stable, now_us)?;
        self.check_oldest_request(history, stable, now_us)
    }

    fn check_readiness(&self, history: &History<Replicating>, stable: StableView, now_us: u64) -> Verdict {
        let StableView { view, heard_us, heard } = stable;
        let primary = view.primary;
        let lane = Lane::from(view.primary);
        // Finds the beginning of the first `READY_MS` without a fault. A fault that begins sooner restarts the wait.
        let since_us = self.faults_us.iter().fold(heard_us, |since_us, fault| {
            if fault.start <= since_us + READY_MS * 1_000 { since_us.max(fault.end) } else { since_us }
        });
        let due_us = since_us + READY_MS * 1_000;
        if view.backup.is_some() && !self.service.is_ready && now_us > due_us {
            let since_ms = thousands(since_us / 1_000);
            let happened =
                format!("{view} was stable from {since_ms} ms on, but {primary} was not ready {READY_MS} ms later");
            let expected = format!("`ready` returns `Some({})` within {READY_MS} ms", view.number);
            let actual = format!("not ready{}", describe_traffic(history, view, since_us..=due_us));
            let violation = Violation::of(GETS_READY, happened, expected, actual).because(heard);
            return Err(violation.with_remark_at_us(due_us, lane, "is not ready"));
        }
        Ok(())
    }

    fn check_oldest_request(&self, history: &History<Replicating>, stable: StableView, now_us: u64) -> Verdict {
        let StableView { view, heard_us, heard } = stable;
        let primary = view.primary;
        let lane = Lane::from(view.primary);
        let Some(Waiting { asked, request, since_us }) = self.waiting.first() else { return Ok(()) };
        let due_us = asked.at_us + ANSWER_MS * 1_000;
        if now_us <= due_us {
            return Ok(());
        }
        let since_ms = thousands(since_us / 1_000);
        let asked_ms = thousands(asked.at_ms());
        let happened = format!(
            "{primary} received `{}` ({:?}) at {asked_ms} ms and did not respond in time, although {view} was stable \
             from {since_ms} ms on",
            request.operation, request.id
        );
        let expected = format!("a response within {ANSWER_MS} ms, once the view has been stable for {READY_MS} ms");
        let title = title_of_late_answer(history, view, *since_us > heard_us, due_us);
        let remark = format!("has not answered {:?}", request.id);
        let actual = format!("no response{}", describe_traffic(history, view, asked.at_us..=due_us));
        Err(Violation::of(title, happened, expected, actual)
            .because(heard)
            .because(asked.event)
            .with_remark_at_us(due_us, lane, remark))
    }
}

/// The sentence that is broken if an answer in this view has not come by `due_us`. `has_had_fault` says whether a fault
/// has ended since its servers heard of the view.
fn title_of_late_answer(history: &History<Replicating>, view: View, has_had_fault: bool, due_us: u64) -> &'static str {
    let is_narrow = |fault: &Fault| matches!(fault, Fault::Narrow { span, .. } if span.from_ms <= due_us / 1_000);
    match view {
        _ if history.faults.iter().any(is_narrow) => SERVES_OVER_NARROW_LINKS,
        _ if has_had_fault => RECOVERY,
        View { backup: None, .. } => SERVES_ALONE,
        View { number: 1, .. } => SERVES_WITH_A_BACKUP,
        _ => NEW_VIEW,
    }
}

/// The numbers of messages between the primary and its backup in a period, as the end of a sentence. They show who is
/// silent.
fn describe_traffic(
    history: &History<Replicating>,
    View { primary, backup, .. }: View,
    during_us: RangeInclusive<u64>,
) -> String {
    let Some(backup) = backup else { return String::new() };
    let [there, back] = [(primary, backup), (backup, primary)].map(|link| {
        let sends =
            history.sends.iter().filter(|sends| (sends.from, sends.to) == link && during_us.contains(&sends.at_us));
        plural(sends.map(|sends| sends.count).sum(), "message")
    });
    format!("; in that time {primary} sent {there} to {backup}, and {backup} sent {back} to {primary}")
}

/// Checks that every stable view is ready and answers in time. Returns the view of each answer that had a deadline.
pub fn in_time(history: &History<Replicating>) -> Result<Vec<View>, Violation> {
    let mut faults_us: Vec<_> = history.faults.iter().filter_map(unstable_us).collect();
    faults_us.sort_unstable_by_key(|fault| (fault.start, fault.end));
    let mut deadlines = Deadlines { faults_us, ..Deadlines::default() };
    for observed in &history.facts {
        deadlines.check_at(history, observed.at_us)?;
        deadlines.see(observed);
    }
    deadlines.check_at(history, history.run.end_ms * 1_000)?;
    Ok(deadlines.met)
}
