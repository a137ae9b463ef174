//! The page that `watch` draws: a head, a body that scrolls, the next step, and the keys.
//!
//! A result may be longer than the screen. The [viewport](crate::viewport) decides where it opens, and the arrow
//! keys move through it.

use system::printed::without_ansi;
use system::wrap::{self, columns, cut};
use system::{Paint, fold};

use crate::Body;
use crate::viewport::{Viewport, Visible};

/// What is on the page.
#[derive(Debug)]
pub struct Screen<'s> {
    /// The exercise, and its stage or its title.
    pub title: &'s str,
    /// What stands at the end of the first row, such as the points.
    pub points: &'s str,
    /// The progress bar of the course.
    pub bar: &'s str,
    /// What is going on, or how it went, unless the body says so.
    pub status: &'s str,
    /// The text that scrolls.
    pub body: &'s Body,
    /// The lines that say what to do next. They are always in view.
    pub next: &'s str,
    /// The keys that mean something now.
    pub keys: &'s [(&'s str, &'s str)],
}

/// The size of a terminal, in characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// The width.
    pub columns: usize,
    /// The height.
    pub rows: usize,
}

impl Size {
    /// That of the terminal at this moment, or the least that can be drawn on.
    pub fn of_the_terminal() -> Self {
        let (columns, rows) = wrap::terminal_size();
        Size { columns: usize::from(columns.max(10)), rows: usize::from(rows.max(5)) }
    }
}

/// A drawn page.
#[derive(Debug, PartialEq, Eq)]
pub struct Page {
    /// The page's lines, no more than the terminal has.
    pub text: String,
    /// How far down the body is, never beyond its end.
    pub scroll: usize,
    /// How many lines of the body are seen at a time.
    pub window: usize,
    /// Whether the body goes on below what is seen.
    pub has_text_below: bool,
}

/// The rows of the title, the rule and the keys.
pub const FRAME_ROWS: usize = 3;

/// The body keeps this many rows, even if the status or the next step lose some for it.
const MIN_WINDOW: usize = 2;

/// Whether a line of the page ends at the right edge. Erasing to the end of the line would then erase its last character.
pub fn ends_at_the_edge(line: &str, width: usize) -> bool {
    fold::at_the_edge(&format!("{line}x"), width).len() > fold::at_the_edge(line, width).len()
}

impl Screen<'_> {
    /// Draws the page for a terminal of that size. The body is shown from row `scroll` on, or else where it opens.
    pub fn draw(&self, paint: Paint, size: Size, scroll: Option<usize>) -> Page {
        let mut spare = size.rows.saturating_sub(FRAME_ROWS + MIN_WINDOW);
        let mut rows_of = |text: &str| {
            let rows =
                Vec::from_iter(text.lines().flat_map(|line| fold::between_words(line, size.columns)).take(spare));
            spare -= rows.len();
            rows
        };
        let status = if self.status.is_empty() { Vec::new() } else { rows_of(&format!("{}\n\n", self.status)) };
        let next = rows_of(self.next);
        let window = MIN_WINDOW + spare;
        let viewport = Viewport::new(self.body, size.columns, window);
        let scroll = scroll.map(|scroll| scroll.min(viewport.last_top()));
        let Visible { rows, above, below } = scroll.map_or_else(|| viewport.opened(), |top| viewport.visible(top));
        let scroll = scroll.unwrap_or_else(|| viewport.opening());
        let mut lines =
            [vec![self.title_row(paint, size.columns), self.rule(paint, above, size.columns)], status].concat();
        for (nth, row) in rows.iter().enumerate() {
            if row.continues && nth > 0 {
                lines.last_mut().expect("the head has lines").push_str(&row.text);
            } else {
                lines.push(row.text.clone());
            }
        }
        lines.extend(
            (below > 0).then(|| paint.dim(&cut(&format!("↓ {} (arrow keys, space)", more(below)), size.columns))),
        );
        lines.resize(lines.len() + window - rows.len() - usize::from(below > 0), String::new());
        lines.extend(next);
        lines.push(self.foot(paint, size.columns));
        Page { text: lines.join("\n"), scroll, window, has_text_below: below > 0 }
    }

    /// The points are left out if they would take more than half of the row.
    fn title_row(&self, paint: Paint, width: usize) -> String {
        let points = columns(&without_ansi(self.points));
        if points == 0 || 2 * points > width {
            return paint.strong(&cut(self.title, width));
        }
        let title = cut(self.title, width - points - 2);
        format!("{}{}{}", paint.strong(&title), " ".repeat(width - points - columns(&title)), self.points)
    }

    /// The line below the title. It says how many rows are out of sight above the body.
    fn rule(&self, paint: Paint, above: usize, width: usize) -> String {
        let left = if above > 0 { format!("── ↑ {} (arrow keys) ", more(above)) } else { String::new() };
        match width.checked_sub(columns(&left) + 1 + columns(self.bar)) {
            _ if self.bar.is_empty() => paint.dim(&"─".repeat(width)),
            Some(gap) => format!("{} {}", paint.dim(&(left + &"─".repeat(gap))), self.bar),
            None if above > 0 => paint.dim(&cut(&left, width)),
            None => cut(self.bar, width),
        }
    }

    /// As many keys as there is room for. The last one, which quits, is always among them.
    fn foot(&self, paint: Paint, width: usize) -> String {
        let mut keys = self.keys.to_vec();
        let needed = |keys: &[(&str, &str)], gap: usize| {
            keys.iter()
                .map(|(key, meaning)| columns(key) + 1 + columns(meaning) + gap)
                .sum::<usize>()
                .saturating_sub(gap)
        };
        while keys.len() > 1 && needed(&keys, 2) > width {
            keys.remove(keys.len() - 2);
        }
        let shown = keys.iter().map(|(key, meaning)| format!("{} {}", paint.strong(key), paint.dim(meaning)));
        shown.collect::<Vec<_>>().join(if needed(&keys, 3) <= width { "   " } else { "  " })
    }
}

fn more(rows: usize) -> String {
    format!("{rows} more {}", if rows == 1 { "line" } else { "lines" })
}

#[cfg(test)]
mod tests {
    use super::*;

    const SIZE: Size = Size { columns: 60, rows: 10 };

    fn screen(body: &Body) -> Screen<'_> {
        Screen {
            title: "flaky_rpc, stage 1 of 6: Ask once",
            points: "1 of 21 points",
            bar: "[#-] 1 of 2 chapters",
            status: "",
            body,
            next: "next:   edit a.rs\n",
            keys: &[("n", "next"), ("q", "quit")],
        }
    }

    fn drawn(body: &Body, scroll: Option<usize>) -> Vec<String> {
        screen(body).draw(Paint::plain(), SIZE, scroll).text.split('\n').map(str::to_owned).collect()
    }

    #[test]
    fn a_command_is_left_for_the_terminal_to_wrap() {
        let command = format!("replay: cargo xtask replay {}", "t".repeat(50));
        let lines = drawn(&Body::from(format!("{command}\nafter")), None);
        assert_eq!(lines[2..4], [format!("{:60}{}", "replay: cargo xtask replay", "t".repeat(50)), "after".to_owned()]);
        assert_eq!(lines.len(), SIZE.rows - 1, "the command takes two rows");
        assert!(ends_at_the_edge(&"x".repeat(120), 60) && !ends_at_the_edge(&command, 60) && !ends_at_the_edge("", 60));
    }

    #[test]
    fn a_failure_opens_at_its_verdict_with_the_next_step_and_the_keys_below_it() {
        let body = Body {
            above: "given: much\n".repeat(7),
            lane_names: "ms  n1\n".to_owned(),
            events: "1  a\n2  b\n3  c\n4  d ◀\n".to_owned(),
            states: "\n".to_owned(),
            verdict: "✗ Failed check\n  It broke.\n".to_owned(),
            ..Body::default()
        };
        let expected = [
            "flaky_rpc, stage 1 of 6: Ask once             1 of 21 points",
            "── ↑ 9 more lines (arrow keys) ──────── [#-] 1 of 2 chapters",
            "ms  n1",
            "3  c",
            "4  d ◀",
            "",
            "✗ Failed check",
            "  It broke.",
            "next:   edit a.rs",
            "n next   q quit",
        ];
        assert_eq!(drawn(&body, None), expected);
        assert_eq!(drawn(&body, Some(100)), expected);
        assert_eq!(drawn(&body, Some(0))[6..8], ["given: much", "↓ 10 more lines (arrow keys, space)"]);
    }

    #[test]
    fn no_size_of_terminal_gets_more_rows_or_columns_than_it_has() {
        let body = Body::from("a row of the body\n".repeat(30));
        let screen = Screen { status: "a status of more than twenty-four columns", ..screen(&body) };
        for (width, rows) in [(10, 5), (24, 5), (24, 9), (80, 24), (200, 60)] {
            let page = screen.draw(Paint::plain(), Size { columns: width, rows }, Some(3)).text;
            assert!(page.split('\n').count() == rows && page.lines().all(|line| columns(line) <= width), "{page}");
            assert!(page.ends_with("q quit"), "{page}");
        }
    }
}
