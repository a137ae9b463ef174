//! Chooses which schedules are run, and shrinks a schedule that fails.
//!
//! - [`examine`]: tests one promise and returns the result ([`Finding`]).
//! - `follow_up`: runs schedules again, with a crash where the code under test does something new with its disk.
//! - [`shrink`]: removes entries from a failing schedule until no more can be removed.
//! - `minimize`: does that, and then lowers the numbers of the schedule.
//! - [`token`]: a failing schedule as a short text that runs it again; [`data`]: the digest in it.
//! - `escapes`: keeps that digest the same with every version of Rust.
//! - [`property`]: tests plain functions, with generated values instead of schedules.
//!
//! A *follow-up* is a schedule that has passed, and is run again with one more crash. It may have follow-ups of its
//! own.
//!
//! Start at [`Experiment`].
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

pub mod data;
mod escapes;
mod examine;
mod follow_up;
mod minimize;
pub mod narration;
pub mod property;
mod schedule;
pub mod shrink;
pub mod token;
mod trial;

pub use examine::{
    DrawnSchedule, Failure, Finding, Options, digest_of, examine, examine_schedules, examine_without_follow_ups,
    is_kept, plan_of, probe, replay, replay_edited, run_id_of,
};
pub use report::coverage::{Gap, Gaps};
pub use report::token::{Lowered, Quantity};
pub use schedule::Schedule;
pub use token::{RunId, Token, TokenError};
pub use trial::{
    Detail, Evidence, Experiment, Intervals, Outcome, Remark, Resolved, RunProgress, Trial, Verdict, Violation,
};

/// Begins a generic function that no play needs. The modules of the static site only play runs. With this they leave out
/// the rest of the function, and all that only it calls, which would be compiled for each exercise.
#[macro_export]
macro_rules! not_in_a_browser {
    () => {
        if cfg!(target_family = "wasm") {
            unreachable!("a WebAssembly module only plays runs");
        }
    };
}

/// Another way to look for a failure of the same promise.
pub trait SearchEngine: Send + Sync + 'static {
    /// Runs the whole search, or a deeper one. A failure that it finds is named by [`RunId::Spelled`].
    fn examine(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> SearchResult;

    /// As [`examine`](SearchEngine::examine), and also returns what the search has left out. That is `None` if it has
    /// found a failure, or if this kind of search does not keep track.
    fn examine_with_gaps(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> (SearchResult, Option<Gaps>) {
        (self.examine(deep, on_progress), None)
    }

    /// Runs the schedule that such a name spells out, and returns the run whether it fails or not.
    ///
    /// # Errors
    ///
    /// If there is no such schedule here.
    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError>;
}

/// The result of a [`SearchEngine`].
#[derive(Clone, Debug)]
pub struct SearchResult {
    /// The failure that the search has found, or that the promise holds.
    pub finding: Finding,
    /// The extent of a search that has found no failure, as text: "every run of 3 nodes with …".
    pub at: String,
}
