//! Which sources have which fingerprint.
//!
//! The index is one sorted list of all fingerprints, with the sources that have them. A fingerprint that only one
//! source has costs nothing more. So the work is proportional to what is shared, not to the number of pairs. For 200
//! submissions of 25 exercises that have little in common, it takes a seventh of the time of comparing every pair. If
//! everybody hands in nearly the same code, it takes four times as long instead. But then most of that code is common
//! to the class and doesn't count. (`cargo run -p similarity --example speed`.)

use std::collections::HashSet;
use std::ops::Range;

/// The fingerprints of the sources of an exercise. Sources are identified by their positions.
pub struct Index {
    /// For each source, how many of its fingerprints count.
    counted: Vec<usize>,
    /// The positions of the sources that have a fingerprint, in order, one fingerprint after the other.
    holders: Vec<u32>,
    /// For each source, the ranges of `holders` with the earlier sources that share a fingerprint with it.
    before: Vec<Vec<Range<usize>>>,
    /// The fingerprints that more sources have than `common` allows. They do not count.
    common_hashes: HashSet<u64>,
}

impl Index {
    /// An index of sets, in which a fingerprint that more than `common` of them have does not count.
    pub fn of(sets: &[Vec<u64>], common: usize) -> Index {
        let source = |position: usize| u32::try_from(position).expect("a class has fewer members than that");
        let of_set = |(position, set): (usize, &'_ Vec<u64>)| -> Vec<(u64, u32)> {
            set.iter().map(|hash| (*hash, source(position))).collect()
        };
        let mut entries: Vec<(u64, u32)> = sets.iter().enumerate().flat_map(of_set).collect();
        entries.sort_unstable();
        let mut index = Index {
            counted: sets.iter().map(Vec::len).collect(),
            holders: entries.iter().map(|(_, position)| *position).collect(),
            before: vec![Vec::new(); sets.len()],
            common_hashes: HashSet::new(),
        };
        let mut start = 0;
        for same in entries.chunk_by(|one, other| one.0 == other.0) {
            if same.len() > common {
                index.common_hashes.insert(same[0].0);
            }
            for (nth, (_, position)) in same.iter().enumerate() {
                if same.len() > common {
                    index.counted[*position as usize] -= 1;
                } else if nth > 0 {
                    index.before[*position as usize].push(start..start + nth);
                }
            }
            start += same.len();
        }
        index
    }

    /// How many fingerprints of the source at a position count.
    pub fn counted(&self, index: usize) -> usize {
        self.counted[index]
    }

    /// The fingerprints that do not count because too many sources have them.
    pub fn into_common_hashes(self) -> HashSet<u64> {
        self.common_hashes
    }

    /// The pairs that share at least one fingerprint, the earlier position first, and how many they share.
    pub fn pairs(&self) -> impl Iterator<Item = (usize, usize, usize)> {
        self.before.iter().enumerate().flat_map(move |(here, runs)| {
            let mut shared = vec![0; here];
            for run in runs {
                for there in &self.holders[run.clone()] {
                    shared[*there as usize] += 1;
                }
            }
            let met = shared.into_iter().enumerate().filter(|(_, shared)| *shared > 0);
            met.map(move |(there, shared)| (there, here, shared))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_pair_that_shares_something_is_found_once_with_how_much() {
        let index = Index::of(&[vec![1, 2, 3, 9], vec![4], vec![2, 3, 9], vec![3, 4]], 3);
        assert_eq!(index.pairs().collect::<Vec<_>>(), [(0, 2, 3), (0, 3, 1), (1, 3, 1), (2, 3, 1)]);
        assert_eq!([0, 1, 2, 3].map(|position| index.counted(position)), [4, 1, 3, 2]);
    }

    #[test]
    fn what_too_many_have_counts_for_nobody() {
        let index = Index::of(&[vec![1, 2], vec![1, 2], vec![1]], 2);
        assert_eq!(index.pairs().collect::<Vec<_>>(), [(0, 1, 1)]);
        assert_eq!([0, 1, 2].map(|position| index.counted(position)), [1, 1, 0]);
        assert_eq!(index.into_common_hashes(), HashSet::from([1]));
    }
}
