//! Asks once, with a timeout.

use std::time::Duration;

use async_trait::async_trait;
use ch01::warm_up::{Server, TIMEOUT_MS, Weather};
use tokio::time::timeout;

pub struct Client;

#[async_trait]
impl Weather for Client {
    async fn temperature(server: &dyn Server, city: &str) -> Option<i32> {
        timeout(Duration::from_millis(TIMEOUT_MS), server.ask(city)).await.ok()
    }
}
