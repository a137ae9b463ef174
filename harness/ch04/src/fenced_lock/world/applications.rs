//! The simulated applications that use the lock. A schedule only says when a request is due. This decides whether it is
//! made then, held back or skipped, so that nodes get requests only in an order that the contract allows.

use std::convert::Infallible;

use harness::NodeId;
use harness::play::PlayBounds;
use harness::processes::{self, Schedule, Shrinking, Step, Workload};
use harness::simulation::Source;

use super::super::contract::{Config, NOTICE_MS, Request, Write};
use super::super::{OLDER_TOKEN, SERVICE_RESTART, TOKENS_GROW};
use super::holders::{Phase, late_release_us, pending_write, real_time_us};
use super::nodes::{
    ByRole, History, Lease, Locks, MAX_DELAY_MS, SERVERS, View, client, of_client, of_storage, service, storage,
};

impl Workload for Locks {
    type Ask = ByRole<Infallible, Request, Write>;
    type Extra = Lease;

    harness::workload_defaults!(ASK_DATA);

    const PLAY_BOUNDS: PlayBounds = PlayBounds::NONE.with_max_delay_ms(MAX_DELAY_MS);

    const SOURCE: Option<Source<Self::Ask, Self::Extra>> = Source::BY_SERDE_OF_SECOND;
    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();
    /// The runs of these promises are repeated with further crashes at disk operations.
    const DURABLE: &[&str] = &[SERVICE_RESTART, TOKENS_GROW, OLDER_TOKEN];

    /// The numbers in a request that may be lowered when a failing schedule is minimised. Tokens are not among them,
    /// because they are compared with those that the service grants.
    fn values(scheduled: &mut Self::Ask) -> Vec<&mut u64> {
        match scheduled {
            of_client!(Request::Write(value)) | of_storage!(Write { value, .. }) => vec![value],
            _ => Vec::new(),
        }
    }

    /// Replaces the tokens of inputs if some look like an overflow. They stay above the tokens that a service usually
    /// hands out.
    fn renumber(requests: &mut [Self::Input]) {
        const MIN_EXTREME: u64 = 10_000_000;
        let inputs = requests.iter_mut().filter_map(|request| match request {
            of_storage!(write) => Some(&mut write.token.0),
            _ => None,
        });
        let mut tokens: Vec<&mut u64> = inputs.collect();
        if tokens.iter().any(|token| **token >= MIN_EXTREME) {
            tell::short_run::lower(tokens.iter_mut().map(|token| &mut **token));
            tokens.into_iter().for_each(|token| *token += 1_000);
        }
    }

    /// The contract's limits on how often each node crashes.
    fn most_crashes(run: &processes::Run<Lease>, node: NodeId) -> u64 {
        const MAX_CLIENTS_IF_ONE_CRASHES: usize = 6;
        match node {
            _ if node == service() => 500,
            _ if node == storage() => 22,
            _ if run.nodes <= SERVERS + MAX_CLIENTS_IF_ONE_CRASHES => 6,
            _ => 0,
        }
    }

    fn configs(schedule: &Schedule<Locks>) -> Vec<ByRole<Config, Config, Config>> {
        let Lease { lease_ms, drift_ppm, .. } = schedule.setup.extra;
        let config = Config { service: service(), storage: storage(), lease_ms, drift_ppm };
        let clients = (SERVERS..schedule.setup.nodes).map(|_| of_client!(config));
        [ByRole::First(config), of_storage!(config)].into_iter().chain(clients).collect()
    }

    /// An application asks for one thing after another. It also writes and releases when it does not have the lock.
    fn step(scheduled: &Self::Ask, node: NodeId, history: &History) -> Step<Locks> {
        if let of_storage!(write) = scheduled
            && history.run.extra.is_token_shared
        {
            // This write to the storage borrows the token that the first client has at this moment.
            let Phase::Holding(token) = Phase::of(client(1), &history.facts) else { return Step::Skip };
            return Step::Ask(of_storage!(Write { token, ..*write }));
        }
        let of_client!(request) = scheduled else { return Step::Ask(scheduled.clone()) };
        match (request, Phase::of(node, &history.facts)) {
            (Request::Acquire, Phase::Waiting | Phase::Holding(_)) | (_, Phase::Waiting) => Step::Wait,
            _ if pending_write(node, &history.facts).is_some() => Step::Wait,
            // The second client asks just before the lease of the first one ends.
            (Request::Acquire, _) if history.run.extra.is_rival_late && node == client(2) => {
                let view = history.view(client(1), history.facts.len());
                let Some(View::Client { holds_until_ms: Some(until_ms) }) = view else { return Step::Skip };
                // The request and a premature grant must both arrive while the lease still runs. The lead is 10 ms plus
                // 500 ppm of the lease, a rate below the smallest drift that these runs test (700 ppm).
                let early_ms = 10 + history.run.extra.lease_ms / 2_000;
                Step::At(
                    (real_time_us(history, client(1), *until_ms) / 1_000).saturating_sub(early_ms),
                    scheduled.clone(),
                )
            }
            // After a late release, `Lost` may still come. It must not be taken for an answer to the next request.
            // Twice `NOTICE_MS` is enough for that even on the slowest clock.
            (Request::Acquire, _) => match late_release_us(history, node, history.facts.len()) {
                Some(at_us) => Step::At(at_us / 1_000 + 2 * NOTICE_MS, scheduled.clone()),
                None => Step::Ask(scheduled.clone()),
            },
            // The write comes in the very millisecond in which the lease ends.
            (Request::Write(_), _) if history.run.extra.is_to_the_last => {
                match history.view(node, history.facts.len()) {
                    Some(View::Client { holds_until_ms: Some(until_ms) }) => Step::At(*until_ms, scheduled.clone()),
                    _ => Step::Ask(scheduled.clone()),
                }
            }
            _ => Step::Ask(scheduled.clone()),
        }
    }

    fn role(_: &Schedule<Locks>, node: NodeId) -> &'static str {
        match node {
            _ if node == service() => "service",
            _ if node == storage() => "storage",
            _ => "client",
        }
    }
}
