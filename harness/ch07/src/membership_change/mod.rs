//! **Members that come and go.** Raft that keeps its own configuration in its log, and changes it while it is in use.
//!
//! - [`contract`]: what you implement ([`MembershipChange`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold for changes.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: what clients ask for, what can be seen of a node, and the playground.
//!
//! Most schedules, laws and judges are those of [`raft`](crate::raft). They count majorities among the nodes that each
//! node believes to be the members.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CUT_OFF, RESTARTED};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use sim::Local;

use crate::raft::judges::{APPLIED, ASKED_FOLLOWER, ELECTED, LOG_BACK, RECOVERED, SECOND_LEADER, SUCCEEDED};
use crate::raft::judges::{another_leads, elected_and_stays, recovers};
use crate::raft::laws::{Law, only};
use crate::raft::names;
use rules::{ADDED, CHANGED, Named, OneByOne, REMOVED};
use scenarios::small::{self, All, Searches, all};
use scenarios::{busy_changes, calm, coming, crashes, everybody_asked, going, late_faults, lonely_changes};
use scenarios::{lost_leaders, nearly_calm, second_reigns, skip_first, strays};
use world::{Changing, View, playground};

pub use crate::raft::{Command, Index, Output, Role, Term};
pub use contract::{Config, Content, Entry, Members, MembershipChange, Request};

/// The exercise, with `R` as the nodes.
pub fn exercise<R: MembershipChange>() -> Exercise {
    with(|configs| Box::new(nodes::<R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `R` as every node.
pub fn serve<R: MembershipChange>() -> Box<dyn Service> {
    processes::serve(nodes::<R>)
}

fn nodes<R: MembershipChange>(configs: Vec<Config>) -> Local<Changing, R> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<Changing>) -> Exercise {
    let table = table(&Searches::of(nodes));
    Exercise::from_node_table("ch07", "membership_change", nodes, table, playground::playground())
}

type World = Clients<Changing>;

// The checks under which scenarios of other promises count.
const NEWCOMER: &str = "a_newcomer_becomes_a_member";
const HARD_RUNS: &str = "the_earlier_promises_hold_in_hard_runs";

// The promises that a rule may name as the title of its story.
const APPLIES: &str = "a_command_is_applied_by_every_member";
const NAMED: &str = "the_log_says_who_the_members_are";
const IN_TIME: &str = "a_change_holds_in_time";
const VOTES: &str = "a_leader_has_the_votes_of_a_majority_of_the_members";
const MAJORITY: &str = "nothing_is_applied_before_a_majority_of_the_members_holds_it";
const MEMORY: &str = "a_crash_changes_neither_log_nor_members";

/// The evidence that the members changed while nodes were apart.
const APART: &[&str] = &[CHANGED, APPLIED, CUT_OFF];
const APART_UNDER_TWO_LEADERS: &[&str] = &[CHANGED, APPLIED, CUT_OFF, SECOND_LEADER];

/// A rule that checks only the given laws.
macro_rules! laws {
    ($($law:ident),+) => { |seen, counts| rules::keeps_laws(seen, counts, &[$(Law::$law),+]) };
}

/// Every promise, with its rule, its evidence, and its scenarios and searches. `exercise.toml` gives each its stage.
///
/// Rows with "slow" in their name give every election and every change all the time that it may take. Nodes with long
/// timeouts get their evidence there.
fn table(searches: &Searches) -> Vec<Spec<World>> {
    let parts = [fixed_members, changes, agreement, comings_and_goings];
    parts.into_iter().flat_map(|part| part(searches)).collect()
}

#[rustfmt::skip]
fn fixed_members(_: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(names::STAYS, elected_and_stays, &[ELECTED])
            .numbered(8)
            .scripted("long_calm", [2], scenarios::long_calm).under(HARD_RUNS)
            .random("no_faults", 0..4, calm)
            .random("minority_down", 4.., calm),
        promise::<World>(names::NEW_LEADER, another_leads, &[SUCCEEDED])
            .numbered(8)
            .random("only_strangers_left", when(|index| index % 4 == 3), coming::only_strangers_left).under(HARD_RUNS)
            .random("long_outage", [4, 5], lost_leaders).under(HARD_RUNS)
            .random("leader_lost", 0.., lost_leaders),
        promise::<World>(APPLIES, rules::serves, &[APPLIED, ASKED_FOLLOWER])
            .numbered(8)
            .random("everybody_asked", when(|index| index % 4 == 2), |draw| everybody_asked(skip_first(draw)))
            .random("few_commands", 0.., |draw| nearly_calm(skip_first(draw))),
    ]
}

#[rustfmt::skip]
fn changes(Searches { leaves, .. }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(NAMED, rules::named, APART)
            .numbered(11)
            .scripted("settled_long_ago", [9], scenarios::settled_long_ago).under(HARD_RUNS)
            .scripted("slow_change", [10], late_faults)
            .random("lonely_changes", when(|index| index % 2 == 0), lonely_changes)
            .random("stray_logs", 0.., strays)
            .search("removal", leaves.about(small::named::<3>))
            .played_by(|seen, _| seen.keeps(Named(seen.run.extra))),
        promise::<World>("one_change_follows_another", rules::one_by_one, APART)
            .numbered(16)
            .random("crowds", 14.., scenarios::crowds)
            .random("busy_changes", when(|index| index % 4 == 1), busy_changes)
            .random("stray_logs", when(|index| index % 4 == 3), strays)
            .random("lonely_changes", 0.., lonely_changes)
            .search("removal", leaves.about(small::changes::<3>))
            .played_by(|seen, _| seen.keeps(OneByOne::of(seen.run.nodes, seen.run.extra))),
        promise::<World>(IN_TIME, rules::changes_in_time, &[ADDED, REMOVED])
            .numbered(15)
            .random("addition_under_load", [0], coming::addition_under_load).under(NEWCOMER)
            .scripted("removal_under_load", [6], going::removal_under_load)
            .scripted("leads_again", [7], scenarios::leads_again)
            .random("after_faults", 8..12, scenarios::changes_after_faults)
            .scripted("abandoned_newcomer", [13], coming::abandoned_newcomer)
            .random("unheard_newcomer", 12.., coming::unheard_newcomers).under(NEWCOMER)
            .random("two_changes", 0.., scenarios::changes),
        promise::<World>("a_leader_that_is_removed_makes_way", rules::makes_way, &[REMOVED])
            .numbered(11)
            .scripted("one_of_two_majorities", [4, 5], going::one_of_two_majorities)
            .scripted("removed_heir", [6], going::removed_heir)
            .scripted("unanswered", 8.., going::unanswered)
            .random("leader_leaves", 0.., going::leaving_leaders),
    ]
}

#[rustfmt::skip]
fn agreement(Searches { leaves, comes }: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>(
            VOTES,
            laws!(OneVote, Votes, OneLeader),
            APART_UNDER_TWO_LEADERS,
        )
        .numbered(11)
        .scripted("votes_of_the_removed", 7..10, going::votes_of_the_removed)
        .scripted("slow_change", [10], late_faults)
        .random("stray_logs", 0.., strays)
        .search("removal", leaves.about(all!(Votes, OneLeader)))
        .played_by(only!(OneVote, Votes, OneLeader)),
        promise::<World>(
            MAJORITY,
            laws!(Majority, Committed),
            &[CHANGED, APPLIED],
        )
        .numbered(20)
        .scripted("one_of_two_majorities", [14, 15], going::one_of_two_majorities)
        .scripted("slow_change", [18], late_faults)
        .scripted("unanswered", [19], going::unanswered)
        .random("busy_changes", when(|index| index % 3 == 0), busy_changes)
        .scripted("late_answers", when(|index| index % 6 == 1), scenarios::late_answers)
        .random("stray_logs", when(|index| index % 6 == 4), strays)
        .random("lonely_changes", 0.., lonely_changes)
        .search("removal", leaves.about(all!(Majority, Committed)))
        .played_by(only!(Majority, Committed)),
        promise::<World>(MEMORY, rules::named, &[CHANGED, LOG_BACK])
            .numbered(9)
            .scripted("slow_change", [8], late_faults)
            .random("crashes", 0.., crashes)
            .search("addition", comes.about(small::named::<2>))
            .played_by(only!(Memory)),
        promise::<World>(
            "nobody_hears_of_anything_before_it_is_on_the_disk",
            laws!(Memory, Votes, OneLeader, Majority, Complete, OneCommand),
            &[CHANGED, RESTARTED, SECOND_LEADER],
        )
        .numbered(18)
        .scripted("slow_change", [12], late_faults)
        .random("stray_logs", [17], strays)
        .scripted("votes_of_strangers", 13.., coming::votes_of_strangers)
        .random("crashes", when(|index| index % 2 == 0), crashes)
        .random("all_crash", 0.., scenarios::crashes_of_all)
        .search("addition", comes.about(all!(Memory, Votes, OneLeader, Complete, Majority, OneCommand))),
        promise::<World>(
            names::ONE_COMMAND,
            laws!(Complete, Kept, Matching, OneCommand, Order),
            APART_UNDER_TWO_LEADERS,
        )
        .numbered(21)
        .scripted("slow_change", [19], late_faults)
        .scripted("there_and_back", [20], going::there_and_back)
        .random("second_reigns", when(|index| index % 3 == 0), second_reigns)
        .random("stray_logs", 0.., strays)
        .search("removal", leaves.about(all!(Complete, OneCommand)))
        .played_by(only!(Complete, Kept, Matching, OneCommand, Order)),
    ]
}

#[rustfmt::skip]
fn comings_and_goings(_: &Searches) -> Vec<Spec<World>> {
    vec![
        promise::<World>("who_was_removed_disturbs_nobody", rules::undisturbed, &[ELECTED, RESTARTED])
            .numbered(10)
            .scripted("removed_leader", [3], going::removed_leader)
            .random("removed_unheard", 0..8, going::strangers)
            .random("one_yes_is_enough", 8.., going::one_yes_is_enough),
        promise::<World>("who_is_added_holds_up_nobody", rules::held_up_by_nobody, &[APPLIED])
            .numbered(7)
            .random("late_newcomer", 0..4, coming::late_newcomers)
            .scripted("silent_newcomer", [4], coming::silent_newcomer)
            .random("gone_newcomer", 5.., coming::gone_newcomer),
        promise::<World>("who_was_removed_can_come_back", rules::counts_again, &[ADDED])
            .numbered(8)
            .random("removed_unheard", 0..4, going::returning_members)
            .scripted("takes_turns", [4], going::takes_turns)
            .random("back_at_once", 5.., going::back_at_once),
        promise::<World>(
            names::RECOVERS,
            |seen, counts| recovers(seen, counts, &[]),
            &[RECOVERED, RESTARTED, SECOND_LEADER],
        )
        .numbered(24)
        .random("second_reigns", when(|index| index % 4 == 0), second_reigns)
        .random("replaced_members", when(|index| index % 8 == 5), scenarios::replaced_members)
        .random("last_to_know", when(|index| index % 8 == 1), going::last_to_know)
        .scripted("newly_needed", when(|index| index % 4 == 2), coming::newly_needed)
        .random("any_faults", 0.., scenarios::swarms)
        .extremes(&scenarios::any_faults(), Counts::USUAL)
        .triggered(&scenarios::any_faults(), 64, Schedules::Own),
        promise::<World>(NEWCOMER, rules::changes_in_time, &[ADDED])
            .random("slow_addition", runs(2), coming::slow_addition),
        gathered(HARD_RUNS, &[ELECTED]),
    ]
}
