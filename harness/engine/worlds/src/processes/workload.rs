//! The clients of an exercise with nodes ([`Workload`]), and the record of a run ([`History`]).
//!
//! A [`Schedule`] says when each request is due. The workload then decides what the node is handed, and may read the
//! history so far to do so. When the run is over, the exercise's rules judge the history. The two types refer to each
//! other, so both are defined here; the methods that read a history are in `history.rs`.

use std::any::Any;
use std::borrow::Cow;
use std::cell::RefCell;
use std::fmt;

use explore::Violation;
use explore::data::Data;
use sim::{EventId, Fault, NodeId, Protocol};
use tell::short_run::Stages;

use super::answer_kinds::AnswerKinds;
use super::fact::TimedFact;
use super::play_bounds::PlayBounds;
use super::schedule::{Entry, Run};
use super::shrinking::Shrinking;
use super::source::Source;
use crate::promise::scenario::Scenario;

/// A schedule for nodes with this workload.
pub type Schedule<X> = explore::Schedule<Run<<X as Workload>::Extra>, Entry<<X as Workload>::Ask>>;

/// Scenarios for nodes with this workload.
pub type Scenarios<X> = Vec<Scenario<Run<<X as Workload>::Extra>, Entry<<X as Workload>::Ask>>>;

/// The requests that clients make to the nodes of a protocol.
///
/// A new exercise needs only these items at first:
///
/// - [`Ask`](Workload::Ask), a request in a schedule, and [`step`](Workload::step), which hands it to a node;
/// - [`Extra`](Workload::Extra), which is `()` unless a run has settings;
/// - [`workload_defaults!(ASK_DATA, SOURCE, configs)`](crate::workload_defaults), or its own
///   [`configs`](Workload::configs) if the nodes have a configuration.
///
/// Add [`DURABLE`](Workload::DURABLE) if the nodes have disks, and [`leader`](Workload::leader) if faults aim at a
/// leader. The defaults of all other items are safe. They stand in this order:
///
/// | group | it begins with | an exercise needs it if |
/// |---|---|---|
/// | roles | [`CLIENTS`](Workload::CLIENTS) | its nodes are not all alike, or join late |
/// | additions | [`with_implied_entries`](Workload::with_implied_entries) | a rule weighs disks or messages, or every run has some entries |
/// | limits | [`is_over`](Workload::is_over) | its contract bounds crashes or messages |
/// | shrinking | [`SHRINKING`](Workload::SHRINKING) | its stories have more nodes or requests than they need |
/// | short runs | [`SHORT_RUNS`](Workload::SHORT_RUNS) | its stories should leave out steps too |
pub trait Workload: Protocol<Input: Clone, View: PartialEq, Wire: Clone> {
    // Every exercise needs these.

    /// A request as a schedule describes it. Its `Display` follows the name of the node: "is asked for the value".
    type Ask: Clone + fmt::Debug + fmt::Display + 'static;

    /// The exercise's own settings for a run.
    type Extra: Clone + fmt::Debug + 'static;

    /// The clients' action when a request is due, given everything that was seen so far.
    fn step(ask: &Self::Ask, node: NodeId, history: &History<Self>) -> Step<Self>
    where
        Self: Sized;

    /// The configuration of each node at boot.
    fn configs(schedule: &Schedule<Self>) -> Vec<Self::Config>
    where
        Self: Sized;

    /// The data that identifies a request in a token. With `Debug::fmt`, the token outlives a rewording of the request.
    const ASK_DATA: Data<Self::Ask> = fmt::Display::fmt;

    /// How requests and settings are written in the test that `replay --as-test` prints: `Source::BY_SERDE`. Without
    /// it, that test replays a token.
    const SOURCE: Option<Source<Self::Ask, Self::Extra>> = None;

    /// Which kind of answer each request asks for, if there are several kinds. An answer of another kind breaks every
    /// run of a check, whichever promise that run tests.
    const ANSWER_KINDS: Option<AnswerKinds<Self>> = None;

    // Disks, leaders, clients and other roles.

    /// The promises that hold in each of their schedules with any further crashes before `heal_ms`, of any node that
    /// has a disk. Their schedules are run again, with a crash at each new kind of [crash point](sim::crash_point). So
    /// they need not aim at a compaction or at the repair of a log. They only have to be long enough to cause one.
    const DURABLE: &[&str] = &[];

    /// The current leader, given everything seen so far, if the protocol has leaders. See
    /// [`Who::Leader`](super::Who::Leader).
    fn leader(_history: &History<Self>) -> Option<NodeId>
    where
        Self: Sized,
    {
        None
    }

    /// The names of the clients, each with a lane of its own.
    const CLIENTS: &[&str] = &[];

    /// The client that makes a request, as an index into [`CLIENTS`](Workload::CLIENTS).
    fn client(_request: &Self::Input) -> Option<usize> {
        None
    }

    /// The role shown after the name of a node: "server".
    fn role(_schedule: &Schedule<Self>, _node: NodeId) -> &'static str
    where
        Self: Sized,
    {
        ""
    }

    /// When a node boots for the first time, in milliseconds.
    fn joins_ms(_schedule: &Schedule<Self>, _node: NodeId) -> u64
    where
        Self: Sized,
    {
        0
    }

    /// Whether a node is a liar: no process runs there, and all that it does is a [`Step::Lie`].
    fn is_liar(_schedule: &Schedule<Self>, _node: NodeId) -> bool
    where
        Self: Sized,
    {
        false
    }

    /// Whether the links of a run are [ordered](sim::World::order_links). A search has a setting of its own for that.
    fn has_ordered_links(_run: &Run<Self::Extra>) -> bool {
        false
    }

    // Additions to the schedules, and to the history.

    /// The schedule with its implied entries: what happens anyway, or follows from its entries.
    fn with_implied_entries(schedule: &Schedule<Self>) -> Cow<'_, Schedule<Self>>
    where
        Self: Sized,
    {
        Cow::Borrowed(schedule)
    }

    /// The runs that promises get beside those of their own generators.
    const SCENARIOS: fn() -> Scenarios<Self> = Vec::new;

    /// How the label of a message begins that one of the exercise's own nodes sends as a late copy of an earlier
    /// request. A story lists such copies among the faults.
    const LATE_COPY_PREFIX: Option<&str> = None;

    /// Whether the history has the view after every handler, because two views that are equal may still differ.
    const RECORDS_EVERY_VIEW: bool = false;

    /// Whether [`History::fullest`] is wanted. It costs a look at every disk at each output of a node.
    const WEIGHS_DISKS: bool = false;

    /// Whether [`Sends::bytes`] is wanted in this run. It costs the encoding of every message.
    fn weighs_messages(_run: &Run<Self::Extra>) -> bool {
        false
    }

    // The limits and the end of a run.

    /// Whether there is nothing left to wait for. Called after each answer.
    fn is_over(_history: &History<Self>) -> bool
    where
        Self: Sized,
    {
        false
    }

    /// The contract's limit for the crashes of this node. No [further crash](Workload::DURABLE) of it is added to a
    /// schedule that has as many at all nodes together, so the limit may also be one for the whole run.
    fn most_crashes(_run: &Run<Self::Extra>, _node: NodeId) -> u64 {
        u64::MAX
    }

    /// The contract's other limits that a player can exceed, such as the longest pause. A play is judged only up to
    /// there.
    const PLAY_BOUNDS: PlayBounds = PlayBounds::NONE;

    /// A run ends after this many messages. Correct nodes never need that many.
    fn max_messages(_run: &Run<Self::Extra>) -> u64 {
        u64::MAX
    }

    /// How many messages the contract allows by now, if it says so. No limit of the simulator refuses them.
    fn message_budget(history: &History<Self>) -> Option<u64>
    where
        Self: Sized,
    {
        Some(Self::max_messages(&history.run)).filter(|most| *most < u64::MAX)
    }

    /// A run counts as endless after this many events, beside those of its [budget](Workload::message_budget).
    fn max_events(_run: &Run<Self::Extra>) -> u64 {
        sim::Limits::default().events
    }

    /// Other words for a request in a story's list of steps and in a play.
    fn reworded(_ask: &Self::Ask) -> Option<String> {
        None
    }

    /// Adds what the exercise knows to the violation of an endless run, which no rule gets to judge.
    fn explain_stop(_history: &History<Self>, violation: Violation) -> Violation
    where
        Self: Sized,
    {
        violation
    }

    // The ways in which a failing run may be shrunk.

    /// What shrinking may do beyond leaving out entries.
    const SHRINKING: Shrinking = Shrinking::BASIC;

    /// The ids or values in a request that may be replaced by smaller ones, if equal ones stay equal and all keep their
    /// order.
    fn values(_ask: &mut Self::Ask) -> Vec<&mut u64> {
        Vec::new()
    }

    /// The number in a request that says how often something is done, if any lower one may replace it.
    fn count(_ask: &mut Self::Ask) -> Option<&mut u64> {
        None
    }

    /// Leaves only this many parts of a request that has more, if any part of it is a valid request too. Returns
    /// whether it had more.
    fn shorten(_ask: &mut Self::Ask, _parts: usize) -> bool {
        false
    }

    /// Whether the learner has written the promises too, so that there is no contract. A real run is then undecided
    /// unless it has tested each of them.
    #[doc(hidden)]
    const IS_PROJECT: bool = false;

    /// Gives the requests of a schedule [plain values](tell::plain_values) in place of extreme ones, for a story. The
    /// contract has to allow the result.
    fn replace_odd_values(_asks: Vec<&mut Self::Ask>) {}

    // Short runs.

    /// Lets a [short run](tell::short_run) tell a broken invariant of the stages up to that of its check. It leaves out any messages, timers, requests
    /// and crashes of a failing run, as far as the playground allows.
    const SHORT_RUNS: Option<Stages> = None;

    /// Whether the stage with this number, from 1, allows a short run. It may ask more of clients or of faults than the
    /// playground does.
    fn allows_short_run(_history: &History<Self>, _stage: usize) -> bool
    where
        Self: Sized,
    {
        true
    }

    /// Gives the requests of a short run [smaller numbers](tell::short_run::lower).
    fn renumber(_requests: &mut [Self::Input]) {}
}

/// The clients' action when an [`Entry::Ask`] is due.
pub enum Step<X: Protocol> {
    /// This request is made.
    Ask(X::Input),
    /// This request is made at that time, in milliseconds. If the time is in the future, the step is decided again
    /// then.
    At(u64, X::Input),
    /// This request is made to that node at that time, in milliseconds, or at once if the time has passed. If the time
    /// is in the future, the step is decided again then. After the request, the same entry is due again.
    Repeat {
        /// When the request is made.
        at_ms: u64,
        /// The node that is asked.
        node: NodeId,
        /// The request to make.
        request: X::Input,
    },
    /// Liars send these messages: sender, receiver, and message.
    Lie(Vec<(NodeId, NodeId, X::Wire)>),
    /// It is too early. The step is retried a few milliseconds after a new fact.
    Wait,
    /// It is too late for the request.
    Skip,
}

/// Messages that a node sent to another at once.
#[derive(Clone, Copy, Debug)]
pub struct Sends {
    /// When they were sent, in microseconds.
    pub at_us: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// How many messages were sent.
    pub count: u64,
    /// The total size of the messages. It is only valid if the workload [asks for it](Workload::weighs_messages).
    pub bytes: u64,
}

/// The disks at the end of a long time without requests. A rule can compare those of several rests, to see whether
/// what the nodes keep grows.
#[derive(Clone, Debug)]
pub struct Rest {
    /// How many requests came before it.
    pub requests: usize,
    /// Its length, in milliseconds.
    pub for_ms: u64,
    /// For each node, how many synced bytes were on its disk.
    pub disk_bytes: Vec<usize>,
}

/// A recorded run.
pub struct History<X: Workload> {
    /// The set-up of the run. Its end is the time at which the run really ended.
    pub run: Run<X::Extra>,
    /// The faults that were injected.
    pub faults: Vec<Fault>,
    /// The time up to which the run is recorded so far, in milliseconds.
    pub now_ms: u64,
    /// The facts, in the order in which they were seen.
    pub facts: Vec<TimedFact<X>>,
    /// For each node, whether it was up at the end.
    pub up: Vec<bool>,
    /// For each node at the end: how many records the logs on its disk had, and how many bytes the whole disk held.
    /// Only what was synced counts.
    pub disks: Vec<(usize, usize)>,
    /// For each node, how many bytes were on its disk at the end, synced or not.
    pub written: Vec<usize>,
    /// For each node, how many of the [`written`](History::written) bytes were in the names of values and logs.
    pub names: Vec<usize>,
    /// The most bytes that any disk held at an output of a node, with the event and the disk's node. `None` unless the
    /// workload [asks for it](Workload::WEIGHS_DISKS).
    pub fullest: Option<(usize, EventId, NodeId)>,
    /// Each time of at least a second between two requests.
    pub rests: Vec<Rest>,
    /// Each time that a node sent messages to another, and how many.
    pub sends: Vec<Sends>,
    /// The messages of liars: sender, receiver, and message. They do not count as messages that nodes sent.
    pub lies: Vec<(NodeId, NodeId, X::Wire)>,
    /// Whether the run will be reported. If not, no time is spent on describing the views of nodes, or what a violation
    /// contradicts.
    pub is_told: bool,
    /// Whether a player has steered the run. Their moves are not among the `faults`.
    pub(crate) is_steered: bool,
    /// The events of the crashes that have lost a whole disk.
    pub(crate) disk_losses: Vec<EventId>,
    /// The last tally that was asked for, and how many facts it has seen.
    pub(crate) tally: RefCell<Option<(Box<dyn Any>, usize)>>,
}
