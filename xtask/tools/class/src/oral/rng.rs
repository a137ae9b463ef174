//! Numbers that look random, and are the same on every machine and in every repeat.

use std::ops::Range;

use crate::digest::Digest;

/// The draws for one exercise of one student. They come from a hash, so a run says nothing about a hidden seed.
pub(crate) struct HashRng {
    state: String,
}

impl HashRng {
    pub fn new(seeds: &[u64], student: &str, exercise: &str) -> HashRng {
        let mut digest = Digest::new("faultlines oral check 1");
        digest.add(student.as_bytes());
        digest.add(exercise.as_bytes());
        seeds.iter().for_each(|seed| digest.add(&seed.to_le_bytes()));
        HashRng { state: digest.finish() }
    }

    /// A number of this range, which is not empty.
    pub fn within(&mut self, range: Range<u64>) -> u64 {
        self.state = Digest::new(&self.state).finish();
        let number = u64::from_str_radix(&self.state[..16], 16).expect("a fingerprint is hexadecimal");
        range.start + number % (range.end - range.start)
    }

    /// One of the items, if there are any.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> Option<&'a T> {
        items.get(self.within(0..items.len().max(1) as u64) as usize)
    }
}
