//! A problem as data. All its text is plain, without markup.

use std::fmt;

use serde::Serialize;

use crate::figure::Figure;

/// A situation, and a few questions about it.
#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    /// All that a student has to know in order to answer, including each convention in which textbooks differ.
    pub statement: Vec<Block>,
    /// The parts (a), (b) and so on.
    pub questions: Vec<Question>,
    /// The steps that several questions share. They are shown before the answers.
    pub working: Vec<Block>,
}

/// One part of a problem.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// What is asked.
    pub text: String,
    /// The only correct answer.
    pub answer: Answer,
    /// The steps that lead to the answer.
    pub working: Vec<Block>,
}

/// A paragraph, or something else that takes the width of the page.
#[derive(Clone, Debug, PartialEq)]
pub enum Block {
    /// A paragraph.
    Text(String),
    /// A numbered list.
    Steps(Vec<String>),
    /// A table.
    Table {
        /// The heading of each column.
        headings: Vec<String>,
        /// The rows, each with a cell for every column.
        rows: Vec<Vec<String>>,
    },
    /// A drawing.
    Figure(Figure),
}

impl Block {
    /// A paragraph with this text.
    pub fn text(text: impl Into<String>) -> Self {
        Block::Text(text.into())
    }
}

/// An answer that a program can compare with a student's.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(tag = "form", content = "value", rename_all = "snake_case")]
pub enum Answer {
    /// Yes or no.
    YesNo(bool),
    /// A number that is rounded to `places` decimal places.
    Number {
        /// The number times ten to the power of `places`.
        scaled: i64,
        /// The number of decimal places.
        places: u8,
        /// The unit, such as `ms` or `%`. It may be empty.
        unit: &'static str,
    },
    /// Whole numbers whose order matters, such as a vector timestamp.
    Numbers(Vec<i64>),
    /// Exactly one of the options.
    OneOf {
        /// The options that the student sees.
        options: Vec<String>,
        /// The index of the correct option.
        correct: usize,
    },
    /// Any number of the options, possibly none. Each option is paired with whether it applies.
    SomeOf(Vec<(String, bool)>),
}

impl Answer {
    /// Whether some of the options apply, and some don't.
    pub(crate) fn is_mixed(&self) -> bool {
        let Answer::SomeOf(options) = self else { return false };
        options.iter().any(|(_, applies)| *applies) && options.iter().any(|(_, applies)| !applies)
    }

    /// The number of options that apply, if any number of them may.
    pub(crate) fn boxes(&self) -> usize {
        let Answer::SomeOf(options) = self else { return 0 };
        options.iter().filter(|(_, applies)| *applies).count()
    }

    /// Whether a student writes the answer down, instead of marking options.
    pub(crate) fn is_written(&self) -> bool {
        matches!(self, Answer::Number { .. } | Answer::Numbers(_))
    }

    /// A whole number.
    pub fn integer(value: i64, unit: &'static str) -> Self {
        Answer::Number { scaled: value, places: 0, unit }
    }

    /// A number, rounded to this many decimal places.
    pub fn rounded(value: f64, places: u8, unit: &'static str) -> Self {
        Answer::Number { scaled: (value * scale(places)).round() as i64, places, unit }
    }
}

fn scale(places: u8) -> f64 {
    f64::from(10_u32.pow(places.into()))
}

/// Whether a value is so far from a tie that a student who rounds the intermediate results gets the same digits.
pub(crate) fn rounds_safely(value: f64, places: u8) -> bool {
    ((value * scale(places)).fract().abs() - 0.5).abs() > 0.15
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::YesNo(is_yes) => out.write_str(if *is_yes { "yes" } else { "no" }),
            Answer::Number { scaled, places, unit } => {
                let sign = if *scaled < 0 { "−" } else { "" };
                let space = if unit.is_empty() { "" } else { " " };
                let magnitude = scaled.abs() as f64 / scale(*places);
                write!(out, "{sign}{magnitude:.*}{space}{unit}", usize::from(*places))
            }
            Answer::Numbers(numbers) => {
                let numbers: Vec<String> = numbers.iter().map(i64::to_string).collect();
                out.write_str(&numbers.join(", "))
            }
            Answer::OneOf { options, correct } => out.write_str(&options[*correct]),
            Answer::SomeOf(options) => {
                let chosen: Vec<&str> =
                    options.iter().filter(|(_, applies)| *applies).map(|(option, _)| option.as_str()).collect();
                if chosen.is_empty() { out.write_str("none of them") } else { out.write_str(&chosen.join("; ")) }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_is_written_with_its_places_and_its_unit() {
        assert_eq!(Answer::rounded(99.896, 2, "%").to_string(), "99.90 %");
        assert_eq!(Answer::integer(-7, "ms").to_string(), "−7 ms");
        assert_eq!(Answer::integer(3, "").to_string(), "3");
    }

    #[test]
    fn a_choice_of_no_option_is_written_out() {
        assert_eq!(Answer::SomeOf(vec![("n1".into(), false)]).to_string(), "none of them");
    }

    #[test]
    fn a_value_near_a_tie_does_not_round_safely() {
        assert!(!rounds_safely(12.549, 1));
        assert!(rounds_safely(12.52, 1));
    }
}
