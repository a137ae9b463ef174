//! The blanks of a question of Canvas's type "Fill in multiple blanks".
//!
//! No other type keeps numbers and choices in one question. Each blank earns the same share, and none can cost marks
//! (`app/models/quizzes/quiz_question/fill_in_multiple_blanks_question.rb`). With a blank for each option, a yes to
//! everything would pay. So a part has one blank, into which a student types all the options that apply.

use std::collections::BTreeSet;

use maud::{Markup, html};
use problems::{Answer, Notation};

use super::markup::Dialect;
use super::spellings;

/// An invisible word joiner keeps `[x]` from looking like a blank. Canvas would decode an entity.
pub const DIALECT: Dialect = Dialect { folder: "figures", protect: |html| html.replace('[', "[\u{2060}") };

/// A longer option is typed by its number. So no option is typed as `none`.
const MAX_LABEL_CHARS: usize = 3;

pub struct Blank {
    pub id: String,
    /// What to type, and the blank.
    pub markup: Markup,
    pub accepted: Vec<String>,
}

impl Blank {
    pub fn new(letter: char, answer: &Answer, notation: &Notation) -> Blank {
        let (prompt, accepted) = match answer {
            Answer::YesNo(_) => (html! { "Type yes or no:" }, vec![answer.to_string()]),
            Answer::Number { scaled, places, unit } => {
                let as_asked = spellings::number(*scaled, *places, unit, notation);
                let accepted = spellings::distinct(as_asked.into_iter().chain(spellings::more_exact(*scaled, *places)));
                (html! { (spellings::number_prompt(*places)) }, accepted)
            }
            Answer::Numbers(numbers) => {
                (html! { "Type only the numbers, with commas between them:" }, spellings::numbers(numbers, notation))
            }
            Answer::OneOf { options, correct } => {
                let Options { labels, list, noun } = Options::new(options.iter().collect());
                (html! { (list) "Type one " (noun) ":" }, vec![labels[*correct].clone()])
            }
            Answer::SomeOf(options) => some_of(options),
        };
        let unit = if let Answer::Number { unit, .. } = answer { *unit } else { "" };
        let id = format!("part_{letter}");
        let markup = html! { (DIALECT.prose(prompt)) " [" (id) "] " (DIALECT.prose(html! { (unit) })) };
        Blank { id, markup, accepted }
    }
}

fn some_of(options: &[(String, bool)]) -> (Markup, Vec<String>) {
    let Options { labels, list, noun } = Options::new(options.iter().map(|(text, _)| text).collect());
    let may_touch = labels.iter().all(|label| label.len() == 1);
    let right: Vec<String> =
        labels.into_iter().zip(options).filter_map(|(label, (_, applies))| applies.then_some(label)).collect();
    let accepted = spellings::set(&right, may_touch);
    let prompt = html! {
        (list) "Type each " (noun) " that applies, in this order and with commas between them, or type " em { "none" } ":"
    };
    (prompt, accepted)
}

struct Options {
    /// What a student types for each option.
    labels: Vec<String>,
    list: Markup,
    /// What the prompt calls a label.
    noun: &'static str,
}

impl Options {
    fn new(texts: Vec<&String>) -> Options {
        let is_short =
            |text: &&String| text.len() <= MAX_LABEL_CHARS && text.chars().all(|c| c.is_ascii_alphanumeric());
        // Canvas ignores case.
        let different: BTreeSet<String> = texts.iter().map(|text| text.to_lowercase()).collect();
        if texts.iter().all(is_short) && different.len() == texts.len() {
            let labels: Vec<String> = texts.into_iter().cloned().collect();
            return Options { list: html! { "Options: " (labels.join(", ")) br; }, labels, noun: "option" };
        }
        let list = html! { @for (text, number) in texts.iter().zip(1..) { "Option " (number) ": " (text) br; } };
        Options { labels: (1..=texts.len()).map(|number| number.to_string()).collect(), list, noun: "option number" }
    }
}
