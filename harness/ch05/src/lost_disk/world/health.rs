//! Works out from the faults of a run which nodes are *intact* and *free of faults* at which time, as the contract
//! defines these words. So deadlines can be judged in any schedule, also in one that has lost too many disks.

use std::collections::BTreeSet;
use std::ops::Range;

use harness::NodeId;
use harness::processes::{Fact, History};
use sim::{Fault, When};

use super::Recovering;
use crate::lost_disk::contract::{PROMPT_MS, RECOVERY_MS};

/// The end of a period that never ends.
const NEVER_MS: u64 = u64::MAX;

/// A period in which a node is not intact. It begins with the loss of a disk, and ends with the next loss at the latest.
pub struct Recovery {
    pub node: NodeId,
    pub period_ms: Range<u64>,
}

/// A period in which no group is free of faults that has a node of each of the two `ends`.
struct Disruption {
    ends: [Vec<NodeId>; 2],
    period_ms: Range<u64>,
}

/// The recoveries and the faults of a run.
pub struct Health {
    pub recoveries: Vec<Recovery>,
    disruptions: Vec<Disruption>,
    majorities: Vec<Vec<NodeId>>,
    /// The times at which a fault or a recovery ends. Only then can a group become able to work.
    changes_ms: BTreeSet<u64>,
}

impl Health {
    pub fn of(history: &History<Recovering>) -> Self {
        let all: Vec<NodeId> = history.nodes().collect();
        let mut disruptions: Vec<_> =
            history.faults.iter().filter_map(|fault| disruption(fault, &all, history.run.heal_ms)).collect();
        for crash in history.facts.iter().filter(|observed| matches!(observed.fact, Fact::Crashed)) {
            let at_ms = crash.at_ms();
            let down_ms = at_ms..restart_ms(history, crash.node, crash.at_us.div_ceil(1_000));
            disruptions.push(Disruption { ends: [all.clone(), all.clone()], period_ms: at_ms..at_ms + 1 });
            disruptions.push(Disruption { ends: [vec![crash.node], all.clone()], period_ms: down_ms });
        }
        let mut recoveries: Vec<Recovery> = Vec::new();
        for loss in history.disk_losses() {
            if let Some(earlier) = recoveries.iter_mut().rfind(|earlier| earlier.node == loss.node) {
                earlier.period_ms.end = loss.at_ms();
            }
            recoveries.push(Recovery { node: loss.node, period_ms: loss.at_ms()..NEVER_MS });
        }
        let changes_ms = disruptions.iter().map(|it| it.period_ms.end).filter(|end_ms| *end_ms < NEVER_MS).collect();
        let mut health = Health { recoveries, disruptions, majorities: smallest_majorities(&all), changes_ms };
        health.end_recoveries();
        health
    }

    /// Ends each recovery at its deadline. It goes through the run in order, because one recovery can enable another.
    fn end_recoveries(&mut self) {
        let mut now_ms = 0;
        while let Some(&next_ms) = self.changes_ms.range(now_ms + 1..).next() {
            now_ms = next_ms;
            let due_ms = now_ms + RECOVERY_MS;
            for index in 0..self.recoveries.len() {
                let Recovery { node, period_ms } = &self.recoveries[index];
                let can_help =
                    |helpers: &[NodeId]| self.is_free_of_faults(&[helpers, &[*node]].concat(), now_ms..due_ms);
                if period_ms.start <= now_ms && due_ms < period_ms.end && self.intact_majorities(now_ms).any(can_help) {
                    self.recoveries[index].period_ms.end = due_ms;
                    self.changes_ms.insert(due_ms);
                }
            }
        }
    }

    /// The first time from `asked_ms` on at which the node belongs to a majority of intact nodes that stays free of
    /// faults for [`PROMPT_MS`], and that majority.
    pub fn first_chance(&self, node: NodeId, asked_ms: u64) -> Option<(u64, &[NodeId])> {
        [asked_ms].iter().chain(self.changes_ms.range(asked_ms..)).find_map(|&from_ms| {
            let mut majorities = self.intact_majorities(from_ms).filter(|group| group.contains(&node));
            Some((from_ms, majorities.find(|group| self.is_free_of_faults(group, from_ms..from_ms + PROMPT_MS))?))
        })
    }

    fn intact_majorities(&self, at_ms: u64) -> impl Iterator<Item = &[NodeId]> {
        self.majorities.iter().map(Vec::as_slice).filter(move |group| {
            !self.recoveries.iter().any(|it| group.contains(&it.node) && it.period_ms.contains(&at_ms))
        })
    }

    fn is_free_of_faults(&self, group: &[NodeId], during_ms: Range<u64>) -> bool {
        !self.disruptions.iter().any(|Disruption { ends, period_ms }| {
            let overlaps = period_ms.start <= during_ms.end && during_ms.start < period_ms.end;
            overlaps && ends.iter().all(|end| end.iter().any(|node| group.contains(node)))
        })
    }
}

fn smallest_majorities(all: &[NodeId]) -> Vec<Vec<NodeId>> {
    let subset = |bits: u32| Vec::from_iter(all.iter().copied().filter(|node| bits & (1 << node.index()) != 0));
    (0..1 << all.len()).map(subset).filter(|group| group.len() == all.len() / 2 + 1).collect()
}

/// Whom a fault disrupts, and when. Crashes without a fixed time are left out, because only the facts say when they
/// happened.
fn disruption(fault: &Fault, all: &[NodeId], heal_ms: u64) -> Option<Disruption> {
    let ends = match fault {
        // If the node is already down, this crash leaves no fact, but it still postpones the restart.
        &Fault::Crash { node, when: When::At(at_ms), back_after_ms, .. } if at_ms < heal_ms => {
            let until_ms = back_after_ms.map_or(NEVER_MS, |down_ms| (at_ms + down_ms).min(heal_ms));
            return Some(Disruption { ends: [vec![node], all.to_vec()], period_ms: at_ms..until_ms });
        }
        Fault::Crash { .. } | Fault::Duplicate { .. } | Fault::Duplicating { .. } => return None,
        Fault::Offset { .. } | Fault::Jump { .. } | Fault::Freeze { .. } | Fault::Drift { .. } => return None,
        Fault::Partition { side, .. } => [side.clone(), all.iter().copied().filter(|it| !side.contains(it)).collect()],
        Fault::OneWay { from, to, .. } => [from.clone(), to.clone()],
        Fault::SlowLink { from, to, .. } | Fault::Flapping { a: from, b: to, .. } => [vec![*from], vec![*to]],
        Fault::Pause { node, .. } | Fault::Stutter { node, .. } => [vec![*node], all.to_vec()],
        _ => [all.to_vec(), all.to_vec()],
    };
    let delay_ms = match fault {
        Fault::SlowLink { by_ms, .. } | Fault::Delay { by_ms, .. } | Fault::Jittery { up_to_ms: by_ms, .. } => *by_ms,
        _ => 0,
    };
    // A fault that hits one message has no span, and may happen at any time before all faults are over.
    let active_ms = fault.span().map_or(0..heal_ms, |span| span.from_ms..span.until_ms.min(heal_ms));
    Some(Disruption { ends, period_ms: active_ms.start..active_ms.end + delay_ms })
}

/// When the outage that a crash begins is due to end. If several faults may have caused it, the longest counts.
fn restart_ms(history: &History<Recovering>, crashed: NodeId, crash_ms: u64) -> u64 {
    let restarts_ms = history.faults.iter().filter_map(|fault| match *fault {
        // A triggered crash happens within the millisecond that it names, and `crash_ms` is rounded up.
        Fault::Crash { when: When::At(at_ms), .. } if !(at_ms..=at_ms + 1).contains(&crash_ms) => None,
        Fault::Crash { node, back_after_ms, .. } if node == crashed => {
            Some(back_after_ms.map_or(NEVER_MS, |down_ms| (crash_ms + down_ms).min(history.run.heal_ms)))
        }
        _ => None,
    });
    restarts_ms.max().unwrap_or(NEVER_MS)
}
