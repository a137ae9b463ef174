//! Retries at once and forever, with a timeout for each attempt.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{
    Attempt, CallError, Charge, IdempotencyKey, Policy, Receipt, RpcClient, Transport, TransportError,
};
use harness::Random;
use rand::RngExt;
use tokio::time::timeout;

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
        let bits: u64 = self.random.lock().unwrap().random();
        let key = IdempotencyKey(bits.to_string());
        loop {
            let limit = Duration::from_millis(self.policy.attempt_timeout_ms);
            match timeout(limit, self.transport.send(Attempt { key: key.clone(), charge })).await {
                Ok(Ok(reply)) if reply.answers == key => return Ok(reply.receipt),
                Ok(Ok(_)) => todo!("a reply to another call"),
                Ok(Err(TransportError::Rejected { .. })) => todo!("a refusal"),
                Ok(Err(_)) | Err(_) => {}
            }
        }
    }
}
