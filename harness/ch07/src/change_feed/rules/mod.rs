//! What must hold in a run. The rule of a promise includes those that it builds on: a feed is only in time or small
//! if it is also right.
//!
//! - [`Feed`], which is in the world: each event is true.
//! - `deadlines`: each event comes in time.
//! - `costs`: nodes and messages are small, and messages are few.

mod costs;
mod deadlines;
#[cfg(test)]
mod tests;

use explore::{Evidence, Verdict};
use harness::processes;

use super::contract::{Change, Event};
use super::world::Watching;
pub use super::world::feed::{Feed, NO_WATCH, Notices, REAL_GAP};
use super::world::protocol::Output;
use deadlines::{Faults, nothing_is_late};

type History = processes::History<Watching>;

pub const PUT: &str = "a watcher delivers a put";
pub const DELETION: &str = "a watcher delivers a deletion";
pub const NOTICE: &str = "a watcher reports progress";
pub const GAP: &str = "a watcher reports a gap";
pub const MEASURED: &str = "the size of a node is measured";

fn is_true(history: &History, evidence: &mut Evidence, notices: Notices) -> Verdict {
    for (_, output) in history.answers() {
        evidence.count(match output {
            Output::Event(Event::Changed(_, Change { value: Some(_), .. })) => PUT,
            Output::Event(Event::Changed(..)) => DELETION,
            Output::Event(Event::Progress(_)) => NOTICE,
            Output::Event(Event::Compacted(_)) => GAP,
            Output::WatcherSize { .. } | Output::ReplicaSize { .. } => MEASURED,
            Output::Committed(..) => continue,
        });
    }
    history.keeps(Feed::new(notices))
}

/// Fails if the first false event breaks one of these sentences. So a play marks only the promise that is broken.
pub fn only(history: &History, titles: &[&str]) -> Verdict {
    match history.keeps(Feed::new(Notices::Judged)) {
        Err(violation) if violation.promise.is_some_and(|title| titles.contains(&title)) => Err(violation),
        _ => Ok(()),
    }
}

pub fn true_changes(history: &History, evidence: &mut Evidence) -> Verdict {
    is_true(history, evidence, Notices::Ignored)
}

pub fn timely_changes(history: &History, evidence: &mut Evidence) -> Verdict {
    true_changes(history, evidence)?;
    nothing_is_late(history, Notices::Ignored, Faults::Excuse)
}

/// A player may leave nodes down, and nothing is promised while two replicas are down.
pub fn timely_in_a_play(history: &History, evidence: &mut Evidence) -> Verdict {
    let replicas_down = history.up[..history.run.extra].iter().filter(|is_up| !**is_up).count();
    if replicas_down > 1 {
        return processes::no_verdict(evidence);
    }
    nothing_is_late(history, Notices::Ignored, Faults::Excuse)
}

pub fn timely_without_a_replica(history: &History, evidence: &mut Evidence) -> Verdict {
    true_changes(history, evidence)?;
    nothing_is_late(history, Notices::Ignored, Faults::AreTolerated)
}

pub fn true_events(history: &History, evidence: &mut Evidence) -> Verdict {
    is_true(history, evidence, Notices::Judged)
}

pub fn timely_events(history: &History, evidence: &mut Evidence) -> Verdict {
    true_events(history, evidence)?;
    nothing_is_late(history, Notices::Judged, Faults::Excuse)
}

pub fn frees_memory(history: &History, evidence: &mut Evidence) -> Verdict {
    timely_events(history, evidence)?;
    costs::replicas_are_small(history, Faults::Excuse)
}

pub fn bounded_memory(history: &History, evidence: &mut Evidence) -> Verdict {
    frees_memory(history, evidence)?;
    costs::watchers_are_small(history)
}

pub fn nobody_is_held_up(history: &History, evidence: &mut Evidence) -> Verdict {
    true_events(history, evidence)?;
    nothing_is_late(history, Notices::Judged, Faults::AreTolerated)?;
    costs::replicas_are_small(history, Faults::AreTolerated)
}

pub fn all_promises(history: &History, evidence: &mut Evidence) -> Verdict {
    bounded_memory(history, evidence)?;
    costs::few_messages(history)
}
