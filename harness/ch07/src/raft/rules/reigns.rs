//! Queries on the history of a Raft run: the periods in which nodes led ([`Reign`]), the results of commands, and
//! descriptions of the nodes for a failure.
//!
//! `Fact::Output` is a node's output, and `Fact::Shows` has its view: its role, term, vote and log after a handler. The
//! `keepers` are the members of the cluster.

use std::collections::BTreeMap;

use explore::Violation;
use harness::NodeId;
use harness::processes::{Fact, History, TimedFact};
use sim::{EventId, Lane};

use crate::raft::contract::{Command, Role, Term};
use crate::raft::world::{Elected, Log, LogSummary, View, keepers};

/// A change in a node's view since the node was last seen.
pub struct Change<'a, X: Elected> {
    /// The fact that shows the change, with its node and its time.
    pub timed: &'a TimedFact<X>,
    pub before: &'a View,
    /// The node has crashed since then, or had never run.
    pub boots: bool,
    pub now: &'a View,
}

impl<X: Elected> Change<'_, X> {
    pub fn is_new_term(&self) -> bool {
        self.now.term > self.before.term
    }

    fn is_elected(&self) -> bool {
        self.now.role == Role::Leader && (self.boots || !self.before.leads_in(self.now.term))
    }
}

/// All changes of the nodes' views, in order.
pub fn changes<X: Elected>(history: &History<X>) -> Vec<Change<'_, X>> {
    static UNBORN: View = View::UNBORN;
    let mut last = vec![(&UNBORN, true); history.run.nodes];
    let mut changes = Vec::new();
    for observed in &history.facts {
        let (last_view, is_down) = &mut last[observed.node.index()];
        match &observed.fact {
            Fact::Crashed => *is_down = true,
            Fact::Shows(now) => {
                let now = X::raft(now);
                let before = std::mem::replace(last_view, now);
                let boots = std::mem::take(is_down);
                changes.push(Change { timed: observed, before, boots, now });
            }
            _ => {}
        }
    }
    changes
}

/// A period during which a node led.
#[derive(Clone, Copy)]
pub struct Reign {
    pub node: NodeId,
    pub term: Term,
    pub from_ms: u64,
    /// When the node was seen not to lead any more, or crashed.
    pub until_ms: Option<u64>,
    /// The event at which the node was elected.
    pub event: EventId,
}

impl Reign {
    /// Whether the reign lasted at that time, including its first and last moment.
    pub fn lasts_at(&self, at_ms: u64) -> bool {
        self.from_ms <= at_ms && self.until_ms.is_none_or(|until_ms| until_ms >= at_ms)
    }

    /// Whether a later term had a leader already when this reign began.
    pub fn is_stale(&self, leaderships: &[Reign]) -> bool {
        leaderships.iter().any(|other| other.term > self.term && other.from_ms <= self.from_ms)
    }
}

/// The last reign of the highest term among these.
pub fn highest<'a>(leaderships: impl IntoIterator<Item = &'a Reign>) -> Option<&'a Reign> {
    leaderships.into_iter().max_by_key(|leadership| leadership.term)
}

/// All reigns, in the order in which they began. That is not the order of their terms: votes may come late, and a
/// leader may go on in its old term after a crash.
pub fn reigns<X: Elected>(history: &History<X>) -> Vec<Reign> {
    let leadership = |change: Change<'_, X>| {
        let node = change.timed.node;
        let event = change.timed.event;
        let term = change.now.term;
        let mut later = history.facts.iter().filter(|observed| observed.node == node && observed.event > event);
        let end = later.find(|observed| match &observed.fact {
            Fact::Crashed => true,
            Fact::Shows(view) => !X::raft(view).leads_in(term),
            _ => false,
        });
        Reign { node, term, from_ms: change.timed.at_ms(), until_ms: end.map(TimedFact::at_ms), event }
    };
    changes(history).into_iter().filter(Change::is_elected).map(leadership).collect()
}

/// The time from which the cluster is stable: when a member last entered a new term, or a node last came back or was
/// lost for good (by a crash, a pause or a partition).
pub fn last_trouble_ms<X: Elected>(history: &History<X>) -> u64 {
    let keepers = keepers(history, history.facts.len());
    let changes =
        changes(history).into_iter().filter(|change| change.is_new_term() && keepers.contains(&change.timed.node));
    let lost = history.losses().into_iter().map(|(_, span)| match span.until_ms {
        back_ms if back_ms < history.run.end_ms => back_ms,
        _ => span.from_ms,
    });
    changes.map(|change| change.timed.at_ms()).chain(lost).max().unwrap_or(0)
}

/// A node's immediate reaction to a client's command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Answer {
    /// The node appended the command.
    Appended,
    /// The node answered that it does not lead, and named the leader if it knew one.
    Refused(Option<NodeId>),
}

/// The immediate results of a request, which is given by its position among the facts.
pub fn answers<'a, X: Elected>(history: &'a History<X>, request: usize, command: Command) -> Vec<Answer> {
    let TimedFact { at_us, node, .. } = history.facts[request];
    // Hundreds of commands may come at one instant, so no entry is looked at twice.
    let mut searched = None;
    let mut has_command =
        |log| Log::since(log, searched.replace(log)).iter().any(|entry| entry.command == Some(command));
    let at_once = history.facts[request..].iter().take_while(|observed| observed.at_us == at_us);
    let mut appended = false;
    let answer = |observed: &'a TimedFact<X>| match &observed.fact {
        Fact::Output(output) => {
            let (_, leader) = X::refused(output).filter(|(refused, _)| *refused == command)?;
            Some(Answer::Refused(leader))
        }
        Fact::Shows(view) if !appended && has_command(&X::raft(view).log) => {
            appended = true;
            Some(Answer::Appended)
        }
        _ => None,
    };
    at_once.filter(|observed| observed.node == node).filter_map(answer).collect()
}

/// The event that shows the result of a request: the node's refusal, or else the request itself.
pub fn result_event<X: Elected>(history: &History<X>, request: usize, command: Command) -> EventId {
    let asked = &history.facts[request];
    let is_refusal = |observed: &&TimedFact<X>| match &observed.fact {
        Fact::Output(output) => X::refused(output).is_some_and(|(refused, _)| refused == command),
        _ => false,
    };
    let at_once = history.facts[request..].iter().take_while(|observed| observed.at_us == asked.at_us);
    at_once.filter(|observed| observed.node == asked.node).filter(is_refusal).last().unwrap_or(asked).event
}

/// Adds a request of this millisecond, if there is one, to a violation that mentions the time. A request to one of the
/// violation's nodes is preferred.
pub fn with_request_at<X: Elected>(violation: Violation, history: &History<X>, at_ms: u64) -> Violation {
    let then = history.since(at_ms).iter().take_while(|observed| observed.at_ms() == at_ms);
    let earlier = then.filter(|observed| violation.focus.is_none_or(|focus| observed.event < focus));
    let requests = earlier.filter(|observed| matches!(observed.fact, Fact::Request(_)));
    let request = requests.min_by_key(|request| !violation.nodes.contains(&request.node));
    request.map(|request| request.event).into_iter().fold(violation, Violation::because)
}

/// When each node first applied each command, or restored a snapshot that includes it.
pub fn applied<X: Elected>(history: &History<X>) -> BTreeMap<(NodeId, Command), u64> {
    let mut applied = BTreeMap::new();
    let mut commands = BTreeMap::new();
    for (observed, output) in history.answers() {
        if let Some((index, command)) = X::applied(output) {
            commands.insert(index, command);
            applied.entry((observed.node, command)).or_insert(observed.at_ms());
        }
        if let Some(index) = X::restored(output) {
            for command in commands.range(..=index).map(|(_, command)| *command) {
                applied.entry((observed.node, command)).or_insert(observed.at_ms());
            }
        }
    }
    applied
}

/// The lane of a node in a diagram.
pub fn lane(node: NodeId) -> Lane {
    Lane::from(node)
}

/// Describes the state of each node at the end.
pub fn describe_nodes<X: Elected>(history: &History<X>) -> String {
    describe_nodes_at(history, history.run.end_ms)
}

/// The part of a node's state that a description mentions.
#[derive(PartialEq, Eq)]
struct NodeSummary {
    is_keeper: bool,
    /// `None` if the node is down.
    state: Option<(Role, Term, LogSummary)>,
}

/// Describes the state of each node at that time. Nodes in the same state share their words.
pub fn describe_nodes_at<X: Elected>(history: &History<X>, at_ms: u64) -> String {
    let facts = history.facts.partition_point(|observed| observed.at_ms() <= at_ms);
    let keepers = keepers(history, facts);
    let mut groups: Vec<(Vec<NodeId>, NodeSummary)> = Vec::new();
    for node in history.nodes() {
        let state = history.view(node, facts).map(X::raft).map(|view| (view.role, view.term, view.log.summary()));
        let summary = NodeSummary { is_keeper: keepers.contains(&node), state };
        match groups.iter_mut().find(|(_, same)| *same == summary) {
            Some((nodes, _)) => nodes.push(node),
            None => groups.push((vec![node], summary)),
        }
    }
    let describe = |(nodes, NodeSummary { is_keeper, state }): (Vec<NodeId>, NodeSummary)| {
        let nodes = nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ");
        let outside = if is_keeper { String::new() } else { format!(" (not a {})", X::KEEPER) };
        match state {
            Some((role, term, log)) => format!("{nodes}{outside}: {role} in term {term}, {log}"),
            None => format!("{nodes}{outside}: down"),
        }
    };
    groups.into_iter().map(describe).collect::<Vec<_>>().join("; ")
}
