//! What the course adds to a page before mdBook or the terminal gets it: contracts as prose, stages, fine print, the
//! places where nodes run or problems are set, and the command that clones the course.
//!
//! The result is Markdown. It keeps the includes that are no contract.

use std::fs;
use std::path::Path;

use super::links::{File, Scope, Shown};
pub use super::medium::Medium;
use course::contract::{self, FINE_PRINT};
use course::{Course, Exercise, LESSONS, Staged, checkout, lessons, repository};

use super::prose::Writer;
use super::rust::{self, Item};
use super::{include, nodes, practice, question, stages};

/// The lessons of a checkout.
#[derive(Debug)]
pub struct Lessons<'a> {
    root: &'a Path,
    course: Option<&'a Course>,
    medium: Medium,
    shown: Vec<Shown>,
}

/// A part of an expanded page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Piece {
    /// The line of the page that it comes from, counted from 1.
    pub line: usize,
    /// Its lines, each with its line break; or why a directive can't be expanded.
    pub markdown: Result<String, String>,
    /// What it is, if a directive has made an element of it.
    pub element: Option<Element>,
}

/// What a directive has made, so that a lecture needs to know nothing of its markup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Element {
    /// The example with this name.
    Example(String),
    /// The puzzle with this name.
    Puzzle(String),
    /// All puzzles of an exercise, in one figure.
    Puzzles,
    /// The question that ends the exercise with this id.
    Question(String),
}

/// A part of a page as it is shown: one element, or all the text between two.
#[derive(Clone, Debug)]
pub struct Expanded {
    /// None for text.
    pub element: Option<Element>,
    /// Its lines, each with its line break.
    pub markdown: String,
}

/// What stands at a place of a page.
enum Part<'a> {
    Text(&'a str),
    Contract(Vec<(File, Vec<Item>)>),
    Stage(File, Staged<'a>),
    FinePrint(File),
    /// What a directive stands for, if that needs nothing else of the page.
    Markdown(Option<Element>, String),
    Practice(&'a str),
    Clone,
    Wrong(String),
}

impl<'a> Lessons<'a> {
    /// For the terminal, where nothing is a link.
    pub fn for_terminal(root: &'a Path, course: &'a Course) -> Self {
        Lessons { root, course: Some(course), medium: Medium::Terminal, shown: Vec::new() }
    }

    /// For the book that has these pages, seen from [`LESSONS`]. It reads them all, to know where links lead.
    pub fn for_book<'p>(root: &'a Path, course: Option<&'a Course>, pages: impl Iterator<Item = &'p str>) -> Self {
        let mut lessons = Lessons { root, course, medium: Medium::Book, shown: Vec::new() };
        for page in pages {
            let markdown = fs::read_to_string(root.join(LESSONS).join(page)).unwrap_or_default();
            let parts = lessons.parts(page, &markdown);
            let mut shown = Vec::new();
            for (_, part) in &parts {
                match part {
                    Part::Contract(files) => {
                        files.iter().for_each(|(file, items)| note(&mut shown, page, file, items.iter()));
                    }
                    Part::FinePrint(file) => note(&mut shown, page, file, other_types(file, &parts).into_iter()),
                    Part::Text(_)
                    | Part::Stage(..)
                    | Part::Markdown(..)
                    | Part::Practice(_)
                    | Part::Clone
                    | Part::Wrong(_) => {}
                }
            }
            lessons.shown.append(&mut shown);
        }
        lessons
    }

    /// The page whose source is `markdown`. A directive that can't be expanded becomes a line that says why.
    pub fn expand(&self, page: &str, markdown: &str) -> String {
        self.expand_in_parts(page, markdown).into_iter().map(|part| part.markdown).collect()
    }

    /// The same, with each element as a part of its own.
    pub fn expand_in_parts(&self, page: &str, markdown: &str) -> Vec<Expanded> {
        let text =
            |piece: &Piece| piece.markdown.clone().unwrap_or_else(|why| format!("(This can't be shown: {why}.)\n"));
        // An instructor may have chosen what is required.
        let chosen = self.course.and_then(|course| course::lists::with_links(course, page, markdown));
        let pieces = self.pieces(page, chosen.as_deref().unwrap_or(markdown));
        let parts = pieces.chunk_by(|one, next| one.element == next.element);
        parts
            .map(|part| Expanded { element: part[0].element.clone(), markdown: part.iter().map(text).collect() })
            .collect()
    }

    /// The same piece by piece, for messages that name a line.
    pub fn pieces(&self, page: &str, markdown: &str) -> Vec<Piece> {
        let mut parts = self.parts(page, markdown);
        if self.medium == Medium::Terminal {
            parts.sort_by_key(|(_, part)| matches!(part, Part::FinePrint(_)));
        }
        let mut writer = Writer::new(self.medium);
        let piece = |(line, part): &(usize, Part<'_>)| {
            let element = if let Part::Markdown(element, _) = part { element.clone() } else { None };
            let block = match part {
                Part::Text(text) => return Piece { line: *line, markdown: Ok(format!("{text}\n")), element },
                Part::Contract(files) => {
                    Ok(files.iter().map(|(file, items)| writer.items(self.scope(page, file), items)).collect())
                }
                Part::Stage(file, stage) => stages::stage(self.medium, self.scope(page, file), *stage),
                Part::FinePrint(file) => {
                    let types = writer.items(self.scope(page, file), other_types(file, &parts));
                    Ok(stages::fine_print(self.medium, self.scope(page, file), &types))
                }
                Part::Markdown(_, markdown) => Ok(markdown.clone()),
                Part::Practice(chapter) => Ok(practice::markdown(self.medium, chapter)),
                Part::Clone => Ok(clone_command(self.root)),
                Part::Wrong(why) => Err(why.clone()),
            };
            Piece { line: *line, markdown: block.map(|block: String| format!("\n{block}\n")), element }
        };
        parts.iter().map(piece).collect()
    }

    fn place<'s>(&'s self, page: &'s str) -> nodes::Place<'s> {
        nodes::Place { medium: self.medium, root: self.root, page }
    }

    fn scope<'s>(&'s self, page: &'s str, file: &'s File) -> Scope<'s> {
        Scope { shown: &self.shown, page, file, owner: staged_item(file).map_or("", |item| &item.name) }
    }

    /// The parts of a page, each with the number of its first line.
    fn parts<'m>(&self, page: &str, markdown: &'m str) -> Vec<(usize, Part<'m>)>
    where
        'a: 'm,
    {
        let lines: Vec<&str> = markdown.lines().collect();
        let mut parts = Vec::new();
        let mut at = 0;
        while let Some(line) = lines.get(at) {
            if let Some(nodes::Marked { first_line, is_shown }) = nodes::marked(self.place(page), line) {
                let goes_on = |line: &&str| !line.trim().is_empty() && !line.starts_with("- ");
                let rest = lines[at + 1..].iter().copied().take_while(goes_on);
                let part = |line| self.directive(page, line).unwrap_or(Part::Text(line));
                let paragraph: Vec<_> = (at + 1..).zip([first_line].into_iter().chain(rest).map(part)).collect();
                at += paragraph.len();
                if is_shown {
                    parts.extend(paragraph);
                }
                continue;
            }
            let is_fence = |line: &&str| line.trim_start().starts_with("```");
            let inside = is_fence(line).then(|| lines[at + 1..].iter().position(is_fence)).flatten();
            let Some(inside) = inside else {
                at += 1;
                parts.push((at, self.directive(page, line).unwrap_or(Part::Text(line))));
                continue;
            };
            let block = &lines[at..at + inside + 2];
            match (line.trim_end() == "```rust,ignore").then(|| self.contracts(page, &block[1..=inside])).flatten() {
                Some(files) => parts.push((at + 1, Part::Contract(files))),
                None => parts.extend((at + 1..).zip(block.iter().map(|line| Part::Text(line)))),
            }
            at += block.len();
        }
        parts
    }

    /// The items that a block of code includes, if it has nothing but contracts.
    fn contracts(&self, page: &str, lines: &[&str]) -> Option<Vec<(File, Vec<Item>)>> {
        let contract = |line: &&str| {
            let target = line.trim().strip_prefix("{{#include ")?.strip_suffix("}}")?.trim();
            let include::Target { path, part } = include::Target::of(target);
            let file = File::read(self.root, from_root(page, path).filter(|path| path.starts_with("harness/"))?);
            let items = rust::items(&include::part_of(&file.source, part)?);
            // An example is read as code, and so is a method without its trait.
            let is_contract = file.path.ends_with("/contract.rs") || items.iter().all(Item::is_interface);
            let is_whole = items.iter().all(|item| item.code.is_empty() || item.declaration().is_some());
            (is_contract && is_whole && items.iter().any(|item| !item.doc.is_empty())).then_some((file, items))
        };
        lines
            .iter()
            .filter(|line| !line.trim().is_empty())
            .map(contract)
            .collect::<Option<Vec<_>>>()
            .filter(|all| !all.is_empty())
    }

    /// What a line with a directive of ours, such as `{{#stage …}}`, stands for.
    fn directive(&self, page: &str, line: &str) -> Option<Part<'a>> {
        let (before, rest) = line.split_once("{{#").filter(|(before, _)| !before.ends_with('\\'))?;
        let (inside, after) = rest.split_once("}}")?;
        let (word, target) = inside.split_once(' ').unwrap_or((inside, ""));
        let place = self.place(page);
        let name = || target.trim().rsplit('/').next().unwrap_or_default().to_owned();
        let made = |element| |markdown| Part::Markdown(Some(element), markdown);
        let part = match word {
            "stage"
            | stages::FINE_PRINT
            | "example"
            | "puzzle"
            | "puzzles"
            | "no_nodes"
            | "practice"
            | "question"
            | "clone"
                if !before.is_empty() || !after.trim().is_empty() =>
            {
                Err(format!("`{word}` needs a line of its own, and begins at the margin"))
            }
            "stage" => self.stage(target.trim()),
            stages::FINE_PRINT => self.staged(target.trim()).map(|(file, _)| Part::FinePrint(file)),
            "example" => nodes::example(place, target.trim()).map(made(Element::Example(name()))),
            "puzzle" => nodes::puzzle(place, target.trim()).map(|markdown| {
                Part::Markdown(lessons::has_puzzles(self.root).then(|| Element::Puzzle(name())), markdown)
            }),
            "puzzles" => self.puzzles(place, target.trim()),
            "no_nodes" => Ok(Part::Markdown(None, nodes::absence(place, ""))),
            "practice" => self.practice(target.trim()),
            "question" => question::markdown(place, self.course, target.trim()).map(made(Element::Question(name()))),
            "clone" => Ok(Part::Clone),
            _ => return None,
        };
        Some(part.unwrap_or_else(Part::Wrong))
    }

    fn stage(&self, target: &str) -> Result<Part<'a>, String> {
        let (id, name) = target.split_once('/').ok_or_else(|| format!("`{target}` is not of the form ID/STAGE"))?;
        let (file, exercise) = self.staged(id)?;
        let names = || exercise.stages.iter().map(|stage| stage.name.as_str()).collect::<Vec<_>>().join(", ");
        let stage = exercise.stage(name).ok_or_else(|| format!("`{id}` has no stage `{name}`, only {}", names()))?;
        Ok(Part::Stage(file, stage))
    }

    fn puzzles(&self, place: nodes::Place<'_>, id: &str) -> Result<Part<'a>, String> {
        let (_, exercise) =
            self.course.and_then(|course| course.exercise(id)).ok_or_else(|| format!("there is no exercise `{id}`"))?;
        nodes::puzzles(place, exercise).map(|markdown| Part::Markdown(Some(Element::Puzzles), markdown))
    }

    fn practice(&self, id: &str) -> Result<Part<'a>, String> {
        let chapter = self.course.and_then(|course| course.chapter(id));
        chapter.map(|chapter| Part::Practice(&chapter.id)).ok_or_else(|| format!("there is no chapter `{id}`"))
    }

    /// An exercise that has stages, and its contract.
    fn staged(&self, id: &str) -> Result<(File, &'a Exercise), String> {
        let found = self.course.and_then(|course| course.exercise(id));
        let (chapter, exercise) = found.ok_or_else(|| format!("there is no exercise `{id}`"))?;
        if exercise.stages.is_empty() {
            return Err(format!("`{id}` has no stages"));
        }
        let path = checkout::relative(self.root, &contract::path(self.root, &chapter.id, id));
        Ok((File::read(self.root, path), exercise))
    }
}

/// What `{{#clone}}` stands for: how to clone the course in `root`.
fn clone_command(root: &Path) -> String {
    let commands = |address: &str| format!("```sh\ngit clone {address} faultlines\ncd faultlines\n```\n");
    match repository::address(root) {
        Some(address) => format!("Clone [the course's repository]({address}):\n\n{}", commands(&address.to_string())),
        None => format!(
            "This copy of the book does not know where the course is published. Ask your instructor, or whoever sent \
             you here, for the address of its git repository, and use it in place of `ADDRESS`:\n\n{}",
            commands("ADDRESS")
        ),
    }
}

/// Notes that `page` shows these items and their members.
fn note<'i>(shown: &mut Vec<Shown>, page: &str, file: &File, items: impl Iterator<Item = &'i Item>) {
    for item in items {
        let members = item.members.iter().map(|member| &member.path[..]);
        for member in item.is_public().then_some(&[][..]).into_iter().chain(members) {
            let path = [std::slice::from_ref(&item.name), member].concat();
            shown.push(Shown { page: page.to_owned(), file: file.path.clone(), path });
        }
    }
}

/// The item whose doc comment has the stages.
fn staged_item(file: &File) -> Option<&Item> {
    let is_heading = |line: &str| line.strip_prefix("# ").is_some_and(|it| contract::is_stage(it) || it == FINE_PRINT);
    file.items.iter().find(|item| item.doc.lines().any(is_heading))
}

/// The items of a contract that its stages lead to, in any number of steps, and that none of `parts` shows.
fn other_types<'f>(contract: &'f File, parts: &[(usize, Part<'_>)]) -> Vec<&'f Item> {
    let is_shown = |item: &Item| {
        let has_it = |(file, items): &(File, Vec<Item>)| file.path == contract.path && items.contains(item);
        parts.iter().any(|(_, part)| matches!(part, Part::Contract(files) if files.iter().any(has_it)))
    };
    let mut reached: Vec<&Item> =
        contract.items.iter().filter(|item| is_shown(item)).chain(staged_item(contract)).collect();
    // A constant that is a plain number stands in the sentences as that number.
    let is_number = |item: &Item| item.declaration().is_some_and(|line| contract::number(line).is_some());
    let candidates = || {
        contract
            .items
            .iter()
            .filter(|item| (item.is_public() || item.keyword == "impl") && item.is_interface() && !is_number(item))
    };
    while let Some(next) =
        candidates().find(|it| !reached.contains(it) && reached.iter().any(|by| by.mentions(&it.name)))
    {
        reached.push(next);
    }
    let is_told = |item: &Item| item.is_public() || !item.members.is_empty();
    candidates().filter(|item| reached.contains(item) && !is_shown(item) && is_told(item)).collect()
}

/// `target`, as the page names it, as a path from the root; none if it leads out of the checkout.
fn from_root(page: &str, target: &str) -> Option<String> {
    let mut parts: Vec<&str> = LESSONS.split('/').chain(page.split('/')).collect();
    parts.pop();
    for part in target.split('/').filter(|part| *part != ".") {
        match part {
            ".." => parts.truncate(parts.len().checked_sub(1)?),
            name => parts.push(name),
        }
    }
    Some(parts.join("/"))
}

#[cfg(test)]
mod tests;
