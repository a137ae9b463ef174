//! The network is reliable.
//!
//! Contract: `harness/ch01/src/flaky_rpc/contract.rs`. Lesson: `cargo xtask lesson flaky_rpc`.
//!
//! Up to stage 1: a call makes one attempt, with a random key.

use std::sync::Arc;
use std::sync::Mutex;

use async_trait::async_trait;
use ch01::flaky_rpc::{Attempt, IdempotencyKey};
use ch01::flaky_rpc::{CallError, Charge, Policy, Receipt, RpcClient, Transport};
use harness::Random;
use rand::RngExt as _;

// You will probably need this too.
#[allow(unused_imports)]
use ch01::flaky_rpc::TransportError;

/// A client that stays calm when the network doesn't.
pub struct Client {
    transport: Arc<dyn Transport>,
    // Stage 2: keep the policy, which has the timeout of an attempt.
    random: Mutex<Random>,
}

#[async_trait]
impl RpcClient for Client {
    fn new(transport: Arc<dyn Transport>, _policy: Policy, random: Random) -> Self {
        Client { transport, random: Mutex::new(random) }
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        // The key is random, because neither the charge nor a counter is unique among all clients.
        let bits: u64 = self.random.lock().unwrap().random();
        let key = IdempotencyKey(bits.to_string());
        match self.transport.send(Attempt { key, charge }).await {
            Ok(reply) => Ok(reply.receipt),
            Err(_) => todo!("stage 2: the attempt has failed, so send another"),
        }
    }
}
