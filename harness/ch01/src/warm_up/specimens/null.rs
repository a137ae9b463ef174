//! Compiles, and does nothing.

use async_trait::async_trait;
use ch01::warm_up::{Server, Weather};

pub struct Client;

#[async_trait]
impl Weather for Client {
    async fn temperature(_: &dyn Server, _: &str) -> Option<i32> {
        None
    }
}
