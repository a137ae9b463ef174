//! The rules of `snapshot_isolation`: functions that read the history of a run and return a violation if it breaks the
//! contract. Each selects what it forbids from two checkers: `isolation` reads the results of transactions, and `model`
//! compares each answer of a shard with a reference model.
//!
//! The term *sweep* is defined in `snapshot_isolation/mod.rs`.

mod causes;
mod isolation;
mod model;
pub mod titles;

use std::collections::BTreeSet;

use check::transactions::Kind as Anomaly;
use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact};
use render::explain::thousands;

use super::contract::{BYTES_EACH, PATIENCE_MS};
use super::world::clients::{ClientRequest, ForbiddenAnswer, KEYS, Report, key_index};
use super::world::messages::{Answer, Call};
use super::world::{Store, report_of};
use isolation::{Answered, beginnings, isolated};
use model::{ALL_WRONG_ANSWERS, ModelMonitor, WrongAnswer};
use titles::{SHORT_WAITS, SMALL_DISK};

pub use isolation::{ALL_ANOMALIES, Isolated};

// The evidence: events that must occur in some run of a check for it to pass.
pub const READ: &str = "a transaction reads what another one has written";
pub const LOCK_MET: &str = "a reader meets a lock";
pub const ABORTED: &str = "a transaction is aborted";
pub const SWEPT: &str = "data that nobody needs is forgotten";

type History = processes::History<Store>;

fn count_evidence(history: &History, evidence: &mut Evidence) {
    for observed in &history.facts {
        evidence.count_many(
            LOCK_MET,
            matches!(observed.fact, Fact::Shows(Some(Call { answer: Answer::Locked(_), .. }))).into(),
        );
    }
    for report in history.facts.iter().filter_map(|observed| report_of(&observed.fact)) {
        match report {
            Report::Committed(_, values) => {
                evidence.count_many(READ, values.iter().any(|value| !value.is_empty()).into())
            }
            Report::Aborted(_) => evidence.count(ABORTED),
            Report::Swept(_) => evidence.count(SWEPT),
            Report::Began(..) | Report::Odd(..) => {}
        }
    }
}

/// The findings that a rule reports as violations.
#[derive(Default)]
struct Forbidden {
    /// Isolation anomalies in what the transactions have read.
    anomalies: &'static [Anomaly],
    /// Answers of a shard that the coordinators have reported, because they contradict what was known by then. For
    /// example, `Back` is a lock of a transaction that has ended, and `Revived` a decision that has changed.
    reported: &'static [ForbiddenAnswer],
    /// Answers of a shard that differ from the model's.
    wrong: &'static [WrongAnswer],
}

impl Forbidden {
    /// The clients' view is checked first, because it shows the effect of a wrong answer.
    fn check(self, history: &History, evidence: &mut Evidence) -> Verdict {
        count_evidence(history, evidence);
        isolated(history, self.anomalies, self.reported)?;
        history.keeps(ModelMonitor::forbidding(self.wrong))
    }
}

/// No anomaly that snapshot isolation forbids, and no wrong answer of a shard.
pub fn safety(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden =
        Forbidden { anomalies: ALL_ANOMALIES, reported: &[ForbiddenAnswer::Back], wrong: ALL_WRONG_ANSWERS };
    forbidden.check(history, evidence)
}

/// No lock and no commit is refused without a reason.
pub fn not_refused(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden = Forbidden { wrong: &[WrongAnswer::Refused], ..Forbidden::default() };
    forbidden.check(history, evidence)
}

/// Of two transactions that overlap and write the same key, at most one is committed.
pub fn no_lost_update(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden = Forbidden {
        anomalies: &[Anomaly::LostUpdate, Anomaly::DirtyWrite, Anomaly::TwoOrders],
        wrong: &[WrongAnswer::Granted],
        ..Forbidden::default()
    };
    forbidden.check(history, evidence)
}

/// All reads of a transaction show one moment.
pub fn consistent_snapshots(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden = Forbidden {
        anomalies: &[Anomaly::ReadSkew, Anomaly::LongFork, Anomaly::Internal],
        wrong: &[WrongAnswer::Read],
        ..Forbidden::default()
    };
    forbidden.check(history, evidence)
}

/// An aborted transaction gets no lock and no other status, and nobody reads what it wrote.
pub fn stays_aborted(history: &History, evidence: &mut Evidence) -> Verdict {
    let reported = &[ForbiddenAnswer::Revived, ForbiddenAnswer::Back, ForbiddenAnswer::Granted];
    let forbidden = Forbidden {
        anomalies: &[Anomaly::AbortedRead, Anomaly::Garbage],
        reported,
        wrong: &[WrongAnswer::Status, WrongAnswer::Granted],
    };
    forbidden.check(history, evidence)
}

/// No reader waits without a reason.
pub fn no_needless_wait(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden =
        Forbidden { reported: &[ForbiddenAnswer::Later], wrong: &[WrongAnswer::Waits], ..Forbidden::default() };
    forbidden.check(history, evidence)
}

/// A young transaction is aborted only by its coordinator.
pub fn young_are_spared(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden =
        Forbidden { reported: &[ForbiddenAnswer::Young], wrong: &[WrongAnswer::Refused], ..Forbidden::default() };
    forbidden.check(history, evidence)
}

/// An old transaction is not reported as alive.
pub fn old_are_aborted(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden = Forbidden { reported: &[ForbiddenAnswer::Spared], ..Forbidden::default() };
    forbidden.check(history, evidence)
}

/// No anomaly and no wrong answer, and a transaction that has ended never comes back.
pub fn nothing_comes_back(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden = Forbidden {
        anomalies: ALL_ANOMALIES,
        reported: &[
            ForbiddenAnswer::Forgotten,
            ForbiddenAnswer::Revived,
            ForbiddenAnswer::Back,
            ForbiddenAnswer::Granted,
        ],
        wrong: ALL_WRONG_ANSWERS,
    };
    forbidden.check(history, evidence)
}

/// No anomaly and no wrong answer, and every live transaction ends.
pub fn isolated_and_answered(history: &History, evidence: &mut Evidence) -> Verdict {
    safety(history, evidence)?;
    history.settles(Answered::default())
}

/// Every live transaction gets its answer in time, although some coordinators have died.
pub fn nobody_waits_long(history: &History, evidence: &mut Evidence) -> Verdict {
    let forbidden =
        Forbidden { reported: &[ForbiddenAnswer::Spared], wrong: &[WrongAnswer::Status], ..Forbidden::default() };
    forbidden.check(history, evidence)?;
    history.settles(Answered::default())?;
    let began = beginnings(history);
    for observed in &history.facts {
        let Some(Report::Committed(start, _) | Report::Aborted(start)) = report_of(&observed.fact) else { continue };
        let took_ms = observed.at_ms() - began[start].at_ms();
        if took_ms > PATIENCE_MS {
            return Err(Violation::of(
                SHORT_WAITS,
                format!("transaction {start} took {} ms to finish", thousands(took_ms)),
                format!("no transaction waits longer than {} ms", thousands(PATIENCE_MS)),
                format!("it began at {} ms, and ended at {} ms", began[start].at_ms(), observed.at_ms()),
            )
            .because(began[start].event)
            .at(observed.event));
        }
    }
    Ok(())
}

/// After the final sweep, a disk holds little more than one version of each key.
pub fn disks_are_small(history: &History, evidence: &mut Evidence) -> Verdict {
    safety(history, evidence)?;
    // The size can be judged only if the run ends with a transaction that has read every value, and then a sweep.
    let mut last = history.facts.iter().rev().filter_map(|observed| report_of(&observed.fact));
    let (Some(Report::Swept(before)), Some(Report::Committed(start, values))) = (last.next(), last.next()) else {
        return Ok(());
    };
    if values.len() < KEYS.len() || before < start {
        return Ok(());
    }
    let mut final_reads = &Vec::new();
    let mut written = BTreeSet::new();
    for observed in &history.facts {
        if let Some(Report::Began(other, ClientRequest::Transaction { reads, writes, .. })) = report_of(&observed.fact)
        {
            written.extend(writes);
            final_reads = if other == start { reads } else { final_reads };
        }
    }
    let shards = history.run.nodes - 1;
    for (index, shard) in history.nodes().take(shards).enumerate() {
        // The names of the values and logs on a disk have a limit of their own.
        let name_bytes = history.names[index];
        let bytes = history.written[index] - history.names[index];
        // A shard has never heard of a key that no transaction wanted to write.
        let stored =
            final_reads.iter().zip(values).filter(|(key, _)| written.contains(key) && key_index(key) % shards == index);
        let payload_bytes: usize = stored.clone().map(|(key, value)| key.len() + value.len()).sum();
        let key_bytes: usize = stored.clone().map(|(key, _)| key.len()).sum();
        // The contract allows `BYTES_EACH` for each key, and once more for the shard.
        let spare = (stored.count() + 1) * BYTES_EACH;
        let names_are_within = || {
            is_within(shard, name_bytes, " of names", (key_bytes, "keys"), spare)
                .map_err(|violation| violation.by_fine_print("The disk"))
        };
        is_within(shard, bytes, "", (payload_bytes, "keys and values"), spare)
            .and_then(|()| names_are_within())
            .map_err(|violation| history.missing(violation, shard, "its disk holds too much"))?;
    }
    Ok(())
}

/// Checks that `bytes` is at most `needed + spare`. For the report, `kind` says which bytes were counted, and `what`
/// says what is needed.
fn is_within(shard: NodeId, bytes: usize, kind: &str, (needed, what): (usize, &str), spare: usize) -> Verdict {
    if bytes <= needed + spare {
        return Ok(());
    }
    let [bytes, needed, max] = [bytes, needed, needed + spare].map(|bytes| thousands(bytes as u64));
    Err(Violation::of(
        SMALL_DISK,
        format!("{shard} has {bytes} bytes{kind} on its disk, for only {needed} bytes of {what}"),
        format!("at most {max} bytes once everything old is forgotten ({needed} + {spare} to spare)"),
        format!("{bytes} bytes"),
    ))
}
