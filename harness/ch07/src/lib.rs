//! Chapter 7: consensus. One decision among many machines, and then a whole log of them.
//!
//! In the rules for Raft, a node is *lost* while it is down, paused or cut off, and such a period is a *loss*. The
//! *fine print* is the part of a contract with its limits and tolerances, which a violation may cite.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod compat;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "change_feed")]
pub mod change_feed;
#[cfg(feature = "membership_change")]
pub mod membership_change;
#[cfg(feature = "own_kv")]
pub mod own_kv;
#[cfg(feature = "paxos")]
pub mod paxos;
#[cfg(feature = "raft")]
pub mod raft;
#[cfg(feature = "raft_snapshot")]
pub mod raft_snapshot;
#[cfg(feature = "replicated_kv")]
pub mod replicated_kv;

harness::chapter! { $crate;
    "paxos": paxos::<Node>;
    "raft": raft::<Node>;
    "replicated_kv": replicated_kv::<Node>;
    "raft_snapshot": raft_snapshot::<Node>;
    "own_kv": own_kv::<Log, Store>;
    "membership_change": membership_change::<Node>;
    "change_feed": change_feed::<Store, Watcher>;
}
// exercises: end
