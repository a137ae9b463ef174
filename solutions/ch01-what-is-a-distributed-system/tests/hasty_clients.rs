//! What `flaky_rpc` tells a client that retries too soon. Mutants show that it is caught, and these tests show why.

#![cfg(feature = "flaky_rpc")]

use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::flaky_rpc::*;
use harness::Random;
use harness::exercise::CheckTask;
use rand::RngExt;
use tokio::time::{Instant, sleep_until, timeout_at};

/// A client that retries every failure and ignores `retry_after_ms`. It has a backoff only if it `WAITS`.
struct Hasty<const WAITS: bool>(Arc<dyn Transport>, Policy, Mutex<Random>);

#[async_trait]
impl<const WAITS: bool> RpcClient for Hasty<WAITS> {
    fn new(transport: Arc<dyn Transport>, policy: Policy, random: Random) -> Self {
        Hasty(transport, policy, Mutex::new(random))
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        let Hasty(transport, policy, random) = self;
        let after = |ms| Instant::now() + Duration::from_millis(ms);
        let key = IdempotencyKey(random.lock().unwrap().random::<u128>().to_string());
        let deadline = after(policy.deadline_ms);
        let mut ceiling_ms = policy.backoff_base_ms;
        while Instant::now() < deadline {
            let sent = transport.send(Attempt { key: key.clone(), charge });
            if let Ok(Ok(reply)) = timeout_at(deadline.min(after(policy.attempt_timeout_ms)), sent).await {
                return Ok(reply.receipt);
            }
            if WAITS {
                ceiling_ms = ceiling_ms.min(policy.backoff_cap_ms);
                let backoff_ms = random.lock().unwrap().random_range(0..=ceiling_ms);
                sleep_until(deadline.min(after(backoff_ms))).await;
                ceiling_ms *= 2;
            }
        }
        Err(CallError::DeadlineExceeded { last: None })
    }
}

/// What the check says about the client, and after how many runs.
fn told<C: RpcClient>(check: &str) -> (String, u64) {
    let exercise = exercise::<C>();
    let result = exercise.check(check).unwrap().run(&exercise, &CheckTask::Examine(Default::default()), &mut |_| {});
    (result.message, result.schedules)
}

#[test]
fn a_client_without_a_backoff_is_told_so_in_the_first_run() {
    for check in ["waits_grow_exponentially_up_to_a_cap", "every_promise_holds_in_mixed_and_extreme_runs"] {
        assert_eq!(told::<Hasty<false>>(check), ("your client retries without waiting for a backoff".to_owned(), 1));
    }
}

#[test]
fn a_client_that_ignores_retry_after_is_not_blamed_for_its_backoff() {
    let (message, _) = told::<Hasty<true>>("waits_grow_exponentially_up_to_a_cap");
    assert!(message.contains("was told at 15 ms to wait 12 ms"), "{message}");
}
