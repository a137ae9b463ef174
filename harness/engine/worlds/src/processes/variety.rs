//! Conditions that nearly every contract allows, and that an author's own schedules tend to leave out.
//!
//! Wrong programs pass because of them. A timeout that is a little too short hides behind random latencies, and a
//! duration that is measured with the wall clock hides behind clocks that never jump at the right moment. Code that
//! takes the greatest value for the newest hides behind clients that count their values up.

use std::collections::BTreeSet;

use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Fault, NodeId, Pick, Random};

use super::aimed::{Act, Aimed};
use super::schedule::{Entry, Run};
use crate::promise::scenario::Draw;

/// A large jump back of a wall clock, in milliseconds. A clock starts at 1,000,000 ms, so two such jumps still leave it
/// above zero.
pub const BACK_MS: i64 = -480_000;

/// A jump forward of a wall clock that outlasts any time to live, in milliseconds: about 20 years.
pub const FORWARD_MS: i64 = 20 * 365 * 24 * 3_600_000;

/// Two smaller errors of a wall clock, so that the errors spread from under a second to years.
const SMALL_ERROR_MS: i64 = 700;
const MINUTE_MS: i64 = 60_000;

/// The latencies of a run, within the range that it allows.
#[derive(Clone, Copy)]
enum Network {
    AllSlow,
    FastAndSlowLinks,
    Unchanged,
}

/// The run on one of three networks, all within its range of latencies: as it is, with every message as slow as it may
/// be, or with each link either as fast or as slow as it may be.
pub fn any_network<E>(mut run: Run<E>, random: &mut Random) -> Run<E> {
    let (min_us, max_us) = run.latency_us;
    match random.weighted(&[(2, Network::AllSlow), (4, Network::FastAndSlowLinks), (4, Network::Unchanged)]) {
        Network::AllSlow => run.latency_us = (max_us, max_us),
        Network::FastAndSlowLinks => {
            let nodes = || (0..run.nodes).map(NodeId::new);
            let links = nodes().flat_map(|from| nodes().map(move |to| (from, to, max_us - min_us)));
            run.longer_us = links.filter(|(from, to, _)| from != to && random.random_bool(0.5)).collect();
            run.latency_us = (min_us, min_us);
        }
        Network::Unchanged => {}
    }
    run
}

/// At most one fault of its wall clock for each node. Each clock is wrong in its own way, or all jump together, so that
/// no node with a good clock can do the work of the others.
///
/// A clock jumps at one of `moments_ms`. Name times at which a node is waiting for something. Without any moment,
/// clocks are wrong from the start.
pub fn wrong_clocks(nodes: &[NodeId], moments_ms: &[u64], random: &mut Random) -> Vec<Fault> {
    let may_jump = !moments_ms.is_empty();
    if may_jump && random.random_bool(0.5) {
        let at_ms = random.pick(moments_ms);
        let by_ms = random.pick(&[BACK_MS, -MINUTE_MS, FORWARD_MS]);
        return nodes.iter().map(|&node| Fault::Jump { node, at_ms, by_ms }).collect();
    }
    let fault = |&node: &NodeId| {
        let by_ms = random.pick(&[BACK_MS, -MINUTE_MS, -SMALL_ERROR_MS, SMALL_ERROR_MS, MINUTE_MS, FORWARD_MS]);
        if may_jump && random.random_bool(0.7) {
            Fault::Jump { node, at_ms: random.pick(moments_ms), by_ms }
        } else {
            Fault::Offset { node, by_ms }
        }
    };
    nodes.iter().map(fault).collect()
}

/// Exchanges the values that the requests write, so that their order is reversed, or is a random other one. Equal
/// values stay equal. Returns false, and changes nothing, if there are fewer than two different values.
pub fn reorder_values<A, V: Clone + Ord>(
    entries: &mut [Entry<A>],
    value: fn(&mut A) -> Option<&mut V>,
    draw: &mut Draw,
) -> bool {
    let written = entries.iter_mut().filter_map(|entry| match entry {
        Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) => value(ask),
        Entry::Aimed(_) | Entry::Fault(_) => None,
    });
    let written: Vec<&mut V> = written.collect();
    let sorted = Vec::from_iter(written.iter().map(|value| V::clone(value)).collect::<BTreeSet<V>>());
    let mut reordered = sorted.clone();
    let shuffles = draw.case(&[false, true]);
    if shuffles {
        reordered.shuffle(&mut draw.random);
    }
    if reordered == sorted {
        reordered.reverse();
    }
    for value in written {
        *value = reordered[sorted.partition_point(|smaller| smaller < value)].clone();
    }
    sorted.len() > 1
}

#[cfg(test)]
mod tests {
    use sim::Seed;

    use super::*;

    fn streams() -> impl Iterator<Item = Random> {
        (0..60).map(|seed| Seed::new(seed).stream("variety"))
    }

    #[test]
    fn networks_reach_both_ends_of_the_range_and_never_leave_it() {
        let runs = streams().map(|mut random| any_network(Run::<()>::of(4, 0, 0), &mut random));
        let extra_us = |run: &Run| run.longer_us.iter().map(|link| link.2).max().unwrap_or(0);
        let kinds: BTreeSet<_> = runs.map(|run| (run.latency_us, extra_us(&run))).collect();
        assert_eq!(kinds, [((1_000, 1_000), 9_000), ((1_000, 10_000), 0), ((10_000, 10_000), 0)].into());
    }

    /// The values after reordering, in the run with this index. `None` if there was nothing to reorder.
    fn reordered(values: &[u8], index: u64) -> Option<Vec<u8>> {
        let write = |&ask: &u8| Entry::Ask { node: NodeId::new(0), ask, at_ms: 0 };
        let mut entries: Vec<_> = values.iter().map(write).collect();
        let mut draw = Draw { index, random: Seed::new(index).stream("variety") };
        let written = |entry: &Entry<u8>| if let Entry::Ask { ask, .. } = entry { Some(*ask) } else { None };
        reorder_values(&mut entries, |value| Some(value), &mut draw)
            .then(|| entries.iter().filter_map(written).collect())
    }

    #[test]
    fn values_come_in_every_other_order_and_equal_ones_stay_equal() {
        assert_eq!(reordered(&[1, 2, 1, 7], 0), Some(vec![7, 2, 7, 1]));
        let orders: BTreeSet<_> = (0..100).filter_map(|index| reordered(&[1, 2, 1, 7], index)).collect();
        assert_eq!(
            orders,
            [[1, 7, 1, 2], [2, 1, 2, 7], [2, 7, 2, 1], [7, 1, 7, 2], [7, 2, 7, 1]].map(Vec::from).into()
        );
        assert_eq!(reordered(&[3, 3], 0), None);
    }

    #[test]
    fn clocks_jump_far_in_both_directions_and_only_at_the_named_moments() {
        let nodes = [NodeId::new(0), NodeId::new(1)];
        let jumps = |moments_ms: &[u64]| -> BTreeSet<(u64, i64)> {
            let faults = streams().flat_map(|mut random| wrong_clocks(&nodes, moments_ms, &mut random));
            faults
                .filter_map(|it| if let Fault::Jump { at_ms, by_ms, .. } = it { Some((at_ms, by_ms)) } else { None })
                .collect()
        };
        assert!(jumps(&[]).is_empty());
        let jumps = jumps(&[7]);
        assert!(jumps.contains(&(7, BACK_MS)) && jumps.contains(&(7, FORWARD_MS)));
        assert!(jumps.iter().all(|(at_ms, _)| *at_ms == 7));
    }
}
