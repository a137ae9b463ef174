//! The requests and responses of a play, and its [`Move`]s.
//!
//! A play has no state except its moves. After each move the whole run is played again from time 0, and the viewer
//! steps back and forth in the result. Neither a move nor a later end changes what came before: events keep their
//! numbers.
//!
//! Nodes are numbered from zero, like their lanes: 0 is `n1`. Events are indices into the list of [`Answer::run`]. As
//! JSON:
//!
//! ```
//! let request: report::play::Request = serde_json::from_str(r#"{
//!     "token": null,
//!     "moves": [
//!         { "at_us": 400000, "act": "ask", "node": 0, "item": 0 },
//!         { "at_us": 400000, "act": "hold", "from": 0, "to": 2, "nth": 7 },
//!         { "at_us": 412345, "act": "partition", "side": [0, 1] },
//!         { "at_us": 900000, "act": "heal" }
//!     ],
//!     "until_ms": 3000
//! }"#).unwrap();
//! # assert_eq!(request.moves[3].act, report::play::Act::Heal);
//! ```

use serde::{Deserialize, Serialize};

/// The maximum length of a run, in milliseconds. Only the run of a failure may be longer, as long as there are no
/// moves.
pub const MAX_MS: u64 = 60_000;

/// The maximum number of moves in a play.
pub const MAX_MOVES: usize = 200;

/// The name under which a grading program plays a [`Request`], as if that were a check.
pub const PLAY: &str = "play";

/// The name under which a grading program makes random moves, as if that were a check. Correct code breaks no promise
/// under them.
pub const RANDOM_PLAYS: &str = "random_plays";

/// Something that the player does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    /// The time of the move, in microseconds. It comes after all events up to and at that time, and after the moves
    /// before it in the list. For "right after this event" it is the time of that event.
    pub at_us: u64,
    /// The action of the player.
    #[serde(flatten)]
    pub act: Act,
}

/// An action of the player. A message is identified by its link and its number on that link, from 1. Requests and
/// answers of clients do not count as messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the fields are nodes and messages, which are explained above")]
pub enum Act {
    /// The node loses its in-memory state and its unsynced writes, and stays down.
    Crash { node: u16 },
    /// A node that is down restarts.
    Restart { node: u16 },
    /// The node is paused; what reaches it waits.
    Pause { node: u16 },
    /// A paused node resumes.
    Resume { node: u16 },
    /// The messages that two nodes send each other from now on are lost. Messages in flight still arrive.
    Cut { a: u16, b: u16 },
    /// The link between two nodes works again, whatever took it down.
    Mend { a: u16, b: u16 },
    /// All links between these nodes and the others go down, in addition to the links that are already down.
    Partition { side: Vec<u16> },
    /// All links work again.
    Heal,
    /// A message in flight does not arrive until it is released. If there are two copies, the later one is held.
    Hold { from: u16, to: u16, nth: u32 },
    /// A message that is held arrives now.
    Release { from: u16, to: u16, nth: u32 },
    /// A message that is in flight or held is duplicated. The copy arrives a millisecond after the message was due, or
    /// a millisecond from now if that is later.
    Duplicate { from: u16, to: u16, nth: u32 },
    /// A message that is in flight or held is lost.
    Lose { from: u16, to: u16, nth: u32 },
    /// The running timer with this id fires now. The clocks of its node jump ahead to its deadline, so the node's
    /// earlier timers fire first.
    Timer { node: u16, id: u32 },
    /// The node is asked for the item of its [menu](Node::menu) with this number, from zero.
    Ask { node: u16, item: u32 },
    /// The node crashes, loses its whole disk, and stays down. It restarts with an empty disk.
    LoseDisk { node: u16 },
}

/// The [names](Act::name) of all acts.
pub const ACTS: [&str; 15] = [
    "crash",
    "restart",
    "pause",
    "resume",
    "cut",
    "mend",
    "partition",
    "heal",
    "hold",
    "release",
    "duplicate",
    "lose",
    "timer",
    "ask",
    "lose_disk",
];

impl Act {
    /// The act's name in JSON, and in [`Node::acts`].
    pub fn name(&self) -> &'static str {
        match self {
            Act::Crash { .. } => "crash",
            Act::Restart { .. } => "restart",
            Act::Pause { .. } => "pause",
            Act::Resume { .. } => "resume",
            Act::Cut { .. } => "cut",
            Act::Mend { .. } => "mend",
            Act::Partition { .. } => "partition",
            Act::Heal => "heal",
            Act::Hold { .. } => "hold",
            Act::Release { .. } => "release",
            Act::Duplicate { .. } => "duplicate",
            Act::Lose { .. } => "lose",
            Act::Timer { .. } => "timer",
            Act::Ask { .. } => "ask",
            Act::LoseDisk { .. } => "lose_disk",
        }
    }
}

/// A request to simulate a play.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The starting point: the token of a failure, or the token of a play, whose moves then come before the new moves.
    /// Without a token, nothing goes wrong by itself.
    #[serde(default)]
    pub token: Option<String>,
    /// The moves, in time order.
    #[serde(default)]
    pub moves: Vec<Move>,
    /// The end of the run, in milliseconds. The run lasts at least until the last move and as long as the token's run,
    /// and at most until [`MAX_MS`].
    #[serde(default)]
    pub until_ms: u64,
}

impl Request {
    /// The request as JSON, as the command hands it to a grading program.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a request has only string keys")
    }

    /// Reads what [`to_json`](Request::to_json) has written.
    ///
    /// # Panics
    ///
    /// If the text is anything else.
    pub fn from_json(json: &str) -> Self {
        serde_json::from_str(json).expect("the command has written the request")
    }
}

/// Whether these can be the moves of a play at all.
///
/// # Errors
///
/// A message for the player, if the moves are too many, too late, or out of order.
pub fn validate_moves(moves: &[Move]) -> Result<(), String> {
    if moves.len() > MAX_MOVES {
        return Err(format!("A play has at most {MAX_MOVES} moves. Take some back, or begin a new one."));
    }
    if !moves.is_sorted_by_key(|one| one.at_us) {
        return Err("A move comes earlier than the one before it. Moves must be in time order.".to_owned());
    }
    match moves.last().map(|last| last.at_us / 1_000) {
        Some(at_ms @ MAX_MS..) => Err(format!("A move at {at_ms} ms is too late: a play ends at {MAX_MS} ms.")),
        _ => Ok(()),
    }
}

/// The tokens in a file of kept plays: all lines except empty ones and those that begin with `#`.
pub fn kept_tokens(text: &str) -> impl Iterator<Item = &str> {
    // Some editors begin a file with a byte order mark.
    let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// The result of a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The run with the nodes' states, as the JSON text that `render::page::run_json` writes.
    pub run: String,
    /// How far the run goes, in milliseconds.
    pub until_ms: u64,
    /// Why the run can't go further. If `None`, a request with a later end gets a longer run.
    pub end: Option<End>,
    /// The token of the failure that the play starts from, without any moves. The next request has this as its token,
    /// and all of `moves`.
    pub start: Option<String>,
    /// The events that happen without any move, as text: the faults and requests of that failure, or what the exercise
    /// begins with.
    pub schedule: Vec<String>,
    /// All moves, including those of the token.
    pub moves: Vec<MoveResult>,
    /// Why this run accepts no moves, if that is so: it is a run that the search has found.
    pub no_moves: Option<String>,
    /// The actions that are allowed at each node.
    pub nodes: Vec<Node>,
    /// Why some acts are not allowed in this exercise, in a sentence or two; empty if all are.
    pub limits: String,
    /// Every change in the set of links that are down, caused by moves or by the schedule. At first no link is down.
    pub cuts: Vec<DownLinks>,
    /// The promises that are judged in this run, in the order of the exercise. For some of them only safety is judged,
    /// and not what must happen in time.
    pub promises: Vec<PromiseResult>,
    /// The promises that are not judged, as sentences. They need a certain kind of run (fault-free, or with an end to
    /// all faults), so only `check` judges them.
    pub unjudged: Vec<String>,
    /// The event to show first: the event before a promise breaks or the code panics, otherwise the event of the last
    /// move, otherwise 0.
    pub open_at: u32,
    /// The token of the whole play, for `cargo xtask play`, for `cargo xtask replay` and for keeping it.
    pub token: String,
}

/// Why a run can't go further.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct End {
    /// The kind of reason.
    pub kind: EndKind,
    /// The reason as text. For a panic it includes the line in the learner's file.
    pub words: String,
}

/// The kinds of [`End`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EndKind {
    /// The code has reached a `todo!()`.
    Todo,
    /// The code has panicked.
    Panic,
    /// The run has reached a play's limit on time or events, or the run of a failure is over.
    Bound,
}

/// A move, and its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MoveResult {
    /// The move as it was requested.
    #[serde(rename = "move")]
    pub made: Move,
    /// The move as text, with its time: "n2 crashes at 412 ms".
    pub words: String,
    /// The first event that the move caused; `None` if it had no effect.
    pub event: Option<u32>,
    /// Why the move had no effect: "n2 is down". After a change of the code, a message or a timer may no longer exist.
    pub no_effect: Option<String>,
}

/// The actions that are allowed at a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// The [names](Act::name) of the acts that the contract allows here. An act on a link or a message has to be
    /// allowed at both ends, and a partition at all nodes.
    pub acts: Vec<String>,
    /// The requests that can be sent to the node, as button labels: "append to x".
    pub menu: Vec<String>,
}

/// The links that are down from an event on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DownLinks {
    /// The event from which the links are down.
    pub event: u32,
    /// The links that are down, as (sender, receiver). A link that is down in both directions is listed twice.
    pub links: Vec<(u16, u16)>,
}

/// How a timeline draws the links that are down.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct TornLinks {
    /// The gaps between the lines that are torn. A gap has the number of the column on its left.
    pub torn: Vec<usize>,
    /// The label. If the nodes don't fall into two sides, it names the links.
    pub says: String,
}

impl TornLinks {
    /// Takes the column and the name of each node, from the left, and the pairs of columns whose link is down in some
    /// direction, the left one first.
    pub fn of(nodes: &[(usize, &str)], down: &[(usize, usize)]) -> Self {
        let columns = Vec::from_iter(nodes.iter().map(|(column, _)| *column));
        let neighbours = columns.windows(2).filter(|pair| down.contains(&(pair[0], pair[1])));
        let torn = Vec::from_iter(neighbours.map(|pair| pair[0]));
        let far_side = Vec::from_iter(columns.iter().filter(|column| down.contains(&(columns[0], **column))));
        let crosses = |(left, right): &(usize, usize)| far_side.contains(&left) != far_side.contains(&right);
        let is_partition = down.iter().all(crosses) && down.len() == far_side.len() * (columns.len() - far_side.len());
        let is_each_alone = 2 * down.len() == columns.len() * columns.len().saturating_sub(1);
        let name = |wanted: &usize| nodes.iter().find(|(column, _)| column == wanted).map_or("", |(_, name)| name);
        let link = |(left, right): &(usize, usize)| format!("{}–{}", name(left), name(right));
        let says = match down {
            [] => "heals".to_owned(),
            _ if is_partition || is_each_alone => "partition".to_owned(),
            [_] if !torn.is_empty() => "link down".to_owned(),
            _ => format!("link down: {}", Vec::from_iter(down.iter().map(link)).join(", ")),
        };
        TornLinks { torn, says }
    }
}

/// A promise, and whether this run keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PromiseResult {
    /// The name of its check.
    pub name: String,
    /// The promise as a sentence.
    pub words: String,
    /// How the promise is broken; `None` as long as it is kept.
    pub broken: Option<PromiseViolation>,
}

/// How a promise is broken in a play.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PromiseViolation {
    /// A description of the violation, in one sentence with values.
    pub happened: String,
    /// The required behaviour.
    pub expected: String,
    /// The observed behaviour.
    pub actual: String,
    /// The event at which the promise broke; the last event of the run if no single event shows it.
    pub event: u32,
    /// The token for `cargo xtask replay`, which reports it like any other failure.
    pub token: String,
}
