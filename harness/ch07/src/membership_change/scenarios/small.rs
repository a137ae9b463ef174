//! Small clusters whose runs are all explored, while one member is added or removed.

use explore::Verdict;
use harness::processes::{Fact, Nodes, Rule};
use search::{About, At, Bounds, Runs, Small};
use sim::NodeId;

use super::super::contract::Request;
use super::super::rules::{Named, OneByOne};
use super::super::world::{Changing, configs};
use crate::raft::Command;
use crate::raft::laws::{Law, Laws};
use crate::raft::voters::Voters;
use crate::raft::workload::CONFIG;

const NODES: usize = 3;

const COMMAND: Request = Request::Command(Command(0));

/// A cluster with `members` initial members that gets these requests in turn, at any node.
fn small(members: usize, requests: [Request; 2], about: About, situations: usize) -> Small<Changing> {
    let requests = requests.map(|request| (At::Any, request)).to_vec();
    // A node that hears from a candidate has been without a leader for long enough to vote.
    let bounds = Bounds { long: true, rest_ms: CONFIG.election_least_ms + 50, ..Bounds::of(about, 5, situations) };
    Small::new(configs(NODES, Voters::everybody(members)), requests, bounds)
}

/// The rules for logs and for members.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct All {
    laws: Laws,
    named: Option<Named>,
    changes: Option<OneByOne>,
}

impl Rule<Changing> for All {
    fn see(&mut self, node: NodeId, fact: &Fact<Changing>) -> Verdict {
        self.named.as_mut().map_or(Ok(()), |named| named.see(node, fact))?;
        self.changes.as_mut().map_or(Ok(()), |changes| changes.see(node, fact))?;
        self.laws.see(node, fact)
    }
}

impl All {
    /// Checks only these laws.
    pub fn laws(laws: &'static [Law]) -> Self {
        All { laws: Laws::of(laws, NODES), named: None, changes: None }
    }
}

/// A rule for a search that checks only these laws.
macro_rules! all {
    ($($law:ident),*) => { || All::laws(&[$(Law::$law),*]) };
}
pub(crate) use all;

/// Checks only that a node's members are the ones that its log names.
pub fn named<const MEMBERS: usize>() -> All {
    All { named: Some(Named(Voters::everybody(MEMBERS))), ..all!()() }
}

/// Checks only that changes are made one at a time.
pub fn changes<const MEMBERS: usize>() -> All {
    All { changes: Some(OneByOne::of(NODES, Voters::everybody(MEMBERS))), ..all!()() }
}

/// Checks all that the checks of a search report.
fn everything<const MEMBERS: usize>() -> All {
    let laws = all!(Memory, Votes, OneLeader, Complete, Majority, Committed, OneCommand)();
    All { named: named::<MEMBERS>().named, changes: changes::<MEMBERS>().changes, ..laws }
}

/// The searches that the checks share.
pub struct Searches {
    /// One of three members is removed, and there are partitions.
    pub leaves: Runs<Changing, All>,
    /// A node is added to two members, and nodes crash between any two effects.
    pub comes: Runs<Changing, All>,
}

impl Searches {
    /// Prepares the searches without running them.
    pub fn of(nodes: Nodes<Changing>) -> Self {
        let leaves = || small(3, [Request::Remove(NodeId::new(0)), COMMAND], About::Partitions, 7_000);
        let comes = || small(2, [Request::Add(NodeId::new(2)), COMMAND], About::Crashes, 6_000);
        Searches { leaves: Runs::new(nodes, leaves, everything::<3>), comes: Runs::new(nodes, comes, everything::<2>) }
    }
}
