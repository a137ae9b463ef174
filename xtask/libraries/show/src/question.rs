//! The [question](course::question) that ends an exercise, and the explanation of an answer.

use course::Context;
use course::question::Question;
use report::text::join_words;
use system::Paint;

use super::guide::Pointer;
use super::layout::{note, prose};
use super::typeset::medium::numbered;

/// What `check` and `watch` show when an exercise has passed, followed by a blank line. It is empty without a question.
pub fn after_a_pass(context: &Context, id: &str) -> String {
    match Question::load(&context.root, id) {
        Ok(None) => String::new(),
        Ok(Some(question)) => {
            let paint = context.paint;
            format!("{}{}\n", asked(paint, id, &question), how_to_answer(paint, id, &question, Pointer::Command))
        }
        Err(why) => note(context.paint, &why) + "\n",
    }
}

/// The question with its numbered choices.
pub fn asked(paint: Paint, id: &str, question: &Question) -> String {
    let choices = numbered(question.choices.iter().map(|choice| &choice.text));
    let heading = format!("{} {}", paint.strong(&format!("A question about {id}")), paint.dim("(no points)"));
    format!("{heading}\n{}{}", prose(paint, &question.text), prose(paint, &choices))
}

/// The line below the choices.
pub fn how_to_answer(paint: Paint, id: &str, question: &Question, pointer: Pointer) -> String {
    match pointer {
        Pointer::Command => format!("  To answer: cargo xtask question {id} NUMBER\n"),
        Pointer::Key => {
            let keys = Vec::from_iter((1..=question.choices.len()).map(|key| paint.strong(&key.to_string())));
            format!("  To answer, press {}.\n", join_words(&keys, "or"))
        }
    }
}

/// Why the choice with this index is right or wrong, what is right, and the run that shows it.
pub fn answered(paint: Paint, question: &Question, chosen: usize) -> String {
    let explained = |mark: String, index: usize| {
        let choice = &question.choices[index];
        format!("{mark}\n{}\n", prose(paint, &format!("**“{}”**\\\n{}", choice.text, choice.why)))
    };
    let right = question.right();
    let mut text = explained(paint.good(&format!("✓ {} is right.", right + 1)), right);
    if chosen != right {
        text.insert_str(0, &explained(paint.bad(&format!("✗ {} is wrong.", chosen + 1)), chosen));
    }
    if let Some((_, example)) = &question.example {
        let steps = numbered(example.steps.iter().map(|step| &step.says));
        text += &format!("{} {}\n{}", paint.strong("A related run:"), example.title, prose(paint, &steps));
    }
    text.trim_end().to_owned() + "\n"
}

#[cfg(test)]
mod tests {
    use course::question;
    use course::samples::QUESTION;
    use testkit::Scratch;

    use super::*;

    #[test]
    fn text_that_looks_like_markup_is_printed_as_it_was_typed() {
        let scratch = Scratch::new("typed");
        let choices = "{ text = '> 5', why = '- 2*3*4', right = true }, { text = '[1, 0]: first', why = 'No.' }";
        scratch.write(question::path("clock"), format!("text = 'In a Vec<u64>?'\nchoice = [{choices}]"));
        let question = Question::load(&scratch.0, "clock").unwrap().unwrap();
        let text = asked(Paint::plain(), "clock", &question);
        assert!(text.ends_with("  In a Vec<u64>?\n  1. > 5\n  2. [1, 0]: first\n"), "{text}");
        assert_eq!(answered(Paint::plain(), &question, 0), "✓ 1 is right.\n  “> 5”\n  - 2*3*4\n");
    }

    #[test]
    fn a_wrong_answer_is_explained_before_the_right_one_and_the_run() {
        let scratch = Scratch::new("answer");
        scratch.write(question::path("clock"), format!("{QUESTION}run = 'clock/apart'"));
        let example = "example = [{ name = 'apart', title = 'Apart', step = [{ at_us = 0, says = 'n1 counts.' }] }]";
        scratch.write("lessons/plays/clock.toml", example);
        let question = Question::load(&scratch.0, "clock").unwrap().unwrap();
        let right = "✓ 2 is right.\n  “It may have.”\n  Both runs exist.\n\nA related run: Apart\n  1. n1 counts.\n";
        assert_eq!(answered(Paint::plain(), &question, 1), right);
        let wrong = "✗ 1 is wrong.\n  “It did.”\n  A count proves nothing.\n\n";
        assert_eq!(answered(Paint::plain(), &question, 0), format!("{wrong}{right}"));
    }
}
