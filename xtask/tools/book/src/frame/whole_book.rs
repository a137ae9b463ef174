//! The page with the whole book. mdBook joins the pages and their links; this adds a title page and the contents,
//! and makes a section of each page. `lessons/web/paper.js` makes an edition for paper from those sections.

use maud::{Markup, PreEscaped, html};

/// Its name in the built book.
pub(crate) const PAGE: &str = "print.html";

/// What mdBook puts between two pages.
const PAGE_BREAK: &str = r#"<div style="break-before: page; page-break-before: always;"></div>"#;

/// With this, mdBook would open the print dialog before the diagrams are drawn. `lessons/web/paper.js` offers a button.
const PRINT_AT_ONCE: &str = "window.setTimeout(window.print, 100);";

/// A page of the site, as a part of the whole book.
pub(super) struct Part<'a> {
    pub title: &'a str,
    pub level: Level<'a>,
    /// The line above its heading.
    pub position: Option<String>,
    /// The line at the top of each of its sheets.
    pub running_head: String,
}

/// What a part is, which decides how the contents list it and which editions have it.
pub(super) enum Level<'a> {
    Chapter(usize),
    /// The page of the exercise with this id.
    Exercise(&'a str),
    Glossary,
    Other,
}

/// The id of the element with which the part with this index begins.
fn anchor(index: usize) -> String {
    format!("book-part-{index}")
}

/// mdBook's print page, with the title page, the contents, and a section for each part.
pub(super) fn arrange(page: &str, title: &str, description: &str, parts: &[Part<'_>]) -> String {
    let page = page.replacen(PRINT_AT_ONCE, "", 1);
    // A theme of the author's own may have no such element.
    let Some((before, rest)) = page.split_once("<main>") else { return page };
    let Some((texts, after)) = rest.rsplit_once("</main>") else { return page };
    let main = html! {
        main {
            p #print-status .on-screen role="status" {}
            div.title-page { p { strong { (title) } } p { (description) } }
            (contents(parts))
            @for (index, (part, text)) in parts.iter().zip(texts.splitn(parts.len(), PAGE_BREAK)).enumerate() {
                (section(index, part, text))
            }
        }
    };
    format!("{before}{}{after}", main.0)
}

fn section(index: usize, part: &Part<'_>, text_html: &str) -> Markup {
    let (kind, exercise) = match part.level {
        Level::Chapter(_) => ("chapter", None),
        Level::Exercise(id) => ("exercise", Some(id)),
        Level::Glossary => ("glossary", None),
        Level::Other => ("other", None),
    };
    let number = if let Level::Chapter(number) = part.level { Some(number) } else { None };
    html! {
        section.book-part id=(anchor(index)) data-kind=(kind) data-number=[number] data-exercise=[exercise]
            data-head=(part.running_head) {
            @if let Some(position) = &part.position { p.above-title { (position) } }
            (PreEscaped(text_html))
        }
    }
}

fn contents(parts: &[Part<'_>]) -> Markup {
    html! {
        nav.contents aria-label="Contents" {
            h1 { "Contents" }
            @for (index, Part { title, level, .. }) in parts.iter().enumerate() {
                @let href = format!("#{}", anchor(index));
                @match level {
                    Level::Chapter(number) => { a.of-chapter href=(href) { (number) ". " (title) } },
                    Level::Exercise(_) => { a.of-exercise href=(href) { (title) } },
                    Level::Glossary | Level::Other => { a href=(href) { (title) } },
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_page_becomes_a_section_with_its_kind_and_its_running_head() {
        let part = |level, head: &str| Part { title: "T", level, position: None, running_head: head.to_owned() };
        let parts = [part(Level::Chapter(2), "A & B"), part(Level::Exercise("vote"), "C")];
        let page = arrange(&format!("<main><p>one</p>{PAGE_BREAK}<p>two</p></main><footer>"), "", "", &parts);
        let chapter = r#"data-kind="chapter" data-number="2" data-head="A &amp; B"><p>one</p></section>"#;
        let exercise = r#"data-kind="exercise" data-exercise="vote" data-head="C"><p>two</p></section></main><footer>"#;
        assert!(page.contains(chapter) && page.ends_with(exercise), "{page}");
    }
}
