//! An answer that chooses among options. The book has boxes for these, but a table of answers has only text.

use std::collections::BTreeSet;

use super::tokens::{Digits, pieces, plain, tokens};
use super::{Share, Verdict};
use crate::problem::Answer;

const SEPARATORS: [&str; 5] = [",", ";", "→", "and", "&"];
const NONE: [&str; 4] = ["none of them", "none of these", "none", "∅"];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Tick {
    Option(usize),
    NoneOfThem,
}

/// What to type for each option. Options such as `n1` or `40` are their own labels, and longer ones get letters.
///
/// # Panics
/// If more than 26 options need letters.
pub fn labels(options: &[String]) -> Vec<String> {
    const MAX_LABEL_CHARS: usize = 4;
    if options.iter().all(|it| it.len() <= MAX_LABEL_CHARS && it.chars().all(|c| c.is_ascii_alphanumeric())) {
        return options.to_vec();
    }
    (0..options.len()).map(|at| ('A'..='Z').nth(at).expect("each option has a letter").to_string()).collect()
}

/// The answer for printing: an option that is not its own label begins with its letter.
pub fn labelled(answer: &Answer) -> Answer {
    renamed(answer, |label, option| if label == option { option.to_owned() } else { format!("({label}) {option}") })
}

/// The answer with what `name` makes of each label and its option.
pub(super) fn renamed(answer: &Answer, name: impl Fn(&str, &str) -> String) -> Answer {
    let all = |options: &[String]| Vec::from_iter(labels(options).iter().zip(options).map(|it| name(it.0, it.1)));
    match answer {
        Answer::OneOf { options, correct } => Answer::OneOf { options: all(options), correct: *correct },
        Answer::SomeOf(options) => {
            let (options, applies): (Vec<String>, Vec<bool>) = options.iter().cloned().unzip();
            Answer::SomeOf(all(&options).into_iter().zip(applies).collect())
        }
        _ => answer.clone(),
    }
}

pub(super) fn judge_yes_or_no(text: &str, is_yes: bool) -> Verdict {
    let says_yes = match plain(text).trim() {
        "yes" | "y" | "true" => true,
        "no" | "n" | "false" => false,
        _ => return Verdict::Unreadable("yes or no".to_owned()),
    };
    if says_yes == is_yes { Verdict::Right } else { Verdict::Wrong }
}

pub(super) fn judge_one(text: &str, options: &[String], correct: usize) -> Verdict {
    match ticks(text, options) {
        Some(ticks) if ticks == BTreeSet::from([Tick::Option(correct)]) => Verdict::Right,
        Some(_) => Verdict::Wrong,
        None => Verdict::Unreadable(format!("one of {}", labels(options).join(", "))),
    }
}

pub(super) fn judge_some(text: &str, options: &[(String, bool)]) -> Verdict {
    let (options, applies): (Vec<String>, Vec<bool>) = options.iter().cloned().unzip();
    let Some(ticks) = ticks(text, &options) else {
        return Verdict::Unreadable(format!("some of {}, or none", labels(&options).join(", ")));
    };
    if ticks.contains(&Tick::NoneOfThem) {
        return if ticks.len() == 1 && !applies.contains(&true) { Verdict::Right } else { Verdict::Wrong };
    }
    let [right, wrong] = [true, false].map(|wanted| {
        let places = (0..options.len()).filter(|at| applies[*at] == wanted);
        Share { total: places.clone().count(), count: places.filter(|at| ticks.contains(&Tick::Option(*at))).count() }
    });
    if right.count == right.total && wrong.count == 0 { Verdict::Right } else { Verdict::SomeOptions(right, wrong) }
}

/// The boxes that the text names by their labels or in full. There is at least one.
fn ticks(text: &str, options: &[String]) -> Option<BTreeSet<Tick>> {
    let labels = labels(options);
    let numbers = bare_numbers(&labels);
    let spellings = [&labels[..], options, &numbers].into_iter().flat_map(|names| names.iter().enumerate());
    let phrases = spellings.map(|(at, name)| (name.as_str(), Tick::Option(at)));
    let split = |text: &str| {
        Vec::from_iter(pieces(text, Digits::Several).into_iter().filter(|it| !SEPARATORS.contains(&it.as_str())))
    };
    let mut ticks = BTreeSet::new();
    for token in tokens(text, split, [], phrases.chain(NONE.map(|none| (none, Tick::NoneOfThem)))) {
        ticks.extend(token.meaning.map(|tick| vec![tick]).or_else(|| joined_letters(&token.text, &labels))?);
    }
    Some(ticks).filter(|ticks| !ticks.is_empty())
}

/// `3` stands for `n3`, if it is also the third option. Otherwise it could mean either.
fn bare_numbers(labels: &[String]) -> Vec<String> {
    let number = |(label, place): (&String, usize)| {
        Some(place.to_string()).filter(|place| label.trim_start_matches(char::is_alphabetic) == place)
    };
    labels.iter().zip(1..).map(number).collect::<Option<_>>().unwrap_or_default()
}

/// `ACD`. The letters must be in the order of the options, or `idk` would be three events.
fn joined_letters(word: &str, labels: &[String]) -> Option<Vec<Tick>> {
    let tick = |letter: char| {
        let place = labels.iter().position(|label| label.eq_ignore_ascii_case(&letter.to_string()));
        place.filter(|_| letter.is_alphabetic()).map(Tick::Option)
    };
    word.chars().map(tick).collect::<Option<Vec<_>>>().filter(|ticks| ticks.is_sorted_by(|one, next| one < next))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first and the third option apply.
    fn verdict(text: &str, options: [&str; 3]) -> Verdict {
        judge_some(text, &Vec::from_iter(options.map(str::to_owned).into_iter().zip([true, false, true])))
    }

    const EDGES: [&str; 3] = ["T1 → T2", "T2 → T1", "T2 → T3"];

    #[test]
    fn options_are_named_by_their_labels_or_in_full() {
        for text in ["A, C", "c a", "AC", "(A) and (C).", "A;C;", "T1->T2, t2 → t3", "(A) T1 → T2; (C) T2 → T3"] {
            assert_eq!(verdict(text, EDGES), Verdict::Right, "{text}");
        }
        for text in ["n1 N3", "n1n3", "1,3", "{n3, n1}"] {
            assert_eq!(verdict(text, ["n1", "n2", "n3"]), Verdict::Right, "{text}");
        }
    }

    #[test]
    fn what_could_mean_something_else_is_unreadable() {
        let of_edges = ["A-C", "not B", "A or C", "D", "cab", "T2 <- T1", "1, 3", ","].map(|text| (text, EDGES));
        for (text, options) in of_edges.into_iter().chain([("1, 3", ["m3", "m1", "m2"]), ("13", ["1", "2", "3"])]) {
            assert!(matches!(verdict(text, options), Verdict::Unreadable(_)), "{text}");
        }
    }

    #[test]
    fn none_is_right_only_alone_and_only_if_no_option_applies() {
        let options = [("n1".to_owned(), false)];
        assert_eq!(judge_some("None of them", &options), Verdict::Right);
        assert_eq!(judge_some("n1, none", &options), Verdict::Wrong);
        assert_eq!(verdict("none", EDGES), Verdict::Wrong);
    }
}
