//! Chapter 5: replication and consistency. Several replicas that look like one, and how to know whether they do.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod load;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "dynamo_quorum")]
pub mod dynamo_quorum;
#[cfg(feature = "linearizability")]
pub mod linearizability;
#[cfg(feature = "lost_disk")]
pub mod lost_disk;
#[cfg(feature = "primary_backup")]
pub mod primary_backup;
#[cfg(feature = "quorum_register")]
pub mod quorum_register;

harness::chapter! { $crate;
    "primary_backup": primary_backup::<Node>;
    "quorum_register": quorum_register::<Node>;
    "linearizability": linearizability::<Judge>;
    "dynamo_quorum": dynamo_quorum::<Node>;
    "lost_disk": lost_disk::<Node>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "dynamo_quorum")]
    pub const fn dynamo_quorum() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("answers_fit_their_requests", 1),
            ("without_faults_a_get_covers_every_put", 1),
            ("replaced_values_do_not_return", 2),
            ("any_two_nodes_are_enough", 3),
            ("the_earlier_promises_hold_on_a_bad_network", 3),
            ("no_answered_put_is_lost", 4),
            ("every_home_gets_every_put", 4),
            ("a_put_outlives_any_one_node", 5),
            ("the_earlier_promises_hold_through_crashes", 5),
            ("other_nodes_hand_everything_over", 6),
            ("contexts_stay_small", 6),
            ("every_promise_holds_at_the_limits", 6),
        ])
    }
    #[cfg(feature = "lost_disk")]
    pub const fn lost_disk() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("the_value_outlives_every_disk", 1),
            ("intact_nodes_answer_in_time", 1),
            ("no_read_misses_a_finished_write", 2),
            ("a_majority_of_intact_nodes_is_enough", 2),
            ("old_messages_do_no_harm", 3),
            ("unfinished_writes_do_no_harm", 3),
            ("a_request_is_answered_once", 3),
            ("a_forgotten_acknowledgement_does_no_harm", 4),
            ("every_history_is_linearizable", 4),
            ("the_deadlines_hold_whenever_a_disk_is_lost", 4),
            ("the_earlier_promises_hold_through_crashes", 5),
            ("the_number_of_messages_stays_small", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
    #[cfg(feature = "primary_backup")]
    pub const fn primary_backup() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_primary_without_a_backup_serves_alone", 1),
            ("a_primary_with_a_backup_serves", 2),
            ("a_new_view_serves_in_time", 3),
            ("a_replaced_primary_gives_no_wrong_answer", 4),
            ("late_views_and_old_messages_break_no_promise", 4),
            ("a_takeover_loses_nothing", 5),
            ("retries_and_late_copies_change_nothing", 5),
            ("every_history_is_linearizable", 5),
            ("a_request_does_not_cost_the_whole_store", 5),
            ("it_serves_again_after_the_last_fault", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
    #[cfg(feature = "quorum_register")]
    pub const fn quorum_register() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_read_returns_what_was_written_last", 1),
            ("less_than_a_majority_decides_nothing", 1),
            ("without_faults_each_request_gets_one_answer", 1),
            ("what_one_reader_saw_no_later_reader_unsees", 2),
            ("a_replica_counts_once", 2),
            ("writes_at_the_same_time_are_told_apart", 3),
            ("a_write_comes_after_all_that_were_over", 3),
            ("an_older_write_never_wins", 3),
            ("the_earlier_promises_hold_with_many_writes", 3),
            ("a_write_takes_effect_once", 4),
            ("a_request_is_answered_once", 4),
            ("a_majority_is_enough", 4),
            ("the_number_of_messages_stays_small", 4),
            ("an_answer_counts_for_its_own_question_only", 5),
            ("what_was_acknowledged_survives_crashes", 5),
            ("every_history_is_linearizable", 5),
            ("the_earlier_promises_hold_through_crashes", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("primary_backup", "a_request_does_not_cost_the_whole_store", "The primary does not send the whole store for each request"),
        ("primary_backup", "it_serves_again_after_the_last_fault", "A stable view serves in time after the last fault"),
        ("quorum_register", "writes_at_the_same_time_are_told_apart", "All readers see concurrent writes in the same order"),
        ("quorum_register", "a_write_comes_after_all_that_were_over", "A write is ordered after all writes that finished before it"),
        ("quorum_register", "what_one_reader_saw_no_later_reader_unsees", "A read never returns an older value than an earlier read"),
        ("quorum_register", "an_answer_counts_for_its_own_question_only", "A late reply is not counted for another request or round"),
        ("linearizability", "the_first_order_that_fits_may_be_the_wrong_one", "The checker tries other orders when its first choice fails"),
        ("linearizability", "operations_that_touch_overlap", "A return and a call at the same time count as overlapping"),
        ("linearizability", "small_histories_are_judged_as_trying_every_order_would", "Small histories get the same verdict as a brute-force search"),
        ("dynamo_quorum", "a_put_outlives_any_one_node", "An answered put survives the permanent loss of any one node"),
        ("dynamo_quorum", "other_nodes_hand_everything_over", "A node that is not a home of a key hands its data over"),
    ],
    about_crashes: &[
        ("quorum_register", "what_was_acknowledged_survives_crashes"),
        ("quorum_register", "the_earlier_promises_hold_through_crashes"),
        ("dynamo_quorum", "the_earlier_promises_hold_through_crashes"),
        ("lost_disk", "the_earlier_promises_hold_through_crashes"),
    ],
};
// exercises: end
