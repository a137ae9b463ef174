//! When a node was down, paused or cut off, according to the faults of a run.
//!
//! Faults that touch or overlap make one *outage*. The end of a single fault therefore says little about when a node is
//! back, so a rule should ask these methods instead of reading [`History::faults`].

use sim::{Fault, NodeId, Span, When};

use super::fact::TimedFact;
use super::workload::{History, Workload};

impl<X: Workload> History<X> {
    /// Nodes that others could not hear for a while: partitioned, losing their outgoing messages, down from a given
    /// time on, or paused. Each span lasts from the start of one such fault to the end of the node's outage.
    pub fn losses(&self) -> Vec<(NodeId, Span)> {
        let lost = |fault: &Fault| match fault {
            Fault::Partition { side: nodes, span } | Fault::OneWay { from: nodes, span, .. } => {
                nodes.iter().map(|node| (*node, *span)).collect()
            }
            _ => Vec::from_iter(pause(fault).or_else(|| planned_downtime(fault))),
        };
        let losses: Vec<(NodeId, Span)> = self.faults.iter().flat_map(lost).collect();
        let whole = |&(node, span): &(NodeId, Span)| {
            (node, Span::new(span.from_ms, end_of_outage_ms(&losses, node, span.until_ms)))
        };
        losses.iter().map(whole).collect()
    }

    /// The latest time at which a node can be up again after this crash; `u64::MAX` if it may stay down. A history
    /// doesn't say which fault has caused a crash, so this assumes the longest one.
    pub fn latest_restart_ms(&self, crash: &TimedFact<X>) -> u64 {
        let down_ms = |fault: &Fault| match *fault {
            Fault::Crash { node, back_after_ms, .. } if node == crash.node => back_after_ms.unwrap_or(u64::MAX),
            _ => 0,
        };
        let back_ms = crash.at_ms().saturating_add(self.faults.iter().map(down_ms).max().unwrap_or(0));
        // A crash that finds its node down leaves no fact, but it does put off the restart.
        let downtimes: Vec<(NodeId, Span)> = self.faults.iter().filter_map(planned_downtime).collect();
        end_of_outage_ms(&downtimes, crash.node, back_ms)
    }

    /// When a node that is paused at this time resumes, or else this very time.
    pub fn resumes_at_ms(&self, node: NodeId, at_ms: u64) -> u64 {
        let pauses: Vec<(NodeId, Span)> = self.faults.iter().filter_map(pause).collect();
        end_of_outage_ms(&pauses, node, at_ms).min(self.run.heal_ms.max(at_ms))
    }
}

fn pause(fault: &Fault) -> Option<(NodeId, Span)> {
    match *fault {
        Fault::Pause { node, span } => Some((node, span)),
        _ => None,
    }
}

/// The node and the span of a crash at a given time.
fn planned_downtime(fault: &Fault) -> Option<(NodeId, Span)> {
    match *fault {
        Fault::Crash { node, when: When::At(at_ms), back_after_ms, .. } => {
            Some((node, Span::new(at_ms, at_ms.saturating_add(back_after_ms.unwrap_or(u64::MAX)))))
        }
        _ => None,
    }
}

/// The first time from `at_ms` on that none of the node's spans covers.
fn end_of_outage_ms(spans: &[(NodeId, Span)], node: NodeId, mut at_ms: u64) -> u64 {
    while let Some((_, span)) =
        spans.iter().find(|(its_node, span)| *its_node == node && (span.from_ms..span.until_ms).contains(&at_ms))
    {
        at_ms = span.until_ms;
    }
    at_ms
}
