//! Connects Raft nodes to the simulator: the state that rules can see of a node ([`View`]), the commands of
//! clients, and the interactive playground. [`Elected`] lets other exercises share Raft's rules, and `log` has the
//! checker's copy of a log.

mod invariant;
mod log;
pub(crate) mod voters;

use std::fmt;

use explore::Violation;
use harness::NodeId;
use harness::processes::{Fact, History, Playground, Run, Schedule, Shrinking, Stages, Step, TimedFact, Workload};
use runtime::panics;
use serde::{Deserialize, Serialize};
use sim::picture::{Cell, Colour, Part};
use sim::{Protocol, Tone};

pub use self::invariant::Invariant;
pub use self::log::{Log, LogSummary};
use self::voters::Voters;
use super::contract::{
    Command, Config, Entry, Index, MAX_CRASHES, MAX_MESSAGES, MESSAGES_PER_S, Output, Raft, Role, SHORT_RUN_MS, Term,
};
use super::names;

/// When links become narrow, in milliseconds.
pub const NARROW_FROM_MS: u64 = 1_300;

/// Nodes that keep a log as Raft does, and the parts of them that the rules are about. This covers [`raft`](super) and
/// the exercises that build on it.
pub trait Elected: Workload {
    /// The word for a node that keeps the log.
    const KEEPER: &str = "node";

    /// The promise that a command is applied in time.
    const APPLIES: &str = names::APPLIES;

    /// The promise that a node which has missed many commands applies them in time.
    const REPAIRED: &str = names::REPAIRED;

    /// This exercise's name for a promise of `raft` that a node has broken between these two views.
    fn own_title(of_raft: &'static str, _before: &View, _now: &View) -> &'static str {
        of_raft
    }

    /// The violation of the limit on messages, as this exercise tells it.
    fn too_many_messages(violation: Violation) -> Violation {
        violation
    }

    /// The command in a request, if it has one.
    fn command(request: &Self::Input) -> Option<Command>;

    /// A number that grows with each command that clients ask for.
    fn rank(command: Command) -> u32 {
        command.0
    }

    /// The results of the accessors that all these exercises share.
    fn raft(view: &Self::View) -> &View;

    /// The nodes whose votes and logs count, according to the node's own log; `None` if all nodes count.
    fn voters(_view: &Self::View) -> Option<Voters> {
        None
    }

    /// The command that an output reports as applied, and its index.
    fn applied(output: &Self::Output) -> Option<(Index, Command)>;

    /// The index of the snapshot that a node restores, if the output reports one.
    fn restored(_output: &Self::Output) -> Option<Index> {
        None
    }

    /// The command that a node refuses, and the node that it believes to be the leader.
    fn refused(output: &Self::Output) -> Option<(Command, Option<NodeId>)>;
}

/// The configuration that the nodes get.
pub const CONFIG: Config = Config { heartbeat_ms: 50, election_least_ms: 150, election_most_ms: 300 };

/// The results of a node's accessors.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View {
    /// The node's role.
    pub role: Role,
    /// The node's term.
    pub term: Term,
    /// The candidate that the node has voted for in this term.
    pub vote: Option<NodeId>,
    /// The node's log.
    pub log: Log,
}

impl View {
    /// The view of a node that has never run.
    pub const UNBORN: View = View {
        role: Role::Follower,
        term: 0,
        vote: None,
        log: Log { cut: (0, 0), entries: Vec::new(), voters: Vec::new() },
    };

    /// Reads the view of this node.
    pub fn of<R: Raft>(node: &R) -> Self {
        // This runs after each handler of each node, and iterators are several times slower in a learner's build.
        let mut entries = Vec::with_capacity(64);
        // Elections need no log, so `entry` may still be to do.
        let mut next = panics::unless_todo(|| node.entry(1)).flatten();
        while let Some(entry) = next {
            entries.push(entry);
            next = node.entry(entries.len() as Index + 1);
        }
        View { role: node.role(), term: node.term(), vote: node.vote(), log: Log { entries, ..Log::default() } }
    }

    /// Whether the node leads in this term.
    pub fn leads_in(&self, term: Term) -> bool {
        self.role == Role::Leader && self.term == term
    }

    /// How a page draws the node.
    pub fn picture(&self) -> Vec<Part> {
        let role = match self.role {
            Role::Leader => Part::role("Leader", Colour::Gold),
            Role::Candidate => Part::role("Candidate", Colour::Violet),
            Role::Follower => Part::role("Follower", Colour::Blue),
        };
        let cell = |entry: &Entry| Cell {
            text: entry.command.map_or("–".to_owned(), |Command(number)| format!("c{number}")),
            term: Some(entry.term),
        };
        let log = Part::cells("log", self.log.snapshot_index(), &self.log.entries, cell);
        vec![role, Part::value("term", self.term), Part::optional("vote", self.vote), log]
    }

    /// The notes that a diagram shows when a node changes to this view.
    pub fn news(&self, before: Option<&View>) -> Vec<(Tone, String)> {
        let View { role, term, .. } = self;
        let voted = before.filter(|before| before.term == *term && before.vote != self.vote).and_then(|it| it.vote);
        let taken_back = voted.map(|whom| (Tone::Bad, format!("drops its vote for {whom} in term {term}")));
        let led = before.filter(|before| before.role == Role::Leader);
        if led.is_some_and(|before| self.leads_in(before.term)) {
            return Vec::from_iter(taken_back);
        }
        let lost = led.map(|_| (Tone::Plain, format!("steps down, {role} in term {term}")));
        let won = (*role == Role::Leader).then(|| (Tone::Good, format!("leads in term {term}")));
        lost.into_iter().chain(won).chain(taken_back).collect()
    }
}

/// From this rank on, every other command is a large number: `u32::MAX` or just below it, or a number whose low 20 bits
/// are zero. Short counterexamples keep small numbers, which are easier to read. The value leaves a remainder of 1 when
/// divided by 4, so that the first large command is `u32::MAX` itself.
const FIRST_LARGE: u32 = 33;

/// The command at this position (its *rank*) among all commands of a run. Large numbers find nodes that truncate a
/// command, or that reserve a value for blank entries.
fn command_with_rank(rank: u32) -> Command {
    Command(match (rank, rank % 4) {
        (FIRST_LARGE.., 1) => u32::MAX - (rank - FIRST_LARGE),
        // Below 2,048 the result stays in the lower half of `u32`, by which `rank` tells the two kinds apart.
        (FIRST_LARGE..2_048, 3) => rank << 20,
        _ => rank,
    })
}

/// The marker type that stands for this exercise in the simulator.
pub struct Consensus;

impl Protocol for Consensus {
    type Config = Config;
    type Input = Command;
    type Output = Output;
    type View = View;
    type Wire = ();

    fn addressee(output: &Output) -> Option<usize> {
        matches!(output, Output::NotLeader { .. }).then_some(0)
    }

    fn news(before: Option<&View>, now: &View) -> Vec<(Tone, String)> {
        now.news(before)
    }

    fn picture(view: &View) -> Vec<Part> {
        view.picture()
    }
}

impl Elected for Consensus {
    fn too_many_messages(violation: Violation) -> Violation {
        violation.by_fine_print("The number of messages")
    }

    fn command(request: &Command) -> Option<Command> {
        Some(*request)
    }

    /// The inverse of [`command_with_rank`].
    fn rank(Command(number): Command) -> u32 {
        let unshifted = if number < 1 << 20 { number } else { number >> 20 };
        if number > u32::MAX / 2 { u32::MAX - number + FIRST_LARGE } else { unshifted }
    }

    fn raft(view: &View) -> &View {
        view
    }

    fn applied(output: &Output) -> Option<(Index, Command)> {
        if let Output::Applied { index, command } = output { Some((*index, *command)) } else { None }
    }

    fn refused(output: &Output) -> Option<(Command, Option<NodeId>)> {
        if let Output::NotLeader { command, leader } = output { Some((*command, *leader)) } else { None }
    }
}

sim::codec!(Config, Command, Output, View);

/// A client asks for the next command.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Next;

impl fmt::Display for Next {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("is asked for a command")
    }
}

impl Workload for Consensus {
    type Ask = Next;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.shorter_faults().fewer_nodes(&[3]);
    const CLIENTS: &[&str] = &["clients"];
    const DURABLE: &[&str] = &["commands_survive_a_crash_of_every_node"];

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::raft());

    fn renumber(commands: &mut [Command]) {
        number_as_in_a_play(commands);
    }

    fn most_crashes(_: &Run, _: NodeId) -> u64 {
        MAX_CRASHES
    }

    fn max_messages(run: &Run) -> u64 {
        max_messages(run.end_ms)
    }

    fn configs(schedule: &Schedule<Consensus>) -> Vec<Config> {
        vec![CONFIG; schedule.setup.nodes]
    }

    fn step(_: &Next, _: NodeId, history: &History<Consensus>) -> Step<Consensus> {
        let rank = history.last_request(Self::command).map_or(0, |last| Self::rank(last) + 1);
        Step::Ask(if tell::plain_values::are_wanted() { Command(rank) } else { command_with_rank(rank) })
    }

    fn client(_: &Command) -> Option<usize> {
        Some(0)
    }

    fn leader(history: &History<Consensus>) -> Option<NodeId> {
        leader(history, history.facts.len())
    }

    fn is_over(history: &History<Consensus>) -> bool {
        recovered_ms(history).is_some()
    }
}

/// How many messages a run of this length may have. A solution that sends every command separately needs about 1,500.
pub fn max_messages(end_ms: u64) -> u64 {
    MAX_MESSAGES + MESSAGES_PER_S * end_ms.saturating_sub(SHORT_RUN_MS).div_ceil(1_000)
}

/// The next command, which no node has been asked for yet.
pub fn next<X: Elected>(history: &History<X>) -> Command {
    let last = history.last_request(X::command);
    Command(last.map_or(0, |Command(last)| last + 1))
}

/// Numbers commands from 0, in the order of their requests. A play does the same, so `play` shows a short run with the
/// commands of its story.
pub fn number_as_in_a_play<'a>(commands: impl IntoIterator<Item = &'a mut Command>) {
    for (number, command) in (0..).zip(commands) {
        *command = Command(number);
    }
}

/// The commands that were asked for, and the positions of these requests among the facts.
pub fn commands<X: Elected>(history: &History<X>) -> impl Iterator<Item = (usize, &TimedFact<X>, Command)> {
    history.requests().filter_map(|(index, request, input)| Some((index, request, X::command(input)?)))
}

/// The leader with the latest term among the nodes that were up, after the first `facts` facts.
pub fn leader<X: Elected>(history: &History<X>, facts: usize) -> Option<NodeId> {
    let views = history.nodes().filter_map(|node| Some((X::raft(history.view(node, facts)?), node)));
    let leaders = views.filter(|(view, _)| view.role == Role::Leader);
    leaders.max_by_key(|(view, _)| view.term).map(|(_, node)| node)
}

/// The nodes that keep the log after the first `facts` facts: all nodes, or those that the leader counts.
pub fn keepers<X: Elected>(history: &History<X>, facts: usize) -> Vec<NodeId> {
    let view = leader(history, facts).and_then(|leader| history.view(leader, facts));
    view.and_then(X::voters).map_or_else(|| history.nodes().collect(), Voters::nodes)
}

/// When every node that keeps the log had applied a command that was asked for after the last fault.
pub fn recovered_ms<X: Elected>(history: &History<X>) -> Option<u64> {
    let applied: Option<Vec<u64>> = recoveries(history).into_iter().map(|(_, at_ms)| at_ms).collect();
    applied?.into_iter().max()
}

/// When each node that keeps the log first applied a command that was asked for after the last fault, if it did.
pub fn recoveries<X: Elected>(history: &History<X>) -> Vec<(NodeId, Option<u64>)> {
    let after_faults = history.since(history.run.heal_ms);
    let request =
        |observed: &TimedFact<X>| if let Fact::Request(request) = &observed.fact { X::command(request) } else { None };
    let first = after_faults.iter().find_map(request);
    let is_new = |fact: &Fact<X>| {
        let Fact::Output(output) = fact else { return false };
        X::applied(output).is_some_and(|(_, command)| first.is_some_and(|first| X::rank(command) >= X::rank(first)))
    };
    let applied = |node| {
        after_faults.iter().find(|observed| observed.node == node && is_new(&observed.fact)).map(TimedFact::at_ms)
    };
    keepers(history, history.facts.len()).into_iter().map(|node| (node, applied(node))).collect()
}

/// What a player is told of the moves that the contract bounds. Raft's safety does not rest on time, and the lesson
/// shows that with early timers, so plays are judged after them too.
pub const BEYOND_THE_CONTRACT: &str = "You may fire a timer early, and hold a message back for any time. The contract \
     bounds both, so code whose safety relies on those bounds may fail here and still pass the checks.";

/// A playground with three nodes. No invariant depends on time, so every fault is allowed.
pub fn playground() -> Playground<Consensus> {
    let start = || Schedule::<Consensus> { setup: Run::of(3, 0, 0), entries: Vec::new() };
    Playground { menu: |_| vec![("a command", Next)], limits: BEYOND_THE_CONTRACT, ..Playground::new(start) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_run_has_the_commands_that_a_play_asks_for() {
        let mut commands = [Command(u32::MAX), Command(34)];
        Consensus::renumber(&mut commands);
        assert_eq!(commands, [0, 1].map(command_with_rank));
    }
}
