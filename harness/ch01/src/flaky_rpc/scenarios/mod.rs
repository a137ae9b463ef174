//! The scenarios of `flaky_rpc`, and their building blocks.
//!
//! A scenario generates the schedule of one run: the client's policy, the calls that it must make, and the faults that
//! their attempts meet. Its `Draw` holds the index of the run and its random numbers.

pub mod attempts;
pub mod budget;
pub mod examples;
pub mod keys;
pub mod late;
pub mod mixed;
pub mod outages;
pub mod waits;

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::contract::*;
use super::world::MAX_ROUND_TRIP_MS;
use super::world::schedule::{Entry, Fate, Setup};

/// A schedule of this exercise.
pub type Schedule = explore::Schedule<Setup, Entry>;

/// How long the contract lets a client be used, in milliseconds.
const LIFETIME_MS: u64 = LIFE_MINUTES * 60_000;

/// A policy under which a call has time for a good number of attempts.
const GENEROUS_POLICY: Policy = Policy {
    attempt_timeout_ms: 200,
    deadline_ms: 5_000,
    backoff_base_ms: 40,
    backoff_cap_ms: 640,
    retry_burst: 40,
    retries_per_s: 10,
};

/// A schedule for a single client.
fn one_client(policy: Policy, entries: Vec<Entry>) -> Schedule {
    explore::Schedule { setup: Setup { policy, clients: 1 }, entries }
}

/// A series of calls. Each charges one cent more than the one before, so that the rules can tell them apart.
#[derive(Clone, Copy)]
struct Calls {
    client: u32,
    from_ms: u64,
    count: u32,
    every_ms: u64,
    /// The amount of the first call.
    cents: u32,
}

/// One call of the first client, at the start of the run.
const ONE_CALL: Calls = Calls { client: 1, from_ms: 0, count: 1, every_ms: 0, cents: 100 };

/// A time between calls that is longer than the deadline of [`GENEROUS_POLICY`], so that they never overlap.
const NO_OVERLAP_MS: u64 = 7_000;

impl Calls {
    /// The entry for these calls, with callers that wait for the result.
    fn awaited(self) -> Entry {
        let Calls { client, from_ms, count, every_ms, cents } = self;
        Entry::Calls { client, from_ms, count, every_ms, cents, same: false }
    }

    /// The entry for these calls, with callers that drop them after this time.
    fn dropped_after_ms(self, after_ms: u64) -> Entry {
        let Calls { client, from_ms, count, every_ms, cents } = self;
        Entry::Dropped { client, from_ms, count, every_ms, after_ms, cents }
    }
}

/// A fault for one attempt of the first client.
fn fault_on_attempt(attempt: u32, fate: Fate) -> Entry {
    Entry::Fate { client: 1, attempt, fate }
}

/// An outage for the whole run. Faults that come earlier in the schedule take precedence over it.
fn permanent_outage(fate: Fate) -> Entry {
    Entry::Outage { from_ms: 0, to_ms: LIFETIME_MS, fate }
}

/// [`GENEROUS_POLICY`], with another timeout and another first backoff.
fn random_patient_policy(draw: &mut Draw) -> Policy {
    Policy {
        attempt_timeout_ms: draw.random.random_range(3..=12) * 25,
        backoff_base_ms: draw.random.random_range(1..=5) * 20,
        ..GENEROUS_POLICY
    }
}

/// Picks how an attempt goes unanswered: its request is lost, or it fails at once as unreachable.
fn lost_or_unreachable(draw: &mut Draw) -> Fate {
    if draw.random.random_bool(0.5) { Fate::RequestLost } else { Fate::Unreachable }
}

/// Separate processes for one schedule in sixty only, because starting a process takes far longer than a run.
/// `released_runs.txt` gives the index 8 to `lost_replies` and to `herd_in_an_outage`, so each has one such run.
fn separate_processes(draw: &Draw) -> Option<Entry> {
    (draw.index % 60 == 8).then_some(Entry::Apart)
}
