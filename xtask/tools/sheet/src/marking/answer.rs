//! The marks for one answer.

use problems::reading::{self, Verdict};
use problems::{Answer, Edition};

use super::columns::Cells;
use super::doubt::{Typed, is_dash};
use crate::marks::Marks;
use crate::paper::{Label, Part};

/// What a marker types in place of an answer that earns nothing.
pub const WRONG: &str = "wrong";

/// What became of one part.
#[derive(Debug, PartialEq)]
pub enum Outcome {
    /// The marks, and a sentence for the student.
    Marked(Marks, String),
    /// Marks for a reading that the lecturer may want to check, and a sentence for both.
    Noted(Marks, String),
    /// A sentence for the person who has to decide.
    Open(String),
}

impl Outcome {
    pub fn marks(&self) -> Option<Marks> {
        match self {
            Outcome::Marked(marks, _) | Outcome::Noted(marks, _) => Some(*marks),
            Outcome::Open(_) => None,
        }
    }
}

/// Marks from a person come first. Without a column of answers, an empty cell does not show that nothing was answered.
pub fn mark(label: Label, part: &Part, cells: Cells<'_>, has_answers: bool, edition: Edition) -> Outcome {
    let nothing = |why: &str| Outcome::Marked(Marks::default(), why.to_owned());
    let needs_marks = || Outcome::Open(format!("Enter 0 to {} in the column `{}`.", part.marks, label.marks_heading()));
    if part.marks == Marks::default() {
        return nothing("This part does not count.");
    }
    if !cells.marks.is_empty() {
        let given = cells.marks.parse().ok().filter(|given| *given <= part.marks);
        return given.map_or_else(needs_marks, |given| Outcome::Marked(given, "It was marked by hand.".to_owned()));
    }
    let Some(right) = part.answer.as_ref().filter(|_| has_answers) else { return needs_marks() };
    // People type an apostrophe to keep a cell as text.
    let text = cells.answer.trim_start_matches('\'');
    let typed = Typed { text, right, notation: &part.notation };
    match reading::judge(text, right, &part.notation) {
        // Earlier releases printed this edition without a box for "none of them".
        _ if text.is_empty() && edition == Edition::First && has_no_right_option(right) => Outcome::Open(format!(
            "No option applies. Type `none` if the printed sheet had no box for that, and otherwise `{WRONG}`."
        )),
        _ if is_dash_in_doubt(part, text) => Outcome::Open(format!(
            "A dash may mean the right answer, or no answer. Type `{}` or `{WRONG}`.",
            reading::spell(right)
        )),
        _ if text.is_empty() || is_dash(text) => nothing("There is no answer."),
        Verdict::Unreadable(_) if text.eq_ignore_ascii_case(WRONG) => nothing("It was marked by hand."),
        Verdict::Wrong | Verdict::Unreadable(_) if typed.is_right_with_points_between_thousands() => {
            Outcome::Noted(part.marks, "It is right, with a point between the thousands.".to_owned())
        }
        Verdict::Right if typed.looks_negative() => {
            Outcome::Noted(part.marks, "It is right, with brackets that are not read as a minus sign.".to_owned())
        }
        verdict => match typed.doubt(&verdict) {
            Some(why) => Outcome::Open(why),
            None => Outcome::Marked(part.marks.earned(&verdict), explanation(&verdict)),
        },
    }
}

/// Whether the text is a dash, and stands where "none" or 0 is right.
pub fn is_dash_in_doubt(part: &Part, text: &str) -> bool {
    let is_right = |right| Typed { text, right, notation: &part.notation }.is_a_dash_right();
    is_dash(text) && part.answer.as_ref().is_some_and(is_right)
}

fn has_no_right_option(right: &Answer) -> bool {
    matches!(right, Answer::SomeOf(options) if options.iter().all(|(_, applies)| !applies))
}

fn explanation(verdict: &Verdict) -> String {
    match verdict {
        Verdict::Right => "It is right.".to_owned(),
        Verdict::TooFewPlaces => "It has too few decimal places.".to_owned(),
        Verdict::WrongLength(_) => "The list has the wrong length.".to_owned(),
        Verdict::SomeNumbers(right) => format!("It has {} of {} numbers right.", right.count, right.total),
        Verdict::SomeOptions(right, wrong) if right.total > 0 => format!(
            "It has {} of {} right options, and {} of {} wrong ones.",
            right.count, right.total, wrong.count, wrong.total
        ),
        _ => "It is wrong.".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use problems::Notation;

    use super::*;

    fn earned(answer: &str, marks: &str, right: &Answer) -> Option<f64> {
        let is_range = matches!(right, Answer::Numbers(numbers) if numbers.len() == 2);
        let notation = Notation { is_range, ..Notation::default() };
        let full = "2".parse().unwrap();
        let part = Part { text: String::new(), marks: full, answer: Some(right.clone()), notation, working: vec![] };
        mark(Label { number: 1, letter: None }, &part, Cells { answer, marks }, true, Edition::LATEST)
            .marks()
            .map(Marks::points)
    }

    #[test]
    fn what_a_spreadsheet_makes_of_a_right_answer_is_left_to_a_person() {
        let changed: [(Answer, &[&str]); 4] = [
            (Answer::rounded(3.5, 1, ""), &["03. Mai", "3-May", "03.05.2027", "46510", "#NAME?"]),
            (Answer::rounded(99.5, 2, "%"), &["0.995", "0,995"]),
            (Answer::Numbers(vec![7, 10]), &["7,1", "7.1", "710", "10-Jul", "2027-07-10", "7/10/2027", "46578", "-3"]),
            (Answer::Numbers(vec![10, 20, 30]), &["102,030", "102030", "1.02E+05", "10/20/1930"]),
        ];
        for (right, texts) in changed {
            texts.iter().for_each(|text| assert_eq!(earned(text, "", &right), None, "{text}"));
        }
    }

    fn assert_all(cases: &[(Answer, &[&str])], expected: Option<f64>) {
        for (right, texts) in cases {
            texts.iter().for_each(|text| assert_eq!(earned(text, "", right), expected, "`{text}` for {right}"));
        }
    }

    /// Fifteen options with letters, of which only this one applies.
    fn boxes(right: Option<usize>) -> Answer {
        Answer::SomeOf((0..15).map(|at| (format!("option {at}"), Some(at) == right)).collect())
    }

    #[test]
    fn any_usual_separator_of_thousands_and_any_minus_sign_is_accepted() {
        let grouped = ["19.985", "19,985", "19 985", "19\u{202f}985", "19\u{2009}985", "19'985", "19.985,00 ms"];
        let cases: [(Answer, &[&str]); 4] = [
            (Answer::integer(19_985, "ms"), &grouped),
            (Answer::integer(-1_234_567, ""), &["-1.234.567", "−1’234’567", "– 1,234,567"]),
            (Answer::rounded(1234.5, 1, ""), &["1.234,5", "1,234.5"]),
            (boxes(None), &["none", "∅"]),
        ];
        assert_all(&cases, Some(2.0));
    }

    #[test]
    fn what_is_right_under_another_ordinary_reading_is_left_to_a_person() {
        let cases: [(Answer, &[&str]); 16] = [
            (Answer::integer(-11, "ms"), &["(11)", "(11 ms)", "(11,0) ms", "<11>", "11-", "11−", "-0.011", "-1.1E+01"]),
            (Answer::integer(-1234, ""), &["(1,234)", "(1.234)", "(1 234)", "1.234-"]),
            (Answer::integer(19_950, ""), &["19.95", "19,95", "2E+04", "1,995E+04"]),
            (Answer::integer(1000, ""), &["1", "10³", "1k"]),
            (Answer::integer(123_456, ""), &["1,23,456"]),
            (Answer::integer(0, ""), &["-", "–"]),
            (Answer::integer(150, "%"), &["1.5"]),
            (Answer::rounded(0.25, 2, ""), &["25%", "1/4", "¼"]),
            (Answer::rounded(4.3, 1, ""), &["4286", "04.03.", "04.03"]),
            (Answer::rounded(-2.5, 1, ""), &["-2.45", "(2,5)"]),
            (Answer::Numbers(vec![-5, 7]), &["(5), 7", "[(5); 7]", "5-, 7", "-5 -7", "7, -5", "-5,0; 7,0"]),
            (Answer::Numbers(vec![-30, -10]), &["(30) (10)", "30- 10-", "-30-10"]),
            (Answer::Numbers(vec![1200, 300, 5]), &["1,200, 300, 5", "1 200 300 5", "1.200; 300; 5", "1'200 300 5"]),
            (Answer::Numbers(vec![4, 0, 2]), &["1) 4 2) 0 3) 2", "4 02", "4,0 0,0 2,0", "4, -, 2"]),
            (boxes(None), &["-", "–", "—", "−", "'-", "--", "n/a", "{}", "[]", "Ø", "no", "0", "nothing"]),
            (Answer::OneOf { options: vec!["all".into(), "none".into()], correct: 1 }, &["-"]),
        ];
        assert_all(&cases, None);
    }

    #[test]
    fn what_is_wrong_under_every_reading_earns_nothing_and_is_not_listed() {
        let cases: [(Answer, &[&str]); 6] = [
            (Answer::integer(19_985, "ms"), &["19.986", "199.85", "1998.5", "1.9985", "19985.4", "-19.985", "-"]),
            (Answer::integer(985, ""), &[".985", "0.985", "9.85"]),
            (Answer::integer(-11, "ms"), &["11", "(12)", "+11", "–"]),
            (Answer::rounded(4.3, 1, ""), &["4.03", "43", "4.24", "4"]),
            (Answer::Numbers(vec![-5, 7]), &["(6), 8", "5, -7", "1, 2, 3", "-"]),
            (boxes(Some(0)), &["-", "−", "none", "no"]),
        ];
        assert_all(&cases, Some(0.0));
        assert_eq!(earned("(5, 7)", "", &Answer::Numbers(vec![-5, 7])), Some(1.0));
        assert_eq!(earned("10²", "", &Answer::integer(102, "")), None);
    }

    #[test]
    fn an_ordinary_mistake_is_marked() {
        let texts = ["3,5", "'3.5", "3.6", "3", "", "Wrong"];
        let expected = [2.0, 2.0, 0.0, 0.0, 0.0, 0.0].map(Some);
        assert_eq!(texts.map(|text| earned(text, "", &Answer::rounded(3.5, 1, ""))), expected);
        assert_eq!(["7,2", "7, 1"].map(|text| earned(text, "", &Answer::Numbers(vec![7, 10]))), [Some(1.0); 2]);
    }

    #[test]
    fn marks_from_a_person_come_first_if_the_part_has_that_many() {
        let given = ["1,5", "0", "3", "-1", "NaN", "01. Mai"].map(|marks| earned("yes", marks, &Answer::YesNo(true)));
        assert_eq!(given, [Some(1.5), Some(0.0), None, None, None, None]);
    }
}
