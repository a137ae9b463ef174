//! The allocator of the grading programs and of the code that they grade. `runtime::memory` reads its counters, and
//! tests it.
//!
//! It is a separate crate so that it is always optimised. Otherwise counting takes a tenth of the time of a check.

use cap::Cap;
use peak_alloc::PeakAlloc;

/// Tracks how many bytes are allocated, and refuses to go above its limit.
#[cfg_attr(feature = "global", global_allocator)]
pub static LIMITED: Cap<PeakAlloc> = Cap::new(PEAK, usize::MAX);

/// Tracks the peak number of allocated bytes.
pub static PEAK: PeakAlloc = PeakAlloc;
