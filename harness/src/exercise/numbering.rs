//! Which scenario of a promise draws the run with an index, and which indices count for a check.
//!
//! It is the same for schedules and for generated values.

use std::ops::{Range, RangeFrom, RangeInclusive};

use explore::Options;
use sim::choice::Fnv;

/// How many indices the name of a scenario gives it. No `--deep` run needs as many.
const INDICES: u64 = 100_000;

/// The runs that one generator of a check makes without `--deep`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Generated {
    /// The name of the scenario; `None` for the numbered runs of the promise.
    pub scenario: Option<&'static str>,
    /// The indices of the runs, as tokens have them.
    pub indices: Range<u64>,
}

/// Which runs a scenario has in a normal check: [`runs`], or some of the [numbered](super::Spec::numbered) ones.
pub struct Runs(Which);

enum Which {
    Counted(u64),
    Numbered(Box<dyn Fn(u64) -> bool + Send + Sync>),
}

/// This many runs. Their indices follow from the scenario's name, so a released name stays. Its generator is
/// given numbers that count from zero, and go on in a deep check.
pub fn runs(count: u64) -> Runs {
    Runs(Which::Counted(count))
}

/// The [numbered](super::Spec::numbered) runs whose index is like this. A range or a list of indices converts to the same.
pub fn when(is_meant: impl Fn(u64) -> bool + Send + Sync + 'static) -> Runs {
    Runs(Which::Numbered(Box::new(is_meant)))
}

macro_rules! runs_from {
    ($($indices:ty),+) => {$(
        impl From<$indices> for Runs {
            fn from(indices: $indices) -> Runs {
                when(move |index| indices.contains(&index))
            }
        }
    )+};
}
runs_from!(Range<u64>, RangeFrom<u64>, RangeInclusive<u64>);

impl<const N: usize> From<[u64; N]> for Runs {
    fn from(indices: [u64; N]) -> Runs {
        when(move |index| indices.contains(&index))
    }
}

/// What a deep check does with a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Depth {
    /// Its runs are much alike, whatever the seed.
    Scripted,
    /// It gets a share of the further runs.
    Random,
    /// The one generator of a [`Promise`](super::Promise). It is asked for higher indices.
    Whole,
}

/// A scenario of a promise, without its generator.
pub(super) struct Row {
    pub name: &'static str,
    pub depth: Depth,
    /// The check that it counts for.
    pub under: &'static str,
    pub runs: Runs,
}

impl Row {
    /// The indices that its name gives it. They lie above those of every [`Scenario`](super::Scenario).
    fn block(&self) -> Range<u64> {
        let mut hash = Fnv::new();
        hash.bytes(self.name.as_bytes());
        let first = (1_000 + hash.finish() % 9_000) * INDICES;
        first..first + INDICES
    }

    /// How many runs it has, unless they are numbered.
    fn count(&self) -> Option<u64> {
        if let Runs(Which::Counted(count)) = self.runs { Some(count) } else { None }
    }

    /// Whether it asks for the numbered run with this index.
    fn claims(&self, index: u64) -> bool {
        matches!(&self.runs, Runs(Which::Numbered(is_meant)) if is_meant(index))
    }
}

/// The scenarios of one promise, and their indices.
pub(super) struct Numbering {
    /// For each numbered run, the place of the row that draws it.
    numbered: Vec<usize>,
    rows: Vec<Row>,
}

impl Numbering {
    /// The rows of a promise that has `numbered` runs. `others` are the names and the first indices of its extreme
    /// scenarios.
    ///
    /// # Panics
    ///
    /// If two scenarios have the same indices, or the numbered runs have no scenario.
    pub fn new(promise: &str, numbered: u64, rows: Vec<Row>, others: &[(&str, u64)]) -> Self {
        let blocks: Vec<_> =
            rows.iter().map(|row| (row.name, row.block().start)).chain(others.iter().copied()).collect();
        for (place, (one, first)) in blocks.iter().enumerate() {
            let clashes = |(other, its_first): &(&str, u64)| other == one || its_first == first;
            assert!(
                !blocks[..place].iter().any(clashes),
                "`{one}` of `{promise}` has the indices of another scenario: rename it"
            );
        }
        assert!(
            numbered > 0 || rows.iter().all(|row| row.count().is_some()),
            "the scenarios of `{promise}` give indices, so it needs `numbered`"
        );
        let rows = Numbering { numbered: Vec::new(), rows };
        let place =
            |index| rows.numbered_row(index).unwrap_or_else(|| panic!("no scenario of `{promise}` has run {index}"));
        Numbering { numbered: (0..numbered).map(place).collect(), ..rows }
    }

    /// A promise with one generator for all its runs.
    pub fn whole(promise: &'static str, count: u64) -> Self {
        let row = Row { name: "own", depth: Depth::Whole, under: promise, runs: (0..).into() };
        Numbering { numbered: vec![0; count as usize], rows: vec![row] }
    }

    /// How many numbered runs there are.
    pub fn numbered(&self) -> u64 {
        self.numbered.len() as u64
    }

    fn numbered_row(&self, index: u64) -> Option<usize> {
        let last = || self.rows.iter().rposition(|row| row.count().is_none());
        self.rows.iter().position(|row| row.claims(index)).or_else(last)
    }

    /// The indices of a row's runs in a normal check.
    fn indices(&self, place: usize) -> Vec<u64> {
        match self.rows[place].count() {
            Some(count) => self.rows[place].block().take(count as usize).collect(),
            None => (0..).zip(&self.numbered).filter(|(_, row)| **row == place).map(|(index, _)| index).collect(),
        }
    }

    /// The place of the row that draws the run with this index, and the number that its generator is given. A further
    /// run of a numbered row is one of its usual runs with other random numbers, so it has no faults that those can't have.
    pub fn row_at(&self, index: u64) -> Option<(usize, u64)> {
        let Some(place) = self.rows.iter().position(|row| row.depth != Depth::Whole && row.block().contains(&index))
        else {
            return Some((self.numbered_row(index)?, index));
        };
        let (row, usual) = (&self.rows[place], self.indices(place));
        let nth = index - row.block().start;
        Some((place, if row.count().is_some() { nth } else { usual[(nth as usize).checked_rem(usual.len())?] }))
    }

    /// The runs that plays and extreme scenarios begin with: the numbered ones, or else all.
    pub fn usual(&self) -> Vec<u64> {
        match self.numbered.len() {
            0 => (0..self.rows.len()).flat_map(|place| self.indices(place)).collect(),
            count => (0..count as u64).collect(),
        }
    }

    /// The indices of the runs that count for a check, in the order in which they are made.
    pub fn under(&self, check: &str, options: Options) -> Vec<u64> {
        let places = || (0..self.rows.len()).filter(|place| self.rows[*place].under == check);
        let first_numbered = self.rows.iter().position(|row| row.count().is_none()).unwrap_or(self.rows.len());
        let counted = |is_early: bool| {
            let is_meant =
                move |place: &usize| self.rows[*place].count().is_some() && (*place < first_numbered) == is_early;
            places().filter(is_meant).flat_map(|place| self.indices(place))
        };
        let numbered = (0..).zip(&self.numbered).filter(|(_, place)| self.rows[**place].under == check);
        let mut indices: Vec<u64> =
            counted(true).chain(numbered.map(|(index, _)| index)).chain(counted(false)).collect();
        let further = options.schedules(indices.len() as u64) - indices.len() as u64;
        indices.extend(self.further(check).take(further as usize));
        indices
    }

    /// The runs that a normal check adds when its own have lacked some evidence: as many again for each `round`, from 0.
    /// Only random scenarios have any, because another run of a scripted one would be the same.
    pub fn spare(&self, check: &str, round: usize) -> Vec<u64> {
        if !self.rows.iter().any(|row| row.under == check && row.depth == Depth::Random) {
            return Vec::new();
        }
        let count = self.under(check, Options::default()).len();
        self.further(check).skip(round * count).take(count).collect()
    }

    /// The runs beyond those of a normal check. Its random scenarios take turns, or all if it has no random one.
    fn further(&self, check: &str) -> impl Iterator<Item = u64> {
        let has_runs = |(place, row): &(usize, &Row)| row.under == check && !self.indices(*place).is_empty();
        let mut rows: Vec<&Row> = self.rows.iter().enumerate().filter(has_runs).map(|(_, row)| row).collect();
        if rows.iter().any(|row| row.depth == Depth::Random) {
            rows.retain(|row| row.depth == Depth::Random);
        }
        let first = |row: &Row| match row.depth {
            Depth::Whole => self.numbered.len() as u64,
            _ => row.block().start + row.count().unwrap_or(0),
        };
        let firsts: Vec<u64> = rows.into_iter().map(first).collect();
        (0..).map_while(move |nth: usize| Some(firsts[nth.checked_rem(firsts.len())?] + (nth / firsts.len()) as u64))
    }

    /// The checks that the rows count for.
    pub fn checks(&self) -> impl Iterator<Item = &'static str> {
        self.rows.iter().map(|row| row.under)
    }

    /// The name of each scenario that counts for a check, and its indices in a normal check.
    pub fn scenarios_under(&self, check: &str) -> Vec<(&'static str, Vec<u64>)> {
        let rows = self.rows.iter().enumerate().filter(|(_, row)| row.under == check);
        rows.map(|(place, row)| (row.name, self.indices(place))).collect()
    }

    /// The numbered runs, and those of each other scenario.
    pub fn generated(&self) -> Vec<Generated> {
        let numbered = Generated { scenario: None, indices: 0..self.numbered() };
        let counted = self.rows.iter().filter_map(|row| {
            let first = row.block().start;
            Some(Generated { scenario: Some(row.name), indices: first..first + row.count()? })
        });
        [numbered].into_iter().filter(|it| !it.indices.is_empty()).chain(counted).collect()
    }
}
