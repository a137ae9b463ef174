//! Events that the rules count. A check passes only if the events that it names occurred in some run, so that code
//! which does nothing can't pass. The reference implementation is prost.
//!
//! The term *reading* is defined in `wire_format/mod.rs`.

pub const READ: &str = "a reading that is not empty is read";
pub const READ_TOO: &str = "your code can read the reading as prost wrote it";
pub const WRITTEN: &str = "a reading that is not empty is written, and prost reads it";
pub const REFUSED: &str = "bad bytes are refused by code that does read valid bytes";
pub const FRAMED: &str = "a reading that is not empty is framed";
pub const RECEIVED: &str = "a reading comes out of a stream";
pub const BAD: &str = "a bad frame is noticed by code that accepts good frames";
pub const CLEAN: &str = "a stream ends between two frames";
