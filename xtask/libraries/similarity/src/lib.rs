//! Finds which submissions are alike, and where. This is the only part of grading a class that has to be optimised, so
//! it is a crate of its own.
//!
//! - [`tokens`]: what is left of a source when names, comments and formatting don't count.
//! - [`fingerprint`]: the few hashes that stand for it.
//! - [`index`]: which sources have which fingerprints.
//! - [`regions`]: the passages that two sources share.
//!
//! Start at [`compare`]. The result says where to look. It says nothing about why two texts are alike: a short or
//! dictated solution has one natural form, friends learn from the same book, and two authors may never have heard of
//! each other.
//!
//! Every exercise is compared separately, and what everybody was given is left out: the stub, the contract, and what
//! more than half of a larger class has. Sources are never compared pair by pair. An index from fingerprints to sources
//! is walked once, so pairs with nothing in common cost nothing.
//!
//! Two sources count as alike if they share at least [`Options::share`]. That threshold was measured on the code of
//! this course, which is model-written. A mutant of a reference solution, which is a copy with one passage changed,
//! shares more than 0.7 with it. Solutions written for another design stay below the threshold. Variants that rework
//! another solution's text share more, and are found, as they should be.
//! `cargo run -p similarity --example separation` measures it again.

pub mod fingerprint;
pub mod index;
pub mod regions;
#[cfg(test)]
mod tests;
pub mod tokens;

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet};

use serde::{Deserialize, Serialize};
use system::threads::{cores, parallel};

use self::fingerprint::{Fingerprint, grams, winnow};
use self::index::Index;
pub use self::regions::{Lines, Region};
use self::tokens::Tokens;

/// The size from which a class counts as larger. In a smaller class, nothing is treated as common.
const LARGER_CLASS: usize = 20;

/// An exercise, with everybody's source of it.
#[derive(Clone, Debug, Default)]
pub struct Exercise<'a> {
    /// The id of the exercise.
    pub id: &'a str,
    /// What everybody was given: the stub, the contract.
    pub given: Vec<&'a str>,
    /// The name and the text of each submission, once per submission.
    pub sources: Vec<(&'a str, &'a str)>,
}

/// The thresholds for what is reported.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Options {
    /// Two sources are alike if at least this fraction of the fingerprints of either is shared, from 0 to 1.
    pub share: f64,
    /// Two sources must also share at least this many fingerprints, because a handful can be a coincidence.
    pub shared: usize,
    /// Fingerprints that more than this fraction of a larger class has are common to the class, and left out.
    pub common: f64,
    /// The most pairs for which regions are found. The other pairs are only counted.
    pub most: usize,
}

impl Default for Options {
    fn default() -> Self {
        Options { share: 0.4, shared: 8, common: 0.5, most: 200 }
    }
}

/// Which submissions are alike.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Similarities {
    /// The pairs, the most alike first.
    pub pairs: Vec<Pair>,
    /// How many pairs there are besides, none of them more alike than these.
    pub more: usize,
    /// The code that was left out because so many submissions have it.
    pub common: Vec<Common>,
}

/// Two submissions that are alike in some exercise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Pair {
    /// The name that comes first in order.
    pub one: String,
    /// The name of the other submission.
    pub other: String,
    /// The exercises in which they are alike, the most alike first.
    pub exercises: Vec<Alike>,
}

/// How two sources of one exercise are alike.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Alike {
    /// The exercise.
    pub exercise: String,
    /// How many fingerprints both have.
    pub shared: usize,
    /// How many fingerprints the first source has, and what fraction of them is shared.
    pub one: Share,
    /// How many fingerprints the second source has, and what fraction of them is shared.
    pub other: Share,
    /// The length, in tokens, of the longest run that is the same in both.
    pub longest_run: usize,
    /// The passages that they have in common, in the order of the first source.
    pub regions: Vec<Region>,
}

/// The fingerprints of a source.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Share {
    /// How many fingerprints there are, not counting given and common ones.
    pub fingerprints: usize,
    /// The fraction of the fingerprints that is shared, from 0 to 1.
    pub share: f64,
}

/// Code that so many students of a class have that it means nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Common {
    /// The exercise.
    pub exercise: String,
    /// How many fingerprints were left out.
    pub fingerprints: usize,
    /// How many sources were compared.
    pub sources: usize,
}

impl Alike {
    /// The greater of both shares. If a text is copied into something longer, all of the shorter text is still shared.
    pub fn share(&self) -> f64 {
        self.one.share.max(self.other.share)
    }

    /// The sort key: whole percents, then the amount of shared text. Of two pairs that are equally alike, the longer
    /// one says more.
    fn rank(&self) -> (Reverse<u64>, Reverse<usize>) {
        (Reverse((self.share() * 100.0).round() as u64), Reverse(self.shared))
    }
}

impl Pair {
    /// The share of the exercise in which they are most alike.
    pub fn share(&self) -> f64 {
        self.exercises.first().map_or(0.0, Alike::share)
    }

    fn rank(&self) -> impl Ord + use<> {
        let shared: usize = self.exercises.iter().map(|alike| alike.shared).sum();
        let most = self.exercises.first().map(|alike| alike.rank().0);
        (most, Reverse(shared), self.one.clone(), self.other.clone())
    }
}

/// Finds the submissions that are alike. The same sources give the same result, in whatever order they come.
pub fn compare(exercises: &[Exercise], options: &Options) -> Similarities {
    let found = parallel(cores(), exercises, |exercise| compare_exercise(exercise, options));
    let mut pairs: BTreeMap<(&str, &str), Vec<Alike>> = BTreeMap::new();
    let mut common = Vec::new();
    let mut left_out = Vec::new();
    for (exercise, found) in exercises.iter().zip(found) {
        if !found.left_out.common_hashes.is_empty() {
            let exercise = exercise.id.to_owned();
            let fingerprints = found.left_out.common_hashes.len();
            common.push(Common { exercise, fingerprints, sources: found.sources });
        }
        left_out.push(found.left_out);
        for (one, other, alike) in found.alike {
            pairs.entry((one, other)).or_default().push(alike);
        }
    }
    let mut pairs: Vec<Pair> = pairs.into_iter().map(|(names, exercises)| pair(names, exercises)).collect();
    pairs.sort_by_cached_key(Pair::rank);
    let more = pairs.len().saturating_sub(options.most);
    pairs.truncate(options.most);
    let pairs = parallel(cores(), &pairs, |pair| with_regions(pair, exercises, &left_out));
    Similarities { pairs, more, common }
}

fn pair((one, other): (&str, &str), mut exercises: Vec<Alike>) -> Pair {
    exercises.sort_by_key(Alike::rank);
    Pair { one: one.to_owned(), other: other.to_owned(), exercises }
}

/// What does not count in an exercise.
struct LeftOut {
    /// The grams that everybody was given.
    given: HashSet<u64>,
    /// The fingerprints that are common to the class.
    common_hashes: HashSet<u64>,
}

/// A source, split into tokens and fingerprinted.
struct Source {
    tokens: Tokens,
    grams: Vec<u64>,
    fingerprints: Vec<Fingerprint>,
}

impl Source {
    fn of(text: &str, given: &HashSet<u64>) -> Source {
        let tokens = Tokens::of(text);
        let grams = grams(&tokens);
        let fingerprints = winnow(&grams, given);
        Source { tokens, grams, fingerprints }
    }

    /// Each fingerprint once, in order.
    fn set(&self) -> Vec<u64> {
        let mut set: Vec<u64> = self.fingerprints.iter().map(|fingerprint| fingerprint.hash).collect();
        set.sort_unstable();
        set.dedup();
        set
    }

    fn side(&self) -> regions::Side<'_> {
        regions::Side { tokens: &self.tokens, grams: &self.grams, fingerprints: &self.fingerprints }
    }
}

/// What is alike in an exercise.
struct ExerciseMatches<'a> {
    /// How many sources were compared.
    sources: usize,
    /// Two names in order, and how their sources are alike.
    alike: Vec<(&'a str, &'a str, Alike)>,
    left_out: LeftOut,
}

fn compare_exercise<'a>(exercise: &Exercise<'a>, options: &Options) -> ExerciseMatches<'a> {
    let given: HashSet<u64> = exercise.given.iter().flat_map(|text| grams(&Tokens::of(text))).collect();
    let mut sources = exercise.sources.clone();
    sources.sort_unstable();
    let sets: Vec<Vec<u64>> = sources.iter().map(|(_, text)| Source::of(text, &given).set()).collect();
    let is_large = sets.len() >= LARGER_CLASS;
    let index = Index::of(&sets, if is_large { (options.common * sets.len() as f64) as usize } else { sets.len() });
    let mut alike = Vec::new();
    for (one, other, shared) in index.pairs().filter(|(_, _, shared)| *shared >= options.shared) {
        let share = |position: usize| {
            let fingerprints = index.counted(position);
            Share { fingerprints, share: shared as f64 / fingerprints as f64 }
        };
        let exercise = exercise.id.to_owned();
        let regions = Vec::new();
        let found = Alike { exercise, shared, one: share(one), other: share(other), longest_run: 0, regions };
        if found.share() >= options.share {
            alike.push((sources[one].0, sources[other].0, found));
        }
    }
    ExerciseMatches {
        sources: sets.len(),
        alike,
        left_out: LeftOut { given, common_hashes: index.into_common_hashes() },
    }
}

fn with_regions(pair: &Pair, exercises: &[Exercise], left_out: &[LeftOut]) -> Pair {
    let mut pair = pair.clone();
    for alike in &mut pair.exercises {
        let index = exercises.iter().position(|exercise| exercise.id == alike.exercise);
        let index = index.expect("a pair is found in an exercise that was compared");
        let LeftOut { given, common_hashes } = &left_out[index];
        let source = |name: &str| {
            let mut sources = exercises[index].sources.iter();
            let (_, text) = sources.find(|(who, _)| *who == name).expect("a pair is made of two that were compared");
            let mut source = Source::of(text, given);
            // Remove these after the choice, which is how they were found. Choosing again would pick other fingerprints
            // in the same passage.
            source.fingerprints.retain(|fingerprint| !common_hashes.contains(&fingerprint.hash));
            source
        };
        let one = source(&pair.one);
        let other = source(&pair.other);
        let counts = |gram: u64| !given.contains(&gram) && !common_hashes.contains(&gram);
        let shared = regions::shared(one.side(), other.side(), &counts);
        alike.longest_run = shared.longest_run;
        alike.regions = shared.regions;
    }
    pair
}
