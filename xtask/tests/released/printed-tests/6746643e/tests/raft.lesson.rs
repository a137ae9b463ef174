use ch07::raft::{Command, Raft, Role};

// ANCHOR: partition
#[test]
fn the_command_of_an_isolated_leader_is_dropped() {
    let mut sim = ch07::raft::sim::<Node>(3);
    let old = sim.run_until_some(|node| node.role() == Role::Leader);
    let old_term = sim.node(old).term();

    sim.isolate(old);
    sim.request(old, Command(1));
    let new = sim.run_until_some(|node| node.role() == Role::Leader && node.term() > old_term);
    sim.request(new, Command(2));
    sim.run_for_ms(500);

    sim.heal();
    sim.run_until(|nodes| nodes[&old].entry(1) == nodes[&new].entry(1));
    sim.assert_promises();
}
// ANCHOR_END: partition

// ANCHOR: message
#[test]
fn a_late_vote_changes_nothing() {
    let mut sim = ch07::raft::sim::<Node>(3);
    let vote = sim.run_until_in_flight(|message: &Message| matches!(message, Message::Vote { .. }));
    sim.duplicate(vote);
    sim.hold(vote); // One copy arrives, and the other waits.

    let leader = sim.run_until_some(|node| node.role() == Role::Leader);
    sim.crash(leader);
    sim.restart(leader);
    sim.run_for_ms(1_000);

    sim.release(vote);
    sim.run_for_ms(100);
    sim.assert_promises();
}
// ANCHOR_END: message

// ANCHOR: seeds
#[test]
fn there_is_a_leader_again_after_any_faults() {
    use ch07::raft::schedule::Next;
    use harness::simulation::Who;

    ch07::raft::sim::<Node>(3).check_seeds(20, |sim| {
        sim.always("a leader has voted for itself", |nodes| {
            nodes.iter().all(|(id, node)| node.role() != Role::Leader || node.vote() == Some(*id))
        });
        sim.at_ms(500).ask_repeatedly(Who::Everybody, Next, 20, 100); // 20 commands, 100 ms apart
        sim.run_with_random_faults_ms(3_000);
        sim.recover();
        sim.run_until_some(|node| node.role() == Role::Leader);
    });
}
// ANCHOR_END: seeds
