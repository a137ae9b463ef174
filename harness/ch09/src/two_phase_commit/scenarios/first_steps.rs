//! Short runs of two-phase commit, most with a single fault. Checks run them first, so that a common mistake gets a
//! short counterexample.
//!
//! The term *in doubt* is defined in `two_phase_commit/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::{Fault, Pick, Span, When};

use super::building_blocks::{
    ACCOUNT, Bank, Entry, HEAL_MS, OTHER_ACCOUNT, PREPARE_SENT_MS, RESTART_MS, START_MS, Schedule, TORN_RECORD, Vote,
    account_refused_by, block_to_branch, links_of,
};
use crate::two_phase_commit::world::coordinator;

/// When the short faults of this file end.
const EARLY_HEAL_MS: u64 = 1_500;

/// One transfer, and no fault. Finds nodes that don't get through the two phases at all.
pub fn one_transfer(_: &mut Draw) -> Schedule {
    let bank = Bank::with_branches(2);
    bank.schedule_without_faults([bank.transfer(ACCOUNT).at_ms(START_MS)])
}

/// Sixty transfers, and no fault. The check needs a run with at least fifty. Finds a node that never truncates its log.
pub fn sixty_transfers(_: &mut Draw) -> Schedule {
    const INTERVAL_MS: u64 = 20;
    let bank = Bank::with_branches(2);
    bank.schedule_without_faults((0..60).map(|nth| bank.transfer(ACCOUNT).at_ms(START_MS + INTERVAL_MS * nth)))
}

/// One of three branches refuses a transfer, and none refuses the next one. Finds a coordinator that overlooks a no,
/// and a branch that refuses too much.
pub fn one_refusal(draw: &mut Draw) -> Schedule {
    let bank = Bank::with_branches(3);
    let refusing = draw.case(&bank.branches);
    bank.schedule_without_faults([
        bank.transfer(account_refused_by(refusing)).at_ms(START_MS),
        bank.transfer(ACCOUNT).at_ms(START_MS + 100),
    ])
}

/// The first messages of two transfers arrive again a little later. Finds a branch that applies a commit twice.
pub fn copies(Draw { random, .. }: &mut Draw) -> Schedule {
    const DUPLICATES_PER_LINK: u32 = 4;
    let bank = Bank::with_branches(2);
    let second_ms = random.pick(&[START_MS, START_MS + 200]);
    let mut entries = vec![bank.transfer(ACCOUNT).at_ms(START_MS), bank.transfer(ACCOUNT + 1).at_ms(second_ms)];
    for (from, to) in bank.branches.iter().copied().flat_map(links_of) {
        for nth in 1..=DUPLICATES_PER_LINK {
            entries.push(at(0).duplicate(message(from, to, nth), random.random_range(0..60)));
        }
    }
    bank.schedule(entries, EARLY_HEAL_MS)
}

/// One vote is slow, so the other branch may ask for the outcome before there is one. Finds a coordinator that replies
/// "aborted" and commits afterwards.
pub fn slow_vote(draw: &mut Draw) -> Schedule {
    // The timeouts of a solution are unknown, so the delays are spread over the time for an answer.
    let delay_ms = draw.case(&[70, 150, 250, 450, 850]);
    let bank = Bank::with_branches(2);
    let branch = bank.random_branch(&mut draw.random);
    let slow = at(0).delay_link_for(branch, coordinator(), delay_ms, EARLY_HEAL_MS);
    bank.schedule([bank.transfer(ACCOUNT).at_ms(START_MS), slow], EARLY_HEAL_MS)
}

/// This branch hears the request to vote, and then nothing for a while. The other branch's vote determines whether it
/// misses a commit or an abort. Another transfer follows the fault.
fn misses_the_decision(draw: &Draw, bank: &Bank, branch: NodeId) -> Schedule {
    let other_vote = draw.case(&[Vote::Yes, Vote::No]);
    let entries = [
        bank.transfer(other_vote.account_at(bank.other_branch(branch))).at_ms(START_MS),
        block_to_branch(branch, START_MS + PREPARE_SENT_MS..EARLY_HEAL_MS),
        bank.transfer(ACCOUNT + 1).at_ms(EARLY_HEAL_MS + 100),
    ];
    bank.schedule(entries, EARLY_HEAL_MS)
}

/// A branch that has voted yes misses the decision. Finds nodes that neither repeat a decision nor ask for it again.
pub fn decision_lost(draw: &mut Draw) -> Schedule {
    let bank = Bank::with_branches(2);
    let branch = bank.random_branch(&mut draw.random);
    misses_the_decision(draw, &bank, branch)
}

/// A branch that has voted yes misses the decision, and restarts. Finds a branch whose vote is not durable, or that
/// does not ask for the decision after a restart.
pub fn restart_in_doubt(draw: &mut Draw) -> Schedule {
    let bank = Bank::with_branches(2);
    let branch = bank.random_branch(&mut draw.random);
    // Any time after the vote that lets the branch come back before it can hear the decision.
    let in_doubt_ms = draw.random.random_range(START_MS + 30..EARLY_HEAL_MS - 100);
    let mut schedule = misses_the_decision(draw, &bank, branch);
    schedule.entries.push(at(in_doubt_ms).crash_for(branch, RESTART_MS));
    schedule
}

/// A branch misses a commit, and the coordinator restarts before that branch has acknowledged it. Finds a coordinator
/// that drops a decision from its log too early.
pub fn restart_with_an_open_commit(draw: &mut Draw) -> Schedule {
    let mut schedule = decision_lost(draw);
    schedule.entries.push(at(EARLY_HEAL_MS - 200).crash_for(coordinator(), RESTART_MS));
    schedule
}

/// The coordinator crashes when it has asked for the votes, and stays down. Finds a branch that decides alone.
pub fn coordinator_down(draw: &mut Draw) -> Schedule {
    // A coordinator may send its two requests late, so the second case counts messages instead of time.
    let after_the_requests = draw.case(&[When::At(START_MS + PREPARE_SENT_MS), When::BeforeSend(3)]);
    let bank = Bank::with_branches(2);
    let entries =
        [bank.transfer(ACCOUNT).at_ms(START_MS), at(0).crash_when(coordinator(), after_the_requests, Some(HEAL_MS))];
    bank.schedule(entries, HEAL_MS)
}

/// A few transfers while messages are lost, reordered and duplicated, and one more when that is over. Finds missing
/// retries, and handlers that are not idempotent.
pub fn short_faults(Draw { random, .. }: &mut Draw) -> Schedule {
    const REFUSAL_PROBABILITY: f64 = 0.2;
    const FAULT_PROBABILITY: f64 = 0.7;
    let bank = Bank::with_branches(random.random_range(2..=4));
    let interval_ms = random.pick(&[0, 15, 200]);
    let transfers: u32 = random.random_range(1..=5);
    let mut entries = Vec::new();
    for nth in 0..transfers {
        let is_refused = random.random_bool(REFUSAL_PROBABILITY);
        let account = if is_refused { account_refused_by(bank.random_branch(random)) } else { ACCOUNT + nth };
        entries.push(bank.transfer(account).by_random_client(random).at_ms(START_MS + interval_ms * u64::from(nth)));
    }
    // The faults begin before the first transfer, after its requests to vote, or amid its votes.
    let span = Span::new(random.pick(&[0, START_MS + PREPARE_SENT_MS, START_MS + 8]), EARLY_HEAL_MS);
    let faults = [
        Fault::Lossy { percent: random.pick(&[10, 30, 60]), span },
        Fault::Duplicating { percent: 50, span },
        Fault::Jittery { up_to_ms: random.pick(&[30, 150, 400]), span },
    ];
    entries.extend(faults.into_iter().filter(|_| random.random_bool(FAULT_PROBABILITY)).map(Entry::Fault));
    entries.push(bank.transfer(OTHER_ACCOUNT).at_ms(EARLY_HEAL_MS + 500));
    bank.schedule(entries, EARLY_HEAL_MS)
}

/// A branch misses a commit and an abort, and hears nothing for several seconds. Finds retries that stop, or that back
/// off without a limit.
pub fn long_silence(draw: &mut Draw) -> Schedule {
    // Whether a backoff is too late depends on when the silence ends.
    let heal_ms = draw.case(&[7_000, 10_000, 13_000, 16_000]);
    let bank = Bank::with_branches(2);
    let branch = bank.random_branch(&mut draw.random);
    let transfers =
        [Vote::Yes, Vote::No].map(|vote| bank.transfer(vote.account_at(bank.other_branch(branch))).at_ms(START_MS));
    let silence = block_to_branch(branch, START_MS + PREPARE_SENT_MS..heal_ms);
    bank.schedule(transfers.into_iter().chain([silence]), heal_ms)
}

/// A branch restarts while it is in doubt about a dozen transfers, and later has to refuse one. Finds a recovery that
/// restores only a part of the state.
pub fn busy_branch_restarts(draw: &mut Draw) -> Schedule {
    let bank = Bank::with_branches(2);
    let branch = bank.random_branch(&mut draw.random);
    let refused = account_refused_by(bank.other_branch(branch));
    let mut schedule = misses_the_decision(draw, &bank, branch);
    let accounts = (OTHER_ACCOUNT..OTHER_ACCOUNT + 6).flat_map(|account| [account, refused]);
    schedule.entries.extend(accounts.map(|account| bank.transfer(account).at_ms(START_MS)));
    schedule.entries.push(at(EARLY_HEAL_MS - 200).crash_for(branch, RESTART_MS));
    schedule.entries.push(bank.transfer(account_refused_by(branch)).at_ms(EARLY_HEAL_MS + 50));
    schedule
}

/// A crash tears one of this node's first records. Later a branch misses a commit, and the node restarts again. Finds a
/// recovery that stops reading at a torn record.
pub fn torn_record(draw: &mut Draw, node: NodeId) -> Schedule {
    const SECOND_REQUEST_MS: u64 = 2_000;
    let torn_sync = draw.case(&[1, 2, 3]);
    let bank = Bank::with_branches(2);
    let entries = [
        bank.transfer(ACCOUNT).at_ms(START_MS),
        at(0).keeping(TORN_RECORD).crash_when(node, When::BeforeSync(torn_sync), Some(RESTART_MS)),
        bank.transfer(OTHER_ACCOUNT).at_ms(SECOND_REQUEST_MS),
        block_to_branch(bank.other_branch(node), SECOND_REQUEST_MS + PREPARE_SENT_MS..HEAL_MS),
        at(SECOND_REQUEST_MS + 400).crash_for(node, RESTART_MS),
    ];
    bank.schedule(entries, HEAL_MS)
}
