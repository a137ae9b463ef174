//! What you implement, what a server is told, and the answers that clients get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};
use store::{Request, RequestId, Short};

// ANCHOR: input
/// The roles of the servers, as the view service has decided them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct View {
    /// Views are numbered 1, 2, 3, and so on.
    pub number: u64,
    /// The server that clients should ask.
    pub primary: NodeId,
    /// Another server, which may have to take over.
    pub backup: Option<NodeId>,
}

/// What a server is told.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Input {
    /// From the view service: a view.
    View(View),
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
}

/// What a server answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The request that this answers.
    pub id: RequestId,
    /// The result of the request.
    pub outcome: Outcome,
}
// ANCHOR_END: input

/// The greatest length of a run, in milliseconds.
pub const RUN_MS: u64 = 4_000;

/// The time by which messages are no longer lost or delayed, and servers no longer paused, in milliseconds.
pub const FAULTS_MS: u64 = 3_000;

/// The greatest number of views in a run.
pub const VIEWS: usize = 25;

/// The greatest number of clients.
pub const CLIENTS: u16 = 8;

/// The greatest number of different requests in a run.
pub const REQUESTS: usize = 100;

/// The greatest number of copies of answered requests in a run.
pub const COPIES: usize = 20;

/// How many bytes all values of a run have together, at most.
pub const WRITTEN_BYTES: usize = 10_000;

/// How soon a stable view is ready and serves clients, in milliseconds.
pub const READY_MS: u64 = 300;

/// How soon a request is answered in a view that serves clients, in milliseconds.
pub const ANSWER_MS: u64 = 60;

/// How many bytes a second a narrow link carries.
pub const NARROW_BYTES_PER_S: u32 = 20_000;

// ANCHOR: server
/// One of 1 to 3 servers that keep a store in memory. A *view service* gives them their roles.
///
/// A run lasts at most 4 s. While there are no faults, a message takes 1 to 10 ms. In the first 3 s a message may be
/// lost, duplicated, or delayed by any time, and servers may be paused. They may also crash then, and may restart. You
/// need no disk: the view service treats a restarted server as a new one, without data. Wall clocks may be off, and may
/// jump at any time. A server's clocks and timers may also run slow by any factor, which is a fault for the whole run.
///
/// # The view service
///
/// The primary of view 1 is the first server to hear of any view, and the store is empty then. The service may begin a
/// new view at any time, also if no server has failed. A run has at most 25 views. The service keeps to
/// these rules:
///
/// - The new primary is the primary or the backup of the previous view, and has not crashed since that view began.
/// - The backup becomes the primary only after the primary has been [ready](Self::ready) in that previous view. A view
///   with the same primary does not wait for that.
/// - The new backup is any other server that is up, or there is no backup. It may be the same server as before.
/// - A server may hear of a view late, twice, after a newer view, or never. A server that has restarted hears only of
///   views that began after its restart.
///
/// If the primary crashes and the backup cannot take over, there are no more views.
///
/// # Clients
///
/// Clients are numbered from 1 to 8, and ask any server. Each client makes one request at a time. It retries the
/// request under the same id every 100 ms, at the same server or another, until it gets an answer. There is no refusal:
/// a server that can't answer stays silent. A run has at most 100 different requests, with numbers up to 100. Up to 20
/// copies of answered requests may arrive at any later time, also all at once. They need no answer.
///
/// Keys and values consist of `a` to `z`, digits and spaces, and may be empty. There are at most 12 keys, each of at
/// most 10 bytes. All values together have at most 10 KB, and one value may have nearly all of that.
///
/// # What is promised
///
/// - **It looks like one store.** Every operation takes effect once, at one instant between its first request and its
///   first answer. This holds under all faults and in all views. (This is linearizability.) Any server may give the
///   answer, but only to a request that was made. The first answer is `Value` for a get, and `Done` otherwise. Clients
///   ignore later answers.
/// - **A stable view serves.** The latest view is *stable* while its primary and its backup, if it has one, have heard
///   of it and not crashed, and there are no faults. Other servers may be down, wall clocks may be wrong, and old
///   messages, views and requests may still arrive. Once a view has been stable for [`READY_MS`] (300 ms), two things
///   hold for as long as it stays stable. If there is a backup, the primary has been ready in this view. And each
///   request that reaches the primary from then on is answered within [`ANSWER_MS`] (60 ms). This holds even if the
///   store is full, and even if all clients ask at once.
/// - **A request does not cost the whole store.** After these 300 ms, each link may narrow to [`NARROW_BYTES_PER_S`]
///   (20,000) bytes a second. The 60 ms still hold then, even if the store is full and up to 5 old messages arrive on
///   each link. While links are narrow, requests come at least 100 ms apart, and their keys and the strings under these keys
///   have at most 50 bytes.
///
/// You choose the messages and the timers. A run is stopped after 100,000 events, so a timer that never stops should
/// fire at most every 5 ms. The search of small clusters has no limit of 4 s: it may fire a timer of any length.
pub trait PrimaryBackup: Process<Config = (), Input = Input, Output = Answer> {
    /// The number of the view in which this server is the primary, if its backup may take over from now on. The view
    /// service looks after every handler. You can't take it back: the service remembers it until the view ends.
    fn ready(&self) -> Option<u64>;
}
// ANCHOR_END: server

impl fmt::Display for View {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let View { number, primary, backup } = self;
        match backup {
            Some(backup) => write!(out, "view {number} (primary {primary}, backup {backup})"),
            None => write!(out, "view {number} (primary {primary}, no backup)"),
        }
    }
}

impl fmt::Display for Input {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::View(view) => write!(out, "hears of {view}"),
            Input::Request(request) => request.fmt(out),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.outcome {
            Outcome::Value(value) => write!(out, "answers ({:?}): \"{}\"", self.id, Short(value)),
            Outcome::Done => write!(out, "answers ({:?}): done", self.id),
        }
    }
}
