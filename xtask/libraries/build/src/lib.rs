//! Cargo, and whose mistake a compiler error is.
//!
//! The deep check of `watch` can only take a pass away. It reuses the program that has just passed
//! (`supervise::grade::deep`). So it may be bounded by real time, and get further on one machine than on
//! another. When a compiler needs the core, it ends its process and later begins that check again, because not every
//! system can suspend a process.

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
