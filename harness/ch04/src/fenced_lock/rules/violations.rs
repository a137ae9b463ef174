//! The parts of failure reports that several rules of the fenced lock share.

use explore::Violation;
use harness::NodeId;
use sim::Lane;

use super::super::world::holders::last_lease;
use super::super::world::nodes::History;

/// The title of a sentence of the contract that has no check of its own.
pub const WRITE_IS_ANSWERED: &str = "A client responds to each write in time";

/// Adds when a client last moved the end of its lease, up to this time.
pub fn with_last_lease(violation: Violation, history: &History, client: NodeId, at_us: u64) -> Violation {
    let Some(set) = last_lease(history, client, at_us) else { return violation };
    let actual = format!("{}; {client} last set the end of its lease at {} ms", violation.actual, set.at_ms());
    Violation { actual, ..violation }.because(set.event)
}

/// Ends the reported trace at the deadline, with a remark at this node. By the end of the run the node may have done
/// what is missing.
pub fn end_at_deadline(violation: Violation, due_us: u64, node: NodeId, words: impl Into<String>) -> Violation {
    violation.with_remark_at_us(due_us, Lane::from(node), words)
}
