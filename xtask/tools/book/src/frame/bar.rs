//! The line of navigation at the top of each page. It takes the place of mdBook's menu bar, which stays in the page,
//! hidden, because mdBook's scripts need it. `lessons/web/frame.js` connects the buttons to those scripts.

use maud::{Markup, PreEscaped, html};

/// Where mdBook's template begins its own bar.
const MENU_BAR: &str = r#"<div id="mdbook-menu-bar-hover-placeholder">"#;

/// The start of the element that has the reader's next step. No other `div` is inside it.
const NEXT_STEP: &str = r#"<div class="next-step">"#;

/// Three layers of rock, which have slipped along a fault.
const LOGO: &str = r#"<svg width="28" height="23" viewBox="0 0 30 24" stroke="currentColor" stroke-width="2.2" aria-hidden="true"><path d="M0 5h17M0 11h14.5M0 17h12M20.5 8H30M18 14h12M15.5 20H30"/><path class="fault" stroke="currentColor" d="M21 0 11 24"/></svg>"#;
const LENS: &str = r#"<circle cx="8.5" cy="8.5" r="5.5"/><path d="m13 13 5 5"/>"#;
const HALF_MOON: &str = r#"<circle cx="10" cy="10" r="7"/><path d="M10 3a7 7 0 0 1 0 14z" fill="currentColor"/>"#;

/// The bar of one page.
pub(super) struct Bar<'a> {
    pub book_title: &'a str,
    pub path_to_root: &'a str,
    /// The number of the chapter that the page belongs to, if any.
    pub chapter: Option<usize>,
    /// The words on the button that opens the table of contents.
    pub here: &'a str,
    /// The address of the page that says how to get the course.
    pub get_the_course: Option<String>,
}

impl Bar<'_> {
    pub(super) fn insert_into(&self, page: &str) -> String {
        let bar = html! {
            header.bar {
                a.wordmark href={ (self.path_to_root) "index.html" } aria-label=(self.book_title) {
                    (PreEscaped(LOGO)) span { (self.wordmark()) }
                }
                button.open-contents type="button" popovertarget="mdbook-sidebar" title="Table of contents" {
                    span { @if let Some(number) = self.chapter { span.soft { (number) ". " } } (self.here) }
                }
                noscript { a href={ (self.path_to_root) "toc.html" } { "Contents" } }
                div.next-step { @if let Some(address) = &self.get_the_course { a href=(address) { "Get the course" } } }
                @if page.contains(r#"id="mdbook-search-toggle""#) {
                    button.icon.open-search type="button" title="Search (/)" aria-label="Search" { (icon(LENS)) }
                }
                button.icon.switch-theme type="button" title="Light or dark" aria-label="Dark theme" { (icon(HALF_MOON)) }
            }
        };
        page.replacen(MENU_BAR, &(bar.into_string() + MENU_BAR), 1)
    }

    /// The title of the book. In ours, the second half has slipped like the layers of the logo.
    fn wordmark(&self) -> Markup {
        match self.book_title.strip_prefix("Fault") {
            Some(rest) => html! { "Fault" span.slipped { (rest) } },
            None => html! { (self.book_title) },
        }
    }
}

/// A line drawing for a button of the bar. `shapes` is SVG, on a square of 20 units.
pub(crate) fn icon(shapes: &str) -> Markup {
    html! {
        svg width="18" height="18" viewBox="0 0 20 20" fill="none" stroke="currentColor" stroke-width="1.6" aria-hidden="true" {
            (PreEscaped(shapes))
        }
    }
}

/// The page with `step` in its bar, in place of the link to the course.
pub(crate) fn with_next_step(page: &str, step: &Markup) -> String {
    let parts = page.split_once(NEXT_STEP).and_then(|(before, rest)| Some((before, rest.split_once("</div>")?.1)));
    match parts {
        Some((before, after)) => format!("{before}{NEXT_STEP}{}</div>{after}", step.0),
        None => page.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_next_step_of_a_learner_replaces_the_link_to_the_course() {
        let get_the_course = Some("get.html".to_owned());
        let bar = Bar { book_title: "T", path_to_root: "", chapter: None, here: "Contents", get_the_course };
        let page = bar.insert_into(MENU_BAR);
        assert!(page.contains("Get the course"), "{page}");
        let page = with_next_step(&page, &html! { "Go on" });
        assert!(page.contains("Go on</div><button") && !page.contains("Get the course"), "{page}");
    }
}
