//! Exhaustive search of small clusters: every run of a few nodes with a bounded number of disruptions.
//!
//! Random schedules find only what the author of their generator thought of. Here nobody has to think of anything. For
//! a cluster of three nodes and three requests, *all* runs are explored, whatever the design of the learner's code is.
//! Runs with the fewest disruptions come first. So a failure that is found is the shortest way to break a promise. If
//! nothing is found, the search says what it has covered, and names each bound at which it has dropped runs.
//!
//! Single messages interleave in too many ways. So the search explores only runs that consist of **exchanges**. In an
//! exchange, something happens at one node, the nodes that can reach each other exchange messages in rounds, and the
//! rest is lost. No message is in flight between two exchanges, so equal global states can be merged. That is enough
//! for most bugs of such protocols (the Heard-Of model: Charron-Bost and Schiper 2009; communication-closed rounds:
//! Damian et al. 2019). Anything that depends on clocks, such as a lease, needs a world with time: [`sim::World`].
//!
//! - [`SmallCluster`]: the cluster, its requests, and what may go wrong how often; [`Settings`]: ordered links.
//! - [`Monitor`]: a promise that is checked one fact after another.
//! - [`exhaustive`]: combines both, for [`exercise::table::Check::search`].
//! - [`SharedSearch`]: one search for several checks.
//! - `exchange`: a run as a list of choices, encoded in letters for a token.
//! - `node`: what a handler does to a node; `states`: numbers for node states; `cache`: their outcomes, so that a
//!   handler runs once for each state and input; `model`: the exercise and its rule, in terms of such numbers.
//! - `frontier`: which global states were reached, and which is next.
//! - `search`: all runs; `replay`: one run, played again as it would really go, and described.
//! - `suspects`: which runs that seem to fail are replayed; `coverage`: what a search has covered, and what not.
//! - `recovery`: how a global state continues if there are no more faults.
//! - [`against_adversary`]: some deep runs in place of all short ones. The `adversary` chooses their `moves` on a
//!   `board`.
//! - [`RandomWalks`]: many random runs of replicas. The exercise steers each [`Walk`], and its [`Oracle`] judges it.
//!
//! A run of the adversary or of a random walk is a list of *moves*. Each is one event at one node: a request, a
//! delivery, a timeout, a crash or a restart.
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the crates share.
//!
//! Random walks use the same numbered states as the search. When a step uses the disk in a rare way, many different
//! endings follow it. A violation counts only if a replay with real times shows it too.
//!
//! # Messages of a node to itself
//!
//! The limits are those of the simulator: 20,000 events at one instant, and 10,000 messages in flight. Beyond them a
//! run fails with the same violation. In one step, every 10 messages after the first 100 count as a handler call.

mod adversary;
mod adversary_search;
mod board;
mod cache;
mod coverage;
mod exchange;
mod frontier;
mod model;
mod moves;
mod node;
mod node_set;
mod random_walks;
mod recovery;
mod replay;
mod search;
mod settings;
mod small;
mod states;
mod suspects;
#[cfg(test)]
mod tests;
mod walk;

use std::mem;
use std::sync::{Arc, OnceLock};

use explore::shrink::shrink;
use explore::{Failure, Finding, Gaps, Outcome, RunId, RunProgress, SearchEngine, SearchResult, TokenError};
use runtime::panics;
use sim::Protocol;
use worlds::processes::{Monitor, Nodes};

use coverage::{Coverage, Finished};
use exchange::Exchange;
use model::TypedModel;
use search::Search;

pub use adversary::{AdversaryStep, Opening};
pub use adversary_search::against_adversary;
pub use random_walks::{RandomWalks, WalkKind};
pub use settings::Settings;
pub use small::{About, At, Bounds, Poll, Recovery, SmallCluster};
pub use walk::{Blame, Oracle, Suspect, Walk, WalkResult};

/// Searches all runs of a small cluster for one that breaks `rule`.
pub fn exhaustive<X: Protocol, R: Monitor<X>>(
    nodes: Nodes<X>,
    small: fn() -> SmallCluster<X>,
    rule: fn() -> R,
) -> impl SearchEngine {
    SharedSearch::new(nodes, small, rule).about(rule)
}

/// As [`exhaustive`], with closures and further settings.
pub fn dyn_exhaustive<X: Protocol, R: Monitor<X>>(
    nodes: Nodes<X>,
    small: impl Fn() -> SmallCluster<X> + Send + Sync + 'static,
    rule: impl Fn() -> R + Send + Sync + 'static,
    settings: Settings,
) -> impl SearchEngine {
    let rule: Make<R> = Arc::new(rule);
    let runs = ClusterRuns { nodes, small: Arc::new(small), rule: rule.clone(), settings };
    PartSearch { runs, found: Arc::default(), part: rule }
}

/// All runs of a small cluster, searched once for several checks.
///
/// The search looks for a run that breaks the combined rule of all these checks. A check reports that run if the run
/// breaks the check's own part of the rule. Otherwise the search has ended too early to say anything about that part,
/// and the check searches again for its part alone.
pub struct SharedSearch<X: Protocol, R> {
    nodes: Nodes<X>,
    small: fn() -> SmallCluster<X>,
    rule: fn() -> R,
    /// The results of the normal search and of the deep search.
    found: Arc<[OnceLock<SharedResult>; 2]>,
}

/// A run that breaks the rule, or else what was searched. A deep search that has stopped at a limit comes after the
/// last one that has finished.
type SharedResult = Result<Vec<Coverage>, Vec<Exchange>>;

impl<X: Protocol, R: Monitor<X>> SharedSearch<X, R> {
    /// Prepares the search without running it.
    pub fn new(nodes: Nodes<X>, small: fn() -> SmallCluster<X>, rule: fn() -> R) -> Self {
        SharedSearch { nodes, small, rule, found: Arc::default() }
    }

    /// The search for a check whose promise is this part of the rule.
    pub fn about(&self, part: fn() -> R) -> impl SearchEngine + use<X, R> {
        let SharedSearch { nodes, small, rule, found } = self;
        let runs = ClusterRuns {
            nodes: *nodes,
            small: Arc::new(*small),
            rule: Arc::new(*rule),
            settings: Settings::default(),
        };
        PartSearch { runs, found: found.clone(), part: Arc::new(part) }
    }
}

type Make<T> = Arc<dyn Fn() -> T + Send + Sync>;

/// The runs of a small cluster, and the rule that judges them.
struct ClusterRuns<X: Protocol, R> {
    nodes: Nodes<X>,
    small: Make<SmallCluster<X>>,
    rule: Make<R>,
    settings: Settings,
}

impl<X: Protocol, R: Monitor<X>> ClusterRuns<X, R> {
    /// Plays one run as it would really go: every boot of a node starts afresh, and all nodes share one clock.
    fn play(&self, path: &[Exchange], rule: &Make<R>, exchanges_before: usize) -> Finding {
        let (outcome, failure) = self.play_and_record(path, rule, exchanges_before);
        Finding::of(outcome, failure)
    }

    /// Plays one run, and returns its outcome and the run itself.
    fn play_and_record(&self, path: &[Exchange], rule: &Make<R>, exchanges_before: usize) -> (Outcome, Failure) {
        let small = (self.small)();
        let bounds = small.bounds;
        let mut record = replay::RunRecord::new(small.configs.len(), small.roles);
        let mut model = TypedModel::new(self.nodes, small, rule());
        let (_, panics) = panics::watch(|| replay::replay(&mut model, path, bounds, self.settings, &mut record));
        outcome_of(record, panics.first(), exchange::encode_path(path), exchanges_before)
    }

    /// Searches the cluster within its bounds, and beyond them if `deep`.
    fn run(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> SharedResult {
        if deep {
            return self.run_deep(MAX_DEEP_WORK, on_progress);
        }
        self.run_within((self.small)().bounds, u64::MAX, on_progress).map(|all| vec![all])
    }

    /// Searches the cluster again and again, each time with one more disruption. All these searches share `work_left`.
    fn run_deep(&self, mut work_left: u64, on_progress: &mut dyn FnMut(RunProgress)) -> SharedResult {
        let mut bounds = (self.small)().bounds.with_max_states(MAX_STATES_IN_MEMORY);
        let mut all = self.run_within(bounds, work_left, on_progress)?;
        while all.finished == Finished::All
            && all.state_count < ENOUGH_STATES
            && bounds.max_disruptions() < MAX_DEEP_DISRUPTIONS
        {
            work_left = work_left.saturating_sub(all.work);
            bounds = bounds.with_max_disruptions(bounds.max_disruptions() + 1);
            let more = self.run_within(bounds, work_left, on_progress)?;
            if more.finished != Finished::All {
                return Ok(vec![all, more]);
            }
            if more.state_count == all.state_count {
                break;
            }
            all = more;
        }
        Ok(vec![all])
    }

    /// A run that seems to break the rule counts only if it also breaks it in a replay, where similar states are not
    /// merged.
    fn run_within(
        &self,
        bounds: Bounds,
        max_work: u64,
        on_progress: &mut dyn FnMut(RunProgress),
    ) -> Result<Coverage, Vec<Exchange>> {
        let mut model = TypedModel::new(self.nodes, (self.small)(), (self.rule)());
        let (search, panics) = panics::watch(|| Search::new(&mut model, bounds, self.settings, max_work));
        let mut search = search.unwrap_or_else(|| panic!("a search can begin: {panics:?}"));
        loop {
            let (found, panics) =
                panics::watch(|| search.next(&mut |state_count| on_progress(RunProgress::States(state_count))));
            let Some(path) = found.unwrap_or_else(|| panic!("a search ends with an answer: {panics:?}")) else {
                return Ok(search.coverage());
            };
            if !matches!(self.play(&path, &self.rule, path.len()), Finding::Holds) {
                return Err(path);
            }
            on_progress(RunProgress::States(search.state_count()));
        }
    }
}

/// The outcome of a run that was played, and the run itself.
fn outcome_of(
    mut record: replay::RunRecord,
    panic: Option<&panics::Panic>,
    steps: String,
    entries_before: usize,
) -> (Outcome, Failure) {
    record.trace.end_run();
    let schedule = RunId::Spelled(steps);
    let failure = Failure { schedule, entries: record.entries, entries_before, trace: record.trace };
    let outcome = match (panic, record.violation) {
        (Some(panic), _) => Outcome::of_panic(panic.clone()),
        (None, Some(violation)) => Outcome::Broken(violation),
        (None, None) => Outcome::Kept,
    };
    (outcome, failure)
}

/// A deep search allows no further disruption once it has this many global states,
/// because the next search would take hours.
const ENOUGH_STATES: u64 = 20_000;

/// The limit on the [work](Search::work) of a deep search, which is about half a minute. Where each further disruption
/// adds only a few global states, the limits on those are far away.
const MAX_DEEP_WORK: u64 = 400_000_000;

/// Disruptions are counted in a byte, and the search looks two ahead. A count that wrapped around would never end.
const MAX_DEEP_DISRUPTIONS: u8 = u8::MAX - 2;

/// A deep check gives the adversary and the random walks this many times their usual budget.
const DEEP_FACTOR: usize = 10;

/// How many global states fit into memory.
const MAX_STATES_IN_MEMORY: usize = 1_000_000;

/// One check's use of a shared search. `part` makes the monitor for that check's own promise.
struct PartSearch<X: Protocol, R> {
    runs: ClusterRuns<X, R>,
    /// As in [`SharedSearch`].
    found: Arc<[OnceLock<SharedResult>; 2]>,
    part: Make<R>,
}

impl<X: Protocol, R: Monitor<X>> PartSearch<X, R> {
    /// The finding for a run that breaks the rule, shrunk to what is needed.
    fn shrunk(&self, path: &[Exchange], on_progress: &mut dyn FnMut(RunProgress)) -> Finding {
        let found = self.runs.play(path, &self.part, path.len());
        if matches!(found, Finding::Holds) {
            return found;
        }
        let found = mem::discriminant(&found);
        let before = path.len();
        let mut breaks = |path: &[Exchange]| {
            on_progress(RunProgress::Aside);
            mem::discriminant(&self.runs.play(path, &self.part, before)) == found
        };
        let some = |kept: &[usize]| kept.iter().map(|index| path[*index]).collect::<Vec<_>>();
        let mut path = some(&shrink(before, |kept| breaks(&some(kept))));
        let all_nodes = node_set::all_nodes((self.runs.small)().configs.len() as u8);
        for index in 0..path.len() {
            for simplify in exchange::SIMPLIFICATIONS {
                let mut candidate = path.clone();
                simplify(&mut candidate[index], all_nodes);
                if candidate[index] != path[index] && breaks(&candidate) {
                    path = candidate;
                }
            }
        }
        on_progress(RunProgress::Story);
        self.runs.play(&path, &self.part, before)
    }
}

impl<X: Protocol, R: Monitor<X>> SearchEngine for PartSearch<X, R> {
    fn examine(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> SearchResult {
        self.examine_with_gaps(deep, on_progress).0
    }

    fn examine_with_gaps(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> (SearchResult, Option<Gaps>) {
        explore::not_in_a_browser!();
        let found = match self.found[usize::from(deep)].get_or_init(|| self.runs.run(deep, on_progress)) {
            Err(path) if matches!(self.runs.play(path, &self.part, path.len()), Finding::Holds) => {
                ClusterRuns { rule: self.part.clone(), small: self.runs.small.clone(), ..self.runs }
                    .run(deep, on_progress)
            }
            shared => shared.clone(),
        };
        match found {
            Ok(searches) => {
                let at = searches.iter().map(Coverage::to_string).collect::<Vec<_>>().join("; ");
                let gaps = searches.into_iter().flat_map(|coverage| coverage.gaps).collect();
                (SearchResult { finding: Finding::Holds, at }, Some(gaps))
            }
            Err(path) => (SearchResult { finding: self.shrunk(&path, on_progress), at: String::new() }, None),
        }
    }

    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError> {
        let small = (self.runs.small)();
        let path = exchange::decode_path(steps)
            .filter(|path| exchange::fits(path, small.configs.len(), small.requests.len(), small.lies.len()));
        let path = path.ok_or(TokenError::OtherVersion)?;
        Ok(self.runs.play_and_record(&path, &self.part, path.len()))
    }
}
