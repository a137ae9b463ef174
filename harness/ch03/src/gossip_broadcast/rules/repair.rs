//! The rule that every node has every value within `REPAIR_MS` after the last fault.
//!
//! A rule reads the history of a run, in which `Fact::Request` is a request and `Fact::Output` is an output. `Evidence`
//! counts the situations that a check has reached.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::play::Deadline;
use harness::processes::{Fact, TimedFact};
use sim::Lane;

use super::super::contract::{Answer, MAX_CRASHES, MAX_RUN_MS, REPAIR_MS};
use super::super::world::{Gossiping, WHAT_HAVE_YOU_GOT};
use super::deliveries::EverywhereInRun;
use super::history::{History, count_evidence, handed_in, last_fault_ms, settled_ms};
use super::safety::is_safe;
use super::titles;
use crate::a_few;

/// The evidence that the code is slow enough for luck to matter.
pub const CLOSE_CALL: &str = "a value is still spreading when two thirds of the time for a repair are over";

/// Whether every node has every value in time after the last fault.
pub fn repaired(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let late = history.since(last_fault_ms(history) + 2 * REPAIR_MS / 3);
    evidence.count_many(CLOSE_CALL, late.iter().any(|it| matches!(it.fact, Fact::Output(Answer::Delivered(_)))).into());
    history.check_message_limit()?;
    nothing_is_missing(history)?;
    is_safe(history)
}

/// The deadline for a repair, and the limits of the contract that a player can exceed.
pub const DEADLINE: Deadline = Deadline {
    read: Some(WHAT_HAVE_YOU_GOT),
    max_run_ms: MAX_RUN_MS,
    max_crashes: MAX_CRASHES,
    ..Deadline::within_ms(REPAIR_MS)
};

/// At the [`DEADLINE`] of a steered run, every node has every value, unless more than one node is down.
pub fn repaired_in_a_play(history: &History, _: &mut Evidence) -> Verdict {
    // The contract lets only one node stay down, but a person may crash more.
    let down = history.up.iter().filter(|up| !**up).count();
    if down > 1 { Ok(()) } else { EverywhereInRun::judge(REPAIR_MS, history) }
}

/// The final reads have all values, and each value has met its own deadline.
pub fn nothing_is_missing(history: &History) -> Verdict {
    // Only a read after the last deadline must have all values. Shrinking may have removed that read.
    if history
        .since(settled_ms(history))
        .iter()
        .any(|observed| matches!(observed.fact, Fact::Output(Answer::Values(_))))
    {
        EverywhereInRun::judge(REPAIR_MS, history)?;
    }
    repaired_in_time(history)
}

/// The deliveries, crashes and reads of a run, arranged for look-up.
struct Outputs<'a> {
    /// When each node first delivered each value, in milliseconds.
    first_deliveries: BTreeMap<(NodeId, u64), u64>,
    /// The index of each node's last crash among the facts.
    crashed: BTreeMap<NodeId, usize>,
    /// The answers to reads after the last fault, each with its values.
    reads: Vec<(&'a TimedFact<Gossiping>, &'a BTreeSet<u64>)>,
}

fn index_outputs(history: &History, faults_end_ms: u64) -> Outputs<'_> {
    let mut first_deliveries = BTreeMap::new();
    let mut crashed = BTreeMap::new();
    let mut reads = Vec::new();
    for (index, observed) in history.facts.iter().enumerate() {
        match &observed.fact {
            Fact::Output(Answer::Delivered(value)) => {
                first_deliveries.entry((observed.node, *value)).or_insert(observed.at_ms());
            }
            Fact::Output(Answer::Values(values)) if observed.at_ms() > faults_end_ms => reads.push((observed, values)),
            Fact::Crashed => drop(crashed.insert(observed.node, index)),
            _ => {}
        }
    }
    Outputs { first_deliveries, crashed, reads }
}

/// Checks the deadline of each value, also while newer values come. A node must deliver the value by then. If the node
/// has crashed since the value was handed in, it is enough that its next answer has the value.
fn repaired_in_time(history: &History) -> Verdict {
    let faults_end_ms = last_fault_ms(history);
    let Outputs { first_deliveries, crashed, reads } = index_outputs(history, faults_end_ms);
    for (index, requested, value) in handed_in(history) {
        let origin = requested.node;
        let at_ms = requested.at_ms();
        let due_ms = requested.at_ms().max(faults_end_ms) + REPAIR_MS;
        // The value is exempt if its origin stays down, by the fine print "A node that is gone". One that the origin
        // did not deliver at once, because of a crash or a pause, is left to the final reads.
        if !history.up[origin.index()] || first_deliveries.get(&(origin, value)) != Some(&at_ms) {
            continue;
        }
        let violation = |node, failure: String, actual: String| {
            let happened = format!("{node} {failure}, although {origin} was asked to broadcast it at {at_ms} ms");
            let expected = match faults_end_ms > at_ms {
                true => format!(
                    "every node has it by {due_ms} ms: {}, and a repair may take {REPAIR_MS} ms",
                    history.calm_in_words(faults_end_ms)
                ),
                false => format!("every node has it by {due_ms} ms, which is {REPAIR_MS} ms after the request"),
            };
            Violation::of(titles::of_missing(history, node, value), happened, expected, actual)
                .about([node, origin])
                .because(requested.event)
        };
        if let Some((read, _)) = reads.iter().find(|(read, has)| read.at_ms() > due_ms && !has.contains(&value)) {
            let failure = format!("was still missing value {value} at {} ms", read.at_ms());
            let actual = format!("{}'s response to a read left it out", read.node);
            return Err(violation(read.node, failure, actual).at(read.event));
        }
        let has_crashed_since = |node: &NodeId| crashed.get(node).is_some_and(|crash_index| *crash_index >= index);
        let mut up_since_request = history.nodes().filter(|node| history.up[node.index()] && !has_crashed_since(node));
        if let Some(node) = up_since_request
            .find(|node| first_deliveries.get(&(*node, value)).is_none_or(|first_ms| *first_ms > due_ms))
        {
            let others = deliveries_in_words(history, value, due_ms);
            let late =
                first_deliveries.get(&(node, value)).map_or("never did".to_owned(), |ms| format!("did at {ms} ms"));
            let failure = format!("had not delivered value {value} by {due_ms} ms");
            let violation = violation(node, failure, format!("{others}; {node} {late}"));
            return Err(violation.with_remark_at_ms(
                due_ms.min(history.run.end_ms),
                Lane::from(node),
                format!("has not delivered {value}"),
            ));
        }
    }
    Ok(())
}

/// Says which nodes had delivered a value by a deadline, and which of them had crashed since they last did.
fn deliveries_in_words(history: &History, value: u64, due_ms: u64) -> String {
    let mut has_crashed = BTreeMap::new();
    for observed in history.facts.iter().take_while(|observed| observed.at_ms() <= due_ms) {
        match observed.fact {
            Fact::Output(Answer::Delivered(it)) if it == value => drop(has_crashed.insert(observed.node, false)),
            Fact::Crashed => drop(has_crashed.entry(observed.node).and_modify(|has_crashed| *has_crashed = true)),
            _ => {}
        }
    }
    let crashed: Vec<&NodeId> = has_crashed.keys().filter(|node| has_crashed[node]).collect();
    let but = if crashed.is_empty() { String::new() } else { format!(", but {} had crashed since", a_few(crashed)) };
    format!("{} had delivered it by then{but}", a_few(has_crashed.keys()))
}
