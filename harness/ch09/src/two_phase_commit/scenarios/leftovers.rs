//! Scenarios of two-phase commit in which a restart or the end of an outage meets what earlier transfers have left
//! behind: messages in flight, or a backlog of unfinished transfers.
//!
//! A commit is *open* until every branch has acknowledged it.
//!
//! The term *in doubt* is defined in `two_phase_commit/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, message, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::disk::Keep;
use sim::{Pick, When};

use super::building_blocks::{
    ACCOUNT, Bank, FIRST_CLIENT, HEAL_MS, MAX_DELAY_MS, MAX_TRANSFERS, PREPARE_SENT_MS, RESTART_MS, Restarts,
    SECOND_CLIENT, START_MS, Schedule, TORN_RECORD, VOTE_SENT_MS, Vote, account_refused_by, block_from_branch,
    block_to_branch, links_of, transfer,
};
use crate::two_phase_commit::contract::{LAST_HEAL_MS, MAX_BRANCHES};
use crate::two_phase_commit::world::coordinator;

/// The coordinator restarts between two transfers, and a branch may restart too. All messages about the first transfer
/// arrive again while the second waits for a vote, or for acknowledgements. The first may have been refused.
///
/// Finds a coordinator that takes a vote or an acknowledgement from before its restart for one about the new transfer.
pub fn echoes(draw: &mut Draw) -> Schedule {
    const SECOND_MS: u64 = 1_500;
    const BEFORE_PREPARE_MS: u64 = SECOND_MS;
    const AFTER_PREPARE_MS: u64 = SECOND_MS + PREPARE_SENT_MS;
    const DUPLICATES_PER_LINK: u32 = 3;
    /// The duplicates arrive shortly after the second transfer has begun.
    const DUPLICATE_AFTER_MS: u64 = SECOND_MS - START_MS + 40;
    let mut cases = draw.cases();
    let first_vote = cases.next(&[Vote::Yes, Vote::No]);
    let blocked_from_ms = cases.next(&[BEFORE_PREPARE_MS, AFTER_PREPARE_MS]);
    let restarts = cases.next(&[Restarts::Coordinator, Restarts::Both]);

    let bank = Bank::with_branches(2);
    let blocked = bank.random_branch(&mut draw.random);
    let other = bank.other_branch(blocked);
    let mut entries = vec![
        bank.transfer(first_vote.account_at(blocked)).at_ms(START_MS),
        bank.transfer(ACCOUNT + 1).at_ms(SECOND_MS),
    ];
    for node in restarts.nodes(other) {
        entries.push(at(SECOND_MS - 100).crash_for(node, RESTART_MS));
    }
    entries.push(block_to_branch(blocked, blocked_from_ms..HEAL_MS));
    // The other branch is still in doubt about the second transfer when the duplicates arrive.
    entries.push(block_to_branch(other, AFTER_PREPARE_MS..SECOND_MS + 300));
    for (from, to) in bank.branches.iter().copied().flat_map(links_of) {
        for nth in 1..=DUPLICATES_PER_LINK {
            entries.push(at(0).duplicate(message(from, to, nth), DUPLICATE_AFTER_MS));
        }
    }
    bank.schedule(entries, HEAL_MS)
}

/// Why the transfer in [`overtaken`] is aborted.
#[derive(Clone, Copy, PartialEq)]
enum AbortCause {
    /// The other branch votes no, and the delayed request arrives soon after.
    RecentRefusal,
    /// The other branch votes no, and the delayed request arrives much later.
    OldRefusal,
    CoordinatorRestart,
    VoteTimeout,
}

/// A request to vote is delayed, and the abort overtakes it. Before the request arrives, either node may restart, and
/// there may be a newer transfer. Finds a branch that forgets the abort, votes yes, and then stays in doubt.
pub fn overtaken(draw: &mut Draw) -> Schedule {
    use AbortCause::{CoordinatorRestart, OldRefusal, RecentRefusal, VoteTimeout};
    let mut cases = draw.cases();
    let cause = cases.next(&[RecentRefusal, OldRefusal, CoordinatorRestart, VoteTimeout]);
    let restarts = cases.next(&[Restarts::Nobody, Restarts::Branch, Restarts::Coordinator, Restarts::Both]);
    abort_overtakes_the_request(draw, cause, restarts)
}

/// Like [`overtaken`], for the stages before the coordinator crashes: only the given nodes restart.
pub fn late_request(draw: &mut Draw, restarts: Restarts) -> Schedule {
    let cause = draw.case(&[AbortCause::RecentRefusal, AbortCause::OldRefusal, AbortCause::VoteTimeout]);
    abort_overtakes_the_request(draw, cause, restarts)
}

fn abort_overtakes_the_request(draw: &mut Draw, cause: AbortCause, restarts: Restarts) -> Schedule {
    use AbortCause::{CoordinatorRestart, OldRefusal, RecentRefusal, VoteTimeout};
    /// A request may carry a deadline, so some are only a little late.
    const SHORT_DELAY_MS: u64 = 90;
    let random = &mut draw.random;
    let bank = Bank::with_branches(2);
    let branch = bank.random_branch(random);
    let medium_delay_ms = random.random_range(200..900);
    let delay_ms = match cause {
        RecentRefusal | CoordinatorRestart => SHORT_DELAY_MS,
        OldRefusal => medium_delay_ms,
        VoteTimeout => MAX_DELAY_MS,
    };
    let arrival_ms = START_MS + delay_ms;
    let other_vote = if matches!(cause, RecentRefusal | OldRefusal) { Vote::No } else { Vote::Yes };
    let mut entries = vec![
        bank.transfer(other_vote.account_at(bank.other_branch(branch))).at_ms(START_MS),
        at(0).delay(message(coordinator(), branch, 1), delay_ms),
    ];
    if cause == CoordinatorRestart {
        entries.push(at(START_MS + 10).crash_for(coordinator(), 1));
    }
    // The restarts come first, and the newer transfer just after them. It has time for three messages in a row, so its
    // decision can arrive before the delayed request.
    for node in restarts.nodes(branch).into_iter().rev() {
        entries.push(at(arrival_ms - 40).crash_for(node, 1));
    }
    if random.random_bool(0.5) {
        entries.push(bank.transfer(ACCOUNT + 1).at_ms(arrival_ms - 35));
    }
    bank.schedule(entries, arrival_ms)
}

/// Of 300 transfers, one branch hears only the requests to vote, and the other can send only its votes. So all of them
/// stay open. Finds a node that has room for too few open transfers: in its log if it restarts, and otherwise in
/// memory.
pub fn backlog(draw: &mut Draw) -> Schedule {
    const BURSTS: u32 = 6;
    const BURST_SIZE: u32 = MAX_TRANSFERS / BURSTS;
    /// At most three bursts fall into one second, which makes the contract's 150 transfers.
    const BURST_INTERVAL_MS: u64 = 340;
    const EXTRA_LATENCY_US: u64 = 7_000;
    let has_restarts = draw.case(&[false, true]);

    let bank = Bank::with_branches(2);
    let in_doubt = n(2);
    let muted = n(3);
    let burst_ms = |burst: u32| 50 + BURST_INTERVAL_MS * u64::from(burst);
    // The last burst is at 1,750 ms. With restarts, the faults last until its answers are due.
    let heal_ms = if has_restarts { 2_800 } else { 1_900 };
    let mut entries: Vec<_> =
        (0..MAX_TRANSFERS).map(|nth| bank.transfer(ACCOUNT).at_ms(burst_ms(nth / BURST_SIZE))).collect();
    for burst in 0..BURSTS {
        let voted_ms = burst_ms(burst) + 20;
        let until_ms = if burst + 1 < BURSTS { burst_ms(burst + 1) } else { heal_ms };
        entries.push(block_to_branch(in_doubt, burst_ms(burst) + PREPARE_SENT_MS..until_ms));
        entries.push(block_from_branch(muted, voted_ms..until_ms));
    }
    if has_restarts {
        // Each node crashes in the middle of a larger write, if it makes one, and once more with the whole backlog.
        let last_burst_ms = burst_ms(BURSTS - 1);
        let decided_ms = last_burst_ms + 30;
        for (node, from_ms) in [(in_doubt, last_burst_ms), (muted, last_burst_ms), (coordinator(), decided_ms)] {
            entries.push(at(0).keeping(Keep::First(1)).crash_when(node, When::Halfway(from_ms), Some(1)));
            entries.push(at(heal_ms - 20).crash_for(node, RESTART_MS));
        }
    }
    let mut schedule = bank.schedule(entries, heal_ms);
    // The muted branch is far away. So its vote gets through even if it is asked after the other has voted.
    schedule.setup.latency_us = (1_000, 3_000);
    schedule.setup.longer_us = links_of(muted).map(|(from, to)| (from, to, EXTRA_LATENCY_US)).to_vec();
    schedule
}

/// The coordinator crashes after each of four bursts, and a branch can't ask about them. Then that branch restarts. A
/// fifth burst comes just after the last fault. Finds a branch that can't hold, recover or resolve more than 256
/// doubts.
pub fn piled_doubts(branch: NodeId) -> Schedule {
    const FULL_BURSTS: u64 = 4;
    /// Four such bursts leave 264 doubts.
    const BURST_SIZE: u64 = 66;
    const TRANSFERS: u64 = FULL_BURSTS * BURST_SIZE + 16;
    /// At most two bursts fall into one second, which stays below the contract's 150 transfers.
    const BURST_INTERVAL_MS: u64 = 505;
    let bank = Bank::with_branches(2);
    let burst_ms = |burst: u64| 50 + BURST_INTERVAL_MS * burst;
    let heal_ms = burst_ms(FULL_BURSTS) - 60;
    let mut entries: Vec<_> =
        (0..TRANSFERS).map(|nth| bank.transfer(ACCOUNT).at_ms(burst_ms(nth / BURST_SIZE))).collect();
    for burst in 0..FULL_BURSTS {
        entries.push(at(burst_ms(burst) + PREPARE_SENT_MS).crash_for(coordinator(), RESTART_MS));
    }
    entries.push(block_from_branch(branch, 0..heal_ms));
    entries.push(at(heal_ms - 20).crash_for(branch, RESTART_MS));
    bank.schedule(entries, heal_ms)
}

/// A burst of transfers involves every branch of the largest bank. The last branch hears only the requests to vote, and
/// the coordinator restarts. Finds a coordinator that recovers only a part of so large a backlog.
pub fn wide_backlog(draw: &mut Draw) -> Schedule {
    /// The contract's limit for a run. A transfer has one posting for each of its branches.
    const MAX_POSTINGS: u32 = 600;
    const TRANSFERS: u32 = MAX_POSTINGS / MAX_BRANCHES as u32;
    let bank = Bank::with_branches(MAX_BRANCHES);
    let branches = bank.shuffled_branches(&mut draw.random);
    let burst_ms = 5;
    // Just after the slowest round trip, which brings the last vote.
    let decided_ms = burst_ms + 21;
    let heal_ms = 400;
    let mut entries: Vec<_> = (0..TRANSFERS).map(|nth| transfer(ACCOUNT + nth, &branches).at_ms(burst_ms)).collect();
    entries.push(block_to_branch(bank.branches[MAX_BRANCHES - 1], burst_ms + PREPARE_SENT_MS..heal_ms));
    entries.push(at(decided_ms).crash_for(coordinator(), RESTART_MS));
    bank.schedule(entries, heal_ms)
}

/// For how long after the start of a transfer each direction of a branch's link works.
#[derive(Clone, Copy)]
struct Contact {
    incoming_ms: u64,
    outgoing_ms: u64,
}

// A message takes up to 10 ms, so the decision leaves after 20 ms and its acknowledgement after 30 ms. Both times have
// 15 ms to spare.
const DECISION_SENT_MS: u64 = 35;
const ACKNOWLEDGEMENT_SENT_MS: u64 = 45;

/// The contacts of [`short_contacts`], with their weights. Only the last one is sure to be long enough for both phases.
const CONTACTS: [(u32, Contact); 4] = [
    (1, Contact { incoming_ms: PREPARE_SENT_MS, outgoing_ms: VOTE_SENT_MS }),
    (1, Contact { incoming_ms: PREPARE_SENT_MS, outgoing_ms: ACKNOWLEDGEMENT_SENT_MS }),
    (1, Contact { incoming_ms: DECISION_SENT_MS, outgoing_ms: VOTE_SENT_MS }),
    (2, Contact { incoming_ms: DECISION_SENT_MS, outgoing_ms: ACKNOWLEDGEMENT_SENT_MS }),
];

/// Links work only for a moment at each transfer, and each branch gets a different part of its messages through. So new
/// transfers finish while old ones stay open, across many restarts. Messages may also arrive again much later.
///
/// Finds a node that assumes that transfers finish in order, or that a restart of the coordinator ends the older ones.
pub fn short_contacts(draw: &mut Draw) -> Schedule {
    const REFUSAL_PROBABILITY: f64 = 0.1;
    const COORDINATOR_RESTART_PROBABILITY: f64 = 0.7;
    const BRANCH_RESTART_PROBABILITY: f64 = 0.3;
    /// Longer than the lifetime of a message.
    const LAST_PAUSE_MS: u64 = 2_600;
    let transfers = draw.case(&[5, 8, 14]);

    let random = &mut draw.random;
    let bank = Bank::with_branches(3);
    let mut now_ms = 50;
    let mut entries = Vec::new();
    for nth in 0..transfers {
        let pause_ms =
            if nth + 1 == transfers { LAST_PAUSE_MS } else { random.weighted(&[(2, 90), (1, 270), (1, 830)]) };
        let next_ms = now_ms + pause_ms;
        let account = if random.random_bool(REFUSAL_PROBABILITY) { account_refused_by(n(2)) } else { ACCOUNT + nth };
        let client = random.random_range(FIRST_CLIENT..=SECOND_CLIENT);
        let involved = &bank.branches[..random.random_range(2..=3)];
        entries.push(transfer(account, involved).by_client(client).at_ms(now_ms));
        for &branch in &bank.branches {
            let contact = random.weighted(&CONTACTS);
            entries.push(block_to_branch(branch, now_ms + contact.incoming_ms..next_ms));
            entries.push(block_from_branch(branch, now_ms + contact.outgoing_ms..next_ms));
        }
        let branch = bank.random_branch(random);
        for (node, probability) in
            [(coordinator(), COORDINATOR_RESTART_PROBABILITY), (branch, BRANCH_RESTART_PROBABILITY)]
        {
            // The node restarts just after this contact, or just before the next one.
            let restart_ms = random.pick(&[now_ms + 50, next_ms - 30]);
            if random.random_bool(probability) {
                entries.push(at(restart_ms).crash_for(node, RESTART_MS));
            }
        }
        now_ms = next_ms;
    }
    let duplicating_links = links_of(bank.random_branch(random));
    let duplicates_per_link = random.pick(&[0, 40]);
    for (from, to) in duplicating_links {
        for nth in 1..=duplicates_per_link {
            entries.push(at(0).duplicate(message(from, to, nth), random.random_range(0..MAX_DELAY_MS)));
        }
    }
    bank.schedule(entries, now_ms)
}

/// The fate of the votes of a branch that has lost contact.
#[derive(Clone, Copy)]
pub enum Votes {
    /// They arrive, because only messages to the branch are lost.
    Arrive,
    /// They are lost in a partition.
    Lost,
}

/// Ten branches lose contact one after another, and are in doubt until the end of the longest outage. Finds a backoff
/// whose pauses grow beyond the time to settle.
pub fn longest_doubts(votes: Votes) -> Schedule {
    StaggeredOutages { votes, transfers_per_branch: 1, heal_ms: LAST_HEAL_MS }.schedule()
}

/// Ten branches lose contact one after another, each with more records than a settled disk may hold. Finds pauses
/// between retries that leave no time to truncate the log after the last one.
pub fn last_retry(draw: &mut Draw) -> Schedule {
    let votes = draw.case(&[Votes::Arrive, Votes::Lost]);
    // A settled disk may hold 8 records. The last branch loses contact at 5,400 ms, so every backoff has seconds to
    // grow.
    StaggeredOutages { votes, transfers_per_branch: 9, heal_ms: 11_000 }.schedule()
}

/// Branches lose contact at different times, each during its own transfers, and all return at `heal_ms`. Their retries
/// are out of step, so for one of them a whole pause between retries begins just before that time.
struct StaggeredOutages {
    votes: Votes,
    transfers_per_branch: usize,
    heal_ms: u64,
}

impl StaggeredOutages {
    fn schedule(self) -> Schedule {
        /// The ten outages begin over 5,400 ms, which is a little more than the time to settle.
        const STAGGER_MS: u64 = 600;
        let bank = Bank::with_branches(11);
        let healthy = bank.branches[0];
        let mut entries = Vec::new();
        for (nth, &branch) in (0..).zip(&bank.branches[1..]) {
            let request_ms = 5 + STAGGER_MS * u64::from(nth);
            let request = transfer(ACCOUNT + nth, &[healthy, branch]).at_ms(request_ms);
            entries.extend(vec![request; self.transfers_per_branch]);
            let outage_ms = request_ms + PREPARE_SENT_MS..self.heal_ms;
            entries.push(match self.votes {
                Votes::Arrive => block_to_branch(branch, outage_ms),
                Votes::Lost => at(outage_ms.start).isolate_for(branch, outage_ms.end - outage_ms.start),
            });
        }
        bank.schedule(entries, self.heal_ms)
    }
}

/// Each of four commits waits for a different branch, and a crash tears a record among them. The branches return one by
/// one, and the coordinator restarts after each. Finds a coordinator that miscounts the torn record when it truncates a
/// part of its log.
pub fn branches_return(draw: &mut Draw) -> Schedule {
    /// The coordinator restarts this long after a branch has returned, which is just before the next one does.
    const RESTART_AFTER_MS: u64 = 1_400;
    let torn_sync = draw.case(&[2, 3, 4, 5]);

    let bank = Bank::with_branches(5);
    let healthy = bank.branches[0];
    let mut returns_ms = [500, 2_000, 3_500, 5_000];
    // The oldest commit always finishes first.
    returns_ms[1..].shuffle(&mut draw.random);
    let heal_ms = 6_500;
    let mut entries =
        vec![at(0).keeping(TORN_RECORD).crash_when(coordinator(), When::BeforeSync(torn_sync), Some(RESTART_MS))];
    for ((nth, &branch), return_ms) in (0..).zip(&bank.branches[1..]).zip(returns_ms) {
        let request_ms = 50 + 100 * u64::from(nth);
        entries.push(transfer(ACCOUNT + nth, &[branch, healthy]).at_ms(request_ms));
        entries.push(block_to_branch(branch, request_ms + PREPARE_SENT_MS..return_ms));
        entries.push(at(return_ms + RESTART_AFTER_MS).crash_for(coordinator(), RESTART_MS));
    }
    bank.schedule(entries, heal_ms)
}
