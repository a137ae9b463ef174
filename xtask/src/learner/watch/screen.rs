//! The page that `watch` draws: a head, a body that scrolls, and the keys.
//!
//! A result may be longer than the screen. What a learner needs first (which exercise, which promise broke) is at its
//! top, so the page never scrolls by itself: it is cut to the screen, and the arrow keys move through it.

use crate::Paint;
use crate::system::fold;
use crate::system::wrap::columns;

/// What is on the page.
#[derive(Debug)]
pub struct Screen<'s> {
    /// The exercise.
    pub exercise: &'s str,
    /// The exercise's title.
    pub title: &'s str,
    /// The exercise's file, relative to the root.
    pub file: &'s str,
    /// The progress bar of the course.
    pub bar: &'s str,
    /// What is going on, or how it went; in a line.
    pub status: &'s str,
    /// The text that scrolls.
    pub body: &'s str,
    /// What to do next, in a few words. It is shown as long as the end of the body is out of sight.
    pub next: &'s str,
    /// The keys that mean something now.
    pub keys: &'s [(char, &'s str)],
}

/// The size of a terminal, in characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// The width.
    pub columns: usize,
    /// The height.
    pub rows: usize,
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
}

/// Lines of the head and of the foot, with the blank lines that set them apart.
const HEAD_ROWS: usize = 5;
const FOOT_ROWS: usize = 2;

/// A row of the body.
struct Row {
    text: String,
    /// Whether it follows the row above without a line break. The terminal then wraps the line itself, and copies it as one.
    continues: bool,
}

/// The rows of a line. A command or a path stays one line, because the learner will copy it.
fn rows(line: &str, width: usize) -> Vec<Row> {
    let is_copied = crate::system::invocation::as_typed(line)
        .contains(&format!("{} ", crate::system::invocation::name()))
        || line.contains(".faultlines");
    let pieces = if is_copied { fold::for_copying(line, width) } else { fold::between_words(line, width) };
    pieces.into_iter().enumerate().map(|(nth, text)| Row { text, continues: is_copied && nth > 0 }).collect()
}

/// Whether a line of the page ends at the right edge. Erasing to the end of the line would then erase its last character.
pub fn ends_at_the_edge(line: &str, width: usize) -> bool {
    fold::at_the_edge(&format!("{line}x"), width).len() > fold::at_the_edge(line, width).len()
}

impl Screen<'_> {
    /// Draws the page for a terminal of that size, the body from line `scroll` on.
    pub fn draw(&self, paint: Paint, size: Size, scroll: usize) -> Page {
        let body: Vec<Row> = self.body.trim_end().lines().flat_map(|line| rows(line, size.columns)).collect();
        let window = size.rows.saturating_sub(HEAD_ROWS + FOOT_ROWS).max(1);
        let scroll = scroll.min(body.len().saturating_sub(window));
        let seen = &body[scroll..body.len().min(scroll + window)];
        let mut lines = self.head(paint, size.columns);
        for (nth, row) in seen.iter().enumerate() {
            if row.continues && nth > 0 {
                lines.last_mut().expect("the head has lines").push_str(&row.text);
            } else {
                lines.push(row.text.clone());
            }
        }
        lines.resize(lines.len() + window - seen.len(), String::new());
        lines.push(self.more(paint, body.len().saturating_sub(scroll + window), scroll, size.columns));
        lines.push(self.foot(paint, size.columns));
        Page { text: lines.join("\n"), scroll, window }
    }

    fn head(&self, paint: Paint, width: usize) -> Vec<String> {
        let name = cut(&format!("{}  {}", self.exercise, self.title), width);
        let gap = width.saturating_sub(columns(&name) + columns(self.bar));
        let (first, rule) = if gap >= 2 {
            (format!("{}{}{}", paint.strong(&name), " ".repeat(gap), self.bar), paint.dim(&"─".repeat(width)))
        } else {
            // Too narrow for both in a line.
            let rule = "─".repeat(width.saturating_sub(columns(self.bar) + 1));
            (paint.strong(&name), cut(format!("{rule} {}", self.bar).trim_start(), width))
        };
        // A long status takes the blank row below it. A further row would push the keys off the screen.
        let mut status = fold::between_words(self.status, width);
        status.resize(2, String::new());
        [vec![first, paint.dim(&path_cut(self.file, width)), rule], status].concat()
    }

    /// The line below the body: how to see the rest of it, and the next step if that fits too.
    fn more(&self, paint: Paint, below: usize, above: usize, width: usize) -> String {
        let how = match (below, above) {
            (0, 0) => return String::new(),
            (0, _) => return paint.dim(&cut("↑ the arrow keys go back up", width)),
            _ => format!("↓ {below} more {}: arrow keys, space", if below == 1 { "line" } else { "lines" }),
        };
        if self.next.is_empty() || columns(&how) + 2 + columns(self.next) > width {
            return paint.dim(&cut(&how, width));
        }
        format!("{} {}", paint.dim(&format!("{how}.")), self.next)
    }

    /// As many keys as there is room for. The last one, which quits, is always among them.
    fn foot(&self, paint: Paint, width: usize) -> String {
        let mut keys = self.keys.to_vec();
        let needed = |keys: &[(char, &str)], gap: usize| {
            keys.iter().map(|(_, meaning)| 2 + columns(meaning) + gap).sum::<usize>() - gap
        };
        while keys.len() > 1 && needed(&keys, 2) > width {
            keys.remove(keys.len() - 2);
        }
        let shown =
            keys.iter().map(|(key, meaning)| format!("{} {}", paint.strong(&key.to_string()), paint.dim(meaning)));
        shown.collect::<Vec<_>>().join(if needed(&keys, 3) <= width { "   " } else { "  " })
    }
}

/// A path without its first folders, if it is too long.
fn path_cut(path: &str, width: usize) -> String {
    let shorter = path.match_indices('/').map(|(at, _)| format!("…{}", &path[at..]));
    std::iter::once(path.to_owned())
        .chain(shorter)
        .find(|path| columns(path) <= width)
        .unwrap_or_else(|| cut(path, width))
}

fn cut(text: &str, width: usize) -> String {
    if columns(text) <= width {
        return text.to_owned();
    }
    let mut out = String::new();
    for character in text.chars() {
        out.push(character);
        if columns(&out) + 1 > width {
            out.pop();
            break;
        }
    }
    out.push('…');
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_left_for_the_terminal_to_wrap() {
        let command = format!("again: cargo xtask replay {}", "t".repeat(50));
        let body = format!("{command}\nafter");
        let screen = Screen {
            exercise: "e",
            title: "",
            file: "",
            bar: "",
            status: "",
            body: &body,
            next: "",
            keys: &[('q', "quit")],
        };
        let page = screen.draw(Paint::plain(), SIZE, 0).text;
        let filled = format!("{:60}{}", "again: cargo xtask replay", "t".repeat(50));
        assert!(page.contains(&format!("\n{filled}\nafter\n")), "{page}");
        assert_eq!(page.lines().count(), SIZE.rows - 1, "the command takes two rows");
        assert!(ends_at_the_edge(&"x".repeat(120), 60) && !ends_at_the_edge(&command, 60) && !ends_at_the_edge("", 60));
    }

    const SIZE: Size = Size { columns: 60, rows: 12 };

    fn screen(body: &str) -> Screen<'_> {
        Screen {
            exercise: "flaky_rpc",
            title: "The network is reliable",
            file: "exercises/a.rs",
            bar: "[#-] 1 of 2 chapters",
            status: "checking…",
            body,
            next: "",
            keys: &[('n', "next"), ('q', "quit")],
        }
    }

    #[test]
    fn the_page_fills_the_terminal_with_the_keys_at_the_bottom() {
        let page = screen("one\ntwo").draw(Paint::plain(), SIZE, 0);
        let lines: Vec<&str> = page.text.split('\n').collect();
        assert_eq!(lines.len(), 12);
        assert_eq!(lines[0], "flaky_rpc  The network is reliable      [#-] 1 of 2 chapters");
        assert_eq!(lines[1], "exercises/a.rs");
        assert_eq!(lines[3], "checking…");
        assert_eq!(lines[5..8], ["one", "two", ""]);
        assert_eq!(lines[11], "n next   q quit");
    }

    #[test]
    fn a_long_body_is_cut_and_scrolls_to_its_end_and_no_further() {
        let body = (0..9).map(|number| number.to_string()).collect::<Vec<_>>().join("\n");
        let draw = |scroll| screen(&body).draw(Paint::plain(), SIZE, scroll);
        let shown = |page: &Page| page.text.split('\n').skip(5).take(5).collect::<Vec<_>>().join("");
        assert_eq!((shown(&draw(0)).as_str(), draw(0).window), ("01234", 5));
        assert!(draw(0).text.contains("↓ 4 more lines"));
        assert!(draw(3).text.contains("↓ 1 more line:"));
        assert_eq!((shown(&draw(100)).as_str(), draw(100).scroll), ("45678", 4));
        assert!(draw(100).text.contains("go back up"));
    }

    #[test]
    fn below_a_body_that_is_cut_one_line_says_how_to_see_the_rest_and_what_to_do() {
        let body = format!("the title\n{}", "a row\n".repeat(119));
        let screen = Screen { next: "Next: read its lesson, edit, and save.", ..screen(&body) };
        let draw = |columns| screen.draw(Paint::plain(), Size { columns, rows: 40 }, 0).text;
        for columns in [80, 100] {
            let page = draw(columns);
            let lines: Vec<&str> = page.lines().collect();
            assert_eq!((lines.len(), lines[HEAD_ROWS]), (40, "the title"));
            assert_eq!(lines[38], "↓ 87 more lines: arrow keys, space. Next: read its lesson, edit, and save.");
        }
        assert_eq!(draw(60).lines().nth(38), Some("↓ 87 more lines: arrow keys, space"));
    }

    #[test]
    fn a_narrow_terminal_gets_the_bar_on_its_own_line_and_whole_keys() {
        let screen = |body| Screen { status: "a status of more than twenty-four columns", ..screen(body) };
        let page = screen("body").draw(Paint::plain(), Size { columns: 24, rows: 4 }, 0);
        let lines: Vec<&str> = page.text.split('\n').collect();
        assert_eq!(lines[..3], ["flaky_rpc  The network …", "exercises/a.rs", "─── [#-] 1 of 2 chapters"]);
        assert!(lines.iter().all(|line| columns(line) <= 24), "{lines:?}");
        let page = screen("body").draw(Paint::plain(), Size { columns: 10, rows: 4 }, 0);
        assert_eq!(page.text.split('\n').next_back(), Some("q quit"));
        assert_eq!(page.text.lines().nth(1), Some("…/a.rs"));
    }
}
