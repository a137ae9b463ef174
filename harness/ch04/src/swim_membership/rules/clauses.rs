//! The single sentences of the membership contract, each as a check of a run's history or of its [`Timeline`].
//!
//! Throughout, `by` is the node that keeps a list, and `of` is the node that is or isn't in it. In a history, `Request`
//! is a request to leave, `Output` is the output `Left`, and `Shows` is a node's list. A violation's `title` names the
//! broken sentence in the report.
//!
//! Two members are *connected* if a chain of contacts or mutual listings joins them. `OPEN` is the end of a period that
//! lasts to the end of the run.
//!
//! The terms *stop* and *formed* are defined in `swim_membership/mod.rs`.

use std::collections::VecDeque;
use std::ops::Range;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Sends, TimedFact};
use sim::{Fault, Lane};

use super::super::contract::*;
use super::super::world::{BOOTED_MS, FORMED_MS, Listing, NEVER, SEARCH_NODES};
use super::super::{COMES_BACK, CRASH_IS_REMOVED, FEW_MESSAGES, LISTS_SETTLE, NEWCOMER_IS_LISTED, NO_STRANGER};
use super::super::{NOTHING_MADE_UP, SLOW_IS_NOT_REMOVED};
use super::timeline::{Absence, History, OPEN, Timeline};
use crate::traffic::{bursts, silence, with_crash_or_boot, within};

// The titles of sentences of the contract that have no check of their own.
const STAYS_LISTED: &str = "A member stays listed";
const LEAVER_IS_REMOVED: &str = "A node that leaves is removed in time";
const LEAVER_ANSWERS: &str = "A node that is asked to leave outputs `Left` in time";

/// A deadline, and the reason for it in the words of a report.
struct Due {
    at_ms: u64,
    why: String,
}

/// A grace period: the time before which a rule asks for nothing.
#[derive(Clone, Copy)]
pub struct Grace {
    pub until_ms: u64,
    /// How long after the last fault that time is, in milliseconds.
    after_ms: u64,
}

impl Grace {
    /// The rule holds from the start of the run.
    pub const NONE: Grace = Grace { until_ms: 0, after_ms: 0 };

    /// The rule holds from this long after the last fault.
    pub fn after_faults(history: &History, after_ms: u64) -> Self {
        Grace { until_ms: history.run.heal_ms + after_ms, after_ms }
    }

    /// The title for a wrong list. After arbitrary faults, the contract only promises that the lists are right in the
    /// end.
    fn title_or(self, title: &'static str) -> &'static str {
        if self.after_ms == SETTLE_MS { LISTS_SETTLE } else { title }
    }

    /// A deadline and its reason, or the end of the grace and its reason if that is later.
    fn extend(self, due_ms: u64, why: String) -> Due {
        if due_ms >= self.until_ms {
            Due { at_ms: due_ms, why }
        } else {
            Due { at_ms: self.until_ms, why: format!("after {} ms without a fault", self.after_ms) }
        }
    }
}

/// The violation, shown as something that a node has not done by this time.
fn end_at_deadline(violation: Violation, due_ms: u64, node: NodeId, words: String) -> Violation {
    // The remark goes at the last microsecond, after all events of that millisecond.
    violation.with_remark_at_us(due_ms * 1_000 + 999, Lane::from(node), words)
}

/// The earliest of these violations, which come with their times. Later violations may only be its consequences.
fn earliest(violations: impl IntoIterator<Item = (u64, Violation)>) -> Verdict {
    violations.into_iter().min_by_key(|(at_ms, _)| *at_ms).map_or(Ok(()), |(_, violation)| Err(violation))
}

/// Members that have been connected for long enough list each other.
pub fn members_are_listed(timeline: &Timeline<'_>, grace: Grace) -> Verdict {
    let periods = timeline.pairs().flat_map(|(by, of, pair)| pair.connected.iter().map(move |period| (by, of, period)));
    earliest(periods.filter_map(|(by, of, period)| first_missing_listing(timeline, by, of, period, grace)))
}

/// The first time in a period of connection at which `by` had to list `of`, and did not.
fn first_missing_listing(
    timeline: &Timeline<'_>,
    by: NodeId,
    of: NodeId,
    connected_ms: &Range<u64>,
    grace: Grace,
) -> Option<(u64, Violation)> {
    let from_ms = connected_ms.start;
    let due_ms = grace.until_ms.max(from_ms + JOIN_MS);
    let until_ms = connected_ms.end.min(timeline.history.run.end_ms);
    let at_deadline =
        timeline.pair(by, of).listed.iter().find(|listed| listed.from_ms <= due_ms && due_ms < listed.until_ms);
    // The connection has ended before the deadline, or the listing has lasted as long as the connection.
    if until_ms <= at_deadline.map_or(due_ms, |listed| listed.until_ms) {
        return None;
    }
    let Due { why, .. } = grace.extend(from_ms + JOIN_MS, format!("{JOIN_MS} ms after they became connected"));
    let contact = |node| timeline.history.run.extra.contact(node);
    let expected = format!(
        "{by} lists {of} from {due_ms} ms on, {why} ({by}'s contact is {}, {of}'s is {})",
        contact(by),
        contact(of)
    );
    let title = grace.title_or(if has_come_back(timeline, of, due_ms) { COMES_BACK } else { NEWCOMER_IS_LISTED });
    let although = format!("although both had been members of the same connected group since {from_ms} ms");
    let violation = |happened| {
        let actual = timeline.describe(by, of, at_deadline.map_or(due_ms, |it| it.until_ms));
        with_crash_or_boot(Violation::of(title, happened, expected, actual), timeline.history, of, from_ms)
    };
    Some(match at_deadline.and_then(|listed| Some((listed.until_ms, listed.removed?))) {
        Some((at_ms, event)) => (at_ms, violation(format!("{by} removed {of} at {at_ms} ms, {although}")).at(event)),
        None => {
            let violation = violation(format!("{by} did not list {of} at {due_ms} ms, {although}"));
            let violation = timeline.last_removal(by, of, due_ms).into_iter().fold(violation, Violation::because);
            (due_ms, end_at_deadline(violation, due_ms, by, format!("does not list {of}")))
        }
    })
}

/// Whether a node has restarted, or has resumed after a pause, by this time.
fn has_come_back(timeline: &Timeline<'_>, of: NodeId, by_ms: u64) -> bool {
    let is_its_pause =
        |fault: &Fault| matches!(fault, Fault::Pause { node, span } if *node == of && span.until_ms <= by_ms);
    timeline.history.faults.iter().any(is_its_pause)
        || timeline.absences.iter().any(|it| it.node == of && it.until_ms <= by_ms)
}

/// No member lists a node that has crashed or left long enough ago.
pub fn the_absent_are_removed(timeline: &Timeline<'_>, grace: Grace) -> Verdict {
    earliest(timeline.absences.iter().flat_map(|absence| {
        // Each boot of any node before the deadline starts the time again.
        let restart_time =
            |from_ms, boot_ms: &u64| if (from_ms..from_ms + CRASH_MS).contains(boot_ms) { *boot_ms } else { from_ms };
        let from_ms = timeline.boots_ms.iter().fold(absence.from_ms, restart_time);
        let since =
            if from_ms == absence.from_ms { "it stopped".to_owned() } else { format!("the boot at {from_ms} ms") };
        let due = grace.extend(from_ms + CRASH_MS, format!("{CRASH_MS} ms after {since}"));
        let title = grace.title_or(if absence.is_leave { LEAVER_IS_REMOVED } else { CRASH_IS_REMOVED });
        timeline.history.nodes().filter_map(move |by| first_stale_listing(title, timeline, by, absence, &due, OPEN))
    }))
}

/// A node that leaves is soon removed by the members that knew it.
pub fn leavers_are_removed(timeline: &Timeline<'_>) -> Verdict {
    // The fine print "Goodbyes" waives the deadline if a node crashes meanwhile: it may take the news with it.
    let is_undisturbed = |absence: &&Absence| {
        !timeline.crashes_ms.iter().any(|at_ms| (absence.from_ms..=absence.from_ms + LEAVE_MS).contains(at_ms))
    };
    earliest(timeline.absences.iter().filter(|absence| absence.is_leave).filter(is_undisturbed).flat_map(|absence| {
        let due = Due { at_ms: absence.from_ms + LEAVE_MS, why: format!("{LEAVE_MS} ms after the request") };
        absence.established_peers.iter().filter_map(move |by| {
            // A member that has restarted since the request is a newcomer.
            let next = timeline.absences.iter().find(|other| other.node == *by && other.from_ms >= absence.from_ms);
            first_stale_listing(LEAVER_IS_REMOVED, timeline, *by, absence, &due, next.map_or(OPEN, |next| next.from_ms))
        })
    }))
}

/// The first time from a deadline on, and before `until_ms`, at which `by` listed an absent node.
fn first_stale_listing(
    title: &'static str,
    timeline: &Timeline<'_>,
    by: NodeId,
    absence: &Absence,
    due: &Due,
    until_ms: u64,
) -> Option<(u64, Violation)> {
    let of = absence.node;
    let due_ms = due.at_ms;
    let why = &due.why;
    let until_ms = until_ms.min(absence.until_ms).min(timeline.history.run.end_ms);
    let mut listed = timeline.pair(by, of).listed.iter();
    let listed = listed.find(|listed| due_ms < listed.until_ms.min(until_ms) && listed.from_ms < until_ms)?;
    let stopped = if absence.is_leave { "was asked to leave" } else { "crashed" };
    let although = format!("although {of} {stopped} at {} ms and had not come back", absence.from_ms);
    let expected = format!("{by} does not list {of} from {due_ms} ms on, {why}");
    let violation = |happened| {
        Violation::of(title, happened, expected, timeline.describe(by, of, due_ms.max(listed.from_ms)))
            .because(absence.event)
    };
    Some(if listed.from_ms > due_ms {
        let at_ms = listed.from_ms;
        let violation = violation(format!("{by} added {of} to its list at {at_ms} ms, {although}")).at(listed.added);
        (at_ms, timeline.last_removal(by, of, at_ms).into_iter().fold(violation, Violation::because))
    } else {
        let violation = violation(format!("{by} still listed {of} at {due_ms} ms, {although}"));
        // A node that is listed anew after it has stopped points to a stale rumour.
        let violation = if listed.from_ms > absence.from_ms { violation.because(listed.added) } else { violation };
        (due_ms, end_at_deadline(violation, due_ms, by, format!("still lists {of}")))
    })
}

/// Whether the group was formed, and its nodes were then down only as briefly and as rarely as slow members may be.
fn is_only_slow(timeline: &Timeline<'_>) -> bool {
    let starts = &timeline.history.run.extra;
    let founders = || timeline.history.nodes().filter(|node| starts.boot_ms(*node) != NEVER);
    let is_early =
        |by, of| by == of || timeline.pair(by, of).connected.first().is_some_and(|first| first.start <= BOOTED_MS);
    let is_brief = |it: &Absence| !it.is_leave && it.from_ms >= FORMED_MS && it.until_ms - it.from_ms <= AWAY_MS;
    // Runs with late duplicates have only the promises of stage 6, which let a node be removed after a brief crash.
    let has_duplicates = timeline.history.faults.iter().any(|fault| matches!(fault, Fault::Duplicate { .. }));
    !has_duplicates
        && founders().all(|by| founders().all(|of| is_early(by, of)))
        && timeline.absences.iter().all(is_brief)
        && timeline.absences.windows(2).all(|two| two[0].until_ms + BETWEEN_MS <= two[1].from_ms)
}

/// No member removes a node that has never stopped, or that was only slow.
pub fn nobody_is_removed_by_mistake(timeline: &Timeline<'_>) -> Verdict {
    let is_only_slow = is_only_slow(timeline);
    let periods = timeline.pairs().flat_map(|(by, of, pair)| pair.listed.iter().map(move |listed| (by, of, listed)));
    earliest(periods.filter_map(|(by, of, listed)| {
        let event = listed.removed?;
        let at_ms = listed.until_ms;
        let last = timeline.absences.iter().rfind(|absence| absence.node == of && absence.from_ms <= at_ms);
        // Outside the runs of stage 4, the contract protects only nodes that have never stopped.
        if last.is_some() && !is_only_slow {
            return None;
        }
        let is_slowness =
            |fault: &Fault| matches!(fault, Fault::Pause { .. } | Fault::Lossy { .. } | Fault::OneWay { .. });
        let is_slow = last.is_some() || timeline.history.faults.iter().any(is_slowness);
        let title = if is_slow { SLOW_IS_NOT_REMOVED } else { STAYS_LISTED };
        let truth = last.map_or_else(
            || "had never crashed or left".to_owned(),
            |last| format!("had only been down briefly, most recently from {} to {} ms", last.from_ms, last.until_ms),
        );
        let violation = Violation::of(
            title,
            format!("{by} removed {of} at {at_ms} ms, although {of} {truth}"),
            format!("{of} stays listed despite a few lost messages, one bad link or {AWAY_MS} ms of silence"),
            format!("when it was removed, {}", silence(timeline.history, of, by, at_ms * 1_000 + 999)),
        );
        let violation = match last {
            Some(last) => violation.because(last.event),
            None => with_crash_or_boot(violation, timeline.history, of, at_ms),
        };
        Some((at_ms, violation.at(event)))
    }))
}

/// Every request to leave is answered in time.
pub fn leavers_answer(history: &History) -> Verdict {
    for (index, asked, _) in history.requests() {
        let node = asked.node;
        let due_ms = asked.at_ms() + FAREWELL_MS;
        let end = history.end_of(index, |_| true);
        if end.map_or(history.run.end_ms, TimedFact::at_ms) > due_ms {
            let answer = end.filter(|end| matches!(end.fact, Fact::Output(_)));
            let violation = Violation::of(
                LEAVER_ANSWERS,
                format!("{node} was asked to leave at {} ms, but had not output `Left` by {due_ms} ms", asked.at_ms()),
                format!("`Left` within {FAREWELL_MS} ms, even if no other node replies"),
                answer.map_or_else(|| "no output".to_owned(), |answer| format!("`Left` at {} ms", answer.at_ms())),
            );
            return Err(end_at_deadline(violation.because(asked.event), due_ms, node, "has not left yet".to_owned()));
        }
    }
    Ok(())
}

/// A node that has output `Left` sends nothing until it restarts.
pub fn leavers_are_silent(history: &History) -> Verdict {
    for (index, left) in
        history.facts.iter().enumerate().filter(|(_, observed)| matches!(observed.fact, Fact::Output(_)))
    {
        let node = left.node;
        // No output matches, so this finds the node's next crash.
        let until_us = history.end_of(index, |_| false).map_or(u64::MAX, |crash| crash.at_us);
        let is_late = |sends: &&Sends| sends.from == node && left.at_us < sends.at_us && sends.at_us < until_us;
        let Some(Sends { at_us, to, .. }) = history.sends.iter().find(is_late) else { continue };
        let violation = Violation::of(
            NOTHING_MADE_UP,
            format!("{node} output `Left` at {} ms, but sent a message to {to} at {} ms", left.at_ms(), at_us / 1_000),
            "no message after `Left`: the node may be switched off by then",
            format!("a message {} ms later", (at_us - left.at_us) / 1_000),
        );
        let lane = Lane::from(node);
        return Err(violation.with_remark_at_us(*at_us, lane, "has sent a message after it left").because(left.event));
    }
    Ok(())
}

/// No member lists a node before that node's first boot.
pub fn only_booted_nodes_are_listed(history: &History) -> Verdict {
    let mut is_leaving = vec![false; history.run.nodes];
    for observed in &history.facts {
        let by = observed.node;
        let at_ms = observed.at_ms();
        let has_not_booted = |of: &&NodeId| of.index() >= history.run.nodes || at_ms < history.run.extra.boot_ms(**of);
        match &observed.fact {
            Fact::Request(_) | Fact::Crashed => is_leaving[by.index()] = matches!(observed.fact, Fact::Request(_)),
            // A node that is leaving is no member, and the contract lets it list anything.
            Fact::Shows(list) if !is_leaving[by.index()] => {
                let Some(of) = list.iter().find(has_not_booted) else { continue };
                let happened = format!("{by} listed {of} at {at_ms} ms, although {of} had never booted");
                let expected = "only nodes that have booted: an address or a contact is not yet a member";
                return Err(Violation::of(NO_STRANGER, happened, expected, format!("{list:?}")).at(observed.event));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Until a node is asked to leave, it lists itself and does not output `Left`.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct MemberUntilAsked {
    /// The nodes that were asked to leave since their last boot.
    asked: Vec<NodeId>,
}

impl Monitor<Listing> for MemberUntilAsked {
    fn see(&mut self, node: NodeId, fact: &Fact<Listing>) -> Verdict {
        let (title, what, actual) = match fact {
            Fact::Request(_) | Fact::Crashed => {
                self.asked.retain(|other| *other != node);
                self.asked.extend(matches!(fact, Fact::Request(_)).then_some(node));
                return Ok(());
            }
            _ if self.asked.contains(&node) => return Ok(()),
            Fact::Output(Left) => (NOTHING_MADE_UP, "output `Left`", "`Left`".to_owned()),
            Fact::Shows(list) if !list.contains(&node) => (NO_STRANGER, "did not list itself", format!("{list:?}")),
            _ => return Ok(()),
        };
        Err(Violation::of(
            title,
            format!("{node} {what}, although it had not been asked to leave since its boot"),
            "a node is a member until it crashes or is asked to leave, whatever the others say about it",
            actual,
        ))
    }
}

/// No node sends too many messages within a window.
pub fn messages_are_few(timeline: &Timeline<'_>, grace: Grace) -> Verdict {
    let mut windows = vec![VecDeque::new(); timeline.history.run.nodes];
    for &Sends { at_us, from: node, count, .. } in &timeline.history.sends {
        let at_ms = at_us / 1_000;
        let boots_ms = &timeline.boots_ms[..timeline.boots_ms.partition_point(|boot_ms| *boot_ms <= at_ms)];
        // The contract does not count the messages within `JOIN_MS` after any boot, when a join is being spread.
        if at_ms < grace.until_ms || boots_ms.last().is_some_and(|boot_ms| at_ms <= boot_ms + JOIN_MS) {
            continue;
        }
        let window = &mut windows[node.index()];
        window.extend((0..count).map(|_| at_ms));
        window.drain(..window.partition_point(|sent_ms| sent_ms + WINDOW_MS <= at_ms));
        let sent = window.len() as u64;
        if sent > MESSAGES_A_WINDOW {
            let from_ms = window[0];
            let nodes = timeline.history.run.nodes;
            let violation = Violation::of(
                FEW_MESSAGES,
                format!("{node} sent {sent} messages from {from_ms} ms to {at_ms} ms, in a run with {nodes} nodes"),
                format!("at most {MESSAGES_A_WINDOW} messages from each node within {WINDOW_MS} ms, replies included"),
                format!("{sent} messages {}, sent {}", within(at_ms - from_ms), bursts(window.iter().copied())),
            );
            return Err(end_at_deadline(violation, at_ms, node, "has sent too many messages".to_owned()));
        }
    }
    Ok(())
}

/// After the last fault, every node of the small cluster lists every node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct CompleteLists {
    /// For each node, the first node that its list lacks.
    lacks: [Option<NodeId>; SEARCH_NODES],
}

impl Monitor<Listing> for CompleteLists {
    fn see(&mut self, node: NodeId, fact: &Fact<Listing>) -> Verdict {
        if let Fact::Shows(list) = fact {
            self.lacks[node.index()] = (0..SEARCH_NODES).map(NodeId::new).find(|of| !list.contains(of));
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        let lack = self.lacks.iter().enumerate().find_map(|(by, of)| Some((NodeId::new(by), (*of)?)));
        lack.map_or(Ok(()), |(by, of)| {
            Err(Violation::of(
                LISTS_SETTLE,
                format!("{by} does not list {of}, after {SETTLE_MS} ms without a fault"),
                "all three nodes list each other: n2 is the contact of n1 and n3, and all are up",
                format!("a list without {of}"),
            ))
        })
    }

    fn blamed(&self) -> Option<NodeId> {
        self.lacks.iter().position(Option::is_some).map(NodeId::new)
    }
}
