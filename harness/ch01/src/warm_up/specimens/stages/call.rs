//! Asks once, and waits however long it takes.

use async_trait::async_trait;
use ch01::warm_up::{Server, Weather};

pub struct Client;

#[async_trait]
impl Weather for Client {
    async fn temperature(server: &dyn Server, city: &str) -> Option<i32> {
        let degrees = server.ask(city).await;
        Some(degrees)
    }
}
