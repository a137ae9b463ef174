//! A space-time diagram of a run: one column per lane, time downwards, messages as arrows.
//!
//! ```text
//!      ms  client                 server
//!     0→5  ├── charge #1 ────────▶│
//!       5  │                      ● charged 10
//!       5  │     lost ╳── ok #1 ──┤
//!       ⋮  ⋮  95 ms               ⋮
//!     100  ● timed out            │
//! 100→105  ├── charge #1 ────────▶│
//!     105  │                      ● charged twice ◀
//! ```
//!
//! A message takes one row when nothing that is shown happens while it is in flight, and two otherwise, a departure and
//! an arrival: that is how overtaking becomes visible without slanted lines, which no terminal draws well. The arrival
//! carries both times (`0→5`), so two messages that say the same can be told apart.
//!
//! Where a process is down there is no lifeline, and where it is paused the line is double:
//!
//! ```text
//!      ms  n1                 n2
//!     150  ├── vote ─────────▶│
//!     160  │                  ╳ crashes
//!     170  ├── vote ──╳ n2 is down
//!     200  ╌╌ network partition: n1 │ n2 ╌╌╌
//!     240  ╥ pauses
//!     300  ║                  ▲ boots from its disk
//! ```
//!
//! With a [focus](View::focus) only what led there is shown (`cut.rs`), and where that is more than a screenful,
//! repeated rows are summarised (`fold.rs`). Before a missed deadline, what recurs is told once (`repeats.rs`).
//! Where labels don't fit between the lifelines, because there are many lanes
//! or few columns, they move to a column of their own at the right (`layout.rs`). Where nodes crash, it says what they
//! wrote, synced and found after the restart (`writes.rs`, `values.rs`).
//!
//! Every character counts as one column wide. Labels and notes are written by the worlds of this course, in characters
//! for which that holds; an East Asian or an emoji character would shift the rest of its row.

#[cfg(test)]
mod cluster_tests;
pub(crate) mod cut;
mod draw;
mod fold;
mod layout;
#[cfg(test)]
mod miss_tests;
mod numbers;
mod repeats;
mod rows;
#[cfg(test)]
mod tests;
mod values;
mod view;
mod writes;

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::BTreeSet;

use report::{Style, Text};
use sim::Trace;

use self::cut::Shown;
use self::layout::{Layout, NOTE_LINES};
use self::repeats::Repeats;
use self::rows::Row;
use crate::canvas::wrap;
use crate::explain::plural;

pub use view::View;

/// A diagram with more lanes than this that can't show everything leaves out the lanes in which nothing is shown.
const MANY_LANES: usize = 7;

/// Draws `trace`, or the part of it that `view` asks for. Without events the text is empty.
///
/// # Panics
///
/// If an event names a lane, or the focus an event, that the trace doesn't have.
pub fn diagram(trace: &Trace, view: &View) -> Text {
    match writes::remarked(trace, view) {
        Some((trace, view)) => drawn(&trace, &view, &Repeats::default()),
        None => drawn(trace, view, &Repeats::default()),
    }
}

/// As [`diagram`], for a focus that says what has not happened. What recurs until then is told once, above the focus.
/// The other lanes are drawn too, because a node that does not answer is in nobody's past.
///
/// # Panics
///
/// As [`diagram`] does.
pub fn of_a_miss(trace: &Trace, view: &View) -> Text {
    let remarked = writes::remarked(trace, view);
    let (trace, view) = remarked.as_ref().map_or((trace, view), |(trace, view)| (trace, view));
    drawn(trace, view, &view.focus.map_or_else(Repeats::default, |focus| Repeats::of(trace, focus, &view.because)))
}

fn drawn(trace: &Trace, view: &View, repeats: &Repeats) -> Text {
    let mut text = Text::default();
    if trace.events.is_empty() {
        return text;
    }
    let shown = match view.focus.filter(|_| !repeats.told.is_empty()) {
        Some(focus) => Shown::without(trace, focus, &repeats.events),
        None => Shown::of(trace, view.focus, &view.because),
    };
    // The bug is most often in the handler of the message that led to either end of the story.
    let arrivals = view.focus.iter().chain(&view.because).filter_map(|event| cut::handled(trace, *event));
    let view = &View { because: arrivals.chain(view.because.iter().copied()).collect(), ..view.clone() };
    let all = Rows::of(&shown, view, repeats);
    let mut budget = view.max_rows;
    let page = loop {
        let page = Page::of(trace, &shown, view, &all.fitting(budget), budget);
        let lines: usize = page.blocks.iter().map(Vec::len).sum();
        // Some rows take several lines. Fewer rows, with summaries, are better than the last ones alone.
        if lines <= view.max_rows || budget <= view.max_rows / 2 {
            break page;
        }
        budget = budget.saturating_sub(lines - view.max_rows).max(view.max_rows / 2);
    };
    let lines: Vec<usize> = page.blocks.iter().map(Vec::len).collect();
    let kept = kept(&page.rows, &lines, view.max_rows);
    let rows: Vec<Row> = kept.iter().map(|row| page.rows[*row].clone()).collect();
    for line in wrap(&notice(trace, &rows), page.width, NOTE_LINES) {
        text.line().push(Style::Dim, line);
    }
    text.lines.extend(page.names);
    text.lines.extend(kept.iter().flat_map(|row| page.blocks[*row].clone()));
    text
}

/// Rows, laid out and drawn.
struct Page {
    rows: Vec<Row>,
    width: usize,
    names: Vec<Line>,
    /// The lines of each row.
    blocks: Vec<Vec<Line>>,
}

type Line = Vec<report::Span>;

impl Page {
    /// At most `budget` of these rows.
    fn of(trace: &Trace, shown: &Shown, view: &View, rows: &[Row], budget: usize) -> Self {
        let width = view.width.max(20);
        // A row takes a line or more, so rows that can't fit anyway needn't be laid out, nor take columns from others.
        let kept = kept(rows, &vec![1; rows.len()], budget);
        let mut rows: Vec<Row> = kept.into_iter().map(|row| rows[row].clone()).collect();
        let mut shown = Cow::Borrowed(shown);
        if shown.lanes.len() > MANY_LANES && !notice(trace, &rows).is_empty() {
            leave_idle_lanes_out(shown.to_mut(), &mut rows);
        }
        let layout = Layout::of(&shown, &rows, width);
        let blocks = rows.iter().map(|row| draw::row(&layout, row)).collect();
        Page { names: draw::names(&layout), blocks, rows, width }
    }
}

/// The rows of all shown events. A long run has tens of thousands, and several budgets may be tried.
struct Rows<'a> {
    shown: &'a Shown<'a>,
    view: &'a View,
    repeats: &'a Repeats,
    whole: Vec<Row>,
    /// The rows with fewer silences, and with equal messages merged into one row.
    gathered: OnceCell<Vec<Row>>,
}

impl<'a> Rows<'a> {
    fn of(shown: &'a Shown<'a>, view: &'a View, repeats: &'a Repeats) -> Self {
        let whole = rows::rows(shown, view, repeats, view.silence_ms.saturating_mul(1000));
        Rows { shown, view, repeats, whole, gathered: OnceCell::new() }
    }

    /// `budget` rows, some of them summaries if necessary. Silences are dropped first: the time column shows them, too.
    fn fitting(&self, budget: usize) -> Cow<'_, [Row]> {
        let Rows { shown, view, repeats, whole, gathered } = self;
        let (Some(first), Some(last), true) = (whole.first(), whole.last(), whole.len() > budget) else {
            return Cow::Borrowed(whole);
        };
        let silence_us = view.silence_ms.saturating_mul(1000).max(last.at_us.1.saturating_sub(first.at_us.0) / 8);
        let gathered = gathered.get_or_init(|| fold::gather(rows::rows(shown, view, repeats, silence_us)));
        Cow::Owned(fold::fold(gathered, shown, budget))
    }
}

/// Removes the lanes in which nothing happens in these rows.
fn leave_idle_lanes_out(shown: &mut Shown, rows: &mut [Row]) {
    let columns: BTreeSet<usize> = rows.iter().flat_map(Row::columns).collect();
    if columns.is_empty() {
        return;
    }
    shown.keep_lanes(&columns);
    let places: Vec<usize> = columns.into_iter().collect();
    rows.iter_mut().for_each(|row| row.keep_columns(&places));
}

/// What is missing from these rows, and how to see it; empty if nothing is missing.
fn notice(trace: &Trace, rows: &[Row]) -> String {
    let drawn: usize = rows.iter().map(|row| row.events).sum();
    let in_short: usize = rows.iter().filter(|row| row.is_in_short).map(|row| row.events).sum();
    let left_out = trace.events.len() - drawn;
    let said = match (left_out, in_short) {
        (0, 0) => return String::new(),
        (_, 0) => format!("{} not shown", plural(left_out as u64, "event")),
        (0, _) => format!("{} summarised", plural(in_short as u64, "event")),
        _ => format!("{} not shown and {in_short} summarised", plural(left_out as u64, "event")),
    };
    format!("… {said}; the replay shows them all")
}

/// The indices of the rows to keep in `max_rows` lines: the last ones, and above them the rows that explain the focus.
/// `lines` says how many lines each row takes.
fn kept(rows: &[Row], lines: &[usize], max_rows: usize) -> Vec<usize> {
    let mut above = Vec::new();
    loop {
        let taken: usize = above.iter().map(|row| lines[*row]).sum();
        let (from, to) = window(rows, lines, max_rows.saturating_sub(taken));
        let needed: Vec<usize> = (0..from).filter(|row| rows[*row].because && max_rows >= fold::FEW).collect();
        if needed.len() <= above.len() {
            return needed.into_iter().chain(from..to).collect();
        }
        above = needed;
    }
}

/// The last rows that fill no more than `max_rows` lines, as a range, but never without the focus.
fn window(rows: &[Row], lines: &[usize], max_rows: usize) -> (usize, usize) {
    let last_of = |to: usize| {
        let mut filled = 0;
        let fits = |lines: &&usize| {
            filled += **lines;
            filled <= max_rows
        };
        to - lines[..to].iter().rev().take_while(fits).count().max(1)
    };
    let focus = rows.iter().position(|row| row.focus);
    let mut to = rows.len();
    let mut from = last_of(to);
    if let Some(focus) = focus.filter(|focus| *focus < from) {
        to = focus + 1;
        from = last_of(to);
    }
    // No silence marker is needed right below the part that is left out.
    while from < to && matches!(rows[from].what, rows::What::Silence { .. }) {
        from += 1;
    }
    (from, to)
}
