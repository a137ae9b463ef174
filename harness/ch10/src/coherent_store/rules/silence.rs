//! The rule that the groups of the store send each other no messages while they share no transaction and no shard
//! moves.

use std::collections::BTreeSet;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact, TimedFact};
use render::explain::{plural, thousands};
use sim::Lane;

use super::ownership::{assignments, spans_groups};
use super::{History, SILENT_AGAIN};
use crate::coherent_store::GROUP_ALONE;
use crate::coherent_store::contract::{Answer, Group, MOVED_MS, Outcome, Request, Task};
use crate::coherent_store::world::Serving;

/// Groups that have nothing to do together send each other nothing, or soon stop.
pub fn no_needless_messages(history: &History) -> Verdict {
    let assignments = assignments(history);
    let involves_several_groups = |request: &Request| match &request.task {
        Task::Assign(_) => true,
        Task::Run(operations) => spans_groups(operations, &assignments),
    };
    let groups_had_to_talk = history.requests().any(|(_, _, request)| involves_several_groups(request));
    let silent_from_ms =
        if groups_had_to_talk { history.due_ms(clients_idle_from_ms(&history.facts), MOVED_MS) } else { 0 };
    let group = |node: NodeId| history.run.extra.group_of(node);
    let servers = history.run.extra.servers();
    let is_needless = |sends: &&processes::Sends| {
        sends.at_us >= silent_from_ms * 1_000
            // Nodes from `servers` on simulate the logs, and are no replicas.
            && sends.from.index().max(sends.to.index()) < servers
            && group(sends.from) != group(sends.to)
    };
    // Takes the last such message, so that the failure report shows what keeps being sent.
    let Some(sends) = history.sends.iter().rfind(is_needless) else { return Ok(()) };
    let from = Group(group(sends.from) as u8);
    let to = Group(group(sends.to) as u8);
    let (title, since) = match silent_from_ms {
        0 => (GROUP_ALONE, "no transaction spans both groups".to_owned()),
        _ => (SILENT_AGAIN, format!("the clients had been idle for {} ms", thousands(MOVED_MS))),
    };
    let count = history.sends.iter().filter(is_needless).map(|sends| sends.count).sum();
    Err(Violation::of(
        title,
        format!(
            "{} (in {from}) sent a message to {} (in {to}) at {} ms, although {since}",
            sends.from,
            sends.to,
            thousands(sends.at_us / 1_000)
        ),
        "no messages between groups that have no work in common",
        format!("{} between groups since {} ms", plural(count, "message"), thousands(silent_from_ms)),
    )
    .about([sends.from, sends.to])
    .with_remark_at_us(sends.at_us, Lane::from(sends.from), format!("has sent {to} a message")))
}

/// From when on no client asks or waits, in milliseconds. A client waits until the first `Done` for its request.
pub fn clients_idle_from_ms(facts: &[TimedFact<Serving>]) -> u64 {
    let mut done = BTreeSet::new();
    let is_busy = |observed: &&TimedFact<Serving>| match &observed.fact {
        Fact::Request(_) => true,
        Fact::Output(Answer { id, outcome: Outcome::Done(_) }) => done.insert(*id),
        _ => false,
    };
    facts.iter().filter(is_busy).map(|observed| observed.at_us.div_ceil(1_000)).max().unwrap_or(0)
}
