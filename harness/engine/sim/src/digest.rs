//! Hashes of values, and tables for millions of lookups.

use std::cell::Cell;
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hash, Hasher};

use crate::choice::mix;

/// A table for millions of lookups.
pub type Map<K, V> = HashMap<K, V, BuildHasherDefault<FastHasher>>;

/// A hash with one multiplication per word. It is the same in every run, which the standard
/// library does not guarantee for its hash. The keys are not chosen by an attacker.
#[derive(Clone, Copy, Debug)]
pub struct FastHasher(u64);

impl Default for FastHasher {
    /// A word of zero leaves a state of zero as it is, so leading zeros would not count if the state began there. These
    /// are the first digits of pi.
    #[inline]
    fn default() -> Self {
        FastHasher(0x243f_6a88_85a3_08d3)
    }
}

// Optimised callers inline these methods.
impl Hasher for FastHasher {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.write_u64(u64::from_le_bytes(word));
        }
        // Without the length, the padding of the last word would look like bytes of zero.
        self.write_usize(bytes.len());
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.write_u64(word.into());
    }

    #[inline]
    fn write_u16(&mut self, word: u16) {
        self.write_u64(word.into());
    }

    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.write_u64(word.into());
    }

    #[inline]
    fn write_u64(&mut self, word: u64) {
        // A product carries a difference only towards the high bits, where one bit of the next word could cancel it. So
        // the upper half of the whole product is folded back in.
        let product = u128::from(self.0 ^ word) * 0x517c_c1b7_2722_0a95;
        self.0 = product as u64 ^ (product >> 64) as u64;
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }

    #[inline]
    fn finish(&self) -> u64 {
        mix(self.0)
    }
}

/// A hash of a value: equal values have equal digests.
pub fn digest(value: &impl Hash) -> u64 {
    let mut hasher = FastHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

/// A hash of a state; 0 is reserved for no state.
pub(crate) fn fingerprint(state: &impl Hash) -> u64 {
    digest(state).max(1)
}

thread_local! {
    static IS_HASH_HAND_WRITTEN: Cell<bool> = const { Cell::new(false) };
}

/// Says whether the code that this thread runs implements `Hash` by hand, and may leave out a field. A search then
/// compares the `Debug` texts of states too.
pub fn set_hash_is_hand_written(is_hand_written: bool) {
    IS_HASH_HAND_WRITTEN.set(is_hand_written);
}

/// See [`set_hash_is_hand_written`].
pub fn is_hash_hand_written() -> bool {
    IS_HASH_HAND_WRITTEN.get()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[track_caller]
    fn all_differ<T: Hash>(values: impl IntoIterator<Item = T>) {
        let digests: Vec<u64> = values.into_iter().map(|value| digest(&value)).collect();
        assert_eq!(digests.iter().collect::<BTreeSet<_>>().len(), digests.len());
    }

    #[test]
    fn leading_zeros_count() {
        #[derive(Hash)]
        enum Timer {
            Retry(u64),
            GiveUp,
        }
        all_differ([Timer::Retry(0), Timer::Retry(1), Timer::GiveUp]);
        all_differ([(0u64, vec![1u64, 7]), (2, vec![7])]);
    }

    #[test]
    fn trailing_zeros_of_a_text_count() {
        all_differ((0..20).map(|zeros| format!("a{}", "\0".repeat(zeros))));
    }

    #[test]
    fn a_bit_of_one_word_does_not_cancel_a_bit_of_the_next() {
        let words = || (0..64).map(|bit| 1u64 << bit).chain([0, u64::MAX]);
        all_differ(words().flat_map(|a| words().flat_map(move |b| [(a, b, 0u64), (a, b, 1), (a, b, 16)])));
    }
}
