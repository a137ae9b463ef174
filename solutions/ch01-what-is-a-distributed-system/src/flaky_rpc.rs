//! Fallacy 1: "The network is reliable." That is false: requests and replies get lost.
//!
//! Contract: `harness/ch01/src/flaky_rpc/contract.rs`. Lesson: `cargo xtask lesson flaky_rpc`.

// learner: begin
// learner: | // Some of this file is used only in later stages.
// learner: | #![allow(dead_code, unused_imports)]
// learner: |
// learner: end
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use rand::RngExt;
// learner: begin
// learner: | use tokio::time::{Instant, sleep, timeout, timeout_at};
use tokio::time::{Instant, sleep, timeout_at};
// learner: end

/// A client that stays calm when the network doesn't.
pub struct Client {
    transport: Arc<dyn Transport>,
    policy: Policy,
    random: Mutex<Random>,
    /// Stage 6: limits the retries of all calls together.
    budget: Mutex<Budget>,
}

#[async_trait]
impl RpcClient for Client {
    fn new(transport: Arc<dyn Transport>, policy: Policy, random: Random) -> Self {
        Client { transport, policy, random: Mutex::new(random), budget: Mutex::new(Budget::full(&policy)) }
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        // learner: begin
        // learner: | let _ = charge;
        // learner: | todo!("stage 1: send one attempt with a new key, and return its receipt")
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
            if next >= deadline {
                return Err(CallError::DeadlineExceeded { last });
            }
            sleep(next - Instant::now()).await;
            // Take the token after the wait, not before: calls that wait for different times may send their retries
            // together.
            if !self.budget.lock().unwrap().take(&self.policy) {
                return Err(CallError::Unavailable { last });
            }
        }
        unreachable!("the deadline ends the loop")
        // learner: end
    }
}

// learner: begin
// learner: | // Stages 1 to 4 need nothing below this line.
// learner: |
// learner: end
impl Client {
    // learner: begin
    /// A key of 128 random bits. The risk that two calls get the same key is negligible.
    fn new_key(&self) -> IdempotencyKey {
        let bits: u128 = self.random.lock().unwrap().random();
        IdempotencyKey(format!("{bits:032x}"))
    }

    /// Makes one attempt, within its own timeout and the deadline. An error without a cause means that no answer came,
    /// or only an answer to another call.
    async fn attempt(&self, attempt: &Attempt, deadline: Instant) -> Result<Receipt, Option<TransportError>> {
        let until = deadline.min(Instant::now() + Duration::from_millis(self.policy.attempt_timeout_ms));
        match timeout_at(until, self.transport.send(attempt.clone())).await {
            Ok(Ok(reply)) if reply.answers == attempt.key => Ok(reply.receipt),
            Ok(Ok(_)) => Err(None),
            Ok(Err(error)) => Err(Some(error)),
            Err(_) => Err(None),
        }
    }

    // learner: end
    /// Stage 5: the backoff before a retry. The first retry of a call is number 1.
    fn backoff_ms(&self, retry: u32) -> u64 {
        // This is `backoff_base_ms * 2^(retry - 1)`, without overflow. After 30 doublings it is above every cap.
        let doubled = self.policy.backoff_base_ms.saturating_mul(1 << (retry - 1).min(30));
        // learner: begin
        // learner: | let _ = doubled;
        // learner: | todo!("stage 5: apply the cap, and pick a random time up to the result")
        // Full jitter: a random time from zero to the longest backoff for this retry.
        let longest_ms = doubled.min(self.policy.backoff_cap_ms);
        self.random.lock().unwrap().random_range(0..=longest_ms)
        // learner: end
    }
}

/// Stage 6: a token bucket. Each retry takes a token, and tokens refill over time.
struct Budget {
    tokens: f64,
    /// When `tokens` was last brought up to date.
    counted: Instant,
}

impl Budget {
    fn full(policy: &Policy) -> Self {
        Budget { tokens: f64::from(policy.retry_burst), counted: Instant::now() }
    }

    /// Takes a token for one retry. Returns false if there is none.
    fn take(&mut self, policy: &Policy) -> bool {
        // learner: begin
        // learner: | let _ = policy;
        // learner: | todo!("stage 6: add the tokens that were earned meanwhile, and take one if you can")
        let now = Instant::now();
        let earned = (now - self.counted).as_secs_f64() * f64::from(policy.retries_per_s);
        self.tokens = (self.tokens + earned).min(f64::from(policy.retry_burst));
        self.counted = now;
        if self.tokens < 1.0 {
            return false;
        }
        self.tokens -= 1.0;
        true
        // learner: end
    }
}
