//! Runs the filter in another process, while its network stays in this process.

use std::sync::Arc;

use async_trait::async_trait;
use harness::remote_runtime::{self, Caller, Made, Object, running};
use harness::serve::{Service, order};
use serde::{Deserialize, Serialize};
use sim::codec::Blob;

use super::super::contract::{Filter, Net, Reply, Server, Tunnel};
use super::Program;

/// A call of the filter to its network.
#[derive(Serialize, Deserialize)]
enum Request {
    Post { address: String, path: String, body: Blob },
    Handshake { address: String },
    Lookup { service: String },
}

/// Stands in for the learner's code in the grading process, and forwards each call to the worker process.
struct Proxy(Object);

#[async_trait]
impl Program for Proxy {
    async fn scores(&mut self, mails: Vec<String>) -> Option<Vec<f64>> {
        self.0.call(&mails).await
    }
}

/// Creates the filter in the worker process.
pub fn make(net: Arc<dyn Net>) -> Box<dyn Program> {
    let zone = net.zone();
    let answers = move |request: Request| {
        let net = net.clone();
        match request {
            Request::Post { address, path, body } => running(async move { net.post(&address, &path, body.0).await }),
            Request::Handshake { address } => running(async move { net.handshake(&address).await }),
            Request::Lookup { service } => running(async move { net.lookup(&service).await }),
        }
    };
    let (filter, ()) = remote_runtime::make(&zone, answers);
    Box::new(Proxy(filter))
}

/// Runs the learner's code in the worker process, for the calls that the grading process forwards.
pub fn serve<C: Filter>() -> Box<dyn Service> {
    remote_runtime::serve(|zone, caller| {
        let net = Arc::new(RemoteNet { caller, zone: order(zone) });
        // The filter has only one caller at a time.
        let filter = Arc::new(tokio::sync::Mutex::new(C::new()));
        Made::object(move |mails: Vec<String>| {
            let net = net.clone();
            let filter = filter.clone();
            running(async move { filter.lock().await.scores(&*net, &mails).await })
        })
    })
}

/// The network as the worker sees it: each round trip is forwarded to the grading process.
struct RemoteNet {
    caller: Caller,
    zone: String,
}

#[async_trait]
impl Net for RemoteNet {
    async fn post(&self, address: &str, path: &str, body: Vec<u8>) -> Reply {
        self.caller.ask(&Request::Post { address: address.to_owned(), path: path.to_owned(), body: Blob(body) }).await
    }

    async fn handshake(&self, address: &str) -> Tunnel {
        self.caller.ask(&Request::Handshake { address: address.to_owned() }).await
    }

    async fn lookup(&self, service: &str) -> Vec<Server> {
        self.caller.ask(&Request::Lookup { service: service.to_owned() }).await
    }

    fn zone(&self) -> String {
        self.zone.clone()
    }
}
