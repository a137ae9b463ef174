//! Chapter 2: time and clocks. What can be said about before and after without a clock that all nodes agree on.
//!
//! In the exercises with Lamport, vector and hybrid clocks, a *stamp* is the timestamp of an event. A *question* is a
//! request to sort, compare or merge stamps, and is not an event. A *life* is one incarnation of a node, from a boot to
//! the next crash.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

#[cfg(any(feature = "lamport_clock", feature = "vector_clock"))]
mod small;
mod traffic;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "clock_sync")]
pub mod clock_sync;
#[cfg(feature = "hybrid_clock")]
pub mod hybrid_clock;
#[cfg(feature = "lamport_clock")]
pub mod lamport_clock;
#[cfg(feature = "mutual_exclusion")]
pub mod mutual_exclusion;
#[cfg(feature = "snapshot")]
pub mod snapshot;
#[cfg(feature = "vector_clock")]
pub mod vector_clock;

harness::chapter! { $crate;
    "lamport_clock": lamport_clock::<Node>;
    "vector_clock": vector_clock::<Node>;
    "hybrid_clock": hybrid_clock::<Node>;
    "mutual_exclusion": mutual_exclusion::<Node>;
    "snapshot": snapshot::<Node>;
    "clock_sync": clock_sync::<Node>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "lamport_clock")]
    pub const fn lamport_clock() -> harness::short_run::Stages {
        harness::short_run::Stages::new(&[
            ("every_event_gets_its_stamp", 1),
            ("time_goes_on_at_every_node", 1),
            ("a_cause_comes_before_its_effect", 2),
            ("all_nodes_sort_events_into_one_order", 3),
            ("a_crash_does_not_turn_time_back", 4),
            ("every_promise_holds_in_hard_runs", 4),
        ])
    }
    #[cfg(feature = "mutual_exclusion")]
    pub const fn mutual_exclusion() -> harness::short_run::Stages {
        harness::short_run::Stages::new(&[
            ("greetings_arrive", 1),
            ("one_node_is_inside_at_a_time", 2),
            ("a_free_lock_is_taken", 2),
            ("messages_are_few", 2),
            ("delays_and_pauses_let_nobody_in", 3),
            ("duplicates_let_nobody_in", 3),
            ("no_fault_blocks_the_lock", 3),
            ("first_come_first_served", 4),
            ("a_request_that_was_heard_of_goes_first", 4),
            ("every_promise_holds_in_hard_runs", 4),
        ])
    }
    #[cfg(feature = "snapshot")]
    pub const fn snapshot() -> harness::short_run::Stages {
        harness::short_run::Stages::new(&[
            ("every_transfer_arrives", 1),
            ("a_snapshot_is_taken_once", 2),
            ("the_cut_is_consistent", 2),
            ("one_message_a_link_is_enough", 2),
            ("no_transfer_is_held_up", 3),
            ("the_balance_is_that_at_the_cut", 3),
            ("transfers_in_transit_are_exact", 3),
            ("every_node_reports_in_time", 3),
            ("snapshots_do_not_mix", 4),
            ("every_promise_holds_in_hard_runs", 4),
        ])
    }
    #[cfg(feature = "vector_clock")]
    pub const fn vector_clock() -> harness::short_run::Stages {
        harness::short_run::Stages::new(&[
            ("every_event_gets_its_stamp", 1),
            ("comparing_is_right_for_all_vectors", 2),
            ("merging_gives_the_least_upper_bound", 2),
            ("what_happened_before_is_smaller", 3),
            ("what_is_smaller_happened_before", 3),
            ("a_vector_names_only_those_it_knows", 3),
            ("a_crash_forgets_nothing", 4),
            ("every_promise_holds_in_hard_runs", 4),
        ])
    }
}
// exercises: end
