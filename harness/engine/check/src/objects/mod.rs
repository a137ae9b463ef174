//! Ready-made [models](crate::Model) of objects.
//!
//! - [`Register`]: read, write, compare-and-set.
//! - [`Map`]: strings under keys: get, put, append.
//! - [`List`]: a list that grows at its end.
//! - [`Queue`]: first in, first out.
//! - [`Lock`]: acquire and release, with optional fencing tokens.
//! - [`Keyed`]: many objects of one model, each under a key of its own.

mod key;
mod keyed;
mod list;
mod lock;
mod map;
mod queue;
mod register;

pub use key::quoted_key;
pub use keyed::Keyed;
pub use list::{List, ListInput, ListOutput};
pub use lock::{Lock, LockInput, LockOutput, LockState};
pub use map::{Map, MapInput, MapOutput};
pub use queue::{Queue, QueueInput, QueueOutput};
pub use register::{Register, RegisterInput, RegisterOutput};
