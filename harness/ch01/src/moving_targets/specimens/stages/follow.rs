//! Topology doesn't change.
//!
//! Contract: `harness/ch01/src/moving_targets/contract.rs`. Lesson: `cargo xtask lesson moving_targets`.
//!
//! Up to stage 1: a task follows the registry, and every call goes to the first instance that is up.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::Mutex;

use async_trait::async_trait;
use ch01::moving_targets::{CallError, LoadBalancer, Network, Policy, Registry, Reply, Request};
use ch01::moving_targets::{InstanceId, Status};
use harness::Random;

// You will probably need these too.
#[allow(unused_imports)]
use ch01::moving_targets::{Event, NetworkError};
#[allow(unused_imports)]
use rand::RngExt as _;

/// Sends each call to an instance that is likely to answer it soon.
pub struct Balancer {
    network: Arc<dyn Network>,
    /// The instances that are up. The task that reads the news shares this set.
    up: Arc<Mutex<BTreeSet<InstanceId>>>,
}

#[async_trait]
impl LoadBalancer for Balancer {
    fn new(registry: Arc<dyn Registry>, network: Arc<dyn Network>, _policy: Policy, _random: Random) -> Self {
        let up = Arc::new(Mutex::new(BTreeSet::new()));
        tokio::spawn(follow(registry, up.clone()));
        Balancer { network, up }
    }

    async fn call(&self, request: Request) -> Result<Reply, CallError> {
        // The lock is released at the end of this statement, before the `.await`.
        let instance = self.up.lock().unwrap().first().copied().ok_or(CallError::NoInstances)?;
        self.network.send(instance, request).await.map_err(|last| CallError::Failed { last })
    }
}

/// Reads the news for as long as the runtime exists.
async fn follow(registry: Arc<dyn Registry>, up: Arc<Mutex<BTreeSet<InstanceId>>>) {
    loop {
        let Ok(event) = registry.next_event().await else { todo!("stage 3: the registry is down") };
        match event.status {
            Status::Up => up.lock().unwrap().insert(event.instance),
            Status::Draining | Status::Departed => up.lock().unwrap().remove(&event.instance),
        };
    }
}
