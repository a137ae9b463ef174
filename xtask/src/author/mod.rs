//! An author's commands.

pub mod ci;
pub mod new;
pub mod prove;
pub mod stubs;
