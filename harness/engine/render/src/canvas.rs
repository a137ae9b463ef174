//! One line of styled terminal text that can be written at any column, and helpers that truncate and wrap text.

use std::borrow::Cow;

use report::{Span, Style};

/// One line under construction.
pub(crate) struct Canvas {
    cells: Vec<(char, Style)>,
}

impl Canvas {
    /// An empty line of `width` columns.
    pub fn new(width: usize) -> Self {
        Canvas { cells: vec![(' ', Style::Plain); width] }
    }

    /// Writes one character. Does nothing beyond the right end.
    pub fn put(&mut self, x: usize, c: char, style: Style) {
        if let Some(cell) = self.cells.get_mut(x) {
            *cell = (c, style);
        }
    }

    /// Writes characters from `x` to the right, as far as there is room.
    pub fn write(&mut self, x: usize, text: &str, style: Style) {
        for (offset, c) in text.chars().enumerate() {
            self.put(x + offset, c, style);
        }
    }

    /// The line as spans, without spaces at its end.
    pub fn finish(self) -> Vec<Span> {
        let end = self.cells.iter().rposition(|(c, _)| *c != ' ').map_or(0, |last| last + 1);
        let mut spans: Vec<Span> = Vec::new();
        for &(c, style) in &self.cells[..end] {
            match spans.last_mut() {
                // A space has no meaning of its own, so it joins the span before it.
                Some(span) if span.style == style || c == ' ' => span.text.push(c),
                _ => spans.push(Span { style, text: c.to_string() }),
            }
        }
        spans
    }
}

/// `text` in at most `room` columns, with `…` where it was cut. It is not cut within a number, whose first digits
/// would read as another number.
pub(crate) fn truncate(text: &str, room: usize) -> String {
    if text.chars().count() <= room {
        return text.to_owned();
    }
    let mut kept: String = text.chars().take(room.saturating_sub(1)).collect();
    let is_digit = |letter: char| letter.is_ascii_digit();
    if text[kept.len()..].starts_with(is_digit) {
        kept.truncate(kept.trim_end_matches(is_digit).len());
    }
    kept.truncate(kept.trim_end().len());
    if room > 0 {
        kept.push('…');
    }
    kept
}

/// Whether a text has only the characters of ASCII from the space to the tilde, as nearly all have. Then it needs no
/// cleaning. The crate is not optimised, so this loop is many times as quick as an iterator.
pub(crate) fn is_printable_ascii(text: &str) -> bool {
    let mut rest = text.as_bytes();
    while let [b' '..=b'~', later @ ..] = rest {
        rest = later;
    }
    rest.is_empty()
}

/// `text` in about `max_bytes` bytes, cut as by [`truncate`]. The time that this takes does not grow with the text.
pub(crate) fn clipped(text: &str, max_bytes: usize) -> Cow<'_, str> {
    if text.len() <= max_bytes {
        return Cow::Borrowed(text);
    }
    let end = (max_bytes..text.len()).find(|end| text.is_char_boundary(*end)).unwrap_or(text.len());
    Cow::Owned(truncate(&text[..end], text[..end].chars().count() - 1))
}

/// `text` in at most `lines` lines of `room` columns, broken at spaces where possible; the last one ends in `…` if
/// something is missing.
pub(crate) fn wrap(text: &str, room: usize, lines: usize) -> Vec<String> {
    let mut wrapped = Vec::new();
    let mut rest = text.trim();
    while !rest.is_empty() && room > 0 {
        if wrapped.len() + 1 == lines || rest.chars().count() <= room {
            wrapped.push(truncate(rest, room));
            break;
        }
        // One more than fits: a break is as good right after the room as inside it.
        let window = rest.char_indices().nth(room).map_or(rest.len(), |(at, c)| at + c.len_utf8());
        let at = match rest[..window].rfind(' ') {
            Some(space) => space,
            None => rest.char_indices().nth(room).map_or(rest.len(), |(at, _)| at),
        };
        wrapped.push(rest[..at].trim_end().to_owned());
        rest = rest[at..].trim_start();
    }
    wrapped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_not_cut_within_a_number() {
        let cut = [13, 14, 17, 18].map(|room| truncate("n1: 4075, n2: 4093, n3: 7", room));
        assert_eq!(cut, ["n1: 4075, n2…", "n1: 4075, n2:…", "n1: 4075, n2:…", "n1: 4075, n2:…"]);
        assert_eq!(truncate("n1: 4075, n2: 4093, n3: 7", 19), "n1: 4075, n2: 4093…");
    }
}
