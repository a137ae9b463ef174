//! Flooding consensus among four nodes, with up to three crashes that each reach any subset of the others. Each node
//! proposes its own number.

use crate::search::{Model, Next, Verdict, all_equal, arrays, expect};

const NODES: usize = 4;

/// Bit `v` of each set stands for the value `v`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    known: u8,
    sent: u8,
    received: u8,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct System {
    rounds_left: u8,
    crashes_left: u8,
    sender: usize,
    nodes: [Option<Node>; NODES],
}

impl System {
    fn new(crashes_left: u8, rounds_left: u8) -> System {
        let nodes = std::array::from_fn(|node| Some(Node { known: 1 << node, ..Node::default() }));
        System { rounds_left, crashes_left, sender: 0, nodes }
    }

    fn send(&mut self, reaches: [bool; NODES]) {
        let values = self.nodes[self.sender].as_ref().map_or(0, |node| node.known & !node.sent);
        for node in
            self.nodes.iter_mut().zip(reaches).filter_map(|(node, is_reached)| node.as_mut().filter(|_| is_reached))
        {
            node.received |= values;
        }
        self.sender += 1;
    }

    fn end_round(&mut self) {
        for node in self.nodes.iter_mut().flatten() {
            *node = Node { known: node.known | node.received, sent: node.known, received: 0 };
        }
        self.sender = 0;
        self.rounds_left -= 1;
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        if self.is_done() {
            return;
        }
        if self.sender == NODES {
            return next.step(System::end_round);
        }
        next.step(|system| system.send([true; NODES]));
        if self.crashes_left > 0 && self.nodes[self.sender].is_some() {
            for reaches in arrays::<_, NODES>(&[false, true]).into_iter().filter(|reaches| !reaches[self.sender]) {
                next.fault(|system| {
                    system.send(reaches);
                    system.nodes[self.sender] = None;
                    system.crashes_left -= 1;
                });
            }
        }
    }

    fn is_safe(&self) -> bool {
        !self.is_done() || all_equal(self.nodes.iter().flatten().map(|node| node.known.trailing_zeros()))
    }

    fn is_done(&self) -> bool {
        self.rounds_left == 0
    }
}

#[test]
fn one_round_more_than_crashes_gives_agreement() {
    expect(Verdict::Holds, (0..=3).map(|crashes| System::new(crashes, crashes + 1)));
}

#[test]
fn as_many_rounds_as_crashes_are_too_few() {
    expect(Verdict::Unsafe, [System::new(1, 1)]);
    expect(Verdict::Unsafe, [System::new(2, 2)]);
}
