//! A log that several replicas share, provided as a part of the world.
//!
//! Chapter 7 builds such a log. Exercises on top of a log should not depend on whether that has succeeded, so here is a
//! log that works. A replica proposes entries, and is handed the committed entries in an order that is the same for all
//! replicas.
//!
//! - [`Replica`]: the code on top of the log, and what it may ask of the log ([`Context`]).
//! - [`Log`]: a log as its node sees it: a process with inputs ([`Ask`]) and outputs ([`Told`]).
//! - [`Node`]: a replica and its log as one process of the world.
//! - [`played`]: the simulated log that exercises are judged on. It has one keeper that never fails, and shows every
//!   behaviour that a log may have.
//! - [`real`]: a log that the replicas maintain among themselves. [`Either`] is one of the two.
//! - [`layers`]: a learner's log below a learner's replica.
//!
//! Start at [`Replica`].
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

mod either;
pub mod layers;
mod node;
pub mod played;
pub mod real;
mod replica;
mod tail;

#[cfg(test)]
mod tests;

pub use either::Either;
pub use node::{Ask, Config, Group, Log, Message, Node, Timer, Told};
pub use replica::{Context, Index, LEASE_MS, Replica, Standing};
