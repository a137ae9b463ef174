//! Small pieces of the markup that the server inserts.

use course::{Chapter, Exercise};
use maud::{Markup, html};

/// The address of the built page.
pub(super) fn address(chapter: &Chapter, exercise: Option<&Exercise>) -> String {
    format!("/{}.html", course::page(chapter, exercise).trim_end_matches(".md"))
}

/// Turns a terminal message into markup, with the text between backticks as code.
pub(super) fn with_code(text: &str) -> Markup {
    html! { @for (index, piece) in text.split('`').enumerate() { @if index % 2 == 1 { code { (piece) } } @else { (piece) } } }
}
