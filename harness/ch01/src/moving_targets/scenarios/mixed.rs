//! Fully random schedules for a load balancer, in which every kind of fault meets every other kind.
//!
//! The other scenarios each aim at one mistake. These look for the combinations that none of them has. Lists of numbers
//! without a name are a spread from small to large, within the limits of the contract. A weighted list has pairs of a
//! weight and a value.

use std::collections::BTreeSet;

use sim::{Pick, Random};

use super::*;

/// The kind of property that a schedule tests. It limits the faults, and decides how many calls follow them.
#[derive(Clone, Copy, PartialEq)]
enum Aim {
    /// Something that must never happen.
    Safety,
    /// That each instance gets a call. So no instance is slow, and enough calls follow the last fault.
    Progress,
    /// That load is even in the end. So no attempt times out either, and even more calls follow.
    Shares,
}

/// A mixed schedule for the property that something never happens.
pub fn safety(draw: &mut Draw) -> Schedule {
    mixed(&mut draw.random, Aim::Safety)
}

/// A mixed schedule for the property that an instance gets a call.
pub fn progress(draw: &mut Draw) -> Schedule {
    mixed(&mut draw.random, Aim::Progress)
}

/// A mixed schedule for the property that load is even in the end.
pub fn shares(draw: &mut Draw) -> Schedule {
    mixed(&mut draw.random, Aim::Shares)
}

/// After a mixed schedule, two to five instances are up and under heavy load. Then one of them becomes slow. Finds
/// statistics of load that the earlier faults have corrupted.
pub fn slow_later(draw: &mut Draw) -> Schedule {
    let explore::Schedule { setup, mut entries } = mixed(&mut draw.random, Aim::Shares);
    let Some(Entry::Calls { from_ms, count, .. }) = entries.pop() else { unreachable!("calls come last") };
    // The highest version makes these two instances up, whatever the mixed schedule has announced.
    entries.extend([1, 2].map(|nth| announce(setup.instance(nth), Status::Up).version(u64::MAX).at_ms(from_ms - 20)));
    let instance = setup.instance(draw.random.pick(&[1, 2]));
    let answers_after_ms = 10 * setup.answers_after_ms;
    let warm_up_calls = 60;
    let every_ms = 2;
    let slow_from_ms = from_ms + warm_up_calls * every_ms;
    entries.push(Entry::Slow { instance, from_ms: slow_from_ms, to_ms: FOR_EVER_MS, answers_after_ms });
    entries.push(calls(warm_up_calls + count + 1).every_ms(every_ms).starting_at_ms(from_ms));
    explore::Schedule { setup, entries }
}

/// How many instances may join during a run: those with the ids 0 and `u32::MAX`.
const EXTREME_IDS: u32 = 2;
/// Pauses between phases and outages of the registry end by these times, so that a run stays within its time limit.
const LAST_PAUSE_END_MS: u64 = 180_000;
const LAST_OUTAGE_END_MS: u64 = 220_000;

fn random_setup(random: &mut Random, aim: Aim) -> Setup {
    let policy = Policy {
        eject_after: random.weighted(&[(3, 2), (1, 3), (1, 5)]),
        eject_ms: random.weighted(&[(2, MIN_EJECTION_MS), (1, 450), (1, 1_999), (1, MAX_EJECTION_MS)]),
        registry_retry_ms: random.weighted(&[(2, 20), (1, 150), (1, 1_998), (1, 60_000)]),
    };
    let instances = match aim {
        Aim::Safety => random.weighted(&[(1, 1), (2, 2), (2, 3), (1, 5), (1, MAX_INSTANCES - EXTREME_IDS)]),
        Aim::Progress | Aim::Shares => random.weighted(&[(2, 2), (1, 3)]),
    };
    let id_distance = random.pick(&[1, 1 << 16, 1 << 28]);
    let answers_after_ms = random.weighted(&[(1, 2), (1, 7), (2, 20), (1, 100), (1, SEND_TIMEOUT_MS - 1)]);
    // Shares are promised only under light and heavy load, which the last calls make with this latency.
    let answers_after_ms = if aim == Aim::Shares { 20 } else { answers_after_ms };
    Setup { policy, instances, apart: id_distance, answers_after_ms }
}

/// Phases of calls, each with its own pace and faults, and then calls after the last fault.
fn mixed(random: &mut Random, aim: Aim) -> Schedule {
    const PHASES: usize = 4;
    let setup = random_setup(random, aim);
    let Setup { policy, instances, .. } = setup;
    let announced = (1..=instances).map(|nth| Event { instance: setup.instance(nth), version: 1, status: Status::Up });
    let mut builder =
        FleetBuilder { announced: announced.collect(), random, aim, policy, entries: Vec::new(), caught_up_ms: 0 };
    let mut now_ms = 0;
    for _ in 0..PHASES {
        now_ms = builder.phase(now_ms);
        // The next phase begins during an ejection from this one, just before its end, after it, or much later.
        let pause_ms = builder.random.pick(&[0, 50, policy.eject_ms - 40, policy.eject_ms + SEND_TIMEOUT_MS, 100_000]);
        now_ms += if now_ms + pause_ms < LAST_PAUSE_END_MS { pause_ms } else { 0 };
    }
    // The last call may still time out twice, and then eject an instance. The third timeout is a margin.
    let stable_from_ms = builder.caught_up_ms.max(now_ms + policy.eject_ms) + 3 * SEND_TIMEOUT_MS;
    let every_ms = builder.random.pick(&[2, 25]);
    let max_up = instances + EXTREME_IDS;
    let final_calls = if aim == Aim::Safety { 10 } else { calls_until_due(max_up) + 1 };
    builder.entries.push(calls(final_calls).every_ms(every_ms).starting_at_ms(stable_from_ms));
    if aim == Aim::Shares {
        // The calls above let the balancer probe every instance. They take at most 101 * 25 ms.
        builder.entries.push(calls(sample_calls(max_up)).every_ms(every_ms).starting_at_ms(stable_from_ms + 3_000));
    }
    // Instances that have come and gone may have filled a balancer's tables.
    let visitors = builder.random.weighted(&[(3, 0), (1, MAX_ANNOUNCED - max_up)]);
    let visit = |nth| {
        [
            announce(InstanceId(nth), Status::Up).version(1).at_ms(0),
            announce(InstanceId(nth), Status::Departed).version(2).at_ms(0),
        ]
    };
    let visits = (FIRST_VISITOR..FIRST_VISITOR + visitors).flat_map(visit);
    explore::Schedule { setup, entries: visits.chain(builder.entries).collect() }
}

/// A mixed schedule in the making.
struct FleetBuilder<'a> {
    random: &'a mut Random,
    aim: Aim,
    policy: Policy,
    entries: Vec<Entry>,
    /// All updates so far, in the order of the changes.
    announced: Vec<Event>,
    /// When the last outage of the registry has no effect any more.
    caught_up_ms: u64,
}

impl FleetBuilder<'_> {
    /// Adds calls and the faults that they meet. Returns when the calls end.
    fn phase(&mut self, from_ms: u64) -> u64 {
        let count = self.random.pick(&[10, 25, 45]);
        let every_ms = self.random.pick(&[0, 1, 4, 10, 40, 110]);
        // The last two times are just before and just after the timeout of the first attempt.
        let give_up_after_ms = self.random.random_bool(0.3).then(|| self.random.pick(&[15, 90, 295, 310]));
        self.entries.push(Entry::Calls { from_ms: from_ms + 20, count, every_ms, give_up_after_ms });
        let to_ms = from_ms + count * every_ms + 40;
        let fault_probability = self.random.pick(&[0.3, 0.5, 0.9]);
        let retry_ms = self.policy.registry_retry_ms;
        let instances: BTreeSet<InstanceId> = self.announced.iter().map(|event| event.instance).collect();
        for instance in instances {
            if self.random.random_bool(fault_probability) {
                self.fault(instance, from_ms, to_ms);
            }
        }
        for _ in 0..self.random.weighted(&[(2, 0), (1, 1), (1, 3), (1, 8)]) {
            let at_ms = self.random.random_range(from_ms..to_ms);
            let event = self.event();
            self.entries.push(Entry::News { at_ms, event });
        }
        if self.caught_up_ms <= from_ms && self.random.random_bool(0.35) {
            let from_ms = self.random.pick(&[from_ms, from_ms.midpoint(to_ms)]);
            let outage_ms = self.random.pick(&[5, 3 * retry_ms, MAX_OUTAGE_RETRIES * retry_ms]).min(MAX_OUTAGE_MS);
            let to_ms = (from_ms + outage_ms).min(LAST_OUTAGE_END_MS);
            self.entries.push(Entry::RegistryDown { from_ms, to_ms });
            self.caught_up_ms = to_ms + retry_ms;
        }
        to_ms
    }

    /// Adds a fault of this instance to the phase from `from_ms` to `to_ms`.
    fn fault(&mut self, instance: InstanceId, from_ms: u64, to_ms: u64) {
        let from_ms = self.random.weighted(&[(2, from_ms), (1, from_ms.midpoint(to_ms))]);
        let first = self.random.random_range(1..30);
        let in_a_row = u64::from(self.policy.eject_after);
        let refusals = refuses(instance, from_ms..to_ms);
        let timeouts = hangs(instance, from_ms..to_ms);
        // Just enough failures to eject the instance, or one too few.
        let failures = self.random.pick(&[in_a_row, in_a_row - 1]);
        let series = Entry::FailsAttempts { instance, first, last: first + failures - 1 };
        let slow = Entry::Slow { instance, from_ms, to_ms, answers_after_ms: SEND_TIMEOUT_MS - 1 };
        let allowed = match self.aim {
            Aim::Safety => vec![refusals, timeouts, series, slow],
            Aim::Progress => vec![refusals, timeouts, series],
            Aim::Shares => vec![refusals],
        };
        self.entries.push(self.random.pick(&allowed));
    }

    /// A duplicate of an earlier update, or any change of a known instance or of one with an extreme name.
    fn event(&mut self) -> Event {
        let earlier = self.random.pick(&self.announced);
        if self.random.random_bool(0.25) {
            return earlier;
        }
        let instance = self.random.weighted(&[(3, earlier.instance), (1, InstanceId(0)), (1, InstanceId(u32::MAX))]);
        let known = self.announced.iter().rfind(|event| event.instance == instance);
        // The large steps vanish if a version is truncated to 32 bits. A run has at most 32 steps, so none overflows.
        let version =
            known.map_or(0, |event| event.version + self.random.weighted(&[(3, 1), (1, 1 << 32), (1, 1 << 58)]));
        let status = self.random.weighted(&[(2, Status::Up), (1, Status::Draining), (1, Status::Departed)]);
        self.announced.push(Event { instance, version, status });
        Event { instance, version, status }
    }
}
