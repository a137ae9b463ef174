//! What an id names in a page. A directive says which element it has made, and the rest is found in the Markdown.

use std::collections::BTreeMap;
use std::ops::Range;
use std::path::Path;

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};
use show::typeset;
use show::typeset::expand::{Element, Expanded};
use show::typeset::include::located;

use crate::{boxes, include, markdown, page};

/// What a slide shows. `slides.js` lays each kind out in its own way.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// Only the plan's own text.
    Text,
    Incident,
    Example,
    Puzzle,
    /// A copy of the course that can't run puzzles has only their anchors.
    MissingPuzzle,
    Box(typeset::boxes::Kind),
    Question,
    Code,
    Sliders,
}

impl Kind {
    pub fn name(self) -> &'static str {
        match self {
            Kind::Text | Kind::MissingPuzzle => "text",
            Kind::Incident => "incident",
            Kind::Example => "example",
            Kind::Puzzle => "puzzle",
            Kind::Box(_) => "box",
            Kind::Question => "question",
            Kind::Code => "code",
            Kind::Sliders => "sliders",
        }
    }
}

pub(super) struct Found {
    pub kind: Kind,
    pub html: String,
    /// The section in which it stands, without examples and puzzles.
    pub notes: String,
}

/// A page, parsed. Offsets and ranges count the bytes of its expanded Markdown.
pub(super) struct Lesson {
    events: Vec<(Event<'static>, Range<usize>)>,
    elements: Vec<(Element, Range<usize>)>,
    boxes: Vec<boxes::Callout>,
    anchors: BTreeMap<String, usize>,
    /// The address of its folder, seen from a lecture.
    folder: String,
}

impl Lesson {
    /// Reads the parts of the page at `path` in the folder `source`. The check reports what is wrong with them.
    pub fn read(source: &Path, path: &str, parts: &[Expanded]) -> Lesson {
        let mut lines = Vec::new();
        let mut text = String::new();
        let mut elements = Vec::new();
        for Expanded { element, markdown } in parts {
            let folded = page::fold_summary(markdown);
            let included = include::expand_lines(located(folded.lines(), &source.join(path)), &mut Vec::new());
            let start = text.len();
            text.extend(included.iter().flat_map(|line| [&line.text, "\n"]));
            lines.extend(included);
            elements.extend(element.clone().map(|element| (element, start..text.len())));
        }
        let parser = Parser::new_ext(&text, markdown::options_for_display()).into_offset_iter();
        let events = parser.map(|(event, range)| (event.into_static(), range)).collect();
        let folder = path.rsplit_once('/').map_or("../".to_owned(), |(folder, _)| format!("../{folder}/"));
        Lesson { events, elements, boxes: boxes::find(&text).0, anchors: page::read(&lines).offsets, folder }
    }

    /// An error is the rest of a sentence that begins with the page's name.
    pub fn find(&self, id: &str) -> Result<Found, String> {
        let (kind, place) = self.locate(id).ok_or_else(|| {
            format!(
                "has no section, example, puzzle, box, question or code `#{id}`; lessons/README.md lists the kinds of ids"
            )
        })?;
        let mut events = Vec::from_iter(self.within(&place).map(|(event, _)| event.clone()));
        match (kind, id.split_once('/')) {
            (Kind::Code, Some((_, part))) => events = part_of_code(events, part)?,
            (Kind::Question, _) if id.starts_with("self-test-") => drop_number_and_remark(&mut events),
            _ => {}
        }
        let figures = self.elements.iter().filter(|(element, _)| !matches!(element, Element::Question(_)));
        let section = self.section_around(place.start);
        let notes =
            self.within(&section).filter(|(_, it)| !figures.clone().any(|(_, figure)| figure.contains(&it.start)));
        Ok(Found { kind, html: self.html(events), notes: self.html(notes.map(|(event, _)| event.clone())) })
    }

    pub fn has(&self, id: &str) -> bool {
        self.anchors.contains_key(id) || self.locate(id).is_some()
    }

    fn locate(&self, id: &str) -> Option<(Kind, Range<usize>)> {
        let (word, name) = id.split_once('-').unwrap_or((id, ""));
        let made = self.elements.iter().find_map(|(element, place)| match (word, element) {
            ("example", Element::Example(it)) if it == name => Some((Kind::Example, place.clone())),
            ("puzzle", Element::Puzzle(it)) if it == name => Some((Kind::Puzzle, place.clone())),
            ("question", Element::Question(it)) if it == name => Some((Kind::Question, place.clone())),
            _ => None,
        });
        let boxed = self.boxes.iter().find(|it| it.id() == id);
        match (word, boxed, self.anchors.get(id)) {
            _ if made.is_some() => made,
            ("", ..) => self.headings().next().map(|at| (Kind::Text, at..at)),
            // An example that has moved leaves its anchor behind.
            ("example", ..) => None,
            ("puzzle", _, Some(&at)) => Some((Kind::MissingPuzzle, at..at)),
            // Without its frame and its title, a box can be split between its paragraphs.
            (_, Some(boxed), _) => {
                let title = self.first(&boxed.range, |event| matches!(event, Event::Start(Tag::Paragraph)))?;
                Some((Kind::Box(boxed.kind), title.end..boxed.range.end))
            }
            (_, _, Some(&at)) => Some((Kind::Text, at..at)),
            ("incident", ..) if name.is_empty() => Some((Kind::Incident, self.div_with("class", "strip")?)),
            ("sliders", ..) => Some((Kind::Sliders, self.div_with("data-turn", name)?)),
            ("code", ..) => {
                let section = self.section_around(*self.anchors.get(name.split('/').next()?)?);
                Some((Kind::Code, self.first(&section, |event| matches!(event, Event::Start(Tag::CodeBlock(_))))?))
            }
            _ => Some((Kind::Question, self.self_test(id.strip_prefix("self-test-")?)?)),
        }
    }

    /// A paragraph of the self-test that begins with this number in bold, and all up to the end of its folded answer.
    fn self_test(&self, number: &str) -> Option<Range<usize>> {
        let from = *self.anchors.get("self-test")?;
        self.events.windows(3).find_map(|window| match window {
            [(Event::Start(Tag::Paragraph), place), (Event::Start(Tag::Strong), _), (Event::Text(text), _)]
                if place.start > from && text.starts_with(&format!("{number}. ")) =>
            {
                self.up_to_closing(place.start, "details")
            }
            _ => None,
        })
    }

    /// The first `div` that the author has written with this attribute.
    fn div_with(&self, name: &str, value: &str) -> Option<Range<usize>> {
        let has_it = |html: &str| page::attribute(html, name).iter().any(|it| it == value);
        let opening = self.first(&(0..usize::MAX), |event| matches!(event, Event::Html(html) if has_it(html)))?;
        self.up_to_closing(opening.start, "div")
    }

    /// From `start` to the line that closes the next element with this tag. Markdown leaves HTML unparsed.
    ///
    /// A parser such as `scraper` does not tell where in the text an element ends, and the Markdown in it is cut by place.
    fn up_to_closing(&self, start: usize, tag: &str) -> Option<Range<usize>> {
        let mut opened = 0;
        let mut closed = 0;
        let last = self.first(&(start..usize::MAX), |event| {
            if let Event::Html(html) | Event::InlineHtml(html) = event {
                opened += html.matches(&format!("<{tag}")).count();
                closed += html.matches(&format!("</{tag}>")).count();
            }
            opened > 0 && closed >= opened
        })?;
        Some(start..last.end)
    }

    /// The events of all that begins in this place. The end of a list may lie beyond it, after blank lines.
    fn within(&self, place: &Range<usize>) -> impl Iterator<Item = &(Event<'static>, Range<usize>)> {
        self.events.iter().filter(|(_, range)| place.contains(&range.start))
    }

    fn first(&self, place: &Range<usize>, mut is_it: impl FnMut(&Event<'_>) -> bool) -> Option<Range<usize>> {
        self.within(place).find(|(event, _)| is_it(event)).map(|(_, range)| range.clone())
    }

    fn headings(&self) -> impl Iterator<Item = usize> {
        self.events.iter().filter(|(it, _)| matches!(it, Event::Start(Tag::Heading { .. }))).map(|(_, it)| it.start)
    }

    /// From the heading at or before this place to the next heading.
    fn section_around(&self, at: usize) -> Range<usize> {
        let start = self.headings().take_while(|start| *start <= at).last().unwrap_or(0);
        start..self.headings().find(|start| *start > at).unwrap_or(usize::MAX)
    }

    /// Pictures stay beside their own page, and tables get the frame that mdBook gives them.
    fn html(&self, events: impl IntoIterator<Item = Event<'static>>) -> String {
        markdown::to_html(events.into_iter().flat_map(|mut event| {
            if let Event::Start(Tag::Image { dest_url, .. }) = &mut event {
                *dest_url = format!("{}{dest_url}", self.folder).into();
            }
            match event {
                Event::Start(Tag::Table(_)) => vec![Event::Html("<div class=\"table-wrapper\">".into()), event],
                Event::End(TagEnd::Table) => vec![event, Event::Html("</div>".into())],
                _ => vec![event],
            }
        }))
    }
}

/// A slide needs neither the number of a question, nor a remark after its bold text that links to another lesson.
fn drop_number_and_remark(question: &mut Vec<Event<'_>>) {
    if let Event::Text(text) = &mut question[2] {
        *text = text.split_once(". ").unwrap_or_default().1.to_owned().into();
    }
    let end_of = |tag| question.iter().position(|event| *event == Event::End(tag)).expect("the parser closes each tag");
    let remark = end_of(TagEnd::Strong) + 1..end_of(TagEnd::Paragraph);
    if question[remark.clone()].contains(&Event::End(TagEnd::Link)) {
        question.drain(remark);
    }
}

/// The rules below a line in capitals, such as `ACCEPTOR`, up to the next such line.
fn part_of_code(block: Vec<Event<'static>>, name: &str) -> Result<Vec<Event<'static>>, String> {
    let is_heading = |line: &str| !line.trim().is_empty() && line.trim().chars().all(|it| it.is_ascii_uppercase());
    let code: String = block.into_iter().filter_map(markdown::words).collect();
    let mut lines = code.lines();
    let heading = lines.find(|line| is_heading(line) && line.trim().eq_ignore_ascii_case(name));
    heading.ok_or_else(|| format!("has no line `{}` in that code", name.to_uppercase()))?;
    let rules = Vec::from_iter(lines.take_while(|line| !is_heading(line))).join("\n");
    Ok(vec![
        Event::Start(Tag::CodeBlock(CodeBlockKind::Indented)),
        Event::Text(rules.into()),
        Event::End(TagEnd::CodeBlock),
    ])
}

#[cfg(test)]
mod tests;
