//! Finds the earlier event that a violation contradicts, such as the first of two different decisions, so that the
//! report can show both. It feeds suffixes of the history to a fresh [`Monitor`], and looks for the shortest that still
//! fails in the same way.
//!
//! In a history, `Fact::Request` is a request, `Fact::Output` is an output, and `Fact::Shows` is a view.

use explore::Violation;
use runtime::panics;
use sim::{Codec, EventId, Protocol};

use super::fact::{Fact, Monitor, Seen};

/// The event that a violation contradicts, if any. `monitor` is in its initial state, and the last fact of `history`
/// causes this violation.
pub fn contradicted_event<X: Protocol, R: Monitor<X>>(
    violation: &Violation,
    monitor: &R,
    history: &[Seen<'_, X>],
) -> Option<EventId> {
    let last = last_needed(violation, monitor, history)?;
    let first = match history[last].fact {
        Fact::Shows(view) => shown_since(view, &history[..=last]),
        Fact::Output(answer) => decided_at(answer, monitor, &history[..=last]),
        _ => None,
    };
    Some(history[first.unwrap_or(last)].event)
}

/// The latest fact from which the run could start and still break the rule in the same way.
fn last_needed<X: Protocol, R: Monitor<X>>(
    violation: &Violation,
    monitor: &R,
    history: &[Seen<'_, X>],
) -> Option<usize> {
    let broken = history.len().checked_sub(1)?;
    // A rule need not cope with a run that lacks its beginning. It may panic, or fail earlier or for another reason.
    let violation_from = |from: usize| {
        let mut monitor = monitor.clone();
        let facts = history[from..].iter();
        panics::watch(|| facts.fold(None, |_, observed| monitor.see(observed.node, observed.fact).err())).0.flatten()
    };
    let breaks = |from: usize| violation_from(from).is_some_and(|again| again.happened == violation.happened);
    // A fact that breaks the rule by itself contradicts no earlier one.
    if violation_from(broken).is_some() {
        return None;
    }
    // Growing steps, and then a search between the last two. So a rule is run only a dozen times for thousands of
    // facts.
    let mut too_late = broken;
    let mut step = 1;
    let mut before = loop {
        let from = broken.saturating_sub(step);
        if from == 0 || breaks(from) {
            break from;
        }
        too_late = from;
        step *= 2;
    };
    while too_late - before > 1 {
        let between = before.midpoint(too_late);
        if breaks(between) { before = between } else { too_late = between }
    }
    Some(before)
}

/// The event at which a node's last view arose. A node is looked at after every handler, and this finds the first look
/// with that view.
fn shown_since<X: Protocol>(view: &X::View, history: &[Seen<'_, X>]) -> Option<usize> {
    let node = history.last()?.node;
    let view = view.to_bytes();
    let views = history.iter().enumerate().rev().filter(|(_, observed)| observed.node == node);
    let views = views.filter(|(_, observed)| matches!(observed.fact, Fact::Shows(_) | Fact::Crashed));
    let alike = views.take_while(|(_, observed)| matches!(observed.fact, Fact::Shows(it) if it.to_bytes() == view));
    alike.last().map(|(index, _)| index)
}

/// The event at which an answer was decided: the last time that it was new to the rule. Later, nodes only repeat the
/// decision.
fn decided_at<X: Protocol, R: Monitor<X>>(answer: &X::Output, monitor: &R, history: &[Seen<'_, X>]) -> Option<usize> {
    let mut monitor = monitor.clone();
    let answer = answer.to_bytes();
    let mut last_change = None;
    for (index, observed) in history.iter().enumerate() {
        let before = matches!(observed.fact, Fact::Output(it) if it.to_bytes() == answer).then(|| monitor.clone());
        monitor.see(observed.node, observed.fact).ok()?;
        if before.is_some_and(|before| before != monitor) {
            last_change = Some(index);
        }
    }
    last_change
}
