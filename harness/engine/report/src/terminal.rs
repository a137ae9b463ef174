//! Makes text from the learner's code safe to print: it can't move a terminal's cursor, set its title, or reorder a line.
//!
//! Any text of a story may quote the learner's code. Escape sequences are removed from it, and other control characters
//! become `�`, including those that reorder a line. That happens in two places: where a command decodes a frame, and
//! where a `#[test]` writes its failure.

use std::str::Chars;

const ESCAPE: char = '\u{1b}';
const BELL: char = '\u{7}';

/// `text` without escape sequences. Other control characters become visible, except tabs and line breaks.
pub fn sanitize(text: &str) -> String {
    let visible = |c: char| match c {
        '\r' => ' ',
        c if is_unsafe(c) => char::REPLACEMENT_CHARACTER,
        c => c,
    };
    without_ansi(text).chars().map(visible).collect()
}

/// Whether a terminal may act on this character: a C0 or C1 control, or one of Unicode's bidirectional controls.
pub(crate) fn is_unsafe(c: char) -> bool {
    let is_bidi = matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    is_bidi || c.is_control() && !matches!(c, '\t' | '\n')
}

/// `text` without ANSI escape sequences (ECMA-48: CSI sequences, OSC strings, two-character escapes).
pub fn without_ansi(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        if c != ESCAPE {
            out.push(c);
            continue;
        }
        match chars.next() {
            Some('[') => skip_through(&mut chars, |c| ('@'..='~').contains(&c)),
            Some(']') => skip_through(&mut chars, |c| c == BELL || c == ESCAPE),
            Some('\n') => out.push('\n'),
            Some(_) | None => {}
        }
    }
    out
}

/// Skips the rest of a sequence. If it does not end on its line, nothing is skipped, so it can't hide what follows.
fn skip_through(chars: &mut Chars<'_>, is_end: impl Fn(char) -> bool) {
    let mut ahead = chars.clone();
    if ahead.find(|c| is_end(*c) || matches!(*c, '\n' | ESCAPE)).is_some_and(is_end) {
        *chars = ahead;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_left_that_a_terminal_acts_on() {
        assert_eq!(sanitize("\u{1b}[31mred\u{1b}[0m \u{1b}]0;title\u{7}x\u{8}\r"), "red x\u{fffd} ");
        assert_eq!(sanitize("\u{9b}2J \u{202e}a\u{2066}\u{7f}"), "\u{fffd}2J \u{fffd}a\u{fffd}\u{fffd}");
    }

    #[test]
    fn ordinary_text_stays() {
        assert_eq!(sanitize("ä\t王 ◀\nמרים"), "ä\t王 ◀\nמרים");
    }

    #[test]
    fn a_sequence_without_an_end_hides_nothing() {
        assert_eq!(sanitize("a\u{1b}]b\nc\u{7}\u{1b}\nd\u{1b}[1"), "ab\nc\u{fffd}\nd1");
    }
}
