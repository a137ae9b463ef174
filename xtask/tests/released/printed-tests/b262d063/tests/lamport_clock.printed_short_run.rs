
#[test]
fn a_crash_does_not_turn_time_back() {
    use ch02::lamport_clock::schedule::Ask;
    use harness::simulation::n;

    let mut sim = ch02::lamport_clock::sim::<Node>(2)
        .with_seed(5450115884912988336)
        .with_optional_moves();
    sim.at_ms(2_200).end_faults();
    sim.at_ms(2_220).end_run();
    sim.run_until_us(10);
    sim.ask(n(2), Ask::Happen);
    sim.run_until_us(20);
    sim.crash(n(2));
    sim.run_until_us(30);
    sim.restart(n(2));
    sim.run_until_us(40);
    sim.ask(n(2), Ask::Tell(n(1)));
    sim.run_until_us(999);
    sim.assert_promises();
}
