//! A node may send itself as many messages in a search as in the simulator, and beyond that it fails in the same way.

use sim::{NodeId, Seed, Setup, World};
use worlds::processes::violation_of_stop;

use super::find;
use super::toy::{Behaviour, Rule, Toy, at_n1, behind_the_proxy, here, passes, violation};
use crate::{At, Recovery, SmallCluster, against_adversary, exhaustive};

type Small = fn() -> SmallCluster<Toy>;

/// The violation with which the simulator stops a run that has the first request of this cluster.
fn in_the_simulator(small: SmallCluster<Toy>) -> Option<String> {
    let setup = Setup { quiet: true, ..Setup::of(Seed::new(1), small.configs.len()) };
    let mut world = World::new(setup, here(small.configs));
    world.input_at_ms(100, NodeId::new(0), small.requests[0].1, None);
    world.run_until_ms(200);
    world.stopped().map(|stop| violation_of_stop(stop).happened)
}

fn has_to_answer(messages: u64) -> SmallCluster<Toy> {
    let recovery = Recovery { within_ms: 1_000, request: Some((0, messages)) };
    SmallCluster { requests: Vec::new(), ..at_n1(Behaviour::TalksToItself, 0) }.with_recovery(recovery)
}

#[test]
fn all_messages_of_a_long_chain_arrive() {
    let chains: [Small; 3] = [|| has_to_answer(99), || has_to_answer(100), || has_to_answer(19_999)];
    for small in chains {
        assert_eq!(passes(small).1, []);
    }
}

#[test]
fn a_search_has_the_limits_and_the_violations_of_the_simulator() {
    let cases: [(Small, bool); 5] = [
        (|| at_n1(Behaviour::TalksToItself, 19_999), false),
        (|| at_n1(Behaviour::TalksToItself, 20_000), true),
        (|| at_n1(Behaviour::FloodsItself, 10_000), false),
        (|| at_n1(Behaviour::FloodsItself, 10_001), true),
        (|| at_n1(Behaviour::Ticks, 0), true),
    ];
    for (small, is_stopped) in cases {
        let found = find(exhaustive(here, small, Rule::default)).map(|(happened, _)| happened);
        assert_eq!(found.is_some(), is_stopped, "{found:?}");
        assert_eq!(found, in_the_simulator(small()));
    }
}

#[test]
fn an_endless_chain_fails_behind_the_proxy_in_a_recovery_and_against_an_adversary() {
    fn endless() -> SmallCluster<Toy> {
        let small = at_n1(Behaviour::TalksToItself, u64::MAX);
        let requests = (0..2).map(|node| (At::Node(node), u64::MAX)).collect();
        SmallCluster { requests, bounds: small.bounds.with_max_states(1_000), ..small }
    }
    let wanted = in_the_simulator(endless()).expect("the simulator stops it");
    assert_eq!(violation(behind_the_proxy, endless), wanted);
    assert_eq!(violation(here, || has_to_answer(u64::MAX)), wanted);
    let (happened, _) = find(against_adversary(here, endless, &[], Rule::default)).expect("it is found");
    assert!(happened.contains("20000 events happened at one instant"), "{happened}");
}
