//! The names of the evidence that promises may need from a world. Each completes "no run reached the point where …".

/// The network loses a message.
pub const LOST: &str = "a message is lost";
/// The network delivers a message twice.
pub const DUPLICATED: &str = "a message arrives twice";
/// The network lets a message overtake another.
pub const OVERTAKEN: &str = "a message overtakes another";
/// A message is lost to a partition.
pub const CUT_OFF: &str = "a message is lost to a partition";
/// A message reaches a node that is down.
pub const AT_THE_DEAD: &str = "a message reaches a node that is down";
/// A node crashes.
pub const CRASHED: &str = "a node crashes";
/// A node restarts after a crash.
pub const RESTARTED: &str = "a node restarts after a crash";
/// A crash undoes a write.
pub const WRITE_LOST: &str = "a crash undoes a write that was not synced";
/// A crash tears a record.
pub const TORN: &str = "a crash tears a record of a log";
/// A crash loses a whole disk.
pub const DISK_LOST: &str = "a node loses its disk";
/// A node is paused while something waits for it.
pub const HELD_UP: &str = "something has to wait for a paused node";
/// A clock jumps or stops.
pub const CLOCK: &str = "a clock jumps or stops";
/// A message reaches a process.
pub const DELIVERED: &str = "a message arrives";
/// A disk is synced.
pub const SYNCED: &str = "a disk is synced";
