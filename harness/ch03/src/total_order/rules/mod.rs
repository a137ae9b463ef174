//! The rules: functions that read the history of a run and say whether a promise of the contract was kept. They also
//! count evidence.
//!
//! The *participants* of a multicast are its sender and its addressees. The *stable period* starts when all faults are
//! over and every delayed message has arrived. The rules that do not depend on times are in [`deliveries`].

pub mod deliveries;

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Monitor};
use sim::{Fault, Lane, Span};

use super::contract::{APART_MS, DELIVERY_MS, Delivered, LATE_MS, Multicast, TALK_MS};
use super::world::Multicasting;
use super::{IN_TIME, NOT_STUCK, ONLY_PARTICIPANTS, OTHERS_GO_ON};
use crate::a_few;
use deliveries::{Everywhere, Once, OneOrder, SendersOrder};

pub const ALL_DELIVERED: &str = "several senders multicast to several nodes, and everything is delivered";
pub const DURING_PAUSE: &str = "a node delivers another node's multicast while a third node is paused";

/// The title of the sentence that a message long after its multicast breaks.
const TALK_ENDS: &str = "The participants of a multicast stop exchanging messages in time";

type History = processes::History<Multicasting>;
type TimedFact = processes::TimedFact<Multicasting>;

/// Counts the evidence that a run provides.
fn count_evidence(history: &History, evidence: &mut Evidence) {
    // One such run is enough, and long runs are expensive to look at.
    if history.facts.len() > 100 {
        return;
    }
    let shared = history.requests().filter(|(_, _, multicast)| multicast.to.len() > 1);
    let senders: BTreeSet<NodeId> = shared.map(|(_, request, _)| request.node).collect();
    evidence.count_many(ALL_DELIVERED, u64::from(senders.len() > 1 && history.settles(Everywhere::default()).is_ok()));
}

fn check_rule(history: &History, evidence: &mut Evidence, rule: impl Monitor<Multicasting>) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(rule)
}

/// A node delivers only multicasts that are addressed to it, and none of them twice.
pub fn once(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rule(history, evidence, Once::default())
}

/// No two nodes deliver two multicasts in opposite orders.
pub fn pairs_agree(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rule(history, evidence, OneOrder::pairwise())
}

/// The orders of all nodes fit into one sequence.
pub fn no_cycle(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rule(history, evidence, OneOrder::acyclic())
}

/// A node delivers the multicasts of one sender in the order of their requests.
pub fn senders_order(history: &History, evidence: &mut Evidence) -> Verdict {
    check_rule(history, evidence, SendersOrder::default())
}

/// When the stable period starts, in milliseconds.
fn stable_ms(history: &History) -> u64 {
    // By the fine print, a wrong wall clock is no fault and postpones no deadline.
    let is_clock = |fault: &Fault| matches!(fault, Fault::Offset { .. } | Fault::Jump { .. });
    if history.faults.iter().all(is_clock) { 0 } else { history.run.heal_ms + LATE_MS }
}

fn takes_part(node: NodeId, request: &TimedFact, multicast: &Multicast) -> bool {
    request.node == node || multicast.to.contains(&node)
}

/// Every addressee delivers a multicast soon after its request or the start of the stable period, whichever is later.
pub fn in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.check_message_limit()?;
    let stable_ms = stable_ms(history);
    let why = match stable_ms {
        0 => "the request, in a run without faults".to_owned(),
        _ => format!("the request or of the start of the stable period ({stable_ms} ms), whichever is later"),
    };
    let title = if stable_ms == 0 { IN_TIME } else { NOT_STUCK };
    check_deadlines(history, |_| title, &why, |request| Some(request.at_ms().max(stable_ms)))
}

/// Checks that every multicast is delivered in time, if `from_ms` gives its request a time to count from. `why`
/// describes that time, and `title` names the promise that a request's missed deadline breaks.
fn check_deadlines(
    history: &History,
    title: impl Fn(&TimedFact) -> &'static str,
    why: &str,
    from_ms: impl Fn(&TimedFact) -> Option<u64>,
) -> Verdict {
    let mut first_deliveries = BTreeMap::new();
    for (delivery, delivered) in history.answers() {
        first_deliveries.entry((delivery.node, *delivered)).or_insert(delivery);
    }
    for (_, request, Multicast { value, to }) in history.requests() {
        let Some(due_ms) = from_ms(request).map(|from_ms| from_ms + DELIVERY_MS) else { continue };
        let sender = request.node;
        let request_ms = request.at_ms();
        for node in to {
            let delivery = first_deliveries.get(&(*node, Delivered { sender, value: *value }));
            if delivery.is_some_and(|delivery| delivery.at_ms() <= due_ms) {
                continue;
            }
            let others = a_few(
                to.iter().filter(|node| first_deliveries.contains_key(&(**node, Delivered { sender, value: *value }))),
            );
            let violation = Violation::of(
                title(request),
                format!(
                    "{node} had not delivered value {value} by {due_ms} ms, although {sender} was asked to multicast \
                     it at {request_ms} ms"
                ),
                format!("a delivery within {DELIVERY_MS} ms of {why}"),
                delivery.map_or(format!("no delivery at {node}; {others} delivered it"), |late| {
                    format!("a delivery at {} ms", late.at_ms())
                }),
            )
            .about([*node, sender]);
            return Err(match delivery {
                Some(late) => violation.at(late.event),
                None => {
                    let words = format!("has not delivered {value} from {sender}");
                    violation.with_remark_at_ms(due_ms.min(history.run.end_ms), Lane::from(*node), words)
                }
            }
            .because(request.event));
        }
    }
    Ok(())
}

/// Nodes deliver in time during a pause, unless a chain of recent multicasts connects them to a paused node.
pub fn others_go_on(history: &History, evidence: &mut Evidence) -> Verdict {
    // `losses` lists the nodes that could not be heard, and when. In these runs, only pauses cause that.
    let pauses = history.losses();
    let Some(first_pause_ms) = pauses.iter().map(|(_, span)| span.from_ms).min() else { return Ok(()) };
    let mut may_wait: BTreeSet<NodeId> = pauses.iter().map(|(node, _)| *node).collect();
    // By the fine print "Other groups", a node may wait if it is linked to a paused node by multicasts from `APART_MS`
    // before the first pause on. This is the transitive closure: each pass adds a node, or the set is complete.
    for _ in history.nodes() {
        for (_, request, multicast) in
            history.requests().filter(|(_, request, _)| request.at_ms() + APART_MS > first_pause_ms)
        {
            if may_wait.iter().any(|node| takes_part(*node, request, multicast)) {
                may_wait.extend(multicast.to.iter().chain([&request.node]));
            }
        }
    }
    let is_paused = |at_ms| pauses.iter().any(|(_, span)| (span.from_ms..span.until_ms).contains(&at_ms));
    let goes_on = history.answers().any(|(delivery, it)| delivery.node != it.sender && is_paused(delivery.at_ms()));
    evidence.count_many(DURING_PAUSE, goes_on.into());
    history.check_message_limit()?;
    let title = |request: &TimedFact| {
        let meets = |span: &Span| span.from_ms < request.at_ms() + DELIVERY_MS && request.at_ms() < span.until_ms;
        if pauses.iter().any(|(_, span)| meets(span)) { OTHERS_GO_ON } else { IN_TIME }
    };
    let in_time = check_deadlines(
        history,
        title,
        "the request, because no recent multicast links its participants to a paused node",
        |request| {
            let processes::Fact::Request(multicast) = &request.fact else { return None };
            may_wait.iter().all(|node| !takes_part(*node, request, multicast)).then(|| request.at_ms())
        },
    );
    in_time.map_err(|violation| violation.by_fine_print("Other groups"))
}

/// Two nodes exchange messages only for a while after a multicast in which both take part.
pub fn only_participants(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let requests: Vec<_> = history.requests().collect();
    let stable_ms = stable_ms(history);
    for sends in &history.sends {
        let from = sends.from;
        let to = sends.to;
        let at_ms = sends.at_us / 1_000;
        let earlier = &requests[..requests.partition_point(|(_, request, _)| request.at_us <= sends.at_us)];
        let last =
            earlier.iter().rfind(|(_, request, it)| takes_part(from, request, it) && takes_part(to, request, it));
        let violation = match last.map(|(_, request, it)| (request, it.value, request.at_ms().max(stable_ms) + TALK_MS))
        {
            Some((_, _, until_ms)) if at_ms <= until_ms => continue,
            Some((request, value, until_ms)) => Violation::of(
                TALK_ENDS,
                format!(
                    "{from} sent a message to {to} at {at_ms} ms, long after the last multicast that involved both \
                     (value {value} from {})",
                    request.node
                ),
                format!("no message between them after {until_ms} ms: a multicast allows messages for {TALK_MS} ms"),
                format!("a message at {at_ms} ms"),
            )
            .about([from, to, request.node])
            .because(request.event),
            None => Violation::of(
                ONLY_PARTICIPANTS,
                format!("{from} sent a message to {to} at {at_ms} ms, but no multicast so far had involved both"),
                "messages only among the sender and the addressees of a multicast",
                format!("a message from {from} to {to}"),
            )
            .about([from, to]),
        };
        return Err(violation.with_remark_at_us(sends.at_us, Lane::from(from), format!("must not send to {to}")));
    }
    history.check_message_limit()
}
