//! Histories, and checkers for their consistency guarantees.
//!
//! Everything here judges observations and does not know how they were produced: no simulator, no protocol, no
//! learner's code.
//!
//! Checkers for clients, based on their calls and results:
//!
//! - [`history`]: what clients saw ([`History`]).
//! - [`model`]: what objects do when they are used by one client at a time ([`Model`]).
//! - [`objects`]: ready-made models: registers, maps, lists, queues, locks.
//! - [`linearizability`]: whether a history fits a model, in an order that respects real time.
//! - [`sequential`]: whether a history fits a model, in an order that respects each client's own order.
//! - [`transactions`]: which isolation anomalies transactions show.
//! - [`siblings`]: which values a key that keeps concurrent writes may return together, and which writes they cover.
//! - [`mod@format`]: reads histories from files, to judge those of other systems.
//!
//! Checkers for nodes, based on what they were seen to do. Each rule names the observations that contradict each other
//! ([`Violation`]):
//!
//! - [`causality`]: which events could have influenced which ([`HappensBefore`]).
//! - [`replicas`]: convergence, and causal order.
//! - [`order`]: whether the orders in which nodes deliver messages fit into one order.
//! - [`sequence`]: whether all lists that replicas have shown fit into one order of their elements.
//! - [`log`]: log matching.
//!
//! In the search for a linearization, a *guess* is an operation whose outcome is unknown, and that the search places in
//! its order.
//!
//! You can judge a history of your own, in one of the formats of [`mod@format`]. `MODEL` is `register`, `kv` or `lists`:
//!
//! ```text
//! cargo run --release -p check --example judge -- --model MODEL FILE…
//! ```
//!
//! Start at [`linearizability`].
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

pub mod causality;
pub mod format;
pub mod history;
pub mod linearizability;
pub mod log;
pub mod model;
pub mod objects;
pub mod order;
pub mod replicas;
pub mod sequence;
pub mod sequential;
pub mod siblings;
pub mod transactions;
pub mod violation;

pub use causality::HappensBefore;
pub use history::{Client, History, OperationId};
pub use model::Model;
pub use violation::{Rule, Violation};
