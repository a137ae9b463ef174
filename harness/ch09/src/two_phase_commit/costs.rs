//! The workloads behind `costs.toml`.

use std::collections::BTreeMap;
use std::convert::Infallible;

use harness::costs::{Load, Meter, REQUESTS};
use harness::processes::Nodes;
use harness::{Either, NodeId};
use sim::{What, World};

use super::contract::{Posting, Transfer};
use super::world::{Banking, configs, frozen};

const NODES: usize = 3;
const DELAY_MS: u64 = 5;

/// Long enough for any design to clean up after its transfers.
const TAIL_MS: u64 = 6_000;

/// No branch has frozen this account, or the next ones.
const OPEN_ACCOUNT: u32 = 100;

/// What a transfer between two branches costs.
pub(super) fn measure(nodes: Nodes<Banking>) -> Option<Vec<(&'static str, f64)>> {
    let [coordinator, first, second] = [0, 1, 2].map(NodeId::new);
    let transfer = |reference, accounts: [u32; 2]| {
        let postings = vec![
            Posting { branch: first, account: accounts[0], cents: 5 },
            Posting { branch: second, account: accounts[1], cents: 5 },
        ];
        Either::First(Transfer { client: 0, reference, postings })
    };
    let commits = Load::<Banking> {
        node: coordinator,
        request: &|reference| transfer(reference, [OPEN_ACCOUNT; 2]),
        responds_to: |output| if let Either::First(answer) = output { Some(answer.reference) } else { None },
        tail_ms: TAIL_MS,
    };
    let aborts = Load { request: &|reference| transfer(reference, [OPEN_ACCOUNT, frozen(second)[1]]), ..commits };
    let meter = || Meter::settled(nodes, configs(NODES, true), DELAY_MS);
    let commit = meter().one_at_a_time(&commits)?;
    let abort = meter().one_at_a_time(&aborts)?;
    let burst = burst(meter().world, coordinator, |reference| transfer(reference, [OPEN_ACCOUNT + reference; 2]))?;
    Some(vec![
        ("commit_messages", commit.messages),
        ("commit_syncs", commit.syncs),
        ("commit_ms", commit.latency_ms),
        ("abort_messages", abort.messages),
        ("abort_syncs", abort.syncs),
        ("burst_syncs", burst.syncs),
        ("burst_ms", burst.answer_ms as f64),
        ("burst_applied_ms", burst.applied_ms as f64),
    ])
}

/// What a transfer costs in a burst.
struct Burst {
    syncs: f64,
    /// The median time until the client has its answer.
    answer_ms: u64,
    /// The longest time until a branch has applied a transfer.
    applied_ms: u64,
}

/// Requests a transfer every millisecond. If all came at the same instant, they could share a sync without waiting.
///
/// Each transfer must have accounts of its own, numbered by its reference from [`OPEN_ACCOUNT`].
fn burst(
    mut world: World<Banking>,
    coordinator: NodeId,
    transfer: impl Fn(u32) -> Either<Transfer, Infallible>,
) -> Option<Burst> {
    let start_ms = world.now_ms();
    let syncs_before = world.writing_syncs();
    let requested_ms = |reference: u32| start_ms + u64::from(reference);
    for reference in 1..=REQUESTS {
        world.input_at_ms(requested_ms(reference), coordinator, transfer(reference), None);
    }
    let mut answers_ms = Vec::new();
    let mut applied_ms = BTreeMap::new();
    while let Some(happening) = world.next(requested_ms(REQUESTS) + TAIL_MS) {
        let since_ms = |reference| happening.at_ms().saturating_sub(requested_ms(reference));
        if let What::Output(Either::First(answer)) = &happening.what {
            answers_ms.push(since_ms(answer.reference));
        }
        let balances = world.view(happening.node).flatten().unwrap_or_default().balances;
        let is_applied = |reference: &u32| balances.get(&(OPEN_ACCOUNT + reference)).is_some_and(|cents| *cents != 0);
        for reference in (1..=REQUESTS).filter(is_applied) {
            applied_ms.entry((happening.node, reference)).or_insert(since_ms(reference));
        }
    }
    answers_ms.sort_unstable();
    Some(Burst {
        syncs: (world.writing_syncs() - syncs_before) as f64 / f64::from(REQUESTS),
        answer_ms: *answers_ms.get(REQUESTS as usize / 2)?,
        applied_ms: applied_ms.into_values().max()?,
    })
}
