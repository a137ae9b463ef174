//! The allocator of whatever judges or is judged. `harness::memory` reads its account, and tests it.
//!
//! It is a crate of its own so that it is always optimised: else a tenth of the time of a check goes into counting.

use cap::Cap;
use peak_alloc::PeakAlloc;

/// Knows how many bytes are held, and refuses more than its limit.
#[global_allocator]
pub static LIMITED: Cap<PeakAlloc> = Cap::new(PEAK, usize::MAX);

/// Knows the most bytes that were held.
pub static PEAK: PeakAlloc = PeakAlloc;
