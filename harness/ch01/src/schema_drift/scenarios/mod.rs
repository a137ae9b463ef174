//! The values that the table names.
//!
//! - `batch`: many values in one run.
//! - `mixing`, `faults`: any valid and any invalid document, up to the contract's limits.

pub mod batch;
pub mod faults;
pub mod meetings;
pub mod mixing;
pub mod ordinary;
