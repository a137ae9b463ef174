//! A first call.
//!
//! Contract: `harness/ch01/src/warm_up/contract.rs`. Lesson: `cargo xtask lesson warm_up`.

use async_trait::async_trait;
use ch01::warm_up::{Server, Weather};

// For stages 2 and 3.
#[allow(unused_imports)]
use {
    ch01::warm_up::{TIMEOUT_MS, TRIES},
    std::time::Duration,
    tokio::time::timeout,
};

/// Your client.
pub struct Client;

#[async_trait]
impl Weather for Client {
    async fn temperature(server: &dyn Server, city: &str) -> Option<i32> {
        let _ = (server, city);
        todo!("stage 1: ask the server, and return its answer")
    }
}
