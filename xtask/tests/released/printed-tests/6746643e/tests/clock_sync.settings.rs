use harness::simulation::n;

/// What n2 and n3 know of the time after this long.
macro_rules! intervals {
    ($sim:expr, $after_ms:expr) => {{
        let mut sim = $sim;
        sim.run_for_ms($after_ms);
        sim.assert_promises();
        [n(2), n(3)].map(|node| {
            sim.ask(node, ch02::clock_sync::schedule::Ask::Now);
            let [Answer::Time(now)] = sim.outputs(node)[..] else { panic!("{node} should have answered") };
            now.map(|now| (now.earliest_ms, now.latest_ms))
        })
    }};
}

#[test]
fn the_exercise_plans_drift_by_itself() {
    assert_eq!(intervals!(ch02::clock_sync::sim::<Node>(3), 400), [Some((1000391, 1000413)), Some((1000385, 1000411))]);
}

#[test]
fn an_empty_schedule_has_no_drift() {
    assert_eq!(intervals!(ch02::clock_sync::sim::<Node>(3).with_empty_schedule(), 400), [Some((1000388, 1000409)), Some((1000389, 1000415))]);
}

#[test]
fn a_setting_lets_the_clients_boot_later() {
    assert_eq!(intervals!(ch02::clock_sync::sim::<Node>(3).with_settings(true), 400), [Some((1000390, 1000409)), Some((1000389, 1000410))]);
}

#[test]
#[should_panic]
fn a_fault_that_the_contract_does_not_allow_fails() {
    ch02::clock_sync::sim::<Node>(3).pause(n(2));
}
