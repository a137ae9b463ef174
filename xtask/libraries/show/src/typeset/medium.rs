//! Markup that the directives share, most of which differs between the book and the terminal.

/// What a page is expanded for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Medium {
    /// A browser: with links, frames and folds.
    Book,
    /// A terminal: without HTML, and with the fine print last.
    Terminal,
}

impl Medium {
    /// A place that links can lead to.
    pub(super) fn anchor(self, id: &str) -> String {
        if self == Medium::Book { format!("<span id=\"{id}\"></span>") } else { String::new() }
    }

    /// A line that looks like a heading and is none.
    pub(super) fn caption(self, title: &str) -> String {
        if self == Medium::Book {
            format!("<strong class=\"caption\">{title}</strong>")
        } else {
            format!("**{title}**")
        }
    }

    /// Blocks that belong together, under a class of the book's styles.
    pub(super) fn framed(self, class: &str, text: &str) -> String {
        match self {
            Medium::Book => format!("<div class=\"{class}\">\n\n{text}\n\n</div>\n"),
            Medium::Terminal => format!("{text}\n"),
        }
    }

    /// Blocks that a reader opens when they are needed.
    pub(super) fn folded(self, id: &str, summary: &str, text: &str) -> String {
        match self {
            Medium::Book => {
                format!(
                    "<details class=\"folded\" id=\"{id}\">\n<summary>{summary}</summary>\n\n{text}\n\n</details>\n\n"
                )
            }
            Medium::Terminal => format!("{summary}\n\n{text}\n\n"),
        }
    }
}

/// A numbered list in Markdown.
pub(crate) fn numbered(items: impl Iterator<Item = impl AsRef<str>>) -> String {
    (1..).zip(items).map(|(number, item)| format!("{number}. {}\n", item.as_ref().trim().replace('\n', " "))).collect()
}
