//! The token ring, with four nodes that want the lock at any times, as often as they like.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, expect};

const NODES: usize = 4;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    LosesMessages,
    NewTokenAfterTimeout,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    /// For a node that wants the lock, how many others have entered since.
    overtaken: [Option<usize>; NODES],
    holders: Vec<usize>,
    network: Network<()>,
}

impl System {
    fn new(change: Change) -> System {
        let mut system = System { change, ..System::default() };
        system.pass_on(NODES - 1);
        system
    }

    fn pass_on(&mut self, node: usize) {
        self.network.send(node, (node + 1) % NODES, ());
    }

    fn receive(&mut self, index: usize) {
        let (_, node, ()) = self.network.take(index);
        if self.overtaken[node].take().is_some() {
            self.holders.push(node);
            self.overtaken.iter_mut().flatten().for_each(|count| *count += 1);
        } else {
            self.pass_on(node);
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        for node in 0..NODES {
            if self.holders.contains(&node) {
                next.step(|system| {
                    system.holders.retain(|&holder| holder != node);
                    system.pass_on(node);
                });
            } else if self.overtaken[node].is_none() {
                next.step(|system| system.overtaken[node] = Some(0));
            }
        }
        match self.change {
            Change::LosesMessages if !self.network.is_empty() => next.fault(|system| system.network.lose(0)),
            Change::NewTokenAfterTimeout => next.fault(|system| system.pass_on(0)),
            _ => {}
        }
    }

    fn is_safe(&self) -> bool {
        self.holders.len() <= 1 && self.overtaken.iter().flatten().all(|&count| count < NODES)
    }

    fn is_done(&self) -> bool {
        self.overtaken == [None; NODES]
    }
}

#[test]
fn there_is_one_holder_and_no_node_waits_longer_than_one_round() {
    expect(Verdict::Holds, [System::new(Change::None)]);
}

#[test]
fn a_lost_token_stops_the_ring() {
    expect(Verdict::Stuck, [System::new(Change::LosesMessages)]);
}

#[test]
fn a_new_token_after_a_timeout_makes_two_holders() {
    expect(Verdict::Unsafe, [System::new(Change::NewTokenAfterTimeout)]);
}
