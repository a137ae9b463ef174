//! Total order from Lamport clocks, with two nodes and two broadcasts, from either node and at any times.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, expect};

const NODES: usize = 2;
const BROADCASTS: usize = 2;

type Stamp = (u8, usize);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Kind {
    Message,
    Acknowledgement,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Change {
    #[default]
    None,
    NoAcknowledgements,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    time: u8,
    latest: [u8; NODES],
    queue: Vec<Stamp>,
    delivered: Vec<Stamp>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    broadcasts: usize,
    nodes: [Node; NODES],
    network: Network<(Kind, u8)>,
}

impl System {
    fn send_to_all(&mut self, node: usize, kind: Kind) {
        (0..NODES).for_each(|to| self.network.send(node, to, (kind, self.nodes[node].time)));
    }

    fn receive(&mut self, index: usize) {
        let (from, to, (kind, time)) = self.network.take(index);
        let node = &mut self.nodes[to];
        node.time = node.time.max(time) + 1;
        node.latest[from] = time;
        if kind == Kind::Message {
            node.queue.push((time, from));
            node.queue.sort();
            if self.change != Change::NoAcknowledgements {
                self.send_to_all(to, Kind::Acknowledgement);
            }
        }
        let node = &mut self.nodes[to];
        while node.queue.first().is_some_and(|&first| node.latest.into_iter().zip(0..).all(|latest| latest >= first)) {
            node.delivered.push(node.queue.remove(0));
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        for node in (0..NODES).filter(|_| self.broadcasts < BROADCASTS) {
            next.step(|system| {
                system.broadcasts += 1;
                system.nodes[node].time += 1;
                system.send_to_all(node, Kind::Message);
            });
        }
    }

    fn is_safe(&self) -> bool {
        self.nodes.iter().all(|node| node.delivered.is_sorted())
    }

    fn is_done(&self) -> bool {
        self.nodes.iter().all(|node| node.delivered.len() == BROADCASTS)
    }
}

#[test]
fn all_nodes_deliver_all_messages_in_the_order_of_their_stamps() {
    expect(Verdict::Holds, [System { change: Change::None, ..System::default() }]);
}

#[test]
fn without_acknowledgements_a_silent_node_stops_delivery() {
    expect(Verdict::Stuck, [System { change: Change::NoAcknowledgements, ..System::default() }]);
}

#[test]
fn links_that_reorder_break_the_order() {
    expect(Verdict::Unsafe, [System { network: Network::reordering(), ..System::default() }]);
}
