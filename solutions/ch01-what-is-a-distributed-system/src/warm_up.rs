//! A first call.
//!
//! Contract: `harness/ch01/src/warm_up/contract.rs`. Lesson: `cargo xtask lesson warm_up`.

use async_trait::async_trait;
use ch01::warm_up::{Server, Weather};
// learner: begin
use ch01::warm_up::{TIMEOUT_MS, TRIES};
use std::time::Duration;
use tokio::time::timeout;
// learner: |
// learner: | // For stages 2 and 3.
// learner: | #[allow(unused_imports)]
// learner: | use {
// learner: |     ch01::warm_up::{TIMEOUT_MS, TRIES},
// learner: |     std::time::Duration,
// learner: |     tokio::time::timeout,
// learner: | };
// learner: end

/// Your client.
pub struct Client;

#[async_trait]
impl Weather for Client {
    async fn temperature(server: &dyn Server, city: &str) -> Option<i32> {
        // learner: begin
        // learner: | let _ = (server, city);
        // learner: | todo!("stage 1: ask the server, and return its answer")
        let limit = Duration::from_millis(TIMEOUT_MS);
        for _ in 0..TRIES {
            // Asking twice does no harm, because a question changes nothing at the server.
            if let Ok(degrees) = timeout(limit, server.ask(city)).await {
                return Some(degrees);
            }
        }
        None
        // learner: end
    }
}
