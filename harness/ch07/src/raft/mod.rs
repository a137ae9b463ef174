//! **A log in common.** Several nodes keep the same log through crashes, partitions and delayed messages: Raft.
//!
//! - [`contract`]: what you implement ([`Raft`]), the times you are given ([`Config`]), entries and answers.
//! - This file: the table of checks, each with its rule, its evidence, its scenarios and its searches.
//! - `costs`: what a design costs.
//! - `names`: the promises that rules refer to.
//! - `rules`: what must hold; `scenarios`: the runs; `world`: what is seen of a node, and what clients ask for.
//!
//! Exercises that build on Raft use these modules for their own [nodes](world::Elected).
//!
//! The nodes need to provide only four accessors. The learner designs the messages, so no schedule can rely on a
//! particular message. Instead, faults are aimed at the leader and its followers, and the results are observed in
//! votes, terms and logs.
//!
//! [`harness::exercise::table`] explains how to read the table. `Votes`, `Kept` and the like are explained in
//! `world/invariant.rs`.

pub mod contract;
mod costs;
pub(crate) mod names;
mod rules;
mod scenarios;
pub(crate) mod world;

// The paths by which other exercises know the shared parts.
pub(crate) use self::rules::{invariants, judges, reigns};
pub(crate) use self::scenarios::schedules;
pub(crate) use self::world::voters;

use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, OVERTAKEN, RESTARTED, WRITE_LOST};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;

use self::invariants::Invariant::{
    Committed, Complete, Kept, Majority, Matching, Memory, OneCommand, OneLeader, OneVote, Order, Votes, Whole,
};
use self::invariants::{Invariant, only};
use self::judges::{
    APPLIED, APPLIED_AGAIN, ASKED_FOLLOWER, DEPOSED, ELECTED, LOG_BACK, LOGS_DIFFER, MENDED, RECOVERED, SECOND_LEADER,
    SUCCEEDED, VOTER_BACK, another_leads, keeps, refusals_stand, steps_down, takes_or_names_the_leader,
};
use self::rules::{applies_in_time, applies_over_narrow_links, leads_and_stays, meets_every_deadline};
use self::scenarios::early;
use self::scenarios::mixed::{self, Stream, on_any_network};
use self::scenarios::{Searches, any_faults, catch_up, disks, lost_disk, of_five, of_three, small_runs};
use self::schedules::{elections, replication, restarts};
use self::world::{Consensus, View};

pub use contract::{
    APPLY_MS, Command, Config, ELECTION_MS, Entry, Index, MAX_BUSY_MS, MAX_COMMANDS, MAX_CRASHES, MAX_DELAY_MS,
    MAX_MESSAGES, MAX_MISSED, MEND_MS, MESSAGES_PER_S, NARROW_APPLY_MS, NARROW_BYTES_PER_S, Output, Raft, Role,
    SETTLED_MS, SHORT_RUN_MS, STABLE_MS, STEP_DOWN_MS, Term,
};

harness::node_exercise! {
    workload: Consensus,
    node: R,
    view: View::of,
    exercise: assemble,
    for<R> where R: Raft
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::world::Next;
}

fn assemble(nodes: Nodes<Consensus>) -> Exercise {
    let table = with_released_runs(table(&Searches::of(nodes)), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch07", "raft", nodes, table, world::playground())
        .with_ungraded(move |request| harness::costs::serve(request, || costs::measure(nodes)))
}

/// A promise that is named in more than one place. Those that rules name too are in [`names`].
const SURVIVE: &str = "commands_survive_a_crash_of_every_node";

/// The name of the directed runs in which no node crashes.
const WITHOUT_CRASHES: &str = "directed_without_crashes";

/// The evidence that logs have diverged on a bad network.
const DIVERGED: &[&str] = &[APPLIED, LOGS_DIFFER, CUT_OFF, DUPLICATED, OVERTAKEN];

/// A rule that checks the given invariants and the limit on messages, and counts evidence. It is a macro because a
/// rule is a function pointer, which can't capture a list. `only!` checks the invariants and nothing else.
macro_rules! invariants {
    ($($invariant:ident),+) => { |history, evidence| keeps(history, evidence, &[$(Invariant::$invariant),+]) };
}

// The numbers of runs of the extreme scenarios, which run last.
const TRIGGERED_RUNS: u64 = 60;
const RESTART_RUNS: u64 = 3;
const STREAM_RUNS: u64 = 2;

/// Every check. `exercise.toml` gives each its stage.
///
/// Scenarios with "slow" in their name give every election all the time that it may take. Nodes with long timeouts get
/// their evidence there.
fn table(searches: &Searches) -> Table<Consensus> {
    let parts = [leaders, commands, agreement, durability, successions, recovery, under_later_faults];
    parts.into_iter().flat_map(|part| part(searches)).collect()
}

/// The checks of leader election. These runs have no commands and no restarts.
#[rustfmt::skip]
fn leaders(Searches { votes, .. }: &Searches) -> Table<Consensus> {
    vec![
        promise(names::STAYS, leads_and_stays, &[ELECTED])
            .eventually(rules::DEADLINE, rules::leads_in_a_play)
            .random("no_faults", runs(4), elections::no_faults)
            .scripted("minority_down", runs(1), elections::minority_down)
            .random("minority_down_on_any_network", runs(1), |draw| on_any_network(draw, elections::minority_down))
            .random("wrong_clocks", runs(2), |draw| on_any_network(draw, elections::wrong_clocks))
            .scripted("one_never_starts", runs(3), early::one_never_starts)
            .repeated_if(rules::FIXED_TIMEOUT, "ties", 1_500, early::tie)
            .repeated_if(rules::SLOW_ELECTION, "split_votes", 300, early::tie),

        promise(names::VOTES, invariants!(Votes), &[SECOND_LEADER, CUT_OFF, DUPLICATED])
            .partial_invariant(only!(Votes))
            .random("stray_votes", runs(2), early::stray_votes)
            .scripted("slow_stray_votes", runs(1), early::slow_stray_votes)
            .search("late_votes", votes.about(|| of_five(&[Votes]))),

        promise(names::ONE_LEADER, invariants!(OneLeader, OneVote), &[SECOND_LEADER, CUT_OFF, DUPLICATED])
            .partial_invariant(only!(OneLeader, OneVote))
            .random("stray_votes", runs(2), early::stray_votes)
            .scripted("slow_stray_votes", runs(1), early::slow_stray_votes)
            .search("late_votes", votes.about(|| of_five(&[OneVote, OneLeader]))),

        promise(names::NEW_LEADER, another_leads, &[SUCCEEDED])
            .random("lost_elections", runs(1), early::lost_elections)
            .random("short_outage", runs(2), elections::short_outage)
            .random("two_lost", runs(1), elections::two_lost)
            .random("two_lost_on_any_network", runs(1), |draw| on_any_network(draw, elections::two_lost)),

        promise(names::STEPS_DOWN, steps_down, &[DEPOSED])
            .random("leader_returns", runs(2), elections::leader_returns)
            .random("leader_returns_on_any_network", runs(4), mixed::leader_returns_on_any_network)
            .testing(names::NEW_LEADER)
                .extreme("only_former_leaders_remain", 20, |draw, _| early::only_former_leaders_remain(draw)),
    ]
}

/// The checks that a client's command is applied or refused.
#[rustfmt::skip]
fn commands(_: &Searches) -> Table<Consensus> {
    vec![
        promise(names::APPLIES, applies_in_time, &[ELECTED, APPLIED])
            .scripted("slow_start", runs(1), early::slow_start)
            .random("few_commands", runs(4), replication::few_commands)
            .random("every_link_loses_one", runs(3), mixed::every_link_loses_one)
            .random("few_commands_on_any_network", runs(1), |draw| on_any_network(draw, replication::few_commands)),

        promise(names::ONLY_THE_LEADER, takes_or_names_the_leader, &[ASKED_FOLLOWER])
            .partial_invariant(refusals_stand)
            .random("split_vote", runs(4), early::split_vote)
            .scripted("everybody_asked", runs(1), replication::everybody_asked)
            .scripted("late_words", runs(2), mixed::late_copies)
            .random("asked_after_a_return", runs(2), mixed::asked_after_a_return),
    ]
}

/// The checks of safety when logs have diverged.
#[rustfmt::skip]
fn agreement(Searches { logs, directed_without_crashes: directed, .. }: &Searches) -> Table<Consensus> {
    vec![
        promise(names::ORDER, invariants!(Order), DIVERGED)
            .partial_invariant(only!(Order))
            .random("stray_logs", runs(4), replication::stray_logs)
            .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
            .search("partitions", logs.about(|| of_three(&[Order])))
            .search(WITHOUT_CRASHES, directed.checking(&[Order])),

        promise(names::MATCHING, invariants!(Matching), DIVERGED)
            .partial_invariant(only!(Matching))
            .random("stray_logs", runs(4), replication::stray_logs)
            .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
            .search("partitions", logs.about(|| of_three(&[Matching])))
            .search(WITHOUT_CRASHES, directed.checking(&[Matching])),

        promise(names::MAJORITY, invariants!(Majority), DIVERGED)
            .partial_invariant(only!(Majority))
            .random("stray_logs", runs(3), replication::stray_logs)
            .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
            .search("partitions", logs.about(|| of_three(&[Majority])))
            .search(WITHOUT_CRASHES, directed.checking(&[Majority]))
            .extreme("surviving_stale_entries", 6, |draw, _| early::surviving_stale_entries(draw)),

        promise(names::ONE_COMMAND, invariants!(OneCommand), DIVERGED)
            .partial_invariant(only!(OneCommand))
            .random("stray_logs", runs(6), replication::stray_logs)
            .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
            // The contract does not allow this run. It is listed only so that the lesson can name it by a token.
            .scripted("lost_disk", runs(0), lost_disk::one_of_two_copies)
            .search("partitions", logs.about(|| of_three(&[OneCommand])))
            .search(WITHOUT_CRASHES, directed.checking(&[OneCommand])),
    ]
}

/// The checks that terms, votes and logs survive crashes.
#[rustfmt::skip]
fn durability(Searches { crashes, directed, .. }: &Searches) -> Table<Consensus> {
    vec![
        promise(names::MEMORY, invariants!(Memory), &[VOTER_BACK, LOG_BACK, SECOND_LEADER])
            .partial_invariant(only!(Memory))
            .random("crashes", runs(6), restarts::crashes)
            .scripted("slow_later_term", runs(1), restarts::slow_later_term)
            .search("any_crash", crashes.about(|| of_three(&[Memory])))
            .search("directed", directed.checking(&[Memory])),

        promise(
            "nobody_hears_of_anything_before_it_is_on_the_disk",
            invariants!(Votes, OneLeader, Majority, OneCommand, Kept, Matching, Whole),
            &[APPLIED, RESTARTED, SECOND_LEADER],
        )
            .random("crashes", runs(6), restarts::crashes)
            .random("crash_in_a_repair", runs(4), restarts::crash_in_the_first_of_two_repairs)
            .scripted("slow_later_term", runs(1), restarts::slow_later_term)
            .search("any_crash", crashes.about(|| of_three(&[Votes, OneLeader, Majority, OneCommand, Kept])))
            .search("directed", directed.checking(&[Whole])),

        promise("after_a_crash_the_log_is_applied_from_the_beginning", invariants!(Order), &[APPLIED_AGAIN])
            .random("crashes", runs(6), restarts::crashes)
            .scripted("slow_crashes", runs(1), restarts::slow_crashes),

        promise(SURVIVE, rules::recovers_safely, &[APPLIED_AGAIN, WRITE_LOST])
            .random("torn_records", runs(7), restarts::torn_records)
            .random("crash_in_a_repair", runs(5), restarts::crash_in_a_repair)
            .random("many_torn_records", runs(1), disks::many_torn_records)
            .scripted("slow_crashes", runs(1), restarts::slow_crashes),
    ]
}

/// The checks that a new leader preserves the entries that earlier leaders committed.
#[rustfmt::skip]
fn successions(Searches { logs, directed_without_crashes: directed, .. }: &Searches) -> Table<Consensus> {
    vec![
        promise(names::COMMITTED, invariants!(Committed), &[LOGS_DIFFER])
            .partial_invariant(only!(Committed))
            .random("leader_wins_again", runs(4), early::leader_wins_again)
            .random("stray_logs", runs(2), replication::stray_logs)
            .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
            .search("partitions", logs.about(|| of_three(&[Committed])))
            .search(WITHOUT_CRASHES, directed.checking(&[Committed])),

        promise(names::COMPLETE, invariants!(Complete), DIVERGED)
            .partial_invariant(only!(Complete))
            .random("stray_logs", runs(4), replication::stray_logs)
            .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
            .search("partitions", logs.about(|| of_three(&[Complete])))
            .search(WITHOUT_CRASHES, directed.checking(&[Complete])),

        promise(names::KEPT, invariants!(Kept), DIVERGED)
            .partial_invariant(only!(Kept))
            .random("stray_logs", runs(4), replication::stray_logs)
            .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
            .search("partitions", logs.about(|| of_three(&[Kept])))
            .search(WITHOUT_CRASHES, directed.checking(&[Kept])),
    ]
}

/// How soon the nodes go on after faults.
#[rustfmt::skip]
fn recovery(Searches { directed, .. }: &Searches) -> Table<Consensus> {
    vec![
        promise("a_node_that_cannot_win_keeps_nobody_from_winning", rules::another_leads_safely, &[CRASHED])
            .random("fast_troublemaker", runs(2), elections::fast_troublemaker)
            .random("deaf_troublemaker", runs(1), mixed::deaf_troublemaker)
            .random("first_nodes_cannot_win", runs(2), mixed::first_nodes_cannot_win)
            .random("heir_of_an_earlier_term", runs(1), elections::heir_of_an_earlier_term)
            .random("heir_on_any_network", runs(1), |draw| on_any_network(draw, elections::heir_of_an_earlier_term))
            .random("heir_with_a_short_log", runs(1), elections::heir_with_a_short_log)
            .random("lonely_heir", runs(4), mixed::lone_successor),

        promise(names::REPAIRED, meets_every_deadline, &[MENDED, SECOND_LEADER])
            .scripted("conflict_at_the_highest_latency", runs(1), catch_up::conflict_at_the_highest_latency)
            .scripted("long_gap", runs(1), replication::long_gap)
            .scripted("reelected", runs(1), catch_up::reelected)
            .scripted("long_absence", runs(1), catch_up::long_absence)
            .scripted("many_reigns", runs(1), catch_up::many_terms)
            .random("busy_return", runs(2), catch_up::busy_return)
            .random("minority_lost", runs(6), catch_up::minority_lost)
            .extreme("narrow_repair", 6, |draw, _| catch_up::narrow_repair(draw))
            .extreme("narrow_return", 2, |_, _| catch_up::narrow_return()),

        promise("what_has_arrived_is_not_sent_again", applies_over_narrow_links, &[APPLIED])
            .scripted("narrow_links", runs(2), catch_up::narrow_succession),

        promise(names::RECOVERS, rules::recovers_safely, &[RECOVERED, RESTARTED, SECOND_LEADER])
            .random("stray_logs", runs(1), replication::stray_logs)
            .random("second_reign", runs(1), replication::second_reign)
            .scripted("uneven_logs", runs(2), disks::uneven_logs)
            .scripted("alone_for_a_minute", runs(1), restarts::alone_for_a_minute)
            .random("turmoil", runs(10), mixed::turmoil)
            .scripted("stranded_leader", runs(2), catch_up::stranded_leader)
            .random("long_repair", runs(4), catch_up::long_repair)
            .search("directed", directed.checking_progress())
            .extremes(&any_faults(), Counts { bad_network: 0, ..Counts::USUAL })
            .extremes(&small_runs(), Counts { bad_network: 60, ..Counts::NONE })
            .triggered(&any_faults(), TRIGGERED_RUNS, Schedules::Own)
            .outages_until_timers(&any_faults(), 6, Schedules::Own)
            .clock_resets(&any_faults(), 4, Schedules::Own)
            .restarts(&any_faults(), RESTART_RUNS, Schedules::Own)
            .late_duplicates(&any_faults(), 8, Schedules::Own),
    ]
}

/// The promises of earlier stages, in runs that have commands, restarts, or extreme values.
#[rustfmt::skip]
fn under_later_faults(searches: &Searches) -> Table<Consensus> {
    let Searches { directed, directed_without_crashes, directed_with_short_logs, .. } = searches;
    vec![
        check("elections_also_work_with_commands", DIVERGED)
            .testing(names::VOTES)
                .random("stray_logs", runs(4), replication::stray_logs)
                .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
                .search(WITHOUT_CRASHES, directed_without_crashes.checking(&[Votes]))
            .testing(names::ONE_LEADER)
                .random("stray_logs", runs(4), replication::stray_logs)
                .scripted("slow_stray_logs", runs(1), replication::slow_stray_logs)
                .search(WITHOUT_CRASHES, directed_without_crashes.checking(&[OneLeader, OneVote]))
            .testing(names::NEW_LEADER)
                .random("asked_meanwhile", runs(1), elections::asked_meanwhile)
                .random("asked_on_any_network", runs(1), |draw| on_any_network(draw, elections::asked_meanwhile)),

        check("the_earlier_promises_hold_through_crashes", &[APPLIED, RESTARTED])
            .testing(names::STAYS)
                .random("minority_restarts", runs(4), |draw| on_any_network(draw, elections::minority_restarts))
            .testing(names::VOTES)
                .search("directed", directed.checking(&[Votes]))
            .testing(names::ONE_LEADER)
                .search("directed", directed.checking(&[OneLeader, OneVote]))
            .testing(names::ONLY_THE_LEADER)
                .random("rivals_boot_late", runs(2), mixed::rivals_boot_late)
                .scripted("late_words_after_a_restart", runs(1), mixed::late_copies_after_a_restart)
                .timed("late_vote_request", 4, mixed::late_vote_request)
            .testing(names::ORDER)
                .search("directed", directed.checking(&[Order]))
            .testing(names::MATCHING)
                .search("directed", directed.checking(&[Matching]))
            .testing(names::MAJORITY)
                .random("second_reign", runs(2), replication::second_reign)
                .search("directed", directed.checking(&[Majority]))
            .testing(names::ONE_COMMAND)
                .search("directed", directed.checking(&[OneCommand]))
            .testing(names::COMMITTED)
                .random("leader_restarts_and_wins_again", runs(6), replication::leader_restarts_and_wins_again)
                .search("directed", directed.checking(&[Committed]))
            .testing(names::COMPLETE)
                .search("directed", directed.checking(&[Complete]))
            .testing(names::KEPT)
                .random("second_reign", runs(4), replication::second_reign)
                .search("directed", directed.checking(&[Kept]))
            .testing(names::NEW_LEADER)
                .extreme("bare_majority", 16, |draw, _| early::bare_majority(draw))
            .testing(SURVIVE)
                .search("directed_with_short_logs", directed_with_short_logs.checking_progress()),

        check("the_earlier_promises_hold_at_the_limits", &[APPLIED])
            .testing(names::NEW_LEADER)
                .random("long_outage", runs(4), elections::long_outage)
            .testing(names::APPLIES)
                .random("hundreds_at_once", runs(1), mixed::hundreds_at_once)
                .scripted("steady_load", runs(1), |draw| mixed::steady_load(draw, Stream { times: 200, every_ms: 4 }))
                .scripted("dense_load", runs(1), |draw| mixed::steady_load(draw, Stream { times: 300, every_ms: 1 }))
                .scripted("long_reign", runs(1), mixed::long_term)
                .steady_stream(scenarios::ordinary::REQUESTS, STREAM_RUNS)
            .testing(SURVIVE)
                .random("long_logs", runs(1), disks::long_logs)
                .scripted("long_logs_after_many_terms", runs(1), disks::long_logs_after_many_terms)
                .random("crash_in_a_compaction", runs(3), disks::crash_in_a_compaction),
    ]
}
