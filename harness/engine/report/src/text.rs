//! Text with meaning instead of colours.
//!
//! A diagram is made in the process that runs the checks. Another process shows it: on a terminal, in a pipe, or on a
//! page. It is passed as spans that say what they mean, and the side that shows them decides whether to use colour.

use std::fmt::Display;

use serde::{Deserialize, Serialize};

/// The meaning of a span, from which its colour is chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Style {
    /// Nothing in particular.
    #[default]
    Plain,
    /// Rulers, lifelines, times: there for orientation.
    Dim,
    /// Headings, names of nodes.
    Strong,
    /// Something went as it should.
    Good,
    /// A fault of the world: lost, late, crashed.
    Fault,
    /// The violation itself.
    Bad,
}

/// A run of characters with one meaning.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// The meaning of the span.
    pub style: Style,
    /// The characters; no line breaks, no control characters.
    pub text: String,
}

/// Lines of spans.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Text {
    /// The lines, from top to bottom.
    pub lines: Vec<Vec<Span>>,
}

impl Text {
    /// Text without any meaning attached, one line per line of `text`.
    pub fn plain(text: &str) -> Self {
        let span = |line: &str| vec![Span { style: Style::Plain, text: line.to_owned() }];
        Text { lines: text.lines().map(span).collect() }
    }

    /// Whether there is nothing to show.
    pub fn is_empty(&self) -> bool {
        self.lines.is_empty()
    }

    /// Starts a new line.
    pub fn line(&mut self) -> &mut Self {
        self.lines.push(Vec::new());
        self
    }

    /// Adds to the last line.
    pub fn push(&mut self, style: Style, text: impl Into<String>) -> &mut Self {
        if self.lines.is_empty() {
            self.lines.push(Vec::new());
        }
        let line = self.lines.last_mut().expect("a line was just made sure of");
        line.push(Span { style, text: text.into() });
        self
    }

    /// The characters alone. Lines are joined by line breaks and have no trailing spaces.
    pub fn to_plain(&self) -> String {
        let lines = self.lines.iter().map(|line| {
            let text: String = line.iter().map(|span| span.text.as_str()).collect();
            text.trim_end().to_owned()
        });
        lines.collect::<Vec<_>>().join("\n")
    }
}

/// The title of a check that has been given none: `a_lost_request_is_retried` becomes "A lost request is retried".
pub fn sentence(name: &str) -> String {
    let words = name.replace('_', " ");
    let mut rest = words.chars();
    match rest.next() {
        Some(first) => first.to_uppercase().chain(rest).collect(),
        None => words,
    }
}

/// A count of regular nouns: `1 attempt`, `2 attempts`, `0 attempts`.
pub fn plural(count: u64, noun: &str) -> String {
    let ending = if count == 1 { "" } else { "s" };
    format!("{} {noun}{ending}", thousands(count))
}

/// Digits in groups of three: `12,345`.
pub fn thousands(n: u64) -> String {
    let digits = n.to_string();
    let mut grouped = String::with_capacity(digits.len() + digits.len() / 3);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped
}

/// The items as a list in a sentence, with `conjunction` before the last: `a`, `a and b`, `a, b and c`.
pub fn join_words<S: Display>(items: &[S], conjunction: &str) -> String {
    match items {
        [] => String::new(),
        [only] => only.to_string(),
        [first @ .., last] => {
            let first: Vec<String> = first.iter().map(S::to_string).collect();
            format!("{} {conjunction} {last}", first.join(", "))
        }
    }
}

/// Divides words into lines of at most `room` columns, with a column between two words. A longer word stands alone.
#[doc(hidden)]
pub fn fill_lines<W>(words: &[W], room: usize, columns: impl Fn(&W) -> usize) -> Vec<&[W]> {
    use textwrap::core::Word;
    use textwrap::wrap_algorithms::wrap_first_fit;

    let measured = Vec::from_iter(words.iter().map(|word| Word { width: columns(word), ..Word::from(" ") }));
    let mut rest = words;
    // Where there are no words, `textwrap` makes an empty line.
    let lines = wrap_first_fit(&measured, &[room as f64]).into_iter().filter(|line| !line.is_empty());
    lines.filter_map(|line| rest.split_off(..line.len())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_takes_all_words_that_fit_and_a_longer_word_stands_alone() {
        assert_eq!(fill_lines(&[2, 2, 1, 9, 5], 5, |width| *width), [&[2, 2][..], &[1], &[9], &[5]]);
        assert!(fill_lines(&[], 5, |width| *width).is_empty());
    }

    #[test]
    fn the_name_of_a_promise_reads_as_a_sentence() {
        assert_eq!(sentence("a_lost_request_is_retried"), "A lost request is retried");
        assert_eq!(sentence("élan_vital"), "Élan vital");
        assert_eq!(sentence(""), "");
    }

    #[test]
    fn plain_text_is_the_characters_without_the_meaning() {
        let mut text = Text::default();
        text.push(Style::Dim, "12 ms ").push(Style::Bad, "lost ");
        text.line().push(Style::Plain, "next");
        assert_eq!(text.to_plain(), "12 ms lost\nnext");
    }
}
