//! The state that a check keeps for tables in the style of versions 0.2.0 and 0.3.0.
//!
//! In such a table, a promise says how many runs it has, and each scenario *claims* some of their indices, such as
//! `0..4`. The method `under` moves the row that was added last to another check. The course's own tables use neither.

use crate::promise::numbering::{Claim, RunSelection, Runs};
use crate::promise::released::Released;

/// The indices that the scenarios of one promise have claimed.
#[derive(Default)]
pub(crate) struct Claims {
    /// The number of runs that the scenarios share.
    pub numbered: u64,
    scenarios: Vec<(&'static str, Claim)>,
    pub last: Option<Added>,
}

/// The kind of row that was added to a check last.
#[derive(Clone, Copy)]
pub(crate) enum Added {
    Scenario,
    Search,
    Extremes { first: usize },
    Triggered,
}

impl Claims {
    /// The number of runs of a scenario that is being added; `None` if it claims indices.
    pub fn count(&mut self, scenario: &'static str, runs: Runs) -> Option<u64> {
        self.last = Some(Added::Scenario);
        match runs.0 {
            RunSelection::Count(count) => Some(count),
            RunSelection::Indices(claim) => {
                self.scenarios.push((scenario, claim));
                None
            }
        }
    }

    pub fn added_search(&mut self) {
        self.last = Some(Added::Search);
    }

    pub fn added_extremes(&mut self, first: usize) {
        self.last = Some(Added::Extremes { first });
    }

    pub fn added_triggered(&mut self) {
        self.last = Some(Added::Triggered);
    }

    /// The runs that were claimed, or else those from the file. Scenarios share the indices like the arms of a `match`:
    /// the first that fits draws the run, and the last one takes all others.
    ///
    /// # Panics
    ///
    /// If there are claims without numbered runs, or the other way round.
    pub fn or(self, promise: &str, released: Released) -> Released {
        let Claims { numbered, scenarios, .. } = self;
        assert!(
            numbered > 0 || scenarios.is_empty(),
            "the scenarios of `{promise}` give indices, so it needs `numbered`"
        );
        assert!(numbered == 0 || !scenarios.is_empty(), "no scenario of `{promise}` has run 0");
        if numbered == 0 {
            return released;
        }
        let run_at = move |index| {
            let (name, _) = scenarios.iter().find(|(_, claims)| claims(index)).or(scenarios.last())?;
            Some((*name, index))
        };
        Released { runs: numbered, run_at: Box::new(run_at), ..released }
    }
}
