//! Helpers for the course's own tests. This crate is only ever a dev-dependency, and uses no other crate of the course.
//!
//! - [`Scratch`]: a temporary folder.
//! - [`Ran`]: what a command has printed, and how it has ended.
//! - [`skip`]: ends a test that can't run on this machine, so that it does not count as passed.
//! - [`browser`]: Chromium, driven by WebDriver.
//! - [`git`]: repositories with a few commits.
//! - [`help`]: the pages of help that `cargo xtask` has stored.
//! - [`recorded`]: the files that releases have written.
//!
//! # Tests of the command
//!
//! A test in `xtask/tests/command` runs the command in a copy of the course. Take the cheapest copy that will do:
//!
//! - A test that is about the command alone takes `Checkout::fresh()`, and a script of `stand_ins.rs` in place of
//!   cargo.
//! - A test that needs real verdicts takes `Checkout::fresh()`, which compiles only the code under test.
//! - A test that is about the build that a learner gets takes `Checkout::of_a_learner()`, which compiles a chapter for
//!   each set of exercises.
//! - A test that changes the harness takes `Checkout::apart()`, which compiles the engine too.

pub mod browser;
pub mod git;
pub mod help;
pub mod js_tools;
mod ran;
pub mod recorded;
mod scratch;
mod skip;

use std::path::Path;

pub use ran::Ran;
pub use scratch::Scratch;
pub use skip::{skip, skip_for_lack_of_history};

/// The root of the checkout that is tested.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).expect("this crate is in the course")
}
