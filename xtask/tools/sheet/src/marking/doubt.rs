//! Cells that lose marks as [`reading::judge`] reads them, but may be right as their writer meant them.
//!
//! What it can't read at all is always listed for review. So only a cell that it reads as another answer needs a rule here.

use std::ops::RangeInclusive;

use problems::reading::{self, Verdict};
use problems::{Answer, Notation};
use unicode_normalization::UnicodeNormalization;

/// The numbers that spreadsheets show for the days of the years 2000 to 2049.
const DAY_NUMBERS: RangeInclusive<i64> = 36_526..=54_788;

const DASHES: [char; 6] = ['-', '‐', '‒', '–', '—', '−'];

/// Words for "none" that can also be read as options: `no` is N and O.
const NONE_OR_OPTIONS: [&str; 2] = ["no", "0"];

/// A typed answer, and what it is compared with.
pub struct Typed<'a> {
    pub text: &'a str,
    pub right: &'a Answer,
    pub notation: &'a Notation,
}

impl Typed<'_> {
    /// Whether it is the right number with points between its thousands: `19.985` or `1.234,5`.
    pub fn is_right_with_points_between_thousands(&self) -> bool {
        let is_between_digits =
            |at: usize| self.text[..at].ends_with(is_digit) && self.text[at + 1..].starts_with(is_digit);
        // The reader takes spaces only between proper groups of three.
        let spaced = self.text.char_indices().map(|(at, c)| if c == '.' && is_between_digits(at) { ' ' } else { c });
        matches!(self.right, Answer::Number { .. }) && self.would_be_right(&String::from_iter(spaced))
    }

    /// Whether a positive number is right, and the text is one that an accountant would read as negative.
    pub fn looks_negative(&self) -> bool {
        let is_positive = matches!(self.right, Answer::Number { scaled: 1.., .. });
        is_positive && self.text.starts_with('(') && has_brackets_for_a_sign(self.text)
    }

    /// Whether a dash in place of the text would be right as "none", or as the 0 of a spreadsheet's accounting format.
    pub fn is_a_dash_right(&self) -> bool {
        self.would_be_right("none") || (matches!(self.right, Answer::Number { .. }) && self.would_be_right("0"))
    }

    /// Why a person has to decide, although the text has this verdict.
    pub fn doubt(&self, verdict: &Verdict) -> Option<String> {
        let is_numeric = matches!(self.right, Answer::Number { .. } | Answer::Numbers(_));
        let why = match verdict {
            // The reader takes `10³` for 103, which may be wrong as well as right.
            _ if is_numeric && has_exponent(self.text) => "It has an exponent. Type its value.",
            Verdict::Right => return None,
            _ if self.may_be_a_date() => "A spreadsheet may have turned the answer into a date.",
            Verdict::Unreadable(expected) => return Some(format!("It can't be read as {expected}.")),
            _ => match self.right {
                &Answer::Number { scaled, places, unit } => self.of_a_number(verdict, scaled, places, unit)?,
                Answer::Numbers(numbers) => self.of_a_list(verdict, numbers)?,
                _ if NONE_OR_OPTIONS.contains(&self.text.to_lowercase().as_str()) && self.would_be_right("none") => {
                    "It may mean `none`."
                }
                _ => return None,
            },
        };
        Some(why.to_owned())
    }

    fn would_be_right(&self, text: &str) -> bool {
        reading::judge(text, self.right, self.notation) == Verdict::Right
    }

    fn reads_as(&self, answer: &Answer) -> bool {
        reading::judge(self.text, answer, self.notation) == Verdict::Right
    }

    /// `2001-03-02`, `3/2/01`, `2-Mar`, `03. Mai` or `03.05.`. Other forms can't be read, so they are listed too.
    fn may_be_a_date(&self) -> bool {
        let number = |field: &str| field.parse::<u16>().ok();
        let is_month = |field: &str| field.len() == 3 && field.chars().all(char::is_alphabetic);
        let is_day_and_month = |day: &str, month: &str| {
            number(day).zip(number(month)).is_some_and(|(day, month)| self.would_be_right(&format!("{day}.{month}")))
        };
        match Vec::from_iter(self.text.split(['-', '/', '.']).map(str::trim))[..] {
            // Only an answer that looks like a day and a month can become the number of a day.
            [day] => {
                matches!(self.right, Answer::Number { places: 1.., .. })
                    && day.parse().is_ok_and(|day| DAY_NUMBERS.contains(&day))
            }
            [day, month, ""] => is_day_and_month(day, month),
            [day, month] if day.len() == 2 && day.starts_with('0') && is_day_and_month(day, month) => true,
            [one, other] => (number(one).is_some() && is_month(other)) || (is_month(one) && number(other).is_some()),
            ref fields => fields.len() == 3 && fields.iter().all(|field| number(field).is_some()),
        }
    }

    fn of_a_number(&self, verdict: &Verdict, scaled: i64, places: u8, unit: &'static str) -> Option<&'static str> {
        let may_be_negated = scaled < 0 && has_brackets_for_a_sign(self.text);
        let reads_as = |scaled: i64, further_places: u8| {
            let number = |scaled| Answer::Number { scaled, places: places + further_places, unit };
            self.reads_as(&number(scaled)) || (may_be_negated && self.reads_as(&number(scaled.saturating_neg())))
        };
        let has_thousands = scaled.unsigned_abs() / 10_u64.pow(places.into()) >= 1000;
        let is_halfway = |half: i64| reads_as(scaled.saturating_mul(10_000).saturating_add(half), 4);
        Some(if reads_as(scaled, 0) {
            "Brackets may stand for a minus sign."
        } else if *verdict == Verdict::FractionOfOne || (unit == "%" && reads_as(scaled, 2)) {
            "A spreadsheet may have turned a percentage into a fraction of 1."
        } else if has_thousands && reads_as(scaled, 3) {
            "A spreadsheet may have taken a separator of thousands for a decimal point."
        } else if unit == "ms" && reads_as(scaled, 3) {
            "It may be in seconds."
        } else if with_three_decimals(self.text).is_some_and(|text| self.would_be_right(&text)) {
            "A spreadsheet may have taken a decimal point for a separator of thousands."
        } else if places > 0 && *verdict == Verdict::Wrong && (is_halfway(5000) || is_halfway(-5000)) {
            "It lies halfway between the right answer and the next, so it may be rounded either way."
        } else {
            return None;
        })
    }

    fn of_a_list(&self, verdict: &Verdict, right: &[i64]) -> Option<&'static str> {
        let sizes = Vec::from_iter(right.iter().map(|number| number.unsigned_abs().to_string()));
        let typed = runs_of_digits(self.text);
        let has_wrong_length = matches!(verdict, Verdict::WrongLength(_));
        let has_the_digits = |typed: &[String]| typed.concat() == sizes.concat();
        let reversed = Answer::Numbers(right.iter().rev().copied().collect());
        Some(if *verdict == Verdict::WrongLength(1) || is_list_as_number(self.text, right) {
            "A spreadsheet may have turned a list into one number, or its commas are missing."
        } else if has_wrong_length && (has_the_digits(&typed) || has_the_digits(&without_zero_decimals(self.text))) {
            "A comma or a space may belong to a number, or one may be missing."
        } else if has_wrong_length && is_numbered(&typed, &sizes) {
            "Every other number may only count the items."
        } else if typed.ends_with(&sizes) && (has_brackets_for_a_sign(self.text) || has_unclear_dash(self.text)) {
            "It is not clear which numbers are negative."
        } else if self.notation.is_range && self.reads_as(&reversed) {
            "It has the ends of the range in reverse order."
        } else {
            return None;
        })
    }
}

/// Whether a cell has nothing but a dash.
pub fn is_dash(text: &str) -> bool {
    text.strip_prefix(DASHES) == Some("")
}

fn is_digit(c: char) -> bool {
    c.is_ascii_digit()
}

/// With the characters of ASCII for digits and dashes.
fn in_ascii(text: &str) -> String {
    String::from_iter(text.nfkc()).replace(DASHES, "-")
}

fn runs_of_digits(text: &str) -> Vec<String> {
    in_ascii(text).split(|c| !is_digit(c)).filter(|run| !run.is_empty()).map(str::to_owned).collect()
}

fn has_exponent(text: &str) -> bool {
    text.match_indices(|c| "⁰¹²³⁴⁵⁶⁷⁸⁹".contains(c)).any(|(at, _)| text[..at].ends_with(is_digit))
}

/// Accountants write `(11)` or `<11>` for −11. A pair such as `(5, 7)` is not one number.
fn has_brackets_for_a_sign(text: &str) -> bool {
    let text = in_ascii(text);
    let mut enclosed = text.split(['(', '<']).skip(1).filter_map(|rest| Some(rest.split_once([')', '>'])?.0));
    enclosed.any(|inner| inner.contains(is_digit) && !inner.contains([';', '-']) && !inner.contains(", "))
}

/// A dash after a number may be its minus sign, that of the next number, or the dash of a range.
fn has_unclear_dash(text: &str) -> bool {
    let text = in_ascii(text);
    text.match_indices('-').any(|(at, _)| text[..at].trim_end().ends_with(is_digit))
}

/// `3.125` for `3125`, which is what a spreadsheet with decimal commas makes of it.
fn with_three_decimals(text: &str) -> Option<String> {
    let size = text.parse::<i64>().ok()?.unsigned_abs();
    (1000..1_000_000).contains(&size).then(|| format!("{}.{}", &text[..text.len() - 3], &text[text.len() - 3..]))
}

/// The numbers of `2,0; 3,00`.
fn without_zero_decimals(text: &str) -> Vec<String> {
    let items = text.split([';', ' ']).map(|item| item.trim_end_matches([',', ')', ']']));
    let whole = |item| match str::split_once(item, ',') {
        Some((whole, decimals)) if decimals.chars().all(|c| c == '0') => whole,
        _ => item,
    };
    items.map(whole).flat_map(runs_of_digits).collect()
}

/// `1) 40 2) 80`.
fn is_numbered(typed: &[String], right: &[String]) -> bool {
    let numbered = |first: usize| right.iter().zip(first..).flat_map(|(item, at)| [at.to_string(), item.clone()]);
    [0, 1].into_iter().any(|first| numbered(first).eq(typed.iter().cloned()))
}

/// With decimal commas, `7,10` is saved as `7,1`. With commas between thousands, `10,20,30` may become `102,030`.
fn is_list_as_number(text: &str, right: &[i64]) -> bool {
    let fields: Vec<&str> = text.split(',').collect();
    if fields.iter().any(|field| field.parse::<i64>().is_err()) {
        return false;
    }
    match (&fields[..], right) {
        ([_, typed], [_, second]) => second % 10 == 0 && second.to_string().trim_end_matches('0') == *typed,
        _ => fields.len() < right.len() && fields[1..].iter().all(|group| group.len() == 3),
    }
}
