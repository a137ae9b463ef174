//! The deadlines for transactions in a run without faults.
//!
//! A transaction's deadline depends on whether it spans several groups, and on whether it may have to wait for the
//! locks of another one that does. The rules can't see locks, so they infer waiting from shared keys and overlapping
//! times.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Verdict, Violation};
use harness::processes::{Fact, TimedFact};
use render::explain::{list_in_words, thousands};
use sim::Lane;
use store::RequestId;

use super::ownership::{assignments, spans_groups};
use super::{History, IN_TIME};
use crate::coherent_store::NOBODY_WAITS;
use crate::coherent_store::contract::{
    Answer, CROWD_MS, ONE_GROUP_MS, Operation, Outcome, Request, SEVERAL_GROUPS_MS, Task,
};
use crate::coherent_store::world::Serving;

/// A single-group transaction is answered within [`ONE_GROUP_MS`], unless a cross-group transaction may block it.
pub fn single_group_deadlines(history: &History) -> Verdict {
    let mut transactions = transactions(history);
    let assignments = assignments(history);
    let exempt = slow_or_blocked(&transactions, |operations| spans_groups(operations, &assignments));
    transactions.retain(|id, _| !exempt.contains(id));
    in_time(&transactions, |_, _| ONE_GROUP_MS)
}

/// Every transaction meets its deadline, unless it uses a shard that moves, or may be blocked by one that does.
pub fn all_deadlines(history: &History) -> Verdict {
    let mut transactions = transactions(history);
    let assignments = assignments(history);
    // A single key has several owners only if its shard moves.
    let its_shard_moves = |operation: &Operation| spans_groups(std::slice::from_ref(operation), &assignments);
    let exempt = slow_or_blocked(&transactions, |operations| operations.iter().any(its_shard_moves));
    transactions.retain(|id, _| !exempt.contains(id));
    let cross_group_or_blocked = slow_or_blocked(&transactions, |operations| spans_groups(operations, &assignments));
    in_time(&transactions, |id, transaction| {
        if !cross_group_or_blocked.contains(id) {
            ONE_GROUP_MS
        } else if transactions.iter().any(|(other_id, other)| other_id != id && transaction.conflicts_with(other)) {
            CROWD_MS
        } else {
            SEVERAL_GROUPS_MS
        }
    })
}

/// A transaction, from its first request to its first answer.
struct Transaction<'a> {
    first_request: &'a TimedFact<Serving>,
    operations: &'a [Operation],
    end_ms: Option<u64>,
}

impl Transaction<'_> {
    /// Whether this transaction may have to wait for the other: they share a key, and overlap in time.
    fn conflicts_with(&self, other: &Transaction<'_>) -> bool {
        let begin_ms = self.first_request.at_ms();
        let other_begin_ms = other.first_request.at_ms();
        let shares = |operation: &Operation| other.operations.iter().any(|theirs| theirs.key() == operation.key());
        // Keys may stay locked after the answer, until the other groups hear the outcome. That gets as much time as a
        // whole transaction of several groups.
        self.end_ms.is_none_or(|end_ms| other_begin_ms <= end_ms)
            && other.end_ms.is_none_or(|end_ms| begin_ms <= end_ms + SEVERAL_GROUPS_MS)
            && self.operations.iter().any(shares)
    }
}

fn transactions(history: &History) -> BTreeMap<RequestId, Transaction<'_>> {
    let mut transactions = BTreeMap::<RequestId, Transaction<'_>>::new();
    for observed in &history.facts {
        match &observed.fact {
            Fact::Request(Request { id, task: Task::Run(operations) }) => {
                transactions.entry(*id).or_insert(Transaction { first_request: observed, operations, end_ms: None });
            }
            Fact::Output(Answer { id, outcome: Outcome::Done(_) }) => {
                transactions
                    .entry(*id)
                    .and_modify(|transaction| transaction.end_ms = transaction.end_ms.or(Some(observed.at_ms())));
            }
            _ => {}
        }
    }
    transactions
}

/// The slow transactions, and all that may have to wait for one of them, directly or through others that want the same
/// keys.
fn slow_or_blocked(
    transactions: &BTreeMap<RequestId, Transaction<'_>>,
    is_slow: impl Fn(&[Operation]) -> bool,
) -> BTreeSet<RequestId> {
    let mut affected = BTreeSet::new();
    let slow = transactions.iter().filter(|(_, transaction)| is_slow(transaction.operations));
    let mut to_visit: Vec<RequestId> = slow.map(|(id, _)| *id).collect();
    while let Some(id) = to_visit.pop() {
        if affected.insert(id) {
            let waits = |(other, transaction): &(&RequestId, &Transaction<'_>)| {
                !affected.contains(other) && transaction.conflicts_with(&transactions[&id])
            };
            to_visit.extend(transactions.iter().filter(waits).map(|(other, _)| *other));
        }
    }
    affected
}

/// Checks that no transaction took longer than its limit.
fn in_time(
    transactions: &BTreeMap<RequestId, Transaction<'_>>,
    max_ms: impl Fn(&RequestId, &Transaction<'_>) -> u64,
) -> Verdict {
    for (id, transaction) in transactions {
        let began_ms = transaction.first_request.at_ms();
        let max_ms = max_ms(id, transaction);
        if transaction.end_ms.is_none_or(|end_ms| end_ms > began_ms + max_ms) {
            let Fact::Request(request) = &transaction.first_request.fact else {
                unreachable!("it begins with a request")
            };
            let took = transaction
                .end_ms
                .map_or("no result".to_owned(), |end_ms| format!("a result after {} ms", thousands(end_ms - began_ms)));
            let happened =
                format!("transaction {id:?} ({}) got no result in time, in a run without faults", request.task);
            let rivals =
                transactions.iter().filter(|(other, theirs)| *other != id && transaction.conflicts_with(theirs));
            let rivals: Vec<String> = rivals.map(|(other, _)| format!("{other:?}")).collect();
            let actual = match rivals.len() {
                0 => took,
                1..=4 => format!("{took}; the transaction shares keys with {}", list_in_words(&rivals)),
                many => format!("{took}; the transaction shares keys with {many} others"),
            };
            let expected =
                format!("a result within {} ms of the request at {} ms", thousands(max_ms), thousands(began_ms));
            let lane = Lane::from(transaction.first_request.node);
            let remark = format!("{id:?} has no answer");
            let title = if transaction.end_ms.is_none() { NOBODY_WAITS } else { IN_TIME };
            let violation = Violation::of(title, happened, expected, actual);
            return Err(violation
                .with_remark_at_ms(began_ms + max_ms, lane, remark)
                .because(transaction.first_request.event));
        }
    }
    Ok(())
}
