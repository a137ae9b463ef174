//! The rules of shard migration. Each reads the history of a run, and returns a violation if its promise is broken.
//!
//! The facts of a history are inputs (`Request`), answers (`Output`), crashes, and the shards that a group serves after
//! a handler (`Shows`). A rule also counts evidence.

mod availability;
mod costs;
mod groups;
mod redirects;

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::processes::{self, Fact, TimedFact};
use render::explain::thousands;
use sim::Lane;
use store::{RequestId, Shard};

use super::RECOVERS;
use super::contract::{Answer, Input, Outcome, PATIENCE_MS};
use super::world::Moving;
use availability::stays;
use groups::Groups;

pub use availability::{quick, undisturbed};
pub use costs::{few_messages, nothing_left};
pub use groups::{OneGroup, Recovered};
pub use redirects::redirects_correctly;

pub const READ: &str = "a read returns what was written";
pub const REPEATED: &str = "a client retries a request that has no answer";
pub const REDIRECTED: &str = "a group says `NotMine`";
pub const MOVED: &str = "a shard is served by a different group than before";

// The titles of the sentences of the contract that have no check of their own.
const OWNER_SERVES: &str = "Every shard is served by its owner in time";
const ANSWERED: &str = "Every client gets its result in time";
const SERVER_ANSWERS: &str = "A group that serves a shard does not respond with NotMine";
const NAMES_OWNER: &str = "A NotMine response names the owner of the shard";

type History = processes::History<Moving>;

/// The groups together behave like one key-value store.
pub fn linearizable(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.is_linearizable()
}

/// Two groups never serve a shard at the same moment.
pub fn one_group(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(OneGroup::default())
}

/// Nothing is lost: no write, and no whole shard.
pub fn nothing_lost(history: &History, evidence: &mut Evidence) -> Verdict {
    linearizable(history, evidence)?;
    in_the_end(history)
}

/// Nothing is lost, and a shard that should stay never leaves, not even for a while.
pub fn unchanged(history: &History, evidence: &mut Evidence) -> Verdict {
    nothing_lost(history, evidence)?;
    stays(history)
}

/// Every shard is served by its owner in time, and in the end every client has its answer.
pub fn recovers(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    in_the_end(history)?;
    served_in_time(history)
}

/// Checks the shards at the deadline of the recovery. A run may go on after it, because clients keep asking.
fn served_in_time(history: &History) -> Verdict {
    let last_news = history.facts.iter().rfind(|observed| matches!(observed.fact, Fact::Request(Input::News(_))));
    let due_ms = history.due_ms(last_news.map_or(0, TimedFact::at_ms), PATIENCE_MS);
    let by_then = &history.facts[..history.facts.partition_point(|observed| observed.at_ms() <= due_ms)];
    let mut groups = Groups::default();
    by_then.iter().for_each(|observed| groups.record(observed));
    let Some((shard, owner)) = Shard::all().find_map(|shard| Some((shard, groups.owner_not_serving(shard)?))) else {
        return Ok(());
    };
    let number = groups.assignments.len();
    let violation = Violation::of(
        RECOVERS,
        format!("{owner} owns {shard} under assignment {number}, but does not serve it by {} ms", thousands(due_ms)),
        format!(
            "every shard is served by its owner after {} ms with no faults and no news of assignments",
            thousands(PATIENCE_MS)
        ),
        "not served",
    )
    .about([owner]);
    let remark = format!("does not serve {shard}");
    Err(with_last_server(violation, shard, by_then).with_remark_at_ms(due_ms, Lane::from(owner), remark))
}

/// Checks the final state.
fn in_the_end(history: &History) -> Verdict {
    history.settles(Recovered::default()).map_err(|violation| {
        // After faults, an unserved shard or a missing answer is reported as a failure to recover.
        let promise = if history.faults.is_empty() { violation.promise } else { Some(RECOVERS) };
        let violation = Violation { promise, ..violation };
        let mut groups = Groups::default();
        history.facts.iter().for_each(|observed| groups.record(observed));
        match Shard::all().find_map(|shard| Some((shard, groups.owner_not_serving(shard)?))) {
            Some((shard, owner)) => history.missing(
                with_last_server(violation, shard, &history.facts),
                owner,
                format!("does not serve {shard}"),
            ),
            None => violation,
        }
    })
}

/// Says which group serves a shard after these facts. If none does, says and shows when the last one stopped.
fn with_last_server(violation: Violation, shard: Shard, facts: &[TimedFact<Moving>]) -> Violation {
    let mut servers = BTreeSet::new();
    let mut stop = None;
    for observed in facts {
        match &observed.fact {
            Fact::Shows(view) if view.serves(shard) => drop(servers.insert(observed.node)),
            Fact::Shows(_) | Fact::Crashed if servers.remove(&observed.node) => stop = Some(observed),
            _ => {}
        }
    }
    match (servers.first(), stop) {
        (Some(server), _) => Violation { actual: format!("{server} serves it"), ..violation },
        (None, None) => Violation { actual: "no group has ever served it".to_owned(), ..violation },
        (None, Some(stop)) => {
            let did = if matches!(stop.fact, Fact::Crashed) { "crashed" } else { "stopped serving it" };
            let actual =
                format!("no group has served it since {} ms, when {} {did}", thousands(stop.at_ms()), stop.node);
            Violation { actual, ..violation }.because(stop.event)
        }
    }
}

fn count_evidence(history: &History, evidence: &mut Evidence) {
    let mut request_ids = BTreeSet::new();
    let mut served = BTreeMap::new();
    for observed in &history.facts {
        match &observed.fact {
            Fact::Request(Input::Request(request)) => {
                evidence.count_many(REPEATED, (!request_ids.insert(request.id)).into());
            }
            Fact::Output(Answer { outcome: Outcome::Value(value), .. }) => {
                evidence.count_many(READ, (!value.is_empty()).into());
            }
            Fact::Output(Answer { outcome: Outcome::NotMine(_), .. }) => evidence.count(REDIRECTED),
            Fact::Shows(view) => {
                for shard in Shard::all().filter(|shard| view.serves(*shard)) {
                    let before = served.insert(shard, observed.node);
                    evidence.count_many(MOVED, before.is_some_and(|before| before != observed.node).into());
                }
            }
            _ => {}
        }
    }
}

/// For each client, its last request that was answered. Copies of this request and of earlier ones need no answer.
#[derive(Default)]
struct Finished(BTreeMap<u16, u32>);

impl Finished {
    fn see(&mut self, fact: &Fact<Moving>) {
        if let Fact::Output(Answer { id, outcome: Outcome::Value(_) | Outcome::Done }) = fact {
            let last = self.0.entry(id.client).or_default();
            *last = id.number.max(*last);
        }
    }

    fn has(&self, id: RequestId) -> bool {
        self.0.get(&id.client).is_some_and(|last| id.number <= *last)
    }
}
