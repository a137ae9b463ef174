//! **A log in common.** Several nodes keep the same log through crashes, partitions and delayed messages: Raft.
//!
//! - [`contract`]: what you implement ([`Raft`]), the times you are given ([`Config`]), entries and answers.
//! - This file: the table of promises, each with its rule, its evidence and its runs.
//! - `names`: the promises that rules refer to.
//! - `rules`: what must hold; `scenarios`: the runs; `world`: what is seen of a node, and what clients ask for.
//!
//! Exercises that build on Raft use these modules for their own [nodes](workload::Elected).
//!
//! The nodes need to provide only four accessors. The learner designs the messages, so no schedule can rely on a
//! particular message. Instead, faults are aimed at the leader and its followers, and the results are observed in
//! votes, terms and logs.

pub mod contract;
pub(crate) mod names;
mod rules;
mod scenarios;
pub(crate) mod world;

// The paths by which other exercises know the shared parts.
pub(crate) use self::rules::{judges, laws, reigns, voters};
pub(crate) use self::scenarios::schedules;
pub(crate) use self::world as workload;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs};
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, OVERTAKEN, RESTARTED, WRITE_LOST};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use sim::Local;

use self::judges::{
    APPLIED, APPLIED_AGAIN, ASKED_FOLLOWER, DEPOSED, ELECTED, LOG_BACK, MENDED, PARTED, RECOVERED, SECOND_LEADER,
    SUCCEEDED, VOTER_BACK, another_leads, keeps, recovers, refusals_stand, steps_down, takes_or_names_the_leader,
};
use self::laws::{Law, Laws, only};
use self::rules::{flows, goes_on, is_sound, keeps_up, leads_and_stays};
use self::scenarios::early;
use self::scenarios::mixed::{self, anywhere};
use self::scenarios::{Searches, among, any_faults, small_runs};
use self::schedules::{
    anything, calm, crash_in_a_later_term, crashes, crashes_and_conflicts, crashes_of_all, everybody_asked,
    long_conflict, lost_leaders, nearly_calm, old_entries, returning_leaders, second_reigns, slow_crashes, slow_strays,
    strays, troublemaker,
};
use self::workload::{Consensus, View};

pub use contract::{Command, Config, Entry, Index, Output, Raft, Role, Term};

/// The exercise, with `R` as the nodes.
pub fn exercise<R: Raft>() -> Exercise {
    with(|configs| Box::new(nodes::<R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `R` as every node.
pub fn serve<R: Raft>() -> Box<dyn Service> {
    processes::serve(nodes::<R>)
}

fn nodes<R: Raft>(configs: Vec<Config>) -> Local<Consensus, R> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<Consensus>) -> Exercise {
    Exercise::from_node_table("ch07", "raft", nodes, table(&Searches::of(nodes)), world::playground())
}

type World = Clients<Consensus>;

/// The checks that gather the runs of earlier promises which have commands, restarts, or extreme values.
const WITH_COMMANDS: &str = "elections_also_work_with_commands";
const WITH_RESTARTS: &str = "the_earlier_promises_hold_through_crashes";
const AT_THE_LIMITS: &str = "the_earlier_promises_hold_at_the_limits";

/// The evidence that logs have diverged on a bad network.
const STRAYED: &[&str] = &[APPLIED, PARTED, CUT_OFF, DUPLICATED, OVERTAKEN];

/// A rule that checks only the given laws.
macro_rules! laws {
    ($($law:ident),+) => { |seen, counts| keeps(seen, counts, &[$(Law::$law),+]) };
}

/// The given rule, followed by everything that holds under any faults. Only later promises use it, so that a half-built
/// Raft passes the earlier ones.
macro_rules! soundly {
    ($judge:ident $(, $more:expr)*) => {
        |seen, counts| $judge(seen, counts $(, $more)*).and_then(|()| is_sound(seen, counts))
    };
}

/// Every promise of the contract. `exercise.toml` gives each its stage.
///
/// Rows with "slow" in their name give every election all the time that it may take. Nodes with long timeouts get their
/// evidence there.
fn table(searches: &Searches) -> Vec<Spec<World>> {
    let parts = [elections, commands, agreement, disks, successions, recovery];
    let promises = parts.into_iter().flat_map(|part| part(searches));
    let promises = promises.chain([
        gathered(WITH_COMMANDS, STRAYED),
        gathered(WITH_RESTARTS, &[APPLIED, RESTARTED]),
        gathered(AT_THE_LIMITS, &[APPLIED]),
    ]);
    promises.collect()
}

#[rustfmt::skip]
fn elections(Searches { votes, plots, .. }: &Searches) -> Vec<Spec<World>> {
    let voting = |name, rule| {
        promise::<World>(name, rule, &[SECOND_LEADER, CUT_OFF, DUPLICATED])
            .random("stray_votes", runs(2), early::stray_votes)
            .scripted("slow_stray_votes", runs(1), early::slow_stray_votes)
            .numbered(5)
            .random("stray_logs", 0..4, strays).under(WITH_COMMANDS)
            .scripted("slow_stray_logs", 4.., slow_strays).under(WITH_COMMANDS)
    };
    vec![
        promise::<World>(names::STAYS, leads_and_stays, &[ELECTED])
            .numbered(12)
            .random("no_faults", 0..4, calm)
            .scripted("minority_down", [4], calm)
            .scripted("one_never_starts", runs(3), early::one_never_starts)
            .random("minority_down_on_any_network", [5], |draw| anywhere(draw, calm))
            .random("minority_restarts", 6..10, |draw| anywhere(draw, calm)).under(WITH_RESTARTS)
            .random("wrong_clocks", 10.., |draw| anywhere(draw, calm)),
        voting(names::VOTES, laws!(Votes))
            .search("late_votes", votes.about(among!(5: Votes)))
            .search("directed", plots.keep(&[Law::Votes])).under(WITH_RESTARTS)
            .played_by(only!(Votes)),
        voting(names::ONE_LEADER, laws!(OneLeader, OneVote))
            .search("late_votes", votes.about(among!(5: OneVote, OneLeader)))
            .search("directed", plots.keep(&[Law::OneLeader, Law::OneVote])).under(WITH_RESTARTS)
            .played_by(only!(OneLeader, OneVote)),
        promise::<World>(names::NEW_LEADER, another_leads, &[SUCCEEDED])
            .random("lost_elections", runs(1), early::lost_elections)
            .numbered(10)
            .random("short_outage", 0..2, lost_leaders)
            .random("two_lost", [7], lost_leaders)
            .random("two_lost_on_any_network", [3], |draw| anywhere(draw, lost_leaders))
            .random("asked_meanwhile", [2], lost_leaders).under(WITH_COMMANDS)
            .random("asked_on_any_network", [6], |draw| anywhere(draw, lost_leaders)).under(WITH_COMMANDS)
            .random("long_outage", 4.., lost_leaders).under(AT_THE_LIMITS),
        promise::<World>(names::STEPS_DOWN, steps_down, &[DEPOSED])
            .numbered(6)
            .random("leader_returns", 0..2, returning_leaders)
            .random("leader_returns_on_any_network", 2.., |draw| anywhere(draw, returning_leaders)),
    ]
}

#[rustfmt::skip]
fn commands(_: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(names::APPLIES, keeps_up, &[ELECTED, APPLIED])
            .scripted("slow_start", runs(1), early::slow_start)
            .numbered(12)
            .random("few_commands", 2..6, nearly_calm)
            .random("every_link_loses_one", [0, 7, 9], mixed::lossy_load)
            .random("hundreds_at_once", [8], mixed::lossy_load).under(AT_THE_LIMITS)
            .scripted("steady_load", [1], |draw| mixed::steady_load(draw, 200, 4)).under(AT_THE_LIMITS)
            .scripted("dense_load", [11], |draw| mixed::steady_load(draw, 300, 1)).under(AT_THE_LIMITS)
            .scripted("long_reign", [6], mixed::long_reign).under(AT_THE_LIMITS)
            .random("few_commands_on_any_network", 10.., |draw| anywhere(draw, nearly_calm)),
        promise::<World>(names::ONLY_THE_LEADER, takes_or_names_the_leader, &[ASKED_FOLLOWER])
            .random("split_vote", runs(4), early::split_vote)
            .numbered(8)
            .scripted("everybody_asked", [0], everybody_asked)
            .random("rivals_boot_late", [2, 3], mixed::rivals).under(WITH_RESTARTS)
            .scripted("late_words_after_a_restart", [1], mixed::late_words).under(WITH_RESTARTS)
            .scripted("late_words", [4, 5], mixed::late_words)
            .random("asked_after_a_return", 6.., mixed::asked_after_a_return)
            .played_by(refusals_stand),
    ]
}

#[rustfmt::skip]
fn agreement(Searches { logs, plots, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(names::ORDER, laws!(Order), STRAYED)
            .numbered(5)
            .random("stray_logs", 0..4, strays)
            .scripted("slow_stray_logs", 4.., slow_strays)
            .search("partitions", logs.about(among!(3: Order)))
            .search("directed", plots.keep(&[Law::Order])).under(WITH_RESTARTS)
            .played_by(only!(Order)),
        promise::<World>(names::MATCHING, laws!(Matching), STRAYED)
            .numbered(5)
            .random("stray_logs", 0..4, strays)
            .scripted("slow_stray_logs", 4.., slow_strays)
            .search("partitions", logs.about(among!(3: Matching)))
            .search("directed", plots.keep(&[Law::Matching])).under(WITH_RESTARTS)
            .played_by(only!(Matching)),
        promise::<World>(names::MAJORITY, laws!(Majority), STRAYED)
            .numbered(6)
            .random("stray_logs", [0, 2, 4], second_reigns)
            .random("second_reign", [1, 3], second_reigns).under(WITH_RESTARTS)
            .scripted("slow_stray_logs", 5.., slow_strays)
            .search("partitions", logs.about(among!(3: Majority)))
            .search("directed", plots.keep(&[Law::Majority])).under(WITH_RESTARTS)
            .played_by(only!(Majority)),
        promise::<World>(names::ONE_COMMAND, laws!(OneCommand), STRAYED)
            .numbered(7)
            .random("stray_logs", 0..6, strays)
            .scripted("slow_stray_logs", 6.., slow_strays)
            .search("partitions", logs.about(among!(3: OneCommand)))
            .search("directed", plots.keep(&[Law::OneCommand])).under(WITH_RESTARTS)
            .played_by(only!(OneCommand)),
    ]
}

#[rustfmt::skip]
fn disks(Searches { crashes: small, plots, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(
            names::MEMORY,
            laws!(Memory),
            &[VOTER_BACK, LOG_BACK, SECOND_LEADER],
        )
        .numbered(7)
        .scripted("slow_later_term", [6], crash_in_a_later_term)
        .random("crashes", 0.., crashes)
        .search("any_crash", small.about(among!(3: Memory)))
        .search("directed", plots.keep(&[Law::Memory]))
        .played_by(only!(Memory)),
        promise::<World>(
            "nobody_hears_of_anything_before_it_is_on_the_disk",
            laws!(Votes, OneLeader, Majority, OneCommand, Kept, Matching, Whole),
            &[APPLIED, RESTARTED, SECOND_LEADER],
        )
        .numbered(11)
        .random("crashes", 0..6, crashes_and_conflicts)
        .scripted("slow_later_term", [10], crash_in_a_later_term)
        .random("crash_in_a_repair", 6.., crashes_and_conflicts)
        .search("any_crash", small.about(among!(3: Votes, OneLeader, Majority, OneCommand, Kept)))
        .search("directed", plots.keep(&[Law::Whole])),
        promise::<World>("after_a_crash_the_log_is_applied_from_the_beginning", laws!(Order), &[APPLIED_AGAIN])
            .numbered(7)
            .random("crashes", 0..6, crashes)
            .scripted("slow_crashes", 6.., slow_crashes),
        promise::<World>(
            "commands_survive_a_crash_of_every_node",
            soundly!(recovers, &[]),
            &[APPLIED_AGAIN, WRITE_LOST],
        )
        .numbered(19)
        .random("long_logs", [6], |draw| mixed::old_disks(draw, 0)).under(AT_THE_LIMITS)
        .scripted("long_logs_after_many_terms", [8], |draw| mixed::old_disks(draw, 82_000)).under(AT_THE_LIMITS)
        .random("crash_in_a_repair", [5, 7, 9, 11, 13], crashes_of_all)
        .random("torn_records", 0..14, crashes_of_all)
        .random("many_torn_records", [16], mixed::worn_disks)
        .random("crash_in_a_compaction", 14..18, mixed::worn_disks).under(AT_THE_LIMITS)
        .scripted("slow_crashes", 18.., slow_crashes),
    ]
}

#[rustfmt::skip]
fn successions(Searches { logs, plots, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(names::COMMITTED, laws!(Committed), &[PARTED])
            .random("leader_wins_again", runs(4), early::leader_wins_again)
            .numbered(9)
            .random("stray_logs", 0..2, old_entries)
            .random("leader_restarts_and_wins_again", 2..8, old_entries).under(WITH_RESTARTS)
            .scripted("slow_stray_logs", 8.., slow_strays)
            .search("partitions", logs.about(among!(3: Committed)))
            .search("directed", plots.keep(&[Law::Committed])).under(WITH_RESTARTS)
            .played_by(only!(Committed)),
        promise::<World>(names::COMPLETE, laws!(Complete), STRAYED)
            .numbered(5)
            .random("stray_logs", 0..4, strays)
            .scripted("slow_stray_logs", 4.., slow_strays)
            .search("partitions", logs.about(among!(3: Complete)))
            .search("directed", plots.keep(&[Law::Complete])).under(WITH_RESTARTS)
            .played_by(only!(Complete)),
        promise::<World>(names::KEPT, laws!(Kept), STRAYED)
            .numbered(9)
            .random("stray_logs", [0, 2, 4, 6], second_reigns)
            .random("second_reign", [1, 3, 5, 7], second_reigns).under(WITH_RESTARTS)
            .scripted("slow_stray_logs", 8.., slow_strays)
            .search("partitions", logs.about(among!(3: Kept)))
            .search("directed", plots.keep(&[Law::Kept])).under(WITH_RESTARTS)
            .played_by(only!(Kept)),
    ]
}

fn recovery(Searches { plots, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>("a_node_that_cannot_win_keeps_nobody_from_winning", soundly!(another_leads), &[CRASHED])
            .numbered(12)
            .random("first_nodes_cannot_win", [4, 7], mixed::first_troublemakers)
            .random("heir_of_an_earlier_term", [1], troublemaker)
            .random("heir_on_any_network", [5], |draw| anywhere(draw, troublemaker))
            .random("heir_with_a_short_log", [3], troublemaker)
            .random("deaf_troublemaker", [6], mixed::deaf_troublemaker)
            .random("fast_troublemaker", 0..8, troublemaker)
            .random("lonely_heir", 8.., mixed::lonely_heir),
        promise::<World>("a_long_conflict_is_mended_in_time", goes_on, &[MENDED, SECOND_LEADER])
            .numbered(13)
            .scripted("conflict_at_the_highest_latency", [0], mixed::slow_conflict)
            .scripted("long_gap", [1], long_conflict)
            .scripted("reelected", [9], mixed::reelected)
            .scripted("long_absence", [10], mixed::long_absence)
            .scripted("many_reigns", [12], mixed::many_reigns)
            .random("busy_return", [8, 11], mixed::busy_return)
            .random("minority_lost", 2.., mixed::outage),
        promise::<World>("what_has_arrived_is_not_sent_again", soundly!(flows), &[APPLIED]).numbered(2).scripted(
            "narrow_links",
            0..,
            mixed::narrow_succession,
        ),
        promise::<World>(names::RECOVERS, soundly!(recovers, &[]), &[RECOVERED, RESTARTED, SECOND_LEADER])
            .numbered(21)
            .random("stray_logs", [0], anything)
            .random("second_reign", [1], anything)
            .scripted("uneven_logs", [2, 3], mixed::uneven_logs)
            .scripted("alone_for_a_minute", [4], anything)
            .random("turmoil", 5..15, mixed::turmoil)
            .scripted("stranded_leader", [15, 16], mixed::stranded)
            .random("long_repair", 17.., mixed::long_repair)
            .search("directed", plots.go_on())
            .extremes(&any_faults(), Counts { bad_network: 0, ..Counts::USUAL })
            .extremes(&small_runs(), Counts { bad_network: 60, ..Counts::NONE })
            .triggered(&any_faults(), 60, Schedules::Own),
    ]
}
