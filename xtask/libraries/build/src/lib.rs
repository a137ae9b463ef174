//! Cargo, and whose mistake a compiler error is.
//!
//! - [`compile`]: runs cargo; [`fresh`]: makes sure that the build matches the text on disk; [`programs`]: keeps the
//!   programs of a run safe from other commands.
//! - [`diagnostic`]: whose mistake an error is; [`advice`] and [`broken`]: what to do about it.
//! - [`guest`] and [`sandbox`]: code from elsewhere; [`cluster`], [`project`] and [`modules`]: the programs for `run`,
//!   for a project and for the book.
//! - [`handover`]: builds a program of `xtask/tools` at its first use, and starts it.

pub mod advice;
pub mod broken;
pub mod cluster;
pub mod compile;
pub mod diagnostic;
pub mod fresh;
pub mod guest;
pub mod handover;
pub mod modules;
pub mod programs;
pub mod project;
pub mod sandbox;
