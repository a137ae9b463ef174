//! Raft's invariants that concern a single node: it keeps its term, vote and log, and applies its log in order. Each is
//! checked for a `Step`: the node's view before and after one handler.

use explore::{Verdict, Violation};
use sim::NodeId;

use super::{Index, NodeRecord, Step, View, applied_in_words, names};

/// Terms only grow, and a vote stands as long as its term lasts.
pub(super) fn keeps_term_and_vote(Step { node, before, view, .. }: &Step<'_>) -> Verdict {
    let old = &before.view;
    let when = if before.crashed { "after a crash" } else { "now" };
    let title = |without_a_crash| if before.crashed { names::MEMORY } else { without_a_crash };
    if view.term < old.term {
        return Err(Violation::of(
            title(names::TERMS_GROW),
            format!("{node} was in term {}, but {when} it is back in term {}", old.term, view.term),
            format!("term {} or later: a node that forgets a term could vote in it twice", old.term),
            format!("term {}", view.term),
        ));
    }
    if view.term > old.term || old.vote.is_none() || view.vote == old.vote {
        return Ok(());
    }
    let first = describe_vote(*node, old.vote);
    let then = describe_vote(*node, view.vote);
    Err(Violation::of(
        title(names::VOTE_STANDS),
        format!("{node} cast {first} in term {}, but {when} it reports {then}", view.term),
        format!("the same vote for the rest of term {}: a second vote could elect a second leader", view.term),
        format!("{first} as a {}, then {then} as a {}", old.role, view.role),
    )
    .about([*node].into_iter().chain(old.vote).chain(view.vote)))
}

/// A node that crashed between two handlers boots with the log that it had.
pub(super) fn keeps_its_log(
    Step { node, before: NodeRecord { view: old, is_disk_unknown, .. }, view, .. }: &Step<'_>,
) -> Verdict {
    // A crash within a handler may leave any part of that handler's writes, so the log may differ.
    if *is_disk_unknown || view.log == old.log {
        return Ok(());
    }
    let (title, what) = if *old == View::UNBORN {
        // The node had never left its initial state. This may be its first boot, so the message mentions no crash.
        (names::ONLY_APPENDED, "booted with a non-empty log, although it had never appended anything")
    } else if view.log.cut == old.log.cut && view.log.entries.starts_with(&old.log.entries) {
        (names::MEMORY, "crashed between two handlers, and restarted with more entries than it had before")
    } else if view.log.last() < old.log.last() {
        (names::MEMORY, "crashed between two handlers, and lost part of its log")
    } else {
        (names::MEMORY, "crashed between two handlers, and restarted with a different log")
    };
    // Only the end of a long log is shown, so the message names the first difference.
    let differs = |index: &Index| old.log.entry(*index) != view.log.entry(*index);
    let first =
        (old.log.snapshot_index() + 1..=old.log.last() + 1).find(differs).filter(|_| old.log.cut == view.log.cut);
    let from = first.map_or_else(String::new, |index| format!("; the first difference is at index {index}"));
    Err(Violation::of(
        title,
        format!("{node} {what}{from}"),
        format!("the log {}", old.log),
        format!("the log {}", view.log),
    ))
}

fn describe_vote(voter: NodeId, vote: Option<NodeId>) -> String {
    match vote {
        None => "no vote".to_owned(),
        Some(candidate) if candidate == voter => "a vote for itself".to_owned(),
        Some(candidate) => format!("a vote for {candidate}"),
    }
}

/// After each boot, a node applies the commands of its log once each, in order.
pub(super) fn applies_in_order(step: &Step<'_>) -> Verdict {
    let Step { node, before, view, .. } = step;
    let expected = "it applies each command in its log once, in order, starting from index 1 after each boot";
    let mut last = before.applied;
    for (index, command) in &before.newly_applied {
        // Only blank entries may be skipped, since they are never applied.
        let is_due = |index: &Index| view.log.entry(*index).is_none_or(|entry| entry.command.is_some());
        let violation = if *index == 0 {
            Some((names::ORDER, "but log indices start at 1".to_owned()))
        } else if *index <= last {
            Some((names::ORDER, format!("but had already applied index {last}")))
        } else if let Some(left_out) = (last + 1..*index).find(is_due) {
            Some((names::ORDER, format!("but had not applied index {left_out} since it booted")))
        } else if view.log.entry(*index).is_none_or(|entry| entry.command != Some(*command)) {
            Some((names::FROM_THE_LOG, "but its log does not have that command there".to_owned()))
        } else {
            let first = view.log.index_of(*command).filter(|first| first < index);
            first.map(|first| (names::ORDER, format!("but had already applied it at index {first}")))
        };
        if let Some((title, problem)) = violation {
            let happened = format!("{} {problem}", applied_in_words(*node, *index, *command));
            let applied = if last == 0 { "nothing".to_owned() } else { format!("up to index {last}") };
            let actual = format!("it had applied {applied} since it booted; its log is {}", view.log);
            return Err(Violation::of(title, happened, expected, actual).with_subject((node, index, command)));
        }
        last = *index;
    }
    Ok(())
}
