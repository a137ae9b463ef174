//! Clusters of four, of which all runs are explored. The last node is the liar: each of its messages counts as one
//! trouble.
//!
//! Links are reliable. Except in [`late`], all effects of a request or a lie are over before the next one.

use harness::NodeId;
use search::{About, At, Bounds, Calm, SmallCluster};

use crate::byzantine_broadcast::contract::{Ask, Broadcast, Config, Message, SOON_MS, Value};
use crate::byzantine_broadcast::world::Broadcasting;

/// How many nodes are correct.
pub const CORRECT: usize = 3;

/// All messages in support of a value of a node's broadcast. The node is given by its index.
fn claims(origin: usize, number: u32, value: u32) -> [Message; 3] {
    Message::all(Broadcast { origin: NodeId::new(origin), number }, Value(value))
}

fn cluster(lies: &[Message], troubles: u8) -> SmallCluster<Broadcasting> {
    let bounds = Bounds { times: troubles, reliable: true, ..Bounds::of(About::Lies, troubles, 10_000) };
    SmallCluster {
        lies: lies.iter().map(|message| (CORRECT, *message)).collect(),
        calm: Some(Calm { within_ms: 2 * SOON_MS, request: None }),
        ..SmallCluster::new(vec![Config { faults: 1 }; CORRECT + 1], Vec::new(), bounds)
    }
}

/// The liar broadcasts one value, and sends each node any of the messages for it, perhaps repeatedly.
pub fn half_truths() -> SmallCluster<Broadcasting> {
    cluster(&claims(CORRECT, 1, 0), 12)
}

/// The liar broadcasts two values. The two are symmetric, so it sends fewer messages for the second.
pub fn two_faces() -> SmallCluster<Broadcasting> {
    let [init, _, ready] = claims(CORRECT, 1, 8);
    cluster(&[&claims(CORRECT, 1, 7)[..], &[init, ready]].concat(), 5)
}

/// The liar broadcasts two values, and messages of correct nodes may be delayed forever.
pub fn late() -> SmallCluster<Broadcasting> {
    let small = two_faces();
    let bounds = Bounds { reliable: false, troubles: 3, times: 3, ..small.bounds };
    SmallCluster { bounds, calm: None, ..small }
}

fn with_request(small: SmallCluster<Broadcasting>) -> SmallCluster<Broadcasting> {
    SmallCluster { requests: vec![(At::Node(0), Ask { number: 1, value: Value(9) })], ..small }
}

/// The liar supports a value other than the one that n1 was or will be asked for. n1 may also never be asked.
pub fn false_names() -> SmallCluster<Broadcasting> {
    with_request(cluster(&claims(0, 1, 66), 9))
}

/// The liar speaks of broadcasts that n1 has not made, and of a node that does not exist.
pub fn unheard_of() -> SmallCluster<Broadcasting> {
    with_request(cluster(&[claims(0, 2, 9), claims(8, 1, 9)].concat(), 3))
}
