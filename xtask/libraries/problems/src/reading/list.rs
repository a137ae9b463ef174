//! An answer that is several whole numbers.

use std::collections::BTreeSet;

use super::tokens::{Digits, Token, pieces, plain, tokens};
use super::{Share, Verdict};
use crate::notation::Notation;

const SEPARATORS: [&str; 6] = [",", ";", "→", "and", "then", "to"];
const LINKS: [&str; 2] = [":", "="];

#[derive(Clone, Copy)]
enum Meaning {
    /// A name that stands for this number.
    Name(i64),
    /// The label of this place in the answer.
    Label(usize),
    /// An event, and how many events of its node end with it.
    Event { node: usize, rank: i64 },
}

type Item = Token<Meaning>;

impl Item {
    /// A label may have a value too, as the 1 in `1: 30` has.
    fn value(&self) -> Option<i64> {
        match self.meaning {
            Some(Meaning::Name(value)) => Some(value),
            _ => self.text.parse().ok(),
        }
    }
}

pub(super) fn judge(text: &str, right: &[i64], notation: &Notation) -> Verdict {
    let items = items(&without_zero_decimals(text), notation);
    let unlinked: Vec<&Item> = items.iter().filter(|item| !LINKS.contains(&item.text.as_str())).collect();
    by_label(&unlinked, right)
        .or_else(|| by_label_behind(&unlinked, right))
        .or_else(|| by_events(&unlinked, right))
        .or_else(|| in_order(&items, right))
        .unwrap_or_else(|| Verdict::Unreadable(expected(right.len(), notation)))
}

fn compare(typed: &[i64], right: &[i64]) -> Verdict {
    if typed == right {
        Verdict::Right
    } else if typed.len() == right.len() {
        let count = typed.iter().zip(right).filter(|(one, other)| one == other).count();
        Verdict::SomeNumbers(Share { count, total: right.len() })
    } else {
        Verdict::WrongLength(typed.len())
    }
}

/// `-178.0` is a whole number, but `1.000` may be a thousand.
fn without_zero_decimals(text: &str) -> String {
    let is_digit = |c: char| c.is_ascii_digit();
    let mut parts = text.split('.');
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |whole, part| {
        let rest = part.trim_start_matches(is_digit);
        let is_zero = whole.ends_with(is_digit) && ["0", "00"].contains(&&part[..part.len() - rest.len()]);
        if is_zero { whole + rest } else { whole + "." + part }
    })
}

/// The tokens of a list, without separators.
fn items(text: &str, notation: &Notation) -> Vec<Item> {
    let mut phrases = Vec::from_iter(notation.names.iter().map(|(name, value)| (name.as_str(), Meaning::Name(*value))));
    for (place, labels) in notation.labels.iter().enumerate() {
        phrases.extend(labels.iter().map(|label| (label.as_str(), Meaning::Label(place))));
    }
    for (node, events) in notation.events.iter().enumerate() {
        phrases.extend(events.iter().zip(1..).map(|(event, rank)| (event.as_str(), Meaning::Event { node, rank })));
    }
    let spelled = notation.is_range.then(|| range_in_words(&plain(text))).flatten();
    let words = notation.words.iter().map(String::as_str);
    let all = tokens(spelled.as_deref().unwrap_or(text), |text| pieces(text, Digits::Several), words, phrases);
    // Anywhere else, as in `3 - 5`, a dash may be a minus sign.
    let joins = |at: usize| {
        let is_before_a_name = matches!(all.get(at + 1), Some(Token { meaning: Some(Meaning::Name(_)), .. }));
        let is_after_a_value = all[..at].last().and_then(Item::value).is_some();
        ["-", "<"].contains(&all[at].text.as_str()) && is_after_a_value && (notation.is_range || is_before_a_name)
    };
    let kept: Vec<bool> = (0..all.len()).map(|at| !SEPARATORS.contains(&all[at].text.as_str()) && !joins(at)).collect();
    all.into_iter().zip(kept).filter_map(|(item, is_kept)| is_kept.then_some(item)).collect()
}

/// `67 to 93` for `67-93` and `67..93`. But `-93 -67` is two negative numbers.
fn range_in_words(text: &str) -> Option<String> {
    let is_digit = |c: char| c.is_ascii_digit();
    text.match_indices(is_digit).find_map(|(at, _)| {
        let (start, after) = text.split_at(at + 1);
        let rest = after.trim_start();
        let may_be_a_sign = start.trim_end_matches(is_digit).ends_with('-') && rest.len() < after.len();
        let after_dash = rest.strip_prefix('-').filter(|end| !(may_be_a_sign && end.starts_with(is_digit)));
        let end = after_dash.or_else(|| Some(rest.strip_prefix("..")?.trim_start_matches('.')))?;
        Some(format!("{start} to {end}"))
    })
}

/// `2, 0, 1` or `n4, n1`.
fn in_order(items: &[Item], right: &[i64]) -> Option<Verdict> {
    let typed: Vec<i64> = items.iter().map(Item::value).collect::<Option<_>>()?;
    (!typed.is_empty()).then(|| compare(&typed, right))
}

/// `y = 0, x = 2, z = 1`, with each label once.
fn by_label(items: &[&Item], right: &[i64]) -> Option<Verdict> {
    if items.len() != 2 * right.len() {
        return None;
    }
    let value_at = |place: usize| {
        items.chunks(2).find(|pair| matches!(pair[0].meaning, Some(Meaning::Label(it)) if it == place))?[1].value()
    };
    Some(compare(&(0..right.len()).map(value_at).collect::<Option<Vec<_>>>()?, right))
}

/// `15 Election, 6 Answer`. A label that is a number could be a value too, so it has to come first.
fn by_label_behind(items: &[&Item], right: &[i64]) -> Option<Verdict> {
    let reversed = Vec::from_iter(items.iter().rev().copied());
    if reversed.iter().step_by(2).all(|label| label.value().is_none()) { by_label(&reversed, right) } else { None }
}

/// `a, b, d` or `n1: a, n2: d`: all events of a cut, or its last on each node.
fn by_events(items: &[&Item], right: &[i64]) -> Option<Verdict> {
    let mut ranks = vec![BTreeSet::new(); right.len()];
    let mut label = None;
    let mut is_mislabelled = false;
    for item in items {
        match item.meaning? {
            Meaning::Name(_) => return None,
            Meaning::Label(place) => label = Some(place),
            Meaning::Event { node, rank } => {
                is_mislabelled |= label.is_some_and(|place| place != node);
                ranks.get_mut(node)?.insert(rank);
            }
        }
    }
    if ranks.iter().all(BTreeSet::is_empty) {
        return None;
    }
    let counts: Vec<i64> = ranks.iter().map(|set| set.last().copied().unwrap_or(0)).collect();
    let has_no_gap = ranks.iter().zip(&counts).all(|(set, count)| set.len() as i64 == *count);
    let is_cut = has_no_gap || ranks.iter().all(|set| set.len() <= 1);
    Some(if is_cut && !is_mislabelled { compare(&counts, right) } else { Verdict::Wrong })
}

fn expected(count: usize, notation: &Notation) -> String {
    match notation.names.first() {
        _ if notation.is_range => "the two ends of the range, such as 10 to 20".to_owned(),
        Some((name, _)) => format!("{count} names such as {name}, or their numbers"),
        None => format!("{count} whole numbers, separated by commas"),
    }
}
