//! An answer that is one number.

use super::Verdict;
use super::tokens::{Digits, Token, pieces, tokens};
use crate::notation::Notation;

/// The fields of `Answer::Number`.
pub(super) struct Expected {
    pub scaled: i64,
    pub places: u8,
    pub unit: &'static str,
}

/// A number, and how many decimal places were typed.
#[derive(Clone, Copy)]
struct Typed {
    value: f64,
    places: usize,
}

impl Expected {
    pub fn judge(&self, text: &str, notation: &Notation) -> Verdict {
        let units = other_spellings(self.unit).iter().copied().chain([self.unit]);
        let words = notation.words.iter().map(String::as_str).chain(units);
        let names = notation.names.iter().map(|(name, value)| (name.as_str(), *value));
        let readings = match &tokens(text, |text| pieces(text, Digits::Single), words, names)[..] {
            [Token { meaning: Some(value), .. }] => vec![Typed { value: *value as f64, places: 0 }],
            [token] => readings(&token.text),
            _ => Vec::new(),
        };
        if readings.is_empty() {
            let example = if self.places > 0 { format!("{:.*}", self.places.into(), 2.5) } else { "12".to_owned() };
            Verdict::Unreadable(format!("one number, such as {example} {}", self.unit).trim().to_owned())
        } else if readings.iter().any(|typed| self.equals(typed.value)) {
            Verdict::Right
        } else {
            readings.into_iter().find_map(|typed| self.near_miss(typed)).unwrap_or(Verdict::Wrong)
        }
    }

    /// More decimal places than were asked for are rounded. A whole number has to be exact: 12.3 workers are not 12.
    fn equals(&self, value: f64) -> bool {
        self.scaled as f64 == if self.places == 0 { value } else { round(value * scale(self.places.into())) }
    }

    fn near_miss(&self, typed: Typed) -> Option<Verdict> {
        if typed.places < self.places.into() && self.agrees_with(typed) {
            return Some(Verdict::TooFewPlaces);
        }
        let percentage = Typed { value: 100.0 * typed.value, places: typed.places.saturating_sub(2) };
        (self.unit == "%" && typed.value < 1.0 && self.agrees_with(percentage)).then_some(Verdict::FractionOfOne)
    }

    /// Whether the number is the answer, rounded or cut off after the places that it has.
    fn agrees_with(&self, typed: Typed) -> bool {
        let shown = typed.places.min(self.places.into());
        let exact = self.scaled as f64 / scale(usize::from(self.places) - shown);
        [round(exact), exact.trunc()].contains(&round(typed.value * scale(shown)))
    }
}

fn scale(places: usize) -> f64 {
    (0..places).map(|_| 10.0).product()
}

/// A tie goes up, also below zero, as in JavaScript.
fn round(value: f64) -> f64 {
    (value + 0.5).floor()
}

/// The words that may be typed in place of a unit.
pub fn other_spellings(unit: &str) -> &[&str] {
    match unit {
        "%" => &["percent", "per cent"],
        "ms" => &["msec", "millisecond", "milliseconds"],
        "s" => &["sec", "second", "seconds"],
        _ => &[],
    }
}

/// The numbers that the digits can mean. `1,200` has two, because a comma may group digits or begin the decimals.
fn readings(text: &str) -> Vec<Typed> {
    [reading(text, &[' ', '\'', '’', '_'], &['.', ',']), reading(text, &[','], &['.'])].into_iter().flatten().collect()
}

fn reading(text: &str, between_groups: &[char], before_decimals: &[char]) -> Option<Typed> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (whole, decimals) = unsigned.split_once(before_decimals).unwrap_or((unsigned, ""));
    let groups: Vec<&str> = whole.split(between_groups).collect();
    let (first, further) = groups.split_first()?;
    let is_grouped =
        (1..=3).contains(&first.len()) && !first.starts_with('0') && further.iter().all(|group| group.len() == 3);
    let size: f64 = format!("{}.{decimals}", groups.concat()).parse().ok()?;
    let value = if text.starts_with('-') { -size } else { size };
    (further.is_empty() || is_grouped).then_some(Typed { value, places: decimals.len() })
}
