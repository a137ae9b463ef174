//! The learner's code in this process and in others, what it is given, and a model of what it has to do.
//!
//! - `peer`: the simplest model of what programs of every version do.
//! - `paths`: where two documents differ, and which versions know that field.

mod document;
pub mod paths;
pub mod peer;
pub mod remote;
pub mod values;

use super::contract::OrderSchema;

/// Creates the programs.
pub type Make = fn() -> Box<dyn OrderSchema>;
