//! The network is reliable.
//!
//! Contract: `harness/ch01/src/flaky_rpc/contract.rs`. Lesson: `cargo xtask lesson flaky_rpc`.
//!
//! Up to stage 2: each attempt has a timeout. A call retries at once, for as long as it takes.

use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use rand::RngExt as _;
use tokio::time::timeout;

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
        loop {
            let limit = Duration::from_millis(self.policy.attempt_timeout_ms);
            // Every attempt has the same key, so the bank charges only once if a reply was lost.
            match timeout(limit, self.transport.send(Attempt { key: key.clone(), charge })).await {
                Ok(Ok(reply)) if reply.answers == key => return Ok(reply.receipt),
                Ok(Ok(_)) => todo!("stage 4: this reply belongs to another call"),
                Ok(Err(TransportError::Rejected { .. })) => todo!("stage 3: the bank has rejected the charge"),
                // The attempt has failed or timed out, so we retry.
                Ok(Err(_)) | Err(_) => {}
            }
        }
    }
}
