//! Tests that the generators of extreme faults reach the limits of a contract ([`Allowed`]), and never exceed them.
//!
//! A generator replaces the faults of an ordinary schedule. If the new ones need more time, it postpones `heal_ms`, the
//! time at which all faults are over, and everything after it. The 30 ms in the assertions are the longest time that a
//! message and its duplicate take without a delay: three latencies of 10 ms.

use std::collections::BTreeSet;

use sim::{Fault, Protocol, Seed, Span, When};

use super::*;
use crate::processes::{History, Step};

/// A workload that is never run. It allows 20 crashes, and its `Extra` setting is the time of the last request.
struct Toy;

impl Protocol for Toy {
    type Config = ();
    type Input = u8;
    type Output = u8;
    type View = ();
    type Wire = ();
}

impl Workload for Toy {
    type Ask = u8;
    type Extra = u64;

    fn most_crashes(_: &Run<u64>, _: NodeId) -> u64 {
        20
    }

    fn configs(_: &Schedule<Self>) -> Vec<()> {
        Vec::new()
    }

    fn step(_: &u8, _: NodeId, _: &History<Self>) -> Step<Self> {
        Step::Skip
    }
}

/// The ordinary schedule, of three nodes and 3,000 ms. It has a request before the end of the faults at 1,000 ms, one
/// after it, and a clock drift that the generators have to remove.
fn usual(_: &mut Random) -> Schedule<Toy> {
    let node = NodeId::new(0);
    let ask = |at_ms| Entry::Ask { node, ask: 0, at_ms };
    let entries = vec![ask(500), ask(1_200), Fault::Drift { node, ppm: 1 }.into()];
    Schedule::<Toy> { setup: Run::with(3, 1_000, 3_000, 1_200), entries }
}

/// The limits of a contract in which faults may aim only at the first two nodes.
fn limited() -> Allowed<Toy> {
    let postpone = |last_ms: &mut u64, by_ms| *last_ms += by_ms;
    Allowed { from_ms: 100, delay_ms: 2_000, pause_ms: 400, victims: |_| 2, postpone, ..Allowed::within(30_000) }
}

/// 300 schedules with faults from this generator.
fn drawn(allowed: &Allowed<Toy>, faults: Generator) -> Vec<Schedule<Toy>> {
    let one = |index| {
        let mut draw = Draw { index, random: Seed::new(index).stream("extremes") };
        let calm = allowed.draw_without_faults(&usual, &mut draw.random).unwrap();
        let faults = faults(&allowed.bounds(&calm.setup), &mut draw);
        allowed.with_faults(calm, faults)
    };
    (0..300).map(one).collect()
}

fn all(allowed: &Allowed<Toy>) -> Vec<Schedule<Toy>> {
    [faults::repeated, faults::longest, faults::any_lengths, faults::bad_network].map(|it| drawn(allowed, it)).concat()
}

/// Each fault with its span and its delay.
fn faults_of(schedule: &Schedule<Toy>) -> impl Iterator<Item = (&Fault, Span, u64)> {
    let faults = schedule.entries.iter().filter_map(|it| if let Entry::Fault(fault) = it { Some(fault) } else { None });
    faults.map(|fault| match *fault {
        Fault::SlowLink { span, by_ms, .. } | Fault::Jittery { span, up_to_ms: by_ms } => (fault, span, by_ms),
        Fault::Crash { when: When::At(ms), back_after_ms: Some(for_ms), .. } => (fault, Span::new(ms, ms + for_ms), 0),
        Fault::Partition { span, .. }
        | Fault::OneWay { span, .. }
        | Fault::Pause { span, .. }
        | Fault::Lossy { span, .. }
        | Fault::Duplicating { span, .. } => (fault, span, 0),
        _ => panic!("no scenario draws this: {fault}"),
    })
}

fn crashes(schedule: &Schedule<Toy>) -> u64 {
    schedule.entries.iter().map(|entry| entry.crashes(3)).sum()
}

#[test]
fn no_run_goes_beyond_what_is_allowed() {
    for schedule in all(&limited()) {
        assert!(schedule.setup.end_ms <= 30_000 && crashes(&schedule) <= 20);
        for (fault, span, by_ms) in faults_of(&schedule) {
            assert!(span.from_ms >= 100 && span.until_ms + by_ms + 30 <= schedule.setup.heal_ms, "{fault}");
            assert!(by_ms + 30 <= 2_000 && fault.victim() != Some(NodeId::new(2)), "{fault}");
            assert!(!matches!(fault, Fault::Pause { .. }) || span.until_ms - span.from_ms <= 400, "{fault}");
        }
    }
}

#[test]
fn a_kind_that_is_forbidden_is_never_drawn() {
    let schedules = all(&Allowed { loss: false, duplication: false, crashes: 0, delay_ms: 0, ..limited() });
    assert!(schedules.iter().flat_map(faults_of).all(|(fault, ..)| matches!(fault, Fault::Pause { .. })));
}

#[test]
fn what_follows_the_faults_keeps_its_distance_from_them() {
    for Schedule::<Toy> { setup, entries } in all(&limited()) {
        let [Entry::Ask { at_ms: 500, .. }, Entry::Ask { at_ms, .. }, ..] = entries[..] else { panic!("{entries:?}") };
        assert_eq!([at_ms, setup.extra, setup.end_ms].map(|ms| ms - setup.heal_ms), [200, 200, 2_000]);
    }
}

#[test]
fn a_fault_is_repeated_seventy_times_or_as_often_as_it_may_be() {
    assert!(drawn(&limited(), faults::repeated).iter().all(|it| faults_of(it).count() >= 70 || crashes(it) == 20));
}

#[test]
fn the_longest_fault_reaches_its_limit() {
    for schedule in drawn(&limited(), faults::longest) {
        let (fault, span, by_ms) = faults_of(&schedule).next().unwrap();
        assert!(schedule.setup.end_ms == 30_000 || by_ms == 1_970 || span.until_ms - span.from_ms == 400, "{fault}");
    }
}

#[test]
fn lengths_leave_out_no_order_of_magnitude() {
    let schedules = drawn(&limited(), faults::any_lengths);
    let lengths = schedules.iter().flat_map(faults_of).map(|(_, span, _)| (span.until_ms - span.from_ms).ilog2());
    // Each power of two from the shortest fault, 32 ms, to the longest, 8,000 ms.
    assert_eq!(lengths.collect::<BTreeSet<_>>(), (5..=12).collect());
}
