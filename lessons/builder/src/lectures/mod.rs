//! Lectures: each Markdown file in `src/lectures` is a plan, which becomes a page of slides.
//!
//! - `plan` reads a plan; `elements` looks up what it names in a page.
//! - `lessons/web/slides.js` presents the page, and `lessons/README.md` describes the format.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;

use maud::{Markup, PreEscaped, html};
use xtask::show::typeset::expand::Expanded;

use crate::check::normalised;
use crate::paths::built;
use crate::{Location, Problem};
use elements::{Kind, Lesson};
use plan::{Mistake, Plan, Slide};

mod elements;
mod plan;

const FOLDER: &str = "lectures";

/// The page that lists the lectures. Each lecture is a copy of it, with other contents.
const INDEX: &str = "lectures/index.md";
const LIST_HERE: &str = "<div id=\"lecture-list\"></div>";

const LIMIT: intake::Limit = intake::Limit { what: "a lecture plan", size_mib: 1 };

/// Writes the lectures of the plans in `source` into the built `book`. A slide with a mistake is left out.
pub(crate) fn add(source: &Path, parts: &BTreeMap<String, Vec<Expanded>>, book: &Path) -> io::Result<Vec<Problem>> {
    let Ok(index) = fs::read_to_string(book.join(built(INDEX))) else { return Ok(Vec::new()) };
    let names =
        fs::read_dir(source.join(FOLDER))?.flatten().map(|entry| entry.file_name().to_string_lossy().into_owned());
    let mut names = Vec::from_iter(names.filter(|it| it.ends_with(".md") && it != "index.md" && !it.starts_with('.')));
    names.sort();
    let mut pages = Pages { source, parts, parsed: BTreeMap::new() };
    let mut problems = Vec::new();
    let mut list = String::new();
    for name in names {
        let file = source.join(FOLDER).join(&name);
        let mut mistakes = Vec::new();
        match intake::read(&file, LIMIT) {
            Ok(text) => {
                let plan = Plan::read(&text, &mut mistakes);
                let slides = pages.slides(&plan, &mut mistakes);
                fs::write(book.join(FOLDER).join(built(&name)), page(&index, &plan.title, &slides.0))?;
                list += &html! { li { a href=(built(&name)) { (plan.title) } (PreEscaped(&plan.opening)) } }.0;
            }
            Err(refused) => mistakes.push(Mistake { line: 0, message: refused.to_string() }),
        }
        let problem = |Mistake { line, message }| Problem::new(Location { file: file.clone(), line }, message);
        problems.extend(mistakes.into_iter().map(problem));
    }
    fs::write(book.join(built(INDEX)), index.replace(LIST_HERE, &format!("<ol id=\"lecture-list\">{list}</ol>")))?;
    Ok(problems)
}

/// The index with another title and other contents.
fn page(index: &str, title: &str, slides: &str) -> String {
    let replace = |html: &str, tag: &str, inside: &str| {
        let (before, rest) = html.split_once(&format!("<{tag}>")).unwrap_or((html, ""));
        let after = rest.split_once(&format!("</{tag}>")).unwrap_or_default().1;
        format!("{before}<{tag}>{inside}</{tag}>{after}")
    };
    replace(&replace(index, "title", &html! { (title) }.0), "main", slides)
}

/// The pages by their paths, each parsed when a plan first names it.
struct Pages<'a> {
    source: &'a Path,
    parts: &'a BTreeMap<String, Vec<Expanded>>,
    parsed: BTreeMap<&'a str, Lesson>,
}

impl Pages<'_> {
    fn slides(&mut self, plan: &Plan, mistakes: &mut Vec<Mistake>) -> Markup {
        for (line, picture) in &plan.pictures {
            if !normalised(INDEX, picture).is_some_and(|path| self.source.join(path).is_file()) {
                let message = format!("there is no picture `{picture}`; keep it in the book, such as beside the plan");
                mistakes.push(Mistake { line: *line, message });
            }
        }
        html! {
            div.deck {
                section.slide.is-title data-kind="title" { h1 { (plan.title) } div.body { (PreEscaped(&plan.opening)) } }
                @for slide in &plan.slides {
                    (self.slide(slide).unwrap_or_else(|message| {
                        mistakes.push(Mistake { line: slide.line, message });
                        html! {}
                    }))
                }
            }
        }
    }

    fn slide(&mut self, slide: &Slide) -> Result<Markup, String> {
        let target = &slide.target;
        let (file, id) = target.split_once('#').unwrap_or((target, ""));
        let page = normalised(INDEX, file).and_then(|path| self.parts.get_key_value(&path));
        let no_page = || format!("`{file}` is no page of the book; a link from a plan looks like `../ch07.md#ID`");
        let (path, parts) = page.ok_or_else(no_page)?;
        let lesson = self.parsed.entry(path).or_insert_with(|| Lesson::read(self.source, path, parts));
        let found = lesson.find(id).map_err(|why| format!("`{file}` {why}"))?;
        if matches!(found.kind, Kind::Example | Kind::Puzzle | Kind::Code) && !slide.body.is_empty() {
            return Err(format!("`#{id}` fills its slide, so put the text below it on a slide of its own"));
        }
        let label = if let Kind::Box(kind) = found.kind { Some(kind.name()) } else { None };
        Ok(html! {
            @if found.kind != Kind::MissingPuzzle {
                section class={ "slide is-" (found.kind.name()) } data-kind=(found.kind.name()) {
                    h2 class=[label.map(str::to_lowercase)] data-label=[label] { (PreEscaped(&slide.title)) }
                    div.body { (PreEscaped(found.html)) (PreEscaped(&slide.body)) }
                    template.notes { (PreEscaped(found.notes)) }
                }
            }
        })
    }
}
