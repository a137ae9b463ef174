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
    pub const fn coherent_store() -> harness::short_run::Stages {
        harness::short_run::Stages::new(&[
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
// exercises: end
