//! The network is reliable.
//!
//! Contract: `harness/ch01/src/flaky_rpc/contract.rs`. Lesson: `cargo xtask lesson flaky_rpc`.
//!
//! Up to stage 5: a call waits for a random backoff before each retry. Nothing limits the retries of the whole client.

use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use rand::RngExt as _;
use tokio::time::{Instant, sleep_until, timeout_at};

/// A client that stays calm when the network doesn't.
pub struct Client {
    transport: Arc<dyn Transport>,
    policy: Policy,
    random: Mutex<Random>,
}

#[async_trait]
impl RpcClient for Client {
    fn new(transport: Arc<dyn Transport>, policy: Policy, random: Random) -> Self {
        Client { transport, policy, random: Mutex::new(random) }
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        // The key is random, because neither the charge nor a counter is unique among all clients.
        let bits: u64 = self.random.lock().unwrap().random();
        let key = IdempotencyKey(bits.to_string());
        let deadline = Instant::now() + Duration::from_millis(self.policy.deadline_ms);
        let mut last = None;
        for retry in 0.. {
            // How long an overloaded server has asked us to wait. That holds for the next retry only.
            let mut told_ms = 0;
            // The wait for a reply must not go past the deadline either.
            let until = deadline.min(Instant::now() + Duration::from_millis(self.policy.attempt_timeout_ms));
            // Every attempt has the same key, so the bank charges only once if a reply was lost.
            match timeout_at(until, self.transport.send(Attempt { key: key.clone(), charge })).await {
                Ok(Ok(reply)) if reply.answers == key => return Ok(reply.receipt),
                // This is a late reply to another call. It says nothing about our charge, so we retry.
                Ok(Ok(_)) => {}
                Ok(Err(TransportError::Rejected { reason })) => return Err(CallError::Rejected { reason }),
                Ok(Err(error)) => {
                    if let TransportError::Overloaded { retry_after_ms } = error {
                        told_ms = retry_after_ms;
                    }
                    last = Some(error);
                }
                // A timeout does not say what went wrong, so it leaves the last error as it is.
                Err(_) => {}
            }
            // Stage 6: which of these numbers can overflow?
            let ceiling_ms = self.policy.backoff_cap_ms.min(self.policy.backoff_base_ms * 2u64.pow(retry));
            // The backoff is random, so that clients that failed together do not retry together.
            let backoff_ms = self.random.lock().unwrap().random_range(0..=ceiling_ms);
            let next = Instant::now() + Duration::from_millis(told_ms + backoff_ms);
            // The backoff counts towards the deadline too.
            if next >= deadline {
                break;
            }
            sleep_until(next).await;
        }
        Err(CallError::DeadlineExceeded { last })
    }
}
