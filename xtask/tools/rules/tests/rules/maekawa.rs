//! Maekawa's lock, with the chapter's three voting sets, and with one voter for all. Each node enters once.

use crate::network::Network;
use crate::search::{Model, Next, Verdict, expect};

/// A Lamport time and a node.
type Request = (u8, usize);
type VotingSets = [&'static [usize]; 3];

const TRIANGLE: VotingSets = [&[0, 1], &[1, 2], &[2, 0]];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Message {
    Request(Request),
    Grant,
    Release,
    Inquire,
    Relinquish,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    #[default]
    Waiting,
    Holding,
    Left,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    phase: Phase,
    votes: [bool; 3],
    vote: Option<Request>,
    queue: Vec<Request>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct System {
    lacks_starred_rules: bool,
    sets: VotingSets,
    nodes: [Node; 3],
    network: Network<Message>,
}

impl System {
    fn new(sets: VotingSets, times: [u8; 3]) -> System {
        let mut system = System { sets, ..System::default() };
        for (node, time) in times.into_iter().enumerate() {
            system.send_to_voters(node, Message::Request((time, node)));
        }
        system
    }

    /// Voters have their own addresses, so that a request that is delayed stands for one that is made later.
    fn send_to_voters(&mut self, node: usize, message: Message) {
        self.sets[node].iter().for_each(|&voter| self.network.send(node, voter + 3, message));
    }

    fn vote_again(&mut self, voter: usize) {
        let node = &mut self.nodes[voter];
        node.queue.sort();
        node.vote = (!node.queue.is_empty()).then(|| node.queue.remove(0));
        if let Some((_, requester)) = node.vote {
            self.network.send(voter + 3, requester, Message::Grant);
        }
    }

    fn receive(&mut self, index: usize) {
        let (from, to, message) = self.network.take(index);
        let node = &mut self.nodes[to % 3];
        match message {
            Message::Grant => {
                node.votes[from % 3] = true;
                if self.sets[to].iter().all(|&voter| node.votes[voter]) {
                    node.phase = Phase::Holding;
                }
            }
            Message::Inquire if node.phase == Phase::Waiting && node.votes[from % 3] => {
                node.votes[from % 3] = false;
                self.network.send(to, from, Message::Relinquish);
            }
            Message::Inquire => {}
            Message::Request(request) => {
                node.queue.push(request);
                match node.vote {
                    None => self.vote_again(to % 3),
                    Some(vote) if request < vote && !self.lacks_starred_rules => {
                        self.network.send(to, vote.1, Message::Inquire)
                    }
                    Some(_) => {}
                }
            }
            Message::Release => self.vote_again(to % 3),
            Message::Relinquish => {
                node.queue.extend(node.vote);
                self.vote_again(to % 3);
            }
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        self.network.ready().for_each(|index| next.step(|system| system.receive(index)));
        for node in (0..3).filter(|&node| self.nodes[node].phase == Phase::Holding) {
            next.step(|system| {
                system.nodes[node].phase = Phase::Left;
                system.send_to_voters(node, Message::Release);
            });
        }
    }

    fn is_safe(&self) -> bool {
        self.nodes.iter().filter(|node| node.phase == Phase::Holding).count() <= 1
    }

    fn is_done(&self) -> bool {
        self.nodes.iter().all(|node| node.phase == Phase::Left)
    }
}

#[test]
fn with_all_rules_there_is_one_holder_and_no_deadlock() {
    // Every other order of the requests is a rotation of one of these.
    expect(Verdict::Holds, [[1, 2, 3], [3, 2, 1]].map(|times| System::new(TRIANGLE, times)));
    expect(Verdict::Holds, [System::new([&[0], &[1, 0], &[2, 0]], [1, 2, 3])]);
}

#[test]
fn without_the_starred_rules_sorted_queues_deadlock() {
    expect(Verdict::Stuck, [System { lacks_starred_rules: true, ..System::new(TRIANGLE, [1, 2, 3]) }]);
}

#[test]
fn voting_sets_that_do_not_overlap_make_two_holders() {
    expect(Verdict::Unsafe, [System::new([&[0, 1], &[1], &[2]], [1, 2, 3])]);
}
