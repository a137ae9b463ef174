//! One attempt, with a random key.

use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use ch01::flaky_rpc::{
    Attempt, CallError, Charge, IdempotencyKey, Policy, Receipt, RpcClient, Transport,
};
use harness::Random;
use rand::RngExt;

pub struct Client {
    transport: Arc<dyn Transport>,
    random: Mutex<Random>,
}

#[async_trait]
impl RpcClient for Client {
    fn new(transport: Arc<dyn Transport>, _: Policy, random: Random) -> Self {
        Client { transport, random: Mutex::new(random) }
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        let bits: u64 = self.random.lock().unwrap().random();
        let key = IdempotencyKey(bits.to_string());
        match self.transport.send(Attempt { key, charge }).await {
            Ok(reply) => Ok(reply.receipt),
            Err(_) => todo!("an attempt has failed"),
        }
    }
}
