//! Tests that a trace reports the faults as they have happened, and not as they were planned. Two nodes run the counter
//! of `crate::tests`.

use super::*;
use crate::tests::{n, world};

/// n1 gets a request to add `increment` at 20 ms and at 60 ms. It syncs and tells n2 each time, except that an
/// increment of 0 is left unsynced. All faults end at `heal_ms`.
fn run(increment: u64, faults: &[Fault], heal_ms: u64) -> Trace {
    let mut world = world(2);
    faults.iter().for_each(|fault| world.inject(fault.clone()));
    world.heal_at_ms(heal_ms);
    [20, 60].into_iter().for_each(|at_ms| world.input_at_ms(at_ms, n(1), increment, None));
    world.run_until_ms(500);
    world.take_trace()
}

fn text(trace: &Trace, event: Option<EventId>) -> String {
    match &trace.events[event.expect("there is such an event").0 as usize].kind {
        Kind::Note { text, .. } | Kind::Life { text, .. } | Kind::World { text, .. } => text.clone(),
        Kind::Lost { why, .. } => why.clone(),
        kind => format!("{kind:?}"),
    }
}

fn crash(back_after_ms: u64, keep: Keep) -> Fault {
    Fault::Crash { node: n(1), when: When::At(30), back_after_ms: Some(back_after_ms), keep }
}

#[test]
fn a_crash_keeps_only_the_writes_that_there_were() {
    for (increment, keep) in [(7, Keep::Nothing), (0, Keep::First(1))] {
        let trace = run(increment, &[crash(10, Keep::FirstThenTorn(3))], 100);
        assert_eq!(trace.fault_effects()[0].happened, crash(10, keep));
    }
}

#[test]
fn the_end_of_all_faults_cuts_a_fault_short() {
    let partition = |until_ms| Fault::Partition { side: vec![n(1)], span: Span::new(10, until_ms) };
    let trace = run(7, &[crash(900, Keep::Nothing), partition(900)], 100);
    let [crashed, cut] = trace.fault_effects() else { panic!("there are two faults") };
    assert_eq!((&crashed.happened, &cut.happened), (&crash(70, Keep::Nothing), &partition(100)));
    assert_eq!(text(&trace, crashed.end), "restarts");
    assert_eq!(text(&trace, cut.first_hit.and_then(|hit| hit.shown)), "partitioned");
    assert_eq!(text(&trace, trace.faults.heal_event), "all faults are over");
}

#[test]
fn a_fault_of_a_message_that_is_never_sent_has_done_nothing() {
    let trace = run(7, &[2, 3].map(|nth| Fault::Lose { from: n(1), to: n(2), nth }), 100);
    let [second, third] = trace.fault_effects() else { panic!("there are two faults") };
    assert_eq!((second.over_us, third.first_event()), (Some(60_000), None));
}

#[test]
fn all_faults_are_said_to_be_over_only_where_the_last_one_ends() {
    let description = |fault: Fault| {
        let trace = run(7, &[fault], 100);
        text(&trace, trace.faults.heal_event)
    };
    assert_eq!(description(crash(10, Keep::Nothing)), "no fault since 40 ms, and none will come");
    assert_eq!(description(Fault::Delay { from: n(1), to: n(2), nth: 2, by_ms: 200 }), "no new fault will begin");
    assert_eq!(description(Fault::Lose { from: n(1), to: n(2), nth: 3 }), "no fault has happened, and none will");
}

#[test]
fn a_wrong_clock_and_a_slow_node_have_events() {
    let slow = Fault::SlowNode { node: n(2), by_ms: 3, span: Span::new(5, 50) };
    let trace =
        run(7, &[Fault::Offset { node: n(1), by_ms: -30 }, Fault::Drift { node: n(1), ppm: 10_000 }, slow], 100);
    let description: Vec<String> =
        trace.fault_effects().iter().map(|effect| text(&trace, effect.first_event())).collect();
    assert_eq!(
        description,
        ["its wall clock is 30 ms behind", "its clocks run 1 % fast", "needs 3 ms for everything it does"]
    );
}

#[test]
fn the_events_of_a_fault_move_when_a_remark_is_inserted() {
    let mut trace = run(7, &[crash(10, Keep::Nothing)], 100);
    trace.insert_missed_deadline(35_000, Lane(0), "nothing");
    let effect = &trace.fault_effects()[0];
    assert_eq!([effect.first_event(), effect.end].map(|event| text(&trace, event)), ["crashes", "restarts"]);
}

#[test]
fn a_request_to_a_node_that_is_down_is_not_said_to_happen() {
    let trace = run(7, &[crash(50, Keep::Nothing)], 100);
    let missed = trace.events.iter().position(|event| event.at_us == 60_000).map(|index| EventId(index as u32));
    assert!(text(&trace, missed).starts_with("is down, and misses a request"));
}

#[test]
fn only_a_duplicated_message_has_a_second_arrival() {
    let trace = run(7, &[Fault::Duplicate { from: n(1), to: n(2), nth: 2, after_ms: 20 }], 100);
    let again = trace.fault_effects()[0].first_hit.and_then(|hit| hit.shown).expect("the copy arrives");
    assert_eq!(trace.second_arrivals([1, 2, 3].map(|nth| (n(1), n(2), nth))), [again]);
}

#[test]
fn a_run_with_late_copies_is_not_said_to_have_no_fault() {
    let mut trace = run(7, &[Fault::Lose { from: n(1), to: n(2), nth: 3 }], 100);
    let copy = trace.send(600_000, Lane(0), Lane(1), "again: 7");
    let arrival = trace.receive(601_000, Lane(1), copy);
    trace.record_late_copies("again: ");
    assert_eq!(trace.faults.late_copies, [arrival]);
    assert_eq!(text(&trace, trace.faults.heal_event), "no new fault will begin, except for late copies");
}

#[test]
fn a_pause_is_told_as_long_as_it_has_lasted() {
    let pause = |from_ms, until_ms| Fault::Pause { node: n(1), span: Span::new(from_ms, until_ms) };
    let happened = |trace: Trace| trace.fault_effects().iter().map(|it| it.happened.clone()).collect::<Vec<_>>();
    let nested = [pause(10, 90), pause(15, 25)];
    assert_eq!(happened(run(7, &nested, 100)), nested);
    assert_eq!(happened(run(7, &[pause(10, 90), crash(10, Keep::Nothing)], 100))[0], pause(10, 30));
}

#[test]
fn a_crash_is_told_with_the_downtime_that_a_later_crash_has_given_it() {
    let at =
        |at_ms, back_after_ms| Fault::Crash { node: n(1), when: When::At(at_ms), back_after_ms, keep: Keep::Nothing };
    for (later, whole) in [(Some(50), Some(55)), (Some(900), Some(905)), (None, None)] {
        let trace = run(7, &[at(30, Some(10)), at(35, later)], 2_000);
        assert_eq!(trace.fault_effects()[0].happened, at(30, whole));
        assert_eq!(trace.fault_effects()[1].first_event(), None);
    }
}
