//! The rules: functions that read the history of a run and say whether a promise of the contract was kept.
//!
//! - [`safety`]: each value is delivered once.
//! - [`repair`]: every node has every value soon after the last fault.
//! - [`costs`]: values spread quickly and with few messages, and idle nodes are quiet.
//! - [`deliveries`]: the rules that are state machines, which an exhaustive search can use too.
//! - [`history`], [`titles`]: shared queries, and the headline of a report about a missing value.

mod costs;
pub mod deliveries;
mod history;
mod repair;
mod safety;
mod titles;

pub use costs::{falls_silent, keeps_bounds, reaches_all};
pub use history::REACHED;
pub use repair::{CLOSE_CALL, DEADLINE, repaired, repaired_in_a_play};
pub use safety::once;
