//! Waits before each retry. It has no budget, and its arithmetic overflows with extreme numbers.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{
    Attempt, CallError, Charge, IdempotencyKey, Policy, Receipt, RpcClient, Transport, TransportError,
};
use harness::Random;
use rand::RngExt;
use tokio::time::{Instant, sleep_until, timeout_at};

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
        for retry in 0.. {
            let mut told_ms = 0;
            let until = deadline.min(Instant::now() + Duration::from_millis(self.policy.attempt_timeout_ms));
            match timeout_at(until, self.transport.send(Attempt { key: key.clone(), charge })).await {
                Ok(Ok(reply)) if reply.answers == key => return Ok(reply.receipt),
                Ok(Err(TransportError::Rejected { reason })) => return Err(CallError::Rejected { reason }),
                Ok(Err(error)) => {
                    if let TransportError::Overloaded { retry_after_ms } = error {
                        told_ms = retry_after_ms;
                    }
                    last = Some(error);
                }
                Ok(Ok(_)) | Err(_) => {}
            }
            let ceiling_ms = self.policy.backoff_cap_ms.min(self.policy.backoff_base_ms * 2u64.pow(retry));
            let backoff_ms = self.random.lock().unwrap().random_range(0..=ceiling_ms);
            let next = Instant::now() + Duration::from_millis(told_ms + backoff_ms);
            if next >= deadline {
                break;
            }
            sleep_until(next).await;
        }
        Err(CallError::DeadlineExceeded { last })
    }
}
