//! An author's commands.

pub mod ci;
mod journal;
pub mod new;
pub mod prove;
pub mod stubs;
mod workspace;
