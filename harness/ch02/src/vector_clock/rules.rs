//! The rules that check a recorded run of vector clocks against the true happens-before relation.
//!
//! [`Traffic`] has that relation, and in `given` the vector stamp of each event. A search calls a rule after each new
//! stamp, so the rules skip the first `checked` of them.
//!
//! The terms *stamp* and *question* are defined in `ch02/src/lib.rs`.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact};

use super::contract::{Answer, Event, Order, Request, Vector};
use super::world::Vectors;
use super::{COMPARING, KNOWN_NAMES, MERGING, ONLY_CAUSES, SMALLER, SURVIVES_CRASHES};
use crate::traffic::{self, Traffic, WithCauses, answer_to};

type History = processes::History<Vectors>;
type StampedEvent = traffic::StampedEvent<Vector>;

// Evidence: the situations that must have occurred in some run for a pass to mean anything.
pub const CAUSE: &str = "an event and its cause at another node both get a stamp";
pub const CONCURRENT: &str = "two concurrent events both get a stamp";
pub const AFTER_CRASH: &str = "a node gives stamps both before and after a crash";
pub const NEWCOMER: &str = "a node gives a stamp after it has heard of a node that joined late";
pub const EACH_ORDER: [&str; 4] = [
    "two equal vectors are compared",
    "a vector is compared with a greater one",
    "a vector is compared with a smaller one",
    "two concurrent vectors are compared",
];
pub const MERGED: &str = "two concurrent vectors are merged";

// The titles of the sentences of the contract that have no check of their own.
const NEVER_EQUAL: &str = "No two events have equal vectors";
const ALL_OR_NOTHING: &str = "After a crash, a node knows all of a message or none of it";
const NEW_COUNT: &str = "No earlier vector already counts a new event";

/// The correct result of comparing two vectors.
fn order(one: &Vector, other: &Vector) -> Order {
    // A missing entry is a zero, and no count is smaller than zero.
    let any = |greater: &Vector, smaller: &Vector| {
        greater.0.iter().any(|(node, count)| *count > smaller.0.get(node).copied().unwrap_or(0))
    };
    match (any(one, other), any(other, one)) {
        (false, false) => Order::Equal,
        (false, true) => Order::Before,
        (true, false) => Order::After,
        (true, true) => Order::Concurrent,
    }
}

/// Puts vectors into words. Of a long one, it keeps the entries that decide how `one` compares with `other`.
fn abbreviator(one: &Vector, other: &Vector) -> impl Fn(&Vector) -> String + use<> {
    let first = |greater: &Vector, smaller: &Vector| {
        greater.0.iter().find(|(node, count)| **count > smaller.0.get(node).copied().unwrap_or(0)).map(|it| *it.0)
    };
    let nodes: BTreeSet<NodeId> = first(one, other).into_iter().chain(first(other, one)).collect();
    move |vector| match vector.to_string() {
        whole if whole.len() <= 50 => whole,
        _ if nodes.is_empty() => format!("{{{} entries}}", vector.0.len()),
        _ => {
            let entry = |node| vector.0.get(node).map_or(format!("no {node}, "), |count| format!("{node}: {count}, "));
            format!("{{{}…}}", nodes.iter().map(entry).collect::<String>())
        }
    }
}

/// Checks everything that vectors say about causality.
pub fn causality(traffic: &Traffic<Vector>, evidence: &mut Evidence) -> Verdict {
    causes_are_smaller(traffic, evidence)?;
    smaller_are_causes(traffic, evidence)?;
    names_only_known(traffic, None, evidence)
}

/// Checks that a crash undoes nothing, and adds no unknown node to a vector.
pub fn after_crashes(traffic: &Traffic<Vector>, evidence: &mut Evidence) -> Verdict {
    vectors_grow_after_crashes(traffic, evidence)?;
    names_only_known(traffic, None, evidence)
}

/// If one event happened before another, its vector is smaller. The order of vectors is transitive, so it is enough to
/// check the direct causes.
pub fn causes_are_smaller(traffic: &Traffic<Vector>, evidence: &mut Evidence) -> Verdict {
    for caused in traffic.with_causes().skip(traffic.checked) {
        let after = caused.given;
        for before in caused.causes() {
            evidence.count_many(CAUSE, (before.node != after.node).into());
            let order = order(&before.stamp, &after.stamp);
            if order != Order::Before {
                return Err(violation(SMALLER, before, after, "could have influenced", order, Order::Before));
            }
        }
    }
    Ok(())
}

/// If neither of two events happened before the other, neither vector is smaller. The vectors of a node grow, so it is
/// enough to check its first and its last concurrent event.
pub fn smaller_are_causes(traffic: &Traffic<Vector>, evidence: &mut Evidence) -> Verdict {
    let relation = traffic.relation();
    let mut earlier: BTreeMap<NodeId, Vec<usize>> = BTreeMap::new();
    for (later, other) in traffic.given.iter().enumerate() {
        for events in earlier.values().filter(|_| later >= traffic.checked) {
            let concurrent = &events[events.partition_point(|event| relation.before(*event, later))..];
            for event in concurrent.first().into_iter().chain(concurrent.last()) {
                evidence.count(CONCURRENT);
                let one = &traffic.given[*event];
                let order = order(&one.stamp, &other.stamp);
                if order != Order::Concurrent {
                    let title = if order == Order::Equal { NEVER_EQUAL } else { ONLY_CAUSES };
                    return Err(violation(title, one, other, "knew nothing of", order, Order::Concurrent));
                }
            }
        }
        earlier.entry(other.node).or_default().push(later);
    }
    Ok(())
}

fn violation(
    title: &'static str,
    one: &StampedEvent,
    other: &StampedEvent,
    relation: &str,
    is: Order,
    should_be: Order,
) -> Violation {
    let shown = abbreviator(&one.stamp, &other.stamp);
    Violation::of(
        title,
        format!(
            "the {} at {} {relation} the {} at {}, and its vector is {} the other's",
            one.event,
            one.node,
            other.event,
            other.node,
            order_in_words(is)
        ),
        format!("the first vector {} the second", order_in_words(should_be)),
        format!("{} is {} {}", shown(&one.stamp), order_in_words(is), shown(&other.stamp)),
    )
    .at(other.at)
    .because(one.at)
}

/// Checks the names in all vectors of a run. A crash in the middle of a handler hides an event that a vector may
/// rightly count. So after it, a name is wrong only if its node can't have had any event.
pub fn names_in_a_run(history: &History, evidence: &mut Evidence) -> Verdict {
    let late = history.run.extra.as_ref().map(|(late, _)| NodeId::new(late.start));
    let complete = Traffic::complete(history);
    names_only_known(&complete, late, evidence)?;
    if history.facts.iter().any(|observed| matches!(observed.fact, Fact::Interrupted)) {
        let mut all = Traffic::of(history);
        all.checked = complete.given.len();
        names_only_known(&all, None, evidence)?;
    }
    Ok(())
}

/// A vector names a node only if an event of that node happened before. `late` is the first of the nodes that join
/// late, and matters only for the evidence.
pub fn names_only_known(traffic: &Traffic<Vector>, late: Option<NodeId>, evidence: &mut Evidence) -> Verdict {
    let given = &traffic.given;
    let relation = traffic.relation();
    for (index, stamp) in given.iter().enumerate().skip(traffic.checked) {
        let known = |node: NodeId| {
            node == stamp.node
                || (0..index).any(|cause| given[cause].node == node && relation.before(cause, index))
                || traffic.may_have_acted(node, index)
        };
        let newcomer = |node: &NodeId| late.is_some_and(|late| *node >= late);
        if stamp.stamp.0.keys().any(|node| newcomer(node) && *node != stamp.node && known(*node)) {
            evidence.count(NEWCOMER);
        }
        if let Some(unknown_node) = stamp.stamp.0.keys().find(|node| !known(**node)) {
            return Err(Violation::of(
                KNOWN_NAMES,
                format!("the vector of the {} at {} has an entry for {unknown_node}", stamp.event, stamp.node),
                format!("no entry for {unknown_node}: no event of that node had happened before"),
                stamp.stamp.to_string(),
            )
            .at(stamp.at));
        }
    }
    Ok(())
}

/// A node that is asked about vectors learns nothing from them. In a run with messages, it may learn from those.
fn nothing_is_learned(history: &History) -> Verdict {
    if history.requests().any(|(_, _, request)| matches!(request, Request::Tell(..))) {
        return Ok(());
    }
    let given = Traffic::of(history).given;
    let unknown_node =
        |given: &StampedEvent| Some(*given.stamp.0.iter().find(|(node, count)| **node != given.node && **count > 0)?.0);
    let Some((given, unknown_node)) = given.iter().find_map(|given| Some((given, unknown_node(given)?))) else {
        return Ok(());
    };
    let node = given.node;
    let earlier = history.requests().filter(|(_, asked, _)| asked.node == node && asked.event < given.at);
    let question =
        earlier.filter(|(_, _, request)| matches!(request, Request::Compare(..) | Request::Merge(..))).last();
    let only_asked = if question.is_some() { " and was only asked about vectors" } else { "" };
    let violation = Violation::of(
        KNOWN_NAMES,
        format!("{node} has heard of nobody{only_asked}, but its own vector now names {unknown_node}"),
        format!("a vector that names only {node}: a question is not an event, and a node learns nothing from it"),
        given.stamp.to_string(),
    );
    Err(question.into_iter().fold(violation.at(given.at), |violation, (_, asked, _)| violation.because(asked.event)))
}

/// Comparing two vectors returns what the definition says.
pub fn compares(history: &History, evidence: &mut Evidence) -> Verdict {
    for (index, asked, request) in history.requests() {
        let Request::Compare(one, other) = request else { continue };
        let compared = |answer: &Answer| if let Answer::Compared(order) = answer { Some(*order) } else { None };
        let (answer, event) = answer_to(history, index, compared)?;
        let expected = order(one, other);
        evidence.count(EACH_ORDER[expected as usize]);
        if answer != expected {
            let shown = abbreviator(one, other);
            let happened = format!("{} was called {} {}", shown(one), order_in_words(answer), shown(other));
            let violation = Violation::of(COMPARING, happened, expected.to_string(), answer.to_string());
            return Err(violation.at(event).because(asked.event));
        }
    }
    nothing_is_learned(history)
}

fn order_in_words(order: Order) -> &'static str {
    match order {
        Order::Equal => "equal to",
        Order::Before => "before",
        Order::After => "after",
        Order::Concurrent => "concurrent with",
    }
}

/// Merging takes the greater of each pair of entries. It follows that merging is commutative, associative and
/// idempotent.
pub fn merges(history: &History, evidence: &mut Evidence) -> Verdict {
    for (index, asked, request) in history.requests() {
        let Request::Merge(one, other) = request else { continue };
        let merged = |answer: &Answer| if let Answer::Merged(vector) = answer { Some(vector.clone()) } else { None };
        let (answer, event) = answer_to(history, index, merged)?;
        let mut expected = one.clone();
        for (node, count) in &other.0 {
            let entry = expected.0.entry(*node).or_default();
            *entry = (*entry).max(*count);
        }
        evidence.count_many(MERGED, (order(one, other) == Order::Concurrent).into());
        if order(&answer, &expected) != Order::Equal {
            let shown = abbreviator(&answer, &expected);
            let happened = format!("{} and {} became {}", shown(one), shown(other), shown(&answer));
            let violation = Violation::of(MERGING, happened, shown(&expected), shown(&answer));
            return Err(violation.at(event).because(asked.event));
        }
    }
    nothing_is_learned(history)
}

/// A crash forgets nothing, at once or at a later event. Vectors also grow in the long lives between crashes.
pub fn vectors_grow_after_crashes(traffic: &Traffic<Vector>, evidence: &mut Evidence) -> Verdict {
    not_forgotten(traffic, evidence)?;
    causes_are_smaller(traffic, evidence)
}

/// A node's vector after a crash is greater than all its earlier answers, and no other node has seen it yet. The node
/// knows all or nothing of a message that was arriving during the crash.
pub fn not_forgotten(traffic: &Traffic<Vector>, evidence: &mut Evidence) -> Verdict {
    greater_than_before(traffic, evidence)?;
    counts_are_not_reused(traffic)?;
    receipts_are_atomic(traffic)
}

/// Whether the stamp is the first that its node gives after a crash.
fn follows_a_crash(caused: &WithCauses<'_, Vector>) -> bool {
    caused.given.crashes > caused.previous.map_or(0, |previous| previous.crashes)
}

/// After a crash a node has not kept one count of a message and lost another.
fn receipts_are_atomic(traffic: &Traffic<Vector>) -> Verdict {
    let relation = traffic.relation();
    let later = traffic.with_causes().enumerate().skip(traffic.checked).filter(|(_, caused)| follows_a_crash(caused));
    for (index, WithCauses { given: after, .. }) in later {
        let is_included_in = |one: &StampedEvent, other: &StampedEvent| {
            matches!(order(&one.stamp, &other.stamp), Order::Before | Order::Equal)
        };
        for (cause, known) in traffic.given[..index].iter().enumerate() {
            if known.node == after.node || relation.before(cause, index) || !is_included_in(known, after) {
                continue;
            }
            // If the vector of some message is unknown, that message could explain any count.
            let Some(sendings) = traffic.sent_to(after.node, index) else { break };
            // These messages could have told the node of the event. It is enough if the node has kept all of any one of
            // them.
            let carriers: Vec<&StampedEvent> =
                sendings.into_iter().filter(|sent| is_included_in(known, sent)).collect();
            let count = |given: &StampedEvent| given.stamp.0.get(&known.node).copied();
            // The node knows of an event that is not among its causes, so a crash has hidden a receipt.
            let partly_kept = carriers.iter().find(|sent| count(sent) == count(after));
            if let Some(sent) = partly_kept.filter(|_| carriers.iter().all(|sent| !is_included_in(sent, after))) {
                return Err(Violation::of(
                    ALL_OR_NOTHING,
                    format!(
                        "the {} at {}, after a crash, got {}: it keeps only a part of {}, the vector of the {}, \
                         including the count of {}",
                        after.event, after.node, after.stamp, sent.stamp, sent.event, known.node
                    ),
                    "all counts of a message, or none",
                    after.stamp.to_string(),
                )
                .by_fine_print("Interrupted receipts")
                .at(after.at)
                .because(sent.at));
            }
        }
    }
    Ok(())
}

/// No earlier vector already includes a new event. That happens if a node invents counts at a restart, or uses a count
/// again that it had sent before it crashed.
fn counts_are_not_reused(traffic: &Traffic<Vector>) -> Verdict {
    // The latest stamp of each node that has crashed, or has heard from a sender that crashed before it answered.
    let mut latest: BTreeMap<NodeId, &StampedEvent> = BTreeMap::new();
    for (index, WithCauses { given: after, sending, .. }) in traffic.with_causes().enumerate() {
        for other in latest.values().filter(|other| index >= traffic.checked && other.node != after.node) {
            if matches!(order(&after.stamp, &other.stamp), Order::Before | Order::Equal) {
                return Err(Violation::of(
                    NEW_COUNT,
                    format!(
                        "the {} at {} got {}, and the {} at {}, which came before it, had got {}",
                        after.event, after.node, after.stamp, other.event, other.node, other.stamp
                    ),
                    format!("a count for the {} that no earlier vector has for {}", after.event, after.node),
                    after.stamp.to_string(),
                )
                .at(after.at)
                .because(other.at));
            }
        }
        let is_from_unanswered = matches!(after.event, Event::Received(_)) && sending.is_none();
        if after.crashes > 0 || is_from_unanswered || latest.contains_key(&after.node) {
            latest.insert(after.node, after);
        }
    }
    Ok(())
}

/// A node's first vector after a crash is greater than its last vector before the crash.
fn greater_than_before(traffic: &Traffic<Vector>, evidence: &mut Evidence) -> Verdict {
    let first_stamps = traffic.with_causes().skip(traffic.checked).filter(follows_a_crash);
    for (before, after) in first_stamps.filter_map(|caused| Some((caused.previous?, caused.given))) {
        evidence.count(AFTER_CRASH);
        let order = order(&before.stamp, &after.stamp);
        if order != Order::Before {
            let [old, new] = [&before.stamp, &after.stamp].map(abbreviator(&before.stamp, &after.stamp));
            return Err(Violation::of(
                SURVIVES_CRASHES,
                format!(
                    "{} answered with {old} before its crash, and the {} at {}, after the crash, got {new}",
                    before.node, after.event, after.node
                ),
                format!("a vector greater than {old}"),
                format!("{new}: the first is {} the second", order_in_words(order)),
            )
            .at(after.at)
            .because(before.at));
        }
    }
    Ok(())
}
