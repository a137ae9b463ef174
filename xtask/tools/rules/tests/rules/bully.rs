//! The bully algorithm, after the leader of four nodes has crashed. Any nodes notice, and one more may crash at any
//! time.
//!
//! The model has no clock. An answer timeout can end once no Election of its node and no Answer to it is in flight. The
//! longer timeout can end once nothing is in flight and no node is asking.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, all_equal, expect};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Message {
    Election,
    Answer,
    Coordinator,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Node {
    Idle { leader: usize },
    Asking,
    Waiting,
    Crashed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Change {
    None,
    TimeoutTooShort,
    WaitsForever,
    LeaderRestarts,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    nodes: Vec<Node>,
    network: Network<Message>,
}

impl System {
    fn new(change: Change) -> System {
        System::of(4, change)
    }

    fn of(count: usize, change: Change) -> System {
        let mut nodes = vec![Node::Idle { leader: count - 1 }; count];
        nodes[count - 1] = Node::Crashed;
        System { change, nodes, network: Network::default() }
    }

    fn begin(&mut self, node: usize) {
        self.nodes[node] = Node::Asking;
        if node + 1 == self.nodes.len() {
            self.win(node);
        }
        (node + 1..self.nodes.len()).for_each(|to| self.network.send(node, to, Message::Election));
    }

    fn win(&mut self, node: usize) {
        self.nodes[node] = Node::Idle { leader: node };
        (0..node).for_each(|to| self.network.send(node, to, Message::Coordinator));
    }

    fn receive(&mut self, index: usize) {
        let (from, to, message) = self.network.take(index);
        match (message, self.nodes[to]) {
            (_, Node::Crashed) => {}
            (Message::Election, state) => {
                self.network.send(to, from, Message::Answer);
                if matches!(state, Node::Idle { .. }) {
                    self.begin(to);
                }
            }
            (Message::Answer, Node::Asking) => self.nodes[to] = Node::Waiting,
            (Message::Answer, _) => {}
            (Message::Coordinator, _) => self.nodes[to] = Node::Idle { leader: from },
        }
    }

    fn may_get_an_answer(&self, node: usize) -> bool {
        self.network.in_flight().iter().any(|&(from, to, message)| {
            (from, message) == (node, Message::Election) || (to, message) == (node, Message::Answer)
        })
    }

    fn running(&self) -> impl Iterator<Item = usize> {
        (0..self.nodes.len()).filter(|&node| self.nodes[node] != Node::Crashed)
    }

    fn running_leader_of(&self, node: usize) -> Option<usize> {
        let Node::Idle { leader } = self.nodes[node] else { return None };
        (self.nodes[leader] != Node::Crashed).then_some(leader)
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        // The time at which a crashed node ignores a message makes no difference.
        if let Some(index) = self.network.in_flight().iter().position(|&(_, to, _)| self.nodes[to] == Node::Crashed) {
            return next.step(|system| system.receive(index));
        }
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        let is_quiet = self.network.is_empty() && !self.nodes.contains(&Node::Asking);
        let highest = self.nodes.len() - 1;
        for node in self.running() {
            match self.nodes[node] {
                Node::Idle { leader } if self.nodes[leader] == Node::Crashed => next.step(|system| system.begin(node)),
                Node::Asking if !self.may_get_an_answer(node) || self.change == Change::TimeoutTooShort => {
                    next.step(|system| system.win(node))
                }
                Node::Waiting if is_quiet && self.change != Change::WaitsForever => {
                    next.step(|system| system.begin(node))
                }
                _ => {}
            }
            if self.running().count() == highest {
                next.fault(|system| system.nodes[node] = Node::Crashed);
            }
        }
        if self.change == Change::LeaderRestarts && self.nodes[highest] == Node::Crashed {
            next.fault(|system| system.begin(highest));
        }
    }

    fn is_safe(&self) -> bool {
        all_equal(self.running().filter_map(|node| self.running_leader_of(node)))
    }

    fn is_done(&self) -> bool {
        self.network.is_empty() && self.running().all(|node| self.running_leader_of(node) == self.running().last())
    }
}

#[test]
fn all_running_nodes_name_the_highest_one() {
    expect(Verdict::Holds, [System::new(Change::None)]);
}

#[test]
fn a_wrong_timeout_makes_two_leaders() {
    expect(Verdict::Unsafe, [System::new(Change::TimeoutTooShort)]);
}

#[test]
fn a_restart_makes_two_leaders() {
    expect(Verdict::Unsafe, [System::new(Change::LeaderRestarts)]);
}

#[test]
fn without_the_second_timeout_a_crash_after_an_answer_stops_the_election() {
    expect(Verdict::Stuck, [System::of(3, Change::WaitsForever)]);
}

#[test]
fn an_election_takes_as_many_messages_as_the_chapter_says() {
    for count in 3..8 {
        for above in 1..count {
            let mut system = System::of(count, Change::None);
            system.begin(count - 1 - above);
            let mut messages = 0;
            while !system.is_done() {
                if system.network.is_empty() {
                    system.win(system.nodes.iter().position(|&node| node == Node::Asking).unwrap());
                }
                system.receive(0);
                messages += 1;
            }
            assert_eq!(messages, above * above + count - 2);
        }
    }
}
