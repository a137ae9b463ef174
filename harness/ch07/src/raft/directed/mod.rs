//! Runs in which each fault waits for what the nodes do: "as soon as n2 leads, it reaches only n4".
//!
//! A schedule has fixed times, so it reaches a deep situation only with the timeouts that its author had in mind. A
//! search suits any design, but ends after a few elections and two commands. These runs fill the gap. Like a search,
//! they are the same for every seed.
//!
//! - `plots`: the cues of a run, and how they are drawn.
//! - `director`: carries out the cues, and judges what the nodes do.

mod director;
mod plots;

use std::mem::discriminant;

use explore::shrink::shrink;
use explore::{Failure, Finding, Look, Looked, Outcome, Schedule, Step, TokenError, Verdict};
use harness::exercise::World as _;
use harness::processes::{Cluster, Nodes};
use sim::host::Host;
use sim::{Choice, World};

use super::workload::{CONFIG, Consensus};
use plots::{Cue, Plot, plot};

/// How many plots a check plays, and a deep one.
const PLOTS: u64 = 160;
const DEEP_PLOTS: u64 = 8_000;

/// The directed runs of these nodes.
pub struct Directed(pub Nodes<Consensus>);

impl Cluster for Directed {
    type Protocol = Consensus;
    type Setup = usize;
    type Entry = Cue;
    type Seen = Verdict;

    fn setup(&self, plot: &Plot, choice: Choice) -> sim::Setup {
        sim::Setup { clients: vec!["clients".to_owned()], ..sim::Setup::of(choice, plot.setup) }
    }

    fn host(&self, plot: &Plot) -> Box<dyn Host<Consensus>> {
        self.0(vec![CONFIG; plot.setup])
    }

    fn script(&self, plot: &Plot, world: &mut World<Consensus>) -> Verdict {
        director::direct(&plot.entries, world)
    }
}

impl Directed {
    /// Plays these cues of the plot with this number. The run's name is the number, and then the places of the cues.
    fn run(&self, number: u64, kept: &[usize], is_told: bool) -> (Outcome, Failure) {
        let (whole, choice) = (plot(number), Choice::new(number));
        let part = Plot { entries: kept.iter().map(|place| whole.entries[*place].clone()).collect(), ..whole };
        // A quiet world does not know how old a held message is.
        let is_quiet = !is_told && !part.entries.contains(&Cue::Release);
        let played = if is_quiet { self.play_quietly(choice, &part) } else { self.play(choice, &part) };
        let trial = played.judge(|verdict, _| verdict.clone());
        let schedule = Schedule::Spelled(kept.iter().fold(number.to_string(), |name, place| format!("{name}-{place}")));
        // A report merges entries that are alike, but the order of cues matters. So they are one entry.
        let entries = vec![part.entries.iter().map(Cue::to_string).collect::<Vec<_>>().join("\n")];
        (trial.outcome, Failure { schedule, entries, entries_before: whole.entries.len(), trace: trial.trace })
    }

    /// The shrunk failure of a plot, if it fails.
    fn failure(&self, number: u64, at: &mut dyn FnMut(Step)) -> Option<Finding> {
        let mut kind = |kept: &[usize]| {
            at(Step::Aside);
            discriminant(&self.run(number, kept, false).0)
        };
        let all: Vec<usize> = (0..plot(number).entries.len()).collect();
        let found = kind(&all);
        if found == discriminant(&Outcome::Kept) {
            return None;
        }
        let kept = shrink(all.len(), |kept| kind(kept) == found);
        at(Step::Story);
        Some(match self.run(number, &kept, true) {
            (Outcome::Kept, failure) => Finding::NotDeterministic(failure),
            (outcome, failure) => Finding::of(outcome, failure),
        })
    }
}

impl Look for Directed {
    fn examine(&self, deep: bool, at: &mut dyn FnMut(Step)) -> Looked {
        let plots = if deep { DEEP_PLOTS } else { PLOTS };
        let finding = (0..plots).find_map(|number| self.failure(number, at)).unwrap_or(Finding::Holds);
        Looked { finding, at: format!("{plots} runs whose faults wait for what the nodes do") }
    }

    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError> {
        let numbers: Result<Vec<usize>, _> = steps.split('-').map(str::parse).collect();
        let Ok([number, kept @ ..]) = numbers.as_deref() else { return Err(TokenError::OtherVersion) };
        let cues = plot(*number as u64).entries.len();
        let fits = kept.iter().all(|place| *place < cues);
        fits.then(|| self.run(*number as u64, kept, true)).ok_or(TokenError::OtherVersion)
    }
}
