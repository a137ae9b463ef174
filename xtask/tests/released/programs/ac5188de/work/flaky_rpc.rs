use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use rand::RngExt as _;
use tokio::time::{Instant, timeout_at};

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
        let deadline = Instant::now() + Duration::from_millis(self.policy.deadline_ms);
        let mut last = None;
        while Instant::now() < deadline {
            match timeout_at(deadline, self.transport.send(Attempt { key: key.clone(), charge })).await {
                Ok(Ok(reply)) => return Ok(reply.receipt),
                Ok(Err(TransportError::Rejected { reason })) => return Err(CallError::Rejected { reason }),
                Ok(Err(error)) => last = Some(error),
                Err(_) => {}
            }
        }
        Err(CallError::DeadlineExceeded { last })
    }
}
