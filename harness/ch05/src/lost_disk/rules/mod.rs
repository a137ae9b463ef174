//! The rules that judge a run: it is linearizable, intact nodes answer in time, and the messages fit their budget.
//!
//! A rule reads the history of the run.

#[cfg(test)]
mod tests;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes;
use render::explain::{ms, plural};
use sim::Lane;

use super::contract::{MESSAGES_PER_S, MESSAGES_PER_TASK, MESSAGES_PER_WAITING_S, Outcome, PROMPT_MS};
use super::world::Recovering;
use super::world::budget::Usage;
use super::world::health::Health;
use super::{FEW_MESSAGES, IN_TIME};
use crate::quorum_register::rules::{AnsweredOnce, describe_request};

/// Nodes that stay silent after a loss are linearizable too. They never give this evidence.
pub const SERVED: &str = "a node that has lost its disk answers a read with a value";

type History = processes::History<Recovering>;

/// Some order of the operations explains every answer.
pub fn linearizable(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.is_linearizable()
}

/// Every answer is the first to a request of its kind at its node.
pub fn answered_once(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(AnsweredOnce::default())
}

/// A node that belongs to a working majority of intact nodes answers in time. This also judges the deadline of a
/// recovery: a node that misses it is missing from such a majority.
pub fn answered_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    answered_once(history, evidence)?;
    let health = Health::of(history);
    for (index, asked, request) in history.requests() {
        let node = asked.node;
        let Some((from_ms, majority)) = health.first_chance(node, asked.at_ms()) else { continue };
        let due_ms = from_ms + PROMPT_MS;
        // A crash of the node also ends a request, because the contract lets the node forget it.
        let end = history.end_of(index, |answer| answer.id == request.id);
        if due_ms > history.run.end_ms || end.is_some_and(|end| end.at_ms() <= due_ms) {
            continue;
        }
        let names = majority.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ");
        let late = end.map_or("none".to_owned(), |end| format!("none until {}", ms(end.at_ms())));
        let what = describe_request(request);
        let violation = Violation::of(
            IN_TIME,
            format!("{node} was asked to {what} at {}, and had not responded by {}", ms(asked.at_ms()), ms(due_ms)),
            format!(
                "a response within {}, counted from {}, when a majority ({names}) was intact and free of faults",
                ms(PROMPT_MS),
                ms(from_ms)
            ),
            late + &describe_recoveries(&health, history.nodes(), from_ms),
        );
        let remark = format!("no answer to {:?}", request.id);
        return Err(violation.because(asked.event).with_remark_at_ms(due_ms, Lane::from(node), remark));
    }
    Ok(())
}

/// The deadline of the last recovery of each of these nodes, as clauses that each begin with a semicolon.
fn describe_recoveries(health: &Health, nodes: impl Iterator<Item = NodeId>, until_ms: u64) -> String {
    let last = |node: NodeId| health.recoveries.iter().rfind(|it| it.node == node && it.period_ms.end <= until_ms);
    let clauses =
        nodes.filter_map(last).map(|it| format!("; {} had until {} to recover", it.node, ms(it.period_ms.end)));
    clauses.collect()
}

/// The history is linearizable, and the answers come in time.
pub fn safe_and_live(history: &History, evidence: &mut Evidence) -> Verdict {
    history.is_linearizable()?;
    answered_in_time(history, evidence)
}

/// The messages of the whole run fit the budget.
pub fn within_message_budget(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let end_ms = history.run.end_ms;
    let usage = Usage::until_ms(history, end_ms + 1);
    if history.sent() <= usage.max_messages() {
        return Ok(());
    }
    let sent = plural(history.sent(), "message");
    let requests = plural(history.requests().count() as u64, "request");
    let losses = plural(history.disk_losses().count() as u64, "lost disk");
    let others = usage.nodes - 1;
    let expected = format!(
        "at most {}: {} per request or lost disk + {} per second of waiting ({} in total) + {} per second",
        plural(usage.max_messages(), "message"),
        MESSAGES_PER_TASK * others,
        MESSAGES_PER_WAITING_S * others,
        ms(usage.waited_ms),
        MESSAGES_PER_S * usage.nodes * others
    );
    let happened = format!("in {}, {} nodes sent {sent} for {requests} and {losses}", ms(end_ms), usage.nodes);
    let violation = Violation::of(FEW_MESSAGES, happened, expected, sent).by_fine_print("Messages");
    Err(violation.with_remark_at_ms(end_ms, Lane::WORLD, "too many messages"))
}

fn count_evidence(history: &History, evidence: &mut Evidence) {
    let losses: Vec<_> = history.disk_losses().collect();
    for (told, _) in history.answers().filter(|(_, answer)| matches!(answer.outcome, Outcome::Value(Some(_)))) {
        let has_lost_a_disk = losses.iter().any(|loss| loss.node == told.node && loss.at_us < told.at_us);
        evidence.count_many(SERVED, has_lost_a_disk.into());
    }
}
