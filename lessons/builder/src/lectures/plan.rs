//! A lecture's plan: `# Title` with the text of the first slide, and `## [Title](PAGE.md#ID)` for each further one.

use pulldown_cmark::{Event, HeadingLevel, Parser, Tag, TagEnd};
use xtask::system::settings::line_of;

use crate::markdown::{options_for_display, to_html, words};

/// Its texts are HTML, except the title.
#[derive(Default)]
pub(super) struct Plan {
    pub title: String,
    pub opening: String,
    pub slides: Vec<Slide>,
    /// The address of each picture, with its line.
    pub pictures: Vec<(usize, String)>,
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

impl Plan {
    pub fn read(text: &str, mistakes: &mut Vec<Mistake>) -> Plan {
        let mut plan = Plan::default();
        let mut mistake = |line, message: &str| mistakes.push(Mistake { line, message: message.to_owned() });
        let parser = Parser::new_ext(text, options_for_display()).into_offset_iter();
        let events = Vec::from_iter(parser.map(|(event, range)| (line_of(text, range.start), event)));
        for (line, event) in &events {
            if let Event::Start(Tag::Image { dest_url, .. }) = event {
                plan.pictures.push((*line, dest_url.replace("%20", " ")));
            }
        }
        let level = |event: &Event<'_>| match event {
            Event::Start(Tag::Heading { level, .. }) if *level <= HeadingLevel::H2 => Some(*level),
            _ => None,
        };
        if events.first().and_then(|(_, event)| level(event)) != Some(HeadingLevel::H1) {
            mistake(1, "a plan begins with its title, such as `# Raft`");
        }
        for (index, part) in events.chunk_by(|_, (_, next)| level(next).is_none()).enumerate() {
            let (line, first) = &part[0];
            let end = part.iter().position(|(_, event)| matches!(event, Event::End(TagEnd::Heading(_))));
            let (Some(level), Some(end)) = (level(first), end) else { continue };
            let heading = || part[1..end].iter().map(|(_, event)| event.clone());
            let body = to_html(part[end + 1..].iter().map(|(_, event)| event.clone()));
            let target = heading().find_map(|event| match event {
                Event::Start(Tag::Link { dest_url, .. }) => Some(dest_url.into_string()),
                _ => None,
            });
            match (level, target) {
                (HeadingLevel::H1, _) if index == 0 => {
                    plan.title = heading().filter_map(words).collect();
                    plan.opening = body;
                }
                (HeadingLevel::H2, Some(target)) => {
                    let is_link =
                        |it: &Event<'_>| matches!(it, Event::Start(Tag::Link { .. }) | Event::End(TagEnd::Link));
                    let title = to_html(heading().filter(|event| !is_link(event)));
                    plan.slides.push(Slide { line: *line, title, target, body });
                }
                _ => mistake(
                    *line,
                    "a slide begins with a link into the book, such as `## [Terms](../ch07.md#raft-election)`",
                ),
            }
        }
        plan
    }
}
