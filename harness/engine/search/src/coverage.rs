//! What an exhaustive search that has found no failure has covered, as data and as text.
//!
//! The text says "every run" only of runs of which none was dropped. It names each [`Gap`].

use std::fmt;

use explore::{Gap, Gaps};
use render::explain::{plural, thousands};

use crate::node::MAX_EFFECTS_BEFORE_TIMER;
use crate::recovery;
use crate::settings::{MAX_DELIVERIES, MAX_ROUNDS, Settings};
use crate::small::{About, Bounds};
use crate::suspects::SuspectCounts;

/// How far a search has got in its order of runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Finished {
    /// It has stopped before it had finished any size.
    Nothing,
    /// It has finished the runs with this many requests, and has stopped among those with more.
    Requests(usize),
    /// It has finished the runs with this many disruptions, and has stopped among those with more.
    Disruptions(u8),
    /// No global state is left to explore.
    All,
}

/// The extent of a search that has found no failure.
#[derive(Clone, Debug)]
pub(crate) struct Coverage {
    pub nodes: u8,
    pub requests: usize,
    pub bounds: Bounds,
    pub settings: Settings,
    pub state_count: u64,
    /// See [`Search::work`](crate::search::Search::work).
    pub work: u64,
    pub finished: Finished,
    pub suspects: SuspectCounts,
    pub gaps: Gaps,
}

impl Coverage {
    /// The runs with this many requests and disruptions. A budget drops none of the runs that were finished before it
    /// ran out, but each other gap may.
    fn runs(&self, requests: usize, disruptions: u8) -> String {
        let is_whole = self.gaps.iter().all(|gap| matches!(gap, Gap::States | Gap::HandlerCalls | Gap::Work));
        let which = if is_whole { "every run" } else { "a partial search" };
        let disruptions = match disruptions {
            0 => "no fault".to_owned(),
            count => format!("up to {}", plural(count.into(), "fault")),
        };
        format!("{which} of {} with {} and {disruptions}", plural(self.nodes.into(), "node"), requests_text(requests))
    }

    /// The bounds that narrow what counts as a run with so many disruptions.
    fn restrictions(&self) -> impl Iterator<Item = String> {
        let about = self.bounds.about;
        let max_faults = self.bounds.max_faults();
        let faults = match about {
            About::Partitions | About::Late => None,
            About::Crashes | About::Anything => Some("a crash"),
            About::Lies => Some("a lie"),
            About::LostDisks => Some("a lost disk"),
            About::LostDisksAndAnything => Some("a crash or a lost disk"),
        };
        let faults = faults
            .filter(|_| max_faults < self.bounds.max_disruptions())
            .map(|fault| format!("{fault} at most {}", times_text(max_faults)));
        let lacks_delays = self.settings.allows_late_messages(self.bounds) && self.settings.has_no_gaps(self.bounds);
        faults
            .into_iter()
            .chain(lacks_delays.then(|| "no message is late".to_owned()))
            .chain(self.bounds.long_run_reductions().then(|| "untouched nodes count as interchangeable".to_owned()))
    }

    fn gap_text(&self, gap: Gap) -> Option<String> {
        Some(match gap {
            Gap::States => {
                format!("stopped at its limit of {} states", thousands(self.bounds.max_states() as u64))
            }
            Gap::HandlerCalls => {
                format!("stopped at its limit of {} handler calls", thousands(self.settings.max_handler_calls as u64))
            }
            Gap::Work => "stopped at the limit of a deep search".to_owned(),
            Gap::HandWrittenHash => "may have merged states that a hand-written `Hash` does not tell apart".to_owned(),
            Gap::Rounds => format!("left out exchanges of more than {MAX_ROUNDS} rounds"),
            Gap::Deliveries => format!("left out exchanges of more than {MAX_DELIVERIES} messages"),
            Gap::BusyTimers => format!("left out timers that follow more than {MAX_EFFECTS_BEFORE_TIMER} effects"),
            Gap::Choices => "left out choices beyond the first 256 timers, messages or crash points".to_owned(),
            Gap::LateMessageAge => "may have let late messages expire too soon".to_owned(),
            Gap::EarlyViolations => "left out runs that fail before the fault that it is about".to_owned(),
            Gap::RecoverySample => "tested recovery from only some states".to_owned(),
            Gap::RecoveryEvents => format!("ended recoveries after {} events", thousands(recovery::MAX_STEPS)),
            // `SuspectCounts` describes the false alarms, and an exhaustive search is no sample.
            _ => return None,
        })
    }
}

fn times_text(times: u8) -> String {
    if times == 1 { "once".to_owned() } else { format!("{times} times") }
}

fn requests_text(requests: usize) -> String {
    if requests == 0 { "no request".to_owned() } else { plural(requests as u64, "request") }
}

impl SuspectCounts {
    /// A clause for each count that is not zero.
    pub fn clauses(self) -> impl Iterator<Item = String> {
        let false_alarms = (self.false_alarms > 0).then(|| {
            format!(
                "did not continue after {}, which clocks or random numbers can cause",
                plural(self.false_alarms, "false alarm")
            )
        });
        let unreplayed =
            (self.unreplayed > 0).then(|| format!("did not replay {}", plural(self.unreplayed, "further suspect run")));
        false_alarms.into_iter().chain(unreplayed)
    }
}

impl fmt::Display for Coverage {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let all = requests_text(self.requests);
        let extent = match self.finished {
            Finished::All => self.runs(self.requests, self.bounds.max_disruptions()),
            Finished::Requests(some) => {
                format!("{}, and many runs with {all}", self.runs(some, self.bounds.max_disruptions()))
            }
            Finished::Disruptions(some) => format!("{}, and many runs with more", self.runs(self.requests, some)),
            Finished::Nothing => format!("a partial search of {} with {all}", plural(self.nodes.into(), "node")),
        };
        let mut clauses = vec![format!("{} states", thousands(self.state_count))];
        clauses.extend(self.restrictions());
        clauses.extend(self.gaps.iter().filter_map(|gap| self.gap_text(*gap)));
        clauses.extend(self.suspects.clauses());
        write!(out, "{extent} ({})", clauses.join("; "))
    }
}
