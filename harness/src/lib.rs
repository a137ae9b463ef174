//! The parts that every chapter is made of, and the code that grades it. The chapters themselves are separate crates
//! (`ch01`, in `harness/ch01`, and so on), so a learner never waits for another chapter to compile.
//!
//! For learners: [`Random`] is the generator that an exercise hands you when you need randomness. From chapter 2 on,
//! [`Process`] is a node's code, and [`Context`] is what that code may know and ask for. [`Replayed`] is for a node
//! that is made of somebody else's types. What you implement is in the chapter's crate, one module for each exercise.
//! The module's first page is the contract. [`simulation`] is for your own tests with faults, and
//! [`testing`] lets a unit test call a node's handlers by hand.
//!
//! For authors, from the bottom up:
//!
//! - [`async_run`]: plays one schedule of an async exercise in `virtual_time`, and watches it.
//! - `promise`: the runs of one promise in a world.
//! - [`tell`]: turns a finding into a result that a learner can read; `audit`: the rules that it has to keep.
//! - [`processes`]: plays exercises whose nodes run in the simulated world of [`sim`].
//! - [`exercise`]: an exercise is a world and a list of promises about what is seen in it, or about functions.
//! - [`play`]: runs of nodes that a person steers.
//! - `examine`: runs a check, or what a token stands for.
//! - [`stories`]: saves a failure as a page and in the formats of other tools.
//! - [`mod@grade`]: the `main` of every chapter's test target; `figure`: the figures that it draws on request.
//! - [`chapter!`]: the table of a chapter's exercises.
//! - [`node_exercise!`] and [`workload_defaults!`]: the code that is the same in every exercise with nodes.
//! - [`short_run`]: a failing run with only the steps that it needs.
//! - [`plain_values`]: a failing run without the extreme test values that it does not need.
//! - [`costs`]: measures what a design costs in messages, syncs and time.
//! - [`hex`]: bytes in a form that people can read.
//! - [`remote`] and [`serve`]: the two ends of the connection when the learner's code runs in separate processes.
//! - [`isolation`]: a grading program that is both of these ends, for code with a `static`.
//! - [`remote_runtime`]: the remote runtime, which does that for async exercises.
//! - [`real`]: what a cluster of real processes needs to know of an exercise.
//! - [`memory`] and [`panics`]: what the process as a whole has to watch.
//!
//! Start at `ch01::warm_up`, the smallest whole exercise.
//!
//! The *watcher* is the `cargo xtask` process that starts and supervises a grading program. The *playground* of an
//! exercise declares the requests and faults that a player may cause, and the promises that hold under them.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

pub mod async_run;
mod audit;
mod built;
mod chapter;
pub mod costs;
mod examine;
pub mod exercise;
mod figure;
pub mod grade;
pub mod hex;
#[cfg(test)]
mod idle_workload;
pub mod isolation;
pub mod memory;
mod node_exercise;
pub mod panics;
pub mod plain_values;
pub mod play;
pub mod processes;
mod promise;
pub mod real;
pub mod remote;
pub mod remote_runtime;
pub mod serve;
pub mod short_run;
pub mod simulation;
pub mod stories;
pub mod tell;
mod titles;
mod virtual_time;

#[doc(hidden)]
pub use sim::show_memory_of;
pub use sim::{Context, Disk, Either, NodeId, Process, Random, Replayed, Torn, testing};
// It only sets the features of other crates. Without this line cargo warns of it as unused.
use unify as _;
