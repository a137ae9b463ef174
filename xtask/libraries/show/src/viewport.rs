//! Which rows of a result a screen shows. A failure report opens at its end, with the names of the lanes pinned above
//! the events. If that would hide a fault or the `◀`, other rows are folded. Any other text opens at its top.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;

use report::{Span, Style};
use system::{fold, invocation};

/// The columns and the rows that `watch` has for a result in a terminal of 80x24.
const SMALL_SCREEN: (usize, usize) = (80, 20);

/// How many rows of a verdict have to be in view: its headline, and its sentence.
const MIN_VERDICT_ROWS: usize = 3;

/// The row that stands for folded ones.
const GAP: &str = "   ⋮";

/// A result in its sections. Each is empty or ends with a line break. A text without a verdict is all `above`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Body {
    /// What comes before the trace.
    pub above: String,
    /// The head of the trace.
    pub lane_names: String,
    /// The rest of the trace.
    pub events: String,
    /// What stands between the trace and the verdict.
    pub states: String,
    /// What each line of `events` is, and then each line of `states`.
    pub line_kinds: Vec<LineKind>,
    /// The headline, and all that follows.
    pub verdict: String,
}

/// What a line of a trace or of a state is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LineKind {
    /// Whether an event or a state begins in it. Any other line continues one.
    pub is_first: bool,
    /// Whether it shows a fault.
    pub is_fault: bool,
    /// Whether it shows the violation.
    pub is_marked: bool,
}

impl LineKind {
    pub(super) fn of(line: &[Span], is_first: bool) -> Self {
        let has = |style| line.iter().any(|span| span.style == style);
        LineKind { is_first, is_fault: has(Style::Fault), is_marked: has(Style::Bad) }
    }
}

impl Body {
    /// The same after this text.
    #[must_use]
    pub fn below(mut self, text: &str) -> Self {
        self.above.insert_str(0, text);
        self
    }
}

impl From<String> for Body {
    fn from(above: String) -> Self {
        Body { above, ..Body::default() }
    }
}

impl fmt::Display for Body {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        [&self.above, &self.lane_names, &self.events, &self.states, &self.verdict]
            .iter()
            .try_for_each(|it| out.write_str(it))
    }
}

/// A row of a screen.
#[derive(Clone, Debug)]
pub struct Row {
    /// Its text, with colours.
    pub text: String,
    /// Whether it follows the row above without a line break. The terminal then wraps the line itself, and copies it as one.
    pub continues: bool,
}

/// A body that is broken into rows, for a window with a number of them.
#[derive(Debug)]
pub struct Viewport {
    rows: Vec<Row>,
    window: usize,
    lane_names: Range<usize>,
    events: Range<usize>,
    /// The first row of the verdict, if there is one.
    headline: Option<usize>,
    /// What each row is, from the first of `events` up to the verdict.
    kinds: Vec<LineKind>,
    /// The row that stands for folded ones.
    gap: Row,
}

/// What a [`Viewport`] shows from some row on.
#[derive(Debug)]
pub struct Visible<'v> {
    /// The rows from top to bottom.
    pub rows: Vec<&'v Row>,
    /// How many rows are out of sight above them.
    pub above: usize,
    /// How many are out of sight below. If any are, one row of the window is left free to say so.
    pub below: usize,
}

impl Viewport {
    /// The body in a window of this many columns and rows.
    pub fn new(body: &Body, columns: usize, window: usize) -> Self {
        let mut rows = Vec::new();
        let mut add = |section: &str| {
            let start = rows.len();
            rows.extend(section.lines().flat_map(|line| rows_of(line, columns)));
            start..rows.len()
        };
        add(if body.verdict.is_empty() { body.above.trim_end() } else { &body.above });
        let [lane_names, events, _] = [&body.lane_names, &body.events, &body.states].map(|section| add(section));
        let headline = Some(add(body.verdict.trim_end())).filter(|rows| !rows.is_empty()).map(|rows| rows.start);
        let kind_of = |(index, line): (usize, &str)| {
            let kind =
                body.line_kinds.get(index).copied().unwrap_or(LineKind { is_first: true, ..LineKind::default() });
            (0..rows_of(line, columns).len()).map(move |nth| LineKind { is_first: kind.is_first && nth == 0, ..kind })
        };
        let kinds = body.events.lines().chain(body.states.lines()).enumerate().flat_map(kind_of).collect();
        let gap = Row { text: GAP.to_owned(), continues: false };
        Viewport { rows, window: window.max(2), lane_names, events, headline, kinds, gap }
    }

    /// The top row from which the learner scrolls when the result is first shown.
    pub fn opening(&self) -> usize {
        self.headline.map_or(0, |headline| headline.min(self.first_top_that_shows_the_end()))
    }

    /// What is in the window when the result is first shown.
    pub fn opened(&self) -> Visible<'_> {
        let Some((kept, end)) = self.kept_rows() else { return self.visible(self.opening()) };
        let mut rows = Vec::from_iter(&self.rows[self.lane_names.clone()]);
        for row in &kept {
            rows.extend(self.follows_a_gap(&kept, *row).then_some(&self.gap));
            rows.push(&self.rows[*row]);
        }
        Visible { rows, above: end - kept.len() - self.lane_names.len(), below: self.rows.len() - end }
    }

    /// The rows below the names of the lanes that a report opens with, and the end of the last one. They are the start
    /// of the verdict, the `◀`, the rest of the verdict, the faults, and then as many of the last events as fit.
    fn kept_rows(&self) -> Option<(BTreeSet<usize>, usize)> {
        let headline = self.headline.filter(|_| self.opening() > self.lane_names.start)?;
        let trace = self.events.start..headline;
        let kind = |row: usize| self.kinds[row - trace.start];
        let mark = self.events.clone().rfind(|row| kind(*row).is_marked)?;
        let first_of = |row: usize| (trace.start..=row).rfind(|row| kind(*row).is_first).unwrap_or(trace.start);
        let from_its_start = |row: usize| Vec::from_iter(first_of(row)..=row);
        let all_of = |first: usize| {
            from_its_start((first + 1..headline).find(|row| kind(*row).is_first).unwrap_or(headline) - 1)
        };
        let firsts = |rows: Range<usize>| rows.rev().filter(|row| kind(*row).is_first);
        let faults = || trace.clone().rev().filter(|row| kind(*row).is_fault);
        let start_of_the_verdict = headline..self.rows.len().min(headline + MIN_VERDICT_ROWS);
        let mut kept = BTreeSet::from_iter(start_of_the_verdict.clone());
        let mut keep = |rows: Vec<usize>| {
            let more = &kept | &BTreeSet::from_iter(rows);
            let gaps = more.iter().filter(|row| self.follows_a_gap(&more, **row)).count();
            let is_cut = more.last().is_some_and(|last| last + 1 < self.rows.len());
            let fits = self.lane_names.len() + more.len() + gaps + usize::from(is_cut) <= self.window;
            if fits {
                kept = more;
            }
            fits
        };
        if !keep(vec![mark, headline - 1]) {
            return None;
        }
        keep(vec![first_of(mark)]);
        if !keep((headline..self.rows.len()).collect()) {
            faults().for_each(|row| _ = keep(vec![first_of(row), row]));
            (start_of_the_verdict.end..self.rows.len()).all(|row| keep(vec![row]));
        }
        faults().for_each(|row| _ = keep(vec![first_of(row), row]));
        keep(all_of(first_of(mark)));
        // The states follow the events in importance, except for the last event before the `◀`.
        let mut events = firsts(self.events.clone());
        events.by_ref().take(2).for_each(|first| _ = keep(all_of(first)));
        firsts(self.events.end..headline).take(2).for_each(|first| _ = keep(all_of(first)));
        events.chain(firsts(self.events.end..headline)).for_each(|first| _ = keep(all_of(first)));
        let end = kept.last()? + 1;
        Some((kept, end))
    }

    /// Whether events are folded right above a row. Those before the first row are only out of sight.
    fn follows_a_gap(&self, kept: &BTreeSet<usize>, row: usize) -> bool {
        let is_in_the_trace = |previous: &usize| previous + 1 < row.min(self.events.end);
        kept.range(..row).next_back().is_some_and(is_in_the_trace)
    }

    /// The last top row to which one can scroll.
    pub fn last_top(&self) -> usize {
        self.first_top_that_shows_the_end().max(self.opening())
    }

    /// What is in the window if it begins with this row.
    pub fn visible(&self, top: usize) -> Visible<'_> {
        let is_cut = top + self.capacity(top) < self.rows.len();
        let end = if is_cut { top + self.capacity(top) - 1 } else { self.rows.len() };
        let rows = self.rows[self.pinned(top)].iter().chain(&self.rows[top..end]).collect();
        Visible { rows, above: top - self.pinned(top).len(), below: self.rows.len() - end }
    }

    /// Whether the headline and the `◀` are in view without scrolling.
    pub fn opens_on_the_failure(&self) -> bool {
        let has_a_mark = self.kinds.iter().any(|kind| kind.is_marked);
        !has_a_mark || self.opening() <= self.lane_names.start || self.kept_rows().is_some()
    }

    /// The names of the lanes stay while events are in view, if the window has room for both.
    fn pinned(&self, top: usize) -> Range<usize> {
        let is_pinned = self.events.contains(&top) && self.lane_names.len() + 2 <= self.window;
        if is_pinned { self.lane_names.clone() } else { 0..0 }
    }

    fn capacity(&self, top: usize) -> usize {
        self.window - self.pinned(top).len()
    }

    fn first_top_that_shows_the_end(&self) -> usize {
        let least = self.rows.len().saturating_sub(self.window);
        (least..self.rows.len()).find(|top| top + self.capacity(*top) >= self.rows.len()).unwrap_or(least)
    }
}

/// Whether a terminal of 80x24 shows all from the `◀` to the end of the verdict.
pub(super) fn ends_on_a_small_screen(body: &Body) -> bool {
    let viewport = on_a_small_screen(body);
    viewport.opens_on_the_failure() && viewport.opened().below == 0
}

pub(super) fn on_a_small_screen(body: &Body) -> Viewport {
    Viewport::new(body, SMALL_SCREEN.0, SMALL_SCREEN.1)
}

/// The rows of a line. A command or a path stays one line, because the learner will copy it.
fn rows_of(line: &str, width: usize) -> Vec<Row> {
    let is_copied =
        invocation::as_typed(line).contains(&format!("{} ", invocation::name())) || line.contains(".faultlines");
    let pieces = if is_copied { fold::for_copying(line, width) } else { fold::between_words(line, width) };
    pieces.into_iter().enumerate().map(|(nth, text)| Row { text, continues: is_copied && nth > 0 }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nine events of two rows each, of which the last is marked.
    fn report(state_rows: usize, verdict_rows: usize) -> Body {
        let events: String = (1..=9).map(|step| format!("{step} event\n  goes on\n")).collect();
        let kind = |row| LineKind { is_first: row % 2 == 0 && row <= 18, is_fault: false, is_marked: row == 17 };
        Body {
            above: "given\n".to_owned(),
            lane_names: "step n1 n2\n".to_owned(),
            events: events.trim_end().to_owned() + " ◀\n",
            states: "state\n".repeat(state_rows) + "\n",
            line_kinds: (0..18 + state_rows).map(kind).collect(),
            verdict: format!("✗ headline\n{}", "value\n".repeat(verdict_rows - 1)),
        }
    }

    fn opened(body: &Body, window: usize) -> (String, usize) {
        let viewport = Viewport::new(body, 80, window);
        let Visible { rows, below, .. } = viewport.opened();
        (rows.iter().map(|row| row.text.trim()).collect::<Vec<_>>().join("|"), below)
    }

    #[test]
    fn a_report_opens_at_its_end_on_a_whole_event_below_the_names_of_the_lanes() {
        let expected = "step n1 n2|8 event|goes on|9 event|goes on ◀|state||✗ headline|value";
        assert_eq!(
            [9, 10].map(|window| opened(&report(1, 2), window)),
            [0, 0].map(|below| (expected.to_owned(), below))
        );
    }

    #[test]
    fn a_fault_stays_in_view_and_the_states_and_the_other_events_are_folded() {
        let mut body = report(4, 2);
        body.line_kinds[3].is_fault = true;
        assert_eq!(
            opened(&body, 11).0,
            "step n1 n2|2 event|goes on|⋮|8 event|goes on|9 event|goes on ◀||✗ headline|value"
        );
    }

    #[test]
    fn the_end_of_a_long_verdict_gives_way_to_the_mark_but_its_headline_never_does() {
        assert_eq!(
            opened(&report(6, 9), 9),
            ("step n1 n2|9 event|goes on ◀||✗ headline|value|value|value".to_owned(), 5)
        );
        assert!(opened(&report(6, 9), 5).0.starts_with("✗ headline|value"));
        assert!(!Viewport::new(&report(6, 9), 80, 5).opens_on_the_failure());
    }

    #[test]
    fn other_text_opens_at_its_top_and_every_row_can_be_reached() {
        assert_eq!(opened(&Body::from("a\nb\nc\nd\ne\n".to_owned()), 3), ("a|b".to_owned(), 3));
        for window in 0..30 {
            let viewport = Viewport::new(&report(3, 5), 80, window);
            assert!((0..=viewport.last_top()).all(|top| viewport.visible(top).rows.len() <= window.max(2)));
            assert_eq!((viewport.visible(0).above, viewport.visible(viewport.last_top()).below), (0, 0));
        }
    }
}
