//! The titles under which Raft's rules report a violation. A title is the name of a check, or a sentence of the
//! contract that has no check of its own.

// The exercises that build on Raft have these too, unless they say otherwise.
pub const STAYS: &str = "a_leader_is_elected_and_stays";
pub const NEW_LEADER: &str = "a_new_leader_follows_a_lost_one";
pub const APPLIES: &str = "a_command_is_applied_by_every_node";
pub const ONE_COMMAND: &str = "an_index_has_one_command";
pub const RECOVERS: &str = "commands_are_applied_again_after_the_last_fault";

// Only `raft` has checks of these names. The other exercises ask for the same promises.
pub const VOTES: &str = "a_leader_has_the_votes_of_a_majority";
pub const ONE_LEADER: &str = "a_term_has_one_leader";
pub const STEPS_DOWN: &str = "an_old_leader_steps_down";
pub const ONLY_THE_LEADER: &str = "only_the_leader_takes_commands";
pub const ORDER: &str = "commands_are_applied_in_order_and_once";
pub const MATCHING: &str = "logs_that_agree_in_an_entry_agree_before_it";
pub const MAJORITY: &str = "nothing_is_applied_before_a_majority_holds_it";
pub const MEMORY: &str = "a_crash_changes_neither_term_nor_vote_nor_log";
pub const COMMITTED: &str = "an_entry_of_an_old_term_is_not_committed_by_counting";
pub const COMPLETE: &str = "a_leader_holds_everything_that_was_applied";
pub const KEPT: &str = "what_comes_late_takes_nothing_back";
pub const REPAIRED: &str = "a_long_conflict_is_mended_in_time";

// Only a log with a snapshot can break this one.
pub const COMPACTED: &str = "logs_are_compared_beyond_what_was_cut";

// The sentences of the contracts that have no check of their own.
pub const TERMS_GROW: &str = "A node's term never goes down";
pub const VOTE_STANDS: &str = "A node never changes its vote within a term";
pub const VOTE_IN_TERM: &str = "A node votes only for a candidate of its term";
pub const OWN_VOTE: &str = "A leader has voted for itself";
pub const ONLY_APPENDED: &str = "A log holds only entries that were appended to it";
pub const NOT_REMOVED: &str = "A node never removes an entry that the leader of its term holds";
pub const SNAPSHOTS_GROW: &str = "A snapshot is replaced only by a newer one";
pub const FROM_THE_LOG: &str = "A node applies only commands that are in its log";
pub const ONLY_COMMITTED: &str = "No entry is applied before it is committed";
pub const ONE_ANSWER: &str = "A node either appends a command or refuses it, at once";
pub const LEADER_APPENDS: &str = "A leader appends each command that it receives";
pub const NAMES_THE_LEADER: &str = "In a stable cluster, every node names the leader";
pub const REFUSAL_STANDS: &str = "A node never appends a command that it has refused";
pub const CATCHES_UP: &str = "A node that comes back catches up in time";
pub const PROGRESS: &str = "A majority that can communicate applies new commands";
pub const ALL_PROGRESS: &str = "New commands are applied in time";
