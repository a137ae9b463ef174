//! Small clusters whose runs are all explored: two replicas, and the log as a third node.
//!
//! Each function lists the requests of one exhaustive search, the kind of its faults, and how many disruptions
//! (faults and timeouts) a run may have.

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};
use search::{About, At, Bounds, Poll, Recovery, SmallCluster};
use store::retrying::RETRY_MS;
use store::{Operation, Request, RequestId};

use super::super::contract::{Answer, Outcome, PATIENCE_MS};
use super::super::world::{KEYS, Log, Serving};

const N1: At = At::Node(0);
const N2: At = At::Node(1);

/// This client's first request, an append, at this replica.
fn append(client: u16, at: At) -> (At, Request) {
    let operation = Operation::Append { key: KEYS[0].to_owned(), value: "a ".to_owned() };
    (at, Request { id: RequestId { client, number: 1 }, operation })
}

/// This client's first request, a read, at this replica.
fn get(client: u16, at: At) -> (At, Request) {
    (at, Request { id: RequestId { client, number: 1 }, operation: Operation::Get { key: KEYS[0].to_owned() } })
}

/// The number of states after which a search stops.
const MAX_STATES: usize = 200_000;
/// The number of disruptions in a run of most searches.
const MAX_DISRUPTIONS: u8 = 3;
/// The nodes that may crash, with a bit for each: the two replicas, but not the log.
const REPLICAS: u8 = 0b011;

fn small(requests: Vec<(At, Request)>, faults: About, max_disruptions: u8) -> SmallCluster<Serving> {
    // `max_faults` lets only one disruption be something other than a timeout. With `advancing_clocks`, time advances
    // between events, which a replica needs to tell whether a confirmation came after a read.
    let bounds = Bounds::of(faults, max_disruptions, MAX_STATES)
        .with_max_faults(1)
        .with_crashing_nodes(REPLICAS)
        .with_advancing_clocks(true);
    SmallCluster { roles: &["", "", "(log)"], ..SmallCluster::new(Log::Played.configs(3), requests, bounds) }
}

/// The first leader is cut off after it got a request, and the second gets the same request.
pub fn retried() -> SmallCluster<Serving> {
    small(vec![append(1, N1), append(1, N2)], About::Partitions, MAX_DISRUPTIONS)
}

/// One client writes and another reads at the first leader. Replicas learn late what is committed, or who leads.
pub fn read_at_the_writer() -> SmallCluster<Serving> {
    small(vec![append(1, N1), get(2, N1)], About::Late, MAX_DISRUPTIONS)
}

/// One client writes at the second leader, and another reads at the first.
pub fn read_at_the_old_leader(about: About) -> SmallCluster<Serving> {
    small(vec![append(1, N2), get(2, N1)], about, MAX_DISRUPTIONS)
}

/// A client writes, and replicas crash.
pub fn crashes() -> SmallCluster<Serving> {
    let max_disruptions = 2;
    small(vec![append(1, N1)], About::Crashes, max_disruptions)
}

/// The first client's second request.
fn second_append() -> (At, Request) {
    let (at, mut request) = append(1, N1);
    request.id.number = 2;
    (at, request)
}

/// A client's requests come one after another, and then the first one comes again.
pub fn late() -> SmallCluster<Serving> {
    let max_disruptions = 1;
    small(vec![append(1, N1), second_append(), append(1, N1)], About::Partitions, max_disruptions)
}

/// A client sends its second request twice, and a copy of the first arrives at the current leader. That copy may get
/// the index that the second request should have had.
pub fn index_reused() -> SmallCluster<Serving> {
    small(
        vec![append(1, N1), second_append(), second_append(), append(1, N2), get(2, N2)],
        About::Partitions,
        MAX_DISRUPTIONS,
    )
}

/// Whatever the faults were, a client that keeps retrying is answered when they are over.
pub fn recovery() -> SmallCluster<Serving> {
    let (_, request) = append(1, N1);
    // Once the faults have stopped (`Recovery`), the client retries at the two replicas in turn.
    let poll = |turn: u64| Poll { after_ms: turn * RETRY_MS, node: (turn % 2) as usize, request: request.clone() };
    let polls = (0..PATIENCE_MS / RETRY_MS).map(poll).collect();
    let recovery = Recovery { within_ms: PATIENCE_MS, request: None };
    SmallCluster { polls, ..small(vec![append(1, N1)], About::Partitions, MAX_DISRUPTIONS) }.with_recovery(recovery)
}

/// Two clients write, and a copy of the first client's write arrives at the current leader.
fn two_puts_and_a_copy() -> Vec<(At, Request)> {
    let put = |client, at, value: &str| {
        let operation = Operation::Put { key: KEYS[0].to_owned(), value: value.to_owned() };
        (at, Request { id: RequestId { client, number: 1 }, operation })
    };
    vec![put(1, N1, "a "), put(2, N1, "b "), put(1, N2, "a ")]
}

/// The copy of a put arrives after another put has replaced its value.
pub fn repeated_put() -> SmallCluster<Serving> {
    small(two_puts_and_a_copy(), About::Partitions, MAX_DISRUPTIONS)
}

/// The same, and a third client reads.
pub fn overwritten() -> SmallCluster<Serving> {
    small([two_puts_and_a_copy(), vec![get(3, N2)]].concat(), About::Partitions, MAX_DISRUPTIONS)
}

/// A rule for clients that wait for each of the first `FIRST` answers before they make the next request.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct InTurn<R, const FIRST: usize> {
    rule: R,
    answered: usize,
}

impl<R: Monitor<Serving>, const FIRST: usize> Monitor<Serving> for InTurn<R, FIRST> {
    fn see(&mut self, node: NodeId, fact: &Fact<Serving>) -> Verdict {
        let is_answer = |answer: &Answer| !matches!(answer.outcome, Outcome::NotLeader(_));
        self.answered += usize::from(matches!(fact, Fact::Output(answer) if is_answer(answer)));
        self.rule.see(node, fact)
    }

    fn may_ask(&self, request: usize) -> bool {
        self.answered >= request.min(FIRST)
    }

    fn explain(violation: Violation, history: &[Seen<'_, Serving>]) -> Violation {
        R::explain(violation, history)
    }
}
