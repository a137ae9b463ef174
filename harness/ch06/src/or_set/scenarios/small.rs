//! Small clusters whose runs are all explored.

use search::{About, Bounds, SmallCluster};

use crate::or_set::world::{Change, Listing};
use crate::replicas::small::{self, small};

type Asked = (usize, Option<Change>);

fn add(node: usize, guest: &str) -> Asked {
    (node, Some(Change::add(guest)))
}

fn remove(node: usize, guest: &str) -> Asked {
    (node, Some(Change::remove(guest)))
}

fn read(node: usize) -> Asked {
    (node, None)
}

/// Messages from before a removal are delayed or duplicated.
pub fn late() -> SmallCluster<Listing> {
    small(2, &[add(0, "ann"), remove(0, "ann")], Bounds::of(About::Late, 4, 5_000))
}

/// A node sees a guest that another node has added, and removes that guest. Whatever the partitions were, all nodes
/// hear of everything in the end.
pub fn partitions() -> SmallCluster<Listing> {
    let asked = [add(0, "ann"), read(1), remove(1, "ann"), add(2, "ann")];
    small(3, &asked, Bounds::of(About::Partitions, 2, 5_000))
}

/// Nodes crash between any two effects, and then again with what the first crash left on the disk. A guest who is
/// already there is added again.
pub fn crashes() -> SmallCluster<Listing> {
    let bounds = Bounds { times: 2, ..Bounds::of(About::Crashes, 2, 5_000) };
    small(2, &[add(0, "ann"), add(0, "ann"), remove(0, "ann"), add(0, "bob")], bounds)
}

/// A node crashes while it adds a guest, but still tells another node, which removes the guest. Or it crashes after it
/// was also asked to remove the guest, who was already gone.
pub fn removed_by_another() -> SmallCluster<Listing> {
    small(2, &[add(0, "ann"), read(1), remove(1, "ann"), remove(0, "ann")], Bounds::of(About::Crashes, 3, 5_000))
}

/// Guests come to a node one after another, and each leaves when the next has come. At some point the node crashes.
pub fn long_life() -> SmallCluster<Listing> {
    const GUESTS: [&str; 3] = ["ann", "bob", "cleo"];
    let guest = |visit: usize| GUESTS[visit % GUESTS.len()];
    small::long_life((0..12).flat_map(|visit| [Change::add(guest(visit + 1)), Change::remove(guest(visit))]))
}
