
#[test]
fn a_crash_does_not_turn_time_back() {
    use ch02::lamport_clock::schedule::Ask;
    use harness::simulation::{message, n};

    let mut sim = ch02::lamport_clock::sim::<Node>(3).with_optional_moves();
    sim.run_until_us(1_000);
    sim.ask(n(1), Ask::Tell(n(2)));
    sim.hold(message(n(1), n(2), 1));
    sim.run_until_us(20_000);
    sim.duplicate(message(n(1), n(2), 1));
    sim.run_until_us(30_000);
    sim.release(message(n(1), n(2), 1));
    sim.run_until_us(40_000);
    sim.ask(n(1), Ask::Tell(n(2)));
    sim.lose(message(n(1), n(2), 2));
    sim.run_until_us(50_000);
    sim.cut_link(n(1), n(2));
    sim.run_until_us(55_000);
    sim.ask(n(1), Ask::Tell(n(2)));
    sim.run_until_us(60_000);
    sim.repair_link(n(1), n(2));
    sim.run_until_us(70_000);
    sim.isolate(n(1));
    sim.run_until_us(75_000);
    sim.ask(n(1), Ask::Tell(n(2)));
    sim.run_until_us(80_000);
    sim.heal();
    sim.run_until_us(85_000);
    sim.fire_timer_with_id(n(3), 0);
    sim.run_until_us(90_000);
    sim.crash(n(1));
    sim.run_until_us(100_000);
    sim.restart(n(1));
    sim.run_until_us(110_000);
    sim.ask(n(1), Ask::Happen);
    sim.run_until_us(110_999);
    sim.assert_promises();
}
