//! Scenarios with unusual account numbers, amounts and sizes. They find nodes that store a number in too small a type,
//! or treat a value such as 0 specially.
//!
//! A branch votes no if the account of its posting is one of its three frozen accounts.
//!
//! The term *posting* is defined in `two_phase_commit/mod.rs`.

use std::collections::BTreeMap;

use harness::NodeId;
use harness::exercise::Draw;
use harness::simulation::{at, n};
use rand::RngExt;
use sim::{Pick, Span, When};

use super::building_blocks::{
    ACCOUNT, Bank, CENTS, Entry, MAX_BURST, MIN_INTERVAL_MS, RESTART_MS, START_MS, Schedule, transfer,
};
use crate::two_phase_commit::contract::{MAX_BRANCHES, MAX_CRASHES, Posting, Transfer};
use crate::two_phase_commit::world::{Ask, coordinator, frozen};

/// Transfers on frozen accounts, and on accounts that differ from them in one bit, with extreme amounts at every
/// position. Finds truncated account numbers and amounts, and a branch that overlooks one of its frozen accounts.
pub fn odd_values(Draw { random, .. }: &mut Draw) -> Schedule {
    const AMOUNTS: [i64; 5] = [0, CENTS, i64::MIN, -1, i64::MAX];
    const FLIPPED_BITS: [u32; 5] = [0, 8, 16, 24, 31];
    const FIRST_ACCOUNT: u32 = 1_000;
    let bank = Bank::with_branches(3);
    let branches = bank.shuffled_branches(random);
    let mut entries = Vec::new();
    for (position, &branch) in branches.iter().enumerate() {
        // The first branch is tested on its first frozen account, the second on its second, and so on.
        let frozen_account = frozen(branch)[position];
        let once_per_amount = [frozen_account; AMOUNTS.len()];
        let similar_accounts = FLIPPED_BITS.map(|bit| frozen_account ^ (1 << bit));
        for account in once_per_amount.into_iter().chain(similar_accounts) {
            let nth = entries.len();
            let mut transfer = transfer(FIRST_ACCOUNT + nth as u32, &branches);
            set_amounts_in_rotation(&mut transfer, &AMOUNTS, nth);
            transfer.postings[position].account = account;
            entries.push(transfer.at_ms(5 + MIN_INTERVAL_MS * nth as u64));
        }
    }
    bank.schedule_without_faults(entries)
}

/// Gives the postings these amounts in turn, beginning at the index `first` and wrapping around.
fn set_amounts_in_rotation(transfer: &mut Transfer, amounts: &[i64], first: usize) {
    for (posting, cents) in transfer.postings.iter_mut().zip(amounts.iter().cycle().skip(first)) {
        posting.cents = *cents;
    }
}

/// The largest burst on the slowest network. Its first and last transfers involve every branch of the largest bank.
/// Finds a coordinator that is too slow for such a burst, or whose timeout is too short for so many branches.
pub fn largest_burst(_: &mut Draw) -> Schedule {
    const MAX_LATENCY_US: u64 = 10_000;
    let bank = Bank::with_branches(MAX_BRANCHES);
    let mut schedule = bank.schedule_without_faults((0..MAX_BURST).map(|nth| {
        let involved = if nth == 0 || nth == MAX_BURST - 1 { MAX_BRANCHES } else { 2 };
        transfer(ACCOUNT + nth, &bank.branches[..involved]).at_ms(5)
    }));
    schedule.setup.latency_us = (MAX_LATENCY_US, MAX_LATENCY_US);
    schedule
}

/// One case of [`there_and_back`].
#[derive(Clone, Copy)]
struct Rounds {
    count: u64,
    length_ms: u64,
    branches: usize,
    restarts: RestartPattern,
}

/// When the coordinator and the first two branches restart.
#[derive(Clone, Copy, PartialEq)]
enum RestartPattern {
    /// At the end of each round.
    EveryRound,
    /// At the end of each round, and many times in the idle part of the last one.
    CrashLoopAtTheEnd,
    /// At the end of about half of the rounds, and always of the last one.
    RandomRounds,
}

/// Rounds of transfers, with restarts only in the pauses between them. The second half of the rounds undoes the first,
/// so balances return to 0 or -1. Finds a checkpoint that skips a balance of 0, and a disk that grows with each
/// restart.
pub fn there_and_back(draw: &mut Draw) -> Schedule {
    const CRASH_LOOP_MS: u64 = 6_000;
    const CRASH_PERIOD_MS: u64 = 300;
    // Each round outlasts a limit of the contract: the time to settle, the lifetime of a message, or the time for an
    // answer. The longest run still ends its faults within 61,000 ms.
    let rounds = draw.case(&[
        Rounds { count: 4, length_ms: 14_000, branches: 2, restarts: RestartPattern::CrashLoopAtTheEnd },
        Rounds { count: 8, length_ms: 2_600, branches: 3, restarts: RestartPattern::RandomRounds },
        Rounds {
            count: MAX_CRASHES + 1,
            length_ms: 1_150,
            branches: MAX_BRANCHES,
            restarts: RestartPattern::EveryRound,
        },
    ]);
    let bank = Bank::with_branches(rounds.branches);
    let mut entries = Vec::new();
    for round in 0..rounds.count {
        let request_ms = START_MS + rounds.length_ms * round;
        let transfer = transfer_of_round(&bank, round, rounds.count);
        entries.push(refused_by_last_branch(transfer.clone()).at_ms(request_ms));
        entries.push(transfer.at_ms(request_ms));

        let end_ms = rounds.length_ms * (round + 1);
        let is_last = round + 1 == rounds.count;
        let when = if is_last && rounds.restarts == RestartPattern::CrashLoopAtTheEnd {
            When::Every(CRASH_PERIOD_MS, Span::new(end_ms - CRASH_LOOP_MS, end_ms))
        } else {
            When::At(end_ms)
        };
        let all_restart = is_last || rounds.restarts != RestartPattern::RandomRounds;
        for node in [coordinator(), n(2), n(3)] {
            if round < MAX_CRASHES && (all_restart || draw.random.random_bool(0.5)) {
                entries.push(at(0).crash_when(node, when, Some(RESTART_MS)));
            }
        }
    }
    bank.schedule(entries, rounds.length_ms * rounds.count + RESTART_MS)
}

/// In the first half of the rounds, a transfer on a new account. In the second half, the transfer that undoes it.
fn transfer_of_round(bank: &Bank, round: u64, rounds: u64) -> Transfer {
    const THERE: [i64; 3] = [i64::MAX, CENTS, i64::MIN];
    const BACK: [i64; 3] = [-i64::MAX, -CENTS, i64::MAX];
    /// A large number that stays below the frozen accounts, of which some are just under `u32::MAX`.
    const HIGHEST_ACCOUNT: u32 = u32::MAX - 100;
    let half = rounds / 2;
    let nth = round % half;
    let involved = if nth == 0 { &bank.branches } else { &bank.branches[..2] };
    let mut transfer = transfer(HIGHEST_ACCOUNT - nth as u32, involved);
    set_amounts_in_rotation(&mut transfer, if round < half { &THERE } else { &BACK }, nth as usize);
    transfer
}

fn refused_by_last_branch(mut transfer: Transfer) -> Transfer {
    let last = transfer.postings.last_mut().expect("a transfer has postings");
    last.account = frozen(last.branch)[0];
    transfer
}

/// The postings of all transfers in a schedule.
fn postings_mut(schedule: &mut Schedule) -> impl Iterator<Item = &mut Posting> {
    schedule.entries.iter_mut().flat_map(|entry| match entry {
        Entry::Ask { ask: Ask(transfer), .. } => transfer.postings.as_mut_slice(),
        _ => &mut [],
    })
}

/// Whether this is one of the runs, every third, in which a scenario calls [`set_amounts_to_zero`].
pub fn has_zero_amounts(draw: &Draw) -> bool {
    draw.index % 3 == 2
}

/// Sets every amount at a branch to 0. The branch still has to vote and to wait for the decision.
pub fn set_amounts_to_zero(schedule: &mut Schedule, branch: NodeId) {
    for posting in postings_mut(schedule).filter(|posting| posting.branch == branch) {
        posting.cents = 0;
    }
}

/// Gives half of the schedules of a scenario extreme amounts, so that these are also written to logs and read back.
pub fn with_extreme_amounts(scenario: impl Fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    const EXTREME_AMOUNTS: [i64; 5] = [-1, i64::MIN, i64::MIN + 1, i64::MAX - 1, i64::MAX];
    move |draw| {
        let mut schedule = scenario(draw);
        if draw.random.random_bool(0.5) {
            let mut by_account = BTreeMap::<_, Vec<_>>::new();
            for posting in postings_mut(&mut schedule) {
                by_account.entry((posting.branch, posting.account)).or_default().push(posting);
            }
            // Only accounts with a single posting are changed, so that no balance overflows.
            for posting in by_account.into_values().filter(|postings| postings.len() == 1).flatten() {
                posting.cents = draw.random.pick(&EXTREME_AMOUNTS);
            }
        }
        schedule
    }
}
