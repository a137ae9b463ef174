//! Which exercises have nodes, so that they can be played, and which one a player means.

use system::Failure;

use crate::project::Project;
use crate::{Context, ExerciseKind, target};

/// What somebody wants to play.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlayTarget {
    /// The id of an exercise with nodes, or the name of a project.
    pub exercise: String,
    /// The failure or the play to start from.
    pub token: Option<String>,
}

/// Reads the id of an exercise, the name of a project, or a token.
///
/// # Errors
/// If it is none of these, or the exercise has no nodes.
pub fn parse_target(context: &Context, text: &str) -> Result<PlayTarget, Failure> {
    let text = text.trim();
    let token = text.contains('@').then(|| text.to_owned());
    let target = match token {
        Some(_) => target::of_token(text).ok_or_else(|| target::invalid_token(text))?,
        None => text,
    };
    if let Some(project) = Project::find(context, target) {
        return Ok(PlayTarget { exercise: project.name, token });
    }
    target::select(&context.course, &[target.to_owned()])?;
    let exercise = target.split('/').next().unwrap_or(target).to_owned();
    if has_nodes(context, &exercise) {
        return Ok(PlayTarget { exercise, token });
    }
    let what = match context.course.chapter(&exercise) {
        Some(_) => format!("`{exercise}` is a chapter, but a play needs one exercise"),
        None => format!("`{exercise}` has no nodes in a simulated world, so there is nothing to crash or to cut off"),
    };
    Err(Failure::new(format!("{what}.\n\nThese can be played: {}.", with_nodes(context).join(", "))))
}

/// The ids of all exercises that [have nodes](has_nodes).
pub fn with_nodes(context: &Context) -> Vec<&str> {
    ids(context).filter(|id| has_nodes(context, id)).collect()
}

/// The ids of all other exercises.
pub fn without_nodes(context: &Context) -> Vec<&str> {
    ids(context).filter(|id| !has_nodes(context, id)).collect()
}

fn ids(context: &Context) -> impl Iterator<Item = &str> {
    context.course.chapters.iter().flat_map(|chapter| &chapter.exercises).map(|one| one.id.as_str())
}

/// Whether there is such an exercise, and it can be played.
pub fn has_nodes(context: &Context, id: &str) -> bool {
    context.course.exercise(id).is_some_and(|(_, exercise)| exercise.kind == Some(ExerciseKind::Nodes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_exercise_states_its_kind() {
        let context = Context::load().unwrap();
        for exercise in context.course.chapters.iter().flat_map(|chapter| &chapter.exercises) {
            assert!(exercise.kind.is_some(), "{} has no kind", exercise.id);
        }
        assert!(has_nodes(&context, "raft") && !has_nodes(&context, "flaky_rpc"));
    }
}
