//! The checker's copy of a Raft node's log, and the ways in which a failure prints it.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::voters::Voters;
use crate::raft::contract::{Command, Entry, Index, Term};

/// A node's log. Its beginning may have been replaced by a snapshot.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Log {
    /// The index and the term of the last compacted entry; zeros if there is none.
    pub cut: (Index, Term),
    /// The entries after the snapshot.
    pub entries: Vec<Entry>,
    /// The blank entries that stand for configurations, with the voters that they name.
    pub voters: Vec<(Index, Voters)>,
}

impl Log {
    /// The configurations that the entries after `index` have replaced, each with the last entry that was appended under
    /// it. `first` is the configuration at `index`.
    pub fn replaced_voters(&self, index: Index, first: Voters) -> impl Iterator<Item = (Voters, Index)> {
        let later = self.voters.iter().filter(move |(at, _)| *at > index);
        later.scan(first, |current, (at, next)| Some((std::mem::replace(current, *next), at - 1)))
    }

    /// The index of the last compacted entry, or 0.
    pub(crate) fn snapshot_index(&self) -> Index {
        let (index, _) = self.cut;
        index
    }

    /// The term of the last compacted entry, or 0.
    pub(crate) fn snapshot_term(&self) -> Term {
        let (_, term) = self.cut;
        term
    }

    /// The index of the last entry, compacted or not.
    pub fn last(&self) -> Index {
        self.snapshot_index() + self.entries.len() as Index
    }

    /// The entry at an index, if the log still has it.
    pub fn entry(&self, index: Index) -> Option<Entry> {
        self.entries.get(usize::try_from(index.checked_sub(self.snapshot_index() + 1)?).ok()?).copied()
    }

    /// The index of the first entry with this command that the log still has.
    pub fn index_of(&self, command: Command) -> Option<Index> {
        let index = self.entries.iter().position(|entry| entry.command == Some(command))?;
        Some(self.snapshot_index() + index as Index + 1)
    }

    /// The term of an entry that the log still has, or of the last compacted entry.
    pub fn term(&self, index: Index) -> Option<Term> {
        if index == self.snapshot_index() {
            Some(self.snapshot_term())
        } else {
            self.entry(index).map(|entry| entry.term)
        }
    }

    /// The entries after `index`, which must not be before the end of the snapshot.
    pub fn behind(&self, index: Index) -> &[Entry] {
        self.entries.get((index - self.snapshot_index()) as usize..).unwrap_or_default()
    }

    /// The entries that were appended since the log was `earlier`; all entries if that log's last one is gone.
    pub fn since(&self, earlier: Option<&Log>) -> &[Entry] {
        let held = earlier.map_or(&[][..], |log| &log.entries);
        match self.entries.split_at_checked(held.len()) {
            Some((old, new)) if old.last() == held.last() => new,
            _ => &self.entries,
        }
    }

    /// Whether the log has this entry at `index`, as far as can be known: compacted entries are assumed to be right.
    pub fn holds(&self, index: Index, entry: Entry) -> bool {
        index <= self.snapshot_index() || self.entry(index) == Some(entry)
    }

    /// The log in brief: all of a short one, or else its length and its end.
    pub fn summary(&self) -> LogSummary {
        let last = self.last();
        match (self.cut, self.entries.last()) {
            ((0, _), Some(entry)) if last > 2 => LogSummary::Long { last, entry: self.shown(last, *entry) },
            ((0, _), _) => LogSummary::Short(self.shown_entries().collect()),
            ((cut, _), Some(entry)) => LogSummary::AfterSnapshot { cut, last, term: entry.term },
            ((cut, term), None) => LogSummary::OnlySnapshot { cut, term },
        }
    }

    /// The entries after the snapshot, as they are shown.
    fn shown_entries(&self) -> impl Iterator<Item = ShownEntry> {
        self.entries.iter().zip(self.snapshot_index() + 1..).map(|(entry, index)| self.shown(index, *entry))
    }

    fn shown(&self, index: Index, entry: Entry) -> ShownEntry {
        match self.voters.iter().find(|(at, _)| *at == index) {
            Some((_, voters)) => ShownEntry::Configuration(*voters, entry.term),
            None => ShownEntry::Plain(entry),
        }
    }
}

/// Shows the end of the log.
impl fmt::Display for Log {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        const MAX_SHOWN: usize = 8;
        if let (index @ 1.., term) = self.cut {
            write!(out, "(snapshot up to {index}/{term}) ")?;
        }
        let skipped = self.entries.len().saturating_sub(MAX_SHOWN);
        if skipped > 0 {
            write!(out, "({skipped} more) ")?;
        }
        write_entries(out, self.shown_entries().skip(skipped))
    }
}

/// An entry of a log, or the configuration that it stands for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ShownEntry {
    /// A command, or a blank entry.
    Plain(Entry),
    /// A configuration, and the term of its entry.
    Configuration(Voters, Term),
}

fn write_entries(out: &mut fmt::Formatter<'_>, entries: impl Iterator<Item = ShownEntry>) -> fmt::Result {
    let entries: Vec<String> = entries.map(|entry| entry.to_string()).collect();
    write!(out, "[{}]", entries.join(" "))
}

impl fmt::Display for ShownEntry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ShownEntry::Plain(entry) => write!(out, "{entry}"),
            ShownEntry::Configuration(voters, term) => write!(out, "{voters}/{term}"),
        }
    }
}

/// As much of a log as a line about several nodes has room for.
#[derive(PartialEq, Eq)]
pub enum LogSummary {
    /// All entries of a log that has at most two.
    Short(Vec<ShownEntry>),
    /// The last entry of a longer log, and its index.
    Long { last: Index, entry: ShownEntry },
    /// The index of the snapshot, and the index and the term of the last entry after it.
    AfterSnapshot { cut: Index, last: Index, term: Term },
    /// The index and the term of a snapshot that no entry follows.
    OnlySnapshot { cut: Index, term: Term },
}

impl fmt::Display for LogSummary {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LogSummary::Short(entries) => {
                out.write_str("log ")?;
                write_entries(out, entries.iter().copied())
            }
            LogSummary::Long { last, entry } => write!(out, "{last} entries up to {entry}"),
            LogSummary::AfterSnapshot { cut, last, term } => {
                write!(out, "snapshot up to {cut}, log up to {last}/{term}")
            }
            LogSummary::OnlySnapshot { cut, term } => write!(out, "snapshot up to {cut}/{term}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log(cut: (Index, Term), commands: &[u32]) -> Log {
        let entries = commands.iter().map(|number| Entry { term: 2, command: Some(Command(*number)) }).collect();
        Log { cut, entries, voters: Vec::new() }
    }

    #[test]
    fn a_summary_has_all_of_a_short_log_and_the_end_of_any_other() {
        let changed = Log { voters: vec![(2, Voters::everybody(2))], ..log((0, 0), &[7, 8]) };
        let cases = [
            (log((0, 0), &[]), "log []"),
            (changed, "log [c7/2 {n1 n2}/2]"),
            (log((0, 0), &[7, 8, 9]), "3 entries up to c9/2"),
            (log((4, 1), &[7]), "snapshot up to 4, log up to 5/2"),
            (log((4, 1), &[]), "snapshot up to 4/1"),
        ];
        for (log, words) in cases {
            assert_eq!(log.summary().to_string(), words);
        }
    }

    #[test]
    fn logs_that_differ_only_in_what_is_left_out_have_the_same_summary() {
        assert!(log((0, 0), &[7, 8, 9]).summary() == log((0, 0), &[5, 6, 9]).summary());
        assert!(log((0, 0), &[8, 9]).summary() != log((0, 0), &[6, 9]).summary());
    }

    #[test]
    fn a_configuration_counts_for_the_entries_before_the_next_one() {
        let [one, two, three] = [1, 2, 3].map(Voters::everybody);
        let log = Log { voters: vec![(2, three), (5, one), (8, two)], ..Log::default() };
        assert_eq!(Vec::from_iter(log.replaced_voters(3, three)), [(three, 4), (one, 7)]);
        assert_eq!(log.replaced_voters(8, two).count(), 0);
    }
}
