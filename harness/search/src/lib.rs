//! Small worlds, searched whole: every run of a few nodes in which only so much goes wrong.
//!
//! Random schedules find what somebody thought of when they were drawn. Here nobody has to: of a cluster of three nodes and
//! three requests *all* runs are looked at, whatever the design of the learner's code is, those with the least trouble first.
//! So what is found is the shortest way to break a promise, and if nothing is found there is none of that size.
//!
//! Single messages interleave in too many ways. So only those runs are looked at that consist of **epochs**: something
//! happens at one node, messages go to and fro among the nodes that can reach each other, in rounds, and the rest is lost.
//! Nothing is under way between two epochs, so that situations that are alike are met as one. Most bugs of such protocols
//! need no more (the Heard-Of model: Charron-Bost and Schiper 2009; communication-closed rounds: Damian et al. 2019).
//! What lives from clocks, such as a lease, needs a world with time; that is [`sim::World`].
//!
//! - [`Small`]: the cluster, its requests, and what may go wrong how often.
//! - [`Rule`]: a promise, as something that is told one fact after another.
//! - [`look`]: both put together, for [`harness::exercise::Exercise::also`]; [`Runs`]: once for several checks.
//! - `epoch`: a run as a list of what may be left to chance, in letters for a token.
//! - `node`: what a handler does to a node; `memories`: by numbers; `answers`: each question asked once.
//! - `frontier`: which situations were reached, and which is next.
//! - `search`: all runs; `replay`: one of them, played again as it would really go, and told.
//! - `calm`: what comes of a situation if nothing goes wrong any more.

mod answers;
mod calm;
mod epoch;
mod frontier;
mod memories;
mod node;
mod replay;
mod rule;
mod search;
mod small;
#[cfg(test)]
mod tests;

use std::mem;
use std::sync::{Arc, OnceLock};

use explore::shrink::shrink;
use explore::{Failure, Finding, Look, Looked, Outcome, Schedule, Step, TokenError};
use harness::panics;
use harness::processes::{Nodes, Rule};
use sim::Protocol;

use epoch::Epoch;
use rule::Cast;
use search::Search;

pub use small::{About, At, Bounds, Calm, Poll, Small};

/// Looks at all runs of a small cluster for one that breaks `rule`.
pub fn look<X: Protocol, R: Rule<X>>(nodes: Nodes<X>, small: fn() -> Small<X>, rule: fn() -> R) -> impl Look {
    Runs::new(nodes, small, rule).about(rule)
}

/// All runs of a small cluster, looked at once for several checks.
///
/// They are looked at for one that breaks the rule of all these checks. It is then told by those whose own part of that rule it breaks.
pub struct Runs<X: Protocol, R> {
    nodes: Nodes<X>,
    small: fn() -> Small<X>,
    rule: fn() -> R,
    /// What came of it, and of a deep search.
    found: Arc<[OnceLock<Found>; 2]>,
}

/// A run that breaks the rule; or else where there is none, in words.
type Found = Result<String, Vec<Epoch>>;

impl<X: Protocol, R: Rule<X>> Runs<X, R> {
    /// Looks at nothing yet.
    pub fn new(nodes: Nodes<X>, small: fn() -> Small<X>, rule: fn() -> R) -> Self {
        Runs { nodes, small, rule, found: Arc::default() }
    }

    /// What a check has of it whose promise is this part of the rule.
    pub fn about(&self, part: fn() -> R) -> impl Look + use<X, R> {
        let Runs { nodes, small, rule, found } = self;
        Looking { runs: Runs { nodes: *nodes, small: *small, rule: *rule, found: found.clone() }, part }
    }

    /// Plays one run as it would really go: every life of a node is its own, and there is one clock for all.
    fn play(&self, path: &[Epoch], rule: fn() -> R, epochs_before: usize) -> Finding {
        let (outcome, failure) = self.told(path, rule, epochs_before);
        Finding::of(outcome, failure)
    }

    /// What comes of such a run, and the run.
    fn told(&self, path: &[Epoch], rule: fn() -> R, epochs_before: usize) -> (Outcome, Failure) {
        let small = (self.small)();
        let (bounds, mut told) = (small.bounds, replay::Told::new(small.configs.len(), small.roles));
        let mut cast = Cast::new(self.nodes, small, rule());
        let (_, panics) = panics::watch(|| replay::replay(&mut cast, path, bounds, &mut told));
        told.trace.end_run();
        let schedule = Schedule::Spelled(epoch::spell(path));
        let failure = Failure { schedule, entries: told.entries, entries_before: epochs_before, trace: told.trace };
        let outcome = match (panics.first(), told.breach) {
            (Some(panic), _) if panic.is_todo() => Outcome::NotImplemented(panic.told()),
            (Some(panic), _) => Outcome::Panicked(panic.told()),
            (None, Some(breach)) => Outcome::Broken(breach),
            (None, None) => Outcome::Kept,
        };
        (outcome, failure)
    }

    /// Looks at the cluster as it is; if `deep`, then with more and more trouble, as far as there is memory for it.
    fn run(&self, deep: bool, at: &mut dyn FnMut(Step)) -> Found {
        let bounds = (self.small)().bounds;
        if !deep {
            return self.run_within(bounds, at).map(|all| all.words);
        }
        let mut bounds = Bounds { situations: MOST_SITUATIONS, ..bounds };
        let mut all = self.run_within(bounds, at)?;
        while !all.is_cut_short && all.situations < ENOUGH {
            bounds.troubles += 1;
            let more = self.run_within(bounds, at)?;
            if more.situations == all.situations {
                break;
            }
            // What was looked at whole stands first, and then what there was no room for.
            let before = if more.is_cut_short { format!("{}; ", all.words) } else { String::new() };
            all = Through { words: before + &more.words, ..more };
        }
        Ok(all.words)
    }

    /// What seems to break the rule counts only if it does so again when nothing is taken for the same that only looks alike.
    fn run_within(&self, bounds: Bounds, at: &mut dyn FnMut(Step)) -> Result<Through, Vec<Epoch>> {
        let mut cast = Cast::new(self.nodes, (self.small)(), (self.rule)());
        let mut search = Search::new(&mut cast, bounds);
        for _ in 0..MOST_DOUBTS {
            let (found, panics) = panics::watch(|| search.next(&mut |situations| at(Step::Situations(situations))));
            let Some(path) = found.unwrap_or_else(|| panic!("a search ends with an answer: {panics:?}")) else { break };
            if !matches!(self.play(&path, self.rule, path.len()), Finding::Holds) {
                return Err(path);
            }
        }
        Ok(Through { words: search.told(), situations: search.situations(), is_cut_short: search.is_tired() })
    }
}

/// A search that has found nothing.
struct Through {
    /// Where it has looked, in words.
    words: String,
    situations: u64,
    /// Whether there was more to look at than it may.
    is_cut_short: bool,
}

/// A search with more trouble than one that has come through so many situations would take hours.
const ENOUGH: u64 = 20_000;

/// As many situations as there is memory for.
const MOST_SITUATIONS: usize = 1_000_000;

/// After so many runs that only seemed to break the rule a search is given up.
const MOST_DOUBTS: usize = 100;

struct Looking<X: Protocol, R> {
    runs: Runs<X, R>,
    part: fn() -> R,
}

impl<X: Protocol, R: Rule<X>> Looking<X, R> {
    /// What comes of a run that breaks the rule, without all that is not needed for it.
    fn shrunk(&self, path: &[Epoch], at: &mut dyn FnMut(Step)) -> Finding {
        let found = self.runs.play(path, self.part, path.len());
        if matches!(found, Finding::Holds) {
            return found;
        }
        let (found, before) = (mem::discriminant(&found), path.len());
        let breaks = |path: &[Epoch]| mem::discriminant(&self.runs.play(path, self.part, before)) == found;
        let some = |kept: &[usize]| kept.iter().map(|place| path[*place]).collect::<Vec<_>>();
        let mut path = some(&shrink(before, |kept| breaks(&some(kept))));
        let everybody = epoch::everybody((self.runs.small)().configs.len() as u8);
        for place in 0..path.len() {
            for simpler in epoch::SIMPLER {
                let mut candidate = path.clone();
                simpler(&mut candidate[place], everybody);
                if candidate[place] != path[place] && breaks(&candidate) {
                    path = candidate;
                }
            }
        }
        at(Step::Story);
        self.runs.play(&path, self.part, before)
    }
}

impl<X: Protocol, R: Rule<X>> Look for Looking<X, R> {
    fn examine(&self, deep: bool, at: &mut dyn FnMut(Step)) -> Looked {
        match self.runs.found[usize::from(deep)].get_or_init(|| self.runs.run(deep, at)) {
            Ok(told) => Looked { finding: Finding::Holds, at: told.clone() },
            Err(path) => Looked { finding: self.shrunk(path, at), at: String::new() },
        }
    }

    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError> {
        let small = (self.runs.small)();
        let path = epoch::read(steps)
            .filter(|path| epoch::fits(path, small.configs.len(), small.requests.len(), small.lies.len()));
        let path = path.ok_or(TokenError::OtherVersion)?;
        Ok(self.runs.told(&path, self.part, path.len()))
    }
}
