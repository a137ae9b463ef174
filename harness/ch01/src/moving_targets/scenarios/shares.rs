//! Scenarios that test how a balancer spreads the load. Each ends with enough calls to count every instance's share.

use super::*;

/// A third instance joins with the lowest version, while the other two are under heavy load. Finds a balancer that
/// starves or floods a new instance.
pub fn joins_under_load(draw: &mut Draw) -> Schedule {
    // The two instances first get over 100 calls each, which a new one must not catch up on. The 310 calls after that
    // are a sample for three instances, and a few for the time in which the update takes effect.
    let before = draw.random.random_range(220..=260);
    let every_ms = 2;
    let joins = announce(InstanceId(3), Status::Up).version(0).at_ms(START_MS + before * every_ms);
    explore::Schedule {
        setup: setup_with_instances(draw, 2),
        entries: vec![calls(before + 310).every_ms(every_ms).starting_at_ms(START_MS), joins],
    }
}

/// How an instance comes to be up.
#[derive(Clone, Copy, PartialEq)]
pub enum Arrival {
    /// It joins just before a burst of calls.
    BeforeABurst,
    /// It joins under light load. The others are announced again in the middle of a call.
    Joins,
    /// It departs under heavy load, and is back while it still has calls. It may have failed before it left.
    SoonBack,
    /// It drains, and is away for so long that it must not catch up on the calls that it missed.
    LateBack,
}

/// In turn, an instance joins, or comes back after a long time.
pub fn joins_or_returns(draw: &mut Draw) -> Schedule {
    let kind = draw.case(&[Arrival::Joins, Arrival::LateBack]);
    arrival(draw, kind)
}

/// An instance joins, or leaves and comes back. The others have usually been up for minutes. Finds a balancer whose
/// past statistics make it starve or flood that instance.
pub fn arrival(draw: &mut Draw, kind: Arrival) -> Schedule {
    let instances = 2;
    let is_burst = kind == Arrival::BeforeABurst;
    let start_ms = START_MS + if is_burst { 0 } else { 200_000 };
    let mut setup = setup_with_instances(draw, instances);
    let every_ms = match kind {
        Arrival::BeforeABurst | Arrival::SoonBack => 4,
        Arrival::Joins => {
            // So fast that all calls by which a new instance is judged come within two seconds.
            setup.answers_after_ms = 3;
            5
        }
        Arrival::LateBack => 30,
    };
    // Long enough to tell the calls in flight apart from all calls that an instance ever had.
    let before = draw.random.random_range(220..=260);
    let joined_ms = start_ms + before * every_ms;
    // The 330 later calls are a sample for three instances, and some for the time in which the update takes effect.
    let mut entries =
        vec![calls(if is_burst { before } else { before + 330 }).every_ms(every_ms).starting_at_ms(start_ms)];
    let new = InstanceId(instances + 1);
    match kind {
        Arrival::BeforeABurst => {
            // The burst comes before anything can be known about the new instance.
            entries.push(calls(MAX_CALLS_TOGETHER).starting_at_ms(joined_ms + 20));
            entries.push(announce(new, Status::Up).version(0).at_ms(joined_ms));
        }
        Arrival::Joins => {
            entries.push(announce(new, Status::Up).version(draw.random.random_range(0..=3)).at_ms(joined_ms));
            // One of the instances has a call in flight that began just before this.
            let again_ms = joined_ms - every_ms + 1;
            entries.extend((1..=instances).map(|id| announce(InstanceId(id), Status::Up).version(2).at_ms(again_ms)));
        }
        Arrival::SoonBack => {
            let instance = random_instance(draw, instances);
            // Less than the 15 ms of the fastest answer, so some attempts outlast the absence.
            let left_ms = joined_ms - 8;
            if draw.random.random_bool(0.3) {
                entries.push(refuses(instance, left_ms - 100..left_ms));
            }
            entries.push(announce(instance, Status::Departed).version(2).at_ms(left_ms));
            entries.push(announce(instance, Status::Up).version(3).at_ms(joined_ms));
        }
        Arrival::LateBack => {
            let instance = random_instance(draw, instances);
            let missed_calls = 200;
            entries.push(announce(instance, Status::Draining).version(2).at_ms(joined_ms - missed_calls * every_ms));
            entries.push(announce(instance, Status::Up).version(3).at_ms(joined_ms));
        }
    }
    explore::Schedule { setup, entries }
}

/// The kinds of schedule in which no instance is slow or fails.
#[derive(Clone, Copy, PartialEq)]
enum Even {
    /// Answers come at the last moment, and calls come one at a time.
    OneAtATime,
    /// Many calls are in flight at once.
    ManyAtOnce,
    /// Two instances that were announced one after the other have departed earlier.
    AfterDepartures,
    /// The most instances are up, and all of them have replaced others.
    AllReplaced,
}

/// Only calls, one at a time or many at once. Sometimes two instances have departed earlier. Finds a balancer that
/// always breaks ties in the same way, or favours the instance after a gap.
pub fn even(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the indices 0, 2 and 3, so each kind gets one run.
    let kind = match draw.index % 4 {
        0 => Even::OneAtATime,
        2 => Even::AfterDepartures,
        _ => Even::ManyAtOnce,
    };
    only_calls(draw, kind)
}

/// Only calls, after all instances have been replaced. Finds a table of instances that fills up.
pub fn all_replaced(draw: &mut Draw) -> Schedule {
    only_calls(draw, Even::AllReplaced)
}

fn only_calls(draw: &mut Draw, kind: Even) -> Schedule {
    let gone = if kind == Even::AfterDepartures { 2 } else { 0 };
    let instances = if kind == Even::AllReplaced { MAX_INSTANCES } else { draw.random.random_range(2..=4) + 2 * gone };
    let every_ms = match kind {
        Even::OneAtATime => SEND_TIMEOUT_MS + 20,
        Even::AfterDepartures => 30,
        Even::ManyAtOnce | Even::AllReplaced => 2,
    };
    let count = sample_calls(instances - gone) + 1;
    let first = draw.random.random_range(1..instances);
    let departs = |instance| announce(InstanceId(instance), Status::Departed).version(2).at_ms(START_MS - 50);
    let mut entries: Vec<Entry> = (first..first + gone).map(departs).collect();
    let mut setup = setup_with_instances(draw, instances);
    if kind == Even::OneAtATime {
        setup.answers_after_ms = SEND_TIMEOUT_MS - 1;
    } else if kind == Even::AllReplaced {
        for old in 1..=MAX_ANNOUNCED - instances {
            let is_replaced_again = old + instances <= MAX_ANNOUNCED - instances;
            // The later departure has version 2, so only an instance that stays can have the highest version.
            let extreme_version = if old.is_multiple_of(2) { 0 } else { u64::MAX };
            let version = if is_replaced_again { 1 } else { extreme_version };
            entries.extend([
                departs(old),
                announce(InstanceId(old + instances), Status::Up).version(version).at_ms(START_MS - 50),
            ]);
        }
    }
    entries.push(calls(count).every_ms(every_ms).starting_at_ms(START_MS));
    explore::Schedule { setup, entries }
}

/// A slow instance takes this many times as long as the others.
const SLOWDOWN: u64 = 10;
/// The highest usual latency with which a slow instance does not time out.
const MAX_USUAL_LATENCY_MS: u64 = (SEND_TIMEOUT_MS - 1) / SLOWDOWN;

/// One instance becomes slow under heavy load: from two to ten calls in flight per instance. Finds a balancer that
/// ignores load, such as round robin.
pub fn slow(draw: &mut Draw) -> Schedule {
    // With a call in every millisecond, the latency in milliseconds is the number of calls in flight. So the second run
    // has 29 calls at three instances, near the upper limit of heavy load, and the third has them at eight.
    let has_max_latency = draw.index > 0;
    let few = draw.random.random_range(3..=4);
    let instances = draw.case(&[few, 3, 8]);
    let mut setup = setup_with_instances(draw, instances);
    if has_max_latency {
        setup.answers_after_ms = MAX_USUAL_LATENCY_MS;
    }
    with_slow_instance(setup, random_instance(draw, instances))
}

/// In each run another one of three instances becomes slow. Finds a balancer that just prefers one of them.
pub fn each_is_slow(draw: &mut Draw) -> Schedule {
    let instance = InstanceId(draw.case(&[1, 2, 3]));
    with_slow_instance(Setup { answers_after_ms: MAX_USUAL_LATENCY_MS, ..setup_with_instances(draw, 3) }, instance)
}

/// A call begins every millisecond, and after a warm-up the instance becomes slow.
fn with_slow_instance(setup: Setup, instance: InstanceId) -> Schedule {
    const WARM_UP_MS: u64 = 60;
    let answers_after_ms = setup.answers_after_ms * SLOWDOWN;
    let entries = vec![
        calls(WARM_UP_MS + sample_calls(setup.instances) + 1).every_ms(1).starting_at_ms(START_MS),
        Entry::Slow { instance, from_ms: START_MS + WARM_UP_MS, to_ms: FOR_EVER_MS, answers_after_ms },
    ];
    explore::Schedule { setup, entries }
}

/// The attempts that are in flight when callers give up, by dropping the future of their call.
#[derive(Clone, Copy, PartialEq)]
pub enum GivenUp {
    /// Attempts at a slow instance, just before their answers arrive.
    SlowAnswers,
    /// First and second attempts at a slow instance, while another instance refuses.
    SecondAttempts,
    /// The probes of an ejected instance.
    Probes,
    /// A burst of calls during an ejection, and then the probes.
    ProbesAfterABurst,
}

/// A caller gives up before any other task has run. Finds a balancer in which a task counts the attempt, and only the
/// caller would report its end.
pub fn given_up_at_once(draw: &mut Draw) -> Schedule {
    one_call_is_given_up(draw, 0)
}

/// A caller gives up before the fastest answer, so a call is given up whichever instances the balancer prefers.
pub fn given_up_early(draw: &mut Draw) -> Schedule {
    one_call_is_given_up(draw, 12)
}

fn one_call_is_given_up(draw: &mut Draw, after_ms: u64) -> Schedule {
    const INSTANCES: u32 = 3;
    const EVERY_MS: u64 = 20;
    let dropped = Entry::Calls { from_ms: START_MS, count: 1, every_ms: 0, give_up_after_ms: Some(after_ms) };
    let sample = calls(sample_calls(INSTANCES) + 1).every_ms(EVERY_MS).starting_at_ms(START_MS + 1_000);
    explore::Schedule { setup: setup_with_instances(draw, INSTANCES), entries: vec![dropped, sample] }
}

/// Callers give up on a slow instance, or on the probes of an instance that does not answer. Then the faults end. Finds
/// a balancer that counts a cancelled attempt as a failure, or as still in flight.
pub fn given_up(draw: &mut Draw, kind: GivenUp) -> Schedule {
    let instances = 3;
    let mut setup = setup_with_instances(draw, instances);
    setup.policy.eject_after = 2;
    let instance = random_instance(draw, instances);
    // The slow answers come 30 ms after their callers have given up, which is still before the timeout.
    let patience_ms = if kind == GivenUp::SlowAnswers { 250 } else { 60 };
    let give_up = |from_ms, count| Entry::Calls { from_ms, count, every_ms: 4, give_up_after_ms: Some(patience_ms) };
    let mut entries = Vec::new();
    let mut stable_from_ms = 10_000;
    if matches!(kind, GivenUp::SlowAnswers | GivenUp::SecondAttempts) {
        entries.push(give_up(START_MS, 100));
        // These calls begin within 400 ms of `START_MS`, so the faults cover all their attempts.
        entries.push(Entry::Slow { instance, from_ms: 0, to_ms: 600, answers_after_ms: patience_ms + 30 });
        if kind == GivenUp::SlowAnswers {
            // If a balancer ejects the instance for that, it is still ejected at the end.
            setup.policy.eject_ms = 60_000;
        } else {
            // Then callers give up on second attempts, too.
            entries.push(refuses(next_instance(instance, instances), 0..600));
            setup.policy.eject_after = MAX_FAILURES;
        }
    } else {
        // The instance fails long enough to be ejected, and is then probed by callers who give up. If a balancer ejects
        // it for that, it is still ejected at the end.
        setup.policy.eject_ms = 60_000;
        // The first calls begin within 200 ms. The last one times out, the ejection follows, and 20 ms are a margin.
        let probed_ms = START_MS + 200 + SEND_TIMEOUT_MS + setup.policy.eject_ms + 20;
        entries.push(calls(50).every_ms(4).starting_at_ms(START_MS));
        entries.push(give_up(probed_ms, 60));
        let to_ms = probed_ms + 300;
        entries.push(Entry::Fails { instance, from_ms: 0, to_ms, how: NetworkError::TimedOut });
        stable_from_ms = to_ms + 100;
        if kind == GivenUp::ProbesAfterABurst {
            // During the ejection, so that a trace of these calls burdens only the other instances.
            entries.push(Entry::Calls {
                from_ms: 5_000,
                count: MAX_CALLS_TOGETHER,
                every_ms: 0,
                // After the `AT_ONCE_MS` in which an attempt is sent, and before the fastest answer, which takes 15 ms.
                give_up_after_ms: Some(12),
            });
        }
    }
    // The first calls let the balancer probe the instance. Load is counted over the calls after them.
    let every_ms = 20;
    let sample_from_ms = stable_from_ms + calls_until_due(instances) * every_ms + 1_000;
    entries.push(calls(calls_until_due(instances)).every_ms(every_ms).starting_at_ms(stable_from_ms));
    entries.push(calls(sample_calls(instances) + 1).every_ms(every_ms).starting_at_ms(sample_from_ms));
    explore::Schedule { setup, entries }
}
