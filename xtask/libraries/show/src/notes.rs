//! The notes on an exercise, which change no verdict.

use report::{ExerciseResult, Note, NoteKind};
use system::Paint;

use super::layout::note;

/// Whether a note only lists what any half-written code has. All others may name the cause of a failure.
fn is_aside(note: &Note) -> bool {
    matches!(note.kind, Some(NoteKind::Unwritten | NoteKind::Warnings))
}

/// The notes that may name the cause of a failure. They belong to its verdict.
pub(super) fn cause_notes(exercise: &ExerciseResult) -> impl Iterator<Item = &str> {
    exercise.notes.iter().filter(|note| !is_aside(note)).map(|note| note.text.as_str())
}

/// The [`cause_notes`] of a result without a story.
pub(super) fn causes(paint: Paint, exercise: &ExerciseResult) -> String {
    cause_notes(exercise).map(|it| note(paint, it) + "\n").collect()
}

/// The other notes.
pub(super) fn asides(paint: Paint, exercise: &ExerciseResult) -> String {
    exercise.notes.iter().filter(|it| is_aside(it)).map(|it| format!("\n{}", note(paint, &it.text))).collect()
}

/// All notes of a result without a failure.
pub fn of_a_pass(paint: Paint, exercise: &ExerciseResult) -> String {
    causes(paint, exercise) + &asides(paint, exercise)
}
