//! What `{{#question ID}}` stands for: the [question](course::question) that ends an exercise.
//!
//! In the book its answer is folded like that of a self-test, and `question.js` lets the reader pick a choice.

use std::fs;

use course::question::{self, Question};
use course::{Course, LESSONS};

use super::medium::{Medium, numbered};
use super::nodes::Place;

pub(super) fn markdown(place: Place<'_>, course: Option<&Course>, id: &str) -> Result<String, String> {
    let question = Question::load(place.root, id)?.ok_or_else(|| format!("{} is missing", question::path(id)))?;
    let asked = format!("{}\n\n{}", question.text, numbered(question.choices.iter().map(|choice| &choice.text)));
    if place.medium == Medium::Terminal {
        return Ok(format!("{asked}\nTo answer it, run `cargo xtask question {id}`.\n"));
    }
    let verdict = |is_right: bool| if is_right { "Right" } else { "Wrong" };
    let reasons = numbered(question.choices.iter().map(|it| format!("**{}.** {}", verdict(it.is_right), it.why)));
    let mut run = String::new();
    if let Some((owner, example)) = &question.example {
        let page = page_with_example(place, course, owner, &example.name)?;
        let to_root = "../".repeat(place.page.matches('/').count());
        run = format!("\nA related run: [{}]({to_root}{page}#example-{}).\n", example.title, example.name);
    }
    Ok(format!(
        "<div class=\"choices\" id=\"question-{id}\" data-right=\"{}\">\n\n{asked}\n\
         <details><summary>Answer</summary>\n\n{reasons}{run}\n</details>\n</div>\n",
        question.right()
    ))
}

/// The page of the exercise `owner`, or else of a chapter, that shows this example.
fn page_with_example(place: Place<'_>, course: Option<&Course>, owner: &str, name: &str) -> Result<String, String> {
    let directive = format!("{{{{#example {owner}/{name}}}}}");
    let own = course.and_then(|course| course.exercise(owner)).map(|(chapter, it)| course::page(chapter, Some(it)));
    let chapters = course.into_iter().flat_map(|course| &course.chapters);
    let pages = own.into_iter().chain(chapters.map(|chapter| course::page(chapter, None)));
    let shows_it =
        |page: &String| fs::read_to_string(place.root.join(LESSONS).join(page)).is_ok_and(|it| it.contains(&directive));
    pages.into_iter().find(shows_it).ok_or_else(|| {
        format!("the question links to its run, so put `{directive}` on the page of `{owner}` or of a chapter")
    })
}
