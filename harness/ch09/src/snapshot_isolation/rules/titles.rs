//! The names of the contract's properties. A violation has the name of the broken property as its title, whichever
//! check has found it.

// The properties that have a check of the same name.
pub const NO_PARTIAL_READS: &str = "nobody_sees_half_a_transaction";
pub const STAYS_ABORTED: &str = "what_is_aborted_stays_aborted";
pub const NO_NEEDLESS_WAIT: &str = "readers_wait_only_for_who_began_earlier";
pub const DEAD_STOP_NOBODY: &str = "the_dead_stop_nobody";
pub const CRASHES: &str = "a_crash_loses_nothing";
pub const LATE_COPIES: &str = "late_copies_change_nothing";
pub const READS: &str = "a_transaction_reads_what_was_committed_before";
pub const NOT_REFUSED: &str = "nobody_is_refused_without_a_reason";
pub const NO_LOST_UPDATE: &str = "no_update_is_lost";
pub const ISOLATED: &str = "every_history_is_snapshot_isolated";
pub const YOUNG_SPARED: &str = "the_living_are_left_alone";

// The titles of the sentences of the contract that have no check of their own.
pub const LOCK_IS_MET: &str = "A read returns the lock if an earlier transaction holds it";
pub const LOCK_IS_HELD: &str = "A reader waits only for a lock that is held";
pub const CONFLICTS: &str = "A lock is refused if another transaction holds it or has written later";
pub const ENDED_NO_LOCK: &str = "A transaction that has ended at a key does not get that lock again";
pub const FORGOTTEN_NO_LOCK: &str = "A forgotten transaction gets no lock";
pub const TRUE_STATUS: &str = "A transaction's status says whether and how it has ended";
pub const STATUS_STAYS: &str = "A transaction that is decided keeps its status";
pub const OLD_ABORTED: &str = "A status request aborts an old, undecided transaction";
pub const SHORT_WAITS: &str = "No transaction waits long for another one";
pub const SMALL_DISK: &str = "A disk is small once everything old is forgotten";
