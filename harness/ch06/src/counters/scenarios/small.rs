//! Small clusters whose runs are all explored. In most of them, the digits of a value show which changes it includes,
//! and how often. The first change is the greatest: code that keeps the greater of two counts must not lose a later
//! change that way.

use search::{About, Bounds, SmallCluster};

use crate::counters::world::{By, Counting};
use crate::replicas::small::{self, small};

fn by(by: i64) -> Option<By> {
    Some(By(by))
}

/// Messages are delayed or duplicated.
pub fn late() -> SmallCluster<Counting> {
    small(2, &[(0, by(100)), (1, by(-10)), (0, by(1))], Bounds::of(About::Late, 3, 5_000))
}

/// Whatever the partitions were, all nodes hear of everything in the end. That also holds if two nodes have counted the
/// same amount, so that nothing seems to be missing.
pub fn partitions() -> SmallCluster<Counting> {
    small(3, &[(0, by(10)), (1, by(10)), (0, by(-1))], Bounds::of(About::Partitions, 2, 5_000))
}

/// Nodes crash between any two effects, and then again with what the first crash left on the disk.
pub fn crashes() -> SmallCluster<Counting> {
    let bounds = Bounds { times: 2, ..Bounds::of(About::Crashes, 2, 5_000) };
    small(2, &[(0, by(100)), (0, by(10)), (1, by(1))], bounds)
}

/// A node undoes what another node has counted, so that the value looks unchanged, and then crashes.
pub fn taken_back() -> SmallCluster<Counting> {
    small(2, &[(1, by(5)), (0, by(-5))], Bounds::of(About::Crashes, 2, 5_000))
}

/// A node counts to forty, and crashes somewhere on the way.
pub fn long_life() -> SmallCluster<Counting> {
    small::long_life([By(1); 40])
}
