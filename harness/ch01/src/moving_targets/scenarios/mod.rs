//! The scenarios that test a load balancer, and their building blocks.
//!
//! A scenario draws a schedule: calls to the balancer, updates from the service registry, and faults of the instances.
//! The instances 1 to `setup.instances` are up from the start, with version 1.

pub mod attempts;
mod entries;
pub mod examples;
pub mod failures;
pub mod leaving;
pub mod mixed;
pub mod probes;
pub mod registry;
pub mod shares;
#[cfg(test)]
mod tests;

use harness::exercise::Draw;
use rand::RngExt;

use self::entries::{ALWAYS, announce, calls, hangs, refuses, refuses_attempt};
use super::contract::*;
use super::world::schedule::{Entry, FOR_EVER_MS, Setup};

type Schedule = explore::Schedule<Setup, Entry>;

/// When calls begin: the balancer has read the first announcements by then.
const START_MS: u64 = 100;

fn policy(draw: &mut Draw) -> Policy {
    Policy {
        eject_after: draw.random.random_range(2..=4),
        eject_ms: draw.random.random_range(5..=12) * 100,
        registry_retry_ms: draw.random.random_range(2..=6) * 100,
    }
}

/// A random policy and a short random latency, for this many instances.
fn setup_with_instances(draw: &mut Draw, instances: u32) -> Setup {
    Setup { policy: policy(draw), instances, apart: 1, answers_after_ms: draw.random.random_range(15..=25) }
}

/// Spreads the instance ids of a scenario, so that in two of three runs they differ only in their upper bits. Finds a
/// balancer that truncates ids.
pub fn far_apart(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let id_distance = draw.case(&[1, 1 << 8, 1 << 16]);
        renumbered(scenario(draw), id_distance)
    }
}

fn renumbered(mut schedule: Schedule, apart: u32) -> Schedule {
    schedule.setup.apart = apart;
    for entry in &mut schedule.entries {
        match entry {
            Entry::News { event: Event { instance, .. }, .. }
            | Entry::Fails { instance, .. }
            | Entry::FailsAttempts { instance, .. }
            | Entry::Slow { instance, .. } => *instance = schedule.setup.instance(instance.0),
            Entry::Calls { .. } | Entry::RegistryDown { .. } => {}
        }
    }
    schedule
}

fn random_instance_count(draw: &mut Draw) -> u32 {
    draw.random.random_range(3..=5)
}

fn random_instance(draw: &mut Draw, instances: u32) -> InstanceId {
    InstanceId(draw.random.random_range(1..=instances))
}

/// The instance after this one, in a ring of `instances`.
fn next_instance(instance: InstanceId, instances: u32) -> InstanceId {
    InstanceId(instance.0 % instances + 1)
}

/// The first `instances` instances, without one.
fn all_except(instance: InstanceId, instances: u32) -> impl Iterator<Item = InstanceId> {
    (1..=instances).map(InstanceId).filter(move |other| *other != instance)
}

/// Both ways in which an attempt can fail.
const ERRORS: [NetworkError; 2] = [NetworkError::Refused, NetworkError::TimedOut];

/// The number of calls over which the load of this many instances is counted.
fn sample_calls(instances: u32) -> u64 {
    SAMPLE_CALLS as u64 * u64::from(instances)
}

/// The number of calls within which one of this many instances must get an attempt that is due.
fn calls_until_due(instances: u32) -> u64 {
    PATIENCE_CALLS as u64 * u64::from(instances)
}

/// The first id of the instances that only join and depart again.
const FIRST_VISITOR: u32 = 100;

/// The contract's limit on an outage of the registry.
const MAX_OUTAGE_MS: u64 = 200_000;
/// Its second limit on an outage, as a multiple of `registry_retry_ms`.
const MAX_OUTAGE_RETRIES: u64 = 150;
/// The shortest ejection that the contract allows.
const MIN_EJECTION_MS: u64 = SEND_TIMEOUT_MS + 1;
