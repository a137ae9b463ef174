//! Hashes of values, and tables for millions of lookups.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hash, Hasher};

use crate::choice::mix;

#[doc(hidden)]
pub use crate::compat::Quick;

/// A table for millions of lookups.
pub type Map<K, V> = HashMap<K, V, BuildHasherDefault<FastHasher>>;

/// A hash with one multiplication per word, as in Firefox and rustc. It is the same in every run, which the standard
/// library does not guarantee for its hash. The keys are not chosen by an attacker.
#[derive(Clone, Copy, Debug, Default)]
pub struct FastHasher(u64);

// Optimised callers inline these methods.
impl Hasher for FastHasher {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.write_u64(u64::from_le_bytes(word));
        }
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.write_u64(word.into());
    }

    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.write_u64(word.into());
    }

    #[inline]
    fn write_u64(&mut self, word: u64) {
        self.0 = (self.0.rotate_left(5) ^ word).wrapping_mul(0x517c_c1b7_2722_0a95);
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
