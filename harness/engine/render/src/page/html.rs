//! Text for HTML.

use pulldown_cmark_escape::escape_html;

/// Text as it is written in HTML, in an element or between quotes. What a learner's code says stays text, whatever it says.
pub(super) fn escape(text: &str) -> String {
    // Most texts need no escaping. The crate is not optimised, so this loop is much quicker than the rest.
    let mut rest = text.as_bytes();
    while let [b' ' | b'!' | b'#'..=b'%' | b'('..=b';' | b'=' | b'?'..=b'~', later @ ..] = rest {
        rest = later;
    }
    let (plain, rest) = text.split_at(text.len() - rest.len());
    let mut escaped = plain.to_owned();
    if !rest.is_empty() {
        escape_html(&mut escaped, &rest.replace(is_forbidden, "\u{FFFD}")).expect("a String takes any text");
    }
    escaped
}

/// HTML does not allow control characters, and other people's text must not change the direction of ours.
fn is_forbidden(c: char) -> bool {
    c.is_control() && !matches!(c, '\n' | '\t') || matches!(c, '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_that_html_understands_is_left() {
        assert_eq!(escape("<script>a & \"b\" 'c'"), "&lt;script&gt;a &amp; &quot;b&quot; &#39;c&#39;");
        assert_eq!(escape("a\nb\u{0}\u{1b}\u{202E}c"), "a\nb\u{FFFD}\u{FFFD}\u{FFFD}c");
    }
}
