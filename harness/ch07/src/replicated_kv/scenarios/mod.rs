//! The basic scenarios of the replicated store, and the pieces that all its scenarios share. With `Log::Played`,
//! one extra node after the replicas simulates the log.
//!
//! `leaders` has the scenarios that replace leaders, `snapshots` those with long logs, and `small` the clusters
//! that are searched exhaustively. `traffic` generates the requests, and `ordinary` those for the scenarios that
//! exercises share.

pub mod leaders;
pub mod ordinary;
pub mod small;
pub mod snapshots;
pub mod traffic;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::extremes::Allowed;
use harness::processes::{self, Act, Aimed, Entry, Run, Who};
use harness::simulation::at;
use rand::RngExt;
use rand::seq::IndexedRandom;
use sim::swarm::Kind;
use sim::{Fault, Swarm};
use store::{Operation, Request, RequestId};

use self::traffic::Traffic;
use super::contract::PATIENCE_MS;
use super::world::{ClientAction, KEYS, Log, Serving};

type Schedule = processes::Schedule<Serving>;
type Entries = Vec<Entry<ClientAction>>;

/// The time at which the faults end in a run that has none.
const NO_FAULTS_MS: u64 = 0;

/// When the faults of most schedules end.
const HEAL_MS: u64 = 1_500;

/// The time by which there is a leader, if there are no faults.
const LEADER_BY_MS: u64 = 100;

/// The last client, which reads every key at the end. The clients before it ask during the faults.
const LAST_CLIENT: u16 = 9;

/// The faults of the shared extreme scenarios.
pub fn any_faults() -> Allowed<Serving> {
    // The contract has no limit for a run. This is about the longest that the other schedules have.
    Allowed { victims: |run| run.extra.replicas(run.nodes), ..Allowed::within(10_000) }
}

/// The same faults, in schedules whose requests are single ones, to a given replica.
pub fn few_requests() -> Allowed<Serving> {
    let fits = |schedule: &Schedule| {
        schedule.entries.iter().all(|entry| match entry {
            Entry::Ask { ask, .. } => !matches!(ask, ClientAction::Series(..) | ClientAction::Tour(..)),
            Entry::Aimed(Aimed { act, .. }) => !matches!(act, Act::Ask { ask: ClientAction::Ask(_), .. }),
            Entry::Fault(_) => true,
        })
    };
    Allowed { fits, run_ms: 16_000, ..any_faults() }
}

/// A client makes one request at a time, so those that waited behind the first need more time than [`PATIENCE_MS`].
/// Up to three requests wait behind the open one (see `store::retrying`), which makes four.
pub fn recovery_ms<E>(_: &Run<E>) -> u64 {
    4 * PATIENCE_MS
}

/// How many replicas there are.
fn replica_count(draw: &mut Draw) -> usize {
    if draw.random.random_bool(0.7) { 3 } else { 5 }
}

/// A schedule in which a client reads every key at the end.
fn schedule(log: Log, replicas: usize, mut entries: Entries, heal_ms: u64) -> Schedule {
    let asked_ms = entries.iter().map(|entry| if let Entry::Ask { at_ms, .. } = entry { *at_ms } else { 0 }).max();
    // The last reads wait for three retry intervals, so that most earlier writes are done. No rule relies on that.
    let at_ms = heal_ms.max(asked_ms.unwrap_or(0)) + 300;
    for (number, key) in (1..).zip(KEYS) {
        let operation = Operation::Get { key: key.to_owned() };
        let ask = ClientAction::Ask(Request { id: RequestId { client: LAST_CLIENT, number }, operation });
        entries.push(at(at_ms).ask(NodeId::new(0), ask));
    }
    Schedule { setup: Run::with(log.nodes(replicas), heal_ms, at_ms + PATIENCE_MS, log), entries }
}

/// The same run, but no copy of a request arrives after its answer.
pub fn without_copies(mut schedule: Schedule) -> Schedule {
    let is_copy =
        |entry: &_| matches!(entry, Entry::Aimed(Aimed { act: Act::Ask { ask: ClientAction::Late(_), .. }, .. }));
    schedule.entries.retain(|entry| !is_copy(entry));
    schedule
}

/// There are no faults, and clients don't wait until there is a leader.
///
/// It looks for a replica that does not redirect clients while it does not lead.
pub fn early_requests(draw: &mut Draw) -> Schedule {
    let replicas = replica_count(draw);
    let entries = Traffic { from_ms: 0, until_ms: 400, ..Traffic::MODERATE }.draw(replicas, &mut draw.random);
    schedule(Log::Played, replicas, entries, NO_FAULTS_MS)
}

/// Clients read and write, and nothing fails. It looks for wrong or slow answers, and for needless log entries.
pub fn no_faults(draw: &mut Draw, traffic: Traffic) -> Schedule {
    let replicas = replica_count(draw);
    schedule(Log::Played, replicas, traffic.draw(replicas, &mut draw.random), NO_FAULTS_MS)
}

/// There are no faults, and clients come in bursts: all at once, and then in quick succession.
///
/// It looks for a leader that serves one request at a time, and so misses the deadline.
pub fn crowds(draw: &mut Draw) -> Schedule {
    let replicas = replica_count(draw);
    let mut entries = Entries::new();
    for (number, at_ms) in (1..=3).zip((LEADER_BY_MS + 50..).step_by(300)) {
        let random = &mut draw.random;
        for index in 1..=random.random_range(80..=120) {
            let client = LAST_CLIENT + index;
            // The clients of the three bursts are 0, 1 and 2 ms apart.
            let at_ms = at_ms + u64::from(index) * u64::from(number - 1);
            let key = KEYS[0].to_owned();
            let value = format!("{client} ");
            let operation =
                if random.random_bool(0.5) { Operation::Get { key } } else { Operation::Put { key, value } };
            let ask = ClientAction::Ask(Request { id: RequestId { client, number }, operation });
            entries.push(at(at_ms).ask(NodeId::new(random.random_range(0..replicas)), ask));
        }
    }
    schedule(Log::Played, replicas, entries, NO_FAULTS_MS)
}

/// Three of these kinds of faults happen twice each, while clients read and write. The table chooses the kinds that
/// can break a promise, such as lost messages for a retry that takes effect twice.
pub fn random_faults(draw: &mut Draw, log: Log, kinds: &[Kind]) -> Schedule {
    let replicas = replica_count(draw);
    let swarm = Swarm { clock_error_ms: 10_000_000, ..Swarm::of(log.nodes(replicas), kinds, HEAL_MS) };
    let kinds: Vec<Kind> = kinds.sample(&mut draw.random, 3).copied().collect();
    let faults: Vec<Fault> = kinds.iter().chain(&kinds).map(|kind| swarm.one(*kind, &mut draw.random)).collect();
    let mut entries = Traffic { requests: 24, from_ms: 0, ..Traffic::LIGHT }.draw(replicas, &mut draw.random);
    // The node that simulates the log is not a real machine: faults hit its messages, but never the node itself.
    entries.extend(faults.into_iter().filter(|fault| fault.victim() != Some(NodeId::new(replicas))).map(Entry::Fault));
    schedule(log, replicas, entries, HEAL_MS)
}

/// A copy of an old request arrives at the current leader.
fn late_copy(request: Request, at_ms: u64) -> Entry<ClientAction> {
    at(at_ms).ask(Who::Leader, ClientAction::Late(request))
}

/// The only write to the first key, in a run that is about this one write.
fn only_write() -> ClientAction {
    let operation = Operation::Put { key: KEYS[0].to_owned(), value: "a ".to_owned() };
    ClientAction::Ask(Request { id: RequestId { client: 1, number: 1 }, operation })
}

/// Another client reads the key of the [`only_write`].
fn only_read() -> ClientAction {
    let operation = Operation::Get { key: KEYS[0].to_owned() };
    ClientAction::Ask(Request { id: RequestId { client: 2, number: 1 }, operation })
}
