//! `404.html`. A server sends it for an address of any depth, and the site may be in any folder. So it uses no other
//! file, and its script looks for the first page.

use maud::{DOCTYPE, Markup, PreEscaped, html};

const STYLE: &str = "html { color-scheme: light dark; background: light-dark(#f9f6ef, #14171c); \
                     font: 1.1875em/1.5 'Iowan Old Style', 'Palatino Linotype', Palatino, P052, 'Noto Serif', serif; } \
                     main { max-width: 660px; margin: 2em auto; padding: 0 16px; } \
                     h1 { font-weight: normal; } a { color: inherit; }";

/// The page of the book with this title. Its link leads to `site_url` until the script has found the site.
pub(super) fn page(title: &str, site_url: &str) -> Markup {
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { "Page not found - " (title) }
                link rel="icon" href="data:,";
                style { (PreEscaped(STYLE)) }
            }
            body {
                main #not-found {
                    h1 { "Page not found" }
                    p { (title) " has no page at this address. The link may be mistyped or cut off." }
                    p { a #home href=(site_url) { "Go to the first page" } ", which has the chapters and a search." }
                }
                script type="module" { (PreEscaped(include_str!("not_found.js"))) }
            }
        }
    }
}
