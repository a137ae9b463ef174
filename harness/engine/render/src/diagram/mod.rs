//! Draws a run as a space-time diagram for a terminal: time runs downwards, and messages are arrows.
//!
//! A *size* is a version of a diagram with a certain height. A *silence* is a long time without events, or the row that
//! stands for it.
//!
//! ```text
//!      ms  client server
//!     0→5  ├─────▶│  charge #1
//!       5  │      ●  charged 10
//!       5  │   ╳──┤  lost: ok #1
//!     100  ●      │  timed out
//! 100→105  ├─────▶│  charge #1
//!     105  │      ●  charged twice ◀
//! ```
//!
//! A message takes one row: where it arrives, or where it is sent if it never does. The row has both times (`0→5`), so
//! overtaking is visible without slanted lines, which no terminal draws well.
//!
//! Where a process is down there is no lifeline, and where it is paused the line is double:
//!
//! ```text
//!  ms  n1 n2
//! 150  ├─▶│  vote
//! 160  │  ╳  n2: crashes
//! 170  ├─╳   lost (n2 is down): vote
//! 200  ╌╌ network partition: n1 │ n2 ╌╌
//! 240  ╥     n1: pauses
//! 300  ║  ▲  n2: boots from its disk
//! ```
//!
//! A run of few rows is shown whole. A longer one is drawn in several heights (`sizes.rs`), in these steps:
//!
//! 1. `writes.rs` adds remarks on what crashed nodes had written, had synced, and found after the restart.
//!    `lost_disks.rs` names the events around a lost disk that get a row in any case.
//! 2. `selection.rs` keeps the events that led to the [focus](View::focus). If that is a missed deadline, `repeats`
//!    replaces each series of retries or heartbeats with one row. `log_upkeep.rs`
//!    names the messages of the course's own log that a story leaves out.
//! 3. `rows.rs` turns events into rows. `dense.rs` gives each message one of them.
//! 4. `scores.rs` scores the rows, with the help of `idle.rs` and `novelty.rs`. `fold.rs` keeps the best,
//!    and `summary.rs` summarises the others. `claims.rs` has what such rows say, for comparison with the trace.
//! 5. `page.rs` has long labels shortened (`labels.rs`, `values.rs`), columns assigned (`layout.rs`), and the rows
//!    drawn (`draw.rs`).
//!
//! Of a huge run, only an excerpt goes through these steps (`excerpt.rs`).
//!
//! That is all that can be drawn of async code, and of nodes in a jail. If the nodes were [inspected](sim::inspect),
//! `steps` draws each step with what it has done, and `states` lists their states. Both use `changes.rs`.
//!
//! Every character counts as one column wide. Labels and notes are written by the worlds of this course, in characters
//! for which that holds; an East Asian or an emoji character would shift the rest of its row.

pub(crate) mod changes;
mod claims;
#[cfg(test)]
mod cluster_tests;
mod dense;
mod draw;
pub(crate) mod excerpt;
#[cfg(test)]
mod excerpt_tests;
mod fold;
mod idle;
mod labels;
pub(crate) mod lane_names;
mod layout;
#[doc(hidden)]
pub mod log_upkeep;
mod lost_disks;
#[cfg(test)]
mod miss_tests;
mod novelty;
mod numbers;
mod page;
mod repeats;
#[cfg(test)]
mod room_tests;
mod rows;
mod scores;
pub(crate) mod selection;
mod sizes;
mod states;
mod steps;
pub(crate) mod summary;
#[cfg(test)]
mod tests;
mod time_span;
#[cfg(test)]
mod truth_tests;
mod values;
mod view;
mod writes;

use std::collections::BTreeSet;

use report::Text;
use sim::{EventId, Trace};

use self::excerpt::Excerpt;
use self::page::Page;
use self::repeats::Repeats;
use self::selection::{MergedFaults, Selection};

pub use claims::Claim;
pub use page::Drawing;
pub use sizes::{MAX_WHOLE_EVENTS, WHOLE_ROWS, drawings};
pub use states::node_state;
pub use steps::{StepDiagram, Steps, TimedSteps, loops};
pub use view::{Focus, Needs, Outline, View};

/// Draws `trace`, or the part of it that `view` asks for. Without events the text is empty.
///
/// # Panics
///
/// If an event names a lane, or the focus an event, that the trace doesn't have.
pub fn diagram(trace: &Trace, view: &View) -> Text {
    diagrams_by_size(trace, view, Focus::Happened, view.max_rows).swap_remove(0)
}

/// The diagram that `view` asks for, followed by shorter and shorter versions, down to `min_rows` lines. The caller
/// takes the first that fits its screen, because cutting off the top of a diagram would remove the causes.
///
/// # Panics
///
/// As [`diagram`] does.
pub fn diagrams_by_size(trace: &Trace, view: &View, focus: Focus, min_rows: usize) -> Vec<Text> {
    let outline = Outline { view: view.clone(), focus, min_rows, by_cause: false, needs: None };
    drawings(trace, &outline).into_iter().map(|drawing| drawing.text).collect()
}

/// The whole trace, with a mark at the row of `marked`. Of a run with more than 30,000 events, it has the beginning and
/// the part around that event, and says how many events it leaves out.
///
/// # Panics
///
/// As [`diagram`] does.
pub fn whole_diagram(trace: &Trace, width: usize, marked: Option<EventId>) -> Text {
    replay_diagram(trace, width, marked, &[])
}

/// As [`whole_diagram`]. The `needed` events are not left out of a huge run; the most important come first.
///
/// # Panics
///
/// As [`diagram`] does.
pub fn replay_diagram(trace: &Trace, width: usize, marked: Option<EventId>, needed: &[EventId]) -> Text {
    match Excerpt::of(trace, marked, needed.iter().copied()) {
        Some(excerpt) => {
            unfolded(&excerpt.trace, &excerpt.merged_faults, width, marked.and_then(|event| excerpt.moved(event)))
        }
        None => unfolded(trace, &trace.merged_fault_events(), width, marked),
    }
}

fn unfolded(trace: &Trace, faults: &MergedFaults, width: usize, marked: Option<EventId>) -> Text {
    if trace.events.is_empty() {
        return Text::default();
    }
    let view = View { width, ..View::whole() };
    let annotated = writes::with_disk_remarks(trace, &view);
    let moved = |event: EventId| annotated.as_ref().map_or(event, |copy| copy.moved(event));
    let marked = marked.map(moved);
    let drawn = annotated.as_ref().map_or(trace, |copy| &copy.trace);
    let shown = Selection::of(drawn, None, &[]).with_faults(faults, moved);
    let mut rows = rows::rows(&shown, &view, &Repeats::default());
    rows.iter_mut().for_each(|row| row.focus = marked.is_some_and(|event| row.ids.contains(&event)));
    Page::of(&shown, &view, &dense::densify(rows), usize::MAX).size(drawn.events.len(), usize::MAX).text
}

/// How many rows the whole trace has up to this event, as the replay draws it.
pub fn rows_up_to(trace: &Trace, last: EventId) -> usize {
    rows_with_faults_up_to(trace, &trace.merged_fault_events(), last)
}

fn rows_with_faults_up_to(trace: &Trace, faults: &MergedFaults, last: EventId) -> usize {
    let shown = Selection::without(trace, last, &BTreeSet::new()).with_faults(faults, |event| event);
    rows::rows(&shown, &View::whole(), &Repeats::default()).iter().filter(|row| row.events > 0).count()
}
