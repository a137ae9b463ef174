//! Who chooses: which schedules are run, and what is left of one that fails.
//!
//! - [`examine`]: puts one promise to the test and says what became of it ([`Finding`]).
//! - [`shrink`]: removes entries from a failing schedule until none can go.
//! - [`token`]: a failing schedule as a short text that runs it again.
//! - [`property`]: the same for plain functions, over generated values instead of schedules.
//!
//! Start at [`Experiment`].

mod examine;
pub mod property;
pub mod shrink;
pub mod token;
mod trial;

pub use examine::{Drawn, Failure, Finding, Options, examine, is_kept, name_of, plan_of, replay};
pub use token::{Schedule, Token, TokenError};
pub use trial::{Breach, Detail, Evidence, Experiment, Outcome, Plan, Remark, Step, Trial, Verdict};

/// Another way to look for a failure of the same promise.
pub trait Look: Send + Sync + 'static {
    /// Looks everywhere, or even further. What is found is named by [`Schedule::Spelled`].
    fn examine(&self, deep: bool, at: &mut dyn FnMut(Step)) -> Looked;

    /// Runs what such a name spells out, and gives the run whether it fails or not.
    ///
    /// # Errors
    ///
    /// When there is no such schedule here.
    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError>;
}

/// What came of a [`Look`].
#[derive(Clone, Debug)]
pub struct Looked {
    /// What was found.
    pub finding: Finding,
    /// Where nothing was found, in words: "every run of 3 nodes with …".
    pub at: String,
}
