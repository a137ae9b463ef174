//! Scenarios in which instances fail and are ejected.
//!
//! After `eject_after` failures in a row, the balancer must send an instance nothing for `eject_ms`, and then a single
//! attempt, the probe. If all instances are ejected, it must use them anyway, as a last resort.

use sim::Pick;

use super::*;

/// One of two instances always fails, under the highest `eject_after`. Some timeouts come between the refusals. Finds a
/// count of failures that is too narrow, or that starts over when the kind of failure changes.
pub fn most_failures(draw: &mut Draw) -> Schedule {
    let mut setup = setup_with_instances(draw, 2);
    setup.policy = Policy { eject_after: MAX_FAILURES, eject_ms: MAX_EJECTION_MS, ..setup.policy };
    let instance = random_instance(draw, setup.instances);
    // About half of the 460 calls go to the failing instance, which is more than `MAX_FAILURES`. That ejects it after
    // about 12 seconds, so the late calls come near the end of its 65 seconds. Of two faults that overlap, the first
    // one counts.
    let entries = vec![
        calls(460).every_ms(30).starting_at_ms(START_MS),
        calls(20).every_ms(300).starting_at_ms(70_000),
        hangs(instance, 3_000..3_200),
        refuses(instance, ALWAYS),
    ];
    explore::Schedule { setup, entries }
}

/// One of two instances always fails, and is ejected nearly as often as the contract allows. Finds a balancer that
/// lengthens its ejections, or stops probing.
pub fn most_ejections(draw: &mut Draw) -> Schedule {
    let mut setup = setup_with_instances(draw, 2);
    setup.policy = Policy { eject_after: 2, eject_ms: MIN_EJECTION_MS, ..setup.policy };
    let instance = random_instance(draw, setup.instances);
    // The early calls are a little more than an ejection apart, so each can cause one, and the late calls cause one
    // more. Those are a few more than the 2 * `PATIENCE_CALLS` within which a probe must come.
    let early = calls(u64::from(MAX_EJECTIONS) - 1).every_ms(310).starting_at_ms(START_MS);
    let late = calls(45).every_ms(3).starting_at_ms(40_000);
    explore::Schedule { setup, entries: vec![early, late, refuses(instance, ALWAYS)] }
}

/// The largest crowd of calls times out at every instance, under the highest `eject_after`. Then a new instance joins.
/// Finds a balancer that loses retries or miscounts when many attempts fail together.
pub fn failing_crowd(draw: &mut Draw, instances: u32) -> Schedule {
    let mut setup = setup_with_instances(draw, instances);
    setup.policy = Policy { eject_after: MAX_FAILURES, eject_ms: MAX_EJECTION_MS, ..setup.policy };
    // Both attempts of every call have timed out by about 700 ms.
    let joins_ms = 800;
    let mut entries =
        vec![calls(MAX_CALLS_TOGETHER).starting_at_ms(START_MS), calls(20).every_ms(2).starting_at_ms(900)];
    entries.push(announce(InstanceId(instances + 1), Status::Up).version(1).at_ms(joins_ms));
    entries.extend((1..=instances).map(|nth| hangs(InstanceId(nth), 0..joins_ms)));
    explore::Schedule { setup, entries }
}

/// The way in which the balancer loses the last instance that may get calls.
#[derive(Clone, Copy)]
pub enum Loss {
    /// It gets this status while it has an attempt in flight.
    Leaves(Status),
    /// It is ejected too, while the other instance is being probed.
    Ejected,
    /// One attempt times out there. So the second attempt is the other instance's probe, and its caller gives up.
    TimesOut,
    /// One attempt times out there. So the second attempt is the other instance's probe, which succeeds if that
    /// instance has `recovered`. Later one call is refused everywhere.
    Retried { recovered: bool },
}

/// One of two instances hangs, and is ejected from about 400 ms to 1,400 ms. That leaves a balancer no choice, so every
/// design meets the loss of the other instance in the same state. Finds mistakes where the last resort, a retry and a
/// probe meet.
pub fn last_one(draw: &mut Draw, loss: Loss) -> Schedule {
    let mut setup = Setup { answers_after_ms: 200, ..setup_with_instances(draw, 2) };
    setup.policy = Policy { eject_after: 2, eject_ms: 1_000, ..setup.policy };
    let ejected = InstanceId(1);
    let last = InstanceId(2);
    let hangs_to_ms = if matches!(loss, Loss::Retried { recovered: true }) { 1_000 } else { FOR_EVER_MS };
    let mut entries = vec![calls(12).starting_at_ms(START_MS), hangs(ejected, 0..hangs_to_ms)];
    entries.extend(match loss {
        Loss::Leaves(status) => vec![
            calls(1).starting_at_ms(1_000),
            announce(last, status).version(2).at_ms(1_020),
            calls(6).every_ms(100).starting_at_ms(1_050),
        ],
        Loss::Ejected => vec![refuses(last, 1_000..FOR_EVER_MS), calls(10).every_ms(20).starting_at_ms(1_450)],
        Loss::TimesOut => vec![
            // The attempt from 1,200 ms times out at 1,500 ms, after the ejection. Its caller leaves 100 ms later.
            hangs(last, 1_200..1_220),
            Entry::Calls { from_ms: 1_200, count: 1, every_ms: 0, give_up_after_ms: Some(400) },
            calls(calls_until_due(setup.instances) + 1).every_ms(10).starting_at_ms(2_000),
        ],
        Loss::Retried { .. } => vec![
            // The call at 1,200 ms is retried as the probe at 1,500 ms, and the call at 2,000 ms is refused.
            hangs(last, 1_200..1_220),
            refuses(ejected, 2_000..2_050),
            refuses(last, 2_000..2_050),
            calls(3).every_ms(400).starting_at_ms(1_200),
            calls(calls_until_due(setup.instances) + 1).every_ms(10).starting_at_ms(2_100),
        ],
    });
    explore::Schedule { setup, entries }
}

/// All instances are ejected, and one call finds them so. Then a new instance joins, and finally all instances depart.
/// Finds a last resort that cancels the ejections, or that includes departed instances.
pub fn nobody_left(draw: &mut Draw) -> Schedule {
    let instances = MAX_INSTANCES - 1;
    let mut setup = setup_with_instances(draw, instances);
    setup.policy = Policy { eject_after: 2, eject_ms: MAX_EJECTION_MS, ..setup.policy };
    let mut entries = vec![
        // With their retries, these calls fail far more often than the two times per instance that eject all.
        calls(60).starting_at_ms(START_MS),
        calls(1).starting_at_ms(200),
        calls(30).every_ms(10).starting_at_ms(320),
    ];
    entries.extend((1..=instances).map(|nth| refuses(InstanceId(nth), 0..300)));
    entries.push(announce(InstanceId(0), Status::Up).version(1).at_ms(300));
    entries.extend((0..=instances).map(|nth| announce(InstanceId(nth), Status::Departed).version(2).at_ms(500)));
    explore::Schedule { setup, entries }
}

/// How the attempt ends that was in flight during the first failures.
#[derive(Clone, Copy, PartialEq)]
pub enum OlderAttempt {
    /// It is answered, perhaps at the last moment. So the earlier and the later failures are not in a row.
    Answered,
    /// Its caller gives up. So the failures add up.
    GivenUp,
}

/// Too few failures to eject the only instance, while an older attempt is in flight. Then come stale updates, an
/// instance that joins and leaves, a registry outage and a long pause. Finally a second instance joins and the failures
/// go on. Finds a count of failures that is reset by something other than a success, or not by a late success.
pub fn interrupted(draw: &mut Draw, older: OlderAttempt) -> Schedule {
    // The pause is nearly as long as the five minutes of a run allow.
    interrupted_until_ms(draw, older, 290_000)
}

/// Like [`interrupted`], without the long pause.
pub fn briefly_interrupted(draw: &mut Draw, older: OlderAttempt) -> Schedule {
    interrupted_until_ms(draw, older, 5_000)
}

fn interrupted_until_ms(draw: &mut Draw, older: OlderAttempt, until_ms: u64) -> Schedule {
    let answers_after_ms = draw.case(&[100, SEND_TIMEOUT_MS - 1]);
    let mut setup = Setup { answers_after_ms, ..setup_with_instances(draw, 1) };
    setup.policy.eject_ms = MAX_EJECTION_MS;
    let instance = InstanceId(1);
    let too_few = u64::from(setup.policy.eject_after) - 1;
    let mut entries = vec![
        Entry::Calls {
            from_ms: START_MS,
            count: 1 + too_few,
            every_ms: 15,
            give_up_after_ms: (older == OlderAttempt::GivenUp).then_some(80),
        },
        // Attempt 1 is the older one. Of the two series of failures, one comes now and one after the pause.
        Entry::FailsAttempts { instance, first: 2, last: 1 + 2 * too_few },
        Entry::RegistryDown { from_ms: 1_000, to_ms: 2_000 },
        announce(InstanceId(2), Status::Up).version(1).at_ms(until_ms),
        calls(60).every_ms(10).starting_at_ms(until_ms + 20),
    ];
    let old = draw.random.pick(&[Status::Up, Status::Draining, Status::Departed]);
    entries
        .extend([announce(instance, old).version(0).at_ms(500), announce(instance, Status::Up).version(1).at_ms(600)]);
    let visit = (1..).zip([Status::Up, Status::Draining, Status::Departed]);
    entries.extend(
        visit.map(|(version, status)| announce(InstanceId(3), status).version(version).at_ms(600 + 50 * version)),
    );
    explore::Schedule { setup, entries }
}

/// The behaviour of the first of two instances during the waves of [`restless`].
#[derive(Clone, Copy, PartialEq)]
pub enum FirstInstance {
    /// It answers like the other one.
    Answers,
    /// Every attempt there times out.
    Hangs,
}

/// Waves of calls to two instances. An update comes in the middle of each wave, in every combination: about either
/// instance, which stays or is back early or late, while callers wait or give up. Finds counts of calls and probes in
/// flight that go wrong when an instance is announced again.
pub fn restless(draw: &mut Draw, first: FirstInstance) -> Schedule {
    const WAVE_MS: u64 = 1_000;
    // An instance is up again just before the first attempts of a wave are answered, or after they have timed out.
    const EARLY_MS: u64 = 95;
    const LATE_MS: u64 = 400;
    let changes = [
        (Status::Up, EARLY_MS),
        (Status::Draining, EARLY_MS),
        (Status::Draining, LATE_MS),
        (Status::Departed, LATE_MS),
    ];
    let mut setup = Setup { answers_after_ms: 100, ..setup_with_instances(draw, 2) };
    setup.policy = Policy { eject_after: 2, eject_ms: MIN_EJECTION_MS, ..setup.policy };
    let mut entries = Vec::new();
    let mut wave = 0;
    for instance in [InstanceId(2), InstanceId(1)] {
        for (status, back_ms) in changes {
            for give_up_after_ms in [None, Some(80)] {
                let from_ms = START_MS + wave * WAVE_MS;
                // The update at 30 ms meets four calls in flight, whose callers may give up at 80 ms. One call begins
                // and is dropped before the instance is announced again. Three more follow the first answers at 100 ms.
                entries.extend([
                    Entry::Calls { from_ms, count: 4, every_ms: 0, give_up_after_ms },
                    announce(instance, status).version(2 * wave + 2).at_ms(from_ms + 30),
                    Entry::Calls { from_ms: from_ms + 50, count: 1, every_ms: 0, give_up_after_ms: Some(25) },
                    announce(instance, Status::Up).version(2 * wave + 3).at_ms(from_ms + back_ms),
                    calls(3).starting_at_ms(from_ms + 120),
                ]);
                wave += 1;
            }
        }
    }
    let waves_end_ms = wave * WAVE_MS;
    let final_calls = match first {
        FirstInstance::Answers => sample_calls(setup.instances),
        FirstInstance::Hangs => {
            entries.insert(0, hangs(InstanceId(1), 0..waves_end_ms));
            calls_until_due(setup.instances) + 1
        }
    };
    // These calls come after the last ejection is over, and one at a time, because an answer takes 100 ms.
    entries.push(calls(final_calls).every_ms(125).starting_at_ms(waves_end_ms + 2_000));
    explore::Schedule { setup, entries }
}

/// Something that happens in [`failing`] besides the failure of one instance.
#[derive(Clone, Copy, PartialEq)]
enum Complication {
    Nothing,
    /// There is only one other instance, and some attempts fail there too.
    OtherFailsSometimes,
    AllButOneFail,
    /// The failing instance departs, soon comes back, and still fails.
    Rejoins,
    /// Some callers give up, which says nothing about the instance.
    CallersGiveUp,
    /// A known update is duplicated, and there are updates about another instance. Neither is a reason to start fresh.
    IrrelevantUpdates,
}

/// Under steady load, one of several instances fails permanently. Finds an ejection that is missing, ends too soon, or
/// never ends.
pub fn failing(draw: &mut Draw) -> Schedule {
    use Complication::*;
    // Runs alternate between the two errors, and each error has its own complications.
    let mut cases = draw.cases();
    let how = cases.next(&ERRORS);
    let complication = match how {
        NetworkError::Refused => cases.next(&[Nothing, AllButOneFail, CallersGiveUp, IrrelevantUpdates]),
        NetworkError::TimedOut => cases.next(&[OtherFailsSometimes, Rejoins]),
    };
    let instances = if complication == OtherFailsSometimes { 2 } else { random_instance_count(draw) };
    let setup = setup_with_instances(draw, instances);
    let from_ms = START_MS + draw.random.random_range(0..=100);
    let every_ms = 10;
    // Long enough for two ejections, and for the timeouts that lead to them.
    let load_ms = 2_000 + 2 * setup.policy.eject_ms;
    let instance = random_instance(draw, instances);
    let other = next_instance(instance, instances);
    let fails = |instance| Entry::Fails { instance, from_ms, to_ms: FOR_EVER_MS, how };
    let mut entries = vec![calls(load_ms / every_ms).every_ms(every_ms).starting_at_ms(START_MS), fails(instance)];
    match complication {
        Nothing => {}
        OtherFailsSometimes => entries.extend((40..=160).step_by(30).map(|nth| refuses_attempt(other, nth))),
        AllButOneFail => entries.extend(all_except(instance, instances).skip(1).map(fails)),
        CallersGiveUp => entries.push(Entry::Calls { from_ms, count: 250, every_ms: 3, give_up_after_ms: Some(1) }),
        IrrelevantUpdates => {
            for nth in 0..10 {
                let at_ms = from_ms + nth * 200;
                entries.push(announce(instance, Status::Up).version(1).at_ms(at_ms));
                entries.push(announce(other, Status::Up).version(nth + 2).at_ms(at_ms));
            }
        }
        Rejoins => {
            let left_ms = from_ms + SEND_TIMEOUT_MS + draw.random.random_range(0..=setup.policy.eject_ms);
            let back_ms = left_ms + draw.random.random_range(10..=200);
            entries.push(announce(instance, Status::Departed).version(2).at_ms(left_ms));
            entries.push(announce(instance, Status::Up).version(3).at_ms(back_ms));
        }
    }
    explore::Schedule { setup, entries }
}

/// The spacing of several series of failures, each of which is too short to eject the instance.
#[derive(Clone, Copy, PartialEq)]
enum Series {
    /// Calls overlap, and the next failures come so late that the overlapping attempts have ended.
    FarApart,
    /// Calls come one at a time, and a single answer comes between two series.
    OneAnswerApart,
    /// Far apart, and the first of them follows an ejection and its probe.
    AfterAProbe,
}

/// Too few failures in a row to eject, repeatedly. In every second schedule, calls come one at a time. Finds a balancer
/// that ejects too early, or does not reset its count after a success.
pub fn few_failures(draw: &mut Draw) -> Schedule {
    let series = draw.case(&[Series::FarApart, Series::OneAnswerApart]);
    short_series(draw, series)
}

/// An instance is ejected and probed. Then it has too few failures in a row to be ejected again. Finds a count of
/// failures that survives a successful probe.
pub fn few_failures_after_a_probe(draw: &mut Draw) -> Schedule {
    short_series(draw, Series::AfterAProbe)
}

fn short_series(draw: &mut Draw, series: Series) -> Schedule {
    let instances = random_instance_count(draw);
    let mut setup = setup_with_instances(draw, instances);
    // A short ejection would look the same as no ejection.
    setup.policy.eject_ms = 60_000;
    let instance = random_instance(draw, instances);
    let eject_after = u64::from(setup.policy.eject_after);
    let in_a_row = eject_after - 1;
    let every_ms = if series == Series::OneAnswerApart { 60 } else { 10 };
    let mut entries = vec![calls(240).every_ms(every_ms).starting_at_ms(START_MS)];
    let mut first = draw.random.random_range(1..=4);
    if series == Series::AfterAProbe {
        entries.push(Entry::FailsAttempts { instance, first: 1, last: eject_after });
        let probed_ms = START_MS + 1_000 + setup.policy.eject_ms;
        entries.push(calls(240).every_ms(10).starting_at_ms(probed_ms));
        // Right after the probe, before another answer can reset the balancer's count.
        first = eject_after + 2;
    }
    for _ in 0..3 {
        entries.push(Entry::FailsAttempts { instance, first, last: first + in_a_row - 1 });
        let successes = if series == Series::OneAnswerApart { 1 } else { draw.random.random_range(6..=8) };
        first += in_a_row + successes;
    }
    explore::Schedule { setup, entries }
}

/// All instances fail, and later all answer again. Calls keep coming. Finds a balancer that has no last resort.
pub fn everybody_fails(draw: &mut Draw) -> Schedule {
    let (schedule, _) = total_outage(draw);
    schedule
}

/// All instances fail, and later all answer again. Then no calls come until all ejections are over, and then more calls
/// come at once than there can be probes. Finds a last resort that does not hold while all instances are being probed.
pub fn everybody_is_probed(draw: &mut Draw) -> Schedule {
    let (explore::Schedule { setup, mut entries }, to_ms) = total_outage(draw);
    entries[0] = calls((to_ms - START_MS) / 20).every_ms(20).starting_at_ms(START_MS);
    // A call that began just before `to_ms` takes at most two timeouts, and may then eject an instance.
    let over_ms = to_ms + 2 * SEND_TIMEOUT_MS + setup.policy.eject_ms;
    entries.push(calls(2 * u64::from(setup.instances)).every_ms(1).starting_at_ms(over_ms));
    explore::Schedule { setup, entries }
}

/// A schedule in which all instances fail, and the time at which they answer again. Its first entry has the calls.
fn total_outage(draw: &mut Draw) -> (Schedule, u64) {
    let how = draw.case(&ERRORS);
    let instances = draw.random.random_range(1..=4);
    let setup = setup_with_instances(draw, instances);
    let from_ms = START_MS + draw.random.random_range(0..=100);
    let to_ms = from_ms + draw.random.random_range(8..=14) * 100;
    let mut entries = vec![calls(100).every_ms(20).starting_at_ms(START_MS)];
    let fails = |instance| Entry::Fails { instance: InstanceId(instance), from_ms, to_ms, how };
    // An instance that has left is not one of the failing instances.
    let gone = instances > 1 && draw.random.random_bool(0.3);
    if gone {
        entries.push(announce(InstanceId(1), Status::Departed).version(2).at_ms(START_MS - 20));
    }
    entries.extend((1 + u32::from(gone)..=instances).map(fails));
    (explore::Schedule { setup, entries }, to_ms)
}

/// The only instance lets one attempt time out and refuses the others, until it is ejected. Then a second instance
/// joins. Finds a count of failures that starts again when the kind of error changes.
pub fn timeout_and_refusals(draw: &mut Draw) -> Schedule {
    let mut setup = setup_with_instances(draw, 1);
    // The run ends before a probe is due.
    setup.policy.eject_ms = 10_000;
    let failing = InstanceId(1);
    let entries = vec![
        hangs(failing, 0..500),
        calls(1).starting_at_ms(START_MS),
        refuses(failing, 500..FOR_EVER_MS),
        calls(u64::from(setup.policy.eject_after) - 1).every_ms(10).starting_at_ms(600),
        announce(InstanceId(2), Status::Up).version(1).at_ms(1_000),
        calls(30).every_ms(10).starting_at_ms(1_020),
    ];
    explore::Schedule { setup, entries }
}
