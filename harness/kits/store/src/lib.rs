//! The requests to a store, and the clients that make them, for exercises that build a store.
//!
//! - [`Request`]: what a client asks for, with its id ([`RequestId`]).
//! - [`Assignment`]: which group owns which part of the store ([`Shard`]).
//! - [`retrying`]: clients that retry until they are answered.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.

mod request;
pub mod retrying;
mod shards;

pub use request::{Operation, Request, RequestId, Short};
pub use shards::{Assignment, SHARDS, Shard, shard_of};
