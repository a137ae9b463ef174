//! What is put around the text of each page: a skip link, the line of navigation, its place in the course, the pages
//! before and after it, and the tags from which other sites make a preview of a link.
//!
//! It goes into the HTML that mdBook has written. So the search does not index it, and the book needs no copy of
//! mdBook's template. `lessons/web/frame.css` has the styles.

use std::path::Path;
use std::{fs, io};

use course::lesson_plays::LessonPlays;
use course::lessons::NodeCode;
use course::{Chapter, Course, Exercise};
use maud::{Markup, PreEscaped, html};
use mdbook_driver::MDBook;
use serde::Serialize;

use crate::paths::{built, path_of};
use crate::practice;

use bar::Bar;

pub(crate) mod bar;
mod not_found;
mod search;
pub(crate) mod whole_book;

/// The page with the map of the chapters.
pub(crate) const FIRST_PAGE: &str = "index.md";

const GET_THE_COURSE: &str = "get-the-course.md";
const GLOSSARY: &str = "glossary.md";

/// What the bar calls the table of contents on a page that stands for the whole book.
const CONTENTS: &str = "Contents";

/// An entry of the table of contents.
struct Page<'a> {
    title: &'a str,
    /// Its Markdown file, seen from the source folder.
    path: String,
}

impl Page<'_> {
    /// The address of the page at `path`, seen from this one.
    fn link_to(&self, path: &str) -> String {
        self.path_to_root() + &built(path)
    }

    fn path_to_root(&self) -> String {
        "../".repeat(self.path.matches('/').count())
    }
}

/// Where a page is in the course.
struct Place<'a> {
    course: &'a Course,
    /// The chapter's number, counted from 1.
    number: usize,
    chapter: &'a Chapter,
    exercise: Option<&'a Exercise>,
}

impl<'a> Place<'a> {
    fn of(course: &'a Course, path: &str) -> Option<Self> {
        (1..).zip(&course.chapters).find_map(|(number, chapter)| {
            let mut pages = chapter.exercises.iter().map(Some).chain([None]);
            let exercise = pages.find(|exercise| course::page(chapter, *exercise) == path)?;
            Some(Place { course, number, chapter, exercise })
        })
    }

    fn chapter_label(&self) -> String {
        format!("Chapter {} of {}: {}", self.number, self.course.chapters.len(), self.chapter.title)
    }

    /// The line above the title of `page`, which is the page at this place.
    fn above_title(&self, page: &Page<'_>) -> Markup {
        html! {
            div.position {
                span {
                    @if let Some(exercise) = self.exercise {
                        a href=(page.link_to(&course::page(self.chapter, None))) { "Chapter " (self.number) }
                        " · " (self.exercise_label(exercise))
                    } @else {
                        "Chapter " (self.number)
                    }
                }
            }
        }
    }

    fn running_head(&self) -> String {
        let exercise = self.exercise.map(|exercise| format!(" · exercise {}", exercise.id)).unwrap_or_default();
        format!("Chapter {}: {}{exercise}", self.number, self.chapter.title)
    }

    fn exercise_label(&self, exercise: &Exercise) -> String {
        if self.chapter.is_optional_warm_up(exercise) {
            return "warm-up".to_owned();
        }
        let counted = || self.chapter.exercises.iter().filter(|one| !self.chapter.is_optional_warm_up(one));
        let number = 1 + counted().take_while(|one| one.id != exercise.id).count();
        let optional = if self.chapter.requires(exercise) { "" } else { ", optional" };
        format!("exercise {number} of {}{optional}", counted().count())
    }
}

/// A chapter, as `lessons/web/front.js` reads it for the map.
#[derive(Serialize)]
struct Mapped {
    page: String,
    warm_ups: usize,
    exercises: usize,
    /// Each as `ID/NAME`.
    puzzles: Vec<String>,
}

struct Frame<'a> {
    title: &'a str,
    description: &'a str,
    pages: Vec<Page<'a>>,
    checkout: &'a Path,
    course: Option<&'a Course>,
}

/// Adds the frame to every page of a book that has been built, extends its search, and writes its `404.html`.
pub(crate) fn add(book: &MDBook, checkout: &Path, course: Option<&Course>) -> io::Result<()> {
    let pages = book.book.chapters().filter_map(|it| Some(Page { title: &it.name, path: path_of(it)? })).collect();
    let title = book.config.book.title.as_deref().unwrap_or_default();
    let description = book.config.book.description.as_deref().unwrap_or_default();
    let frame = Frame { title, description, pages, checkout, course };
    let folder = book.build_dir_for("html");
    for (index, page) in frame.pages.iter().enumerate() {
        let file = folder.join(built(&page.path));
        let text = practice::add_with_scripts(&fs::read_to_string(&file)?, &page.path_to_root(), &folder)?;
        let framed = frame.around(index, &text);
        fs::write(&file, &framed)?;
        // mdBook writes the first page under this name too.
        if index == 0 {
            fs::write(folder.join("index.html"), &framed)?;
        }
    }
    let whole = folder.join(whole_book::PAGE);
    if whole.is_file() {
        let parts: Vec<_> = frame.pages.iter().map(|page| frame.part(page)).collect();
        let text = practice::add_with_answers(&fs::read_to_string(&whole)?);
        let text = frame.bar("", None, CONTENTS).insert_into(&text);
        fs::write(&whole, whole_book::arrange(&text, title, description, &parts))?;
    }
    let glossary = book.book.chapters().find(|chapter| path_of(chapter).is_some_and(|path| path == GLOSSARY));
    search::extend(&folder, glossary.map_or("", |chapter| &chapter.content))?;
    if book.source_dir().join("404.md").exists() {
        return Ok(());
    }
    let site_url = book.config.html_config().and_then(|config| config.site_url);
    fs::write(folder.join("404.html"), not_found::page(title, site_url.as_deref().unwrap_or("/")).into_string())
}

impl Frame<'_> {
    /// The HTML of the page with this index, with its frame.
    fn around(&self, index: usize, page_html: &str) -> String {
        let page = &self.pages[index];
        let place = self.course.and_then(|course| Place::of(course, &page.path));
        let head = html! {
            (self.preview(page, place.as_ref()))
            @if let Some(course) = self.course.filter(|_| page.path == FIRST_PAGE) { (self.map(course)) }
        };
        let skip = html! { a.skip href="#mdbook-content" { "Skip to the text" } };
        let above = html! { @if let Some(place) = &place { (place.above_title(page)) } };
        let here = match &place {
            Some(place) => &place.chapter.title,
            None if page.path == FIRST_PAGE => CONTENTS,
            None => page.title,
        };
        self.bar(&page.path_to_root(), place.as_ref().map(|place| place.number), here)
            .insert_into(page_html)
            .replacen("</head>", &format!("{}</head>", head.0), 1)
            .replacen("<body>", &format!("<body>{}", skip.0), 1)
            .replacen("<main>", &format!("<main>{}", above.0), 1)
            .replacen("</main>", &format!("</main>{}", self.pager(index).0), 1)
    }

    /// A page as a part of the whole book.
    fn part<'p>(&'p self, page: &Page<'p>) -> whole_book::Part<'p> {
        let place = self.course.and_then(|course| Place::of(course, &page.path));
        let level = match &place {
            Some(Place { exercise: Some(exercise), .. }) => whole_book::Level::Exercise(&exercise.id),
            Some(place) => whole_book::Level::Chapter(place.number),
            None if page.path == GLOSSARY => whole_book::Level::Glossary,
            None => whole_book::Level::Other,
        };
        let running_head = place.as_ref().map_or_else(|| page.title.to_owned(), Place::running_head);
        let position = place.map(|place| match place.exercise {
            Some(exercise) => format!("{} · {}", place.chapter_label(), place.exercise_label(exercise)),
            None => format!("Chapter {}", place.number),
        });
        whole_book::Part { title: page.title, level, position, running_head }
    }

    /// The tags of the Open Graph protocol (<https://ogp.me>) that need no absolute address.
    fn preview(&self, page: &Page<'_>, place: Option<&Place<'_>>) -> Markup {
        let description = match place {
            Some(place) => format!("{}. {}", self.description, place.chapter_label()),
            None => self.description.to_owned(),
        };
        html! {
            meta property="og:type" content="website";
            meta property="og:site_name" content=(self.title);
            meta property="og:title" content=(if page.path == FIRST_PAGE { self.title } else { page.title });
            meta property="og:description" content=(description);
        }
    }

    fn map(&self, course: &Course) -> Markup {
        // The check reports a file of plays that can't be read.
        let puzzles = |Exercise { id, .. }: &Exercise| -> Vec<String> {
            let plays = LessonPlays::load(self.checkout, id).unwrap_or_default();
            plays.puzzles.iter().map(|puzzle| format!("{id}/{}", puzzle.name)).collect()
        };
        let has_nodes = NodeCode::of(self.checkout) != NodeCode::Missing;
        let mapped = |chapter: &Chapter| Mapped {
            page: built(&course::page(chapter, None)),
            warm_ups: chapter.exercises.iter().filter(|exercise| exercise.warm_up).count(),
            exercises: chapter.exercises.iter().filter(|exercise| !exercise.warm_up).count(),
            puzzles: chapter.exercises.iter().filter(|_| has_nodes).flat_map(puzzles).collect(),
        };
        let chapters: Vec<Mapped> = course.chapters.iter().map(mapped).collect();
        let json = serde_json::to_string(&chapters).expect("it has only string keys").replace('<', "\\u003c");
        html! { script #map-data type="application/json" { (PreEscaped(json)) } }
    }

    fn bar<'b>(&'b self, path_to_root: &'b str, chapter: Option<usize>, here: &'b str) -> Bar<'b> {
        let has_page = self.pages.iter().any(|page| page.path == GET_THE_COURSE);
        let get_the_course = has_page.then(|| format!("{path_to_root}{}", built(GET_THE_COURSE)));
        Bar { book_title: self.title, path_to_root, chapter, here, get_the_course }
    }

    fn pager(&self, index: usize) -> Markup {
        let link = |rel: &str, words: &str, other: Option<&Page<'_>>| {
            html! {
                @if let Some(other) = other {
                    a rel=(rel) href=(self.pages[index].link_to(&other.path)) { small { (words) } " " (other.title) }
                }
            }
        };
        html! {
            nav.pager aria-label="Previous and next page" {
                (link("prev", "Previous", self.pages[..index].last()))
                (link("next", "Next", self.pages.get(index + 1)))
            }
        }
    }
}
