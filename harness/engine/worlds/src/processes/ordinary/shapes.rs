//! Draws the times, nodes and keys of the requests and crashes in the [ordinary](super) scenarios.
//!
//! A [`Turn`] is one request, and a [`Load`] holds the contract's limits for requests. Each exercise makes a schedule
//! of the result. Nothing here depends on a protocol, so it is compiled once.
//!
//! Only the limits come from the contract. The probabilities and fractions are heuristics, on which the runs of
//! released replay tokens depend.

use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{NodeId, Pick, Random};

use super::timing::{Load, Survival, Turn, Waves};
use crate::processes::extremes::any_length;
use crate::promise::scenario::Draw;

/// A stream lasts for at most this many deadlines. It has to cover the three that a stream with a switch of keys needs.
const MAX_DEADLINES: u64 = 4;

/// The most requests of a run with a second key.
const MAX_REQUESTS_WITH_SECOND_KEY: u64 = 80;

/// The most copies of a run with old requests.
const MAX_COPIES: u64 = 12;

/// How long after the next request a copy arrives, in milliseconds: from at once to a few round trips. The longest has
/// to come last.
const COPY_AFTER_MS: [u64; 6] = [1, 0, 2, 5, 12, 30];

/// The way in which a steady stream uses the two keys.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StreamKeys {
    SwitchHalfway,
    SameThroughout,
}

/// The rate of a steady stream. The highest is the one at which the allowed requests just last long enough.
#[derive(Clone, Copy)]
enum Rate {
    Highest,
    Half,
    Any,
}

/// The requests that go to the second key.
#[derive(Clone, Copy)]
enum SecondKey {
    Once,
    Alternating,
    AtRandom,
    SeriesInTheMiddle,
}

fn any_node(nodes: usize, random: &mut Random) -> NodeId {
    NodeId::new(random.random_range(0..nodes))
}

/// Requests at a fixed rate. The first runs have the highest rate that lasts long enough, and later ones are slower.
/// This finds code that waits for a gap between requests, or that lets new requests starve old ones.
///
/// In every second run the nodes are asked in turn, and halfway the load moves from one key to the other. The other
/// runs have one key or both all along, and mostly one node.
pub fn steady_stream(load: &Load, nodes: usize, draw: &mut Draw) -> Vec<Turn> {
    let mut cases = draw.cases();
    let switches_key =
        cases.next(&[StreamKeys::SwitchHalfway, StreamKeys::SameThroughout]) == StreamKeys::SwitchHalfway;
    let rate = cases.next(&[Rate::Highest, Rate::Half, Rate::Any]);
    let random = &mut draw.random;
    let max_ms = (MAX_DEADLINES * load.deadline_ms).min(load.until_ms - load.from_ms);
    // Each key's part of the stream outlasts a deadline by half.
    let min_ms = if switches_key { 3 * load.deadline_ms } else { 3 * load.deadline_ms / 2 };
    let fastest_ms = min_ms.min(max_ms).div_ceil(load.max_requests);
    let every_ms = match rate {
        Rate::Highest => fastest_ms,
        Rate::Half => 2 * fastest_ms,
        Rate::Any => any_length(random, fastest_ms, fastest_ms.max(load.deadline_ms / 2)),
    };
    let count = load.max_requests.min(1 + max_ms / every_ms);
    let only_node = (!switches_key && random.random_bool(0.75)).then(|| any_node(nodes, random));
    let is_mixed = random.random_bool(0.5);
    let turn = |nth: u64| Turn {
        nth,
        at_ms: load.from_ms + nth * every_ms,
        node: only_node.unwrap_or(NodeId::new(nth as usize % nodes)),
        key: usize::from(if switches_key { 2 * nth >= count } else { is_mixed && random.random_bool(0.5) }),
        is_copy: false,
    };
    (0..count).map(turn).collect()
}

/// Many requests for one key, mostly at one node. The other key has only the second request, every second one, a few
/// at random, or a series in the middle. In the first two cases, every request goes to the same node. This finds state
/// that the keys wrongly share.
pub fn second_key(load: &Load, nodes: usize, draw: &mut Draw) -> Vec<Turn> {
    let case = draw.case(&[SecondKey::Once, SecondKey::Alternating, SecondKey::AtRandom, SecondKey::SeriesInTheMiddle]);
    let varies_node = matches!(case, SecondKey::AtRandom | SecondKey::SeriesInTheMiddle);
    let random = &mut draw.random;
    let count = load.max_requests.min(MAX_REQUESTS_WITH_SECOND_KEY);
    let every_ms = gap_with_second_key_ms(load, count);
    let usual_node = any_node(nodes, random);
    let turn = |nth: u64| {
        let is_second = match case {
            SecondKey::Once => nth == 1,
            SecondKey::Alternating => nth % 2 == 1,
            SecondKey::AtRandom => nth == 1 || nth > 0 && random.random_bool(0.15),
            SecondKey::SeriesInTheMiddle => (count / 8..count * 7 / 8).contains(&nth),
        };
        let node = if varies_node && random.random_bool(0.2) { any_node(nodes, random) } else { usual_node };
        Turn { nth, at_ms: load.from_ms + nth * every_ms, node, key: usize::from(is_second), is_copy: false }
    };
    (0..count).map(turn).collect()
}

/// Every node is asked for the first key. Then, again and again, some node is asked for the second key and for the
/// first. So no node has two requests in a row for one key, and the first key is interrupted as often as the limits
/// allow. The nodes take turns, or are chosen at random. This finds state that grows with each change of key.
pub fn alternating_keys(load: &Load, nodes: usize, draw: &mut Draw) -> Vec<Turn> {
    let takes_turns = draw.case(&[true, false]);
    let count = load.max_requests.min(MAX_REQUESTS_WITH_SECOND_KEY);
    let every_ms = gap_with_second_key_ms(load, count);
    let pairs = (0..).flat_map(|pair: usize| {
        let node = if takes_turns { NodeId::new(pair % nodes) } else { any_node(nodes, &mut draw.random) };
        [(node, 1), (node, 0)]
    });
    let requests = (0..nodes).map(|node| (NodeId::new(node), 0)).chain(pairs);
    let turn = |(nth, (node, key))| Turn { nth, at_ms: load.from_ms + nth * every_ms, node, key, is_copy: false };
    (0..count).zip(requests).map(turn).collect()
}

/// The time from one of this many requests to the next, in a run with two keys.
fn gap_with_second_key_ms(load: &Load, count: u64) -> u64 {
    ((load.until_ms - load.from_ms) / count).min(load.deadline_ms / 4)
}

/// One client makes requests, each when the one before must have been answered. Just after each, a copy of an earlier
/// one arrives at the same node: mostly of the last one. This finds code that executes a request twice, or that takes
/// the copy for the open request.
pub fn old_request(load: &Load, nodes: usize, draw: &mut Draw) -> Vec<Turn> {
    let random = &mut draw.random;
    // The next request comes only after the latest possible copy has had a whole deadline too.
    let every_ms = load.deadline_ms + COPY_AFTER_MS[COPY_AFTER_MS.len() - 1] + 1;
    let copies_that_fit = ((load.until_ms - load.from_ms) / every_ms).saturating_sub(1);
    // After the first request, each copy takes two of the allowed requests: a new one, and the copy itself.
    let copies = MAX_COPIES.min((load.max_requests - 1) / 2).min(copies_that_fit);
    let node = any_node(nodes, random);
    let mut originals: Vec<Turn> = Vec::new();
    let mut turns = Vec::new();
    for nth in 0..=copies {
        let key = usize::from(random.random_bool(0.25));
        let next = Turn { nth, at_ms: load.from_ms + nth * every_ms, node, key, is_copy: false };
        turns.push(next);
        if let Some(last) = originals.last() {
            let old = if random.random_bool(0.75) { *last } else { random.pick(&originals) };
            let after_ms = COPY_AFTER_MS[(nth - 1) as usize % COPY_AFTER_MS.len()];
            turns.push(Turn { at_ms: next.at_ms + after_ms, is_copy: true, ..old });
        }
        originals.push(next);
    }
    turns
}

/// The survivor is the last node, the first, or any. The others crash in any order. This finds code that leaves some
/// work to another node.
pub(super) fn last_survivor(waves: &Waves, draw: &mut Draw) -> Survival {
    let random_node = any_node(waves.nodes, &mut draw.random);
    let survivor = draw.case(&[NodeId::new(waves.nodes - 1), NodeId::new(0), random_node]);
    let wave_size = draw.case(waves.sizes);
    let random = &mut draw.random;
    let mut others: Vec<NodeId> = (0..waves.nodes).map(NodeId::new).filter(|node| *node != survivor).collect();
    others.shuffle(random);
    let mut at_ms = waves.from_ms;
    let mut crashes = Vec::new();
    // The last wave is full, so the survivor has most to do when it is alone.
    for wave in others.rchunks(wave_size).rev() {
        at_ms += random.random_range(0..=waves.apart_ms / 10);
        crashes.extend(wave.iter().map(|node| (*node, at_ms)));
        at_ms += waves.apart_ms;
    }
    Survival { survivor, crashes }
}
