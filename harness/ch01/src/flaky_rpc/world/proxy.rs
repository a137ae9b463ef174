//! Runs the client in another process, while its transport stays in this process.

use std::sync::Arc;

use async_trait::async_trait;
use harness::Random;
use harness::remote_runtime::{self, Caller, Made, Object, running};
use harness::serve::{Service, order};

use super::super::contract::*;

/// The checker's end of the proxy.
pub struct Proxy(Object);

#[async_trait]
impl RpcClient for Proxy {
    fn new(transport: Arc<dyn Transport>, policy: Policy, random: Random) -> Self {
        let answers = move |attempt: Attempt| {
            let transport = transport.clone();
            running(async move { transport.send(attempt).await })
        };
        let (client, ()) = remote_runtime::make(&(policy, random), answers);
        Proxy(client)
    }

    async fn call(&self, charge: Charge) -> Result<Receipt, CallError> {
        self.0.call(&charge).await
    }
}

/// The worker's end of the proxy.
pub fn serve<C: RpcClient>() -> Box<dyn Service> {
    remote_runtime::serve(|from, caller| {
        let (policy, random) = order(from);
        let client = Arc::new(C::new(Arc::new(Wire(caller)), policy, random));
        Made::object(move |charge: Charge| {
            let client = client.clone();
            running(async move { client.call(charge).await })
        })
    })
}

struct Wire(Caller);

#[async_trait]
impl Transport for Wire {
    async fn send(&self, attempt: Attempt) -> Result<Reply, TransportError> {
        self.0.ask(&attempt).await
    }
}
