//! Chapter 9: transactions. All or nothing, on machines that fail independently.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "saga")]
pub mod saga;
#[cfg(feature = "snapshot_isolation")]
pub mod snapshot_isolation;
#[cfg(feature = "two_phase_commit")]
pub mod two_phase_commit;

harness::chapter! { $crate;
    "two_phase_commit": two_phase_commit::<Coordinator, Participant>;
    "saga": saga::<Coordinator, Guard>;
    "snapshot_isolation": snapshot_isolation::<Node>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "saga")]
    pub const fn saga() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_trip_is_booked_leg_by_leg", 1),
            ("a_trip_is_booked_unless_a_service_refuses", 2),
            ("legs_are_booked_in_order_and_cancelled_in_reverse", 2),
            ("a_leg_is_booked_once_and_cancelled_once", 3),
            ("every_trip_ends_with_all_or_nothing", 3),
            ("a_bad_network_breaks_no_promise", 3),
            ("no_trip_waits_for_another", 4),
            ("after_the_pivot_a_trip_only_goes_forward", 4),
            ("answers_are_true_and_in_time", 4),
            ("a_crash_of_a_guard_breaks_no_promise", 5),
            ("a_crash_of_any_node_breaks_no_promise", 5),
            ("disks_are_small_again", 6),
            ("all_of_this_holds_whatever_fails", 6),
        ])
    }
    #[cfg(feature = "snapshot_isolation")]
    pub const fn snapshot_isolation() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_transaction_reads_what_was_committed_before", 1),
            ("nobody_sees_half_a_transaction", 2),
            ("readers_wait_only_for_who_began_earlier", 2),
            ("nobody_is_refused_without_a_reason", 3),
            ("no_update_is_lost", 3),
            ("what_is_aborted_stays_aborted", 4),
            ("the_living_are_left_alone", 4),
            ("the_dead_stop_nobody", 4),
            ("the_earlier_promises_hold_whoever_dies", 4),
            ("a_crash_loses_nothing", 5),
            ("late_copies_change_nothing", 5),
            ("what_is_old_is_forgotten", 6),
            ("every_history_is_snapshot_isolated", 6),
            ("every_promise_holds_in_hard_runs", 6),
        ])
    }
    #[cfg(feature = "two_phase_commit")]
    pub const fn two_phase_commit() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_transfer_that_nobody_refuses_is_committed", 1),
            ("one_refusal_aborts_it_everywhere", 1),
            ("a_missing_vote_aborts_it_in_time", 2),
            ("a_vote_counts_once", 2),
            ("a_commit_is_applied_exactly_once", 2),
            ("a_bad_network_breaks_no_promise", 2),
            ("a_yes_survives_the_crash_of_its_voter", 3),
            ("doubt_ends_once_everyone_is_back", 3),
            ("a_crash_of_a_branch_breaks_no_promise", 3),
            ("a_decision_survives_the_crash_of_the_coordinator", 4),
            ("in_doubt_nobody_guesses", 4),
            ("a_transfer_after_a_restart_is_a_new_one", 4),
            ("clients_are_told_the_truth_and_once", 4),
            ("a_crash_of_any_node_breaks_no_promise", 4),
            ("a_torn_record_costs_no_other", 5),
            ("the_log_is_kept_until_all_have_acknowledged", 5),
            ("the_log_is_cut_when_all_have_acknowledged", 5),
            ("everywhere_or_nowhere_whatever_fails", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("two_phase_commit", "one_refusal_aborts_it_everywhere", "One refusal aborts the transfer at all branches"),
        ("two_phase_commit", "a_missing_vote_aborts_it_in_time", "A missing vote aborts the transfer in time"),
        ("two_phase_commit", "in_doubt_nobody_guesses", "A branch in doubt never decides alone"),
        ("two_phase_commit", "doubt_ends_once_everyone_is_back", "No branch stays in doubt once all nodes are up again"),
        ("two_phase_commit", "a_torn_record_costs_no_other", "A torn log record causes the loss of no other record"),
        ("two_phase_commit", "clients_are_told_the_truth_and_once", "A client gets at most one answer per transfer, and it is true"),
        ("two_phase_commit", "everywhere_or_nowhere_whatever_fails", "A transfer is atomic under all faults"),
        ("saga", "after_the_pivot_a_trip_only_goes_forward", "No leg is cancelled once the pivot is booked"),
        ("saga", "all_of_this_holds_whatever_fails", "Every promise holds under all faults"),
        ("snapshot_isolation", "readers_wait_only_for_who_began_earlier", "A reader waits only for transactions that began earlier"),
        ("snapshot_isolation", "the_living_are_left_alone", "Only its coordinator aborts a transaction that is not yet old"),
        ("snapshot_isolation", "the_dead_stop_nobody", "No transaction waits long for a coordinator that has stopped"),
        ("snapshot_isolation", "what_is_old_is_forgotten", "Forgotten versions are removed from the disk"),
        ("snapshot_isolation", "the_earlier_promises_hold_whoever_dies", "The earlier promises hold when coordinators crash"),
        ("snapshot_isolation", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
    ],
    about_crashes: &[
        ("two_phase_commit", "a_yes_survives_the_crash_of_its_voter"),
        ("two_phase_commit", "a_decision_survives_the_crash_of_the_coordinator"),
        ("two_phase_commit", "a_transfer_after_a_restart_is_a_new_one"),
        ("two_phase_commit", "a_crash_of_a_branch_breaks_no_promise"),
        ("two_phase_commit", "a_crash_of_any_node_breaks_no_promise"),
        ("saga", "a_crash_of_a_guard_breaks_no_promise"),
        ("saga", "a_crash_of_any_node_breaks_no_promise"),
        ("snapshot_isolation", "a_crash_loses_nothing"),
    ],
};
// exercises: end
