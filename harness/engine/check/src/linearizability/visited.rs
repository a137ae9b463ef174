//! The configurations that a search has seen before and need not try again.
//!
//! The search builds a linearization by *placing* one operation after another.
//!
//! A configuration has four parts: how far the search has come, which of the overlapping operations it has placed, the
//! resulting state, and which operations with an unknown outcome it has used. Suppose that two configurations differ
//! only in the last part. The one that used fewer can do all that the other can, because it may leave the rest out for
//! ever. So the other is not worth trying. Histories with many timeouts owe most of their speed to this.
//!
//! The term *guess* is defined in `check/src/lib.rs`.

use std::collections::HashMap;

use super::intern::{Hashing, Interner};

/// A set of small numbers, of a size fixed when it is made.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Bits(Box<[u64]>);

impl Bits {
    /// The empty set of numbers below `size`.
    pub fn new(size: usize) -> Self {
        Bits(vec![0; size.div_ceil(64)].into())
    }

    pub fn insert(&mut self, number: u32) {
        self.0[number as usize / 64] |= 1 << (number % 64);
    }

    pub fn remove(&mut self, number: u32) {
        self.0[number as usize / 64] &= !(1 << (number % 64));
    }

    pub fn contains(&self, number: u32) -> bool {
        self.0[number as usize / 64] & (1 << (number % 64)) != 0
    }

    pub fn is_subset(&self, other: &Bits) -> bool {
        self.0.iter().zip(&other.0).all(|(own, other)| own & !other == 0)
    }

    pub fn heap_bytes(&self) -> usize {
        size_of_val(&*self.0)
    }
}

/// The position of a search. Sets and the state are numbers from an [`Interner`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Configuration {
    /// The entry of the first return of an operation that is not placed.
    pub front: u32,
    /// Which of the operations that overlap the front are placed.
    pub open: u32,
    /// The state after the placed operations.
    pub state: u32,
    /// Which operations with an unknown outcome are placed.
    pub guesses: u32,
}

/// No further configuration.
const END: u32 = u32::MAX;

/// The configurations seen so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Visited {
    latest: HashMap<(u32, u32, u32), u32, Hashing>,
    /// For each configuration: its guesses, and the previous configuration that differs only in its guesses.
    entries: Vec<(u32, u32)>,
}

impl Visited {
    /// How many configurations there are.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Adds a configuration, unless an earlier one can do as much. Returns whether it was added, and how many
    /// comparisons that took.
    pub fn insert(&mut self, new: Configuration, sets: &Interner<Bits>) -> (bool, u64) {
        let latest = self.latest.entry((new.front, new.open, new.state)).or_insert(END);
        let guesses = sets.get(new.guesses);
        let mut at = *latest;
        let mut compared = 0;
        while at != END {
            let (earlier_guesses, before) = self.entries[at as usize];
            compared += 1;
            if earlier_guesses == new.guesses || sets.get(earlier_guesses).is_subset(guesses) {
                return (false, compared);
            }
            at = before;
        }
        self.entries.push((new.guesses, *latest));
        *latest = u32::try_from(self.entries.len() - 1).expect("memory ends before the numbers do");
        (true, compared)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(numbers: &[u32]) -> Bits {
        let mut bits = Bits::new(100);
        numbers.iter().for_each(|number| bits.insert(*number));
        bits
    }

    #[test]
    fn a_set_holds_what_was_put_in_and_not_taken_out() {
        let mut bits = set(&[0, 63, 64, 99]);
        bits.remove(64);
        let members: Vec<u32> = (0..100).filter(|number| bits.contains(*number)).collect();
        assert_eq!(members, [0, 63, 99]);
    }

    #[test]
    fn a_configuration_with_fewer_guesses_subsumes_one_with_more() {
        let mut sets = Interner::new();
        let mut visited = Visited::default();
        let mut add = |guesses: &[u32], state| {
            let guesses = sets.number_of(&set(guesses));
            visited.insert(Configuration { front: 1, open: 0, state, guesses }, &sets).0
        };
        assert!(add(&[1, 70], 0));
        assert!(!add(&[1, 70], 0), "the same again");
        assert!(!add(&[1, 2, 70], 0), "more");
        assert!(add(&[2, 70], 0), "others");
        assert!(add(&[70], 0), "fewer");
        assert!(!add(&[3, 70], 0));
        assert!(add(&[3, 70], 1), "another state");
    }
}
