//! Scenarios of two-phase commit in which the coordinator or a branch (a participant) crashes in the middle of a
//! transfer, and recovers from its disk.
//!
//! A "life" in the name of a scenario is an incarnation of a node: the time from a boot to the next crash.

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::at;
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Pick, Random, Swarm, When};

use super::building_blocks::{
    ACCOUNT, Bank, CENTS, Entry, HEAL_MS, MIN_INTERVAL_MS, OTHER_ACCOUNT, PREPARE_SENT_MS, RESTART_MS, Restarts,
    SECOND_CLIENT, START_MS, Schedule, TORN_RECORD, VOTE_SENT_MS, block_from_branch, block_to_branch, transfer,
    with_replay,
};
use super::values::{has_zero_amounts, set_amounts_to_zero};
use crate::two_phase_commit::contract::{LAST_HEAL_MS, MAX_BRANCHES, MAX_CRASHES, Transfer};
use crate::two_phase_commit::world::coordinator;

/// The coordinator crashes at any step of up to three early transfers. Two more follow, and it may crash again after
/// the first of those. Finds a decision that is not durable, and transaction ids that are used again after a restart.
pub fn new_lives(Draw { random, .. }: &mut Draw) -> Schedule {
    const EARLY_PHASE_MS: u64 = 300;
    const LATER_REQUESTS_MS: [u64; 2] = [1_000, 1_900];
    let bank = Bank::with_branches(random.random_range(2..=4));
    let nodes = bank.branches.len() + 1;
    let random_crashes = Swarm { may_crash: vec![coordinator()], ..Swarm::of(nodes, &[Kind::Crash], EARLY_PHASE_MS) };
    let first_crash = random_crashes.one(Kind::Crash, random);
    let early_transfers = random.pick(&[3, 2, 1]);
    let second_crash_ms = LATER_REQUESTS_MS[0] + random.random_range(4..=400);

    let times_ms = std::iter::repeat_n(START_MS, early_transfers).chain(LATER_REQUESTS_MS);
    let mut entries: Vec<_> =
        (ACCOUNT..).zip(times_ms).map(|(account, at_ms)| bank.transfer(account).at_ms(at_ms)).collect();
    entries.push(first_crash.into());
    if random.random_bool(0.5) {
        entries.push(at(second_crash_ms).crash_for(coordinator(), RESTART_MS));
    }
    bank.schedule(entries, HEAL_MS)
}

/// The coordinator crashes as often as the contract allows, with a transfer in each incarnation. Finds an incarnation
/// number that wraps around or stops growing.
pub fn most_lives(_: &mut Draw) -> Schedule {
    const INTERVAL_MS: u64 = 60;
    /// Two round trips.
    const TRANSFER_MS: u64 = 40;
    let bank = Bank::with_branches(2);
    let request_ms = |nth: u64| 50 + INTERVAL_MS * nth;
    let transfers = (0..=MAX_CRASHES).map(|nth| bank.transfer(ACCOUNT + nth as u32).at_ms(request_ms(nth)));
    let restarts = (0..MAX_CRASHES).map(|nth| at(request_ms(nth) + TRANSFER_MS).crash_for(coordinator(), RESTART_MS));
    bank.schedule(transfers.chain(restarts), HEAL_MS)
}

/// The coordinator restarts after 130 transfers, which the branches still remember, and three more follow. Finds a
/// coordinator that reserves too few transaction ids for an incarnation, such as 100 or 128.
pub fn busy_life(_: &mut Draw) -> Schedule {
    let bank = Bank::with_branches(2);
    // The restart falls into a gap in a steady stream of transfers.
    let before_the_gap = 0..130;
    let after_the_gap = 160..163;
    let request = |nth: u32| bank.transfer(ACCOUNT + nth).at_ms(50 + MIN_INTERVAL_MS * u64::from(nth));
    let mut entries: Vec<_> = before_the_gap.chain(after_the_gap).map(request).collect();
    entries.push(at(1_000).crash_for(coordinator(), RESTART_MS));
    bank.schedule(entries, HEAL_MS)
}

/// The coordinator crashes after it has asked for votes, and is down for three seconds. Finds a branch that has voted
/// yes and then decides alone, after a timeout or a restart.
pub fn coordinator_down_for_seconds(draw: &mut Draw) -> Schedule {
    coordinator_down_for_ms(draw, 3_000)
}

/// As [`coordinator_down_for_seconds`], for a branch with a very long timeout.
pub fn coordinator_down_for_a_minute(draw: &mut Draw) -> Schedule {
    coordinator_down_for_ms(draw, 60_000)
}

/// One case of [`coordinator_down_for_ms`].
struct OutageCase {
    /// A coordinator may ask for votes late, so some runs place the crash by counting messages. They allow for this
    /// many besides the requests to vote. With `None`, the crash is placed by the clock.
    extra_messages: Option<u32>,
    /// Whether the second client asks for the same transfer twice more.
    has_equal_transfers: bool,
    /// Whether the amount at the restarting branch is 0.
    has_zero_amounts: bool,
}

impl OutageCase {
    fn of(draw: &Draw) -> Self {
        // `released_runs.txt` gives the long outage the indices 0, 4, 8 and 12, and the short one the others below 16.
        // So the last four runs allow for 0 to 3 extra messages, and three short outages have equal transfers.
        const RUNS_BY_THE_CLOCK: u64 = 12;
        OutageCase {
            extra_messages: draw.index.checked_sub(RUNS_BY_THE_CLOCK).map(|extra| extra as u32),
            has_equal_transfers: (5..8).contains(&draw.index),
            has_zero_amounts: has_zero_amounts(draw),
        }
    }
}

/// The coordinator crashes after it has asked for votes. While it is down, a branch restarts up to twice.
fn coordinator_down_for_ms(draw: &mut Draw, down_ms: u64) -> Schedule {
    /// Long after the vote, and soon after it.
    const BRANCH_RESTARTS_MS: [u64; 2] = [1_500, 200];
    let case = OutageCase::of(draw);
    let random = &mut draw.random;
    let bank = Bank::with_branches(random.random_range(2..=3));
    let during_the_vote = match case.extra_messages {
        None => When::At(START_MS + random.random_range(2..=12)),
        Some(extra) => When::BeforeSend(bank.branches.len() as u32 + extra + 1),
    };
    let branch = bank.random_branch(random);
    let restarts = if case.has_zero_amounts { 2 } else { random.pick(&[0, 1]) };

    let mut entries =
        vec![bank.transfer(ACCOUNT).at_ms(START_MS), at(0).crash_when(coordinator(), during_the_vote, Some(down_ms))];
    entries.extend(BRANCH_RESTARTS_MS[..restarts].iter().map(|&at_ms| at(at_ms).crash_for(branch, RESTART_MS)));
    if case.has_equal_transfers {
        entries.extend(vec![bank.transfer(ACCOUNT).by_client(SECOND_CLIENT).at_ms(START_MS); 2]);
    }
    let mut schedule = bank.schedule(entries, down_ms);
    if case.has_zero_amounts {
        set_amounts_to_zero(&mut schedule, branch);
    }
    schedule
}

/// One branch of the largest bank votes and then hears nothing, up to the longest outage. Meanwhile the coordinator
/// restarts up to twice. Finds a coordinator that lets a commit expire, or logs only some of its branches.
pub fn unheard_commits(draw: &mut Draw) -> Schedule {
    let heal_ms = draw.case(&[LAST_HEAL_MS, HEAL_MS]);
    let restarts = draw.case(&[0, 1, 2]);
    // The first three runs, one for each number of restarts, hit the branch that a truncated list of branches loses
    // first. Run 1 is the first with a restart.
    let hits_the_last_branch = draw.index < 3;
    let restarts_just_after_deciding = draw.index == 1;

    let bank = Bank::with_branches(MAX_BRANCHES);
    let branch =
        if hits_the_last_branch { bank.branches[MAX_BRANCHES - 1] } else { bank.random_branch(&mut draw.random) };
    let request_ms = 5;
    // The votes are in after at most 20 ms, and the answer is due after 1,000 ms.
    let restarts_ms = [if restarts_just_after_deciding { request_ms + 25 } else { 1_100 }, HEAL_MS - 100];
    let mut entries =
        vec![bank.transfer(ACCOUNT).at_ms(request_ms), block_to_branch(branch, request_ms + PREPARE_SENT_MS..heal_ms)];
    entries.extend(restarts_ms.into_iter().take(restarts).map(|at_ms| at(at_ms).crash_for(coordinator(), RESTART_MS)));
    bank.schedule(entries, heal_ms)
}

/// A crash tears a log record. Much later there is another transfer, and then the same node crashes again. Finds a
/// recovery that stops reading at the torn record, or that repairs the log in a way that is not safe against a crash.
pub fn torn_records(draw: &mut Draw) -> Schedule {
    const SECOND_REQUEST_MS: u64 = 3_200;
    let mut cases = draw.cases();
    let hits_the_coordinator = cases.next(&[false, true]);
    let torn_sync = cases.next(&[1, 2, 3, 4]);
    let kept_of_the_repair = cases.next(&[Keep::First(1), Keep::First(2)]);
    // The first eight runs try each node and each sync without this.
    let interrupts_the_repair = draw.index >= 8;

    let random = &mut draw.random;
    let bank = Bank::with_branches(2);
    let branch = bank.random_branch(random);
    let node = if hits_the_coordinator { coordinator() } else { branch };
    let second_crash_ms = SECOND_REQUEST_MS + random.random_range(400..=1_200);
    let heal_ms = 5_500;
    let mut entries = vec![
        bank.transfer(ACCOUNT).at_ms(START_MS),
        at(0).keeping(TORN_RECORD).crash_when(node, When::BeforeSync(torn_sync), Some(RESTART_MS)),
        bank.transfer(OTHER_ACCOUNT).by_client(SECOND_CLIENT).at_ms(SECOND_REQUEST_MS),
        at(second_crash_ms).keeping(Keep::Everything).crash_for(node, 100),
    ];
    if hits_the_coordinator {
        // If a branch misses the second commit, the coordinator needs the record behind the torn one.
        let around_the_decision_ms = SECOND_REQUEST_MS + random.random_range(8..=16);
        entries.push(block_to_branch(branch, around_the_decision_ms..heal_ms - 500));
    }
    if interrupts_the_repair {
        // A node that repairs its log does so in its next sync.
        entries.push(at(0).keeping(kept_of_the_repair).crash_when(
            node,
            When::BeforeSync(torn_sync + 1),
            Some(RESTART_MS),
        ));
    }
    bank.schedule(entries, heal_ms)
}

/// The accounts and amounts of the transfers in [`many_lives`].
#[derive(Clone, Copy)]
enum Accounts {
    OnePerTransfer,
    /// All transfers add the same amount to the same account.
    Shared,
    /// Two transfers share an account. Their extreme amounts have opposite signs, so they fit a balance whichever are
    /// committed, and in any order.
    ExtremePairs,
}

impl Accounts {
    fn nth_transfer(self, nth: u32, branches: &[NodeId]) -> Transfer {
        const EXTREME_AMOUNTS: [i64; 4] = [i64::MAX, i64::MIN + 1, i64::MAX - 1, i64::MIN];
        let pair = nth / 2;
        let (account, cents) = match self {
            Accounts::OnePerTransfer => (ACCOUNT + nth, CENTS),
            Accounts::Shared => (u32::MAX, CENTS),
            Accounts::ExtremePairs => (u32::MAX - pair, EXTREME_AMOUNTS[nth as usize % EXTREME_AMOUNTS.len()]),
        };
        let involved = if pair.is_multiple_of(2) { &branches[..2] } else { branches };
        let mut transfer = transfer(account, involved);
        transfer.postings.iter_mut().for_each(|posting| posting.cents = cents);
        transfer
    }
}

/// Rounds of equal length, each of which begins with a transfer.
struct Rounds {
    count: u32,
    first_ms: u64,
    length_ms: u64,
}

impl Rounds {
    fn start_ms(&self, round: u32) -> u64 {
        self.first_ms + self.length_ms * u64::from(round)
    }
}

/// Where the crashes of [`many_lives`] are placed.
#[derive(Clone, Copy)]
enum CrashPoint {
    BeforeSyncs,
    BetweenTransfers,
}

/// Of each transfer, a branch hears only the request to vote, or it can send only its vote. So open transfers pile up.
/// Meanwhile it, the coordinator or both crash up to 25 times. Two more transfers follow the last fault.
///
/// Finds a recovery that fails with several torn records, or with open transfers of several incarnations.
pub fn many_lives(draw: &mut Draw) -> Schedule {
    const LOST_DECISIONS_PROBABILITY: f64 = 0.8;
    const REPLAY_PROBABILITY: f64 = 0.2;
    let accounts = draw.case(&[Accounts::OnePerTransfer, Accounts::Shared, Accounts::ExtremePairs]);
    // Each choice of nodes gets four runs in a row.
    let mut cases = draw.cases();
    let run_of_four = cases.next(&[1, 2, 3, 4]);
    let restarts = cases.next(&[Restarts::Coordinator, Restarts::Both, Restarts::Branch]);
    let crash_point = if run_of_four == 2 { CrashPoint::BetweenTransfers } else { CrashPoint::BeforeSyncs };

    let random = &mut draw.random;
    let bank = Bank::with_branches(3);
    // With the final crash, 24 rounds reach the contract's limit of 25 crashes.
    let count = random.pick(&[6, 12, 24]);
    let length_ms = random.weighted(&[(2, 60), (1, 200)]);
    let branches = bank.shuffled_branches(random);
    let branch = branches[0];
    // After the late start, the longest rounds end just within the contract's 61,000 ms for outages.
    let rounds = Rounds { count, length_ms, first_ms: random.weighted(&[(2, START_MS), (1, 55_000)]) };
    let loses_decisions = random.random_bool(LOST_DECISIONS_PROBABILITY);

    let mut entries = Vec::new();
    let after_the_faults = [count + 1, count + 2];
    for (nth, round) in (0..).zip((0..count).chain(after_the_faults)) {
        entries.push(accounts.nth_transfer(nth, &branches).by_random_client(random).at_ms(rounds.start_ms(round)));
    }
    for round in 0..count {
        let start_ms = rounds.start_ms(round);
        entries.push(if loses_decisions {
            block_to_branch(branch, start_ms + PREPARE_SENT_MS..start_ms + length_ms)
        } else {
            block_from_branch(branch, start_ms + VOTE_SENT_MS..start_ms + length_ms)
        });
    }
    for node in restarts.nodes(branch) {
        entries.extend(repeated_crashes(node, &rounds, crash_point, random));
    }
    let schedule = bank.schedule(entries, rounds.start_ms(count));
    if random.random_bool(REPLAY_PROBABILITY) { with_replay(schedule, branch) } else { schedule }
}

/// As many crashes as there are rounds, most of which may tear a record, and one more at the very end.
fn repeated_crashes(node: NodeId, rounds: &Rounds, point: CrashPoint, random: &mut Random) -> Vec<Entry> {
    let mut crashes = Vec::new();
    let mut sync = 1;
    for round in 1..=rounds.count {
        // A step of 1 is the most likely, because then the crash hits the sync in which the node may repair its log.
        sync += random.weighted(&[(2, 1), (1, 2), (1, 3), (1, 4)]);
        let when = match point {
            CrashPoint::BeforeSyncs => When::BeforeSync(sync),
            // The node is back just before the next transfer. Or, in a round of 60 ms, it crashes 15 ms into the
            // current one.
            CrashPoint::BetweenTransfers => When::At(rounds.start_ms(round) - random.pick(&[12, 45])),
        };
        let some_writes = random.pick(&[Keep::First(1), Keep::First(2), Keep::FirstThenTorn(1)]);
        crashes.push(at(0).keeping(random.pick(&[TORN_RECORD, some_writes])).crash_when(node, when, Some(RESTART_MS)));
    }
    crashes.push(at(rounds.start_ms(rounds.count) - 1).crash_for(node, 1));
    crashes
}
