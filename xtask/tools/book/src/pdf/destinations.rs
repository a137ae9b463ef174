//! On which page of a PDF the target of a link is.
//!
//! This reads only what Chromium writes: the dictionaries are not compressed, and the pages stand in their order.

use std::collections::BTreeMap;

/// The page of each named destination, counted from 1. Chromium makes one for each id that a link leads to, and names it
/// with the fragment of the link's address.
pub(super) type Destinations = BTreeMap<String, usize>;

pub(super) fn read(pdf: &[u8]) -> Destinations {
    let text = String::from_utf8_lossy(pdf);
    let line_before = |(end, _): (usize, &str)| text[..end].rsplit('\n').next();
    let page_objects = text.match_indices(" 0 obj\n<</Type /Page\n").filter_map(line_before);
    let pages: BTreeMap<&str, usize> = page_objects.zip(1..).collect();
    let destination = |line: &str| {
        let (name, object) = line.trim_start_matches('<').strip_prefix('/')?.split_once(" [")?;
        Some((unescaped(name)?, *pages.get(object)?))
    };
    let lines = text.match_indices(" 0 R /XYZ ").filter_map(line_before);
    // An entry of the outline has its destination under this key.
    lines.filter_map(destination).filter(|(name, _)| name != "Dest").collect()
}

/// A name in a PDF has `#` and two hexadecimal digits for each special character.
fn unescaped(name: &str) -> Option<String> {
    let mut pieces = name.split('#');
    let first = pieces.next()?.to_owned();
    pieces.try_fold(first, |name, piece| {
        let (digits, rest) = piece.split_at_checked(2)?;
        Some(format!("{name}{}{rest}", char::from(u8::from_str_radix(digits, 16).ok()?)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn destinations_are_read_with_their_whole_names_and_their_pages() {
        let pdf = b"\xff\n2 0 obj\n<</Type /Page\n>>\n5 0 obj\n<</Type /Pages\n>>\n17 0 obj\n<</Type /Page\n>>\n\
                    <</a-1 [2 0 R /XYZ 0 0 0]\n/a-10 [17 0 R /XYZ 0 0 0]\n/#25CF#2589-1 [17 0 R /XYZ 0 0 0]>>\n\
                    <</Title (A)\n/Dest [2 0 R /XYZ 0 0 0]>>";
        let expected = [("a-1", 1), ("a-10", 2), ("%CF%89-1", 2)].map(|(name, page)| (name.to_owned(), page));
        assert_eq!(read(pdf), expected.into());
    }
}
