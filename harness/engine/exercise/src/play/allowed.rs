//! Decides whether the contract of an exercise allows an act of a player, such as crashing a node or losing a message.

use report::play::Act;
use sim::NodeId;
use worlds::processes::Allow;

/// Whether this permission of a contract covers the act with that name.
pub(super) fn allows(allow: Allow, act: &str) -> bool {
    let acts: &[&str] = match allow {
        Allow::Loss => &["cut", "mend", "partition", "heal", "lose"],
        Allow::Delay | Allow::DelayUpTo { .. } => &["hold", "release"],
        Allow::Duplication => &["duplicate"],
        Allow::Crash => &["crash", "restart"],
        Allow::Pause => &["pause", "resume"],
        Allow::EarlyTimer => &["timer"],
        Allow::DiskLoss => &["lose_disk", "restart"],
    };
    acts.contains(&act)
}

/// Why an act is refused.
pub enum Refusal {
    /// It makes no sense among these nodes, for this reason.
    Invalid(String),
    /// Its kind of fault is not allowed at this node.
    Forbidden(NodeId),
}

impl Refusal {
    /// The reason, and what is allowed. `advice` is what a simulation says of an act that a node forbids.
    pub fn in_words(self, limits: &str, advice: impl FnOnce(NodeId) -> Option<String>) -> String {
        match self {
            Refusal::Invalid(why) => format!("{why}. {limits}"),
            Refusal::Forbidden(node) => {
                advice(node).unwrap_or_else(|| format!("the contract does not allow that at {node}. {limits}"))
            }
        }
    }
}

/// Why an act is not allowed among these nodes, if it is not. For each node, `nodes` has the faults that it may have
/// and the labels of the requests that it can get.
pub fn refusal(act: &Act, nodes: &[(&[Allow], Vec<&str>)]) -> Option<Refusal> {
    let all = || (0..nodes.len() as u16).collect();
    // The named nodes must exist, and the affected ones must allow the fault.
    let (named, affected): (Vec<u16>, Vec<u16>) = match *act {
        Act::Crash { node } | Act::Restart { node } | Act::Pause { node } | Act::Resume { node } => {
            (vec![node], vec![node])
        }
        Act::Timer { node, .. } | Act::LoseDisk { node } => (vec![node], vec![node]),
        Act::Ask { node, .. } => (vec![node], Vec::new()),
        Act::Cut { a, b } | Act::Mend { a, b } => (vec![a, b], vec![a, b]),
        Act::Hold { from, to, .. }
        | Act::Release { from, to, .. }
        | Act::Duplicate { from, to, .. }
        | Act::Lose { from, to, .. } => (vec![from, to], vec![from, to]),
        Act::Partition { ref side } if side.is_empty() || side.len() >= nodes.len() => {
            return Some(Refusal::Invalid("a partition needs nodes on both sides".to_owned()));
        }
        Act::Partition { ref side } => (side.clone(), all()),
        Act::Heal => (Vec::new(), all()),
    };
    let name = |node: u16| NodeId::new(node.into());
    if let Some(node) = named.iter().find(|node| usize::from(**node) >= nodes.len()) {
        return Some(Refusal::Invalid(format!("{} is not one of the {} nodes", name(*node), nodes.len())));
    }
    if let Some(index) = (1..named.len()).find(|index| named[..*index].contains(&named[*index])) {
        return Some(Refusal::Invalid(format!("it names {} twice", name(named[index]))));
    }
    if let Act::Ask { node, item } = *act
        && item as usize >= nodes[usize::from(node)].1.len()
    {
        return Some(Refusal::Invalid(format!("the menu of {} has no item {item}", name(node))));
    }
    let forbids = |node: &u16| !nodes[usize::from(*node)].0.iter().any(|allow| allows(*allow, act.name()));
    affected.into_iter().find(forbids).map(|node| Refusal::Forbidden(name(node)))
}
