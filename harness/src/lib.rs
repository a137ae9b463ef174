//! What a learner's code and an exercise are written with. The code behind these names is in the crates of `engine/`.
//! The chapters are separate crates (`ch01`, in `harness/ch01`, and so on), so a learner never waits for another chapter
//! to compile.
//!
//! For learners: [`Random`] is the generator that an exercise hands you when you need randomness. From chapter 2 on,
//! [`Process`] is a node's code, and [`Context`] is what that code may know and ask for. [`Replayed`] is for a node
//! that is made of somebody else's types. What you implement is in the chapter's crate, one module for each exercise.
//! The module's first page is the contract. [`simulation`] is for your own tests with faults, and
//! [`testing`] lets a unit test call a node's handlers by hand.
//!
//! For authors:
//!
//! - [`mod@exercise`]: an exercise is a world and a list of promises about what is seen in it, or about functions.
//! - [`processes`]: the world of an exercise with nodes; [`play`]: runs of it that a person steers; [`costs`]: what a
//!   design costs in it.
//! - [`async_run`]: plays one schedule of an async exercise.
//! - [`serve`] and [`remote_runtime`]: the learner's code in a separate process.
//! - [`chapter!`]: the table of a chapter's exercises; [`mod@grade`]: the `main` that runs them.
//! - [`node_exercise!`] and [`workload_defaults!`]: the code that is the same in every exercise with nodes.
//!
//! Start at `ch01::warm_up`, the smallest whole exercise. The glossary in `ARCHITECTURE.md` defines the terms.

mod chapter;
mod node_exercise;

#[doc(inline)]
pub use exercise::{self, play};
#[doc(inline)]
pub use runtime::{async_run, remote_runtime, serve};
#[doc(hidden)]
pub use sim::show_memory_of;
pub use sim::{Context, Disk, Either, NodeId, Process, Random, Replayed, Torn, testing};
#[doc(inline)]
pub use steering as simulation;
#[doc(inline)]
pub use worlds::processes::{self, costs};
pub use worlds::workload_defaults;
// The feature `counted-memory` makes it the allocator of the program.
use allocator as _;

/// The `main` of a grading program.
pub mod grade {
    #[doc(hidden)]
    pub use ::grade::{in_test, isolation, main_with_isolation};
    pub use ::grade::{main, supervised};
}
