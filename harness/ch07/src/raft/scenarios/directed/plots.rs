//! Generates the scripts of directed Raft runs. A script (`Plot`) is a list of steps (`Cue`), such as "elect n2
//! with the votes of n3 and n4". Each step waits for the nodes, so a script works with any timeouts.
//!
//! `weighted` takes pairs of a weight and a value. The weights and probabilities only vary the plots, and no rule
//! depends on them. They can't be changed, because a replay token names a plot by its number.

use std::fmt;

use explore::Schedule;
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{NodeId, Pick, Random, Seed};

/// The number of nodes, and the cues. Any list of cues is within the contract, so a plot can be shrunk.
pub type Plot = Schedule<usize, Cue>;

/// For how long [`Cue::AwaitReplication`] waits, in milliseconds.
pub const REPLICATION_MS: u64 = 500;

/// One step of a run. A cue that waits in vain is given up, except for `AwaitProgress`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cue {
    /// Like `Elect`, but only until the node runs for election.
    RunForElection(NodeId, Vec<NodeId>),
    /// Only the links of the node with these voters work, and the run waits until it leads. [`Faults`] says what keeps a
    /// voter from winning first.
    Elect(NodeId, Vec<NodeId>),
    /// Only the links of the node with these others work.
    Reach(NodeId, Vec<NodeId>),
    /// The node is asked for this many commands.
    Ask(NodeId, u64),
    /// The first node is asked for commands until its log is as long as that of the second.
    AskUntilLevel(NodeId, NodeId),
    /// The run waits for the second node to have the same log as the first.
    AwaitReplication(NodeId, NodeId),
    /// The next messages to the node are held back.
    HoldTo(NodeId),
    /// The next messages from the node are held back.
    HoldFrom(NodeId),
    /// The messages that were held back arrive.
    Release,
    /// The node crashes, and stays down until a later cue connects it.
    Crash(NodeId),
    /// The node crashes and restarts.
    Restart(NodeId),
    /// The node will crash when it next syncs one of several writes.
    CrashOnSync(NodeId, Keep),
    /// For a moment, messages are duplicated and reordered.
    DuplicateAndReorder,
    /// This many milliseconds pass.
    Rest(u64),
    /// Only the links among these nodes work, and the run waits for them to apply a new command.
    AwaitProgress(Vec<NodeId>),
}

/// The faults that a run may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Faults {
    /// Those of stages 1 to 3: no node crashes. A voter that runs for election loses the votes that it is sent.
    Network,
    /// Nodes crash and restart, too. If a voter runs for election, all voters do.
    NetworkAndCrashes,
    /// The same, with so few commands that even the slow repairs of stage 4 take little time.
    WithShortLogs,
}

impl Faults {
    /// The plot with this number, without the cues that need other faults.
    pub fn plot(self, number: u64) -> Plot {
        let mut plot = plot(number);
        if self == Faults::Network {
            plot.entries.retain(|cue| !matches!(cue, Cue::Crash(_) | Cue::Restart(_) | Cue::CrashOnSync(..)));
        }
        if self == Faults::WithShortLogs {
            for cue in &mut plot.entries {
                if let Cue::Ask(_, commands) = cue {
                    // The longer of two logs stays the longer one in most plots.
                    *commands = commands.isqrt();
                }
            }
        }
        plot
    }
}

/// The entries of every plan have a text. A story lists no cues, but their [effects](super::effects).
impl fmt::Display for Cue {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, out)
    }
}

/// The plot with this number. In most, two leaders overwrite each other's entries, as in figure 8 of the Raft
/// paper.
fn plot(number: u64) -> Plot {
    // 4 and the 3 below have no common factor, so both sizes occur with and without held messages.
    let nodes = if number.is_multiple_of(4) { 3 } else { 5 };
    let all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    let random = Seed::new(number).stream("plot");
    let mut builder =
        PlotBuilder { random, nodes_by_role: all.clone(), holds_messages: number % 3 == 2, cues: Vec::new() };
    for _ in 0..builder.random.weighted(&[(2, 1), (1, 2)]) {
        builder.nodes_by_role.shuffle(&mut builder.random);
        if builder.random.random_bool(0.25) {
            builder.unheard_candidate();
            continue;
        }
        let stale = builder.first_term();
        builder.rival_term();
        builder.comeback(stale);
    }
    // A last restart of every node shows whether its disk has what it had in memory.
    builder.cues.extend(all.into_iter().map(Cue::Restart));
    Plot { setup: nodes, entries: builder.cues }
}

/// The probability that a random fault or command follows a cue.
const EXTRA_CUE_PROBABILITY: f64 = 0.08;

/// The roles of the nodes in a contest between two leaders.
struct Roles {
    /// The first leader.
    first: NodeId,
    /// The nodes that get the first leader's uncommitted entries: one of five nodes, and none of three.
    followers: Vec<NodeId>,
    /// The nodes that make a majority with either leader.
    voters: Vec<NodeId>,
    /// The second leader.
    rival: NodeId,
}

struct PlotBuilder {
    random: Random,
    /// All nodes, in the order of the fields of [`Roles`].
    nodes_by_role: Vec<NodeId>,
    /// Whether messages are held back in this plot.
    holds_messages: bool,
    cues: Vec<Cue>,
}

impl PlotBuilder {
    /// Splits the nodes into their roles.
    fn roles(&self) -> Roles {
        let nodes = &self.nodes_by_role;
        let half = nodes.len() / 2;
        Roles {
            first: nodes[0],
            followers: nodes[1..half].to_vec(),
            voters: nodes[half..2 * half].to_vec(),
            rival: nodes[2 * half],
        }
    }

    /// Adds these cues, and now and then one that nobody has planned.
    fn add(&mut self, cues: impl IntoIterator<Item = Cue>) {
        for mut cue in cues {
            if let Cue::AwaitProgress(group) = &mut cue {
                group.sort_unstable();
            }
            self.cues.push(cue);
            if self.random.random_bool(EXTRA_CUE_PROBABILITY) {
                let node = self.random.pick(&self.nodes_by_role);
                let for_ms = self.random.pick(&[10, 60, 700]);
                let others = [
                    Cue::Restart(node),
                    self.crash_on_sync(node),
                    Cue::Ask(node, 1),
                    Cue::DuplicateAndReorder,
                    Cue::Rest(for_ms),
                ];
                self.cues.push(self.random.pick(&others));
            }
        }
    }

    fn maybe(&mut self, chance: f64, cues: impl IntoIterator<Item = Cue>) {
        if self.random.random_bool(chance) {
            self.add(cues);
        }
    }

    fn crash_on_sync(&mut self, node: NodeId) -> Cue {
        let kept = self.random.weighted(&[(2, 1), (1, 2), (1, 3)]);
        Cue::CrashOnSync(node, self.random.weighted(&[(2, Keep::First(kept)), (1, Keep::FirstThenTorn(kept - 1))]))
    }

    /// A number of commands: none, a few, or more than fit into a batch or a page.
    fn commands(&mut self) -> u64 {
        if self.holds_messages {
            self.random.pick(&[1, 3, 6, 9])
        } else {
            self.random.weighted(&[(1, 0), (1, 1), (1, 2), (1, 5), (1, 20), (1, 40), (2, 70)])
        }
    }

    /// A node is elected. Before the plot's first election, it may lose one election per voter, in which only that
    /// voter hears it. That finds a candidate that adds up the votes of different terms.
    fn elect(&mut self, node: NodeId, voters: &[NodeId]) {
        if self.cues.is_empty() && self.random.random_bool(0.4) {
            for voter in voters {
                self.add([Cue::RunForElection(node, voters.to_vec()), Cue::Reach(node, vec![*voter])]);
                let is_late = self.holds_messages && *voter == voters[0];
                self.add([if is_late { Cue::HoldTo(node) } else { Cue::Rest(30) }]);
            }
            self.add(self.holds_messages.then_some(Cue::Release));
        }
        self.add([Cue::Elect(node, voters.to_vec())]);
    }

    /// A node enters a term that nobody hears of, while the leader goes on. Its requests come late, or never.
    fn unheard_candidate(&mut self) {
        let Roles { first, voters, rival, .. } = self.roles();
        let others = self.nodes_by_role[..self.nodes_by_role.len() - 1].to_vec();
        self.elect(first, &voters);
        self.add([Cue::AwaitProgress(self.nodes_by_role.clone())]);
        // The sooner the rival runs, the less likely the leader steps down by itself. A voter that
        // has restarted may have forgotten that it has a leader.
        let ahead_ms = self.random.random_range(0..400);
        self.add([Cue::Reach(first, others[1..].to_vec()), Cue::Rest(ahead_ms)]);
        self.maybe(0.5, voters.iter().copied().map(Cue::Restart));
        self.add([Cue::RunForElection(rival, voters.clone())]);
        self.add(self.holds_messages.then_some(Cue::HoldFrom(rival)));
        self.add([Cue::Reach(first, others[1..].to_vec()), Cue::Rest(60)]);
        self.maybe(0.7, [Cue::AwaitProgress(others)]);
        if self.holds_messages {
            self.add([Cue::Reach(rival, voters), Cue::Release, Cue::Rest(30)]);
        }
        self.add([Cue::AwaitProgress(self.nodes_by_role.clone())]);
    }

    /// A leader's last entries reach no majority. Returns how many commands they hold.
    fn first_term(&mut self) -> u64 {
        let Roles { first, followers, voters, .. } = self.roles();
        let stale = self.commands();
        self.elect(first, &voters);
        let common = self.random.weighted(&[(2, 0), (1, 2), (1, 14), (1, 30)]);
        self.maybe(
            0.7,
            [Cue::Ask(first, common), Cue::AwaitProgress(self.nodes_by_role.clone()), Cue::Elect(first, voters)],
        );
        self.add([Cue::Reach(first, followers.clone()), Cue::Ask(first, stale)]);
        for follower in followers {
            let late = self.random.weighted(&[(2, Cue::HoldTo(first)), (1, Cue::HoldFrom(first))]);
            self.add([Cue::AwaitReplication(first, follower), if self.holds_messages { late } else { Cue::Rest(30) }]);
            // If the follower runs for election meanwhile, its return deposes a leader.
            self.maybe(0.7, [Cue::Crash(follower)]);
        }
        stale
    }

    /// A rival appends other entries. They reach nobody, or the voters, or the first leader as well.
    fn rival_term(&mut self) {
        let Roles { first, voters, rival, .. } = self.roles();
        let count = self.commands();
        let ask = self.random.pick(&[Cue::Ask(rival, count), Cue::Ask(rival, 1), Cue::AskUntilLevel(rival, first)]);
        self.elect(rival, &voters);
        if self.random.random_bool(0.2) {
            return self.add([Cue::Reach(rival, Vec::new()), ask]);
        }
        self.add([ask, Cue::AwaitReplication(rival, voters[0])]);
        if self.random.random_bool(0.2) {
            // The voters need the vote of a node with a stale log.
            return self.add([Cue::AwaitProgress([&[first], &voters[..]].concat())]);
        }
        // The state that a node keeps from its time as the leader matters only if it does not crash.
        let crashes = !self.holds_messages && self.random.random_bool(0.6);
        let on_sync = [self.crash_on_sync(first), self.crash_on_sync(first)];
        self.maybe(if crashes { 0.7 } else { 0.0 }, on_sync);
        self.maybe(0.2, [Cue::DuplicateAndReorder]);
        self.add([Cue::Reach(rival, [&[first], &voters[..]].concat()), Cue::AwaitReplication(rival, first)]);
        self.add(crashes.then_some(Cue::Restart(first)));
    }

    /// The first node leads again, perhaps one answer short of a majority. Then any bare majority may have to go on.
    fn comeback(&mut self, stale: u64) {
        let Roles { first, voters, .. } = self.roles();
        self.elect(first, &voters);
        if self.holds_messages || self.random.random_bool(0.4) {
            self.maybe(0.5, [Cue::AwaitReplication(first, voters[0])]);
            self.add([Cue::Reach(first, voters[1..].to_vec()), Cue::Ask(first, stale.min(9))]);
            self.add(self.holds_messages.then_some(Cue::Release).into_iter().chain([Cue::Rest(80)]));
        }
        self.nodes_by_role.shuffle(&mut self.random);
        self.maybe(0.5, [Cue::AwaitProgress(self.nodes_by_role[..=voters.len()].to_vec())]);
        self.add([Cue::AwaitProgress(self.nodes_by_role.clone())]);
    }
}
