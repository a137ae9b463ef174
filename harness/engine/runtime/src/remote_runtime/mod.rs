//! The remote runtime: async exercises with the learner's objects in another process.
//!
//! The [judge](self)'s runtime has the mocks and the callers of the learner's code. A worker's runtime has the objects
//! of one run and the tasks that they spawn. A *call* goes from the judge to an object, and a *request* from an object
//! to a mock. Both runtimes count virtual time, and the judge's clock is authoritative. When all tasks at the judge's
//! end wait, and before its clock advances, the two take a *turn*. The judge says what has happened (calls of the
//! learner's methods, replies of mocks), and until when nothing else will. The worker lets its own time run up to
//! there, or up to the first instant at which it has effects, and reports them.
//!
//! So within an instant the judge runs first, then the worker, back and forth, until neither has anything left to send.
//! Within one millisecond, this order differs from that of a single runtime. Where a promise depends on it, the world
//! uses [`poll_once`](crate::async_run::poll_once) or [`after_next`](crate::async_run::after_next). A future that is
//! dropped at one end is dropped at the other.
//!
//! A learner's objects of one run live in one process, even if they are the two ends of a link, because they share one
//! clock. Only objects that never communicate can be kept apart: see [`next_process`].
//!
//! For an exercise: [`make`], [`Object`] and [`MemoryWatch`] at the judge's end, [`serve`], [`Made`] and [`Caller`] at
//! the worker's.
//!
//! If a method of a mock returns input to the learner's code, such as the next bytes of a stream, begin it with
//! `AsyncRun::enter_read`. That waits until all tasks wait, so the input arrives at the same moment with and without a
//! jail.

pub(crate) mod bridge;
pub(crate) mod callers;
mod gauge;
mod runtime;
#[cfg(test)]
mod tests;
mod wire;

pub use bridge::{Object, make, next_process};
pub use gauge::MemoryWatch;
pub use runtime::{Caller, CancelSafeCaller, Made, Make, serve};
pub use wire::{Running, running};
