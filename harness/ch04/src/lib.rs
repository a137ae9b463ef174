//! Chapter 4: failure, membership, leadership. How to tell dead nodes from slow ones, and what to do while that is
//! impossible.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod never;
mod traffic;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "failure_detector")]
pub mod failure_detector;
#[cfg(feature = "fenced_lock")]
pub mod fenced_lock;
#[cfg(feature = "leader_election")]
pub mod leader_election;
#[cfg(feature = "swim_membership")]
pub mod swim_membership;

harness::chapter! { $crate;
    "failure_detector": failure_detector::<Node>;
    "swim_membership": swim_membership::<Node>;
    "leader_election": leader_election::<Node>;
    "fenced_lock": fenced_lock::<LockServer, LockClient, Vault>;
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("failure_detector", "slow_is_not_dead", "Nodes learn not to suspect each other on a slow network"),
        ("failure_detector", "who_stutters_gets_more_time", "A node that pauses regularly stops being suspected"),
        ("failure_detector", "who_goes_on_after_a_pause_is_trusted_again", "A node that resumes after a pause is trusted again"),
        ("failure_detector", "its_own_pause_makes_nobody_suspicious", "A node suspects no other node because of its own pause"),
        ("failure_detector", "who_comes_back_after_a_crash_is_trusted_again", "A node that restarts after a crash is trusted again"),
        ("failure_detector", "when_all_trouble_is_over_all_is_known", "After the last fault, exactly the crashed nodes are suspected"),
        ("failure_detector", "who_was_cut_off_is_trusted_again", "A node is trusted again after a partition heals"),
        ("failure_detector", "patience_has_a_limit", "A crash is detected in bounded time, even after other faults"),
        ("failure_detector", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
        ("swim_membership", "nothing_is_made_up", "A node leaves only when asked, and then sends nothing"),
        ("swim_membership", "a_node_lists_itself_and_no_stranger", "A member lists itself, and no node that has never booted"),
        ("swim_membership", "every_promise_holds_in_hard_runs", "Every promise holds in stress runs"),
        ("fenced_lock", "clients_and_other_writers_meet_the_same_fence", "Fencing applies equally to clients and to other writers"),
    ],
    about_crashes: &[
        ("failure_detector", "a_crash_is_noticed_by_all"),
        ("failure_detector", "who_comes_back_after_a_crash_is_trusted_again"),
        ("swim_membership", "a_crashed_node_is_removed"),
        ("leader_election", "a_crashed_leader_is_replaced"),
        ("leader_election", "the_nodes_agree_after_restarts"),
        ("fenced_lock", "a_restart_of_the_service_frees_no_lock"),
    ],
};
// exercises: end
