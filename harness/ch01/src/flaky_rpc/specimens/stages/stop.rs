//! The network is reliable.
//!
//! Contract: `harness/ch01/src/flaky_rpc/contract.rs`. Lesson: `cargo xtask lesson flaky_rpc`.
//!
//! Up to stage 3: a call retries at once, until its deadline or a rejection.

use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use rand::RngExt as _;
use tokio::time::{Instant, timeout_at};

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
        while Instant::now() < deadline {
            // The wait for a reply must not go past the deadline either.
            let until = deadline.min(Instant::now() + Duration::from_millis(self.policy.attempt_timeout_ms));
            // Every attempt has the same key, so the bank charges only once if a reply was lost.
            match timeout_at(until, self.transport.send(Attempt { key: key.clone(), charge })).await {
                Ok(Ok(reply)) if reply.answers == key => return Ok(reply.receipt),
                Ok(Ok(_)) => todo!("stage 4: this reply belongs to another call"),
                Ok(Err(TransportError::Rejected { reason })) => return Err(CallError::Rejected { reason }),
                Ok(Err(error)) => last = Some(error),
                // A timeout does not say what went wrong, so it leaves the last error as it is.
                Err(_) => {}
            }
        }
        Err(CallError::DeadlineExceeded { last })
    }
}
