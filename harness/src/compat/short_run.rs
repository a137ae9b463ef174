//! Stages as version 0.6.0 names them: by the text of `exercise.toml`, instead of a generated table.
//!
//! A TOML parser would add more to each build than three keys are worth. The command has refused an invalid file
//! before this code runs.

use std::iter;

use crate::short_run::Stages;

impl Stages {
    /// The stages in `include_str!("exercise.toml")`.
    #[doc(hidden)]
    pub const fn of(exercise_toml: &'static str) -> Self {
        Stages::from_text(exercise_toml, number_of)
    }
}

fn number_of(exercise_toml: &str, check: &str) -> Option<usize> {
    let tokens = tokens(exercise_toml);
    let tables = || tokens.split(|token| *token == Token::Border);
    let stage = tables().filter(|table| value(table, "name") == Some(check)).find_map(|table| value(table, "stage"))?;
    // Only a stage has both a title and a name.
    let mut stages = tables().filter(|table| value(table, "title").is_some()).filter_map(|table| value(table, "name"));
    Some(stages.position(|name| name == stage)? + 1)
}

#[derive(Clone, Copy, PartialEq)]
enum Token<'a> {
    /// A key, a number, or a string without its quotes.
    Text(&'a str),
    Equals,
    /// The beginning or the end of a table.
    Border,
    Other,
}

fn value<'a>(table: &[Token<'a>], key: &str) -> Option<&'a str> {
    table.windows(3).find_map(|tokens| match *tokens {
        [Token::Text(name), Token::Equals, Token::Text(value)] if name == key => Some(value),
        _ => None,
    })
}

fn tokens(mut rest: &str) -> Vec<Token<'_>> {
    let next = || {
        let (token, after) = first_token(rest.trim_start())?;
        rest = after;
        Some(token)
    };
    iter::from_fn(next).collect()
}

/// The first token of a text, and what follows it.
fn first_token(text: &str) -> Option<(Token<'_>, &str)> {
    if let Some(quote) = ["\"\"\"", "'''", "\"", "'"].into_iter().find(|quote| text.starts_with(quote)) {
        return string(&text[quote.len()..], quote);
    }
    let is_bare = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    let end_of = |is_end: &dyn Fn(char) -> bool| text.find(is_end).unwrap_or(text.len());
    let (token, length) = match text.chars().next()? {
        '#' => (Token::Other, end_of(&|letter| letter == '\n')),
        '=' => (Token::Equals, 1),
        '{' | '}' => (Token::Border, 1),
        '[' if text.starts_with("[[") => (Token::Border, 2),
        first if is_bare(first) => {
            let length = end_of(&|letter| !is_bare(letter));
            (Token::Text(&text[..length]), length)
        }
        other => (Token::Other, other.len_utf8()),
    };
    Some((token, &text[length..]))
}

/// The string that `text` begins in, and what follows its closing quote.
fn string<'a>(text: &'a str, quote: &str) -> Option<(Token<'a>, &'a str)> {
    let mut letters = text.char_indices();
    loop {
        let (at, letter) = letters.next()?;
        // A string of several lines may end with a quotation mark of its own.
        if let Some(after) = text[at..].strip_prefix(quote).filter(|after| !after.starts_with(letter)) {
            return Some((Token::Text(&text[..at]), after));
        }
        if letter == '\\' && quote.starts_with('"') {
            letters.next();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(exercise_toml: &'static str) -> [usize; 3] {
        ["late", "early", "other"].map(|check| Stages::of(exercise_toml).number_of(check))
    }

    #[test]
    fn a_check_has_the_number_of_its_stage_wherever_it_stands() {
        let text = "checks = [\r\n  { name = \"late\", points = 2, stage = \"two\" },\r\n  {stage='one',name='early'},\r\n]\r\n\
                    [[stage]]\r\nname = \"one\" # first\r\ntitle = ''\r\n[[stage]]\r\ntitle = \"T\"\r\nname = \"two\"\r\n";
        assert_eq!(numbers(text), [2, 1, usize::MAX]);
        assert_eq!(numbers(""), [usize::MAX; 3]);
    }

    #[test]
    fn a_check_may_span_several_lines() {
        let stages = "stage = [{ name = 'one', title = 'A' }, { name = 'two', title = 'B' }]\n";
        for checks in [
            "checks = [{\n  name = 'late',\n  stage = 'two',\n}, {\n  stage = 'one',\n  name = 'early',\n}]",
            "[[checks]]\nname = 'late'\nstage = 'two'\n[[checks]]\nstage = 'one'\nname = 'early'",
        ] {
            let text = format!("{stages}{checks}");
            assert_eq!(["late", "early"].map(|check| number_of(&text, check)), [Some(2), Some(1)]);
        }
    }

    #[test]
    fn comments_and_hints_are_not_read() {
        let text = r#"
            # It's not { name = "other", stage = "one" }.
            checks = [{ name = "late", stage = "two" }, { name = "early", stage = "one" }]
            [[stage]]
            hints = ["a \" {", 'b \', """
            [[stage]]
            name = "two"
            title = "Zwölf""""]
            name = "one"
            title = "A"
            [[stage]]
            name = "two"
            title = "B"
        "#;
        assert_eq!(numbers(text), [2, 1, usize::MAX]);
    }
}
