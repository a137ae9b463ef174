//! Runs in which each fault waits for what the nodes do: "as soon as n2 leads, it reaches only n4".
//!
//! A schedule has fixed times, so it reaches a deep situation only with the timeouts that its author had in mind. A
//! search suits any design, but ends after a few elections and two commands. These runs fill the gap. Like a search,
//! they are the same for every seed.
//!
//! - `plots`: generates the script of a run (a *plot*), which is a list of steps (*cues*).
//! - `director`: carries out the cues, and judges what the nodes do.
//! - `effects`: lists what the cues have brought about, for the story of a failure.

mod director;
mod effects;
mod plots;

use std::mem::discriminant;
use std::sync::{Arc, Mutex};

use explore::shrink::shrink;
use explore::{Failure, Finding, Outcome, RunId, RunProgress, SearchEngine, SearchResult, TokenError, Verdict};
use harness::exercise::World as _;
use harness::processes::{Cluster, Nodes};
use sim::host::Host;
use sim::{Seed, World};

use crate::raft::invariants::Invariant;
use crate::raft::world::{CONFIG, Consensus};
use director::Requirements;
use effects::Effects;
pub use plots::Faults;
use plots::{Cue, Plot};

/// How many plots a normal check plays, and how many a deep check does.
const PLOTS: u64 = 160;
const DEEP_PLOTS: u64 = 8_000;

/// The directed runs of an exercise. Each check reports the first plot in which its own promise is broken.
pub struct DirectedRuns {
    nodes: Nodes<Consensus>,
    faults: Faults,
    shared: Arc<Mutex<Shared>>,
}

impl DirectedRuns {
    /// Prepares the runs without playing them.
    pub fn of(nodes: Nodes<Consensus>, faults: Faults) -> Self {
        use Invariant::{Committed, Complete, Kept, Majority, Matching, OneCommand, OneLeader, OneVote, Order, Votes};
        let remaining = match faults {
            Faults::Network => Requirements {
                invariants: &[
                    Votes, OneLeader, Complete, Kept, Matching, Order, Majority, Committed, OneCommand, OneVote,
                ],
                progress: false,
            },
            Faults::NetworkAndCrashes => Requirements { invariants: Invariant::all(false), progress: true },
            Faults::WithShortLogs => Requirements { invariants: &[], progress: true },
        };
        let shared = Shared { checks: Vec::new(), played: 0, broken: Vec::new(), remaining };
        DirectedRuns { nodes, faults, shared: Arc::new(Mutex::new(shared)) }
    }

    /// The runs for a check of these invariants.
    pub fn checking(&self, invariants: &'static [Invariant]) -> impl SearchEngine + use<> {
        self.requiring(Requirements { invariants, progress: false })
    }

    /// The runs for the check that no majority gets stuck.
    pub fn checking_progress(&self) -> impl SearchEngine + use<> {
        self.requiring(Requirements { invariants: &[], progress: true })
    }

    fn requiring(&self, requirements: Requirements) -> Directed {
        self.shared.lock().expect("nothing has run yet").checks.push(requirements);
        Directed { nodes: self.nodes, faults: self.faults, requirements, shared: Arc::clone(&self.shared) }
    }
}

/// The results of the plots so far. A plot is played once for all checks that have not failed yet.
struct Shared {
    /// The requirements of every check that has directed runs.
    checks: Vec<Requirements>,
    /// How many plots were played.
    played: u64,
    /// The requirements of each check that has failed, and the number of the plot.
    broken: Vec<(Requirements, u64)>,
    /// The requirements of all other checks together.
    remaining: Requirements,
}

impl Shared {
    fn broken_in(&self, requirements: Requirements) -> Option<u64> {
        self.broken.iter().find(|(broken, _)| *broken == requirements).map(|(_, number)| *number)
    }

    /// Notes that the current plot breaks these requirements. Later plots are not checked for them, because a run stops
    /// at its first violation, which would hide those of other checks.
    fn set_aside(&mut self, requirements: Requirements) {
        self.broken.push((requirements, self.played));
        let invariants: Vec<Invariant> = self
            .remaining
            .invariants
            .iter()
            .copied()
            .filter(|invariant| !requirements.invariants.contains(invariant))
            .collect();
        // Invariants are static, because a search copies them all the time. This leaks a few bytes, once for each
        // check.
        self.remaining =
            Requirements { invariants: invariants.leak(), progress: self.remaining.progress && !requirements.progress };
    }
}

/// The reason for playing a plot. Only a report needs a trace.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Verdict,
    Report,
}

/// The directed runs of one check.
#[derive(Clone)]
struct Directed {
    nodes: Nodes<Consensus>,
    faults: Faults,
    requirements: Requirements,
    shared: Arc<Mutex<Shared>>,
}

/// One directed run.
struct DirectedRun {
    nodes: Nodes<Consensus>,
    faults: Faults,
    requirements: Requirements,
    effects: Effects,
}

impl Cluster for DirectedRun {
    type Protocol = Consensus;
    type Setup = usize;
    type Entry = Cue;
    type History = Verdict;

    fn setup(&self, plot: &Plot, seed: Seed) -> sim::Setup {
        sim::Setup { clients: vec!["clients".to_owned()], ..sim::Setup::of(seed, plot.setup) }
    }

    fn host(&self, plot: &Plot) -> Box<dyn Host<Consensus>> {
        (self.nodes)(vec![CONFIG; plot.setup])
    }

    fn script(&self, plot: &Plot, world: &mut World<Consensus>) -> Verdict {
        director::direct(&plot.entries, self.faults, self.requirements, &self.effects, world)
    }
}

impl Directed {
    /// Plays these cues of the plot with this number. The run's name is the number, and then the indices of the cues.
    fn run(&self, number: u64, kept: &[usize], purpose: Purpose) -> (Outcome, Failure) {
        let whole = self.faults.plot(number);
        let seed = Seed::new(number);
        let part = Plot { entries: kept.iter().map(|index| whole.entries[*index].clone()).collect(), ..whole };
        // A quiet run records no trace, and is faster. But it does not know how old a held message is, so a plot that
        // releases messages always runs with a trace.
        let is_quiet = purpose == Purpose::Verdict && !part.entries.contains(&Cue::Release);
        let Directed { nodes, faults, requirements, .. } = *self;
        let run = DirectedRun { nodes, faults, requirements, effects: Effects::default() };
        let played = if is_quiet { run.play_quietly(seed, &part) } else { run.play(seed, &part) };
        let trial = played.judge(|verdict, _| verdict.clone());
        let schedule = RunId::Spelled(kept.iter().fold(number.to_string(), |name, index| format!("{name}-{index}")));
        // A report merges entries that are alike, but the order of these lines matters. So they are one entry.
        let lines = trial.trace.events.last().map_or_else(Vec::new, |last| run.effects.lines(last.at_us / 1_000));
        let entries = if lines.is_empty() { Vec::new() } else { vec![lines.join("\n")] };
        (trial.outcome, Failure { schedule, entries, entries_before: whole.entries.len(), trace: trial.trace })
    }

    /// The first of so many plots in which this check's promise is broken.
    fn first_to_fail(&self, plots: u64, report_progress: &mut dyn FnMut(RunProgress)) -> Option<u64> {
        let mut shared = self.shared.lock().expect("a run catches the panics of its nodes");
        while shared.played < plots && shared.broken_in(self.requirements).is_none() {
            let number = shared.played;
            let all = Vec::from_iter(0..self.faults.plot(number).entries.len());
            let mut fails = |requirements| {
                report_progress(RunProgress::Aside);
                Directed { requirements, ..self.clone() }.run(number, &all, Purpose::Verdict).0 != Outcome::Kept
            };
            // One run tests all requirements together. Only if it fails is the plot repeated to find whose they are.
            if fails(shared.remaining) {
                for requirements in shared.checks.clone() {
                    if shared.broken_in(requirements).is_none() && fails(requirements) {
                        shared.set_aside(requirements);
                    }
                }
            }
            shared.played += 1;
        }
        shared.broken_in(self.requirements).filter(|number| *number < plots)
    }

    /// The shrunk failure of a plot, if it fails.
    fn failure(&self, number: u64, report_progress: &mut dyn FnMut(RunProgress)) -> Option<Finding> {
        let mut kind = |kept: &[usize]| {
            report_progress(RunProgress::Aside);
            discriminant(&self.run(number, kept, Purpose::Verdict).0)
        };
        let all: Vec<usize> = (0..self.faults.plot(number).entries.len()).collect();
        let found = kind(&all);
        if found == discriminant(&Outcome::Kept) {
            return None;
        }
        let kept = shrink(all.len(), |kept| kind(kept) == found);
        report_progress(RunProgress::Story);
        Some(match self.run(number, &kept, Purpose::Report) {
            (Outcome::Kept, failure) => Finding::NotDeterministic(failure),
            (outcome, failure) => Finding::of(outcome, failure),
        })
    }
}

impl SearchEngine for Directed {
    fn examine(&self, deep: bool, at: &mut dyn FnMut(RunProgress)) -> SearchResult {
        let plots = if deep { DEEP_PLOTS } else { PLOTS };
        match self.first_to_fail(plots, at) {
            Some(number) => {
                SearchResult { finding: self.failure(number, at).unwrap_or(Finding::Holds), at: String::new() }
            }
            None => SearchResult {
                finding: Finding::Holds,
                at: format!("{plots} runs whose faults wait for what the nodes do"),
            },
        }
    }

    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError> {
        let numbers: Result<Vec<usize>, _> = steps.split('-').map(str::parse).collect();
        let Ok([number, kept @ ..]) = numbers.as_deref() else { return Err(TokenError::OtherVersion) };
        let cues = self.faults.plot(*number as u64).entries.len();
        let fits = kept.iter().all(|index| *index < cues);
        fits.then(|| self.run(*number as u64, kept, Purpose::Report)).ok_or(TokenError::OtherVersion)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::scenarios::Searches;

    /// A token names a plot by its number.
    #[test]
    fn every_number_keeps_its_plot() {
        let digests: Vec<u32> = (0..8_000).map(|number| Faults::NetworkAndCrashes.plot(number).digest()).collect();
        assert_eq!(explore::data::digest(&digests), 0x1499_2053, "new plots need new numbers");
    }

    #[test]
    fn every_invariant_that_ends_the_runs_is_reported_by_a_check() {
        let searches = Searches::of(harness::processes::remote);
        crate::raft::table(&searches);
        for runs in [&searches.directed, &searches.directed_without_crashes, &searches.directed_with_short_logs] {
            let Shared { checks, remaining, .. } = &*runs.shared.lock().unwrap();
            let is_reported = |invariant| checks.iter().any(|check| check.invariants.contains(invariant));
            assert!(remaining.invariants.iter().all(is_reported));
            assert_eq!(checks.iter().any(|check| check.progress), remaining.progress);
        }
    }
}
