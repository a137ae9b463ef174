//! Refuses what a test can't plan, at the line that plans it.

use sim::{Fault, NodeId, Past, When};
use worlds::processes::{Aimed, Entry, NEVER_MS, Who};

/// Who adds entries to a schedule.
#[derive(Clone, Copy)]
pub(super) enum Planner<'a> {
    /// A scenario, which may still change the set-up of its run.
    Scenario,
    /// A test whose time is still 0.
    TestAtStart,
    /// A test whose run has got to this time.
    RunningTest { now_ms: u64, past: &'a Past },
}

#[track_caller]
pub(super) fn assert_exists(node: NodeId, nodes: usize) {
    assert!(node.index() < nodes, "{node} is not one of the {nodes} nodes");
}

impl Planner<'_> {
    /// The length of a fault. A test may give any number for "forever", and rules add to it.
    pub fn length_ms(self, for_ms: u64) -> u64 {
        if matches!(self, Planner::Scenario) { for_ms } else { for_ms.min(NEVER_MS) }
    }

    /// Panics if a test can't have this entry in a run of so many nodes.
    #[track_caller]
    pub fn assert_possible<A>(self, entry: &Entry<A>, nodes: usize) {
        match entry {
            _ if matches!(self, Planner::Scenario) => {}
            Entry::Ask { node, .. } | Entry::Aimed(Aimed { who: Who::Node(node), .. }) => assert_exists(*node, nodes),
            Entry::Aimed(_) => {}
            Entry::Fault(fault) => self.assert_fault_possible(fault, nodes),
        }
    }

    /// Panics if a test plans a fault that ordered links would ignore.
    #[track_caller]
    pub fn assert_keeps_order<A>(self, entry: &Entry<A>) {
        if let Entry::Fault(fault) = entry {
            assert!(
                matches!(self, Planner::Scenario) || !fault.duplicates_or_reorders(),
                "\"{fault}\" is refused: the links are ordered, so no message arrives twice or overtakes another"
            );
        }
    }

    #[track_caller]
    fn assert_fault_possible(self, fault: &Fault, nodes: usize) {
        for node in fault.nodes() {
            assert_exists(node, nodes);
        }
        assert!(
            !matches!(fault, Fault::Drift { ppm: ..=-1_000_000, .. }),
            "\"{fault}\" would stop its timers. A drift is more than -1000000 parts per million"
        );
        assert!(
            !matches!(fault, Fault::Crash { when: When::Every(0, _), .. }),
            "\"{fault}\" would never let time pass. Leave at least 1 ms between two crashes"
        );
        if let Planner::RunningTest { now_ms, past } = self {
            assert!(
                !past.includes(fault),
                "\"{fault}\" would change the past: it is {now_ms} ms now. Schedule it before the test lets time pass"
            );
        }
    }

    /// Panics if a test has got beyond the planned end of all faults, so that this end can't be moved.
    #[track_caller]
    pub fn assert_faults_last(self, heal_ms: u64) {
        if let Planner::RunningTest { now_ms, .. } = self {
            assert!(heal_ms > now_ms, "all planned faults have ended at {heal_ms} ms, and a run has only one such end");
        }
    }
}
