//! The gateway of a key-value store's node: it turns calls from Redis connections into the numbered, retried client
//! requests that the exercise's contract describes.
//!
//! The contracts have numbered clients. Each retries one request until it is answered, and only then makes the next,
//! with a higher number. Every node owns some of these clients, and keeps this rule even across a crash: a request is
//! on the disk before it is sent, and the next incarnation resumes it. So no transaction is left half done. The numbers
//! come from a [`Reservation`], so no request gets an id that a node remembers, even if that disk is lost.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::time::Duration;

use harness::processes::real::{Bytes, Reply, Store};
use serde::{Deserialize, Serialize};
use sim::disk::{Image, Write};
use sim::{NodeId, codec};
use tokio::sync::oneshot;
use tokio::time::Instant;

use crate::call::Call;
use crate::control::Identity;
use crate::marks::Issuer;
use crate::reservation::Reservation;

/// How long a client waits for an answer before it asks another node, as in the contracts; a real network adds its
/// slack. The wait grows by this much with each retry, up to `MAX_BACKOFFS` times. Otherwise a slow store would
/// spend all its time on retries.
const RETRY: Duration = Duration::from_millis(100);
const MAX_BACKOFFS: u32 = 10;

/// How long a client waits before it follows a second redirect: two nodes may name each other for a while.
const REDIRECT_DELAY: Duration = Duration::from_millis(10);

/// A client waits one more [`RETRY`] or [`REDIRECT_DELAY`] for each block of this many bytes in its request. A large
/// request takes longer, and a store may append every copy of it to its log, which makes the store slower still.
const BYTES_PER_WAIT: usize = 100_000;

/// The last request of a client, as stored on the disk.
#[derive(Default, Serialize, Deserialize)]
struct LastRequest {
    number: u32,
    shard: u8,
    request: Bytes,
}

struct Client {
    id: u16,
    last: LastRequest,
    /// The open request; `None` once it is answered.
    open: Option<OpenRequest>,
}

struct OpenRequest {
    /// The node that the client asked last, or is about to ask.
    node: NodeId,
    is_sent: bool,
    due: Instant,
    timeouts: u32,
    was_redirected: bool,
    /// Where the result goes; `None` if the request comes from an earlier incarnation.
    found: Option<oneshot::Sender<Vec<String>>>,
}

pub struct Gateway {
    store: Store,
    me: NodeId,
    nodes: usize,
    retry: Duration,
    clients: Vec<Client>,
    reservation: Reservation,
    /// Calls for which no client is free.
    waiting: VecDeque<Call>,
    /// Calls whose answer can't be trusted. They are kept until their connections give up.
    abandoned: Vec<oneshot::Sender<Vec<String>>>,
    /// For each shard, the node that answered last.
    leaders: BTreeMap<u8, NodeId>,
}

impl LastRequest {
    /// How much the size of this request adds to a wait.
    fn extra(&self, wait: Duration) -> Duration {
        wait * (self.request.0.len() / BYTES_PER_WAIT) as u32
    }
}

impl OpenRequest {
    fn new(node: NodeId, due: Instant, found: Option<oneshot::Sender<Vec<String>>>) -> Self {
        OpenRequest { node, is_sent: false, due, timeouts: 0, was_redirected: false, found }
    }
}

fn disk_key(client: u16) -> String {
    format!("the last request of client {client}")
}

impl Gateway {
    /// Boots the gateway. It is unknown whether the last requests on this disk were answered, so they are sent again.
    pub fn boot(store: Store, identity: &Identity, disk: &Image, now: Instant) -> Self {
        let Identity { node: me, nodes, slack_ms, .. } = *identity;
        let client = |id| {
            let last: Option<LastRequest> = disk.value(&disk_key(id)).and_then(codec::load);
            Client { id, open: last.is_some().then(|| OpenRequest::new(me, now, None)), last: last.unwrap_or_default() }
        };
        let clients: Vec<Client> = (1..=store.most_clients).skip(me.index()).step_by(nodes).map(client).collect();
        let in_journal = clients.iter().map(|client| client.last.number).max().unwrap_or(0);
        let known = identity.ceilings.get(Issuer::Gateway(me)).max(in_journal);
        let reservation = Reservation::open(&identity.folder, me, known);
        let retry = RETRY + Duration::from_millis(slack_ms);
        Gateway {
            store,
            me,
            nodes,
            retry,
            clients,
            reservation,
            waiting: VecDeque::new(),
            abandoned: Vec::new(),
            leaders: BTreeMap::new(),
        }
    }

    /// No request of this incarnation has a greater number.
    pub fn ceiling(&self) -> u32 {
        self.reservation.ceiling()
    }

    /// Takes note that some node knows of this gateway's numbers up to `used`. If that is news, a journal has been put
    /// back during the run, and the store may take the open requests for duplicates. So their answers are not passed on.
    pub fn skip_to(&mut self, used: u32) {
        if self.reservation.skip_to(used) {
            self.abandoned.retain(|found| !found.is_closed());
            self.abandoned.extend(self.clients.iter_mut().filter_map(|client| client.open.as_mut()?.found.take()));
        }
    }

    /// The node that acts as the client that this answer is for. Any replica may answer, even one that was not asked.
    pub fn client_node(&self, answer: &Bytes) -> NodeId {
        NodeId::new(usize::from((self.store.answer)(answer).0).saturating_sub(1) % self.nodes)
    }

    pub fn call(&mut self, call: Call) {
        self.waiting.retain(|call| !call.found.is_closed());
        self.waiting.push_back(call);
    }

    /// Gives calls to the clients that are free. The returned writes have to be synced before anything that
    /// [`due`](Gateway::due) returns leaves the node.
    pub fn begin(&mut self, now: Instant) -> io::Result<Vec<Write>> {
        let mut writes = Vec::new();
        for client in self.clients.iter_mut().filter(|client| client.open.is_none()) {
            let Some(Call { operations, found }) = self.waiting.pop_front() else { break };
            let number = self.reservation.number_after(client.last.number)?;
            let shard = operations.iter().map(|operation| (self.store.shard)(operation.key())).min().unwrap_or(0);
            client.last = LastRequest { number, shard, request: (self.store.request)(client.id, number, &operations) };
            client.open =
                Some(OpenRequest::new(self.leaders.get(&shard).copied().unwrap_or(self.me), now, Some(found)));
            writes.push(Write::Put { name: disk_key(client.id), bytes: codec::save(&client.last) });
        }
        Ok(writes)
    }

    /// The requests to send now, each with its target node.
    pub fn due(&mut self, now: Instant) -> Vec<(NodeId, Bytes)> {
        let mut requests = Vec::new();
        for client in &mut self.clients {
            let Some(open) = client.open.as_mut().filter(|open| open.due <= now) else { continue };
            if open.is_sent {
                open.node = NodeId::new((open.node.index() + 1) % self.nodes);
                open.timeouts += 1;
            }
            open.is_sent = true;
            open.due = now + self.retry * (open.timeouts + 1).min(MAX_BACKOFFS) + client.last.extra(RETRY);
            requests.push((open.node, client.last.request.clone()));
        }
        requests
    }

    /// When there is something to do next.
    pub fn next(&self, now: Instant) -> Option<Instant> {
        let due = |client: &Client| match &client.open {
            Some(open) => Some(open.due),
            None => (!self.waiting.is_empty()).then_some(now),
        };
        self.clients.iter().filter_map(due).min()
    }

    pub fn answer(&mut self, answer: &Bytes, now: Instant) {
        let (id, number, reply) = (self.store.answer)(answer);
        let is_asking = |client: &&mut Client| (client.id, client.last.number) == (id, number);
        let Some(client) = self.clients.iter_mut().find(is_asking) else { return };
        let Some(open) = &mut client.open else { return };
        match reply {
            Reply::Done(values) => {
                self.leaders.insert(client.last.shard, open.node);
                if let Some(found) = open.found.take() {
                    found.send(values).ok();
                }
                client.open = None;
            }
            Reply::Elsewhere(other) => {
                let next = NodeId::new((open.node.index() + 1) % self.nodes);
                open.node = other.filter(|other| other.index() < self.nodes).unwrap_or(next);
                open.due =
                    if open.was_redirected { now + REDIRECT_DELAY + client.last.extra(REDIRECT_DELAY) } else { now };
                open.is_sent = false;
                open.was_redirected = true;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use check::objects::MapInput;

    use std::path::Path;

    use ch07::replicated_kv::{Answer, Outcome, Request, RequestId};

    use super::*;

    /// The folder of a new cluster.
    fn folder() -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        Reservation::create(folder.path(), NodeId::new(1)).unwrap();
        folder
    }

    /// The second of three nodes, with the clients 2 and 5.
    fn gateway(folder: &Path, disk: &Image, now: Instant) -> Gateway {
        let store = ch07::replicated_kv::remote().real.store.unwrap();
        Gateway::boot(Store { most_clients: 6, ..store }, &Identity::among_three(NodeId::new(1), folder), disk, now)
    }

    fn call(gateway: &mut Gateway) -> oneshot::Receiver<Vec<String>> {
        let (found, receiver) = oneshot::channel();
        gateway.call(Call { operations: vec![MapInput::Get { key: "x".to_owned() }], found });
        receiver
    }

    fn due_requests(gateway: &mut Gateway, now: Instant) -> Vec<String> {
        gateway.due(now).iter().map(|(node, request)| format!("{node} {:?}", request.read::<Request>().id)).collect()
    }

    fn answer(client: u16, number: u32, outcome: Outcome) -> Bytes {
        Bytes::of(&Answer { id: RequestId { client, number }, outcome })
    }

    #[test]
    fn a_request_keeps_its_id_from_node_to_node_until_it_is_answered() {
        let now = Instant::now();
        let folder = folder();
        let mut gateway = gateway(folder.path(), &Image::default(), now);
        let mut found = call(&mut gateway);
        gateway.begin(now).unwrap();
        assert_eq!(due_requests(&mut gateway, now), ["n2 c2#1"]);
        gateway.answer(&answer(2, 1, Outcome::NotLeader(Some(NodeId::new(2)))), now);
        assert_eq!(due_requests(&mut gateway, now), ["n3 c2#1"]);
        assert_eq!(due_requests(&mut gateway, now + RETRY), ["n1 c2#1"]);
        gateway.answer(&answer(2, 1, Outcome::Value("first".to_owned())), now);
        assert_eq!(found.try_recv().unwrap(), ["first"]);
        let mut found = call(&mut gateway);
        gateway.begin(now).unwrap();
        assert_eq!(due_requests(&mut gateway, now), ["n1 c2#2"], "who has answered is asked first");
        gateway.answer(&answer(2, 1, Outcome::Value("a late copy".to_owned())), now);
        assert!(found.try_recv().is_err());
    }

    #[test]
    fn the_wait_grows_with_each_retry_up_to_a_limit() {
        let mut now = Instant::now();
        let folder = folder();
        let mut gateway = gateway(folder.path(), &Image::default(), now);
        let _found = call(&mut gateway);
        gateway.begin(now).unwrap();
        for factor in (1..=10).chain([10]) {
            assert_eq!(gateway.due(now).len(), 1);
            now += factor * RETRY;
            assert_eq!(gateway.next(now), Some(now));
        }
    }

    #[test]
    fn a_large_request_is_repeated_later_than_a_small_one() {
        let now = Instant::now();
        let folder = folder();
        let mut gateway = gateway(folder.path(), &Image::default(), now);
        let (found, _receiver) = oneshot::channel();
        let put = MapInput::Put { key: "x".to_owned(), value: "v".repeat(1_000_000) };
        gateway.call(Call { operations: vec![put], found });
        gateway.begin(now).unwrap();
        assert_eq!(gateway.due(now).len(), 1);
        assert_eq!(gateway.next(now), Some(now + 11 * RETRY));
        for delay in [Duration::ZERO, 11 * REDIRECT_DELAY] {
            gateway.answer(&answer(2, 1, Outcome::NotLeader(None)), now);
            assert_eq!(gateway.next(now), Some(now + delay));
        }
    }

    #[test]
    fn the_next_incarnation_goes_on_with_what_was_open_and_uses_no_id_twice() {
        let now = Instant::now();
        let mut disk = Image::default();
        let folder = folder();
        let mut first = gateway(folder.path(), &disk, now);
        let _found = [call(&mut first), call(&mut first)];
        first.begin(now).unwrap().iter().for_each(|write| disk.apply(write));
        let mut second = gateway(folder.path(), &disk, now);
        let _found = call(&mut second);
        assert!(second.begin(now).unwrap().is_empty(), "no client is free");
        assert_eq!(due_requests(&mut second, now), ["n2 c2#1", "n2 c5#1"]);
        second.answer(&answer(5, 1, Outcome::Done), now);
        assert_eq!(second.next(now), Some(now));
        second.begin(now).unwrap();
        assert_eq!(due_requests(&mut second, now), ["n2 c5#10001"]);
    }

    #[test]
    fn an_answer_is_not_passed_on_if_a_node_turns_out_to_know_greater_numbers() {
        let now = Instant::now();
        let folder = folder();
        let mut gateway = gateway(folder.path(), &Image::default(), now);
        for (number, known, is_trusted) in [(1, 10_000, true), (2, 30_000, false), (30_001, 40_000, true)] {
            let mut found = call(&mut gateway);
            gateway.begin(now).unwrap();
            assert_eq!(due_requests(&mut gateway, now), [format!("n2 c2#{number}")]);
            gateway.skip_to(known);
            gateway.answer(&answer(2, number, Outcome::Done), now);
            assert_eq!(found.try_recv().is_ok(), is_trusted, "{number}");
        }
    }

    #[test]
    fn an_incarnation_with_an_empty_disk_uses_no_id_of_an_earlier_one() {
        let now = Instant::now();
        let folder = folder();
        for name in ["n2 c2#1", "n2 c2#10001", "n2 c2#20001"] {
            let mut gateway = gateway(folder.path(), &Image::default(), now);
            let _found = call(&mut gateway);
            gateway.begin(now).unwrap();
            assert_eq!(due_requests(&mut gateway, now), [name]);
        }
    }
}
