//! Random plans: faults of every kind, which overlap often, and requests.

use std::ops::Range;

use proptest::collection::vec;
use proptest::prelude::{Just, Strategy, prop_oneof};
use proptest::sample::select;
use sim::disk::Keep;
use sim::{Fault, NodeId, Span, When};

use crate::probe::NODES;

/// Faults and requests begin before this time.
const BUSY_MS: u64 = 400;

#[derive(Clone, Debug)]
pub struct Plan {
    pub seed: u64,
    pub faults: Vec<Fault>,
    /// What all crashes keep.
    pub keep: Keep,
    /// The time and the node of each request. Its number is its index.
    pub requests: Vec<(u64, NodeId)>,
    pub heal_ms: u64,
}

impl Plan {
    /// When a fault is active, in microseconds: in its span, or in some parts of it, until all faults end.
    pub fn active_us(&self, fault: &Fault) -> Vec<Range<u64>> {
        let Some(Span { from_ms, until_ms }) = fault.span() else { return Vec::new() };
        let (active_ms, period_ms) = match *fault {
            Fault::Flapping { period_ms, .. } => (period_ms, 2 * period_ms),
            Fault::Stutter { still_ms, going_ms, .. } => (still_ms, still_ms + going_ms),
            _ => (until_ms, until_ms),
        };
        let end_ms = until_ms.min(self.heal_ms);
        let starts_ms = (from_ms..end_ms).step_by(period_ms as usize);
        starts_ms.map(|at_ms| at_ms * 1_000..end_ms.min(at_ms + active_ms) * 1_000).collect()
    }

    /// The faults with a span that are active at this time.
    pub fn active_at(&self, at_us: u64) -> impl Iterator<Item = &Fault> {
        self.faults.iter().filter(move |fault| self.active_us(fault).iter().any(|part| part.contains(&at_us)))
    }

    /// The time that this node's clocks measure from the start to this true time, rounded down.
    pub fn local_us(&self, node: NodeId, at_us: u64) -> u64 {
        let drift = |fault: &Fault| match *fault {
            Fault::Drift { node: of, ppm } if of == node => Some(i64::from(ppm)),
            _ => None,
        };
        let ppm = self.faults.iter().rev().find_map(drift).unwrap_or(0);
        at_us * (1_000_000 + ppm) as u64 / 1_000_000
    }
}

/// Most times are whole tens, so that things happen at the same instant. No fault begins before the first boot.
fn time_ms() -> impl Strategy<Value = u64> {
    prop_oneof![3 => (1..BUSY_MS / 10).prop_map(|tens| 10 * tens), 1 => 1..BUSY_MS]
}

fn node() -> impl Strategy<Value = NodeId> {
    (0..NODES).prop_map(NodeId::new)
}

fn keep() -> impl Strategy<Value = Keep> {
    prop_oneof![
        Just(Keep::Nothing),
        Just(Keep::Everything),
        (0..4usize).prop_map(Keep::First),
        (0..4usize).prop_map(Keep::FirstThenTorn),
        Just(Keep::DiskLost),
    ]
}

const KINDS: usize = 26;

/// A fault of one of these kinds.
fn fault(kinds: Vec<usize>, keep: Keep) -> impl Strategy<Value = Fault> {
    let parts = (select(kinds), node(), 1..NODES, time_ms(), time_ms(), 1..=6u32);
    parts.prop_map(move |(kind, node, step, from_ms, for_ms, nth)| {
        let from = node;
        let to = NodeId::new((node.index() + step) % NODES);
        let span = Span::new(from_ms, from_ms + for_ms);
        let by_ms = 5 * u64::from(nth);
        let signed = |amount: u64| if step == 1 { amount as i64 } else { -(amount as i64) };
        let percent = if nth > 2 { 100 } else { 40 };
        let crash = |when| Fault::Crash { node, when, back_after_ms: Some(for_ms / 4), keep };
        match kind {
            0 => Fault::Lose { from, to, nth },
            1 => Fault::Duplicate { from, to, nth, after_ms: for_ms },
            2 => Fault::Delay { from, to, nth, by_ms: for_ms },
            3 => Fault::Lossy { percent, span },
            4 => Fault::Duplicating { percent, span },
            5 => Fault::Jittery { up_to_ms: by_ms, span },
            6 => Fault::SlowLink { from, to, by_ms, span },
            7 => Fault::Partition { side: vec![node], span },
            8 => Fault::OneWay { from: vec![from], to: vec![to], span },
            9 => Fault::Flapping { a: from, b: to, period_ms: by_ms, span },
            10 => Fault::Narrow { node, bytes_per_s: 200 * nth, span },
            11 => Fault::Pause { node, span },
            12 => Fault::Stutter { node, still_ms: by_ms, going_ms: 10 * (step as u64 - 1), span },
            13 => Fault::SlowNode { node, by_ms, span },
            14 => Fault::Offset { node, by_ms: signed(for_ms) },
            15 => Fault::Jump { node, at_ms: from_ms, by_ms: signed(for_ms) },
            16 => Fault::Freeze { node, span },
            17 => Fault::Drift { node, ppm: signed(10u64.pow(nth - 1) + for_ms) as i32 },
            18 => Fault::Crash { node, when: When::At(from_ms), back_after_ms: (nth > 1).then_some(for_ms), keep },
            19 => crash(When::Every(10 * by_ms, span)),
            20 => crash(When::BeforeSend(nth)),
            21 => crash(When::BeforeSync(nth)),
            22 => crash(When::AfterSync(nth)),
            23 => crash(When::BeforeOutput(nth)),
            24 => crash(When::Unsynced(nth)),
            _ => crash(When::Halfway(from_ms)),
        }
    })
}

/// As in swarm testing, a plan has only a few kinds of faults. So several of one kind meet.
pub fn any() -> impl Strategy<Value = Plan> {
    let faults =
        (vec(0..KINDS, 1..6), keep()).prop_flat_map(|(kinds, keep)| (vec(fault(kinds, keep), 0..14), Just(keep)));
    let heal_ms = prop_oneof![time_ms(), Just(BUSY_MS), Just(2 * BUSY_MS)];
    (0..1_000u64, faults, vec((time_ms(), node()), 0..24), heal_ms)
        .prop_map(|(seed, (faults, keep), requests, heal_ms)| Plan { seed, faults, keep, requests, heal_ms })
}
