use harness::simulation::{MessageId, Sim, message, n};

/// The times that a node has given out.
macro_rules! times {
    ($sim:ident, $node:expr) => {{
        let time = |answer| if let Answer::Stamped(_, stamp) = answer { Some(stamp.time) } else { None };
        $sim.outputs($node).into_iter().filter_map(time).collect::<Vec<_>>()
    }};
}

#[test]
fn a_partition_loses_what_is_sent_across_it() {
    let mut sim: Sim<_, Node> = ch02::lamport_clock::sim(4);
    sim.isolate(n(1));
    sim.request(n(1), Request::Tell(1, n(2)));
    sim.heal();
    sim.partition(&[n(1), n(2)]);
    sim.request(n(1), Request::Tell(2, n(2)));
    sim.request(n(1), Request::Tell(3, n(3)));
    sim.heal();
    sim.cut_link(n(1), n(4));
    sim.request(n(1), Request::Tell(4, n(4)));
    sim.repair_link(n(1), n(4));
    sim.request(n(1), Request::Tell(5, n(4)));
    sim.run_for_ms(50);
    assert_eq!([times!(sim, n(2)), times!(sim, n(3)), times!(sim, n(4))], [vec![3], vec![], vec![6]]);
    sim.assert_promises();
}

#[test]
fn single_messages_are_held_lost_and_duplicated() {
    let mut sim = ch02::lamport_clock::sim::<Node>(2).with_seed(7).with_whole_story();
    (1..=3).for_each(|number| sim.request(n(1), Request::Tell(number, n(2))));
    let first = sim.run_until_in_flight(|message: &Message| message.number == 1);
    assert_eq!(first, MessageId { from: n(1), to: n(2), nth: 1 });
    sim.hold(first);
    sim.lose(message(n(1), n(2), 2));
    sim.duplicate(message(n(1), n(2), 3));
    sim.run_until_us(30_500);
    assert_eq!((sim.now_ms(), times!(sim, n(2))), (30, vec![4, 5]));
    sim.release(first);
    sim.run_for_ms(1);
    assert_eq!(times!(sim, n(2)), [4, 5, 6]);
    sim.assert_promises();
}

#[test]
fn a_test_waits_for_states_and_reads_them() {
    use ch02::lamport_clock::schedule::Ask;

    let mut sim = ch02::lamport_clock::sim::<Node>(3).with_latency_us(20_000, 20_000);
    assert_eq!(sim.node_ids(), [n(1), n(2), n(3)]);
    sim.ask(n(1), Ask::Tell(n(3)));
    assert_eq!(sim.run_until_some(|node| node.time == 2), n(3));
    assert_eq!(sim.now_ms(), 20);
    sim.crash(n(3));
    assert!(!sim.is_up(n(3)));
    sim.soon().ask(n(2), Ask::Happen);
    sim.run_until(|nodes| nodes.len() == 2 && nodes[&n(2)].time == 1);
    sim.recover();
    assert_eq!((sim.node(n(3)).time, sim.node_as::<Node>(n(2)).time), (2, 1));
    sim.assert_promises();
}

#[test]
fn seeds_decide_random_faults_and_random_numbers() {
    use rand::RngExt;

    let mut results = Vec::new();
    ch02::lamport_clock::sim::<Node>(3).check_seeds(3, |sim| {
        sim.always("no time is huge", |nodes| nodes.values().all(|node| node.time < 1_000));
        for (from, to) in [(1, 2), (2, 3), (3, 1)] {
            sim.at_ms(10).ask_repeatedly(n(from), ch02::lamport_clock::schedule::Ask::Tell(n(to)), 40, 50);
        }
        sim.run_with_random_faults_ms(2_000);
        sim.recover();
        results.push((sim.random().random_range(0..1_000_u32), [1, 2, 3].map(|node| sim.node(n(node)).time)));
    });
    assert_eq!(results, [(337, [10, 12, 40]), (285, [65, 65, 65]), (706, [54, 59, 40])]);
}

#[test]
fn an_optional_move_without_an_effect_is_skipped() {
    let mut sim = ch02::lamport_clock::sim::<Node>(2).with_optional_moves();
    sim.restart(n(1));
    assert!(sim.is_up(n(1)));
}

#[test]
#[should_panic]
fn a_move_without_an_effect_fails() {
    ch02::lamport_clock::sim::<Node>(2).restart(n(1));
}

#[test]
#[should_panic]
fn waiting_in_vain_fails() {
    ch02::lamport_clock::sim::<Node>(2).run_until_some(|node| node.time > 0);
}

#[test]
#[should_panic(expected = "time stands still")]
fn a_violated_invariant_fails() {
    let mut sim = ch02::lamport_clock::sim::<Node>(2);
    sim.always("time stands still", |nodes| nodes.values().all(|node| node.time == 0));
    sim.request(n(1), Request::Happen(1));
}
