//! Merges texts that differ only in their numbers: `Ask(2)` and `Ask(10)` become `Ask(2…10)`. Diagrams use this to
//! summarise many messages in one row.

use std::collections::BTreeSet;

use report::debug_text::DebugStruct;

use super::values::without_inner_names;

/// Texts are alike if this many characters of their shapes are. A long label is cut at a place that depends on the width
/// of its numbers.
const COMPARED_CHARS: usize = 90;

/// Of a longer text, only the fields that change are shown.
const MAX_WHOLE_CHARS: usize = 80;

/// A merged text names at most this many nodes in one place.
const MAX_NODES: usize = 4;

/// The beginning of a text's [`pattern`]. Texts that differ only in their numbers have the same shape.
pub(super) fn shape(text: &str) -> String {
    pattern_within(text, COMPARED_CHARS)
}

/// The text with an N for each number: "receipt N (N cents)".
pub(super) fn pattern(text: &str) -> String {
    pattern_within(text, usize::MAX)
}

/// The first characters of a text's [`pattern`]. Every event of a run comes here, and the crate is not optimised. So
/// this is a loop over bytes, which is much quicker than iterators.
fn pattern_within(text: &str, max_chars: usize) -> String {
    let mut pattern = String::with_capacity(text.len());
    let mut chars = 0;
    let mut uncopied = 0;
    let mut at = 0;
    let bytes = text.as_bytes();
    while at < bytes.len() {
        let is_digit = bytes[at].is_ascii_digit();
        let continues_a_number = is_digit && at > 0 && uncopied == at;
        let continues_a_char = matches!(bytes[at], 0x80..=0xbf);
        if !continues_a_number && !continues_a_char {
            if chars == max_chars {
                break;
            }
            chars += 1;
            if is_digit {
                pattern.push_str(&text[uncopied..at]);
                pattern.push('N');
            }
        }
        at += 1;
        if is_digit {
            uncopied = at;
        }
    }
    pattern + &text[uncopied..at]
}

/// The first of these texts of one shape, with the least and the greatest value of each number that changes:
/// `Prepare { ballot: 2…17 }`. A long one keeps its beginning and the fields with such numbers.
pub(super) fn merge_numbers(texts: &[&str]) -> String {
    let distinct: BTreeSet<&str> = texts.iter().copied().collect();
    let all: Vec<Vec<&str>> = distinct.into_iter().map(|text| split_at_numbers(text).collect()).collect();
    let first: Vec<&str> = split_at_numbers(texts[0]).collect();
    // Only the beginnings of long texts have one shape. Numbers that follow would be merged with unrelated ones.
    let alike = all.iter().map(|text| alike_pieces(&first, text)).min().unwrap_or_default();
    let piece = |index: usize| {
        let numbers = all.iter().map(|text| text[index]).filter(|it| is_number(it));
        // Ordering by length first sorts strings of digits by their value.
        let numbers: BTreeSet<(usize, &str)> = numbers.map(|number| (number.len(), number)).collect();
        match (numbers.first(), numbers.last()) {
            (Some(min), Some(max)) if min == max => first[index].to_owned(),
            (Some(_), _) if index > 0 && ends_with_a_node(first[index - 1]) => {
                node_numbers(&Vec::from_iter(numbers.iter().map(|(_, number)| *number)))
            }
            (Some((_, min)), Some((_, max))) => format!("{min}…{max}"),
            _ => first[index].to_owned(),
        }
    };
    let mut whole = without_ranges_in_sets(&Vec::from_iter((0..alike).map(piece)));
    if all.iter().any(|text| text.len() > alike) && !whole.ends_with('…') {
        // A space keeps the mark from reading as a range.
        whole += if whole.ends_with(|letter: char| letter.is_ascii_digit()) { " …" } else { "…" };
    }
    if whole.chars().count() <= MAX_WHOLE_CHARS {
        return whole;
    }
    let short = without_inner_names(&whole);
    match DebugStruct::parse(&short)
        .filter(|it| short.chars().count() > MAX_WHOLE_CHARS && it.fields.iter().any(|field| has_range(field)))
    {
        Some(fields) => fields.only(has_range),
        None => short,
    }
}

/// How many of their first pieces two texts have in common, if all numbers count as equal.
fn alike_pieces(one: &[&str], other: &[&str]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other || is_number(one) && is_number(other)).count()
}

/// Joins the pieces of a merged text. Where several members of a set vary, one `…` stands for them and the later ones,
/// because `{0, 2…4, 3…9}` would read as a set that holds all those numbers.
fn without_ranges_in_sets(pieces: &[String]) -> String {
    let is_a_range = |piece: &String| is_number(piece) && piece.contains('…');
    let is_in_a_set = |text: &str| {
        text.trim_end_matches(|letter: char| letter.is_ascii_digit() || ",… ".contains(letter)).ends_with('{')
    };
    let mut text = String::new();
    let mut rest = pieces;
    while let [piece, later @ ..] = rest {
        let members = later.chunks_exact(2).take_while(|pair| pair[0] == ", ");
        if is_a_range(piece) && is_in_a_set(&text) && members.clone().any(|pair| is_a_range(&pair[1])) {
            text.push('…');
            rest = &later[2 * members.count()..];
        } else {
            text += piece;
            rest = later;
        }
    }
    text
}

/// Whether the number after this piece is that of a node.
fn ends_with_a_node(piece: &str) -> bool {
    piece
        .strip_suffix('n')
        .is_some_and(|before| !before.ends_with(|letter: char| letter.is_alphanumeric() || letter == '_'))
}

/// The numbers of nodes as they follow an `n`: "1/n3/n5". A range would name nodes that do not occur.
fn node_numbers(numbers: &[&str]) -> String {
    let more = if numbers.len() > MAX_NODES { "/…" } else { "" };
    numbers[..numbers.len().min(MAX_NODES)].join("/n") + more
}

/// Whether a merged text has a range of numbers.
fn has_range(text: &str) -> bool {
    split_at_numbers(text).collect::<Vec<_>>().windows(3).any(|three| three[1] == "…" || three[1] == "/n")
}

/// The numbers of a text, and what is between them.
fn split_at_numbers(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let bytes = text.as_bytes();
        let is_digit = bytes.first()?.is_ascii_digit();
        let mut end = 1;
        while end < bytes.len() && bytes[end].is_ascii_digit() == is_digit {
            end += 1;
        }
        let (piece, rest) = text.split_at(end);
        text = rest;
        Some(piece)
    })
}

fn is_number(piece: &str) -> bool {
    matches!(piece.as_bytes(), [b'0'..=b'9', ..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_that_change_become_ranges_by_their_value() {
        assert_eq!(merge_numbers(&["Ask(9, n1)", "Ask(10, n1)", "Ask(2, n1)"]), "Ask(2…10, n1)");
        assert_eq!(merge_numbers(&["names n1 in 1", "names n5 in 3"]), "names n1/n5 in 1…3");
        assert_eq!(shape("Ask(9, n1)"), shape("Ask(10, n2)"));
        assert_ne!(shape("Ask(9)"), shape("Ask(None)"));
    }

    #[test]
    fn a_pattern_has_an_n_for_each_number_and_is_cut_between_characters() {
        assert_eq!(pattern("12 größer als n3, 456"), "N größer als nN, N");
        assert_eq!([0, 1, 5, 6].map(|chars| pattern_within("12 größer", chars)), ["", "N", "N grö", "N größ"]);
    }

    #[test]
    fn a_merged_text_has_no_set_and_no_field_that_no_text_had() {
        assert_eq!(merge_numbers(&["IHave({0, 4, 8, 12}, 1)", "IHave({0, 5, 9, 13}, 2)"]), "IHave({0, …}, 1…2)");
        assert_eq!(merge_numbers(&["IHave({0, 4})", "IHave({0, 5})"]), "IHave({0, 4…5})");
        assert_eq!(merge_numbers(&["Vote(1, None, 7)", "Vote(2, Some(900), 7)"]), "Vote(1…2 …");
    }

    #[test]
    fn a_long_text_shows_the_fields_that_change() {
        let text = |round| {
            format!("All {{ first: (0, 0), second: (0, 0), third: None, round: ({round}, 3), last: [1, 2, 3, 4, 5] }}")
        };
        assert_eq!(merge_numbers(&[&text(1), &text(8)]), "All { round: (1…8, 3), .. }");
        assert_eq!(merge_numbers(&[&text(1), &text(1)]), text(1));
    }
}
