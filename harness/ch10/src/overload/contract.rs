//! What you implement, and what gate, machine and clients send each other.

use std::convert::Infallible;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// How many jobs the machine can do at once without getting slower.
pub const SLOTS: usize = 4;

/// About how many jobs the machine finishes in a second, at best.
pub const CAPACITY_PER_S: u64 = 100;

/// How long an application waits for an answer, in milliseconds.
pub const PATIENCE_MS: u64 = 500;

/// How soon a request is served under light load, in milliseconds.
pub const PROMPT_MS: u64 = 150;

/// How long the gate may keep a call waiting, in milliseconds.
pub const DECISION_MS: u64 = 120;

/// The least time between two calls for one request, in milliseconds.
pub const BACKOFF_MS: u64 = 50;

// ANCHOR: types
/// The configuration of the gate and of each client. All nodes except these two are clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// The node that clients call.
    pub gate: NodeId,
    /// The node that does the work. It listens only to the gate.
    pub machine: NodeId,
}

/// What an application asks of its client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Request {
    /// Any number. One client never gets the same number twice, but two clients may.
    pub id: u64,
    /// Whether the request matters more than ordinary ones.
    pub important: bool,
}

/// What a client tells its application.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The id of the request.
    pub id: u64,
    /// The result, or `None` if the client gives up.
    pub value: Option<Value>,
}

/// The result of a job. It can't be predicted.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Value(pub u32);

/// The work for one request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Job {
    /// The client that has the request.
    pub client: NodeId,
    /// The id of the request.
    pub id: u64,
}

/// What the nodes send each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Message {
    /// Client to gate: a *call*. Each call for a request after the first is a *retry*.
    Call(Request),
    /// Gate to client: a call for the request with this id is refused.
    Refused(u64),
    /// Gate to client: the result for the request with this id.
    Done(u64, Value),
    /// Gate to machine: start this job. It can't be taken back. A job that is sent twice is done twice.
    Start(Job),
    /// Machine to gate: the result of a job. There is exactly one for each `Start`, in any order.
    Finished(Job, Value),
}
// ANCHOR_END: types

// ANCHOR: roles
/// The node that decides which calls reach the machine.
///
/// **The world.** With up to 4 jobs at once, the machine needs 30 to 50 ms for each. So its *capacity* is about 100
/// jobs a second. With more jobs at once, it divides its time equally among them, and loses capacity: 80 % is left with
/// 8 jobs, 50 % with 20, and 25 % with 52 or more. It may run at half speed or stall at any time, and does not say so.
/// There are 1 to 10 clients. Each has a fixed latency to and from the gate, of 1 to 10 ms. Between gate and machine a
/// message takes 0.1 ms. No message is lost or duplicated, no node crashes, and all clocks are right.
///
/// A run lasts at most 20 seconds. It has at most 2,000 requests, and at most 50 in any 100 ms. It is stopped after
/// 100,000 events, so a node that polls should wait at least 10 ms each time. Every time limit has a tolerance of less
/// than 1 ms.
///
/// A request is *served* if its client answers within 500 ms with a value that was computed for this request. Load is
/// *light* if there are at most 5 requests in any 100 ms, at all clients together.
///
/// **Gate and client promise**, together and each with the course's other half:
///
/// - **Light load.** If load has always been light and nothing has failed, every request is served within 150 ms.
/// - **Recovery.** Trouble is a stall, half speed, more than light load, or a gate that fails calls. Suppose that for
///   3,000 ms there is no trouble, and each client gets a request at least every 500 ms. From then on, every request is
///   served within 150 ms again, as long as there is no new trouble.
///
/// **The gate promises** the following with the course's rude clients. In the first 250 ms of a request, they retry at
/// once after a refusal, 0 to 3 times. They may also retry if they have heard nothing after 250 ms.
///
/// - **True values.** A `Done` has a value that the machine has computed for this request of this client.
/// - **A quick decision.** Within 120 ms after a call arrives, the gate sends `Start`, `Refused` or `Done` for its
///   request, whatever the machine does. A call needs no decision if its job is in the machine when it arrives.
///
/// Load is *steady* if it consists of up to three streams of evenly spaced requests. A stream goes to one client, or to
/// several in turn, and its requests are equally important. The rest holds in every period of 2,000 ms, whatever
/// happened earlier. From 1,000 ms before that period, load must be steady, and speed must stay full or stay half:
///
/// - **Goodput.** With 120 requests a second or more, at least 80 a second are served (40 at half speed). At most 5 %
///   of the finished jobs are wasted: their request is not served, or another job has served it.
/// - **Important requests first.** If at most 40 requests a second are important (20 at half speed), at most 10 % of
///   them, rounded up, are not served.
/// - **Fairness.** A client's *share* is 100 requests a second, divided by the number of clients. Suppose that the
///   machine has full speed, all requests are equally important, and up to three clients ask for more than their
///   share. Of the requests of a client that asks for at most 3/4 of its share, at most 10 %, rounded up, are not
///   served.
///
/// It is up to you how many jobs run at once, which calls wait, and in which order.
pub trait Gate: Process<Message = Message, Config = Config, Input = Infallible, Output = Infallible> {}

/// A node that gets requests and calls the gate for them. See [`Gate`] for the world, light load and recovery.
///
/// The course has two gates for it. The *unreliable* gate *fails* some calls: it refuses them, ignores them, or answers
/// late. For all other calls of a run it needs the same time. Their values, and all refusals, reach the client within
/// 120 ms of the call. The *naive* gate refuses nothing, and starts all calls in order, 4 at once. **The client
/// promises:**
///
/// - **One true answer.** Each request gets exactly one [`Answer`], within 500 ms. Its value, if it has one, was
///   computed for this request. There are no other answers.
/// - **Polite calls.** A call has a request as the client got it, and is not sent after the answer. Two calls for one
///   request are at least 50 ms apart.
/// - **A budget.** In every period, short or long, a client sends at most 10 retries, plus one for every 10 requests
///   that it gets in this period.
/// - **A single failure is hidden.** A request is served if the client's 30 requests before it were served. This holds
///   if, from the first of those until 500 ms after the request, load is light, and the unreliable gate fails at
///   most one call of this client.
/// - **Recovery with the naive gate** may take 10,000 ms instead of 3,000. There are at most 5 clients, load is always
///   light, and the only trouble is one stall of up to 3,000 ms.
///
/// Otherwise a client may give up whenever it likes, even without a call.
pub trait Client: Process<Message = Message, Config = Config, Input = Request, Output = Answer> {}
// ANCHOR_END: roles

/// Short, because it appears inside messages in diagrams.
impl fmt::Debug for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}", self.id, if self.important { ", important" } else { "" })
    }
}

impl fmt::Debug for Job {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} of {}", self.id, self.client)
    }
}

impl fmt::Debug for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "value {}", self.0)
    }
}

impl fmt::Display for Job {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "request {self:?}")
    }
}
