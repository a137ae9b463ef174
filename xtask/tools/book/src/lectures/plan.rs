//! A lecture's plan: `# Title` with the text of the first slide, and `## [Title](PAGE.md#ID)` for each further one.

use std::ops::Range;

use course::markdown::{ControlCharacter, OPTIONS, keeping_text};
use pulldown_cmark::{Event, HeadingLevel, LinkType, Options, Parser, Tag, TagEnd, TextMergeWithOffset};

use crate::markdown::{to_html, words};
use crate::page::attribute;

/// Its texts are HTML, except the title.
#[derive(Default)]
pub(super) struct Plan {
    pub title: String,
    pub opening: String,
    pub slides: Vec<Slide>,
}

pub(super) struct Slide {
    pub line: usize,
    pub title: String,
    /// The link of its heading, to a section or an element of the book.
    pub target: String,
    pub body: String,
}

pub(super) struct Mistake {
    pub line: usize,
    pub message: String,
}

/// What an address in the text of a slide is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    Link,
    Picture,
}

/// Gives the address that the built lecture needs for one in the plan, or says what is wrong with it.
pub(super) type Resolve<'a> = &'a mut dyn FnMut(&str, Usage) -> Result<String, String>;

/// An event with its line.
type Located<'a> = (usize, Event<'a>);

impl Plan {
    pub fn read(text: &str, resolve: Resolve<'_>, mistakes: &mut Vec<Mistake>) -> Plan {
        let text = keeping_text(text);
        let events = parse(&text, mistakes);
        let mut plan = Plan::default();
        if events.first().and_then(|(_, event)| level(event)) != Some(HeadingLevel::H1) {
            mistakes.push(Mistake { line: 1, message: "a plan begins with its title, such as `# Raft`".to_owned() });
        }
        for (index, part) in events.chunk_by(|_, (_, next)| level(next).is_none()).enumerate() {
            let line = part[0].0;
            let end = part.iter().position(|(_, event)| matches!(event, Event::End(TagEnd::Heading(_))));
            let (Some(level), Some(end)) = (level(&part[0].1), end) else { continue };
            let target = part[..end].iter().find_map(|(_, event)| match event {
                Event::Start(Tag::Link { dest_url, .. }) => Some(dest_url.to_string()),
                _ => None,
            });
            let is_link = |it: &Event<'_>| matches!(it, Event::Start(Tag::Link { .. }) | Event::End(TagEnd::Link));
            let heading = part[1..end].iter().filter(|(_, event)| !is_link(event));
            let heading = with_addresses(heading, resolve, mistakes);
            let body = to_html(with_addresses(&part[end + 1..], resolve, mistakes).into_iter());
            match (level, target) {
                (HeadingLevel::H1, _) if index == 0 => {
                    plan.title = heading.into_iter().filter_map(words).collect();
                    plan.opening = body;
                }
                (HeadingLevel::H2, Some(target)) => {
                    plan.slides.push(Slide { line, title: to_html(heading.into_iter()), target, body });
                }
                _ => mistakes.push(Mistake { line, message: NO_LINK.to_owned() }),
            }
        }
        plan
    }
}

const NO_LINK: &str = "a slide begins with a link into the book, such as `## [Terms](../ch07.md#raft-election)`";
const NO_HEADING: &str = "this line begins no slide; `##` needs a space after it and nothing before it, and any \
                          code above it has to end with ```";
const NO_PICTURE: &str = "this is shown as text; put a name with spaces in angle brackets: `![Racks](<my racks.png>)`";
const NO_HTML: &str =
    "HTML is shown as text; write a picture as `![Racks](racks.png)`, and a link as `[text](address)`";
const NO_COLUMN: &str = "this row has more cells than the table has columns; write a `|` inside a cell as `\\|`";

/// The level of a heading that begins a slide.
fn level(event: &Event<'_>) -> Option<HeadingLevel> {
    match event {
        Event::Start(Tag::Heading { level, .. }) if *level <= HeadingLevel::H2 => Some(*level),
        _ => None,
    }
}

/// Also reports markup that the parser does not read as it was meant.
fn parse<'a>(text: &'a str, mistakes: &mut Vec<Mistake>) -> Vec<Located<'a>> {
    let parser = Parser::new_ext(text, OPTIONS | Options::ENABLE_SMART_PUNCTUATION).into_offset_iter();
    let events = Vec::from_iter(TextMergeWithOffset::new(parser));
    let line_ends = Vec::from_iter(text.match_indices('\n').map(|(at, _)| at));
    let line_of = |place: &Range<usize>| line_ends.partition_point(|end| *end < place.start) + 1;
    let mut mistake = |line, message: &str| mistakes.push(Mistake { line, message: message.to_owned() });
    for ((previous, before), (event, place)) in events.iter().zip(events.iter().skip(1)) {
        let source = &text[place.clone()];
        match event {
            Event::Text(_) if matches!(previous, Event::Start(Tag::CodeBlock(_))) => {}
            Event::Text(_) if source.contains("![") && source.contains("](") => mistake(line_of(place), NO_PICTURE),
            Event::Text(_) if has_address_in_html(source) => mistake(line_of(place), NO_HTML),
            Event::End(TagEnd::TableRow) if has_cell(text.get(before.end..place.end).unwrap_or_default()) => {
                mistake(line_of(place), NO_COLUMN);
            }
            _ => {}
        }
    }
    let headings = Vec::from_iter(events.iter().filter(|(it, _)| level(it).is_some()).map(|(_, place)| line_of(place)));
    for (number, line) in (1..).zip(text.lines()) {
        let title = from_first_sign(from_first_sign(line).strip_prefix("##").unwrap_or_default());
        if let Some(found) = ControlCharacter::first_in(line) {
            mistake(number, &format!("{found}; type this line again"));
        } else if title.starts_with('[') && title.contains("](") && !headings.contains(&number) {
            mistake(number, NO_HEADING);
        }
    }
    events.into_iter().map(|(event, place)| (line_of(&place), event)).collect()
}

/// Skips spaces, and what pasted text may have unseen, such as a mark for the direction of writing.
fn from_first_sign(text: &str) -> &str {
    text.trim_start_matches(|c: char| !c.is_ascii_graphic() && !c.is_alphanumeric())
}

fn has_address_in_html(text: &str) -> bool {
    text.contains("<img ") || text.contains('<') && !attribute(text, "href").is_empty()
}

fn has_cell(rest_of_row: &str) -> bool {
    rest_of_row.contains(|c: char| c != '|' && !c.is_whitespace())
}

/// The events, with the addresses that their links and pictures need in the built lecture.
fn with_addresses<'a: 'e, 'e>(
    events: impl IntoIterator<Item = &'e Located<'a>>,
    resolve: Resolve<'_>,
    mistakes: &mut Vec<Mistake>,
) -> Vec<Event<'a>> {
    let mut events = Vec::from_iter(events.into_iter().cloned());
    for (line, event) in &mut events {
        let (address, usage) = match event {
            Event::Start(Tag::Link { link_type: LinkType::Email, .. }) => continue,
            Event::Start(Tag::Link { dest_url, .. }) => (dest_url, Usage::Link),
            Event::Start(Tag::Image { dest_url, .. }) => (dest_url, Usage::Picture),
            _ => continue,
        };
        match resolve(address, usage) {
            Ok(built) => *address = built.into(),
            Err(message) => mistakes.push(Mistake { line: *line, message }),
        }
    }
    events.into_iter().map(|(_, event)| event).collect()
}
