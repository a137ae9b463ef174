//! The rules that judge the history of a Paxos run: safety, and the deadlines for a decision. They also count evidence.
//! `heal_ms` is the time at which the last fault ends.
//!
//! The term *fine print* is defined in `ch07/src/lib.rs`.

mod facts;

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact};
use render::explain::list_in_words;
use sim::{Fault, Span};

use super::contract::{DECISION_MS, Decided, Propose};
use super::world::Deciding;
use super::{ANSWERED, LEARNING, MAJORITY, MINORITY, RIVALS_END, SINGLE};

pub use facts::{Agreement, AllDecide, Validity};

pub const DECIDED: &str = "a node outputs a decision";
pub const RIVALS: &str = "two nodes are asked for different values and output a decision";
pub const AFTER_CRASH: &str = "a node outputs a decision after a crash, when there had been one before";
pub const ANSWERED_LATE: &str = "a request from before the last fault is answered after it";
pub const LEARNT: &str = "a node learns after the last fault what others have decided before";

/// The title of a missing answer in a run without faults, if no promise is about such a run.
const IN_TIME: &str = "A node that is asked outputs the decision in time";

type History = processes::History<Deciding>;

/// Counts the evidence that a run provides.
fn count_evidence(history: &History, evidence: &mut Evidence) {
    let Some((first, _)) = history.answers().next() else { return };
    evidence.count(DECIDED);
    evidence.count_many(RIVALS, has_rivals(&history.facts).into());
    let again = history.facts.iter().any(|crash| {
        let decides_again = |(observed, _): (&processes::TimedFact<Deciding>, _)| {
            observed.node == crash.node && observed.event > crash.event
        };
        matches!(crash.fact, Fact::Crashed) && crash.event > first.event && history.answers().any(decides_again)
    });
    evidence.count_many(AFTER_CRASH, again.into());
}

/// Whether two nodes were asked, and both have output a decision. No two requests ask for the same value.
fn has_rivals(facts: &[processes::TimedFact<Deciding>]) -> bool {
    let nodes_with = |is_it: fn(&Fact<Deciding>) -> bool| -> BTreeSet<NodeId> {
        facts.iter().filter(|observed| is_it(&observed.fact)).map(|observed| observed.node).collect()
    };
    let asked = nodes_with(|fact| matches!(fact, Fact::Request(_)));
    let decided = nodes_with(|fact| matches!(fact, Fact::Output(_)));
    asked.intersection(&decided).count() >= 2
}

/// Checks agreement, validity, the need for a majority, and the limit on messages. Every run is judged by this: a
/// wrong decision is not progress either.
pub fn safe(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(Agreement::default())?;
    history.keeps(Validity::default())?;
    majority_needed(history)?;
    history.check_message_limit().map_err(|violation| violation.by_fine_print("Messages"))
}

/// A node that could never reach a majority decides nothing.
fn majority_needed(history: &History) -> Verdict {
    let nodes = history.run.nodes;
    for fault in &history.faults {
        // After a partition that begins later, a minority may rightly finish a decision with answers from before it.
        let Fault::Partition { side, span: span @ Span { from_ms: 0, .. } } = fault else { continue };
        let (inside, outside): (Vec<NodeId>, Vec<NodeId>) = history.nodes().partition(|node| side.contains(node));
        for half in [inside, outside].iter().filter(|half| half.len() <= nodes / 2) {
            let early = |observed: &processes::TimedFact<Deciding>| {
                half.contains(&observed.node) && observed.at_ms() < span.until_ms
            };
            let Some((observed, Decided(value))) = history.answers().find(|(observed, _)| early(observed)) else {
                continue;
            };
            let node = observed.node;
            let at_ms = observed.at_ms();
            let names = list_in_words(half);
            return Err(Violation::of(
                MINORITY,
                format!(
                    "{node} decided {value} at {at_ms} ms, although its group ({names}) had been cut off from the start"
                ),
                format!("no decision in a group that has fewer than {} of the {nodes} nodes", nodes / 2 + 1),
                format!("a decision in a group of {}", half.len()),
            )
            .at(observed.event));
        }
    }
    Ok(())
}

/// Every node that was asked answers in time.
pub fn answered(history: &History, evidence: &mut Evidence) -> Verdict {
    safe(history, evidence)?;
    answered_in_time(history, stable_since_ms(history), evidence)?;
    never_silent(history)
}

/// By the deadline of a play, every request is answered, if a majority is up.
pub fn answered_in_a_play(history: &History, evidence: &mut Evidence) -> Verdict {
    let up = history.up.iter().filter(|up| **up).count();
    if 2 * up > history.run.nodes { answered_in_time(history, history.run.heal_ms, evidence) } else { Ok(()) }
}

/// Every request is answered in time, if the system is stable from `stable_ms` on.
fn answered_in_time(history: &History, stable_ms: u64, evidence: &mut Evidence) -> Verdict {
    for (index, request, Propose(value)) in history.requests() {
        let node = request.node;
        let due_ms = request.at_ms().max(stable_ms) + DECISION_MS;
        // A request ends with any decision of its node, or with a crash, after which the contract lets it be forgotten.
        let end = history.end_of(index, |_| true);
        if end.is_none_or(|end| end.at_ms() > due_ms) {
            let violation = Violation::of(
                promise_of_an_answer(history),
                format!(
                    "{node} was asked to propose {value} at {} ms, and had not output a decision by {due_ms} ms",
                    request.at_ms()
                ),
                describe_deadline(history, request.at_ms(), stable_ms),
                format!("{}; {}", describe_decisions(history, due_ms), describe_traffic(history, node, due_ms)),
            );
            let words = format!("still no answer to the request for {value}");
            let violation = violation.with_remark_at_ms(due_ms.min(history.run.end_ms), sim::Lane::from(node), words);
            return Err(violation.because(request.event));
        }
        let late = request.at_ms() < history.run.heal_ms && end.is_some_and(|end| end.at_ms() >= history.run.heal_ms);
        evidence.count_many(ANSWERED_LATE, late.into());
    }
    Ok(())
}

/// By when a request has to be answered, and why. Even in a run without faults, `stable_ms` may be after the request.
fn describe_deadline(history: &History, asked_ms: u64, stable_ms: u64) -> String {
    let due_ms = asked_ms.max(stable_ms) + DECISION_MS;
    if stable_ms <= asked_ms {
        format!("a decision within {DECISION_MS} ms of the request")
    } else if history.faults.is_empty() {
        format!("a decision by {due_ms} ms, which is more than {DECISION_MS} ms after the request")
    } else {
        format!("a decision by {due_ms} ms, when the system had been stable for {DECISION_MS} ms")
    }
}

/// The promise that a missing answer breaks in this run.
fn promise_of_an_answer(history: &History) -> &'static str {
    let proposers: Vec<NodeId> = history.requests().map(|(_, proposers, _)| proposers.node).collect();
    match &proposers[..] {
        _ if history.up.contains(&false) => MAJORITY,
        _ if !history.faults.is_empty() => ANSWERED,
        [_] => SINGLE,
        [first, others @ ..] if others.iter().any(|other| other != first) => RIVALS_END,
        _ => IN_TIME,
    }
}

/// When the last stable period began. If partitions are the only faults, it began after the last message that was sent
/// before `heal_ms`, because a partition makes no difference while nothing is sent (the contract's item "Silence").
fn stable_since_ms(history: &History) -> u64 {
    let is_partition = |fault: &Fault| matches!(fault, Fault::Partition { .. } | Fault::OneWay { .. });
    let after_sends = history.sends.iter().map(|sends| sends.at_us / 1_000 + 1);
    let quiet_ms = after_sends.take_while(|at_ms| *at_ms <= history.run.heal_ms).last().unwrap_or(0);
    if history.faults.iter().all(is_partition) { quiet_ms } else { history.run.heal_ms }
}

/// No request waits too long while no node sends anything. The system is stable then, even during a partition.
fn never_silent(history: &History) -> Verdict {
    // The system is not stable while nodes are paused or crash. So a run with a pause is not judged, and any other run
    // only up to its first crash.
    if history.faults.iter().any(|fault| matches!(fault, Fault::Pause { .. })) {
        return Ok(());
    }
    let crashed = history.facts.iter().find(|observed| matches!(observed.fact, Fact::Crashed));
    for (index, request, Propose(value)) in history.requests() {
        let ends = history.end_of(index, |_| true).into_iter().chain(crashed);
        let end_ms = ends.map(processes::TimedFact::at_ms).fold(history.run.end_ms, u64::min);
        let sent = history.sends.iter().map(|sends| sends.at_us / 1_000).take_while(|at_ms| *at_ms < end_ms);
        let node = request.node;
        let mut from_ms = request.at_ms();
        for until_ms in sent.chain([end_ms]) {
            if until_ms > from_ms + DECISION_MS {
                let violation = Violation::of(
                    if history.faults.is_empty() { promise_of_an_answer(history) } else { ANSWERED },
                    format!(
                        "{node} had been asked to propose {value} and had not responded, but no node sent anything \
                         from {from_ms} to {until_ms} ms"
                    ),
                    format!(
                        "a decision or a retry within {DECISION_MS} ms: a system that sends nothing counts as stable"
                    ),
                    format!("neither for {} ms", until_ms - from_ms),
                )
                .with_remark_at_ms(from_ms + DECISION_MS, sim::Lane::from(node), "has not tried again");
                return Err(violation.because(request.event).by_fine_print("Silence"));
            }
            from_ms = from_ms.max(until_ms);
        }
    }
    Ok(())
}

/// After a request in the stable period, every node that is up knows the decision.
pub fn learnt(history: &History, evidence: &mut Evidence) -> Verdict {
    let heal_ms = history.run.heal_ms;
    answered(history, evidence)?;
    let Some((_, request, _)) = history.requests().find(|(_, request, _)| request.at_ms() >= heal_ms) else {
        return Ok(());
    };
    let mut decisions = history.answers().map(|(observed, _)| observed.at_ms());
    evidence.count_many(
        LEARNT,
        u64::from(decisions.next().is_some_and(|at_ms| at_ms < heal_ms) && decisions.any(|at_ms| at_ms >= heal_ms)),
    );
    let asked_ms = request.at_ms();
    let due_ms = request.at_ms() + DECISION_MS;
    let has_decided = |node| history.answers().any(|(observed, _)| observed.node == node && observed.at_ms() <= due_ms);
    let Some(node) = history.nodes().find(|node| history.up[node.index()] && !has_decided(*node)) else {
        return Ok(());
    };
    let violation = Violation::of(
        LEARNING,
        format!(
            "{node} had not output a decision by {due_ms} ms, although {} got a request at {asked_ms} ms",
            request.node
        ),
        format!("every node that is up outputs the decision within {DECISION_MS} ms of a request to a stable system"),
        format!("{}; {}", describe_decisions(history, due_ms), describe_traffic(history, node, due_ms)),
    );
    Err(history.missing(violation, node, "has output no decision in time").because(request.event))
}

/// Which nodes had decided by that time.
fn describe_decisions(history: &History, by_ms: u64) -> String {
    let decisions = || history.answers().map(|(observed, _)| observed).take_while(|observed| observed.at_ms() <= by_ms);
    let Some(first) = decisions().next() else { return "no node had decided".to_owned() };
    let nodes: Vec<NodeId> =
        history.nodes().filter(|node| decisions().any(|observed| observed.node == *node)).collect();
    format!("{} had decided, starting at {} ms", list_in_words(&nodes), first.at_ms())
}

/// Tells whether a node gave up or was ignored: when it last sent something, and which nodes that are up sent it
/// nothing in the time for a decision.
fn describe_traffic(history: &History, node: NodeId, due_ms: u64) -> String {
    let sends = || history.sends.iter().map(|sent| (sent, sent.at_us / 1_000)).filter(|(_, at_ms)| *at_ms <= due_ms);
    let last = sends().rfind(|(sent, _)| sent.from == node);
    let own = last.map_or("had sent nothing".to_owned(), |(_, at_ms)| format!("last sent a message at {at_ms} ms"));
    let from_ms = due_ms - DECISION_MS;
    let has_sent = |other| sends().any(|(sent, at_ms)| (sent.from, sent.to) == (other, node) && at_ms >= from_ms);
    let silent: Vec<NodeId> =
        history.nodes().filter(|it| *it != node && history.up[it.index()] && !has_sent(*it)).collect();
    if silent.is_empty() {
        return format!("{node} {own}");
    }
    format!("{node} {own}; {} sent it nothing from {from_ms} to {due_ms} ms", list_in_words(&silent))
}

#[cfg(test)]
mod tests {
    use sim::EventId;

    use super::super::contract::Value;
    use super::*;

    /// Whether a run has rivals in which these nodes are asked, and then those decide.
    fn are_rivals(asked: &[usize], decided: &[usize]) -> bool {
        let requests = asked.iter().zip(0..).map(|(node, value)| (*node, Fact::Request(Propose(Value(value)))));
        let decisions = decided.iter().map(|node| (*node, Fact::Output(Decided(Value(0)))));
        let timed = |(node, fact)| {
            let node = NodeId::new(node);
            processes::TimedFact { at_us: 0, clock_ms: 0, on_arrival: false, node, event: EventId(0), fact }
        };
        has_rivals(&Vec::from_iter(requests.chain(decisions).map(timed)))
    }

    #[test]
    fn rivals_are_two_nodes_that_are_both_asked_and_both_decide() {
        assert!(are_rivals(&[0, 1], &[1, 0]));
        assert!(!are_rivals(&[0, 0], &[0, 1]));
        assert!(!are_rivals(&[0, 1], &[0, 0, 2]));
    }
}
