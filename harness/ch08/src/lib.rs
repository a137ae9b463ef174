//! Chapter 8: partitioning. Data that no machine can hold alone: which machine holds what, and what moves when a
//! machine joins.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "consistent_hashing")]
pub mod consistent_hashing;
#[cfg(feature = "shard_migration")]
pub mod shard_migration;

harness::chapter! { $crate;
    "consistent_hashing": consistent_hashing::<Ring>;
    "shard_migration": shard_migration::<Node>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "shard_migration")]
    pub const fn shard_migration() -> harness::short_run::Stages {
        harness::short_run::Stages::new(&[
            ("a_read_returns_what_was_written", 1),
            ("who_does_not_serve_says_so", 1),
            ("a_request_takes_effect_once", 2),
            ("a_shard_has_one_group", 2),
            ("a_move_loses_nothing", 3),
            ("what_stays_is_not_disturbed", 3),
            ("a_move_is_quick", 3),
            ("late_copies_change_nothing", 4),
            ("the_earlier_promises_hold_on_any_network", 4),
            ("a_crash_loses_nothing", 5),
            ("every_history_is_linearizable", 5),
            ("all_comes_right_after_the_last_fault", 5),
            ("the_earlier_promises_hold_through_crashes", 5),
            ("a_move_takes_few_messages", 6),
            ("nothing_is_left_behind", 6),
            ("every_promise_holds_at_the_limits", 6),
        ])
    }
}
// exercises: end
