//! Whether the code under test still gives control back, for a thread that watches a long run.
//!
//! This is the one thing that all worlds of a program share. No world reads it.

use std::sync::atomic::{AtomicBool, Ordering};

static HAS_BEATEN: AtomicBool = AtomicBool::new(false);

/// Notes that the code under test has given control back to its world.
#[inline]
pub fn beat() {
    HAS_BEATEN.store(true, Ordering::Relaxed);
}

/// Whether there was a [`beat`] since this was last asked.
pub fn take() -> bool {
    HAS_BEATEN.swap(false, Ordering::Relaxed)
}
