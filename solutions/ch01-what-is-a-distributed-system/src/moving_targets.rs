//! Fallacy 5: "Topology doesn't change." That is false: servers are added, moved and removed.
//!
//! Contract: `harness/ch01/src/moving_targets/contract.rs`. Lesson: `cargo xtask lesson moving_targets`.

// learner: begin
// learner: | // Some of this file is used only in later stages.
// learner: | #![allow(dead_code, unused_imports)]
// learner: |
// learner: end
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
        // learner: begin
        // learner: | let _ = request;
        // learner: | todo!("stage 1: get a lease for an instance, make one attempt, and return its outcome")
        let first = self.lease(None).ok_or(CallError::NoInstances)?;
        let tried = first.instance;
        let last = match self.attempt(first, request).await {
            Ok(reply) => return Ok(reply),
            Err(error) => error,
        };
        match self.lease(Some(tried)) {
            Some(second) => self.attempt(second, request).await.map_err(|last| CallError::Failed { last }),
            None => Err(CallError::Failed { last }),
        }
        // learner: end
    }
}

// learner: begin
// learner: | // Below, stage 1 needs only `hear` and `choose`. `cargo xtask lesson async` explains the Rust that is used here.
// learner: |
// learner: end
impl Balancer {
    /// Chooses an instance for one attempt, if there is one other than `tried`.
    fn lease(&self, tried: Option<InstanceId>) -> Option<Lease> {
        let instance = self.fleet.lock().unwrap().choose(tried)?;
        Some(Lease { instance, fleet: self.fleet.clone() })
    }

    /// Makes one attempt. It owns the `Lease`, and drops it when the attempt ends or its caller gives up.
    async fn attempt(&self, lease: Lease, request: Request) -> Result<Reply, NetworkError> {
        // learner: begin
        // learner: | // Stage 5: tell the fleet how the attempt has ended.
        // learner: | self.network.send(lease.instance, request).await
        let result = self.network.send(lease.instance, request).await;
        self.fleet.lock().unwrap().learn(lease.instance, result.is_ok());
        result
        // learner: end
    }
}

/// Reads the news for as long as the runtime exists.
async fn follow(registry: Arc<dyn Registry>, fleet: Arc<Mutex<Fleet>>, retry: Duration) {
    // learner: begin
    // learner: | loop {
    // learner: |     match registry.next_event().await {
    // learner: |         Ok(news) => fleet.lock().unwrap().hear(news),
    // learner: |         Err(_) => todo!("stage 3: the registry is down, and the policy says to wait {retry:?}"),
    // learner: |     }
    // learner: | }
    loop {
        match registry.next_event().await {
            Ok(event) => fleet.lock().unwrap().hear(event),
            Err(_) => sleep(retry).await,
        }
    }
    // learner: end
}

/// A guard for one attempt in flight. Its `drop` runs however the attempt ends, even if the caller gives up.
struct Lease {
    instance: InstanceId,
    fleet: Arc<Mutex<Fleet>>,
}

impl Drop for Lease {
    fn drop(&mut self) {
        // learner: begin
        // learner: | // Stage 2: the attempt is over. Update `self.fleet.lock().unwrap().member(self.instance)`.
        self.fleet.lock().unwrap().member(self.instance).under_way -= 1;
        // learner: end
    }
}

/// What the calls share with the task that reads the news.
struct Fleet {
    // learner: begin
    /// All instances, including departed ones: their versions are needed to recognise old news about them.
    // learner: end
    members: BTreeMap<InstanceId, Member>,
    policy: Policy,
    random: Random,
}

/// What is known about one instance.
struct Member {
    status: Status,
    // learner: begin
    // learner: | // Stages 2, 3 and 5 add fields here.
    version: u64,
    /// Attempts that have not ended.
    under_way: u32,
    /// Failures since the last success.
    failures: u32,
    /// When the instance may be probed, if it is ejected.
    ejected_until: Option<Instant>,
    // learner: end
}

impl Member {
    fn new(event: Event) -> Self {
        // learner: begin
        // learner: | Member { status: event.status }
        Member { version: event.version, status: event.status, under_way: 0, failures: 0, ejected_until: None }
        // learner: end
    }
    // learner: begin

    fn is_up(&self) -> bool {
        self.status == Status::Up
    }

    fn may_get_calls(&self) -> bool {
        self.is_up()
            && match self.ejected_until {
                None => true,
                Some(until) => Instant::now() >= until && self.under_way == 0,
            }
    }
    // learner: end
}

impl Fleet {
    fn member(&mut self, instance: InstanceId) -> &mut Member {
        self.members.get_mut(&instance).expect("members are never forgotten")
    }

    /// Takes in one piece of news.
    fn hear(&mut self, event: Event) {
        // learner: begin
        // learner: | let _ = event;
        // learner: | todo!("stage 1: record the new status of the instance")
        let member = self.members.entry(event.instance).or_insert_with(|| Member::new(event));
        if event.version > member.version {
            member.version = event.version;
            member.status = event.status;
        }
        // learner: end
    }

    // learner: begin
    // learner: | /// Chooses the instance for an attempt. `tried` is `None` until stage 4.
    /// Chooses the instance with the fewest attempts in flight, and counts one more. Ties are broken at random: if the
    /// first instance always won, it would get everything while calls come one at a time.
    // learner: end
    fn choose(&mut self, tried: Option<InstanceId>) -> Option<InstanceId> {
        // learner: begin
        // learner: | let _ = tried;
        // learner: | todo!("stage 1: return any instance that is up")
        // An instance that has failed is a better bet than no instance at all.
        let desperate = !self.members.values().any(Member::may_get_calls);
        let usable = |member: &Member| if desperate { member.is_up() } else { member.may_get_calls() };
        let others = self.members.iter().filter(|(instance, member)| Some(**instance) != tried && usable(member));
        let least = others.clone().map(|(_, member)| member.under_way).min()?;
        let idlest = others.filter(|(_, member)| member.under_way == least).map(|(instance, _)| *instance);
        let chosen = idlest.choose(&mut self.random)?;
        self.member(chosen).under_way += 1;
        Some(chosen)
        // learner: end
    }
    // learner: begin

    fn learn(&mut self, instance: InstanceId, success: bool) {
        let policy = self.policy;
        let member = self.member(instance);
        if success {
            member.failures = 0;
            member.ejected_until = None;
            return;
        }
        member.failures += 1;
        // After a failed probe, the earlier failures still count.
        if member.failures >= policy.eject_after {
            member.ejected_until = Some(Instant::now() + Duration::from_millis(policy.eject_ms));
        }
    }
    // learner: end
}
