//! The three repairs of chain replication, with four nodes, two writes and up to three crashes. A crash and its repair
//! are one step, and the messages to and from the crashed node are lost.

use crate::search::{Model, Next, Verdict, expect};

const WRITES: u8 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Change {
    None,
    NothingIsSentAgain,
    ReadsAtTheHead,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Node {
    applied: Vec<u8>,
    /// The node has dropped this many writes from those that it can send again.
    acknowledged: usize,
    incoming: Vec<u8>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    chain: Vec<Node>,
    writes: u8,
    last_read: Vec<u8>,
}

impl System {
    fn new(change: Change) -> System {
        System { change, chain: vec![Node::default(); 4], writes: 0, last_read: vec![] }
    }

    fn apply(&mut self, place: usize, write: u8) {
        self.chain[place].applied.push(write);
        if let Some(successor) = self.chain.get_mut(place + 1) {
            successor.incoming.push(write);
        }
    }

    fn crash(&mut self, place: usize) {
        self.chain.remove(place);
        let (before, after) = self.chain.split_at_mut(place);
        let Some(successor) = after.first_mut() else { return };
        successor.incoming.clear();
        if let Some(node) = before.last().filter(|_| self.change != Change::NothingIsSentAgain) {
            successor.incoming.extend(&node.applied[successor.applied.len().max(node.acknowledged)..]);
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        if self.writes < WRITES {
            next.step(|system| {
                system.writes += 1;
                system.apply(0, system.writes);
            });
        }
        let reader = if self.change == Change::ReadsAtTheHead { 0 } else { self.chain.len() - 1 };
        next.step(|system| system.last_read.clone_from(&self.chain[reader].applied));
        for (place, node) in self.chain.iter().enumerate() {
            if !node.incoming.is_empty() {
                next.step(|system| {
                    let write = system.chain[place].incoming.remove(0);
                    system.apply(place, write);
                });
            }
            if node.acknowledged < self.chain.get(place + 1).map_or(node.applied.len(), |later| later.acknowledged) {
                next.step(|system| system.chain[place].acknowledged += 1);
            }
            if self.chain.len() > 1 {
                next.fault(|system| system.crash(place));
            }
        }
    }

    fn is_safe(&self) -> bool {
        self.chain.windows(2).all(|pair| pair[0].applied.starts_with(&pair[1].applied))
            && self.chain.iter().all(|node| node.applied.starts_with(&self.last_read))
    }

    fn is_done(&self) -> bool {
        self.writes == WRITES && self.chain[0].acknowledged == self.chain[0].applied.len()
    }
}

#[test]
fn each_node_has_a_prefix_of_its_predecessor_and_all_that_was_read() {
    expect(Verdict::Holds, [System::new(Change::None)]);
}

#[test]
fn a_repair_that_sends_nothing_again_leaves_a_gap() {
    expect(Verdict::Unsafe, [System::new(Change::NothingIsSentAgain)]);
}

#[test]
fn a_read_at_the_head_sees_a_write_that_the_tail_lacks() {
    expect(Verdict::Unsafe, [System::new(Change::ReadsAtTheHead)]);
}
