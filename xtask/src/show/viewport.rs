//! Which rows of a result a screen shows. A failure report opens at its end, with the names of the lanes pinned above
//! the events. Any other text opens at its top.

use std::fmt;
use std::ops::Range;

use crate::system::printed::without_ansi;
use crate::system::{fold, invocation};

/// The columns and the rows that `watch` has for a result in a terminal of 80x24.
const SMALL_SCREEN: (usize, usize) = (80, 20);

/// How many rows of a verdict have to be in view: its headline, and its sentence.
const MIN_VERDICT_ROWS: usize = 3;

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
    /// The headline, and all that follows.
    pub verdict: String,
    /// Whether the verdict is a task, which matters more than the trace above it.
    pub is_task: bool,
    /// Text at the very end, which a screen shows only if it then has room for the whole body.
    pub if_it_fits: String,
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
        [&self.above, &self.lane_names, &self.events, &self.states, &self.verdict, &self.if_it_fits]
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
    /// The row with the `◀`, if it is to be in view.
    mark: Option<usize>,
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
        let is_marked = |row: &usize| without_ansi(&rows[*row].text).split_whitespace().any(|word| word == "◀");
        let mark = events.clone().rfind(is_marked).filter(|_| !body.is_task);
        let more = Vec::from_iter(body.if_it_fits.lines().flat_map(|line| rows_of(line, columns)));
        if rows.len() + more.len() <= window {
            rows.extend(more);
        }
        Viewport { rows, window: window.max(2), lane_names, events, headline, mark }
    }

    /// The top row when the result is first shown.
    pub fn opening(&self) -> usize {
        let Some(headline) = self.headline else { return 0 };
        let end = self.first_top_that_shows_the_end();
        let shows_verdict = |top: usize| top + self.capacity(top) > (headline + MIN_VERDICT_ROWS).min(self.rows.len());
        match self.mark {
            Some(mark) if mark < end && shows_verdict(mark) => mark,
            _ if headline < end => headline,
            mark => {
                let last = mark.filter(|mark| *mark >= end).unwrap_or(headline);
                (end..=last).find(|top| self.begins_an_event(*top)).unwrap_or(end)
            }
        }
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
        let top = self.opening();
        let shown = top..self.rows.len() - self.visible(top).below;
        self.headline.into_iter().chain(self.mark).all(|row| shown.contains(&row))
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

    /// An event begins with its time or its number, and a loop or a gap with its symbol. Other rows continue one, and
    /// so does an indented row of a state.
    fn begins_an_event(&self, row: usize) -> bool {
        let begins = |first: char| first.is_ascii_digit() || matches!(first, '↺' | '⋮');
        let text = without_ansi(&self.rows[row].text);
        match row {
            _ if self.events.contains(&row) => text.trim_start().starts_with(begins),
            _ => row < self.events.start || !text.starts_with(' '),
        }
    }
}

/// Whether a terminal of 80x24 shows all from the `◀` to the end of the verdict.
pub(super) fn ends_on_a_small_screen(body: &Body) -> bool {
    let viewport = on_a_small_screen(body);
    viewport.opens_on_the_failure() && viewport.visible(viewport.opening()).below == 0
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
        Body {
            above: "given\n".to_owned(),
            lane_names: "step n1 n2\n".to_owned(),
            events: events.trim_end().to_owned() + " ◀\n",
            states: "state\n".repeat(state_rows),
            verdict: format!("✗ headline\n{}", "value\n".repeat(verdict_rows - 1)),
            ..Body::default()
        }
    }

    fn opened(body: &Body, window: usize) -> (String, usize) {
        let viewport = Viewport::new(body, 80, window);
        let Visible { rows, below, .. } = viewport.visible(viewport.opening());
        (rows.iter().map(|row| row.text.trim()).collect::<Vec<_>>().join("|"), below)
    }

    #[test]
    fn a_preview_is_shown_whole_or_not_at_all() {
        let body = Body { if_it_fits: "first\nlast\n".to_owned(), ..Body::from("passed\ntask\n".to_owned()) };
        assert_eq!(opened(&body, 4), ("passed|task|first|last".to_owned(), 0));
        assert_eq!(opened(&body, 3), ("passed|task".to_owned(), 0));
    }

    #[test]
    fn a_report_opens_at_its_end_on_a_whole_event_below_the_names_of_the_lanes() {
        let expected = "step n1 n2|8 event|goes on|9 event|goes on ◀|state|✗ headline|value";
        assert_eq!(
            [8, 9].map(|window| opened(&report(1, 2), window)),
            [0, 0].map(|below| (expected.to_owned(), below))
        );
    }

    #[test]
    fn the_end_of_a_long_verdict_gives_way_to_the_mark_but_its_headline_never_does() {
        assert_eq!(opened(&report(1, 9), 8), ("step n1 n2|goes on ◀|state|✗ headline|value|value|value".to_owned(), 5));
        assert!(opened(&report(6, 9), 8).0.starts_with("✗ headline|value"));
        assert!(opened(&report(6, 2), 8).0.ends_with("state|✗ headline|value"));
        assert!(!Viewport::new(&report(6, 2), 80, 8).opens_on_the_failure());
        assert!(opened(&Body { is_task: true, ..report(1, 9) }, 8).0.starts_with("✗ headline"));
        let long_state = Body { states: format!("state\n{}", "  a field\n".repeat(9)), ..report(0, 2) };
        assert_eq!(opened(&long_state, 8).0, "✗ headline|value");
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
