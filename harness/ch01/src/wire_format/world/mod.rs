//! The learner's code as the rules use it, in this process and in others, and what it is given.
//!
//! - `peer`: an independent implementation of the same schema, made with prost.
//! - `craft`: bytes that no honest writer writes, and valid bytes that few writers write.

pub mod craft;
pub mod end;
pub mod peer;
pub mod remote;
pub mod stream;
pub mod values;
