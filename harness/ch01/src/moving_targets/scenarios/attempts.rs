//! Scenarios for the attempts of a call. An attempt is one request to one instance. The balancer must send the first at
//! once, and if it fails, one more to another instance.

use super::*;

/// An `eject_after` that is more than the failures in a row of the scenarios that use it, so no instance is ejected.
const NEVER_EJECT: u32 = 10;

/// One instance, and a call that begins while another is in flight. Finds a balancer that handles one call at a time.
pub fn two_calls(draw: &mut Draw) -> Schedule {
    explore::Schedule {
        setup: Setup { answers_after_ms: 50, ..setup_with_instances(draw, 1) },
        entries: vec![calls(2).every_ms(20).starting_at_ms(START_MS)],
    }
}

/// Many calls at once, and calls while one instance is slow. Finds a balancer that makes calls wait for each other.
pub fn crowds(draw: &mut Draw) -> Schedule {
    let instances = random_instance_count(draw);
    let together = draw.random.random_range(5..=20);
    crowd(draw, instances, together)
}

/// One instance has more calls than a byte can count. Finds a counter of calls in flight that overflows.
pub fn crowd_at_one_instance(draw: &mut Draw) -> Schedule {
    let instances = 1;
    let together = 300;
    crowd(draw, instances, together)
}

/// A burst of `together` calls and then a steady stream, while one instance is slow.
fn crowd(draw: &mut Draw, instances: u32, together: u64) -> Schedule {
    let mut entries = vec![calls(together).starting_at_ms(START_MS), calls(30).every_ms(3).starting_at_ms(150)];
    let instance = random_instance(draw, instances);
    let answers_after_ms = draw.random.random_range(100..SEND_TIMEOUT_MS);
    entries.push(Entry::Slow { instance, from_ms: 0, to_ms: FOR_EVER_MS, answers_after_ms });
    explore::Schedule { setup: setup_with_instances(draw, instances), entries }
}

/// Some attempts fail, but never two in a row at one instance. Some runs have only one instance. Finds a balancer that
/// does not retry, or retries at the same instance.
pub fn single_failures(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the indices 0, 2, 5 and 8, so only its first run has several instances.
    let has_one_instance = draw.index % 3 == 2;
    let instances = if has_one_instance { 1 } else { draw.random.random_range(2..=4) };
    let mut entries = vec![calls(24).every_ms(30).starting_at_ms(START_MS)];
    for instance in (1..=instances).map(InstanceId) {
        for attempt in [1, 3, 5, 7] {
            let always_fails = instance == InstanceId(1) && attempt == 1;
            if draw.random.random_bool(0.5) || always_fails {
                entries.push(refuses_attempt(instance, attempt));
            }
        }
    }
    let mut setup = setup_with_instances(draw, instances);
    setup.policy.eject_after = NEVER_EJECT;
    explore::Schedule { setup, entries }
}

/// One of two instances hangs, and the other answers at the last moment. Finds a deadline for the whole call that cuts
/// off its second attempt.
pub fn late_second_answer(draw: &mut Draw) -> Schedule {
    let mut setup = Setup { answers_after_ms: SEND_TIMEOUT_MS - 10, ..setup_with_instances(draw, 2) };
    setup.policy.eject_after = NEVER_EJECT;
    let instance = random_instance(draw, setup.instances);
    explore::Schedule {
        setup,
        entries: vec![calls(8).every_ms(2 * SEND_TIMEOUT_MS).starting_at_ms(START_MS), hangs(instance, ALWAYS)],
    }
}

/// Both attempts of a call fail, each in a different way. Finds a balancer that returns the error of the first attempt.
pub fn two_kinds_of_failure(draw: &mut Draw) -> Schedule {
    let mut setup = setup_with_instances(draw, 2);
    setup.policy.eject_after = NEVER_EJECT;
    let entries = vec![
        calls(8).every_ms(2 * SEND_TIMEOUT_MS).starting_at_ms(START_MS),
        refuses(InstanceId(1), ALWAYS),
        hangs(InstanceId(2), ALWAYS),
    ];
    explore::Schedule { setup, entries }
}

/// All instances fail permanently, each only after the previous ones are ejected. Finds a retry that goes to an ejected
/// instance too soon, or is left out once all are ejected.
pub fn ejected_one_by_one(draw: &mut Draw) -> Schedule {
    let instances = draw.random.random_range(2..=3);
    let mut setup = setup_with_instances(draw, instances);
    // The first instance is still ejected when the last one is ejected.
    setup.policy.eject_ms = 2_000;
    // The instances begin to fail 300 ms apart, and the calls go on for at least that long after the last one.
    let mut entries = vec![calls(96).every_ms(10).starting_at_ms(START_MS)];
    for nth in 0..instances {
        let from_ms = START_MS + u64::from(nth) * 300;
        entries.push(refuses(InstanceId(nth + 1), from_ms..FOR_EVER_MS));
    }
    explore::Schedule { setup, entries }
}

/// All instances are ejected one by one. Later calls find that each is due for a probe. Finds a balancer that does not
/// let a second attempt be the probe.
pub fn probed_one_by_one(draw: &mut Draw) -> Schedule {
    let mut schedule = ejected_one_by_one(draw);
    // These calls begin after all ejections of 2,000 ms are over, and each comes after those that the last one caused.
    schedule.entries.insert(1, calls(4).every_ms(2_500).starting_at_ms(4_000));
    schedule
}
