//! **Members that come and go.** Raft that keeps its own configuration in its log, and changes it while it is in use.
//!
//! - [`contract`]: what you implement ([`MembershipChange`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for changes.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: what clients ask for, what can be seen of a node, and the playground.
//!
//! Most schedules, invariants and rules are those of [`raft`](crate::raft). They count majorities among the nodes that
//! each node believes to be the members.
//!
//! [`harness::exercise::table`] explains how to read the table.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CUT_OFF, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;

use crate::raft::invariants::{Invariant, only};
use crate::raft::judges::elected_and_stays;
use crate::raft::judges::{APPLIED, ASKED_FOLLOWER, ELECTED, LOG_BACK, RECOVERED, SECOND_LEADER, SUCCEEDED};
use crate::raft::names;
use crate::raft::schedules::{elections, replication};
use rules::{ADDED, CHANGED, MembersMatchLog, OneChangeAtATime, REMOVED};
use scenarios::small::{self, AllRules, Searches, monitor_of};
use scenarios::{additions, busy_changes, crashes, isolated_changes, removals, second_terms, slow_change};
use scenarios::{stray_logs, without_changes};
use world::{Changing, View, playground};

pub use crate::raft::{Command, Index, Output, Role, Term};
pub use contract::{CHANGE_MS, Config, Content, Entry, GO_MS, Members, MembershipChange, Request, SILENT_MS};

harness::node_exercise! {
    workload: Changing,
    node: R,
    view: View::of,
    exercise: assemble,
    for<R> where R: MembershipChange
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::ClientRequest;
    pub use crate::raft::voters::Voters;
}

fn assemble(nodes: Nodes<Changing>) -> Exercise {
    let table = with_released_runs(table(&Searches::of(nodes)), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch07", "membership_change", nodes, table, playground::playground())
}

// The promises that a rule may name as the title of a failure.
const APPLIES: &str = "a_command_is_applied_by_every_member";
const NAMED: &str = "the_log_says_who_the_members_are";
const IN_TIME: &str = "a_change_holds_in_time";
const VOTES: &str = "a_leader_has_the_votes_of_a_majority_of_the_members";
const MAJORITY: &str = "nothing_is_applied_before_a_majority_of_the_members_holds_it";
const MEMORY: &str = "a_crash_changes_neither_log_nor_members";
const ONE_AT_A_TIME: &str = "one_change_follows_another";
const MAKES_WAY: &str = "a_leader_that_is_removed_makes_way";
const DELAYS_NOBODY: &str = "who_is_added_holds_up_nobody";

/// The evidence that the members changed while nodes were apart.
const APART: &[&str] = &[CHANGED, APPLIED, CUT_OFF];
const APART_UNDER_TWO_LEADERS: &[&str] = &[CHANGED, APPLIED, CUT_OFF, SECOND_LEADER];

/// A rule that checks only the given invariants.
macro_rules! invariants {
    ($($invariant:ident),+) => {
        |history, evidence| rules::keeps_invariants(history, evidence, &[$(Invariant::$invariant),+])
    };
}

// The numbers of runs of the extreme scenarios, which run last.
const TRIGGERED_RUNS: u64 = 54;
const RESTART_RUNS: u64 = 3;
const STREAM_RUNS: u64 = 2;

/// Every check, with its rule, its evidence, and its scenarios and searches. `exercise.toml` gives each its stage.
///
/// Scenarios with "slow" in their name give every election and every change all the time that it may take. Nodes with
/// long timeouts get their evidence there.
fn table(searches: &Searches) -> Table<Changing> {
    let parts = [fixed_members, changes, agreement, additions_and_removals];
    parts.into_iter().flat_map(|part| part(searches)).collect()
}

/// The checks of runs in which the members stay the same.
#[rustfmt::skip]
fn fixed_members(_: &Searches) -> Table<Changing> {
    vec![
        promise(names::STAYS, elected_and_stays, &[ELECTED])
            .random("no_faults", runs(3), |draw| without_changes(draw, elections::short_calm))
            .random("minority_down", runs(4), scenarios::minority_down),

        promise(names::NEW_LEADER, rules::replaces_a_lost_leader, &[SUCCEEDED])
            .random("leader_lost", runs(4), |draw| without_changes(draw, elections::leader_lost)),

        promise(APPLIES, rules::serves, &[APPLIED, ASKED_FOLLOWER])
            .random("few_commands", runs(6), |draw| without_changes(draw, replication::few_commands))
            .random("everybody_asked", runs(2), scenarios::everybody_asked),
    ]
}

/// How the members are changed.
#[rustfmt::skip]
fn changes(Searches { removal, .. }: &Searches) -> Table<Changing> {
    vec![
        promise(NAMED, rules::members_match_log, APART)
            .partial_invariant(|history, _| history.keeps(MembersMatchLog(history.run.extra)))
            .random("lonely_changes", runs(5), isolated_changes)
            .random("stray_logs", runs(4), stray_logs)
            .scripted("slow_change", runs(1), slow_change)
            .search("removal", removal.about(small::members_match_log::<3>)),

        promise(ONE_AT_A_TIME, rules::one_change_at_a_time, APART)
            .partial_invariant(|history, _| history.keeps(OneChangeAtATime::of(history.run.nodes, history.run.extra)))
            .random("lonely_changes", runs(7), isolated_changes)
            .random("busy_changes", runs(4), busy_changes)
            .random("stray_logs", runs(3), stray_logs)
            .random("crowds", runs(2), scenarios::crowds)
            .search("removal", removal.about(small::changes::<3>)),

        promise(IN_TIME, rules::changes_in_time, &[ADDED, REMOVED])
            .random("two_changes", runs(5), scenarios::changes)
            .scripted("removal_under_load", runs(1), removals::removal_under_load)
            .scripted("leads_again", runs(1), scenarios::leads_again)
            .random("after_faults", runs(4), scenarios::changes_after_faults)
            .scripted("abandoned_newcomer", runs(1), additions::abandoned_newcomer),

        promise(MAKES_WAY, rules::makes_way, &[REMOVED])
            .random("leader_leaves", runs(5), removals::leaving_leaders)
            .scripted("one_of_two_majorities", runs(2), removals::one_of_two_majorities)
            .scripted("removed_heir", runs(1), removals::removed_heir)
            .scripted("unanswered", runs(3), removals::unanswered),
    ]
}

/// The checks of votes and logs while the members change.
#[rustfmt::skip]
fn agreement(Searches { removal, addition }: &Searches) -> Table<Changing> {
    vec![
        promise(VOTES, invariants!(OneVote, Votes, OneLeader), APART_UNDER_TWO_LEADERS)
            .partial_invariant(only!(OneVote, Votes, OneLeader))
            .random("stray_logs", runs(7), stray_logs)
            .scripted("votes_of_the_removed", runs(3), removals::votes_of_the_removed)
            .scripted("slow_change", runs(1), slow_change)
            .search("removal", removal.about(monitor_of!(Votes, OneLeader))),

        promise(MAJORITY, invariants!(Majority, Committed), &[CHANGED, APPLIED])
            .partial_invariant(only!(Majority, Committed))
            .random("busy_changes", runs(5), busy_changes)
            .scripted("late_answers", runs(3), scenarios::late_answers)
            .random("lonely_changes", runs(5), isolated_changes)
            .random("stray_logs", runs(3), stray_logs)
            .scripted("one_of_two_majorities", runs(2), removals::one_of_two_majorities)
            .scripted("slow_change", runs(1), slow_change)
            .scripted("unanswered", runs(1), removals::unanswered)
            .search("removal", removal.about(monitor_of!(Majority, Committed))),

        promise(MEMORY, rules::members_match_log, &[CHANGED, LOG_BACK])
            .partial_invariant(only!(Memory))
            .random("crashes", runs(8), crashes)
            .scripted("slow_change", runs(1), slow_change)
            .search("addition", addition.about(small::members_match_log::<2>)),

        promise(
            "nobody_hears_of_anything_before_it_is_on_the_disk",
            invariants!(Memory, Votes, OneLeader, Majority, Complete, OneCommand),
            &[CHANGED, RESTARTED, SECOND_LEADER],
        )
            .random("crashes", runs(6), crashes)
            .random("all_crash", runs(6), scenarios::all_crash)
            .scripted("slow_change", runs(1), slow_change)
            .scripted("votes_of_strangers", runs(4), additions::votes_of_strangers)
            .random("stray_logs", runs(1), stray_logs)
            .search("addition", addition.about(monitor_of!(Memory, Votes, OneLeader, Complete, Majority, OneCommand))),

        promise(names::ONE_COMMAND, invariants!(Complete, Kept, Matching, OneCommand, Order), APART_UNDER_TWO_LEADERS)
            .partial_invariant(only!(Complete, Kept, Matching, OneCommand, Order))
            .random("second_reigns", runs(7), second_terms)
            .random("stray_logs", runs(12), stray_logs)
            .scripted("slow_change", runs(1), slow_change)
            .scripted("there_and_back", runs(1), removals::there_and_back)
            .search("removal", removal.about(monitor_of!(Complete, OneCommand))),
    ]
}

/// The checks that a node which joins or leaves does not disrupt the others, and the hardest runs.
#[rustfmt::skip]
fn additions_and_removals(_: &Searches) -> Table<Changing> {
    vec![
        promise("who_was_removed_disturbs_nobody", rules::undisturbed, &[ELECTED, RESTARTED])
            .random("removed_unheard", runs(7), removals::strangers)
            .scripted("removed_leader", runs(1), removals::removed_leader)
            .random("one_yes_is_enough", runs(2), removals::one_yes_is_enough),

        promise(DELAYS_NOBODY, rules::held_up_by_nobody, &[APPLIED])
            .random("late_newcomer", runs(4), additions::late_newcomers)
            .scripted("silent_newcomer", runs(1), additions::silent_newcomer)
            .random("gone_newcomer", runs(2), additions::gone_newcomer),

        promise("who_was_removed_can_come_back", rules::counts_again, &[ADDED])
            .random("removed_unheard", runs(4), removals::returning_members)
            .scripted("takes_turns", runs(1), removals::takes_turns)
            .random("back_at_once", runs(3), removals::back_at_once),

        promise(names::RECOVERS, rules::recovers_in_time, &[RECOVERED, RESTARTED, SECOND_LEADER])
            .random("second_reigns", runs(6), second_terms)
            .random("last_to_know", runs(3), removals::last_to_know)
            .scripted("newly_needed", runs(6), additions::newly_needed)
            .random("any_faults", runs(6), scenarios::mixed_faults)
            .random("replaced_members", runs(3), scenarios::replaced_members)
            .extremes(&scenarios::any_faults(), Counts::USUAL)
            .triggered(&scenarios::any_faults(), TRIGGERED_RUNS, Schedules::Own)
            .outages_until_timers(&scenarios::any_faults(), 6, Schedules::Own)
            .clock_resets(&scenarios::any_faults(), 4, Schedules::Own)
            .restarts(&scenarios::any_faults(), RESTART_RUNS, Schedules::Own)
            .late_duplicates(&scenarios::any_faults(), 8, Schedules::Own),

        promise("a_newcomer_becomes_a_member", rules::changes_in_time, &[ADDED])
            .random("slow_addition", runs(2), additions::slow_addition)
            .testing(IN_TIME)
                .random("addition_under_load", runs(1), additions::addition_under_load)
                .random("unheard_newcomer", runs(2), additions::unheard_newcomers),

        check("the_earlier_promises_hold_in_hard_runs", &[ELECTED])
            .testing(names::STAYS)
                .scripted("long_calm", runs(1), scenarios::long_quiet_run)
            .testing(names::NEW_LEADER)
                .random("only_strangers_left", runs(2), additions::only_strangers_left)
                .random("long_outage", runs(2), |draw| without_changes(draw, elections::long_outage))
                .extreme("unknown_successor", 3, |draw, _| additions::unknown_successor(draw))
            .testing(NAMED)
                .scripted("settled_long_ago", runs(1), scenarios::settled_long_ago)
            .testing(APPLIES)
                .steady_stream(scenarios::ordinary::REQUESTS, STREAM_RUNS),
    ]
}
