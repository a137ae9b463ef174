#[test]
fn an_append_survives_the_crash_of_every_replica() {
    use ch07::replicated_kv::schedule::{ClientAction, Operation, Request, RequestId};
    use ch07::replicated_kv::ReplicatedKv;
    use harness::simulation::{Who, n};

    let mut sim = ch07::replicated_kv::sim::<Node>(3);
    let operation = Operation::Append { key: "a".into(), value: "x".into() };
    let append = Request { id: RequestId { client: 1, number: 1 }, operation };
    sim.at_ms(100).ask(n(1), ClientAction::Ask(append));
    sim.at_ms(1_500).crash_for(Who::Everybody, 200);
    sim.run_for_ms(2_000);

    sim.run_until(|nodes| nodes.values().all(|node| node.value("a") == "x"));
    sim.assert_promises();
}
