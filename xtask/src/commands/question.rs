//! `question`: asks the question that ends an exercise, and explains the answer.

use course::question::{self, Question};
use course::{Context, lookup, paths};
use show::guide::Pointer;
use show::keys::Key;
use show::question::{answered, asked, how_to_answer};
use show::terminal::{self, Input};
use system::{Exit, Failure, interrupt};

use crate::cli::QuestionArgs;

/// The `question` command. A wrong answer is no failure.
///
/// # Errors
///
/// When there is no such exercise, question or choice.
pub fn run(context: &Context, args: &QuestionArgs) -> Result<Exit, Failure> {
    let id = &lookup::exercise(&context.course, &paths::name(context, &args.exercise)?)?.1.id;
    let question = Question::load(&context.root, id).map_err(Failure::new)?.ok_or_else(|| no_question(context, id))?;
    let count = question.choices.len();
    let chosen = match args.number {
        Some(number) if (1..=count).contains(&number) => Some(number - 1),
        Some(number) => {
            return Err(Failure::new(format!(
                "The question about {id} has no choice {number}.\n\nGive a number from 1 to {count}, or none to see them."
            )));
        }
        None => {
            let pointer = if terminal::is_there() { Pointer::Key } else { Pointer::Command };
            print!("{}{}", asked(context.paint, id, &question), how_to_answer(context.paint, id, &question, pointer));
            if pointer == Pointer::Key { read_choice(count) } else { None }
        }
    };
    print!("{}", chosen.map(|index| answered(context.paint, &question, index)).unwrap_or_default());
    Ok(Exit::Ok)
}

/// The index of the choice whose key is pressed. Any key that is no digit skips the question.
fn read_choice(count: usize) -> Option<usize> {
    interrupt::before_exit(terminal::restore);
    let _raw_mode = terminal::RawMode::take().ok()?;
    loop {
        match terminal::next()? {
            Input::Key(Key::Choice(index)) if index < count => return Some(index),
            Input::Key(Key::Choice(_)) | Input::Resized => {}
            _ => return None,
        }
    }
}

fn no_question(context: &Context, id: &str) -> Failure {
    let all = context.course.chapters.iter().flat_map(|chapter| &chapter.exercises).map(|it| it.id.as_str());
    let others = Vec::from_iter(all.filter(|id| question::exists(&context.root, id)));
    let advice = if others.is_empty() { "No exercise has one" } else { "These exercises have one: " };
    Failure::new(format!("`{id}` has no question.\n\n{advice}{}.", others.join(", ")))
}
