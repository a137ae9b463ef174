
#[test]
fn a_crash_does_not_turn_time_back() {
    use ch02::lamport_clock::schedule::Ask;
    use harness::simulation::{Who, n};

    let mut sim = ch02::lamport_clock::sim::<Node>(2)
        .with_seed(5450115884912988336)
        .with_optional_moves();
    sim.at_ms(69).ask(Who::Node(n(2)), Ask::Happen);
    sim.at_ms(83).crash_for(n(2), 1);
    sim.at_ms(195).ask(n(2), Ask::TellAs(65_536, n(1)));
    sim.at_ms(2_200).end_faults();
    sim.at_ms(2_220).end_run();
    sim.run_until_us(100_000);
    sim.ask(n(1), Ask::Happen);
    sim.run_until_us(195_999);
    sim.assert_promises();
}
