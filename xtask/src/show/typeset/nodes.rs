//! What `{{#example ID/NAME}}`, `{{#puzzles ID}}` and `{{#puzzle ID/NAME}}` stand for.
//!
//! In the book each is a `figure`, in which `nodes.js` lets the nodes run. Its text is what a reader sees where they
//! can't run, and on paper.

use std::fmt::Write as _;
use std::path::Path;

use report::text::sentence;

use super::medium::Medium;
use crate::course::lesson_plays::{self, LessonPlays, Puzzle};
use crate::course::recorded_runs;

const WITHOUT_NODES: &str = "To see the nodes run, open the book with `cargo xtask book`.";
const WITHOUT_A_SERVER: &str =
    "A recorded run is shown here if the book comes from a server, as with `cargo xtask book`.";

/// An example. The text around it does not need it, so the terminal leaves it out.
pub(super) fn example(medium: Medium, root: &Path, target: &str) -> Result<String, String> {
    let (id, name) = target.split_once('/').ok_or_else(|| format!("`{target}` is not of the form ID/NAME"))?;
    if medium == Medium::Terminal {
        return Ok(String::new());
    }
    let example = LessonPlays::load(root, id)?.examples.into_iter().find(|example| example.name == name);
    let example = example.ok_or_else(|| format!("{} has no example `{name}`", lesson_plays::path(id)))?;
    let attributes = format!("data-nodes=\"{id}\" data-example=\"{name}\" id=\"example-{name}\"");
    let absent = if root.join(recorded_runs::path(id, name)).is_file() { WITHOUT_A_SERVER } else { WITHOUT_NODES };
    let bug = if example.mutant.is_some() { " These nodes run code with a bug." } else { "" };
    let mut text = format!("**Example: {}.**{bug}\n\n", example.title);
    for (number, step) in (1..).zip(&example.steps) {
        let _ = writeln!(text, "{number}. {}", step.says.replace('\n', " "));
    }
    Ok(figure(&attributes, &text, absent))
}

/// The puzzles of an exercise. In the book, its nodes are there to play with even if it has none.
pub(super) fn puzzles(medium: Medium, root: &Path, id: &str) -> Result<String, String> {
    let mut list = String::new();
    for Puzzle { title, mutant, start, bug, breaks, .. } in LessonPlays::load(root, id)?.puzzles {
        let _ = write!(list, "- **{title}.** {bug} Break by hand: *{}*.", sentence(&breaks));
        // A copy for students has no mutants.
        if root.join("solutions").is_dir() {
            let target = start.as_deref().unwrap_or(id);
            let _ = writeln!(list, "\n\n  ```sh\n  cargo xtask play {target} --mutant {mutant}\n  ```");
        }
        list.push('\n');
    }
    Ok(match medium {
        Medium::Book => figure(&format!("data-nodes=\"{id}\""), &list, WITHOUT_NODES),
        Medium::Terminal => list,
    })
}

/// One puzzle, on a page that belongs to no chapter.
pub(super) fn puzzle(medium: Medium, root: &Path, target: &str) -> Result<String, String> {
    let (id, name) = target.split_once('/').ok_or_else(|| format!("`{target}` is not of the form ID/NAME"))?;
    let puzzle = LessonPlays::load(root, id)?.puzzles.into_iter().find(|puzzle| puzzle.name == name);
    let Puzzle { title, bug, goal, .. } =
        puzzle.ok_or_else(|| format!("{} has no puzzle `{name}`", lesson_plays::path(id)))?;
    let task = format!("**Puzzle: {title}.** {bug} {}", goal.unwrap_or_default());
    Ok(match medium {
        Medium::Book => figure(&format!("data-nodes=\"{id}\" data-puzzle=\"{name}\""), &task, WITHOUT_NODES),
        Medium::Terminal => format!("{task} (It runs in the book.)\n"),
    })
}

/// `absent` says why nothing runs in the figure, which needs no saying on paper.
fn figure(attributes: &str, text: &str, absent: &str) -> String {
    let absent = Medium::Book.framed("on-screen", absent);
    format!("<figure class=\"nodes\" {attributes}>\n\n{text}\n\n{absent}\n</figure>\n")
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    const PLAYS: &str = r#"
        example = [{ name = "a_run", title = "A run", step = [{ at_us = 0, says = "" }] }]
        [[puzzle]]
        name = "twice"
        title = "Twice"
        mutant = "votes_twice"
        bug = "They vote twice."
        breaks = "one_wins"
        hint = "A secret."
        right = ""
        step = [{ at_us = 0, says = "A secret." }]
    "#;

    #[test]
    fn without_nodes_a_reader_gets_the_tasks_and_only_commands_that_work() {
        let scratch = Scratch::new("typeset-nodes");
        scratch.write(lesson_plays::path("vote"), PLAYS);
        let told = || puzzles(Medium::Terminal, &scratch.0, "vote").unwrap();
        assert_eq!(told(), "- **Twice.** They vote twice. Break by hand: *One wins*.\n");
        scratch.write("solutions/a.rs", "");
        assert!(told().contains("cargo xtask play vote --mutant votes_twice") && !told().contains("secret"));
    }

    #[test]
    fn the_book_refuses_an_example_that_is_not_there() {
        let scratch = Scratch::new("typeset-examples");
        scratch.write(lesson_plays::path("vote"), PLAYS);
        let told = |target| example(Medium::Book, &scratch.0, target);
        assert!(told("vote/a_run").unwrap().contains("data-example=\"a_run\""));
        assert_eq!(told("vote/a_rum").unwrap_err(), "lessons/plays/vote.toml has no example `a_rum`");
    }
}
