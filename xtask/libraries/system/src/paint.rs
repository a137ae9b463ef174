//! Colours, decided once.
//!
//! Everything below the command line speaks of meanings ([`Style`]); here they become colours, or nothing at all when
//! the reader is a pipe, `NO_COLOR` is set, or the output is JSON.

use std::env;
use std::io::{self, IsTerminal};

use colored::{ColoredString, Colorize};
use report::{Style, Text};

/// Whether the terminal says that it knows no escape sequences, as the shell inside some editors does.
pub fn is_dumb() -> bool {
    env::var_os("TERM").is_some_and(|name| name == "dumb")
}

/// Turns meanings into colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Paint {
    colour: bool,
    width: Width,
}

/// What the text should fit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Width {
    Pipe,
    Terminal,
    Columns(usize),
}

impl Paint {
    /// Colours if standard output is a terminal that is not [dumb](is_dumb), and `NO_COLOR` is not set; `CLICOLOR_FORCE` asks for them anyway.
    pub fn detect() -> Self {
        let is_forced = env::var_os("CLICOLOR_FORCE").is_some_and(|value| value != "0");
        let colour = colored::control::SHOULD_COLORIZE.should_colorize() && (is_forced || !is_dumb());
        Paint { colour, width: if io::stdout().is_terminal() { Width::Terminal } else { Width::Pipe } }
    }

    /// No colours and the layout of a pipe, whatever the terminal can do.
    pub fn plain() -> Self {
        Paint { colour: false, width: Width::Pipe }
    }

    /// The same colours, for a part of a screen that has this many columns.
    #[must_use]
    pub fn within(self, columns: usize) -> Self {
        Paint { width: Width::Columns(columns), ..self }
    }

    /// The width of the terminal at this moment; `None` for a pipe.
    pub fn columns(self) -> Option<usize> {
        match self.width {
            Width::Pipe => None,
            Width::Terminal => Some(crate::wrap::terminal_columns(usize::MAX)),
            Width::Columns(columns) => Some(columns),
        }
    }

    /// Whether anything is coloured.
    pub fn is_colour(self) -> bool {
        self.colour
    }

    /// `text` in the colour of its meaning.
    pub fn style(self, style: Style, text: &str) -> String {
        if !self.colour {
            return text.to_owned();
        }
        let painted: ColoredString = match style {
            Style::Plain => return text.to_owned(),
            Style::Dim => text.dimmed(),
            Style::Strong => text.bold(),
            Style::Good => text.green(),
            Style::Fault => text.yellow(),
            Style::Bad => text.red().bold(),
        };
        painted.to_string()
    }

    /// Dim text, for orientation.
    pub fn dim(self, text: &str) -> String {
        self.style(Style::Dim, text)
    }

    /// A heading, a name.
    pub fn strong(self, text: &str) -> String {
        self.style(Style::Strong, text)
    }

    /// Text about something that is as it should be.
    pub fn good(self, text: &str) -> String {
        self.style(Style::Good, text)
    }

    /// A fault of the world, a warning.
    pub fn fault(self, text: &str) -> String {
        self.style(Style::Fault, text)
    }

    /// Text about a broken promise.
    pub fn bad(self, text: &str) -> String {
        self.style(Style::Bad, text)
    }

    /// Lines of spans, every line after `indent`, no spaces at line ends.
    pub fn text(self, text: &Text, indent: &str) -> String {
        let mut out = String::new();
        for line in &text.lines {
            let last = line.iter().rposition(|span| !span.text.trim().is_empty());
            let spans = &line[..last.map_or(0, |last| last + 1)];
            if !spans.is_empty() {
                out.push_str(indent);
            }
            for (index, span) in spans.iter().enumerate() {
                let ends = index + 1 == spans.len();
                out.push_str(&self.style(span.style, if ends { span.text.trim_end() } else { &span.text }));
            }
            out.push('\n');
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_colour_a_text_is_its_characters_behind_the_indent() {
        let mut text = Text::default();
        text.push(Style::Dim, "12 ms ").push(Style::Bad, "lost  ");
        text.line().line().push(Style::Plain, "next");
        assert_eq!(Paint::plain().text(&text, "  "), "  12 ms lost\n\n  next\n");
    }
}
