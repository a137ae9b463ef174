//! Chapter 7: consensus. One decision among many machines, and then a whole log of them.
//!
//! In the rules for Raft, a node is *lost* while it is down, paused or cut off, and such a period is a *loss*. The
//! *fine print* is the part of a contract with its limits and tolerances, which a violation may cite.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "change_feed")]
pub mod change_feed;
#[cfg(feature = "membership_change")]
pub mod membership_change;
#[cfg(feature = "own_kv")]
pub mod own_kv;
#[cfg(feature = "paxos")]
pub mod paxos;
#[cfg(feature = "raft")]
pub mod raft;
#[cfg(feature = "raft_snapshot")]
pub mod raft_snapshot;
#[cfg(feature = "replicated_kv")]
pub mod replicated_kv;

harness::chapter! { $crate;
    "paxos": paxos::<Node>;
    "raft": raft::<Node>;
    "replicated_kv": replicated_kv::<Node>;
    "raft_snapshot": raft_snapshot::<Node>;
    "own_kv": own_kv::<Log, Store>;
    "membership_change": membership_change::<Node>;
    "change_feed": change_feed::<Store, Watcher>;
}

/// The stage of each check, from `exercise.toml`.
#[rustfmt::skip]
mod stages_of {
    #[cfg(feature = "change_feed")]
    pub const fn change_feed() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("every_change_arrives_once_and_in_order", 1),
            ("every_change_arrives_in_time", 1),
            ("the_earlier_promises_hold_through_faults", 2),
            ("one_replica_holds_nobody_up", 2),
            ("a_progress_notice_is_true", 3),
            ("progress_is_reported_in_time", 3),
            ("a_gap_is_reported_and_never_skipped", 4),
            ("compaction_frees_memory", 4),
            ("a_watch_stays_within_its_credit", 5),
            ("a_slow_watcher_needs_bounded_memory", 5),
            ("a_slow_watcher_holds_nobody_up", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
    #[cfg(feature = "membership_change")]
    pub const fn membership_change() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_leader_is_elected_and_stays", 1),
            ("a_new_leader_follows_a_lost_one", 1),
            ("a_command_is_applied_by_every_member", 1),
            ("the_log_says_who_the_members_are", 2),
            ("one_change_follows_another", 2),
            ("a_leader_has_the_votes_of_a_majority_of_the_members", 2),
            ("nothing_is_applied_before_a_majority_of_the_members_holds_it", 2),
            ("a_crash_changes_neither_log_nor_members", 2),
            ("nobody_hears_of_anything_before_it_is_on_the_disk", 2),
            ("an_index_has_one_command", 2),
            ("who_is_added_holds_up_nobody", 3),
            ("a_newcomer_becomes_a_member", 3),
            ("a_leader_that_is_removed_makes_way", 4),
            ("a_change_holds_in_time", 5),
            ("who_was_removed_disturbs_nobody", 5),
            ("who_was_removed_can_come_back", 5),
            ("commands_are_applied_again_after_the_last_fault", 5),
            ("the_earlier_promises_hold_in_hard_runs", 5),
        ])
    }
    #[cfg(feature = "paxos")]
    pub const fn paxos() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_minority_decides_nothing", 1),
            ("only_a_proposed_value_is_decided", 1),
            ("a_single_request_is_answered", 1),
            ("rivals_decide_the_same", 2),
            ("late_and_repeated_messages_change_nothing", 3),
            ("a_request_is_answered_once_messages_get_through", 3),
            ("a_majority_is_enough", 3),
            ("rivals_come_to_an_end", 3),
            ("a_decision_outlives_every_crash", 4),
            ("the_earlier_promises_hold_through_crashes", 4),
            ("everybody_learns_the_decision", 5),
            ("every_promise_holds_at_the_limits", 5),
        ])
    }
    #[cfg(feature = "raft")]
    pub const fn raft() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_leader_is_elected_and_stays", 1),
            ("a_leader_has_the_votes_of_a_majority", 1),
            ("a_term_has_one_leader", 1),
            ("a_new_leader_follows_a_lost_one", 1),
            ("an_old_leader_steps_down", 1),
            ("a_command_is_applied_by_every_node", 2),
            ("only_the_leader_takes_commands", 2),
            ("commands_are_applied_in_order_and_once", 2),
            ("logs_that_agree_in_an_entry_agree_before_it", 2),
            ("elections_also_work_with_commands", 2),
            ("nothing_is_applied_before_a_majority_holds_it", 3),
            ("an_index_has_one_command", 3),
            ("an_entry_of_an_old_term_is_not_committed_by_counting", 3),
            ("a_leader_holds_everything_that_was_applied", 3),
            ("what_comes_late_takes_nothing_back", 3),
            ("a_crash_changes_neither_term_nor_vote_nor_log", 4),
            ("nobody_hears_of_anything_before_it_is_on_the_disk", 4),
            ("after_a_crash_the_log_is_applied_from_the_beginning", 4),
            ("commands_survive_a_crash_of_every_node", 4),
            ("the_earlier_promises_hold_through_crashes", 4),
            ("a_node_that_cannot_win_keeps_nobody_from_winning", 5),
            ("a_long_conflict_is_mended_in_time", 5),
            ("what_has_arrived_is_not_sent_again", 5),
            ("commands_are_applied_again_after_the_last_fault", 5),
            ("the_earlier_promises_hold_at_the_limits", 5),
        ])
    }
    #[cfg(feature = "raft_snapshot")]
    pub const fn raft_snapshot() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_leader_is_elected_and_stays", 1),
            ("a_new_leader_follows_a_lost_one", 1),
            ("a_command_is_applied_by_every_node", 1),
            ("the_service_is_told_each_entry_once_and_in_order", 1),
            ("the_service_is_told_the_truth", 1),
            ("logs_are_compared_beyond_what_was_cut", 2),
            ("what_was_cut_counts_in_elections", 2),
            ("a_crash_changes_neither_state_nor_log", 3),
            ("nobody_hears_of_anything_before_it_is_on_the_disk", 3),
            ("what_comes_late_takes_nothing_back", 4),
            ("an_index_has_one_command", 4),
            ("who_is_far_behind_catches_up", 4),
            ("the_earlier_promises_hold_with_snapshots", 4),
            ("nobody_else_is_elected_during_a_lease", 5),
            ("the_log_is_cut", 6),
            ("a_state_is_not_sent_over_and_over", 6),
            ("commands_are_applied_again_after_the_last_fault", 6),
            ("the_earlier_promises_hold_in_long_runs", 6),
        ])
    }
    #[cfg(feature = "replicated_kv")]
    pub const fn replicated_kv() -> harness::processes::Stages {
        harness::processes::Stages::new(&[
            ("a_read_returns_what_was_written", 1),
            ("who_does_not_lead_says_so", 1),
            ("all_replicas_are_alike", 2),
            ("a_request_takes_effect_once", 2),
            ("the_earlier_promises_hold_with_late_copies", 2),
            ("nothing_is_answered_before_it_is_committed", 3),
            ("no_read_is_out_of_date", 3),
            ("everybody_is_answered_after_the_last_fault", 3),
            ("a_leader_answers_soon", 4),
            ("reads_add_nothing_to_the_log", 4),
            ("every_history_is_linearizable", 5),
            ("it_works_on_a_real_log", 5),
            ("the_log_does_not_grow_for_ever", 5),
            ("a_replica_lives_on_from_a_state", 5),
        ])
    }
}

/// From each `exercise.toml`.
#[rustfmt::skip]
pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {
    titles: &[
        ("paxos", "rivals_decide_the_same", "Competing proposers decide the same value"),
        ("paxos", "rivals_come_to_an_end", "Competing proposers reach a decision in time"),
        ("raft", "logs_that_agree_in_an_entry_agree_before_it", "Logs that share an entry are identical up to that entry"),
        ("raft", "nobody_hears_of_anything_before_it_is_on_the_disk", "A node persists its state before other nodes rely on it"),
        ("raft", "what_comes_late_takes_nothing_back", "A stale message removes no entry that the leader holds"),
        ("raft", "a_long_conflict_is_mended_in_time", "A log with many stale or missing entries is repaired in time"),
        ("raft", "commands_are_applied_again_after_the_last_fault", "New commands are applied after the last fault"),
        ("replicated_kv", "who_does_not_lead_says_so", "A replica that is not the leader answers NotLeader"),
        ("replicated_kv", "it_works_on_a_real_log", "The store works on a real replicated log"),
        ("replicated_kv", "a_replica_lives_on_from_a_state", "A replica continues correctly from a snapshot"),
        ("raft_snapshot", "the_service_is_told_the_truth", "What a node reports to its service is true"),
        ("raft_snapshot", "the_log_is_cut", "The log is compacted, so the disk stays small"),
        ("raft_snapshot", "nobody_hears_of_anything_before_it_is_on_the_disk", "A node persists its state before other nodes rely on it"),
        ("raft_snapshot", "logs_are_compared_beyond_what_was_cut", "Compacted entries still count when logs are compared"),
        ("raft_snapshot", "what_was_cut_counts_in_elections", "Compacted entries still count in elections"),
        ("raft_snapshot", "what_comes_late_takes_nothing_back", "A stale message removes no entry that the leader holds"),
        ("raft_snapshot", "who_is_far_behind_catches_up", "A node that is far behind catches up"),
        ("raft_snapshot", "a_state_is_not_sent_over_and_over", "A node catches up by snapshot even over low-bandwidth links"),
        ("raft_snapshot", "commands_are_applied_again_after_the_last_fault", "New commands are applied after the last fault"),
        ("membership_change", "one_change_follows_another", "Membership changes are made one at a time"),
        ("membership_change", "a_change_holds_in_time", "A membership change completes in time"),
        ("membership_change", "a_leader_that_is_removed_makes_way", "A leader that is removed steps down"),
        ("membership_change", "nobody_hears_of_anything_before_it_is_on_the_disk", "A node persists its state before other nodes rely on it"),
        ("membership_change", "who_was_removed_disturbs_nobody", "A removed node does not force a new term on the members"),
        ("membership_change", "who_is_added_holds_up_nobody", "A node that is being added delays no command"),
        ("membership_change", "who_was_removed_can_come_back", "A removed node can become a member again"),
        ("membership_change", "commands_are_applied_again_after_the_last_fault", "New commands are applied after the last fault"),
        ("membership_change", "the_earlier_promises_hold_in_hard_runs", "The earlier promises hold in stress runs"),
    ],
    about_crashes: &[
        ("paxos", "a_decision_outlives_every_crash"),
        ("paxos", "the_earlier_promises_hold_through_crashes"),
        ("raft", "a_crash_changes_neither_term_nor_vote_nor_log"),
        ("raft", "after_a_crash_the_log_is_applied_from_the_beginning"),
        ("raft", "commands_survive_a_crash_of_every_node"),
        ("raft", "the_earlier_promises_hold_through_crashes"),
        ("raft_snapshot", "a_crash_changes_neither_state_nor_log"),
        ("own_kv", "the_layers_survive_a_restart_of_all_nodes"),
        ("membership_change", "a_crash_changes_neither_log_nor_members"),
    ],
};
// exercises: end
