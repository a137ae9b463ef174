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
    pub const fn shard_migration() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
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

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("consistent_hashing", "every_instance_computes_the_same", "Instances with the same members place keys in the same way"),
        ("consistent_hashing", "a_new_weight_moves_no_key_between_others", "A member's new weight moves no key between other members"),
        ("consistent_hashing", "more_replicas_begin_with_the_same_ones", "A longer list of replicas begins with the shorter list"),
        ("consistent_hashing", "few_members_or_none_are_enough", "Placement also works with few members or none"),
        ("consistent_hashing", "only_what_overflows_goes_elsewhere", "A key skips a member only if that member is full"),
        ("shard_migration", "who_does_not_serve_says_so", "A group that does not serve a shard answers NotMine"),
        ("shard_migration", "what_stays_is_not_disturbed", "Shards that do not move are served without a break"),
        ("shard_migration", "nothing_is_left_behind", "In the end, a group keeps only the data of its own shards"),
        ("shard_migration", "all_comes_right_after_the_last_fault", "The store recovers after the last fault"),
    ],
    about_crashes: &[
        ("shard_migration", "a_crash_loses_nothing"),
        ("shard_migration", "the_earlier_promises_hold_through_crashes"),
    ],
};
// exercises: end
