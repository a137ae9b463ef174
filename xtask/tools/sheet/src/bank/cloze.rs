//! The fields of a question of Moodle's type "Embedded answers (Cloze)", such as `{2:NUMERICAL:=7:0}`.
//!
//! Their grammar is in Moodle's `question/type/multianswer/questiontype.php`.

use maud::{Markup, PreEscaped, html};
use problems::{Answer, Notation};

use super::markup::Dialect;
use super::{emoticons, spellings};
use crate::paper::Part;

pub const DIALECT: Dialect =
    Dialect { folder: "@@PLUGINFILE@@", protect: |html| emoticons::broken_up(&html.replace('{', "&#123;")) };

/// Options with more characters than this stand below each other.
const MAX_ROW_CHARS: usize = 40;

/// For each part, its marks and its fields.
pub fn fields(parts: &[(&Part, &Answer)]) -> Vec<Markup> {
    let of_part = |((part, answer), weight): (&(&Part, &Answer), u64)| {
        html! { small { "(" (part.marks.with_unit()) ")" } " " (inputs(part, answer, weight)) }
    };
    parts.iter().zip(weights(parts)).map(of_part).collect()
}

/// For each part, the weight of each of its fields. A weight is a whole number, so all marks are multiplied by the
/// smallest factor that makes them whole. A quiz scales them back.
fn weights(parts: &[(&Part, &Answer)]) -> Vec<u64> {
    /// Moodle stores their sum with five digits.
    const MAX_SUM: f64 = 90_000.0;
    let total: f64 = parts.iter().map(|(part, _)| part.marks.points()).sum();
    if total == 0.0 {
        // Moodle divides by the sum.
        return vec![1; parts.len()];
    }
    let share = |(part, answer): &(&Part, &Answer)| match answer {
        Answer::Numbers(numbers) => part.marks.points() / numbers.len() as f64,
        _ => part.marks.points(),
    };
    let scaled = |factor: u32| parts.iter().map(move |part| share(part) * f64::from(factor));
    let max_factor = (MAX_SUM / total) as u32;
    let factor = (1..max_factor).find(|factor| scaled(*factor).all(|weight| (weight - weight.round()).abs() < 1e-6));
    scaled(factor.unwrap_or(max_factor)).map(|weight| weight.round() as u64).collect()
}

fn inputs(part: &Part, answer: &Answer, weight: u64) -> Markup {
    match answer {
        Answer::YesNo(is_yes) => one_of(weight, &["yes", "no"].map(String::from), usize::from(!is_yes)),
        Answer::OneOf { options, correct } => one_of(weight, options, *correct),
        Answer::SomeOf(options) => html! { "Tick all that apply: " (some_of(weight, options)) },
        Answer::Number { scaled, places, unit } => html! {
            (spellings::number_prompt(*places)) " "
            (number(weight, *scaled, *places, unit, &part.notation))
            " " (DIALECT.prose(html! { (unit) }))
        },
        Answer::Numbers(numbers) => html! {
            "Type a number in each field:" br;
            @for (at, value) in numbers.iter().enumerate() {
                span style="display: inline-block; margin-right: 1em" {
                    @if let Some(label) = part.notation.labels.get(at).and_then(|all| all.first()) {
                        (DIALECT.prose(html! { (label) ": " }))
                    }
                    (number(weight, *value, 0, "", &part.notation))
                }
            }
        },
    }
}

/// A numerical field takes any words after a number. But it knows only `-` as a minus sign, takes no name, and reads
/// `3,5` or `19.985` in one way, which may depend on the student's language. So such numbers are compared as text.
fn number(weight: u64, scaled: i64, places: u8, unit: &str, notation: &Notation) -> Markup {
    // A star would match any text.
    let unit = if unit.contains(|c| "*~#{}\\&<>".contains(c)) { "" } else { unit };
    // A field is as wide as its longest alternative. A long wrong one keeps the width from telling the sign or the size.
    let wrong = format!("-{}", "9".repeat(spellings::usual_width(places, unit) - 1));
    if places == 0 && (0..1000).contains(&scaled) && spellings::name(scaled, notation).is_none() {
        return field(weight, "NUMERICAL", [format!("={scaled}:0"), format!("{wrong}:0")]);
    }
    let more_exact = spellings::more_exact(scaled, places).into_iter().map(|start| format!("{start}*"));
    let right = spellings::number(scaled, places, unit, notation).into_iter().chain(more_exact);
    let right = right.map(|text| format!("={text}"));
    field(weight, "SHORTANSWER", right.chain([wrong]))
}

fn one_of(weight: u64, options: &[String], correct: usize) -> Markup {
    let alternative =
        |(at, option): (usize, &String)| format!("{}{}", if at == correct { "=" } else { "" }, escaped(option));
    let layout = if fit_in_a_row(options) { "MULTICHOICE_H" } else { "MULTICHOICE_V" };
    field(weight, layout, options.iter().enumerate().map(alternative))
}

/// The rule of a printed sheet. Moodle shares the marks among the right options, and gives a field no less than 0.
/// Its older versions read only whole percentages. They are rounded up, so that ticking everything earns nothing.
fn some_of(weight: u64, options: &[(String, bool)]) -> Markup {
    let wrong = options.iter().filter(|(_, applies)| !applies).count();
    let none_applies = wrong == options.len();
    let penalty = if none_applies { 100 } else { 100_usize.div_ceil(wrong.max(1)) };
    let alternative = |text: &str, applies: bool, penalty: usize| {
        if applies { format!("={}", escaped(text)) } else { format!("%-{penalty}%{}", escaped(text)) }
    };
    let listed = options.iter().map(|(text, applies)| alternative(text, *applies, penalty));
    let layout = if fit_in_a_row(options.iter().map(|(text, _)| text)) { "MULTIRESPONSE_H" } else { "MULTIRESPONSE" };
    field(weight, layout, listed.chain([alternative("none of them", none_applies, 100)]))
}

fn fit_in_a_row<'o>(options: impl IntoIterator<Item = &'o String>) -> bool {
    options.into_iter().map(|option| option.chars().count()).sum::<usize>() <= MAX_ROW_CHARS
}

fn field(weight: u64, keyword: &str, alternatives: impl IntoIterator<Item = String>) -> Markup {
    PreEscaped(format!("{{{weight}:{keyword}:{}}}", Vec::from_iter(alternatives).join("~")))
}

/// Moodle decodes entities and `\#` in an option, and shows the result as HTML. So a character is escaped twice.
fn escaped(option: &str) -> String {
    let escape = |c: char| if "~#{}\\%=&<>".contains(c) { format!("&amp;\\#{};", u32::from(c)) } else { c.to_string() };
    // Escaping hides the emoticon `}-]` only until the HTML is cleaned, and makes `;-)` of `=-)`.
    emoticons::broken_up(&String::from_iter(emoticons::broken_up(option).chars().map(escape)))
}
