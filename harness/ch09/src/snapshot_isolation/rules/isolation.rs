//! Checks a run from the clients' side: no isolation anomaly, no forbidden answer that a coordinator has noticed
//! (`Report::Odd`), and no transaction that waits forever.
//!
//! A transaction is named by its start time, and a write appends that time to the key's value. So each value is a list
//! of its writers, and the list-append checker in `check::transactions` can find anomalies in what was read.

use std::collections::BTreeMap;

use check::objects::quoted_key;
use check::transactions::{Because, Isolation, Kind, Step, Transactions, find};
use check::{Client, OperationId};
use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History, Monitor, Seen, TimedFact};

use super::causes::{with_changes, with_statuses};
use super::titles::{
    ENDED_NO_LOCK, FORGOTTEN_NO_LOCK, ISOLATED, NO_LOST_UPDATE, NO_NEEDLESS_WAIT, NO_PARTIAL_READS, OLD_ABORTED, READS,
    SHORT_WAITS, STATUS_STAYS, STAYS_ABORTED, YOUNG_SPARED,
};
use crate::snapshot_isolation::contract::{PATIENCE_MS, Time};
use crate::snapshot_isolation::world::clients::{ClientRequest, Fate, ForbiddenAnswer, Report};
use crate::snapshot_isolation::world::{Store, report_of};

/// The beginnings and ends of all transactions, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Log {
    entries: Vec<Entry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Entry {
    /// The transaction reads all `keys`, and appends to the last `written` of them.
    Began { start: Time, keys: Vec<String>, written: usize },
    /// The transaction is committed and has read these values, or is aborted if there are none.
    Ended { start: Time, values: Option<Vec<String>> },
}

impl Log {
    fn see(&mut self, fact: &Fact<Store>) {
        match report_of(fact) {
            Some(Report::Began(start, ClientRequest::Transaction { reads, writes, adds, .. })) => {
                let written = if *adds { writes.len() } else { 0 };
                self.entries.push(Entry::Began { start: *start, keys: [&reads[..], writes].concat(), written });
            }
            Some(Report::Committed(start, values)) => {
                self.entries.push(Entry::Ended { start: *start, values: Some(values.clone()) })
            }
            Some(Report::Aborted(start)) => self.entries.push(Entry::Ended { start: *start, values: None }),
            _ => {}
        }
    }

    /// The log as input for the checker, and the start of each of its operations. `None` if a transaction ends that
    /// never began.
    fn as_list_appends(&self) -> Option<(Transactions<String, String>, Vec<Time>)> {
        let mut lists = Transactions::<String, String>::new();
        let mut starts = Vec::new();
        for (at, entry) in (0..).zip(&self.entries) {
            match entry {
                Entry::Began { start, keys, written } => {
                    let appends = keys[keys.len() - written..].iter().cloned();
                    let appends = appends.map(|key| Step::Append(key, start.0.to_string()));
                    let steps = keys.iter().cloned().map(Step::Read).chain(appends).collect();
                    lists.invoke(at, Client(at), steps);
                    starts.push(*start);
                }
                Entry::Ended { start, values } => {
                    // To explain a failure, the rule is also tried on runs that lack their beginning.
                    let id = starts.iter().position(|other| other == start)?;
                    let list = |value: &String| value.split_whitespace().map(str::to_owned).collect();
                    match values {
                        Some(values) => lists.complete(at, OperationId(id), values.iter().map(list).collect()),
                        None => lists.fail(OperationId(id)),
                    }
                }
            }
        }
        Some((lists, starts))
    }

    /// The worst anomaly of these kinds, in words, and the starts of its transactions.
    fn worst_anomaly(&self, kinds: &[Kind]) -> Option<(Violation, Vec<Time>)> {
        let (lists, starts) = self.as_list_appends()?;
        let respects_real_time = true;
        let found = find(&lists, respects_real_time).expect("no two transactions have the same start");
        let anomaly = found.into_iter().find(|anomaly| kinds.contains(&anomaly.kind))?;
        let about = |(id, _): &(OperationId, Option<Because>)| {
            let operation = lists.operation(*id);
            let mut values = operation.output().into_iter().flatten().map(|value| value.join(" "));
            let step = |step: &Step<String, String>| match step {
                Step::Read(key) => values.next().map(|value| format!("read {}: \"{value}\"", quoted_key(key))),
                Step::Append(key, _) => Some(format!("wrote {}", quoted_key(key))),
            };
            let steps: Vec<String> = operation.input.iter().filter_map(step).collect();
            format!("{} {}", starts[id.0], steps.join(", "))
        };
        let steps: Vec<String> = anomaly.transactions.iter().map(about).collect();
        // A strict anomaly is one only because of the order in real time: the reader has missed a whole earlier commit.
        // Other read skew between two transactions means that one has seen a part of the other.
        let title = match (anomaly.kind, anomaly.transactions.len()) {
            (Kind::LostUpdate, _) => NO_LOST_UPDATE,
            (Kind::AbortedRead, _) => STAYS_ABORTED,
            (Kind::ReadSkew, 2) if !anomaly.is_strict => NO_PARTIAL_READS,
            (Kind::ReadSkew, 2) | (Kind::Garbage, _) => READS,
            _ => ISOLATED,
        };
        let violation = Violation::of(
            title,
            format!("{}: {}", anomaly.name(), anomaly.sentence(|id| starts[id.0].to_string())),
            "a transaction reads a snapshot as of its start, and commits only if nobody has since written a key that \
             it writes",
            steps.join("; "),
        );
        Some((violation, anomaly.transactions.iter().map(|(id, _)| starts[id.0]).collect()))
    }
}

/// The rule that these anomalies do not occur, and these forbidden answers are not given.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Isolated {
    kinds: &'static [Kind],
    forbidden: &'static [ForbiddenAnswer],
    log: Log,
}

/// The anomalies that snapshot isolation forbids.
pub const ALL_ANOMALIES: &[Kind] = &[
    Kind::Garbage,
    Kind::TwoOrders,
    Kind::Internal,
    Kind::DirtyWrite,
    Kind::AbortedRead,
    Kind::IntermediateRead,
    Kind::CircularInformation,
    Kind::LostUpdate,
    Kind::ReadSkew,
    Kind::LongFork,
];

impl Isolated {
    /// A rule that forbids these kinds of anomalies and answers.
    pub fn forbidding(kinds: &'static [Kind], forbidden: &'static [ForbiddenAnswer]) -> Self {
        assert!(kinds.iter().all(|kind| Isolation::Snapshot.forbids(*kind)));
        Isolated { kinds, forbidden, log: Log::default() }
    }
}

impl Monitor<Store> for Isolated {
    fn see(&mut self, _: NodeId, fact: &Fact<Store>) -> Verdict {
        self.log.see(fact);
        // An anomaly shows only in values that were read, and those are reported with a commit.
        match report_of(fact) {
            Some(Report::Committed(..)) if !self.kinds.is_empty() => {
                self.log.worst_anomaly(self.kinds).map_or(Ok(()), |(violation, _)| Err(violation))
            }
            Some(report @ Report::Odd(forbidden, ..)) if self.forbidden.contains(forbidden) => {
                let (expected, actual) = expected_and_actual(*forbidden);
                Err(Violation::of(title_of(*forbidden), report.to_string(), expected, actual))
            }
            _ => Ok(()),
        }
    }

    fn explain(violation: Violation, history: &[Seen<'_, Store>]) -> Violation {
        match history.last().and_then(|observed| report_of(observed.fact)) {
            Some(Report::Odd(ForbiddenAnswer::Revived, start, ..)) => with_statuses(violation, *start, history),
            Some(Report::Odd(_, start, _, key)) => with_changes(violation, (key, *start), history),
            Some(Report::Committed(..)) => with_transactions(violation, history),
            _ => violation,
        }
    }
}

/// Describes the right answer, and the forbidden one.
fn expected_and_actual(forbidden: ForbiddenAnswer) -> (&'static str, &'static str) {
    match forbidden {
        ForbiddenAnswer::Later => {
            ("a value, because a transaction that began later can't commit before the time of the read", "a lock")
        }
        ForbiddenAnswer::Forgotten => ("a forgotten transaction gets no lock", "it got the lock"),
        ForbiddenAnswer::Revived => {
            ("a decision is final: aborted, or committed at one fixed time", "two different statuses")
        }
        ForbiddenAnswer::Back => {
            ("no lock, because it was already committed or aborted at this key", "it holds the lock")
        }
        ForbiddenAnswer::Granted => ("`false`, because it was already committed or aborted at this key", "`true`"),
        ForbiddenAnswer::Spared => ("`Aborted`, because it is undecided and at least 500 ms old", "`Alive`"),
        ForbiddenAnswer::Young => {
            ("`Alive`, because only its own coordinator may abort a transaction this young", "`Aborted`")
        }
    }
}

/// The sentence of the contract that a forbidden answer breaks.
fn title_of(forbidden: ForbiddenAnswer) -> &'static str {
    match forbidden {
        ForbiddenAnswer::Later => NO_NEEDLESS_WAIT,
        ForbiddenAnswer::Forgotten => FORGOTTEN_NO_LOCK,
        ForbiddenAnswer::Revived => STATUS_STAYS,
        ForbiddenAnswer::Back | ForbiddenAnswer::Granted => ENDED_NO_LOCK,
        ForbiddenAnswer::Spared => OLD_ABORTED,
        ForbiddenAnswer::Young => YOUNG_SPARED,
    }
}

/// Adds the last report about each transaction of an anomaly. A violation has no room for its
/// transactions, so the anomaly is found again.
fn with_transactions(violation: Violation, history: &[Seen<'_, Store>]) -> Violation {
    let mut log = Log::default();
    history.iter().for_each(|observed| log.see(observed.fact));
    let mut anomalies = ALL_ANOMALIES.iter().filter_map(|kind| log.worst_anomaly(&[*kind]));
    let Some((_, starts)) = anomalies.find(|(other, _)| other.happened == violation.happened) else { return violation };
    let last_of = |start: &Time| {
        history.iter().rfind(|observed| match report_of(observed.fact) {
            Some(Report::Began(other, _) | Report::Committed(other, _) | Report::Aborted(other)) => other == start,
            _ => false,
        })
    };
    starts.iter().filter_map(last_of).map(|observed| observed.event).fold(violation, Violation::because)
}

/// Judges a whole run at once. A long run is checked step by step only if something is wrong.
pub fn isolated(history: &History<Store>, kinds: &'static [Kind], forbidden: &'static [ForbiddenAnswer]) -> Verdict {
    let mut log = Log::default();
    history.facts.iter().for_each(|observed| log.see(&observed.fact));
    history.keeps(Isolated::forbidding(if log.worst_anomaly(kinds).is_some() { kinds } else { &[] }, forbidden))
}

/// Every transaction whose coordinator lives is reported as committed or aborted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Answered {
    open: Vec<Time>,
}

impl Monitor<Store> for Answered {
    fn see(&mut self, _: NodeId, fact: &Fact<Store>) -> Verdict {
        match report_of(fact) {
            Some(Report::Began(_, ClientRequest::Transaction { fate: Fate::Dies(_), .. })) => {}
            Some(Report::Began(start, _)) => self.open.push(*start),
            Some(Report::Committed(start, _) | Report::Aborted(start)) => self.open.retain(|open| open != start),
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        let Some(start) = self.open.first() else { return Ok(()) };
        Err(Violation::of(
            SHORT_WAITS,
            format!(
                "transaction {start} is still neither committed nor aborted, although its coordinator keeps trying"
            ),
            format!("no transaction waits longer than {PATIENCE_MS} ms"),
            "no decision",
        ))
    }
}

/// The beginning of each transaction of a run.
pub fn beginnings(history: &History<Store>) -> BTreeMap<Time, &TimedFact<Store>> {
    let began = history.facts.iter().filter_map(|observed| match report_of(&observed.fact) {
        Some(Report::Began(start, _)) => Some((*start, observed)),
        _ => None,
    });
    began.collect()
}
