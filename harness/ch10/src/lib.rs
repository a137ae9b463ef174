//! Chapter 10: one coherent system. What is still possible when some of the machines lie.
//!
//! In `coherent_store` and `own_store`, an *assignment* says which group owns which shard.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "byzantine_broadcast")]
pub mod byzantine_broadcast;
#[cfg(feature = "coherent_store")]
pub mod coherent_store;
#[cfg(feature = "overload")]
pub mod overload;
#[cfg(feature = "own_store")]
pub mod own_store;

harness::chapter! { $crate;
    "overload": overload::<Doorman, Caller>;
    "byzantine_broadcast": byzantine_broadcast::<Node>;
    "coherent_store": coherent_store::<Node>;
    "own_store": own_store::<Log, Store>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "coherent_store")]
    pub const fn coherent_store() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_transaction_reads_what_was_appended", 1),
            ("one_group_looks_like_one_machine", 2),
            ("one_group_needs_no_other", 2),
            ("nobody_sees_a_part_of_a_transaction", 3),
            ("nobody_waits_for_ever", 3),
            ("a_transaction_takes_effect_once", 4),
            ("everybody_is_answered_after_the_last_fault", 4),
            ("transactions_stay_whole_through_faults", 4),
            ("shards_take_along_what_is_in_them", 5),
            ("shards_are_where_they_belong", 5),
            ("it_works_on_real_logs", 5),
            ("the_earlier_promises_hold_while_shards_move", 5),
            ("it_lives_for_years", 6),
            ("all_replicas_of_a_group_are_alike", 6),
            ("every_promise_holds_in_hard_runs", 6),
        ])
    }
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("overload", "retries_are_few_and_polite", "Retries wait for a backoff and stay within the budget"),
        ("byzantine_broadcast", "silent_nodes_stop_nothing", "Correct nodes deliver even if the faulty nodes are silent"),
        ("byzantine_broadcast", "nothing_is_delivered_in_a_false_name", "No forged broadcast of a correct node is delivered"),
        ("byzantine_broadcast", "the_earlier_promises_hold_among_liars", "The earlier promises hold with Byzantine nodes"),
        ("coherent_store", "one_group_needs_no_other", "A transaction within one group involves no other group"),
        ("coherent_store", "shards_take_along_what_is_in_them", "A shard keeps its data when it moves to another group"),
        ("coherent_store", "shards_are_where_they_belong", "In the end, each shard is served by its owner only"),
        ("coherent_store", "it_lives_for_years", "The log stays short and the saved states stay small"),
        ("coherent_store", "it_works_on_real_logs", "The store works on real replicated logs"),
        ("coherent_store", "transactions_stay_whole_through_faults", "Transactions stay atomic through faults"),
        ("coherent_store", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
    ],
    about_crashes: &[
        ("own_store", "the_layers_survive_a_restart_of_all_nodes"),
    ],
};
// exercises: end
