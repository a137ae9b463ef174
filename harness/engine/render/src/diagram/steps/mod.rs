//! Draws a run as [steps](crate::steps), each with what it has done: the fields that it changed, what it sent, and the
//! timers that it set.
//!
//! ```text
//! step  n2 n3 n5
//!    1  │  ●  │  n3: timer Election, at 227 ms
//!       │  │  │    term: 0 → 1; sends AskVote to n2 and n5;
//!       │  │  │    sets timer Election to 190 ms
//!    2  │  ├─▶│  n5 gets AskVote { term: 1 }
//!       │  │  │    no change; sends nothing
//! ```
//!
//! A short run has all its steps, with numbers ([`Steps`]). A timed run has times instead, and most often only a few of
//! its steps ([`TimedSteps`]).
//!
//! - `choice`: which steps of a timed run are drawn; `loops`: what repeats until a deadline.
//! - `rows`: the steps that share a row; `words`: what a row says, with `disk` for its writes; `draw`: its lines.

mod choice;
mod disk;
mod draw;
mod loops;
mod rows;
mod subject;
#[cfg(test)]
mod tests;
mod timed;
#[cfg(test)]
mod timed_tests;
mod words;

use report::Text;
use sim::{EventId, Trace};

use self::rows::{Numbering, Sheet};
pub use self::timed::{TimedSteps, loops};
use super::states::states_of;
use crate::explain::plural;
use crate::steps::{Cause, SteppedRun};

/// A run of steps, drawn.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct StepDiagram {
    /// The diagram.
    pub text: Text,
    /// A sentence that says that all steps are needed.
    pub title: String,
    /// The state of the node that has broken the promise, after those of the other nodes that the verdict is about.
    pub state: Text,
    /// How many steps it has.
    pub steps: usize,
    /// The events of each.
    pub events: Vec<Vec<EventId>>,
}

/// An [inspected](sim::inspect) run of [calls](sim::calls), and how to tell it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Steps<'a> {
    /// The run.
    pub trace: &'a Trace,
    /// The first event of each call after the first boots.
    pub starts: &'a [EventId],
    /// The event that is marked.
    pub focus: Option<EventId>,
    /// The earlier events that the verdict speaks of. Their steps say at what time they happen.
    pub because: Vec<EventId>,
    /// An earlier event that breaks another promise. It is marked with `!`.
    pub breach: Option<EventId>,
    /// A message that is in flight for more microseconds than this is said to be delayed.
    pub max_latency_us: u64,
    /// Whether a promise is about the disks. If not, a write is shown only if its node crashes later, or if nothing else
    /// shows what the step has done.
    pub shows_all_writes: bool,
    /// Whether the last handler has panicked.
    pub ends_with_panic: bool,
}

impl<'a> Steps<'a> {
    /// A run that breaks a promise at `focus`, with all its writes.
    pub fn of(trace: &'a Trace, starts: &'a [EventId], focus: Option<EventId>) -> Self {
        let max_latency_us = u64::MAX;
        Steps {
            trace,
            starts,
            focus,
            because: Vec::new(),
            breach: None,
            max_latency_us,
            shows_all_writes: true,
            ends_with_panic: false,
        }
    }

    /// Draws the steps in `width` columns.
    pub fn diagram(&self, width: usize) -> StepDiagram {
        let run = SteppedRun::of(self.trace, None);
        let (sheet, upkeep) = self.sheet(&run);
        let steps = sheet.rows.len();
        let needed = match steps {
            0 => "the nodes have only just booted".to_owned(),
            1 => "one step is enough".to_owned(),
            2 => "both steps are needed".to_owned(),
            count => format!("all {count} steps are needed"),
        };
        let title = match upkeep as u64 {
            _ if steps == 0 => needed,
            0 => format!("{needed}, and no other message arrives"),
            more => format!("{needed}; the log's upkeep takes {}", plural(more, "more step")),
        };
        let nodes = run.nodes_of(self.focus.iter().chain(&self.because).copied(), &[]);
        let state = self.focus.map_or_else(Text::default, |focus| states_of(&run, focus, &nodes, width));
        let events_of = |row: &Vec<usize>| row.iter().flat_map(|step| run.steps[*step].events.clone()).collect();
        let events = sheet.rows.iter().map(events_of).collect();
        StepDiagram { text: draw::sheet(&sheet, width).text, title, state, steps, events }
    }

    /// How many steps the [diagram](Steps::diagram) has. Counting them is much quicker than drawing them.
    pub fn count(&self) -> usize {
        self.sheet(&SteppedRun::of(self.trace, None)).0.rows.len()
    }

    /// The rows, and how many more steps only keep the course's own log going.
    fn sheet<'r>(&self, run: &'r SteppedRun<'r>) -> (Sheet<'r>, usize) {
        let mut sheet = Sheet::new(run, self.focus, Numbering::Steps, self.max_latency_us);
        sheet.breach = self.breach;
        sheet.mentioned = self.because.iter().filter_map(|event| run.index_of(*event)).collect();
        sheet.needed = self.because.iter().copied().collect();
        sheet.shows_all_writes = self.shows_all_writes;
        let is_a_call = |index: &usize| {
            let step = &run.steps[*index];
            let is_marked = self.focus.is_some_and(|focus| step.events.contains(&focus));
            let is_first_boot = matches!(step.cause, Cause::FirstBoot) || self.starts.first() > step.events.first();
            !is_first_boot && !self.starts.is_empty() || is_marked
        };
        let (upkeep, shown): (Vec<usize>, Vec<usize>) =
            (0..run.steps.len()).filter(is_a_call).partition(|index| sheet.is_upkeep(*index));
        sheet.show(shown);
        (sheet, upkeep.len())
    }
}
