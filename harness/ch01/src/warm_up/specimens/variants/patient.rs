//! As slow as the contract allows: it begins late, pauses after each timeout, and returns at the last instant.

use std::time::Duration;

use async_trait::async_trait;
use ch01::warm_up::contract::{MAX_CALL_MS, MAX_WAIT_MS};
use ch01::warm_up::{Server, TIMEOUT_MS, TRIES, Weather};
use tokio::time::{Instant, sleep, sleep_until, timeout};

pub struct Client;

#[async_trait]
impl Weather for Client {
    async fn temperature(server: &dyn Server, city: &str) -> Option<i32> {
        let end = Instant::now() + Duration::from_millis(MAX_CALL_MS);
        sleep(Duration::from_millis(MAX_CALL_MS - MAX_WAIT_MS * TRIES as u64)).await;
        for _ in 0..TRIES {
            if let Ok(degrees) = timeout(Duration::from_millis(TIMEOUT_MS), server.ask(city)).await {
                sleep_until(end).await;
                return Some(degrees);
            }
            sleep(Duration::from_millis(MAX_WAIT_MS - TIMEOUT_MS)).await;
        }
        None
    }
}
