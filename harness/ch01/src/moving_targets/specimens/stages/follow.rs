//! Fallacy 5: "Topology doesn't change." That is false: servers are added, moved and removed.
//!
//! Contract: `harness/ch01/src/moving_targets/contract.rs`. Lesson: `cargo xtask lesson moving_targets`.
//!
//! Up to stage 1: a task follows the registry, and every call goes to the first instance that is up.

// Some of this file is used only in later stages.
#![allow(dead_code, unused_imports)]

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ch01::moving_targets::{CallError, LoadBalancer, Network, Policy, Registry, Reply, Request};
use ch01::moving_targets::{Event, InstanceId, NetworkError, Status};
use harness::Random;
use rand::seq::IteratorRandom;
use tokio::time::{Instant, sleep};

/// Sends each call to an instance that is likely to answer it soon.
pub struct Balancer {
    network: Arc<dyn Network>,
    fleet: Arc<Mutex<Fleet>>,
}

#[async_trait]
impl LoadBalancer for Balancer {
    fn new(registry: Arc<dyn Registry>, network: Arc<dyn Network>, policy: Policy, random: Random) -> Self {
        let fleet = Arc::new(Mutex::new(Fleet { members: BTreeMap::new(), policy, random }));
        tokio::spawn(follow(registry, fleet.clone(), Duration::from_millis(policy.registry_retry_ms)));
        Balancer { network, fleet }
    }

    async fn call(&self, request: Request) -> Result<Reply, CallError> {
        let first = self.lease(None).ok_or(CallError::NoInstances)?;
        self.attempt(first, request).await.map_err(|last| CallError::Failed { last })
    }
}

// Below, stage 1 needs only `hear` and `choose`. `cargo xtask lesson async` explains the Rust that is used here.

impl Balancer {
    /// Chooses an instance for one attempt, if there is one other than `tried`.
    fn lease(&self, tried: Option<InstanceId>) -> Option<Lease> {
        let instance = self.fleet.lock().unwrap().choose(tried)?;
        Some(Lease { instance, fleet: self.fleet.clone() })
    }

    /// Makes one attempt. It owns the `Lease`, and drops it when the attempt ends or its caller gives up.
    async fn attempt(&self, lease: Lease, request: Request) -> Result<Reply, NetworkError> {
        // Stage 5: tell the fleet how the attempt has ended.
        self.network.send(lease.instance, request).await
    }
}

/// Reads the news for as long as the runtime exists.
async fn follow(registry: Arc<dyn Registry>, fleet: Arc<Mutex<Fleet>>, retry: Duration) {
    loop {
        match registry.next_event().await {
            Ok(news) => fleet.lock().unwrap().hear(news),
            Err(_) => todo!("stage 3: the registry is down, and the policy says to wait {retry:?}"),
        }
    }
}

/// A guard for one attempt in flight. Its `drop` runs however the attempt ends, even if the caller gives up.
struct Lease {
    instance: InstanceId,
    fleet: Arc<Mutex<Fleet>>,
}

impl Drop for Lease {
    fn drop(&mut self) {
        // Stage 2: the attempt is over. Update `self.fleet.lock().unwrap().member(self.instance)`.
    }
}

/// What the calls share with the task that reads the news.
struct Fleet {
    members: BTreeMap<InstanceId, Member>,
    policy: Policy,
    random: Random,
}

/// What is known about one instance.
struct Member {
    status: Status,
    // Stages 2, 3 and 5 add fields here.
}

impl Member {
    fn new(event: Event) -> Self {
        Member { status: event.status }
    }

    fn is_up(&self) -> bool {
        self.status == Status::Up
    }
}

impl Fleet {
    fn member(&mut self, instance: InstanceId) -> &mut Member {
        self.members.get_mut(&instance).expect("members are never forgotten")
    }

    /// Takes in one piece of news.
    fn hear(&mut self, event: Event) {
        let member = self.members.entry(event.instance).or_insert_with(|| Member::new(event));
        member.status = event.status;
    }

    /// Chooses the instance for an attempt. `tried` is `None` until stage 4.
    fn choose(&mut self, tried: Option<InstanceId>) -> Option<InstanceId> {
        let _ = tried;
        self.members.iter().find(|(_, member)| member.is_up()).map(|(instance, _)| *instance)
    }
}
