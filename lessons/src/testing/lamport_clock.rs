#[test]
fn time_goes_on_after_a_crash() {
    use ch02::lamport_clock::{Answer, Request};
    use harness::simulation::n;

    let mut sim = ch02::lamport_clock::sim::<Node>(2);
    sim.request(n(1), Request::Tell(1, n(2)));
    sim.run_for_ms(20);

    sim.crash(n(2));
    sim.restart(n(2));
    sim.request(n(2), Request::Happen(2));

    let [Answer::Stamped(_, before), Answer::Stamped(_, after)] = sim.outputs(n(2))[..] else {
        panic!("n2 should have stamped two events");
    };
    assert!(before.time < after.time, "{before}, then {after}");
    sim.assert_promises();
}
