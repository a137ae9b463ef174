//! The runs against nodes that meet the deadline for convergence only with luck, such as those that gossip with one
//! random peer at a time. Such a design may miss it in as few as one of several hundred runs, even in the hardest case.
//! So that case is kept short, and is repeated often for code that comes close to the deadline.

use explore::{Evidence, Schedule};
use harness::NodeId;
use harness::processes::{Act, Aimed, Entry, Run, Who};
use harness::simulation::at;

/// The evidence that the code is slow enough for luck to matter.
pub const CLOSE_CALL: &str = "the nodes still differ when half of their time to converge is over";

/// With this many runs, a design that is late in one of 300 is found with 98 % of all seeds.
pub const RUNS: u64 = 1_200;

/// When the changes are made. The timers from the boot have all their time left, whatever their period is.
const CHANGE_MS: u64 = 1;

/// When the loss of messages ends.
const HEAL_MS: u64 = CHANGE_MS + 1;

/// The longest latency that the contracts allow, in microseconds.
const MAX_LATENCY_US: u64 = 10_000;

/// The limits of a contract, and how its nodes are read.
pub struct Race<A> {
    /// The most nodes.
    pub nodes: usize,
    /// The time to converge.
    pub agreed_ms: u64,
    /// The request for a node's value, unless that is always visible.
    pub read: Option<A>,
}

impl<A> Race<A> {
    /// Every node of the largest cluster makes a change, and what it sends at once is lost. All timers are in step and
    /// all messages are slow, so news travels one hop in each period, and the last period comes too late. The nodes are
    /// read halfway, and at the deadline.
    pub fn schedule<E>(self, extra: E, mut change: impl FnMut(NodeId) -> A) -> Schedule<Run<E>, Entry<A>> {
        let change = |node| Entry::Ask { node, ask: change(node), at_ms: CHANGE_MS };
        let mut entries: Vec<_> = (0..self.nodes).map(NodeId::new).map(change).collect();
        entries.push(at(CHANGE_MS).lose_messages_for(100, HEAL_MS - CHANGE_MS));
        let half_ms = self.agreed_ms / 2;
        if let Some(ask) = self.read {
            let act = Act::Ask { ask, times: 2, every_ms: half_ms };
            entries.push(Entry::Aimed(Aimed { at_ms: HEAL_MS + half_ms + 1, who: Who::Everybody, act }));
        }
        let run = Run::with(self.nodes, HEAL_MS, HEAL_MS + self.agreed_ms + 2, extra);
        Schedule { setup: Run { latency_us: (MAX_LATENCY_US, MAX_LATENCY_US), ..run }, entries }
    }
}

/// Counts a [`CLOSE_CALL`] if the values that nodes show after half of their time are not all equal. Each value comes
/// with its time, and the time to converge begins at `heal_ms`.
pub fn count_close_call<V: PartialEq>(
    shown: impl Iterator<Item = (u64, V)>,
    heal_ms: u64,
    agreed_ms: u64,
    evidence: &mut Evidence,
) {
    let mut late = shown.filter(|(at_ms, _)| *at_ms > heal_ms + agreed_ms / 2).map(|(_, value)| value);
    let differ = late.next().is_some_and(|first| late.any(|value| value != first));
    evidence.count_many(CLOSE_CALL, differ.into());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_difference_in_the_second_half_is_a_close_call() {
        let close_calls = |shown: &[(u64, char)]| {
            let mut evidence = Evidence::default();
            count_close_call(shown.iter().copied(), 100, 2_000, &mut evidence);
            evidence.of(CLOSE_CALL)
        };
        assert_eq!(close_calls(&[(1_100, 'a'), (1_101, 'b'), (2_101, 'b')]), 0);
        assert_eq!(close_calls(&[(1_101, 'a'), (1_101, 'b'), (2_101, 'b')]), 1);
    }
}
