//! Connects the membership contract to the simulator: its types, when and through whom the nodes join, and the
//! interactive playground.

use std::collections::BTreeSet;

use harness::NodeId;
use harness::processes::extremes::Allowed;
use harness::processes::{Allow, Fact, History, Playground, Run, Schedule, Shrinking, Step, Workload};
use render::explain::list_in_words;
use serde::{Serialize, Serializer};
use sim::picture::Part;
use sim::{Protocol, Tone};

use super::contract::{Contact, JOIN_MS, LATE_MS, Leave, Left, MAX_MESSAGES_A_SECOND, MAX_RESTARTS, RUN_MS};
use crate::never::TimeOrNever;

/// A time that no run reaches, in milliseconds. A run whose promises hold from the start has it as its `heal_ms`, the
/// time at which all faults end.
pub const NEVER: u64 = u64::MAX / 1_000_000;

/// The initial members of a group have all booted by this time, in milliseconds.
pub const BOOTED_MS: u64 = 500;

/// The initial members must all list each other by this time, in milliseconds. The group is then *formed*.
pub const FORMED_MS: u64 = BOOTED_MS + JOIN_MS + 1;

/// The size of the cluster whose runs are explored exhaustively.
pub const SEARCH_NODES: usize = 3;

/// The types of this contract. The view of a node, which the rules can observe, is its list of members.
pub struct Listing;

impl Protocol for Listing {
    type Config = Contact;
    type Input = Leave;
    type Output = Left;
    type View = BTreeSet<NodeId>;
    type Wire = ();

    fn news(before: Option<&BTreeSet<NodeId>>, now: &BTreeSet<NodeId>) -> Vec<(Tone, String)> {
        let nobody = BTreeSet::new();
        let before = before.unwrap_or(&nobody);
        let changes: [(_, Vec<_>); 2] =
            [("lists", now.difference(before).collect()), ("removes", before.difference(now).collect())];
        let changes = changes.into_iter().filter(|(_, nodes)| !nodes.is_empty());
        changes.map(|(verb, nodes)| (Tone::Plain, format!("{verb} {}", list_in_words(&nodes)))).collect()
    }

    fn picture(members: &BTreeSet<NodeId>) -> Vec<Part> {
        vec![Part::set("members", members)]
    }
}

sim::codec!(Contact, Leave, Left);

/// How the nodes of a run start. Without entries, all nodes boot at once and join through n1.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Starts {
    /// The contact of each node.
    pub contacts: Vec<NodeId>,
    /// When each node boots for the first time, in milliseconds. It is [`NEVER`] for a node that does not boot.
    #[serde(serialize_with = "times_or_never")]
    pub boots_ms: Vec<u64>,
}

fn times_or_never<S: Serializer>(times_ms: &[u64], serializer: S) -> Result<S::Ok, S::Error> {
    Vec::from_iter(times_ms.iter().map(|&at_ms| TimeOrNever { at_ms, never_ms: NEVER })).serialize(serializer)
}

impl Starts {
    /// The contact of a node. By default it is n1, and that of n1 itself is n2.
    pub fn contact(&self, node: NodeId) -> NodeId {
        self.contacts.get(node.index()).copied().unwrap_or_else(|| NodeId::new(usize::from(node.index() == 0)))
    }

    /// When a node boots for the first time, in milliseconds.
    pub fn boot_ms(&self, node: NodeId) -> u64 {
        self.boots_ms.get(node.index()).copied().unwrap_or(0)
    }
}

impl Workload for Listing {
    type Ask = Leave;
    type Extra = Starts;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();

    fn max_messages(run: &Run<Starts>) -> u64 {
        run.nodes as u64 * MAX_MESSAGES_A_SECOND * run.end_ms.div_ceil(1_000)
    }

    fn configs(schedule: &Schedule<Listing>) -> Vec<Contact> {
        (0..schedule.setup.nodes).map(|node| Contact(schedule.setup.extra.contact(NodeId::new(node)))).collect()
    }

    fn joins_ms(schedule: &Schedule<Listing>, node: NodeId) -> u64 {
        schedule.setup.extra.boot_ms(node)
    }

    /// A node is asked to leave at most once between two boots.
    fn step(_: &Leave, node: NodeId, history: &History<Listing>) -> Step<Listing> {
        let own = history.facts.iter().rev().filter(|observed| observed.node == node);
        let mut since_boot = own.take_while(|observed| !matches!(observed.fact, Fact::Crashed));
        if since_boot.any(|observed| matches!(observed.fact, Fact::Request(_))) { Step::Skip } else { Step::Ask(Leave) }
    }
}

/// The contract's limits on faults, for the generic scenarios that repeat a fault or make it as long as possible.
pub fn allowed() -> Allowed<Listing> {
    Allowed { delay_ms: LATE_MS, crashes: MAX_RESTARTS as u64, ..Allowed::within(RUN_MS) }
}

/// The limits for runs in which a wall clock jumps at each restart. The contract lets it jump only once.
pub fn one_restart() -> Allowed<Listing> {
    Allowed { crashes: 1, ..allowed() }
}

/// Four nodes that join through n1. A list may be wrong for a while, so only one promise holds at all times.
pub fn playground() -> Playground<Listing> {
    Playground {
        menu: |_| vec![("leave the group", Leave)],
        allows: |_, _| {
            &[Allow::Loss, Allow::DelayUpTo { max_ms: LATE_MS }, Allow::Duplication, Allow::Crash, Allow::Pause]
        },
        limits: "No timer fires early, and no message is more than 15 seconds late. A node that has left joins again \
                 when it restarts.",
        ..Playground::new(|| Schedule::<Listing> { setup: Run::of(4, 0, 0), entries: Vec::new() })
    }
}
