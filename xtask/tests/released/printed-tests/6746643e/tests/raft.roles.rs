use ch07::raft::{Raft, Role};
use harness::simulation::{Who, n};

#[test]
fn a_paused_leader_is_replaced() {
    let mut sim = ch07::raft::sim::<Node>(3);
    let old = sim.run_until_some(|node| node.role() == Role::Leader);
    let old_term = sim.node(old).term();
    sim.pause(old);
    let new = sim.run_until_some(|node| node.role() == Role::Leader && node.term() > old_term);
    sim.resume(old);
    sim.run_until(|nodes| nodes[&old].role() == Role::Follower);
    assert_eq!((old.index(), new.index(), sim.now_ms()), (0, 2, 400));
    sim.assert_promises();
}

#[test]
fn faults_find_the_node_that_has_a_role() {
    let mut sim = ch07::raft::sim::<Node>(3);
    let leader = sim.run_until_some(|node| node.role() == Role::Leader);
    sim.run_for_ms(100);
    sim.soon().crash_for(Who::Follower, 50);
    sim.run_for_ms(10);
    let down: Vec<_> = sim.node_ids().into_iter().filter(|node| !sim.is_up(*node)).collect();
    assert_eq!(down, [if leader == n(1) { n(2) } else { n(1) }]);
    sim.soon().crash_for(Who::Leader, 50);
    sim.run_for_ms(10);
    assert!(!sim.is_up(leader));
    sim.assert_promises();
}

#[test]
fn a_timer_is_fired_by_its_id() {
    let mut sim = ch07::raft::sim::<Node>(3);
    sim.fire_timer_with_id(n(2), 0);
    assert!(sim.node(n(2)).role() == Role::Candidate);
}
