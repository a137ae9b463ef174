//! Scenarios for log truncation in two-phase commit: many transfers, and faults that get in the way of cleaning up.
//!
//! At the end of each run, every disk must be small again. Each scenario is given the branch (the participant) that its
//! faults hit.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, n};
use rand::RngExt;
use sim::When;
use sim::disk::Keep;

use super::building_blocks::{
    ACCOUNT, Bank, Entry, FIRST_CLIENT, HEAL_MS, MAX_BURST, MAX_TRANSFERS, MIN_INTERVAL_MS, PREPARE_SENT_MS,
    RESTART_MS, SECOND_CLIENT, START_MS, Schedule, TORN_RECORD, VOTE_SENT_MS, account_refused_by, block_from_branch,
    block_to_branch, transfer, with_replay,
};
use super::values::with_extreme_amounts;
use crate::two_phase_commit::contract::{ANSWER_MS, MESSAGE_LIFE_MS, SETTLE_MS};
use crate::two_phase_commit::world::{Ask, coordinator};

/// A start for transfers at which the nodes have been up for longer than they get to settle.
const LATE_START_MS: u64 = 10_000;

/// Draws the branch that the faults of a scenario hit. Half of the runs get extreme amounts.
pub fn at_a_branch(scenario: fn(&mut Draw, NodeId) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    with_extreme_amounts(move |draw| {
        let branch = Bank::with_branches(2).random_branch(&mut draw.random);
        scenario(draw, branch)
    })
}

/// One client's transfers, on four accounts in turn. Every fourth transfer of the first client is refused.
struct Series {
    client: u16,
    count: u64,
    from_ms: u64,
    interval_ms: u64,
}

impl Series {
    fn entries(self, bank: &Bank) -> Vec<Entry> {
        // The second client has accounts of its own, and none of them is frozen.
        let client_offset = 100 * u32::from(self.client);
        let accounts = [ACCOUNT, ACCOUNT + 1, ACCOUNT + 2, account_refused_by(n(3))].into_iter().cycle();
        let times_ms = (0..self.count).map(|nth| self.from_ms + nth * self.interval_ms);
        let entry = |(account, at_ms)| bank.transfer(account + client_offset).by_client(self.client).at_ms(at_ms);
        accounts.zip(times_ms).map(entry).collect()
    }
}

/// A branch applies some commits, and can't acknowledge them until no message about them is in flight. More transfers
/// follow. Finds a branch that acknowledges only what it still remembers, so that the coordinator keeps its log
/// forever.
pub fn late_acknowledgements(draw: &mut Draw, branch: NodeId) -> Schedule {
    let bank = Bank::with_branches(2);
    let burst_ms = 50;
    let voted_ms = burst_ms + draw.random.random_range(VOTE_SENT_MS - 1..=VOTE_SENT_MS + 1);
    let heal_ms = 6_000;
    let mut entries = Series { client: FIRST_CLIENT, count: 4, from_ms: burst_ms, interval_ms: 0 }.entries(&bank);
    entries.extend(Series { client: SECOND_CLIENT, count: 40, from_ms: 100, interval_ms: 120 }.entries(&bank));
    entries.push(block_from_branch(branch, voted_ms..voted_ms + MESSAGE_LIFE_MS + 500));
    bank.schedule(entries, heal_ms)
}

/// Twelve transfers, more than the records that a settled disk may hold, are all refused. Finds a node that truncates
/// its log only after a commit.
pub fn all_refused(_: &mut Draw, _: NodeId) -> Schedule {
    let bank = Bank::with_branches(2);
    bank.schedule_without_faults((1..=12).map(|nth| bank.transfer(account_refused_by(n(3))).at_ms(100 * nth)))
}

/// All transfers come at once. A branch crashes while it remembers them, or while it waits for all their decisions
/// because the coordinator is down. Finds a branch that does not clean up what it has recovered from its disk.
pub fn burst(draw: &mut Draw, branch: NodeId) -> Schedule {
    const FAULTS_MS: u64 = 2_000;
    let is_coordinator_down = draw.case(&[false, true]);
    let bank = Bank::with_branches(2);
    let crash_ms = LATE_START_MS + draw.random.random_range(100..=FAULTS_MS - 100);
    let mut entries = Series { client: FIRST_CLIENT, count: 60, from_ms: LATE_START_MS, interval_ms: 0 }.entries(&bank);
    entries.push(at(crash_ms).crash_for(branch, 100));
    if is_coordinator_down {
        entries.push(at(LATE_START_MS + PREPARE_SENT_MS).crash_for(coordinator(), FAULTS_MS));
    }
    bank.schedule(entries, LATE_START_MS + FAULTS_MS)
}

/// A node crashes again and again in the middle of writing a record. Finds a node on whose disk torn records pile up.
pub fn torn_again_and_again(draw: &mut Draw, branch: NodeId) -> Schedule {
    /// More than the records that a settled disk may hold.
    const CRASHES: u32 = 12;
    let mut cases = draw.cases();
    let node = cases.next(&[branch, coordinator()]);
    let syncs_per_crash = cases.next(&[1, 2, 3]);
    // A coordinator decides as soon as it is back. A branch is not asked again until the wait for the last vote is
    // over.
    let heal_ms = if node == coordinator() { 600 } else { 6_000 };
    let bank = Bank::with_branches(2);
    // With this interval, all twelve transfers begin well before the faults end.
    let transfers = Series { client: FIRST_CLIENT, count: CRASHES.into(), from_ms: 50, interval_ms: heal_ms / 15 };
    let mut entries = transfers.entries(&bank);
    for nth in 1..=CRASHES {
        entries.push(at(0).keeping(TORN_RECORD).crash_when(
            node,
            When::BeforeSync(nth * syncs_per_crash),
            Some(RESTART_MS),
        ));
    }
    bank.schedule(entries, heal_ms)
}

/// As many transfers as possible use one account. A branch hears the first ones again, and restarts after the last one.
/// Finds a branch that keeps something on disk for each transfer, or has room for too few finished ones.
pub fn one_account(_: &mut Draw, branch: NodeId) -> Schedule {
    let bank = Bank::with_branches(2);
    let request_ms = |nth: u32| LATE_START_MS + MIN_INTERVAL_MS * u64::from(nth);
    let restart_ms = request_ms(MAX_TRANSFERS) + 100;
    let mut entries: Vec<_> = (0..MAX_TRANSFERS).map(|nth| bank.transfer(ACCOUNT).at_ms(request_ms(nth))).collect();
    entries.push(at(restart_ms).crash_for(branch, RESTART_MS));
    with_replay(bank.schedule(entries, restart_ms + 100), branch)
}

/// A thousand transfers come in series of uneven lengths, with time to settle after each. Every other one is refused, so
/// no range of numbers describes the commits. Finds a node that keeps a byte, or even a bit, for each finished transfer.
pub fn few_and_many() -> Schedule {
    /// The numbers of pairs of a committed and a refused transfer. Three series make 100 transfers.
    const PAIRS: [u64; 6] = [17, 22, 11, 431, 12, 7];
    let bank = Bank::with_branches(2);
    let refused = bank.transfer(account_refused_by(n(3)));
    let mut entries = Vec::new();
    let mut from_ms = START_MS;
    for pairs in PAIRS {
        let series =
            |at_ms, transfer, times| at(at_ms).ask_repeatedly(coordinator(), Ask(transfer), times, 2 * MIN_INTERVAL_MS);
        entries.push(series(from_ms, bank.transfer(ACCOUNT), pairs));
        entries.push(series(from_ms + MIN_INTERVAL_MS, refused.clone(), pairs));
        from_ms += pairs * 2 * MIN_INTERVAL_MS + ANSWER_MS + SETTLE_MS;
    }
    let mut schedule = bank.schedule_without_faults(entries);
    schedule.setup.end_ms = from_ms;
    schedule
}

/// A branch's votes are lost during two bursts and a stream of transfers, and it restarts after the bursts. Each
/// transfer of the bursts has its own account. Finds a branch that stores accounts that have only seen an abort.
pub fn lost_votes(_: &mut Draw, branch: NodeId) -> Schedule {
    const BURSTS_MS: [u64; 2] = [50, 70];
    const IN_BURSTS: u32 = 2 * MAX_BURST;
    /// Large account numbers take the most room on a disk.
    const LARGE_ACCOUNT: u32 = 1 << 31;
    let bank = Bank::with_branches(2);
    // The last transfer begins at about 2,200 ms, so only the last few can commit without a retry.
    let heal_ms = 2_150;
    let mut entries = Vec::new();
    for nth in 0..IN_BURSTS {
        entries.push(bank.transfer(LARGE_ACCOUNT + nth).at_ms(BURSTS_MS[(nth / MAX_BURST) as usize]));
    }
    // The stream begins a second after the bursts, which keeps the run within 150 transfers a second.
    for nth in IN_BURSTS..MAX_TRANSFERS {
        entries.push(bank.transfer(LARGE_ACCOUNT + IN_BURSTS).at_ms(START_MS + MIN_INTERVAL_MS * u64::from(nth)));
    }
    entries.push(block_from_branch(branch, 0..heal_ms));
    // By this time the requests to vote of the second burst have arrived.
    entries.push(at(BURSTS_MS[1] + 15).keeping(Keep::Everything).crash_for(branch, 1));
    bank.schedule(entries, heal_ms)
}

/// `n2` does not hear of the first commit, while all other transfers finish without it. Every node crashes three times.
/// Finds a log compaction that loses the one open commit, or that is not safe against a crash.
pub fn one_commit_stays(_: &mut Draw, _: NodeId) -> Schedule {
    /// Large account numbers take the most room on a disk. The margin fits one for each transfer.
    const LARGE_ACCOUNT: u32 = u32::MAX - 400;
    let bank = Bank::with_branches(3);
    let first_ms = 5;
    let mut entries = vec![transfer(LARGE_ACCOUNT, &[n(2), n(3)]).at_ms(first_ms)];
    for nth in 1..MAX_TRANSFERS {
        entries.push(transfer(LARGE_ACCOUNT + nth, &[n(3), n(4)]).at_ms(first_ms + MIN_INTERVAL_MS * u64::from(nth)));
    }
    entries.push(block_to_branch(n(2), first_ms + PREPARE_SENT_MS..HEAL_MS));
    // `Halfway` waits from the given time until the node is in the middle of several writes.
    let compacting_a_short_log = When::Halfway(100);
    let compacting_a_long_log = When::Halfway(1_700);
    let after_all_transfers = When::At(HEAL_MS - 100);
    for node in [coordinator(), n(2), n(3), n(4)] {
        for when in [compacting_a_short_log, compacting_a_long_log, after_all_transfers] {
            entries.push(at(0).keeping(Keep::First(1)).crash_when(node, when, Some(1)));
        }
    }
    bank.schedule(entries, HEAL_MS)
}
