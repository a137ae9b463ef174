//! Async exercises with the learner's objects in another process.
//!
//! The [judge](self)'s runtime has the mocks and whoever calls the learner's code; a worker's has the objects of one play and
//! whatever tasks they spawn. Both count virtual time, and the judge's clock is the one that counts. When everybody at the
//! judge's end waits, and before its clock goes on, the two take a turn: the judge says what has happened (calls of the
//! learner's methods, replies of mocks) and up to when nothing else will; the worker lets its own time run up to there, or up
//! to the first instant at which its side has something to say, and says it.
//!
//! So an instant belongs to the judge first and then to the worker, to and fro, until neither has anything left to say to the
//! other. Within one millisecond that is another order than that of one runtime; no promise depends on it. A future that is
//! dropped at one end is dropped at the other.
//!
//! A learner's objects of one play live in one process, also where they are the two ends of a link, because they have one clock.
//! Only objects that never hear of each other can be kept apart: see [`next_process`].
//!
//! For an exercise: [`make`], [`Object`] and [`MemoryWatch`] at the judge's end, [`serve`], [`Made`] and [`Caller`] at the worker's.

pub(crate) mod bridge;
pub(crate) mod clock;
mod gauge;
mod runtime;
#[cfg(test)]
mod tests;
mod wire;

pub use bridge::{Object, make, next_process};
pub use gauge::MemoryWatch;
pub use runtime::{Caller, Made, Make, Tap, serve};
pub use wire::{Running, running};
