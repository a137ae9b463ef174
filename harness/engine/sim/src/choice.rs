//! The only source of randomness.
//!
//! A run is a function of the learner's code and one number. Every concern (the faults, the latencies, the workload,
//! the numbers handed to the learner) has its own stream, derived from that number and a label. So one more draw in one
//! stream changes nothing in another. The generator is fixed as PCG (O'Neill 2014, XSL RR 128/64), because `StdRng` and
//! `SmallRng` may change with any release of `rand`, and a replay token must survive that.

use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

/// The random number generator, also for the learner's code: seeded, `Clone`, the same on every machine.
pub type Random = rand_pcg::Pcg64;

/// Choosing among a few values, which is most of what a schedule's generator does.
pub trait Pick {
    /// One of these values, at random.
    ///
    /// # Panics
    /// If there are no values.
    fn pick<T: Clone>(&mut self, values: &[T]) -> T;

    /// Draws a value from a list of `(weight, value)` pairs. A value with weight 3 is drawn three times as often
    /// as one with weight 1.
    ///
    /// # Panics
    /// If no value has a weight.
    fn weighted<T: Clone>(&mut self, values: &[(u32, T)]) -> T {
        let repeated = values.iter().flat_map(|(weight, value)| std::iter::repeat_n(value, *weight as usize));
        self.pick(&repeated.collect::<Vec<_>>()).clone()
    }
}

impl Pick for Random {
    fn pick<T: Clone>(&mut self, values: &[T]) -> T {
        values.choose(self).expect("there is a value to pick").clone()
    }

    /// Draws the same value as the provided method, without building the list.
    fn weighted<T: Clone>(&mut self, values: &[(u32, T)]) -> T {
        let total: u32 = values.iter().map(|(weight, _)| weight).sum();
        assert!(total > 0, "there is a value to pick");
        let mut position = self.random_range(..total as usize) as u32;
        for (weight, value) in values {
            if position < *weight {
                return value.clone();
            }
            position -= weight;
        }
        unreachable!("the position is below the total weight")
    }
}

/// Derives independent random streams from one seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seed {
    seed: u64,
}

impl Seed {
    /// All streams of this seed.
    pub fn new(seed: u64) -> Self {
        Seed { seed }
    }

    /// The seed itself.
    pub fn seed(self) -> u64 {
        self.seed
    }

    /// The seed of one part of the whole: a check, a schedule, a node.
    pub fn part(self, label: &str, index: u64) -> Seed {
        let mut hash = Fnv::new();
        hash.bytes(&self.seed.to_le_bytes());
        hash.bytes(label.as_bytes());
        hash.bytes(&index.to_le_bytes());
        Seed { seed: mix(hash.finish()) }
    }

    /// The generator for one concern.
    pub fn stream(self, label: &str) -> Random {
        Random::seed_from_u64(self.part(label, 0).seed)
    }
}

/// FNV-1a, 64 bits: a hash whose values are specified, unlike those of the standard library's hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fnv(u64);

impl Fnv {
    /// The empty hash.
    pub fn new() -> Self {
        Fnv(0xcbf2_9ce4_8422_2325)
    }

    /// Adds bytes.
    pub fn bytes(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0000_0100_0000_01b3);
        }
    }

    /// Adds a whole number at once.
    pub fn word(&mut self, word: u64) {
        self.0 = mix(self.0 ^ word);
    }

    /// The hash of everything added so far.
    pub fn finish(self) -> u64 {
        self.0
    }
}

impl Default for Fnv {
    fn default() -> Self {
        Fnv::new()
    }
}

/// The finalizer of SplitMix64 (Steele, Lea, Flood 2014): neighbouring inputs become unrelated seeds.
#[inline]
pub fn mix(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_weighted_choice_draws_as_a_number_below_the_total_weight_does() {
        let mut by_weight = Seed::new(1).stream("cases");
        let mut by_number = by_weight.clone();
        for _ in 0..100 {
            let expected = if by_number.random_range(0..4) < 3 { "often" } else { "seldom" };
            assert_eq!(by_weight.weighted(&[(3, "often"), (0, "never"), (1, "seldom")]), expected);
        }
    }

    #[test]
    fn a_weighted_choice_draws_as_a_pick_from_repeated_values_does() {
        let mut by_weight = Seed::new(1).stream("cases");
        let mut by_list = by_weight.clone();
        for round in 0..1_000 {
            let values = [(round % 7, 'a'), (1 + round % 5, 'b'), (round % 3, 'c')];
            let repeated = values.map(|(weight, value)| vec![value; weight as usize]).concat();
            assert_eq!(by_weight.weighted(&values), by_list.pick(&repeated));
        }
        assert_eq!(by_weight, by_list);
    }

    #[test]
    fn a_stream_is_the_same_on_every_machine() {
        let mut stream = Seed::new(1).stream("faults");
        let drawn: Vec<u32> = (0..3).map(|_| stream.random_range(0..1000)).collect();
        assert_eq!(drawn, [162, 66, 26]);
    }

    #[test]
    fn streams_of_different_concerns_are_unrelated() {
        let seed = Seed::new(1);
        let mut one = seed.stream("faults");
        let mut other = seed.stream("latency");
        assert_ne!(one.random::<u64>(), other.random::<u64>());
        assert_ne!(seed.part("check", 0), seed.part("check", 1));
    }
}
