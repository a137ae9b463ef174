//! What a test may plan, and how it is told of what it can't.

use sim::{Span, When};

use super::*;

type Counters = Sim<Counting, Counter<true>>;

/// A run in which the first message from n1 to n2 has arrived, and n1 has synced once and answered once.
fn after_a_request() -> Counters {
    let mut sim = sim::<true>();
    sim.request(n(1), 1);
    sim.run_for_ms(200);
    sim
}

fn refusal(mut sim: Counters, plan: impl FnOnce(At<'_, Counting>)) -> String {
    let payload = catch_unwind(AssertUnwindSafe(|| plan(sim.soon()))).expect_err("it is refused");
    payload.downcast_ref::<String>().cloned().unwrap_or_default()
}

type Plan = fn(At<'_, Counting>);

#[test]
fn every_verb_names_a_node_that_does_not_exist() {
    let plans: [Plan; 19] = [
        |at| at.ask(n(4), Add(1)),
        |at| at.ask_repeatedly(n(4), Add(1), 2, 10),
        |at| at.lose(message(n(4), n(1), 1)),
        |at| at.duplicate(message(n(1), n(4), 1), 5),
        |at| at.delay(message(n(1), n(4), 1), 5),
        |at| at.delay_link_for(n(1), n(4), 5, 100),
        |at| at.delay_incoming_for(n(4), 5, 100),
        |at| at.partition_for(&[n(1), n(4)], 100),
        |at| at.block_for(&[n(1)], &[n(4)], 100),
        |at| at.cut_link_for(n(1), n(4), 100),
        |at| at.limit_bandwidth_for(n(4), 5, 100),
        |at| at.crash(n(4)),
        |at| at.pause_for(n(4), 100),
        |at| at.stutter_for(n(4), 5, 5, 100),
        |at| at.slow_down_for(n(4), 5, 100),
        |at| at.jump_clock(n(4), 5),
        |at| at.freeze_clock_for(n(4), 100),
        |at| at.offset_clock(n(4), 5),
        |at| at.drift_clock(n(4), 5),
    ];
    for plan in plans {
        assert_eq!(refusal(sim::<true>(), plan), "n4 is not one of the 3 nodes");
    }
}

#[test]
#[should_panic = "n4 is not one of the 3 nodes"]
fn a_long_link_joins_nodes_that_exist() {
    let _ = sim::<true>().with_extra_latency_us(n(1), n(4), 5);
}

#[test]
fn a_fault_in_the_past_is_refused() {
    let plans: [Plan; 10] = [
        |at| at.lose(message(n(1), n(2), 1)),
        |at| at.delay(message(n(1), n(2), 1), 400),
        |at| at.duplicate(message(n(1), n(2), 1), 100),
        |at| at.crash_when(n(1), When::At(100), None),
        |at| at.crash_when(n(1), When::Every(50, Span::new(100, 900)), Some(5)),
        |at| at.crash_when(n(1), When::BeforeSend(1), None),
        |at| at.crash_when(n(2), When::AfterSync(1), None),
        |at| at.crash_when(n(2), When::BeforeOutput(1), None),
        |at| at.offset_clock(n(1), 5),
        |at| at.drift_clock(n(1), 5),
    ];
    for plan in plans {
        let text = refusal(after_a_request(), plan);
        assert!(text.contains("would change the past: it is 200 ms now"), "{text}");
    }
}

#[test]
fn a_fault_that_names_no_time_is_accepted_if_it_is_still_to_come() {
    let mut sim = after_a_request();
    sim.soon().duplicate(message(n(1), n(2), 1), 300);
    sim.soon().crash_when(n(3), When::BeforeOutput(2), None);
    sim.request(n(1), 5);
    // This one is in flight.
    sim.soon().lose(message(n(1), n(2), 2));
    assert_eq!(sim.outputs(n(2)), [1]);
    sim.run_for_ms(200);
    assert_eq!((sim.outputs(n(2)), sim.is_up(n(3))), (vec![1, 2], false));
}

#[test]
fn an_end_of_all_faults_that_has_passed_stays_where_it_is() {
    let mut sim = sim::<true>();
    sim.at_ms(100).end_faults();
    sim.run_for_ms(200);
    let text = refusal(sim, |at| at.end_faults());
    assert!(text.contains("all planned faults have ended at 100 ms"), "{text}");
}

#[test]
fn a_number_that_no_run_can_have_is_named() {
    let stopped = refusal(sim::<true>(), |at| at.drift_clock(n(1), -1_000_000));
    assert!(stopped.contains("more than -1000000 parts per million"), "{stopped}");
    let at_once = refusal(sim::<true>(), |at| at.crash_when(n(1), When::Every(0, Span::new(5, 9)), Some(1)));
    assert!(at_once.contains("at least 1 ms"), "{at_once}");
}

#[test]
fn a_fault_may_last_forever() {
    const FOREVER: u64 = u64::MAX;
    let plans: [Plan; 11] = [
        |at| at.pause_for(n(2), FOREVER),
        |at| at.crash_for(n(2), FOREVER),
        |at| at.isolate_for(n(2), FOREVER),
        |at| at.cut_link_for(n(1), n(2), FOREVER),
        |at| at.block_outgoing_for(n(1), FOREVER),
        |at| at.lose_messages_for(100, FOREVER),
        |at| at.delay_link_for(n(1), n(2), FOREVER, FOREVER),
        |at| at.delay(message(n(1), n(2), 1), FOREVER),
        |at| at.stutter_for(n(2), FOREVER, 1, FOREVER),
        |at| at.flap_link_for(n(1), n(2), 100, FOREVER),
        |at| at.crash_when(n(2), When::Every(100, Span::new(1, FOREVER)), Some(90)),
    ];
    for plan in plans {
        let mut sim = sim::<true>();
        plan(sim.soon());
        sim.run_for_ms(20);
        sim.request(n(1), 1);
        sim.run_for_ms(500);
        assert!(sim.outputs(n(2)).is_empty());
        sim.assert_promises();
    }
}

#[test]
fn a_repeated_fault_goes_on_for_as_long_as_the_run() {
    let mut sim = sim::<true>();
    sim.at_ms(0).flap_link_for(n(1), n(2), 1, u64::MAX);
    sim.run_for_ms(50_000);
    for amount in [1, 2] {
        sim.request(n(1), amount);
        sim.run_for_ms(101);
    }
    assert_eq!(sim.outputs(n(2)), [2]);
}
