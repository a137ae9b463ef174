//! What you implement, what a group hears, and what clients are answered.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};
use store::{Assignment, Request, RequestId, Shard, Short};

// ANCHOR: input
/// What a group is told.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Input {
    /// By the controller: all assignments so far that it shall know of, in order, from the first one on.
    News(Vec<Assignment<NodeId>>),
    /// By a client: what it wants.
    Request(Request),
}

/// What came of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// Of a get: the string.
    Value(String),
    /// Of a put or an append: it has taken effect.
    Done,
    /// This group does not serve the shard now. By the latest assignment that it knows of, that one shall; nobody if it knows of none.
    NotMine(Option<NodeId>),
}

/// What a group answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The request that this answers.
    pub id: RequestId,
    /// What came of it.
    pub outcome: Outcome,
}
// ANCHOR_END: input

/// News of an assignment is at most so late, in milliseconds.
pub const LATE_MS: u64 = 2_000;

/// How soon a request is answered by a group that serves its shard, in milliseconds.
pub const ANSWER_MS: u64 = 50;

/// How soon a shard has moved if those who have to do with it are up, in milliseconds.
pub const MOVE_MS: u64 = 200;

/// How soon everything is as it should be after the last fault and the last news, in milliseconds.
pub const PATIENCE_MS: u64 = 2_000;

/// So many messages a shard that moves may cost, and as many more for each [`TURN_MS`] in which only one of its two groups knows that it does.
pub const MESSAGES_EACH: u64 = 4;

/// What counts as one such time when it has begun, in milliseconds.
pub const TURN_MS: u64 = 100;

/// So many bytes may be on a disk beside the keys and strings of its own shards.
pub const SPARE_BYTES: usize = 1_024;

// ANCHOR: group
/// A group of servers that has some of the shards of a store, and hands them over when others shall have them.
///
/// There are 2 or 3 groups. Each is a single node here, one that crashes now and then and always comes back with its disk. Between them a
/// message takes 1 to 10 ms while nothing fails. Else it may get lost, come twice, or come later, however much.
///
/// A *controller* decides who shall have which [shard](store::Shard). It publishes one [`Assignment`] after another, and
/// touches no data. Who owns a shard by the first one begins with empty strings, however late it hears of that. Each group is told of
/// each assignment, at once or up to [`LATE_MS`] (2,000 ms) later, and never of fewer than before. After a crash it is told again
/// what it should know by then, soon, but a message or a client may be quicker.
///
/// Clients, numbered 1, 2, 3 and so on, ask any group. Each makes one request after another: until it has an answer other than
/// [`NotMine`](Outcome::NotMine) it repeats the request under the same name, at this group or another one, and then it never
/// does again. But copies of what it has asked for before may still be on their way, and come after later requests, a moment later or
/// a day.
///
/// # What is promised
///
/// - **It looks like one store.** Every operation takes effect once, at one instant between the first time that it is asked
///   for and the first answer, however often and wherever it is repeated, and whatever moves or crashes meanwhile. (This is
///   linearizability.)
/// - **A shard has one group.** At no moment do two groups [serve](Self::serves) the same shard. Who serves it when a request
///   comes answers within [`ANSWER_MS`] (50 ms). If the shard has to leave before that, it may also say `NotMine`, or nothing. Who
///   does not serve it says `NotMine` in the same handler, with the owner by the latest assignment that it was told of, be it itself;
///   another group may have told it of a later one. After a boot, until there is news, it may name nobody or whom it knew before.
/// - **What stays is not disturbed.** A group that has a shard serves it without a break, whatever else moves and whoever else is
///   down, until any group is told of an assignment by which another shall have it. Only after a boot it may wait for news, and who gets
///   a shard before it is told of that may serve it at once or when it is told.
/// - **A move is quick.** While no message is lost, a shard is served by its latest owner [`MOVE_MS`] (200 ms) after all groups
///   on its way are up and know of the latest assignment, whoever else is down. On its way are the last owner that has served it, and all
///   that were to have it since: sent to one that is down, it may wait for that one. It need not visit all of them, and if it was to
///   move more than 10 times since, it may take longer.
/// - **It comes right.** [`PATIENCE_MS`] (2,000 ms) after the last fault and the last news every shard is served by its owner,
///   and every client has its answer; clients repeat at least every 100 ms. Where a shard was to move more than 100 times since it was
///   last served, it may take longer. Nobody waits for the answer to a late copy, so there need not be one.
/// - **It costs little.** While nothing fails, and each move is over before the next assignment, all groups together send at most
///   [`MESSAGES_EACH`] (4) messages for each shard that moves, however much is in it, and 4 more for each [`TURN_MS`] (100 ms), begun or
///   over, in which only one of its two groups knows that it does.
/// - **Nothing is left behind.** When all has come right, a group has on its disk the keys and strings of its own shards, and
///   at most [`SPARE_BYTES`] (1,024) bytes more; names of values and logs count, too. There are up to 9 clients, 100 keys and 10,000 assignments.
///
/// Messages, timers and what is on the disk are yours.
pub trait ShardMigration: Process<Config = (), Input = Input, Output = Answer> {
    /// Whether this group answers requests for this shard now.
    fn serves(&self, shard: Shard) -> bool;
}
// ANCHOR_END: group

impl fmt::Display for Input {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let news = match self {
            Input::Request(request) => return request.fmt(out),
            Input::News(news) => news,
        };
        write!(out, "hears of assignment {}", news.last().map_or(0, |last| last.number))?;
        for shard in Shard::all() {
            let mut owners: Vec<String> = news.iter().map(|assignment| assignment.owner(shard).to_string()).collect();
            owners.dedup();
            if owners.len() > 1 {
                write!(out, "; {shard}: {}", owners.join(", then "))?;
            }
        }
        Ok(())
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "answers ({:?}): ", self.id)?;
        match &self.outcome {
            Outcome::Value(value) => write!(out, "\"{}\"", Short(value)),
            Outcome::Done => out.write_str("done"),
            Outcome::NotMine(Some(owner)) => write!(out, "not mine, but {owner}'s"),
            Outcome::NotMine(None) => out.write_str("not mine"),
        }
    }
}
