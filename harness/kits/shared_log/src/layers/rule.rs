//! Judges a run in which a learner's store runs on the same learner's replicated log, and blames the layer that broke
//! its contract first.
//!
//! The history of the run has a [`LogView`] for each change at a node: a summary of what the log has delivered (*told*)
//! to the store's replica there. From these views the log is checked for agreement, for its leases, and for recovery
//! after the last fault. The *standing* is the log's report of the leader and the commit index.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::processes::{Fact, History, Run, TimedFact, Workload};
use render::explain::{list_in_words, thousands};
use sim::{NodeId, Protocol};

use super::{LogFault, LogView};
use crate::{Index, LEASE_MS};

/// How soon after the last fault a log works again, in milliseconds.
pub const RECOVERY_MS: u64 = 3_000;

/// From then on, how long an entry may take to reach every replica, in milliseconds.
pub const LAG_MS: u64 = 1_000;

/// Evidence: a group has had more than one leader.
pub const NEW_LEADER: &str = "a log elects another leader";

/// Clocks may be a thousandth off, and show whole milliseconds.
const LEASE_TOLERANCE_MS: u64 = 2;

/// The file of the lower layer.
const LOG_FILE: &str = "raft_snapshot.rs";

// Titles that several violations share. Each is a sentence of the contracts, in short.
const STORE_IS_SAFE: &str = "The store keeps its promises";
const TRUE_STANDING: &str = "The standing is true";

/// A workload whose replicas run on [`Below`](super::Below).
pub trait LayeredWorkload: Workload + Sized {
    /// The file of the upper layer.
    const STORE_FILE: &str;

    /// How many entries a replica may be told after its last snapshot.
    const MAX_ENTRIES: Index;

    /// The log's part of a node's view, if it has one.
    fn log(view: &<Self as Protocol>::View) -> Option<&LogView>;

    /// How many nodes share a log. The groups follow each other, from n1 on.
    fn group_size(run: &Run<Self::Extra>) -> usize;
}

/// A view of a log, and when it was seen.
type ObservedView<'h, W> = (&'h TimedFact<W>, &'h LogView);

/// Judges a run. `safety` and `liveness` are the store's rules. A store is blamed only if its log has kept its own
/// promises until then. If the run has too many messages and no log has broken a promise, both layers are named.
pub fn judge<W: LayeredWorkload>(
    history: &History<W>,
    evidence: &mut Evidence,
    safety: impl FnOnce(&mut Evidence) -> Verdict,
    liveness: impl FnOnce() -> Verdict,
) -> Verdict {
    groups(history).iter().for_each(|(_, views)| count_evidence(views, evidence));
    let (store, too_many_messages) = match (safety(evidence), history.check_message_limit()) {
        // If the limit on messages has cut the run short, that is the violation which the store's rules report. It is
        // set aside, because either layer may have caused it.
        (Err(violation), Err(_)) => (Ok(()), Err(violation)),
        (store, _) => (store, Ok(())),
    };
    judge_play(history, store)?;
    groups(history).iter().try_for_each(|(members, views)| recovers(history, members, views)).map_err(blame_log)?;
    too_many_messages.map_err(|violation| blame_both_layers(W::STORE_FILE, violation))?;
    liveness().map_err(|violation| blame_store::<W>("Every client gets its result", violation))
}

/// Judges only safety, which holds under any faults. So it also suits a *play*: a run that a person steers. `store` is
/// the verdict of the store's rules.
pub fn judge_play<W: LayeredWorkload>(history: &History<W>, store: Verdict) -> Verdict {
    let groups = groups(history);
    let verdicts = groups.iter().flat_map(|(_, views)| [has_no_fault(views), agrees(views), keeps_leases(views)]);
    // A violation's `focus` is the event at which it shows, and events are numbered in order. The log is blamed unless
    // the store's violation is known to be earlier.
    let log = verdicts.filter_map(Result::err).min_by_key(|violation| violation.focus);
    match (log, store) {
        (Some(log), Err(store)) if store.focus.is_some() && store.focus < log.focus => {
            Err(blame_store::<W>(STORE_IS_SAFE, store))
        }
        (Some(log), _) => Err(blame_log(log)),
        (None, store) => store.map_err(|violation| blame_store::<W>(STORE_IS_SAFE, violation)),
    }
}

/// The store hands over snapshots as often as its own contract says. Without them, no run would test any.
pub fn keeps_snapshots<W: LayeredWorkload>(history: &History<W>) -> Verdict {
    const TITLE: &str = "The store hands over snapshots often enough";
    let views = groups(history).into_iter().flat_map(|(_, views)| views);
    let overdue = views.filter(|(_, view)| view.told.saturating_sub(view.snapshot) > W::MAX_ENTRIES);
    let Some((observed, view)) = overdue.min_by_key(|(observed, _)| observed.event) else { return Ok(()) };
    let violation = Violation::of(
        TITLE,
        format!(
            "{} has received entry {}, but its last snapshot is only at index {}",
            observed.node, view.told, view.snapshot
        ),
        format!("a snapshot at least every {} entries, as the store's own contract requires", W::MAX_ENTRIES),
        format!("no snapshot for {} entries", view.told - view.snapshot),
    );
    Err(blame_store::<W>(TITLE, violation.about([observed.node]).at(observed.event)))
}

/// Names the files of both layers in the violation of an endless run, if a view `has_log`. Otherwise the store has run
/// on the course's own log, and there is only one file.
///
/// The layer that sends a flood need not be its cause: each proposal makes a correct log send messages, and each change
/// of the standing may make a correct store send some.
pub fn explain_stop<W: Workload>(
    history: &History<W>,
    has_log: fn(&W::View) -> bool,
    store_file: &str,
    stop: Violation,
) -> Violation {
    if !history.facts.iter().any(|observed| matches!(&observed.fact, Fact::Shows(view) if has_log(view))) {
        return stop;
    }
    let happened = format!("in the log ({LOG_FILE}) or in the store ({store_file}): {}", stop.happened);
    let actual = format!("{}; the run was stopped too early to tell which layer is at fault", stop.actual);
    Violation { happened, actual, names_a_layer: true, ..stop }
}

fn blame_log(violation: Violation) -> Violation {
    Violation { happened: format!("in the log ({LOG_FILE}): {}", violation.happened), names_a_layer: true, ..violation }
}

/// The store's rules name promises of its own exercise, which this one does not have. So `title` replaces theirs.
fn blame_store<W: LayeredWorkload>(title: &'static str, violation: Violation) -> Violation {
    let happened = format!("in the store ({}): {}", W::STORE_FILE, violation.happened);
    Violation { happened, promise: Some(title), names_a_layer: true, ..violation }
}

/// Counting each layer's messages would not settle the blame: a store that proposes too much makes a correct log send
/// too much.
fn blame_both_layers(store_file: &str, too_many_messages: Violation) -> Violation {
    let happened = format!("in the log ({LOG_FILE}) or in the store ({store_file}): {}", too_many_messages.happened);
    let actual = format!(
        "{} from both layers; either may be at fault, because the store's proposals make the log send messages",
        too_many_messages.actual
    );
    let promise = Some("The layers stay within the message limit");
    Violation { happened, actual, promise, names_a_layer: true, ..too_many_messages }
}

/// The members of each group, and the views of their log.
fn groups<W: LayeredWorkload>(history: &History<W>) -> Vec<(Vec<NodeId>, Vec<ObservedView<'_, W>>)> {
    let nodes: Vec<NodeId> = history.nodes().collect();
    let size = W::group_size(&history.run);
    let mut groups: Vec<_> = nodes.chunks(size).map(|members| (members.to_vec(), Vec::new())).collect();
    for observed in &history.facts {
        if let Fact::Shows(view) = &observed.fact {
            groups[observed.node.index() / size].1.extend(W::log(view).map(|log| (observed, log)));
        }
    }
    groups
}

fn count_evidence<W: Workload>(views: &[ObservedView<'_, W>], evidence: &mut Evidence) {
    let leaders: BTreeSet<Index> = views.iter().filter_map(|(_, view)| view.leads_since).collect();
    evidence.count_many(NEW_LEADER, leaders.len().saturating_sub(1) as u64);
}

fn has_no_fault<W: Workload>(views: &[ObservedView<'_, W>]) -> Verdict {
    let Some((observed, view, fault)) = views.iter().find_map(|(observed, view)| Some((observed, view, view.fault?)))
    else {
        return Ok(());
    };
    let title = match fault {
        LogFault::OutOfOrder(_) => "The log delivers each entry once and in order",
        LogFault::ChangedCommand(_) => "The log delivers the bytes that were proposed",
        LogFault::OldSnapshot(_) => "A snapshot always moves a replica forward",
        LogFault::ChangedSnapshot(_) => "The log delivers only snapshots that a replica has handed over",
        LogFault::NotCommitted(_) | LogFault::NotBlank(_) => TRUE_STANDING,
    };
    let (what, expected, actual) = match fault {
        LogFault::OutOfOrder(index) => (
            format!("delivered entry {index} to its replica out of order"),
            format!("entry {} next", view.told + 1),
            format!("entry {index}"),
        ),
        LogFault::ChangedCommand(index) => (
            format!("delivered a command at index {index} that no replica had proposed"),
            "exactly the bytes that were proposed, whatever their content and length".to_owned(),
            "different bytes".to_owned(),
        ),
        LogFault::OldSnapshot(index) => (
            format!("delivered a snapshot at index {index}, but its replica had already got that far"),
            format!("a snapshot beyond index {}, the last index that the replica has received", view.told),
            format!("index {index}"),
        ),
        LogFault::ChangedSnapshot(index) => (
            format!("delivered a snapshot at index {index} that no replica had handed over"),
            "exactly the bytes and the index of an `Ask::Keep`, whatever their content and length".to_owned(),
            "different bytes, or a snapshot from another index".to_owned(),
        ),
        LogFault::NotCommitted(index) => (
            format!("delivered index {index} to its replica, but its standing says that this index is not committed"),
            format!("a standing whose `committed` is at least {index}, in the same handler"),
            "a smaller `committed`".to_owned(),
        ),
        LogFault::NotBlank(index) => (
            format!("told its replica that its term as leader begins at index {index}"),
            "`since` is the index of the leader's no-op entry".to_owned(),
            format!("entry {index} has a command"),
        ),
    };
    Err(Violation::of(title, format!("{} {what}", observed.node), expected, actual)
        .about([observed.node])
        .at(observed.event))
}

/// All replicas are told the same entry at each index.
fn agrees<W: Workload>(views: &[ObservedView<'_, W>]) -> Verdict {
    let mut known = BTreeMap::new();
    for (observed, view) in views {
        for (index, checksum) in &view.entries {
            let (first, its_checksum) = known.entry(index).or_insert((observed, checksum));
            if *its_checksum == checksum {
                continue;
            }
            let node = observed.node;
            let other = first.node;
            let first_ms = thousands(first.at_ms());
            let actual = match (checksum, its_checksum) {
                (Some(_), Some(_)) => "two different commands",
                _ => "a command and a no-op entry",
            };
            let violation = Violation::of(
                "The log delivers the same entries to all replicas",
                format!(
                    "entry {index} at {node} differs from the entry {index} that {other} delivered at {first_ms} ms"
                ),
                "the same entry at all replicas, before and after crashes: a committed entry never changes",
                actual,
            );
            return Err(violation.about([node, other]).at(observed.event).because(first.event));
        }
    }
    Ok(())
}

/// The index at which a node's term begins, if it leads and that entry is committed. These indices order the leaders.
fn established(view: &LogView) -> Option<Index> {
    view.leads_since.filter(|since| view.told >= *since)
}

/// No later leader commits anything during a lease.
fn keeps_leases<W: Workload>(views: &[ObservedView<'_, W>]) -> Verdict {
    // `began` and `leases` are keyed by the index at which a term begins. They hold the commit of that entry, and the
    // term's latest confirmation. `confirmed` has each node's last report, to tell a renewal from a repetition.
    let mut began = BTreeMap::new();
    let mut leases = BTreeMap::new();
    let mut confirmed = BTreeMap::new();
    for (observed, view) in views {
        let is_renewed = confirmed.insert(observed.node, view.confirmed) != Some(view.confirmed);
        let Some(since) = established(view) else { continue };
        began.entry(since).or_insert(observed);
        if is_renewed && let Some((_, age_ms)) = view.confirmed {
            leases.insert(since, (observed, observed.at_ms().saturating_add_signed(age_ms.saturating_neg())));
        }
    }
    for (since, (claim, at_ms)) in leases {
        let is_early =
            |next: &&TimedFact<W>| next.node != claim.node && next.at_ms() + LEASE_TOLERANCE_MS < at_ms + LEASE_MS;
        let Some(next) = began.range(since + 1..).map(|(_, next)| **next).find(is_early) else { continue };
        let violation = Violation::of(
            TRUE_STANDING,
            format!(
                "{} told its replica that it was confirmed as leader at {} ms, but its lease did not hold",
                claim.node,
                thousands(at_ms)
            ),
            format!("no newer leader for {LEASE_MS} ms after `confirmed_ms`, because a store may rely on this lease"),
            format!("{} committed an entry as a newer leader at {} ms", next.node, thousands(next.at_ms())),
        );
        let then = views.iter().find(|(it, _)| it.node == claim.node && it.at_ms() == at_ms && it.event < claim.event);
        let violation =
            then.map(|(it, _)| it.event).into_iter().fold(violation.about([claim.node]), Violation::because);
        return Err(violation.at(claim.event.max(next.event)).because(claim.event.min(next.event)));
    }
    Ok(())
}

/// If the run lasts long enough, it ends with a confirmed leader, whose entries have reached all replicas.
fn recovers<W: Workload>(history: &History<W>, members: &[NodeId], views: &[ObservedView<'_, W>]) -> Verdict {
    // What the leader has at `due_ms` must be everywhere at the end, `LAG_MS` later. That is promised only if the log
    // has had its time to recover by `due_ms`.
    let Some(due_ms) = history.run.end_ms.checked_sub(LAG_MS).filter(|ms| *ms >= history.run.heal_ms + RECOVERY_MS)
    else {
        return Ok(());
    };
    let last_at = |node: NodeId, at_ms: u64| {
        let last = views.iter().rfind(|(observed, _)| observed.node == node && observed.at_ms() <= at_ms)?;
        if history.up[node.index()] { Some(last) } else { None }
    };
    let leaders = members.iter().filter_map(|node| last_at(*node, due_ms));
    let leader = leaders.filter(|(_, view)| view.leads_since.is_some()).max_by_key(|(_, view)| view.leads_since);
    let Some((elected, leader)) = leader else {
        let names: Vec<String> = members.iter().map(ToString::to_string).collect();
        let violation = Violation::of(
            "The log has a leader while there are no faults",
            format!("there is no leader among {} at {} ms", list_in_words(&names), thousands(due_ms)),
            format!("a leader once there has been no fault for {} ms", thousands(RECOVERY_MS)),
            "no leader",
        );
        return Err(history.missing(violation.about(members.iter().copied()), members[0], "knows no leader"));
    };
    // The leader's last known entry: one that it has delivered, a proposal, or the blank entry of its term.
    let wanted = leader.told.max(leader.proposed).max(leader.leads_since.unwrap_or(0));
    // The leader comes first: if it commits nothing, no other node can.
    for node in [elected.node].iter().chain(members) {
        let Some((_, view)) = last_at(*node, u64::MAX).filter(|(_, view)| view.told < wanted) else { continue };
        let violation = Violation::of(
            "Each entry reaches every replica in time",
            format!("{node} never delivered entry {} to its replica", view.told + 1),
            format!(
                "all entries up to index {wanted} within {} ms, because the leader {} had them at {} ms",
                thousands(LAG_MS),
                elected.node,
                thousands(due_ms)
            ),
            format!("only up to index {} by the end of the run", view.told),
        )
        .about([*node]);
        return Err(history.missing(violation, *node, format!("has got no further than index {}", view.told)));
    }
    match last_at(elected.node, u64::MAX) {
        Some((_, view)) if view.leads_since == leader.leads_since && view.confirmed == leader.confirmed => {
            let violation = Violation::of(
                "A leader renews its lease",
                format!("{} is the leader, but does not renew its `confirmed_ms`", elected.node),
                "a recent `confirmed_ms` while there are no faults, as stage 5 of `raft_snapshot` requires",
                format!("it has not changed for {} ms", thousands(LAG_MS)),
            );
            Err(history.missing(violation.about([elected.node]), elected.node, "is not confirmed"))
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn too_many_messages_name_both_files_and_the_reason() {
        let violation = blame_both_layers("store.rs", Violation::of("A title of the store", "9 were sent", "8", "9"));
        assert_eq!(violation.happened, "in the log (raft_snapshot.rs) or in the store (store.rs): 9 were sent");
        let start = "9 from both layers; either may be at fault, because";
        assert!(violation.actual.starts_with(start), "{}", violation.actual);
        assert_eq!(violation.promise, Some("The layers stay within the message limit"));
    }
}
