//! Runs the client in another process, while its server stays in this process.

use std::sync::Arc;

use async_trait::async_trait;
use harness::remote_runtime::{self, Caller, Made, running};
use harness::serve::Service;

use super::contract::{Server, Weather};

/// The checker's end of the proxy.
pub async fn temperature(server: Arc<dyn Server>, city: &str) -> Option<i32> {
    let answers = move |city: String| {
        let server = server.clone();
        running(async move { server.ask(&city).await })
    };
    let (client, ()) = remote_runtime::make(&(), answers);
    client.call(&city.to_owned()).await
}

/// The worker's end of the proxy.
pub fn serve<C: Weather>() -> Box<dyn Service> {
    remote_runtime::serve(|_, caller| {
        let server = Arc::new(RemoteServer(caller));
        Made::object(move |city: String| {
            let server = server.clone();
            running(async move { C::temperature(&*server, &city).await })
        })
    })
}

struct RemoteServer(Caller);

#[async_trait]
impl Server for RemoteServer {
    async fn ask(&self, city: &str) -> i32 {
        self.0.ask(&city.to_owned()).await
    }
}
