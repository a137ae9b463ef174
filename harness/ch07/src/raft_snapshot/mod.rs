//! **A log without its beginning.** Raft that replaces old entries with a snapshot, so that it can run for years.
//!
//! The *service* is the state machine on top of the log. Here it is simulated.
//!
//! - [`contract`]: what you implement ([`RaftSnapshot`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: the simulated service on top of the log, what can be seen of a node, and the playground.
//! - [`Below`]: a node of this exercise as the log of any replica.
//!
//! The service runs on [`shared_log`]'s own node, as every replica does. Clients, schedules, invariants and rules are
//! those of [`raft`](crate::raft), which can handle compacted logs.
//!
//! [`harness::exercise::table`] explains how to read the table.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{DUPLICATED, OVERTAKEN, RESTARTED, WRITE_LOST};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use shared_log::Node;

use crate::raft::invariants::{Invariant, only};
use crate::raft::judges::{APPLIED, ASKED_FOLLOWER, ELECTED, LOG_BACK, LOGS_DIFFER, MENDED, RECOVERED, SECOND_LEADER};
use crate::raft::judges::{SUCCEEDED, another_leads, elected_and_stays};
use crate::raft::names;
use crate::raft::schedules::{elections, replication, restarts};
use rules::{AllRules, CONFIRMED, CUT, InOrder, SENT_SNAPSHOT};
use scenarios::leases::{self, OnReturn, returning_candidates};
use scenarios::small::{self, Searches, monitor_of};
use scenarios::{disks, early, lost_leader, or_mixed_faults, tails, transfers, with_snapshots};
use world::{OnTop, SimulatedService, View, playground};

pub use crate::raft::{Role, Term};
pub use contract::{Bytes, CATCH_UP_MS, Entry, FRESH_MS, MAX_BYTES, RaftSnapshot};
pub use shared_log::layers::Below;
pub use shared_log::{Ask, Group, Index, LEASE_MS, Standing, Told};

harness::node_exercise! {
    workload: OnTop,
    node: Node<R, SimulatedService>,
    view: View::of,
    exercise: assemble,
    for<R> where R: RaftSnapshot
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::Habits;
    pub use crate::raft::world::Next;
}

fn assemble(nodes: Nodes<OnTop>) -> Exercise {
    let table = with_released_runs(table(&Searches::of(nodes)), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch07", "raft_snapshot", nodes, table, playground::playground())
}

// A promise that the table names in more than one place.
const LEASE: &str = "nobody_else_is_elected_during_a_lease";

// The promises that a rule may name as the title of a failure.
const IN_ORDER: &str = "the_service_is_told_each_entry_once_and_in_order";
const TRUTH: &str = "the_service_is_told_the_truth";
const MEMORY: &str = "a_crash_changes_neither_state_nor_log";
const MATCHING: &str = names::COMPACTED;
const SMALL_DISK: &str = "the_log_is_cut";
const FAR_BEHIND: &str = "who_is_far_behind_catches_up";
const NARROW: &str = "a_state_is_not_sent_over_and_over";

/// A rule that checks only the given invariants.
macro_rules! invariants {
    ($($invariant:ident),+) => {
        |history, evidence| rules::keeps_invariants(history, evidence, &[$(Invariant::$invariant),+])
    };
}

// The numbers of runs of the extreme scenarios, which run last.
const TRIGGERED_RUNS: u64 = 44;
const RESTART_RUNS: u64 = 3;
const STREAM_RUNS: u64 = 2;

/// Every check, with its rule, its evidence, and its scenarios and searches. `exercise.toml` gives each its stage.
fn table(searches: &Searches) -> Table<OnTop> {
    let parts = [service, lease, disk, boundary, transfer, in_later_stages];
    parts.into_iter().flat_map(|part| part(searches)).collect()
}

/// The checks of the log's notifications to the service, before it takes any snapshot.
#[rustfmt::skip]
fn service(_: &Searches) -> Table<OnTop> {
    vec![
        promise(names::STAYS, elected_and_stays, &[ELECTED])
            .random("no_snapshots", runs(4), early::leader_stays),

        promise(names::NEW_LEADER, another_leads, &[SUCCEEDED])
            .random("no_snapshots", runs(4), early::leader_lost)
            .random("troublemaker_and_no_snapshots", runs(4), early::troublemaker),

        promise(names::APPLIES, rules::applied_soon, &[APPLIED])
            .random("no_snapshots", runs(3), early::few_commands)
            .scripted("slow_start", runs(1), early::slow_start),

        promise(IN_ORDER, rules::in_order, &[APPLIED, RESTARTED])
            .partial_invariant(|history, _| history.keeps(InOrder::of(history.run.nodes)))
            .random("no_snapshots", runs(3), early::crashes)
            .random("overtaken_and_no_snapshots", runs(1), early::overtaken),

        promise(TRUTH, rules::truthful, &[ASKED_FOLLOWER])
            .partial_invariant(|history, _| rules::is_true(history))
            .random("no_snapshots", runs(4), early::everybody_asked)
            .scripted("deposed_leader", runs(2), early::deposed_leader)
            .scripted("slow_start", runs(1), early::slow_start),
    ]
}

/// The check of a leader's lease.
#[rustfmt::skip]
fn lease(_: &Searches) -> Table<OnTop> {
    vec![
        promise(LEASE, rules::leases, &[CONFIRMED, SECOND_LEADER])
            .partial_invariant(rules::leases_in_a_play)
            .needs_exact_times()
            .scripted("no_faults", runs(3), |draw| with_snapshots(draw, elections::short_calm))
            .scripted("minority_down", runs(1), |draw| with_snapshots(draw, elections::minority_down))
            .scripted("stray_logs", runs(1), |draw| with_snapshots(draw, replication::stray_logs))
            .random("sleepers", runs(3), leases::paused_followers)
            .random("voters_restart", runs(1), |draw| returning_candidates(draw, OnReturn::VotersRestart))
            .random("one_follower_left", runs(2), |draw| returning_candidates(draw, OnReturn::OneFollowerLeft))
            .random("cut_links", runs(2), leases::cut_links)
            .random("short_absences", runs(3), leases::short_absences)
            .random("second_lives", runs(4), leases::restarted_leaders)
            .random("late_answers", runs(4), leases::late_answers)
            .random("close_elections", runs(4), leases::close_elections)
            .random("few_voters", runs(4), leases::few_voters)
            .random("last_words", runs(4), leases::vote_after_a_transfer)
            .random("late_promises", runs(4), leases::late_promises),
    ]
}

/// The checks of a disk's size, and of its contents after a crash.
#[rustfmt::skip]
fn disk(Searches { crashes, .. }: &Searches) -> Table<OnTop> {
    vec![
        promise(SMALL_DISK, rules::is_cut, &[CUT, RESTARTED])
            .random("crashes_in_a_transfer", runs(1), disks::crashes_in_a_transfer)
            .random("long_life", runs(1), disks::long_life)
            .scripted("many_elections", runs(1), disks::many_elections),

        promise(MEMORY, invariants!(Memory), &[CUT, LOG_BACK])
            .partial_invariant(only!(Memory))
            .random("crashes", runs(5), |draw| with_snapshots(draw, restarts::crashes))
            .random("follower_restarts", runs(5), disks::follower_restarts)
            .search("any_crash", crashes.about(monitor_of!(Memory))),

        promise(
            "nobody_hears_of_anything_before_it_is_on_the_disk",
            invariants!(Votes, OneLeader, Majority, Committed, Complete, OneCommand, Kept, Matching),
            &[CUT, RESTARTED, WRITE_LOST, SECOND_LEADER],
        )
            .random("crashes", runs(3), |draw| with_snapshots(draw, restarts::crashes))
            .random("all_crash", runs(3), scenarios::all_crash)
            .random("crash_in_a_compaction", runs(5), disks::crash_in_a_compaction)
            .random("crash_in_a_repair", runs(9), disks::crash_in_a_repair)
            .search("any_crash", crashes.about(monitor_of!(Majority, Committed, Complete, OneCommand, Kept, Matching))),
    ]
}

/// The checks of safety at the index where a snapshot ends and the log begins.
#[rustfmt::skip]
fn boundary(Searches { logs, late, .. }: &Searches) -> Table<OnTop> {
    vec![
        promise(MATCHING, invariants!(Matching), &[CUT, LOGS_DIFFER])
            .partial_invariant(only!(Matching))
            .random("stray_logs", runs(3), |draw| with_snapshots(draw, replication::stray_logs))
            .random("stray_tails", runs(3), tails::stray_tails)
            .random("second_reigns", runs(2), scenarios::second_terms)
            .random("later_tails", runs(4), tails::later_tails)
            .search("partitions", logs.about(monitor_of!(Matching))),

        promise("what_was_cut_counts_in_elections", invariants!(Complete), &[CUT, LOGS_DIFFER])
            .partial_invariant(only!(Complete))
            .random("stray_logs", runs(8), |draw| with_snapshots(draw, replication::stray_logs))
            .search("partitions", logs.about(monitor_of!(Complete))),

        promise("what_comes_late_takes_nothing_back", invariants!(Kept), &[SENT_SNAPSHOT, DUPLICATED, OVERTAKEN])
            .partial_invariant(only!(Kept))
            .random("late_snapshots", runs(8), transfers::late_snapshots)
            .random("old_entries_twice", runs(4), scenarios::old_entries_twice)
            .search("late_messages", late.about(monitor_of!(Kept))),

        promise(names::ONE_COMMAND, rules::is_safe, &[CUT, LOGS_DIFFER])
            .partial_invariant(only!(Committed, Majority, OneCommand, OneVote, Votes, OneLeader))
            .random("unaware_tails", runs(4), tails::unaware_tails)
            .random("old_mates", runs(4), tails::old_follower)
            .random("half_a_batch", runs(4), disks::half_a_batch)
            .random("old_entries", runs(4), scenarios::old_entries)
            .random("late_snapshots", runs(2), transfers::late_snapshots)
            .random("stray_tails", runs(2), tails::stray_tails)
            .random("short_reigns", runs(20), scenarios::short_terms)
            .random("kept_tails", runs(2), tails::kept_tails)
            .search("partitions", logs.about(monitor_of!(Majority, Committed, OneCommand))),
    ]
}

/// How soon a follower that needs a snapshot has it.
#[rustfmt::skip]
fn transfer(_: &Searches) -> Table<OnTop> {
    vec![
        promise(FAR_BEHIND, rules::catches_up_unless_gone, &[MENDED])
            .random("long_conflict", runs(2), transfers::long_conflict)
            .scripted("two_in_need", runs(1), transfers::two_in_need),

        promise(NARROW, rules::works_over_narrow_links, &[SENT_SNAPSHOT])
            .random("narrow_links", runs(3), transfers::narrow_links)
            .scripted("long_silence", runs(1), transfers::long_silence)
            .scripted("nobody_behind", runs(1), transfers::nobody_behind),

        promise(names::RECOVERS, rules::recovers_safely, &[RECOVERED, RESTARTED, SECOND_LEADER])
            .random("second_reigns", runs(4), |draw| or_mixed_faults(draw, scenarios::second_terms))
            .scripted("alone_for_a_minute", runs(2), |draw| or_mixed_faults(draw, scenarios::alone_for_a_minute))
            .random("any_faults", runs(6), scenarios::mixed_faults)
            .random("unheard_follower", runs(4), transfers::unheard_follower)
            .scripted("lost_snapshot", runs(2), transfers::lost_snapshot)
            .scripted("newer_snapshot", runs(2), transfers::newer_snapshot)
            .scripted("lost_answer", runs(2), transfers::lost_answers)
            .random("late_refusal", runs(4), transfers::late_refusals)
            .random("fault_in_a_transfer", runs(14), transfers::fault_in_a_transfer)
            .scripted("snapshots_in_vain", runs(2), transfers::snapshots_in_vain)
            .extremes(&scenarios::any_faults(), Counts::USUAL)
            .triggered(&scenarios::any_faults(), TRIGGERED_RUNS, Schedules::Own)
            .outages_until_timers(&scenarios::any_faults(), 6, Schedules::Own)
            .clock_resets(&scenarios::any_faults(), 4, Schedules::Own)
            .restarts(&scenarios::any_faults(), RESTART_RUNS, Schedules::Own)
            .late_duplicates(&scenarios::any_faults(), 8, Schedules::Own),
    ]
}

/// The promises of earlier stages, in runs that have snapshots, or are long.
#[rustfmt::skip]
fn in_later_stages(Searches { logs, .. }: &Searches) -> Table<OnTop> {
    vec![
        check("the_earlier_promises_hold_with_snapshots", &[CUT])
            .testing(names::STAYS)
                .random("no_faults", runs(3), |draw| with_snapshots(draw, elections::short_calm))
                .random("minority_down", runs(6), scenarios::minority_down)
                .random("wrong_clocks", runs(2), |draw| with_snapshots(draw, elections::wrong_clocks))
            .testing(names::NEW_LEADER)
                .random("leader_lost", runs(6), |draw| lost_leader(draw, elections::leader_lost))
                .random("troublemaker", runs(4), scenarios::troublemaker)
            .testing(names::APPLIES)
                .random("few_commands", runs(7), |draw| with_snapshots(draw, replication::few_commands))
            .testing(IN_ORDER)
                .random("follower_restarts", runs(4), disks::follower_restarts)
                .random("overtaken", runs(10), transfers::overtaken)
                .search("partitions", logs.about(small::in_order))
            .testing(TRUTH)
                .random("everybody_asked", runs(12), scenarios::everybody_asked)
                .search("partitions", logs.about(small::truth))
            .testing(MEMORY)
                .random("news_of_a_term", runs(1), disks::term_begins_with_a_snapshot),

        check("the_earlier_promises_hold_in_long_runs", &[ELECTED])
            .testing(names::STAYS)
                .scripted("long_calm", runs(1), |draw| with_snapshots(draw, elections::long_calm))
            .testing(names::NEW_LEADER)
                .random("long_outage", runs(4), |draw| lost_leader(draw, elections::long_outage))
            .testing(names::APPLIES)
                .scripted("hundreds_of_commands", runs(1), scenarios::hundreds_of_commands)
                .steady_stream(scenarios::ordinary::REQUESTS, STREAM_RUNS)
            .testing(LEASE)
                .scripted("long_reign", runs(1), scenarios::long_term),
    ]
}
