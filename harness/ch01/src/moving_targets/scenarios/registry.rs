//! Scenarios in which the service registry delivers stale updates, or is down.
//!
//! The contract calls updates *news*. Each has a version, and the balancer must ignore it unless that is the highest so
//! far for its instance.

use sim::Pick;

use super::*;

/// The update that an instance has departed overtakes the update that it is up. In every second run, the departure is
/// the first update about that instance. Finds a balancer that keeps no tombstone for a departed instance.
pub fn overtaken(draw: &mut Draw) -> Schedule {
    let instances = draw.case(&[2, 1]);
    let instance = InstanceId(2);
    let entries = vec![
        calls(20).every_ms(20).starting_at_ms(START_MS),
        announce(instance, Status::Departed).version(3).at_ms(START_MS - 50),
        announce(instance, Status::Up).version(2).at_ms(START_MS + 5),
    ];
    explore::Schedule { setup: setup_with_instances(draw, instances), entries }
}

/// A version with room for many earlier ones. It may be a timestamp, as in some registries, and need all its bits.
fn late_version(draw: &mut Draw) -> u64 {
    let changes = draw.random.random_range(4..=6);
    draw.random.pick(&[changes, (changes << 32) + changes, u64::MAX - changes])
}

/// When the older update follows the update about a departure.
#[derive(Clone, Copy, PartialEq)]
pub enum OldNews {
    /// Within a fraction of a second.
    Soon,
    /// After many other instances have come and gone.
    AfterManyOthers,
    /// At the end of the longest run.
    MinutesLater,
}

/// An update about a departure, and then older updates about the same instance. Sometimes the instance was unknown
/// before. Finds a balancer that truncates versions, or discards tombstones when they are many or old.
pub fn old_departures(draw: &mut Draw, old_news: OldNews) -> Schedule {
    let earlier_status = draw.case(&[Status::Departed, Status::Draining]);
    let instances = random_instance_count(draw);
    let instance = random_instance(draw, instances + 1);
    let departed_ms = draw.random.random_range(150..=250);
    let version = late_version(draw);
    // With the six instances that there may be already, 20 more reach `MAX_ANNOUNCED`.
    let others = if old_news == OldNews::AfterManyOthers { 20 } else { 0 };
    let delay_ms = if old_news == OldNews::MinutesLater { 295_000 } else { 0 };
    let departs = old_news != OldNews::Soon || draw.random.random_bool(0.8);
    let status = if departs { Status::Departed } else { Status::Draining };
    let mut entries = vec![
        calls(80).every_ms(6).starting_at_ms(START_MS + delay_ms),
        announce(instance, status).version(version).at_ms(departed_ms),
    ];
    if old_news == OldNews::Soon && instance.0 <= instances {
        // The instance had left before, and the update about its return in between is delayed.
        entries.extend([
            announce(instance, earlier_status).version(2).at_ms(START_MS),
            announce(instance, Status::Up).version(version - 1).at_ms(departed_ms + 60),
        ]);
    }
    // The attempts in flight at its departure have ended by then, so only the instance's version is left.
    for other in (FIRST_VISITOR..FIRST_VISITOR + others).map(InstanceId) {
        entries.push(announce(other, Status::Up).version(1).at_ms(departed_ms + 40));
        entries.push(announce(other, Status::Departed).version(2).at_ms(departed_ms + 40));
    }
    if delay_ms > 0 {
        // A balancer that cleans up old entries does so when an update arrives.
        let another = next_instance(instance, instances);
        entries.push(announce(another, Status::Up).version(2).at_ms(departed_ms + delay_ms));
    }
    for _ in 0..draw.random.random_range(1..=3) {
        let at_ms = departed_ms + delay_ms + draw.random.random_range(50..=150);
        entries.push(announce(instance, Status::Up).version(draw.random.random_range(0..version)).at_ms(at_ms));
    }
    explore::Schedule { setup: setup_with_instances(draw, instances), entries }
}

/// The end of the attempts that are in flight when their instance leaves.
#[derive(Clone, Copy, PartialEq)]
enum InFlight {
    Answered,
    GivenUp,
    TimedOut,
}

/// In each wave, an instance drains or departs while it has attempts in flight. They are answered, given up, or time
/// out. Then the registry is down for a moment, and repeats the stale update that the instance is up. Finds a balancer
/// that forgets an instance's version when its last attempt ends, or after an outage.
pub fn busy_departures(draw: &mut Draw) -> Schedule {
    let mut setup = Setup { answers_after_ms: 100, ..setup_with_instances(draw, 2) };
    setup.policy = Policy { eject_after: MAX_FAILURES, registry_retry_ms: 20, ..setup.policy };
    let instance = random_instance(draw, setup.instances);
    let mut entries = Vec::new();
    let statuses = [Status::Draining, Status::Departed].into_iter().cycle();
    let ends = [InFlight::Answered, InFlight::GivenUp, InFlight::TimedOut].into_iter().cycle();
    // Six waves go through all combinations.
    for (wave, (status, end)) in (0..6).zip(statuses.zip(ends)) {
        // The instance leaves at 30 ms, and its attempts end at 80, 100 or 300 ms. The balancer reads the registry
        // again before the stale update at 400 ms, and the calls at 420 ms show its effect. At 900 ms it really is
        // back.
        let from_ms = START_MS + wave * 1_000;
        entries.extend([
            Entry::Calls { from_ms, count: 6, every_ms: 0, give_up_after_ms: (end == InFlight::GivenUp).then_some(80) },
            announce(instance, status).version(2 * wave + 2).at_ms(from_ms + 30),
            Entry::RegistryDown { from_ms: from_ms + 330, to_ms: from_ms + 340 },
            announce(instance, Status::Up).version(2 * wave + 1).at_ms(from_ms + 400),
            calls(6).starting_at_ms(from_ms + 420),
            announce(instance, Status::Up).version(2 * wave + 3).at_ms(from_ms + 900),
        ]);
        if end == InFlight::TimedOut {
            entries.push(hangs(instance, from_ms..from_ms + 30));
        }
    }
    explore::Schedule { setup, entries }
}

/// An update about a return, and afterwards the older update that the instance had left. Finds a balancer that removes
/// an instance without comparing versions.
pub fn old_returns(draw: &mut Draw) -> Schedule {
    let instances = random_instance_count(draw);
    let instance = random_instance(draw, instances);
    let back_ms = draw.random.random_range(150..=250);
    let version = late_version(draw);
    let mut entries = vec![
        calls(200).every_ms(6).starting_at_ms(START_MS),
        announce(instance, Status::Up).version(version).at_ms(back_ms),
    ];
    for _ in 0..draw.random.random_range(1..=2) {
        let at_ms = back_ms + draw.random.random_range(100..=300);
        let status = if draw.random.random_bool(0.5) { Status::Departed } else { Status::Draining };
        entries.push(announce(instance, status).version(draw.random.random_range(2..version)).at_ms(at_ms));
    }
    explore::Schedule { setup: setup_with_instances(draw, instances), entries }
}

/// Ends a scenario with a whole sample of calls, one at a time. Only that many show that an instance is no longer used,
/// because a balancer may stay with one instance for a while.
pub fn then_a_sample(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let explore::Schedule { setup, mut entries } = scenario(draw);
        let ends_ms = entries.iter().map(|entry| match *entry {
            Entry::Calls { from_ms, count, every_ms, .. } => from_ms + count * every_ms,
            _ => 0,
        });
        let every_ms = setup.answers_after_ms + AT_ONCE_MS;
        let from_ms = ends_ms.max().unwrap_or(0) + every_ms;
        entries.push(calls(sample_calls(setup.instances)).every_ms(every_ms).starting_at_ms(from_ms));
        explore::Schedule { setup, entries }
    }
}

/// The registry is down for a second or two. Finds a balancer that forgets its instances, stops reading the registry,
/// or retries without a pause.
pub fn registry_down(draw: &mut Draw) -> Schedule {
    let time_scale = 1;
    outage(draw, time_scale)
}

/// The registry is down for minutes. Finds a set of known instances that expires.
pub fn registry_long_down(draw: &mut Draw) -> Schedule {
    let time_scale = 100;
    outage(draw, time_scale)
}

/// The registry is down for a while. Afterwards one instance joins and one departs. `time_scale` multiplies the length
/// of the outage and the pause between retries.
fn outage(draw: &mut Draw, time_scale: u64) -> Schedule {
    let instances = random_instance_count(draw);
    let mut setup = setup_with_instances(draw, instances);
    let from_ms = START_MS + draw.random.random_range(20..=100);
    let outage_ms = draw.random.random_range(8..=20u64) * 100 * time_scale;
    setup.policy.registry_retry_ms *= time_scale;
    let to_ms = from_ms + outage_ms;
    let mut entries = vec![calls(40).every_ms(20).starting_at_ms(START_MS), Entry::RegistryDown { from_ms, to_ms }];
    entries.push(calls(10).every_ms(20).starting_at_ms(to_ms - 200));
    let joins_ms = to_ms + draw.random.random_range(0..=200);
    entries.push(announce(InstanceId(instances + 1), Status::Up).version(1).at_ms(joins_ms));
    // A departure is announced only after the outage, so that no call finds the instance gone before that.
    entries.push(announce(InstanceId(1), Status::Departed).version(2).at_ms(joins_ms + 20));
    // The balancer asks again within its pause, which is at least 200 ms. The last update comes by 220 ms after the
    // outage, so 50 ms more are enough for both updates to take effect.
    let caught_up_ms = to_ms + setup.policy.registry_retry_ms + 50;
    entries.push(calls(calls_until_due(instances + 1) + 10).every_ms(3).starting_at_ms(caught_up_ms));
    explore::Schedule { setup, entries }
}
