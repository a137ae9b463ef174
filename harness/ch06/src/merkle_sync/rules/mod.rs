//! The rules that check the history of a run of replicas that synchronize a key-value table: immediate answers, safety
//! (in `tables`), convergence within the deadline, and the limits on traffic.
//!
//! The term *backup* is defined in `merkle_sync/mod.rs`.

pub mod tables;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::play::Deadline;
use harness::processes::{self, Fact, Sends, TimedFact};
use render::explain::plural;
use sim::Lane;

use super::contract::{AGREED_MS, Answer, DIFFERENCE_BYTES, HEADER_BYTES, IDLE_BYTES, REPAIR_BYTES, Request, Table};
use super::contract::{MAX_RUN_MS, MAX_WRITES};
use super::world::{READ, Syncing};
use crate::luck;
use crate::replicas::promises::ONE_RESPONSE;
use tables::{Answers, Tables, deadline_clause, first_lacking, has_all};

type History = processes::History<Syncing>;

// The promises that a violation names, whichever check has found it.
pub const ALONE: &str = "a_replica_answers_alone";
pub const NEVER_BACK: &str = "a_replica_never_goes_back";
pub const AGREE: &str = "all_agree_in_the_end";
pub const SAY_LITTLE: &str = "equal_replicas_say_little";
pub const CHEAP_REPAIR: &str = "a_repair_costs_what_differs";
pub const SHOWS: &str = "a_read_shows_what_was_written";

/// The title in place of [`AGREE`] for a run that may have no fault, because the title of that promise mentions "the
/// last fault".
const CONVERGE: &str = "All replicas converge";

// The evidence that the rules count.
pub const ANSWERED: &str = "a write is answered";
pub const LEARNT: &str = "a replica shows an entry that it has learned from another";
pub const REMOVED: &str = "a replica shows a removal that it has learned from another";
pub const REPAIRED: &str = "replicas that differed show the same table in the end";

/// The tables that replicas have shown.
fn tables(history: &History) -> impl Iterator<Item = (&TimedFact<Syncing>, &Table)> {
    history.answers().filter_map(|(observed, answer)| match answer {
        Answer::Table { table, .. } => Some((observed, table)),
        Answer::Done { .. } => None,
    })
}

/// The requests to write, each with its index among the facts.
fn writes(history: &History) -> impl Iterator<Item = (usize, &TimedFact<Syncing>, &Request)> {
    history.requests().filter(|(.., request)| matches!(request, Request::Write { .. }))
}

/// When the last write and the last fault were over, in milliseconds.
fn quiet_ms(history: &History) -> u64 {
    history.due_ms(writes(history).last().map_or(0, |(_, requested, _)| requested.at_ms()), 0)
}

/// The backup of each replica.
fn backups(history: &History) -> Arc<Vec<Table>> {
    Arc::new(history.run.extra.tables(history.run.nodes))
}

/// Every request is answered once, at the instant at which it is made, unless a crash comes first.
pub fn answers_alone(history: &History, evidence: &mut Evidence) -> Verdict {
    history.keeps(Answers::default())?;
    for (index, requested, request) in history.requests() {
        let end = history.end_of(index, |answer| answer.number() == request.number());
        if end.is_none_or(|end| end.at_us > requested.at_us) {
            let happened = format!("{} did not respond to request `{request}` at once", requested.node);
            let violation = Violation::of(ALONE, happened, ONE_RESPONSE, "no response");
            return Err(violation.about([requested.node]).at(requested.event));
        }
    }
    evidence.count_many(ANSWERED, history.answers().any(|(_, answer)| matches!(answer, Answer::Done { .. })).into());
    Ok(())
}

/// Counts what the last table shows that its replica can have only from other replicas.
fn count_learnt(history: &History, backups: &[Table], evidence: &mut Evidence) {
    let Some((observed, table)) = tables(history).last() else { return };
    let mut own = backups[observed.node.index()].clone();
    for (_, requested, request) in history.requests() {
        match request {
            Request::Write { key, entry, .. } if requested.node == observed.node && table.get(key) == Some(entry) => {
                own.insert(*key, *entry);
            }
            _ => {}
        }
    }
    for (_, entry) in table.iter().filter(|(key, entry)| own.get(key) != Some(entry)) {
        evidence.count(LEARNT);
        evidence.count_many(REMOVED, entry.value.is_none().into());
    }
}

/// No replica goes back or invents an entry.
pub fn safe(history: &History, evidence: &mut Evidence) -> Verdict {
    let backups = backups(history);
    count_learnt(history, &backups, evidence);
    history.keeps(Tables::of(backups))
}

/// As [`safe`], for a play with a crash. Without one, a violation belongs to another promise, so this rule passes.
pub fn safe_after_a_crash(history: &History, evidence: &mut Evidence) -> Verdict {
    let has_crash = history.facts.iter().any(|observed| matches!(observed.fact, Fact::Crashed));
    if has_crash { safe(history, evidence) } else { Ok(()) }
}

/// Every request is answered, and no replica goes back.
pub fn safe_and_answered(history: &History, evidence: &mut Evidence) -> Verdict {
    answers_alone(history, evidence)?;
    safe(history, evidence)
}

/// Low traffic passes only if the replicas converge. If they send nothing, no evidence is counted, so there is no verdict.
fn converges_if_it_sends(history: &History, evidence: &mut Evidence) -> Verdict {
    if history.sent() == 0 { Ok(()) } else { agree(history, evidence) }
}

/// Every request is answered, no replica goes back, and every replica learns everything in time.
pub fn agree(history: &History, evidence: &mut Evidence) -> Verdict {
    let backups = backups(history);
    answers_alone(history, evidence)?;
    count_learnt(history, &backups, evidence);
    history.keeps(Tables::of(backups.clone()))?;
    all_learn_in_time(history, &backups)?;
    count_repair(history, &backups, evidence);
    let shown = tables(history).map(|(observed, table)| (observed.at_ms(), table));
    luck::count_close_call(shown, history.run.heal_ms, AGREED_MS, evidence);
    Ok(())
}

/// The deadline for agreement, and the limits of the contract that a player can exceed.
pub const DEADLINE: Deadline =
    Deadline { read: Some(READ), max_run_ms: MAX_RUN_MS, max_requests: MAX_WRITES, ..Deadline::within_ms(AGREED_MS) };

/// At the [`DEADLINE`] of a play, every replica that is up has learned everything.
pub fn agree_in_a_play(history: &History, _: &mut Evidence) -> Verdict {
    all_learn_in_time(history, &backups(history))
}

/// Every replica learns everything in time.
fn all_learn_in_time(history: &History, backups: &[Table]) -> Verdict {
    for (observed, table) in tables(history).filter(|(observed, _)| observed.at_ms() > history.run.heal_ms + AGREED_MS)
    {
        knows_all(history, backups, observed, table).map_err(|violation| violation.at(observed.event))?;
    }
    let last = last_tables(history);
    // If each table has all entries of the next, in a circle, then all are equal.
    for ((observed, table), (other, theirs)) in last.iter().zip(last.iter().cycle().skip(1)) {
        let source = || format!("was in {}'s table, {}", other.node, deadline_clause());
        has_all(title_of_agreement(history), observed.node, table, theirs, source)
            .map_err(|violation| violation.about([other.node]).because(other.event).at(observed.event))?;
    }
    Ok(())
}

/// Checks that a table has the backups and the old enough writes of all replicas that do not stay down. The contract
/// allows those of the others to be lost.
fn knows_all(history: &History, backups: &[Table], observed: &TimedFact<Syncing>, table: &Table) -> Verdict {
    for other in history.nodes().filter(|other| history.up[other.index()] && *other != observed.node) {
        has_all(title_of_agreement(history), observed.node, table, &backups[other.index()], || {
            format!("is in {other}'s backup, {}", deadline_clause())
        })
        .map_err(|violation| violation.about([other]))?;
    }
    for (index, requested, request) in history.requests() {
        let Request::Write { number, key, entry } = request else { continue };
        let is_due = history.up[requested.node.index()] && requested.at_ms() + AGREED_MS < observed.at_ms();
        if !is_due || table.get(key) >= Some(entry) {
            continue;
        }
        // A write that a crash has left unanswered need not count.
        let end = history.end_of(index, |answer| answer.number() == *number);
        if end.is_some_and(|end| matches!(end.fact, Fact::Output(_))) {
            let source =
                || format!("was written to {} at {} ms, {}", requested.node, requested.at_ms(), deadline_clause());
            let wanted = Table::from([(*key, *entry)]);
            has_all(title_of_agreement(history), observed.node, table, &wanted, source)
                .map_err(|violation| violation.about([requested.node]).because(requested.event))?;
        }
    }
    Ok(())
}

/// The sentence that a replica breaks if it has not learned an entry in time.
fn title_of_agreement(history: &History) -> &'static str {
    if history.faults.is_empty() { CONVERGE } else { AGREE }
}

/// The tables that were shown when all of them had to be equal.
fn last_tables(history: &History) -> Vec<(&TimedFact<Syncing>, &Table)> {
    let due_ms = quiet_ms(history) + AGREED_MS;
    tables(history).filter(|(observed, _)| observed.at_ms() > due_ms).collect()
}

/// Counts a run in which replicas had something to repair, and did. Replicas that do nothing also send few bytes.
fn count_repair(history: &History, backups: &[Table], evidence: &mut Evidence) {
    let last = last_tables(history);
    let are_equal = last.len() >= 2 && last.windows(2).all(|pair| pair[0].1 == pair[1].1);
    let has_learned = |(observed, table): &(&TimedFact<Syncing>, &Table)| {
        first_lacking(&backups[observed.node.index()], table).is_some()
    };
    evidence.count_many(REPAIRED, (are_equal && last.iter().any(has_learned)).into());
}

/// The cost of these messages, in bytes.
fn cost(sends: &Sends) -> u64 {
    sends.bytes + sends.count * HEADER_BYTES
}

/// Quotes the fine print on bytes if these `count` messages would be within the limit without their headers.
fn cite_headers(violation: Violation, bytes: u64, count: u64, max_bytes: u64) -> Violation {
    if bytes <= max_bytes + count * HEADER_BYTES { violation.by_fine_print("Bytes") } else { violation }
}

/// In how many keys the backups differ.
fn differing(backups: &[Table]) -> u64 {
    let mut keys = BTreeSet::new();
    for other in backups[1..].iter().filter(|other| **other != backups[0]) {
        for (one, two) in [(other, &backups[0]), (&backups[0], other)] {
            keys.extend(one.iter().filter(|(key, entry)| two.get(key) != Some(entry)).map(|(key, _)| *key));
        }
    }
    keys.len() as u64
}

/// The bytes between any two replicas fit the number of differences.
pub fn cheap_repair(history: &History, evidence: &mut Evidence) -> Verdict {
    let backups = backups(history);
    let from_ms = quiet_ms(history);
    // The bytes and the messages between each pair of replicas, in both directions.
    let mut pairs: BTreeMap<(NodeId, NodeId), (u64, u64)> = BTreeMap::new();
    let repair =
        || history.sends.iter().filter(|sends| (from_ms..from_ms + AGREED_MS).contains(&(sends.at_us / 1_000)));
    for sends in repair() {
        let (bytes, count) = pairs.entry((sends.from.min(sends.to), sends.from.max(sends.to))).or_default();
        *bytes += cost(sends);
        *count += sends.count;
    }
    let keys = differing(&backups);
    let written = writes(history).count() as u64;
    let max_bytes = REPAIR_BYTES + DIFFERENCE_BYTES * (keys + written);
    let worst = pairs.into_iter().max_by_key(|(_, sent)| *sent).filter(|(_, (bytes, _))| *bytes > max_bytes);
    let Some(((one, other), (bytes, count))) = worst else { return converges_if_it_sends(history, evidence) };
    let happened = format!(
        "{one} and {other} exchanged {bytes} bytes in the {} s from {from_ms} ms on, after {}; the backups \
         differed in {keys} of about {} keys",
        AGREED_MS / 1_000,
        plural(written, "write"),
        backups[0].len(),
    );
    let differences = plural(keys + written, "difference");
    let expected =
        format!("at most {max_bytes} bytes, including headers: {REPAIR_BYTES} + {DIFFERENCE_BYTES} × {differences}");
    let theirs = repair().filter(|sends| [(one, other), (other, one)].contains(&(sends.from, sends.to)));
    let largest = theirs.max_by_key(|sends| cost(sends)).expect("these two have sent something");
    let peak = cost(largest);
    let at_ms = largest.at_us / 1_000;
    let actual = format!(
        "{bytes} bytes in {}; the largest burst was {peak} bytes, from {} at {at_ms} ms",
        plural(count, "message"),
        largest.from
    );
    let violation = cite_headers(Violation::of(CHEAP_REPAIR, happened, expected, actual), bytes, count, max_bytes);
    let until_ms = history.run.end_ms.min(from_ms + AGREED_MS);
    Err(violation.about([one, other]).with_remark_at_ms(until_ms, Lane::from(one), format!("{bytes} bytes were used")))
}

/// Once the replicas had to agree, no link carries many bytes in any period.
pub fn say_little(history: &History, evidence: &mut Evidence) -> Verdict {
    let due_ms = quiet_ms(history) + AGREED_MS;
    let mut links: BTreeMap<(NodeId, NodeId), VecDeque<&Sends>> = BTreeMap::new();
    for sends in history.sends.iter().filter(|sends| sends.at_us / 1_000 > due_ms) {
        let recent = links.entry((sends.from, sends.to)).or_default();
        recent.push_back(sends);
        while recent[0].at_us + AGREED_MS * 1_000 <= sends.at_us {
            recent.pop_front();
        }
        let bytes: u64 = recent.iter().copied().map(cost).sum();
        if bytes > IDLE_BYTES {
            let Sends { from, to, .. } = *sends;
            let from_ms = recent[0].at_us / 1_000;
            let until_ms = sends.at_us / 1_000;
            let count: u64 = recent.iter().map(|sends| sends.count).sum();
            let happened = format!(
                "{from} sent {bytes} bytes to {to} between {from_ms} and {until_ms} ms, although their tables had to \
                 be equal by {due_ms} ms"
            );
            let expected = format!("at most {IDLE_BYTES} bytes in any {} s, including headers", AGREED_MS / 1_000);
            let actual = format!("{bytes} bytes in {}", plural(count, "message"));
            let violation =
                cite_headers(Violation::of(SAY_LITTLE, happened, expected, actual), bytes, count, IDLE_BYTES);
            return Err(violation.about([from, to]).with_remark_at_ms(
                sends.at_us.div_ceil(1_000),
                Lane::from(from),
                format!("has sent {to} too much"),
            ));
        }
    }
    converges_if_it_sends(history, evidence)
}
