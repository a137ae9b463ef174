//! No loop and no `timeout`: three requests that begin one after the other race each other and the clock.

use std::time::Duration;

use async_trait::async_trait;
use ch01::warm_up::{Server, TIMEOUT_MS, Weather};
use tokio::time::sleep;

pub struct Client;

#[async_trait]
impl Weather for Client {
    async fn temperature(server: &dyn Server, city: &str) -> Option<i32> {
        let turns = |count: u64| sleep(Duration::from_millis(count * TIMEOUT_MS));
        let ask_after = |count| async move {
            turns(count).await;
            server.ask(city).await
        };
        tokio::select! {
            degrees = ask_after(0) => Some(degrees),
            degrees = ask_after(1) => Some(degrees),
            degrees = ask_after(2) => Some(degrees),
            () = turns(3) => None,
        }
    }
}
