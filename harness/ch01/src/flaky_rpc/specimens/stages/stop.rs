//! Fallacy 1: "The network is reliable." That is false: requests and replies get lost.
//!
//! Contract: `harness/ch01/src/flaky_rpc/contract.rs`. Lesson: `cargo xtask lesson flaky_rpc`.
//!
//! Up to stage 3: a call retries at once, until its deadline or a rejection.

// Some of this file is used only in later stages.
#![allow(dead_code, unused_imports)]

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, IdempotencyKey, TransportError};
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use rand::RngExt;
use tokio::time::{Instant, sleep, timeout, timeout_at};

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
        // The key is random, because neither the charge nor a counter is unique among all clients.
        let bits: u128 = self.random.lock().unwrap().random();
        let key = IdempotencyKey(bits.to_string());
        let deadline = Instant::now() + Duration::from_millis(self.policy.deadline_ms);
        let mut last = None;
        while Instant::now() < deadline {
            let limit = Duration::from_millis(self.policy.attempt_timeout_ms);
            // The wait for a reply must not go past the deadline either.
            let until = deadline.min(Instant::now() + limit);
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

// Stages 1 to 4 need nothing below this line.

impl Client {
    /// Stage 5: the backoff before a retry. The first retry of a call is number 1.
    fn backoff_ms(&self, retry: u32) -> u64 {
        // This is `backoff_base_ms * 2^(retry - 1)`, without overflow. After 30 doublings it is above every cap.
        let doubled = self.policy.backoff_base_ms.saturating_mul(1 << (retry - 1).min(30));
        let _ = doubled;
        todo!("stage 5: apply the cap, and pick a random time up to the result")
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
        let _ = policy;
        todo!("stage 6: add the tokens that were earned meanwhile, and take one if you can")
    }
}
