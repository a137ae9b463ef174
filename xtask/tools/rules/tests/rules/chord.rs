//! Chord's lookup of every key from every node, for every set of nodes on a circle of eight positions.

use crate::search::{Model, Next, Verdict, arrays, expect};

const BITS: usize = 3;
const POSITIONS: usize = 1 << BITS;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Change {
    None,
    SuccessorMissesANode,
    NoFingers,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct System {
    change: Change,
    has_node: [bool; POSITIONS],
    key: usize,
    at: usize,
    hops: usize,
    answer: Option<usize>,
}

impl System {
    fn owner(&self, position: usize) -> usize {
        (position..position + POSITIONS).map(|place| place % POSITIONS).find(|&place| self.has_node[place]).unwrap()
    }

    /// The node's own position is a whole circle away.
    fn distance(&self, to: usize) -> usize {
        (to + POSITIONS - self.at - 1) % POSITIONS + 1
    }

    fn look_up(&mut self) {
        let mut successor = self.owner(self.at + 1);
        if self.change == Change::SuccessorMissesANode {
            successor = self.owner(successor + 1);
        }
        if self.distance(self.key) <= self.distance(successor) {
            self.answer = Some(successor);
        } else {
            let count = if self.change == Change::NoFingers { 1 } else { BITS };
            let fingers = (0..count).map(|bit| self.owner(self.at + (1 << bit)));
            let before_key = fingers.filter(|&finger| self.distance(finger) < self.distance(self.key));
            self.at = before_key.max_by_key(|&finger| self.distance(finger)).unwrap();
            self.hops += 1;
        }
    }
}

impl Model for System {
    fn next(&self, next: &mut Next<'_, Self>) {
        if !self.is_done() {
            next.step(System::look_up);
        }
    }

    fn is_safe(&self) -> bool {
        self.hops <= BITS && self.answer.is_none_or(|answer| answer == self.owner(self.key))
    }

    fn is_done(&self) -> bool {
        self.answer.is_some()
    }
}

/// The circle is turned so that the lookup begins at position 0.
fn starts(change: Change) -> impl Iterator<Item = System> {
    let circles = arrays::<_, POSITIONS>(&[false, true]).into_iter().filter(|has_node| has_node[0]);
    circles.flat_map(move |has_node| {
        (0..POSITIONS).map(move |key| System { change, has_node, key, at: 0, hops: 0, answer: None })
    })
}

#[test]
fn a_lookup_finds_the_owner_in_as_many_hops_as_a_position_has_bits() {
    expect(Verdict::Holds, starts(Change::None));
}

#[test]
fn an_outdated_successor_gives_a_wrong_owner() {
    expect(Verdict::Unsafe, starts(Change::SuccessorMissesANode));
}

#[test]
fn successors_alone_take_too_many_hops() {
    expect(Verdict::Unsafe, starts(Change::NoFingers));
}
