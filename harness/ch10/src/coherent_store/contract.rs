//! What you implement, what clients ask and what they are answered.

use std::fmt;

use harness::NodeId;
use serde::{Deserialize, Serialize};
use shared_log::Replica;
use store::{RequestId, Shard, Short};

// ANCHOR: request
/// Replicas that have a log in common, and some of the [shards](Shard).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Group(pub u8);

/// Who owns which shard.
pub type Assignment = store::Assignment<Group>;

/// A part of a transaction. Under each key there is a list of numbers, empty at first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// To know the list under this key, with all that the same transaction has appended before.
    Read {
        /// Which.
        key: String,
    },
    /// To put a number at the end of the list. No number is appended twice.
    Append {
        /// To which list.
        key: String,
        /// Which.
        number: u32,
    },
}

/// What is to be done.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Task {
    /// A client wants all of this, from 1 to 12 operations, one after another and as if at one instant.
    Run(Vec<Operation>),
    /// The controller of the store wants shards to belong to these groups from now on.
    Assign(Assignment),
}

/// What a replica is asked for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request {
    /// Its name.
    pub id: RequestId,
    /// What is to be done.
    pub task: Task,
}

/// What came of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// It is done, and this is what each read has found. An assignment is done when the group knows of it; it reads nothing.
    Done(Vec<Vec<u32>>),
    /// Somebody else has to be asked: this one, if anybody is known.
    Elsewhere(Option<NodeId>),
}

/// What a replica answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The request that this answers.
    pub id: RequestId,
    /// What came of it.
    pub outcome: Outcome,
}

/// What a replica is told at boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Cluster {
    /// The replicas of each group.
    pub groups: Vec<Vec<NodeId>>,
    /// The group that it is in itself.
    pub own: Group,
    /// Who owns which shard in the beginning, when all are empty.
    pub first: Assignment,
}
// ANCHOR_END: request

/// How soon a transaction of one group is answered in the calm, in milliseconds.
pub const ONE_GROUP_MS: u64 = 200;

/// How soon a transaction of several groups is answered in the calm, in milliseconds.
pub const SEVERAL_GROUPS_MS: u64 = 500;

/// How soon each of up to 8 clients is answered in the calm who all want the same, in milliseconds.
pub const CROWD_MS: u64 = 3_000;

/// How soon shards are where they belong, in milliseconds.
pub const MOVED_MS: u64 = 3_000;

/// How soon everybody has an answer after the last fault, in milliseconds.
pub const PATIENCE_MS: u64 = 5_000;

/// So many messages may be sent for each request, and as many for each client in each second of a run.
pub const CLIENT_MESSAGES: u64 = 200;

/// So many more messages may be sent in each second of a run.
pub const SPARE_MESSAGES: u64 = 1_000;

/// At most so many entries are in a log behind what a replica has [kept](shared_log::Context::keep).
pub const MOST_ENTRIES: u64 = 128;

/// How many bytes a state may have beside its lists, the last answers and what is under way. A number counts as 5 bytes. Under
/// way are shards that have not arrived, and transactions: each with its reads, in one more copy than it has shards.
pub const SPARE_BYTES: usize = 1_024;

// ANCHOR: store
/// A replica of one of the groups that are a store together. Each group has a log of its own.
///
/// There are 2 or 3 groups, of 1 to 3 replicas each. Clients, numbered from 1 to 100, ask any replica of any group. Each makes
/// one request after another: until the answer is [`Done`](Outcome::Done) it repeats the request under the same name. If it is
/// sent elsewhere it asks there 10 ms later; if nobody answers, it asks somebody else after 100 ms. A copy may be on its way for
/// long, and come after later requests.
///
/// The controller does the same with each assignment after the first. To each group it speaks under another name, as client 101,
/// 102 or 103. One group may hear of an assignment up to 2,000 ms later than another, which may know the next one by then.
///
/// Any replica may answer, also one that was not asked, and `Elsewhere` may name anybody. Replicas may send messages to all
/// replicas of all groups ([`Cluster::groups`]). While nothing fails, a message takes 1 to 10 ms, and an entry is applied some 10
/// to 40 ms after it was proposed. A new leader may not have been handed yet what the one before it has told others.
///
/// # What is promised
///
/// - **It looks like one machine.** Transactions take effect one after another, each once and as a whole, at an instant between
///   the first time that it is asked for and the first answer (strict serializability). Nothing is refused. Whoever asks again
///   gets the same answer; only copies of what came before a client's last request may be answered with anything.
/// - **Groups need each other only for what they do together.** As long as the keys of each transaction are in one group, and
///   there is no new assignment, groups send each other nothing, also when somebody else leads. They are silent again when no
///   client has asked or waited, and nothing has failed, for [`MOVED_MS`] (3,000 ms).
/// - **Nobody waits for ever.** While nothing fails, a transaction is answered within [`ONE_GROUP_MS`] (200 ms) if its keys are in
///   one group, and within [`SEVERAL_GROUPS_MS`] (500 ms) if not. If it shares a key with a transaction of several groups, or
///   with one that waits, it has [`CROWD_MS`] (3,000 ms), also among 8 clients. Only who wants a shard that ever moves, or waits
///   for such a one, may take longer. [`PATIENCE_MS`] (5,000 ms) after the last new request and the last fault all are answered.
/// - **Shards move.** [`MOVED_MS`] (3,000 ms) after the last fault, and after all groups know of the last assignment, all replicas
///   of a shard's owner [serve](CoherentStore::serves) it, nobody else does, and nobody else holds its lists.
/// - **It lives for years.** After any handler a replica has been handed at most [`MOST_ENTRIES`] (128) entries, whatever is in
///   them, since the last state that it has [kept](shared_log::Context::keep) or was handed. On the wire (in postcard's format)
///   such a state has at most [`SPARE_BYTES`] (1,024 bytes) beside its lists (an empty one is none), what is under way, and
///   in each shard the whole last answer to each of its clients, with 8 bytes for its name.
/// - **It does not talk all the time.** Replicas and logs send at most [`CLIENT_MESSAGES`] (200) messages for each new request, and
///   in each second as many for each client and [`SPARE_MESSAGES`] (1,000) more. Requests and answers do not count.
/// - **All replicas of a group are alike** when they have applied the same entries.
pub trait CoherentStore: Replica<Config = Cluster, Input = Request, Output = Answer> {
    /// Whether this group is the one that answers for a shard now, by the entries that this replica has applied. Until a shard
    /// has come, that is not its new owner. Never do two groups serve a shard, each by what the replica says that has applied
    /// most of its log.
    fn serves(&self, shard: Shard) -> bool;

    /// The list that this replica holds under a key; empty if it holds none.
    fn list(&self, key: &str) -> Vec<u32>;
}
// ANCHOR_END: store

impl Operation {
    /// The key that it is about.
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
