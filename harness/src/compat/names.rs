//! The earlier names of types, functions and methods.

use explore::{RunProgress, Verdict};
use sim::{NodeId, When};

use crate::exercise::{BoundPromise, CheckTask, Exercise};
use crate::panics::Panic;
use crate::play::Deadline;
use crate::processes::{Clients, History, Limited, Script, Workload};
use crate::remote_runtime::{Caller, CancelSafeCaller};
use crate::tell::{CheckReport, Medium};

pub use crate::exercise::BoundPromise as Check;
pub use crate::exercise::table::{Check as Spec, Rule as Judge};
pub use crate::exercise::{CheckTask as Ask, PropertyTest as Law};
pub use crate::panics::WorkerGone as Gone;
pub use crate::processes::Monitor as Rule;
pub use crate::processes::linearizable::LinearizableWorkload as Served;
pub use crate::processes::{TimedFact as Noted, contradicted_event as witness};
pub use crate::real::{RealFact as Sight, RealRunSpec as Door, TimedRealFact as Sighting};
pub use crate::remote::{keep_prints as hear, set_worker_pool as start_from, take_prints as heard};
pub use crate::remote_runtime::CancelSafeCaller as Tap;
pub use crate::tell::CheckReport as Told;

#[doc(hidden)]
impl Caller {
    pub fn tap(&self) -> CancelSafeCaller {
        self.cancel_safe()
    }
}

#[doc(hidden)]
impl BoundPromise {
    pub fn run_and_keep(
        &self,
        exercise: &Exercise,
        task: &CheckTask,
        medium: Medium,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> CheckReport {
        self.run_and_report(exercise, task, medium, on_progress)
    }
}

#[doc(hidden)]
impl<X: Workload> History<X> {
    pub fn is_frugal(&self) -> Verdict {
        self.check_message_limit()
    }
}

#[doc(hidden)]
impl<X: Workload> Spec<Clients<X>> {
    pub fn played(self) -> Self {
        self.invariant()
    }

    pub fn played_by(self, rule: Judge<History<X>>) -> Self {
        self.partial_invariant(rule)
    }

    pub fn played_at(self, deadline: Deadline, rule: Judge<History<X>>) -> Self {
        self.eventually(deadline, rule)
    }

    pub fn timed(self) -> Self {
        self.needs_exact_times()
    }
}

#[doc(hidden)]
impl Panic {
    pub fn told(&self) -> String {
        self.describe()
    }
}

#[doc(hidden)]
impl<X: Limited> Script<'_, X> {
    pub fn ask_often(&mut self, ask: X::Ask, times: u64, every_ms: u64) {
        self.ask_repeatedly(ask, times, every_ms);
    }

    pub fn crash_when(&mut self, node: NodeId, when: When, back_after_ms: Option<u64>) {
        self.crash_keeping_any(node, when, back_after_ms);
    }

    pub fn restart(&mut self, nodes: &[NodeId], down_ms: u64, jump_ms: i64) {
        self.crash_and_restart(nodes, down_ms, jump_ms);
    }

    pub fn jump(&mut self, node: NodeId, by_ms: i64) {
        self.jump_clock(node, by_ms);
    }

    pub fn freeze(&mut self, for_ms: u64) {
        self.freeze_clock_for(for_ms);
    }
}
