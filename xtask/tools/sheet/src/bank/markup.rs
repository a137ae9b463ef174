//! Text and figures as both platforms take them: without a style sheet, and with each figure in a file.
//!
//! Canvas removes `<svg>` and `data:` addresses from a question (`gems/canvas_sanitize`).

use std::collections::BTreeMap;

use maud::{Markup, PreEscaped, html};
use problems::Block;
use problems::figure::Figure;

use crate::paper::Section;
use crate::seed::Seed;

/// In what the HTML of the platforms differs.
pub struct Dialect {
    /// Where an `<img>` finds its file.
    pub folder: &'static str,
    /// Makes HTML that looks the same, and in which the platform replaces nothing by a field or a picture.
    pub protect: fn(&str) -> String,
}

/// Writes HTML, and collects the figures to which it refers.
pub struct Writer<'s> {
    dialect: Dialect,
    seed: &'s Seed,
    /// The contents of each file, by its name.
    pub figures: BTreeMap<String, String>,
}

impl Writer<'_> {
    pub fn new(dialect: Dialect, seed: &Seed) -> Writer<'_> {
        Writer { dialect, seed, figures: BTreeMap::new() }
    }

    /// The problem, with one of the `fields` below each part. A problem that a person marks has none.
    pub fn question(&mut self, problem: &Section, fields: &[Markup]) -> Markup {
        html! {
            // Neither platform shows a student the name of a question.
            p { strong { (self.dialect.prose(html! { (problem.title) })) } }
            (self.blocks(&problem.statement))
            @for (at, (label, part)) in problem.labelled_parts(1).enumerate() {
                @if !part.text.is_empty() { p { (self.dialect.prose(html! { (letter(label.letter)) (part.text) })) } }
                @if let Some(field) = fields.get(at) { div style="margin: 0 0 1em 1.5em" { (field) } }
            }
        }
    }

    /// The working and the answers.
    pub fn feedback(&mut self, problem: &Section) -> Markup {
        html! {
            (self.blocks(&problem.working))
            @for (label, part) in problem.labelled_parts(1) {
                @if let Some(answer) = &part.answer {
                    p { (self.dialect.prose(html! { (letter(label.letter)) strong { "Answer: " (answer) } })) }
                }
                (self.blocks(&part.working))
            }
        }
    }

    pub fn blocks(&mut self, blocks: &[Block]) -> Markup {
        let markup = html! {
            @for block in blocks {
                @match block {
                    Block::Figure(figure) => p { (self.image(figure)) },
                    // The classes are for Moodle's theme, and the attributes for Canvas.
                    Block::Table { headings, rows } => table class="table table-bordered w-auto" border="1"
                        cellpadding="4" style="border-collapse: collapse; width: auto" {
                        tr { @for heading in headings { th scope="col" { (heading) } } }
                        @for row in rows { tr { @for cell in row { td { (cell) } } } }
                    },
                    other => (problems::html::blocks(std::slice::from_ref(other))),
                }
            }
        };
        self.dialect.prose(markup)
    }

    fn image(&mut self, figure: &Figure) -> Markup {
        let (width, height) = figure.size();
        let file = document(html! {
            svg xmlns="http://www.w3.org/2000/svg" width=(width) height=(height) viewBox={ "0 0 " (width) " " (height) }
                font-family="Helvetica, Arial, sans-serif" {
                // An image can't take the colour of the page's text, and the theme may be dark.
                rect width="100%" height="100%" fill="white" {}
                (figure.svg())
            }
        });
        // A student can't guess what the other figures are called.
        let name = format!("{:016x}.svg", self.seed.derive(&[&file]));
        let address = format!("{}/{name}", self.dialect.folder);
        self.figures.insert(name, file);
        html! { img src=(address) alt=(figure.description()) width=(width) style="max-width: 100%"; }
    }
}

impl Dialect {
    /// HTML that the platform shows as it is.
    pub fn prose(&self, markup: Markup) -> Markup {
        PreEscaped((self.protect)(&markup.0))
    }
}

fn letter(letter: Option<char>) -> Markup {
    html! { @if let Some(letter) = letter { strong { "(" (letter) ")" } " " } }
}

/// An XML file.
pub fn document(root: Markup) -> String {
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n{}\n", writable(&root.0))
}

/// XML has no way to write most control characters, which a pasted title may have.
pub fn writable(text: &str) -> String {
    text.replace(|c: char| (c.is_control() && c != '\n') || matches!(c, '\u{fffe}' | '\u{ffff}'), " ")
}
