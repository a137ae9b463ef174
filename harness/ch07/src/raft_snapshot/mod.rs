//! **A log without its beginning.** Raft that replaces old entries with a snapshot, so that it can run for years.
//!
//! - [`contract`]: what you implement ([`RaftSnapshot`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: the simulated service on top of the log, what can be seen of a node, and the playground.
//! - [`Below`]: a node of this exercise as the log of any replica.
//!
//! The service runs on [`shared_log`]'s own node, as every replica does. Clients, schedules, laws and judges are those
//! of [`raft`](crate::raft), which can handle compacted logs.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use std::ops::Range;

use harness::exercise::Exercise;
use harness::exercise::table::{Runs, Spec, gathered, promise, runs, when};
use harness::processes::evidence::{DUPLICATED, OVERTAKEN, RESTARTED, WRITE_LOST};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use shared_log::{Config, Node};
use sim::Local;

use crate::raft::judges::{APPLIED, ASKED_FOLLOWER, ELECTED, LOG_BACK, MENDED, PARTED, RECOVERED, SECOND_LEADER};
use crate::raft::judges::{SUCCEEDED, another_leads, elected_and_stays};
use crate::raft::laws::{Law, only};
use crate::raft::names;
use rules::{All, CONFIRMED, CUT, InOrder, SENT_STATE};
use scenarios::small::{self, Searches, all};
use scenarios::{anything, calm, crashes, crashes_of_all, everybody_asked, lost_leaders, nearly_calm, old_entries};
use scenarios::{disks, leases, second_reigns, strays, tails, transfers, troublemaker, uncut};
use world::{Habits, OnTop, Played, View, playground};

pub use crate::raft::{Role, Term};
pub use contract::{Bytes, Entry, RaftSnapshot};
pub use shared_log::{Ask, Group, Index, LEASE_MS, Standing, Told};
pub use world::below::Below;

/// The exercise, with `R` as the nodes.
pub fn exercise<R: RaftSnapshot>() -> Exercise {
    with(|configs| Box::new(nodes::<R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `R` as every node.
pub fn serve<R: RaftSnapshot>() -> Box<dyn Service> {
    processes::serve(nodes::<R>)
}

fn nodes<R: RaftSnapshot>(configs: Vec<Config<Habits>>) -> Local<OnTop, Node<R, Played>> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<OnTop>) -> Exercise {
    Exercise::from_node_table("ch07", "raft_snapshot", nodes, table(&Searches::of(nodes)), playground::playground())
}

type World = Clients<OnTop>;

// The checks that gather the runs of earlier promises which have snapshots, or are long.
const WITH_SNAPSHOTS: &str = "the_earlier_promises_hold_with_snapshots";
const LONG_RUNS: &str = "the_earlier_promises_hold_in_long_runs";

// The promises that a rule may name as the title of its story.
const IN_ORDER: &str = "the_service_is_told_each_entry_once_and_in_order";
const TRUTH: &str = "the_service_is_told_the_truth";
const MEMORY: &str = "a_crash_changes_neither_state_nor_log";
const MATCHING: &str = "logs_are_compared_beyond_what_was_cut";

/// A rule that checks only the given laws.
macro_rules! laws {
    ($($law:ident),+) => { |seen, counts| rules::keeps_laws(seen, counts, &[$(Law::$law),+]) };
}

/// The numbered runs whose index has one of these remainders.
fn cycle(period: u64, remainders: Range<u64>) -> Runs {
    when(move |index| remainders.contains(&(index % period)))
}

/// Every promise, with its rule, its evidence, and its scenarios and searches. `exercise.toml` gives each its stage.
fn table(searches: &Searches) -> Vec<Spec<World>> {
    let parts = [service, lease, disk, boundary, transfer];
    parts.into_iter().flat_map(|part| part(searches)).collect()
}

#[rustfmt::skip]
fn service(Searches { logs, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(names::STAYS, elected_and_stays, &[ELECTED])
            .random("no_snapshots", runs(4), |draw| uncut(draw, calm, &[0, 5, 6, 11]))
            .numbered(12)
            .scripted("long_calm", [2], calm).under(LONG_RUNS)
            .random("no_faults", 0..4, calm).under(WITH_SNAPSHOTS)
            .random("minority_down", 4..10, calm).under(WITH_SNAPSHOTS)
            .random("wrong_clocks", 10.., calm).under(WITH_SNAPSHOTS),
        promise::<World>(names::NEW_LEADER, another_leads, &[SUCCEEDED])
            .random("no_snapshots", runs(4), |draw| uncut(draw, lost_leaders, &[0, 1, 2, 3]))
            .random("troublemaker_and_no_snapshots", runs(4), |draw| uncut(draw, troublemaker, &[0, 1, 2, 3]))
            .numbered(14)
            .random("long_outage", [4, 5, 8, 9], lost_leaders).under(LONG_RUNS)
            .random("leader_lost", 0..10, lost_leaders).under(WITH_SNAPSHOTS)
            .random("troublemaker", 10.., troublemaker).under(WITH_SNAPSHOTS),
        promise::<World>(names::APPLIES, rules::applied_soon, &[APPLIED])
            .random("no_snapshots", runs(3), |draw| uncut(draw, nearly_calm, &[1, 2, 3]))
            .scripted("slow_start", runs(1), scenarios::slow_start)
            .numbered(8)
            .scripted("hundreds_of_commands", [0], nearly_calm).under(LONG_RUNS)
            .random("few_commands", 1.., nearly_calm).under(WITH_SNAPSHOTS),
        promise::<World>(IN_ORDER, rules::in_order, &[APPLIED, RESTARTED])
            .random("no_snapshots", runs(3), |draw| uncut(draw, crashes, &[0, 2, 3]))
            .random("overtaken_and_no_snapshots", runs(1), |draw| uncut(draw, transfers::overtaken, &[1]))
            .numbered(14)
            .random("follower_restarts", [0, 2, 4, 6], disks::mended_disks).under(WITH_SNAPSHOTS)
            .random("overtaken", 0.., transfers::overtaken).under(WITH_SNAPSHOTS)
            .search("partitions", logs.about(small::in_order)).under(WITH_SNAPSHOTS)
            .played_by(|seen, _| seen.keeps(InOrder::of(seen.run.nodes))),
        promise::<World>(TRUTH, rules::truthful, &[ASKED_FOLLOWER])
            .random("no_snapshots", runs(4), |draw| uncut(draw, everybody_asked, &[0, 3, 4, 5]))
            .scripted("deposed_leader", runs(2), scenarios::deposed_leader)
            .scripted("slow_start", runs(1), scenarios::slow_start)
            .numbered(12)
            .random("everybody_asked", 0.., everybody_asked).under(WITH_SNAPSHOTS)
            .search("partitions", logs.about(small::truth)).under(WITH_SNAPSHOTS)
            .played_by(|seen, _| rules::is_true(seen)),
    ]
}

#[rustfmt::skip]
fn lease(_: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>("nobody_else_is_elected_during_a_lease", rules::leases, &[CONFIRMED, SECOND_LEADER])
            .numbered(41)
            .scripted("long_reign", [2], scenarios::long_reign).under(LONG_RUNS)
            .scripted("stray_logs", [40], strays)
            .scripted("no_faults", 0..4, calm)
            .scripted("minority_down", [4], calm)
            .random("sleepers", when(|index| matches!(index % 20, 0 | 14)), leases::sleepers)
            .random("voters_restart", cycle(20, 1..2), |draw| leases::returning_candidates(draw, true))
            .random("cut_links", cycle(20, 2..4), leases::cut_links)
            .random("short_absences", cycle(20, 4..6), leases::short_absences)
            .random("second_lives", cycle(20, 6..8), leases::second_lives)
            .random("late_answers", cycle(20, 8..10), leases::late_answers)
            .random("close_elections", cycle(20, 10..12), leases::close_elections)
            .random("few_voters", cycle(20, 12..14), leases::few_voters)
            .random("one_follower_left", cycle(20, 15..16), |draw| leases::returning_candidates(draw, false))
            .random("last_words", cycle(20, 16..18), leases::last_words)
            .random("late_promises", 0.., leases::late_promises)
            .played_by(rules::leases_in_a_play)
            .timed(),
    ]
}

#[rustfmt::skip]
fn disk(Searches { crashes: any_crash, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>("the_log_is_cut", rules::is_cut, &[CUT, RESTARTED])
            .numbered(3)
            .random("crashes_in_a_transfer", [0], disks::half_lives)
            .random("long_life", [1], disks::long_life)
            .scripted("many_elections", 2.., disks::many_elections),
        promise::<World>(MEMORY, laws!(Memory), &[CUT, LOG_BACK])
            .numbered(11)
            .random("crashes", cycle(11, 0..5), crashes)
            .random("follower_restarts", cycle(11, 5..10), disks::mended_disks)
            .random("news_of_a_term", 0.., disks::news_of_a_term).under(WITH_SNAPSHOTS)
            .search("any_crash", any_crash.about(all!(Memory)))
            .played_by(only!(Memory)),
        promise::<World>(
            "nobody_hears_of_anything_before_it_is_on_the_disk",
            laws!(Votes, OneLeader, Majority, Committed, Complete, OneCommand, Kept, Matching),
            &[CUT, RESTARTED, WRITE_LOST, SECOND_LEADER],
        )
        .numbered(20)
        .random("crashes", 0..3, crashes)
        .random("all_crash", 3..6, crashes_of_all)
        .random("crash_in_a_compaction", cycle(3, 0..1), disks::half_cut)
        .random("crash_in_a_repair", 0.., disks::half_put_right)
        .search("any_crash", any_crash.about(all!(Majority, Committed, Complete, OneCommand, Kept, Matching))),
    ]
}

#[rustfmt::skip]
fn boundary(Searches { logs, late, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(MATCHING, laws!(Matching), &[CUT, PARTED])
            .numbered(12)
            .random("stray_logs", cycle(5, 0..1), strays)
            .random("stray_tails", cycle(5, 1..2), tails::stray_tails)
            .random("second_reigns", cycle(5, 2..3), second_reigns)
            .random("later_tails", 0.., tails::later_tails)
            .search("partitions", logs.about(all!(Matching)))
            .played_by(only!(Matching)),
        promise::<World>("what_was_cut_counts_in_elections", laws!(Complete), &[CUT, PARTED])
            .numbered(8)
            .random("stray_logs", 0.., strays)
            .search("partitions", logs.about(all!(Complete)))
            .played_by(only!(Complete)),
        promise::<World>("what_comes_late_takes_nothing_back", laws!(Kept), &[SENT_STATE, DUPLICATED, OVERTAKEN])
            .numbered(12)
            .random("old_entries_twice", cycle(3, 2..3), scenarios::old_entries_twice)
            .random("late_snapshots", 0.., transfers::late_states)
            .search("late_messages", late.about(all!(Kept)))
            .played_by(only!(Kept)),
        promise::<World>(names::ONE_COMMAND, rules::is_sound, &[CUT, PARTED])
            .numbered(42)
            .random("kept_tails", 40.., tails::kept_tails)
            .random("short_reigns", 20.., scenarios::short_reigns)
            .random("unaware_tails", cycle(5, 0..1), tails::unaware_tails)
            .random("old_mates", cycle(5, 1..2), tails::old_mates)
            .random("half_a_batch", cycle(5, 2..3), disks::half_a_batch)
            .random("old_entries", cycle(5, 3..4), old_entries)
            .random("stray_tails", cycle(2, 1..2), tails::stray_tails)
            .random("late_snapshots", 0.., transfers::late_states)
            .search("partitions", logs.about(all!(Majority, Committed, OneCommand)))
            .played_by(only!(Committed, Majority, OneCommand, OneVote, Votes, OneLeader)),
    ]
}

#[rustfmt::skip]
fn transfer(_: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>("who_is_far_behind_catches_up", rules::is_mended, &[MENDED])
            .numbered(3)
            .random("long_conflict", cycle(3, 0..2), transfers::long_conflict)
            .scripted("two_in_need", 0.., transfers::two_in_need),
        promise::<World>("a_state_is_not_sent_over_and_over", rules::flows, &[SENT_STATE])
            .numbered(5)
            .scripted("long_silence", [2], transfers::long_silence)
            .scripted("nobody_behind", [4], transfers::nobody_behind)
            .random("narrow_links", 0.., transfers::narrow_links),
        promise::<World>(
            names::RECOVERS,
            rules::recovers_soundly,
            &[RECOVERED, RESTARTED, SECOND_LEADER],
        )
        .numbered(42)
        .random("second_reigns", cycle(42, 0..4), anything)
        .scripted("alone_for_a_minute", cycle(42, 4..6), anything)
        .random("any_faults", cycle(42, 6..12), anything)
        .random("unheard_follower", cycle(42, 12..16), transfers::unheard)
        .scripted("lost_snapshot", cycle(42, 16..18), transfers::lost_states)
        .scripted("newer_snapshot", cycle(42, 18..20), transfers::newer_states)
        .scripted("lost_answer", cycle(42, 20..22), transfers::lost_answers)
        .random("late_refusal", cycle(42, 22..26), transfers::late_refusals)
        .random("fault_in_a_transfer", cycle(42, 26..40), transfers::troubled_states)
        .scripted("snapshots_in_vain", 0.., transfers::vain_states)
        .extremes(&scenarios::any_faults(), Counts::USUAL)
        .triggered(&scenarios::any_faults(), 52, Schedules::Own),
        gathered(WITH_SNAPSHOTS, &[CUT]),
        gathered(LONG_RUNS, &[ELECTED]),
    ]
}
