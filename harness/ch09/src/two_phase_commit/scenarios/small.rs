//! Small banks for the model checker, which explores all their runs: a coordinator and two branches.
//!
//! A search is bounded by the number of disruptions in a run, which include duplicated messages. From every state, the
//! search also lets the bank run on without faults (`Recovery`), and then everything must settle in time.

use std::convert::Infallible;

use harness::simulation::n;
use search::{About, At, Bounds, Recovery, SmallCluster};
use sim::Either;

use super::building_blocks::{ACCOUNT, CENTS, SECOND_CLIENT, account_refused_by};
use crate::two_phase_commit::contract::{ANSWER_MS, MESSAGE_LIFE_MS, SETTLE_MS, Transfer};
use crate::two_phase_commit::world::{Banking, configs};

/// How many states a search explores at most.
const MAX_STATES: usize = 20_000;
const NODES: usize = 3;
const COORDINATOR_INDEX: usize = 0;

// The sets of nodes that may crash (`Bounds::crashing_nodes`), with a bit for each node.
const COORDINATOR: u8 = 0b001;
const BRANCHES: u8 = 0b110;

// The accounts of the transfers in a run.
const ONE_TRANSFER: &[u32] = &[ACCOUNT];
const TWO_TRANSFERS: &[u32] = &[ACCOUNT, ACCOUNT + 1];

/// Each client asks once, for ten times as much as the client before it. So a balance shows which transfers it consists
/// of.
fn request(client: u16, account: u32) -> Either<Transfer, Infallible> {
    let cents = CENTS * 10_i64.pow(client.into());
    Either::First(Transfer::over(client, account, cents, &[n(2), n(3)]))
}

/// Allows this many disruptions in a run, with faults of this kind.
fn disruptions(count: u8, kind: About) -> Bounds {
    Bounds::of(kind, count, MAX_STATES)
}

/// Allows two of the disruptions to be faults.
fn with_two_faults(bounds: Bounds) -> Bounds {
    bounds.with_max_faults(2)
}

/// A bank with one transfer for each entry of `accounts`.
fn bank(accounts: &[u32], bounds: Bounds) -> SmallCluster<Banking> {
    let requests =
        (0..).zip(accounts).map(|(client, &account)| (At::Node(COORDINATOR_INDEX), request(client, account)));
    let has_frozen_accounts = accounts.contains(&account_refused_by(n(3)));
    // A timer that forgets a transfer once no message can be in flight must fire after the last message.
    let bounds = bounds.with_max_delay_ms(MESSAGE_LIFE_MS - 1);
    SmallCluster::new(configs(NODES, has_frozen_accounts), requests.collect(), bounds)
        .with_recovery(Recovery { within_ms: ANSWER_MS + SETTLE_MS, request: None })
}

/// Adds a transfer after the last fault. Finds nodes that don't recover well enough to commit it.
pub fn with_final_transfer(cluster: SmallCluster<Banking>) -> SmallCluster<Banking> {
    let request = Some((COORDINATOR_INDEX, request(SECOND_CLIENT, ACCOUNT + 1)));
    let Some(Recovery { within_ms, .. }) = cluster.recovery else { return cluster };
    cluster.with_recovery(Recovery { within_ms, request })
}

/// Some nodes can't reach others. Finds a coordinator that takes silence for a yes.
pub fn partitions() -> SmallCluster<Banking> {
    bank(ONE_TRANSFER, disruptions(3, About::Partitions))
}

/// Messages are delayed or duplicated. Finds a coordinator that counts a vote twice.
pub fn late() -> SmallCluster<Banking> {
    bank(ONE_TRANSFER, disruptions(3, About::Late))
}

/// Messages of a transfer that `n3` refuses are delayed or duplicated. Finds a commit in spite of a no.
pub fn refusal() -> SmallCluster<Banking> {
    bank(&[account_refused_by(n(3))], disruptions(3, About::Late))
}

/// The coordinator crashes between any two of its writes and sends. Finds a decision that is sent before it is durable.
pub fn coordinator_crashes() -> SmallCluster<Banking> {
    bank(ONE_TRANSFER, disruptions(3, About::Crashes).with_crashing_nodes(COORDINATOR))
}

/// Two transfers overlap, and a branch may crash. Finds a vote that is sent before it is durable.
pub fn branch_crashes_in_two_transfers() -> SmallCluster<Banking> {
    bank(TWO_TRANSFERS, disruptions(1, About::Anything).with_crashing_nodes(BRANCHES))
}

/// Two transfers overlap, and the coordinator may crash. Finds a log that is truncated while a commit is still open.
pub fn coordinator_crashes_in_two_transfers() -> SmallCluster<Banking> {
    bank(TWO_TRANSFERS, disruptions(2, About::Anything).with_crashing_nodes(COORDINATOR))
}

/// Messages are delayed or duplicated, or the coordinator crashes. Finds an answer that is repeated or turns out false.
pub fn late_or_without_coordinator() -> SmallCluster<Banking> {
    bank(ONE_TRANSFER, disruptions(3, About::Anything).with_crashing_nodes(COORDINATOR))
}

/// Three transfers on one account, of which the first two meet no fault. Finds a commit that is applied again after a
/// duplicate and a crash.
pub fn repetitions() -> SmallCluster<Banking> {
    bank(&[ACCOUNT; 3], with_two_faults(disruptions(2, About::Anything)).with_fault_free_requests(2))
}

/// A transfer with any two faults, and then another. Finds a transfer that is applied at only one branch.
pub fn one_transfer() -> SmallCluster<Banking> {
    with_final_transfer(bank(ONE_TRANSFER, with_two_faults(disruptions(3, About::Anything))))
}

/// A transfer without faults, and then one with any two. Finds a branch that never learns the second decision.
pub fn second_transfer() -> SmallCluster<Banking> {
    bank(TWO_TRANSFERS, with_two_faults(disruptions(2, About::Anything)).with_fault_free_requests(1))
}
