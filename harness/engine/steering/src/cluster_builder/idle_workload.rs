//! A workload for unit tests that build schedules or tables, and run no node.

use sim::{NodeId, Protocol};
use worlds::processes::{History, Step, Workload};

/// Its clients skip every request.
pub(crate) struct Idle;

impl Protocol for Idle {
    type Config = ();
    type Input = u8;
    type Output = u8;
    type View = ();
    type Wire = ();
}

impl Workload for Idle {
    type Ask = u8;
    type Extra = ();

    worlds::workload_defaults!(configs);

    fn step(_: &u8, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Skip
    }
}
