//! Clusters of four for the model checker, which explores all their runs. n4 is the liar: it may send any node any
//! message from a given list, up to a given number of times in all.
//!
//! Links are reliable. Except in [`late`], all effects of a request or a lie are over before the next one.

use harness::simulation::n;
use search::{About, At, Bounds, Recovery, SmallCluster};

use super::lies::{RIVAL, VALUE};
use crate::byzantine_broadcast::contract::{Ask, Broadcast, Config, Message, SOON_MS, Value};
use crate::byzantine_broadcast::world::Broadcasting;

/// How many nodes are correct.
pub const CORRECT: usize = 3;

const MAX_STATES: usize = 10_000;

/// The request that n1 gets in some searches.
const REQUEST: Ask = Ask { number: 1, value: Value(9) };

/// The `Init`, `Echo` and `Ready` for a value of the liar's own broadcast.
fn own_messages(value: Value) -> [Message; 3] {
    Message::all(Broadcast { origin: n(4), number: 1 }, value)
}

/// The messages that the liar chooses from, and how many it may send.
struct Liar<'a> {
    lies: &'a [Message],
    max_lies: u8,
}

/// Each run ends with a phase without lies (`Recovery`), in which deliveries are due. It has time for a first delivery,
/// and then for all others.
fn cluster(Liar { lies, max_lies }: Liar) -> SmallCluster<Broadcasting> {
    let bounds = Bounds::of(About::Lies, max_lies, MAX_STATES).with_max_faults(max_lies).with_reliable_links(true);
    SmallCluster {
        lies: lies.iter().map(|message| (CORRECT, *message)).collect(),
        ..SmallCluster::new(vec![Config { faults: 1 }; CORRECT + 1], Vec::new(), bounds)
    }
    .with_recovery(Recovery { within_ms: 2 * SOON_MS, request: None })
}

/// The liar broadcasts one value, and sends each node any of the messages for it, perhaps repeatedly. Finds runs in
/// which only some nodes deliver, or one delivers twice.
pub fn half_truths() -> SmallCluster<Broadcasting> {
    // Three messages for each of three nodes make nine lies, and three more allow repetitions.
    cluster(Liar { lies: &own_messages(Value(0)), max_lies: 12 })
}

/// The liar broadcasts two values. The two are symmetric, so it sends fewer messages for the second. Finds quorums that
/// don't intersect.
pub fn two_faces() -> SmallCluster<Broadcasting> {
    let [init, _, ready] = own_messages(Value(RIVAL));
    cluster(Liar { lies: &[&own_messages(Value(VALUE))[..], &[init, ready]].concat(), max_lies: 5 })
}

/// The liar broadcasts two values, and messages of correct nodes may be delayed forever. Finds agreement that depends
/// on timely messages.
pub fn late() -> SmallCluster<Broadcasting> {
    const MAX_DISRUPTIONS: u8 = 3;
    let small = two_faces();
    let bounds =
        small.bounds.with_reliable_links(false).with_max_disruptions(MAX_DISRUPTIONS).with_max_faults(MAX_DISRUPTIONS);
    SmallCluster { bounds, ..small }.without_recovery()
}

fn with_request(small: SmallCluster<Broadcasting>) -> SmallCluster<Broadcasting> {
    SmallCluster { requests: vec![(At::Node(0), REQUEST)], ..small }
}

/// The liar supports a value other than the one that n1 was or will be asked for. n1 may also never be asked. Finds
/// nodes that accept a forgery, or let it block the true value.
pub fn false_names() -> SmallCluster<Broadcasting> {
    // Nine lies are enough to send each of the three messages to each correct node.
    with_request(cluster(Liar { lies: &Message::all(REQUEST.broadcast(n(1)), Value(66)), max_lies: 9 }))
}

/// The liar speaks of broadcasts that n1 has not made, and of a node that does not exist. Finds nodes that confuse them
/// with the real broadcast.
pub fn unheard_of() -> SmallCluster<Broadcasting> {
    let never_made = Message::all(Broadcast { origin: n(1), number: 2 }, REQUEST.value);
    let unknown_origin = Message::all(REQUEST.broadcast(n(9)), REQUEST.value);
    with_request(cluster(Liar { lies: &[never_made, unknown_origin].concat(), max_lies: 3 }))
}
