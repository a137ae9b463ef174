//! rustc's messages as it shows them, taken apart again.

/// An error or a warning.
#[derive(Debug, Default)]
pub(super) struct Message<'t> {
    /// Such as `E0599`; empty if it has none.
    pub code: &'t str,
    /// The rest of its first line.
    pub title: &'t str,
    /// Where it points, and then where its notes do.
    pub locations: Vec<Location<'t>>,
    /// All its lines but those that quote code, so that a learner's comment is never taken for rustc's words.
    words: Vec<&'t str>,
    /// The lines of code that it quotes.
    pub quotes: Vec<Quote<'t>>,
}

/// A line of code in a message.
#[derive(Debug)]
pub(super) struct Quote<'t> {
    pub location: Location<'t>,
    /// The line as it is printed, with its number.
    printed: &'t str,
    /// The lines that are printed below it: its underlines and their labels.
    below: Vec<&'t str>,
}

/// A line that a message points at.
#[derive(Clone, Copy, Debug)]
pub(super) struct Location<'t> {
    path: &'t str,
    /// Counted from 1.
    pub line: usize,
    /// In characters, counted from 1.
    pub column: usize,
    /// The code there, as it is quoted.
    quoted: Option<&'t str>,
}

/// The messages in a text without colours.
pub(super) fn all(text: &str) -> Vec<Message<'_>> {
    let mut messages: Vec<Message<'_>> = Vec::new();
    for line in text.lines() {
        if let Some((code, title)) = heading(line) {
            messages.push(Message { code, title, words: vec![title], ..Message::default() });
        } else if let Some(message) = messages.last_mut() {
            message.add(line);
        }
    }
    messages
}

/// The code and the title in `error[E0599]: no method named …`.
fn heading(line: &str) -> Option<(&str, &str)> {
    let (level, title) = line.split_once(": ")?;
    let code = level.strip_prefix("error").or_else(|| level.strip_prefix("warning"))?;
    Some((code.trim_matches(['[', ']']), title))
}

impl<'t> Message<'t> {
    fn add(&mut self, printed: &'t str) {
        let line = printed.trim();
        let (number, rest) = line.split_once(' ').unwrap_or((line, ""));
        if let Some(place) = line.strip_prefix("--> ") {
            self.locations.extend(Location::of(place));
        } else if let Ok(number) = number.parse::<usize>() {
            let Some(location) = self.locations.last_mut() else { return };
            // A span of several lines is drawn in front of the code.
            let code = rest.trim_start_matches(['|', '/', ' ']);
            if location.line == number {
                location.quoted.get_or_insert(code);
            }
            let location = Location { line: number, column: 1, quoted: Some(code), ..*location };
            self.quotes.push(Quote { location, printed, below: Vec::new() });
        } else {
            self.words.push(line);
            if let Some(quote) = self.quotes.last_mut().filter(|_| line.starts_with('|')) {
                quote.below.push(printed);
            }
        }
    }

    /// The line of code that has a label with these words.
    pub fn labelled(&self, words: &str) -> Option<&Quote<'t>> {
        self.quotes.iter().find(|quote| quote.below.iter().any(|line| line.contains(words)))
    }

    /// Whether rustc uses these words.
    pub fn says(&self, words: &str) -> bool {
        self.words.iter().any(|line| line.contains(words))
    }

    /// What stands in the next backticks after the first use of these words.
    pub fn quoted_after(&self, words: &str) -> Option<&'t str> {
        self.words.iter().find_map(|line| line.split_once(words))?.1.split('`').nth(1)
    }

    /// The type that was expected and the one that was found, from the two lines that give them in full.
    pub fn mismatch(&self) -> Option<(&'t str, &'t str)> {
        let is_expected =
            |line: &str| line.strip_prefix("= note:").is_some_and(|it| it.trim().starts_with("expected "));
        let pair = self.words.windows(2).find(|pair| is_expected(pair[0]) && pair[1].starts_with("found "))?;
        Some((pair[0].split('`').nth(1)?, pair[1].split('`').nth(1)?))
    }
}

impl Quote<'_> {
    /// The code from the first secondary underline on, which rustc draws with `-`.
    pub fn underlined(&self) -> String {
        let column = self.below.first().and_then(|marks| marks.find('-'));
        column.map(|column| self.printed.chars().skip(column).collect()).unwrap_or_default()
    }
}

impl<'t> Location<'t> {
    /// Reads `path:line:column`.
    fn of(place: &'t str) -> Option<Self> {
        let mut parts = place.rsplitn(3, ':');
        let column = parts.next()?.parse().ok()?;
        Some(Location { column, line: parts.next()?.parse().ok()?, path: parts.next()?, quoted: None })
    }

    /// The line of code; empty if rustc does not quote it.
    pub fn code(&self) -> &'t str {
        self.quoted.unwrap_or_default()
    }

    /// Whether it is in the source of tokio, whose folder has a version unless it is vendored.
    pub fn is_in_tokio(&self) -> bool {
        self.path.split(['/', '\\']).any(|folder| folder == "tokio" || folder.starts_with("tokio-1."))
    }

    /// The last part of the path.
    pub fn file_name(&self) -> &'t str {
        self.path.rsplit(['/', '\\']).next().unwrap_or(self.path)
    }

    /// Whether it is in the file with these lines. The path can't tell: it differs between a check and a jail.
    pub fn is_in(&self, lines: &[&str]) -> bool {
        let line = self.line.checked_sub(1).and_then(|index| lines.get(index));
        // rustc cuts a long line at either end.
        line.zip(self.quoted).is_some_and(|(line, quoted)| line.contains(quoted.trim_matches('.').trim()))
    }
}
