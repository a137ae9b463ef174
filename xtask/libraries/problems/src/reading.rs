//! Compares a typed answer with the right one. Only the words of the question's [`Notation`] are accepted, and none is
//! guessed.
//!
//! Numbers are read as `lessons/web/typed.js` reads them in the book. `xtask/tools/book/tests/site/practice/spellings.rs`
//! holds both readers to one table of spellings, so change them together.

mod list;
mod number;
mod options;
mod tokens;

use crate::notation::Notation;
use crate::problem::Answer;

pub use number::other_spellings;
pub use options::{labelled, labels};

/// So many of a total.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// How many.
    pub count: usize,
    /// Of how many. It may be 0.
    pub total: usize,
}

/// How a typed answer compares with the right one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It is the right answer.
    Right,
    /// It is another answer, and no other verdict says more.
    Wrong,
    /// It agrees with the right number, but has fewer decimal places.
    TooFewPlaces,
    /// It is the right percentage, as a fraction of 1.
    FractionOfOne,
    /// It has this many numbers, and the right answer has more or fewer.
    WrongLength(usize),
    /// Only so many numbers are right and in their places.
    SomeNumbers(Share),
    /// It has so many of the options that apply, and so many of those that don't.
    SomeOptions(Share, Share),
    /// It can't be read as such an answer. The text says what can: `one number, such as 12 ms`.
    Unreadable(String),
}

/// Reads the text as an answer of the same form as the right one, and compares the two.
pub fn judge(text: &str, right: &Answer, notation: &Notation) -> Verdict {
    match right {
        Answer::YesNo(is_yes) => options::judge_yes_or_no(text, *is_yes),
        &Answer::Number { scaled, places, unit } => number::Expected { scaled, places, unit }.judge(text, notation),
        Answer::Numbers(numbers) => list::judge(text, numbers, notation),
        Answer::OneOf { options, correct } => options::judge_one(text, options, *correct),
        Answer::SomeOf(options) => options::judge_some(text, options),
    }
}

/// A short way to type the answer. A list has brackets, so that a spreadsheet takes it for neither a date nor a number.
pub fn spell(answer: &Answer) -> String {
    let short = options::renamed(answer, |label, _| label.to_owned());
    match &short {
        Answer::Numbers(_) => format!("[{short}]"),
        Answer::SomeOf(options) if options.iter().any(|(_, applies)| *applies) => {
            let chosen = options.iter().filter(|(_, applies)| *applies).map(|(label, _)| label.as_str());
            format!("[{}]", Vec::from_iter(chosen).join(", "))
        }
        _ => short.to_string(),
    }
}
