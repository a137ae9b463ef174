//! From an id somebody typed to the exercise, for the commands that are about one exercise.

use system::Failure;

use crate::{Chapter, Course, Exercise, Staged};

/// An exercise and the chapter it is in.
pub type Pair<'a> = (&'a Chapter, &'a Exercise);

/// The exercise of that id.
///
/// # Errors
///
/// When there is no such exercise; the message names the nearest id, if one is near.
pub fn exercise<'a>(course: &'a Course, id: &str) -> Result<Pair<'a>, Failure> {
    course.exercise_or_advice(id)
}

/// What `flaky_rpc` or `flaky_rpc/ask_again` means.
///
/// # Errors
///
/// When there is no such exercise or stage.
pub fn stage<'a>(course: &'a Course, target: &str) -> Result<(&'a Exercise, Option<Staged<'a>>), Failure> {
    let (id, name) = target.split_once('/').unwrap_or((target, ""));
    let (_, exercise) = exercise(course, id)?;
    let stage = exercise.stage(name);
    if stage.is_none() && !name.is_empty() {
        let known: Vec<String> = exercise.staged().map(Staged::target).collect();
        let advice = if known.is_empty() {
            format!("It is one piece: name just `{id}`")
        } else {
            format!("There are: {}", known.join(", "))
        };
        return Err(Failure::new(format!("`{id}` has no stage `{name}`.\n\n{advice}.")));
    }
    Ok((exercise, stage))
}

/// Whether a text is in snake_case, as the name of an exercise or a project has to be.
pub fn is_name(id: &str) -> bool {
    let fits = |letter: char| letter.is_ascii_lowercase() || letter.is_ascii_digit() || letter == '_';
    id.starts_with(|first: char| first.is_ascii_lowercase()) && id.chars().all(fits)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples::course;

    #[test]
    fn a_slip_of_the_finger_is_understood_but_not_obeyed() {
        let course = course();
        assert_eq!(exercise(&course, "second").unwrap().1.id, "second");
        let told = |id: &str| exercise(&course, id).unwrap_err().to_string();
        assert_eq!(told("secnod"), "There is no exercise `secnod`.\n\nDid you mean second?");
        assert!(told("zebra").ends_with("`cargo xtask list` shows all exercises."));
        assert!(told("ch01").ends_with("ch01 is a chapter. Its first exercise is first."));
        assert!(told("ch02").ends_with("not written yet."));
    }
}
