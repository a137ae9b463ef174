mod subject;

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use ch01::flaky_rpc::{Attempt, Charge, Policy, Receipt, Reply, RpcClient, Transport, TransportError};
use rand::SeedableRng;
use tokio::runtime::{Builder, RngSeed};
use tokio::time::sleep;

use crate::end_step;

/// Gives each kind of reply in turn, and then none at all.
struct Flaky(AtomicU32);

#[async_trait::async_trait]
impl Transport for Flaky {
    async fn send(&self, attempt: Attempt) -> Result<Reply, TransportError> {
        sleep(Duration::from_millis(30)).await;
        match self.0.fetch_add(1, Ordering::Relaxed) {
            0 => Err(TransportError::Unreachable),
            1 => Err(TransportError::Overloaded { retry_after_ms: 40 }),
            2 => Ok(Reply { answers: attempt.key, receipt: Receipt { number: 1 } }),
            3 => Err(TransportError::Rejected { reason: "no".to_owned() }),
            _ => std::future::pending().await,
        }
    }
}

/// Makes three calls. A step is 25 ms.
pub fn drive() {
    let policy = Policy {
        attempt_timeout_ms: 60,
        deadline_ms: 250,
        backoff_base_ms: 10,
        backoff_cap_ms: 40,
        retry_burst: 4,
        retries_per_s: 1,
    };
    let seed = RngSeed::from_bytes(b"1");
    Builder::new_current_thread().enable_time().start_paused(true).rng_seed(seed).build().unwrap().block_on(async {
        let client = subject::Client::new(Arc::new(Flaky(0.into())), policy, harness::Random::seed_from_u64(1));
        let calls = tokio::spawn(async move {
            for cents in 1..=3 {
                let _ = client.call(Charge { account: 1, cents }).await;
            }
        });
        while !calls.is_finished() {
            sleep(Duration::from_millis(25)).await;
            end_step();
        }
        calls.await.unwrap();
    });
}
