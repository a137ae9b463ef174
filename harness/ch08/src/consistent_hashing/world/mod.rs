//! The learner's placement as the rules call it, in this process or in another, and the members and keys that it gets.

mod cases;
pub mod figure;
mod fleet;
mod instance;
mod keys;
pub mod remote;

pub use cases::{Change, Extra, History, Load, PROLOGUE};
pub use fleet::{Fleet, Step, members_in_words, steps_in_words};
pub use instance::{Answered, Instance, Make, on_own_machine};
pub use keys::{ALIKE, FAMILY, Keys, MAX_PATHS, MemberStyle, Names};
