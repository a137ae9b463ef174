//! The rules that judge a run of the Dynamo-style store. Each reads the run's history, in which `Fact::Output` is an
//! answer.
//!
//! The terms *home* and *stand-in* are defined in `dynamo_quorum/mod.rs`.

mod answers;
mod last_get;
mod ledger;
mod timeline;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact};
use render::explain::{plural, thousands};
use sim::{Fault, Lane, Span};

use super::contract::{DISK_BYTES, DISK_BYTES_PER_KEY, Operation, Outcome, PROMPT_MS, REPAIR_MS};
use super::world::Storing;
use super::{HANDOVER, TWO_ARE_ENOUGH};
use crate::load::describe_load;
use answers::StaysReplaced;
use ledger::Ledger;

pub use answers::AnswersFit;
pub use last_get::{LAST, NoPutLost};
pub use ledger::{AT_HOME, COVERED, SETTLED};

// The kinds of evidence.
pub const SIBLINGS: &str = "a get returns two values side by side";
pub const REPLACING: &str = "a put with a context is answered";
pub const GONE: &str = "a node never returns";
pub const AWAY: &str = "a put is answered by two nodes that are not its homes";
pub const STRANDED: &str = "a put is answered in a partition without any of its homes";
pub const HANDED: &str = "a stand-in answers a put, and a home returns a value";

type History = processes::History<Storing>;

/// Counts the evidence that several promises need.
fn count_evidence(history: &History, evidence: &mut Evidence) {
    evidence.count_many(GONE, history.up.contains(&false).into());
    let has_siblings = |outcome: &Outcome| matches!(outcome, Outcome::Found { values, .. } if values.len() > 1);
    evidence.count_many(SIBLINGS, history.answers().any(|(_, answer)| has_siblings(&answer.outcome)).into());
    let mut replacing =
        history.requests().filter(|(.., put)| matches!(put.operation, Operation::Put { after: Some(_), .. }));
    let is_answered = replacing.any(|(.., put)| history.answers().any(|(_, answer)| answer.id == put.id));
    evidence.count_many(REPLACING, is_answered.into());
}

/// Whether a node has answered a put while it was cut off from all homes. Only then is there something to hand over.
fn has_stranded_put(history: &History) -> bool {
    history.requests().filter(|(.., request)| request.operation != Operation::Get).any(|(index, asked, put)| {
        let homes = history.run.extra.homes[put.key];
        let answer =
            history.end_of(index, |answer| answer.id == put.id).filter(|end| matches!(end.fact, Fact::Output(_)));
        let Some(answer) = answer else { return false };
        history.faults.iter().any(|fault| {
            let Fault::Partition { side, span } = fault else { return false };
            let is_apart = homes.iter().all(|home| side.contains(home) != side.contains(&asked.node));
            is_apart && span.from_ms <= asked.at_ms() && answer.at_ms() < span.until_ms
        })
    })
}

/// Answers fit their requests.
pub fn answers_fit(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(AnswersFit::default())
}

/// Replaced values do not return.
pub fn stays_replaced(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(StaysReplaced::default())
}

/// No answered put is lost.
pub fn no_put_lost(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    evidence.count_many(STRANDED, has_stranded_put(history).into());
    Ledger::of(history).nothing_is_lost(evidence)
}

/// Every home gets every put, and settled gets agree.
pub fn homes_get_puts(history: &History, evidence: &mut Evidence) -> Verdict {
    evidence.count_many(STRANDED, has_stranded_put(history).into());
    let ledger = Ledger::of(history);
    ledger.homes_have_all(evidence)?;
    ledger.settled_gets_agree()
}

/// Contexts stay small.
pub fn small_contexts(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    Ledger::of(history).contexts_are_small(evidence)
}

/// The times in which this node can work with another one, each with that node.
fn connections(history: &History, node: NodeId) -> Vec<(NodeId, Span)> {
    let spans_with =
        |other| timeline::connected_spans(history, [node, other]).into_iter().map(move |span| (other, span));
    history.nodes().filter(|other| *other != node).flat_map(spans_with).collect()
}

/// A node answers in time whenever it can work with another node.
pub fn answered_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    let links: Vec<_> = history.nodes().map(|node| connections(history, node)).collect();
    for (index, asked, request) in history.requests() {
        let node = asked.node;
        let end = history.end_of(index, |answer| answer.id == request.id);
        let is_home = |node: NodeId| history.run.extra.homes[request.key].contains(&node);
        // The deadline counts from the first connection that lasts for all of `PROMPT_MS`. A home is preferred, so that
        // `AWAY` counts only puts that had to do without one.
        let chances = links[node.index()].iter().map(|(other, span)| (asked.at_ms().max(span.from_ms), *other, span));
        let chances = chances.filter(|(from_ms, _, span)| from_ms + PROMPT_MS < span.until_ms);
        let first = chances.min_by_key(|(from_ms, other, _)| (*from_ms, !is_home(*other)));
        let Some((from_ms, other, _)) = first else { continue };
        let due_ms = from_ms + PROMPT_MS;
        let answer = end.filter(|end| matches!(end.fact, Fact::Output(_)));
        // A crash before the deadline also ends a request, because the contract lets the node forget it.
        if end.is_some_and(|end| end.at_ms() <= due_ms) {
            let is_away = !is_home(node) && !is_home(other) && request.operation != Operation::Get;
            evidence.count_many(AWAY, (answer.is_some() && is_away).into());
            continue;
        }
        let late = answer.map_or("none".to_owned(), |end| format!("a response at {} ms", thousands(end.at_ms())));
        let load = describe_load(history, index, |request, answer| request.id == answer.id);
        let [asked_ms, from_ms, by_ms] = [asked.at_ms(), from_ms, due_ms].map(thousands);
        let what = match &request.operation {
            Operation::Get => format!("get key {} ({:?})", request.key, request.id),
            Operation::Put { value, .. } => format!("put {value} in key {} ({:?})", request.key, request.id),
        };
        let violation = Violation::of(
            TWO_ARE_ENOUGH,
            format!("{node} was asked to {what} at {asked_ms} ms, and had not responded by {by_ms} ms"),
            format!("a response within {PROMPT_MS} ms, counted from {from_ms} ms, when it could reach {other}"),
            format!("{late}; {load}"),
        );
        let remark = format!("no answer to {:?}", request.id);
        return Err(violation.because(asked.event).with_remark_at_ms(due_ms, Lane::from(node), remark));
    }
    Ok(())
}

/// The disk of a stand-in is nearly empty at the end. The schedules end [`REPAIR_MS`] after all faults and requests.
pub fn handed_over(history: &History, evidence: &mut Evidence) -> Verdict {
    let homes = &history.run.extra.homes;
    let puts = || history.requests().filter(|(.., request)| request.operation != Operation::Get);
    let is_home = |node: &NodeId| puts().any(|(.., put)| homes[put.key].contains(node));
    let max_bytes = DISK_BYTES + DISK_BYTES_PER_KEY * homes.len();
    if let Some(node) = history.nodes().find(|node| !is_home(node) && history.written[node.index()] > max_bytes) {
        let bytes = plural(history.written[node.index()] as u64, "byte");
        let ms = thousands(REPAIR_MS);
        let violation = Violation::of(
            HANDOVER,
            format!(
                "{node} is not a home of any key that was put, but has {bytes} on its disk after {ms} ms without a \
                 fault or a request"
            ),
            format!(
                "at most {max_bytes} bytes: {DISK_BYTES} + {DISK_BYTES_PER_KEY} × {}",
                plural(homes.len() as u64, "key")
            ),
            format!("{bytes}, {} of them in the names of values and logs", history.names[node.index()]),
        );
        let is_due_to_names = history.written[node.index()] <= max_bytes + history.names[node.index()];
        let violation = if is_due_to_names { violation.by_fine_print("The disk") } else { violation };
        return Err(history.missing(violation, node, format!("still has {bytes} on its disk")));
    }
    // An empty disk alone proves nothing: the node may never have taken a value, or may have dropped it.
    let at_homes = history.answers().filter(|(observed, _)| is_home(&observed.node));
    let mut found = at_homes.map(|(_, answer)| &answer.outcome);
    let has_values = found.any(|outcome| matches!(outcome, Outcome::Found { values, .. } if !values.is_empty()));
    let is_taken =
        history.answers().any(|(observed, answer)| answer.outcome == Outcome::Stored && !is_home(&observed.node));
    evidence.count_many(HANDED, (has_values && is_taken).into());
    Ok(())
}
