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
pub const CAUSE: &str = "an event and its cause at another node both get a timestamp";
pub const CONCURRENT: &str = "two concurrent events both get a timestamp";
pub const AFTER_CRASH: &str = "a node gives timestamps both before and after a crash";
pub const NEWCOMER: &str = "a node gives a timestamp after it has heard of a node that joined late";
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
                return Err(not_smaller_violation(before, after, order));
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
        if later >= traffic.checked {
            for events in earlier.values() {
                let concurrent = &events[events.partition_point(|event| relation.before(*event, later))..];
                for event in concurrent.first().into_iter().chain(concurrent.last()) {
                    evidence.count(CONCURRENT);
                    let one = &traffic.given[*event];
                    let order = order(&one.stamp, &other.stamp);
                    if order != Order::Concurrent {
                        return Err(not_concurrent_violation(one, other, order));
                    }
                }
            }
        }
        earlier.entry(other.node).or_default().push(later);
    }
    Ok(())
}

/// The violation when the vector of a cause is not smaller than that of its effect. `order` is how they compare.
fn not_smaller_violation(cause: &StampedEvent, effect: &StampedEvent, order: Order) -> Violation {
    let happened = format!(
        "{} and later {}, but the first event's vector is {} the second's",
        cause.as_clause(),
        effect.as_clause_after(cause),
        order_in_words(order)
    );
    let expected = "a smaller vector for the first event, because it could have influenced the second";
    Violation::of(SMALLER, happened, expected, comparison_in_words(cause, effect, order))
        .about([cause.node, effect.node])
        .at(effect.at)
        .because(cause.at)
}

/// The violation when the vectors of two concurrent events are not concurrent. `order` is how they compare.
fn not_concurrent_violation(one: &StampedEvent, other: &StampedEvent, order: Order) -> Violation {
    let title = if order == Order::Equal { NEVER_EQUAL } else { ONLY_CAUSES };
    let happened = format!(
        "{} and {} concurrently, but the first event's vector is {} the second's",
        one.as_clause(),
        other.as_clause(),
        order_in_words(order)
    );
    let expected = "concurrent vectors, because neither event could have influenced the other";
    Violation::of(title, happened, expected, comparison_in_words(one, other, order))
        .about([one.node, other.node])
        .at(other.at)
        .because(one.at)
}

/// How the vectors of two events compare: "{n1: 1} is smaller than {n1: 2}".
fn comparison_in_words(one: &StampedEvent, other: &StampedEvent, order: Order) -> String {
    let shown = abbreviator(&one.stamp, &other.stamp);
    format!("{} is {} {}", shown(&one.stamp), order_in_words(order), shown(&other.stamp))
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
                format!("{}, and that event's vector has an entry for {unknown_node}", stamp.as_clause()),
                format!("no entry for {unknown_node}, because no event there could have influenced this one"),
                stamp.stamp.to_string(),
            )
            .about([stamp.node, *unknown_node])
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
    let only_asked = if question.is_some() { " and was only asked to compare or merge vectors" } else { "" };
    let violation = Violation::of(
        KNOWN_NAMES,
        format!("{node} has heard from no other node{only_asked}, but its own vector has an entry for {unknown_node}"),
        format!("an entry only for {node}: a node learns nothing from the vectors that it compares or merges"),
        given.stamp.to_string(),
    )
    .about([node, unknown_node]);
    Err(question.into_iter().fold(violation.at(given.at), |violation, (_, asked, _)| violation.because(asked.event)))
}

/// Comparing two vectors returns what the definition says.
pub fn compares(history: &History, evidence: &mut Evidence) -> Verdict {
    for (index, asked, request) in history.requests() {
        let Request::Compare(one, other) = request else { continue };
        let compared = |answer: &Answer| if let Answer::Compared(order) = answer { Some(*order) } else { None };
        let (answer, event) = answer_to(history, index, [], compared)?;
        let expected = order(one, other);
        evidence.count(EACH_ORDER[expected as usize]);
        if answer != expected {
            let shown = abbreviator(one, other);
            let happened = format!("comparing {} with {} returned `{answer:?}`", shown(one), shown(other));
            let right = format!("`{expected:?}`, because {}", definition(expected));
            let violation = Violation::of(COMPARING, happened, right, format!("`{answer:?}`"));
            return Err(violation.at(event).because(asked.event));
        }
    }
    nothing_is_learned(history)
}

fn order_in_words(order: Order) -> &'static str {
    match order {
        Order::Equal => "equal to",
        Order::Before => "smaller than",
        Order::After => "greater than",
        Order::Concurrent => "concurrent with",
    }
}

/// What makes two vectors compare in this way.
fn definition(order: Order) -> &'static str {
    match order {
        Order::Equal => "all counts are equal (a missing entry counts as zero)",
        Order::Before => "the first vector has a smaller count for some node, and a greater one for none",
        Order::After => "the first vector has a greater count for some node, and a smaller one for none",
        Order::Concurrent => "each vector has a greater count than the other for some node",
    }
}

/// Merging takes the greater of each pair of entries. It follows that merging is commutative, associative and
/// idempotent.
pub fn merges(history: &History, evidence: &mut Evidence) -> Verdict {
    for (index, asked, request) in history.requests() {
        let Request::Merge(one, other) = request else { continue };
        let merged = |answer: &Answer| if let Answer::Merged(vector) = answer { Some(vector.clone()) } else { None };
        let (answer, event) = answer_to(history, index, [], merged)?;
        let mut expected = one.clone();
        for (node, count) in &other.0 {
            let entry = expected.0.entry(*node).or_default();
            *entry = (*entry).max(*count);
        }
        evidence.count_many(MERGED, (order(one, other) == Order::Concurrent).into());
        if order(&answer, &expected) != Order::Equal {
            let shown = abbreviator(&answer, &expected);
            let happened = format!("merging {} and {} returned the wrong vector", shown(one), shown(other));
            let right = format!("{}: the greater of the two counts for each node", shown(&expected));
            let violation = Violation::of(MERGING, happened, right, shown(&answer));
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
            if let Some(sent) = partly_kept
                && carriers.iter().all(|sent| !is_included_in(sent, after))
            {
                return Err(Violation::of(
                    ALL_OR_NOTHING,
                    format!(
                        "after a crash, {}; its vector has {}'s count from {}, but lacks other counts",
                        after.as_clause(),
                        known.node,
                        sent.event.as_noun()
                    ),
                    format!("all of that message's vector, {}, or none of it", sent.stamp),
                    after.stamp.to_string(),
                )
                .about([after.node, known.node])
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
                        "{}, but that event was already counted in an earlier vector, when {}",
                        after.as_clause(),
                        other.as_clause()
                    ),
                    format!("a count for {} that is greater than in the earlier vector, {}", after.node, other.stamp),
                    after.stamp.to_string(),
                )
                .about([after.node, other.node])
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
                    "{} output the vector {old} before it crashed, but its next vector is not greater",
                    before.node
                ),
                format!("a vector greater than {old}"),
                format!("{new}, for {}", after.event.as_noun()),
            )
            .about([before.node])
            .at(after.at)
            .because(before.at));
        }
    }
    Ok(())
}
