//! Series of faults. If they come one at a time, the promises hold again after each of them.

use harness::exercise::Draw;
use rand::RngExt;
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span, When};

use super::contract::*;
use super::schedules::{AFTERWARDS_MS, MOST, NEVER, Schedule, any_run, crash, n, pause};

/// The most earlier faults that excuse nothing.
const MOST_FAULTS: usize = 12;

/// The longest partition, and the longest wait for a restart.
const LONGEST_MS: u64 = 140_000;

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

/// Faults that the others may learn the wrong thing from before this node stutters, and the time at which it may begin.
/// Either the node is away for minutes and every node is suspected once, or the node is often away for a short time.
pub fn before_a_stutter(draw: &mut Draw, count: usize, node: usize) -> (Vec<Fault>, u64) {
    use Kind::{Crash, Partition, Pause};
    let other = (node + 1) % count;
    let mut steps = Vec::new();
    if draw.index == 0 {
        let pauses = (1..count).map(|later| (Pause, (node + later) % count));
        let all = pauses.chain([(Crash, node), (Pause, node), (Crash, other), (Partition, node)]);
        steps.extend(all.map(|(kind, node)| (kind, node, draw.random.random_range(4_000..6_000))));
        steps.push((Crash, node, LONGEST_MS));
    } else if draw.index == 2 {
        steps.extend((0..MOST_FAULTS).map(|_| (Crash, node, draw.random.random_range(1_000..2_500))));
    }
    in_turn(draw, count, steps)
}

/// One node has many faults of one kind, in case the others count them. Even patient nodes notice each of its pauses.
pub fn again_and_again(draw: &mut Draw, kind: Kind) -> Schedule {
    let node = draw.random.random_range(0..3);
    let for_ms = if kind == Kind::Pause { SETTLE_MS } else { draw.random.random_range(4_000..6_000) };
    let (faults, end_ms) = in_turn(draw, 3, vec![(kind, node, for_ms); MOST_FAULTS + 1]);
    any_run(draw, 3, NEVER, end_ms, faults)
}

/// A node restarts as often as it may, with or without a partition that hides this. Another node is down for good.
pub fn restless(draw: &mut Draw, is_hidden: bool) -> Schedule {
    let (node, period_ms) = (draw.random.random_range(0..3), draw.random.random_range(30..60));
    let span = Span::new(2_000, 2_000 + 299 * period_ms);
    let when = When::Every(period_ms, span);
    let mut faults = vec![
        Fault::Crash { node: n(node), when, back_after_ms: Some(5), keep: Keep::Nothing },
        crash(n((node + 1) % 3), draw.random.random_range(span.from_ms..span.until_ms), None),
    ];
    faults.extend(is_hidden.then(|| Fault::Partition { side: vec![n(node)], span }));
    let heal_ms = span.until_ms + 10;
    any_run(draw, 3, heal_ms, heal_ms + SETTLE_MS + AFTERWARDS_MS, faults)
}

/// Faults of these kinds and of any length. The first is long and hits any node, and most others hit the same node.
pub fn one_at_a_time(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    let is_long = draw.index == 6;
    let random = &mut draw.random;
    let count = if is_long { 3 } else { random.pick(&[3, 4, 5, 6, MOST, MOST]) };
    let first_ms = if is_long { LONGEST_MS } else { random.random_range(8_000..20_000) };
    let (mut steps, usual) = (vec![(kinds[0], random.random_range(0..count), first_ms)], random.random_range(0..count));
    for kind in &kinds[1..] {
        let node = if random.random_bool(0.7) { usual } else { random.random_range(0..count) };
        let lengths_ms = random.pick(&[1..1_000, 1_000..DETECT_MS, DETECT_MS..9_000, 9_000..25_000]);
        steps.push((*kind, node, random.random_range(lengths_ms)));
    }
    let (faults, end_ms) = in_turn(draw, count, steps);
    any_run(draw, count, NEVER, end_ms, faults)
}
