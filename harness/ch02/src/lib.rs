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
    pub const fn lamport_clock() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("every_event_gets_its_stamp", 1),
            ("time_goes_on_at_every_node", 1),
            ("a_cause_comes_before_its_effect", 2),
            ("all_nodes_sort_events_into_one_order", 3),
            ("a_crash_does_not_turn_time_back", 4),
            ("every_promise_holds_in_hard_runs", 4),
        ])
    }
    #[cfg(feature = "mutual_exclusion")]
    pub const fn mutual_exclusion() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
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
    pub const fn snapshot() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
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
    pub const fn vector_clock() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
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

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("lamport_clock", "every_event_gets_its_stamp", "Every event gets its timestamp"),
        ("lamport_clock", "time_goes_on_at_every_node", "Of two events of a node, the later one has the greater time"),
        ("lamport_clock", "a_crash_does_not_turn_time_back", "A node's timestamps keep growing after a crash"),
        ("lamport_clock", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
        ("vector_clock", "every_event_gets_its_stamp", "Every event gets its timestamp"),
        ("vector_clock", "what_happened_before_is_smaller", "If an event happened before another, its vector is smaller"),
        ("vector_clock", "what_is_smaller_happened_before", "An event with a smaller vector happened before the other"),
        ("vector_clock", "a_vector_names_only_those_it_knows", "A vector has entries only for nodes that it knows of"),
        ("vector_clock", "a_crash_forgets_nothing", "A node's vectors keep growing after a crash"),
        ("vector_clock", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
        ("hybrid_clock", "every_event_gets_its_stamp", "Every event gets its timestamp"),
        ("hybrid_clock", "stamps_are_sorted_by_time_and_count", "Timestamps are sorted by time and count"),
        ("hybrid_clock", "a_clock_that_misbehaves_does_not_turn_time_back", "Timestamps grow even if the wall clock stops or jumps"),
        ("hybrid_clock", "the_time_is_about_right", "The time in a timestamp stays close to the wall clocks"),
        ("hybrid_clock", "the_far_future_is_refused", "A message with a timestamp too far in the future is refused"),
        ("hybrid_clock", "a_crash_does_not_turn_time_back", "A node's timestamps keep growing after a crash"),
        ("hybrid_clock", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
        ("mutual_exclusion", "delays_and_pauses_let_nobody_in", "Mutual exclusion holds despite delays and pauses"),
        ("mutual_exclusion", "duplicates_let_nobody_in", "Mutual exclusion holds despite duplicate messages"),
        ("mutual_exclusion", "a_request_that_was_heard_of_goes_first", "A node enters only after the earlier requests that it knew of"),
        ("mutual_exclusion", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
        ("snapshot", "the_balance_is_that_at_the_cut", "A node reports the balance that it had at its cut"),
        ("snapshot", "one_message_a_link_is_enough", "A snapshot costs at most one message per link"),
        ("snapshot", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
    ],
    about_crashes: &[
        ("lamport_clock", "a_crash_does_not_turn_time_back"),
        ("vector_clock", "a_crash_forgets_nothing"),
        ("hybrid_clock", "a_crash_does_not_turn_time_back"),
        ("clock_sync", "the_earlier_promises_hold_through_crashes"),
    ],
};
// exercises: end
