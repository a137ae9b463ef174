//! Chapter 9: transactions. All or nothing, on machines that fail independently.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod compat;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "saga")]
pub mod saga;
#[cfg(feature = "snapshot_isolation")]
pub mod snapshot_isolation;
#[cfg(feature = "two_phase_commit")]
pub mod two_phase_commit;

harness::chapter! { $crate;
    "two_phase_commit": two_phase_commit::<Coordinator, Participant>;
    "saga": saga::<Coordinator, Guard>;
    "snapshot_isolation": snapshot_isolation::<Node>;
}
// exercises: end
