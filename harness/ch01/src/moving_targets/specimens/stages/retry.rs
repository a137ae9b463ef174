//! Fallacy 5: "Topology doesn't change." That is false: servers are added, moved and removed.
//!
//! Contract: `harness/ch01/src/moving_targets/contract.rs`. Lesson: `cargo xtask lesson moving_targets`.
//!
//! Up to stage 4: a call whose attempt fails tries one other instance. The balancer remembers no failures.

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
        let tried = first.instance;
        let last = match self.attempt(first, request).await {
            Ok(reply) => return Ok(reply),
            Err(error) => error,
        };
        // Choose the second instance only now, because news may have come during the first attempt.
        match self.lease(Some(tried)) {
            Some(second) => self.attempt(second, request).await.map_err(|last| CallError::Failed { last }),
            None => Err(CallError::Failed { last }),
        }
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
            // The instances may be up while the registry is down, so the fleet stays as it is.
            Err(_) => sleep(retry).await,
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
        self.fleet.lock().unwrap().member(self.instance).under_way -= 1;
    }
}

/// What the calls share with the task that reads the news.
struct Fleet {
    /// All instances, including departed ones: their attempts may still be in flight.
    /// Their versions are also needed to recognise stale events about them.
    members: BTreeMap<InstanceId, Member>,
    policy: Policy,
    random: Random,
}

/// What is known about one instance.
struct Member {
    status: Status,
    /// The number of attempts in flight.
    under_way: u32,
    version: u64,
    // Stage 5 adds fields here.
}

impl Member {
    fn new(event: Event) -> Self {
        Member { status: event.status, under_way: 0, version: event.version }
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
        // The first event about an instance always counts, even if it is a departure or has version 0.
        let member = self.members.entry(event.instance).or_insert_with(|| Member::new(event));
        if event.version > member.version {
            member.version = event.version;
            member.status = event.status;
        }
    }

    /// Chooses the instance for an attempt. It is never `tried`.
    fn choose(&mut self, tried: Option<InstanceId>) -> Option<InstanceId> {
        let candidates = self.members.iter().filter(|(instance, member)| Some(**instance) != tried && member.is_up());
        let least = candidates.clone().map(|(_, member)| member.under_way).min()?;
        let idlest = candidates.filter(|(_, member)| member.under_way == least).map(|(instance, _)| *instance);
        // If the first instance won every tie, it would get everything while calls come one at a time.
        let chosen = idlest.choose(&mut self.random)?;
        self.member(chosen).under_way += 1;
        Some(chosen)
    }
}
