//! Wrong: the first error is the last.

use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
use rand::RngExt;
use tokio::time::{Instant, sleep, timeout_at};

pub struct Client {
    transport: Arc<dyn Transport>,
    policy: Policy,
    random: Mutex<Random>,
    budget: Mutex<Budget>,
}

#[async_trait]
impl RpcClient for Client {
    fn new(transport: Arc<dyn Transport>, policy: Policy, random: Random) -> Self {
        Client { transport, policy, random: Mutex::new(random), budget: Mutex::new(Budget::full(&policy)) }
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        let deadline = Instant::now() + Duration::from_millis(self.policy.deadline_ms);
        let attempt = Attempt { key: self.new_key(), charge };
        let mut last = None;
        for retry in 1.. {
            let wait_ms = match self.attempt(&attempt, deadline).await {
                Ok(receipt) => return Ok(receipt),
                Err(Some(TransportError::Rejected { reason })) => return Err(CallError::Rejected { reason }),
                Err(error) => {
                    let told_ms = match error {
                        Some(TransportError::Overloaded { retry_after_ms }) => retry_after_ms,
                        _ => 0,
                    };
                    last = error.or(last);
                    told_ms.saturating_add(self.backoff_ms(retry))
                }
            };
            let next = Instant::now() + Duration::from_millis(wait_ms);
            if next >= deadline || retry == 1 {
                return Err(CallError::DeadlineExceeded { last });
            }
            sleep(next - Instant::now()).await;
            if !self.budget.lock().unwrap().take(&self.policy) {
                return Err(CallError::Unavailable { last });
            }
        }
        unreachable!("the deadline ends the loop")
    }
}

impl Client {
    fn new_key(&self) -> IdempotencyKey {
        let bits: u128 = self.random.lock().unwrap().random();
        IdempotencyKey(format!("{bits:032x}"))
    }

    async fn attempt(&self, attempt: &Attempt, deadline: Instant) -> Result<Receipt, Option<TransportError>> {
        let until = deadline.min(Instant::now() + Duration::from_millis(self.policy.attempt_timeout_ms));
        match timeout_at(until, self.transport.send(attempt.clone())).await {
            Ok(Ok(reply)) if reply.answers == attempt.key => Ok(reply.receipt),
            Ok(Ok(_)) => Err(None),
            Ok(Err(error)) => Err(Some(error)),
            Err(_) => Err(None),
        }
    }

    fn backoff_ms(&self, retry: u32) -> u64 {
        let doubled = self.policy.backoff_base_ms.saturating_mul(1 << (retry - 1).min(30));
        let longest_ms = doubled.min(self.policy.backoff_cap_ms);
        self.random.lock().unwrap().random_range(0..=longest_ms)
    }
}

struct Budget {
    tokens: f64,
    counted: Instant,
}

impl Budget {
    fn full(policy: &Policy) -> Self {
        Budget { tokens: f64::from(policy.retry_burst), counted: Instant::now() }
    }

    fn take(&mut self, policy: &Policy) -> bool {
        let now = Instant::now();
        let earned = (now - self.counted).as_secs_f64() * f64::from(policy.retries_per_s);
        self.tokens = (self.tokens + earned).min(f64::from(policy.retry_burst));
        self.counted = now;
        if self.tokens < 1.0 {
            return false;
        }
        self.tokens -= 1.0;
        true
    }
}
