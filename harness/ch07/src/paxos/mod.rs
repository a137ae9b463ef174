//! **One decision.** Nodes that may be asked for different values decide on one, and never on another.
//!
//! - [`contract`]: what you implement ([`Paxos`]), the request ([`Propose`]) and your answer ([`Decided`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::NodeId;
use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use search::{About, contest, look};
use sim::Local;
use sim::swarm::Kind;

use contract::LONGEST_RUN_MS;
use rules::{AFTER_CRASH, ANSWERED_LATE, DECIDED, LEARNT, RIVALS};
use rules::{Agreement, Everybody, Validity, answered, learnt, safe};
use scenarios::openings::{OF_FIVE, OF_THREE};
use scenarios::{CUTS, DISORDER, FAULTY_MS, LAST_MS, MISHAPS, SILENCE_MS};
use scenarios::{alone, anything, crashes, disks, learners, outages, rivals, short, small};
use world::Deciding;

pub use contract::{Decided, Paxos, Propose, Value};

/// The exercise, with `N` as the nodes.
pub fn exercise<N: Paxos>() -> Exercise {
    with(|configs| Box::new(nodes::<N>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that each process of the remote exercise runs, with `N` as every node.
pub fn serve<N: Paxos>() -> Box<dyn Service> {
    processes::serve(nodes::<N>)
}

fn nodes<N: Paxos>(configs: Vec<()>) -> Local<Deciding, N> {
    Local::new(configs, |_| ())
}

fn with(nodes: Nodes<Deciding>) -> Exercise {
    Exercise::from_node_table("ch07", "paxos", nodes, table(nodes), world::playground())
}

// The checks under which scenarios of other promises count.
const AGREEMENT: &str = "rivals_decide_the_same";
const LATE: &str = "late_and_repeated_messages_change_nothing";
const DUELS: &str = "rivals_come_to_an_end";
const CRASHES: &str = "the_earlier_promises_hold_through_crashes";
const LIMITS: &str = "every_promise_holds_at_the_limits";

// With `AGREEMENT`, the promises that a rule may name as the title of its story.
const VALIDITY: &str = "only_a_proposed_value_is_decided";
const MINORITY: &str = "a_minority_decides_nothing";
const SINGLE: &str = "a_single_request_is_answered";
const ANSWERED: &str = "a_request_is_answered_once_messages_get_through";
const MAJORITY: &str = "a_majority_is_enough";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change. A scenario with the faults of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Deciding>) -> Vec<Spec<Clients<Deciding>>> {
    let promise = promise::<Clients<Deciding>>;
    let adversary = |small, openings| contest(nodes, small, openings, Agreement::default);
    let is_odd = |index| index % 2 == 1;
    let ends_in_4_or_8 = |index| matches!(index % 10, 4 | 8);
    vec![
        promise(AGREEMENT, safe, &[RIVALS, CUT_OFF])
            .random("both_sides_asked", runs(3), rivals::both_sides)
            .random("duel", runs(8), rivals::duel)
            .numbered(80)
            .random("strangers", when(ends_in_4_or_8), rivals::strangers)
            .scripted("lasting_faults", [16], |draw| outages::lasting(draw, 0)).under(LATE)
            .random("turns", when(|index| index >= 20 && index % 5 != 0), crashes::short_ballots).under(CRASHES)
            .random("moving_majorities", when(is_odd), |draw| rivals::moving_majorities(draw, CUTS))
            .random("asked_together", 0.., |draw| rivals::together(draw, CUTS))
            .search("three_nodes", look(nodes, small::rivals, Agreement::default))
            .search("adversary_of_five", adversary(|| small::contested(5, About::Partitions, 8_000), &[]))
            .search("adversary_of_four", adversary(|| small::contested(4, About::Partitions, 3_000), &[]))
            .played_by(|seen, _| seen.keeps(Agreement::default())),

        promise(LATE, safe, &[RIVALS, OVERTAKEN, DUPLICATED])
            .numbered(48)
            // A node that starts late sends few messages during faults, so it takes several runs to reorder two.
            .random("lasting_faults", 14..21, |draw| outages::lasting(draw, 0))
            .scripted("old_acceptance", 21..25, |draw| crashes::old_acceptance(draw.index - 21, draw)).under(LIMITS)
            .random("turns", 25..40, crashes::short_ballots).under(CRASHES)
            .scripted("echo_after_a_restart", [42, 43], crashes::echo).under(CRASHES)
            .scripted("echo_from_long_ago", 40.., crashes::echo).under(LIMITS)
            .random("strangers", when(ends_in_4_or_8), rivals::strangers)
            .random("moving_majorities", when(is_odd), |draw| rivals::moving_majorities(draw, DISORDER))
            .random("asked_together", 0.., |draw| rivals::together(draw, DISORDER))
            .search("three_nodes", look(nodes, small::late, Agreement::default))
            .search("adversary_of_three", adversary(|| small::contested(3, About::Late, 8_000), OF_THREE))
            .search("adversary_of_five", adversary(|| small::contested(5, About::Late, 12_000), OF_FIVE)),

        promise("a_decision_outlives_every_crash", safe, &[AFTER_CRASH, RESTARTED])
            .numbered(133)
            .scripted("all_restart", 1..=4, crashes::long_ago)
            .scripted("compaction_keeps_writes", 13..=15, |draw| disks::keeps_several(draw.index - 13, draw))
                .under(LIMITS)
            .scripted("rounds_far_apart", 17..21, |draw| disks::far_apart(draw.index - 17, draw)).under(LIMITS)
            .scripted("acceptance_after_promises", 24..56, |draw| disks::close_calls(draw.index - 3, 0, draw))
            .scripted("old_or_high_ballots", 21..68, |draw| disks::close_calls(draw.index - 3, 0, draw)).under(LIMITS)
            .scripted("rounds_above_255", 68..71, |draw| disks::close_calls(6 * (draw.index - 68), 255, draw))
                .under(LIMITS)
            .scripted("full_log", 71..=78, |draw| disks::full_log(draw.index - 71, draw)).under(LIMITS)
            .scripted("witnesses_of_many_lives", [84, 88, 92, 93], crashes::witnesses).under(LIMITS)
            .random("witnesses", 80..94, crashes::witnesses)
            .scripted("compaction_keeps_one_write", 94..97, |draw| disks::interrupted(draw.index - 94, 1, draw))
                .under(LIMITS)
            .scripted("long_rest", [97, 98], |draw| disks::last_word(0, SILENCE_MS, draw)).under(LIMITS)
            .scripted("worn_disks_and_silence", [107, 108], |draw| disks::close_calls(draw.index - 89, 9, draw))
                .under(LIMITS)
            .scripted("worn_disks", 99..109, |draw| disks::close_calls(draw.index - 89, 9, draw))
            .scripted("torn_records", 109..112, |draw| disks::close_calls(21, 3 * (draw.index - 108), draw))
            .scripted("promise_fills_the_log", 112..129, |draw| disks::nearly_full(draw.index - 112, draw))
                .under(LIMITS)
            .random("turns_on_worn_disks", 129.., |draw| short(crashes::ballots(draw, 6)))
            .scripted("strangers", [8], rivals::strangers)
            .scripted("lasting_faults", [16], |draw| outages::lasting(draw, 0))
            .random("turns", [79], crashes::short_ballots)
            .random("moving_majorities", when(is_odd), |draw| rivals::moving_majorities(draw, &[Kind::Crash]))
            .random("asked_together", 0.., |draw| rivals::together(draw, &[Kind::Crash]))
            .search("three_nodes", look(nodes, small::crashes, Agreement::default))
            .search("adversary_of_three", adversary(|| small::contested(3, About::Anything, 20_000), OF_THREE))
            .search("adversary_of_five", adversary(|| small::contested(5, About::Anything, 8_000), OF_FIVE)),

        promise(MINORITY, safe, &[CUT_OFF, DECIDED])
            .scripted("no_faults", runs(1), alone::quiet)
            .scripted("cut_off", runs(5), alone::in_a_minority)
            .numbered(20)
            .scripted("most_requests", [18], outages::besieged_minority).under(LIMITS)
            .random("any_faults", 0.., |draw| anything(draw, true)).under(LIMITS),

        promise(VALIDITY, safe, &[DECIDED])
            .scripted("no_faults", runs(3), alone::quiet)
            .random("proposer_cut_off", runs(6), alone::cut_short)
            .numbered(20)
            .scripted("duel", [19], rivals::duel).under(DUELS)
            .random("proposer_crashes", when(|index| index % 4 == 0), crashes::orphans).under(CRASHES)
            .random("strangers", when(ends_in_4_or_8), rivals::strangers).under(AGREEMENT)
            .random("moving_majorities", when(is_odd), |draw| rivals::moving_majorities(draw, MISHAPS)).under(CRASHES)
            .random("asked_together", 0.., |draw| rivals::together(draw, MISHAPS)).under(CRASHES)
            .played_by(|seen, _| seen.keeps(Validity::default())),

        promise(ANSWERED, answered, &[ANSWERED_LATE, LOST, CUT_OFF])
            .random("asked_during_and_after_faults", runs(8), outages::passing_faults)
            .numbered(40)
            .scripted("impatient_client", [4], |draw| outages::impatience(draw, 0))
            .scripted("impatient_client_cut_off", [5, 6], |draw| outages::impatience(draw, FAULTY_MS))
            .scripted("decision_forgotten", 7..10, crashes::forgotten).under(CRASHES)
            .scripted("old_ballots_trickle_in", [10, 11], |draw| crashes::trickle(draw, false)).under(LIMITS)
            .scripted("isolated", [12], |draw| outages::isolated(draw, 1, 6_000))
            .scripted("isolated_for_long", [13], |draw| outages::isolated(draw, 1, 40_000))
            .scripted("all_isolated", [14], |draw| outages::isolated(draw, 5, 10_000))
            .scripted("no_answers", 0..16, |draw| outages::unanswered(draw, 6_000 + 250 * draw.index, false))
            .scripted("no_answers_for_minutes", [22], |draw| outages::unanswered(draw, LAST_MS, false)).under(LIMITS)
            .scripted("answers_3_s_late", [27], |draw| outages::lasting(draw, 3_000))
            .scripted("answers_7_s_late", [28], |draw| outages::lasting(draw, 7_000))
            .scripted("proposer_oversleeps", [29], |draw| outages::overslept(draw, false)).under(LIMITS)
            .scripted("left_behind", when(|index| index >= 32 && index % 8 < 4), outages::left_behind)
            .scripted("left_behind_by_restarts", 32.., outages::left_behind).under(CRASHES)
            .random("any_faults", 0.., |draw| anything(draw, false)).under(LIMITS)
            .extremes(&Allowed::within(LONGEST_RUN_MS), Counts::USUAL).under(LIMITS)
            .triggered(&Allowed::within(LONGEST_RUN_MS), 250, Schedules::Any(|_| contract::DECISION_MS + 100)).under(LIMITS),

        promise(MAJORITY, answered, &[DECIDED, CRASHED])
            .random("minority_dies", runs(12), outages::minority_dies)
            .numbered(55)
            .random("turns", 0..8, |draw| crashes::ballots(draw, 0)).under(CRASHES)
            .scripted("stalled_in_30_lives", 8..12, |draw| outages::stalled(draw, 30, 500)).under(LIMITS)
            .scripted("stalled_for_6_s", [12], |draw| outages::stalled(draw, 0, 6_000)).under(CRASHES)
            .scripted("stalled_for_1_s", [13], |draw| outages::stalled(draw, 0, 1_000)).under(CRASHES)
            .scripted("stalled_for_70_s", [14], |draw| outages::stalled(draw, 0, 70_000)).under(LIMITS)
            .scripted("stalled_for_130_s", [15], |draw| outages::stalled(draw, 0, 130_000)).under(LIMITS)
            .scripted("most_lives", [16, 17], |draw| outages::unanswered(draw, 15_000 * (draw.index - 15), true))
                .under(LIMITS)
            .scripted("proposer_oversleeps", [18], |draw| outages::overslept(draw, false)).under(LIMITS)
            .scripted("most_lives_and_minutes", [19], |draw| outages::unanswered(draw, LAST_MS - 10, true))
                .under(LIMITS)
            .scripted("stalled_to_the_end", [29], |draw| outages::stalled(draw, 0, LAST_MS - 100)).under(LIMITS)
            .scripted("high_ballot_inherited", 34..37, outages::inherited).under(LIMITS)
            .random("proposers_die", 39.., |draw| crashes::succession(draw, draw.index % 4 != 0)).under(CRASHES)
            .random("any_faults", 0.., |draw| anything(draw, false)).under(LIMITS),

        promise(DUELS, answered, &[RIVALS])
            .numbered(12)
            .random("duel", 0.., rivals::duel),

        promise("everybody_learns_the_decision", learnt, &[LEARNT])
            .numbered(50)
            .scripted("late_announcement", 0..4, learners::late_announcement)
            .random("duel", [10, 11], rivals::duel)
            .random("turns", 20..23, |draw| crashes::ballots(draw, 0))
            .scripted("announcements_trickle_in", [23], |draw| crashes::trickle(draw, true))
            .scripted("impatient_client", [24], |draw| outages::impatience(draw, 0))
            .scripted("old_ballots_trickle_in", [25], |draw| crashes::trickle(draw, false)).under(LIMITS)
            .scripted("most_lives", [26], |draw| outages::unanswered(draw, 15_000, true)).under(LIMITS)
            .scripted("learner_oversleeps", [27], |draw| outages::overslept(draw, true)).under(LIMITS)
            .scripted("cut_off_for_minutes", 30..34, |draw| learners::missed(draw, true)).under(LIMITS)
            .scripted("learners_crash", 34..40, |draw| learners::missed(draw, false))
            .random("proposers_die", 40.., |draw| crashes::succession(draw, false))
            .random("any_faults", 0.., |draw| anything(draw, draw.index % 4 == 1)).under(LIMITS)
            .search("three_nodes", look(nodes, small::calm, || Everybody::of((0..3).map(NodeId::new)))),

        promise(SINGLE, answered, &[DECIDED])
            .random("no_faults", runs(9), alone::quiet),

        gathered(CRASHES, &[DECIDED, RESTARTED]),
        gathered(LIMITS, &[DECIDED]),
    ]
}
