//! The paths of a page's source and of its HTML, and paths in addresses.

use std::path::Path;

use mdbook_driver::book::Chapter;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// All but the slash and the unreserved characters of RFC 3986.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// The path of a page from the source folder, with `/` between its parts; none for a draft.
pub(crate) fn path_of(chapter: &Chapter) -> Option<String> {
    chapter.path.as_ref().map(|path| course::checkout::relative(Path::new(""), path))
}

/// The path of the page that is built from this Markdown file.
pub(crate) fn built(path: &str) -> String {
    format!("{}.html", path.trim_end_matches(".md"))
}

/// A path as a link has to write it.
pub(crate) fn encoded(path: &str) -> String {
    utf8_percent_encode(path, ENCODED).to_string()
}

/// The path that a link or a request means.
pub(crate) fn decoded(address: &str) -> String {
    percent_decode_str(address).decode_utf8_lossy().into_owned()
}
