//! Connects the contract to the simulator: its types, its limit on messages, and the interactive playground.

use std::convert::Infallible;

use harness::NodeId;
use harness::processes::{Allow, History, Playground, Run, Schedule, Shrinking, Step, Workload};
use harness::simulation::Source;
use sim::picture::Part;
use sim::{Protocol, Tone};

use super::contract::MAX_MESSAGES_PER_SECOND;

/// The types of this contract. The view of a node is the leader that it names.
pub struct Electing;

impl Protocol for Electing {
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;
    type View = Option<NodeId>;
    type Wire = ();

    fn news(before: Option<&Option<NodeId>>, now: &Option<NodeId>) -> Vec<(Tone, String)> {
        if before == Some(now) { Vec::new() } else { vec![(Tone::Plain, format!("names {}", in_words(*now)))] }
    }

    fn picture(leader: &Option<NodeId>) -> Vec<Part> {
        vec![Part::optional("leader", *leader)]
    }
}

/// Describes a node's answer for a failure report: "n2 as the leader".
pub fn in_words(leader: Option<NodeId>) -> String {
    leader.map_or("no leader".to_owned(), |leader| format!("{leader} as the leader"))
}

impl Workload for Electing {
    /// Nodes get no requests.
    type Ask = Infallible;
    type Extra = ();

    harness::workload_defaults!(ASK_DATA, configs);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions().shorter_faults();
    const SOURCE: Option<Source<Infallible, ()>> = Source::WITHOUT_REQUESTS;

    /// The limit of the fine print "Floods", for each second that has begun.
    fn max_messages(run: &Run) -> u64 {
        let links = run.nodes * (run.nodes - 1);
        links as u64 * MAX_MESSAGES_PER_SECOND * (run.end_ms / 1_000 + 1)
    }

    fn step(request: &Infallible, _: NodeId, _: &History<Electing>) -> Step<Electing> {
        match *request {}
    }

    /// The first node that names itself.
    fn leader(history: &History<Electing>) -> Option<NodeId> {
        history.nodes().find(|node| history.view(*node, history.facts.len()) == Some(&Some(*node)))
    }
}

/// A playground with three nodes, in which a person injects the faults.
pub fn playground() -> Playground<Electing> {
    Playground {
        allows: |_, _| Allow::ALL_BUT_TIMERS,
        limits: "No timer fires early: the contract says that timers are exact.",
        ..Playground::new(|| Schedule::<Electing> { setup: Run::of(3, 0, 0), entries: Vec::new() })
    }
}
