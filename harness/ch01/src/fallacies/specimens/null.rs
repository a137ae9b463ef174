//! Compiles, and does nothing.

use async_trait::async_trait;
use ch01::fallacies::{Filter, Net};

pub struct Client;

#[async_trait]
impl Filter for Client {
    fn new() -> Self {
        Client
    }

    async fn scores(&mut self, _: &dyn Net, _: &[String]) -> Option<Vec<f64>> {
        None
    }
}
