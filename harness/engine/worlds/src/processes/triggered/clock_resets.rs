//! The scenario in which a node's wall clock shows the same time at every boot, as it does on a machine without a battery.

use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, NodeId, Pick, Random, Span, When};

use super::generator::{ScheduleGenerator, TriggeredScenario, TriggeredSchedule};
use super::restarts::busy_times_ms;
use crate::processes::extremes::{Bounds, Faults, requests};
use crate::processes::schedule::Entry;
use crate::processes::workload::{Schedule, Workload};
use crate::promise::scenario::{Draw, Scenario};
use crate::promise::trigger_world::with_triggers;

/// For how long the node is down each time.
const DOWN_MS: u64 = 1;

/// `clock_resets`, with this many runs.
///
/// # Panics
///
/// If no crash is allowed.
pub fn clock_resets<X: Workload>(generator: ScheduleGenerator<X>, runs: u64) -> TriggeredScenario<X> {
    assert!(generator.allowed.crashes > 0, "`{}` allows no crash, so it can have no restarts", generator.promise);
    Scenario::new(generator.promise, "clock_resets", runs, move |draw, _| generator.clock_resets(draw))
}

impl<X: Workload> ScheduleGenerator<X> {
    /// A node restarts up to three times, each time soon after a request. In every other run, the messages to its last
    /// but one boot reach the last one. This finds code that names a boot after the wall clock.
    pub fn clock_resets(&self, draw: &mut Draw) -> TriggeredSchedule<X> {
        let has_late_messages = draw.case(&[false, true]);
        let random = &mut draw.random;
        let mut schedule = self.busiest(random);
        schedule.entries.retain(|entry| requests(entry) > 0);
        let bounds = self.allowed.bounds(&schedule.setup);
        let (node, requests_ms) = busy_node::<X>(&schedule, &bounds, random);
        let boots_ms = boots_ms(node, &requests_ms, &bounds, random);
        let mut faults = Faults::default();
        for boots_ms in boots_ms.windows(2) {
            let at_ms = boots_ms[1] - DOWN_MS;
            let crash = Fault::Crash { node, when: When::At(at_ms), back_after_ms: Some(DOWN_MS), keep: Keep::Nothing };
            faults.all.extend([crash, Fault::Jump { node, at_ms, by_ms: -((boots_ms[1] - boots_ms[0]) as i64) }]);
            faults.over_ms = boots_ms[1] + bounds.transit_ms;
        }
        if let [.., from_ms, until_ms] = boots_ms[..]
            && has_late_messages
        {
            let life = Span::new(from_ms.max(bounds.from_ms), until_ms);
            delay_into_the_next_life(&mut faults, node, life, delay_ms(life, &requests_ms, random), &bounds);
        }
        with_triggers(self.allowed.with_faults(schedule, faults), Vec::new())
    }
}

/// A node that may crash, and the times of its requests. One that gets requests is preferred.
fn busy_node<X: Workload>(schedule: &Schedule<X>, bounds: &Bounds, random: &mut Random) -> (NodeId, Vec<u64>) {
    let may_crash = |node: &NodeId| bounds.crashes.get(node.index()).is_some_and(|crashes| *crashes > 0);
    let request = |entry: &Entry<_>| match *entry {
        Entry::Ask { node, at_ms, .. } if may_crash(&node) && at_ms < bounds.busy_until_ms => Some((node, at_ms)),
        _ => None,
    };
    let requests: Vec<(NodeId, u64)> = schedule.entries.iter().filter_map(request).collect();
    if requests.is_empty() {
        let nodes: Vec<NodeId> = (0..bounds.nodes).map(NodeId::new).filter(may_crash).collect();
        return (random.pick(&nodes), busy_times_ms::<X>(schedule));
    }
    let (chosen, _) = random.pick(&requests);
    (chosen, requests.into_iter().filter(|(node, _)| *node == chosen).map(|(_, at_ms)| at_ms).collect())
}

/// The times of the node's boots, beginning with 0.
fn boots_ms(node: NodeId, requests_ms: &[u64], bounds: &Bounds, random: &mut Random) -> Vec<u64> {
    let restarts = random.random_range(1..=3).min(bounds.crashes[node.index()]);
    let after_a_request =
        |_| random.pick(requests_ms).max(bounds.from_ms) + random.random_range(1..=2 * bounds.transit_ms) + DOWN_MS;
    let mut boots_ms: Vec<u64> = (0..restarts).map(after_a_request).collect();
    boots_ms.retain(|at_ms| at_ms + bounds.transit_ms <= bounds.until_ms);
    boots_ms.push(0);
    boots_ms.sort_unstable();
    boots_ms.dedup_by(|later_ms, earlier_ms| *later_ms <= *earlier_ms + DOWN_MS);
    boots_ms
}

/// A delay with which a reply arrives just before the corresponding reply of the next life. That is counted from the
/// boot, or from the first request.
fn delay_ms(life: Span, requests_ms: &[u64], random: &mut Random) -> u64 {
    let first_request_ms = |from_ms: u64| requests_ms.iter().copied().filter(|at_ms| *at_ms >= from_ms).min();
    let between_requests_ms = first_request_ms(life.until_ms).zip(first_request_ms(life.from_ms)).map(|(b, a)| b - a);
    let between_boots_ms = life.until_ms - life.from_ms;
    let apart_ms = between_requests_ms.filter(|_| random.random_bool(0.7)).unwrap_or(between_boots_ms);
    apart_ms.saturating_sub(random.random_range(0..=2))
}

/// Delays all that is sent to the node during this life, if the limits allow it.
fn delay_into_the_next_life(faults: &mut Faults, to: NodeId, span: Span, by_ms: u64, bounds: &Bounds) {
    let over_ms = span.until_ms + by_ms + bounds.transit_ms;
    if (1..=bounds.delay_ms).contains(&by_ms) && over_ms <= bounds.until_ms {
        let senders = (0..bounds.crashes.len()).map(NodeId::new).filter(|from| *from != to);
        faults.all.extend(senders.map(|from| Fault::SlowLink { from, to, by_ms, span }));
        faults.over_ms = over_ms;
    }
}
