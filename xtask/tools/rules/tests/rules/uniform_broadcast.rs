//! Uniform reliable broadcast of one message among three nodes. One may crash, and lose any message that it sent.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, expect};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    DeliversAtOnce,
    DoesNotForward,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    has_sent: bool,
    holders: [bool; 3],
    has_delivered: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    nodes: [Node; 3],
    crashed: Option<usize>,
    network: Network<()>,
}

impl System {
    fn new(change: Change) -> System {
        let mut system = System { change, ..System::default() };
        system.send_to_all(0);
        system
    }

    fn send_to_all(&mut self, node: usize) {
        self.nodes[node].has_sent = true;
        (0..3).for_each(|to| self.network.send(node, to, ()));
    }

    fn receive(&mut self, index: usize) {
        let (from, to, ()) = self.network.take(index);
        if self.crashed == Some(to) {
            return;
        }
        if !self.nodes[to].has_sent && self.change != Change::DoesNotForward {
            self.send_to_all(to);
        }
        let node = &mut self.nodes[to];
        node.holders[from] = true;
        node.has_delivered |=
            node.holders.iter().filter(|&&holds| holds).count() >= 2 || self.change == Change::DeliversAtOnce;
    }

    fn correct(&self) -> impl Iterator<Item = &Node> {
        (0..3).filter(|&node| self.crashed != Some(node)).map(|node| &self.nodes[node])
    }

    fn is_delivered_anywhere(&self) -> bool {
        self.nodes.iter().any(|node| node.has_delivered)
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        for index in self.network.ready().filter(|&index| self.crashed == Some(self.network.in_flight()[index].0)) {
            next.fault(|system| system.network.lose(index));
        }
        if self.crashed.is_none() {
            (0..3).for_each(|node| next.fault(|system| system.crashed = Some(node)));
        }
    }

    fn is_safe(&self) -> bool {
        !self.is_delivered_anywhere() || self.correct().any(|node| node.has_sent)
    }

    fn is_done(&self) -> bool {
        self.correct().all(|node| node.has_delivered) || (self.crashed == Some(0) && !self.is_delivered_anywhere())
    }
}

#[test]
fn what_any_node_delivers_all_correct_nodes_deliver() {
    expect(Verdict::Holds, [System::new(Change::None)]);
}

#[test]
fn without_the_majority_a_crash_erases_a_delivered_message() {
    expect(Verdict::Unsafe, [System::new(Change::DeliversAtOnce)]);
}

#[test]
fn without_forwarding_no_node_hears_from_a_majority() {
    expect(Verdict::Stuck, [System::new(Change::DoesNotForward)]);
}
