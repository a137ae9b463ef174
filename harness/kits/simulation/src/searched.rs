//! Follows the search of a system: shows its progress, and says whether it was complete.

use std::io::Write;

use explore::{Failure, Gap, Gaps, Outcome, RunProgress, SearchEngine, SearchResult, TokenError};
use render::explain::thousands;
use send_wrapper::SendWrapper;

use crate::system::{Handle, System};

/// A line of progress is shown after every so many global states, which take several seconds.
const PROGRESS_EVERY: u64 = 50_000;

/// The search of a system.
pub(crate) struct Followed<E> {
    engine: E,
    system: SendWrapper<Handle>,
}

impl<E> Followed<E> {
    pub fn new(engine: E, system: &Handle) -> Self {
        Followed { engine, system: SendWrapper::new(system.clone()) }
    }
}

impl<E: SearchEngine> SearchEngine for Followed<E> {
    fn examine(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> SearchResult {
        self.examine_with_gaps(deep, on_progress).0
    }

    fn examine_with_gaps(&self, deep: bool, on_progress: &mut dyn FnMut(RunProgress)) -> (SearchResult, Option<Gaps>) {
        let mut shown = 0;
        let (result, gaps) = self.engine.examine_with_gaps(deep, &mut |step| {
            if let RunProgress::States(count) = step
                && count / PROGRESS_EVERY > shown
            {
                shown = count / PROGRESS_EVERY;
                show_progress(count, self.system.search_bounds().max_states);
            }
            on_progress(step);
        });
        self.system.left_out_by_search.replace(gaps.clone());
        (result, gaps)
    }

    fn replay(&self, steps: &str) -> Result<(Outcome, Failure), TokenError> {
        self.engine.replay(steps)
    }
}

fn show_progress(count: u64, max_states: usize) {
    let thread = std::thread::current();
    let line = format!(
        "{}: the search has reached {} of at most {} states\n",
        thread.name().unwrap_or("main"),
        thousands(count),
        thousands(max_states as u64)
    );
    // The test runner would hide what `eprintln!` prints.
    let _ = std::io::stderr().write_all(line.as_bytes());
}

/// Whether the search was complete, and what lets it go further.
pub(crate) fn completeness(system: &System) -> Option<String> {
    let Some(gaps) = system.left_out_by_search.borrow().clone() else {
        return system.search.map(|_| "none, because a search does not test `eventually`".to_owned());
    };
    let faults = &system.faults;
    Some(if gaps.contains(&Gap::States) || gaps.contains(&Gap::HandlerCalls) {
        format!(
            "stopped at its limit. Raise `search_states({})`, or lower `search_requests` or `search_disruptions`",
            thousands(system.search_bounds().max_states as u64).replace(',', "_")
        )
    } else if !gaps.is_empty() || system.warnings.has_missed_a_change() {
        "ended, but has left out some runs within its bounds".to_owned()
    } else if !system.mixes_disruptions() && faults.crashes != faults.late_messages {
        let fault = if faults.crashes { "a crash" } else { "a late message" };
        format!("complete only for the runs with {fault}. With `search_disruptions` it has the others too")
    } else {
        "complete within its bounds, which `search_requests` and `search_disruptions` set".to_owned()
    })
}
