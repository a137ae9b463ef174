//! Lectures: each Markdown file in `src/lectures` is a plan, which becomes a page of slides.
//!
//! - `plan` reads a plan; `elements` looks up what it names in a page.
//! - `lessons/web/slides.js` presents the page, and `lessons/README.md` describes the format.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io;
use std::path::Path;

use course::markdown::is_external;
use maud::{Markup, PreEscaped, html};
use show::typeset::expand::Expanded;

use crate::check::normalised;
use crate::paths::{built, decoded, encoded};
use crate::{Location, Problem, nodes};

use elements::{Kind, Lesson};
use plan::{Mistake, Plan, Slide, Usage};

mod elements;
mod plan;

const FOLDER: &str = "lectures";

/// The page that lists the lectures. Each lecture is a copy of it, with other contents.
const INDEX: &str = "lectures/index.md";
const LIST_HERE: &str = "<div id=\"lecture-list\"></div>";

const LIMIT: intake::Limit = intake::Limit { what: "a lecture plan", size_mib: 1 };

/// How the name of a plan may end, in any case. Notepad adds `.txt`.
const ENDINGS: [&str; 3] = [".md", ".markdown", ".md.txt"];

/// Writes the lectures of the plans in `source` into the built `book`. A slide with a mistake is left out.
pub(crate) fn add(source: &Path, parts: &BTreeMap<String, Vec<Expanded>>, book: &Path) -> io::Result<Vec<Problem>> {
    let Ok(index) = fs::read_to_string(book.join(built(INDEX))) else { return Ok(Vec::new()) };
    let plans = plans_in(&source.join(FOLDER))?;
    let mut pages = Pages { source, book, plans: &plans, parts, parsed: BTreeMap::new() };
    // Windows and macOS ignore case in the names of files.
    let mut taken = BTreeSet::from(["index.html".to_owned()]);
    let mut problems = Vec::new();
    let mut list = String::new();
    for (name, page_name) in &plans {
        let file = source.join(FOLDER).join(name);
        let mut mistakes = Vec::new();
        let is_free = taken.insert(page_name.to_lowercase());
        match intake::read(&file, LIMIT) {
            Ok(text) if is_free => {
                let plan = Plan::read(&text, &mut |address, usage| pages.resolve(address, usage), &mut mistakes);
                let slides = pages.slides(&plan, &mut mistakes);
                fs::write(book.join(FOLDER).join(page_name), page(&index, &plan.title, &slides.0))?;
                list += &html! { li { a href=(encoded(page_name)) { (plan.title) } (PreEscaped(&plan.opening)) } }.0;
            }
            Ok(_) => {
                let message = format!("another file already becomes the page `{page_name}`; rename this one");
                mistakes.push(Mistake { line: 0, message });
            }
            Err(refused) => mistakes.push(Mistake { line: 0, message: refused.to_string() }),
        }
        mistakes.sort_by_key(|mistake| mistake.line);
        let problem = |Mistake { line, message }| Problem::new(Location { file: file.clone(), line }, message);
        problems.extend(mistakes.into_iter().map(problem));
    }
    fs::write(book.join(built(INDEX)), index.replace(LIST_HERE, &format!("<ol id=\"lecture-list\">{list}</ol>")))?;
    Ok(problems)
}

/// The name of each plan in the folder, with the name of its page.
fn plans_in(folder: &Path) -> io::Result<BTreeMap<String, String>> {
    let with_page = |name: String| {
        let stem = ENDINGS.iter().find_map(|ending| Some(name.to_ascii_lowercase().strip_suffix(ending)?.len()))?;
        let page = format!("{}.html", &name[..stem]);
        Some((name, page))
    };
    Ok(names_in(folder)?.filter(|name| name != "index.md" && !name.starts_with('.')).filter_map(with_page).collect())
}

fn names_in(folder: &Path) -> io::Result<impl Iterator<Item = String>> {
    Ok(fs::read_dir(folder)?.flatten().map(|entry| entry.file_name().to_string_lossy().into_owned()))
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

/// What a plan can name. A page is parsed when a plan first names it.
struct Pages<'a> {
    source: &'a Path,
    book: &'a Path,
    plans: &'a BTreeMap<String, String>,
    parts: &'a BTreeMap<String, Vec<Expanded>>,
    parsed: BTreeMap<&'a str, Lesson>,
}

impl Pages<'_> {
    fn lesson(&mut self, path: &str) -> Option<&Lesson> {
        let (path, parts) = self.parts.get_key_value(path)?;
        Some(self.parsed.entry(path).or_insert_with(|| Lesson::read(self.source, path, parts)))
    }

    /// The address that a link or a picture in the text of a plan has in the built lecture.
    fn resolve(&mut self, address: &str, usage: Usage) -> Result<String, String> {
        if usage == Usage::Link && (is_external(address) || address.starts_with('#')) {
            return Ok(address.to_owned());
        }
        let (file, rest) = address.split_at(address.find(['?', '#']).unwrap_or(address.len()));
        // The second reading is for a name with `#` or `%` that is written as it is.
        let found = [(decoded(file), rest), (address.to_owned(), "")].into_iter().find_map(|(file, rest)| {
            let path = normalised(INDEX, &file)?;
            let page = if usage == Usage::Link { self.page_of(&path) } else { None };
            Some((page.or_else(|| self.has_file(&path).then(|| path.clone()))?, path, rest))
        });
        let (built, path, rest) = found.ok_or_else(|| match usage {
            Usage::Picture => format!("there is no picture `{address}`; keep it in the book, such as beside the plan"),
            Usage::Link => format!("the link to `{address}` leads to no page or file of the book"),
        })?;
        if let Some((_, id)) = rest.split_once('#')
            && self.lesson(&path).is_some_and(|lesson| !lesson.has(&decoded(id)))
        {
            return Err(format!("`{file}` has no section or element `#{id}`"));
        }
        Ok(format!("../{}{rest}", encoded(&built)))
    }

    /// The built page for this path, if it is that of a lesson or a lecture. The nodes are added to the book later.
    fn page_of(&self, path: &str) -> Option<String> {
        let mut lectures = self.plans.iter().map(|(plan, page)| [plan, page].map(|name| format!("{FOLDER}/{name}")));
        match lectures.find(|paths| paths.iter().any(|it| it == path)) {
            Some([_, page]) => Some(page),
            None if self.parts.contains_key(path) => Some(built(path)),
            None => Path::new(path).starts_with(nodes::FOLDER).then(|| path.to_owned()),
        }
    }

    /// A server tells `Racks.png` from `racks.png`, even where the file system does not.
    fn has_file(&self, path: &str) -> bool {
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        self.book.join(path).is_file()
            && names_in(&self.book.join(folder)).is_ok_and(|mut all| all.any(|it| it == name))
    }

    fn slides(&mut self, plan: &Plan, mistakes: &mut Vec<Mistake>) -> Markup {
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
        let no_page = || format!("`{file}` is no page of the book; a link from a plan looks like `../ch07.md#ID`");
        let lesson = normalised(INDEX, &decoded(file)).and_then(|path| self.lesson(&path)).ok_or_else(no_page)?;
        let found = lesson.find(&decoded(id)).map_err(|why| format!("`{file}` {why}"))?;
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
