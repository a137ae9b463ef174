//! The examples of an exercise without nodes. Its code can't run in a browser, so each has a recorded run.

use std::path::Path;

use crate::lesson_plays::{self, Example, LessonPlays};

/// The file of an example's run, from the root.
pub fn path(id: &str, name: &str) -> String {
    format!("lessons/plays/recorded/{id}/{name}.json")
}

/// The examples of an exercise without nodes, each with its [run](Example::run).
///
/// # Errors
/// If a run can't be read, or the plays need nodes. The text begins with the name of the file.
pub fn load(root: &Path, id: &str) -> Result<LessonPlays, String> {
    let mut plays = LessonPlays::load(root, id)?;
    let needs_nodes = |it: &Example| it.start.is_some() || it.steps.iter().any(|step| !step.moves.is_empty());
    if !plays.puzzles.is_empty() || plays.examples.iter().any(needs_nodes) {
        let path = lesson_plays::path(id);
        return Err(format!("{path} can't have puzzles, `moves` or `start`, because `{id}` has no nodes"));
    }
    for example in &mut plays.examples {
        let path = path(id, &example.name);
        let run = intake::read(&root.join(&path), intake::PLAYS).map_err(|refused| format!("{path} {refused}"))?;
        example.run = Some(run);
    }
    Ok(plays)
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    const PLAYS: &str = r#"example = [{ name = "a_run", title = "", step = [{ at_us = 0, says = "" }] }]"#;

    #[test]
    fn an_example_needs_its_run_and_has_no_moves() {
        let scratch = Scratch::new("recorded-runs");
        scratch.write(lesson_plays::path("call"), PLAYS);
        assert!(load(&scratch.0, "call").unwrap_err().starts_with("lessons/plays/recorded/call/a_run.json "));
        scratch.write(path("call", "a_run"), "{}");
        assert_eq!(load(&scratch.0, "call").unwrap().examples[0].run.as_deref(), Some("{}"));
        scratch.write(lesson_plays::path("call"), PLAYS.replace("says", r#"moves = [{ act = "heal" }], says"#));
        assert!(load(&scratch.0, "call").unwrap_err().contains("`call` has no nodes"));
    }
}
