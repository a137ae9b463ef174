//! How a failure names the item of a contract's fine print that it depends on.
//!
//! A contract's *fine print* is a list of tolerances and limits, each with a title.
//!
//! The reference ends the text of what was expected. So it reaches every page and report, and those that have the
//! contract at hand quote the item. The JSON and stored results have no other field for it, so its form is a format: only
//! this module writes and reads it.

const OPENING: &str = " (fine print: ";

/// The text of the expected behaviour, with a reference to the item of this title.
pub fn with_reference(expected: &str, title: &str) -> String {
    format!("{expected}{OPENING}{title})")
}

/// The title of the item that this text refers to.
pub fn referenced_title(expected: &str) -> Option<&str> {
    Some(expected.strip_suffix(')')?.rsplit_once(OPENING)?.1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_is_read_back_and_other_brackets_are_none() {
        assert_eq!(referenced_title(&with_reference("a retry (soon)", "The deadline")), Some("The deadline"));
        assert_eq!(referenced_title("a retry (soon)"), None);
    }
}
