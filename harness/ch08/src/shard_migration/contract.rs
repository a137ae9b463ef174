//! What you implement, what a group is told, and the answers that clients get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};
use store::{Assignment, Request, RequestId, Shard, Short};

// ANCHOR: input
/// What a group is told.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Input {
    /// From the controller: all assignments that the group should know so far, in order, starting with the first.
    News(Vec<Assignment<NodeId>>),
    /// From a client: a request.
    Request(Request),
}

/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The result of a get: the string.
    Value(String),
    /// The result of a put or an append: it has taken effect.
    Done,
    /// This group does not serve the shard now. Names the owner by the latest assignment that the group knows, or
    /// nobody if it knows no assignment.
    NotMine(Option<NodeId>),
}

/// What a group answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The request that this answers.
    pub id: RequestId,
    /// The result of the request.
    pub outcome: Outcome,
}
// ANCHOR_END: input

/// The greatest delay with which a group is told of an assignment, in milliseconds.
pub const LATE_MS: u64 = 2_000;

/// How soon a group answers a request for a shard that it serves, in milliseconds.
pub const ANSWER_MS: u64 = 50;

/// How soon a shard has moved if the groups involved are up, in milliseconds.
pub const MOVE_MS: u64 = 200;

/// How soon after the last fault and the last news all shards are served by their owners and all clients are answered,
/// in milliseconds.
pub const PATIENCE_MS: u64 = 2_000;

/// How many messages the move of a shard may cost. It may cost as many again for each [`TURN_MS`] in which only one of
/// its two groups knows of the move.
pub const MESSAGES_EACH: u64 = 4;

/// The length of one period for [`MESSAGES_EACH`], in milliseconds. A period counts as soon as it has begun.
pub const TURN_MS: u64 = 100;

/// How many bytes a group may have on its disk in addition to the keys and strings of its own shards.
pub const SPARE_BYTES: usize = 1_024;

// ANCHOR: group
/// A group of servers that holds some of the [shards](store::Shard) of a store. There are 2 or 3 groups, and here each
/// is a single node. Each promise also holds in the stages after its own.
///
/// # Stage 1: Serve your shards
///
/// No shard moves yet. The owner of a shard by the first [`Assignment`] begins with empty strings, however late it
/// hears of that.
///
/// A client asks any group, one request at a time. It retries under the same id until it gets an answer other than
/// [`NotMine`](Outcome::NotMine). Copies of its earlier requests may still arrive after later ones.
///
/// - **It looks like one store.** Every operation takes effect once, at one instant between its first request and its
///   first answer. This is linearizability.
/// - **Other groups answer `NotMine`.** A group that does not [serve](Self::serves) the shard says `NotMine` in the
///   same handler. It names the owner by the latest assignment that it was told of.
///
/// # Stage 2: Hand a shard over
///
/// A *controller* publishes one assignment after another, and touches no data. Each group is told of each assignment,
/// at once or up to [`LATE_MS`] ms later. The shards have to follow.
///
/// In this stage each move is over before the next assignment, and there are no faults. Without faults, a message
/// between groups takes 1 to 10 ms.
///
/// - **A shard has one group.** Two groups never serve the same shard at the same moment.
/// - **A request takes effect once,** however often and wherever it is retried, and whatever moves meanwhile.
///
/// # Stage 3: Overlapping moves
///
/// Assignments may come at any time, also while shards are moving.
///
/// - **No shard is lost.** [`PATIENCE_MS`] ms after the last fault and the last news, every shard is served by its
///   owner, and every client has its answer.
/// - **Shards that stay are not disturbed.** A group that has a shard serves it without a break, until any group is
///   told of another owner. A group that serves a shard answers within [`ANSWER_MS`] ms, unless the shard has to leave.
/// - **A move is quick.** While no message is lost, a shard is served by its latest owner [`MOVE_MS`] ms after all
///   groups on its path are up and know the latest assignment.
///
/// # Stage 4: Lost and late messages
///
/// A message between groups may be lost, duplicated, or delayed for any length of time. Partitions come and go, also in
/// one direction only. A group may be slow or paused.
///
/// - **Late copies change nothing.** An old message brings no old data back, deletes nothing that is needed, and does
///   not disturb a shard that stays.
/// - **The earlier promises hold on any network.** So the store recovers within [`PATIENCE_MS`] ms of the last fault
///   and the last news.
///
/// # Stage 5: Crashes
///
/// A group may crash at any moment, and always restarts with its disk. Soon after that it is told again what it should
/// know by then. A message or a client may arrive first. After a boot, a group may wait for news before it serves.
///
/// - **A crash loses nothing:** no shard, and no write that was answered. A request still takes effect once.
/// - **The earlier promises hold through crashes,** also together with all other faults.
/// - Shards that stay are served, whichever other groups are down. A move is quick even if groups outside its path are
///   down.
///
/// # Stage 6: Costs and limits
///
/// - **A move takes few messages.** This holds while there are no faults and each move is over before the next
///   assignment. All groups together send at most [`MESSAGES_EACH`] messages for each shard that moves, and some more
///   while news is late.
/// - **A group keeps only its own shards.** Once the store has recovered, a group's disk holds the keys and strings of
///   its own shards, and at most [`SPARE_BYTES`] bytes more.
/// - **Every promise holds at the limits.** There are up to 9 clients, 100 keys and 10,000 assignments. A fault may
///   last long. A copy of a request or a message may arrive a day later.
///
/// # Fine print
///
/// 1. **News.** A group is never told of fewer assignments than before.
/// 2. **Clients.** They are numbered 1, 2, 3 and so on. A client retries at least every 100 ms, at the same group or
///    another. After its answer it never sends the request again. No client waits for the answer to a late copy, so a
///    late copy need not be answered. If it is, the answer is an [`Outcome`] of that request's kind, or `NotMine`.
/// 3. **Naming the owner.** A group that does not serve the shard names the owner even if it is that owner itself.
///    Another group may have told it of a later assignment. After a boot, until there is news, it may name nobody, or
///    the owner that it knew before. A group that serves the shard does not say `NotMine`, unless the shard has to
///    leave.
/// 4. **Leaving.** If a shard has to leave within [`ANSWER_MS`] ms of a request, the group may also say `NotMine`, or
///    nothing.
/// 5. **Arriving early.** A group that receives a shard before it is told of that assignment may serve the shard at
///    once, or when it is told.
/// 6. **The path.** It consists of the last owner that has served the shard, and all groups that it was assigned to
///    since. So a shard that was sent to a group that is down may wait for that group. The shard need not visit all
///    groups on its path.
/// 7. **Long paths.** If a shard was reassigned more than 10 times since it was last served, its move may take longer
///    than [`MOVE_MS`] ms. After more than 100 times, the recovery may take longer than [`PATIENCE_MS`] ms.
/// 8. **Messages.** A move may cost [`MESSAGES_EACH`] messages, however much data the shard holds. It may cost
///    [`MESSAGES_EACH`] more for each [`TURN_MS`] ms, whole or begun, in which only one of its two groups knows of it.
/// 9. **The disk.** The names of values and logs count, too.
/// 10. **Slow runs.** The limit of [`ANSWER_MS`] ms does not hold for a group that is slow or paused. The limit of
///     [`MOVE_MS`] ms does not hold while a group on the path is slow or paused, or while messages are delayed.
/// 11. **Your design.** You choose the messages, the timers and what is on the disk.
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
