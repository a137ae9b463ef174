//! From typed text to numbers, words and signs.

use std::cmp::Reverse;

use unicode_normalization::UnicodeNormalization;

/// How digits form numbers.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Digits {
    /// A single number may have decimals and groups of digits.
    Single,
    /// In a list, commas and spaces separate the numbers.
    Several,
}

/// A known phrase with its meaning, or any other piece of the text.
pub(super) struct Token<M> {
    pub text: String,
    pub meaning: Option<M>,
}

/// In lower case, without brackets and a final full stop, and with the characters of ASCII for digits and minus signs.
pub(super) fn plain(text: &str) -> String {
    let ascii = text.nfkc().collect::<String>().to_lowercase().replace(['‐', '‒', '–', '—', '−'], "-");
    let text = with_arrows(&ascii);
    let bare = without_angles(text.trim_end_matches(|c: char| c == '.' || c.is_whitespace()));
    with_close_signs(&bare.replace(['(', ')', '[', ']', '{', '}', '⟨', '⟩'], " "))
}

fn with_arrows(text: &str) -> String {
    let arrow = |part: &str| match part.strip_suffix('>').filter(|shaft| shaft.ends_with(['-', '='])) {
        Some(shaft) => format!("{}→", shaft.trim_end_matches(['-', '='])),
        None => part.to_owned(),
    };
    text.split_inclusive('>').map(arrow).collect()
}

/// `<` and `>` are brackets only around the whole value.
fn without_angles(text: &str) -> String {
    let opening = text.match_indices('<').find(|(at, _)| is_empty_or_ends_with(&text[..*at], "=:"));
    match (opening, text.strip_suffix('>')) {
        (Some((at, _)), Some(inner)) => format!("{}{}", inner[..at].trim_end(), &inner[at + 1..]),
        _ => text.to_owned(),
    }
}

/// Where a value begins, `- 7` is `-7`.
fn with_close_signs(text: &str) -> String {
    let mut parts = text.split('-');
    let mut joined = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_sign = is_empty_or_ends_with(&joined, ",;:=≈~");
        joined.push('-');
        joined.push_str(if is_sign { part.trim_start() } else { part });
    }
    joined
}

fn is_empty_or_ends_with(text: &str, signs: &str) -> bool {
    text.trim_end().chars().next_back().is_none_or(|last| signs.contains(last))
}

/// The numbers, the words and the signs of a text.
pub(super) fn pieces(text: &str, digits: Digits) -> Vec<String> {
    let text = plain(text);
    let mut pieces = Vec::new();
    let mut rest = text.trim_start();
    while let Some(first) = rest.chars().next() {
        // A dash that touches the end of a word or a number is no minus sign.
        let is_dash = first == '-' && text[..text.len() - rest.len()].ends_with(char::is_alphanumeric);
        let after = match after_number(rest, digits) {
            Some(after) if !is_dash => after,
            _ if first.is_alphabetic() => rest.trim_start_matches(char::is_alphabetic),
            _ => &rest[first.len_utf8()..],
        };
        pieces.push(rest[..rest.len() - after.len()].to_owned());
        rest = after.trim_start();
    }
    pieces
}

fn after_number(text: &str, digits: Digits) -> Option<&str> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    if digits == Digits::Several {
        return after_digits(unsigned);
    }
    let mut rest = after_digits(unsigned.strip_prefix(['.', ',']).unwrap_or(unsigned))?;
    while let Some(after) = rest.strip_prefix(['.', ',', '\'', '’', '_', ' ']).and_then(after_digits) {
        rest = after;
    }
    Some(rest)
}

fn after_digits(text: &str) -> Option<&str> {
    Some(text.trim_start_matches(|c: char| c.is_ascii_digit())).filter(|rest| rest.len() < text.len())
}

/// The text as tokens, without the `words`. Of the phrases that fit, the longest is taken, and then the first.
pub(super) fn tokens<'a, M: Copy>(
    text: &str,
    split: impl Fn(&str) -> Vec<String>,
    words: impl IntoIterator<Item = &'a str>,
    phrases: impl IntoIterator<Item = (&'a str, M)>,
) -> Vec<Token<M>> {
    let phrases = phrases.into_iter().map(|(phrase, meaning)| (split(phrase), Some(meaning)));
    let mut known: Vec<_> = phrases.chain(words.into_iter().map(|word| (split(word), None))).collect();
    known.retain(|(parts, _)| !parts.is_empty());
    known.sort_by_key(|(parts, _)| Reverse(parts.len()));
    let pieces = split(text);
    let mut rest = &pieces[..];
    let mut tokens = Vec::new();
    while let Some(first) = rest.first() {
        let found = known.iter().find(|(parts, _)| rest.starts_with(parts));
        match found {
            Some((_, None)) => {}
            Some((parts, meaning)) => tokens.push(Token { text: parts.join(" "), meaning: *meaning }),
            // This is what remains of `δ =`.
            None if tokens.is_empty() && ["=", ":", "≈", "~"].contains(&first.as_str()) => {}
            None => tokens.push(Token { text: first.clone(), meaning: None }),
        }
        rest = &rest[found.map_or(1, |(parts, _)| parts.len())..];
    }
    tokens
}
