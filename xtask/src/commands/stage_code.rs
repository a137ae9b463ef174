//! Our code for an exercise up to a stage, and `solution --take`, which puts it into the learner's file.

use std::collections::BTreeSet;

use course::progress::{self, Progress};
use course::replace::{self, Replaced};
use course::{Chapter, Context, Exercise, Staged, checkout, stub};
use system::Failure;

use crate::commands::reset;

/// Our code for an exercise, or for its first stages.
pub struct StageCode {
    /// The code.
    pub text: String,
    /// The file that it is from, as a path for messages.
    pub name: String,
}

impl StageCode {
    /// The code that does the stages up to this one and no more. Without a stage, it is the whole solution.
    ///
    /// # Errors
    /// If this copy has no solutions, the exercise has no file, or the code can't be read.
    pub fn read(
        context: &Context,
        chapter: &Chapter,
        exercise: &Exercise,
        stage: Option<Staged<'_>>,
    ) -> Result<StageCode, Failure> {
        checkout::need_solutions(&context.root)?;
        exercise.need_a_file("cargo xtask solution")?;
        let (text, name) = match stage.and_then(|stage| stage.code_file(&chapter.id)) {
            Some(file) => replace::part_of_the_course(&context.root, &context.root.join(file), "code of the stage")?,
            None => replace::solution_of(&context.root, chapter, exercise)?,
        };
        Ok(StageCode { text: stub::without_markers(&text.replace("\r\n", "\n")), name })
    }
}

/// Puts our code up to a stage into the learner's file, and keeps what was there. Returns what to tell the learner.
///
/// # Errors
/// If the code can't be read, or a write fails; the learner's file is then unchanged.
pub fn take(
    context: &Context,
    chapter: &Chapter,
    exercise: &Exercise,
    stage: Option<Staged<'_>>,
) -> Result<String, Failure> {
    let code = StageCode::read(context, chapter, exercise, stage)?;
    let id = &exercise.id;
    let path = progress::source_folder(&context.root, chapter).join(format!("{id}.rs"));
    let name = checkout::relative(&context.root, &path);
    let replaced = replace::replace(&context.root, &path, id, &code.text)?;
    let what = stage.map_or_else(|| "our solution".to_owned(), |stage| format!("our code up to {}", stage.heading()));
    let mut lines = vec![format!("{name} {} {what}.", if replaced == Replaced::Same { "already has" } else { "has" })];
    if let Replaced::Kept(kept) = &replaced {
        lines.extend(reset::how_to_get_back(&context.root, kept, &path));
    }
    let (_, notes) = progress::update(&context.root, |progress| {
        let mut taken = progress.entry(id).taken;
        taken.extend(open_stages(exercise, stage, progress));
        progress.set_taken(id, taken);
        progress.start_over(exercise);
    });
    lines.extend(notes);
    lines.push(format!("\nRead it, and then check it: cargo xtask check {id}"));
    Ok(lines.join("\n") + "\n")
}

/// The names of the stages up to this one that the learner has not passed.
fn open_stages(exercise: &Exercise, last: Option<Staged<'_>>, progress: &Progress) -> BTreeSet<String> {
    let Some(first) = progress.current_stage(exercise) else { return BTreeSet::new() };
    let numbers = first.number..=last.map_or(usize::MAX, |last| last.number);
    exercise.staged().filter(|it| numbers.contains(&it.number)).map(|it| it.stage.name.clone()).collect()
}
