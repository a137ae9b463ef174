//! The generated runs and the searches of one promise.

use std::sync::Arc;

use explore::{Failure, Outcome, RunId, SearchEngine, Token, TokenError};
use worlds::promise::numbering::Generated;
use worlds::promise::runs::PromiseRuns;

/// A promise bound to the code that should keep it.
pub struct BoundPromise {
    /// The name of the promise.
    pub name: &'static str,
    pub(crate) runs: Arc<dyn PromiseRuns>,
    pub(crate) searches: Vec<Search>,
}

/// A search of a promise.
pub(crate) struct Search {
    pub name: &'static str,
    /// The check that lists it.
    pub check: &'static str,
    pub engine: Box<dyn SearchEngine>,
}

/// A spelled-out run begins with a prefix for the search that found it: nothing for the first search, `B-` for the
/// second.
pub(crate) fn search_prefix(position: usize) -> String {
    if position == 0 { String::new() } else { format!("{}-", char::from(b'A' + position as u8)) }
}

impl BoundPromise {
    pub(crate) fn of(name: &'static str, runs: Arc<dyn PromiseRuns>, searches: Vec<Search>) -> Self {
        BoundPromise { name, runs, searches }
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
    pub(crate) fn counts_for(&self) -> Vec<&'static str> {
        self.runs.checks().into_iter().chain(self.searches.iter().map(|search| search.check)).collect()
    }

    /// The search that has found a spelled-out run, and the steps without its prefix.
    fn search_of<'a>(&self, steps: &'a str) -> Option<(&Search, &'a str)> {
        self.searches.iter().enumerate().find_map(|(index, search)| {
            let own = steps.strip_prefix(&search_prefix(index));
            Some((search, own.filter(|own| !own.starts_with(|c: char| c.is_ascii_uppercase()))?))
        })
    }

    /// The check that has the run of a token.
    pub(crate) fn check_of(&self, token: &Token) -> &'static str {
        let check = match &token.schedule {
            RunId::Drawn { index, .. } => self.runs.check_of(*index),
            RunId::Spelled(steps) => self.search_of(steps).map(|(search, _)| search.check),
        };
        check.unwrap_or(self.name)
    }

    pub(crate) fn replay_search(&self, token: &Token) -> Result<(Outcome, Failure), TokenError> {
        let RunId::Spelled(steps) = &token.schedule else { return Err(TokenError::OtherVersion) };
        let (search, steps) = self.search_of(steps).ok_or(TokenError::OtherVersion)?;
        let (outcome, failure) = search.engine.replay(steps)?;
        Ok((outcome, Failure { schedule: token.schedule.clone(), ..failure }))
    }

    /// The token of the run that has the same numbers in this version.
    pub(crate) fn with_current_digest(&self, token: &Token) -> Token {
        token.with_current_digest(|seed, index| self.digest(seed, index))
    }
}
