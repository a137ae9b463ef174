//! The interface between the grader and the simulated environment of an exercise. A [`World`] runs a schedule of
//! requests and faults against the learner's code, and returns a history. A [`Rule`] judges that history.

use std::fmt;
use std::sync::Arc;

use explore::{Evidence, Lowered, Resolved, Schedule, Verdict, Violation};
use runtime::async_run::Played;
use sim::crash_point::CrashPoint;
use sim::wait::Wait;
use sim::{Seed, Trace};

use super::scenario::Scenario;

/// The environment in which a schedule is played.
pub trait World: Send + Sync + 'static {
    /// The set-up of a schedule: policies, sizes. `Debug` must show all of it, because it is used to tell schedules
    /// apart.
    type Setup: Clone + fmt::Debug + 'static;
    /// A fault or a step of the workload, with its description.
    type Entry: Clone + fmt::Debug + fmt::Display + 'static;
    /// The history of a run, which the rules judge.
    type History: 'static;

    /// Plays a schedule. All randomness comes from `seed`.
    fn play(&self, seed: Seed, schedule: &Schedule<Self::Setup, Self::Entry>) -> Played<Self::History>;

    /// Plays a schedule without making the texts that only a story needs, if that is faster.
    fn play_quietly(&self, seed: Seed, schedule: &Schedule<Self::Setup, Self::Entry>) -> Played<Self::History> {
        self.play(seed, schedule)
    }

    /// For how long the nodes [wait](sim::wait) in a run of this schedule, if the world has nodes.
    fn waits(&self, _seed: Seed, _schedule: &Schedule<Self::Setup, Self::Entry>) -> Vec<Wait> {
        Vec::new()
    }

    /// The entry for one more crash in this schedule, if the promise of this name must still hold with it.
    fn crash(
        &self,
        _promise: &str,
        _schedule: &Schedule<Self::Setup, Self::Entry>,
        _point: CrashPoint,
    ) -> Option<Self::Entry> {
        None
    }

    /// The schedule with one number made smaller, if it has that number. Right code has to pass it too. Other numbers
    /// than counts and values are asked for only by promises that hold whatever a player
    /// does (`exercise::table::Check::invariant`).
    fn lowered(
        &self,
        _schedule: &Schedule<Self::Setup, Self::Entry>,
        _number: Lowered,
    ) -> Option<Schedule<Self::Setup, Self::Entry>> {
        None
    }

    /// When an entry begins, in milliseconds, if it says so. A story lists its steps in that order.
    fn start_ms(&self, _entry: &Self::Entry) -> Option<u64> {
        None
    }

    /// The time, in milliseconds, and the lane of an entry's event in this run, such as its request. A story draws it.
    fn place_of(&self, _entry: &Self::Entry, _trace: &Trace) -> Option<(u64, sim::Lane)> {
        None
    }

    /// The actual effect of an entry in this run, if that depends on what the code under test does.
    fn resolved(&self, _entry: &Self::Entry, _trace: &Trace) -> Option<Resolved> {
        None
    }

    /// The faults of this run that are none of these entries, each with its time in milliseconds. A story lists them
    /// too.
    fn implied_faults(&self, _entries: &[Self::Entry], _trace: &Trace) -> Vec<(u64, String)> {
        Vec::new()
    }

    /// Whether a violation shows damage, and not only a habit that leads to it. A run that does is reported in preference.
    fn shows_harm(&self, _violation: &Violation) -> bool {
        true
    }

    /// The schedule with the end of its faults at this time, or as soon after it as its entries allow, and with all
    /// that follows moved up. It is `None` unless that is sooner, and right code passes it too.
    fn with_faults_over(
        &self,
        _schedule: &Schedule<Self::Setup, Self::Entry>,
        _at_ms: u64,
    ) -> Option<Schedule<Self::Setup, Self::Entry>> {
        None
    }

    /// Identifies a schedule in a token. The default hashes its data, so a token survives a change of wording.
    fn digest(&self, schedule: &Schedule<Self::Setup, Self::Entry>) -> u32 {
        schedule.digest()
    }

    /// The runs that promises get beside those of their own generators.
    fn scenarios(&self) -> Vec<Scenario<Self::Setup, Self::Entry>> {
        Vec::new()
    }

    /// Gives the requests among these entries [plain values](tell::plain_values), for a story.
    fn replace_odd_values(&self, _entries: Vec<&mut Self::Entry>) {}
}

/// The function that judges whether a run has kept a promise. It reads the history `S`, and counts evidence.
pub type Rule<S> = fn(&S, &mut Evidence) -> Verdict;

/// A [`Rule`] that may be a closure, for an exercise that is made while its program runs.
pub type DynRule<S> = Arc<dyn Fn(&S, &mut Evidence) -> Verdict + Send + Sync>;
