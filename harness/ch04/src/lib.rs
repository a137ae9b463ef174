//! Chapter 4: failure, membership, leadership. How to tell dead nodes from slow ones, and what to do while that is
//! impossible.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod never;
mod traffic;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "failure_detector")]
pub mod failure_detector;
#[cfg(feature = "fenced_lock")]
pub mod fenced_lock;
#[cfg(feature = "leader_election")]
pub mod leader_election;
#[cfg(feature = "swim_membership")]
pub mod swim_membership;

harness::chapter! { $crate;
    "failure_detector": failure_detector::<Node>;
    "swim_membership": swim_membership::<Node>;
    "leader_election": leader_election::<Node>;
    "fenced_lock": fenced_lock::<LockServer, LockClient, Vault>;
}
// exercises: end
