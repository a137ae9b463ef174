//! Small clusters whose runs are all explored.

use search::{About, At, Bounds, Calm, Small};

use super::contract::{DECISION_MS, Deciding, Propose, Value};

/// A cluster of `nodes` nodes. The nodes in `asked` (zero-based) are asked one after another, each time for a different
/// value.
fn small<const N: usize>(nodes: usize, asked: [At; N], bounds: Bounds) -> Small<Deciding> {
    let requests = asked.into_iter().zip(7..).map(|(at, value)| (at, Propose(Value(value))));
    Small::new(vec![(); nodes], requests.collect(), bounds)
}

/// Nodes retry during partitions.
pub fn rivals() -> Small<Deciding> {
    small(3, [0, 2, 0].map(At::Node), Bounds::of(About::Partitions, 2, 100_000))
}

/// Among five nodes, two majorities may share only one node, and two of three reported values may be a value that was
/// never chosen. For that, the last messages of an attempt have to reach some nodes and not others.
pub fn rivals_among_five() -> Small<Deciding> {
    small(5, [0, 2, 1].map(At::Node), Bounds { ragged: true, ..Bounds::of(About::Partitions, 0, 80_000) })
}

/// Messages are delayed or duplicated. A node is asked once more while it waits for a message.
pub fn late() -> Small<Deciding> {
    small(3, [0, 0, 1].map(At::Node), Bounds::of(About::Late, 2, 60_000))
}

/// One message is delayed or duplicated among five nodes. There, an answer that counts twice turns two nodes into a
/// majority.
pub fn late_among_five() -> Small<Deciding> {
    small(5, [At::Any; 2], Bounds { long: true, ..Bounds::of(About::Late, 1, 20_000) })
}

/// A node crashes between any two effects, and then again. It is asked both before and after a crash.
pub fn crashes() -> Small<Deciding> {
    let bounds = Bounds { times: 2, mortal: 1, ..Bounds::of(About::Crashes, 2, 100_000) };
    small(3, [0, 2, 0].map(At::Node), bounds)
}

/// A node is asked in the end, whatever the faults were.
pub fn calm() -> Small<Deciding> {
    let calm = Calm { within_ms: DECISION_MS, request: Some((1, Propose(Value(20)))) };
    Small { calm: Some(calm), ..small(3, [0, 2, 1].map(At::Node), Bounds::of(About::Anything, 2, 20_000)) }
}
