//! Breaking prose into lines.
//!
//! Widths are those of a terminal's columns, not of bytes: an arrow is one, a Chinese character two.

use report::text::fill_lines;
use unicode_width::UnicodeWidthStr;

/// The columns a text takes.
pub fn columns(text: &str) -> usize {
    text.width()
}

/// The width to write prose for: that of the terminal, but at most `most`, and 80 when there is no terminal.
pub fn terminal_columns(most: usize) -> usize {
    let terminal = std::io::IsTerminal::is_terminal(&std::io::stdout());
    let width = if terminal { usize::from(terminal_size().0) } else { 80 };
    // Nobody can read ten columns.
    width.clamp(20, most)
}

/// The columns and rows of the terminal.
pub fn terminal_size() -> (u16, u16) {
    or_usual_size(crossterm::terminal::size().unwrap_or_default())
}

/// A terminal that does not know its size, such as a serial console or a new container, answers zero.
fn or_usual_size((columns, rows): (u16, u16)) -> (u16, u16) {
    (if columns == 0 { 80 } else { columns }, if rows == 0 { 24 } else { rows })
}

/// Paragraphs wrapped at `width`, every line after `indent`. Indented lines (code) keep their breaks.
pub fn paragraphs(text: &str, indent: &str, width: usize) -> String {
    // A line may break between the two words of the command.
    let text = crate::invocation::as_typed(text);
    let room = width.saturating_sub(columns(indent)).max(10);
    let mut out = String::new();
    let mut words: Vec<&str> = Vec::new();
    for line in text.lines().chain([""]) {
        let is_prose = !line.trim().is_empty() && !line.starts_with([' ', '\t']);
        if is_prose {
            words.extend(line.split_whitespace());
            continue;
        }
        fill(&words, indent, room, &mut out);
        words.clear();
        if line.trim().is_empty() {
            out.push('\n');
        } else {
            out.push_str(&format!("{indent}{line}\n"));
        }
    }
    format!("{}\n", out.trim_end())
}

/// One line after `indent`. If it is wider than `width`, it is broken between words, and the rest comes after `hanging`.
pub fn hanging(line: &str, indent: &str, hanging: &str, width: Option<usize>) -> String {
    let line = &crate::invocation::as_typed(line);
    let Some(width) = width.filter(|width| columns(indent) + columns(line) > *width) else {
        return format!("{indent}{line}\n");
    };
    let mut out = String::new();
    let words: Vec<&str> = line.split_whitespace().collect();
    fill(&words, hanging, width.saturating_sub(columns(hanging)).max(10), &mut out);
    out.replacen(hanging, indent, 1)
}

fn fill(words: &[&str], indent: &str, room: usize, out: &mut String) {
    for line in fill_lines(words, room, |word| columns(word)) {
        out.push_str(&format!("{indent}{}\n", line.join(" ")));
    }
}

/// A line without colours in at most `width` columns. It ends with `…` if it had more.
pub fn cut(text: &str, width: usize) -> String {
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
    fn a_terminal_that_does_not_know_its_size_has_the_usual_one() {
        assert_eq!([(0, 0), (120, 0), (1, 1)].map(or_usual_size), [(80, 24), (120, 24), (1, 1)]);
    }

    #[test]
    fn a_long_value_continues_below_its_own_beginning() {
        assert_eq!(hanging("one two three four", "- ", "  ", Some(15)), "- one two three\n  four\n");
        assert_eq!(hanging("one  two three four", "- ", "  ", None), "- one  two three four\n");
    }

    #[test]
    fn prose_is_filled_and_code_is_not() {
        let text = "one two\nthree four five\n\n    let code = 1;\nsix";
        assert_eq!(paragraphs(text, "> ", 16), "> one two three\n> four five\n\n>     let code = 1;\n> six\n");
    }

    #[test]
    fn a_word_longer_than_the_line_stands_alone() {
        assert_eq!(paragraphs("a bbbbbbbbbbbbbbb c", "", 10), "a\nbbbbbbbbbbbbbbb\nc\n");
    }
}
