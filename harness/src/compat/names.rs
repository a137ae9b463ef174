//! The earlier names of types, functions and methods.

use explore::{RunProgress, Verdict};

use crate::exercise::{Check, CheckTask, Exercise};
use crate::panics::Panic;
use crate::processes::{History, Workload};
use crate::remote_runtime::{Caller, CancelSafeCaller};
use crate::tell::{CheckReport, Medium};

pub use crate::exercise::{CheckTask as Ask, PropertyTest as Law};
pub use crate::panics::WorkerGone as Gone;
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
impl Check {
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
impl Panic {
    pub fn told(&self) -> String {
        self.describe()
    }
}
