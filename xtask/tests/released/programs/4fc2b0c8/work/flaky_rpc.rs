//! The network is reliable.
//!
//! Contract: `harness/ch01/src/flaky_rpc/contract.rs`. Lesson: `cargo xtask lesson flaky_rpc`.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;

// You will probably need these too.
#[allow(unused_imports)]
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
#[allow(unused_imports)]
use rand::RngExt as _;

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
        let n: u64 = self.random.lock().unwrap().random();
        let key = IdempotencyKey(n.to_string());
        loop {
            let attempt = Attempt { key: key.clone(), charge };
            let limit = Duration::from_millis(self.policy.attempt_timeout_ms);
            let result = tokio::time::timeout(limit, self.transport.send(attempt)).await;
            match result {
                Ok(Ok(reply)) => return Ok(reply.receipt),
                Ok(Err(TransportError::Rejected { reason })) => return Err(CallError::Rejected { reason }),
                _ => continue,
            }
        }
    }
}
