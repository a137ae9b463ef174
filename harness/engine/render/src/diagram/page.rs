//! Assembles the rows of a terminal diagram into a drawing of limited height, with a notice of the events that it
//! omits.

use std::borrow::Cow;
use std::collections::BTreeSet;

use report::{Style, Text};
use sim::{EventId, Lane};

use super::claims::Claim;
use super::layout::{self, Layout, NOTE_LINES};
use super::rows::{self, Row};
use super::selection::Selection;
use super::view::View;
use super::{draw, fold, labels};
use crate::canvas::wrap;
use crate::explain::{plural, thousands};

/// One size of a diagram, and what it shows.
#[derive(Default)]
pub struct Drawing {
    /// The diagram.
    pub text: Text,
    /// The events that are shown in a row that is no summary.
    pub events: BTreeSet<EventId>,
    /// The lanes, from left to right.
    pub lanes: Vec<Lane>,
    /// The lanes of the marked row. It is empty if that row is about the whole run, and `None` if no row is marked.
    pub marked: Option<Vec<Lane>>,
    /// Whether a row without an effect takes room while rows with one are summarised.
    pub prefers_idle_rows: bool,
    /// What its summaries say about the run.
    pub claims: Vec<Claim>,
    /// How many lines it has below the names of the lanes.
    pub(super) lines: usize,
}

/// Rows, laid out and drawn.
pub(super) struct Page {
    pub rows: Vec<Row>,
    width: usize,
    lanes: Vec<Lane>,
    names: Vec<Line>,
    /// The lines of each row.
    blocks: Vec<Vec<Line>>,
    /// As [`Selection::left_out`].
    left_out: usize,
}

type Line = Vec<report::Span>;

impl Page {
    /// Lays out and draws at most `budget` of these rows. Unless that is `usize::MAX`, long labels lose fields
    /// that have not changed.
    pub fn of(shown: &Selection, view: &View, rows: &[Row], budget: usize) -> Self {
        let width = view.width.max(20);
        // A row takes a line or more, so rows that can't fit anyway needn't be laid out, nor take columns from others.
        let kept_rows = kept_rows(rows, &vec![1; rows.len()], budget);
        let mut rows: Vec<Row> = kept_rows.into_iter().map(|row| rows[row].clone()).collect();
        rows::move_repeats_to_their_ends(&mut rows);
        let mut shown = Cow::Borrowed(shown);
        if view.focus.is_some() {
            leave_idle_lanes_out(shown.to_mut(), &mut rows);
        }
        let room = layout::max_label_width(width, shown.lanes.len());
        if view.max_rows < usize::MAX {
            labels::drop_inner_field_names(&mut rows, 2 * room);
        }
        if budget < usize::MAX {
            labels::keep_changed_fields(&mut rows, room);
        } else if view.max_rows < usize::MAX {
            labels::refer_to_equal_messages(&mut rows, room);
        }
        labels::add_remarks(&mut rows);
        let layout = Layout::of(&shown, &rows, width);
        let blocks = rows.iter().map(|row| draw::row(&layout, row)).collect();
        Page { lanes: shown.drawn_lanes(), names: draw::names(&layout), blocks, rows, width, left_out: shown.left_out }
    }

    pub fn lines(&self) -> usize {
        self.blocks.iter().map(Vec::len).sum()
    }

    /// The page with at most `max_rows` lines below its names. It says so if it shows fewer than these `events`.
    pub fn size(&self, events: usize, max_rows: usize) -> Drawing {
        let lines: Vec<usize> = self.blocks.iter().map(Vec::len).collect();
        let kept_rows = kept_rows(&self.rows, &lines, max_rows);
        let rows: Vec<Row> = kept_rows.iter().map(|row| self.rows[*row].clone()).collect();
        let mut text = Text::default();
        for line in wrap(&omission_notice(events, self.left_out, &rows), self.width, NOTE_LINES) {
            text.line().push(Style::Dim, line);
        }
        text.lines.extend(self.names.iter().chain(kept_rows.iter().flat_map(|row| &self.blocks[*row])).cloned());
        let lanes_of = |row: &Row| row.columns().into_iter().map(|column| self.lanes[column]).collect();
        Drawing {
            text,
            events: rows.iter().flat_map(|row| &row.ids).copied().collect(),
            lanes: self.lanes.clone(),
            marked: rows.iter().find(|row| row.focus).map(lanes_of),
            prefers_idle_rows: fold::prefers_idle_rows(&rows),
            claims: rows.iter().flat_map(|row| &row.claims).cloned().collect(),
            lines: kept_rows.iter().map(|row| lines[*row]).sum(),
        }
    }
}

/// Removes the lanes in which nothing happens in these rows.
fn leave_idle_lanes_out(shown: &mut Selection, rows: &mut [Row]) {
    let mut columns: BTreeSet<usize> = rows.iter().flat_map(Row::columns).collect();
    if columns.is_empty() {
        return;
    }
    columns.extend(shown.named_lanes.iter().map(|lane| shown.column(*lane)));
    shown.keep_lanes(&columns);
    let kept_columns: Vec<usize> = columns.into_iter().collect();
    rows.iter_mut().for_each(|row| row.keep_columns(&kept_columns));
}

/// The notice that says how many events these rows omit, and how to see them; empty if nothing is missing. A huge
/// run has `further_events` beside the `events` of its excerpt, and its replay is an excerpt too.
fn omission_notice(events: usize, further_events: usize, rows: &[Row]) -> String {
    let drawn: usize = rows.iter().map(|row| row.events).sum();
    let summarised: usize = rows.iter().filter(|row| row.is_summary).map(|row| row.events).sum();
    let left_out = (events + further_events).saturating_sub(drawn);
    let omitted = match (left_out, summarised) {
        (0, 0) => return String::new(),
        (_, 0) => format!("{} not shown", plural(left_out as u64, "event")),
        (0, _) => format!("{} summarised", plural(summarised as u64, "event")),
        _ => format!("{} not shown and {} summarised", plural(left_out as u64, "event"), thousands(summarised as u64)),
    };
    format!("… {omitted}; the replay shows {}", if further_events == 0 { "them all" } else { "more" })
}

/// The indices of the rows to keep in `max_rows` lines: the last ones, and above them the rows that explain the focus.
/// `lines` says how many lines each row takes.
fn kept_rows(rows: &[Row], lines: &[usize], max_rows: usize) -> Vec<usize> {
    let mut above = Vec::new();
    loop {
        let taken: usize = above.iter().map(|row| lines[*row]).sum();
        let (from, to) = last_rows(rows, lines, max_rows.saturating_sub(taken));
        let needed: Vec<usize> =
            (0..from).filter(|row| rows[*row].is_needed() && max_rows >= fold::MIN_ROWS_TO_FOLD).collect();
        if needed.len() <= above.len() {
            return needed.into_iter().chain(from..to).collect();
        }
        above = needed;
    }
}

/// The last rows that fill no more than `max_rows` lines, as a range, but never without the focus.
fn last_rows(rows: &[Row], lines: &[usize], max_rows: usize) -> (usize, usize) {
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
    while from < to && matches!(rows[from].kind, rows::RowKind::Silence { .. }) {
        from += 1;
    }
    (from, to)
}
