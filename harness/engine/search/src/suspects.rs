//! Decides which suspects are replayed.
//!
//! A *suspect* is a run that seems to break the promise with cached states. It is a *false alarm* if it keeps the
//! promise in its exact replay. That happens to code that reads a clock or random numbers, which may be correct. So a
//! false alarm neither fails a check nor ends a search. But replays take time, and their number is limited.
//!
//! Many false alarms mostly have few causes. So each suspect has a *kind*, and some replays are reserved for the first
//! suspect of each kind. A bug is then found however many false alarms of other kinds come before it.
//!
//! A search makes at most 1,000 replays. 400 are reserved for the first suspect of each kind, and 100 for the first
//! suspect of a global state. Suspects are of one kind if the same node shows the same wrong thing after the same
//! input. So false alarms of one kind hide no bug of another kind.

use std::hash::Hash;

use explore::{Gap, Gaps};
use sim::digest::Map;

/// How many replays are reserved for suspects that are the first of their kind.
const MAX_OF_NEW_KINDS: usize = 400;

/// How many are reserved for suspects that are the first of their global state, so that a few global states with many
/// suspects can't use up all replays.
const MAX_OF_NEW_STATES: usize = 100;

/// How many other suspects are replayed.
const MAX_OTHERS: usize = 500;

/// The replays of one search, whose suspects have kinds of type `K`.
pub(crate) struct ReplayBudget<K> {
    kinds: Map<K, ()>,
    of_new_states: usize,
    others: usize,
    unreplayed: u64,
}

/// The suspects of a search that has found no failure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct SuspectCounts {
    pub false_alarms: u64,
    pub unreplayed: u64,
}

impl<K: Eq + Hash> ReplayBudget<K> {
    pub fn new() -> Self {
        ReplayBudget { kinds: Map::default(), of_new_states: 0, others: 0, unreplayed: 0 }
    }

    /// Whether this suspect is to be replayed. It is counted in either case.
    pub fn admits(&mut self, kind: K, is_first_of_state: bool) -> bool {
        if self.kinds.len() < MAX_OF_NEW_KINDS && self.kinds.insert(kind, ()).is_none() {
            return true;
        }
        if is_first_of_state && self.of_new_states < MAX_OF_NEW_STATES {
            self.of_new_states += 1;
        } else if self.others < MAX_OTHERS {
            self.others += 1;
        } else {
            self.unreplayed += 1;
            return false;
        }
        true
    }

    /// The counts, given that no replay has confirmed its suspect.
    pub fn counts(&self) -> SuspectCounts {
        let replayed = self.kinds.len() + self.of_new_states + self.others;
        SuspectCounts { false_alarms: replayed as u64, unreplayed: self.unreplayed }
    }
}

impl SuspectCounts {
    pub fn gaps(self) -> Gaps {
        let counts = [(Gap::FalseAlarms, self.false_alarms), (Gap::Unreplayed, self.unreplayed)];
        counts.into_iter().filter(|(_, count)| *count > 0).map(|(gap, _)| gap).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replays_are_limited_and_a_new_kind_still_gets_one() {
        let mut budget = ReplayBudget::new();
        let replayed = (0..10_000).filter(|_| budget.admits(0, false)).count();
        assert_eq!(replayed, 1 + MAX_OTHERS);
        assert!(budget.admits(0, true) && budget.admits(1, false) && !budget.admits(1, false));
        (0..10_000).for_each(|kind| _ = budget.admits(kind, true));
        assert_eq!(budget.counts(), SuspectCounts { false_alarms: 1_000, unreplayed: 19_003 });
    }
}
