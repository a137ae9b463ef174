//! A source as the words that rustc sees, each with its place. The source need not compile.

use std::ops::Range;

use ra_ap_rustc_lexer::{FrontmatterAllowed, TokenKind, strip_shebang, tokenize};

/// A place in a source, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Position {
    pub line: usize,
    pub column: usize,
}

/// Names, marks and literals. `::` is one word, and `r#type` is `type`.
pub(super) struct Words<'t> {
    pub source: &'t str,
    pub texts: Vec<&'t str>,
    /// The bytes of each word in the source.
    pub spans: Vec<Range<usize>>,
}

impl<'t> Words<'t> {
    /// The words of a source. Like rustc, it skips a byte order mark and a first line with `#!`.
    pub(super) fn of(source: &'t str) -> Words<'t> {
        let mut words = Words { source, texts: Vec::new(), spans: Vec::new() };
        let mut at = if source.starts_with('\u{feff}') { '\u{feff}'.len_utf8() } else { 0 };
        at += strip_shebang(&source[at..]).unwrap_or(0);
        let mut tokens = tokenize(&source[at..], FrontmatterAllowed::No);
        while let Some(token) = tokens.next() {
            let start = at;
            at += token.len as usize;
            if matches!(token.kind, TokenKind::Colon) && source[at..].starts_with(':') {
                at += tokens.next().map_or(0, |colon| colon.len as usize);
            }
            words.texts.push(match token.kind {
                TokenKind::Whitespace | TokenKind::LineComment { .. } | TokenKind::BlockComment { .. } => continue,
                TokenKind::RawIdent => &source[start + "r#".len()..at],
                _ => &source[start..at],
            });
            words.spans.push(start..at);
        }
        words
    }

    /// Where the word with this index begins.
    pub(super) fn position(&self, index: usize) -> Position {
        let before = &self.source[..self.spans[index].start];
        let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
        Position { line: before.matches('\n').count() + 1, column }
    }

    /// Whether these words occur in a row.
    pub(super) fn has(&self, row: &[&str]) -> bool {
        self.texts.windows(row.len()).any(|window| window == row)
    }
}

/// How many words there are up to the bracket that closes the first one, with both.
pub(super) fn group_length(words: &[&str]) -> usize {
    (1 + length_until_closed(words.get(1..).unwrap_or_default()) + 1).min(words.len())
}

/// How many words come before the bracket that closes what they are in.
pub(super) fn length_until_closed(words: &[&str]) -> usize {
    let mut depth = 0_usize;
    for (at, word) in words.iter().enumerate() {
        match *word {
            "(" | "[" | "{" => depth += 1,
            ")" | "]" | "}" if depth == 0 => return at,
            ")" | "]" | "}" => depth -= 1,
            _ => {}
        }
    }
    words.len()
}

/// The contents of the outer attributes that the words begin with, and how many words these take.
pub(super) fn attributes<'w, 't>(words: &'w [&'t str]) -> (Vec<&'w [&'t str]>, usize) {
    let mut found = Vec::new();
    let mut at = 0;
    while let ["#", "[", rest @ ..] = &words[at..] {
        found.push(&rest[..length_until_closed(rest)]);
        at += 1 + group_length(&words[at + 1..]);
    }
    (found, at)
}

/// The words after `pub` or `pub(crate)`.
pub(super) fn without_visibility<'w, 't>(words: &'w [&'t str]) -> &'w [&'t str] {
    match words {
        ["pub", "(", ..] => &words[1 + group_length(&words[1..])..],
        ["pub", rest @ ..] => rest,
        _ => words,
    }
}

/// How many words the first item has, after its attributes. It may also be a statement, a field or the arm of a `match`.
pub(super) fn item_length(words: &[&str]) -> usize {
    let (ends_with_block, ends_with_comma) = match without_visibility(words) {
        ["use" | "static" | "type" | "let", ..] | ["const", _, ":", ..] => (false, false),
        ["fn" | "const" | "async" | "unsafe" | "extern" | "struct" | "enum" | "union" | "trait" | "impl", ..] => {
            (true, false)
        }
        _ => (true, true),
    };
    let mut at = 0;
    while let Some(word) = words.get(at) {
        match *word {
            ";" => return at + 1,
            "," if ends_with_comma => return at + 1,
            ")" | "]" | "}" => break,
            "{" if ends_with_block => return at + group_length(&words[at..]),
            "(" | "[" | "{" => at += group_length(&words[at..]),
            _ => at += 1,
        }
    }
    at
}
