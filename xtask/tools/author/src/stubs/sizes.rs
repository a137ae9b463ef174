//! How many lines each stage took us. A copy for students has no solutions to count, so `exercise.toml` has the figures.

use std::fs;
use std::path::{Path, PathBuf};

use course::{Chapter, Exercise, Staged, exercise_dir, specimen};

/// The exercise's `exercise.toml` with the text that it should have, if its `lines` are not up to date. A stage whose
/// specimen is missing keeps what it has: `prove` reports that.
pub(super) fn outdated(
    root: &Path,
    chapter: &Chapter,
    exercise: &Exercise,
    stub: &str,
    solution: &str,
) -> Option<(PathBuf, String)> {
    let added = |stage: Staged<'_>| {
        let code = match stage.code_file(&chapter.id) {
            Some(file) => specimen::text_of(&root.join(file)).ok()?,
            None => solution.to_owned(),
        };
        Some(added_lines(stub, &code))
    };
    let wanted: Vec<Option<usize>> = exercise.staged().map(|stage| added(stage).or(stage.stage.lines)).collect();
    if exercise.stages.iter().map(|stage| stage.lines).eq(wanted.iter().copied()) {
        return None;
    }
    let path = root.join(exercise_dir(&chapter.id, &exercise.id)).join("exercise.toml");
    let text = with_lines(&fs::read_to_string(&path).ok()?, &wanted);
    Some((path, text))
}

/// How many lines of code are in `code` and not in the stub. Comments and empty lines don't count.
fn added_lines(stub: &str, code: &str) -> usize {
    fn lines(text: &str) -> Vec<&str> {
        text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("//")).collect()
    }
    diff::slice(&lines(stub), &lines(code)).iter().filter(|line| matches!(line, diff::Result::Right(_))).count()
}

/// The text with these figures, each on the line before the hints of its stage.
fn with_lines(toml: &str, figures: &[Option<usize>]) -> String {
    let is_key = |line: &str, key: &str| line.split_once('=').is_some_and(|(name, _)| name.trim() == key);
    let mut text = String::new();
    let mut figures = figures.iter();
    let mut due = None;
    let mut is_in_text = false;
    for line in toml.lines() {
        let is_syntax = !is_in_text;
        is_in_text ^= line.matches("\"\"\"").count() % 2 == 1;
        if is_syntax && line.trim() == "[[stage]]" {
            due = figures.next().copied().flatten();
        } else if is_syntax && is_key(line, "lines") {
            continue;
        } else if let Some(figure) = due.take_if(|_| is_syntax && is_key(line, "hints")) {
            text += &format!("lines = {figure}\n");
        }
        text += line;
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_code_that_the_stub_lacks_is_counted() {
        let stub = "use a;\n\nfn f() {\n    todo!()\n}\n";
        assert_eq!(added_lines(stub, "//! Mine.\nuse a;\nfn f() {\n    // Why.\n    one();\n\n    two()\n}\n"), 2);
    }

    #[test]
    fn a_figure_is_added_or_replaced_and_a_hint_stays_as_it_is() {
        let toml = |first: &str, second: &str| {
            format!("[[stage]]\n{first}hints = [\"\"\"\nlines = 1\n[[stage]]\n\"\"\"]\n[[stage]]\n{second}hints = []\n")
        };
        assert_eq!(with_lines(&toml("", "lines = 3\n"), &[Some(5), Some(9)]), toml("lines = 5\n", "lines = 9\n"));
    }
}
