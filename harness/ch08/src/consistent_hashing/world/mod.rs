//! The learner's code as the rules use it, in this process and in others, and what it is told and asked.

pub mod figure;
mod fleet;
mod instance;
mod keys;
pub mod remote;

pub use fleet::{Fleet, Step, members_in_words, steps_in_words};
pub use instance::{Instance, Make};
pub use keys::{ALIKE, FAMILY, Keys, MAX_PATHS, Names};
