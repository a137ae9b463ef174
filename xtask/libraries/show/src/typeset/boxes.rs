//! Definitions, intuitions and pitfalls: what a lesson puts into a box.
//!
//! A box is a quotation whose first paragraph is its kind and its title, in bold. That reads well as plain Markdown, and the terminal
//! and the book both find it here.
//!
//! ```markdown
//! > **Definition: lease**
//! >
//! > A lock that is given for a time.
//! ```

/// What a box holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// What a term means.
    Definition,
    /// A way to think about it.
    Intuition,
    /// What people often get wrong.
    Pitfall,
}

impl Kind {
    /// Every kind.
    pub const ALL: [Kind; 3] = [Kind::Definition, Kind::Intuition, Kind::Pitfall];

    /// The word that a box of this kind begins with.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Definition => "Definition",
            Kind::Intuition => "Intuition",
            Kind::Pitfall => "Pitfall",
        }
    }
}

/// The kind and the title of a quotation that is a box. `quotation` is its Markdown, from the first `>` on.
pub fn head(quotation: &str) -> Option<(Kind, &str)> {
    let mut lines = quotation.lines().map(str::trim);
    let (name, title) = lines.next()?.strip_prefix("> **")?.strip_suffix("**")?.split_once(": ")?;
    let kind = Kind::ALL.into_iter().find(|kind| kind.name() == name)?;
    (lines.next()? == ">").then_some((kind, title))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_box_begins_with_a_paragraph_that_is_its_kind_and_title() {
        assert_eq!(head("> **Pitfall: a: b**\r\n>\r\n> text"), Some((Kind::Pitfall, "a: b")));
        for other in ["> text", "> **Note: a**\n>\n> text", "> **Pitfall: a**\n> text", "> **Pitfall: a**"] {
            assert_eq!(head(other), None, "{other}");
        }
    }
}
