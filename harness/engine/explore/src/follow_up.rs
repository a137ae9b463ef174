//! Chooses follow-ups. The added crash of each comes at a [crash point](sim::crash_point), a sync of the disk that the
//! first run has reached. Similar points have the same *kind*.
//!
//! Each kind of point is tried in the cheapest runs that have it. A follow-up has crash points of its own, in the
//! recovery from its crash, so a second and a third crash come where they matter. Like a fuzzer that is guided by
//! coverage, this ends when there is nothing new.
//!
//! The term *follow-up* is defined in `explore/src/lib.rs`.

use std::collections::BTreeMap;

use sim::crash_point::{CrashCandidate, CrashPoint};

use crate::trial::Trial;

/// Follow-ups may cost this many times as much as the schedules themselves.
const BUDGET_FACTOR: u64 = 2;

/// A schedule with more crashes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FollowUp {
    /// The number of the schedule.
    pub index: u64,
    /// The crashes that are added, in the order in which they happen.
    pub crashes: Vec<CrashPoint>,
}

struct Candidate {
    follow_up: FollowUp,
    crash: CrashCandidate,
    cost: u64,
}

/// The follow-ups that are still to be run.
#[derive(Default)]
pub(crate) struct FollowUps {
    candidates: Vec<Candidate>,
    /// How often each kind was tried.
    tries: BTreeMap<u64, usize>,
    /// The remaining budget, in simulation steps.
    budget: u64,
    /// A second budget, as large as the cost of the schedules, for single crashes of untried kinds. A crash often makes
    /// a run a little cheaper, so ever longer chains of crashes are preferred, and could use up the first budget.
    reserve: u64,
}

impl FollowUps {
    /// Takes note of a run that has passed, and adds its crash points as candidates. A generated schedule adds to the
    /// budget, and a follow-up uses it up.
    pub fn record_run(&mut self, run: &FollowUp, trial: &Trial, is_allowed: impl Fn(CrashPoint) -> bool) {
        let last = run.crashes.last();
        if last.is_none() {
            self.budget += BUDGET_FACTOR * trial.cost;
            self.reserve += trial.cost;
        } else {
            self.budget = self.budget.saturating_sub(trial.cost);
        }
        // A crash names a sync by its number. An earlier crash, or one of another node, could change which sync that is
        // for the crashes that the run already has.
        let is_later = |point: CrashPoint| last.is_none_or(|last| last.node == point.node && last.sync < point.sync);
        for crash in trial.trace.crash_points.iter().filter(|crash| is_later(crash.point) && is_allowed(crash.point)) {
            let crashes = run.crashes.iter().copied().chain([crash.point]).collect();
            let follow_up = FollowUp { index: run.index, crashes };
            self.candidates.push(Candidate { follow_up, crash: *crash, cost: trial.cost });
        }
    }

    /// The most promising follow-up, unless there is nothing new or the budget is spent.
    pub fn next(&mut self) -> Option<FollowUp> {
        let tries = |crash: &CrashCandidate| self.tries.get(&crash.kind).copied().unwrap_or(0);
        let may_use_reserve = |it: &Candidate| it.follow_up.crashes.len() == 1 && tries(&it.crash) == 0;
        let is_affordable = |it: &Candidate| it.cost <= self.budget || may_use_reserve(it) && it.cost <= self.reserve;
        self.candidates.retain(|it| tries(&it.crash) < it.crash.runs && is_affordable(it));
        // The lowest rank wins, and `false` is lower than `true`.
        let rank = |it: &Candidate| {
            let needs_reserve = it.cost > self.budget;
            let percent_tried = 100 * tries(&it.crash) / it.crash.runs;
            let has_no_later_output = !it.crash.is_followed;
            (needs_reserve, percent_tried, has_no_later_output, it.cost)
        };
        let (best, _) = self.candidates.iter().enumerate().min_by_key(|(_, it)| rank(it))?;
        let Candidate { follow_up, crash, cost } = self.candidates.remove(best);
        if cost > self.budget {
            self.reserve -= cost;
        }
        *self.tries.entry(crash.kind).or_default() += 1;
        Some(follow_up)
    }
}

#[cfg(test)]
mod tests {
    use sim::{NodeId, Trace};

    use super::*;
    use crate::{Evidence, Outcome};

    fn point(sync: u32) -> CrashPoint {
        CrashPoint { node: NodeId::new(0), sync, whole: 0, tears: true }
    }

    /// A run of this cost that passes these syncs, each written as `(sync, kind)`.
    fn trial(cost: u64, points: &[(u32, u64)]) -> Trial {
        let mut trace = Trace::default();
        let crash = |&(sync, kind)| CrashCandidate { point: point(sync), kind, runs: 1, is_followed: true };
        trace.crash_points = points.iter().map(crash).collect();
        Trial { outcome: Outcome::Kept, evidence: Evidence::default(), trace, cost }
    }

    fn run(index: u64, syncs: &[u32]) -> FollowUp {
        FollowUp { index, crashes: syncs.iter().copied().map(point).collect() }
    }

    #[test]
    fn a_kind_is_tried_once_in_its_cheapest_run() {
        let mut follow_ups = FollowUps::default();
        follow_ups.record_run(&run(0, &[]), &trial(900, &[(1, 7), (50, 8)]), |_| true);
        follow_ups.record_run(&run(1, &[]), &trial(10, &[(2, 7)]), |_| true);
        assert_eq!(std::iter::from_fn(|| follow_ups.next()).collect::<Vec<_>>(), [run(1, &[2]), run(0, &[50])]);
    }

    #[test]
    fn a_chain_of_crashes_does_not_crowd_out_a_single_one() {
        let mut follow_ups = FollowUps::default();
        follow_ups.record_run(&run(0, &[]), &trial(100, &[(1, 1), (2, 2), (3, 3)]), |_| true);
        assert_eq!(follow_ups.next(), Some(run(0, &[1])));
        follow_ups.record_run(&run(0, &[1]), &trial(99, &[(4, 4)]), |_| true);
        assert_eq!(follow_ups.next(), Some(run(0, &[1, 4])));
        follow_ups.record_run(&run(0, &[1, 4]), &trial(98, &[(5, 5)]), |_| true);
        assert_eq!(std::iter::from_fn(|| follow_ups.next()).collect::<Vec<_>>(), [run(0, &[2])]);
    }

    #[test]
    fn a_crash_that_the_contract_forbids_is_not_tried() {
        let mut follow_ups = FollowUps::default();
        follow_ups.record_run(&run(0, &[]), &trial(10, &[(1, 7)]), |_| false);
        assert_eq!(follow_ups.next(), None);
    }

    #[test]
    fn what_is_new_after_a_crash_is_followed_up_while_the_budget_lasts() {
        let mut follow_ups = FollowUps::default();
        follow_ups.record_run(&run(0, &[]), &trial(100, &[(5, 1)]), |_| true);
        assert_eq!(follow_ups.next(), Some(run(0, &[5])));
        follow_ups.record_run(&run(0, &[5]), &trial(80, &[(4, 2), (6, 3)]), |_| true);
        assert_eq!(follow_ups.next(), Some(run(0, &[5, 6])));
        follow_ups.record_run(&run(0, &[5, 6]), &trial(80, &[(7, 4)]), |_| true);
        assert_eq!(follow_ups.next(), None);
    }
}
