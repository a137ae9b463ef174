//! The flush protocol, for one change of view that removes one of three members. Each member may broadcast once, and
//! messages arrive in any order, also after the change.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, expect};

const SURVIVORS: usize = 2;
const REMOVED: usize = 2;

/// For each member, whether its broadcast is in the set.
type Set = [bool; 3];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Message {
    Broadcast,
    Flush(Set),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    DeliversWhileFlushing,
    KeepsOnlyItsOwn,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    #[default]
    Normal,
    Flushing,
    Installed,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    phase: Phase,
    delivered: Set,
    kept: Set,
    flushes: [Option<Set>; SURVIVORS],
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    nodes: [Node; SURVIVORS],
    network: Network<Message>,
}

impl System {
    fn new(change: Change) -> System {
        let mut network = Network::reordering();
        (0..SURVIVORS).for_each(|to| network.send(REMOVED, to, Message::Broadcast));
        System { change, network, ..System::default() }
    }

    fn broadcast(&mut self, node: usize) {
        self.nodes[node].delivered[node] = true;
        self.nodes[node].kept[node] = true;
        self.network.send(node, 1 - node, Message::Broadcast);
    }

    fn flush(&mut self, node: usize) {
        self.nodes[node].phase = Phase::Flushing;
        (0..SURVIVORS).for_each(|to| self.network.send(node, to, Message::Flush(self.nodes[node].kept)));
    }

    fn receive(&mut self, index: usize) {
        let (from, to, message) = self.network.take(index);
        let node = &mut self.nodes[to];
        match (message, node.phase) {
            (_, Phase::Installed) => {}
            (Message::Broadcast, Phase::Flushing) if self.change != Change::DeliversWhileFlushing => {}
            (Message::Broadcast, _) => {
                node.delivered[from] = true;
                node.kept[from] = self.change != Change::KeepsOnlyItsOwn;
            }
            (Message::Flush(kept), _) => node.flushes[from] = Some(kept),
        }
        if let [Some(one), Some(other)] = node.flushes {
            let delivered = std::array::from_fn(|id| node.delivered[id] || one[id] || other[id]);
            *node = Node { phase: Phase::Installed, delivered, ..Node::default() };
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        for (index, node) in self.nodes.iter().enumerate().filter(|(_, node)| node.phase == Phase::Normal) {
            if !node.delivered[index] {
                next.step(|system| system.broadcast(index));
            }
            for stable in (0..3).filter(|&id| node.kept[id] && self.nodes.iter().all(|node| node.delivered[id])) {
                next.step(|system| system.nodes[index].kept[stable] = false);
            }
            next.step(|system| system.flush(index));
        }
    }

    fn is_safe(&self) -> bool {
        !self.is_done() || self.nodes[0].delivered == self.nodes[1].delivered
    }

    fn is_done(&self) -> bool {
        self.nodes.iter().all(|node| node.phase == Phase::Installed)
    }
}

#[test]
fn the_survivors_deliver_the_same_messages_in_the_old_view() {
    expect(Verdict::Holds, [System::new(Change::None)]);
}

#[test]
fn a_delivery_after_the_flush_makes_them_differ() {
    expect(Verdict::Unsafe, [System::new(Change::DeliversWhileFlushing)]);
}

#[test]
fn a_flush_of_only_the_own_messages_makes_them_differ() {
    expect(Verdict::Unsafe, [System::new(Change::KeepsOnlyItsOwn)]);
}
