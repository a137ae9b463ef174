//! Finds the entries of a table by the digests of their keys, and puts them in order.
//!
//! Nothing here is generic. So it is compiled once and optimised, and not with the learner's code after every save.

use std::collections::BTreeSet;

use sim::choice::mix;

/// The digests of a table's keys. A *slot* is a position in the table's list of entries.
#[derive(Clone)]
pub(super) struct Index {
    /// By slot.
    digests: Vec<u64>,
    /// Each digest with its slot.
    slots: BTreeSet<(u64, usize)>,
}

impl Index {
    pub const fn new() -> Self {
        Index { digests: Vec::new(), slots: BTreeSet::new() }
    }

    /// The slot with this digest that `has_key` accepts.
    pub fn find(&self, digest: u64, has_key: &dyn Fn(usize) -> bool) -> Option<usize> {
        let candidates = self.slots.range((digest, 0)..).take_while(|(other, _)| *other == digest);
        candidates.map(|(_, slot)| *slot).find(|slot| has_key(*slot))
    }

    /// Follows a `Vec::push` on the entries.
    pub fn push(&mut self, digest: u64) {
        self.slots.insert((digest, self.digests.len()));
        self.digests.push(digest);
    }

    /// Follows a `Vec::swap_remove` on the entries.
    pub fn swap_remove(&mut self, slot: usize) {
        self.slots.remove(&(self.digests.swap_remove(slot), slot));
        if let Some(&moved) = self.digests.get(slot) {
            self.slots.remove(&(moved, self.digests.len()));
            self.slots.insert((moved, slot));
        }
    }

    /// All slots, in the order of iteration with this salt.
    pub fn order(&self, salt: u64) -> Vec<usize> {
        let mut ranked: Vec<(u64, usize)> = self.digests.iter().map(|digest| mix(digest ^ salt)).zip(0..).collect();
        ranked.sort_unstable();
        ranked.into_iter().map(|(_, slot)| slot).collect()
    }

    /// Rearranges a list with an item for each slot into [that order](Index::order).
    pub fn arrange(&self, salt: u64, swap: &mut dyn FnMut(usize, usize)) {
        let mut sources = self.order(salt);
        for start in 0..sources.len() {
            // Follows one cycle of the permutation. A position that has its item becomes its own source.
            let mut position = start;
            while sources[position] != start {
                let source = std::mem::replace(&mut sources[position], position);
                swap(position, source);
                position = source;
            }
            sources[position] = position;
        }
    }
}

/// The slots that an iteration has yet to visit, while it removes some.
pub(super) struct Unvisited {
    /// The next one is last.
    slots: Vec<usize>,
    /// By slot, where it is or was in `slots`.
    positions: Vec<usize>,
}

impl Unvisited {
    pub fn new(mut order: Vec<usize>) -> Self {
        order.reverse();
        let mut positions = vec![0; order.len()];
        order.iter().enumerate().for_each(|(position, slot)| positions[*slot] = position);
        Unvisited { slots: order, positions }
    }

    pub fn count(&self) -> usize {
        self.slots.len()
    }

    pub fn pop(&mut self) -> Option<usize> {
        self.slots.pop()
    }

    /// Follows a `Vec::swap_remove` of a visited slot.
    pub fn swap_remove(&mut self, slot: usize) {
        self.positions.swap_remove(slot);
        if let Some(moved) = self.positions.get(slot).and_then(|position| self.slots.get_mut(*position)) {
            *moved = slot;
        }
    }
}
