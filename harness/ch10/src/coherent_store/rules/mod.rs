//! The rules of the sharded store. Each reads the history of a run, and returns a violation if its promise is broken.
//!
//! The facts of a history are requests (`Request`), answers (`Output`) and the states of replicas (`Shows`). A rule
//! also counts evidence. This file combines the checks of its submodules.

mod deadlines;
mod ownership;
mod replicas;
mod serializability;
mod silence;
mod snapshots;
mod stuck;

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Fact, Workload};
use render::explain::{plural, thousands};
use store::{Shard, shard_of};

use super::PLACED;
use super::contract::{Answer, Assignment, CLIENT_MESSAGES, Group, MOVED_MS, Outcome, Request, SPARE_MESSAGES, Task};
use super::world::{KEYS, Serving, View};
use deadlines::{all_deadlines, single_group_deadlines};
use ownership::{assignments, spans_groups};
use replicas::{Alike, Exclusive};
use silence::no_needless_messages;
use snapshots::SmallStates;
use stuck::{answered, unserved};

pub use serializability::{Once, Serializable, SerializableAndOnce, serializable};

// The kinds of evidence.
pub const READ: &str = "a transaction reads what another one has appended";
pub const REPEATED: &str = "a client retries a request that has no answer";
pub const MOVED: &str = "a shard is served by another group";
pub const SHARED: &str = "a transaction of several groups is answered";

// The titles of the sentences of the contract that have no check of their own.
const SERIALIZABLE: &str = "Transactions take effect one after another";
const LIST_FOR_EACH_READ: &str = "A response has one list for each read";
const SAME_ANSWER: &str = "A retry gets the same response";
const IN_TIME: &str = "Without faults, a transaction gets its result in time";
const EXCLUSIVE: &str = "Two groups never serve the same shard";
const SILENT_AGAIN: &str = "Groups stop sending each other messages once the clients are idle";
const NO_STRAY_LISTS: &str = "In the end, a replica holds only the lists of its own shards";

type History = processes::History<Serving>;

fn count_evidence(history: &History, evidence: &mut Evidence) {
    let mut asked = BTreeMap::new();
    let first = BTreeSet::from([history.run.extra.first()]);
    let mut serving_group = [None; store::SHARDS];
    for observed in &history.facts {
        match &observed.fact {
            Fact::Request(Request { id, task }) => {
                let is_shared = matches!(task, Task::Run(operations) if spans_groups(operations, &first));
                evidence.count_many(REPEATED, asked.insert(*id, is_shared).is_some().into());
            }
            Fact::Output(Answer { id, outcome: Outcome::Done(lists) }) => {
                evidence.count_many(SHARED, asked.get(id).copied().unwrap_or(false).into());
                evidence.count_many(READ, lists.iter().any(|list| !list.is_empty()).into());
            }
            Fact::Shows(view) => {
                let group = history.run.extra.group_of(observed.node);
                for (serving_group, _) in serving_group.iter_mut().zip(view.serves).filter(|(_, serves)| *serves) {
                    evidence
                        .count_many(MOVED, serving_group.replace(group).is_some_and(|before| before != group).into());
                }
            }
            _ => {}
        }
    }
}

/// The first check of each run. A run with too many messages was stopped, and shows nothing else.
fn within_budget(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let (requests, clients) = history.run.extra.asked;
    let explained = |violation: Violation| Violation {
        happened: format!(
            "{} were sent in {} ms, which is over the limit",
            violation.actual,
            thousands(history.run.end_ms)
        ),
        expected: format!(
            "at most {}: {CLIENT_MESSAGES} × {}, plus ({CLIENT_MESSAGES} × {} + {}) per second",
            thousands(Serving::max_messages(&history.run)),
            plural(requests, "request"),
            plural(clients, "client"),
            thousands(SPARE_MESSAGES)
        ),
        ..violation
    };
    history.check_message_limit().map_err(|violation| explained(violation).by_fine_print("Messages"))
}

/// The store looks like one machine.
pub fn one_machine(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    serializable(history)
}

/// The store looks like one machine, and every client is answered.
pub fn serializable_and_answered(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    serializable(history)?;
    answered(history)
}

/// A retry gets the same answer, and nothing is appended twice.
pub fn once(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    history.keeps(Once::default())
}

/// The store looks like one machine, also to a client that retries.
pub fn serializable_and_once(history: &History, evidence: &mut Evidence) -> Verdict {
    one_machine(history, evidence)?;
    history.keeps(Once::default())
}

/// Snapshots are taken often and are small, and nothing is lost by that.
pub fn small_states(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    history.keeps(SmallStates::default())?;
    serializable(history)?;
    answered(history)
}

/// Replicas that have applied the same entries have the same state, in a run within the budget of messages.
pub fn alike(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    same_states(history)
}

/// Replicas that have applied the same entries have the same state.
pub fn same_states(history: &History) -> Verdict {
    history.keeps(Alike { replicas: history.run.extra.replicas, known: BTreeMap::new() })
}

/// A transaction of one group is answered soon, and the other groups hear nothing of it.
pub fn groups_are_independent(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    // The contract has this deadline only without faults.
    if history.faults.is_empty() {
        single_group_deadlines(history)?;
    }
    no_needless_messages(history)
}

/// A transaction without conflicts is answered soon, and sooner still if its keys are in one group. With conflicts, no
/// transaction waits forever. There is no time limit for a transaction on a shard that moves, or for those that wait
/// for it.
pub fn answered_soon(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    serializable(history)?;
    all_deadlines(history)?;
    answered(history)
}

/// Two groups never serve the same shard.
pub fn exclusive(history: &History) -> Verdict {
    // If a crash interrupts a handler, what it applied before the crash was never observed. A group may then have given
    // a shard away, and still seem to serve it.
    if history.facts.iter().any(|observed| matches!(observed.fact, Fact::Interrupted)) {
        return Ok(());
    }
    history.keeps(Exclusive { replicas: history.run.extra.replicas, latest: BTreeMap::new() })
}

/// In the end each shard is served by its owner, and no other group serves it or holds its lists. Two groups never
/// serve it at once.
pub fn placed(history: &History, evidence: &mut Evidence) -> Verdict {
    within_budget(history, evidence)?;
    serializable(history)?;
    exclusive(history)?;
    let last = assignments(history).pop_last().expect("there is a first one");
    for node in history.nodes().take(history.run.extra.servers()) {
        let Some(view) = history.view(node, history.facts.len()) else { continue };
        holds_only_its_shards(history, node, view, &last)?;
    }
    no_needless_messages(history)
}

/// A replica with this final view serves exactly the shards of its group, and has no lists of other shards.
fn holds_only_its_shards(history: &History, node: NodeId, view: &View, last: &Assignment) -> Verdict {
    let group = Group(history.run.extra.group_of(node) as u8);
    let expected = format!(
        "shards are placed as in assignment {last:?}, once all groups have known it for {} ms without a fault",
        thousands(MOVED_MS)
    );
    for shard in Shard::all() {
        let owner = last.owner(shard);
        let serves = view.serves[usize::from(shard.0)];
        if serves != (owner == group) {
            let does = if serves { "still serves" } else { "does not serve" };
            let violation = Violation::of(
                PLACED,
                format!("{node} (in {group}) {does} {shard}, which belongs to {owner}"),
                expected,
                format!("{node} {does} it"),
            );
            let violation = match unserved(history, shard).filter(|_| !serves) {
                Some((actual, stop)) => Violation { actual, ..violation }.because(stop.event),
                None => violation,
            };
            return Err(history.missing(violation.about([node]), node, format!("{does} {shard}")));
        }
    }
    let is_stray = |(key, list): &(&str, &Vec<u32>)| last.owner(shard_of(key)) != group && !list.is_empty();
    if let Some((key, list)) = KEYS.into_iter().zip(&view.lists).find(is_stray) {
        let happened = format!(
            "{node} (in {group}) still holds a list for key {key}, which belongs to {}",
            last.owner(shard_of(key))
        );
        return Err(history.missing(
            Violation::of(NO_STRAY_LISTS, happened, expected, format!("{list:?}")).about([node]),
            node,
            format!("still holds {key}"),
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use harness::processes::{Run, TimedFact};
    use sim::EventId;
    use store::RequestId;

    use super::silence::clients_idle_from_ms;
    use super::*;
    use crate::coherent_store::world::Layout;

    #[test]
    fn a_client_waits_until_the_first_answer_to_its_request() {
        let id = RequestId { client: 1, number: 1 };
        let node = NodeId::new(0);
        let at = |at_us, fact| TimedFact { at_us, clock_ms: 0, on_arrival: false, node, event: EventId(0), fact };
        let done = || Fact::Output(Answer { id, outcome: Outcome::Done(Vec::new()) });
        let asked = Fact::Request(Request { id, task: Task::Run(Vec::new()) });
        assert_eq!(clients_idle_from_ms(&[at(100_000, asked), at(179_500, done()), at(900_000, done())]), 180);
    }

    #[test]
    fn an_old_request_may_get_any_answer_as_soon_as_the_next_is_made() {
        use harness::processes::Monitor;
        let id = |number| RequestId { client: 1, number };
        let asked = |number| Fact::Request(Request { id: id(number), task: Task::Run(Vec::new()) });
        let done = |lists| Fact::Output(Answer { id: id(1), outcome: Outcome::Done(lists) });
        let is_kept = |third| {
            let mut rule = Once::default();
            let facts = [asked(1), done(vec![vec![7]]), third, done(Vec::new())];
            facts.iter().all(|fact| rule.see(NodeId::new(0), fact).is_ok())
        };
        assert_eq!([asked(1), asked(2)].map(is_kept), [false, true]);
    }

    #[test]
    fn the_second_in_which_a_run_ends_has_all_its_messages() {
        let max_messages = |end_ms| Serving::max_messages(&Run::with(8, 0, end_ms, Layout::new(2, 3)));
        assert_eq!([1_999, 2_000, 2_999].map(max_messages), [2, 3, 3].map(|seconds| seconds * SPARE_MESSAGES));
    }
}
