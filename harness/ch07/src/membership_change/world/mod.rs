//! Connects Raft with membership changes to the simulator: the state that rules can see of a node, and the way in
//! which clients turn a wanted set of members into single requests.
//!
//! - `short_runs`: which shortened runs the contract allows.

pub mod playground;
mod short_runs;

use std::fmt;

use harness::NodeId;
use harness::processes::{Fact, History, Run, Schedule, Shrinking, Stages, Step, TimedFact, Workload};
use serde::{Deserialize, Serialize};
use sim::picture::Part;
use sim::{Protocol, Tone};

use super::contract::{Config, Content, Members, MembershipChange, Request};
use crate::raft::names;
use crate::raft::voters::Voters;
use crate::raft::world::{
    CONFIG, Elected, Log, View as Raft, leader, max_messages, next, number_as_in_a_play, recovered_ms,
};
use crate::raft::{Command, Entry, Index, Output};

/// The state of a node that rules can see.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct View {
    /// The results of all its accessors except `members`.
    pub raft: Raft,
    /// The members in this node's view.
    pub members: Voters,
}

impl From<&Members> for Voters {
    fn from(members: &Members) -> Self {
        Voters::of(members.now.iter().copied(), members.before.iter().copied())
    }
}

impl View {
    /// Reads the view of this node.
    pub fn of<R: MembershipChange>(node: &R) -> Self {
        let mut entries = Vec::with_capacity(64);
        let mut voters = Vec::new();
        while let Some(entry) = node.entry(entries.len() as Index + 1) {
            let command = match &entry.content {
                Content::Blank => None,
                Content::Command(command) => Some(*command),
                Content::Members(members) => {
                    voters.push((entries.len() as Index + 1, members.into()));
                    None
                }
            };
            entries.push(Entry { term: entry.term, command });
        }
        let log = Log { entries, voters, ..Log::default() };
        View {
            raft: Raft { role: node.role(), term: node.term(), vote: node.vote(), log },
            members: (&node.members()).into(),
        }
    }
}

/// The marker type that stands for this exercise in the simulator.
pub struct Changing;

impl Protocol for Changing {
    type Config = Config;
    type Input = Request;
    type Output = Output;
    type View = View;
    type Wire = ();

    fn addressee(output: &Output) -> Option<usize> {
        matches!(output, Output::NotLeader { .. }).then_some(0)
    }

    fn news(before: Option<&View>, now: &View) -> Vec<(Tone, String)> {
        let is_new = before.is_some_and(|before| before.members != now.members);
        let members = is_new.then(|| (Tone::Plain, format!("counts {}", now.members)));
        members.into_iter().chain(now.raft.news(before.map(|before| &before.raft))).collect()
    }

    fn picture(view: &View) -> Vec<Part> {
        [view.raft.picture(), vec![Part::value("members", view.members)]].concat()
    }
}

sim::codec!(Config, Request, View);

impl Elected for Changing {
    const KEEPER: &str = "member";
    const APPLIES: &str = super::APPLIES;

    fn own_title(of_raft: &'static str, before: &Raft, now: &Raft) -> &'static str {
        match of_raft {
            names::MEMORY if before.log != now.log => super::MEMORY,
            names::VOTES => super::VOTES,
            names::MAJORITY => super::MAJORITY,
            _ => of_raft,
        }
    }

    fn command(request: &Request) -> Option<Command> {
        if let Request::Command(command) = request { Some(*command) } else { None }
    }

    fn raft(view: &View) -> &Raft {
        &view.raft
    }

    fn voters(view: &View) -> Option<Voters> {
        Some(view.members)
    }

    fn applied(output: &Output) -> Option<(Index, Command)> {
        if let Output::Applied { index, command } = output { Some((*index, *command)) } else { None }
    }

    fn refused(output: &Output) -> Option<(Command, Option<NodeId>)> {
        if let Output::NotLeader { command, leader } = output { Some((*command, *leader)) } else { None }
    }
}

/// A goal of the clients in a schedule. The actual request depends on the members at the time.
#[derive(Clone, Copy, Debug, Serialize)]
pub enum ClientRequest {
    /// Apply the next command.
    Command,
    /// Reach these members. Each request asks for one of the steps that lead there.
    Members(Voters),
    /// Remove the leader that was asked first.
    Without,
    /// Add one more node, or remove a follower if all nodes are members. After the last fault it is the same node each
    /// time.
    Another,
}

impl fmt::Display for ClientRequest {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ClientRequest::Command => out.write_str("is asked for a command"),
            ClientRequest::Members(members) => write!(out, "is asked to make the members {members}"),
            ClientRequest::Without => out.write_str("is asked to remove itself"),
            ClientRequest::Another => out.write_str("is asked to add or remove a member"),
        }
    }
}

/// The configurations for a cluster of `nodes` nodes.
pub fn configs(nodes: usize, members: Voters) -> Vec<Config> {
    let config = Config {
        members: members.nodes().into_iter().collect(),
        heartbeat_ms: CONFIG.heartbeat_ms,
        election_least_ms: CONFIG.election_least_ms,
        election_most_ms: CONFIG.election_most_ms,
    };
    vec![config; nodes]
}

impl Workload for Changing {
    type Ask = ClientRequest;
    type Extra = Voters;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.shorter_faults();
    const CLIENTS: &[&str] = &["clients"];

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::membership_change());

    fn allows_short_run(history: &History<Changing>, _stage: usize) -> bool {
        short_runs::allows(history)
    }

    fn renumber(requests: &mut [Request]) {
        number_as_in_a_play(requests.iter_mut().filter_map(|request| match request {
            Request::Command(command) => Some(command),
            Request::Add(_) | Request::Remove(_) => None,
        }));
    }

    fn max_messages(run: &Run<Voters>) -> u64 {
        max_messages(run.end_ms)
    }

    fn configs(schedule: &Schedule<Changing>) -> Vec<Config> {
        configs(schedule.setup.nodes, schedule.setup.extra)
    }

    fn step(request: &ClientRequest, node: NodeId, history: &History<Changing>) -> Step<Changing> {
        let members = history.view(node, history.facts.len()).map_or(history.run.extra, |view| view.members);
        let request = match request {
            ClientRequest::Command => Some(Request::Command(next(history))),
            ClientRequest::Members(wanted) => next_change(members, *wanted, history),
            ClientRequest::Without => {
                let removal = |request: &Request| if let Request::Remove(node) = request { Some(*node) } else { None };
                let removed = history.last_request(removal).unwrap_or(node);
                members.contains(removed).then_some(Request::Remove(removed))
            }
            ClientRequest::Another => {
                let others = || history.nodes().filter(|other| *other != node);
                let addition = || others().find(|other| !members.contains(*other)).map(Request::Add);
                let request =
                    asked_after_faults(history).or_else(addition).or_else(|| others().next().map(Request::Remove));
                request.filter(|request| !is_fulfilled(members, *request))
            }
        };
        request.map_or(Step::Skip, Step::Ask)
    }

    fn client(_: &Request) -> Option<usize> {
        Some(0)
    }

    fn leader(history: &History<Changing>) -> Option<NodeId> {
        leader(history, history.facts.len())
    }

    fn is_over(history: &History<Changing>) -> bool {
        let is_done = |request| {
            let leader = leader(history, history.facts.len());
            let members = leader.and_then(|leader| Some(history.view(leader, history.facts.len())?.members));
            members.is_some_and(|members| !members.is_joint() && is_fulfilled(members, request))
        };
        recovered_ms(history).is_some() && asked_after_faults(history).is_none_or(is_done)
    }
}

/// One of the additions and removals that lead from `members` to `wanted`. They take turns from request to request.
fn next_change(members: Voters, wanted: Voters, history: &History<Changing>) -> Option<Request> {
    // The contract never asks to remove the last member, and a leader may carry out an old request at any time. So a
    // removal is requested only if there is another member whose last request was not a removal.
    let stays = |node: NodeId| {
        let about_node = |request: &Request| (request.change()? == node).then_some(*request);
        history.last_request(about_node) != Some(Request::Remove(node))
    };
    let another_stays = |node| members.nodes().into_iter().any(|other| other != node && stays(other));
    let mut steps = members.steps_to(wanted);
    steps.retain(|(node, is_added)| *is_added || another_stays(*node));
    let &(node, is_added) = steps.get(history.requests().count() % steps.len().max(1))?;
    Some(if is_added { Request::Add(node) } else { Request::Remove(node) })
}

/// The change that clients have asked for since the last fault.
fn asked_after_faults(history: &History<Changing>) -> Option<Request> {
    let is_change = |observed: &TimedFact<Changing>| match &observed.fact {
        Fact::Request(request @ (Request::Add(_) | Request::Remove(_))) => Some(*request),
        _ => None,
    };
    history.since(history.run.heal_ms).iter().find_map(is_change)
}

impl Request {
    /// The node that is to be added or removed; `None` for a command.
    fn change(self) -> Option<NodeId> {
        match self {
            Request::Command(_) => None,
            Request::Add(node) | Request::Remove(node) => Some(node),
        }
    }
}

/// Whether the members are as they were asked to be.
fn is_fulfilled(members: Voters, request: Request) -> bool {
    match request {
        Request::Command(_) => true,
        Request::Add(node) => members.contains(node),
        Request::Remove(node) => !members.contains(node),
    }
}
