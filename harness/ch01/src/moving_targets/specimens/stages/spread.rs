//! Topology doesn't change.
//!
//! Contract: `harness/ch01/src/moving_targets/contract.rs`. Lesson: `cargo xtask lesson moving_targets`.
//!
//! Up to stage 2: a call goes to the instance with the fewest attempts in flight. Every event counts, however old.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::Mutex;

use async_trait::async_trait;
use ch01::moving_targets::{CallError, LoadBalancer, Network, Policy, Registry, Reply, Request};
use ch01::moving_targets::{Event, InstanceId, Status};
use harness::Random;
use rand::seq::IteratorRandom;

// You will probably need this too.
#[allow(unused_imports)]
use ch01::moving_targets::NetworkError;

/// Sends each call to an instance that is likely to answer it soon.
pub struct Balancer {
    network: Arc<dyn Network>,
    fleet: Arc<Mutex<Fleet>>,
}

#[async_trait]
impl LoadBalancer for Balancer {
    fn new(registry: Arc<dyn Registry>, network: Arc<dyn Network>, _policy: Policy, random: Random) -> Self {
        let fleet = Arc::new(Mutex::new(Fleet { members: BTreeMap::new(), random }));
        tokio::spawn(follow(registry, fleet.clone()));
        Balancer { network, fleet }
    }

    async fn call(&self, request: Request) -> Result<Reply, CallError> {
        // The lock is released at the end of this statement, before the `.await`.
        let instance = self.fleet.lock().unwrap().choose().ok_or(CallError::NoInstances)?;
        // The guard needs a name to live until the attempt has ended. `let _ = ...` would drop it at once.
        let _lease = Lease { instance, fleet: self.fleet.clone() };
        self.network.send(instance, request).await.map_err(|last| CallError::Failed { last })
    }
}

/// Reads the news for as long as the runtime exists.
async fn follow(registry: Arc<dyn Registry>, fleet: Arc<Mutex<Fleet>>) {
    loop {
        match registry.next_event().await {
            Ok(event) => fleet.lock().unwrap().hear(event),
            Err(_) => todo!("stage 3: the registry is down"),
        }
    }
}

/// An attempt in flight. It is counted until it is dropped, so that a caller who gives up is not counted forever.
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
    members: BTreeMap<InstanceId, Member>,
    random: Random,
}

struct Member {
    status: Status,
    /// The number of attempts in flight.
    under_way: u32,
}

impl Member {
    fn new(event: Event) -> Self {
        Member { status: event.status, under_way: 0 }
    }

    fn is_up(&self) -> bool {
        self.status == Status::Up
    }
}

impl Fleet {
    fn member(&mut self, instance: InstanceId) -> &mut Member {
        self.members.get_mut(&instance).expect("members are never forgotten")
    }

    fn hear(&mut self, event: Event) {
        let member = self.members.entry(event.instance).or_insert_with(|| Member::new(event));
        member.status = event.status;
    }

    /// Chooses the instance with the fewest attempts in flight, and counts one more. Ties are broken at random: if the
    /// first instance always won, it would get everything while calls come one at a time.
    fn choose(&mut self) -> Option<InstanceId> {
        let candidates = self.members.iter().filter(|(_, member)| member.is_up());
        let least = candidates.clone().map(|(_, member)| member.under_way).min()?;
        let idlest = candidates.filter(|(_, member)| member.under_way == least).map(|(instance, _)| *instance);
        let chosen = idlest.choose(&mut self.random)?;
        self.member(chosen).under_way += 1;
        Some(chosen)
    }
}
