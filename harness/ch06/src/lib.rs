//! Chapter 6: convergence. Copies that are changed independently, without asking each other first, and still end up the
//! same.
//!
//! In `counters` and `or_set`, a change is *done* once its node has acknowledged it to the client.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod joins;
mod luck;
mod remote;
mod replicas;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "counters")]
pub mod counters;
#[cfg(feature = "merkle_sync")]
pub mod merkle_sync;
#[cfg(feature = "or_set")]
pub mod or_set;
#[cfg(feature = "sequence_crdt")]
pub mod sequence_crdt;

harness::chapter! { $crate;
    "counters": counters::<Growing, Both, Node>;
    "or_set": or_set::<Set, Node>;
    "merkle_sync": merkle_sync::<Node>;
    "sequence_crdt": sequence_crdt::<Node>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "counters")]
    pub const fn counters() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_growing_counter_counts_what_it_knows", 1),
            ("a_counter_counts_what_it_knows_up_and_down", 2),
            ("joining_keeps_its_three_laws", 2),
            ("a_node_answers_alone", 3),
            ("a_value_is_possible", 4),
            ("all_nodes_agree_in_the_end", 4),
            ("a_crash_loses_nothing", 5),
            ("there_is_silence_when_there_is_nothing_to_say", 6),
            ("every_promise_holds_at_the_limits", 6),
        ])
    }
    #[cfg(feature = "or_set")]
    pub const fn or_set() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("an_addition_wins_over_a_removal_that_did_not_know_it", 1),
            ("what_was_removed_can_be_added_again", 1),
            ("what_is_removed_is_gone_from_every_copy_that_hears_of_it", 2),
            ("joining_keeps_its_three_laws", 2),
            ("a_node_answers_alone", 3),
            ("all_nodes_agree_in_the_end", 3),
            ("an_old_message_brings_nothing_back", 3),
            ("a_crash_loses_nothing", 4),
            ("what_is_gone_leaves_nothing_behind", 5),
            ("there_is_silence_when_there_is_nothing_to_say", 6),
            ("every_promise_holds_at_the_limits", 6),
        ])
    }
    #[cfg(feature = "sequence_crdt")]
    pub const fn sequence_crdt() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("an_edit_shows_at_once", 1),
            ("no_character_is_lost_or_comes_back", 2),
            ("characters_keep_their_order", 3),
            ("words_are_not_mixed", 3),
            ("all_texts_grow_together", 4),
            ("the_earlier_promises_hold_on_a_bad_network", 4),
            ("a_crash_loses_nothing", 5),
            ("all_texts_grow_together_after_crashes", 5),
            ("an_edit_costs_little", 6),
            ("every_promise_holds_at_the_limits", 6),
        ])
    }
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("counters", "a_growing_counter_counts_what_it_knows", "A grow-only counter's value is the sum of its known changes"),
        ("counters", "a_counter_counts_what_it_knows_up_and_down", "A PN-counter's value is the sum of its known changes"),
        ("counters", "joining_keeps_its_three_laws", "Joining is commutative, associative and idempotent"),
        ("counters", "a_node_answers_alone", "A node answers at once, without waiting for other nodes"),
        ("counters", "a_value_is_possible", "A value counts its node's changes, and no change twice"),
        ("counters", "there_is_silence_when_there_is_nothing_to_say", "Idle nodes send few messages"),
        ("or_set", "joining_keeps_its_three_laws", "Joining is commutative, associative and idempotent"),
        ("or_set", "a_node_answers_alone", "A node answers at once, without waiting for other nodes"),
        ("or_set", "an_old_message_brings_nothing_back", "A stale message does not bring back a removed element"),
        ("or_set", "what_is_gone_leaves_nothing_behind", "In the end, the disk holds little more than the elements in the set"),
        ("or_set", "there_is_silence_when_there_is_nothing_to_say", "Idle nodes send few messages"),
        ("merkle_sync", "a_replica_answers_alone", "A replica answers at once, without waiting for other replicas"),
        ("merkle_sync", "a_replica_never_goes_back", "A replica never goes back to an older entry"),
        ("merkle_sync", "all_agree_in_the_end", "All replicas converge after the last write and the last fault"),
        ("merkle_sync", "a_repair_costs_what_differs", "Repair traffic is bounded by the number of keys that differ"),
        ("merkle_sync", "equal_replicas_say_little", "Replicas that are equal exchange few bytes"),
        ("sequence_crdt", "words_are_not_mixed", "Words that are typed concurrently are not interleaved"),
        ("sequence_crdt", "all_texts_grow_together", "The texts of all nodes converge"),
        ("sequence_crdt", "all_texts_grow_together_after_crashes", "The texts converge after crashes"),
    ],
    about_crashes: &[
        ("counters", "a_crash_loses_nothing"),
        ("or_set", "a_crash_loses_nothing"),
        ("merkle_sync", "a_crash_loses_no_write"),
        ("merkle_sync", "the_earlier_promises_hold_through_crashes"),
        ("sequence_crdt", "a_crash_loses_nothing"),
        ("sequence_crdt", "all_texts_grow_together_after_crashes"),
    ],
};
// exercises: end
