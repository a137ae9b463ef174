//! The safety rules for replicas of a key-value table: which answers they may give, and which entries a read may show.
//!
//! Each rule is a [`Monitor`], a state machine that is fed the requests (`Fact::Request`), answers (`Fact::Output`) and
//! crashes of a run. It uses no times, so it also works in an exhaustive search.
//!
//! The term *backup* is defined in `merkle_sync/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::{ALONE, CONVERGE, NEVER_BACK, SHOWS};
use crate::merkle_sync::contract::{AGREED_MS, Answer, Entry, Request, Table};
use crate::merkle_sync::world::Syncing;
use crate::replicas::promises::{ANSWERS_FIT, ONE_RESPONSE};

/// An entry, or the lack of one, as text for a message.
pub fn describe_entry(entry: Option<&Entry>) -> String {
    entry.map_or_else(|| "no entry".to_owned(), Entry::to_string)
}

/// The first of the `wanted` entries for which `table` has an older entry or none.
pub fn first_lacking(table: &Table, wanted: &Table) -> Option<(u64, Entry)> {
    // Most tables are equal, and comparing them is faster than looking up each key.
    if table == wanted {
        return None;
    }
    wanted.iter().find(|(key, entry)| table.get(key) < Some(entry)).map(|(key, entry)| (*key, *entry))
}

/// Checks that a replica's table has the `wanted` entries or newer ones. `source` says where those come from.
pub fn has_all(
    title: &'static str,
    node: NodeId,
    table: &Table,
    wanted: &Table,
    source: impl FnOnce() -> String,
) -> Verdict {
    let Some((key, entry)) = first_lacking(table, wanted) else { return Ok(()) };
    let shown = describe_entry(table.get(&key));
    let found = if table.contains_key(&key) { "an outdated entry" } else { "no entry" };
    let happened = format!("{node} returned {found} for key {key}, although {entry} {}", source());
    Err(Violation::of(title, happened, format!("{entry}, or a newer entry"), shown).about([node]))
}

/// The end of a sentence about something that a replica had time to learn.
pub fn deadline_clause() -> String {
    format!("and there had been {} s without faults", AGREED_MS / 1_000)
}

/// A replica shows nothing that is invented, and nothing that is older than what it must know. In the end, every
/// replica knows everything.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Tables {
    backups: Arc<Vec<Table>>,
    /// The writes that were asked for and not answered, by their numbers.
    unanswered: BTreeMap<u32, (u64, Entry)>,
    /// All writes that were asked for.
    requested: BTreeSet<(u64, Entry)>,
    /// For each replica, the newest writes that it has answered.
    done: Vec<Table>,
    /// For each replica, the table that it has shown last since its boot.
    shown: Vec<Option<Table>>,
}

impl Tables {
    /// The rule for replicas that begin with these backups.
    pub fn of(backups: Arc<Vec<Table>>) -> Self {
        let done = vec![Table::new(); backups.len()];
        let shown = vec![None; backups.len()];
        Tables { backups, unanswered: BTreeMap::new(), requested: BTreeSet::new(), done, shown }
    }

    /// Checks the table that a read has returned.
    fn may_show(&self, node: NodeId, table: &Table) -> Verdict {
        let backup = &self.backups[node.index()];
        has_all(SHOWS, node, table, &self.done[node.index()], || "had been written there and acknowledged".to_owned())?;
        if let Some(before) = &self.shown[node.index()] {
            has_all(NEVER_BACK, node, table, before, || "was in a table that it had returned earlier".to_owned())?;
        }
        // A shortcut for large tables: the backup itself passes both checks below.
        if table == backup {
            return Ok(());
        }
        has_all(NEVER_BACK, node, table, backup, || "is in its backup".to_owned())?;
        let is_real = |key: u64, entry: Entry| {
            self.backups.iter().any(|backup| backup.get(&key) == Some(&entry)) || self.requested.contains(&(key, entry))
        };
        let Some((key, entry)) = table.iter().find(|(key, entry)| !is_real(**key, **entry)) else { return Ok(()) };
        let happened = format!("{node} returned an entry for key {key} that is in no backup and was never written");
        Err(Violation::of(SHOWS, happened, "only entries from backups and writes", entry.to_string()).about([node]))
    }
}

impl Monitor<Syncing> for Tables {
    fn see(&mut self, node: NodeId, fact: &Fact<Syncing>) -> Verdict {
        match fact {
            Fact::Request(Request::Write { number, key, entry }) => {
                self.unanswered.insert(*number, (*key, *entry));
                self.requested.insert((*key, *entry));
            }
            Fact::Output(Answer::Done { number }) => {
                if let Some((key, entry)) = self.unanswered.remove(number) {
                    let newest = self.done[node.index()].entry(key).or_insert(entry);
                    *newest = entry.max(*newest);
                }
            }
            Fact::Output(Answer::Table { table, .. }) => {
                self.may_show(node, table)?;
                self.shown[node.index()] = Some(table.clone());
            }
            // A replica may forget in a crash what it has only learned from others.
            Fact::Crashed => self.shown[node.index()] = None,
            _ => {}
        }
        Ok(())
    }

    /// Each table has its own replica's backup and writes. So if all tables are equal, each has everything.
    fn settled(&self) -> Verdict {
        if self.shown.contains(&None) {
            return Err(Violation::of(
                ALONE,
                "a replica did not respond to the last read",
                "a table from each replica",
                "none",
            ));
        }
        self.overdue()
    }

    /// Checks, at the deadline for convergence, that each table has all entries of the others.
    fn overdue(&self) -> Verdict {
        let Some([(node, table), (other, theirs)]) = self.lagging() else { return Ok(()) };
        has_all(CONVERGE, node, table, theirs, || format!("was in {other}'s table, {}", deadline_clause()))
            .map_err(|violation| violation.about([other]))
    }

    fn blamed(&self) -> Option<NodeId> {
        self.lagging().map(|[(node, _), _]| node)
    }

    /// Adds the last reads of two replicas that have not converged.
    fn explained(&self, violation: Violation, history: &[Seen<'_, Syncing>]) -> Violation {
        if violation.promise != Some(CONVERGE) {
            return violation;
        }
        let mut tables = self.clone();
        history.iter().for_each(|observed| drop(tables.see(observed.node, observed.fact)));
        let last_read = |(node, _): (NodeId, &Table)| {
            history.iter().rfind(|it| it.node == node && matches!(it.fact, Fact::Output(Answer::Table { .. })))
        };
        let reads = tables.lagging().into_iter().flatten().filter_map(last_read);
        reads.map(|read| read.event).fold(violation, Violation::because)
    }
}

impl Tables {
    /// The first replica whose last table lacks an entry of another's, and that other one, each with its table.
    fn lagging(&self) -> Option<[(NodeId, &Table); 2]> {
        let tables = self.shown.iter().enumerate();
        let tables: Vec<_> = tables.filter_map(|(node, table)| Some((NodeId::new(node), table.as_ref()?))).collect();
        let mut pairs = tables.iter().flat_map(|one| tables.iter().map(move |other| [*one, *other]));
        pairs.find(|[(_, table), (_, theirs)]| first_lacking(table, theirs).is_some())
    }
}

/// Every request gets one answer of the right kind.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Answers {
    /// The requests without an answer: the replica, the number, and whether it is a read.
    unanswered: BTreeSet<(NodeId, u32, bool)>,
}

impl Monitor<Syncing> for Answers {
    fn see(&mut self, node: NodeId, fact: &Fact<Syncing>) -> Verdict {
        match fact {
            Fact::Request(request) => {
                self.unanswered.insert((node, request.number(), matches!(request, Request::Read { .. })));
            }
            Fact::Output(answer) => {
                let was_open = self.unanswered.remove(&(node, answer.number(), matches!(answer, Answer::Table { .. })));
                if !was_open {
                    let happened = format!("{node}'s response matches no request that it had open");
                    return Err(Violation::of(ANSWERS_FIT, happened, ONE_RESPONSE, format!("`{answer}`")).about([node]));
                }
            }
            Fact::Crashed => self.unanswered.retain(|(replica, ..)| *replica != node),
            _ => {}
        }
        Ok(())
    }
}
