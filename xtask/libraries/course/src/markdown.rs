//! Markdown that an instructor writes: a lecture plan, or the texts of a question.
//!
//! Markdown takes some ordinary text for markup, and then drops it: `Vec<Entry>` has an HTML tag, `2*3*4` has emphasis, and
//! `[1, 0]: first` defines a link. The parser says where that happens, and a backslash there keeps the text.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;

use pulldown_cmark::{Event, LinkType, Options, Parser, Tag};

/// The extensions of Markdown that such a text may use.
pub const OPTIONS: Options = Options::ENABLE_TABLES
    .union(Options::ENABLE_FOOTNOTES)
    .union(Options::ENABLE_STRIKETHROUGH)
    .union(Options::ENABLE_TASKLISTS)
    .union(Options::ENABLE_DEFINITION_LIST);

/// The HTML that stays HTML, because Markdown has no other way to say it.
const TAGS: [&str; 7] = ["<br>", "<br/>", "<br />", "<sub>", "</sub>", "<sup>", "</sup>"];

/// Whether a link leads to another site.
pub fn is_external(address: &str) -> bool {
    address.contains("://") || address.starts_with("mailto:")
}

/// A character that no page can show, such as the one that begins a terminal's colour code.
#[derive(Clone, Copy, Debug)]
pub struct ControlCharacter(char);

impl ControlCharacter {
    /// The first one in a text. Tabs and line ends are none, but Unicode's own line separators are.
    pub fn first_in(text: &str) -> Option<ControlCharacter> {
        let is_one = |c: &char| c.is_control() && !"\t\n\r".contains(*c) || matches!(c, '\u{2028}' | '\u{2029}');
        text.chars().find(is_one).map(ControlCharacter)
    }
}

impl fmt::Display for ControlCharacter {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let origin = if self.0 == '\u{1b}' { ", as in a terminal's colour code," } else { "" };
        write!(out, "the control character U+{:04X}{origin} can't be shown", u32::from(self.0))
    }
}

/// The same Markdown, without its comments, and escaped wherever text would be lost. Each line keeps its number.
pub fn keeping_text(markdown: &str) -> String {
    let lines = markdown.replace("\r\n", "\n");
    let mut text = Vec::from_iter(lines.split(['\n', '\r']).map(with_plain_start)).join("\n");
    // What was inside a block of HTML is parsed as Markdown only in the next round.
    loop {
        let mut repairs = repairs(&text);
        if repairs.is_empty() {
            return text;
        }
        repairs.sort_by_key(|(place, _)| place.start);
        repairs.dedup();
        for (place, replacement) in repairs.into_iter().rev() {
            text.replace_range(place, &replacement);
        }
    }
}

/// The same for a text that becomes one item of a list, where `> 5` must not begin a quotation.
pub(crate) fn as_one_line(markdown: &str) -> String {
    let mut line = keeping_text(markdown).trim().replace('\n', " ");
    let is_paragraph = Parser::new_ext(&line, OPTIONS).next() == Some(Event::Start(Tag::Paragraph));
    let is_task = Parser::new_ext(&format!("- {line}"), OPTIONS).any(|it| matches!(it, Event::TaskListMarker(_)));
    if let Some(mark) = line.find(|c: char| c.is_ascii_punctuation())
        && (is_task || !is_paragraph)
    {
        line.insert(mark, '\\');
    }
    line
}

/// Pasted text may have a no-break space after `##` or `-`, where only an ordinary one counts.
fn with_plain_start(line: &str) -> String {
    let (start, rest) = line.split_at(line.find(char::is_alphabetic).unwrap_or(line.len()));
    intake::plain_spaces(start) + rest
}

/// A part of the text, and what replaces it.
type Repair = (Range<usize>, String);

fn repairs(text: &str) -> Vec<Repair> {
    let mut parser = Parser::new_ext(text, OPTIONS).into_offset_iter();
    let events = Vec::from_iter(&mut parser);
    let definitions = parser.reference_definitions();
    let mut unused: BTreeSet<usize> = definitions.iter().map(|(_, definition)| definition.span.start).collect();
    let mut repairs = Vec::new();
    for (event, place) in events {
        match event {
            Event::Start(Tag::HtmlBlock) => repairs.extend(repair_html(text, place, true)),
            Event::InlineHtml(_) => repairs.extend(repair_html(text, place, false)),
            // `Vec<std::string::String>`
            Event::Start(Tag::Link { link_type: LinkType::Autolink, dest_url, .. }) if !is_external(&dest_url) => {
                repairs.push(escape(place.start));
            }
            Event::Start(Tag::Link { id, .. } | Tag::Image { id, .. }) => {
                unused.retain(|start| definitions.get(&id).is_none_or(|used| used.span.start != *start));
            }
            Event::Start(Tag::Emphasis | Tag::Strong | Tag::Strikethrough) if is_in_a_formula(text, &place) => {
                let marks = text[place.start..].bytes().take_while(|mark| b"*~".contains(mark));
                repairs.extend((place.start..).zip(marks).map(|(at, _)| escape(at)));
            }
            _ => {}
        }
    }
    repairs.extend(unused.into_iter().filter_map(|start| Some(escape(start + text[start..].find('[')?))));
    repairs
}

fn escape(at: usize) -> Repair {
    (at..at, "\\".to_owned())
}

fn repair_html(text: &str, place: Range<usize>, is_block: bool) -> Option<Repair> {
    let start = place.start + text[place.clone()].find('<')?;
    let html = &text[start..place.end];
    match html.find("-->") {
        Some(end) if html.starts_with("<!--") => {
            let after = &html[end + "-->".len()..];
            // Spaces that are left at the start of a line could make code of it.
            let after = if is_block { after.trim_start_matches([' ', '\t']) } else { after };
            Some((start..place.end - after.len(), html[..end].matches('\n').collect()))
        }
        _ if TAGS.contains(&html.trim_end()) => None,
        _ => Some(escape(start)),
    }
}

/// Whether both marks touch an operand on their outer side, as in `2*f + 1 or 3*f`.
fn is_in_a_formula(text: &str, place: &Range<usize>) -> bool {
    text[..place.start].ends_with(|c: char| c.is_ascii_alphanumeric() || c == ')')
        && text[place.end..].starts_with(|c: char| c.is_ascii_alphanumeric() || c == '(')
}

#[cfg(test)]
mod tests {
    use pulldown_cmark::html;

    use super::*;

    fn words(markdown: &str) -> String {
        let word = |event| match event {
            Event::Text(text) => Some(text.into_string()),
            Event::SoftBreak => Some("\n".to_owned()),
            _ => None,
        };
        Parser::new_ext(markdown, OPTIONS).filter_map(word).collect()
    }

    fn to_html(markdown: &str) -> String {
        let mut text = String::new();
        html::push_html(&mut text, Parser::new_ext(markdown, OPTIONS));
        text
    }

    #[test]
    fn text_that_looks_like_markup_is_kept() {
        for text in [
            "a Vec<Entry>, an Option<Vec<S>> and a Box<std::io::Error>",
            "if i<j and j>k",
            "<script>\n<title> and <table>",
            "<!-- never closed",
            "2*3*4, (a+b)*c*(d+e), 2**10 or 2**20",
            "[1, 0]: first\n[1, 0]: again",
            "after 5\u{a0}ms",
        ] {
            assert_eq!(words(&keeping_text(text)), text);
        }
    }

    #[test]
    fn markup_that_was_meant_stays() {
        let text = "*a* re**play** `Vec<u8>` t<sub>1</sub><br>[b][B] <https://example.org>\n\n[b]: b.md\n\n```\n<!-- c -->\n```";
        assert_eq!(keeping_text(text), text);
    }

    #[test]
    fn a_comment_is_left_out_and_each_line_keeps_its_number() {
        let text = keeping_text("<!-- one\r\rtwo -->     # A <!-- three -->\r\n-\u{a0}b");
        assert_eq!(to_html(&text), "<h1>A</h1>\n<ul>\n<li>b</li>\n</ul>\n");
        assert_eq!(text.lines().count(), 4);
    }

    #[test]
    fn an_item_begins_no_block_of_its_own() {
        for text in ["> 5", "[1, 0]: first", "- 3", "1. or 2.", "# of nodes", "---", "[x] only", "<T>", "```"] {
            assert_eq!(words(&format!("1. {}", as_one_line(text))), text);
        }
        assert_eq!(as_one_line("*Only*\n`n1`"), "*Only* `n1`");
    }
}
