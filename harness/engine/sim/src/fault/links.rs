//! The links that a fault names.

use super::Fault;
use crate::node_id::NodeId;

/// The links from each of some nodes to each of some others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Links {
    pub from: Vec<NodeId>,
    pub to: Vec<NodeId>,
}

impl Links {
    /// The links that a fault names. A limit on bandwidth names only their sender.
    pub fn of(fault: &Fault) -> Self {
        split(fault).map(|(_, links)| links).unwrap_or_default()
    }
}

/// A fault without the ends of its links, and those links; `None` if it names no link.
pub(crate) fn split(fault: &Fault) -> Option<(Fault, Links)> {
    let take = |node: &mut NodeId| vec![std::mem::replace(node, NodeId::new(0))];
    let mut pattern = fault.clone();
    let links = match &mut pattern {
        Fault::Lose { from, to, .. }
        | Fault::Duplicate { from, to, .. }
        | Fault::Delay { from, to, .. }
        | Fault::SlowLink { from, to, .. }
        | Fault::Flapping { a: from, b: to, .. } => Links { from: take(from), to: take(to) },
        Fault::OneWay { from, to, .. } => Links { from: std::mem::take(from), to: std::mem::take(to) },
        Fault::Narrow { node, .. } => Links { from: take(node), to: Vec::new() },
        _ => return None,
    };
    Some((pattern, links))
}
