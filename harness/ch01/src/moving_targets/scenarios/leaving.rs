//! Scenarios in which the registry announces that instances drain or depart. The balancer must send nothing more to
//! either kind, and must let a draining instance finish the calls that it has.

use super::*;

/// One instance after the other gets this status, so a balancer meets that whichever instance it prefers. Then none is
/// up for a while, and a new one joins. No call begins while an update is on its way, so no attempt fails. Finds a
/// balancer that ignores the status, or compares the versions of different instances.
pub fn in_turn(draw: &mut Draw, status: Status) -> Schedule {
    let instances = draw.random.random_range(2..=3);
    let setup = Setup { answers_after_ms: 50, ..setup_with_instances(draw, instances) };
    let first = random_instance(draw, instances).0;
    // Each update comes 5 ms after a call, so its `AT_ONCE_MS` are over before the next. Each of the `instances + 2`
    // phases has five calls.
    let at_ms = |turn: u32| START_MS + 100 * u64::from(turn + 1) + 5;
    let mut entries = vec![calls(5 * (u64::from(instances) + 2)).every_ms(20).starting_at_ms(START_MS)];
    // Later updates have lower versions, because versions say nothing about other instances.
    let leaves = |turn| {
        announce(InstanceId((first + turn) % instances + 1), status).version(u64::from(5 - turn)).at_ms(at_ms(turn))
    };
    entries.extend((0..instances).map(leaves));
    entries.push(announce(InstanceId(instances + 1), Status::Up).version(1).at_ms(at_ms(instances)));
    explore::Schedule { setup, entries }
}

/// One of three instances gets this status while first attempts hang at the other two. Nobody is ejected. Finds a retry
/// that chooses from an outdated list of instances.
pub fn between_attempts(draw: &mut Draw, status: Status) -> Schedule {
    let mut setup = setup_with_instances(draw, 3);
    // More failures than the 40 calls can cause.
    setup.policy.eject_after = 100;
    let leaving = random_instance(draw, setup.instances);
    let mut entries = vec![
        calls(40).every_ms(4).starting_at_ms(START_MS),
        announce(leaving, status).version(2).at_ms(START_MS + 200),
    ];
    entries.extend(all_except(leaving, setup.instances).map(|other| hangs(other, ALWAYS)));
    explore::Schedule { setup, entries }
}

/// A burst of calls times out at one of two instances, which ejects it. Later the other instance gets this status.
/// Finds a balancer that prefers the instance that has left to the ejected one.
pub fn during_an_ejection(draw: &mut Draw, status: Status) -> Schedule {
    let mut setup = setup_with_instances(draw, 2);
    setup.policy = Policy { eject_after: 2, eject_ms: 1_000, ..setup.policy };
    let entries = vec![
        calls(40).starting_at_ms(START_MS),
        hangs(InstanceId(1), ALWAYS),
        calls(40).every_ms(10).starting_at_ms(500),
        // The ejection lasts from about 400 ms to 1,400 ms. By this time the other instance has had the
        // `PATIENCE_CALLS` attempts which prove it, and some calls are still to come.
        announce(InstanceId(2), status).version(2).at_ms(805),
    ];
    explore::Schedule { setup, entries }
}

/// The behaviour of the instances that stay, once the rest have left.
#[derive(Clone, Copy, PartialEq)]
pub enum Others {
    /// They go on answering.
    Answer,
    /// They all refuse every call. Even then, the leaving instances must not be used.
    Refuse,
}

/// The way in which a departure is announced.
#[derive(Clone, Copy, PartialEq)]
pub enum Departure {
    /// With the next version.
    Plain,
    /// With the highest possible version.
    HighestVersion,
    /// After more changes of another instance than a byte can count. Together with duplicates, that may exceed
    /// [`MAX_NEWS`], so no check has these schedules.
    AfterMuchNews,
    /// After as many changes of another instance as [`MAX_NEWS`] allows.
    AfterMostNews,
}

/// Instances depart under load, while attempts at others fail. Another instance has a higher version than they have.
/// Finds a balancer that falls behind the registry, or falls back on departed instances.
pub fn departures(draw: &mut Draw, departure: Departure) -> Schedule {
    /// An instance that never leaves. The other updates and faults are about it.
    const STAYING: InstanceId = InstanceId(3);
    const LAST_DEPARTURE_MS: u64 = 350;
    // Of the indices that `released_runs.txt` gives these scenarios, that selects 4 and 9, both with plain departures.
    let others = if draw.index % 5 == 4 { Others::Refuse } else { Others::Answer };
    let instances = random_instance_count(draw);
    let leaving = draw.random.random_range(1..=2);
    let mut entries = vec![calls(80).every_ms(5).starting_at_ms(START_MS)];
    if others == Others::Refuse {
        entries.extend(all_refuse(leaving + 1..=instances, LAST_DEPARTURE_MS + AT_ONCE_MS));
    }
    let changes = match departure {
        Departure::Plain | Departure::HighestVersion => 0,
        Departure::AfterMuchNews => 260,
        // The other updates: the first announcements, the departures, and one earlier change.
        Departure::AfterMostNews => u64::from(MAX_NEWS - instances - leaving - 1),
    };
    for instance in (1..=leaving).map(InstanceId) {
        let at_ms = draw.random.random_range(150..=LAST_DEPARTURE_MS);
        let duplicates = if departure != Departure::AfterMostNews && draw.random.random_bool(0.3) { 30 } else { 0 };
        entries.extend((0..duplicates).map(|_| announce(STAYING, Status::Up).version(1).at_ms(at_ms)));
        if instance == InstanceId(1) {
            // These versions are above that of the earlier change, which is at most 9.
            entries
                .extend((10..10 + changes).map(|version| announce(STAYING, Status::Up).version(version).at_ms(at_ms)));
        }
        let version = if departure == Departure::HighestVersion { u64::MAX } else { 2 };
        entries.push(announce(instance, Status::Departed).version(version).at_ms(at_ms));
    }
    entries.push(announce(STAYING, Status::Up).version(draw.random.random_range(3..=9)).at_ms(START_MS - 50));
    if draw.random.random_bool(0.3) {
        // First attempts hang while other instances depart.
        entries.push(hangs(STAYING, ALWAYS));
    }
    let mut attempt = 1;
    for _ in 0..4 {
        attempt += draw.random.random_range(2..=5);
        entries.push(refuses_attempt(STAYING, attempt));
    }
    explore::Schedule { setup: setup_with_instances(draw, instances), entries }
}

/// The instances with these ids refuse every attempt from `from_ms` on.
fn all_refuse(ids: impl Iterator<Item = u32>, from_ms: u64) -> impl Iterator<Item = Entry> {
    ids.map(move |id| refuses(InstanceId(id), from_ms..FOR_EVER_MS))
}

/// Instances drain while they have slow calls, and some depart later. Finds a balancer that cancels those calls, or
/// sends new ones.
pub fn drains(draw: &mut Draw, others: Others) -> Schedule {
    const LAST_DRAIN_MS: u64 = 250;
    let instances = random_instance_count(draw);
    let mut setup = setup_with_instances(draw, instances);
    setup.answers_after_ms = draw.random.random_range(40..=150);
    let leaving = draw.random.random_range(1..=2);
    let mut entries = vec![calls(80).every_ms(5).starting_at_ms(START_MS)];
    if others == Others::Refuse {
        entries.extend(all_refuse(leaving + 1..=instances, LAST_DRAIN_MS + AT_ONCE_MS));
    }
    for instance in (1..=leaving).map(InstanceId) {
        let at_ms = draw.random.random_range(150..=LAST_DRAIN_MS);
        entries.push(announce(instance, Status::Draining).version(2).at_ms(at_ms));
        if draw.random.random_bool(0.5) {
            // The instance departs only after its last answer, which takes at most 150 ms.
            entries.push(
                announce(instance, Status::Departed).version(3).at_ms(at_ms + draw.random.random_range(160..=250)),
            );
        }
    }
    explore::Schedule { setup, entries }
}

/// One of two instances begins to drain while first attempts hang there. Finds a balancer that makes no second attempt
/// because only one instance is up.
pub fn during_a_first_attempt(draw: &mut Draw) -> Schedule {
    let mut setup = setup_with_instances(draw, 2);
    // More failures than the calls can cause.
    setup.policy.eject_after = 100;
    let leaving = random_instance(draw, setup.instances);
    let entries = vec![
        hangs(leaving, ALWAYS),
        calls(10).every_ms(4).starting_at_ms(START_MS),
        announce(leaving, Status::Draining).version(2).at_ms(START_MS + 100),
    ];
    explore::Schedule { setup, entries }
}
