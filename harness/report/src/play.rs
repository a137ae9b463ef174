//! A run that a person steers: what they do ([`Move`]), and what comes of it ([`Answer`]).
//!
//! A play has no state but its moves. After each one the whole run is played again, from time 0, and whoever shows it goes back and
//! forth in what comes back. A move changes nothing that came before it, and neither does a later end: events keep their numbers.
//!
//! Nodes are numbered from zero, as their lanes are: 0 is `n1`. Events are places in the list of [`Answer::run`]. As JSON:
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

/// A run lasts at most so long, in milliseconds; only that of a failure may be longer, as long as there are no moves.
pub const MOST_MS: u64 = 60_000;

/// A play has at most so many moves.
pub const MOST_MOVES: usize = 200;

/// The name under which a grading program plays a [`Request`], as if that were a check.
pub const PLAY: &str = "play";

/// The name under which a grading program makes random moves, as if that were a check: right code breaks no promise in them.
pub const RANDOM_PLAYS: &str = "random_plays";

/// Something that the player does.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    /// When, in microseconds: after all that happens up to and at that time, and after the moves before it in the list.
    /// For "right after this event" it is the time of that event.
    pub at_us: u64,
    /// What.
    #[serde(flatten)]
    pub act: Act,
}

/// What a player can do. A message is named by its link and its number there, from 1; requests and answers of clients are none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "snake_case")]
#[expect(missing_docs, reason = "the fields are nodes and messages, which are explained above")]
pub enum Act {
    /// The node loses its memory and what it has not synced, and stays down.
    Crash { node: u16 },
    /// A node that is down boots again.
    Restart { node: u16 },
    /// The node stands still; what reaches it waits.
    Pause { node: u16 },
    /// A node that stands still goes on.
    Resume { node: u16 },
    /// What two nodes send each other from now on is lost. What is under way still arrives.
    Cut { a: u16, b: u16 },
    /// The link between two nodes works again, whatever has cut it.
    Mend { a: u16, b: u16 },
    /// All links between these nodes and the others are cut, beside those that are cut already.
    Partition { side: Vec<u16> },
    /// All links work again.
    Heal,
    /// A message that is under way does not arrive until it is released. Of two copies, it is the later one.
    Hold { from: u16, to: u16, nth: u32 },
    /// A message that is held arrives now.
    Release { from: u16, to: u16, nth: u32 },
    /// A message that is under way or held gets a copy, which arrives a millisecond after it was due, or after now if that is later.
    Duplicate { from: u16, to: u16, nth: u32 },
    /// A message that is under way or held is lost.
    Lose { from: u16, to: u16, nth: u32 },
    /// A timer that runs, by its id, runs out now: the clocks of its node leap ahead to then, so earlier timers there run out first.
    Timer { node: u16, id: u32 },
    /// The node is asked for the item of its [menu](Node::menu) with this number, from zero.
    Ask { node: u16, item: u32 },
}

/// The [names](Act::name) of all acts.
pub const ACTS: [&str; 14] = [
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
];

impl Act {
    /// Its name in JSON, and in [`Node::acts`].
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
        }
    }
}

/// What to play.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// What to start from: the token of a failure, or of a play, whose moves then come before these. With none, nothing goes wrong by itself.
    #[serde(default)]
    pub token: Option<String>,
    /// In the order of time.
    #[serde(default)]
    pub moves: Vec<Move>,
    /// Until when, in milliseconds. The run goes on at least to the last move and as far as the token does, and at most to [`MOST_MS`].
    #[serde(default)]
    pub until_ms: u64,
}

impl Request {
    /// As the command hands it to a grading program.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a request has only string keys")
    }

    /// Reads what [`to_json`](Request::to_json) has written.
    ///
    /// # Panics
    ///
    /// If it is anything else.
    pub fn from_json(json: &str) -> Self {
        serde_json::from_str(json).expect("the command has written the request")
    }
}

/// Whether these can be the moves of a play at all.
///
/// # Errors
///
/// In words for the player, if they are too many, too late, or out of order.
pub fn check(moves: &[Move]) -> Result<(), String> {
    if moves.len() > MOST_MOVES {
        return Err(format!("A play has at most {MOST_MOVES} moves. Take some back, or begin a new one."));
    }
    if !moves.is_sorted_by_key(|one| one.at_us) {
        return Err("A move comes earlier than the one before it. Moves are in the order of time.".to_owned());
    }
    match moves.last().map(|last| last.at_us / 1_000) {
        Some(at_ms @ MOST_MS..) => Err(format!("A move at {at_ms} ms is too late: a play ends at {MOST_MS} ms.")),
        _ => Ok(()),
    }
}

/// The tokens in the text of a file of kept plays: its lines but for empty ones and those that begin with `#`.
pub fn kept(text: &str) -> impl Iterator<Item = &str> {
    // Some editors begin a file with a byte order mark.
    let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !line.starts_with('#'))
}

/// What came of a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The run with what nodes hold, as the text of JSON that `render::page::run_json` writes.
    pub run: String,
    /// How far it goes, in milliseconds.
    pub until_ms: u64,
    /// Why it can't go further. With none, a request with a later end gets more of it.
    pub end: Option<End>,
    /// The token of the failure that it starts from, without any moves. The next request has this as its token, and all of `moves`.
    pub start: Option<String>,
    /// What happens by itself, in words: the faults and requests of that failure, or what the exercise begins with.
    pub schedule: Vec<String>,
    /// All moves, those of the token too.
    pub moves: Vec<Made>,
    /// Why this run takes no moves at all, if it takes none: it is one that the search has found.
    pub no_moves: Option<String>,
    /// Each node.
    pub nodes: Vec<Node>,
    /// Why some acts are not allowed in this exercise, in a sentence or two; empty if all are.
    pub limits: String,
    /// Each time that other links are cut than before, by moves or by the schedule. At first none is.
    pub cuts: Vec<Cuts>,
    /// The promises that are judged in this run, in the order of the exercise. Of some, only what must never happen is judged, and not what must come in time.
    pub promises: Vec<Judged>,
    /// The others, as sentences. They need runs of a certain kind (calm ones, or with an end to all faults), so only `check` judges them.
    pub unjudged: Vec<String>,
    /// The event to show first: the one before a promise breaks or the code panics, or else that of the last move, or else 0.
    pub open_at: u32,
    /// All of this play, for `cargo xtask play`, `cargo xtask replay` and for keeping it.
    pub token: String,
}

/// Why a run can't go further.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct End {
    /// Which kind of reason.
    pub kind: EndKind,
    /// The reason in words; of a panic, with the line of the learner's file.
    pub words: String,
}

/// The kinds of [`End`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EndKind {
    /// The code has come to a `todo!()`.
    Todo,
    /// The code has panicked.
    Panic,
    /// It is as long, or as much has happened in it, as a play may have; or the run of a failure is over.
    Bound,
}

/// A move, and what came of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Made {
    /// As it was asked for.
    #[serde(rename = "move")]
    pub made: Move,
    /// In words, with its time: "n2 crashes at 412 ms".
    pub words: String,
    /// The first event that it has led to; none if it had no effect.
    pub event: Option<u32>,
    /// Why it had none: "n2 is down already". After a change of the code, a message or a timer may not be there any more.
    pub no_effect: Option<String>,
}

/// What can be done to a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// The [names](Act::name) of the acts that the contract allows here. What concerns a link or a message has to be allowed at both of
    /// its ends, a partition at all nodes.
    pub acts: Vec<String>,
    /// What it can be asked for, as words for a button: "append to x".
    pub menu: Vec<String>,
}

/// The links that are cut from an event on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cuts {
    /// From this one on.
    pub event: u32,
    /// From whom to whom nothing arrives. A link that is cut both ways is here twice.
    pub links: Vec<(u16, u16)>,
}

/// A promise, and whether this run keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    /// The name of its check.
    pub name: String,
    /// The promise as a sentence.
    pub words: String,
    /// How it is broken; none as long as it is not.
    pub broken: Option<Broken>,
}

/// How a promise is broken in a play.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Broken {
    /// What happened instead of what was promised, in one sentence with values.
    pub happened: String,
    /// What the contract asks for.
    pub expected: String,
    /// What was seen.
    pub actual: String,
    /// The event at which it broke; the last of the run if no single one shows it.
    pub event: u32,
    /// For `cargo xtask replay`, which tells it as any failure.
    pub token: String,
}
