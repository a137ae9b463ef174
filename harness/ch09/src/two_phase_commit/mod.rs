//! **All of it or nothing.** A transfer touches accounts at several branches of a bank. It happens at all of them or at
//! none, whichever nodes crash, however often, and at whatever moment.
//!
//! - [`contract`]: what you implement ([`CommitCoordinator`] and [`CommitParticipant`]) and what they are told.
//! - `table`, below: what is checked.
//! - `rules`: what must hold in a run.
//! - `scenarios`: the runs, and the small banks that are searched.
//! - `world`: how a bank is run, and the playground.

pub mod contract;
mod rules;
mod scenarios;
mod world;

use harness::exercise::Exercise;
use harness::exercise::table::{Spec, gathered, promise, runs, when};
use harness::processes::evidence::{AT_THE_DEAD, DUPLICATED, LOST, RESTARTED, SYNCED, WRITE_LOST};
use harness::processes::extremes::Counts;
use harness::processes::triggered::Schedules;
use harness::processes::{self, Clients, Nodes};
use harness::serve::Service;
use harness::{Either, Process};
use search::look;
use sim::{Local, Pair};

use contract::LAST_HEAL_MS;
use rules::{ABORTED, AFTER_CRASH, ALL_IN_DOUBT, Books, COMMITTED, MANY, Property, in_play};
use rules::{ATOMIC, COMMIT, DOUBT_ENDS, ONCE, REFUSAL, TRUTH};
use scenarios::clean_up::{self, at_a_branch};
use scenarios::mixed::{anything, calm};
use scenarios::small::{self, BRANCHES, COORDINATOR};
use scenarios::values::{self, with_extremes};
use scenarios::{first_steps, leftovers, network, restarts};
use world::{Banking, BranchView};

pub use contract::{
    ANSWER_MS, Answer, Branch, CommitCoordinator, CommitParticipant, MESSAGE_LIFE_MS, Outcome, Posting, SETTLE_MS,
    SETTLED_BYTES, SETTLED_BYTES_AN_ACCOUNT, SETTLED_RECORDS, Transfer,
};

/// The exercise, with `C` as the coordinator and `P` as every branch.
pub fn exercise<C, P>() -> Exercise
where
    C: CommitCoordinator,
    P: CommitParticipant + Process<Message = C::Message>,
{
    with(|configs| Box::new(nodes::<C, P>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// The service that runs in each process of the remote exercise: the coordinator or a branch.
pub fn serve<C, P>() -> Box<dyn Service>
where
    C: CommitCoordinator,
    P: CommitParticipant + Process<Message = C::Message>,
{
    processes::serve(nodes::<C, P>)
}

fn nodes<C, P>(configs: Vec<Either<(), Branch>>) -> Local<Banking, Pair<C, P>>
where
    C: CommitCoordinator,
    P: CommitParticipant + Process<Message = C::Message>,
{
    Local::new(configs, |node| match node {
        Pair::First(_) => None,
        Pair::Second(branch) => Some(BranchView { balances: branch.balances(), in_doubt: branch.in_doubt() }),
    })
}

fn with(nodes: Nodes<Banking>) -> Exercise {
    Exercise::from_node_table("ch09", "two_phase_commit", nodes, table(nodes), world::playground())
}

// The checks under which scenarios of other promises count.
const NETWORK: &str = "a_bad_network_breaks_no_promise";
const BRANCH_CRASHES: &str = "a_crash_of_a_branch_breaks_no_promise";
const DECISION: &str = "a_decision_survives_the_crash_of_the_coordinator";
const CRASHES: &str = "a_crash_of_any_node_breaks_no_promise";
const LOG_KEPT: &str = "the_log_is_kept_until_all_have_acknowledged";
const LIMITS: &str = "every_promise_holds_at_the_limits";

/// Every promise, with its rule, its evidence, and its scenarios and searches.
///
/// A new scenario says how many `runs` it has. The `numbered` ones share indices like the arms of a `match`: tokens
/// contain those, so they never change, also above the number of a normal check's runs. A scenario with the faults
/// of a later stage counts `under` that stage's check.
#[rustfmt::skip]
fn table(nodes: Nodes<Banking>) -> Vec<Spec<Clients<Banking>>> {
    let promise = promise::<Clients<Banking>>;
    let atomicity = || Books::new(Property::Atomicity, 0);
    let unanimity = || Books::new(Property::Unanimity, 0);
    let all_but_the_first_commit = || Books::new(Property::Progress, 1);
    vec![
        promise(COMMIT, rules::all_commit, &[COMMITTED])
            .scripted("one_transfer", runs(1), first_steps::one_transfer)
            .numbered(12)
            .scripted("odd_values", [6], values::odd_values).under(LIMITS)
            .scripted("largest_burst", [10], values::largest_burst).under(LIMITS)
            .scripted("most_transfers", [11], calm).under(LIMITS)
            .random("no_faults", 0.., calm)
            .search("after_partitions",
                look(nodes, || small::and_another(small::partitions()), all_but_the_first_commit))
                .under(NETWORK),

        promise(REFUSAL, rules::unanimity, &[ABORTED, COMMITTED])
            .scripted("one_branch_refuses", runs(3), first_steps::one_refusal)
            .numbered(11)
            .scripted("odd_values", [6], values::odd_values).under(LIMITS)
            .scripted("largest_burst", [10], values::largest_burst).under(LIMITS)
            .random("no_faults", 0.., calm)
            .search("late_refusal", look(nodes, small::refusal, unanimity)).under(NETWORK),

        promise("a_missing_vote_aborts_it_in_time", rules::abort_in_time, &[ABORTED])
            .numbered(12)
            .random("missing_votes", 0.., network::missing_votes)
            .search("partitions", look(nodes, small::partitions, unanimity)),

        promise("a_vote_counts_once", rules::unanimity, &[DUPLICATED, AT_THE_DEAD])
            .numbered(8)
            .random("missing_votes", 0.., network::missing_votes)
            .search("late", look(nodes, small::late, unanimity))
            .played_by(|seen, counts| in_play(seen, counts, Property::Unanimity)),

        promise("a_yes_survives_the_crash_of_its_voter", rules::atomicity, &[COMMITTED, RESTARTED])
            .random("restart_in_doubt", runs(4), first_steps::restart_in_doubt)
            .numbered(4)
            .random("any_faults", 0.., anything).under(LIMITS)
            .search("two_transfers", look(nodes, || small::two(BRANCHES, 1), atomicity)),

        promise(DECISION, rules::atomicity, &[AFTER_CRASH])
            .numbered(10)
            .scripted("most_lives", [10], restarts::most_lives)
            .scripted("busy_life", [11], restarts::busy_life)
            .scripted("echoes", 12..20, leftovers::echoes)
            .random("new_lives", 0.., restarts::new_lives)
            .search("crashes", look(nodes, || small::crashes(COORDINATOR), atomicity)),

        promise("in_doubt_nobody_guesses", rules::waits_and_settles, &[ALL_IN_DOUBT])
            .scripted("down_before_the_decision", runs(2), first_steps::coordinator_down)
            .numbered(16)
            .random("down_for_a_minute", when(|index| index % 4 == 0), restarts::long_absences).under(LIMITS)
            .random("coordinator_down", 0.., restarts::long_absences),

        promise(DOUBT_ENDS, rules::termination, &[COMMITTED, RESTARTED])
            .random("restart_in_doubt", runs(6), first_steps::restart_in_doubt)
            .numbered(12)
            .random("any_faults", 0..11, anything).under(LIMITS)
            .scripted("longest_doubts", 11.., |_| leftovers::one_after_another(false, 1, LAST_HEAL_MS)).under(LIMITS)
            .search("second_transfer", look(nodes, small::second_transfer, || Books::new(Property::Termination, 0)))
                .under(CRASHES)
            .played_by(|seen, counts| in_play(seen, counts, Property::Termination))
            .timed(),

        // These have no extreme amounts added, so that a commit that is applied twice does not cause an overflow.
        promise(ONCE, rules::safety, &[COMMITTED, DUPLICATED])
            .random("copies", runs(6), first_steps::copies)
            .numbered(56)
            .random("any_faults", 0..11, anything).under(LIMITS)
            .random("old_copies", 11..40, network::old_copies).under(BRANCH_CRASHES)
            .scripted("replayed_after_many_transfers", [46], network::replayed).under(LIMITS)
            .scripted("replayed", [40, 41, 48, 49], network::replayed)
            .scripted("replayed_to_a_restarted_branch", [44, 45, 52, 53], network::replayed).under(BRANCH_CRASHES)
            .scripted("replayed_after_restarts", 40.., network::replayed).under(CRASHES)
            .search("one_account", look(nodes, small::repetitions, || Books::new(Property::ExactlyOnce, 0)))
                .under(CRASHES)
            .played_by(|seen, counts| in_play(seen, counts, Property::ExactlyOnce)),

        promise("a_torn_record_costs_no_other", rules::everything, &[AFTER_CRASH, WRITE_LOST])
            .numbered(46)
            .random("torn_records", 0..24, with_extremes(restarts::torn_records))
            .random("many_lives", 24..42, with_extremes(restarts::many_lives)).under(LIMITS)
            .scripted("branches_return", 42.., with_extremes(leftovers::returns)),

        promise(LOG_KEPT, rules::safety, &[COMMITTED, RESTARTED])
            .scripted("restart_with_an_open_commit", runs(1), first_steps::restart_with_an_open_commit)
            .numbered(16)
            .scripted("wide_backlog", [4], with_extremes(leftovers::wide_backlog)).under(LIMITS)
            .random("any_faults", 0..11, with_extremes(anything)).under(LIMITS)
            .scripted("unheard_commits", 11.., with_extremes(restarts::unheard_commits))
            .search("two_transfers", look(nodes, || small::two(COORDINATOR, 2), atomicity)),

        promise("the_log_is_cut_when_all_have_acknowledged", rules::logs_are_cut, &[MANY, SYNCED])
            .scripted("sixty_transfers", runs(1), first_steps::sixty_transfers)
            .numbered(39)
            .scripted("one_account", [0], at_a_branch(clean_up::one_account)).under(LIMITS)
            .scripted("late_acknowledgements", [1], at_a_branch(clean_up::late_acknowledgements))
            .scripted("all_refused", [2], at_a_branch(clean_up::all_refused))
            .scripted("burst", 3..5, at_a_branch(clean_up::burst))
            .scripted("torn_again_and_again", 5..11, at_a_branch(clean_up::torn_again_and_again))
            .scripted("piled_doubts", [11], at_a_branch(|_, branch| leftovers::piled_doubts(branch))).under(LIMITS)
            .scripted("backlog", [16, 36], at_a_branch(|draw, _| leftovers::backlog(draw.index == 36))).under(LIMITS)
            .scripted("there_and_back", [18, 20, 22], at_a_branch(|draw, _| values::there_and_back(draw))).under(LIMITS)
            // Each branch has enough records that it must still cut its log after the last retry.
            .scripted("last_retry", [19, 21],
                at_a_branch(|draw, _| leftovers::one_after_another(draw.index == 19, 9, 11_000)))
                .under(LIMITS)
            .scripted("lost_votes", [23], at_a_branch(clean_up::lost_votes)).under(LIMITS)
            .random("many_lives", [24, 25, 26, 27, 28, 33], at_a_branch(|draw, _| restarts::many_lives(draw)))
                .under(LIMITS)
            .scripted("one_commit_stays", [29], at_a_branch(clean_up::one_commit_stays)).under(LIMITS)
            .scripted("longest_doubts", [30], at_a_branch(|_, _| leftovers::one_after_another(true, 1, LAST_HEAL_MS)))
                .under(LIMITS)
            .random("missing_votes", [31, 35], at_a_branch(|draw, _| network::missing_votes(draw)))
            .random("new_lives", [32], at_a_branch(|draw, _| restarts::new_lives(draw)))
            .scripted("replayed", [34], at_a_branch(|draw, _| network::replayed(draw)))
            .random("short_contacts", 37.., at_a_branch(|draw, _| leftovers::short_contacts(draw)))
            .random("any_faults", 0.., at_a_branch(|draw, _| anything(draw))).under(LIMITS)
            .triggered(&scenarios::allowed(), 60, Schedules::Any(|_| contract::ANSWER_MS + contract::SETTLE_MS)),

        promise("a_transfer_after_a_restart_is_a_new_one", rules::later_ones_commit, &[AFTER_CRASH])
            .numbered(12)
            .scripted("most_lives", [10], restarts::most_lives).under(LIMITS)
            .scripted("busy_life", [11], restarts::busy_life).under(LIMITS)
            .scripted("echoes", 12..20, leftovers::echoes)
            .random("new_lives", 0.., restarts::new_lives)
            .search("after_crashes",
                look(nodes, || small::and_another(small::crashes(COORDINATOR)), all_but_the_first_commit)),

        promise(TRUTH, rules::everything, &[COMMITTED])
            .numbered(20)
            .scripted("most_lives", [10], restarts::most_lives).under(LIMITS)
            .scripted("busy_life", [11], restarts::busy_life).under(LIMITS)
            .scripted("echoes", 12..20, leftovers::echoes)
            .random("new_lives", 0.., restarts::new_lives)
            .search("late_or_down", look(nodes, small::late_or_without_coordinator, || Books::new(Property::Truth, 0)))
            .played_by(|seen, counts| in_play(seen, counts, Property::Truth)),

        promise(ATOMIC, rules::everything, &[COMMITTED, RESTARTED])
            .numbered(55)
            .random("any_faults", 0..27, anything)
            .random("short_contacts", 27..39, with_extremes(leftovers::short_contacts))
            .scripted("overtaken", 39.., leftovers::overtaken)
            .extremes(&scenarios::allowed(), Counts::USUAL)
            .triggered(&scenarios::allowed(), 180, Schedules::Any(|_| contract::ANSWER_MS + contract::SETTLE_MS))
            .search("one_transfer", look(nodes, small::one_transfer, atomicity))
            .played_by(|seen, counts| in_play(seen, counts, Property::Atomicity)),

        promise(NETWORK, rules::everything, &[COMMITTED, LOST])
            // The rules of these four promises accept a branch that stays in doubt. This one does not.
            .scripted("commit_is_heard", runs(1), first_steps::one_transfer).under(COMMIT)
            .scripted("abort_is_heard", runs(1), first_steps::one_refusal).under(REFUSAL)
            .scripted("commit_is_heard_after_a_restart", runs(1), first_steps::restart_with_an_open_commit)
                .under(DECISION)
            .scripted("last_branch_is_told", runs(1), first_steps::restart_with_an_open_commit).under(LOG_KEPT)
            .scripted("decision_lost", runs(2), first_steps::decision_lost)
            .scripted("slow_vote", runs(5), first_steps::slow_vote)
            .random("short_faults", runs(12), first_steps::short_faults),

        gathered(BRANCH_CRASHES, &[COMMITTED, RESTARTED]),
        gathered(CRASHES, &[COMMITTED, RESTARTED]),
        gathered(LIMITS, &[COMMITTED]),
    ]
}
