//! What `{{#example ID/NAME}}`, `{{#puzzles ID}}`, `{{#puzzle ID/NAME}}` and `{{#no_nodes}}` stand for.
//!
//! In the book each is a `figure`. `examples.js` draws an example, and `nodes.js` lets the nodes of the others run. The
//! text of a puzzle is what a reader sees where they can't run, and on paper.

use std::fmt::Write as _;
use std::path::Path;

use course::lesson_plays::{self, LessonPlays, Puzzle};
use course::lessons::{self, NodeCode};
use course::timeline::Timeline;
use course::{Exercise, repository};

use super::medium::{Medium, numbered};

const WITHOUT_A_SERVER: &str = "To see this run, open the book with `cargo xtask book`.";
const WITHOUT_SOLUTIONS: &str =
    "Nothing runs here, because the nodes are made from the reference solutions, and your copy of the course has none.";

/// Where a directive stands.
#[derive(Clone, Copy, Debug)]
pub(super) struct Place<'a> {
    pub medium: Medium,
    pub root: &'a Path,
    /// The Markdown file, seen from the book's source folder.
    pub page: &'a str,
}

/// JSON as the value of an attribute. Its many double quotes stay as they are, which keeps the page small.
fn in_single_quotes(json: &str) -> String {
    let mut escaped = String::new();
    pulldown_cmark_escape::escape_html_body_text(&mut escaped, json).expect("a String takes any text");
    escaped.replace('\'', "&#39;")
}

/// An example. The text around it does not need it, so the terminal leaves it out.
pub(super) fn example(Place { medium, root, .. }: Place<'_>, target: &str) -> Result<String, String> {
    if medium == Medium::Terminal {
        return Ok(String::new());
    }
    let (id, example) = lesson_plays::example(root, target)?;
    let name = &example.name;
    let file = lesson_plays::path(id);
    let timeline = Timeline::load(root, id, &example).map_err(|why| format!("{file}: `{name}`: {why}"))?;
    let json = timeline.map(|timeline| serde_json::to_string(&timeline).expect("a timeline has only string keys"));
    let timeline = json.map(|json| format!(" data-timeline='{}'", in_single_quotes(&json))).unwrap_or_default();
    let shows_a_bug = example.mutant.is_some() && !example.view.as_ref().is_some_and(|view| view.shows_no_bug);
    let bug = if shows_a_bug { " data-bug" } else { "" };
    let attributes = format!("data-nodes=\"{id}\" data-example=\"{name}\" id=\"example-{name}\"{bug}{timeline}");
    let framed =
        |class, text: &Option<String>| text.iter().map(|text| medium.framed(class, text) + "\n").collect::<String>();
    let steps = numbered(example.steps.iter().map(|step| &step.says));
    let text = format!("**{}**\n\n{}{steps}", example.title, framed("question", &example.question));
    Ok(figure(&attributes, &text, &framed("reply", &example.answer)))
}

/// A paragraph or an item of a list that begins with a mark, and is shown only in some places.
pub(super) struct Marked<'a> {
    /// Its first line, without the mark.
    pub first_line: &'a str,
    pub is_shown: bool,
}

/// What begins with this line, if it has such a mark.
pub(super) fn marked<'a>(Place { medium, root, .. }: Place<'_>, line: &'a str) -> Option<Marked<'a>> {
    let (mark, first_line) = line.strip_prefix("{{#")?.split_once("}} ")?;
    let is_shown = match mark {
        // The terminal shows no example.
        "watch" | "seen" => medium == Medium::Book,
        "if_puzzles" => lessons::has_puzzles(root),
        "unless_puzzles" => !lessons::has_puzzles(root),
        _ => return None,
    };
    Some(Marked { first_line, is_shown })
}

/// The puzzles of an exercise. In the book, its nodes are there to play with even if it has none.
pub(super) fn puzzles(place @ Place { medium, root, .. }: Place<'_>, exercise: &Exercise) -> Result<String, String> {
    let id = &exercise.id;
    let mut list = String::new();
    for Puzzle { title, mutant, start, bug, breaks, .. } in LessonPlays::load(root, id)?.puzzles {
        let _ = write!(list, "- **{title}.** {bug} Break by hand: *{}*.", exercise.title_of(&breaks));
        // A copy for students has no mutants.
        if root.join("solutions").is_dir() {
            let target = start.as_deref().unwrap_or(id);
            let _ = writeln!(list, "\n\n  ```sh\n  cargo xtask play {target} --mutant {mutant}\n  ```");
        }
        list.push('\n');
    }
    Ok(match medium {
        Medium::Book => figure(&format!("data-nodes=\"{id}\""), &list, &absence(place, "#break_it")),
        Medium::Terminal => list,
    })
}

/// One puzzle, in the tour or beside the rule that it breaks.
pub(super) fn puzzle(place @ Place { medium, root, .. }: Place<'_>, target: &str) -> Result<String, String> {
    let (id, Puzzle { name, title, bug, goal, .. }) = lesson_plays::puzzle(root, target)?;
    let task = format!("**Puzzle: {title}.** {} The bug: {bug}", goal.unwrap_or_default());
    Ok(match medium {
        // Released links lead to the anchor.
        _ if !lessons::has_puzzles(root) => medium.anchor(&format!("puzzle-{name}")),
        Medium::Book => {
            let attributes = format!("data-nodes=\"{id}\" data-puzzle=\"{name}\" id=\"puzzle-{name}\"");
            figure(&attributes, &task, &absence(place, &format!("#puzzle-{name}")))
        }
        Medium::Terminal => format!("{task} (It runs in the book.)\n"),
    })
}

/// Why nothing runs in a figure, or where it does. That needs no saying on paper. `fragment` leads to the figure.
pub(super) fn absence(Place { medium, root, page }: Place<'_>, fragment: &str) -> String {
    let sentence = match (NodeCode::of(root), repository::site(root)) {
        (NodeCode::Missing, Some(site)) => {
            format!("This runs [on your course's site]({site}{}.html{fragment}).", page.trim_end_matches(".md"))
        }
        (NodeCode::Missing, None) => WITHOUT_SOLUTIONS.to_owned(),
        (NodeCode::Solutions | NodeCode::Carried, _) => WITHOUT_A_SERVER.to_owned(),
    };
    medium.framed("on-screen", &sentence)
}

fn figure(attributes: &str, text: &str, absent: &str) -> String {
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

    fn place(medium: Medium, scratch: &Scratch) -> Place<'_> {
        Place { medium, root: &scratch.0, page: "ch02/vote.md" }
    }

    fn vote() -> Exercise {
        Exercise { id: "vote".to_owned(), ..course::samples::staged() }
    }

    #[test]
    fn an_empty_box_says_why_or_links_to_itself_on_the_site() {
        let scratch = Scratch::new("typeset-absence");
        scratch.write(lesson_plays::path("vote"), PLAYS);
        let place = place(Medium::Book, &scratch);
        let boxes = || [puzzle(place, "vote/twice"), puzzles(place, &vote())];
        let [single, all] = boxes().map(Result::unwrap);
        assert!(all.contains(WITHOUT_SOLUTIONS) && !single.contains("Twice"), "nobody is invited to a missing puzzle");
        scratch.write("course.toml", "site = 'https://example.org/ds'");
        for (text, fragment) in boxes().into_iter().zip(["puzzle-twice", "break_it"]) {
            assert!(text.unwrap().contains(&format!("(https://example.org/ds/ch02/vote.html#{fragment})")));
        }
        scratch.write("solutions/a.rs", "");
        assert!(boxes().iter().flatten().all(|text| text.contains(WITHOUT_A_SERVER)));
    }

    #[test]
    fn without_nodes_a_reader_gets_the_tasks_and_only_commands_that_work() {
        let scratch = Scratch::new("typeset-nodes");
        scratch.write(lesson_plays::path("vote"), PLAYS);
        let told = || puzzles(place(Medium::Terminal, &scratch), &vote()).unwrap();
        assert_eq!(told(), "- **Twice.** They vote twice. Break by hand: *One wins*.\n");
        scratch.write("solutions/a.rs", "");
        assert!(told().contains("cargo xtask play vote --mutant votes_twice") && !told().contains("secret"));
    }

    #[test]
    fn the_book_refuses_an_example_that_is_not_there() {
        let scratch = Scratch::new("typeset-examples");
        scratch.write(lesson_plays::path("vote"), PLAYS);
        let told = |target| example(place(Medium::Book, &scratch), target);
        assert!(told("vote/a_run").unwrap().contains("data-example=\"a_run\""));
        assert_eq!(told("vote/a_rum").unwrap_err(), "lessons/plays/vote.toml has no example `a_rum`");
    }
}
