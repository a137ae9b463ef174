//! The times for which nodes wait, from which a scenario can work out the worst moment for a fault or a request.
//!
//! A design may retry with a timer of that length, or count the ticks of a short one. So a wait is either a timer that a
//! node has set, or the silence between two of its messages.

use crate::node_id::NodeId;

/// A time for which a node has waited, or has meant to wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wait {
    /// The node that waits.
    pub node: NodeId,
    /// When the wait begins, in milliseconds.
    pub from_ms: u64,
    /// Its length, in milliseconds.
    pub for_ms: u64,
}

/// The waits of a run so far.
pub(crate) struct Waits {
    pub all: Vec<Wait>,
    /// When each node has last sent a message to another.
    last_sent_us: Vec<Option<u64>>,
}

impl Waits {
    pub fn new(nodes: usize) -> Self {
        Waits { all: Vec::new(), last_sent_us: vec![None; nodes] }
    }

    /// Records a wait, unless it is shorter than a millisecond.
    pub fn record(&mut self, node: NodeId, from_us: u64, until_us: u64) {
        let for_ms = (until_us - from_us) / 1_000;
        if for_ms > 0 {
            self.all.push(Wait { node, from_ms: from_us / 1_000, for_ms });
        }
    }

    /// Records the silence that a message ends.
    pub fn record_message(&mut self, from: NodeId, now_us: u64) {
        if let Some(last_us) = self.last_sent_us[from.index()].replace(now_us) {
            self.record(from, last_us, now_us);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_that_leave_together_end_one_silence() {
        let node = NodeId::new(1);
        let mut waits = Waits::new(2);
        [5_000, 5_000, 305_400, 305_400].into_iter().for_each(|at_us| waits.record_message(node, at_us));
        assert_eq!(waits.all, [Wait { node, from_ms: 5, for_ms: 300 }]);
    }
}
