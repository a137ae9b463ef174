//! Fully random runs of two-phase commit: a bank of any size, with random `transfers` and random `faults`.
//!
//! The other scenarios each aim at one mistake. These look for the combinations that none of them has.

mod faults;
mod transfers;

use harness::exercise::Draw;
use harness::processes::{Run, variety};
use rand::RngExt;
use sim::{Pick, Random};

use super::building_blocks::{Bank, Entry, MAX_BURST, MAX_TRANSFERS, MIN_INTERVAL_MS, Schedule};
use crate::two_phase_commit::contract::{ANSWER_MS, MAX_BRANCHES, SETTLE_MS};
use crate::two_phase_commit::world::stable_from_ms;
use faults::{Request, random_faults};
use transfers::random_transfers;

/// Random transfers, some of which are refused, and no fault. Finds nodes that mix up concurrent transfers, or assume
/// that a transfer involves every branch or only one account number.
pub fn no_faults(draw: &mut Draw) -> Schedule {
    let transfers = transfer_count(draw).unwrap_or(MAX_TRANSFERS as usize);
    random_schedule(Size { transfers, faults: 0 }, &mut draw.random)
}

/// As [`no_faults`], with as many transfers as the contract allows. Finds transaction ids that wrap around.
pub fn most_transfers(draw: &mut Draw) -> Schedule {
    random_schedule(Size { transfers: MAX_TRANSFERS as usize, faults: 0 }, &mut draw.random)
}

/// Random transfers, and up to five random faults. Finds mistakes in recovery that take several faults to show.
pub fn any_faults(draw: &mut Draw) -> Schedule {
    let transfers = transfer_count(draw).unwrap_or(12);
    let faults = draw.random.random_range(1..=5);
    random_schedule(Size { transfers, faults }, &mut draw.random)
}

/// The number of transfers in this run. Every twelfth run gets `None`, and the scenario chooses a number. The order of
/// the sizes matters only because tokens name runs by their index.
fn transfer_count(draw: &Draw) -> Option<usize> {
    /// Successive runs go through this spread of mostly small sizes.
    const COUNTS: [usize; 11] = [2, 4, 1, 8, 70, 3, 20, 4, 8, 2, 40];
    COUNTS.get(draw.index as usize % (COUNTS.len() + 1)).copied()
}

struct Size {
    transfers: usize,
    faults: usize,
}

/// Transfers at a fixed interval, and faults that hit them. A few final transfers may follow the last fault, to test
/// that the bank has recovered. The run ends exactly when everything must be settled.
fn random_schedule(size: Size, random: &mut Random) -> Schedule {
    const MIN_PAUSE_BEFORE_FINAL_MS: u64 = 500;
    let bank = Bank::with_branches(random.weighted(&[(2, 2), (1, 3), (1, 4), (1, 9), (1, MAX_BRANCHES)]));
    let mut setup = random_network(&bank, random);
    let final_count = if size.faults == 0 { 0 } else { random.weighted(&[(2, 0), (1, 1), (1, 3)]) };
    let mut transfers = random_transfers(&bank, (size.transfers + final_count).min(MAX_TRANSFERS as usize), random);
    let final_transfers = transfers.split_off(transfers.len() - final_count);

    let interval_ms = random_interval_ms(size.transfers as u64, random);
    let first_ms = random.weighted(&[(1, 5), (2, 50), (1, 10_000)]);
    let times_ms = (0..).map(|nth| first_ms + nth * interval_ms);
    let mut requests: Vec<_> = times_ms.zip(transfers).map(|(at_ms, transfer)| Request { at_ms, transfer }).collect();
    let faults = random_faults(size.faults, &requests, &mut setup, random);

    let stable_from_ms = stable_from_ms(&faults, setup.heal_ms);
    let final_ms = stable_from_ms.max(last_request_ms(&requests) + MIN_PAUSE_BEFORE_FINAL_MS);
    requests.extend(final_transfers.into_iter().map(|transfer| Request { at_ms: final_ms, transfer }));
    setup.end_ms = stable_from_ms.max(last_request_ms(&requests) + ANSWER_MS) + SETTLE_MS;

    let requests = requests.into_iter().map(|request| request.transfer.at_ms(request.at_ms));
    Schedule { setup, entries: requests.chain(faults.into_iter().map(Entry::Fault)).collect() }
}

fn last_request_ms(requests: &[Request]) -> u64 {
    requests.last().expect("a run has a transfer").at_ms
}

/// The set-up of a run with random latencies. The times at which its faults and the run itself end are still 0.
fn random_network(bank: &Bank, random: &mut Random) -> Run {
    const FASTEST_NETWORK_PROBABILITY: f64 = 0.2;
    const MIN_LATENCY_US: u64 = 1_000;
    let mut setup = variety::any_network(Run::of(bank.branches.len() + 1, 0, 0), random);
    if random.random_bool(FASTEST_NETWORK_PROBABILITY) {
        setup.latency_us = (MIN_LATENCY_US, MIN_LATENCY_US);
        setup.longer_us.clear();
    }
    setup
}

/// The time between two transfers: from 0, which is a burst, to more than the lifetime of a message.
fn random_interval_ms(transfers: u64, random: &mut Random) -> u64 {
    const MAX_TOTAL_MS: u64 = 20_000;
    if transfers > u64::from(MAX_BURST) {
        return MIN_INTERVAL_MS;
    }
    random.weighted(&[(2, 0), (1, MIN_INTERVAL_MS), (1, 40), (1, 400), (1, 2_100)]).min(MAX_TOTAL_MS / transfers)
}
