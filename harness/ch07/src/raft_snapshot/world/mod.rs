//! Connects Raft with snapshots to the simulator. The simulated service proposes the clients' commands, takes
//! snapshots, and reports every notification from the log to the rules.
//!
//! - `playground`: what a player may do.
//!
//! The term *service* is defined in `raft_snapshot/mod.rs`.

pub mod playground;

use std::fmt;

use harness::NodeId;
use harness::processes::{History, Run, Schedule, Shrinking, Stages, Step, Workload};
use serde::{Deserialize, Serialize};
use shared_log::{Config, Context, Group, Index, Node, Replica, Standing};
use sim::picture::Part;
use sim::{Protocol, Tone};

use super::contract::{Bytes, RaftSnapshot};
use crate::raft::names;
use crate::raft::world::{Elected, Log, Next, View as Raft, leader, next, recovered_ms};
use crate::raft::{Command, Entry};

/// How the service takes snapshots, and how large its data is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Habits {
    /// The number of entries from one snapshot to the next.
    pub every: u64,
    /// The minimum size of a snapshot, in bytes.
    pub size_bytes: usize,
    /// The minimum size of a command, in bytes.
    pub command_bytes: usize,
    /// Whether each node takes its snapshots at different indices.
    pub apart: bool,
}

/// A name, padded to the given size. The padding repeats `number`, so every part shows what it belongs to.
fn padded(name: &str, number: u64, size_bytes: usize) -> Bytes {
    let padding = format!(".{number}");
    let mut text = name.to_owned() + &padding.repeat(size_bytes.saturating_sub(name.len()).div_ceil(padding.len()));
    text.truncate(size_bytes.max(name.len()));
    Bytes(text.into_bytes())
}

impl Habits {
    /// The service's snapshot at an index. Only its index matters here. Some snapshots are empty, which is not the same
    /// as no snapshot.
    fn state(&self, index: Index) -> Bytes {
        // Any rule would do that makes some snapshots empty. This one includes index 2, which the searches reach.
        if self.size_bytes == 0 && index % 4 == 2 {
            return Bytes::default();
        }
        padded(&format!("state {index}"), index, self.size_bytes)
    }

    /// The bytes of a command in the log. One command is empty, which is not the same as no command.
    fn command(&self, Command(number): Command) -> Bytes {
        if number == EMPTY_COMMAND {
            Bytes::default()
        } else {
            padded(&format!("c{number}"), number.into(), self.command_bytes)
        }
    }

    /// The configurations for a cluster of `nodes` nodes.
    pub fn configs(self, nodes: usize) -> Vec<Config<Habits>> {
        let group = Group { members: (0..nodes).map(NodeId::new).collect(), keeper: None, lag_ms: 0, slack_ms: 0 };
        vec![Config { group, replica: Some(self) }; nodes]
    }
}

/// The simulated service. It remembers only how old the last `confirmed_ms` was when it was told of it, in
/// milliseconds.
#[derive(Clone, Hash)]
pub struct SimulatedService(Option<i64>);

/// The service's outputs to clients and to the checker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Output {
    /// The service was told of this entry.
    Entry(Index, Option<Command>),
    /// The service was handed a snapshot for this index. The flag says whether it really belongs to that index.
    State(Index, bool),
    /// The command will be at this index if it is committed.
    Proposed(Index, Command),
    /// The node does not lead, and believes this node to be the leader.
    NotLeader(Command, Option<NodeId>),
}

/// The command that is empty.
const EMPTY_COMMAND: u32 = 1;

/// Reads the number from a command's bytes, such as 7 from `c7.7.7`. Bytes of any other form give `u32::MAX`, which no
/// client asks for. Each inspection of a node reads its whole log, so this reads no byte after the name.
fn command(Bytes(bytes): &Bytes) -> Command {
    let [b'c', rest @ ..] = &bytes[..] else {
        return Command(if bytes.is_empty() { EMPTY_COMMAND } else { u32::MAX });
    };
    let name = rest.iter().take_while(|byte| **byte != b'.');
    let digits = name.map(|byte| Some(byte.checked_sub(b'0').filter(|digit| *digit < 10)?.into()));
    let number = digits.reduce(|number, digit: Option<u32>| number?.checked_mul(10)?.checked_add(digit?)).flatten();
    Command(number.unwrap_or(u32::MAX))
}

impl Replica for SimulatedService {
    type Entry = Bytes;
    type State = Bytes;
    type Message = ();
    type Timer = ();
    type Config = Habits;
    type Input = Command;
    type Output = Output;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        SimulatedService(None)
    }

    fn on_entry(&mut self, index: Index, entry: Option<Bytes>, context: &mut Context<'_, Self>) {
        context.output(Output::Entry(index, entry.as_ref().map(command)));
        let habits = *context.config();
        let stagger = context.me().index() as u64 * habits.every / context.replicas().len() as u64;
        let offset = if habits.apart { stagger } else { 0 };
        if (index + offset).is_multiple_of(habits.every) {
            context.keep(index, habits.state(index));
        }
    }

    fn on_state(&mut self, index: Index, state: Bytes, context: &mut Context<'_, Self>) {
        let is_right = state == context.config().state(index);
        context.output(Output::State(index, is_right));
    }

    fn on_standing(&mut self, context: &mut Context<'_, Self>) {
        let elapsed_ms = context.elapsed_ms();
        // A time in the future gives a negative age, which the rule for leases reports.
        self.0 = context.standing().confirmed_ms.map(|at_ms| elapsed_ms.wrapping_sub(at_ms) as i64);
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        let bytes = context.config().command(command);
        let output = match context.propose(bytes) {
            Some(index) => Output::Proposed(index, command),
            None => Output::NotLeader(command, context.standing().leader),
        };
        context.output(output);
    }
}

/// The state of a node that rules can see.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View {
    /// The results of the node's accessors.
    pub raft: Raft,
    /// The leader, the commit index and the lease, as the log last reported them to the service.
    pub standing: Standing,
    /// How old `confirmed_ms` was when the service was told of it, in milliseconds.
    pub age_ms: Option<i64>,
    /// The last index that the service was told of.
    pub told: Index,
}

impl View {
    /// Reads the view of this node.
    pub fn of<R: RaftSnapshot>(node: &Node<R, SimulatedService>) -> Self {
        let log = node.log();
        let cut @ (snapshot_index, _) = log.state();
        let mut entries = Vec::with_capacity(64);
        while let Some(entry) = log.entry(snapshot_index + 1 + entries.len() as Index) {
            entries.push(Entry { term: entry.term, command: entry.command.as_ref().map(command) });
        }
        let raft =
            Raft { role: log.role(), term: log.term(), vote: log.vote(), log: Log { cut, entries, ..Log::default() } };
        let age_ms = node.replica().and_then(|service| service.0);
        View { raft, standing: node.standing(), age_ms, told: node.handed() }
    }
}

/// The marker type that stands for this exercise in the simulator: Raft nodes with the service on top.
pub struct OnTop;

impl Protocol for OnTop {
    type Config = Config<Habits>;
    type Input = Command;
    type Output = Output;
    type View = View;
    type Wire = ();

    fn addressee(output: &Output) -> Option<usize> {
        matches!(output, Output::NotLeader(..) | Output::Proposed(..)).then_some(0)
    }

    fn news(before: Option<&View>, now: &View) -> Vec<(Tone, String)> {
        let (index, term) = now.raft.log.cut;
        let is_new = index > before.map_or(0, |before| before.raft.log.snapshot_index());
        let cut = is_new.then(|| (Tone::Plain, format!("has a snapshot up to {index}/{term}")));
        cut.into_iter().chain(now.raft.news(before.map(|before| &before.raft))).collect()
    }

    fn picture(view: &View) -> Vec<Part> {
        view.raft.picture()
    }
}

sim::codec!(Output, View);

impl Elected for OnTop {
    const REPAIRED: &str = super::FAR_BEHIND;

    fn own_title(of_raft: &'static str, before: &Raft, now: &Raft) -> &'static str {
        if of_raft == names::MEMORY && before.log != now.log { super::MEMORY } else { of_raft }
    }

    fn command(request: &Command) -> Option<Command> {
        Some(*request)
    }

    fn raft(view: &View) -> &Raft {
        &view.raft
    }

    fn applied(output: &Output) -> Option<(Index, Command)> {
        if let Output::Entry(index, Some(command)) = output { Some((*index, *command)) } else { None }
    }

    fn restored(output: &Output) -> Option<Index> {
        if let Output::State(index, _) = output { Some(*index) } else { None }
    }

    fn refused(output: &Output) -> Option<(Command, Option<NodeId>)> {
        if let Output::NotLeader(command, leader) = output { Some((*command, *leader)) } else { None }
    }
}

impl fmt::Display for Output {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Output::Entry(index, Some(command)) => write!(out, "applies {command} at index {index}"),
            Output::Entry(index, None) => write!(out, "is told of a no-op entry at index {index}"),
            Output::State(index, true) => write!(out, "restores the snapshot of index {index}"),
            Output::State(index, false) => write!(out, "is handed a wrong snapshot for index {index}"),
            Output::Proposed(index, command) => write!(out, "{command}: at index {index}, if it is committed"),
            Output::NotLeader(command, Some(leader)) => write!(out, "{command}: ask {leader}"),
            Output::NotLeader(command, None) => write!(out, "{command}: no leader known"),
        }
    }
}

impl Workload for OnTop {
    type Ask = Next;
    type Extra = Habits;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.shorter_faults();
    const CLIENTS: &[&str] = &["clients"];

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::raft_snapshot());

    fn max_messages(run: &Run<Habits>) -> u64 {
        crate::raft::world::max_messages(run.end_ms)
    }

    fn configs(schedule: &Schedule<OnTop>) -> Vec<Config<Habits>> {
        schedule.setup.extra.configs(schedule.setup.nodes)
    }

    fn step(_: &Next, _: NodeId, history: &History<OnTop>) -> Step<OnTop> {
        Step::Ask(next(history))
    }

    fn client(_: &Command) -> Option<usize> {
        Some(0)
    }

    fn leader(history: &History<OnTop>) -> Option<NodeId> {
        leader(history, history.facts.len())
    }

    fn is_over(history: &History<OnTop>) -> bool {
        recovered_ms(history).is_some()
    }
}
