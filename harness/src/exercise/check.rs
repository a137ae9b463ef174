//! A check: the generated runs and the searches of one promise.

use std::sync::Arc;

use explore::{Failure, Outcome, RunId, SearchEngine, Token, TokenError};

use super::numbering::Generated;
use super::runs::Generator;

/// A promise bound to the code that should keep it.
pub struct Check {
    /// The name of the promise.
    pub name: &'static str,
    pub(super) runs: Arc<dyn Generator>,
    pub(super) searches: Vec<Search>,
}

/// A search of a promise.
pub(crate) struct Search {
    pub name: &'static str,
    /// The check that lists it.
    pub check: &'static str,
    pub look: Box<dyn SearchEngine>,
}

/// A spelled-out run begins with a mark for the search that found it: nothing for the first search, `B-` for the
/// second.
pub(super) fn mark(look: usize) -> String {
    if look == 0 { String::new() } else { format!("{}-", char::from(b'A' + look as u8)) }
}

impl Check {
    pub(super) fn of(name: &'static str, runs: Arc<dyn Generator>, searches: Vec<Search>) -> Self {
        Check { name, runs, searches }
    }

    /// The runs of each of the check's generators.
    pub fn generated(&self) -> Vec<Generated> {
        self.runs.generated()
    }

    /// The names of the searches that test the promise. A token names a search by its position here.
    pub fn searches(&self) -> impl Iterator<Item = &'static str> {
        self.searches.iter().map(|search| search.name)
    }

    /// Identifies what the check draws for a seed and an index. Nothing is run.
    pub fn digest(&self, seed: u64, index: u64) -> u32 {
        self.runs.digest(seed, index)
    }

    /// The checks that the scenarios and searches of this promise count for.
    pub(super) fn counts_for(&self) -> Vec<&'static str> {
        self.runs.checks().into_iter().chain(self.searches.iter().map(|search| search.check)).collect()
    }

    pub(super) fn searched(&self, token: &Token) -> Result<(Outcome, Failure), TokenError> {
        let RunId::Spelled(steps) = &token.schedule else { return Err(TokenError::OtherVersion) };
        let own = |(place, Search { look, .. }): (usize, &Search)| {
            let own = steps.strip_prefix(&mark(place)).filter(|own| !own.starts_with(|c: char| c.is_ascii_uppercase()));
            Some(look.replay(own?))
        };
        let (outcome, failure) = self.searches.iter().enumerate().find_map(own).ok_or(TokenError::OtherVersion)??;
        Ok((outcome, Failure { schedule: token.schedule.clone(), ..failure }))
    }

    /// The token of the run that has the same numbers in this version.
    pub(crate) fn by_numbers(&self, token: &Token) -> Token {
        token.by_numbers(|seed, index| self.digest(seed, index))
    }
}
