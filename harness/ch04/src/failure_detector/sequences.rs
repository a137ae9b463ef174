//! Faults that come one at a time. After each of them, the promises hold again.

use harness::exercise::Draw;
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span};

use super::contract::*;
use super::schedules::{AFTERWARDS_MS, MOST, NEVER, Schedule, any_run, crash, n, pause};

/// The most earlier faults that excuse nothing.
pub const MOST_FAULTS: usize = 12;

/// Turns steps of a kind, a node and a length into faults, and returns them with the time at which the next fault may
/// begin. A node that restarts is often paused at once.
fn in_turn(draw: &mut Draw, count: usize, steps: Vec<(Kind, usize, u64)>) -> (Vec<Fault>, u64) {
    let random = &mut draw.random;
    let (mut faults, mut at_ms) = (Vec::new(), random.random_range(500..3_000));
    for (kind, node, for_ms) in steps {
        let side = (node..node + random.random_range(1..=count / 2)).map(|node| n(node % count)).collect();
        faults.push(match kind {
            Kind::Partition => Fault::Partition { side, span: Span::new(at_ms, at_ms + for_ms) },
            Kind::Crash => crash(n(node), at_ms, Some(for_ms)),
            _ => pause(n(node), at_ms, at_ms + for_ms),
        });
        at_ms += for_ms;
        if kind == Kind::Crash && random.random_bool(0.7) {
            let from_ms = at_ms + random.random_range(1..100);
            at_ms = from_ms + random.pick(&[10, 200, 2_000, 5_000]);
            faults.push(pause(n(node), from_ms, at_ms));
        }
        at_ms += TRUST_MS + random.pick(&[100, AFTERWARDS_MS]);
    }
    (faults, at_ms)
}

/// Faults of these kinds on these nodes, each long enough to be noticed, and the time at which the next may begin.
pub fn noticeable(draw: &mut Draw, count: usize, steps: &[(Kind, usize)]) -> (Vec<Fault>, u64) {
    let steps = steps.iter().map(|&(kind, node)| (kind, node, draw.random.random_range(4_000..6_000))).collect();
    in_turn(draw, count, steps)
}

/// One node has many faults of one kind, in case the others count them.
pub fn again_and_again(draw: &mut Draw, kind: Kind) -> Schedule {
    let node = draw.random.random_range(0..3);
    let (faults, end_ms) = noticeable(draw, 3, &[(kind, node); MOST_FAULTS + 1]);
    any_run(draw, 3, NEVER, end_ms, faults)
}

/// Faults of these kinds and of any length. The first is long and hits any node, and most others hit the same node.
pub fn one_at_a_time(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    let is_long = draw.index == 6;
    let random = &mut draw.random;
    let count = if is_long { 3 } else { random.pick(&[3, 4, 5, 6, MOST, MOST]) };
    let first_ms = if is_long { 140_000 } else { random.random_range(8_000..20_000) };
    let (mut steps, usual) = (vec![(kinds[0], random.random_range(0..count), first_ms)], random.random_range(0..count));
    for kind in &kinds[1..] {
        let node = if random.random_bool(0.7) { usual } else { random.random_range(0..count) };
        let lengths_ms = random.pick(&[1..1_000, 1_000..DETECT_MS, DETECT_MS..9_000, 9_000..25_000]);
        steps.push((*kind, node, random.random_range(lengths_ms)));
    }
    let (faults, end_ms) = in_turn(draw, count, steps);
    any_run(draw, count, NEVER, end_ms, faults)
}
