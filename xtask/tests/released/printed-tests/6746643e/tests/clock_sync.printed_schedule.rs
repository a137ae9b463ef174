
#[test]
fn the_interval_contains_the_true_time() {
    use ch02::clock_sync::schedule::Ask;
    use harness::simulation::{Who, n};

    let mut sim = ch02::clock_sync::sim::<Node>(4)
        .with_seed(5414454553913741996)
        .with_settings(true)
        .with_empty_schedule();
    sim.at_ms(0).drift_clock(n(4), -10_000);
    sim.at_ms(2_000).ask(Who::Node(n(4)), Ask::Now);
    sim.at_ms(10_500).end_faults();
    sim.at_ms(14_000).end_run();
    sim.assert_as_in_check("the_interval_contains_the_true_time");
}
