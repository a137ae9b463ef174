//! The scenarios of the distributed lock. Each draws the requests and faults of one run, and several come in [`Sizes`].
//!
//! The term *greeting* is defined in `mutual_exclusion/mod.rs`.

mod builder;
pub mod ordinary;
mod scenes;
pub mod small;

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Span};

use super::contract::MAX_NODES;
use super::world::Schedule;
use builder::{ALL_FAULTS, ContentionBuilder, DELAY_FAULTS, FaultKind, MAX_EXTRA_DELAY_MS, Shape};

pub use builder::{MinNodes, Sizes};

/// The number of greetings in the busiest runs. With two nodes, each sends more than a byte can count.
const MANY_GREETINGS: usize = 600;

/// A schedule with at least `min_nodes` nodes that consists of this scene, one of the scripted sequences in [`scenes`].
fn scene(draw: &mut Draw, min_nodes: MinNodes, scene: fn(&mut ContentionBuilder<'_>)) -> Schedule {
    let mut builder = ContentionBuilder::new(draw, Sizes::Usual, min_nodes);
    scene(&mut builder);
    builder.finish()
}

/// Nodes greet each other. Nobody wants the lock, and there are no faults. Finds greetings that are not delivered.
pub fn only_greetings(draw: &mut Draw) -> Schedule {
    const OVER_MS: u64 = 30;
    let mut builder = ContentionBuilder::new(draw, Sizes::All, MinNodes(2));
    builder.bursts.push(Span::new(builder.now_ms, builder.now_ms + OVER_MS));
    builder.now_ms += OVER_MS;
    builder.random_greetings(12);
    builder.finish()
}

/// Nodes compete for the lock, and there are no faults. Finds wrong tie-breaking, and deferred replies that are never
/// sent.
pub fn no_faults(draw: &mut Draw, sizes: Sizes) -> Schedule {
    let mut builder = ContentionBuilder::new(draw, sizes, MinNodes(1));
    builder.traffic();
    builder.finish()
}

/// Nodes compete during faults of the kinds that `kinds` draws, and once more afterwards.
fn faulty(draw: &mut Draw, sizes: Sizes, kinds: fn(&mut ContentionBuilder<'_>) -> Vec<FaultKind>) -> Schedule {
    let mut builder = ContentionBuilder::new(draw, sizes, MinNodes(2));
    builder.traffic();
    let kinds = kinds(&mut builder);
    builder.faults(&kinds, MAX_EXTRA_DELAY_MS);
    builder.burst_after_healing();
    builder.finish()
}

/// Messages are delayed and nodes are paused. Finds nodes that rely on a timeout or on the order of messages.
pub fn delays(draw: &mut Draw, sizes: Sizes) -> Schedule {
    faulty(draw, sizes, |builder| builder.random_fault_kinds(&DELAY_FAULTS, 3))
}

/// Messages are duplicated, often together with other faults. Finds nodes that count a reply twice, or for a later
/// request.
pub fn duplicates(draw: &mut Draw, sizes: Sizes) -> Schedule {
    faulty(draw, sizes, |builder| {
        if builder.shape == Shape::Small {
            // A copy does most harm when the nodes are at their next requests.
            builder.burst(2);
            return vec![FaultKind::Duplicate];
        }
        let weighted_kinds: [(u32, &[FaultKind]); 3] = [
            (2, &[FaultKind::Duplicate]),
            (1, &[FaultKind::ManyDuplicates]),
            (1, &[FaultKind::Duplicate, FaultKind::ManyDuplicates]),
        ];
        let mut kinds = builder.random.weighted(&weighted_kinds).to_vec();
        if builder.random.random_bool(0.5) {
            kinds.extend(builder.random_fault_kinds(&DELAY_FAULTS, 2));
        }
        kinds
    })
}

/// There are faults of any kind. Finds deadlocks and unfairness that remain after the faults.
pub fn any_faults(draw: &mut Draw, sizes: Sizes) -> Schedule {
    faulty(draw, sizes, |builder| builder.random_fault_kinds(&ALL_FAULTS, 4))
}

/// Copies of messages arrive after pauses or jumps of wall clocks. Finds nodes that remember a message only for some
/// time.
pub fn stale_copies(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(2), |builder| builder.stale_copies())
}

/// Hundreds of messages overtake a duplicate. Finds nodes that remember only the latest few messages.
pub fn overtaken_copies(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(2), |builder| builder.rush(FaultKind::Duplicate, 0))
}

/// Duplicates arrive more than 256 requests later. Finds sequence numbers of one byte.
pub fn wraparound(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(2), |builder| builder.wraparound())
}

/// Requests of at least `min_nodes` nodes still wait when the faults are over. Finds new requests that overtake them.
pub fn backlog(draw: &mut Draw, min_nodes: MinNodes) -> Schedule {
    scene(draw, min_nodes, |builder| builder.backlog())
}

/// Requests of very different ages wait in one queue. Finds priorities that expire or overflow with age.
pub fn slow_queue(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(7), |builder| builder.slow_queue())
}

/// There are very few requests, so very few messages are allowed. Finds retries and other needless messages.
pub fn tight_budget(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(2), |builder| builder.tight_budget())
}

/// Hundreds of greetings overtake a delayed message. Finds receivers that drop a very late greeting.
pub fn rush_of_greetings(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(2), |builder| builder.rush(FaultKind::Delay, MANY_GREETINGS))
}

/// Nodes greet each other while they compete. Every second run has faults. Finds greetings that are held up by the
/// lock.
pub fn greetings(draw: &mut Draw) -> Schedule {
    let has_faults = draw.case(&[false, true]);
    let mut builder = ContentionBuilder::new(draw, Sizes::All, MinNodes(2));
    builder.traffic();
    builder.random_greetings(if builder.shape == Shape::Long { MANY_GREETINGS } else { 12 });
    if has_faults {
        let kinds = builder.random_fault_kinds(&ALL_FAULTS, 3);
        builder.faults(&kinds, MAX_EXTRA_DELAY_MS);
        builder.burst_after_healing();
        builder.random_greetings(4);
    }
    builder.finish()
}

/// Chains of greetings lead through the largest cluster. Finds limits on how far, or how many, requests are passed on.
pub fn relays(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(MAX_NODES), |builder| builder.relays())
}

/// Old messages arrive after a node has heard of a request, and before it makes its own. Finds logical clocks that an
/// old message sets back.
pub fn old_news(draw: &mut Draw) -> Schedule {
    scene(draw, MinNodes(3), |builder| builder.old_news())
}

/// Greetings overtake requests, in a new cluster or in one that has been working for a while. Finds greetings that
/// carry no logical time.
pub fn rumours(draw: &mut Draw, sizes: Sizes) -> Schedule {
    let mut builder = ContentionBuilder::new(draw, sizes, MinNodes(2));
    let is_small = builder.shape == Shape::Small;
    if builder.shape == Shape::Long || !is_small && builder.nodes.len() < 10 && builder.random.random_bool(0.3) {
        builder.traffic();
        // The builder only estimates when a burst ends, so hundreds of requests get more time to finish.
        builder.now_ms += if builder.shape == Shape::Long { 8_000 } else { 100 };
    }
    // Further faults share the delay that the contract allows with the slow request, half each.
    let has_more_faults = !is_small && builder.random.random_bool(0.3);
    for _ in 0..if is_small { 1 } else { 3 } {
        builder.greetings_overtake_a_request(if has_more_faults { MAX_EXTRA_DELAY_MS / 2 } else { MAX_EXTRA_DELAY_MS });
    }
    if has_more_faults {
        let kinds = builder.random_fault_kinds(&ALL_FAULTS, 2);
        builder.faults(&kinds, MAX_EXTRA_DELAY_MS / 2);
        builder.random_greetings(8);
    }
    builder.finish()
}
