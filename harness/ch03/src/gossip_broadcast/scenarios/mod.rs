//! The scenarios of the table: functions that draw the requests and faults of one run. They are built from [`parts`].
//!
//! - [`fault_free`]: values must spread quickly, in clusters of every size.
//! - [`losses`], [`separation`]: messages are lost or late, and the nodes must repair that.
//! - [`crashes`], [`permanent_crash`]: nodes restart, or one stays down.
//! - [`idle`]: after the faults, the nodes must send few messages.
//! - [`random`]: any combination of faults, aimed at the values that [`load`] draws.
//! - [`ordinary`]: this exercise's requests for the scenarios that all exercises share.
//! - [`small`]: the small clusters whose runs a search explores exhaustively.

pub mod crashes;
pub mod fault_free;
pub mod idle;
pub mod load;
pub mod losses;
pub mod ordinary;
pub mod parts;
pub mod permanent_crash;
pub mod random;
pub mod separation;
pub mod slow_spread;
pub mod small;
