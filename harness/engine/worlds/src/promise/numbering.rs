//! Which scenario of a promise draws the run with an index, and which indices a check has.
//!
//! It is the same for schedules and for generated values.
//!
//! *Released* runs have indices that earlier versions have fixed, and a *deep* check (`--deep`) makes many more runs
//! than a normal one.

use std::ops::Range;

use explore::Options;
use sim::choice::Fnv;

use super::released::{Released, RunAt};

/// How many indices the name of a scenario gives it. No `--deep` run needs as many.
const INDICES: u64 = 100_000;

/// The hash of the name selects one of `BLOCKS` blocks of indices, which are numbered from `FIRST_BLOCK`.
const FIRST_BLOCK: u64 = 1_000;
const BLOCKS: u64 = 9_000;

/// The runs that one generator of a check makes without `--deep`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Generated {
    /// The name of the scenario; `None` for the runs of the promise that `released_runs.txt` lists.
    pub scenario: Option<&'static str>,
    /// The indices of the runs, as tokens have them.
    pub indices: Range<u64>,
}

/// How many [`runs`] a scenario has in a normal check.
pub struct Runs(pub u64);

/// This many runs in a normal check. The scenario's generator gets a different [number](super::scenario::Draw::index) for each.
pub fn runs(count: u64) -> Runs {
    Runs(count)
}

/// The kind of a scenario, which decides whether a deep check gives it further runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// Its runs are much alike, whatever the seed.
    Scripted,
    /// It gets a share of the further runs.
    Random,
}

/// A scenario of a promise, without its generator.
pub struct Row {
    /// The name of the scenario.
    pub name: &'static str,
    /// Whether a deep check gives it further runs.
    pub depth: Depth,
    /// The check that lists it.
    pub check: &'static str,
    /// How many runs it has in a normal check.
    pub runs: u64,
}

impl Row {
    /// The indices that its name gives it. They lie above those of every [`Scenario`](super::scenario::Scenario).
    fn block(&self) -> Range<u64> {
        let mut hash = Fnv::new();
        hash.bytes(self.name.as_bytes());
        let first = (FIRST_BLOCK + hash.finish() % BLOCKS) * INDICES;
        first..first + INDICES
    }
}

/// A scenario with its indices.
struct Numbered {
    row: Row,
    /// The indices that it was released with.
    released: Vec<u64>,
}

impl Numbered {
    /// The released runs that a normal check still has.
    fn released_runs(&self) -> impl Iterator<Item = u64> {
        self.released.iter().copied().take(self.row.runs as usize)
    }

    /// The other runs of a normal check.
    fn new_runs(&self) -> Range<u64> {
        let first = self.row.block().start;
        first..first + self.row.runs.saturating_sub(self.released.len() as u64)
    }

    fn runs(&self) -> impl Iterator<Item = u64> {
        self.released_runs().chain(self.new_runs())
    }
}

/// The scenarios of one promise, and their indices.
pub struct Numbering {
    scenarios: Vec<Numbered>,
    released_count: u64,
    released_at: RunAt,
}

impl Numbering {
    /// `extremes` are the names and the first indices of the promise's extreme scenarios.
    ///
    /// # Panics
    ///
    /// If two scenarios have the same indices.
    pub fn new(promise: &str, rows: Vec<Row>, released: Released, extremes: &[(&str, u64)]) -> Self {
        let blocks: Vec<_> =
            rows.iter().map(|row| (row.name, row.block().start)).chain(extremes.iter().copied()).collect();
        for (position, (name, first)) in blocks.iter().enumerate() {
            let clashes = |(other, its_first): &(&str, u64)| other == name || its_first == first;
            assert!(
                !blocks[..position].iter().any(clashes),
                "`{name}` of `{promise}` has the indices of another scenario: rename it"
            );
        }
        let mut scenarios: Vec<Numbered> = rows.into_iter().map(|row| Numbered { row, released: Vec::new() }).collect();
        for index in 0..released.runs {
            let name = (released.run_at)(index).map(|(name, _)| name);
            if let Some(scenario) = scenarios.iter_mut().find(|scenario| Some(scenario.row.name) == name) {
                scenario.released.push(index);
            }
        }
        Numbering { scenarios, released_count: released.runs, released_at: released.run_at }
    }

    /// How many runs `released_runs.txt` gives the promise.
    pub fn released_count(&self) -> u64 {
        self.released_count
    }

    /// The position of the scenario that draws the run with this index, and the number that its generator gets. A
    /// further run of a released scenario is one of its usual runs with other random numbers, so it has no faults that
    /// those can't have.
    pub fn scenario_at(&self, index: u64) -> Option<(usize, u64)> {
        let has_it = |Numbered { row, .. }: &Numbered| row.block().contains(&index);
        let Some(position) = self.scenarios.iter().position(has_it) else {
            let (name, number) = (self.released_at)(index)?;
            return Some((self.scenarios.iter().position(|scenario| scenario.row.name == name)?, number));
        };
        let Numbered { row, released } = &self.scenarios[position];
        let nth = index - row.block().start;
        match (nth as usize).checked_rem(released.len()) {
            Some(usual) => self.scenario_at(released[usual]),
            None => Some((position, nth)),
        }
    }

    /// The check that lists the scenario of a run.
    pub fn check_of(&self, index: u64) -> Option<&'static str> {
        self.scenario_at(index).map(|(position, _)| self.scenarios[position].row.check)
    }

    /// The runs that plays and extreme scenarios begin with: the released ones, or else all.
    pub fn usual(&self) -> Vec<u64> {
        let mut released: Vec<u64> = self.scenarios.iter().flat_map(|scenario| scenario.released.clone()).collect();
        released.sort_unstable();
        if released.is_empty() { self.scenarios.iter().flat_map(Numbered::runs).collect() } else { released }
    }

    fn listed_by(&self, check: &str) -> impl Iterator<Item = &Numbered> {
        self.scenarios.iter().filter(move |scenario| scenario.row.check == check)
    }

    /// The indices of a check's runs, in the order in which they are made. That is the order of the table, except that
    /// the released runs take turns, by their indices, where the first of their scenarios stands.
    pub fn runs_of(&self, check: &str, options: Options) -> Vec<u64> {
        let scenarios: Vec<&Numbered> = self.listed_by(check).collect();
        let first_released = scenarios.iter().position(|it| !it.released.is_empty()).unwrap_or(scenarios.len());
        let (before, after) = scenarios.split_at(first_released);
        let mut released: Vec<u64> = after.iter().flat_map(|scenario| scenario.released_runs()).collect();
        released.sort_unstable();
        let mut indices: Vec<u64> = before.iter().flat_map(|scenario| scenario.new_runs()).collect();
        indices.extend(released);
        indices.extend(after.iter().flat_map(|scenario| scenario.new_runs()));
        let further = options.schedules(indices.len() as u64) - indices.len() as u64;
        indices.extend(self.further_runs(check).take(further as usize));
        indices
    }

    /// The runs that a normal check adds when its own have lacked some evidence: as many again for each `round`,
    /// from 0. Only random scenarios have any, because another run of a scripted one would be the same.
    pub fn spare_runs(&self, check: &str, round: usize) -> Vec<u64> {
        if !self.listed_by(check).any(|scenario| scenario.row.depth == Depth::Random) {
            return Vec::new();
        }
        let count = self.runs_of(check, Options::default()).len();
        self.further_runs(check).skip(round * count).take(count).collect()
    }

    /// The runs beyond those of a normal check. Its random scenarios take turns, or all if it has no random one.
    fn further_runs(&self, check: &str) -> impl Iterator<Item = u64> {
        let mut scenarios: Vec<&Numbered> = self.listed_by(check).filter(|it| it.runs().next().is_some()).collect();
        if scenarios.iter().any(|scenario| scenario.row.depth == Depth::Random) {
            scenarios.retain(|scenario| scenario.row.depth == Depth::Random);
        }
        let firsts: Vec<u64> = scenarios.into_iter().map(|scenario| scenario.new_runs().end).collect();
        (0..).map_while(move |nth: usize| Some(firsts[nth.checked_rem(firsts.len())?] + (nth / firsts.len()) as u64))
    }

    /// The checks that list the scenarios.
    pub fn checks(&self) -> impl Iterator<Item = &'static str> {
        self.scenarios.iter().map(|scenario| scenario.row.check)
    }

    /// The name of each scenario that a check lists, and its indices in a normal check.
    pub fn scenarios_of(&self, check: &str) -> Vec<(&'static str, Vec<u64>)> {
        self.listed_by(check).map(|scenario| (scenario.row.name, scenario.runs().collect())).collect()
    }

    /// The released runs, and the new runs of each scenario.
    pub fn generated(&self) -> Vec<Generated> {
        let released = Generated { scenario: None, indices: 0..self.released_count };
        let new = self.scenarios.iter().map(|it| Generated { scenario: Some(it.row.name), indices: it.new_runs() });
        [released].into_iter().chain(new).filter(|runs| !runs.indices.is_empty()).collect()
    }
}
