//! The scenarios that are timed by the code under test, so that it meets its deadlines at the worst moment.
//!
//! Each first makes a trial run with a long outage, and sees for how long the nodes [wait](sim::wait) in it. The real run
//! is then an ordinary schedule, whose times follow from those waits.

use std::cmp::Reverse;

use rand::RngExt;
use sim::disk::Keep;
use sim::wait::Wait;
use sim::{Fault, NodeId, Pick, Random, Span, When};

use super::generator::{AimAt, ScheduleGenerator, TriggeredScenario, TriggeredSchedule};
use crate::processes::aimed::Loss;
use crate::processes::extremes::{Bounds, Faults, requests};
use crate::processes::ordinary::{Load, Requests, Turn};
use crate::processes::schedule::{Entry, Run};
use crate::processes::workload::{Schedule, Workload};
use crate::promise::scenario::{Draw, Scenario};
use crate::promise::trigger_world::with_triggers;

/// The longest outage, if a contract allows that much. A backoff without a cap is far beyond any deadline by then.
const LONG_OUTAGE_MS: u64 = 60_000;

/// From how many schedules the one with the slowest network is taken.
const NETWORKS: usize = 4;

/// What keeps the nodes from making progress.
#[derive(Clone, Copy)]
enum Outage {
    /// All messages are lost.
    Blackout,
    /// This node is partitioned from the others.
    Partition(NodeId),
    /// This node is down.
    Crash(NodeId),
}

impl Outage {
    fn faults(self, nodes: usize, span: Span) -> Faults {
        let all = match self {
            Outage::Blackout => vec![Fault::Lossy { percent: 100, span }],
            Outage::Partition(node) => {
                let others = Vec::from_iter((0..nodes).map(NodeId::new).filter(|other| *other != node));
                Loss::CutOff(0).faults(&[node], &others, span)
            }
            Outage::Crash(node) => {
                let back_after_ms = Some(span.until_ms - span.from_ms);
                vec![Fault::Crash { node, when: When::At(span.from_ms), back_after_ms, keep: Keep::Nothing }]
            }
        };
        Faults { all, over_ms: span.until_ms }
    }

    /// How long the outage has to go on after a message was sent, for that message to be lost.
    fn margin_ms<E>(self, run: &Run<E>) -> u64 {
        match self {
            Outage::Blackout | Outage::Partition(_) => 1,
            Outage::Crash(_) => 1 + latency_ms(run),
        }
    }
}

fn latency_ms<E>(run: &Run<E>) -> u64 {
    run.latency_us.1.div_ceil(1_000)
}

/// The longest of these waits, or with `rank` above 0 the longest of a shorter kind. Waits are of one kind if the
/// shorter has more than two thirds of the length of the other. Of equal ones it is the first.
fn nth_longest(mut waits: Vec<Wait>, rank: usize) -> Option<Wait> {
    waits.sort_by_key(|wait| (Reverse(wait.for_ms), wait.from_ms));
    waits.dedup_by(|shorter, longer| 3 * shorter.for_ms > 2 * longer.for_ms);
    waits.get(rank.checked_rem(waits.len())?).copied()
}

/// `outages_until_timers`, with this many runs.
///
/// # Panics
///
/// If no message may be lost.
pub fn outages<X: Workload>(generator: ScheduleGenerator<X>, runs: u64) -> TriggeredScenario<X> {
    assert!(generator.allowed.loss, "`{}` allows no loss, so it can have no outage", generator.promise);
    Scenario::timed(generator.promise, "outages_until_timers", runs, move |draw, waits_in| {
        generator.outage_until_a_timer(draw, waits_in)
    })
}

impl<X: Workload> ScheduleGenerator<X> {
    /// An outage begins with a request, and ends just after a node has begun to wait, so the whole wait counts against
    /// the deadline. One outage in four is long. This finds retries that are too rare, and a backoff without a cap.
    pub(super) fn outage_until_a_timer(
        &self,
        draw: &mut Draw,
        waits_in: &dyn Fn(&TriggeredSchedule<X>) -> Vec<Wait>,
    ) -> TriggeredSchedule<X> {
        let is_long = draw.case(&[false, true, false, false]);
        // The periods 3 and 4 are coprime, so twelve runs have all combinations.
        let form = draw.index % 3;
        let random = &mut draw.random;
        let schedules = (0..NETWORKS).map(|_| self.any_schedule(random));
        let mut schedule = schedules.min_by_key(|it| Reverse(it.setup.latency_us.1)).expect("there are several");
        schedule.entries.retain(|entry| requests(entry) > 0);
        let limits = self.trigger_bounds(&mut schedule, AimAt::LastRequest, random);
        let bounds = limits.bounds;
        let request_ms = limits.requests_ms.first().copied();
        let asked = schedule.entries.iter().find_map(|entry| match *entry {
            Entry::Ask { node, at_ms, .. } if Some(at_ms) == request_ms => Some(node),
            _ => None,
        });
        let outage = match any_victim(&bounds, asked, random) {
            _ if form == 0 => Outage::Blackout,
            victim if form == 1 || bounds.crashes[victim.index()] == 0 => Outage::Partition(victim),
            victim => Outage::Crash(victim),
        };
        // The first rounds of the request may get through. A blackout lets none, so that some request is sure to wait.
        let rounds = if form == 0 { 0 } else { random.weighted(&[(2, 0), (1, 1), (1, 2), (1, 3)]) };
        let start_ms = request_ms.unwrap_or(0) + rounds * latency_ms(&schedule.setup);
        let start_ms = start_ms.clamp(bounds.from_ms, bounds.busy_until_ms - 1);
        let ending_at = |end_ms| {
            self.allowed.with_faults(schedule.clone(), outage.faults(bounds.nodes, Span::new(start_ms, end_ms)))
        };

        // A wait that is as long as the deadline has to begin and end in the trial.
        let Run { heal_ms, end_ms, .. } = schedule.setup;
        let watched_ms = if is_long { LONG_OUTAGE_MS } else { 2 * (end_ms - heal_ms).min(LONG_OUTAGE_MS / 8) };
        let latest_ms = (heal_ms + watched_ms).min(bounds.until_ms).max(heal_ms);
        let mut trial = ending_at(latest_ms);
        trial.setup.end_ms = latest_ms;
        let margin_ms = outage.margin_ms(&schedule.setup);
        let watched = asked.filter(|_| random.random_bool(0.5));
        let mut waits = waits_in(&with_triggers(trial, Vec::new()));
        waits.retain(|wait| (heal_ms..=latest_ms).contains(&(wait.from_ms + margin_ms)));
        if waits.iter().any(|wait| Some(wait.node) == watched) {
            waits.retain(|wait| Some(wait.node) == watched);
        }
        // The longest wait matters most. But no deadline may depend on it, as with a periodic clean-up.
        let rank = if is_long { 0 } else { random.weighted(&[(6, 0), (2, 1), (1, 2)]) };
        let wait = nth_longest(waits, rank);
        with_triggers(ending_at(wait.map_or(latest_ms, |wait| wait.from_ms + margin_ms)), Vec::new())
    }
}

/// A node that a fault may aim at: as often as not, the one that was asked.
fn any_victim(bounds: &Bounds, asked: Option<NodeId>, random: &mut Random) -> NodeId {
    let any = NodeId::new(random.random_range(0..bounds.crashes.len()));
    match asked {
        Some(asked) if asked.index() < bounds.crashes.len() && random.random_bool(0.5) => asked,
        _ => any,
    }
}

/// The messages of a request that are lost.
#[derive(Clone, Copy)]
enum Lost {
    /// Only those that leave at once, so that nearly all of the deadline is left for putting off their retry.
    First,
    /// The replies to those, or a later round.
    Later,
    /// All for a while, so also a batch that leaves late.
    ForAWhile,
}

/// The requests that follow the one whose messages are lost.
#[derive(Clone, Copy)]
enum Followers {
    /// They keep coming. This finds a timer that is set again each time, and so never fires.
    Steady,
    /// There is one, at the end of the longest wait. This finds a retry that is put off only once, but too far.
    One,
}

/// The messages of one request are lost. Then further requests come, each just before a timer that the first has set
/// would fire. In every other run they go to another node, whose messages then arrive just before it.
pub fn requests_before_a_timer<X: Workload>(
    requests: &Requests<X>,
    draw: &mut Draw,
    waits_in: &dyn Fn(&Schedule<X>) -> Vec<Wait>,
) -> Schedule<X> {
    let Load { from_ms, until_ms, max_requests, deadline_ms, nodes } = requests.load;
    let mut cases = draw.cases();
    let asks_another = cases.next(&[false, true]);
    let lost = cases.next(&[Lost::First, Lost::ForAWhile, Lost::Later]);
    let followers = cases.next(&[Followers::Steady, Followers::One]);
    let own_index = cases.rest();
    let nodes = draw.random.pick(nodes);
    let first = NodeId::new(draw.random.random_range(0..nodes));
    let later = NodeId::new((first.index() + usize::from(asks_another)) % nodes);
    let later_key = draw.random.random_range(0..2);
    let later_round = draw.random.random_range(0..2);
    // The trial and the real run get the same settings, because both are made from the same random numbers.
    let schedule_of = |count: u64, every_ms: u64| {
        let turn = |nth| match nth {
            0 => Turn { nth, at_ms: from_ms, node: first, key: 0, is_copy: false },
            _ => Turn { nth, at_ms: from_ms + nth * every_ms, node: later, key: later_key, is_copy: false },
        };
        let mut same_draw = Draw { index: own_index, random: draw.random.clone() };
        (requests.schedule)(&mut same_draw, nodes, &Vec::from_iter((0..count).map(turn)))
    };
    let with_outage = |mut schedule: Schedule<X>, span: Span| {
        schedule.setup.heal_ms = span.until_ms;
        schedule.entries.insert(0, Entry::Fault(Fault::Lossy { percent: 100, span }));
        schedule
    };

    let mut trial = schedule_of(1, 0);
    let latency_ms = latency_ms(&trial.setup);
    let outage = match lost {
        Lost::First => Span::new(from_ms, from_ms + 1),
        Lost::Later => Span::new(from_ms + 1 + later_round * latency_ms, from_ms + 4 * latency_ms),
        Lost::ForAWhile => Span::new(from_ms, from_ms + deadline_ms / 4),
    };
    trial.setup.end_ms = outage.until_ms + deadline_ms;
    let waits = waits_in(&with_outage(trial, Span::new(outage.from_ms, outage.until_ms + deadline_ms)));
    let early_ms = 1 + if later == first { 0 } else { latency_ms };
    let set_by_the_request = waits.iter().filter(|wait| (from_ms..outage.until_ms).contains(&wait.from_ms));
    let length_ms = (outage.until_ms + deadline_ms + deadline_ms / 8).min(until_ms) - from_ms;
    let min_ms = length_ms.div_ceil(max_requests);
    let (count, every_ms) = match followers {
        Followers::Steady => {
            let intervals_ms = set_by_the_request.map(|wait| wait.for_ms.saturating_sub(early_ms));
            let intervals_ms = Vec::from_iter(intervals_ms.filter(|ms| (1..deadline_ms).contains(ms)));
            // A short interval puts off all longer timers too, but the requests have to outlast the deadline.
            let long_enough_ms = intervals_ms.iter().filter(|ms| **ms >= min_ms).min();
            let every_ms = *long_enough_ms.or(intervals_ms.iter().max()).unwrap_or(&min_ms);
            (max_requests.min(1 + length_ms / every_ms), every_ms)
        }
        Followers::One => {
            let ends_ms = set_by_the_request.map(|wait| wait.from_ms + wait.for_ms - from_ms);
            let gaps_ms = ends_ms.map(|end_ms| end_ms.saturating_sub(early_ms));
            (2, gaps_ms.filter(|ms| (1..=length_ms).contains(ms)).max().unwrap_or(min_ms))
        }
    };
    let mut schedule = schedule_of(count, every_ms);
    schedule.setup.end_ms += outage.until_ms.saturating_sub(from_ms + (count - 1) * every_ms);
    with_outage(schedule, outage)
}
