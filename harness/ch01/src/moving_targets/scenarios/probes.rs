//! Scenarios in which an ejection ends.
//!
//! An instance that has failed too often is ejected: it gets no calls for `eject_ms`. Then the balancer must probe it
//! with one attempt at a time. After a successful probe, the instance gets its full share of the calls again.

use harness::processes::extremes::any_length;

use super::*;

/// When the first wave of calls ends, whose failures cause the ejections: 100 calls 2 ms apart, or 50 calls 4 ms apart.
const FIRST_WAVE_END_MS: u64 = START_MS + 200;

/// All instances but one time out. When their ejections end, so many calls come that all have to be probed within 500
/// ms, while each probe takes 300 ms. Finds a balancer that allows only one probe in the whole cluster.
pub fn probed_together(draw: &mut Draw) -> Schedule {
    let instances = MAX_INSTANCES;
    let setup = setup_with_instances(draw, instances);
    let healthy = random_instance(draw, instances);
    // The last call of the wave may time out twice before it ejects an instance, and each attempt may be 10 ms late.
    // The 250 later calls are a few more than `calls_until_due(MAX_INSTANCES)`.
    let probed_ms = FIRST_WAVE_END_MS + 2 * SEND_TIMEOUT_MS + setup.policy.eject_ms + 20;
    let mut entries =
        vec![calls(100).every_ms(2).starting_at_ms(START_MS), calls(250).every_ms(2).starting_at_ms(probed_ms)];
    entries.extend(all_except(healthy, instances).map(|instance| hangs(instance, ALWAYS)));
    explore::Schedule { setup, entries }
}

/// One instance fails, and answers slowly when it is probed. Some attempts fail elsewhere. Finds a first attempt or a
/// retry that is sent to the instance while its probe is in flight.
pub fn mending(draw: &mut Draw) -> Schedule {
    let how = draw.case(&ERRORS);
    let instances = random_instance_count(draw);
    let mut setup = setup_with_instances(draw, instances);
    setup.policy.eject_after = 2;
    let instance = random_instance(draw, instances);
    let fails_to_ms = FIRST_WAVE_END_MS + SEND_TIMEOUT_MS;
    let probed_ms = fails_to_ms + SEND_TIMEOUT_MS + setup.policy.eject_ms;
    let mut entries = vec![
        calls(100).every_ms(2).starting_at_ms(START_MS),
        calls(100).every_ms(draw.random.random_range(1..=5)).starting_at_ms(probed_ms),
    ];
    for other in all_except(instance, instances) {
        // Single failures cause retries, and eject none of these instances.
        entries.extend((10..=100).step_by(10).map(|nth| refuses_attempt(other, nth)));
    }
    entries.push(Entry::Fails { instance, from_ms: START_MS, to_ms: fails_to_ms, how });
    let answers_after_ms = draw.random.random_range(100..=250);
    entries.push(Entry::Slow { instance, from_ms: fails_to_ms, to_ms: FOR_EVER_MS, answers_after_ms });
    explore::Schedule { setup, entries }
}

/// The load in [`recovering`].
#[derive(Clone, Copy, PartialEq)]
enum Load {
    Heavy,
    Light,
    /// The others get many calls during the ejection. The instance must not catch up on those calls.
    LightAfterMissedCalls,
}

/// One of three instances fails, and has recovered when it is probed. Finds a balancer that gives it too few or too
/// many calls afterwards.
pub fn recovering(draw: &mut Draw) -> Schedule {
    use NetworkError::{Refused, TimedOut};
    let (load, how) = draw.case(&[
        (Load::Heavy, Refused),
        (Load::Heavy, TimedOut),
        (Load::Light, Refused),
        (Load::LightAfterMissedCalls, TimedOut),
    ]);
    let instance = InstanceId(draw.case(&[1, 2, 3]));
    let instances = 3;
    let mut setup = setup_with_instances(draw, instances);
    setup.policy.eject_after = 2;
    // An answer takes 15 to 25 ms, so each instance has about three calls in flight, or calls come one at a time.
    let every_ms = if load == Load::Heavy { 2 } else { 30 };
    let missed_calls = if load == Load::LightAfterMissedCalls { 200 } else { 0 };
    setup.policy.eject_ms += missed_calls * every_ms;
    let ejected_by_ms = FIRST_WAVE_END_MS + SEND_TIMEOUT_MS;
    let probed_ms = ejected_by_ms + setup.policy.eject_ms + 20;
    // A probe takes up to 25 ms, and load is counted from 10 ms after it. Even under heavy load, these calls cover
    // that.
    let calls_during_probe = 20;
    let final_calls = calls_until_due(instances) + calls_during_probe + sample_calls(instances);
    let mut entries = vec![
        calls(50).every_ms(4).starting_at_ms(START_MS),
        calls(final_calls).every_ms(every_ms).starting_at_ms(probed_ms),
        Entry::Fails { instance, from_ms: 0, to_ms: FIRST_WAVE_END_MS, how },
    ];
    if missed_calls > 0 {
        entries.push(calls(missed_calls).every_ms(every_ms).starting_at_ms(ejected_by_ms));
    }
    explore::Schedule { setup, entries }
}

/// An instance fails and the registry is down. These faults, an ejection and a wait for the registry have any lengths.
/// Finds a balancer whose probes depend on particular durations.
pub fn any_lengths(draw: &mut Draw) -> Schedule {
    let how = draw.case(&ERRORS);
    let mut setup = setup_with_instances(draw, 2);
    let instance = random_instance(draw, setup.instances);
    let policy = &mut setup.policy;
    let random = &mut draw.random;
    policy.eject_ms = any_length(random, MIN_EJECTION_MS, MAX_EJECTION_MS);
    // The contract promises an even number from 20 to 60,000.
    policy.registry_retry_ms = 2 * any_length(random, 10, 30_000);
    let fails_ms = any_length(random, 64, 200_000);
    let down_ms = any_length(random, 16, (MAX_OUTAGE_RETRIES * policy.registry_retry_ms).min(MAX_OUTAGE_MS));
    let entries = vec![
        // Too few calls for more ejections than the contract allows.
        calls(80).every_ms(fails_ms / 80).starting_at_ms(START_MS),
        Entry::Fails { instance, from_ms: START_MS, to_ms: START_MS + fails_ms, how },
        Entry::RegistryDown { from_ms: START_MS, to_ms: START_MS + down_ms },
        // The last attempts may still fail, and eject the instance. A probe is then due within 40 calls.
        calls(45).every_ms(10).starting_at_ms(START_MS + fails_ms + 2 * SEND_TIMEOUT_MS + policy.eject_ms),
    ];
    Schedule { setup, entries }
}
