//! The learner's command.
//!
//! It runs cargo, starts the grading programs, watches them, and shows what they report. It links no exercise and no
//! simulator: whatever a learner's code does to the process it runs in, a different process reports it.
//!
//! [`cli`] says what can be typed, and [`dispatch`] calls one of the `commands`, or hands over to a program of `tools/`.
//! `help` has the pages of those programs. The work is done by the crates in `libraries/`.
//!
//! Start at `commands::check::run`, and then at [`supervise::grade`].

#[macro_use]
extern crate system;

pub mod cli;
mod commands;
pub mod dispatch;
mod help;
