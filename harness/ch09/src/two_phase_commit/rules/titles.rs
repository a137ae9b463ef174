//! The names of the contract's properties. A violation has the name of the broken property as its title, whichever
//! check has found it.

// The properties that have a check of the same name.
pub const COMMIT: &str = "a_transfer_that_nobody_refuses_is_committed";
pub const REFUSAL: &str = "one_refusal_aborts_it_everywhere";
pub const DOUBT_ENDS: &str = "doubt_ends_once_everyone_is_back";
pub const ONCE: &str = "a_commit_is_applied_exactly_once";
pub const TRUTH: &str = "clients_are_told_the_truth_and_once";
pub const ATOMIC: &str = "everywhere_or_nowhere_whatever_fails";
pub const YES_SURVIVES: &str = "a_yes_survives_the_crash_of_its_voter";
pub const NO_GUESSING: &str = "in_doubt_nobody_guesses";
pub const TORN_RECORD: &str = "a_torn_record_costs_no_other";
pub const LOG_KEPT: &str = "the_log_is_kept_until_all_have_acknowledged";
pub const LOG_CUT: &str = "the_log_is_cut_when_all_have_acknowledged";
pub const NEW_TRANSFER: &str = "a_transfer_after_a_restart_is_a_new_one";
pub const NETWORK: &str = "a_bad_network_breaks_no_promise";

// The titles of the sentences of the contract that have no check of their own.
pub const ALL_OR_NONE: &str = "A transfer is applied at all of its branches or at none";
pub const NO_DOUBT: &str = "No branch stays in doubt";
pub const ANSWERED: &str = "Every transfer gets a response in time";
pub const ALL_AGREE: &str = "A transfer is committed only if every branch has voted yes";
pub const COMMIT_STAYS: &str = "What was added to a balance stays there";
pub const BALANCES: &str = "A balance is the sum of the committed transfers";
pub const NO_GROWTH: &str = "Finished transfers are deleted";
pub const SMALL_DISKS: &str = "Disks become small again";
