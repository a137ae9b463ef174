//! The runs that the table names. Several of them come in different [`Sizes`].

mod draft;
mod scenes;
pub mod small;

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Span};

use super::contract::MOST_NODES;
use super::world::Schedule;
use draft::{ANY, DELAYS, Draft, EXTRA_MS, Kind, Shape};

pub use draft::Sizes;

/// A schedule with at least `least` nodes that consists of this scene.
fn scene(draw: &mut Draw, least: usize, scene: fn(&mut Draft<'_>)) -> Schedule {
    let mut draft = Draft::new(draw, Sizes::Usual, least);
    scene(&mut draft);
    draft.finish()
}

/// Nodes greet each other. Nobody wants the lock, and there are no faults.
pub fn only_greetings(draw: &mut Draw) -> Schedule {
    const OVER_MS: u64 = 30;
    let mut draft = Draft::new(draw, Sizes::All, 2);
    draft.bursts.push(Span::new(draft.now_ms, draft.now_ms + OVER_MS));
    draft.now_ms += OVER_MS;
    draft.chatter(12);
    draft.finish()
}

/// Nodes compete for the lock, and there are no faults.
pub fn no_faults(draw: &mut Draw, sizes: Sizes) -> Schedule {
    let mut draft = Draft::new(draw, sizes, 1);
    draft.traffic();
    draft.finish()
}

/// Nodes compete during faults of the kinds that `kinds` draws, and once more afterwards.
fn faulty(draw: &mut Draw, sizes: Sizes, kinds: fn(&mut Draft<'_>) -> Vec<Kind>) -> Schedule {
    let mut draft = Draft::new(draw, sizes, 2);
    draft.traffic();
    let kinds = kinds(&mut draft);
    draft.faults(&kinds, EXTRA_MS);
    draft.aftermath();
    draft.finish()
}

/// Messages are delayed and nodes are paused.
pub fn delays(draw: &mut Draw, sizes: Sizes) -> Schedule {
    faulty(draw, sizes, |draft| draft.kinds(&DELAYS, 3))
}

/// Messages are duplicated, often together with other faults.
pub fn duplicates(draw: &mut Draw, sizes: Sizes) -> Schedule {
    faulty(draw, sizes, |draft| {
        if draft.shape == Shape::Small {
            // A copy does most harm when the nodes are at their next requests.
            draft.burst(2);
            return vec![Kind::Again];
        }
        let mut kinds = draft.random.pick(&[&[Kind::Again][..], &[Kind::Again], &[Kind::Echoes], &ANY[4..]]).to_vec();
        if draft.random.random_bool(0.5) {
            kinds.extend(draft.kinds(&DELAYS, 2));
        }
        kinds
    })
}

/// There are faults of any kind.
pub fn any_faults(draw: &mut Draw, sizes: Sizes) -> Schedule {
    faulty(draw, sizes, |draft| draft.kinds(&ANY, 4))
}

/// Copies of messages arrive after pauses or jumps of wall clocks.
pub fn stale_copies(draw: &mut Draw) -> Schedule {
    scene(draw, 2, |draft| draft.stale_copies())
}

/// Hundreds of messages overtake a duplicate.
pub fn overtaken_copies(draw: &mut Draw) -> Schedule {
    scene(draw, 2, |draft| draft.rush(Kind::Again, 0))
}

/// Duplicates arrive more than 256 requests later.
pub fn wraparound(draw: &mut Draw) -> Schedule {
    scene(draw, 2, |draft| draft.wraparound())
}

/// Requests of at least `least` nodes still wait when the faults are over.
pub fn backlog(draw: &mut Draw, least: usize) -> Schedule {
    scene(draw, least, |draft| draft.backlog())
}

/// Requests of very different ages wait in one queue.
pub fn slow_queue(draw: &mut Draw) -> Schedule {
    scene(draw, 7, |draft| draft.slow_queue())
}

/// Very few requests pay for the messages.
pub fn tight_budget(draw: &mut Draw) -> Schedule {
    scene(draw, 2, |draft| draft.tight_budget())
}

/// Hundreds of greetings overtake a delayed message.
pub fn rush_of_greetings(draw: &mut Draw) -> Schedule {
    scene(draw, 2, |draft| draft.rush(Kind::Late, 600))
}

/// Nodes greet each other while they compete. Every second run has faults.
pub fn greetings(draw: &mut Draw) -> Schedule {
    let has_faults = draw.index % 2 == 1;
    let mut draft = Draft::new(draw, Sizes::All, 2);
    draft.traffic();
    draft.chatter(if draft.shape == Shape::Long { 600 } else { 12 });
    if has_faults {
        let kinds = draft.kinds(&ANY, 3);
        draft.faults(&kinds, EXTRA_MS);
        draft.aftermath();
        draft.chatter(4);
    }
    draft.finish()
}

/// Chains of greetings lead through the largest cluster.
pub fn relays(draw: &mut Draw) -> Schedule {
    scene(draw, MOST_NODES, |draft| draft.relays())
}

/// Old messages arrive between the news of a request and the next request.
pub fn old_news(draw: &mut Draw) -> Schedule {
    scene(draw, 3, |draft| draft.old_news())
}

/// Greetings overtake requests, in a new cluster or in one that has been working for a while.
pub fn rumours(draw: &mut Draw, sizes: Sizes) -> Schedule {
    let mut draft = Draft::new(draw, sizes, 2);
    let is_small = draft.shape == Shape::Small;
    if draft.shape == Shape::Long || !is_small && draft.nodes.len() < 10 && draft.random.random_bool(0.3) {
        draft.traffic();
        draft.now_ms += if draft.shape == Shape::Long { 8_000 } else { 100 };
    }
    let has_more_faults = !is_small && draft.random.random_bool(0.3);
    for _ in 0..if is_small { 1 } else { 3 } {
        draft.rumour(if has_more_faults { EXTRA_MS / 2 } else { EXTRA_MS });
    }
    if has_more_faults {
        let kinds = draft.kinds(&ANY, 2);
        draft.faults(&kinds, EXTRA_MS / 2);
        draft.chatter(8);
    }
    draft.finish()
}
