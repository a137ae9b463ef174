//! What you implement, what clients ask, and the answers that they get.

use std::fmt;

use harness::NodeId;
use serde::{Deserialize, Serialize};
use shared_log::Replica;
use store::{RequestId, Shard, Short};

// ANCHOR: request
/// A group of replicas that share a log and hold some of the [shards](Shard).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Group(pub u8);

/// Which group owns which shard.
pub type Assignment = store::Assignment<Group>;

/// A part of a transaction. Each key holds a list of numbers, empty at first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Reads the list under this key, including all that the same transaction has appended before.
    Read {
        /// The key to read.
        key: String,
    },
    /// Adds a number to the end of the list. No number is appended twice.
    Append {
        /// The key of the list.
        key: String,
        /// The number to append.
        number: u32,
    },
}

/// What a request asks for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Task {
    /// A client's transaction: 1 to 12 operations, run one after another and as if at one instant.
    Run(Vec<Operation>),
    /// The controller of the store wants shards to belong to these groups from now on.
    Assign(Assignment),
}

/// A request to a replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request {
    /// The name of the request.
    pub id: RequestId,
    /// What the request asks for.
    pub task: Task,
}

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The request is done, and this is what each read has found. An assignment is done when the group knows of it; it
    /// reads nothing.
    Done(Vec<Vec<u32>>),
    /// The client has to ask another replica: this one, if any is known.
    Elsewhere(Option<NodeId>),
}

/// What a replica answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The request that this answers.
    pub id: RequestId,
    /// The result of the request.
    pub outcome: Outcome,
}

/// What a replica is told at boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Cluster {
    /// The replicas of each group.
    pub groups: Vec<Vec<NodeId>>,
    /// The group that this replica is in.
    pub own: Group,
    /// Which group owns which shard in the beginning, when all shards are empty.
    pub first: Assignment,
}
// ANCHOR_END: request

/// How soon a transaction of one group is answered while there are no faults, in milliseconds.
pub const ONE_GROUP_MS: u64 = 200;

/// How soon a transaction of several groups is answered while there are no faults, in milliseconds.
pub const SEVERAL_GROUPS_MS: u64 = 500;

/// How soon each of up to 8 clients that want the same keys is answered while there are no faults, in milliseconds.
pub const CROWD_MS: u64 = 3_000;

/// How soon shards are where they belong, in milliseconds.
pub const MOVED_MS: u64 = 3_000;

/// How soon every client has an answer after the last fault, in milliseconds.
pub const PATIENCE_MS: u64 = 5_000;

/// How many messages may be sent for each request. As many again may be sent for each client in each second of a run.
pub const CLIENT_MESSAGES: u64 = 200;

/// How many more messages may be sent in each second of a run.
pub const SPARE_MESSAGES: u64 = 1_000;

/// The greatest number of log entries after the last state that a replica has [kept](shared_log::Context::keep).
pub const MAX_ENTRIES: u64 = 128;

/// How many bytes a state may have besides its lists, the last answers and what is in progress. A number counts as 5
/// bytes. In progress are shards that have not arrived, and transactions. Each transaction counts with its reads, once
/// for each of its shards and once more.
pub const SPARE_BYTES: usize = 1_024;

// ANCHOR: store
/// A replica of one of the groups that together form a store. There are 2 or 3 groups, of 1 to 3 replicas each. Each
/// group has a log of its own. Each promise also holds in the stages after its own.
///
/// # Stage 1: One group
///
/// In this stage all keys of a transaction are in one group, and the client first asks a replica of that group. There
/// are no faults, and no shard moves.
///
/// Each client makes one request at a time. If it is sent [`Elsewhere`](Outcome::Elsewhere), it asks there 10 ms later.
/// If there is no answer, it asks another replica after 100 ms.
///
/// - **It looks like one machine.** Transactions take effect one after another, each once and as a whole. Each does so
///   at an instant between its first request and its first answer. This is strict serializability.
/// - **Every request is answered** with [`Done`](Outcome::Done). Nothing is refused.
///
/// # Stage 2: Retries and lost leaders
///
/// Replicas may crash or be paused, and their wall clocks may be wrong. Messages may be lost, late or repeated. A
/// client retries under the same name, at any replica of any group, until the answer is `Done`. A copy may be in flight
/// for a long time, and arrive after later requests.
///
/// - **One group looks like one machine** through all that. A retry gets the same answer.
/// - **One group involves no other.** As long as the keys of each transaction are in one group, and there is no new
///   assignment, groups send each other nothing, even when a leader changes. Without faults, such a transaction is
///   answered within [`ONE_GROUP_MS`] ms.
///
/// # Stage 3: Several groups
///
/// A transaction may have keys of several groups. Replicas may send messages to all replicas of all groups
/// ([`Cluster::groups`]). In this stage there are no faults.
///
/// - **Nobody sees a part of a transaction.** All groups together look like one machine.
/// - **Nobody waits forever.** Without faults, a transaction of several groups is answered within [`SEVERAL_GROUPS_MS`]
///   ms. If any transaction shares a key with a transaction of several groups, or with a transaction that waits, its
///   limit is [`CROWD_MS`] ms instead. That holds even among 8 clients.
///
/// # Stage 4: Faults between groups
///
/// Transactions of several groups meet all faults of stage 2. A group may not hear another for a long time. A new
/// leader may not yet have been handed entries that the previous leader has already told others about.
///
/// - **Transactions stay whole.** The store still looks like one machine.
/// - **A transaction takes effect once,** and a retry gets the same answer, wherever the client asks.
/// - **Everybody is answered** within [`PATIENCE_MS`] ms of the last new request and the last fault.
///
/// # Stage 5: Shards move
///
/// The controller sends each group each new assignment, and retries like a client. One group may hear of it up to 2,000
/// ms later than another, which may know the next assignment by then.
///
/// - **A shard keeps its data when it moves.** Two groups never [serve](CoherentStore::serves) the same shard.
/// - **Shards arrive.** [`MOVED_MS`] ms after the last fault, and after all groups know of the last assignment, all
///   replicas of a shard's owner serve it. No other replica serves it or holds its lists.
/// - **Groups are silent again** when no client has asked or waited, and nothing has failed, for [`MOVED_MS`] ms.
/// - **The earlier promises hold,** also on real logs.
///
/// # Stage 6: Bound the storage
///
/// - **The log stays short.** After any handler, a replica has been handed at most [`MAX_ENTRIES`] entries since the
///   last state that it has [kept](shared_log::Context::keep) or was handed. All entries count, whatever is in them.
/// - **States stay small.** Such a state has at most [`SPARE_BYTES`] bytes besides its lists, what is in progress, and
///   the last answers.
/// - **All replicas of a group are alike** when they have applied the same entries.
/// - **Every promise holds in stress runs:** with up to 100 clients, with faults that last long, and with messages in
///   any order.
///
/// # Fine print
///
/// 1. **Clients.** They are numbered from 1 to 100. The controller uses a different name for each group: client 101,
///    102 or 103.
/// 2. **Answers.** Any replica may answer, even one that was not asked, and `Elsewhere` may name any node. Only copies
///    of requests from before a client's last request may be answered with anything.
/// 3. **Times.** While there are no faults, a message takes 1 to 10 ms, and an entry is applied about 10 to 40 ms after
///    it was proposed.
/// 4. **Deadlines.** A transaction may take longer than stages 2 and 3 say only if it uses a shard that ever moves, or
///    waits for a transaction that does. In every stage, all requests are answered [`PATIENCE_MS`] ms after the last
///    new request and the last fault. The limit of [`CROWD_MS`] ms holds only while at most 8 clients want the same
///    keys.
/// 5. **Messages.** Replicas and logs send at most [`CLIENT_MESSAGES`] messages for each new request. In addition, in
///    each second they may send as many for each client, plus [`SPARE_MESSAGES`]. Requests and answers do not count.
/// 6. **Serving.** A new owner is not responsible for a shard until the shard has arrived. For the rule that two groups
///    never serve the same shard, each group is represented by the replica that has applied most of its log.
/// 7. **States.** A state is measured on the wire, in postcard's format. It may have [`SPARE_BYTES`] bytes besides
///    three things. The first is its lists (an empty list does not count as a list). The second is what is in progress.
///    The third is, in each shard, the whole last answer to each of its clients, with 8 bytes for the request's name.
/// 8. **Weights.** A number counts as 5 bytes. In progress are shards that have not arrived, and transactions. Each
///    transaction counts with its reads, once for each of its shards and once more.
pub trait CoherentStore: Replica<Config = Cluster, Input = Request, Output = Answer> {
    /// Whether this group is responsible for a shard now, according to the entries that this replica has applied.
    fn serves(&self, shard: Shard) -> bool;

    /// The list that this replica holds under a key; empty if it holds no list there.
    fn list(&self, key: &str) -> Vec<u32>;
}
// ANCHOR_END: store

impl Operation {
    /// The key of this operation.
    pub fn key(&self) -> &str {
        match self {
            Operation::Read { key } | Operation::Append { key, .. } => key,
        }
    }
}

impl Cluster {
    /// The replicas of a group.
    pub fn replicas(&self, group: Group) -> &[NodeId] {
        &self.groups[usize::from(group.0)]
    }
}

impl fmt::Display for Group {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "g{}", self.0 + 1)
    }
}

impl fmt::Debug for Group {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, out)
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Read { key } => write!(out, "read {}", Short(key)),
            Operation::Append { key, number } => write!(out, "append {} {number}", Short(key)),
        }
    }
}

impl fmt::Display for Task {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Task::Run(operations) => {
                let told: Vec<String> = operations.iter().map(Operation::to_string).collect();
                out.write_str(&told.join(", "))
            }
            Task::Assign(assignment) => write!(out, "assignment {assignment:?}"),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked ({:?}): {}", self.id, self.task)
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "answers ({:?}): ", self.id)?;
        match &self.outcome {
            Outcome::Done(lists) if lists.is_empty() => out.write_str("done"),
            Outcome::Done(lists) => {
                let told: Vec<String> = lists.iter().map(|list| format!("{list:?}")).collect();
                out.write_str(&told.join(", "))
            }
            Outcome::Elsewhere(Some(other)) => write!(out, "ask {other}"),
            Outcome::Elsewhere(None) => out.write_str("ask somebody else"),
        }
    }
}
