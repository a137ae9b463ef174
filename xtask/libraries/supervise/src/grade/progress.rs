//! How far all the processes of a deep check have got, in one line.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The counts of a deep check. None of them ever goes down.
#[derive(Debug, Default)]
pub(super) struct DeepProgress {
    checks: usize,
    finished: BTreeSet<CheckId>,
    work: BTreeMap<CheckId, Work>,
}

/// The id of an exercise, and the name of one of its checks.
type CheckId = (String, String);

#[derive(Clone, Copy, Debug, Default)]
struct Work {
    schedules: u64,
    states: u64,
}

impl DeepProgress {
    pub fn of_checks(checks: usize) -> Self {
        DeepProgress { checks, ..DeepProgress::default() }
    }

    /// Takes note of how much a check has done so far.
    pub fn advance(&mut self, exercise: &str, check: &str, schedules: u64, states: u64) {
        let work = self.work.entry((exercise.to_owned(), check.to_owned())).or_default();
        work.schedules = work.schedules.max(schedules);
        work.states = work.states.max(states);
    }

    pub fn finish(&mut self, exercise: &str, check: &str) {
        self.finished.insert((exercise.to_owned(), check.to_owned()));
    }
}

impl fmt::Display for DeepProgress {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let schedules: u64 = self.work.values().map(|work| work.schedules).sum();
        write!(out, "deep check: {} of {} checks finished, {schedules} schedules", self.finished.len(), self.checks)?;
        match self.work.values().map(|work| work.states).sum::<u64>() {
            0 => Ok(()),
            states => write!(out, ", {states} states"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_line_adds_up_all_checks_and_never_starts_over() {
        let mut progress = DeepProgress::of_checks(3);
        progress.advance("raft", "elects", 40, 0);
        assert_eq!(progress.to_string(), "deep check: 0 of 3 checks finished, 40 schedules");
        progress.advance("paxos", "elects", 2, 700);
        progress.finish("raft", "elects");
        // A check that the machine has interrupted begins again.
        progress.advance("paxos", "elects", 0, 0);
        assert_eq!(progress.to_string(), "deep check: 1 of 3 checks finished, 42 schedules, 700 states");
    }
}
