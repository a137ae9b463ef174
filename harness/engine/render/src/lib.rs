//! Renders simulated runs and measurements: diagrams, charts, HTML reports, and exports for other tools.
//!
//! - [mod@diagram]: a space-time diagram of a run, for a terminal ([`diagram()`]).
//! - [`chart`]: a figure of measured against ideal values, for a terminal and as SVG.
//! - [`export`]: a run for other viewers: JSON lines, ShiViz, Perfetto.
//! - [`page`]: the whole story of a failure, for a browser.
//! - [`explain`]: numbers and lists in words: "the 2nd request", "1,500 ms".
//!
//! Whatever is drawn here is a function of its arguments, character by character: the same run looks the same on every
//! machine, so diagrams can be pinned in tests and compared by eye.
//!
//! Start at [`diagram()`].
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.
//!
//! # What a page can show of a node
//!
//! Disks are recorded in every run that is reported. State, timers and prints are recorded only when a failure is run
//! once more, for its page, a panic or a missed deadline. If that run goes differently, they are left out. `Process`
//! does not require `Debug`: the macro that names the learner's type finds out whether it has one. Values on a disk are
//! displayed through `Serialize`, and `println!` in a learner's crate comes from the crate `prints`. For a node in a
//! jail, only the sizes of its writes are known.

mod canvas;
pub mod chart;
pub mod diagram;
mod disks;
pub mod explain;
pub mod export;
pub mod intervals;
pub mod page;
mod run;
#[cfg(test)]
mod specimens;
mod steps;
mod timers;

pub use diagram::{View, diagram};
pub use page::page;
pub use run::has_large_states;
