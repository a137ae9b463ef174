//! Small clusters whose runs are all explored.

use search::{About, At, Bounds, Calm, SmallCluster};

use super::super::contract::{AGREED_MS, Edit, Request};
use super::super::rules::TextRules;
use super::super::world::Editing;

/// The rule for a cluster of this size.
pub fn rule<const LEVEL: u8, const NODES: usize>() -> TextRules<LEVEL> {
    TextRules::among(NODES)
}

fn insert(position: usize, character: char) -> Edit {
    Edit::Insert { position, character }
}

/// A cluster whose nodes (zero-based) get these edits. With `agree`, all texts must be equal after the last fault.
fn small(nodes: usize, edits: &[(usize, Edit)], bounds: Bounds, agree: bool) -> SmallCluster<Editing> {
    let requests = (1..).zip(edits).map(|(number, (node, edit))| (At::Node(*node), Request { number, edit: *edit }));
    let calm = agree.then_some(Calm { within_ms: AGREED_MS, request: None });
    SmallCluster { calm, ..SmallCluster::new(vec![(); nodes], requests.collect(), bounds) }
}

/// Nodes type on both sides of a character, and in its place, while it is deleted.
pub fn around_a_deletion() -> SmallCluster<Editing> {
    let delete = Edit::Delete { position: 0 };
    let edits = [(1, insert(0, 'x')), (2, insert(0, 'a')), (1, delete), (0, insert(1, 'b')), (1, insert(0, 'c'))];
    small(3, &edits, Bounds::of(About::Partitions, 1, 4_000), false)
}

/// Two nodes type two characters each at the same place.
pub fn two_words() -> SmallCluster<Editing> {
    let edits = [(0, insert(0, 'a')), (1, insert(0, 'x')), (0, insert(1, 'b')), (1, insert(1, 'y'))];
    small(2, &edits, Bounds::of(About::Partitions, 1, 4_000), false)
}

/// Both nodes insert, and the first deletes and inserts again.
fn back_and_forth(bounds: Bounds) -> SmallCluster<Editing> {
    let edits = [(0, insert(0, 'a')), (1, insert(1, 'b')), (0, Edit::Delete { position: 0 }), (0, insert(1, 'c'))];
    small(2, &edits, bounds, true)
}

/// Nodes crash between any two effects, and then again.
pub fn crashes() -> SmallCluster<Editing> {
    back_and_forth(Bounds { times: 2, ..Bounds::of(About::Crashes, 2, 2_000) })
}

/// A message is delayed or duplicated.
pub fn late() -> SmallCluster<Editing> {
    back_and_forth(Bounds { life_ms: 2_000, ..Bounds::of(About::Late, 2, 2_000) })
}
