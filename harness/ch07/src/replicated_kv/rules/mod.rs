//! The rules that judge the history of a run of the replicated store: linearizability, redirects, deadlines, and the
//! number of log entries. A rule also counts evidence. The rules that read one fact at a time are in `monitors`.

mod monitors;

use std::collections::{BTreeMap, BTreeSet};

use check::Client;
use check::objects::{Map, MapInput, MapOutput};
use explore::{Evidence, Verdict, Violation};

use harness::processes::answer_kinds::RIGHT_KIND;
use harness::processes::linearizable::LinearizableWorkload;
use harness::processes::{self, Fact, TimedFact};
use render::explain::{plural, thousands};
use sim::{EventId, Lane};
use store::retrying::Answered;
use store::{Operation, Request, RequestId};

pub use self::monitors::{Alike, Once, SnapshotsKept};
use super::contract::{Answer, Outcome, READ_MS, SPARE_ENTRIES, WRITE_MS};
use super::world::{KEYS, Serving, View};
use super::{ANSWERED, ANY_FAULTS, FREE_READS, FRESH_READS, READS, REDIRECTS, SOON};

pub const READ: &str = "a read returns what was written";
pub const REPEATED: &str = "a client retries a request that has no answer";
pub const NEW_LEADER: &str = "another replica becomes the leader";
pub const NON_LEADER_ASKED: &str = "a client asks a replica that does not lead";
pub const RESTORED: &str = "a replica starts from a snapshot";

// The sentences of the contract that have no check of their own.
const LEADER_SERVES: &str = "The leader never redirects a client";
const ONLY_WRITES: &str = "Replicas propose entries only for writes";

type History = processes::History<Serving>;

/// The replicas look like one store.
pub fn linearizable(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    is_linearizable(history)
}

/// Checks linearizability. A violation is titled with the most specific promise that it breaks.
fn is_linearizable(history: &History) -> Verdict {
    history.is_linearizable().map_err(|violation| match violation.focus {
        _ if violation.promise == Some(RIGHT_KIND) => violation,
        _ if history.faults.is_empty() => Violation { promise: Some(READS), ..violation },
        Some(answer) if is_out_of_date(history, answer) == Some(true) => {
            Violation { promise: Some(FRESH_READS), ..violation }
        }
        _ => violation,
    })
}

/// Whether this answer is a stale read: the key once had that string, but some replica had applied a newer one before
/// the read began. `None` if that can't be told. It only chooses the title of a failure.
fn is_out_of_date(history: &History, answer: EventId) -> Option<bool> {
    let (_, Answer { id, outcome }) = history.answers().find(|(observed, _)| observed.event == answer)?;
    let Outcome::Value(value) = outcome else { return None };
    let (began, _, request) = history.requests().find(|(.., request)| request.id == *id)?;
    let key = KEYS.iter().position(|key| *key == request.operation.key())?;
    let views = |facts: usize| {
        history.facts[..facts].iter().filter_map(|observed| match &observed.fact {
            Fact::Shows(view) => Some(view),
            _ => None,
        })
    };
    let had_it = views(history.facts.len()).filter(|view| view.strings.get(key) == Some(value));
    let last_index = had_it.map(|view| view.applied).max()?;
    Some(views(began).any(|view| view.applied > last_index))
}

/// Replicas that have applied the same entries are [`Alike`].
pub fn alike(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    history.keeps(Alike::default())
}

/// Each write takes effect [`Once`].
pub fn once(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    history.keeps(Once::default())
}

/// Snapshots are [kept](SnapshotsKept) often, and are small.
pub fn kept(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    history.keeps(SnapshotsKept::default())
}

/// The replicas are alike, and look like one store.
pub fn restored(history: &History, evidence: &mut Evidence) -> Verdict {
    alike(history, evidence)?;
    is_linearizable(history)
}

/// The replicas look like one store, and every client is answered.
pub fn answered_and_linearizable(history: &History, evidence: &mut Evidence) -> Verdict {
    answered(history, evidence)?;
    is_linearizable(history)
}

/// Every client has its answer in the end.
pub fn answered(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    let after_faults = (!history.faults.is_empty()).then_some(ANSWERED);
    history
        .settles(Answered::default())
        .map_err(|violation| Violation { promise: after_faults.or(violation.promise), ..violation })
}

/// Counts the evidence of a run.
fn count_evidence(facts: &[TimedFact<Serving>], evidence: &mut Evidence) {
    let mut requested = BTreeSet::new();
    let mut leaders = BTreeSet::new();
    let mut restored = BTreeMap::new();
    for observed in facts {
        match &observed.fact {
            Fact::Request(request) => evidence.count_many(REPEATED, (!requested.insert(request.id)).into()),
            Fact::Output(Answer { outcome: Outcome::Value(value), .. }) => {
                evidence.count_many(READ, (!value.is_empty()).into());
            }
            Fact::Shows(view) => {
                if let Some(since) = view.leads_since {
                    evidence.count_many(NEW_LEADER, (leaders.insert(since) && leaders.len() > 1).into());
                }
                let before = restored.insert(observed.node, view.restored).unwrap_or(0);
                evidence.count_many(RESTORED, (view.restored > before).into());
            }
            Fact::Crashed => drop(restored.remove(&observed.node)),
            _ => {}
        }
    }
}

/// Whether the replica learns of another leader, or of its own leadership, in the very microsecond of this request. The
/// history then doesn't say which of the two it has handled first.
fn meets_a_change_of_leader(history: &History, request: usize) -> bool {
    let arrival = &history.facts[request];
    let standing = |view: &View| (view.leader, view.leads_since);
    let before = history.view(arrival.node, request).map(standing);
    let mut at_once = history.facts[request..].iter().take_while(|observed| observed.at_us == arrival.at_us);
    at_once.any(|observed| {
        observed.node == arrival.node && matches!(&observed.fact, Fact::Shows(view) if Some(standing(view)) != before)
    })
}

/// A leader accepts requests. Any other replica says immediately that it does not lead.
pub fn refuses_unless_leading(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    for (index, arrival, request) in history.requests() {
        let leads = history.view(arrival.node, index).is_some_and(|view| view.leads_since.is_some());
        // The schedule chooses the replica, and the log the leader, so every store gives this evidence.
        evidence.count_many(NON_LEADER_ASKED, (!leads).into());
        let is_answer = |answer: &Answer| answer.id == request.id;
        // A handler takes no simulated time, so an answer "in the same handler" has the time of the request.
        let end = history.end_of(index, is_answer).filter(|end| end.at_us == arrival.at_us);
        let output = match end.map(|end| &end.fact) {
            Some(Fact::Output(answer)) => Some(answer),
            _ => None,
        };
        let leader = history.view(arrival.node, index).and_then(|view| view.leader);
        // At a leader, any `NotLeader` is a violation. At another replica, only one that names the known leader is the
        // required answer. So exactly one of `leads` and `refuses` has to be true.
        let refuses = output.is_some_and(|answer| match answer.outcome {
            Outcome::NotLeader(named) => leads || named == leader,
            _ => false,
        });
        if leads == refuses && !meets_a_change_of_leader(history, index) {
            let node = arrival.node;
            let (role, expected) = if leads {
                ("the leader", "the result, once it is available: clients have no other replica to ask".to_owned())
            } else {
                let leader = leader.map_or("None".to_owned(), |leader| format!("Some({leader})"));
                ("not the leader", format!("`NotLeader({leader})` in the same handler, as its `Standing` says"))
            };
            let did = match output {
                Some(_) if leads => "responded with `NotLeader` to",
                Some(_) => "gave the wrong response to",
                None => "did not immediately redirect",
            };
            let violation = Violation::of(
                if leads { LEADER_SERVES } else { REDIRECTS },
                format!("{node}, which is {role}, {did} `{}` ({:?})", request.operation, request.id),
                expected,
                output.map_or("no response in that handler".to_owned(), |answer| format!("{node} {answer}")),
            );
            return Err(violation.about([node]).at(end.unwrap_or(arrival).event).because(arrival.event));
        }
    }
    Ok(())
}

/// Whether this is a late copy: its client already has an answer to this request or to a later one. Nobody waits for
/// the answer to a late copy.
fn is_late(history: &History, index: usize, id: RequestId) -> bool {
    history.facts[..index].iter().any(|observed| match &observed.fact {
        Fact::Output(Answer { id: other, outcome: Outcome::Value(_) | Outcome::Done }) => {
            other.client == id.client && other.number >= id.number
        }
        _ => false,
    })
}

/// A leader answers in time.
pub fn answers_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    for (index, arrival, request) in history.requests() {
        let leads = history.view(arrival.node, index).is_some_and(|view| view.leads_since.is_some());
        if !leads || is_late(history, index, request.id) || meets_a_change_of_leader(history, index) {
            continue;
        }
        let max_ms = if matches!(request.operation, Operation::Get { .. }) { READ_MS } else { WRITE_MS };
        let end = history.end_of(index, |answer| answer.id == request.id);
        let took_ms = end.map(|end| (end.at_us - arrival.at_us) / 1_000);
        if took_ms.is_none_or(|took_ms| took_ms > max_ms) {
            let took = took_ms.map_or("no response".to_owned(), |took_ms| format!("it took {took_ms} ms"));
            let Request { id, operation } = request;
            let happened = format!("{}, the leader, did not respond to `{operation}` ({id:?}) in time", arrival.node);
            let expected = format!("a response within {max_ms} ms of the request at {} ms", thousands(arrival.at_ms()));
            let lane = Lane::from(arrival.node);
            let words = format!("has not answered {:?}", request.id);
            let due_us = arrival.at_us + max_ms * 1_000;
            return Err(Violation::of(SOON, happened, expected, took)
                .about([arrival.node])
                .with_remark_at_us(due_us, lane, words)
                .because(arrival.event));
        }
    }
    Ok(())
}

/// Replicas propose entries for writes, and almost nothing else.
pub fn proposes_only_writes(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(&history.facts, evidence);
    let is_write = |operation: &Operation| !matches!(operation, Operation::Get { .. });
    let writes = history.requests().filter(|(_, _, request)| is_write(&request.operation)).count() as u64;
    let reads = history.requests().count() as u64 - writes;
    // Retries are among the `writes`, because the contract allows an entry for each ("Counting entries").
    let max_entries = writes + SPARE_ENTRIES;
    let views = history.facts.iter().filter_map(|observed| match &observed.fact {
        Fact::Shows(view) => Some((view.proposed, observed.event)),
        _ => None,
    });
    let (entries, event) = views.max_by_key(|(entries, _)| *entries).expect("replicas are seen");
    if entries <= max_entries {
        return Ok(());
    }
    let title = if reads > 0 { FREE_READS } else { ONLY_WRITES };
    let writes = plural(writes, "write");
    let reads = plural(reads, "read");
    let happened = format!("the replicas added {entries} entries to the log for {writes} and {reads}");
    let expected =
        format!("at most {max_entries} entries: one for each write, none for a read, and {SPARE_ENTRIES} spare");
    let violation = Violation::of(title, happened, expected, format!("{entries} entries"));
    Err(violation.by_fine_print("Counting entries").at(event))
}

impl LinearizableWorkload for Serving {
    type Object = Map;

    const IS_REPEATED: bool = true;
    const PROMISE: Option<&'static str> = Some(ANY_FAULTS);

    fn caller(request: &Request) -> Client {
        Client(request.id.client.into())
    }

    fn call(request: &Request) -> MapInput {
        request.operation.call()
    }

    fn returned(request: &Request, answer: &Answer) -> Option<MapOutput> {
        match (&request.operation, &answer.outcome) {
            _ if request.id != answer.id => None,
            (Operation::Get { .. }, Outcome::Value(value)) => Some(MapOutput::Value(value.clone())),
            (Operation::Put { .. } | Operation::Append { .. }, Outcome::Done) => Some(MapOutput::Done),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use harness::NodeId;
    use harness::processes::{Monitor, Seen};

    use super::super::world::View;
    use super::*;

    #[test]
    fn clients_that_share_a_lane_keep_their_own_numbers_in_a_history() {
        let get =
            |client| Request { id: RequestId { client, number: 1 }, operation: Operation::Get { key: "x".into() } };
        assert_eq!([3, 11, 12].map(|client| Serving::caller(&get(client))), [3, 11, 12].map(Client));
    }

    #[test]
    fn only_a_snapshot_that_a_replica_is_handed_counts_as_restored() {
        let count = |facts: Vec<Fact<Serving>>| {
            let node = NodeId::new(0);
            let timed = |fact| TimedFact { at_us: 0, clock_ms: 0, on_arrival: false, node, event: EventId(0), fact };
            let mut evidence = Evidence::default();
            count_evidence(&Vec::from_iter(facts.into_iter().map(timed)), &mut evidence);
            evidence.of(RESTORED)
        };
        let shows = |applied, restored| Fact::Shows(View { applied, kept: (32, 9), restored, ..View::default() });
        assert_eq!(count(vec![shows(32, 0), shows(33, 0)]), 0, "it has taken the snapshot itself");
        assert_eq!(count(vec![shows(35, 32), shows(36, 32)]), 1);
        assert_eq!(count(vec![shows(32, 32), Fact::Crashed, shows(32, 32)]), 2);
    }

    #[test]
    fn a_repeated_write_is_explained_by_its_first_and_last_attempt() {
        let append = |client, value: &str| {
            let operation = Operation::Append { key: KEYS[0].to_owned(), value: value.to_owned() };
            Fact::Request(Request { id: RequestId { client, number: 1 }, operation })
        };
        let shows = Fact::Shows(View { strings: vec!["b a a ".to_owned()], ..View::default() });
        let facts = [append(2, "b "), append(1, "a "), append(1, "a "), append(1, "a "), append(2, "b "), shows];
        let node = NodeId::new(0);
        let history: Vec<_> =
            facts.iter().zip(0..).map(|(fact, event)| Seen { at_us: 0, node, event: EventId(event), fact }).collect();

        let mut once = Once::default();
        let violation = facts.iter().try_for_each(|fact| once.see(node, fact)).unwrap_err();
        assert_eq!(
            violation.happened,
            "n1's value for key x contains \"a \" 2 times, after only 1 request to write it"
        );
        // `explain` finds the attempts in the history, so it also works with an empty violation.
        assert_eq!(*Once::explain(Violation::default(), &history).because, [EventId(1), EventId(3)]);
    }
}
