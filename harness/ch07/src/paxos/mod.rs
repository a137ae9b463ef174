//! **One decision.** Nodes that may be asked for different values decide on one, and never on another.
//!
//! - [`contract`]: what you implement ([`Paxos`]), the request ([`Propose`]) and your answer ([`Decided`]).
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small clusters that are searched.
//! - `world`: how the nodes are run, and the playground.
//!
//! [`harness::exercise::table`] explains how to read the table. In the names of its scenarios, a "life" lasts from a
//! boot to a crash, and a "worn" disk has torn records.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::NodeId;
use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::play::Deadline;
use harness::processes::Nodes;
use harness::processes::evidence::{CRASHED, CUT_OFF, DUPLICATED, LOST, OVERTAKEN, RESTARTED};
use harness::processes::extremes::{Allowed, Counts};
use harness::processes::triggered::Schedules;
use search::About::{Anything, Late, Partitions};
use search::{against_adversary, exhaustive};
use sim::swarm::Kind;

use rules::{AFTER_CRASH, ANSWERED_LATE, DECIDED, LEARNT, RIVALS};
use rules::{Agreement, AllDecide, Validity, answered, learnt, safe};
use scenarios::crashes::{self, Asked};
use scenarios::mixed::{self, Outage};
use scenarios::openings::{OF_FIVE, OF_THREE};
use scenarios::outages::Survivors::{Restart, StayUp};
use scenarios::outages::{self, Delay, Isolation, NO_OUTAGE_MS, Sleeper, Stall, isolated, stalled};
use scenarios::small::{self, Size, contested};
use scenarios::stale::{self, Stale};
use scenarios::{DISORDER, FAULTY_MS, LAST_MS, LOSSES, SINGLE_FAULTS};
use scenarios::{alone, disks, learners, rivals};
use world::Deciding;

pub use contract::{
    DECISION_MS, Decided, MAX_CRASHES, MAX_MESSAGES, MAX_REQUESTS, MAX_RUN_MS, MESSAGE_MS, MORE_MESSAGES_A_SECOND,
    Paxos, Propose, Value,
};

harness::node_exercise! {
    workload: Deciding,
    node: N,
    view: |_| (),
    exercise: assemble,
    for<N> where N: Paxos
}

/// The types of the requests and the settings in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Propose, Value};
}

fn assemble(nodes: Nodes<Deciding>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch07", "paxos", nodes, table, world::playground())
}

// The promises that are named in more than one place: in the table, or by a rule as the title of a failure.
const AGREEMENT: &str = "rivals_decide_the_same";
const LATE: &str = "late_and_repeated_messages_change_nothing";
const DURABLE: &str = "a_decision_outlives_every_crash";
const VALIDITY: &str = "only_a_proposed_value_is_decided";
const MINORITY: &str = "a_minority_decides_nothing";
const SINGLE: &str = "a_single_request_is_answered";
const ANSWERED: &str = "a_request_is_answered_once_messages_get_through";
const MAJORITY: &str = "a_majority_is_enough";
const LEARNING: &str = "everybody_learns_the_decision";
const RIVALS_END: &str = "rivals_come_to_an_end";

/// The time for which a shared scenario goes on after its faults: a little longer than a decision may take.
const RECOVERY_MS: u64 = DECISION_MS + 100;

// The numbers of runs of the extreme scenarios, which run last.
const TRIGGERED_RUNS: u64 = 250;
const RESTART_RUNS: u64 = 6;
const STREAM_RUNS: u64 = 2;

/// Every check, with its rule, the evidence that it needs, its scenarios and its searches.
///
/// `exercise.toml` gives each check its stage. A scenario with the faults of a later stage belongs to a check of that
/// stage, after `testing` and the promise that judges it.
fn table(nodes: Nodes<Deciding>) -> Table<Deciding> {
    [safety(nodes), liveness(nodes), under_later_faults()].into_iter().flatten().collect()
}

/// The checks of safety: agreement, validity and durability.
#[rustfmt::skip]
fn safety(nodes: Nodes<Deciding>) -> Table<Deciding> {
    let adversary = |small, openings| against_adversary(nodes, small, openings, Agreement::default);
    vec![
        promise(AGREEMENT, safe, &[RIVALS, CUT_OFF])
            .partial_invariant(|history, _| history.keeps(Agreement::default()))
            .random("both_sides_asked", runs(3), rivals::both_sides)
            .random("duel", runs(8), rivals::duel)
            .random("strangers", runs(16), rivals::strangers)
            .random("moving_majorities", runs(16), |draw| rivals::moving_majorities(draw, LOSSES))
            .random("asked_together", runs(11), |draw| rivals::asked_together(draw, LOSSES))
            .scripted("one_after_another", runs(2), rivals::one_after_another)
            .scripted("late_promises", runs(4), stale::late_promises)
            .search("three_nodes", exhaustive(nodes, small::rivals, Agreement::default))
            .search("adversary_of_five", adversary(|| contested(Partitions, Size { nodes: 5, calls: 8_000 }), &[]))
            .search("adversary_of_four", adversary(|| contested(Partitions, Size { nodes: 4, calls: 3_000 }), &[]))
            .testing(VALIDITY)
                .random("strangers", runs(2), rivals::strangers),

        promise(LATE, safe, &[RIVALS, OVERTAKEN, DUPLICATED])
            // A node that starts late sends few messages during faults, so it takes several runs to reorder two.
            .random("lasting_faults", runs(7), outages::lasting_faults)
            .random("strangers", runs(2), rivals::strangers)
            .random("moving_majorities", runs(7), |draw| rivals::moving_majorities(draw, DISORDER))
            .random("asked_together", runs(5), |draw| rivals::asked_together(draw, DISORDER))
            .scripted("one_after_another", runs(2), rivals::one_after_another)
            .search("three_nodes", exhaustive(nodes, small::late, Agreement::default))
            .search("adversary_of_three", adversary(|| contested(Late, Size { nodes: 3, calls: 8_000 }), OF_THREE))
            .search("adversary_of_five", adversary(|| contested(Late, Size { nodes: 5, calls: 12_000 }), OF_FIVE))
            .testing(AGREEMENT)
                .scripted("lasting_faults", runs(1), outages::lasting_faults),

        promise(DURABLE, safe, &[AFTER_CRASH, RESTARTED])
            .scripted("all_restart", runs(4), crashes::all_restart)
            .scripted("acceptance_after_promises", runs(32), disks::acceptance_after_promises)
            .random("witnesses", runs(10), crashes::witnesses)
            .scripted("worn_disks", runs(8), disks::worn_disks)
            .scripted("torn_records", runs(3), disks::torn_records)
            .random("turns_on_worn_disks", runs(4), crashes::turns_on_worn_disks)
            .scripted("strangers", runs(1), rivals::strangers)
            .scripted("lasting_faults", runs(1), outages::lasting_faults)
            .random("turns", runs(1), crashes::short_turns)
            .random("moving_majorities", runs(4), |draw| rivals::moving_majorities(draw, &[Kind::Crash]))
            .random("asked_together", runs(4), |draw| rivals::asked_together(draw, &[Kind::Crash]))
            .search("three_nodes", exhaustive(nodes, small::crashes, Agreement::default))
            .search("adversary_of_three", adversary(|| contested(Anything, Size { nodes: 3, calls: 20_000 }), OF_THREE))
            .search("adversary_of_five", adversary(|| contested(Anything, Size { nodes: 5, calls: 8_000 }), OF_FIVE)),

        promise(MINORITY, safe, &[CUT_OFF, DECIDED])
            .scripted("no_faults", runs(1), alone::no_faults)
            .scripted("cut_off", runs(5), alone::in_a_minority),

        promise(VALIDITY, safe, &[DECIDED])
            .partial_invariant(|history, _| history.keeps(Validity::default()))
            .scripted("no_faults", runs(3), alone::no_faults)
            .random("proposer_cut_off", runs(6), alone::proposer_cut_off),
    ]
}

/// The checks of liveness: requests are answered, and all nodes learn the decision, in time.
#[rustfmt::skip]
fn liveness(nodes: Nodes<Deciding>) -> Table<Deciding> {
    vec![
        promise(ANSWERED, answered, &[ANSWERED_LATE, LOST, CUT_OFF])
            .eventually(Deadline::within_ms(DECISION_MS), rules::answered_in_a_play)
            .random("asked_during_and_after_faults", runs(8), outages::passing_faults)
            .scripted("impatient_client", runs(1), |draw| outages::impatient_client(draw, NO_OUTAGE_MS))
            .scripted("impatient_client_cut_off", runs(2), |draw| outages::impatient_client(draw, FAULTY_MS))
            .scripted("isolated", runs(1), |draw| isolated(draw, Isolation { asked: 1, heal_ms: 6_000 }))
            .scripted("isolated_for_long", runs(1), |draw| isolated(draw, Isolation { asked: 1, heal_ms: 40_000 }))
            .scripted("all_isolated", runs(1), |draw| isolated(draw, Isolation { asked: 5, heal_ms: 10_000 }))
            .scripted("no_answers", runs(5), outages::no_answers)
            .scripted("answers_3_s_late", runs(1), |draw| outages::late_answers(draw, Delay { late_ms: 3_000 }))
            .scripted("answers_7_s_late", runs(1), |draw| outages::late_answers(draw, Delay { late_ms: 7_000 }))
            .scripted("left_behind", runs(4), |draw| outages::left_behind(draw, StayUp)),

        promise(MAJORITY, answered, &[DECIDED, CRASHED])
            .random("minority_dies", runs(12), outages::minority_dies)
            .scripted("unheard_ballots", runs(3), outages::unheard_ballots),

        promise(RIVALS_END, answered, &[RIVALS])
            .random("duel", runs(12), rivals::duel)
            .timed("evenly_staggered", 4, rivals::evenly_staggered)
            .testing(VALIDITY)
                .scripted("duel", runs(1), rivals::duel),

        promise(LEARNING, learnt, &[LEARNT])
            .scripted("late_announcement", runs(4), learners::late_announcement)
            .extreme("announcement_during_an_attempt", 3, |draw, _| learners::announcement_during_an_attempt(draw))
            .random("duel", runs(2), rivals::duel)
            .random("turns", runs(3), crashes::turns)
            .scripted("announcements_trickle_in", runs(1), |draw| stale::trickle(draw, Stale::Announcements))
            .scripted("impatient_client", runs(1), |draw| outages::impatient_client(draw, NO_OUTAGE_MS))
            .scripted("learners_crash", runs(6), learners::learners_crash)
            .random("proposers_die", runs(10), |draw| crashes::succession(draw, Asked::Last))
            .search("three_nodes", exhaustive(nodes, small::recovery, || AllDecide::of((0..3).map(NodeId::new)))),

        promise(SINGLE, answered, &[DECIDED])
            .random("no_faults", runs(9), alone::no_faults),
    ]
}

/// The promises of earlier stages, in runs that have restarts or extreme values.
/// `LAST_MS` is the latest time that leaves room for a decision. Scenarios that add a few milliseconds of their own to
/// an outage get a little less, so that the run stays within the contract's five minutes.
#[rustfmt::skip]
fn under_later_faults() -> Table<Deciding> {
    vec![
        check("the_earlier_promises_hold_through_crashes", &[DECIDED, RESTARTED])
            .testing(AGREEMENT)
                .random("turns", runs(36), crashes::short_turns)
            .testing(LATE)
                .random("turns", runs(15), crashes::short_turns)
                .scripted("echo_after_a_restart", runs(2), stale::echo_after_a_restart)
                .extreme("forgotten_ballot", 9, |draw, _| stale::forgotten_ballot(draw))
            .testing(VALIDITY)
                .random("proposer_crashes", runs(5), crashes::proposer_crashes)
                .random("moving_majorities", runs(9), |draw| rivals::moving_majorities(draw, SINGLE_FAULTS))
                .random("asked_together", runs(3), |draw| rivals::asked_together(draw, SINGLE_FAULTS))
            .testing(ANSWERED)
                .scripted("decision_forgotten", runs(3), crashes::decision_forgotten)
                .scripted("left_behind_by_restarts", runs(4), |draw| outages::left_behind(draw, Restart))
            .testing(MAJORITY)
                .random("turns", runs(8), crashes::turns)
                .scripted("stalled_for_6_s", runs(1), |draw| stalled(draw, Stall::for_ms(6_000)))
                .scripted("stalled_for_1_s", runs(1), |draw| stalled(draw, Stall::for_ms(1_000)))
                .random("proposers_die", runs(16), crashes::proposers_die),

        check("every_promise_holds_at_the_limits", &[DECIDED])
            .testing(LATE)
                .scripted("old_acceptance", runs(4), stale::old_acceptance)
                .scripted("echo_from_long_ago", runs(6), stale::echo_from_long_ago)
            .testing(DURABLE)
                .scripted("compaction_keeps_writes", runs(3), disks::compaction_keeps_writes)
                .scripted("rounds_far_apart", runs(4), disks::rounds_far_apart)
                .scripted("old_or_high_ballots", runs(15), disks::old_or_high_ballots)
                .scripted("rounds_above_255", runs(3), disks::rounds_above_255)
                .scripted("full_log", runs(8), disks::full_log)
                .scripted("witnesses_of_many_lives", runs(4), crashes::witnesses_with_many_restarts)
                .scripted("compaction_keeps_one_write", runs(3), disks::compaction_keeps_one_write)
                .scripted("long_rest", runs(2), disks::long_rest)
                .scripted("worn_disks_and_silence", runs(2), disks::worn_disks_and_silence)
                .scripted("promise_fills_the_log", runs(17), disks::promise_fills_the_log)
            .testing(MINORITY)
                .scripted("most_requests", runs(1), outages::max_requests)
                .random("any_faults", runs(19), |draw| mixed::any_faults(draw, Outage::MinorityCutOff))
            .testing(ANSWERED)
                .scripted("old_ballots_trickle_in", runs(2), |draw| stale::trickle(draw, Stale::Ballots))
                .scripted("no_answers_for_minutes", runs(1), |draw| outages::unanswered(draw, LAST_MS, StayUp))
                .scripted("proposer_oversleeps", runs(1), |draw| outages::overslept(draw, Sleeper::Proposer))
                .random("any_faults", runs(12), |draw| mixed::any_faults(draw, Outage::Any))
                .extremes(&Allowed::within(MAX_RUN_MS), Counts::USUAL)
                .triggered(&Allowed::within(MAX_RUN_MS), TRIGGERED_RUNS, Schedules::Any(|_| RECOVERY_MS))
                .outages_until_timers(&Allowed::within(MAX_RUN_MS), 12, Schedules::Any(|_| RECOVERY_MS))
                .restarts(&Allowed::within(MAX_RUN_MS), RESTART_RUNS, Schedules::Any(|_| RECOVERY_MS))
                .late_duplicates(&Allowed::within(MAX_RUN_MS), 8, Schedules::Any(|_| RECOVERY_MS))
                .steady_stream(scenarios::ordinary::REQUESTS, STREAM_RUNS)
                .requests_before_timers(scenarios::ordinary::REQUESTS, 12)
            .testing(MAJORITY)
                .scripted("stalled_in_30_lives", runs(4), |draw| stalled(draw, Stall { restarts: 30, outage_ms: 500 }))
                .scripted("stalled_for_70_s", runs(1), |draw| stalled(draw, Stall::for_ms(70_000)))
                .scripted("stalled_for_130_s", runs(1), |draw| stalled(draw, Stall::for_ms(130_000)))
                .scripted("most_lives", runs(2), outages::max_restarts)
                .scripted("proposer_oversleeps", runs(1), |draw| outages::overslept(draw, Sleeper::Proposer))
                .scripted("most_lives_and_minutes", runs(1), |draw| outages::unanswered(draw, LAST_MS - 10, Restart))
                .scripted("stalled_to_the_end", runs(1), |draw| stalled(draw, Stall::for_ms(LAST_MS - 100)))
                .scripted("high_ballot_inherited", runs(3), outages::high_ballot_inherited)
                .random("any_faults", runs(15), |draw| mixed::any_faults(draw, Outage::Any))
            .testing(LEARNING)
                .scripted("old_ballots_trickle_in", runs(1), |draw| stale::trickle(draw, Stale::Ballots))
                .scripted("most_lives", runs(1), outages::max_restarts)
                .scripted("learner_oversleeps", runs(1), |draw| outages::overslept(draw, Sleeper::Learner))
                .scripted("cut_off_for_minutes", runs(4), learners::cut_off_for_minutes)
                .random("any_faults", runs(16), learners::any_faults),
    ]
}
