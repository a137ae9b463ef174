//! **All of it or nothing.** A transfer touches accounts at several branches of a bank. It happens at all of them or at
//! none, whichever nodes crash, however often, and at whatever moment.
//!
//! A branch is a participant. It is *in doubt* from its vote of yes until it hears the decision. A *posting* is one
//! branch's part of a transfer: an account and an amount. A transfer has one for each branch involved.
//!
//! - [`contract`]: what you implement ([`CommitCoordinator`] and [`CommitParticipant`]) and what they are told.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small banks that are searched.
//! - `costs`: what a design costs.
//! - `world`: how a bank is run, and the playground.

pub mod contract;
mod costs;
mod rules;
mod scenarios;
mod world;

use harness::Process;
use harness::exercise::Exercise;
use harness::exercise::node_table::{Table, check, promise, runs, with_released_runs};
use harness::processes::Nodes;
use harness::processes::evidence::{AT_THE_DEAD, DUPLICATED, LOST, RESTARTED, SYNCED, WRITE_LOST};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::simulation::n;
use search::exhaustive;
use sim::Pair;

use rules::titles::{
    ATOMIC, COMMIT, DOUBT_ENDS, LOG_CUT, LOG_KEPT, NETWORK, NEW_TRANSFER, NO_GUESSING, ONCE, REFUSAL, TORN_RECORD,
    TRUTH, YES_SURVIVES,
};
use rules::{ABORTED, AFTER_CRASH, ALL_IN_DOUBT, COMMITTED, MANY_ANSWERS, Property, TransferMonitor, in_play};
use scenarios::clean_up::{self, at_a_branch};
use scenarios::leftovers::{self, Votes};
use scenarios::mixed::{any_faults, most_transfers, no_faults};
use scenarios::network::{self, replayed};
use scenarios::values::{self, with_extreme_amounts};
use scenarios::{Restarts, first_steps, restarts, small};
use world::{Banking, BranchView};

pub use contract::{
    ANSWER_MS, Answer, Branch, CommitCoordinator, CommitParticipant, LAST_HEAL_MS, LAST_REQUEST_MS, MAX_BRANCHES,
    MAX_CRASHES, MESSAGE_LIFE_MS, Outcome, Posting, SETTLE_MS, SETTLED_BYTES, SETTLED_BYTES_AN_ACCOUNT,
    SETTLED_GROWTH_BYTES, SETTLED_RECORDS, Transfer,
};

harness::node_exercise! {
    workload: Banking,
    node: Pair<C, P>,
    view: |node| match node {
        Pair::First(_) => None,
        Pair::Second(branch) => Some(BranchView { balances: branch.balances(), in_doubt: branch.in_doubt() }),
    },
    exercise: assemble,
    for<C, P> where
        C: CommitCoordinator,
        P: CommitParticipant + Process<Message = C::Message>,
}

/// The types of the requests in a schedule, for a test with [`sim()`].
pub mod schedule {
    pub use super::contract::{Posting, Transfer};
    pub use super::world::Ask;
}

fn assemble(nodes: Nodes<Banking>) -> Exercise {
    let table = with_released_runs(table(nodes), include_str!("released_runs.txt"));
    Exercise::from_node_table("ch09", "two_phase_commit", nodes, table, world::playground())
        .with_ungraded(move |request| harness::costs::serve(request, || costs::measure(nodes)))
}

/// The checks of this exercise.
///
/// [`harness::exercise::table`] explains how to read the table.
#[rustfmt::skip]
fn table(nodes: Nodes<Banking>) -> Table<Banking> {
    // The monitors that judge the searches.
    let atomicity = || TransferMonitor::new(Property::Atomicity);
    let unanimity = || TransferMonitor::new(Property::Unanimity);
    let truth = || TransferMonitor::new(Property::Truth);
    let termination = || TransferMonitor::new(Property::Termination);
    let exactly_once = || TransferMonitor::new(Property::ExactlyOnce);
    // A fault may abort the first transfer of a search. The second comes after all faults.
    let second_commits = || TransferMonitor::new(Property::Progress).skipping_transfers(1);
    vec![
        // The rules of this promise and of three others accept a branch that stays in doubt. That of `NETWORK` does
        // not, so each of the four checks tests that promise too.
        promise(COMMIT, rules::all_commit, &[COMMITTED])
            .scripted("one_transfer", runs(1), first_steps::one_transfer)
            .random("no_faults", runs(9), no_faults)
            .testing(NETWORK)
                .scripted("commit_is_heard", runs(1), first_steps::one_transfer),

        promise(REFUSAL, rules::unanimity, &[ABORTED, COMMITTED])
            .scripted("one_branch_refuses", runs(3), first_steps::one_refusal)
            .random("no_faults", runs(9), no_faults)
            .testing(NETWORK)
                .scripted("abort_is_heard", runs(1), first_steps::one_refusal),

        promise("a_missing_vote_aborts_it_in_time", rules::abort_in_time, &[ABORTED])
            .random("missing_votes", runs(12), network::missing_votes)
            .search("partitions", exhaustive(nodes, small::partitions, unanimity)),

        promise("a_vote_counts_once", rules::unanimity, &[DUPLICATED, AT_THE_DEAD])
            .partial_invariant(|history, evidence| in_play(history, evidence, Property::Unanimity))
            .random("missing_votes", runs(8), network::missing_votes)
            .search("late", exhaustive(nodes, small::late, unanimity)),

        promise(YES_SURVIVES, rules::atomicity, &[COMMITTED, RESTARTED])
            .random("restart_in_doubt", runs(4), first_steps::restart_in_doubt)
            .search("two_transfers", exhaustive(nodes, small::branch_crashes_in_two_transfers, atomicity)),

        promise("a_decision_survives_the_crash_of_the_coordinator", rules::atomicity, &[AFTER_CRASH])
            .scripted("most_lives", runs(0), restarts::most_lives)
            .scripted("busy_life", runs(0), restarts::busy_life)
            .scripted("echoes", runs(0), leftovers::echoes)
            .random("new_lives", runs(10), restarts::new_lives)
            .search("crashes", exhaustive(nodes, small::coordinator_crashes, atomicity))
            .testing(NETWORK)
                .scripted("commit_is_heard_after_a_restart", runs(1), first_steps::restart_with_an_open_commit),

        promise(NO_GUESSING, rules::waits_and_settles, &[ALL_IN_DOUBT])
            .scripted("down_before_the_decision", runs(2), first_steps::coordinator_down)
            .random("coordinator_down", runs(12), restarts::coordinator_down_for_seconds),

        promise(DOUBT_ENDS, rules::termination, &[COMMITTED, RESTARTED])
            .partial_invariant(|history, evidence| in_play(history, evidence, Property::Termination))
            .needs_exact_times()
            .random("restart_in_doubt", runs(6), first_steps::restart_in_doubt),

        // Its runs have no extreme amounts added, so that a commit that is applied twice does not cause an overflow.
        promise(ONCE, rules::safety, &[COMMITTED, DUPLICATED])
            .partial_invariant(|history, evidence| in_play(history, evidence, Property::ExactlyOnce))
            .random("copies", runs(6), first_steps::copies)
            .scripted("replayed", runs(4), |draw| replayed(draw, Restarts::Nobody)),

        promise(TORN_RECORD, rules::everything, &[AFTER_CRASH, WRITE_LOST])
            .random("torn_records", runs(24), with_extreme_amounts(restarts::torn_records))
            .scripted("branches_return", runs(4), with_extreme_amounts(leftovers::branches_return)),

        promise(LOG_KEPT, rules::safety, &[COMMITTED, RESTARTED])
            .scripted("restart_with_an_open_commit", runs(1), first_steps::restart_with_an_open_commit)
            .scripted("unheard_commits", runs(5), with_extreme_amounts(restarts::unheard_commits))
            .search("two_transfers", exhaustive(nodes, small::coordinator_crashes_in_two_transfers, atomicity))
            .testing(NETWORK)
                .scripted("last_branch_is_told", runs(1), first_steps::restart_with_an_open_commit),

        promise(LOG_CUT, rules::logs_are_cut, &[MANY_ANSWERS, SYNCED])
            .scripted("sixty_transfers", runs(1), first_steps::sixty_transfers)
            .scripted("late_acknowledgements", runs(1), at_a_branch(clean_up::late_acknowledgements))
            .scripted("all_refused", runs(1), at_a_branch(clean_up::all_refused))
            .scripted("burst", runs(2), at_a_branch(clean_up::burst))
            .scripted("torn_again_and_again", runs(6), at_a_branch(clean_up::torn_again_and_again))
            .random("missing_votes", runs(2), at_a_branch(|draw, _| network::missing_votes(draw)))
            .random("new_lives", runs(1), at_a_branch(|draw, _| restarts::new_lives(draw)))
            .scripted("replayed", runs(1), at_a_branch(|draw, _| replayed(draw, Restarts::Coordinator)))
            .random("short_contacts", runs(2), at_a_branch(|draw, _| leftovers::short_contacts(draw)))
            .extreme("few_and_many", 1, |_, _| clean_up::few_and_many())
            .triggered(&scenarios::allowed(), 60, Schedules::Any(|_| ANSWER_MS + SETTLE_MS))
            .outages_until_timers(&scenarios::allowed(), 12, Schedules::Any(|_| ANSWER_MS + SETTLE_MS)),

        promise(NEW_TRANSFER, rules::later_ones_commit, &[AFTER_CRASH])
            .scripted("echoes", runs(0), leftovers::echoes)
            .random("new_lives", runs(10), restarts::new_lives)
            .search("after_crashes",
                exhaustive(nodes, || small::with_final_transfer(small::coordinator_crashes()), second_commits)),

        promise(TRUTH, rules::everything, &[COMMITTED])
            .partial_invariant(|history, evidence| in_play(history, evidence, Property::Truth))
            .scripted("echoes", runs(8), leftovers::echoes)
            .random("new_lives", runs(10), restarts::new_lives)
            .search("late_or_down", exhaustive(nodes, small::late_or_without_coordinator, truth)),

        promise(ATOMIC, rules::everything, &[COMMITTED, RESTARTED])
            .partial_invariant(|history, evidence| in_play(history, evidence, Property::Atomicity))
            .random("any_faults", runs(27), any_faults)
            .random("short_contacts", runs(12), with_extreme_amounts(leftovers::short_contacts))
            .scripted("overtaken", runs(16), leftovers::overtaken)
            .search("one_transfer", exhaustive(nodes, small::one_transfer, atomicity))
            .extremes(&scenarios::allowed(), Counts::USUAL)
            .triggered(&scenarios::allowed(), 180, Schedules::Any(|_| ANSWER_MS + SETTLE_MS))
            .outages_until_timers(&scenarios::allowed(), 12, Schedules::Any(|_| ANSWER_MS + SETTLE_MS))
            .restarts(&scenarios::allowed(), 6, Schedules::Any(|_| ANSWER_MS + SETTLE_MS))
            .late_duplicates(&scenarios::allowed(), 32, Schedules::Any(|_| ANSWER_MS + SETTLE_MS)),

        promise(NETWORK, rules::everything, &[COMMITTED, LOST])
            .scripted("decision_lost", runs(2), first_steps::decision_lost)
            .scripted("slow_vote", runs(5), first_steps::slow_vote)
            .random("short_faults", runs(12), first_steps::short_faults)
            .requests_before_timers(scenarios::ordinary::REQUESTS, 12)
            .testing(COMMIT)
                .search("after_partitions",
                    exhaustive(nodes, || small::with_final_transfer(small::partitions()), second_commits))
            .testing(REFUSAL)
                .search("late_refusal", exhaustive(nodes, small::refusal, unanimity))
            .testing(ATOMIC)
                .scripted("late_request", runs(6), |draw| leftovers::late_request(draw, Restarts::Nobody))
                .scripted("long_silence", runs(4), first_steps::long_silence),

        check("a_crash_of_a_branch_breaks_no_promise", &[COMMITTED, RESTARTED])
            .testing(ONCE)
                .random("old_copies", runs(29), network::old_copies)
                .scripted("replayed_to_a_restarted_branch", runs(4), |draw| replayed(draw, Restarts::Branch))
            // The runs of `TORN_RECORD` get follow-ups, which would crash the coordinator too.
            .testing(ATOMIC)
                .scripted("torn_at_a_branch", runs(3), |draw| first_steps::torn_record(draw, n(2)))
                .scripted("late_request_and_a_restart", runs(6), |draw| leftovers::late_request(draw, Restarts::Branch))
                .scripted("busy_branch_restarts", runs(2), first_steps::busy_branch_restarts),

        check("a_crash_of_any_node_breaks_no_promise", &[COMMITTED, RESTARTED])
            .testing(DOUBT_ENDS)
                .search("second_transfer", exhaustive(nodes, small::second_transfer, termination))
            .testing(ONCE)
                .scripted("replayed_after_restarts", runs(7), network::replayed_after_any_restarts)
                .search("one_account", exhaustive(nodes, small::repetitions, exactly_once))
            .testing(ATOMIC)
                .scripted("torn_at_the_coordinator", runs(3), |draw| first_steps::torn_record(draw, n(1))),

        check("every_promise_holds_at_the_limits", &[COMMITTED])
            .testing(COMMIT)
                .scripted("odd_values", runs(1), values::odd_values)
                .scripted("largest_burst", runs(1), values::largest_burst)
                .scripted("most_transfers", runs(1), most_transfers)
                .steady_stream(scenarios::ordinary::REQUESTS, 2)
                .second_key(scenarios::ordinary::REQUESTS, 2)
                .alternating_keys(scenarios::ordinary::REQUESTS, 2)
            .testing(REFUSAL)
                .scripted("odd_values", runs(1), values::odd_values)
                .scripted("largest_burst", runs(1), values::largest_burst)
            .testing(YES_SURVIVES)
                .random("any_faults", runs(4), any_faults)
            .testing(NO_GUESSING)
                .random("down_for_a_minute", runs(4), restarts::coordinator_down_for_a_minute)
            .testing(DOUBT_ENDS)
                .random("any_faults", runs(11), any_faults)
                .scripted("longest_doubts", runs(1), |_| leftovers::longest_doubts(Votes::Lost))
            .testing(ONCE)
                .random("any_faults", runs(11), any_faults)
                .scripted("replayed_after_many_transfers", runs(1), network::replayed_after_many_transfers)
            .testing(TORN_RECORD)
                .random("many_lives", runs(18), with_extreme_amounts(restarts::many_lives))
            .testing(LOG_KEPT)
                .scripted("wide_backlog", runs(1), with_extreme_amounts(leftovers::wide_backlog))
                .random("any_faults", runs(10), with_extreme_amounts(any_faults))
            .testing(LOG_CUT)
                .scripted("one_account", runs(1), at_a_branch(clean_up::one_account))
                .scripted("piled_doubts", runs(1), at_a_branch(|_, branch| leftovers::piled_doubts(branch)))
                .scripted("backlog", runs(2), at_a_branch(|draw, _| leftovers::backlog(draw)))
                .scripted("there_and_back", runs(3), at_a_branch(|draw, _| values::there_and_back(draw)))
                .scripted("last_retry", runs(2), at_a_branch(|draw, _| leftovers::last_retry(draw)))
                .scripted("lost_votes", runs(1), at_a_branch(clean_up::lost_votes))
                .random("many_lives", runs(6), at_a_branch(|draw, _| restarts::many_lives(draw)))
                .scripted("one_commit_stays", runs(1), at_a_branch(clean_up::one_commit_stays))
                .scripted("longest_doubts", runs(1),
                    at_a_branch(|_, _| leftovers::longest_doubts(Votes::Arrive)))
                .random("any_faults", runs(5), at_a_branch(|draw, _| any_faults(draw)))
            .testing(NEW_TRANSFER)
                .scripted("most_lives", runs(1), restarts::most_lives)
                .scripted("busy_life", runs(1), restarts::busy_life)
            .testing(TRUTH)
                .scripted("most_lives", runs(1), restarts::most_lives)
                .scripted("busy_life", runs(1), restarts::busy_life),
    ]
}
