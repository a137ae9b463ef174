//! What the bootstrap and the command both know about running cargo. It has no dependencies, because cargo builds the
//! bootstrap without showing progress.

pub mod allocators;
// A package of the launcher can take nothing from another folder, and building it packs the whole course. So it can
// neither use this crate nor be used by it.
#[path = "../../../launcher/src/old_rust.rs"]
pub mod old_rust;
pub mod out_of_memory;
pub mod rebuilding;
#[path = "../../../launcher/src/shown_build.rs"]
pub mod shown_build;
